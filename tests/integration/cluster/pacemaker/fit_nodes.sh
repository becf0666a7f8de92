#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# fit_nodes.sh: with the configuration of ocf_qdisk_health(7), only fit nodes get the service, and it
# still runs if no node is fit. The service prefers pcmk-1, which is the unfit node in each scenario.
# shellcheck source=tests/integration/cluster/failover.inc
. "$(dirname "$0")/../failover.inc"
failover_enter "$@"

# The fault is a file that outlasts a reboot, as a broken cable does. /run/hold delays the result.
HEURISTIC='while test -e /run/hold; do sleep 0.1; done; test ! -e /etc/unfit'
fails() { node_exec "$1" touch /etc/unfit; }
recovers() { node_exec "$1" rm /etc/unfit; }

# Wait until the agent on pcmk-1 has had the time and the runs that it needs to turn red.
last_run() { node_exec 1 sh -c 'stat -c %Y /run/resource-agents/qdisk-health-*.state'; }
ran_after() { [ "$(last_run)" -gt "$1" ]; }
agent_decides() { await 90 ran_after $((EPOCHSECONDS + $(qdisk_status 1 .score_stable_ms) / 1000 + 8)); }

standby() { node_exec "$1" crm_attribute --node "$(node_name "$1")" --name standby --update "$2"; }
reports_unfit_host() { status_is "$1" 'any(.problems[]; .name == "unfit-node")' true; }
health_findings() { node_exec 2 "$RIG_BUILD/qdisk-tool" check --json | jq -r '.findings[] | select(.name == "health-agent") | .remedy'; }
check_advises() { [[ $(health_findings) == *"$1"* ]]; }
no_node_harmed() { no_node_fenced "$since" && no_node_died "$since"; }
service_stayed_on() { page_stays_from "$1" "$since" && [ "$(mounts_count "$since")" = 0 ] && await 30 page_from "$1"; }

# Start whatever is stopped, and wait until pcmk-1 is red and pcmk-2 serves the page.
fit_node_serves() {
	local n
	cluster_join 1 2
	await 120 nodes_quorate 1,2
	for n in 1 2; do
		service_pid pacemakerd "$n" > /dev/null || pacemaker_start "$n"
	done
	await 180 page_from 2
	await 120 color_is 1 red
}

# The usual reset would wait for the page from pcmk-1.
scenario_reset() { :; }

cold_start_avoids_the_unfit_node() {
	fails 1
	fit_node_serves
	[ "$(mounts_count "$since")" = 1 ]
	refute reports_unfit_host 2
	[ -z "$(health_findings)" ]
	no_node_harmed
}

standby_of_the_fit_node_leaves_the_service_to_the_unfit_one() {
	standby 2 on
	await 120 page_from 1
	await 30 color_is 2 ''
	await 90 reports_unfit_host 2
	standby 2 off
	fit_node_serves
	no_node_harmed
}

recovered_node_gets_the_service() {
	recovers 1
	await 120 page_from 1
	await 60 agree 1 2
	no_node_harmed
}

# Pacemaker's controller does this to a node that it loses for a moment, even if that node keeps running.
color_that_is_erased_from_the_cib_returns() {
	node_exec 1 cibadmin --delete --xpath "//node_state[@uname='pcmk-1']//nvpair[@name='qdisk-health']"
	await 30 cib_has_a_color_of_pcmk_1
	await 120 page_from 1
	node_exec 1 timeout 120 crm_resource --wait
	no_node_harmed
}
cib_has_a_color_of_pcmk_1() {
	node_exec 1 cibadmin --query --xpath "//node_state[@uname='pcmk-1']//nvpair[@name='qdisk-health']" > /dev/null 2>&1
}

why_reports_a_timeout() {
	[[ $(node_exec 2 "$RIG_BUILD/qdisk-tool" why --json --since 1h) == *"timed out on pcmk-2"* ]]
}

# The heuristic fails at once on pcmk-1, but pcmk-2 looks fit until its run times out.
common_failure_stops_nothing() {
	local downgrades
	downgrades=$(log_count 1 downgrading)
	node_exec 2 touch /run/hold
	fails 1
	await 60 color_is 1 yellow
	await 60 log_contains 2 "DOWN - Exceeded timeout"
	await 30 why_reports_a_timeout
	fails 2
	node_exec 2 rm /run/hold
	await 60 color_is 2 yellow
	[ "$(log_count 1 downgrading)" = "$downgrades" ]
	agent_decides
	await 90 reports_unfit_host 1
	service_stayed_on 1
	no_node_harmed
}

short_recovery_of_the_other_node_moves_nothing() {
	for _ in 1 2 3; do
		recovers 2
		await 60 color_is 2 green
		fails 2
		await 60 color_is 2 yellow
		await 60 ran_after $((EPOCHSECONDS + 1))
	done
	service_stayed_on 1
	no_node_harmed
}

service_moves_to_the_only_node_that_recovers() {
	recovers 2
	fit_node_serves
	no_node_harmed
}

restarts_of_qdiskd_move_nothing() {
	local n
	for n in 1 2; do
		qdiskd_stop "$n"
		await 60 attribute_is "$n" qdisk-score ''
		node_exec "$n" touch /run/hold
		qdiskd_start "$n"
		await 60 status_is "$n" '.heuristics[0].misses' 0
		await 60 ran_after $((EPOCHSECONDS + 4))
		node_exec "$n" rm /run/hold
		await 60 attribute_is "$n" qdisk-score $((n - 1))
	done
	await 60 status_is 1 .master 2
	service_stayed_on 2
	no_node_harmed
}

clean_stop_of_the_fit_node_leaves_the_service_to_the_unfit_one() {
	pacemaker_stop 2
	qdiskd_stop 2
	corosync_stop 2
	await 120 page_from 1
	fit_node_serves
	no_node_harmed
}

red_node_fences_and_takes_over_as_predicted() {
	local n
	await 60 status_is 1 .state none
	for n in 1 2; do
		await 90 status_is "$n" '.if_lost[] | select(.node == 2) | .survives' true
	done
	node_power_cut 2
	await 180 page_from 1
	fenced_once 2 "$since"
	[ "$(fence_count 1 "$since")" = 0 ]
	[ -z "$(node_deaths 1 "$since")" ]
}

returning_fit_node_gets_the_service() {
	fit_node_serves
	no_node_harmed
}

node_reboots_once_and_does_not_get_the_service_back() {
	recovered_node_gets_the_service
	fails 1
	await 120 fenced_once 1 "$since"
	await 120 page_from 2
	[ -z "$(node_deaths 2 "$since")" ]
	since=$(rig_now)
	fit_node_serves
	agent_decides
	service_stayed_on 2
	no_node_harmed
}

stopped_agent_moves_nothing_and_check_gives_the_commands() {
	node_exec 2 crm_resource --resource qdisk-health-clone --meta --set-parameter target-role --parameter-value Stopped
	node_exec 2 crm_resource --wait
	await 60 attribute_is 2 qdisk-score ''
	await 60 check_advises 'pcs resource create qdisk-health'
	service_stayed_on 2
	node_exec 2 cibadmin --delete --xml-text '<rsc_location id="web-health"/>'
	await 60 check_advises 'not_defined qdisk-health or qdisk-health eq red'
	await 120 page_from 1 # so it was the rule that kept the service away
}

agent_passes_ocf_tester() {
	node_exec 1 timeout 90 ocf-tester -n tested "$HEALTH" > "$RIG_ST/ocf-tester.out" 2>&1 ||
		{ sed 's/^/# /' "$RIG_ST/ocf-tester.out"; return 1; }
	grep -q "passed all tests" "$RIG_ST/ocf-tester.out"
}

failover_boot token=6000 default_times=1 heuristics="<heuristic program=\"$HEURISTIC\" interval=\"1\" tko=\"1\" timeout=\"14\"/>"
health_configure
client_start
scenario cold_start_avoids_the_unfit_node
scenario_long standby_of_the_fit_node_leaves_the_service_to_the_unfit_one
scenario recovered_node_gets_the_service
scenario color_that_is_erased_from_the_cib_returns
scenario common_failure_stops_nothing
scenario_long short_recovery_of_the_other_node_moves_nothing
scenario service_moves_to_the_only_node_that_recovers
scenario_long restarts_of_qdiskd_move_nothing
scenario_long clean_stop_of_the_fit_node_leaves_the_service_to_the_unfit_one
scenario red_node_fences_and_takes_over_as_predicted
scenario_long returning_fit_node_gets_the_service
scenario_long node_reboots_once_and_does_not_get_the_service_back
scenario_long stopped_agent_moves_nothing_and_check_gives_the_commands
scenario agent_passes_ocf_tester
tap_done
