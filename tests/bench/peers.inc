# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2034,SC2317	# bench.sh uses these variables and functions
# peers.inc: the configurations that bench.sh compares. Each peer_NAME function starts two nodes with
# Pacemaker, a service that prefers n1, and one kind of split-brain protection. All have corosync's
# default token of 3000 ms, except for qdisk_short_token. Other settings stay at their defaults too,
# unless the solution's manual says otherwise.

PEERS=(qdisk qdisk_short_token two_node two_node_delay qnetd sbd fencing)
ARBITER=$RIG_NET.254

service_primitive() { primitive service ocf:heartbeat:Dummy state=/run/service.state monitor=2; }

# service_configure PROPERTY... < FENCE DEVICES
service_configure() {
	{
		cat
		service_primitive
		prefers service 1
	} | pacemaker_configure stonith-timeout=60s "$@"
}

# without_disk [key=value...]: start a rig whose corosync has no quorum device.
without_disk() {
	local n
	rig_start 2 token=3000 model=none expected=2 fence=none "$@"

	# Like a real fence device, the rig's does not answer a node whose cable is pulled.
	for n in 1 2; do
		node_exec $n sed -i "s#^ask() {#& [ ! -e $RIG_ST/n$n/unplugged ] || { sleep 20; echo error; return; };#" /usr/sbin/fence_rig
	done
}

n1_is_dc() { crm_mon_of 1 | grep -q 'Current DC: n1 '; }

# Start Pacemaker so that n1 becomes the DC. A failover takes longer if the DC fails, so leaving this
# to chance would favor some peers.
pacemaker_start_in_order() {
	pacemaker_start 1
	await 90 n1_is_dc
	pacemaker_start 2
}

# The pair of peer_two_node after the real 'qdisk-tool add-disk'. n1 becomes the master.
peer_qdisk() {
	local n
	without_disk lun=faulty quorum_extra="two_node: 1"
	for n in 1 2; do programs_install $n; done
	fence_device | service_configure
	corosync_start 1 2
	pacemaker_start_in_order
	disk_add
	for n in 1 2; do await 180 status_is $n '"\(.master) \(.safe)"' "1 true"; done
}

peer_qdisk_short_token() {
	peer_qdisk
	node_exec 1 qdisk-tool set token=1500 --yes
}

# The cluster.conf of the README, with its longer token and Pacemaker's fence device. It is measured only
# if BENCH_PEERS names it, because its timeouts are not comparable with the others.
peer_readme() {
	local n
	without_disk
	router_start
	mkqdisk_in 1 -y -c /dev/qlun -l alpha
	fence_device | service_configure no-quorum-policy=freeze
	for n in 1 2; do
		packages_install $n
		sed -n "/^    <cluster /,/<\/cluster>/ { s/192.0.2.254/$ROUTER/; s|/cluster/authkey|/corosync/authkey|; p }" \
			"$RIG_DIR/../../../README" | cluster_conf_install $n
		node_join $n
	done
	pacemaker_start_in_order
	for n in 1 2; do await 180 status_is $n '"\(.master) \(.safe)"' "1 true"; done
}

# peer_two_node [name=value...]: the arguments are parameters of the fence device. Without a delay,
# both nodes can fence each other at once in a network partition.
peer_two_node() {
	without_disk quorum_extra="two_node: 1"
	fence_device "$@" | service_configure
	corosync_start 1 2
	pacemaker_start_in_order
}

# The delay lets the node with the service win a network partition, so n2 waits before it fences n1.
peer_two_node_delay() { peer_two_node pcmk_delay_base=n1:5s; }

# Quorum is ignored, so the node that fences the other first survives.
peer_fencing() {
	without_disk
	fence_device | service_configure no-quorum-policy=ignore
	corosync_start 1 2
	pacemaker_start_in_order
}

# corosync-qdevice, with the arbiter outside the nodes but on the same switch.
peer_qnetd() {
	local n
	without_disk
	in_switch ip addr add "$ARBITER/24" dev br0
	rig_spawn nsenter -t "$RIG_SWITCH" -n -- corosync-qnetd -f -s off
	fence_device | service_configure
	for n in 1 2; do
		sed -i "s/^quorum {/&\n\tdevice {\n\t\tmodel: net\n\t\tvotes: 1\n\t\tnet {\n\t\t\ttls: off\n\t\t\thost: $ARBITER\n\t\t\talgorithm: ffsplit\n\t\t}\n\t}/; /expected_votes/d" \
			"$RIG_ST/n$n/corosync.conf"
	done
	corosync_start 1 2
	for n in 1 2; do service_start qdevice "$n" corosync-qdevice -f; done
	await 360 total_votes_are 1 3
	pacemaker_start_in_order
}

# sbd with poison-pill fencing. The rig has no watchdog for it to pet.
peer_sbd() {
	local n
	without_disk quorum_extra="two_node: 1" data=4M
	node_exec 1 sbd -d /dev/qdata create > "$RIG_ST/sbd.out" 2>&1
	primitive fence stonith:fence_sbd devices=/dev/qdata pcmk_host_list="n1 n2" | service_configure
	corosync_start 1 2
	for n in 1 2; do
		service_start syslog "$n" socat -u UNIX-RECV:/dev/log,mode=666 "OPEN:$RIG_ST/n$n/sbd.log,creat,append"
		await 30 node_exec "$n" test -S /dev/log
		service_start sbd "$n" sbd -v -d /dev/qdata -n "n$n" -w /dev/null -P -p /run/sbd.pid watch
	done
	pacemaker_start_in_order
}

# peer_missing PEER: if a program that PEER needs is not installed, print that and succeed.
peer_missing() {
	local tool
	case $1 in
	qnetd) set -- corosync-qnetd corosync-qdevice ;;
	sbd) set -- sbd fence_sbd ;;
	*) return 1 ;;
	esac
	for tool; do command -v "$tool" > /dev/null || { echo "$tool is not installed"; return; }; done
	return 1
}

# peer_daemon PEER: print the process name of the daemon that PEER adds to each node, if there is one.
# The kernel truncates such names to 15 characters.
peer_daemon() {
	case $1 in
	qdisk* | readme) echo qdiskd ;;
	qnetd) echo corosync-qdevic ;;
	sbd) echo sbd ;;
	esac
}
