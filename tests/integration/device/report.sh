#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Tests the incident report of "qdisk-tool why". It must explain what happened. The HTML version
# must load no external resources, escape all untrusted text, and fit both a desktop and a phone
# screen. Needs root and loop devices; the layout test also needs chromium.
# shellcheck disable=SC2015
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
plan 11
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
lines() { sed 's/<[^>]*>//g' "$tmp/report.html"; }

first_lines() {
	loop 8M 512
	label "$dev" san-1 && "$LUN_TOOL" legacy "$dev" 1 && "$LUN_TOOL" legacy "$dev" 2 && night || return 1
	run "$tool" why --html -c "$dev"
	cp "$tmp/stdout" "$tmp/report.html"
	want_rc 0 && want_stderr_empty || return 1
	lines | grep -qx 'node 2 was fenced' || because "no title: $(lines | head -40)" || return 1
	lines | grep -q '^Now: unknown, ' || because "no present state" || return 1
	lines | grep -q '^Cause: The quorum disk was unavailable to node 2 from ..:..:..; no end' || because "no cause" || return 1
	lines | grep -q '^Effect:.* node 2 was fenced no later than ' || because "no effect"
}
check report_summarizes_incident_node_and_cause first_lines

in_words() {
	run "$tool" why "node 2" -c "$dev"
	want_rc 2 && want_stderr_has "unknown node" || return 1
	run "$tool" why 2 -c "$dev"
	want_rc 0 || return 1
	grep -q '^node 2 was fenced ([-0-9]* [:0-9]*)' "$tmp/stdout" &&
		grep -q '^Cause:  The quorum disk was unavailable to node 2 from ' "$tmp/stdout" &&
		grep -q '^Now:    unknown, ' "$tmp/stdout" &&
		! grep -qE '.{101}|disk-hangs' "$tmp/stdout" || because "$(cat "$tmp/stdout")" || return 1
	run "$tool" why -v -c "$dev"
	grep -q 'node 2  quorum disk does not answer: .* \[disk-hangs\]$' "$tmp/stdout" ||
		because "$(cat "$tmp/stdout")" || return 1
	run "$tool" why 3 -c "$dev"
	want_rc 1 && grep -qx 'No incident is recorded for node 3.' "$tmp/stdout" || because "$(cat "$tmp/stdout")"
}
check why_command_explains_last_incident_as_text in_words

nothing_from_outside() {
	! grep -noE '(https?:|//|src=|href=|url\(|@import|<script|<link|<img|<iframe)' "$tmp/report.html" || return 1
	grep -q '&#60;script&#62;alert(1)&#60;/script&#62; &#38; &#34;&#39;' "$tmp/report.html" || because "no event" || return 1
	! grep -q 'forged by a user' "$tmp/report.html" || because "forged journal entry" || return
	grep -q 'corosync: &#60;/pre&#62;&#60;script&#62;alert(2)' "$tmp/report.html" || because "no journal"
}
check report_has_no_external_resources_and_escapes_all_text nothing_from_outside

# The page is meant to be passed on, and an agent's output can contain a password.
no_agent_output() {
	! grep Wh1sper "$tmp/report.html" || because "an agent is quoted" || return
	grep -q 'Peer n2 was terminated' "$tmp/report.html" || because "Pacemaker's fencing is missing"
}
check report_omits_the_output_of_agents no_agent_output

quiet() {
	run "$tool" why --html -c "$dev" --since 30s
	want_rc 0 && grep -q '<h1>No incident is recorded</h1>' "$tmp/stdout" || because "$(head -c 4000 "$tmp/stdout")" || return 1
	grep -q '<p>Now: unknown, ' "$tmp/stdout" || because "no present state"
}
check report_states_that_period_had_no_incident quiet

later_fault() {
	event 1 5 disk-hangs 1 "quorum disk does not answer" || return 1
	run "$tool" why -c "$dev"
	grep -q '^The quorum disk was unavailable to node 1 ([-0-9]* [:0-9]*)' "$tmp/stdout" &&
		grep -q '^Before: node 2 was fenced ([-0-9]* [:0-9]*)' "$tmp/stdout" || because "$(cat "$tmp/stdout")"
}
check newest_incident_is_the_headline_and_a_recent_fencing_is_mentioned later_fault

no_heuristic_arguments() {
	event 1 3 heuristic-down 1 "Heuristic: 'snmpget -c 'Wh1sper' switch' DOWN (3/3)" &&
		event 1 2 heuristic-up 1 "Heuristic: 'KEY=Wh1sper probe' UP" || return 1
	run "$tool" why -v -c "$dev"
	grep -q Wh1sper "$tmp/stdout" || because "the events were not recorded" || return 1
	run "$tool" why --html -c "$dev"
	! grep Wh1sper "$tmp/stdout" && grep -F 'snmpget ...' "$tmp/stdout"
}
check report_omits_the_arguments_of_heuristics no_heuristic_arguments

full_disk() {
	rc=0
	"$tool" why --html -c "$dev" > /dev/full 2> "$tmp/stderr" || rc=$?
	[ $rc = 1 ] && want_stderr_has "cannot write the output: No space left on device"
}
check report_fails_with_message_when_output_is_full full_disk

small() {
	local small
	loop 1M 4096
	small=$dev
	label "$small" san-2 || return 1
	run "$tool" why --html -c "$small"
	want_rc 0 && grep -q "$small is smaller than 5 MiB and has no event log" "$tmp/stdout" || because "the message is missing"
}
check report_notes_that_small_disk_has_no_event_log small

refused() {
	run "$tool" why --html -c /dev/null
	want_rc 4 && want_stderr_has "/dev/null: " || return 1
	run "$tool" why --since tomorrow
	want_rc 2 && want_stderr_has "--since tomorrow: invalid time; examples: "
}
check report_rejects_invalid_device_or_time refused

# Load the report in two frames, one as wide as a phone and one as wide as a desktop screen. Each
# reports its width, its horizontal overflow and the number of rectangles in its charts.
fits() {
	local width
	mkdir "$tmp/page"
	sed 's|</body>|<script>const d=document.documentElement;onload=()=>parent.postMessage([innerWidth,d.scrollWidth-d.clientWidth,d.querySelectorAll("svg rect").length].join(" "),"*")</script>&|' \
		"$tmp/report.html" > "$tmp/page/report.html"
	cat > "$tmp/page/frames.html" <<- 'END'
		<!DOCTYPE html><body><p id="sizes"></p>
		<script>onmessage=e=>{sizes.textContent+="["+e.data+"]"}</script>
		<iframe src="report.html" width="360" height="800" frameborder="0"></iframe>
		<iframe src="report.html" width="1200" height="800" frameborder="0"></iframe>
	END
	timeout -k 5 120 chromium --headless --no-sandbox --disable-gpu --user-data-dir="$tmp/chromium" \
		--virtual-time-budget=5000 --dump-dom "file://$tmp/page/frames.html" > "$tmp/dom" 2> "$tmp/chromium.err" ||
		because "chromium: $(tail -n 3 "$tmp/chromium.err")" || return 1
	for width in 360 1200; do
		grep -qE "\[$width 0 [1-9][0-9]*\]" "$tmp/dom" || because "at $width: $(grep sizes "$tmp/dom" | head -2)" || return 1
	done
}
if command -v chromium > /dev/null; then
	check report_fits_phone_and_desktop_widths fits
else
	skip report_fits_phone_and_desktop_widths "chromium is not installed"
fi
