#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Injects the transient faults of normal operation into a cluster with default settings, and
# measures their impact: nodes lost, time without quorum, master changes and withdrawn votes. Each
# fault is a test that fails if the impact is greater than allowed, and a row in the table printed
# at the end. Run it with "make soak SOAK=everyday". Needs root and /dev/fuse.
#
# Environment: RIG_LONG         run all faults, with two and three nodes; takes more than an hour
#              EVERYDAY_ONLY    run only the tests whose names match this pattern
#              EVERYDAY_MINUTE  length of a "minute" in seconds (default 60), for shorter runs
# shellcheck source=tests/integration/cluster/failover.inc
. "$(dirname "$0")/../cluster/failover.inc"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
# shellcheck source=tests/integration/transient_faults/cost.inc
. "$RIG_DIR/../../integration/transient_faults/cost.inc"
# shellcheck source=tests/integration/transient_faults/disturb.inc
. "$RIG_DIR/../../integration/transient_faults/disturb.inc"
[ -c /dev/fuse ] || skip_all "no /dev/fuse"
export RIG_LIMIT=${RIG_LIMIT:-580}
if [ -n "${RIG_LONG:-}" ]; then
	RIG_LIMIT=14400
	pacemaker_needed busybox mkfs.ext4 nft
fi
cluster_enter "$@"
minute=${EVERYDAY_MINUTE:-60}

# --- clusters

# cluster_is NODES [key=value...]: define the cluster for the following rows. It is booted when the
# first of them runs. The caller may then set PREPARE to commands to run before the daemons start,
# and DOWN to a node to shut down.
cluster_is() {
	CLUSTER=("$@")
	UP=$(seq -s ' ' "$1")
	PREPARE='' DOWN='' BOOTED='' PACEMAKER=''
}

cluster_boots() {
	local n step
	[ -z "${RIG_ST:-}" ] || rig_stop
	if [ -n "$PACEMAKER" ]; then
		failover_boot token= default_times=1 "${CLUSTER[@]:1}"
		services_configure
	else
		cluster_start "${CLUSTER[@]}" token= default_times=1 lun=faulty
		gateway_build
		for n in $(all_nodes); do node_install "$n" "$RIG_DIR"/../../../heuristics/qdisk-* /usr/share/qdisk/heuristics; done
	fi
	rig_spawn "$RIG_BIN/pulse" "$RIG_ST/pulse"
	for step in $PREPARE; do $step; done
	[ -z "$DOWN" ] || node_shuts_down "$DOWN"
	BOOTED=yes
}

# Configure the services, with the health resource agent set up as its manual page describes.
services_configure() {
	health_configure
	client_start
}

# Shut a node down in the same order as "systemctl poweroff".
node_shuts_down() {
	everybody_in
	qdiskd_stop "$1"
	corosync_stop "$1"
	node_power_cut "$1"
	UP=$(others "$1")
}

# Bring all nodes of $UP into one healthy cluster.
everybody_in() {
	if [ -n "$PACEMAKER" ]; then
		cluster_restore
	else
		# shellcheck disable=SC2086	# lists of words
		cluster_join $UP && await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) together $UP
	fi
}

# --- rows

# row NAME MAY OWN COMMAND...: run one fault as a test. MAY is the allowed impact and OWN the node
# with the fault; see cost.inc. The arguments "master", "follower" and "all" are replaced by the
# nodes that currently have that role.
#
# As with a scenario, only a disturbance that has gone wrong or a missed deadline can be repeated; see row_judge.
row() {
	local name=$1 n
	# shellcheck disable=SC2053	# a pattern is intended
	[[ $name == ${EVERYDAY_ONLY:-*} ]] || return 0
	[ -n "$BOOTED" ] || cluster_boots
	cost_none
	row_play "$@"
	diag "$name: ${WHY:-$SEEN}"
	table_row "$name" "$2" "$VERDICT" >> "$RIG_TOP/table"
	if [ "$VERDICT" = ok ]; then
		ok "$name"
		return
	fi
	scenario_save everyday
	[ "$VERDICT" != busy ] || ! may_be_repeated 0 || retry_alone "$name: $WHY"
	not_ok "$name"
	for n in $UP; do node_off "$n" || node_power_cut "$n"; done
}
row_long() { ! long_or_skip "$1" || row "$@"; }

# row_play NAME MAY OWN COMMAND...: run the fault once, and set VERDICT and its reason WHY.
row_play() {
	local may=$2 own words
	VERDICT=FAIL WHY="the cluster is not whole to begin with"
	everybody_in || return
	read -r own words <<< "$(roles "${@:3}")"
	SEEN='' SETTLED=yes FAULT_OVER_MS=0
	mark "row $1"
	cost_begin
	# shellcheck disable=SC2086	# a list of words
	$words || SEEN=
	lun_release
	settle || SETTLED=
	cost_take
	row_judge "$may" "$own"
}

roles() {
	local word master
	master=$(master_of "${UP%% *}")
	for word; do
		case $word in
		master) echo "$master" ;;
		follower) tr ' ' '\n' <<< "$UP" | grep -vx "$master" | head -n 1 ;;
		all) comma "$UP" ;;
		*) echo "$word" ;;
		esac
	done | xargs
}

# row_judge MAY OWN: pass if the impact was acceptable, however busy the machine was. The verdict is
# "busy" if the fault has lasted longer than the daemon promises to tolerate. It is also "busy" if the
# machine was late by more than one interval, and the fault was not seen or the nodes were slow to agree.
row_judge() {
	WHY=$(cost_beyond "$1" "$2" | paste -s -d , | sed 's/,/, /g')
	if ! no_harm_since 0; then
		WHY="there was harm"
	elif [ -z "$WHY" ] && [ -n "$SEEN" ]; then
		VERDICT=ok
	elif [ "$FAULT_OVER_MS" -gt "$CONF_INTERVAL_MS" ]; then
		VERDICT=busy WHY="the disturbance lasted $FAULT_OVER_MS ms longer than it should: $WHY"
	elif [[ -z $WHY || $WHY == "no agreement afterwards" ]]; then
		: "${WHY:=the disturbance was not seen}"
		[ "$COST_LATE_MS" -le "$CONF_INTERVAL_MS" ] ||
			VERDICT=busy WHY="a process waited $COST_LATE_MS ms for a processor: $WHY"
	fi
}

# --- the table

# paths_hang SUFFIX MAY NODE...: hang each node's path for 1, 6 and 30 s. MAY applies to the 30 s.
paths_hang() {
	local where=$1 long=$2 who
	for who in "${@:3}"; do
		row "path of the $who hangs for 1 s$where" "no service stops" "$who" path_hangs "$who" 1
		row "path of the $who hangs for 6 s$where" "no service stops" "$who" path_hangs "$who" 6
		row_long "path of the $who hangs for 30 s$where" "$long" "$who" path_hangs "$who" 30
	done
}

# lun_trouble SUFFIX: imitate a controller failover and an overloaded storage array.
lun_trouble() {
	local who ms
	row_long "every path hangs for 6 s$1" "no service stops" - path_hangs all 6
	row_long "every path hangs for 30 s$1" "no service stops" - path_hangs all 30
	for ms in 100 400 900 2000; do
		for who in master follower all; do
			row_long "I/O takes $ms ms for ${minute} s, $who$1" "$([ $ms = 2000 ] && echo "master, vote" || echo nothing)" \
				"$who" path_slow "$who" $ms "$minute"
		done
	done
}

# A pause must exceed the token timeout. It must also leave two seconds of token + consensus, in which
# corosync's links come back, or corosync drops the node with or without a quorum disk. A paused
# master passes its role to the peer that has begun to bid.
two_nodes() {
	cluster_is 2 votes=1 votes_unset=1
	paths_hang "" "master, vote" master follower
	row "master stands still for 4 s" "no service stops" master node_is_paused master 4
	row_long "follower stands still for 4 s" nothing follower node_is_paused follower 4
	row_long "both stand still for 4 s, in turn" "no service stops" - all_stand_still 4
	lun_trouble ""
	row_long "daemon of the master is killed, away for 5 s" "master, vote" master daemon_away master kill 5
	row_long "daemon of the follower is killed, away for 5 s" "its vote" follower daemon_away follower kill 5
	row_long "daemon of the follower stops, away for 5 s" "its vote" follower daemon_away follower stop 5
}

gateway() {
	cluster_is 2 votes=1 "heuristics=<heuristic program=\"qdisk-ping $GATEWAY\"/>"
	row "processors busy four times over for 20 s" nothing - processors_busy 4 20
	row "gateway is away for 1 s" nothing - gateway_away 1
	row "gateway is away for 10 s" nothing - gateway_away 10
	row_long "gateway is away for 60 s" nothing - gateway_away 60
	row "gateway is away for the master alone" "master, service" master gateway_away_for master 10
	row_long "5 % of all pings are lost for $((10 * minute)) s" nothing - pings_get_lost 5 $((10 * minute))
}

clocks_and_disks() {
	cluster_is 2 votes=1 votes_unset=1
	PREPARE="logs_have_a_disk"
	row_long "disk of the logs full for 20 s" nothing - disk_full 1 /var/log/cluster 20
	row_long "/run full for 20 s" nothing - disk_full 1 /run 20
	cluster_is 2 votes=1 votes_unset=1
	PREPARE="clock_can_move"
	row_long "clock of the master jumps by an hour and back" nothing master clock_jumps master 3600 10
	row_long "clock of the master jumps back by an hour, and again" nothing master clock_jumps master -3600 10
	row_long "clocks of all jump by an hour and back" nothing - clock_jumps all 3600 10
}

pacemaker() {
	cluster_is 2 'quorumd=min_score="2" reboot="0"' heuristics="
		<heuristic program=\"qdisk-ping $GATEWAY\" score=\"1\"/>
		<heuristic program=\"qdisk-owner web\" score=\"1\" interval=\"1\" tko=\"1\" timeout=\"5\"/>"
	PACEMAKER=yes
	row_long "Pacemaker hangs on the master for 30 s" nothing master pacemaker_hangs master 30
	row_long "Pacemaker hangs on all nodes for 30 s" nothing - pacemaker_hangs all 30
	local name="processors busy, memory short for $((5 * minute)) s"
	if [ -d /sys/fs/cgroup/memory ]; then
		row_long "$name" nothing - memory_short_too $((5 * minute))
	else
		skip "$name" "the kernel offers no memory controller of cgroup v1"
	fi
}

three_nodes() {
	cluster_is 3 votes=2 votes_unset=1
	paths_hang ", of three" "master, vote" master follower
	row "follower stands still for 4 s, of three" nothing follower node_is_paused follower 4
	lun_trouble ", of three"
}

some_shut_down() {
	cluster_is 2 votes=1 votes_unset=1
	DOWN=2
	row_long "path of the master hangs for 1 s, the other down" nothing master path_hangs master 1
	row_long "path of the master hangs for 6 s, the other down" nothing master path_hangs master 6
	row_long "path of the master hangs for 30 s, the other down" nothing master path_hangs master 30
	cluster_is 3 votes=2 votes_unset=1
	DOWN=3
	paths_hang ", one of three down" "master, vote" master follower
	row_long "master stands still for 4 s, one of three down" nothing master node_is_paused master 4
}

gateway
two_nodes
if long_or_skip some_shut_down three_nodes clocks_and_disks pacemaker; then
	some_shut_down
	three_nodes
	clocks_and_disks
	pacemaker
fi
{ table_head; cat "$RIG_TOP/table"; } | sed 's/^/# /'
tap_done
