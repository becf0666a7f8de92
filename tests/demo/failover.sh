#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# failover.sh: a narrated live demonstration of a web server's failover. Two nodes run Pacemaker, a
# quorum disk provides the third vote, and a client fetches a page continuously.
# `make demo DEMO=failover` runs it. The exit status is 0 only if every check passes.
# shellcheck source=tests/integration/cluster/failover.inc
. "$(dirname "$0")/../integration/cluster/failover.inc"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
# shellcheck source=tests/demo/demo.inc
. "$(dirname "$0")/demo.inc"
failover_enter "$@"
demo_begin

seconds() { printf '%d.%d' $((($1 + 50) / 1000)) $((($1 + 50) % 1000 / 100)); }

# result NODE FENCED: wait until NODE serves the page and pcmk-FENCED has been fenced exactly once,
# then print the downtime. FENCED is "" if no node may be fenced.
result() {
	local away fenced="No node was fenced."
	[ -z "$2" ] || fenced="pcmk-$2 was fenced once."
	await 180 page_from "$1"
	[ -z "$2" ] || await 60 fenced_once "$2" "$since"
	steadily 4 page_keeps_coming_from "$1"
	away=$(page_downtime_ms "$since")
	mounts_never_overlap "$since"
	fenced_only "$2"
	say "pcmk-$1 serves the page. The downtime was $(seconds "$away") s. $fenced"
	table+=("$(printf '%-44s pcmk-%s   %6s s   %s' "$fault_name" "$1" "$(seconds "$away")" "${2:+pcmk-}${2:-none}")")
}
fenced_only() {
	local n
	for n in 1 2; do
		[ "$(fence_count "$n" "$since")" = "$([ "$n" = "$1" ] && echo 1 || echo 0)" ]
	done
}

# case_begin TEXT and case_end enclose one fault. case_end repairs it and restores the cluster.
case_begin() {
	await 120 all_up
	await 120 color_is 2 green
	fault_name=$1
	title "$1"
}
case_end() {
	cable_up 1
	lun_release
	path_restore 1 2 || : # a node that was fenced no longer has the fault
	path_restore 2 1 || :
	cluster_restore
	mounts_never_overlap "$since"
}

began=$(rig_now)
table=()
echo
echo "${bold}Failover with a quorum disk: two nodes, Pacemaker, a web server${plain}"
say "" "Two nodes run corosync, Pacemaker and qdiskd in namespaces on this machine. The service" \
	"prefers pcmk-1, and consists of an ext4 file system on a shared LUN, an IP address and a web" \
	"server. A client requests the page 20 times a second. The quorum disk has the third vote," \
	"and a heuristic pings the gateway. The agent ocf:qdisk:health keeps the service off a node" \
	"on which that fails. The timeouts are the defaults, except that a node" \
	"without the quorum disk is fenced after 10 seconds instead of 150 (path_timeout)."

title "Both nodes start"
failover_boot token= default_times=1 quorumd='path_timeout="10"'
health_configure
client_start
cluster_restore
crm_mon_of 1 | sed -n '/^Node List/,$p' | grep . | excerpt
say "" "The client receives: $(tail -n 1 "$RIG_ST/page.log" | cut -d ' ' -f 3-)"

case_begin "pcmk-1 loses power"
node_power_cut 1
result 2 1
say "Pacemaker on pcmk-2 reports:" ""
crm_mon_of 2 | sed -n '/^Node List/,$p' | grep . | excerpt
stonith_history 2 1 | sed -n 1p | excerpt
case_end

case_begin "pcmk-1's network cable is cut"
cable_down 1
result 2 1
case_end

case_begin "pcmk-1's paths to the SAN hang"
lun_path 1 hang rw
data_path 1 hang rw
result 2 1
case_end

case_begin "pcmk-1 cannot reach the gateway"
node_exec 1 ip route add blackhole "$GATEWAY/32"
result 2 1
case_end

case_begin "pcmk-1 is stopped cleanly"
pacemaker_stop 1
qdiskd_stop 1
corosync_stop 1
result 2 ""
case_end

master_moves_to 1
case_begin "The network splits; pcmk-1 is master"
path_cut 1 2
path_cut 2 1
result 1 2
case_end

master_moves_to 2
case_begin "The network splits; pcmk-2 is master"
path_cut 1 2
path_cut 2 1
result 2 1
case_end

title "Summary"
printf '    %-44s %-8s %8s   %s\n' "fault" "server" "downtime" "fenced"
say "${table[@]}"
assert_no_split_brain
mounts_never_overlap
say "" "The file system was mounted $(mounts_count 0) times, and never on both nodes at once." \
	"Two separate partitions were never both quorate ($(sed 's/^no-split-brain holds: //' "$RIG_ST/split_brain.out"))." \
	"" "The demo took $(ms_between "$began" "$(rig_now)" | sed 's/...$//') s. It now removes its nodes and its disks."
echo
