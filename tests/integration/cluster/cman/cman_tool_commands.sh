#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# cman_tool_commands.sh: test the commands wait, version, votes, expected, debug, kill and leave of
# cman_tool on a running cluster with a quorum disk.
# shellcheck source=tests/integration/cluster/cman/cman_tool.inc
. "$(dirname "$0")/cman_tool.inc"
libcman_enter "$@"

not_running="cman_tool: Cannot open connection to cman, is it running ?"

nothing_works_without_corosync() {
	local words
	for words in version wait "wait -q -t 5" leave "kill -n n1" "votes -v 1" "expected -e 2" debug; do
		# shellcheck disable=SC2086	# a list of words
		tool 1 $words
		result_is 1 "" "$not_running"
	done
}
services_command_names_its_replacements() {
	tool 1 services
	result_is 1 "" "cman_tool: the services operation is not supported; use corosync-cpgtool to list groups and systemctl to list services"
}

wait_for_quorum_gives_up_in_time() {
	local since
	corosync_start 1
	tool 1 wait -t 1 # without -q, a running node is enough
	result_is 0 "" ""
	since=$(rig_now)
	tool 1 -t 2 -q wait
	result_is 2 "" "Timed-out waiting for cluster"
	[ "$(ms_between "$since" "$(rig_now)")" -ge 2000 ]
	tool 1 wait -q -t 0
	result_is 2 "" "Timed-out waiting for cluster"
}
wait_for_quorum_ends_with_quorum() {
	tool 1 wait -q -t 30 &
	corosync_start 2
	qdiskd_start 1 2
	wait $!
	tool 1 -q wait
	result_is 0 "" ""
	cluster_restore
}

# Once cman_tool has connected, it pauses between its queries with poll(NULL, 0, ...).
tool_is_polling() {
	local pid
	pid=$(pgrep -n -f 'cman_tool wait') && grep -qs '^[0-9]* 0x0 0x0 ' "/proc/$pid/syscall" &&
		grep -qs /dev/shm/qb- "/proc/$pid/maps"
}
wait_ends_when_corosync_dies() {
	tool 1 wait -q -t 30 &
	await 25 tool_is_polling
	service_signal corosync 1 KILL
	wait $!
	[ "$(cat "$RIG_ST/tool.err")" = "cman_tool: cman_get_node_count failed: Host is down" ]
	await 15 service_ended corosync 1
	corosync_start 1
}

version_shows_protocol_and_configuration() {
	tool 1 version
	result_is 0 "6.2.0 config 7" ""
}
version_reload_reaches_corosync_everywhere_and_qdiskd_here() {
	local n before
	before=$(log_count 1 "configuration reloaded")
	for n in 1 2; do sed -i 's/config_version: 7/config_version: 8/' "$RIG_ST/n$n/corosync.conf"; done
	tool 1 version -r
	[ "$code" = 1 ]
	[[ $err == *"corosync.conf was not written by cman_tool"* ]]
	tool_shows 1 "6.2.0 config 7" version
	node_exec 1 env COROSYNC_CLUSTER_CONFIG_FILE=/nonexistent "$RIG_BUILD/cman_tool" version -r -S
	for n in 1 2; do await 15 tool_shows $n "6.2.0 config 8" version; done
	await 15 log_grown 1 "configuration reloaded" "$before"
	agree 1 2
}

votes_are_set_by_name_and_here() {
	tool 1 votes -v 2 -n n2
	result_is 0 "" ""
	await 15 tool_shows 1 "1 1 
2 2 " nodes -F id,votes -n n1 -n n2
	tool 2 votes -v 1
	result_is 0 "" ""
	await 15 tool_shows 1 "2 1 " nodes -F id,votes -n n2
}
invalid_vote_changes_are_rejected() {
	tool 1 votes
	result_is 1 "" "cman_tool: can't set votes: Invalid argument"
	tool 1 votes -v 2 -n nobody
	result_is 1 "" "cman_tool: can't set votes: No such file or directory"
}
expected_votes_are_set_and_refused() {
	tool 1 expected
	result_is 1 "" "cman_tool: can't set expected votes: Invalid argument"
	tool 1 expected -e 1 # fewer than the votes present
	result_is 1 "" "cman_tool: can't set expected votes: Invalid argument"
	tool 1 expected -e 5
	result_is 0 "" ""
	await 15 tool_shows 2 "5 " nodes -F exp -n n2
	tool 1 expected -e 4
	await 15 tool_shows 2 "4 " nodes -F exp -n n2
}
debug_switches_corosyncs_log() {
	tool 1 debug -d
	result_is 0 "" ""
	cmap_is 1 logging.debug on
	tool 1 debug -d0
	cmap_is 1 logging.debug off
	tool 1 debug -d8
	cmap_is 1 logging.debug on
	tool 1 debug
	cmap_is 1 logging.debug off
}

refused_kill_kills_no_node() {
	tool 1 kill -n n2 -n nobody
	result_is 1 "" "cman_tool: Can't kill node nobody : No such file or directory"
	tool 2 kill -n n2 -n n1 # a dead node could not confirm the second kill
	[ "$code" = 1 ]
	steadily 1 runs 2 corosync
}
kill_ends_the_victims_corosync() {
	cluster_restore
	tool 1 kill -n n2
	result_is 0 "" ""
	tool_shows 1 "X " nodes -F type -n n2
	await 30 service_ended corosync 2
	grep -q "Killed by node 1 : we were killed by cman_tool or other application" "$RIG_ST/n2/corosync.log"
	tool 1 kill -n n2
	result_is 0 "" ""
	cluster_restore
}

# node_has_left NODE: both daemons must have exited already. The rig records that a moment later.
node_has_left() {
	local name
	for name in corosync qdiskd; do refute runs "$1" $name; done
	for name in corosync qdiskd; do await 15 service_ended $name "$1"; done
}

# If a program objects, the node stays in the cluster, and so does its quorum disk.
leave_fails_while_a_client_vetoes_it() {
	client objector 2
	works objector "0 init"
	works objector "0 notify x"
	works objector "0 answer 0"
	tool 2 leave -w &
	await_event objector 0 "event 0 TRY_SHUTDOWN 0"
	wait $!
	[ "$(cat "$RIG_ST/tool.err")" = "cman_tool: Error leaving cluster: Device or resource busy" ]
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2
	tool 2 leave force -w # a program cannot veto a forced leave
	result_is 0 "" ""
	node_has_left 2
	await 30 block_state 2 None
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1
}
vetoed_leave_of_the_last_node_keeps_its_quorum() {
	local since
	cluster_restore
	tool 1 leave -w
	node_has_left 1
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 2
	client last 2
	works last "0 init"
	works last "0 notify x"
	works last "0 answer 0"
	since=$(rig_now)
	tool 2 leave &
	await_event last 0 "event 0 TRY_SHUTDOWN 0"
	wait $!
	grep -q "Device or resource busy" "$RIG_ST/tool.err"
	agree 2
	never_lost_quorum 2 "$since"
	works last "0 finish"
}
leave_also_stops_qdiskd() {
	local since
	cluster_restore
	since=$(rig_now)
	tool 2 -t 60 -w leave
	result_is 0 "" ""
	node_has_left 2
	[ "$(service_status qdiskd 2)" = 0 ]
	[ "$(service_status corosync 2)" = 0 ]
	block_state 2 None
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1
	unharmed 1 "$since"
	tool 2 status
	result_is 1 "" "$not_running"
}
leave_remove_warns_that_expected_votes_are_unchanged() {
	cluster_restore
	tool 2 leave remove -w
	result_is 0 "" "cman_tool: remove does not lower the expected votes with corosync 3; \
delete this node from the other nodes' configuration"
	node_has_left 2
	cluster_restore
}

cluster_start 2 votes=2
for n in 1 2; do sed -i 's/config_version: .*/config_version: 7/' "$RIG_ST/n$n/corosync.conf"; done
for name in nothing_works_without_corosync services_command_names_its_replacements wait_for_quorum_gives_up_in_time \
	wait_ends_when_corosync_dies wait_for_quorum_ends_with_quorum version_shows_protocol_and_configuration \
	version_reload_reaches_corosync_everywhere_and_qdiskd_here votes_are_set_by_name_and_here \
	invalid_vote_changes_are_rejected expected_votes_are_set_and_refused debug_switches_corosyncs_log \
	refused_kill_kills_no_node leave_fails_while_a_client_vetoes_it \
	vetoed_leave_of_the_last_node_keeps_its_quorum leave_also_stops_qdiskd; do
	scenario $name
done
scenario_long leave_remove_warns_that_expected_votes_are_unchanged
scenario kill_ends_the_victims_corosync
libcman_done
