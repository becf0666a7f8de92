#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# outlived.sh: a node that outlives its fencing resets itself, and the false success stays in the status
# until the device has changed or has really fenced. The service runs on n2, whose stop of it hangs.
# healthy.inc describes the clusters; KINDS may name "add" and "conf".
#
# Environment: ROUNDS  also repeat the first fault this often, and print each overlap of the service
# shellcheck source=tests/integration/cluster/fencing/overlap.inc
. "$(dirname "$0")/overlap.inc"
[ -z "${RIG_LONG:-}" ] || export RIG_LIMIT=${RIG_LIMIT:-3000}
cluster_enter "$@"
kinds_choose conf

device_of_n2() { if has_cluster_conf; then echo bmc2; else echo fence-n2; fi; }
problem_count() { qdisk_status "$1" '[.problems[] | select(.name == "false-success")] | length'; }
problem_is_shown() { [ "$(problem_count "$1")" = 1 ]; }
problem_is_gone() { [ "$(problem_count "$1")" = 0 ]; }
said() { tr -s '\n ' ' ' < "$RIG_ST/output" | grep -q -- "$1"; }

# The stop takes longer than the fencing, but not as long as its timeout.
# shellcheck disable=SC2016	# expanded by the agent
stop_is_slow() { node_exec 2 sed -i '/^case /i [ "$1" != stop ] || sleep 18' /usr/lib/ocf/resource.d/rig/web; }

# No device is blamed on the word of a fencer that has only just started or met it.
fencers_agree() { steadily 12 nodes_quorate "$(all_members)"; }

# The spare machine's BMC switches the node from now on, as if only a cable had been moved.
bmc_rewire() { printf '#!/bin/sh\nexec %s chassis %s "$@"\n' "$RIG_DIR/bmc.sh" "$1" > "$RIG_ST/bmc-spare/chassis"; }

n2_returns() {
	cable_up 2
	node_on 2 || node_boot 2
	if has_cluster_conf; then node_join 2; else corosync_start 2 && qdiskd_start 2; fi
	pacemaker_start 2
	# shellcheck disable=SC2046	# a list of nodes
	await 180 pacemaker_online $(all_nodes)
	fencers_agree
}

overlap_print() {
	local n started
	diag "n2 died $(ms_between "$(event_time "spare power 0")" "$(event_time "n2 death")") ms after the wrong machine"
	for n in $(all_nodes); do
		started=$(event_time "n$n web start")
		[ -z "$started" ] || diag "n2 died $(ms_between "$started" "$(event_time "n2 death")") ms after n$n had started the service"
	done
}

n2_resets_itself_after_a_pulled_cable() {
	cable_down 2
	await 90 node_died 2 "$since" reboot
	await 90 is_served_without 2
	overlap_print
	await 60 fencing_is_over 1
}

node_with_a_wrong_plug_resets_itself_and_the_device_is_named() {
	bmc_miswire 2 1
	fencers_agree
	n2_resets_itself_after_a_pulled_cable
	await 30 problem_is_shown 1
	log_contains 1 "false success: node n2 kept running after it was reported as fenced by $(device_of_n2)"
	tool 1 status
	said "a fence device of n2 ($(device_of_n2)) has reported a false success"
	tool 1 why || :
	said "n2 was reported as fenced by $(device_of_n2), but kept running"
	steadily 8 fencing_is_over 1
	[ "$(event_count "spare power 0")" = 1 ]
}

problem_outlasts_a_restart_and_ends_with_a_real_fencing() {
	n2_returns
	qdiskd_stop 1
	qdiskd_start 1
	await 60 problem_is_shown 1
	refute node_exec 1 "$RIG_BUILD/check_qdisk"
	no_node_died "$since"
	bmc_rewire 2
	fencers_agree
	node_exec 1 timeout 90 stonith_admin --reboot n2
	await 30 problem_is_gone 1
	await 30 refute node_exec 1 test -e /var/lib/qdisk/untrusted/false-success.2
	await 60 fencing_is_over 1
	tool 1 why || :
	said "n2 was fenced"
}

master_that_is_still_a_member_resets_itself() {
	bmc_miswire 1 1
	fencers_agree
	node_exec 2 timeout 90 stonith_admin --reboot n1
	await 30 node_died 1 "$since" reboot
	await 30 problem_is_shown 2
}

# The fencers have only just met, so they cannot tell when the operation began.
node_whose_pacemaker_crashes_just_after_the_start_resets_itself() {
	bmc_miswire 2 1
	pacemaker_signal 2 KILL
	await 90 node_died 2 "$since" reboot
	await 90 is_served_without 2
	overlap_print
}

problem_ends_when_the_device_is_changed() {
	node_exec 2 crm_resource --resource fence-n1 --set-parameter ip --parameter-value "$RIG_NET.199"
	await 60 problem_is_gone 2
}

overlap_is_measured() {
	node_exec 1 crm_attribute --type rsc_defaults --name resource-stickiness --update 0
	n2_returns
	await 90 served_by 2
	pacemaker_is_idle
	since=$(rig_now)
	n2_resets_itself_after_a_pulled_cable
}

scenario_reset() { :; }

# With a wrong plug, the old node resets itself only when it learns of the false success. Under "stop", or
# while it is still a member, no withheld vote keeps Pacemaker from starting the service before that.
# Without a quorum disk, the service would go on running twice.
overlapping_scenario() { HARM_EXPECTED=service scenario "$1"; }

cluster_prepare() {
	cluster_replace "$kind" "$1" 2
	property_set no-quorum-policy "$2"
	stop_is_slow
	pacemaker_is_idle
}

for kind in $KINDS; do
	cluster_prepare 3 stop
	overlapping_scenario node_with_a_wrong_plug_resets_itself_and_the_device_is_named
	for ((round = 0; round < ${ROUNDS:-0}; round++)); do overlapping_scenario overlap_is_measured; done
	scenario problem_outlasts_a_restart_and_ends_with_a_real_fencing
	long_or_skip scenarios_with_2_and_4_nodes || continue
	cluster_prepare 2 freeze
	scenario node_with_a_wrong_plug_resets_itself_and_the_device_is_named
	cluster_prepare 2 freeze
	overlapping_scenario node_whose_pacemaker_crashes_just_after_the_start_resets_itself
	cluster_prepare 4 stop
	scenario master_that_is_still_a_member_resets_itself
	has_cluster_conf || scenario problem_ends_when_the_device_is_changed
done
tap_done
