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
# vote, but the loser cannot know that. Before taking over, the loser must therefore wait for
# vote_expiry_wait after the winner's last heartbeat.
loser_takes_over_after_vote_expiry_wait_when_winner_loses_disk() {
	local cut winner loser took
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
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree "$loser"
	took=$(ms_between "$cut" "$(sample_first "$loser" "$cut" 1 "$loser")")
	diag "the other was quorate $took ms after the fault, vote_expiry_wait is $CONF_VOTE_EXPIRY_MS ms"
	[ "$took" -ge $((CONF_VOTE_EXPIRY_MS - 2 * CONF_INTERVAL_MS)) ]
	[ -z "$(node_deaths "$winner" "$since")" ]
	lun_path "$winner" ok
	await 9 node_died "$winner" "$since" reboot
	rig_heal
	cluster_restore_unfenced "$winner"
	never_lost_quorum "$loser" "$cut"
}

cluster_start 2 lun=faulty votes=1 heuristics='<heuristic program="true"/>'
scenario cluster_starts
scenario master_whose_path_hangs_is_fenced_and_peer_stays_quorate
scenario loser_takes_over_after_vote_expiry_wait_when_winner_loses_disk
tap_done
