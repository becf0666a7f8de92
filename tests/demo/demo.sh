#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# demo.sh: a narrated live demonstration of the quorum disk, with three corosync nodes and one
# shared disk on this machine. `make demo` runs it. The exit status is 0 only if every check passes.
#
# A backend provides the nodes: namespaces.inc, or without privileges, loopback.inc. It defines:
#
#	nodes_start NODES [key=value...]   boot nodes that have our programs; see rig_start
#	$disk, $disk_attribute             the path of the disk, and how <quorumd> names it
#	$heuristic                         a command that succeeds while the router is reachable
#	$about_*                           the parts of the narration that differ
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../integration/cluster/cluster.sh"
# shellcheck source=tests/demo/nodes.inc
. "$(dirname "$0")/nodes.inc"
# shellcheck source=tests/demo/demo.inc
. "$(dirname "$0")/demo.inc"
if is_privileged && [ -c /dev/fuse ]; then
	# shellcheck source=tests/demo/namespaces.inc
	. "$(dirname "$0")/namespaces.inc"
else
	# shellcheck source=tests/demo/loopback.inc
	. "$(dirname "$0")/loopback.inc"
fi
demo_begin

stanza="<quorumd $disk_attribute
         interval=\"0.3\" tko=\"10\" votes=\"2\" reboot=\"0\">
  <heuristic program=\"$heuristic\" interval=\"1\" tko=\"2\"/>
</quorumd>"

cluster_conf_print() {
	conf_cluster | sed 's/name="rig"/name="demo"/; s|<totem |&keyfile="/etc/corosync/authkey" |; /<quorumd/,$d'
	echo "$stanza</cluster>"
}

# typed_quietly NODE COMMAND...: run the command on the node. Show it, and its output if it fails.
typed_quietly() {
	say "n$1# ${*:2}"
	node_exec "$@" > "$RIG_ST/typed" 2>&1 || { excerpt < "$RIG_ST/typed"; return 1; }
}

# typed NODE COMMAND...: run the command on the node, and show it with its output.
typed() {
	typed_quietly "$@" || return
	grep . "$RIG_ST/typed" | excerpt
}
output_has() { grep -q -- "$1" "$RIG_ST/typed"; }

# The nodes share this machine's processors, so -P keeps corosync from taking real-time priority.
node_joins() {
	say "n$1# cman_tool join"
	typed "$1" cman_tool join -P > "$RIG_ST/joined" || { cat "$RIG_ST/joined"; return 1; }
}

cluster_is_whole() { all_up && agree 1 2 3; }
heuristic_is_down() { status_is "$1" '.heuristics[0].up' false; }

seconds_until() { ms_between "$since" "$1" | awk '{ printf "%.1f", $1 / 1000 }'; }

began=$(rig_now)
echo
echo "${bold}A quorum disk for corosync: three nodes, one shared disk, no arbitrator${plain}"
say "" "${about_nodes[@]}"
nodes_start 3 token=5500 interval=300 tko=10
for n in 1 2 3; do cluster_conf_print | cluster_conf_install $n; done

title "mkqdisk labels the shared disk"
typed_quietly 1 mkqdisk -y -c "$disk" -l demo
grep ^Writing "$RIG_ST/typed" | excerpt
output_has '^Writing new quorum disk label'

title "cluster.conf names the disk and a heuristic"
excerpt <<< "$stanza"
say "" "Each node has 1 vote and the disk has 2, so quorum needs 3 of 5. qdiskd writes" \
	"a heartbeat to the disk every 0.3 s, and a node that misses 10 is fenced." \
	"$about_heuristic"

title "The nodes join"
for n in 1 2 3; do node_joins $n; done
await 120 cluster_is_whole
typed 1 cman_tool status
output_has '^Total votes: 5$'

title "n3 loses only the disk; its network still works"
lun_path 3 err rw
await 60 fenced_once 3 "$since"
node_died 3 "$since" power
say "qdiskd has fenced n3 at tko expiry, $(seconds_until "$(died_at 3 "$since")") s after the fault." ""
await 120 agree 1 2
never_lost_quorum 1 2 "$since"
votes

title "qdisk-tool explains what has happened"
typed 1 qdisk-tool why
output_has '^n3 was fenced'
output_has '^Cause:.*quorum disk'
say "" "The path is repaired, and n3 boots."
lun_path 3 ok
node_boot 3
node_joins 3
await 120 cluster_is_whole

title "The network splits into {n1, n2} and {n3}; only n3 reaches the router"
rig_split 3 "1 2"
await 120 agree 3
for n in 1 2; do await 60 node_blocked $n 1,2; done
for n in 1 2; do await 60 heuristic_is_down $n; done
no_node_fenced "$since"
say "The heuristic fails on n1 and n2, so n3 gets the disk's votes, although it is" \
	"outnumbered." ""
votes
say "" "Pacemaker would now fence n1 and n2. Here, the network is repaired instead."
rig_heal
await 120 cluster_is_whole

title "n1 and n2 lose power"
node_power_cut 1 2
await 120 agree 3
for n in 1 2; do await 60 fenced_once $n "$since"; done
never_lost_quorum 3 "$since"
say "n3 is the last man standing. It has fenced both, and has never lost quorum." ""
votes

assert_no_split_brain
[ "$(grep -cE ' (off|reboot) .* ok$' "$RIG_ST/fence.log")" = 3 ]
since=$began
say "" "Two separate partitions were never both quorate, and only the three failed" \
	"nodes were fenced. The demo took $(seconds_until "$(rig_now)") s, and now removes its nodes." \
	"$about_next" "" \
	"    make demo DEMO=failover   a web server fails over under Pacemaker" \
	"    make playground           a live cluster that you can break yourself"
