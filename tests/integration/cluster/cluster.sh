# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# cluster.sh: helpers shared by the cluster tests. They set up a rig with corosync and qdiskd on
# every node, check the state of the cluster, and restore it after a scenario. Like the rig, the
# tests need root and corosync; they also need jq. A "follower" is any node but the master.

# shellcheck source=tests/lib/rig/rig.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../lib/rig/rig.sh"

# cluster_enter "$@": like rig_enter, but first check that the programs under test have been built.
cluster_enter() {
	local program
	for program in qdiskd mkqdisk qdisk-tool; do
		[ -x "$RIG_BUILD/$program" ] || { echo "Bail out! $RIG_BUILD/$program is not built"; exit 99; }
	done
	command -v jq > /dev/null || skip_all "jq is not installed"
	rig_enter "$@"
	set -u
}

# cluster_start NODES [key=value...]: boot the nodes and label the quorum disk. No daemon is
# started.
cluster_start() {
	rig_start "$@" || { echo "Bail out! the rig does not start"; exit 99; }
	mkqdisk_in 1 -y -c /dev/qlun -l "$CONF_label" > "$RIG_ST/mkqdisk.out" 2>&1 && return
	sed 's/^/# /' "$RIG_ST/mkqdisk.out"
	! grep -q 'did not respond within' "$RIG_ST/mkqdisk.out" || retry_alone "the new LUN has stalled"
	echo "Bail out! the LUN cannot be labelled"
	exit 99
}

# With three nodes, all_nodes prints "1 2 3", all_members prints "1,2,3" and "others 1" prints "2
# 3".
all_nodes() { seq -s ' ' "$RIG_N"; }
all_members() { seq -s , "$RIG_N"; }
others() {
	local n
	for n in $(seq "$RIG_N"); do [ "$n" = "$1" ] || echo "$n"; done | tr '\n' ' ' | sed 's/ $//'
}
comma() { echo "${*// /,}" | tr ' ' ,; }

# confirm_others_off NODE: confirm on NODE, as an administrator would, that all other nodes are off.
# A fresh quorum disk provides no votes until every node has used it or is confirmed to be off.
confirm_others_off() {
	others "$1" | sed "s/[0-9][0-9]*/$CONF_name&/g" | node_exec "$1" timeout 30 "$RIG_BUILD/qdisk-tool" fence-ack --all > "$RIG_ST/fence-ack.out" 2>&1
}

# has_device NODE: succeed if corosync-quorumtool reports a registered quorum device on the node.
has_device() { quorumtool "$1" 2> /dev/null | grep -q "^Flags:.*Qdevice"; }

# casts NODE MASTER: succeed if the node sees this master and casts the quorum disk vote. A vote
# that is unchanged because I/O is pending also counts.
casts() {
	local s
	s=$(qdisk_status "$1" '"\(.vote.state) \(.master)"')
	[ "$s" = "cast $2" ] || [ "$s" = "unchanged $2" ]
}

# agree NODE...: succeed if exactly these nodes form a quorate membership, all of them cast the
# vote, and all of them see the same master, which is one of them.
agree() {
	local n m
	# shellcheck disable=SC2048,SC2086	# an argument may be a list of nodes
	set -- $*
	nodes_quorate "$(comma "$@")" || return 1
	m=$(master_of "$1")
	[[ " $* " == *" $m "* ]] || return 1
	for n; do casts "$n" "$m" || return 1; done
	total_votes_are "$1" $(($# + CONF_votes))
}

# two_agree: like agree, for two nodes with master_wins. Only the master casts the vote, so it
# counts all three votes while the other node counts two.
two_agree() {
	local m
	nodes_quorate 1,2 || return 1
	m=$(master_of 1)
	[ "$m" != 0 ] && [ "$(master_of 2)" = "$m" ] && casts "$m" "$m" && total_votes_are "$m" 3
}

# cluster_join NODE...: boot each node and start corosync and qdiskd on it, as far as necessary.
cluster_join() {
	local n
	for n; do
		node_respawn "$n" off
		autostart off "$n"
		await 30 refute node_dying "$n" || return
		if ! node_on "$n"; then node_boot "$n" || return; fi
		if ! service_pid corosync "$n" > /dev/null; then corosync_start "$n" || return; fi
		if ! qdiskd_running "$n"; then qdiskd_start "$n" || return; fi
	done
}

# cluster_restore: repair the power controller, bring all nodes back and wait until they agree. A
# script that uses master_wins overrides all_agree.
cluster_restore() {
	rm -f "$RIG_ST/power-broken"
	# shellcheck disable=SC2046	# a list of words
	cluster_join $(all_nodes) && await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) all_agree
}
all_agree() { agree "$(all_nodes)"; }

# This is the first scenario of most scripts. It starts the daemons on all nodes.
cluster_starts() { cluster_restore; }

# cluster_restore_unfenced NODE: bring the node back while the power controller is still broken, and
# repair the controller only once all nodes agree. Otherwise a fencing operation that is still being
# retried would hit the node's new incarnation.
cluster_restore_unfenced() {
	cluster_join "$1" && await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree "$(all_nodes)" &&
		rm -f "$RIG_ST/power-broken"
}

# After a failed scenario, power-cycle all nodes and restore the script's configuration.
scenario_reset() {
	local n
	rig_heal
	for n in $(all_nodes); do
		rm -f "$RIG_ST/n$n/unplugged" "$RIG_ST/n$n/respawn"
		node_off "$n" || node_power_cut "$n"
	done
	conf_write
	cluster_restore || diag "the cluster does not come back"
}

# a_master, a_follower [N]: print the ID of the master or of the Nth follower. All nodes must be up.
a_master() { master_of 1; }
a_follower() { others "$(a_master)" | cut -d ' ' -f "${1:-1}"; }

# no_node_fenced SINCE, fenced_once NODE SINCE: check the log of the power controller.
no_node_fenced() {
	local n
	for n in $(all_nodes); do
		[ "$(fence_count "$n" "$1")" = 0 ] || { diag "n$n was fenced"; return 1; }
	done
}
fenced_once() { [ "$(fence_count "$1" "$2")" = 1 ]; }

# unharmed NODE... SINCE: succeed if these nodes never lost quorum and no node was fenced.
unharmed() { never_lost_quorum "$@" && no_node_fenced "${*: -1}"; }

# block_state NODE STATE [READER]: succeed if the node's status block has this state: None, Evicted,
# Initializing, Running or Master. The block is read with mkqdisk on node READER (default: 1).
block_state() {
	local state
	state=$(mkqdisk_in "${3:-1}" -L -d -d -d -d -d 2>&1 | awk -v n="$1" '
		/^Status block for node/ { at = $5 }
		at == n && /State:/ { s = $2 }
		END { print s == "" ? "None" : s }')
	[ "$state" = "$2" ]
}

# quorum_overlap_ms WINNER MEMBERS LOSER SINCE: print how long both partitions reported quorum, from
# the winner's first quorate callback with its new membership until the loser lost quorum.
quorum_overlap_ms() {
	local won lost
	won=$(sample_first "$1" "$4" 1 "$2") && lost=$(sample_first "$3" "$4" 0) || return 1
	if [ "$lost" -gt "$won" ]; then ms_between "$won" "$lost"; else echo 0; fi
}

# answer_ms NODE MEMBERS SINCE: print the time from the membership change to the first quorum
# callback for that membership on the node.
answer_ms() {
	local ring answer
	ring=$(membership_first "$1" "$3" "$2") && answer=$(awk -v since="$ring" -v m="$2" \
		'$1 >= since && $3 == "quorum" && $6 == m { print $1; exit }' "$RIG_ST/n$1/samples") || return 1
	ms_between "$ring" "$answer"
}

# died_at NODE SINCE: print the time of the node's first death since SINCE.
died_at() { awk -v n="n$1" -v since="$2" '$2 == n && $3 == "death" && $1 >= since { print $1; exit }' "$RIG_ST/events"; }

# log_count NODE TEXT: print how many lines in the log of the node's qdiskd contain the text.
# log_grown NODE TEXT COUNT: succeed if there are more than COUNT such lines.
log_count() { grep -cF -- "$2" "$RIG_ST/n$1/qdiskd.out" || :; }
log_grown() { [ "$(log_count "$1" "$2")" -gt "$3" ]; }

# no_node_died SINCE
no_node_died() {
	local n
	for n in $(all_nodes); do
		[ -z "$(node_deaths "$n" "$1")" ] || { diag "n$n died"; return 1; }
	done
}

# cluster_undisturbed SINCE: succeed if no node has lost quorum, been fenced or died.
cluster_undisturbed() { unharmed "$(all_nodes)" "$1" && no_node_died "$1"; }

# page_keeps_coming_from NODE: succeed if the client (fetch.c) has got its latest page from this node,
# and has lost fewer than eight requests since. On a busy machine, single requests time out although
# the service runs. Eight timeouts take 2.4 seconds, so a caller must watch for longer to see a hang.
page_keeps_coming_from() {
	[ "$(tail -n 8 "$RIG_ST/page.log" | sed -n 's/.* page served by //p' | tail -n 1)" = "$CONF_name$1" ]
}

# causes_no_disruption COMMAND...: run the command. Succeed if the cluster remains undisturbed, the
# master stays the same, and no node withdraws its vote.
causes_no_disruption() {
	local since master votes
	since=$(rig_now)
	master=$(a_master)
	votes=$(votes_withdrawn)
	"$@"
	await 9 agree "$(all_nodes)"
	cluster_undisturbed "$since"
	[ "$(a_master)" = "$master" ] || { diag "the master has changed"; return 1; }
	[ "$(votes_withdrawn)" = "$votes" ] || { diag "a vote was withdrawn"; return 1; }
}
votes_withdrawn() { cat "$RIG_ST"/n?/qdiskd.out | grep -cF "vote withdrawn" || :; }

# told NODE...: rewrite cluster.conf on these nodes from the current settings, and make qdiskd
# reload it with SIGHUP.
told() {
	local n
	conf_derive
	for n; do
		conf_cluster | file_replace "$RIG_ST/n$n/cluster.conf"
		service_signal qdiskd "$n" HUP
	done
}

# corosync_conf_only QDISK [HEURISTICS]: remove cluster.conf, and write a corosync.conf with these
# lines in the sections quorum.device.qdisk and quorum.device.heuristics. Separate lines with ';'.
corosync_conf_only() {
	local qdisk=${1//;/$'\n'} heuristics=${2:-}
	heuristics=${heuristics//;/$'\n'}
	rm -f "$RIG_ST"/n?/cluster.conf
	conf_write_corosync awk -v qdisk="$qdisk" -v heuristics="$heuristics" '{ print }
		/sync_timeout:/ { print "qdisk {\n" qdisk "\n}\nheuristics {\n" heuristics "\n}" }'
}

# qdiskd_without_cluster_conf: redefine qdiskd_start so that it no longer passes cluster.conf.
# shellcheck disable=SC2317	# called by the functions that start nodes
qdiskd_without_cluster_conf() {
	qdiskd_start() {
		local n
		for n; do service_start qdiskd "$n" "$RIG_BUILD/qdiskd" -f || return 1; done
	}
}
