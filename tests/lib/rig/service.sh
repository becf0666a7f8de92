# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# service.sh: start, stop and query corosync and qdiskd inside the nodes. Sourced by rig.sh.

# service_start NAME NODE COMMAND...: start a daemon inside a node, and wait until node-service.sh
# has recorded its start or its exit.
service_start() {
	local name=$1 n=$2
	shift 2
	rm -f "$RIG_ST/n$n/$name.exit"
	node_spawn "$n" "$RIG_DIR/node-service.sh" "$name" "$@" > /dev/null 2>&1 || return 1
	await 30 test -s "$RIG_ST/n$n/$name.exit"
}

# service_pid NAME NODE: print the daemon's pid inside the node. Fails if it is not running.
service_pid() { node_exec "$2" cat "/run/rig-$1.pid" 2> /dev/null; }

# service_signal NAME NODE SIGNAL
service_signal() {
	mark "n$2 $1 SIG$3"
	node_exec "$2" sh -c "kill -$3 \$(cat /run/rig-$1.pid)"
}

# service_ended NAME NODE: succeed if the daemon has exited. service_status prints its exit status.
service_ended() {
	local status
	read -r status 2> /dev/null < "$RIG_ST/n$2/$1.exit" && [ "$status" != started ]
}
service_status() { cat "$RIG_ST/n$2/$1.exit"; }

# --- corosync

corosync_start() {
	local n
	for n; do
		mark "n$n corosync start"
		service_start corosync "$n" "$RIG_DIR/node-corosync.sh" || return 1
	done
	for n; do await 45 node_exec "$n" sh -c 'corosync-cfgtool -s > /dev/null 2>&1' || return; done
}

# Stop corosync cleanly and wait for it to exit.
corosync_stop() {
	local n
	for n; do service_signal corosync "$n" TERM; done
	for n; do await 45 service_ended corosync "$n" || return; done
}

corosync_kill() {
	local n
	for n; do service_signal corosync "$n" KILL; done
	for n; do await 30 service_ended corosync "$n" || return; done
}

# quorumtool NODE: run "corosync-quorumtool -s" on the node. It exits with 2 without quorum.
quorumtool() { node_exec "$1" timeout 10 corosync-quorumtool -s; }

# quorumtool_value NODE NAME: print one of its values, such as "Total votes".
quorumtool_value() { quorumtool "$1" 2> /dev/null | sed -n "s/^$2: *\([^ ]*\).*/\1/p" | head -n 1; }
total_votes_are() { [ "$(quorumtool_value "$1" "Total votes")" = "$2" ]; }

# --- qdiskd

# qdiskd_start NODE...: run qdiskd under node-service.sh. Its log is nN/qdiskd.out.
qdiskd_start() {
	local n
	for n; do
		mark "n$n qdiskd start"
		service_start qdiskd "$n" "$RIG_BUILD/qdiskd" -f -c /etc/cluster/cluster.conf || return 1
	done
}

# qdiskd_stop NODE...: send SIGTERM and wait. Succeeds if each daemon exits with status 0.
qdiskd_stop() {
	local n
	for n; do service_signal qdiskd "$n" TERM; done
	for n; do
		await 30 service_ended qdiskd "$n" || return
		[ "$(service_status qdiskd "$n")" = 0 ] || { diag "n$n: qdiskd ended with $(service_status qdiskd "$n")"; return 1; }
	done
}

qdiskd_kill() {
	local n
	for n; do service_signal qdiskd "$n" KILL; done
	for n; do await 30 service_ended qdiskd "$n" || return; done
}
qdiskd_freeze() { service_signal qdiskd "$1" STOP; }
# Ignore errors, because qdiskd may reboot its node before kill(1) returns.
qdiskd_thaw() { service_signal qdiskd "$1" CONT || :; }
qdiskd_running() { service_pid qdiskd "$1" > /dev/null; }

# qdisk_status NODE FILTER: print a value of `qdisk-tool status --json`, selected by jq.
qdisk_status() { node_exec "$1" timeout 5 "$RIG_BUILD/qdisk-tool" status --json 2> /dev/null | jq -r "$2" 2> /dev/null; }

# status_is NODE FILTER VALUE
status_is() { [ "$(qdisk_status "$1" "$2")" = "$3" ]; }

# master_of NODE: print the id of the master that the node sees, 0 for none.
master_of() { qdisk_status "$1" .master; }

# log_contains NODE TEXT: succeed if the log of the node's qdiskd contains the text.
log_contains() { grep -qF -- "$2" "$RIG_ST/n$1/qdiskd.out"; }

# mkqdisk_in NODE ARG...: run mkqdisk inside a node, where it sees only the rig's block devices.
mkqdisk_in() {
	local n=$1
	shift
	node_exec "$n" timeout 20 "$RIG_BUILD/mkqdisk" "$@"
}

# autostart [off] NODE...: enable or disable starting the daemons when the node boots.
autostart() {
	local n
	if [ "$1" = off ]; then
		shift
		for n; do rm -f "$RIG_ST/n$n/boot.local"; done
		return
	fi
	for n; do ln -sf "$RIG_DIR/node-boot.sh" "$RIG_ST/n$n/boot.local"; done
}
