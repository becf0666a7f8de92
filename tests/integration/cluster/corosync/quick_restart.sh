#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# quick_restart.sh: check that a new corosync starts only when no peer counts the previous one.
# tests/system/machines/hold.sh tests the same program under systemd.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
cluster_enter "$@"

hold() { node_exec 3 "$RIG_BUILD/qdisk-hold-corosync" "$1"; }
stops_cleanly() { hold stopping && corosync_stop 3; }
start_waits() { hold wait | grep -q '^waiting'; }

only_the_first_start_after_a_clean_stop_of_a_complete_membership_is_exempt() {
	stops_cleanly
	refute start_waits
	hold ended
	start_waits
	cluster_restore
}

start_waits_if_corosync_dies_while_it_stops() {
	hold stopping
	corosync_kill 3
	start_waits
	cluster_restore
}

start_waits_after_a_clean_stop_of_an_incomplete_membership() {
	corosync_stop 2
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate 1,3
	stops_cleanly
	start_waits
	cluster_restore
}

# n3 leaves the majority {2,3} by a reboot, and then reaches only n1.
rebooted_node_joins_the_other_side_only_after_its_old_view_has_ended() {
	local cut ended
	: > "$RIG_ST/power-broken"
	path_cut 1 2 && path_cut 2 1 && path_cut 1 3 && path_cut 3 1
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) node_blocked 1 1
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) nodes_quorate 2,3
	cut=$(rig_now)
	node_power_cut 3
	node_boot 3
	path_cut 2 3 && path_cut 3 2 && path_restore 1 3
	corosync_start 3
	await $((3 * RIG_MEMBERSHIP_S)) membership_first 1 "$cut" 1,3 > /dev/null
	ended=$(membership_first 2 "$cut" 2)
	[ "$ended" -lt "$(membership_first 1 "$cut" 1,3)" ]
}

cluster_start 3
scenario cluster_starts
scenario only_the_first_start_after_a_clean_stop_of_a_complete_membership_is_exempt
scenario start_waits_if_corosync_dies_while_it_stops
scenario start_waits_after_a_clean_stop_of_an_incomplete_membership
scenario rebooted_node_joins_the_other_side_only_after_its_old_view_has_ended
tap_done
