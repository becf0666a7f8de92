#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# pacemaker_devices.sh: check what "qdisk-tool test-fence" and "status" say about Pacemaker's fence
# devices, and that qdiskd passes an administrator's confirmation on. n1 is the master, and the
# service runs on n2. Needs Pacemaker, fence_ipmilan, ipmitool and ipmi_sim.
# shellcheck source=tests/integration/cluster/fencer.inc
. "$(dirname "$0")/../fencer.inc"
# shellcheck source=tests/lib/rig/bmc.sh
. "$RIG_DIR/bmc.sh"
pacemaker_needed stonith_admin fence_ipmilan ipmitool ipmi_sim
cluster_enter "$@"

PASSWORD=Wh1sper # not the BMC's

# n1 is fenced through a BMC, and n2 through a PDU. Pacemaker monitors only the PDU. Each fence device
# is banned from its own node.
resources() {
	primitive bmc1 stonith:fence_ipmilan ip="$(bmc_address 1)" username=fence password=secret lanplus=1 \
		cipher=3 power_wait=0 pcmk_host_list=n1
	pdu_device pdu2 2 monitor=5
	prefers bmc1 1 -INFINITY
	prefers pdu2 2 -INFINITY
	primitive db ocf:pacemaker:Dummy monitor=5
	prefers db 2
}

parameter_set() { node_exec 1 crm_resource --resource "$1" --set-parameter "$2" --parameter-value "$3"; }

# A start of the device that is still in progress could fail after the cleanup, so wait for it first.
failures_forget() { pacemaker_settles 1 && node_exec 1 timeout 60 crm_resource --cleanup > /dev/null; }

no_device_fails() { status_is "$1" '.fence_devices | length' 0; }
cannot_fence() { status_is "$1" '"\(.safe) \(.fence_devices[] | "\(.node) \(.can_fence)")"' "false $2 false"; }

fence_test_queries_devices_without_fencing() {
	fencer_restore
	status_is 1 .master 1
	tool 1 test-fence
	output_has "^n2: pdu2 (fence_switch) answers"
	output_has "^n2 can be fenced$"
	tool 2 test-fence
	output_has "^n1: bmc1 (fence_ipmilan) answers"
	no_node_fenced 0
}

# fence_ipmilan answers the action "list" without contacting the BMC, so that would be no test.
unreachable_bmc_fails_the_test() {
	in_switch ip addr del "$(bmc_address 1)/24" dev br0
	refute tool 2 test-fence
	output_has "^n1: bmc1 (fence_ipmilan) FAILS"
	output_has "^n1 CANNOT BE FENCED from this node"
	await 30 cannot_fence 2 1
	in_switch ip addr add "$(bmc_address 1)/24" dev br0
	await 60 tool 2 test-fence
	await 30 no_device_fails 2
}

# qdiskd tests a device as soon as it has changed, without being asked.
wrong_password_fails_the_test_and_is_not_shown() {
	parameter_set bmc1 password $PASSWORD
	await 180 cannot_fence 2 1
	refute tool 2 test-fence
	output_has "^n1: bmc1 (fence_ipmilan) FAILS"
	node_exec 2 "$RIG_BUILD/qdisk-tool" status --json > "$RIG_ST/shown" || :
	refute grep -q $PASSWORD "$RIG_ST"/{output,shown,lun.img} "$RIG_ST"/n?/qdiskd.out
	parameter_set bmc1 password secret
	failures_forget
	await 180 no_device_fails 2
}

# crm_resource puts a new parameter into a set of its own.
device_with_a_second_attribute_set_is_still_tested() {
	parameter_set pdu2 pcmk_reboot_retries 3
	await 30 cib_file_has 1 pdu2-instance_attributes
	cib_file_has 1 pdu2-params
	pacemaker_settles 1
	tool 1 test-fence
	output_has "^n2: pdu2 (fence_switch) answers"
}

stale_node_entry_does_not_disturb_the_fence_test() {
	node_exec 1 cibadmin --create --scope nodes --xml-text '<node id="1084752129" uname="old"/>'
	node_exec 1 cibadmin --create --scope nodes --xml-text '<node id="7" uname="older"/>'
	await 30 cib_file_has 1 older
	tool 1 test-fence
	output_has "^n2 can be fenced$"
}

disabled_fencing_is_found_in_any_spelling() {
	node_exec 1 crm_attribute --name stonith-enabled --update False
	await 30 cib_file_has 1 False
	tool 1 check || :
	node_exec 1 crm_attribute --name stonith-enabled --update true
	await 30 refute cib_file_has 1 False
	output_has stonith-off
}

# bmc1 stops when n2 is in standby, but Pacemaker can still use it. The second half shows that a
# failure of Pacemaker's own monitor is reported without a request, and for the right node.
standby_raises_no_alarm_and_a_failed_device_does() {
	await 90 resource_runs bmc1 2
	node_exec 1 crm_attribute --node n2 --name standby --update on
	await 90 refute resource_runs bmc1 2 1
	tool 2 test-fence
	no_device_fails 1
	no_device_fails 2
	: > "$RIG_ST/refuses.pdu2"
	await 180 cannot_fence 1 2
	rm "$RIG_ST/refuses.pdu2"
	node_exec 1 crm_attribute --node n2 --name standby --update off
	failures_forget
	await 180 no_device_fails 1
	await 180 resource_runs db 2
}

# The node has lost its power together with its fence device.
one_confirmation_starts_the_service() {
	switch_log_clear
	: > "$RIG_ST/refuses.pdu2"
	node_power_cut 2
	await 180 switch_called "pdu2 reboot"
	await 90 confirmation_is_accepted
	await 90 resource_runs db 1
	output_has "Pacemaker has accepted the confirmation"
	rm "$RIG_ST/refuses.pdu2"
}
confirmation_is_accepted() { echo n2 | tool 1 fence-ack --all && output_has "has recorded node n2 as fenced"; }

# qdiskd must wait for as long as Pacemaker's stonith-timeout allows.
device_that_needs_more_than_a_minute_fences_once() {
	local before
	fencer_restore
	before=$(log_count 1 "fence n2 success")
	switch_log_clear
	: > "$RIG_ST/holds.pdu2"
	node_power_cut 2
	await 180 switch_called "pdu2 reboot"
	steadily 65 switchings_are "pdu2 reboot"
	rm "$RIG_ST/holds.pdu2"
	await 90 log_grown 1 "fence n2 success" "$before"
	await 90 fencing_is_over 1
	switchings_are "pdu2 reboot"
}

scenario_reset() { switch_faults_clear; }

fencer_rig_start 2 ""
bmc_start 1 || { echo "Bail out! no BMC"; exit 99; }
resources | pacemaker_configure stonith-timeout=300s startup-fencing=false
scenario fence_test_queries_devices_without_fencing
scenario unreachable_bmc_fails_the_test
scenario wrong_password_fails_the_test_and_is_not_shown
scenario device_with_a_second_attribute_set_is_still_tested
scenario stale_node_entry_does_not_disturb_the_fence_test
scenario disabled_fencing_is_found_in_any_spelling
scenario standby_raises_no_alarm_and_a_failed_device_does
scenario one_confirmation_starts_the_service
scenario_long device_that_needs_more_than_a_minute_fences_once
tap_done
