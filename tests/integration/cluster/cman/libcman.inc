# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# libcman.inc: helpers that drive libcman_client (libcman_client.c) from a test script. Sourced by
# libcman_*.sh and cman_tool.inc.

# shellcheck source=tests/lib/rig/rig.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../../lib/rig/rig.sh"

export LIBCMAN_CLIENT=${LIBCMAN_CLIENT:-$RIG_BUILD/tests/cluster/libcman_client}
declare -A client_in client_out client_pid
reply='' events=''

# libcman_enter "$@": like rig_enter, but first check that libcman_client has been built.
libcman_enter() {
	[ -x "$LIBCMAN_CLIENT" ] || { echo "Bail out! $LIBCMAN_CLIENT is not built"; exit 99; }
	rig_enter "$@"
	set -u
	cp "$LIBCMAN_CLIENT" "$(dirname "$LIBCMAN_CLIENT")/libcman_limits" "$RIG_BUILD/"
	libcman_under
}

# Set up the memory checkers of "make soak SOAK=cman", which two variables control:
#
# LIBCMAN_UNDER  a command under which to run each program that uses libcman. "@" stands for the
#                directory that receives its reports, as in "valgrind -q --log-file=@/%p".
# LIBCMAN_FROM   a build directory with sanitizers. Only libcman and the programs that use it are
#                taken from there.
libcman_under() {
	local found=$RIG_TOP/found
	mkdir -m 1777 "$found"
	export LIBCMAN_UNDER=${LIBCMAN_UNDER:-}
	LIBCMAN_UNDER=${LIBCMAN_UNDER//@/$found}
	[ -n "${LIBCMAN_FROM:-}" ] || return 0
	export ASAN_OPTIONS=log_path=$found/asan UBSAN_OPTIONS=log_path=$found/ubsan:print_stacktrace=1
	cp -P "$LIBCMAN_FROM"/{libcman.so.3,libcman.so.3.0,cman_tool,fence_node} \
		"$LIBCMAN_FROM"/tests/cluster/libcman_{client,limits} "$RIG_BUILD/"
}
# libcman_done: report any findings of the memory checkers, and finish the TAP output.
libcman_done() {
	[ -z "$LIBCMAN_UNDER${LIBCMAN_FROM:-}" ] || check no_error_and_no_leak_was_found found_nothing
	tap_done
}
found_nothing() {
	local file
	for file in "$RIG_TOP"/found/*; do
		[ -s "$file" ] || continue
		sed 's/^/# /' "$file"
		return 1
	done
}

# client NAME NODE [WRAPPER...]: start libcman_client on a node. It exits when the scenario ends.
client() {
	local name=$1 node=$2 in out
	shift 2
	# shellcheck disable=SC2086	# a list of words
	[ $# -gt 0 ] || set -- ${LIBCMAN_UNDER:-}
	rm -f "$RIG_ST/$name".{in,out}
	mkfifo "$RIG_ST/$name.in" "$RIG_ST/$name.out"
	exec {in}<> "$RIG_ST/$name.in" {out}<> "$RIG_ST/$name.out"
	# Close the inherited pipe descriptors, or the clients would never see end-of-file on stdin.
	(
		local fd
		for fd in "${client_in[@]}" "${client_out[@]}" "$in" "$out"; do exec {fd}>&-; done
		node_exec "$node" env LD_LIBRARY_PATH="$RIG_BUILD" "$@" "$RIG_BUILD/libcman_client" \
			< "$RIG_ST/$name.in" > "$RIG_ST/$name.out" 2> "$RIG_ST/$name.err"
	) &
	client_pid[$name]=$!
	client_in[$name]=$in
	client_out[$name]=$out
}

# tell NAME "HANDLE CALL ARGUMENT...": send a call to a client without waiting. "hear" reads the
# reply.
tell() { echo "$2" >&"${client_in[$1]}"; }

# hear NAME [SECONDS]: read a reply. Set $reply to "RESULT ERROR MS MORE", and $events to the lines
# that callbacks printed before it.
hear() {
	local line
	reply='' events=''
	while IFS= read -r -t "${2:-20}" line <&"${client_out[$1]}"; do
		case $line in
		'= '*) reply=${line#= }; return 0 ;;
		*) events+=$line$'\n' ;;
		esac
	done
	diag "$1 does not answer; its stderr: $(tail -n 3 "$RIG_ST/$1.err")"
	return 1
}

# say NAME CALL: send a call and read its reply.
say() { tell "$1" "$2" && hear "$1"; }

# expect NAME CALL "RESULT ERROR": succeed if the call has this return value and errno.
expect() {
	say "$1" "$2" || return 1
	[ "${reply%% *} $(cut -d ' ' -f 2 <<< "$reply")" = "$3" ] && return 0
	diag "$1: $2: got $reply, want $3"
	return 1
}

# works NAME CALL: succeed if the call returns 0.
# gives NAME CALL MORE: succeed if the call returns 0 and has this additional output.
works() { expect "$1" "$2" "0 -"; }
gives() {
	works "$1" "$2" || return 1
	[ "$(cut -d ' ' -f 4- <<< "$reply" | sed 's/ *$//')" = "$3" ] && return 0
	diag "$1: $2: got $reply, want $3"
	return 1
}

# refused NAME CALL ERRNO: succeed if the call returns -1 with this errno.
refused() { expect "$1" "$2" "-1 $3"; }

# listener NAME NODE: start a client and enable notifications on its handle 0.
listener() {
	client "$1" "$2"
	works "$1" "0 init"
	works "$1" "0 notify x"
}

# took_ms MIN MAX: succeed if the last call took between MIN and MAX ms.
took_ms() {
	local ms
	ms=$(cut -d ' ' -f 3 <<< "$reply")
	[ "$ms" -ge "$1" ] && [ "$ms" -le "$2" ] && return 0
	diag "took $ms ms, want $1 to $2"
	return 1
}

# await_event NAME HANDLE LINE: dispatch until a callback prints this line. $events has all
# lines that callbacks printed meanwhile.
await_event() {
	local limit=$((SECONDS + 15)) seen=''
	while [ $SECONDS -lt $limit ]; do
		say "$1" "$2 ready 500" && say "$1" "$2 dispatch 1" || return 1
		seen+=$events
		events=$seen
		grep -qxF -- "$3" <<< "$seen" && return 0
	done
	diag "$1: no line '$3' in: $seen"
	return 1
}

# end NAME: close the client's stdin, wait for it to exit, and return its exit status.
end() {
	local fd=${client_in[$1]}
	exec {fd}>&-
	wait "${client_pid[$1]}"
}
