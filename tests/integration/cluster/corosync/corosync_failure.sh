#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# corosync_failure.sh: check that qdiskd survives the death of corosync, a flood of events and corrupt
# slots, without disturbing the other nodes, and that it kills a corosync that reports a stale view.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
cluster_enter "$@"

# Print the CPU ticks that all threads of n3's qdiskd have used.
# shellcheck disable=SC2016	# for the shell in the node
cpu_ticks() { node_exec 3 sh -c 'cat /proc/$(cat /run/rig-qdiskd.pid)/stat' | sed 's/.*) //' | awk '{ print $12 + $13 }'; }

legacy_26_daemon_keeps_running_in_state_none_after_corosync_dies() {
	[ "$(a_master)" != 3 ]
	corosync_kill 3
	await 15 status_is 3 '"\(.state) \(.corosync.connected)"' "none false"
	await 15 block_state 3 None
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2
	qdiskd_running 3
	unharmed 1 2 "$since"
}

legacy_02_corosync_death_does_not_spin() {
	local before after hz
	hz=$(getconf CLK_TCK)
	before=$(cpu_ticks)
	steadily 3 qdiskd_running 3
	after=$(cpu_ticks)
	diag "CPU $(((after - before) * 100 / (3 * hz))) % of a core in 3 s"
	[ $(((after - before) * 100)) -lt $((2 * 3 * hz)) ]
}

same_daemon_votes_again_after_corosync_restarts() {
	local pid
	pid=$(service_pid qdiskd 3)
	corosync_start 3
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2 3
	[ "$(service_pid qdiskd 3)" = "$pid" ]
	unharmed 1 2 "$since"
}

master_is_replaced_when_its_corosync_is_killed() {
	local old rest
	old=$(a_master)
	rest=$(others "$old")
	corosync_kill "$old"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree "$rest"
	never_lost_quorum "$rest" "$since"
	corosync_start "$old"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2 3
	no_node_fenced "$since"
}

# qdiskd cannot withdraw its vote from a stalled corosync, which would keep counting the vote after
# qdiskd has exited. qdiskd must therefore kill corosync when it stops.
stopping_daemon_kills_stalled_corosync() {
	local victim rest
	victim=$(a_follower 2)
	rest=$(others "$victim")
	service_signal corosync "$victim" STOP
	nap "$(conf_seconds $((3 * CONF_INTERVAL_MS)))"
	qdiskd_stop "$victim"
	log_contains "$victim" "killing corosync: qdiskd is exiting, but corosync is not responding"
	await 6 service_ended corosync "$victim"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$rest"
	unharmed "$rest" "$since"
}

# Send 1000 signals to each daemon while changing the expected votes up to 100 times at full speed.
legacy_01_event_storm_evicts_no_node() {
	local since n votes changes=0
	cluster_restore
	since=$(rig_now)
	# shellcheck disable=SC2016	# for the shell in the node
	for n in 1 2 3; do
		node_exec "$n" bash -c 'for ((i = 0; i < 1000; i++)); do kill -USR1 $(< /run/rig-qdiskd.pid); done' &
	done
	while [ "$changes" -lt 100 ] && [ "$(ms_between "$since" "$(rig_now)")" -lt 20000 ]; do
		for votes in 6 5; do
			node_exec 1 timeout 60 corosync-quorumtool -e "$votes" > /dev/null
			changes=$((changes + 1))
		done
	done
	wait
	diag "storm of $changes changes lasted $(ms_between "$since" "$(rig_now)") ms"
	steadily 2 agree 1 2 3
	unharmed 1 2 3 "$since"
}

# Write random bytes to an unused slot, and then to the slot of a running node.
legacy_03_corrupt_slot_concerns_its_own_node_only() {
	local since
	cluster_restore
	since=$(rig_now)
	node_exec 1 dd if=/dev/urandom of=/dev/qlun bs=4096 seek=9 count=1 oflag=direct status=none
	steadily 2 agree 1 2 3
	node_exec 1 dd if=/dev/urandom of=/dev/qlun bs=4096 seek=2 count=1 oflag=direct status=none
	steadily 2 agree 1 2 3
	unharmed 1 2 3 "$since"
}

# The master n1 cannot pass the token to n2. With udpu, its corosync then forms no membership.
majority_replaces_a_master_whose_corosync_forms_no_membership() {
	local since
	[ "$(a_master)" = 1 ]
	since=$(rig_now)
	path_cut 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 2 3
	log_contains 1 "the local corosync has formed none"
	path_restore 1 2
	cluster_restore
	unharmed 2 3 "$since"
}

# After the same fault, n1 would report all three nodes as quorate for as long as the fault lasts.
# Restarting its daemon first makes another node the master.
corosync_with_a_stale_view_is_killed() {
	qdiskd_stop 1
	cluster_restore
	[ "$(a_master)" != 1 ]
	path_cut 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) nodes_quorate 2,3
	node_quorate 1 1,2,3
	await $((3 * RIG_VOTE_EXPIRY_S)) service_ended corosync 1
	log_contains 1 "killing corosync: it still reports quorum"
	path_restore 1 2
	cluster_restore
	unharmed 2 3 "$since"
	no_node_died "$since"
}

cluster_start 3
scenario cluster_starts
scenario legacy_26_daemon_keeps_running_in_state_none_after_corosync_dies
scenario legacy_02_corosync_death_does_not_spin
scenario same_daemon_votes_again_after_corosync_restarts
scenario master_is_replaced_when_its_corosync_is_killed
scenario stopping_daemon_kills_stalled_corosync
scenario legacy_01_event_storm_evicts_no_node
scenario legacy_03_corrupt_slot_concerns_its_own_node_only
rig_stop

cluster_start 3 transport=udpu
set_up cluster_restore
scenario majority_replaces_a_master_whose_corosync_forms_no_membership
scenario corosync_with_a_stale_view_is_killed
tap_done
