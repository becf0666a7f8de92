#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# work.sh: carry out planned work on one cluster, and print the harm that each step has done.
#
#	work.sh KIND SEQUENCE
#
# KIND is one of those in clusters.inc, and SEQUENCE is as in planned.sh. The service begins on
# n1. After each step, the script waits until the cluster is at rest. It then prints a line
# "harm NUMBER STEP WHAT" for each of these:
#
#	nN switched off   a BMC has cut the power
#	nN switched on    a BMC has switched the machine on
#	nN reset itself   although the step did not ask for its fencing
#	service stopped   on a node where the step did not ask for that
#	service twice     it has run on two nodes at once
#	service down      the client gets no page, and no starting partition waits
#
# With a quorum disk, it then prints "why agrees" if 'qdisk-tool why' passes truth.inc's comparison.
# It ends with the line "finished", unless the cluster or a step could not be produced.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster/cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
# shellcheck source=tests/lib/rig/bmc.sh
. "$RIG_DIR/bmc.sh"
# shellcheck source=tests/integration/service/clusters.inc
. "$RIG_DIR/../../integration/service/clusters.inc"
# shellcheck source=tests/integration/service/watch.inc
. "$RIG_DIR/../../integration/service/watch.inc"
# shellcheck source=tests/integration/service/steps.inc
. "$RIG_DIR/../../integration/service/steps.inc"
# shellcheck source=tests/integration/service/truth.inc
. "$RIG_DIR/../../integration/service/truth.inc"
RIG_PROGRAMS+=" fetch pulse"
cluster_enter "$@"

POWER_WAIT=0 TRANSPORT=knet

# The cluster is at rest if Pacemaker is idle and nothing happens for QUIET_S. A service that is
# down gets DOWN_S to start. A cluster that is still busy after LIMIT_S is judged as it is.
QUIET_S=5 DOWN_S=20 LIMIT_S=180

pacemaker_is_at_rest() {
	local n state states=''
	for n in $(nodes_with pacemakerd); do
		state=$(node_exec "$n" timeout 10 crmadmin --quiet --status "n$n" 2>&1) || return 1
		[[ $state == S_IDLE || $state == S_NOT_DC ]] || return 1
		states+=$state
	done
	[[ ${states:-S_IDLE} == *S_IDLE* ]]
}

activity() {
	cat "$RIG_ST/events" "$RIG_ST"/n?/samples | grep -cE ' (quorum|asked|death|boot|ends)'
}

come_to_rest() {
	local began=$SECONDS before idle_since=''
	while ((SECONDS - began < LIMIT_S)); do
		before=$(activity)
		nap $QUIET_S
		answers_read
		if ! pacemaker_is_at_rest || [ "$(activity)" != "$before" ]; then
			idle_since=''
			continue
		fi
		: "${idle_since:=$SECONDS}"
		if [ -n "$serving" ] || [ -z "$(nodes_with pacemakerd)" ]; then return; fi
		((SECONDS - idle_since < DOWN_S)) || return 0
	done
	diag "the cluster has not come to rest"
}

# was_quorate NODE: has its present corosync ever been quorate?
was_quorate() {
	awk '$3 == "quorum" && $4 == 1 { was = 1 } $3 == "end" || $3 == "dead" { was = 0 }
		END { exit !was }' "$RIG_ST/n$1/samples"
}

# The word of qdiskd is not enough for this excuse. A node must be absent, and the others starting.
starting_partition_waits() {
	local n nodes
	mapfile -t nodes < <(nodes_with corosync)
	has_disk && ((${#nodes[@]} > 0 && ${#nodes[@]} < RIG_N)) || return 1
	for n in "${nodes[@]}"; do
		! was_quorate "$n" || return 1
		status_is "$n" 'any(.problems[]; .name == "startup-wait")' true || return 1
	done
}

# harm_print SINCE UNTIL: ipmitool repeats a command if the BMC is slow, which does not count.
harm_print() {
	awk -v since="$1" -v until="$2" -v vacated="$vacated" -v condemned="$condemned" '
		$1 < since || $1 >= until { next }
		$3 == "boot" { off[$2] = 0 }
		$4 == "asked" && !off[$2]++ { print $2, "switched off" }
		$2 == "on" && !on[$3]++ { print $3, "switched on" }
		$3 == "death" && $4 != "power" && $2 != condemned { print $2, "reset itself" }
		/service ends/ && !index(vacated, substr($2, 2)) { print "service stopped" }
		/service runs twice/ { print "service twice" }' "$RIG_ST"/{events,fence.log}
	[ -n "$serving" ] || starting_partition_waits || echo "service down"
}

# fencings_expect SINCE SINCE_MS: 'why' may report any fencing that a BMC was asked for in a step.
# For a node that is already off, the agent asks only to switch it on.
fencings_expect() {
	local n
	awk -v since="$1" '
		$1 < since { next }
		$4 == "asked" { print substr($2, 2) }
		$2 == "on" { print substr($3, 2) }' "$RIG_ST"/{events,fence.log} | while read -r n; do
		truth_expect 'unknown|fence-request|fence-decision?' "$n" "$2"
	done
}

# The witnesses are the nodes that were neither stopped nor fenced.
explanation_check() {
	local asked witnesses
	asked=$(nodes_with qdiskd | sed -n 1p)
	[ -n "$asked" ] || node_boot 1
	mapfile -t witnesses < <(jq -s "[range(1; $RIG_N + 1)] - map(.node) | .[]" \
		"$RIG_ST/faults.json")
	truth_compare "${asked:-1}" "${witnesses[@]}"
}

run() {
	local kind=${1%-*} steps step number=0 since since_ms until watcher
	local vacated condemned in_standby='' maintenance=off serving='' failures=0
	IFS=, read -ra steps <<< "$2"
	cluster_make "$1" "${steps[0]}" 1
	# The rig shortens this default, which lets nodes start some seconds apart without fencing.
	administer crm_attribute --name dc-deadtime --update 20s
	exec 7< "$RIG_ST/page.log"
	come_to_rest
	refute grep death "$RIG_ST/events"
	truth_begin
	servers_watch &
	watcher=$!
	until=$(rig_now)
	for step in "${steps[@]:1}"; do
		since=$until since_ms=$(wall_ms) vacated='' condemned='' number=$((number + 1))
		mark "step $number $step"
		"step_${step%:*}" "${step#*:}"
		come_to_rest
		until=$(rig_now)
		diag "step $number $step ends at $SECONDS s; serving node: ${serving:-none}"
		harm_print "$since" "$until" | sed "s/^/harm $number $step /"
		fencings_expect "$since" "$since_ms"
	done
	kill "$watcher"
	! has_disk || assert_no_split_brain
	if has_disk && explanation_check; then echo "why agrees"; fi
}

set -eE
trap 'echo "failed: $BASH_COMMAND"; logs_print' ERR
run "$@"
logs_print || :
echo finished
