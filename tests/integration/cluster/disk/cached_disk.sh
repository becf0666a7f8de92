#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# cached_disk.sh: qdiskd does not start on a loop device that caches a network file system,
# and a daemon that is already running continues. The rig's faulty LUN is a file on FUSE.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

# direct_io on|off: switch it for the loop device of node 3.
direct_io() { losetup --direct-io="$1" "$(sed -n 3p "$RIG_ST/lun.loops")"; }

running_daemon_continues_when_direct_io_is_switched_off() {
	direct_io off
	refute node_exec 3 "$RIG_BUILD/qdiskd" -n 2> "$RIG_ST/refusal"
	grep -qF 'losetup --direct-io=on' "$RIG_ST/refusal"
	await 15 agree 1 2 3
}

start_is_refused_without_direct_io() {
	direct_io off
	qdiskd_stop 3
	qdiskd_start 3
	await 30 service_ended qdiskd 3
	[ "$(service_status qdiskd 3)" != 0 ]
	log_contains 3 'losetup --direct-io=on'
}

start_succeeds_with_direct_io() {
	direct_io on
	cluster_restore
}

cluster_start 3 lun=faulty
scenario cluster_starts
scenario running_daemon_continues_when_direct_io_is_switched_off
scenario start_is_refused_without_direct_io
scenario start_succeeds_with_direct_io
tap_done
