#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# release.sh: tries the archive of "make dist" as a new user would. Needs root. Prints TAP.
#
# The test follows the archive's README on Debian 13 systems that have neither a compiler nor any
# cluster software. A client must then reach the service after a pulled cable and a power cut of
# either node, and throughout an upgrade of the packages. Fencing uses Debian's fence_ipmilan, which
# reaches simulated BMCs through the same cable as corosync.
#
# Environment: RELEASE_DIR  a directory that keeps the systems and the packages for a further run.
#                           Remove its subdirectory "packages" to have them built again.
set -u -o pipefail
cd "$(dirname "$0")/../../.." || exit 99
archive=$(readlink -e build/dist/qdisk-*.tar.gz) || { echo "Bail out! run 'make dist' first"; exit 99; }
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/lib/rig/bmc.sh
. tests/lib/rig/bmc.sh
# shellcheck source=tests/system/machines/machine.inc
. tests/system/machines/machine.inc
# shellcheck source=tests/system/machines/cluster.inc
. tests/system/machines/cluster.inc

SERVICE_ADDRESS=192.0.2.100
await_pause=1
at=${RELEASE_DIR:-$(mktemp -d)}

# readme PATTERN: print the README's commands that begin with the pattern. Fails if there is none.
readme() { tar -xOf "$archive" --wildcards --no-wildcards-match-slash '*/README' | grep -E "^    $1"; }

# ---- Building and installing ----

bare_system_is_installed() {
	[ ! -e "$at/bare" ] || return 0
	mmdebstrap --variant=apt --dpkgopt=force-unsafe-io --aptopt='APT::Get::Assume-Yes "true"' \
		--include=systemd,systemd-sysv,dbus trixie "$at/bare" || return 1
	# These units would affect the host, or need its hardware.
	systemctl --root="$at/bare" mask systemd-{udevd,sysctl,modules-load,timesyncd} console-getty getty.target multipathd{,.socket}
}

# The second build, with the next patch level, is the one to which the nodes are upgraded.
readme_builds_packages() {
	local commands
	[ -e "$at/builder" ] || cp -a "$at/bare" "$at/builder"
	rm -rf "$at/builder/src" && mkdir "$at/builder/src" && commands=$(readme '(apt-get|make deb)') &&
		tar -xf "$archive" --strip-components=1 -C "$at/builder/src" || return 1
	root_run "$at/builder" "cd /src; $commands
		mkdir -p /packages/build /packages/next; cp -r build/deb /packages/build
		DEB_BUILD_OPTIONS='nocheck noopt' make deb package_version=$(next_version)
		cp build/deb/*.deb /packages/next" && mv "$at/builder/packages" "$at"
}
next_version() { awk -F '[-.~+]' '{ print $2 "." $3 "." $4 + 1 }' <<<"${archive##*/}"; }

# The machines have no route to a Debian mirror, so apt downloads what they need in advance.
# cman-compat needs only our own packages.
dependencies_are_downloaded() {
	rm -rf "$at"/bare/root/{build,next}
	cp -r "$at"/packages/* "$at/bare/root" &&
		root_run "$at/bare" "cd /root; apt-get update; $(readme 'apt install' | sed '/cman-compat/d; s/$/ --download-only/')"
}

readme_installs_packages() {
	local n
	for n in 1 2; do
		machine_on $n && ! machine $n which corosync gcc &&
			machine $n env DEBIAN_FRONTEND=noninteractive sh -ec "cd; $(readme 'apt install')" || return 1
	done
}

# ---- Power and cables ----

# bmc_on N: run machine N's BMC. It leaves its requests in a file, for power_supply.
bmc_on() {
	cat > "$M/chassis$1" <<-END
		#!/bin/sh
		case \$* in
		"get power") if [ -e $M/firmware.$1 ] || [ -e $M/n$1/power ]; then echo power:1; else echo power:0; fi ;;
		"set power "?) touch $M/request.$1.\$3 ;;
		esac
	END
	chmod 755 "$M/chassis$1"
	bmc_configure "$M/bmc$1" "$1" "192.0.2.1$1" "$M/chassis$1"
	in_switch ip addr add "192.0.2.1$1/24" dev br0 || return 1
	nsenter -t "$M_SWITCH" -n ipmi_sim -n -c "$M/bmc$1/lan.conf" -f "$M/bmc$1/commands" -s "$M/bmc$1/state" &
}

# requests_serve N: carry out the requests of this BMC. Each power cycle adds a line to $M/fenced.
requests_serve() {
	if [ -e "$M/request.$1.0" ]; then rm -f "$M/request.$1.0" "$M/firmware.$1" && machine_off "$1"; fi
	[ -e "$M/request.$1.1" ] || return 0
	rm "$M/request.$1.1" && echo "$1" >> "$M/fenced"
	[ -e "$M/n$1/power" ] || touch "$M/firmware.$1"
}

# firmware_end N: boot the machine if it has been turned on, unless $M/slow_firmware exists. A real
# server takes minutes to boot. A container could be back before Pacemaker has moved the service.
firmware_end() {
	[ -e "$M/firmware.$1" ] && [ ! -e "$M/slow_firmware" ] || return 0
	machine_on "$1" & # do not wait for the boot, because the next request may arrive meanwhile
	await_pause=0.05 await test -e "$M/n$1/power" && rm "$M/firmware.$1"
}

power_supply() {
	local n
	while sleep 0.2; do
		for n in 1 2; do requests_serve $n && firmware_end $n; done
	done
}

network_and_bmcs_start() {
	machines_begin "$at/bare" || return 1
	trap end EXIT
	in_switch ip addr add 192.0.2.254/24 dev br0 && bmc_on 1 && bmc_on 2 || return 1
	power_supply &
}

# cable_pull N: a machine gets a new switch port when it boots, so a filter keeps it disconnected.
cable_pull() {
	in_switch ip link set "port$1" down && in_switch nft -f - <<-END
		table bridge cable {
			chain from { type filter hook prerouting priority 0; iifname "port$1" drop; }
			chain to { type filter hook postrouting priority 0; oifname "port$1" drop; }
		}
	END
}
cables_plug() { in_switch nft flush ruleset; }

# ---- The cluster and its service ----

# The simulated BMC cannot negotiate a cipher suite.
BMC_LOGIN+=' cipher=3'

votes_are_as_in_the_readme() {
	diff <(readme '[A-Z].* votes: [0-9]$' | sed 's/^ *//') <(machine 1 cman_tool status | grep votes)
}

readme_creates_cluster_from_cluster_conf() {
	pcsd_prepare 1 && pcsd_prepare 2 &&
		readme ' *<' | machine 1 tee /etc/cluster/cluster.conf &&
		readme '(all|n[12])# ' | prompts_follow && await votes_are_as_in_the_readme
}

cluster_conf_is_removed() {
	local n
	for n in 2 1; do machine $n sh -ec 'cman_tool leave; rm /etc/cluster/cluster.conf' || return 1; done
}

readme_creates_cluster() {
	readme 'qdisk-tool add-disk' && pcsd_prepare 1 && pcsd_prepare 2 && cluster_create 1 2 &&
		machine 1 qdisk-tool test-fence && machine 2 qdisk-tool test-fence
}

service_is_created() {
	machine 1 pcs resource create address IPaddr2 ip=$SERVICE_ADDRESS cidr_netmask=24 &&
		await client_is_served && await cluster_is_healthy
}

client_is_served() { in_switch ping -q -c 1 -W 1 $SERVICE_ADDRESS > /dev/null; }
has_service() { machine "$1" ip -o addr show 2> /dev/null | grep -F "inet $SERVICE_ADDRESS/" > /dev/null; }
is_served_by() { has_service "$1" && ! has_service $((3 - $1)) && client_is_served; }

cluster_is_healthy() {
	local n
	for n in 1 2; do
		[ "$(machine $n qdisk-tool status --get safe)" = true ] &&
			machine $n crm_mon -1 | grep -F 'Online: [ n1 n2 ]' || return 1
	done
	machine 1 crm_resource --wait --timeout 30s
}

# service_move N: make node N the preferred one, as "pcs resource move" would.
service_move() {
	has_service "$1" || machine "$1" crm_resource --resource address --move --node "n$1" || return 1
	await is_served_by "$1" && await cluster_is_healthy
}

# service_survives FAULT N: the fault hits node N while it runs the service. The other node must take
# over without a reboot, and node N must rejoin by itself after it has been fenced.
service_survives() {
	local survivor=$((3 - $2)) boot master began
	service_move "$2" || return 1
	boot=$(< "$M/n$survivor/boot") master=$(machine 1 qdisk-tool status --get master) began=$SECONDS
	: > "$M/fenced"
	touch "$M/slow_firmware"
	"$1" "$2" && await_pause=0.2 await is_served_by $survivor || return 1
	diag "n$master was the master; n$survivor served the client after $((SECONDS - began)) s" >&3
	machine $survivor journalctl --output=short-precise --since "-$((SECONDS - began + 1))s" # for the step's log
	await grep -x "$2" "$M/fenced" && rm "$M/slow_firmware" && cables_plug && await cluster_is_healthy &&
		await client_is_served && [ "$(< "$M/n$survivor/boot")" = "$boot" ]
}

# ---- The upgrade ----

# Print each node's boot ID, and how often it has lost quorum or started or stopped the service.
disruptions() {
	local n
	for n in 1 2; do
		cat "$M/n$n/boot"
		machine $n journalctl -b | grep -cE 'non-primary component|(start|stop) operation for address'
	done
}
installed_version() { machine "$1" dpkg-query -W qdisk; }
runs_installed_program() { machine "$1" test "/proc/$(machine "$1" systemctl show -P MainPID qdiskd)/exe" -ef /usr/sbin/qdiskd; }

# node_upgrade N: follow qdisk-admin(7), "Upgrading qdisk".
node_upgrade() {
	local before
	before=$(installed_version "$1")
	machine "$1" sh -ec 'cd; apt install ./next/qdisk_*.deb ./next/qdisk-pcs_*.deb ./next/cman-compat_*.deb' &&
		[ "$(installed_version "$1")" != "$before" ] && runs_installed_program "$1" && await cluster_is_healthy
}

upgrade_does_not_interrupt_service() {
	local before master client
	before=$(disruptions) master=$(machine 1 qdisk-tool status --get master)
	while [ ! -e "$M/upgraded" ]; do
		if client_is_served; then echo answered; else echo lost; fi
		sleep 0.1
	done > "$M/requests" &
	client=$!
	node_upgrade $((3 - master)) && node_upgrade "$master" && touch "$M/upgraded" && wait $client || return 1
	diag "requests during the upgrade: $(sort "$M/requests" | uniq -c | xargs)" >&3
	[ "$(sort -u "$M/requests")" = answered ] && [ "$(disruptions)" = "$before" ]
}

# ---- Running the steps ----

end() {
	[ -z "${M:-}" ] || machines_end
	# shellcheck disable=SC2046	# a list of processes
	kill $(jobs -p)
	[ -n "${RELEASE_DIR:-}" ] || rm -rf --one-file-system "$at"
} 2> /dev/null

failure_explain() {
	local n
	tail -n 30 "$1"
	for n in ${M:+1 2}; do machine "$n" sh -c 'qdisk-tool status; journalctl -n 40' 2>&1; done
}

# step COMMAND...: each step depends on the previous ones, so the first failure ends the test.
step() {
	local log=$at/$*.log
	if "$@" 3>&1 > "$log" 2>&1 < /dev/null; then ok "$*" && return; fi
	failure_explain "$log" | sed 's/^/# /'
	not_ok "$*"
	tap_done
	exit 1
}

trap end EXIT
step bare_system_is_installed
if [ -e "$at/packages" ]; then
	skip readme_builds_packages "RELEASE_DIR already has packages"
else
	step readme_builds_packages
fi
step dependencies_are_downloaded
step network_and_bmcs_start
step readme_installs_packages
step readme_creates_cluster_from_cluster_conf
step cluster_conf_is_removed
step readme_creates_cluster
step service_is_created
for fault in cable_pull machine_off; do
	for node in 1 2; do step service_survives $fault $node; done
done
step upgrade_does_not_interrupt_service
tap_done
