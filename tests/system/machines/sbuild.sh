#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# sbuild.sh [unstable | 32bit | cross]...: build the source package of "make dsc" with sbuild, as a
# distribution would. Compiler warnings are errors. The native builds run all unit tests, and
# the cross build runs some under QEMU. Needs root, network access and an amd64 machine.
# The logs are kept in build/sbuild. Prints TAP.
set -u -o pipefail
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
dsc=$(readlink -e build/dsc/*.dsc) || { echo "Bail out! run 'make dsc' first"; exit 99; }
logs=$PWD/build/sbuild
dir=$(mktemp -d) && mkdir -p "$logs" || exit 99
trap 'rm -rf "$dir"' EXIT
chmod 755 "$dir"

# sbuild needs subordinate IDs, which root usually lacks. Only sbuild sees this file.
echo root:100000:65536 > "$dir/ids"
cat > "$dir/sbuildrc" << 'END'
$build_environment = { WERROR => 1 };
$lintian_require_success = 1;
1;
END

# build RELEASE BUILD_ARCHITECTURE HOST_ARCHITECTURE [OPTION]...: the root file system is discarded
# afterward, so the mirror may be out of date. Without apt-utils, sbuild copies the host's solver into it.
build() {
	mmdebstrap --variant=buildd --arch="$2" --include=apt-utils --dpkgopt=force-unsafe-io \
		--aptopt='Acquire::Check-Valid-Until "false"' "$1" "$dir/root.tar" || return 1
	# shellcheck disable=SC2016	# the inner shell expands it
	SBUILD_CONFIG=$dir/sbuildrc unshare --mount sh -ec \
		'mount --bind "$0/ids" /etc/subuid; mount --bind "$0/ids" /etc/subgid; cd "$0"; exec sbuild "$@"' "$dir" \
		--chroot-mode=unshare --chroot="$dir/root.tar" --dist="$1" --build="$2" --host="$3" \
		--nolog --jobs="$(nproc)" "${@:4}" "$dsc"
}

# builds NAME ARGUMENT...: run build(), and show the end of its log if it fails.
builds() { build "${@:2}" > "$logs/$1.log" 2>&1 || { tail -n 60 "$logs/$1.log" | sed 's/^/# /'; return 1; }; }
unit_tests_ran() { grep -E '^[1-9][0-9]* passed, 0 failed' "$logs/$1.log" | sed 's/^/# /'; }
programs_are_for_arm() {
	dpkg-deb -x "$dir"/cman-compat_*_armhf.deb "$dir/arm" && readelf -h "$dir/arm/usr/sbin/cman_tool" | grep -q 'Machine: *ARM'
}

# This runs in sbuild's root file system, where %p is the source tree. These tests start no helpers,
# which QEMU could not execute.
# shellcheck disable=SC2016
emulated_tests='set -e; cd %p
	tests=$(ls tests/unit/format/test_*.c tests/unit/engine/test_*.c tests/unit/cman/test_libcman.c | sed "s|^|build/|; s|[.]c$||")
	make -s -j "$(nproc)" CC=arm-linux-gnueabihf-gcc AR=arm-linux-gnueabihf-ar PKG_CONFIG=arm-linux-gnueabihf-pkg-config $tests
	for test in $tests; do qemu-arm "$test"; done
	echo "$(echo "$tests" | wc -l) passed, 0 failed"'

[ $# != 0 ] || set -- unstable 32bit cross
for name; do
	case $name in
	unstable)
		# Only an upload to Debian's archive has a bug report to close.
		check builds_on_unstable_and_satisfies_lintian builds "$name" unstable amd64 amd64 \
			--arch-all --source --run-lintian \
			--lintian-opts='--fail-on error,warning --suppress-tags initial-upload-closes-no-bugs'
		check unit_tests_pass_on_unstable unit_tests_ran "$name"
		;;
	32bit)
		check builds_on_i386 builds "$name" trixie i386 i386 --no-run-lintian
		check unit_tests_pass_on_i386 unit_tests_ran "$name"
		;;
	cross)
		check cross_builds_for_armhf builds "$name" trixie amd64 armhf --no-run-lintian \
			--add-depends=libcmocka-dev --add-depends=qemu-user:native --finished-build-commands="$emulated_tests"
		check unit_tests_pass_on_armhf unit_tests_ran "$name"
		check cross_build_makes_programs_for_arm programs_are_for_arm
		;;
	*) echo "Bail out! there is no build '$name'; choose unstable, 32bit or cross"; exit 99 ;;
	esac
done
tap_done
