#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# daemon_restart.sh: the qdiskd of n1 restarts while it fences n2, which runs the service. n2 is reset once
# and comes back, by whichever means it is fenced. healthy.inc describes the clusters.
#
# Environment: KINDS  "add", "conf" or both
#              ONLY   a pattern for the names of the scenarios to run
# shellcheck source=tests/integration/cluster/fencing/overlap.inc
. "$(dirname "$0")/overlap.inc"
cluster_enter "$@"
kinds_choose conf

# The agent's pause after "off" leaves the time to end qdiskd before it has the result.
POWER_WAIT=3 SHORT_RACES=1 LUN=faulty

# restarts_at_the_request qdiskd_kill|qdiskd_stop
restarts_at_the_request() {
	cable_down 2
	await 120 power_requests_are n2 > /dev/null
	"$1" 1
	qdiskd_start 1
}

is_reset_once() {
	await 120 is_served_without 2
	start_follows_death 2
	await 30 node_on 2
	pacemaker_is_idle
	steadily 5 power_requests_are n2
	log_contains 1 "the fencing that the previous qdiskd began has succeeded"
	refute log_contains 1 "fence node n2 failed"
}

victim_is_reset_once_if_qdiskd_is_killed() {
	restarts_at_the_request qdiskd_kill
	is_reset_once
}

victim_is_reset_once_if_qdiskd_is_stopped() {
	restarts_at_the_request qdiskd_stop
	is_reset_once
}

# A device with an action of its own gets no request in halves.
victim_of_a_whole_reboot_is_reset_once() {
	node_exec 1 crm_resource --resource fence-n2 -p pcmk_on_action -v status > /dev/null
	pacemaker_is_idle
	restarts_at_the_request qdiskd_stop
	is_reset_once
	refute grep -q "'off' targeting n2" "$RIG_ST/n1/pacemaker.log"
}

disk_is_lost() {
	lun_all err
	await 60 status_is 1 .master 0
	await 60 status_is 2 .master 0
}

# The new daemon starts without the disk, and never reads the victim's slot.
loser_of_a_race_is_reset_once() {
	disk_is_lost
	restarts_at_the_request qdiskd_kill
	is_reset_once
}

# A clone with notifications makes the "off" unannounced, and the scheduler turns the node on.
loser_of_a_race_is_reset_once_if_the_services_are_not_plain() {
	primitive replica ocf:pacemaker:Dummy | clone replicas notify=true |
		node_exec 1 cibadmin --create --scope resources --xml-pipe
	pacemaker_is_idle
	loser_of_a_race_is_reset_once
	grep -q "'reboot' targeting n2 by n1 for pacemaker-controld" "$RIG_ST/n1/pacemaker.log"
}

has_switched_the_spare() { [ "$(event_count "spare power 0")" != 0 ]; }

false_success_of_the_previous_daemon_is_exposed() {
	bmc_miswire 2 1
	cable_down 2
	await 120 has_switched_the_spare
	qdiskd_kill 1
	qdiskd_start 1
	await 120 is_served_without 2
	start_follows_death 2
	[ "$(event_count "spare power 0")" = 1 ]
	await 30 status_is 1 'any(.problems[]; .name == "false-success")' true
}

scenario_reset() { :; }

# run SCENARIO: each scenario costs a node, and so gets a cluster of its own.
run() {
	# shellcheck disable=SC2053	# a pattern
	[[ $1 == ${ONLY:-*} ]] || return 0
	cluster_replace "$kind" 2 2
	cluster_is_complete
	scenario "$1"
}
run_long() { ! long_or_skip "$1" || run "$1"; }

for kind in $KINDS; do
	run victim_is_reset_once_if_qdiskd_is_killed
	run_long victim_is_reset_once_if_qdiskd_is_stopped
	run_long false_success_of_the_previous_daemon_is_exposed
	[ "$kind" = add ] || continue
	run_long victim_of_a_whole_reboot_is_reset_once
	run_long loser_of_a_race_is_reset_once
	run_long loser_of_a_race_is_reset_once_if_the_services_are_not_plain
done
tap_done
