#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# cman_io_timeout.sh: regression tests for bugs of CMAN's qdiskd. With io_timeout or paranoid, it
# rebooted a node too late, or immediately and without cause. The cluster has two nodes. If the
# power controller is broken, a node that dies must have self-fenced. Needs FUSE.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
[ -c /dev/fuse ] || skip_all "no /dev/fuse"
cluster_enter "$@"

# A read error in the first cycle must not cause a reboot, because the I/O timeout has only just
# started to run.
legacy_11_read_error_in_the_first_cycle_does_not_reboot() {
	local since victim
	victim=$(a_follower 1)
	qdiskd_stop "$victim"
	since=$(rig_now)
	# Fail only every third read of slot 2, which spares the reads at startup: that of libblkid
	# and the initial read of all slots.
	lun_path "$victim" err r slot=2 every=3
	qdiskd_start "$victim"
	await 9 log_contains "$victim" ": read failed: Input/output error"
	nap "$(conf_seconds "$CONF_INTERVAL_MS")"
	lun_path "$victim" ok
	await $((3 * RIG_MASTER_S)) agree 1 2
	no_node_died "$since"
	never_lost_quorum "$(others "$victim")" "$since"
}

# While its I/O still hangs, the node must withdraw its vote after withdraw_timeout and self-fence
# after heartbeat_timeout. The path recovers later. The eviction notice must stay on the disk until
# the node's next incarnation starts.
legacy_04_node_self_fences_while_its_io_still_hangs() {
	local since victim other took
	victim=$(a_master)
	other=$(others "$victim")
	: > "$RIG_ST/power-broken"
	since=$(rig_now)
	lun_path "$victim" hang
	await $((3 * RIG_MASTER_S)) node_died "$victim" "$since" reboot
	took=$(ms_between "$since" "$(died_at "$victim" "$since")")
	diag "dead $took ms after the fault, law $((CONF_tko * CONF_INTERVAL_MS)) ms from its last beat"
	[ "$took" -ge $(((CONF_tko - 2) * CONF_INTERVAL_MS)) ]
	[ "$took" -le $(((CONF_tko + 5) * CONF_INTERVAL_MS)) ]
	log_contains "$victim" "quorum disk is not responding: "
	log_contains "$victim" "ms, vote withdrawn"
	log_contains "$victim" "Failed to send a heartbeat in time - REBOOTING"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree "$other"
	lun_path "$victim" ok
	block_state "$victim" Evicted "$other"
	never_lost_quorum "$other" "$since"
	cluster_restore_unfenced "$victim"
}

# The smallest quorum disk has slots for 16 nodes. Unrelated data may be stored after them.
legacy_20_node_id_above_the_capacity_is_refused_and_writes_nothing() {
	local before rc=0 n
	qdiskd_stop 1 2
	corosync_stop 1 2
	lun_resize $((18 * 4096))
	mkqdisk_in 1 -y --overwrite -c /dev/qlun -l "$CONF_label" > "$RIG_ST/mkqdisk.out" 2>&1
	for n in 1 2; do
		sed -i "s/nodeid: 2/nodeid: 17/" "$RIG_ST/n$n/corosync.conf"
		sed -i "s/nodeid=\"2\"/nodeid=\"17\"/" "$RIG_ST/n$n/cluster.conf"
	done
	corosync_start 1 2
	before=$(cksum < "$RIG_LUN")
	lun_limited 10 node_exec 2 "$RIG_BUILD/qdiskd" -f > "$RIG_ST/start" 2>&1 || rc=$?
	diag "$(tail -n 1 "$RIG_ST/start")"
	[ $rc = 78 ]
	grep -q "has slots for node IDs 1 to 16, but node ID 17 is configured" "$RIG_ST/start"
	[ "$(cksum < "$RIG_LUN")" = "$before" ]
}

# In outage mode, a node without the disk would leave its reset to the fence device.
cluster_start 2 lun=faulty votes=1 heuristics='<heuristic program="true"/>' \
	quorumd='io_timeout="1" paranoid="1" outage_mode="0"'
scenario cluster_starts
scenario legacy_11_read_error_in_the_first_cycle_does_not_reboot
scenario legacy_04_node_self_fences_while_its_io_still_hangs
scenario legacy_20_node_id_above_the_capacity_is_refused_and_writes_nothing
tap_done
