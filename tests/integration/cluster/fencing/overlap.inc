# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# overlap.inc: helpers that show whether the web server of the clusters in healthy.inc has run twice.
# shellcheck disable=SC2154	# $since is set for each scenario

# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "${BASH_SOURCE[0]}")/healthy.inc"

# event_time TEXT: print the time of the first event in this scenario that begins with the text.
event_time() {
	sort -n "$RIG_ST/events" | awk -v since="$since" -v text="$1" \
		'$1 >= since && index($0, $1 " " text) == 1 { print $1; exit }'
}

# event_count TEXT: print the number of such events.
event_count() {
	awk -v since="$since" -v text="$1" '$1 >= since && index($0, $1 " " text) == 1' "$RIG_ST/events" | wc -l
}

# start_follows_death NODE: succeed if the web server has started elsewhere, and only after the node died.
start_follows_death() {
	local n died started starts=0
	died=$(event_time "n$1 death")
	for n in $(all_nodes); do
		started=$(event_time "n$n web start")
		[ -n "$started" ] || continue
		[ "${died:-$started}" -lt "$started" ] || { diag "n$n has started the service while n$1 ran it"; return 1; }
		starts=$((starts + 1))
	done
	[ $starts = 1 ]
}

# is_served_without NODE: succeed if the client's last answer came from another node.
is_served_without() {
	local n
	n=$(serving_node)
	[ -n "$n" ] && [ "$n" != "$1" ]
}
