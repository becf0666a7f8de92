#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# other_tools.sh [migration | units]: the packages work with the real corosync-qdevice, pcs, crmsh
# and Ansible, and the confined systemd units do their jobs. By default, both parts run. Needs root.
# Prints TAP.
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
machines_or_skip ansible pcs crmsh openssh-server sudo ansible-core python3-apt corosync-qdevice corosync-qnetd

on_both() { on 1 "$1" && on 2 "$1"; }
unit_is() { [ "$(machine "$1" systemctl is-active "$2")" = "$3" ]; }
main_pids() { machine 1 systemctl show -P MainPID "$1" && machine 2 systemctl show -P MainPID "$1"; }

# step NAME COMMAND...: a check on which the following ones depend.
step() {
	local failed=$tap_failed
	check "$@"
	[ "$tap_failed" != "$failed" ] || return 0
	on_both 'journalctl -n 50 --no-hostname; qdisk-tool status || :'
	tap_done
	exit 1
}

# Discard both machines, and erase the quorum disk.
machines_discard() {
	machine_off 1 && machine_off 2 && rm -rf "$M"/n[12] && dd if=/dev/zero of="$M_LUN" bs=1M count=4 oflag=direct status=none
}

# device_is NODE MODEL STATE: the real corosync-qdevice-tool reports this.
device_is() {
	machine "$1" corosync-qdevice-tool -sv > "$M/output" 2>&1 && output_has "^Model:\s*$2$" && output_has "^State:\s*$3$"
}

# inventory_install SECTION: give n1 the inventory from this section of qdisk-setup(7).
inventory_install() {
	sed -n "/^\.Ss $1/,/^\.Ed/p" man/qdisk-setup.7 | sed '1,/^\.Bd/d; $d; s|mapper/||' |
		machine 1 sh -c 'cat > /root/inventory.yml'
}

# playbook_changes N1 N2: the playbook succeeds, and reports this many changes on the two nodes.
playbook_changes() {
	on 1 'ANSIBLE_PIPELINING=1 ansible-playbook -i /root/inventory.yml /usr/share/qdisk/ansible/qdisk.yml' &&
		output_has "^n1 .* changed=$1 " && output_has "^n2 .* changed=$2 "
}
playbook_changes_nothing() {
	local before
	before=$(main_pids corosync && main_pids qdiskd)
	playbook_changes 0 0 && [ "$(main_pids corosync && main_pids qdiskd)" = "$before" ]
}

# ---- From a qnetd server to a quorum disk, on a cluster that is not enabled at boot ----

# The packages are only copied, so that they can be installed beside a running corosync-qdevice.
# n1 is also the Ansible controller.
machines_prepare() {
	local n
	for n in 1 2; do
		install -D -t "$M/n$n/upper/root" "$debs"/qdisk{,-pcs}_*.deb && machine_on $n && pcsd_prepare $n || return 1
	done
	ssh_allow 1 2
}

qnetd_cluster_starts() {
	nodes_clear 1 2 && nodes_authenticate 1 2 &&
		on 1 'systemctl start corosync-qnetd; pcs cluster setup alpha n1 n2' && on_both 'systemctl start corosync' &&
		on 1 'pcs quorum device add model net host=n1 algorithm=ffsplit' && await device_is 2 Net Connected
}

installation_leaves_qdevice_alone() {
	local before
	before=$(main_pids corosync-qdevice)
	on_both 'dpkg -i /root/*.deb' && [ "$(main_pids corosync-qdevice)" = "$before" ] && device_is 2 Net Connected &&
		on 2 'systemctl stop corosync; systemctl start corosync-qdevice' &&
		await device_is 2 Net Connected && unit_is 2 qdiskd inactive && await nodes 2
}

pcs_shows_the_disk() { await device_is 2 qdisk Connected && on 2 'pcs quorum device status' && output_has '^State: *Connected'; }

daemon_follows_corosync() {
	on 2 'systemctl stop corosync' && unit_is 2 qdiskd inactive && device_is 2 qdisk Disconnected &&
		on 2 'systemctl start corosync' && await by_the_disk
}

# n1 is quorate only because of the disk, so it would lose quorum if pcs stopped qdiskd.
has_heuristic() { machine 1 qdisk-tool status --get heuristics.program | grep -q /bin/true; }
device_update_keeps_quorum() {
	local before
	on 2 'systemctl stop corosync' && await nodes 1 && await quorate 1 || return 1
	before=$(quorum_losses 1; main_pids qdiskd)
	on 1 'pcs quorum device update heuristics exec_true=/bin/true' && await has_heuristic &&
		on 1 'pcs quorum device update model outage_mode=1 --force' &&
		[ "$(quorum_losses 1; main_pids qdiskd)" = "$before" ] &&
		on 2 'systemctl start corosync' && await by_the_disk
}

power_cut_is_survived() {
	machine_off 2 && await nodes 1 && await quorate 1 && machine_on 2 &&
		on 2 'systemctl start pcsd corosync' && await nodes 2
}

qnetd_returns() {
	on 1 'qdisk-tool remove-disk --yes' && await unit_is 1 qdiskd inactive && await unit_is 2 qdiskd inactive &&
		on 1 'pcs quorum device add model net host=n1 algorithm=ffsplit' && await device_is 2 Net Connected &&
		on 2 'dpkg --remove qdisk-pcs qdisk' && device_is 2 Net Connected &&
		on 2 'systemctl restart corosync-qdevice' && await device_is 2 Net Connected
}

migration() {
	step machines_boot_for_the_migration machines_prepare
	step cluster_uses_qnetd qnetd_cluster_starts
	step installation_leaves_corosync_qdevice_working installation_leaves_qdevice_alone
	step qnetd_is_removed on 1 'pcs quorum device remove'
	inventory_install 'Adding the disk with Ansible'
	step playbook_adds_the_disk playbook_changes 1 0
	step power_cut_is_survived_with_the_disk power_cut_is_survived
	check playbook_adds_the_disk_only_once playbook_changes_nothing
	check pcs_shows_the_disk pcs_shows_the_disk
	step qdiskd_follows_a_corosync_that_is_not_enabled daemon_follows_corosync
	step pcs_device_update_keeps_the_last_node_quorate device_update_keeps_quorum
	step cluster_returns_to_qnetd qnetd_returns
	step power_cut_is_survived_with_qnetd power_cut_is_survived
}

# ---- The systemd units, on a cluster with Pacemaker ----

disabled_node_stays_out() {
	on 2 'pcs cluster enable; pcs cluster stop' && unit_is 2 qdiskd inactive && on 2 'pcs cluster disable' &&
		machine_reboot 2 && unit_is 2 corosync inactive && unit_is 2 qdiskd inactive &&
		on 2 'pcs cluster start' && await by_the_disk && await device_is 2 qdisk Connected
}
enabled_node_returns() {
	on 2 'pcs cluster enable' && machine_reboot 2 && await by_the_disk &&
		await device_is 2 qdisk Connected && unit_is 2 pacemaker active
}

metrics_are_written() {
	! machine 1 systemctl start qdisk-metrics.timer 2> /dev/null && ! machine 1 systemctl start qdisk-metrics 2> /dev/null || return 1
	on 1 'install -d -o daemon /var/lib/prometheus/node-exporter; systemctl start qdisk-metrics
		runuser -u daemon grep ^ha_cluster_qdisk_up /var/lib/prometheus/node-exporter/qdisk.prom' && output_has ' 1$'
}

# unfence_configure NODE AGENT: give the unit on n1 a file in which only this node has <unfence>.
unfence_configure() {
	machine 1 sh -c 'umask 077; cat > /root/cluster.conf' <<-END
		<cluster name="alpha" config_version="1"><quorumd label="alpha"/><clusternodes>
		<clusternode name="n$1" nodeid="$1"><unfence><device name="keys" action="on"/></unfence></clusternode>
		<clusternode name="n$((3 - $1))" nodeid="$((3 - $1))"/></clusternodes>
		<fencedevices><fencedevice name="keys" agent="$2"/></fencedevices></cluster>
	END
}
unfence_waits() { [[ $(machine 1 journalctl -u qdisk-unfence) == *'Pacemaker waits'* ]]; }

# The first start ends only if the unit reaches corosync, and the second only if it can read the CIB.
unfence_unit_works() {
	on 1 'echo COROSYNC_CLUSTER_CONFIG_FILE=/root/cluster.conf > /etc/default/qdiskd; rm -f /run/qdiskd/unfenced' &&
		unfence_configure 2 fence_scsi && on 1 'timeout 60 systemctl start qdisk-unfence' &&
		unfence_configure 1 fence_ipmilan && on 1 'timeout 60 systemctl start qdisk-unfence' &&
		unfence_configure 1 fence_scsi && on 1 'systemctl start --no-block qdisk-unfence' &&
		await unfence_waits && unit_is 1 qdisk-unfence activating &&
		on 1 'touch /run/qdiskd/unfenced; rm /etc/default/qdiskd' && await unit_is 1 qdisk-unfence inactive &&
		on 1 'journalctl -o cat -t qdisk-fence-helper' && ! output_has 'not known'
}

# The disk fails by shrinking to nothing. The daemons are paused so that the copy has their last writes.
disk_failure_is_reported() {
	local pause='systemctl kill --kill-whom=main qdiskd --signal'
	device_is 1 qdisk Connected && on_both "$pause STOP" && cp "$M/lun.img" "$M/lun.copy" &&
		: > "$M/lun.img" && losetup -c "$M_LUN" && on_both "$pause CONT" || return 1
	await disk_fails && device_is 1 qdisk Disconnected || return 1
	cat "$M/lun.copy" > "$M/lun.img" && losetup -c "$M_LUN" && await device_is 1 qdisk Connected && await by_the_disk
}
disk_fails() { [[ $(machine 1 qdisk-tool status --get nodes.disk) == FAILS* ]]; }

two_node_remedy() { machine 1 qdisk-tool status --json | jq -er '.problems[] | select(.name == "two-node").remedy' > "$M/remedy"; }
two_node_is_gone() { quorate 1 && ! two_node_remedy; }

# Debian 12's crmsh sets two_node only if two nodes remain, so there the test sets it explicitly.
two_node_is_reported_and_repaired() {
	if [ "${RELEASE:-}" = bookworm ]; then
		on 1 'crm corosync set quorum.two_node 1; crm corosync reload'
	else
		on 1 'touch /etc/csync2.cfg; crm cluster remove -y -c n2' # crmsh fails without that file
	fi || return 1
	await two_node_remedy && on 1 'qdisk-tool status' &&
		on 1 "$(cut -d "'" -f 2,4 --output-delimiter ';' "$M/remedy")" && await two_node_is_gone &&
		on 1 'systemctl restart corosync' && await quorate 1
}

# The new cluster gets the disk of the destroyed one, which still has its label.
cluster_is_destroyed_and_created_again() {
	on 1 'pcs cluster destroy --all' && await unit_is 1 qdiskd inactive && await unit_is 2 qdiskd inactive &&
		cluster_create 1 2 && await by_the_disk
}

units() {
	machines_discard || exit 99
	step packages_are_installed nodes_install 1 2
	step cluster_is_created cluster_create 1 2
	check confined_metrics_unit_writes_its_file metrics_are_written
	check confined_unfence_unit_waits_only_if_needed unfence_unit_works
	step disabled_node_stays_out_after_a_reboot disabled_node_stays_out
	step enabled_node_returns_after_a_reboot enabled_node_returns
	step state_is_connected_only_while_the_disk_works disk_failure_is_reported
	step cluster_is_destroyed_and_created_again cluster_is_destroyed_and_created_again
	step crmsh_takes_over crmsh_take_over 1 2
	step two_node_from_crmsh_is_reported_and_repaired two_node_is_reported_and_repaired
}

machines_begin "$root.ansible/upper:$root" || exit 99
power_switch &
trap 'kill '$!'; machines_end' EXIT
[ "${1:-}" = units ] || migration
[ "${1:-}" = migration ] || units
tap_done
