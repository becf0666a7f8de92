#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# cman_tool_pair.sh: the pair of qdisk-setup(7) has the startup wait and outage mode even with CMAN's
# explicit timings, also after it has grown to three nodes and back. Needs FUSE. Each scenario continues
# the previous one.
# shellcheck source=tests/integration/cluster/cman/cman_tool.inc
. "$(dirname "$0")/cman_tool.inc"
# shellcheck source=tests/integration/service/clusters.inc
. "$RIG_DIR/../../integration/service/clusters.inc"
cluster_enter "$@"
libcman_under

# file_write VERSION COUNT [ATTRIBUTE]: write a cluster.conf for that many nodes on each of them.
file_write() {
	local n RIG_N=$2
	for n in $(all_nodes); do
		{
			conf_cluster | sed "/<cman /d; /<quorumd/,\$d
				s/config_version=\"1\"/config_version=\"$1\"/
				s|consensus=\"[0-9]*\"|keyfile=\"/etc/corosync/authkey\"|"
			classic_stanza | sed "s/<quorumd /&${3:-} /"
			echo '</cluster>'
		} | cluster_conf_install "$n"
	done
}

# succeeds_on NODES ARGUMENT...: run cman_tool on one node after the other.
succeeds_on() {
	local n
	for n in $1; do
		tool "$n" "${@:2}"
		[ "$code" = 0 ] || { diag "n$n: $err"; return 1; }
	done
}

waits() { node_blocked "$1" "$1" && status_is "$1" .vote.reason startup-wait; }

join_as_pair() {	# NODES
	file_write 1 2
	succeeds_on "$1" join -P
	await 120 agree 1 2
}

pair_starts() { join_as_pair "1 2"; }

first_node_waits_for_its_stopped_peer() {
	succeeds_on "2 1" -w leave
	succeeds_on 1 join -P
	await 90 waits 1
	join_as_pair 2
	no_node_fenced 0
}

# The split makes n1 read the first blocks of n2 before that node is a member.
peer_that_starts_with_more_nodes_costs_no_quorum() {
	succeeds_on 2 -w leave
	await 60 agree 1
	file_write 1 3
	rig_split 1 2
	succeeds_on 2 join -P
	await 90 waits 2
	succeeds_on 2 -w leave
	rig_heal
	join_as_pair 2
	unharmed 1 "$since"
}

stalled_path_is_tolerated_without_allow_kill() {
	file_write 2 2 'allow_kill="0"'
	succeeds_on "1 2" version -r
	lun_path 2 hang rw
	await 60 node_exec 1 grep -q 'node n2 has timed out' /var/log/cluster/qdiskd.log
	steadily 12 no_node_fenced 0
	lun_path 2 ok
	await 120 agree 1 2
	unharmed 1 2 "$since"
}

pair_grows_to_three_nodes() {
	file_write 3 3
	succeeds_on "1 2" version -r
	succeeds_on 3 join -P
	CONF_votes=2
	await 120 agree 1 2 3
	unharmed 1 2 "$since"
}

three_nodes_shrink_to_a_pair() {
	succeeds_on 3 -w leave
	await 60 nodes_quorate 1,2
	file_write 4 2
	succeeds_on "1 2" version -r
	await 120 agree 1 2
	unharmed 1 2 "$since"
}

node_survives_the_loss_of_its_peer_and_the_disk() {
	lun_all hang
	node_power_cut 2
	await 180 node_quorate 1 1
	[ "$(lun_count 1 r faulty)$(lun_count 1 w faulty)" != 00 ]
	fenced_once 2 "$since"
}

scenario_reset() { :; }
cluster_start 3 token=6300 interval=300 tko=10 votes=1 lun=faulty
router_start
for n in 1 2 3; do packages_install $n; done
scenario pair_starts
scenario first_node_waits_for_its_stopped_peer
scenario peer_that_starts_with_more_nodes_costs_no_quorum
scenario stalled_path_is_tolerated_without_allow_kill
scenario pair_grows_to_three_nodes
scenario three_nodes_shrink_to_a_pair
scenario node_survives_the_loss_of_its_peer_and_the_disk
libcman_done
