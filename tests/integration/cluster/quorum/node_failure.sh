#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# node_failure.sh: cut the power of a follower, of the master, of all nodes but one, and of all nodes.
# The survivors must keep quorum and fence each dead node once.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

# kill_in_turn NODE...: cut the power of each node in turn, waiting for the survivors to settle in
# between. The survivors must never lose quorum, and each dead node must be fenced exactly once.
kill_in_turn() {
	local since rest dead n left
	since=$(rig_now)
	rest=" $(all_nodes) "
	for dead; do
		rest=${rest/ $dead / }
		node_power_cut "$dead"
		await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$rest"
		await 30 fenced_once "$dead" "$since"
		read -ra left <<< "$rest"
		diag "corosync waited $(answer_ms "${left[0]}" "$(comma "${left[@]}")" "$since") ms for the answer of n${left[0]}"
	done
	never_lost_quorum "$rest" "$since"
	steadily 1 agree "$rest"
	for dead; do fenced_once "$dead" "$since"; done
	for n in $rest; do [ "$(fence_count "$n" "$since")" = 0 ]; done
}

follower_killed_is_fenced_once_and_quorum_stays() {
	local victim master
	master=$(a_master)
	victim=$(a_follower 2)
	kill_in_turn "$victim"
	block_state "$victim" Evicted "$master"
	[ "$(master_of "$master")" = "$master" ]
}

dead_node_comes_back() {
	cluster_restore
	no_node_fenced "$since"
}

master_killed_is_replaced_and_quorum_is_never_lost() {
	local victim
	victim=$(a_master)
	kill_in_turn "$victim"
	block_state "$victim" Evicted "$(others "$victim" | cut -d ' ' -f 1)"
}

last_of_three_nodes_stays_quorate() {
	local last
	cluster_restore
	last=$(a_follower 2)
	# shellcheck disable=SC2046	# a list of words
	kill_in_turn $(others "$last")
	node_quorate "$last" "$last"
	total_votes_are "$last" 3
}

sole_survivor_keeps_quorum_while_peers_rejoin() {
	local last n
	for n in 1 2 3; do node_on "$n" && last=$n; done
	cluster_restore
	unharmed "$last" "$since"
}

legacy_05_stale_blocks_of_previous_incarnations_cause_no_fencing() {
	local since master
	master=$(a_master)
	# shellcheck disable=SC2046	# a list of words
	node_power_cut "$master" $(others "$master") # master first, so that it evicts no node
	block_stale
	node_boot 1 2 3
	since=$(rig_now)
	corosync_start 1 2 3
	await $((3 * RIG_MEMBERSHIP_S)) node_view_is 1 1,2,3
	qdiskd_start 1
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) casts 1 1
	steadily 2 node_view_is 2 1,2,3
	node_view_is 3 1,2,3
	no_node_fenced "$since"
	cluster_restore
	no_node_fenced "$since"
}
node_view_is() { [ "$(node_view "$1" | cut -d ' ' -f 2)" = "$2" ]; }
# Succeed if the status blocks of the dead nodes still have the state Running or Master. The state
# is byte 24 of the payload, which starts 32 bytes into the slot.
block_stale() {
	local n
	for n in 1 2 3; do
		case $(od -An -tu1 -j $((n * 4096 + 56)) -N 1 "$RIG_LUN") in
		*5 | *6) ;;
		*) diag "block of n$n is not stale"; return 1 ;;
		esac
	done
}

cluster_start 3 default_times=1
scenario cluster_starts
scenario follower_killed_is_fenced_once_and_quorum_stays
scenario dead_node_comes_back
scenario master_killed_is_replaced_and_quorum_is_never_lost
scenario last_of_three_nodes_stays_quorate
scenario sole_survivor_keeps_quorum_while_peers_rejoin
scenario legacy_05_stale_blocks_of_previous_incarnations_cause_no_fencing
tap_done
