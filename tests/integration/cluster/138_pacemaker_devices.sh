#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# 138_pacemaker_devices.sh: qdiskd reads the CIB as Pacemaker does, allows an agent as much time as
# Pacemaker does, and passes an administrator's confirmation on. There is no cluster.conf, and the
# timings are the defaults.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
pacemaker_needed stonith_admin
cluster_enter "$@"

export QDISK_FENCE_TEST_S=20 # instead of an hour

tool() {
	local code=0
	node_exec 1 timeout 120 "$RIG_BUILD/qdisk-tool" "$@" > "$RIG_ST/said" 2>&1 || code=$?
	sed 's/^/# /; 12q' "$RIG_ST/said"
	return $code
}
said() { grep -q -- "$1" "$RIG_ST/said"; }

# fence_vm knows the machines "db 1" and "db 2". Like an agent with missing_as_off, it takes any other
# name for a machine that is off. fence_cloud needs 65 s to fence. fence_psu switches one of two
# power supplies.
agents_install() {
	local n
	cat > "$RIG_ST/fence_vm" <<-'END'
		#!/bin/sh
		[ $# = 0 ] || exec fence_rig "$@"
		input=$(cat)
		plug=$(printf '%s\n' "$input" | sed -n 's/^plug=//p')
		case $plug in
		"db "[12] | "") printf '%s\nport=n%s\n' "$input" "${plug#db }" | fence_rig ;;
		*) case $input in *action=status*) exit 2 ;; esac ;;
		esac
	END
	cat > "$RIG_ST/fence_cloud" <<-END
		#!/bin/sh
		[ \$# = 0 ] || exec fence_rig "\$@"
		input=\$(cat)
		case \$input in *action=reboot*) echo >> $RIG_ST/cloud-runs; sleep 65 ;; esac
		echo "\$input" | fence_rig
	END
	cat > "$RIG_ST/fence_psu" <<-'END'
		#!/bin/sh
		[ $# = 0 ] || exec fence_rig "$@"
		input=$(cat)
		case $input in *side=B* | *action=status*) echo "$input" | fence_rig ;; esac
	END
	for n in 1 2; do node_exec $n install -m 755 "$RIG_ST"/fence_{vm,cloud,psu} /usr/sbin; done
}

# boot [property=value...] < DEVICES: boot both nodes with these devices. n1 becomes the master, and
# the service runs on n2.
boot() {
	local n devices since
	devices=$(cat)
	: > "$RIG_ST/power-broken"
	for n in 1 2; do node_off $n || node_power_cut $n; done
	since=$(rig_now)
	for n in 1 2; do node_boot $n; done
	rm "$RIG_ST/power-broken"
	{ echo "$devices"; primitive db ocf:pacemaker:Dummy monitor=5; prefers db 2; } | pacemaker_configure "$@"
	corosync_start 1 2
	await "$RIG_MEMBERSHIP_S" one_membership "$since"
	qdiskd_start 1 2
	await $((RIG_MASTER_S + RIG_VOTE_EXPIRY_S)) status_is 1 .master 1
	pacemaker_start 1 2
	await 60 pacemaker_online 1 2
	await 30 resource_runs db 2
}
one_membership() { [ -n "$(membership_first 1 "$1" 1,2)" ] && [ -n "$(membership_first 2 "$1" 1,2)" ]; }
cib_file_has() { node_exec 1 grep -q "$1" /var/lib/pacemaker/cib/cib.xml; }
fence_log_has() { awk -v since="$since" -v action="$1" '$1 >= since && $2 == action { found = 1 } END { exit !found }' "$RIG_ST/fence.log"; }

host_map_with_an_escaped_space_fences_the_right_machine() {
	boot < "$RIG_ST/devices-vm"
	node_freeze 2
	await 60 resource_runs db 1
	node_off 2
}

# The node has two power supplies, and loses power only when the second one is turned off.
all_devices_of_a_level_are_turned_off() {
	local since
	boot < "$RIG_ST/devices-psu"
	node_exec 1 cibadmin --create --scope configuration --xml-text \
		'<fencing-topology><fencing-level id="l" target="n2" index="1" devices="psuA,psuB"/></fencing-topology>'
	await 10 cib_file_has fencing-level
	since=$(rig_now)
	node_freeze 2
	await 60 resource_runs db 1
	[ -n "$(node_deaths 2 "$since")" ]
}

stale_node_entry_does_not_disturb_the_fence_test() {
	boot stonith-timeout=300s startup-fencing=false < "$RIG_ST/devices-cloud"
	node_exec 1 cibadmin --create --scope nodes --xml-text '<node id="1084752129" uname="old"/>'
	node_exec 1 cibadmin --create --scope nodes --xml-text '<node id="7" uname="older"/>'
	await 10 cib_file_has older
	tool test-fence
	said "n2: fence (fence_cloud) answers, the node is on"
}

disabled_fencing_is_found_in_any_spelling() {
	node_exec 1 crm_attribute --name stonith-enabled --update False
	await 10 cib_file_has False
	tool check || :
	node_exec 1 crm_attribute --name stonith-enabled --update true
	await 10 eval '! cib_file_has False'
	said stonith-off
}

agent_that_needs_more_than_a_minute_fences_once() {
	: > "$RIG_ST/cloud-runs"
	node_power_cut 2
	await 90 resource_runs db 1
	log_contains 1 "agent fence_cloud result: success"
	[ "$(wc -l < "$RIG_ST/cloud-runs")" = 1 ]
}

# Each device is banned from its own node, so f1 stops when n2 is in standby. Pacemaker can still use
# it. The second half shows that a real failure of f2 is reported, and for the right node.
standby_raises_no_alarm_and_a_failed_device_does() {
	boot < "$RIG_ST/devices-plain"
	await 30 resource_runs f1 2
	node_exec 1 crm_attribute --node n2 --name standby --update on
	await 30 eval '! resource_runs f1 2 1'
	steadily 25 status_is 1 '.fence_devices | length' 0
	: > "$RIG_ST/power-broken"
	await 60 status_is 1 '.fence_devices[] | "\(.node) \(.fails)"' "2 f2 has failed in Pacemaker; see crm_mon"
	rm "$RIG_ST/power-broken"
	node_exec 1 crm_attribute --node n2 --name standby --update off
	node_exec 1 timeout 60 crm_resource --cleanup > /dev/null
	await 60 resource_runs db 2
}

# The node has lost its power together with its fence device.
one_confirmation_starts_the_service() {
	: > "$RIG_ST/power-broken"
	node_power_cut 2
	await 60 fence_log_has reboot
	await 30 confirmation_is_accepted
	await 30 resource_runs db 1
	said "Pacemaker has accepted the confirmation"
}
confirmation_is_accepted() { echo n2 | tool fence-ack --all && said "has recorded node n2 as fenced"; }

scenario_reset() { rm -f "$RIG_ST/power-broken"; }

cluster_start 2 token=3000 default_times=1 votes=1 fence=none transport=udpu
qdiskd_without_cluster_conf
corosync_conf_only "label: rig"
agents_install
wrapped_fence_device agent=fence_vm pcmk_host_map='n1:db\ 1;n2:db\ 2' > "$RIG_ST/devices-vm"
wrapped_fence_device agent=fence_cloud > "$RIG_ST/devices-cloud"
for side in A B; do
	primitive psu$side stonith:fence_qdisk agent=fence_psu side=$side sock="$RIG_ST/power.sock" pcmk_host_list=n1,n2
done > "$RIG_ST/devices-psu"
for n in 1 2; do
	primitive f$n stonith:fence_rig sock="$RIG_ST/power.sock" pcmk_host_list=n$n monitor=5
	prefers f$n $n -INFINITY
done > "$RIG_ST/devices-plain"
scenario host_map_with_an_escaped_space_fences_the_right_machine
scenario all_devices_of_a_level_are_turned_off
scenario stale_node_entry_does_not_disturb_the_fence_test
scenario disabled_fencing_is_found_in_any_spelling
scenario agent_that_needs_more_than_a_minute_fences_once
scenario standby_raises_no_alarm_and_a_failed_device_does
scenario one_confirmation_starts_the_service
tap_done
