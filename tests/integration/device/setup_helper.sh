#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Tests the commands of qdisk-setup-helper that use the quorum disk or a fence agent, and how they and
# mkqdisk report a disk that fails. Needs root and loop devices; the failing disk needs /dev/fuse.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
plan 15

# helper STATUS ARG...: run the helper, and check its exit status.
helper() { run "$BUILD/qdisk-setup-helper" "${@:2}" && want_rc "$1"; }

# ---- The join bundle ----

spare=65 # the slot of the bundle
loop 1M 512 && label "$dev" first
disk=$dev
loop 1M 512 && label "$dev" second
other=$dev

slot() { dd if="$1" bs=4096 skip=$spare count=1 iflag=direct status=none; }
slot_set() { dd if="$2" of="$1" bs=4096 seek=$spare oflag=direct conv=notrunc status=none; }
whole() { dd if="$1" bs=64K iflag=direct status=none | md5sum; }
blank=$(whole "$disk")

round_trip() {
	helper 3 bundle-get "$disk" < /dev/null && helper 0 bundle-put "$disk" <<< secret || return 1
	code=$(< "$tmp/stdout")
	slot "$disk" > "$tmp/bundle"
	[[ $code =~ ^[0-9a-z]{4}(-[0-9a-z]{4}){2}$ ]] && ! grep -qa secret "$tmp/bundle" &&
		helper 0 bundle-get "$disk" <<< "$(tr 'a-z01-' 'A-ZOL ' <<< "$code")" && want_stdout $'secret\n'
}
rejected() { helper "$@" && want_stdout ''; }
wrong_code() {
	local wrong
	for wrong in 0000-0000-0000 "${code}0" "${code%?}" "${code}u"; do
		rejected 1 bundle-get "$disk" <<< "$wrong" || return 1
	done
	rejected 1 bundle-get "$disk" < /dev/null
}
# spoiled OFFSET STATUS: change one byte of the bundle, and expect this status from bundle-get.
spoiled() {
	cp "$tmp/bundle" "$tmp/spoiled" && byte_spoil "$tmp/spoiled" "$1" && slot_set "$disk" "$tmp/spoiled" &&
		rejected "$2" bundle-get "$disk" <<< "$code"
}
# The offsets are in the last byte of the time, the data, the first byte of the time, and the length.
modified() { spoiled 15 1 && spoiled 80 1 && spoiled 8 4 && spoiled 44 3; }
copied() { slot_set "$other" "$tmp/bundle" && rejected 1 bundle-get "$other" <<< "$code"; }
code_file() {
	echo 'a code from a file' > "$tmp/code"
	echo short > "$tmp/short"
	rejected 5 bundle-put "$disk" "$tmp/short" <<< x && rejected 5 bundle-put "$disk" "$tmp/none" <<< x &&
		helper 0 bundle-put "$disk" "$tmp/code" <<< x && want_stdout '' && rejected 1 bundle-get "$disk" "$tmp/none" &&
		printf 'a code from a file\r\n' > "$tmp/code" && helper 0 bundle-get "$disk" "$tmp/code" && want_stdout $'x\n'
}
wiped() { helper 0 bundle-wipe "$disk" && [ "$(whole "$disk")" = "$blank" ] && helper 0 bundle-wipe "$disk"; }
too_large() {
	rejected 6 bundle-put "$disk" < <(head -c 4017 /dev/zero) && want_stderr_has "$disk: the configuration is too large" &&
		[ "$(whole "$disk")" = "$blank" ]
}
no_quorum_disk() {
	loop 1M 512
	rejected 3 bundle-put "$dev" <<< x && want_stderr_has "not a quorum disk" && cmp -n 1048576 "$dev" /dev/zero &&
		helper 1 is-configured "$dev" c '' '' && want_stderr_has "is not a quorum disk" &&
		rejected 5 uuid "$tmp/none" && helper 1 is-configured "$tmp/none" c '' '' && want_stderr_has "cannot be read"
}
configured() {
	helper 0 uuid "$disk" || return 1
	local uuid
	uuid=$(< "$tmp/stdout")
	helper 0 is-configured "$disk" c first "${uuid^^}" && helper 1 is-configured "$disk" c second "$uuid" &&
		helper 1 is-configured "$other" c '' "$uuid" && want_stderr_has "is not the quorum disk of cluster c" &&
		label "$disk" third && helper 0 is-configured "$disk" c '' "$uuid"
}
check bundle_is_encrypted_and_opens_with_its_code_in_any_spelling round_trip
check bundle_does_not_open_with_another_code wrong_code
check modified_bundle_is_rejected modified
check bundle_from_another_disk_is_rejected copied
check code_from_a_file_is_used_and_not_printed code_file
check wipe_leaves_the_disk_as_it_was wiped
check bundle_that_is_too_large_is_not_written too_large
check other_devices_are_reported_and_not_written no_quorum_disk
check configured_disk_is_recognized_by_label_uuid_and_predecessor configured

# ---- Fence agents ----

# agent ACTIONS: write an agent with these actions. It exits with the value of its parameter "status".
agent() {
	cat > "$tmp/fence_x" <<- END
		#!/bin/sh
		[ "\$1" != -o ] || exec echo '<resource-agent><parameters/><actions>$1</actions></resource-agent>'
		echo 'the agent ran' >&2
		exit "\$(sed -n 's/^status=//p')"
	END
	chmod 755 "$tmp/fence_x"
}
agent_is() { helper 0 agent-kind "$tmp/fence_x" && want_stdout "$1"$'\n'; }
agent_says() { helper 0 agent-test "$tmp/fence_x" <<< "status=$1" && { grep -q "^$2" "$tmp/stdout" || show_run; }; }
power_agent() {
	agent '<action name="reboot"/><action name="status"/>'
	agent_is power && agent_says 0 'it responds' && agent_says 2 'it reports the node as OFF' &&
		rejected 1 agent-test "$tmp/fence_x" <<< status=1 && want_stderr_has 'the agent ran'
}
other_agents() {
	agent '<action name="on" automatic="1"/><action name="status"/>'
	agent_is unfencing && agent_says 2 'it responds' || return 1
	agent '<action name="reboot"/>'
	agent_is other && agent_says 1 'it was not tested, because the agent has no status'
}
check power_agent_is_recognized_and_its_answer_is_reported power_agent
check storage_agent_may_report_off_and_agent_without_status_is_not_run other_agents

# ---- A disk that fails ----

faultlun=$BUILD/tests/rig/faultlun
faulty() {
	mkdir "$tmp/mnt" && truncate -s 72K "$tmp/store" || return 1
	"$faultlun" "$tmp/store" "$tmp/mnt" "$tmp/sock" 1 512 "$tmp/loops" 2> "$tmp/faultlun.err" &
	at_end "kill $!"
	wait_for 20 test -s "$tmp/loops" && dev=$(head -n 1 "$tmp/loops")
}
path() { "$faultlun" ctl "$tmp/sock" 1 "$@" > /dev/null; }
bundle_not_written() {
	label "$dev" old && helper 0 bundle-put "$dev" <<< x && path err w || return 1
	rejected 5 bundle-put "$dev" <<< x && want_stderr_has "Input/output error" && rejected 5 bundle-wipe "$dev"
}
# labeling_fails MESSAGE LABELS FAULT...: relabel the disk during this fault. Expect this message, and
# this number of labels on the disk afterward.
labeling_fails() {
	path ok && label "$dev" old && path "${@:3}" || return 1
	run "$MKQDISK" -y --overwrite -c "$dev" -l new
	want_rc 255 && want_stderr_has "$1" && path ok && [ "$("$LUN_TOOL" decode "$dev" | grep -c '^label: name=')" = "$2" ]
}
if [ -c /dev/fuse ] && [ -x "$faultlun" ] && faulty; then
	check bundle_that_cannot_be_written_fails_and_has_no_code bundle_not_written
	check mkqdisk_fails_if_it_cannot_erase_the_label labeling_fails 'cannot erase the old label: ' 1 err w
	check mkqdisk_notices_a_lost_write labeling_fails 'the device did not store the data' 1 drop w
	check mkqdisk_leaves_no_label_if_a_slot_fails labeling_fails 'cannot write a status block' 0 err w slot=3
else
	for t in bundle label lost_write slot; do skip "failing_disk_$t" "no /dev/fuse"; done
fi
