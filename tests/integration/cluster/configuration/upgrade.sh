#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# upgrade.sh: check that qdisk-package-hook, which the packages and needrestart run, restarts or stops
# qdiskd only if that cannot cost quorum. Needs FUSE.
#
# Rig nodes have no systemd, so this script performs the restart that the hook asks systemctl for.
# tests/system/machines tests the packages with the real systemd.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/watchdog.sh
. "$RIG_DIR/watchdog.sh"
# shellcheck source=tests/integration/cluster/configuration/package_hook.inc
. "$(dirname "$0")/package_hook.inc"
watchdog_needed
cluster_enter "$@"

all_agree() { two_agree; }

# restarts NODE...: the hook must ask for a restart on each node. All daemons then stop together.
restarts() {
	local n
	for n; do hook_start "$n" restart; done
	for n; do await 180 hook_has_decided "$n" && restart_requested "$n" || return 1; done
	qdiskd_stop "$@"
	qdiskd_start "$@"
	for n; do rm "$RIG_ST/n$n/restart"; done
	for n; do hook_ends_with "$n" 0; done
	await $((3 * RIG_MASTER_S)) two_agree
	cluster_undisturbed "$since"
}

# declines REASON: the hook on node 1 must succeed without a restart, and say why and what to do.
declines() {
	: > "$RIG_ST/n1/hook.out"
	hook_start 1 restart
	await 180 hook_has_decided 1
	if restart_requested 1; then rm "$RIG_ST/n1/restart" && return 1; fi
	hook_ends_with 1 0
	sed 's/^/# /' "$RIG_ST/n1/hook.out"
	grep -q "was not restarted.*$1" "$RIG_ST/n1/hook.out"
	grep -q "systemctl restart" "$RIG_ST/n1/hook.out"
}

# conf_edit SED, conf_revert: edit node 1's file without a reload, and restore and reload it.
conf_edit() { sed -i "$1" "$RIG_ST/n1/cluster.conf"; }
conf_revert() { told 1 && await 90 status_is 1 .restart_risk null; }

master_is_restarted_without_loss_of_quorum() { restarts "$(a_master)"; }
all_nodes_are_restarted_at_once_without_loss_of_quorum() { restarts 1 2; }

no_restart_if_the_installed_version_rejects_the_configuration() {
	conf_edit 's/<quorumd /&min_score="many" /'
	declines 'would not start: .*min_score'
	conf_revert
}

# The running daemon still has the disk open, but a new one would not find it.
no_restart_if_the_disk_cannot_be_found() {
	conf_edit "s/label=\"$CONF_label\"/label=\"missing\"/"
	declines "would not start: .*no device has the label"
	conf_revert
}

# A restart would move this node alone to the new disk. The second run finds the change pending.
no_restart_during_a_change_of_disk() {
	mkqdisk_in 1 -y -c /dev/qdata -l next > "$RIG_ST/mkqdisk.out" 2>&1
	conf_edit "s/label=\"$CONF_label\"/label=\"next\"/"
	declines "waits for node n2"
	# The status shows the change only after the next cycle.
	await 90 status_is 1 .restart_risk "a configuration change is pending or was rejected"
	declines "a configuration change is pending"
	conf_revert
}

no_restart_in_a_maintenance_window() {
	node_exec 1 "$RIG_BUILD/qdisk-tool" maintenance 10m > /dev/null
	declines "a maintenance window is open"
	node_exec 1 "$RIG_BUILD/qdisk-tool" maintenance end > /dev/null
}

no_restart_with_a_watchdog() {
	watchdog_start 1
	conf_edit 's|<quorumd |&watchdog="/run/fakedog/watchdog" |'
	declines "restart required to apply watchdog"
	qdiskd_stop 1
	qdiskd_start 1
	await $((3 * RIG_MASTER_S)) watchdog_logged 1 armed
	declines "a watchdog is configured"
}

removal_from_a_member_is_not_silent() {
	hook_start 2 stop
	hook_ends_with 2 0
	grep -q "still configured with a quorum disk" "$RIG_ST/n2/hook.out"
	! qdiskd_running 2 || qdiskd_stop 2
	qdiskd_start 2
	await $((3 * RIG_MASTER_S)) two_agree
}

# removal_ends CLIENT_STATUS HOOK_STATUS: try the removal on node 2, with a qdisk-run-client that only exits.
removal_ends() {
	install -m 755 /dev/stdin "$RIG_ST/bin/qdisk-run-client" <<< $'#!/bin/sh\nexit '"$1"
	: > "$RIG_ST/n2/hook.out"
	hook_start 2 stop
	await 270 service_ended hook 2
	rm "$RIG_ST/bin/qdisk-run-client"
	hook_ends_with 2 "$2"
}

# While corosync's backlog is full, the client's check fails, the tool fails, or the tool times out.
no_removal_while_corosync_does_not_answer() {
	local status
	for status in 75 1 124; do
		removal_ends $status 1
		grep -q "not removed: corosync does not answer" "$RIG_ST/n2/hook.out"
		qdiskd_running 2
	done

	# The message offers this way out.
	qdiskd_stop 2
	removal_ends 75 0
	qdiskd_start 2
	await $((3 * RIG_MASTER_S)) two_agree
}

removal_proceeds_if_corosync_is_inquorate_stopped_or_missing() {
	local status
	for status in 2 121 127; do
		removal_ends $status 0
		! qdiskd_running 2 || qdiskd_stop 2
		qdiskd_start 2
		await $((3 * RIG_MASTER_S)) two_agree
	done
}

sole_survivor_is_neither_restarted_nor_stopped() {
	qdiskd_stop 1
	conf_cluster > "$RIG_ST/n1/cluster.conf"
	qdiskd_start 1
	await $((3 * RIG_MASTER_S)) two_agree
	qdiskd_stop 2
	corosync_stop 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1
	since=$(rig_now)
	declines "not all nodes are corosync members"
	hook_start 1 stop
	hook_ends_with 1 1
	grep -q "not removed: this node needs the quorum disk vote" "$RIG_ST/n1/hook.out"
	agree 1
	never_lost_quorum 1 "$since"
}

sole_survivor_is_not_stopped_while_its_corosync_hangs() {
	: > "$RIG_ST/n1/hook.out"
	service_signal corosync 1 STOP
	hook_start 1 stop
	hook_ends_with 1 1
	grep -q "not removed: corosync does not answer" "$RIG_ST/n1/hook.out"
	qdiskd_running 1
	service_signal corosync 1 CONT
}

cluster_start 2 default_times=1 token=3000 votes=1 votes_unset=1 data=4194304
systemctl_install
scenario cluster_starts
scenario master_is_restarted_without_loss_of_quorum
scenario all_nodes_are_restarted_at_once_without_loss_of_quorum
scenario no_removal_while_corosync_does_not_answer
scenario removal_proceeds_if_corosync_is_inquorate_stopped_or_missing
scenario removal_from_a_member_is_not_silent
scenario no_restart_if_the_installed_version_rejects_the_configuration
scenario no_restart_if_the_disk_cannot_be_found
scenario no_restart_during_a_change_of_disk
scenario no_restart_in_a_maintenance_window
scenario no_restart_with_a_watchdog
scenario sole_survivor_is_neither_restarted_nor_stopped
scenario sole_survivor_is_not_stopped_while_its_corosync_hangs
tap_done
