#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# rig_test.sh: test the rig itself, with corosync but without qdiskd. All other cluster tests depend
# on what is checked here.
# shellcheck source=tests/lib/rig/rig.sh
. "$(dirname "$0")/rig.sh"
rig_enter "$@"
set -u

# agent NODE ACTION [PORT]: run the fence agent inside a node, as a fence daemon does.
agent() { printf 'action=%s\nport=%s\nsock=%s\n' "$2" "${3:-}" "$RIG_ST/power.sock" | node_exec "$1" fence_rig > "$RIG_ST/agent.out" 2>&1; }
agent_exits_with() {
	local want=$1 rc=0
	shift
	agent "$@" || rc=$?
	[ $rc = "$want" ] || { diag "$*: status $rc, wanted $want"; return 1; }
}

rig_starts_three_nodes_that_form_a_membership() {
	corosync_start 1 2 3
	await 45 nodes_quorate 1,2,3
}

node_sees_no_block_device_but_the_lun() {
	[ "$(node_exec 1 find /dev -type b | sort | tr '\n' ' ')" = "/dev/${RIG_LOOP#/dev/} /dev/qlun " ]
	node_exec 1 dd if=/dev/urandom of=/dev/qlun bs=4096 seek=7 count=1 oflag=direct status=none
	[ "$(node_exec 1 dd if=/dev/qlun bs=4096 skip=7 count=1 iflag=direct status=none | cksum)" = \
		"$(node_exec 2 dd if="$RIG_LOOP" bs=4096 skip=7 count=1 iflag=direct status=none | cksum)" ]
}

# sysrq_is_hidden COMMAND...: succeed if a shell started through COMMAND sees /dev/null in place of
# the sysrq files, or if the kernel does not have them.
sysrq_is_hidden() {
	# shellcheck disable=SC2016	# expanded there
	"$@" sh -c 'for f in /proc/sysrq-trigger /proc/sys/kernel/sysrq; do
		[ ! -e $f ] || [ "$(stat -c %t:%T $f)" = 1:3 ] || exit 1
	done'
}
machine_cannot_be_reset_from_a_node() {
	local n
	sysrq_is_hidden env
	for n in 1 2 3; do sysrq_is_hidden node_exec $n; done
}

# Search all test scripts for commands that start a container. Continuation lines are joined first.
every_test_container_hides_sysrq() {
	local begun
	begun=$(find "$RIG_DIR/../.." -name '*.sh' -exec sed -e ':a' -e '/\\$/{N;s/\\\n//;ba}' {} + |
		grep '[u]nshare .*--mount-proc')
	refute grep -v 'no.sysrq' <<< "$begun"
}

split_has_one_quorate_side_and_heals() {
	rig_split "1 2" "3"
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate 1,2
	await $((3 * RIG_MEMBERSHIP_S)) node_blocked 3 3
	node_exec 1 ping -q -c 1 -W 2 $RIG_NET.2 > /dev/null
	refute node_exec 1 ping -q -c 1 -W 1 $RIG_NET.3 > /dev/null
	rig_heal
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate 1,2,3
}

cable_pulled_cuts_one_node_off() {
	cable_down 1
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate 2,3
	await $((3 * RIG_MEMBERSHIP_S)) node_blocked 1 1
	cable_up 1
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate 1,2,3
}

sampler_survives_the_death_of_corosync() {
	corosync_kill 3
	await 15 corosync_is_down 3
	corosync_start 3
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate 1,2,3
}

power_cut_node_dies_and_stays_off() {
	node_power_cut 3
	[ "$(node_deaths 3 "$since")" = power ]
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate 1,2
	node_off 3
	corosync_is_down 3
	node_boot 3
	corosync_start 3
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate 1,2,3
}

# chassis.sh records a death shortly before it removes the pid file, so wait for a different pid.
node_has_another_init() { node_on "$1" && [ "$(cat "$RIG_ST/n$1/pid")" != "$2" ]; }

reboot_syscall_restarts_its_node_only() {
	local since machine before old
	old=$(cat "$RIG_ST/n3/pid")
	since=$(rig_now)
	machine=$(cat /proc/sys/kernel/random/boot_id)
	before=$(cat "$RIG_ST/n1/pid" "$RIG_ST/n2/pid")
	node_respawn 3 0.5
	node_exec 3 "$RIG_BIN/nodereboot" check
	node_exec 3 "$RIG_BIN/nodereboot" restart || :
	await 30 node_died 3 "$since" reboot
	await 30 node_has_another_init 3 "$old"
	[ "$(cat "$RIG_ST/n1/pid" "$RIG_ST/n2/pid")" = "$before" ]
	[ "$(cat /proc/sys/kernel/random/boot_id)" = "$machine" ]
	node_respawn 3 off
	corosync_start 3
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate 1,2,3
}

reboot_helper_refuses_to_run_outside_a_node() {
	local rc=0
	"$RIG_BIN/nodereboot" check 2> /dev/null || rc=$?
	[ $rc = 2 ]
}

fence_agent_speaks_the_protocol() {
	agent_exits_with 0 1 metadata
	grep -q '<resource-agent name="fence_rig"' "$RIG_ST/agent.out"
	agent_exits_with 0 1 monitor
	agent_exits_with 0 1 validate-all
	agent_exits_with 0 1 list
	grep -qx n2 "$RIG_ST/agent.out"
	agent_exits_with 0 1 status n2
	agent_exits_with 0 1 off n2
	node_off 2
	agent_exits_with 2 1 status n2
	agent_exits_with 0 1 on n2
	node_on 2
	agent_exits_with 0 1 reboot n2
	node_off 2 # without node_respawn, the node stays off
	agent_exits_with 1 1 status n9
	agent_exits_with 1 1 reboot
	agent_exits_with 1 1 poweroff n2
	# Like a real agent, it reads neither option= nor nodename=, and its monitor needs the device.
	printf 'action=explode\noption=status\nport=n1\nsock=%s\n' "$RIG_ST/power.sock" | refute node_exec 1 fence_rig 2> /dev/null
	printf 'action=status\nnodename=n1\nsock=%s\n' "$RIG_ST/power.sock" | refute node_exec 1 fence_rig 2> /dev/null
	printf 'action=monitor\nsock=%s\n' "$RIG_ST/absent.sock" | refute node_exec 1 fence_rig 2> /dev/null
	: > "$RIG_ST/power-broken"
	agent_exits_with 1 1 reboot n3
	node_on 3
	rm "$RIG_ST/power-broken"
	[ "$(fence_count 2 "$since")" = 2 ]
	[ "$(fence_count 3 "$since")" = 0 ]
}

rig_stopped_leaves_nothing_behind() {
	local lun=$RIG_LUN pids
	pids=$(cat "$RIG_ST"/n?/pid 2> /dev/null)
	rig_stop
	for pid in $pids; do pid_gone "$pid"; done
	await 15 loop_free "$lun"
}
loop_free() { [ -z "$(losetup -j "$1")" ]; }

# Check that the samplers detect a real split brain: in corosync's two_node mode, both partitions
# stay quorate. This cannot run as a scenario, because a split brain fails every scenario.
real_split_brain_is_found() {
	corosync_start 1 2 && await 45 nodes_quorate 1,2 || return 1
	assert_no_split_brain || return 1
	rig_split 1 2
	await $((3 * RIG_MEMBERSHIP_S)) node_quorate 1 1 && await $((3 * RIG_MEMBERSHIP_S)) node_quorate 2 2 || return 1
	"$RIG_BIN/split_brain_check" -n 1,2 "$RIG_ST"/n[12]/samples | grep -q "^no-split-brain violated: n1 {1} and n2 {2}"
}

accepted_request_outlives_its_requester() {
	agent 1 off n2 &
	await 30 grep -q 'n2 off asked' "$RIG_ST/events"
	node_power_cut 1
	node_on 2
	await 30 node_died 2 "$since" power
}

rig_start 3 model=none expected=3
scenario rig_starts_three_nodes_that_form_a_membership
scenario node_sees_no_block_device_but_the_lun
scenario machine_cannot_be_reset_from_a_node
scenario every_test_container_hides_sysrq
scenario split_has_one_quorate_side_and_heals
scenario cable_pulled_cuts_one_node_off
scenario sampler_survives_the_death_of_corosync
scenario power_cut_node_dies_and_stays_off
scenario reboot_syscall_restarts_its_node_only
scenario reboot_helper_refuses_to_run_outside_a_node
scenario fence_agent_speaks_the_protocol
scenario rig_stopped_leaves_nothing_behind
rig_start 2 lag=2 model=none expected=2 quorum_extra="two_node: 1"
check real_split_brain_is_found real_split_brain_is_found
SCENARIO_CHECKED_UNTIL=$(corosync_stop 1 2 && rig_now)
scenario accepted_request_outlives_its_requester
tap_done
