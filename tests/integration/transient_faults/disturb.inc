# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2034,SC2154	# variables from and for the files sourced beside this one
# The transient faults. Each function injects a fault, keeps it for a given time, and clears it. It
# stores evidence that the fault took effect in $SEEN; without evidence, it fails or leaves $SEEN
# empty. Needs cluster.sh, faults.sh, and failover.inc for the gateway.

# --- time

# micro SECONDS: set MICRO to this time in microseconds. The timing helpers avoid starting
# processes, because on a busy machine that would lengthen a fault by more than the tests tolerate.
micro() {
	local whole=${1%.*} part=${1#"${1%.*}"}
	part=${part#.}000000
	MICRO=$((whole * 1000000 + 10#${part:0:6}))
}

# fault_begins starts the clock. "fault_lasts SECONDS" sleeps until the fault is that old.
# "fault_ended SECONDS" records the largest overrun in FAULT_OVER_MS; it is used for faults whose
# outcome can change if they last slightly too long.
fault_begins() { FAULT_FROM=${EPOCHREALTIME/./}; }
fault_lasts() {
	local left
	micro "$1"
	left=$((FAULT_FROM + MICRO - ${EPOCHREALTIME/./}))
	[ "$left" -le 0 ] || nap "$((left / 1000000)).$(printf %06d $((left % 1000000)))"
}
fault_ended() {
	local over
	micro "$1"
	over=$(((${EPOCHREALTIME/./} - FAULT_FROM - MICRO) / 1000))
	[ "$over" -le "$FAULT_OVER_MS" ] || FAULT_OVER_MS=$over
}

# --- The quorum disk

# path_hangs NODE[,NODE] SECONDS
path_hangs() {
	local n
	fault_begins
	lun_path "$1" hang
	nap 0.6
	for n in ${1//,/ }; do lun_hangs "$n" r || lun_hangs "$n" w || return 1; done
	fault_lasts "$2"
	SEEN="I/O of n${1//,/, n} hung"
	lun_path "$1" ok
	fault_ended "$2"
}

# path_slow NODE[,NODE] MS SECONDS: delay each I/O request by MS milliseconds.
path_slow() {
	local n saw took=
	fault_begins
	lun_path "$1" "delay=$2" rw
	for n in ${1//,/ }; do
		saw=$(lun_limited 20 node_exec "$n" "$RIG_BIN/lunprobe" /dev/qlun read 0 4096 15000)
		saw=${saw#ok }
		saw=${saw%% *}
		[ "$saw" -ge "$2" ] 2> /dev/null || return 1
		took="$took, $saw"
	done
	fault_lasts "$3"
	SEEN="a read took ${took#, } ms"
	lun_path "$1" ok
	fault_ended "$3"
}

# --- Nodes and daemons

# node_is_paused NODE SECONDS: pause the node, like a virtual machine during live migration. The
# check for writes is made well before the end, so that it cannot lengthen the pause.
node_is_paused() {
	local writes
	node_freeze "$1"
	fault_begins
	nap 0.2 # let its writes in flight reach the disk
	writes=$(lun_count "$1" w requests)
	fault_lasts "$(awk -v s="$2" 'BEGIN { print s - 0.7 }')"
	[ "$(lun_count "$1" w requests)" != "$writes" ] || SEEN="n$1 wrote nothing"
	fault_lasts "$2"
	node_thaw "$1"
	fault_ended "$2"
	[ -n "$SEEN" ]
}

# all_stand_still SECONDS: pause each node in turn. Before each pause, wait for corosync's links:
# they come back two seconds after a node resumes, and the token cannot circulate until then.
all_stand_still() {
	local n
	for n in $UP; do
		await 30 links_are_up || return 1
		node_is_paused "$n" "$1" || return 1
	done
}

links_are_up() {
	local n
	for n in $UP; do
		node_exec "$n" corosync-cmapctl -m stats |
			awk '/link0\.connected / { links++; up += $NF } END { exit !links || up < links }' || return 1
	done
}

# daemon_away NODE kill|stop SECONDS: end qdiskd and restart it later, while corosync keeps running.
daemon_away() {
	fault_begins
	"qdiskd_$2" "$1" || return 1
	fault_lasts "$3"
	service_ended qdiskd "$1" && ! service_ended corosync "$1" && SEEN="n$1 had no daemon"
	qdiskd_start "$1"
	fault_ended "$3"
}

# pacemaker_hangs NODE[,NODE] SECONDS
pacemaker_hangs() {
	local n
	fault_begins
	for n in ${1//,/ }; do pacemaker_signal "$n" STOP; done
	fault_lasts "$2"
	SEEN="crm_mon had no answer"
	for n in ${1//,/ }; do ! node_exec "$n" timeout 2 crm_mon -1 > /dev/null 2>&1 || SEEN=; done
	for n in ${1//,/ }; do pacemaker_signal "$n" CONT; done
	[ -n "$SEEN" ]
}

# --- the gateway that the heuristic pings

gateway_build() {
	# Set a fixed MAC address. A bridge otherwise uses that of a port, and changes it when the
	# port is removed, which a real gateway does not do.
	in_switch ip link set br0 address 02:51:44:00:02:00
	gateway_up
}
gateway_up() { in_switch ip addr replace "$GATEWAY/24" dev br0; }
gateway_down() { in_switch ip addr del "$GATEWAY/24" dev br0; }

# pings NODE: print how many pings the node has sent since it booted, and how many were answered.
# Prints nothing if the node is down.
pings() {
	awk '$1 == "Icmp:" && !n { n = split($0, name); next }
		$1 == "Icmp:" { for (i = 2; i <= n; i++) v[name[i]] = $i; print v["OutEchos"], v["InEchoReps"] }' \
		"/proc/$(cat "$RIG_ST/n$1/pid" 2> /dev/null)/net/snmp" 2> /dev/null
}

# pings_lost NODE "SENT ANSWERED" [MORE_THAN]: compare with an earlier output of "pings". Sets ASKED
# to the pings sent since then and LOST to the unanswered ones. Succeeds if LOST exceeds MORE_THAN.
pings_lost() {
	local sent answered
	read -r sent answered <<< "$(pings "$1")"
	[ -n "$answered" ] || return 1
	ASKED=$((sent - ${2% *}))
	LOST=$((ASKED - answered + ${2#* }))
	[ "$LOST" -gt "${3:-0}" ]
}

# gateway_lost_to NODE SECONDS: wait while the gateway is already unreachable. The time counts from
# the first lost ping, so that even an outage of one second covers a whole run of the heuristic. The
# evidence is collected early, before the node can have rebooted for its low score.
gateway_lost_to() {
	local before
	fault_begins
	before=$(pings "$1")
	await 30 pings_lost "$1" "$before" || return 1
	fault_begins
	await 9 pings_lost "$1" "$before" 1 && SEEN="the first $LOST pings of n$1 were lost"
	fault_lasts "$2"
}

# gateway_away SECONDS: make the gateway unreachable for all nodes.
gateway_away() {
	next_run_is_near 1
	gateway_down
	gateway_lost_to 1 "$1"
	gateway_up
	fault_ended "$1"
}

# next_run_is_near NODE: return just before the node's next ping. It pings once per second.
next_run_is_near() {
	local before i
	before=$(pings "$1")
	for ((i = 0; i < 300; i++)); do
		[ "$(pings "$1")" = "$before" ] || break
		nap 0.01
	done
	nap 0.85
}

# gateway_away_for NODE SECONDS: send this node's packets for the gateway to an unused MAC address.
gateway_away_for() {
	node_exec "$1" ip neigh replace "$GATEWAY" lladdr 02:51:44:00:02:01 nud permanent dev eth0
	gateway_lost_to "$1" "$2"
	node_exec "$1" ip neigh del "$GATEWAY" dev eth0 2> /dev/null || : # the entry is gone if the node has rebooted
}

# pings_get_lost PERCENT SECONDS: randomly drop this share of the pings of all nodes.
pings_get_lost() {
	local n before=()
	fault_begins
	for n in $UP; do
		before[n]=$(pings "$n")
		node_exec "$n" nft -f - <<- END || return 1
			table ip everyday { chain out { type filter hook output priority 0;
				icmp type echo-request numgen random mod 100 < $1 drop; }; }
		END
	done
	fault_lasts "$2"
	for n in $UP; do
		pings_lost "$n" "${before[n]}" && SEEN="$SEEN${SEEN:+, }$LOST of $ASKED pings of n$n were lost"
		node_exec "$n" nft delete table ip everyday
	done
}

# --- load

# Print the idle and the total CPU ticks since the machine booted.
processor_ticks() { awk '$1 == "cpu" { for (i = 2; i <= 9; i++) all += $i; print $5, all; exit }' /proc/stat; }

# processors_busy TIMES SECONDS: run TIMES busy loops per CPU. Each has its own session, because the
# scheduler would otherwise treat them as a single group.
processors_busy() {
	local i before now hogs=()
	fault_begins
	before=$(processor_ticks)
	for ((i = 0; i < $1 * $(nproc); i++)); do
		setsid sh -c 'while :; do :; done' < /dev/null &
		hogs+=($!)
		disown
	done
	fault_lasts "$2"
	now=$(processor_ticks)
	kill "${hogs[@]}" && SEEN="${#hogs[@]} processes wanted $(nproc) processors, which were idle for \
$((100 * (${now% *} - ${before% *}) / (${now#* } - ${before#* }))) % of the time"
	[ $((20 * (${now% *} - ${before% *}))) -lt $((${now#* } - ${before#* })) ]
}

# memory_short_too SECONDS: add memory pressure to the CPU load. New allocations of all nodes share
# 64 MB with a process that continuously reads files.
memory_short_too() {
	local at=/sys/fs/cgroup/memory/${RIG_TOP##*/} n pid reader
	[ -d "${at%/*}" ] && [ -n "$RIG_CGROUP" ] && mkdir "$at" && echo 64M > "$at/memory.limit_in_bytes" || return 1
	for n in $UP; do memory_group "$at" < "$RIG_CGROUP/n$n/cgroup.procs"; done
	setsid sh -c "echo 0 > '$at/cgroup.procs'; while :; do cat /usr/lib/x86_64-linux-gnu/*.so* /usr/bin/*; done" > /dev/null 2>&1 < /dev/null &
	reader=$!
	disown
	processors_busy 4 "$1"
	SEEN="$SEEN; memory was short $(cat "$at/memory.failcnt") times"
	[ "$(cat "$at/memory.failcnt")" -gt 0 ] || SEEN=
	kill -- "-$reader"
	memory_group "${at%/*}" < "$at/cgroup.procs"
	await 15 rmdir "$at" 2> /dev/null
	[ -n "$SEEN" ]
}
memory_group() { while read -r pid; do echo "$pid" > "$1/cgroup.procs"; done 2> /dev/null; } # ignore processes that have exited

# --- The wall clock, and full file systems

# Make all processes that the nodes start from now on apply an offset to the time; see wallclock.c.
clock_can_move() {
	local n
	for n in $(all_nodes); do
		clock_moves "$n" 0
		node_exec "$n" sh -c "echo $RIG_BIN/wallclock.so > /etc/ld.so.preload"
	done
}
clock_moves() { node_exec "$1" sh -c "printf '%+011d\n' $2 1<> /etc/wallclock"; }

# clock_jumps NODE[,NODE] BY SECONDS: shift the clock by BY seconds, and restore it after SECONDS.
# The timestamp in the node's status block is the evidence.
clock_jumps() {
	local n
	fault_begins
	for n in ${1//,/ }; do clock_moves "$n" "$2"; done
	fault_lasts "$3"
	for n in ${1//,/ }; do
		SEEN="$SEEN${SEEN:+, }the block of n$n is $(block_ahead_s "$n") s ahead"
		[[ $(block_ahead_s "$n") =~ ^-?3[56][0-9][0-9]$ ]] || SEEN=
	done
	for n in ${1//,/ }; do clock_moves "$n" 0; done
	[ -n "$SEEN" ]
}

# block_ahead_s NODE: print how many seconds the node's last heartbeat is ahead of the host's clock.
block_ahead_s() {
	local output
	output=$(mkqdisk_in "$1" -L -d -d -d -d -d 2>&1 | awk -v n="$1" '/^Status block for node/ { at = $5 }
		at == n && sub(/.*Last updated on /, "") { print; exit }')
	echo $(($(date -d "$output" +%s) - $(date +%s)))
}

# Give each node a 4 MB file system for the logs of corosync and qdiskd.
logs_have_a_disk() {
	local n
	for n in $(all_nodes); do
		node_exec "$n" sh -c 'mkdir -p /var/log/cluster && mount -t tmpfs -o size=4M logs /var/log/cluster'
		sed -i 's|\tlogfile: .*|\tlogfile: /var/log/cluster/corosync.log|' "$RIG_ST/n$n/corosync.conf"
	done
}

# disk_full NODE DIRECTORY SECONDS: fill a file system. It must be small and private to the node.
disk_full() {
	fault_begins
	node_exec "$1" mountpoint -q "$2" || return 1
	[ "$2" != /run ] || node_exec "$1" mount -o remount,size=4M /run
	node_exec "$1" sh -c "cat /dev/zero > $2/full" 2> /dev/null
	service_signal qdiskd "$1" HUP # a reload makes the daemon write log messages
	fault_lasts "$3"
	node_exec "$1" sh -c "echo more > $2/more" 2> /dev/null || SEEN="nothing can be written to $2 of n$1"
	node_exec "$1" rm -f "$2/full" "$2/more"
	[ -n "$SEEN" ]
}
