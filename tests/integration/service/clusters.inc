# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# clusters.inc: the three kinds of cluster that the service tests compare. Each has Pacemaker, a web
# server with its own address, and a client that fetches the page 20 times a second.
#
#	none   no quorum disk: two_node with a fence delay that favors n1, or a plain majority
#	add    the same cluster after the real 'qdisk-tool add-disk'
#	conf   a cluster configured in cluster.conf, as by a former CMAN user, with the
#	       no-quorum-policy that the manual advises
#
# The fence agent is Debian's fence_ipmilan. Each node reaches the simulated BMCs over its only
# network cable, so a network fault affects fencing. All timings are the defaults. n1 is the master
# of the quorum disk. A node that has been reset boots, but rejoins the cluster only if the fault
# arranges that. Corosync uses $TRANSPORT, which is knet or udpu. With LUN=faulty, a test can break
# each node's path to the quorum disk. A BMC cuts the power two seconds after it has accepted the
# command, even if the requester has died meanwhile.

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

# programs_install NODE: install our programs on a node that has no configuration for them.
programs_install() {
	node_exec "$1" rm /etc/cluster/cluster.conf
	node_exec "$1" install -m 755 "$RIG_BUILD"/{qdiskd,mkqdisk,fence_qdisk,qdisk-*} /usr/sbin
}

# program_wrap NODE PROGRAM LINE: run this line of shell before every call of the program.
program_wrap() {
	# shellcheck disable=SC2016	# expanded inside the node
	node_exec "$1" sh -ec 'path=$(command -v "$0"); mv "$path" "$path.real"
		printf "#!/bin/sh\n%s\nexec %s \"\$@\"\n" "$1" "$path.real" > "$path"; chmod +x "$path"' "$2" "$3"
}

# nodes_boot COUNT: boot nodes that have our programs installed, with a blank LUN and their BMCs.
nodes_boot() {
	local n
	rig_start "$1" token=3000 lag=2 transport="$TRANSPORT" lun="${LUN:-plain}" model=none expected=none \
		quorum_extra="two_node: $(($1 == 2))"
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
			[ "$RIG_N:$n" != 2:1 ] || delay=pcmk_delay_base=5s
			# shellcheck disable=SC2046,SC2086	# lists of parameters
			primitive "fence-n$n" stonith:fence_ipmilan $(ipmi_parameters "$n") pcmk_host_list="n$n" $delay
		done
		web_service "$1"
	} | pacemaker_configure stonith-timeout=60s
	# shellcheck disable=SC2046	# a list of nodes
	corosync_start $(all_nodes)
	await 60 nodes_quorate "$(all_members)"
	# shellcheck disable=SC2046
	pacemaker_start $(all_nodes)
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

cluster_conf_print() {
	local n
	echo '<cluster name="rig" config_version="1"><totem token="3000" consensus="3600" keyfile="/etc/corosync/authkey"/>'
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
	echo '</fencedevices><quorumd label="rig"/></cluster>'
}

cluster_conf() {	# SERVICE_NODE
	local n
	mkqdisk_in 1 -y -c /dev/qlun -l rig > /dev/null
	head -c 256 /dev/urandom > "$RIG_ST/authkey"
	{ primitive fence stonith:fence_qdisk; web_service "$1"; } |
		pacemaker_configure stonith-timeout=60s no-quorum-policy=freeze
	for n in $(all_nodes); do
		cluster_conf_print | node_exec "$n" sh -c 'umask 077; cat > /etc/cluster/cluster.conf; rm -f /etc/corosync/corosync.conf'
		node_exec "$n" install -m 400 "$RIG_ST/authkey" /etc/corosync/authkey
		node_exec "$n" sh -c 'qdiskd -t > /etc/corosync/corosync.conf'
		node_spawn "$n" "$RIG_DIR/systemctl_stand_in" restart corosync
	done
	await 90 nodes_quorate "$(all_members)"
	# shellcheck disable=SC2046	# a list of nodes
	qdiskd_start $(all_nodes)
	# shellcheck disable=SC2046
	pacemaker_start $(all_nodes)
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
	nodes_boot "$2"
	"cluster_$1" "$3"
	: > "$RIG_ST/page.log"
	rig_spawn nsenter -t "$RIG_SWITCH" -n -- "$RIG_BIN/fetch" "$WEB_ADDRESS" 80 "$RIG_ST/page.log"
	# shellcheck disable=SC2046	# a list of nodes
	await 180 pacemaker_online $(all_nodes)
	await 180 served_by "$3"
	# Without stickiness, the services would be down again when a node rejoins.
	node_exec 1 crm_attribute --type rsc_defaults --name resource-stickiness --update 100
	[ "$1" = none ] || for n in $(all_nodes); do await 90 status_is "$n" '"\(.master) \(.safe)"' "1 true"; done
}
