# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# watchdog.sh: a simulated hardware watchdog for each node. Source this file after rig.sh.
#
# fakedog.c provides the device as /run/fakedog/watchdog inside the node and logs its events to
# nN/fakedog.out. When the watchdog expires, the rig resets the node, as hardware would.

watchdog_needed() { [ -c /dev/fuse ] || skip_all "/dev/fuse is not there"; }

# watchdog_start NODE [OPTION...]: start the node's watchdog. The options are passed to fakedog.
watchdog_start() {
	local n=$1
	shift
	: > "$RIG_ST/n$n/fakedog.out"
	node_exec "$n" sh -c 'mkdir -p /run/fakedog; [ -c /dev/fuse ] || mknod /dev/fuse c 10 229'
	service_start fakedog "$n" "$RIG_BIN/fakedog" /run/fakedog \
		--reset "echo reset n$n | socat -t 5 - UNIX-CONNECT:$RIG_ST/power.sock > /dev/null &" "$@"
	await 15 watchdog_logged "$n" ready
}
watchdog_end() {
	service_signal fakedog "$1" TERM
	await 15 service_ended fakedog "$1"
}
watchdog_logged() { grep -q " $2\$" "$RIG_ST/n$1/fakedog.out"; }
watchdog_last() { [ "$(tail -n 1 "$RIG_ST/n$1/fakedog.out" | cut -d ' ' -f 2-)" = "$2" ]; }
watchdog_pets() { grep -c ' pet$' "$RIG_ST/n$1/fakedog.out"; }
