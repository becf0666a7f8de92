#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# routine_checks.sh: run the commands of qdisk-storage(7) and qdisk-heuristics(7), and the checks of
# qdisk-setup(7) that follow a setup, in a healthy cluster. Needs FUSE.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/integration/cluster/page.inc
. "$(dirname "$0")/../page.inc"
[ -c /dev/fuse ] || skip_all "no /dev/fuse"
cluster_enter "$@"
heuristics=$(cd "$(dirname "$0")/../../../../heuristics" && pwd)
storage() { page_follow 1 qdisk-storage.7 "$1"; }
heuristics() { page_follow 2 qdisk-heuristics.7 "$1"; }

disk_is_chosen() {
	storage "Listing the candidates"
	storage "Checking that all nodes see the disk"
	grep -q "alpha" "$RIG_ST/typed"
	storage "Testing the disk before use"
	storage "Checking the latency under load"
	grep -q "^latency.read: .* p99 " "$RIG_ST/typed"
	grep -q "^timings: .*interval " "$RIG_ST/typed"
}
nodes_could_fence() {
	page_follow 1 qdisk-setup.7 "Testing the fence devices"
	grep -q "^n2: power (fence_rig) answers" "$RIG_ST/typed"
	page_follow 1 qdisk-setup.7 "Testing a failover"
	grep -q "^Cluster rig would survive the next failure" "$RIG_ST/typed"
}
# Follow qdisk-admin(7).
# The timeouts in corosync.conf and in the old disk's label were derived from the original token.
disk_is_replaced_while_the_cluster_runs_with_another_token() {
	page_follow 1 qdisk-admin.7 "Editing corosync.conf manually"
	await $((3 * RIG_MEMBERSHIP_S)) token_is 4000
	page_follow 1 qdisk-admin.7 "Changing cluster.conf"
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) status_is 1 .label beta
	await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
	never_lost_quorum 1 2 "$since"
	no_node_died "$since"
}
token_is() { [ "$(node_exec 1 corosync-cmapctl -g runtime.config.totem.token | sed 's/.*= //')" = "$1" ]; }
heuristic_is_tried() {
	heuristics "Testing a heuristic"
	grep -q "qdisk-ping 192.0.2.1 192.0.2.2" "$RIG_ST/typed"
}

cluster_start 2 votes=1 votes_unset=1 token=3000 default_times=1 lun=faulty data=4194304 label=alpha \
	heuristics='<heuristic program="qdisk-ping 192.0.2.1 192.0.2.2"/>'
in_switch ip addr add 192.0.2.1/24 dev br0 # the first router in the page's example
for n in 1 2; do
	node_exec $n sh -c "mkdir -p /dev/mapper /usr/share/qdisk &&
		ln -sf ../qlun /dev/mapper/quorum && ln -sf ../qdata /dev/mapper/new &&
		cp -r $heuristics /usr/share/qdisk/ && ip addr add 192.0.2.1$n/24 dev eth0"
done
scenario cluster_starts
scenario disk_is_chosen
scenario nodes_could_fence
scenario heuristic_is_tried
scenario disk_is_replaced_while_the_cluster_runs_with_another_token
tap_done
