#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# disk_corruption.sh: the quorum disk responds but returns bad data: torn, corrupt or stale
# blocks, a different label, random bytes or a different size. The nodes, the network and corosync
# are healthy. Bad data must never cause a split brain or get a node declared dead. Needs FUSE.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
[ -c /dev/fuse ] || skip_all "no /dev/fuse"
cluster_enter "$@"

with_path_fault() {	# SECONDS PATHS MODE...
	lun_path "${@:2}"
	nap "$1"
	lun_path "$2" ok
}

occasional_torn_write_causes_no_disruption() {
	causes_no_disruption with_path_fault 1.5 "$(a_follower 1)" tear=64 w every=4
	causes_no_disruption with_path_fault 1.5 "$(a_master)" tear=128 w every=4
}

slot_corrupted_once_causes_no_disruption() {
	causes_no_disruption lun_corrupt "$(a_follower 2)" flip
	causes_no_disruption lun_corrupt "$(a_master)" noise
}

# A slot that contains no valid status block of its own node counts as unreadable. This scenario
# writes oversized lengths into a block, and the next one copies in the block of another node.
legacy_07_oversized_block_length_causes_no_disruption() {
	causes_no_disruption slot_written "$(a_follower 1)" 12 '\xff\xff\xff\x7f'
	causes_no_disruption slot_written "$(a_follower 1)" 12 '\x00\x10\x00\x00'
}
# slot_written NODE OFFSET BYTES: overwrite part of the node's slot five times. The node's next
# heartbeat repairs the slot each time.
slot_written() {
	local bad
	bad=$(log_count 1 "Error reading node ID block")
	for _ in 1 2 3 4 5; do
		printf "%b" "$3" | dd of="$RIG_LUN" bs=1 seek=$(($1 * 4096 + $2)) conv=notrunc status=none
		nap "$(conf_seconds "$CONF_INTERVAL_MS")"
	done
	diag "node 1 found $(($(log_count 1 "Error reading node ID block") - bad)) bad blocks"
}

legacy_08_block_copied_to_wrong_slot_causes_no_disruption() {
	causes_no_disruption slots_copied "$(a_master)" "$(a_follower 2)"
	causes_no_disruption slots_copied "$(a_follower 1)" "$(a_master)"
}
slots_copied() { # FROM TO: copy an otherwise valid status block into another slot
	for _ in 1 2 3 4 5; do
		dd if="$RIG_LUN" of="$RIG_LUN" bs=4096 skip="$1" seek="$2" count=1 conv=notrunc status=none
		nap "$(conf_seconds "$CONF_INTERVAL_MS")"
	done
}

# loses_only_its_vote NODE SINCE: while the master or the node itself cannot read the node's status
# block, the node must lose the quorum disk vote after heartbeat_timeout. No node may be fenced or
# die.
loses_only_its_vote() {
	local n
	await 9 total_votes_are "$1" 3
	for n in $(others "$1"); do casts "$n" "$(a_master_of_others "$1")"; done
	steadily 1 total_votes_are "$1" 3
	no_node_fenced "$2"
	no_node_died "$2"
}
a_master_of_others() { master_of "$(others "$1" | cut -d ' ' -f 1)"; }
all_recover() {
	lun_all ok
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2 3
	cluster_undisturbed "$1"
}

# Tear the write first within CMAN's part of the status block, and then within our extension.
follower_whose_writes_are_always_torn_loses_its_vote() {
	local since victim bytes
	victim=$(a_follower 2)
	for bytes in 64 128; do
		since=$(rig_now)
		lun_path "$victim" "tear=$bytes" w
		loses_only_its_vote "$victim" "$since"
		log_contains "$victim" "this node's own slot has been unreadable for "
		all_recover "$since"
	done
}

node_loses_its_vote_when_peers_cannot_read_its_slot() {
	local victim
	victim=$(a_follower 1)
	lun_path "$(comma "$(others "$victim")")" noise r slot="$victim"
	loses_only_its_vote "$victim" "$since"
	all_recover "$since"
}

follower_with_stale_reads_loses_only_its_vote() {
	local victim
	victim=$(a_follower 2)
	lun_path "$victim" stale
	loses_only_its_vote "$victim" "$since"
	all_recover "$since"
}

master_with_stale_reads_is_replaced_without_fencing() {
	local victim
	victim=$(a_master)
	lun_path "$victim" stale
	await 9 total_votes_are "$victim" 3
	await $((3 * RIG_MASTER_S)) refute_master "$victim"
	all_recover "$since"
}
refute_master() { [ "$(a_master_of_others "$1")" != "$1" ]; }

# The node reads back the previous version of its own status block, so it trusts no block at all.
# Only the slots lag, because the previous version of the label predates the first node's start.
follower_loses_its_vote_when_reads_lag_by_one_write() {
	local victim
	victim=$(a_follower 1)
	lun_path "$victim" lag at=4096+12288
	loses_only_its_vote "$victim" "$since"
	all_recover "$since"
}

# all_wait_for_the_lun COMMAND...: run a command that damages the disk. All nodes must then lose the
# quorum disk vote, report that the disk is failing, and stop writing to it.
all_wait_for_the_lun() {
	local n written
	"$@"
	for n in 1 2 3; do
		await 9 total_votes_are "$n" 3
		status_is "$n" '[.problems[].name] | index("disk-fails") != null' true
	done
	written=$(lun_count 1 w requests)
	steadily 1 nodes_quorate 1,2,3
	[ "$(lun_count 1 w requests)" = "$written" ]
}
block_copy() { dd if="$1" of="$2" bs=4096 count=1 conv=notrunc status=none; }

overwritten_disk_is_not_written_until_label_is_restored() {
	local n
	block_copy "$RIG_LUN" "$RIG_ST/label"
	all_wait_for_the_lun lun_noise
	for n in 1 2 3; do log_contains "$n" "label of the quorum disk has changed, so qdiskd has stopped writing to it"; done
	block_copy "$RIG_ST/label" "$RIG_LUN"
	all_recover "$since"
}

# Such a disk may hold anything. The errors give each node events to record, and writes would succeed.
unreadable_disk_is_not_written() {
	local n
	lun_all err
	for n in 1 2 3; do await 9 total_votes_are "$n" 3; done
	cp "$RIG_LUN" "$RIG_ST/unreadable"
	lun_all ok w
	steadily 3 cmp "$RIG_LUN" "$RIG_ST/unreadable"
	lun_all ok
	all_recover "$since"
}

# Simulate mkqdisk on a machine outside the cluster, which overwrites the label and the slots.
relabeled_disk_is_not_written_until_label_is_restored() {
	block_copy "$RIG_LUN" "$RIG_ST/label"
	all_wait_for_the_lun dd if="$RIG_ST/other" of="$RIG_LUN" bs=64K count=1 conv=notrunc status=none
	block_copy "$RIG_ST/label" "$RIG_LUN"
	all_recover "$since"
}

shrunk_disk_removes_only_the_quorum_disk_votes() {
	local n
	all_wait_for_the_lun lun_resize 8192
	for n in 1 2 3; do log_contains "$n" ": read failed after 8192 bytes because the disk has shrunk"; done
	lun_resize "$RIG_LUN_BYTES"
	all_recover "$since"
}

# The storage array splits. Both halves respond, but neither sees the writes to the other.
split_array_withdraws_votes_and_fences_no_node() {
	local master n
	master=$(a_master)
	lun_do half "$master"
	for n in 1 2 3; do await 45 log_contains "$n" "the quorum disk appears to be split"; done
	await 15 total_votes_are 1 3
	steadily 5 nodes_quorate 1,2,3
	no_node_fenced "$since"
	lun_do whole
	all_recover "$since"
}

# Only reads of all slots fail, and the vote needs such a read in each new membership.
bad_sector_in_unused_slot_is_reported_and_tolerated() {
	local n
	cluster_restore
	lun_path all err r slot=12
	qdiskd_stop 3
	corosync_stop 3
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
	for n in 1 2; do
		await 30 status_is $n '[.problems[].name] | index("slot-unreadable") != null' true
	done
	lun_path all ok
}

cluster_start 3 lun=faulty sector=4096
mkqdisk_in 1 -y --overwrite -c /dev/qlun -l other > /dev/null 2>&1 && cp "$RIG_LUN" "$RIG_ST/other"
mkqdisk_in 1 -y --overwrite -c /dev/qlun -l "$CONF_label" > /dev/null 2>&1
scenario cluster_starts
scenario occasional_torn_write_causes_no_disruption
scenario slot_corrupted_once_causes_no_disruption
scenario legacy_07_oversized_block_length_causes_no_disruption
scenario legacy_08_block_copied_to_wrong_slot_causes_no_disruption
scenario follower_whose_writes_are_always_torn_loses_its_vote
scenario node_loses_its_vote_when_peers_cannot_read_its_slot
scenario follower_with_stale_reads_loses_only_its_vote
scenario master_with_stale_reads_is_replaced_without_fencing
scenario follower_loses_its_vote_when_reads_lag_by_one_write
scenario overwritten_disk_is_not_written_until_label_is_restored
scenario unreadable_disk_is_not_written
scenario relabeled_disk_is_not_written_until_label_is_restored
scenario shrunk_disk_removes_only_the_quorum_disk_votes
scenario split_array_withdraws_votes_and_fences_no_node
scenario bad_sector_in_unused_slot_is_reported_and_tolerated
tap_done
