#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# events.sh: check that qdiskd passes cluster events to the hooks in /etc/qdisk/events.d, and
# that misbehaving hooks do not affect the cluster.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

HOOKS=/etc/qdisk/events.d

# hook NODE NAME MODE: install standard input as a hook with this file mode.
hook() {
	# shellcheck disable=SC2016	# expanded in the node
	node_exec "$1" sh -c 'mkdir -p "$1" && cat > "$1/$2" && chmod "$3" "$1/$2"' sh "$HOOKS" "$2" "$3"
}
# hook_received NODE PATTERN: succeed if the hook "tell" has written a matching line.
hook_received() { node_exec "$1" grep -qE "$2" /run/told; }

hooks_receive_events_with_their_details() {
	local n m other
	for n in 1 2 3; do
		hook "$n" tell 755 <<- 'END'
			#!/bin/sh
			echo "$QDISK_EVENT $QDISK_NODE $QDISK_NODE_ID $QDISK_CLUSTER $QDISK_LOST: $QDISK_MESSAGE" >> /run/told
		END
	done
	cluster_restore
	m=$(a_master)
	other=$(a_follower 1)
	for n in 1 2 3; do
		await 15 hook_received "$n" "^started n$n $n rig 0: "
		await 15 hook_received "$n" "^master n$m $m rig "
		await 15 hook_received "$n" "^vote-back n$n $n rig 0: vote cast: this node is in the master's quorate set"
	done
	node_power_cut "$other"
	await $((3 * RIG_MASTER_S)) hook_received "$m" "^node-timed-out n$other "
	await $((3 * RIG_MASTER_S)) hook_received "$m" "^node-evicted n$other "
	await $((3 * RIG_MASTER_S)) hook_received "$m" "^node-fenced n$other $other rig 0: fence node n$other success"
	cluster_restore
	await 15 hook_received "$m" "^node-back n$other "
}

# Install a hook that never exits, one that floods its output, one that is world-writable, and one
# whose name is invalid.
misbehaving_hooks_do_not_affect_the_cluster() {
	local n late
	hook 1 hangs 755 <<< '#!/bin/sh
sleep 1000'
	hook 1 floods 755 <<< '#!/bin/sh
exec yes'
	hook 1 open 777 <<< '#!/bin/sh
touch /run/opened'
	hook 1 not.a.hook 755 <<< '#!/bin/sh
touch /run/opened'
	late=$(qdisk_status 1 .late_ticks)
	for n in $(seq 40); do service_signal qdiskd 1 HUP; nap 0.1; done
	await 120 log_contains 1 "event hooks: dropping events because the queue is full"
	await 120 log_contains 1 "event hooks: floods failed with status 124"
	refute node_exec 1 test -e /run/opened
	agree 1 2 3
	diag "late ticks: $late before, $(qdisk_status 1 .late_ticks) after"
	node_exec 1 sh -c "rm $HOOKS/hangs $HOOKS/floods"
	service_signal qdiskd 1 HUP
	await 210 log_contains 1 "event hooks: open was skipped: it and its directories must be owned by root"
}

# late_grown NODE COUNT: print by how much the node's number of late ticks exceeds COUNT.
late_grown() { echo $(($(qdisk_status "$1" .late_ticks) - $2)); }

# Request the metrics 1000 times a minute for 15 seconds, while a hook hangs. The other nodes
# provide the baseline for how many ticks are late on this machine anyway.
scrapes_and_a_hook_make_no_tick_late() {
	local before=() grown=() n
	hook 1 hangs 755 <<< '#!/bin/sh
sleep 1000'
	service_signal qdiskd 1 HUP
	for n in 1 2 3; do before[n]=$(qdisk_status "$n" .late_ticks); done
	# shellcheck disable=SC2016	# expanded in the node
	node_exec 1 sh -c 'for i in $(seq 250); do "$0" metrics > /dev/null & sleep 0.06; done; wait' "$RIG_BUILD/qdisk-tool"
	for n in 1 2 3; do grown[n]=$(late_grown "$n" "${before[n]}"); done
	diag "late ticks: ${grown[1]} on the node that is asked, ${grown[2]} and ${grown[3]} on the others"
	[ "${grown[1]}" -le $((2 * (grown[2] > grown[3] ? grown[2] : grown[3]) + 2)) ]
	node_exec 1 rm "$HOOKS/hangs"
}

cluster_start 3
scenario hooks_receive_events_with_their_details
scenario scrapes_and_a_hook_make_no_tick_late
scenario misbehaving_hooks_do_not_affect_the_cluster
tap_done
