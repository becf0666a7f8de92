#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# readme_stanza.sh: three nodes with the timeouts and the heuristic of the README's cluster.conf, at their
# real length, ride out short faults. fencing/healthy.inc describes the cluster. The simulator's
# scenario_readme.c tries the same faults at all phases, but without knet and the health agent.
# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "$0")/../fencing/healthy.inc"
cluster_enter "$@"
README=$RIG_DIR/../../../README

guide_timeout() { sed -n "s/^ *<totem.* $1=\"\([0-9]*\)\".*/\1/p" "$README"; }
guide_stanza() {
	sed -n '/^ *<quorumd/,/<\/quorumd>/p' "$README" |
		sed "s/\"alpha\"/\"rig\"/; s/votes=\"1\"/votes=\"2\"/; s/192.0.2.254/$ROUTER/"
}

# service_stays COMMAND...: neither the command nor its aftermath may restart the service or a node.
service_stays() {
	local server
	server=$(server_pid 1)
	"$@"
	await 30 page_keeps_coming_from 1
	steadily 12 page_keeps_coming_from 1
	[ "$(server_pid 1)" = "$server" ]
	cluster_undisturbed "$since"
}

router_lose() { pings_drop "ip saddr $RIG_NET.$1 ip daddr $ROUTER"; }
router_regain() { in_switch nft flush ruleset; }

service_stays_if_its_node_lacks_the_router_for_15_s() {
	service_stays lasting 15 router_lose router_regain 1
	log_contains 1 "Heuristic: 'qdisk-ping $ROUTER' DOWN"
}

# The README promises 12 s. The rest shows that there is a margin: with corosync's own ping interval, the
# links need over 5 s, and the node is dropped unless it gets a message out just before they go down.
service_stays_if_its_node_pauses_for_17_s() {
	service_stays lasting 17 node_freeze checked_thaw 1
	membership_first 2 "$since" 1,2,3 > /dev/null
}

scenario_reset() { router_regain; }

scenarios=(service_stays_if_its_node_lacks_the_router_for_15_s service_stays_if_its_node_pauses_for_17_s)
if long_or_skip "${scenarios[@]}"; then
	cluster_replace conf 3 1
	for name in "${scenarios[@]}"; do scenario "$name"; done
fi
tap_done
