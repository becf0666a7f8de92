# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# faults.sh: inject and remove faults. Source this file after rig.sh. The faults that affect a
# daemon assume that node-keeper.sh runs the services of the node.
#
#	fault_begin KIND TARGET     fault_end KIND TARGET
#
# KIND     TARGET    effect
# kill     NODE      qdiskd is killed with SIGKILL, and restarts when the fault ends
# stop     NODE      qdiskd is suspended with SIGSTOP
# freeze   NODE      the whole node is paused, like a paused virtual machine
# power    NODE      the node loses power until the fault ends
# restart  NODE      qdiskd stops cleanly and restarts immediately
# leave    NODE      qdiskd stops cleanly, and restarts when the fault ends
# cskill, csleave, csstop
#          NODE      like kill, leave and stop, but for corosync
# storm    NODE      qdiskd receives 1000 SIGHUPs
# conf     NODE      corosync.conf is changed on this node only, and reloaded
# cable    NODE      the node's network cable is pulled
# oneway   A>B       packets from A to B are dropped
# pair     A=B       packets between A and B are dropped; both still reach all other nodes
# split    1,2/3     each group of nodes is moved to a separate switch
# nofence  -         the power controller rejects all requests
# lunhang  NODE|all  I/O to the quorum disk hangs
# lunslow  NODE|all  I/O to the quorum disk takes 0.1 to 0.6 s
# luneio   NODE|all  I/O to the quorum disk fails
#
# The last three need "rig_start lun=faulty". No function here waits for the effect of a fault, so
# that injecting one fault never delays the end of another.

# --- service supervision

# keeper_start NODE...: run node-keeper.sh on the nodes, now and after every boot.
keeper_start() {
	local n
	for n; do
		ln -sf "$RIG_DIR/node-keeper.sh" "$RIG_ST/n$n/boot.local"
		node_spawn "$n" "$RIG_DIR/node-keeper.sh" >> "$RIG_ST/n$n/console" 2>&1
	done
}

service_hold() { : > "$RIG_ST/n$2/hold.$1"; }
service_release() { rm -f "$RIG_ST/n$2/hold.$1"; }

# --- pausing a node

node_freeze() {
	mark "n$1 freeze"
	if [ -n "$RIG_CGROUP" ]; then
		echo 1 > "$RIG_CGROUP/n$1/cgroup.freeze"
	else
		node_signal_all "$1" STOP
	fi
}

node_thaw() {
	if [ -n "$RIG_CGROUP" ]; then
		echo 0 > "$RIG_CGROUP/n$1/cgroup.freeze"
	else
		node_signal_all "$1" CONT
	fi
	mark "n$1 thaw"
}

# Send a signal to every process of the node, repeating until no new process has appeared. This is
# the fallback for machines without the cgroup freezer.
node_signal_all() {
	local seen='' found init
	init=$(cat "$RIG_ST/n$1/pid" 2> /dev/null) || return 0
	while :; do
		found=$(find -L /proc/[0-9]*/ns/pid -samefile "/proc/$init/ns/pid" 2> /dev/null | cut -d / -f 3)
		[ "$found" != "$seen" ] || break
		# shellcheck disable=SC2086	# a list of words
		kill "-$2" $found 2> /dev/null
		seen=$found
	done
}

# --- power

# node_reset NODE: kill the node immediately, as a watchdog would. chassis.sh boots it again if
# nN/respawn exists.
node_reset() {
	local pid
	pid=$(cat "$RIG_ST/n$1/pid" 2> /dev/null) && [ -n "$pid" ] || return 0
	in_switch ip link set "sw$1" down 2> /dev/null
	kill -KILL "$pid" 2> /dev/null
}

power_off() {
	mark "n$1 power cut"
	mv "$RIG_ST/n$1/respawn" "$RIG_ST/n$1/respawn.off" 2> /dev/null
	echo off > "$RIG_ST/n$1/power"
	node_reset "$1"
}

# Restore power. This is deferred until chassis.sh has noticed the node's death, because it would
# otherwise miss the change.
power_on() {
	mv "$RIG_ST/n$1/respawn.off" "$RIG_ST/n$1/respawn" 2> /dev/null || return 0
	mark "n$1 power"
	(await 30 node_off "$1" && echo on > "$RIG_ST/n$1/power") &
}

# --- the network

# path_cut A B: drop all packets from A to B. path_restore A B: deliver them again.
path_cut() { node_exec "$1" ip route replace blackhole "$RIG_NET.$2/32" && mark "n$1 sends nothing to n$2"; }
path_restore() { node_exec "$1" ip route del blackhole "$RIG_NET.$2/32" 2> /dev/null && mark "n$1 sends to n$2 again"; }

split_begin() {
	local groups
	IFS=/ read -ra groups <<< "${1//,/ }"
	rig_split "${groups[@]}"
}

# --- configuration

# conf_changed NODE: edit corosync.conf on this node only, and make every corosync in its partition
# reload its own file. Depending on the node ID, the edit raises the token timeout, removes the vote
# counts, or gives the quorum device a single vote.
conf_changed() {
	local file=$RIG_ST/n$1/corosync.conf
	cp -n "$file" "$file.good"
	case $(($1 % 3)) in
	0) sed "s/^\ttoken: .*/\ttoken: $((CONF_TOKEN_MS * 3 / 2))/" "$file.good" ;;
	1) sed '/^\texpected_votes:/d; /^\t\tvotes:/d' "$file.good" ;;
	2) sed "s/^\texpected_votes: .*/\texpected_votes: $((RIG_N + 1))/; s/^\t\tvotes: .*/\t\tvotes: 1/" "$file.good" ;;
	esac | file_replace "$file"
	conf_loaded "$1"
}
conf_restored() {
	[ ! -e "$RIG_ST/n$1/corosync.conf.good" ] || file_replace "$RIG_ST/n$1/corosync.conf" < "$RIG_ST/n$1/corosync.conf.good"
	conf_loaded "$1"
}

conf_loaded() {
	mark "n$1 its ring loads corosync.conf"
	# Retry, because corosync may still be starting.
	node_exec "$1" timeout 5 sh -c 'until corosync-cfgtool -R; do sleep 0.1; done' > /dev/null 2>&1 &
}

# --- faults

# signal_storm NODE: send the signals in the background. The node may die in the meantime.
signal_storm() {
	mark "n$1 qdiskd SIGHUP 1000 times"
	# shellcheck disable=SC2016	# for the shell in the node
	node_exec "$1" bash -c 'read -r p < /run/rig-qdiskd.pid
		for ((i = 0; i < 1000; i++)); do kill -HUP $p || break; done' 2> /dev/null &
}

fault_begin() {
	case $1 in
	kill) service_hold qdiskd "$2"; service_signal qdiskd "$2" KILL ;;
	stop) service_signal qdiskd "$2" STOP ;;
	freeze) node_freeze "$2" ;;
	power) power_off "$2" ;;
	restart) service_signal qdiskd "$2" TERM ;;
	leave) service_hold qdiskd "$2"; service_signal qdiskd "$2" TERM ;;
	cskill) service_hold corosync "$2"; service_signal corosync "$2" KILL ;;
	csleave) service_hold corosync "$2"; service_signal corosync "$2" TERM ;;
	csstop) service_signal corosync "$2" STOP ;;
	storm) signal_storm "$2" ;;
	conf) conf_changed "$2" ;;
	cable) cable_down "$2" ;;
	oneway) path_cut "${2%>*}" "${2#*>}" ;;
	pair) path_cut "${2%=*}" "${2#*=}"; path_cut "${2#*=}" "${2%=*}" ;;
	split) split_begin "$2" ;;
	nofence) mark "fencing is broken"; : > "$RIG_ST/power-broken" ;;
	lunhang) lun_path "$2" hang rw ;;
	lunslow) lun_path "$2" delay=100-600 rw ;;
	luneio) lun_path "$2" err rw ;;
	*) echo "Bail out! unknown fault $1"; exit 99 ;;
	esac 2> /dev/null || : # the target may already be dead
}

fault_end() {
	case $1 in
	kill | leave) service_release qdiskd "$2" ;;
	stop) service_signal qdiskd "$2" CONT ;;
	freeze) node_thaw "$2" ;;
	power) power_on "$2" ;;
	cskill | csleave) service_release corosync "$2" ;;
	csstop) service_signal corosync "$2" CONT ;;
	restart | storm) ;;
	conf) conf_restored "$2" ;;
	cable) cable_up "$2" ;;
	oneway) path_restore "${2%>*}" "${2#*>}" ;;
	pair) path_restore "${2%=*}" "${2#*=}"; path_restore "${2#*=}" "${2%=*}" ;;
	split) rig_heal ;;
	nofence) mark "fencing works again"; rm -f "$RIG_ST/power-broken" ;;
	lunhang | lunslow | luneio) lun_path "$2" ok ;;
	esac 2> /dev/null || : # a reboot may already have removed the fault
}

# faults_clear: end all faults on all nodes.
faults_clear() {
	local n
	mark "all faults end"
	[ ! -e "$RIG_ST/power-broken" ] || fault_end nofence -
	! lun_faulty || lun_all ok
	rig_heal
	for n in $(seq "$RIG_N"); do
		[ ! -e "$RIG_ST/n$n/corosync.conf.good" ] || conf_restored "$n"
		[ ! -e "$RIG_ST/n$n/unplugged" ] || cable_up "$n"
		service_release corosync "$n"
		service_release qdiskd "$n"
		power_on "$n"
		node_exec "$n" ip route flush type blackhole 2> /dev/null
		node_thaw "$n"
		fault_end csstop "$n"
		fault_end stop "$n"
	done
}
