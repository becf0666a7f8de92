#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# explore.sh: check that the state-space explorer finds deliberately introduced bugs. Prints TAP.
#
#   tests/sim/mutants/explore.sh [NAME...]      test these mutants (default: all in the table below)
#   tests/sim/mutants/explore.sh --trace NAME   print the events that lead to the violation
#
# The mutants are defined in tests/sim/mutants/*.txt; see mutants.sh. Each row of the table names a
# mutant, the property that it must violate, and the explorer's arguments.
#
# Environment: BUILD  the directory with the explorer's objects (default build/)
#              CC     the compiler (default gcc)
set -u
export LC_ALL=C QDISK_REBOOT=deny
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/sim/mutants/build.inc
. tests/sim/mutants/build.inc
BUILD=$(readlink -f "${BUILD:-build}")
export BUILD
out=$BUILD/explored

table="
peer_times_out_early		no-early-eviction	--nodes 2 --faults 1
follower_writes_eviction	slot-ownership		--nodes 2 --faults 1
voting_mark_ignored		no-split-brain		--nodes 3 --faults 1 --start rival --token long
cast_without_echo		no-split-brain		--nodes 2 --faults 1 --start split --token long
"

# row NAME: print the expected violation, followed by the explorer's arguments.
row() {
	awk -v name="$1" '$1 == name { $1 = ""; print }' <<<"$table"
}

# run NAME: build the explorer with the mutant, run it, and print its report.
run() {
	local breaks arguments
	read -r breaks arguments <<<"$(row "$1")"
	mutant_build "$1" sim/explore "$out/$1" || return
	# shellcheck disable=SC2086	# word splitting is intended
	(ulimit -c 0 && exec "$out/$1/explore" $arguments --seconds 120 --memory 512) 2>&1
	echo "expected: $breaks"
}

mkdir -p "$out"
case ${1:-} in
--trace) [ -n "$(row "${2:-}")" ] || { echo "explore.sh: no mutant ${2:-}" >&2; exit 2; }
	run "$2"; exit ;;
esac
if [ $# -eq 0 ]; then
	mapfile -t names < <(awk 'NF { print $1 }' <<<"$table")
else
	names=("$@")
fi
number=0 failed=0
for name in "${names[@]}"; do
	number=$((number + 1))
	read -r breaks _ <<<"$(row "$name")"
	run "$name" >"$out/$name.explored"
	# Both the search and the replay of its events must report the violation.
	if grep -q "VIOLATED $breaks:" "$out/$name.explored" && grep -q "^ *$breaks: " "$out/$name.explored"; then
		echo "ok $number - explorer finds mutant $name: $(grep -c '^ *[0-9]*\. ' "$out/$name.explored") events to $breaks"
	else
		echo "not ok $number - explorer finds mutant $name: $(head -n 1 "$out/$name.explored")"
		failed=$((failed + 1))
	fi
done
echo "1..$number"
[ $failed = 0 ]
