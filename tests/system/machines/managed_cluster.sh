#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Runs the pcs commands of qdisk-setup(7) on two fresh Debian machines, and then the same tasks
# with crmsh on the same cluster. In between, pcs stops, starts, adds and removes nodes. Needs root.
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
# shellcheck source=tests/integration/cluster/page.inc
. tests/integration/cluster/page.inc
machines_or_skip managers pcs crmsh openssh-server sudo

# page SECTION [N]: run the commands in this section of qdisk-setup(7) on machine N (default 1), and
# show their output. qdisk-tool gets --yes, because there is no terminal for its prompts.
page() {
	local commands line n=${2:-1}
	commands=$(page_commands qdisk-setup.7 "$1" | grep .) || { diag "there are no commands in '$1'"; return 1; }
	while read -r _ line; do
		case $line in 'qdisk-tool add-disk '* | 'qdisk-tool remove-disk') line="${line/mapper\//} --yes" ;; esac
		on "$n" "$line" || return 1
	done <<< "$commands"
}
two_node() { machine 1 corosync-quorumtool -s | grep -q '^Flags:.*2Node'; }
state() {
	local n
	for n in 1 2; do
		machine "$n" sh -c 'cat /etc/corosync/corosync.conf; qdisk-tool status' 2>&1 | sed "s/^/# n$n: /"
		machine "$n" journalctl -n 40 --no-hostname 2>&1 | sed "s/^/# n$n: /"
	done
}
step() { check "$@"; [ "$tap_failed" = 0 ] || { state; tap_done; exit 1; }; }

configure_with_pcs() {
	page "Creating fence devices with pcs" &&
		on 1 'pcs resource create address IPaddr2 ip=192.0.2.100 cidr_netmask=24'
}
configure_with_crmsh() {
	local n
	for n in 1 2; do
		on 1 "crm configure primitive n$n-power stonith:fence_ipmilan params ip=192.0.2.1$n $BMC_LOGIN pcmk_host_list=n$n" ||
			return 1
	done
	on 1 'qdisk-tool add-disk --yes; qdisk-tool set outage_mode=1 --yes
		crm configure primitive address IPaddr2 params ip=192.0.2.100 cidr_netmask=24'
}

# Configure fencing and a service, and check that the service survives a power cut.
service() {
	step "fencing_and_address_are_configured_by_$manager" "configure_with_$manager"
	step "address_is_up_by_$manager" await address_up
	diag "from fresh machines, or from the change to crmsh, to a service: $((SECONDS - begun)) s"
	step "power_cut_moves_the_address_by_$manager" address_moves
}

# is_healthy VOTES NODE...: each node counts all these votes, and would survive the next failure.
is_healthy() {
	local n
	for n in "${@:2}"; do
		[ "$(machine "$n" qdisk-tool status --get safe,corosync.total_votes 2> /dev/null)" = "true,$1" ] || return 1
	done
}
daemon_is_stopped() { [ "$(machine "$1" systemctl is-active qdiskd)" = inactive ]; }

# node_stops_and_starts master|follower: pcs needs no --force, and the other node keeps its quorum.
node_stops_and_starts() {
	local node other losses
	await is_healthy 3 1 2 && node=$(machine 1 qdisk-tool status --get master) || return 1
	[ "$1" = master ] || node=$((3 - node))
	other=$((3 - node))
	losses=$(quorum_losses $other)
	on "$node" 'pcs cluster stop' && await daemon_is_stopped "$node" && await has_address $other &&
		on "$node" 'pcs cluster start --wait=120' && await is_healthy 3 1 2 && [ "$(quorum_losses $other)" = "$losses" ]
}

# n1 has fenced no node if its fence agent has written no log.
first_node_waits_until_pcs_confirms_its_peer() {
	on 2 'pcs cluster stop' && await daemon_is_stopped 2 && on 1 'rm -f /root/power.log; pcs cluster stop --force' &&
		on 1 'pcs cluster start --wait=120' && await waits_for_its_peer 1 &&
		! on 1 'pcs quorum unblock --force' && on 1 'pcs quorum expected-votes 1 || :' && ! quorate 1 &&
		on 1 'pcs stonith confirm n2 --force' && await has_address 1 &&
		on 2 'pcs cluster start --wait=120' && await is_healthy 3 1 2 && machine 1 test ! -e /root/power.log
}
waits_for_its_peer() { [ "$(machine "$1" qdisk-tool status --get vote.reason)" = startup-wait ]; }

# The removal uses only pcs. changes.sh tests "qdisk-tool remove-node".
node_is_added_and_removed() {
	local losses
	losses=$(quorum_losses 1 2)
	nodes_install 3 && node_add 3 && await is_healthy 5 1 2 3 &&
		on 1 'pcs cluster node remove n3; pcs stonith delete fence-n3' && await daemon_is_stopped 3 &&
		machine_off 3 && await is_healthy 3 1 2 && [ "$(quorum_losses 1 2)" = "$losses" ]
}

# The pair has had no fence delay, so remove-disk must add one.
removal_with_pcs_leads_to_remove_disk() {
	on 1 'pcs quorum device remove' && await daemon_is_stopped 1 && await two_node &&
		on 1 'journalctl --sync; journalctl -t qdiskd -n 1' && output_has 'qdisk-tool remove-disk' &&
		! on 1 'qdisk-tool check' && output_has 'qdisk-tool remove-disk' &&
		on 1 'qdisk-tool remove-disk --yes' && on 1 'pcs stonith config; pcs property config' &&
		output_has pcmk_delay_max=15s && ! output_has freeze
}
disk_is_added_again() { page "Adding the quorum disk" && output_has 'WHAT CHANGES IF YOU COME FROM'; }

manager=pcs
machines_begin "$root.managers/upper:$root" || exit 99
power_switch &
trap 'kill '$!'; machines_end' EXIT
begun=$SECONDS
step packages_are_installed nodes_install 1 2
examples_go() { page "Removing Debian's sample cluster" 1 && page "Removing Debian's sample cluster" 2; }
step debian_example_configuration_is_removed examples_go
step pcs_makes_a_cluster page "Creating a cluster with pcs"
step quorum_disk_is_added page "Adding the quorum disk"
step quorum_disk_votes await by_the_disk
check pcs_shows_quorum_disk_status on 1 'pcs quorum status; pcs quorum device status; pcs status'
status_socket() {
	machine 1 python3 -c 'import socket
s = socket.socket(socket.AF_UNIX)
s.connect("/run/corosync-qdevice/corosync-qdevice.sock")
s.sendall(b"status verbose\n")
print(s.makefile().read())' > "$M/output" && sed 's/^/#     /' "$M/output" && grep -q '^Model: *qdisk$' "$M/output" && grep -q '^State: *Connected$' "$M/output"
}
check qdevice_status_socket_answers_proxmox_query status_socket
service
step cluster_stops_and_starts on 1 'pcs cluster stop --all; pcs cluster start --all --wait=120'
step quorum_disk_votes_again await by_the_disk
step pcs_stops_and_starts_the_follower node_stops_and_starts follower
step pcs_stops_and_starts_the_master node_stops_and_starts master
step first_node_waits_until_pcs_confirms_its_peer first_node_waits_until_pcs_confirms_its_peer
step pcs_adds_and_removes_a_node node_is_added_and_removed
step removal_with_pcs_leads_to_remove_disk removal_with_pcs_leads_to_remove_disk
step disk_is_added_again disk_is_added_again
step power_cut_is_survived_directly_after_add_disk address_moves
step quorum_disk_is_removed page "Removing the quorum disk"
check two_node_mode_is_restored_by_pcs await two_node

pcs_goes() { crmsh_take_over 1 2 && machine 1 cibadmin --erase --force; }
# Pacemaker 2.1.5 sometimes keeps a node that pcs has removed.
disk_is_added_despite_a_removed_node() {
	on 1 "cibadmin --modify --allow-create --scope nodes --xml-text '<node id=\"3\" uname=\"n3\"/>'" &&
		page "Adding the quorum disk" && on 1 'qdisk-tool remove-node n3 --yes' && output_has 'n3 has been removed'
}
manager=crmsh
begun=$SECONDS
step crmsh_takes_over pcs_goes
step quorum_disk_is_added_by_crmsh disk_is_added_despite_a_removed_node
step quorum_disk_votes_by_crmsh await by_the_disk
check crmsh_shows_quorum_disk_status on 1 'crm corosync status quorum; crm status'
service
step cluster_stops_and_starts_by_crmsh on 1 'crm cluster stop --all; crm cluster start --all'
step quorum_disk_votes_again_by_crmsh await by_the_disk
step quorum_disk_is_removed_by_crmsh page "Removing the quorum disk"
check two_node_mode_is_restored_by_crmsh await two_node
tap_done
