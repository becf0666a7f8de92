#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Compiles and links the programs with gcc 11, glibc 2.34 and the headers of Linux 5.14, as on
# RHEL 9. Warnings are errors. micromamba installs these from conda-forge into build/el9. All other
# libraries are this machine's, so this test does not show that the programs work on RHEL.
set -eu
cd "$(dirname "$0")/../../.."
dir=$PWD/build/el9
sysroot=$dir/tools/x86_64-conda-linux-gnu/sysroot
die() { echo "el9.sh: $*" >&2; exit 1; }

[ "$(uname -m)" = x86_64 ] || die "this is a $(uname -m) machine. Run the test on x86_64."
if [ ! -e "$dir/tools/ready" ]; then
	command -v micromamba > /dev/null || die "micromamba is missing. Install it in a directory in PATH."
	rm -rf "$dir"
	micromamba create -q -y -p "$dir/tools" --override-channels -c conda-forge \
		sysroot_linux-64=2.34 gcc_impl_linux-64=11
	touch "$dir/tools/ready"
fi

# Offer only the headers of the other libraries. With all of /usr/include, the compiler would also
# find the glibc and kernel headers that RHEL lacks.
mkdir -p "$dir/include"
ln -sf /usr/include/{blkid,corosync,json-c,libaio.h,qb,unicode,zconf.h,zlib.h} "$dir/include"

# The other libraries need this machine's newer glibc, so their undefined symbols are allowed.
make -s -j "$(nproc)" B=build/el9 WERROR=1 CC="$dir/tools/bin/x86_64-conda-linux-gnu-gcc --sysroot=$sysroot" \
	CFLAGS="-O0 -U_FORTIFY_SOURCE" CPPFLAGS="-idirafter $dir/include" \
	LDFLAGS="-L$sysroot/lib64 -L$sysroot/usr/lib64 -L/usr/lib/x86_64-linux-gnu -Wl,--allow-shlib-undefined" \
	all > /dev/null
echo "The programs build with gcc 11 and glibc 2.34."
