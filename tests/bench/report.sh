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

# Each line is "CELL PEER SIZE NAME VALUE ROUND".
results=$(cd "$1" && awk 'FILENAME !~ /^log-/ && !/^at_/ { split(FILENAME, f, "."); print f[1], f[2], f[3] "." f[4], $1, $2, f[5] }' [a-z]*.[0-9]*)
failures=$(find "$1" -name 'log-*' -printf '%f\n' | sed 's/^log-//' | sort | xargs)
cd "$(dirname "$0")/../.."
report=tests/bench/report.md

PEERS=(qdisk qnetd two_node sbd)
FAULTS=(power crash cable hang)
declare -A TITLE=([power]="machine off" [crash]="corosync crash" [cable]="pulled cable" [hang]=hang)

# --- The results

# values CELL PEER SIZE NAME: print the values of all rounds in ascending order. The arguments are patterns.
# The other peers are measured without the clone.
values() {
	local size=$3
	[ "$2" = qdisk ] || size=${size/c./.}
	grep -E "^($1) ($2) ($size) ($4) " <<< "$results" | cut -d ' ' -f 5 | sort -V
}

# These filters read such values, and print nothing if there are none.
median() { awk '{ v[NR] = $1 } END { if (NR) print int((v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2) }'; }
seconds() { awk '{ printf "%.1f\n", $1 / 1000 }'; }
span() { awk 'NR == 1 { least = $1 } END { if (NR) print least == $1 ? least : least " to " $1 }'; }

# tolerated PEER SIZE: print the longest pause that was harmless, and shorter than all that did harm.
tolerated() {
	values pause "$@" harmless | awk -v harmful="$(harmful "$@")" '
		harmful == "" || $1 < harmful + 0 { ms = $1 } END { if (NR || harmful != "") print ms + 0 }'
}
harmful() { values pause "$@" harmful | head -n 1; }

# figure CELL PEER SIZE: print the median failover, or the tolerated pause, in ms.
figure() { if [ "$1" = pause ]; then tolerated "$2" "$3"; else values "$@" service | median; fi; }

rounds() { values "$@" commit | wc -l; }

# shown CELL PEER SIZE: print that in seconds. An asterisk marks rounds in which the service did not move.
shown() {
	local time
	time=$(figure "$@" | seconds)
	echo "$(values "$@" stranded | sed -n '1s/.*/*/p')${time:--}${time:+ s}"
}

sizes() { awk '{ print $3 }' <<< "$results" | sort -u | sort -t . -k 1,1 -k 2,2n; }

size_text() {
	local nodes=${1%.*}
	[[ $nodes == *c ]] && nodes="${nodes%c} nodes with a clone" || nodes="$nodes nodes"
	echo "$nodes, $((${1#*.} / 1000)) s token"
}

# row TEXT...: print a row of a table. header TEXT...: print its first row.
row() { printf '| %s ' "$@"; echo '|'; }
header() { row "$@"; printf '|---%.0s' "$@"; echo '|'; }

# --- The targets

# limit FAULT SIZE: print the highest ratio to the fastest peer that meets the target, if there is one.
limit() {
	case $1.$2 in
	power.2.3000) echo 0.33 ;;
	power.2.10000) echo 0.17 ;;
	crash.2.3000) echo 0.42 ;;
	crash.2.10000) echo 0.20 ;;
	power.*.3000) echo 0.50 ;;
	power.*.10000) echo 0.25 ;;
	crash.*.3000) echo 0.65 ;;
	crash.*.10000) echo 0.30 ;;
	cable.* | hang.*) echo 1.03 ;;
	esac
}

# fastest FAULT SIZE: print the other peer with the shortest failover, among those whose service always moved.
fastest() {
	local peer
	for peer in "${PEERS[@]:1}"; do
		[ -n "$(values "$1" "$peer" "$2" stranded)" ] || figure "$1" "$peer" "$2" | sed "s/$/ $peer/"
	done | sort -n | awk 'NR == 1 { peer = $2 } END { print NR ? peer : "none" }'
}

# verdict FAULT SIZE REFERENCE: print the two columns for the ratio and the result.
verdict() {
	[ -z "$(values "$1" qdisk "$2" stranded)" ] || { echo '- | NOT MET'; return; }
	awk -v own="$(figure "$1" qdisk "$2")" -v other="$(figure "$1" "$3" "$2")" -v limit="$(limit "$1" "$2")" 'BEGIN {
		if (own == "" || other == "") print "- | not measured"
		else printf "%.3f | %s\n", own / other, limit == "" ? "no target" : own / other <= limit + 0 ? "met" : "NOT MET" }'
}

failover_targets() {
	local size fault peer
	header Cluster Fault qdisk "Compared with" Rounds "At most" Ratio Result
	for size in $(sizes); do
		for fault in "${FAULTS[@]}"; do
			peer=$(fastest "$fault" "$size")
			row "$(size_text "$size")" "${TITLE[$fault]}" "$(shown "$fault" qdisk "$size")" \
				"$peer, $(shown "$fault" "$peer" "$size")" \
				"$(rounds "$fault" qdisk "$size") and $(rounds "$fault" "$peer" "$size")" \
				"$(limit "$fault" "$size")" "$(verdict "$fault" "$size" "$peer")"
		done
	done
}

# breakdown FAULT SIZE: print the columns for the total and its parts in qdisk's middle round.
breakdown() {
	local round
	round=$(awk -v key="^$1 qdisk $2 service " '$0 ~ key { print $5, $6 }' <<< "$results" | sort -n |
		awk '{ round[NR] = $2 } END { print round[int(NR / 2) + 1] }')
	awk -v key="^$1 qdisk $2 " -v round="$round" '$0 ~ key && $6 == round { s[$4] = $5 / 1000 } END {
		printf "%.2f | %.2f | %.2f | %.2f | %.2f\n", s["service"], s["by_arbiter"], s["by_corosync"], s["by_pacemaker"], s["by_agent"] }' <<< "$results"
}

missed_targets() {
	local size fault peer allowed rows
	rows=$(for size in $(sizes); do for fault in "${FAULTS[@]}"; do
		peer=$(fastest "$fault" "$size")
		[[ $(verdict "$fault" "$size" "$peer") == [0-9]*'NOT MET' ]] || continue
		allowed=$(figure "$fault" "$peer" "$size" | awk -v limit="$(limit "$fault" "$size")" '{ printf "%.2f", limit * $1 / 1000 }')
		row "$(size_text "$size")" "${TITLE[$fault]}" "$allowed" "$(breakdown "$fault" "$size")"
	done; done)
	[ -z "$rows" ] || cat << END

This is what each failover that misses its target has waited for, in seconds. The figures are those of the middle round,
or of the slower of two such. tests/bench/timeline.inc defines the parts, and each file of results has all steps.
qdiskd's part includes the second in which a crashed corosync may restart, and any time for which it holds back the vote
until Pacemaker's controller has woken up.

$(header Cluster Fault Allowed Measured qdiskd Corosync Pacemaker "Fence agent")
$rows
END
}

pause_bounds() {
	local harmful
	harmful=$(harmful "$@" | seconds)
	echo "$(shown pause "$@"), ${harmful:--}${harmful:+ s}"
}

# pause_verdict SIZE: the bisection's last step is an eighth of the token.
pause_verdict() {
	awk -v own="$(tolerated qdisk "$1")" -v other="$(tolerated two_node "$1")" -v step=$((${1#*.} / 8)) 'BEGIN {
		if (own == "" || other == "") print "not measured"
		else print (other - own <= 0 ? "met" : other - own <= step ? "one step shorter" : "NOT MET") }'
}

pause_targets() {
	local size
	header Cluster "qdisk: harmless, harmful" "two_node: harmless, harmful" Rounds Result
	for size in $(sizes); do
		row "$(size_text "$size")" "$(pause_bounds qdisk "$size")" "$(pause_bounds two_node "$size")" \
			"$(rounds pause qdisk "$size") and $(rounds pause two_node "$size")" "$(pause_verdict "$size")"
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
	printf '```\n%-22s%11s%9s%9s%9s%9s\n' "$(size_text "$1" | sed 's/ nodes with a /+/')" "machine off" crash cable hang pause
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
		[[ $peer == qdisk || $size != *c.* ]] || continue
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

# Print the sentences on what else the machine was doing.
conditions() {
	if [ "$(everywhere lanes | span)" = 1 ]; then
		echo "One cluster ran at a time."
	else
		echo "Up to $(everywhere lanes | tail -n 1) clusters ran at once, so the machine was not idle."
	fi
	echo "During a failover, the processors were busy for $(values "$(IFS='|'; echo "${FAULTS[*]}")" '[^ ]*' '[^ ]*' busy | share) of the time,"
	echo "and during those of qdisk with a proof of death, for $(values 'power|crash' qdisk '[^ ]*' busy | share)."
	echo "That includes the cluster's own work."
}

# This filter prints the median and the range of percentages.
share() {
	local all
	all=$(cat)
	[ -n "$all" ] && echo "$(median <<< "$all") % (the median; $(span <<< "$all") %)" || echo "an unknown share"
}

text=$(
	cat << END
# The quorum disk compared with other protections against split brain

The nodes run real $(software) in namespaces of one machine ($(machine)).
qdisk is commit $(values '[^ ]*' qdisk '[^ ]*' commit | uniq | xargs). Measured on $(everywhere date | span). Measurements that did not complete: ${failures:-none}.
tests/bench/bench.sh and peers.inc define each one, and \`make bench\` repeats them.

$(conditions)

Every fault hits the node that runs the service, and is Pacemaker's DC and the quorum disk's master. The fence
agent is Debian's fence_ipmilan, with simulated BMCs that cut the power 1.5 seconds after the command. sbd uses
its disk instead, and has no watchdog. A node whose cable is pulled loses its carrier and the BMCs, but not the disks.

qdisk is the cluster after \`qdisk-tool add-disk\`. In a pair, two_node and sbd are safe only with a fence delay,
which is 5 s here. With three nodes, two_node stands for a plain majority, and qnetd uses lms.

A pair with plain services is fenced by qdiskd, before the vote. With three nodes, or with a clone that has notify=true,
Pacemaker's scheduler fences, as it always does for the other peers. The service does not depend on that clone, so
their figures for a pair with a clone are those of the pair without it.

## The targets

A failover is compared with the fastest other peer whose service has moved in every round.

$(failover_targets)

Where the scheduler fences, it starts the service only after the agent has also switched the node on again. A crashed
corosync gets 1 s to restart. A pulled cable and a hang give no proof of death, so corosync waits as long as it does
without the disk.
$(missed_targets)

The tolerated pause must not be shorter than two_node's. It lies between the two pauses that are shown. A difference
of one step of the search is within the scatter of the rounds.

$(pause_targets)

## The times

A failover lasts from the fault until the service runs on another node, and is the median of the rounds. An asterisk
marks rounds in which the service did not move, as when a node without a cable fences its peer through the disk.
Pacemaker's controller sleeps for a second whenever it finds its own updates of the CIB still pending, so two rounds of
one measurement can differ by whole seconds.

A pause is harmless if it neither costs a node nor restarts the service. The first round bisects between a harmless
pause and a harmful one, until they are at most an eighth of the token apart. Each later round tries the result again,
and lowers it if it does harm. The figure is the longest harmless pause below the shortest harmful one. Near the limit,
the outcome depends on the phases of corosync's timers, so two peers can differ by chance, and more rounds tend to give
a lower figure.

$(times_block 2.3000)

![Failover times of a pair with a 3 s token](failover.svg)

A pair whose machine is off:

$(bars_block)
$(for size in $(sizes | grep -vx 2.3000); do echo; times_block "$size"; done)
$(spreads)

## The cost of an idle minute

This is the CPU time that one node of a pair with a 3 s token uses per minute, and the packets that it sends. The
arbiter is qdiskd, corosync-qdevice or sbd, with all its child processes. Pacemaker and the qnetd server are not
counted. CPU time depends on the machine, so compare the rows with each other. Meanwhile, the processors were busy
for $(values idle '[^ ]*' 2.3000 busy | share) of the time.

$(idle)

Most of qdiskd's time goes into waking up: with this token, it reads and writes the disk and renews its vote five times
a second. A longer interval would cost less, but delay the proof of death, and rarer renewals would shorten the stall
that the vote outlasts.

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
