#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Tests "qdisk-tool test-disk" on real block devices. The command must write only where it is allowed to
# and leave nothing behind. If the disk is slow, fails or hangs, it must end with an explanation.
# The evaluation of the measurements is covered by tests/unit/check/test_disk_report.c.
#
# The tests synchronize on the contents of the disk, not on elapsed time. They need root, loop
# devices and jq; the fault injection tests also need /dev/fuse.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
command -v jq > /dev/null || skip_all "jq is not installed"
faultlun=$BUILD/tests/rig/faultlun

# begin NAME ARG...: start a long disk test in the background. Its output goes to $tmp/NAME.json.
begin() {
	local name=$1
	shift
	"$BUILD/qdisk-tool" test-disk "$@" --seconds 600 --json > "$tmp/$name.json" 2> "$tmp/$name.err" &
	eval "pid_$name=$!"
	at_end "kill -9 $!"
}
# finish NAME STATUS [SIGNAL]: signal the disk test (default SIGINT) and check its exit status.
finish() {
	local pid rc=0 v=pid_$1
	pid=${!v}
	kill "-${3:-INT}" "$pid" 2> /dev/null
	wait "$pid" || rc=$?
	[ $rc = "$2" ] || because "$1 ended with $rc, wanted $2: $(cat "$tmp/$1.err" "$tmp/$1.json")"
}
says() { # NAME JQ-CONDITION
	jq -e "$2" "$tmp/$1.json" > /dev/null || because "not so: $2: $(cat "$tmp/$1.json")"
}
finding() { says "$1" ".findings[] | select(.name == \"$2\" and (.text | contains(\"$3\")))"; }

slot() { dd if="$dev" bs=4096 skip="$1" count=1 iflag=direct status=none; }
marked() { slot "$1" | grep -qa QDTM; }
# written_again NODE: wait until the test marker in the node's slot changes, which proves that the
# disk test is running.
written_again() {
	local one
	one=$(slot "$1" | md5sum)
	wait_for 60 marks_differ "$1" "$one"
}
marks_differ() { marked "$1" && [ "$(slot "$1" | md5sum)" != "$2" ]; }
# Create a quorum disk in $dev. Its label is random, because qdisk-tool sees every device on this
# machine, including those of other test runs.
lun() { loop 1M 512 && label "$dev" "$(< /proc/sys/kernel/random/uuid)"; }
whole() { dd if="$dev" bs=64K iflag=direct status=none | md5sum; }
# as_read NODE: print the slot without bytes 512 to 575, which hold the 32-byte test marker and the
# CRC of the cycle history, if there is one.
as_read() { slot "$1" | head -c 512; slot "$1" | tail -c +577; }

fit() {
	lun
	local before
	before=$(whole)
	begin a "$dev" 1
	wait_for 60 marked 1 || because "nothing was written" || return 1
	written_again 1 && finish a 0 && says a '.ok and .reads.count > 0 and .writes.count > 0' || return 1
	[ "$(whole)" = "$before" ] || because "the LUN is not as it was"
}
two_nodes() {
	lun
	begin a "$dev" 1
	begin b "$dev" 2
	wait_for 60 marked 1 && wait_for 60 marked 2 && written_again 1 && written_again 2 && written_again 1 &&
		written_again 2 && finish a 0 && finish b 0 && finding a disk-nodes "shared with node 2" &&
		finding b disk-nodes "shared with node 1"
}
same_id() {
	lun
	begin a "$dev" 1
	written_again 1 || return 1
	run "$BUILD/qdisk-tool" test-disk "$dev" 1 --seconds 5 --json
	cp "$tmp/stdout" "$tmp/b.json"
	want_rc 1 && finding b duplicate-node-id "$(uname -n | head -c 11)" &&
		finding b duplicate-node-id "is also writing to the slot of node 1" && says b '.writes.count == 0' && finish a 0
}
killed() {
	lun
	"$LUN_TOOL" legacy "$dev" 1
	local before
	before=$(as_read 1 | md5sum)
	begin a "$dev" 1
	wait_for 60 marked 1 && finish a 137 KILL || return 1
	[ "$(as_read 1 | md5sum)" = "$before" ] || because "the slot says something else now" || return 1
	wait_for 60 unmarked 1 || because "whoever was left behind has not taken the mark away"
}
unmarked() { ! marked "$1"; }

# beats NODE: start writing heartbeats to the node's slot, as a daemon would.
beats() {
	: > "$tmp/beating"
	"$LUN_TOOL" beat "$dev" "$1" 100 > "$tmp/beating" &
	beater=$!
	at_end "kill $beater"
	wait_for 10 test -s "$tmp/beating"
}
beaten_before() {
	lun && beats 3 || return 1
	local before
	before=$(slot 1 | md5sum)
	run "$BUILD/qdisk-tool" test-disk "$dev" 1 --seconds 5 --json
	kill "$beater"
	cp "$tmp/stdout" "$tmp/a.json"
	want_rc 0 && finding a write-test-skipped "heartbeats from node 3)" && says a '.writes.count == 0 and .heartbeat_nodes == [3]' &&
		[ "$(slot 1 | md5sum)" = "$before" ]
}
# The local node's daemon starts while the disk test is writing to its slot.
beaten_meanwhile() {
	lun
	begin a "$dev" 1
	wait_for 60 marked 1 && beats 1 && wait_for 60 unmarked 1 || return 1
	wait_for 60 heartbeats_are_undisturbed || because "the test goes on writing" || return 1
	kill "$beater"
	finish a 0 && finding a write-test-skipped "not tested to the end, because a cluster is using the disk (heartbeats from node 1)" || return 1
	"$LUN_TOOL" decode "$dev" | grep -q '^node 1: .*state=Running.* ext=1' || because "the daemon's block is gone"
}
heartbeats_are_undisturbed() {
	local i
	for i in 1 2 3 4 5 6 7 8 9 10; do
		marked 1 && return 1
		sleep 0.1
	done
}
relabelled() {
	lun
	begin a "$dev" 1
	wait_for 60 marked 1 || return 1
	"$MKQDISK" -y --force --overwrite -c "$dev" -l another > /dev/null 2>&1 || return 1
	finish a 1 0 # signal 0: the disk test must exit without being told to
	says a '.ok == false' && finding a disk-label "relabeled during the test" && ! marked 1
}

# ---- Faulty disks ----

# Set $dev to a quorum disk on whose path faults can be injected.
faulty() {
	mkdir "$tmp/mnt" && truncate -s 1M "$tmp/store" || return 1
	"$faultlun" "$tmp/store" "$tmp/mnt" "$tmp/sock" 1 512 "$tmp/loops" 2> "$tmp/faultlun.err" &
	at_end "kill $!"
	wait_for 20 test -s "$tmp/loops" && dev=$(head -n 1 "$tmp/loops") && label "$dev" faulty
}
path() { "$faultlun" ctl "$tmp/sock" 1 "$@" > /dev/null; }
# Print the number of reads that have hit a fault.
struck() { "$faultlun" ctl "$tmp/sock" status | sed -n 's/.* reads=[^w]* faulty=\([0-9]*\) .*writes.*/\1/p'; }
# A hang may hit a write first, and the disk test then issues no further read.
io_hangs() { "$faultlun" ctl "$tmp/sock" status | grep -q ' hung=[1-9]'; }
struck_since() { io_hangs || [ "$(struck)" -ge $(($1 + 8)) ]; }
# broken NAME STATUS MODE...: inject a fault during a disk test, then stop the disk test and check
# its exit status.
broken() {
	local name=$1 status=$2 rc=0 before
	shift 2
	begin "$name" "$dev" 1
	written_again 1 && before=$(struck) && path "$@" && wait_for 60 struck_since "$before" || rc=1
	finish "$name" "$status" || rc=1
	path ok
	return $rc
}
slow() { broken a 0 delay=150-200 && finding a disk-slow "more than half the interval" && says a '.suitable_token_ms > 3000'; }
fails() { broken a 1 err && finding a disk-fails "reads failed: Input/output error"; }
hangs() { broken a 1 hang && finding a disk-hangs "had not completed after"; }
hangs_before() {
	path hang || return 1
	run "$BUILD/qdisk-tool" test-disk "$dev" 1
	path ok
	want_rc 4 && want_stderr_has "$dev did not respond within 2000 ms"
}
read_only() {
	lun && at_end "blockdev --setrw $dev" && blockdev --setro "$dev" || return 1
	run "$BUILD/qdisk-tool" test-disk "$dev" 1 --seconds 5
	blockdev --setrw "$dev" # otherwise the loop device stays read-only for its next user
	want_rc 1 && grep -q "cannot be opened for writing" "$tmp/stdout"
}
file_system() {
	loop 1M 512 && mkfs.ext2 -q "$dev" && local before && before=$(whole) || return 1
	run "$BUILD/qdisk-tool" test-disk "$dev" 1 --seconds 5
	want_rc 1 && grep -q 'contains ext2 filesystem' "$tmp/stdout" && [ "$(whole)" = "$before" ]
}
label_twice() {
	lun
	local one=$dev name
	name=$("$LUN_TOOL" decode "$dev" | sed -n 's/^label: name=\([^ ]*\) .*/\1/p')
	loop 1M 512 && label "$dev" "$name" || return 1
	run "$BUILD/qdisk-tool" test-disk "$dev" --seconds 5
	want_rc 1 && grep -q "$one is a different disk with the same label" "$tmp/stdout"
}

refused() { # STATUS WORDS ARG...
	run "$BUILD/qdisk-tool" test-disk "${@:3}"
	want_rc "$1" && want_stderr_has "$2"
}
bad_input() {
	lun
	refused 2 "the path of a device is missing" && refused 4 "No such file" /dev/nothing &&
		refused 4 "is not a block device" "$tmp/partitions" && refused 4 "is not a block device" /dev/null &&
		refused 2 "expected 5 to 86400" "$dev" --seconds 1 && refused 2 "expected 5 to 86400" "$dev" --seconds 9x &&
		refused 2 "not a valid node ID; use a number from 1 to 64" "$dev" 65 && refused 2 "not a valid node ID" "$dev" n1 &&
		refused 2 "unexpected" "$dev" 1 2 && refused 2 "does not accept the option -v" "$dev" -v
}
no_permission() {
	lun
	run setpriv --reuid 65534 --regid 65534 --clear-groups "$BUILD/qdisk-tool" test-disk "$dev"
	want_rc 4 && want_stderr_has "run as root"
}
# On a terminal with 20 columns, the progress display must fit on one line. NO_COLOR disables
# colors.
terminal() {
	lun
	# shellcheck disable=SC2016 # expanded inside
	NO_COLOR=1 TERM=xterm DEV=$dev TOOL=$BUILD/qdisk-tool timeout 60 script -qec \
		'stty cols 20; "$TOOL" test-disk "$DEV" --seconds 5 > "'"$tmp"'/stdout"' "$tmp/typescript" > /dev/null || return 1
	grep -q $'\r[0-9]* of 5 s' "$tmp/typescript" || because "no progress: $(head -c 200 "$tmp/typescript")" || return 1
	! grep -q $'\033' "$tmp/typescript" || because "colours" || return 1
	! grep -q ' of 5 s, ' "$tmp/stdout"
}

plan 17
check disk_test_leaves_suitable_disk_unchanged fit
check concurrent_disk_tests_confirm_shared_disk two_nodes
check disk_test_reports_duplicate_node_id same_id
check killed_disk_test_preserves_slot_and_removes_marker killed
check disk_test_only_reads_disk_in_use beaten_before
check disk_test_stops_writing_when_daemon_starts beaten_meanwhile
check disk_test_fails_when_disk_is_relabeled relabelled
check disk_test_reports_read_only_disk read_only
check disk_test_reports_and_preserves_file_system file_system
check disk_test_reports_duplicate_label label_twice
check disk_test_rejects_invalid_arguments_with_message bad_input
check disk_test_advises_root_when_permission_is_denied no_permission
check progress_fits_a_narrow_terminal terminal
if [ -c /dev/fuse ] && [ -x "$faultlun" ] && faulty; then
	check disk_test_suggests_longer_token_for_slow_disk slow
	check disk_test_reports_io_errors fails
	check disk_test_reports_disk_that_starts_to_hang hangs
	check disk_test_reports_disk_that_already_hangs hangs_before
else
	for t in slow_lun lun_that_fails lun_that_hangs lun_that_hangs_before; do skip $t "no /dev/fuse"; done
fi
