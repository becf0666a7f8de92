#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317,SC2016	# called by name; expanded by the shell of a machine
# nvme_gfs2.sh [SCENARIO...]: tests a Pacemaker cluster with DLM and GFS2, whose quorum disk and data
# disk are NVMe/TCP namespaces with two paths. The setup is that of qdisk-storage(7),
# "NVMe over Fabrics" and "DLM AND GFS2". See lab.inc.
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/system/vm/lab.inc
. tests/system/vm/lab.inc

TOKEN_MS=5000 # as the manual recommends for NVMe
NQN=nqn.2026-12.test:disks
UUID_PREFIX=11111111-2222-4333-8444-00000000000 # followed by the number of the namespace
QUORUM=/dev/disk/by-id/nvme-uuid.${UUID_PREFIX}1
DATA=/dev/disk/by-id/nvme-uuid.${UUID_PREFIX}2
SHARED=/srv/shared

# ---- NVMe ----

# namespace_export NUMBER DEVICE: add a disk of the storage server to the subsystem.
namespace_export() {
	on $SERVER "cd /sys/kernel/config/nvmet/subsystems/$NQN/namespaces; mkdir $1; cd $1
		printf $2 > device_path; echo $UUID_PREFIX$1 > device_uuid; echo 1 > enable"
}

# Offer both disks on both storage networks.
target_start() {
	local network
	on $SERVER "modprobe nvmet-tcp; cd /sys/kernel/config/nvmet/subsystems
		mkdir $NQN; echo 1 > $NQN/attr_allow_any_host"
	namespace_export 1 /dev/vda
	namespace_export 2 /dev/vdb
	for network in 1 2; do
		on $SERVER "cd /sys/kernel/config/nvmet/ports; mkdir $network; cd $network
			echo tcp > addr_trtype; echo ipv4 > addr_adrfam
			echo 10.77.$network.9 > addr_traddr; echo 4420 > addr_trsvcid
			ln -s /sys/kernel/config/nvmet/subsystems/$NQN subsystems/"
	done
}

# discovery_configure OPTIONS: set the paths that the nodes connect, and the options for them.
discovery_configure() {
	on_nodes "printf -- '--transport=tcp --traddr=10.77.%s.9 --trsvcid=4420 $1\n' 1 2 > /etc/nvme/discovery.conf; sync"
}

# controller NODE NETWORK: print the name of the node's controller on this storage network.
controller() { on "$1" "cd /sys/class/nvme; grep -l traddr=10.77.$2.9, */address" | cut -d / -f 1; }

# path_is NODE NETWORK STATE: succeed if the kernel reports this state for the controller.
path_is() { on "$1" "grep -x $3 /sys/class/nvme/$(controller "$1" "$2")/state"; }

# path_findings_are NODE NAMES [ARGUMENTS]: succeed if "qdisk-tool ARGUMENTS" reports exactly these
# of the findings nvme-failover and path-lost. The default is "qdisk-tool check".
path_findings_are() {
	local json
	json=$(on "$1" "qdisk-tool ${3:-check} --json 2> /dev/null || :") && [ -n "$json" ] || return 1
	jq -c '.findings[]' <<<"$json"
	jq -e --arg names "$2" '[.findings[].name | select(IN("nvme-failover", "path-lost"))] | join(" ") == $names' <<<"$json"
}

setup_creates_cluster_on_nvme() {
	target_start
	discovery_configure ''
	# All machines boot the same image, so each node needs a new identity.
	on_nodes "cat /proc/sys/kernel/random/uuid > /etc/nvme/hostid
		echo nqn.2026-12.test:\$(uname -n) > /etc/nvme/hostnqn
		modprobe nvme-tcp; nvme connect-all"
	await on_nodes "test -b $QUORUM; test -b $DATA"
	cluster_setup $QUORUM
}

default_nvme_failover_time_is_a_warning() {
	path_findings_are 1 nvme-failover
	path_findings_are 1 nvme-failover "test-disk $QUORUM --seconds 5"
}

short_keep_alive_timeout_ends_failover_warning() {
	local node network
	discovery_configure --keep-alive-tmo=2
	for node in 1 2; do
		for network in 1 2; do
			on $node "nvme disconnect --device=$(controller $node $network); nvme connect-all"
			await path_is $node $network live
		done
	done
	path_findings_are 1 ''
}

lost_nvme_path_is_reported_and_costs_no_vote() {
	local node before master_before
	node=$(master) before=$(power_history)
	# With this policy, the path that fails is certain to carry heartbeats.
	on "$node" 'echo round-robin | tee /sys/class/nvme-subsystem/*/iopolicy'
	# qdiskd checks the paths a minute after its start, and then only every five minutes.
	on "$node" 'qdisk-tool reexec'
	# The re-exec may hand the master role over. Let that finish before the fault.
	await status_is "$node" '.vote.state == "cast"'
	master_before=$(master)
	logs_mark
	cable "$node" 1 down
	await path_is "$node" 1 connecting
	await logged "$node" 'quorum disk is responding again'
	await path_findings_are "$node" path-lost
	await logged "$node" 'a path to the quorum disk is down: .* has only 1 of 2 paths'
	await status_is "$node" 'any(.problems[]; .name == "path-lost")'

	# The kernel removes a controller that stays unreachable. Its path is still missing then.
	on "$node" "nvme disconnect --device=$(controller "$node" 1)"
	await path_findings_are "$node" path-lost

	cable "$node" 1 up
	on "$node" 'nvme connect-all'
	await path_findings_are "$node" ''
	refute logged "$node" 'vote withdrawn|lost contact with quorum device'
	await cluster_is_healthy
	[ "$(master)" = "$master_before" ]
	[ "$(power_history)" = "$before" ]
}

# ---- GFS2 ----

# power_history [NODE]: print how often the node, or else each node, has been reset and fenced.
power_history() {
	local node
	for node in ${1:-1 2}; do echo "$(resets "$node") $(fencings "$node")"; done
}

is_mounted() { on "$1" "grep ' $SHARED gfs2 ' /proc/mounts"; }

# Print the resources of qdisk-storage(7), with timeouts that suit an emulated machine.
resources_from_manual() {
	sed -n '/^<clone /,/^<\/clone>/p' man/qdisk-storage.7 |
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
	[ "$(power_cuts "$loser")" -gt "$loser_cuts" ]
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
	# Both paths and their keep-alive timeout are restored at boot.
	on "$loser" '[ "$(cat /sys/class/nvme/*/kato | xargs)" = "2 2" ]'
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

preparation=(
	setup_creates_cluster_on_nvme
	default_nvme_failover_time_is_a_warning
	short_keep_alive_timeout_ends_failover_warning
	pacemaker_mounts_gfs2_on_both_nodes
)
scenarios=(
	gfs2_recovers_after_one_fencing_when_master_loses_power
	gfs2_recovers_after_one_fencing_in_partition
	lost_nvme_path_is_reported_and_costs_no_vote
)
lab_main "$@"
