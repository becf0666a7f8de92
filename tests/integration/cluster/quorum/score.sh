#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# score.sh: make a heuristic fail, so that a node's score falls below min_score. The node must
# step down, but keep the vote beside its fit peers. It must reboot only if "reboot" is enabled.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

# The heuristic fails while /run/unfit exists on the node.
unfit() { node_exec "$1" touch /run/unfit; }
fit() { node_exec "$1" rm -f /run/unfit; }

cluster_starts() {
	corosync_start 1 2 3
	qdiskd_start 1 2 3
	cluster_restore
	status_is 2 '"\(.score)/\(.score_max)"' 1/1
}

follower_steps_down_and_keeps_the_vote_while_score_is_insufficient() {
	local victim withdrawn
	victim=$(a_follower 2) withdrawn=$(votes_withdrawn)
	unfit "$victim"
	await 30 status_is "$victim" .state none
	status_is "$victim" '"\(.score)/\(.score_max)"' 0/1
	log_contains "$victim" "' DOWN (1/1) - Exit status 1"
	log_contains "$victim" "Score insufficient for master operation (0/1; required=1); downgrading"
	steadily 2 total_votes_are "$victim" 5
	[ "$(votes_withdrawn)" = "$withdrawn" ]
	fit "$victim"
	await $((3 * (5 + RIG_MASTER_S))) refute status_is "$victim" .state none
	await $((3 * (5 + RIG_MASTER_S))) agree 1 2 3
	unharmed 1 2 3 "$since"
	node_on "$victim"
}

master_with_insufficient_score_is_replaced() {
	local old
	old=$(a_master)
	unfit "$old"
	await $((3 * (5 + RIG_MASTER_S))) upgrade_casts "$old"
	status_is "$old" .state none
	fit "$old"
	await $((3 * (5 + RIG_MASTER_S))) refute status_is "$old" .state none
	await $((3 * (5 + RIG_MASTER_S))) agree 1 2 3
	[ "$(master_of 1)" != "$old" ]
	unharmed 1 2 3 "$since"
}
upgrade_casts() {
	local n m
	n=$(others "$1" | cut -d ' ' -f 1)
	m=$(master_of "$n")
	[ "$m" != "$1" ] && [ "$m" != 0 ] && casts "$n" "$m"
}

# reboot_by_reload 0|1: set the attribute "reboot", and make the running daemons reload it.
reboot_by_reload() {
	local n loaded=()
	for n in 1 2 3; do loaded[n]=$(log_count "$n" "configuration reloaded"); done
	conf_set quorumd="reboot=\"$1\""
	conf_write
	for n in 1 2 3; do service_signal qdiskd "$n" HUP; done
	for n in 1 2 3; do await 15 log_grown "$n" "configuration reloaded" "${loaded[n]}"; done
	await 15 agree 1 2 3
}
legacy_33_low_score_reboots_node_after_reload_enables_reboot() {
	local since victim
	reboot_by_reload 1
	victim=$(a_follower 2)
	since=$(rig_now)
	unfit "$victim"
	await 30 node_died "$victim" "$since" reboot
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$(others "$victim")"
	never_lost_quorum "$(others "$victim")" "$since"
	cluster_restore
}

legacy_33_low_score_spares_node_after_reload_disables_reboot() {
	local since victim
	reboot_by_reload 0
	victim=$(a_follower 2)
	since=$(rig_now)
	unfit "$victim"
	await 30 status_is "$victim" .state none
	steadily 2 node_on "$victim"
	[ -z "$(node_deaths "$victim" "$since")" ]
	fit "$victim"
	await $((3 * (5 + RIG_MASTER_S))) refute status_is "$victim" .state none
	await $((3 * (5 + RIG_MASTER_S))) agree 1 2 3
}

cluster_start 3 'quorumd=reboot="0"' \
	'heuristics=<heuristic program="test ! -e /run/unfit" score="1" interval="1" tko="1"/>'
scenario cluster_starts
scenario follower_steps_down_and_keeps_the_vote_while_score_is_insufficient
scenario master_with_insufficient_score_is_replaced
scenario legacy_33_low_score_reboots_node_after_reload_enables_reboot
scenario_long legacy_33_low_score_spares_node_after_reload_disables_reboot
tap_done
