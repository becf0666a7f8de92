#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# power.sh LAG: the rig's power controller, which runs outside the nodes.
#
# socat starts this script for each connection. It reads one request, "ACTION NODE", from stdin.
# When the action is complete, it prints one reply: ok, error, on, off or the list of nodes. Each
# request is logged in $RIG_ST/fence.log with its time, action, node and reply.
#
# The controller cuts the power LAG seconds after it has accepted "off" or "reboot", even if the
# requester has died meanwhile. Two nodes can therefore fence each other, as with real devices.
#
# Two files in $RIG_ST inject faults. If power-slow contains a number, that number replaces LAG.
# While power-broken exists, every request fails, as with an unreachable BMC.
set -u
read -r -t 10 action node || exit 1
lag_s=$1
[ ! -s "$RIG_ST/power-slow" ] || read -r lag_s < "$RIG_ST/power-slow"
n=${node#n}
D=$RIG_ST/n$n

exec 8<> <(:)
nap() { read -r -t "$1" <&8 || :; }
# A node counts as alive until chassis.sh has noticed its death.
alive() { [ -s "$D/pid" ]; }

# Cut the node's power. The node is unplugged first, so that its network stack cannot notify the
# other nodes while it shuts down. The cable of a dead node is left alone, because the node may be
# about to boot and plug it in. A node that is booting is killed once it has booted.
cut() {
	local i
	[ "$1" = stay ] || : > "$D/power"
	for ((i = 0; i < 500; i++)); do
		[ -e "$D/booting" ] || break
		nap 0.02
	done
	if alive; then
		nsenter -t "$RIG_SWITCH" -n -- ip link set "sw$n" down 2> /dev/null
		[ ! -S "$RIG_ST/data.sock" ] || "$RIG_BIN/faultlun" ctl "$RIG_ST/data.sock" "$n" err rw
		kill -KILL "$(cat "$D/pid")" 2> /dev/null
	fi
	for ((i = 0; i < 200; i++)); do
		alive || return 0
		nap 0.02
	done
	return 1
}

switch_on() {
	local i
	echo on > "$D/power"
	for ((i = 0; i < 200; i++)); do
		[ -e "$D/booted" ] && alive && return 0
		nap 0.05
	done
	return 1
}

answer() {
	[ ! -e "$RIG_ST/power-broken" ] || { echo error; return; }
	case $action in
	list) for d in "$RIG_ST"/n[0-9]*; do echo "${d##*/}"; done; return ;;
	esac
	if [ -z "$n" ] || [ ! -d "$D" ]; then echo error; return; fi
	case $action in
	off | reboot)
		echo "$("$RIG_BIN/mono") $node $action asked" >> "$RIG_ST/events"
		nap "$lag_s" ;;
	esac
	case $action in
	status) if alive; then echo on; else echo off; fi ;;
	off) if cut off; then echo ok; else echo error; fi ;;
	on) if switch_on; then echo ok; else echo error; fi ;;
	# A reboot succeeds as soon as the node is dead. chassis.sh may or may not boot it again.
	reboot) if cut stay; then echo ok; else echo error; fi ;;
	# The node's own watchdog requests "reset". It acts like a reboot but does not count as
	# fencing.
	reset) if cut stay; then echo ok; else echo error; fi ;;
	*) echo error ;;
	esac
}

result=$(answer)
echo "$("$RIG_BIN/mono") $action ${node:--} ${result//$'\n'/,}" >> "$RIG_ST/fence.log"
echo "$result"

# On a busy machine, socat misses the exit of its child in about 1 of 100 connections and keeps the
# client waiting. The reply is complete, so terminate the socat process of this connection.
exec < /dev/null > /dev/null
nap 0.2
kill "$PPID" 2> /dev/null
