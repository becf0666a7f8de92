#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# late_vote.sh: corosync stalls just after qdiskd has sent it a vote, and its node is then cut
# off. If corosync resumed, it would process the vote and count it in the next membership, even if
# qdiskd had been restarted meanwhile. qdiskd must prevent that, but must not kill a corosync that
# has no vote in flight.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

# stall_and_unplug NODE: suspend corosync and unplug the node, until the other node is quorate
# alone. By then device_timeout has expired, so the late vote would make a difference.
stall_and_unplug() {
	service_signal corosync "$1" STOP
	cable_down "$1"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) nodes_quorate "$((3 - $1))"
}

all_agree() { two_agree; }

whole_again() {
	cable_up "$1"
	cluster_join 1 2 && await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) two_agree
}

# qdiskd must kill corosync while it is still stalled. The node itself stays up.
stalled_corosync_is_killed_when_vote_is_in_flight() {
	local master
	master=$(master_of 1)
	stall_and_unplug "$master"
	await 45 log_contains "$master" "killing corosync: it is not responding, and could still count the quorum disk vote"
	await 15 service_ended corosync "$master"
	qdiskd_running "$master"
	[ -z "$(membership_first "$master" "$since" "$master")" ]
	never_lost_quorum "$((3 - master))" "$(rig_now)"
	whole_again "$master"
}

cast_may_be_in_flight() { [ "$(node_exec "$1" od -An -td8 /run/qdiskd/votes-settled | xargs)" != 1 ]; }

# Kill the daemon between two polls. After a death during a poll, the next daemon rightly assumes
# that a cast is in flight.
killed_between_polls() {
	service_signal qdiskd "$1" STOP
	if cast_may_be_in_flight "$1"; then
		service_signal qdiskd "$1" CONT
		return 1
	fi
	qdiskd_kill "$1"
}

# The new daemon gets no echo back before the membership changes, and has no grant by then.
survivor_keeps_corosync_if_daemon_restarts_before_new_membership() {
	local survivor
	survivor=$(a_follower 1)
	await 30 refute cast_may_be_in_flight "$survivor"
	node_power_cut "$((3 - survivor))"
	await 30 killed_between_polls "$survivor"
	qdiskd_start "$survivor"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + 2 * RIG_VOTE_EXPIRY_S))) agree "$survivor"
}

cluster_start 2 token=3000 votes=1 votes_unset=1
corosync_start 1 2
qdiskd_start 1 2
set_up await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) two_agree
scenario stalled_corosync_is_killed_when_vote_is_in_flight
rig_stop

# With shorter timings, the new daemon would have its grant before the membership changes.
cluster_start 2 token=3000 votes=1 votes_unset=1 default_times=1
scenario cluster_starts
scenario survivor_keeps_corosync_if_daemon_restarts_before_new_membership
tap_done
