#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# planned.sh: check that planned work does no more harm than without a quorum disk. TAP.
#
#	planned.sh SEQUENCE...	run these sequences
#	planned.sh all		run the fixed sequences of sequences.inc
#	planned.sh random COUNT	run that many random sequences, on two and three nodes in turn
#	planned.sh --list	print the fixed sequences
#
# A sequence is the number of nodes and the steps (steps.inc), such as 2,stop:21,start:1. It is
# run on a cluster without a quorum disk, and on each kind with one. The latter is worse if
# a step does any harm (work.sh) that the same step does not do without the disk. After each
# sequence, 'qdisk-tool why' must agree with what has happened.
#
# The environment is that of service.sh. SERVICE_SEED determines the random sequences.
set -u
here=$(cd "$(dirname "$0")" && pwd)
# shellcheck source=tests/lib/rig/tap.sh
. "$here/../../lib/rig/tap.sh"
# shellcheck source=tests/integration/service/runs.inc
. "$here/runs.inc"
# shellcheck source=tests/integration/service/steps.inc
. "$here/steps.inc"
# shellcheck source=tests/integration/service/sequences.inc
. "$here/sequences.inc"

is_sequence() {
	local step steps=${1#?}
	[[ $1 =~ ^[23](,[a-z_]+:([0-9]+|on|off))+$ ]] || return 1
	for step in ${steps//,/ }; do declare -F "step_${step%:*}" > /dev/null || return 1; done
}

result() { grep -sx finished "$results/$2.$1.log"; }	# KIND SEQUENCE
harm() { sed -n 's/^harm /step /p' "$results/$2.$1.log" | sort; }

# A restart is less harmful than an outage. The last of three nodes, for example, has a service to
# restart only because of the disk.
tolerated_harm() { harm "$(control_of "$1")" "$2" | sed '/service down$/ { p; s/down$/stopped/; }' | sort; }

is_no_worse() {	# KIND SEQUENCE
	both_have_results "$1" "$2" || return 1
	! comm -23 <(harm "$1" "$2") <(tolerated_harm "$1" "$2") |
		sed 's/^/# only with the disk: /' | grep .
}

why_agrees() {	# KIND SEQUENCE
	grep -s '^# why: WRONG' "$results/$2.$1.log"
	grep -qsx 'why agrees' "$results/$2.$1.log"
}

case ${1:-all} in
--list) fixed_sequences; exit ;;
all) mapfile -t sequences < <(fixed_sequences) ;;
random)
	seed=${SERVICE_SEED:-$RANDOM}
	diag "SERVICE_SEED=$seed"
	mapfile -t sequences < <(random_sequences "${2:-20}" "$seed")
	;;
*) sequences=("$@") ;;
esac
for sequence in "${sequences[@]}"; do
	is_sequence "$sequence" || { echo "Bail out! $sequence is not a sequence"; exit 99; }
done

runs_prepare
run_missing "$here/work.sh" "${sequences[@]}"
for sequence in "${sequences[@]}"; do
	for kind in $kinds; do
		check "$sequence is no worse with $kind" is_no_worse "$kind" "$sequence"
		check "$sequence is explained correctly with $kind" why_agrees "$kind" "$sequence"
	done
done
tap_done
