#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317,SC2016	# called by name; expanded by the shell there
# san.sh [SCENARIO...]: tests storage failures and reboots with a real kernel, open-iscsi and
# multipath-tools. Needs root and QEMU. Prints TAP.
#
# n1 is a virtual machine with Debian's kernel. It reaches the quorum disk, which has 4096-byte
# sectors, through two iSCSI portals. n2 is a container of machine.inc that uses the same disk
# without iSCSI. Because n1 is emulated and slow, the tests check order and outcome, never
# durations.
#
# Without RIG_LONG, only the first three scenarios run. "make soak-vm" runs all, in half an hour.
set -u -o pipefail
cd "$(dirname "$0")/../../.." || exit 99
export BUILD=${BUILD:-$PWD/build}
vm=$BUILD/vm lab=$BUILD/vm/san root=$PWD/build/machines/$(. /etc/os-release && echo "$VERSION_CODENAME")
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/system/machines/machine.inc
. tests/system/machines/machine.inc
# shellcheck source=tests/system/machines/power.inc
. tests/system/machines/power.inc
# shellcheck source=tests/system/vm/vm.inc
. tests/system/vm/vm.inc
await_pause=1 await_limit=600

# Override "machine" so that commands for n1 go to a shell in the virtual machine, over TCP.
eval "$(declare -f machine | sed '1s/machine/container/')"
machine() {
	[ "$1" = 1 ] || { container "$@"; return; }
	shift
	local command=${*@Q} # only bash can read this quoting if an argument has several lines
	in_vm "bash -c ${command@Q}"
}
in_vm() { vm_shell 192.0.2.1 "$1"; }
vm_begin() { rm -rf "$lab" && mkdir -p "$lab" && debian_on "$lab" 1; }

# node_configure NODE SED-SCRIPT: install cluster.conf, edited by the script, and corosync.conf.
node_configure() {
	machine "$1" sh -c 'printf "127.0.0.1 localhost\n192.0.2.1 n1\n192.0.2.2 n2\n" > /etc/hosts
		mkdir -p /etc/cluster; echo "$1" > /etc/cluster/cluster.conf
		qdiskd -t > /etc/corosync/corosync.conf; grep -q "name: n2" /etc/corosync/corosync.conf' sh \
		"$(sed -e 's/21000/30000/; /heuristic\|<logging/d; s/ interval=.*fence="none"//' -e "$2" tests/system/vm/cluster.conf)"
}
# Use the example in qdisk-storage(7).
multipath_configure() {
	machine 1 sh -ec 'printf "defaults {\n\tfind_multipaths yes\n}\n%s\n" "$1" > /etc/multipath.conf
		systemctl enable --now multipathd; sync' sh \
		"$(sed -n '/^multipaths {/,/^}/s/wwid .*/wwid 360000000000000000e00000000010001/; /^multipaths {/,/^}/p' man/qdisk-storage.7)"
}

# Both nodes use the same disk image: n1 through tgtd, and n2 through faultlun.
lun_on() {
	mkdir -p "$M/lun"
	"$BUILD/tests/rig/faultlun" "$M/lun.img" "$M/lun" "$M/lun.sock" 1 4096 "$M/lun.loops" > "$M/lun.out" 2>&1 &
	faultlun=$!
	await test -s "$M/lun.loops" && M_LUN=$(cat "$M/lun.loops") && lun_do maxhang 600
}
lun_do() { "$BUILD/tests/rig/faultlun" ctl "$M/lun.sock" "$@" > "$M/lun.output"; }
portal() { tgtadm --lld iscsi --mode portal --op "$1" --param "portal=$2"; }	# new|delete ADDRESS:PORT
# Open the real portals last. Until tgtd has a target, it accepts each connection and closes it at
# once, and open-iscsi may then never recover that session ("can't bind conn").
target_on() {
	local unused=192.0.2.254:3260
	# shellcheck disable=SC2086	# a list of words
	$under "${with_priority[@]}" tgtd -f --iscsi "portal=$unused" > "$lab/tgtd" 2>&1 &
	tgtd=$!
	await tgtadm --mode sys --op show > "$lab/tgtadm" 2>&1 &&
		tgtadm --lld iscsi --mode target --op new --tid 1 -T iqn.2026-12.test:quorum &&
		tgtadm --lld iscsi --mode logicalunit --op new --tid 1 --lun 1 -b "$M/lun.img" --blocksize 4096 &&
		tgtadm --lld iscsi --mode target --op bind --tid 1 -I ALL &&
		portal delete $unused && portal new 10.77.1.254:3260 && portal new 10.77.2.254:3260
}
target_off() { kill -9 "$tgtd"; wait "$tgtd"; } 2> /dev/null

# --- Observation. To avoid load on n1, read its console (which has its journal) or ask n2.

marked() { mark=$(($(stat -c %s "$lab/console") + 1)); }
# tells REGEX: search the console output since the last call of "marked". A pipeline would fail
# under pipefail if grep exits before tail has finished.
tells() { grep -aqE "$1" < <(tail -c "+$mark" "$lab/console"); }
paths() { await tells "quorum: remaining active paths: $1"; }
# The status field "safe" cannot be used, because n1 has no fence agent. Check instead that quorum
# would survive the next failure.
whole() {
	machine 2 qdisk-tool status --json 2> /dev/null | jq -e '.corosync.quorate and all(.nodes[]; .disk == "ok") and
		all(.problems[]; .name != "next-failure" and .name != "next-start")' > "$M/jq"
}
# n2 may still show n1's state from before a fault, so ask n1 whether it has rejoined.
n1_has_rejoined() {
	in_vm 'qdisk-tool status --json' | jq -e '.vote.state == "cast" and .vote.reason == "in-quorate-set"'
}
n1_has_lost_disk() {
	machine 2 qdisk-tool status --json | jq -e 'any(.nodes[]; .name == "n1" and .disk == "FAILS")'
}
n2_hears_of_it() { await n1_has_lost_disk; }
resets() { grep -c '"RESET"' "$lab/events"; }
quorum_losses() { machine 2 journalctl -b -u corosync | grep -c 'non-primary component'; }
# Print the resets, daemon starts and quorum losses of n1, and the boot ID and quorum losses of n2.
harm() { resets; grep -acE 'Starting qdiskd|non-primary component' "$lab/console"; cat "$M/n2/boot"; quorum_losses; }
cable() { in_switch ip link set "tap1-$1" "$2"; }	# PORTAL up|down
login() { in_vm "iscsiadm -m discovery -t st -p 10.77.$1.254 && iscsiadm -m node -p 10.77.$1.254 -l && udevadm settle"; }

# --- Scenarios that must cause no reboot, daemon restart or loss of quorum

disk_is_reopened_under_new_device_name() {
	in_vm 'iscsiadm -m node -u; iscsiadm -m node -p 10.77.1.254 -l' && await tells 'quorum disk .* has reappeared as'
}
# qdiskd may find the map before udev has given it its name in /dev/mapper.
multipath_map_created_after_startup_is_adopted() { login 2 && await tells 'quorum disk .* now has the multipath map /dev/(mapper/quorum|dm-0)'; }
path_fails() { cable "$1" down && paths 1 && sleep 30 && cable "$1" up && paths 2; }
first_path_failure_causes_no_disruption() { path_fails 1; }
second_path_failure_causes_no_disruption() { path_fails 2; }
check_detects_queueing_on_real_multipath_map() {
	no_path_retry_set queue && await check_finds multipath-queue && no_path_retry_set fail && await check_lacks multipath-queue
}
no_path_retry_set() { in_vm "sed -i 's/no_path_retry .*/no_path_retry $1/' /etc/multipath.conf; sync; multipathd reconfigure"; }
check_finds() { in_vm "qdisk-tool check | grep '$1'"; }
check_lacks() { in_vm "qdisk-tool check > /run/findings || :; grep ^Checked /run/findings; ! grep '$1' /run/findings"; }
both_paths_fail() { cable 1 down && cable 2 down && n2_hears_of_it && sleep 10 && cable 1 up && cable 2 up; }
the_target_restarts() { target_off; n2_hears_of_it && target_on; }
the_nas_reboots_for_three_minutes() {
	target_off
	lun_do all hang && await tells 'entering outage mode' && sleep 180 && lun_do all ok && target_on
}
disk_resize_causes_no_disruption() {
	target_off
	truncate -s 8M "$M/lun.img"
	n2_hears_of_it && target_on && await in_vm 'iscsiadm -m session --rescan
		multipathd resize map quorum
		[ $(blockdev --getsize64 /dev/mapper/quorum) = 8388608 ]'
}
# A second initiator takes a SCSI reservation. Its path is removed from the multipath map.
foreign_scsi_reservation_causes_no_disruption() {
	local newest='d=$(ls "$(ls -d /sys/class/scsi_disk/* | sort -V | tail -n 1)/device/block")'
	in_vm 'i="iscsiadm -m iface -I other"
		$i -o new
		$i -o update -n iface.initiatorname -v iqn.2026-12.test:other
		iscsiadm -m discovery -t st -p 10.77.1.254 -I other
		iscsiadm -m node -p 10.77.1.254 -I other -l
		udevadm settle
		'"$newest"'
		multipathd del path $d
		sg_persist --out --register --param-sark=7 /dev/$d
		sg_persist --out --reserve --param-rk=7 --prout-type=1 /dev/$d' &&
		await tells 'reserved by another host' && n2_hears_of_it &&
		in_vm "$newest"'
			sg_persist --out --clear --param-rk=7 /dev/$d
			iscsiadm -m node -I other -u
			iscsiadm -m node -I other -o delete'
}
vm_pause_of_half_a_token_causes_no_disruption() {
	monitor "$lab" '{"execute": "stop"}'
	sleep 15
	monitor "$lab" '{"execute": "cont"}'
}

# --- Scenarios that take n1 down: n2 must keep quorum, and n1 must rejoin without intervention.
# The main loop recognizes these scenarios by the prefix "it_" or "its_".

# Run the command, and check that qdiskd on n1 starts again without n2 having fenced n1.
ends_by_itself() {	# COMMAND...
	local before
	before=$(cuts)
	"$@" && await tells 'Starting qdiskd' && [ "$(cuts)" = "$before" ]
}
cuts() { grep -c . "$M"/n2/upper/root/power.log 2> /dev/null; }
# The shutdown may end the shell before it has sent its exit status.
reboots_cleanly() { in_vm 'systemctl --no-block reboot'; await tells 'reboot: Restarting'; }
is_fenced() { [ "$(resets)" -gt "$1" ]; }

# The watchdog must be disarmed when the old daemon ends.
its_program_is_upgraded() {
	ends_by_itself in_vm 'cp /usr/sbin/qdiskd /usr/sbin/new; mv /usr/sbin/new /usr/sbin/qdiskd
		systemctl restart qdiskd
		[ "/proc/$(systemctl show -P MainPID qdiskd)/exe" -ef /usr/sbin/qdiskd ]' && tells 'watchdog .* disarmed'
}
it_is_rebooted() { ends_by_itself reboots_cleanly && await tells 'Started qdiskd' && ! tells 'paths of one LUN.*/dev/(dm|mapper)'; }
it_boots_while_a_portal_is_dead() {
	ends_by_itself reboots_and_loses_a_portal && await whole && await check_finds 'no iSCSI session with portal 10.77.2.254' &&
		cable 2 up && in_vm 'systemctl start open-iscsi; iscsiadm -m node --loginall=automatic || :' && await check_lacks path-lost
}
reboots_and_loses_a_portal() { reboots_cleanly && cable 2 down; }
# Fencing is made to fail, so that only the watchdog can reset n1.
it_hangs_until_its_watchdog_resets_it() {
	machine 2 mv /root/power.password /root/aside
	in_vm 'kill -STOP -1' &
	await happened "$lab" WATCHDOG && await whole_again && machine 2 mv /root/aside /root/power.password
}
whole_again() { tells 'Starting qdiskd' && whole; }
it_is_rebooted_while_its_disk_is_dead() { target_off; n2_hears_of_it && ends_by_itself reboots_and_regains_its_disk; }
reboots_and_regains_its_disk() { reboots_cleanly && tells 'watchdog .* disarmed' && target_on; }
it_rejoins_when_disk_appears_after_boot() { ends_by_itself reboots_and_regains_its_disk_later; }
reboots_and_regains_its_disk_later() { reboots_cleanly && target_off; await tells 'open-iscsi' && sleep 30 && target_on; }
it_rejoins_after_forced_reboot() { in_vm 'reboot -f' & await tells 'reboot: Restarting'; }
its_kernel_panics() { in_vm 'echo c > /proc/sysrq-trigger' & await tells 'sysrq: Trigger a crash'; }
it_is_fenced_during_long_vm_pause() {
	local before
	before=$(resets)
	monitor "$lab" '{"execute": "stop"}'
	await is_fenced "$before"
	monitor "$lab" '{"execute": "cont"}'
}

end() {
	kill "$switch" "$qemu" "$socat"
	kill -9 "$tgtd"
	kill "$faultlun"
	machines_end
} 2> /dev/null
start() {
	machine 2 mkqdisk -y --overwrite -c /dev/quorum -l vm && login 1 || return
	machine 2 systemctl enable --now corosync qdiskd # on a busy host, only systemd's second attempt may succeed
	machine 1 systemctl enable --now corosync qdiskd
	await whole
}
begin() {
	local i
	in_switch ip addr add 192.0.2.254/24 dev br0 || return 1
	for i in 1 2; do
		in_switch ip link add "br$i" type bridge && in_switch ip addr add "10.77.$i.254/24" dev "br$i" &&
			in_switch ip link set "br$i" up || return 1
	done
	losetup -d "$M_LUN" && lun_on && vm_begin && target_on &&
		power_agent 2 secret && mkdir -p "$M/n2/upper/var/log/cluster" && make -s install DESTDIR="$M/n2/upper" > "$M/make" 2>&1 && machine_on 2 &&
		sample_remove 2 &&
		node_configure 2 's/ watchdog=.*"//' && await in_vm true && node_configure 1 '' && multipath_configure
}
image debian
machines_begin "$root" || exit 99
under="nsenter -t $M_SWITCH -n --" TGT_IPC_SOCKET=$M/tgt
export TGT_IPC_SOCKET
(
	machine_off() { monitor "$lab" '{"execute": "system_reset"}'; } # called on behalf of n2's fence agent
	power_switch
) &
switch=$! qemu='' socat='' tgtd='' faultlun=''
trap end EXIT
quietly() { "$@" >> "$vm/output" 2>&1; }
# Each scenario depends on the previous ones, so none is run after a failure.
scene() {	# NAME COMMAND...
	local began=$SECONDS
	[ "$tap_failed" = 0 ] || return
	[ ! -e "$lab/console" ] || marked
	check "$1" quietly "${@:2}"
	diag "took $((SECONDS - began)) s"
}
causes_no_disruption() {
	local before
	before=$(harm)
	"$@" && await n1_has_rejoined && await whole && [ "$(harm)" = "$before" ]
}
causes_a_reset() {
	local losses
	losses=$(quorum_losses)
	"$@" && await tells 'Starting qdiskd' && await whole && [ "$(quorum_losses)" = "$losses" ]
}
scene the_machines_boot begin
scene one_session_is_enough_to_start start
[ $# -gt 0 ] || set -- disk_is_reopened_under_new_device_name multipath_map_created_after_startup_is_adopted first_path_failure_causes_no_disruption ${RIG_LONG:+
	second_path_failure_causes_no_disruption check_detects_queueing_on_real_multipath_map its_program_is_upgraded
	both_paths_fail the_target_restarts the_nas_reboots_for_three_minutes disk_resize_causes_no_disruption foreign_scsi_reservation_causes_no_disruption
	vm_pause_of_half_a_token_causes_no_disruption it_is_fenced_during_long_vm_pause
	it_is_rebooted it_is_rebooted_while_its_disk_is_dead it_rejoins_when_disk_appears_after_boot
	it_boots_while_a_portal_is_dead it_hangs_until_its_watchdog_resets_it
	it_rejoins_after_forced_reboot its_kernel_panics}
for name; do
	case $name in it_* | its_*) scene "$name" causes_a_reset "$name" ;; *) scene "$name" causes_no_disruption "$name" ;; esac
done
[ "$tap_failed" = 0 ] || { tail -n 40 "$lab/console"; machine 2 journalctl -b -u qdiskd -n 20; } | tr -d '\r' | sed 's/^/# /'
tap_done
