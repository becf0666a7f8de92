#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# corosync_model.sh: check the simulator's model of corosync against the real corosync. Each script in
# tests/sim/model/ is run on real nodes. The events that corosync reports, their order and their timing
# must match those of the simulator. tests/sim/model/README describes the script language.
#
#	MODEL_ONLY="FILE..."	run only these scripts
#	MODEL_RECORDS=DIR	keep the recorded events in this directory
# shellcheck source=tests/lib/rig/rig.sh
. "$(dirname "$0")/../../../lib/rig/rig.sh"
MODEL_DIR=$(cd "$(dirname "$0")/../../../sim/model" && pwd)
MODEL_BIN=$(readlink -m "${MODEL_BIN:-$RIG_BUILD/tests}")
export MODEL_BIN
rig_enter "$@"
set -u

# --- quorum device clients: each node runs one model_probe, which reads commands from a FIFO

client_start() {
	local D=$RIG_ST/n$1
	[ -p "$D/probe.in" ] || mkfifo "$D/probe.in"
	node_exec "$1" setsid "$RIG_BUILD/model_probe" "$1" "$D/probe" <> "$D/probe.in" >> "$D/probe.out" 2>&1 &
	disown
	await 15 client_is_running "$1"
}
client_is_running() { node_exec "$1" pidof model_probe > /dev/null; }
# shellcheck disable=SC2016	# for the shell in the node
client_kill() { node_exec "$1" sh -c 'kill -KILL $(pidof model_probe)'; }

# tell COMMAND VALUE NODE...
tell() {
	local n
	for n in "${@:3}"; do echo "$1 $2" > "$RIG_ST/n$n/probe.in"; done
}

registered() {
	local n
	for n; do grep -q " register " "$RIG_ST/n$n/probe" || return 1; done
}

# --- the script language: each command NAME is implemented by the function word_NAME

word_device() {
	conf_set token=1000 transport=udpu expected='' votes=2 v='' y='' "$@"
	conf_write
}
word_start() {
	corosync_start "$@"
	await 45 views_are "$(tr ' ' , <<< "$*")" shown "$(tr ' ' , <<< "$*")"
}
word_register() {
	tell register "" "$@"
	[ -n "$BEGUN" ] || await 15 registered "$@"
}
word_unregister() { tell unregister "" "$@"; }
word_cast() { tell cast "$@"; }
word_once() { tell once "$@"; }
word_stale() { tell stale "$@"; }
word_wins() { tell wins "$@"; }
word_rename() { tell rename "" "$@"; }
word_mute() { tell mute "" "$@"; }
word_client() {
	local n
	for n in "${@:2}"; do "client_$1" "$n"; done
}
word_cut() {
	local side sides=()
	for side; do sides+=("${side//,/ }"); done
	rig_split "${sides[@]}"
}
# knet drops a link that works in only one direction, whereas udpu keeps using the packets it
# receives.
word_unlink() { node_exec "$1" ip route add blackhole "$RIG_NET.$2/32"; }
word_deaf() { word_unlink "$@"; }
word_heal() {
	local n
	rig_heal
	for n in $(seq "$RIG_N"); do node_exec "$n" ip route flush type blackhole; done
}
word_corosync() {
	local n
	for n in "${@:2}"; do
		case $1 in
		start) service_start corosync "$n" corosync -f ;;
		kill) service_signal corosync "$n" KILL ;;
		stop) service_signal corosync "$n" TERM ;;
		freeze) service_signal corosync "$n" STOP ;;
		thaw) service_signal corosync "$n" CONT ;;
		esac
	done
}
word_killnode() { node_exec "$1" corosync-cfgtool -k "$2" > /dev/null; }
word_begin() { :; }
word_pause() { nap "$(conf_seconds "$1")"; }
word_await() { await $((3 * ($1 / 1000 + 2))) views_are "${@:2}"; }
word_expect() { views_are "$@"; }

# views_are NODES yes|no|shown|gone MEMBERS
views_are() {
	local n v
	for n in ${1//,/ }; do
		v=$(node_view "$n")
		case $2 in
		yes) [ "$v" = "1 $3" ] ;;
		no) [ "$v" = "0 $3" ] ;;
		shown) [ "${v#* }" = "$3" ] ;;
		gone) [ "$v" = "- -" ] ;;
		esac || return 1
	done
}

# --- one script

TOO_LATE_MS=50 # an idle machine stalls for about 5 ms

# play FILE: run the script, recording a marker before each step. Fails if a step fails.
play() {
	local number=0 line step BEGUN=
	while read -r line; do
		number=$((number + 1))
		line=${line%%#*}
		read -r -a step <<< "$line"
		[ ${#step[@]} -gt 0 ] || continue
		if [ "${step[0]}" = begin ]; then
			nap 0.3 # let the setup steps settle
			BEGUN=yes
		fi
		echo "$(rig_now) step $number ${step[0]}" >> "$RIG_ST/steps"
		"word_${step[0]}" "${step[@]:1}" || { diag "line $number does not hold: $line"; return 1; }
	done < "$1"
	echo "$(rig_now) step $((number + 1)) end" >> "$RIG_ST/steps"
}

# clear: kill corosync on all nodes, repair the network, and empty the records.
clear() {
	local n
	word_heal
	for n in $(seq "$RIG_N"); do
		if service_pid corosync "$n" > /dev/null; then
			service_signal corosync "$n" KILL
			await 30 service_ended corosync "$n"
		fi
		client_is_running "$n" || client_start "$n"
	done
	await 15 views_are "$(seq -s , "$RIG_N")" gone
	for n in $(seq "$RIG_N"); do
		: > "$RIG_ST/n$n/samples"
		: > "$RIG_ST/n$n/probe"
		: > "$RIG_ST/n$n/corosync.log"
	done
	: > "$RIG_ST/steps"
}

# compared FILE: run the script on the real nodes, and succeed if the result matches the
# simulator's.
compared() {
	clear
	play "$1" || { record "$1"; return 1; }
	record "$1"
	"$RIG_BUILD/model" --compare "$1" "$(record_of "$1")"
}

# attempt FILE NAME: compare once, and set LATE_MS to the longest stall meanwhile.
attempt() {
	lateness_begin
	compared "$1" && { lateness_end; return; }
	lateness_end
	scenario_save "$2"
	diag "this machine stood still for $LATE_MS ms"
	return 1
}

# judge FILE NAME: print "ok" or "not_ok", followed by NAME. A stall makes corosync miss the model's
# deadlines, so only that comparison is repeated. These nodes have no service and no fence device.
judge() {
	if attempt "$@" ||
		{ [ "$LATE_MS" -ge $TOO_LATE_MS ] && rerun_announce "$2: the times differ after a stall" && attempt "$@"; }; then
		echo "ok $2"
	else
		echo "not_ok $2"
	fi
}

# record FILE: merge the steps and the events of all nodes into one chronological record.
record() {
	sort -n "$RIG_ST/steps" "$RIG_ST"/n?/samples "$RIG_ST"/n?/probe > "$(record_of "$1")"
	[ -z "${MODEL_RECORDS:-}" ] || cp "$(record_of "$1")" "$MODEL_RECORDS"
}
record_of() { echo "$RIG_TOP/records/$(basename "$1" .txt)"; }

name_of() {
	local name=${1##*/}
	name=${name%.txt}
	echo "corosync_and_its_model_agree_on_${name#*_}"
}

# lane NUMBER FILE...: run these scripts on a separate cluster, so that several lanes can run in
# parallel. Prints the results of "judge" and diagnostics.
lane() {
	local file name began
	RIG_COUNT=$1
	shift
	rig_start 4 token=1000 transport=udpu
	for file; do
		began=${EPOCHREALTIME/./}
		name=$(name_of "$file")
		judge "$file" "$name"
		diag "took $(((${EPOCHREALTIME/./} - began) / 1000)) ms"
	done
	rig_stop
}

# Check that the comparison can fail. It must reject a record in which the membership changes in
# half the time. It must also reject one that lacks the loss of quorum in the old membership, so
# that a vote that expires while the token is lost is distinguished from one that expires normally.
wrong_records_are_refused() {
	local seen
	seen=$(record_of "$lost")
	awk '$3 == "end" { at = $1 } at && /n[12] (ring|quorum|poll)/ { $1 = sprintf("%.0f", at + ($1 - at) / 2) } { print }' \
		"$seen" | sort -n > "$seen.early"
	refute "$RIG_BUILD/model" --compare "$lost" "$seen.early" > /dev/null || return 1
	grep -v " n1 quorum 0 .* 1,2$" "$seen" > "$seen.without"
	refute "$RIG_BUILD/model" --compare "$lost" "$seen.without" > /dev/null
}

cp "$MODEL_BIN/model" "$MODEL_BIN/cluster/model_probe" "$RIG_BUILD/"
mkdir "$RIG_TOP/records"
read -r -a files <<< "${MODEL_ONLY:-$(printf '%s ' "$MODEL_DIR"/*.txt)}"
lanes=(10 20 30)
for i in "${!lanes[@]}"; do
	of_lane=()
	for ((k = i; k < ${#files[@]}; k += ${#lanes[@]})); do of_lane+=("${files[k]}"); done
	lane "${lanes[i]}" "${of_lane[@]}" > "$RIG_TOP/lane.$i" 2>&1 &
done
wait
while read -r verdict name; do
	case $verdict in
	ok | not_ok) "$verdict" "$name" ;;
	'#') diag "$name" ;;
	*) diag "$verdict $name" ;;
	esac
done < <(cat "$RIG_TOP"/lane.?)
lost=$MODEL_DIR/04_vote_expires_while_the_token_is_lost.txt
if [ -n "${MODEL_ONLY:-}" ]; then
	: # the required record may not exist
elif "$RIG_BUILD/model" --compare "$lost" "$(record_of "$lost")" > /dev/null 2>&1; then
	check wrong_records_are_refused wrong_records_are_refused
else
	diag "there is no correct record to modify: see above"
	not_ok wrong_records_are_refused
fi
tap_done
