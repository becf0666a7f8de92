# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# failover.inc: set up a typical two-node Pacemaker cluster with a quorum disk as the third vote.
#
# The nodes are pcmk-1 and pcmk-2. A resource group that prefers pcmk-1 contains a file system, a
# virtual IP address and a web server. A client outside the cluster fetches the page continuously.
# shellcheck disable=SC2119	# pacemaker_configure needs no arguments

# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"

WEB_ADDRESS=$RIG_NET.100
GATEWAY=$RIG_NET.254
CLIENT=$RIG_NET.253
HEALTH=/usr/lib/ocf/resource.d/qdisk/health

# node_install NODE FILE... DIRECTORY: install the files as `make install` would, in this node only.
node_install() {
	local n=$1
	shift
	node_exec "$n" mkdir -p "${*: -1}" && node_exec "$n" install -m 755 "$@"
}

# failover_enter "$@": like cluster_enter, but also check for Pacemaker and the resource agents.
failover_enter() {
	pacemaker_needed busybox mkfs.ext4
	[ -x /usr/lib/ocf/resource.d/heartbeat/Filesystem ] || skip_all "resource-agents is not installed"
	cluster_enter "$@"
}

# failover_boot [key=value...]: boot the nodes, label the quorum disk, create the file system and
# install the agents. No service is started.
failover_boot() {
	local n
	cluster_start 2 name=pcmk- votes=1 lun=faulty data=16M \
		heuristics="<heuristic program=\"qdisk-ping -w 0.3 $GATEWAY\" score=\"1\" interval=\"0.5\" tko=\"2\"/>" "$@"
	mkfs.ext4 -q -F "$RIG_ST/data.img"
	# A bridge without a fixed MAC address borrows that of a port, and changes it when the port
	# disappears. A real gateway keeps its address.
	in_switch ip link set br0 address 02:51:44:00:02:00
	# The client uses the first address.
	in_switch ip addr add "$CLIENT/24" dev br0
	in_switch ip addr add "$GATEWAY/24" dev br0
	for n in 1 2; do
		node_install "$n" "$RIG_DIR"/../../../heuristics/qdisk-* /usr/share/qdisk/heuristics
		node_exec "$n" install -m 755 "$RIG_BUILD"/{fence_qdisk,qdisk-{fence-helper,run-agent,run-client,readconf,tool}} /usr/sbin
		node_exec "$n" install -D -m 755 "$RIG_DIR/ocf_web" /usr/lib/ocf/resource.d/rig/web
		node_exec "$n" install -D -m 755 "$RIG_DIR/../../../heuristics/ocf-health" $HEALTH
	done
	failover_resources | pacemaker_configure
}

# qdiskd fences with the methods in cluster.conf. Pacemaker joins those operations via fence_qdisk.
failover_resources() {
	primitive fence stonith:fence_qdisk
	{
		primitive files ocf:heartbeat:Filesystem device=/dev/qdata directory="$RIG_DATA" fstype=ext4 monitor=2
		primitive address ocf:heartbeat:IPaddr2 ip="$WEB_ADDRESS" cidr_netmask=24 monitor=2
		primitive server ocf:rig:web root="$RIG_DATA" monitor=1
	} | group web
	prefers web 1
}

# Print the configuration of ocf_qdisk_health(7) for the group.
health_resources() {
	primitive qdisk-health ocf:qdisk:health monitor=2 | clone qdisk-health-clone
	echo "<rsc_location id='web-health' rsc='web'><rule id='unfit' score='-INFINITY' boolean-op='or'>" \
		"<expression id='no-color' attribute='qdisk-health' operation='not_defined'/>" \
		"<expression id='red' attribute='qdisk-health' operation='eq' value='red'/></rule></rsc_location>"
}

# Configure Pacemaker with the group and the health agent. Pacemaker must not be running.
health_configure() { { failover_resources; health_resources; } | pacemaker_configure; }

# attribute_is NODE NAME VALUE: succeed if the node's attribute has this value; '' means none.
attribute_is() {
	[ "$(node_exec "$1" attrd_updater -n "$2" -N "$(node_name "$1")" -Q 2> /dev/null | sed -n 's/.* value="\(.*\)"$/\1/p')" = "$3" ]
}
color_is() { attribute_is "$1" qdisk-health "$2"; }

# cluster_restore: bring both nodes back and wait until pcmk-1 serves the page again. This overrides
# the function in cluster.sh, so it also runs after a failed scenario.
cluster_restore() {
	local n
	rm -f "$RIG_ST/power-broken"
	cluster_join 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
	for n in 1 2; do
		service_pid pacemakerd "$n" > /dev/null || pacemaker_start "$n"
	done
	await 120 pacemaker_online 1 2
	await 90 page_from 1
}

# master_moves_to NODE: make the node master, by restarting qdiskd on the other node if necessary.
master_moves_to() {
	local other
	other=$(others "$1")
	[ "$(a_master)" != "$1" ] || return 0
	qdiskd_stop "$other"
	await $((3 * RIG_MASTER_S)) status_is "$1" .master "$1"
	qdiskd_start "$other"
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
}

# --- the client

client_start() { rig_spawn nsenter -t "$RIG_SWITCH" -n -- "$RIG_BIN/fetch" "$WEB_ADDRESS" 80 "$RIG_ST/page.log"; }

# page_from NODE: succeed if the client's last request was served by this node.
page_from() { [ "$(tail -n 1 "$RIG_ST/page.log" | cut -d ' ' -f 2-)" = "page served by $(node_name "$1")" ]; }

# page_stays_from NODE SINCE: succeed if every response since that time came from this node.
page_stays_from() {
	[ "$(awk -v since="$2" '$1 >= since && $2 == "page" { print $NF }' "$RIG_ST/page.log" | sort -u)" = "$(node_name "$1")" ]
}

# page_downtime_ms SINCE: print the longest gap between responses since that time, in ms.
page_downtime_ms() {
	awk -v since="$1" -v now="$(rig_now)" '
		function gap(t) { if (last && t - last > longest) longest = t - last }
		$2 == "page" { if ($1 >= since) gap($1); last = $1 }
		END { gap(now); printf "%d\n", longest / 1000000 }' "$RIG_ST/page.log"
}
