#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# pcs_commands.sh: the usual pcs commands work on a cluster that 'qdisk-tool setup' has made. The real
# pcs stops and starts a node, adds and removes one, and destroys the cluster. TAP.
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
machines_or_skip managers pcs crmsh openssh-server sudo

# typed NODE COMMAND: run a command as the administrator would, and show it with its output.
typed() {
	diag "n$1# $2"
	machine "$1" timeout 600 sh -c "$2" < /dev/null 2>&1 | sed 's/^/#     /'
}

packages_install() {
	local n
	for n in 1 2 3; do
		power_agent "$n" secret
		cp "$debs"/{qdisk,qdisk-pcs,corosync-qdevice,libnss3-tools}_*.deb "$M/n$n/upper/root/"
		machine_on "$n" || return 1
		machine "$n" sh -ec 'dpkg -i /root/*.deb
			printf "127.0.0.1 localhost\n192.0.2.1 n1\n192.0.2.2 n2\n192.0.2.3 n3\n" > /etc/hosts
			echo hacluster:secret | chpasswd
			systemctl start pcsd' > "$M/dpkg" 2>&1 || { sed 's/^/# /' "$M/dpkg"; return 1; }
	done
}

bmc_of() { echo "ip=192.0.2.1$1 username=fence password=secret"; }

# cluster_set_up OPTION...: make a cluster of n1 and n2.
cluster_set_up() {
	local setup
	: > "$M/setup" # the background job may truncate it too late to hide the previous join code
	machine 1 qdisk-tool setup /dev/quorum --yes --name alpha "$@" \
		--node "n1 192.0.2.1" --fence "n1 fence_ipmilan $(bmc_of 1)" \
		--node "n2 192.0.2.2" --fence "n2 fence_ipmilan $(bmc_of 2)" < /dev/null > "$M/setup" 2>&1 &
	setup=$!
	await grep -qE 'this code|^qdisk-tool: ' "$M/setup"
	typed 2 "echo $(sed -n 's/.*this code.*: *//p' "$M/setup") | qdisk-tool join /dev/quorum" && wait "$setup" && return
	sed 's/^/#     /' "$M/setup"
	return 1
}

# is_healthy VOTES NODE...: each node counts all these votes, and would survive the next failure.
is_healthy() {
	local n
	for n in "${@:2}"; do
		machine "$n" qdisk-tool status --json 2> /dev/null | jq -e ".safe and .corosync.total_votes == $1" > /dev/null || return 1
	done
}
quorum_losses() { machine "$1" journalctl -b -u corosync | grep -c 'non-primary component'; }
daemon_is_stopped() { [ "$(machine "$1" systemctl is-active qdiskd)" = inactive ]; }

service_is_created() {
	typed 1 'pcs resource create address ocf:heartbeat:IPaddr2 ip=192.0.2.100 cidr_netmask=24' && await address_up
}

# node_stops_and_starts NODE: pcs needs no --force, and the other node keeps its quorum.
node_stops_and_starts() {
	local other=$((3 - $1)) losses
	losses=$(quorum_losses $other)
	typed "$1" 'pcs cluster stop' && await daemon_is_stopped "$1" && await has_address $other &&
		typed "$1" 'pcs cluster start --wait=120' && await is_healthy 3 1 2 && [ "$(quorum_losses $other)" = "$losses" ]
}

# n1 has fenced no node if its fence agent has written no log.
first_node_waits_until_pcs_confirms_its_peer() {
	typed 2 'pcs cluster stop' && await daemon_is_stopped 2 && typed 1 'pcs cluster stop --force' &&
		typed 1 'pcs cluster start --wait=120' && await waits_for_its_peer 1 &&
		typed 1 'pcs stonith confirm n2 --force' && await has_address 1 &&
		typed 2 'pcs cluster start --wait=120' && await is_healthy 3 1 2 && machine 1 test ! -e /root/power.log
}
waits_for_its_peer() { [ "$(machine "$1" qdisk-tool status --get vote.reason)" = startup-wait ]; }

node_is_added() {
	local losses
	losses=$(quorum_losses 1; quorum_losses 2)
	typed 3 'pcs cluster destroy' && typed 1 'pcs host auth n3 addr=192.0.2.3 -u hacluster -p secret' &&
		typed 1 'pcs cluster node add n3 --start --enable --wait=120' &&
		typed 1 "pcs stonith create fence-n3 fence_ipmilan $(bmc_of 3) pcmk_host_list=n3" &&
		await is_healthy 5 1 2 3 && [ "$(quorum_losses 1; quorum_losses 2)" = "$losses" ]
}

node_is_removed() {
	local losses
	losses=$(quorum_losses 1; quorum_losses 2)
	typed 1 'pcs cluster node remove n3' && typed 1 'pcs stonith delete fence-n3' && await daemon_is_stopped 3 &&
		await is_healthy 3 1 2 && [ "$(quorum_losses 1; quorum_losses 2)" = "$losses" ]
}

cluster_is_destroyed() {
	typed 1 'pcs cluster destroy --all' && await daemon_is_stopped 1 && await daemon_is_stopped 2
}

state() {
	local n
	for n in 1 2 3; do
		machine "$n" sh -c 'cat /etc/corosync/corosync.conf; qdisk-tool status; systemctl status qdiskd
			journalctl -n 30 --no-hostname -u qdiskd -u corosync' 2>&1 | sed "s/^/# n$n: /"
	done
}

# step NAME COMMAND...: a check on which the following ones depend.
step() { check "$@"; [ "$tap_failed" = 0 ] || { state; tap_done; exit 1; }; }

machines_begin "$root.managers/upper:$root" || exit 99
power_switch &
trap 'kill '$!'; machines_end' EXIT
step packages_are_installed packages_install
step setup_makes_a_cluster cluster_set_up
step cluster_is_healthy await is_healthy 3 1 2
step service_is_created service_is_created
step pcs_authenticates_the_nodes typed 1 'pcs host auth n1 n2 -u hacluster -p secret'
step pcs_stops_and_starts_the_follower node_stops_and_starts 2
step pcs_stops_and_starts_the_master node_stops_and_starts 1
step first_node_waits_until_pcs_confirms_its_peer first_node_waits_until_pcs_confirms_its_peer
step pcs_adds_a_node node_is_added
step pcs_removes_a_node node_is_removed
step pcs_destroys_the_cluster cluster_is_destroyed
step setup_makes_another_cluster_afterward cluster_set_up --overwrite
step new_cluster_is_healthy await is_healthy 3 1 2
tap_done
