#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# thrashing.sh: the master has the service, and runs for only one second in five, as when it swaps.
# It must not hold back its healthy peer. fencing/healthy.inc describes the cluster.
# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "$0")/../fencing/healthy.inc"
cluster_enter "$@"
SHORT_RACES=1
LUN=faulty

# The result of that read predates the peer's bid.
freeze_during_read() {
	lun_path "$1" hang r
	await 15 lun_hangs "$1" r
	node_freeze "$1"
	lun_path "$1" ok
}

# A master that was frozen during a call to corosync gives up its role for that reason, before it
# considers the bid.
has_stepped_down() {
	log_contains "$1" "which began an election while this node was silent" ||
		log_contains "$1" "corosync is not responding"
}

is_dropped() { membership_first 2 "$since" 2 > /dev/null; }

# A node that rejoins just before it loses power can win the election of the DC without taking office.
# Pacemaker on the survivor then waits for minutes, whatever the quorum, so a dropped node stays frozen.
thaw_unless_dropped() {
	! is_dropped || await 60 has_died "$1"
	checked_thaw "$1"
}

# Corosync may tolerate such pauses for a long time, so they grow until it drops the node.
healthy_peer_takes_over_without_losing_quorum() {
	local pause
	lasting 4 freeze_during_read checked_thaw 1
	for pause in 4 4 4 4 4 5 5 6 7 8 15; do
		nap 1
		if has_died 1; then break; fi
		lasting $pause node_freeze thaw_unless_dropped 1
	done
	await 120 served_by 2
	diag "n1 was reset after $(ms_between "$since" "$(died_at 1 "$since")") ms"
	never_lost_quorum 2 "$since"
	power_requests_are n1
	has_stepped_down 1
}

scenario_reset() { :; }
cluster_replace add 2 1
# With "freeze", n2 would withhold its vote on purpose whenever a dropped n1 runs again.
property_set no-quorum-policy stop
scenario healthy_peer_takes_over_without_losing_quorum
tap_done
