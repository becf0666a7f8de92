# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# nodes.inc: make the nodes of a rig look like servers on which qdisk has just been installed, for the
# demo and the playground. Source it after cluster.sh.

ROUTER=$RIG_NET.254

# The router stays on the first switch when the network is split.
router_start() {
	in_switch ip link set br0 address 02:51:44:00:02:00 # otherwise it follows the ports
	in_switch ip addr add "$ROUTER/24" dev br0
}

# packages_install NODE: install our programs, a key and the names of all nodes, but no corosync.conf.
# The programs are those in $RIG_BUILD. $RIG_HEURISTICS may name the heuristics of another release.
packages_install() {
	local n heuristics=${RIG_HEURISTICS:-$RIG_DIR/../../../heuristics}
	node_exec "$1" cp -P "$RIG_BUILD"/{*qdisk,qdiskd,qdisk-*,cman_tool,ccs_*,fence_node,libcman.so*} /usr/sbin
	node_exec "$1" install -D -t /usr/share/qdisk/heuristics "$heuristics"/qdisk-*
	node_exec "$1" install -D "$heuristics/ocf-health" /usr/lib/ocf/resource.d/qdisk/health
	[ -e "$RIG_ST/authkey" ] || head -c 256 /dev/urandom > "$RIG_ST/authkey"
	node_exec "$1" install -m 400 "$RIG_ST/authkey" /etc/corosync/authkey
	for n in $(all_nodes); do echo "$RIG_NET.$n n$n"; done | node_exec "$1" tee -a /etc/hosts > /dev/null
	node_exec "$1" rm -f /etc/corosync/corosync.conf /etc/cluster/cluster.conf
}

# cluster_conf_install NODE: write standard input to the node's cluster.conf.
cluster_conf_install() { node_exec "$1" sh -c 'umask 077; cat > /etc/cluster/cluster.conf'; }

# votes: print a table of each node's state, members and votes, as that node reports them.
votes() {
	local n
	votes_row NODE QDISKD MEMBERS VOTES QUORATE
	for n in $(all_nodes); do
		# shellcheck disable=SC2046	# a list of columns
		votes_row "n$n" $(votes_of "$n")
	done
}
votes_row() { printf '    %-6s %-14s %-9s %-7s %s\n' "$@" | sed 's/ *$//'; }

votes_of() {
	local state view quorate=NO
	if node_off "$1" || [ -e "$RIG_ST/n$1/failed.power" ]; then
		echo off
		return
	fi
	state=$(qdisk_status "$1" '.state // empty')
	view=$(node_view "$1")
	[[ $view != 1\ * ]] || quorate=yes
	echo "${state:-stopped}"
	[[ $view == [01]\ * ]] || return 0
	echo "${view#* } $(quorumtool_value "$1" "Total votes")/$(quorumtool_value "$1" "Expected votes") $quorate"
}
