#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# hanging_heuristic.sh: a pair with short timeouts splits while the master's heuristic hangs. With the
# default timeout, that heuristic must be down in time for the fit node to win.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

fit_node_wins_although_the_heuristic_of_the_master_only_hangs() {
	local master fit
	for _ in 1 2 3; do
		master=$(a_master) since=$(rig_now)
		fit=$(others "$master")
		node_exec "$master" touch /run/unfit
		rig_split 1 2
		await 30 node_quorate "$fit" "$fit"
		refute sample_first "$master" "$since" 1 "$master"
		log_contains "$master" "DOWN - Exceeded timeout"
		node_exec "$master" rm /run/unfit
		rig_heal
		cluster_restore
	done
}

# trial ATTRIBUTES SETTING...: use a heuristic with these attributes, and a rig with these settings.
trial() {
	diag "$*"
	rig_stop
	cluster_start 2 "${@:2}" default_times=1 votes=1 'quorumd=reboot="0"' \
		"heuristics=<heuristic program='if test -e /run/unfit; then sleep 60; fi' $1/>"
	scenario cluster_starts
	scenario fit_node_wins_although_the_heuristic_of_the_master_only_hangs
}

trial '' token=1500
trial '' token=3000
trial '' token=3000 consensus=600 # as a pair gets it from cluster.conf
trial 'interval="1" tko="4"' token=3000 # one timeout does not use up this tko
tap_done
