#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# history.sh: check that a node can read the cycle history of a dead peer from the peer's slot.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

# history NODE [OPTION...]: run `qdisk-tool why --verbose` on node 1.
history() { node_exec 1 timeout 30 "$RIG_BUILD/qdisk-tool" why -v "$@"; }

# Specify the node by ID and by name. Specify the disk by path, by label, or not at all, in which
# case the tool asks the daemon.
history_of_dead_node_lists_its_last_cycles() {
	local how
	steadily 2 agree 1 2
	node_power_cut 2
	await $((3 * RIG_MASTER_S)) block_state 2 Evicted
	for how in "2" "n2" "2 -c /dev/qlun" "n2 -c $CONF_label"; do
		# shellcheck disable=SC2086	# a list of words
		history $how > "$RIG_ST/history"
		grep -q '^node 2 (n2): Evicted by node 1' "$RIG_ST/history"
		grep -q '^latency of reads: median [0-9.]*, p99 [0-9.]*, longest [0-9.]* ms over the last 64; ' "$RIG_ST/history"
		[ "$(grep -c 'read .* ms  write .* vote cast' "$RIG_ST/history")" -ge 5 ]
		refute grep -q 'SELF-FENCED' "$RIG_ST/history"
	done
	diag "$(tail -n 1 "$RIG_ST/history")"
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate 1
	cluster_restore
}

# Fencing fails, so the node has time to record why it self-fenced.
history_of_self_fenced_node_records_the_reason() {
	: > "$RIG_ST/power-broken"
	node_respawn 2 "$(conf_seconds $((CONF_TOKEN_MS + CONF_CONSENSUS_MS + 1000)))"
	autostart 2
	qdiskd_freeze 2
	await $((3 * RIG_MASTER_S)) block_state 2 Evicted
	qdiskd_thaw 2
	await 15 node_off 2
	history 2 | grep -q 'SELF-FENCED: evicted by the master'
	history 2 | grep -q 'STALLED for [0-9]* ticks'
	await $((3 * (RIG_MEMBERSHIP_S + 10))) node_on 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
	rm "$RIG_ST/power-broken"
}

# The node is writing heartbeats again. Its slot must still record how its last incarnation ended.
history_is_kept_after_the_node_rejoins() {
	steadily 3 agree 1 2
	history 2 > "$RIG_ST/history"
	grep -q '^last cycles of the previous daemon, until' "$RIG_ST/history"
	grep -q 'SELF-FENCED: evicted by the master' "$RIG_ST/history"
	grep -q '^node 2 (n2): Running' "$RIG_ST/history"
}

history_of_unknown_node_or_disk_is_an_error() {
	local rc=0
	history 9 2> "$RIG_ST/history" || rc=$?
	[ $rc = 1 ] # no node has used this slot
	rc=0
	history n7 2> "$RIG_ST/history" || rc=$?
	[ $rc = 2 ]
	grep -q "n7: unknown node" "$RIG_ST/history"
	rc=0
	history 1 -c /dev/no-such-lun 2> "$RIG_ST/history" || rc=$?
	[ $rc = 4 ]
	grep -q "/dev/no-such-lun: " "$RIG_ST/history"
}

cluster_start 2 transport=udpu votes=1
scenario cluster_starts
scenario history_of_dead_node_lists_its_last_cycles
scenario history_of_self_fenced_node_records_the_reason
scenario history_is_kept_after_the_node_rejoins
scenario history_of_unknown_node_or_disk_is_an_error
tap_done
