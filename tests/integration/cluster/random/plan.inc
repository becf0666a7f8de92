# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# Generates the plan for a campaign of random faults from a seed, before anything runs.
#
#	plan_draw SEED CAMPAIGN > FILE
#
# The same seed and campaign number always produce the same file. A plan can also be written or
# shortened manually. It has three kinds of lines:
#
#	rig NODES [KEY=VALUE...]
#		The cluster; see conf_defaults. A dead node boots after respawn=SECONDS.
#	storm
#		Starts a group of faults that are close in time.
#	AT KIND TARGET FOR
#		A fault of faults.sh that begins AT ms into the storm and lasts FOR ms.
#		The target "m" is the node that is master when the storm begins.

PLAN_STORMS=6
PLAN_FAULTS_MAX=4

# random_seed SEED CAMPAIGN seeds the generator. "random N" then sets $RND to a number in [0, N).
# The generator is splitmix64, so every machine produces the same sequence. Do not call it in a
# subshell, which would lose the new state.
random_seed() {
	RND_STATE=$(($1 * 1000003 + $2))
	random 2
}
random() {
	local z
	RND_STATE=$((RND_STATE + 0x9E3779B97F4A7C15))
	z=$(((RND_STATE ^ (RND_STATE >> 30 & 0x3FFFFFFFF)) * 0xBF58476D1CE4E5B9))
	z=$(((z ^ (z >> 27 & 0x1FFFFFFFFF)) * 0x94D049BB133111EB))
	z=$((z ^ (z >> 31 & 0x1FFFFFFFF)))
	RND=$(((z >> 1 & 0x7FFFFFFFFFFFFFFF) % $1))
}

# random_of WORD...: set $RND to one of the arguments.
random_of() {
	random $#
	shift "$RND"
	RND=$1
}

plan_draw() {
	local nodes interval tko token lun i
	random_seed "$1" "$2"
	plan_rig
	for ((i = 0; i < PLAN_STORMS; i++)); do
		echo storm
		plan_storm
	done
}

# Choose the cluster size and the timings. tko is 8 or 10, with matching values of tko_up,
# upgrade_wait and master_wait. The quorum disk has from one vote up to enough for a sole survivor.
# Two-node clusters sometimes leave the votes unset, which makes qdiskd enable master_wins.
plan_rig() {
	local more
	random 4
	nodes=$((2 + RND))
	random_of 100 100 120 160 240
	interval=$RND
	random_of 8 8 10
	tko=$RND
	[ "$tko" = 8 ] && more="tko=8 tko_up=2 upgrade_wait=2 master_wait=3" || more="tko=10 tko_up=3 upgrade_wait=2 master_wait=5"
	token=$((interval * (tko == 8 ? 15 : 20)))
	random $((nodes - 1))
	more="$more votes=$((RND < 2 ? nodes - 1 : RND - 1))"
	random 2
	[ "$nodes" != 2 ] || [ "$RND" = 0 ] || more="$more votes_unset=1"
	random_of 512 4096
	more="$more sector=$RND"
	random_of plain faulty faulty
	lun=$RND
	more="$more lun=$lun"
	random_of 0.3 1.5 $((token * 22 / 10000 + 1))
	echo "rig $nodes interval=$interval token=$token $more respawn=$RND"
}

# Choose the faults of one storm. A kind that is listed several times is that much more likely.
plan_storm() {
	local i count at=0 kind lun_kinds=
	[ "$lun" = plain ] || lun_kinds="lunhang lunhang lunhang lunslow lunslow luneio luneio"
	random $PLAN_FAULTS_MAX
	count=$((1 + RND))
	for ((i = 0; i < count; i++)); do
		# shellcheck disable=SC2086	# a list of words
		random_of kill kill stop stop stop freeze freeze power power restart leave \
			cable cable oneway pair split split split cskill csleave csstop csstop storm conf conf \
			nofence nofence $lun_kinds
		kind=$RND
		plan_target "$kind"
		target=$RND
		plan_duration
		echo "$at $kind $target $RND"
		random $((2 * tko * interval))
		at=$((at + RND / (1 + RND % 5)))
	done
}

plan_target() {
	local a b
	case $1 in
	nofence) RND=- ;;
	split) plan_groups ;;
	oneway | pair)
		random "$nodes"
		a=$((RND + 1))
		random $((nodes - 1))
		b=$((RND + 1 + (RND + 1 >= a)))
		[ "$1" = pair ] && RND=$a=$b || RND="$a>$b"
		;;
	*)
		random $((nodes + 2))
		[ "$RND" -lt "$nodes" ] && RND=$((RND + 1)) || RND=m
		;;&
	lun*)
		a=$RND
		random 8
		[ "$RND" = 0 ] && RND=all || RND=$a
		;;
	esac
}

# Split the nodes into two or three partitions. The first two are never empty.
plan_groups() {
	local n first groups=()
	random "$nodes"
	first=$RND
	for ((n = 0; n < nodes; n++)); do
		if [ "$n" -lt 2 ]; then RND=$((n * 2)); else random 5; fi
		groups[RND / 2]+=",$(((n + first) % nodes + 1))"
	done
	RND="${groups[0]#,}/${groups[1]#,}${groups[2]:+/${groups[2]#,}}"
}

# Choose a duration from one of three ranges: too short to be noticed, close to heartbeat_timeout,
# or longer, up to beyond the time that corosync needs for a membership change.
plan_duration() {
	random 10
	if [ "$RND" -lt 4 ]; then
		random $((4 * interval))
	elif [ "$RND" -lt 7 ]; then
		random $((4 * interval))
		RND=$((RND + (tko - 2) * interval))
	else
		random $((token * 22 / 10))
		RND=$((RND + tko * interval))
	fi
}
