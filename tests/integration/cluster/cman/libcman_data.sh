#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Test libcman's data messages, ports and administrative calls, with programs on two corosync nodes.

# shellcheck source=tests/integration/cluster/cman/libcman.inc
. "$(dirname "$0")/libcman.inc"
libcman_enter "$@"

fnv_of_rig=57019 sum_of_rig=769

# Start a program on each node, with client handle 0.
both() {
	client a 1
	client b 2
	works a "0 init"
	works b "0 init"
}

# ---- data ----

data_reaches_all_nodes_and_the_sender() {
	both
	works a "0 bind 11 x"
	works b "0 bind 11 x"
	expect a "0 send 11 0 hello" "33 -"
	await_event a 0 "data 0 11 1 hello"
	await_event b 0 "data 0 11 1 hello"
}
data_for_one_node_reaches_it_only() {
	both
	works a "0 bind 11 x"
	works b "0 bind 11 x"
	expect a "0 send 11 2 one" "31 -"
	expect a "0 send 11 1 own" "31 -"
	expect a "0 send 0 0 all" "31 -"
	await_event b 0 "data 0 11 1 one"
	await_event a 0 "data 0 11 1 own"
	[[ $events != *one* ]]
}
data_from_a_handle_without_a_port_comes_from_port_0() {
	both
	works b "0 bind 11 x"
	expect a "0 send 11 0 guest" "33 -"
	expect a "0 send 11 2 again" "33 -"
	await_event b 0 "data 0 0 1 guest"
	[[ $events == *again* ]] || await_event b 0 "data 0 0 1 again"
}
data_from_another_port_names_it() {
	both
	works a "0 bind 177 x"
	works b "0 bind 178 x"
	expect a "0 send 178 2 over" "32 -"
	await_event b 0 "data 0 177 1 over"
	works a "0 dispatch 1"
	[ -z "$events" ]
}
data_from_another_handle_of_the_process_arrives() {
	client a 1
	works a "0 init"
	works a "1 init"
	works a "0 bind 11 x"
	expect a "1 send 11 0 inside" "34 -"
	await_event a 0 "data 0 0 1 inside"
}
data_keeps_its_order_and_stays_while_ignored() {
	local i
	both
	works b "0 bind 11 x"
	for i in 1 2 3 4 5; do expect a "0 send 11 2 $i" "29 -"; done
	works b "0 notify x"
	until say b "0 dispatch 8" && say b "0 ready 100" && [ "${reply%% *}" = 1 ]; do :; done
	await_event b 0 "data 0 0 1 5"
	[ "$(tr -d '\n' <<< "$events")" = "data 0 0 1 1data 0 0 1 2data 0 0 1 3data 0 0 1 4data 0 0 1 5" ]
}
data_of_1492_bytes_goes_and_one_more_does_not() {
	both
	works b "0 bind 11 x"
	expect a "0 send 11 2 bytes:1492" "1520 -"
	await_event b 0 "data 0 0 1 (1492 bytes)"
	refused a "0 send 11 2 bytes:1493" EMSGSIZE
	expect a "0 send 11 2 bytes:0" "28 -"
	refused a "0 send 0 2 x" EINVAL
	refused a "0 send 11 -1 x" EINVAL
	refused a "0 send 11 2 NULL" EINVAL
}
data_after_the_end_of_receiving_does_not_come() {
	both
	works b "0 bind 11 x"
	works b "0 unbind"
	expect a "0 is_listening 2 11" "1 -"
	expect a "0 send 11 2 lost" "32 -"
	# Messages are ordered, so once "mark" has arrived, "lost" would have arrived too.
	works b "1 init"
	works b "1 bind 12 x"
	expect a "0 send 12 2 mark" "32 -"
	await_event b 1 "data 1 0 1 mark"
	works b "0 dispatch 1"
	works b "0 bind 11 x"
	expect a "0 send 11 2 found" "33 -"
	await_event b 0 "data 0 0 1 found"
	[[ $events != *lost* ]]
}
data_beyond_128_messages_stays_with_corosync() {
	local i seen=0
	both
	works a "0 bind 11 x"
	works b "0 bind 11 x"
	works b "0 notify x"
	for i in $(seq 150); do tell a "0 send 11 2 m$i"; done
	for i in $(seq 150); do hear a; done
	until say b "0 dispatch 8" && [ "${reply%% *}" = 0 ]; do :; done
	refused b "0 dispatch 10" ENOBUFS
	while [ $seen -lt 150 ]; do
		expect b "0 ready 5000" "1 -"
		say b "0 dispatch 1"
		seen=$((seen + $(grep -c '^data' <<< "$events")))
	done
	[ "$seen" = 150 ]
}

# ---- ports ----

port_has_one_owner_on_a_node() {
	both
	client c 1
	works c "0 init"
	works c "1 init"
	works a "0 bind 11 x"
	works b "0 bind 11 x"
	refused c "0 bind 11 x" EADDRINUSE
	works c "0 bind 12 x"
	refused c "0 bind 13 x" EADDRINUSE
	refused c "1 bind 12 x" EADDRINUSE
	refused c "1 bind 0 x" EINVAL
	refused c "1 bind 14 NULL" EINVAL
	works a "0 finish"
	works c "1 bind 11 x"
}
port_that_two_bind_at_once_goes_to_one() {
	local name won=0
	client a 1
	client c 1
	works a "0 init"
	works c "0 init"
	tell a "0 bind 20 x"
	tell c "0 bind 20 x"
	for name in a c; do
		hear $name
		case $reply in
		'0 - '*) won=$((won + 1)) ;;
		'-1 EADDRINUSE '*) ;;
		*) return 1 ;;
		esac
	done
	[ $won = 1 ]
}
port_that_is_bound_is_listened_to() {
	both
	works b "0 bind 11 x"
	expect a "0 is_listening 2 11" "1 -"
	works a "0 is_listening 0 11"
	works a "0 is_listening 2 12"
	expect a "0 is_listening 1 0" "1 -"
	refused a "0 is_listening 77 11" ENOENT
	expect b "0 is_listening 0 11" "1 -"
	works b "0 extra"
	[[ $reply == *ports=0,11, ]]
	works a "0 extra"
	[[ $reply == *ports=0, ]]
}
# Make the calls in a thread with a 64 KiB stack, part of which old programs used for themselves.
every_call_works_on_a_small_stack() {
	local call
	client a 1 env "LIBCMAN_STACK=${LIBCMAN_FROM:+10}65536"	# sanitizers need more
	works a "0 init"
	works a "1 admin"
	works a "0 notify x"
	works a "0 confchg x"
	works a "0 bind 11 x"
	expect a "0 send 11 0 hello" "33 -"
	expect a "0 send 12 0 guest" "33 -"
	await_event a 0 "data 0 11 1 hello"
	for call in nodes cluster version extra "addresses 1" "fenceinfo 1 x" "disallowed 1" "register old 2" device; do
		works a "1 $call"
	done
	for call in "poll 1" "poll 0" unregister "fenced 1 5 x" "debuglog 0" "set_version 6.2.0 0" "set_votes 1 1" \
		"set_expected 2" "kill 77" "replyto 1" stop_notify stop_confchg unbind finish; do
		say a "1 $call" # the call must return, but may fail
	done
	expect a "0 is_listening 1 11" "1 -"
	say a "0 is_quorate"
	works a "0 finish"
	end a
}
# Another node binds the port, but this program has not asked for events.
dispatch_of_unsubscribed_event_returns_one() {
	both
	works a "0 bind 11 x"
	works b "0 bind 11 x"
	expect a "0 ready 5000" "1 -"
	expect a "0 dispatch 0" "1 -"
	[ -z "$events" ]
	works a "0 dispatch 1"
	works a "0 ready 0"
	works a "0 dispatch 0"
}
# A program that binds a port must receive PORTOPENED for its own node. If it starts last, it would
# otherwise receive no such event.
binding_client_receives_portopened_for_own_node() {
	both
	works a "0 notify x"
	works a "0 bind 11 x"
	await_event a 0 "event 0 PORTOPENED 1"
	works b "0 bind 11 x"
	works b "0 notify x"
	await_event b 0 "event 0 PORTOPENED 2"
}
port_events_reach_only_clients_bound_to_that_port() {
	both
	listener c 1
	works a "0 notify x"
	works a "0 bind 11 x"
	works b "0 bind 11 x"
	await_event a 0 "event 0 PORTOPENED 2"
	works b "0 finish"
	await_event a 0 "event 0 PORTCLOSED 2"
	works c "0 dispatch 1"
	[ -z "$events" ]
}

# Old programs print garbage for an address without a family. The multicast address must therefore
# have one even with udpu, which does not use multicast.
addresses_always_have_a_family() {
	client a 1
	works a "0 init"
	works a "0 extra"
	[[ $reply == *" families=2,2, "* ]]
}

# ---- administrative calls ----

votes_and_expected_votes_change() {
	client a 1
	works a "0 admin"
	refused a "0 set_votes 0 1" EINVAL
	refused a "0 set_votes 2 77" ENOENT
	refused a "0 set_expected 0" EINVAL
	refused a "0 set_expected 1" EINVAL
	refused a "0 set_votes 1 0" EINVAL # only 2 of the 4 expected votes are present
	works a "0 set_votes 2 0"
	await 15 total_votes_are 1 3
	await 15 extra_info_contains a "votes=2"
	refused a "0 set_expected 9" EINVAL
	works a "0 set_expected 3"
}
extra_info_contains() { works "$1" "0 extra" && [[ $reply == *"$2"* ]]; }
obsolete_calls_are_accepted() {
	client a 1
	works a "0 admin"
	works a "0 fenced 2 1234 fence_rig"
	gives a "0 fenceinfo 2 x" "time=0 fenced=0 agent="
	refused a "0 fenceinfo 2 NULL" EINVAL
	works a "0 fenceinfo 2 noagent"
	works a "0 dirty"
}
set_debuglog_changes_corosync_logging() {
	client a 1
	works a "0 admin"
	works a "0 debuglog 2"
	node_exec 1 corosync-cmapctl -g logging.debug | grep -q 'on$'
	works a "0 debuglog 0"
	node_exec 1 corosync-cmapctl -g logging.debug | grep -q 'off$'
}
shutdown_asks_the_programs_of_the_node() {
	both
	client c 1
	works c "0 admin"
	works a "0 notify x"
	works a "0 answer 0"
	node_exec 1 corosync-cmapctl -s cfg.shutdown_timeout u32 700
	tell c "0 shutdown 0"
	await_event a 0 "event 0 TRY_SHUTDOWN 0"
	hear c
	[[ $reply == "-1 EBUSY "* ]]
	refused c "0 shutdown 0" EBUSY # the listener does not reply
	took_ms 600 4000
	works a "0 dispatch 1"
	set_cmap libcman.shutdown_timeout str 900 # a string, as corosync.conf would set it
	refused c "0 shutdown 0" EBUSY
	took_ms 800 4200
	set_cmap libcman.shutdown_timeout str soon # not a number: the old value stays
	refused c "0 shutdown 0" EBUSY
	took_ms 800 4200
}
set_cmap() { node_exec 1 corosync-cmapctl -s "$@"; }
cluster_id_is_the_configured_one_or_that_of_the_name() {
	client a 1
	works a "0 init"
	gives a "0 cluster" "rig $fnv_of_rig"
	set_cmap libcman.hash_cluster_id str no
	gives a "0 cluster" "rig $sum_of_rig"
	set_cmap libcman.cluster_id str 4711
	gives a "0 cluster" "rig 4711"
	set_cmap libcman.cluster_id str 65536 # does not fit into 16 bits
	gives a "0 cluster" "rig $sum_of_rig"
	set_cmap libcman.cluster_id u16 77
	gives a "0 cluster" "rig 77"
}
concurrent_shutdown_request_is_ealready() {
	client a 1
	client c 1
	client d 1
	works a "0 init"
	works a "0 notify x"
	works c "0 admin"
	works d "0 admin"
	set_cmap cfg.shutdown_timeout u32 20000 # long enough even for slow replies
	tell c "0 shutdown 0"
	expect a "0 ready 5000" "1 -"
	refused d "0 shutdown 0" EALREADY
	works a "1 init"
	works a "1 notify x"
	works a "1 answer 0"
	await_event a 1 "event 1 TRY_SHUTDOWN 0"
	works a "0 dispatch 1"
	hear c
	[[ $reply == "-1 EBUSY "* ]]
}
kill_ends_corosync_on_the_other_node() {
	local since
	client a 1
	works a "0 admin"
	refused a "0 kill 0" EINVAL
	refused a "0 kill 77" EINVAL
	since=$(rig_now)
	works a "0 kill 2"
	await 30 service_ended corosync 2
	grep -q "we were killed by cman_tool" "$RIG_ST/n2/corosync.log"
	await 30 node_view_is 1 "0 1"
	refused a "0 kill 2" EINVAL
	refused a "0 set_votes 2 2" ENOTCONN
	refused a "0 is_listening 2 11" ENOTCONN
}
node_view_is() { [ "$(node_view "$1")" = "$2" ]; }

rig_start 2 transport=udpu token=1000 v=3000 y=1000 fence=none
corosync_start 1 2
await 30 total_votes_are 1 2
for name in data_reaches_all_nodes_and_the_sender data_for_one_node_reaches_it_only \
	data_from_a_handle_without_a_port_comes_from_port_0 data_from_another_port_names_it \
	data_from_another_handle_of_the_process_arrives data_keeps_its_order_and_stays_while_ignored \
	data_of_1492_bytes_goes_and_one_more_does_not data_after_the_end_of_receiving_does_not_come \
	data_beyond_128_messages_stays_with_corosync \
	port_has_one_owner_on_a_node port_that_two_bind_at_once_goes_to_one port_that_is_bound_is_listened_to \
	every_call_works_on_a_small_stack dispatch_of_unsubscribed_event_returns_one binding_client_receives_portopened_for_own_node \
	port_events_reach_only_clients_bound_to_that_port \
	addresses_always_have_a_family votes_and_expected_votes_change obsolete_calls_are_accepted set_debuglog_changes_corosync_logging \
	cluster_id_is_the_configured_one_or_that_of_the_name \
	shutdown_asks_the_programs_of_the_node concurrent_shutdown_request_is_ealready \
	kill_ends_corosync_on_the_other_node; do
	scenario $name
done
libcman_done
