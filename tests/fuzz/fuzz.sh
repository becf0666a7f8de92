#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Run the fuzz targets. Used by `make fuzz` and smoke.sh.
#
#   tests/fuzz/fuzz.sh run SECONDS TARGET...
#	Fuzz the targets one after the other, each for SECONDS, with the seed $FUZZ_SEED or a random one.
#   tests/fuzz/fuzz.sh corpus TARGET...
#	Replace tests/fuzz/corpus/TARGET with a minimal set of inputs that covers as much code as
#	all the inputs found so far.
#
# New inputs are stored in build/fuzz/work/TARGET, and failing ones as build/fuzz/found/TARGET-*. To
# reproduce a failure, run the target's program with that file as its argument. Then add the file to
# tests/fuzz/found/TARGET as a regression test, and name it after the bug that it exposed.
set -u
here=$(cd "$(dirname "$0")" && pwd)
FUZZ_BUILD=${FUZZ_BUILD:-$here/../../build/fuzz}
export ASAN_OPTIONS=quarantine_size_mb=16:detect_leaks=1${ASAN_OPTIONS:+:$ASAN_OPTIONS}
export UBSAN_OPTIONS=print_stacktrace=1${UBSAN_OPTIONS:+:$UBSAN_OPTIONS}
# Inputs are small and should be processed almost instantly, so reaching either limit is a bug.
limits=(-rss_limit_mb=1024 -timeout=10)

# target_run SECONDS TARGET LOG [OPTION...]
# Fuzz one target, starting from the stored inputs. Returns the fuzzer's exit status.
target_run() {
	local seconds=$1 target=$2 log=$3 dict=$here/$2.dict work=$FUZZ_BUILD/work/$2
	shift 3
	mkdir -p "$work" "$FUZZ_BUILD/found" "$FUZZ_BUILD/run/$target" "$here/corpus/$target"
	set -- "$@" "$work" "$here/corpus/$target"
	[ ! -e "$here/found/$target" ] || set -- "$@" "$here/found/$target"
	[ ! -e "$dict" ] || set -- "-dict=$dict" "$@"
	(cd "$FUZZ_BUILD/run/$target" && exec nice -n 19 "$FUZZ_BUILD/$target" "${limits[@]}" \
		"-max_total_time=$seconds" "-artifact_prefix=$FUZZ_BUILD/found/$target-" \
		-print_final_stats=1 "$@") > "$log" 2>&1
}

# These functions extract from a fuzzer log the path of the failing input, the first lines of the
# error, and the number of inputs executed.
target_found() { sed -n 's/.*Test unit written to //p' "$1" | tail -n 1; }
target_why() { grep -E 'does not hold|runtime error|ERROR:|Assertion' "$1" | head -n 2; }
target_count() { sed -n 's/^stat::number_of_executed_units: *//p' "$1"; }

# Minimize a target's corpus. Only edge coverage counts, not hit counts, which keeps fewer files.
target_corpus() {
	local target=$1 new=$FUZZ_BUILD/corpus.new
	rm -rf "$new"
	mkdir -p "$new" "$FUZZ_BUILD/run/$target" "$FUZZ_BUILD/work/$target" "$here/corpus/$target"
	(cd "$FUZZ_BUILD/run/$target" && exec nice -n 19 "$FUZZ_BUILD/$target" "${limits[@]}" -merge=1 \
		-use_counters=0 -max_len=4096 "$new" "$here/corpus/$target" "$FUZZ_BUILD/work/$target") \
		> "$FUZZ_BUILD/run/$target.log" 2>&1 || { tail -n 5 "$FUZZ_BUILD/run/$target.log"; return 1; }
	rm -rf "${here:?}/corpus/$target"
	mv "$new" "$here/corpus/$target"
	printf '%-12s %4d inputs, %d bytes\n' "$target" "$(find "$here/corpus/$target" -type f | wc -l)" \
		"$(cat "$here/corpus/$target"/* | wc -c)"
}

main() {
	local what=$1 seconds=0 target rc=0
	shift
	[ "$what" != run ] || { seconds=$1 && shift; }
	for target; do
		[ -x "$FUZZ_BUILD/$target" ] || { echo "fuzz: no target $target" >&2; return 2; }
		if [ "$what" = corpus ]; then
			target_corpus "$target" || rc=1
		elif target_run "$seconds" "$target" "$FUZZ_BUILD/run.$target.log" "-seed=${FUZZ_SEED:-0}"; then
			echo "ok    $target: $(target_count "$FUZZ_BUILD/run.$target.log") inputs in $seconds s"
		else
			rc=1
			echo "FAIL  $target: $(target_why "$FUZZ_BUILD/run.$target.log")"
			echo "      replay: $FUZZ_BUILD/$target $(target_found "$FUZZ_BUILD/run.$target.log")"
		fi
	done
	return $rc
}

[ "${BASH_SOURCE[0]}" != "$0" ] || main "$@"
