#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# demo.sh: a narrated live demonstration of the quorum disk, with three corosync nodes and one
# shared disk on this machine. `make demo` runs it. The exit status is 0 only if every check passes.
# All times come from the samplers, which record when each node's own corosync reported a change.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../integration/cluster/cluster.sh"
cluster_enter "$@"
# shellcheck source=tests/demo/demo.inc
. "$(dirname "$0")/demo.inc"

# timeline: print the samplers' events since the chapter began. The same event on several nodes is
# merged into one line.
timeline() {
	"$RIG_BIN/split_brain_check" -v -f "$since" "$RIG_ST"/n[0-9]*/samples | awk '
		function flush() { if (text != "") printf "    %7.2f s  %-10s %s\n", at, nodes, text; text = "" }
		function news(t) {
			if (t == text && $1 - at < 0.5 && index(nodes, $2) == 0) { nodes = nodes " " $2; return }
			flush(); at = $1; nodes = $2; text = t
		}
		/^no-split-brain/ { next }
		$3 == "ring"   { news("sees {" $5 "}") }
		$3 == "quorum" { news(($4 ? "quorate with {" : "NOT quorate with {") $6 "}") }
		$3 == "dead"   { news($4 == "power" ? "loses power" : "reboots") }
		$3 == "up"     { news("is powered on") }
		$3 == "end"    { news("corosync has stopped") }
		END { flush() }' | timeline_filter
}
# Omit the membership callbacks, because each is followed by a quorum callback with the same
# members.
timeline_filter() { grep -v ' sees {' || :; }

# votes: print a table of each node's state, members and votes, as that node reports them.
votes() {
	local n view total
	printf '    %-6s %-9s %-12s %-18s %s\n' node disk members votes quorate
	for n in $(all_nodes); do
		if node_off "$n"; then
			printf '    %-6s %s\n' "n$n" "off"
			continue
		fi
		view=$(node_view "$n")
		total=$(quorumtool_value "$n" "Total votes")
		printf '    %-6s %-9s %-12s %-18s %s\n' "n$n" "$(qdisk_status "$n" .state)" "{${view#* }}" \
			"$total of $(quorumtool_value "$n" "Expected votes")$(disk_votes "$n")" \
			"$(case $view in 1*) echo yes ;; *) echo NO ;; esac)"
	done
}
disk_votes() {
	case $(qdisk_status "$1" .vote.state) in
	cast | unchanged | held) echo " (disk $CONF_votes)" ;;
	*) echo " (disk 0)" ;;
	esac
}

# fenced NODE: wait until NODE has been fenced exactly once, and announce it.
fenced() {
	await 45 fenced_once "$1" "$since"
	say "qdiskd has fenced n$1 exactly once."
}

began=$(rig_now)
echo
echo "${bold}A quorum disk for corosync: three nodes, one shared disk, no arbitrator${plain}"
say "" "Three real corosync $(corosync -v | sed -n 's/.*version .\([0-9.]*\).*/\1/p') nodes run in namespaces on this machine. Each has its own" \
	"network link, fence device and path to one shared disk. Each node has 1 vote and the" \
	"quorum disk has 2, so quorum needs 3 of 5 votes. Your disks and networks are not touched." \
	"The times show when each node's corosync reported a change, from the start of the step."

title "mkqdisk labels the quorum disk"
rig_start 3 token= default_times=1 label=demo
say "# mkqdisk -c /dev/qlun -l demo"
mkqdisk_in 1 -y -c /dev/qlun -l demo 2>&1 | grep -E "^(mkqdisk|Writing)" | excerpt
say "" "The timeouts are the defaults for three nodes. qdiskd writes a heartbeat every $CONF_INTERVAL_MS ms." \
	"A node that is silent on the disk and the network is declared dead when corosync drops it."

title "Three nodes start corosync and qdiskd"
corosync_start 1 2 3
qdiskd_start 1 2 3
await 90 agree 1 2 3
timeline
say "" "The nodes have elected n$(a_master) as master. Every node in its partition gets the disk's votes:" ""
votes
say "" "# corosync-quorumtool -s       (on n2)"
quorumtool 2 | sed -n '/^Votequorum/,$p' | grep . | excerpt
say "" "# mkqdisk -L -d -d -d -d -d    (on n1, to show the contents of the disk)"
mkqdisk_in 1 -L -d -d -d -d -d 2>&1 | grep -E '^/dev|Label:|Status block|Last updated on|State:' | excerpt

first=$(a_master)
title "n$first, the master, loses power"
node_power_cut "$first"
# shellcheck disable=SC2046	# lists of words
await 120 agree $(others "$first")
timeline
fenced "$first"
# shellcheck disable=SC2046
never_lost_quorum $(others "$first") "$since"
say "The other two nodes never lost quorum. The new master is n$(master_of "$(others "$first" | cut -d ' ' -f 1)"):" ""
votes

second=$(master_of "$(others "$first" | cut -d ' ' -f 1)")
last=$(others "$first" | tr ' ' '\n' | grep -vx "$second")
title "n$second, the new master, loses power too"
node_power_cut "$second"
await 120 agree "$last"
timeline
fenced "$second"
never_lost_quorum "$last" "$since"
say "The last node, n$last, stays quorate with its own vote and the two votes of the disk:" ""
votes

title "Both nodes are powered on again"
cluster_join 1 2 3
await 120 agree 1 2 3
timeline
no_node_fenced "$since"
never_lost_quorum "$last" "$since"
say "Both have rejoined, and n$last has kept quorum throughout:" ""
votes

master=$(a_master)
cut=$(a_follower 1)
with=$(a_follower 2)
winners=$(printf '%s\n' "$master" "$with" | sort -n | tr '\n' ' ' | sed 's/ $//')
title "The network splits into {$(comma "$winners")} and {$cut}; both sides still reach the disk"
rig_split "$winners" "$cut"
# shellcheck disable=SC2086	# a list of words
await 120 agree $winners
await 120 node_blocked "$cut" "$cut"
timeline
# shellcheck disable=SC2086
never_lost_quorum $winners "$since"
no_node_fenced "$since"
say "Only the partition with more nodes keeps quorum. Pacemaker, which this demo does not run," \
	"would now fence n$cut. After the winners had reported their new membership, n$cut still" \
	"reported the old one as quorate for $(quorum_overlap_ms "$master" "$(comma "$winners")" "$cut" "$since") ms." ""
votes

title "The network is repaired"
rig_heal
await 120 agree 1 2 3
timeline

title "The demo checks for split brain"
assert_no_split_brain
[ "$(grep -c ' ok$' "$RIG_ST/fence.log")" = 2 ]
say "Two separate partitions were never both quorate ($(sed 's/^no-split-brain holds: //' "$RIG_ST/split_brain.out"))." \
	"There were $(grep -c ' ok$' "$RIG_ST/fence.log") fencing operations, one for each node that lost power." \
	"" "The demo took $(ms_between "$began" "$(rig_now)" | sed 's/...$//') s. It now removes its nodes and its disk."
echo
