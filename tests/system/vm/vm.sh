#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# vm.sh [SCENARIO...]: tests self-fencing and watchdog resets with a real kernel, disks that hang,
# and an i6300esb watchdog. The virtual machine is emulated and needs no hardware virtualization.
# The first run needs network access to download the kernel.
#
# The virtual machine is one node of a two-node cluster, and is quorate through the quorum disk
# vote. interval is 1 s and tko is 10, so the watchdog timeout is 12 s. When the machine stops, QEMU
# reports the cause: the watchdog, a reset by the guest, or a power-off.
#
# The first scenario takes about a minute. "make soak-vm" runs all, in ten minutes.
set -u
cd "$(dirname "$0")/../../.." || exit 99
export BUILD=${BUILD:-$PWD/build}
vm=$BUILD/vm
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/system/vm/vm.inc
. tests/system/vm/vm.inc
image tiny

# await COMMAND...: repeat the command until it succeeds. The limit only ends a test that has failed.
# It is long because a busy host slows the machine down.
await() {
	local limit=$((SECONDS + 900))
	until "$@"; do
		[ $SECONDS -lt $limit ] || { diag "deadline passed: $*"; return 1; }
		sleep 0.05
	done
}
now_ms() { echo $((${EPOCHREALTIME/./} / 1000)); }

# --- The machine

# Stopping the process $reader makes the console hang. The guest's clock counts instructions, so a
# busy host slows the guest down without making any of its timeouts expire.
vm_begin() {	# SCENARIO
	rm -f "$vm"/{tty.in,tty.out,lun.img,witness.img}
	truncate -s 16M "$vm/lun.img" "$vm/witness.img"
	mkfifo "$vm/tty.in" "$vm/tty.out"
	cat "$vm/tty.out" > "$vm/console" &
	reader=$!
	# shellcheck disable=SC2046	# lists of words
	vm_on "$vm" "panic=5 qdisk.story=$1" -icount shift=1,sleep=on -cpu max -M q35 -m 384 -no-reboot \
		-chardev "pipe,id=tty,path=$vm/tty" -serial chardev:tty \
		$(drive "$vm/lun.img" 0 cache=none) $(drive "$vm/root.img" 1 snapshot=on) $(drive "$vm/witness.img" 2 cache=writeback)
}
vm_end() {
	kill -CONT "$reader"
	kill "$qemu" "$socat" "$reader"
	wait "$qemu" "$socat" "$reader"
} 2> /dev/null

says() { grep -asqF "vm: $1" "$vm/console"; }
ended() { ! kill -0 "$qemu" 2> /dev/null; }
printed_or_ended() { says "$1" || ended; }
# took_ms EVENT: print the milliseconds from $since to QEMU's timestamp of this event.
took_ms() {
	local at
	at=$(sed -n "s/.*\"seconds\": \([0-9]*\), \"microseconds\": \([0-9]*\).*\"event\": \"$1\".*/\1 \2/p" "$vm/events" |
		awk '{ printf "%d%03d", $1, $2 / 1000; exit }')
	echo $((${at:-0} - since))
}
# Check only a lower bound, because the time is measured on the host, where the guest may run late.
not_before() { diag "$1 after $2 ms, expected at least $3"; [ "$2" -ge "$3" ]; }

# begins SCENARIO TEXT: boot the machine, and wait until it is quorate and has printed TEXT.
begins() {
	vm_begin "$1" && await printed_or_ended "$2" && says "$2" && says "sysrq of a container 1:3, else 0:0" && says "quorate: Yes" &&
		case $1 in hang | console) ! says "watchdog" ;; *) says "watchdog /dev/watchdog armed, timeout 12 s" ;; esac
	local rc=$?
	since=$(now_ms)
	return $rc
}

# hangs DISK...: throttle these disks to one byte per second, so that their I/O hangs.
hangs() {
	local disk
	for disk; do
		monitor "$vm" "{\"execute\": \"block_set_io_throttle\", \"arguments\": {\"id\": \"$disk\",
			\"bps\": 1, \"bps_rd\": 0, \"bps_wr\": 0, \"iops\": 0, \"iops_rd\": 0, \"iops_wr\": 0}}"
	done
	since=$(now_ms)
}

console_is_full() { ! dd if=/dev/zero of="$vm/tty.out" oflag=nonblock bs=4096 count=1 2> /dev/null; }

# Read the witness's last record: its total writes, and its writes when qdiskd decided to
# self-fence.
witness_read() { read -r writes decided < <(head -n 1 "$vm/witness.img" | tr -d '\0') && [ -n "$decided" ]; }
witness_writes() {
	witness_read && local before=$writes && sleep 0.2 && witness_read && [ "$writes" != "$before" ]
}
# If the witness never saw the decision, the machine was reset before it could, which also passes.
dead_within_a_second() {
	await ended
	local ended=$? late=0
	witness_read || return 1
	[ "$decided" = 0 ] || late=$((writes - decided))
	diag "$late writes to another disk after the decision, one every 10 ms"
	[ $ended = 0 ] && [ $late -le 100 ] && grep -q '"reason": "guest-reset"' "$vm/events" && ! happened "$vm" WATCHDOG
}

# --- The scenarios. The last pet is at most one interval (1 s) before the fault, and the node
# must not be reset before its eviction timeout of 10 s. That leaves about 9 s. Delays caused by
# emulation add to that.

watchdog_resets_vm_when_daemon_is_stalled() {
	begins freeze frozen && await happened "$vm" WATCHDOG && await ended &&
		not_before WATCHDOG "$(took_ms WATCHDOG)" 8000
}

clean_stop_disarms_watchdog_of_vm() {
	begins stop "stopped 0 watchdog /dev/watchdog disarmed" && await says "still there" && await ended &&
		! happened "$vm" WATCHDOG
}

# If reboot(2) is denied, only the watchdog can reset the node. It is petted after each completed
# write, so the last pet is about as old as the last heartbeat.
watchdog_resets_vm_with_hung_disk_if_reboot_is_denied() {
	begins deny "hang now" && hangs lun && await happened "$vm" WATCHDOG && await ended &&
		grep -aq "vote withdrawn" "$vm/console" && not_before WATCHDOG "$(took_ms WATCHDOG)" 8500
}

# Self-fencing must work whatever hangs. reboot(2) alone would stop the watchdog and then wait for
# the hung disk, while the witness keeps writing.
self_fence_takes_under_a_second_with_hung_quorum_disk() {
	begins hang "hang now" && await witness_writes && hangs lun && dead_within_a_second &&
		grep -aq "vote withdrawn" "$vm/console" && grep -aq "qdiskd: Failed to send a heartbeat in time" "$vm/console"
}

# The node's heuristic writes to the root disk, so the node loses its score. It must keep its vote,
# because no other node could take over. It must still be able to self-fence later.
self_fence_takes_under_a_second_with_hung_root_disk() {
	begins hang "hang now" && await witness_writes && hangs root &&
		await grep -aq "Score insufficient" "$vm/console" && await witness_writes &&
		! sed '1,/vm: hang now/d' "$vm/console" | grep -a "vote withdrawn" &&
		hangs lun && dead_within_a_second && grep -aq "qdiskd: Failed to send a heartbeat in time" "$vm/console"
}

self_fence_takes_under_a_second_with_all_disks_hung() {
	begins hang "hang now" && await witness_writes && hangs lun root && dead_within_a_second &&
		grep -aq "qdiskd: " "$vm/console"
}

self_fence_takes_under_a_second_with_hung_console() {
	begins console "hang now" && await witness_writes && kill -STOP "$reader" &&
		await console_is_full && hangs lun && dead_within_a_second
}

# Without sysrq, qdiskd shortens the watchdog timeout, and reboot(2) must not stop the watchdog.
watchdog_resets_vm_without_sysrq() {
	begins no_sysrq "hang now" && await witness_writes && hangs lun && await happened "$vm" WATCHDOG && await ended &&
		not_before WATCHDOG "$(took_ms WATCHDOG)" 8500
}

long_stories=(self_fence_takes_under_a_second_with_hung_root_disk
	self_fence_takes_under_a_second_with_all_disks_hung
	self_fence_takes_under_a_second_with_hung_console
	watchdog_resets_vm_without_sysrq
	watchdog_resets_vm_with_hung_disk_if_reboot_is_denied
	watchdog_resets_vm_when_daemon_is_stalled
	clean_stop_disarms_watchdog_of_vm)
if [ $# = 0 ]; then
	set -- self_fence_takes_under_a_second_with_hung_quorum_disk
	! long_or_skip "${long_stories[@]}" || set -- "$@" "${long_stories[@]}"
fi
for story; do
	began=$SECONDS
	check "$story" "$story"
	tail -n 3 "$vm/console" | tr -d '\r' | sed 's/^/# /'
	vm_end
	diag "took $((SECONDS - began)) s"
done
tap_done
