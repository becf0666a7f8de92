# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2154	# common.inc sets $tmp and $dev
# A recorded incident, for the tests of "qdisk-tool why". Source this file after calling start.
tool=$BUILD/qdisk-tool
now=$(date +%s)

# The fake journal contains a line that attempts HTML injection.
mkdir "$tmp/bin"
printf '#!/bin/sh\necho "2026-12-20T03:12:07 n1 corosync: </pre><script>alert(2)</script>"\n' > "$tmp/bin/journalctl"
echo 'echo "$*" | grep -qw _UID=0 || echo "2026-12-20T03:12:07 n1 qdiskd: forged by a user"' >> "$tmp/bin/journalctl"
cat >> "$tmp/bin/journalctl" <<'EOF'
printf '2026-12-20T03:12:08 n1 %s\n' 'qdiskd[7]: agent fence_apc output: -A Wh1sper' \
	'qdiskd[7]: heuristic probe Wh1sper: with interval 9000 ms, replacing a master' \
	'pacemaker-fenced[9]:  warning: fence_apc[8] stderr: [ notice: Quorum lost -A Wh1sper ]' \
	'pacemaker-controld[6]:  notice: db_start_0@n1 output [ Wh1sper ]' \
	'pacemaker-controld[6]:  notice: Peer n2 was terminated (reboot) by n1 on behalf of pacemaker-controld.6: OK'
EOF
chmod +x "$tmp/bin/journalctl"
PATH=$tmp/bin:$PATH

number=0
event() {	# NODE SECONDS-AGO NAME ABOUT TEXT [AGE-MS]
	number=$((number + 1))
	"$LUN_TOOL" event "$dev" "$1" $number $(((now - $2) * 1000)) "$3" "$4" "$5" "${6:-0}"
}
night() {
	event 1 300 master 1 "Assuming master role" && event 1 299 quorum-back 1 "this node is quorate" &&
		event 2 299 quorum-back 2 "this node is quorate" &&
		event 2 120 disk-hangs 2 "quorum disk does not answer: read, out for 480 ms" &&
		event 2 113 vote-lost 2 "vote withdrawn: writes to the quorum disk do not complete" &&
		event 1 100 node-dead 2 "node 2 is dead: no update for 20000 ms" 20000 &&
		event 1 99 node-evicted 2 "Writing eviction notice for node 2" &&
		event 1 98 node-fenced 2 "fence node 2 success <script>alert(1)</script> & \"'"
}

# report_make: record the incident on a new disk, $dev, and write its page to $tmp/report.html.
report_make() {
	loop 8M 512
	label "$dev" san-1 && "$LUN_TOOL" legacy "$dev" 1 && "$LUN_TOOL" legacy "$dev" 2 && night || return 1
	run "$tool" why --html -c "$dev"
	cp "$tmp/stdout" "$tmp/report.html"
	want_rc 0 && want_stderr_empty
}
