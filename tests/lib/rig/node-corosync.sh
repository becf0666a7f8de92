#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# node-corosync.sh: run corosync inside a node, after the wait that the packages add to its unit.
#
# An installed node cannot know whether a peer still lists it, but the samplers do. To save time, the
# wait is left out if none does.
set -u
self=$(cat /run/rig-node)

is_listed_by_a_peer() {
	for samples in "$RIG_ST"/n*/samples; do
		[ "$samples" = "$RIG_ST/$self/samples" ] ||
			awk '$3 == "quorum" { view = $6 } $3 == "end" || $3 == "dead" { view = "" } END { print view }' "$samples"
	done | grep -qw "${self#n}"
}

if is_listed_by_a_peer; then
	"$RIG_BUILD/qdisk-hold-corosync" wait
	echo "$("$RIG_BIN/mono") $self corosync released" >> "$RIG_ST/events"
fi
exec corosync -f
