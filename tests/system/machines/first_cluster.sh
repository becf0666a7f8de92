#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Turns two fresh Debian machines into a cluster with fencing and a virtual IP address, using the
# qdisk packages, "qdisk-tool setup" and "qdisk-tool join". The output includes a transcript of the
# administrator's terminal. One machine then loses power, and a third is added as described in
# qdisk-admin(7). Needs root. Prints TAP.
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

packages() {	# N...
	local n
	for n; do
		power_agent "$n" 'a "secret"'
		cp "$debs"/qdisk_*.deb "$M/n$n/upper/root/"
		machine_on "$n" || return 1
		machine "$n" sh -c 'dpkg -i /root/*.deb' > "$M/dpkg" 2>&1 || { sed 's/^/# /' "$M/dpkg"; return 1; }
		# Start both services with corosync's example configuration, as apt would.
		machine "$n" systemctl enable --now corosync pacemaker > "$M/systemctl" 2>&1 || return 1
	done
}

# typed N COMMAND: run the command on a terminal of machine N. Each line of $M/answers answers one
# prompt. The transcript goes to $M/terminal.N.
typed() {
	echo "n$1# $2" > "$M/terminal.$1"
	# shellcheck disable=SC2094	# "answers" reads the prompts from that file
	answers "$M/terminal.$1" | machine "$1" script -qefc "$2" /dev/null >> "$M/terminal.$1" 2>&1
}
answers() {
	local line size=0
	while read -r line; do
		until [ "$(stat -c %s "$1")" -gt "$size" ] && [ "$(tail -c 2 "$1")" = ': ' ]; do sleep 0.1; done
		size=$(stat -c %s "$1")
		printf '%s\n' "$line"
	done < "$M/answers"
}
shown() { tr -d '\r' < "$M/terminal.$1" | sed 's/^/#     /'; }
code() { tr -d '\r' < "$M/terminal.1" | sed -n 's/.*this code.*: *//p'; }
has_code() { [ -n "$(code)" ]; }

# The answers are, in order: the cluster name; the default for this node; a second node, first
# without and then with its address; no further nodes; the fence device of each node; confirmation.
first_node() {
	printf '%s\n' alpha '' n2 'n2 192.0.2.2' '' '' 192.0.2.11 fence 'a "secret"' '' 192.0.2.12 fence 'a "secret"' yes > "$M/answers"
	typed 1 'qdisk-tool setup /dev/quorum' &
	setup=$!
	await has_code
}
second_node() {
	code > "$M/answers"
	typed 2 'qdisk-tool join /dev/quorum' && wait "$setup"
}
both_can_fence() { machine 1 qdisk-tool test-fence && machine 2 qdisk-tool test-fence; }

virtual_address() {
	machine 1 cibadmin -o resources -C -X '<primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
		<instance_attributes id="address-a"><nvpair id="address-ip" name="ip" value="192.0.2.100"/>
		<nvpair id="address-mask" name="cidr_netmask" value="24"/></instance_attributes></primitive>' && await address_up
}

# Follow qdisk-admin(7), "Adding a node".
third_node() {
	local before
	before=$(harm)
	packages 3 || return 1
	printf '%s\n' '' 192.0.2.13 fence 'a "secret"' yes > "$M/answers"
	: > "$M/terminal.1"
	typed 1 'qdisk-tool add-node n3 192.0.2.3' &
	setup=$!
	await has_code && code > "$M/answers" || return 1
	typed 3 'qdisk-tool join /dev/quorum' && wait "$setup" &&
		await all_three_are_safe && [ "$(harm)" = "$before" ] && machine 2 qdisk-tool test-fence | grep n3
}
harm() { for n in 1 2; do cat "$M/n$n/boot"; machine $n journalctl -b -u corosync | grep -c 'non-primary component'; done; }
all_three_are_safe() {
	for n in 1 2 3; do
		machine $n qdisk-tool status --json | jq -e '.safe and .corosync.total_votes == 5 and all(.problems[]; .name == "disk-slow")' > "$M/jq" || return 1
	done
}
state() {
	local n
	for n in 1 2 3; do
		[ -e "$M/terminal.$n" ] || continue
		shown $n
		machine "$n" qdisk-tool status 2>&1 | sed "s/^/# n$n: /"
		machine "$n" journalctl -n 25 --no-hostname 2>&1 | sed "s/^/# n$n: /"
	done
}

machines_begin "$root.managers/upper:$root" || exit 99
power_switch &
trap 'kill '$!'; machines_end' EXIT
begun=$SECONDS
# step NAME COMMAND...: a check on which the following ones depend.
step() { check "$@"; [ "$tap_failed" = 0 ] || { state; tap_done; exit 1; }; }
step packages_are_installed packages 1 2
step setup_on_first_node_prints_join_code first_node
step second_node_joins_with_only_the_join_code second_node
shown 1
shown 2
step both_nodes_are_quorate await by_the_disk
step fence_test_passes_on_both_nodes both_can_fence
step virtual_address_is_up virtual_address
diag "from fresh machines to a service: $((SECONDS - begun)) s"
step power_failure_is_survived address_moves
step third_node_joins_while_the_service_runs third_node
for n in 1 2 3; do shown $n; done
tap_done
