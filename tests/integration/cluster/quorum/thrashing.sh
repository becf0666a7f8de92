#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# thrashing.sh: the master has the service, and runs for only one second in five, as when it swaps.
# It must not hold back its healthy peer. fencing/healthy.inc describes the cluster.
# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "$0")/../fencing/healthy.inc"
cluster_enter "$@"
SHORT_RACES=1
LUN=faulty

is_dropped() { membership_first 2 "$since" 2 > /dev/null; }

# A dropped node stays frozen. It would otherwise rejoin while its BMC is about to cut the power, and could
# fail before the first echo of that membership; see qdisk-protocol(7), "Undelivered votes".
thaw_unless_dropped() { is_dropped || checked_thaw "$1"; }

# A master that is frozen during its read does not find the bid in time; see qdisk-protocol(7), "Election".
freeze_during_write() {
	lun_path "$1" hang w
	await 15 lun_hangs "$1" w
	node_freeze "$1"
	lun_path "$1" ok
}

# A master that was frozen during a call to corosync gives up its role for that reason, before it
# considers the bid.
has_stepped_down() {
	log_contains "$1" "which began an election while this node was silent" ||
		log_contains "$1" "corosync is not responding"
}

# Corosync may tolerate such pauses for a long time, so they grow until it drops the node.
healthy_peer_takes_over_without_losing_quorum() {
	local pause
	lasting 4 freeze_during_write thaw_unless_dropped 1
	for pause in 4 4 4 4 4 5 5 6 7 8 15; do
		nap 1
		if has_died 1 || is_dropped; then break; fi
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
scenario healthy_peer_takes_over_without_losing_quorum
tap_done
