#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Tests how mkqdisk creates, lists and refuses quorum disk files. The share is a local directory
# that is made to look like a network mount. tests/system/vm/nfs.sh uses real NFS. Needs root.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
quietly dd if=/dev/zero of="$tmp/direct" count=1 oflag=direct || skip_all "$tmp has no direct I/O"
! grep -q __asan_init "$MKQDISK" || skip_all "the sanitizers need the real /proc"
file=$tmp/alpha.qdisk
mount='nfs4 nas:/quorum rw,hard'

mk() { run ../../lib/rig/fake_mount.sh "$tmp" "$mount" "$MKQDISK" -c "$file" "$@"; }

refused() {	# MOUNT TEXT
	local mount=$1
	mk -y --force --overwrite -l alpha
	want_rc 255 && want_stderr_has "$2" && [ ! -e "$file" ]
}
nothing_created() {
	mk --dry-run -l alpha && want_rc 0 && mk -l alpha <<< n && want_rc 0 && [ ! -e "$file" ]
}
created() {
	mk -y -l alpha
	want_rc 0 && want_stderr_has "option sync" && [ "$(stat -c %a "$file")" = 600 ] &&
		[ "$(du -k "$file" | cut -f 1)" -ge 8192 ]
}
empty_extended() { : > "$file" && created; }
listed() { mk -f alpha && want_rc 0 && grep -x "$file:" "$tmp/stdout" && mk -f beta && want_rc 255; }
data_kept() {	# OFFSET SIZE
	rm "$file" && truncate -s "$2" "$file" && byte_spoil "$file" "$1" && cp "$file" "$tmp/before" &&
		mk -y -l alpha && want_rc 255 && cmp "$file" "$tmp/before"
}
overwritten() { mk -y --overwrite -l alpha && want_rc 0 && listed; }

plan 11
check soft_mount_is_refused refused 'nfs nas:/quorum rw,soft' "option hard"
check smb_is_refused refused 'cifs //nas/quorum rw,hard' "SMB share"
check unmounted_share_is_refused refused 'ext4 /dev/sda rw' "no NFS share is mounted"
check dry_run_and_declined_question_create_nothing nothing_created
check file_is_created_and_preallocated created
check empty_file_is_extended empty_extended
check file_is_listed_by_its_label listed
check small_file_with_data_is_kept data_kept 0 10
check file_with_data_in_partial_sector_is_kept data_kept 1048576 1048577
check file_with_data_after_zeros_is_kept data_kept 7000000 8M
check file_with_data_is_labeled_with_overwrite overwritten
