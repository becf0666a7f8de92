#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Tests the incident report of "qdisk-tool why". It must explain what happened. The HTML version
# must load no external resources, and escape all untrusted text. Needs root and loop devices.
# shellcheck disable=SC2015
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
plan 10
# shellcheck source=tests/integration/device/report.inc
. ./report.inc

lines() { sed 's/<[^>]*>//g' "$tmp/report.html"; }

first_lines() {
	report_make || return 1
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
