#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# hold.sh: check under systemd when the package delays the start of corosync on one of three nodes; see
# qdiskd(8), "Restarts of corosync". Needs root and the packages from build.sh. Prints TAP.
#
# Environment: RELEASE  the Debian release (default: trixie)
set -u -o pipefail
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/system/machines/machine.inc
. tests/system/machines/machine.inc
# shellcheck disable=SC2119	# it needs no further packages
machines_or_skip
machines_begin "$root" || exit 99

quiet() { "$@" > "$M/log" 2>&1 < /dev/null || { tail -n 30 "$M/log" | sed 's/^/# /'; return 1; }; }
step() { check "$1" quiet "${@:2}"; [ "$tap_failed" = 0 ] || { tap_done; exit 1; }; }

# The sample cluster is still running, so systemd has loaded corosync.service without the addition.
installed() {
	machine_on "$1" && cat "$debs"/qdisk_*.deb | machine "$1" sh -c 'cat > /root/qdisk.deb && dpkg -i /root/qdisk.deb' &&
		machine "$1" systemctl show -P ExecStopPost corosync | grep qdisk-hold-corosync && sample_remove "$1"
}
configured() {
	machine "$1" sh -ec 'printf "192.0.2.1 n1\n192.0.2.2 n2\n192.0.2.3 n3\n" > /etc/hosts
		cat > /etc/cluster/cluster.conf
		qdiskd -t > /etc/corosync/corosync.conf
		systemctl enable corosync qdiskd' <<-'END'
		<cluster name="alpha" config_version="1">
		  <totem token="6000" consensus="7200" secauth="off"/>
		  <clusternodes>
		    <clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/><clusternode name="n3" nodeid="3"/>
		  </clusternodes>
		  <quorumd label="alpha"/>
		</cluster>
	END
}
all_installed() { installed 1 && installed 2 && installed 3; }
all_started() {
	local n
	configured 1 && configured 2 && configured 3 && machine 1 mkqdisk -y -c /dev/quorum -l alpha || return 1
	for n in 1 2 3; do machine "$n" systemctl start --no-block corosync || return 1; done
	await nodes 3 && await quorate 3
}

# Succeed if the running corosync of n3 had to wait.
has_waited() {
	machine 3 journalctl --sync &&
		machine 3 journalctl _SYSTEMD_INVOCATION_ID="$(machine 3 systemctl show -P InvocationID corosync)" > "$M/journal" &&
		grep 'until no other node counts the previous corosync' "$M/journal"
}
rejoins() { machine 3 systemctl is-active corosync && await nodes 3 && await quorate 3; }
rejoins_at_once() { rejoins && ! has_waited; }
rejoins_after_a_wait() { rejoins && has_waited; }

clean_restart() { machine 3 systemctl restart corosync && rejoins_at_once; }
clean_reboot() { machine_reboot 3 && rejoins_at_once; }
power_cut() { machine_off 3 && machine_on 3 && rejoins_after_a_wait; }
has_failed() { machine 3 systemctl is-failed corosync; }
crash() {
	machine 3 sh -ec 'mkdir /run/systemd/system/corosync.service.d
		printf "[Service]\nTimeoutStartSec=8\n" > /run/systemd/system/corosync.service.d/short.conf
		systemctl daemon-reload
		systemctl kill -s KILL corosync' && await has_failed &&
		machine 3 systemctl start corosync && rejoins_after_a_wait &&
		[ "$(has_waited | grep -oP 'waiting \K[0-9]+')" -gt 8000 ]
}
incomplete_restart() {
	machine 2 systemctl stop corosync && await nodes 2 && machine 3 systemctl restart corosync && has_waited
}

step package_extends_the_loaded_unit all_installed
step cluster_starts all_started
step clean_restart_does_not_wait clean_restart
step clean_reboot_does_not_wait clean_reboot
step boot_after_a_power_cut_waits power_cut
step start_after_a_crash_waits_for_longer_than_the_start_timeout crash
step clean_restart_waits_while_a_node_is_missing incomplete_restart
tap_done
