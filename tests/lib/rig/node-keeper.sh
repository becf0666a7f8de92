#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# node-keeper.sh: keep corosync and qdiskd running on a node, like an init system that restarts
# services. A service is not started while the file nN/hold.NAME exists.
#
# Each start, and each exit with its status, is logged in $RIG_ST/events. The output of a service is
# timestamped and appended to nN/NAME.out. Its pid is in /run/rig-NAME.pid.
set -u
D=$RIG_ST/$(hostname)
declare -A pid=()

# nap sleeps by reading from this idle pipe, so that it does not have to start a process.
exec 8<> <(:)
nap() { read -r -t "$1" <&8 || :; }
say() { echo "$("$RIG_BIN/mono") ${D##*/} $*" >> "$RIG_ST/events"; }
runs() { [ -n "${pid[$1]:-}" ] && kill -0 "${pid[$1]}" 2> /dev/null; }

# Like systemd, this does not count corosync as started while node-corosync.sh is still waiting.
corosync_has_started() {
	local name
	runs corosync && read -r name 2> /dev/null < "/proc/${pid[corosync]}/comm" && [ "$name" = corosync ]
}

# qdiskd needs corosync to start, but not to keep running.
may_start() { [ ! -e "$D/hold.$1" ] && { [ "$1" = corosync ] || corosync_has_started; }; }

# keep NAME COMMAND...: start the service if it should run now.
keep() {
	local name=$1
	shift
	if [ -n "${pid[$name]:-}" ]; then
		! runs "$name" || return 0
		wait "${pid[$name]}"
		say "$name ends $?"
		pid[$name]=
		rm -f "/run/rig-$name.pid"
	fi
	may_start "$name" || return 0
	say "$name begins"
	"$@" < /dev/null > >(exec "$RIG_BIN/mono" -l >> "$D/$name.out") 2>&1 &
	pid[$name]=$!
	echo $! > "/run/rig-$name.pid"
}

while :; do
	keep corosync "$RIG_DIR/node-corosync.sh"
	keep qdiskd "$RIG_BUILD/qdiskd" -f -d -c /etc/cluster/cluster.conf
	nap 0.1
done
