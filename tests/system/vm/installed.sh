#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# installed.sh RELEASE sudo|su [COMMAND...]: types the README's commands, or the given ones, on a virtual
# machine with a newly installed Debian; see installed.inc. Needs root and network access. Prints TAP.
#
# The user either has sudo and umask 027, or becomes root with a plain "su". The machine reboots after
# each command. Their outputs grow in build/installed/RELEASE, where a failure also leaves the disk.
set -u
umask 022
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/system/machines/machine.inc
. tests/system/machines/machine.inc
# shellcheck source=tests/system/vm/installed.inc
. tests/system/vm/installed.inc

[[ ${2:-} =~ ^(sudo|su)$ ]] || { echo "usage: $0 RELEASE sudo|su [COMMAND...]" >&2; exit 2; }
release=$1 access=$2 guest=$PWD/build/installed/$1
shift 2

output_has() { grep -aqE -- "$1" "$output"; }

# user_types COMMAND: the command must succeed, and may change nothing but packages.
user_types() {
	local failed_before=$tap_failed
	output=$guest/$((++boots)).log
	guest_run "$1" "$output"
	grep -aE '^(job: Debian|installing:|skip |rerun )|[0-9]+ failed, ' "$output" | sed 's/^/# /'
	check "succeeds: $1" output_has '^job: status 0$'
	check "changes only packages: $1" output_has '^job: nothing has changed$'
	[ "$tap_failed" = "$failed_before" ] || tail -n 60 "$guest/console" "$output" | sed 's/^/# /'
}

# Debian's kernels have every feature that the tests use.
only_long_tests_were_skipped() { output_has ' passed, 0 failed, ' && ! grep -a '^skip ' "$output" | grep -qv 'SKIP long'; }

readme_follow() {
	user_types 'make demo'
	check demo_installs_its_packages output_has '^installing: '
	check demo_runs_in_namespaces output_has 'nodes run in namespaces'
	check demo_reaches_its_end output_has 'The demo took'
	user_types 'make check'
	check check_skips_only_long_tests only_long_tests_were_skipped
	[ "$access" = sudo ] || return 0
	user_types 'make demo DEMO=failover'
	user_types "echo 'fail n1 cable; for _ in {1..60}; do show | grep from.n2 && break; sleep 5; done' | make playground"
	check playground_moves_its_service output_has 'answers from n2'
}

boots=0
rm -rf "$guest" && mkdir -p "$guest" || exit 99
guest_create > "$guest/create.log" 2>&1 || { tail -n 20 "$guest/create.log" | sed 's/^/# /'; exit 1; }
rm -rf "$guest"/{builder,root}*
[ $# != 0 ] || readme_follow
for command; do user_types "$command"; done
user_types 'systemctl is-system-running'
check machine_has_udev_apparmor_and_cgroup_v2 output_has '^job: Debian '
[ "$tap_failed" != 0 ] || rm "$guest/disk.img"
tap_done
