#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# consensus.sh: with fast_failover, qdiskd shortens corosync's consensus timeout while the only peer
# is silent, and always leaves the configured value behind. See qdisk-protocol(7),
# "The consensus timeout".
#
# The scenarios pause node 2, and act while node 1 has shortened the timeout. That lasts for half of
# the token timeout, so the token timeout is long enough for a busy machine. The transport is
# udpu, because knet's link needs seconds to come up after each pause. everyday.sh pauses a node
# with knet and the default timings.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
cluster_enter "$@"

DEFAULT_MS=10800 SHORT_MS=1201
SHORTENING="shortening corosync's consensus timeout"

consensus_is() { [ "$(node_exec 1 corosync-cmapctl -g runtime.config.totem.consensus)" = "runtime.config.totem.consensus (u32) = $1" ]; }
has_key() { node_exec 1 corosync-cmapctl -g "$1" > /dev/null 2>&1; }
record_is_gone() { ! has_key qdiskd.consensus.short && ! has_key qdiskd.consensus.configured; }

peer_pauses() {
	cluster_restore
	since=$(rig_now)
	node_freeze 2
	await $((3 * RIG_MEMBERSHIP_S)) consensus_is $SHORT_MS
}

ring_of_node_1_alone() { membership_first 1 "$since" 1 > /dev/null; }

# peer_returns_to VALUE: resume node 2, and expect this consensus timeout and no harm.
peer_returns_to() {
	node_thaw 2
	await $((3 * RIG_MEMBERSHIP_S)) record_is_gone
	consensus_is "$1"
	await $((3 * RIG_MASTER_S)) agree 1 2
	refute ring_of_node_1_alone
	unharmed 1 2 "$since"
}

peer_that_returns_in_time_gets_the_default_back() {
	peer_pauses
	await 15 log_contains 1 "$SHORTENING from $DEFAULT_MS ms to $SHORT_MS ms"

	# The safety waits are still computed from the configured value.
	node_exec 1 "$RIG_BUILD/qdiskd" -t -c /etc/cluster/cluster.conf 2> /dev/null | grep "consensus $DEFAULT_MS ms" > /dev/null
	peer_returns_to $DEFAULT_MS
	refute has_key totem.consensus
	log_contains 1 "restoring corosync's consensus timeout of $DEFAULT_MS ms"
}

value_that_is_set_meanwhile_is_kept() {
	peer_pauses
	node_exec 1 corosync-cmapctl -s totem.consensus u32 12000
	peer_returns_to 12000
}

value_that_was_set_before_is_restored() {
	peer_pauses
	peer_returns_to 12000
}

# Corosync executes the reload when its traffic flows again, just as qdiskd wants to restore 12000.
reload_meanwhile_takes_precedence() {
	local reloader
	peer_pauses
	node_exec 1 corosync-cfgtool -R > /dev/null &
	reloader=$!
	node_thaw 2
	wait $reloader
	peer_returns_to $DEFAULT_MS
}

next_daemon_restores_what_a_killed_one_left() {
	peer_pauses
	qdiskd_kill 1
	node_thaw 2
	consensus_is $SHORT_MS
	qdiskd_start 1
	await $((3 * RIG_MASTER_S)) record_is_gone
	consensus_is $DEFAULT_MS
}

network_outage_alone_keeps_the_default() {
	local before probes
	cluster_restore
	before=$(log_count 1 "$SHORTENING")
	probes=$(log_count 1 "may be partitioned")
	rig_split 1 2
	await $((3 * RIG_MEMBERSHIP_S)) log_grown 1 "may be partitioned" "$probes"
	steadily 4 consensus_is $DEFAULT_MS
	rig_heal
	refute log_grown 1 "$SHORTENING" "$before"
}

timeout_is_left_alone_by_default() {
	local before
	cluster_restore
	conf_set quorumd=''
	conf_write
	node_exec 1 "$RIG_BUILD/qdisk-tool" reload > /dev/null
	before=$(log_count 1 "$SHORTENING")
	node_freeze 2
	steadily 6 consensus_is $DEFAULT_MS
	node_thaw 2
	refute log_grown 1 "$SHORTENING" "$before"
	conf_set quorumd='fast_failover="1"'
	conf_write
	node_exec 1 "$RIG_BUILD/qdisk-tool" reload > /dev/null
}

# The fence device is broken, so the survivor cannot rely on it to replace the master.
survivor_replaces_a_dead_master_before_its_heartbeat_timeout() {
	local master survivor before
	cluster_restore
	master=$(a_master)
	survivor=$(others "$master")
	before=$(log_count "$survivor" "has timed out on the quorum disk")
	since=$(rig_now)
	: > "$RIG_ST/power-broken"
	node_power_cut "$master"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$survivor"
	refute log_grown "$survivor" "has timed out on the quorum disk" "$before"
	never_lost_quorum "$survivor" "$since"
}

cluster_start 2 token=9000 default_times=1 votes=1 transport=udpu quorumd='fast_failover="1"'
scenario cluster_starts
scenario peer_that_returns_in_time_gets_the_default_back
scenario value_that_is_set_meanwhile_is_kept
scenario value_that_was_set_before_is_restored
scenario reload_meanwhile_takes_precedence
scenario next_daemon_restores_what_a_killed_one_left
scenario network_outage_alone_keeps_the_default
scenario timeout_is_left_alone_by_default
scenario survivor_replaces_a_dead_master_before_its_heartbeat_timeout
tap_done
