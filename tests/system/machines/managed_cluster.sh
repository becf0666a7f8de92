#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Runs the pcs commands of qdisk-setup(7) on two fresh Debian machines, and then its crmsh
# commands on the same cluster. Needs root. Prints TAP.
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

packages() {
	local n
	for n in 1 2; do
		power_agent $n secret
		cp "$debs"/{qdisk,qdisk-pcs,corosync-qdevice,libnss3-tools}_*.deb "$M/n$n/upper/root/"
	done
	machine_on 1 && machine_on 2 || return 1
	for n in 1 2; do
		machine "$n" sh -c 'dpkg -i /root/*.deb
			printf "127.0.0.1 localhost\n192.0.2.1 n1\n192.0.2.2 n2\n" > /etc/hosts
			echo hacluster:secret | chpasswd' > "$M/dpkg" 2>&1 || { sed 's/^/# /' "$M/dpkg"; return 1; }
		machine "$n" systemctl start pcsd
	done
}

# page SECTION [N]: run the commands in this section of qdisk-setup(7) on machine N (default 1), and
# show their output. qdisk-tool gets --yes, because there is no terminal for its prompts.
page() {
	local commands line n=${2:-1}
	commands=$(page_commands qdisk-setup.7 "$1" | grep .) || { diag "there are no commands in '$1'"; return 1; }
	while read -r _ line; do
		case $line in 'qdisk-tool add-disk '* | 'qdisk-tool remove-disk') line="${line/mapper\//} --yes" ;; esac
		diag "n$n# $line"
		machine "$n" timeout 600 sh -c "$line" < /dev/null 2>&1 | sed 's/^/#     /' || return 1
	done <<< "$commands"
}
two_node() { machine 1 corosync-quorumtool -s | grep -q '^Flags:.*2Node'; }
state() {
	local n
	for n in 1 2; do
		machine "$n" cat /etc/corosync/corosync.conf 2>&1 | sed "s/^/# n$n: /"
		machine "$n" journalctl -n 40 --no-hostname 2>&1 | sed "s/^/# n$n: /"
	done
}
step() { check "$@"; [ "$tap_failed" = 0 ] || { state; tap_done; exit 1; }; }

# Configure fencing and a service, and check that the service survives a power cut.
service() {	# FENCING_SECTION SERVICE_SECTION
	step "nodes_can_be_fenced_by_$manager" page "$1"
	step "address_is_created_by_$manager" page "$2"
	step "address_is_up_by_$manager" await address_up
	diag "from fresh machines, or from the change to crmsh, to a service: $((SECONDS - begun)) s"
	step "power_cut_moves_the_address_by_$manager" address_moves
}

manager=pcs
machines_begin "$root.managers/upper:$root" || exit 99
power_switch &
trap 'kill '$!'; machines_end' EXIT
begun=$SECONDS
step packages_are_installed packages
examples_go() { page "Removing Debian's sample cluster" 1 && page "Removing Debian's sample cluster" 2; }
step debian_example_configuration_is_removed examples_go
step pcs_makes_a_cluster page "Creating a cluster with pcs instead"
step quorum_disk_is_added page "Adding the quorum disk"
step quorum_disk_votes await by_the_disk
check pcs_shows_quorum_disk_status page "Showing the status with pcs"
status_socket() {
	machine 1 python3 -c 'import socket
s = socket.socket(socket.AF_UNIX)
s.connect("/run/corosync-qdevice/corosync-qdevice.sock")
s.sendall(b"status verbose\n")
print(s.makefile().read())' > "$M/output" && sed 's/^/#     /' "$M/output" && grep -q '^Model: *qdisk$' "$M/output" && grep -q '^State: *Connected$' "$M/output"
}
check qdevice_status_socket_answers_proxmox_query status_socket
service "Creating fence devices with pcs" "Creating a service with pcs"
step cluster_stops_and_starts page "Stopping and starting with pcs"
step quorum_disk_votes_again await by_the_disk
step quorum_disk_is_removed page "Removing the quorum disk"
check two_node_mode_is_restored_by_pcs await two_node

# crmsh reaches the nodes by ssh, as root.
pcs_goes() {
	local n
	machine 1 sh -c 'ssh-keygen -q -t ed25519 -N "" -f /root/.ssh/id_ed25519
		cat /root/.ssh/id_ed25519.pub > /root/.ssh/authorized_keys
		echo "StrictHostKeyChecking no" > /root/.ssh/config; tar -C /root -c .ssh' > "$M/ssh" || return 1
	for n in 1 2; do
		machine "$n" sh -c 'rm -f /var/lib/pcsd/known-hosts; tar -C /root -x; systemctl stop pcsd; systemctl start ssh' < "$M/ssh" || return 1
	done
	machine 1 ssh n2 true && machine 1 cibadmin --erase --force
}
manager=crmsh
begun=$SECONDS
step crmsh_takes_over pcs_goes
step quorum_disk_is_added_by_crmsh page "Adding the quorum disk"
step quorum_disk_votes_by_crmsh await by_the_disk
check crmsh_shows_quorum_disk_status page "Showing the status with crmsh"
service "Creating fence devices with crmsh" "Creating a service with crmsh"
step cluster_stops_and_starts_by_crmsh page "Stopping and starting with crmsh"
step quorum_disk_votes_again_by_crmsh await by_the_disk
step quorum_disk_is_removed_by_crmsh page "Removing the quorum disk"
check two_node_mode_is_restored_by_crmsh await two_node
tap_done
