#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# power.sh: turns a virtual machine of lab.inc on or off.
#
#	power.sh DIR on|off			for the tests
#	power.sh DIR get power | set power 0|1	for the machine's BMC, as ipmi_sim calls it
#
# QEMU keeps running while the machine is off, because it holds the changes to the root disk. The
# machine is stopped and reset instead, so that it boots when it continues.
set -u
dir=$1
shift
# shellcheck source=tests/system/vm/vm.inc
. "$(dirname "$0")/vm.inc"
exec 9> "$dir/power.lock"
flock 9

is_on() { [ "$(< "$dir/power")" = on ]; }
resets() { grep -c '"RESET"' "$dir/events"; }

# The machine counts as off only after QEMU has confirmed the reset.
switch_off() {
	local before
	is_on || return 0
	before=$(resets)
	monitor "$dir" '{"execute": "stop"} {"execute": "system_reset"}'
	while [ "$(resets)" = "$before" ]; do
		[ $SECONDS -lt 60 ] || return 1
		sleep 0.05
	done
	echo off > "$dir/power"
}
switch_on() {
	monitor "$dir" '{"execute": "cont"}'
	echo on > "$dir/power"
}

case $* in
off | "set power 0") switch_off ;;
on) is_on || switch_on ;;
"set power 1") is_on || { date >> "$dir/fencings" && switch_on; } ;;
"get power") if is_on; then echo power:1; else echo power:0; fi ;;
esac
