#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# no-sysrq.sh COMMAND...: hide the sysrq files, then run COMMAND. Every container that a test starts
# must run this script first.
#
# The sysrq files are not namespaced. qdiskd, sbd and Pacemaker use them to reset their node, and
# would otherwise reset the host. If the files cannot be hidden, COMMAND is not run.
set -eu
for f in /proc/sysrq-trigger /proc/sys/kernel/sysrq; do
	[ ! -e "$f" ] || mount --bind /dev/null "$f"
done
exec "$@"
