#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Tests the STABLE INTERFACES of qdisk-overview(7). Each line of interfaces.txt is a fact about the
# programs that must remain true. New facts are accepted. Prints TAP.
#
#	interfaces.sh [--record]	--record adds the new facts to interfaces.txt, and removes none
#
# To change a default, edit its line, and give the change and its upgrade step in qdiskd/NEWS.
#
# Other tests cover the rest:
#   disk format        test_released.c and the *_documented_layout* tests in tests/unit/format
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

# defaults_in NAME: print the settings that the output of "qdiskd -t" on standard input shows.
# Times are in ms.
defaults_in() {
	local names
	names=$(facts_setting | cut -d ' ' -f 2 | grep -vx 'config_version\|nodeid\|name' | paste -sd '|')
	sed -E '/^# heuristic 1:/ s/( 1:|,) /, heuristic /g; s/^# //; s/^\s*([a-z_]+):/\1/; s/, /\n/g' |
		grep -oE "^(heuristic )?($names|sync_timeout) [^ ]+" | sed "s/^/$1: /"
}

# defaults_with NAME SED: the defaults of minimal.xml after this edit.
defaults_with() {
	sed "$2" minimal.xml > edited.xml
	qdiskd -t -c edited.xml 2> /dev/null | defaults_in "$1"
}

# Each cluster.conf stands for a condition on which defaults depend; see qdisk(5).
facts_default() {
	local fence='<fence><method name="m"><device name="d"/></method></fence></clusternode>'
	local device='<fencedevices><fencedevice name="d" agent="fence_ipmilan"/></fencedevices>'
	local heuristic='s|<quorumd label="q"/>|<quorumd label="q"><heuristic program="true"/></quorumd>|'
	defaults_with pair ''
	defaults_with fenced-pair "s|\(nodeid=\"[12]\"\)/>|\1>$fence|g; s|</cluster>|$device&|"
	defaults_with three 's|</clusternodes>|<clusternode name="n3" nodeid="3"/>&|'
	defaults_with interval 's|<quorumd |&interval="1" |'
	defaults_with heuristic "$heuristic"
	defaults_with interval-heuristic "$heuristic; s|<quorumd |&interval=\"1\" |" | grep ': heuristic'
}

# Without a cluster.conf, qdiskd asks a running corosync. That gets namespaces of its own.
facts_corosync_default() {
	is_privileged && command -v corosync > /dev/null || return 0
	cat > corosync.conf <<-'END'
		totem {
		version: 2
		cluster_name: c
		transport: udpu
		}
		system {
		sched_rr: no
		}
		logging {
		to_syslog: no
		}
		nodelist {
		node {
		nodeid: 1
		ring0_addr: 127.0.0.1
		}
		node {
		nodeid: 2
		ring0_addr: 127.0.0.2
		}
		}
		quorum {
		provider: corosync_votequorum
		expected_votes: 3
		device {
		model: qdisk
		votes: 1
		timeout: 6200
		sync_timeout: 3000
		qdisk {
		label: q
		}
		heuristics {
		exec_true: /bin/true
		}
		}
		}
	END
	# shellcheck disable=SC2016	# expanded inside
	timeout 120 unshare --net --mount --ipc --pid --fork --kill-child --mount-proc \
		"$top/tests/lib/rig/no-sysrq.sh" bash -ec '
		for d in /run /dev/shm /etc/{corosync,cluster} /var/lib/corosync; do [ ! -d $d ] || mount -t tmpfs none $d; done
		ip link set lo up
		cp corosync.conf /etc/corosync
		corosync -f &
		until corosync-cmapctl -g runtime.votequorum.this_node_id; do sleep 0.1; done >&2
		qdiskd -t' 2> /dev/null | defaults_in pair
}

# agent_facts NAME COMMAND...: the parameters and actions in the metadata that the command prints. The
# required parameters form one fact, because one more would break a configuration.
agent_facts() {
	local name field
	"${@:2}" > metadata.xml
	values() { qdisk-setup-helper xpath metadata.xml "$1"; }
	for name in $(values //parameter/@name); do
		for field in @obsoletes getopt/@mixed content/@type content/@default; do
			values "//parameter[@name='$name']/$field" | sed "s|^|$1 $name ${field#*@} |"
		done
	done
	values //action/@name | sed "s/^/$1 performs /"
	echo "$1 requires [$(values '//parameter[@required="1"]/@name' | sort | xargs)]"
}

facts_agent() {
	agent_facts fence_qdisk fence_qdisk -o metadata
	agent_facts health "$top/heuristics/ocf-health" meta-data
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
	sed -nE '/^.Sh (EVENTS|HOOKS)/,/^.Sh /s/^.It (Li|Ev) //p' "$top"/man/{qdisk-status.5,qdiskd.8} |
		tr -s ', ' '\n' |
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

kinds=(command exit setting default corosync_default agent json metric problem event libcman)
for kind in "${kinds[@]}"; do "facts_$kind" | sed "s/^/$kind /"; done | sort -u > observed
[ "${1-}" != --record ] || sort -u -o "$baseline" "$baseline" observed || exit 99
for kind in "${kinds[@]}"; do
	if [[ $EUID != 0 && $kind =~ exit|default ]]; then # only root can run "qdiskd -t"
		skip "${kind}_interface_is_compatible" "$NEEDS_PRIVILEGES"
	elif [ "$kind" = corosync_default ] && ! is_privileged; then
		skip "${kind}_interface_is_compatible" "$NEEDS_PRIVILEGES"
	elif [ "$kind" = corosync_default ] && ! command -v corosync > /dev/null; then
		skip "${kind}_interface_is_compatible" "corosync is not installed"
	else
		check "${kind}_interface_is_compatible" still_true "$kind"
	fi
done
tap_done
