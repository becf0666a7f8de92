# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# clusters.inc: the kinds of cluster that the service tests compare. Each has Pacemaker, a web
# server with its own address, and a client that fetches the page 20 times a second. database.inc replaces
# these two with a database and a client that writes.
#
#	none          no quorum disk: two_node with a fence delay that favors n1, or a plain majority.
#	              All timings are the defaults.
#	add           the same cluster after the real 'qdisk-tool add-disk'
#	conf          the cluster.conf of qdisk-setup(7), with its router, heuristic and health agent,
#	              started by 'cman_tool join'. The times of that file are shortened to 30 percent.
#	classic       like conf, with the timings that users bring from CMAN, shortened likewise: a token
#	              timeout of 21 s, interval="1" and tko="10"
#	none-conf     like none, with the router and the token and consensus timeouts of conf
#	none-classic  the same for classic
#
# The fence agent is Debian's fence_ipmilan. Each node reaches the simulated BMCs over its only
# network cable, so a network fault affects fencing. n1 is the master
# of the quorum disk. A node that has been reset boots, but rejoins the cluster only if the fault
# arranges that. Corosync uses $TRANSPORT, which is knet or udpu. With LUN=faulty, a test can break
# each node's path to the quorum disk. A BMC cuts the power two seconds after it has accepted the
# command, even if the requester has died meanwhile. $BMC_LAG_S changes that time, and $PAIR_DELAY
# the fence delay.

# shellcheck source=tests/demo/nodes.inc
. "$RIG_DIR/../../demo/nodes.inc"

WEB_ADDRESS=$RIG_NET.100

# ipmi_parameters NODE: the agent pauses for $POWER_WAIT seconds after "off" and after "on".
ipmi_parameters() {
	echo "ip=$(bmc_address "$1") username=fence password=secret lanplus=1 cipher=3 power_wait=$POWER_WAIT"
}

# web_service NODE: print the service as one line of XML, and the constraint that places it.
web_service() {
	{
		primitive address ocf:heartbeat:IPaddr2 ip="$WEB_ADDRESS" cidr_netmask=24 monitor=10
		primitive server ocf:rig:web root=/run monitor=5 meta_priority=10
	} | group web | tr -d '\n'
	echo
	prefers web "$1"
}

# What database.inc redefines. The service is either in the first CIB, or is created once Pacemaker runs.
service_resources() { web_service "$1"; }	# SERVICE_NODE
service_create() { :; }				# SERVICE_NODE
service_health_rule() { health_rule web; }
client_start() { rig_spawn nsenter -t "$RIG_SWITCH" -n -- "$RIG_BIN/fetch" "$WEB_ADDRESS" 80 "$RIG_ST/page.log"; }
SERVICE_SETTINGS=() # for rig_start

# programs_install NODE: install our programs on a node that has no configuration for them.
programs_install() {
	node_exec "$1" rm /etc/cluster/cluster.conf
	node_exec "$1" install -m 755 "$RIG_BUILD"/{qdiskd,mkqdisk,fence_qdisk,qdisk-*} /usr/sbin
}

# program_wrap NODE PROGRAM LINE: run this line of shell before every call of the program. The
# wrapper is declared, so that a fence agent in cluster.conf is still queried.
program_wrap() {
	# shellcheck disable=SC2016	# expanded inside the node
	node_exec "$1" sh -ec 'path=$(command -v "$0"); mv "$path" "$path.real"
		printf "#!/bin/sh\n# qdisk: standard fence agent\n%s\nexec %s \"\$@\"\n" "$1" "$path.real" > "$path"
		chmod +x "$path"' "$2" "$3"
}

# nodes_boot COUNT [key=value...]: boot nodes that have our programs installed, with a blank LUN and
# their BMCs.
nodes_boot() {
	local n
	rig_start "$1" token=3000 lag="${BMC_LAG_S:-2}" transport="$TRANSPORT" lun="${LUN:-plain}" \
		model=none expected=none quorum_extra="two_node: $(($1 == 2))" "${SERVICE_SETTINGS[@]}" "${@:2}"
	in_switch ip link set br0 address 02:51:44:00:02:00	# otherwise it follows the ports
	in_switch ip addr add "$RIG_NET.253/24" dev br0		# the client's
	in_switch sh -c 'echo 1 > /proc/sys/net/ipv4/conf/br0/promote_secondaries'
	# shellcheck disable=SC2046	# a list of nodes
	bmc_start $(all_nodes)
	for n in $(all_nodes); do
		programs_install "$n"
		# With a default route, each lookup would otherwise wait for the host's name server.
		node_exec "$n" sh -c 'umount /etc/resolv.conf 2> /dev/null; rm -f /etc/resolv.conf; echo nameserver 127.0.0.1 > /etc/resolv.conf'
		node_exec "$n" install -D -m 755 "$RIG_DIR/ocf_web" /usr/lib/ocf/resource.d/rig/web
	done
}

# ---- Without a quorum disk ----

cluster_none() {	# SERVICE_NODE
	local n delay
	{
		for n in $(all_nodes); do
			delay=
			[ "$RIG_N:$n" != 2:1 ] || delay=${PAIR_DELAY:-pcmk_delay_base=5s}
			# shellcheck disable=SC2046,SC2086	# lists of parameters
			primitive "fence-n$n" stonith:fence_ipmilan $(ipmi_parameters "$n") pcmk_host_list="n$n" $delay
		done
		service_resources "$1"
	} | pacemaker_configure stonith-timeout=60s
	# shellcheck disable=SC2046	# a list of nodes
	corosync_start $(all_nodes)
	await 60 nodes_quorate "$(all_members)"
	# shellcheck disable=SC2046
	pacemaker_start $(all_nodes)
	service_create "$1"
}

# ---- qdisk-tool add-disk ----

cluster_add() {	# SERVICE_NODE
	cluster_none "$1"
	disk_add
}

# The stand-in for crmsh asks the test to start qdiskd, as it would ask systemd.
disk_add() {
	local adder
	# shellcheck disable=SC2046	# a list of nodes
	await 180 pacemaker_online $(all_nodes)
	node_exec 1 install -m 755 "$RIG_DIR/manager_stand_in" /usr/sbin/crm
	node_exec 1 rm -f /var/lib/pcsd/known-hosts
	node_exec 1 qdisk-tool add-disk /dev/qlun --yes > "$RIG_ST/n1/add.out" 2>&1 &
	adder=$!
	await 180 test -e "$RIG_ST/service"
	qdiskd_without_cluster_conf
	# shellcheck disable=SC2046
	qdiskd_start $(all_nodes)
	rm "$RIG_ST/service"
	wait "$adder"
}

# ---- cluster.conf ----

# has_cluster_conf: succeed if the cluster of the kind $kind has a cluster.conf.
# shellcheck disable=SC2154	# set by the callers
has_cluster_conf() { [[ $kind == conf || $kind == classic ]]; }

# routed_nodes_boot COUNT [key=value...]: like nodes_boot, with a default router.
routed_nodes_boot() {
	local n
	nodes_boot "$@"
	router_start
	for n in $(all_nodes); do node_exec "$n" ip route add default via "$ROUTER" dev eth0; done
}

# The guide's timeouts and its <quorumd> are taken from the page, so that the two cannot drift apart.
GUIDE_PAGE=$RIG_DIR/../../../man/qdisk-setup.7

# guide_timeout NAME: print the shortened value of this attribute of <totem>.
guide_timeout() { echo $(($(sed -n "s/^  <totem.* $1=\"\([0-9]*\)\".*/\1/p" "$GUIDE_PAGE") * 3 / 10)); }

guide_stanza() {
	sed -n '/^  <quorumd/,/^  <\/quorumd>/p' "$GUIDE_PAGE" | sed "
		s/<quorumd /&${SHORT_RACES:+fence_delay=\"15\" }/
		s/\"alpha\"/\"rig\"/
		s/votes=\"1\"/votes=\"$((RIG_N - 1))\"/
		s/192.0.2.254/$ROUTER/"
}

classic_stanza() {
	guide_stanza | sed 's/<quorumd /&interval="0.3" tko="10" /; s/<heuristic /&interval="0.6" tko="4" /'
}

guide_resources() {	# SERVICE_NODE
	primitive fence stonith:fence_qdisk monitor=60
	primitive qdisk-health ocf:qdisk:health monitor=2 | clone health
	service_resources "$1"
	service_health_rule
}

# health_rule RESOURCE: print the rule of ocf_qdisk_health(7).
health_rule() {
	echo "<rsc_location id='fit' rsc='$1'><rule id='unfit' score='-INFINITY' boolean-op='or'>" \
		"<expression id='unknown' attribute='qdisk-health' operation='not_defined'/>" \
		"<expression id='red' attribute='qdisk-health' operation='eq' value='red'/>" \
		"</rule></rsc_location>"
}

guide_totem() { echo "token='$CONF_TOKEN_MS' consensus='$CONF_CONSENSUS_MS'"; }

cluster_conf_print() {	# QUORUMD_ELEMENT
	local n
	echo '<cluster name="rig" config_version="1">'
	echo "<totem $(guide_totem) keyfile='/etc/corosync/authkey'/>"
	[ "$TRANSPORT" = knet ] || echo "<cman transport='$TRANSPORT'/>"
	echo '<clusternodes>'
	for n in $(all_nodes); do
		echo "<clusternode name='n$n' nodeid='$n' address='$RIG_NET.$n'>"
		echo "<fence><method name='power'><device name='bmc$n'/></method></fence></clusternode>"
	done
	echo '</clusternodes><fencedevices>'
	for n in $(all_nodes); do
		echo "<fencedevice name='bmc$n' agent='fence_ipmilan' $(ipmi_parameters "$n" | sed -E "s/=([^ ]*)/='\1'/g")/>"
	done
	echo "</fencedevices>$1</cluster>"
}

# node_join NODE: cman_tool starts the daemons through the stand-in for systemctl, so that the rig
# can stop and observe them. No other program is led to believe that systemd runs.
node_join() {
	node_exec "$1" install -m 755 "$RIG_DIR/systemctl_stand_in" /usr/sbin/systemctl
	node_exec "$1" mkdir -p /run/systemd/system
	service_start tool "$1" cman_tool join
	await 180 service_ended tool "$1"
	[ "$(service_status tool "$1")" = 0 ]
	node_exec "$1" rm -r /usr/sbin/systemctl /run/systemd/system
}

cluster_conf() { cluster_join "$1" "$(guide_stanza)"; }	# SERVICE_NODE
cluster_classic() { cluster_join "$1" "$(classic_stanza)"; }	# SERVICE_NODE

cluster_join() {	# SERVICE_NODE QUORUMD_ELEMENT
	local n policy=stop
	[ "$RIG_N" != 2 ] || policy=freeze
	mkqdisk_in 1 -y -c /dev/qlun -l rig > /dev/null
	guide_resources "$1" | pacemaker_configure stonith-timeout=60s no-quorum-policy=$policy
	for n in $(all_nodes); do
		packages_install "$n"
		cluster_conf_print "$2" | cluster_conf_install "$n"
	done
	for n in $(all_nodes); do node_join "$n"; done
	await 90 nodes_quorate "$(all_members)"
	# shellcheck disable=SC2046	# a list of nodes
	pacemaker_start $(all_nodes)
	service_create "$1"
}

# ---- Any of them ----

# resources_add RESOURCES CONSTRAINTS: add both to the running cluster in one step. A constraint must
# exist before its service starts, because the services are sticky.
resources_add() {
	echo "<configuration><resources>$1</resources><constraints>$2</constraints></configuration>" |
		node_exec 1 cibadmin --modify --allow-create --scope configuration --xml-pipe
}

# serving_node: print the number of the node that sent the client's last answer, or nothing.
serving_node() { tail -n 1 "$RIG_ST/page.log" | sed -n 's/.* page served by n//p'; }
served_by() { [ "$(serving_node)" = "$1" ]; }

# cluster_make KIND COUNT SERVICE_NODE: return when the client gets the page from that node.
cluster_make() {
	local n
	case $1 in
	*conf) routed_nodes_boot "$2" token="$(guide_timeout token)" consensus="$(guide_timeout consensus)" ;;
	# With a token timeout of 21 s, CMAN's consensus timeout is 2 s for a pair, and otherwise 23 s.
	*classic) routed_nodes_boot "$2" token=6300 consensus=$(($2 == 2 ? 600 : 6900)) ;;
	*) nodes_boot "$2" ;;
	esac
	"cluster_${1%-*}" "$3"
	: > "$RIG_ST/page.log"
	client_start
	# shellcheck disable=SC2046	# a list of nodes
	await 180 pacemaker_online $(all_nodes)
	await 180 served_by "$3"
	# Without stickiness, the services would be down again when a node rejoins.
	node_exec 1 crm_attribute --type rsc_defaults --name resource-stickiness --update 100
	[[ $1 == none* ]] || for n in $(all_nodes); do await 90 status_is "$n" '"\(.master) \(.safe)"' "1 true"; done
}
