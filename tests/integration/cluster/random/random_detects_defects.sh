#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# random_detects_defects.sh: check that the random test (random_faults.sh) detects defects. Each test
# introduces one defect into a healthy cluster, injects faults, and runs the random test's own
# checks.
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
export BARE_CLIENT=${BARE_CLIENT:-$RIG_BUILD/tests/cluster/model_probe}
cluster_enter "$@"

declare -A COUNT=()

plan_is_determined_by_seed_and_campaign() {
	[ "$(plan_draw 4711 3)" = "$(plan_draw 4711 3)" ] &&
		[ "$(plan_draw 4711 3)" != "$(plan_draw 4711 4)" ] &&
		[ "$(plan_draw 4711 3)" != "$(plan_draw 4712 3)" ]
}

# storm_of FAULT...: inject these faults, each given as "AT KIND TARGET FOR", and check the result.
storm_of() {
	CAMPAIGN_WHY=
	STORM_FAULTS=("$@")
	storm_finish 1
}

# shellcheck disable=SC2053	# a pattern is meant
# is_found PATTERN: succeed if the last series of faults ended with a violation that matches.
is_found() { [[ $CAMPAIGN_WHY == $1 ]] || { diag "found: '$CAMPAIGN_WHY'"; return 1; }; }

faults_that_the_cluster_survives_are_no_violation() {
	storm_of "0 kill 2 0" "100 split 1,2/3 4000" "200 storm 1 0" || { diag "found: $CAMPAIGN_WHY"; return 1; }
}

# Replace qdiskd on the losing side with a client that casts the vote unconditionally.
voter_that_ignores_the_split_is_found() {
	local pid
	service_hold qdiskd 3
	service_signal qdiskd 3 TERM
	await 30 daemon_stopped 3 || return 1
	mkfifo "$RIG_ST/voter"
	node_exec 3 "$BARE_CLIENT" 3 /dev/null "$CONF_label" <> "$RIG_ST/voter" > /dev/null 2>&1 &
	pid=$!
	printf 'register\ncast 1\n' > "$RIG_ST/voter"
	await 30 total_votes_are 3 5 || return 1
	storm_of "0 split 1,2/3 9000" # a membership change takes 3.3 s, or more on a busy machine
	kill $pid
	is_found "no-split-brain violated: n* {1,2} and n* {3}*" && violation_is_in_the_timeline
}

# The printed timeline must end with the violation and include the logs of both partitions.
violation_is_in_the_timeline() {
	local part
	timeline_print > "$RIG_ST/story"
	for part in "quorum: n3 quorum 1 .* 3$" "n1 qdiskd: " "n2 corosync: .*[Mm]embers" "split {1 2}"; do
		grep -q "$part" "$RIG_ST/story" || { diag "not in the story: $part"; return 1; }
	done
	# Events from the previous series of faults have negative times, so they do not match.
	! grep "^ *[0-9.]* all faults end" "$RIG_ST/story" | sed 's/^/# told though it comes later: /' | grep .
}

storms() { grep -c " storm [0-9]*, master" "$RIG_ST/events" || :; }
storm_after() { [ "$(storms)" -gt "$1" ]; }
crash_is_found() {
	local before
	before=$(storms)
	{ await 90 storm_after "$before" && service_signal qdiskd 2 ABRT; } &
	storm_of "0 split 1,2,3 3000"
	is_found "n2: qdiskd ended with status 134"
}

unprovoked_eviction_is_found() {
	# shellcheck disable=SC2016	# for the shell in the node
	node_exec 3 sh -c 'kill -STOP $(cat /run/rig-qdiskd.pid)'
	storm_of "0 split 1,2,3 3000"
	is_found "n* evicted n3, which no fault had touched"
}

cluster_that_does_not_recover_is_detected() {
	# shellcheck disable=SC2317	# called by faults_clear
	rig_heal() { :; } # from here on, partitions are never repaired
	CAMPAIGN_BOUND=3
	storm_of "0 split 1,3/2 6000"
	is_found "not whole again 3 s after storm 1"
}

# The code that injects the faults also simulates the watchdog. It must reset a frozen node after
# heartbeat_timeout, or slightly later on a busy machine, and before the node would resume.
frozen_node_is_reset_in_time() {
	local began ended ms freeze=$((10 * CONF_tko * CONF_INTERVAL_MS))
	storm_of "0 freeze 2 $freeze" || { diag "found: $CAMPAIGN_WHY"; return 1; }
	began=$(awk '$3 == "freeze" { t = $1 } END { print t }' "$RIG_ST/events")
	ended=$(awk '$3 == "death" { t = $1 } END { print t }' "$RIG_ST/events")
	ms=$(ms_between "$began" "$ended")
	diag "reset after $ms ms, heartbeat_timeout $((CONF_tko * CONF_INTERVAL_MS)) ms"
	[ "$ms" -ge $((CONF_tko * CONF_INTERVAL_MS - 50)) ] && [ "$ms" -lt "$freeze" ]
}

check plan_is_determined_by_seed_and_campaign plan_is_determined_by_seed_and_campaign
campaign_begin "3 interval=100 token=1500 votes=2 respawn=1" || { echo "Bail out! $CAMPAIGN_WHY"; exit 99; }
for name in faults_that_the_cluster_survives_are_no_violation frozen_node_is_reset_in_time \
	voter_that_ignores_the_split_is_found crash_is_found unprovoked_eviction_is_found; do
	check $name $name
	campaign_whole || diag "the cluster is not whole again"
done
check cluster_that_does_not_recover_is_detected cluster_that_does_not_recover_is_detected
tap_done
