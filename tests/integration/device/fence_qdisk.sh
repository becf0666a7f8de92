#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Tests the options, metadata and results of the fence agent fence_qdisk, and the prompts of
# "qdisk-tool fence-ack". A script with prepared replies stands in for qdiskd. Needs socat.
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
# $tmp/answers, and removes that line unless it is the last one. The incarnation of n2 is always 5.
cat > "$tmp/daemon" << 'DAEMON'
#!/bin/sh
request=$(dd bs=512 count=1 2> /dev/null)
case $request in "fence-incarnation n2") exec echo ok 5 ;; esac
echo "$request" >> requests
answer=$(head -n 1 answers)
[ "$(wc -l < answers)" = 1 ] || sed -i 1d answers
echo "$answer"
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

plan 20
metadata_is_xml() { "$AGENT" -o metadata > "$tmp/xml" && { ! command -v xmllint > /dev/null || xmllint --noout "$tmp/xml"; } && grep -q '<action name="validate-all"' "$tmp/xml"; }
check metadata_is_xml metadata_is_xml
joins() { printf 'runs x\ndone x\n' | agent 0 "fence n2 5,fence-wait n2 5" "" action=reboot plug=n2; }
check fencing_that_runs_is_joined joins
over() { echo 'done x' | agent 0 "fence n2 5" "" nodename=n2; }
check fence_qdisk_succeeds_immediately_if_node_is_already_fenced over
failed() { printf 'runs x\nmay x\n' | agent 1 "fence n2 5 off,fence-wait n2 5" "qdiskd failed to fence the node" action=off port=n2; }
check fence_qdisk_reports_failed_fencing failed
refused() { echo 'refused the master is n1' | agent 1 "fence n2 5" "n2: the master is n1" plug=n2; }
check fence_qdisk_reports_rejection_immediately refused
later() { printf 'later no master\nruns x\ndone x\n' | agent 0 "fence n2 5,fence n2 5,fence-wait n2 5" "" plug=n2; }
check fence_qdisk_retries_during_election later
pill() { printf 'runs x\ndone x\n' | agent 0 "fence-poison-pill n2 5,fence-wait n2 5" "" plug=n2 method=poison_pill; }
check fence_qdisk_method_lun_requests_poison_pill pill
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
	echo x | agent 1 "" "method must be 'configured' or 'poison_pill'" method=hammer plug=n2 &&
	echo x | agent 1 "" "timeout must be given in whole seconds" timeout=soon plug=n2 &&
	echo x | agent 1 "" "unknown action" action=dance &&
	echo 'done x' | agent 0 "fence n2 5" "colour: unknown parameter, ignored" colour=red plug=n2; }
check fence_qdisk_rejects_invalid_parameters_with_message bad
absent() { ! "$AGENT" -o monitor -S "$tmp/nobody" 2> "$tmp/why" && grep -q "qdiskd is not running on this node" "$tmp/why"; }
check fence_qdisk_reports_missing_daemon absent

# This replaces Pacemaker's stonith_admin, which must not be run on this machine. Its exit status
# for a confirmation is in the file "confirms".
mkdir "$tmp/bin"
cat > "$tmp/bin/stonith_admin" << END
#!/bin/sh
[ "\$1" = --confirm ] || exit 0
echo "\$*" > $tmp/confirmed
exit "\$(cat $tmp/confirms)"
END
chmod 755 "$tmp/bin/stonith_admin"
echo 0 > "$tmp/confirms"

# ack ANSWERS STATUS [OPTION...]: run fence-ack with these answers on stdin, and check its exit
# status. Any request that it sends is recorded in $tmp/requests.
ack() {
	local code=0
	: > "$tmp/requests"
	printf '%b' "$1" | PATH=$tmp/bin:$PATH "$TOOL" fence-ack n2 --socket "$sock" "${@:3}" > "$tmp/output" 2>&1 || code=$?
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
exit "$tap_failed"
