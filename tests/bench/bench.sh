#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# bench.sh: compare the quorum disk with other ways of protecting two nodes from split brain, one
# after the other on this machine. `make bench` runs the main benchmarks, and with BENCH=full all.
#
#	bench.sh ROUNDS CELL...
#
# In this script, a "peer" is one of the compared solutions (see peers.inc), and a "cell" is a
# benchmark. Each result is a file in $BENCH_CELLS. Existing results are not measured again, so an
# interrupted run resumes where it stopped. report.sh turns the results into a report.
#
#	power      n1, the master, loses power while it runs the service; the fence device takes 8 s
#	fast       like power, but the fence device takes 0.2 s
#	locked     like power, but a fabric fence agent cuts n1 off from its data disk in 0.6 s, which is
#		   how long fence_scsi took in a virtual machine
#	short_power, short_fast, short_locked
#		   like those three, with a consensus timeout of 600 ms
#	tuned      like fast, with a token of 1000 ms, a consensus timeout of 200 ms, and each peer's
#		   own timeouts shortened; see peers.inc
#	survivor   like power, but the service runs on n2; count its restarts
#	outage     the network is down for 4.5 s; count the deaths and the service's restarts
#	cable      the network between the nodes is cut
#	everyday   count the nodes that die of three transient faults: a disk path hangs for 6 s, a
#		   node is paused for 2.5 s, and the gateway is unreachable for 10 s
#	cost       resource use during one idle minute
#	ticks      how late qdiskd's ticks are and how long its cycles take, on an idle machine
#		   and with four busy processes per CPU
#	split      the time until one side of a partition is quorate, at several disk latencies
#	many       the load on the quorum disk from 3, 16 and 32 daemons
#	follower   like power, but the surviving node is the master
#	overload   like power, with four busy processes per CPU
#
# Environment: BENCH_CELLS  the directory for the results (default build/bench)
#              BENCH_PEERS  the peers to measure (default: those in $PEERS)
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
export BENCH_BIN=${BENCH_BIN:-$RIG_BUILD/tests/bench}
pacemaker_needed stonith_admin strace
[ -n "${RIG_TOP:-}" ] || {
	mkdir -p "$BENCH_BIN"
	${CC:-cc} -O2 -fPIC -shared -o "$BENCH_BIN/ticks.so" "$(dirname "$0")/ticks.c"
}
cluster_enter "$@"
mkdir -p "$BENCH_CELLS"
rounds=$1
cells=("${@:2}")
git -C "$(dirname "$0")" describe --always --dirty >> "$BENCH_CELLS/commits" 2> /dev/null || :
read -ra peers <<< "${BENCH_PEERS:-${PEERS[*]}}"

# --- Cluster setup

# peer_begins PEER: set up the cluster, and wait until the service runs and Pacemaker is idle.
peer_begins() {
	"peer_$1"
	[ "$1" = qdisk ] || pacemaker_start 1 2
	await 90 pacemaker_online 1 2
	await 60 seen "$SERVICE"
	node_exec 1 crm_resource --wait

	# Let the fault hit at any phase of the timers.
	nap "1.$((RANDOM % 10))$((RANDOM % 10))"
	echo "$BMC_S" > "$RIG_ST/power-slow"
}

# seen NODE: succeed if the service runs on NODE, as shown by its state file.
seen() { [ -e "/proc/$(cat "$RIG_ST/n$1/pid")/root/run/service.state" ]; }

# value NAME SINCE TIME: print NAME and the milliseconds from SINCE to TIME; nothing if TIME is
# empty.
value() { [ -z "${3:-}" ] || echo "$1 $(ms_between "$2" "$3")"; }

# --- The benchmarks. Each prints its results as lines of the form "NAME NUMBER".

# fenced_at SINCE: print the time at which n1 was confirmed dead. That is when its fence device
# responded or, with poison-pill fencing, the current time once Pacemaker has logged the success.
fenced_at() {
	awk -v since="$1" '$1 >= since && $3 == "n1" && $4 == "ok" { print $1; exit }' "$RIG_ST/fence.log"
	! grep -qs "Operation 'reboot'.*n1.*: OK" "$RIG_ST/n2/pacemaker.log" || rig_now
}

cell_power() {
	local since fenced='' limit
	peer_begins "$1" >&2
	[ -z "$HOGS" ] || hogs_start
	since=$(rig_now)
	limit=$((SECONDS + 90))
	node_power_cut 1
	until seen 2; do
		[ $SECONDS -lt $limit ] || break
		[ -n "$fenced" ] || fenced=$(fenced_at "$since" | head -n 1)
		nap 0.02
	done
	value service "$since" "$(! seen 2 || rig_now)"
	value fenced "$since" "${fenced:-$(fenced_at "$since" | head -n 1)}"
	value quorate "$since" "$(sample_first 2 "$since" 1 2)"
	[ -z "$HOGS" ] || kill "${hogs[@]}"
}
cell_locked() { LOCKS=1 BMC_S=0.6 cell_power "$1"; }
cell_follower() { MASTER=2 cell_power "$1"; }
cell_fast() { BMC_S=0.2 cell_power "$1"; }
cell_short_power() { CONSENSUS=600 cell_power "$1"; }
cell_short_fast() { CONSENSUS=600 cell_fast "$1"; }
cell_short_locked() { CONSENSUS=600 cell_locked "$1"; }
cell_tuned() { TOKEN=1000 CONSENSUS=200 TUNED=1 cell_fast "$1"; }
cell_overload() { HOGS=4 cell_power "$1"; }

# service_mark NODE, service_restarts NODE: the agent creates its state file anew at each start, so a
# mark in that file shows that the service has run without interruption. The result is 0 or 1.
service_mark() { node_exec "$1" sh -c 'echo marked > /run/service.state'; }
service_restarts() { if node_on "$1" && node_exec "$1" grep -qs marked /run/service.state; then echo 0; else echo 1; fi; }
is_fenced() { [ -n "$(fenced_at "$1")" ]; }

cell_survivor() {
	local since SERVICE=2
	peer_begins "$1" >&2
	service_mark 2
	since=$(rig_now)
	node_power_cut 1
	await 90 is_fenced "$since" >&2
	node_exec 2 crm_resource --wait >&2
	echo "restarts $(service_restarts 2)"
}

# A node that is going to be fenced is dead after token + consensus and the device's time.
cell_outage() {
	local since BMC_S=0.2
	peer_begins "$1" >&2
	service_mark 1
	since=$(rig_now)
	rig_split 1 2
	nap 4.5
	rig_heal
	nap 6
	echo "died $(deaths_since "$since")"
	echo "restarts $(service_restarts 1)"
}

hogs_start() {
	local i
	hogs=()
	for ((i = 0; i < HOGS * $(nproc); i++)); do
		setsid sh -c 'while :; do :; done' < /dev/null > /dev/null &
		hogs+=($!)
		disown
	done
}

# Cut the network, and wait until one node has died or the time for fencing has passed.
cell_cable() {
	local since n
	peer_begins "$1" >&2
	since=$(rig_now)
	rig_split 1 2
	await $((RIG_MEMBERSHIP_S + 10 + ${BMC_S%.*})) node_lost "$since" >&2 || :
	value quorate "$since" "$(for n in 1 2; do sample_first "$n" "$since" 1 "$n" || :; done | sort -n | head -n 1)"
	[ "$1" = fencing ] || echo "both $(both_quorate_ms "$since")" # with fencing alone, both nodes ignore quorum
	echo "died $(deaths_since "$since")"
}
node_lost() { [ "$(deaths_since "$1")" != 0 ]; }

# deaths_since SINCE: print the number of node deaths since that time.
deaths_since() { awk -v since="$1" '$1 >= since && $3 == "death" { n++ } END { print n + 0 }' "$RIG_ST/events"; }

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

# The disk path that hangs is that of the peer's own disk. The gateway fault removes the address of
# qnetd's arbiter.
cell_everyday() {
	local since
	peer_begins "$1" >&2
	since=$(rig_now)
	case $1 in
	qdisk) lun_path 1 hang; nap 6; lun_path 1 ok ;;
	sbd) data_path 1 hang; nap 6; data_path 1 ok ;;
	esac >&2
	nap 10
	echo "path $(deaths_since "$since")"
	since=$(rig_now)
	{ node_freeze 1; nap 2.5; node_thaw 1; nap 15; } >&2
	echo "still $(deaths_since "$since")"
	since=$(rig_now)
	in_switch ip addr del "$ARBITER/24" dev br0 2> /dev/null || :
	nap 10
	in_switch ip addr add "$ARBITER/24" dev br0
	nap 15
	echo "gateway $(deaths_since "$since")"
}

# Measure the processes other than corosync and Pacemaker, on the node that does not run the
# service.
# A token timeout of 15 s makes qdiskd read the disk once a second, as sbd does.
cell_cost() {
	local pids before after
	[ "$1" != qdisk ] || local TOKEN=15000
	peer_begins "$1" >&2
	nap 20
	pids=$(peer_processes "$1" 2) || pids=
	before=$(counters 2 "$pids")
	nap 60
	after=$(counters 2 "$pids")
	paste <(echo "$before") <(echo "$after") | awk '{ print $1, ($1 ~ /^(resident|locked)$/) ? $4 : $4 - $2 }'
	echo "calls $(calls 2 "$pids")"
}

# counters NODE PIDS: print totals over all threads: CPU time in ms, context switches, and the KB of
# resident memory, locked memory and disk I/O.
counters() {
	# shellcheck disable=SC2016	# expanded by the shell on the node
	node_exec "$1" sh -c 'for p in $1; do cat /proc/$p/task/*/schedstat | sed "s/^/cpu /"
		cat /proc/$p/task/*/status | grep ctxt; grep -h VmRSS /proc/$p/status; grep Locked /proc/$p/smaps_rollup
		grep -E "^(read|write)_bytes" /proc/$p/io; done' - "$2" | awk '
		$1 == "cpu" { cpu += $2 } /ctxt/ { wakes += $2 } /VmRSS/ { rss += $2 } /Locked/ { locked += $2 } /_bytes/ { io += $2 }
		END { printf "cpu %.1f\nwakes %d\nresident %d\nlocked %d\nio %d\n", cpu / 1e6, wakes, rss, locked, io / 1024 }'
}

# calls NODE PIDS: print the system calls per minute, extrapolated from 20 s.
calls() {
	local pid args=()
	for pid in $2; do args+=(-p "$pid"); done
	[ ${#args[@]} != 0 ] || { echo 0; return; }
	node_exec "$1" timeout -s INT 20 strace -f -q "${args[@]}" -o "$RIG_ST/calls" > /dev/null 2>&1 || :
	echo $((3 * $(grep -c '^[0-9]* *[a-z0-9_]*(' "$RIG_ST/calls")))
}

# The remaining benchmarks run qdiskd without Pacemaker and fencing. Their argument is not a peer
# but the parameter that is varied.

disk_begins() {
	local n
	cluster_start "$1" token="$TOKEN" default_times=1 fence=none "${@:2}"
	# shellcheck disable=SC2046	# a list of numbers
	corosync_start $(all_nodes)
	for n in $(all_nodes); do
		service_start qdiskd "$n" env BENCH_TICKS_FILE="$RIG_ST/n$n/ticks" LD_PRELOAD="$BENCH_BIN/ticks.so" \
			"$RIG_BUILD/qdiskd" -f -c /etc/cluster/cluster.conf
	done
	# shellcheck disable=SC2046
	await $((60 + 3 * $1)) agree $(all_nodes)
}

# Measure two daemons for 4 minutes, which gives 2400 ticks.
cell_ticks() {
	local column=0 name
	disk_begins 2 votes=1 >&2
	nap 5
	[ "$1" = idle ] || HOGS=4 hogs_start
	: > "$RIG_ST/n1/ticks"
	: > "$RIG_ST/n2/ticks"
	nap 240
	[ "$1" = idle ] || kill "${hogs[@]}"
	for name in late cycle; do
		column=$((column + 1))
		awk -v c=$column '{ print $c }' "$RIG_ST"/n[12]/ticks | sort -n | awk -v name=$name '
			{ v[NR] = $1 }
			END { if (!NR) exit 1 }
			function at(part) { return v[int(NR * part) + (NR * part < 1)] }
			END { print name "_p50", at(0.5); print name "_p99", at(0.99); print name "_p99.9", at(0.999); print name "_count", NR }'
	done
}

# Measure from corosync's new membership onward. Forming it takes token + consensus, regardless of
# the disk's latency.
cell_split() {
	local since ring side
	disk_begins 2 votes=1 lun=faulty >&2
	for _ in 1 2 3; do
		[ "$1" = 0 ] || lun_all "delay=$1" >&2
		nap 2
		since=$(rig_now)
		rig_split 1 2
		await $((RIG_MEMBERSHIP_S + RIG_MASTER_S)) one_side_quorate "$since" >&2
		side=$(cat "$RIG_ST/side")
		ring=$(membership_first "$side" "$since" "$side")
		echo "decided $(ms_between "$ring" "$(sample_first "$side" "$since" 1 "$side")")"
		rig_heal
		[ "$1" = 0 ] || lun_all ok >&2
		await 60 agree 1 2 >&2
	done
}
one_side_quorate() {
	local n
	for n in 1 2; do
		if sample_first $n "$1" 1 $n > /dev/null; then echo $n > "$RIG_ST/side"; return; fi
	done
	return 1
}

# Measure the I/O of all daemons for a minute, and compare it with the formula in qdisk-storage(7).
cell_many() {
	local n before after
	disk_begins "$1" votes=$(($1 - 1)) >&2
	nap 30
	before=$(all_counters)
	nap 60
	after=$(all_counters)
	paste <(echo "$before") <(echo "$after") | awk -v n="$1" -v i="$CONF_INTERVAL_MS" '
		{ d[$1] = ($4 - $2) / 60 }
		END {
			printf "ios %.1f\nios_formula %.1f\n", d["ios"], 2000 * n / i
			printf "kb %.1f\nkb_formula %.1f\ncpu %.2f\n", d["kb"], 4000 * n * (n + 2) / i, d["cpu"] * i / n / 1000
		}'
}
# Print totals over all nodes: I/O operations (two per cycle), KB transferred, and CPU time in ms.
all_counters() {
	local n
	for n in $(all_nodes); do
		counters "$n" "$(node_exec "$n" pidof qdiskd)"
		qdisk_status "$n" '"cycles \(.cycles)"'
	done | awk '$1 == "cpu" { cpu += $2 } $1 == "io" { kb += $2 } $1 == "cycles" { ios += 2 * $2 } END { print "ios", ios; print "kb", kb; print "cpu", cpu }'
}

# --- The main loop

# players CELL: print the peers or parameter values for which this benchmark is run.
players() {
	case $1 in
	cost) echo qdisk qnetd sbd ;; # the other peers have no additional process
	locked | short_* | survivor | outage) echo qdisk two_node ;;
	ticks) echo idle busy ;;
	split) echo 0 1 5 20 ;;
	many) echo 3 16 32 ;;
	*) echo "${peers[@]}" ;;
	esac
}

# play CELL PEER ROUND: run one measurement in a subshell, so that a failure ends only that one.
# The subshell must not be the condition of an "if", because `set -e` is ignored there.
play() {
	local file=$BENCH_CELLS/$1.$2.$3
	[ ! -e "$file" ] || return 0
	(
		set -eE
		TOKEN=3000 CONSENSUS='' TUNED='' BMC_S=8 MASTER=1 SERVICE=1 HOGS='' LOCKS=''
		trap rig_stop EXIT
		"cell_$1" "$2" > "$file.new"
		mv "$file.new" "$file"
	) 2> "$BENCH_CELLS/log"
	echo "$1 $2, round $3: $(if [ -e "$file" ]; then xargs < "$file"; else echo "FAILED, see $BENCH_CELLS/log.$1.$2"; fi)"
	mv "$BENCH_CELLS/log" "$BENCH_CELLS/log.$1.$2"
	RIG_COUNT=$((${RIG_COUNT:-0} + 1))
}

for peer in "${peers[@]}"; do
	! why=$(peer_missing "$peer") || echo "$peer: skipped, $why"
done
for ((round = 1; round <= rounds; round++)); do
	for cell in "${cells[@]}"; do
		case $cell.$round in cost.[2-9] | everyday.[2-9] | ticks.[2-9] | split.[2-9] | many.[2-9]) continue ;; esac # one round is enough
		case $cell.$round in cable.[4-9] | survivor.[4-9]) continue ;; esac # these vary little
		for peer in $(players "$cell"); do
			peer_missing "$peer" > /dev/null || play "$cell" "$peer" "$round"
		done
	done
done
