#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# start_without_disk.sh: check that a node that boots without its storage reports this without flooding the
# log, keeps retrying, and starts as soon as the quorum disk appears. Also check what it reports about
# an unsafe quorum disk file, and that a cluster with outage_mode runs without the disk until it is back.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

# as_service [NAME=VALUE...]: run qdiskd on node 2 as a service manager would, with process 1 as its
# parent and with NOTIFY_SOCKET set. Its stderr is appended to $RIG_ST/output.
as_service() {
	rm -f "$RIG_ST/code"
	# shellcheck disable=SC2016	# for the shell in the node
	node_exec 2 env NOTIFY_SOCKET=/run/notify.sock "$@" bash -c '
		(exec > /dev/null 2>> "$1/output" < /dev/null
		pid=$BASHPID
		until grep -q "^PPid:.1$" /proc/$pid/status; do sleep 0.1; done
		exec "$0" -c /etc/cluster/cluster.conf) &
		echo $! > /run/service.pid' "$RIG_BUILD/qdiskd" "$RIG_ST"
}
# shellcheck disable=SC2016	# for the shell in the node
service_runs() { node_exec 2 bash -c 'kill -0 "$(cat /run/service.pid)" 2> /dev/null'; }
service_gone() { ! service_runs; }
output_lines() { grep -c . "$RIG_ST/output"; }
tries() { node_exec 2 stat -c %y /run/qdiskd/refused; }
tried_since() { [ "$(tries)" != "$1" ]; }
notified() { grep -qa "$1" "$RIG_ST/notified"; }

first_start_without_disk_exits_with_the_reason() {
	corosync_start 1 2
	dd if=/dev/zero of="$RIG_LUN" bs=4096 count=1 conv=notrunc,fsync status=none
	node_spawn 2 socat -u UNIX-RECV:/run/notify.sock "CREATE:$RIG_ST/notified"
	await 30 node_exec 2 test -S /run/notify.sock
	as_service
	await 90 service_gone
	grep -q "^qdiskd: no device has the label 'rig'" "$RIG_ST/output"
	[ "$(output_lines)" = 1 ]
}

# If systemd restarted qdiskd for each attempt, every attempt would add eight lines to the journal.
later_starts_retry_in_one_process_and_log_once() {
	local i last
	as_service
	await 90 notified "READY=1"
	notified "STATUS=cannot start yet: no device has the label"
	for i in 1 2 3 4; do
		last=$(tries)
		await 90 tried_since "$last"
	done
	service_runs
	[ "$(output_lines)" -le 2 ] || { diag "$(cat "$RIG_ST/output")"; return 1; }
	grep -q "retrying every 5 s, next report in 60.0 s" "$RIG_ST/output"
}

tools_report_why_the_daemon_cannot_start() {
	refute node_exec 2 "$RIG_BUILD/qdisk-tool" status 2> "$RIG_ST/told"
	grep -q "qdiskd cannot start on this node, and keeps retrying: no device has the label 'rig'" "$RIG_ST/told"
	refute node_exec 2 "$RIG_BUILD/check_qdisk" > "$RIG_ST/told"
	grep -q "CRITICAL - qdiskd cannot start on this node, and keeps retrying: no device" "$RIG_ST/told"
}

waiting_process_starts_when_disk_appears() {
	mkqdisk_in 1 -y --overwrite -c /dev/qlun -l rig
	qdiskd_start 1
	await $((3 * (20 + RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
	service_runs
	grep -q "^qdiskd: starting now, after retrying for" "$RIG_ST/output"
	refute node_exec 2 test -e /run/qdiskd/refused
}

# qdiskd restarts itself, as after a move to another disk, and the path fails at that moment. It
# must keep retrying, because there is no caller that could handle the failure.
restart_keeps_retrying_when_disk_is_missing() {
	local pid
	pid=$(node_exec 2 cat /run/service.pid)
	node_exec 2 kill "$pid"
	await 60 service_gone
	qdiskd_stop 1
	dd if=/dev/zero of="$RIG_LUN" bs=4096 count=1 conv=notrunc,fsync status=none
	as_service QDISKD_RESTARTED="0 0"
	await 90 node_exec 2 grep -q "no device has the label 'rig'" /run/qdiskd/refused
	service_runs
	mkqdisk_in 1 -y --overwrite -c /dev/qlun -l rig
	await 90 status_is 2 .label rig
}

# The share is a directory of node 2 that is made to look like an NFS mount.
on_share() { node_exec 2 env QDISK_REBOOT=deny "$RIG_DIR/fake_mount.sh" "$RIG_ST" 'nfs nas:/q rw,hard' "$RIG_BUILD/$1" "${@:2}"; }
file_prepare() {
	node_power_cut 2
	node_boot 2
	corosync_start 2
	rm -f "$RIG_ST/file"
	sed "s|label=\"rig\"|device=\"$RIG_ST/file\"|" "$RIG_ST/n2/cluster.conf" > "$RIG_ST/file.conf"
}
link_on_a_share_is_refused() {
	file_prepare
	ln -s /dev/qlun "$RIG_ST/file"
	on_share qdiskd -f -c "$RIG_ST/file.conf" > "$RIG_ST/output" 2>&1 &
	await 30 grep -q 'file leads to a symbolic link' "$RIG_ST/output"
	refute wait $!
}
unsafe_permissions_of_a_file_are_reported() {
	file_prepare
	on_share mkqdisk -y -c "$RIG_ST/file" -l rig > /dev/null 2>&1
	chmod 666 "$RIG_ST/file"
	on_share qdisk-tool check -c "$RIG_ST/file.conf" > "$RIG_ST/output" || :
	grep -q disk-permissions "$RIG_ST/output"
	on_share qdiskd -f -c "$RIG_ST/file.conf" > "$RIG_ST/output" 2>&1 &
	await 90 grep -q 'file can be written or replaced by other users' "$RIG_ST/output"
	node_power_cut 2
}

# ---- A pair with outage_mode

reports() { qdisk_status "$1" '.problems[].text' | grep -qF "$2"; }
runs_without_disk() { reports "$1" "qdiskd was started without the quorum disk"; }

# pair_boots_without_disk MODE: both nodes boot while their paths are broken in this way.
pair_boots_without_disk() {
	node_power_cut 1 2
	lun_all "$1" rw
	cluster_join 1 2
	await 90 runs_without_disk 1
	await 90 runs_without_disk 2
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate 1,2
	since=$(rig_now)
}

pair_uses_disk_when_it_returns() {
	lun_all ok
	await $((3 * (30 + RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
	refute runs_without_disk 1
	refute runs_without_disk 2
	never_lost_quorum 1 2 "$since"
	no_node_fenced "$since"
}

# The first label is kept, to serve later as that of another disk with the same name.
pair_starts_with_disk() {
	cp "$RIG_LUN" "$RIG_ST/other"
	mkqdisk_in 1 -y --overwrite -c /dev/qlun -l rig
	cluster_restore
}

pair_starts_while_disk_hangs() {
	pair_boots_without_disk hang
	log_contains 1 "starting without the quorum disk, until it is back: no device has the label 'rig'"
	refute node_exec 1 "$RIG_BUILD/qdiskd" -n 2> /dev/null
	await 90 status_is 1 .verdict 'would survive the next failure.'
	pair_uses_disk_when_it_returns
}

# The first daemons after the power cut could not record their start on the disk.
why_does_not_deny_the_reboot() {
	node_exec 1 "$RIG_BUILD/qdisk-tool" why --json --since 1h | jq -r '.incidents[].text' > "$RIG_ST/told"
	diag "$(cat "$RIG_ST/told")"
	refute grep -E 'did not reboot|kept running' "$RIG_ST/told"
	grep -q 'the records of all nodes end' "$RIG_ST/told"
}

# refused_on_node_2 TEXT: a new daemon must exit with this reason.
refused_on_node_2() {
	refute node_exec 2 timeout 30 "$RIG_BUILD/qdiskd" -f 2> "$RIG_ST/told"
	grep -qF "$1" "$RIG_ST/told"
	refute grep -q "starting without" "$RIG_ST/told"
}

pair_starts_while_disk_fails_and_refuses_other_disks() {
	pair_boots_without_disk err
	cp "$RIG_LUN" "$RIG_ST/original"
	label_from "$RIG_ST/other"
	lun_all ok
	await 90 reports 1 "but this cluster's quorum disk has UUID"
	qdiskd_stop 2
	refused_on_node_2 "but this cluster's quorum disk has UUID"
	label_from /dev/zero
	refused_on_node_2 "no device has the label 'rig'"
	lun_all err rw
	label_from "$RIG_ST/original"
	qdiskd_start 2
	await 90 runs_without_disk 2
	pair_uses_disk_when_it_returns
}
label_from() { dd if="$1" of="$RIG_LUN" bs=4096 count=1 conv=notrunc,fsync status=none; }

# No new membership forms when this daemon starts, and its peer sends no liveness message to an evicted
# node. The daemon must still learn that its peer is running, or it would conclude that no node has the disk.
late_daemon_without_disk_knows_that_its_peer_runs() {
	local outages
	node_power_cut 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) status_is 1 '.nodes[1].evicted' true
	lun_path 2 err rw
	autostart off 2
	node_boot 2
	corosync_start 2
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate 1,2
	await 30 status_is 1 '.vote.state' cast
	nap 2 # until the echoes of the new membership have been delivered
	outages=$(log_count 2 "entering outage mode")
	qdiskd_start 2
	await 90 status_is 1 'any(.problems[]; .remedy | contains("to see its disk error"))' true
	nap 2 # several cycles, in each of which the daemon could enter outage mode
	refute log_grown 2 "entering outage mode" "$outages"
}

# ---- Three nodes with outage_mode

has_consent() { status_is "$1" '"\(.vote.state) \(.vote.reason)"' "cast outage-mode"; }
trio_starts_with_disk() { cluster_restore; }

# The slots of n2 and n3 keep their shutdown records, which have no outage flag.
minority_with_the_disk_yields_to_nodes_that_started_without_it() {
	local n
	for n in 3 2; do
		qdiskd_stop $n
		lun_path $n err rw
		node_exec $n "$RIG_BUILD/qdiskd" -t -n 2> /dev/null
		qdiskd_start $n
		await 90 has_consent $n
		node_exec $n test -e /var/lib/qdisk/diskless
	done
	since=$(rig_now)
	rig_split 1 "2 3"
	await $((3 * RIG_MEMBERSHIP_S)) node_blocked 1 1
	await $((3 * RIG_MASTER_S)) status_is 1 .vote.reason peer-may-be-in-outage-mode
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate 2,3
	never_lost_quorum 2 3 "$since"
	assert_no_split_brain "$since"
	rig_split "1 2 3"
	lun_all ok
	await $((3 * (30 + RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2 3
	qdiskd_stop 2
	refute node_exec 2 test -e /var/lib/qdisk/diskless
}

cluster_start 2 label=rig
scenario first_start_without_disk_exits_with_the_reason
scenario later_starts_retry_in_one_process_and_log_once
scenario tools_report_why_the_daemon_cannot_start
scenario waiting_process_starts_when_disk_appears
scenario restart_keeps_retrying_when_disk_is_missing
if dd if=/dev/zero of="$RIG_ST/direct" count=1 oflag=direct status=none && ! grep -q __asan_init "$RIG_BUILD/qdiskd"; then
	scenario link_on_a_share_is_refused
	scenario unsafe_permissions_of_a_file_are_reported
else
	skip file_on_a_share "needs direct I/O on tmpfs, and a build without sanitizers"
fi
if [ -c /dev/fuse ]; then
	rig_stop
	cluster_start 2 label=rig lun=faulty votes=1 quorumd='outage_mode="1"'
	scenario pair_starts_with_disk
	scenario pair_starts_while_disk_hangs
	scenario why_does_not_deny_the_reboot
	scenario pair_starts_while_disk_fails_and_refuses_other_disks
	scenario late_daemon_without_disk_knows_that_its_peer_runs
	rig_stop
	cluster_start 3 label=rig lun=faulty votes=2 quorumd='outage_mode="1"'
	scenario trio_starts_with_disk
	scenario minority_with_the_disk_yields_to_nodes_that_started_without_it
else
	skip pair_without_disk "no /dev/fuse"
fi
tap_done
