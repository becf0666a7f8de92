#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Tests the section "EXAMPLE CONFIGURATIONS" of qdisk-setup(7). Needs root and loop devices.
#
# Each test runs the commands that an example gives for n1, and compares the resulting corosync.conf
# and fence devices with those in the page. The real corosync, qdiskd, Pacemaker tools and fence
# agents then validate the result. systemctl and pcs are emulated, no node is fenced, and "join" is
# left to qdisk_setup.sh.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
# shellcheck source=tests/integration/device/setup_nodes.inc
. ./setup_nodes.inc
# shellcheck source=tests/integration/cluster/page.inc
. ../cluster/page.inc
wrapper=() # the command, if any, through which qdisk-tool and qdiskd are run
first_example="Two servers with BMCs"
conf=$tmp/n1/etc/corosync/corosync.conf
cib=$tmp/n1/lib/pacemaker/cib/running.xml

# ---- Running the commands of the page; see page.inc ----

diag() { echo "$*"; }
RIG_ST=$tmp
page_nodes() { [ "$1" = 'n2#' ] || echo 1; }
page_adapt() {
	sed -E "s,192\.0\.2\.,10.99.0.,g; s,/dev/mapper/quorum|/dev/sdb,$dev,;
		s,/mnt/nas/,$tmp/,; s,alpha\.txt,$tmp/answers --yes," <<< "$1"
}
page_exec() { node "$@"; }
page_run_command() {
	local args
	read -ra args < <(page_adapt "$2")
	case $2 in
	'pcs stonith create fence fence_qdisk op monitor interval=60s')
		node 1 systemctl enable --now pacemaker &&
			node 1 cibadmin --create --scope resources --xml-text '<primitive id="fence" class="stonith" type="fence_qdisk">
				<operations><op id="monitor" name="monitor" interval="60s"/></operations></primitive>'
		;;
	'qdisk-tool '*) node 1 "${wrapper[@]}" "$BUILD/qdisk-tool" "${args[@]:1}" < /dev/null ;;
	*) node 1 "${args[@]}" <<< yes ;;
	esac
}

# shown SECTION FIRST [LAST]: print the lines of the example from the pattern FIRST to the pattern
# LAST, or to the end of the block. Fail if there are none.
shown() {
	page_adapt "$(sed -n "/^\.Ss $1\$/,/^\.S[sh] /p" "$PAGES/qdisk-setup.7" | sed -n "/^$2/,/^${3:-\.Ed}/p")" | grep '^[^.]'
}

# ---- Comparing the result with the page ----

# Print one word per line, without comments, continuation marks and the random UUID.
words() { sed -E '/^#/d; s/\\e$//; s/uuid: [-0-9a-f]{36}$/uuid/' | tr -s ' \t' '\n' | grep .; }

# shown_or_first SECTION FIRST [LAST]: what an example does not show is as in the first example.
shown_or_first() { shown "$@" || shown "$first_example" "${@:2}"; }

shown_corosync_conf() {
	local name
	for name in totem logging nodelist libcman quorum; do
		shown_or_first "$1" "$name {" '}'
	done
}

cib_find() { "$BUILD/qdisk-setup-helper" xpath "$cib" "$1"; }
# pairs XPATH: print NAME=VALUE for each entry of this attribute set.
pairs() { paste -d = <(cib_find "$1/nvpair/@name") <(cib_find "$1/nvpair/@value"); }
# Print the fence devices and their constraints in the notation of crmsh.
devices() {
	local id at
	for id in $(cib_find //primitive/@id); do
		at="//primitive[@id='$id']"
		echo "primitive $id $(cib_find "$at/@class"):$(cib_find "$at/@type")"
		pairs "$at/instance_attributes" | sed '1i params'
		pairs "$at/meta_attributes" | sed '1i meta'
		echo "op $(cib_find "$at//op/@name") interval=$(cib_find "$at//op/@interval")"
	done
	for id in $(cib_find //rsc_location/@id); do
		at="//rsc_location[@id='$id']"
		echo "location $id $(cib_find "$at/@rsc") $(cib_find "$at/@score"): $(cib_find "$at/@node")"
	done
}

# ---- Validating the result ----

# Start corosync, and ask qdiskd whether it would start. The node poses as a physical machine,
# because qdiskd rejects poison-pill fencing on a virtual one. It sees only this test's disks,
# because other tests use the same label.
daemons_accept() {
	grep -E "^major|^\$| ${dev##*/}\$" /proc/partitions > "$tmp/own_disks"
	# shellcheck disable=SC2016 # expanded inside
	node 1 unshare --ipc --pid --fork --kill-child --mount-proc "$PWD/../../lib/rig/no-sysrq.sh" bash -ec '
		for dir in /run /dev/shm /sys/hypervisor; do [ ! -d $dir ] || mount -t tmpfs none $dir; done
		mount --bind /dev/null /proc/cpuinfo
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

# The nodes have fake fence agents, so look up each parameter in the metadata of the real one.
agents_accept() {
	local agent name
	agent=$(cib_find "(//primitive/@type[. != 'fence_qdisk'])[1]")
	[ -n "$agent" ] || return 0
	"/usr/sbin/$agent" -o metadata > "$tmp/metadata" || return 1
	for name in $(cib_find '//primitive/instance_attributes/nvpair/@name' | grep -v '^pcmk_'); do
		grep -q "<parameter name=\"$name\"" "$tmp/metadata" || because "$agent has no parameter $name" || return 1
	done
}

# Omit the fake nodes, which Pacemaker would want to fence.
pacemaker_accepts() { grep -v '<node[ _]' "$cib" | crm_verify -V --xml-pipe; }

example_holds() {
	page_follow 1 qdisk-setup.7 "$1" &&
		diff <(shown_corosync_conf "$1" | words) <(words < "$conf") &&
		diff <(shown_or_first "$1" 'primitive ' | words) <(devices | words) &&
		pacemaker_accepts && agents_accept && daemons_accept
}

# ---- The examples ----

setup_example() {
	fixture_reset
	echo 1,2 > "$tmp/up"
	shown_or_first "$1" 'name alpha' > "$tmp/answers" && example_holds "$1"
}

nas_example() {
	local wrapper=("$PWD/../../lib/rig/fake_mount.sh" "$tmp" 'nfs nas:/quorum rw,hard')
	setup_example "$1"
}

cman_example() {
	fixture_reset
	rm "$tmp/sbin/fence_ipmilan" # ccs_config_validate is to see the real agent
	mkdir -p "$tmp/n1/etc/cluster"
	printf '10.99.0.%s n%s\n' 1 1 2 2 > "$tmp/n1/etc/hosts"
	shown "$1" '<cluster ' > "$tmp/n1/etc/cluster/cluster.conf" &&
		node 1 corosync-keygen && node 1 mkqdisk -y -c "$dev" -l alpha && example_holds "$1"
}

plan 5
loop 72K 512
check example_with_bmcs_is_generated_and_valid setup_example "$first_example"
check example_with_storage_fencing_is_generated_and_valid setup_example "Virtual machines with storage fencing"
if quietly dd if=/dev/zero of="$tmp/direct" count=1 oflag=direct && ! grep -q __asan_init "$MKQDISK"; then
	check example_with_nas_is_generated_and_valid nas_example "Two servers and a NAS"
else
	skip example_with_nas_is_generated_and_valid "needs direct I/O in $tmp, and a build without sanitizers"
fi
check example_with_two_sites_is_generated_and_valid setup_example "Two sites"
check example_from_cman_is_generated_and_valid cman_example "A cluster migrated from CMAN"
