#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# power.sh: turns a virtual machine of hypervisor.sh on or off, or pauses it.
#
#	power.sh DIR on|off|pause|resume	for the tests
#	power.sh DIR get power | set power 0|1	for the machine's BMC, as ipmi_sim calls it
#
# Each power cut adds a line to DIR/power_cuts. Each power-on by the BMC adds one to DIR/fencings.
set -u
dir=$1
shift
exec 9> "$dir/power.lock"
flock 9

is_on() { [ "$(< "$dir/power")" = on ]; }
state_set() { echo "$1" > "$dir/power.new" && mv "$dir/power.new" "$dir/power"; }

# The limit ends the script if hypervisor.sh has gone.
wait_a_moment() {
	[ $SECONDS -lt 120 ] || exit 1
	sleep 0.05
}

# Print the first process of the machine's PID namespace. Its child runs the machine's kernel.
namespace_init() { [ -s "$dir/running" ] && pgrep -P "$(< "$dir/running")" -x sh; }

# The machine counts as off only after all its processes have ended. The lock keeps its BMC from
# reporting the new state before that.
switch_off() {
	local init
	is_on || return 0
	state_set off
	while [ -e "$dir/running" ]; do
		! init=$(namespace_init) || kill -KILL "$init" 2> /dev/null
		wait_a_moment
	done
	date >> "$dir/power_cuts"
}
switch_on() {
	state_set on
	until [ -e "$dir/running" ]; do wait_a_moment; done
}

case $* in
off | "set power 0") switch_off ;;
on) is_on || switch_on ;;
"set power 1") is_on || { date >> "$dir/fencings" && switch_on; } ;;
"get power") if is_on; then echo power:1; else echo power:0; fi ;;
pause) pkill -STOP -P "$(namespace_init)" ;;
resume) pkill -CONT -P "$(namespace_init)" ;;
esac
