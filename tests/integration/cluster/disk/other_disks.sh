#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# other_disks.sh: check that qdiskd does not mistake another disk with the same label for the
# quorum disk: a guest's disk, a snapshot, or a disk that was labeled elsewhere. The last scenario
# runs the commands that qdisk-storage(7) gives for switching to such a disk deliberately.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/integration/cluster/page.inc
. "$(dirname "$0")/../page.inc"
cluster_enter "$@"

all_agree() { two_agree; }

# disk_appears NAME: give all nodes another disk that is backed by $RIG_ST/NAME.img and persists
# across reboots. Its device path is written to $RIG_ST/NAME.
disk_appears() {
	local n loop
	loop=$(losetup --find --show "$RIG_ST/$1.img")
	rig_spawn sh -c "exec 9<>$loop; : > $RIG_ST/$1.held; exec sleep infinity"
	await 15 test -e "$RIG_ST/$1.held"
	losetup -d "$loop" # deferred: the kernel detaches the device on its last close
	echo "$loop" > "$RIG_ST/$1"
	for n in 1 2; do
		lun_assign "$n" "$loop" "$1"
		disk_plug "$n" "$loop"
	done
}
disk_plug() { node_exec "$1" mknod -m 660 "$2" b 7 "${2#/dev/loop}"; }
disk_pull() { node_exec "$1" rm "$2"; }

restart() { qdiskd_stop "$1" && qdiskd_start "$1"; }
refused() { await 60 service_ended qdiskd "$1" && log_contains "$1" "$2"; }
uses() { [ "$(qdisk_status "$1" .device)" = "$2" ]; }

# The guest's disk has a label without our extension, as CMAN's mkqdisk writes it.
guest_disk_with_same_label_is_logged_and_ignored() {
	dd if=/dev/zero of="$RIG_ST/guest.img" bs=1M count=8 status=none
	head -c 304 "$RIG_LUN" | dd of="$RIG_ST/guest.img" conv=notrunc status=none
	disk_appears guest
	restart 1
	cluster_restore
	uses 1 "$RIG_LOOP"
	log_contains 1 "label 'rig' is also on $(cat "$RIG_ST/guest") (no UUID, created by 'n1')"
}

guest_disk_is_not_used_when_quorum_disk_is_missing() {
	qdiskd_stop 1
	disk_pull 1 "$RIG_LOOP"
	qdiskd_start 1
	refused 1 "label 'rig' is on $(cat "$RIG_ST/guest") (no UUID, created by 'n1'), but this cluster's quorum disk has UUID"
	disk_plug 1 "$RIG_LOOP"
	cluster_restore
}

path_lost() { status_is "$1" '[.problems[].name] | index("path-lost") != null' "$2"; }

# qdiskd checks a minute after startup whether it could start again. Node 2 has lost its record of
# the quorum disk, so it could not distinguish the disk from the snapshot. It also lacks a session
# with an iSCSI portal that is configured for automatic login. It must report both problems.
new_snapshot_and_obstacles_to_next_start_are_reported() {
	local portal=/var/lib/iscsi/nodes/iqn.2003-01.org.example:disks/192.0.2.9,3260,1
	node_exec 2 mkdir -p "$portal"
	node_exec 2 sh -c "echo node.startup = automatic > $portal/default"
	restart 1
	restart 2
	cluster_restore
	cp "$RIG_LUN" "$RIG_ST/copy.img"
	disk_appears copy
	disk_pull 2 "$(cat "$RIG_ST/guest")"
	node_exec 2 mv /var/lib/qdisk/disk /var/lib/qdisk/aside
	await 300 log_contains 1 "$(cat "$RIG_ST/copy") (UUID"
	await 300 log_contains 2 "qdiskd would not start again on this node: label 'rig' is on 2 devices with the same UUID"
	status_is 1 .next_start null
	await 30 status_is 2 .verdict "would NOT survive the next failure."
	await 30 path_lost 2 true
	path_lost 1 false
	node_exec 2 rm -r /var/lib/iscsi
	node_exec 2 mv /var/lib/qdisk/aside /var/lib/qdisk/disk
	await 270 status_is 2 .next_start null
	await 30 path_lost 2 false
}

snapshot_does_not_keep_the_cluster_down_after_a_power_failure() {
	node_power_cut 1 2
	cluster_restore
	uses 1 "$RIG_LOOP"
	uses 2 "$RIG_LOOP"
}

# The disk is labeled on the host, which is not a member of the cluster.
disk_labeled_elsewhere_is_used_only_after_confirmation() {
	local n new
	new=$(cat "$RIG_ST/guest")
	qdiskd_stop 1 2
	"$RIG_BUILD/mkqdisk" -y --overwrite -c "$new" -l rig > "$RIG_ST/mkqdisk.out" 2>&1
	for n in 1 2; do
		disk_pull "$n" "$RIG_LOOP"
		disk_pull "$n" "$(cat "$RIG_ST/copy")"
		qdiskd_start "$n"
		refused "$n" "label 'rig' is on $new (UUID"
	done
	page_follow 1 qdisk-storage.7 "How nodes identify the disk"
	cluster_restore
	uses 1 "$new"
	uses 2 "$new"
	restart 1
	cluster_restore
}

cluster_start 2 votes=1 token=3000
scenario cluster_starts
scenario guest_disk_with_same_label_is_logged_and_ignored
scenario guest_disk_is_not_used_when_quorum_disk_is_missing
scenario new_snapshot_and_obstacles_to_next_start_are_reported
scenario snapshot_does_not_keep_the_cluster_down_after_a_power_failure
scenario disk_labeled_elsewhere_is_used_only_after_confirmation
tap_done
