#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2016,SC2317	# the test programs expand their own variables; called by name
# rerun_test.sh: harm fails a run despite a stall, and only a failed setup or a missed deadline is
# repeated. The real runner and the rig's real checks judge made-up records, so no root is needed. TAP.
#
# Each program fails only in its first run, so a rerun would end without a failure.
# shellcheck source=tests/lib/tools/run_test.inc
. "$(dirname "$0")/run_test.inc"
export RIG_FAILED=$dir

FINAL="0 passed, 1 failed, 0 skipped"
REPEATED="After 1 rerun: 1 passed, 0 failed, 0 skipped"

# ---- Scenarios and setups ----

# A pair whose nodes have booted, and in which n1 runs the service. Each measurement of the stall takes
# the next number from the array "stalls".
pair=". '$here/../rig/rig.sh'; RIG_N=2 RIG_ST=\$(mktemp -d -p '$dir')"'
	record() { echo "$(rig_now) $1 ${*:3}" >> "$RIG_ST/$1/$2"; }
	for n in n1 n2; do
		mkdir "$RIG_ST/$n"
		: > "$RIG_ST/$n/corosync.exit"
		record $n samples quorum 1 1.4 1,2
		record $n mounts unmounted
		mark $n boot
	done
	record n1 mounts mounted
	mark n1 web start
	stalls=(1000 1000)
	lateness_begin() { :; }
	lateness_end() { LATE_MS=${stalls[0]} stalls=("${stalls[@]:1}"); }
'

# first_run SUMMARY RUNNER COMMANDS: RUNNER is "scenario" or "set_up", and runs these commands.
first_run() {
	counts "$1" "$pair
		story() { [ \$attempt = 1 ] || return 0; $3; }
		$2 story
		[ $2 = scenario ] || ok story
		tap_done"
}

declare -A harm=(
	[service_that_ran_twice]='mark n2 web start'
	[database_that_was_promoted_twice]='mark the service runs twice'
	[overlapping_mounts]='record n2 mounts mounted'
	[overlapping_quorum]='record n1 samples quorum 1 1.8 1; record n2 samples quorum 1 2.8 2'
	[reset_of_a_running_node]='mark n2 death power'
	[reboot_of_a_running_node]='mark n2 death reboot'
	[reset_that_is_under_way]='mark n2 off asked'
)
for name in $(printf '%s\n' "${!harm[@]}" | sort); do
	check "${name}_before_a_missed_deadline_is_final" first_run "$FINAL" scenario "${harm[$name]}; await 0 false"
	check "${name}_in_a_failed_setup_is_final" first_run "$FINAL" set_up "${harm[$name]}; false"
done
for name in service_that_ran_twice overlapping_mounts overlapping_quorum; do
	check "${name}_fails_a_scenario_that_does_not_look_for_it" first_run "$FINAL" scenario "${harm[$name]}"
done

check lost_write_is_final first_run "$FINAL" scenario \
	'seq 3 > "$RIG_ST/committed"; seq 2 > "$RIG_ST/stored"; refute grep -vxFf "$RIG_ST/stored" "$RIG_ST/committed"'
check condition_that_does_not_last_is_final first_run "$FINAL" scenario 'steadily 1 false'
check failure_after_a_tolerated_deadline_is_final first_run "$FINAL" scenario 'await 0 false || :; false'

check missed_deadline_is_repeated first_run "$REPEATED" scenario 'await 0 false'
check failed_setup_is_repeated first_run "$REPEATED" set_up false
check failover_after_the_tests_own_power_cut_is_no_harm first_run "$REPEATED" scenario \
	'mark n1 power cut; mark n1 death power; record n1 mounts dead power; mark n1 reboot asked
	record n2 mounts mounted; mark n2 web start; await 0 false'
check service_that_has_moved_is_no_harm first_run "1 passed, 0 failed, 0 skipped" scenario \
	'mark n1 web stop; mark n2 web start'
check missed_deadline_is_repeated_only_once counts "After 1 rerun: 1 passed, 1 failed, 0 skipped" "$pair"'
	late() { [ $attempt = 3 ] || await 0 false; }; scenario late; scenario true; tap_done'
check missed_deadline_without_a_stall_is_final counts "$FINAL" "$pair"'
	stalls=(5); late() { [ $attempt = 2 ] || await 0 false; }; scenario late; tap_done'
check failed_setup_without_a_stall_is_final counts "$FINAL" "$pair"'
	stalls=(5); set_up [ $attempt = 2 ]; ok a; tap_done'
check stall_in_the_previous_scenario_does_not_count counts "1 passed, 1 failed, 0 skipped" "$pair"'
	stalls=(1000 5); late() { [ $attempt = 2 ] || await 0 false; }; scenario true; scenario late; tap_done'
check later_deadline_does_not_repeat_earlier_harm counts "0 passed, 2 failed, 0 skipped" "$pair"'
	twice() { [ $attempt = 2 ] || mark n2 web start; }; late() { [ $attempt = 2 ] || await 0 false; }
	scenario twice; scenario late; tap_done'

check reset_in_an_earlier_scenario_makes_a_missed_deadline_final counts "1 passed, 1 failed, 0 skipped" "$pair"'
	reset() { [ $attempt = 2 ] || mark n2 death power; }; late() { [ $attempt = 2 ] || await 0 false; }
	scenario reset; scenario late; tap_done'
check expected_harm_excuses_only_its_own_kind_and_scenario counts "2 passed, 2 failed, 0 skipped" "$pair"'
	stalls=(5 5 5 5); twice() { mark n2 web start; }; mounted() { record n2 mounts mounted; }
	HARM_EXPECTED=service scenario twice; scenario true; scenario twice
	HARM_EXPECTED=service scenario mounted; tap_done'

# The real watcher is stopped, as the whole machine would be, until it has measured that.
check real_stall_is_measured counts "$REPEATED" "$pair"'
	. "$RIG_DIR/stalls.sh"
	stall_is_recorded() {
		kill -STOP $LATE_WATCHER; nap 0.2; kill -CONT $LATE_WATCHER; nap 0.1
		grep -q ... "$LATE_FILE"
	}
	late() { await 30 stall_is_recorded; [ $attempt = 2 ] || await 0 false; }
	scenario late; tap_done'

rerun_keeps_the_evidence() {
	rm -rf "$dir"/qdisk-failed.*
	first_run "$REPEATED" scenario 'mark first run; await 0 test n1 = n2' &&
		output_has 'deadline passed: test n1 = n2' && output_has "the logs are in $dir/qdisk-failed" &&
		grep -q 'first run' "$dir"/qdisk-failed.story.*/events
}
check rerun_prints_the_missed_deadline_and_keeps_the_logs rerun_keeps_the_evidence

# ---- The service comparison ----

# service.sh resumes from the logs that it finds. This stand-in keeps it from making up for a run that has
# no result.
mkdir "$dir/bin"
printf '#!/bin/sh\n[ "$1" = -r ] || exec %s "$@"\n' "$(command -v xargs)" > "$dir/bin/xargs"
chmod 755 "$dir/bin/xargs"
ln -s /bin/false "$dir/bin/pacemakerd"
for tool in fence_ipmilan ipmi_sim ipmitool busybox nft; do cp -P "$dir/bin/pacemakerd" "$dir/bin/$tool"; done

# comparison NAME SUMMARY LINE...: the first run with the disk has this log; see observe.sh. If
# $control is set, it is the log of the first run without the disk.
comparison() {
	is_privileged || { skip "$1" "$NEEDS_PRIVILEGES"; return; }
	printf '%s\n' "${@:3}" > "$dir/first.log"
	printf '%b\n' "${control:-result 0 0 0 0 0 9.0 0.0 - -}" > "$dir/control.log"
	check "$1" counts "$2" "
		export PATH=$dir/bin:\$PATH SERVICE_KINDS=add SERVICE_RESULTS=\$(mktemp -d -p '$dir')
		at=\$SERVICE_RESULTS/cable:1:2:2:fast
		echo 'result 0 0 0 0 0 9.0 0.0 - true' | tee \$at.none.log > \$at.add.log
		[ \$attempt = 2 ] || { cp '$dir/first.log' \$at.add.log; cp '$dir/control.log' \$at.none.log; }
		exec '$here/../../integration/service/service.sh' cable:1:2:2:fast"
}

FINAL="1 passed, 1 failed, 0 skipped"
REPEATED="After 1 rerun: 2 passed, 0 failed, 0 skipped"
comparison case_with_a_lost_service_is_final "$FINAL" 'stall 1000' 'result 1 0 0 0 0 99.0 0.0 - true'
comparison case_with_a_service_that_ran_twice_is_final "$FINAL" 'stall 1000' 'result 0 1 0 0 0 9.0 0.0 - true'
comparison case_with_a_restart_is_final "$FINAL" 'stall 1000' 'result 0 0 1 0 0 9.0 0.0 - true'
comparison late_case_with_a_reset_is_final "$FINAL" 'stall 1000' 'result 0 0 0 1 0 99.0 0.0 - true'
comparison case_with_a_wrong_explanation_is_final "$FINAL" 'stall 1000' 'result 0 0 0 0 0 9.0 0.0 - false'
comparison late_case_without_a_stall_is_final "$FINAL" 'stall 5' 'result 0 0 0 0 0 99.0 0.0 - true'
comparison late_case_is_repeated "$REPEATED" 'stall 1000' 'result 0 0 0 0 0 99.0 0.0 - true'
comparison case_without_a_result_is_repeated "$REPEATED" 'failed: await' 'stall 1000'
comparison case_without_a_result_after_harm_is_final "0 passed, 2 failed, 0 skipped" 'failed: await'
control='failed: await\nstall 1000'
comparison control_without_a_result_is_repeated "$REPEATED" 'stall 5' 'result 0 0 0 0 0 9.0 0.0 - true'
comparison control_without_a_result_does_not_repeat_harm "$FINAL" 'stall 1000' 'result 0 1 0 0 0 9.0 0.0 - true'
control='result 0 0 0 1 0 9.0 0.0 - -'
comparison late_case_with_the_same_reset_as_its_control_is_final "$FINAL" 'stall 1000' 'result 0 0 0 1 0 99.0 0.0 - true'
tap_done
