#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# random_faults.sh: run qdiskd and a real corosync under random faults. Each campaign starts a new
# cluster of two to five nodes and injects several series of faults. tests/integration/cluster/random/plan.inc defines
# the random choices, and tests/integration/cluster/random/judge.inc the properties that must hold.
#
# By default, the script runs the first three campaigns of seed 1, so that CI always tests the same.
#
# Environment: RANDOM_SECONDS   start campaigns for this long instead, with a new seed
#              RANDOM_SEED      replay the faults of this seed
#              RANDOM_CAMPAIGN  run only this campaign of the seed
#              RANDOM_PLAN      run this plan file, from plan_draw or handwritten, instead of a seed
#              NO_GUARD         do not simulate the watchdog. The safety argument depends on it, so
#                               a violation then does not necessarily indicate a defect.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
# shellcheck source=tests/integration/cluster/random/plan.inc
. "$(dirname "$0")/plan.inc"
# shellcheck source=tests/integration/cluster/random/judge.inc
. "$(dirname "$0")/judge.inc"
# shellcheck source=tests/integration/cluster/random/campaign.inc
. "$(dirname "$0")/campaign.inc"
if [ -n "${RANDOM_SECONDS:-}" ]; then
	export RANDOM_SEED=${RANDOM_SEED:-$((SRANDOM % 1000000))}
	export RIG_LIMIT=$((RANDOM_SECONDS + 400))
fi
RANDOM_SEED=${RANDOM_SEED:-1}
cluster_enter "$@"

declare -A COUNT=()

# campaign NUMBER: run it, and print one line of TAP.
campaign() {
	local began=$SECONDS name
	plan_get "$1"
	read -r _ name < "$RIG_TOP/plan"
	name="seed $RANDOM_SEED campaign $1: nodes $name"
	if campaign_play "$RIG_TOP/plan"; then
		ok "$name"
	else
		not_ok "$name"
		diag "$CAMPAIGN_WHY"
		timeline_save "$RIG_TOP/plan" "make soak SOAK=random SEED=$RANDOM_SEED CAMPAIGN=$1"
	fi
	campaign_count
	diag "campaign $1 took $((SECONDS - began)) s, whole again after (ms): $(sed -n 's/.*whole again after \([0-9]*\) ms/\1/p' "$RIG_ST/events" | tr '\n' ' ')"
	rig_stop
	rm -rf "$RIG_ST"
}

plan_get() {
	if [ -n "${RANDOM_PLAN:-}" ]; then
		cp "$RANDOM_PLAN" "$RIG_TOP/plan" || exit 99
	else
		plan_draw "$RANDOM_SEED" "$1" > "$RIG_TOP/plan"
	fi
}

campaigns() {
	local began=$SECONDS number=1
	while [ $((SECONDS - began)) -lt "$RANDOM_SECONDS" ]; do
		campaign $number
		number=$((number + 1))
	done
}

diag "seed $RANDOM_SEED; replay: make soak SOAK=random SEED=$RANDOM_SEED"
if [ -n "${RANDOM_PLAN:-}${RANDOM_CAMPAIGN:-}" ]; then
	campaign "${RANDOM_CAMPAIGN:-1}"
elif [ -n "${RANDOM_SECONDS:-}" ]; then
	campaigns
else
	for number in 1 2 3; do campaign $number; done
fi
diag "$SECONDS s in all:$(for kind in "${!COUNT[@]}"; do printf ' %s %s,' "$kind" "${COUNT[$kind]}"; done | sed 's/,$//')"
tap_done
