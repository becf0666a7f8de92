# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# DRBD 9's real fence handlers, called by a stand-in for its kernel module; see lib/rig/drbd_stand_in.
# shellcheck disable=SC2034	# variables of database.inc
WORKLOAD_NEEDS=drbdadm WORKLOAD_DATA=own

workload_create() {
	local n
	for n in $(all_nodes); do
		node_exec "$n" install -D "$RIG_DIR/drbd_stand_in" /usr/lib/ocf/resource.d/rig/drbd
	done
	promotable_add ocf:rig:drbd nodes="$RIG_N" network="$RIG_NET" file="$RIG_DATA/writes"
}

drbd_ask() { client socat -t 20 - "TCP:$1:7788" <<< "$2"; }
workload_write() { [ "$(drbd_ask "$1" "write $2")" = ok ]; }
workload_keys() { drbd_ask "$1" read; }
