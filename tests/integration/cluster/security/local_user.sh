#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# local_user.sh: check that an unprivileged local user can neither disrupt qdiskd, nor control
# it, nor read its secrets. See also foreign_sockets.sh.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
export LOCAL_USER=${LOCAL_USER:-$RIG_BUILD/tests/cluster/local_user}
cluster_enter "$@"
HEURISTICS=$(cd "$(dirname "$0")/../../../../heuristics" && pwd)

# user_begin NODE GROUP COMMAND...: run the command in the background as the user "nobody", and wait
# until it prints "ready".
user_begin() {
	local n=$1 group=$2
	shift 2
	: > "$RIG_ST/n$n/user.out"
	node_exec "$n" setpriv --reuid 65534 --regid "$group" --clear-groups "$@" > "$RIG_ST/n$n/user.out" 2>&1 < /dev/null &
	await 180 grep -q '^ready$' "$RIG_ST/n$n/user.out" || { sed 's/^/# user: /' "$RIG_ST/n$n/user.out"; return 1; }
}
user_gone() { refute node_exec "$1" pgrep -u 65534 > /dev/null; }
user_end() {
	node_exec "$1" pkill -KILL -u 65534
	await 90 user_gone "$1"
}

all_agree() { two_agree; }
cluster_starts() {
	corosync_start 1 2
	qdiskd_start 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) two_agree
}

# A user can lock any readable file. That must block neither qdiskd's startup nor a heuristic.
locks_of_a_user_block_neither_startup_nor_heuristic() {
	qdiskd_stop 2
	# shellcheck disable=SC2016	# for the shell in the node
	user_begin 2 65534 bash -c '
		for f in /run /run/* /run/qdiskd/* "/sys/class/block/$1" "/sys/class/block/$1"/*; do
			[ ! -p "$f" ] && { exec {fd}< "$f"; } 2> /dev/null && flock -n $fd && locked="$locked $f "
		done
		[[ $locked == *" /run/qdiskd "* && $locked == *" /sys/class/block/$1 "* ]] && echo ready
		exec sleep 600' bash "${RIG_LOOP##*/}"
	qdiskd_start 2
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) two_agree
	node_exec 2 "$HEURISTICS/qdisk-san" -w 30 "$RIG_LOOP"
	user_end 2
}

# After a crash, the PID in qdiskd's file can become that of a user's process with the same name.
process_of_a_user_is_not_taken_for_qdiskd() {
	qdiskd_stop 2
	node_exec 2 cp /bin/bash /run/qdiskd-of-a-user
	# shellcheck disable=SC2016	# for the shell in the node
	user_begin 2 65534 /run/qdiskd-of-a-user -c 'echo $$; echo ready; sleep 600; :'
	head -n 1 "$RIG_ST/n2/user.out" | node_exec 2 tee /run/qdiskd.pid > /dev/null
	refute node_exec 2 "$RIG_BUILD/qdisk-tool" reload
	user_end 2
	qdiskd_start 2
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) two_agree
}

# The names of libqb's files contain the pid. The user creates those files for the next 1000 pids.
files_of_a_user_do_not_block_startup() {
	local first started=0
	qdiskd_stop 2
	# shellcheck disable=SC2016	# for the shell in the node
	user_begin 2 65534 bash -c '
		echo $$
		for ((pid = $$; pid < $$ + 1000; pid++)); do
			for f in {/dev/shm/qb-qdiskd,/tmp/qdiskd}-$pid-blackbox-{header,data}; do : > "$f"; done
		done
		echo ready'
	first=$(head -n 1 "$RIG_ST/n2/user.out")
	qdiskd_start 2
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) two_agree && started=$(service_pid qdiskd 2)
	node_exec 2 find /dev/shm /tmp -ignore_readdir_race -maxdepth 1 -user 65534 -name '*-blackbox-*' -delete
	[ "$started" -gt "$first" ]
	[ "$started" -lt "$((first + 1000))" ]
}

# busiest NODE: print "POLICY TICKS" of the daemon's thread that has used most processor time.
busiest() {
	node_exec "$1" sh -c "cat /proc/$(service_pid qdiskd "$1")/task/*/stat" |
		awk '$14 + $15 > most { most = $14 + $15; policy = $41 } END { print policy + 0, most + 0 }'
}
# Succeed once a thread has used so much CPU time that the user's requests must be the cause. Normal
# operation needs a hundredth of that.
busy() { [ "$(busiest "$1" | cut -d ' ' -f 2)" -gt 300 ]; }

status_requests_are_served_without_realtime_priority() {
	for _ in 1 2 3 4 5 6; do user_begin 2 65534 "$LOCAL_USER" ask /run/qdiskd/status.sock; done
	await 360 busy 2
	[ "$(busiest 2 | cut -d ' ' -f 1)" = 0 ]	# SCHED_OTHER
	[ "$(qdisk_status 2 .node_id)" = 2 ]
	user_end 2
}

as_user() {
	local n=$1
	shift
	node_exec "$n" setpriv --reuid 65534 --regid 65534 --clear-groups timeout 30 "$@"
}
user_status() { as_user "$1" "$RIG_BUILD/qdisk-tool" status --json | jq -r "$2"; }
user_status_is() { [ "$(user_status "$1" "$2")" = "$3" ]; }

# user_sends NODE SOCKET REQUEST: print the daemon's reply.
user_sends() { printf %s "$3" | as_user "$1" socat -t 20 - "UNIX-CONNECT:/run/qdiskd/$2,type=5"; }

descriptors_from_a_user_block_neither_socket() {
	user_begin 1 65534 "$LOCAL_USER" linger /run/qdiskd/status.sock
	await 9 user_status_is 1 .node_id 1
	node_exec 1 "$RIG_BUILD/fence_qdisk" -o monitor
	user_end 1
}

# Root's tools work while nothing serves the public socket.
root_does_not_depend_on_the_public_socket() {
	local failed=0
	node_exec 1 mv /run/qdiskd/status.sock /run/qdiskd/moved.sock
	status_is 1 .node_id 1 && node_exec 1 "$RIG_BUILD/fence_qdisk" -o monitor || failed=1
	node_exec 1 mv /run/qdiskd/moved.sock /run/qdiskd/status.sock
	return $failed
}

# all_requests_rejected NODE SOCKET: as the user, send every request except "status", and succeed if
# qdiskd rejects them all.
all_requests_rejected() {
	local request reply victim
	victim=n$(others "$1")
	for request in fence-{begin,wait,power,ack,result,incarnation,heartbeat}" $victim" "drill $victim" fence-list fence-missing \
		"fence-tested 1 13 broken" {reload,maintenance}-wait reload "maintenance 60"; do
		reply=$(user_sends "$1" "$2" "$request")
		[ "$reply" = "refused only root may make this request" ] || { diag "$2: $request: $reply"; return 1; }
	done
}

privileged_requests_from_a_user_are_rejected() {
	local master
	master=$(a_master)
	refute as_user "$master" "$RIG_BUILD/fence_qdisk" -o off -n "n$(others "$master")" 2> "$RIG_ST/output"
	grep -q 'only root' "$RIG_ST/output"
	all_requests_rejected "$master" status.sock
	refute user_sends "$master" control.sock status 2> "$RIG_ST/output"
	grep -q 'Permission denied' "$RIG_ST/output"
	# The daemon checks the user id too, in case an administrator changes the mode.
	node_exec "$master" chmod 666 /run/qdiskd/control.sock
	all_requests_rejected "$master" control.sock
	node_exec "$master" chmod 600 /run/qdiskd/control.sock
	no_node_fenced "$since"
	status_is "$master" .maintenance_s 0
}

# no_secret_in COMMAND...: the output shows the heuristic, but not its argument.
no_secret_in() {
	"$@" > "$RIG_ST/output" || :
	grep -qF '"true ..."' "$RIG_ST/output"
	refute grep -q s3cret "$RIG_ST/output"
}

secrets_in_the_configuration_are_shown_only_to_root() {
	status_is 1 '.heuristics[0].program' 'true s3cret'
	no_secret_in as_user 1 "$RIG_BUILD/qdisk-tool" status --json
	no_secret_in node_exec 1 "$RIG_BUILD/qdisk-tool" metrics
	# The reason for rejecting a file quotes the file.
	sed -i 's/<heuristic /&tko="s3cret" /' "$RIG_ST/n1/cluster.conf"
	refute node_exec 1 "$RIG_BUILD/qdisk-tool" reload 2> "$RIG_ST/output"
	await 15 status_is 1 '.config_rejected | tostring | contains("s3cret")' true
	await 15 user_status_is 1 '.config_rejected != null' true
	no_secret_in as_user 1 "$RIG_BUILD/qdisk-tool" status --json
	sed -i 's/tko="s3cret" //' "$RIG_ST/n1/cluster.conf"
	node_exec 1 "$RIG_BUILD/qdisk-tool" reload
}

cluster_start 2 votes=1 heuristics='<heuristic program="true s3cret" score="1" interval="2"/>'
scenario cluster_starts
scenario descriptors_from_a_user_block_neither_socket
scenario root_does_not_depend_on_the_public_socket
scenario privileged_requests_from_a_user_are_rejected
scenario secrets_in_the_configuration_are_shown_only_to_root
scenario locks_of_a_user_block_neither_startup_nor_heuristic
scenario process_of_a_user_is_not_taken_for_qdiskd
scenario files_of_a_user_do_not_block_startup
scenario status_requests_are_served_without_realtime_priority
tap_done
