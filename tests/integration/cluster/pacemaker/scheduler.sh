#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# scheduler.sh: Pacemaker recovers as it would without the disk. Its scheduler fences a lost node and
# notifies the clones, or spares the node. A promotable clone follows the web server, which runs on n2.
# fencing/healthy.inc describes the clusters; KINDS may name "add" and "conf".
# shellcheck source=tests/integration/cluster/fencing/overlap.inc
. "$(dirname "$0")/../fencing/overlap.inc"
[ -z "${RIG_LONG:-}" ] || export RIG_LIMIT=${RIG_LIMIT:-5000}
cluster_enter "$@"
kinds_choose conf
LUN=faulty

# ---- The cluster ----

is_dc() { crm_mon_of "$1" | grep -q "Current DC: n$1 "; }
is_promoted() { node_exec "$1" grep -qsixE 'promoted|master' /run/db.state; }
fencing_is_begun_by() { status_is 1 .fencing_order.by "$1"; }

# Agents such as mysql apply their replication log in these notifications.
database_add() {
	local n
	for n in $(all_nodes); do
		# shellcheck disable=SC2016	# expanded inside the node
		node_exec "$n" sed -i '2i [ "$1" != notify ] || /run/rig-mark "notified $OCF_RESKEY_CRM_meta_notify_type-$OCF_RESKEY_CRM_meta_notify_operation"' \
			/usr/lib/ocf/resource.d/pacemaker/Stateful
	done
	resources_add "$(primitive db ocf:pacemaker:Stateful state=/run/db.state monitor=10 | clone db-clone promotable=true notify=true)" \
		"<rsc_colocation id='db-with-web' rsc='db-clone' rsc-role='Promoted' with-rsc='web' score='INFINITY'/>"
	await 60 is_promoted 2
	await 30 fencing_is_begun_by scheduler
}

service_moves_to_n2() {
	! served_by 2 || return 0
	node_exec 1 crm_resource --resource web --move --node n2 > /dev/null
	await 60 served_by 2
	node_exec 1 crm_resource --resource web --clear > /dev/null
}

# dc_choose NODE: restart Pacemaker on the other nodes until this one is the DC, and keep the service on n2.
dc_choose() {
	local n
	for n in $(others "$1"); do
		is_dc "$n" || continue
		pacemaker_stop "$n"
		pacemaker_start "$n"
		cluster_is_complete
	done
	is_dc "$1"
	service_moves_to_n2
	await 60 is_promoted 2
}

has_happened() { [ "$(event_count "$1")" != 0 ]; }
requests() { cat "$RIG_ST"/n?/pacemaker.log | grep -c 'Client stonith_admin.* wants to fence' || :; }

# ---- The scheduler fences ----

# survivor_is_notified [REQUESTS]: by default, only the controller has ever asked the fencer.
survivor_is_notified() {
	await 120 is_served_without 2
	await 30 has_happened "n1 notified post-demote"
	await 30 has_happened "n1 notified post-stop"
	start_follows_death 2
	[ "$(requests)" = "${1:-0}" ]
}

# DRBD's fence handler fails if it finds the fencing in the CIB before there is quorum.
survivor_keeps_quorum_and_is_notified() {
	survivor_is_notified
	never_lost_quorum 1 "$since"
}

clone_is_notified_after_a_pulled_cable() { cable_down 2; survivor_keeps_quorum_and_is_notified; }
clone_is_notified_after_a_loss_of_power() { node_power_cut 2; survivor_keeps_quorum_and_is_notified; }
clone_is_notified_after_a_crash_of_corosync() { service_signal corosync 2 KILL; survivor_keeps_quorum_and_is_notified; }
clone_is_notified_after_a_hang() { node_freeze 2; survivor_keeps_quorum_and_is_notified; }

# The delay is longer than a turn, whose end must not cost the quorum.
clone_is_notified_despite_a_priority_delay() {
	property_set priority-fencing-delay 12s
	pacemaker_is_idle
	cable_down 2
	survivor_keeps_quorum_and_is_notified
}

n2_is_to_terminate() { node_exec 1 attrd_updater --query --name terminate --node n2 2> /dev/null | grep -q 'value="[0-9]'; }

# The master's daemon stops while the device refuses, so it cannot take its request back.
member_that_recovers_deletes_the_attribute() {
	node_exec 1 qdisk-tool set path_timeout=15s --yes > /dev/null
	dc_choose 1
	cluster_is_complete
	touch "$RIG_ST/power-broken"
	lun_path 2 err
	await 90 n2_is_to_terminate
	qdiskd_stop 1
	lun_path 2 ok
	await 60 refute n2_is_to_terminate
}

member_without_the_disk_is_fenced() {
	node_exec 1 qdisk-tool set path_timeout=15s --yes > /dev/null
	dc_choose "$1"
	cluster_is_complete
	since=$(rig_now)
	lun_path 2 err
	survivor_is_notified
	await 30 refute n2_is_to_terminate
}
clone_is_notified_when_a_member_is_fenced() { member_without_the_disk_is_fenced 1; }
clone_is_notified_when_the_dc_is_fenced_as_a_member() { member_without_the_disk_is_fenced 2; }

# ---- The scheduler spares the node ----

unmanaged_node_survives_a_pulled_cable() {
	node_exec 1 crm_attribute --type rsc_defaults --name is-managed --update false
	await 30 fencing_is_begun_by scheduler
	cable_down 2
	await 60 nodes_quorate 1
	steadily 10 power_requests_are ""
	cable_up 2
	await 90 nodes_quorate "$(all_members)"
	await 60 served_by 2
	node_exec 1 crm_attribute --type rsc_defaults --name is-managed --delete > /dev/null
	await 30 fencing_is_begun_by qdiskd
}

# Pacemaker would start the service as soon as it had quorum.
service_runs_once_while_fencing_is_off() {
	property_set stonith-enabled false
	await 30 log_contains 1 "fencing is suspended"
	cable_down 2
	await 60 status_is 1 .vote.reason lost-node-cannot-be-fenced
	steadily 8 refute has_happened "n1 web start"
	cable_up 2
	await 90 nodes_quorate "$(all_members)"
	await 60 served_by 2
	property_set stonith-enabled true
}

pacemaker_is_known_to_be_stopped() { status_is "$1" .pacemaker.state stopped; }
was_switched_on() { grep -q ' on n1 ok$' "$RIG_ST/fence.log" || node_on 1; }

machine_without_pacemaker_stays_off() {
	pacemaker_stop 1
	await 60 is_dc 2
	await 30 pacemaker_is_known_to_be_stopped 1
	node_power_cut 1
	await 90 log_contains 2 "fence node n1 success"
	steadily 8 refute was_switched_on
	never_lost_quorum 2 "$since"
	served_by 2
}

# ---- A device that lies ----

wrong_plug_does_not_run_the_service_twice() {
	bmc_miswire 2 1
	cable_down 2
	survivor_is_notified
	await 30 log_contains 1 "false success"
	[ "$(event_count "spare power 0")" = 1 ]
}

n2_rejoins_with_the_service() {
	node_boot 2
	corosync_start 2
	qdiskd_start 2
	pacemaker_start 2
	await 180 pacemaker_online 1 2
	service_moves_to_n2
	await 60 is_promoted 2
	pacemaker_is_idle
}

# The drill exposes the device. A pause looks like a loss of power on the disk.
paused_node_is_not_replaced_on_the_word_of_a_device_that_has_lied() {
	bmc_miswire 2 1
	node_exec 1 crm_resource --resource web --move --node n1 > /dev/null
	await 60 served_by 1
	node_exec 1 crm_resource --resource web --clear > /dev/null
	refute tool 1 drill n2 --yes
	node_off 2
	n2_rejoins_with_the_service
	since=$(rig_now)
	node_freeze 2
	await 60 log_contains 1 "unproven"
	steadily 5 refute node_quorate 1
	node_thaw 2
	survivor_is_notified 1
}

scenario_reset() { :; }

# start COUNT [POLICY]: most scenarios cost a node, and so need a cluster of their own.
start() {
	cluster_replace "$kind" "$1" 2
	[ -z "${2:-}" ] || property_set no-quorum-policy "$2"
	pacemaker_is_idle
}

# run COUNT POLICY SCENARIO: with the database.
run() {
	start "$1" "$2"
	database_add
	pacemaker_is_idle
	scenario "$3"
}
run_long() { ! long_or_skip "$3_with_$1_nodes_under_$2" || run "$@"; }

for kind in $KINDS; do
	start 2
	scenario unmanaged_node_survives_a_pulled_cable
	cluster_is_complete
	scenario service_runs_once_while_fencing_is_off
	cluster_is_complete
	scenario machine_without_pacemaker_stays_off
	run 2 freeze wrong_plug_does_not_run_the_service_twice
	run 2 freeze clone_is_notified_after_a_loss_of_power
	run_long 2 freeze clone_is_notified_after_a_pulled_cable
	run_long 2 freeze clone_is_notified_after_a_crash_of_corosync
	run_long 2 freeze clone_is_notified_after_a_hang
	run_long 2 freeze clone_is_notified_despite_a_priority_delay
	run_long 2 freeze paused_node_is_not_replaced_on_the_word_of_a_device_that_has_lied
	[ "$kind" != add ] || run_long 2 freeze clone_is_notified_when_a_member_is_fenced
	[ "$kind" != add ] || run_long 2 freeze clone_is_notified_when_the_dc_is_fenced_as_a_member
	[ "$kind" != add ] || run_long 2 freeze member_that_recovers_deletes_the_attribute
	run_long 3 stop clone_is_notified_after_a_loss_of_power
	run_long 4 freeze clone_is_notified_after_a_pulled_cable
done
tap_done
