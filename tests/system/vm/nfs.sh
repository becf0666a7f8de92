#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317,SC2016	# called by name; expanded by the shell of a machine
# nfs.sh [SCENARIO...]: tests a Pacemaker cluster whose quorum disk is a file on the Linux NFS
# server. Node 1 mounts the share with NFS 3 and node 2 with NFS 4.2, both with the options that
# qdisk-storage(7) recommends. See lab.inc.
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/system/vm/lab.inc
. tests/system/vm/lab.inc
NAS=10.77.1.$SERVER
FILE=/mnt/nas/alpha.qdisk
SERVER_FILE=/srv/quorum/alpha.qdisk
MOUNT_OPTIONS=$(grep -o 'hard,nofail,[^ ]*' man/qdisk-storage.7)
OUTAGE_MODE='entering outage mode'

# ---- Helpers ----

# refuses NODE COMMAND TEXT: succeed if the command fails on the node, and prints the text.
refuses() {
	local output status=0
	output=$(on "$1" "$2") || status=1
	echo "$output"
	[[ $status = 1 && $output == *"$3"* ]]
}

both_logged() { logged 1 "$1" && logged 2 "$1"; }
disk_works() { status_is "$1" '.vote.state == "cast" and (.problems | tostring | test("disk-(fails|hangs)") | not)'; }
disk_recovers() { await disk_works 1 && await disk_works 2; }
cluster_recovers() { disk_recovers && await cluster_is_healthy; }

# Print a text that changes if a node is reset or its qdiskd is restarted.
lifetimes() {
	local n
	for n in 1 2; do resets $n && on $n 'systemctl show -p MainPID qdiskd'; done
}

server_fails() { power $SERVER off && await both_logged "$OUTAGE_MODE"; }
server_returns() { power $SERVER on && await on $SERVER 'systemctl is-active nfs-server'; }

# node_fails NODE: cut the node's power, and wait until the other node has taken over.
node_fails() {
	local before
	before=$(fencings "$1")
	service_is_on "$1"
	power "$1" off
	await service_is_on $((3 - $1))
	await fencings_are "$1" $((before + 1))
}
fencings_are() { [ "$(fencings "$1")" = "$2" ]; }

# ---- Preparation, with the commands of qdisk-storage(7), "Mounting the share" ----

# The grace period of NFS 4 is shortened from 90 seconds, only to save time.
share_is_mounted() {
	on $SERVER 'mkdir -p /srv/quorum /srv/squashed /srv/small
		printf "[nfsd]\ngrace-time=15\nlease-time=15\n" > /etc/nfs.conf
		echo "tmpfs /srv/small tmpfs size=2M" >> /etc/fstab
		mount /srv/small
		printf "/srv/%s 10.77.1.0/24(rw,sync,no_subtree_check,%s,fsid=%s)\n" \
			quorum no_root_squash 1 squashed root_squash 2 small no_root_squash 3 > /etc/exports
		systemctl enable --now rpcbind nfs-server
		sync'
	on_nodes "case \$(uname -n) in n1) version=3,nolock ;; *) version=4.2 ;; esac
		echo $NAS:/srv/quorum /mnt/nas nfs $MOUNT_OPTIONS,vers=\$version >> /etc/fstab
		mkdir -p /mnt/nas /mnt/other
		systemctl daemon-reload
		systemctl start mnt-nas.automount
		touch /mnt/nas/ready
		grep \"/mnt/nas .*vers=\${version%,*},\" /proc/mounts"
}

add_disk_creates_and_preallocates_file() {
	on 1 "mkqdisk --dry-run -c $FILE -l alpha; test ! -e $FILE"
	cluster_create $FILE
	grep 'option sync' "$lab/steps"
	refute grep 'Warning: /etc/fstab' "$lab/steps"
	shared_interface_is_found $FILE
	on $SERVER "test \$(du -k $SERVER_FILE | cut -f 1) -ge 8192"
	service_create
	cluster_recovers
}

# ---- The tools ----

# mount_is_refused EXPORT OPTIONS TEXT: mkqdisk must fail on this mount, and create nothing.
mount_is_refused() {
	on 1 "mount -o vers=3,nolock,nosharecache,$2 $NAS:/srv/$1 /mnt/other"
	refuses 1 'mkqdisk -y -c /mnt/other/new -l new' "$3"
	on 1 'test ! -e /mnt/other/new; umount /mnt/other'
}

unsuitable_mounts_are_refused() {
	refuses 1 'qdisk-tool replace-disk /mnt/other/new' 'no NFS share is mounted'
	on 1 'test ! -e /mnt/other/new'
	mount_is_refused quorum soft 'soft NFS mount'
	mount_is_refused quorum softerr 'soft NFS mount'
	mount_is_refused quorum ro 'read-only'
	mount_is_refused squashed hard no_root_squash
	mount_is_refused small hard 'No space left'
	refuses 2 "mkqdisk -y --overwrite -c $FILE -l new" 'is in use'
}

tools_work_with_file() {
	local before
	before=$(lifetimes)
	on_nodes "qdiskd -n
		mkqdisk -L | grep -x $FILE:
		mkqdisk -f alpha | grep -x $FILE:
		qdisk-tool check
		qdisk-tool why -c alpha || test \$? = 1
		qdisk-tool test-disk $FILE -n 5 | grep '8.0 MiB'
		/usr/share/qdisk/heuristics/qdisk-san -w 30 $FILE"
	on 1 'qdisk-tool reload'
	on 2 'qdisk-tool reload'
	disk_recovers
	[ "$(lifetimes)" = "$before" ]
}

disk_is_removed_added_and_migrated() {
	cluster_change remove-disk
	on 1 "rm $FILE"
	refute on 2 'systemctl is-active qdiskd'
	cluster_change 'add-disk /mnt/nas/beta.qdisk'
	cluster_recovers

	on 2 "mkqdisk -y -c $FILE -l alpha"
	await on 1 "mkqdisk -L -c $FILE"
	logs_mark
	on_nodes 'sed -i s/beta.qdisk/alpha.qdisk/ /etc/corosync/corosync.conf; sync'
	on 1 'corosync-cfgtool -R'
	await both_logged "Quorum Partition: $FILE"
	cluster_recovers
	on_nodes 'rm -f /mnt/nas/beta.qdisk; sync'
}

# ---- Failures of nodes and of the server ----

fencings_total() { echo $(($(fencings 1) + $(fencings 2))); }
fencings_exceed() { [ "$(fencings_total)" -gt "$1" ]; }

partition_leaves_one_survivor() {
	local before survivor=1 history=([1]="$(power_history 1)" [2]="$(power_history 2)")
	before=$(fencings_total)
	partition on
	await fencings_exceed "$before"
	[ "$(power_history 1)" = "${history[1]}" ] || survivor=2
	await service_is_on $survivor
	await disk_works $survivor
	partition off
	cluster_recovers
	[ "$(fencings_total)" = $((before + 1)) ]
	[ "$(power_history $survivor)" = "${history[survivor]}" ]
}

service_survives_node_failure() {
	local loser before history
	loser=$(service_node) before=$(fencings_total)
	history=$(power_history $((3 - loser)))
	node_fails "$loser"
	cluster_recovers
	[ "$(fencings_total)" = $((before + 1)) ]
	[ "$(power_history $((3 - loser)))" = "$history" ]
}

# A buffered read waits for the daemon's direct I/O, and makes further direct I/O wait in
# io_submit(2). The reader opens the file beforehand, because open(2) would block first.
server_restart_blocks_no_daemon() {
	local before n
	before=$(lifetimes)
	on_nodes "rm -f /run/go; exec 3< $FILE
		(until [ -e /run/go ]; do sleep 1; done; read -r _ <&3) > /dev/null 2>&1 &
		echo \$! > /run/reader"
	server_fails
	on_nodes "touch /run/go; (cat $FILE & stat $FILE &) > /dev/null 2>&1"
	for n in 1 2; do
		await on $n 'grep nfs_start_io_read /proc/$(cat /run/reader)/stack'
		refuses $n 'qdiskd -n' 'did not respond'
		on $n 'qdisk-tool reload' # the main loop answers this request
		status_is $n .corosync.quorate
	done
	server_returns
	disk_recovers
	[ "$(lifetimes)" = "$before" ]
}

# The failed node then starts qdiskd without the server, and must pick up the share when it appears.
service_survives_node_failure_during_server_restart() {
	local loser before
	await cluster_is_healthy
	loser=$(service_node)
	before=$(resets $((3 - loser)))
	server_fails
	node_fails "$loser"
	await on "$loser" 'systemctl is-active multi-user.target
		journalctl -b -u qdiskd | grep "starting without the quorum disk"'
	refute on "$loser" 'grep "/mnt/nas nfs" /proc/mounts'
	server_returns
	cluster_recovers
	[ "$(resets $((3 - loser)))" = "$before" ]
}

daemon_stops_before_unmount() {
	on 2 'systemctl stop qdiskd mnt-nas.mount'
	await logged 2 'Unmounted.*/mnt/nas'
	log_of 2 | sed '/Unmounting.*mnt.nas/,$d' | grep -a 'Stopped.*Quorum disk daemon'
	on 2 'systemctl start --no-block qdiskd'
	cluster_recovers
}

# ---- Stale handles, copies and snapshots ----
#
# nfsdcld is restarted together with the NFS server, because it may otherwise spin on a broken pipe.

# A new fsid invalidates all handles of the export, including that of the mount itself.
stale_handle_leads_to_reopen() {
	local before
	before=$(lifetimes)
	on $SERVER 'sed -i "/quorum/s/fsid=/fsid=1/" /etc/exports; sync; systemctl restart nfsdcld nfs-server'
	await both_logged 'quorum disk .*: (read|write) failed'
	await logged 1 'cannot be reopened: stale NFS file handle'
	on_nodes 'umount -l /mnt/nas'
	await both_logged 'has been reopened'
	disk_recovers
	[ "$(lifetimes)" = "$before" ]
}

# The rollback is repeated, because a heartbeat may overwrite a slot before its node has read it.
rollback_is_noticed() {
	on $SERVER "dd if=/srv/snapshot of=$SERVER_FILE bs=1M conv=notrunc" && both_logged 'rolled back to a snapshot'
}
rollback_in_place_is_reported_and_repaired() {
	local before
	on $SERVER "cp $SERVER_FILE /srv/snapshot"
	before=$(lifetimes)
	await rollback_is_noticed
	disk_recovers
	[ "$(lifetimes)" = "$before" ]
}

# The repair uses the commands of qdisk-storage(7), "Copies and snapshots".
restored_copy_is_refused_until_relabeled() {
	on $SERVER "cp $SERVER_FILE /srv/snapshot; systemctl stop nfsdcld nfs-server
		cp /srv/snapshot $SERVER_FILE.new; mv $SERVER_FILE.new $SERVER_FILE; systemctl start nfsdcld nfs-server"
	await both_logged 'has been replaced'
	await refuses 1 'qdiskd -n' 'is a copy or a restored snapshot'
	await refuses 2 'qdiskd -n' 'is a copy or a restored snapshot'
	on_nodes 'systemctl stop pacemaker'
	on_nodes 'systemctl stop corosync'
	on $SERVER "cmp /srv/snapshot $SERVER_FILE"
	on 1 "mkqdisk -y --overwrite -c $FILE -l alpha"
	on_nodes 'systemctl start pacemaker; sync'
	cluster_recovers
	await service_node
}

preparation=(share_is_mounted add_disk_creates_and_preallocates_file)
scenarios=(
	disk_is_removed_added_and_migrated
	partition_leaves_one_survivor
	service_survives_node_failure
	unsuitable_mounts_are_refused
	tools_work_with_file
	server_restart_blocks_no_daemon
	stale_handle_leads_to_reopen
	rollback_in_place_is_reported_and_repaired
	restored_copy_is_refused_until_relabeled
	service_survives_node_failure_during_server_restart
	daemon_stops_before_unmount
)
lab_main "$@"
