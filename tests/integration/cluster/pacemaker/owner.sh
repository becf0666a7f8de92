#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# owner.sh: the heuristic qdisk-owner makes the node that runs the service the master, so that it wins
# a network partition. The health agent runs too, and must not move the service meanwhile.
# shellcheck source=tests/integration/cluster/failover.inc
. "$(dirname "$0")/../failover.inc"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
failover_enter "$@"

# The time limits are long, so that a busy machine does not fail a heuristic.
owner_heuristics() {
	echo "<heuristic program=\"qdisk-ping -w 5 $GATEWAY\" score=\"1\" interval=\"1\" timeout=\"12\"/>"
	echo '<heuristic program="qdisk-owner -w 5 web" score="1" interval="1" tko="1" timeout="12"/>'
}

both_nodes_are_green() {
	cluster_restore
	await 120 status_is 2 .master 1
	await 120 agree 1 2
	await 120 color_is 1 green
	await 120 color_is 2 green
}

owner_of_the_service_becomes_master() {
	qdiskd_stop 1
	await $((3 * RIG_MASTER_S)) status_is 2 .master 2
	qdiskd_start 1
	await 120 status_is 2 .master 1
	await $((3 * RIG_MASTER_S)) agree 1 2
	log_contains 2 "Heuristic: 'qdisk-owner -w 5 web' DOWN"
	unharmed 1 2 "$since"
	page_stays_from 1 "$since"
}

owner_of_the_service_wins_the_split() {
	path_cut 1 2
	path_cut 2 1
	await 120 fenced_once 2 "$since"
	steadily 4 page_keeps_coming_from 1
	[ "$(fence_count 1 "$since")" = 0 ]
	page_stays_from 1 "$since"
	path_restore 1 2
	cluster_restore
	mounts_never_overlap "$since"
}

# owner_ms: print how long qdisk-owner takes on node 2, in ms.
owner_ms() {
	local began
	began=$(rig_now)
	node_exec 2 env PATH="$PATH" /usr/share/qdisk/heuristics/qdisk-owner -w 0.5 web > /dev/null || return
	ms_between "$began" "$(rig_now)"
}

# All of Pacemaker is stopped, as a debugger would do.
qdisk_owner_does_not_wait_for_a_hung_pacemaker() {
	local usual took
	usual=$(owner_ms)
	pacemaker_signal 2 STOP
	took=$(owner_ms)
	pacemaker_signal 2 CONT
	diag "it took $took ms, and $usual ms while Pacemaker answered"
	[ "$took" -lt $((1500 + 2 * usual)) ] # includes its own timeout of 500 ms
	await 180 pacemaker_online 1 2
}

failover_boot transport=udpu heuristics="$(owner_heuristics)" quorumd='min_score="2" reboot="0"'
health_configure
client_start
scenario both_nodes_are_green
scenario owner_of_the_service_becomes_master
scenario_long owner_of_the_service_wins_the_split
scenario qdisk_owner_does_not_wait_for_a_hung_pacemaker
tap_done
