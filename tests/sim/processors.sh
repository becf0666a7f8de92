#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Runs the unit tests of the disk format, the engine and the protocol on emulated processors, and
# verifies that each simulator seed gives the same run there as on this machine. PROCESSORS lists
# the architectures; the default is s390x, which is big-endian. Needs a cross compiler, qemu-user
# and access to Debian's packages. The output is TAP.
# shellcheck source=tests/lib/rig/tap.sh
. "$(dirname "$0")/../lib/rig/tap.sh"

cd "$(dirname "$0")/../.." || exit 1
build=$(readlink -f "${BUILD:-build}")
declare -A gcc=([s390x]=s390x-linux-gnu [arm64]=aarch64-linux-gnu [ppc64el]=powerpc64le-linux-gnu)
declare -A qemu=([s390x]=s390x [arm64]=aarch64 [ppc64el]=ppc64le)

# libraries PROCESSOR DIRECTORY: download and unpack Debian's zlib and cmocka for
# PROCESSOR, without adding that architecture to this machine's apt configuration.
libraries() {
	local apt="apt-get -qq -o APT::Architecture=$1 -o Dir::State::Lists=$2/lists -o Dir::Cache=$2/cache
		-o Dir::State::status=/dev/null -o Acquire::Languages=none"
	mkdir -p "$2"/{lists,cache/archives}/partial
	# shellcheck disable=SC2086	# a list of words
	(cd "$2" && $apt update && $apt download zlib1g zlib1g-dev libcmocka0 libcmocka-dev) > "$2/apt.log" 2>&1 &&
		for package in "$2"/*.deb; do dpkg-deb -x "$package" "$2" || return; done
}

# emulated PROCESSOR PROGRAM...
emulated() {
	"qemu-${qemu[$1]}" -L "/usr/${gcc[$1]}" -E "LD_LIBRARY_PATH=$build/$1/debian/usr/lib/${gcc[$1]}:$build/$1/debian/lib/${gcc[$1]}" "${@:2}"
}

unit_tests_pass() {
	for program in "${programs[@]}"; do
		emulated "$1" "$build/$1/$program" > "$build/$1/out" 2>&1 || { sed "s|^|# $program: |" "$build/$1/out"; return 1; }
	done
}

seeds_give_the_same_hashes() {
	diff <(emulated "$1" "$build/$1/tests/sim" --seeds 1-60 --hash | head -n 60) \
		<("$build/tests/sim" --seeds 1-60 --hash | head -n 60) | sed 's/^/# /' && [ "${PIPESTATUS[0]}" = 0 ]
}

programs=(tests/unit/{format,engine,protocol}/test_*.c)
programs=("${programs[@]%.c}")
for processor in ${PROCESSORS:-s390x}; do
	at=$build/$processor
	command -v "${gcc[$processor]}-gcc" "qemu-${qemu[$processor]}" > /dev/null ||
		{ skip "$processor" "needs gcc-${gcc[$processor]}, its libc and qemu-user"; continue; }
	[ -e "$at/debian/usr" ] || libraries "$processor" "$at/debian" ||
		{ sed 's/^/# /' "$at/debian/apt.log"; skip "$processor" "its libraries cannot be fetched"; continue; }
	# The linker discards the unused functions, which would need further libraries.
	make -s -j "$(nproc)" B="$at" CC="${gcc[$processor]}-gcc" AR="${gcc[$processor]}-ar" libs="-Wl,--gc-sections -lz" \
		CFLAGS="-O1 -ffunction-sections" CPPFLAGS="-isystem $at/debian/usr/include/${gcc[$processor]}" \
		LDFLAGS="-L$at/debian/usr/lib/${gcc[$processor]}" "$at/tests/sim" "${programs[@]/#/$at/}" > "$at/make.log" 2>&1 ||
		{ tail -n 20 "$at/make.log" | sed 's/^/# /'; not_ok "$processor: build"; continue; }
	check "$processor: format, engine and protocol pass their unit tests" unit_tests_pass "$processor"
	check "$processor: a seed means the same" seeds_give_the_same_hashes "$processor"
done
tap_done
