#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Tests the example files of qdisk-setup(7). Needs root and loop devices.
#
# The real corosync and qdiskd validate the corosync.conf, and the real fence agents the names of
# the parameters of the fence devices. No node is fenced.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
# shellcheck source=tests/integration/device/setup_nodes.inc
. ./setup_nodes.inc
examples=$PWD/../../../qdiskd/packages/examples
conf=$tmp/n1/etc/corosync/corosync.conf

# ---- Validating the result ----

# Start corosync, and ask qdiskd whether it would start. The node sees only this test's disks, because
# other tests use the same label.
daemons_accept() {
	grep -E "^major|^\$| ${dev##*/}\$" /proc/partitions > "$tmp/own_disks"
	# shellcheck disable=SC2016 # expanded inside
	node 1 unshare --ipc --pid --fork --kill-child --mount-proc "$PWD/../../lib/rig/no-sysrq.sh" bash -ec '
		for dir in /run /dev/shm; do [ ! -d $dir ] || mount -t tmpfs none $dir; done
		mount --bind "$0" /proc/partitions
		printf "system {\nstate_dir: /run\nsched_rr: no\nmove_to_root_cgroup: no\nallow_knet_handle_fallback: yes\n}\n" |
			cat /etc/corosync/corosync.conf - > /run/corosync.conf
		corosync -f -c /run/corosync.conf &
		until corosync-quorumtool -s 2> /dev/null | grep "^Expected votes: *3$"; do
			kill -0 $! && [ $SECONDS -lt 60 ] || exit 1
			sleep 0.2
		done
		"$@"' "$tmp/own_disks" "$BUILD/qdiskd" -n
}

# agents_accept FILE: look up each parameter of the fence devices in the metadata of their agent.
agents_accept() {
	local agent name
	grep -vE '^(#| *(meta|op) )' "$examples/$1" | tr -s ' ' '\n' > "$tmp/devices"
	agent=$(sed -n 's/^stonith://p' "$tmp/devices" | sort -u)
	"/usr/sbin/$agent" -o metadata > "$tmp/metadata" || return 1
	while read -r name; do
		grep -q "<parameter name=\"$name\"" "$tmp/metadata" || because "$agent has no parameter $name" || return 1
	done < <(sed -n '/^pcmk_/d; s/=.*//p' "$tmp/devices")
}

timeouts_are_those_of_add_disk() {
	diff <("$BUILD/qdisk-setup-helper" timeouts "$conf") <(sed -n 's/.*timeout: //p' "$conf" | xargs)
}

# ---- The examples ----

corosync_conf_is_accepted() {	# DISK
	local uuid
	fixture_reset
	node 1 corosync-keygen && node 1 "$MKQDISK" -y -c "$1" -l alpha &&
		uuid=$(node 1 "$BUILD/qdisk-setup-helper" uuid "$1") || return 1
	sed "s/uuid: .*/uuid: $uuid/; s/192\.0\.2\./10.99.0./" "$examples/corosync.conf" > "$conf"
	timeouts_are_those_of_add_disk && daemons_accept
}

plan 3
loop 72K 512
check example_corosync_conf_is_valid corosync_conf_is_accepted "$dev"
check example_with_bmcs_is_valid agents_accept fence-ipmi.crm
check example_with_storage_fencing_is_valid agents_accept fence-scsi.crm
