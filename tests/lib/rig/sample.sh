# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# sample.sh: query the files that the samplers write (see sampler.c). Sourced by rig.sh. The data
# comes from libquorum callbacks on each node, not from polling with a command-line tool.

# node_view NODE: print the newest sample as "QUORATE MEMBERS", such as "1 1,2,3". Print "- -" if
# corosync is not running on the node.
node_view() {
	awk '$3 == "quorum" { v = $4 " " $6 } $3 == "end" || $3 == "dead" { v = "- -" } END { print v == "" ? "- -" : v }' \
		"$RIG_ST/n$1/samples" 2> /dev/null
}

# node_quorate NODE [MEMBERS], node_blocked NODE [MEMBERS]: succeed if the node is currently quorate
# or inquorate, respectively, and has exactly these members if they are given.
node_quorate() {
	local v
	v=$(node_view "$1")
	[ "${v%% *}" = 1 ] && { [ -z "${2:-}" ] || [ "${v#* }" = "$2" ]; }
}
node_blocked() {
	local v
	v=$(node_view "$1")
	[ "${v%% *}" = 0 ] && { [ -z "${2:-}" ] || [ "${v#* }" = "$2" ]; }
}

# corosync_is_down NODE: succeed if corosync is not running on the node.
corosync_is_down() { [ "$(node_view "$1")" = "- -" ]; }

# nodes_quorate MEMBERS: succeed if each node in the list, such as 1,2,3, is quorate with exactly
# these members.
nodes_quorate() {
	local n
	for n in ${1//,/ }; do node_quorate "$n" "$1" || return 1; done
}

# sample_first NODE SINCE QUORATE [MEMBERS]: print the time of the first matching quorum callback.
sample_first() {
	awk -v since="$2" -v q="$3" -v m="${4:-}" '$1 >= since && $3 == "quorum" && $4 == q && (m == "" || $6 == m) { print $1; f = 1; exit }
		END { exit !f }' "$RIG_ST/n$1/samples"
}

# membership_first NODE SINCE MEMBERS: print when the node first had exactly this membership.
membership_first() {
	awk -v since="$2" -v m="$3" '$1 >= since && $3 == "ring" && $5 == m { print $1; f = 1; exit } END { exit !f }' \
		"$RIG_ST/n$1/samples"
}

# quorum_losses NODE SINCE: print how many times the node has lost quorum. The death of a quorate
# node or of its corosync counts as a loss.
quorum_losses() {
	awk -v since="$2" '
		$3 == "quorum" { if (q && !$4 && $1 >= since) c++; q = $4 }
		$3 == "end" || $3 == "dead" { if (q && $1 >= since) c++; q = 0 }
		END { print c + 0 }' "$RIG_ST/n$1/samples"
}

# never_lost_quorum NODE... SINCE
never_lost_quorum() {
	# shellcheck disable=SC2048,SC2086	# an argument may be a list of nodes
	set -- $*
	local since=${*: -1} n
	for n in "${@:1:$#-1}"; do
		[ "$(quorum_losses "$n" "$since")" = 0 ] || { diag "n$n lost quorum"; return 1; }
	done
}

# ms_between NS NS: print the difference in whole ms.
ms_between() { echo $((($2 - $1) / 1000000)); }

# assert_no_split_brain [SINCE]: succeed if the samples prove the no-split-brain property since that
# time. The proof requires samples from every node on which corosync has run, and a running sampler
# on every node that is on.
assert_no_split_brain() {
	local n sampled=
	for n in $(seq "$RIG_N"); do
		[ ! -e "$RIG_ST/n$n/corosync.exit" ] || sampled=$sampled,$n
	done
	[ -n "$sampled" ] || return 0 # corosync has not run yet, so there is nothing to check
	no_split_brain_among "${sampled#,}" "${1:-0}" || { sed 's/^/# /' "$RIG_ST/split_brain.out"; return 1; }
	watchers_running sampler
}

# no_split_brain_among NODES SINCE: succeed if these nodes, such as 1,2,3, have delivered samples
# and there has been no split brain since that time. The output of split_brain_check is in $RIG_ST/split_brain.out.
no_split_brain_among() { "$RIG_BIN/split_brain_check" -n "$1" -f "$2" "$RIG_ST"/n[0-9]*/samples > "$RIG_ST/split_brain.out" 2>&1; }

# watchers_running sampler|mountwatch: succeed if the program is running on every node that is on.
watchers_running() {
	local n
	# shellcheck disable=SC2016	# for the shell in the node
	for n in $(seq "$RIG_N"); do
		node_off "$n" || node_exec "$n" sh -c 'read -r p < "/run/$0.pid" && kill -0 "$p"' "$1" ||
			{ await 6 node_off "$n" || { diag "the $1 of n$n died"; return 1; }; }
	done
}

# samples_since NS: print all samples since that time in chronological order.
samples_since() { "$RIG_BIN/split_brain_check" -v -f "$1" "$RIG_ST"/n[0-9]*/samples; }
