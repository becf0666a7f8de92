#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# commands.sh: measure the CPU time of every command of qdisk-tool, mkqdisk and cman_tool, with a usual
# input and with one that is ten times as large. `make bench BENCH=commands` runs it.
#
# The result replaces the last section of report.md, whose text, at the end of this script, describes
# the method. The exit status is 0 unless a command does not end as expected.
#
# Environment: RIG_BUILD     the directory of the programs under test (default build/)
#              BENCH_PARTS   the parts to measure (default: devices events changes cman). If it is set,
#                            the section is printed and the report is left alone.
# shellcheck disable=SC2015,SC2317	# called by name
# shellcheck source=tests/integration/cluster/cman/cman_tool.inc
. "$(dirname "$0")/../integration/cluster/cman/cman_tool.inc"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
# shellcheck source=tests/integration/service/clusters.inc
. "$RIG_DIR/../../integration/service/clusters.inc"
pacemaker_needed crm_resource crm_diff
# Inside the rig, RIG_BUILD is a copy that does not contain this program.
export LUN_TOOL=${LUN_TOOL:-$RIG_BUILD/tests/device/lun_tool}
cluster_enter "$@"
HEADING='## The CPU time of the commands'
RUNS=5
report=$(dirname "$0")/report.md
results=$RIG_TOP/results # each line is "PART|COMMAND|SCALE|MILLISECONDS"

die() {
	echo "commands.sh: $part, scale $scale: $*" >&2
	exit 1
}

# once STATUSES PROGRAM ARGUMENT...: run a command on n1, and record its CPU time. STATUSES is a pattern
# for its exit status.
once() {
	local status=0 words="${*:2}"
	# shellcheck disable=SC2016	# expanded inside the node
	node_exec 1 env PATH="$RIG_BUILD:$PATH" bash -c 'TIMEFORMAT="%3U %3S"; time "$@" &> "$0"' \
		"$RIG_ST/output" "${@:2}" < /dev/null 2> "$RIG_ST/time" || status=$?
	# shellcheck disable=SC2053	# a pattern
	[[ $status == $1 ]] || die "'$words' exits with $status: $(tail -n 20 "$RIG_ST/output")"
	echo "$part|${words%% exec_*}|$scale|$(awk '{ printf "%.0f", ($1 + $2) * 1000 }' "$RIG_ST/time")" >> "$results"
}

# often STATUSES PROGRAM ARGUMENT...: measure a command that can be repeated.
often() {
	local _
	for _ in $(seq $RUNS); do once "$@"; done
}

# --- The parts. Each builds its input for $scale, which is 1 or 10.

# The host has two real devices, which its partition list repeats. udev gives each device six names.
part_devices() {
	cluster_start 1 data=8388608 lun=faulty
	# shellcheck disable=SC2016	# expanded inside the node
	node_exec 1 bash -ec 'line() { echo "$(stat -Lc "%Hr %Lr" "/dev/$1") 8192 $1"; }
		mkdir -p /dev/disk
		perl -e "symlink q(../null), qq(/dev/disk/name-\$_) or die for 1 .. 6 * $0"
		{ yes "$(line qdata)" | head -n $(($0 * 19 / 20)); yes "$(line qlun)" | head -n $(($0 / 20)); } > /run/partitions' \
		$((200 * scale)) || die "cannot create the devices"
	export QDISK_PARTITIONS=/run/partitions
	often 0 mkqdisk -L
	often 0 mkqdisk -L -d
	often 0 mkqdisk -f rig
	often 0 mkqdisk --candidates
	often 0 mkqdisk -c /dev/qdata -l new --dry-run
	once 0 mkqdisk -c /dev/qdata -l new -y
	unset QDISK_PARTITIONS
}

# Every node has a full event log. One after another, the nodes lose the disk and are fenced by n1.
part_events() {
	local nodes=$((2 * scale)) n i victim at start
	local others=(node-dead node-evicted node-fenced node-up) own=(disk-hangs vote-lost self-fenced started)
	cluster_start 1
	start=$((($(date +%s) - 86400) * 1000))
	for n in $(seq $nodes); do
		"$LUN_TOOL" legacy "$RIG_LOOP" "$n" || die "cannot write a status block"
		for i in $(seq 0 255); do
			victim=$((2 + i / 4 % (nodes - 1))) at=$((start + (i - i % 4) * 150000 + i % 4 * 5000))
			if [ "$n" = $victim ]; then set -- "${own[i % 4]}"; else set -- "${others[i % 4]}"; fi
			"$LUN_TOOL" event "$RIG_LOOP" "$n" $((i + 1)) $at "$1" $victim "$1" 0 || die "cannot write an event"
		done
	done
	often 0 qdisk-tool why -c /dev/qlun
	often 0 qdisk-tool why -c /dev/qlun -v
	often 0 qdisk-tool why -c /dev/qlun --json
	often 0 qdisk-tool why -c /dev/qlun --html
	often 0 qdisk-tool why -c /dev/qlun --since 48h
}

changes_cluster_start() {
	local n
	rig_start 3 token=10000 model=none expected=none data=8388608 lun=faulty
	for n in 1 2 3; do programs_install $n; done
	{
		for n in 1 2 3; do primitive fence-n$n stonith:fence_rig sock="$RIG_ST/power.sock" port=n$n pcmk_host_list=n$n; done
		for n in $(seq $((10 * scale))); do primitive "guest-$n" ocf:pacemaker:Dummy; done
	} | pacemaker_configure
	corosync_start 1 2 3 && await 60 nodes_quorate 1,2,3 && pacemaker_start 1 2 3 &&
		await 180 pacemaker_online 1 2 3 && await 600 resource_nodes_known "guest-$((10 * scale))" || return 1
	node_exec 1 install -m 755 "$RIG_DIR/manager_stand_in" /usr/sbin/crm
	node_exec 1 rm -f /var/lib/pcsd/known-hosts
	# qdiskd exits by itself when its quorum device has been removed.
	program_wrap 1 crm 'case $* in *"disable --now qdiskd"*) exit 0 ;; esac'
}
resource_nodes_known() { [ -n "$(resource_nodes "$1" 1)" ]; }

# Start qdiskd on all nodes when the stand-in for crmsh asks for that.
qdiskd_enable() {
	await 300 test -e "$RIG_ST/service" || return 1
	for n in 1 2 3; do service_start qdiskd $n "$RIG_BUILD/qdiskd" -f; done
	rm "$RIG_ST/service"
}

part_changes() {
	changes_cluster_start || die "the cluster does not start"
	often 0 qdisk-tool add-disk /dev/qlun --show
	qdiskd_enable &
	once 0 qdisk-tool add-disk /dev/qlun --yes
	# shellcheck disable=SC2046	# a list of settings
	once 0 qdisk-tool set --yes $(seq -f 'exec_%g=true' $((3 * scale)))
	often 0 qdisk-tool set reboot=0 --show
	often '[01]' qdisk-tool check
	often 0 qdisk-tool test-fence
	once 0 qdisk-tool report /run/report.tar.gz
	once 0 qdisk-tool replace-disk /dev/qdata --yes
	once '[01]' qdisk-tool test-disk /dev/qlun -n 5
	pacemaker_stop 3 && qdiskd_stop 3 && corosync_stop 3 && await 90 status_is 1 '.visible | length' 2 ||
		die "n3 does not stop"
	once 0 qdisk-tool remove-node n3 --yes
	once 0 qdisk-tool remove-disk --yes
}

# cman_conf VERSION: write cluster.conf. Only n1 and n2 run, so they have the votes for quorum.
cman_conf() {
	local n
	{
		echo "<cluster name='rig' config_version='$1'><totem token='10000' secauth='off'/><clusternodes>"
		for n in $(seq $((3 * scale))); do
			echo "<clusternode name='n$n' nodeid='$n' address='$RIG_NET.$n' votes='$((n > 2 ? 1 : 40))'>"
			echo "<fence><method name='power'><device name='power$n' port='n$((n > 2 ? 2 : n))'/></method></fence></clusternode>"
		done
		echo '</clusternodes><fencedevices>'
		seq -f "<fencedevice name='power%g' agent='fence_rig' sock='$RIG_ST/power.sock'/>" $((3 * scale))
		echo "</fencedevices><quorumd label='rig' votes='1' fence='none'>"
		seq -f "<heuristic program='true %g'/>" $((3 * scale))
		echo '</quorumd></cluster>'
	} > "$RIG_ST/next.conf"
	for n in 1 2; do file_replace "$RIG_ST/n$n/cluster.conf" < "$RIG_ST/next.conf"; done
}

part_cman() {
	cluster_start 2
	nodes_bare
	cman_conf 1
	once 0 cman_tool join -P -w
	tool 2 join -P -w
	await 120 status_is 1 '.visible | length' 2 || die "n2 does not join: $err"
	often 0 cman_tool wait -q
	often 0 cman_tool status
	often 0 cman_tool nodes -a
	often 0 cman_tool version
	often 0 cman_tool debug
	often '[01]' cman_tool expected -e $((79 + 3 * scale))
	often '[01]' cman_tool votes -v 40
	cman_conf 2
	once 0 cman_tool version -r -S
	often '[0-2]' qdisk-tool status
	often '[0-2]' qdisk-tool status --json
	often 0 qdisk-tool metrics
	often '[01]' qdisk-tool check
	often 0 qdisk-tool test-fence
	often 0 qdisk-tool reload
	often 0 qdisk-tool maintenance 1m
	once 0 qdisk-tool maintenance end
	once '[01]' qdisk-tool fence-ack -y -y n3
	once 0 qdisk-tool report /run/report.tar.gz
	once 0 cman_tool kill -n n2
	once 0 cman_tool leave force
}

# --- The report

# Print the median of each command at both scales, in the order of the measurements.
table() {
	echo '| Input | Command | Usual, ms | Ten times, ms | Ratio |'
	echo '|---|---|---|---|---|'
	sed 's/ -e [0-9]*/ -e VOTES/' "$results" | awk -F '|' '
		function median(key, scale,    n, i, j, v, swap) {
			n = split(times[key, scale], v, " ")
			for (i = 1; i <= n; i++)
				for (j = i + 1; j <= n; j++)
					if (v[j] + 0 < v[i] + 0) { swap = v[i]; v[i] = v[j]; v[j] = swap }
			return v[int((n + 1) / 2)]
		}
		{ key = $1 " | `" $2 "`"; if (!seen[key]++) order[++count] = key; times[key, $3] = times[key, $3] " " $4 }
		END {
			for (k = 1; k <= count; k++) {
				usual = median(order[k], 1); large = median(order[k], 10)
				printf "| %s | %d | %d | %.1f |\n", order[k], usual, large, large / (usual < 1 ? 1 : usual)
			}
		}'
}

section() {
	cat << END
$HEADING

Each figure is the user and system time of a command and of the programs that it runs, but not of the
daemons that answer it. It is the median of $RUNS runs, or a single run for \`report\`, \`test-disk\` and the
commands that change the cluster or the disk. Those that wait for the nodes poll, so their figures vary
with the wait, and all vary with the load.
\`make bench BENCH=commands\` repeats the measurement.

| Input | Usual | Ten times |
|---|---|---|
| devices | 200 block devices with 6 names each, 10 of them quorum disks | 2000 and 100 |
| events | the full event logs of 2 nodes, with 64 fencings | 20 nodes |
| changes | 3 nodes with Pacemaker, 10 resources and 3 heuristics | 100 resources, 30 heuristics |
| cman | a cluster.conf with 3 nodes, 3 fence devices and 3 heuristics | 30 of each |

The block devices are two loop devices that a partition list repeats, so all quorum disks have one
label. crmsh and the fence devices are stand-ins. Two nodes of the cluster.conf run.

$(table)

Commit $(git -C "$(dirname "$0")" describe --always --dirty 2> /dev/null || echo unknown), measured on $(date +%F) with \
$(corosync -v | sed -n "s/.*version '\([0-9.]*\)'.*/corosync \1/p") and $(pacemakerd --version | head -n 1)
($(sed -n 's/^model name[^:]*: //p' /proc/cpuinfo | head -n 1), $(nproc) CPUs, load average $(cut -d ' ' -f 2 /proc/loadavg)).
END
}

for part in ${BENCH_PARTS:-devices events changes cman}; do
	for scale in 1 10; do
		"part_$part"
		rig_stop
	done
done
if [ -n "${BENCH_PARTS:-}" ]; then
	section
else
	printf '%s\n\n%s\n' "$(sed "/^$HEADING/,\$d" "$report")" "$(section)" > "$RIG_TOP/report"
	cat "$RIG_TOP/report" > "$report"
	echo "$report is written"
fi
