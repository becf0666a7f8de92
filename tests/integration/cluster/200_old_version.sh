#!/bin/bash
# 200_old_version.sh: check that a cluster keeps quorum during a rolling upgrade and a downgrade.
# The old version is built from the git history, and the test is skipped if that is not available.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/cluster.sh"
OLD_COMMIT=721b758
top=$(cd "$(dirname "$0")/../../.." && pwd)
old=$RIG_BUILD/version-$OLD_COMMIT
if [ ! -x "$old/build/qdiskd" ]; then
	git -C "$top" cat-file -e $OLD_COMMIT 2> /dev/null || rig_skip "the history has no $OLD_COMMIT"
	mkdir -p "$old"
	git -C "$top" archive $OLD_COMMIT | tar -x -C "$old"
	nice make -C "$old" -j 2 all > "$old/log" 2>&1 ||
		{ tail "$old/log" >&2; echo "Bail out! $OLD_COMMIT does not build"; exit 99; }
fi
cluster_enter "$@"

old_start() {
	mark "n$1 old qdiskd start"
	service_start qdiskd "$1" env LD_PRELOAD= QDISK_LIBEXECDIR="$old/build" "$old/build/qdiskd" -f -c /etc/cluster/cluster.conf
}
tko_is() {
	local n
	for n in 1 2; do status_is $n .timings.tko "$1" || return 1; done
}

new_version_adopts_timings_of_old_version() {
	corosync_start 1 2
	old_start 1
	await 20 casts 1 1
	qdiskd_start 2
	await $((RIG_MEMBERSHIP_S + RIG_MASTER_S)) log_contains 2 "node 1 runs an older version of qdiskd, which has a node fenced that is silent on the LUN for 1600 ms"
	await 5 nodes_quorate 1,2
	tko_is 8
	await 5 status_is 2 '.nodes | map(.daemon_version // "old") | join(" ")' "old $("$RIG_BUILD/qdiskd" -V | cut -d ' ' -f 2)"
}

# The old version does not support the request, and must keep running.
reexec_of_old_version_is_rejected() {
	refute node_exec 1 "$RIG_BUILD/qdisk-tool" restart 2> "$RIG_ST/refusal"
	grep -q "the daemon that runs is older than 0.2.0; stop and start it" "$RIG_ST/refusal"
	nodes_quorate 1,2
}

# The old version has short timeouts, but does not fence a node that leaves cleanly or rejoins.
node_is_upgraded_without_a_loss_of_quorum() {
	qdiskd_stop 1
	await "$RIG_MASTER_S" casts 2 2
	old_start 1
	await "$RIG_MASTER_S" log_grown 2 "Node 1 is UP" 1
	tko_is 8
	qdiskd_stop 1
	qdiskd_start 1
	await "$RIG_MASTER_S" log_grown 2 "Node 1 is UP" 2
	await 10 tko_is 32 # no node needs the old timings now, and cluster.conf sets none
	never_lost_quorum 1 2 "$since"
	no_node_died "$since"
	no_node_fenced "$since"
}

node_is_downgraded_without_a_loss_of_quorum() {
	local ups
	ups=$(log_count 2 "Node 1 is UP")
	qdiskd_stop 1
	old_start 1
	await $((RIG_MEMBERSHIP_S + RIG_MASTER_S)) log_grown 2 "Node 1 is UP" "$ups"
	await 10 tko_is 8
	unharmed 1 2 "$since"
	no_node_died "$since"
}

# device_timeout and sync_timeout have the values that the old version generated.
cluster_start 2 default_times=1 token= votes=1 votes_unset=1 v=1400 y=3000
scenario new_version_adopts_timings_of_old_version
scenario reexec_of_old_version_is_rejected
scenario node_is_upgraded_without_a_loss_of_quorum
scenario node_is_downgraded_without_a_loss_of_quorum
tap_done
