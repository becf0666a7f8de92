# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# run_test.inc: give a small test program to the runner, and check what the runner reports.
#
# Environment: RUN  the runner under test (default: the one beside this file)
set -u
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=tests/lib/rig/tap.sh
. "$here/../rig/tap.sh"
dir=$(mktemp -d) || exit 99
trap 'rm -rf "$dir"' EXIT

# counts SUMMARY SCRIPT: the runner ends with this summary for a program that consists of SCRIPT,
# and its exit status agrees. SCRIPT can use tap.sh, and $attempt, which counts from 1.
counts() {
	local status=0 wanted_status=1
	[[ $1 != *" 0 failed"* ]] || wanted_status=0
	: > "$dir/attempts"
	cat > "$dir/program" <<- PROGRAM
		#!/bin/bash
		. "$here/../rig/tap.sh"
		echo >> "$dir/attempts"
		attempt=\$(wc -l < "$dir/attempts")
		$2
	PROGRAM
	chmod 755 "$dir/program"
	"${RUN:-$here/run}" -q -j 2 "$dir/program" > "$dir/output" 2>&1 || status=$?
	[ "$(tail -n 1 "$dir/output")" = "$1" ] && [ $status = $wanted_status ] && return
	sed 's/^/# /' "$dir/output"
	return 1
}

output_has() { grep -q -- "$1" "$dir/output" || { diag "the output lacks '$1'"; return 1; }; }
