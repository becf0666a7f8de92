#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# switch_stages.sh: the only switch of a pair fails or returns in stages. Each scenario has its own
# cluster, in which n1 is master and runs the service. Needs FUSE. healthy.inc describes the clusters;
# KINDS may name "add", "conf" and "classic".
#
# Environment: ONLY  a regular expression that selects the scenarios
# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "$0")/healthy.inc"
[ -z "${RIG_LONG:-}" ] || export RIG_LIMIT=${RIG_LIMIT:-3500}
cluster_enter "$@"
SHORT_RACES=1
kinds_choose conf
LUN=faulty

# This outlasts a request that a fence agent is still retrying.
AFTERMATH_S=15

bmcs_vanish() {
	in_switch nft "add table ip bmcs
		add chain ip bmcs input { type filter hook input priority 0; }
		add rule ip bmcs input ip daddr { $(bmc_address 1), $(bmc_address 2) } drop"
}
bmcs_return() { in_switch nft delete table ip bmcs; }

# The ports keep their carrier.
forwarding_stops() { rig_split '' 1 2; }

pair_waits() { status_is 1 .vote.reason network-wait && status_is 2 .vote.reason network-wait; }

switch_returns_without_harm() {
	rig_heal
	shared_cable_up "1 2"
	steadily $AFTERMATH_S power_requests_are ""
	cluster_is_complete
	power_requests_are ""
	[ "$(server_pid 1)" = "$server" ]
}

# ---- The wait for the network ----

# links_drop_after TEXT: both links are down as soon as the first probe of n2 has logged this.
links_drop_after() {
	await 60 has_logged_again "$1"
	cable_down 1 2
	await 60 pair_waits
	switch_returns_without_harm
}
has_logged_again() { tail -n "+$((log_lines + 1))" "$RIG_ST/n2/qdiskd.out" | grep -q "$1"; }

links_that_drop_one_after_the_other_cost_no_node() {
	cable_down 1
	links_drop_after "the default gateway answers"
}

links_that_drop_after_the_forwarding_has_stopped_cost_no_node() {
	forwarding_stops
	links_drop_after "the default gateway does not answer"
}

outage_of_six_minutes_costs_no_node() {
	cable_down 1 2
	await 60 pair_waits
	nap 330
	forwarding_stops
	cable_up 1 2
	nap 20
	pair_waits
	switch_returns_without_harm
}

# ---- The turns ----

# Like one that uses TCP, the agent keeps trying until it is killed. It leaves a line each second.
agents_hang() {
	local n
	: > "$RIG_ST/agents"
	for n in 1 2; do
		program_wrap $n fence_ipmilan "[ \$# != 0 ] || { input=\$(cat)
			case \$input in
			*=monitor* | *=metadata* | *=list*) echo \"\$input\" | \$0.real; exit ;;
			*=status*) action=status ;;
			*) action=fence ;;
			esac
			while :; do echo n$n \$action >> $RIG_ST/agents; sleep 1; done; }"
	done
}
both_have_tried() { grep -q 'n1 fence' "$RIG_ST/agents" && grep -q 'n2 fence' "$RIG_ST/agents"; }
turn_has_passed_once() { [ "$(grep fence "$RIG_ST/agents" | uniq | wc -l)" = 2 ]; }

agents_take_turns() {
	await 400 both_have_tried
	steadily 25 turn_has_passed_once
}

# Only the fencer's answer to the listener can show that it is idle before the timeout has passed.
turn_passes_when_the_fencer_is_idle() {
	property_set stonith-timeout 600s
	pacemaker_is_idle
	bmcs_vanish
	fault_cluster_traffic 1
	await 180 log_contains 1 'because this partition has failed to fence it'
}

# Both nodes keep their router, because an unfit node would get no turn.
request_that_queues_behind_a_test_keeps_the_turn() {
	property_set stonith-timeout 30s
	pacemaker_is_idle
	agents_hang
	node_spawn 1 qdisk-tool test-fence n2 > /dev/null 2>&1
	await 60 grep -q 'n1 status' "$RIG_ST/agents"
	bmcs_vanish
	fault_cluster_traffic 1
	agents_take_turns
}

# The gateway returns, but neither the BMCs nor the traffic between the nodes.
request_that_queues_behind_a_query_of_the_wait_keeps_the_turn() {
	agents_hang
	bmcs_vanish
	cable_down 1 2
	await 60 pair_waits
	fault_cluster_traffic 1
	nap 5
	cable_up 1 2
	agents_take_turns
}

peer_replaces_a_node_with_a_dead_port_although_the_bmcs_are_late() {
	bmcs_vanish
	cable_down 1
	await 300 grep -qE "Peer n1 was not terminated" "$RIG_ST/n2/pacemaker.log"
	nap 15
	status_is 2 .vote.reason fencing-first
	bmcs_return
	await 180 served_by 2
	[ -z "$(node_deaths 2 "$since")" ]
}

# ---- Without the disk ----

# Only the BMCs are reachable in that moment, so that corosync cannot merge however long it lasts. The
# switch then stays away until both nodes have had a round.
switch_that_forwards_for_a_moment_costs_no_node() {
	local n
	shared_cable_down "1 2"
	for n in 1 2; do path_cut $n $((3 - n)); done
	for n in 1 2; do await 60 node_blocked $n $n; done
	nap 5
	for n in 1 2; do
		cable_up $n
		await 120 log_contains $n "fencing that node in"
		cable_down $n
	done
	nap 50
	for n in 1 2; do refute log_contains $n "(attempt"; done
	for n in 1 2; do path_restore $n $((3 - n)) || :; done
	switch_returns_without_harm
}

peer_takes_over_without_the_disk_with_a_slow_device_that_ignores_pings() {
	agents_slow_down
	pings_drop "ip daddr $(bmc_address 1)"
	disk_path "1 2" hang rw
	node_power_cut 1
	await 300 served_by 2
	disk_was_hit 2
	diag "$(grep -E 'fencing that node in|[(]attempt' "$RIG_ST/n2/qdiskd.out" | xargs -d '\n')"
}

scenario_reset() { :; }

run() {
	[[ $1 =~ ${ONLY:-.} ]] || return 0
	cluster_replace "$kind" 2 1
	has_cluster_conf || gateway_add
	property_set load-threshold 10000% # on a busy machine, Pacemaker would miss its turn
	lun_do maxhang 900 > /dev/null
	pacemaker_is_idle
	server=$(server_pid 1) log_lines=$(wc -l < "$RIG_ST/n2/qdiskd.out")
	scenario "$1"
}
run_long() { ! long_or_skip "$1" || run "$1"; }

for kind in $KINDS; do
	run links_that_drop_one_after_the_other_cost_no_node
	run_long links_that_drop_after_the_forwarding_has_stopped_cost_no_node
	run_long switch_that_forwards_for_a_moment_costs_no_node
	run_long peer_takes_over_without_the_disk_with_a_slow_device_that_ignores_pings
	run_long peer_replaces_a_node_with_a_dead_port_although_the_bmcs_are_late
	run_long turn_passes_when_the_fencer_is_idle
	run_long request_that_queues_behind_a_test_keeps_the_turn
	run_long request_that_queues_behind_a_query_of_the_wait_keeps_the_turn
	run_long outage_of_six_minutes_costs_no_node
done
tap_done
