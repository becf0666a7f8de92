#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# hung_requester.sh: fence_qdisk is asked to fence a peer while the local qdiskd hangs. It may do so only
# if that peer is not about to fence this node. All daemons hang here, so that none of them fences.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

request() {
	local n
	for n in $(all_nodes); do qdiskd_freeze "$n"; done
	node_exec 1 timeout 120 "$RIG_BUILD/fence_qdisk" -n n2 -t 5 2> "$RIG_ST/requester"
}

hung_requester_fences_with_default_timings() {
	request
	fenced_once 2 0
}

hung_requester_does_not_fence_with_explicit_timings() {
	refute request
	grep -q 'qdiskd does not respond' "$RIG_ST/requester"
	no_node_fenced 0
}

for nodes in 2 3; do
	rig_stop
	cluster_start $nodes votes=$((nodes - 1)) default_times=1
	scenario cluster_starts
	scenario hung_requester_fences_with_default_timings
	rig_stop
	cluster_start $nodes votes=$((nodes - 1))
	scenario cluster_starts
	scenario hung_requester_does_not_fence_with_explicit_timings
done
tap_done
