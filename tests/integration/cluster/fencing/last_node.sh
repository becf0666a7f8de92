#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# last_node.sh: the last node of a pair keeps its service through a stall or a pause, because no
# other node could take its vote over. healthy.inc describes the clusters.
# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "$0")/healthy.inc"
cluster_enter "$@"
SHORT_RACES=1
kinds_choose none conf

STALL_S=9  # longer than heartbeat_timeout and the token timeout
PAUSE_S=60 # longer than vote_lifetime and the survivor lease together

n1_serves_alone() { node_quorate 1 1 && served_by 1; }
corosync_runs() { service_pid corosync 1 > /dev/null; }
corosync_answers() { node_exec 1 timeout 1 corosync-cmapctl -g totem.version &> /dev/null; }

# last_node_make: make a pair, and stop the cluster software on n2.
last_node_make() {
	cluster_replace "$kind" 2 1
	pacemaker_stop 2
	! has_disk || qdiskd_stop 2
	corosync_stop 2
	await 60 n1_serves_alone
}

n1_carries_on() {
	await 20 corosync_answers
	await 30 n1_serves_alone
	steadily 3 corosync_runs
	await 30 n1_serves_alone
	no_node_died "$since"
	power_requests_are ""
}

last_node_survives_a_stall_of_corosync() {
	await 20 corosync_answers
	service_signal corosync 1 STOP
	refute corosync_answers
	steadily $STALL_S corosync_runs
	service_signal corosync 1 CONT
	n1_carries_on
}

last_node_survives_a_pause() {
	await 30 n1_serves_alone
	node_freeze 1
	nap $PAUSE_S
	refute is_served
	node_thaw 1
	n1_carries_on
}

scenario_reset() { :; } # n2 stays stopped

for kind in $KINDS; do
	last_node_make
	scenario last_node_survives_a_stall_of_corosync
	corosync_runs || last_node_make
	scenario last_node_survives_a_pause
done
tap_done
