#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Tests the simulator's command line: a seed gives the same run in every process, a printed command
# reproduces its violation, and parallel workers give the same results as one. The output is TAP.
#
# Environment: BUILD  the build directory (default build/)
set -u
export LC_ALL=C
cd "$(dirname "$0")/../.." || exit 99
SIM=$(readlink -f "${BUILD:-build}")/tests/sim
out=$(mktemp -d) || exit 99
trap 'rm -rf "$out"' EXIT
number=0

# result STATUS NAME: print one line of TAP.
result() {
	number=$((number + 1))
	if [ "$1" = 0 ]; then echo "ok $number - $2"; else echo "not ok $number - $2"; fi
}

hashes() { "$SIM" "$@" --hash | grep -E '^[0-9]+ [0-9a-f]{16}$' | sort -n; }

# The second process has different addresses and a different environment.
seed_gives_the_same_run_in_every_process() {
	hashes --seeds 1-40 >"$out/one" &&
		NOTHING=$(printf '%5000s' x) hashes --seeds 1-40 >"$out/two" &&
		[ "$(wc -l <"$out/one")" = 40 ] && cmp -s "$out/one" "$out/two"
}

parallel_workers_give_the_same_results_as_one() {
	hashes --seeds 1-40 --jobs 3 >"$out/two" && cmp -s "$out/one" "$out/two" || return
	"$SIM" --seeds 1-40 | sed 's/ in .*//' >"$out/sum1"
	"$SIM" --seeds 1-40 --jobs 3 | sed 's/ in .*//' >"$out/sum3"
	cmp -s "$out/sum1" "$out/sum3"
}

# A deliberate defect (--defect) makes many seeds fail. The lowest one must be reported, whichever
# worker fails first.
lowest_failing_seed_is_reported() {
	"$SIM" --seeds 20-60 --kind split --defect vote --no-shrink >"$out/one"
	"$SIM" --seeds 20-60 --kind split --defect vote --no-shrink --jobs 4 >"$out/four"
	grep -o '^seed [0-9]*' "$out/one" >"$out/seed1"
	grep -o '^seed [0-9]*' "$out/four" >"$out/seed4"
	[ -s "$out/seed1" ] && cmp -s "$out/seed1" "$out/seed4"
}

# The last command in a report must give the same violation with the same hash.
printed_command_reproduces_the_violation() {
	local command
	"$SIM" --seeds 1-60 --kind chaos --nodes 2 --defect vote >"$out/found"
	[ $? = 1 ] || return
	command=$(grep -A1 '^hash' "$out/found" | tail -1)
	case $command in *' --until '*) ;; *) return 1 ;; esac
	# shellcheck disable=SC2086	# a command line
	$command --no-shrink >"$out/again"
	[ $? = 1 ] || return
	grep -E '^VIOLATION|^hash' "$out/found" >"$out/one"
	grep -E '^VIOLATION|^hash' "$out/again" >"$out/two"
	[ "$(wc -l <"$out/one")" = 2 ] && cmp -s "$out/one" "$out/two" &&
		grep -q '^seed [0-9]* of commit [0-9a-z]' "$out/found"
}

# fresh_run FILE OPTION...: each seed ends after one simulated millisecond, so that chance does not
# decide the result.
fresh_run() {
	timeout 60 "$SIM" --seeds fresh --seconds 1 --until 0.001 "${@:2}" >"$1" 2>&1 && return
	echo "# the simulator exited with status $?"
	sed 's/^/# /' "$1"
	return 1
}

fresh_seeds_differ_and_end_in_time() {
	fresh_run "$out/one" --jobs 2 && fresh_run "$out/two" || return
	grep -q '^seeds from [0-9]* on$' "$out/one" &&
		[ "$(grep '^seeds from' "$out/one")" != "$(grep '^seeds from' "$out/two")" ]
}

refused_exception_fails_in_each_run_that_has_needed_it() {
	local runs
	runs=$("$SIM" --seeds 1-60 --kind pause | awk '$3 == "stalled-node" { print $4 }')
	"$SIM" --seeds 1-60 --kind pause --keep-going --refuse stalled-node | grep -qx "$runs violations"
}

# soak_accepts FILE LINE...: judge this output of the simulator by a soak.txt with these lines.
soak_accepts() { awk -v campaign=x -f tests/sim/soak.awk <(printf '%s\n' '' "${@:2}") "$1" >/dev/null; }

soak_accepts_no_violation() {
	"$SIM" --seeds 1 --kind calm --keep-going >"$out/one"
	"$SIM" --seeds 1 --kind calm --keep-going --defect bytes >"$out/two"
	soak_accepts "$out/one" && ! soak_accepts "$out/two" && ! soak_accepts /dev/null
}

soak_limits_each_exception() {
	local lines
	"$SIM" --seeds 1-100 --kind real --keep-going >"$out/one"
	mapfile -t lines < <(awk '$1 == "exception" { print "usual", $2, $3, "x=" $4 }' "$out/one")
	soak_accepts "$out/one" "${lines[@]}" && ! soak_accepts "$out/one" "${lines[@]:1}" &&
		! soak_accepts "$out/one" "${lines[@]/%=*/=1}" && ! soak_accepts "$out/one" "${lines[@]/%=*/=99}"
}

# fresh_soak_accepts FILE SCRIPT: judge this output of the simulator after sed has edited it.
fresh_soak_accepts() { sed "$2" "$1" | awk -f tests/sim/soak_fresh.awk qdiskd/doc/proof.txt - >"$out/verdict"; }

fresh_soak_fails_for_any_violation_but_one_of_availability() {
	local code
	"$SIM" --seeds 1 --kind calm --keep-going --defect bytes >"$out/one"
	for code in no-split-brain no-outdated-start slot-ownership vote_lifetime unknown-code; do
		! fresh_soak_accepts "$out/one" "s/^VIOLATION [^:]*/VIOLATION $code/" || return
		grep -q "^# FAILED: VIOLATION $code: .*again by: .* --seeds 1 " "$out/verdict" || return
	done
	for code in initial-election members-agree eventual-takeover; do
		fresh_soak_accepts "$out/one" "s/^VIOLATION [^:]*/VIOLATION $code/" || return
		grep -q "^# VIOLATION $code: .*again by: .* --seeds 1 " "$out/verdict" || return
	done
}

fresh_soak_fails_for_a_crash_or_an_unfinished_run() {
	fresh_run "$out/one" && fresh_soak_accepts "$out/one" '' || return
	grep -q '^# seeds from [0-9]* on$' "$out/verdict" && ! fresh_soak_accepts "$out/one" '/ seeds, /d' &&
		! fresh_soak_accepts "$out/one" '1a a worker died by signal 6: sim --seeds 1'
}

invalid_simulator_options_are_rejected() {
	local words
	for words in '' '--seeds x' '--seeds 5-4' '--seeds 1 --kind none' '--seeds 1 --nodes 1' '--seeds 1 --jobs 0' \
		'--seeds 1 --plan 3:nothing#1' '--seeds 1 --plan 3:split' '--seeds 1 --plan none' '--seeds 1 --until 0' \
		'--seeds 1 --without air' '--seeds 1 --refuse nothing' '--scenario no_such_scenario'; do
		# shellcheck disable=SC2086	# lists of words
		"$SIM" $words >/dev/null 2>&1
		[ $? = 2 ] || { echo "# not refused: $words"; return 1; }
	done
}

for name in seed_gives_the_same_run_in_every_process parallel_workers_give_the_same_results_as_one lowest_failing_seed_is_reported \
	printed_command_reproduces_the_violation fresh_seeds_differ_and_end_in_time invalid_simulator_options_are_rejected \
	refused_exception_fails_in_each_run_that_has_needed_it soak_accepts_no_violation soak_limits_each_exception \
	fresh_soak_fails_for_any_violation_but_one_of_availability fresh_soak_fails_for_a_crash_or_an_unfinished_run; do
	$name
	result $? "$name"
done
echo "1..$number"
