# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# old_tree.inc: find the built source tree of the previous release, which the variable OLD_TREE names.
# "make soak SOAK=upgrade" builds one. Source this file after cluster.sh.

[ -x "${OLD_TREE:-}/build/qdiskd" ] || { echo "Bail out! OLD_TREE must name a built tree of release 1.0.0"; exit 99; }
OLD_TREE=$(readlink -f "$OLD_TREE")
export OLD_TREE

# Each program must use the helpers that lie beside it.
unset QDISK_LIBEXECDIR

# with_old_release COMMAND...: make a function of the rig use or install the programs of that release.
with_old_release() { RIG_BUILD=$OLD_TREE/build RIG_HEURISTICS=$OLD_TREE/heuristics "$@"; }

# Start the qdiskd that is installed in the node, whichever its release is.
qdiskd_start() {
	local n
	for n; do
		mark "n$n qdiskd start"
		service_start qdiskd "$n" /usr/sbin/qdiskd -f || return 1
	done
}
qdiskd_without_cluster_conf() { :; }
