#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# larger_clusters.sh: what no-quorum-policy means for three or more nodes. healthy.inc describes the
# clusters. Each scenario has its own.
#
# Environment: PARTS  some of "last_man", "forgotten", "ports" and "roll" (default: all)
# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "$0")/../fencing/healthy.inc"
# shellcheck source=tests/integration/service/watch.inc
. "$RIG_DIR/../../integration/service/watch.inc"
[ -z "${RIG_LONG:-}" ] || export RIG_LIMIT=${RIG_LIMIT:-3000}
cluster_enter "$@"

# ---- CMAN's last man standing, with "stop" ----

classic_stanza() { echo "$stanza"; }

last_man_standing_keeps_its_service() {
	local n server
	server=$(server_pid "$RIG_N")
	for n in $(seq $((RIG_N - 1))); do
		node_power_cut "$n"
		await 180 node_on "$n"
		# shellcheck disable=SC2046	# a list of nodes
		await 180 pacemaker_online $(seq $((n + 1)) "$RIG_N")
	done
	never_lost_quorum "$RIG_N" "$since"
	[ "$(server_pid "$RIG_N")" = "$server" ]
}

last_man() {	# NODES ATTRIBUTES HEURISTIC
	stanza="<quorumd label='rig' $2>$3</quorumd>"
	diag "$stanza"
	cluster_replace classic "$1" "$1"
	scenario last_man_standing_keeps_its_service
}

part_last_man() {
	local timings="interval='0.3' tko='10'" heuristic="<heuristic program='qdisk-ping $ROUTER' tko='4'/>"
	last_man 3 '' ''
	long_or_skip last_man_standing_with_timings_or_heuristics || return 0
	last_man 4 '' ''
	last_man 3 "$timings" ''
	last_man 3 '' "$heuristic"
	last_man 3 "$timings" "$heuristic"
}

# ---- A node that Pacemaker forgets ----

dc() { node_exec "$1" timeout 10 crmadmin -qD 2> /dev/null | tr -dc 0-9; }
is_own_dc() { [ "$(dc "$1")" = "$1" ]; }

# The switch fails, and the DC reboots meanwhile. The switch returns for all nodes but $owner, which ran
# the service. Pacemaker may then adopt the empty status of the rebooted node, and call $owner offline.
owner_is_lost_with_the_dc() {
	rebooted=$(dc 1)
	read -r owner witness <<< "$(others "$rebooted")"
	resources_add '' "<rsc_location id='owner' rsc='web' node='n$owner' score='10000'/>"
	await 90 served_by "$owner"
	property_set dc-deadtime 20s
	pacemaker_is_idle
	servers_watch &
	# shellcheck disable=SC2064	# the pid is wanted now
	trap "kill $!" EXIT
	cable_down 1 2 3
	node_power_cut "$rebooted"
	nap 20
	node_boot "$rebooted"
	corosync_start "$rebooted"
	qdiskd_start "$rebooted"
	pacemaker_start "$rebooted"
	await 120 is_own_dc "$rebooted"
	nap 10
	cable_up "$rebooted" "$witness"
}

majority_takes_over_and_the_service_never_runs_twice() {
	owner_is_lost_with_the_dc
	await 300 is_served
	refute grep 'runs twice' "$RIG_ST/events"
}

frozen_service_never_runs_twice() {
	property_set no-quorum-policy freeze
	owner_is_lost_with_the_dc
	await 300 is_served
	refute grep 'runs twice' "$RIG_ST/events"
}

# Without its BMC, the node stays unfenced, so the majority gets no vote.
status_reports_the_node_that_has_kept_its_service() {
	local n
	property_set no-quorum-policy freeze
	owner_is_lost_with_the_dc
	bmc_remove "$owner"
	for n in "$witness" "$rebooted"; do
		await 300 status_is "$n" '[.safe, .vote.reason] | join(" ")' 'false fencing-first'
	done
	steadily 20 refute is_served
	server_pid "$owner" > /dev/null
	diag "Pacemaker shows: $(crm_mon_of "$witness" | grep -E 'OFFLINE|Node.*UNCLEAN')"
}

part_forgotten() {
	local name
	for name in majority_takes_over_and_the_service_never_runs_twice frozen_service_never_runs_twice \
		status_reports_the_node_that_has_kept_its_service; do
		long_or_skip $name || continue
		cluster_replace add 3 1
		scenario $name
	done
}

# ---- Ports that return one by one ----

# The writes of its peers are slow, so n1 takes them for one partition and names a successor.
# The port of that successor stays dead. Two nodes merge, and give up
# outage mode. The third joins them before it has read that, which a short pause of its qdiskd ensures.
majority_elects_a_master_although_only_one_member_has_outage_mode() {
	local n dead first second third
	lun_path 2,3,4 delay=150 w
	rig_split 1 2 3 4
	for n in $(all_nodes); do await 60 node_blocked "$n" "$n"; done
	await 30 status_is 1 '.master // 0' 0
	dead=$(sed -n 's/.*in favor of node n\(.\), whose.*/\1/p' "$RIG_ST/n1/qdiskd.out" | tail -n 1)
	[ -n "$dead" ]
	lun_path 2,3,4 ok
	read -r first second third <<< "$(others "$dead")"
	bmc_remove "$dead"
	qdiskd_freeze "$third"
	rig_split "$first $second" "$third" "$dead"
	await 30 node_blocked "$first" "$first,$second"
	nap 0.6
	rig_split "$first $second $third" "$dead"
	await 30 has_three_members "$third"
	qdiskd_thaw "$third"
	await 90 nodes_quorate "$first,$second,$third"
}
has_three_members() { [ "$(node_exec "$1" corosync-cmapctl runtime.members | grep -c 'status.*joined')" = 3 ]; }

part_ports() {
	long_or_skip majority_elects_a_master_although_only_one_member_has_outage_mode || return 0
	LUN=faulty cluster_replace add 4 1
	scenario majority_elects_a_master_although_only_one_member_has_outage_mode
}

# ---- A rolling restart without the disk ----

votes_without_disk() { status_is "$1" '"\(.vote.state) \(.vote.reason)"' "cast outage-mode"; }
served_by_another_than() { [[ $(serving_node) = [!$1] ]]; }

# shellcheck disable=SC2046	# lists of nodes
service_survives_a_rolling_restart_and_a_failure_without_the_disk() {
	local n begun victim
	property_set no-quorum-policy "$policy"
	lun_all err rw
	for n in $(all_nodes); do await 90 votes_without_disk "$n"; done
	for n in $(all_nodes); do
		begun=$(rig_now)
		pacemaker_stop "$n"
		qdiskd_stop "$n"
		corosync_stop "$n"
		await 90 served_by_another_than "$n"
		corosync_start "$n"
		qdiskd_start "$n"
		pacemaker_start "$n"
		await 90 votes_without_disk "$n"
		await 90 pacemaker_online $(all_nodes)
		never_lost_quorum $(others "$n") "$begun"
	done
	power_requests_are ''
	victim=$(serving_node)
	begun=$(rig_now)
	node_power_cut "$victim"
	await 180 served_by_another_than "$victim"
	never_lost_quorum $(others "$victim") "$begun"
}

part_roll() {
	local cluster
	long_or_skip service_survives_a_rolling_restart_and_a_failure_without_the_disk || return 0
	for cluster in 3:freeze 4:stop; do
		policy=${cluster#*:}
		LUN=faulty cluster_replace add "${cluster%:*}" 1
		scenario service_survives_a_rolling_restart_and_a_failure_without_the_disk
	done
}

scenario_reset() { :; }

for part in ${PARTS:-last_man forgotten ports roll}; do "part_$part"; done
tap_done
