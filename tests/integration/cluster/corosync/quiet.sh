#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# quiet.sh: qdiskd leaves an idle corosync alone, and still notices lost packets before corosync does. The
# transport is udpu, because knet takes a link down in both directions when it fails in one.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
cluster_enter "$@"

tokens() { node_exec 1 corosync-cmapctl -m stats -g stats.srp.orf_token_rx | sed 's/.* = //'; }

# After any message, corosync passes the token around 30 times before it holds it again.
no_message_is_sent_for_two_seconds() {
	local before
	before=$(tokens)
	nap 2
	[ $(($(tokens) - before)) -lt 30 ]
}

idle_cluster_sends_no_messages() { await 30 no_message_is_sent_for_two_seconds; }

all_probe() {
	local n
	for n in 1 2 3; do log_contains $n "the network may be partitioned" || return 1; done
}

# Only n2 finds that the token stands still. n3 and n1 keep receiving a repeated one until n2's timeout.
all_nodes_probe_after_one_way_loss_before_corosync_gives_up_the_token() {
	refute all_probe
	path_cut 1 2
	await 30 all_probe
	refute grep -q 'A processor failed' "$RIG_ST"/n?/corosync.log
}

cluster_start 3 token=10000 interval=200 transport=udpu fence=none
corosync_start 1 2 3
qdiskd_start 1 2 3
set_up await 60 agree 1 2 3
scenario idle_cluster_sends_no_messages
scenario all_nodes_probe_after_one_way_loss_before_corosync_gives_up_the_token
tap_done
