#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317,SC2016	# called by name; expanded by the shell of a machine
# gfs2.sh [SCENARIO...]: tests a Pacemaker cluster with DLM and GFS2 on iSCSI. The setup is that of
# qdisk-storage(7), "DLM AND GFS2". See lab.inc.
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/system/vm/lab.inc
. tests/system/vm/lab.inc
DATA=$(lun_path data)
SHARED=/srv/shared

cluster_is_created_on_iscsi() {
	targets_start
	on_nodes 'iscsi_login quorum 1; iscsi_login data 1'
	cluster_create "$(lun_path quorum)"
}

is_mounted() { on "$1" "grep ' $SHARED gfs2 ' /proc/mounts"; }

# Print the example that qdisk-storage(7) uses, with timeouts that suit a slow machine.
resources_from_manual() {
	sed -n '/^<clone /,/^<\/clone>/p' qdiskd/packages/examples/gfs2.xml |
		sed -e "s|/dev/disk/by-id/DATA|$DATA|" -e 's/timeout="[0-9]*s"/timeout="600s"/'
}

pacemaker_mounts_gfs2_on_both_nodes() {
	on_nodes "mkdir -p $SHARED; sync"
	on 1 "mkfs.gfs2 -O -K -p lock_dlm -t alpha:shared -j 2 -J 8 $DATA
		crm_attribute --name no-quorum-policy --update freeze
		cibadmin --create --scope resources --xml-text '$(resources_from_manual)'"
	await is_mounted 1
	await is_mounted 2
	await cluster_is_healthy
}

# Make the loser hold a file lock for which the survivor waits.
lock_contend() {
	on "$loser" "systemd-run flock $SHARED/lock sh -c 'echo lock is held; exec sleep infinity'"
	await logged "$loser" ': lock is held'
	on "$survivor" "flock --nonblock --conflict-exit-code 7 $SHARED/lock true || status=\$?; [ \"\$status\" = 7 ]
		systemd-run flock $SHARED/lock echo lock is granted"
}

# Write a file on the loser, and set $checksum. The loser then keeps committing changes to another
# file, so that its journal is not clean when it fails.
data_write() {
	checksum=$(on "$loser" "cd $SHARED; rm -f data; head -c 300000 /dev/urandom > data; sync data .; md5sum data")
	on "$loser" "systemd-run sh -c 'while echo > $SHARED/busy && sync $SHARED/busy; do sleep 1; done'"
}
data_is_intact() { on "$1" "cd $SHARED; echo '$checksum' | md5sum --check"; }

# loser_is NODE: set $loser and $survivor, and give the survivor something to recover.
loser_is() {
	loser=$1 survivor=$((3 - $1))
	survivor_history=$(power_history "$survivor")
	loser_cuts=$(power_cuts "$loser") loser_fencings=$(fencings "$loser")
	on_nodes 'sync; dmesg --clear'
	lock_contend
	data_write
	refute logged "$survivor" ': lock is granted'
}

survivor_recovers() {
	await logged "$survivor" ': lock is granted'
	# The survivor must have known of the fencing before it got the lock.
	log_of "$survivor" | sed '/: lock is granted/,$d' | grep -aE "fence n$loser success|Operation 'reboot' .*targeting n$loser .*: OK"
	# GFS2 logs this only for a journal that was not clean. The journal may hold only revokes.
	await on "$survivor" "dmesg | grep -E 'gfs2: .* Replayed [0-9]+ of [0-9]+ blocks'"
	refute logged "$survivor" 'about to withdraw'
	data_is_intact "$survivor"
	checksum=$(on "$survivor" "cd $SHARED; echo recovered >> data; md5sum data")
}

# Count only after the loser has mounted the file system again. By then, neither qdiskd, Pacemaker
# nor dlm_controld can still be waiting to fence it.
loser_rejoins_after_one_fencing() {
	await logged "$loser" 'Result of start operation for fs .*: ok'
	await is_mounted "$loser"
	await cluster_is_healthy
	data_is_intact "$loser"
	[ "$(power_cuts "$loser")" = $((loser_cuts + 1)) ]
	[ "$(fencings "$loser")" = $((loser_fencings + 1)) ]
	[ "$(power_history "$survivor")" = "$survivor_history" ]
	refute logged "$survivor" 'Result of stop operation for (fs|dlm)'
}

gfs2_recovers_after_one_fencing_when_master_loses_power() {
	loser_is "$(master)"
	power "$loser" off
	survivor_recovers
	loser_rejoins_after_one_fencing
}

gfs2_recovers_after_one_fencing_in_partition() {
	loser_is $((3 - $(master)))
	partition on
	await logged "$loser" 'Token has not been received|A processor failed'
	survivor_recovers
	partition off
	loser_rejoins_after_one_fencing
}

preparation=(cluster_is_created_on_iscsi pacemaker_mounts_gfs2_on_both_nodes)
scenarios=(
	gfs2_recovers_after_one_fencing_when_master_loses_power
	gfs2_recovers_after_one_fencing_in_partition
)
lab_main "$@"
