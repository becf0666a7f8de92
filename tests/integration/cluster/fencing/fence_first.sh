#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# fence_first.sh: with no-quorum-policy=freeze, the service starts elsewhere only when its node has
# stopped, whatever a fence device claims and whatever Pacemaker forgets. The service runs on n2.
# healthy.inc describes the clusters; KINDS may name "add" and "conf".
# shellcheck source=tests/integration/cluster/fencing/overlap.inc
. "$(dirname "$0")/overlap.inc"
[ -z "${RIG_LONG:-}" ] || export RIG_LIMIT=${RIG_LIMIT:-3000}
cluster_enter "$@"
kinds_choose conf

service_moves_once() {
	await 120 is_served_without 2
	start_follows_death 2
}

wrong_plug_and_pulled_cable_do_not_run_the_service_twice() {
	bmc_miswire 2 1
	cable_down 2
	service_moves_once
	[ "$(event_count "spare power 0")" = 1 ]
}

wrong_plug_and_crashed_corosync_do_not_run_the_service_twice() {
	bmc_miswire 2 0
	service_signal corosync 2 KILL
	service_moves_once
}

controller_signal() { node_exec 2 sh -c "kill -$1 \$(pidof pacemaker-controld pacemaker-based)"; }
is_dc() { crm_mon_of "$1" | grep -q "Current DC: n$1"; }
sightings() { grep -c 'controld.*Node n2 state is now member' "$RIG_ST/n1/pacemaker.log"; }
sightings_exceed() { [ "$(sightings)" -gt "$1" ]; }

# n2_is_lost_during_a_join COMMAND...: the Pacemaker of n1 sees n2 as a member, but gets no status from it
# before the cable fails. The command runs before that Pacemaker starts.
n2_is_lost_during_a_join() {
	local before
	pacemaker_stop 1
	await 60 is_dc 2
	"$@"
	before=$(sightings)
	controller_signal STOP
	pacemaker_start 1
	await 60 sightings_exceed "$before"
	cable_down 2
	controller_signal CONT
	service_moves_once
}

node_that_is_lost_while_pacemaker_joins_is_fenced() { n2_is_lost_during_a_join :; }
node_without_qdiskd_that_is_lost_while_pacemaker_joins_is_fenced() { n2_is_lost_during_a_join qdiskd_stop 2; }

was_switched_on() { grep -q ' on n2 ok$' "$RIG_ST/fence.log"; }

# The vote does not wait for the second half of the reboot, which must happen all the same.
fenced_node_comes_back_although_qdiskd_dies_during_the_reboot() {
	cable_down 2
	await 90 power_requests_are n2 > /dev/null
	qdiskd_kill 1
	await 60 was_switched_on
	qdiskd_start 1
	service_moves_once
}

# Pacemaker makes its first request when the vote returns, which is after the boot.
node_that_boots_before_the_agent_returns_is_not_reset_again() {
	touch "$RIG_ST/lingers"
	# shellcheck disable=SC2016	# expanded inside the node
	program_wrap 1 fence_ipmilan '[ $# != 0 ] || { input=$(cat); echo "$input" | "$0.real"; status=$?
		while [ -e '"$RIG_ST"'/lingers ] && echo "$input" | grep -qx action=off; do sleep 0.1; done; exit $status; }'
	cable_down 2
	await 60 node_off 2
	node_boot 2
	corosync_start 2
	qdiskd_start 2
	await 60 log_contains 1 "Pacemaker reports that it has fenced n2"
	await 60 served_by 1
	rm "$RIG_ST/lingers"
	[ "$(event_count "n2 death")" = 1 ]
}

n3_knows_a_pending_fencing() { node_exec 3 timeout 10 stonith_admin --history n2 --verbose --output-as=xml | grep -q 'status="pending"'; }

# The request of n1 stays in the history of n3 as pending, but nobody will report its result.
last_node_does_not_wait_for_the_request_of_a_dead_one() {
	echo 600 > "$RIG_ST/power-slow"
	cable_down 2
	await 90 grep -q 'n2 off asked' "$RIG_ST/events"
	await 10 n3_knows_a_pending_fencing
	node_power_cut 1
	node_power_cut 2
	rm "$RIG_ST/power-slow"
	await 100 served_by 3
}

clean_stop_of_pacemaker_and_corosync_resets_no_node() {
	pacemaker_stop 2
	corosync_stop 2
	await 60 served_by 1
	await 60 nodes_quorate 1
	steadily 10 power_requests_are ""
	no_node_died "$since"
}

clean_stop_that_includes_qdiskd_resets_no_node() {
	pacemaker_stop 2
	qdiskd_stop 2
	corosync_stop 2
	await 60 served_by 1
	await 60 nodes_quorate 1
	steadily 10 power_requests_are ""
	refute log_contains 1 "fenced first"
}

status_names_the_awaited_node() { tool 1 status > /dev/null || output_has "services have stopped on n2"; }

confirmation_ends_the_wait_for_a_device_that_fails() {
	touch "$RIG_ST/power-broken"
	service_signal corosync 2 KILL
	await 60 status_is 1 .vote.reason fencing-first
	await 10 status_names_the_awaited_node
	refute node_quorate 1
	served_by 2
	node_power_cut 2
	await 60 tool 1 fence-ack -y -y n2
	service_moves_once
}

scenario_reset() { :; }

# run COUNT SCENARIO: each scenario costs a node, and so gets a cluster of its own.
run() {
	cluster_replace "$kind" "$1" 2
	[ "$1" = 2 ] || property_set no-quorum-policy freeze
	pacemaker_is_idle
	scenario "$2"
}
run_long() { ! long_or_skip "$2_with_$1_nodes" || run "$@"; }

for kind in $KINDS; do
	run 2 wrong_plug_and_pulled_cable_do_not_run_the_service_twice
	run 2 node_that_is_lost_while_pacemaker_joins_is_fenced
	run 2 confirmation_ends_the_wait_for_a_device_that_fails
	run_long 2 node_without_qdiskd_that_is_lost_while_pacemaker_joins_is_fenced
	run_long 2 wrong_plug_and_crashed_corosync_do_not_run_the_service_twice
	run_long 2 fenced_node_comes_back_although_qdiskd_dies_during_the_reboot
	run_long 2 clean_stop_of_pacemaker_and_corosync_resets_no_node
	run_long 2 clean_stop_that_includes_qdiskd_resets_no_node
	[ "$kind" != conf ] || run_long 2 node_that_boots_before_the_agent_returns_is_not_reset_again
	run_long 3 wrong_plug_and_pulled_cable_do_not_run_the_service_twice
	[ "$kind" != add ] || run_long 3 last_node_does_not_wait_for_the_request_of_a_dead_one
	run_long 4 wrong_plug_and_crashed_corosync_do_not_run_the_service_twice
done
tap_done
