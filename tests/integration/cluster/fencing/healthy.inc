# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# healthy.inc: helpers for the tests that no healthy machine loses power. They use the clusters of the
# service comparison, with Pacemaker, fence_ipmilan, lagging BMCs, a web server and its client.
#
# Environment: KINDS  "add" for the cluster that 'qdisk-tool add-disk' configures, "none" for the same
#                     cluster without a quorum disk, "conf" for the guide's cluster.conf, "classic" for
#                     that file with explicit timings, or several of these; see kinds_choose
#              SHORT_RACES  if set, fence_delay is 5 seconds in a pair of the kind "add", and 15 in a
#                     cluster.conf, instead of the default
# shellcheck disable=SC2034,SC2046	# variables for the files below, and lists of nodes

# shellcheck source=tests/integration/cluster/fencer.inc
. "$(dirname "${BASH_SOURCE[0]}")/../fencer.inc"
# shellcheck source=tests/lib/rig/bmc.sh
. "$RIG_DIR/bmc.sh"
# shellcheck source=tests/integration/service/clusters.inc
. "$RIG_DIR/../../integration/service/clusters.inc"
# shellcheck source=tests/integration/service/faults.inc
. "$RIG_DIR/../../integration/service/faults.inc"
pacemaker_needed stonith_admin fence_ipmilan ipmitool ipmi_sim busybox
RIG_PROGRAMS+=" fetch"

POWER_WAIT=0 TRANSPORT=knet

# kinds_choose KIND...: unless KINDS is set, set it to "add", and with RIG_LONG to these kinds too.
kinds_choose() {
	[ -z "${KINDS:-}" ] || return 0
	KINDS=add
	! long_or_skip "${@/#/scenarios_of_kind_}" || KINDS+=" $*"
}

reloads_of() { grep -c 'configuration reloaded' "$RIG_ST/n$1/qdiskd.out" || :; }
has_more_reloads() { [ "$(reloads_of "$1")" -gt "$2" ]; }	# NODE EARLIER_RELOADS

# setting_add NAME VALUE [NODE...]: add the setting to the corosync.conf of these nodes, or of all nodes.
setting_add() {
	local n reloads=() nodes=${*:3}
	for n in ${nodes:=$(all_nodes)}; do
		node_exec "$n" sed -i --follow-symlinks "s/^\s*qdisk {/&\n$1: $2/" /etc/corosync/corosync.conf
		reloads[n]=$(reloads_of "$n")
	done
	node_exec 1 corosync-cfgtool -R > /dev/null
	for n in $nodes; do await 60 has_more_reloads "$n" "${reloads[n]}"; done
}

# cluster_replace KIND COUNT SERVICE_NODE: stop the previous cluster and make a new one, or bail out.
cluster_replace() {
	kind=$1
	diag "KINDS=$kind, $2 nodes"
	rig_stop
	lateness_begin
	set -E
	trap '[ "$BASH_SUBSHELL" != 0 ] || { trap - ERR; set_up_failed cluster_make; }' ERR
	cluster_make "$@"
	[[ $1:$2 != add:2 || -z ${SHORT_RACES:-} ]] || setting_add fence_delay 5s
	trap - ERR
	set +E
	lateness_end
}

# power_requests: print the target of each command to cut the power that a BMC has accepted in this
# scenario. Unlike the log of the power controller, this includes commands that are yet to take effect.
power_requests() { awk -v since="$since" '$1 >= since && $4 == "asked" { print $2 }' "$RIG_ST/events" | xargs; }
power_requests_are() {
	[ "$(power_requests)" = "$1" ] || { diag "the BMCs were told to switch off: $(power_requests)"; return 1; }
}

is_served() { [ -n "$(serving_node)" ]; }

# server_pid NODE: print the pid of the web server, or fail if it does not run on the node.
server_pid() { node_exec "$1" cat /run/rig-web.pid 2> /dev/null; }

# cluster_is_complete: wait until all nodes are in the cluster and the client gets its page.
cluster_is_complete() {
	await 180 pacemaker_online $(all_nodes)
	await 180 is_served
	pacemaker_is_idle
	! has_disk || await 90 status_is 1 .safe true
}
