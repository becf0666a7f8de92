#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# service.sh: check that a service survives whatever it survives without a quorum disk. TAP.
#
#	service.sh CASE...	run these cases
#	service.sh all		run all single faults with the web server, which takes hours
#	service.sh workloads [FAULT...]
#				run the cases of workloads/cases.txt, or those with these faults
#	service.sh pairs COUNT	run that many random pairs of faults
#	service.sh		cut the power of the master, which runs the service
#	service.sh --list	print all single faults
#
# A case is FAULT:TARGET:SERVICE:NODES:DEVICE, such as cable:1:2:2:fast. The fault (faults.inc) hits
# node TARGET while the service runs on node SERVICE. Node 1 is the master of the quorum disk. DEVICE
# is fast, slow for a fence device that needs 8 seconds more to report its success, or late for one that
# cuts the power only after 11 seconds. FAULT+SECOND@NODE adds a second fault two seconds later. Some
# faults take a number, as in short_pause,3.5.
#
# CASE:WORKLOAD replaces the web server with a database from workloads/, and CASE:WORKLOAD:KIND also
# chooses the kind of cluster. Such cases get a row in a report, which is printed and stored as report.txt.
#
# Each case is run on a cluster without a quorum disk, and on each kind of cluster with one
# (clusters.inc). The latter is worse if it loses or restarts the service, runs it twice, resets more
# healthy nodes, fails to fence, or is down for over 10 seconds longer. Time in which its nodes
# waited for a CPU does not count. workloads.inc adds lost writes, and differences in what Pacemaker
# does on the survivors. The test fails if the case is worse and faults.inc does not expect
# that, or if 'qdisk-tool status' has predicted the wrong outcome. A second test fails if
# 'qdisk-tool why' then contradicts what the test did and observed (truth.inc).
#
# Only a run without a result, or one that is worse in nothing but its downtime, can be repeated after a
# stall of the machine during that run; see scenario.sh. Every other failure is final.
#
# A plain majority loses every even split, so such a case has no run without a quorum disk. The service
# must run, and only once, and no node of the winning side may be reset or stop it.
#
# Environment: SERVICE_RESULTS  a directory that keeps logs and results, so that an interrupted run
#                               can be resumed; remove it after changing the code
#              SERVICE_CONTROLS a directory that caches the runs without a quorum disk; it stays valid
#              SERVICE_JOBS     the number of clusters that run at once (default 4)
#              SERVICE_KINDS    the kinds of cluster with a quorum disk: some of add, conf and classic
#                               (default "add conf")
#              SERVICE_SEED     the number that determines the pairs (default: a random one)
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/rig/tap.sh
. "$here/../../lib/rig/tap.sh"
# shellcheck source=tests/lib/rig/stalls.sh
. "$here/../../lib/rig/stalls.sh"
# shellcheck source=tests/integration/service/faults.inc
. "$here/faults.inc"
# shellcheck source=tests/integration/service/runs.inc
. "$here/runs.inc"
# shellcheck source=tests/integration/service/workloads.inc
. "$here/workloads.inc"

COUNTS=(lost twice restarts resets unfenced)
EXTRA_DOWNTIME_S=10

# What an even split is compared with: no harm, and any downtime.
REQUIRED_RESULT="0 0 0 0 0 9999 0.0 - -"

# With two nodes, each role is hit with the service on each node. Any two choices of role, service
# node, cluster size and device occur together in at least one of these places.
PLACES="1:1:2:fast 1:2:2:slow 2:1:2:slow 2:2:2:fast 1:2:3:fast 2:1:3:slow"

# A service cannot fail to stop where it does not run, and does not run on a node in standby.
all_cases() {
	local fault place
	for fault in $FAULTS; do
		for place in $PLACES; do
			case $fault:$place in
			failed_stop:1:2:* | failed_stop:2:1:* | standby:1:1:* | standby:2:2:* | switch:2:*) ;;
			*) echo "$fault:$place" ;;
			esac
		done
	done
	tr -s ' \t' '\n' <<< "$SPECIAL_CASES $LARGER_CASES $ROOM_CASES"
}

# random_pairs COUNT: print cases in which a node or its Pacemaker fails during a network fault.
random_pairs() {
	local i nodes fault
	RANDOM=$seed
	for ((i = 0; i < $1; i++)); do
		nodes=$((2 + RANDOM % 2))
		pick cable port cluster_traffic
		fault=$picked
		pick power pause corosync pacemaker controller
		fault+=+$picked@$((1 + RANDOM % nodes))
		pick fast slow
		echo "$fault:$((1 + RANDOM % nodes)):$((1 + RANDOM % nodes)):$nodes:$picked"
	done
}

is_case() {
	[[ $1 =~ ^([a-z_]+)(,[0-9.]+)?(\+([a-z_]+)@[1-5])?:[1-5]:[1-5]:[2-5]:(fast|slow|late)(:([a-z0-9_]+)(:(add|conf|classic))?)?$ ]] &&
		is_workload "${BASH_REMATCH[7]:-web}" &&
		declare -F "fault_${BASH_REMATCH[1]}" "fault_${BASH_REMATCH[4]:-cable}" > /dev/null
}

# result KIND CASE: print the counts of a finished run, or nothing.
result() {
	if [[ $1 == none* ]] && is_even_split "$2"; then
		echo "$REQUIRED_RESULT"
	else
		tail -n 1 "$results/$2.$1.log" 2> /dev/null | sed -n 's/^result //p'
	fi
}

describe() {
	local lost twice restarts resets unfenced downtime stalled prediction text
	[ "$1" != "$REQUIRED_RESULT" ] || { echo "not run"; return; }
	read -r lost twice restarts resets unfenced downtime stalled prediction _ <<< "$1"
	text="down for $downtime s"
	[ "$stalled" = 0.0 ] || text+=" ($stalled s waiting for a CPU)"
	[ "$lost" = 0 ] || text="LOST"
	[ "$twice" = 0 ] || text+=", ran TWICE"
	[ "$restarts" = 0 ] || text+=", stopped on a healthy node"
	[ "$resets" = 0 ] || text+=", healthy nodes reset: $resets"
	[ "$unfenced" = 0 ] || text+=", node not fenced"
	[ "$prediction" = - ] || text+=" (predicted: $prediction)"
	echo "$text"
}

# has_results KIND CASE: print the results of both runs, or the end of a log that has none.
has_results() {
	both_have_results "$1" "$2" || return 1
	diag "$2: $1: $(describe "$(result "$1" "$2")");" \
		"without a quorum disk: $(describe "$(result "$(control_of "$1")" "$2")")"
}

# shortcomings KIND CASE: print each count that is worse than without a quorum disk, and
# "prediction" if that was wrong.
shortcomings() {
	local ours without i
	read -ra ours <<< "$(result "$1" "$2")"
	read -ra without <<< "$(result "$(control_of "$1")" "$2")"
	case ${ours[0]}:${ours[2]}:${ours[7]} in
	1:?:survives | 1:?:undisturbed | ?:1:undisturbed | 0:?:fails) echo prediction ;;
	esac

	# A service may run twice only if the administrator has switched fencing off.
	[ "${2%%:*}" = pause_without_fencing ] || without[1]=0

	# The last node must serve, although it has no quorum without a quorum disk.
	[[ $2 != power_until_one_is_left:* ]] || without[0]=0

	# A service must leave a node that cannot read its file system, although Pacemaker keeps trying there.
	[[ $2 != lost_storage:*:postgresql* ]] || without[0]=0

	# A pair must survive a restart of the switch, whatever happens to the pair without a quorum disk.
	[[ $2 != switch:*:2:???? ]] || without[0]=0 without[2]=0 without[3]=0

	# So must one of two rooms when their link fails.
	[[ $2 != link_to_room_* ]] || without[0]=0 without[3]=0
	for i in "${!COUNTS[@]}"; do
		[ "${ours[i]}" -le "${without[i]}" ] || echo "${COUNTS[i]}"
	done

	# Where the service was lost or restarted, the actions differ anyway.
	[ "${ours[0]}${without[0]}${ours[2]}" != "00${without[2]}" ] || actions_are_equal "$1" "$2" || echo actions
	writes_shortcomings "$1" "$2"

	# A busy machine must not make an expected failure pass either.
	[[ $(expected_failure "$2") != downtime:* ]] || ours[6]=0
	[ "${ours[0]}${without[0]}" != 00 ] ||
		awk "BEGIN { if (${ours[5]} - ${ours[6]} > ${without[5]} + $EXTRA_DOWNTIME_S) print \"downtime\" }"
}

# are_intended KIND CASE COUNTS: succeed if intended_difference covers all of these shortcomings.
are_intended() {
	local count intended
	intended=$(intended_difference "$1" "$2")
	for count in $3; do [[ " ${intended%%:*} " == *" $count "* ]] || return 1; done
}

# late_kind KIND CASE: print the kind of the control if only that has no result, and otherwise KIND.
late_kind() {
	if [[ -n $(result "$1" "$2") && -z $(result "$(control_of "$1")" "$2") ]]; then control_of "$1"; else echo "$1"; fi
}

# is_harmless KIND CASE: succeed unless one of the run's COUNTS is above zero, whatever its control has done.
is_harmless() {
	local counts
	counts=$(result "$1" "$2")
	[[ (-z $counts || $counts == '0 0 0 0 0 '*) && $(line_of writes "$1" "$2") != *\ *[1-9-]* ]] || { diag "$2: $1: $(describe "$counts")"; return 1; }
}

# late NAME KIND CASE: this test has failed in the setup of a run, or has missed a deadline. Unless that
# is final, it is reported after all other tests, because its rerun would discard their failures.
late() {
	local stall_ms
	stall_ms=$(sed -n 's/^stall //p' "$results/$3.$(late_kind "$2" "$3").log")
	if is_harmless "$2" "$3" && is_stall "${stall_ms:-0}"; then
		late_tests+=("$1") late_stalls+=("$stall_ms")
	else
		not_ok "$1"
	fi
}

late_tests_report() {
	local i
	for i in "${!late_tests[@]}"; do
		retry_if_stalled "${late_tests[i]}" "${late_stalls[i]}"
		not_ok "${late_tests[i]}"
	done
}

# compare KIND CASE: report whether the case is no worse with this kind of cluster.
compare() {
	local name="$2 is no worse with $1" found expected
	has_results "$1" "$2" || { late "$name" "$1" "$2"; return; }
	found=$(shortcomings "$1" "$2" | xargs)
	expected=$(expected_failure "$2")
	if [ -n "$found" ] && are_intended "$1" "$2" "$found"; then
		expected=$found:$(intended_difference "$1" "$2" | cut -d : -f 2)
	fi
	if [ "$found" = "${expected%%:*}" ]; then
		if [ -z "$found" ]; then ok "$name"; else skip "$name" "expected failure, $expected"; fi
		return
	fi
	[[ $found != *actions* ]] || actions_differences "$1" "$2" | sed 's/^/# /'
	diag "worse in: ${found:-nothing}${expected:+; faults.inc expects: ${expected%%:*}}"
	if [[ $found == downtime && -z $expected ]]; then late "$name" "$1" "$2"; else not_ok "$name"; fi
}

# is_explained KIND CASE
is_explained() {
	grep '^# why: ' "$results/$2.$1.log"
	[[ $(result "$1" "$2") == *' true' ]]
}

explain() {	# KIND CASE
	local name="$2 is explained truthfully with $1"
	case $(result "$1" "$2") in
	'') late "$name" "$1" "$2" ;;
	*' -') skip "$name" "the quorum disk cannot be read" ;;
	*) check "$name" is_explained "$1" "$2" ;;
	esac
}

for fault in $(compgen -A function fault_); do
	[ -n "$(loss_of "${fault#fault_}")" ] || { echo "Bail out! loss_of in faults.inc lacks ${fault#fault_}"; exit 99; }
done
case ${1:-} in
--list) all_cases; exit ;;
all) mapfile -t cases < <(all_cases) ;;
workloads)
	all_pairs_are_covered || { echo "Bail out! workloads/cases.txt lacks a case"; exit 99; }
	mapfile -t cases < <(workload_cases "${@:2}")
	;;
pairs)
	seed=${SERVICE_SEED:-$RANDOM}
	diag "SERVICE_SEED=$seed"
	mapfile -t cases < <(random_pairs "${2:-10}")
	;;
'') cases=(power:1:1:2:fast) ;;
*) cases=("$@") ;;
esac
for case in "${cases[@]}"; do
	is_case "$case" || { echo "Bail out! $case is not a case; see $0 --list"; exit 99; }
done

runs_prepare
run_missing "$here/observe.sh" "${cases[@]}"
late_tests=() late_stalls=()
for case in "${cases[@]}"; do
	for kind in $(kinds_of "$case"); do
		compare "$kind" "$case"
		explain "$kind" "$case"
	done
done
report_write "${cases[@]}"
late_tests_report
tap_done
