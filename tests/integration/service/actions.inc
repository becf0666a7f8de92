# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# actions.inc: find out what Pacemaker has done to the service after a fault, from the logs of its DCs.
#
# actions_print prints the line
#
#	actions VICTIMS ACTION...
#
# VICTIMS lists the nodes that have died, or is "-". Each ACTION is one that a survivor has run at least
# once, such as "active:db-server_post_notify_demote". The survivor is "active" if it serves in the end, and
# otherwise "passive", because Pacemaker may choose either of two replicas. Monitors are left out, and so
# are the resources that only one kind of cluster has.
# shellcheck disable=SC2154	# variables of observe.sh

# actions_extract: print "NODE ACTION" for each action in the log on standard input.
actions_extract() {
	sed -nE 's/.* Initiating [a-z_]+ operation ([^ ]+)_0 (locally )?on n([0-9]).*/\3 \1/p' |
		sed -E '/ (fence|qdisk-health)|_monitor$/d; s/:[0-9]+_/_/'
}

# The start of the service shows that the logs have the expected form.
actions_begin() {
	local n
	cat "$RIG_ST"/n?/pacemaker.log | actions_extract | grep _start > /dev/null
	for n in $(all_nodes); do log_lengths[n]=$(wc -l < "$RIG_ST/n$n/pacemaker.log"); done
}

# actions_end: write the actions since actions_begin to $RIG_ST/actions.
actions_end() {
	local n
	for n in $(all_nodes); do tail -n "+$((log_lengths[n] + 1))" "$RIG_ST/n$n/pacemaker.log"; done |
		actions_extract > "$RIG_ST/actions"
}

actions_print() {	# SINCE
	local n victims=''
	for n in $(all_nodes); do [ -z "$(node_deaths "$n" "$1")" ] || victims+=,$n; done
	echo "actions $(sed 's/^,//; s/^$/-/' <<< "$victims")" "$(awk -v victims="$victims" -v active="$serving" '
		!index(victims, $1) { print ($1 == active ? "active:" : "passive:") $2 }' "$RIG_ST/actions" | sort -u | xargs)"
}
