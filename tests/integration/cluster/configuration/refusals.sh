#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# refusals.sh: check that qdiskd refuses to start with an unsafe or invalid configuration. It
# must exit with the right status, print the reason, and write nothing to the quorum disk.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

# corosync_with key=value...: start corosync with these settings on all nodes.
corosync_with() {
	local n began
	began=$(rig_now)
	for n in $(all_nodes); do
		if service_pid corosync "$n" > /dev/null; then corosync_stop "$n"; fi
	done
	conf_defaults transport=udpu "$@" # forms a membership a second faster than knet
	conf_write
	# shellcheck disable=SC2046	# a list of words
	corosync_start $(all_nodes)
	await 45 joined
}
joined() { membership_first 1 "$began" "$(all_members)" > /dev/null; }

# second_refused STATUS TEXT: qdiskd on n2 must exit with STATUS and print TEXT, without disturbing
# the daemon that runs on n1.
second_refused() {
	local rc=0
	node_exec 2 timeout 30 "$RIG_BUILD/qdiskd" -f -c /etc/cluster/cluster.conf > "$RIG_ST/refusal" 2>&1 || rc=$?
	sed 's/^/# /' "$RIG_ST/refusal"
	[ $rc = "$1" ] || { diag "status $rc, wanted $1"; return 1; }
	grep -qi -- "$2" "$RIG_ST/refusal" || { diag "does not say: $2"; return 1; }
	casts 1 1
	block_state 2 None
}

# A cluster was cloned together with its node IDs, and the clone sees the same disk. The node that
# is already running must keep its slot.
duplicate_node_id_is_refused_with_76() {
	local since
	corosync_start 1
	qdiskd_start 1
	await $((3 * RIG_MASTER_S)) confirm_others_off 1
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) casts 1 1
	since=$(rig_now)
	rig_split 1 2
	sed -i "s/nodeid: 1$/nodeid: 9/; s/nodeid: 2$/nodeid: 1/; s/nodeid: 9$/nodeid: 2/" "$RIG_ST/n2/corosync.conf"
	sed -i 's/nodeid="1"/nodeid="9"/; s/nodeid="2"/nodeid="1"/; s/nodeid="9"/nodeid="2"/' "$RIG_ST/n2/cluster.conf"
	corosync_start 2
	second_refused 76 "another machine (n1) is writing heartbeats with node ID 1, which is also the ID of this node (n2)"
	[ -z "$(node_deaths 1 "$since")" ]
	never_lost_quorum 1 "$since"
}

# n2 was down when n1 was added to the cluster, and still has the old configuration.
start_is_refused_if_unconfigured_node_uses_the_disk() {
	corosync_stop 2
	conf_write
	sed -i "s/nodeid: 1$/nodeid: 3/" "$RIG_ST/n2/corosync.conf"
	sed -i 's/nodeid="1"/nodeid="3"/' "$RIG_ST/n2/cluster.conf"
	corosync_start 2
	second_refused 78 "node ID 1 (n1) is using this disk but is missing from the local corosync.conf; copy"
}

# With the same two configurations, n2 starts first. To n2, n1 is then like a node that was removed.
running_daemon_reports_unconfigured_node_on_the_disk() {
	qdiskd_stop 1
	qdiskd_start 2
	await 90 status_is 2 .node_id 2
	qdiskd_start 1
	await 540 log_contains 2 "node ID 1 (n1) is writing to the quorum disk, but is not in this node's corosync.conf"
	status_is 2 'any(.problems[]; .name == "unknown-node")' true
}

# The label contains the cluster's name.
lun_of_another_cluster_is_refused() {
	local n
	qdiskd_stop 1 2
	corosync_stop 1 2
	conf_write
	for n in 1 2; do
		sed -i "s/cluster_name: rig/cluster_name: other/" "$RIG_ST/n$n/corosync.conf"
		sed -i "s/<cluster name=\"rig\"/<cluster name=\"other\"/" "$RIG_ST/n$n/cluster.conf"
	done
	corosync_start 1 2
	refused 74 "rig"
}

not_root_is_refused() {
	node_exec 2 setpriv --reuid 65534 --regid 65534 --clear-groups timeout 30 "$RIG_BUILD/qdiskd" -f \
		-c /etc/cluster/cluster.conf > "$RIG_ST/refusal" 2>&1 && return 1
	sed 's/^/# /' "$RIG_ST/refusal"
	grep -qi root "$RIG_ST/refusal"
}

# After a failed scenario, the only possible leftover is a qdiskd that should have refused to start.
scenario_reset() {
	local n
	for n in $(all_nodes); do
		if qdiskd_running "$n"; then qdiskd_kill "$n"; fi
	done
}

# refused STATUS TEXT: qdiskd on n1 must exit with STATUS, print TEXT, and leave the disk unchanged.
refused() {
	local before rc=0
	before=$(cksum < "$RIG_LUN")
	node_exec 1 timeout 30 "$RIG_BUILD/qdiskd" -f -c /etc/cluster/cluster.conf > "$RIG_ST/refusal" 2>&1 || rc=$?
	sed 's/^/# /' "$RIG_ST/refusal"
	[ $rc = "$1" ] || { diag "status $rc, wanted $1"; return 1; }
	grep -qi -- "$2" "$RIG_ST/refusal" || { diag "does not say: $2"; return 1; }
	[ "$(cksum < "$RIG_LUN")" = "$before" ] || { diag "the LUN was written"; return 1; }
}

no_corosync_is_refused_with_69() { refused 69 corosync; }

two_node_in_corosync_is_refused_with_78() {
	corosync_with model=none expected=2 quorum_extra="two_node: 1"
	refused 78 two_node
}

device_of_another_model_is_refused_with_78() {
	corosync_with model=net
	refused 78 'quorum.device.model'
}

no_device_section_is_refused_with_78() {
	corosync_with model=none
	refused 78 'quorum.device'
}

# With quorum.device.votes but without expected_votes, two partitions could be quorate.
device_votes_alone_are_refused_with_78() {
	corosync_with expected=none
	refused 78 'remove votes'
}

no_votequorum_is_refused_with_78() {
	corosync_with provider= model=none expected=none
	refused 78 votequorum
}

device_timeout_above_maximum_is_refused_with_78() {
	corosync_with v=10000
	refused 78 'For valid timings.* quorum.device.timeout: 700,'
}

sync_timeout_below_minimum_is_refused_with_78() {
	corosync_with y=1000
	refused 78 'sync_timeout'
}

timings_beyond_the_token_are_refused_with_78() {
	corosync_with interval=200
	refused 78 token
}

unknown_label_is_refused_with_74() {
	corosync_with label=elsewhere
	refused 74 elsewhere
}

lun_without_a_label_is_refused_with_74() {
	corosync_with
	cp "$RIG_LUN" "$RIG_ST/lun.copy"
	node_exec 1 dd if=/dev/zero of=/dev/qlun bs=4096 count=1 oflag=direct status=none
	refused 74 rig
	node_exec 1 dd if="$RIG_ST/lun.copy" of=/dev/qlun bs=4096 count=1 oflag=direct status=none
}

# A name such as /dev/sdb may refer to a different disk after a reboot. The error message must not
# advise labeling a disk that holds data.
error_does_not_advise_labeling_a_disk_with_data() {
	node_exec 1 mkfs.ext4 -q -F -L accounts /dev/qdata
	corosync_with
	sed -i 's/label="rig"/device="\/dev\/qdata"/' "$RIG_ST/n1/cluster.conf"
	refused 74 'contains .*ext4'
	refute grep -q 'mkqdisk -c' "$RIG_ST/refusal"
}

# The disk label contains a cluster name, but corosync.conf no longer does.
missing_cluster_name_is_refused_with_its_remedy() {
	corosync_stop 1 2
	conf_write
	sed -i '/cluster_name:/d' "$RIG_ST"/n[12]/corosync.conf
	corosync_start 1 2
	refused 78 'cluster_name: rig'
}

valid_settings_are_accepted_after_refusals() {
	corosync_with
	qdiskd_start 1 2
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
}

cluster_start 2 data=8388608
scenario no_corosync_is_refused_with_69
scenario two_node_in_corosync_is_refused_with_78
scenario device_of_another_model_is_refused_with_78
scenario no_device_section_is_refused_with_78
scenario device_votes_alone_are_refused_with_78
scenario device_timeout_above_maximum_is_refused_with_78
scenario sync_timeout_below_minimum_is_refused_with_78
scenario timings_beyond_the_token_are_refused_with_78
scenario unknown_label_is_refused_with_74
scenario lun_without_a_label_is_refused_with_74
scenario error_does_not_advise_labeling_a_disk_with_data
scenario valid_settings_are_accepted_after_refusals
scenario lun_of_another_cluster_is_refused
scenario missing_cluster_name_is_refused_with_its_remedy
scenario not_root_is_refused
rig_stop

cluster_start 2
scenario duplicate_node_id_is_refused_with_76
scenario start_is_refused_if_unconfigured_node_uses_the_disk
scenario running_daemon_reports_unconfigured_node_on_the_disk
rig_stop

# Without a quorum provider, every corosync reports quorum. That would fail the split-brain check,
# so this scenario uses a single node.
cluster_start 1
scenario no_votequorum_is_refused_with_78
tap_done
