#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# health.sh: test the two ways in which Pacemaker and qdiskd inform each other. The agent
# ocf:qdisk:health moves services off a node before its score becomes insufficient. The heuristic
# qdisk-owner makes the node that runs the service the master, so that it wins a network partition.
# shellcheck source=tests/integration/cluster/failover.inc
. "$(dirname "$0")/../failover.inc"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
failover_enter "$@"

HEALTH=/usr/lib/ocf/resource.d/qdisk/health

# Print three heuristics. The first pings the gateway and tolerates a minute of failures. The second
# checks for the owner of the group. The third does not finish while /run/hold exists. The time
# limits are long, because a single late run turns the node red and moves the service.
health_heuristics() {
	echo "<heuristic program=\"qdisk-ping -w 10 $GATEWAY\" score=\"1\" interval=\"0.5\" tko=\"120\" timeout=\"30\"/>"
	echo "<heuristic program=\"qdisk-owner -w 10 web\" score=\"1\" interval=\"1\" tko=\"1\" timeout=\"30\"/>"
	echo '<heuristic program="while test -e /run/hold; do sleep 0.1; done" score="1" interval="1" timeout="120"/>'
}

health_boot() {
	local n
	failover_boot transport=udpu heuristics="$(health_heuristics)" quorumd='min_score="3" reboot="0"'
	for n in 1 2; do
		node_exec "$n" install -D -m 755 "$RIG_DIR/../../../heuristics/ocf-health" $HEALTH
		node_exec "$n" install -m 755 "$RIG_BUILD/qdisk-tool" /usr/sbin/qdisk-tool
	done
	{
		failover_resources
		primitive health ocf:qdisk:health monitor=1 | clone health-all allow-unhealthy-nodes=true
	} | pacemaker_configure node-health-strategy=migrate-on-red
}

# attribute_of NODE NAME: print the node's attribute in the cluster.
attribute_of() { node_exec 2 attrd_updater -n "$2" -N "$(node_name "$1")" -Q 2> /dev/null | sed -n 's/.* value="\(.*\)"$/\1/p'; }
attribute_is() { [ "$(attribute_of "$1" "$2")" = "$3" ]; }
has_attribute() { [ -n "$(attribute_of "$1" "$2")" ]; }

# health_is NODE COLOR SCORE: succeed if the node has both attributes. The agent publishes them one
# after the other, and a color alone can have several causes.
health_is() { attribute_is "$1" qdisk-score "$3" && attribute_is "$1" '#health-qdisk' "$2"; }

# Wait until node 1, which runs the service, has become master and both nodes are green. Until then,
# qdisk-owner can still change the color of node 2.
cluster_settles() {
	local n
	for n in 1 2; do
		await 120 attribute_is "$n" qdisk-master 1
		await 120 health_is "$n" green 3
	done
}

both_nodes_are_green() {
	cluster_restore
	cluster_settles
	[ "$(a_master)" = 1 ]
	await 30 has_attribute 1 qdisk-latency
}

failing_heuristic_moves_service_before_score_is_insufficient() {
	node_exec 1 ip route add blackhole "$GATEWAY/32"
	await 150 page_from 2
	diag "the page was away for $(page_downtime_ms "$since") ms; it came from pcmk-2 $(ms_between "$since" "$(rig_now)") ms after the fault"
	attribute_is 1 '#health-qdisk' red
	status_is 1 '.heuristics[0].up' true # it has not yet failed for a minute
	no_node_fenced "$since"
	no_node_died "$since"
	await 120 status_is 1 .master 2 # otherwise qdisk-owner could turn node 1 red again
	node_exec 1 ip route del blackhole "$GATEWAY/32"
	await 120 attribute_is 1 '#health-qdisk' green
	await 150 page_from 1
	cluster_settles
	no_node_fenced "$since"
	no_node_died "$since"
	mounts_never_overlap "$since"
}

daemon_that_is_gone_makes_its_node_yellow_and_moves_nothing() {
	qdiskd_stop 2
	await 120 health_is 2 yellow ''
	qdiskd_start 2
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
	await 120 attribute_is 2 '#health-qdisk' green
	page_stays_from 1 "$since"
}

restarted_daemon_moves_nothing_while_it_waits_for_its_heuristics() {
	qdiskd_stop 1
	await 120 attribute_is 1 qdisk-score ''
	node_exec 1 touch /run/hold
	qdiskd_start 1
	await 120 attribute_is 1 qdisk-score 2
	attribute_is 1 '#health-qdisk' yellow # the agent publishes the color before the score
	node_exec 1 rm /run/hold
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
	cluster_settles
	page_stays_from 1 "$since"
}

owner_of_the_service_becomes_master() {
	qdiskd_stop 1
	await $((3 * RIG_MASTER_S)) status_is 2 .master 2
	qdiskd_start 1
	await 120 status_is 2 .master 1
	await $((3 * RIG_MASTER_S)) agree 1 2
	log_contains 2 "Heuristic: 'qdisk-owner -w 10 web' DOWN"
	unharmed 1 2 "$since"
	page_stays_from 1 "$since"
}

owner_of_the_service_wins_the_split() {
	path_cut 1 2
	path_cut 2 1
	await 120 fenced_once 2 "$since"
	steadily 1 page_from 1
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

agent_passes_ocf_tester() {
	node_exec 2 timeout 60 ocf-tester -n tested "$HEALTH" > "$RIG_ST/ocf-tester.out" 2>&1 ||
		{ sed 's/^/# /' "$RIG_ST/ocf-tester.out"; return 1; }
	grep -q "passed all tests" "$RIG_ST/ocf-tester.out"
}

agent_refuses_bad_parameters() {
	[ "$(health_status misses=0 validate-all)" = 6 ]
	[ "$(health_status misses=x validate-all)" = 6 ]
	[ "$(health_status slow=-1 validate-all)" = 6 ]
	[ "$(health_status tool=/nowhere validate-all)" = 5 ]
	[ "$(health_status misses=3 validate-all)" = 0 ]
	[ "$(health_status misses=1 promote)" = 3 ]
}
# health_status PARAMETER=VALUE ACTION: run the agent and print its exit status.
health_status() {
	local rc=0
	node_exec 2 env OCF_ROOT=/usr/lib/ocf "OCF_RESKEY_$1" $HEALTH "$2" > /dev/null 2>&1 || rc=$?
	echo $rc
}

health_boot
client_start
scenario both_nodes_are_green
scenario failing_heuristic_moves_service_before_score_is_insufficient
scenario daemon_that_is_gone_makes_its_node_yellow_and_moves_nothing
scenario restarted_daemon_moves_nothing_while_it_waits_for_its_heuristics
scenario owner_of_the_service_becomes_master
scenario_long owner_of_the_service_wins_the_split
scenario qdisk_owner_does_not_wait_for_a_hung_pacemaker
scenario agent_passes_ocf_tester
scenario agent_refuses_bad_parameters
tap_done
