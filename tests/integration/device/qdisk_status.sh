#!/bin/bash
# qdisk-status builds its reply from the JSON status, and not from the text meant for people.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
tmp=$(mktemp -d "${TMPDIR:-/tmp}/qdisk-status.XXXXXX") || exit 1
"$BUILD/tests/device/status_daemon" "$tmp/sock" well &
daemon=$!
trap 'kill $daemon 2> /dev/null; clean_up' EXIT
: > "$tmp/why"

# This wrapper supports only the JSON form of the status.
cat > "$tmp/qdisk-tool" <<-END
	#!/bin/sh
	[ "\$*" = "status --json" ] && exec "$BUILD/qdisk-tool" "\$@" --socket "$tmp/sock"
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

for _ in {1..100}; do [ -S "$tmp/sock" ] || sleep 0.1; done
plan 2
check reply_is_built_from_json_status reply_has 'Node ID: *[1-9]' 'State: *Connected' \
	'Master: *[1-9]' 'LUN: */dev/[^",]*' \
	'Vote: *cast, votes 1, why the master counts on me, expired no, master_wins yes'
kill $daemon
wait $daemon
check state_is_disconnected_without_a_daemon reply_has 'State: *Disconnected' 'Vote: *'
