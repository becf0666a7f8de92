#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317,SC2016	# called by name; expanded by the shell of a machine
# scsi.sh [SCENARIO...]: tests a Pacemaker cluster whose only fencing is the real fence_scsi, as
# qdisk-setup(7) configures it. No write of a failed node may reach the data disk after the
# other node has started the service. See lab.inc and scsi.inc.
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/system/vm/lab.inc
. tests/system/vm/lab.inc
# shellcheck source=tests/system/vm/scsi.inc
. tests/system/vm/scsi.inc
DATA=$(lun_path data)

# The nodes log in as in qdisk-storage(7), "iSCSI".
cluster_is_created_with_fence_scsi() {
	targets_start
	on_nodes 'initiator_name_set
		iscsiadm -m discovery -t sendtargets -p 10.77.1.9
		for target in $IQN:quorum $IQN:data; do
			iscsiadm -m node -T $target -o update -n node.startup -v automatic
			iscsiadm -m node -T $target --login
		done'
	await on_nodes "test -b $(lun_path quorum); test -b $DATA; mkqdisk --candidates"
	cluster_create "$(lun_path quorum)" "fence_scsi devices=$DATA aptpl=1" "fence_scsi devices=$DATA aptpl=1"
	writer_create
}

# reports NODE PROBLEM: succeed if the node's status has this problem, and does not claim safety.
reports() { status_is "$1" "(.safe | not) and any(.problems[]; .name == \"$2\")"; }

# The node boots without its data disk, so that Pacemaker's first attempts to unfence it fail. Its
# status reports at first that it waits for its key, and later that the key is missing.
master_is_fenced_after_power_cut_and_rejoins_with_late_data_disk() {
	on "$(master)" 'iscsiadm -m node -T $IQN:data -o update -n node.startup -v manual'
	loser_is master
	power "$loser" off
	survivor_takes_over

	power "$loser" on
	await logged "$loser" "Operation 'on' .*targeting n$loser.* returned [1-9]"
	await eval 'reports "$loser" unfencing || reports "$loser" storage-access'
	await status_is "$survivor" '.safe == false'
	keys_are "n$survivor"
	on "$loser" 'iscsiadm -m node -T $IQN:data -o update -n node.startup -v automatic
		iscsiadm -m node -T $IQN:data --login'
	loser_rejoins
}

# The service does not stop when its node loses quorum, so it is still writing when it is fenced.
loser_of_partition_cannot_write_after_takeover() {
	loser_is follower
	on "$loser" 'touch /run/writer.stuck'
	partition on
	survivor_takes_over
	loser_write_is_rejected
	no_late_write_has_landed
	power "$loser" off
	partition off
	loser_rejoins
}

# The keys persist because the fence devices have aptpl=1.
paused_master_cannot_write_after_target_restart() {
	local before
	before="$(resets 1) $(resets 2)"
	on $SERVER sync
	power $SERVER off
	await logged 1 'connection.*: (ping timeout|detected conn error)'
	power $SERVER on
	booted $SERVER
	targets_start
	keys_are "n1 n2"
	await cluster_is_healthy
	[ "$(resets 1) $(resets 2)" = "$before" ]
	paused_master_cannot_write_after_takeover

	# qdiskd reads in its eviction notice that the node has been fenced, and resets the node.
	on "$loser" '(sleep 1; kill -CONT $(systemctl show -P MainPID qdiskd corosync)) > /dev/null 2>&1 &'
	loser_rejoins
}

# This is what a restart does to storage without persistent keys. Fencing would have no effect.
lost_keys_are_reported_and_remedy_restores_them() {
	on 1 "sg_persist --out --clear --param-rk=\$(cat /run/cluster*.key /run/cluster/*.key 2> /dev/null) $DATA"
	keys_are ""
	await reports 1 storage-access
	await reports 2 storage-access
	on 1 'qdisk-tool status --json | grep -o "stonith_admin --unfence"
		stonith_admin --unfence n1; stonith_admin --unfence n2'
	keys_are "n1 n2"
	await cluster_is_healthy
}

preparation=(cluster_is_created_with_fence_scsi)
scenarios=(
	lost_keys_are_reported_and_remedy_restores_them
	paused_master_cannot_write_after_target_restart
	loser_of_partition_cannot_write_after_takeover
	master_is_fenced_after_power_cut_and_rejoins_with_late_data_disk
)
lab_main "$@"
