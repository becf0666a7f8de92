# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# scenario.sh: run scenarios. A scenario is a shell function that yields one TAP result. Sourced by
# rig.sh.

# shellcheck source=tests/lib/rig/stalls.sh
. "$(dirname "${BASH_SOURCE[0]}")/stalls.sh"
# shellcheck source=tests/lib/rig/harm.sh
. "$(dirname "${BASH_SOURCE[0]}")/harm.sh"

# scenario NAME: run the function NAME in a subshell with "set -e", so that the first failing
# command fails the scenario. The function finds its start time in $since. Afterward, check that the
# rig has recorded no harm since the previous check; see harm.sh.
#
# Every failure is final, except a deadline of "await" that has passed while the machine or a plain
# LUN stalled for more than half an interval. tests/lib/tools/run then repeats the script once, when
# no other test is running. Not even that is repeated after harm, or after the reset of a running node.
#
# On every failure, print the failing line and save the logs, the samples and the disk image.
scenario() {
	local began=$SECONDS from=${SCENARIO_CHECKED_UNTIL:-0} status
	lateness_begin
	scenario_try "$1"
	status=$?
	lateness_end
	lun_release
	SCENARIO_CHECKED_UNTIL=$(rig_now)
	no_harm_since "$from" || status=1
	if [ $status = 0 ]; then
		ok "$1"
	else
		# Print the details first: the runner takes the lines before a failure as its reason.
		scenario_save "$1"
		[ $status != "$DEADLINE_PASSED" ] || ! no_running_node_was_reset || retry_if_stalled "$1" "$LATE_MS"
		not_ok "$1"
		scenario_reset
	fi
	diag "took $((SECONDS - began)) s"
}

# scenario_try NAME: return the status of the first command of the function that fails.
scenario_try() {
	local status
	mark "scenario $1"
	(
		set -eE
		trap 'status=$?; trap - ERR; [ "$BASH_SUBSHELL" -gt 1 ] || diag "failed: ${FUNCNAME[0]:-} line $LINENO: $BASH_COMMAND (status $status)"' ERR
		since=$(rig_now)
		"$1"
	)
}

# set_up COMMAND...: run a step that the scenarios depend on, and end the script if it fails. Any failure
# of that step counts like a scenario's missed deadline.
set_up() {
	lateness_begin
	"$@" || set_up_failed "$*"
	lateness_end
}
set_up_failed() {
	lateness_end
	scenario_save set_up
	! may_be_repeated "${SCENARIO_CHECKED_UNTIL:-0}" || retry_if_stalled "$1" "$LATE_MS"
	echo "Bail out! $1 has failed"
	exit 99
}

# scenario_long NAME: run the scenario only if RIG_LONG is set, as in "make soak SOAK=rounds".
scenario_long() { ! long_or_skip "$1" || scenario "$1"; }

# This hook repairs the rig after a failed scenario, so that the next one does not fail as well. A
# test script may override it.
scenario_reset() { :; }

# Copy the files that explain the failure, and print their last lines.
scenario_save() {
	local kept n
	kept=$(mktemp -d "${RIG_FAILED:-/tmp}/qdisk-failed.$1.XXXXXX") || return
	chmod 755 "$kept"
	cp "$RIG_ST"/{events,fence.log,rig.out,lun.img,lun.status} "$kept/" 2> /dev/null
	samples_since 0 > "$kept/samples" 2>&1
	for n in $(seq "$RIG_N"); do
		mkdir "$kept/n$n"
		cp -L "$RIG_ST/n$n"/{*.log,*.out,*.conf,samples,console,power} "$kept/n$n/" 2> /dev/null
		if node_on "$n"; then
			quorumtool "$n" > "$kept/n$n/quorumtool" 2>&1
			[ ! -x "$RIG_BUILD/qdisk-tool" ] || node_exec "$n" timeout 5 "$RIG_BUILD/qdisk-tool" status --json > "$kept/n$n/status.json" 2>&1
		fi
		[ ! -s "$kept/n$n/qdiskd.out" ] || tail -n 12 "$kept/n$n/qdiskd.out" | sed "s/^/# n$n qdiskd: /"
	done
	tail -n 12 "$kept/samples" | sed 's/^/# /'
	tail -n 8 "$kept/events" | sed 's/^/# /'
	diag "the logs are in $kept"
}
