#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Tests "qdisk-tool status --get", and that qdisk-status builds its reply with it and not from the
# text meant for people.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
tmp=$(mktemp -d "${TMPDIR:-/tmp}/qdisk-status.XXXXXX") || exit 1
"$BUILD/tests/device/status_daemon" "$tmp/sock" well &
daemon=$!
trap 'kill $daemon 2> /dev/null; clean_up' EXIT
: > "$tmp/why"

# This wrapper supports only the form of the status that is meant for scripts.
cat > "$tmp/qdisk-tool" <<-END
	#!/bin/sh
	[ "\$1 \$2" = "status --get" ] && exec "$BUILD/qdisk-tool" "\$@" --socket "$tmp/sock"
END
chmod 755 "$tmp/qdisk-tool"

# reply_has REGEX...: each expression matches a whole line of the reply.
reply_has() {
	local line
	echo "status verbose" | PATH=$tmp:$PATH ../../../qdiskd/packages/pcs/qdisk-status > "$tmp/reply"
	for line; do
		grep -qx "$line" "$tmp/reply" || because "no '$line' in: $(cat "$tmp/reply")" || return 1
	done
}

# get_prints TEXT KEY...: the command succeeds, and prints TEXT with a newline in place of each "|".
get_prints() {
	local found options=() key
	for key in "${@:2}"; do options+=(--get "$key"); done
	"$BUILD/qdisk-tool" status --socket "$tmp/sock" "${options[@]}" > "$tmp/values" || return 1
	found=$(tr '\n' '|' < "$tmp/values")
	[ "$found" = "$1" ] || because "it prints '$found', not '$1'"
}
# get_fails STATUS ARGUMENT...: the command exits with STATUS, and prints nothing on standard output.
get_fails() {
	"$BUILD/qdisk-tool" "${@:2}" --socket "$tmp/sock" --get master > "$tmp/values"
	[ $? = "$1" ] && [ ! -s "$tmp/values" ]
}

# state_is STATE FILTER: the reply has this state if the jq filter is applied to a healthy status.
state_is() { jq -c "$2" "$tmp/healthy" > "$tmp/status" && reply_has "State: *$1"; }

for _ in {1..100}; do [ -S "$tmp/sock" ] || sleep 0.1; done
plan 17
check get_prints_one_line_per_key get_prints 'cast|true|2|' vote.state corosync.quorate corosync.quorum
check get_separates_array_elements_by_spaces get_prints '1 2|n1 n2|' visible nodes.name
check get_separates_members_by_commas get_prints '1,n1,true 2,n2,true|cast,1|' nodes.id,name,up vote.state,votes
check get_prints_empty_line_for_missing_value get_prints '|||||' nothing master.nothing last_fence vote fencing
check get_is_rejected_with_json get_fails 2 status --json
check get_is_rejected_by_other_commands get_fails 2 metrics
check get_is_rejected_more_than_32_times get_fails 2 status -g{1..32}
check reply_is_built_from_json_status reply_has 'Node ID: *[1-9]' 'State: *Connected' \
	'Master: *[1-9]' 'LUN: */dev/[^",]*' \
	'Vote: *cast, votes 1, reason the master counts on me, expired no, master_wins yes'
check reply_begins_with_ok test "$(head -n 1 "$tmp/reply")" = OK
"$BUILD/qdisk-tool" status --json --socket "$tmp/sock" > "$tmp/healthy"
kill $daemon
wait $daemon
rm -f "$tmp/sock"
"$BUILD/tests/device/status_daemon" "$tmp/sock" file "$tmp/status" &
daemon=$!
for _ in {1..300}; do state_is Connected . && break; sleep 0.1; done
check state_is_connected_if_only_a_peer_lacks_the_disk state_is Connected '.node_id = 1 | .nodes[1].disk = "FAILS"'
check state_is_disconnected_if_the_disk_fails state_is Disconnected '.node_id = 1 | .nodes[0].disk = "FAILS"'
check state_is_disconnected_if_the_disk_hangs state_is Disconnected '.node_id = 2 | .nodes[1].disk = "HANGS"'
check state_is_disconnected_in_outage_mode state_is Disconnected '.node_id = 1 | .nodes[1].disk = "?"'
check state_is_disconnected_if_the_vote_has_expired state_is Disconnected '.vote.expired = true'
check state_is_disconnected_without_corosync state_is Disconnected '.corosync.connected = false'
kill $daemon
wait $daemon
check state_is_disconnected_without_a_daemon reply_has 'State: *Disconnected' 'Vote: *'
check get_prints_nothing_without_a_daemon get_fails 5 status
