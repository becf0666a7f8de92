#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# fence_races.sh: check that a quorum disk prevents two classic problems of two-node clusters
# whose fence devices are on a separate network. In a fence race, the nodes lose contact and fence
# each other. In a fence loop, the loser reboots, still cannot reach the winner, and fences it.
#
# With RIG_LONG, the test also reproduces both problems with two_node and without a quorum disk.
# Needs Pacemaker.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
pacemaker_needed stonith_admin
cluster_enter "$@"

# Without a quorum disk, a split brain is expected, so invert the usual check of the samples.
expect_two_sides() { assert_no_split_brain() { refute no_split_brain_among 1,2 "${1:-0}"; }; }
expect_one_side() {
	# shellcheck source=tests/lib/rig/sample.sh
	. "$RIG_DIR/sample.sh"
}

# races_configure: configure Pacemaker with a fence device and a service. Like a real BMC, the fence
# device takes three seconds, and completes a request even if the sender is fenced in the meantime.
races_configure() {
	# shellcheck disable=SC2119	# the optional arguments are not needed
	{
		fence_device
		primitive service ocf:heartbeat:Dummy monitor=2
	} | pacemaker_configure
	echo 3 > "$RIG_ST/power-slow"
}

# races_start [qdiskd]: start corosync, optionally qdiskd, and Pacemaker on both nodes.
races_start() {
	local n
	for n in 1 2; do echo "${1:-} pacemakerd" > "$RIG_ST/n$n/services"; done
	corosync_start 1 2
	if [ -n "${1:-}" ]; then
		qdiskd_start 1 2
		await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
	fi
	pacemaker_start 1 2
	await 120 pacemaker_online 1 2
	await 60 service_somewhere
}
service_somewhere() { [ -n "$(resource_nodes service)" ]; }

fenced() { [ "$(fence_count "$1" "$2")" -ge 1 ]; }

fence_race_kills_both_nodes_without_quorum_disk() {
	local since
	races_start
	since=$(rig_now)
	rig_split 1 2
	await 90 fenced 1 "$since"
	await 30 fenced 2 "$since"
	await 15 node_off 1
	await 15 node_off 2
}

race_with_a_quorum_disk_has_one_loser() {
	local since winner loser
	races_start qdiskd
	winner=$(a_master)
	loser=$(others "$winner")
	since=$(rig_now)
	rig_split 1 2
	await 90 fenced "$loser" "$since"
	await 60 resource_runs service "$winner"
	steadily 5 node_on "$winner"
	fenced_once "$loser" "$since"
	[ "$(fence_count "$winner" "$since")" = 0 ]
}

# loser_reboots LOSER: unplug the node, cut its power, and wait until the winner has fenced it. Then
# boot it and start its daemons while it is still unplugged.
loser_reboots() {
	local since
	since=$(rig_now)
	autostart "$1"
	cable_down "$1"
	node_power_cut "$1"
	await 90 fenced_once "$1" "$since"
	node_boot "$1"
	await 90 service_runs_in pacemakerd "$1"
}
service_runs_in() { service_pid "$1" "$2" > /dev/null; }

rebooted_loser_does_not_fence_winner_with_quorum_disk() {
	local since winner loser
	for winner in 1 2; do node_off "$winner" || break; done
	loser=$(others "$winner")
	since=$(rig_now)
	loser_reboots_again "$loser"
	# Wait longer than the loser's Pacemaker needs to conclude that it is alone and to become
	# DC.
	steadily 12 node_on "$winner"
	[ "$(fence_count "$winner" "$since")" = 0 ]
	node_blocked "$loser" "$loser"
	resource_runs service "$winner"
	never_lost_quorum "$winner" "$since"
}
# Boot the loser, which the previous scenario has fenced.
loser_reboots_again() {
	rm -f "$RIG_ST/n$1/respawn"
	autostart "$1"
	node_boot "$1"
	await 90 service_runs_in pacemakerd "$1"
}

# two_node implies wait_for_all, which prevents the loop. It is often disabled, however, because it
# makes a node that reboots while its peer is dead wait forever.
rebooted_loser_fences_winner_without_quorum_disk() {
	local since
	races_start
	since=$(rig_now)
	loser_reboots 1
	await 120 fenced 2 "$since"
}

without="name=pcmk- model=none expected=2 fence=none"
expect_two_sides
if long_or_skip fence_race_kills_both_nodes_without_quorum_disk rebooted_loser_fences_winner_without_quorum_disk; then
	# shellcheck disable=SC2086	# a list of words
	rig_start 2 $without quorum_extra="two_node: 1"
	races_configure
	scenario fence_race_kills_both_nodes_without_quorum_disk
	rig_stop
	# shellcheck disable=SC2086
	rig_start 2 $without quorum_extra='two_node: 1\n\twait_for_all: 0'
	races_configure
	scenario rebooted_loser_fences_winner_without_quorum_disk
	rig_stop
fi
expect_one_side
cluster_start 2 name=pcmk- votes=1 fence=none
races_configure
SCENARIO_CHECKED_UNTIL=$(rig_now)
scenario race_with_a_quorum_disk_has_one_loser
scenario rebooted_loser_does_not_fence_winner_with_quorum_disk
tap_done
