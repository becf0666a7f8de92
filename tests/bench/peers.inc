# shellcheck shell=bash
# shellcheck disable=SC2034,SC2317	# bench.sh uses these variables and functions
# peers.inc: the solutions that bench.sh compares. Each peer_NAME function sets up two nodes with
# Pacemaker, a service that prefers pcmk-1, and one kind of split-brain protection. Settings stay at
# their defaults unless the solution's manual says otherwise. $TOKEN is corosync's token timeout.

PEERS=(qdisk two_node qnetd sbd fencing)
ARBITER=$RIG_NET.254

# service_configure PROPERTY... < FENCE DEVICES
service_configure() {
	{
		cat
		primitive service ocf:heartbeat:Dummy state=/run/service.state monitor=2
		prefers service 1
	} | pacemaker_configure stonith-timeout=60s "$@"
}

# without_disk [key=value...]: start a rig whose corosync has no quorum device.
without_disk() { rig_start 2 token="$TOKEN" name=pcmk- model=none expected=2 fence=none "$@"; }

# qdiskd fences, and Pacemaker joins its fencing operation through fence_qdisk. Node $MASTER starts
# first and becomes the master.
peer_qdisk() {
	local n
	cluster_start 2 token="$TOKEN" default_times=1 name=pcmk- votes=1 lun=faulty
	for n in 1 2; do node_exec "$n" install -m 755 "$RIG_BUILD"/{fence_qdisk,qdisk-{fence-helper,run-agent,readconf}} /usr/sbin; done
	primitive fence stonith:fence_qdisk | service_configure
	corosync_start 1 2
	qdiskd_start "$MASTER"
	await 60 status_is "$MASTER" .master "$MASTER"
	qdiskd_start "$(others "$MASTER")"
	await 60 agree 1 2
}

# Variants without a cluster.conf, like clusters that were set up with pcs or crmsh. They are
# measured only if BENCH_PEERS names them.
without_cluster_conf() {
	qdiskd_without_cluster_conf
	cluster_start 2 token="$TOKEN" default_times=1 name=pcmk- votes=1 fence=none
	corosync_conf_only "label: rig"
	"$1" | service_configure
	corosync_start 1 2
	qdiskd_start "$MASTER"
	await 60 status_is "$MASTER" .master "$MASTER"
	qdiskd_start "$(others "$MASTER")"
	await 60 two_agree
}
peer_plain_device() { without_cluster_conf fence_device; }
peer_agent_in_fence_qdisk() { without_cluster_conf wrapped_fence_device; }

peer_two_node() {
	without_disk quorum_extra="two_node: 1"
	fence_device | service_configure
	corosync_start 1 2
}

# Quorum is ignored, so the node that fences the other first survives.
peer_fencing() {
	without_disk
	fence_device | service_configure no-quorum-policy=ignore
	corosync_start 1 2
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
	await 120 total_votes_are 1 3
}

# sbd with poison-pill fencing. The rig has no watchdog for it to pet.
peer_sbd() {
	local n
	without_disk quorum_extra="two_node: 1" data=4M
	node_exec 1 sbd -d /dev/qdata create > "$RIG_ST/sbd.out" 2>&1
	primitive fence stonith:fence_sbd devices=/dev/qdata pcmk_host_list="pcmk-1 pcmk-2" | service_configure
	corosync_start 1 2
	for n in 1 2; do
		service_start syslog "$n" socat -u UNIX-RECV:/dev/log,mode=666 "OPEN:$RIG_ST/n$n/sbd.log,creat,append"
		await 10 node_exec "$n" test -S /dev/log
		service_start sbd "$n" sbd -v -d /dev/qdata -n "pcmk-$n" -w /dev/null -P -p /run/sbd.pid watch
	done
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

# peer_processes PEER NODE: print the PIDs, in the node's namespace, of the peer's own daemons.
peer_processes() {
	case $1 in
	qdisk) node_exec "$2" pidof qdiskd ;;
	qnetd) node_exec "$2" pidof corosync-qdevice ;;
	sbd) node_exec "$2" pidof -x sbd || node_exec "$2" pgrep '^sbd' ;;
	esac
}
