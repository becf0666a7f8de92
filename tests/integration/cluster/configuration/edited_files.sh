#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# edited_files.sh: change the configuration of a running cluster behind qdiskd's back, as pcs, pvecm
# or an editor would. corosync.conf changes while cluster.conf does not, and some nodes miss the
# change. No such change may cause a split brain.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

# edit SED NODE...: change the corosync.conf of these nodes.
edit() {
	local n
	for n in "${@:2}"; do sed -i "$1" "$RIG_ST/n$n/corosync.conf"; done
}
# shellcheck disable=SC2046	# a list of words
edit_all() { edit "$1" $(all_nodes); }
# Make corosync reload its configuration on every node in this node's partition.
load() { node_exec "$1" timeout 30 corosync-cfgtool -R > "$RIG_ST/reload.out" 2>&1; }
all_run() {
	local n
	for n in $(all_nodes); do qdiskd_running "$n" || { diag "qdiskd on n$n has ended"; return 1; }; done
}
token_is() { [ "$(node_exec "$1" corosync-cmapctl -g runtime.config.totem.token | sed 's/.*= //')" = "$2" ]; }

# judged FILE: run "qdiskd -t" on node 1, where corosync runs with a token of 3000 ms.
judged() { node_exec 1 timeout 20 "$RIG_BUILD/qdiskd" -t -c "$RIG_ST/$1" > "$RIG_ST/judged" 2>&1; }

config_test_validates_new_file_instead_of_running_values() {
	local code=0
	sed 's/token="3000"/token="5000"/' "$RIG_ST/n1/cluster.conf" > "$RIG_ST/next.conf"
	judged next.conf || { diag "$(cat "$RIG_ST/judged")"; return 1; }
	grep -q '^	token: 5000$' "$RIG_ST/judged"
	grep -q 'quorum {' "$RIG_ST/judged"
	sed 's/<quorumd /&votes="many" /' "$RIG_ST/next.conf" > "$RIG_ST/bad.conf"
	judged bad.conf || code=$?
	[ "$code" = 78 ]
	# This file parses correctly but violates the timing constraints.
	sed 's/<quorumd /&tko="3" interval="20" /' "$RIG_ST/generate.conf" > "$RIG_ST/bad.conf"
	code=0
	judged bad.conf || code=$?
	[ "$code" = 78 ]
}

# A rejected configuration is reported to the caller of the reload, and remains in the status.
rejected_reload_fails_and_reports_the_reason() {
	local code=0 tool="$RIG_BUILD/qdisk-tool"
	cp "$RIG_ST/n1/cluster.conf" "$RIG_ST/good.conf"
	sed 's/<quorumd /&paranoid="perhaps" /' "$RIG_ST/good.conf" > "$RIG_ST/n1/cluster.conf"
	node_exec 1 timeout 60 "$tool" reload > "$RIG_ST/output" 2>&1 || code=$?
	[ "$code" = 1 ]
	grep -q '^qdisk-tool: reload: refused: .*paranoid="perhaps"' "$RIG_ST/output"
	await 15 status_is 1 '.config_rejected | test("perhaps")' true
	node_exec 1 timeout 20 "$tool" status | tr -s '[:space:]' ' ' > "$RIG_ST/output" # undo line wrapping
	grep -q 'qdiskd rejected the new configuration and kept the old one: .*perhaps' "$RIG_ST/output"
	cat "$RIG_ST/good.conf" > "$RIG_ST/n1/cluster.conf"
	node_exec 1 timeout 60 "$tool" reload > "$RIG_ST/output" 2>&1
	[ ! -s "$RIG_ST/output" ]
	await 15 status_is 1 .config_rejected null
	agree 1 2 3
}

# cluster.conf still has the old token timeout.
longer_token_causes_no_disruption() { causes_no_disruption token_grows; }
token_grows() {
	edit_all 's/^\ttoken: .*/\ttoken: 5000/'
	load 1
	await 15 token_is 1 5000
	await 15 log_contains 1 "attribute token: 3000 is ignored, because corosync runs with 5000"
	all_run
}

restarted_node_rejoins_after_token_change() {
	local n
	n=$(a_follower 1)
	qdiskd_stop "$n"
	corosync_stop "$n"
	corosync_start "$n"
	qdiskd_start "$n"
	await $((9 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2 3
}

# If corosync counted a vote for too long, the vote could outlive the node that cast it.
excessive_device_timeout_withdraws_vote_but_daemons_keep_running() {
	edit_all 's/^\t\ttimeout: .*/\t\ttimeout: 10000/'
	load 1
	await 15 status_is 1 .vote.state withdrawn
	all_run
	nodes_quorate 1,2,3
	log_contains 1 "quorum.device.timeout: 10000 exceeds withdraw_timeout (currently"
	edit_all "s/^\\t\\ttimeout: .*/\\t\\ttimeout: $CONF_DEVICE_TIMEOUT_MS/"
	load 1
	await 30 agree 1 2 3
}

# Without expected_votes and quorum.device.votes, corosync computes both from the node list.
removing_vote_counts_causes_no_disruption() { causes_no_disruption vote_counts_remove; }
vote_counts_remove() {
	edit_all '/expected_votes:/d; /^\t\tvotes: /d'
	load 1
	nap 1
	all_run
	total_votes_are 1 5
}

# Node 3 is cut off while the other two remove the quorum disk from their configuration.
isolated_node_stays_inquorate_when_peers_remove_the_disk() {
	rig_split '1 2' 3
	await $((6 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2
	await $((3 * RIG_MEMBERSHIP_S)) node_blocked 3 3
	edit '/^\tdevice {/,/^\t}/d; s/expected_votes: .*/expected_votes: 3/' 1 2
	load 1
	await 30 service_ended qdiskd 1
	await 30 service_ended qdiskd 2
	[ "$(service_status qdiskd 1)" = 0 ]
	await 30 status_is 3 .vote.reason_text "nodes with a different corosync.conf may be quorate without the quorum disk"
	nap $((CONF_VOTE_EXPIRY_MS / 1000 + 1)) # long enough for it to become master
	node_blocked 3 3
	nodes_quorate 1,2 # except for a few ms while corosync recalculated quorum
}

# Node 3 still has the old configuration. In that of the others, two of three nodes are quorate.
third_node_does_not_vote_alone_after_another_split() {
	rig_heal
	await $((6 * RIG_MEMBERSHIP_S)) nodes_quorate 1,2,3
	rig_split '1 2' 3
	await $((6 * RIG_MEMBERSHIP_S)) node_blocked 3 3
	nap $((CONF_VOTE_EXPIRY_MS / 1000 + 1))
	node_blocked 3 3
	rig_heal
}

# The log file and the status_file are on a file server that hangs. nopaths.c checks in every
# cluster test that a reload accesses no other file from the heartbeat thread either.
file_server() { pgrep -f "^[^ ]*faultlun $RIG_ST/data.img" | xargs kill "-$1"; }
reload_causes_no_disruption_while_file_server_hangs() {
	local n there=$RIG_ST/data.mnt
	for n in 1 2; do
		sed -i "s|<quorumd |&status_file=\"$there/status\" |; s|</cluster>|<logging to_logfile=\"yes\" logfile=\"$there/log\"/>&|" \
			"$RIG_ST/n$n/cluster.conf"
	done
	trap 'file_server CONT' EXIT
	file_server STOP
	causes_no_disruption loaded_again
	file_server CONT
	await 30 log_contains 1 "status_file $there/status: " # faultlun cannot create files
	await 30 log_contains 1 "log file $there/log: "
	conf_write
	loaded_again
}
loaded_again() {
	local n before=()
	for n in 1 2; do
		before[n]=$(log_count $n "configuration reloaded")
		service_signal qdiskd $n HUP
	done
	for n in 1 2; do await 60 log_grown $n "configuration reloaded" "${before[n]}"; done
}

# use_disk NODE LABEL: switch one node to another quorum disk by editing only its own cluster.conf.
use_disk() {
	sed -i "s/label=\"[^\"]*\"/label=\"$2\"/" "$RIG_ST/n$1/cluster.conf"
	qdiskd_stop "$1"
	qdiskd_start "$1"
}
other='another node uses a different quorum disk'
two_disks_in_one_cluster_give_no_votes() {
	mkqdisk_in 1 -y --overwrite -c /dev/qdata -l other > /dev/null 2>&1
	use_disk 1 other
	await $((6 * RIG_MEMBERSHIP_S)) status_is 1 .vote.reason_text "$other"
	await $((6 * RIG_MEMBERSHIP_S)) status_is 2 .vote.reason_text "$other"
	log_contains 2 "node n1 uses the quorum disk 'other', but this node uses a different one, 'rig'"
	nodes_quorate 1,2 # the node votes are enough
}
# Each node could become master on its own disk.
two_disks_after_a_split_give_no_votes() {
	rig_split 1 2
	await $((6 * RIG_MEMBERSHIP_S)) node_blocked 1 1
	await $((6 * RIG_MEMBERSHIP_S)) node_blocked 2 2
	nap $((CONF_VOTE_EXPIRY_MS / 1000 + 1))
	node_blocked 1 1
	node_blocked 2 2
	rig_heal
}
one_disk_again_gives_votes() {
	use_disk 1 rig
	await $((9 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2
}

# Node 1 is alone on a disk that node 2 has never used. With a vote, both nodes would be quorate.
new='the quorum disk is new and some nodes have not used it yet'
fence_ack_all() { printf '%s\n' "$2" | node_exec "$1" timeout 20 "$RIG_BUILD/qdisk-tool" fence-ack --all > "$RIG_ST/output" 2>&1; }
new_disk_gives_no_vote_to_one_node_alone() {
	rig_split 1 2
	mkqdisk_in 1 -y --overwrite -c /dev/qdata -l new > /dev/null 2>&1
	use_disk 1 new
	await $((3 * (2 * RIG_MEMBERSHIP_S + RIG_VOTE_EXPIRY_S))) nodes_quorate 2
	await $((3 * RIG_VOTE_EXPIRY_S)) status_is 1 ".vote.reason_text | startswith(\"$new\")" true
	node_blocked 1 1
}
# Node 2 is gone for good, as after the loss of a site. The administrator confirms that it is off.
last_node_is_quorate_on_fresh_disk_after_manual_confirmation() {
	node_power_cut 2
	refute fence_ack_all 1 "" || { diag "$(cat "$RIG_ST/output")"; return 1; }
	grep -q '^n2$' "$RIG_ST/output"
	await $((3 * RIG_MASTER_S)) fence_ack_all 1 n2 || { diag "$(cat "$RIG_ST/output")"; return 1; }
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) nodes_quorate 1
	fence_ack_all 1 "" && grep -q 'is not waiting for any node' "$RIG_ST/output"
}

cluster_start 2 votes=1 data=4194304 default_times=1 quorumd='master_wins="0"'
scenario cluster_starts
scenario reload_causes_no_disruption_while_file_server_hangs
scenario two_disks_in_one_cluster_give_no_votes
scenario two_disks_after_a_split_give_no_votes
scenario one_disk_again_gives_votes
scenario new_disk_gives_no_vote_to_one_node_alone
scenario last_node_is_quorate_on_fresh_disk_after_manual_confirmation
rig_stop

cluster_start 3 token=3000 default_times=1
scenario cluster_starts
scenario config_test_validates_new_file_instead_of_running_values
scenario rejected_reload_fails_and_reports_the_reason
scenario longer_token_causes_no_disruption
scenario restarted_node_rejoins_after_token_change
scenario excessive_device_timeout_withdraws_vote_but_daemons_keep_running
scenario removing_vote_counts_causes_no_disruption
scenario isolated_node_stays_inquorate_when_peers_remove_the_disk
scenario third_node_does_not_vote_alone_after_another_split
tap_done
