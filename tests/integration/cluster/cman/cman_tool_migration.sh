#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# cman_tool_migration.sh: run the migration procedure of qdisk-from-cman(7). Node 1 plays the last
# node that still runs CMAN. The migrated node uses a different corosync port, so that the two
# cannot form a membership.
# shellcheck source=tests/integration/cluster/cman/cman_tool.inc
. "$(dirname "$0")/cman_tool.inc"
# shellcheck source=tests/integration/cluster/page.inc
. "$(dirname "$0")/../page.inc"
cluster_enter "$@"
libcman_under

# Add -P to "cman_tool join": the nodes share the CPUs, so corosync must not get real-time priority.
page_run_command() { page_run_with_answer "$1" "${2/% join/ join -P}" yes; }
follow() { page_follow "$1" qdisk-from-cman.7 "$2"; }
members() { tool "$1" nodes -F id,type; [ "$out" = "$2" ]; }

cman_runs_on_both_nodes() { cluster_restore; }
first_node_moves_and_is_blocked() {
	local since
	since=$(rig_now)
	follow 2 "Checking the configuration"
	tool 2 -t 60 -w leave # on CMAN, this would be "service cman stop"
	sed -i 's/<cman /<cman port="6809" /' "$RIG_ST"/n[12]/cluster.conf
	follow 2 "Migrating a node"
	await $((3 * RIG_MEMBERSHIP_S)) node_blocked 2 2
	steadily 3 node_blocked 2 2
	node_quorate 1 1
	never_lost_quorum 1 "$since"
}
first_node_goes_back() {
	follow 2 "Returning a node to CMAN"
	refute service_pid corosync 2
	follow 2 "Migrating a node"
}
last_node_hands_over_and_follows() {
	local since
	since=$(rig_now)
	tool 1 -t 60 -w leave
	follow 2 "Switching the services over"
	node_quorate 2 2
	diag "quorate $(ms_between "$since" "$(sample_first 2 "$since" 1 2)") ms after the last node of cman began to stop"
	follow 1 "Migrating a node"
	await $((3 * (RIG_MEMBERSHIP_S + 3 * RIG_MASTER_S))) agree 1 2
}

scenario_reset() { :; }
cluster_start 2 votes=1 'heuristics=<heuristic program="true" interval="1" tko="4"/>'
nodes_named
for name in cman_runs_on_both_nodes first_node_moves_and_is_blocked first_node_goes_back \
	last_node_hands_over_and_follows; do
	scenario $name
done
libcman_done
