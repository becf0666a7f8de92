# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# Checks the properties that must hold after each storm of random faults, and saves a timeline if
# one is violated.

# Evaluate everything that has happened since $STORM_SINCE.
storm_judge() {
	no_split_brain_among "$(all_members)" "$STORM_SINCE" ||
		campaign_fails "$(grep -m 1 -e violated -e '^split_brain_check' "$RIG_ST/split_brain.out")" || return 1
	watchers_running sampler || campaign_fails "a sampler died" || return 1
	judge_says judge_ends && judge_says judge_words && judge_says judge_spared
}

# judge_says COMMAND: fail the campaign if the command prints a violation.
judge_says() {
	local output
	output=$("$1" | head -n 1)
	[ -z "$output" ] || campaign_fails "$output"
}

# Every exit of a daemon must be explained by an injected fault. Any other exit counts as a crash.
#   0, 143  SIGTERM was sent
#   137     SIGKILL was sent
#   74      the path to the quorum disk is faulty, or was within the last 8 s
#   69      corosync is stalled, or it started, exited or was paused within the last 8 s
#   129     SIGHUP reached a new process before it had become qdiskd
# A signal is logged before it is sent, so it may hit a daemon that starts up to 1 s later.
judge_ends() {
	awk -v since="$STORM_SINCE" '
		$3 == "corosync" { touched[$2] = $1; if ($4 ~ /^SIG/) hung[$2] = $4 == "SIGSTOP" }
		$2 == "lun" { lun["n" $3] = $4 == "ok" ? $1 : 1e30 }
		$3 == "freeze" || $3 == "thaw" || $3 == "boot" { touched[$2] = $1 }
		$3 != "qdiskd" { next }
		$4 == "begins" { begun[$2] = $1 }
		$4 == "SIGTERM" || $4 == "SIGKILL" { asked[$2, $4] = $1 + 1e9 }
		$4 == "ends" && $1 >= since {
			why = $5 == 0 || $5 == 143 ? asked[$2, "SIGTERM"] > begun[$2] : \
				$5 == 137 ? asked[$2, "SIGKILL"] > begun[$2] : \
				$5 == 129 ? $1 - begun[$2] < 0.15e9 : \
				$5 == 74 ? $1 - lun[$2] < 8e9 || $1 - lun["nall"] < 8e9 : \
				$5 == 69 ? hung[$2] || $1 - touched[$2] < 8e9 : 0
			if (!why) print $2 ": qdiskd ended with status " $5
		}' "$RIG_ST/events"
	awk -v since="$STORM_SINCE" '$3 == "death" && $4 ~ /^init/ && $1 >= since { print $2 ": " $3, $4 }' "$RIG_ST/events"
}

# Print log messages that must never appear in a cluster with unique node IDs and a stable label.
judge_words() {
	local n
	for n in $(all_nodes); do
		awk -v n="$n" -v since="$STORM_SINCE" '$1 >= since &&
			/BUG|[Aa]ssert|another machine is using node ID|label of the quorum disk has changed/ {
				$1 = "n" n ":"; print }' "$RIG_ST/n$n/qdiskd.out"
	done
}

# A node must not be evicted, fenced or reset unless a fault in this storm affected its daemon, its
# power or its path to the quorum disk.
judge_spared() {
	local n spared=' '
	for n in $(all_nodes); do [[ $STORM_VICTIMS == *" $n "* ]] || spared="$spared$n "; done
	for n in $(all_nodes); do
		awk -v n="$n" -v since="$STORM_SINCE" -v spared="$spared" '$1 >= since && /Writing eviction notice/ &&
			sub(/.* for node /, "") && index(spared, " " $1 " ") { print "n" n " evicted n" $1 ", which no fault had touched" }' "$RIG_ST/n$n/qdiskd.out"
		[[ $spared == *" $n "* ]] || continue
		[ "$(fence_count "$n" "$STORM_SINCE")" = 0 ] || echo "n$n was fenced, and no fault had touched it"
		[ -z "$(node_deaths "$n" "$STORM_SINCE")" ] || echo "n$n died ($(node_deaths "$n" "$STORM_SINCE")), and no fault had touched it"
	done
}

# --- Statistics for the final summary

# Add the events in this campaign's logs to the totals in COUNT.
campaign_count() {
	count_add rings "$(awk '$3 == "ring" && !seen[$4]++ { c++ } END { print c + 0 }' "$RIG_ST"/n[0-9]*/samples)"
	count_add evictions "$(cat "$RIG_ST"/n[0-9]*/qdiskd.out | grep -c 'Writing eviction notice')"
	count_add masters "$(cat "$RIG_ST"/n[0-9]*/qdiskd.out | grep -c 'Assuming master role')"
	count_add new_lives "$(cat "$RIG_ST"/n[0-9]*/qdiskd.out | grep -c 'this node will rejoin when')"
	count_add self_fences "$(grep -c ' death reboot' "$RIG_ST/events")"
	count_add fences "$(grep -c ' reboot n[0-9]* ok' "$RIG_ST/fence.log")"
	count_add storms "$(grep -c ' whole again' "$RIG_ST/events")"
}
count_add() { COUNT[$1]=$((${COUNT[$1]:-0} + $2)); }

# --- The timeline of a violation

# timeline_save PLAN REPLAY: copy all evidence of the violation to a new directory, and print its path.
timeline_save() {
	local kept n
	kept=$(mktemp -d "${RIG_FAILED:-/tmp}/qdisk-failed.random.XXXXXX") || return
	chmod 755 "$kept"
	cp "$1" "$kept/plan"
	cp "$RIG_ST"/{events,fence.log,rig.out,lun.img,split_brain.out} "$kept/" 2> /dev/null
	for n in $(all_nodes); do
		mkdir "$kept/n$n"
		cp -L "$RIG_ST/n$n"/{*.log,*.out,*.conf,samples,console,power} "$kept/n$n/" 2> /dev/null
		! node_on "$n" || node_exec "$n" timeout 5 "$RIG_BUILD/qdisk-tool" status --json > "$kept/n$n/status.json" 2>&1
	done
	printf '%s\n' "violated: $CAMPAIGN_WHY" "replay: $2" > "$kept/README"
	timeline_print >> "$kept/README"
	grep -v ' corosync: ' "$kept/README" | grep -F -B 12 -A 3 ' violated: ' | sed 's/^/# /'
	diag "the story from the storm's begin on is $kept/README"
	diag "replay: $2"
}

# Merge all logs of the storm by time, up to shortly after the first violation. Times are printed in
# seconds since the start of the storm.
timeline_print() {
	local n wall mono
	mono=$(rig_now)
	wall=${EPOCHREALTIME/./}
	{
		awk '{ print }' "$RIG_ST/events"
		sed 's/ / fence: /' "$RIG_ST/fence.log"
		for n in $(all_nodes); do
			sed 's/ n/ quorum: n/' "$RIG_ST/n$n/samples"
			sed "s/ / n$n qdiskd: /" "$RIG_ST/n$n/qdiskd.out"
			timeline_of_corosync "$n" "$wall" "$mono"
		done
	} | sort -n -s -k 1,1 | awk -v since="$STORM_SINCE" -v limit="$(scenario_end)" '
		$1 >= since - 1e9 && $1 <= limit { t = $1; sub(/^[0-9]+ /, ""); printf "%9.3f %s\n", (t - since) / 1e9, $0 }'
}

# Print the end time of the timeline: 1 s after the start of the first split brain that split_brain_check
# found, or a time far in the future if it found none.
scenario_end() {
	local from
	from=$(sed -n 's/^no-split-brain violated.* from \(-\{0,1\}[0-9.]*\) to .*/\1/p' "$RIG_ST/split_brain.out" | sort -n | head -n 1)
	awk -v from="${from:-1e6}" -v since="$STORM_SINCE" 'BEGIN { printf "%.0f\n", since + from * 1e9 + 1e9 }'
}

# Convert corosync's wall-clock timestamps ("Nov 22 01:32:20.123 [pid] n1 ...") to monotonic time.
timeline_of_corosync() {
	local year
	year=$(date +%Y)
	awk -v n="$1" -v wall="$2" -v mono="$3" -v year="$year" '
		BEGIN { split("Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec", m, " "); for (i in m) month[m[i]] = i }
		$1 in month {
			split($3, t, /[:.]/)
			s = mktime(year " " month[$1] " " $2 " " t[1] " " t[2] " " t[3])
			printf "%.0f n%s corosync:", mono + (s * 1e6 + t[4] * 1000 - wall) * 1000, n
			for (i = 4; i <= NF; i++) printf " %s", $i
			print ""
		}' "$RIG_ST/n$1/corosync.log" 2> /dev/null
}
