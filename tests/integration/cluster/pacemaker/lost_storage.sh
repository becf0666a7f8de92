#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# lost_storage.sh: the service leaves a node that has lost all its LUNs, and stays where it is after any
# lesser fault. The web server has a file system on a second LUN. Its resource is not monitored, because
# the default monitor would not read the device either. healthy.inc describes the clusters.
#
# Environment: CASES  the clusters, each as KIND:NODES:POLICY:FAULT. FAULT is "err" or "hang" for the
#                     loss of all LUNs of the active node, "harmless" for the lesser faults, "brief",
#                     "indirect" for the same with a label and a symbolic link in the resource, or
#                     "misleading" for reads that fail or stall while the service works.
# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "$0")/../fencing/healthy.inc"
RIG_PROGRAMS+=" faultlun mountwatch"
cluster_enter "$@"

DEFAULT_PATH_TIMEOUT_S=150

# This replaces the service of clusters.inc.
web_service() {
	local place=(device=/dev/qdata directory="$RIG_DATA")
	[ "$fault" != indirect ] || place=(device=-Ldata directory=/var/data-link)
	{
		primitive data ocf:heartbeat:Filesystem "${place[@]}" fstype=ext4 force_unmount=safe
		primitive address ocf:heartbeat:IPaddr2 ip="$WEB_ADDRESS" cidr_netmask=24 monitor=10
		primitive server ocf:rig:web root="$RIG_DATA" monitor=5
	} | group web | tr -d '\n'
	echo
	prefers web "$1"
}

luns() {	# NODES MODE
	lun_path "$1" "$2"
	data_path "$1" "$2"
}
reports_loss() { status_is "$1" 'any(.problems[]; .name == "storage-lost" and .level == "critical")' true; }
reports_no_loss() { status_is "$1" 'any(.problems[]; .name == "storage-lost")' false; }
has_read_data() { [ "$(data_reads "$1")" -gt "$2" ]; }	# NODE EARLIER_READS
data_reads() { "$RIG_BIN/faultlun" ctl "$RIG_ST/data.sock" status | sed -n "s/^path $1 .*reads=\([0-9]*\).*/\1/p"; }
why_names_the_storage() { tool "$1" why > /dev/null && output_has "the services on n1 had lost"; }

nagios_is_critical() {	# NODE VERB
	local code=0
	node_exec "$1" "$RIG_BUILD/check_qdisk" > "$RIG_ST/output" || code=$?
	[ $code = 2 ] && output_has "HAS SERVICES WITHOUT STORAGE on n1; n1 $2 be fenced"
}

moves() { [[ $(serving_node) == [2-9] ]]; }

service_leaves_the_node_that_has_lost_its_storage() {
	local n lost_at
	lost_at=$(rig_now)
	luns 1 "$fault"
	for n in $(all_nodes); do await 30 reports_loss "$n"; done
	diag "critical on all nodes after $(ms_between "$lost_at" "$(rig_now)") ms"
	nagios_is_critical 1 may
	await 30 nagios_is_critical 2 will
	if [ "$fault" = hang ]; then
		await 30 why_names_the_storage 2
		nap $((DEFAULT_PATH_TIMEOUT_S - 10 - $(ms_between "$lost_at" "$(rig_now)") / 1000))
		power_requests_are ''
	fi
	await 120 moves
	diag "served by n$(serving_node) after $(ms_between "$lost_at" "$(rig_now)") ms"
	power_requests_are 'n1'
	await 30 reports_no_loss 2
	await 30 why_names_the_storage 2
	tool 2 why
	output_has 'n1 was fenced'
}

lost_storage_is_reported_until_it_returns() {
	luns 1 hang
	await 30 nagios_is_critical 2 will
	service_is_undisturbed
}

# Errors would have the node fenced after about 20 seconds.
loss_of_the_quorum_disk_alone_is_harmless() {
	local reads
	reads=$(data_reads 1)
	lun_path 1 err
	await 30 has_read_data 1 "$reads"
	steadily 30 reports_no_loss 2
	service_is_undisturbed
}

path_failover_is_harmless() {
	luns 1 hang
	await 30 reports_loss 2
	steadily 30 power_requests_are ''
	data_path 1 ok
	await 30 reports_no_loss 2
	service_is_undisturbed
}

outage_of_all_nodes_is_harmless_although_the_active_node_recovers_last() {
	local n
	luns all err
	steadily 20 power_requests_are ''
	for n in $(others 1); do luns "$n" ok; done
	await 30 reports_loss 2
	steadily 40 power_requests_are ''
	service_is_undisturbed
}

# The rig has no device mapper, so this describes the volume vg/backup in n1's /dev and /sys. It has no
# driver, and fails every read as a snapshot does that has overflowed.
snapshot_create() {
	node_exec 1 sh -e <<- 'END'
		mkdir -p /dev/vg /run/block/60:0/dm /run/block/60:0/slaves/dm-1/dm
		mknod /dev/vg/backup b 60 0
		echo vg-backup > /run/block/60:0/dm/name
		echo vg-backup-cow > /run/block/60:0/slaves/dm-1/dm/name
		cp -a /sys/dev/block/. /run/block
		mount --bind /run/block /sys/dev/block
	END
}

group_activate() {
	local n agents=/usr/lib/ocf/resource.d
	for n in $(all_nodes); do node_exec "$n" install -D $agents/pacemaker/Dummy $agents/rig/LVM-activate; done
	resources_add "$(primitive volumes ocf:rig:LVM-activate vgname=vg)" "$(prefers volumes 1)"
	await 60 resource_runs volumes 1
}

failing_volume_of_a_group_is_a_loss_unless_it_is_a_snapshot() {
	snapshot_create
	group_activate
	lun_path 1 err
	steadily 30 reports_no_loss 2
	node_exec 1 rm /run/block/60:0/slaves/dm-1/dm/name
	await 30 reports_loss 2
	node_exec 1 rm /dev/vg/backup
	service_is_undisturbed
}

# The table of mounts keeps the old name, as after lvrename.
renamed_device_is_still_read() {
	node_exec 1 mv /dev/qdata /dev/renamed
	loss_of_the_quorum_disk_alone_is_harmless
	node_exec 1 mv /dev/renamed /dev/qdata
}

# Each end of the report restarts the timeout.
slow_reads_end_the_report_when_they_succeed() {
	data_path 1 delay=5000
	lun_path 1 err
	await 30 reports_loss 2
	await 30 reports_no_loss 2
	service_is_undisturbed
}

service_is_undisturbed() {
	luns all ok
	await 90 status_is 1 .safe true
	power_requests_are ''
	[ "$(server_pid 1)" = "$server" ]
}

# The file system must exist before Pacemaker starts.
eval "plain_$(declare -f nodes_boot)"
nodes_boot() {
	local n
	plain_nodes_boot "$@" data=$((16 * 1024 * 1024))
	node_exec 1 mkfs.ext4 -q -L data /dev/qdata
	for n in $(all_nodes); do
		node_exec "$n" mkdir -p "$RIG_DATA"
		node_exec "$n" ln -s "$RIG_DATA" /var/data-link
	done
}

scenario_reset() { :; } # the lesser faults end with a healthy cluster, and the others have their own

if [ -z "${CASES:-}" ]; then
	CASES=add:2:freeze:brief
	long_cases=(add:2:freeze:{harmless,misleading,indirect,hang,err} add:2:stop:err
		add:3:stop:{err,harmless} add:4:freeze:err conf:2:freeze:err conf:3:stop:hang)
	! long_or_skip "${long_cases[@]}" || CASES+=" ${long_cases[*]}"
fi
for each in $CASES; do
	IFS=: read -r kind nodes policy fault <<< "$each"
	diag "no-quorum-policy=$policy, fault $fault"
	LUN=faulty cluster_replace "$kind" "$nodes" 1
	property_set no-quorum-policy "$policy"
	pacemaker_is_idle
	server=$(server_pid 1)
	lun_do maxhang 600
	data_path maxhang 600
	if [ "$fault" = brief ] || [ "$fault" = indirect ]; then
		scenario lost_storage_is_reported_until_it_returns
	elif [ "$fault" = harmless ]; then
		scenario loss_of_the_quorum_disk_alone_is_harmless
		scenario path_failover_is_harmless
		scenario outage_of_all_nodes_is_harmless_although_the_active_node_recovers_last
	elif [ "$fault" = misleading ]; then
		scenario failing_volume_of_a_group_is_a_loss_unless_it_is_a_snapshot
		scenario renamed_device_is_still_read
		scenario slow_reads_end_the_report_when_they_succeed
	else
		scenario service_leaves_the_node_that_has_lost_its_storage
	fi
done
tap_done
