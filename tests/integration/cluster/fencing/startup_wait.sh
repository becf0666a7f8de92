#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# startup_wait.sh: a node that starts before its peers waits for them, as it does without a quorum
# disk. Also check what ends that wait. healthy.inc describes the clusters.
#
# Environment: PARTS  any of "pair", "three", "delay", "missed", "forgotten" and "four" (default: all)
# shellcheck disable=SC2046	# lists of nodes
# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "$0")/healthy.inc"
cluster_enter "$@"
SHORT_RACES=1
kinds_choose none

# A node that does not wait fences its peers within 20 seconds. WATCH_S also outlasts the short delay.
WATCH_S=35 SHORT_DELAY_S=25

# ---- Actions ----

# software_stop NODE...: stop the cluster software on one node after the other. The machines stay on.
software_stop() {
	local n
	for n; do
		pacemaker_stop "$n"
		! has_disk || qdiskd_stop "$n"
		corosync_stop "$n"
	done
}

software_start() { corosync_start "$@" && daemons_start "$@"; }
daemons_start() { { ! has_disk || qdiskd_start "$@"; } && pacemaker_start "$@"; }

# All machines are on again afterward, but none has started the cluster software yet.
power_fails() {
	node_power_cut $(all_nodes)
	node_boot $(all_nodes)
	since=$(rig_now)
}

delay_shorten() {
	local n edit="s/<quorumd /&startup_fence_delay='$SHORT_DELAY_S' /"
	if has_cluster_conf; then
		for n in 1 2; do node_exec $n sed -i "$edit" /etc/cluster/cluster.conf; done
	else
		startup_fence_delay_set ${SHORT_DELAY_S}s
	fi
}

# property_store NAME VALUE: set a cluster property, and wait until n1 has it in its stored CIB.
property_store() {
	property_set "$1" "$2"
	await 30 cib_file_has 1 "name=\"$1\" value=\"$2\""
}

# ---- Observations ----

has_dc() { crm_mon_of "$1" | grep -q "Current DC: n$1"; }
is_passive() { power_requests_are "" && node_blocked "$1" "$1" && ! server_pid "$1"; }

# explains_wait NODE: succeed if standard input names all peers, and the command that ends the wait.
explains_wait() {
	local text n
	text=$(tr -s '\n ' ' ')
	for n in $(others "$1"); do [[ $text =~ waits\ for\ (n[0-9]\ [a-z]+\ )?n$n ]] || return 1; done
	[[ $text == *"qdisk-tool fence-ack --all"* ]]
}
status_explains_wait() { node_exec "$1" qdisk-tool status | explains_wait "$1"; }
log_explains_wait() { tail -n "+$(($2 + 1))" "$RIG_ST/n$1/qdiskd.out" | explains_wait "$1"; } # NODE OLD_LINES

# starts_and_waits NODE: start only this node. It must neither fence, nor get quorum, nor serve.
starts_and_waits() {
	local old_lines
	! has_disk || old_lines=$(log_count "$1" "")
	software_start "$1"
	await 90 has_dc "$1"
	steadily $WATCH_S is_passive "$1"
	has_disk || return 0
	await 30 status_explains_wait "$1"
	await 90 log_explains_wait "$1" "$old_lines"
}

completes_without_a_reset() {
	cluster_is_complete
	power_requests_are ""
	no_node_died "$since"
}

# ---- With and without a quorum disk ----

first_node_waits_for_its_stopped_peer() {
	software_stop 2 1
	starts_and_waits 1
	software_start 2
	completes_without_a_reset
}

node_with_an_older_cib_waits_for_its_stopped_peer() {
	software_stop 2
	await 90 node_quorate 1 1
	property_store batch-limit 17
	software_stop 1
	refute cib_file_has 2 batch-limit
	starts_and_waits 2
	software_start 1
	completes_without_a_reset
	await 30 cib_file_has 2 batch-limit
}

faster_server_waits_after_a_power_failure() {
	power_fails
	starts_and_waits 1
	software_start 2
	completes_without_a_reset
}

# n2 and n3 arrive together, because Pacemaker fences the last node as soon as two have quorum.
first_of_three_nodes_waits_for_its_stopped_peers() {
	software_stop 3 2 1
	starts_and_waits 1
	rig_split 1 "2 3"
	corosync_start 2 3
	await 90 membership_first 2 "$since" 2,3 > /dev/null
	rig_heal
	await 90 all_are_members
	daemons_start 2 3
	completes_without_a_reset
}

# ---- A Pacemaker that does not know of the stopped nodes ----

node_without_its_cib_waits_for_its_stopped_peer() {
	software_stop 2 1
	node_exec 1 sh -c 'rm /var/lib/pacemaker/cib/cib*'
	starts_and_waits 1
	refute log_contains 1 'fencing node n2'
	software_start 2
	completes_without_a_reset
}

# The rig shortens dc-deadtime, within which qdiskd must notice the start.
two_of_four_nodes_wait_when_pacemaker_restarts_on_both() {
	property_store dc-deadtime 20s
	software_stop 4 3
	await 90 nodes_quorate 1,2
	pacemaker_stop 1 2
	pacemaker_start 1 2
	await 90 pacemaker_online 1 2
	steadily $WATCH_S power_requests_are ""
	node_blocked 1 1,2
	node_blocked 2 1,2
}

# ---- The administrator fences the awaited node. The second scenario continues the first. ----

# fences_by_hand NODE PEER: do what "pcs stonith fence" does. The peer starts no cluster software.
fences_by_hand() {
	await 90 has_dc "$1"
	await 30 status_explains_wait "$1"
	is_passive "$1"
	node_exec "$1" stonith_admin --reboot "n$2"
	await 30 node_died "$2" "$since" power
	await 60 node_on "$2"
}

fencing_by_hand_ends_the_wait() {
	software_stop 2 1
	software_start 1
	fences_by_hand 1 2
	await 90 served_by 1
	pacemaker_is_idle
	power_requests_are n2
}

fencing_by_hand_does_not_end_the_wait_for_newer_data() {
	local successes
	software_stop 1
	software_start 2
	successes=$(log_count 2 "fence n1 success")
	fences_by_hand 2 1
	await 60 log_grown 2 "fence n1 success" "$successes"
	steadily 15 node_blocked 2 2
	node_exec 2 qdisk-tool status | tr -s '\n ' ' ' | grep -q 'newer data'
	refute server_pid 2
}

# ---- With a short startup_fence_delay. Each scenario continues the previous one. ----

peer_that_never_arrives_is_fenced_after_the_delay() {
	power_fails
	delay_shorten
	software_start 1
	await $((3 * (SHORT_DELAY_S + 20))) node_died 2 "$since" power
	# A busy machine can only lengthen the wait.
	[ "$(ms_between "$since" "$(died_at 2 "$since")")" -ge $((1000 * SHORT_DELAY_S)) ]
	await 120 served_by 1
	await 90 fencing_is_over 1
	power_requests_are n2
	await 30 why_names_the_reason
}
why_names_the_reason() {
	node_exec 1 qdisk-tool why n2 | tr -s '\n ' ' ' |
		grep -q 'n2 was due to be fenced at [^,]*, because it stayed absent'
}

last_node_does_not_wait_when_only_qdiskd_restarts() {
	local server stop
	server=$(server_pid 1)
	for stop in qdiskd_stop qdiskd_kill; do
		$stop 1
		qdiskd_start 1
		await 120 casts 1 1
		await 30 node_quorate 1 1
	done
	pacemaker_is_idle
	[ "$(server_pid 1)" = "$server" ]
	power_requests_are ""
}

# The fence agent has switched n2 on, but it starts no cluster software.
survivor_serves_after_a_reboot_while_its_fenced_peer_stays_away() {
	node_power_cut 1
	await 30 refute is_served
	node_boot 1
	software_start 1
	await $((3 * (SHORT_DELAY_S + 40))) served_by 1
	[ "$(ms_between "$since" "$(died_at 2 "$since")")" -ge $((1000 * SHORT_DELAY_S)) ]
	await 90 fencing_is_over 1
	power_requests_are n2
}

confirmation_ends_the_wait_without_a_reset() {
	software_start 2
	cluster_is_complete
	software_stop 2 1
	starts_and_waits 1
	node_on 2
	await 90 confirm_others_off 1
	await 120 served_by 1
	pacemaker_is_idle
	software_start 2
	completes_without_a_reset
}

node_waits_beyond_the_delay_without_startup_fencing() {
	property_store startup-fencing false
	faster_server_waits_after_a_power_failure
}

# ---- A daemon that has missed the shutdown of its peer's daemon ----

peer_that_was_stopped_meanwhile_keeps_its_power() {
	qdiskd_stop 1
	software_stop 2
	qdiskd_start 1
	await 90 status_is 1 .pacemaker.state running
	steadily $WATCH_S power_requests_are ""
	page_keeps_coming_from 1
	software_start 2
	completes_without_a_reset
}

# The fence agent finds n2 off, and switches it on.
peer_that_has_failed_meanwhile_is_fenced() {
	qdiskd_stop 1
	qdiskd_stop 2
	node_power_cut 2
	await 60 node_blocked 1 1
	qdiskd_start 1
	await 120 node_on 2
	await 90 node_quorate 1 1
	await 90 served_by 1
}

part_pair() {
	cluster_replace "$kind" 2 1
	scenario first_node_waits_for_its_stopped_peer
	scenario node_with_an_older_cib_waits_for_its_stopped_peer
	scenario faster_server_waits_after_a_power_failure
	has_disk || return 0
	scenario fencing_by_hand_ends_the_wait
	! has_cluster_conf || return 0 # with cluster.conf, wait_for_last is off by default
	scenario fencing_by_hand_does_not_end_the_wait_for_newer_data
}

part_three() {
	cluster_replace "$kind" 3 1
	scenario first_of_three_nodes_waits_for_its_stopped_peers
}

part_delay() {
	has_disk || return 0
	cluster_replace "$kind" 2 1
	scenario peer_that_never_arrives_is_fenced_after_the_delay
	scenario last_node_does_not_wait_when_only_qdiskd_restarts
	scenario survivor_serves_after_a_reboot_while_its_fenced_peer_stays_away
	scenario confirmation_ends_the_wait_without_a_reset
	scenario node_waits_beyond_the_delay_without_startup_fencing
}

part_missed() {
	has_disk || return 0
	cluster_replace "$kind" 2 1
	scenario peer_that_was_stopped_meanwhile_keeps_its_power
	scenario peer_that_has_failed_meanwhile_is_fenced
}

part_forgotten() {
	has_disk || return 0
	cluster_replace "$kind" 2 1
	scenario node_without_its_cib_waits_for_its_stopped_peer
}

part_four() {
	has_disk || return 0
	cluster_replace "$kind" 4 1
	scenario two_of_four_nodes_wait_when_pacemaker_restarts_on_both
}

scenario_reset() {
	[ "$part" = pair ] || { tap_done; exit 1; }
	cluster_replace "$kind" 2 1
}

for part in ${PARTS:-pair three delay missed forgotten four}; do
	diag "PARTS=$part"
	for kind in $KINDS; do "part_$part"; done
done
tap_done
