#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# unattended.sh: faults after which the service must recover without an administrator, without a wait for a
# node that is dead, and without the reset of a node that serves. healthy.inc describes the clusters.
#
# Environment: ONLY  run only the scenarios whose names match this pattern
# shellcheck source=tests/integration/cluster/fencing/overlap.inc
. "$(dirname "$0")/overlap.inc"
export RIG_LIMIT=${RIG_LIMIT:-3000} QDISK_FENCE_TEST_S=120
RIG_PROGRAMS+=" faultlun"
cluster_enter "$@"
kinds_choose conf

proves_off() { status_is "$1" "any(.proves_off[]; . == $2)" true; }
bmc_restore() { in_switch ip addr add "$(bmc_address "$1")/24" dev br0; }
dc_of() { crm_mon_of "$1" | sed -n 's/.*Current DC: n\([0-9]\).*/\1/p'; }
lacks_quorum() { crm_mon_of "$1" | grep -q 'WITHOUT quorum'; }

software_stop() {
	pacemaker_stop "$1"
	qdiskd_stop "$1"
	corosync_stop "$1"
}

# ---- Proofs of death ----

# n2 has the later round, which would begin two fence_delays after the separation.
survivor_without_the_disk_awaits_no_round_against_a_node_that_is_off() {
	await 90 proves_off 2 1
	lun_all err
	node_power_cut 1
	await 120 is_served_without 1
	log_contains 2 "the fence devices of n1 report it as off"
	[ "$(ms_between "$since" "$(event_time "n2 web start")")" -lt $((CONF_TOKEN_MS + CONF_CONSENSUS_MS + 23000)) ]
	await 60 node_on 1
}

last_node_keeps_its_service_when_corosync_crashes_on_the_others() {
	local pid
	pid=$(server_pid 2)
	corosync_kill 1
	corosync_kill 3
	await 120 has_died 1
	await 60 has_died 3
	await 60 node_quorate 2 2
	[ "$(server_pid 2)" = "$pid" ]
}

last_node_switches_a_node_on_although_another_has_lost_its_bmc() {
	await 90 proves_off 1 2
	bmc_remove 3
	node_power_cut 3
	await 60 nodes_quorate 1,2
	await 120 log_contains 1 "node n3 is declared dead"
	node_power_cut 2
	await 120 node_on 2
	refute node_on 3
}

# ---- Waits ----

last_node_that_crashes_during_maintenance_comes_back() {
	setting_add startup_fence_delay 20s
	software_stop 2
	await 60 node_quorate 1 1
	node_power_cut 1
	node_boot 1
	corosync_start 1
	qdiskd_start 1
	pacemaker_start 1
	await 60 status_is 1 .vote.reason startup-wait
	await 180 service_has_started 1
}
service_has_started() { [ -n "$(event_time "n$1 web start")" ]; }

dc_that_loses_the_disk_is_replaced_while_other_nodes_are_down() {
	local n dc
	for n in $(seq "$RIG_N" -1 3); do software_stop "$n"; done
	await 60 nodes_quorate 1,2
	pacemaker_is_idle
	dc=$(dc_of 1)
	lun_path "$dc" err
	await 60 lacks_quorum $((3 - dc))
	await 30 status_is $((3 - dc)) 'any(.problems[]; .text | contains("after 30 seconds"))' true
	await 120 has_died "$dc"
	await 60 service_has_started $((3 - dc))
	log_contains $((3 - dc)) "is Pacemaker's DC and has lacked the quorum disk"
	tool $((3 - dc)) why || :
	tr -s '\n ' ' ' < "$RIG_ST/output" | grep -q "n$dc was Pacemaker's DC, which left Pacemaker without quorum"
	power_requests_are "n$dc"
}

# n1 wins, and its agent then hangs until the fencer kills it.
turn_passes_as_soon_as_the_agent_of_the_winner_has_timed_out() {
	program_wrap 1 ipmitool 'case "$*" in *"power off"*) sleep 600 ;; esac'
	pacemaker_is_idle
	fault_cluster_traffic 1
	await 120 log_contains 1 "fence node n2 failed"
	await 20 log_contains 1 "stepping down as master in favor of node n2"
	await 60 is_served_without 1
}

# ---- The side that serves ----

# The BMCs stand for a service that fences both nodes. They return after the first attempt has failed.
side_that_serves_wins_when_all_fence_devices_return() {
	local pid
	pid=$(server_pid 2)
	gateway_add
	bmc_remove 1
	bmc_remove 2
	fault_cluster_traffic 1
	await 180 log_contains 2 "fence node n1 failed"
	steadily 15 refute log_contains 2 "stepping down as master in favor"
	bmc_restore 1
	bmc_restore 2
	await 180 has_died 1
	await 60 node_quorate 2 2
	power_requests_are n1
	[ "$(server_pid 2)" = "$pid" ]
}

scenario_reset() { :; }

# in_cluster COUNT SERVICE_NODE SCENARIO: run the scenario in a new cluster.
in_cluster() {
	# shellcheck disable=SC2053	# a pattern
	[[ $3 == ${ONLY:-*} ]] || return 0
	LUN=faulty cluster_replace "$kind" "$1" "$2"
	pacemaker_is_idle
	scenario "$3"
}

for kind in $KINDS; do
	in_cluster 2 1 survivor_without_the_disk_awaits_no_round_against_a_node_that_is_off
	in_cluster 3 2 last_node_keeps_its_service_when_corosync_crashes_on_the_others
	long_or_skip scenarios_with_long_waits || break
	in_cluster 3 1 last_node_switches_a_node_on_although_another_has_lost_its_bmc
	in_cluster 4 1 dc_that_loses_the_disk_is_replaced_while_other_nodes_are_down
	in_cluster 2 2 side_that_serves_wins_when_all_fence_devices_return
	[ "$kind" = add ] || continue
	in_cluster 2 1 last_node_that_crashes_during_maintenance_comes_back
	in_cluster 2 1 turn_passes_as_soon_as_the_agent_of_the_winner_has_timed_out
done
tap_done
