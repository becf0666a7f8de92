# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# faults.inc: the faults of the service tests. Each function takes the node that the fault hits, and
# the number that follows the fault's name in the case, if any. It fails unless the fault has really
# happened, and adds the nodes that are no longer healthy to $faulty.
# A restart or a reset counts only on a healthy node. A function prepare_FAULT runs before the fault,
# and before the prediction of 'qdisk-tool status' is recorded. A fault with the word "disk" in its
# name can break the paths to the quorum disk.
# shellcheck disable=SC2034,SC2154	# shared with observe.sh and service.sh

# These are injected on each role, with the service on each node, and with each size and device.
FAULTS="cable port cluster_traffic standby switch power power_and_bmc pause pause_in_maintenance
	pause_without_fencing corosync pacemaker controller failed_stop request request_without_qdiskd
	request_with_hung_qdiskd"

# These concern a particular network or configuration, and are injected only as listed.
SPECIAL_CASES="port:3:3:3:fast direct_cable:1:2:2:fast cluster_cable:1:2:2:fast cluster_cable:2:2:2:fast
	service_port:2:2:2:fast service_port_with_gateway:1:1:2:fast service_port_with_gateway:2:2:2:fast
	no_bmc:1:1:2:fast no_bmc:1:2:2:fast read_only_bmc:1:1:2:fast port_with_slow_agent:1:1:2:fast
	cluster_traffic_with_gateway:1:2:2:fast power_beside_standby:1:1:2:fast power_with_broken_bmc:1:1:2:fast
	service_port_with_slow_agent:2:2:2:fast service_port_with_deaf_gateway:1:1:2:fast
	one_way:1:1:2:fast one_way:1:2:2:fast one_way_with_udpu:1:2:2:fast one_way_with_udpu:1:2:3:fast
	short_pause,3.5:1:2:2:fast short_pause,5:1:1:2:fast short_pause,5:2:2:2:fast
	short_cable_with_disk,3.5:1:1:2:fast short_cable_with_disk,4.5:2:2:2:fast
	cable_with_disk:1:1:2:fast switch_with_disk:1:1:2:fast back_end_switch_with_disk:1:1:2:fast
	power_and_disk:1:1:2:fast power_and_disk:1:2:2:fast power_after_disk_loss:1:1:2:fast
	power_and_disk:2:2:2:fast power_and_disk:1:1:3:fast lost_disk:1:1:2:fast second_power:1:1:3:fast second_power:1:2:3:fast
	power_with_slow_disk,250:1:1:2:fast power_with_slow_disk,900:2:1:2:fast
	boot_into_partition:2:1:2:fast quick_reboot:1:1:2:slow power_after_rejoin:1:1:2:fast rolling_reboot:1:1:2:fast
	last_qdiskd_killed:1:2:2:fast last_qdiskd_restarted:1:2:2:fast power_during_qdiskd_restart:1:2:2:fast
	power_with_promotable:1:1:2:fast cluster_traffic_with_promotable:1:2:2:fast
	wrong_ranking:1:1:2:fast wrong_ranking:1:2:2:fast cable_with_bridge:2:2:2:fast
	cable_with_silent_gateway:1:2:2:fast service_port_with_management_gateway:2:2:2:fast
	cluster_traffic_with_minor_service:1:2:2:fast cluster_traffic_with_priority:1:2:2:fast request_after_disk_loss:1:1:2:fast
	lost_disk_after_power:3:1:3:fast partial_switch,1:2:2:3:fast"

# These have four or five nodes. The fault's target and the next node are in a room of their own.
LARGER_CASES="split:3:1:4:late split:3:4:4:late split:3:3:4:fast split:4:1:5:fast split:4:5:5:late split:1:3:5:late
	split_concurrent:3:1:4:late split_concurrent:1:1:5:late split_frozen:3:1:4:late split_frozen:4:5:5:late
	split_with_broken_bmc:3:1:4:late split_with_broken_bmc:4:1:5:fast
	room_power:1:1:4:late room_power:1:1:5:fast room_power_and_bmcs:1:3:4:fast room_power_and_bmcs:1:3:5:fast
	partial_switch,1:1:1:4:fast partial_switch,2:1:1:5:fast
	power_until_one_is_left:1:1:4:fast power_until_one_is_left:1:5:5:fast"

# The fault's target and all later nodes are in a second room, whose link fails for that many seconds.
ROOM_CASES="link_to_room_with_disk,60:2:1:2:fast link_to_room_without_disk,60:2:1:2:fast
	link_to_room_with_only_the_disk,60:2:1:2:fast
	link_to_room_with_disk,37:3:1:3:fast link_to_room_with_disk,60:3:1:3:late link_to_room_with_disk,130:3:1:3:late
	link_to_room_without_disk,60:3:1:3:fast link_to_room_with_disk,60:3:1:4:fast link_to_room_without_disk,60:3:1:4:fast
	link_to_room_with_disk,60:4:1:5:fast link_to_room_without_disk,60:4:1:5:fast"

# is_even_split CASE: succeed if half of the nodes are lost at once, which no plain majority survives.
is_even_split() { [[ $1 == split*:4:???? || $1 == *room*:4:???? ]]; }

# expected_failure CASE: print the counts in which the case is known to be worse than without a
# quorum disk, a colon, and the reason. The case fails unless exactly those are worse, so that its
# entry goes when the limitation does.
expected_failure() {
	case $1 in
	wrong_ranking:1:1:*) echo "downtime: the other node must wait until the winner's fencing has failed" ;;
	esac
}

# intended_difference KIND CASE: print the counts in which the case may be worse by design, a colon, and
# the reason. Which of them are worse depends on where the service and Pacemaker's DC run. Most follow
# from the explicit timings of the kind "classic".
intended_difference() {
	local tko="a node that has missed tko heartbeats is fenced"
	# No single fault of a workload is excused.
	[[ $2 != *:*:*:*:*:* || $2 == pause_and_disk:* ]] || return 0
	[[ $2 != request_without_qdiskd:*:3:???? ]] || echo "restarts downtime: a DC without qdiskd lacks the vote, and stops the services"
	case $1:$2 in
	classic:short_pause,5:1:1:2:fast) echo "restarts: $tko" ;;
	classic:short_pause,5:2:2:*) echo "downtime: $tko" ;;
	classic:short_cable_with_disk,*) echo "restarts resets downtime: $tko" ;;
	classic:link_to_room_with_disk,*) echo "downtime: $tko" ;;
	classic:lost_disk:*) echo "restarts resets: $tko" ;;
	classic:power_after_disk_loss:*) echo "lost resets: $tko" ;;
	classic:request_after_disk_loss:*) echo "resets: $tko" ;;
	classic:request_with_hung_qdiskd:*:2:????) echo "restarts resets unfenced: $tko" ;;
	classic:request_with_hung_qdiskd:*:3:????) echo "restarts resets unfenced downtime: $tko" ;;
	conf:short_cable_with_disk,4.5:*) echo "restarts resets: once corosync has dropped a silent node, qdiskd fences it a second sooner than Pacemaker" ;;
	conf:lost_disk:*) echo "restarts resets downtime: a node that has lacked the disk for path_timeout is fenced" ;;
	conf:link_to_room_with_disk,*:[35]:????) echo "downtime: without outage mode, the room with the disk wins" ;;
	*:pause_and_disk:*:2:fast* | *:request_without_qdiskd:*:2:fast)
		echo "downtime: the survivor waits for its round in the race" ;;
	add:*) ;;
	*:power_and_disk:*:3:fast* | *:lost_disk_after_power:*) echo "lost restarts: three nodes have no outage mode" ;;
	esac
}

# loss_of FAULT: print which prediction of 'qdisk-tool status' covers the fault, or "none:" and the
# reason. service.sh refuses to run while a fault is missing here.
loss_of() {
	case $1 in
	cable | cable_with_disk | cable_with_bridge | cable_with_silent_gateway | cluster_cable) echo node ;;
	port | port_with_slow_agent | service_port | service_port_with_slow_agent) echo node ;;
	service_port_with_gateway | service_port_with_deaf_gateway | service_port_with_management_gateway) echo node ;;
	power | power_beside_standby | power_with_broken_bmc | power_with_promotable) echo node ;;
	power_with_slow_disk | pause | quick_reboot) echo node ;;
	corosync | pacemaker | controller | failed_stop | request) echo node ;;
	cluster_traffic | cluster_traffic_with_gateway | cluster_traffic_with_priority) echo network ;;
	cluster_traffic_with_minor_service) echo network ;;
	cluster_traffic_with_promotable | standby | direct_cable | read_only_bmc) echo network ;;
	one_way | one_way_with_udpu | boot_into_partition) echo network ;;
	switch | switch_with_disk | back_end_switch_with_disk) echo network ;;
	split | split_concurrent | split_frozen) echo network ;;
	link_to_room_*) echo "none: the link also carries the disk and the fence devices, and returns by itself" ;;
	split_with_broken_bmc | room_power* | partial_switch | power_until_one_is_left | lost_disk_after_power)
		echo "none: it consists of several failures, and each prediction is for one" ;;
	lost_disk) echo path ;;
	lost_storage) echo "none: the prediction for a lost path assumes that the service keeps its data" ;;
	power_and_bmc | no_bmc) echo "none: the predictions assume that a working fence device stays reachable" ;;
	wrong_ranking) echo "none: the status doubts a fence device that fails its test, but this one still fences" ;;
	short_pause | short_cable_with_disk | pause_in_maintenance | pause_without_fencing)
		echo "none: the node returns by itself, and the predictions are for lasting failures" ;;
	p*_and_disk | power_after_disk_loss | second_power | power_after_rejoin | power_during_qdiskd_restart | \
		request_with_hung_qdiskd | request_after_disk_loss | last_qdiskd_killed | last_qdiskd_restarted)
		echo "none: it consists of two failures, and each prediction is for one" ;;
	request_without_qdiskd) echo "none: the node that would be asked runs no qdiskd" ;;
	rolling_reboot) echo "none: a planned shutdown is not a failure" ;;
	esac
}

# A node that loses the disk together with the network may notice either first.
DISK_CAUSES='partition|disk-access|disk-outage|disk-slow'
STOP_CAUSES='stop|cluster-stop|corosync'

# cause_of FAULT: print the cause that 'qdisk-tool why' must report, as truth_expect takes it.
# "unknown" is right only if no running qdiskd can have recorded the cause.
cause_of() {
	case $1 in
	short_pause) echo 'stall|unknown?' ;;
	short_cable_with_disk | lost_disk | link_to_room_*) echo "$DISK_CAUSES|unknown?" ;;
	cable_with_disk | *switch_with_disk) echo "$DISK_CAUSES|unknown" ;;
	quick_reboot) echo 'unknown|fence-request' ;;
	last_qdiskd_* | rolling_reboot) echo "$STOP_CAUSES" ;;
	*power* | pause | pause_and_disk) echo unknown ;;
	request_without_qdiskd* | request_with_hung_qdiskd* | request_after_disk_loss) echo 'fence-request|unknown' ;;
	pause_*) echo stall ;;
	corosync) echo corosync ;;
	pacemaker | failed_stop | request) echo fence-request ;;
	controller) echo 'fence-request?' ;; # Pacemaker may recover without fencing
	*) echo partition ;;
	esac
}

# without_router FAULT TARGET: print the nodes whose ping heuristic the fault may make fail.
without_router() {
	case $1 in
	direct_cable) ;;
	switch* | partial_switch) all_nodes ;;
	*cable* | *port*) echo "$2" ;;
	esac
}

another_node() { others "$1" | cut -d ' ' -f 1; }
running_node() { if node_on 1; then echo 1; else echo 2; fi; }
unreachable() { ! node_exec "$1" ping -q -c 1 -W 1 "$RIG_NET.$2" > /dev/null 2>&1; }
property_set() { node_exec 1 crm_attribute --name "$1" --update "$2"; }
pacemaker_is_idle() { node_exec "$(running_node)" timeout 120 crm_resource --wait > /dev/null; }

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

# The third node loses power and stays away. Five seconds after it has been fenced, by which time the
# master has recorded that on the disk, this node loses power too.
fault_second_power() {
	truth_inject unknown 3 fault_power 3
	await 180 node_on 3
	await 180 cluster_at_rest 1
	! has_disk || await 90 log_contains 1 "fence node n3 success"
	nap 5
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
after_death() { ! await 300 has_died "$1" || "${@:2}"; }
has_died() { [ -n "$(node_deaths "$1" 0)" ]; }

# ---- Three to five nodes ----

# room_of NODE, outside_room_of NODE: print the nodes of the room with that node and the next, or the others.
room_of() { echo "$1 $(($1 + 1))"; }
outside_room_of() { seq "$RIG_N" | grep -vx -e "$1" -e $(($1 + 1)) | xargs; }

# rooms_split NODE: the two rooms lose each other. The BMCs and the client still reach both.
rooms_split() {
	local a b
	may_report 'partition|unknown|fence-request' "$(all_nodes)"
	a=$RIG_NET.$1-$RIG_NET.$(($1 + 1)) b=$RIG_NET.0/29
	in_switch nft "add table bridge rig
		add chain bridge rig forward { type filter hook forward priority 0; }
		add rule bridge rig forward ip saddr $a ip daddr $b ip daddr != $a drop
		add rule bridge rig forward ip daddr $a ip saddr $b ip saddr != $a drop"
	unreachable "$1" "$(outside_room_of "$1" | cut -d ' ' -f 1)"
}

# Pacemaker fences one node at a time. Either half may lose an even split, but the side that loses the
# first node must lose all, and the other side none.
prepare_split() { gateway_add && property_set concurrent-fencing false; }
fault_split() {
	rooms_split "$1"
	await 180 some_node_died
	must_die=$(room_of "$1")
	[ "$RIG_N" != 4 ] || has_died "$1" || has_died $(($1 + 1)) || must_die=$(outside_room_of "$1")
	faulty+=" $must_die"
}

# The same with concurrent fencing, which Pacemaker would otherwise limit on a busy machine.
prepare_split_concurrent() { gateway_add && property_set concurrent-fencing true && property_set load-threshold 10000%; }
fault_split_concurrent() { fault_split "$1"; }

# The same with serial fencing and the policy that DLM needs.
prepare_split_frozen() { prepare_split && property_set no-quorum-policy freeze; }
fault_split_frozen() { fault_split "$1"; }

# The room's second node cannot be fenced.
prepare_split_with_broken_bmc() { prepare_split; }
fault_split_with_broken_bmc() {
	faulty+=" $(room_of "$1")"
	bmc_remove $(($1 + 1))
	rooms_split "$1"
}

# The room's nodes lose power, without or with their BMCs.
fault_room_power() {
	fault_power "$1"
	truth_inject unknown $(($1 + 1)) fault_power $(($1 + 1))
}
fault_room_power_and_bmcs() {
	bmc_remove "$1"
	bmc_remove $(($1 + 1))
	fault_room_power "$1"
}

# The switch restarts, which takes 30 seconds. That many ports stay dead, beginning with the node's.
fault_partial_switch() {
	local n
	faulty+=" $(seq -s ' ' "$1" $(($1 + $2 - 1)))"
	may_report 'partition|unknown|fence-request' "$(all_nodes)"
	# shellcheck disable=SC2046	# a list of nodes
	cable_down $(all_nodes)
	unreachable "$(another_node "$1")" "$1"
	nap 30
	for n in $(all_nodes); do [[ " $faulty " == *" $n "* ]] || cable_up "$n"; done
}

# loss_is_over NODE SURVIVORS: wait until the node has been fenced, and the survivors have dropped it.
loss_is_over() {
	await 180 node_on "$1"
	await 180 nodes_quorate "$(comma "$2")"
	await 180 cluster_at_rest "${2##* }"
}

# All nodes but the last lose power, one after the other. A plain majority stops fencing halfway.
fault_power_until_one_is_left() {
	local n
	for n in $(seq "$1" $((RIG_N - 1))); do
		truth_inject unknown "$n" fault_power "$n"
		if has_disk || [ $((2 * n)) -lt "$RIG_N" ]; then loss_is_over "$n" "$(seq -s ' ' $((n + 1)) "$RIG_N")"; fi
		nap 5
	done
}

# The node loses power and stays away. Then the others lose the disk.
fault_lost_disk_after_power() {
	fault_power "$1"
	loss_is_over "$1" "$(others "$1")"
	nap 5
	disk_dies "$(others "$1")"
	disk_was_hit "$(another_node "$1")"
}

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
	for n in $(all_nodes); do node_exec "$n" ip route replace default via "$RIG_NET.253" dev eth0; done
}

# The same, and the nodes have a default gateway on that network.
prepare_service_port_with_gateway() { second_network && gateway_add; }
fault_service_port_with_gateway() { fault_port "$1"; }

# The same, and that gateway ignores pings.
prepare_service_port_with_deaf_gateway() { prepare_service_port_with_gateway && pings_drop "ip daddr $RIG_NET.253"; }
fault_service_port_with_deaf_gateway() { unreachable "$(another_node "$1")" 253 && fault_port "$1"; }

# Only the traffic between the nodes is blocked, and both reach their default gateway.
prepare_cluster_traffic_with_gateway() { gateway_add; }
fault_cluster_traffic_with_gateway() { fault_cluster_traffic "$1"; }

# A cable that connects the two nodes directly is pulled, so both lose carrier on corosync's link.
# The client, the BMCs and any router are on the second network. When the service moves, its
# announcement goes to the dead link, so the client's ARP entries must expire quickly or they
# decide the downtime.
prepare_direct_cable() {
	local n
	second_network
	in_switch ip ntable change name arp_cache dev br0 base_reachable 500 delay_probe 500 retrans 200
	for n in $(all_nodes); do
		node_exec "$n" sh -ec "echo 0 > /proc/sys/net/ipv4/conf/all/arp_ignore
			ip route add $RIG_NET.252/30 dev eth1"
		[ -z "$(node_exec "$n" ip route show default)" ] ||
			node_exec "$n" ip route replace default via "$ROUTER" dev eth1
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
prepare_read_only_bmc() {
	program_wrap "$1" ipmitool 'case "$*" in *"power off"*) exit 1 ;; esac'
	LIMIT_S=210	# the turn passes only after the agent's timeout
}
fault_read_only_bmc() { fault_cluster_traffic "$1"; }

# Each call of the agent takes longer than corosync needs to form a membership, so only the ping of
# the fence device tells the nodes apart in time.
agents_slow_down() {
	local n
	# On a busy machine, Pacemaker would start the service only after the slow device.
	node_exec 1 crm_attribute --name load-threshold --update 10000%
	# Pacemaker restarts a device from which add-disk has removed a delay.
	node_exec 1 crm_resource --wait
	for n in $(all_nodes); do
		# shellcheck disable=SC2016	# expanded inside the node
		program_wrap "$n" fence_ipmilan '[ $# != 0 ] || { input=$(cat)
			case $input in *action=metadata*) ;; *) sleep 8 ;; esac; echo "$input" | "$0.real"; exit; }'
	done
}
prepare_port_with_slow_agent() { agents_slow_down; }
fault_port_with_slow_agent() { fault_port "$1"; }
prepare_service_port_with_slow_agent() { second_network && agents_slow_down; }
fault_service_port_with_slow_agent() { fault_port "$1"; }

# No cluster survives the next two. They check that 'qdisk-tool status' says so beforehand.
status_warns() { [ "$kind" = none ] || await 270 status_is "$1" .safe false; }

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

# ---- Faults that end before corosync drops the node ----

# lasting SECONDS BEGIN END NODE: call both functions with the node, that far apart. The priority
# keeps a busy machine from prolonging the fault.
lasting() (
	renice -n -15 -p $BASHPID > /dev/null
	"$2" "$4"
	nap "$1"
	"$3" "$4"
)

# The node's virtual machine is paused for that many seconds, as for a snapshot. corosync waits
# for 6.6 seconds, but a pause of 5.8 seconds already resets some nodes without a quorum disk.
fault_short_pause() { lasting "$2" node_freeze checked_thaw "$1"; }
checked_thaw() {
	[ -z "$RIG_CGROUP" ] || has_died "$1" || grep -qx 'frozen 1' "$RIG_CGROUP/n$1/cgroup.events"
	node_thaw "$1"
}

# The cable that also carries the quorum disk is out for that many seconds.
fault_short_cable_with_disk() {
	lasting "$2" shared_cable_down shared_cable_up "$1"
	disk_was_hit "$1"
}

# ---- A quorum disk that shares the fate of the network or of a node ----

has_disk() { [ "$kind" != none ]; }

# disk_path NODES MODE...: like lun_path, for a list of nodes. The cluster may have no quorum disk.
disk_path() { ! has_disk || lun_path "$(comma "$1")" "${@:2}"; }

# disk_was_hit NODE: wait until a request of the node has been hung, delayed or failed.
disk_was_hit() { ! has_disk || await 15 has_faulty_requests "$1"; }
has_faulty_requests() { [ $(($(lun_count "$1" r faulty) + $(lun_count "$1" w faulty))) -gt 0 ]; }

# shared_cable_down NODES, shared_cable_up NODES: the disk is reached by iSCSI or NFS over the only
# cable. Its requests hang, and resume two seconds after the network, when TCP retransmits.
# shellcheck disable=SC2086	# a list of nodes
shared_cable_down() { cable_down $1 && disk_path "$1" hang rw; }
# shellcheck disable=SC2086
shared_cable_up() { cable_up $1 && nap 2 && disk_path "$1" ok; }

fault_cable_with_disk() {
	faulty+=" $1"
	shared_cable_down "$1"
	unreachable "$(another_node "$1")" "$1"
	disk_was_hit "$1"
}

# The only switch restarts, which takes 30 seconds.
fault_switch_with_disk() {
	may_report "$DISK_CAUSES" "$(all_nodes)"
	shared_cable_down "$(all_nodes)"
	(nap 30; shared_cable_up "$(all_nodes)") &
	unreachable "$(another_node "$1")" "$1"
	disk_was_hit "$1"
}

# link_cut HOSTS HOSTS: the switch drops all traffic between these host numbers, including ARP. The BMC of
# n3 is host 103. link_restore ends that.
link_cut() {
	local hook a="{ $RIG_NET.${1// /, $RIG_NET.} }" b="{ $RIG_NET.${2// /, $RIG_NET.} }"
	mark "link cut between {$1} and {$2}"
	for hook in forward input output; do
		echo "add table bridge link; add chain bridge link $hook { type filter hook $hook priority 0; }"
		printf "add rule bridge link $hook ip saddr %s ip daddr %s drop\n" "$a" "$b" "$b" "$a"
		printf "add rule bridge link $hook arp saddr ip %s arp daddr ip %s drop\n" "$a" "$b" "$b" "$a"
	done | in_switch nft -f -
}
link_restore() { mark "link restored" && in_switch nft delete table bridge link; }

# room_link_fails NODE SECONDS DISKLESS: the link to the room with that node and all later ones fails and
# returns. It carries the paths to the other room's BMCs, and those of the nodes DISKLESS to the quorum
# disk. The client reaches both rooms. Only one room may be reset: the smaller one if a majority decides,
# and otherwise the one without the disk.
room_link_fails() {
	local first second
	first=$(seq -s ' ' $(($1 - 1))) second=$(seq -s ' ' "$1" "$RIG_N")
	if ! has_cluster_conf && [ $((RIG_N % 2)) = 1 ]; then faulty+=" $second"; else faulty+=" $3"; fi
	may_report "$DISK_CAUSES|unknown|fence-request" "$(all_nodes)"
	lun_do maxhang 900 > /dev/null
	link_cut "$first 10${first// / 10}" "$second 10${second// / 10}"
	disk_path "$3" hang rw
	(nap "$2"; link_restore; nap 2; disk_path "$3" ok) &
	unreachable 1 "$1"
	unreachable "$1" 101
	disk_was_hit "${3%% *}"
	wait $!
}
fault_link_to_room_with_disk() { room_link_fails "$1" "$2" "$(seq -s ' ' $(($1 - 1)))"; }
fault_link_to_room_without_disk() { room_link_fails "$1" "$2" "$(seq -s ' ' "$1" "$RIG_N")"; }

# In a pair, n2 has the disk in its room, and n1 has both BMCs. n2 evicts n1 but is fenced by it. n1 reads
# that eviction when the link returns, and must keep its power.
fault_link_to_room_with_only_the_disk() {
	faulty+=" 2"
	may_report "$DISK_CAUSES|unknown|fence-request" "$(all_nodes)"
	lun_do maxhang 900 > /dev/null
	link_cut "1 101 102" 2
	disk_path 1 hang rw
	unreachable 2 101
	disk_was_hit 1
	nap "$2"
	await 180 has_died 2
	link_restore
	disk_path 1 ok
	! has_disk || await 90 has_read_its_eviction 1
}
has_read_its_eviction() { has_died "$1" || log_contains "$1" "this node has been evicted"; }

# disk_dies NODES: their requests hang for good, so 'qdisk-tool why' cannot read the disk there. The
# observation outlasts the default path_timeout.
disk_dies() {
	disk_is_dead=1 LIMIT_S=170
	disk_path "$1" hang rw
}

# The switch for corosync and the storage dies. The client and the BMCs are on another network.
fault_back_end_switch_with_disk() {
	disk_dies "$(all_nodes)"
	fault_cluster_traffic "$1"
	disk_was_hit "$1"
}

# The node and the storage server lose power together, as on one power strip or one hypervisor.
prepare_power_and_disk() {
	# A device gives a proof of death only after its first test, which follows a pause.
	! has_disk || await 180 status_is "$(another_node "$1")" "any(.proves_off[]; . == $1)" true
}
fault_power_and_disk() {
	disk_dies "$(all_nodes)"
	fault_power "$1"
	disk_was_hit "$(another_node "$1")"
}

# The same, but the node only hangs, so that the survivor must really turn it off.
prepare_pause_and_disk() { LAG_S=75; } # the survivor must wait for its round in the race
fault_pause_and_disk() {
	disk_dies "$(all_nodes)"
	fault_pause "$1"
	disk_was_hit "$(another_node "$1")"
}

# The node loses nothing but the disk, for longer than qdiskd would wait for a path to fail over.
fault_lost_disk() {
	disk_dies "$1"
	AT_LEAST_S=165 LIMIT_S=240
	disk_was_hit "$1"
}

# All of the node's paths to the storage fail, both to the quorum disk and to the data of its database.
fault_lost_storage() {
	faulty+=" $1" disk_is_dead=1
	disk_path "$1" err rw
	[ -z "$CONF_data" ] || data_path "$1" err rw
	disk_was_hit "$1"
	[ -z "$CONF_data" ] || refute node_exec "$1" dd if=/dev/qdata of=/dev/null bs=4k count=1 iflag=direct status=none
}

# The other node has been without the disk for 15 seconds when the node loses power.
fault_power_after_disk_loss() {
	disk_dies "$(another_node "$1")"
	disk_was_hit "$(another_node "$1")"
	nap 15
	fault_power "$1"
}

# The disk has failed a while before an administrator has the node fenced. With explicit timings, the
# administrator's node has itself been fenced by then.
fault_request_after_disk_loss() {
	disk_dies "$(another_node "$1")"
	disk_was_hit "$(another_node "$1")"
	nap 15
	has_died "$(another_node "$1")" || fault_request "$1"
}

# Every request has taken that many milliseconds for a while when the node loses power.
fault_power_with_slow_disk() {
	may_report 'disk-slow|disk-outage' "$(all_nodes)"
	disk_path "$(all_nodes)" "delay=$2" rw
	disk_was_hit "$(another_node "$1")"
	nap 8
	fault_power "$1"
}

# ---- Nodes that boot again and rejoin ----

# nodes_rejoin SECONDS: a node that is reset or switched on starts the cluster after that time. It
# then waits for its peers as long as Pacemaker does by default, which the rig otherwise shortens.
nodes_rejoin() {
	local n services=pacemakerd
	! has_disk || services="qdiskd pacemakerd"
	property_set dc-deadtime 20s
	for n in $(all_nodes); do
		echo "$services" > "$RIG_ST/n$n/services"
		echo "$1" > "$RIG_ST/n$n/boot-delay"
		autostart "$n"
		node_respawn "$n" 0.5
		await 30 node_exec "$n" grep -q 'dc-deadtime.*20s' /var/lib/pacemaker/cib/cib.xml
	done
}

all_have_rejoined() {
	# shellcheck disable=SC2046	# a list of nodes
	await 180 pacemaker_online $(all_nodes) && pacemaker_is_idle || return 1
	! has_disk || await 90 status_is 1 .safe true
}

# The node is shut down in the order in which systemd stops the services, and stays off.
shut_down() {
	faulty+=" $1"
	may_report "$STOP_CAUSES" "$1"
	pacemaker_stop "$1"
	if has_disk; then
		qdiskd_stop "$1"
	fi
	corosync_stop "$1"
	node_power_cut "$1"
}

# The cluster traffic is blocked for good, and the node that is fenced boots into that network. It
# must not fence its peer in turn. The switch drops the packets, because a route would not outlast
# the reset.
prepare_boot_into_partition() { nodes_rejoin 10; }
fault_boot_into_partition() {
	faulty+=" $1" AT_LEAST_S=90
	may_report 'partition|unknown' "$(all_nodes)"
	in_switch nft "add table bridge rig
		add chain bridge rig forward { type filter hook forward priority 0; }
		add rule bridge rig forward ip saddr $RIG_NET.0/29 ip daddr $RIG_NET.0/29 drop"
	unreachable "$(another_node "$1")" "$1"
	await 90 some_node_died
	await 90 all_run_pacemaker
}
some_node_died() { grep -q death "$RIG_ST/events"; }
all_run_pacemaker() {
	local n
	for n in $(all_nodes); do service_pid pacemakerd "$n" > /dev/null || return 1; done
}

# The node crashes, and starts the cluster again before its peer has dropped it.
prepare_quick_reboot() { nodes_rejoin 1; }
fault_quick_reboot() {
	faulty+=" $1"
	may_report 'unknown|fence-request' "$1"
	node_reset "$1"
	await 30 has_died "$1"
	# A BMC that has accepted the command may still cut the power after the node has rejoined.
	await 300 all_have_rejoined
}

# The node loses power, is switched on by its fencing, and rejoins. Then the other node loses power.
prepare_power_after_rejoin() { nodes_rejoin 10; }
fault_power_after_rejoin() {
	fault_power "$1"
	all_have_rejoined
	autostart off "$(another_node "$1")"
	truth_inject unknown "$(another_node "$1")" fault_power "$(another_node "$1")"
}

# The nodes reboot one after the other, as for a kernel update. Neither may be fenced.
prepare_rolling_reboot() { nodes_rejoin 5; }
fault_rolling_reboot() {
	local n
	for n in "$1" $(others "$1"); do
		shut_down "$n"
		node_boot "$n"
		all_have_rejoined
	done
	must_not_be_fenced=$(all_nodes)
}

# ---- Failures of qdiskd, which do not occur without a quorum disk ----

# qdiskd_restart STOP NODE: end the daemon with that function, and start it again as systemd would.
qdiskd_restart() {
	has_disk || return 0
	may_report "$STOP_CAUSES|unknown" "$2"
	interrupted=$2
	"$1" "$2"
	nap 0.3
	qdiskd_start "$2"
	qdiskd_running "$2"
}

# The node is shut down for maintenance. Then qdiskd is killed, or restarted, on the other one.
leave_peer_alone() {
	shut_down "$1"
	await 60 nodes_quorate "$(another_node "$1")"
	pacemaker_is_idle
}
fault_last_qdiskd_killed() {
	leave_peer_alone "$1"
	qdiskd_restart qdiskd_kill "$(another_node "$1")"
}
fault_last_qdiskd_restarted() {
	leave_peer_alone "$1"
	qdiskd_restart qdiskd_stop "$(another_node "$1")"
}

# The node loses power just as qdiskd restarts on the other one.
fault_power_during_qdiskd_restart() {
	qdiskd_restart qdiskd_stop "$(another_node "$1")"
	fault_power "$1"
}

# ---- A promotable resource ----

# spare_add NODE: start a plain resource on the node.
spare_add() {
	resources_add "$(primitive spare ocf:pacemaker:Dummy monitor=10)" "$(prefers spare "$1")"
	await 90 resource_runs spare "$1"
	pacemaker_is_idle
}

# The web server runs where a database is promoted. observe.sh reads the database's state file.
database_add() {
	resources_add "$(primitive database ocf:pacemaker:Stateful state="$DATABASE_STATE" monitor=5 |
		clone databases promotable=true)" \
		"<rsc_location id='promoted-on' rsc='databases' role='Promoted' node='n$home' score='100'/>"
	await 90 is_promoted "$home"
	resources_add '' "<rsc_order id='web-after' first='databases' first-action='promote' then='web'/>
		<rsc_colocation id='web-with' rsc='web' with-rsc='databases' with-rsc-role='Promoted' score='INFINITY'/>"
	pacemaker_is_idle
}
prepare_power_with_promotable() { database_add; }
fault_power_with_promotable() { fault_power "$1"; }
prepare_cluster_traffic_with_promotable() { database_add; }
fault_cluster_traffic_with_promotable() { fault_cluster_traffic "$1"; }

# The node runs a service too, but only the other one has a promoted instance. The latter must win.
prepare_cluster_traffic_with_minor_service() {
	gateway_add
	[ "$workload" != web ] || database_add
	spare_add "$1"
}
fault_cluster_traffic_with_minor_service() {
	if has_disk; then faulty+=" $1" must_die=$1; else faulty+=" $(all_nodes)"; fi
	fault_cluster_traffic "$1"
}

# ---- Misleading evidence for the ranking ----

# pings_drop MATCH: the gateways and the BMCs ignore the pings that match this nftables expression.
pings_drop() {
	in_switch nft "add table ip rig
		add chain ip rig input { type filter hook input priority 0; }
		add rule ip rig input $1 icmp type echo-request drop"
}

# gateway_lose NODE...: no host has the address of their default gateway, so not even ARP is answered.
gateway_lose() {
	local n
	for n; do node_exec "$n" ip route replace default via "$RIG_NET.252" dev eth0; done
	unreachable "$1" 252
}

# The node loses its peer and the client, and may read the BMCs but not switch the power. It still
# wins the ranking, because all probes of its peer fail: its gateway, pings and the agent's status query.
# That peer can switch the power, and must fence the node. It passes any heuristic, because
# a node that the administrator's own test calls unfit is not meant to take over.
prepare_wrong_ranking() {
	local n
	in_switch ip addr add "$RIG_NET.251/24" dev br0
	for n in $(all_nodes); do node_exec "$n" ip route replace default via "$RIG_NET.251" dev eth0; done
	prepare_read_only_bmc "$1"
	# shellcheck disable=SC2016	# expanded inside the node
	program_wrap "$(another_node "$1")" fence_ipmilan '[ $# != 0 ] || { input=$(cat)
		case $input in *action=status*) exit 1 ;; esac; echo "$input" | "$0.real"; exit; }'
}
fault_wrong_ranking() {
	faulty+=" $1" must_die=$1
	may_report unknown "$1"	# Pacemaker fences it long after the partition, without telling qdiskd
	pings_drop "ip saddr $RIG_NET.$(another_node "$1") ip daddr != $ROUTER"
	gateway_lose "$(another_node "$1")"
	path_cut "$1" 253
	fault_cluster_traffic "$1"
	! has_disk || await 60 has_won "$1"
}
has_won() { nodes_quorate "$1" || log_contains "$1" "so it is fenced first"; }

# The node's addresses are on a bridge that also has a guest, as on a hypervisor, so the bridge keeps
# its carrier when the cable is pulled. The BMCs and the default gateway are on a second network.
prepare_cable_with_bridge() {
	local n
	in_switch ip addr add "$RIG_NET.126/24" dev br0
	for n in $(all_nodes); do bridge_add "$n"; done
	second_network
	for n in $(all_nodes); do node_exec "$n" ip route replace default via "$RIG_NET.126" dev eth1; done
}
bridge_add() {
	node_exec "$1" ip -batch - <<- END
		link add vmbr0 address $(node_exec "$1" cat /sys/class/net/eth0/address) up type bridge
		link add tap0 master vmbr0 up type veth peer name guest
		link set guest up
		$(node_exec "$1" ip -4 -o addr show eth0 | awk '{ print "addr add", $4, "dev vmbr0" }')
		link set eth0 master vmbr0
		addr del $RIG_NET.$1/24 dev eth0
	END
	node_exec "$1" ip -4 addr flush dev eth0
}
fault_cable_with_bridge() {
	fault_cable "$1"
	has_died "$1" || node_exec "$1" grep -qx 1 /sys/class/net/vmbr0/carrier
}

# As cluster_cable, and the default gateway answers no node.
prepare_cable_with_silent_gateway() { second_network && gateway_lose 1 2; }
fault_cable_with_silent_gateway() { fault_cable "$1" && unreachable "$(another_node "$1")" 252; }

# As service_port, and the node still reaches a default gateway on the network of the BMCs.
prepare_service_port_with_management_gateway() {
	local n
	second_network
	in_switch ip addr add "$RIG_NET.126/24" dev br0
	for n in $(all_nodes); do node_exec "$n" ip route replace default via "$RIG_NET.126" dev eth1; done
}
fault_service_port_with_management_gateway() { fault_port "$1" && ! unreachable "$1" 126; }

# The node runs a resource too, and Pacemaker favors the other node for the web server's priority.
prepare_cluster_traffic_with_priority() {
	gateway_add
	property_set priority-fencing-delay 15s
	spare_add "$1"
}
fault_cluster_traffic_with_priority() { fault_cluster_traffic "$1"; }
