# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# sequences.inc: the fixed and the random sequences of planned work. See planned.sh.

fixed_sequences() {
	grep -v '^#' <<- END
		# Each order of stopping and starting, seconds apart.
		2,stop:12,start:12,stop:12,start:21,stop:21,start:12,stop:21,start:21
		3,stop:123,start:123,stop:132,start:231,stop:213,start:312
		3,stop:231,start:132,stop:312,start:321,stop:321,start:213
		# Minutes apart. The node that stopped first starts first, or last.
		2,stop:1,gap:120,stop:2,start:1,gap:120,start:2
		2,stop:2,gap:120,stop:1,start:1,gap:120,start:2
		3,stop:1,stop:2,gap:120,stop:3,start:1,start:2,gap:120,start:3
		3,stop:3,stop:2,stop:1,start:1,gap:120,start:2,start:3
		# A UPS shuts the machines down.
		2,shutdown:12,start:21,shutdown:21,start:2,gap:120,start:1
		3,shutdown:123,start:321,shutdown:321,start:2,gap:120,start:1,start:3
		# The software restarts on the last node.
		2,stop:2,restart_qdiskd:1,restart_pacemaker:1,restart:1,start:2
		3,stop:32,restart_qdiskd:1,restart_pacemaker:1,restart:1,start:2,start:3
		# A node stops while qdiskd is stopped on its peer.
		2,stop_qdiskd:2,stop:1,start_qdiskd:2,gap:30,start:1
		# Standby.
		2,standby:1,reboot:1,unstandby:1,standby:2,reboot:2,unstandby:2
		3,standby:1,standby:2,reboot:1,unstandby:1,reboot:3,unstandby:2
		# Maintenance mode.
		2,maintenance:on,restart:1,restart_pacemaker:2,restart:21,maintenance:off
		3,maintenance:on,restart:1,reboot:2,restart:321,maintenance:off
		# Fencing, or one device, is switched off and on.
		2,fencing:off,stop:1,fencing:on,start:1,disable_device:2,stop:2,enable_device:2,start:2
		3,fencing:off,stop:1,fencing:on,start:1,disable_device:2,stop:2,enable_device:2,start:2
		2,fencing:off,stop:21,start:1,fencing:on,start:2
		3,fencing:off,stop:321,start:1,fencing:on,start:2,start:3
		# Manual fencing.
		2,fence:1,gap:30,start:1,fence:2,restart_qdiskd:1,gap:30,start:2
		3,fence:1,gap:30,start:1,stop:3,fence:2,gap:30,start:23
	END
}

# ---- Random sequences ----
#
# The functions below share the state that the steps so far have produced:
#
#	up, down   the nodes that run the cluster software, and the others, as strings of digits
#	formed     1 if all nodes were up since Pacemaker last started from nothing, otherwise 0
#	undo       for each setting that is changed, the step that changes it back

# shuffle DIGITS: set $shuffled. A subshell would not advance the random numbers.
shuffle() {
	local rest=$1
	shuffled=''
	while [ -n "$rest" ]; do
		shuffled+=${rest:RANDOM % ${#rest}:1}
		rest=${rest//[$shuffled]/}
	done
}

# settings_offer NODE: add changes of Pacemaker's settings to $offers. A node that has left in
# maintenance mode may still run the service, so that mode ends only when all nodes are back.
settings_offer() {
	offers+=("${undo[standby]:-standby:$1}" "${undo[fencing]:-fencing:off}")
	offers+=("${undo[device]:-disable_device:$1}")
	[ -n "$down" ] || offers+=("${undo[maintenance]:-maintenance:on}"{,})
}

# Set $offers to the steps that an administrator could take now. Some are listed twice for weight.
steps_offer() {
	local n
	pick 10 30 30 120
	offers=("gap:$picked")
	shuffle "$down"
	[ -z "$down" ] || offers+=("start:${shuffled:0:1}"{,,} "start:$shuffled")
	[ -n "$up" ] || return 0
	shuffle "$up"
	n=${shuffled:0:1}
	offers+=("restart_qdiskd:$n")
	((!formed)) || settings_offer "$n"

	# A Pacemaker that starts from nothing needs its devices for the absent nodes.
	[ -z "${undo[device]:-}" ] || [ "$up" != "$n" ] || return 0
	offers+=({stop,stop,shutdown,reboot,restart,restart_pacemaker}":$n")
	[ -z "${undo[device]:-}" ] || return 0
	offers+=({stop,shutdown}":$shuffled")
	if ((formed)) && [[ $up != "$n" && -z ${undo[fencing]:-}${undo[maintenance]:-} ]]; then
		offers+=("fence:$n"{,})
	fi
}

sequence_extend() {
	local nodes=${1#*:}
	# A waiting Pacemaker fences the third node once the second gives it quorum, even without
	# a disk. If both started in one step, the result would depend on the timing.
	if [[ $1 == start:?? && -n $up ]] && ((!formed)); then
		sequence+=,start:${nodes:0:1},start:${nodes:1}
	else
		sequence+=,$1
	fi
	case $1 in
	stop:* | shutdown:* | fence:*) up=${up//[$nodes]/} down+=$nodes ;;
	start:*) down=${down//[$nodes]/} up+=$nodes ;;
	reboot:"$up" | restart:"$up" | restart_pacemaker:"$up") formed=0 ;;
	standby:*) undo[standby]=unstandby:$nodes ;;
	unstandby:*) undo[standby]='' ;;
	disable_device:*) undo[device]=enable_device:$nodes ;;
	enable_device:*) undo[device]='' ;;
	fencing:off) undo[fencing]=fencing:on ;;
	maintenance:on) undo[maintenance]=maintenance:off ;;
	fencing:on | maintenance:off) undo[${1%:*}]='' ;;
	esac
	[ -n "$up" ] || formed=0
	[ -n "$down" ] || formed=1
}

# random_sequence NODES: print six steps and any gaps, and then those that restore the cluster.
random_sequence() {
	local sequence=$1 up down='' formed=1 count=0 offers picked shuffled setting
	local -A undo=()
	up=$(seq -s '' "$1")
	while ((count < 6)); do
		steps_offer
		pick "${offers[@]}"
		sequence_extend "$picked"
		[[ $picked == gap:* ]] || count=$((count + 1))
	done
	[ -z "$down" ] || sequence_extend "start:$down"
	for setting in device fencing maintenance standby; do
		[ -z "${undo[$setting]:-}" ] || sequence_extend "${undo[$setting]}"
	done
	echo "$sequence"
}

random_sequences() {	# COUNT SEED
	local i
	RANDOM=$2
	for ((i = 0; i < $1; i++)); do random_sequence $((2 + i % 2)); done
}
