#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# wrong_plug.sh: a narrated live demonstration of a pair that survives a mistyped BMC address.
# `make demo DEMO=wrong-plug` runs it. The exit status is 0 only if every check passes.
# shellcheck source=tests/integration/cluster/fencing/overlap.inc
. "$(dirname "$0")/../integration/cluster/fencing/overlap.inc"
# shellcheck source=tests/demo/demo.inc
. "$(dirname "$0")/demo.inc"
cluster_enter "$@"
demo_begin

# moment EVENT TEXT: print when the event has happened, counted from the start of this chapter.
moment() {
	local ms
	ms=$(ms_between "$since" "$(event_time "$1")")
	printf '    %3d.%d s  %s\n' $((ms / 1000)) $((ms % 1000 / 100)) "$2"
}

echo
echo "${bold}A fence device that lies: two nodes, Pacemaker, a web server${plain}"
say "" "Two nodes run corosync, Pacemaker and qdiskd in namespaces on this machine. Debian's" \
	"fence_ipmilan fences them through simulated BMCs, and 'qdisk-tool add-disk' adds the disk."

title "The pair starts"
cluster_make add 2 2
pacemaker_is_idle
say "The client receives: $(tail -n 1 "$RIG_ST/page.log" | cut -d ' ' -f 3-)"

title "The address of n2's BMC leads to a spare machine"
bmc_miswire 2 1
say "That machine is on, so every test of the fence device passes."

title "n2 loses its network cable, and keeps the service"
cable_down 2
await 120 is_served_without 2
start_follows_death 2
moment "spare power 0" "The BMC switches the spare machine off, and Pacemaker's fencing succeeds."
moment "n2 death" "n1 sees n2's heartbeats on the disk, and withholds the vote. n2 resets itself."
moment "n1 web start" "The heartbeats have ended, so n1 gets the vote and starts the service."
say "" "The service never ran twice. Without the disk, it would now be running on both nodes."

title "qdisk-tool tells what went wrong"
node_exec 1 qdisk-tool why | excerpt
assert_no_split_brain
say "" "The demo now removes its nodes and its disks."
echo
