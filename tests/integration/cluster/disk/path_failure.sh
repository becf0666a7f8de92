#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# path_failure.sh: paths to the quorum disk hang, fail or are slow, while the nodes, the network and
# corosync are healthy. Nodes with a working path must stay quorate, and a node without one must
# observe the protocol's timeouts. Every scenario also checks for a split brain. Needs FUSE.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
[ -c /dev/fuse ] || skip_all "no /dev/fuse"
cluster_enter "$@"

# loses_its_path NODE MODE...: break the node's path. The node must be fenced once, and the others
# must never lose quorum. The output compares the time until fencing with its theoretical limit,
# which excludes the run time of the agent: tko + 2 intervals, or tko + master_wait + 4 intervals if
# a new master must be elected first.
loses_its_path() {
	local since victim=$1 rest law=$((CONF_tko + 2))
	shift
	[ "$victim" != "$(a_master)" ] || law=$((CONF_tko + CONF_master_wait + 4))
	since=$(rig_now)
	rest=$(others "$victim")
	lun_path "$victim" "$@"
	await $((3 * RIG_MASTER_S)) node_died "$victim" "$since" power
	diag "fenced $(ms_between "$since" "$(died_at "$victim" "$since")") ms after the fault, law $((law * CONF_INTERVAL_MS)) ms"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$rest"
	fenced_once "$victim" "$since"
	block_state "$victim" Evicted "${rest%% *}"
	never_lost_quorum "$rest" "$since"
}

# The node is left off, because the next scenario needs a cluster with one node missing.
master_whose_path_hangs_is_fenced_and_replaced() { loses_its_path "$(a_master)" hang; }

# comes_back NODE SINCE: repair the node's path and bring it back. The node must have been fenced
# once, and the others must not have lost quorum.
comes_back() {
	lun_path "$1" ok
	cluster_restore
	fenced_once "$1" "$2"
	never_lost_quorum "$(others "$1")" "$2"
}
follower_whose_path_hangs_is_fenced_and_comes_back() {
	local victim
	victim=$(a_follower 1)
	loses_its_path "$victim" hang
	log_contains "$victim" "quorum disk is not responding: "
	comes_back "$victim" "$since"
}

follower_that_cannot_read_is_fenced_and_comes_back() {
	local victim
	victim=$(a_follower 1)
	loses_its_path "$victim" err r
	log_contains "$victim" ": read failed: Input/output error"
	comes_back "$victim" "$since"
}

# Reads take 70 ms of a 100 ms interval. A cycle still fits into an interval, so a dead node must be
# detected as quickly as usual. CMAN's qdiskd slept for a full interval after each cycle, and would
# have taken twice as long.
legacy_21_slow_reads_do_not_delay_failure_detection() {
	local since victim took law
	victim=$(a_follower 2)
	lun_path "$(comma "$(others "$victim")")" "delay=$((CONF_INTERVAL_MS * 7 / 10))" r
	# shellcheck disable=SC2046	# a list of words
	steadily 1 nodes_quorate 1,2,3
	since=$(rig_now)
	node_power_cut "$victim"
	await $((3 * RIG_MASTER_S)) fenced_once "$victim" "$since"
	took=$(ms_between "$since" "$(fenced_at "$victim" "$since")")
	law=$(((CONF_tko + 2) * CONF_INTERVAL_MS))
	diag "fenced $took ms after its death, law $law ms and the agent's time"
	[ "$took" -le $((law + 5 * CONF_INTERVAL_MS)) ]
	lun_all ok
	cluster_restore
}
fenced_at() { awk -v n="n$1" -v since="$2" '$1 >= since && $3 == n { print $1; exit }' "$RIG_ST/fence.log"; }

# qdiskd keeps the block device open, so it needs the device file only at startup.
missing_device_file_affects_only_the_next_start() {
	local victim rc=0
	victim=$(a_follower 1)
	causes_no_disruption without_device_node "$victim"
	device_nodes "$victim" rm -f
	qdiskd_stop "$victim"
	lun_limited 5 node_exec "$victim" "$RIG_BUILD/qdiskd" -f > "$RIG_ST/start" 2>&1 || rc=$?
	diag "$(tail -n 1 "$RIG_ST/start")"
	[ $rc = 74 ]
	grep -q "no device has the label '$CONF_label'" "$RIG_ST/start"
	device_nodes "$victim" mknod
	cluster_restore
}
without_device_node() {
	device_nodes "$1" rm -f
	nap 1.5
	device_nodes "$1" mknod
}
# device_nodes NODE rm -f|mknod: remove or recreate the device files that node-init.sh created.
device_nodes() {
	local name major minor
	while read -r name major minor; do
		case $2 in
		rm) node_exec "$1" rm -f "/dev/$name" ;;
		*) node_exec "$1" mknod "/dev/$name" b "$major" "$minor" ;;
		esac
	done < "$RIG_ST/n$1/luns"
}

# The status reports the latency of the last 64 reads. A slow disk must cause a warning before it
# affects the cluster.
legacy_34_latency_is_reported_and_slow_disk_causes_warning() {
	local victim
	victim=$(a_follower 2)
	causes_no_disruption latency_is_reported "$victim"
}
latency_is_reported() {
	lun_path "$1" "delay=$((CONF_INTERVAL_MS / 5))" r
	await $((3 * (CONF_INTERVAL_MS * 64 / 1000 + 2))) latency_from "$1" read.median_us $((CONF_INTERVAL_MS * 200))
	[ "$(qdisk_status "$1" .latency.read.ever.max_us)" -ge "$(qdisk_status "$1" .latency.read.max_us)" ]
	node_exec "$1" "$RIG_BUILD/qdisk-tool" status -v | grep -q "^latency.read: *median [0-9.]* ms, p99 "
	lun_path "$1" ok
	lun_path "$1" "delay=$((CONF_INTERVAL_MS * 6 / 10))" w
	await 9 log_contains "$1" "quorum disk is slow: write latency is "
	lun_path "$1" ok
}
# latency_from NODE FIELD US: succeed if the latency is at least US microseconds. Up to five times
# as much is accepted, to allow for a busy machine.
latency_from() {
	local us
	us=$(qdisk_status "$1" ".latency.$2")
	[ "$us" -ge "$3" ] && [ "$us" -lt $((5 * $3)) ]
}

# Fencing fails. When the node's path works again, the node reads its eviction notice and reboots.
evicted_follower_reboots_when_its_path_recovers() {
	local victim rest
	victim=$(a_follower 2)
	rest=$(others "$victim")
	: > "$RIG_ST/power-broken"
	lun_path "$victim" hang
	await $((3 * RIG_MASTER_S)) block_state "$victim" Evicted "${rest%% *}"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$rest"
	node_on "$victim"
	[ -z "$(node_deaths "$victim" "$since")" ]
	lun_path "$victim" ok
	await 9 node_died "$victim" "$since" reboot
	never_lost_quorum "$rest" "$since"
	cluster_restore_unfenced "$victim"
}

# The node sees its own eviction, because it can still read.
follower_that_cannot_write_reboots_itself() {
	local victim rest
	victim=$(a_follower 2)
	rest=$(others "$victim")
	: > "$RIG_ST/power-broken"
	lun_path "$victim" err w
	await $((3 * RIG_MASTER_S)) node_died "$victim" "$since" reboot
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$rest"
	never_lost_quorum "$rest" "$since"
	lun_path "$victim" ok
	cluster_restore_unfenced "$victim"
}

# The disk acknowledges writes but discards them, which both the node and its peers notice. The node
# is evicted just as it starts a new incarnation, so it may either reboot itself or be fenced.
legacy_32_dropped_write_does_not_count_as_heartbeat() {
	local victim rest
	victim=$(a_follower 1)
	rest=$(others "$victim")
	lun_path "$victim" drop w
	await $((3 * RIG_MASTER_S)) node_off "$victim"
	log_contains "$victim" "ignoring a stale read from the quorum disk"
	log_contains "$victim" "vote withdrawn: this node's heartbeat on the quorum disk is overdue"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$rest"
	comes_back "$victim" "$since"
}

hang_of() {
	lun_path "$1" hang
	nap "$(conf_seconds "$2")"
	lun_path "$1" ok
}

hang_shorter_than_withdraw_timeout_causes_no_disruption() {
	causes_no_disruption hang_of "$(a_master)" $((4 * CONF_INTERVAL_MS))
	causes_no_disruption hang_of "$(a_follower 1)" $((4 * CONF_INTERVAL_MS))
	causes_no_disruption hang_of all $((4 * CONF_INTERVAL_MS))
}

# A hang of exactly heartbeat_timeout may end just in time or just too late. The cluster must
# recover in both cases.
cluster_recovers_from_hang_of_exactly_heartbeat_timeout() {
	local victim n
	victim=$(a_follower 2)
	node_respawn "$victim" "$(conf_seconds $((CONF_TOKEN_MS + CONF_CONSENSUS_MS + 1000)))"
	autostart "$victim"
	hang_of "$victim" $((CONF_tko * CONF_INTERVAL_MS))
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2 3
	diag "n$victim died $(node_deaths "$victim" "$since" | wc -l) times"
	for n in $(others "$victim"); do [ -z "$(node_deaths "$n" "$since")" ]; done
	never_lost_quorum "$(others "$victim")" "$since"
}

# Delay all I/O for more than twice device_timeout. The votes must be counted throughout.
slow_for_long() {
	lun_all "delay=$1"
	steadily 2 agree 1 2 3
	lun_all ok
}

# If each I/O takes half an interval or more, a cycle takes longer than an interval. A node casts
# the vote when its write has completed, and leaves the vote unchanged until then.
latency_of_half_an_interval_causes_no_disruption() {
	causes_no_disruption slow_for_long $((CONF_INTERVAL_MS / 2))
	log_contains "$(a_follower 1)" "quorum disk is slow: "
}
latency_of_nine_tenths_of_an_interval_causes_no_disruption() { causes_no_disruption slow_for_long $((CONF_INTERVAL_MS * 9 / 10)); }

# A cycle takes three intervals, which is still less than withdraw_timeout and device_timeout. The
# master and the followers therefore keep their votes.
latency_of_one_and_a_half_intervals_causes_no_disruption() { causes_no_disruption slow_for_long $((CONF_INTERVAL_MS * 3 / 2)); }

# All nodes are up, so the node votes are enough for quorum. The quorum disk vote is withdrawn after
# withdraw_timeout, and is cast again when the disk returns.
disk_outage_removes_only_the_quorum_disk_votes() {
	local n
	lun_all hang
	for n in 1 2 3; do await 9 total_votes_are "$n" 3; done
	steadily 2 nodes_quorate 1,2,3
	lun_all ok
	await $((3 * RIG_MASTER_S)) agree 1 2 3
	cluster_undisturbed "$since"
}

# One node is off, so the other two need the quorum disk vote. They lose quorum when the disk fails
# and regain it when the disk returns. Neither is declared dead in the meantime.
two_of_three_nodes_lose_quorum_only_during_disk_outage() {
	local since absent rest n
	for absent in 1 2 3; do node_on "$absent" || break; done
	rest=$(others "$absent")
	agree "$rest"
	since=$(rig_now)
	lun_all err
	for n in $rest; do
		await 9 node_blocked "$n" "$(comma "$rest")"
		diag "n$n blocked $(ms_between "$since" "$(sample_first "$n" "$since" 0)") ms after the fault, law $(((CONF_tko - 1) * CONF_INTERVAL_MS)) ms"
	done
	nap 1
	lun_all ok
	await $((3 * RIG_MASTER_S)) agree "$rest"
	no_node_fenced "$since"
	no_node_died "$since"
	cluster_restore
}

# qdiskd exits while its write hangs. The kernel keeps the dead process and its lock until the write
# completes, so qdiskd must clean up explicitly to let a new daemon start. The old write later
# completes and overwrites newer status blocks ("undead"), which the new daemon must survive.
# corosync has to be restarted too, because it was killed when the node was evicted.
new_daemon_starts_after_predecessor_stops_with_hung_write() {
	local victim halts corpse
	victim=$(a_follower 1)
	write_hangs "$victim"
	corpse=$(service_pid qdiskd "$victim")
	halts=$(log_count "$victim" "Halting qdisk operations")
	service_signal qdiskd "$victim" TERM
	await 15 log_grown "$victim" "Halting qdisk operations" "$halts"
	refute has_device "$victim"
	refute node_exec "$victim" test -e /run/qdiskd.pid
	refute status_is "$victim" .node_id "$victim"
	another_starts_beside "$victim" "$corpse"
	all_comes_back "$victim" "$corpse" "$since"
}

# After SIGKILL, qdiskd has no chance to clean up, so the dead process still holds its lock.
new_daemon_starts_after_predecessor_is_killed_with_hung_write() {
	local victim corpse
	victim=$(a_follower 2)
	write_hangs "$victim"
	corpse=$(service_pid qdiskd "$victim")
	service_signal qdiskd "$victim" KILL
	another_starts_beside "$victim" "$corpse"
	all_comes_back "$victim" "$corpse" "$since"
}

write_hangs() {
	: > "$RIG_ST/power-broken"
	lun_path "$1" hang w
	await 6 lun_hangs "$1" w
}
another_starts_beside() {
	node_exec "$1" kill -0 "$2"
	await 30 service_ended corosync "$1"
	corosync_start "$1"
	qdiskd_start "$1"
	await 15 status_is "$1" .node_id "$1"
	node_exec "$1" kill -0 "$2"
	refute casts "$1" "$(master_of "$1")"
}
all_comes_back() {
	lun_path "$1" ok
	await 9 dead_process_gone "$1" "$2"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) back "$1"
	rm "$RIG_ST/power-broken"
	[ -z "$(node_deaths "$1" "$3")" ]
	never_lost_quorum "$(others "$1")" "$3"
}
back() {
	service_pid corosync "$1" > /dev/null || corosync_start "$1"
	agree 1 2 3
}
dead_process_gone() { ! node_exec "$1" kill -0 "$2" 2> /dev/null; }

# mkqdisk and qdiskd must report an error promptly if the disk hangs or fails at startup.
start_fails_promptly_on_broken_path() {
	local victim
	victim=$(a_follower 1)
	qdiskd_stop "$victim"
	lun_path "$victim" hang
	refused "$victim" "did not respond within 2000 ms"
	lun_path "$victim" err
	refused "$victim" "cannot be read: Input/output error"
	lun_path "$victim" ok
	cluster_restore
}
refused() {
	local rc=0
	lun_limited 5 mkqdisk_in "$1" -L > "$RIG_ST/list" 2>&1 || rc=$?
	[ $rc = 255 ]
	grep -q "$2" "$RIG_ST/list"
	rc=0
	lun_limited 5 node_exec "$1" "$RIG_BUILD/qdiskd" -f > "$RIG_ST/start" 2>&1 || rc=$?
	[ $rc = 74 ]
	grep -q "no device has the label '$CONF_label'; .* $2" "$RIG_ST/start"
}

cluster_start 3 transport=udpu lun=faulty
scenario cluster_starts
scenario hang_shorter_than_withdraw_timeout_causes_no_disruption
scenario legacy_34_latency_is_reported_and_slow_disk_causes_warning
scenario_long latency_of_half_an_interval_causes_no_disruption
scenario latency_of_nine_tenths_of_an_interval_causes_no_disruption
scenario latency_of_one_and_a_half_intervals_causes_no_disruption
scenario cluster_recovers_from_hang_of_exactly_heartbeat_timeout
scenario_long disk_outage_removes_only_the_quorum_disk_votes
scenario master_whose_path_hangs_is_fenced_and_replaced
scenario two_of_three_nodes_lose_quorum_only_during_disk_outage
scenario follower_whose_path_hangs_is_fenced_and_comes_back
scenario_long follower_that_cannot_read_is_fenced_and_comes_back
scenario_long legacy_32_dropped_write_does_not_count_as_heartbeat
scenario_long legacy_21_slow_reads_do_not_delay_failure_detection
scenario evicted_follower_reboots_when_its_path_recovers
scenario follower_that_cannot_write_reboots_itself
scenario new_daemon_starts_after_predecessor_stops_with_hung_write
scenario new_daemon_starts_after_predecessor_is_killed_with_hung_write
scenario start_fails_promptly_on_broken_path
scenario missing_device_file_affects_only_the_next_start
tap_done
