#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Measure how many mechanical mutants of the C code the tests of "make check" detect. Needs root.
# "make soak SOAK=sample" calls this script; see the README in this directory.
#
#	sample.sh SEED COUNT TEST...	draw COUNT mutants of lines that the tests execute, and test them
#
# A TEST is the path of a test program, with the prefix "@" in place of the build directory. Results are
# kept in build/sample, so an interrupted run resumes. Remove that directory after changing the code.
#
# Environment: SAMPLE_JOBS     how many tests run at a time (default 4)
#              SAMPLE_SECONDS  start no further test for a mutant once the tests that it has survived
#                              have taken this long without it (default: no limit)
set -eu -o pipefail
cd "$(dirname "$0")/../.."
export LC_ALL=C
unset MAKEFLAGS MAKELEVEL
top=$PWD out=$PWD/build/sample
jobs=${SAMPLE_JOBS:-4}

# Without debugging information, the programs link several times faster.
PLAIN=(B=build/plain 'CFLAGS=-O1 -w')

# The protocol and the guard have hand-written mutants.
EXCLUDED='^qdiskd/core/(protocol|guard)/'

# isolated COMMAND...: run the command on a copy of the source tree that is discarded afterward. Its PID
# namespace confines the signals and reboots of a mutant, and ends all processes that it leaves.
isolated() {
	local layer status=0
	layer=$(mktemp -d)
	mkdir "$layer"/{upper,work}
	# shellcheck disable=SC2016	# the inner shell expands it
	unshare --mount --pid --fork --mount-proc --kill-child tests/lib/rig/no-sysrq.sh bash -c '
		mount -t overlay sample -o "lowerdir=$0,upperdir=$1/upper,workdir=$1/work" "$0" && cd "$0" || exit 99
		"${@:2}"; exit' "$top" "$layer" "$@" || status=$?
	rm -rf "$layer"
	return $status
}

in_background() {
	while [ "$(jobs -rp | wc -l)" -ge "$jobs" ]; do wait -n || :; done
	"$@" < /dev/null &
}

# ---- Which test executes which line ----

# map_test TEST: write "FILE:LINE SECONDS TEST" for each line that the test executes.
map_test() {
	local file=$out/map/${1//\//_} began=$SECONDS
	[ ! -e "$file" ] || return 0
	isolated env COVERAGE_LINES=/dev/fd/3 make -s COVERAGE=1 check TESTS="${1/#@/build/coverage}" \
		3> "$file.lines" > "$file.log" 2>&1 || { echo "# $1 fails without a mutant; see $file.log"; return 0; }
	sed "s|\$| $((SECONDS - began)) $1|" "$file.lines" > "$file.new"
	mv "$file.new" "$file"
	rm "$file.lines" "$file.log"
}

map_all() { find "$out/map" -type f ! -name '*.lines' ! -name '*.log' -exec cat {} +; }

# ---- The mutations ----

# Each is a sed expression that changes one line. The macro if_not negates a condition of any length.
declare -A MUTATION=(
	[negate]='s/^(\t+(\} else )?)if \(/\1if_not (/'
	[drop]='/^\t+(if|for|while|switch|return|assert|sizeof|for_each[a-z_]*|va_[a-z]+)\b/!s/^(\t+)(\(void\))?([a-z_][a-z0-9_]*\()/\11 ? (void)0 : (void)\3/'
	[status]='s/\breturn true;/return false;/; t; s/\breturn false;/return true;/; t; s/\breturn 0;/return -1;/; t
		s/\breturn (-[A-Za-z0-9]+;|(r|rc|status);|(EXIT|TOOL)_[A-Z_]+;|[a-z_]*error\()/return 0 * \1/; s/0 \* [A-Z]+_OK;/1;/'
)

# places: print "FILE:LINE KIND" for each possible mutation. A call is a statement only if the previous
# line does not continue into it.
places() {
	local file kind
	for file in $(map_all | cut -d : -f 1 | sort -u); do
		for kind in "${!MUTATION[@]}"; do
			sed -E "${MUTATION[$kind]}" "$file" | awk -v file="$file" -v kind="$kind" '
				{ getline original < file }
				$0 != original && (kind != "drop" || previous !~ /[(,=&|?:+]$/) { print file ":" NR, kind }
				{ previous = original }'
		done
	done
}

# draw SEED COUNT: print a random choice of the places that the tests execute.
draw() {
	map_all | cut -d ' ' -f 1 | grep -vE "$EXCLUDED" | sort -u | join - <(places | sort) |
		awk -v seed="$1" 'BEGIN { srand(seed) } { print rand(), $0 }' | sort -g | sed -n "1,$2s/^[^ ]* //p"
}

# mutate FILE:LINE KIND: change the source, and print the line before and after.
mutate() {
	local file=${1%:*} line=${1#*:}
	sed -n "${line}s/^\t*/- /p" "$file"
	sed -E -i "$line{${MUTATION[$2]}
		}" "$file"
	sed -n "${line}s/^\t*/+ /p" "$file"
	sed -i '1i #define if_not(...) if (!(__VA_ARGS__))\n#line 1' "$file"
}

# ---- Testing a mutant ----

# try_mutant FILE:LINE KIND: read lines "SECONDS TEST", and run the tests until one fails. The last
# line of the output is the verdict.
try_mutant() {
	local seconds test spent=0 passed=0 omitted=0 log status
	mutate "$1" "$2"
	make -s "${PLAIN[@]}" all 2>&1 || { echo "invalid"; return; }
	while read -r seconds test; do
		if [ "$spent" -ge "${SAMPLE_SECONDS:-1000000}" ]; then
			omitted=$((omitted + 1))
			continue
		fi
		status=0
		log=$(timeout -k 30 $((60 + 3 * seconds)) make -s "${PLAIN[@]}" check TESTS="${test/#@/build/plain}" 2>&1 < /dev/null) || status=$?
		if [ $status != 0 ]; then
			grep -m 5 '^FAIL' <<< "$log" || echo "the test ended with status $status"
			echo "killed by $test"
			return
		fi
		passed=$((passed + 1)) spent=$((spent + seconds))
	done
	echo "survived $passed of $((passed + omitted)) tests"
}

# test_mutant DIRECTORY FILE:LINE KIND: try the tests that execute the line, the quickest first.
test_mutant() {
	local file=$1/${2//\//_}.$3
	if [ ! -e "$file" ]; then
		map_all | awk -v place="$2" '$1 == place { print $2, $3 }' | sort -n |
			isolated "$0" --try "$2" "$3" > "$file.new" 2>&1
		mv "$file.new" "$file"
	fi
	echo "$2 $3: $(tail -n 1 "$file")"
}

if [ "$1" = --try ]; then
	try_mutant "$2" "$3"
	exit
fi
seed=$1 count=$2
mkdir -p "$out/map" "$out/$seed"
for test in "${@:3}"; do in_background map_test "$test"; done
wait
draw "$seed" "$count" > "$out/$seed.places"
{
	while read -r place kind; do in_background test_mutant "$out/$seed" "$place" "$kind"; done < "$out/$seed.places"
	wait
} | awk -v seed="$seed" '{ print; fflush(); count[$3]++ } END {
	printf "seed %s: %d killed, %d survived, %d did not compile\n", seed, count["killed"], count["survived"], count["invalid"] }'
