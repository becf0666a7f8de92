#!/bin/bash
# report.sh: turn the results of bench.sh into a report with plots.
#
#	report.sh CELLS DIRECTORY	read CELLS; write report.md and its plots to DIRECTORY
#
# The report's first two code blocks, a table and a text plot, must be copied into README, indented
# by four spaces. tests/lint/bench_report.sh checks that the copies match.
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
# README.
line() {
	local peer
	printf '%-30s' "$1"
	for peer in qdisk two_node qnetd sbd fencing; do
		medians "$2" "$3" | awk -v p="$peer" -v d="$4" -v f="$5" '$1 == p { printf "%9s", sprintf(f, $2 / d); seen = 1 }
			END { if (!seen) printf "%9s", "-" }'
	done
	echo
}

short() {
	printf '%-30s%9s%9s%9s%9s%9s\n' "" "disk" "two_node" "qnetd" "sbd" "fencing"
	line "a node dies: quorate after" power quorate 1000 "%.1f s"
	line "its service runs again after" power service 1000 "%.1f s"
	line "a split: both quorate for" cable both 1000 "%.1f s"
	line "a path hangs 6 s: lives lost" everyday path 1 "%d"
	line "a node stands still 2.5 s" everyday still 1 "%d"
	line "the gateway is away 10 s" everyday gateway 1 "%d"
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
	echo "# The quorum disk beside what else keeps two nodes from a split"
	echo
	echo "$(date -u +%F), $(nproc) processors ($(sed -n 's/^model name[^:]*: //p' /proc/cpuinfo | head -n 1)), Linux $(uname -r | cut -d - -f 1),"
	echo "$(corosync -v | sed -n "s/.*version '\([0-9.]*\)'.*/corosync \1/p"), $(pacemakerd --version | head -n 1)."
	echo "Real corosync and Pacemaker on two nodes in namespaces of one machine, one peer after the"
	echo "other; \`make bench\` measures it again, and tests/bench/bench.sh says what each line is."
	echo "Medians; corosync's token is 3000 ms, all else is at its default."
	echo
	echo "## In short"
	echo
	short | block
	bars power service | block
	echo "## The master loses its power"
	echo
	echo "Seconds after the power cut. The power switch takes 8 s; sbd has none, and waits for its disk."
	echo
	table power s "quorate=the other node is quorate" "fenced=the dead one is fenced" "service=its service runs again" | block
	plot power service "Power cut: the service runs again after" > "$to/power.svg"
	echo "![the service runs again](power.svg)"
	echo
	echo "## The nodes lose each other"
	echo
	table cable s "quorate=one side is quorate" "both=both are, at the same time" | block
	table cable 1 "died=nodes that died" | block
	plot cable both "Cable cut: both sides are quorate for" > "$to/cable.svg"
	echo "![both sides are quorate](cable.svg)"
	echo
	echo "## Lives lost in everyday disturbances"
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
	for cell in locked follower fast token1000 overload; do
		[ -n "$(medians $cell quorate)" ] || continue
		case $cell in
		locked)
			echo "## As the first table, but locked out by the disk (agent's time from a virtual machine)"
			echo
			echo "No power switch: an agent takes away the dead node's right to write to the data disk. It takes 0.6 s,"
			echo "as fence_scsi did with Linux's iSCSI target under QEMU, without KVM, and is done before corosync has its"
			echo "new ring. Only then does Pacemaker elect, schedule and ask for the fencing: the service waits for that." ;;
		follower) echo "## As the first table, but the other node is master" ;;
		fast) echo "## As the first table, with a power switch that takes 0.2 s" ;;
		token1000) echo "## As the first table, with a token of 1000 ms" ;;
		overload) echo "## As the first table, while every processor is busy four times over" ;;
		esac
		echo
		table $cell s "quorate=the other node is quorate" "fenced=the dead one is fenced" "service=its service runs again" | block
	done
} > "$to/report.md"
echo "$to/report.md is written; its first two blocks belong into README, see tests/lint/bench_report.sh"
