#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# start_stop.sh: test cluster startup, clean shutdown, master handover, restarts and signals.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

# A fresh quorum disk provides no votes until the other nodes have used it or are confirmed off.
first_node_is_quorate_once_others_are_confirmed_off() {
	corosync_start 1
	await 30 node_blocked 1 1
	qdiskd_start 1
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) log_contains 1 "the quorum disk is new"
	node_blocked 1 1
	await $((3 * RIG_MASTER_S)) confirm_others_off 1
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1
}

nodes_that_join_become_quorate_with_the_device_votes() {
	corosync_start 2 3
	qdiskd_start 2 3
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2 3
	[ "$(quorumtool_value 1 "Expected votes")" = 5 ]
	[ "$(quorumtool_value 2 Quorum)" = 3 ]
	has_device 3
	unharmed 1 "$since"
}

lun_shows_one_master_and_two_running() {
	block_state "$(a_master)" Master
	block_state "$(a_follower 1)" Running
	block_state "$(a_follower 2)" Running
}

cman_tool_shows_the_quorum_device() {
	node_exec 2 "$RIG_BUILD/cman_tool" status > "$RIG_ST/cman"
	grep -qx 'Quorum device votes: 2' "$RIG_ST/cman"
	grep -qx 'Total votes: 5' "$RIG_ST/cman"
	grep -q '^Quorum: 3  *$' "$RIG_ST/cman"
	grep -qx 'Node name: n2' "$RIG_ST/cman"
	node_exec 2 "$RIG_BUILD/cman_tool" nodes > "$RIG_ST/cman"
	[ "$(awk '/^Node/ { next } $2 == "M" { printf "%s ", $1 }' "$RIG_ST/cman")" = "0 1 2 3 " ]
}

master_stopped_cleanly_hands_over() {
	local old heir
	old=$(a_master)
	heir=$(a_follower 1)
	qdiskd_stop "$old"
	await $((3 * RIG_MASTER_S)) casts "$heir" "$heir"
	diag "new master $(ms_between "$since" "$(rig_now)") ms after the signal"
	log_contains "$heir" "handed over by node n$old"
	block_state "$old" None "$heir"
	refute has_device "$old"
	total_votes_are "$old" 3
	steadily 2 total_votes_are "$heir" 5
	unharmed 1 2 3 "$since"
}

stopped_daemon_restarts_and_votes_again() {
	cluster_restore
	unharmed 1 2 3 "$since"
}

# Start n3's daemon, and stop it after so many seconds.
stop_after() {
	qdiskd_start 3
	nap "$1"
	service_signal qdiskd 3 TERM
	await 30 service_ended qdiskd 3
	case $(service_status qdiskd 3) in
	0) ;;
	143) refute grep -q Initializing "$RIG_ST/n3/qdiskd.out" ;; # killed before it had set up its signal handling
	*) diag "status $(service_status qdiskd 3) after $1 s"; return 1 ;;
	esac
	await 6 block_state 3 None
}

legacy_28_stop_at_any_instant_is_clean() {
	local since after
	cluster_restore
	since=$(rig_now)
	qdiskd_stop 3
	for after in 0.001 0.005 0.01 0.02 0.03 0.05 0.08 0.12 0.2 0.4 0.8 1.2 1.7; do
		: > "$RIG_ST/n3/qdiskd.out"
		stop_after $after
	done
	unharmed 1 2 "$since"
	node_on 3
}

status_file_is_written_without_a_reload() {
	await 15 node_exec 3 grep -qs "^Node ID: 3" /run/first.status
}

# Print the pid of n3's daemon, which runs in the background as a service script starts it.
daemonized_pid() { node_exec 3 cat /run/qdiskd.pid 2> /dev/null; }
daemonized_gone() { [ -z "$(daemonized_pid)" ] && refute node_exec 3 kill -0 "$1" 2> /dev/null; }
# set_status_file "ATTRIBUTE": change the attribute in every cluster.conf, and make n3's
# daemon reload.
set_status_file() {
	conf_set "quorumd=$1"
	conf_write
	node_exec 3 kill -HUP "$2"
}
# Remove the status file, and succeed if the following cycles do not recreate it.
status_file_gone() {
	node_exec 3 rm -f /run/qdiskd.status
	nap 0.5
	refute node_exec 3 test -e /run/qdiskd.status
}

legacy_14_signals_work_daemonized() {
	local pid signal
	for signal in TERM INT; do
		node_exec 3 timeout 20 "$RIG_BUILD/qdiskd" -c /etc/cluster/cluster.conf
		await 15 daemonized_pid > /dev/null
		pid=$(daemonized_pid)
		await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2 3
		set_status_file 'status_file="/run/qdiskd.status"' "$pid"
		await 15 node_exec 3 grep -qs "^Node ID: 3" /run/qdiskd.status
		set_status_file '' "$pid"
		await 15 status_file_gone
		node_exec 3 kill -USR1 "$pid"
		node_exec 3 kill -USR1 "$pid"
		await 15 casts 3 "$(a_master)"
		node_exec 3 kill -$signal "$pid"
		await 15 daemonized_gone "$pid"
		await 6 block_state 3 None
	done
}

# qdiskd must close the inherited descriptors when it daemonizes. A caller such as ssh, $(...) or a
# pipeline waits for end-of-file on them.
daemonized_start_closes_inherited_descriptors() {
	local pid
	cluster_restore
	qdiskd_stop 3
	node_exec 3 "$RIG_BUILD/qdiskd" -c /etc/cluster/cluster.conf 2>&1 3>&1 | timeout 60 cat
	pid=$(daemonized_pid)
	node_exec 3 kill "$pid"
	await 90 daemonized_gone "$pid"
}

# Send signals continuously, from the start of main() until well after the first heartbeat.
# qdiskd resets its umask at the start of main(), which shows that the dynamic linker has finished.
daemon_survives_signals_during_startup() {
	cluster_restore
	qdiskd_stop 3
	# shellcheck disable=SC2016	# for the shell in the node
	node_exec 3 bash -c 'umask 077
		"$1" -f -c /etc/cluster/cluster.conf > /dev/null 2>&1 & p=$!
		while grep -q "^Umask:.0077" /proc/$p/status; do :; done
		for ((i = 0; i < 200; i++)); do
			kill -HUP $p && kill -USR1 $p && kill -USR2 $p || break
			sleep 0.005
		done
		kill -TERM $p
		wait $p' sh "$RIG_BUILD/qdiskd"
}

second_instance_reports_running_daemon_and_exits_0() {
	cluster_restore
	[ "$(node_exec 2 timeout 30 "$RIG_BUILD/qdiskd" -f -c /etc/cluster/cluster.conf 2> /dev/null)" = "QDisk services already running" ]
	casts 2 "$(a_master)"
}

# The startup wait must be over before the rule for a fresh disk shows.
cluster_start 3 quorumd='startup_fence_delay="2" status_file="/run/first.status"'
scenario first_node_is_quorate_once_others_are_confirmed_off
scenario nodes_that_join_become_quorate_with_the_device_votes
scenario status_file_is_written_without_a_reload
scenario lun_shows_one_master_and_two_running
scenario cman_tool_shows_the_quorum_device
scenario master_stopped_cleanly_hands_over
scenario stopped_daemon_restarts_and_votes_again
scenario legacy_28_stop_at_any_instant_is_clean
scenario legacy_14_signals_work_daemonized
scenario daemonized_start_closes_inherited_descriptors
scenario daemon_survives_signals_during_startup
scenario second_instance_reports_running_daemon_and_exits_0
tap_done
