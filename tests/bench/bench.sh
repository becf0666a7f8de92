#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# bench.sh: compare the quorum disk with other ways of protecting a cluster from split brain.
#
# A "peer" is one of the compared solutions (see peers.inc), and a "cell" is one of the measurements below.
# A "size" is NODES.TOKEN_MS, where the nodes "2c" are a pair that also runs a clone with notify=true, so
# that qdiskd leaves the fencing to Pacemaker's scheduler. Only qdisk is measured with that clone. Every
# fault hits the node that runs the service, and is Pacemaker's DC and the quorum disk's master.
#
#	idle    the resources that a node uses per minute; only for the size 2.3000, in one round
#	power   the machine is switched off
#	crash   its corosync is killed
#	cable   its cable is pulled, so that it reaches the disks, but not the BMCs
#	hang    it stands still for good
#	pause   the longest standstill that neither costs a node nor restarts the service
#
# A "job" is the cells of one peer, size and round. They share a cluster, which is repaired after each
# fault. Jobs begin in the order of their rounds. Each result is a file CELL.PEER.SIZE.ROUND, and is not
# measured again, so an interrupted run resumes where it stopped. report.sh turns the results into a report.
#
# Environment: BENCH_RESULTS   the directory for the results (default build/bench)
#              BENCH_ROUNDS    the rounds of qdisk and of the peer that it is compared with (default 5);
#                              the other peers have one
#              BENCH_LANES     the number of clusters that run at once (default 1)
#              BENCH_SIZES, BENCH_PEERS, BENCH_CELLS
#                              lists that select a part, and its order (default: all)
#              AGENT           "rig" replaces fence_ipmilan with the rig's agent
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../integration/cluster/cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
# shellcheck source=tests/lib/rig/bmc.sh
. "$RIG_DIR/bmc.sh"
# shellcheck source=tests/integration/service/clusters.inc
. "$RIG_DIR/../../integration/service/clusters.inc"
# shellcheck source=tests/bench/peers.inc
. "$RIG_DIR/../../bench/peers.inc"
# shellcheck source=tests/bench/timeline.inc
. "$RIG_DIR/../../bench/timeline.inc"
export RIG_LIMIT=${RIG_LIMIT:-86400} BENCH_RESULTS=${BENCH_RESULTS:-$RIG_BUILD/bench} AGENT=${AGENT:-ipmi}
export BENCH_LANES=${BENCH_LANES:-1} BENCH_ROUNDS=${BENCH_ROUNDS:-5}

# --- The lanes. Each is this script in a rig of its own, and claims a job by making a directory in
# $BENCH_CLAIMS.

NICE_MEASURED=-10 NICE_OTHERWISE=10

lanes_run() {
	local lane status=0 pids=()
	[[ $BENCH_LANES.$BENCH_ROUNDS =~ ^[1-9][0-9]*\.[1-9][0-9]*$ ]] ||
		{ echo "BENCH_LANES and BENCH_ROUNDS must be positive numbers" >&2; exit 2; }
	mkdir -p "$BENCH_RESULTS" && BENCH_CLAIMS=$(mktemp -d) || exit 99
	BENCH_COMMIT=$(git -C "$(dirname "$0")" describe --always --dirty 2> /dev/null) || BENCH_COMMIT=unknown
	export BENCH_CLAIMS BENCH_COMMIT
	: > "$BENCH_CLAIMS/running"
	trap 'rm "$BENCH_CLAIMS/running"; jobs -p | xargs -r kill 2> /dev/null; wait; rm -r "$BENCH_CLAIMS"' EXIT
	for ((lane = 0; lane < BENCH_LANES; lane++)); do
		[ $lane = 0 ] || nap 2
		setsid setpriv --pdeathsig KILL "$0" &
		pids+=($!)
	done
	for lane in "${pids[@]}"; do wait "$lane" || status=$?; done
	! compgen -G "$BENCH_RESULTS/log-*" | sed 's/^/failed: see /' | grep . || status=1
	exit $status
}

# In an interruption, the nodes die first. That must count neither as a result nor as a failure.
is_interrupted() { [ ! -e "$BENCH_CLAIMS/running" ]; }

# lane_nice VALUE: set the priority of this lane against the others. The rig gives each daemon a session,
# and the kernel shares the processors between those. This has no effect without its "autogroup" feature.
lane_nice() {
	local group
	[ "$BENCH_LANES" != 1 ] || return 0
	for group in /proc/[0-9]*/autogroup; do echo "$1" > "$group" || :; done 2> /dev/null
}

# slowly COMMAND...: make "await" run a costly command only twice a second. This is how setups and
# repairs wait, so it also lowers the priority of the daemons that they have started.
slowly() {
	lane_nice $NICE_OTHERWISE
	"$@" || { nap 0.4; return 1; }
}

# Print the ticks for which the processors were busy, and all of their ticks.
ticks() {
	local user nice system idle iowait irq softirq steal busy
	read -r _ user nice system idle iowait irq softirq steal _ < /proc/stat
	busy=$((user + nice + system + irq + softirq + steal))
	echo $busy $((busy + idle + iowait))
}

# window_open, window_close: enclose what is measured, which takes precedence over the repairs in other
# lanes. The latter prints how busy the whole machine was meanwhile, in percent.
window_open() {
	lane_nice $NICE_MEASURED
	ticks_before=$(ticks)
}
window_close() {
	echo "$ticks_before $(ticks)" | awk '{ printf "busy %.0f\n", 100 * ($3 - $1) / ($4 - $2) }'
	lane_nice $NICE_OTHERWISE
}

pacemaker_needed ipmi_sim fence_ipmilan corosync-qnetd corosync-qdevice sbd fence_sbd
[ -n "${BENCH_CLAIMS:-}" ] || lanes_run
cluster_enter "$@"
[ -n "$RIG_CGROUP" ] || skip_all "needs cgroup v2"

# --- The cluster. The nodes 1 and 2 take turns at being $victim and $heir.

# seen NODE: succeed if the service runs on NODE, as shown by its state file. This starts no process,
# so that polling does not slow down the cluster.
seen() {
	local pid
	read -r pid 2> /dev/null < "$RIG_ST/n$1/pid" && [ -e "/proc/$pid/root/run/service.state" ]
}

has_died() { [ -n "$(node_deaths "$1" "$since")" ]; }

controller_rests() {
	[[ $(tac "$RIG_ST/n$1/pacemaker.log" | grep -m 1 'State transition') =~ '-> S_'(IDLE|NOT_DC) ]]
}

# crm_resource looks only every two seconds, so the log tells when to ask.
pacemaker_idle() { await 90 controller_rests "$1" && node_exec "$1" timeout 90 crm_resource --wait; }

# A power device gives a proof only after its test has found the node on.
qdisk_is_ready() {
	local proves=true
	[ "$AGENT" != ipmi ] || proves="(.proves_off | contains([$victim]))"
	status_is "$heir" ".master == $victim and .safe and $proves" true
}

# Wait until the cluster is ready for a fault, which then hits at any phase of the timers. The slowest of
# those is knet's ping, at a quarter of the token.
settle() {
	await 120 slowly all_online && await 60 seen "$victim" && pacemaker_idle "$victim" && is_dc "$victim" || return 1
	case $peer in
	qdisk) await 90 slowly qdisk_is_ready ;;
	qnetd) await 60 slowly total_votes_are "$heir" $((2 * RIG_N - 1)) ;;
	esac && nap_ms $((500 + RANDOM % (TOKEN / 4)))
}

nap_ms() { nap "$(($1 / 1000)).$(printf %03d $(($1 % 1000)))"; }

# Bring the victim back, and exchange the roles. Fail if the fault has done other harm. Pacemaker starts
# last, or else it would make itself a second DC.
victim_rejoin() {
	local n=$victim
	! has_died "$heir" && await 60 seen "$heir" && pacemaker_idle "$heir" || return 1
	has_died "$n" || node_power_cut "$n"
	cable_up "$n"
	node_boot "$n" && corosync_start "$n" && arbiter_start "$peer" "$n" &&
		await 60 slowly nodes_quorate "$(all_members)" || return 1
	if [ "$RIG_N" = 3 ] && is_dc 3; then
		pacemaker_stop 3 && await 60 slowly is_dc "$heir" && pacemaker_start 3 || return 1
	fi
	pacemaker_start "$n" || return 1
	victim=$heir heir=$n
	settle
}

# Make the cluster ready: repair it if $since holds the time of a fault, or else create a new one.
cluster_prepare() {
	if [ -z "${RIG_PIDS:-}" ] || { [ -n "$since" ] && ! victim_rejoin; }; then
		[ -z "${RIG_PIDS:-}" ] || echo "$peer $size: the cluster is replaced" >&3
		rig_stop
		victim=1 heir=2
		"peer_$peer"
		settle
	fi >&2
	since=
}

# --- The cells. Each prints its results as lines of the form "NAME NUMBER".

# failover COMMAND...: measure from this fault until the service runs on the heir. If that takes more
# than 90 s or the heir dies, the result is "stranded" instead of a time.
failover() {
	local limit=$((SECONDS + 90)) service_ms
	timeline_prepare
	window_open
	timeline_begin
	"$@"
	until seen "$heir" || node_off "$heir" || [ $SECONDS -ge $limit ]; do nap 0.02; done
	service_ms=$(ms_between "$since" "$(rig_now)")
	seen "$heir" || service_ms=
	window_close
	timeline_end
	if [ -n "$service_ms" ]; then timeline_print "$service_ms"; else echo "stranded 1"; fi
}

cell_power() { failover node_power_cut "$victim"; }
cell_crash() { failover service_signal corosync "$victim" KILL; }
cell_cable() { failover cable_down "$victim"; }
cell_hang() { failover node_freeze "$victim"; }

no_fencing_is_pending() { node_exec "$heir" crm_mon -1 --output-as=xml --fence-history=2 | refute grep -q 'status="pending"'; }

# pause_try MS: print "harmless MS" or "harmful MS", and leave $since set in the latter case.
#
# The agent deletes its state file when it stops, so the mark is gone after a restart. The node can still be
# dropped until knet has its link up again, after half a token, and Pacemaker then needs two seconds to
# schedule a fencing. If the node rejoins and becomes the DC, Pacemaker looks idle although a delayed
# fencing is still to come.
pause_try() {
	cluster_prepare
	node_exec "$victim" sh -c 'echo marked > /run/service.state'
	window_open
	since=$(rig_now)
	node_freeze "$victim"
	nap_ms "$1"
	node_thaw "$victim"
	nap_ms $((TOKEN / 2 + 2000))
	window_close
	if pause_was_harmless >&2; then since=; fi
	if [ -z "$since" ]; then echo "harmless $1"; else echo "harmful $1"; fi
}

pause_was_harmless() {
	! has_died "$heir" && await 90 slowly no_fencing_is_pending && ! has_died "$victim" && pacemaker_idle "$heir" &&
		all_online && node_exec "$victim" grep -qs marked /run/service.state
}

# Print the longest pause that earlier rounds have tolerated, below the shortest one that did harm.
pause_known() {
	cat "$BENCH_RESULTS/pause.$peer.$size".* 2> /dev/null | grep ^harm | sort -k 2,2n -k 1,1 |
		awk '$1 == "harmful" { exit } { ms = $2 } END { print ms }'
}

# pause_bounds_are_close LOW HIGH
pause_bounds_are_close() {
	local gap=$(($2 - $1))
	((gap <= 100 || (gap <= TOKEN / 8 && gap <= $2 / 4)))
}

# Find a harmless pause and a harmful one by growing steps, and bisect between them. The limit depends on
# the phases of corosync's timers, so a later round tries the result so far, and searches only if that
# does harm.
cell_pause() {
	local known ms step low=0 high=0
	known=$(pause_known)
	if [ -n "$known" ]; then ms=$known step=$((TOKEN / 8)); else ms=$((2 * TOKEN)) step=$((TOKEN / 2)); fi
	while :; do
		pause_try "$ms"
		if [ -z "$since" ]; then low=$ms; else high=$ms; fi
		if [ "$high" = 0 ]; then
			[ -z "$known" ] || return 0
			ms=$((low + step))
			[ $ms -le $((8 * TOKEN)) ] # otherwise the pauses have no effect
		elif pause_bounds_are_close "$low" "$high"; then
			return 0
		elif [ "$low" = 0 ] && [ "$step" -lt "$high" ]; then
			ms=$((high - step))
		else
			ms=$(((low + high) / 2))
		fi
		step=$((2 * step))
	done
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

# Print each node's CPU time in ms, of corosync and of the arbiter, and the packets that it has sent.
counters() {
	local n group
	for n in $(all_nodes); do
		for group in corosync arbiter; do
			awk -v name=$group '$1 == "usage_usec" { printf "%s %d\n", name, $2 / 1000 }' "$RIG_CGROUP/n$n/$group/cpu.stat"
		done
		tr : ' ' < "/proc/$(< "$RIG_ST/n$n/pid")/net/dev" | awk '$1 == "eth0" { print "packets", $11 }'
	done
}

# Print the mean per node and minute. qdiskd runs several checks a minute after its start and then every
# five minutes, so its window is that long, and so is that of the baseline.
cell_idle() {
	local n window_s=60
	[[ $peer != @(qdisk|two_node) ]] || window_s=300
	nap 10 # the setup has aftereffects
	for n in $(all_nodes); do
		group_make "$n" corosync corosync
		group_make "$n" arbiter "$(arbiter_name "$peer")"
	done
	counters > "$RIG_ST/before"
	window_open
	nap $window_s
	window_close
	counters | paste "$RIG_ST/before" - | awk -v share=$((window_s * RIG_N / 60)) '{ sum[$1] += ($4 - $2) / share }
		END { sum["cpu"] = sum["corosync"] + sum["arbiter"]; for (name in sum) printf "%s %.0f\n", name, sum[name] }'
	all_online >&2 # a cluster that has lost a node was not idle
}

# --- The main loop

# reference CELL: print the peer that qdisk is compared with. For a failover, it is the fastest one.
reference() { if [[ $1 != pause && $size == 2* ]]; then echo qnetd; else echo two_node; fi; }

# cell_is_wanted CELL: succeed if it belongs to this peer, size and round.
cell_is_wanted() {
	[[ $peer == qdisk || $size != *c.* ]] || return 1
	[ "$1" != idle ] || { [ "$size.$round" = 2.3000.1 ]; return; }
	[[ $round == 1 || $peer == qdisk || $peer == "$(reference "$1")" ]]
}

# Print the cells of this job that have not been tried yet.
cells_due() {
	local cell
	for cell in ${BENCH_CELLS:-idle power crash cable pause hang}; do
		cell_is_wanted "$cell" || continue
		[ -e "$BENCH_RESULTS/$cell.$peer.$size.$round" ] || [ -e "$RIG_TOP/tried.$cell.$peer.$size.$round" ] || echo "$cell"
	done
}

# Measure those cells on one cluster. A failure ends the subshell, and leaves the log of its cell.
cells_measure() (
	set -eE
	trap '[ $? = 0 ] || is_interrupted || cp "$RIG_TOP/log" "$BENCH_RESULTS/log-$name"; lane_nice $NICE_OTHERWISE; rig_stop' EXIT
	NODES=${size:0:1} TOKEN=${size#*.} since=
	[[ $size != *c.* ]] || NOTIFIED=1
	for cell in $(cells_due); do
		name=$cell.$peer.$size.$round
		exec 2> "$RIG_TOP/log"
		: > "$RIG_TOP/tried.$name"
		cluster_prepare
		"cell_$cell" > "$RIG_TOP/result"
		refute is_interrupted
		echo "$(date +%T) $name: $(grep -v '^at_' "$RIG_TOP/result" | xargs)"
		printf 'commit %s\ndate %s\nlanes %s\n' "$BENCH_COMMIT" "$(date -u +%F)" "$BENCH_LANES" >> "$RIG_TOP/result"
		cp "$RIG_TOP/result" "$BENCH_RESULTS/.$name"
		mv "$BENCH_RESULTS/.$name" "$BENCH_RESULTS/$name"
		rm -f "$BENCH_RESULTS/log-$name"
	done
) 3>&1

# The shortest jobs of a round come last, so that the lanes end together.
for round in $(seq "$BENCH_ROUNDS"); do
	for size in ${BENCH_SIZES:-2.3000 3.10000 2.10000 2c.10000 3.3000 2c.3000}; do
		for peer in ${BENCH_PEERS:-qdisk qnetd two_node sbd}; do
			! is_interrupted || exit 1
			mkdir "$BENCH_CLAIMS/$peer.$size.$round" 2> /dev/null || continue
			while ! is_interrupted && [ -n "$(cells_due)" ]; do
				RIG_COUNT=$((${RIG_COUNT:-0} + 100)) # each rig needs a new directory
				cells_measure # not in a condition, where `set -e` is ignored
			done
		done
	done
done
