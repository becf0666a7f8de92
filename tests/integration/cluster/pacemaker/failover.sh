#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# failover.sh: inject various faults on pcmk-1, and check that Pacemaker moves a web server with
# its address and file system to pcmk-2. failover.inc describes the cluster.
# shellcheck source=tests/integration/cluster/failover.inc
. "$(dirname "$0")/../failover.inc"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
failover_enter "$@"

mounted_on_both_is_noticed() {
	node_exec 1 mount -t ext4 -o ro,noload /dev/qdata "$RIG_DATA"
	node_exec 2 mount -t ext4 -o ro,noload /dev/qdata "$RIG_DATA"
	await 6 mounted_on 1
	await 6 mounted_on 2
	refute mounts_never_overlap "$since"
	node_exec 1 umount "$RIG_DATA"
	node_exec 2 umount "$RIG_DATA"
}

page_is_served_by_pcmk_1() {
	cluster_restore
	mounted_on 1
	refute mounted_on 2
}

# moved SINCE COUNT: the services must move to pcmk-2. Then bring pcmk-1 back. Throughout, pcmk-1
# must have been fenced COUNT times and pcmk-2 never, and the file system must never have been
# mounted on both nodes.
moved() {
	local when
	await 120 page_from 2
	diag "the page was away for $(page_downtime_ms "$1") ms"
	await 30 fenced_times 1 "$1" "$2"
	mounted_on 2
	[ "$(mounts_count "$1")" = 1 ]
	steadily 4 page_keeps_coming_from 2
	rig_repair
	cluster_restore
	for when in now later; do
		fenced_times 1 "$1" "$2"
		fenced_times 2 "$1" 0
		mounts_never_overlap "$1"
		[ $when = later ] || nap 1
	done
}
fenced_times() { [ "$(fence_count "$1" "$2")" = "$3" ]; }

# stayed SINCE: pcmk-1 must have served the page throughout, and pcmk-2 must have been fenced once.
stayed() {
	await 120 fenced_once 2 "$1"
	steadily 4 page_keeps_coming_from 1
	diag "the page was away for $(page_downtime_ms "$1") ms"
	rig_repair
	cluster_restore
	page_stays_from 1 "$1"
	[ "$(page_downtime_ms "$1")" -lt 1000 ]
	fenced_once 2 "$1"
	fenced_times 1 "$1" 0
	[ "$(mounts_count "$1")" = 0 ]
	mounts_never_overlap "$1"
}

# rig_repair: restore the network and disk paths that a scenario has broken.
rig_repair() {
	cable_up 1
	lun_release
	path_restore 1 2 || : # fails on a fenced node, which has lost the route
	path_restore 2 1 || :
}

pcmk_1_loses_its_power() {
	node_power_cut 1
	moved "$since" 1
}

pcmk_1_loses_its_network() {
	cable_down 1
	moved "$since" 1
}

pcmk_1_loses_its_paths_to_the_san() {
	lun_path 1 hang rw
	data_path 1 hang rw
	moved "$since" 1
}

pcmk_1_loses_its_gateway() {
	node_exec 1 ip route add blackhole "$GATEWAY/32"
	moved "$since" 1
}

pcmk_1_stops_cleanly_without_fencing() {
	pacemaker_stop 1
	qdiskd_stop 1
	corosync_stop 1
	moved "$since" 0
}

# The nodes cannot reach each other, but both can reach the disk, the gateway and the fence device.
split_pair() {
	path_cut 1 2
	path_cut 2 1
}

split_with_the_master_on_pcmk_1_the_page_stays() {
	local since
	master_moves_to 1
	since=$(rig_now)
	split_pair
	stayed "$since"
}

split_with_the_master_on_pcmk_2_the_page_moves() {
	local since
	master_moves_to 2
	since=$(rig_now)
	split_pair
	moved "$since" 1
}

file_system_is_consistent_after_all_failovers() {
	pacemaker_stop 1 2
	refute mounted_on 1
	refute mounted_on 2
	e2fsck -fn "$RIG_ST/data.img" > "$RIG_ST/e2fsck.out" 2>&1 || { sed 's/^/# /' "$RIG_ST/e2fsck.out"; return 1; }
}

# shellcheck disable=SC2119	# settings of the rig, none here
failover_boot
HARM_EXPECTED=mounts scenario mounted_on_both_is_noticed
client_start
scenario page_is_served_by_pcmk_1
scenario pcmk_1_loses_its_power
scenario pcmk_1_loses_its_network
scenario_long split_with_the_master_on_pcmk_1_the_page_stays
scenario pcmk_1_loses_its_paths_to_the_san
scenario_long pcmk_1_loses_its_gateway
scenario_long pcmk_1_stops_cleanly_without_fencing
scenario_long split_with_the_master_on_pcmk_2_the_page_moves
scenario file_system_is_consistent_after_all_failovers
tap_done
