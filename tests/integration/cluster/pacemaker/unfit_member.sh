#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# unfit_member.sh: Pacemaker takes quorum from its DC, so an unfit DC must keep the disk's votes.
# Otherwise the next failure would stop the service beside a fit node. healthy.inc describes the clusters.
#
# Environment: CASES  the clusters, each as KIND:NODES:POLICY
# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "$0")/../fencing/healthy.inc"
cluster_enter "$@"

dc() { node_exec "$1" crmadmin -qD | tr -dc 0-9; }
quorum_losses_are_0() {
	local n losses=0
	for n; do losses=$((losses + $(quorum_losses "$n" "$since"))); done
	diag "losses of quorum: $losses"
	[ $losses = 0 ]
}

# After add-disk, the administrator adds the heuristic, and chooses the policy.
cluster_prepare() {
	local n
	if [ "$kind" = add ]; then
		router_start
		node_exec 1 qdisk-tool set --yes exec_router="ping -c1 -w1 $ROUTER" > "$RIG_ST/n1/set.out" 2>&1
		for n in $(all_nodes); do await 60 status_is "$n" '.heuristics[0].up' true; done
	fi
	property_set no-quorum-policy "$policy"
	pacemaker_is_idle
}

# The service is on the node that becomes master, so that both roles are lost together.
dc_becomes_unfit() {
	unfit=$(dc 1)
	master=$(master_of 1)
	[ "$master" != "$unfit" ] || master=$(another_node "$unfit")
	node_exec 1 crm_resource -Q --ban --resource web --node "n$unfit" 2> /dev/null
	resources_add '' "<rsc_location id='owner' rsc='web' node='n$master' score='10000'/>"
	pings_drop "ip saddr $RIG_NET.$unfit ip daddr $ROUTER"
	await 90 log_contains "$unfit" "Score insufficient for master operation (0/1; required=1); downgrading"
	await 90 casts "$unfit" "$master"
	await 90 served_by "$master"
	pacemaker_is_idle
}

why_names_the_heuristic() { tool "$master" why > /dev/null && output_has "heuristic failed on n$unfit"; }

unfit_member_keeps_quorum_when_the_master_dies() {
	local unfit master fit n server
	cluster_prepare
	dc_becomes_unfit
	await 30 why_names_the_heuristic
	fit=$(others "$unfit" | tr ' ' '\n' | grep -vx "$master" | tail -n 1)
	for n in $(others "$unfit"); do
		case $n in "$master" | "$fit") continue ;; esac
		server=$(server_pid "$master")
		node_power_cut "$n"
		await 120 pacemaker_online "$unfit" "$master" "$fit"
		[ "$(server_pid "$master")" = "$server" ]
	done
	await 90 status_is "$fit" '.if_lost[] | select(.loss == "master") | .survives' true
	tool "$fit" status || :
	output_has "n$unfit is a corosync member, but its heuristic score is insufficient"

	node_power_cut "$master"
	await 180 served_by "$fit"
	[ "$(dc "$fit")" = "$unfit" ]
	status_is "$unfit" .state none
	quorum_losses_are_0 "$unfit" "$fit"
}

scenario_reset() { :; } # each scenario has its own cluster

if [ -z "${CASES:-}" ]; then
	CASES=conf:3:stop
	long_cases=(conf:3:freeze conf:4:stop conf:4:freeze add:3:stop add:4:freeze)
	! long_or_skip "${long_cases[@]}" || CASES+=" ${long_cases[*]}"
fi
for each in $CASES; do
	IFS=: read -r kind nodes policy <<< "$each"
	diag "no-quorum-policy=$policy"
	cluster_replace "$kind" "$nodes" 2
	scenario unfit_member_keeps_quorum_when_the_master_dies
done
tap_done
