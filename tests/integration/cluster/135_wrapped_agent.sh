#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# 135_wrapped_agent.sh: test early fencing without cluster.conf, as in clusters that pcs or crmsh
# manage. Pacemaker's fence device is fence_qdisk, which wraps the real agent. qdiskd must start
# that agent without waiting for Pacemaker, and Pacemaker must join the operation, so that the node
# is fenced only once. Needs Pacemaker.
# shellcheck disable=SC2119
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
pacemaker_needed stonith_admin
cluster_enter "$@"

SECRET=Wh1sper

# boot [name=value...]: boot all nodes, configure Pacemaker with a wrapped agent that has these
# parameters, and wait for the first membership. qdiskd must not be started before that.
boot() {
	local n since
	since=$(rig_now)
	: > "$RIG_ST/power-broken" # keep a surviving node from fencing one that has already rebooted
	for n in $(all_nodes); do node_off "$n" || node_power_cut "$n"; done
	for n in $(all_nodes); do node_boot "$n"; done
	rm "$RIG_ST/power-broken"
	{
		wrapped_fence_device password=$SECRET "$@"
		primitive dummy ocf:pacemaker:Dummy monitor=5
		prefers dummy 1
		prefers fence "$RIG_N"
	} | pacemaker_configure
	# shellcheck disable=SC2046	# a list of words
	corosync_start $(all_nodes)
	await "$RIG_MEMBERSHIP_S" membership_formed "$since"
}
membership_formed() {
	local n
	for n in $(all_nodes); do [ -n "$(membership_first "$n" "$1" "$(all_members)")" ] || return 1; done
}

all_nodes_restore() {
	local n
	cluster_restore
	for n in $(all_nodes); do service_pid pacemakerd "$n" > /dev/null || pacemaker_start "$n"; done
	# shellcheck disable=SC2046
	await 40 pacemaker_online $(all_nodes)
	await 40 resource_runs dummy 1
	await 20 agree "$(all_nodes)"
}

# asked_at NODE SINCE: print when the power controller was first asked to fence the node.
asked_at() { awk -v n="n$1" -v since="$2" '$1 > since && $2 == n && $4 == "asked" { print $1; exit }' "$RIG_ST/events"; }

# The fence device takes longer than corosync needs to notice the death, so Pacemaker's request
# arrives while the agent is running. In a pair, qdiskd shortens the consensus timeout, and the new
# membership may form before or after the agent starts. The order is tested with three nodes below.
dead_node_is_fenced_once_by_qdiskd() {
	local since asked ring
	all_nodes_restore
	echo 5 > "$RIG_ST/power-slow"
	since=$(rig_now)
	node_power_cut 1
	await $((RIG_MEMBERSHIP_S + RIG_MASTER_S + 40)) resource_runs dummy 2
	rm "$RIG_ST/power-slow"
	asked=$(asked_at 1 "$since") ring=$(membership_first 2 "$since" 2)
	diag "fencing began $(ms_between "$since" "$asked") ms after the power cut, the new ring came after" \
		"$(ms_between "$since" "$ring") ms, the resource ran after $(ms_between "$since" "$(rig_now)") ms"
	log_contains 2 "fence n1 dev 0.0 agent fence_rig result: success"
	fenced_once 1 "$since"
	succeeded 2 1
}

# qdiskd on the requesting node is not the master and does not fence, so fence_qdisk runs the
# wrapped agent itself.
live_master_is_fenced_once_on_request() {
	local since master other
	all_nodes_restore
	master=$(a_master) other=$(others "$(a_master)")
	since=$(rig_now)
	node_exec "$other" timeout 60 stonith_admin --reboot "n$master" --timeout 40
	node_off "$master"
	await 40 resource_runs dummy "$other"
	await $((RIG_MEMBERSHIP_S + RIG_MASTER_S)) status_is "$other" .master "$other"
	fenced_once "$master" "$since"
}

# Pacemaker's daemons are suspended on the surviving node.
hung_pacemaker_does_not_delay_fencing() {
	local since
	all_nodes_restore
	pacemaker_signal 2 STOP
	since=$(rig_now)
	node_power_cut 1
	await $((RIG_MASTER_S + 10)) fenced_once 1 "$since"
	pacemaker_signal 2 CONT
	await 60 resource_runs dummy 2
	fenced_once 1 "$since"
}

fence_test_queries_devices_without_fencing() {
	local since
	all_nodes_restore
	since=$(rig_now)
	node_exec 1 timeout 20 "$RIG_BUILD/qdisk-tool" test-fence > "$RIG_ST/tested"
	sed 's/^/# /' "$RIG_ST/tested"
	grep -qx "n2: fence (fence_rig) answers, the node is on" "$RIG_ST/tested"
	[ "$(fence_count 2 "$since")" = 0 ]
}

# The password must not appear in the logs, on the quorum disk or in the output of the tools.
password_is_not_leaked_to_logs_disk_or_status() {
	local n
	for n in 1 2; do ! node_on "$n" || node_exec "$n" "$RIG_BUILD/qdisk-tool" status --json > "$RIG_ST/n$n/shown"; done
	refute grep -qs "$SECRET" "$RIG_ST"/n?/{qdiskd.out,shown} "$RIG_ST"/{events,fence.log,tested} "$RIG_ST/lun.img"
}

# Both nodes are alive but cannot reach each other. The node without the quorum disk vote must not
# fence the other.
only_loser_of_split_is_fenced_and_only_once() {
	local since winner loser
	all_nodes_restore
	winner=$(a_master) loser=$(others "$(a_master)")
	since=$(rig_now)
	rig_split 1 2
	await 40 fenced_once "$loser" "$since"
	await 40 resource_runs dummy "$winner"
	fenced_once "$loser" "$since"
	[ "$(fence_count "$winner" "$since")" = 0 ]
	rig_heal
}

# Pacemaker runs the fence device on node 3, whose qdiskd is not the one that fences. The master
# must start the agent before corosync has formed the new membership.
other_node_joins_the_fencing_of_the_master() {
	local since master victim
	all_nodes_restore
	await 20 resource_runs fence 3
	master=$(a_master)
	for victim in 1 2; do [ $victim = "$master" ] || break; done
	echo 6 > "$RIG_ST/power-slow"
	since=$(rig_now)
	node_power_cut "$victim"
	await $((RIG_MEMBERSHIP_S + RIG_MASTER_S + 40)) succeeded 3 "$victim"
	rm "$RIG_ST/power-slow"
	fenced_once "$victim" "$since"
	[ "$(asked_at "$victim" "$since")" -lt "$(membership_first 3 "$since" "$((3 - victim)),3")" ]
}
# The master dies, so a node that bids for the master role fences it.
other_node_joins_the_fencing_of_a_bidder() {
	local since master
	all_nodes_restore
	master=$(a_master)
	[ "$master" != 3 ] || { diag "not on the third node"; return 0; }
	echo 6 > "$RIG_ST/power-slow"
	since=$(rig_now)
	node_power_cut "$master"
	await $((RIG_MEMBERSHIP_S + RIG_MASTER_S + 40)) succeeded 3 "$master"
	rm "$RIG_ST/power-slow"
	fenced_once "$master" "$since"
}
succeeded() { stonith_history "$1" "$2" | grep -q "successful\|succeeded"; }

# Both Pacemaker, which cannot start the device, and "qdisk-tool check" must report the problem.
missing_wrapped_agent_is_reported() {
	cluster_join 1 2
	pacemaker_start 1 2
	await 40 pacemaker_online 1 2
	await 40 crm_mon_reports 1 "fence start on n1 returned 'error'"
	grep -q "fence_nobody: this agent is not installed on this node; install it on every node" "$RIG_ST/n1/pacemaker.log"
	check_reports 1 "^ERROR *agent-missing: .*device fence: agent fence_nobody is not in"
}
crm_mon_reports() { crm_mon_of "$1" | tee "$RIG_ST/crm_mon" | grep -qF -- "$2"; }
check_reports() { node_exec "$1" timeout 20 "$RIG_BUILD/qdisk-tool" check 2>&1 | tee "$RIG_ST/checked" | grep -q "$2"; }

configure() { corosync_conf_only "label: rig;allow_kill: 0"; }
scenario_reset() {
	rig_heal
	rm -f "$RIG_ST/power-slow"
	configure
}

cluster_start 2 transport=udpu token=3000 fence=none
qdiskd_without_cluster_conf
configure
boot
scenario dead_node_is_fenced_once_by_qdiskd
scenario live_master_is_fenced_once_on_request
scenario hung_pacemaker_does_not_delay_fencing
scenario_long only_loser_of_split_is_fenced_and_only_once
scenario fence_test_queries_devices_without_fencing
scenario password_is_not_leaked_to_logs_disk_or_status
boot agent=fence_nobody
scenario missing_wrapped_agent_is_reported
rig_stop

cluster_start 3 transport=udpu token=3000 fence=none
configure
boot
scenario other_node_joins_the_fencing_of_the_master
scenario_long other_node_joins_the_fencing_of_a_bidder
tap_done
