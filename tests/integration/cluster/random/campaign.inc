# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2034,SC2154	# variables from and for the files sourced beside this one
# Runs a plan of random faults (see plan.inc) on a fresh test cluster. Needs cluster.sh, faults.sh
# and judge.inc.
#
# A plan consists of storms, which are groups of faults that are close in time. Each storm starts in
# a healthy cluster, injects its faults, clears them, and waits for the cluster to recover. The
# checks in judge.inc then evaluate it.
#
# The protocol is safe only with a watchdog: a node must be reset if it is paused, or its daemon is
# stalled or dead, for heartbeat_timeout (tko * interval). This script acts as that watchdog unless
# NO_GUARD is set.

declare -A SILENT_SINCE=() # per node: when a fault stopped its heartbeats, in microseconds
declare -A SILENT_HEARTBEAT=() # per node: its heartbeat sequence number when that fault ended

now_us() { NOW=${EPOCHREALTIME/./}; }

# campaign_play PLAN: succeed if no property was violated. Otherwise $CAMPAIGN_WHY has the reason.
campaign_play() {
	local storm=0 line word rest plan
	CAMPAIGN_WHY=
	STORM_FAULTS=()
	STORM_SINCE=0
	STORM_VICTIMS=' '
	mapfile -t plan < "$1"
	for line in "${plan[@]}"; do
		read -r word rest <<< "$line"
		case $word in
		rig) campaign_begin "$rest" || return 1 ;;
		storm)
			storm_finish "$storm" || return 1
			storm=$((storm + 1))
			;;
		[0-9]*) STORM_FAULTS+=("$word $rest") ;;
		esac
	done
	storm_finish "$storm" && campaign_end
}

# campaign_begin "NODES KEY=VALUE...": boot the nodes, label the quorum disk and start the daemons.
campaign_begin() {
	local word nodes='' respawn=1 settings=()
	for word in $1; do
		case $word in
		respawn=*) respawn=${word#*=} ;;
		*=*) settings+=("$word") ;;
		*) nodes=$word ;;
		esac
	done
	cluster_start "$nodes" "${settings[@]}"
	CAMPAIGN_BOUND=$((RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S + ${respawn%.*}))
	CAMPAIGN_GUARD_US=$((CONF_tko * CONF_INTERVAL_MS * 1000))
	for word in $(all_nodes); do node_respawn "$word" "$respawn"; done
	# shellcheck disable=SC2046	# a list of words
	keeper_start $(all_nodes)
	STORM_SINCE=$(rig_now)
	campaign_whole || campaign_fails "the cluster does not start within $CAMPAIGN_BOUND s"
}

# Record a violation and fail. Only the first violation is kept for the report.
campaign_fails() {
	: "${CAMPAIGN_WHY:=$*}"
	mark "violated: $*"
	return 1
}

# Stop all daemons, and check that they exit cleanly.
campaign_end() {
	local n
	STORM_SINCE=$(rig_now)
	STORM_VICTIMS=' '
	mark "clean stop of all"
	for n in $(all_nodes); do fault_begin leave "$n"; done
	for n in $(all_nodes); do
		await 30 daemon_stopped "$n" || campaign_fails "the daemon of n$n does not stop" || return 1
	done
	storm_judge
}
daemon_stopped() { ! node_exec "$1" test -e /run/rig-qdiskd.pid; }

# --- Waiting for a healthy cluster

campaign_whole() {
	local limit
	now_us
	limit=$((NOW + CAMPAIGN_BOUND * 1000000))
	until cluster_agrees; do
		now_us
		[ "$NOW" -lt "$limit" ] || return 1
		nap 0.2
	done
	MASTER=$(master_of 1)
}

cluster_agrees() {
	# shellcheck disable=SC2046	# a list of words
	if [ -n "$CONF_votes_unset" ]; then two_agree; else agree $(all_nodes); fi
}

# --- storms

# storm_finish NUMBER: run and evaluate the storm whose faults have been read from the plan.
storm_finish() {
	[ "$1" != 0 ] || return 0
	storm_play "$1"
	storm_judge && storm_ends_whole "$1"
}

storm_ends_whole() {
	[ -n "$STORM_WHOLE_MS" ] || campaign_fails "not whole again $CAMPAIGN_BOUND s after storm $1"
}

storm_play() {
	local began at what kind target action order
	STORM_SINCE=$(rig_now)
	mark "storm $1, master n$MASTER"
	storm_victims_set
	now_us
	began=$NOW
	mapfile -t order < <(storm_order)
	for action in "${order[@]}"; do
		read -r at what kind target <<< "$action"
		storm_wait $((began + at * 1000))
		guard_note "$what" "$kind" "$target"
		"fault_$what" "$kind" "$target"
	done
	STORM_FAULTS=()
	SILENT_SINCE=() SILENT_HEARTBEAT=()
	faults_clear
	now_us
	began=$NOW
	STORM_WHOLE_MS=
	campaign_whole || return 0
	now_us
	STORM_WHOLE_MS=$(((NOW - began) / 1000))
	mark "whole again after $STORM_WHOLE_MS ms"
}

# Print the start and the end of each fault in chronological order: "AT begin|end KIND TARGET".
storm_order() {
	local fault at kind target lasts
	for fault in "${STORM_FAULTS[@]}"; do
		read -r at kind target lasts <<< "$fault"
		[ "$target" != m ] || target=$MASTER
		echo "$at begin $kind $target"
		echo "$((at + lasts)) end $kind $target"
	done | sort -s -n -k 1,1
}

# Set STORM_VICTIMS to the nodes that may legitimately be evicted, fenced or reset in this storm.
storm_victims_set() {
	local what kind target
	STORM_VICTIMS=' '
	while read -r _ what kind target; do
		[ "$target" != all ] || target=$(all_nodes)
		case $what-$kind in
		begin-kill | begin-stop | begin-freeze | begin-power | begin-lun*) STORM_VICTIMS="$STORM_VICTIMS$target " ;;
		esac
		[ "$what" = end ] || count_add "$kind" 1
	done < <(storm_order)
}

# storm_wait TIME: act as the watchdog until this time, in microseconds since the epoch.
storm_wait() {
	while now_us; [ "$NOW" -lt "$1" ]; do
		guard_look
		if [ $(($1 - NOW)) -gt 20000 ]; then nap 0.02; else nap 0.002; fi
	done
	[ $((NOW - $1)) -lt 50000 ] || mark "the next comes $(((NOW - $1) / 1000)) ms late"
}

# --- the watchdog

# guard_note begin|end KIND TARGET: track the faults that stop a node's heartbeats. The watchdog
# keeps counting down after the fault has ended, until a new heartbeat reaches the disk.
guard_note() {
	case $2 in
	kill | stop | freeze) ;;
	*) return 0 ;;
	esac
	if [ "$1" = begin ]; then
		! node_off "$3" || return 0
		: "${SILENT_SINCE[$3]:=$NOW}"
		SILENT_HEARTBEAT[$3]=
	else
		SILENT_HEARTBEAT[$3]=$(heartbeat_seq_of "$3")
	fi
}

# Print the heartbeat sequence number in the node's status block. An eviction does not change it.
heartbeat_seq_of() { od -A n -t x8 -j $(($1 * 4096 + 128)) -N 8 "$RIG_LUN"; }

guard_look() {
	local n
	[ -z "${NO_GUARD:-}" ] || return 0
	for n in "${!SILENT_SINCE[@]}"; do
		if node_off "$n" || { [ -n "${SILENT_HEARTBEAT[$n]}" ] && [ "$(heartbeat_seq_of "$n")" != "${SILENT_HEARTBEAT[$n]}" ]; }; then
			unset "SILENT_SINCE[$n]"
		elif [ $((NOW - SILENT_SINCE[$n])) -ge "$CAMPAIGN_GUARD_US" ]; then
			mark "n$n watchdog resets"
			count_add watchdog 1
			node_reset "$n"
			unset "SILENT_SINCE[$n]"
		fi
	done
}
