#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# test_disk.sh: check that "qdisk-tool test-disk" stops writing when a daemon starts, and that it
# does not disturb a running cluster.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

# lun_test NODE: run the disk test in the background until lun_test_end interrupts it. Its output
# goes to $RIG_ST/test.NODE.
lun_test() { node_spawn "$1" "$RIG_BUILD/qdisk-tool" test-disk /dev/qlun --seconds 600 --json > "$RIG_ST/test.$1" 2>&1; }
lun_test_end() {
	# shellcheck disable=SC2016	# for the shell in the node
	node_exec "$1" bash -c 'for p in /proc/[0-9]*; do
		[ "$(readlink "$p/exe")" != "$0/qdisk-tool" ] || kill -INT "${p#/proc/}"; done' "$RIG_BUILD"
	await 60 test -s "$RIG_ST/test.$1"
}
marked() { dd if="$RIG_LUN" bs=4096 skip="$1" count=1 status=none | grep -qa QDTM; }
unmarked() { ! marked "$1"; }

# corosync is running, so each test knows its node ID. The daemons start while both tests are
# writing to their slots.
daemons_start_while_their_lun_is_tested() {
	corosync_start 1 2
	lun_test 1
	lun_test 2
	await 90 marked 1
	await 90 marked 2
	qdiskd_start 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
	await 15 unmarked 1
	await 15 unmarked 2
	lun_test_end 1
	lun_test_end 2
	jq -e '.ok and .writes.count > 0 and (.heartbeat_nodes | length) > 0' "$RIG_ST/test.1"
	jq -e '[.findings[].name] | index("write-test-skipped")' "$RIG_ST/test.2"
	refute grep -h 'own slot' "$RIG_ST"/n[12]/qdiskd.out
}

disk_test_only_reads_while_cluster_is_running() {
	lun_test 1
	steadily 5 unmarked 1
	lun_test_end 1
	jq -e '.ok and .writes.count == 0 and .reads.count > 0' "$RIG_ST/test.1"
	unharmed 1 2 "$since"
}

cluster_start 2
scenario daemons_start_while_their_lun_is_tested
scenario disk_test_only_reads_while_cluster_is_running
tap_done
