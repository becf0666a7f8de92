#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# reproducible.sh [deb | rpm]: build the packages twice, and check that they are identical. The first
# build is in this tree, and the second in the unpacked source archive. They also differ in time,
# local date, locale and umask. Prints TAP.
set -u -o pipefail
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# Both builds are kept for inspection.
other=build/reproducible
# A compiler cache would hide differences.
export CCACHE_DISABLE=1 DEB_BUILD_OPTIONS=nocheck RPMBUILD_FLAGS=--nocheck

# build FORMAT DIRECTORY UMASK: build the packages, and print their checksums.
build() (
	cd "$2" && umask "$3" && make -s "$1" >&2 &&
		find "build/$1" -name "*.$1" -exec sha256sum {} + | LC_ALL=C sort -k 2 | grep .
)

identical() {
	local first second
	first=$(TZ=WEST+12 LC_ALL=C build "$1" . 022) &&
		rm -rf "${other:?}/$1" && mkdir -p "$other/$1" &&
		tar -xf build/dist/qdisk-*.tar.gz -C "$other/$1" --strip-components=1 &&
		second=$(TZ=EAST-14 LC_ALL=C.UTF-8 build "$1" "$other/$1" 077) || return 1
	diag "comparing $(wc -l <<< "$first") packages in build/$1 and $other/$1/build/$1"
	diff <(echo "$first") <(echo "$second") | sed 's/^/# /'
}

for format in ${1:-deb rpm}; do
	check "two_builds_give_identical_${format}_packages" identical "$format"
done
tap_done
