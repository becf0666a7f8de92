#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Test libcman during a membership change. In the sync phase, corosync waits for the quorum device
# and serves only votequorum. CMAN's quorum device programs query the node list before they vote, so
# they would deadlock with corosync unless libcman answers by itself.

# shellcheck source=tests/integration/cluster/cman/libcman.inc
. "$(dirname "$0")/libcman.inc"
libcman_enter "$@"

# membership_changed SINCE MEMBERS: succeed if corosync on node 1 has formed this membership.
# sync_phase_done MEMBERS: succeed if it has also reported quorum for that membership.
membership_changed() { membership_first 1 "$1" "$2" > /dev/null; }
sync_phase_done() { node_view 1 | grep -qx "1 $1"; }
# whole [VOTES]: make sure that corosync is running on node 2, and wait for this total of votes.
whole() {
	service_pid corosync 2 > /dev/null || corosync_start 2
	await 60 total_votes_are 1 "${1:-2}"
}

queries_are_answered_during_sync_phase() {
	local since call
	whole
	client device 1
	client a 1
	works device "0 admin"
	works device "0 register old 2"
	works device "0 poll 1"
	works a "0 init"
	works a "0 notify x"
	works a "0 bind 11 x"
	await 30 total_votes_are 1 4
	for call in nodes extra; do works a "0 $call"; done
	expect a "0 is_quorate" "1 -"
	since=$(rig_now)
	corosync_stop 2
	await 60 membership_changed "$since" 1
	gives a "0 nodes" "1:n1:1 2:n2:0 0:old:1"
	expect a "0 count" "3 -"
	expect a "0 is_quorate" "1 -"
	expect a "0 is_active" "1 -"
	expect a "0 is_listening 1 11" "1 -"
	refused a "0 is_listening 1 12" EBUSY
	refused a "0 is_listening 2 11" ENOTCONN
	works a "0 cluster"
	works a "0 version"
	works a "0 extra"
	works a "0 device"
	works a "0 fenceinfo 2 x"
	works a "0 disallowed 1"
	say a "0 dispatch 1"
	gives device "0 nodes" "1:n1:1 2:n2:0 0:old:1"
	refute sync_phase_done 1	# corosync still waits
	works device "0 poll 1"
	await 60 sync_phase_done 1
	gives a "0 nodes" "1:n1:1 2:n2:0 0:old:1"
	works device "0 poll 0"
	works device "0 unregister"
}
# The device queries the node list without pausing, so a membership change occurs during a query.
device_that_queries_nodes_does_not_block_membership_change() {
	local in i device
	mkfifo "$RIG_ST/old.in"
	exec {in}<> "$RIG_ST/old.in"
	node_exec 1 env LD_LIBRARY_PATH="$RIG_BUILD" "$RIG_BUILD/old_device" old 2 0 \
		< "$RIG_ST/old.in" > "$RIG_ST/old.output" 2>&1 &
	device=$!
	for i in 1 2 3 4 5; do
		whole 4
		corosync_stop 2
		await 60 sync_phase_done 1
	done
	echo -n . >&"$in"
	wait $device
	grep -qx "no device" "$RIG_ST/old.output"
}

rig_start 2 transport=udpu token=1000 v=120000 y=120000 fence=none
# shellcheck disable=SC2086	# CC may begin with ccache
${CC:-cc} -I"$RIG_DIR/../../../include" -o "$RIG_BUILD/old_device" "$RIG_DIR/../../integration/cluster/cman/old_device.c" "$RIG_BUILD/libcman.so.3"
corosync_start 1
for name in queries_are_answered_during_sync_phase \
	device_that_queries_nodes_does_not_block_membership_change; do
	scenario $name
done
libcman_done
