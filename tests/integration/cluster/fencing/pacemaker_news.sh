#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# pacemaker_news.sh: a fencing by Pacemaker and an administrator's confirmation count once, and at once,
# whatever the clocks show. healthy.inc describes the clusters.
#
# Environment: PARTS  any of "stall", "confirm" and "clock" (default: all)
# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "$0")/healthy.inc"
RIG_PROGRAMS+=" wallclock.so"
cluster_enter "$@"
SHORT_RACES=1
kinds_choose none

LUN=faulty

# node_starts NODE: start the cluster software, except Pacemaker.
node_starts() {
	node_on "$1" || node_boot "$1"
	corosync_start "$1"
	qdiskd_start "$1"
}

n2_returns() {
	node_starts 2
	pacemaker_start 2
	cluster_is_complete
}

# history_has NODE TARGET STATUS: succeed if the node's fencing history has such an entry.
history_has() {
	node_exec "$1" timeout 30 stonith_admin --output-as=xml --history "n$2" --verbose | grep "status=\"$3\"" > /dev/null
}

# ---- A storage stall ----

node_that_pacemaker_has_fenced_is_not_reset_again_when_the_disk_returns() {
	disk_path "1 2" hang rw
	! has_disk || await 90 log_contains 2 "outage mode"
	fault_failed_stop 1
	await 180 history_has 2 1 success
	node_died 1 "$since" power
	disk_path "1 2" ok
	if has_disk; then
		await 180 status_is 2 .master 2
		await 90 log_contains 2 "fence n1 success"
		await 90 fencing_is_over 2
	fi
	await 180 served_by 2
	steadily 10 power_requests_are n1
}

# ---- Confirmations ----

# Both machines are on afterward, but only n1 runs corosync and qdiskd.
n1_waits_after_a_power_failure() {
	node_power_cut 1 2
	node_boot 1 2
	node_starts 1
	await 90 status_is 1 .vote.reason startup-wait
}

n1_serves_without_a_reset() {
	await 180 server_pid 1 > /dev/null
	pacemaker_is_idle
	node_quorate 1 1
	power_requests_are ""
}

n2_is_acknowledged() { tool 1 fence-ack -y -y n2 > /dev/null; }
refusal_names_pacemaker() { ! n2_is_acknowledged && output_has "start Pacemaker on this node"; }

fence_ack_is_refused_until_pacemaker_can_accept_it() {
	n1_waits_after_a_power_failure
	await 60 refusal_names_pacemaker
	node_blocked 1 1
	pacemaker_start 1
	await 180 n2_is_acknowledged
	n1_serves_without_a_reset
}

confirmation_survives_a_restart_of_corosync() {
	pacemaker_stop 1
	corosync_stop 1
	corosync_start 1
	await 90 status_is 1 .vote.reason startup-wait
	pacemaker_start 1
	n1_serves_without_a_reset
}

fencer_connections() { grep -c "Fencer successfully connected" "$RIG_ST/n1/pacemaker.log"; }
controller_has_connected() { [ "$(fencer_connections)" -gt "$1" ]; }
has_no_dc() { crm_mon_of 1 | grep "Current DC: NONE" > /dev/null; }

confirmation_before_pacemaker_has_a_dc_ends_the_wait_without_a_reset() {
	local before
	property_set dc-deadtime 20s
	await 30 cib_file_has 1 'dc-deadtime.*20s'
	n1_waits_after_a_power_failure
	before=$(fencer_connections)
	pacemaker_start 1
	await 90 controller_has_connected "$before"
	await 10 has_no_dc
	node_exec 1 stonith_admin --confirm n2
	has_no_dc
	n1_serves_without_a_reset
}

# Without the disk, only the fencing of n2 or a confirmation gives n1 quorum.
confirmation_counts_while_a_request_is_pending() {
	n2_returns
	program_wrap 1 fence_ipmilan "input=\$(cat); case \$input in *action=reboot*) sleep 600 ;; esac; exec <<END
\$input
END"
	disk_path "1 2" hang rw
	node_power_cut 2
	await 180 history_has 1 2 pending
	await 30 node_blocked 1 1
	node_exec 1 stonith_admin --confirm n2
	await 60 node_quorate 1 1
	history_has 1 2 pending
	refute history_has 1 2 failed
	power_requests_are ""
	disk_path "1 2" ok
}

# ---- Steps of the clock ----

# clocks_shift SECONDS: set the offset of the wall clock on both nodes.
clocks_shift() {
	local n
	for n in 1 2; do printf '%+011d\n' "$1" | node_exec "$n" dd of=/etc/wallclock conv=notrunc status=none; done
}

# Only a process that starts afterward loads the library.
clocks_become_adjustable() {
	local n
	clocks_shift 0
	for n in 1 2; do echo "$RIG_BIN/wallclock.so" | node_exec "$n" dd of=/etc/ld.so.preload status=none; done
	node_power_cut 1 2
	for n in 1 2; do node_starts "$n"; done
	pacemaker_start 1 2
	cluster_is_complete
}

crashed_node_is_fenced_once_after_the_clock_was_set_back() {
	clocks_become_adjustable
	clocks_shift -3600
	[ "$(node_exec 1 date +%s)" -lt $(($(date +%s) - 3000)) ]
	node_power_cut 2
	node_boot 2
	await 180 history_has 1 2 success
	await 180 log_contains 1 "fence n2 success"
	await 90 fencing_is_over 1
	power_requests_are n2
}

# The clocks go back again, and n1 restarts its daemons, so that its fencer imports the previous
# scenario's entry. Just after the nodes have lost each other, the clocks pass the time of that entry.
imported_entry_does_not_count_when_its_time_comes_again() {
	n2_returns
	await 60 history_has 2 2 success
	clocks_shift -7200
	pacemaker_stop 1
	qdiskd_stop 1
	qdiskd_start 1
	pacemaker_start 1
	cluster_is_complete
	await 60 history_has 1 2 success
	disk_path "1 2" hang rw
	node_exec 1 ip route add blackhole "$RIG_NET.2"
	node_exec 2 ip route add blackhole "$RIG_NET.1"
	node_exec 2 ip route add blackhole "$(bmc_address 1)"
	await 90 node_blocked 1 1
	clocks_shift -3600
	await 180 node_quorate 1 1
	node_died 2 "$since" power
	disk_path "1 2" ok
}

part_stall() {
	for kind in $KINDS; do
		cluster_replace "$kind" 2 1
		scenario node_that_pacemaker_has_fenced_is_not_reset_again_when_the_disk_returns
	done
}

part_confirm() {
	cluster_replace add 2 1
	scenario fence_ack_is_refused_until_pacemaker_can_accept_it
	scenario confirmation_survives_a_restart_of_corosync
	scenario confirmation_before_pacemaker_has_a_dc_ends_the_wait_without_a_reset
	scenario confirmation_counts_while_a_request_is_pending
}

part_clock() {
	cluster_replace add 2 1
	scenario crashed_node_is_fenced_once_after_the_clock_was_set_back
	scenario imported_entry_does_not_count_when_its_time_comes_again
}

scenario_reset() { disk_path "1 2" ok; }

for part in ${PARTS:-stall confirm clock}; do
	diag "PARTS=$part"
	"part_$part"
done
tap_done
