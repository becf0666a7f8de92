# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# tap.sh: TAP output for shell tests. Source it, call ok/not_ok/check, end with tap_done.

# shellcheck source=tests/lib/rig/privileges.sh
. "$(dirname "${BASH_SOURCE[0]}")/privileges.sh"

tap_count=0 tap_failed=0

# ok NAME...: print a passed test.
ok() {
	tap_count=$((tap_count + 1))
	echo "ok $tap_count - $*"
}

# not_ok NAME...: print a failed test.
not_ok() {
	tap_count=$((tap_count + 1))
	tap_failed=$((tap_failed + 1))
	echo "not ok $tap_count - $*"
}

# skip NAME WHY: print a test that cannot run here.
skip() {
	tap_count=$((tap_count + 1))
	echo "ok $tap_count - $1 # SKIP $2"
}

# long_or_skip NAME...: succeed if RIG_LONG asks for the long tests. Otherwise count these as skipped.
long_or_skip() {
	local name
	[ -z "${RIG_LONG:-}" ] || return 0
	for name; do skip "$name" "long; runs weekly"; done
	return 1
}

# retry_alone REASON...: a setup has failed or a deadline has passed, during a measured stall and without
# any harm. If tests/lib/tools/run will run this script again alone, end it. Otherwise return: the
# caller must report the failure. The caller must have printed what failed and saved its logs.
retry_alone() {
	if [ -n "${TESTS_MAY_RETRY:-}" ] && [ "$tap_failed" = 0 ]; then
		echo "Bail out! $*"
		exit 75
	fi
	diag "$*"
}

# rerun_announce REASON...: like retry_alone, for a script that repeats a single test by itself, once.
# Fails if the runner allows no rerun. Otherwise the runner counts it, and prints the diagnostics since
# the last test.
rerun_announce() { [ -n "${TESTS_MAY_RETRY:-}" ] && diag "rerun: $*"; }

# diag TEXT...: print a TAP diagnostic line.
diag() { echo "# $*"; }

# check NAME COMMAND...: the test passes if the command succeeds.
check() {
	local name=$1
	shift
	if "$@"; then ok "$name"; else not_ok "$name"; fi
}

# tap_done: print the plan. Returns the exit status of the script.
tap_done() {
	echo "1..$tap_count"
	[ "$tap_failed" = 0 ]
}
