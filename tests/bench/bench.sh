#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# bench.sh: compare the quorum disk with other ways of protecting a cluster from split brain.
#
# A "peer" is one of the compared solutions (see peers.inc), a "size" is NODES.TOKEN_MS, and a "cell" is
# one of the measurements below. One cluster runs at a time, and is repaired after each fault. Every
# fault hits the node that runs the service, and is Pacemaker's DC and the quorum disk's master.
#
#	idle    the resources that a node uses per minute; only for the first size
#	power   the machine is switched off
#	crash   its corosync is killed
#	cable   its cable is pulled, so that it reaches the disks, but not the BMCs
#	hang    it stands still for good
#	pause   the longest standstill that neither costs a node nor restarts the service
#
# Each result is a file CELL.PEER.SIZE.ROUND, and is not measured again, so an interrupted run resumes
# where it stopped. report.sh turns the results into a report.
#
# Environment: BENCH_RESULTS   the directory for the results (default build/bench)
#              BENCH_ROUNDS    the number of rounds (default 1)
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
export RIG_LIMIT=${RIG_LIMIT:-86400} BENCH_RESULTS=${BENCH_RESULTS:-$RIG_BUILD/bench} AGENT=${AGENT:-ipmi}
pacemaker_needed ipmi_sim fence_ipmilan corosync-qnetd corosync-qdevice sbd fence_sbd
cluster_enter "$@"
[ -n "$RIG_CGROUP" ] || skip_all "needs cgroup v2"
mkdir -p "$BENCH_RESULTS"
commit=$(git -C "$(dirname "$0")" describe --always --dirty 2> /dev/null) || commit=unknown

# --- The cluster. The nodes 1 and 2 take turns at being $victim and $heir.

# seen NODE: succeed if the service runs on NODE, as shown by its state file. This starts no process,
# so that polling does not slow down the cluster.
seen() {
	local pid
	read -r pid 2> /dev/null < "$RIG_ST/n$1/pid" && [ -e "/proc/$pid/root/run/service.state" ]
}

# shellcheck disable=SC2046	# a list of nodes
all_online() { pacemaker_online $(all_nodes); }
pacemaker_idle() { node_exec "$1" timeout 90 crm_resource --wait; }
has_died() { [ -n "$(node_deaths "$1" "$since")" ]; }

# Wait until the cluster is ready for a fault, which then hits at any phase of the timers.
settle() {
	await 120 all_online && await 60 seen "$victim" && pacemaker_idle "$victim" && is_dc "$victim" || return 1
	case $peer in
	qdisk) await 60 status_is "$heir" '"\(.master) \(.safe)"' "$victim true" && nap 4 ;; # for its test of the BMC
	qnetd) await 60 total_votes_are "$heir" $((2 * RIG_N - 1)) ;;
	esac && nap "1.$((RANDOM % 10))$((RANDOM % 10))"
}

# Bring the victim back, and exchange the roles. Fail if the fault has done other harm.
victim_rejoin() {
	local n=$victim
	! has_died "$heir" && await 60 seen "$heir" && pacemaker_idle "$heir" || return 1
	has_died "$n" || node_power_cut "$n"
	if [ "$RIG_N" = 3 ] && is_dc 3; then
		pacemaker_stop 3 && await 60 is_dc "$heir" && pacemaker_start 3 || return 1
	fi
	cable_up "$n"
	node_boot "$n" && corosync_start "$n" && arbiter_start "$peer" "$n" && pacemaker_start "$n" || return 1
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
	local limit=$((SECONDS + 90))
	since=$(rig_now)
	"$@"
	until seen "$heir" || node_off "$heir" || [ $SECONDS -ge $limit ]; do nap 0.02; done
	if seen "$heir"; then echo "service $(ms_between "$since" "$(rig_now)")"; else echo "stranded 1"; fi
}

cell_power() { failover node_power_cut "$victim"; }
cell_crash() { failover service_signal corosync "$victim" KILL; }
cell_cable() { failover cable_down "$victim"; }
cell_hang() { failover node_freeze "$victim"; }

no_fencing_is_pending() { node_exec "$heir" crm_mon -1 --output-as=xml --fence-history=2 | refute grep -q 'status="pending"'; }

# pause_is_harmless MS: the agent deletes its state file when it stops, so the mark is gone after a
# restart. Pacemaker needs two seconds to schedule a fencing. If the node rejoins and becomes the DC,
# Pacemaker looks idle although a delayed fencing is still to come.
pause_is_harmless() {
	node_exec "$victim" sh -c 'echo marked > /run/service.state'
	since=$(rig_now)
	node_freeze "$victim"
	nap "${1%???}.${1: -3}"
	node_thaw "$victim"
	nap 3
	await 90 no_fencing_is_pending && pacemaker_idle "$heir" && all_online &&
		node_exec "$victim" grep -qs marked /run/service.state && since=
}

totem_ms() { node_exec "$victim" corosync-cmapctl -g "runtime.config.totem.$1" | sed 's/.* = //'; }

# Bisect seven pauses around token + consensus, a third of the token apart. The limit depends on the
# phases of corosync's timers, so rounds can differ by one step.
cell_pause() {
	local token middle ms steps=0 stride tolerated=0
	token=$(totem_ms token)
	middle=$((token + $(totem_ms consensus) + token / 20))
	for stride in 2 1 0; do
		cluster_prepare
		ms=$((middle + steps * token / 3))
		if pause_is_harmless $ms >&2; then tolerated=$ms; else stride=-$stride; fi
		steps=$((steps + stride))
	done
	echo "tolerated $tolerated"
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
# five minutes, so its window is that long.
cell_idle() {
	local n window_s=60
	[ "$peer" != qdisk ] || window_s=300
	nap 10 # the setup has aftereffects
	for n in $(all_nodes); do
		group_make "$n" corosync corosync
		group_make "$n" arbiter "$(arbiter_name "$peer")"
	done
	counters > "$RIG_ST/before"
	nap $window_s
	counters | paste "$RIG_ST/before" - | awk -v share=$((window_s * RIG_N / 60)) '{ sum[$1] += ($4 - $2) / share }
		END { sum["cpu"] = sum["corosync"] + sum["arbiter"]; for (name in sum) printf "%s %.0f\n", name, sum[name] }'
	all_online >&2 # a cluster that has lost a node was not idle
}

# --- The main loop

# Print the cells of this peer, size and round that have not been tried yet.
cells_due() {
	local cell
	for cell in ${BENCH_CELLS:-idle power crash cable pause hang}; do
		[ "$cell" != idle ] || [ "$size" = 2.3000 ] || continue
		[ -e "$BENCH_RESULTS/$cell.$peer.$size.$round" ] || [ -e "$RIG_TOP/tried.$cell.$peer.$size.$round" ] || echo "$cell"
	done
}

# Measure those cells on one cluster. A failure ends the subshell, and leaves the log of its cell.
cells_measure() (
	set -eE
	trap rig_stop EXIT
	NODES=${size%.*} TOKEN=${size#*.} since=
	for cell in $(cells_due); do
		name=$cell.$peer.$size.$round
		exec 2> "$BENCH_RESULTS/log-$name"
		: > "$RIG_TOP/tried.$name"
		cluster_prepare
		"cell_$cell" > "$RIG_TOP/result"
		echo "$(date +%T) $name: $(xargs < "$RIG_TOP/result")"
		printf 'commit %s\ndate %s\nload %s\n' "$commit" "$(date -u +%F)" "$(cut -d ' ' -f 1 /proc/loadavg)" |
			cat "$RIG_TOP/result" - > "$BENCH_RESULTS/$name"
		rm "$BENCH_RESULTS/log-$name"
	done
) 3>&1

for round in $(seq "${BENCH_ROUNDS:-1}"); do
	for size in ${BENCH_SIZES:-2.3000 2.10000 3.3000 3.10000}; do
		for peer in ${BENCH_PEERS:-qdisk qnetd two_node sbd}; do
			while [ -n "$(cells_due)" ]; do
				RIG_COUNT=$((${RIG_COUNT:-0} + 100)) # each rig needs a new directory
				cells_measure # not in a condition, where `set -e` is ignored
			done
		done
	done
done
! compgen -G "$BENCH_RESULTS/log-*" | sed 's/^/failed: see /' | grep .
