#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# cman_tool_migration.sh: run the migration procedure of qdisk-from-cman(7). Node 1 plays the last
# node that still runs CMAN: it has no corosync 3, and writes the status blocks of a CMAN master.
# Both nodes have fence methods, so the startup wait and outage mode apply.
# shellcheck source=tests/integration/cluster/cman/cman_tool.inc
. "$(dirname "$0")/cman_tool.inc"
# shellcheck source=tests/integration/cluster/page.inc
. "$(dirname "$0")/../page.inc"
lun_tool=$RIG_BUILD/tests/device/lun_tool
cluster_enter "$@"
libcman_under

# Add -P to "cman_tool join": the nodes share the CPUs, so corosync must not get real-time priority.
page_run_command() { page_run_with_answer "$1" "${2/% join/ join -P}" yes; }
follow() { page_follow "$1" qdisk-from-cman.7 "$2"; }

first_node_moves_and_is_blocked() {
	node_exec 2 "$lun_tool" legacy /dev/qlun 2
	service_start cman 1 "$lun_tool" cman-master /dev/qlun 1 "$CONF_INTERVAL_MS"
	await 30 block_state 1 Master
	follow 2 "Checking the configuration"
	follow 2 "Migrating a node"
	await $((3 * RIG_MEMBERSHIP_S)) node_blocked 2 2
	await 30 status_is 2 .master 1
	steadily $((RIG_VOTE_EXPIRY_S / 2)) node_blocked 2 2
	no_node_fenced 0
}
first_node_goes_back() {
	follow 2 "Returning a node to CMAN"
	refute service_pid corosync 2
	follow 2 "Migrating a node"
}
last_node_hands_over_and_follows() {
	local since
	since=$(rig_now)
	service_signal cman 1 TERM
	follow 2 "Switching the services over"
	node_quorate 2 2
	diag "quorate $(ms_between "$since" "$(sample_first 2 "$since" 1 2)") ms after the last node of cman began to stop"
	follow 1 "Migrating a node"
	await $((3 * (RIG_MEMBERSHIP_S + 3 * RIG_MASTER_S))) agree 1 2
	no_node_fenced 0
}

scenario_reset() { :; }
cluster_start 2 votes=1 'heuristics=<heuristic program="true" interval="1" tko="4"/>'
nodes_named
for name in first_node_moves_and_is_blocked first_node_goes_back \
	last_node_hands_over_and_follows; do
	scenario $name
done
libcman_done
