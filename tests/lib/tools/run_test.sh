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
	counts "After 2 reruns: 0 passed, 1 failed, 0 skipped" 'echo "Bail out! busy"; exit 75'
check program_that_passes_when_run_alone_passes \
	counts "After 1 rerun: 1 passed, 0 failed, 0 skipped" \
	'[ "$attempt" != 1 ] || retry_alone busy; ok a; tap_done'
check failure_before_a_request_to_retry_is_kept \
	counts "0 passed, 1 failed, 0 skipped" '[ "$attempt" != 1 ] || { not_ok a; echo 1..1; exit 75; }; ok a; tap_done'
check scenario_that_keeps_failing_on_a_busy_machine_fails_and_the_next_one_runs \
	counts "After 2 reruns: 1 passed, 1 failed, 0 skipped" "$failing_scenario"
check split_brain_on_a_busy_machine_is_not_run_again \
	counts "1 passed, 1 failed, 0 skipped" "${failing_scenario/broken ]/broken ] || return 2}"
check program_without_a_plan_fails counts "1 passed, 1 failed, 0 skipped" 'ok a'
check program_that_ends_early_fails counts "1 passed, 1 failed, 0 skipped" 'echo 1..2; ok a'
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

output_has() { grep -q -- "$1" "$dir/output" || { diag "the output lacks '$1'"; return 1; }; }

# A scenario that finds a fenced node in its first two runs, on a machine that looks busy.
racing_scenario=". '$here/../rig/scenario.sh'; RIG_FAILED='$dir' RIG_ST='$dir' RIG_N=0"'
	for name in mark rig_now lun_release assert_no_split_brain samples_since lateness_begin; do
		eval "$name() { :; }"
	done
	lateness_end() { LATE_MS=1000; }
	echo "run $attempt" > "$RIG_ST/events"
	no_node_fenced() { [ "$attempt" = 3 ] || { diag "n1 was fenced"; false; }; }
	scenario no_node_fenced
	tap_done'
rerun_keeps_the_evidence() {
	counts "After 2 reruns: 1 passed, 0 failed, 0 skipped" "$racing_scenario" &&
		output_has 'n1 was fenced' && output_has 'failed: no_node_fenced' &&
		output_has "the logs are in $dir/qdisk-failed" &&
		[ "$(sort "$dir"/qdisk-failed.no_node_fenced.*/events | xargs)" = "run 1 run 2" ]
}
check rerun_prints_the_failed_assertion_and_keeps_the_logs rerun_keeps_the_evidence

# first_setup_fails STALL_MS: print a script whose setup fails in its first run.
first_setup_fails() {
	echo ". '$here/../rig/scenario.sh'; lateness_end() { LATE_MS=$1; }"'
	lateness_begin() { :; }
	scenario_save() { :; }
	set_up [ "$attempt" != 1 ]
	ok a
	tap_done'
}
check setup_that_fails_during_a_stall_is_run_again \
	counts "After 1 rerun: 1 passed, 0 failed, 0 skipped" "$(first_setup_fails 1000)"
check setup_that_fails_on_an_idle_machine_is_a_failure \
	counts "0 passed, 1 failed, 0 skipped" "$(first_setup_fails 5)"

service_logs_are_kept() {
	RIG_FAILED=$dir counts "After 1 rerun: 1 passed, 0 failed, 0 skipped" "
		. '$here/../../integration/service/runs.inc'"'
		results=$(mktemp -d)
		trap results_dispose EXIT
		echo "run $attempt" > "$results/log"
		[ "$attempt" != 1 ] || retry_alone busy; ok a; tap_done' &&
		[ "$(cat "$dir"/qdisk-failed.service.*/log)" = "run 1" ]
}
check rerun_of_the_service_comparison_keeps_the_logs service_logs_are_kept

own_rerun_is_shown() {
	counts "After 1 rerun: 1 passed, 0 failed, 0 skipped" \
		'diag cause; rerun_announce busy; ok a; tap_done' && output_has cause
}
check rerun_within_a_program_is_counted_and_shown own_rerun_is_shown

skips_share_one_line() {
	TESTS_UNPRIVILEGED="no sudo" counts "0 passed, 0 failed, 2 skipped" '
		is_privileged || skip a "$NEEDS_PRIVILEGES"
		diag "skipped: $NEEDS_PRIVILEGES"; echo "ok 2 # SKIP b"; echo 1..2' &&
		[ "$(wc -l < "$dir/output")" = 2 ] && output_has '^skip  2 .*privileges: no sudo$'
}
check skips_for_privileges_share_one_line_with_the_reason skips_share_one_line

strictly() { TESTS_STRICT=1 "$@"; }
check strict_run_fails_for_a_program_that_skips_itself \
	strictly counts "0 passed, 1 failed, 1 skipped" 'echo "1..0 # SKIP no jq"'
check strict_run_fails_for_a_program_that_skips_each_test \
	strictly counts "0 passed, 1 failed, 1 skipped" 'skip a "no jq"; tap_done'
check strict_run_accepts_a_single_skip \
	strictly counts "1 passed, 0 failed, 1 skipped" 'ok a; skip b "no jq"; tap_done'

# skipped_suite_exits_with STATUS: start the service suite without the runner, as "make service" does.
skipped_suite_exits_with() {
	TESTS_UNPRIVILEGED="no sudo" "$here/../../integration/service/service.sh" > "$dir/output"
	[ $? = "$1" ] && output_has '^1\.\.0 # SKIP'
}
check skipped_suite_succeeds_without_the_runner skipped_suite_exits_with 0
check strict_run_fails_for_a_skipped_suite_without_the_runner strictly skipped_suite_exits_with 1
tap_done
