#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# cman_tool_reconf.sh: reconfigure a running cluster by writing a new cluster.conf and running
# "cman_tool version -r" on one node at a time. No node may lose quorum.
# shellcheck source=tests/integration/cluster/cman/cman_tool.inc
. "$(dirname "$0")/cman_tool.inc"
cluster_enter "$@"
libcman_under

# cluster_conf VERSION "NODES" QUORUMD: write the file on all nodes.
cluster_conf() {
	local n text
	text="<cluster name=\"rig\" config_version=\"$1\"><totem token=\"2000\" secauth=\"off\"/><clusternodes>"
	for n in $2; do
		text+="<clusternode name=\"n$n\" nodeid=\"$n\"><fence><method name=\"power\">"
		text+="<device name=\"power\" port=\"n$n\"/></method></fence></clusternode>"
	done
	text+="</clusternodes><fencedevices><fencedevice name=\"power\" agent=\"fence_rig\" "
	text+="sock=\"$RIG_ST/power.sock\"/></fencedevices>$3</cluster>"
	for n in $(all_nodes); do file_replace "$RIG_ST/n$n/cluster.conf" <<< "$text"; done
}

# reload NODE...: load the new version on one node after the other. Only the first call lacks -S.
reload() {
	local n
	tool "$1" version -r
	result_is 0 "" "cman_tool: only this node has been changed; unless you have done so, copy /etc/cluster/cluster.conf to the other nodes, and run 'cman_tool version -r' on each" ||
		return 1
	for n in "${@:2}"; do
		tool "$n" version -r -S
		result_is 0 "" "" || return 1
	done
}
node_logged() { node_exec "$1" grep -qF "$2" /var/log/cluster/qdiskd.log; }
# qdiskd_signal NODE SIGNAL: signal the daemon that `join` has started.
qdiskd_signal() { node_exec "$1" pkill -"$2" -x qdiskd; }

quorumd() { echo "<quorumd label=\"rig\" interval=\"0.1\" tko=\"10\" $1>$2</quorumd>"; }
true_='<heuristic program="true" interval="1" tko="1"/>'

two_nodes_join_without_a_quorum_disk() {
	local n
	cluster_conf 1 "1 2" '<cman two_node="1" expected_votes="1"/>'
	for n in 1 2; do tool $n join -P; done
	for n in 1 2; do
		tool $n -t 20 -q wait
		result_is 0 "" ""
	done
	tool 1 status
	grep -q "^Flags: 2node $" <<< "$out"
	grep -q "^Quorum: 1  $" <<< "$out"
}
quorum_disk_is_added_without_downtime() {
	local since
	since=$(rig_now)
	cluster_conf 2 "1 2" "$(quorumd "" "$true_")"
	reload 1 2
	CONF_votes=1
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2
	tool 1 status
	grep -q "^Flags: $" <<< "$out"
	grep -q "^Quorum device votes: 1$" <<< "$out"
	unharmed 1 2 "$since"
}
# corosync must start on node 2 even though node 1 has a newer configuration.
node_with_the_old_version_comes_back() {
	local since
	since=$(rig_now)
	CONF_votes=1
	cluster_conf 3 "1 2" "$(quorumd "" "$true_")"
	sed -i 's/config_version="3"/config_version="2"/' "$RIG_ST/n2/cluster.conf"
	reload 1
	tool 2 leave -w
	[ "$code" = 0 ]
	tool 2 -t 30 -w join -P
	[ "$code" = 0 ]
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2
	tool 1 version
	result_is 0 "6.2.0 config 3" ""
	tool 2 version
	result_is 0 "6.2.0 config 2" ""
	unharmed 1 "$since"
}
# Other tools store the configuration version in totem.config_version, which corosync
# compares between nodes.
totem_config_version_is_used_until_file_is_regenerated() {
	local n since
	since=$(rig_now)
	for n in 1 2; do
		node_exec $n sed -i '/config_version/d; s/^totem {/&\n\tconfig_version: 4/' /etc/corosync/corosync.conf
	done
	node_exec 1 timeout 30 corosync-cfgtool -R > /dev/null
	for n in 1 2; do await 15 tool_shows $n "6.2.0 config 4" version; done
	cluster_conf 5 "1 2" "$(quorumd "" "$true_")"
	reload 1 2
	for n in 1 2; do
		await 15 tool_shows $n "6.2.0 config 5" version
		cmap_is $n totem.config_version ""
	done
	never_lost_quorum 1 2 "$since"
}
# corosync on node 2 has just restarted. Adding a node before vote_expiry_wait has passed (7 s with
# these timings) would cause a loss of quorum. See doc/protocol.txt, "Restarted corosync".
corosync_restart_has_aged() { [ "$(ms_between "$since" "$(rig_now)")" -gt 8000 ]; }
node_is_added_without_downtime() {
	local since n
	since=$(rig_now)
	await 30 corosync_restart_has_aged
	cluster_conf 6 "1 2 3" "$(quorumd "" "$true_")"
	lun_path 2 delay=60 rw # a request is in flight at every tick
	await 15 node_logged 2 "quorum disk is slow"
	reload 1 2
	for n in 1 2; do await 15 node_logged $n "nodes are now: n1, n2, n3"; done
	lun_release
	tool 3 -t 30 -w join -P
	[ "$code" = 0 ]
	CONF_votes=2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2 3
	unharmed 1 2 "$since"
	status_is 1 '[.nodes[].id] | join(" ")' "1 2 3"
}
heuristics_and_votes_change_without_downtime() {
	local since n
	since=$(rig_now)
	cluster_conf 7 "1 2 3" "$(quorumd 'reboot="0" votes="2" min_score="2"' "$true_<heuristic program=\"test ! -e /run/unfit &amp;&amp; touch /run/fit\" score=\"2\" interval=\"1\" tko=\"1\"/>")"
	reload 1 2 3
	for n in 1 2 3; do await 15 status_is $n '"\(.score)/\(.score_max)"' 3/3; done
	await 15 agree 1 2 3
	never_lost_quorum 1 2 3 "$since"
	await 15 node_exec 3 test -e /run/fit # a heuristic counts only after its first success
	node_exec 3 touch /run/unfit
	await 15 status_is 3 '"\(.score)/\(.score_max)"' 1/3
	node_exec 3 rm /run/unfit
	await $((3 * RIG_MASTER_S)) agree 1 2 3
	never_lost_quorum 1 2 3 "$since"
}
# Tests each attribute in the manual page's table, with the log line that it causes.
attribute_changes_are_applied_or_rejected_as_documented() {
	local since attribute
	since=$(rig_now)
	while IFS='|' read -r attribute text; do
		cluster_conf 7 "1 2 3" "$(quorumd "votes=\"2\" $attribute" "$true_")"
		node_exec 1 truncate -s 0 /var/log/cluster/qdiskd.log
		qdiskd_signal 1 HUP
		await 15 node_logged 1 "$text" || { diag "$attribute"; return 1; }
	done <<-'END'
	reboot="0"|configuration reloaded
	reboot="1" allow_kill="0"|configuration reloaded
	paranoid="1" io_timeout="1"|configuration reloaded
	min_score="1" stop_cman="1"|stop_cman="1" has no effect: a node that cannot find
	priority="2" status_file="/run/status"|priority="2" has no effect: qdiskd always
	fence="none"|configuration reloaded
	watchdog="/dev/none"|cannot apply the new watchdog: watchdog /dev/none: No such file or directory; load its driver, or the softdog module if there is no hardware watchdog; keeping the previous configuration
	tko_up="4"|configuration reloaded
	cman_label="other"|the new configuration (cman_label) is waiting for nodes n2, n3 to load it too ('qdisk-tool reload'); the previous configuration remains in effect
	reboot="1"|is canceled: the change was reverted
	END
	cluster_conf 7 "1 2 3" "$(quorumd 'votes="2"' "$true_" | sed 's/label="rig"/label="other"/')"
	qdiskd_signal 1 HUP
	await 90 node_logged 1 "cannot apply the new label or device: no device has the label 'other'"
	cluster_conf 7 "1 2 3" "$(quorumd 'votes="2"' "$true_")"
	qdiskd_signal 1 HUP
	await 15 agree 1 2 3
	never_lost_quorum 1 2 3 "$since"
}
# A plain SIGHUP must fail, because corosync's timeouts do not match the new timings.
timings_change_without_downtime() {
	local since n
	since=$(rig_now)
	cluster_conf 9 "1 2 3" "$(quorumd 'votes="2"' "$true_" | sed 's/tko="10"/tko="9"/')"
	qdiskd_signal 1 HUP # leaves corosync.conf unchanged
	await 15 node_logged 1 "quorum.device.timeout: 900 exceeds withdraw_timeout (currently 800"
	agree 1 2 3
	reload 1 2 3
	for n in 1 2 3; do await 30 status_is $n '"\(.timings.tko) \(.timings.interval_ms)"' "9 100"; done
	await $((3 * RIG_MASTER_S)) agree 1 2 3
	unharmed 1 2 3 "$since"
}
node_is_removed_without_downtime() {
	local since n
	since=$(rig_now)
	tool 3 leave remove -w
	[ "$code" = 0 ]
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2
	cluster_conf 10 "1 2" "$(quorumd "" "$true_" | sed 's/tko="10"/tko="9"/')"
	reload 1 2
	for n in 1 2; do await 15 node_logged $n "nodes are now: n1, n2"; done
	CONF_votes=1
	await $((3 * RIG_MASTER_S)) agree 1 2
	tool 1 nodes -F id,type,votes,name -n rig -n n1 -n n2 -n n3
	result_is 0 "0 M 1 rig 
1 M 1 n1 
2 M 1 n2 " ""
	status_is 1 '[.nodes[].id] | join(" ")' "1 2"
	unharmed 1 2 "$since"
}
quorum_disk_is_removed_without_downtime() {
	local since n
	since=$(rig_now)
	cluster_conf 11 "1 2" '<cman two_node="1" expected_votes="1"/>'
	reload 1 2
	for n in 1 2; do await 30 node_without_qdiskd $n; done
	tool 1 status
	[ "$code" = 0 ]
	grep -q "^Quorum: [12]  $" <<< "$out"
	refute grep -q "Quorum device" <<< "$out"
	never_lost_quorum 1 2 "$since"
}
node_without_qdiskd() { refute node_exec "$1" pgrep -x qdiskd > /dev/null; }

scenario_reset() { :; }
cluster_start 3 lun=faulty
nodes_bare
for name in two_nodes_join_without_a_quorum_disk quorum_disk_is_added_without_downtime \
	node_with_the_old_version_comes_back totem_config_version_is_used_until_file_is_regenerated \
	node_is_added_without_downtime heuristics_and_votes_change_without_downtime \
	attribute_changes_are_applied_or_rejected_as_documented \
	timings_change_without_downtime node_is_removed_without_downtime \
	quorum_disk_is_removed_without_downtime; do
	scenario $name
done
libcman_done
