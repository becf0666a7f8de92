#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# upgrade.sh: check that a rolling upgrade from the previous version keeps the quorum disk's
# vote, both by re-exec and by stopping and starting qdiskd, and that a downgrade does too.
#
# The previous version is the last release tag (v1.0.0, for example) that is reachable from HEAD. It
# is built from the git history, and the test is skipped if that is not available.
#
# One of the three nodes is shut down. The other two are then quorate only with the quorum disk's
# votes, so that even a short loss of the vote shows as a loss of quorum.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"

# The previous version as long as there is no release tag.
PINNED_COMMIT=82a9a20b0a9d

top=$(cd "$(dirname "$0")/../../../.." && pwd)
previous=$(git -C "$top" describe --tags --abbrev=0 --match 'v[0-9]*' HEAD^ 2> /dev/null) || previous=$PINNED_COMMIT
tree=$RIG_BUILD/version-$previous
if [ ! -e "$tree/built" ]; then
	git -C "$top" cat-file -e "$previous" 2> /dev/null || rig_skip "the history has no $previous"
	mkdir -p "$tree"
	git -C "$top" archive "$previous" | tar -x -C "$tree"
	nice make -C "$tree" -j 2 B=build WERROR= all > "$tree/log" 2>&1 ||
		{ tail "$tree/log" >&2; echo "Bail out! $previous does not build"; exit 99; }
	touch "$tree/built"
fi
cluster_enter "$@"
PREVIOUS=$tree/build
CURRENT=$RIG_BUILD

# programs NODE: print the directory in which the node's programs are installed.
programs() { echo "$RIG_ST/programs$1"; }

# install_version NODE BUILD: replace all of the node's programs with those in the directory BUILD.
# As after a package upgrade, a running daemon continues, and finds the new helper programs.
install_version() {
	mkdir -p "$(programs "$1")"
	find "$(programs "$1")" ! -type d -delete
	find "$2" -maxdepth 1 ! -type d -exec cp -P -t "$(programs "$1")" {} +
}

qdiskd_start() {
	local n
	for n; do
		mark "n$n qdiskd start"
		service_start qdiskd "$n" env QDISK_LIBEXECDIR="$(programs "$n")" "$(programs "$n")/qdiskd" \
			-f -c /etc/cluster/cluster.conf || return 1
	done
}

# runs_installed_version NODE: succeed if the node's daemon is the installed program. The version
# number cannot show this, because a pinned commit may have the same one.
runs_installed_version() { node_exec "$1" test "/proc/$(service_pid qdiskd "$1")/exe" -ef "$(programs "$1")/qdiskd"; }

# follower_then_master: print nodes 1 and 2 in the order that the manual recommends.
follower_then_master() { if [ "$(a_master)" = 1 ]; then echo 2 1; else echo 1 2; fi; }

# A daemon that starts within vote_expiry_wait of its corosync withholds the vote while a
# node is missing. See qdisk-protocol(7), "Restarted corosync".
corosync_start_has_aged() { [ "$(ms_between "$1" "$(rig_now)")" -gt $((CONF_VOTE_EXPIRY_MS + 1000)) ]; }

previous_version_keeps_two_of_three_nodes_quorate() {
	local started
	cluster_join 1 2 3
	started=$(rig_now)
	await $((RIG_MEMBERSHIP_S + RIG_MASTER_S)) agree 1 2 3
	qdiskd_stop 3
	corosync_stop 3
	await $((RIG_MEMBERSHIP_S + RIG_MASTER_S)) agree 1 2
	await 20 corosync_start_has_aged "$started"
}

upgrade_by_reexec_keeps_the_vote_on_all_nodes() {
	local n
	for n in $(follower_then_master); do
		install_version "$n" "$CURRENT"
		refute runs_installed_version "$n"
		node_exec "$n" "$(programs "$n")/qdisk-tool" reexec
		runs_installed_version "$n"
		await "$RIG_MASTER_S" agree 1 2
	done
	unharmed 1 2 "$since"
	no_node_died "$since"
}

# roll_by_stop_and_start BUILD: change one node after the other to this version. A node has no vote
# while its daemon is stopped, but the other node must keep its vote throughout.
roll_by_stop_and_start() {
	local n began
	for n in $(follower_then_master); do
		began=$(rig_now)
		install_version "$n" "$1"
		qdiskd_stop "$n"
		await 5 node_blocked "$n" # this proves that quorum depends on the vote
		qdiskd_start "$n"
		await "$RIG_MASTER_S" agree 1 2
		runs_installed_version "$n"
		unharmed $((3 - n)) "$began"
	done
	no_node_died "$since"
}
downgrade_by_stop_and_start_keeps_the_vote_on_the_other_node() { roll_by_stop_and_start "$PREVIOUS"; }
upgrade_by_stop_and_start_keeps_the_vote_on_the_other_node() { roll_by_stop_and_start "$CURRENT"; }

cluster_start 3 default_times=1 token=1500 transport=udpu
for node in 1 2 3; do install_version $node "$PREVIOUS"; done
scenario previous_version_keeps_two_of_three_nodes_quorate
scenario upgrade_by_reexec_keeps_the_vote_on_all_nodes
scenario downgrade_by_stop_and_start_keeps_the_vote_on_the_other_node
scenario upgrade_by_stop_and_start_keeps_the_vote_on_the_other_node
tap_done
