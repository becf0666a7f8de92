#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# bench_report.sh: check that qdisk-overview(7) contains the first table of the benchmark report,
# and that README contains its plot. Prints TAP.
set -u
export LC_ALL=C
cd "$(dirname "$0")/../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
report=${1:-tests/bench/report.md}
readme=${2:-README}

# block NUMBER INDENT: print that code block of the report, with INDENT before each line.
block() { awk -v n="$1" -v indent="$2" '/^```/ { b++; next } b == 2 * n - 1 { print ($0 == "" ? "" : indent $0) }' "$report"; }

# shows FILE NUMBER INDENT: succeed if the file contains that block verbatim.
shows() {
	local text
	text=$(block "$2" "$3")
	[ -n "$text" ] && [[ $(< "$1") == *"$text"* ]]
}

if [ -e "$report" ]; then
	check overview_has_the_table_of_the_report shows man/qdisk-overview.7 1 ''
	check readme_has_the_plot_of_the_report shows "$readme" 2 '    '
else
	skip overview_has_the_table_of_the_report "there is no report: make bench"
fi
tap_done
