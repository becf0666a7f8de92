# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# harm.sh: search the rig's records for harm. Sourced by scenario.sh.
#
# A scenario ends at its first failing command, which may be a wait that comes before its own checks.
# These checks therefore follow every scenario and every failed setup, however it has ended.

# shellcheck source=tests/lib/rig/mounts.sh
. "$(dirname "${BASH_SOURCE[0]}")/mounts.sh"

# no_harm_since SINCE: succeed if quorum, the mounted file system and the web server have never been in
# two places at once. A scenario that provokes one of the last two sets HARM_EXPECTED to "mounts" or
# "service".
no_harm_since() {
	local status=0
	assert_no_split_brain "$1" || status=1
	[ "${HARM_EXPECTED:-}" = mounts ] || ! mounts_are_watched || mounts_never_overlap "$1" || status=1
	[ "${HARM_EXPECTED:-}" = service ] || service_never_ran_twice "$1" || status=1
	return $status
}

# service_never_ran_twice SINCE: judge the events of the agent ocf_web. The watcher of the service
# comparison also sees a database that is promoted twice, and records that itself.
service_never_ran_twice() {
	sort -n "$RIG_ST/events" | awk -v since="$1" '
		$3 == "death" || ($3 == "web" && $4 == "stop") { delete runs[$2] }
		$3 == "web" && $4 == "start" {
			for (other in runs) {
				if (other != $2 && $1 >= since) {
					print "# " $2 " has started the service while " other " ran it"
					twice = 1
				}
			}
			runs[$2] = 1
		}
		/ the service runs twice$/ && $1 >= since { print "# the service has run twice"; twice = 1 }
		END { exit twice }'
}

# no_running_node_was_reset: succeed if only the test's own power cuts have stopped a node of this rig, and
# no fence device is about to stop one. The rig cannot tell whether such a node was healthy. Earlier
# scenarios count too, because a reset that they have not noticed makes a later one miss its deadline.
no_running_node_was_reset() {
	sort -n "$RIG_ST/events" | awk '
		$3 == "boot" { runs[$2] = 1 }
		($3 == "death" || $4 == "asked") && runs[$2] && !told[$2]++ {
			print "# " $2 " was reset while it ran, so the test is not repeated"
			reset = 1
		}
		$3 == "death" || ($3 == "power" && $4 == "cut") { runs[$2] = 0 }
		END { exit reset }'
}

# may_be_repeated SINCE: succeed if repeating a test that has failed cannot hide harm. SINCE is the time of
# the last call of no_harm_since.
may_be_repeated() { no_harm_since "$1" && no_running_node_was_reset; }
