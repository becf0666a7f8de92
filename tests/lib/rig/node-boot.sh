#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# node-boot.sh: start the services of a node after boot, as systemd would. It starts corosync, waits
# until corosync responds, and then starts the services listed in nN/services (default: qdiskd).
# If nN/boot-delay exists, the node first spends that many seconds in its firmware and kernel.
set -u
D=$RIG_ST/$(hostname)
[ ! -s "$D/boot-delay" ] || sleep "$(cat "$D/boot-delay")"
"$RIG_DIR/node-service.sh" corosync "$RIG_DIR/node-corosync.sh" &
i=0
until corosync-cfgtool -s > /dev/null 2>&1; do
	i=$((i + 1))
	[ $i -lt 600 ] || exit 1
	sleep 0.1
done
for service in $(cat "$D/services" 2> /dev/null || echo qdiskd); do
	case $service in
	qdiskd)
		"$RIG_DIR/node-service.sh" qdiskd "$RIG_BUILD/qdiskd" -f &
		while [ ! -S /run/qdiskd/control.sock ] && kill -0 $! 2> /dev/null; do sleep 0.1; done
		;;
	pacemakerd) "$RIG_DIR/node-service.sh" pacemakerd env PCMK_logfile="$D/pacemaker.log" PCMK_logfacility=none pacemakerd & ;;
	esac
done
wait
