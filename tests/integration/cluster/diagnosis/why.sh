#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# why.sh [SCENARIO...]: compare 'qdisk-tool why' with the truth after the faults that the service
# tests do not inject. Each scenario has a new cluster of two nodes. Needs FUSE and journald.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/integration/service/truth.inc
. "$(dirname "$0")/../../service/truth.inc"
JOURNALD=/lib/systemd/systemd-journald
[ -c /dev/fuse ] || skip_all "no /dev/fuse"
[ -x $JOURNALD ] || skip_all "systemd-journald is not installed"
RIG_PROGRAMS+=" pulse"
cluster_enter "$@"

all_agree() { two_agree; }
scenario_reset() { :; }
begin() { cluster_restore && nap 4 && truth_begin; }
why_has() { jq -e "$1" "$RIG_ST/why.json" > /dev/null; }
recorded() { node_exec "$1" "$RIG_BUILD/qdisk-tool" why --since 1h 2> /dev/null | grep -F "[$2" > /dev/null; }

journal_start() {
	node_exec "$1" sh -c 'echo 0123456789abcdef0123456789abcdef > /etc/machine-id
		printf "[Journal]\nStorage=volatile\nReadKMsg=no\nAudit=\n" > /etc/systemd/journald.conf
		unshare --cgroup mount -t cgroup2 none /sys/fs/cgroup # journald does not start without it
		ln -s /run/systemd/journal/dev-log /dev/log'
	node_spawn "$1" $JOURNALD > "$RIG_ST/n$1/journald.out" 2>&1
	await 60 node_exec "$1" test -e /run/log/journal/0123456789abcdef0123456789abcdef/system.journal
}

# detects FILTER: the comparison must fail once this jq filter has falsified the explanation.
detects() { [ -n "$(jq ".why |= ($1)" "$RIG_ST/truth.json" | jq -rf "$TRUTH_JQ")" ]; }

false_statements_are_detected() {
	refute detects .
	detects '.incidents = []'
	detects '.incidents[0].events += [{ event: "node-fenced", node: 1, at_ms: 0 }]'
	detects '.incidents[].causes[].cause = "unknown"'
	detects '.incidents[].causes[].at_ms -= 30000'
	detects '.incidents[].quorum[].state = "quorate"'
	detects '.incidents[].quorum[].state = "unknown"'
	detects '.now.members = [1, 2]'
}

# explanation_is NODE PATTERN [ARGUMENT...]: the short explanation on that node must match, and have few lines.
explanation_is() {
	node_exec "$1" "$RIG_BUILD/qdisk-tool" why "${@:3}" > "$RIG_ST/output"
	sed 's/^/# /' "$RIG_ST/output"
	[ "$(wc -l < "$RIG_ST/output")" -le 15 ]
	tr -s '\n ' ' ' < "$RIG_ST/output" | grep -E "$2" > /dev/null
}

# Each fault follows the recovery from the previous one at once.
successive_faults_are_explained_separately() {
	begin
	truth_inject partition 2 cable_down 2
	await 180 recorded 1 quorum-lost
	nap 6
	truth_compare 1 1 2
	false_statements_are_detected
	await 180 node_quorate 1 1
	node_exec 1 "$RIG_BUILD/fence_node" n2 # this cluster has no Pacemaker to do that
	await 180 recorded 1 node-fenced
	explanation_is 1 '^n2 was fenced .* Cause: n2 lost the network link' n2
	cable_up 2
	cluster_restore
	truth_inject unknown 1 node_power_cut 1
	await 180 recorded 2 'node-fenced n1'
	nap 3
	truth_compare 2
	why_has '[.incidents[] | select(.title | test("fenced")) | .title + ": " + .causes[-1].cause] ==
		["n2 was fenced: partition", "n1 was fenced: unknown"]'
	cluster_restore
	truth_inject cluster-stop 1 qdiskd_stop 1 2
	corosync_stop 1 2
	truth_compare 1
}

blackout_and_manual_confirmation_are_explained() {
	begin
	: > "$RIG_ST/power-broken"
	truth_inject blackout 1 node_power_cut 1 2
	nap 5
	cluster_join 2
	await 180 node_exec 2 "$RIG_BUILD/qdisk-tool" fence-ack -y -y n1 > /dev/null 2>&1
	nap 5
	truth_compare 2
	why_has '.incidents[-1] | .causes[0].guess and (.text | contains("an administrator confirmed"))'
}

# Without -f, strace stops only the main thread, so the threads that serve the status keep running.
# The other node is stopped, because it would fence this one.
state_of_hung_daemon_is_unknown() {
	begin
	qdiskd_stop 2
	# shellcheck disable=SC2016	# expanded inside the node
	node_spawn 1 sh -c 'exec strace -qq -o /dev/null -e inject=io_submit:delay_enter=200s -p "$(pgrep -ox qdiskd)"'
	await 120 status_times_out 1
	node_exec 1 "$RIG_BUILD/qdisk-tool" why --json > "$RIG_ST/why.json" || [ $? = 1 ]
	why_has '.now.state == "unknown"'
	await 180 recorded 1 last-heartbeat
	explanation_is 1 'heartbeats of n1 stopped .* but the machine kept running' n1
	node_power_cut 1
}
status_times_out() { [[ $(node_exec "$1" "$RIG_BUILD/qdisk-tool" status 2>&1) == *'qdiskd does not respond'* ]]; }

# An unprivileged user repeats the daemon's record of the outage in the journal.
forged_record_is_ignored() {
	local before
	before=$(outages "$1")
	node_exec "$1" sh -c 'journalctl -n 1 -o export QDISK_EVENT=disk-lost-for-all | grep -E "^(QDISK_RECORD|SYSLOG_IDENTIFIER|MESSAGE)=" |
		setpriv --reuid 65534 logger --journald'
	await 60 node_exec "$1" sh -c 'journalctl -o export _UID=65534 | grep -q ^QDISK_RECORD='
	[ "$(outages "$1")" = "$before" ]
}
outages() { node_exec "$1" "$RIG_BUILD/qdisk-tool" why --since 1h 2> /dev/null | grep -cF '[disk-lost-for-all'; }

# death_during_outage SURVIVOR MODE...: the other node dies while the disk fails in this way.
death_during_outage() {
	local dead=$((3 - $1))
	journal_start "$1"
	begin
	truth_inject disk-outage "$1" lun_all "${@:2}"
	await 180 recorded "$1" disk-lost-for-all
	: > "$RIG_ST/power-broken"
	truth_inject unknown $dead node_power_cut $dead
	await 180 status_is "$1" '.corosync.members | length' 1
	nap 5
	truth_compare "$1" "$1"
	why_has '.source == "journal" and (.incidents[-1].title | test("quorum disk|Fencing of"))'
	forged_record_is_ignored "$1"
	lun_all ok
	await 180 recorded "$1" last-heartbeat
	nap 5
	truth_compare "$1" "$1"
	why_has '.source == "disk"'
}
journal_is_used_while_the_disk_fails() { death_during_outage 1 err; }
journal_is_used_while_the_disk_hangs() { death_during_outage 1 hang rw; }
journal_is_used_while_only_writes_fail() { death_during_outage 2 err w; }

crash_of_the_daemon_is_not_taken_for_a_reboot() {
	cluster_restore
	qdiskd_kill 2
	qdiskd_start 2
	await 180 all_agree
	explanation_is 1 'qdiskd on n2 started again .* The machine did not reboot' n2
}

# Killing the daemon discards its queued events as a reset would, but keeps the volatile journal.
end_of_the_lease_is_announced_and_explained() {
	local announced='any(.problems[]; .name == "lease")'
	journal_start 1
	cluster_restore
	qdiskd_stop 2
	corosync_stop 2
	await 180 node_quorate 1 1
	nap 3 # the node takes the lease with its next heartbeats
	status_is 1 "$announced" false
	lun_all err rw
	await 30 status_is 1 "$announced" true
	await 180 recorded 1 quorum-lost
	status_is 1 "$announced" false
	qdiskd_kill 1
	lun_all ok
	qdiskd_start 1
	await 60 status_is 1 .node_id 1
	explanation_is 1 'disk was unavailable to n1 .* n1 lost quorum .* Action: Check the storage'
	node_exec 2 "$RIG_BUILD/qdisk-tool" why --since 1h -c /dev/qlun > "$RIG_ST/output"
	refute grep -F '[disk-errors' "$RIG_ST/output"
}

# Every read outlasts the interval. On a busy machine the survivor may lose quorum for a moment.
# "why" runs with an empty page cache, and finally on a disk that needs seconds for each read.
# shellcheck disable=SC2016	# expanded by the node's shell
dead_master_is_replaced_and_reported_on_a_slow_disk() {
	local master survivor since
	cluster_restore
	master=$(a_master)
	survivor=$(others "$master")
	lun_all delay=250 rw
	await 60 status_is "$survivor" '.late_ticks > 10' true
	since=$(rig_now)
	node_power_cut "$master"
	await 180 node_quorate "$survivor" "$survivor"
	await 180 fenced_once "$master" "$since"
	node_exec "$survivor" "$RIG_BUILD/qdisk-tool" status > "$RIG_ST/output" || :
	node_exec "$survivor" sh -c 'blockdev --flushbufs "$("$0" status --json | jq -r .device)"' "$RIG_BUILD/qdisk-tool"
	node_exec "$survivor" "$RIG_BUILD/qdisk-tool" why | tr -s '\n ' ' ' >> "$RIG_ST/output" || :
	grep -q " Now: " "$RIG_ST/output"
	refute grep -E 'is writing|recently written' "$RIG_ST/output"
	qdiskd_stop "$survivor"
	lun_all delay=2500 r
	explanation_is "$survivor" "^n$master was fenced" "n$master" -c /dev/qlun
}

# One cable carries both corosync and the disk. There is no cluster.conf, and no setting asks for a
# reset.
evicted_node_rejoins_without_a_reset() {
	local master victim corosync since
	qdiskd_without_cluster_conf
	corosync_conf_only 'label: rig;fence: none'
	cluster_join 1 2
	await 180 agree 1 2
	master=$(a_master)
	victim=$(others "$master")
	corosync=$(service_pid corosync "$victim")
	since=$(rig_now)
	lun_path "$victim" hang rw
	cable_down "$victim"
	nap 10
	await 180 log_contains "$master" "Writing eviction notice for node $victim"
	await 180 status_is "$victim" '.corosync.members | length' 1
	cable_up "$victim"
	lun_path "$victim" ok
	await 180 log_contains "$victim" "it is not reset, and rejoins as a new incarnation"
	await 180 agree 1 2
	no_node_died "$since"
	[ "$(service_pid corosync "$victim")" = "$corosync" ]
	await 180 recorded "$master" rejoining
	node_exec "$master" "$RIG_BUILD/qdisk-tool" why --json --since 1h > "$RIG_ST/why.json"
	why_has "any(.incidents[].text; test(\"n$victim read its eviction and began to rejoin\") and
		test(\"one cable, network adapter or switch carries both\"))"
}

# A daemon that starts without its LUN knows only the label, which is not the path of a file.
lun_that_is_missing_at_the_start_is_not_taken_for_nfs() {
	journal_start 2
	begin
	qdiskd_stop 2
	lun_path 2 err rw
	qdiskd_start 2
	await 90 log_contains 2 "because qdiskd was started without it"
	node_power_cut 1
	await 180 why_advises 2 'Check the storage, the paths'
}
why_advises() { [[ $(node_exec "$1" "$RIG_BUILD/qdisk-tool" why --json --since 1h 2> /dev/null) == *"$2"* ]]; }

[ $# != 0 ] || set -- successive_faults_are_explained_separately \
	blackout_and_manual_confirmation_are_explained \
	journal_is_used_while_the_disk_fails journal_is_used_while_the_disk_hangs \
	journal_is_used_while_only_writes_fail state_of_hung_daemon_is_unknown \
	end_of_the_lease_is_announced_and_explained crash_of_the_daemon_is_not_taken_for_a_reboot \
	dead_master_is_replaced_and_reported_on_a_slow_disk evicted_node_rejoins_without_a_reset \
	lun_that_is_missing_at_the_start_is_not_taken_for_nfs
for name; do
	options=() # path_timeout shortens the lease, and outage mode would outlast it
	[[ $name != *_lease_* ]] || options=('quorumd=path_timeout="15" outage_mode="0"')
	cluster_start 2 votes=1 votes_unset=1 token=3000 default_times=1 lun=faulty "${options[@]}"
	scenario "$name"
	rig_stop
done
tap_done
