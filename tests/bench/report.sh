#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# report.sh: turn the results of bench.sh into tests/bench/report.md and its plot.
#
#	report.sh RESULTS
#
# The last sections of the report, which cib.sh and commands.sh write, are kept. Its first two code
# blocks also replace their copies in qdisk-overview(7) and README; see tests/lint/bench_report.sh.
set -eu
export LC_ALL=C
compgen -G "${1:-}/*.[0-9]*" > /dev/null || { echo "'${1:-}' contains no results; run 'make bench'" >&2; exit 1; }

# Each line is "CELL PEER SIZE NAME VALUE".
results=$(cd "$1" && awk 'FILENAME !~ /^log-/ { split(FILENAME, f, "."); print f[1], f[2], f[3] "." f[4], $1, $2 }' [a-z]*.[0-9]*)
failures=$(find "$1" -name 'log-*' -printf '%f\n' | sed 's/^log-//' | sort | xargs)
cd "$(dirname "$0")/../.."
report=tests/bench/report.md

PEERS=(qdisk qnetd two_node sbd)
FAULTS=(power crash cable hang)
declare -A TITLE=([power]="machine off" [crash]="corosync crash" [cable]="pulled cable" [hang]=hang)

# --- The results

# values CELL PEER SIZE NAME: print the values of all rounds in ascending order. The first three are patterns.
values() {
	awk -v key="^($1) ($2) ($3) $4 " '$0 ~ key { print $5 }' <<< "$results" | sort -V
}

# These filters read such values, and print nothing if there are none.
median() { awk '{ v[NR] = $1 } END { if (NR) print int((v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2) }'; }
seconds() { awk '{ printf "%.1f\n", $1 / 1000 }'; }
span() { awk 'NR == 1 { least = $1 } END { if (NR) print least == $1 ? least : least " to " $1 }'; }

# figure CELL PEER SIZE: print the median failover, or the pause that was tolerated in every round, in ms.
figure() { if [ "$1" = pause ]; then values "$@" tolerated | head -n 1; else values "$@" service | median; fi; }

# shown CELL PEER SIZE: print that in seconds. An asterisk marks rounds in which the service did not move.
shown() {
	local time
	time=$(figure "$@" | seconds)
	echo "$(values "$@" stranded | sed -n '1s/.*/*/p')${time:--}${time:+ s}"
}

sizes() { awk '{ print $3 }' <<< "$results" | sort -uV; }
size_text() { echo "${1%.*} nodes, $((${1#*.} / 1000)) s token"; }

# row TEXT...: print a row of a table. header TEXT...: print its first row.
row() { printf '| %s ' "$@"; echo '|'; }
header() { row "$@"; printf '|---%.0s' "$@"; echo '|'; }

# --- The targets

# target CELL SIZE REFERENCE OPERATOR LIMIT: print the row that compares qdisk with the peer REFERENCE.
target() {
	local own other verdict='- | not measured'
	own=$(figure "$1" qdisk "$2") other=$(figure "$1" "$3" "$2")
	[ -z "$own" ] || [ "${other:-0}" = 0 ] ||
		verdict=$(awk "BEGIN { r = $own / $other; printf \"%.3f | %s\", r, (r $4 $5 ? \"met\" : \"NOT MET\") }")
	[ -z "$(values "$1" qdisk "$2" stranded)" ] || verdict='- | NOT MET'
	row "$(size_text "$2")" "${TITLE[$1]:-tolerated pause}" "$(shown "$1" qdisk "$2")" "$3, $(shown "$1" "$3" "$2")" "$4 $5" "$verdict"
}

# fastest CELL SIZE: print the other peer with the shortest failover.
fastest() {
	local peer
	for peer in "${PEERS[@]:1}"; do figure "$1" "$peer" "$2" | sed "s/$/ $peer/"; done |
		sort -n | awk 'NR == 1 { peer = $2 } END { print NR ? peer : "none" }'
}

targets() {
	local size fault limit
	header Cluster Fault qdisk "Compared with" Target Ratio Result
	for size in $(sizes); do
		for fault in "${FAULTS[@]}"; do
			case $fault.$size in
			power.*.3000 | crash.*.3000) limit=0.5 ;;
			power.* | crash.*) limit=0.25 ;;
			*) limit=1.0 ;;
			esac
			target "$fault" "$size" "$(fastest "$fault" "$size")" '<=' $limit
		done
		target pause "$size" two_node '>=' 1.0
	done
}

idle_figure() { values idle "$1" 2.3000 "$2" | median; }

# added PEER NAME [LIMIT]: print the difference from two_node, and whether it meets the limit.
added() {
	awk -v own="$(idle_figure "$1" "$2")" -v base="$(idle_figure two_node "$2")" -v limit="${3:-}" 'BEGIN {
		if (own == "" || base == "") print "not measured"
		else printf "%+d%s\n", own - base, limit == "" ? "" : " (at most " limit ": " (own - base <= limit + 0 ? "met)" : "NOT MET)") }'
}

idle() {
	local peer limits=(200 300)
	header "" "Corosync, ms" "Arbiter, ms" "Added, ms" Packets "Added packets"
	for peer in "${PEERS[@]}"; do
		row "$peer" "$(idle_figure "$peer" corosync)" "$(idle_figure "$peer" arbiter)" "$(added "$peer" cpu "${limits[0]:-}")" \
			"$(idle_figure "$peer" packets)" "$(added "$peer" packets "${limits[1]:-}")"
		limits=()
	done
}

# --- The times

# times_block SIZE: print a code block with the figures of all peers.
times_block() {
	local peer cell
	printf '```\n%-22s%11s%9s%9s%9s%9s\n' "$(size_text "$1")" "machine off" crash cable hang pause
	for peer in "${PEERS[@]}"; do
		printf '%-24s' "$peer"
		for cell in "${FAULTS[@]}" pause; do printf '%9s' "$(shown "$cell" "$peer" "$1")"; done
		echo
	done
	echo '```'
}

# Print a table of the failovers that were measured more than once, if there are any.
spreads() {
	local size fault peer times rows
	rows=$(for size in $(sizes); do for fault in "${FAULTS[@]}"; do for peer in "${PEERS[@]}"; do
		times=$(values "$fault" "$peer" "$size" service | seconds | xargs)
		[[ $times != *' '* ]] || row "$(size_text "$size")" "${TITLE[$fault]}" "$peer" "${times// /, }"
	done; done; done)
	[ -z "$rows" ] || printf '\nThese failovers have several rounds, and all others have one.\n\n%s\n%s\n' \
		"$(header Cluster Fault Peer 'Rounds, s')" "$rows"
}

# Print a code block with a bar chart for a pair whose machine is off, with one character per second.
bars_block() {
	local size peer
	printf '```\n%-22s%7s%10s\n' "" pause failover
	for size in 2.3000 2.10000; do
		for peer in "${PEERS[@]}"; do
			[ -n "$(figure power "$peer" $size)" ] || continue
			printf '%-22s%7s%10s' "$peer, $((${size#*.} / 1000)) s token" "$(shown pause "$peer" $size)" "$(shown power "$peer" $size)"
			figure power "$peer" $size | awk '{ printf "  "; for (ms = 500; ms <= $1; ms += 1000) printf "=" }'
			echo
		done
	done
	echo '```'
}

# plot SIZE: print an SVG bar chart of the failovers.
plot() {
	local fault peer
	for fault in "${FAULTS[@]}"; do
		for peer in "${PEERS[@]}"; do echo "${TITLE[$fault]}|$peer|$(figure "$fault" "$peer" "$1")|$(shown "$fault" "$peer" "$1")"; done
	done | awk -F '|' '
		{ row[NR] = $0; if ($3 > most) most = $3 }
		END {
			print "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"760\" height=\"440\" font-family=\"sans-serif\" font-size=\"14\">"
			print "<rect width=\"100%\" height=\"100%\" fill=\"white\"/>"
			for (i = 1; i <= NR; i++) {
				$0 = row[i]
				y += $2 == "qdisk" ? 36 : 22
				width = 460 * $3 / (most ? most : 1)
				if ($2 == "qdisk") printf "<text x=\"10\" y=\"%d\" font-weight=\"bold\">%s</text>\n", y, $1
				printf "<text x=\"140\" y=\"%d\">%s</text><text x=\"%.1f\" y=\"%d\">%s</text>\n", y, $2, 228 + width, y, $4
				printf "<rect x=\"220\" y=\"%d\" width=\"%.1f\" height=\"18\" fill=\"%s\"/>\n", y - 14, width, $2 == "qdisk" ? "#2a6fb0" : "#b8c4d0"
			}
			print "</svg>"
		}'
}

# --- The report

everywhere() { values '[^ ]*' '[^ ]*' '[^ ]*' "$1"; }
software() { echo "$(corosync -v | sed -n "s/.*version '\([0-9.]*\)'.*/corosync \1/p") and $(pacemakerd --version | head -n 1)"; }
machine() { echo "$(sed -n 's/^model name[^:]*: //p' /proc/cpuinfo | head -n 1), $(nproc) CPUs"; }
rounds() { awk '$4 == "commit" { n[$1, $2, $3]++ } END { for (cell in n) print n[cell] }' <<< "$results" | sort -n | span; }

text=$(
	cat << END
# The quorum disk compared with other protections against split brain

The nodes run real $(software) in namespaces of one machine ($(machine)),
one cluster at a time. qdisk is commit $(values '[^ ]*' qdisk '[^ ]*' commit | uniq | xargs). Measured on $(everywhere date | span), at a load average of $(everywhere load | span).
Rounds of each measurement: $(rounds). Measurements that did not complete: ${failures:-none}.
tests/bench/bench.sh and peers.inc define each one, and \`make bench\` repeats them.

Every fault hits the node that runs the service, and is Pacemaker's DC and the quorum disk's master. The fence
agent is Debian's fence_ipmilan, with simulated BMCs that cut the power 1.5 seconds after the command. sbd uses
its disk instead, and has no watchdog. A node whose cable is pulled loses its carrier and the BMCs, but not the disks.

qdisk is the cluster after \`qdisk-tool add-disk\`. In a pair, two_node and sbd are safe only with a fence delay,
which is 5 s here. With three nodes, two_node stands for a plain majority, and qnetd uses lms.

## The targets

A failover is compared with the fastest other peer, and the tolerated pause with two_node's.

$(targets)

A majority of three nodes keeps its quorum, so Pacemaker fences, and starts the service only after the whole reboot.
Its reaction and that reboot take about 6 s whatever the arbiter, and a crashed corosync gets 1 s to restart. Without a
proof, qdisk has nothing to shorten there, so those times differ only by the phase of corosync's token.

## The times

A failover lasts from the fault until the service runs on another node, and is the median of the rounds. An asterisk
marks rounds in which the service did not move, as when a node without a cable fences its peer through the disk.
Pacemaker's controller sleeps for a second whenever it finds its own updates of the CIB still pending, so two rounds of
one measurement can differ by whole seconds.

The pause is the longest one tried that neither cost a node nor restarted the service. The tries are a third of the
token apart, and 0.0 s means that all of them did harm. Near the limit, the outcome depends on the phases of corosync's
timers, so two peers can differ by one step by chance.

$(times_block 2.3000)

![Failover times of a pair with a 3 s token](failover.svg)

A pair whose machine is off:

$(bars_block)
$(for size in $(sizes | grep -vx 2.3000); do echo; times_block "$size"; done)
$(spreads)

## The cost of an idle minute

This is the CPU time that one node of a pair with a 3 s token uses per minute, and the packets that it sends. The
arbiter is qdiskd, corosync-qdevice or sbd, with all its child processes. Pacemaker and the qnetd server are not
counted. CPU time depends on the machine, so compare the rows with each other.

$(idle)

$(sed -n '/^## A large CIB/,$p' $report)
END
)

# block NUMBER INDENT < REPORT: print that code block, with INDENT before each line.
block() { awk -v n="$1" -v indent="$2" '/^```/ { b++; next } b == 2 * n - 1 { print ($0 == "" ? "" : indent $0) }'; }

# copy_update FILE NUMBER INDENT: replace the file's copy of that block of the previous report.
copy_update() {
	local content
	content=$(< "$1")
	printf '%s\n' "${content/"$(block "$2" "$3" < $report)"/"$(block "$2" "$3" <<< "$text")"}" > "$1"
}

copy_update man/qdisk-overview.7 1 ''
copy_update README 2 '    '
printf '%s\n' "$text" > $report
plot 2.3000 > tests/bench/failover.svg
echo "$report is written; check the text beside its copies in README and man/qdisk-overview.7"
