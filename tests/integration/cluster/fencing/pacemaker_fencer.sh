#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# pacemaker_fencer.sh: check that qdiskd has a failed node fenced exactly once by Pacemaker's
# fencer, even if Pacemaker is stopped on the master. There are three nodes, and n1 is the master.
# With allow_kill=0, a node whose qdiskd hangs remains a member, so Pacemaker has no reason of its own
# to fence it. Needs Pacemaker.
# shellcheck source=tests/integration/cluster/fencer.inc
. "$(dirname "$0")/../fencer.inc"
pacemaker_needed stonith_admin
cluster_enter "$@"

scenario_reset() { tap_done; exit 1; }	# each scenario continues the previous one

cluster_starts_with_ordinary_devices() {
	fencer_restore
	status_is 1 .master 1
	await 90 status_is 1 .safe true
}

# n3 is like a node that was added later: it has no device, and then one that cannot reboot it.
node_without_power_fencing_is_reported_in_outage_mode() {
	local n
	sed 's|s/fence_rig/fence_switch/;|& s,<action name="reboot"/>,,;|' "$RIG_DIR/fence_switch" > "$RIG_ST/fence_port"
	for n in 1 2 3; do node_exec $n install -m 755 "$RIG_ST/fence_port" /usr/sbin; done
	node_exec 1 cibadmin --delete --xml-text '<primitive id="pdu3"/>'
	await 90 reports "fence device.* n3"
	node_exec 1 cibadmin --create --scope resources --xml-text "$(pdu_device port3 3 | sed s/fence_switch/fence_port/)"
	await 90 status_is 1 'any(.problems[]; .name == "no-recovery")' false
	await 30 cib_file_has 1 port3
	refute tool 1 check
	output_has outage-fencing
	await 90 reports "outage mode is on, but .* turn n3 off"
	node_exec 1 cibadmin --delete --xml-text '<primitive id="port3"/>'
	node_exec 1 cibadmin --create --scope resources --xml-text "$(pdu_device pdu3 3)"
	pacemaker_settles 1
	await 90 status_is 1 .safe true
}
reports() { status_is 1 "(.safe | not) and any(.problems[]; .text | test(\"$1\"))" true; }

# The device holds the request, so that the next scenario finds it pending.
member_with_hung_qdiskd_is_fenced_by_the_scheduler() {
	switch_log_clear
	: > "$RIG_ST/holds.pdu3"
	qdiskd_freeze 3
	await $((3 * (RIG_MASTER_S + 20))) switch_called "pdu3 reboot"
	node_quorate 1 1,2,3
	[ "$(requests_of 1)" = 0 ]
}

# The fencer itself would hold back a query of the busy device, so the test is for another one.
no_device_is_queried_while_a_fencing_is_pending() {
	switch_log_clear
	refute tool 1 test-fence n2
	refute switch_called status
	output_has "NOT TESTED, because Pacemaker is fencing a node"
}

member_with_hung_qdiskd_is_fenced_once() {
	rm "$RIG_ST/holds.pdu3"
	await 90 log_contains 1 "fence n3 success"
	await 90 fencing_is_over 1
	fenced_once 3 0
	[ "$(requests_of 1) $(requests_of 2)" = "0 0" ]
	await 90 test_reaches_the_device
}

# The fencer may answer a query with the result of an identical one that was already running.
test_reaches_the_device() { tool 1 test-fence n2 && switch_called "n1 pdu2 status"; }

# The power cables of n2 and n3 are swapped, and the administrator updates the devices. The master's
# copy of the CIB still has the old outlets.
master_misses_a_change_of_outlets() {
	fencer_restore
	pacemaker_stop 1
	echo 's/^port=n2$/port=n3/; t; s/^port=n3$/port=n2/' > "$RIG_ST/wiring"
	await 90 node_exec 2 crm_resource --resource pdu2 --set-parameter port --parameter-value n3
	await 90 node_exec 2 crm_resource --resource pdu3 --set-parameter port --parameter-value n2
	pacemaker_settles 2
	await 30 cib_file_has 2 'pdu3-params-port.*value="n2"'
	cib_file_has 1 'pdu3-params-port.*value="n3"'
	await 90 status_is 1 '"\(.master) \(.pacemaker.state)"' "1 stopped"
}

# only_n3_is_fenced: wait until n3 has been fenced, and check that there was no other operation.
only_n3_is_fenced() {
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + 20))) node_off 3
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2
	await 90 fencing_is_over 2
	await 90 status_is 1 '.fencing | length' 0
	switchings_are "pdu3 reboot"
	never_lost_quorum 1 2 "$since"
}

# n3_rejoins: bring n3 back, and leave Pacemaker stopped on the master.
n3_rejoins() {
	cluster_restore
	pacemaker_start 3
	await 180 pacemaker_online 2 3
	pacemaker_settles 2
	switch_log_clear
}

master_without_pacemaker_leaves_a_hung_qdiskd_to_another_node() {
	switch_log_clear
	qdiskd_freeze 3
	only_n3_is_fenced
	log_contains 1 "is not fenced by this node, because Pacemaker is not running here"
	[ "$(requests_of 2)" = 0 ]
}

master_without_pacemaker_leaves_a_hung_node_to_another_node() {
	n3_rejoins
	node_freeze 3
	only_n3_is_fenced
	node_thaw 3
}

node_that_pacemaker_has_fenced_is_not_fenced_again_for_the_master() {
	n3_rejoins
	node_exec 2 timeout 120 stonith_admin --reboot n3
	only_n3_is_fenced
}

master_does_not_repeat_the_fencing_when_its_pacemaker_starts() {
	pacemaker_start 1
	await 180 pacemaker_online 1 2
	await 90 status_is 1 .pacemaker.state running
	pacemaker_settles 1
	steadily 5 switchings_are "pdu3 reboot"
}

fencer_rig_start 3 "allow_kill: 0;outage_mode: 1"
for n in 1 2 3; do pdu_device pdu$n $n; done | pacemaker_configure stonith-timeout=120s
scenario cluster_starts_with_ordinary_devices
scenario node_without_power_fencing_is_reported_in_outage_mode
scenario member_with_hung_qdiskd_is_fenced_by_the_scheduler
scenario no_device_is_queried_while_a_fencing_is_pending
scenario member_with_hung_qdiskd_is_fenced_once
scenario master_misses_a_change_of_outlets
scenario master_without_pacemaker_leaves_a_hung_qdiskd_to_another_node
scenario master_without_pacemaker_leaves_a_hung_node_to_another_node
scenario_long node_that_pacemaker_has_fenced_is_not_fenced_again_for_the_master
scenario master_does_not_repeat_the_fencing_when_its_pacemaker_starts
tap_done
