#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317,SC2016,SC2119	# called by name; expanded by the shell of a machine; optional arguments
# nvme.sh [SCENARIO...]: tests a cluster whose quorum disk is an NVMe/TCP namespace with two paths.
# The setup is that of qdisk-storage(7), "NVMe over Fabrics". See lab.inc.
#
# Debian's User-mode Linux has no NVMe drivers, so these machines are emulated. They have no
# fence devices and no Pacemaker, because neither has a part in these scenarios and both are slow
# under emulation.
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/system/vm/lab.inc
. tests/system/vm/lab.inc

HYPERVISOR=qemu
TOKEN_MS=5000 # as the manual recommends for NVMe
NQN=nqn.2026-12.test:disks
UUID=11111111-2222-4333-8444-000000000001
QUORUM=/dev/disk/by-id/nvme-uuid.$UUID

# Offer the quorum disk on both storage networks.
target_start() {
	local network
	on $SERVER "modprobe nvmet-tcp; cd /sys/kernel/config/nvmet/subsystems
		mkdir $NQN; echo 1 > $NQN/attr_allow_any_host
		mkdir $NQN/namespaces/1; cd $NQN/namespaces/1
		printf /dev/vda > device_path; echo $UUID > device_uuid; echo 1 > enable"
	for network in 1 2; do
		on $SERVER "cd /sys/kernel/config/nvmet/ports; mkdir $network; cd $network
			echo tcp > addr_trtype; echo ipv4 > addr_adrfam
			echo 10.77.$network.9 > addr_traddr; echo 4420 > addr_trsvcid
			ln -s /sys/kernel/config/nvmet/subsystems/$NQN subsystems/"
	done
}

# discovery_configure OPTIONS: set the paths that the nodes connect, and the options for them.
discovery_configure() {
	on_nodes "printf -- '--transport=tcp --traddr=10.77.%s.9 --trsvcid=4420 $1\n' 1 2 > /etc/nvme/discovery.conf; sync"
}

# controller NODE NETWORK: print the name of the node's controller on this storage network.
controller() { on "$1" "cd /sys/class/nvme; grep -l traddr=10.77.$2.9, */address" | cut -d / -f 1; }

# path_is NODE NETWORK STATE: succeed if the kernel reports this state for the controller.
path_is() { on "$1" "grep -x $3 /sys/class/nvme/$(controller "$1" "$2")/state"; }

# path_findings_are NODE NAMES [ARGUMENTS]: succeed if "qdisk-tool ARGUMENTS" reports exactly these
# of the findings nvme-failover and path-lost. The default is "qdisk-tool check".
path_findings_are() {
	local json
	json=$(on "$1" "qdisk-tool ${3:-check} --json 2> /dev/null || :") && [ -n "$json" ] || return 1
	jq -c '.findings[]' <<<"$json"
	jq -e --arg names "$2" '[.findings[].name | select(IN("nvme-failover", "path-lost"))] | join(" ") == $names' <<<"$json"
}

cluster_is_created_on_nvme() {
	target_start
	discovery_configure ''
	# All machines boot the same image, so each node needs a new identity.
	on_nodes "cat /proc/sys/kernel/random/uuid > /etc/nvme/hostid
		echo nqn.2026-12.test:\$(uname -n) > /etc/nvme/hostnqn
		modprobe nvme-tcp; nvme connect-all"
	await on_nodes "test -b $QUORUM"
	corosync_start
	cluster_change "add-disk $QUORUM"
}

default_nvme_failover_time_is_a_warning() {
	path_findings_are 1 nvme-failover
	path_findings_are 1 nvme-failover "test-disk $QUORUM --seconds 5"
}

short_keep_alive_timeout_ends_failover_warning() {
	local node network
	discovery_configure --keep-alive-tmo=2
	for node in 1 2; do
		for network in 1 2; do
			on $node "nvme disconnect --device=$(controller $node $network); nvme connect-all"
			await path_is $node $network live
		done
	done
	path_findings_are 1 ''
}

master_votes() { status_is "$(master)" '.vote.state == "cast" and all(.nodes[]; .disk == "ok")'; }

lost_nvme_path_is_reported_and_costs_no_vote() {
	local node before
	await master_votes
	node=$(master) before=$(power_history)
	# With this policy, the path that fails is certain to carry heartbeats.
	on "$node" 'echo round-robin | tee /sys/class/nvme-subsystem/*/iopolicy'
	logs_mark
	cable "$node" 1 down
	await path_is "$node" 1 connecting
	await logged "$node" 'quorum disk is responding again'
	await path_findings_are "$node" path-lost
	refute logged "$node" 'vote withdrawn|lost contact with quorum device'
	[ "$(master)" = "$node" ]

	# qdiskd checks the paths a minute after its start, and then only every five minutes.
	on "$node" 'systemctl restart qdiskd'
	await logged "$node" 'a path to the quorum disk is down: .* has only 1 of 2 paths'
	await status_is "$node" 'any(.problems[]; .name == "path-lost")'

	# The kernel removes a controller that stays unreachable. Its path is still missing then.
	on "$node" "nvme disconnect --device=$(controller "$node" 1)"
	await path_findings_are "$node" path-lost

	cable "$node" 1 up
	on "$node" 'nvme connect-all'
	await path_findings_are "$node" ''
	await master_votes
	[ "$(power_history)" = "$before" ]
}

preparation=(
	cluster_is_created_on_nvme
	default_nvme_failover_time_is_a_warning
	short_keep_alive_timeout_ends_failover_warning
)
scenarios=(lost_nvme_path_is_reported_and_costs_no_vote)
lab_main "$@"
