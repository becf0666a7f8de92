# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2154	# run.sh and model.inc set the variables
# killers.inc: the three kinds of test that can kill a mutant. Sourced by run.sh.
#
# Each function kill_by_KILLER builds and tests the mutant $name. The mutated sources are in $dir, and
# $changed lists the files that differ. The function prints one line, which starts with "killed" if
# the test has failed in the expected way. Everything else goes to standard error, which is $dir/log.

# objects_build OPTIMIZATION: compile the changed files, and set the array `objects`. If a header has
# changed, compile the I/O-free parts of the daemon. The tests keep the original header.
objects_build() {
	local file files=$changed xml_flags
	read -ra xml_flags <<<"$(pkg-config --cflags libxml-2.0)"
	[[ $changed != *.h* ]] || files=$(echo qdiskd/core/*/*.c)
	objects=()
	for file in $files; do
		(cd "$dir" && ${CC:-gcc} -std=gnu2x "$1" -g -D_GNU_SOURCE -DQD_VERSION='"0"' -DQD_HEURISTICSDIR='"/"' -DQD_SBINDIR='"/"' \
			-Iinclude -iquote qdiskd "${xml_flags[@]}" -c -o "${file%.c}.o" "$file") || { echo "does not compile"; return 1; }
		objects+=("$dir/${file%.c}.o")
	done
}

# program_link NAME SOURCE...: link $dir/NAME from the mutated objects, the unchanged objects of the
# sources, and the array `libraries`.
program_link() {
	local file unchanged=()
	for file in "${@:2}"; do
		[ ! -e "$file" ] || [ -e "$dir/${file%.c}.o" ] || unchanged+=("$BUILD/obj/${file%.c}.o")
	done
	${CC:-gcc} -o "$dir/$1" "${unchanged[@]}" "${objects[@]}" "${libraries[@]}" || { echo "does not link"; return 1; }
}

# simulator_finding STATUS: print what has failed in the simulator's run: a property, "assert", or a
# scenario whose own expectation was not met.
simulator_finding() {
	if [ "$1" = 134 ] || grep -q '^a worker died by signal 6' "$dir/log"; then
		echo assert
	elif [ "$1" = 1 ]; then
		sed -n 's/^VIOLATION \([^:]*\):.*/\1/p' "$dir/log" | grep . || sed -n '$s/:.*//p' "$dir/log"
	elif [ "$1" != 0 ]; then
		echo "exit status $1"
	fi
}

# The kind "real" has rare violations of its own, which must not count as a kill.
seed_fails_without_the_mutant() {
	local command
	read -ra command < <(grep -A1 '^hash' "$dir/log" | grep -e '--kind real') || return 1
	! "$BUILD/tests/sim" "${command[@]:1}" --keep-going >&2
}

kill_by_simulator() {
	local scenario=${fields[$name Scenario]:-} arguments=${fields[$name Seeds]:-} expected found word seeds
	local objects libraries=("$BUILD/libqdisk.a" -lz -lm)
	expected=${fields[$name Breaks]:-$scenario}
	[[ $arguments == *--seeds* ]] || arguments="--seeds 1-10000 $arguments"
	arguments+=" --jobs 1"
	[ -z "$scenario" ] || arguments="--scenario $scenario"
	objects_build -O2 && program_link sim tests/sim/{,scenarios/}*.c || return
	# shellcheck disable=SC2086	# a list of arguments
	timeout 300 "$dir/sim" $arguments --no-shrink --expect "${expected// /,}" >&2
	found=$(simulator_finding $? | xargs)
	seeds=$(sed -n 's/^\([0-9]*\) seeds, .*/ after \1 seeds/p' "$dir/log")
	! seed_fails_without_the_mutant || { echo "needs other seeds: one fails without the mutant"; return; }
	for word in $expected; do
		[[ " $found " != *" $word "* ]] || { echo "killed by $word$seeds"; return; }
	done
	echo "survives: expected $expected, found ${found:-nothing}$seeds"
}

# unit_build PROGRAM: build the mutated unit test as $dir/test. The fencing code runs in a helper
# program, so its tests also need the mutated helpers in $dir.
unit_build() {
	local objects libraries
	read -ra libraries <<<"$(pkg-config --libs libcmap libvotequorum libquorum libcfg libcpg libcorosync_common \
		libqb blkid zlib libxml-2.0 json-c cmocka) -laio"
	libraries=("$BUILD/libqdisk.a" "-Wl,--as-needed" "${libraries[@]}")
	objects_build -O0 || return
	# As in the normal build, the fixtures come first, so that they satisfy no reference of the product.
	objects=("$BUILD/tests/fixtures.a" "${objects[@]}")
	program_link test "tests/$1.c" "tests/${1%/*}"/*_fixture.c || return
	[[ $changed == *qdiskd/io/fence/* || $1 == unit/fence/* ]] || return 0
	cp "$BUILD"/qdisk-{run-agent,readconf} "$dir" && program_link qdisk-fence-helper qdiskd/tools/agents/fence_helper.c
}

kill_by_unit() {
	local test=${fields[$name Test]} program helpers=$BUILD
	program=${program_of[$test]:-}
	unit_build "$program" || return
	QDISK_LIBEXECDIR=$BUILD TEST_ONLY=$test timeout 300 "$BUILD/tests/$program" >&2
	grep -qx "ok 1 - $test" "$dir/log" || { echo "$test does not pass without the mutant"; return; }
	[ ! -e "$dir/qdisk-fence-helper" ] || helpers=$dir
	QDISK_LIBEXECDIR=$helpers TEST_ONLY=$test timeout 300 "$dir/test" >&2
	if grep -qx "not ok 1 - $test" "$dir/log"; then echo "killed by $test"; else echo "survives $test"; fi
}

kill_by_lockstep() {
	local configuration=${fields[$name Lockstep]}
	mv "$dir/qdiskd/core/guard" "$dir" || return
	guard_compile "$dir" -O0 || { echo "does not compile"; return; }
	verifier_link "$(model_of "$configuration")" "$dir" "$dir/pan" || { echo "does not link"; return; }
	refute "$dir" "$configuration" ""
	if [ "$result" = difference ]; then
		echo "killed by a difference in $configuration"
	else
		echo "survives $configuration: $result"
	fi
}
