#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Checks that mkqdisk does not relabel a device that is mounted, is opened exclusively, or receives
# heartbeats. Needs root and loop devices.
# shellcheck disable=SC2015
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
plan 10

still() { # LABEL: the device must have this label
	"$LUN_TOOL" decode "$dev" | grep -q "^label: name=$1 " || because "the label is not '$1'"
}

refused() { # REASON: relabeling must be rejected for this reason, before any write
	run "$MKQDISK" -y -c "$dev" -l new
	want_rc 255 && want_stderr_has "$dev is in use: $1" && want_stderr_has "--force" &&
		! grep -q Initializing "$tmp/stdout"
}

forced() { # REASON: with --force, relabeling must report this reason and succeed
	run "$MKQDISK" -y --force --overwrite -c "$dev" -l new
	want_rc 0 && want_stderr_has "$dev: $1" &&
		want_stderr_has "continuing because of --force" && still new
}

mounted() {
	loop 4M 512
	mkfs.ext4 -q "$dev" || return 1
	mkdir "$tmp/mnt"
	cat > "$tmp/inside" <<-END
		mount "$dev" "$tmp/mnt" || exit 9
		exec "$MKQDISK" -y -c "$dev" -l new
	END
	run unshare -m --propagation private bash "$tmp/inside"
	want_rc 255 && want_stderr_has "$dev is in use: it is mounted on $tmp/mnt" || return 1
	wait_for 5 quietly blockdev --rereadpt "$dev" # the mount namespace has ended
	fsck.ext4 -fn "$dev" > /dev/null 2>&1 || because "the file system was damaged"
}
check legacy_24_mounted_device_is_refused mounted

mounted_elsewhere() {
	mkfifo "$tmp/go"
	unshare -m --propagation private bash -c "mount $dev $tmp/mnt && echo up > $tmp/up && read -r _ < $tmp/go" &
	local pid=$! rc2=0
	at_end "kill $pid"
	wait_for 10 test -s "$tmp/up" || because "not mounted" || return 1
	refused "it is opened exclusively (possible causes: swap space, a partition in use, a mount in another namespace" || rc2=1
	echo > "$tmp/go"
	wait $pid
	return $rc2
}
check legacy_24_device_mounted_in_another_namespace_is_refused mounted_elsewhere

# A user can choose the path of a FUSE mount. The end of this one looks like a line of mountinfo at
# the offset where a buffer of 4096 bytes would split it. A vertical tab is not escaped there.
long_mount_point() {
	loop 1M 512
	label "$dev" old || return 1
	cat > "$tmp/inside" <<-'END'
		dev=$1 path=$2/long
		for _ in {1..5}; do path+=/$(printf '%200s' ''); done
		forged=$(printf '1\v1\v%d:%d\v/\v/forged' "0x$(stat -c %t "$dev")" "0x$(stat -c %T "$dev")")
		path=${path:0:${#2} + 5 + (4000 - ${#2}) / 4}/$(printf '\v%.0s' {1..200})$forged
		mkdir -p "$path" && mount -t tmpfs none "$path" || exit 9
		cut -b 4096- /proc/self/mountinfo | grep -q "^$(printf '\v')*$forged" || exit 8
		exec "$3" -y --overwrite -c "$dev" -l new
	END
	run unshare -m --propagation private bash "$tmp/inside" "$dev" "$tmp" "$MKQDISK"
	want_rc 0 && still new
}
check long_mount_point_cannot_forge_a_mount_of_the_device long_mount_point

held() {
	local rc2=0
	loop 1M 512
	label "$dev" old || return 1
	"$LUN_TOOL" hold "$dev" > "$tmp/held" &
	local pid=$!
	at_end "kill $pid"
	wait_for 10 test -s "$tmp/held" || because "not held" || return 1
	refused "it is opened exclusively" && still old && forced "it is opened exclusively" || rc2=1
	kill $pid
	wait $pid 2> /dev/null
	return $rc2
}
check legacy_24_exclusively_opened_device_needs_force held

beater() { # INTERVAL_MS: start writing heartbeats as node 3; the PID is in $beater
	: > "$tmp/beating"
	"$LUN_TOOL" beat "$dev" 3 "$1" > "$tmp/beating" &
	beater=$!
	at_end "kill $beater"
	wait_for 10 test -s "$tmp/beating" || because "does not beat"
}

beater_end() {
	kill "$beater"
	wait "$beater" 2> /dev/null
}

beating() {	# SECTOR INTERVAL_MS
	local rc2=0
	loop 1M "$1"
	label "$dev" old && beater "$2" || return 1
	refused "node 3 (beater) is writing heartbeats to it in state Running" &&
		want_stderr_has "To bring a new or reinstalled node" && still old || rc2=1
	beater_end
	return $rc2
}
check legacy_24_disk_with_heartbeats_is_rejected_512 beating 512 200
check legacy_24_disk_with_heartbeats_is_rejected_4096 beating 4096 200
# The interval exceeds the usual 3 s of watching, so mkqdisk must take it from the status block.
check legacy_24_disk_with_slow_heartbeats_is_rejected beating 512 4000

# The node writes only one more heartbeat, while mkqdisk watches. A later one could come between a
# write of mkqdisk and its verification, which would rightly fail. The long interval makes mkqdisk wait.
disk_in_use_is_relabeled() {
	local rc2=0
	loop 1M 512
	label "$dev" old && beater 30000 || return 1
	beater_end
	: > "$tmp/stderr"
	{ wait_for 60 grep -q "checking for heartbeats" "$tmp/stderr" && "$LUN_TOOL" legacy "$dev" 3; } &
	forced "node 3 is writing heartbeats to it" || rc2=1
	wait $!
	return $rc2
}
check disk_with_heartbeats_is_relabeled_with_force disk_in_use_is_relabeled

# In a heartbeat of CMAN's qdiskd, only the timestamp changes.
cman_disk_in_use_is_rejected() {
	local rc2=0
	loop 1M 512
	label "$dev" old && "$LUN_TOOL" legacy "$dev" 1 || return 1
	while sleep 0.3; do "$LUN_TOOL" legacy "$dev" 1; done &
	local pid=$!
	at_end "kill $pid"
	refused "node 1 is writing heartbeats to it in state Running" && still old || rc2=1
	kill $pid
	wait $pid 2> /dev/null
	return $rc2
}
check legacy_24_disk_with_cman_heartbeats_is_rejected cman_disk_in_use_is_rejected

silent() {
	loop 1M 512
	label "$dev" old && "$LUN_TOOL" legacy "$dev" 1 || return 1
	run "$MKQDISK" -y --overwrite -c "$dev" -l new
	want_rc 0 && want_stderr_has "checking for heartbeats for 3.0 s" && still new
}
check disk_is_relabeled_after_heartbeats_have_stopped silent
