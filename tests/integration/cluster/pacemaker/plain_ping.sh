#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# plain_ping.sh: the cluster.conf that most users write has CMAN's default token, no timings, and a plain
# ping as its heuristic. The node reboots if only it loses the router. healthy.inc describes the clusters.
# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "$0")/../fencing/healthy.inc"
cluster_enter "$@"

classic_stanza() { echo "<quorumd label='rig'><heuristic program='ping -c2 $ROUTER'/></quorumd>"; }
guide_totem() { :; }

all_have_score() {
	local n
	for n in $(all_nodes); do status_is "$n" .score "$1" || return 1; done
}
pings_pass() { in_switch nft flush ruleset; }

heuristic_passes() {
	status_is 1 .timings.interval_ms 660
	all_have_score 1
	refute log_contains 1 "' DOWN"
}

# A node would step down after one settling time, and reboot after another.
common_loss_of_the_router_changes_nothing() {
	local server settling_s
	server=$(server_pid 1)
	settling_s=$(($(qdisk_status 1 .score_stable_ms) / 1000 + 1))
	pings_drop "ip daddr $ROUTER"
	await 60 all_have_score 0
	steadily $((3 * settling_s)) page_keeps_coming_from 1
	pings_pass
	await 60 all_have_score 1
	steadily $((2 * settling_s)) page_keeps_coming_from 1
	[ "$(server_pid 1)" = "$server" ]
	refute grep -q downgrading "$RIG_ST"/n?/qdiskd.out
	cluster_undisturbed "$since"
}

is_served_by_another_node() { is_served && ! served_by 1; }
node_that_loses_the_router_gives_up_the_service() {
	pings_drop "ip saddr $RIG_NET.1 ip daddr $ROUTER"
	await 180 is_served_by_another_node
	never_lost_quorum "$(others 1)" "$since"
	log_contains 1 "Heuristic: 'ping -c2 $ROUTER' DOWN - Exceeded timeout of 3 seconds"
}

scenario_reset() { pings_pass; }

trial() {
	cluster_replace classic "$1" 1
	scenario heuristic_passes
	scenario common_loss_of_the_router_changes_nothing
	scenario node_that_loses_the_router_gives_up_the_service
}

trial 2
! long_or_skip scenarios_with_three_nodes || trial 3
tap_done
