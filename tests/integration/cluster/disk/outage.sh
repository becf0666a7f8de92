#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# outage.sh: a second failure occurs during a disk outage, in which no node can reach the quorum
# disk. The scenarios correspond to the table in qdisk-overview(7). The cluster runs Pacemaker with
# one service, and has watchdogs and IPMI fence devices. The disk returns at the end of each
# scenario, which must not disturb any node. Needs FUSE, ipmi_sim and fence_ipmilan.
#
# Environment: TOKEN  token timeout in ms (default: 1500 for two nodes, 4000 for three). The times
#                     in the manual page were measured with corosync's default of 3000.
#              NODES  cluster sizes: "2", "3" or "2 3" (default: a random one; both with RIG_LONG)
# shellcheck disable=SC2119	# the optional arguments are not needed
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
# shellcheck source=tests/lib/rig/watchdog.sh
. "$RIG_DIR/watchdog.sh"
# shellcheck source=tests/lib/rig/bmc.sh
. "$RIG_DIR/bmc.sh"
watchdog_needed
pacemaker_needed ipmi_sim fence_ipmilan
cluster_enter "$@"

all_agree() {
	local n
	if [ "$RIG_N" = 2 ]; then two_agree; else agree 1 2 3; fi || return 1
	for n in $(all_nodes); do refute in_outage_mode "$n" || return 1; done
}
in_outage_mode() { qdisk_status "$1" '.vote.reason, .problems[].name' | grep -qx outage-mode; }
says() { qdisk_status "$1" '.vote.reason_text, .problems[].text' | grep -qF "$2"; }
# Count boots instead of power requests. The agent does not switch off a node that is already off,
# and it finishes with "on", which ipmitool repeats if the reply is late.
fenced_times() { [ "$(awk -v since="$since" -v n="n$1" '$1 >= since && $2 == n && $3 == "boot"' "$RIG_ST/events" | wc -l)" = "$2" ]; }

# shellcheck disable=SC2046	# a list of words
all_nodes_start() {
	local n
	for n in $(all_nodes); do
		node_on "$n" || node_boot "$n"
		node_exec "$n" test -e /run/fakedog/watchdog || watchdog_start "$n"
	done
	cluster_join $(all_nodes)
	await $((RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S)) all_agree
	for n in $(all_nodes); do service_pid pacemakerd "$n" > /dev/null || pacemaker_start "$n"; done
	await 60 pacemaker_online $(all_nodes)
}

# service_pin NODE: move the service there. 'crm_resource --move' would do nothing if the service is
# there already, and an earlier constraint could then move it away again.
service_pin() {
	echo "<constraints>$(prefers service "$1" INFINITY)</constraints>" |
		node_exec "$1" cibadmin --replace --scope constraints --xml-pipe
	node_exec "$1" timeout 120 crm_resource --wait > /dev/null
	await 30 resource_runs service "$1"
}

# disk_outage_begin hang|err: move the service to the master, break all paths, and wait for outage
# mode. Sets $master to that node and $idle to another one.
disk_outage_begin() {
	local n
	master=$(a_master) idle=$(a_follower)
	service_pin "$master"
	lun_all "$1"
	for n in $(all_nodes); do await "$RIG_MASTER_S" says "$n" "; the cluster is in outage mode"; done
	await "$RIG_MASTER_S" status_is "$master" .master 0 # the last election has expired
	since=$(rig_now)
}

# disk_returns NODES: end the outage and bring all nodes back. NODES must not be disturbed by that.
disk_returns() {
	local back n
	back=$(rig_now)
	lun_all ok
	rig_heal
	all_nodes_start
	never_lost_quorum "$@" "$back"
	for n in $1; do [ -z "$(node_deaths "$n" "$since")" ]; done
	no_node_fenced "$back"
	rm -f "$RIG_ST/power-broken"
}

# go_on NODE...: succeed if these nodes form a partition that stays quorate for longer
# than vote_expiry_wait, and they have never lost quorum.
go_on() {
	await "$RIG_MEMBERSHIP_S" nodes_quorate "$(comma "$@")"
	steadily $((CONF_VOTE_EXPIRY_MS / 1000 + 1)) nodes_quorate "$(comma "$@")"
	never_lost_quorum "$@" "$since"
}
service_moves() {
	await $((RIG_MEMBERSHIP_S + RIG_VOTE_EXPIRY_S + 20)) service_has_left
	diag "the service runs again after $(ms_between "$since" "$(rig_now)") ms"
}
service_has_left() { [[ $(resource_nodes service "$idle") = n[!$master] ]]; }

survivors_keep_quorum_when_idle_node_dies_in_outage() {
	disk_outage_begin hang
	await 10 status_is "$master" '.if_lost[] | select(.loss == "node").survives' true
	node_power_cut "$idle"
	go_on "$(others "$idle")"
	await 20 fenced_times "$idle" 1
	resource_runs service "$master"
	status_is "$master" .safe false
	disk_returns "$(others "$idle")"
}

service_moves_when_its_node_dies_in_outage() {
	disk_outage_begin err
	node_power_cut "$master"
	service_moves
	await 20 fenced_times "$master" 1
	[ "$RIG_N" = 2 ] || go_on "$(others "$master")"
	disk_returns "$(others "$master")"
}

isolated_idle_node_is_fenced_in_outage() {
	disk_outage_begin hang
	cable_down "$idle"
	go_on "$(others "$idle")"
	await 20 fenced_times "$idle" 1
	resource_runs service "$master"
	cable_up "$idle"
	disk_returns "$(others "$idle")"
}

# The master of a pair keeps its quorum but reaches no BMC, until the other node has fenced it. Of
# three nodes, the other two keep quorum, and Pacemaker's request to fence the master must complete.
service_moves_when_master_is_isolated_in_outage() {
	disk_outage_begin hang
	cable_down "$master"
	service_moves
	await 20 fenced_times "$master" 1
	cable_up "$master"
	disk_returns "$(others "$master")"
}

survivors_keep_quorum_after_clean_shutdown_in_outage() {
	disk_outage_begin err
	pacemaker_stop "$master"
	qdiskd_stop "$master"
	corosync_stop "$master"
	go_on "$(others "$master")"
	await 20 service_has_left
	disk_returns "$(others "$master")"
	no_node_died "$since"
}

# The losing partition regains the disk and sees no heartbeats on it. It must not become quorate.
loser_stays_inquorate_when_it_regains_disk_and_fencing_fails() {
	disk_outage_begin hang
	: > "$RIG_ST/power-broken"
	cable_down "$idle"
	await "$RIG_MEMBERSHIP_S" node_blocked "$idle" "$idle"
	lun_path "$idle" ok
	go_on "$(others "$idle")"
	qdiskd_stop "$idle" # the next daemon does not know about this one's promise
	qdiskd_start "$idle"
	await "$RIG_MASTER_S" says "$idle" "missing nodes may be quorate in outage mode"
	go_on "$(others "$idle")"
	node_blocked "$idle" "$idle"
	node_power_cut "$idle"
	cable_up "$idle"
	rm "$RIG_ST/power-broken"
	await 60 fenced_times "$idle" 1
	disk_returns "$(others "$idle")"
}

# All nodes lose power, and so do their fence devices.
node_that_boots_alone_waits_for_manual_confirmation() {
	: > "$RIG_ST/power-broken"
	# shellcheck disable=SC2046	# a list of words
	node_power_cut $(all_nodes)
	node_boot 1
	watchdog_start 1
	cluster_join 1
	await $((RIG_VOTE_EXPIRY_S + 30)) says 1 "has not succeeded yet, so its services"
	node_blocked 1 1
	confirm_others_off 1
	await "$RIG_MASTER_S" node_quorate 1
}

# qdiskd fences one token timeout after the new membership. With three nodes, Pacemaker's request must
# come well before that, or two nodes may fence at once; see the limitations in qdisk-overview(7).
begin() {
	local n
	cluster_start "$1" votes=$(($1 - 1)) votes_unset=1 token="${TOKEN:-$(($1 == 2 ? 1500 : 4000))}" default_times=1 lun=faulty quorumd='watchdog="/run/fakedog/watchdog"'
	in_switch ip link set br0 address 02:51:44:00:02:00	# otherwise the BMCs' address changes when n1 dies
	sed -i -E "s/port=\"n(.)\"/ip=\"$RIG_NET.10\1\"/
		s/agent=\"fence_rig\" [^ ]*\"/agent=\"fence_ipmilan\" username=\"fence\" password=\"secret\" lanplus=\"1\" cipher=\"3\" power_wait=\"0\"/" \
		"$RIG_ST"/n?/cluster.conf
	for n in $(all_nodes); do
		bmc_start "$n"
		node_exec "$n" install -m 755 "$RIG_BUILD"/{fence_qdisk,qdisk-{fence-helper,run-agent,readconf}} /usr/sbin
	done
	{ primitive fence stonith:fence_qdisk; primitive service ocf:pacemaker:Dummy; } | pacemaker_configure
}
scenario_reset() { tap_done; exit 1; } # each scenario continues the previous one
NODES=${NODES:-${RIG_LONG:+2 3}}
for nodes in ${NODES:-$((2 + RANDOM % 2))}; do
	diag "NODES=$nodes"
	begin "$nodes"
	scenario all_nodes_start
	scenario survivors_keep_quorum_when_idle_node_dies_in_outage
	scenario service_moves_when_its_node_dies_in_outage
	scenario isolated_idle_node_is_fenced_in_outage
	scenario_long service_moves_when_master_is_isolated_in_outage
	scenario survivors_keep_quorum_after_clean_shutdown_in_outage
	scenario_long loser_stays_inquorate_when_it_regains_disk_and_fencing_fails
	scenario node_that_boots_alone_waits_for_manual_confirmation
	rig_stop
done
tap_done
