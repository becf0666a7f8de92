#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# mutants.sh: show that the model and the guard's code are tied together, because a change to either
# one fails the lock-step run. Prints TAP. Needs spin and a C compiler, but not root.
#
#   tests/model/mutants.sh           all mutants of the model, and a sample of those of the code
#   tests/model/mutants.sh LINE...   the mutants in these lines of mutants.txt
#
# The mutants of the model are its rules from configurations.txt, removed one at a time. Those of
# the code are in mutants.txt. All of them are always checked to apply.
#
# Environment: BUILD, CC   as for check.sh
#              MODEL_SOAK  if this is set, all mutants of the code are run
#              SEED        selects the sample (default: random)
set -u
export LC_ALL=C
cd "$(dirname "$0")/../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/model/model.inc
. tests/model/model.inc

one_in=8 # the size of the sample
seed=${SEED:-$RANDOM}
dir=$out/mutant

# expect_difference NAME: report whether the last run has noticed the mutant.
expect_difference() {
	if [ "$result" = difference ]; then ok "$1"; else not_ok "$1: $result"; fi
}

model_mutants() {
	local configuration rule
	for configuration in $(configurations); do
		[ "$(model_of "$configuration")" = guard ] || continue
		for rule in $(field_of "$configuration" Needs:) $(field_of "$configuration" Differs:); do
			refute "$out/guard" "$configuration" "$rule"
			expect_difference "the model without $rule differs from the code"
		done
	done
}

# is_selected LINE_NUMBER: succeed if the mutant in this line is to be run.
is_selected() {
	[ -z "$lines" ] || { [[ " $lines " == *" $1 "* ]]; return; }
	[ -n "${MODEL_SOAK:-}" ] || [ $((($1 + seed) % one_in)) = 0 ]
}

# code_mutant LINE_NUMBER FILE CONFIGURATION OLD NEW
code_mutant() {
	local name="line $1: $2 with \"$5\" for \"${4//\\n/ }\"" old=${4//\\n/$'\n'} text
	text=$(<"qdiskd/guard/$2")
	if [[ $text != *"$old"* || ${text#*"$old"} == *"$old"* ]]; then
		not_ok "$name does not apply exactly once"
		return
	fi
	is_selected "$1" || return 0
	rm -rf "$dir" && mkdir -p "$dir" && cp -r qdiskd/guard "$dir"
	printf '%s\n' "${text%%"$old"*}$5${text#*"$old"}" >"$dir/guard/$2"
	result="does not compile"
	guard_link "$dir" -O0 && refute "$dir" "$3" ""
	expect_difference "$name differs from the model"
}

code_mutants() {
	local line number=0 file='' patch
	while IFS= read -r line <&3; do
		number=$((number + 1)) patch=${line#*: }
		case $line in
		"@ "*) file=${line#@ } ;;
		*" ==> "*) [ -z "$file" ] || code_mutant $number "$file" "${line%%: *}" "${patch%% ==> *}" "${patch#* ==> }" ;;
		esac
	done 3<tests/model/mutants.txt
}

lines=$*
verifiers_build || { echo "Bail out! cannot build the verifiers; is spin installed?"; exit 1; }
[ -n "$lines" ] || model_mutants
[ -n "$lines${MODEL_SOAK:-}" ] || diag "SEED=$seed selects one in $one_in mutants of the code"
code_mutants
tap_done
