#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# node-service.sh NAME COMMAND...: run a daemon inside a node and wait for it to exit.
#
# The daemon's pid is written to /run/rig-NAME.pid and its output to nN/NAME.out. nN/NAME.exit
# contains "started" while the daemon runs, and its exit status afterward. qdiskd is run with
# nopaths.so, which aborts it if its main thread accesses a file that could block.
set -u
name=$1
D=$RIG_ST/$(cat /run/rig-node)
shift
[ "$name" != qdiskd ] || export LD_PRELOAD="$RIG_BIN/nopaths.so"
"$@" < /dev/null >> "$D/$name.out" 2>&1 &
pid=$!
echo $pid > "/run/rig-$name.pid.new"
mv "/run/rig-$name.pid.new" "/run/rig-$name.pid"
echo started > "$D/$name.exit"
wait $pid
rc=$?
# A daemon whose I/O hangs may exit long after its successor has started. In that case the files
# belong to the successor and must be left alone.
[ "$(cat "/run/rig-$name.pid")" = $pid ] || exit 0
if [ "$name" = corosync ]; then
	[ $rc = 0 ] && result=success || result=signal
	SERVICE_RESULT=$result "$RIG_BUILD/qdisk-hold-corosync" ended >> "$D/$name.out"
fi
# The exit status comes last, because a test may start the next daemon as soon as it appears.
rm -f "/run/rig-$name.pid"
echo $rc > "$D/$name.exit"
