#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# cycle.sh: measure qdiskd's resource use in steady state, and its reaction times.
# `make bench BENCH=cycle` runs it.
#
# The cluster has three real nodes with default timings, no heuristics and no status_file. Figures
# are per cycle of one daemon and include all its threads. The counts are exact and do not depend on
# the machine. CPU time depends on the machine and its load, so compare it with the "floor", a
# baseline that floor.c measures at the same time. Reaction times are taken from the quorum disk and
# from each node's corosync.
#
# The figures are only reported. The exit status is 0 unless the measurement itself fails or a split
# brain is observed.
#
# Environment: RIG_BUILD      the directory of the programs under test (default build/)
#              BENCH_NODES    the number of nodes (default 3)
#              BENCH_CYCLES   the number of cycles in each measurement window (default 60)
#              BENCH_ROUNDS   how often each fault is injected (default 1; 0 for no faults)
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../integration/cluster/cluster.sh"
export RIG_LIMIT=${RIG_LIMIT:-900}
# Inside the rig, RIG_BUILD is a copy that does not contain these programs.
export BENCH_BIN=${BENCH_BIN:-$RIG_BUILD/tests/bench}
export BENCH_SIM=${BENCH_SIM:-$RIG_BUILD/tests/sim}
bin=$BENCH_BIN
cycles=${BENCH_CYCLES:-60}
rounds=${BENCH_ROUNDS:-1}
nodes=${BENCH_NODES:-3}
read -ra ids <<< "$(seq -s ' ' "$nodes")"

die() {
	echo "cycle.sh: $*" >&2
	exit 1
}

# Build the measuring programs from the sources in this directory.
build() {
	local here flags="-std=gnu2x -O2 -g -D_GNU_SOURCE"
	here=$(dirname "$0")
	flags="$flags -I$here/../../include"
	mkdir -p "$bin"
	# shellcheck disable=SC2086	# lists of words
	{
		${CC:-cc} $flags -o "$bin/steps" "$here/steps.c" &&
			${CC:-cc} $flags -o "$bin/lun" "$here/lun.c" &&
			${CC:-cc} $flags -o "$bin/floor" "$here/floor.c" -laio -lpthread &&
			${CC:-cc} $flags -o "$bin/engine" "$here/engine.c" "$RIG_BUILD/libqdisk.a" -lz &&
			${CC:-cc} $flags -fPIC -shared -fno-builtin -o "$bin/malloc.so" "$here/malloc.c"
	} || die "the measuring programs do not build"
}

[ -n "${RIG_TOP:-}" ] || {
	command -v strace > /dev/null || die "strace is not installed"
	build
}
cluster_enter "$@"

# --- Steady-state measurements

read_bytes() { echo $(((RIG_N + 1) * 4096)); }

# Cycles are counted by their writes, because some cycles read the unused slots too.
write_bytes=4096

# counters NODE: print "BYTES SWITCHES NS" for its qdiskd: the bytes written to disk, and the context
# switches and CPU time of all threads.
counters() {
	local pid
	pid=$(service_pid qdiskd "$1") || die "n$1 has no qdiskd"
	# shellcheck disable=SC2016	# expanded by the shell and awk on the node
	node_exec "$1" sh -c 'cd /proc/$1 && exec awk '\''
		FILENAME == "io" && $1 == "write_bytes:" { bytes = $2 }
		/ctxt_switches/ { switches += $2 }
		FILENAME ~ /schedstat/ { ns += $1 }
		END { printf "%.0f %.0f %.0f\n", bytes, switches, ns }'\'' io task/*/status task/*/schedstat' - "$pid"
}

# per VALUE CYCLES: print VALUE / CYCLES with two decimals.
per() { awk -v v="$1" -v c="$2" 'BEGIN { printf "%.2f", v / c }'; }

# window_cycles BYTES BYTES: print the number of cycles between two readings of the byte counter.
window_cycles() {
	local bytes=$(($2 - $1))
	if [ $bytes -le 0 ] || [ $((bytes % write_bytes)) != 0 ]; then die "a window without whole cycles"; fi
	echo $((bytes / write_bytes))
}

window() { nap "$((CONF_INTERVAL_MS * cycles / 1000)).$(printf '%03d' $((CONF_INTERVAL_MS * cycles % 1000)))"; }

# roles: store the current master and two followers in node[m], node[f] and node[other].
roles() {
	node[m]=$(a_master)
	node[f]=$(a_follower 1)
	node[other]=$(a_follower 2)
	[ -n "${node[other]}" ] || die "no master"
}

# Wait for the steady state, with no corosync events, status queries or elections.
settle() { nap $((2 * CONF_tko * CONF_INTERVAL_MS / 1000 + 2)); }

# file_u64 FILE: print the first 64-bit number in the file, which the daemon updates through mmap.
file_u64() { od -An -tu8 -N 8 "$1" | tr -d ' '; }

# Start the daemons with the allocation counter preloaded, and measure one window.
allocations_measure() {
	local n r a
	local -A before bytes
	for n in $(all_nodes); do
		service_start qdiskd "$n" env BENCH_MALLOC_FILE="$RIG_ST/n$n/malloc" LD_PRELOAD="$bin/malloc.so" \
			"$RIG_BUILD/qdiskd" -f -c /etc/cluster/cluster.conf || die "qdiskd does not start"
	done
	cluster_restore || die "no cluster"
	roles
	settle
	for r in m f; do
		before[$r]=$(file_u64 "$RIG_ST/n${node[$r]}/malloc")
		a=$(counters "${node[$r]}") || exit 1
		bytes[$r]=${a%% *}
	done
	window
	for r in m f; do
		a=$(counters "${node[$r]}") || exit 1
		a=$(window_cycles "${bytes[$r]}" "${a%% *}") || exit 1
		[ "${before[$r]}" -gt 0 ] || die "allocations are not counted"
		allocations[$r]=$(per $(($(file_u64 "$RIG_ST/n${node[$r]}/malloc") - before[$r])) "$a")
	done
}

# Measure context switches, CPU time and memory while the daemons are not being traced.
counters_measure() {
	local r b s t b2 s2 t2 c floor_ns
	local -A first
	for r in m f; do first[$r]=$(counters "${node[$r]}") || exit 1; done
	# Measure the baseline on the third node. It writes to slot 60, which no node uses.
	floor_ns=$(node_exec "${node[other]}" timeout 120 "$bin/floor" /dev/qlun "$(read_bytes)" $((60 * 4096)) "$CONF_INTERVAL_MS" "$cycles") ||
		die "the floor cannot be measured"
	floor=$(per "$floor_ns" 1000000)
	for r in m f; do
		read -r b s t <<< "${first[$r]}"
		read -r b2 s2 t2 <<< "$(counters "${node[$r]}")"
		c=$(window_cycles "$b" "$b2") || exit 1
		switches[$r]=$(per $((s2 - s)) "$c")
		cpu[$r]=$(per $((t2 - t)) $((c * 1000000)))
		memory_read "$r" "${node[$r]}"
	done
}

# Print the total load on the quorum disk, next to the values from the documented formula.
lun_row() {
	local since before after ms
	since=$(rig_now)
	read -ra before < "/sys/block/${RIG_LOOP#/dev/}/stat"
	nap 10
	read -ra after < "/sys/block/${RIG_LOOP#/dev/}/stat"
	ms=$(ms_between "$since" "$(rig_now)")
	awk -v n="$RIG_N" -v i="$CONF_INTERVAL_MS" -v s="$ms" -v ios=$((after[0] + after[4] - before[0] - before[4])) \
		-v sectors=$((after[2] + after[6] - before[2] - before[6])) 'BEGIN {
		printf "  the LUN, all nodes: %.1f I/Os and %.0f KiB a second; by the formula %.1f and %.0f\n", \
			1000 * ios / s, 500 * sectors / s, 2000 * n / i, 4000 * n * (n + 2) / i }'
}

# memory_read ROLE NODE: measure resident memory now, and estimate it for the time when libqb's IPC
# ring buffers to votequorum have wrapped around. Each message is stored after the previous one, so
# all of each buffer (1 MB, mapped twice) eventually becomes resident.
memory_read() {
	local pid rss
	pid=$(service_pid qdiskd "$2")
	rss=$(node_exec "$2" sed -n 's/^VmRSS:[^0-9]*\([0-9]*\).*/\1/p' "/proc/$pid/status")
	resident[$1]=$(per "$rss" 1024)
	resident_full[$1]=$(per $((rss + $(node_exec "$2" cat "/proc/$pid/smaps" | awk '
		/^[0-9a-f]+-[0-9a-f]+ / { ring = $6 ~ /qb-(request|response)-votequorum-data$/ }
		ring && $1 == "Size:" { size += $2 }
		ring && $1 == "Rss:" { rss += $2 }
		END { print (size / 2 > rss) ? int(size / 2 - rss) : 0 }'))) 1024)
}

# Count system calls with strace, over whole cycles (from one submitted read to another).
calls_measure() {
	local r n pid running="" seconds=$((CONF_INTERVAL_MS * (cycles + 4) / 1000 + 2))
	for n in "${node[m]}" "${node[f]}"; do
		pid=$(service_pid qdiskd "$n")
		node_exec "$n" timeout -s INT "$seconds" strace -f -q -p "$pid" -o "$RIG_ST/n$n/strace" 2> /dev/null &
		running="$running $!"
	done
	# shellcheck disable=SC2086	# a list of words
	wait $running
	for r in m f; do
		n=${node[$r]}
		calls_count "$RIG_ST/n$n/strace" > "$RIG_ST/n$n/calls" || die "n$n: no calls traced"
		calls[$r]=$(awk '$1 == "calls" { print $2 }' "$RIG_ST/n$n/calls")
		ios[$r]=$(awk '$1 == "ios" { print $2 }' "$RIG_ST/n$n/calls")
	done
}

# calls_count TRACE: print per-cycle averages as "calls N", "ios N" and "of THREAD NAME N".
calls_count() {
	awk '
	$2 == "<..." || $2 == "+++" || $2 == "---" { next }
	{
		name = $2; sub(/\(.*/, "", name)
		if (name == "io_submit" && /IOCB_CMD_PREAD/) {
			if (begun) for (k in now) sum[k] += now[k]
			if (begun) cycles++
			ios_sum += ios; ios = 0; begun = 1; loop = $1
			for (k in now) delete now[k]
		}
		if (!begun) next
		now[$1 " " name]++
		if (name == "io_submit") { n = $3; sub(/,.*/, "", n); ios += n }
	}
	END {
		if (!cycles) exit 1
		for (k in sum) {
			all += sum[k]
			split(k, w, " ")
			printf "of %s %s %.2f\n", w[1] == loop ? "loop" : "helper", w[2], sum[k] / cycles
		}
		printf "calls %.2f\nios %.2f\n", all / cycles, ios_sum / cycles
	}' "$1"
}

# calls_of THREAD NODE: "3.2 epoll_wait, 3.2 read, ..."
calls_of() {
	awk -v t="$1" '$1 == "of" && $2 == t { print $4, $3 }' "$RIG_ST/n$2/calls" | sort -k 1,1rn -k 2 |
		awk '{ printf "%s%s %s", (NR > 1 ? ", " : ""), $1, $2 } END { print "" }'
}

# Count the daemon's user-space instructions by single-stepping it. A cycle then takes up to a
# second, so the cluster needs a long interval: a daemon that misses heartbeats would do extra work.
# For larger clusters than fit on this machine, engine_instructions measures the engine alone.
instructions_measure() {
	local r result
	for r in m f; do
		result=$(node_exec "${node[$r]}" timeout 100 "$bin/steps" "$(service_pid qdiskd "${node[$r]}")" 4 $write_bytes)
		case $? in
		0) instructions[$r]=$((${result#* } / ${result% *})) ;;
		77) instructions[$r]=- ;;
		*) die "instructions cannot be counted; is the machine too busy?" ;;
		esac
		agree "${ids[@]}" || die "counting instructions broke the cluster"
	done
}

# engine_instructions NODES NODE
engine_instructions() {
	local n
	n=$(GLIBC_TUNABLES=glibc.cpu.x86_rep_stosb_threshold=1000000:glibc.cpu.x86_rep_movsb_threshold=1000000 \
		valgrind --tool=callgrind --toggle-collect=counted --callgrind-out-file=/dev/null \
		"$bin/engine" "$1" "$2" 20 2>&1 | awk '/Collected :/ { printf "%.0f", $4 / 20 }')
	echo "${n:--}"
}

# --- Reaction times

# state_first SINCE STATE [NODE]: print the time at which a slot on the disk first had this state.
state_first() {
	awk -v since="$1" -v s="$2" -v n="${3:+n$3}" '$1 >= since && $3 == s && (n == "" || $2 == n) { print $1; f = 1; exit }
		END { exit !f }' "$RIG_ST/states"
}

# event NAME MS EXPECTED: print one row of the table of reaction times.
event() { printf '  %-46s %7s ms  = %5s intervals   expected: %s\n' "$1" "$2" "$(per "$2" "$CONF_INTERVAL_MS")" "$3"; }

event_stop() {
	local since old at
	old=$(a_master)
	since=$(rig_now)
	qdiskd_stop "$old" || die "no clean stop"
	await 60 state_first "$since" 6 > /dev/null || die "no new master"
	at=$(state_first "$since" 6)
	event "master stopped cleanly -> new master" "$(ms_between "$since" "$at")" "2 intervals = $((2 * CONF_INTERVAL_MS)) ms"
}

event_follower() {
	local since victim
	victim=$(a_follower 2)
	since=$(rig_now)
	node_power_cut "$victim"
	await 60 state_first "$since" 1 "$victim" > /dev/null || die "no eviction"
	event "node killed -> evicted" "$(ms_between "$since" "$(state_first "$since" 1 "$victim")")" \
		"expected tko + 1 to tko + 2 intervals after the node's last heartbeat: $(((CONF_tko + 1) * CONF_INTERVAL_MS))..$(((CONF_tko + 2) * CONF_INTERVAL_MS)) ms"
	corosync_told "$(others "$victim")" "$since"
}

event_master() {
	local since victim
	victim=$(a_master)
	since=$(rig_now)
	node_power_cut "$victim"
	await 60 state_first "$since" 6 > /dev/null || die "no new master"
	event "master killed -> new master" "$(ms_between "$since" "$(state_first "$since" 6)")" \
		"tko + master_wait + 4 intervals = $(((CONF_tko + CONF_master_wait + 4) * CONF_INTERVAL_MS)) ms"
	corosync_told "$(others "$victim")" "$since"
}

# corosync_told NODES SINCE: print how long corosync itself took to detect the same failure.
corosync_told() {
	# shellcheck disable=SC2086	# a list of words
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree $1 || die "the rest does not agree"
	event "  corosync's new ring" "$(ms_between "$2" "$(membership_first "${1%% *}" "$2" "$(comma "$1")")")" "token + consensus"
}

event_split() {
	local since winners loser w ring
	winners=$(printf '%s\n' "$(a_master)" "$(a_follower 1)" | sort -n | tr '\n' ' ')
	winners=${winners% }
	loser=$(a_follower 2)
	w=$(a_master)
	since=$(rig_now)
	rig_split "$winners" "$loser"
	# shellcheck disable=SC2086	# a list of words
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree $winners || die "no winner"
	await $((3 * RIG_MEMBERSHIP_S)) node_blocked "$loser" "$loser" || die "the loser is quorate"
	ring=$(membership_first "$w" "$since" "$(comma "$winners")")
	event "split: winner's ring -> quorate with it" "$(ms_between "$ring" "$(sample_first "$w" "$since" 1 "$(comma "$winners")")")" "tens of ms"
	ring=$(membership_first "$loser" "$since" "$loser")
	event "split: loser's ring -> not quorate" "$(ms_between "$ring" "$(sample_first "$loser" "$since" 0)")" "tens of ms"
	event "split: both sides say quorate" "$(quorum_overlap_ms "$w" "$(comma "$winners")" "$loser" "$since")" "under 100 ms"
	rig_heal
}

# --- Output

# over MEASURED BUDGET: print " over" if the measurement exceeds its budget.
over() { awk -v m="$1" -v b="$2" 'BEGIN { if (m != "-" && m + 0 > b + 0) printf " over" }'; }

# row NAME BUDGET MASTER FOLLOWER
row() { printf '  %-46s %9s %12s%-5s %9s%-5s\n' "$1" "<= $2" "$3" "$(over "$3" "$2")" "$4" "$(over "$4" "$2")"; }

cycle_table() {
	printf '%-48s %9s %12s %14s\n' "per cycle, steady state, $RIG_N nodes, interval $CONF_INTERVAL_MS ms" budget master follower
	row "LUN I/O operations" 2 "${ios[m]}" "${ios[f]}"
	row "system calls, all threads" 12 "${calls[m]}" "${calls[f]}"
	row "context switches" 6 "${switches[m]}" "${switches[f]}"
	row "heap allocations" 0 "${allocations[m]}" "${allocations[f]}"
	row "user instructions" 20000 "${instructions[m]}" "${instructions[f]}"
	row "CPU time, ms (floor here and now: $floor)" 0.15 "${cpu[m]}" "${cpu[f]}"
	row "resident memory, MB" 8 "${resident[m]}" "${resident[f]}"
	row "  once corosync's IPC rings have gone round" 8 "${resident_full[m]}" "${resident_full[f]}"
	echo
	echo "  system calls of the master's loop:   $(calls_of loop "${node[m]}")"
	echo "  of its corosync helper:              $(calls_of helper "${node[m]}")"
}

engine_table() {
	local n master follower
	command -v valgrind > /dev/null || { echo "  engine, rules and codec alone: not measured, valgrind is not installed"; return; }
	for n in 3 16 64; do
		master=$(engine_instructions $n 1) follower=$(engine_instructions $n 2)
		printf '  user instructions of engine, rules and codec alone, %2d nodes: %8s %14s\n' $n "$master" "$follower"
	done
}

# Measure the simulator's speed with three nodes, an interval of 1 s and no faults. The figure is
# based on CPU time, so it does not depend on the load.
simulator_row() {
	printf '  simulated hours per second of one core, 3 nodes, interval 1000 ms (>= 20): %6s\n' \
		"$("$BENCH_SIM" --seeds 1-300 --kind calm --nodes 3 --timing 1 | sed -n 's/.*: \([0-9.]*\) hours a second.*/\1/p')"
}

load() { cut -d ' ' -f 1-3 /proc/loadavg; }

declare -A node allocations switches cpu resident resident_full calls ios instructions
echo "qdiskd $("$RIG_BUILD/qdiskd" -V | sed 's/.* //'), corosync $(corosync -v | sed -n 's/.*version .\([0-9.]*\).*/\1/p'), Linux $(uname -r), $(nproc) cores, load $(load)"
echo

cluster_start "$nodes" token=60000 interval=4000 tko=5 label=bench
corosync_start "${ids[@]}" || die "no corosync"
qdiskd_start "${ids[@]}" || die "qdiskd does not start"
await 540 agree "${ids[@]}" || die "no cluster"
roles
nap 6
instructions_measure
rig_stop

cluster_start "$nodes" token= default_times=1 label=bench
corosync_start "${ids[@]}" || die "no corosync"
allocations_measure
qdiskd_stop "${ids[@]}" || die "no clean stop"
cluster_restore || die "no cluster"
roles
settle
counters_measure
calls_measure
cycle_table
lun_row
engine_table
simulator_row
echo "  load $(load)"
[ "$rounds" -gt 0 ] || exit 0

echo
echo "events (interval $CONF_INTERVAL_MS ms, tko $CONF_tko, master_wait $CONF_master_wait, token $CONF_TOKEN_MS ms, consensus $CONF_CONSENSUS_MS ms)"
"$bin/lun" "$RIG_LUN" "$RIG_N" > "$RIG_ST/states" &
for ((i = 0; i < rounds; i++)); do
	for e in event_stop event_split event_follower event_master; do
		cluster_restore || die "no cluster"
		settle
		$e
	done
done
assert_no_split_brain || die "two sides were quorate at once"
