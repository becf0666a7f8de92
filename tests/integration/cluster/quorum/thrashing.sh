#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# thrashing.sh: the master has the service, and runs for only one second in five, as when it swaps.
# It must not hold back its healthy peer. fencing/healthy.inc describes the cluster.
# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "$0")/../fencing/healthy.inc"
cluster_enter "$@"

# Corosync may tolerate such pauses for a long time, so they grow until it drops the node.
healthy_peer_takes_over_without_losing_quorum() {
	local pause
	for pause in 4 4 4 4 4 4 5 5 6 7 8 15; do
		! has_died 1 || break
		lasting $pause node_freeze checked_thaw 1
		nap 1
	done
	await 120 served_by 2
	diag "n1 was reset after $(ms_between "$since" "$(died_at 1 "$since")") ms"
	never_lost_quorum 2 "$since"
	power_requests_are n1
	log_contains 1 "which began an election while this node was silent"
}

scenario_reset() { :; }
cluster_replace add 2 1
scenario healthy_peer_takes_over_without_losing_quorum
tap_done
