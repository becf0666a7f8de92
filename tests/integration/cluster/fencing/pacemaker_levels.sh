#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# pacemaker_levels.sh: test fencing levels, and devices that hang, in a pair whose corosync.conf
# has no node names. Each node has a BMC at level 1, and two PDUs together at level 2. At first n1 is
# the master and runs the service. Needs Pacemaker.
# shellcheck source=tests/integration/cluster/fencer.inc
. "$(dirname "$0")/../fencer.inc"
pacemaker_needed stonith_admin
cluster_enter "$@"

scenario_reset() { tap_done; exit 1; }	# each scenario continues the previous one

# Pacemaker does not monitor the devices, so every query after their start comes from qdiskd.
resources() {
	local n id
	for n in 1 2; do
		for id in bmc$n left$n right$n; do pdu_device "$id" $n; done
		fencing_level $n 1 bmc$n
		fencing_level $n 2 left$n,right$n
	done
	primitive db ocf:pacemaker:Dummy monitor=5
	prefers db 1
}

has_problem() { status_is "$1" "any(.problems[]; .name == \"$2\")" true; }

nodes_without_names_have_their_devices_tested() {
	local id
	fencer_restore
	status_is 1 .master 1
	refute node_exec 1 corosync-cmapctl -g nodelist.node.0.name
	tool 1 test-fence
	for id in bmc2 left2 right2; do output_has ": $id (fence_switch) answers"; done
	output_has " can be fenced$"
	await 30 status_is 1 .safe true
}

level_with_one_broken_pdu_does_not_work() {
	touch "$RIG_ST"/refuses.{bmc2,right2}
	refute tool 1 test-fence
	output_has ": left2 (fence_switch) answers"
	output_has " CANNOT BE FENCED from this node"
	await 30 status_is 1 '"\(.safe) \(.fence_devices[].can_fence)"' "false false"
	rm "$RIG_ST/refuses.right2"
}

broken_first_level_is_lost_redundancy() {
	local n
	touch "$RIG_ST"/refuses.bmc{1,2}
	for n in 1 2; do
		refute tool $n test-fence
		output_has ": bmc$((3 - n)) (fence_switch) FAILS"
		output_has " can be fenced, but has lost redundancy"
		await 30 status_is $n '.fence_devices[] | "\(.node) \(.can_fence)"' "$((3 - n)) true"
		has_problem $n fence-device
	done
	for n in 1 2; do await 30 refute has_problem $n no-recovery; done
	status_is 2 '.if_lost[] | select(.loss == "master").survives' true
}

# The master's switch port stops forwarding. It keeps its carrier, so only the fence devices show
# which node is isolated. The PDUs are slow, so that the requests of qdiskd and Pacemaker overlap.
isolated_master_loses_although_the_first_level_is_broken() {
	resource_runs db 1
	switch_log_clear
	echo 3 > "$RIG_ST/power-slow"
	rig_split 2 1
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + 20))) resource_runs db 2
	rm "$RIG_ST/power-slow"
	[ -n "$(node_deaths 1 "$since")" ]
	[ "$(requests_of 1)" = 0 ]
}

# Pacemaker turns both PDUs off and then on. The BMC's failures are not of interest.
reboot_through_two_pdus_is_one_operation() {
	await 90 fencing_is_over 2
	sed -i '/ bmc1 /d' "$RIG_ST/switch.log"
	steadily 3 switchings_are "left1 off, right1 off, left1 on, right1 on"
	node_on 1
}

# After a power failure, only n2 boots. It has no quorum until it has waited for n1 and has had it
# fenced.
lone_node_starts_by_fencing_through_two_pdus() {
	fencer_restore
	node_power_cut 1 2
	startup_fence_delay_set 5s
	switch_log_clear
	node_boot 2
	corosync_start 2
	qdiskd_start 2
	pacemaker_start 2
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S + 40))) resource_runs db 2
	await 90 fencing_is_over 2
	[ "$(grep -c 'right1 off' "$RIG_ST/switch.log")" = 1 ]
	[ "$(sample_first 2 "$since" 1 2)" -gt "$(awk '$2 == "off" && $3 == "n1" { at = $1 } END { print at }' "$RIG_ST/fence.log")" ]
	switch_faults_clear
}

fence_test_ends_when_a_device_hangs() {
	fencer_restore
	await 90 tool 2 test-fence
	: > "$RIG_ST/hangs.bmc1"
	refute tool 2 test-fence
	output_has ": bmc1 (fence_switch) FAILS"
	output_has " can be fenced, but has lost redundancy"
	rm "$RIG_ST/hangs.bmc1"
	await 90 tool 2 test-fence
}

# partition_with_hanging_bmcs: both nodes still reach the devices, so a request of the loser would
# succeed. The deadline for the fencing is far below stonith-timeout.
partition_with_hanging_bmcs() {
	local winner loser before
	winner=$(a_master) loser=$(others "$winner")
	before=$(requests_of "$loser")
	switch_log_clear
	touch "$RIG_ST"/hangs.bmc{1,2}
	path_cut 1 2
	path_cut 2 1
	await 36 switch_called "bmc$loser reboot"
	await 90 resource_runs db "$winner"
	await 90 fencing_is_over "$winner"
	switchings_are "bmc$loser reboot"
	[ "$(requests_of "$loser")" = "$before" ]
	switch_faults_clear
}

hanging_probe_does_not_hold_up_fencing_and_the_loser_sends_no_request() {
	local winner
	winner=$(a_master)
	partition_with_hanging_bmcs
	switch_called "n$winner bmc$(others "$winner") status"
}

# The fencer would apply this timeout to a probe as well.
long_status_timeout_does_not_hold_up_fencing() {
	local n
	fencer_restore
	for n in 1 2; do
		node_exec 1 crm_resource --resource bmc$n --set-parameter pcmk_status_timeout --parameter-value 120s
	done
	pacemaker_settles 1
	for n in 1 2; do await 90 tool $n test-fence; done
	partition_with_hanging_bmcs
}

fencer_rig_start 2 "outage_mode: 1;fence_delay: 15s"
sed -i '/^\s*name: n[12]$/d' "$RIG_ST"/n?/corosync.conf
resources | pacemaker_configure stonith-timeout=120s
scenario nodes_without_names_have_their_devices_tested
scenario level_with_one_broken_pdu_does_not_work
scenario broken_first_level_is_lost_redundancy
scenario isolated_master_loses_although_the_first_level_is_broken
scenario reboot_through_two_pdus_is_one_operation
scenario lone_node_starts_by_fencing_through_two_pdus
scenario fence_test_ends_when_a_device_hangs
scenario hanging_probe_does_not_hold_up_fencing_and_the_loser_sends_no_request
scenario_long long_status_timeout_does_not_hold_up_fencing
tap_done
