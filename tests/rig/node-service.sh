#!/bin/sh
# node-service.sh NAME COMMAND...: run a daemon inside a node, in the foreground of this
# script. Its pid goes to /run/rig-NAME.pid, its output to nN/NAME.out. nN/NAME.exit has
# "started", and its exit status when it ends. qdiskd dies of what nopaths.c forbids.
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
# A daemon whose I/O hangs may end long after the next one has started. The files are then
# about the next one.
[ "$(cat "/run/rig-$name.pid")" = $pid ] || exit 0
echo $rc > "$D/$name.exit"
rm -f "/run/rig-$name.pid"
