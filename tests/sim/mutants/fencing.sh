#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# fencing.sh: check that the unit tests find deliberate bugs in the fencing code. Prints TAP.
#
#   tests/sim/mutants/fencing.sh [NAME...]
#
# The mutants are in fencing.mutants. Each is built into its unit test and into the helper program,
# and the named test must then fail. The same test must pass without the mutant.
#
# Environment: BUILD  the directory with the objects and programs (default build/)
#              CC     the compiler (default gcc)
set -u
export LC_ALL=C
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/sim/mutants/build.inc
. tests/sim/mutants/build.inc
BUILD=$(readlink -f "${BUILD:-build}")
MUTANT_FILES=(tests/sim/mutants/fencing.mutants)
read -ra libraries <<< "$(pkg-config --libs libcmap libvotequorum libquorum libcfg libcpg libcorosync_common \
	libqb blkid zlib libxml-2.0 cmocka)"

# build NAME PROGRAM DIR: build the mutated unit test and helper in DIR.
build() {
	local dir=$3 file fixtures
	mkdir -p "$dir" && cp -r qdiskd include "$dir" && cp "$BUILD"/qdisk-{run-agent,readconf} "$dir" || return
	file=$(mutate "$1" "$dir") || { echo "$file"; return 1; }
	mapfile -t fixtures < <(find "$BUILD/obj/tests/unit/${2%/*}" -name '*_fixture.o')
	${CC:-gcc} -std=gnu11 -D_GNU_SOURCE -DQD_VERSION='"0"' -I"$dir/include" -iquote "$dir/qdiskd" \
		-c -o "$dir/mutant.o" "$dir/$file" &&
		${CC:-gcc} -o "$dir/test" "$BUILD/obj/tests/unit/$2.o" "$dir/mutant.o" "${fixtures[@]}" \
			"$BUILD/tests/fixtures.a" "$BUILD/libqdisk.a" "${libraries[@]}" || return
	[[ $file != qdiskd/fence/* ]] ||
		${CC:-gcc} -o "$dir/qdisk-fence-helper" "$BUILD/obj/qdiskd/agents/fence_helper.o" "$dir/mutant.o" \
			"$BUILD/libqdisk.a" "${libraries[@]}"
}

is_found() {
	local program test dir=$BUILD/fencing-mutants/$1 log
	read -r program test <<< "$(head_of "$1" Test)"
	rm -rf "$dir"
	log=$(build "$1" "$program" "$dir" 2>&1) || { diag "$log"; return 1; }
	QDISK_LIBEXECDIR=$BUILD TEST_ONLY=$test "$BUILD/tests/unit/$program" | grep -qx "ok 1 - $test" ||
		{ diag "$test does not pass without the mutant"; return 1; }
	QDISK_LIBEXECDIR=$dir TEST_ONLY=$test "$dir/test" 2>&1 | grep -qx "not ok 1 - $test"
}

# shellcheck disable=SC2046	# a list of names
[ $# != 0 ] || set -- $(sed -n 's/^= \([a-z0-9_]*\): .*/\1/p' "${MUTANT_FILES[@]}")
for name; do check "mutant_${name}_is_found" is_found "$name"; done
tap_done
