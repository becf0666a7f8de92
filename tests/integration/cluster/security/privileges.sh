#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# privileges.sh: check that qdiskd drops all but six capabilities and still works without the
# others, and that its heuristics run with root's full capabilities in a clean environment.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

# The mask of DAC_OVERRIDE, KILL, NET_RAW, IPC_LOCK, SYS_BOOT and SYS_NICE. See qdiskd(8), "PRIVILEGES".
KEPT=0000000000c06022
HEURISTICS=$(cd "$(dirname "$0")/../../../../heuristics" && pwd)

# Install two heuristics. "probe" records its environment, descriptors and capabilities. From its
# second run on, "sleeper" switches to another user and exceeds its timeout.
scripts_write() {
	local n
	for n in 1 2; do
		node_exec "$n" sh -c 'cat > /var/lib/probe && chmod 755 /var/lib/probe' <<- 'END'
			#!/bin/sh
			tr '\0' '\n' < /proc/$$/environ > /run/probe.new && mv /run/probe.new /run/probe.env
			ls -l /proc/self/fd > /run/probe.new && mv /run/probe.new /run/probe.fd
			cat /proc/self/status > /run/probe.new && mv /run/probe.new /run/probe.status
		END
		node_exec "$n" sh -c 'cat > /var/lib/sleeper && chmod 755 /var/lib/sleeper' <<- 'END'
			#!/bin/sh
			[ -e /run/slept ] || exec touch /run/slept
			exec setpriv --reuid 65534 --clear-groups sleep 600
		END
	done
}

# log_file_add: configure a log file in a directory of another user.
log_file_add() {
	local n
	for n in 1 2; do
		sed -i 's|</cluster>|<logging to_logfile="yes" logfile="/var/lib/qlog/q.log"/>&|' "$RIG_ST/n$n/cluster.conf"
		node_exec "$n" install -d -o nobody -m 700 /var/lib/qlog
	done
}
log_file_contains() { node_exec "$1" grep -qF -- "$2" /var/lib/qlog/q.log; }

daemon() { service_pid qdiskd "$1"; }

# threads_have NODE FIELD VALUE: succeed if every thread of qdiskd has this value in its status
# file.
threads_have() {
	local found
	found=$(node_exec "$1" sh -c "grep -h '^$2:' /proc/$(daemon "$1")/task/*/status" | awk '{ print $2 }' | sort -u)
	[ "$found" = "$3" ] || { diag "$2: $found"; return 1; }
}

# status_value NODE FILE FIELD: print a field of a file like /proc/self/status.
status_value() { node_exec "$1" sed -n "s/^$3:[[:space:]]*//p" "$2"; }
probe_value() { status_value 1 /run/probe.status "$1"; }

cluster_starts() {
	corosync_start 1 2
	qdiskd_start 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) two_agree
	await 15 status_is 1 '"\(.score)/\(.score_max)"' 10/11	# all but the sleeper
}

the_daemon_keeps_six_capabilities_in_each_thread() {
	threads_have 1 CapEff $KEPT
	threads_have 1 CapPrm $KEPT
	threads_have 1 CapInh 0000000000000000
	threads_have 1 CapAmb 0000000000000000
}

# O_CLOEXEC is 02000000 in fdinfo.
daemon_descriptors_are_close_on_exec() {
	local left
	left=$(node_exec 1 sh -c "cd /proc/$(daemon 1)/fdinfo && for f in *; do
		[ \$f -le 2 ] || grep -qs '^flags:.*[2367]......\$' \$f || readlink ../fd/\$f; done")
	[ -z "$left" ] || { diag "without O_CLOEXEC: $left"; return 1; }
}

heuristics_have_all_capabilities_of_root() {
	await 15 node_exec 1 test -e /run/probe.status
	[ "$(probe_value CapEff)" = "$(status_value 1 /proc/1/status CapBnd)" ]
	[ "$(probe_value NoNewPrivs)" = 0 ]
	[ "$(probe_value SigBlk)" = 0000000000000000 ]
	[[ $(probe_value SigIgn) =~ ^0000000[01][08]0000000$ ]]	# glibc ignores its own two, 32 and 33
}

# Descriptor 1 is redirected to the output file, and descriptor 3 is the directory that ls reads.
scripts_have_three_descriptors_and_a_path() {
	[ "$(node_exec 1 grep -c ' -> ' /run/probe.fd)" = 4 ]
	[ "$(node_exec 1 grep -c ' [02] -> /dev/null$' /run/probe.fd)" = 2 ]
	[ "$(node_exec 1 cut -d = -f 1 /run/probe.env | sort | xargs)" = "PATH PWD" ] ||
		{ node_exec 1 sed 's/^/# /' /run/probe.env; return 1; }
}

sleeper_found() { node_exec 1 pgrep -n -u 65534 -x sleep > "$RIG_ST/sleeper"; }
sleeper_gone() { node_exec 1 test ! -e "/proc/$(cat "$RIG_ST/sleeper")"; }

# This needs CAP_KILL.
an_overdue_script_of_another_user_is_killed() {
	await 30 log_contains 1 "sleeper' DOWN - Exceeded timeout"
	await 15 sleeper_found
	await 12 sleeper_gone
}

files_are_writable_by_root_alone() {
	[ "$(node_exec 1 stat -c %a%U /run/qdiskd)" = 755root ]
	[ "$(node_exec 1 stat -c %a%U /run/qdiskd/status.sock)" = 666root ]
	[ "$(node_exec 1 stat -c %a%U /run/qdiskd/control.sock)" = 600root ]
	[ "$(node_exec 1 stat -c %a%U /run/qdiskd.pid)" = 644root ]
	service_signal qdiskd 1 USR2
	await 15 node_exec 1 test -s /run/qdiskd/blackbox
	[ -z "$(node_exec 1 find /run/qdiskd /run/qdiskd.pid /var/lib/qlog -type f -perm /022)" ]
}

# This needs CAP_DAC_OVERRIDE. The reload also runs the configuration reader, which drops root.
a_reload_opens_a_log_of_another_user() {
	node_exec 1 sh -c 'mv /var/lib/qlog/q.log /var/lib/qlog/old; install -o nobody -m 600 /dev/null /var/lib/qlog/q.log'
	sed -i 's/<quorumd /&reboot="0" /' "$RIG_ST/n1/cluster.conf"
	service_signal qdiskd 1 HUP
	await 60 log_file_contains 1 "configuration reloaded"
	node_exec 1 chrt -p "$(daemon 1)" | grep -q 'priority: 99$'
	refute log_contains 1 "cannot lock memory"
	refute log_contains 1 "cannot set real-time priority"
	await $((3 * RIG_MASTER_S)) two_agree
}

corosync_comes_back_and_is_connected_again() {
	corosync_kill 2
	await 15 status_is 2 .corosync.connected false
	corosync_start 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) two_agree
	# The next scenario needs a running node, because only such a node can be downgraded.
	await $((3 * RIG_MASTER_S)) status_is 2 '.state == "running" or .state == "master"' true
	threads_have 2 CapEff $KEPT
}

# This needs CAP_SYS_BOOT.
daemon_can_still_reboot_node_with_insufficient_score() {
	node_exec 2 touch /run/unfit
	await 30 node_died 2 "$since" reboot
}

cluster_start 2 votes=1 heuristics="
	<heuristic program=\"test ! -e /run/unfit\" score=\"6\" interval=\"1\" tko=\"1\"/>
	<heuristic program=\"/var/lib/probe\" score=\"2\" interval=\"1\"/>
	<heuristic program=\"$HEURISTICS/qdisk-ping 10.77.0.1\" score=\"2\" interval=\"1\"/>
	<heuristic program=\"/var/lib/sleeper\" score=\"1\" interval=\"2\" tko=\"1\"/>"
scripts_write
log_file_add
scenario cluster_starts
scenario the_daemon_keeps_six_capabilities_in_each_thread
scenario daemon_descriptors_are_close_on_exec
scenario heuristics_have_all_capabilities_of_root
scenario scripts_have_three_descriptors_and_a_path
scenario an_overdue_script_of_another_user_is_killed
scenario files_are_writable_by_root_alone
scenario a_reload_opens_a_log_of_another_user
scenario corosync_comes_back_and_is_connected_again
scenario daemon_can_still_reboot_node_with_insufficient_score
tap_done
