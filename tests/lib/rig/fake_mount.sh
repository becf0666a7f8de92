#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# fake_mount.sh DIRECTORY "TYPE SOURCE OPTIONS" PROGRAM [ARGUMENT...]: run a program for which
# /proc/self/mountinfo describes the mount of the directory in this way. This tests the handling of
# files on a kernel without NFS. PROGRAM must be an absolute path. Needs root.
set -eu
[ -n "${FAKE_MOUNT_INSIDE:-}" ] || FAKE_MOUNT_INSIDE=1 exec unshare --mount "$0" "$@"
id=$(findmnt -rno ID --target "$1" | tail -n 1)
mount -t tmpfs fake /proc
mkdir /proc/real /proc/self
mount -t proc proc /proc/real
ln -s /proc/real/self/fd /proc/self/
ln -s /proc/real/{partitions,sys} /proc/
ln -s "$3" /proc/self/exe
echo "$id 1 0:99 / $1 rw - $2" > /proc/self/mountinfo
exec "${@:3}"
