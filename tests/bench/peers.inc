# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2034,SC2317	# bench.sh uses these variables and functions
# peers.inc: the solutions that bench.sh compares. Each peer_NAME function sets up two nodes with
# Pacemaker, a service that prefers node $SERVICE, and one kind of split-brain protection. Settings stay at
# their defaults unless the solution's manual says otherwise. $TOKEN and $CONSENSUS are corosync's
# timeouts; the latter is empty for the default. If $TUNED is set, the solution's own timeouts are
# shortened as well.

PEERS=(qdisk two_node qnetd sbd fencing)
ARBITER=$RIG_NET.254

service_primitive() { primitive service ocf:heartbeat:Dummy state=/run/service.state monitor=2; }

# service_configure PROPERTY... < FENCE DEVICES
service_configure() {
	{
		cat
		service_primitive
		prefers service "$SERVICE"
	} | pacemaker_configure stonith-timeout=60s "$@"
}

# without_disk [key=value...]: start a rig whose corosync has no quorum device.
without_disk() {
	local n
	rig_start 2 token="$TOKEN" consensus="$CONSENSUS" model=none expected=2 fence=none "$@"

	# An agent whose "on" action is automatic is treated as a fabric fence agent.
	[ -z "$LOCKS" ] || for n in 1 2; do node_exec $n sed -i 's/"on" automatic="0"/"on" automatic="1"/' /usr/sbin/fence_rig; done
}

# first_election_shorten NODE: let a new Pacemaker elect its first DC after 2 s instead of 20 s, as it
# does for the other peers. dc-deadtime has no effect once the cluster has started.
first_election_shorten() {
	local property
	property="<cluster_property_set id='cib-bootstrap-options'>$(nvpairs opt dc-deadtime=2s)</cluster_property_set>"
	cibadmin --empty | sed "s|<crm_config/>|<crm_config>$property</crm_config>|" > "$RIG_ST/first-cib.xml"
	program_wrap "$1" pacemakerd "[ \$# != 0 ] || install -o hacluster -g haclient -m 600 $RIG_ST/first-cib.xml /var/lib/pacemaker/cib/cib.xml"
}

# The cluster is made by the real 'qdisk-tool setup' and 'qdisk-tool join'. Node $MASTER runs setup,
# and becomes the master. $TUNED selects a token of 1000 ms. Another token timeout or a consensus timeout is
# then set as an administrator would set it, in corosync.conf.
peer_qdisk() {
	local n options=()
	without_disk lun=faulty
	for n in 1 2; do
		programs_install $n
		first_election_shorten $n
		options+=(--node "n$n $RIG_NET.$n" --fence "n$n fence_rig sock=$RIG_ST/power.sock port=n$n")
	done
	TRANSPORT=knet cluster_set_up "$MASTER" "${options[@]}" ${TUNED:+--token 1000}
	resources_add "$(service_primitive | tr -d '\n')" "$(prefers service "$SERVICE")"
	if [ -n "$CONSENSUS" ] || [ "$TOKEN" -gt 3000 ]; then qdisk_totem_set; fi
	for n in 1 2; do await 60 status_is $n '"\(.master) \(.safe)"' "$MASTER true"; done
}

# qdiskd keeps its interval while the device's timeouts fit it, so those change with the token.
qdisk_totem_set() {
	local n edit="s/token: .*/token: $TOKEN${CONSENSUS:+\\n\\tconsensus: $CONSENSUS}/"
	[ "$TOKEN" -le 3000 ] || edit+="; s/\\ttimeout: .*/\\ttimeout: $((TOKEN * 31 / 15))/; s/sync_timeout: .*/sync_timeout: $TOKEN/"
	for n in 1 2; do node_exec $n sed -i --follow-symlinks "$edit" /etc/corosync/corosync.conf; done
	node_exec 1 corosync-cfgtool -R
}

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

# corosync-qdevice, with the arbiter outside the nodes but on the same switch. The tuned timeout
# gives the shortest heartbeat interval that qnetd accepts, one second.
peer_qnetd() {
	local n timeouts=${TUNED:+'\n\t\ttimeout: 1250\n\t\tsync_timeout: 3750'}
	without_disk
	in_switch ip addr add "$ARBITER/24" dev br0
	rig_spawn nsenter -t "$RIG_SWITCH" -n -- corosync-qnetd -f -s off
	fence_device | service_configure
	for n in 1 2; do
		sed -i "s/^quorum {/&\n\tdevice {\n\t\tmodel: net\n\t\tvotes: 1$timeouts\n\t\tnet {\n\t\t\ttls: off\n\t\t\thost: $ARBITER\n\t\t\talgorithm: ffsplit\n\t\t}\n\t}/; /expected_votes/d" \
			"$RIG_ST/n$n/corosync.conf"
	done
	corosync_start 1 2
	for n in 1 2; do service_start qdevice "$n" corosync-qdevice -f; done
	await 120 total_votes_are 1 3
}

# sbd with poison-pill fencing. The rig has no watchdog for it to pet. Tuned, its watchdog timeout is
# 3 s instead of 5 s, and it waits twice as long for the pill, as sbd(8) advises.
peer_sbd() {
	local n
	without_disk quorum_extra="two_node: 1" data=4M
	# shellcheck disable=SC2086	# a list of options
	node_exec 1 sbd -d /dev/qdata ${TUNED:+-1 3 -4 6} create > "$RIG_ST/sbd.out" 2>&1
	primitive fence stonith:fence_sbd devices=/dev/qdata pcmk_host_list="n1 n2" | service_configure
	corosync_start 1 2
	for n in 1 2; do
		service_start syslog "$n" socat -u UNIX-RECV:/dev/log,mode=666 "OPEN:$RIG_ST/n$n/sbd.log,creat,append"
		await 10 node_exec "$n" test -S /dev/log
		service_start sbd "$n" sbd -v -d /dev/qdata -n "n$n" -w /dev/null -P -p /run/sbd.pid watch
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
