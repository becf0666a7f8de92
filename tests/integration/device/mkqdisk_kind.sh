#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# mkqdisk refuses a device on which the nodes would not see each other's writes.
# The FUSE cases are real. DRBD, md and LVM need kernel modules, so a private mount namespace
# shows their sysfs entries for a loop device instead.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
plan 9

refused_with() {	# PROBLEM REMEDY: the last run was refused, and the device is still blank
	want_rc 255 && want_stderr_has "$1" && want_stderr_has "$2" && cmp -n 73728 "$dev" /dev/zero
}

# sysfs_has PATH=TEXT...: run mkqdisk with these files below /sys/dev/block. "top" is $dev.
sysfs_has() {
	local entry path
	loop 1M 512
	rm -rf "$tmp/sys"
	for entry; do
		path=$tmp/sys/${entry%%=*}
		mkdir -p "${path%/*}"
		echo "${entry#*=}" > "$path"
	done
	ln -s "$(cd "$tmp/sys" && find . -name top)" "$tmp/sys/$(rdev_of "$dev")"
	# shellcheck disable=SC2016 # expanded inside
	run unshare --mount sh -c 'mount --bind "$0" /sys/dev/block && exec "$@"' "$tmp/sys" \
		"$MKQDISK" -y --force -c "$dev" -l new
}
mirror_refused() {	# PROBLEM PATH=TEXT...
	sysfs_has "${@:2}"
	refused_with "$1" "use a single LUN"
}
check md_mirror_is_refused mirror_refused "md array" top/md/level=raid1
check partition_of_md_mirror_is_refused mirror_refused "md array" \
	md0/top/partition=1 md0/dev=9:0 9:0/md/level=raid1
check logical_volume_on_drbd_is_refused mirror_refused DRBD top/slaves/drbd0/dev=147:0
check lvm_mirror_is_refused mirror_refused "LVM mirror" \
	top/slaves/dm-1/dev=253:1 253:1/dm/name=vg-quorum_rimage_0

stripe_accepted() {
	sysfs_has top/md/level=raid0 top/slaves/sda/dev=8:0
	want_rc 0
}
check md_stripe_is_accepted stripe_accepted

direct_io_is() { [ "$(cat "/sys/block/${dev#/dev/}/loop/dio")" = "$1" ] || because "direct I/O is not $1"; }
local_file_accepted() {
	loop 1M 512
	losetup --direct-io=off "$dev" && direct_io_is 0 && label "$dev" new
}
check loop_device_on_local_file_is_accepted_without_direct_io local_file_accepted

# Sets $dev to a loop device with direct I/O whose file is on a FUSE file system.
fuse_attach() {
	mkdir "$tmp/fuse mount"
	truncate -s 1M "$tmp/store"
	"$BUILD/tests/rig/faultlun" "$tmp/store" "$tmp/fuse mount" "$tmp/sock" 1 512 "$tmp/loops" > "$tmp/faultlun.out" 2>&1 &
	at_end "kill $!; wait $!"
	wait_for 30 test -s "$tmp/loops" && dev=$(cat "$tmp/loops") && direct_io_is 1
}
cached_refused() {
	losetup --direct-io=off "$dev" && direct_io_is 0 || return 1
	run "$MKQDISK" -y --force -c "$dev" -l new
	refused_with "would not see each other's writes" "losetup --direct-io=on"
}
direct_accepted() { losetup --direct-io=on "$dev" && label "$dev" new; }
if [ -c /dev/fuse ]; then
	check loop_device_on_fuse_is_attached fuse_attach
	check loop_device_on_fuse_is_refused_without_direct_io cached_refused
	check loop_device_on_fuse_is_accepted_with_direct_io direct_accepted
else
	for name in is_attached is_refused_without_direct_io is_accepted_with_direct_io; do
		skip "loop_device_on_fuse_$name" "no /dev/fuse"
	done
fi
