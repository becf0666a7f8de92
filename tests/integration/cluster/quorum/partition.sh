#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# partition.sh: partition the network, with the master on either side, and check that exactly one
# partition keeps quorum. The quorum disk has 4096-byte sectors.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

# split_is_won_by "WINNERS" "LOSERS": partition the network, and then repair it. The winners must
# never lose quorum, the losers must become inquorate, and no node may be fenced.
split_is_won_by() {
	local since n
	since=$(rig_now)
	rig_split "$1" "$2"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$1"
	for n in $2; do await $((3 * RIG_MEMBERSHIP_S)) node_blocked "$n" "$(comma "$2")"; done
	steadily 2 agree "$1"
	diag "corosync waited $(answer_ms "${1%% *}" "$(comma "$1")" "$since") ms for the winners' answer, $(answer_ms "${2%% *}" "$(comma "$2")" "$since") ms for the losers'"
	for n in $2; do
		node_blocked "$n"
		refute status_is "$n" .vote.state cast
		diag "both sides were quorate for $(quorum_overlap_ms "${1%% *}" "$(comma "$1")" "$n" "$since") ms (n$n)"
	done
	unharmed "$1" "$since"
	rig_heal
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2 3
	unharmed "$1" "$since"
}

split_with_the_master_in_the_majority() {
	split_is_won_by "$(a_master) $(a_follower 1)" "$(a_follower 2)"
}

split_with_the_master_alone_is_won_by_the_majority() { split_is_won_by "$(others "$(a_master)")" "$(a_master)"; }

# The winners die while the loser is cut off and inquorate. The loser must fence them and take over.
winners_of_a_split_die_and_the_loser_takes_over() {
	local master partner loser
	master=$(a_master) partner=$(a_follower 1) loser=$(a_follower 2)
	rig_split "$master $partner" "$loser"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$(others "$loser")"
	await $((3 * RIG_MEMBERSHIP_S)) node_blocked "$loser" "$loser"
	node_power_cut "$master" "$partner"
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree "$loser"
	await 30 fenced_once "$master" "$since"
	await 30 fenced_once "$partner" "$since"
	rig_heal
	cluster_restore
}

# A reload adds two heuristics to one node. The first keeps its score sufficient, so that the failure
# of the second does not partition the cluster.
failed_heuristic_is_reported_and_a_sufficient_score_keeps_the_vote() {
	local scores='"\(.score)/\(.score_max) \([.heuristics[].up])"' program='touch /run/works/ran'
	node_exec 1 mkdir /run/works
	sed -i "s|<quorumd |&min_score=\"1\" |; s|</quorumd>|<heuristic program=\"true\" score=\"1\"/><heuristic program=\"$program\" score=\"2\" interval=\"0.2\" tko=\"2\"/>&|" "$RIG_ST/n1/cluster.conf"
	node_exec 1 "$RIG_BUILD/qdisk-tool" reload > /dev/null
	await 15 status_is 1 "$scores" "3/3 [true,true]"
	await 15 node_exec 1 test -e /run/works/ran
	node_exec 1 mv /run/works /run/broken
	await 15 status_is 1 "$scores" "1/3 [true,false]"
	await 15 status_is 2 '.nodes[0] | "\(.score)/\(.score_max)"' 1/3
	log_contains 1 "Heuristic: '$program' DOWN"
	await 15 agree 1 2 3
	node_exec 1 mv /run/broken /run/works
	await 15 status_is 1 "$scores" "3/3 [true,true]"
	log_contains 1 "Heuristic: '$program' UP"
	told 1
	await 15 status_is 1 "$scores" "1/1 []"
}

cluster_start 3 sector=4096
scenario cluster_starts
scenario failed_heuristic_is_reported_and_a_sufficient_score_keeps_the_vote
scenario split_with_the_master_in_the_majority
scenario split_with_the_master_alone_is_won_by_the_majority
scenario winners_of_a_split_die_and_the_loser_takes_over
tap_done
