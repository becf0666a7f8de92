# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# mounts.sh: query on which node the file system of the second LUN was mounted, and when. The data
# comes from the mountwatch process in each node (mountwatch.c). Sourced by harm.sh.

# mounts_are_watched: succeed if this rig has a second LUN.
mounts_are_watched() { [ -e "$RIG_ST/n1/mounts" ]; }

# mounts_list: print the records of all nodes in chronological order, such as "<ns> n1 mounted".
mounts_list() { sort -n "$RIG_ST"/n[0-9]*/mounts; }

# mounted_on NODE: succeed if the file system is currently mounted on the node.
mounted_on() { [ "$(awk '{ print $3 }' "$RIG_ST/n$1/mounts" | tail -n 1)" = mounted ]; }

# mounts_count SINCE: print how many times the file system has been mounted since that time.
mounts_count() { mounts_list | awk -v since="$1" '$1 >= since && $3 == "mounted" { c++ } END { print c + 0 }'; }

# mounts_never_overlap [SINCE]: succeed if the file system was never mounted on two nodes at once,
# and mountwatch is still running on every node that is on.
mounts_never_overlap() {
	mounts_list | awk -v since="${1:-0}" '
		$3 == "mounted" {
			on[$2] = 1
			n = 0
			for (k in on) n += on[k]
			if (n > 1 && $1 >= since) { print "# mounted on " n " nodes at " $1 " (" $2 ")"; bad = 1 }
		}
		$3 == "unmounted" || $3 == "dead" { on[$2] = 0 }
		END { exit bad }' && watchers_running mountwatch
}
