#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# starts_once.sh: smoke test of the packages. Builds them on a minimal system of a Debian
# release and installs them on a fresh machine. The daemon must start with that release's corosync,
# keep running through an upgrade, and stop when the package is removed. Needs root. Prints TAP.
#
# The test takes a few minutes and caches nothing. "make check-debian13" runs the
# other package tests.
#
# Environment: RELEASE  the Debian release (default: trixie)
set -u -o pipefail
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/system/machines/machine.inc
. tests/system/machines/machine.inc
release=${RELEASE:-trixie}
at=$(mktemp -d)
end() {
	[ -z "${M:-}" ] || machines_end
	umount -R -l "$at"
	rmdir "$at"
}
mount -t tmpfs root "$at" || exit 99
trap end EXIT
clean=$at/clean tools=$at/tools
mkdir "$tools" "$at/upper" "$at/work"
quiet() { "$@" > "$at/log" 2>&1 < /dev/null || { tail -n 30 "$at/log" | sed 's/^/# /'; return 1; }; }
step() { check "$@"; [ "$tap_failed" = 0 ] || { tap_done; exit 1; }; }
# inside ROOT COMMAND
inside() { chroot "$1" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive sh -ec "$2"; }

# Build from the source archive, as an ordinary user. The build dependencies go into an overlay layer
# on the root.
build() {
	mount -t overlay build -o "lowerdir=$clean,upperdir=$at/upper,workdir=$at/work" "$tools" &&
		mount -t devpts -o newinstance,ptmxmode=666 devpts "$tools/dev/pts" &&
		mount -t proc proc "$tools/proc" && sources_unpack "$tools" || return 1
	cp /etc/resolv.conf "$tools/etc/resolv.conf"
	echo force-unsafe-io > "$tools/etc/dpkg/dpkg.cfg.d/unsafe"
	inside "$tools" "apt-get update; apt-get install -y make
		cd /src; tests/lib/tools/packages.sh --deb
		DEB_BUILD_OPTIONS='parallel=$(nproc) noautodbgsym' runuser -u nobody make deb"
}
unit_tests_ran() { grep -E '^[1-9][0-9]* passed, 0 failed' "$tools/src/build/deb/build.log" | sed 's/^/# /'; }
installed() {
	cp "$tools"/src/build/deb/qdisk_*.deb "$clean/root/" && umount -R "$tools" &&
		inside "$clean" 'apt-get install -y --no-install-recommends /root/qdisk_*.deb' && machines_begin "$clean" || return 1
	trap end EXIT
	machine_on 1 && sample_remove 1
}
# Start a two-node cluster whose second node never appears, so quorum depends on the quorum disk
# vote.
starts() {
	machine 1 sh -ec 'printf "192.0.2.1 n1\n192.0.2.2 n2\n" > /etc/hosts
		cat > /etc/cluster/cluster.conf
		mkqdisk -y -c /dev/quorum -l alpha
		qdiskd -t > /etc/corosync/corosync.conf
		systemctl start corosync qdiskd' <<-'END'
		<cluster name="alpha" config_version="1">
		  <totem token="3000" consensus="3600" secauth="off"/>
		  <clusternodes><clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/></clusternodes>
		  <quorumd label="alpha"/>
		</cluster>
	END
}
daemon() { machine 1 systemctl show -P MainPID qdiskd; }
# Start the daemon manually, as was usual on RHEL 6. systemd must adopt it and be able to stop it.
adopted() {
	machine 1 sh -c 'systemctl stop qdiskd; qdiskd; timeout 60 systemctl start qdiskd' &&
		[ "$(daemon)" = "$(machine 1 cat /run/qdiskd.pid)" ] && [ "$(machine 1 systemctl show -P NRestarts qdiskd)" = 0 ] &&
		machine 1 systemctl stop qdiskd && ! machine 1 grep -x qdiskd /proc/[0-9]*/comm && machine 1 systemctl start qdiskd
}
# A healthy daemon must outlast the watchdog's timeout, and one that hangs must be replaced.
unit_value() { machine 1 systemctl show -P "$1" qdiskd; }
has_outlasted_watchdog() { [ "$(machine 1 qdisk-tool status --get uptime_ms)" -gt 12000 ]; }
is_replaced() { [[ $(daemon) != "$1" && $(unit_value SubState) = running ]]; }
hang_is_ended() {
	local before
	before=$(daemon)
	await has_outlasted_watchdog && [ "$(daemon)" = "$before" ] && machine 1 kill -STOP "$before" &&
		await is_replaced "$before" && machine 1 journalctl -u qdiskd | grep 'Watchdog timeout'
}
removed() { machine 1 dpkg -r qdisk && [ "$(daemon)" = 0 ] && ! machine 1 grep -x qdiskd /proc/[0-9]*/comm; }
votes() { machine 1 qdisk-tool status || { echo n2 | machine 1 qdisk-tool fence-ack --all; return 1; }; }
installed_again() { machine 1 sh -c 'dpkg -i /root/qdisk_*.deb && systemctl start qdiskd' && await votes; }
upgraded() {
	local before
	before=$(daemon)
	machine 1 sh -c 'dpkg -i /root/qdisk_*.deb' && [ "$(daemon)" = "$before" ]
}
refused() {
	local before
	before=$(daemon)
	! machine 1 dpkg -r qdisk && grep -q 'systemctl stop qdiskd' "$at/log" && [ "$(daemon)" = "$before" ] && votes
}

# This test unit depends on corosync in the same way as Pacemaker's unit.
# The node's <unfence> device fails until the file /run/data-disk exists.
unfencing_configure() {
	machine 1 sh -es <<-'END'
		printf '#!/bin/sh\ntest -e /run/data-disk\n' > /usr/sbin/fence_late
		chmod 755 /usr/sbin/fence_late
		printf '[Unit]\nRequires=corosync.service\nAfter=corosync.service\n[Service]\nExecStart=/bin/sleep infinity\n' \
			> /etc/systemd/system/pacemaker.service
		sed -i 's|nodeid="1"/>|nodeid="1"><unfence><device name="d"/></unfence></clusternode>|
			s|<quorumd|<fencedevices><fencedevice name="d" agent="fence_late"/></fencedevices>&|' /etc/cluster/cluster.conf
		systemctl daemon-reload
		systemctl enable qdiskd
		systemctl stop corosync
		systemctl start --no-block pacemaker
	END
}
unfencing_fails() { votes && machine 1 qdisk-tool status | grep 'unfencing fails'; }
pacemaker_runs() { machine 1 systemctl is-active pacemaker; }
pacemaker_waits() {
	unfencing_configure && await unfencing_fails && ! pacemaker_runs &&
		machine 1 touch /run/data-disk && await pacemaker_runs
}

step "root_of_$release" quiet root_make "$release" "$clean"
step packages_are_built_on_a_bare_system quiet build
step package_build_runs_the_unit_tests unit_tests_ran
step package_is_installed quiet installed
step daemon_starts quiet starts
unit_is_silent() { ! machine 1 journalctl -u qdiskd | grep 'unset environment'; }
step unit_names_no_unset_variable quiet unit_is_silent
step systemd_adopts_manually_started_daemon quiet adopted
step systemd_restarts_a_daemon_that_hangs quiet hang_is_ended
step removal_stops_the_daemon quiet removed
step daemon_votes_after_another_installation quiet installed_again
step upgrade_leaves_the_daemon_running quiet upgraded
step removal_is_refused_while_the_node_needs_the_vote quiet refused
step pacemaker_starts_only_after_unfencing quiet pacemaker_waits
tap_done
