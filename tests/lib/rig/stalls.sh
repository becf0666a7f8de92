# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# stalls.sh: tell whether a busy machine can explain the failure of a test. Needs tap.sh.

# nap SECONDS: sleep without starting a process.
exec 8<> <(:)
nap() { read -r -t "$1" <&8 || :; }

# lateness_begin, lateness_end: measure the longest stall of the machine between the two calls, and
# store it in LATE_MS. A stall is the overrun of a 20 ms sleep, plus the duration of an occasional
# read from a plain LUN.
lateness_begin() {
	LATE_FILE=$(mktemp -p "${RIG_TOP:-/tmp}" late.XXXXXX)
	lateness_watch "$LATE_FILE" &
	LATE_WATCHER=$!
	disown
}
lateness_watch() {
	local since late worst=0 turn=0
	while kill -0 $$ 2> /dev/null; do
		since=${EPOCHREALTIME/./}
		nap 0.02
		[ $((turn++ % 5)) != 0 ] || [ -z "${RIG_LOOP:-}" ] ||
			dd if="$RIG_LOOP" of=/dev/null iflag=direct bs=4096 count=1 status=none
		late=$(((${EPOCHREALTIME/./} - since) / 1000 - 20))
		[ $late -le $worst ] || { worst=$late; echo $worst >> "$1"; }
	done
}
lateness_end() {
	# Bash catches other signals. It may then finish a command in which no pattern matches any more,
	# or run the EXIT trap of its parent.
	kill -KILL "$LATE_WATCHER"
	LATE_MS=$(tail -n 1 "$LATE_FILE")
	LATE_MS=${LATE_MS:-0}
	rm -f "$LATE_FILE"
}

# is_stall MS: succeed if this is more than half an interval of qdiskd.
is_stall() { [ "$1" -gt $((${CONF_INTERVAL_MS:-100} / 2)) ]; }

# retry_if_stalled NAME STALL_MS: call retry_alone for the test NAME, if there was a stall during that test.
retry_if_stalled() { ! is_stall "$2" || retry_alone "$1: the machine stood still for $2 ms"; }
