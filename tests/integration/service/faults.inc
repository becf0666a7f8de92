# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# faults.inc: the faults of the service tests. Each function takes the node that the fault hits, and
# fails unless the fault has really happened. It adds the nodes that are no longer healthy to $faulty.
# A restart or a reset counts only on a healthy node. A function prepare_FAULT runs before the fault,
# and before the prediction of 'qdisk-tool status' is recorded.
# shellcheck disable=SC2034	# read by observe.sh and service.sh

# These are injected on each role, with the service on each node, and with each size and device.
FAULTS="cable port cluster_traffic standby switch power power_and_bmc pause pause_in_maintenance
	pause_without_fencing corosync pacemaker controller failed_stop request request_without_qdiskd
	request_with_hung_qdiskd"

# These concern a particular network or configuration, and are injected only as listed.
SPECIAL_CASES="port:3:3:3:fast direct_cable:1:2:2:fast cluster_cable:1:2:2:fast cluster_cable:2:2:2:fast
	service_port:2:2:2:fast service_port_with_gateway:1:1:2:fast service_port_with_gateway:2:2:2:fast
	no_bmc:1:1:2:fast no_bmc:1:2:2:fast read_only_bmc:1:1:2:fast port_with_slow_agent:1:1:2:fast
	cluster_traffic_with_gateway:1:2:2:fast power_beside_standby:1:1:2:fast power_with_broken_bmc:1:1:2:fast
	request_without_qdiskd_with_freeze:1:2:2:slow request_with_hung_qdiskd_with_freeze:1:2:2:slow
	switch_with_one_vote:1:2:3:fast service_port_with_slow_agent:2:2:2:fast
	service_port_with_read_only_bmc:1:1:2:fast
	one_way:1:1:2:fast one_way:1:2:2:fast one_way_with_udpu:1:2:2:fast one_way_with_udpu:1:2:3:fast"

# loss_of FAULT: print which prediction of 'qdisk-tool status' covers the fault, or nothing.
loss_of() {
	case $1 in
	cluster_traffic | standby | direct_cable) echo network ;;
	cable | port | power | pause | corosync | pacemaker | failed_stop | request) echo node ;;
	power_beside_standby | power_with_broken_bmc) echo node ;;
	esac
}

# cause_of FAULT: print the cause that 'qdisk-tool why' must report, as truth_expect takes it.
# "unknown" is right only if no running qdiskd can have recorded the cause. qdiskd sees Pacemaker's
# requests only if they go through fence_qdisk, as they do with cluster.conf.
cause_of() {
	local request=unknown
	[ "$kind" != conf ] || request=fence-request
	case $1 in
	power* | pause) echo unknown ;;
	request_without_qdiskd* | request_with_hung_qdiskd*) echo 'fence-request|unknown' ;;
	pause_*) echo stall ;;
	corosync) echo corosync ;;
	pacemaker | failed_stop | request) echo "$request" ;;
	controller) echo "$request?" ;; # Pacemaker may recover without fencing
	*) echo partition ;;
	esac
}

# documented_cost CASE: print the count that may be higher than without a quorum disk, because the
# manual lists that as a limitation and says how to avoid it. A special case tests each of those remedies.
documented_cost() {
	case $1 in
	request_without_qdiskd:* | request_with_hung_qdiskd:*) echo restarts ;;
	switch:*:3:*) echo resets ;;
	esac
}

another_node() { others "$1" | cut -d ' ' -f 1; }
unreachable() { ! node_exec "$1" ping -q -c 1 -W 1 "$RIG_NET.$2" > /dev/null 2>&1; }
property_set() { node_exec 1 crm_attribute --name "$1" --update "$2"; }
pacemaker_is_idle() { node_exec 1 timeout 120 crm_resource --wait > /dev/null; }

# The network cable is pulled, so the node loses carrier, the other nodes and the BMCs.
fault_cable() {
	faulty+=" $1"
	cable_down "$1"
	unreachable "$(another_node "$1")" "$1"
}

# The switch port is in the wrong VLAN. The node keeps its carrier, and reaches nothing.
fault_port() {
	faulty+=" $1"
	rig_split "$(others "$1")" "$1"
	unreachable "$(another_node "$1")" "$1"
}

# A firewall blocks the node's traffic with the other nodes. The BMCs and the client still reach it.
fault_cluster_traffic() {
	local n
	for n in $(others "$1"); do
		path_cut "$1" "$n"
		path_cut "$n" "$1"
	done
	unreachable "$(another_node "$1")" "$1"
}

# The same, while the node is in standby and Pacemaker favors the node with the service.
prepare_standby() {
	property_set priority-fencing-delay 15s
	node_exec 1 crm_attribute --node "n$1" --name standby --update on
	pacemaker_is_idle
}
fault_standby() { fault_cluster_traffic "$1"; }

# The network switch restarts, which takes 30 seconds.
fault_switch() {
	# shellcheck disable=SC2046	# a list of nodes
	cable_down $(all_nodes)
	# shellcheck disable=SC2046
	(nap 30; cable_up $(all_nodes)) &
	unreachable "$(another_node "$1")" "$1"
}

fault_power() {
	faulty+=" $1"
	node_power_cut "$1"
}

bmc_remove() { in_switch ip addr del "$(bmc_address "$1")/24" dev br0; }
fault_power_and_bmc() {
	bmc_remove "$1"
	fault_power "$1"
}

# The node's virtual machine is paused and stays so.
fault_pause() {
	faulty+=" $1"
	node_freeze "$1"
}

# The virtual machine is paused for 15 seconds while the administrator has switched fencing off.
brief_pause() {
	node_freeze "$1"
	(nap 15; node_thaw "$1") &
}
prepare_pause_in_maintenance() { property_set maintenance-mode true && pacemaker_is_idle; }
fault_pause_in_maintenance() { brief_pause "$1"; }
prepare_pause_without_fencing() { property_set stonith-enabled false && pacemaker_is_idle; }
fault_pause_without_fencing() { brief_pause "$1"; }

fault_corosync() {
	faulty+=" $1"
	corosync_kill "$1"
}

# All of Pacemaker's daemons are killed, and nothing restarts them.
fault_pacemaker() {
	faulty+=" $1"
	pacemaker_signal "$1" KILL
}

fault_controller() {
	faulty+=" $1"
	# shellcheck disable=SC2016	# expanded inside the node
	node_exec "$1" sh -c 'kill -KILL $(pidof pacemaker-controld)'
}

# The service fails on the node and then cannot be stopped, so Pacemaker must fence the node.
fault_failed_stop() {
	faulty+=" $1"
	# shellcheck disable=SC2016	# expanded inside the node
	node_exec "$1" sh -c ': > /run/rig-web.broken; kill "$(cat /run/rig-web.pid)"; rm /run/rig-web.pid'
}

# An administrator on another node asks Pacemaker to fence the node. The request must succeed.
fault_request() {
	faulty+=" $1" must_die=$1
	node_spawn "$(another_node "$1")" stonith_admin --reboot "n$1" > "$RIG_ST/n1/request.out" 2>&1
}

# The same, while qdiskd is stopped, or has just hung, on the administrator's node. That node gets no
# vote from the disk without qdiskd, so qdiskd comes back once the target has been fenced.
prepare_request_without_qdiskd() {
	[ "$kind" = none ] || qdiskd_stop "$(another_node "$1")"
}
fault_request_without_qdiskd() {
	fault_request "$1"
	[ "$kind" = none ] || after_death "$1" qdiskd_start "$(another_node "$1")" &
}
fault_request_with_hung_qdiskd() {
	[ "$kind" = none ] || qdiskd_freeze "$(another_node "$1")"
	fault_request "$1"
	[ "$kind" = none ] || after_death "$1" qdiskd_thaw "$(another_node "$1")" &
}
after_death() { ! await 100 has_died "$1" || "${@:2}"; }
has_died() { [ -n "$(node_deaths "$1" 0)" ]; }

# ---- Particular networks and configurations ----

# second_network: the nodes reach the BMCs, and the addresses from .96 to .127, over a second interface.
second_network() {
	local n
	for n in $(all_nodes); do
		in_switch ip link add "lan$n" type veth peer name eth1 netns "$(cat "$RIG_ST/n$n/pid")"
		in_switch ip link set "lan$n" master br0 up
		node_exec "$n" sh -ec "echo 1 > /proc/sys/net/ipv4/conf/all/arp_ignore
			ip addr add $RIG_NET.5$n/32 dev eth1
			ip link set eth1 up
			ip route add $RIG_NET.96/27 dev eth1 src $RIG_NET.5$n"
	done
}

# The cable of the cluster network is pulled, and the node still reaches the BMCs.
prepare_cluster_cable() { second_network; }
fault_cluster_cable() { fault_cable "$1"; }

# The node keeps its carrier and reaches the BMCs, but neither the other nodes nor the client.
prepare_service_port() { second_network; }
fault_service_port() { fault_port "$1"; }

gateway_add() {
	local n
	for n in $(all_nodes); do node_exec "$n" ip route add default via "$RIG_NET.253" dev eth0; done
}

# The same, and the nodes have a default gateway on that network.
prepare_service_port_with_gateway() { second_network && gateway_add; }
fault_service_port_with_gateway() { fault_port "$1"; }

# Only the traffic between the nodes is blocked, and both reach their default gateway.
prepare_cluster_traffic_with_gateway() { gateway_add; }
fault_cluster_traffic_with_gateway() { fault_cluster_traffic "$1"; }

# A cable that connects the two nodes directly is pulled, so both lose carrier on corosync's link.
# The client and the BMCs are on the second network.
prepare_direct_cable() {
	local n
	second_network
	for n in $(all_nodes); do
		node_exec "$n" sh -ec "echo 0 > /proc/sys/net/ipv4/conf/all/arp_ignore
			ip route add $RIG_NET.253/32 dev eth1"
	done
}
fault_direct_cable() {
	local n
	cable_down 1 2
	in_switch ip neigh flush dev br0
	for n in 1 2; do path_cut "$n" "$((3 - n))"; done
	unreachable 2 1
}

# The nodes cannot reach each other, and no BMC answers. The service cannot move.
fault_no_bmc() {
	local n
	for n in $(all_nodes); do bmc_remove "$n"; done
	fault_cluster_traffic "$1"
}

# The node's packets to one other node are dropped, and the opposite direction works. The node's
# corosync then forms its membership late, or never with udpu and three nodes. No case has three
# nodes and knet, because the memberships differ from run to run even without a quorum disk.
fault_one_way() {
	path_cut "$1" "$(another_node "$1")"
	unreachable "$(another_node "$1")" "$1"
}
fault_one_way_with_udpu() {
	local n
	for n in $(all_nodes); do node_exec "$n" corosync-cmapctl -g totem.transport | grep -q '= udpu$'; done
	fault_one_way "$1"
}

# The nodes cannot reach each other. The node may read the BMCs, but may not switch the power.
# shellcheck disable=SC2016	# expanded inside the node
prepare_read_only_bmc() { program_wrap "$1" ipmitool 'case "$*" in *"power off"*) exit 1 ;; esac'; }
fault_read_only_bmc() { fault_cluster_traffic "$1"; }

# The same node is also cut off from the clients, so the service returns only after its turn has ended.
prepare_service_port_with_read_only_bmc() {
	second_network && prepare_read_only_bmc "$1" && property_set no-quorum-policy freeze
}
fault_service_port_with_read_only_bmc() { fault_port "$1"; }

# Each call of the agent takes longer than corosync needs to form a membership, so only the ping of
# the fence device tells the nodes apart in time.
agents_slow_down() {
	local n
	for n in $(all_nodes); do program_wrap "$n" fence_ipmilan '[ $# != 0 ] || sleep 8'; done
}
prepare_port_with_slow_agent() { agents_slow_down; }
fault_port_with_slow_agent() { fault_port "$1"; }
prepare_service_port_with_slow_agent() { second_network && agents_slow_down; }
fault_service_port_with_slow_agent() { fault_port "$1"; }

# The manual's remedy for a node that loses quorum because its qdiskd is stopped or hung.
prepare_request_without_qdiskd_with_freeze() {
	property_set no-quorum-policy freeze
	prepare_request_without_qdiskd "$1"
}
fault_request_without_qdiskd_with_freeze() { fault_request_without_qdiskd "$1"; }
prepare_request_with_hung_qdiskd_with_freeze() { property_set no-quorum-policy freeze; }
fault_request_with_hung_qdiskd_with_freeze() { fault_request_with_hung_qdiskd "$1"; }

# The manual's remedy for a single node that has the others fenced after the switch has restarted.
prepare_switch_with_one_vote() {
	local n
	[ "$kind" != none ] || return 0
	for n in $(all_nodes); do disk_votes_set "$n" 1; done
	node_exec 1 timeout 120 corosync-cfgtool -R
	for n in $(all_nodes); do await 30 expects_votes "$n" $((RIG_N + 1)); done
}
fault_switch_with_one_vote() { fault_switch "$1"; }

disk_votes_set() {	# NODE VOTES
	[ "$kind" != conf ] || node_exec "$1" sed -i "s/<quorumd /&votes='$2' /" /etc/cluster/cluster.conf
	node_exec "$1" sed -i -E "/^\s+(expected_)?votes:/d; s/model: .*/&\nvotes: $2/" /etc/corosync/corosync.conf
}
expects_votes() { node_exec "$1" corosync-quorumtool -s | grep -c "^\(Expected\|Total\) votes: *$2 *$" | grep -qx 2; }

# No cluster survives the next two. They check that 'qdisk-tool status' says so beforehand.
status_warns() { [ "$kind" = none ] || await 90 status_is "$1" .safe false; }

prepare_power_beside_standby() {
	node_exec 1 crm_attribute --node "n$(another_node "$1")" --name standby --update on
	status_warns "$(another_node "$1")"
}
fault_power_beside_standby() { fault_power "$1"; }

prepare_power_with_broken_bmc() {
	bmc_remove "$1"
	[ "$kind" = none ] || refute node_exec "$(another_node "$1")" qdisk-tool test-fence "n$1"
	status_warns "$(another_node "$1")"
}
fault_power_with_broken_bmc() { fault_power "$1"; }

# ---- Misleading evidence for the ranking of partitions ----

SPECIAL_CASES+=" cable_of_bridge:1:2:2:fast cable_with_silent_gateway:1:2:2:fast
	service_port_with_management_gateway:2:2:2:fast cluster_traffic_with_priority:1:2:2:fast"

# As cluster_cable, but the node's address is on a bridge with a guest, which keeps its carrier.
prepare_cable_of_bridge() {
	second_network
	node_exec "$1" ip -batch - <<-END
		link add vmbr0 address $(node_exec "$1" cat /sys/class/net/eth0/address) up type bridge
		link add port0 up master vmbr0 type veth peer name guest0
		link set guest0 up
		address add $RIG_NET.$1/24 dev vmbr0
		link set eth0 master vmbr0
		address flush dev eth0
	END
}
fault_cable_of_bridge() {
	fault_cable "$1" && [ "$(node_exec "$1" cat /sys/class/net/vmbr0/carrier)" = 1 ]
}

# As cluster_cable, and the default gateway answers the pings of no node.
prepare_cable_with_silent_gateway() {
	local n
	second_network
	for n in $(all_nodes); do node_exec "$n" ip route add default via "$RIG_NET.252" dev eth0; done
}
fault_cable_with_silent_gateway() { fault_cable "$1" && unreachable "$(another_node "$1")" 252; }

# As service_port, and the node still reaches a default gateway on the network of the BMCs.
prepare_service_port_with_management_gateway() {
	local n
	second_network
	in_switch ip addr add "$RIG_NET.126/24" dev br0
	for n in $(all_nodes); do node_exec "$n" ip route add default via "$RIG_NET.126" dev eth1; done
}
fault_service_port_with_management_gateway() { fault_port "$1" && ! unreachable "$1" 126; }

# As cluster_traffic, but the node runs a resource too. Pacemaker favors the node with the web
# service, which has the higher priority.
prepare_cluster_traffic_with_priority() {
	property_set priority-fencing-delay 15s
	node_exec 1 cibadmin --modify --allow-create --scope configuration --xml-text "<configuration>
		<resources>$(primitive spare ocf:pacemaker:Dummy meta_priority=1)</resources>
		<constraints>$(prefers spare "$1")</constraints></configuration>"
	pacemaker_is_idle
	node_exec 1 crm_resource --resource spare --locate | grep -qw "n$1"
}
fault_cluster_traffic_with_priority() { fault_cluster_traffic "$1"; }
