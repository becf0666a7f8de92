#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# foreign_sockets.sh: while corosync or Pacemaker is stopped, any user can take the names of its sockets.
# Check that no program of ours begins libqb's handshake with that user. Each scenario continues the
# previous one.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
export LOCAL_USER=${LOCAL_USER:-$RIG_BUILD/tests/cluster/local_user}
pacemaker_needed stonith_admin fence_scsi
cluster_enter "$@"
TOP=$(cd "$RIG_DIR/../../.." && pwd)
COROSYNC=(cmap cfg cpg quorum votequorum)
PACEMAKER=(cib_ro cib_rw cib_shm stonith-ng crmd attrd pacemakerd pengine lrmd)
WARNING='untrusted user nobody (ID 65534) holds'

scenario_reset() { :; }

# hold NODE USER MODE NAME...: let the user hold these sockets; see local_user.c.
hold() {
	held=$RIG_ST/n$1/held
	: > "$held"
	node_exec "$1" setpriv --reuid "$2" --regid 65534 --clear-groups "$LOCAL_USER" "${@:3}" >> "$held" 2>&1 &
	await 180 grep -q '^ready$' "$held"
}
is_released() { refute node_exec "$1" pgrep -x local_user > /dev/null; }
release() {
	node_exec "$1" pkill -KILL -x local_user
	await 90 is_released "$1"
}

# A client waits for the answer to its handshake, and so cannot end before local_user has reported it.
# The rig's sampler connects to corosync without any check.
# A scenario that calls no hold() uses what an earlier one has left on n1.
handshakes() { grep '^handshake' "${held:-$RIG_ST/n1/held}" | grep -v 'from sampler$'; }
no_handshake() { ! handshakes | sort -u | sed 's/^/# /' | grep .; }

# on NODE COMMAND...: run one of our programs, and store its exit status in $code.
on() {
	code=0
	node_exec "$1" env "PATH=$RIG_BUILD:$TOP/heuristics:$TOP/qdiskd/packages:$PATH" timeout 120 "${@:2}" \
		> "$RIG_ST/output" 2>&1 < /dev/null || code=$?
}
output_has() { grep -qF -- "$1" "$RIG_ST/output" || { sed 's/^/# /' "$RIG_ST/output"; return 1; }; }

# warns COMMAND...: the command names the user, and begins no handshake.
warns() {
	on 1 "$@"
	output_has "$WARNING" && no_handshake
}

tools_of_corosync_and_pacemaker_do_begin_a_handshake() {
	hold 1 65534 serve "${COROSYNC[@]}" "${PACEMAKER[@]}"
	on 1 corosync-cmapctl
	on 1 cibadmin --query
	handshakes | grep -q ' cmap '
	handshakes | grep -q ' cib_r'
	: > "$held"
}

commands_report_a_stopped_corosync_and_name_the_user() {
	local words
	warns qdiskd -f -c /etc/cluster/cluster.conf
	output_has 'corosync is not running on this node'
	warns qdiskd -n
	warns cman_tool status
	output_has 'is it running'
	warns fence_node n2
	warns qdisk-tool check
	warns qdisk-package-hook stop
	for words in remove-disk 'set token=4s' 'remove-node n2' 'add-disk /dev/null' 'replace-disk /dev/null'; do
		# shellcheck disable=SC2086	# a list of words
		warns qdisk-tool $words --show
		output_has 'corosync is not running on this node'
	done
}

# Without a key, that agent asks corosync for the node's ID.
fence_scsi_is_not_run() {
	sed 's|agent="fence_rig" sock="[^"]*"|agent="fence_scsi" devices="/dev/qlun"|' "$RIG_ST/n1/cluster.conf" > "$RIG_ST/scsi.conf"
	warns qdisk-tool test-fence -c "$RIG_ST/scsi.conf" n2
}

other_programs_begin_no_handshake() {
	on 1 qdisk-tool status
	on 1 qdisk-tool why
	on 1 qdisk-tool test-fence
	on 1 qdisk-tool fence-ack n2 -y -y
	on 1 qdisk-tool report /run/report.tar.gz
	output_has 'quorum: corosync is not running'
	on 1 qdisk-owner -w 30 web
	[ $code = 0 ]
	on 1 qdisk-fencer-client query pdu n2 5
	[ $code = 121 ]
	on 1 qdisk-cib-watcher
	[ $code = 1 ]
	warns qdisk-top-priority 1
	warns env HA_RSCTMP=/run ocf-health start
	on 1 qdisk-setup-helper lock
	output_has 'could not connect to corosync'
	no_handshake
	release 1
}

# client_ends STATUS TOOL ARGUMENT...
client_ends() {
	on 1 qdisk-run-client "${@:2}"
	[ $code = "$1" ] || { diag "exit status $code: $(cat "$RIG_ST/output")"; return 1; }
}

hacluster_is_trusted_only_for_pacemaker() {
	hold 1 hacluster serve "${COROSYNC[@]}" "${PACEMAKER[@]}"
	client_ends 121 corosync-cmapctl
	output_has 'untrusted user hacluster'
	no_handshake
	on 1 qdisk-run-client cibadmin --query
	handshakes | grep -q ' cib_r'
	release 1
}

# The tools that use each socket with our options, as strace shows for corosync 3.1 and for
# Pacemaker 2.1.5 or 3.0.0.
declare -A USERS=(
	[cmap]='corosync-cmapctl corosync-cfgtool corosync-quorumtool'
	[cfg]='corosync-cfgtool corosync-quorumtool'
	[quorum]=corosync-quorumtool [votequorum]=corosync-quorumtool
	[cib_rw]='cibadmin crm_resource crm_mon crm_node' [cib_ro]=crm_mon
	[pacemakerd]='crm_mon crm_node' [crmd]='crm_mon crm_node' [attrd]='attrd_updater crm_node'
	[stonith-ng]='stonith_admin crm_mon crm_node'
)

one_foreign_socket_keeps_a_tool_from_running() {
	local name tool rest
	for name in "${!USERS[@]}"; do
		mapfile -t rest < <(printf '%s\n' "${COROSYNC[@]}" "${PACEMAKER[@]}" | grep -vx "$name")
		hold 1 0 serve "${rest[@]}"
		hold 1 65534 serve "$name"
		for tool in ${USERS[$name]}; do warns qdisk-run-client "$tool"; done
		release 1
	done
}

pacemaker_without_its_fencer_is_not_stopped() {
	hold 1 0 serve cib_ro cib_rw pacemakerd crmd
	client_ends 75 crm_mon -1
	hold 1 65534 serve stonith-ng
	client_ends 75 crm_mon -1
	client_ends 121 stonith_admin --list-registered
	release 1
}

user_who_takes_and_releases_the_names_gets_no_handshake() {
	hold 1 65534 flap cmap cib_ro cib_rw
	# shellcheck disable=SC2016	# for the shell in the node
	on 1 sh -c 'for _ in $(seq 50); do qdisk-run-client corosync-cmapctl; qdisk-run-client cibadmin -Q; done'
	output_has "$WARNING"
	no_handshake
	release 1
}

full_backlog_counts_as_stopped_only_for_an_untrusted_user() {
	hold 1 65534 clog cmap stonith-ng
	client_ends 121 stonith_admin --list-registered
	output_has "$WARNING"
	release 1
	hold 1 0 clog cmap stonith-ng
	hold 1 65534 shadow stonith-ng
	client_ends 75 stonith_admin --list-registered
	on 1 qdisk-tool remove-disk --show
	output_has 'nothing was changed'
	refute grep -q 'not running' "$RIG_ST/output"
	release 1
}

missing_tool_differs_from_a_stopped_server() {
	client_ends 121 stonith_admin --list-registered
	on 1 env PATH=/nowhere "$RIG_BUILD/qdisk-run-client" stonith_admin --list-registered
	[ $code = 127 ]
}

daemon_begins_no_handshake_while_pacemaker_is_stopped() {
	node_exec 2 sh -c 'cibadmin --empty > /var/lib/pacemaker/cib/cib.xml'
	hold 2 65534 serve "${PACEMAKER[@]}"
	corosync_start 1 2
	qdiskd_start 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) two_agree
	await 120 log_contains 2 "$WARNING Pacemaker's socket"
	await 120 status_is 2 .pacemaker.state stopped
	on 2 qdisk-tool test-fence
	on 2 qdisk-tool check
	on 2 qdisk-tool remove-disk --show
	output_has "$WARNING"
	no_handshake
}

daemon_begins_no_handshake_after_a_crash_of_corosync() {
	node_exec 1 kill -KILL "$(service_pid corosync 1)"
	await 90 refute node_exec 1 grep -q @cmap /proc/net/unix
	hold 1 65534 serve "${COROSYNC[@]}"
	await 120 log_contains 1 "$WARNING corosync's socket"
	no_handshake
}

cluster_start 2 votes=1
scenario tools_of_corosync_and_pacemaker_do_begin_a_handshake
scenario commands_report_a_stopped_corosync_and_name_the_user
scenario fence_scsi_is_not_run
scenario other_programs_begin_no_handshake
scenario hacluster_is_trusted_only_for_pacemaker
scenario one_foreign_socket_keeps_a_tool_from_running
scenario pacemaker_without_its_fencer_is_not_stopped
scenario user_who_takes_and_releases_the_names_gets_no_handshake
scenario full_backlog_counts_as_stopped_only_for_an_untrusted_user
scenario missing_tool_differs_from_a_stopped_server
scenario daemon_begins_no_handshake_while_pacemaker_is_stopped
scenario daemon_begins_no_handshake_after_a_crash_of_corosync
tap_done
