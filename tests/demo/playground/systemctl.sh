#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# systemctl.sh: the playground's nodes have no systemd. This script takes the place of systemctl
# there, so that the user can stop Pacemaker before "cman_tool leave", and start it again.
pid_file=/run/rig-pacemakerd.pid

case ${*%.service} in
"stop pacemaker")
	[ ! -e $pid_file ] || kill "$(< $pid_file)" || exit
	while [ -e $pid_file ]; do sleep 0.2; done
	;;
"start pacemaker")
	[ -e $pid_file ] || setsid -f "$RIG_DIR/node-service.sh" pacemakerd \
		env PCMK_logfacility=none pacemakerd < /dev/null > /dev/null 2>&1
	;;
*)
	echo "The playground has no systemd. Use 'systemctl start|stop pacemaker'," >&2
	echo "and 'cman_tool join|leave' for corosync and qdiskd." >&2
	exit 1
	;;
esac
