# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# lun.sh: the shared LUN that serves as the quorum disk of a rig. Sourced by rig.sh.
#
# By default the LUN is "plain": one loop device for all nodes, which is fast and never fails.
#
# With "rig_start 3 lun=faulty", each node has its own loop device, called its path. One faultlun
# process backs all paths, and a test can break each of them separately:
#
#	lun_path 2 hang rw		# I/O of node 2 hangs
#	lun_path 2 ok			# the hung requests complete now
#	lun_path 1,3 delay=50-300 w	# writes of nodes 1 and 3 are slow
#	lun_all err			# I/O fails with EIO on all nodes
#	lun_path 2 tear=256 w slot=2	# node 2 writes only half a sector of its status block
#	lun_corrupt 3 flip		# flip one stored bit in the status block of node 3
#
# With data=BYTES, the rig has a second LUN of that size for a file system. It is always a faulty
# LUN, appears as /dev/qdata in the nodes, and is backed by $RIG_ST/data.img. data_path breaks its
# paths. The nodes must mount it on $RIG_DATA, the directory that mountwatch.c watches. With
# own_data=1 as well, each node's /dev/qdata is a LUN of its own, and nothing is watched.
#
# "faultlun help" lists all modes. Inside a node, the quorum disk is available both as /dev/qlun and
# under the name of its loop device. It is backed by the file $RIG_LUN.
#
# A process that is blocked in I/O cannot be killed, so the rig limits every hang:
#  - All requests are released at the end of each scenario.
#  - The requests of a node that dies are discarded (see chassis.sh).
#  - No request hangs for longer than faultlun's "maxhang".
#  - faultlun exits whenever the rig ends, and the kernel then fails the remaining requests.
# Use lun_limited to run a program, such as mkqdisk, that may access a hung path.

# shellcheck disable=SC2154	# CONF_...: conf.sh

RIG_LUN_BYTES=$((8 * 1024 * 1024))
RIG_DATA=/var/rig-data

lun_start() {
	local n
	RIG_LUN=$RIG_ST/lun.img
	dd if=/dev/zero of="$RIG_LUN" bs="$RIG_LUN_BYTES" count=1 status=none
	case $CONF_lun in
	plain) lun_start_plain ;;
	faulty) lun_start_faulty lun qlun ;;
	*) echo "Bail out! lun=$CONF_lun is neither plain nor faulty"; exit 99 ;;
	esac
	[ -n "$CONF_data" ] || return 0
	if [ -n "$CONF_own_data" ]; then
		truncate -s $((RIG_N * CONF_data)) "$RIG_ST/data.img"
		lun_start_faulty data qdata "$CONF_data"
		return
	fi
	dd if=/dev/zero of="$RIG_ST/data.img" bs="$CONF_data" count=1 status=none
	lun_start_faulty data qdata
	for n in $(seq "$RIG_N"); do echo "$RIG_DATA" > "$RIG_ST/n$n/watched"; done
}

# Attach a loop device to the backing file. A helper process holds the device open, and the kernel
# frees it when that process dies. The loop device uses direct I/O if the file system supports it,
# which tmpfs on older kernels does not. The nodes themselves always use direct I/O.
lun_start_plain() {
	local n
	RIG_LOOP=$(losetup --find --show --direct-io=on --sector-size "$CONF_sector" "$RIG_LUN" 2> "$RIG_ST/losetup.err" ||
		losetup --find --show --sector-size "$CONF_sector" "$RIG_LUN" 2>> "$RIG_ST/losetup.err") ||
		{ cat "$RIG_ST/losetup.err"; echo "Bail out! no loop device"; exit 99; }
	rig_spawn sh -c "exec 9<>$RIG_LOOP; : > $RIG_ST/lun.held; exec sleep infinity"
	await 15 test -e "$RIG_ST/lun.held"
	losetup -d "$RIG_LOOP" # deferred: the kernel detaches the device on its last close
	for n in $(seq "$RIG_N"); do lun_assign "$n" "$RIG_LOOP" qlun; done
}

# lun_start_faulty NAME DEVICE [SLICE]: start a faultlun instance with its files in $RIG_ST/NAME.*. The LUN
# appears as /dev/DEVICE in the nodes.
lun_start_faulty() {
	local n=0 loop at=$RIG_ST/$1
	[ -c /dev/fuse ] || skip_all "no /dev/fuse"
	mkdir "$at.mnt"
	rig_spawn "$RIG_BIN/faultlun" "$at.img" "$at.mnt" "$at.sock" "$RIG_N" "$CONF_sector" "$at.loops" "${@:3}"
	await 30 test -e "$at.loops" || { cat "$RIG_ST/rig.out"; echo "Bail out! no faulty LUN"; exit 99; }
	while read -r loop; do
		n=$((n + 1))
		lun_assign "$n" "$loop" "$2"
	done < "$at.loops"
}

# lun_assign NODE LOOP DEVICE: record the device files that node-init.sh creates in the node's /dev.
lun_assign() {
	blockdev --setrw "$2" # the read-only flag survives from an earlier user of this loop device
	mkdir -p "$RIG_ST/n$1"
	printf '%s 7 %s\n' "$3" "${2#/dev/loop}" "${2#/dev/}" "${2#/dev/loop}" >> "$RIG_ST/n$1/luns"
}

lun_faulty() { [ -S "$RIG_ST/lun.sock" ]; }

# lun_do COMMAND...: send a command to faultlun.
lun_do() { "$RIG_BIN/faultlun" ctl "$RIG_ST/lun.sock" "$@"; }

# lun_path NODE[,NODE] MODE [r|w|rw] [slot=N|at=OFFSET+BYTES] [every=N]: break or repair paths.
lun_path() {
	mark "lun $*"
	lun_do "$@"
}
lun_all() { lun_path all "$@"; }

# data_path NODE[,NODE] MODE...: like lun_path, but for the second LUN.
data_path() {
	mark "data $*"
	"$RIG_BIN/faultlun" ctl "$RIG_ST/data.sock" "$@"
}

# lun_corrupt SLOT noise|flip: corrupt the stored contents of one slot, for all nodes.
# lun_noise: overwrite the whole LUN with random bytes.
lun_corrupt() {
	mark "lun slot $1 $2"
	lun_do corrupt "$2" "slot=$1"
}
lun_noise() {
	mark "lun noise"
	lun_do corrupt noise "at=0+$RIG_LUN_BYTES"
}

# lun_resize BYTES: change the size of the LUN, so that every node's kernel sees it.
lun_resize() {
	local n=0 loop
	mark "lun resize $1"
	: > "$RIG_ST/lun.resized"
	lun_do size "$1"
	while read -r loop; do
		n=$((n + 1))
		stat "$RIG_ST/lun.mnt/p$n" > /dev/null # refresh the size that FUSE has cached
		losetup -c "$loop"
	done < "$RIG_ST/lun.loops"
}

# lun_status: print the counters and rules of all paths.
# lun_count NODE r|w COUNTER: print one counter: requests, failed, faulty or hung.
lun_status() { lun_do status; }
lun_count() {
	lun_status | awk -v node="$1" -v first="$([ "$2" = r ] && echo reads || echo writes)" \
		-v counter="$3" '
		$1 == "path" && $2 == node {
			for (i = 3; i <= NF; i++) {
				split($i, part, "=")
				if (part[1] == "reads" || part[1] == "writes") {
					here = part[1] == first
					part[1] = "requests"
				}
				if (here && part[1] == counter) print part[2]
			}
		}'
}

# lun_hangs NODE r|w: succeed if a read or a write of this node is hanging.
lun_hangs() { [ "$(lun_count "$1" "$2" hung)" -gt 0 ]; }

# lun_release: remove all faults. Requests that were hanging complete now.
lun_release() {
	[ ! -S "$RIG_ST/data.sock" ] || "$RIG_BIN/faultlun" ctl "$RIG_ST/data.sock" all ok
	lun_faulty || return 0
	lun_status > "$RIG_ST/lun.status"
	lun_do all ok
	lun_do maxhang 120
	[ ! -e "$RIG_ST/lun.resized" ] || { lun_resize "$RIG_LUN_BYTES"; rm "$RIG_ST/lun.resized"; }
}

# lun_stop: clean up after the nodes and faultlun have been killed. A FUSE mount outlives its
# server, although it can no longer be accessed.
lun_stop() {
	local name
	for name in lun data; do
		rm -f "$RIG_ST/$name.sock"
		! grep -q " $RIG_ST/$name.mnt " /proc/mounts || umount -l "$RIG_ST/$name.mnt"
	done
}

# lun_limited SECONDS COMMAND...: run the command with a time limit. When the limit expires, kill
# the command and return 124 without waiting for it. timeout(1) is no use here, because it would
# wait for a process that is blocked in I/O.
lun_limited() {
	local limit=$((${EPOCHREALTIME/./} + $1 * 1000000)) pid
	shift
	"$@" &
	pid=$!
	while kill -0 "$pid" 2> /dev/null; do
		if [ "${EPOCHREALTIME/./}" -gt "$limit" ]; then
			kill -KILL "$pid"
			disown "$pid"
			diag "left behind: $*"
			return 124
		fi
		nap 0.05
	done
	wait "$pid"
}
