#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# report.sh: turn the results of bench.sh into a report with plots.
#
#	report.sh CELLS DIRECTORY	read CELLS; write report.md and its plots to DIRECTORY
#
# The report has two parts, the failovers and the cost of an idle minute, and each says how it was
# measured. If CELLS has no results for one part, that part of an existing report is kept.
# So is its last section, which commands.sh writes.
#
# The first two code blocks of the report are a table for qdisk-overview(7) and a text plot for README.
# tests/lint/bench_report.sh checks that those copies match.
set -eu
export LC_ALL=C
cells=$1
to=$2
cd "$(dirname "$0")/../.."
compgen -G "$cells/*.*.[0-9]*" > /dev/null || { echo "$cells contains no results; run 'make bench'" >&2; exit 1; }

PEERS=(qdisk qdisk_short_token two_node two_node_delay qnetd sbd fencing)
declare -A LABEL=(
	[qdisk]="quorum disk" [qdisk_short_token]="disk, token=1500" [two_node]="two_node, no delay"
	[two_node_delay]="two_node, 5 s delay" [qnetd]="qdevice+qnetd" [sbd]=sbd [fencing]="fencing alone"
)
FAILOVERS='power|fast|cable|pause'
COST_HEADING='## The cost of an idle minute'

# --- The results

# Each line is "CELL PEER NAME VALUE".
results=$(awk '{ n = split(FILENAME, f, "/"); split(f[n], c, "."); print c[1], c[2], $1, $2 }' "$cells"/*.*.[0-9]*)

# values CELL PEER NAME: print the values of all rounds in ascending order. CELL and PEER are patterns.
values() { awk -v c="^($1)$" -v p="^($2)$" -v n="$3" '$1 ~ c && $2 ~ p && $3 == n { print $4 }' <<< "$results" | sort -V; }

# These filters read such values, and print nothing if there are none.
median() { awk '{ v[NR] = $1 } END { if (NR) print (v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2 }'; }
seconds() { awk '{ printf "%.1f\n", $1 / 1000 }'; }
span() { awk 'NR == 1 { least = $1 } END { if (NR) print least == $1 ? least : least " to " $1 }'; }

# rounds CELL PEER: print the number of completed rounds.
rounds() { values "$1" "$2" commit | wc -l; }

# measured CELL: print the peers that have results.
measured() {
	local peer
	for peer in "${PEERS[@]}"; do [ "$(rounds "$1" "$peer")" = 0 ] || echo "$peer"; done
}

# failover_time CELL PEER: print the median. An asterisk marks rounds in which the service did not move.
failover_time() {
	local time mark=
	time=$(values "$1" "$2" service | median | seconds)
	[ -z "$(values "$1" "$2" stranded)" ] || mark='*'
	echo "$mark${time:--}${time:+ s}"
}

# pause PEER: print the longest pause that the peer has tolerated in every round.
pause() {
	local ms
	ms=$(values pause "$1" tolerated | head -n 1)
	case $ms in
	'') echo - ;;
	0) echo "< $(values pause "$1" first | head -n 1 | seconds) s" ;;
	*) echo "$(seconds <<< "$ms") s" ;;
	esac
}

# --- The summary

rounds_span() {
	local peer
	for peer in $(measured "$FAILOVERS"); do rounds "$1" "$peer"; done | sort -n | span
}

software() { echo "$(corosync -v | sed -n "s/.*version '\([0-9.]*\)'.*/corosync \1/p") and $(pacemakerd --version | head -n 1)"; }
machine() { echo "$(sed -n 's/^model name[^:]*: //p' /proc/cpuinfo | head -n 1), Linux $(uname -r | cut -d - -f 1)"; }

# circumstances CELL: print how these cells were measured.
circumstances() {
	local failed
	echo "Commit $(values "$1" '.*' commit | uniq | xargs), measured on $(values "$1" '.*' date | span)."
	echo "Clusters running at once: $(values "$1" '.*' rigs | span). Load average: $(values "$1" '.*' load | span) on $(nproc) CPUs."
	failed=$(find "$cells" -name 'log-*' | grep -cE "/log-($1)-[^/]*$") || :
	[ "$failed" = 0 ] || echo "Measurements that did not complete, and are not included: $failed."
}

summary() {
	local peer format='%-20s%13s%13s%13s%11s\n'
	# shellcheck disable=SC2059	# the format is a constant
	{
		printf "$format" "" "power cut," "power cut," "cable," tolerated
		printf "$format" "" "8 s device" "0.2 s device" "0.2 s device" pause
		for peer in $(measured "$FAILOVERS"); do
			printf "$format" "${LABEL[$peer]}" "$(failover_time power "$peer")" "$(failover_time fast "$peer")" \
				"$(failover_time cable "$peer")" "$(pause "$peer")"
		done
		printf "$format" rounds "$(rounds_span power)" "$(rounds_span fast)" "$(rounds_span cable)" "$(rounds_span pause)"
	}
	echo
	circumstances "$FAILOVERS"
	[ -z "$(measured pause)" ] || echo "The pauses rose in steps of $(values pause '.*' step | seconds | span) s."
	[ -z "$(values '.*' '.*' stranded)" ] || echo "* Without the rounds in which the service did not move within a minute."
}

# bars CELL: print a text bar chart, with one character per second.
bars() {
	local peer
	printf '%-20s%6s%10s\n' "" pause failover
	for peer in $(measured "$1"); do
		printf '%-20s%6s%10s' "${LABEL[$peer]}" "$(pause "$peer")" "$(failover_time "$1" "$peer")"
		values "$1" "$peer" service | median | awk '{ printf "  "; for (ms = 500; ms <= $1; ms += 1000) printf "=" }'
		echo
	done
}

# --- The details

# plot CELL TITLE: print an SVG bar chart. The line on each bar shows the range over all rounds.
plot() {
	local peer ms
	for peer in $(measured "$1"); do
		ms=$(values "$1" "$peer" service)
		echo "$peer|${LABEL[$peer]}|$(median <<< "$ms")|${ms%%$'\n'*}|${ms##*$'\n'}|$(failover_time "$1" "$peer")|$(pause "$peer" | sed 's/</\&lt;/')"
	done | awk -F '|' -v title="$2" '
		{ row[NR] = $0; if ($5 > most) most = $5 }
		END {
			printf "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"760\" height=\"%d\" font-family=\"sans-serif\" font-size=\"14\">\n", 50 + 32 * NR
			printf "<rect width=\"100%%\" height=\"100%%\" fill=\"white\"/><g font-weight=\"bold\"><text x=\"10\" y=\"24\">%s</text>\n", title
			print "<text x=\"750\" y=\"24\" text-anchor=\"end\">Tolerated pause</text></g>"
			x = 420 / (most ? most : 1)
			for (i = 1; i <= NR; i++) {
				$0 = row[i]
				y = 14 + 32 * i
				printf "<text x=\"10\" y=\"%d\">%s</text><rect x=\"170\" y=\"%d\" width=\"%.1f\" height=\"20\" fill=\"%s\"/>\n", \
					y + 15, $2, y, $3 * x, $1 ~ /^qdisk/ ? "#2a6fb0" : "#b8c4d0"
				printf "<path d=\"M%.1f %d H%.1f\" stroke=\"black\"/><text x=\"%.1f\" y=\"%d\">%s</text>\n", \
					170 + $4 * x, y + 10, 170 + $5 * x, 180 + $5 * x, y + 15, $6
				printf "<text x=\"750\" y=\"%d\" text-anchor=\"end\">%s</text>\n", y + 15, $7
			}
			print "</svg>"
		}'
}

# row TEXT...: print a row of a table. header TEXT...: print its first row.
row() { printf '| %s ' "$@"; echo '|'; }
header() { row "$@"; printf '|---%.0s' "$@"; echo '|'; }

# spread CELL PEER NAME: print the median and the range, in seconds.
spread() {
	local time
	time=$(values "$@" | median | seconds)
	echo "${time:--}${time:+ ($(values "$@" | seconds | span))}"
}

# comparison CELL PEER: print the difference from the median of two_node, and the ratio to it.
comparison() {
	awk -v own="$(values "$1" "$2" service | median)" -v base="$(values "$1" two_node service | median)" \
		'BEGIN { if (own && base) printf "%+.1f, ratio %.2f\n", (own - base) / 1000, own / base; else print "-" }'
}

# failover CELL TITLE: print the section for one failover benchmark, and write its plot.
failover() {
	local peer
	rm -f "$to/$1.svg"
	printf '## %s\n\n' "$2"
	[ -n "$(measured "$1")" ] || { printf 'Not measured.\n\n'; return; }
	header "" Rounds "Service did not move" "n2 is quorate alone" "n1 is fenced" "Service runs on n2" "Against two_node, no delay" "Tolerated pause"
	for peer in $(measured "$1"); do
		row "${LABEL[$peer]}" "$(rounds "$1" "$peer")" "$(values "$1" "$peer" stranded | wc -l)" "$(spread "$1" "$peer" quorate)" \
			"$(spread "$1" "$peer" fenced)" "$(spread "$1" "$peer" service)" "$(comparison "$1" "$peer")" "$(pause "$peer")"
	done
	plot "$1" "$2" > "$to/$1.svg"
	printf '\n![%s](%s.svg)\n\n' "$2" "$1"
}

both_quorate() {
	local peer
	[ -n "$(measured cable)" ] || return 0
	header "" "Both nodes are quorate in separate partitions for"
	for peer in $(measured cable); do row "${LABEL[$peer]}" "$(spread cable "$peer" both)"; done
	echo
}

omissions() {
	local peer missing=
	for peer in "${PEERS[@]}"; do [ "$(rounds "$FAILOVERS" "$peer")" != 0 ] || missing+="${missing:+; }${LABEL[$peer]}"; done
	[ -z "$missing" ] || echo "Not measured in this run: $missing."
}

block() { echo '```'; cat; echo '```'; }

failovers() {
	cat << END
# The quorum disk compared with other protections against split brain

Two nodes run real $(software) in namespaces of one machine
($(machine)). The token is 3000 ms unless a row names another. Every fault hits n1, which
runs the service and is Pacemaker's DC and the quorum disk's master. tests/bench/bench.sh and peers.inc
define each measurement, and \`make bench\` repeats it.
$(omissions)

## Summary

The first three columns give the median time from the fault until the service runs on n2. The fence
devices are simulated, and take the stated time; sbd uses its disk instead. A node whose cable is
pulled loses its carrier and the fence device, but not the disks.

The last column gives the longest pause of n1 that neither cost a node nor restarted the service, in
any round. The nodes have no watchdog, which would limit the pause with sbd.

two_node without a delay is a yardstick, not a safe configuration: in a network partition, both nodes
can fence each other.

$(summary | block)

A power cut with the 8 s device:

$(bars power | block)

The tables below give seconds after the fault, as the median and the range of all rounds.

$(
	failover power "Power cut, with a fence device that takes 8 s"
	failover fast "Power cut, with a fence device that takes 0.2 s"
	failover cable "Pulled cable, with a fence device that takes 0.2 s"
	both_quorate
)
END
}

# --- The cost

# cost_median PEER NAME: print the median over both nodes and all rounds, as a whole number.
cost_median() { values cost "$1" "$2" | median | awk '{ printf "%.0f\n", $1 }'; }

# cost_spread PEER NAME: print that median and the range.
cost_spread() { echo "$(cost_median "$@") ($(values cost "$@" | span))"; }

# cost_added PEER NAME: print the difference from the median of two_node.
cost_added() {
	awk -v own="$(cost_median "$@")" -v base="$(cost_median two_node "$2")" \
		'BEGIN { if (base != "") printf "%+d\n", own - base; else print "-" }'
}

cost_table() {
	local peer
	header "" Rounds "Corosync, ms" "Arbiter, ms" "Both, ms" "Against two_node, no delay" \
		"Packets sent" "Against two_node, no delay" "Disk I/O of the arbiter, KB"
	for peer in $(measured cost); do
		row "${LABEL[$peer]}" "$(rounds cost "$peer")" "$(cost_median "$peer" corosync)" "$(cost_median "$peer" arbiter)" \
			"$(cost_spread "$peer" cpu)" "$(cost_added "$peer" cpu)" \
			"$(cost_spread "$peer" packets)" "$(cost_added "$peer" packets)" "$(cost_median "$peer" io)"
	done
}

cost() {
	printf '%s\n\n' "$COST_HEADING"
	[ -n "$(measured cost)" ] || { echo 'Not measured.'; return; }
	cat << END
The table gives the CPU time, packets and disk I/O of one node per minute, as the median over both nodes
and all rounds, with the range in parentheses. Each round measures five minutes without faults.

The arbiter is qdiskd, corosync-qdevice or sbd, with all its child processes. Corosync is counted too,
because qdiskd's periodic test message keeps the token circulating. Pacemaker and the qnetd server are not
counted. sbd runs with verbose logging.

$(cost_table)

CPU time depends on the machine and its load, so compare the rows with each other. The load average
includes any other work on the machine.

Measured with $(software) ($(machine)).
$(circumstances cost)
END
}

# --- The report

# part FUNCTION CELL LINES: print the part of the report that FUNCTION makes from these cells. If they have
# no results, print the part from the existing report instead. LINES is the sed script that selects it.
part() {
	if [ -z "$(measured "$2")" ] && [ -e "$to/report.md" ]; then sed -n "$3" "$to/report.md"; else "$1"; fi
}

failovers_text=$(part failovers "$FAILOVERS" "/^$COST_HEADING/q; p")
cost_text=$(part cost cost "/^$COST_HEADING/,/^## / { /^## Why/!p }")
appended_text=$([ ! -e "$to/report.md" ] || sed -n '/^## A large CIB/,$p' "$to/report.md")

cat > "$to/report.md" << END
$failovers_text

$cost_text

## Why the service can start up to two seconds after the fencing

Before Pacemaker's controller runs the scheduler, it reads the CIB. If its own updates of the CIB are
still pending then, it sleeps for one second and reads again. With \`PCMK_debug=pacemaker-controld\`, it
logs "Re-asking for the CIB" before each sleep. The loss of a node usually causes one such sleep.

If the controller has requested the fencing itself, it starts the service as soon as the fencing has
succeeded. If another client has, the controller records the result in the CIB, logs "Transition aborted:
External Fencing Operation", reads the CIB again, and usually sleeps a second time. Whether it sleeps
depends on a race within Pacemaker, so the rounds of one configuration differ by whole seconds.

qdiskd therefore leaves the request to the controller if corosync has already dropped the node and the
partition has quorum.
END
[ -z "$appended_text" ] || printf '\n%s\n' "$appended_text" >> "$to/report.md"
echo "$to/report.md is written; copy its first block into man/qdisk-overview.7 and its second into README"
