#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# record.sh: run three nodes of the previous release, and save what they have stored and sent.
# tests/unit/data/released/README describes the files.
#
# Environment: OLD_TREE   see old_tree.inc
#              RECORD_TO  the directory for the files
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster/cluster.sh"
# shellcheck source=tests/integration/upgrade/old_tree.inc
. "$(dirname "$0")/old_tree.inc"
mkdir -p "${RECORD_TO:?name a directory}" || exit 99
cluster_enter "$@"
RIG_BUILD=$OLD_TREE/build

# status_save NODE NAME: save the daemon's own reply. qdisk-tool would add to it.
status_save() {
	printf status | node_exec "$1" socat -b 65536 -t 10 - UNIX-CONNECT:/run/qdiskd/status.sock,type=5 \
		> "$RECORD_TO/status-$2.json"
	jq -e .version "$RECORD_TO/status-$2.json" > /dev/null
}

# The second label fills in the list of replaced disks, and the move leaves restart requests.
cluster_moves_to_another_disk() {
	mkqdisk_in 1 -y --overwrite -c /dev/qlun -l rig > /dev/null 2>&1
	mkqdisk_in 1 -y -c /dev/qdata -l first > /dev/null
	conf_set label=first
	conf_write
	cluster_restore
	conf_set label=rig
	told 1 2 3
	await 90 status_is 3 .label rig
	await 90 all_agree
	status_save 1 healthy
	node_exec 1 cat /var/lib/qdisk/disk > "$RECORD_TO/disk"
}

# message_save NAME PATTERN: save the first message on the cable whose hexadecimal form matches.
message_save() {
	od -An -v -tx1 "$RIG_ST/packets" | tr -d ' \n' | grep -oE "51444c57$2" | sed -n 1p > "$RIG_ST/message"
	[ -s "$RIG_ST/message" ] && tr a-f A-F < "$RIG_ST/message" | basenc --base16 -d > "$RECORD_TO/liveness-$1"
}

# Corosync's udpu transport does not encrypt, so the liveness messages can be read on the cable.
node_loses_the_disk_for_a_while() {
	local capture
	nsenter -t "$RIG_SWITCH" -n -- socat -u INTERFACE:br0 "CREATE:$RIG_ST/packets" &
	capture=$!
	await 30 test -e "$RIG_ST/packets"
	lun_path 3 err
	await 30 message_save ack '....000000000001.{40}0{15}4.{16}'
	message_save failed "....000100000003.{24}$(tail -c 17 "$RIG_ST/message")0{16}" # the acknowledged one
	kill $capture
	await 30 status_is 3 .vote.state withdrawn
	status_save 3 no-disk
	lun_path 3 ok
	await 90 all_agree
}

heuristic_fails_for_a_while() {
	node_exec 2 touch /run/unfit
	await 30 status_is 2 .score 2
	node_exec 2 rm /run/unfit
	await 30 status_is 2 .score 3
}

# The next daemon keeps the end of the cycle history.
daemon_restarts() {
	qdiskd_stop 2
	cluster_restore
}

node_is_evicted_and_fenced() {
	node_power_cut 3
	await 90 agree 1 2
	await 90 status_is "$(a_master)" .last_fence.result success
	status_save "$(a_master)" fenced
}

# The nodes lose their power, so that the slots are those of running daemons.
disk_is_copied_in_a_maintenance_window() {
	node_exec 1 qdisk-tool maintenance 10m > /dev/null
	await 30 status_is 2 '.maintenance_s > 0' true
	node_power_cut 1 2
	gzip -9n < "$RIG_ST/lun.img" > "$RECORD_TO/lun.gz"
}

scenario_reset() { exit 1; }

cluster_start 3 token=3000 transport=udpu lun=faulty data=8388608 'quorumd=path_timeout="60"' \
	heuristics='<heuristic program="true" score="2"/><heuristic program="test ! -e /run/unfit" interval="0.5"/>'
for n in 1 2 3; do node_exec "$n" cp -P "$RIG_BUILD"/{qdiskd,qdisk-*} /usr/sbin; done
in_switch ip link set br0 promisc on
scenario cluster_moves_to_another_disk
scenario node_loses_the_disk_for_a_while
scenario heuristic_fails_for_a_while
scenario daemon_restarts
scenario node_is_evicted_and_fenced
scenario disk_is_copied_in_a_maintenance_window
tap_done
