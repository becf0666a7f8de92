#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# disk_loss_self_fence.sh: with io_timeout, a node that loses the quorum disk must self-fence.
# If all nodes lose the disk, however, the cluster must stay up. The test also covers path_timeout
# and paranoid, which must take effect while the I/O is still hanging. Needs FUSE.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
[ -c /dev/fuse ] || skip_all "no /dev/fuse"
cluster_enter "$@"

REJOINING="this node will rejoin when"
PATH_MS=8000	# path_timeout

# lose MODE1 MODE2 MODE3: break the path of each node, and wait until each node starts a new
# incarnation because none of its writes has succeeded for heartbeat_timeout.
lose() {
	local n before=()
	for n in 1 2 3; do before[n]=$(log_count "$n" "$REJOINING"); done
	for n in 1 2 3; do
		# shellcheck disable=SC2086	# a list of words
		lun_path "$n" $1
		shift
	done
	for n in 1 2 3; do await $((3 * RIG_MASTER_S)) log_grown "$n" "$REJOINING" "${before[n]}"; done
}

# The node votes are enough for quorum, and the nodes acknowledge each other's liveness. No node may
# die, and the cluster must stay quorate. When the disk returns, a master is elected and all votes
# are counted again.
no_node_self_fences_when_all_paths_fail() {
	lose hang err "err w"
	steadily $((CONF_VOTE_EXPIRY_MS / 1000 + 1)) nodes_quorate 1,2,3
	no_node_died "$since"
	lun_all ok
	await $((3 * RIG_MASTER_S)) agree 1 2 3
	cluster_undisturbed "$since"
}

# One path recovers. Its node acknowledges the liveness of the others until path_timeout expires.
# They must then self-fence, although their I/O is still hanging.
nodes_self_fence_after_path_timeout_when_only_peer_recovers() {
	local since n lucky=2
	since=$(rig_now)
	lose hang hang hang
	no_node_died "$since"
	lun_path "$lucky" ok
	for n in $(others "$lucky"); do
		await $((3 * (PATH_MS / 1000 + RIG_VOTE_EXPIRY_S))) node_died "$n" "$since" reboot
		diag "n$n ended itself $(ms_between "$since" "$(died_at "$n" "$since")") ms after, path_timeout $PATH_MS ms"
		[ "$(ms_between "$since" "$(died_at "$n" "$since")")" -ge $PATH_MS ]
	done
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree "$lucky"
	[ -z "$(node_deaths "$lucky" "$since")" ]
	lun_all ok
}

# Two of three nodes need the quorum disk vote. The third node might still have the disk and obtain
# that vote, so liveness acknowledgments cannot protect the two, and they must self-fence.
partition_that_needs_disk_vote_self_fences_in_disk_outage() {
	local since n
	node_off 3 || node_power_cut 3
	cluster_join 1
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
	since=$(rig_now)
	lun_all hang
	for n in 1 2; do await $((3 * RIG_VOTE_EXPIRY_S)) node_died "$n" "$since" reboot; done
	log_contains 1 "n1 may reset itself after"
	lun_all ok
}

paranoid_reboots_while_the_io_hangs() {
	local since n
	sed -i 's/io_timeout=/paranoid=/' "$RIG_ST/n3/cluster.conf"
	cluster_restore
	since=$(rig_now)
	lun_path 3 hang w
	# The other nodes acknowledge its liveness, so the node survives until path_timeout expires.
	await $((3 * (PATH_MS / 1000 + RIG_VOTE_EXPIRY_S))) node_died 3 "$since" reboot
	log_contains 3 "Failed to send a heartbeat in time - REBOOTING"
	log_contains 1 "n3 will be evicted, and then reset itself, after path_timeout"
	log_contains 3 "n3 may be evicted, and then reset itself, after path_timeout"
	lun_all ok
	conf_write
	cluster_restore
}

BASE='allow_kill="0" fence="none"'
cluster_start 3 transport=udpu lun=faulty quorumd="io_timeout=\"1\" path_timeout=\"${PATH_MS}ms\" $BASE"
scenario cluster_starts
scenario no_node_self_fences_when_all_paths_fail
scenario nodes_self_fence_after_path_timeout_when_only_peer_recovers
scenario partition_that_needs_disk_vote_self_fences_in_disk_outage
scenario paranoid_reboots_while_the_io_hangs
tap_done
