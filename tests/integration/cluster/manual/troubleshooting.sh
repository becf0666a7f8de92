#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# troubleshooting.sh: run each procedure of qdisk-troubleshooting(7) in the situation for which it is intended.
# Needs FUSE.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/integration/cluster/page.inc
. "$(dirname "$0")/../page.inc"
[ -c /dev/fuse ] || skip_all "no /dev/fuse"
cluster_enter "$@"

all_agree() { two_agree; }
quorate() { await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) status_is "$1" .corosync.quorate true; }

# follow SECTION: run the commands of the section on node 1, with the disks linked to the names that
# the page uses. Scenarios run in subshells, so a file records which disk is the quorum disk.
follow() {
	local old new
	read -r old new < "$RIG_ST/disks"
	node_exec 1 sh -c "mkdir -p /dev/mapper; ln -sf ../$old /dev/mapper/old; ln -sf ../$new /dev/mapper/new"
	page_follow 1 qdisk-troubleshooting.7 "$1"
}

diagnostic_commands_succeed() { follow "Checking the current state"; }

history_explains_why_a_node_was_fenced() {
	node_power_cut 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) nodes_quorate 1
	await $((3 * RIG_MASTER_S)) block_state 2 Evicted
	follow "Collecting information for a report"
	node_exec 1 grep -q n2 /var/tmp/qdisk-incident.html
	follow "Finding the cause"
	grep -q '^node 2 (n2): Evicted by node 1' "$RIG_ST/typed"
	cluster_restore
}

# Node 2 was the last node running. It stays off, and its fence device has no power.
one_node_is_back_after_a_power_failure() {
	local since
	node_power_cut 1
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) nodes_quorate 2
	: > "$RIG_ST/power-broken"
	node_power_cut 2
	since=$(rig_now)
	cluster_join 1
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) log_contains 1 "is starting and waits for n2"
	follow "Only one node is back after a power failure"
	quorate 1
	diag "quorate $(ms_between "$since" "$(rig_now)") ms after it began to boot"
	cluster_restore
}

other_site_is_gone() {
	local failed="fence node n2 failed, retrying in" before
	before=$(log_count 1 "$failed") # the previous scenario may have logged it too
	: > "$RIG_ST/power-broken"
	node_power_cut 2
	await $((3 * RIG_MASTER_S)) log_grown 1 "$failed" "$before"
	follow "A failed node cannot be fenced"
	await 15 status_is 1 '.fencing | length' 0
	quorate 1
	cluster_restore
}

# Repair both disks. The disk that was lost gets a different label, and serves as the replacement in
# the next scenario.
old_disk_is_back() {
	lun_all ok
	data_path all ok
	follow "The old disk has come back"
	awk '{ print $2, $1 }' "$RIG_ST/disks" > "$RIG_ST/swapped"
	mv "$RIG_ST/swapped" "$RIG_ST/disks"
	cluster_restore
}
disk_fails() { if grep -q '^qlun' "$RIG_ST/disks"; then lun_all err; else data_path all err; fi; }

disk_is_lost_and_all_nodes_run() {
	disk_fails
	await $((3 * RIG_VOTE_EXPIRY_S)) log_contains 1 "entering outage mode"
	follow "The disk is lost and all nodes are running"
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) two_agree
	old_disk_is_back
	never_lost_quorum 1 2 "$since"
}

# Node 2 cannot be fenced, because the site that held both it and the quorum disk is gone.
last_node_has_lost_the_disk() {
	: > "$RIG_ST/power-broken"
	node_power_cut 2
	disk_fails
	await 180 node_blocked 1 1
	follow "The disk is lost and only one node is left"
	quorate 1
	old_disk_is_back
}

PAGE_OFF=n2
cluster_start 2 votes=1 votes_unset=1 token=3000 default_times=1 lun=faulty data=4194304 label=alpha
echo qlun qdata > "$RIG_ST/disks"
scenario cluster_starts
scenario diagnostic_commands_succeed
scenario history_explains_why_a_node_was_fenced
scenario one_node_is_back_after_a_power_failure
scenario other_site_is_gone
scenario disk_is_lost_and_all_nodes_run
scenario last_node_has_lost_the_disk
tap_done
