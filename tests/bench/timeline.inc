# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# timeline.inc: find out what a failover of bench.sh has waited for.
#
# Each step is printed as "at_STEP MS", with the time since the fault. The time between two steps is
# charged to the owner of the later one, and printed as "by_OWNER MS". "arbiter" is qdiskd or its peer.
#
#	STEP        OWNER       ends when
#	asked       arbiter     qdiskd has noticed the silence, and starts its query
#	listed      arbiter     the fencer lists the devices for that query
#	repeated    agent       the agent has answered "off", which the fencer takes for a failure
#	rested      pacemaker   the fencer has slept for a second, and runs the agent again
#	answered    agent       qdiskd has the answer
#	proven      arbiter     qdiskd ends corosync's wait. Without this step, the earlier ones delay nothing.
#	membership  corosync    the victim is dropped; after a proof, the owner is the arbiter
#	quorum      arbiter     the survivor has quorum again, if it has lost it
#	requested   pacemaker   the fencer has a request; the owner is the arbiter if qdiskd has made it
#	switching   pacemaker   the fencer has chosen a device; a fence delay counts for the next step
#	fenced      agent       the fencer announces the success
#	service     pacemaker   the service runs

# shellcheck disable=SC2154	# set by bench.sh

# qdiskd logs whole seconds, so its lines are stamped as they appear. inotify spares any polling.
timeline_prepare() {
	: >> "$RIG_ST/n$heir/qdiskd.out"
	tail -n 0 -f "$RIG_ST/n$heir/qdiskd.out" > >("$RIG_BIN/mono" -l > "$RIG_ST/stamped") &
	timeline_tail=$!
}

# Set $since to the time of the fault. Pacemaker's log has the time of day.
timeline_begin() {
	since=$(rig_now)
	since_wall=$EPOCHREALTIME
}

timeline_end() { kill "$timeline_tail"; }

# These print lines of the form "MS STEP OWNER". Steps before the fault have negative times.
qdiskd_steps() {
	awk -v since="$since" 'function step(text) { printf "%.0f %s\n", ($1 - since) / 1e6, text }
		/asking its fence devices/ { step("asked arbiter") }
		/the fence devices of .* report it as off/ { step("answered agent") }
		/so corosync need not wait/ { step("proven arbiter") }' "$RIG_ST/stamped"
}

corosync_steps() {
	awk -v since="$since" -v victim="$victim" 'function step(text) { printf "%.0f %s\n", ($1 - since) / 1e6, text }
		$1 < since { next }
		$3 == "ring" && $5 !~ victim { step("membership corosync") }
		$3 == "quorum" { if ($4 && lost) step("quorum arbiter"); lost = !$4 }' "$RIG_ST/n$heir/samples"
}

pacemaker_steps() {
	local n
	for n in $(others "$victim"); do grep -F pacemaker-fenced "$RIG_ST/n$n/pacemaker.log"; done |
		awk -v since="$(date -d "@$since_wall" +%T.%3N)" -v victim="n$victim" '
		function day_ms(text, part) { split(text, part, ":"); return (part[1] * 3600 + part[2] * 60 + part[3]) * 1000 }
		function step(text, later) { printf "%.0f %s\n", (day_ms($3) - day_ms(since) + 1.5 * DAY) % DAY - DAY / 2 + later, text }
		BEGIN { DAY = 86400000 }
		$0 ~ " is eligible to fence .* " victim { step("listed arbiter") }
		/Attempt 2 to execute .*\(status\)/ { step("repeated agent"); step("rested pacemaker", 1000) }
		$0 ~ "wants to fence .(off|reboot). " victim { step("requested " (/Client pacemaker-controld/ ? "pacemaker" : "arbiter")) }
		$0 ~ "perform .(off|reboot). action targeting " victim { step("switching pacemaker") }
		$0 ~ "Operation .(off|reboot). targeting " victim " by .*: OK" { step("fenced agent") }'
}

# timeline_print SERVICE_MS: only the first of several equal steps counts.
timeline_print() {
	echo "service $1"
	{ qdiskd_steps; corosync_steps; pacemaker_steps; echo "$1 service pacemaker"; } | sort -s -n -k 1,1 | awk -v end="$1" '
		$1 >= 0 && $1 <= end && !($2 in at) { at[$2] = $1; owner[$2] = $3; order[++count] = $2 }
		END {
			if ("proven" in at) owner["membership"] = "arbiter"
			queried = ("proven" in at) && ("answered" in at)
			for (i = 1; i <= count; i++) {
				step = order[i]
				if (step ~ /^(asked|listed|repeated|rested|answered)$/ && !(queried && at[step] <= at["answered"])) continue
				print "at_" step, at[step]
				waited[owner[step]] += at[step] - last
				last = at[step]
			}
			split("arbiter corosync pacemaker agent", owners)
			for (i = 1; i in owners; i++) print "by_" owners[i], waited[owners[i]] + 0
		}'
}
