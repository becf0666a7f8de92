#!/bin/bash
# bench_report.sh: check that README contains the first table and the plot of the benchmark report.
# Prints TAP.
set -u
export LC_ALL=C
cd "$(dirname "$0")/../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
report=${1:-tests/bench/report.md}
readme=${2:-README}

# block NUMBER: print that code block of the report, indented as in README.
block() { awk -v n="$1" '/^```/ { b++; next } b == 2 * n - 1 { print ($0 == "" ? "" : "    " $0) }' "$report"; }

# shows NUMBER: succeed if README contains that block verbatim.
shows() {
	local text
	text=$(block "$1")
	[ -n "$text" ] && [[ $(< "$readme") == *"$text"* ]]
}

if [ -e "$report" ]; then
	check readme_has_the_table_of_the_report shows 1
	check readme_has_the_plot_of_the_report shows 2
else
	skip readme_has_the_table_of_the_report "there is no report: make bench"
fi
tap_done
