#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# libc.sh: check that no program needs a glibc newer than 2.34, so that programs built here also run
# on RHEL 9 and Ubuntu 22.04. Prints TAP.
#
# Environment: BUILD  the directory of the programs (default build/)
set -u
export LC_ALL=C
cd "$(dirname "$0")/../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh

# newer VERSION: print each program and symbol that needs a glibc newer than VERSION.
newer() {
	local f
	find "${BUILD:-build}/" -maxdepth 1 -type f -perm /1 | while read -r f; do
		objdump -T "$f" 2> /dev/null | sed -n 's/.*(\?GLIBC_2[.]\([0-9]*\))\? */\1 /p' |
			awk -v f="${f##*/}" -v most="${1#2.}" '$1 > most { print "# " f " needs " $2 " of 2." $1 }'
	done
}

# The linker binds to the newest symbol versions available, so skip the check on newer systems.
here=$(getconf GNU_LIBC_VERSION)
if [ "${here#glibc 2.}" -gt 36 ]; then
	skip no_program_needs_a_newer_libc_than_rhel_9 "built with $here"
else
	found=$(newer 2.34)
	check no_program_needs_a_newer_libc_than_rhel_9 test -z "$found"
	[ -z "$found" ] || echo "$found"
fi
check a_newer_libc_is_found test -n "$(newer 2.2)"
tap_done
