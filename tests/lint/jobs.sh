#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# jobs.sh: check that .ci/run or the weekly workflow runs every test, and that CI's cluster scripts
# stay within their share of its 40 minutes. Prints TAP.
set -u
export LC_ALL=C
cd "$(dirname "$0")/../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh

# The jobs do not inherit the variables of the make that runs this script.
unset MAKEFLAGS MAKELEVEL SANITIZE

weekly=$(sed -n '/^        make:/,/^    env:/ s/^          - //p' .github/workflows/weekly.yml)

# Print the commands of all jobs.
commands() {
	local arguments
	cat .ci/run
	while read -ra arguments; do
		make -n "${arguments[@]}" || return 1
	done <<< "$weekly"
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

# Five lanes then take 800 seconds.
CORE_BUDGET_S=4000
core_is_within_its_budget() {
	local seconds script sum=0
	while read -r seconds script; do
		[ -x "tests/integration/cluster/$script" ] || { diag "there is no script $script"; return 1; }
		sum=$((sum + seconds))
	done < <(grep '^ *[0-9]' tests/integration/cluster/core.txt)
	diag "the scripts in core.txt take $sum s, and may take $CORE_BUDGET_S s"
	((sum > 0 && sum <= CORE_BUDGET_S))
}

check make_knows_the_target_of_every_job commands_are_known
check every_test_script_has_a_job every_script_has_a_job
check every_soak_has_a_job every_soak_has_a_job
check core_cluster_scripts_are_within_their_budget core_is_within_its_budget
tap_done
