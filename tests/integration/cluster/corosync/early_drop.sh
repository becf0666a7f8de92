#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# early_drop.sh: when one of four corosyncs dies, exactly one node ends the wait, and no live node is
# dropped. The victims take turns, so the master is among them.
#
# Environment: TRIES  how many corosyncs are killed; 2, or 100 with RIG_LONG
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
[ -z "${RIG_LONG:-}" ] || export RIG_LIMIT=${RIG_LIMIT:-3000} TRIES=${TRIES:-100}
cluster_enter "$@"

proofs_logged() { cat "$RIG_ST"/n?/qdiskd.out | grep -c "corosync need not wait" || :; }
proofs_are() { [ "$(proofs_logged)" = "$1" ]; }

# memberships NODE SINCE: print each membership that the node has had since then, without repetitions.
memberships() { awk -v since="$2" '$1 >= since && $3 == "ring" { print $5 }' "$RIG_ST/n$1/samples" | uniq | xargs; }

only_the_victim_is_dropped() {
	local n killed dropped rest proofs
	rest=$(others "$1")
	proofs=$(proofs_logged)
	killed=$(rig_now)
	corosync_kill "$1"
	await 60 agree "$rest"
	proofs_are $((proofs + 1))
	for n in $rest; do
		[ "$(memberships "$n" "$killed")" = "$(comma "$rest")" ]
		dropped=$(membership_first "$n" "$killed" "$(comma "$rest")")
		[ "$(ms_between "$killed" "$dropped")" -lt $((CONF_TOKEN_MS + CONF_CONSENSUS_MS)) ]
	done
	never_lost_quorum "$rest" "$killed"
}

one_node_ends_the_wait_and_no_live_node_is_dropped() {
	local try
	for ((try = 0; try < ${TRIES:-2}; try++)); do
		only_the_victim_is_dropped $((try % RIG_N + 1))
		cluster_restore
	done
	no_node_fenced "$since"
}

pings_received() { node_exec "$1" nstat -asz IcmpInEchos | awk '/^Icmp/ { print $2 }'; }

members_that_ignore_the_ping_are_heard_through_knet() {
	local n master victim live before
	master=$(a_master)
	read -r victim live _ <<< "$(others "$master")"
	for n in $(all_nodes); do node_exec "$n" sysctl -qw net.ipv4.icmp_echo_ignore_all=1; done
	before=$(pings_received "$live")
	only_the_victim_is_dropped "$victim"
	[ "$(pings_received "$live")" = $((before + 1)) ]
	for n in $(all_nodes); do node_exec "$n" sysctl -qw net.ipv4.icmp_echo_ignore_all=0; done
	cluster_restore
}

# An early end would drop the unplugged node little more than the consensus timeout after the fault. The
# token may have last arrived shortly before the fault, so a part of its timeout is not counted.
member_whose_cable_is_out_meanwhile_keeps_the_whole_wait() {
	local master victim unplugged other proofs rest dropped
	master=$(a_master)
	read -r victim unplugged other <<< "$(others "$master")"
	rest=$(printf '%s\n' "$master" "$other" | sort | paste -sd ,)
	proofs=$(proofs_logged)
	cable_down "$unplugged"
	corosync_kill "$victim"
	await 30 proofs_are $((proofs + 1))
	await 60 membership_first "$master" "$since" "$rest" > /dev/null
	dropped=$(membership_first "$master" "$since" "$rest")
	diag "the members were dropped after $(ms_between "$since" "$dropped") ms"
	[ "$(ms_between "$since" "$dropped")" -ge $((CONF_TOKEN_MS * 3 / 4 + CONF_CONSENSUS_MS)) ]
}

cluster_start 4 token=3000
scenario cluster_starts
scenario one_node_ends_the_wait_and_no_live_node_is_dropped
scenario members_that_ignore_the_ping_are_heard_through_knet
scenario member_whose_cable_is_out_meanwhile_keeps_the_whole_wait
tap_done
