#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# faults_test.sh: check that the faults of faults.sh take effect and end again. The random tests
# would prove nothing if their faults had no effect. Needs root, corosync and FUSE.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../../integration/cluster/cluster.sh"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
[ -c /dev/fuse ] || skip_all "no /dev/fuse"
cluster_enter "$@"

# node_pids NODE: print the host's pids of all processes in the node, however they were started.
node_pids() {
	find -L /proc/[0-9]*/ns/pid -samefile "/proc/$(cat "$RIG_ST/n$1/pid")/ns/pid" 2> /dev/null | cut -d / -f 3
}
# node_work NODE: print the scheduler statistics of all threads in the node.
node_work() {
	local pid
	for pid in $(node_pids "$1"); do cat "/proc/$pid"/task/*/schedstat; done 2> /dev/null
}
# is_paused NODE: succeed if the node has processes and none of them runs for one second.
is_paused() {
	local before
	before=$(node_work "$1")
	nap 1
	[ -n "$before" ] && [ "$(node_work "$1")" = "$before" ]
}

# process_state SERVICE NODE: print the state of the process, such as R, S or T (stopped). Print
# nothing if the service is not running.
process_state() {
	local pid
	pid=$(service_pid "$1" "$2") && node_exec "$2" sed 's/.*) //; s/ .*//' "/proc/$pid/stat" 2> /dev/null
}
stopped() { [ "$(process_state "$1" "$2")" = T ]; }
runs() { [[ $(process_state "$1" "$2") == [RSD] ]]; }
gone() { [ -z "$(process_state "$1" "$2")" ]; }
is_another() { runs "$1" "$2" && [ "$(service_pid "$1" "$2")" != "$3" ]; }

# echoes NODE: print how many pings the node has received.
# shellcheck disable=SC2016	# for awk
echoes() { node_exec "$1" awk '$1 == "Icmp:" && n++ { print $10 }' /proc/net/snmp; }
# reaches A B: succeed if a ping from A arrives at B. The reply may be lost.
reaches() {
	local before
	before=$(echoes "$2")
	node_exec "$1" ping -q -c 1 -W 1 "$RIG_NET.$2" > /dev/null 2>&1 || :
	[ "$(echoes "$2")" -gt "$before" ]
}

# lasts SERVICE KIND CHECK: inject the fault on node 1 and wait until CHECK succeeds. Then end the
# fault and wait until the service runs again.
lasts() {
	fault_begin "$2" 1
	await 30 "$3" "$1" 1
	fault_end "$2" 1
	await 30 runs "$1" 1
}

# All processes must freeze, whether node-keeper.sh, service_start or the node's init started them.
freeze_fault_pauses_all_processes() {
	service_start ticker 1 sh -c 'while sleep 0.1; do :; done'
	refute is_paused 1
	fault_begin freeze 1
	await 30 is_paused 1
	refute is_paused 2
	fault_end freeze 1
	refute is_paused 1
}

freeze_fault_pauses_all_processes_after_reboot() {
	fault_begin power 1
	await 30 node_off 1
	fault_end power 1

	# If the peers had already listed the node, its corosync is held for token + consensus. They may
	# also fence it once meanwhile.
	await 150 runs qdiskd 1
	freeze_fault_pauses_all_processes
}

daemon_faults_terminate_or_suspend_the_daemon() {
	lasts qdiskd kill gone
	lasts qdiskd stop stopped
	lasts qdiskd leave gone

	# A daemon that is still starting would write no heartbeats while corosync is held, and be fenced.
	await 60 status_is 1 '.cycles > 2' true
	lasts corosync csstop stopped
	lasts corosync cskill gone
	lasts corosync csleave gone
}

daemon_is_restarted() {
	local before
	await 90 node_quorate 1 # corosync is held after its crash
	before=$(service_pid qdiskd 1)
	fault_begin restart 1
	await 30 is_another qdiskd 1 "$before"
}

signals_arrive() {
	local before
	await 30 status_is 1 .node_id 1 # until its handlers are installed, SIGHUP kills the daemon
	before=$(log_count 1 "configuration reloaded")
	fault_begin storm 1
	await 30 log_grown 1 "configuration reloaded" "$before"
}

cable_fault_blocks_both_directions() {
	reaches 1 2
	fault_begin cable 1
	refute reaches 1 2
	refute reaches 2 1
	fault_end cable 1
	await 30 reaches 1 2
}

cut_is_one_way() {
	fault_begin oneway "1>2"
	refute reaches 1 2
	reaches 2 1
	fault_end oneway "1>2"
	await 30 reaches 1 2
}

cuts_are_between_two_nodes() {
	fault_begin pair "1=2"
	refute reaches 1 2
	refute reaches 2 1
	reaches 1 3
	fault_end pair "1=2"
	fault_begin split 1,3/2
	refute reaches 1 2
	await 30 reaches 1 3
	fault_end split 1,3/2
	await 30 reaches 1 2
}

nofence_fault_makes_fencing_fail() {
	fault_begin nofence -
	refute fence_request_succeeds
	node_on 3
	fault_end nofence -
	fence_request_succeeds
	node_off 3
}
fence_request_succeeds() { printf 'action=off\nport=n3\nsock=%s\n' "$RIG_ST/power.sock" | node_exec 1 fence_rig > /dev/null 2>&1; }

lun_fails() {
	fault_begin lunhang 2
	await 30 io_hangs 2
	fault_end lunhang 2
	refute io_hangs 2
	fault_begin luneio 2
	refute lun_reads 2
	fault_end luneio 2
	lun_reads 2
	fault_begin lunslow 2
	lun_reads 2
	[ "$lun_took" -ge 100 ]
	fault_end lunslow 2
}
# io_hangs NODE: the fault may hit qdiskd's write first, and qdiskd then issues no further read.
io_hangs() { lun_hangs "$1" r || lun_hangs "$1" w; }
# lun_reads NODE: succeed if the node can read the LUN. Sets $lun_took to the duration in ms.
lun_reads() {
	local output
	output=$(lun_limited 10 node_exec "$1" "$RIG_BIN/lunprobe" /dev/qlun read 0 4096 5000)
	output=${output#ok }
	lun_took=${output%% *}
	[[ $lun_took == [0-9]* ]]
}

# shellcheck disable=SC2317	# called by scenario
scenario_reset() { faults_clear; }

# The timings are long, so that no node is evicted because of these faults.
cluster_start 3 lun=faulty interval=500 tko=40 token=30000
for n in $(all_nodes); do node_respawn "$n" 1; done
# shellcheck disable=SC2046	# a list of words
keeper_start $(all_nodes)
for n in $(all_nodes); do await 60 runs qdiskd "$n"; done
for name in freeze_fault_pauses_all_processes freeze_fault_pauses_all_processes_after_reboot daemon_faults_terminate_or_suspend_the_daemon \
	daemon_is_restarted signals_arrive cable_fault_blocks_both_directions cut_is_one_way cuts_are_between_two_nodes \
	nofence_fault_makes_fencing_fail lun_fails; do
	scenario $name
done
tap_done
