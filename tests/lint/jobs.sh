#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# jobs.sh: check that .ci/run or the weekly workflow runs every test. Prints TAP.
set -u
export LC_ALL=C
cd "$(dirname "$0")/../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh

# The jobs do not inherit the variables of the make that runs this script.
unset MAKEFLAGS MAKELEVEL SANITIZE

weekly=$(sed -n '/^        make:/,/^    env:/ s/^          - //p' .github/workflows/weekly.yml)

# Print the commands of all jobs. The lint part el9 runs only where micromamba is installed.
commands() {
	local arguments
	cat .ci/run
	while read -ra arguments; do
		make -n "${arguments[@]}" || return 1
	done <<< "check-all"$'\n'"lint LINT=el9"$'\n'"$weekly"
}

commands_are_known() { all=$(commands); }

# The exceptions are measurements, and scripts that only serve other scripts.
every_script_has_a_job() {
	local script missing=0
	while read -r script; do
		[[ $all == *"$script"* ]] || { diag "no job runs $script"; missing=1; }
	done < <(find tests -name '*.sh' -perm -u+x ! -path 'tests/bench/*' ! -path 'tests/demo/*' \
		\( ! -path 'tests/lib/*' -o -name '*_test.sh' \) ! -path tests/mutants/sample.sh \
		! -name observe.sh ! -name work.sh ! -name hypervisor.sh ! -name power.sh)
	[ $missing = 0 ]
}

# "sample" is a measurement, and "cman_sanitized" is the second half of "cman".
every_soak_has_a_job() {
	local part missing=0
	while read -r part; do
		grep -qw "SOAK=$part" <<< "$weekly" || { diag "no job runs the soak $part"; missing=1; }
	done < <(sed -nE 's/^(define )?soak_([a-z0-9_]+).*/\2/p' tests/tests.mk | grep -vx 'sample\|cman_sanitized')
	[ $missing = 0 ]
}

check make_knows_the_target_of_every_job commands_are_known
check every_test_script_has_a_job every_script_has_a_job
check every_soak_has_a_job every_soak_has_a_job
tap_done
