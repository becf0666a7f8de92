#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Tests the STABLE INTERFACES of qdisk-overview(7). Each line of interfaces.txt is a fact about the
# programs that must remain true. New facts are accepted. Prints TAP.
#
#	interfaces.sh [--record]	--record adds the new facts to interfaces.txt, and removes none
#
# Other tests cover the rest:
#   disk format        the *_documented_layout* tests in tests/unit/format
#   check --json       tests/unit/check/test_check_output.c
#   test-disk --json   qdisk_test.sh (selected members)
#   why --json         ../cluster/diagnosis/why.sh (selected members)
#   sending of events  ../cluster/diagnosis/events.sh and tests/unit/system/test_log.c
#
# Environment: BUILD  directory of the built programs (default build/)
set -u
here=$(dirname "$(readlink -f "$0")")
top=$here/../../..
build=$(readlink -f "${BUILD:-$top/build}")
baseline=$here/interfaces.txt
export LC_ALL=C QDISK_REBOOT=deny QDISK_LIBEXECDIR=$build PATH=$build:$PATH
# shellcheck source=tests/lib/rig/tap.sh
. "$top/tests/lib/rig/tap.sh"
# shellcheck source=qdiskd/packages/completion.bash
. "$top/qdiskd/packages/completion.bash"
dir=$(mktemp -d) && cd "$dir" || exit 99
daemons=()
trap 'kill "${daemons[@]}"; rm -rf "$dir"' EXIT
states=(well ill blocked detailed failing)
for state in "${states[@]}"; do
	"$build/tests/device/status_daemon" "$dir/$state" "$state" &
	daemons+=($!)
	for _ in {1..300}; do qdisk-tool metrics -s "$state" &> /dev/null && break; sleep 0.1; done
done
cat > minimal.xml <<'XML'
<cluster name="c" config_version="1"><quorumd label="q"/><clusternodes>
<clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/>
</clusternodes></cluster>
XML

# The commands and options that --help lists.
facts_command() {
	local name
	for name in qdisk-tool qdiskd mkqdisk check_qdisk; do
		_qdisk_options $name | sed "s/^/$name /"
	done
	for name in $(_qdisk_commands qdisk-tool); do
		_qdisk_options qdisk-tool "$name" | sed "s/^/qdisk-tool $name /"
	done
}

# exit_of COMMAND...: print the command and its exit status.
exit_of() {
	"$@" &> /dev/null < /dev/null
	echo "$* = $?"
}

facts_exit() {
	local name
	for name in "${states[@]}" missing; do exit_of qdisk-tool status -s "$name"; done
	for name in ill blocked missing; do exit_of check_qdisk -s $name; done
	for name in qdisk-tool qdiskd mkqdisk check_qdisk; do exit_of $name --no-such-option; done
	for name in minimal.xml missing; do exit_of qdiskd -t -c $name; done
	exit_of qdisk-tool check -c missing
	exit_of qdisk-tool test-disk ./missing 1
	exit_of qdisk-tool metrics -s missing
	exit_of qdisk-tool metrics -s missing --textfile metrics.prom
}

# The attributes of each element, from the schema that the configuration reader's table yields.
facts_setting() {
	ccs_config_validate -s | grep -v '<anyName>' | grep -oE '<(element|attribute) name="[^"]+|<name>[^<]+' |
		awk -F '[">]' '/^<element/ { element = $2; next } { print element, $2 }'
}

facts_default() {
	qdiskd -t -c minimal.xml 2> /dev/null | grep -E '^# (interval|votes) ' | grep -oE '[a-z_]+ [0-9]+( ms)?'
}

# The path and type of each member of the status, and the values on which scripts depend most.
facts_json() {
	for state in "${states[@]}"; do
		qdisk-tool status --json -s "$state" | jq -r --arg state "$state" '
			(paths(. != null) as $p | ($p | map(if type == "number" then "[]" else "." + . end) | add)
				+ " " + (getpath($p) | type)),
			".version = \(.version)", "\($state): .state = \(.state)", "\($state): .vote.state = \(.vote.state)"'
	done
}

# The type of each metric, and the names of its labels.
facts_metric() {
	for state in "${states[@]}"; do qdisk-tool metrics -s "$state"; done |
		sed -E 's/="([^"\\]|\\.)*"//g' | awk -F '[ {},]+' '
			/^# TYPE/ { print $3, $4 }
			!/^#/ { for (i = 2; i < NF; i++) print $1, "label", $i }'
}

# The names of the problems. Each has a series, whether or not the problem is present.
facts_problem() {
	qdisk-tool metrics -s well | sed -n 's/^ha_cluster_qdisk_problem{problem="\(.*\)"}.*/\1/p'
}

# Raising events needs a cluster, so this only finds the documented events and hook variables among
# the strings of qdiskd. The linker may store one string as the end of another.
facts_event() {
	local name
	strings "$build/qdiskd" > qdiskd.strings
	sed -nE '/^.Sh EVENTS/,/^.Sh /s/^.It (Li|Ev) //p' "$top/man/qdiskd.8" | tr -s ', ' '\n' |
		while read -r name; do
			! grep -qE -- "$name(\$|=%)" qdiskd.strings || echo "$name"
		done
}

facts_libcman() {
	nm -D --defined-only "$build/libcman.so.3" | awk '$3 ~ /^cman_/ { print $3 }'
}

# still_true KIND: succeed if facts of this kind are recorded, and all of them were observed.
still_true() {
	grep "^$1 " "$baseline" | sort | comm -23 - observed | sed 's/^/# removed or changed: /' | tee lost
	[ ! -s lost ] && grep -q "^$1 " "$baseline"
}

kinds=(command exit setting default json metric problem event libcman)
for kind in "${kinds[@]}"; do "facts_$kind" | sed "s/^/$kind /"; done | sort -u > observed
[ "${1-}" != --record ] || sort -u -o "$baseline" "$baseline" observed || exit 99
for kind in "${kinds[@]}"; do
	if [[ $EUID != 0 && $kind =~ exit|default ]]; then # only root can run "qdiskd -t"
		skip "${kind}_interface_is_compatible" "$NEEDS_PRIVILEGES"
	else
		check "${kind}_interface_is_compatible" still_true "$kind"
	fi
done
tap_done
