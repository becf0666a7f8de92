#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# docs.sh: check that the manual pages, README, help texts, unit file and Makefile agree with the
# code. Prints TAP.
#
# Environment: BUILD  the directory of the programs (default build/)
set -u
shopt -s lastpipe	# run "... | none NAME" in this shell, so that it is counted
export LC_ALL=C QDISK_REBOOT=deny
cd "$(dirname "$0")/../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
build=$(readlink -f "${BUILD:-build}")
dir=$(mktemp -d) || exit 99
trap 'rm -rf "$dir"' EXIT

# same NAME WHAT_A FILE_A WHAT_B FILE_B: a test that both files contain the same nonempty set of
# lines.
same() {
	sort -u "$3" >"$dir/a"
	sort -u "$5" >"$dir/b"
	check "$1" test -s "$dir/a" -a -s "$dir/b" -a -z "$(comm -3 "$dir/a" "$dir/b")"
	comm -23 "$dir/a" "$dir/b" | sed "s|^|# only in $2: |"
	comm -13 "$dir/a" "$dir/b" | sed "s|^|# only in $4: |"
	[ -s "$dir/a" ] || diag "nothing was found in $2"
	[ -s "$dir/b" ] || diag "nothing was found in $4"
}

# none NAME: a test that passes if standard input is empty. Each input line describes a problem.
none() {
	cat >"$dir/wrong"
	check "$1" test ! -s "$dir/wrong"
	sed 's/^/# /' "$dir/wrong"
}

# ---- Options in the code, in --help and in the manual page ----
# Each option is one line, with "+" appended if it takes an argument: "h", "c+", "--json",
# "--socket+".

from_getopt() { sed 's/^://; s/::*/+/g; s/-+//' | grep -o '[A-Za-z0-9]+\?'; }

options_code() {
	case $1 in
	qdiskd)
		grep -o 'getopt_long(argc, argv, "[^"]*"' qdiskd/daemon/main.c | cut -d '"' -f 2 | from_getopt
		sed -n 's/.*{ "\([a-z]*\)", no_argument, .*/--\1/p' qdiskd/daemon/main.c
		;;
	mkqdisk)
		grep -o 'getopt(argc, argv, "[^"]*"' mkqdisk/mkqdisk.c | cut -d '"' -f 2 | from_getopt
		sed -n 's/.*strcmp(name, "\([a-z-]*\)").*/--\1/p' mkqdisk/mkqdisk.c
		;;
	qdisk-tool)
		grep -o 'getopt_long(argc, argv, "[^"]*"' qdiskd/tools/tool/options.c | cut -d '"' -f 2 | from_getopt
		sed -n 's/.*{ "\([a-z]*\)", no_argument, .*/--\1/p
			s/.*{ "\([a-z]*\)", required_argument, .*/--\1+/p' qdiskd/tools/tool/options.c
		;;
	cman_tool)
		sed -n 's/^#define OPTIONS "\(.*\)"/\1/p' cman-shim/cman_tool/options.c | from_getopt
		;;
	*)	# a script; --long=*) in a case means that it takes an argument
		sed -n 's/^while getopts \([^ ]*\) .*/\1/p' "heuristics/$1" | from_getopt
		grep -oE '(^\s|!= )--[a-z]+(=\*)?' "heuristics/$1" | sed 's/[^-]*--/--/; s/=\*/+/' |
			awk '{ o[$0] } END { for (k in o) if (!(k "+" in o)) print k }'
		;;
	esac
}

# Extract the options from the indented lines of the help text that start with a dash, without "+".
options_help() { "$build/$1" -h 2>/dev/null || "heuristics/$1" -h; }
# qdisk-tool lists its options in the help of each command. Its scripts parse their own options.
commands_help() {
	[ "$1" != qdisk-tool ] ||
		sed -n 's/^\t{ "\([a-z-]*\)", ".*/\1/p' qdiskd/tools/tool/main.c | xargs -I {} "$build/$1" {} -h
}
options_in_help() {
	{ options_help "$1"; commands_help "$1"; } | awk -F '   *' '/^ +-/ { for (i = 2; i <= NF; i++) if ($i ~ /^-/) print $i }' |
		tr ',' '\n' | sed -n 's/^ *-\(-*[A-Za-z0-9]*\).*/\1/p' | sed 's/^-/--/'
}

# manual_of PROGRAM: print the program's page, or its section of qdisk-heuristics(7).
manual_of() {
	if [ -e "heuristics/$1" ]; then
		sed -n "/^\.Sh ${1^^}\$/,/^\.Sh /p" man/qdisk-heuristics.7
	else
		cat "man/$1.8"
	fi
}

# Extract the options from manual page items such as these:
# .It Fl c Ar FILE; .It Fl d Ns Op Ar mask; .It Fl h , \-help; .It Fl S Ar DIR , Fl -sysfs Ar DIR
options_man() {
	manual_of "$1" | awk '$1 == ".It" && $2 == "Fl" {
		mode = name = ""
		for (i = 2; i <= NF; i++) {
			word = $i
			gsub(/\\/, "", word)
			if (word == "Ns" || word == "Op") continue
			if (word == "Fl" || word == "Ar") mode = word
			else if (word == ",") { print name; name = ""; if (mode == "Ar") mode = "" }
			else if (mode == "Fl") name = word ~ /^-/ ? "-" word : word
			else if (mode == "Ar" && name !~ /\+$/) name = name "+"
		}
		print name
	}'
}

for program in qdiskd qdisk-tool qdisk-ping qdisk-link qdisk-san qdisk-owner; do
	options_code $program >"$dir/code"
	options_man $program >"$dir/man"
	options_in_help $program >"$dir/help"
	same "${program}_options_in_the_man_page_are_those_of_the_code" man "$dir/man" code "$dir/code"
	sed -i 's/+$//' "$dir/code"
	same "${program}_options_in_its_help_are_those_of_the_code" help "$dir/help" code "$dir/code"
done

# long_option_works LONG SHORT PATTERN: qdiskd succeeds with LONG, and prints the same as with SHORT.
long_option_works() {
	"$build/qdiskd" "$1" >"$dir/long" && grep -q "$3" "$dir/long" && "$build/qdiskd" "$2" | cmp -s - "$dir/long"
}
check qdiskd_accepts_long_help_option long_option_works --help -h '^usage: qdiskd'
check qdiskd_accepts_long_version_option long_option_works --version -V '^qdiskd [0-9]'

# mkqdisk -h prints CMAN's usage line byte for byte, so it lacks the options that were added since.
options_code mkqdisk >"$dir/code"
options_man mkqdisk >"$dir/man"
same mkqdisk_options_in_the_man_page_are_those_of_the_code man "$dir/man" code "$dir/code"
"$build/mkqdisk" -h | grep -o '[ [|]-[A-Za-z]' | sed 's/.*-//' >"$dir/help"
grep -vE '^(h|y|--.*)$' "$dir/code" | sed 's/+$//' >"$dir/legacy"
same mkqdisk_help_lists_only_the_cman_options help "$dir/help" code "$dir/legacy"

# cman_tool parses all options of CMAN's version. Two of them are only rejected and are
# undocumented.
echo 'i:f' | from_getopt >"$dir/unnamed"
options_man cman_tool >"$dir/man"
options_in_help cman_tool >"$dir/help"
sort -u "$dir/man" "$dir/unnamed" >"$dir/all"
options_code cman_tool >"$dir/code"
same cman_tool_options_in_the_man_page_and_unnamed_ones_are_those_of_the_code man "$dir/all" code "$dir/code"
sed -i 's/+$//' "$dir/man"
same cman_tool_options_in_its_help_are_those_of_the_man_page help "$dir/help" man "$dir/man"

# ---- cluster.conf attributes in the reader's table and in qdisk(5) ----

attributes_code() { sed -n "s/^\t[A-Z]*[({] *\"$1\", \"\([a-z_]*\)\".*/\1/p" qdiskd/core/params/setting_table.c; }
# attributes_man SECTION: print the items of the outermost lists in that section of qdisk(5).
attributes_man() {
	awk -v section="$1" '
		$1 == ".Sh" { in_section = $2 == section }
		!in_section { next }
		$1 == ".Bl" { depth++ }
		$1 == ".El" { depth-- }
		$1 == ".It" && depth == 1 && $2 == "Cm" {
			for (i = 3; i <= NF && $i != "Ns" && $i != "Pq"; i++) if ($i != ",") print $i
		}' man/qdisk.5
}
for element in quorumd heuristic; do
	attributes_code $element >"$dir/code"
	section=${element%d} # QUORUM DISK SETTINGS, HEURISTIC SETTINGS
	attributes_man "${section^^}" >"$dir/man"
	same ${element}_attributes_in_qdisk_5_are_those_of_the_code man "$dir/man" code "$dir/code"
done

# ---- Exit codes, environment, messages ----

# codes_man PAGE
codes_man() {
	awk '$1 == ".Sh" { in_section = $2 == "EXIT" } in_section && $1 == ".It" { print $2 }' "man/$1"
}
sed -n 's/^\tEXIT_[A-Z]* = \([0-9]*\),.*/\1/p' qdiskd/daemon/exit_status.h >"$dir/code"
sed -n 's/.*exit_with(s, out, \([0-9]*\)).*/\1/p' qdiskd/daemon/*.c >>"$dir/code"
codes_man qdiskd.8 >"$dir/man"
same qdiskd_exit_codes_in_the_man_page_are_those_of_the_code man "$dir/man" code "$dir/code"
sed -n 's/^\tTOOL_[A-Z]* = \([0-9]*\),.*/\1/p' qdiskd/tools/client/exit_status.h >"$dir/code"
codes_man qdisk-tool.8 >"$dir/man"
same qdisk_tool_exit_codes_in_the_man_page_are_those_of_the_code man "$dir/man" code "$dir/code"

grep -oh 'getenv("[A-Z_]*")' -r --include=*.c qdiskd mkqdisk cman-shim | cut -d '"' -f 2 >"$dir/code"
awk '$1 == ".Sh" { in_section = $2 == "ENVIRONMENT" } in_section && $1 == ".It" && $2 == "Ev" { print $3 }' \
	man/*.8 >"$dir/man"
same environment_in_the_man_pages_is_what_the_code_reads man "$dir/man" code "$dir/code"

# The fixed text of each message in qdisk-troubleshooting(7) must occur in the code. Messages are
# split at numbers, node names, uppercase placeholders and punctuation, and each part of five or more
# characters is looked up.
sed -n 's/^\.It Li "\(.*\)"$/\1/p' man/qdisk-troubleshooting.7 >"$dir/messages"
cat include/qd_logmsg_list.h qdiskd/*/*.c qdiskd/*/*/*.c | tr -d '\n' | sed 's/"\s*"//g' >"$dir/texts" # join string literals that span lines
while read -r message; do
	echo "$message" | sed -E 's/^vote [a-z]+//; s/[A-Za-z]*[0-9]+|[A-Z_]{2,}|[:,(]/\n/g' | sed 's/^ *//; s/ *$//' |
		grep -E '.{5}' | while read -r words; do
		grep -qF -- "$words" "$dir/texts" || echo "\"$words\" is nowhere in the code ($message)"
	done
done <"$dir/messages" | none messages_in_qdisk_troubleshooting_7_exist_in_the_code
check messages_in_qdisk_troubleshooting_7_are_found test -s "$dir/messages"

# ---- The table of problems ----

sed -n '/^const struct problem_type problem_types/,/^};/p' qdiskd/daemon/status/problem.c | tr -d '\n' |
	grep -oE '\{ "[^}]*' >"$dir/rows"
cut -d '"' -f 2 "$dir/rows" >"$dir/problems"
sed -n '/^\.Sh PROBLEMS/,/^\.El/p' man/qdisk-status.5 >"$dir/entries"
sed -n 's/^\.It Li //p' "$dir/entries" | tr -s ', ' '\n' >"$dir/man"
same problems_in_the_man_page_are_those_of_the_table man "$dir/man" table "$dir/problems"
sed -n 's/^problem //p' tests/integration/device/interfaces.txt >"$dir/recorded"
same problems_are_recorded_as_stable_interfaces interfaces.txt "$dir/recorded" table "$dir/problems"

# Each line is the name of a logged problem and its delay in seconds.
awk -F '"' '/\.logged = true/ { print $2, (sub(/.*log_after_s = /, "") ? $0 + 0 : 0) }' "$dir/rows" >"$dir/code"
awk '$1 == ".It" { count = split(substr($0, 8), names, " , ") }
	/^Logged/ { for (i = 1; i <= count; i++) print names[i], (/ s\.$/ ? $(NF - 1) : 0) }' \
	"$dir/entries" >"$dir/man"
same logged_problems_in_the_man_page_are_those_of_the_table man "$dir/man" table "$dir/code"

grep 'find = NULL' "$dir/rows" | cut -d '"' -f 2 >"$dir/table"
tr -d '\n\t' <qdiskd/tools/client/status_reply.c | grep -oP 'problem_add\(r, *"\K[^"]*' >"$dir/code"
same problems_without_a_finder_are_those_of_the_tools table "$dir/table" status_reply.c "$dir/code"
{
	grep -ohP 'problem(=|!=|=~|!~)\\?"\K[^"\\]*' qdiskd/packages/metrics/* | tr '|' '\n'
	grep -ohP 'reply_string\(p, "name"\), "\K[^"]*' qdiskd/tools/agents/*.c qdiskd/tools/tool/*.c
} >"$dir/used"
check alerts_and_tools_name_problems test -s "$dir/used"
grep -vxFf "$dir/problems" "$dir/used" | none problems_that_alerts_and_tools_name_are_in_the_table

# ---- Examples and numbers, validated by qdiskd -t ----

# judge FILE: run qdiskd -t on FILE in a network namespace without corosync. The output goes to
# $dir/judged.
judge() {
	timeout 20 unshare --net "$build/qdiskd" -t -c "$1" >"$dir/judged" 2>"$dir/refused" ||
		{ sed 's/^/# /' "$dir/refused"; return 1; }
}
example() { sed -n "/^ *<cluster /,/^ *<\/cluster>/p" "$1"; }

examples() {
	example README >"$dir/readme.conf"
	check readme_example_is_valid judge "$dir/readme.conf"
	example man/qdisk.5 >"$dir/qdisk.conf"
	check qdisk_5_example_is_valid judge "$dir/qdisk.conf"
	example man/qdisk-setup.7 >"$dir/guide.conf"
	check qdisk_setup_7_example_is_valid judge "$dir/guide.conf"
	example man/cluster.conf.5 >"$dir/cluster.conf"
	check cluster_conf_5_example_is_valid judge "$dir/cluster.conf"
	quorumds man/qdisk-heuristics.7 "$dir/heuristics"
	check qdisk_heuristics_7_has_examples test -s "$dir/heuristics.4"
	for f in "$dir"/heuristics.*; do judge "$f"; done | none qdisk_heuristics_7_examples_are_valid
}
# quorumds PAGE FILE: wrap each <quorumd> element of PAGE in its own cluster.conf: FILE.1, FILE.2,
# ...
quorumds() {
	awk -v file="$2" '/^<quorumd/ { out = file "." ++n
			print "<cluster name=\"alpha\" config_version=\"1\"><totem token=\"3000\" consensus=\"3600\"/><clusternodes>" \
				"<clusternode name=\"n1\" nodeid=\"1\"/><clusternode name=\"n2\" nodeid=\"2\"/></clusternodes>" >out }
		out { print >out }
		/^<\/quorumd/ { print "</cluster>" >out; out = "" }' "$1"
}

# table_conf NODES TOKEN: a cluster.conf with default timings.
table_conf() {
	local n
	echo "<cluster name=\"t\" config_version=\"1\"><totem token=\"$2\" consensus=\"$(($2 * 6 / 5))\"/><clusternodes>"
	for ((n = 1; n <= $1; n++)); do echo "<clusternode name=\"n$n\" nodeid=\"$n\"/>"; done
	echo "</clusternodes><quorumd label=\"t\"/></cluster>"
}
# tenths MS: seconds with one decimal, rounded.
tenths() { echo "$((($1 + 50) / 1000)).$((($1 + 50) / 100 % 10))"; }
# table_row NODES TOKEN: compute a row of the timing table in qdisk(5). Its columns are:
# nodes token interval from - to master timeout sync_timeout
table_row() {
	local i k d
	table_conf "$1" "$2" >"$dir/table.conf"
	judge "$dir/table.conf" || return 1
	i=$(sed -n 's/^# interval \([0-9]*\) ms.*/\1/p' "$dir/judged")
	k=$(sed -n 's/.* tko \([0-9]*\),.*/\1/p' "$dir/judged")
	d=$(sed -n 's/.* eviction_timeout \([0-9]*\) ms/\1/p' "$dir/judged")
	echo "$1 $2 $i $(tenths "$d") - $(tenths $((d + 2 * i))) $(tenths $(((k - 2) * i)))" \
		"$(sed -n 's/^\t\ttimeout: //p' "$dir/judged") $(sed -n 's/^\t\tsync_timeout: //p' "$dir/judged")"
}
table() {
	sed -n '/nodes  *token/,/^\.Ed/p' man/qdisk.5 | grep -E '^ +[0-9]' | tr -s ' ' | sed 's/^ //' >"$dir/table"
	while read -r nodes token rest; do
		table_row "$nodes" "$token" >"$dir/row" && grep -qxF "$nodes $token $rest" "$dir/row" ||
			echo "qdisk.5: $nodes $token $rest; qdiskd -t: $(cat "$dir/row")"
	done <"$dir/table" | none timings_in_qdisk_5_are_those_of_qdiskd
	check timings_in_qdisk_5_are_found test -s "$dir/table"
}

if [ "$(id -u)" = 0 ] && unshare --net true 2>/dev/null; then
	examples
	table
else
	skip examples_are_valid "qdiskd -t needs root, and a network namespace without a corosync"
fi

# ---- Man pages ----

for page in man/*; do
	name=${page##*/}
	if command -v mandoc >/dev/null; then
		mandoc -T lint -W warning "$page" | none "man_page_${name}_is_clean"
	else
		skip "man_page_${name}_is_clean" "mandoc is not installed"
	fi
done
ours=" $(cd man && echo *) "
awk '$1 == ".Xr" { print FILENAME, $2, $3 }' man/* | while read -r file name section; do
	case $ours in
	*" $name.$section "*) ;;
	*" $name."[0-9]" "*) echo "$file: $name($section): it is in another section" ;;
	*) case $name in qd* | mkqd* | cman* | libcman*) echo "$file: $name($section): no such page" ;; esac ;;
	esac
done | none man_pages_refer_to_pages_that_exist
for page in man/*; do
	name=${page##*/}
	others=$(find man -type f ! -name "$name")
	# shellcheck disable=SC2086	# a list of names
	awk -v n="${name%.*}" '$1 == ".Xr" && $2 == n { found = 1 } END { exit !found }' $others ||
		echo "no page refers to $name"
	awk -v n="${name%.*}" '$0 ~ "Xr " n " " { found = 1 } END { exit !found }' man/qdisk-overview.7 ||
		[ "$name" = qdisk-overview.7 ] || echo "qdisk-overview(7) does not name $name"
done | none man_pages_are_referred_to
check readme_names_the_guide grep -qF man/qdisk-overview.7 README

# ---- Commands in the manual ----

# Every subsection of a page that shows commands must be named by a test that also names the page.
# Such a test runs all commands of the sections that it names; see tests/integration/cluster/page.inc. The
# tests on virtual machines have their own copies of the commands, with their addresses and
# without prompts.
for page in man/qdisk-*.7; do
	name=${page##*/}
	awk '/^\.S[sh] / { at = $1 == ".Ss" ? substr($0, 5) : "" } at && /^[a-z0-9]*# / { print at }' "$page" | sort -u >"$dir/sections"
	# shellcheck disable=SC2046	# a list of files
	while read -r section; do
		grep -qF -- "$section" $(grep -lF "${name%.7}(7)" tests/integration/{cluster/*,device}/*.sh tests/system/{machines,vm}/*.sh) /dev/null ||
			echo "$name, $section: no test types its commands"
	done <"$dir/sections"
done | none commands_of_tasks_run_in_a_test

# ---- The manual as HTML ----

if command -v mandoc >/dev/null; then
	qdiskd/packages/html/build.sh "$dir/html"
	{ # the valid link targets: PAGE and PAGE#ANCHOR
		find "$dir/html" -type f -size +0 -printf '%f\n'
		grep -oE ' id="[^"]*"' "$dir"/html/*.html | sed 's|.*/\([^/:]*\): id="\(.*\)"|\1#\2|'
	} >"$dir/places"
	grep -oE '(href|src)="[^"]*"' "$dir"/html/*.html | grep -v '"https://' | sed 's|.*/\([^/:]*\):[a-z]*="\(.*\)"|\1 \2|' |
		sort -u | awk 'NR == FNR { there[$0]; next }
			!(($2 ~ /^#/ ? $1 $2 : $2) in there) { print $1 ": " $2 " is not there" }' "$dir/places" - |
		none html_has_no_dead_link
	check html_has_links grep -q 'href="qdisk-troubleshooting.7.html"' "$dir/html/index.html"
	for chart in tests/bench/*.svg; do
		grep -qF "src=\"${chart##*/}\"" "$dir/html/index.html" || echo "the index does not show $chart"
	done | none html_index_shows_the_charts_of_the_benchmark
else
	skip html_has_no_dead_link "mandoc is not installed"
fi

# ---- The tests behind doc/proof.txt ----

{ # unit tests, simulator scenarios, scenarios on real nodes, mutants
	grep -ohE '^(TEST|CASE)\([a-z0-9_]+' tests/unit/*/*.c | cut -d '(' -f 2
	grep -ohE '^(SCENARIO|TRACED_SCENARIO)\([A-Za-z0-9_]+' tests/sim/scenarios/*.c | cut -d '(' -f 2
	grep -ohE '^[a-z0-9_]+\(\)' tests/integration/cluster/*/*.sh tests/lib/rig/rig_test.sh | tr -d '()'
	sed -n 's/^= \([a-z0-9_]*\): .*/mutant_\1/p' tests/mutants/*.txt
} >"$dir/tests"
sed -n 's/^\s\+//p' tests/sim/properties.txt | sort -u >"$dir/cited"
check property_list_cites_tests test "$(wc -l <"$dir/cited")" -gt 60
grep -vxFf "$dir/tests" "$dir/cited" | none property_list_cites_tests_that_exist
sed -n '/^Properties$/,/^Assumptions$/p' qdiskd/doc/proof.txt | grep -xE '[a-z][a-z-]*' >"$dir/defined"
sed -n 's/^Property: //p' tests/sim/properties.txt >"$dir/listed"
same properties_of_the_proof_have_tests proof.txt "$dir/defined" properties.txt "$dir/listed"
grep -xE '[a-z][a-z-]*' tests/sim/exceptions.txt >"$dir/defined"
sed -n 's/^\sX(\(.*\)).*/\1/p' tests/sim/exceptions.h | tr _ - >"$dir/listed"
same exceptions_of_the_simulator_are_defined exceptions.txt "$dir/defined" exceptions.h "$dir/listed"

# ---- The design documents, and their index in qdiskd/README ----

# headings FILE: print the lines of a text file that are underlined.
headings() { awk '/^(---+|===+)$/ { print previous } { previous = $0 }' "$1"; }

# The line below a heading of protocol.txt names the files that have the conditions.
awk 'below && NF { print } { below = /^---+$/ }' qdiskd/doc/protocol.txt | tr -s ', ' '\n' >"$dir/sources"
check protocol_names_source_files test -s "$dir/sources"
while read -r f; do
	[ -e "$f" ] || [ -e "qdiskd/$f" ] || [ -e "qdiskd/core/protocol/$f" ] || echo "protocol.txt: $f does not exist"
done <"$dir/sources" | none files_named_in_the_protocol_exist

sed -nE '/^6\. /,$ { s/^    //; T; s/  +/|/gp }' qdiskd/README >"$dir/index"
check index_has_rows test -s "$dir/index"
while IFS='|' read -r concept file section; do
	[ -e "$file" ] || [ -e "qdiskd/$file" ] || echo "$concept: $file does not exist"
	headings qdiskd/doc/protocol.txt | grep -qxF "$section" || echo "$concept: there is no section '$section'"
done <"$dir/index" | none index_names_files_and_sections_that_exist

# ---- The events that "qdisk-tool why" evaluates ----

sed -nE '/^.Sh EVENTS/,/^.Sh /s/^.It Li //p' man/qdisk-status.5 | tr -s ', ' '\n' >"$dir/events"
grep -F "X(EVENT_" qdiskd/tools/incident/event_kind.h | cut -d \" -f 2 >"$dir/evaluated"
grep -vxFf "$dir/events" "$dir/evaluated" | diff - <(echo last-heartbeat) |
	none evaluated_events_are_documented

# ---- The trusted code in doc/proof.txt ----

# paths_listed SECTION: print the paths that the section lists, relative to the top directory. Their
# lines are indented by two spaces, and the section ends with the next underline.
paths_listed() {
	sed -n "/^$1\$/ { n; :next; n; /^[-=]/q; s/^  \([^ ]\)/\1/p; b next }" qdiskd/doc/proof.txt | tr -s ' ,' '\n' |
		sed 's|^|qdiskd/|; s|^qdiskd/\.\./||'
}
paths_listed 'Code that reports a node as fenced' >"$dir/listed"
paths_listed 'Trusted code' | cat - "$dir/listed" | while read -r f; do
	[ -e "$f" ] || echo "doc/proof.txt lists $f, which does not exist"
done | none trusted_code_exists

# A file may report a node as fenced if it names a successful result, passes a result on, or sets
# a member "fenced" to anything but false. The page trusts the guard as a whole.
reports='FENCE_POWERED_OFF|FENCE_CUT_OFF|QD_FENCE_SUCCESS|QD_FENCE_FABRIC|QD_FENCE_STATUS_DONE'
reports+='|qd_engine_fence_event|fence_result_of|fence_client_report|fence_pacemaker_confirm|peer_record_off'
reports+='|fence_op_end|eviction_record_notice'
reports+='|(->|\.)(fabric_)?fenced(_incarnation)? = (?!(.* = )?(false|0);)'
grep -rlP --include='*.c' --exclude-dir=guard "$reports" qdiskd cman-shim mkqdisk >"$dir/reporting"
# These files only record or display a result, and no decision depends on them.
printf 'qdiskd/%s\n' core/protocol/{own_slot,logmsg}.c tools/incident/timeline.c daemon/status/json.c >"$dir/exempt"
cat "$dir/listed" "$dir/exempt" | grep -vxFf - "$dir/reporting" |
	sed 's/$/ may report a node as fenced, but proof.txt does not list it/' |
	none code_that_reports_fencing_is_listed
grep -vxFf "$dir/reporting" "$dir/exempt" | sed 's/$/ is exempt, but was not found by the search/' |
	none exemptions_from_that_list_are_needed

# ---- Scripts, paths, README ----

find . -path ./build -prune -o -path ./.git -prune -o -type f -print >"$dir/files"
while read -r f; do
	IFS= read -r -d '' -n 20 head <"$f"
	case $head in
	'#!/'*) [ -x "$f" ] || echo "$f: begins with #! and is not executable" ;;
	'# shellcheck shell='*) [ ! -x "$f" ] || echo "$f: meant to be sourced and executable" ;;
	*) case $f in *.sh) echo "$f: neither #! nor '# shellcheck shell=' in its first line" ;; esac ;;
	esac
done <"$dir/files" 2>/dev/null | none scripts_are_executable_or_meant_to_be_sourced

{
	grep -E '\.([ch]|sh|inc|mk|pml|service|socket|timer|yml)$|^\./man/' "$dir/files"
	find heuristics qdiskd tests -type f -perm -u+x
} | xargs grep -L 'SPDX-License-Identifier: BSD-3-Clause' | none source_files_state_their_license

# The paths are written in pieces, so that this file does not match them itself.
w='/w''ork' b='/tmp/''brief' s='\.\./''shared'
tr '\n' '\0' <"$dir/files" |
	xargs -0 grep -nIE "(^|[^[:alnum:]_./-])$w(/|[^[:alnum:]_-]|\$)|$b|$s" | cut -c 1-120 |
	none files_name_no_path_outside

# A comment cites a section of the manual as PAGE(N), "Section", possibly across a line break.
find include qdiskd mkqdisk cman-shim -name '*.[ch]' -exec cat {} + | sed 's/^[ \t]*\* //' | tr '\n' ' ' |
	grep -oE '[a-z_.-]+\([0-9]\), +"[A-Z][^"]*"' | sed -E 's/\(([0-9])\), +"(.*)"/.\1 \2/' | sort -u >"$dir/citations"
check comments_cite_the_manual test -s "$dir/citations"
while read -r page section; do
	[ ! -e "man/$page" ] || tr -d '"' <"man/$page" | grep -qixF -e ".Sh $section" -e ".Ss $section" ||
		echo "man/$page has no section \"$section\""
done <"$dir/citations" | none cited_sections_exist

# A section of a design document is cited as doc/NAME.txt, "Section".
find include qdiskd mkqdisk cman-shim tests -name '*.[ch]' -exec cat {} + | sed 's/^[ \t]*\* //' | tr '\n' ' ' |
	grep -oE 'doc/[a-z]+\.txt, +"[A-Z][^"]*"' | sed -E 's/, +"(.*)"/ \1/' | sort -u >"$dir/citations"
check comments_cite_the_design test -s "$dir/citations"
while read -r file section; do
	headings "qdiskd/$file" | grep -qxF "$section" || echo "qdiskd/$file has no section \"$section\""
done <"$dir/citations" | none cited_design_sections_exist

n=0
for command in "apt-get install -y make" "make demo" "make check" "make deb"; do
	at=$(grep -nxF "    $command" README | head -n 1 | cut -d : -f 1)
	[ "${at:-0}" -gt "$n" ] || echo "README: '$command' does not stand alone on a line, after the one before it"
	n=${at:-$n}
done | none readme_has_its_commands_in_order
grep -n '^    .*sudo ' README | none readme_commands_work_without_sudo
grep -oE '\b(qdiskd|include|man|tests|heuristics|mkqdisk|cman-shim)/[A-Za-z0-9_*.-]+[A-Za-z0-9_*]' README |
	while read -r f; do compgen -G "$f" >/dev/null || echo "README: $f is not there"; done |
	none readme_files_exist

# ---- Make targets ----

env -u MAKEFLAGS make -pn help | sed -n 's/^\.PHONY: //p' | tr ' ' '\n' >"$dir/targets"
env -u MAKEFLAGS make -s help | sed -n 's/^  \([a-z][^ ]*\) .*/\1/p' >"$dir/help"
same make_help_lists_exactly_the_targets "make help" "$dir/help" "the makefiles" "$dir/targets"
env -u MAKEFLAGS make -s help | grep -E '.{81}' | none make_help_fits_into_80_columns
# A command is quoted, or is at the start of an indented line of a README. Messages may also begin
# with the verb "make".
{
	tr '\n' '\0' <"$dir/files" | xargs -0 grep -oIE "([\"\`']|Ql )make [a-z][a-z0-9-]*"
	grep 'README$' "$dir/files" | xargs grep -oE '^ {4,}make [a-z][a-z0-9-]*( [A-Z]|  |$)' | sed -E 's/( [A-Z]| +)$//'
} | grep -vE ' (a|an|it|sure|the|this)$' | awk 'NR == FNR { target[$0]; next } !($NF in target)' "$dir/targets" - |
	none documented_make_targets_exist

# ---- Tables that list tests ----

sed -n 's/^\t\([a-z][a-z_]*\)\t.*/\1/p' tests/fuzz/README >"$dir/table"
find tests/fuzz -name 'fuzz_*.c' ! -name fuzz_params.c | sed 's|.*/fuzz_||; s|\.c$||' >"$dir/targets"
same fuzz_targets_are_in_the_table tests/fuzz/README "$dir/table" tests/fuzz "$dir/targets"
awk -F '\t+' 'NF > 2 { print $NF }' tests/integration/cluster/disk/faults.txt | grep -oE '[a-z0-9_]{20,}' | sort -u >"$dir/table"
[ -s "$dir/table" ] || echo none >"$dir/table"
grep -rohwFf "$dir/table" --include='*.sh' --include='*.c' tests | sort -u | comm -23 "$dir/table" - |
	sed 's/^/tests\/integration\/cluster\/disk\/faults.txt: there is no test /' | none tests_named_in_the_disk_fault_table_exist

# ---- The systemd unit ----

unit=qdiskd/packages/systemd/qdiskd.service
unit_value() { sed -n "s/^$1=//p" $unit; }

codes_man qdiskd.8 >"$dir/man"
unit_value RestartPreventExitStatus | tr ' ' '\n' | grep -vxFf "$dir/man" | none unit_exit_codes_are_documented
for f in $(unit_value EnvironmentFile); do
	grep -qF "${f#-}" man/qdiskd.8 || echo "$f is not in qdiskd.8"
done | none unit_files_are_in_the_man_page
if command -v systemd-analyze >/dev/null; then
	mkdir "$dir/unit"
	sed -E 's,^(Exec(Start|Reload)=)[^ ]*,\1/bin/true,' $unit >"$dir/unit/qdiskd.service"
	printf '[Service]\nExecStart=/bin/true\n' >"$dir/unit/corosync.service"
	SYSTEMD_UNIT_PATH="$dir/unit:" timeout 30 systemd-analyze verify --man=no "$dir/unit/qdiskd.service" 2>&1 |
		grep -F qdiskd.service | none unit_is_accepted_by_systemd
	# The exposure score, out of 100, is 87 without the unit's restrictions and 80 with them.
	exposure=$(timeout 30 systemd-analyze security --offline=true --threshold=80 --no-pager $unit 2>&1) && exposure=
	printf '%s' "$exposure" | none unit_exposure_is_bounded
	for f in qdiskd/packages/systemd/qdisk-*.service qdiskd/packages/{metrics,pcs}/*.service; do
		cp "$f" "$dir/unit/auxiliary.service"
		timeout 30 systemd-analyze security --offline=true --threshold=30 "$dir/unit/auxiliary.service" \
			>"$dir/exposure" 2>&1 || echo "$f: $(tail -n 1 "$dir/exposure")"
	done | none auxiliary_units_are_confined
else
	skip unit_is_accepted_by_systemd "systemd-analyze is not installed"
	skip unit_exposure_is_bounded "systemd-analyze is not installed"
	skip auxiliary_units_are_confined "systemd-analyze is not installed"
fi
# A service that a target wants would start corosync at boot, even after "pcs cluster disable".
grep -E '^(Wanted|Required)By=.*\.target' qdiskd/packages/systemd/*.service qdiskd/packages/pcs/* | none no_unit_starts_corosync_at_boot

# ---- Capabilities ----

grep -ohE '\bBIT\(CAP_[A-Z_]+' qdiskd/io/system/privileges.c | cut -d '(' -f 2 | sort -u > "$dir/kept"
sed -n '/^\.Sh PRIVILEGES/,/^\.Sh ENV/p' man/qdiskd.8 | grep -oE 'CAP_[A-Z_]+' | sort -u > "$dir/told"
same capabilities_are_in_the_man_page privileges.c "$dir/kept" "qdiskd(8)" "$dir/told"

tap_done
