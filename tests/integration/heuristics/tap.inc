# SPDX-License-Identifier: BSD-3-Clause
# Shared helpers for the heuristics tests: TAP output, a clean environment and recorded sysfs trees.
# shellcheck shell=sh disable=SC2034	# the tests use what is set here
set -u
export LC_ALL=C

here=$(cd "$(dirname "$0")" && pwd)
top=${here%/tests/integration/heuristics}
# shellcheck source=tests/lib/rig/privileges.sh
. "$top/tests/lib/rig/privileges.sh"

# "ip netns" would leave a mount on /run/netns behind, so the script gets a private one.
if is_privileged; then
	[ "${1:-}" = inside ] || exec unshare --mount "$0" inside
	mkdir -p /run/netns && mount -t tmpfs netns /run/netns || exit 1
fi

dir=$(mktemp -d)
clean="env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin:$top/heuristics"
test_count=0 failed=0

cleanup() { :; } # a test overrides this if it creates anything outside $dir
trap 'cleanup; rm -rf "$dir"' EXIT
trap 'exit 1' HUP INT TERM

ok() { # NAME: record a passed test
	test_count=$((test_count + 1))
	echo "ok $test_count - $1"
}

not_ok() { # NAME REASON
	test_count=$((test_count + 1)) failed=$((failed + 1))
	echo "not ok $test_count - $1"
	echo "# $2"
}

skip() { # NAME REASON
	test_count=$((test_count + 1))
	echo "ok $test_count - $1 # SKIP $2"
}

verdict() { # NAME STATUS REASON: pass if STATUS, the exit status of an earlier command, is 0
	if [ "$2" = 0 ]; then ok "$1"; else not_ok "$1" "$3"; fi
}

# rest_needs_privileges NAME: without privileges, skip the remaining tests under this name.
rest_needs_privileges() {
	! is_privileged || return 0
	skip "$1" "$NEEDS_PRIVILEGES"
	finish
}

finish() {
	echo "1..$test_count"
	[ $failed = 0 ]
	exit
}

now_ms() { echo $(($(date +%s%N) / 1000000)); }

# Print for how long processes have had to wait for a CPU so far, or 0 if the kernel does not record that.
cpu_wait_ms() { echo $((($(sed -n 's/^some.*total=//p' /proc/pressure/cpu 2>/dev/null) + 0) / 1000)); }

# run COMMAND...: set $status, $took_ms and $stalled_ms, and write the output to $dir/out and $dir/err.
run() {
	printf '%s\0' "$@" >"$dir/ran"
	stalled_ms=$(cpu_wait_ms) start_ms=$(now_ms)
	timeout -k 1 30 "$@" </dev/null >"$dir/out" 2>"$dir/err"
	status=$?
	took_ms=$(($(now_ms) - start_ms))
	stalled_ms=$(($(cpu_wait_ms) - stalled_ms))
}

# check NAME STATUS PATTERN COMMAND...: the command must exit with STATUS and print exactly one line
# on stderr, which matches PATTERN. If PATTERN is empty, stderr must be empty.
check() {
	check_name=$1 check_status=$2 check_pattern=$3
	shift 3
	run "$@"
	lines=$(wc -l <"$dir/err")
	# shellcheck disable=SC2254	# a pattern is wanted
	case $status-$lines-$(cat "$dir/err") in
	"$check_status"-0-) [ -z "$check_pattern" ] ;;
	"$check_status"-1-$check_pattern) [ -n "$check_pattern" ] ;;
	*) false ;;
	esac
	verdict "$check_name" $? "status $status, expected $check_status '$check_pattern', got: $(tr '\n' '|' <"$dir/err")"
}

# took_between NAME MIN_MS MAX_MS: check the duration of the last run. A run that took too long is
# repeated once, if waiting for a CPU can account for the excess.
took_between() {
	if [ -n "${TESTS_MAY_RETRY:-}" ] && [ "$took_ms" -gt "$3" ] && [ $((took_ms - stalled_ms)) -le "$3" ]; then
		echo "# rerun: $1: took $took_ms ms, expected $2 to $3, and processes waited $stalled_ms ms for a CPU"
		start_ms=$(now_ms)
		xargs -0 -a "$dir/ran" timeout -k 1 30 >/dev/null 2>&1
		took_ms=$(($(now_ms) - start_ms))
	fi
	[ "$took_ms" -ge "$2" ] && [ "$took_ms" -le "$3" ]
	verdict "$1" $? "took $took_ms ms, expected $2 to $3"
}

# sysfs_from TREE: build $dir/sysfs from a recorded tree. Each line of the recording is
# "PATH = file contents", "PATH -> link target", or a comment that starts with #.
sysfs_from() {
	rm -rf "$dir/sysfs"
	while read -r path kind value; do
		case $path in '' | '#'*) continue ;; esac
		mkdir -p "$dir/sysfs/${path%/*}"
		case $kind in
		=) printf '%s\n' "$value" >"$dir/sysfs/$path" ;;
		'->') ln -s "$value" "$dir/sysfs/$path" ;;
		*) echo "Bail out! $1: bad line: $path $kind $value" && exit 1 ;;
		esac
	done <"$here/sysfs/$1"
}

# check_help PROGRAM: -h must exit with 0 and list the options on stdout. The help text, the manual
# page and the code must all have the same options.
check_help() {
	# shellcheck disable=SC2086	# a list of words
	check "$1 -h ends with 0 and empty stderr" 0 '' $clean "$1" -h
	sed -n 's/^  \(-[^ ].*\)/\1/p' "$dir/out" | sed 's/  .*//' | tr -s ', ' '\n' |
		grep '^-' | sed 's/^-*//' | sort -u >"$dir/help"
	sed -n "/^\.Sh $1\$/I,/^\.Sh /p" "$top/man/qdisk-heuristics.7" |
		grep '^\.It Fl' | grep -o 'Fl -*[A-Za-z0-9]*' | sed 's/^Fl -*//' | sort -u >"$dir/man"
	sed -n 's/^while getopts :\([^ ]*\) .*/\1/p' "$top/heuristics/$1" | grep -o '[A-Za-z0-9]' >"$dir/code"
	sed -n 's/^\t--\([a-z]*\)).*/\1/p; s/.*= --\([a-z]*\) .*/\1/p' "$top/heuristics/$1" >>"$dir/code"
	sort -u -o "$dir/code" "$dir/code"
	grep -qs . "$dir/help" && cmp -s "$dir/help" "$dir/code"
	verdict "$1 options in -h are those in the code" $? "help: $(tr '\n' ' ' <"$dir/help") code: $(tr '\n' ' ' <"$dir/code")"
	cmp -s "$dir/man" "$dir/code"
	verdict "$1 options in the man page are those in the code" $? "man: $(tr '\n' ' ' <"$dir/man") code: $(tr '\n' ' ' <"$dir/code")"
}
