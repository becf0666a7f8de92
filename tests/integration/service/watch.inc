# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# watch.inc: observe the service of clusters.inc, without relying on Pacemaker.
# shellcheck disable=SC2034	# variables of the callers

DATABASE_STATE=/run/rig-database.state

# server_pid_read NODE: set server_pid to the pid of the web server, or fail. It is read from the
# node's file system, because Pacemaker may be wrong about it, and the node may be paused. This runs
# five times a second in each of many clusters, so it starts no process.
server_pid_read() {
	local init
	server_pid=''
	read -r init < "$RIG_ST/n$1/pid" && read -r server_pid < "/proc/$init/root/run/rig-web.pid"
} 2> /dev/null

# is_promoted NODE: is the database promoted on the node? It is read in the same way.
is_promoted() {
	local init state
	read -r init < "$RIG_ST/n$1/pid" && read -r state < "/proc/$init/root$DATABASE_STATE" && [ "$state" = Promoted ]
} 2> /dev/null

# servers_watch: record in the events when a web server ends, and when the service runs twice. This
# runs in the background, because a fault with several steps takes a while.
servers_watch() {
	local n running promoted server_pid previous=() twice=''
	while :; do
		running=0 promoted=0
		for ((n = 1; n <= RIG_N; n++)); do
			! server_pid_read "$n" || running=$((running + 1))
			! is_promoted "$n" || promoted=$((promoted + 1))
			[ "${previous[n]:-$server_pid}" = "$server_pid" ] || mark "n$n service ends"
			previous[n]=$server_pid
		done
		if [ -z "$twice" ] && ((running > 1 || promoted > 1)); then
			twice=1
			mark "the service runs twice"
		fi
		nap 0.2
	done
}

# watch_begin SERVICE_NODE: start the watchers, and add their pids to the array $watchers.
watch_begin() {
	server_pid_read "$1"
	servers_watch &
	watchers+=($!)
}

service_has_ended() { grep -q " n$1 service ends" "$RIG_ST/events"; }	# NODE

# answers_read: read the client's new answers from descriptor 7. Set serving to the node that sent
# the last page, or to nothing after eight failures in a row. A single request that the client loses
# on a busy machine does not count as an outage.
answers_read() {
	local answer
	while read -r answer <&7; do
		case $answer in
		*' page served by n'*) serving=${answer##*n} failures=0 ;;
		*) [ $((++failures)) -lt 8 ] || serving='' ;;
		esac
	done
}

logs_print() {
	tail -n 25 "$RIG_ST"/{events,fence.log} "$RIG_ST"/n?/{console,{qdiskd,tool,add,request}.out} 2> /dev/null
	grep -sE '\s(notice|warning|error|crit): ' "$RIG_ST"/n?/pacemaker.log | cut -c "$((${#RIG_ST} + 2))-300" | tail -n 80
}
