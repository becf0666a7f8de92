#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# two_nodes.sh: test two nodes without heuristics and without configured votes. In this case
# qdiskd enables master_wins, so that the master wins a network partition.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

all_agree() { two_agree; }

two_nodes_without_votes_and_heuristics_run_master_wins() {
	corosync_start 1 2
	qdiskd_start 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) two_agree
	[ "$(quorumtool_value 1 "Expected votes")" = 3 ]
	log_contains 1 "Enabling master-wins mode for simple two-node cluster"
}

# A loop device turns each durable write into a flush, and counts flushes in field 16 of its stat
# file.
flushes() { awk '{ print $16 }' "/sys/block/${RIG_LOOP##*/}/stat"; }

shutdown_and_start_are_written_durably() {
	local follower before
	follower=$(others "$(master_of 1)")
	before=$(flushes)
	qdiskd_stop "$follower"
	[ "$(flushes)" -gt "$before" ]
	before=$(flushes)
	qdiskd_start "$follower"
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) two_agree
	[ "$(flushes)" -gt "$before" ]
}

split_is_won_by_the_master() {
	local m
	m=$(master_of 1)
	rig_split 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$m"
	await $((3 * RIG_MEMBERSHIP_S)) node_blocked "$(others "$m")"
	never_lost_quorum "$m" "$since"
	rig_heal
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) two_agree
	no_node_fenced "$since"
}

follower_killed_the_master_stays_quorate() {
	local m
	m=$(master_of 1)
	node_power_cut "$(others "$m")"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$m"
	await 30 fenced_once "$(others "$m")" "$since"
	never_lost_quorum "$m" "$since"
	cluster_restore
}

master_killed_the_other_takes_over() {
	local m
	m=$(master_of 1)
	node_power_cut "$m"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$(others "$m")"
	await 30 fenced_once "$m" "$since"
	diag "lost quorum $(quorum_losses "$(others "$m")" "$since") times"
	cluster_restore
}

cluster_start 2 votes=1 votes_unset=1
scenario two_nodes_without_votes_and_heuristics_run_master_wins
scenario shutdown_and_start_are_written_durably
scenario split_is_won_by_the_master
scenario follower_killed_the_master_stays_quorate
scenario master_killed_the_other_takes_over
tap_done
