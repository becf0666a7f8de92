#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# proofs.sh: a proof of death ends corosync's wait, and nothing else does. The service runs on n2.
# healthy.inc describes the clusters; KINDS may name "add" and "conf".
# shellcheck source=tests/integration/cluster/fencing/overlap.inc
. "$(dirname "$0")/overlap.inc"
[ -z "${RIG_LONG:-}" ] || export RIG_LIMIT=${RIG_LIMIT:-3000}
export QDISK_FENCE_TEST_S=120
cluster_enter "$@"
kinds_choose conf

said() { tr -s '\n ' ' ' < "$RIG_ST/output" | grep -q -- "$1"; }
proves_off() { status_is "$1" "any(.proves_off[]; . == $2)" true; }

# Without a proof, corosync cannot drop a node before its token and consensus timeouts have both passed.
n2_was_dropped_early() {
	local dropped
	dropped=$(membership_first 1 "$since" "$(comma "$(others 2)")")
	[ "$(ms_between "$since" "$dropped")" -lt $((CONF_TOKEN_MS + CONF_CONSENSUS_MS)) ]
}

pause_is_asked_about_and_does_no_harm() {
	local pid
	pid=$(server_pid 2)
	tool 1 status
	said "The fence devices can prove a loss of power: n2"
	node_freeze 2
	await 30 log_contains 1 "the fence devices of n2 report it as on"
	node_thaw 2

	# This needs corosync's token. Until that moves again, the wait for n2 is still running out.
	node_exec 2 timeout 60 crm_attribute --name resumed --update 1
	await 30 status_is 1 .safe true
	refute log_contains 1 "corosync need not wait"
	[ "$(server_pid 2)" = "$pid" ]
}

machine_that_is_off_is_dropped_early_and_turned_on() {
	node_power_cut 2
	await 90 is_served_without 2
	log_contains 1 "its fence devices report it as off, so corosync need not wait"
	n2_was_dropped_early
	await 60 node_on 2
	tool 1 why || :
	said "n1 had a proof of death at [0-9:]*: the fence devices reported n2 as off"
}

node_whose_corosync_has_died_is_dropped_early_and_fenced_first() {
	corosync_kill 2
	await 90 is_served_without 2
	n2_was_dropped_early
	start_follows_death 2
	await 60 fencing_is_over 1
	tool 1 why || :
	said "n1 had a proof of death at [0-9:]*: the corosync of n2 had died"
}

scenario_reset() { :; }

cluster_prepare() {
	cluster_replace "$kind" "$1" 2
	pacemaker_is_idle
	set_up await 90 proves_off 1 2
}

for kind in $KINDS; do
	for count in 2 3; do
		cluster_prepare $count
		scenario pause_is_asked_about_and_does_no_harm
		scenario machine_that_is_off_is_dropped_early_and_turned_on
		long_or_skip scenarios_with_a_crash_and_with_3_nodes || break
		cluster_prepare $count
		scenario node_whose_corosync_has_died_is_dropped_early_and_fenced_first
	done
done
tap_done
