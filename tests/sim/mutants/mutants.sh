#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# mutants.sh: mutation tests. They show that each check in the protocol is needed, and that the
# simulator or a unit test notices if it is removed. Prints TAP. The simulator and the unit tests
# must have been built; root is not needed.
#
#   tests/sim/mutants/mutants.sh [NAME...]        test these mutants (default: all)
#   tests/sim/mutants/mutants.sh --table          print each mutant's requirement and name, and the
#                                             result and number of seeds of its last run
#   tests/sim/mutants/mutants.sh --trace NAME     run one mutant and print the full output
#   tests/sim/mutants/mutants.sh --build NAME     only build the mutant and print the simulator's path
#
# A mutant is the production code with one check removed or broken. The mutants are defined in the
# *.txt files in this directory, which are named after the source files that they mainly change.
# A definition starts with this line:
#
#   = NAME: the requirement that the mutant violates; the manual page and section that state it
#
# These optional fields follow, one per line:
#
#   Breaks:     The properties of which at least one must be reported as violated. "assert" stands
#               for a failed assertion, and a scenario's name for a failed expectation in it.
#   Seeds:      Arguments for the simulator. "--seeds 1-10000" is added if there is no --seeds.
#               A mutant of a timing constraint uses --valid-timings, which skips the configurations that
#               validation rejects or warns about.
#   Scenario:   A scenario to run instead of random seeds, for a situation that they do not reach.
#               Without "Breaks:", one of the scenario's own expectations must fail.
#   Test:       A test in tests/unit/protocol that must fail. This is for a mutant that violates no
#               property even in many seeds.
#   Backed by:  Redundant checks that the mutant removes too, because each alone is sufficient.
#               This field is only documentation.
#   With:       Other mutants whose changes are applied first.
#
# Next comes a description of what goes wrong. Its lines must not start with "= ", "@@" or a field
# name. Finally, each change consists of a line "@@ FILE", the lines to remove (prefix "-") and the
# lines to add (prefix "+"). Context lines (prefix " ") make the location unique. The test fails if
# the original lines do not occur exactly once in FILE.
#
# Environment: BUILD  the directory with the simulator's objects (default build/)
#              CC     the compiler (default gcc)
#              JOBS   the number of mutants to test in parallel (default: the number of processors)
#              MUTANTS_ONE_IN  run only one in so many mutants; the others must still apply
#              SEED   selects that sample (default: random)
set -u
export LC_ALL=C QDISK_REBOOT=deny
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/sim/mutants/build.inc
. tests/sim/mutants/build.inc
BUILD=$(readlink -f "${BUILD:-build}")
export BUILD
out=$BUILD/mutants

# build NAME: build the mutated simulator in $out/NAME, or the mutated unit tests if the mutant has
# a "Test:" field. On failure, print the reason.
build() { mutant_build "$1" "$([ -n "$(head_of "$1" Test)" ] && echo unit/protocol || echo sim)" "$out/$1"; }

# breaks_of NAME: print the properties, scenario or unit test that the mutant must break.
breaks_of() { head_of "$1" Breaks | grep . || head_of "$1" Scenario | grep . || head_of "$1" Test; }

# seeds_of NAME: print the simulator's arguments for this mutant.
seeds_of() {
	local seeds scenario breaks
	seeds=$(head_of "$1" Seeds)
	scenario=$(head_of "$1" Scenario)
	breaks=$(breaks_of "$1")
	[ -z "$scenario" ] || { echo "--scenario $scenario"; return; }
	case $seeds in
	*--seeds*) ;;
	*) seeds="--seeds 1-10000 $seeds" ;;
	esac
	echo "$seeds --jobs 1 --no-shrink --expect ${breaks// /,}"
}

# found NAME STATUS: print what failed in the mutant's run, which exited with STATUS: a property,
# "assert", a scenario or unit tests. Print "nothing" if the simulator found no failure.
found() {
	if [ -n "$(head_of "$1" Test)" ]; then
		sed -n 's/^not ok [0-9]* - //p' "$out/$1/run" | tr '\n' ' '
		return
	fi
	if [ "$2" = 134 ] || grep -q '^a worker died by signal 6' "$out/$1/run"; then
		echo assert
		return
	fi
	case $2 in
	0) echo nothing ;;
	1) # Either a property was violated or a scenario's own expectation failed.
		grep -q '^VIOLATION' "$out/$1/run" || { sed -n '$s/:.*//p' "$out/$1/run"; return; }
		sed -n 's/^VIOLATION \([^:]*\):.*/\1/p' "$out/$1/run" ;;
	*) echo "status $2" ;;
	esac
}

# one NAME: build and run a mutant. Write "VERDICT|NAME|FOUND|SEEDS|SECONDS|DETAILS" to
# $out/NAME.result.
one() {
	local name=$1 breaks status what why word seeds took start=${EPOCHREALTIME/./} verdict=not
	local result=$out/$1.result
	breaks=$(breaks_of "$name")
	rm -f "$result"
	why=$(build "$name") || {
		echo "not|$name|-|-|0|$why: see $out/$name/log" >"$result"
		return
	}
	# shellcheck disable=SC2046	# word splitting is intended
	if [ -e "$out/$name/protocol" ]; then
		timeout 300 "$out/$name/protocol"
	else
		ulimit -c 0 && timeout 300 "$out/$name/sim" $(seeds_of "$name") --no-shrink --expect "${breaks// /,}"
	fi >"$out/$name/run" 2>&1
	status=$?
	took=$(((${EPOCHREALTIME/./} - start) / 10000))
	what=$(found "$name" $status)
	seeds=$(sed -n 's/^\([0-9]*\) seeds, .*/\1/p' "$out/$name/run")
	case $(head_of "$name" '\(Scenario\|Test\)') in ?*) seeds=staged ;; esac
	for word in $breaks; do
		case " $what " in *" $word "*) verdict=ok what=$word; break ;; esac
	done
	echo "$verdict|$name|$what|${seeds:-?}|$((took / 100)).$(printf %02d $((took % 100)))|$breaks expected" >"$result"
}

# tell NUMBER NAME: print the mutant's result as a TAP line. Fail if it was not detected.
tell() {
	local number=$1 verdict name what seeds seconds words
	IFS='|' read -r verdict name what seeds seconds words <"$out/$2.result"
	[ "$seeds" = staged ] && seeds="what is staged" || seeds="$seeds seeds"
	if [ "$verdict" = ok ]; then
		echo "ok $number - mutant $name: $what after $seeds, $seconds s"
		return 0
	fi
	echo "not ok $number - mutant $name: $what after $seeds, $seconds s; $words"
	return 1
}

all() { sed -n 's/^= \([a-z0-9_]*\): .*/\1/p' tests/sim/mutants/*.txt | sort; }

table() {
	local name verdict what seeds seconds words
	for name in $(all); do
		[ -e "$out/$name.result" ] || { echo "run tests/sim/mutants/mutants.sh first" >&2; exit 1; }
		IFS='|' read -r verdict _ what seeds seconds words <"$out/$name.result"
		printf '%s\t%s\t%s\t%s\n' "$(entry "$name" | sed 's/^= [^:]*: //; q')" "$name" "$what" "$seeds"
	done
}

trace() {
	[ -n "$(entry "$1")" ] || { echo "mutants.sh: no mutant $1" >&2; exit 2; }
	one "$1"
	cat "$out/$1/run"
}

# applies NAME: succeed if the lines that the mutant changes still exist.
applies() {
	rm -rf "$out/applies" && mkdir -p "$out/applies" &&
		sed -n 's/^@@ //p' "${MUTANT_FILES[@]}" | sort -u | xargs cp --parents -t "$out/applies" &&
		mutate "$1" "$out/applies" >/dev/null
}

# sample SEED: print the mutants to run. One that no longer applies is always included, and fails.
sample() {
	local name index=$1
	for name in $(all); do
		if [ $((index++ % ${MUTANTS_ONE_IN:-1})) = 0 ] || ! applies "$name"; then echo "$name"; fi
	done
}

case ${1:-} in
--one) one "$2"; exit ;;
--table) table; exit ;;
--trace) trace "$2"; exit ;;
--build) build "$2" && echo "$out/$2/sim"; exit ;;
esac
if [ $# -eq 0 ]; then
	seed=${SEED:-$RANDOM}
	[ -z "${MUTANTS_ONE_IN:-}" ] || echo "# SEED=$seed selects one in $MUTANTS_ONE_IN mutants"
	mapfile -t names < <(sample "$seed")
else
	names=("$@")
fi
mkdir -p "$out"
printf '%s\n' "${names[@]}" | xargs -P "${JOBS:-$(nproc)}" -n 1 tests/sim/mutants/mutants.sh --one
number=0 failed=0
for name in "${names[@]}"; do
	number=$((number + 1))
	tell $number "$name" || failed=$((failed + 1))
done
echo "1..$number"
[ $failed = 0 ]
