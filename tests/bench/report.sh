#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# report.sh: turn the results of bench.sh into a report with plots.
#
#	report.sh CELLS DIRECTORY	read CELLS; write report.md and its plots to DIRECTORY
#
# The report's first two code blocks are a table for qdisk-overview(7) and a text plot for README.
# tests/lint/bench_report.sh checks that those copies match.
set -eu
export LC_ALL=C
cells=$1
to=$2
cd "$(dirname "$0")/../.."

# all: print "CELL PEER NAME NUMBER" for each measured value.
all() { awk '{ n = split(FILENAME, f, "/"); split(f[n], c, "."); print c[1], c[2], $1, $2 }' "$cells"/*.*.[0-9]*; }

# table CELL UNIT ROW...: print the medians for all peers, and their ranges if there were several
# rounds. Each ROW is "NAME=label". UNIT "s" converts milliseconds to seconds and adds the ratio to
# two_node's result. UNIT "1" prints the values unconverted.
table() {
	all | awk -v cell="$1" -v unit="$2" -v rows="$(printf '%s\n' "${@:3}")" '
	BEGIN {
		peers = split("qdisk two_node qnetd sbd fencing", peer)
		title = sprintf("%-30s%14s%14s%14s%14s%14s", "", "quorum disk", "two_node", "qdevice+qnetd", "sbd", "fencing alone")
	}
	$1 == cell { k = $2 " " $3; v[k, ++n[k]] = $4 }
	function sorted(k,   i, j, t) {
		for (i = 2; i <= n[k]; i++)
			for (j = i; j > 1 && v[k, j - 1] + 0 > v[k, j] + 0; j--) { t = v[k, j]; v[k, j] = v[k, j - 1]; v[k, j - 1] = t }
	}
	function median(k) { return n[k] % 2 ? v[k, (n[k] + 1) / 2] : (v[k, n[k] / 2] + v[k, n[k] / 2 + 1]) / 2 }
	function show(x) { return unit == "s" ? sprintf("%.1f", x / 1000) : sprintf("%d", x + 0.5) }
	END {
		print title
		count = split(rows, row, "\n")
		for (r = 1; r <= count; r++) {
			name = row[r]; sub(/=.*/, "", name); sub(/^[^=]*=/, "", row[r])
			line = sprintf("%-30s", row[r]); range = sprintf("%-30s", "  from - to"); ratio = sprintf("%-30s", "  of two_node"); several = 0
			for (p = 1; p <= peers; p++) {
				k = peer[p] " " name; sorted(k)
				line = line sprintf("%14s", n[k] ? show(median(k)) : "-")
				range = range sprintf("%14s", n[k] ? show(v[k, 1]) " - " show(v[k, n[k]]) : "-")
				base = "two_node " name; sorted(base)
				ratio = ratio sprintf("%14s", n[k] && n[base] && median(base) > 0 ? sprintf("%.2f", median(k) / median(base)) : "-")
				several = several || n[k] > 1
			}
			print line
			if (several) print range
			if (unit == "s") print ratio
		}
	}'
}

# medians CELL NAME: print "PEER MEDIAN MINIMUM MAXIMUM" for each peer, sorted by median.
medians() {
	all | awk -v c="$1" -v n="$2" '$1 == c && $3 == n { print $2, $4 }' | sort -k 1,1 -k 2,2n | awk '
		function out() { if (n) print last, n % 2 ? v[(n + 1) / 2] : (v[n / 2] + v[n / 2 + 1]) / 2, v[1], v[n] }
		$1 != last { out(); n = 0; last = $1 }
		{ v[++n] = $2 }
		END { out() }' | sort -k 2,2n
}

# line LABEL CELL NAME DIVISOR FORMAT: print one measurement for all peers, narrow enough for
# a manual page. A time is the median of all rounds, and a count is their maximum.
line() {
	local peer
	printf '%-34s' "$1"
	for peer in qdisk two_node qnetd sbd fencing; do
		medians "$2" "$3" | awk -v p="$peer" -v d="$4" -v f="$5" '$1 == p { printf "%9s", sprintf(f, f == "%d" ? $4 : $2 / d); seen = 1 }
			END { if (!seen) printf "%9s", "-" }'
	done
	echo
}

short() {
	printf '%-34s%9s%9s%9s%9s%9s\n' "" "disk" "two_node" "qnetd" "sbd" "fencing"
	echo "The survivor is quorate after:"
	line "  default timeouts" fast quorate 1000 "%.1f s"
	echo "The service runs again after:"
	line "  fence device 8 s" power service 1000 "%.1f s"
	line "  fence device 0.2 s" fast service 1000 "%.1f s"
	line "  storage fencing, 0.6 s" locked service 1000 "%.1f s"
	line "  consensus 600, device 8 s" short_power service 1000 "%.1f s"
	line "  consensus 600, device 0.2 s" short_fast service 1000 "%.1f s"
	line "  consensus 600, storage fencing" short_locked service 1000 "%.1f s"
	line "  all tuned, device 0.2 s" tuned service 1000 "%.1f s"
	line "Both sides of a split are quorate" cable both 1000 "%.1f s"
	line "Service restarts on the survivor" survivor restarts 1 "%d"
	echo "Nodes lost to a transient fault:"
	line "  the network is down for 4.5 s" outage died 1 "%d"
	line "  a disk path hangs for 6 s" everyday path 1 "%d"
	line "  a node is paused for 2.5 s" everyday still 1 "%d"
	line "  the gateway is down for 10 s" everyday gateway 1 "%d"
}

# rounds CELL: print how many rounds were measured, or a range if the peers differ.
rounds() {
	find "$cells" -name "$1.*.[0-9]" -printf '%f\n' | cut -d . -f 2 | sort | uniq -c | sort -n |
		awk 'NR == 1 { least = $1 } END { print least == $1 ? least : least " to " $1 }'
}

# failover CELL TITLE: print the section for one failover benchmark, if it has been measured.
failover() {
	[ -n "$(medians "$1" service)" ] || return 0
	printf '### %s\n\nRounds: %s.\n\n' "$2" "$(rounds "$1")"
	table "$1" s "quorate=the other node is quorate" "fenced=the dead one is fenced" "service=its service runs again" | block
}

peer_name() {
	case $1 in
	qdisk) echo "quorum disk" ;; qnetd) echo "qdevice+qnetd" ;; fencing) echo "fencing alone" ;;
	[0-9]*) echo "$1 ms" ;; *) echo "$1" ;;
	esac
}

# bars CELL NAME: print a text bar chart, with one character per half second.
bars() {
	local peer ms
	medians "$1" "$2" | while read -r peer ms _; do
		printf '%-15s%5.1f s  %s\n' "$(peer_name "$peer")" "$(awk -v m="$ms" 'BEGIN { print m / 1000 }')" \
			"$(head -c $(((${ms%.*} + 250) / 500)) /dev/zero | tr '\0' '=')"
	done
}

# plot CELL NAME TITLE [ms]: print an SVG bar chart, in seconds or in milliseconds. The line on each
# bar shows the range over all rounds.
plot() {
	medians "$1" "$2" | while read -r peer rest; do echo "$rest $(peer_name "$peer")"; done | awk -v title="$3" -v unit="${4:-s}" '
		{ m[NR] = $1; lo[NR] = $2; hi[NR] = $3; $1 = $2 = $3 = ""; name[NR] = substr($0, 4); if (hi[NR] > most) most = hi[NR] }
		END {
			printf "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"720\" height=\"%d\" font-family=\"sans-serif\" font-size=\"14\">\n", 50 + 32 * NR
			printf "<rect width=\"100%%\" height=\"100%%\" fill=\"white\"/><text x=\"10\" y=\"24\" font-weight=\"bold\">%s</text>\n", title
			x = 480 / (most ? most : 1)
			for (i = 1; i <= NR; i++) {
				y = 14 + 32 * i
				printf "<text x=\"10\" y=\"%d\">%s</text><rect x=\"140\" y=\"%d\" width=\"%.1f\" height=\"20\" fill=\"%s\"/>\n", \
					y + 15, name[i], y, m[i] * x, name[i] == "quorum disk" ? "#2a6fb0" : "#b8c4d0"
				printf "<path d=\"M%.1f %d H%.1f\" stroke=\"black\"/><text x=\"%.1f\" y=\"%d\">%.1f %s</text>\n", \
					140 + lo[i] * x, y + 10, 140 + hi[i] * x, 150 + hi[i] * x, y + 15, m[i] / (unit == "s" ? 1000 : 1), unit
			}
			print "</svg>"
		}'
}

value() { medians "$1" "$3" | awk -v p="$2" '$1 == p { print $2 }'; }

ticks() {
	local load what rank
	printf '%-26s%10s%10s%10s\n' "" p50 p99 p99.9
	for what in late cycle; do
		for load in idle busy; do
			printf '%-26s' "$([ $what = late ] && echo "begins late" || echo "has completed after"), $load"
			for rank in p50 p99 p99.9; do value ticks $load "${what}_$rank" | awk '{ printf "%10.2f", $1 / 1000 }'; done
			echo
		done
	done
}

many() {
	local n
	printf '%5s%20s%20s%14s\n' nodes "operations" "KB" "ms a cycle"
	for n in $(medians many ios | cut -d ' ' -f 1 | sort -n); do
		printf '%5d%20s%20s%14s\n' "$n" "$(value many "$n" ios) / $(value many "$n" ios_formula)" \
			"$(value many "$n" kb) / $(value many "$n" kb_formula)" "$(value many "$n" cpu)"
	done
}

block() { echo '```'; cat; echo '```'; echo; }

{
	echo "# The quorum disk compared with other protections against split brain"
	echo
	echo "Commit $(sort -u "$cells/commits" | xargs), measured on $(date -u +%F) with $(nproc) processors ($(sed -n 's/^model name[^:]*: //p' /proc/cpuinfo | head -n 1)),"
	echo "Linux $(uname -r | cut -d - -f 1), $(corosync -v | sed -n "s/.*version '\([0-9.]*\)'.*/corosync \1/p") and $(pacemakerd --version | head -n 1)."
	echo "Two nodes run real corosync and Pacemaker in namespaces of one machine, one solution after the"
	echo "other. The cluster with the quorum disk is made by \`qdisk-tool setup\`. Times are medians. Settings"
	echo "are the defaults unless a row says otherwise; tests/bench/bench.sh and peers.inc define each row."
	echo "\`make bench\` repeats the measurement."
	echo
	echo "## Summary"
	echo
	short | block
	bars power service | block
	echo "## The master loses power"
	echo
	echo "The tables give seconds after the power cut. sbd has no fence device, and waits for its disk instead."
	echo
	failover power "The fence device takes 8 s"
	failover fast "The fence device takes 0.2 s"
	failover locked "Storage fencing takes 0.6 s"
	failover short_power "Consensus 600 ms, and the fence device takes 8 s"
	failover short_fast "Consensus 600 ms, and the fence device takes 0.2 s"
	failover short_locked "Consensus 600 ms, and storage fencing takes 0.6 s"
	failover tuned "Token 1000 ms, consensus 200 ms, each solution tuned, and the fence device takes 0.2 s"
	failover follower "The survivor is the master, and the fence device takes 8 s"
	failover overload "Four busy processes per processor, and the fence device takes 8 s"
	plot power service "Power cut: the service runs again after" > "$to/power.svg"
	echo "![the service runs again](power.svg)"
	echo
	echo "## The network between the nodes fails"
	echo
	echo "Rounds: $(rounds cable)."
	echo
	table cable s "quorate=one side is quorate" "both=both are, at the same time" | block
	table cable 1 "died=nodes that died" | block
	plot cable both "Cable cut: both sides are quorate for" > "$to/cable.svg"
	echo "![both sides are quorate](cable.svg)"
	echo
	echo "## Faults that must not interrupt the service"
	echo
	echo "The master loses power while the service runs on the other node. Rounds: $(rounds survivor)."
	echo
	table survivor 1 "restarts=restarts of the service" | block
	echo "The network is down for 4.5 s. Rounds: $(rounds outage)."
	echo
	table outage 1 "died=nodes that died" "restarts=restarts of the service" | block
	echo "Nodes that died of other transient faults, in one round:"
	echo
	table everyday 1 "path=a path to the disk hangs, 6 s" "still=a node stands still, 2.5 s" "gateway=the gateway is away, 10 s" | block
	echo "## What a minute costs"
	echo
	echo "On one node, beside corosync and Pacemaker, where two_node and fencing alone run nothing. The quorum"
	echo "disk looks once a second here, as sbd does."
	echo
	table cost 1 "cpu=CPU time, ms" "wakes=wake-ups" "calls=system calls" "io=disk I/O, KB" "resident=resident memory, KB" "locked=locked memory, KB" | block
	if [ -n "$(medians split decided)" ]; then
		echo "## What the disk's latency adds to a split"
		echo
		echo "From corosync's new ring, which takes token + consensus, until one side is quorate."
		echo
		plot split decided "From the new ring to quorum, by the latency of each read and write" ms > "$to/split.svg"
		echo "![from the new ring to quorum](split.svg)"
		echo
	fi
	if [ -n "$(medians ticks late_p50)" ]; then
		echo "## How late a cycle begins, and when its write has completed"
		echo
		echo "In ms since its timer was due, at an interval of 200 ms: idle, and while every processor is busy"
		echo "four times over."
		echo
		ticks | block
	fi
	if [ -n "$(medians many ios)" ]; then
		echo "## Many nodes on one disk"
		echo
		echo "What all daemons together ask of the disk in a second, beside the formula of qdisk-storage(7), and the"
		echo "CPU time of one cycle."
		echo
		many | block
	fi
} > "$to/report.md"
echo "$to/report.md is written; copy its first block into man/qdisk-overview.7 and its second into README"
