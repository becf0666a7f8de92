#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shared_network.sh: no healthy machine loses power when a network fails that carries both corosync
# and the quorum disk, as with iSCSI or NFS. Needs FUSE. healthy.inc describes the clusters.
# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "$0")/healthy.inc"
cluster_enter "$@"
SHORT_RACES=1
kinds_choose none
LUN=faulty

# This outlasts the turns of both nodes in a fence race, and a request that the agent is still retrying.
AFTERMATH_S=20

master_moves_to_n2() {
	qdiskd_stop 1
	await 90 status_is 2 .master 2
	qdiskd_start 1
	await 90 status_is 1 '"\(.master) \(.safe)"' "2 true"
}

# The BMCs are on a management network, so both nodes can fence. n1 loses its cable, and has the first
# turn in a race. Without a quorum disk, the fence delay lets it win, although it cannot serve.
pulled_cable_resets_only_one_node() {
	local survivor=1 victim=2 server
	second_network
	if has_disk; then
		survivor=2 victim=1
		master_moves_to_n2
	fi
	server=$(server_pid 2)
	shared_cable_down 1
	unreachable 2 1
	node_exec 1 ping -q -c 1 -w 3 "$(bmc_address 2)" > /dev/null
	disk_was_hit 1
	await 120 has_died $victim
	power_requests_are n$victim
	await 120 cluster_recovered_on $survivor
	steadily $AFTERMATH_S power_requests_are n$victim
	if has_disk; then
		await 30 served_by 2
		[ "$(server_pid 2)" = "$server" ]
	fi
}

# add-disk leaves fence_delay at its default if it finds only a short delay.
default_lead_suffices_for_slow_bmcs() {
	refute grep fence_delay: "$RIG_ST/n1/corosync.conf"
	pulled_cable_resets_only_one_node
}
cluster_recovered_on() { node_quorate "$1" "$1" && pacemaker_online "$1"; }

# The BMCs are behind the same switch. A request that a node sent during the outage would take effect
# when the switch returns. That resets both nodes of a pair without a quorum disk.
long_outage_of_the_only_switch_resets_no_node() {
	local n
	shared_cable_down "1 2"
	for n in 1 2; do disk_was_hit $n; done
	nap 90
	for n in 1 2; do node_blocked $n $n; done
	shared_cable_up "1 2"
	steadily $AFTERMATH_S power_requests_are ""
	cluster_is_complete
	power_requests_are ""
	no_node_died "$since"
}

reports_difference() { qdisk_status "$1" '.problems[].text' | grep -q 'fence_delay [0-9]* here'; }

# By its own setting, n1 would begin its first round 1.5 s before n2 begins its own.
pair_with_different_delays_resets_only_one_node() {
	second_network
	node_exec 1 sed -i --follow-symlinks '/fence_delay/d' /etc/corosync/corosync.conf
	setting_add fence_delay 10s 1
	await 20 reports_difference 2
	shared_cable_down "1 2"
	disk_was_hit 1
	disk_was_hit 2
	await 120 has_died 2
	steadily $AFTERMATH_S power_requests_are n2
}

# The link between two rooms fails, and the storage is in that of n3. The BMCs are on a management
# network, and take longer than vote_expiry_wait.
majority_without_the_disk_has_fence_delay_to_fence_the_minority() {
	local server
	second_network
	! has_disk || setting_add fence_delay 45s
	server=$(server_pid 1)
	cable_down 3
	disk_path "1 2" hang rw
	disk_was_hit 1
	await 120 has_died 3
	power_requests_are n3
	[ "$(server_pid 1)" = "$server" ]
}

scenario_reset() { :; } # each scenario has its own cluster

for kind in $KINDS; do
	cluster_replace "$kind" 2 2
	# With two_node, both partitions keep quorum by design, so that is no failure there.
	has_disk || SCENARIO_CHECKED_UNTIL=$((1 << 62))
	scenario pulled_cable_resets_only_one_node
	if long_or_skip majority_without_the_disk_has_fence_delay_to_fence_the_minority; then
		BMC_LAG_S=30 cluster_replace "$kind" 3 1
		scenario majority_without_the_disk_has_fence_delay_to_fence_the_minority
	fi
	has_disk || continue
	BMC_LAG_S=6 SHORT_RACES='' cluster_replace "$kind" 2 2
	scenario default_lead_suffices_for_slow_bmcs
	cluster_replace "$kind" 2 1
	scenario long_outage_of_the_only_switch_resets_no_node
	if [ "$kind" = add ] && long_or_skip pair_with_different_delays_resets_only_one_node; then
		BMC_LAG_S=4 cluster_replace add 2 1
		scenario pair_with_different_delays_resets_only_one_node
	fi
done
tap_done
