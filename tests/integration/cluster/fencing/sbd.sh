#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# sbd.sh: run sbd alongside qdiskd, on a separate disk. sbd must trust the quorum that the
# quorum disk provides, its poison pill must work, and neither daemon may disturb the other. Last,
# the test checks that neither of sbd's modes is combined with outage mode. Needs sbd, Pacemaker and FUSE.
# shellcheck source=tests/integration/cluster/fencer.inc
. "$(dirname "$0")/../fencer.inc"
# shellcheck source=tests/lib/rig/watchdog.sh
. "$RIG_DIR/watchdog.sh"
pacemaker_needed sbd
cluster_enter "$@"
watchdog_needed

SBD_WATCHDOG_S=10
sbd_device=(-d /dev/qdata) # empty in watchdog-only mode

# sbd_do NODE COMMAND...: run an sbd command on sbd's disk.
sbd_do() {
	local n=$1
	shift
	node_exec "$n" timeout 30 sbd -d /dev/qdata "$@"
}

# sbd_start NODE: start sbd with its syslog output redirected to a file. sbd gets /dev/null as its
# watchdog, because qdiskd owns the real one.
sbd_start() {
	service_start syslog "$1" socat -u UNIX-RECV:/dev/log,mode=666 "OPEN:$RIG_ST/n$1/sbd.log,creat,append"
	await 15 node_exec "$1" test -S /dev/log
	service_start sbd "$1" sbd -v "${sbd_device[@]}" -n "$(node_name "$1")" -w /dev/null -P -p /run/sbd.pid watch
}
# shellcheck disable=SC2016	# for the shell in the node
sbd_runs() { node_exec "$1" sh -c 'read -r p < /run/sbd.pid && kill -0 "$p"' 2> /dev/null; }
sbd_logged() { grep -q -- "$2" "$RIG_ST/n$1/sbd.log"; }
sbd_trusts() { sbd_logged "$1" "Corosync is using qdevice-sync_timeout" && ! sbd_logged "$1" distrusted; }

# both_join: start corosync, qdiskd and sbd on both nodes, in the order of systemd.
both_join() {
	local n
	for n in 1 2; do
		node_on "$n" || node_boot "$n"
		service_pid fakedog "$n" > /dev/null || watchdog_start "$n"
	done
	cluster_join 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
	for n in 1 2; do sbd_runs "$n" || sbd_start "$n"; done
}
all_runs() {
	local n
	both_join
	for n in 1 2; do
		service_pid pacemakerd "$n" > /dev/null || pacemaker_start "$n"
	done
	await 120 pacemaker_online 1 2
}

sbd_and_qdiskd_run_on_separate_disks() {
	all_runs
	[ "$(sbd_do 1 list | grep -c clear)" = 2 ]
}

sbd_trusts_quorum_with_generated_sync_timeout() {
	[ "$CONF_SYNC_TIMEOUT_MS" -le $((SBD_WATCHDOG_S * 1000)) ]
	await 30 sbd_trusts 1
	await 30 sbd_trusts 2
}

# The file's timeout is too short for qdiskd, but sbd does not use it.
watchdog_timeout_is_read_from_the_disk_of_sbd() {
	node_exec 1 sh -c 'cp /etc/default/sbd /run/sbd.default; echo SBD_WATCHDOG_TIMEOUT=1 > /etc/default/sbd'
	refute start_would_succeed
	grep -q "sbd's watchdog timeout (1000 ms)" "$RIG_ST/out"
	node_exec 1 sh -c 'echo SBD_DEVICE=/dev/qdata >> /etc/default/sbd'
	start_would_succeed

	# A copy of the header with a timeout of 1 s.
	node_exec 1 sh -c '{ head -c 19 /dev/qdata; printf "\1"; } > /run/short
		printf "%s\n" SBD_WATCHDOG_TIMEOUT=60 SBD_DEVICE=/run/short > /etc/default/sbd'
	refute start_would_succeed
	grep -q "sbd's watchdog timeout (1000 ms)" "$RIG_ST/out"
	node_exec 1 cp /run/sbd.default /etc/default/sbd
}
start_would_succeed() { node_exec 1 "$RIG_BUILD/qdiskd" -n > "$RIG_ST/out" 2>&1; }

sbd_poison_pill_resets_victim_and_peer_stays_quorate() {
	local victim winner
	winner=$(a_master)
	victim=$(others "$winner")
	sbd_do "$winner" message "$(node_name "$victim")" reset &
	await 60 node_died "$victim" "$since" reboot
	diag "swallowed after $(ms_between "$since" "$(rig_now)") ms"
	[ -z "${RIG_LONG:-}" ] || wait $! # sbd waits for twice its watchdog timeout
	[ -z "${RIG_LONG:-}" ] || diag "and acknowledged after $(ms_between "$since" "$(rig_now)") ms"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$winner"
	never_lost_quorum "$winner" "$since"
	await 30 block_state "$victim" Evicted "$winner"
	sbd_runs "$winner"
}

victim_rejoins_both_sbd_and_qdiskd() {
	all_runs # sbd clears the message in the victim's slot when it starts
	no_node_fenced "$since"
	[ "$(sbd_do 1 list | grep -c clear)" = 2 ]
}

eviction_by_qdiskd_leaves_sbd_of_the_winner_alone() {
	local victim winner
	winner=$(a_master)
	victim=$(others "$winner")
	node_power_cut "$victim"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$winner"
	steadily 5 sbd_runs "$winner"
	never_lost_quorum "$winner" "$since"
}

# For comparison: corosync's default of sync_timeout, which is longer than the watchdog's timeout.
sbd_distrusts_the_quorum_with_corosyncs_default() {
	local n
	for n in 1 2; do node_off "$n" || node_power_cut "$n"; done
	conf_set y=30000
	conf_write
	all_runs
	await 30 sbd_logged 1 "distrusted for SBD as qdevice-sync_timeout (30s) > watchdog-timeout (${SBD_WATCHDOG_S}s)"
}

# ---- Outage mode ----

# outage_rig_start [PROPERTY=VALUE]: start a pair that has power fencing and outage_mode=1. Standard
# input has further resources.
outage_rig_start() {
	local resources
	resources=$(cat)
	rig_stop
	fencer_rig_start 2 "outage_mode: 1;fence_delay: 15s" token=1500 data=4M lun=faulty
	{ pdu_device pdu1 1; pdu_device pdu2 2; echo "$resources"; } | pacemaker_configure "$@"
}

# sbd relies on the victim's loss of quorum, so the survivor must neither race to fence its peer nor
# vote without the disk. Pacemaker itself sets have-watchdog when it finds sbd running.
survivor_without_the_disk_neither_fences_nor_votes() {
	all_runs
	await 60 cib_file_has 1 'have-watchdog" value="true"'
	await 90 status_is 1 .pacemaker.state running
	lun_all err
	await $((3 * RIG_MASTER_S)) log_contains 1 "no heartbeat written"
	node_power_cut 2
	await $((3 * RIG_MEMBERSHIP_S)) refute node_quorate 1
	steadily 5 refute node_quorate 1
	refute log_contains 1 "entering outage mode"
	refute log_contains 1 "fencing node"
	switchings_are ""
}
outage_mode_is_not_used_with_disk_based_sbd() { survivor_without_the_disk_neither_fences_nor_votes; }
outage_mode_is_not_used_with_watchdog_only_sbd() { survivor_without_the_disk_neither_fences_nor_votes; }

sbd_disk_create() {
	sbd_do 1 -1 $SBD_WATCHDOG_S -4 $((2 * SBD_WATCHDOG_S)) create > "$RIG_ST/sbd.out" 2>&1 ||
		{ sed 's/^/# /' "$RIG_ST/sbd.out"; echo "Bail out! sbd cannot use its LUN"; exit 99; }
}

cluster_start 2 name=pcmk- votes=1 data=4M quorumd='watchdog="/run/fakedog/watchdog" fence="none"'
pacemaker_configure stonith-enabled=true < /dev/null
sbd_disk_create
scenario sbd_and_qdiskd_run_on_separate_disks
scenario sbd_trusts_quorum_with_generated_sync_timeout
scenario watchdog_timeout_is_read_from_the_disk_of_sbd
scenario sbd_poison_pill_resets_victim_and_peer_stays_quorate
scenario_long victim_rejoins_both_sbd_and_qdiskd
scenario_long eviction_by_qdiskd_leaves_sbd_of_the_winner_alone
scenario_long sbd_distrusts_the_quorum_with_corosyncs_default

scenario_reset() { :; } # each of the remaining scenarios has its own rig
outage_rig_start < <(primitive sbd stonith:fence_sbd devices=/dev/qdata)
sbd_disk_create
scenario outage_mode_is_not_used_with_disk_based_sbd
sbd_device=()
outage_rig_start stonith-watchdog-timeout=$((2 * SBD_WATCHDOG_S))s < /dev/null
scenario outage_mode_is_not_used_with_watchdog_only_sbd
tap_done
