#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Tests the commands that change a cluster, with the examples of qdisk-admin(7), on fresh
# Debian machines that run a service. No scenario may cost quorum or restart the service. Needs root.
# Prints TAP.
#
#	changes.sh [setup] [managed]
#
# "setup" uses a cluster from qdisk-tool setup, without pcsd and ssh. "managed" uses one that pcs
# creates and crmsh takes over. The default is both.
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
# shellcheck source=tests/integration/cluster/page.inc
. tests/integration/cluster/page.inc
machines_or_skip managers pcs crmsh openssh-server sudo
conf=/etc/corosync/corosync.conf

# on N COMMAND: run a shell command on a machine, show its output, and keep that in $M/output.
on() {
	diag "n$1# $2"
	machine "$1" timeout 600 sh -ec "$2" < /dev/null 2>&1 | tee "$M/output" | sed 's/^/#     /'
}
output_has() { grep -q -- "$1" "$M/output"; }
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
state() { everywhere 'qdisk-tool status || :; journalctl -n 15 -u qdiskd -u qdisk-relay' 2>&1 | sed 's/^/# /'; }
step() { check "$@"; [ "$tap_failed" = 0 ] || { state; tap_done; exit 1; }; }
scenario() { step "$1" harmless "$1"; }

# ---- The clusters ----

machines_install() {
	local n
	members=("$@")
	dd if=/dev/zero of="$M_LUN" bs=1M count=4 oflag=direct status=none
	for n; do
		rm -rf "$M/n$n"
		power_agent "$n" secret
		cp "$debs"/{qdisk,qdisk-pcs,corosync-qdevice,libnss3-tools}_*.deb "$M/n$n/upper/root/"
		machine_on "$n" && on "$n" 'dpkg -i /root/*.deb > /dev/null' || return 1
	done
}
service_has_started() { [[ $(harm) == *'start operation'* ]]; }
service_start() {
	on 1 'pcs resource create address ocf:heartbeat:IPaddr2 ip=192.0.2.100 cidr_netmask=24 --disabled' &&
		on 1 'pcs constraint location address prefers n1; pcs resource enable address' &&
		await service_has_started && await status_is vote.state cast
}

join_code() { sed -n 's/.*this code.*: *//p' "$M/setup" | grep .; }
setup_creates_cluster() {
	local n setup options=()
	machines_install 1 2 3 && everywhere 'systemctl stop pcsd ssh; rm /usr/sbin/crm' || return 1
	for n in 1 2 3; do options+=(--node "n$n 192.0.2.$n" --fence "n$n fence_ipmilan ip=192.0.2.1$n password=secret"); done
	: > "$M/setup"
	machine 1 qdisk-tool setup /dev/quorum --name alpha --yes "${options[@]}" < /dev/null >> "$M/setup" 2>&1 &
	setup=$!
	await join_code > /dev/null || return 1
	for n in 2 3; do on $n "echo $(join_code) | qdisk-tool join /dev/quorum" || return 1; done
	wait $setup && service_start
}

pcs_creates_cluster() {
	local n
	machines_install 1 2 3 4 || return 1
	everywhere "rm $conf; echo hacluster:secret | chpasswd; systemctl start pcsd
		{ echo 127.0.0.1 localhost; seq 4 | sed 's/.*/192.0.2.& n&/'; } > /etc/hosts" &&
		on 1 'pcs host auth n1 n2 n3 n4 -u hacluster -p secret' &&
		on 1 'pcs cluster setup alpha n1 n2 n3 n4 --start --enable --wait=300 > /dev/null' || return 1
	for n in 1 2 3 4; do
		on 1 "pcs stonith create fence-n$n fence_ipmilan ip=192.0.2.1$n password=secret pcmk_host_list=n$n" || return 1
	done
	on 1 'qdisk-tool add-disk /dev/quorum --yes > /dev/null' && service_start
}

crmsh_takes_over() {
	local n
	machine 1 sh -c 'cd /root; ssh-keygen -q -t ed25519 -N "" -f .ssh/id_ed25519; cp .ssh/id_ed25519.pub .ssh/authorized_keys
		echo "StrictHostKeyChecking no" > .ssh/config; tar -c .ssh' > "$M/ssh" || return 1
	for n in "${members[@]}"; do
		machine "$n" sh -c 'rm /var/lib/pcsd/known-hosts; tar -C /root -x; systemctl stop pcsd; systemctl start ssh' < "$M/ssh" || return 1
	done
	on 1 'crm corosync set totem.config_version 7; crm corosync push; crm corosync reload'
}

# ---- set ----

invalid_settings_are_rejected() {
	refused 'set path_timout=' "no setting 'path_timout'" && refused 'set reboot=maybe' 'reboot.*maybe' &&
		refused 'set token=3x' token && refused 'set "exec_a=x }"' braces && refused 'set label=beta' replace-disk &&
		refused 'set token=9000 path_timeout=8s' 'shorter than the token' && refused 'set interval=1s' 'For valid timings' &&
		refused 'set interval=1' 'needs a unit: write 1s or 1ms' && refused 'set use_uptime=1' "no setting 'use_uptime'" &&
		refused 'set min_score=2' 'score would be 1' && refused 'set "exec_a=hostname | grep -v n3"' 'n3: the new heuristic'
}
nothing_changes_without_confirmation() {
	local before
	before=$(files)
	on 1 'qdisk-tool set reboot=0 --show' && output_has '^+.*reboot: 0' && ! on 1 'qdisk-tool set reboot=0' &&
		on 1 'qdisk-tool remove-node n3 --show' && output_has '^-.*name: n3' && [ "$(files)" = "$before" ] && nodes 3
}
empty_values_restore_the_files() {
	local before
	before=$(files)
	page "Changing settings" && output_has '^-.*path_timeout: 200s' && [ "$(files)" = "$before" ]
}
token_is_raised_and_lowered() {
	page "Changing the token timeout" && status_is timings.interval_ms 260 &&
		page "Changing the token timeout" && output_has 'already has' &&
		on 2 'qdisk-tool set token= --yes' && status_is timings.interval_ms 200
}
token_is() { everywhere "corosync-cmapctl -g runtime.config.totem.token | grep -qw $1"; }
token_coefficient_is_raised_and_lowered() {
	on 1 'qdisk-tool set token_coefficient=1000 --yes' && token_is 4000 && status_is timings.interval_ms 260 &&
		on 2 'qdisk-tool set token_coefficient=0 --yes' && token_is 3000 && status_is timings.interval_ms 200
}
heuristic_is_added_and_removed() {
	page "Adding a heuristic" && on 3 'qdisk-tool set score_link=2 --yes' && status_is heuristics.program,score 'qdisk-link eth0,2' &&
		on 1 'qdisk-tool set exec_link= --yes' && status_is heuristics.program ''
}
# A command that is killed leaves some files changed, or all of them changed but not loaded.
unfinished_change_is_completed() {
	on 2 "sed -i 's/qdisk {/&\nupgrade_wait: 1/' $conf" && refused 'set reboot=0' 'differ in other settings' &&
		on 1 'qdisk-tool set upgrade_wait=1 --yes' && status_is timings.upgrade_wait 1 &&
		everywhere "sed -i 's/sync_timeout:.*/sync_timeout: 3100/' $conf" && on 1 'qdisk-tool set sync_timeout=3100 --yes' &&
		everywhere 'corosync-cmapctl -g quorum.device.sync_timeout | grep -q 3100'
}
change_is_reverted_if_a_node_cannot_write() {
	on 3 "mkdir $conf.new" && refused 'set reboot=0' 'n3: .*cannot be written' && output_has 'active again' && on 3 "rm -r $conf.new"
}
change_is_reverted_if_qdiskd_cannot_use_it() {
	refused 'set watchdog=/dev/null --timeout 30' 'active again' && await status_is vote.state cast
}
stopped_relay_is_reported() {
	on 2 'systemctl stop qdisk-relay' && refused 'set reboot=0' 'run this on n2' && on 2 'systemctl start qdisk-relay' && await relay_is_used
}
relay_is_used() { on 1 'qdisk-tool set reboot=0 --show' && ! output_has 'on one node'; }
relay_is_off() { everywhere '! systemctl is-active qdisk-relay > /dev/null'; }
relay_has_logged() { [ "$(machine 2 journalctl -u qdisk-relay | grep -c "$2")" = "$1" ]; }
relay_ignores_replayed_and_forged_requests() {
	machine 1 timeout 300 python3 - /usr/libexec/qdisk/qdisk-setup-helper relay-call 2 $'check\ntotem.replayed=' < tests/system/machines/relay_replay.py &&
		await relay_has_logged 1 'node 1 ignored' && relay_has_logged 1 'check totem.replayed'
}
readable_key_is_rejected() {
	on 1 'chmod o+r /etc/corosync/authkey' && refused 'set reboot=0' 'n1: .*other than root' && on 1 'chmod o-r /etc/corosync/authkey'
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
		on 2 'qdisk-tool add-disk /dev/quorum --overwrite --yes' && everywhere 'systemctl --quiet is-enabled qdiskd' && all_vote_with alpha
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
		everywhere "! { cat $conf; cibadmin --query --scope configuration; crm_node --list; } | grep -w -e n$1 -e two_node" &&
		await status_is safe true && on 2 "qdisk-tool remove-node n$1 --yes" && output_has 'has no node'
}
unsafe_removals_are_rejected() {
	on 1 'pcs resource create other ocf:pacemaker:Dummy; pcs constraint location other prefers n3; crm_resource --wait' &&
		refused 'remove-node n3' 'n3 is running other;' && on 1 'pcs constraint delete location-other-n3-INFINITY' &&
		refused 'remove-node n1' 'is this node' && refused 'remove-node 3' 'exact name'
}
running_node_is_removed() {
	page "Removing a node" && is_removed 3 && refused 'remove-node n2' 'at least two' &&
		on 3 "test ! -e $conf; ! systemctl is-enabled corosync qdiskd pacemaker"
}
node_is_removed_by_pcs() {
	on 1 'pcs resource create all ocf:pacemaker:Dummy clone; crm_resource --wait' &&
		on 1 'qdisk-tool remove-node n4 --yes' && output_has 'pcs cluster node remove' && is_removed 4
}
node_is_added() {
	members=(1 2 3 4)
	await status_is corosync.total_votes 7 && on 2 'qdisk-tool test-fence n4' && await status_is safe true
}
n4_fence='n4 fence_ipmilan ip=192.0.2.14 password=secret'
node_is_added_by_pcs() {
	on 1 "pcs host auth n4 -u hacluster -p secret; qdisk-tool add-node n4 192.0.2.4 --fence '$n4_fence' --yes" && output_has 'pcs cluster node add' && node_is_added
}
node_is_removed_by_crmsh() { on 1 'qdisk-tool remove-node n4 --yes' && output_has 'crm cluster run' && is_removed 4; }
n3_is_fenced() { machine 1 crm_mon -1 | grep 'OFFLINE.*n3' > /dev/null && status_is fencing.node ''; }
failed_node_is_removed_only_after_fencing() {
	everywhere 'echo wrong > /root/power.password' && machine_off 3 && members=(1 2) && await nodes 2 && await status_is visible '1 2' &&
		refused 'set reboot=0' 'n3 is not online' && refused 'remove-node n3' 'not been fenced' &&
		everywhere 'echo secret > /root/power.password' && await n3_is_fenced &&
		on 1 'qdisk-tool remove-node n3 --yes' && output_has 'Warning: n3 is not online' && is_removed 3
}

part_setup() {
	step setup_creates_cluster setup_creates_cluster
	scenario invalid_settings_are_rejected
	scenario nothing_changes_without_confirmation
	scenario empty_values_restore_the_files
	scenario token_is_raised_and_lowered
	scenario token_coefficient_is_raised_and_lowered
	scenario heuristic_is_added_and_removed
	scenario unfinished_change_is_completed
	scenario change_is_reverted_if_a_node_cannot_write
	scenario stopped_relay_is_reported
	scenario relay_ignores_replayed_and_forged_requests
	scenario readable_key_is_rejected
	scenario disk_is_replaced
	scenario disk_is_removed_and_added
	scenario unfinished_addition_is_completed
	scenario unsafe_removals_are_rejected
	scenario running_node_is_removed
	scenario change_is_reverted_if_qdiskd_cannot_use_it
}
part_managed() {
	step pcs_creates_cluster pcs_creates_cluster
	scenario relay_is_off
	scenario pcs_sees_the_setting
	scenario node_is_removed_by_pcs
	scenario node_is_added_by_pcs
	scenario crmsh_takes_over
	scenario crmsh_sees_the_setting
	scenario node_is_removed_by_crmsh
	scenario failed_node_is_removed_only_after_fencing
}

machines_begin "$root.managers/upper:$root" && spare_disk_add || exit 99
power_switch &
trap 'kill '$!'; machines_end' EXIT
[ $# != 0 ] || set -- setup managed
for part; do
	"part_$part"
	for n in 1 2 3 4; do machine_off $n; done
done
tap_done
