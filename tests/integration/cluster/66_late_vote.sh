#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# 66_late_vote.sh: corosync stalls just after qdiskd has sent it a vote, and its node is then cut
# off. If corosync resumed, it would process the vote and count it in the next membership, even if
# qdiskd had been restarted meanwhile. qdiskd must prevent that.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/cluster.sh"
cluster_enter "$@"

# stall_and_unplug NODE: suspend corosync and unplug the node, until the other node is quorate
# alone. By then device_timeout has expired, so the late vote would make a difference.
stall_and_unplug() {
	service_signal corosync "$1" STOP
	cable_down "$1"
	await $((RIG_MEMBERSHIP_S + RIG_MASTER_S)) nodes_quorate "$((3 - $1))"
}

whole_again() {
	cable_up "$1"
	cluster_join 1 2 && await $((RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S)) two_agree
}

# qdiskd must kill corosync while it is still stalled. The node itself stays up.
stalled_corosync_is_killed_when_vote_is_in_flight() {
	local master
	master=$(master_of 1)
	stall_and_unplug "$master"
	await 15 log_contains "$master" "killing corosync: it is not responding, and could still count the quorum disk vote"
	await 5 service_ended corosync "$master"
	qdiskd_running "$master"
	[ -z "$(membership_first "$master" "$since" "$master")" ]
	never_lost_quorum "$((3 - master))" "$(rig_now)"
	whole_again "$master"
}

cluster_start 2 token=3000 votes=1 votes_unset=1
corosync_start 1 2
qdiskd_start 1 2
await $((RIG_MEMBERSHIP_S + RIG_MASTER_S)) two_agree || { echo "Bail out! no cluster"; exit 99; }
scenario stalled_corosync_is_killed_when_vote_is_in_flight
tap_done
