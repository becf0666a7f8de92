#!/bin/bash
# 105_disk_outage_self_fence.sh: with io_timeout, a node that loses the quorum disk must self-fence.
# If all nodes lose the disk, however, the cluster must stay up. The test also covers path_timeout
# and paranoid, which must take effect while the I/O is still hanging. Needs FUSE.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/cluster.sh"
[ -c /dev/fuse ] || rig_skip "no /dev/fuse"
cluster_enter "$@"

ANEW="the other nodes have replaced this one: rejoining"
PATH_MS=8000	# path_timeout

# lose MODE1 MODE2 MODE3: break the path of each node, and wait until each node starts a new
# incarnation because none of its writes has succeeded for heartbeat_timeout.
lose() {
	local n before=()
	for n in 1 2 3; do before[n]=$(log_count "$n" "$ANEW"); done
	for n in 1 2 3; do
		# shellcheck disable=SC2086	# a list of words
		lun_path "$n" $1
		shift
	done
	for n in 1 2 3; do await "$RIG_MASTER_S" log_grown "$n" "$ANEW" "${before[n]}"; done
}

# The node votes are enough for quorum, and the nodes acknowledge each other's liveness. No node may
# die, and the cluster must stay quorate. When the disk returns, a master is elected and all votes
# are counted again.
all_paths_die_and_nobody_ends_itself() {
	lose hang err "err w"
	steadily $((CONF_Z / 1000 + 1)) nodes_quorate 1,2,3
	nobody_died "$since"
	lun_all ok
	await "$RIG_MASTER_S" agree 1 2 3
	cost_nobody "$since"
}

# One path recovers. Its node acknowledges the liveness of the others until path_timeout expires.
# They must then self-fence, although their I/O is still hanging.
one_path_comes_back_and_the_others_live_until_path_timeout() {
	local since n lucky=2
	since=$(rig_now)
	lose hang hang hang
	nobody_died "$since"
	lun_path "$lucky" ok
	for n in $(others "$lucky"); do
		await $((PATH_MS / 1000 + RIG_Z_S)) node_died "$n" "$since" reboot
		diag "n$n ended itself $(ms_between "$since" "$(died_at "$n" "$since")") ms after, path_timeout $PATH_MS ms"
		[ "$(ms_between "$since" "$(died_at "$n" "$since")")" -ge $PATH_MS ]
	done
	await $((RIG_RING_S + RIG_MASTER_S + RIG_Z_S)) agree "$lucky"
	[ -z "$(node_deaths "$lucky" "$since")" ]
	lun_all ok
}

# Two of three nodes need the quorum disk vote. The third node might still have the disk and obtain
# that vote, so liveness acknowledgments cannot protect the two, and they must self-fence.
ring_that_needs_the_device_ends_itself() {
	local since n
	node_off 3 || node_power_cut 3
	cluster_join 1
	await $((RIG_RING_S + RIG_MASTER_S + RIG_Z_S)) agree 1 2
	since=$(rig_now)
	lun_all hang
	for n in 1 2; do await "$RIG_Z_S" node_died "$n" "$since" reboot; done
	lun_all ok
}

paranoid_reboots_while_the_io_hangs() {
	local since
	sed -i 's/io_timeout=/paranoid=/' "$RIG_ST/n3/cluster.conf"
	cluster_whole
	since=$(rig_now)
	lun_path 3 hang w
	# The other nodes acknowledge its liveness, so the node survives until path_timeout expires.
	await $((PATH_MS / 1000 + RIG_Z_S)) node_died 3 "$since" reboot
	log_says 3 "Failed to send a heartbeat in time - REBOOTING"
	lun_all ok
	conf_write
	cluster_whole
}

BASE='allow_kill="0" fence="none"'
cluster_start 3 transport=udpu lun=faulty quorumd="io_timeout=\"1\" path_timeout=\"${PATH_MS}ms\" $BASE"
scenario cluster_starts
scenario all_paths_die_and_nobody_ends_itself
scenario one_path_comes_back_and_the_others_live_until_path_timeout
scenario ring_that_needs_the_device_ends_itself
scenario paranoid_reboots_while_the_io_hangs
tap_done
