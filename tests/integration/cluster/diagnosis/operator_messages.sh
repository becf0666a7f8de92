#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# operator_messages.sh: check that problems in a two-node cluster are reported promptly, in
# plain language and with a command that resolves them. The test extracts these commands from the
# log and runs them. Needs FUSE.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
[ -c /dev/fuse ] || skip_all "no /dev/fuse"
cluster_enter "$@"

all_agree() { two_agree; }

# status_contains NODE TEXT: succeed if "qdisk-tool status" prints the text, ignoring line wrapping.
status_contains() {
	node_exec "$1" timeout 5 "$RIG_BUILD/qdisk-tool" status > "$RIG_ST/status" 2>&1 || :
	tr -s '\n ' ' ' < "$RIG_ST/status" | grep -qF -- "$2" || { sed 's/^/# /' "$RIG_ST/status"; return 1; }
}
quietly() { "$@" > /dev/null; }

cluster_is_safe() {
	cluster_restore
	await 15 quietly status_contains 1 "Cluster rig would survive the next failure."
	node_exec 1 "$RIG_BUILD/qdisk-tool" status | sed 's/^/# /'
}

# Node 2 is a corosync member but could not take over. The healthy node must report that.
peers_report_member_that_is_missing_from_the_disk() {
	qdiskd_stop 2
	await $((3 * RIG_MASTER_S)) quietly status_contains 1 "n2 is a corosync member, but is not active on the quorum disk > run 'systemctl start qdiskd"
	status_contains 1 "Cluster rig would NOT survive the next failure."
	node_exec 1 timeout 30 "$RIG_BUILD/qdisk-tool" check --json 2> /dev/null |
		jq -e '.findings[] | select(.name == "node-absent" and .severity == "warning")' > /dev/null
	await 135 log_contains 1 "n2 is a corosync member, but is not active on the quorum disk; remedy: run 'systemctl start qdiskd"
	qdiskd_start 2
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) log_contains 1 "problem no longer reported: n2 is a corosync member"
}

status_reports_failing_disk_with_its_error() {
	cluster_restore
	lun_all err
	await 15 quietly status_contains 1 "quorum disk I/O has been failing on this node for"
	await $((3 * RIG_VOTE_EXPIRY_S)) log_contains 1 "$REJOINING"
	status_contains 1 ": Input/output error"
	await 15 status_is 1 .vote.reason_text "I/O to the quorum disk is failing"
	await 15 status_is 1 .vote.reason disk-failing
	lun_all ok
	cluster_restore
}

# typed NODE TEXT: run the qdisk-tool command at the end of the last log line that contains TEXT.
typed() {
	local command
	command=$(grep -F -- "$2" "$RIG_ST/n$1/qdiskd.out" | tail -n 1 | grep -o "qdisk-tool [^']*")
	diag "typed on n$1: $command"
	# shellcheck disable=SC2086	# a command line
	node_exec "$1" "$RIG_BUILD"/$command -y -y
}

logged_command_resolves_failed_fencing() {
	local m other
	m=$(a_master)
	other=$(others "$m")
	: > "$RIG_ST/power-broken"
	node_power_cut "$other"
	await $((3 * RIG_MASTER_S)) log_contains "$m" "fence node n$other failed, retrying in"
	await 15 quietly status_contains "$m" "is powered off, run 'qdisk-tool fence-ack n$other'"
	await $((3 * RIG_MEMBERSHIP_S)) typed "$m" "fence node n$other failed, retrying in"
	await 15 status_is "$m" '.fencing | length' 0
	cluster_restore
}

# The master dies while it is the sole survivor. The other node boots and cannot know that the
# master is dead.
waiting_startup_logs_what_it_waits_for() {
	local last back
	last=$(a_master)
	back=$(others "$last")
	node_power_cut "$back"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$last"
	node_power_cut "$last"
	cluster_join "$back"
	await $((3 * RIG_MASTER_S)) log_contains "$back" "until node n$last gives up its vote or is fenced"
	await $((3 * RIG_VOTE_EXPIRY_S)) typed "$back" "gives up its vote or is fenced"
	await $((3 * RIG_MASTER_S)) status_is "$back" .corosync.quorate true
	cluster_restore
}

# The sole survivor permanently loses the quorum disk. Replace the disk as the log advises.
lost_disk_is_replaced_by_following_the_log() {
	local m
	m=$(a_master)
	node_power_cut "$(others "$m")"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$m"
	lun_all err
	await 270 log_contains "$m" "label a replacement with 'mkqdisk -c DEVICE -l rig'"
	lun_limited 20 mkqdisk_in "$m" -y --overwrite -c /dev/qdata -l rig > "$RIG_ST/mkqdisk.out" 2>&1
	qdiskd_kill "$m"
	qdiskd_start "$m"
	await $((3 * RIG_VOTE_EXPIRY_S)) log_contains "$m" "start them, or verify they are off and run 'qdisk-tool fence-ack --all'"
	await $((3 * RIG_MASTER_S)) goes "$m"
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) status_is "$m" .corosync.quorate true
	lun_all ok
}
# Confirm that the other node is off by typing its name, as an administrator would.
goes() { echo "n$(others "$1")" | node_exec "$1" timeout 20 "$RIG_BUILD/qdisk-tool" fence-ack --all > "$RIG_ST/fence-ack.out" 2>&1; }

# Maintenance that is announced on one node must take effect, and be displayed, on both.
maintenance_is_announced_once() {
	local tool="$RIG_BUILD/qdisk-tool"
	node_exec 1 "$tool" maintenance 30m "array firmware" > "$RIG_ST/output"
	log_contains 1 "maintenance: array firmware"
	await 15 log_contains 2 "maintenance window of 1800 s announced by node n1"
	await 15 quietly status_contains 2 "The maintenance window ends in 30 min"
	await 30 quietly status_contains 2 "Reason: array firmware"
	status_contains 1 "Reason: array firmware"
	node_exec 2 "$tool" maintenance end > "$RIG_ST/output"
	await 15 log_contains 1 "the maintenance window has ended"
	await 15 status_is 1 .maintenance_s 0
	for _ in 1 2 3 4 5; do # in quick succession, as a script would
		node_exec 2 "$tool" maintenance 10m > "$RIG_ST/output"
		node_exec 1 "$tool" maintenance end > "$RIG_ST/output"
		status_is 2 .maintenance_s 0
	done
	refute node_exec 1 "$tool" maintenance 25h > "$RIG_ST/output" 2>&1
}

# unconfirmed_by NODE PEER ARGUMENT: succeed if "qdisk-tool maintenance ARGUMENT" fails on the node,
# claims no success, and says that it must be run on the peer.
unconfirmed_by() {
	local output=$RIG_ST/output.$1
	refute node_exec "$1" "$RIG_BUILD/qdisk-tool" maintenance "$3" > "$output" 2>&1 &&
		grep -q "run the same command on n$2," "$output" &&
		refute grep -q "The maintenance window has" "$output"
}

# is_critical NODE REGEX: succeed if check_qdisk is critical on the node, and if it and the log both
# show this problem.
is_critical() {
	node_exec "$1" "$RIG_BUILD/check_qdisk" > "$RIG_ST/told" || :
	grep -qE "^QDISK CRITICAL - .*$2" "$RIG_ST/told" && grep -qE "$2" "$RIG_ST/n$1/qdiskd.out" &&
		diag "n$1: $(cat "$RIG_ST/told")"
}

# First the daemon and then the whole node fails during a window.
failed_node_is_reported_until_the_window_ends() {
	local m other
	m=$(a_master)
	other=$(others "$m")
	node_exec "$m" "$RIG_BUILD/qdisk-tool" maintenance 10m > "$RIG_ST/output"
	qdiskd_kill "$other"
	await 90 is_critical "$m" "n$other will be fenced after vote_lifetime, but not during.*its qdiskd has stopped"
	node_power_cut "$other"
	await 90 quietly status_contains "$m" "after the maintenance window, because it has failed"
	await 90 quietly node_exec "$m" "$RIG_BUILD/qdisk-tool" maintenance end
	await 90 fenced_once "$other" "$since"
	await 30 log_contains "$m" "problem no longer reported: n$other will be fenced"
	cluster_restore
}

# Add a second link on which node 2 cannot answer, and then repair it.
link_that_is_down_is_reported() {
	node_exec 1 ip address add 10.77.1.1/24 dev eth0
	node_exec 2 ip address add 10.77.1.2/32 dev lo
	node_exec 2 ip route add blackhole 10.77.1.1
	conf_write_corosync sed -E "s/ring0_addr: $RIG_NET\.([0-9]+)/&\nring1_addr: 10.77.1.\1/"
	node_exec 1 timeout 30 corosync-cfgtool -R > /dev/null
	await 180 quietly status_contains 1 "a corosync link is down: link 1 to n2 >"
	log_contains 1 "a corosync link is down: link 1 to n2; remedy"
	node_exec 2 ip route replace 10.77.1.1 dev eth0
	await 180 log_contains 1 "problem no longer reported: a corosync link is down"
	conf_write
	node_exec 1 timeout 30 corosync-cfgtool -R > /dev/null
}

# Node 1 is a corosync member without the disk, so no command passes in either direction.
maintenance_fails_unless_every_member_confirms() {
	local before other
	cluster_restore
	node_exec 1 "$RIG_BUILD/qdisk-tool" maintenance 30m > "$RIG_ST/output"
	before=$(log_count 1 "$REJOINING")
	lun_path 1 err
	await 180 log_grown 1 "$REJOINING" "$before"
	await 60 is_critical 1 "n1 may be fenced after path_timeout.*on a node that has the disk"
	await 60 is_critical 2 "n1 will be fenced after path_timeout.*'qdisk-tool maintenance DURATION' on n2"
	unconfirmed_by 2 1 1h &
	other=$!
	unconfirmed_by 1 2 end
	wait "$other"
	status_is 1 .maintenance_s 0
	status_is 2 '.maintenance_s > 1800' true
	lun_path 1 ok
	cluster_restore
	await 90 quietly node_exec 2 "$RIG_BUILD/qdisk-tool" maintenance end
	status_is 1 .maintenance_s 0
}

REJOINING="this node will rejoin when"
# The startup wait and outage mode would hide the messages about the wait for a vote to expire.
cluster_start 2 votes=1 votes_unset=1 lun=faulty data=4194304 \
	quorumd='reboot="0" fence="agents" outage_mode="0" startup_fence_delay="0"'
scenario cluster_is_safe
scenario maintenance_is_announced_once
scenario peers_report_member_that_is_missing_from_the_disk
scenario status_reports_failing_disk_with_its_error
scenario maintenance_fails_unless_every_member_confirms
scenario failed_node_is_reported_until_the_window_ends
scenario link_that_is_down_is_reported
scenario logged_command_resolves_failed_fencing
scenario waiting_startup_logs_what_it_waits_for
scenario lost_disk_is_replaced_by_following_the_log
tap_done
