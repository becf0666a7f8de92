#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# workloads.sh [ARGUMENT...]: run the service comparison on Debian $RELEASE (default: trixie), with that
# release's Pacemaker, resource agents and databases. TAP.
#
# The arguments are those of tests/integration/service/service.sh. The default is each workload's power
# cut and pulled cable, and the case in which qdiskd needs the fencer without quorum. Needs root, and a
# network on the first run.
#
# The programs are built on that system, in build/machines/RELEASE.service/build. The logs and the report
# are in its subdirectory "service", and the runs resume from there as in "make service".
set -eu
cd "$(dirname "$0")/../../.."
# shellcheck source=tests/system/machines/machine.inc
. tests/system/machines/machine.inc
release=${RELEASE:-trixie}
root=$PWD/build/machines/$release
layer=$root.service

# Make the layer the root of this mount namespace. A chroot would not do, because a command that enters a
# node of the rig would leave it.
layer_enter() {
	local at=$layer/at path
	mkdir -p "$layer"/{upper,work,build} "$at"
	mount -t overlay layer -o "lowerdir=$root,upperdir=$layer/upper,workdir=$layer/work" "$at"
	for path in dev sys; do mount --rbind "/$path" "$at/$path"; done
	mount -t proc proc "$at/proc"
	mount -t tmpfs tmp "$at/tmp"
	mount --mkdir --bind . "$at/src"
	mount --bind "$layer/build" "$at/src/build"
	cp /etc/resolv.conf "$at/etc/resolv.conf"
	cd "$at"
	mkdir -p .host
	pivot_root . .host
	umount -l /.host
	cd /src
}

if [ "${1:-}" != --inside ]; then
	root_keep "$release"
	exec unshare --mount "tests/system/machines/${0##*/}" --inside "$@"
fi
shift
layer_enter
[ $# != 0 ] || set -- workloads power cable pause_and_disk
# shellcheck disable=SC2016	# the inner shell expands it
exec env -i PATH=/usr/sbin:/usr/bin LC_ALL=C.UTF-8 SERVICE_RESULTS=build/service SERVICE_CONTROLS=build/controls \
	SERVICE_JOBS="${SERVICE_JOBS:-}" sh -ec '
	{ tests/lib/tools/packages.sh --service && make -s -j "$(nproc)" all rig-helpers; } >&2
	exec tests/integration/service/service.sh "$@"' sh "$@"
