#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# slow_sync.sh: check that qdiskd's messages during a slow sync phase do not make corosync hang in
# the next one; see end_token_hold() in qdiskd/io/corosync/votequorum.c. Only the UDP transports have
# packets small enough for that. The long timeouts keep the slow node in the cluster.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"
command -v strace > /dev/null || skip_all "strace is not installed"

# corosync_slow_down NODE: for four seconds, delay each packet that the node's corosync sends by four
# intervals.
corosync_slow_down() {
	node_exec "$1" timeout -s INT 4 strace -qq -o /dev/null -e trace=sendmsg \
		-e inject=sendmsg:delay_enter=400000 -p "$(service_pid corosync "$1")"
}
corosync_is_traced() { ! node_exec "$1" grep -qx 'TracerPid:.0' "/proc/$(service_pid corosync "$1")/status"; }

# The frozen daemon of n2 keeps the sync phase open until its corosync has been slowed down. n1 then
# renews its vote several times between two visits of the token, right up to the end of that phase.
node_joins_after_a_slow_sync_phase() {
	local tracer
	qdiskd_stop 3
	qdiskd_freeze 2
	corosync_stop 3
	await 9 membership_first 1 "$since" 1,2 > /dev/null
	corosync_slow_down 2 &
	tracer=$!
	await 9 corosync_is_traced 2
	qdiskd_thaw 2
	wait "$tracer" || [ $? = 124 ]
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate 1,2
	corosync_start 3
	await 15 nodes_quorate 1,2,3
}

cluster_start 3 transport=udpu token=8000 interval=100 tko=60 y=5000
scenario cluster_starts
scenario node_joins_after_a_slow_sync_phase
tap_done
