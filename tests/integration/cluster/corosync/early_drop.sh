#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# early_drop.sh: when one of four corosyncs dies, exactly one node ends the wait, and no live node is
# dropped. The victims take turns, so the master is among them.
#
# Environment: TRIES  how many corosyncs are killed; 2, or 100 with RIG_LONG
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
[ -z "${RIG_LONG:-}" ] || export RIG_LIMIT=${RIG_LIMIT:-3000} TRIES=${TRIES:-100}
# Use the path in the build tree, because the rig's copy does not include this program.
export CS_PROBE=$RIG_BUILD/tests/cluster/cs_probe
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

# pings_received NODE [6]
pings_received() { node_exec "$1" nstat -asz "Icmp${2:-}InEchos" | awk '/^Icmp/ { print $2 }'; }
ipv4_pings_ignore() {
	local n
	for n in $(all_nodes); do node_exec "$n" sysctl -qw net.ipv4.icmp_echo_ignore_all="$1"; done
}

members_that_ignore_the_ping_are_heard_through_knet() {
	local master victim live before
	master=$(a_master)
	read -r victim live _ <<< "$(others "$master")"
	ipv4_pings_ignore 1
	before=$(pings_received "$live")
	only_the_victim_is_dropped "$victim"
	[ "$(pings_received "$live")" = $((before + 1)) ]
	ipv4_pings_ignore 0
	cluster_restore
}

IPV6_NET=2001:db8:
links_are_up() { [ "$(node_exec "$1" corosync-cfgtool -n | grep -c 'enabled connected')" = $((2 * (RIG_N - 1))) ]; }
ipv6_link_add() {
	local n
	for n in $(all_nodes); do
		node_exec "$n" sysctl -qw net.ipv6.conf.eth0.disable_ipv6=0
		node_exec "$n" ip address replace "$IPV6_NET:$n/64" dev eth0 nodad
	done
	conf_write_corosync sed -E "s/ring0_addr: $RIG_NET\.([0-9]+)/&\nring1_addr: $IPV6_NET:\1/"
	node_exec 1 timeout 30 corosync-cfgtool -R > /dev/null
	for n in $(all_nodes); do await 60 links_are_up "$n"; done
}

# The probe of the network needs a node's own addresses too. Corosync gives each IPv6 address a scope.
addresses_are_known() {
	local found
	found=$(node_exec "$1" "$CS_PROBE" --addresses "$2" | cut -d % -f 1 | xargs)
	diag "n$1 has these addresses for n$2: $found"
	[ "$found" = "$RIG_NET.$2 $IPV6_NET:$2" ]
}

member_is_pinged_on_a_link_of_the_other_family() {
	local master victim live before
	ipv6_link_add
	master=$(a_master)
	read -r victim live _ <<< "$(others "$master")"
	ipv4_pings_ignore 1
	before=$(pings_received "$live" 6)
	only_the_victim_is_dropped "$victim"
	ipv4_pings_ignore 0
	[ "$(pings_received "$live" 6)" = $((before + 1)) ]
	addresses_are_known "$master" "$live"
	addresses_are_known "$master" "$master"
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
scenario_long member_is_pinged_on_a_link_of_the_other_family
scenario member_whose_cable_is_out_meanwhile_keeps_the_whole_wait
tap_done
