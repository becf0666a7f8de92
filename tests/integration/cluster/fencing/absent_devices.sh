#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2046,SC2086	# lists of nodes
# absent_devices.sh: check that dead nodes are replaced although their fence devices are away for a while,
# are gone for good, or cannot be probed. healthy.inc describes the clusters.
#
# Environment: NODES   their size (default 3)
#              POLICY  their no-quorum-policy (default: stop)
# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "$0")/healthy.inc"
cluster_enter "$@"
LUN=faulty last=${NODES:-3}
rest=$(seq -s ' ' $((last - 1)))

scenario_reset() { :; } # each scenario has its own cluster

# scenario_on KIND SERVICE_NODE NAME
scenario_on() {
	cluster_replace "$1" "$last" "$2"
	property_set no-quorum-policy "${POLICY:-stop}"
	scenario "$3"
}
long_scenario_on() { ! long_or_skip "$3" || scenario_on "$@"; }

# ---- With cluster.conf ----

# Pacemaker then runs fence_qdisk only on n2, which is not the master.
fence_resource_confine() {
	local n
	for n in $(others 2); do node_exec 1 crm_resource --resource fence --ban --node "n$n" > /dev/null 2>&1; done
	pacemaker_is_idle
}
has_taken_over() { is_served && ! served_by "$last"; }
fence_qdisk_runs() { node_exec 2 pgrep -x fence_qdisk > /dev/null; }

master_and_fence_qdisk_retry_without_waiting_for_each_other() {
	local attempts
	fence_resource_confine
	touch "$RIG_ST/power-broken"
	program_wrap 1 fence_ipmilan "[ \$# != 0 ] || [ ! -e $RIG_ST/power-broken ] || exit 1"
	node_power_cut "$last"
	await 90 nodes_quorate "$(comma "$rest")"
	await 90 fence_qdisk_runs
	attempts=$(log_count 1 "fencing node n$last")
	await 180 log_grown 1 "fencing node n$last" "$attempts"
	rm "$RIG_ST/power-broken"
	await 180 has_taken_over
	refute log_contains 1 "agent Pacemaker result: error"
}

# n1, the last node and the storage lose power. n1 returns, gets the disk first, and becomes master.
follower_fences_a_node_that_the_master_has_never_seen() {
	fence_resource_confine
	disk_path "$(all_nodes)" err rw
	node_power_cut "$last" 1
	await 90 node_blocked 2 "$(comma "${rest#1 }")"
	node_boot 1
	node_exec 1 ip route add default via "$ROUTER"
	corosync_start 1
	pacemaker_start 1
	await 90 node_blocked 2 "$(comma "$rest")"
	disk_path 1 ok
	qdiskd_start 1
	await 60 status_is 1 '.cycles > 2' true
	lun_release
	await 180 status_is 2 .master 1
	await 180 has_taken_over
	await 30 node_on "$last" # its BMC has switched it on
}

# ---- After add-disk ----

majority_dies() {
	local n
	disk_path "$rest" err rw # at the same moment
	for n in $rest; do node_power_cut "$n" & done
	wait
}
advises() { status_is "$last" "any(.problems[] | tostring; test(\"$1\"))" true; }

dead_majority_is_replaced_although_its_first_device_is_gone() {
	bmc_remove 1
	link_cut "$last" "10${rest// / 10}"
	majority_dies
	await 90 advises 'check its fence devices.*fence-ack n2'
	await 180 log_contains "$last" "no fence device of n1 answers"
	link_restore
	steadily 45 refute log_contains "$last" "fencing node"
	printf '%s\n' yes absolutely | node_exec "$last" qdisk-tool fence-ack n1 > "$RIG_ST/n$last/ack.out"
	await 240 node_on 2
	await 240 served_by "$last"
}

# fence_rcd_serial is a power agent without a status action. Here it drives the BMCs instead of a cable.
dead_majority_is_replaced_through_devices_without_a_status_action() {
	local n
	for n in $(all_nodes); do
		# shellcheck disable=SC2016	# expanded inside the node
		node_exec "$n" install /dev/fd/0 /usr/sbin/fence_rcd_serial <<< '#!/bin/sh
			input=; [ $# != 0 ] || input=$(cat)
			case "$input $*" in
			*action=status*) exit 1 ;;
			*metadata*) fence_ipmilan -o metadata | grep -v "action name=.status" ;;
			*) echo "$input" | fence_ipmilan "$@" ;;
			esac'
	done
	for n in $rest; do
		node_exec 1 cibadmin --modify --xml-text "<primitive id='fence-n$n' type='fence_rcd_serial'/>"
	done
	pacemaker_is_idle
	pings_drop "ip daddr $RIG_NET.101-$RIG_NET.109"
	unreachable "$last" 101
	majority_dies
	await 240 served_by "$last"
}

scenario_on conf "$last" master_and_fence_qdisk_retry_without_waiting_for_each_other
long_scenario_on conf "$last" follower_fences_a_node_that_the_master_has_never_seen
long_scenario_on add 1 dead_majority_is_replaced_although_its_first_device_is_gone
long_scenario_on add 1 dead_majority_is_replaced_through_devices_without_a_status_action
tap_done
