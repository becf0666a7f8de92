# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# A cluster of virtual machines, for tests that need a real kernel on every node and real network
# storage. Source this file from the top of the source tree. Needs root, but no hardware
# virtualization.
#
# n1 and n2 are the nodes, and n9 is the storage server. All three run Debian with systemd. Machine
# N has the address 192.0.2.N on the cluster network, and 10.77.1.N and 10.77.2.N on two storage
# networks. The BMC of node N has the address 192.0.2.1N. The storage server has two empty disks,
# whose contents the host sees in $lab/quorum.img and $lab/data.img; see hypervisor.sh.
#
# A test script defines one function for each scenario, and ends with a call of lab_main.
#
# To investigate a failure, run the script with LAB_KEEP=1. The machines then keep running until the
# script is interrupted, and it prints how to run further scenarios or commands on them.
set -u -o pipefail
export BUILD=${BUILD:-$PWD/build}
vm=$BUILD/vm
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/lib/rig/bmc.sh
. tests/lib/rig/bmc.sh
# shellcheck source=tests/system/vm/vm.inc
. tests/system/vm/vm.inc

# User-mode Linux runs a cluster more than twice as fast as QEMU's emulation does. A script that
# needs other drivers sets this variable to qemu.
HYPERVISOR=uml

SERVER=9
SERVICE_ADDRESS=192.0.2.100

# Corosync's token timeout. A system call takes about twenty times longer on these machines than on
# their host, and several machines share a processor. The default of 3000 ms is too short for that.
TOKEN_MS=10000

# ---- Commands and conditions ----

in_switch() { nsenter -t "$(< "$lab/switch")" -n -- "$@"; }

# on MACHINE SCRIPT: run the script with "sh -e" on the machine, where it can use the functions of
# guest.inc. Prints its standard output and standard error, and succeeds if the script does.
on() { vm_shell "192.0.2.$1" "$(< tests/system/vm/guest.inc)"$'\n'"$2"; }

# on_nodes SCRIPT: run the script on both nodes at the same time.
on_nodes() {
	local first status=0
	on 1 "$1" &
	first=$!
	on 2 "$1" || status=1
	wait $first && return $status
}

# await COMMAND...: repeat the command until it succeeds. The limit only ends a test that has failed.
# A slow command is repeated less often, so that the machines have time for their own work.
await() {
	local end=$((SECONDS + ${LAB_LIMIT:-600})) began output
	until began=$SECONDS && output=$("$@" 2>&1); do
		[ $SECONDS -lt $end ] || { printf '%s\n' "deadline passed: $*" "$output"; return 1; }
		sleep $((1 + 2 * (SECONDS - began) > 10 ? 10 : 1 + 2 * (SECONDS - began)))
	done
}

# refute COMMAND...: succeed if the command fails. Unlike "!", this ends a scenario otherwise.
refute() { ! "$@"; }

# log_of MACHINE: print the machine's console output, which includes its journal, since the start of
# the scenario or the last call of logs_mark. This puts no load on the machine.
log_of() { tail -c "+$(< "$lab/n$1/mark")" "$lab/n$1/console"; }
logs_mark() {
	local dir
	for dir in "$lab"/n?; do echo $(($(stat -c %s "$dir/console") + 1)) > "$dir/mark"; done
}
# logged MACHINE REGEX: succeed if that output has a matching line.
logged() { grep -aqE "$2" < <(log_of "$1"); }

# ---- Faults ----

# power MACHINE on|off: switch the power. A machine that is switched off loses its memory.
power() { tests/system/vm/power.sh "$lab/n$1" "$2"; }

# pause MACHINE, resume MACHINE: freeze the machine and let it continue, as a hypervisor does.
pause() { power "$1" pause; }
resume() { power "$1" resume; }

# cable MACHINE NETWORK up|down: network 0 is the cluster network, and 1 and 2 carry storage.
cable() { in_switch ip link set "tap$1-$2" "$3"; }

# partition on|off: separate the nodes from each other. Both still reach the storage and the BMCs.
partition() {
	in_switch bridge link set dev tap1-0 isolated "$1" && in_switch bridge link set dev tap2-0 isolated "$1"
}

# power_cuts MACHINE: print how often the test or a fence agent has switched the machine off.
power_cuts() { wc -l < "$lab/n$1/power_cuts"; }

# resets MACHINE: print a number that grows whenever the machine is reset or loses power.
resets() { echo $(($(power_cuts "$1") + $(grep -ac 'Linux version' "$lab/n$1/console"))); }

# fencings NODE: print how often a fence agent has switched the node on through its BMC, which is
# the last step of each fencing. An agent omits the "off" if the node has no power anyway.
fencings() { wc -l < "$lab/n$1/fencings"; }

# power_history [NODE]: print how often the node, or else each node, has been reset and fenced.
power_history() {
	local node
	for node in ${1:-1 2}; do echo "$(resets "$node") $(fencings "$node")"; done
}

# ---- iSCSI ----

# lun_path NAME: print the path of this LUN on the nodes, over the first storage network.
lun_path() { echo "/dev/disk/by-path/ip-10.77.1.9:3260-iscsi-iqn.2026-12.test:$1-lun-0"; }

# Offer the two disks of the storage server as the LUNs "quorum" and "data".
targets_start() { on $SERVER 'iscsi_export quorum /dev/ubdb; iscsi_export data /dev/ubdc'; }

# ---- The cluster ----

# Create an ordinary pair without a quorum disk. The machines have neither pcs nor crmsh.
corosync_start() {
	on_nodes "corosync_configure $TOKEN_MS; systemctl enable --now corosync"
	await on_nodes 'corosync-quorumtool -s | grep "^Quorate: *Yes"'
}

# pacemaker_start [DEVICE_1 DEVICE_2]: start Pacemaker, and create the fence devices of the two nodes.
# Each is given as "AGENT NAME=VALUE...". They are the BMCs by default.
pacemaker_start() {
	local bmc='fence_ipmilan username=fence password=secret lanplus=1 cipher=3'
	on_nodes 'systemctl enable --now pacemaker'
	on 1 pacemaker_timeouts_lengthen
	await on 1 pacemaker_has_both_nodes
	on 1 "crm_attribute --type rsc_defaults --name resource-stickiness --update 100
		fence_device_create n1 ${1:-$bmc ip=192.0.2.11}
		fence_device_create n2 ${2:-$bmc ip=192.0.2.12}"
}

# cluster_change ARGUMENTS: run "qdisk-tool ARGUMENTS" on node 1, take the steps that it prints, and
# run it again to confirm the result. The output of the first run is kept in $lab/steps.
cluster_change() {
	local conf=/etc/corosync/corosync.conf
	on 1 "status=0; qdisk-tool $1 --yes || status=\$?; test \$status = 3" | tee "$lab/steps"
	on 1 "cat $conf" > "$lab/corosync.conf"
	sed -n '/^@@/,/^$/p' "$lab/steps" | patch --unified "$lab/corosync.conf"
	on_nodes "echo '$(< "$lab/corosync.conf")' > $conf"
	on 1 "$(sed -n 's/^ *on one node: //p' "$lab/steps")"
	on_nodes "$(sed -n 's/^ *on every node: //p' "$lab/steps")"
	on 1 "qdisk-tool $1 --yes"
	on_nodes sync
}

# cluster_create DISK [DEVICE_1 DEVICE_2]: create an ordinary Pacemaker cluster, and add this quorum disk.
cluster_create() {
	corosync_start
	pacemaker_start "${@:2}"
	cluster_change "add-disk $1"
}

# status_is NODE FILTER: succeed if the jq filter is true of the node's "qdisk-tool status --json".
status_is() {
	local json
	json=$(on "$1" 'qdisk-tool status --json 2> /dev/null || :') && [ -n "$json" ] || return 1
	jq -e "$2" <<<"$json" > /dev/null || { jq -c .problems <<<"$json"; return 1; }
}

# Print the ID of the master, as node 1 sees it.
master() { on 1 'qdisk-tool status --get master'; }

# Succeed if both nodes report that the cluster has a master and would survive a failure, and
# Pacemaker has both nodes online and nothing to do.
cluster_is_healthy() {
	status_is 1 '.safe and .master > 0' && status_is 2 '.safe and .master > 0' && on 1 pacemaker_is_idle_with_both_nodes
}

# Create the service, which is the resource "service": an address at which a client reaches a node.
service_create() {
	on 1 "resource_create service ocf:heartbeat:IPaddr2 ip=$SERVICE_ADDRESS cidr_netmask=24"
	await service_node
}

# Print the ID of the node that answers a client at the service's address.
service_node() { in_switch ip neigh flush to $SERVICE_ADDRESS && vm_shell $SERVICE_ADDRESS 'uname -n' | tr -d n; }
service_is_on() { [ "$(service_node)" = "$1" ]; }

# resource_move RESOURCE NODE: move the resource to the node, and leave no constraint behind.
resource_move() {
	on "$2" "resource_is_here $1 || {
		crm_resource --resource $1 --move --node n$2
		until resource_is_here $1; do sleep 2; done
		crm_resource --resource $1 --clear
	}"
}

# shared_interface_is_found DISK: check that node 1 reports an interface that corosync shares with the
# quorum disk exactly while the storage server is routed over the cluster network.
shared_interface_is_found() {
	on 1 "shared() { /usr/libexec/qdisk/qdisk-check-paths $1 | sed -n 's/^interface //p'; }
		test -z \"\$(shared)\"
		ip route add 10.77.1.$SERVER via 192.0.2.$SERVER
		found=\$(shared)
		ip route del 10.77.1.$SERVER
		ip -o addr show dev \"\$found\" | grep ' 192.0.2.1/'"
}

# ---- Starting and ending the machines ----

switch_start() {
	unshare --net sleep infinity > /dev/null 2>&1 &
	echo $! > "$lab/switch"
	until [ "$(readlink "/proc/$!/ns/net")" != "$(readlink /proc/self/ns/net)" ]; do sleep 0.05; done
	under="nsenter -t $! -n --"
	{
		printf 'link add br%s address 52:54:00:77:ff:0%s up type bridge\n' 0 0 1 1 2 2
		printf 'addr add 192.0.2.%s/24 dev br0\n' 254 11 12
	} | in_switch ip -batch -
}

# machine_start MACHINE [DISK-FILE...]
machine_start() {
	local dir=$lab/n$1
	mkdir "$dir" && touch "$dir"/{console,fencings,power_cuts} && echo on > "$dir/power" && taps_create "$1" || return 1
	# shellcheck disable=SC2086	# a list of words
	$under setpriv --pdeathsig TERM unshare --mount tests/system/vm/hypervisor.sh "$HYPERVISOR" "$vm" "$dir" "$@" > "$dir/out" 2>&1 &
}

# node_bmc_start NODE: run a BMC that speaks IPMI over the cluster network.
node_bmc_start() {
	local dir=$lab/n$1/bmc
	bmc_configure "$dir" "$1" "192.0.2.1$1" "$PWD/tests/system/vm/power.sh $lab/n$1" || return 1
	# shellcheck disable=SC2086	# a list of words
	$under "${with_priority[@]}" ipmi_sim -n -c "$dir/lan.conf" -f "$dir/commands" -s "$dir/state" > "$dir/out" 2>&1 &
}

lab_begin() {
	image debian
	lab=$(mktemp -d "${TMPDIR:-/tmp}/qdisk-lab.XXXXXX") || return 1
	trap lab_end EXIT
	trap 'exit 1' INT TERM HUP
	truncate -s 16M "$lab/quorum.img" && truncate -s 256M "$lab/data.img" && switch_start &&
		machine_start $SERVER "$lab/quorum.img" "$lab/data.img" &&
		machine_start 1 && machine_start 2 && node_bmc_start 1 && node_bmc_start 2
}

# Stop everything that this script has started. Keep the consoles if a scenario has failed.
lab_end() {
	# shellcheck disable=SC2046	# a list of processes
	kill $(jobs -p)
	wait
	if [ "$tap_failed" = 0 ]; then rm -rf "$lab"; else rm -f "$lab"/{data,n?/root}.img; fi
} 2> /dev/null

# booted MACHINE...: wait until the machines accept commands.
booted() {
	local n
	for n; do await on "$n" true || return 1; done
}
machines_boot() { booted $SERVER 1 2; }

# ---- Scenarios ----

# scenario NAME: run this function with "set -e", and print one TAP result. Scenarios share the
# cluster, so none runs after a failure.
scenario() {
	local began=$SECONDS
	[ "$tap_failed" = 0 ] || return 0
	logs_mark
	(
		set -eE
		trap 'echo "failed: ${FUNCNAME[0]:-} line $LINENO: $BASH_COMMAND" >&2' ERR
		"$1"
	) > "$lab/$1.out" 2>&1 &
	if wait $!; then
		ok "$1"
	else
		failure_explain "$1" | tr -d '\r' | sed 's/^/# /'
		not_ok "$1"
	fi
	diag "took $((SECONDS - began)) s"
}
failure_explain() {
	local n
	for n in $SERVER 1 2; do log_of "$n" | cat - "$lab/n$n/out" | tail -n 15 | sed "s/^/n$n: /"; done
	tail -n 25 "$lab/$1.out"
	echo "the consoles of the machines are in $lab"
}

# lab_main [NAME...]: boot the machines, run the scenarios in the array $preparation, and then those
# that are named. If none is named, run all in the array $scenarios. Each of these must therefore
# begin and end with a healthy cluster.
lab_main() {
	local name
	if [ -n "${LAB_ATTACH:-}" ]; then
		lab=$LAB_ATTACH
		"$@"
		return
	fi
	[ $# -gt 0 ] || set -- "${scenarios[@]}"
	lab_begin || { echo "Bail out! the virtual machines could not be started"; exit 99; }
	[ -z "${LAB_KEEP:-}" ] || diag "to use the machines: LAB_ATTACH=$lab $0 scenario NAME, or ... on 1 COMMAND"
	for name in machines_boot "${preparation[@]}" "$@"; do scenario "$name"; done
	[ -z "${LAB_KEEP:-}" ] || { diag "to stop the machines: kill $$"; wait; }
	tap_done
}
