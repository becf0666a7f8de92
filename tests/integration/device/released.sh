#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Gives the tools the status replies and the quorum disk of release 1.0.0; see
# tests/unit/data/released/README. Each line of the expected files there is a result of that release's own
# tools, and ours must still give it. Further results are accepted, and texts for people are left out.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
command -v jq > /dev/null || skip_all "jq is not installed"
start_anywhere
plan 2
data=../../unit/data/released

# still_gives FILE: succeed if standard input has all lines of the file. TEST_WRITE=1 replaces the file.
still_gives() {
	sort -u > "$tmp/found"
	[ -z "${TEST_WRITE:-}" ] || cp "$tmp/found" "$1"
	[ -s "$1" ] && ! comm -23 "$1" "$tmp/found" | sed 's/^/removed or changed: /' | grep .
}

# The keys that the package's hook, the health agent, qdisk-owner and the status for pcs ask for.
keys=(state master node_id node_name device restart_risk maintenance_s daemon.file problems.name score
	score_required score_stable_ms vote.{state,votes,expired,master_wins}
	corosync.{connected,members,total_votes,quorum} "heuristics.up,misses" "nodes.name,id,state,up,disk")

# The tools would compare the daemon's two files with those of this machine.
status_results() {	# NAME
	local key
	sed 's,"/\(usr\|etc\)/,"/missing/,g' "$data/status-$1.json" > "$tmp/status"
	for key in "${keys[@]}"; do
		run "$BUILD/qdisk-tool" status -s "$tmp/sock" --get "$key"
		echo "$key = $(< "$tmp/stdout"), exit $rc"
	done
	run "$BUILD/qdisk-tool" status -s "$tmp/sock" -v
	echo "status: exit $rc"
	run "$BUILD/check_qdisk" -s "$tmp/sock"
	echo "check_qdisk: exit $rc"
	sed -n 's/.*|//p' "$tmp/stdout" | tr ' ' '\n' | grep '='
	"$BUILD/qdisk-tool" metrics -s "$tmp/sock" | sed 's/^ha_cluster_qdisk_//' | grep -v '^#\|^problem.* 0$'
}

statuses_are_read() {
	local name
	for name in healthy no-disk fenced; do
		status_results $name | sed "s/^/$name: /"
	done | still_gives "$data/status.expected"
}

# Whether the heartbeats have stopped depends on the present time, so that is left out.
incidents_are_explained() {
	zcat "$data/lun.gz" | dd of="$dev" bs=1M iflag=fullblock oflag=direct status=none
	run unshare --net "$BUILD/qdisk-tool" why --json --since 2020-01-01 -c "$dev" -s "$tmp/none"
	want_rc 0 || return 1
	jq -r '.incidents[] | (.causes[] | "\(.at_ms) cause \(.cause) of \(.nodes)"),
		(.events[] | "\(.at_ms) \(.event) of \(.node), by \(.writer)")' "$tmp/stdout" |
		grep -v 'cause unknown\|last-heartbeat' | still_gives "$data/why.expected"
}

"$BUILD/tests/device/status_daemon" "$tmp/sock" file "$tmp/status" &
at_end "kill $!"
wait_for 30 grep -qE " 00010000 .* $tmp/sock\$" /proc/net/unix # the flag of a listening socket
check status_replies_of_the_release_give_the_same_results statuses_are_read
! is_privileged || loop 8M 512
check_privileged disk_of_the_release_gives_the_same_incidents incidents_are_explained
