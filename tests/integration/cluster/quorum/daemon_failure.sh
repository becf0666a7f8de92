#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# daemon_failure.sh: suspend, kill or restart qdiskd while its node keeps running. A short
# interruption must be tolerated, and a long one must get the node evicted.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

# daemon_frozen NODE: suspend qdiskd until the node has been evicted. The power controller is
# broken, so fencing fails. When qdiskd resumes, it must read its eviction notice and reboot the
# node.
daemon_frozen() {
	local since victim=$1 rest
	since=$(rig_now)
	rest=$(others "$victim")
	: > "$RIG_ST/power-broken"
	node_respawn "$victim" "$(conf_seconds $((CONF_TOKEN_MS + CONF_CONSENSUS_MS + 1000)))"
	autostart "$victim"
	qdiskd_freeze "$victim"
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) block_state "$victim" Evicted "${rest%% *}"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$rest"
	node_on "$victim"
	qdiskd_thaw "$victim"
	await 15 node_died "$victim" "$since" reboot
	never_lost_quorum "$rest" "$since"
	await $((3 * (RIG_MEMBERSHIP_S + 10))) node_on "$victim"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2 3
	rm "$RIG_ST/power-broken"
	steadily 2 agree 1 2 3 # the new incarnation must not be fenced for the old one
	no_node_fenced "$since"
}

follower_frozen_is_evicted_and_reboots_itself() { daemon_frozen "$(a_follower 2)"; }
master_frozen_is_evicted_and_reboots_itself() { daemon_frozen "$(a_master)"; }

daemon_frozen_for_three_intervals_is_not_evicted() {
	local since victim
	cluster_restore
	since=$(rig_now)
	victim=$(a_follower 1)
	qdiskd_freeze "$victim"
	nap "$(conf_seconds $((3 * CONF_INTERVAL_MS)))"
	qdiskd_thaw "$victim"
	await 15 agree 1 2 3
	unharmed 1 2 3 "$since"
	[ -z "$(node_deaths "$victim" "$since")" ]
}

daemon_killed_its_node_is_fenced_once_and_comes_back() {
	local since victim rest
	cluster_restore
	victim=$(a_follower 2)
	rest=$(others "$victim")
	since=$(rig_now)
	node_respawn "$victim" "$(conf_seconds $((CONF_TOKEN_MS + CONF_CONSENSUS_MS + 1000)))"
	autostart "$victim"
	qdiskd_kill "$victim"
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) node_died "$victim" "$since" power
	never_lost_quorum "$rest" "$since"
	await $((3 * (RIG_MEMBERSHIP_S + 10))) node_on "$victim"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2 3
	fenced_once "$victim" "$since"
	never_lost_quorum "$rest" "$since"
}

killed_daemon_rejoins_unfenced_if_restarted_immediately() {
	local since victim
	cluster_restore
	victim=$(a_follower 1)
	since=$(rig_now)
	qdiskd_kill "$victim"
	qdiskd_start "$victim"
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2 3
	unharmed 1 2 3 "$since"
	[ -z "$(node_deaths "$victim" "$since")" ]
}

cluster_start 3 default_times=1
scenario cluster_starts
scenario_long follower_frozen_is_evicted_and_reboots_itself
scenario master_frozen_is_evicted_and_reboots_itself
scenario daemon_frozen_for_three_intervals_is_not_evicted
scenario daemon_killed_its_node_is_fenced_once_and_comes_back
scenario killed_daemon_rejoins_unfenced_if_restarted_immediately
tap_done
