#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# rolling.sh: upgrade a running cluster from the previous release, one node at a time. While the
# versions are mixed, a node of each version loses its cable and its power, as the master and as a
# follower. That node runs the service, which must start once elsewhere, and only after the node has died.
# healthy.inc describes the clusters. The previous release creates them.
#
# Environment: OLD_TREE  see old_tree.inc
#              KINDS     see healthy.inc (default: add conf)
#              SIZES     the numbers of nodes (default: 2 3)
# shellcheck disable=SC2046	# lists of nodes

# shellcheck source=tests/integration/cluster/fencing/overlap.inc
. "$(dirname "$0")/../cluster/fencing/overlap.inc"
# shellcheck source=tests/integration/cluster/configuration/package_hook.inc
. "$(dirname "$0")/../cluster/configuration/package_hook.inc"
# shellcheck source=tests/integration/upgrade/old_tree.inc
. "$(dirname "$0")/old_tree.inc"
export RIG_LIMIT=${RIG_LIMIT:-7000}
cluster_enter "$@"

# ---- Versions ----

# daemon_is NODE old|new: succeed if the node's qdiskd is executing the program of that release.
daemon_is() {
	local build=$RIG_BUILD
	[ "$2" = new ] || build=$OLD_TREE/build
	node_exec "$1" cmp -s "/proc/$(service_pid qdiskd "$1")/exe" "$build/qdiskd"
}

# files_replace NODE DIRECTORY FILE...: like a package manager, never show a partly written file.
files_replace() {
	# shellcheck disable=SC2016	# expanded inside the node
	node_exec "$1" sh -ec 'mkdir -p "$0/.new"; cp -P "$@" "$0/.new"; mv "$0"/.new/* "$0"' "${@:2}"
}

package_unpack() {	# NODE
	local heuristics=$RIG_DIR/../../../heuristics
	cp "$heuristics/ocf-health" "$RIG_ST/health"
	files_replace "$1" /usr/sbin "$RIG_BUILD"/{*qdisk,qdiskd,qdisk-*,cman_tool,ccs_*,fence_node,libcman.so*}
	files_replace "$1" /usr/share/qdisk/heuristics "$heuristics"/qdisk-*
	files_replace "$1" /usr/lib/ocf/resource.d/qdisk "$RIG_ST/health"
}

# package_configure NODE: the package's hook must find a restart safe, and ask for it.
package_configure() {
	hook_start "$1" restart
	await 180 hook_has_decided "$1"
	restart_requested "$1" || { sed 's/^/# /' "$RIG_ST/n$1/hook.out"; return 1; }
	qdiskd_stop "$1"
	qdiskd_start "$1"
	rm "$RIG_ST/n$1/restart"
	hook_ends_with "$1" 0
}

# ---- The cluster ----

# Each node is asked with its own qdisk-tool, as its administrator would ask it.
qdisk_status() { node_exec "$1" timeout 5 qdisk-tool status --json 2> /dev/null | jq -r "$2" 2> /dev/null; }

# all_would_survive: wait until every node predicts that the cluster would survive the next failure.
all_would_survive() {
	local n
	cluster_is_complete
	for n in $(all_nodes); do await 180 status_is "$n" .safe true; done
}

master_moves_to() {	# NODE
	! status_is "$1" .master "$1" || return 0
	qdiskd_stop $(others "$1")
	await 90 status_is "$1" .master "$1"
	qdiskd_start $(others "$1")
}

service_moves_to() {	# NODE
	! served_by "$1" || return 0
	node_exec "$1" crm_resource --quiet --resource web --move --node "n$1"
	await 90 served_by "$1"
	pacemaker_is_idle
	node_exec "$1" crm_resource --quiet --resource web --clear
}

# node_returns NODE: repair the node, and start its daemons in systemd's order.
node_returns() {
	local n
	for n in $(others "$1"); do await 180 fencing_is_over "$n"; done
	cable_up "$1"
	node_boot "$1"
	corosync_start "$1"
	qdiskd_start "$1"
	await 150 node_exec "$1" test -S /run/qdiskd/control.sock
	pacemaker_start "$1"
}

# ---- Scenarios ----

# upgrade NODE: nothing may happen to quorum, to the machines or to the service.
upgrade() {
	local server pid
	all_would_survive
	server=$(serving_node)
	pid=$(server_pid "$server")
	daemon_is "$1" old
	package_unpack "$1"
	package_configure "$1"
	daemon_is "$1" new
	all_would_survive
	cluster_undisturbed "$since"
	power_requests_are ""
	[ "$(server_pid "$server")" = "$pid" ]
}

# failure cable|power NODE old|new MASTER: the node of that version fails while it runs the service.
failure() {
	local n faulty=''
	master_moves_to "$4"
	service_moves_to "$2"
	all_would_survive
	daemon_is "$2" "$3"
	status_is "$2" .master "$4"
	served_by "$2"

	since=$(rig_now)
	"fault_$1" "$2"
	await 180 is_served_without "$2"
	diag "the service was down for $(ms_between "$since" "$(rig_now)") ms"
	node_returns "$2"
	all_would_survive
	start_follows_death "$2"
	for n in $(others "$2"); do
		[ -z "$(node_deaths "$n" "$since")" ]
		[[ $(power_requests) != *n$n* ]]
	done
}

# restart_declined NODE: the package may leave the old daemon running, which then uses the new helpers.
# As the master, it must still replace the previous node.
restart_declined() {
	master_moves_to "$1"
	package_unpack "$1"
	failure cable $(($1 - 1)) new "$1"
	daemon_is "$1" old
}

# step NAME COMMAND...: run the command as a scenario. Each needs the cluster that the previous one has
# left, so the rest of a cluster's steps fail with the first.
step() {
	local name=${kind}_of_${RIG_N}_$1
	[ -z "$broken" ] || { not_ok "$name"; return; }
	eval "$name() { ${*:2}; }"
	scenario "$name"
}
scenario_reset() { broken=1; }

# failures LAST_NEW ROLE...: the nodes up to LAST_NEW are upgraded. Let that one and the next fail in each
# role. The master of a failing follower has the other version.
failures() {
	local -A node=([new]=$1 [old]=$(($1 + 1))) other=([new]=old [old]=new)
	local role fault version master
	for role in "${@:2}"; do
		for fault in cable power; do
			for version in old new; do
				master=${node[$version]}
				[ "$role" = master ] || master=${node[${other[$version]}]}
				step "survives_${fault}_loss_of_${version}_${role}_with_$1_upgraded" \
					failure $fault "${node[$version]}" $version "$master"
			done
		done
	done
}

for size in ${SIZES:-2 3}; do
	for kind in ${KINDS:-add conf}; do
		with_old_release cluster_replace "$kind" "$size" 1
		systemctl_install
		broken=''
		step upgrades_node_1 upgrade 1
		if [ "$size" = 2 ]; then
			failures 1 master follower
		else
			failures 1 master
			step upgrades_node_2 upgrade 2
			failures 2 follower
		fi
		step survives_cable_loss_with_an_old_master_and_new_helpers restart_declined "$size"
		step "upgrades_node_$size" upgrade "$size"
	done
done
tap_done
