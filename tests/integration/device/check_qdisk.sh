#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Tests the monitoring plugin check_qdisk: its exit status and its single line of output for each
# state of a node. status_daemon stands in for qdiskd. Prints TAP.
#
# Environment: BUILD  directory of the built programs (default build/)
set -u
export LC_ALL=C QDISK_REBOOT=deny
here=$(dirname "$(readlink -f "$0")")
# shellcheck source=tests/lib/rig/tap.sh
. "$here/../../lib/rig/tap.sh"
build=$(readlink -f "${BUILD:-$here/../../../build}")
dir=$(mktemp -d) || exit 99
daemons=()
# shellcheck disable=SC2317	# called by the trap
finish() {
	kill "${daemons[@]}"
	rm -rf "$dir"
}
trap finish EXIT
for state in well ill blocked; do
	"$build/tests/device/status_daemon" "$dir/$state" $state &
	daemons+=($!)
	for _ in $(seq 100); do [ ! -S "$dir/$state" ] || break; sleep 0.1; done
done

# plugin STATUS TEXT OPTION...: the plugin must exit with STATUS and print one line containing TEXT.
plugin() {
	local want=$1 text=$2 rc=0
	shift 2
	timeout 20 "$build/check_qdisk" "$@" > "$dir/out" 2> "$dir/err" || rc=$?
	if [ $rc = "$want" ] && [ "$(wc -l < "$dir/out")" = 1 ] && [ ! -s "$dir/err" ] && grep -qF -- "$text" "$dir/out"; then
		return 0
	fi
	diag "status $rc, wanted $want with '$text'"
	sed 's/^/# /' "$dir/out" "$dir/err"
	return 1
}
data='[a-z]+=[0-9.]+[a-z]*(;[0-9.]*)*'
has_performance_data() {
	plugin 0 "QDISK OK" -s "$dir/well" -w 100 -c 500 && grep -qE "^[^|]* \| $data( $data)*\$" "$dir/out" &&
		grep -q "latency=0.000240s;0.100;0.500;0 " "$dir/out"
}
frozen_daemon() {
	local rc=0
	kill -STOP "${daemons[0]}"
	plugin 2 "QDISK CRITICAL - qdiskd does not respond" -s "$dir/well" -t 1 || rc=1
	kill -CONT "${daemons[0]}"
	return $rc
}

# shared_memory_of MIB: run the plugin with a /dev/shm of this size.
shared_memory_of() {
	# shellcheck disable=SC2016	# for the shell in its own mount namespace
	unshare --mount sh -c 'mount -t tmpfs -o "size=$1m" shm /dev/shm && shift && exec "$@"' sh "$1" \
		"$build/check_qdisk" -s "$dir/well" > "$dir/out"
}
full_shared_memory_is_told_in_time() {
	shared_memory_of 33 && ! shared_memory_of 31 && grep -qF "QDISK WARNING - only 31 MiB are left in /dev/shm" "$dir/out"
}

check plugin_reports_ok_for_healthy_node plugin 0 "QDISK OK - cluster rig would survive the next failure | " -s "$dir/well"
check plugin_performance_data_has_standard_format has_performance_data
check plugin_reports_warning_for_problem plugin 1 "QDISK WARNING - " -s "$dir/ill"
check plugin_warning_refers_to_status_command plugin 1 "qdisk-tool status' | latency=" -s "$dir/ill"
check plugin_reports_critical_without_quorum plugin 2 "QDISK CRITICAL - this node has no quorum" -s "$dir/blocked"
check plugin_reports_warning_at_latency_threshold plugin 1 "the quorum disk is slow" -s "$dir/ill" -w 100
check plugin_reports_critical_at_latency_threshold plugin 2 "99th percentile latency is 150 ms" -s "$dir/ill" -c 150
check plugin_only_warns_below_critical_latency plugin 1 "QDISK WARNING" -s "$dir/ill" -c 151
if is_privileged; then
	check full_shared_memory_is_told_in_time full_shared_memory_is_told_in_time
else
	skip full_shared_memory_is_told_in_time "$NEEDS_PRIVILEGES"
fi
check plugin_reports_critical_without_daemon plugin 2 "QDISK CRITICAL - qdiskd is not running on this node" -s "$dir/none"
check plugin_reports_critical_when_daemon_hangs frozen_daemon
check plugin_reports_unknown_for_invalid_option plugin 3 "QDISK UNKNOWN - -x" -x
check plugin_reports_unknown_for_invalid_number plugin 3 "QDISK UNKNOWN - -w 1s: not a number" -w 1s
check plugin_reports_unknown_for_missing_value plugin 3 "QDISK UNKNOWN - -c" -c
check plugin_reports_unknown_for_extra_argument plugin 3 "QDISK UNKNOWN - all: unexpected" all
tap_done
