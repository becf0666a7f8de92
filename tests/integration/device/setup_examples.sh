#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Tests the section "EXAMPLE CONFIGURATIONS" of qdisk-setup(7). Needs root and loop devices.
#
# The real corosync and qdiskd validate the corosync.conf of each example, and the real fence agents
# the names of its parameters. No node is fenced.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
# shellcheck source=tests/integration/device/setup_nodes.inc
. ./setup_nodes.inc
# shellcheck source=tests/integration/cluster/page.inc
. ../cluster/page.inc
first_example="Two servers with BMCs"
conf=$tmp/n1/etc/corosync/corosync.conf

# ---- Reading the page ----

page_adapt() { sed -E "s,192\.0\.2\.,10.99.0.,g" <<< "$1"; }

# shown SECTION FIRST [LAST]: print the lines of the example from the pattern FIRST to the pattern
# LAST, or to the end of the block. Fail if there are none.
shown() {
	page_adapt "$(sed -n "/^\.Ss $1\$/,/^\.S[sh] /p" "$PAGES/qdisk-setup.7" | sed -n "/^$2/,/^${3:-\.Ed}/p")" | grep '^[^.]'
}

# ---- Comparing the result with the page ----

# Print one word per line, without comments and continuation marks.
words() { sed -E '/^#/d; s/\\e$//' | tr -s ' \t' '\n' | grep .; }

# shown_or_first SECTION FIRST [LAST]: what an example does not show is as in the first example.
shown_or_first() { shown "$@" || shown "$first_example" "${@:2}"; }

shown_corosync_conf() {
	local name
	for name in totem logging nodelist quorum; do
		shown_or_first "$1" "$name {" '}'
	done
}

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

# agents_accept SECTION: look up each parameter of the fence devices in the metadata of their agent.
agents_accept() {
	local agent name
	shown_or_first "$1" 'primitive ' | grep -vE '^ *(meta|op) ' | words > "$tmp/devices"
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

example() {	# SECTION DISK
	local uuid
	fixture_reset
	node 1 corosync-keygen && node 1 "$MKQDISK" -y -c "$2" -l alpha &&
		uuid=$(node 1 "$BUILD/qdisk-setup-helper" uuid "$2") || return 1
	shown_corosync_conf "$1" | sed "s/uuid: .*/uuid: $uuid/" > "$conf"
	timeouts_are_those_of_add_disk && agents_accept "$1" && daemons_accept
}

plan 2
loop 72K 512
check example_with_bmcs_is_valid example "$first_example" "$dev"
check example_with_storage_fencing_is_valid example "Virtual machines with storage fencing" "$dev"
