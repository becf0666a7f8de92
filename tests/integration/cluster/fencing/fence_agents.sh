#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# fence_agents.sh: test fencing with a real agent and a simulated BMC, the monitoring of fence
# devices, the detection of an agent that falsely reports success, and fabric fencing. Needs FUSE,
# fence_ipmilan, ipmitool and ipmi_sim.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/bmc.sh
. "$RIG_DIR/bmc.sh"
cluster_enter "$@"
for tool in fence_ipmilan ipmitool ipmi_sim; do
	command -v $tool > /dev/null || skip_all "$tool is not installed"
done

export QDISK_FENCE_TEST_S=60 # monitor each fence device every minute instead of every hour

# conf_agents: configure and install the fence devices.
#  - Node 1 is fenced by the rig's own agent. On node 3, that device rejects the login until the
#    file "unlocked" exists.
#  - Node 2 has a BMC as in the README, but with the only cipher that ipmi_sim supports and without
#    the pauses that real hardware needs.
#  - Node 3 has an agent that reports success without doing anything.
#  - fence_storage imitates fence_scsi. A node has access to the data disk while the file
#    writes-NODE exists.
conf_agents() {
	local n
	for n in 1 2 3; do
		sed -i "s|<device name=\"power\" port=\"n2\"/>|<device name=\"bmc2\"/>|
			s|<device name=\"power\" port=\"n3\"/>|<device name=\"liar\" port=\"n3\"/>|
			s|</fence>|&<unfence><device name=\"storage\" action=\"on\"/></unfence>|
			s|<fencedevices>|&<fencedevice name=\"liar\" agent=\"fence_liar\" sock=\"$RIG_ST/power.sock\"/><fencedevice name=\"bmc2\" \
			agent=\"fence_ipmilan\" ip=\"$(bmc_address 2)\" username=\"fence\" password=\"secret\" lanplus=\"1\" \
			cipher=\"3\" power_wait=\"0\"/><fencedevice name=\"storage\" agent=\"fence_storage\"/>|" "$RIG_ST/n$n/cluster.conf"
		cat > "$RIG_ST/n$n/usr.up/sbin/fence_liar" <<-END
			#!/bin/sh
			# qdisk: standard fence agent
			[ "\$1" != -o ] || exec fence_rig "\$@"
			args=\$(cat)
			case \$args in *action=status*) echo "\$args" | fence_rig ;; *) echo >> $RIG_ST/lied ;; esac
		END
		cat > "$RIG_ST/n$n/usr.up/sbin/fence_locked" <<-END
			#!/bin/sh
			# qdisk: standard fence agent
			[ "\$1" != -o ] || exec fence_rig "\$@"
			[ -e $RIG_ST/unlocked ] || { echo login refused; exit 1; }
			exec fence_rig
		END
		cat > "$RIG_ST/n$n/usr.up/sbin/fence_storage" <<-END
			#!/bin/sh
			# qdisk: standard fence agent
			[ "\$1" != -o ] || exec fence_scsi -o metadata
			while IFS='=' read -r key value; do eval "\$key=\\\$value"; done
			case \$action in
			on) : > $RIG_ST/writes-\$nodename ;;
			status) [ -e $RIG_ST/writes-\$nodename ] || exit 2 ;;
			*) rm -f $RIG_ST/writes-\$nodename ;;
			esac
		END
		chmod 755 "$RIG_ST/n$n/usr.up/sbin/"fence_{liar,locked,storage}
	done
	sed -i "s|<device name=\"power\" port=\"n1\"/>|<device name=\"locked\" port=\"n1\"/>|
		s|<fencedevices>|&<fencedevice name=\"locked\" agent=\"fence_locked\" sock=\"$RIG_ST/power.sock\"/>|" "$RIG_ST/n3/cluster.conf"
}

master_is() { [ "$(master_of "$1")" = "$2" ]; }

# A broken fence device must be reported before it is needed. fence_retries.sh checks how often
# the device is retried. The agent's output could contain a password, so only root may see it.
broken_fence_device_is_reported_before_it_is_needed() {
	local fails="locked (fence_locked) FAILS, error: exit status 1"
	await 180 status_is 3 '.fence_devices[].node' 1
	await 15 event_log_contains "a fence device of n1 fails: .*fence-device-down"
	refute published "login refused"
	published "$fails"
	log_contains 3 "agent fence_locked output: login refused"
	node_exec 3 timeout 60 "$RIG_BUILD/qdisk-tool" test-fence n1 > "$RIG_ST/tested" || :
	grep "agent fence_locked output: login refused" "$RIG_ST/tested"
	refute published "login refused"
	log_contains 3 "a fence device of n1 fails: $fails"
	node_exec 3 "$RIG_BUILD/check_qdisk" | grep "WARNING - .* would NOT survive the next failure; a fence device of n1 fails: $fails"
	event_log_contains "a fence device of n1 fails: $fails"
	node_exec 3 "$RIG_BUILD/qdisk-tool" metrics | grep -q 'problem="fence-device"} 1'
	: > "$RIG_ST/unlocked"
	node_exec 3 timeout 60 "$RIG_BUILD/qdisk-tool" test-fence n1
	await 15 status_is 3 '.fence_devices | length' 0
	log_contains 3 "problem no longer reported: a fence device of n1 fails"
}
event_log_contains() { node_exec 1 "$RIG_BUILD/qdisk-tool" why --since 1h | grep -q "$1"; }

# published TEXT: succeed if the text is in node 3's status, or in the event log on the quorum disk.
published() {
	{
		node_exec 3 "$RIG_BUILD/qdisk-tool" status --json
		node_exec 3 "$RIG_BUILD/qdisk-tool" metrics
		node_exec 3 "$RIG_BUILD/check_qdisk"
		node_exec 1 "$RIG_BUILD/qdisk-tool" why --since 1h
	} > "$RIG_ST/published" || :
	grep -F "$1" "$RIG_ST/published"
}

unresponsive_fence_device_is_reported_on_every_node() {
	local n
	: > "$RIG_ST/power-broken"
	refute node_exec 2 timeout 60 "$RIG_BUILD/qdisk-tool" test-fence n1
	# Node 2 reports the failure immediately, because the test above was run on request.
	await 6 status_is 2 '[.fence_devices[] | select(.node == 1)] | length' 1
	for n in 2 3; do await 270 status_is "$n" '[.fence_devices[] | select(.node == 1)] | length' 1; done
	await 270 status_is 1 '.fence_devices[].node' 3
	rm "$RIG_ST/power-broken"
	for n in 1 2 3; do await 270 status_is "$n" '.fence_devices | length' 0; done
	node_exec 1 timeout 30 "$RIG_BUILD/qdisk-tool" check > "$RIG_ST/checked" 2>&1 || :
	grep "fence-time: the fence devices of n2 responded in" "$RIG_ST/checked"
}

# Only qdiskd is stalled while the node keeps running, so only the fence agent can stop the node.
agent_of_debian_cuts_the_power_over_ipmi() {
	qdiskd_freeze 2
	await $((3 * (RIG_MASTER_S + 10))) status_is 1 '.fencing[] | "\(.node) \(.by) \(.method) \(.device) \(.tries)"' "2 fence_ipmilan 0 0 1"
	await 60 node_died 2 "$since" power
	diag "power cut $(ms_between "$since" "$(died_at 2 "$since")") ms after its daemon stood still"
	# The agent switches the node off and on again, and verifies each step.
	await 60 log_contains 1 "fence n2 dev 0.0 agent fence_ipmilan result: success"
	await 30 node_on 2
	# Count qdiskd's attempts, not power requests: ipmitool repeats a command if the reply is
	# late.
	refute log_contains 1 "fencing node n2 (attempt 2)"
	await 6 status_is 1 '.fencing | length' 0 # updated in the next cycle
	never_lost_quorum 1 "$since"
	refute log_contains 1 secret
}

# No vote waits for this fencing, so the agent reboots by itself. It succeeds although its "on" has failed.
node_comes_back_although_its_bmc_refuses_the_first_on() {
	cluster_restore
	: > "$RIG_ST/on-refused"
	qdiskd_freeze 2
	await $((3 * (RIG_MASTER_S + 40))) log_contains 1 "fence n2: the reboot has not switched the node on"
	await 15 status_is 1 '.fencing | length' 0
	node_off 2
	rm "$RIG_ST/on-refused"
	await 90 node_on 2
	await 30 log_contains 1 "switch on n2 dev 0.0 agent fence_ipmilan result: success"
	never_lost_quorum 1 "$since"
}

# Node 3 is alive but must be fenced. It cannot see its eviction notice, because its path returns a
# stale copy of the disk. It therefore keeps writing heartbeats after the agent has reported
# success. qdiskd on node 3 then starts a new incarnation without a reboot, which must not count as
# fencing.
node_resets_itself_after_agent_falsely_reports_success() {
	local since
	since=$(rig_now)
	lun_path 3 stale r
	await 90 false_success_is_detected
	steadily 5 lied_once
	lun_path 3 ok
	await 90 node_died 3 "$since" reboot
	lied_once
}
lied_once() { [ "$(wc -l < "$RIG_ST/lied")" = 1 ]; }

# Request fencing and succeed if the master detects the false report. The caller repeats this, as
# Pacemaker repeats a failed request, because two races can prevent the detection. The victim may
# start its new incarnation before the agent runs, or just as the agent reports success.
# The result of fence_qdisk is ignored, because it may return before or after the detection.
false_success_is_detected() {
	: > "$RIG_ST/lied"
	node_exec 1 timeout 20 "$RIG_BUILD/fence_qdisk" -o off -n n3 || :
	await 5 log_contains 1 "false success: node n3 kept running after it was reported as fenced by liar"
}

# Only qdiskd is stalled. The node is fabric-fenced and keeps running. It must regain access to
# shared storage only after a reboot, and not merely because qdiskd resumes or restarts.
fabric_fenced_node_is_unfenced_only_after_reboot() {
	local n before locked="fence node n3 success: it is not known to be powered off"
	for n in 1 2 3; do sed -i 's|<device name="liar" port="n3"/>|<device name="storage"/>|' "$RIG_ST/n$n/cluster.conf"; done
	node_exec 1 timeout 60 "$RIG_BUILD/qdisk-tool" reload
	cluster_restore
	await 15 test -e "$RIG_ST/writes-n3"
	since=$(rig_now) before=$(log_count 1 "$locked")
	qdiskd_freeze 3
	await $((3 * (RIG_MASTER_S + 10))) log_grown 1 "$locked" "$before"
	[ ! -e "$RIG_ST/writes-n3" ]
	node_exec 1 timeout 20 "$RIG_BUILD/fence_qdisk" -o off -n n3
	status_is 1 .last_fence.result "fabric-fenced"
	node_on 3
	qdiskd_kill 3
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2 # the master has killed its corosync
	cluster_join 3
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2 3
	[ ! -e "$RIG_ST/writes-n3" ]
	node_power_cut 3
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2 # real hardware boots no faster
	cluster_restore
	await 15 test -e "$RIG_ST/writes-n3"
	[ "$(fence_count 3 "$since")" = 0 ]
}

cluster_start 3 lag=2 transport=udpu lun=faulty
bmc_start 2 || { echo "Bail out! no BMC"; exit 99; }
conf_agents
corosync_start 1 2 3
qdiskd_start 1
set_up await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) master_is 1 1
qdiskd_start 2 3
set_up await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2 3
scenario broken_fence_device_is_reported_before_it_is_needed
scenario unresponsive_fence_device_is_reported_on_every_node
scenario agent_of_debian_cuts_the_power_over_ipmi
scenario_long node_comes_back_although_its_bmc_refuses_the_first_on
scenario node_resets_itself_after_agent_falsely_reports_success
scenario fabric_fenced_node_is_unfenced_only_after_reboot
tap_done
