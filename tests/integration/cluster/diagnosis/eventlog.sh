#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# eventlog.sh: check that any node can read the event log of every node, dead or alive, from the
# quorum disk, and that a damaged or slow event log does not affect the cluster. Needs FUSE.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

EVENT_LOG=$((1024 * 1024)) # offset of the event log on the disk
EACH=65536 # bytes per node

# events NODE [OPTION...]: list all events on the node. An OPTION --since overrides the first.
events() { node_exec "$1" timeout 20 "$RIG_BUILD/qdisk-tool" why --since 30d "${@:2}"; }
# tells NODE PATTERN: list the events on the node, and succeed if a line matches.
tells() { events "$1" 2> /dev/null > "$RIG_ST/events.told"; grep -qE -- "$2" "$RIG_ST/events.told"; }
# line PATTERN: print the number of the first matching line in the last listing.
line() { grep -nE -m 1 -- "$1" "$RIG_ST/events.told" | cut -d : -f 1; }

any_node_lists_the_events_of_a_dead_node() {
	local m dead left
	cluster_restore
	m=$(a_master)
	dead=$(a_follower 1)
	left=$(others "$m" | tr ' ' '\n' | grep -v "$dead")
	await 30 tells "$left" "  n$dead +vote cast: .*\[vote-back\]"
	node_power_cut "$dead"
	await $((3 * (RIG_MASTER_S + 10))) tells "$left" "  n$m +fence node n$dead success +\[node-fenced n$dead\]"
	# The events must be in chronological order.
	[ "$(line "  n$dead .*\[started\]")" -lt "$(line "  n$m .*\[node-timed-out n$dead\]")" ]
	[ "$(line "\[node-timed-out n$dead\]")" -lt "$(line "\[node-fenced n$dead\]")" ]
	refute tells "$left" "  n$dead .*\[stopping\]"
	cluster_restore
}

since_option_omits_older_events() {
	tells 1 '\[started\]'
	events 1 --since 2030-01-01 2> "$RIG_ST/output" && return 1
	grep -q 'no event has been recorded since then' "$RIG_ST/output"
	events 1 --since never 2> "$RIG_ST/output" && return 1
	grep -q -- '--since never: invalid time; examples: 90s' "$RIG_ST/output"
}

# One event is corrupted, as by a failing disk, and one belongs to another node.
damaged_and_foreign_events_are_omitted_and_reported() {
	local good
	good=$(events 1 2> /dev/null | wc -l)
	# Flip a bit in the text of node 1's first event, which is stored in the second entry.
	lun_do corrupt flip at=$((EVENT_LOG + 256 + 110))+1
	# Copy the second event of node 2 into the last entry of node 1.
	dd if="$RIG_LUN" of="$RIG_LUN" bs=256 count=1 conv=notrunc status=none \
		skip=$(((EVENT_LOG + EACH + 512) / 256)) seek=$(((EVENT_LOG + EACH - 256) / 256))
	await 15 both_omissions_reported
	[ "$(events 1 2> /dev/null | wc -l)" -ge $((good - 1)) ]
}
both_omissions_reported() {
	events 1 2>&1 > /dev/null | tee "$RIG_ST/output" | grep -q 'n1: skipped 1 event in its event log: damaged' &&
		grep -q 'n1: skipped 1 event in its event log: from another quorum disk or node' "$RIG_ST/output"
}

# Events that occur while the disk hangs are queued, and written when the disk returns.
a_hung_disk_loses_no_event() {
	cluster_restore
	lun_path 2 hang rw
	await $((3 * (RIG_MASTER_S + 10))) log_contains 2 "vote withdrawn: this node's heartbeat on the quorum disk is overdue"
	refute tells 1 '  n2 .*\[disk-hangs'
	lun_path 2 ok
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) tells 1 '  n2 +quorum disk is not responding: .*\[disk-hangs\]'
	await 30 tells 1 '  n2 .*\[vote-lost\]'
	cluster_restore
}

# The cluster is quiet when the fault ends, so no further event makes the daemon write again.
failed_write_is_repeated_without_a_further_event() {
	local before
	before=$(starts_listed 2)
	qdiskd_stop 2
	lun_path 2 err w at=$((EVENT_LOG + EACH))+$EACH
	qdiskd_start 2
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2 3
	await 30 log_contains 2 "cannot write the event log on the quorum disk: Input/output error; retrying"
	starts_listed_are 2 "$before"
	lun_path 2 ok
	await 30 starts_listed_are 2 $((before + 1))
}
# The listing also infers starts from the slots. Only those from the event log name the version.
starts_listed() { events 1 2> /dev/null | grep -c "  n$1 *qdiskd [0-9].* has started"; }
starts_listed_are() { [ "$(starts_listed "$1")" = "$2" ]; }

# The clock of node 3 is an hour ahead. The other nodes must convert its events to their own time.
clock_offset_is_reported_and_corrected() {
	local now
	node_exec 3 sh -c "echo +0000003600 > /etc/wallclock; echo $RIG_BIN/wallclock.so > /etc/ld.so.preload"
	node_power_cut 3
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) nodes_quorate 1,2
	cluster_restore
	await 30 tells 1 '  n3 +vote cast: .*\[vote-back\]'
	await 30 clock_offset_reported
	now=$(date +%s)
	events 1 --since "$(date -d @$((now + 1800)) '+%Y-%m-%d %H:%M')" > "$RIG_ST/output" 2>&1 && return 1
	grep -q 'no event has been recorded since then' "$RIG_ST/output"
}
clock_offset_reported() { events 1 2>&1 > /dev/null | grep -qE 'n3: its clock is 3(59[0-9]|60[0-9]) s ahead of that of n1'; }

# The last event, "stopping", is still being written when the rest of the shutdown is complete.
a_restart_waits_for_the_last_event() {
	local since n late=() starts=()
	cluster_restore
	for n in 1 2 3; do
		late[n]=$(lun_count $n w faulty)
		starts[n]=$(log_count $n "Quorum Daemon Initializing")
	done
	since=$(rig_now)
	lun_all delay=300 w at=$EVENT_LOG+$((16 * EACH))
	conf_set quorumd='path_timeout="20s" cman_label="other"'
	told 1 2 3
	for n in 1 2 3; do await 60 log_grown $n "Quorum Daemon Initializing" "${starts[n]}"; done
	await $((3 * RIG_MASTER_S)) agree 1 2 3
	for n in 1 2 3; do [ "$(lun_count $n w faulty)" -gt "${late[n]}" ]; done
	lun_all ok
	never_lost_quorum 1 2 3 "$since"
	no_node_died "$since"
}

cluster_start 3 lun=faulty quorumd='path_timeout="20s"' # keeps a hung path from causing fencing
scenario any_node_lists_the_events_of_a_dead_node
scenario since_option_omits_older_events
scenario damaged_and_foreign_events_are_omitted_and_reported
scenario a_hung_disk_loses_no_event
scenario failed_write_is_repeated_without_a_further_event
scenario clock_offset_is_reported_and_corrected
scenario a_restart_waits_for_the_last_event
tap_done
