#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2016,SC2317	# the test programs expand their own variables; called by name
# run_test.sh: tests/lib/tools/run counts every failure as a failure, also on a busy machine. TAP.
# rerun_test.sh checks which failures of the rig's scripts ask for a rerun.
# shellcheck source=tests/lib/tools/run_test.inc
. "$(dirname "$0")/run_test.inc"

check program_that_is_always_too_busy_fails \
	counts "After 1 rerun: 0 passed, 1 failed, 0 skipped" 'echo "Bail out! busy"; exit 75'
check program_that_passes_when_run_alone_passes \
	counts "After 1 rerun: 1 passed, 0 failed, 0 skipped" \
	'[ "$attempt" != 1 ] || retry_alone busy; ok a; tap_done'
check failure_before_a_request_to_retry_is_kept \
	counts "0 passed, 1 failed, 0 skipped" '[ "$attempt" != 1 ] || { not_ok a; echo 1..1; exit 75; }; ok a; tap_done'
without_reruns() { TESTS_NO_RERUN=1 "$@"; }
check weekly_job_repeats_no_program \
	without_reruns counts "0 passed, 1 failed, 0 skipped" 'retry_alone busy; not_ok a; tap_done'
check weekly_job_repeats_no_single_test \
	without_reruns counts "0 passed, 1 failed, 0 skipped" 'check a rerun_announce busy; tap_done'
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
