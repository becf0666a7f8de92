#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2016,SC2317	# the test programs expand their own variables; called by name
# run_test.sh: tests/lib/tools/run counts every failure as a failure, also on a busy machine. TAP.
#
# Environment: RUN  the runner under test (default: the one beside this script)
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/rig/tap.sh
. "$here/../rig/tap.sh"
dir=$(mktemp -d) || exit 99
trap 'rm -rf "$dir"' EXIT

# counts SUMMARY SCRIPT: the runner ends with this summary for a program that consists of SCRIPT,
# and its exit status agrees. SCRIPT can use tap.sh, and $attempt, which counts from 1.
counts() {
	local status=0 wanted_status=1
	[[ $1 != *" 0 failed"* ]] || wanted_status=0
	: > "$dir/attempts"
	cat > "$dir/program" <<- PROGRAM
		#!/bin/bash
		. "$here/../rig/tap.sh"
		echo >> "$dir/attempts"
		attempt=\$(wc -l < "$dir/attempts")
		$2
	PROGRAM
	chmod 755 "$dir/program"
	"${RUN:-$here/run}" -q -j 2 "$dir/program" > "$dir/output" 2>&1 || status=$?
	[ "$(tail -n 1 "$dir/output")" = "$1" ] && [ $status = $wanted_status ] && return
	sed 's/^/# /' "$dir/output"
	return 1
}

# A scenario of the rig that always fails, on a machine that always looks busy.
failing_scenario=". '$here/../rig/scenario.sh'"'
	lateness_begin() { :; }
	lateness_end() { LATE_MS=1000; }
	scenario_save() { :; }
	scenario_try() { [ "$1" != broken ]; }
	scenario broken
	scenario working
	tap_done'

check program_that_is_always_too_busy_fails \
	counts "0 passed, 1 failed, 0 skipped" 'echo "Bail out! busy"; exit 75'
check program_that_passes_when_run_alone_passes \
	counts "1 passed, 0 failed, 0 skipped" '[ "$attempt" != 1 ] || retry_alone busy; ok a; tap_done'
check failure_before_a_request_to_retry_is_kept \
	counts "0 passed, 1 failed, 0 skipped" '[ "$attempt" != 1 ] || { not_ok a; echo 1..1; exit 75; }; ok a; tap_done'
check scenario_that_keeps_failing_on_a_busy_machine_fails_and_the_next_one_runs \
	counts "1 passed, 1 failed, 0 skipped" "$failing_scenario"
check skip_followed_by_a_crash_fails \
	counts "0 passed, 1 failed, 1 skipped" 'echo "1..0 # SKIP no root"; exit 1'
check failed_test_with_a_skip_comment_fails \
	counts "0 passed, 1 failed, 0 skipped" 'not_ok "a # SKIP busy"; echo 1..1'
check missing_prerequisite_is_skipped \
	counts "0 passed, 0 failed, 1 skipped" 'skip a "no root"; tap_done'
quiet_output_is_complete() {
	counts "2 passed, 0 failed, 1 skipped" 'ok a; ok b; diag "skipped: no root"; echo "not ok 3 # SKIP c"; echo 1..3' &&
		[ "$(wc -l < "$dir/output")" = 3 ] && grep -q '^skip .* c .*no root' "$dir/output" &&
		counts "0 passed, 1 failed, 0 skipped" 'diag cause; echo detail >&2; not_ok a; tap_done' &&
		grep -q cause "$dir/output" && grep -q detail "$dir/output"
}
check quiet_output_has_failures_and_the_reasons_for_skips quiet_output_is_complete
tap_done
