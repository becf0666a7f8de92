#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# report.sh FOLDER FAULT [SECONDS [NODES]]: inject one fault into a real cluster, and save the
# output of `qdisk-tool why --html` and `--since` in FOLDER, to test whether a reader can
# diagnose it.
#
# FAULT is one of the following, any other from tests/lib/rig/faults.sh, or "random":
#	power 2		cut its power			cable 2		disconnect its network
#	lunhang 2	hang its disk path		luneio 2	fail its disk path
#	freeze 2	pause the node			score 2		fail its heuristic
#	kill 2		kill its qdiskd			cskill 2	kill its corosync
#	split 1,2/3	partition the network		leave 2		stop it cleanly
# "master" in place of a node ID means the current master. The fault lasts for SECONDS (default 20),
# and the cluster then gets the same time to recover.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../integration/cluster/cluster.sh"
# shellcheck source=tests/lib/rig/faults.sh
. "$(dirname "$0")/../lib/rig/faults.sh"
export RIG_LIMIT=${RIG_LIMIT:-300}
[ $# -ge 2 ] || { sed -n '3,14s/^# \?//p' "$0"; exit 2; }
cluster_enter "$@"

folder=$1 fault=$2 lasts=${3:-20} nodes=${4:-3}
[ "$fault" != random ] || fault=$(shuf -n 1 -e "power 2" "power master" "cable 2" "cable master" "lunhang 2" \
	"luneio master" "freeze 2" "score 2" "kill 2" "cskill master" "split 1/2,3" "leave master")

# The fault "score" removes the file that the node's heuristic tests for.
fault_starts() {
	case $1 in
	score) node_exec "$2" rm /run/healthy ;;
	*) fault_begin "$@" ;;
	esac
}
fault_stops() {
	case $1 in
	score) ! node_on "$2" || node_exec "$2" touch /run/healthy ;;
	*) fault_end "$@" ;;
	esac
}

# tell_all NODE: save the node's events and report, the disk image and the actual faults in $folder.
tell_all() {
	node_exec "$1" "$RIG_BUILD/qdisk-tool" why --since 1d > "$folder/events.txt" 2>&1
	node_exec "$1" "$RIG_BUILD/qdisk-tool" why --html > "$folder/report.html"
	cp "$RIG_LUN" "$folder/lun.img"
	grep -E 'fault|power|cable|lun|split|death' "$RIG_ST/events" > "$folder/solution.txt"
}

cluster_start "$nodes" lun=faulty default_times=1 token= votes=$((nodes - 1)) \
	"heuristics=$([[ $fault != score* ]] || echo '<heuristic program="test -e /run/healthy" interval="1" tko="2"/>')"
for n in $(all_nodes); do node_exec "$n" touch /run/healthy; done
# shellcheck disable=SC2046	# a list of words
keeper_start $(all_nodes)
await 180 nodes_quorate "$(all_members)" || exit 1
nap 5
read -r what whom <<< "${fault/master/$(a_master)}"
for n in $(all_nodes); do node_respawn "$n" 8; done
mark "fault $what $whom"
fault_starts "$what" "$whom"
nap "$lasts"
mark "fault ends"
fault_stops "$what" "$whom"
nap "$lasts"
mkdir -p "$folder"
for n in $(all_nodes); do
	if qdiskd_running "$n"; then tell_all "$n"; break; fi
done
echo "$folder/report.html, and solution.txt"
