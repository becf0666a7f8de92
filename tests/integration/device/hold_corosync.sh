#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# hold_corosync.sh: test for how long qdisk-hold-corosync waits, in containers whose /proc/uptime does not
# count from the host's boot, as with lxcfs. Scripts replace the helper and sleep(1). Needs root.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start

readonly LIMIT_MS=60000 TICK_MS=10 ENDED=/run/qdisk-corosync-ended
mkdir "$tmp/bin"
cp "$BUILD/qdisk-hold-corosync" "$tmp/bin/hold"
printf '#!/bin/sh\necho %s\n' $LIMIT_MS > "$tmp/bin/qdisk-setup-helper"
printf '#!/bin/sh\necho "$*" > %s/slept\n' "$tmp" > "$tmp/bin/sleep"
chmod 755 "$tmp"/bin/*

now_ms() { awk '{ printf "%.0f\n", $1 * 1000 }' /proc/uptime; }

# start_after UPTIME COMMAND: boot a container whose /proc/uptime shows UPTIME seconds, run the command
# in it, and then the wait. Store the wait in $wait_ms, and the container's lifetime in $lived_ms.
start_after() {
	local booted_ms
	echo "$1 $1" > "$tmp/uptime" && echo 0e-3 > "$tmp/slept" && booted_ms=$(now_ms) || return 1
	unshare --mount --pid --fork --mount-proc sh -ec "
		mount -t tmpfs none /run; mount -t tmpfs none /var/lib; mount --bind '$tmp/uptime' /proc/uptime
		$2
		PATH='$tmp/bin':\$PATH '$tmp/bin/hold' wait; :" || return 1
	lived_ms=$(($(now_ms) - booted_ms + 2 * TICK_MS))
	wait_ms=$(sed 's/e-3$//' "$tmp/slept")
}

wait_is_between() { ((wait_ms >= $1 && wait_ms <= $2)) || because "the wait is $wait_ms ms, not $1 to $2"; }

counts_from_the_boot() {
	start_after "$1" 'sleep 0.3' && wait_is_between $((LIMIT_MS - lived_ms)) $((LIMIT_MS - 300 + TICK_MS))
}
counts_from_the_end() {
	start_after 5.00 "sleep 0.5; '$tmp/bin/hold' ended; sleep 0.2" &&
		wait_is_between $((LIMIT_MS - lived_ms + 500)) $((LIMIT_MS - 200 + TICK_MS))
}
is_whole_after() { start_after 5.00 "echo '$1' > $ENDED" && wait_is_between $LIMIT_MS $LIMIT_MS; }

plan 6
check wait_is_not_longer_if_the_uptime_is_behind counts_from_the_boot 0.50
check wait_is_not_shorter_if_the_uptime_is_ahead counts_from_the_boot 999999999.00
check wait_counts_from_the_last_end counts_from_the_end
check wait_is_the_limit_after_an_end_in_the_future is_whole_after 999999999000
check wait_is_the_limit_after_an_end_before_the_boot is_whole_after 1
check wait_is_the_limit_if_the_end_could_not_be_recorded is_whole_after ''
