# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# truth.inc: compare 'qdisk-tool why' with what a test did and observed. Call truth_begin, inject
# each fault through truth_inject, and then call truth_compare. Needs the rig's program "pulse".
#
# The input of truth.jq is kept in $RIG_ST/truth.json. Its times are wall-clock milliseconds.
#
#	why          the output of 'qdisk-tool why --json' on the node "asked"
#	faults       each fault's node, acceptable causes and time, and whether it must be reported
#	samples      each node's quorum states and memberships, as corosync reported them
#	witnesses    the nodes whose quorum state must be known, because their daemons kept running
#	late_ms      the longest stall of the machine, which widens the tolerances

TRUTH_JQ=$RIG_DIR/../../integration/service/truth.jq

wall_ms() { echo $((${EPOCHREALTIME/[.,]/} / 1000)); }

truth_begin() {
	: > "$RIG_ST/faults.json"
	: > "$RIG_ST/pulse"
	rig_spawn "$RIG_BIN/pulse" "$RIG_ST/pulse"
	TRUTH_SINCE_MS=$(wall_ms)
}

# truth_expect CAUSES NODE FROM_MS: a fault has hit the node between that time and now. CAUSES is a
# list of alternatives, such as "stall|unknown". With a final "?", the fault need not be reported.
truth_expect() {
	jq -n --arg causes "$1" --argjson node "$2" --argjson from "$3" --argjson to "$(wall_ms)" '{
		causes: ($causes | sub("[?]+$"; "") | split("|")), required: ($causes | endswith("?") | not),
		node: $node, from_ms: $from, to_ms: $to }' >> "$RIG_ST/faults.json"
}

# truth_inject CAUSES NODE COMMAND...: run a command that injects a fault.
truth_inject() {
	local from_ms
	from_ms=$(wall_ms)
	"${@:3}"
	truth_expect "$1" "$2" "$from_ms"
}

# Print the wall-clock time at which the rig's clock was 0. A delay can only increase a reading.
clock_offset_ms() {
	local ns
	for _ in 1 2 3 4 5; do
		ns=$(rig_now)
		echo $(($(wall_ms) - ns / 1000000))
	done | sort -n | sed -n 1p
}

samples_json() {
	jq -Rn --argjson offset "$(clock_offset_ms)" '[inputs | split(" ")
		| { at_ms: (.[0][:-6] | tonumber + $offset), node: (.[1][1:] | tonumber) } +
		if .[2] == "quorum" then
			{ state: (if .[3] == "1" then "quorate" else "inquorate" end),
			  members: ([.[5] // "" | scan("[0-9]+") | tonumber] | sort) }
		elif .[2] == "end" or .[2] == "dead" then { state: "down" }
		else empty end]' "$RIG_ST"/n[0-9]*/samples
}

# truth_compare NODE [WITNESS...]: ask on the node, and fail if a statement is false or missing.
truth_compare() {
	local runs=false witnesses="${*:2}"
	! qdiskd_running "$1" || runs=true
	node_exec "$1" timeout 60 "$RIG_BUILD/qdisk-tool" why --json \
		--since "$((($(wall_ms) - TRUTH_SINCE_MS) / 1000 + 2))s" > "$RIG_ST/why.json" || [ $? = 1 ] || return 1
	jq -ec --slurpfile faults "$RIG_ST/faults.json" --argjson samples "$(samples_json)" \
		"{ why: ., faults: \$faults, samples: \$samples, asked: $1, daemon_runs: $runs,
		witnesses: [${witnesses// /,}], since_ms: $TRUTH_SINCE_MS,
		late_ms: $(awk '$2 > max { max = $2 } END { print max + 0 }' "$RIG_ST/pulse") }" \
		"$RIG_ST/why.json" > "$RIG_ST/truth.json" && [ -s "$RIG_ST/truth.json" ] || return 1
	jq -r '(.why | (.incidents[] | .title, .text), .now.text), "longest stall of the machine: \(.late_ms) ms"' \
		"$RIG_ST/truth.json" | sed '/^$/d; s/^/# why: /'
	jq -rf "$TRUTH_JQ" "$RIG_ST/truth.json" > "$RIG_ST/untrue" || return 1
	sed 's/^/# why: WRONG: /' "$RIG_ST/untrue"
	[ ! -s "$RIG_ST/untrue" ]
}
