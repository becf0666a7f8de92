# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# cman_tool.inc: helpers that run cman_tool inside the nodes of a rig. Sourced by cman_tool_*.sh.

# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/../cluster.sh"
# shellcheck source=tests/integration/cluster/cman/libcman.inc
. "$(dirname "${BASH_SOURCE[0]}")/libcman.inc"

code=0 out='' err=''

# tool NODE ARGUMENT...: run cman_tool on the node through PATH, with a timeout of 40 s. Store its
# exit status and output in $code, $out and $err. The function itself always succeeds.
tool() {
	local n=$1
	shift
	code=0
	# shellcheck disable=SC2016	# expands in the node
	node_exec "$n" timeout 40 sh -c 'PATH=$0:$PATH; exec $LIBCMAN_UNDER cman_tool "$@"' "$RIG_BUILD" "$@" \
		> "$RIG_ST/tool.out" 2> "$RIG_ST/tool.err" < /dev/null || code=$?
	out=$(cat "$RIG_ST/tool.out")
	err=$(cat "$RIG_ST/tool.err")
}

# result_is CODE OUT ERR: succeed if the last call of "tool" had exactly this exit status and output.
result_is() {
	[ "$code" = "$1" ] && [ "$out" = "$2" ] && [ "$err" = "$3" ] && return 0
	diag "exit $code, out '$out', err '$err'; wanted exit $1, out '$2', err '$3'"
	return 1
}

# tool_shows NODE OUT ARGUMENT...: succeed if cman_tool succeeds and prints OUT. For use with await.
tool_shows() {
	local n=$1 want=$2
	shift 2
	tool "$n" "$@"
	[ "$code" = 0 ] && [ "$out" = "$want" ]
}

# edit NODE SED: edit the node's cluster.conf with a sed script.
edit() { sed -i "$2" "$RIG_ST/n$1/cluster.conf"; }

# reload_is_refused SED TEXT: with this mistake in cluster.conf, node 1 must keep its configuration.
reload_is_refused() {
	local good generated version
	tool 1 version
	version=$out
	good=$(< "$RIG_ST/n1/cluster.conf") generated=$(node_exec 1 cksum /etc/corosync/corosync.conf)
	edit 1 "$1"
	tool 1 version -r
	[ "$code" = 1 ]
	[[ $err == *"$2"* ]]
	tool_shows 1 "$version" version
	[ "$(node_exec 1 cksum /etc/corosync/corosync.conf)" = "$generated" ]
	file_replace "$RIG_ST/n1/cluster.conf" <<< "$good"
}

# runs NODE PROGRAM: succeed if the program is running on the node. A process that has exited does
# not count, even if its parent has not reaped it yet.
runs() { node_exec "$1" pgrep --runstates R,S,D,T -x "$2" > /dev/null; }

# cmap NODE KEY: print a value of corosync's cmap.
cmap() { node_exec "$1" corosync-cmapctl -g "$2" 2> /dev/null | sed 's/.* = //'; }
cmap_is() { [ "$(cmap "$1" "$2")" = "$3" ]; }

# Add the names of all nodes to /etc/hosts on every node.
nodes_named() {
	local n m
	for n in $(all_nodes); do
		for m in $(all_nodes); do echo "$RIG_NET.$m n$m"; done | node_exec "$n" tee -a /etc/hosts > /dev/null
	done
}

# Like nodes_named, but also remove corosync.conf, to resemble a fresh installation.
nodes_bare() {
	local n
	nodes_named
	for n in $(all_nodes); do node_exec "$n" rm -f /etc/corosync/corosync.conf; done
}
