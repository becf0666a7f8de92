#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# bench.sh: compare the quorum disk with other ways of protecting two nodes from split brain.
# `make bench` runs all benchmarks, and `make bench BENCH=quick` the main ones.
#
#	bench.sh ROUNDS CELL...
#
# In this script, a "peer" is one of the compared configurations (see peers.inc), and a "cell" is a
# benchmark. Each result is a file in $BENCH_CELLS. Existing results are not measured again, so an
# interrupted run resumes where it stopped. report.sh turns the results into a report.
#
# Every fault hits n1, which runs the service and is Pacemaker's DC and the quorum disk's master.
# The fence device takes 0.2 s unless the list says otherwise.
#
#	power      n1 loses power, and the fence device takes 8 s
#	fast       n1 loses power
#	cable      n1's network cable is pulled; n1 still reaches the disks, but not the fence device
#	pause      n1 is paused for longer and longer, until a node dies or the service restarts; at
#		   most two rounds
#	cost       resource use per idle minute; at most two rounds
#
# Environment: BENCH_CELLS     the directory for the results (default build/bench)
#              BENCH_PEERS     the peers to measure (default: those in $PEERS)
#              BENCH_PARALLEL  if set, measure all peers at once, each in a rig of its own
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../integration/cluster/cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
# shellcheck source=tests/integration/service/clusters.inc
. "$RIG_DIR/../../integration/service/clusters.inc"
# shellcheck source=tests/bench/peers.inc
. "$RIG_DIR/../../bench/peers.inc"
export RIG_LIMIT=${RIG_LIMIT:-14400} BENCH_CELLS=${BENCH_CELLS:-$RIG_BUILD/bench}
read -ra peers <<< "${BENCH_PEERS:-${PEERS[*]}}"
pacemaker_needed stonith_admin
if [ -n "${BENCH_PARALLEL:-}" ]; then
	for peer in "${peers[@]}"; do
		BENCH_PARALLEL='' BENCH_RIGS=${#peers[@]} BENCH_PEERS=$peer "$0" "$@" &
	done
	wait
	exit
fi
cluster_enter "$@"
mkdir -p "$BENCH_CELLS"
rounds=$1
cells=("${@:2}")
commit=$(git -C "$(dirname "$0")" describe --always --dirty 2> /dev/null) || commit=unknown

PAUSE_FIRST_MS=2000
PAUSE_STEP_MS=500
PAUSE_LAST_MS=15000

# qdiskd runs several checks a minute after its start, and repeats most of them every five minutes. The
# window begins after the first run, and contains one repetition.
COST_SETTLE_S=90
COST_WINDOW_S=300

# --- Cluster setup

# peer_begins PEER: set up the cluster, and wait until the service runs and Pacemaker is idle.
peer_begins() {
	"peer_$1"
	await 270 pacemaker_online 1 2
	await 180 seen 1
	node_exec 1 crm_resource --wait
	n1_is_dc

	# Let the fault hit at any phase of the timers.
	nap "1.$((RANDOM % 10))$((RANDOM % 10))"
	echo "$DEVICE_S" > "$RIG_ST/power-slow"
}

# seen NODE: succeed if the service runs on NODE, as shown by its state file. This starts no process,
# so that polling does not slow down the cluster.
seen() {
	local pid
	read -r pid 2> /dev/null < "$RIG_ST/n$1/pid" && [ -e "/proc/$pid/root/run/service.state" ]
}

# value NAME SINCE TIME: print NAME and the milliseconds from SINCE to TIME; nothing if TIME is
# empty.
value() { [ -z "${3:-}" ] || echo "$1 $(ms_between "$2" "$3")"; }

# --- The benchmarks. Each prints its results as lines of the form "NAME NUMBER".

# failover PEER FAULT: measure from the command "FAULT 1" until the service runs on n2. If that takes
# more than a minute, the result is "stranded" instead of a time.
failover() {
	local limit
	peer_begins "$1" >&2
	since=$(rig_now)
	limit=$((SECONDS + 60))
	"$2" 1
	until seen 2 || [ $SECONDS -ge $limit ]; do nap 0.02; done
	if seen 2; then value service "$since" "$(rig_now)"; else echo "stranded 1"; fi
	value fenced "$since" "$(fenced_at "$since")"
	value quorate "$since" "$(sample_first 2 "$since" 1 2)"
}

# fenced_at SINCE: print the time at which the fence device reported that it had reset n1.
fenced_at() {
	awk -v since="$1" '$1 >= since && $2 ~ /^(off|reboot)$/ && $3 == "n1" && $4 == "ok" { print $1; exit }' "$RIG_ST/fence.log"
}

cell_power() { DEVICE_S=8 failover "$1" node_power_cut; }
cell_fast() { failover "$1" node_power_cut; }
cell_cable() {
	failover "$1" cable_down
	[ "$1" = fencing ] || echo "both $(both_quorate_ms "$since")" # with fencing alone, both nodes ignore quorum
}

# both_quorate_ms SINCE: print how long both nodes were quorate while at least one of them was alone
# in its membership.
both_quorate_ms() {
	sed 's/^/1 /' "$RIG_ST/n1/samples" > "$RIG_ST/both"
	sed 's/^/2 /' "$RIG_ST/n2/samples" >> "$RIG_ST/both"
	{ sort -n -k 2,2 "$RIG_ST/both"; echo "0 $(rig_now) now"; } | awk -v since="$1" '
		$2 >= since && quorate[1] && quorate[2] && (alone[1] || alone[2]) { both += $2 - (last > since ? last : since) }
		{ last = $2 }
		$4 == "quorum" { quorate[$1] = $5; alone[$1] = $7 == $1 }
		$4 == "end" || $4 == "dead" { quorate[$1] = 0 }
		END { printf "%d\n", both / 1e6 }'
}

# The result is the last pause that did no harm, or 0 if the first one did.
cell_pause() {
	local ms tolerated=0
	peer_begins "$1" >&2

	# The agent deletes its state file when it stops, so this text is gone after a restart of the service.
	node_exec 1 sh -c 'echo marked > /run/service.state'
	for ((ms = PAUSE_FIRST_MS; ms <= PAUSE_LAST_MS; ms += PAUSE_STEP_MS)); do
		node_freeze 1
		nap "${ms%???}.${ms: -3}"
		node_thaw 1
		unharmed >&2 || break
		tolerated=$ms
	done
	printf 'tolerated %d\nfirst %d\nstep %d\n' $tolerated $PAUSE_FIRST_MS $PAUSE_STEP_MS
}

# Succeed if both nodes and the service have survived a pause. Pacemaker needs up to two seconds to
# schedule a fencing operation, and is not idle until that operation has ended, even a delayed one.
unharmed() {
	nap "3.$((RANDOM % 10))"
	node_exec 2 timeout 60 crm_resource --wait && pacemaker_online 1 2 &&
		node_exec 1 grep -qs marked /run/service.state
}

# Print each result per minute, and once for each node. The "arbiter" is the daemon that a peer adds to
# a node, with all its children. Corosync is counted too, because an arbiter can make it work harder.
cell_cost() {
	local n began elapsed_ms
	[ -n "$RIG_CGROUP" ] || { echo "measuring the cost needs cgroup v2" >&2; return 1; }
	peer_begins "$1" >&2

	nap $COST_SETTLE_S
	for n in 1 2; do
		group_make "$n" corosync corosync
		group_make "$n" arbiter "$(peer_daemon "$1")"
	done
	began=$(rig_now)
	{ counters 1; counters 2; } > "$RIG_ST/before"
	nap $COST_WINDOW_S
	elapsed_ms=$(ms_between "$began" "$(rig_now)")
	{ counters 1; counters 2; } > "$RIG_ST/after"

	# A cluster that has lost a node was not idle.
	refute grep death "$RIG_ST/events" >&2
	pacemaker_online 1 2 >&2
	paste "$RIG_ST/before" "$RIG_ST/after" |
		awk -v ms="$elapsed_ms" '{ printf "%s %.0f\n", $1, ($4 - $2) * 60000 / ms }'
}

# group_make NODE GROUP PROGRAM: move the node's processes of that name, and their descendants, into a
# cgroup of their own. Unlike /proc, a cgroup also counts the CPU time of processes that have ended.
# If PROGRAM is empty, so is the cgroup. Fail if the program does not run.
group_make() {
	local group=$RIG_CGROUP/n$1/$2 pids pid
	mkdir -p "$group"
	[ -n "$3" ] || return 0
	pids=$(pgrep -x "$3" | grep -Fxf "$RIG_CGROUP/n$1/cgroup.procs")
	while [ -n "$pids" ]; do
		# A short-lived child may have ended already.
		for pid in $pids; do echo "$pid" 2> /dev/null > "$group/cgroup.procs" || :; done
		pids=$(pgrep -P "${pids//$'\n'/,}") || pids=
	done
	grep -q . "$group/cgroup.procs"
}

# counters NODE: print the CPU time in ms of corosync, of the arbiter and of both, the packets that the
# node has sent, and the arbiter's disk I/O in KB.
counters() {
	local group=$RIG_CGROUP/n$1 pid
	awk '$1 == "usage_usec" { ms[++n] = $2 / 1000 }
		END { printf "corosync %.1f\narbiter %.1f\ncpu %.1f\n", ms[1], ms[2], ms[1] + ms[2] }' \
		"$group/corosync/cpu.stat" "$group/arbiter/cpu.stat"
	tr : ' ' < "/proc/$(< "$RIG_ST/n$1/pid")/net/dev" | awk '$1 == "eth0" { print "packets", $11 }'
	while read -r pid; do
		cat "/proc/$pid/io" 2> /dev/null || :
	done < "$group/arbiter/cgroup.procs" | awk '/^(read|write)_bytes/ { io += $2 } END { printf "io %d\n", io / 1024 }'
}

# --- The main loop

# is_due CELL PEER ROUND: succeed if this measurement is still to be made.
is_due() {
	[ ! -e "$BENCH_CELLS/$1.$2.$3" ] || return 1
	case $1 in
	pause) [ "$3" -le 2 ] ;;
	cost) [ "$3" -le 2 ] && [[ ! $2 =~ ^(two_node_delay|fencing)$ ]] ;; # these idle like two_node
	esac
}

# Print the circumstances of a measurement, which the report states.
circumstances() {
	echo "commit $commit"
	echo "date $(date -u +%F)"
	echo "rigs ${BENCH_RIGS:-1}"
	echo "load $(cut -d ' ' -f 1 /proc/loadavg)"
}

# play CELL PEER ROUND: run one measurement in a subshell, so that a failure ends only that one.
# The subshell must not be the condition of an "if", because `set -e` is ignored there.
play() {
	local file=$BENCH_CELLS/$1.$2.$3 log=$BENCH_CELLS/log-$1-$2-$3
	(
		set -eE
		DEVICE_S=0.2
		trap rig_stop EXIT
		{ "cell_$1" "$2"; circumstances; } > "$RIG_TOP/result"
		cp "$RIG_TOP/result" "$file"
	) 2> "$log"
	[ ! -e "$file" ] || rm "$log"
	echo "$1 $2, round $3: $(if [ -e "$file" ]; then head -n -4 "$file" | xargs; else echo "FAILED, see $log"; fi)"
	RIG_COUNT=$((${RIG_COUNT:-0} + 1))
}

for peer in "${peers[@]}"; do
	! why=$(peer_missing "$peer") || echo "$peer: skipped, $why"
done
for ((round = 1; round <= rounds; round++)); do
	for cell in "${cells[@]}"; do
		for peer in "${peers[@]}"; do
			if is_due "$cell" "$peer" "$round" && ! peer_missing "$peer" > /dev/null; then
				play "$cell" "$peer" "$round"
			fi
		done
	done
done
