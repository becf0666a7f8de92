#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Installs the qdisk packages on two fresh Debian machines and puts them through routine events such
# as reboots, upgrades and power cuts. After each event, both nodes must be quorate and the quorum
# disk vote must be cast. Needs root. Prints TAP.
#
# Environment: RELEASE  Debian release (default trixie); run build.sh for it first
set -u -o pipefail
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/system/machines/machine.inc
. tests/system/machines/machine.inc
# shellcheck disable=SC2119	# no further packages
machines_or_skip

# transcript N COMMAND...: run the command on machine N, and show it with its output.
transcript() {
	local n=$1
	shift
	diag "n$n# $*"
	machine "$n" "$@" 2>&1 | sed 's/^/#     /'
	return "${PIPESTATUS[0]}"
}
state() { machine "$1" systemctl is-active "$2"; }
# day NAME COMMAND...: run one event as a test. The cluster must be healthy again afterward.
day() {
	local name=$1
	shift
	if "$@" && await by_the_disk; then ok "$name"; else
		not_ok "$name"
		for n in 1 2; do
			machine "$n" qdisk-tool status 2>&1 | sed "s/^/# n$n: /"
			machine "$n" journalctl -n 15 --no-hostname -u corosync -u qdiskd 2>&1 | sed "s/^/# n$n: /"
		done
	fi
}

install_packages() {
	local n
	for n in 1 2; do
		mkdir -p "$M/n$n/upper/root"
		cp "$debs"/*.deb "$M/n$n/upper/root/"
	done
	machine_on 1 && machine_on 2 || return 1
	for n in 1 2; do machine "$n" sh -c 'dpkg -i /root/*.deb' > "$M/dpkg" 2>&1 || { sed 's/^/# /' "$M/dpkg"; return 1; }; done
}
disabled_and_not_started() {
	[ "$(machine 1 systemctl is-enabled qdiskd)" = disabled ] && [ "$(state 1 qdiskd)" = inactive ]
}

# The steps of the README, with packages.
configure() {
	local n
	for n in 1 2; do
		sample_remove "$n" || return 1
		machine "$n" sh -c 'printf "127.0.0.1 localhost\n192.0.2.1 n1\n192.0.2.2 n2\n" > /etc/hosts
			cat > /etc/cluster/cluster.conf' <<-'END'
			<cluster name="alpha" config_version="1">
			  <totem token="3000" consensus="3600" secauth="off"/>
			  <clusternodes><clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/></clusternodes>
			  <quorumd label="alpha"/>
			</cluster>
		END
	done
	transcript 1 mkqdisk -y --overwrite -c /dev/quorum -l alpha | grep -v Initializing &&
	for n in 1 2; do
		transcript "$n" sh -c 'qdiskd -t > /etc/corosync/corosync.conf' &&
			transcript "$n" systemctl enable --now corosync || return 1
	done
	for n in 1 2; do transcript "$n" systemctl enable --now qdiskd || return 1; done
}

restart_corosync() { machine 2 systemctl restart corosync; }
stop_and_start_corosync() {
	machine 2 systemctl stop corosync || return 1
	[ "$(state 2 qdiskd)" = inactive ] || return 1
	machine 2 systemctl start corosync
}
# Run the script that an upgrade of Debian's corosync package runs.
upgrade_corosync() { machine "$1" /var/lib/dpkg/info/corosync.postinst configure 3.0 > "$M/postinst.$1" 2>&1; }
upgrade_corosync_in_turn() {
	local n other losses
	for n in 1 2; do
		other=$((3 - n))
		losses=$(quorum_losses $other)
		upgrade_corosync $n && await by_the_disk && [ "$(quorum_losses $other)" = "$losses" ] || return 1
	done
}
# Upgrade both nodes at once, as unattended-upgrades may do unless corosync is excluded.
upgrade_corosync_at_night() {
	upgrade_corosync 1 &
	upgrade_corosync 2 && wait $!
}
power_cut() {
	machine_off 2
	await quorate 1 && machine_on 2
}
power_cut_of_both() {
	machine_off 1
	machine_off 2
	machine_on 1 && machine_on 2
}
kill_daemon() { machine 2 systemctl kill -s KILL qdiskd; }
evictions() { machine 1 journalctl -u qdiskd | grep -c 'Writing eviction notice'; }
# The node would reset itself, or be evicted, if its daemon were not replaced in time.
daemon_hangs() {
	local pid boot before
	pid=$(machine 2 systemctl show -P MainPID qdiskd) boot=$(cat "$M/n2/boot") before=$(evictions)
	machine 2 kill -STOP "$pid" && await machine 2 test ! -e "/proc/$pid" && await by_the_disk &&
		[ "$(cat "$M/n2/boot")" = "$boot" ] && [ "$(evictions)" = "$before" ]
}
format_refused() {
	local n held=0
	# The machines share one kernel, so only one of them can hold the device exclusively.
	for n in 1 2; do machine "$n" wipefs -a /dev/quorum > "$M/wipefs" 2>&1 || held=1; done
	sed 's/^/# /' "$M/wipefs"
	[ $held = 1 ]
}
# Erase the label, as a partitioning tool would. Both daemons release the disk when they notice, and
# it can then be relabeled.
label_again() {
	machine 1 dd if=/dev/zero of=/dev/quorum bs=4096 count=1 oflag=direct status=none
	await machine 1 mkqdisk -y --overwrite -c /dev/quorum -l alpha > "$M/mkqdisk" 2>&1 || { sed 's/^/# /' "$M/mkqdisk"; return 1; }
	await was_relabelled 1 && await was_relabelled 2
}
was_relabelled() { machine "$1" journalctl -b -u qdiskd | grep -q 'has been relabeled'; }
lun_comes_late() {
	: > "$M/n2/no-lun"
	machine_reboot 2 || return 1
	rm "$M/n2/no-lun"
	await refused_for_the_lun || return 1
	machine 2 mknod "$M_LUN" b 7 "${M_LUN#/dev/loop}" && await by_the_disk || return 1
	machine 2 systemctl --failed --no-legend | sed 's/^/# failed unit: /' | { ! grep .; }
}
# The quorum disk appears only after a slow multipathd has started. qdiskd must wait for that
# instead of failing its first start.
multipathd_is_slow() {
	: > "$M/n2/no-lun"
	machine 2 sh -c 'cat > /etc/systemd/system/multipathd.service; systemctl enable multipathd' <<-END 2> /dev/null
		[Service]
		Type=oneshot
		RemainAfterExit=yes
		ExecStart=/bin/sh -c 'sleep 3; mknod $M_LUN b 7 ${M_LUN#/dev/loop}'
		[Install]
		WantedBy=multi-user.target
	END
	machine_reboot 2 || return 1
	rm "$M/n2/no-lun"
	await by_the_disk && ! refused_for_the_lun || return 1
	machine 2 sh -c 'systemctl disable multipathd; rm /etc/systemd/system/multipathd.service' 2> /dev/null
}
refused_for_the_lun() { machine 2 journalctl -b -u qdiskd | grep -q 'status=74/IOERR'; }
daemon_pid() { machine 1 systemctl show -P MainPID qdiskd; }
upgrade() {	# [PACKAGES]
	local before losses
	await restart_is_safe || return 1
	before=$(daemon_pid) losses=$(quorum_losses 1)
	machine 1 sh -c "dpkg -i ${1:-/root/*.deb}" > "$M/dpkg" 2>&1 || return 1
	[ "$before" != "$(daemon_pid)" ] && [ "$(state 1 qdiskd)" = active ] && [ "$(quorum_losses 1)" = "$losses" ]
}
restart_is_safe() { quorate 1 && [ "$(machine 1 qdisk-tool status --get restart_risk)" = "" ]; }
# Tests only dpkg and the maintainer scripts: the older package has the same programs.
downgrade() {
	machine 1 sh -ec 'dpkg-deb -R /root/qdisk_*.deb /tmp/older; sed -i "s/^Version: .*/&~1/" /tmp/older/DEBIAN/control
		dpkg-deb -b /tmp/older' > "$M/dpkg" && upgrade /tmp/older.deb && grep -q downgrading "$M/dpkg"
}
removed_and_installed() {
	local losses
	losses=$(quorum_losses 2)
	machine 2 dpkg --remove qdisk qdisk-pcs cman-compat > "$M/dpkg" 2>&1 && [ "$(state 2 qdiskd)" = inactive ] &&
		machine 2 sh -c 'dpkg -i /root/*.deb && systemctl enable --now qdiskd' > "$M/dpkg" 2>&1 && [ "$(quorum_losses 2)" = "$losses" ]
}
# The sole survivor needs the vote, so neither an upgrade nor needrestart may restart its daemon.
upgrade_alone() {
	local before losses
	machine_off 2
	await alone || return 1
	before=$(daemon_pid) losses=$(quorum_losses 1)
	machine 1 sh -c 'dpkg -i /root/*.deb && /etc/needrestart/restart.d/qdiskd.service' > "$M/dpkg" 2>&1 || return 1
	[ "$(grep -c 'was not restarted.*not all nodes' "$M/dpkg")" = 2 ] || return 1
	quorate 1 && [ "$(quorum_losses 1)" = "$losses" ] || return 1
	[ "$before" = "$(daemon_pid)" ] && [ "$(state 1 qdiskd)" = active ] || return 1
	machine_on 2
}
alone() { nodes 1 && quorate 1; }
quorum_losses() { machine "$1" journalctl -b -u corosync | grep -c 'non-primary component'; }
# On RHEL, iscsi-shutdown.service closes the iSCSI sessions at shutdown. qdiskd must stop first.
lun_goes_last() {
	machine 2 sh -c 'cat > /etc/systemd/system/iscsi-shutdown.service
		systemctl daemon-reload; systemctl start iscsi-shutdown' <<-'END'
		[Unit]
		DefaultDependencies=no
		Conflicts=shutdown.target
		Before=shutdown.target
		[Service]
		Type=oneshot
		RemainAfterExit=yes
		ExecStart=/bin/true
		ExecStop=/bin/sh -c 'systemctl is-active qdiskd > /root/qdiskd-at-the-end'
	END
	# A custom unit without the After= ordering must be reported by "qdisk-tool check".
	machine 2 sh -c 'sed /^After=/d /lib/systemd/system/qdiskd.service > /etc/systemd/system/qdiskd.service; systemctl daemon-reload'
	machine 2 qdisk-tool check > "$M/check" 2>&1
	grep 'disk-order' "$M/check" | sed 's/^/# /'
	grep -q 'lacks After=iscsi-shutdown.service' "$M/check" || return 1
	machine 2 sh -c 'rm /etc/systemd/system/qdiskd.service; systemctl daemon-reload'
	machine 2 qdisk-tool check 2>&1 | grep disk-order && return 1
	machine_reboot 2
	diag "qdiskd, when the LUN went: $(machine 2 cat /root/qdiskd-at-the-end)"
	[ "$(machine 2 cat /root/qdiskd-at-the-end)" = inactive ]
}
# The kernel parameter "nocluster" keeps a machine out of its cluster.
nocluster() {
	echo nocluster > "$M/n2/words"
	machine_reboot 2 || return 1
	[ "$(state 2 qdiskd)" = inactive ] && [ "$(state 2 corosync)" = inactive ] || return 1
	rm "$M/n2/words"
	machine_reboot 2
}
purge() {
	local before
	before=$(head -c 512 "$M/lun.img" | cksum)
	machine 2 dpkg --purge qdisk qdisk-pcs cman-compat libcman-dev libcman3 > "$M/dpkg" 2>&1 || { sed 's/^/# /' "$M/dpkg"; return 1; }
	refute_left=$(machine 2 sh -c 'find /usr /etc /lib /var/lib/systemd \( -name "*qdisk*" -o -name "*libcman*" \) ! -path "*/dpkg/*"')
	diag "left: ${refute_left:-nothing}; qdiskd is $(state 2 qdiskd)"
	[ "$(state 2 qdiskd)" = inactive ] && quorate 1 && quorate 2 && [ -z "$refute_left" ] && [ "$before" = "$(head -c 512 "$M/lun.img" | cksum)" ]
}

machines_begin "$root" || exit 99
check packages_are_installed install_packages
[ "$tap_failed" = 0 ] || { tap_done; exit 1; }
check daemon_is_disabled_and_inactive_after_installation disabled_and_not_started
day readme_steps_make_a_cluster configure
[ "$tap_failed" = 0 ] || { tap_done; exit 1; }
day both_machines_restart machine_reboot 1 2
day corosync_restarts restart_corosync
day corosync_is_stopped_and_started stop_and_start_corosync
day corosync_is_upgraded_on_one_after_the_other upgrade_corosync_in_turn
day corosync_is_upgraded_on_both_at_once upgrade_corosync_at_night
day power_is_cut power_cut
day power_of_both_is_cut power_cut_of_both
day daemon_is_killed kill_daemon
day hung_daemon_is_restarted_before_its_node_is_evicted daemon_hangs
day quorum_disk_in_use_cannot_be_formatted format_refused
day label_is_overwritten_and_written_again label_again
day node_joins_when_quorum_disk_appears_after_boot lun_comes_late
day daemon_start_waits_for_slow_multipathd multipathd_is_slow
day package_is_removed_and_installed removed_and_installed
day downgrade_restarts_the_daemon_and_keeps_quorum downgrade
day upgrade_restarts_the_daemon_and_keeps_quorum upgrade
day upgrade_leaves_the_daemon_of_a_sole_survivor_running upgrade_alone
day daemon_stops_before_iscsi_at_shutdown lun_goes_last
day nocluster_keeps_a_machine_out nocluster
check purge_removes_all_files_and_preserves_quorum_and_disk purge
tap_done
