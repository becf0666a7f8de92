#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# reexec.sh: check that "qdisk-tool reexec" re-executes qdiskd from the installed binary
# without losing the vote, even on a sole survivor.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"
version=$("$RIG_BUILD/qdiskd" -V | cut -d ' ' -f 2)
next=${version%.*}.x
[ ${#next} = ${#version} ] || { echo "Bail out! no other version of the same length as $version"; exit 99; }

# install_version VERSION: atomically replace the qdiskd binary, as dpkg does, with a copy that
# reports this version.
install_version() {
	sed "s/${version//./[.]}/$1/g" "$RIG_BUILD/qdiskd" > "$RIG_ST/program/new"
	chmod 755 "$RIG_ST/program/new"
	mv "$RIG_ST/program/new" "$RIG_ST/program/qdiskd"
}
qdiskd_start() {
	local n
	for n; do
		service_start qdiskd "$n" "$RIG_ST/program/qdiskd" -f -c /etc/cluster/cluster.conf || return 1
	done
}
reexec() { node_exec "$1" "$RIG_BUILD/qdisk-tool" reexec; }
version_is() { status_is "$1" .daemon_version "$2"; }

all_agree() { two_agree; }

# Upgrade one node at a time, as the manual describes.
rolling_reexec_keeps_quorum_on_all_nodes() {
	local n
	install_version "$next"
	for n in 2 1; do
		version_is $n "$version"
		reexec $n
		version_is $n "$next"
		await "$RIG_MASTER_S" two_agree
	done
	unharmed 1 2 "$since"
	no_node_died "$since"
}

reexec_is_rejected_if_binary_is_missing_or_rejects_configuration() {
	local pid
	pid=$(service_pid qdiskd 1)
	printf '#!/bin/sh\necho "qdiskd: this is refused" >&2; exit 78\n' > "$RIG_ST/program/new"
	chmod 755 "$RIG_ST/program/new"
	mv "$RIG_ST/program/new" "$RIG_ST/program/qdiskd"
	refute reexec 1 2> "$RIG_ST/refusal"
	grep -q "refused: this is refused" "$RIG_ST/refusal"
	rm "$RIG_ST/program/qdiskd"
	refute reexec 1 2> "$RIG_ST/refusal"
	grep -q "refused: .*/program/qdiskd: \(not found\|No such file\)" "$RIG_ST/refusal"
	install_version "$version"
	[ "$(service_pid qdiskd 1)" = "$pid" ]
	two_agree
	never_lost_quorum 1 2 "$since"
}

sole_survivor_keeps_quorum_across_reexec() {
	local pid
	node_power_cut 2
	await $((RIG_MEMBERSHIP_S + RIG_MASTER_S)) agree 1
	await 10 fenced_once 2 "$since"
	since=$(rig_now)
	pid=$(service_pid qdiskd 1)
	reexec 1
	version_is 1 "$version"
	agree 1
	never_lost_quorum 1 "$since"
	[ "$(service_pid qdiskd 1)" = "$pid" ]
}

cluster_start 2 default_times=1 token=3000 votes=1 votes_unset=1
mkdir "$RIG_ST/program"
cp "$RIG_BUILD"/qdisk-{readconf,check-agents,run-agent,fence-helper} "$RIG_ST/program/"
install_version "$version"
scenario cluster_starts
scenario rolling_reexec_keeps_quorum_on_all_nodes
scenario reexec_is_rejected_if_binary_is_missing_or_rejects_configuration
scenario sole_survivor_keeps_quorum_across_reexec
tap_done
