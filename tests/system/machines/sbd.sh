#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# sbd.sh [running | guide]: a pair that fences with the real sbd survives a power cut directly after
# each change. The part "running" adds the quorum disk to a pair with two_node whose sbd is running.
# The part "guide" follows "USING SBD" in qdisk-setup(7). By default, both run.
#
# The machines have no watchdog device, so sbd itself turns its machine off. Needs root. Prints TAP.
#
# Environment: RELEASE  Debian release (default trixie); run build.sh for it first
set -u -o pipefail
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/system/machines/machine.inc
. tests/system/machines/machine.inc
# shellcheck source=tests/system/machines/power.inc
. tests/system/machines/power.inc
# shellcheck source=tests/system/machines/cluster.inc
. tests/system/machines/cluster.inc
# shellcheck source=tests/integration/cluster/page.inc
. tests/integration/cluster/page.inc
agent=fence-agents-sbd
[ "${RELEASE:-}" != bookworm ] || agent=fence-agents
machines_or_skip sbd pcs crmsh openssh-server sudo sbd $agent

await_pause=1
in_container='SBD_TIMEOUT_ACTION=noflush,off SBD_MOVE_TO_ROOT_CGROUP=no'

step() {
	local n
	check "$@"
	[ "$tap_failed" != 0 ] || return 0
	for n in 1 2; do on $n 'journalctl -n 60 --no-hostname; qdisk-tool status'; done
	tap_done
	exit 1
}

both_are_online() { [[ $(machine 1 crm_mon -1 2> /dev/null) == *'Online: [ n1 n2 ]'* ]]; }
is_off() { [ ! -e "$M/n$1/power" ]; }
has_address_or_is_off() { is_off "$1" || has_address "$1"; }

pair_is_created() {
	machine_off 1 && machine_off 2 && rm -rf "$M"/n[12] &&
		dd if=/dev/zero of="$M_LUN" bs=1M count=4 oflag=direct status=none &&
		nodes_install 1 2 && nodes_clear 1 2 && nodes_authenticate 1 2 &&
		on 1 'pcs cluster setup alpha n1 n2 --enable > /dev/null'
}

pair_starts() {
	on 1 'pcs cluster start --all --wait=300
		pcs resource create address IPaddr2 ip=192.0.2.100 cidr_netmask=24 meta resource-stickiness=1'
}

# Pacemaker takes the address over only after sbd's timeouts. If sbd on the survivor has missed the
# other node meanwhile, it turns the survivor off within one more watchdog timeout.
power_cut_is_survived() {
	local from=1 to=2
	await address_up || return 1
	has_address 1 || from=2 to=1
	machine_off $from
	await has_address_or_is_off $to || return 1
	if await_limit=15 await is_off $to; then
		diag "sbd has turned the survivor off"
		return 1
	fi
	has_address $to && machine_on $from && await both_are_online
}

# ---- A pair with two_node and a running sbd ----

# pcs would insist on auto_tie_breaker for this pair, so the test writes the file, as crmsh does.
sbd_is_configured() {
	local n
	for n in 1 2; do
		on $n "printf '%s\n' SBD_PACEMAKER=yes SBD_WATCHDOG_DEV=/dev/null SBD_WATCHDOG_TIMEOUT=10 \
			SBD_SYNC_RESOURCE_STARTUP=yes $in_container > /etc/default/sbd
			systemctl enable sbd" || return 1
	done
	pair_starts && on 1 'crm_attribute --name stonith-watchdog-timeout --update 20' && await address_up
}

# Without the disk, this pair cannot survive a failure, and the command must say so.
disk_is_removed_with_a_warning() {
	await by_the_disk && on 1 'qdisk-tool remove-disk --yes' &&
		output_has 'quorum only while both nodes run' && both_are_online && address_up
}

two_node_returns_with_crmsh() {
	crmsh_take_over 1 2 && on 1 'crm corosync set quorum.two_node 1; crm corosync push n2
		corosync-cfgtool -R' && await has_two_node
}
has_two_node() { [[ $(machine 2 corosync-quorumtool -s) == *2Node* ]]; }

running() {
	step pair_is_created pair_is_created
	step sbd_runs_with_two_node sbd_is_configured
	step disk_is_added_with_pcs on 1 'qdisk-tool add-disk /dev/quorum --yes'
	step power_cut_is_survived_after_add_disk_with_pcs power_cut_is_survived
	step disk_is_removed_with_a_warning disk_is_removed_with_a_warning
	step two_node_returns_with_crmsh two_node_returns_with_crmsh
	step disk_is_added_with_crmsh on 1 'qdisk-tool add-disk /dev/quorum --yes'
	step power_cut_is_survived_after_add_disk_with_crmsh power_cut_is_survived
}

# ---- The procedures of the manual ----

page() {
	local commands line
	commands=$(page_commands qdisk-setup.7 "$1" | grep .) || return 1
	while read -r _ line; do
		case $line in
		*' sbd enable '*) line+=" watchdog=/dev/null $in_container --no-watchdog-validation --force" ;;
		*' sbd device setup '*) line+=' --force' ;; # instead of the confirmation
		esac
		on 1 "${line//mapper\/sbd/spare}" || return 1
	done <<< "$commands"
	await by_the_disk
}

two_node_returns() { await by_the_disk && on 1 'qdisk-tool remove-disk --yes' && has_two_node; }

guide() {
	step pair_is_created_for_the_guide pair_is_created
	step pair_starts pair_starts
	step disk_is_added on 1 'qdisk-tool add-disk /dev/quorum --yes'
	step sbd_is_set_up_without_a_disk page "sbd with only a watchdog"
	step power_cut_is_survived_with_only_a_watchdog power_cut_is_survived
	step sbd_is_set_up_with_a_disk page "sbd with its own disk"
	step power_cut_is_survived_with_an_sbd_disk power_cut_is_survived
	step two_node_returns two_node_returns
	step power_cut_is_survived_after_remove_disk power_cut_is_survived
	step disk_is_added_beside_an_sbd_disk on 1 'qdisk-tool add-disk /dev/quorum --yes'
	step power_cut_is_survived_after_add_disk power_cut_is_survived
}

machines_begin "$root.sbd/upper:$root" && spare_disk_add || exit 99
[ "${1:-}" = guide ] || running
[ "${1:-}" = running ] || guide
tap_done
