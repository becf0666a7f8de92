#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Tests the commands of qdisk-setup-helper that use the quorum disk, the CIB or corosync.conf, and how mkqdisk
# reports a disk that fails. Needs root and loop devices; the failing disk needs /dev/fuse.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
plan 9

# helper STATUS ARG...: run the helper, and check its exit status.
helper() { run "$BUILD/qdisk-setup-helper" "${@:2}" && want_rc "$1"; }

# ---- The label ----

loop 1M 512 && label "$dev" first
disk=$dev
loop 1M 512 && label "$dev" second
other=$dev

no_quorum_disk() {
	loop 1M 512
	helper 1 is-configured "$dev" '' '' && want_stderr_has "is not a quorum disk" && helper 1 uuid "$dev" && want_stdout '' &&
		helper 1 is-configured "$tmp/none" '' '' && want_stderr_has "cannot be read"
}
configured() {
	helper 0 uuid "$disk" || return 1
	local uuid
	uuid=$(< "$tmp/stdout")
	helper 0 is-configured "$disk" first "${uuid^^}" && helper 1 is-configured "$disk" second "$uuid" &&
		helper 1 is-configured "$other" '' "$uuid" && want_stderr_has "is another quorum disk" &&
		label "$disk" third && helper 0 is-configured "$disk" '' "$uuid"
}
check other_devices_are_reported no_quorum_disk
check configured_disk_is_recognized_by_label_uuid_and_predecessor configured

# ---- The CIB ----

# delays_listed STATUS ID DELAY: list the delays of a CIB that has one fence device.
delays_listed() {
	cat > "$tmp/cib" <<-END
		<cib><configuration><resources><primitive id="$2" class="stonith" type="fence_apc">
		<instance_attributes><nvpair name="delay" value="$3"/></instance_attributes>
		</primitive></resources></configuration></cib>
	END
	helper "$1" cib-list "$tmp/cib" delays-to-remove
}
forged_entries() {
	delays_listed 0 a 5 && grep -qx 'a|delay|5' "$tmp/stdout" &&
		delays_listed 1 a '5&#10;b' && want_stdout '' && want_stderr_has 'after "5"' &&
		delays_listed 1 'a|b' 5 && delays_listed 1 "a'b" 5
}
check value_in_the_cib_cannot_forge_an_entry_of_a_list forged_entries

# retries_listed LIST OUTPUT AGENT NAME=VALUE...: check this list for a CIB that has one fence device.
retries_listed() {
	local pair kind
	{
		echo "<cib><configuration><resources><primitive id='a' class='stonith' type='$3'>"
		for kind in instance meta; do
			echo "<${kind}_attributes>"
			for pair in "${@:4}"; do
				[[ $kind.$pair != @(meta.qdisk-*|instance.pcmk_*|instance.missing_*) ]] || echo "<nvpair name='${pair%=*}' value='${pair#*=}'/>"
			done
			echo "</${kind}_attributes>"
		done
		echo "</primitive></resources></configuration></cib>"
	} > "$tmp/cib"
	helper 0 cib-list "$tmp/cib" "$1" && want_stdout "${2:+$2$'\n'}"
}
saved=qdisk-saved-pcmk_status_retries=default
retrying_devices() {
	retries_listed retrying-devices a fence_ipmilan pcmk_host_list=n1 &&
		retries_listed retrying-devices a fence_apc pcmk_host_map=n1:1 pcmk_host_check=static-list &&
		retries_listed retrying-devices '' fence_vmware_rest pcmk_host_list=n1 &&
		retries_listed retrying-devices '' fence_hpblade pcmk_host_list=n1 missing_as_off=1 &&
		retries_listed retrying-devices '' fence_ipmilan &&
		retries_listed retrying-devices '' fence_ipmilan pcmk_host_list=n1 pcmk_host_check=status &&
		retries_listed retrying-devices '' fence_ipmilan pcmk_host_list=n1 pcmk_status_retries=3 &&
		retries_listed retrying-devices '' fence_ipmilan pcmk_host_list=n1 $saved
}
saved_retries() {
	retries_listed saved-retries 'a|remove' fence_ipmilan pcmk_status_retries=1 $saved &&
		retries_listed saved-retries 'a|keep' fence_ipmilan pcmk_status_retries=3 $saved &&
		retries_listed saved-retries '' fence_ipmilan pcmk_status_retries=1 &&
		retries_listed saved-settings '' fence_ipmilan pcmk_status_retries=1 $saved
}
check status_retries_are_removed_only_where_they_just_delay_a_proof retrying_devices
check status_retries_of_the_administrator_are_kept saved_retries

# ---- The wait before a start of corosync ----

# hold_time_is MS MODEL VOTES...: check the time for a cluster whose nodes have these votes.
hold_time_is() {
	{
		printf 'totem {\ntoken: 2000\n}\nquorum {\ndevice {\nmodel: %s\nsync_timeout: 500\n}\n}\nnodelist {\n' "$2"
		printf 'node {\nquorum_votes: %s\n}\n' "${@:3}"
		echo '}'
	} > "$tmp/corosync.conf"
	helper 0 hold-time "$tmp/corosync.conf" && want_stdout "$1"$'\n'
}
hold_times() {
	hold_time_is 6330 qdisk 1 1 1 && hold_time_is 7760 qdisk 1 1 1 1 && hold_time_is 4900 qdisk 3 1 &&
		hold_time_is 0 qdisk 1 1 && hold_time_is 0 qdisk 1 && hold_time_is 0 net 1 1 1
}
check corosync_is_held_only_with_the_disk_and_not_in_an_equal_pair hold_times

# ---- A disk that fails ----

faultlun=$BUILD/tests/rig/faultlun
faulty() {
	mkdir "$tmp/mnt" && truncate -s 72K "$tmp/store" || return 1
	"$faultlun" "$tmp/store" "$tmp/mnt" "$tmp/sock" 1 512 "$tmp/loops" 2> "$tmp/faultlun.err" &
	at_end "kill $!"
	wait_for 20 test -s "$tmp/loops" && dev=$(head -n 1 "$tmp/loops")
}
path() { "$faultlun" ctl "$tmp/sock" 1 "$@" > /dev/null; }
# labeling_fails MESSAGE LABELS FAULT...: relabel the disk during this fault. Expect this message, and
# this number of labels on the disk afterward.
labeling_fails() {
	path ok && label "$dev" old && path "${@:3}" || return 1
	run "$MKQDISK" -y --overwrite -c "$dev" -l new
	want_rc 255 && want_stderr_has "$1" && path ok && [ "$("$LUN_TOOL" decode "$dev" | grep -c '^label: name=')" = "$2" ]
}
if [ -c /dev/fuse ] && [ -x "$faultlun" ] && faulty; then
	check mkqdisk_fails_if_it_cannot_erase_the_label labeling_fails 'cannot erase the old label: ' 1 err w
	check mkqdisk_notices_a_lost_write labeling_fails 'the device did not store the data' 1 drop w
	check mkqdisk_leaves_no_label_if_a_slot_fails labeling_fails 'cannot write a status block' 0 err w slot=3
else
	for t in label lost_write slot; do skip "failing_disk_$t" "no /dev/fuse"; done
fi
