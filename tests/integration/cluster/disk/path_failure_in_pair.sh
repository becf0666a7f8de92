#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# path_failure_in_pair.sh: disk path failures in a two-node cluster. A node cannot distinguish the loss
# of its peer from the loss of the disk, and needs the quorum disk vote to be quorate alone. Needs
# FUSE.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
[ -c /dev/fuse ] || skip_all "no /dev/fuse"
cluster_enter "$@"

master_whose_path_hangs_is_fenced_and_peer_stays_quorate() {
	local master other
	master=$(a_master)
	other=$(others "$master")
	lun_path "$master" hang
	await $((3 * RIG_MASTER_S)) node_died "$master" "$since" power
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$other"
	fenced_once "$master" "$since"
	never_lost_quorum "$other" "$since"
	lun_path "$master" ok
	cluster_restore
	never_lost_quorum "$other" "$since"
}

# The winner of a network partition loses the disk, and fencing fails. The winner withdraws its
# vote, but the loser cannot tell it from a paused node, and so takes over only when it has fenced it.
loser_takes_over_only_after_fencing_when_winner_loses_disk() {
	local cut winner loser
	winner=$(a_master)
	loser=$(others "$winner")
	rig_split 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$winner"
	await $((3 * RIG_MEMBERSHIP_S)) node_blocked "$loser" "$loser"
	: > "$RIG_ST/power-broken"
	cut=$(rig_now)
	lun_path "$winner" hang
	await 9 node_blocked "$winner" "$winner"
	diag "the winner blocked $(ms_between "$cut" "$(sample_first "$winner" "$cut" 0)") ms after the fault, law $CONF_DEVICE_TIMEOUT_MS ms"
	await $((3 * RIG_MASTER_S)) log_contains "$loser" "fence node n$winner failed"
	steadily $((CONF_VOTE_EXPIRY_MS / 1000 + 1)) node_blocked "$loser" "$loser"
	rm "$RIG_ST/power-broken"
	await 120 agree "$loser"
	node_died "$winner" "$since" power
	lun_path "$winner" ok
	rig_heal
	cluster_restore
	never_lost_quorum "$loser" "$cut"
}

cluster_start 2 lun=faulty votes=1 heuristics='<heuristic program="true"/>'
scenario cluster_starts
scenario master_whose_path_hangs_is_fenced_and_peer_stays_quorate
scenario loser_takes_over_only_after_fencing_when_winner_loses_disk
tap_done
