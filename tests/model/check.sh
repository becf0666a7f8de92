#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# check.sh: check the formal models with Spin. Prints TAP. Needs spin and a C compiler, but not root.
#
#   tests/model/check.sh [CONFIGURATION...]            check these (default: all but the largest)
#   tests/model/check.sh --trace CONFIGURATION [RULE]  print the events that lead to a failure
#
# For each configuration in configurations.txt, Spin proves no-split-brain while the guard's C code
# runs in lock step. Then each rule that the configuration needs is removed from the model in turn,
# and Spin must find a split brain, and a difference from the code. README has the details.
#
# Environment: BUILD       the verifiers are built in its subdirectory spin (default build/)
#              CC          the compiler (default gcc)
#              MODEL_SOAK  if this is set, the largest configurations are checked too, and so are the
#                          differences for outage.pml
set -u
export LC_ALL=C
cd "$(dirname "$0")/../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/model/model.inc
. tests/model/model.inc

# expect RESULT CONFIGURATION RULE NAME: report whether the last run had this result.
expect() {
	if [ "$result" = "$1" ]; then
		ok "$2: $4"
		return
	fi
	not_ok "$2: $4"
	diag "result: $result. For the events, run: tests/model/check.sh --trace $2 $3"
}

# prove CONFIGURATION: search all states, with all rules in place.
prove() {
	local limits=(-m1000000 -w20) # the search depth, and the size of the hash table
	[ -z "$(field_of "$1" Soak:)" ] || limits=(-m20000000 -w24)
	verify "$out/$(model_of "$1")" "$1" "" "${limits[@]}"
	expect proved "$1" "" "no split brain in $states states"
}

# remove CONFIGURATION RULE: search without the rule. The code still has it, so it is not compared.
remove() {
	MODEL_ALONE=1 refute "$out/$(model_of "$1")" "$1" "$2"
	expect "split brain" "$1" "$2" "split brain without $2"
}

# compare CONFIGURATION RULE: remove the rule from the model, which must then differ from the code.
compare() {
	refute "$out/$(model_of "$1")" "$1" "$2"
	expect difference "$1" "$2" "the model without $2 differs from the code"
}

# show_progress CONFIGURATION: refute the claim that the vote never passes to another partition.
show_progress() {
	refute "$out/$(model_of "$1")" "$1" no_progress
	expect progress "$1" no_progress "progress is possible"
}

# reach CONFIGURATION GOAL: find a state that the rules of outage mode must not rule out.
reach() {
	refute "$out/outage" "$1" "$2"
	expect progress "$1" "$2" "$2 is possible"
}

# trace CONFIGURATION RULE: find a counterexample and replay it.
trace() {
	local model
	model=$(model_of "$1")
	[ -z "$2" ] || export MODEL_ALONE=1
	rm -f "$out/$model/$model.pml.trail"
	refute "$out/$model" "$1" "$2"
	echo "result: $result"
	[ -e "$out/$model/$model.pml.trail" ] || { cat "$out/$model/log"; return; }
	verify "$out/$model" "$1" "$2" -S -r "$model.pml.trail"
	sed -n 's/^[[:space:]]*event: //p; /^DIFFERENCE/p' "$out/$model/log"
}

verifiers_build || { echo "Bail out! cannot build the verifiers; is spin installed?"; exit 1; }
if [ "${1:-}" = --trace ]; then
	trace "$2" "${3:-}"
	exit
fi
names=$*
for configuration in ${names:-$(configurations)}; do
	if [ -n "$names${MODEL_SOAK:-}" ] || [ "$(model_of "$configuration")" = guard ]; then
		for rule in $(field_of "$configuration" Needs:) $(field_of "$configuration" Differs:); do
			compare "$configuration" "$rule"
		done
	fi
	[ -n "$names${MODEL_SOAK:-}" ] || [ -z "$(field_of "$configuration" Soak:)" ] ||
		{ skip "$configuration" "long; runs weekly"; continue; }
	prove "$configuration"
	[ -z "$(field_of "$configuration" Progress:)" ] || show_progress "$configuration"
	for goal in $(field_of "$configuration" Reaches:); do
		reach "$configuration" "$goal"
	done
	for rule in $(field_of "$configuration" Needs:) $(field_of "$configuration" Assumes:); do
		remove "$configuration" "$rule"
	done
done
tap_done
