#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# bmc.sh: a simulated baseboard management controller (BMC) for each node of the rig.
#
# Each BMC is an instance of ipmi_sim from Debian's openipmi, which implements IPMI over LAN. It
# runs outside the nodes and has its own address on the switch. It forwards chassis commands to the
# power controller (power.sh). Source this file after rig.sh:
#
#	bmc_start 1 2			# at $(bmc_address 1), user fence, password secret
#
# ipmi_sim also runs this file as its chassis control program:
#
#	bmc.sh chassis NODE get|set NAME [VALUE]...

# chassis NODE ARGUMENT...: handle "get power" and "set power", and ignore all other requests. Any
# status but "off" is reported as "power:1", so that an error never looks like successful fencing.
chassis() {
	local n=$1
	shift
	while [ $# -gt 0 ]; do
		case "$1 ${2:-}" in
		"get power") echo "power:$(($(request status "$n" | grep -cvx off)))" ;;
		"set power")
			if [ "$3" = 0 ]; then power_off_begin "$n"; else power_on "$n"; fi || exit 1
			shift ;;
		"set "*) shift ;;
		esac
		shift 2
	done
}
request() { printf '%s n%s\n' "$1" "$2" | timeout 20 socat -t 20 - "UNIX-CONNECT:$RIG_ST/power.sock"; }

# power_off_begin NODE: like a real BMC, accept the command at once, and keep answering queries while
# the power is still on. Fails if the power controller is broken.
power_off_begin() {
	[ ! -e "$RIG_ST/power-broken" ] || return 1
	request off "$1" < /dev/null > /dev/null 2>&1 &
}

# power_on NODE: the BMCs refuse this while the file on-refused exists.
power_on() { [ ! -e "$RIG_ST/on-refused" ] && [ "$(request on "$1")" = ok ]; }

# bmc_configure DIR NODE ADDRESS COMMAND: write the files that ipmi_sim needs to the directory.
# COMMAND is the chassis control program.
bmc_configure() {
	mkdir -p "$1/state"
	cat > "$1/lan.conf" <<-END
		name "n$2"
		set_working_mc 0x20
		  startlan 1
		    addr $3 623
		    priv_limit admin
		    allowed_auths_admin md5
		    guid $(printf %032x "$2")
		  endlan
		  chassis_control "$4"
		  user 2 true "fence" "secret" admin 10 md5
	END
	printf '%s\n' "mc_setbmc 0x20" "mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02" \
		"mc_enable 0x20" > "$1/commands"
}

if [ "${1:-}" = chassis ]; then
	shift
	chassis "$@"
	exit 0
fi

bmc_address() { echo "$RIG_NET.10$1"; }

bmc_start() {
	local n at
	for n; do
		at=$RIG_ST/bmc$n
		in_switch ip addr add "$(bmc_address "$n")/24" dev br0
		bmc_configure "$at" "$n" "$(bmc_address "$n")" "$RIG_DIR/bmc.sh chassis $n"
		rig_spawn nsenter -t "$RIG_SWITCH" -n -- ipmi_sim -n -c "$at/lan.conf" -f "$at/commands" -s "$at/state"
	done
	for n; do await 90 bmc_answers "$n" || return; done
}

bmc_answers() {
	in_switch timeout 20 ipmitool -I lanplus -C 3 -H "$(bmc_address "$1")" -U fence -P secret \
		chassis power status > /dev/null 2>&1
}

# bmc_miswire NODE POWER: give the address of the node's BMC to that of a spare machine, which is on if
# POWER is 1. That machine is only a file, and each switching of it is one of the rig's events.
bmc_miswire() {
	local at=$RIG_ST/bmc-spare address
	address=$(bmc_address "$1")
	kill "$(in_switch ss -Hulpn "src $address" | sed -n 's/.*pid=\([0-9]*\).*/\1/p')"
	await 30 bmc_is_gone "$address" || return
	mkdir -p "$at"
	echo "$2" > "$at/power"
	cat > "$at/chassis" <<-END
		#!/bin/sh
		case "\$1 \$2" in
		"get power") echo "power:\$(cat $at/power)" ;;
		"set power") echo "\$3" > $at/power; echo "\$($RIG_BIN/mono) spare power \$3" >> $RIG_ST/events ;;
		esac
	END
	chmod +x "$at/chassis"
	bmc_configure "$at" "$1" "$address" "$at/chassis"
	rig_spawn nsenter -t "$RIG_SWITCH" -n -- ipmi_sim -n -c "$at/lan.conf" -f "$at/commands" -s "$at/state"
	await 90 bmc_answers "$1"
}
bmc_is_gone() { [ -z "$(in_switch ss -Huln "src $1")" ]; }
