#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# ocf-health.sh: test which color the resource agent ocf:qdisk:health gives the node n1 of a pair.
# No cluster runs: crm_mon reads a CIB file, and scripts stand in for qdisk-tool and attrd_updater.
# shellcheck source=tests/integration/heuristics/tap.inc
. "$(dirname "$0")/tap.inc"

printf '#!/bin/sh\ncat "%s/reply"\n' "$dir" >"$dir/qdisk-tool"
printf '#!/bin/sh\necho "$*" >>"%s/updates"\n' "$dir" >"$dir/attrd_updater"
printf '#!/bin/sh\nexec "$@"\n' >"$dir/qdisk-run-client"
chmod +x "$dir/qdisk-tool" "$dir/attrd_updater" "$dir/qdisk-run-client"
# With an older schema, crm_mon would try all later ones in turn.
schema=$(find /usr/share/pacemaker -name 'pacemaker-[0-9]*.rng' | sort -V | tail -n 1)

# node_state ID NAME=VALUE...: print the status of an online node with these attributes.
node_state() {
	id=$1
	shift
	echo "<node_state id='$id' uname='n$id' in_ccm='true' crmd='online' join='member'
		expected='member'><transient_attributes id='$id'><instance_attributes id='s$id'>"
	for pair; do
		echo "<nvpair id='s$id-${pair%=*}' name='${pair%=*}' value='${pair#*=}'/>"
	done
	echo "</instance_attributes></transient_attributes></node_state>"
}

# cib_write COLOR NAME=VALUE...: n1 has this color, unless it is empty, and n2 has these attributes.
cib_write() {
	cat >"$dir/cib.xml" <<-END
		<cib crm_feature_set='3.0.14' validate-with='$(basename "$schema" .rng)' epoch='1'
			num_updates='0' admin_epoch='1' have-quorum='1'>
		<configuration><crm_config/>
		<nodes><node id='1' uname='n1'/><node id='2' uname='n2'/></nodes>
		<resources/><constraints/></configuration>
		<status>$(node_state 1 ${1:+"qdisk-health=$1"}; shift; node_state 2 "$@")</status>
		</cib>
	END
}

# qdiskd_reports SCORE [WAITING_MS]: the required score is 1. The default waiting time is negative,
# so that it has passed at once.
qdiskd_reports() { printf '%s\n' "$1" 1 "${2:--1}" '' >"$dir/reply"; }

# turns NAME OLD NEW ATTRIBUTE...: while n2 has these attributes, the agent must change the color of
# n1 from OLD to NEW, and report no error.
turns() {
	name=$1 old=$2 new=$3
	shift 3
	cib_write "$old" "$@"
	: >"$dir/updates"
	run env PATH="$dir:$PATH" CIB_file="$dir/cib.xml" HA_RSCTMP="$dir" \
		OCF_RESKEY_CRM_meta_on_node=n1 "$top/heuristics/ocf-health" start
	color=$(sed -n 's/^-n qdisk-health -U //p' "$dir/updates")
	[ "$status $color" = "0 $new" ] && ! grep -q '^ocf:qdisk:health:' "$dir/err"
	verdict "$name" $? "status $status, color '$color', not '$new': $(tr '\n' '|' <"$dir/err")"
}

green=qdisk-health=green scored=qdisk-score=1

qdiskd_reports 1
turns "fit node turns green" red green $green $scored

qdiskd_reports 0 3600000
turns "unfit node is yellow during the waiting time" green yellow $green $scored
turns "new unfit node has no color during the waiting time" '' ''

qdiskd_reports 0
turns "new unfit node turns yellow without a green peer" '' yellow
turns "unfit node turns red for a fit peer" yellow red $green $scored
turns "unfit node stays yellow if the peer's score is unknown" yellow yellow $green
turns "unfit node stays yellow if the peer is in standby" yellow yellow $green $scored standby=on
turns "red stays if the peer's score becomes unknown" red red $green
turns "red ends if the peer is unfit too" red yellow qdisk-health=yellow qdisk-score=0

qdiskd_reports ''
turns "node keeps its color if its own score is unknown" green green $green $scored

# rewrites NAME OLD COUNT NEW: with the color OLD in the CIB, the agent must ask for so many rewrites.
rewrites() {
	turns "$1 gets a color" "$2" "$4"
	[ "$(grep -cx -- --refresh "$dir/updates")" = "$3" ]
	verdict "$1 has $3 rewrites" $? "$(tr '\n' '|' <"$dir/updates")"
}

qdiskd_reports 1
rewrites "fit node whose color was erased" '' 1 green
rewrites "fit node with a color" green 0 green
qdiskd_reports 0
rewrites "unfit node whose color was erased" '' 1 yellow
rewrites "unfit node with a color" yellow 0 yellow

# after NAME UNFIT_MS COLOR: a monitor must choose this color for a node that has
# been unfit for so long.
after() {
	cib_write yellow $green $scored
	: >"$dir/updates"
	awk -v ms="$2" '{ printf "red %.0f\n", $1 * 1000 - ms }' /proc/uptime >"$dir/qdisk-health-default.state"
	run env PATH="$dir:$PATH" CIB_file="$dir/cib.xml" HA_RSCTMP="$dir" OCF_RESKEY_CRM_meta_on_node=n1 \
		OCF_RESKEY_CRM_meta_interval=$MONITOR_MS "$top/heuristics/ocf-health" monitor
	grep -qx -- "-n qdisk-health -U $3" "$dir/updates"
	verdict "$1" $? "status $status: $(tr '\n' '|' <"$dir/updates")"
}

# The interval is long, so that the time for which the agent itself runs does not matter.
MONITOR_MS=20000
qdiskd_reports 0 6600
after "unfit node is still yellow after two monitor intervals" $((6600 + 2 * MONITOR_MS + 1000)) yellow
after "unfit node turns red just after three monitor intervals" $((6600 + 3 * MONITOR_MS + 10)) red

# rejects NAME TEXT VARIABLE=VALUE...: a monitor reports this text, and does not evaluate "1/0".
rejects() {
	name=$1 text=$2
	shift 2
	run env PATH="$dir:$PATH" CIB_file="$dir/cib.xml" HA_RSCTMP="$dir" \
		OCF_RESKEY_CRM_meta_on_node=n1 "$@" "$top/heuristics/ocf-health" monitor
	grep -q "^ocf:qdisk:health: $text" "$dir/err" && ! grep -q division "$dir/err"
	verdict "$name" $? "status $status: $(tr '\n' '|' <"$dir/err")"
}

qdiskd_reports 0
echo 'red 1/0' >"$dir/qdisk-health-default.state"
rejects "time in the state file is not evaluated" 'the time in'
rejects "interval is not evaluated" 'the interval' OCF_RESKEY_CRM_meta_interval=1/0
rejects "ID of the resource is no path" 'the ID' OCF_RESOURCE_INSTANCE=a/b
qdiskd_reports 0 1/0
rejects "reply of qdiskd is not evaluated" score_stable_ms

finish
