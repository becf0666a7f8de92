#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# coordinated_restart.sh: change the timings and the quorum disk of a running cluster without
# losing quorum. Timings change on one node at a time. A change of the disk needs a coordinated
# restart: each daemon waits until all nodes have requested the same change, and then restarts.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

# Print the properties of each daemon that must not change: pid, name, privileges and scheduling.
selves() {
	local n pid
	for n in $(all_nodes); do
		pid=$(service_pid qdiskd "$n")
		node_exec "$n" grep -E '^(Name|Pid|Cap...|SigBlk|NoNewPrivs|Threads):' "/proc/$pid/status"
		# shellcheck disable=SC2016	# awk's
		node_exec "$n" awk '{ print "priority", $40, "policy", $41 }' "/proc/$pid/stat"
		node_exec "$n" cat "/proc/$pid/oom_score_adj"
	done
}

# The nodes temporarily run with different timings, and no daemon restarts.
timings_change_on_one_node_after_the_other() {
	local before n
	before=$(selves)
	for n in 2 1 3; do
		conf_set interval=$((100 + 20 * n)) tko=$((16 - n))
		told $n
		await 30 status_is $n '"\(.timings.interval_ms) \(.timings.tko)"' "$((100 + 20 * n)) $((16 - n))"
		nap 2 # let the peers apply its advertised timings for a while
		await $((3 * RIG_MASTER_S)) agree "$(all_nodes)"
	done
	conf_set interval=100 tko=10
	told 1 2 3
	for n in 1 2 3; do await 30 status_is $n .timings.tko 10; done
	[ "$(selves)" = "$before" ] || { diff <(echo "$before") <(selves) | sed 's/^/# /'; return 1; }
	cluster_undisturbed "$since"
}

# The cluster keeps running, and each node reports which values differ.
nodes_report_which_configured_values_differ() {
	local says='[.problems[] | select(.name == "differs").text] | join("")'
	conf_set interval=140 tko=10
	told 2
	await 90 log_contains 1 "the nodes are using different settings: interval 100 here, 140 on node n2"
	await 90 log_contains 2 "the nodes are using different settings: interval 140 here, 100 on node n1; interval 140 here, 100 on node n3"
	status_is 2 "$says" "the nodes are using different settings: interval 140 here, 100 on node n1; interval 140 here, 100 on node n3"
	conf_set interval=100 tko=10
	told 2
	await 30 status_is 1 "$says" ""
	cluster_undisturbed "$since"
}

# The change does not concern the other nodes, so the restart is left to the administrator.
device_path_change_requires_a_restart_and_other_changes_apply() {
	local starts
	starts=$(log_count 1 "Quorum Daemon Initializing")
	sed -i "s|label=\"$CONF_label\"|device=\"/dev/qlun\"|; s|tko_up=\"[0-9]*\"|tko_up=\"4\"|" "$RIG_ST/n1/cluster.conf"
	node_exec 1 "$RIG_BUILD/qdisk-tool" reload > "$RIG_ST/reload.out"
	grep -q "restart required to apply label, device;" "$RIG_ST/reload.out"
	await 30 log_contains 1 "restart required to apply label, device;"
	await 30 status_is 1 '.problems[] | select(.name == "restart").text' "restart required to apply label, device"
	await 30 status_is 1 .timings.tko_up 4
	refute log_grown 1 "Quorum Daemon Initializing" "$starts"
	qdiskd_stop 1
	qdiskd_start 1
	await $((3 * RIG_MASTER_S)) agree "$(all_nodes)"
	status_is 1 .restart null
	cluster_undisturbed "$since"
}

# Write a new label to the second LUN, on all its paths.
second_lun_is() { mkqdisk_in 1 -y --overwrite -c /dev/qdata -l "$1" > "$RIG_ST/mkqdisk.out" 2>&1; }

disk_migration_starts_when_all_nodes_have_reloaded() {
	second_lun_is rig2
	conf_set tko=10 label=rig2
	told 1 3
	await 30 log_contains 3 "(label or device) is waiting for node n2 to load it too"
	agree "$(all_nodes)"
	told 2
	for n in 1 2 3; do await 30 status_is $n .label rig2; done
	await $((3 * RIG_MASTER_S)) agree "$(all_nodes)"
	cluster_undisturbed "$since"
}

# The node still has the old configuration, which refers to a disk that all other nodes have left.
node_refuses_to_start_on_old_disk_after_migration() {
	local rc=0
	conf_set tko=10 label=rig2
	conf_derive
	qdiskd_stop 2
	CONF_label=rig conf_cluster > "$RIG_ST/n2/cluster.conf"
	node_exec 2 timeout 30 "$RIG_BUILD/qdiskd" -f -c /etc/cluster/cluster.conf > "$RIG_ST/refusal" 2>&1 || rc=$?
	sed 's/^/# /' "$RIG_ST/refusal"
	[ $rc = 78 ]
	grep -q "node n1 has migrated from this quorum disk to the one labeled 'rig2'; configure that label" "$RIG_ST/refusal"
	refute qdiskd_running 2
	conf_cluster > "$RIG_ST/n2/cluster.conf"
	qdiskd_start 2
	await $((3 * RIG_MASTER_S)) agree "$(all_nodes)"
}

# Two of three nodes have two of five votes, so they would lose quorum without the quorum disk.
disk_migration_is_rejected_if_node_votes_are_insufficient() {
	conf_set tko=10 label=rig4
	node_power_cut 3
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2
	told 1
	await 90 log_contains 1 "the current members have too few votes to keep quorum"
	status_is 1 .restart null
	never_lost_quorum 1 2 "$since"
	conf_set label=rig3
	conf_derive
	conf_cluster > "$RIG_ST/n1/cluster.conf"
	cluster_restore
}

# One node reverts the change with a reload. The others must not restart without that node.
reload_cancels_pending_disk_migration() {
	mkqdisk_in 1 -y --overwrite -c /dev/qlun -l rig3 > "$RIG_ST/mkqdisk.out" 2>&1
	conf_set tko=10 label=rig3
	told 1 2
	await 30 status_is 1 '.restart.awaits | join(" ")' 3
	conf_set label=rig2
	told 1
	await 9 log_contains 1 "is canceled: the change was reverted"
	await 9 status_is 2 '.restart.awaits | join(" ")' "1 3"
	status_is 1 .restart null
	told 2
	await 9 status_is 2 .restart null
	agree "$(all_nodes)"
	cluster_undisturbed "$since"
}

# Succeed if qdiskd has reaped the child process that read the new disk.
has_no_zombie() {
	local pid zombies
	pid=$(service_pid qdiskd "$1")
	zombies=$(node_exec "$1" sh -c "awk '/^Name/ { name = \$2 } /^State/ { z = \$2 == \"Z\" }
		/^PPid/ && z && name == \"qdiskd\" && \$2 == $pid { print name }' /proc/[0-9]*/status 2> /dev/null") || :
	[ -z "$zombies" ] || { diag "zombies: $zombies"; return 1; }
}

# qdiskd is stopped while it waits for the other nodes. That must not be recorded as a move to the
# new disk, so it can start again with the old configuration.
stop_during_pending_migration_keeps_old_disk_usable() {
	mkqdisk_in 1 -y --overwrite -c /dev/qlun -l rig3 > "$RIG_ST/mkqdisk.out" 2>&1
	conf_set tko=10 label=rig3
	told 2
	await 30 status_is 2 '.restart.awaits | join(" ")' "1 3" # the previous scenario has logged the same line
	log_contains 2 "(label or device) is waiting for nodes n1, n3 to load it too"
	await 6 has_no_zombie 2
	qdiskd_stop 2
	conf_set label=rig2
	conf_derive
	conf_cluster > "$RIG_ST/n2/cluster.conf"
	qdiskd_start 2
	await $((3 * RIG_MASTER_S)) agree "$(all_nodes)"
	cluster_undisturbed "$since"
}

# The node is cut off and given a fresh quorum disk. If that disk gave it votes, both partitions
# would be quorate.
fresh_disk_gives_no_votes_even_after_a_restart() {
	local since new="vote withdrawn: the quorum disk is new" count
	since=$(rig_now)
	conf_set tko=10 label=rig3 # as the previous scenario left it
	conf_derive
	second_lun_is "$CONF_label"
	qdiskd_stop 3
	rig_split "1 2" 3
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2
	sed -i "s|label=\"$CONF_label\"|device=\"/dev/qdata\"|" "$RIG_ST/n3/cluster.conf"
	qdiskd_start 3
	await $((3 * RIG_MASTER_S)) log_contains 3 "$new"
	count=$(log_count 3 "$new")
	qdiskd_stop 3
	qdiskd_start 3
	await $((3 * RIG_MASTER_S)) log_grown 3 "$new" "$count"
	node_blocked 3 3
	qdiskd_stop 3
	second_lun_is unused
	rig_heal
	conf_cluster > "$RIG_ST/n3/cluster.conf"
	qdiskd_start 3
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$(all_nodes)"
	never_lost_quorum 1 2 "$since"
	no_node_died "$since"
}

# The node was down when the change was requested, and starts with the new configuration. It would
# be alone on the new disk.
node_refuses_to_start_on_new_disk_before_migration() {
	local since rc=0
	since=$(rig_now)
	qdiskd_stop 3
	conf_set tko=10 label=rig3
	conf_derive
	conf_cluster > "$RIG_ST/n3/cluster.conf"
	told 1
	await 30 status_is 1 '.restart.awaits | join(" ")' 2
	node_exec 3 timeout 30 "$RIG_BUILD/qdiskd" -f -c /etc/cluster/cluster.conf > "$RIG_ST/refusal" 2>&1 || rc=$?
	sed 's/^/# /' "$RIG_ST/refusal"
	[ $rc = 78 ]
	grep -q "this disk is reserved for a migration from another quorum disk" "$RIG_ST/refusal"
	told 2
	for n in 1 2; do await 30 status_is $n .label rig3; done
	qdiskd_start 3
	await $((3 * RIG_MASTER_S)) agree "$(all_nodes)"
	cluster_undisturbed "$since"
}

# The node dies while the others wait for it. They need its node vote to stay quorate during the
# restart, so they wait until its corosync is back. Its qdiskd starts only afterward, because it
# would refuse to start with the new configuration while the others still use the old one.
disk_migration_waits_only_for_node_vote_of_dead_node() {
	second_lun_is rig4
	conf_set tko=10 label=rig4
	told 1 2
	await 30 status_is 1 '.restart.awaits | join(" ")' 3
	conf_cluster > "$RIG_ST/n3/cluster.conf"
	node_power_cut 3
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) log_contains 1 "is waiting until the members have quorum without the quorum disk vote"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2
	status_is 1 .label rig3
	node_boot 3
	corosync_start 3
	for n in 1 2; do await $((3 * (RIG_MEMBERSHIP_S + RIG_VOTE_EXPIRY_S))) status_is $n .label rig4; done
	qdiskd_start 3
	await $((3 * RIG_MASTER_S)) agree "$(all_nodes)"
	never_lost_quorum 1 2 "$since"
}

cluster_start 3 token=3000 interval=100 y=2500 data=4194304
set_up cluster_restore
scenario timings_change_on_one_node_after_the_other
scenario nodes_report_which_configured_values_differ
scenario device_path_change_requires_a_restart_and_other_changes_apply
scenario disk_migration_starts_when_all_nodes_have_reloaded
scenario node_refuses_to_start_on_old_disk_after_migration
scenario reload_cancels_pending_disk_migration
scenario stop_during_pending_migration_keeps_old_disk_usable
scenario node_refuses_to_start_on_new_disk_before_migration
scenario fresh_disk_gives_no_votes_even_after_a_restart
scenario_long disk_migration_is_rejected_if_node_votes_are_insufficient
scenario_long disk_migration_waits_only_for_node_vote_of_dead_node
tap_done
