#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Tests the commands that change a cluster, with the examples of qdisk-admin(7), on fresh
# Debian machines that run a service. No scenario may cost quorum or restart the service. Needs root.
# Prints TAP.
#
# pcs manages the cluster at first, and crmsh takes it over for the last scenarios.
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
machines_or_skip managers pcs crmsh openssh-server sudo
conf=/etc/corosync/corosync.conf

everywhere() {
	local n
	for n in "${members[@]}"; do machine "$n" sh -ec "$1" < /dev/null || return 1; done
}
files() { everywhere "cat $conf"; }
# status_is KEY VALUE: succeed if qdiskd reports this value on every node.
status_is() { [ "$(everywhere "qdisk-tool status --get $1" | sort -u)" = "$2" ]; }

# page SECTION: run the commands of this section on n1.
page() {
	local commands line
	commands=$(page_commands qdisk-admin.7 "$1" | grep .) || return 1
	while read -r _ line; do
		[[ $line != qdisk-tool* ]] || line="${line/\/dev\/mapper\/new//dev/spare} --yes"
		on 1 "$line" || return 1
	done <<< "$commands"
}

# refused ARGUMENTS MESSAGE: qdisk-tool fails on n1 with this message, and leaves all files as they were.
refused() {
	local before
	before=$(files)
	! on 1 "qdisk-tool $1 --yes" && output_has "$2" && [ "$(files)" = "$before" ]
}

# Print what changes if n1 or n2 reboots or loses quorum, or if the service starts or stops.
harm() {
	local n
	for n in 1 2; do
		cat "$M/n$n/boot"
		machine $n journalctl -b -u corosync -u pacemaker | grep -E 'non-primary component|Result of (start|stop) operation for address'
	done
}
harmless() {
	local before
	before=$(harm)
	"$1" && await has_address 1 && diff <(echo "$before") <(harm) | sed 's/^/# /'
}
state() { everywhere 'qdisk-tool status || :; journalctl -n 15 -u qdiskd' 2>&1 | sed 's/^/# /'; }
step() { check "$@"; [ "$tap_failed" = 0 ] || { state; tap_done; exit 1; }; }
scenario() { step "$1" harmless "$1"; }

# ---- The cluster ----

service_has_started() { [[ $(harm) == *'start operation'* ]]; }
service_start() {
	on 1 'pcs resource create address ocf:heartbeat:IPaddr2 ip=192.0.2.100 cidr_netmask=24 --disabled' &&
		on 1 'pcs constraint location address prefers n1; pcs resource enable address' &&
		await service_has_started && await status_is vote.state cast
}

crmsh_takes_over() {
	crmsh_take_over "${members[@]}" && on 1 'crm corosync set totem.config_version 7; crm corosync push; crm corosync reload'
}

# ---- set ----

invalid_settings_are_rejected() {
	refused 'set path_timout=' "no setting 'path_timout'" && refused 'set reboot=maybe' 'reboot.*maybe' &&
		refused 'set token=3x' token && refused 'set "exec_a=x }"' braces && refused 'set label=beta' replace-disk &&
		refused 'set token=9000 path_timeout=8s' 'shorter than the token' && refused 'set interval=1s' 'For valid timings' &&
		refused 'set interval=1' 'needs a unit: write 1s or 1ms' && refused 'set use_uptime=1' "no setting 'use_uptime'" &&
		refused 'set min_score=2' 'score would be 1' && refused 'set "exec_a=hostname | grep -v n1"' 'n1: the new heuristic'
}
nothing_changes_without_confirmation() {
	local before
	before=$(files)
	on 1 'qdisk-tool set reboot=0 --show' && output_has '^[+].*reboot: 0' && ! on 1 'qdisk-tool set reboot=0' &&
		on 1 'qdisk-tool remove-node n3 --show' && output_has '^-.*name: n3' && [ "$(files)" = "$before" ] && nodes 3
}
empty_values_restore_the_files() {
	local before
	before=$(files)
	page "Changing settings" && output_has '^-.*path_timeout: 200s' && [ "$(files)" = "$before" ]
}
# With three nodes, corosync adds token_coefficient to the token timeout once. Its default is 650 ms.
token_is() { everywhere "corosync-cmapctl -g runtime.config.totem.token | grep -qw $1"; }
token_is_raised_and_lowered() {
	page "Changing the token timeout" && token_is 4650 && status_is timings.interval_ms 310 &&
		page "Changing the token timeout" && output_has 'already has' &&
		on 2 'qdisk-tool set token= --yes' && token_is 3650 && status_is timings.interval_ms 240
}
token_coefficient_is_lowered_and_raised() {
	on 1 'qdisk-tool set token_coefficient=0 --yes' && token_is 3000 && status_is timings.interval_ms 200 &&
		on 2 'qdisk-tool set token_coefficient= --yes' && token_is 3650 && status_is timings.interval_ms 240
}
heuristic_is_added_and_removed() {
	page "Adding a heuristic" && on 3 'qdisk-tool set score_link=2 --yes' && status_is heuristics.program,score 'qdisk-link eth0,2' &&
		on 1 'qdisk-tool set exec_link= --yes' && status_is heuristics.program ''
}
# A command that is killed leaves some files changed, or all of them changed but not loaded.
unfinished_change_is_completed() {
	on 1 "sed -i 's/qdisk {/&\nupgrade_wait: 1/' $conf" &&
		on 1 'qdisk-tool set upgrade_wait=1 --yes' && status_is timings.upgrade_wait 1 &&
		everywhere "sed -i 's/sync_timeout:.*/sync_timeout: 3900/' $conf" && on 1 'qdisk-tool set sync_timeout=3900 --yes' &&
		everywhere 'corosync-cmapctl -g quorum.device.sync_timeout | grep -q 3900'
}
files_are_restored_if_pcs_cannot_reach_a_node() {
	on 3 'systemctl stop pcsd' && refused 'set reboot=0' 'step failed: pcs cluster sync' && on 3 'systemctl start pcsd'
}
change_is_reverted_if_qdiskd_cannot_use_it() {
	refused 'set watchdog=/dev/null --timeout 30' 'active again' && await status_is vote.state cast
}
pcs_sees_the_setting() { on 2 'qdisk-tool set path_timeout=300s --yes' && on 1 'pcs quorum config' && output_has 'path_timeout: 300s'; }
crmsh_sees_the_setting() {
	on 1 'qdisk-tool set token=3500 --yes' && on 2 'crm corosync get totem.token' && output_has 3500 && everywhere "grep -q 'config_version: 8' $conf"
}

# ---- The disk ----

all_vote_with() { status_is label "$1" && status_is vote.state cast; }
disk_is_replaced() { page "Replacing the quorum disk" && all_vote_with alpha-2; }
disk_is_removed_and_added() {
	on 1 'qdisk-tool remove-disk --yes' && everywhere '! systemctl is-enabled qdiskd && ! systemctl is-active qdiskd' > /dev/null &&
		on 2 'qdisk-tool add-disk /dev/quorum --overwrite --yes' && all_vote_with alpha
}

# This is the state after an add-disk that was killed between the reload and the start of qdiskd.
unfinished_addition_is_completed() {
	everywhere 'systemctl --quiet disable --now qdiskd' && on 1 'qdisk-tool add-disk --yes' && all_vote_with alpha
}

# ---- Nodes ----

# is_removed N: the last node is gone from all configurations, and the votes suit the others.
is_removed() {
	members=("${members[@]:0:$1-1}")
	status_is corosync.expected_votes,total_votes "$((2 * $1 - 3)),$((2 * $1 - 3))" &&
		everywhere "! { cat $conf; cibadmin --query --scope configuration; crm_node --list; } | grep -w -e n$1 -e 'two_node: 1'" &&
		await status_is safe true && on 2 "qdisk-tool remove-node n$1 --yes" && output_has 'has no node'
}
unsafe_removals_are_rejected() {
	on 1 'pcs resource create other ocf:pacemaker:Dummy; pcs constraint location other prefers n3; crm_resource --wait' &&
		refused 'remove-node n3' 'n3 is running other;' && on 1 'pcs constraint delete location-other-n3-INFINITY' &&
		refused 'remove-node n1' 'is this node' && refused 'remove-node 3' 'exact name'
}
node_is_removed_by_pcs() {
	on 1 'pcs resource create all ocf:pacemaker:Dummy clone' &&
		page "Removing a node" && output_has 'pcs cluster node remove' && is_removed 3 && is_retired 3 &&
		refused 'remove-node n2' 'at least two'
}
is_retired() { on "$1" "test ! -e $conf; ! systemctl is-enabled corosync qdiskd pacemaker && ! systemctl is-active qdiskd"; }
nodes_are_added_by_pcs() {
	node_add 3 && nodes_install 4 && node_add 4 && members=(1 2 3 4) &&
		await status_is corosync.total_votes 7 && on 2 'qdisk-tool test-fence n4' && await status_is safe true
}
# n4 is not in standby, and runs an instance of the clone.
node_is_removed_by_crmsh() {
	on 1 'qdisk-tool remove-node n4 --yes' && output_has 'crm cluster run' && is_removed 4 && is_retired 4
}
n3_is_fenced() { machine 1 crm_mon -1 | grep 'OFFLINE.*n3' > /dev/null && status_is fencing.node ''; }
failed_node_is_removed_only_after_fencing() {
	everywhere 'echo wrong > /root/power.password' && machine_off 3 && members=(1 2) && await nodes 2 && await status_is visible '1 2' &&
		refused 'set reboot=0' 'n3 is not online' && refused 'remove-node n3' 'not been fenced' &&
		everywhere 'echo secret > /root/power.password' && await n3_is_fenced &&
		on 1 'qdisk-tool remove-node n3 --yes' && output_has 'Warning: n3 is not online' && is_removed 3
}

machines_begin "$root.managers/upper:$root" && spare_disk_add || exit 99
power_switch &
trap 'kill '$!'; machines_end' EXIT
members=(1 2 3)
step packages_are_installed nodes_install "${members[@]}"
step cluster_is_created cluster_create "${members[@]}"
step service_starts service_start
scenario invalid_settings_are_rejected
scenario nothing_changes_without_confirmation
scenario empty_values_restore_the_files
scenario token_is_raised_and_lowered
scenario token_coefficient_is_lowered_and_raised
scenario heuristic_is_added_and_removed
scenario unfinished_change_is_completed
scenario files_are_restored_if_pcs_cannot_reach_a_node
scenario pcs_sees_the_setting
scenario disk_is_replaced
scenario disk_is_removed_and_added
scenario unsafe_removals_are_rejected
scenario node_is_removed_by_pcs
scenario change_is_reverted_if_qdiskd_cannot_use_it
scenario nodes_are_added_by_pcs
scenario crmsh_takes_over
scenario crmsh_sees_the_setting
scenario unfinished_addition_is_completed
scenario node_is_removed_by_crmsh
scenario failed_node_is_removed_only_after_fencing
tap_done
