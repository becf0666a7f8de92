#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# two_nodes.sh: test two nodes without heuristics and without configured votes. In this case
# qdiskd enables master_wins, so that the master wins a network partition. The script also
# checks what the daemons report in each state of this cluster.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/integration/cluster/quorum/reports.inc
. "$(dirname "$0")/reports.inc"
cluster_enter "$@"

all_agree() { two_agree; }

two_nodes_without_votes_and_heuristics_run_master_wins() {
	hook_install 1
	hook_install 2
	corosync_start 1 2
	qdiskd_start 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) two_agree
	[ "$(quorumtool_value 1 "Expected votes")" = 3 ]
	log_contains 1 "Enabling master-wins mode for simple two-node cluster"
}

tool() { node_exec "$1" timeout 30 "$RIG_BUILD/qdisk-tool" "${@:2}"; }

# row NODE STATE VOTING SCORE: print the status entry of a running node.
row() {
	echo "\"n$1\": { \"id\": $1, \"state\": \"$2\", \"up\": true, \"disk\": \"ok\", \"missed\": false, \"votes\": 1,
		\"score\": $4, \"score_max\": $4, \"since_ms\": true, \"voting\": $3, \"evicted\": false }"
}

status_describes_the_healthy_cluster() {
	local m f n
	m=$(master_of 1) f=$(others "$m")
	for n in 1 2; do
		status_has "$n" '{ "cluster": "rig", "node_id": '"$n"', "node_name": "n'"$n"'",
			"device": "'"$RIG_LOOP"'", "label": "rig", "score": 1, "score_max": 1, "score_required": 1,
			"master": '"$m"', "visible": [1, 2], "initializing": [], "quorate_set": [1, 2],
			"timings": { "interval_ms": 100, "tko": 8, "tko_up": 2, "upgrade_wait": 2, "master_wait": 3 },
			"safe": true, "problems": [], "heuristics": [], "fencing": [], "fence_devices": [],
			"latency": { "failing": null, "measured": true },
			"counts": { "fenced": 0, "fencing_failed": 0, "fencing_impossible": 0, "io_errors": 0 },
			"daemon": { "program": "'"$RIG_BUILD"'/qdiskd", "inode": true,
				"file": "/etc/cluster/cluster.conf", "read_s": true },
			"config_rejected": null, "next_start": null, "restart": null, "restart_risk": null,
			"maintenance_s": 0, "fencing_suspended": null, "last_fence": null, "cycles": true, "uptime_ms": true }'
	done
	status_has "$m" '{ "state": "master", "voting_mark": { "voting": true, "view": [1, 2] },
		"vote": { "state": "cast", "votes": 1, "reason": "in-quorate-set", "expired": false, "master_wins": true,
			"reason_text": "this node is in the master\u0027s quorate set" },
		"corosync": { "connected": true, "members": [1, 2], "quorate": true, "expected_votes": 3, "total_votes": 3, "quorum": 2 },
		"nodes": { '"$(row "$m" master true 1), $(row "$f" running false 0)"' } }'
	status_has "$f" '{ "state": "running", "voting_mark": { "voting": false, "view": [] },
		"vote": { "state": "withdrawn", "votes": 1, "reason": "master-wins", "expired": false, "master_wins": true,
			"reason_text": "only the master votes (master_wins)" },
		"corosync": { "connected": true, "members": [1, 2], "quorate": true, "expected_votes": 3, "total_votes": 2, "quorum": 2 },
		"nodes": { '"$(row "$m" master true 0), $(row "$f" running false 1)"' } }'
}

startup_is_reported_to_the_log_and_the_hooks() {
	local m f
	m=$(master_of 1) f=$(others "$m")
	in_order log_of "$m" <<- END
		Quorum Daemon Initializing
		Quorum Partition: $RIG_LOOP Label: rig
		has started
		Assuming master role
		vote cast: this node is in the master's quorate set
	END
	in_order hooked "$f" <<- END
		started n$f $f rig 0 1: qdiskd
		master n$m $m rig 0 1: Node $m is the master (n$m)
	END
	# These messages would be false alarms.
	refute grep -E 'corosync: |cannot (write|read|notify)|event hooks|keep returning errors' "$RIG_ST"/n?/qdiskd.out
}

# policies NODE: print the scheduling policy of each thread of the daemon: 0 for SCHED_OTHER, 1 for
# SCHED_FIFO and 2 for SCHED_RR.
policies() { node_exec "$1" sh -c "cat /proc/$(service_pid qdiskd "$1")/task/*/stat" | cut -d ' ' -f 41 | sort | xargs; }

daemon_is_protected_and_has_few_privileges() {
	local pid
	pid=$(service_pid qdiskd 1)
	node_exec 1 sh -c "cat /proc/$pid/task/*/status" > "$RIG_ST/threads"
	[ "$(awk '$1 == "CapPrm:" { print $2 }' "$RIG_ST/threads" | sort -u)" = 0000000000c06022 ]
	log_contains 1 "cannot lock memory" || grep -qE '^VmLck:\s+[1-9]' "$RIG_ST/threads"
	log_contains 1 "cannot set oom_score_adj" || [ "$(node_exec 1 cat "/proc/$pid/oom_score_adj")" = -1000 ]
	# Only the two threads that serve the sockets have no real-time priority.
	if node_exec 1 chrt -r 99 true 2> /dev/null; then
		[[ $(policies 1) == "0 0 1 "*" 2 2"* ]]
		refute log_contains 1 "cannot set real-time priority"
	fi
}

# A thread that fails to clear an event would spin at real-time priority.
idle_daemon_uses_little_processor_time() {
	local used_ms
	used_ms=$(node_exec 1 cat "/proc/$(service_pid qdiskd 1)/stat" | awk '{ print 10 * ($14 + $15) }')
	[ $((4 * used_ms)) -lt "$(qdisk_status 1 .uptime_ms)" ]
}

second_daemon_leaves_the_first_alone() {
	local pid
	pid=$(service_pid qdiskd 1)
	node_exec 1 timeout 30 "$RIG_BUILD/qdiskd" -f -c /etc/cluster/cluster.conf > "$RIG_ST/output" 2>&1
	grep -qx "QDisk services already running" "$RIG_ST/output"
	[ "$(node_exec 1 cat /run/qdiskd/daemon.lock)" = "$pid" ]
	[ "$(node_exec 1 cat /run/qdiskd.pid)" = "$pid" ]
}

maintenance_window_and_its_reason_reach_the_peer() {
	tool 2 maintenance 10m "array firmware" > /dev/null
	await 15 status_is 1 '"\(.maintenance_s > 300 and .maintenance_s <= 600) \(.maintenance_reason)"' "true array firmware"
	log_contains 2 "maintenance: array firmware"
	tool 1 maintenance end > /dev/null
	await 15 status_is 2 '"\(.maintenance_s) \(.maintenance_reason)"' "0 null"
}

# The status_file is written by a child process, which the reload must start.
reload_takes_effect_and_the_peer_reports_the_difference() {
	sed -i 's|<quorumd |&allow_kill="0" status_file="/run/qdisk.status" |' "$RIG_ST/n2/cluster.conf"
	service_signal qdiskd 2 HUP
	await 15 status_is 1 'any(.problems[]; .text | contains("allow_kill 1 here, 0 on node n2"))' true
	await 15 node_exec 2 grep -qsx "Node ID: 2" /run/qdisk.status
	conf_cluster | file_replace "$RIG_ST/n2/cluster.conf"
	tool 2 reload > /dev/null
	status_has 1 '{ "problems": [] }'
}

# A loop device turns each durable write into a flush, and counts flushes in field 16 of its stat
# file.
flushes() { awk '{ print $16 }' "/sys/block/${RIG_LOOP##*/}/stat"; }

# stop_is_complete NODE: the stopped daemon must have left nothing behind, and its peer must know.
stop_is_complete() {
	in_order log_of "$1" <<- END
		Unregistering quorum device.
		Halting qdisk operations, exit code 0
	END
	node_exec "$1" sh -c '! test -e /run/qdiskd.pid -o -e /run/qdiskd/status.sock -o -e /run/qdiskd/control.sock'
	await 15 refute has_device "$1"
	await 15 status_is "$(others "$1")" ".nodes[$1 - 1] | [.state, .up, .evicted] | join(\" \")" "none false false"
}

shutdown_and_start_are_written_durably() {
	local follower before
	follower=$(others "$(master_of 1)")
	before=$(flushes)
	qdiskd_stop "$follower"
	[ "$(flushes)" -gt "$before" ]
	stop_is_complete "$follower"
	before=$(flushes)
	qdiskd_start "$follower"
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) two_agree
	[ "$(flushes)" -gt "$before" ]
}

# A node that was fenced while it hung may still hold old writes, so it is unfenced once per boot.
restarted_daemon_does_not_unfence_its_node_again() {
	local f
	f=$(others "$(master_of 1)")
	sed -i "/nodeid=\"$f\"/s|</fence>|&<unfence><device name=\"power\" port=\"n$f\" action=\"on\"/></unfence>|" "$RIG_ST/n$f/cluster.conf"
	sed -i 's/<quorumd /&outage_mode="1" /' "$RIG_ST/n$f/cluster.conf" # as on its peer
	tool "$f" reload > /dev/null
	await 30 log_contains "$f" "unfence n$f success"
	qdiskd_stop "$f"
	qdiskd_start "$f"
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) two_agree
	status_has "$f" '{ "problems": [] }'
	[ "$(log_count "$f" "unfence n$f success")" = 1 ]
	told "$f"
}

split_is_won_by_the_master() {
	local m
	m=$(master_of 1)
	rig_split 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$m"
	await $((3 * RIG_MEMBERSHIP_S)) node_blocked "$(others "$m")"
	never_lost_quorum "$m" "$since"
	status_has "$(others "$m")" '{ "safe": false, "verdict": "HAS NO QUORUM on this node.", "visible": [1, 2], "master": '"$m"' }'
	rig_heal
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) two_agree
	in_order hooked "$(others "$m")" <<- END
		: this node is no longer quorate
		: the corosync membership is now: n1 n2
		: this node is quorate
	END
	no_node_fenced "$since"
}

# fencing_is_reported MASTER VICTIM
fencing_is_reported() {
	status_has "$1" '{ "visible": ['"$1"'], "quorate_set": ['"$1"'], "safe": false, "fencing": [],
		"problems": ["next-failure: the cluster would lose quorum if n'"$1"' failed now"],
		"voting_mark": { "voting": true, "view": ['"$1"'] },
		"corosync": { "connected": true, "members": ['"$1"'], "quorate": true, "expected_votes": 3, "total_votes": 2, "quorum": 2 },
		"nodes": { '"$(row "$1" master true 1)"', "n'"$2"'": { "id": '"$2"', "state": "evicted", "up": false,
			"disk": "DOWN", "missed": true, "votes": 1, "score": 0, "score_max": 0, "since_ms": true,
			"voting": false, "evicted": true } },
		"counts": { "fenced": 1, "fencing_failed": 0, "fencing_impossible": 0, "io_errors": 0 },
		"last_fence": { "node": '"$2"', "result": "success", "age_ms": true },
		"restart_risk": "not all nodes are corosync members" }'
	in_order events_of "$1" <<- END
		[node-timed-out n$2]
		[node-dead n$2]
		n$1  Writing eviction notice for node $2 (n$2) [node-evicted n$2]
		n$1  fence node n$2 success [node-fenced n$2]
	END
	in_order hooked "$1" <<< "node-fenced n$2 $2 rig 0 1: fence node n$2 success"
	log_contains "$1" "fence n$2 dev 0.0 agent fence_rig result: success"
}

follower_killed_the_master_stays_quorate() {
	local m f
	m=$(master_of 1) f=$(others "$m")
	node_power_cut "$f"
	await $((3 * RIG_MEMBERSHIP_S)) has_problem "$m" traffic-stalled
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$m"
	await 30 fenced_once "$f" "$since"
	never_lost_quorum "$m" "$since"
	fencing_is_reported "$m" "$f"
	cluster_restore
}

master_killed_the_other_takes_over() {
	local m
	m=$(master_of 1)
	node_power_cut "$m"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$(others "$m")"
	await 30 fenced_once "$m" "$since"
	diag "lost quorum $(quorum_losses "$(others "$m")" "$since") times"
	cluster_restore
}

cluster_start 2 votes=1 votes_unset=1
scenario two_nodes_without_votes_and_heuristics_run_master_wins
scenario status_describes_the_healthy_cluster
scenario startup_is_reported_to_the_log_and_the_hooks
scenario daemon_is_protected_and_has_few_privileges
scenario second_daemon_leaves_the_first_alone
scenario maintenance_window_and_its_reason_reach_the_peer
scenario reload_takes_effect_and_the_peer_reports_the_difference
scenario idle_daemon_uses_little_processor_time
scenario shutdown_and_start_are_written_durably
scenario restarted_daemon_does_not_unfence_its_node_again
scenario split_is_won_by_the_master
scenario follower_killed_the_master_stays_quorate
scenario master_killed_the_other_takes_over
tap_done
