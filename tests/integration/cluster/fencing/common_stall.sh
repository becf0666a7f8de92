#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# common_stall.sh: nodes that stall together keep their corosync, their power and their service, and
# one side carries on if the network splits meanwhile. healthy.inc describes the clusters.
# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "$0")/healthy.inc"
cluster_enter "$@"
kinds_choose conf

STALL_S=9  # longer than heartbeat_timeout and device_timeout after add-disk
PAUSE_S=20 # longer than vote_lifetime after add-disk

on_all() { local n; for n in $running; do "$@" "$n" || return; done; }
corosync_runs() { service_pid corosync "$1" > /dev/null; }
corosync_stall() { service_signal corosync "$1" STOP; }
corosync_resume() { service_signal corosync "$1" CONT; }
has_noticed() { log_contains "$1" "corosync is not responding"; }

# stall_cluster_make COUNT RUNNING POLICY: make a cluster, and stop the nodes after the first RUNNING.
stall_cluster_make() {
	local n
	running=$(seq -s ' ' "$2")
	cluster_replace "$kind" "$1" 1
	node_exec 1 crm_attribute -n no-quorum-policy -v "$3"
	for n in $(seq $(($2 + 1)) "$1"); do
		pacemaker_stop "$n"
		qdiskd_stop "$n"
		corosync_stop "$n"
	done
	await 60 nodes_quorate "${running// /,}"
}

# all_carry_on PID: the cluster is whole, and the service still has this process.
all_carry_on() {
	steadily 4 on_all corosync_runs
	await 30 nodes_quorate "${running// /,}"
	await 30 is_served
	no_node_died "$since"
	power_requests_are ""
	[ -z "$1" ] || [ "$(server_pid 1)" = "$1" ]
}

# Corosync stalls first, so that each qdiskd is in a call to it.
pair_survives_a_common_pause_during_a_call() {
	local server
	server=$(server_pid 1)
	on_all corosync_stall
	await 10 on_all has_noticed
	on_all node_freeze
	on_all corosync_resume
	nap $STALL_S
	on_all node_thaw
	all_carry_on "$server"
}

nodes_survive_a_common_stall_of_corosync() {
	on_all corosync_stall
	await 10 on_all has_noticed
	steadily $STALL_S on_all corosync_runs
	on_all corosync_resume
	all_carry_on ""
}

nodes_survive_a_long_common_pause() {
	on_all node_freeze
	nap $PAUSE_S
	refute is_served
	on_all node_thaw
	all_carry_on ""
}

one_node_carries_on_after_a_split_during_a_common_stall() {
	on_all corosync_stall
	cable_down 2
	steadily $STALL_S on_all corosync_runs
	on_all corosync_resume
	await 90 power_requests_are n2
	await 60 node_quorate 1 1
	await 60 is_served
	assert_no_split_brain "$since"
}

scenario_reset() { :; } # stopped nodes stay so

for kind in $KINDS; do
	stall_cluster_make 2 2 freeze
	scenario pair_survives_a_common_pause_during_a_call
	long_or_skip "other_stalls_of_kind_$kind" || continue
	scenario nodes_survive_a_common_stall_of_corosync
	scenario one_node_carries_on_after_a_split_during_a_common_stall
	stall_cluster_make 3 2 stop
	scenario nodes_survive_a_common_stall_of_corosync
	scenario nodes_survive_a_long_common_pause
done
tap_done
