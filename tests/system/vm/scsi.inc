# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# What the tests of fence_scsi and fence_mpath share. Source it after lab.inc, and set $DATA to the
# path of the data disk on the nodes.
#
# The quorum disk and the data disk are LUNs of LIO on the storage server. The service is writer.c.
# The host judges the result from the image of the data disk.

# keys_are NODES: succeed if exactly these nodes, such as "n1 n2", have a key on the data disk.
keys_are() {
	local keys
	keys=$(on $SERVER 'cat $LIO/core/iblock_0/data/pr/res_pr_registered_i_pts') || return 1
	echo "$keys"
	[ "$(sed -n 's/.*test:\(n[12]\).*/\1/p' <<<"$keys" | sort -u | paste -sd ' ')" = "$1" ]
}

# record_field NODE 1|2: print one of the two numbers in the node's sector, or 0 if it is empty.
record_field() {
	dd if="$lab/data.img" bs=512 skip="$1" count=1 status=none | tr -d '\0' |
		awk -v field="$2" '{ number = $field } END { print number + 0 }'
}
sequence_exceeds() { [ "$(record_field "$1" 1)" -gt "$2" ]; }
# writes NODE: wait until a new write of the node has landed.
writes() { await sequence_exceeds "$1" "$(record_field "$1" 1)"; }

writer_create() {
	await keys_are "n1 n2"
	on 1 "resource_create writer ocf:test:writer device=$DATA"
	await cluster_is_healthy
}

# loser_is master|follower: set $loser to the node with that role and $survivor to the other one,
# and move the service to the loser.
loser_is() {
	loser=$(master)
	[ "$1" = master ] || loser=$((3 - loser))
	survivor=$((3 - loser))
	survivor_resets=$(resets $survivor)
	resource_move writer "$loser"
	writes "$loser"
	on_nodes sync
	logs_mark
}

survivor_takes_over() {
	writes $survivor
	keys_are "n$survivor"
}
no_late_write_has_landed() { [ "$(record_field "$loser" 1)" = "$(record_field $survivor 2)" ]; }
loser_write_is_rejected() { await logged "$loser" 'writer.*: reservation conflict'; }

# Freeze the loser until the survivor has taken over. Its cluster daemons stay stopped afterward.
# Otherwise qdiskd could reset the node before the service has tried to write, and the test would
# prove nothing about the storage. systemd must not replace the stopped qdiskd meanwhile.
loser_pauses_until_takeover() {
	on "$loser" 'systemctl service-watchdogs no; kill -STOP $(systemctl show -P MainPID qdiskd corosync)'
	pause "$loser"
	writes $survivor
	refute on "$loser" true
	refute logged "$loser" 'reservation conflict'
	resume "$loser"
}

# The loser boots, and Pacemaker unfences it. The service stays on the survivor.
loser_rejoins() {
	power "$loser" on
	await logged "$loser" 'Started pacemaker'
	await keys_are "n1 n2"
	await cluster_is_healthy
	writes $survivor
	[ "$(resets $survivor)" = "$survivor_resets" ]
	refute logged $survivor 'writer.*: reservation conflict|Result of stop operation for writer'
	no_late_write_has_landed
}

paused_master_cannot_write_after_takeover() {
	loser_is master
	loser_pauses_until_takeover
	keys_are "n$survivor"
	loser_write_is_rejected
	no_late_write_has_landed
}
