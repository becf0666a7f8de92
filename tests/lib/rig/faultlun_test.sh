#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# faultlun_test.sh: check that each command of faultlun has the documented effect. Two nodes without
# daemons access the LUN through their own paths, with O_DIRECT and libaio. Needs root and FUSE.
# shellcheck source=tests/lib/rig/rig.sh
. "$(dirname "$0")/rig.sh"

# With the argument "victim", this script starts a rig for a scenario to kill. It prints its loop
# devices and then blocks in a read from its LUN.
if [ "${1:-}" = victim ]; then
	rig_enter "$@"
	rig_start 1 model=none lun=faulty
	lun_path 1 hang
	cat "$RIG_ST/lun.loops"
	node_exec 1 "$RIG_BIN/lunprobe" /dev/qlun read 0 4096 60000
	exit 1
fi
[ -c /dev/fuse ] || skip_all "no /dev/fuse"
rig_enter "$@"
set -u

# put NODE OFFSET BYTES BYTE, get NODE OFFSET BYTES: issue one write or one read, and store the
# output of lunprobe in $saw. get removes the status and the duration from a successful result.
probe() {
	local n=$1
	shift
	saw=$(lun_limited 10 node_exec "$n" "$RIG_BIN/lunprobe" /dev/qlun "$@")
}
put() { probe "$1" write "$2" "$3" 2000 "$4"; }
get() {
	probe "$1" read "$2" "$3" 2000
	saw=${saw#ok * ms }
}
saw_is() { [ "$saw" = "$1" ] || { diag "saw '$saw', wanted '$1'"; return 1; }; }
put_ok() {
	put "$@"
	[[ $saw = "ok "* ]] || { diag "saw '$saw'"; return 1; }
}
got() {
	get "$1" "$2" "$3"
	saw_is "$4"
}
# took MIN MAX: succeed if the last put took between MIN and MAX ms.
took() {
	local ms=${saw#ok }
	ms=${ms%% *}
	if [ "$ms" -lt "$1" ] || [ "$ms" -gt "$2" ]; then
		diag "took $ms ms, not $1 to $2"
		return 1
	fi
}
# probe_start NAME NODE ARGUMENT...: run lunprobe in the background, with its output in
# $RIG_ST/probe.NAME.
probe_start() {
	local name=$1 n=$2
	shift 2
	rig_spawn_probe "$n" "$@" > "$RIG_ST/probe.$name"
}
rig_spawn_probe() {
	local pid
	pid=$(cat "$RIG_ST/n$1/pid")
	shift
	setsid nsenter -a -t "$pid" -- "$RIG_BIN/lunprobe" /dev/qlun "$@" < /dev/null 2>> "$RIG_ST/rig.out" &
	disown
}
# probe_printed NAME PATTERN: succeed if the last line of the probe's output matches.
# shellcheck disable=SC2053	# $2 is a pattern
probe_printed() { [[ $(tail -n 1 "$RIG_ST/probe.$1") = $2 ]]; }

write_of_one_node_is_read_by_the_other() {
	put_ok 1 4096 4096 aa
	got 2 0 12288 "00*4096 aa*4096 00*4096"
}

delay_rule_slows_only_its_own_path() {
	lun_path 1 delay=200 w
	put_ok 1 4096 4096 ab
	took 200 900
	lun_path 1 delay=100-150
	put_ok 1 4096 4096 ac
	took 100 800
	lun_path 1 tail=50
	put_ok 1 4096 4096 ac
	took 50 5000
	await 15 other_path_is_fast # the rule would delay every write, and a busy machine only some
}
other_path_is_fast() { put_ok 2 8192 4096 ad && took 0 45; }

hung_write_completes_when_released_and_not_before() {
	lun_path 1 hang w
	probe_start late 1 write 4096 4096 100 b1
	await 15 probe_printed late hung
	[ "$(lun_count 1 w hung)" = 1 ]
	got 1 4096 4096 "ac*4096"	# reads still work
	lun_path 1 ok
	await 15 probe_printed late "late ok*"
	got 2 4096 4096 "b1*4096"
	[ "$(lun_count 1 w hung)" = 0 ]
}

hung_write_purged_never_completes() {
	lun_path 1 hang w
	probe_start lost 1 write 4096 4096 100 b2
	await 15 probe_printed lost hung
	lun_do purge 1
	await 15 probe_printed lost "late EIO"
	lun_path 1 ok
	got 1 4096 4096 "b1*4096"
}

hang_ends_by_itself_after_maxhang() {
	lun_do maxhang 1
	lun_path 1 hang r
	probe_start bound 1 read 4096 4096 100
	await 15 probe_printed bound hung
	await 15 probe_printed bound "late EIO"
}

twenty_hung_writes_on_one_path_leave_the_other_alone() {
	lun_path 1 hang
	probe_start many 1 write 65536 4096 100 c1 20
	await 15 lun_hung_are 1 20
	put_ok 2 4096 4096 c2
	took 0 500
	got 2 4096 4096 "c2*4096"
	got 2 65536 4096 "00*4096"
	lun_path 1 ok
	await 15 probe_printed many "late ok*"
	got 2 65536 12288 "c1*4096 00*4096 c1*4096"
}
lun_hung_are() { [ "$(lun_count "$1" w hung)" = "$2" ]; }

error_rule_applies_only_to_its_direction() {
	local before
	before=$(lun_count 2 w failed)
	lun_path 2 err r
	get 2 4096 4096
	saw_is EIO
	put_ok 2 4096 4096 d1
	lun_path 2 ok r
	lun_path 2 err=110 w
	put 2 4096 4096 d2
	saw_is ETIMEDOUT
	[ "$(lun_count 2 w failed)" = $((before + 1)) ]
	lun_path 2 ro
	put 2 4096 4096 d2
	saw_is EIO
	lun_path 2 ok
	got 2 4096 4096 "d1*4096"
}

dropped_write_succeeds_but_is_lost() {
	lun_path 2 drop
	put_ok 2 4096 4096 e1
	lun_path 2 ok
	got 2 4096 4096 "d1*4096"
}

torn_write_leaves_the_rest_old() {
	lun_path 2 tear=256
	put_ok 2 4096 "$CONF_sector" e2
	got 1 4096 4096 "e2*256 d1*3840"
	lun_path 2 tear=1024
	put_ok 2 4096 4096 e3
	got 1 4096 4096 "e3*1024 d1*3072"
	lun_path 2 tearerr=2048
	put 2 4096 4096 e4
	saw_is EIO
	got 1 4096 4096 "e4*2048 d1*2048"
}

stale_reads_return_contents_from_when_rule_was_set() {
	put_ok 1 4096 8192 11
	lun_path 2 stale slot=1
	put_ok 1 4096 8192 12
	put_ok 1 4096 8192 13
	got 2 4096 8192 "11*4096 13*4096"
	got 1 4096 4096 "13*4096"
}

lagging_reads_return_the_previous_write() {
	lun_path 2 lag
	put_ok 1 4096 4096 21
	put_ok 1 4096 4096 22
	got 2 4096 4096 "21*4096"
	put_ok 1 4096 4096 23
	got 2 4096 4096 "22*4096"
	got 1 4096 4096 "23*4096"
}

corrupted_reads_affect_only_one_path() {
	put_ok 1 4096 4096 30
	lun_path 2 flip slot=1
	got 2 4096 4096 "30*2048 31*1 30*2047"
	lun_path 2 zero at=4096+512
	got 2 4096 4096 "00*512 30*3584"
	lun_path 2 noise slot=1
	get 2 4096 4096
	[[ $saw = *... ]]
	got 1 4096 4096 "30*4096"
}

corrupted_store_affects_all_paths() {
	put_ok 1 4096 8192 40
	lun_corrupt 1 flip
	got 1 4096 8192 "40*64 41*1 40*8127"
	got 2 4096 8192 "40*64 41*1 40*8127"
	lun_corrupt 2 noise
	get 2 8192 4096
	[[ $saw = *... ]]
	put_ok 1 4096 8192 40
}

newest_overlapping_rule_applies() {
	lun_path 1 err w
	lun_path 1 ok w slot=3
	put_ok 1 12288 4096 51
	put 1 8192 4096 52
	saw_is EIO
	lun_path 1 ok
	lun_path 1 err every=2 w
	put_ok 1 8192 4096 53
	put 1 8192 4096 54
	saw_is EIO
}

io_beyond_the_end_of_a_shrunk_lun_fails() {
	lun_resize 16384
	[ "$(node_exec 1 blockdev --getsize64 /dev/qlun)" = 16384 ]
	put_ok 1 12288 4096 61
	lun_resize $((2 * RIG_LUN_BYTES))
	put_ok 1 $((2 * RIG_LUN_BYTES - 4096)) 4096 62
	lun_do size 16384 # the kernel is not notified of the new size
	put 2 16384 4096 63
	saw_is EIO
	get 2 16384 4096
	saw_is EIO
}

invalid_faultlun_commands_are_rejected() {
	local words
	for words in "" "3 hang" "0 hang" "1" "1 explode" "1 stale w" "1 drop r" "1 delay" "1 delay=9-3" "1 tear" \
		"1 err=x" "1 hang slot=x" "1 hang at=5" "1,3 hang" "corrupt" "corrupt flip slot=9999" "purge" "size 1" "maxhang 0"; do
		# shellcheck disable=SC2086	# words
		refute lun_do $words > /dev/null 2>&1 || { diag "accepted: $words"; return 1; }
	done
	lun_status | grep -q "path 2 .* rule=ok .* rule=ok"
}

faults_are_cleared_after_each_scenario() { put_ok 1 4096 4096 70 && put_ok 2 4096 4096 71; }

node_with_hung_io_can_lose_its_power() {
	local since
	since=$(rig_now)
	lun_path 1 hang
	probe_start dead 1 write 4096 4096 100 81
	await 15 probe_printed dead hung
	node_power_cut 1
	[ "$(node_deaths 1 "$since")" = power ]
	node_boot 1
	lun_path 1 ok
	got 2 4096 4096 "71*4096"
}

node_with_hung_io_can_reboot() {
	local since
	since=$(rig_now)
	lun_path 1 hang
	probe_start reboot 1 write 4096 4096 100 82
	await 15 probe_printed reboot hung
	node_respawn 1 0.2
	node_exec 1 "$RIG_BIN/nodereboot" restart || :
	await 15 node_died 1 "$since" reboot
	# shellcheck disable=SC2016	# an awk program
	await 15 awk -v since="$since" '$1 > since && /n1 boot$/ { found = 1 } END { exit !found }' "$RIG_ST/events"
	node_respawn 1 off
	put 1 4096 4096 83 & # the path still hangs after the reboot
	await 15 lun_hangs 1 w
	lun_path 1 ok
	wait
	got 2 4096 4096 "83*4096"
}

rig_stopped_with_hung_io_leaves_nothing_behind() {
	local loops
	loops=$(cat "$RIG_ST/lun.loops")
	lun_path 1 hang
	probe_start stop 1 read 4096 4096 100
	await 15 probe_printed stop hung
	lun_release() { :; } # leave the request hanging, so that only stopping the rig can end it
	rig_stop
	await 15 loops_free "$RIG_ST" "$loops"
	refute grep -q "$RIG_ST/lun.mnt" /proc/mounts
}
# loops_free DIRECTORY LOOPS: succeed if none of the loop devices is backed by a file in DIRECTORY.
loops_free() {
	local loop
	for loop in $2; do
		refute grep -qs "$1" "/sys/block/${loop#/dev/}/loop/backing_file" || return 1
	done
}

# The next two scenarios leave no chance to clean up. The first kills the shell that started
# faultlun, and the second kills the whole rig.
faultlun_fails_io_and_unmounts_when_its_parent_is_killed() {
	local at=$RIG_TOP/controlled pid child
	mkdir "$at"
	RIG_N=1 CONF_lun=faulty CONF_sector=512 RIG_ST=$at RIG_PIDS='' bash -c ". '$RIG_DIR/rig.sh'; lun_start; lun_path 1 hang; : > '$at/ready'; nap 60" > "$at/out" 2>&1 &
	pid=$!
	await 30 test -e "$at/ready"
	"$RIG_BIN/lunprobe" "$(cat "$at/lun.loops")" read 0 4096 100 > "$at/probe" &
	child=$!
	await 15 grep -qs hung "$at/probe"
	kill -KILL $pid
	await 15 pid_gone $child
	grep -qx "late EIO" "$at/probe"
	await 15 loops_free "$at" "$(cat "$at/lun.loops")"
	await 15 refute grep -q "$at/lun.mnt" /proc/mounts
}

rig_killed_leaves_no_loop_and_no_mount() {
	local at=$RIG_TOP/victim pid loop top
	mkdir "$at"
	env -u RIG_TOP RIG_BIN="$RIG_BIN" RIG_BUILD="$RIG_BUILD" bash "$RIG_DIR/faultlun_test.sh" victim > "$at/out" 2> "$at/err" &
	pid=$!
	await 30 grep -q /dev/loop "$at/out"
	loop=$(cat "$at/out")
	top=$(cat "/sys/block/${loop#/dev/}/loop/backing_file")
	kill -KILL $pid
	await 15 loops_free "$top" "$loop"
}

partial_sector_write_is_rejected_with_4096_byte_sectors() {
	put 1 4096 512 91
	saw_is EINVAL
	put_ok 1 4096 4096 92
	lun_path 1 tear=2048
	put_ok 1 4096 4096 93
	got 2 4096 4096 "93*2048 92*2048"
}

rig_start 2 model=none lun=faulty sector=4096
scenario partial_sector_write_is_rejected_with_4096_byte_sectors
rig_stop
rig_start 2 model=none lun=faulty
scenario write_of_one_node_is_read_by_the_other
scenario delay_rule_slows_only_its_own_path
scenario hung_write_completes_when_released_and_not_before
scenario hung_write_purged_never_completes
scenario hang_ends_by_itself_after_maxhang
scenario twenty_hung_writes_on_one_path_leave_the_other_alone
scenario error_rule_applies_only_to_its_direction
scenario dropped_write_succeeds_but_is_lost
scenario torn_write_leaves_the_rest_old
scenario stale_reads_return_contents_from_when_rule_was_set
scenario lagging_reads_return_the_previous_write
scenario corrupted_reads_affect_only_one_path
scenario corrupted_store_affects_all_paths
scenario newest_overlapping_rule_applies
scenario io_beyond_the_end_of_a_shrunk_lun_fails
scenario invalid_faultlun_commands_are_rejected
scenario faults_are_cleared_after_each_scenario
scenario node_with_hung_io_can_lose_its_power
scenario node_with_hung_io_can_reboot
scenario rig_stopped_with_hung_io_leaves_nothing_behind
scenario faultlun_fails_io_and_unmounts_when_its_parent_is_killed
scenario rig_killed_leaves_no_loop_and_no_mount
tap_done
