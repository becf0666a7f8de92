#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# quorum_ignored.sh: with no-quorum-policy=ignore, Pacemaker fences from both sides of a
# partition, and only a fence delay decides the race. Check that such a pair still keeps one node
# after "qdisk-tool add-disk", which leaves that policy because the administrator has gone back to it.
# n1 is the master. Needs Pacemaker.
# shellcheck source=tests/integration/cluster/fencer.inc
. "$(dirname "$0")/../fencer.inc"
# shellcheck source=tests/integration/service/clusters.inc
. "$RIG_DIR/../../integration/service/clusters.inc"
pacemaker_needed stonith_admin
cluster_enter "$@"

# pair_start FAVORED: start a pair whose fence delay favors this node, and add the quorum disk. Like
# a real BMC, the device takes three seconds, and completes a request even if the sender dies.
pair_start() {
	local n
	for n in 1 2; do programs_install $n; done
	{
		primitive fence stonith:fence_rig sock="$RIG_ST/power.sock" pcmk_delay_base="n$1:15s"
		primitive db ocf:pacemaker:Dummy monitor=5
	} | pacemaker_configure no-quorum-policy=ignore qdisk-saved-no-quorum-policy=ignore stonith-timeout=60s
	corosync_start 1 2
	await 60 nodes_quorate 1,2
	pacemaker_start 1 2
	disk_add
	grep -q 'delays are kept' "$RIG_ST/n1/add.out"
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) status_is 2 .master 1
	pacemaker_settles 1
	echo 3 > "$RIG_ST/power-slow"
}

# partition_keeps NODE: split the pair, and check that only the other node dies.
partition_keeps() {
	rig_split 1 2
	await $((3 * (RIG_MEMBERSHIP_S + 20))) fenced_once "$(others "$1")" "$since"
	await 90 resource_runs db "$1"
	steadily 5 node_on "$1"
	[ -z "$(node_deaths "$1" "$since")" ]
}

partition_keeps_the_master_that_the_delay_favors() {
	pair_start 1
	partition_keeps 1
}

partition_keeps_the_follower_that_the_delay_favors() {
	pair_start 2
	partition_keeps 2
}

# The rig has no quorum device yet.
pair_boot() { rig_start 2 token=3000 model=none expected=none quorum_extra="two_node: 1"; }
scenario_reset() { :; }

pair_boot
scenario partition_keeps_the_master_that_the_delay_favors
if long_or_skip partition_keeps_the_follower_that_the_delay_favors; then
	rig_stop
	pair_boot
	scenario partition_keeps_the_follower_that_the_delay_favors
fi
tap_done
