#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Test libcman's handles, descriptors, notifications, dispatching and quorum device calls. The two
# nodes run corosync without qdiskd, and a libcman client acts as the quorum device.

# shellcheck source=tests/integration/cluster/cman/libcman.inc
. "$(dirname "$0")/libcman.inc"
libcman_enter "$@"

device=/dev/mapper/qdisk

# device_begins NAME HANDLE: register the client as the quorum device and cast its vote.
# device_ends NAME HANDLE: withdraw the vote and unregister.
device_begins() {
	works "$1" "$2 admin"
	works "$1" "$2 register $device 2"
	works "$1" "$2 poll 1"
}
device_ends() {
	works "$1" "$2 poll 0"
	works "$1" "$2 unregister"
}

# ---- without corosync ----

init_without_corosync_is_econnrefused() {
	client a 1
	refused a "0 init" ECONNREFUSED
	refused a "0 admin" ECONNREFUSED
}
calls_without_a_handle_are_einval() {
	local call
	client a 1
	for call in "finish" "get_fd" "dispatch 0" "notify x" "stop_notify" "confchg x" "stop_confchg" \
		"replyto 1" "disallowed 1" "is_listening 1 11" "register d 2" "unregister" "poll 1" \
		"set_version 6.2.0 0" "leave" "shutdown 0" "kill 1" "set_votes 1 1" "set_expected 2" \
		"dirty" "debuglog 0" "fenceinfo 1 x" "fenced 1 1 a" "send 11 0 x" "bind 11 x" "unbind"; do
		refused a "0 $call" EINVAL
	done
}

# ---- one node ----

handle_that_was_finished_is_einval_everywhere() {
	client a 1
	works a "0 init"
	works a "0 finish keep"
	refused a "0 is_active" EINVAL
	refused a "0 dispatch 0" EINVAL
	refused a "0 finish" EINVAL
}
handle_of_the_wrong_kind_is_refused() {
	local call
	client a 1
	works a "0 init"
	works a "1 admin"
	for call in "register d 2" "unregister" "poll 1" "set_version 6.2.0 0" "leave" "shutdown 0" "kill 1" \
		"set_votes 1 1" "set_expected 2" "debuglog 0"; do
		refused a "0 $call" EPERM
	done
	for call in "notify x" "bind 11 x" "send 11 0 x"; do refused a "1 $call" EINVAL; done
	refused a "0 notify NULL" EINVAL
	refused a "0 confchg NULL" EINVAL
	works a "1 confchg x"
	refused a "0 disallowed 0" EINVAL
	gives a "0 disallowed 1" count=0
}
handle_of_a_parent_works_in_a_child() {
	client a 1
	works a "0 init"
	expect a "0 is_active" "1 -"
	works a "0 in_child"
	expect a "0 is_active" "1 -"
}
fd_is_stable_and_not_readable_without_events() {
	local fd
	client a 1
	works a "0 init"
	say a "0 get_fd"
	fd=${reply%% *}
	works a "0 ready 0"
	works a "0 dispatch 0"
	works a "0 dispatch 1"
	works a "0 notify x"
	works a "0 ready 300"
	expect a "0 get_fd" "$fd -"
}
statechange_is_delivered_when_votes_are_counted() {
	listener a 1
	device_begins a 1
	expect a "0 ready 5000" "1 -"
	await_event a 0 "event 0 STATECHANGE 1"
	expect a "0 is_quorate" "1 -"
	works a "1 poll 0"
	await_event a 0 "event 0 STATECHANGE 0"
	works a "1 unregister"
}
dispatch_one_delivers_one_and_ignored_events_stay() {
	listener a 1
	device_begins a 1
	works a "1 poll 0"
	expect a "0 ready 5000" "1 -"
	works a "0 dispatch 16"
	[ -z "$events" ]
	expect a "0 ready 0" "1 -"
	expect a "0 dispatch 0" "1 -"
	[ "$(wc -l <<< "${events%$'\n'}")" = 1 ]
	await_event a 0 "event 0 STATECHANGE 0"
	works a "1 unregister"
}
dispatch_blocking_waits_for_an_event() {
	listener a 1
	client b 1
	tell a "0 dispatch 2"
	device_begins b 1
	hear a
	[ "${reply%% *}" = 1 ]
	device_ends b 1
}
callback_may_ask_its_own_handle() {
	listener a 1
	works a "0 ask_in_callback"
	device_begins a 1
	await_event a 0 "asked 1"
	device_ends a 1
}
signals_interrupt_no_call() {
	local i
	client a 1
	works a "0 alarm 1"
	for i in 1 2 3; do
		works a "0 init"
		works a "0 notify x"
		expect a "0 is_active" "1 -"
		expect a "0 count" "2 -"
		works a "0 finish"
	done
	works a "0 init"
	works a "0 notify x"
	tell a "0 dispatch 2"
	refute hear a 0.3
	works_elsewhere_changes_votes
	hear a
	[[ $reply == "1 - "* ]]
}
works_elsewhere_changes_votes() {
	client b 1
	device_begins b 1
	device_ends b 1
}
threads_use_handles_of_their_own() {
	local i
	client a 1
	for i in 1 2 3 4 5 6 7 8; do works a "0 threads 8"; done
	works a "0 init"
	works a "0 finish"
}
callback_may_finish_its_handle() {
	listener a 1
	works a "0 finish_in_callback"
	device_begins a 1
	expect a "0 ready 5000" "1 -"
	works a "0 dispatch 1"
	refused a "0 is_active" EINVAL
	device_ends a 1
}
stop_notification_forgets_what_was_queued() {
	listener a 1
	device_begins a 1
	expect a "0 ready 5000" "1 -"
	works a "0 dispatch 16"
	works a "0 stop_notify"
	works a "0 dispatch 1"
	[ -z "$events" ]
	works a "0 ready 0"
	works a "0 notify x"
	works a "1 poll 0"
	await_event a 0 "event 0 STATECHANGE 0"
	works a "1 unregister"
}
config_update_is_delivered_with_the_version() {
	listener a 1
	# Update node 2 as well. It joins later, and corosync exits if a peer has a newer
	# configuration.
	sed -i 's/config_version: .*/config_version: 7/; t; s/^totem {/&\n\tconfig_version: 7/' "$RIG_ST"/n[12]/corosync.conf
	works a "1 admin"
	works a "1 set_version 6.2.0 7"
	await_event a 0 "event 0 CONFIG_UPDATE 7"
	gives a "0 version" "6.2.0 7"
	works a "1 set_version 6.2.0 7"
	refused a "1 set_version 6.2.0 6" EPERM
	refused a "1 set_version 6.2.0 8" ENOENT
	refused a "1 set_version 6.1.0 7" EINVAL
	refused a "1 set_version NULL" EINVAL
}

# ---- the quorum device ----

quorum_device_passes_through_all_states() {
	client a 1
	works a "0 admin"
	refused a "0 poll 1" EINVAL
	refused a "0 unregister" EINVAL
	refused a "0 device" ENOENT
	works a "0 register $device 2"
	gives a "0 device" "$device state=3 votes=2"
	works a "0 register $device 2"
	refused a "0 register other 2" EBUSY
	works a "0 poll 1"
	gives a "0 device" "$device state=2 votes=2"
	total_votes_are 1 3
	refused a "0 unregister" EBUSY
	works a "0 poll 0"
	gives a "0 device" "$device state=3 votes=2"
	total_votes_are 1 1
	works a "0 poll 7"
	gives a "0 device" "$device state=2 votes=2"
	device_ends a 0
	refused a "0 device" ENOENT
}
vote_expires_when_device_stops_polling() {
	client a 1
	device_begins a 0
	total_votes_are 1 3
	await 24 total_votes_are 1 1
	gives a "0 device" "$device state=3 votes=2"
	works a "0 unregister"
}
device_with_bad_arguments_is_refused() {
	client a 1
	works a "0 admin"
	refused a "0 register NULL 2" EINVAL
	refused a "0 register long:255 2" EINVAL
	refused a "0 register long:300 2" EINVAL
	refused a "0 register n2 2" EALREADY
	refused a "0 register $device 1" EINVAL
	refused a "0 register $device -1" EINVAL
	works a "0 register long:254 2"
	works a "0 poll 1"
	device_ends a 0
}

# ---- two nodes ----

confchg_reports_joining_and_leaving_nodes() {
	client a 1
	works a "0 init"
	works a "0 confchg x"
	works a "0 ready 0"
	corosync_start 2
	await_event a 0 "confchg 0 members=1,2 left= joined=2"
	corosync_stop 2
	await_event a 0 "confchg 0 members=1 left=2 joined="
	works a "0 stop_confchg"
	works a "0 ready 0"
	corosync_start 2
	await 30 total_votes_are 1 2
	works a "0 dispatch 1"
	[ -z "$events" ]
}
device_vote_counts_after_membership_change() {
	client a 1
	device_begins a 0
	total_votes_are 1 4
	corosync_stop 2
	await 15 device_votes a 1
	total_votes_are 1 3
	corosync_start 2
	await 30 device_votes a 1,2
	await 30 total_votes_are 1 4
	device_ends a 0
}
# device_votes NAME MEMBERS: cast the vote again, because the sync phase waits for it, and succeed
# if node 1 is quorate with these members.
device_votes() { works "$1" "0 poll 1" && node_quorate 1 "$2"; }

check init_without_corosync rig_start 2 transport=udpu token=1000 v=3000 y=1000 fence=none
for name in init_without_corosync_is_econnrefused calls_without_a_handle_are_einval; do scenario $name; done
corosync_start 1
for name in handle_that_was_finished_is_einval_everywhere handle_of_the_wrong_kind_is_refused \
	handle_of_a_parent_works_in_a_child fd_is_stable_and_not_readable_without_events \
	statechange_is_delivered_when_votes_are_counted dispatch_one_delivers_one_and_ignored_events_stay \
	dispatch_blocking_waits_for_an_event callback_may_finish_its_handle callback_may_ask_its_own_handle \
	signals_interrupt_no_call threads_use_handles_of_their_own \
	stop_notification_forgets_what_was_queued config_update_is_delivered_with_the_version \
	quorum_device_passes_through_all_states vote_expires_when_device_stops_polling device_with_bad_arguments_is_refused; do
	scenario $name
done
for name in confchg_reports_joining_and_leaving_nodes device_vote_counts_after_membership_change; do scenario $name; done
libcman_done
