# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# A fence device for the machines of machine.inc. Its agent has the name and the parameters of
# fence_ipmilan, so that the commands in the manuals work unchanged. The BMC of machine N has the
# address 192.0.2.1N. Source this file after machine.inc.

# power_agent N PASSWORD: install the agent on machine N, before the machine is powered on. The
# agent creates a request file in its own machine, and power_switch on the host carries the request
# out.
power_agent() {
	local agent=$M/n$1/upper/usr/sbin/fence_ipmilan
	mkdir -p "${agent%/*}" "$M/n$1/upper/root"
	cat > "$agent" <<-'END'
		#!/bin/sh
		metadata() { cat <<-'XML'; }
			<?xml version="1.0"?>
			<resource-agent name="fence_ipmilan" shortdesc="Fence agent of a test">
			<longdesc>Cuts the power of a machine.</longdesc>
			<parameters>
			<parameter name="action" unique="0" required="0"><shortdesc lang="en">What to do</shortdesc><content type="string" default="reboot"/></parameter>
			<parameter name="ip" unique="0" required="1"><shortdesc lang="en">Address of the BMC</shortdesc><content type="string"/></parameter>
			<parameter name="username" unique="0" required="0"><shortdesc lang="en">Its user</shortdesc><content type="string"/></parameter>
			<parameter name="password" unique="0" required="0"><shortdesc lang="en">His password</shortdesc><content type="string"/></parameter>
			<parameter name="lanplus" unique="0" required="0"><shortdesc lang="en">IPMI 2.0</shortdesc><content type="boolean"/></parameter>
			</parameters>
			<actions><action name="reboot"/><action name="off"/><action name="status"/><action name="monitor"/><action name="metadata"/></actions>
			</resource-agent>
		XML
		[ "$*" != "-o metadata" ] || { metadata; exit; }
		while IFS='=' read -r key value; do
			case $key in action) action=$value ;; ip) port=${value#192.0.2.1} ;; password) password=$value ;; esac
		done
		[ "$action" != metadata ] || { metadata; exit; }
		[ "$password" = "$(cat /root/power.password)" ] || { echo "login refused"; exit 1; }
		case ${action:-reboot} in
		monitor | validate-all) exit 0 ;;
		status) ping -q -c 1 -W 1 "192.0.2.$port" > /dev/null || exit 2 ;;
		reboot | off)
			echo "began $(date +%s%3N)" >> /root/power.log
			touch "/root/cut.$port"
			while [ -e "/root/cut.$port" ]; do sleep 0.05; done
			echo "ended $(date +%s%3N)" >> /root/power.log ;;
		*) exit 1 ;;
		esac
	END
	chmod 755 "$agent"
	echo "$2" > "$M/n$1/upper/root/power.password"
}

# Power off the machines for which an agent has left a request. Runs until it is killed.
power_switch() {
	local cut from
	while sleep 0.05; do
		for cut in "$M"/n?/upper/root/cut.?; do
			[ -e "$cut" ] || continue
			from=${cut#"$M/n"}
			machine_off "${cut##*.}"
			machine "${from%%/*}" rm -f "/root/${cut##*/}" # remove it from inside, so that the overlay sees the change
		done
	done
}

has_address() { machine "$1" ip -o addr show 2> /dev/null | grep 'inet 192.0.2.100/' > /dev/null; }
address_up() { has_address 1 || has_address 2; }

# Cut the power of the node that has the address 192.0.2.100, wait until the other node takes the
# address over, and bring the first node back. Reports the times of the fencing and the takeover.
address_moves() {
	local from=1 to=2 start end fenced
	machine 1 crm_resource --wait --timeout 300s || return 1 # Pacemaker may still be moving the address
	has_address 1 || { from=2; to=1; }
	machine $to rm -f /root/power.log
	start=$(date +%s%3N)
	machine_off $from
	await has_address $to || return 1
	end=$(date +%s%3N)
	# shellcheck disable=SC2016	# awk expands it
	fenced=$(machine $to awk -v start="$start" '{ printf "%s%s after %d ms", n++ ? ", " : "", $1, $2 - start }' /root/power.log)
	diag "n$from has lost its power; its fence agent $fenced; n$to has the address after $((end - start)) ms"
	[ -n "$fenced" ] && machine_on $from && await by_the_disk
}
