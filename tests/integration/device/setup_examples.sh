#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Tests the section "EXAMPLE CONFIGURATIONS" of qdisk-setup(7). Needs root and loop devices.
#
# The real corosync and qdiskd validate the corosync.conf of each example, and the real fence agents
# the names of its parameters. The commands of the example from CMAN are run too, with systemctl and pcs
# emulated. No node is fenced.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
# shellcheck source=tests/integration/device/setup_nodes.inc
. ./setup_nodes.inc
# shellcheck source=tests/integration/cluster/page.inc
. ../cluster/page.inc
wrapper=() # the command, if any, through which mkqdisk and qdiskd are run
first_example="Two servers with BMCs"
conf=$tmp/n1/etc/corosync/corosync.conf

# ---- Running the commands of the page; see page.inc ----

diag() { echo "$*"; }
RIG_ST=$tmp
page_nodes() { echo 1; }
page_adapt() { sed -E "s,192\.0\.2\.,10.99.0.,g; s,/mnt/nas/,$tmp/," <<< "$1"; }
page_exec() { node "$@"; }
page_run_command() {
	local args
	read -ra args < <(page_adapt "$2")
	case $2 in
	'pcs stonith create fence fence_qdisk op monitor interval=60s') ;;
	*) node 1 "${args[@]}" <<< yes ;;
	esac
}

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
	for name in totem logging nodelist libcman quorum; do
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
		printf "system {\nsched_rr: no\nmove_to_root_cgroup: no\nallow_knet_handle_fallback: yes\n}\n" |
			cat /etc/corosync/corosync.conf - > /run/corosync.conf
		corosync -f -c /run/corosync.conf &
		until corosync-quorumtool -s 2> /dev/null | grep "^Expected votes: *3$"; do
			kill -0 $! && [ $SECONDS -lt 60 ] || exit 1
			sleep 0.2
		done
		"$@"' "$tmp/own_disks" "${wrapper[@]}" "$BUILD/qdiskd" -n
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
	node 1 corosync-keygen && node 1 "${wrapper[@]}" "$MKQDISK" -y -c "$2" -l alpha &&
		uuid=$(node 1 "${wrapper[@]}" "$BUILD/qdisk-setup-helper" uuid "$2") || return 1
	shown_corosync_conf "$1" | sed "s/uuid: .*/uuid: $uuid/" > "$conf"
	timeouts_are_those_of_add_disk && agents_accept "$1" && daemons_accept
}

nas_example() {
	local wrapper=("$PWD/../../lib/rig/fake_mount.sh" "$tmp" 'nfs nas:/quorum rw,hard')
	example "$1" "$tmp/alpha.qdisk"
}

cman_example() {
	fixture_reset
	mkdir -p "$tmp/n1/etc/cluster"
	printf '10.99.0.%s n%s\n' 1 1 2 2 > "$tmp/n1/etc/hosts"
	shown "$1" '<cluster ' > "$tmp/n1/etc/cluster/cluster.conf" &&
		node 1 corosync-keygen && node 1 mkqdisk -y -c "$dev" -l alpha && page_follow 1 qdisk-setup.7 "$1" &&
		diff <(shown_corosync_conf "$1" | words) <(words < "$conf") && daemons_accept
}

plan 4
loop 72K 512
check example_with_bmcs_is_valid example "$first_example" "$dev"
check example_with_storage_fencing_is_valid example "Virtual machines with storage fencing" "$dev"
if quietly dd if=/dev/zero of="$tmp/direct" count=1 oflag=direct && ! grep -q __asan_init "$MKQDISK"; then
	check example_with_nas_is_valid nas_example "Two servers and a NAS"
else
	skip example_with_nas_is_valid "needs direct I/O in $tmp, and a build without sanitizers"
fi
check example_from_cman_is_generated_and_valid cman_example "A cluster migrated from CMAN"
