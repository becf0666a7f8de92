#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Runs qdisk-tool with fixed inputs, and compares the standard output, the standard error and the exit
# status of each command with qdisk_output.expected. Needs root, loop devices, namespaces and jq.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
command -v jq > /dev/null || skip_all "jq is not installed"
start
plan 1

# shown ARGUMENT...: print a command and its results. If $filter is set, it is a jq filter for the output.
shown() {
	run unshare --net "$BUILD/qdisk-tool" "$@"
	echo "\$ qdisk-tool $*${filter:+ | jq $filter}"
	if [ -n "${filter:-}" ]; then jq -c "$filter" "$tmp/stdout"; else cat "$tmp/stdout"; fi
	sed 's/^/stderr: /' "$tmp/stderr"
	printf 'exit status %s\n\n' "$rc"
}
asked() { shown "$@" -s "$tmp/sock"; }

# daemon_says FILTER: make the daemon reply with a healthy status to which this jq filter is applied.
# The maintenance window keeps the tool from adding the problems of this machine.
daemon_says() {
	echo "# The daemon's status: $1"
	jq -nc --arg device "$dev" '{version: 1, cluster: "c", verdict: "is well.", node_id: 1, node_name: "n1",
		device: $device, label: "san", uptime_ms: 5000, maintenance_s: 60, problems: [], visible: [1, 2],
		corosync: {connected: true, quorate: true, members: [1, 2]},
		nodes: [{id: 1, name: "n1", disk: "ok"}, {id: 2, name: "n2", disk: "ok"}]} | '"$1" > "$tmp/status"
}

# night COMMAND...: call the command for each event. Node 2 is fenced, and later node 1 has a slow disk.
night() {
	"$@" 1 1 1700000000000 master 1 "Assuming master role" 0
	"$@" 1 2 1700000100000 node-dead 2 "node 2 is dead" 20000
	"$@" 1 3 1700000102500 node-fenced 2 "fence node 2 success" 0
	"$@" 1 4 1700001000000 disk-hangs 1 "quorum disk does not answer" 0
	"$@" 1 5 1700001005000 disk-answers 1 "quorum disk answers again" 0
}

usage_errors() {
	local line
	for line in "" nonsense "-v add-disk" test-disk "status n1" "why n1 n2" "reload -j" "status --nonsense" \
		"status -g vote -v" "test-disk -n 4 /dev/null" "why --json --html" "why --json -v" "why --since soon"; do
		# shellcheck disable=SC2086 # the line is a list of arguments
		shown $line
	done
}

without_daemon() {
	asked status
	asked metrics
	asked why -c "$dev"
	asked why -c "$dev" 2
	asked why -c "$dev" 3
	asked why -c "$dev" n9
	asked why -c "$dev" -v
	asked why -c "$dev" -v 2
	asked why -c "$dev" --since '2023-11-14 22:15'
	asked why -c "$dev" --since 2023-11-15
	filter='[.source, .now.state, .incidents[].title]' asked why -c "$dev" --json
	filter='[.incidents[].title]' asked why -c "$dev" --json --since 2023-11-14
	filter=.incidents asked why -c "$dev" --json 3
	asked why -c "$tmp/missing"
}

with_daemon() {
	daemon_says .
	asked status --json
	asked why
	filter=.now.state asked why --json -c "$dev"
	filter=.now.state asked why --json -c "/dev/./${dev#/dev/}"
	daemon_says '.device = "/dev/null"'
	filter=.now.state asked why --json -c "$dev"
	daemon_says '.corosync.quorate = false'
	asked status -g corosync.quorate
	daemon_says '.corosync.connected = false'
	asked status -g corosync.connected
	daemon_says '.version = 2'
	asked status
}

with_journal() {
	daemon_says '.latency.failing = {}'
	filter=.source asked why --json
	{ echo MESSAGE=other; echo QDISK_RECORD=00; night "$LUN_TOOL" record; } > "$tmp/journal"
	asked why n2
	asked why n9
	filter='[.source, .incidents[].title]' asked why --json 2
	daemon_says '.latency.in_flight_ms = 2001'
	filter=.source asked why --json
	daemon_says '.latency.in_flight_ms = 2000'
	filter=.source asked why --json
	daemon_says '.device = "/dev/nonexistent"'
	filter=.source asked why --json
	asked why -v n2
	asked why -c "$tmp/missing"
	: > "$tmp/journal"
	asked why
}

mkdir "$tmp/bin"
: > "$tmp/journal"
printf '#!/bin/sh\ncat %s\n' "$tmp/journal" > "$tmp/bin/journalctl"
chmod 755 "$tmp/bin/journalctl"
PATH=$tmp/bin:$PATH
loop 8M 512
label "$dev" san && "$LUN_TOOL" legacy "$dev" 1 && "$LUN_TOOL" legacy "$dev" 2 && night "$LUN_TOOL" event "$dev"
{
	usage_errors
	without_daemon
	"$BUILD/tests/device/status_daemon" "$tmp/sock" file "$tmp/status" &
	at_end "kill $!"
	wait_for 30 grep -qE " 00010000 .* $tmp/sock\$" /proc/net/unix # the flag of a listening socket
	with_daemon
	with_journal
} > "$tmp/raw"
sed "s|$tmp|TMP|g; s|$BUILD/||; s|${dev#/dev/}|LOOP|g; s|: Running, .*|: Running, TIME|" "$tmp/raw" > "$tmp/shown"
check commands_print_the_expected_texts_and_exit_as_expected is_expected "$tmp/shown" qdisk_output.expected
