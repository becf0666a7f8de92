#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Tests the options, metadata and results of the fence agent fence_qdisk, and the commands
# fence-ack, reload and maintenance of qdisk-tool. No qdiskd runs; a script answers on its socket
# with prepared replies. Needs socat.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
command -v socat > /dev/null || skip_all "socat is not installed"
AGENT=$(realpath "${BUILD:-build}/fence_qdisk")
TOOL=$(realpath "${BUILD:-build}/qdisk-tool")
tmp=$(mktemp -d)
trap 'kill $daemon 2> /dev/null; rm -rf "$tmp"' EXIT
sock=$tmp/sock
export COROSYNC_CLUSTER_CONFIG_FILE=$tmp/none	# never use the fence devices of this machine

# The fake daemon records one request per connection. It replies with the first line of
# $tmp/answers, and removes that line unless it is the last one. In a reply, "|" stands for a newline,
# and "-" makes it close the connection instead. The time in a request is left out.
cat > "$tmp/daemon" << 'DAEMON'
#!/bin/sh
request=$(dd bs=512 count=1 2> /dev/null)
echo "$request" | sed -E 's/^(fence-begin n2) [0-9]+$/\1/' >> requests
answer=$(head -n 1 answers)
[ "$(wc -l < answers)" = 1 ] || sed -i 1d answers
[ "$answer" = - ] || echo "$answer" | tr '|' '\n'
DAEMON
chmod 755 "$tmp/daemon"
(cd "$tmp" && exec socat "UNIX-LISTEN:$sock,type=5,fork" EXEC:./daemon) &
daemon=$!
wait_for 20 test -S "$sock"

# agent STATUS REQUESTS TEXT PARAMETER...: run fence_qdisk with these parameters. The daemon's
# replies are read from stdin. Expect this exit status, these comma-separated requests (or "any"),
# and TEXT in the output.
agent() {
	local want=$1 requests=$2 output=$3 code=0
	shift 3
	cat > "$tmp/answers"
	: > "$tmp/requests"
	printf '%s\n' "socket_path=$sock" "$@" | "$AGENT" > "$tmp/output" 2>&1 || code=$?
	{ echo "exit $code, output:"; cat "$tmp/output"; echo "asked:"; cat "$tmp/requests"; } > "$tmp/why"
	[ "$code" = "$want" ] && { [ "$requests" = any ] || [ "$(paste -sd, "$tmp/requests")" = "$requests" ]; } &&
		{ [ -z "$output" ] || grep -qF -- "$output" "$tmp/output"; }
}

plan 39
metadata_is_xml() { "$AGENT" -o metadata > "$tmp/xml" && { ! command -v xmllint > /dev/null || xmllint --noout "$tmp/xml"; } && grep -q '<action name="validate-all"' "$tmp/xml"; }
check metadata_is_xml metadata_is_xml
joins() { printf 'runs x\ndone x\n' | agent 0 "fence-begin n2,fence-begin n2" "" action=reboot plug=n2; }
check fencing_that_runs_is_joined joins
over() { echo 'done x' | agent 0 "fence-begin n2" "" nodename=n2; }
check fence_qdisk_succeeds_immediately_if_node_is_already_fenced over
refused() { echo 'refused the master is n1' | agent 1 "fence-begin n2" "n2: the master is n1" plug=n2; }
check fence_qdisk_reports_rejection_immediately refused
later() { printf 'later no master\nruns x\ndone x\n' | agent 0 "fence-begin n2,fence-begin n2,fence-begin n2" "" plug=n2; }
check fence_qdisk_retries_during_election later
timed_out() { echo 'runs it is being fenced' | agent 1 any "fence_qdisk: n2: it is being fenced" plug=n2 timeout=1; }
check fence_qdisk_fails_on_timeout timed_out
power() { echo 'on x' | agent 0 "fence-power n2" "Status: ON" action=status plug=n2 &&
	echo 'off x' | agent 2 "fence-power n2" "Status: OFF" action=status plug=n2 &&
	echo 'unknown silent' | agent 1 "fence-power n2" "silent" action=status plug=n2; }
check fence_qdisk_status_follows_fence_agent_conventions power
list() { echo 'n1,1' | agent 0 "fence-list" "n1,1" action=list && echo 'n1,1' | agent 0 "fence-list" "" action=monitor; }
check nodes_are_listed list
list_error() { echo 'denied any text, with a comma' | agent 1 "fence-list" "" action=monitor; }
check error_with_a_comma_is_not_taken_for_a_node_list list_error
bad() { echo x | agent 1 "" "no node was specified" action=off &&
	echo x | agent 1 "" "timeout must be given in whole seconds" timeout=soon plug=n2 &&
	echo x | agent 1 "" "unknown action" action=dance &&
	echo 'done x' | agent 0 "fence-begin n2" "colour: unknown parameter, ignored" colour=red plug=n2; }
check fence_qdisk_rejects_invalid_parameters_with_message bad
absent() { ! "$AGENT" -o monitor -S "$tmp/nobody" 2> "$tmp/why" && grep -q "qdiskd is not running on this node" "$tmp/why"; }
check fence_qdisk_reports_missing_daemon absent
power_on() { echo 'on x' | agent 0 "fence-power n2" "Status: ON" action=on plug=n2 &&
	echo 'off x' | agent 1 "fence-power n2" "cannot power it on" action=on plug=n2; }
check fence_qdisk_action_on_succeeds_only_for_a_running_node power_on
yours() { echo 'yours 5' | agent 1 any "n2: cluster.conf has no fence method" action=off port=n2 &&
	grep -qx 'fence-result n2 5 [0-9]* 3' "$tmp/requests"; }
check fence_qdisk_fails_if_it_is_to_run_methods_but_has_none yours
invalid() { echo 'on' | agent 1 "fence-power n2" "is not valid" action=status plug=n2 &&
	echo - | agent 1 "fence-power n2" "no valid reply" action=status plug=n2 &&
	printf 'done\nrefused no\n' | agent 1 "fence-begin n2,fence-begin n2" "n2: no" plug=n2; }
check fence_qdisk_does_not_believe_an_invalid_reply invalid
too_old() { echo '{"error": "unknown request"}' | agent 1 any "after an upgrade, restart qdiskd" plug=n2 timeout=1; }
check daemon_that_does_not_know_the_request_counts_as_absent too_old
validates() { echo x | agent 0 "" "" action=validate-all && echo x | agent 1 "" "timeout must be" action=validate-all timeout=x &&
	{ head -c 70000 /dev/zero | "$AGENT" 2> "$tmp/output"; [ $? = 1 ]; } && grep -q "too many parameters" "$tmp/output"; }
check fence_qdisk_validates_without_asking_the_daemon validates
verbose() { echo 'done x' | agent 0 "fence-begin n2" ": done x" plug=n2 verbose=1 '#plug=n3' &&
	echo 'done x' | agent 0 "fence-begin n2" "" plug=n2 nodename=n3 && [ ! -s "$tmp/output" ]; }
check fence_qdisk_prints_requests_only_if_verbose verbose
several() { echo 'n1,1|n2,2' | agent 0 fence-list "" action=list && [ "$(cat "$tmp/output")" = $'n1,1\nn2,2' ] &&
	echo 'n1,1' | agent 0 fence-list "" action=monitor && [ ! -s "$tmp/output" ] &&
	printf -- '-\nn1,1\n' | agent 0 fence-list,fence-list n1,1 action=list; }
check fence_qdisk_lists_one_node_per_line_and_asks_again several

# This replaces Pacemaker's stonith_admin, which must not be run on this machine. Its exit status
# for a confirmation is in the file "confirms". While the file "stopped" exists, Pacemaker does not run.
mkdir "$tmp/bin"
cat > "$tmp/bin/stonith_admin" << END
#!/bin/sh
[ ! -e $tmp/stopped ] || exit 121
[ "\$1" = --confirm ] || exit 0
echo "\$*" > $tmp/confirmed
exit "\$(cat $tmp/confirms)"
END
chmod 755 "$tmp/bin/stonith_admin"
ln -s "$BUILD"/qdisk-{fence-helper,readconf,run-agent} "$tmp/bin"
clients_unchecked "$tmp/bin"
echo 0 > "$tmp/confirms"

# ack ANSWERS STATUS [OPTION...]: run fence-ack with these answers on stdin, and check its exit
# status. Any request that it sends is recorded in $tmp/requests.
ack() {
	local code=0
	: > "$tmp/requests"
	printf '%b' "$1" | PATH=$tmp/bin:$PATH QDISK_LIBEXECDIR=$tmp/bin "$TOOL" fence-ack n2 --socket "$sock" "${@:3}" > "$tmp/output" 2>&1 || code=$?
	[ "$code" = "$2" ]
}
ack_twice() {
	echo 'ok x' > "$tmp/answers"
	ack 'yes\nabsolutely\n' 0 && grep -q '^fence-ack n2$' "$tmp/requests" && ack '' 0 -y -y && ack 'absolutely\n' 0 -y &&
		ack 'yes\nyes\n' 1 && [ ! -s "$tmp/requests" ] && ack '' 1 -y && [ ! -s "$tmp/requests" ]
}
check fence_ack_asks_twice ack_twice
ack_outdated() { printf 'outdated n2\nok x\n' > "$tmp/answers" && ack "$@" -y -y && grep -q 'newer data on n2' "$tmp/output"; }
ack_discards() {
	ack_outdated '' 1 && ack_outdated 'yes\n' 1 && [ "$(cat "$tmp/requests")" = 'fence-ack n2' ] &&
		ack_outdated 'discard\n' 0 && grep -qx 'fence-ack n2 discard' "$tmp/requests"
}
check fence_ack_asks_before_it_discards_newer_data_even_with_yes ack_discards
ack_refused() {
	echo 'refused its last heartbeat is too recent' > "$tmp/answers"
	rm -f "$tmp/confirmed"
	ack '' 1 -y -y && grep -q "its last heartbeat is too recent" "$tmp/output" && [ ! -e "$tmp/confirmed" ]
}
ack_confirms() {
	echo 'ok n2.example.com 77' > "$tmp/answers"
	ack '' 0 -y -y && [ "$(cat "$tmp/confirmed")" = "--confirm n2.example.com" ]
}
ack_not_confirmed() {
	echo 1 > "$tmp/confirms"
	ack '' 1 -y -y && grep -q "stonith_admin --confirm" "$tmp/output"
}
check fence_ack_confirms_to_pacemaker_with_the_name_in_corosync ack_confirms
check fence_ack_fails_if_pacemaker_rejects_the_confirmation ack_not_confirmed
check fence_ack_reports_rejection_by_daemon ack_refused

# ack_requests STATUS REQUESTS ARG...: run fence-ack with only these arguments. Expect this exit
# status and these requests.
ack_requests() {
	local code=0
	: > "$tmp/requests"
	"$TOOL" fence-ack --socket "$sock" "${@:3}" < /dev/null > "$tmp/output" 2>&1 || code=$?
	[ "$code" = "$1" ] && [ "$(cat "$tmp/requests")" = "$2" ]
}
ack_all() { echo ok > "$tmp/answers" && ack_requests 0 fence-missing --all; }
ack_usage() { ack_requests 2 '' && ack_requests 2 '' --all n2 && ack_requests 2 '' --all -y -y; }
check fence_ack_all_asks_for_the_awaited_nodes ack_all
check fence_ack_rejects_missing_node_and_all_with_node_or_yes ack_usage

# tool STATUS REPLIES REQUESTS TEXT ARG...: run qdisk-tool with the caller's stdin. The daemon gives
# these comma-separated replies. Expect this exit status, these comma-separated requests, and TEXT in
# the output. If TEXT is empty, the output must be empty too.
tool() {
	local code=0
	tr , '\n' <<< "$2" > "$tmp/answers"
	: > "$tmp/requests"
	PATH=$tmp/bin:$PATH QDISK_LIBEXECDIR=$tmp/bin "$TOOL" "${@:5}" --socket "$sock" > "$tmp/output" 2>&1 || code=$?
	echo "${*:5}: exit $code, asked: $(paste -sd, "$tmp/requests"), output: $(cat "$tmp/output")"
	[ "$code" = "$1" ] && [ "$(paste -sd, "$tmp/requests")" = "$3" ] || return 1
	if [ -n "$4" ]; then printed "$4"; else [ ! -s "$tmp/output" ]; fi
}
printed() { [[ $(< "$tmp/output") = *"$1"* ]]; }

echo 0 > "$tmp/confirms"
ack_reports() {
	tool 0 'ok n2 2' 'fence-ack 2' $'recorded node 2 as fenced.\nPacemaker has accepted' fence-ack -y -y 2 && ! printed WARNING &&
		tool 1 x '' 'WARNING: if node n2 is still active' fence-ack n2 < /dev/null &&
		printed $'Have you verified this [NO/yes]? \nCanceled. Nothing was changed.' &&
		tool 1 'outdated n3' 'fence-ack n2' $'may be outdated. If it starts now, newer data on n3\nmay be lost' fence-ack -y -y n2 < /dev/null &&
		tool 1 'refused it runs' 'fence-ack n2' 'qdisk-tool: fence-ack n2: refused: it runs' fence-ack -y -y n2 &&
		tool 1 x '' 'the node name is too long' fence-ack -y -y "$(printf %0256d 0)"
}
ack_unanswered() {
	tool 5 - 'fence-ack n2' 'no valid reply' fence-ack -y -y n2 && ! printed recorded &&
		tool 5 'outdated n2,-' 'fence-ack n2,fence-ack n2 discard' 'no valid reply' fence-ack -y -y n2 <<< discard &&
		tool 5 - fence-missing 'no valid reply' fence-ack --all
}
ack_all_reports() {
	tool 0 ok fence-missing 'qdiskd is not waiting for any node' fence-ack --all &&
		tool 1 'denied only root' fence-missing 'fence-ack: denied only root' fence-ack --all
}
ack_all_names() {
	tool 1 'ok|n2|n3' fence-missing $'following nodes:\nn2\nn3\nWARNING' fence-ack --all <<< n2 && printed Canceled &&
		tool 0 'ok|n2|n3,ok n2 2,ok n3 3' 'fence-missing,fence-ack n2,fence-ack n3' 'node n3 as fenced' fence-ack --all <<< 'n3 n2'
}
ack_all_stops() { tool 1 'ok|n2|n3,refused it runs,ok n3 3' 'fence-missing,fence-ack n2' 'it runs' fence-ack --all <<< 'n2 n3'; }
ack_without_pacemaker() {
	touch "$tmp/stopped"
	tool 0 'ok n2 2' 'fence-ack n2' 'Pacemaker is not running on this node' fence-ack -y -y n2 && rm "$tmp/stopped"
}
ack_pacemaker_first() {
	rm -f "$tmp/confirmed"
	tool 0 'pacemaker n2 2,pacemaker n2 2,ok n2 2' 'fence-ack 2,fence-ack 2,fence-ack 2' 'Pacemaker has accepted' fence-ack -y -y 2 &&
		[ "$(cat "$tmp/confirmed")" = "--confirm n2" ] && touch "$tmp/stopped" &&
		tool 1 'pacemaker n2 2,ok n2 2' 'fence-ack 2' 'qdiskd keeps waiting' fence-ack -y -y 2 && rm "$tmp/stopped"
}
check fence_ack_confirms_to_pacemaker_first_if_the_daemon_says_so ack_pacemaker_first
check fence_ack_warns_and_reports_each_result ack_reports
check fence_ack_fails_if_the_daemon_does_not_reply ack_unanswered
check fence_ack_all_reports_an_empty_list_and_a_rejection ack_all_reports
check fence_ack_all_needs_the_name_of_each_node ack_all_names
check fence_ack_all_stops_at_the_first_rejection ack_all_stops
check fence_ack_reports_that_pacemaker_is_stopped ack_without_pacemaker

reload_waits() {
	tool 0 runs,done reload,reload-wait '' reload && tool 0 'refused early,done' reload,reload-wait '' reload &&
		tool 0 'partial restart it' reload 'reload: restart it' reload && tool 0 'waits for n2' reload 'reload: waits for n2' reload
}
reload_fails() {
	tool 1 'denied only root' reload 'reload: denied only root' reload && tool 5 - reload 'reload: no valid reply' reload &&
		tool 1 'refused tko' "reload$(printf ',reload-wait%.0s' {1..10})" 'reload: refused: tko' reload
}
check reload_waits_for_the_result_and_reports_it reload_waits
check reload_fails_unless_the_daemon_accepts_it reload_fails
check reload_reports_a_daemon_that_restarts tool 0 runs,- reload,reload-wait 'no longer responds' reload

maintenance_waits() {
	tool 0 'ok 7,runs n2,done x' 'maintenance 120 cable,maintenance-wait 7,maintenance-wait 7' 'window has started' maintenance 2m cable &&
		tool 0 'ok 8,done x' 'maintenance 0 ,maintenance-wait 8' 'window has ended' maintenance end
}
maintenance_fails() {
	tool 1 'refused no disk' 'maintenance 90 ' 'maintenance: refused: no disk' maintenance 90s &&
		tool 1 'ok 7,refused replaced' 'maintenance 90 ,maintenance-wait 7' 'refused: replaced' maintenance 90s && ! printed started
}
maintenance_unanswered() {
	tool 5 - 'maintenance 90 ' 'no valid reply' maintenance 90s &&
		tool 5 'ok 7,-' 'maintenance 90 ,maintenance-wait 7' 'no valid reply' maintenance 90s && ! printed started
}
check maintenance_waits_for_the_other_nodes maintenance_waits
check maintenance_reports_a_rejection maintenance_fails
check maintenance_fails_if_the_daemon_does_not_reply maintenance_unanswered
check maintenance_rejects_a_long_duration tool 2 x '' 'at most 24h' maintenance 25h
exit "$tap_failed"
