#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# disk_reopen.sh: check that qdiskd switches to another block device for the same quorum disk,
# if the disk reappears under a new name or multipathd creates a map for it. The test uses the
# default timings, with which a node survives for minutes without its disk. Needs FUSE.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
[ -c /dev/fuse ] || skip_all "no /dev/fuse"
cluster_enter "$@"

all_agree() { two_agree; }

# disk_add NODE FILE: give the node another disk that is backed by FILE, and set $disk to its name.
disk_add() {
	disk=$(losetup --find --show "$2")
	rig_spawn sh -c "exec 9<>$disk; : > $RIG_ST/${disk#/dev/}.held; exec sleep infinity"
	await 15 test -e "$RIG_ST/${disk#/dev/}.held"
	losetup -d "$disk" # deferred: the kernel detaches the device on its last close
	disk=${disk#/dev/}
	node_exec "$1" mknod -m 660 "/dev/$disk" b 7 "${disk#loop}"
}

# sysfs_set NODE DISK FILE TEXT: set an attribute of the disk in the node's fake /sys/dev/block.
sysfs_set() {
	local at=$RIG_ST/n$1/block/7:${2#loop}/$3
	mkdir -p "${at%/*}"
	echo "$4" > "$at"
}
path_of() { awk '$1 != "qlun" { print $1 }' "$RIG_ST/n$1/luns"; }
reads_of() { awk '{ print $1 }' "/sys/block/$1/stat"; }
read_since() { [ "$(reads_of "$1")" -gt "$2" ]; }
is_not_held() { [ "$(node_exec "$1" sh -c "ls -l /proc/$(service_pid qdiskd "$1")/fd" | grep -c " $2\$")" = 1 ]; }
used_by() { status_is "$1" .device "$2"; }

# The paths and the map all have the LUN's identifier. qdiskd holds its path exclusively until it
# sees that multipathd is running.
daemon_switches_to_new_multipath_map_without_disruption() {
	local master votes
	master=$(a_master)
	votes=$(votes_withdrawn)
	used_by 1 "/dev/$(path_of 1)"
	refute is_not_held 1 "/dev/$(path_of 1)"
	node_exec 1 touch /run/multipathd.pid
	await 60 is_not_held 1 "/dev/$(path_of 1)"
	disk_add 1 "$RIG_LUN"
	mkdir -p "$RIG_ST/n1/block/7:${disk#loop}/slaves"
	ln -s "../../7:$(path_of 1 | tr -dc 0-9)" "$RIG_ST/n1/block/7:${disk#loop}/slaves/path"
	sysfs_set 1 "$disk" dm/uuid mpath-3600a
	await 60 used_by 1 "/dev/$disk"
	log_contains 1 "quorum disk /dev/$(path_of 1) now has the multipath map /dev/$disk"
	lun_path 1 hang # qdiskd no longer uses this path
	steadily 3 two_agree
	no_node_died "$since"
	[ "$(a_master)" = "$master" ]
	[ "$(votes_withdrawn)" = "$votes" ]
}

# Two decoys with current contents appear first, one with a different WWID and one without any.
# qdiskd must ignore both. The real disk appears next. qdiskd must not switch to it until the kernel
# has failed the write in flight to the old device, which could otherwise overwrite newer blocks.
daemon_reopens_renamed_disk_and_ignores_copies() {
	local old copy other reads
	old=$(path_of 2)
	lun_path 2 hang
	cp "$RIG_LUN" "$RIG_ST/copy.img"
	disk_add 2 "$RIG_ST/copy.img"
	copy=$disk
	disk_add 2 "$RIG_LUN"
	other=$disk
	sysfs_set 2 "$other" device/wwid naa.600b
	for _ in 1 2; do # wait until qdiskd has probed and rejected the copy twice
		reads=$(reads_of "$copy")
		await 120 read_since "$copy" "$((reads + 1))"
	done
	disk_add 2 "$RIG_LUN"
	sysfs_set 2 "$disk" device/wwid naa.600a
	reads=$(reads_of "$disk")
	await 120 read_since "$disk" "$((reads + 3))"
	steadily 2 used_by 2 "/dev/$old"
	lun_path 2 err=6 # ENXIO, as if the kernel had removed the device
	await 30 used_by 2 "/dev/$disk"
	log_contains 2 "quorum disk /dev/$old has reappeared as /dev/$disk"
	await $((3 * RIG_MASTER_S)) two_agree
	no_node_died "$since"
}

cluster_start 2 votes=1 token=3000 default_times=1 lun=faulty
for n in 1 2; do
	sysfs_set "$n" "$(path_of "$n")" device/wwid naa.600a
	node_exec "$n" mount --bind "$RIG_ST/n$n/block" /sys/dev/block
done
scenario cluster_starts
scenario daemon_switches_to_new_multipath_map_without_disruption
scenario daemon_reopens_renamed_disk_and_ignores_copies
tap_done
