#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# chassis.sh NODE_ID: simulate the hardware of one node. This script runs as long as the rig does.
#
# It boots the node whenever $RIG_ST/nN/power contains "on". When the node dies, it records the
# death in the node's samples and in $RIG_ST/events. If nN/respawn contains a number, it boots the
# node again after that many seconds, like a server after a reset. Otherwise the node stays off.
#
# The exit status of the node's init reveals the cause of death. In a pid namespace, reboot(2)
# terminates init with SIGHUP (restart) or SIGINT (halt). A power cut is a SIGKILL.
set -u
n=$1
D=$RIG_ST/n$n

# nap sleeps by reading from this idle pipe, so that it does not have to start a process.
exec 8<> <(:)
nap() { read -r -t "$1" <&8 || :; }
log() { echo "$("$RIG_BIN/mono") n$n $*" >> "$RIG_ST/events"; }
in_switch() { nsenter -t "$RIG_SWITCH" -n -- "$@"; }

power_is_on() {
	local state
	read -r state < "$D/power" && [ "$state" = on ]
} 2> /dev/null

plug() {
	in_switch ip link set "sw$n" master "$(cat "$D/bridge")"
	if [ -e "$D/unplugged" ]; then in_switch ip link set "sw$n" down; else in_switch ip link set "sw$n" up; fi
}

boot() {
	local i
	: > "$D/booting"
	rm -f "$D/fs-ready" "$D/booted" "$D/pid"
	in_switch ip link del "sw$n" 2> /dev/null
	lun_do data "$n" ok
	# The node may have died while it was frozen.
	[ -z "$RIG_CGROUP" ] || echo 0 > "$RIG_CGROUP/n$n/cgroup.freeze"
	unshare --fork --pid --mount-proc --mount --uts --ipc --net \
		"$RIG_DIR/no-sysrq.sh" "$RIG_DIR/node-init.sh" "$n" < /dev/null >> "$D/console" 2>&1 &
	outer=$!
	for ((i = 0; i < 500; i++)); do
		[ -e "$D/fs-ready" ] && break
		nap 0.02
	done
	init=$(cat "/proc/$outer/task/$outer/children")
	init=${init%% *}
	[ -n "$init" ] || return 1
	# Use fixed MAC addresses, so that stale ARP entries do not cut off a node after a reboot.
	in_switch ip link add "sw$n" address "02:51:44:00:01:0$n" type veth \
		peer name eth0 address "02:51:44:00:00:0$n" netns "$init"
	plug
	for ((i = 0; i < 500; i++)); do
		[ -e "$D/booted" ] && break
		nap 0.02
	done
	# Plug the cable in again: a test may have moved it while this interface did not exist yet.
	plug
	echo "$init" > "$D/pid"
	rm -f "$D/booting"
	log "boot"
}

# lun_do NAME COMMAND...: send a command to the faultlun instance NAME, if the rig has one.
lun_do() {
	local sock=$RIG_ST/$1.sock
	shift
	[ ! -S "$sock" ] || "$RIG_BIN/faultlun" ctl "$sock" "$@"
}

# Init cannot exit while a process of the node is blocked in I/O. As soon as init begins to exit,
# this function therefore unplugs the node and discards its I/O in flight, as a power cut would. It
# repeats that until init is gone. It also makes the node's path to the data disk fail: all nodes
# share one kernel, which must not cleanly unmount a file system that the dead node had mounted.
discard_io_at_exit() {
	local line
	[ -S "$RIG_ST/lun.sock" ] || [ -S "$RIG_ST/data.sock" ] || return 0
	while read -r line < "/proc/$init/stat"; do
		# shellcheck disable=SC2086	# a list of words
		set -- ${line##*) }
		if [ "$1" = Z ] || [ $(($7 & 4)) != 0 ]; then	# PF_EXITING
			in_switch ip link set "sw$n" down
			lun_do data "$n" err rw
			lun_do data purge "$n"
			lun_do lun purge "$n"
		fi
		nap 0.05
	done 2> /dev/null
}

# Wait until the node's init exits, and record the cause of death.
wait_for_death() {
	local rc helper file
	discard_io_at_exit &
	helper=$!
	wait "$outer"
	rc=$?
	kill "$helper" 2> /dev/null
	wait "$helper"
	case $rc in
	129) why="reboot" ;;	# SIGHUP: reboot(RESTART)
	130) why="halt" ;;	# SIGINT: reboot(HALT or POWER_OFF)
	1 | 137) why="power" ;;	# SIGKILL, which unshare(1) reports as 1
	*) why="init-exit-$rc" ;;
	esac
	for file in samples mounts; do
		[ ! -e "$D/$file" ] || echo "$("$RIG_BIN/mono") n$n dead $why" >> "$D/$file"
	done
	log "death $why"
	[ "$why" != halt ] && [ -s "$D/respawn" ] || echo off > "$D/power"
	# This must come last, because the other scripts consider the node dead from here on.
	rm -f "$D/pid" "$D/booted"
}

while :; do
	until power_is_on; do nap 0.05; done
	boot
	wait_for_death
	[ "$(cat "$D/power")" = off ] || nap "$(cat "$D/respawn")"
done
