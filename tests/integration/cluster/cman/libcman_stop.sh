#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Test libcman while corosync shuts down, is killed, or does not respond.
#
# The script first suspends corosync on node 2 and starts one program for each kind of call. While
# those calls wait for their timeouts, it shuts down node 1 in each possible way.

# shellcheck source=tests/integration/cluster/cman/libcman.inc
. "$(dirname "$0")/libcman.inc"
libcman_enter "$@"

# limits_ready MODE: start libcman_limits on node 2, and wait until it has prepared its calls.
# limits_go MODE: let it make the calls.
# limits_hold MODE: succeed if all functions behaved as libcman(3) specifies.
declare -A limits_in
limits_ready() {
	local in
	mkfifo "$RIG_ST/limits.$1.in"
	exec {in}<> "$RIG_ST/limits.$1.in"
	# shellcheck disable=SC2086	# a list of words
	node_exec 2 env LD_LIBRARY_PATH="$RIG_BUILD" ${LIBCMAN_UNDER:-} "$RIG_BUILD/libcman_limits" "$1" ${LIBCMAN_UNDER:+10} \
		< "$RIG_ST/limits.$1.in" > "$RIG_ST/limits.$1" &
	limits_in[$1]=$in
	await 180 grep -qx ready "$RIG_ST/limits.$1"
}
limits_go() { echo go >&"${limits_in[$1]}"; }
limits_hold() {
	await 45 grep -qx end "$RIG_ST/limits.$1" || diag "some calls have not returned:"
	sed 's/^/# /' "$RIG_ST/limits.$1"
	[ "$(grep -c '^good ' "$RIG_ST/limits.$1")" = 42 ]
}

stop_node_two() {
	local name
	for name in votes waits; do
		client "$name" 2
		works "$name" "0 init"
	done
	works waits "0 notify x"
	limits_ready stopped
	service_signal corosync 2 STOP
	tell votes "0 device"
	limits_go stopped
}

# ---- node 1, shut down ----

# shut_down_by NAME: the client's shutdown call must succeed, and corosync must exit.
shut_down_by() {
	hear "$1"
	[[ $reply == "0 - "* ]]
	await 30 service_ended corosync 1
}

shutdown_that_all_agree_to_ends_corosync() {
	listener a 1
	client c 1
	works a "0 answer 1"
	works c "0 admin"
	tell c "0 shutdown 0"
	await_event a 0 "event 0 TRY_SHUTDOWN 0"
	shut_down_by c
	expect a "0 ready 5000" "1 -"
	refused a "0 dispatch 1" EHOSTDOWN
	refused a "0 is_active" EHOSTDOWN
	works a "0 finish"
	refused a "0 init" ECONNREFUSED
}
forced_shutdown_ignores_veto() {
	listener a 1
	client c 1
	works a "0 answer 0"
	works c "0 admin"
	tell c "0 shutdown 3"
	await_event a 0 "event 0 TRY_SHUTDOWN 1"
	shut_down_by c
}
finish_counts_as_consent_to_shutdown() {
	listener a 1
	client c 1
	works c "0 admin"
	tell c "0 shutdown 0"
	expect a "0 ready 5000" "1 -"
	works a "0 finish"
	shut_down_by c
}
leave_does_not_wait_for_consent_of_clients() {
	listener a 1
	client c 1
	works c "0 admin"
	works c "0 leave"
	took_ms 0 4000
	await 30 service_ended corosync 1
}

calls_of_all_kinds_leave_nothing_behind() {
	# shellcheck disable=SC2046	# a list of words
	client a 1 $([ -n "${LIBCMAN_FROM:-}" ] ||
		echo valgrind -q --leak-check=full --errors-for-leak-kinds=definite,possible --error-exitcode=99)
	works a "0 init"
	works a "1 admin"
	works a "0 notify x"
	works a "0 confchg x"
	works a "0 bind 11 x"
	works a "0 notify x"
	expect a "0 send 11 0 hello" "33 -"
	expect a "1 is_listening 0 11" "1 -"
	works a "1 register dev 2"
	works a "1 poll 1"
	works a "1 poll 0"
	works a "1 unregister"
	await_event a 0 "data 0 11 1 hello"
	works a "0 extra"
	works a "0 nodes"
	works a "1 fenced 1 5 x"
	works a "1 fenceinfo 1 x"
	expect a "0 send 11 0 unread" "34 -"
	works a "0 finish"
	works a "1 finish"
	end a || { sed 's/^/# /' "$RIG_ST/a.err"; return 1; }
}

# ---- node 2, whose corosync does not respond ----

stopped_corosync_ends_each_call_within_ten_seconds() {
	limits_hold stopped
	hear votes
	[[ $reply == "-1 EHOSTDOWN "* ]]
	took_ms 7400 10000
}
stopped_corosync_is_gone_for_the_handle() {
	refused votes "0 is_active" EHOSTDOWN
	took_ms 0 3000
	expect votes "0 ready 0" "1 -"
	refused votes "0 dispatch 1" EHOSTDOWN
	works votes "0 finish"
	took_ms 0 3000
}
resumed_corosync_accepts_new_handles() {
	service_signal corosync 2 CONT
	await 30 init_works
	expect votes "1 is_active" "1 -"
	works votes "1 finish"
}
init_works() { say votes "1 init" && [[ $reply == "0 - "* ]]; }

# The death of corosync must end both a blocking dispatch and every other call in progress.
corosync_that_dies_ends_each_wait_and_call() {
	tell waits "0 dispatch 2"
	limits_ready killed
	limits_ready gone
	service_signal corosync 2 STOP
	limits_go killed
	sleep 0.3 # let the programs enter their calls
	service_signal corosync 2 KILL
	hear waits
	while [[ $reply == "1 - "* ]]; do say waits "0 dispatch 2"; done # drain earlier events
	[[ $reply == "-1 EHOSTDOWN "* ]]
	refused waits "0 version" EHOSTDOWN
	took_ms 0 1000
	works waits "0 finish"
	await 15 service_ended corosync 2
	limits_go gone
	limits_hold killed
	limits_hold gone
}

rig_start 2 transport=udpu token=1000 v=3000 y=1000 fence=none
corosync_start 1 2
check programs_wait_for_a_stopped_corosync stop_node_two
for name in calls_of_all_kinds_leave_nothing_behind shutdown_that_all_agree_to_ends_corosync \
	forced_shutdown_ignores_veto finish_counts_as_consent_to_shutdown leave_does_not_wait_for_consent_of_clients; do
	if service_ended corosync 1; then corosync_start 1; fi
	scenario $name
done
for name in stopped_corosync_ends_each_call_within_ten_seconds stopped_corosync_is_gone_for_the_handle \
	resumed_corosync_accepts_new_handles corosync_that_dies_ends_each_wait_and_call; do
	scenario $name
done
libcman_done
