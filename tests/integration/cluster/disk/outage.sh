#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# outage.sh: outage mode, in which fencing or a majority of the nodes decides in place of the quorum
# disk. The cluster runs Pacemaker with one service and ordinary fence devices, and has watchdogs.
# When the disk returns, that must not disturb any node. Needs FUSE and Pacemaker.
#
# Environment: NODES  cluster sizes: "2", "3" or "2 3" (default: both)
# shellcheck source=tests/integration/cluster/fencer.inc
. "$(dirname "$0")/../fencer.inc"
# shellcheck source=tests/lib/rig/watchdog.sh
. "$RIG_DIR/watchdog.sh"
watchdog_needed
pacemaker_needed stonith_admin
cluster_enter "$@"

# The longest time from the loss of a node until its fencing has succeeded and the service has moved.
TAKEOVER_S=40

# ---- Observations ----

all_agree() {
	local n
	agree "$(all_nodes)" || return 1
	for n in $(all_nodes); do refute in_outage_mode "$n" || return 1; done
}
in_outage_mode() { says "$1" "; the cluster is in outage mode"; }
says() { qdisk_status "$1" '.vote.reason_text, .problems[].text' | grep -qF "$2"; }
waits_for_fencing() { node_blocked "$1" "$1" && status_is "$1" .vote.reason peer-may-be-in-outage-mode; }

# quorum_follows_fencing NODE VICTIM: the node became quorate alone only after the last fencing.
quorum_follows_fencing() {
	local asked
	asked=$(awk -v n="n$2" '$2 == n && $4 == "asked" { at = $1 } END { print at }' "$RIG_ST/events")
	[ "$asked" -gt "$since" ]
	[ "$(sample_first "$1" "$since" 1 "$1")" -gt "$asked" ]
}

service_stops() { grep -c 'Result of stop operation for service' "$RIG_ST/n$1/pacemaker.log" || :; }

# go_on NODE...: succeed if these nodes form a partition that stays quorate for longer
# than vote_expiry_wait, and they have never lost quorum.
go_on() {
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate "$(comma "$@")"
	steadily $((CONF_VOTE_EXPIRY_MS / 1000 + 1)) nodes_quorate "$(comma "$@")"
	never_lost_quorum "$@" "$since"
}

# takes_over NODE: wait until the node has quorum alone, runs the service and has finished fencing.
takes_over() {
	await $((3 * TAKEOVER_S)) node_quorate "$1" "$1"
	await $((3 * TAKEOVER_S)) resource_runs service "$1"
	await 90 fencing_is_over "$1"
	diag "n$1 has had quorum alone since $(ms_between "$since" "$(sample_first "$1" "$since" 1 "$1")") ms"
}

# ---- Actions ----

machines_boot() {
	local n
	for n; do
		node_on "$n" || node_boot "$n"
		node_exec "$n" test -e /run/fakedog/watchdog || watchdog_start "$n"
	done
}
node_starts() { machines_boot "$1" && cluster_join "$1" && pacemaker_start "$1"; }

# shellcheck disable=SC2046	# a list of nodes
all_nodes_start() {
	machines_boot $(all_nodes)
	fencer_restore
	switch_log_clear
}

# service_pin NODE: move the service there. 'crm_resource --move' would do nothing if the service is
# there already, and an earlier constraint could then move it away again.
service_pin() {
	echo "<constraints>$(prefers service "$1" INFINITY)</constraints>" |
		node_exec "$1" cibadmin --replace --scope constraints --xml-pipe
	pacemaker_settles "$1"
	await 90 resource_runs service "$1"
}

# disk_outage_begin hang|err NODE: move the service to the node, and break all paths.
disk_outage_begin() {
	local n
	service_pin "$2"
	lun_all "$1"
	for n in $(all_nodes); do await $((3 * RIG_MASTER_S)) in_outage_mode "$n"; done
	for n in $(all_nodes); do await $((3 * RIG_MASTER_S)) status_is "$n" .master 0; done
	since=$(rig_now)
}

# disk_returns NODES: end the outage and bring all nodes back. NODES must not be disturbed by that.
disk_returns() {
	local back n
	back=$(rig_now)
	lun_all ok
	all_nodes_start
	never_lost_quorum "$@" "$back"
	for n in $1; do [ -z "$(node_deaths "$n" "$since")" ]; done
	no_node_fenced "$back"
}

# Without an address to ping, qdiskd can probe the device only through its agent.
pdu2_address_remove() {
	node_exec 1 crm_resource --resource pdu2 --delete-parameter ip > /dev/null
}

pdu2_restore() {
	switch_faults_clear
	node_exec 1 crm_resource --resource pdu2 --set-parameter ip --parameter-value "$SWITCH_ADDRESS" > /dev/null
}

# ---- A pair ----

service_moves_when_its_node_dies_together_with_the_disk() {
	service_pin 2
	since=$(rig_now)
	lun_all err
	node_power_cut 2
	takes_over 1
	switchings_are "pdu2 reboot"
	quorum_follows_fencing 1 2
}

# The disk works between two scenarios. If the node has become master meanwhile, outage mode begins only
# after its survivor lease.
sole_survivor_regains_quorum_without_fencing_when_qdiskd_restarts() {
	local stops lease_s=40
	stops=$(service_stops 1)
	lun_all err
	await $((lease_s + 3 * RIG_MASTER_S)) in_outage_mode 1
	qdiskd_kill 1
	qdiskd_start 1
	await $((3 * (RIG_VOTE_EXPIRY_S + RIG_MASTER_S))) status_is 1 '"\(.vote.state) \(.vote.reason)"' "cast outage-mode"
	await 15 node_quorate 1 1
	switchings_are "pdu2 reboot"
	[ "$(service_stops 1)" = "$stops" ]
}

# The node reaches its peer's fence device. If it used that, the two would reset each other in turn.
node_that_boots_without_the_disk_waits_until_it_has_joined_its_peer() {
	lun_all err
	machines_boot 2
	path_cut 1 2
	path_cut 2 1
	node_starts 2
	await 90 status_is 2 .pacemaker.state running
	steadily 12 node_blocked 2 2
	switchings_are "pdu2 reboot"
	path_restore 1 2
	path_restore 2 1
	await 180 pacemaker_online 1 2
	await $((3 * RIG_MASTER_S)) in_outage_mode 2
	never_lost_quorum 1 "$since"
	disk_returns "1 2"
}

exactly_one_node_is_fenced_after_a_partition_in_outage() {
	disk_outage_begin hang 2
	path_cut 1 2
	path_cut 2 1
	takes_over 1
	switchings_are "pdu2 reboot"
	quorum_follows_fencing 1 2
	disk_returns 1
}

# The node that would fence first reaches no fence device.
second_node_fences_when_the_first_is_isolated_in_outage() {
	disk_outage_begin hang 1
	cable_down 1
	takes_over 2
	switchings_are "pdu1 reboot"
	quorum_follows_fencing 2 1
	cable_up 1
	disk_returns 2
}

# The pending operation may have reset n2 before the new daemon started, so that n2 could be voting
# again. The device refuses from then on, so that the vote cannot come from a second operation yet.
fencing_that_began_before_qdiskd_started_is_repeated() {
	local waits failures
	waits=$(log_count 1 "Pacemaker is already fencing")
	disk_outage_begin err 1
	: > "$RIG_ST/holds.pdu2"
	node_spawn 1 stonith_admin --reboot n2 > /dev/null 2>&1
	await 60 switch_called "pdu2 reboot"
	qdiskd_stop 1
	qdiskd_start 1
	await $((3 * RIG_MASTER_S)) in_outage_mode 1
	node_power_cut 2
	await $((3 * TAKEOVER_S)) log_grown 1 "Pacemaker is already fencing" "$waits"
	failures=$(log_count 1 "fence node n2 failed")
	: > "$RIG_ST/refuses.pdu2"
	rm "$RIG_ST/holds.pdu2"
	await 60 fenced_once 2 "$since"
	await $((3 * TAKEOVER_S)) log_grown 1 "fence node n2 failed" "$failures"
	waits_for_fencing 1
	rm "$RIG_ST/refuses.pdu2"
	takes_over 1
	[ "$(fence_count 2 "$since")" = 2 ]
	quorum_follows_fencing 1 2
	disk_returns 1
}

# Like the service of a cloud, the device has no address to ping, and needs 10 seconds. It reports the
# dead peer as off. At first it refuses every login.
slow_device_without_ping_gets_a_request_only_after_it_has_answered() {
	local before
	pdu2_address_remove
	disk_outage_begin err 2
	: > "$RIG_ST/refuses.pdu2"
	echo 10 > "$RIG_ST/slow.pdu2"
	before=$(log_count 1 "no fence device of n2 answers")
	node_power_cut 2
	await $((3 * TAKEOVER_S)) log_grown 1 "no fence device of n2 answers" "$before"
	[ -z "${RIG_LONG:-}" ] || steadily 70 node_blocked 1 1
	switchings_are ""
	rm "$RIG_ST/refuses.pdu2"

	# Pacemaker logs in twice for each probe, and an answer that comes too late costs n1 its round.
	await $((6 * TAKEOVER_S)) node_quorate 1 1
	takes_over 1
	switchings_are "pdu2 reboot"
	quorum_follows_fencing 1 2
	pdu2_restore
	disk_returns 1
}

# The device answers no probe after it has switched, so qdiskd cannot begin an operation of its own.
fencing_by_pacemaker_gives_quorum_without_a_race() {
	pdu2_address_remove
	disk_outage_begin err 2
	node_spawn 1 stonith_admin --reboot n2 > /dev/null 2>&1
	await 60 fenced_once 2 "$since"
	: > "$RIG_ST/refuses.pdu2"
	takes_over 1
	switchings_are "pdu2 reboot"
	quorum_follows_fencing 1 2
	pdu2_restore
	disk_returns 1
}

# Pacemaker's history has successes for n2 from the earlier scenarios.
survivor_without_a_fencer_waits_for_manual_confirmation() {
	disk_outage_begin err 2
	stonith_history 1 2 | grep -q succe
	pacemaker_stop 1
	node_power_cut 2
	await $((3 * RIG_MEMBERSHIP_S)) waits_for_fencing 1
	steadily 8 node_blocked 1 1
	confirm_others_off 1
	await $((3 * RIG_MASTER_S)) node_quorate 1 1
	switchings_are ""
	disk_returns 1
}

# The peer's shutdown record proves nothing, because the peer may have started again without the disk.
# By default the node would wait for that peer; see fencing/startup_wait.sh.
node_that_boots_alone_and_does_not_wait_fences_its_peer_first() {
	pacemaker_stop 2 1
	qdiskd_stop 2 1
	node_power_cut 1 2
	startup_fence_delay_set 0
	since=$(rig_now)
	node_starts 1
	takes_over 1
	switchings_are "pdu2 reboot"
	quorum_follows_fencing 1 2
}

# ---- Both sizes ----

survivors_keep_quorum_without_fencing_after_clean_shutdown_in_outage() {
	disk_outage_begin err 1
	pacemaker_stop 1
	qdiskd_stop 1
	corosync_stop 1
	go_on "$(others 1)"
	[ -n "$(resource_nodes service)" ]
	switchings_are ""
	disk_returns "$(others 1)"
	no_node_died "$since"
}

# ---- Three nodes ----

majority_keeps_quorum_when_a_node_dies_together_with_the_disk() {
	local master
	master=$(a_master)
	service_pin "$master"
	since=$(rig_now)
	lun_all hang
	node_power_cut "$master"
	go_on "$(others "$master")"
	await $((3 * TAKEOVER_S)) service_has_left "$master"
	switchings_are "pdu$master reboot"
	disk_returns "$(others "$master")"
}
service_has_left() { [[ $(resource_nodes service) = n[!$1] ]]; }

# n3 sees no heartbeats on the disk, and has enough votes with it. No fence device works.
minority_with_the_disk_yields_to_a_majority_without_it() {
	local n
	disk_outage_begin hang 1
	for n in 1 2 3; do : > "$RIG_ST/refuses.pdu$n"; done
	rig_split "1 2" 3
	await $((3 * RIG_MEMBERSHIP_S)) node_blocked 3 3
	lun_path 3 ok
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) waits_for_fencing 3
	go_on 1 2
	qdiskd_stop 3
	qdiskd_start 3
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) waits_for_fencing 3
	go_on 1 2
	refute sample_first 3 "$since" 1 3
	rm "$RIG_ST/refuses.pdu3"
	node_exec 1 timeout 120 stonith_admin --reboot n3
	await 90 fencing_is_over 1
	switch_faults_clear
	disk_returns "1 2"
}

last_node_keeps_its_service_when_the_others_die_in_turn() {
	local stops
	service_pin 2
	stops=$(service_stops 2)
	node_power_cut 3
	await $((3 * TAKEOVER_S)) fenced_once 3 "$since"
	await $((3 * RIG_MASTER_S)) agree 1 2
	await 90 fencing_is_over 2
	since=$(rig_now)
	node_power_cut 1
	takes_over 2
	await $((3 * TAKEOVER_S)) fenced_once 1 "$since"
	pacemaker_settles 2
	switchings_are "pdu3 reboot, pdu1 reboot"
	[ "$(service_stops 2)" = "$stops" ]

	# The test is void unless the log would show a stop.
	pacemaker_stop 2
	[ "$(service_stops 2)" -gt "$stops" ]
}

pair_scenarios() {
	scenario service_moves_when_its_node_dies_together_with_the_disk
	scenario sole_survivor_regains_quorum_without_fencing_when_qdiskd_restarts
	scenario node_that_boots_without_the_disk_waits_until_it_has_joined_its_peer
	scenario exactly_one_node_is_fenced_after_a_partition_in_outage
	scenario_long second_node_fences_when_the_first_is_isolated_in_outage
	scenario survivors_keep_quorum_without_fencing_after_clean_shutdown_in_outage
	scenario fencing_that_began_before_qdiskd_started_is_repeated
	scenario slow_device_without_ping_gets_a_request_only_after_it_has_answered
	scenario fencing_by_pacemaker_gives_quorum_without_a_race
	scenario survivor_without_a_fencer_waits_for_manual_confirmation
	scenario node_that_boots_alone_and_does_not_wait_fences_its_peer_first
}

majority_scenarios() {
	scenario majority_keeps_quorum_when_a_node_dies_together_with_the_disk
	scenario survivors_keep_quorum_without_fencing_after_clean_shutdown_in_outage
	scenario minority_with_the_disk_yields_to_a_majority_without_it
	scenario last_node_keeps_its_service_when_the_others_die_in_turn
}

scenario_reset() { tap_done; exit 1; } # each scenario continues the previous one
for nodes in ${NODES:-2 3}; do
	diag "NODES=$nodes"
	fencer_rig_start "$nodes" "outage_mode: 1;fence_delay: 15s;watchdog: /run/fakedog/watchdog" lun=faulty token=1500
	{
		for n in $(all_nodes); do pdu_device "pdu$n" "$n"; done
		primitive service ocf:pacemaker:Dummy
	} | pacemaker_configure no-quorum-policy=freeze stonith-timeout=120s
	scenario all_nodes_start
	if [ "$nodes" = 2 ]; then pair_scenarios; else majority_scenarios; fi
	rig_stop
done
tap_done
