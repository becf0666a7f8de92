#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# playground.sh: play with "make playground" through its standard input, and then kill its shell.
# shellcheck source=tests/lib/rig/rig.sh
. "$(dirname "$0")/../../../lib/rig/rig.sh"
privileges_needed
[ -c /dev/fuse ] || skip_all "no /dev/fuse"
output=$(mktemp) || exit 99
trap 'rm -f "$output"' EXIT

# ---- These functions run in the playground's shell ----

# shows PATTERN: wait until the output of "show" matches.
shows() {
	local end=$((SECONDS + 180))
	until [[ $(show) == *$1* ]]; do
		[ $SECONDS -lt $end ] || { show; exit 1; }
		sleep 1
	done
}

pacemaker_is_complete() { until "$1" crm_mon -1 | grep -q 'Started: . n1 n2'; do sleep 1; done; }

# service_moves FROM TO PART
service_moves() {
	fail "$1" "$3"
	shows "answers from $2*Failed: *$1 $3"
	restore "$1" "$3"
	shows '1,2 *3/3 *yes*1,2 *3/3 *yes'
	pacemaker_is_complete "$2"
	echo "the service has survived the $3"
}

session() {
	echo "directories: $RIG_TOP $RIG_CGROUP"
	n1 cman_tool status
	fail n3 power
	service_moves n1 n2 cable
	n2 qdisk-tool why
	service_moves n2 n1 power
	service_moves n1 n2 disk
	local before
	before=$(show | grep 'Went down')
	service_moves n2 n1 router
	[ "$(show | grep 'Went down')" != "$before" ] || echo "the unfit node has kept running"
	man -w qdisk-setup
	n2 systemctl stop pacemaker && n2 cman_tool leave && n2 cman_tool join -P &&
		n2 systemctl start pacemaker && pacemaker_is_complete n1 && echo "n2 has rejoined"
	kill -KILL $$
}

# ---- The results ----

output_has() { grep -q -- "$1" "$output"; }

nothing_is_left() {
	local top cgroup
	read -r _ top cgroup < <(grep ^directories: "$output") && [ ! -e "$top" ] && [ ! -e "$cgroup" ] &&
		! grep -qsF "RIG_TOP=$top" /proc/[0-9]*/environ && [[ $(losetup) != *"$top"* ]]
}

{
	declare -f shows pacemaker_is_complete service_moves session
	echo session
} | timeout 900 "$RIG_DIR/../../demo/playground/start.sh" > "$output" 2>&1
sed 's/^/# /' "$output"
check commands_run_on_a_node output_has '^Total votes: 3$'
check unknown_node_is_refused output_has '^usage: fail'
check why_explains_the_fencing output_has '^n1 was fenced'
for part in cable power disk router; do
	check "service_moves_and_node_rejoins_after_a_failure_of_the_$part" output_has "has survived the $part"
done
check unfit_node_is_not_reset output_has '^the unfit node has kept running'
check manual_is_found output_has '/man7/qdisk-setup.7$'
check node_leaves_as_cman_tool_advises output_has '^n2 has rejoined'
check killed_shell_leaves_nothing_behind await 30 nothing_is_left
tap_done
