#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# run.sh: build each mutant, and check that the test that it names kills it. Prints TAP. "make tests"
# must have been run; root is not needed. README describes the mutants.
#
#   tests/mutants/run.sh [NAME|FILE...]   run these mutants, or those in these files (default: all)
#   tests/mutants/run.sh --check          only check that each mutant applies and that its test exists
#   tests/mutants/run.sh --trace NAME     run one mutant, and print the output of its tests
#
# Environment: BUILD           the directory with the objects and programs (default build/)
#              CC              the compiler (default gcc)
#              JOBS            the number of mutants that run at once (default: one per processor)
set -u
export LC_ALL=C QDISK_REBOOT=deny
cd "$(dirname "$0")/../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/model/model.inc
. tests/model/model.inc
# shellcheck source=tests/mutants/killers.inc
. tests/mutants/killers.inc
BUILD=$(readlink -m "${BUILD:-build}")
work=$BUILD/mutants
ulimit -c 0

# The mutants' names; their files; the value of each "NAME FIELD"; and the unit tests' programs.
names=()
declare -A file_of fields program_of

definitions() { awk -f tests/mutants/definitions.awk "$@" tests/mutants/*.txt; }

load() {
	local name file key value
	while IFS=$'\t' read -r name file key value; do
		[ "$key" != Name ] || names+=("$name")
		file_of[$name]=$file fields[$name $key]=$value
	done < <(definitions)
	while read -r file name; do
		program_of[$name]=$file
	done < <(grep -oE '^(TEST|CASE)\(\w+' tests/unit/*/test_*.c | sed 's|^tests/||; s|\.c:.*(| |')
}

# killers_set NAME: set the array `killers` to the kinds of test that must each kill the mutant.
killers_set() {
	killers=()
	[ -z "${fields[$1 Breaks]:-}${fields[$1 Scenario]:-}" ] || killers+=(simulator)
	[ -z "${fields[$1 Test]:-}" ] || killers+=(unit)
	[ -z "${fields[$1 Lockstep]:-}" ] || killers+=(lockstep)
}

# defects: print a line for each mutant that does not apply, or that names no existing test.
defects() {
	local name scenarios configurations killers reason test scenario configuration
	scenarios=" $(sed -n 's/^[A-Z_]*SCENARIO(\(\w*\).*/\1/p' tests/sim/scenarios/*.c | xargs) "
	configurations=" $(configurations | xargs) "
	for name in "${names[@]}"; do
		reason=${fields[$name Error]:-} test=${fields[$name Test]:-}
		scenario=${fields[$name Scenario]:-} configuration=${fields[$name Lockstep]:-}
		killers_set "$name"
		[ ${#killers[@]} != 0 ] || reason="it does not state what must kill it"
		[[ -z $test || -n ${program_of[$test]:-} ]] || reason="there is no unit test $test"
		[[ -z $scenario || $scenarios == *" $scenario "* ]] || reason="there is no scenario $scenario"
		[[ -z $configuration || $configurations == *" $configuration "* ]] ||
			reason="there is no configuration $configuration"
		[ -z "$reason" ] || echo "${file_of[$name]}: $name: $reason"
	done
}

definitions_are_valid() { [ ${#names[@]} != 0 ] && ! defects | sed 's/^/# /' | grep .; }

# plan [NAME|FILE...]: print "NAME KILLER" for each test of these mutants.
plan() {
	local word name killer killers found
	for word; do
		found=
		for name in "${names[@]}"; do
			[[ $word == "$name" || ${word##*/} == "${file_of[$name]##*/}" ]] || continue
			found=1
			killers_set "$name"
			for killer in "${killers[@]}"; do echo "$name $killer"; done
		done
		[ -n "$found" ] || { echo "run.sh: tests/mutants has no mutant or file $word" >&2; return 1; }
	done
}

# run_one NAME KILLER: test one mutant in a directory of its own. The file "result" there receives
# the outcome, which starts with "killed" on success.
run_one() {
	local name=$1 dir=$work/$1/$2 changed
	rm -rf "$dir" && mkdir -p "$dir/tests/sim" && cp -r qdiskd include "$dir" && cp tests/sim/*.[ch] "$dir/tests/sim" || return
	if changed=$(definitions -v mutant="$name" -v to="$dir"); then
		"kill_by_$2" 2>"$dir/log"
	else
		echo "does not apply"
	fi >"$dir/result"
	rm -rf "${dir:?}"/{qdiskd,include,tests}
}

run_all() {
	local name killer
	while read -r name killer; do
		while [ "$(jobs -rp | wc -l)" -ge "${JOBS:-$(nproc)}" ]; do wait -n; done
		run_one "$name" "$killer" </dev/null &
	done <<<"$1"
	wait
}

report() {
	local name killer outcome
	while read -r name killer; do
		outcome=$(cat "$work/$name/$killer/result")
		case $outcome in
		killed*) ok "$name, $killer: $outcome" ;;
		*) not_ok "$name, $killer: $outcome; see $work/$name/$killer/log" ;;
		esac
	done <<<"$1"
}

load
trace=
case ${1:-} in
--check)
	check "all ${#names[@]} mutants apply and name a test" definitions_are_valid
	tap_done
	exit
	;;
--trace) trace=1 && shift ;;
esac
[ $# != 0 ] || set -- tests/mutants/*.txt
tests=$(plan "$@") || exit 2
check "all ${#names[@]} mutants apply and name a test" definitions_are_valid
[ -n "$tests" ] || { tap_done; exit; }
[[ $tests != *" lockstep"* ]] || verifiers_build || { echo "Bail out! cannot build the verifiers; is spin installed?"; exit 1; }
run_all "$tests"
[ -z "$trace" ] || while read -r name killer; do cat "$work/$name/$killer/log"; done <<<"$tests"
report "$tests"
tap_done
