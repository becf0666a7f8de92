#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# watchdog.sh: test when qdiskd arms, pets and disarms a hardware watchdog. fakedog.c simulates
# the device, and the rig resets a node whose watchdog expires. Needs FUSE.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/watchdog.sh
. "$RIG_DIR/watchdog.sh"
cluster_enter "$@"
watchdog_needed

# Forbid qdiskd to reboot the node, so that only the watchdog can reset it.
daemon_start() {
	local n
	for n; do
		service_start qdiskd "$n" env QDISK_REBOOT=deny "$RIG_BUILD/qdiskd" -f -c /etc/cluster/cluster.conf
	done
}

# expires_and_is_reset NODE: the node's watchdog must expire within its timeout plus two intervals,
# with an allowance for load. The other node must be quorate afterward.
expires_and_is_reset() {
	local since
	since=$(rig_now)
	await 15 watchdog_logged "$1" expired
	[ "$(ms_between "$since" "$(rig_now)")" -le $((1000 + 2 * CONF_INTERVAL_MS + 1500)) ]
	await 15 node_off "$1"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree "$(others "$1")"
}

both_start() {
	local n
	for n in 1 2; do
		node_on "$n" || node_boot "$n"
		service_pid fakedog "$n" > /dev/null || watchdog_start "$n"
		service_pid corosync "$n" > /dev/null || corosync_start "$n"
		qdiskd_running "$n" || daemon_start "$n"
	done
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
}
cluster_restore() { both_start; }

watchdog_is_armed_at_startup_and_petted_in_each_cycle() {
	local before
	both_start
	log_contains 1 "watchdog /run/fakedog/watchdog armed, timeout 1 s"
	before=$(watchdog_pets 1)
	nap 2
	[ $(($(watchdog_pets 1) - before)) -ge $((2000 / CONF_INTERVAL_MS / 2)) ]
	refute watchdog_logged 1 expired
	refute watchdog_logged 2 expired
}

clean_stop_disarms_the_watchdog() {
	qdiskd_stop 2
	await 6 watchdog_last 2 disarmed
	log_contains 2 "watchdog /run/fakedog/watchdog disarmed"
	nap 1.5
	refute watchdog_logged 2 expired
	both_start
}

# In a coordinated restart, the same process reopens the watchdog, which must not expire meanwhile.
coordinated_restart_rearms_the_watchdog() {
	local n armed
	armed=$(log_count 1 "armed, timeout 1 s")
	conf_set quorumd="$CONF_quorumd cman_label=\"one\""
	told 1 2
	await 60 log_grown 1 "armed, timeout 1 s" "$armed"
	await $((3 * RIG_MASTER_S)) agree 1 2
	nap 1.5
	for n in 1 2; do refute watchdog_logged $n expired; done
}

# Node 2 cannot see the other node restart. It must not wait for that node to leave a second time.
coordinated_restart_completes_when_a_path_hangs_meanwhile() {
	local leaves starts
	leaves=$(log_count 2 "Starting again with the new configuration")
	starts=$(log_count 1 "Initialization complete")
	conf_set quorumd="$CONF_quorumd cman_label=\"two\""
	told 1 2
	await 60 log_grown 2 "Starting again with the new configuration" "$leaves"
	lun_path 2 hang
	await 60 log_grown 1 "Initialization complete" "$starts"
	lun_path 2 ok
	await $((3 * (10 + RIG_MASTER_S))) agree 1 2
}

# The watchdog is removed from one node's configuration. The daemon must keep petting it.
watchdog_change_requires_a_restart() {
	local pets
	cp "$RIG_ST/n1/cluster.conf" "$RIG_ST/with-watchdog"
	sed -i 's|watchdog="/run/fakedog/watchdog"||' "$RIG_ST/n1/cluster.conf"
	node_exec 1 "$RIG_BUILD/qdisk-tool" reload | grep -q "restart required to apply watchdog;"
	pets=$(watchdog_pets 1)
	await 30 petted_since 1 $((pets + 2))
	cp "$RIG_ST/with-watchdog" "$RIG_ST/n1/cluster.conf"
	service_signal qdiskd 1 HUP
	await 30 status_is 1 .restart null
	refute watchdog_logged 1 expired
}
petted_since() { [ "$(watchdog_pets "$1")" -gt "$2" ]; }

watchdog_resets_a_node_whose_daemon_was_killed() {
	qdiskd_kill 2
	await 6 watchdog_logged 2 "left armed"
	expires_and_is_reset 2
	both_start
}

# Nothing can fence node 1 here, so it needs the liveness acks of node 2, and is reset when they end.
stop_without_a_shutdown_record_disarms_the_watchdog() {
	lun_all err w
	await 15 status_is 1 '.counts.io_errors > 0 and .latency.failing != null' true
	service_signal qdiskd 2 TERM
	await 30 service_ended qdiskd 2
	await 6 watchdog_last 2 disarmed
	log_contains 2 "write failed: Input/output error; retrying"
	[ "$(log_count 2 "write failed: ")" = 1 ]
	await 30 node_off 1
	node_on 2
	lun_all ok
	both_start
}

# fence_falsely NODE VICTIM: run fence_node with a device that reports success and does nothing.
fence_falsely() {
	# shellcheck disable=SC2016	# expanded by the agent
	printf '#!/bin/sh\n# qdisk: standard fence agent\n[ "$1" != -o ] || exec fence_rig "$@"\n' > "$RIG_ST/fence_liar"
	chmod 755 "$RIG_ST/fence_liar"
	CONF_fence=agent conf_cluster | sed "s|\"fence_rig\"|\"$RIG_ST/fence_liar\"|" > "$RIG_ST/liar.conf"
	node_exec "$1" env COROSYNC_CLUSTER_CONFIG_FILE="$RIG_ST/liar.conf" timeout 20 "$RIG_BUILD/fence_node" "n$2"
}

# The node is evicted because it outlives its fencing. Its daemon reads the eviction, may not reboot
# the node, and exits.
self_fence_that_cannot_reboot_leaves_the_watchdog_armed() {
	local master victim
	master=$(a_master)
	victim=$(others "$master")
	fence_falsely "$master" "$victim" || : # the watchdog may stop the node before fence_node has noticed
	await 30 node_off "$victim"
	log_contains "$victim" "self-fence denied"
	watchdog_logged "$victim" expired
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree "$master"
	both_start
}

watchdog_resets_a_node_whose_daemon_is_stalled() {
	qdiskd_freeze 2
	expires_and_is_reset 2
	both_start
}

# corosync stops responding but may still count this node's vote. qdiskd must kill it once the peer has
# gone on alone, and the node must stay up.
stalled_corosync_is_killed_and_its_node_stays_up() {
	local victim
	victim=$(a_master)
	service_signal corosync "$victim" STOP
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) service_ended corosync "$victim"
	log_contains "$victim" "killing corosync: it is not responding, and could still count the quorum disk vote"
	refute watchdog_logged "$victim" expired
	[ -z "$(node_deaths "$victim" "$since")" ]
	both_start
}

# Neither node has written a heartbeat for longer than heartbeat_timeout. The node votes are enough
# for quorum, and each node has reported the disk failure to the other, so both keep petting their
# watchdogs. The scenario waits long enough for a watchdog to expire twice otherwise.
watchdog_is_petted_while_all_nodes_report_disk_failure() {
	local n pets=()
	lun_all hang
	for n in 1 2; do await $((3 * RIG_MASTER_S)) log_contains "$n" "this node will rejoin when"; done
	for n in 1 2; do pets[n]=$(watchdog_pets "$n"); done
	nap 2.2
	for n in 1 2; do
		refute watchdog_logged "$n" expired
		[ $(($(watchdog_pets "$n") - pets[n])) -ge $((2200 / CONF_INTERVAL_MS / 2)) ]
	done
	nodes_quorate 1,2
	await 15 status_is 1 '[.latency.in_flight_ms > 0, .counts.io_late > 0, .counts.votes_lost > 0, .safe] | join(" ")' "true true true false"
	lun_all ok
	await $((3 * RIG_MASTER_S)) agree 1 2
	await 15 status_is 1 .safe true
	for n in 1 2; do refute watchdog_logged "$n" expired; done
}

# One path recovers, so the other node must stop petting its watchdog. Its daemon exits, but the
# watchdog stays open, because the kernel keeps the process until its I/O completes.
watchdog_expires_when_disk_returns_only_for_peer() {
	local n puts=()
	for n in 1 2; do puts[n]=$(log_count "$n" "this node will rejoin when"); done
	lun_all hang
	for n in 1 2; do await $((3 * RIG_MASTER_S)) log_grown "$n" "this node will rejoin when" "${puts[n]}"; done
	lun_path 1 ok
	expires_and_is_reset 2
	lun_all ok
	refute watchdog_logged 1 expired
	both_start
}

# refused TEXT: qdiskd on node 2 must exit with status 74, and log the watchdog device and TEXT.
refused() {
	: > "$RIG_ST/n2/qdiskd.out"
	daemon_start 2
	await 30 service_ended qdiskd 2
	[ "$(service_status qdiskd 2)" = 74 ]
	log_contains 2 "watchdog /run/fakedog/watchdog: "
	log_contains 2 "$1"
}

watchdog_of_another_program_is_refused() {
	qdiskd_stop 2
	# Restart fakedog to get its default timeout of a minute. qdiskd had set it to one second.
	watchdog_end 2
	watchdog_start 2
	service_start holder 2 sh -c "exec sleep 600 9> /run/fakedog/watchdog"
	await 15 watchdog_last 2 armed
	refused "qdiskd needs its own watchdog"
	await $((3 * RIG_MASTER_S)) status_is 1 .vote.state cast # node 2 may have been the master
	service_signal holder 2 TERM
	await 15 service_ended holder 2
}

watchdog_with_too_long_minimum_timeout_is_rejected_and_disarmed() {
	watchdog_end 2
	watchdog_start 2 --min 10
	refused "the driver set a timeout of 10 s, but qdiskd needs 1 s"
	await 6 watchdog_last 2 disarmed
	watchdog_end 2
}

watchdog_that_is_missing_is_refused() {
	refused "No such file or directory"
	both_start
}

# Fencing is not configured, so that only the watchdog can reset a node.
cluster_start 2 lun=faulty transport=udpu votes=1 fence=none quorumd='watchdog="/run/fakedog/watchdog" fence="agents"'
scenario watchdog_is_armed_at_startup_and_petted_in_each_cycle
scenario watchdog_is_petted_while_all_nodes_report_disk_failure
scenario watchdog_expires_when_disk_returns_only_for_peer
scenario clean_stop_disarms_the_watchdog
scenario coordinated_restart_rearms_the_watchdog
scenario_long coordinated_restart_completes_when_a_path_hangs_meanwhile
scenario watchdog_change_requires_a_restart
scenario watchdog_resets_a_node_whose_daemon_was_killed
scenario self_fence_that_cannot_reboot_leaves_the_watchdog_armed
scenario watchdog_resets_a_node_whose_daemon_is_stalled
scenario stalled_corosync_is_killed_and_its_node_stays_up
scenario stop_without_a_shutdown_record_disarms_the_watchdog
scenario watchdog_of_another_program_is_refused
scenario watchdog_with_too_long_minimum_timeout_is_rejected_and_disarmed
scenario watchdog_that_is_missing_is_refused
tap_done
