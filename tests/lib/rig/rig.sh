# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# rig.sh: the test rig, which runs a cluster of real corosync nodes on one machine. Source this
# file and use it as follows:
#
#	rig_enter "$@"                  # must come first; returns inside the rig's namespaces
#	rig_start 3 votes=2             # boots n1 to n3, without starting any daemon
#					# (add lun=faulty to be able to break disk paths)
#	corosync_start 1 2 3; qdiskd_start 1 2 3
#	...
#	rig_stop                        # optional: nothing outlives the script
#
# A node is a set of pid, mount, net, uts and ipc namespaces. It has overlays on /etc, /var and
# /usr, and its own /run, /dev and network interface. Calling reboot(2) in a node affects only that
# node.
#
# The test script itself runs in its own pid and mount namespaces. However it exits, all processes
# of the rig die with it, and the loop devices are freed on their last close. The rig uses no global
# names, so any number of rigs can run in parallel.
#
# Environment: RIG_BUILD  directory of the programs under test (default: build/)
#              RIG_BIN    directory of the rig's helper programs (default: build/tests/rig/)
#              RIG_KEEP   if set, keep the state directory and print its path
#              RIG_LONG   if set, also run the long scenarios
#              RIG_LIMIT  time limit for the whole script in seconds (default: 2300)
#
# Files in the state directory, $RIG_ST. All timestamps are CLOCK_MONOTONIC in nanoseconds.
#	events           boots, deaths, injected faults and the start of each scenario
#	fence.log        requests to the power controller
#	nN/samples       quorum and membership changes (see sampler.c)
#	nN/corosync.log  corosync's log
#	nN/qdiskd.out    qdiskd's log
#	nN/console       output of the node's init
#	nN/power         "on" or "off"
#	nN/respawn       seconds until a dead node boots again; if absent, the node stays off

RIG_DIR=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
RIG_BUILD=$(readlink -m "${RIG_BUILD:-$RIG_DIR/../../../build}")
RIG_BIN=$(readlink -m "${RIG_BIN:-$RIG_BUILD/tests/rig}")
RIG_NET=10.77.0
RIG_BRIDGES="br0 br1 br2 br3"
RIG_PROGRAMS="sampler split_brain_check mono" # helpers that every rig needs
export RIG_DIR RIG_BUILD RIG_BIN RIG_NET
export LC_ALL=C # in many locales, EPOCHREALTIME has a decimal comma
# shellcheck source=tests/lib/rig/tap.sh
. "$RIG_DIR/tap.sh"
# shellcheck source=tests/lib/rig/conf.sh
. "$RIG_DIR/conf.sh"
# shellcheck source=tests/lib/rig/lun.sh
. "$RIG_DIR/lun.sh"
# shellcheck source=tests/lib/rig/service.sh
. "$RIG_DIR/service.sh"
# shellcheck source=tests/lib/rig/scenario.sh
. "$RIG_DIR/scenario.sh"
# shellcheck source=tests/lib/rig/sample.sh
. "$RIG_DIR/sample.sh"

# --- time

# rig_now: print CLOCK_MONOTONIC in nanoseconds. All SINCE arguments are such timestamps.
rig_now() { "$RIG_BIN/mono"; }

# The status with which "await" fails. No program that the tests run exits with it.
DEADLINE_PASSED=199

# await SECONDS COMMAND...: run the command every 100 ms until it succeeds, and fail after SECONDS.
# The limit only ends a test that has failed. To allow for load, choose three times what an idle
# machine needs at most. A result within the limit therefore does not show that qdiskd has reacted to
# an event, if it also does the same periodically; see "Adding a test" in tests/README.
await() {
	local limit=$((${EPOCHREALTIME/./} + $1 * 1000000))
	shift
	while ! "$@"; do
		[ "${EPOCHREALTIME/./}" -lt "$limit" ] || { diag "deadline passed: $*"; return $DEADLINE_PASSED; }
		nap 0.1
	done
}

# steadily SECONDS COMMAND...: run the command every 100 ms for SECONDS, and fail if it ever fails.
steadily() {
	local limit=$((${EPOCHREALTIME/./} + $1 * 1000000))
	shift
	while [ "${EPOCHREALTIME/./}" -lt "$limit" ]; do
		"$@" || { diag "did not last: $*"; return 1; }
		nap 0.1
	done
}

# refute COMMAND...: succeed if the command fails. Unlike "!", this is not exempt from "set -e".
refute() { if "$@"; then return 1; fi; }

# mark TEXT...: append a timestamped line to $RIG_ST/events.
mark() { echo "$(rig_now) $*" >> "$RIG_ST/events"; }

# --- starting and stopping the rig

# rig_enter "$@": run the calling script again in its own namespaces. The outer process waits for
# the inner one and exits with its status.
rig_enter() {
	local tool rc
	if [ -n "${RIG_TOP:-}" ]; then
		rig_inside
		return
	fi
	privileges_needed
	for tool in corosync corosync-quorumtool socat tini setpriv unshare nsenter losetup ip; do
		command -v $tool > /dev/null || skip_all "$tool is not installed"
	done
	for tool in $RIG_PROGRAMS; do
		[ -x "$RIG_BIN/$tool" ] || { echo "Bail out! $RIG_BIN/$tool is not built"; exit 99; }
	done
	RIG_TOP=$(mktemp -d /tmp/qdisk-rig.XXXXXX) || exit 99
	export RIG_TOP
	trap 'cgroup_remove; rmdir "$RIG_TOP"' EXIT
	cgroup_make
	# With --pdeathsig, killing any process in this chain also kills the next one.
	setpriv --pdeathsig KILL timeout --foreground -k 5 "${RIG_LIMIT:-2300}" \
		setpriv --pdeathsig KILL unshare --pid --mount --fork --kill-child --mount-proc \
		"$RIG_DIR/no-sysrq.sh" tini -- bash "$0" "$@"
	rc=$?
	exit $rc
}

# The part of rig_enter that runs inside the namespaces. The state directory is a private tmpfs, so
# it disappears with the rig and is not slowed down by a busy disk. The programs are copied into it,
# so that a concurrent build cannot affect the test.
rig_inside() {
	mount -t tmpfs -o mode=755 qdisk-rig "$RIG_TOP" || exit 99
	mkdir -p "$RIG_TOP/build/tests/rig"
	find "$RIG_BUILD" -maxdepth 1 ! -type d -exec cp -P -t "$RIG_TOP/build" {} +
	find "$RIG_BIN" -maxdepth 1 ! -type d -exec cp -L -t "$RIG_TOP/build/tests/rig" {} +
	chmod -R a+rX "$RIG_TOP/build" # whatever the umask of the build, other users run these too
	RIG_BUILD=$RIG_TOP/build
	RIG_BIN=$RIG_BUILD/tests/rig
	[ -z "${RIG_KEEP:-}" ] || trap rig_keep EXIT
}

# Create the rig's cgroup (v2). Each node gets a child cgroup, so that it can be frozen. If the
# cgroup cannot be created, RIG_CGROUP is empty.
cgroup_make() {
	RIG_CGROUP=$(findmnt -n -t cgroup2 -o TARGET | head -n 1)
	RIG_CGROUP=${RIG_CGROUP:+$RIG_CGROUP/${RIG_TOP##*/}}
	export RIG_CGROUP
	if [ -n "$RIG_CGROUP" ]; then mkdir "$RIG_CGROUP" 2> /dev/null || RIG_CGROUP=; fi
}
cgroup_remove() {
	[ -n "$RIG_CGROUP" ] || return 0
	# After a signal, the nodes may still be running.
	[ ! -e "$RIG_CGROUP/cgroup.kill" ] || echo 1 > "$RIG_CGROUP/cgroup.kill"
	await 5 grep -q 'populated 0' "$RIG_CGROUP/cgroup.events"
	find "$RIG_CGROUP" "/sys/fs/cgroup/memory/${RIG_TOP##*/}" -depth -type d -exec rmdir {} + 2> /dev/null
}

# With RIG_KEEP, copy the state of the rig to a directory that outlives it.
rig_keep() {
	mkdir "$RIG_TOP.kept"
	cp -r "$RIG_TOP"/[0-9]* "$RIG_TOP.kept" 2> /dev/null || : # the paths of a faulty LUN may be unreadable
	echo "# the rig's state is kept in $RIG_TOP.kept"
}

# rig_start NODES [key=value...]: create a rig and boot its nodes. conf_defaults lists the keys.
rig_start() {
	local n
	RIG_N=$1
	shift
	RIG_COUNT=$((${RIG_COUNT:-0} + 1))
	export RIG_ST=$RIG_TOP/$RIG_COUNT RIG_N
	mkdir -p "$RIG_ST"
	RIG_PIDS=
	: > "$RIG_ST/events"
	: > "$RIG_ST/fence.log"
	conf_defaults "$@"
	switch_start
	lun_start
	power_start
	for n in $(seq "$RIG_N"); do node_create "$n"; done
	conf_write
	node_boot $(seq "$RIG_N")
}

# rig_stop: power off all nodes and stop the rig. The logs remain until the script exits.
rig_stop() {
	local n pid
	[ -n "${RIG_PIDS:-}" ] || return 0
	lun_release
	for n in $(seq "$RIG_N"); do
		rm -f "$RIG_ST/n$n/respawn"
		echo off > "$RIG_ST/n$n/power"
	done
	for pid in $RIG_PIDS; do kill -KILL "$pid" 2> /dev/null; done
	for n in $(seq "$RIG_N"); do
		[ ! -s "$RIG_ST/n$n/pid" ] || kill -KILL "$(cat "$RIG_ST/n$n/pid")" 2> /dev/null
	done
	for pid in $RIG_PIDS; do await 30 pid_gone "$pid"; done
	for n in $(seq "$RIG_N"); do
		[ ! -s "$RIG_ST/n$n/pid" ] || await 30 pid_gone "$(cat "$RIG_ST/n$n/pid")"
	done
	for n in $(seq "$RIG_N"); do rm -f "$RIG_ST/n$n/pid"; done
	lun_stop
	RIG_PIDS=
}

pid_gone() { ! kill -0 "$1" 2> /dev/null; }

# rig_spawn COMMAND...: start the command in the background and remember its pid for rig_stop. Its
# output goes to $RIG_ST/rig.out.
rig_spawn() {
	setsid "$@" < /dev/null >> "$RIG_ST/rig.out" 2>&1 &
	RIG_LAST=$!
	disown
	RIG_PIDS="$RIG_PIDS $RIG_LAST"
}

# --- the network

# Create the network namespace that holds the bridges. RIG_SWITCH is the pid of its only process.
switch_start() {
	local bridge
	rig_spawn unshare --net sleep infinity
	export RIG_SWITCH=$RIG_LAST
	await 15 switch_ready
	in_switch ip link set lo up
	for bridge in $RIG_BRIDGES; do
		in_switch ip link add "$bridge" type bridge stp_state 0 forward_delay 0 mcast_snooping 0
		# The addresses on br0 must not answer the ARP requests of a node that has been split off.
		[ "$bridge" = br0 ] || in_switch sh -c "echo 1 > /proc/sys/net/ipv4/conf/$bridge/arp_ignore"
		in_switch ip link set "$bridge" up
	done
}

switch_ready() {
	[ "$(readlink "/proc/$RIG_SWITCH/ns/net")" != "$(readlink /proc/self/ns/net)" ] &&
		[ "$(cat "/proc/$RIG_SWITCH/comm")" = sleep ]
}

in_switch() { nsenter -t "$RIG_SWITCH" -n -- "$@"; }

# cable_down NODE..., cable_up NODE...: pull and plug a node's network cable.
cable_down() {
	local n
	for n; do
		: > "$RIG_ST/n$n/unplugged"
		in_switch ip link set "sw$n" down
		mark "n$n cable down"
	done
}
cable_up() {
	local n
	for n; do
		rm -f "$RIG_ST/n$n/unplugged"
		node_off "$n" || in_switch ip link set "sw$n" up
		mark "n$n cable up"
	done
}

# rig_split "1 2" "3": partition the network by moving each group of nodes to a separate bridge. A
# node that is off joins its bridge when it boots.
rig_split() {
	local group n i=0
	for group; do
		for n in $group; do
			echo "br$i" > "$RIG_ST/n$n/bridge"
			echo "link set sw$n master br$i"
		done
		i=$((i + 1))
	done > "$RIG_ST/batch"
	mark "split $(printf '{%s} ' "$@")"
	in_switch ip -force -batch "$RIG_ST/batch" 2> /dev/null || : # fails for nodes that are off
}

# rig_heal: connect all nodes to one switch again.
rig_heal() { rig_split "$(seq -s ' ' "$RIG_N")"; }

# --- nodes

# Start the power controller with its socket.
power_start() {
	rig_spawn socat -t 30 "UNIX-LISTEN:$RIG_ST/power.sock,fork" "EXEC:$RIG_DIR/power.sh $CONF_lag"
	await 15 test -S "$RIG_ST/power.sock"
}

node_create() {
	local D=$RIG_ST/n$1 path
	mkdir -p "$D/usr.up/sbin" "$D"/etc.up/{corosync,cluster} "$D"/var.up/{lib/pacemaker,log}
	# The host may belong to a cluster itself. These overlayfs whiteouts hide that cluster's state.
	for path in etc.up/qdisk var.up/lib/{corosync,pacemaker/cib,qdisk} var.up/log/cluster; do
		mknod "$D/$path" c 0 0
	done
	echo off > "$D/power"
	echo br0 > "$D/bridge"
	[ -z "$RIG_CGROUP" ] || mkdir -p "$RIG_CGROUP/n$1"
	cp "$RIG_DIR/fence_rig" "$D/usr.up/sbin/"
	ln -s "$D/corosync.conf" "$D/etc.up/corosync/corosync.conf"
	ln -s "$D/cluster.conf" "$D/etc.up/cluster/cluster.conf"
	rig_spawn "$RIG_DIR/chassis.sh" "$1"
}

# node_boot NODE...: power on the nodes and wait until they have booted.
node_boot() {
	local n
	for n; do echo on > "$RIG_ST/n$n/power"; done
	for n; do await 60 node_on "$n" || return; done
}

# node_on NODE: succeed if the node has booted. node_off NODE: succeed if it is dead.
node_on() { [ -s "$RIG_ST/n$1/pid" ] && [ -e "$RIG_ST/n$1/booted" ]; }
node_off() { [ ! -s "$RIG_ST/n$1/pid" ]; }

# node_dying NODE: succeed if the node's init has exited, but chassis.sh has not finished recording
# that. node_died may already succeed then, and node_on still does.
node_dying() {
	local pid
	read -r pid 2> /dev/null < "$RIG_ST/n$1/pid" && pid_gone "$pid"
}

# node_power_cut NODE...: unplug the node and kill its init. The node stays off.
node_power_cut() {
	local n
	for n; do
		mark "n$n power cut"
		echo off > "$RIG_ST/n$n/power"
		rm -f "$RIG_ST/n$n/respawn"
		in_switch ip link set "sw$n" down
		[ ! -S "$RIG_ST/data.sock" ] || data_path "$n" err rw
		kill -KILL "$(cat "$RIG_ST/n$n/pid")"
	done
	for n; do await 30 node_off "$n"; done
}

# node_respawn NODE SECONDS|off: set whether, and after what delay, a dead node boots again. The
# delay should exceed token + consensus, or the other nodes will not notice the death.
node_respawn() {
	if [ "$2" = off ]; then rm -f "$RIG_ST/n$1/respawn"; else echo "$2" > "$RIG_ST/n$1/respawn"; fi
}

# node_exec NODE COMMAND...: run a command inside the node. Returns 125 if the node is off.
node_exec() {
	local pid
	read -r pid 2> /dev/null < "$RIG_ST/n$1/pid" && [ -n "$pid" ] || return 125
	shift
	env -u QDISK_REBOOT nsenter -a -t "$pid" -- "$@"
}

# node_spawn NODE COMMAND...: start a background process inside the node. Unlike a command run by
# node_exec, it joins the node's cgroup and therefore freezes with the node. nsenter itself stays
# outside the cgroup, because it must reap the process if the node dies while frozen.
node_spawn() {
	local pid group=/dev/null
	pid=$(cat "$RIG_ST/n$1/pid" 2> /dev/null) && [ -n "$pid" ] || return 1
	[ -z "$RIG_CGROUP" ] || group=$RIG_CGROUP/n$1/cgroup.procs
	shift
	env -u QDISK_REBOOT setsid nsenter -a -t "$pid" -- sh -c 'echo 0 >&7; exec "$@" 7>&-' sh "$@" \
		7> "$group" < /dev/null &
	disown
}

# node_deaths NODE SINCE: print the cause of each death since that time: power, reboot or halt.
node_deaths() {
	awk -v n="n$1" -v since="$2" '$2 == n && $3 == "death" && $1 >= since { print $4 }' "$RIG_ST/events"
}

# node_died NODE SINCE CAUSE: succeed if the node has died exactly once since then, of this cause.
node_died() { [ "$(node_deaths "$1" "$2")" = "$3" ]; }

# fence_count NODE SINCE: print the number of successful "off" and "reboot" requests for the node
# since that time.
fence_count() {
	awk -v n="n$1" -v since="$2" '$1 >= since && ($2 == "off" || $2 == "reboot") && $3 == n && $4 == "ok" { c++ }
		END { print c + 0 }' "$RIG_ST/fence.log"
}
