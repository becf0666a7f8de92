#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# observe.sh: inject one fault into one cluster, and print what happened to the service.
#
#	observe.sh KIND CASE
#
# KIND is one of those in clusters.inc, and CASE is as in service.sh. The last line is
#
#	result LOST TWICE RESTARTS RESETS UNFENCED DOWNTIME STALLED PREDICTION WHY
#
#	LOST      1 if the client gets no page at the end, otherwise 0
#	TWICE     1 if the service ever ran, or the database was promoted, on two nodes at once
#	RESTARTS  1 if the service was stopped on a healthy node
#	RESETS    the number of healthy nodes that were reset
#	UNFENCED  1 if a node that had to be fenced was not reset
#	DOWNTIME  the seconds for which the client got no page
#	STALLED   the seconds of that downtime in which the nodes had to wait for a CPU
#	PREDICTION  what 'qdisk-tool status' said before the fault: 'fails', 'survives', or 'undisturbed'
#	          if the node's failure would not even interrupt the service; '-' if nothing applies
#	WHY       'true' or 'false': whether 'qdisk-tool why' agrees with the truth; '-' if there is
#	          no quorum disk that it could read
#
# It follows the line "actions" of actions.inc, and with a database the line "writes" of database.inc.
#
# If the cluster or the fault cannot be produced, there is no such line. The line "stall MS" gives the
# longest stall of the machine during the run. It is left out if a failed run may have done harm.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster/cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
# shellcheck source=tests/lib/rig/bmc.sh
. "$RIG_DIR/bmc.sh"
# shellcheck source=tests/integration/service/clusters.inc
. "$RIG_DIR/../../integration/service/clusters.inc"
# shellcheck source=tests/integration/service/faults.inc
. "$RIG_DIR/../../integration/service/faults.inc"
# shellcheck source=tests/integration/service/truth.inc
. "$RIG_DIR/../../integration/service/truth.inc"
# shellcheck source=tests/integration/service/watch.inc
. "$RIG_DIR/../../integration/service/watch.inc"
# shellcheck source=tests/integration/service/actions.inc
. "$RIG_DIR/../../integration/service/actions.inc"
IFS=: read -r fault target home count device workload _ <<< "$2"
if [ "${workload:=web}" != web ]; then
	# shellcheck source=tests/integration/service/database.inc
	. "$RIG_DIR/../../integration/service/database.inc"
fi
RIG_PROGRAMS+=" fetch pulse"
cluster_enter "$@"

# The observation lasts until the service has been up and the cluster at rest for STABLE_S, but at
# least until every timeout has had its effect. A service that is down at LIMIT_S is lost. Both
# limits count from the last step of the fault, which may raise them.
AT_LEAST_S=40 STABLE_S=12 LIMIT_S=150

# cluster_at_rest NODE: has this node's Pacemaker quorum, and nothing left to fence or recover?
cluster_at_rest() {
	local state
	state=$(crm_mon_of "$1") && grep -q 'with quorum' <<< "$state" && ! grep -qE 'UNCLEAN|FAILED|Pending' <<< "$state"
}

observe() {
	local began=$SECONDS stable_since=$SECONDS
	exec 7< "$RIG_ST/page.log"
	while [ $((SECONDS - began)) -lt $LIMIT_S ]; do
		answers_read
		[ -n "$serving" ] || stable_since=$SECONDS
		if [ $((SECONDS - began)) -ge $AT_LEAST_S ] && [ $((SECONDS - stable_since)) -ge $STABLE_S ]; then
			! cluster_at_rest "$serving" || return 0
			stable_since=$SECONDS
		fi
		nap 0.2
	done
}

downtime_s() {
	awk -v since="$1" '$1 >= since && $2 == "none" { down += $1 - last } { last = $1 }
		END { printf "%.1f\n", down / 1e9 }' "$RIG_ST/page.log"
}

# cpu_wait_read: set cpu_wait_us to the time for which a process of the nodes has had to wait for a
# CPU so far. It is 0 if the kernel does not record that.
cpu_wait_read() {
	read -r _ _ _ _ cpu_wait_us < "$RIG_CGROUP/cpu.pressure" || cpu_wait_us=0
	cpu_wait_us=${cpu_wait_us#total=}
} 2> /dev/null

# stalls_watch: log each period in which the nodes waited for a CPU while the client got no page.
stalls_watch() {
	local cpu_wait_us before
	exec 7< "$RIG_ST/page.log"
	cpu_wait_read
	while nap 0.2; do
		before=$cpu_wait_us
		cpu_wait_read
		answers_read
		[ "$failures" = 0 ] || echo $((cpu_wait_us - before))
	done > "$RIG_ST/stalls"
}
stalled_s() { awk '{ us += $1 } END { printf "%.1f\n", us / 1e6 }' "$RIG_ST/stalls"; }

report() {	# SINCE
	local n lost=0 twice=0 restarts=0 resets=0 unfenced=0
	[ -n "$serving" ] || lost=1
	! grep -q 'the service runs twice' "$RIG_ST/events" || twice=1
	for n in $(all_nodes); do
		[[ " $faulty " != *" $n "* ]] || continue
		! service_has_ended "$n" || restarts=1
		[ -z "$(node_deaths "$n" "$1")" ] || resets=$((resets + 1))
	done
	for n in $must_not_be_fenced; do resets=$((resets + $(fence_count "$n" "$1"))); done
	for n in $must_die; do [ -n "$(node_deaths "$n" "$1")" ] || unfenced=1; done
	echo "result $lost $twice $restarts $resets $unfenced $(downtime_s "$1") $(stalled_s) $prediction"
}

# predict FAULT TARGET: print what a node that the fault does not hit expects. This fails unless it
# expects the loss of the service's node to interrupt the service, which it may take 30 s to learn.
predict() {
	local loss answer asked row interrupts='(.then // "" | contains("services interrupted"))'
	loss=$(loss_of "$1")
	if [ "$kind" = none ] || [[ $loss == none:* ]]; then
		echo -
		return
	fi
	[ "$loss:$2" != node:1 ] || loss=master
	asked=$(another_node "$2") row=".if_lost[] | select(.loss == \"$loss\")"
	if [ "$2" = "$home" ] && [[ $loss == node || $loss == master ]]; then
		await 135 status_is "$asked" "$row | $interrupts or (.what and (.survives | not))" true >&2 || return 1
	fi
	answer=$(qdisk_status "$asked" "$row | \"\\(.survives) \\(.node == $2 and ($interrupts | not))\"")
	case $answer in
	'true true') echo undisturbed ;;
	'true false') echo survives ;;
	false*) echo fails ;;
	*) return 1 ;;
	esac
}

# second_fault FAULT@NODE: inject it a little later, unless that node has been reset already.
second_fault() {
	nap 2
	has_died "${1#*@}" || truth_inject "$(cause_of "${1%@*}")?" "${1#*@}" "fault_${1%@*}" "${1#*@}"
}

# may_report CAUSES NODES: from now on, 'qdisk-tool why' may name one of these causes for the nodes.
may_report() {
	local n
	for n in $2; do optional_causes+=("$1? $n $(wall_ms)"); done
}

# explanation_check FAULT TARGET: ask a surviving node what happened, and compare its answer.
explanation_check() {
	local n entry words asked='' witnesses=()
	for entry in "${optional_causes[@]}"; do
		read -ra words <<< "$entry"
		truth_expect "${words[@]}"
	done
	case $1 in
	request_without_qdiskd*) interrupted=$(another_node "$2") && truth_expect stop "$interrupted" "$TRUTH_SINCE_MS" ;;
	request_with_hung_qdiskd*) interrupted=$(another_node "$2") && truth_expect 'stall?' "$interrupted" "$TRUTH_SINCE_MS" ;;
	esac
	# At tko expiry, the node with the hung daemon may be fenced before its request has any effect.
	if [ "$kind:$1" = classic:request_with_hung_qdiskd ] && has_died "$interrupted"; then
		has_died "$2" || : > "$RIG_ST/faults.json"
		truth_expect 'stall|unknown' "$interrupted" "$TRUTH_SINCE_MS"
	fi
	# A new daemon that has not seen its peer fail fences it for being absent.
	if [[ $1 == request_without_qdiskd || $1 == power_during_qdiskd_restart ]] &&
		log_contains "$(another_node "$2")" 'because it stayed absent'; then
		truth_expect 'fence-decision?' "$2" "$TRUTH_SINCE_MS"
	fi
	for n in $(all_nodes); do
		if has_died "$n" || grep -q " n$n freeze" "$RIG_ST/events"; then continue; fi
		asked=$n
		[ "$n" = "$interrupted" ] || witnesses+=("$n")
	done
	if [ -z "$asked" ]; then
		asked=${serving:-1}
		node_thaw "$asked"
		node_on "$asked" || node_boot "$asked"
	fi
	truth_compare "$asked" "${witnesses[@]}"
}

run() {
	local kind=${1%-*} amount second since watchers prediction=- why=- n
	local faulty='' must_die='' must_not_be_fenced='' interrupted='' disk_is_dead='' optional_causes=()
	local server_pid serving='' failures=0
	IFS=+ read -r fault second <<< "$fault"
	IFS=, read -r fault amount <<< "$fault"
	POWER_WAIT=0
	[ "$device" != slow ] || POWER_WAIT=4
	[ "$device" != late ] || BMC_LAG_S=11
	TRANSPORT=knet
	[[ $fault != *_with_udpu ]] || TRANSPORT=udpu
	[[ $fault != *disk && $fault != *_disk_* && $fault != *storage ]] || LUN=faulty
	cluster_make "$1" "$count" "$home"
	truth_begin
	! declare -F "prepare_$fault" > /dev/null || "prepare_$fault" "$target"
	await 30 served_by "$home"
	refute grep death "$RIG_ST/events"
	stalls_watch &
	watchers=($!)
	[ -n "$second" ] || prediction=$(predict "$fault" "$target")
	watch_begin "$home"
	actions_begin
	since=$(rig_now)
	! has_cluster_conf || may_report heuristic "$(without_router "$fault" "$target")"
	# A second fault can remove a node before the first one has had any effect.
	truth_inject "$(cause_of "$fault")${second:+?}" "$target" "fault_$fault" "$target" "$amount"
	[ -z "$second" ] || second_fault "$second"
	observe
	answers_read
	kill "${watchers[@]}"
	actions_end
	[ "$workload" = web ] || writes_examine
	{ actions_print "$since"; report "$since"; } > "$RIG_ST/result"
	if has_disk && [ -z "$disk_is_dead" ]; then
		lun_release
		why=true
		explanation_check "$fault" "$target" || why=false
	fi
	sed -i "\$s/\$/ $why/" "$RIG_ST/result"
	[ "$workload" = web ] || second_failover "$1"
	for n in $faulty $target; do node_thaw "$n"; done
	lun_release
	! has_disk || assert_no_split_brain
}

# run_failed COMMAND
run_failed() {
	echo "failed: $1"
	logs_print
	lun_release
	[ "$BASH_SUBSHELL" = 0 ] || return 0
	lateness_end
	! may_be_repeated 0 || echo "stall $LATE_MS"
}

lateness_begin
set -eE
trap 'run_failed "$BASH_COMMAND" || :' ERR
run "$@"
lateness_end
logs_print || :
echo "stall $LATE_MS"
cat "$RIG_ST/result"
