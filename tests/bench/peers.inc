# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# peers.inc: the configurations that bench.sh compares. Each peer_NAME function starts $NODES nodes with
# a token of $TOKEN ms, Pacemaker, a service on n1, and one kind of split-brain protection. Other
# settings stay at their defaults, unless the solution needs them to be safe. With AGENT=ipmi, the fence
# agent is Debian's fence_ipmilan with simulated BMCs, and otherwise the rig's own.

ARBITER=$RIG_NET.254

# Without a delay, the nodes of a pair that both keep quorum fence each other in a network partition.
# This one protects the node with the service. Pacemaker does not apply it in a majority.
RACE_DELAY=priority-fencing-delay=5s

# without_disk [key=value...]: start a rig whose corosync has no quorum device. A BMC cuts the power 1.5
# seconds after the command. The agent first looks after two seconds, so a lag of that length would make
# each fencing a second longer or shorter by chance.
without_disk() {
	local n
	rig_start "${NODES:-2}" token="${TOKEN:-3000}" model=none expected="${NODES:-2}" fence=none lag=1.5 "$@"
	in_switch ip link set br0 address 02:51:44:00:02:00 # otherwise it changes when a node dies
	for n in $(all_nodes); do
		[ "${AGENT:-}" != ipmi ] || bmc_start "$n"
		# Like a real fence device, the rig's does not answer a node whose cable is pulled.
		node_exec "$n" sed -i "s#^ask() {#& [ ! -e $RIG_ST/n$n/unplugged ] || { sleep 20; echo error; return; };#" /usr/sbin/fence_rig
	done
}

two_node_setting() { echo "quorum_extra=two_node: $((${NODES:-2} == 2))"; }

power_devices() {
	local n
	[ "${AGENT:-}" = ipmi ] || { fence_device; return; }
	for n in $(all_nodes); do
		# shellcheck disable=SC2046	# a list of parameters; the agent's default power_wait is 2
		primitive "bmc$n" stonith:fence_ipmilan pcmk_host_list="n$n" $(POWER_WAIT=2 ipmi_parameters "$n")
	done
}

# Print a clone with notify=true, and teach its agent to accept notifications.
notified_clone() {
	local n
	for n in $(all_nodes); do node_exec "$n" sed -i 's/^start) /notify) ;;\n&/' /usr/lib/ocf/resource.d/pacemaker/Dummy; done
	primitive listener ocf:pacemaker:Dummy | clone listeners notify=true
}

# service_configure PROPERTY... < FENCE DEVICES: the service stays where it is, and never runs on n3. With
# $NOTIFIED, each node also runs that clone, which the service does not need.
#
# All nodes see the load average of one machine, so Pacemaker must not throttle its actions by that.
service_configure() {
	{
		cat
		primitive service ocf:heartbeat:Dummy state=/run/service.state monitor=2 \
			meta_resource-stickiness=1000 meta_priority=10
		prefers service 1
		[ -z "${NOTIFIED:-}" ] || notified_clone
		[ "$RIG_N" = 2 ] || prefers service 3 -INFINITY
	} | pacemaker_configure stonith-timeout=60s load-threshold=10000% "$@"
}

# shellcheck disable=SC2046	# a list of nodes
all_online() { pacemaker_online $(all_nodes); }
is_dc() { crm_mon_of "$1" | grep -q "Current DC: n$1 "; }

# arbiter_start PEER NODE: start the daemon that PEER adds to a node.
arbiter_start() {
	case $1 in
	qdisk) qdiskd_start "$2" ;;
	qnetd) service_start qdevice "$2" corosync-qdevice -f ;;
	sbd) service_start sbd "$2" sbd -d /dev/qdata -n "n$2" -w /dev/null -P -p /run/sbd.pid watch ;;
	esac
}

# arbiter_name PEER: print that daemon's process name, which the kernel truncates to 15 characters.
arbiter_name() {
	case $1 in
	qdisk) echo qdiskd ;;
	qnetd) echo corosync-qdevic ;;
	sbd) echo sbd ;;
	esac
}

# daemons_start PEER: start all nodes so that n1 becomes the DC. A failover takes longer if the DC
# fails, so leaving this to chance would favor some peers.
daemons_start() {
	local n
	for n in $(all_nodes); do corosync_start "$n" && arbiter_start "$1" "$n"; done
	pacemaker_start 1
	await 90 slowly is_dc 1
	for n in $(others 1); do pacemaker_start "$n"; done
}

# No arbiter: two_node in a pair, and otherwise a plain majority.
peer_two_node() {
	without_disk "$(two_node_setting)"
	power_devices | service_configure $RACE_DELAY
	daemons_start two_node
}

# That cluster without the delay, after the real 'qdisk-tool add-disk'. n1 becomes the master.
peer_qdisk() {
	local n
	without_disk lun=faulty "$(two_node_setting)"
	for n in $(all_nodes); do programs_install "$n"; done
	power_devices | service_configure
	daemons_start two_node
	await 180 slowly all_online
	disk_add
	for n in $(all_nodes); do await 180 slowly status_is "$n" '"\(.master) \(.safe)"' "1 true"; done
}

# corosync-qdevice, with the arbiter outside the nodes but on the same switch. Like pcs, this chooses
# ffsplit for an even number of nodes, and lms for an odd one.
peer_qnetd() {
	local n device='model: net\nvotes: 1\nnet {\nalgorithm: ffsplit'
	without_disk
	[ "$RIG_N" = 2 ] || device='model: net\nnet {\nalgorithm: lms'
	in_switch ip addr add "$ARBITER/24" dev br0
	rig_spawn nsenter -t "$RIG_SWITCH" -n -- corosync-qnetd -f -s off \
		-S "lock_file=$RIG_ST/qnetd.pid,local_socket_file=$RIG_ST/qnetd.sock" # the lanes share /run
	power_devices | service_configure
	for n in $(all_nodes); do
		sed -i "s/^quorum {/&\ndevice {\n$device\ntls: off\nhost: $ARBITER\n}\n}/; /expected_votes/d" "$RIG_ST/n$n/corosync.conf"
	done
	daemons_start qnetd
	await 360 slowly total_votes_are 1 $((2 * RIG_N - 1))
}

# sbd with poison-pill fencing instead of the BMCs. The rig has no watchdog for it to pet.
peer_sbd() {
	AGENT='' without_disk "$(two_node_setting)" data=4M
	node_exec 1 sbd -d /dev/qdata create > "$RIG_ST/sbd.out" 2>&1
	primitive fence stonith:fence_sbd devices=/dev/qdata pcmk_host_list="$(all_nodes | sed 's/[0-9]/n&/g')" |
		service_configure $RACE_DELAY
	daemons_start sbd
}
