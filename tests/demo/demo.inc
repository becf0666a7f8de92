# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# demo.inc: output helpers for the demos, and an error handler that reports where a demo failed.
# Source it after rig.sh, and call demo_begin after entering the rig.

# Where a test would skip itself, a demo fails.
skip_all() {
	echo "The demo cannot run: $*. Start it through make, which installs what it needs." >&2
	exit 1
}

bold='' plain=''
if [ -t 1 ]; then bold=$'\e[1m' plain=$'\e[0m'; fi
chapter=0

say() { printf '    %s\n' "$@"; }
title() {
	chapter=$((chapter + 1))
	printf '\n%s%d. %s%s\n' "$bold" "$chapter" "$1" "$plain"
	since=$(rig_now)
}
excerpt() { sed 's/^/    | /'; }

# On any failure, print the failed command, save the logs, and exit.
demo_failed() {
	local line=$1 command=$2
	[ "$BASH_SUBSHELL" = 0 ] || return 0 # in a subshell, leave the report to the main shell
	trap - ERR
	printf '\n%sThe demo failed%s at line %s: %s\n' "$bold" "$plain" "$line" "$command"
	say "The load is $(cut -d ' ' -f 1 /proc/loadavg), on $(nproc) processors. If other work needs them, try again later."
	scenario_save demo || : # under "set -e", it would stop at the first missing file
	exit 1
}

demo_begin() {
	set -eE
	trap 'demo_failed "$LINENO" "$BASH_COMMAND"' ERR
}

# all_up: succeed if every node has the full score and sees all others as up. Quorum returns sooner
# after a repair, but qdiskd does not fence a node that has not resumed its work.
all_up() {
	local n
	for n in $(all_nodes); do status_is "$n" 'all(.nodes[], .heuristics[]; .up)' true || return 1; done
}
