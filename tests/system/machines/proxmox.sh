#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Follows "USING PROXMOX VE" in qdisk-setup(7) on two fresh Debian machines, changes the cluster with
# the other commands, and shuts it down. proxmox.inc describes the stand-ins for Proxmox VE and the
# NAS. The output includes a transcript of the administrator's terminal. Needs root. Prints TAP.
#
# Environment: RELEASE  Debian release (default trixie); run build.sh for it first
set -u -o pipefail
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/system/machines/machine.inc
. tests/system/machines/machine.inc
# shellcheck source=tests/system/machines/proxmox.inc
. tests/system/machines/proxmox.inc
# shellcheck source=tests/integration/cluster/page.inc
. tests/integration/cluster/page.inc
machines_or_skip managers pcs crmsh openssh-server sudo

# typed N COMMAND: run the command, and add its output to $M/output and $M/transcript.
typed() {
	diag "n$1# $2"
	machine "$1" timeout 600 sh -c "$2" < /dev/null 2>&1 | tee "$M/output" | tee -a "$M/transcript" | sed 's/^/#     /'
}
said() { grep -qE -- "$1" "$M/output"; }
refused() { ! typed 1 "$1" && said "$2"; }
quietly() { "$@" > "$M/quiet" 2>&1 || { sed 's/^/# /' "$M/quiet"; return 1; }; }
step() {
	local n
	check "$1" "$1"
	[ "$tap_failed" != 0 ] || return 0
	for n in 1 2; do machine $n journalctl -n 25 --no-hostname -u qdiskd -u pve-cluster 2>&1 | sed "s/^/# n$n: /"; done
	tap_done
	exit 1
}

settings() { grep -v config_version "$M/shared/pve/corosync.conf"; }
version() { sed -n 's/.*config_version: //p' "$M/shared/pve/corosync.conf"; }
copies_agree() { cmp "$M/shared/pve/corosync.conf" "$M/n1/upper/etc/corosync/corosync.conf" && cmp "$M"/n[12]/upper/etc/corosync/corosync.conf; }
is_writable() { machine "$1" test -w /etc/pve; }
pair_is_up() { nodes 2 && is_writable 1 && is_writable 2; }
has_no_disk() { [ "$(settings)" = "$original" ] && copies_agree && ! machine 1 corosync-quorumtool -s | grep -E 'Qdevice|2Node'; }
on_both() { machine 1 "$@" && machine 2 "$@"; }

cluster_is_created() {
	local n
	proxmox_begin || return 1
	for n in 1 2; do
		quietly proxmox_on $n || return 1
		cp "$debs"/{qdisk,qdisk-pcs,corosync-qdevice,libnss3-tools}_*.deb "$M/shared"
		quietly machine $n sh -c 'dpkg -i /shared/*.deb' || return 1
	done
	original=$(settings)
	await pair_is_up
}

remove_node_is_refused() { refused 'qdisk-tool remove-node n2' 'pvecm delnode'; }

storage_of_proxmox_is_refused() {
	on_both mount --mkdir -t nfs nas:/quorum /mnt/pve/nas &&
		refused 'qdisk-tool add-disk /mnt/pve/nas/disk --yes' 'nas:/quorum /mnt/quorum nfs hard,' &&
		[ ! -e "$M/shared/nas/disk" ] && has_no_disk
}

# guide PROMPT N: run those commands of the guide that have this prompt.
guide() {
	local prompt line
	while read -r prompt line; do
		[ "$prompt" = "$1" ] || continue
		case $line in
		'qdisk-tool add-disk '*) line+=' --yes' ;;
		*.automount) line=${line/automount/mount} ;;
		esac
		typed "$2" "$line" || return 1
	done < <(page_commands qdisk-setup.7 'USING PROXMOX VE')
}

missing_fstab_line_on_the_peer_is_refused() {
	guide 'all#' 1 && machine 2 mount --mkdir -t nfs nas:/quorum /mnt/quorum &&
		refused 'qdisk-tool add-disk /mnt/quorum/disk --yes' 'n2: /etc/fstab does not mount /mnt/quorum' &&
		has_no_disk && machine 2 umount /mnt/quorum && guide 'all#' 2
}

# qdiskd_breaks N and qdiskd_mends N: make every start of qdiskd fail, and undo that.
qdiskd_breaks() { machine "$1" sh -c 'echo QDISKD_OPTIONS=--no-such-option > /etc/default/qdiskd'; }
qdiskd_mends() { machine "$1" rm /etc/default/qdiskd; }

failed_add_is_rolled_back() {
	qdiskd_breaks 2 && refused 'qdisk-tool add-disk /mnt/quorum/disk --yes --timeout 20' 'previous configuration is active again' &&
		said 'n2: .*no-such-option' && has_no_disk && [ "$(version)" = 4 ] && ! machine 1 systemctl -q is-enabled qdiskd
}

# Without a qdiskd, node 1 loses quorum when node 2 leaves.
rollback_without_quorum_is_reported() {
	local tool
	qdiskd_breaks 1
	refused 'qdisk-tool add-disk /mnt/quorum/disk --yes --timeout 20' 'only while this node has quorum' &
	tool=$!
	await machine 2 systemctl -q is-enabled qdiskd && machine 2 systemctl stop corosync
	wait $tool && said 'could NOT be confirmed' && [ "$(version)" = 5 ] && machine 2 systemctl start corosync && await pair_is_up &&
		qdiskd_mends 1 && qdiskd_mends 2 && typed 1 'qdisk-tool remove-disk --yes' && has_no_disk
}

# conf_edit SED_SCRIPT: change corosync.conf as pvecm does.
conf_edit() {
	sed -i "s/config_version: .*/config_version: $(($(version) + 1))/; $1" "$M/shared/pve/corosync.conf" &&
		await copies_agree > /dev/null && quietly machine 1 corosync-cfgtool -R
}
qdevice_is_registered() { on_both sh -c 'corosync-quorumtool -s | grep -q "^Flags:.*Qdevice"'; }

# corosync-qdevice registers even if no qnetd answers. other_tools.sh has a real server.
qdevice_is_set_up() {
	local net='net {\ntls: off\nhost: 127.0.0.1\nalgorithm: ffsplit\n}'
	conf_edit "s/^quorum {/&\n  device {\nmodel: net\nvotes: 1\n$net\n  }/" &&
		on_both systemctl restart corosync-qdevice && await qdevice_is_registered
}

# "pvecm qdevice remove" changes the file first. corosync-qdevice then fails, and when systemd restarts it,
# it registers and fails again.
qdevice_has_failed_again() { [ "$(machine "$1" systemctl show -P NRestarts corosync-qdevice)" -ge 2 ]; }
qdevice_leaves_its_name_behind() {
	conf_edit '/^  device {/,/^  }/d' && await qdevice_has_failed_again 1 && await qdevice_has_failed_again 2 &&
		on_both systemctl stop corosync-qdevice && qdevice_is_registered
}

guide_adds_the_disk() {
	rm "$M/shared/nas/disk"
	guide '#' 1 && grep -q 'neither a node nor a guest' "$M/transcript" &&
		by_the_disk && copies_agree && grep -q '^      fence: none$' "$M/shared/pve/corosync.conf" &&
		on_both systemctl -q is-enabled qdiskd
}

status_socket_answers() {
	local n
	for n in 1 2; do typed $n 'corosync-qdevice-tool -sv' && said '^State: *Connected$' || return 1; done
}

setting_is_changed() {
	typed 2 'qdisk-tool set tko_up=3 --yes' && [ "$(machine 1 qdisk-tool status --get timings.tko_up)" = 3 ] &&
		typed 1 'qdisk-tool set timeout= sync_timeout= --yes' && said '^Nothing to do' &&
		refused "qdisk-tool set 'exec_router=ping -c1 192.0.2.1' --yes" 'only one word'
}

unknown_host_key_is_refused() {
	local keys=$M/shared/pve/nodes/n2/ssh_known_hosts
	mv "$keys" "$M/keys" && refused 'qdisk-tool set tko_up= --yes' 'n2: root cannot reach this node by ssh' && mv "$M/keys" "$keys"
}

is_off() { [ ! -e "$M/n$1/power" ]; }
powers_off() { machine "$1" systemctl --no-block poweroff && await is_off "$1"; }
is_alone_with_quorum() { nodes 1 && quorate 1; }

# The added command records what is still running when qdiskd has stopped.
last_node_stops_its_guests_with_quorum() {
	machine 1 sh -c 'mkdir /run/systemd/system/qdiskd.service.d && cat > /run/systemd/system/qdiskd.service.d/test.conf &&
		systemctl daemon-reload' <<-END
			[Service]
			ExecStopPost=/bin/sh -c 'systemctl is-active mnt-quorum.mount network-online.target pve-cluster > /shared/outlived'
		END
	powers_off 2 && await is_alone_with_quorum && typed 1 'qdisk-tool status; qdisk-tool why; true' && powers_off 1 || return 1
	sed 's/^/# /' "$M/shared/stops"
	[ "$(grep -c '^n1 pve-.* 0$' "$M/shared/stops")" = 3 ] && [ "$(grep -cx active "$M/shared/outlived")" = 3 ]
}

cluster_boots_without_an_ordering_cycle() {
	machine_on 1 && await quorate 1 && machine_on 2 && await pair_is_up && await by_the_disk &&
		! grep -i 'ordering cycle' < <(on_both journalctl)
}

survivor_keeps_quorum() {
	machine_off 2
	await is_alone_with_quorum && await is_writable 1 && typed 1 'qdisk-tool status; qdisk-tool why; true' &&
		machine_on 2 && await pair_is_up && await by_the_disk
}

no_advice_is_wrong() {
	on_both journalctl -u qdiskd > "$M/journal" && grep -q 'vote cast' "$M/journal" &&
		typed 1 'qdisk-tool check' && refused 'qdisk-tool test-fence' 'none is needed' &&
		! grep -iE 'watchdog|stonith|pacemaker|enable fencing' "$M/transcript" "$M/journal"
}

# nas_dies NODE...: return when qdiskd on these nodes has noticed.
nas_dies() {
	local n
	kill -STOP "$nas_server" || return 1
	for n; do await lacks_the_disk "$n" || return 1; done
}
nas_returns() { kill -CONT "$nas_server"; }
lacks_the_disk() { [ "$(machine "$1" qdisk-tool status --get vote.state)" = withdrawn ]; }

# answers COMMAND: the command prints something and ends. Its output goes to a file, because a child
# that hangs in the kernel may keep a pipe open.
answers() {
	local began=$SECONDS status
	machine 1 timeout -s KILL 80 sh -c "$1" < /dev/null > "$M/output" 2>&1
	status=$?
	diag "n1# $1 (status $status after $((SECONDS - began)) s)"
	head -n 8 "$M/output" | sed 's/^/#     /'
	[ $status != 137 ] && [ -s "$M/output" ]
}

no_command_hangs_on_a_dead_nas() {
	local command failed=0
	nas_dies 1 2 || return 1
	for command in status why check metrics 'reload; echo' test-fence 'report /root/report.tar.gz' \
		'maintenance 1m' 'maintenance end' 'fence-ack n2' 'test-disk /mnt/quorum/disk 1' \
		'set tko_up=4 --yes --timeout 10' 'add-disk /dev/quorum --yes' \
		'add-disk /mnt/quorum/disk --yes --timeout 5' 'replace-disk /mnt/quorum/new --yes'; do
		answers "qdisk-tool $command" || failed=1
	done
	for command in 'mkqdisk -L' 'mkqdisk -y -c /mnt/quorum/new -l new' 'qdiskd -n; echo'; do
		answers "$command" || failed=1
	done
	answers 'qdisk-tool replace-disk /dev/quorum --yes' && said 'remove-disk.*add-disk' || failed=1
	nas_returns && await by_the_disk && [ $failed = 0 ]
}

status_has() { [[ $(machine 1 qdisk-tool status) == *$1* ]]; }
last_node_is_told_of_its_lease() {
	powers_off 2 && await is_alone_with_quorum && await status_has master && nas_dies &&
		await status_has 'survivor lease ends' && typed 1 'qdisk-tool status' &&
		nas_returns && machine_on 2 && await pair_is_up && await by_the_disk
}

# This follows the advice of replace-disk.
cluster_leaves_a_dead_nas() {
	nas_dies 1 2 && answers 'qdisk-tool remove-disk --yes' && said 'no quorum disk now' &&
		typed 1 'qdisk-tool add-disk /dev/quorum --yes' && nas_returns && survivor_keeps_quorum
}

disk_is_replaced() {
	typed 1 'qdisk-tool replace-disk /mnt/quorum/other --yes' && by_the_disk && copies_agree &&
		[[ $(machine 2 qdisk-tool status --get device) == /mnt/quorum/other ]]
}

disk_is_removed() {
	typed 2 'qdisk-tool remove-disk --yes' && has_no_disk &&
		! machine 1 systemctl -q is-active qdiskd corosync-qdevice-status.socket && ! machine 1 systemctl -q is-enabled qdiskd
}

machines_begin "$root.managers/upper:$root" || exit 99
step cluster_is_created
step remove_node_is_refused
step storage_of_proxmox_is_refused
step missing_fstab_line_on_the_peer_is_refused
step failed_add_is_rolled_back
step rollback_without_quorum_is_reported
step qdevice_is_set_up
step qdevice_leaves_its_name_behind
step guide_adds_the_disk
step survivor_keeps_quorum
step status_socket_answers
step setting_is_changed
step unknown_host_key_is_refused
step last_node_stops_its_guests_with_quorum
step cluster_boots_without_an_ordering_cycle
step no_command_hangs_on_a_dead_nas
step last_node_is_told_of_its_lease
step cluster_leaves_a_dead_nas
step disk_is_replaced
step no_advice_is_wrong
step disk_is_removed
check qdevice_can_return qdevice_is_set_up
tap_done
