#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# cman_tool_join.sh: check that "cman_tool join" turns a cluster.conf into a quorate cluster, and
# that "cman_tool leave" stops it again.
# shellcheck source=tests/integration/cluster/cman/cman_tool.inc
. "$(dirname "$0")/cman_tool.inc"
cluster_enter "$@"
libcman_under

join="-t 60 -w join -P"
is_file() { node_exec "$1" test -e "$2"; }

join_without_a_valid_configuration_changes_nothing() {
	edit 1 's/<quorumd /<quorumd tko="none" /; s/ tko="8"//'
	# shellcheck disable=SC2086	# a list of words
	tool 1 $join
	[ "$code" = 1 ]
	[[ $err == *"cluster.conf:"*'tko="none" is invalid'*"cman_tool: Not joining, configuration is not valid" ]]
	refute is_file 1 /etc/corosync/corosync.conf
	refute runs 1 corosync
	conf_write
	node_exec 1 rm -f /etc/corosync/corosync.conf
	edit 1 's/ token="1500"/ token="900"/' # well-formed, but violates the timing constraints
	# shellcheck disable=SC2086
	tool 1 $join
	[ "$code" = 1 ]
	[[ $err == *"Please set token timeout to at least"*"Not joining, configuration is not valid" ]]
	refute runs 1 corosync
	conf_write
}
join_of_a_node_that_is_not_configured_is_refused() {
	tool 1 join -n nobody
	result_is 1 "" "Overridden node name is not in CCS
cman_tool: Not joining, configuration is not valid"
	node_exec 1 hostname elsewhere
	node_exec 1 sed -i 's/ n1$/ other/' /etc/hosts
	tool 1 join
	result_is 1 "" "Cannot find node name in cluster.conf
cman_tool: Not joining, configuration is not valid"
	node_exec 1 hostname n1
	tool 1 join
	result_is 1 "" "Can't determine address family of nodename
cman_tool: Not joining, configuration is not valid"
	node_exec 1 sed -i 's/ other$/ n1/; 1i127.0.1.1 n1' /etc/hosts
	tool 1 join
	result_is 1 "" "Node name resolves to localhost, please check /etc/hosts and assign this node a network IP address
cman_tool: Not joining, configuration is not valid"
	node_exec 1 sed -i 1d /etc/hosts
	refute runs 1 corosync
}
join_without_key_explains_how_to_create_it() {
	tool 1 join -k /etc/corosync/nokey
	[ "$code" = 1 ]
	[[ $err == *"cman_tool: /etc/corosync/nokey: No such file or directory; create the key with corosync-keygen and copy it to all nodes" ]]
	refute runs 1 corosync
}

# Run the exact commands of CMAN's init script. Unlike CMAN's, this "join" also starts qdiskd.
join_as_the_service_script_does() {
	local n
	for n in 1 2; do edit $n 's/<cman /<cman cluster_id="4711" shutdown_timeout="700" /'; done
	tool 1 -t 1 -q join -P -n n1
	[ "$code" = 2 ] # alone, the node has only one of three votes
	[[ $err == *"Timed-out waiting for cluster" ]]
	tool 1 expected -e 1 # the disk does not vote, because node 2 has never used it
	[ "$code" = 1 ]
	[[ $err == *"always expects"*"qdisk-tool fence-ack --all"* ]]
	tool_has 1 "Expected votes: 3"
	# shellcheck disable=SC2086	# a list of words
	tool 2 $join -DWARN
	[ "$code" = 0 ]
	for n in 1 2; do
		tool $n status
		[ "$code" = 0 ]
		tool $n -t 20 -q wait
		result_is 0 "" ""
	done
	await $((3 * RIG_MASTER_S)) tool_has 1 "Quorum device votes: 1"
	tool 1 status
	grep -qx "Cluster Id: 4711" <<< "$out"
	cmap_is 1 libcman.shutdown_timeout 700
	tool 1 nodes -F id,type,votes,name
	result_is 0 "0 M 1 $CONF_label 
1 M 1 n1 
2 M 1 n2 " ""
	await $((3 * RIG_MASTER_S)) agree 1 2
}
tool_has() { tool "$1" status && grep -qxF "$2" <<< "$out"; }

join_of_an_active_node_is_refused() {
	tool 1 join
	result_is 1 "" "cman_tool: Node is already active"
}
join_keeps_the_administrators_file() {
	tool 2 leave -w
	result_is 0 "" ""
	node_exec 2 sed -i '1s/.*/# mine/' /etc/corosync/corosync.conf
	node_exec 2 chmod 640 /etc/corosync/corosync.conf
	# shellcheck disable=SC2086	# a list of words
	tool 2 $join
	[ "$code" = 0 ]
	[[ $err == *"cman_tool: /etc/corosync/corosync.conf has been saved as /etc/corosync/corosync.conf.before-cman_tool"* ]]
	[ "$(node_exec 2 head -n 1 /etc/corosync/corosync.conf.before-cman_tool)" = "# mine" ]
	[ "$(node_exec 2 stat -c %a /etc/corosync/corosync.conf)" = 640 ]
	[ "$(node_exec 2 head -n 1 /etc/corosync/corosync.conf)" = \
		"# written by cman_tool from /etc/cluster/cluster.conf; edit that file instead of this one" ]
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2
}
join_options_override_cluster_conf() {
	tool 2 leave -w
	# shellcheck disable=SC2086	# a list of words
	tool 2 $join -X
	[ "$code" = 1 ]
	[[ $err == *"-X is not supported, because corosync 3 needs the node list"* ]]
	tool 2 join -N 1
	[[ $err == *"-N: another node in cluster.conf already has this ID"* ]]
	tool 2 -w -t 20 join -P -p 6809 -m 239.1.2.3 -C ldap
	[ "$code" = 0 ]
	[[ $err == *"-m 239.1.2.3 is ignored because corosync 3 uses unicast"* ]]
	[[ $err == *"-C ldap is ignored; the configuration is always read from /etc/cluster/cluster.conf"* ]]
	node_exec 2 grep -q "mcastport: 6809" /etc/corosync/corosync.conf
	tool 2 leave -w
	# shellcheck disable=SC2086
	tool 2 $join
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2
}

# Install a new version on one node after the other.
version_reload_takes_cluster_conf_into_corosync_and_qdiskd() {
	local n since
	since=$(rig_now)
	tool 1 version -r
	result_is 1 "" "cman_tool: Not reloading, config version older or equal the running config"
	for n in 1 2; do
		edit $n 's/config_version="1"/config_version="2"/; s/<quorumd /<quorumd reboot="0" /; s/4711/4712/'
	done
	edit 1 's/config_version="2"/config_version="two"/'
	tool 1 version -r
	[[ $err == *"cman_tool: Not reloading, configuration is not valid" ]]
	edit 1 's/config_version="two"/config_version="2"/'
	reload_is_refused 's/label="rig"/label="typo"/' "no device has the label 'typo'"
	reload_is_refused 's/<cman /&port="6809" /' "cannot change mcastport"
	reload_is_refused 's/cluster name="rig"/cluster name="rig2"/' "Not reloading"
	reload_is_refused 's/nodeid="2"/nodeid="3"/' "n2 is a member, but its node ID 2"
	reload_is_refused "s/name=\"n2\"/name=\"$RIG_NET.22\"/" "corosync has refused the reload"
	node_exec 1 corosync-keygen -k /run/key > /dev/null
	reload_is_refused 's|<totem |&keyfile="/run/key" |' "cannot change crypto_cipher"
	node_exec 1 mv /etc/corosync/corosync.conf{,.away}
	tool 1 version -r
	[ "$code" = 1 ]
	[[ $err == *"the previous corosync.conf cannot be read"* ]]
	node_exec 1 mv /etc/corosync/corosync.conf{.away,}
	reload_is_refused 's|<quorumd |&watchdog="/dev/none" |' "watchdog /dev/none"
	for n in 1 2; do
		tool $n version -r
		[ "$code" = 0 ]
		tool $n version
		result_is 0 "6.2.0 config 2" ""
		cmap_is $n libcman.cluster_id 4712
		await 15 node_logged $n "configuration reloaded"
	done
	agree 1 2
	never_lost_quorum 1 2 "$since"
}
node_logged() { node_exec "$1" grep -qF "$2" /var/log/cluster/qdiskd.log; }

reload_that_needs_the_other_node_is_reported_as_pending() {
	local n
	for n in 1 2; do edit $n 's/config_version="2"/config_version="3"/'; done
	edit 1 's/<quorumd /&cman_label="other" /'
	tool 1 version -r
	[ "$code" = 2 ]
	edit 2 's/<quorumd /&cman_label="other" /'
	tool 2 version -r
	[ "$code" = 0 ]
	await $((3 * RIG_MASTER_S)) agree 1 2
	tool_shows 2 "0 " nodes -F id -n other
}

# Node 1 is alone, and has two of three votes.
reload_that_would_cost_quorum_is_refused() {
	local since third="<clusternode name=\"$RIG_NET.3\" nodeid=\"3\"/>"
	local grow="s|</clusternodes>|$third&|; s/ expected_votes=.3.//"
	tool 2 leave -w
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1
	since=$(rig_now)
	edit 1 's/config_version="3"/config_version="4"/'
	reload_is_refused "$grow" "the members and the quorum disk would have only 2 of the 3 votes"
	reload_is_refused "$grow; /<quorumd/s/votes=.1./votes='2'/" "the disk does not vote while"
	reload_is_refused '/<quorumd/,/<\/quorumd>/d' "the members would have only 1 of the 2 votes"
	tool 1 version -r
	[ "$code" = 0 ]
	never_lost_quorum 1 "$since"
	tool 2 join -P
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2
}

leave_of_all_leaves_nothing() {
	local n
	for n in 1 2; do
		tool $n -t 60 -w leave
		result_is 0 "" ""
		refute runs $n corosync
		refute runs $n qdiskd
	done
	block_state 1 None
	block_state 2 None
}

# A caller such as ssh or $(...) waits for end-of-file, so the daemons must not keep its pipe open.
join_does_not_keep_output_pipe_of_caller_open() {
	node_exec 1 "$RIG_BUILD/cman_tool" join -P 2>&1 | timeout 60 cat > "$RIG_ST/output"
	[ "${PIPESTATUS[1]}" = 0 ]
	tool 1 leave -w
	result_is 0 "" ""
}
join_runs_no_program_from_current_directory() {
	# shellcheck disable=SC2016	# for the shell in the node
	node_exec 1 sh -c 'mkdir /run/here && printf "#!/bin/sh\n: >/run/planted\n" > /run/here/corosync &&
		chmod 755 /run/here/corosync'
	node_exec 1 env -u PATH -C /run/here "$RIG_BUILD/cman_tool" join -P > "$RIG_ST/output" 2>&1 || :
	refute is_file 1 /run/planted
	tool 1 leave -w
	result_is 0 "" ""
}

# Debian's installer maps the host name to a loopback address.
join_prefers_the_address_to_the_name() {
	node_exec 1 sed -i '1i127.0.1.1 n1' /etc/hosts
	edit 1 "s/nodeid=\"1\"/& address=\"$RIG_NET.1\"/"
	tool 1 join -P
	[ "$code" = 0 ]
	tool_shows 1 "$RIG_NET.1 " nodes -n n1 -F addr
	tool 1 leave -w
	result_is 0 "" ""
	node_exec 1 sed -i 1d /etc/hosts
}

# If systemd is the init system, cman_tool must start and stop the daemons through it.
join_and_leave_use_systemd_if_it_is_running() {
	cat > "$RIG_BUILD/systemctl" <<-'END'
	#!/bin/sh
	echo "$@" >> /run/systemctl.log
	case "$*" in
	"start corosync") exec corosync ;;
	"start qdiskd") exec qdiskd ;;
	"stop qdiskd") exec sh -c 'kill $(cat /run/qdiskd.pid)' ;;
	*) exit 1 ;;
	esac
	END
	chmod +x "$RIG_BUILD/systemctl"
	node_exec 1 mkdir -p /run/systemd/system
	# shellcheck disable=SC2086	# a list of words
	tool 1 $join
	[ "$code" = 0 ]
	tool 1 leave -w
	result_is 0 "" ""
	[ "$(node_exec 1 cat /run/systemctl.log | tr '\n' ,)" = "start corosync,start qdiskd,stop qdiskd," ]
	refute runs 1 qdiskd
	node_exec 1 rm -r /run/systemd/system
}
# The wrong label is found in advance, and the missing watchdog only when qdiskd starts.
failed_join_changes_nothing_and_can_be_repeated() {
	node_exec 1 sh -c 'echo "# mine" > /etc/corosync/corosync.conf'
	edit 1 's/label="rig"/label="nowhere"/'
	tool 1 join -P
	[ "$code" = 1 ]
	[[ $err == *"qdiskd: "*nowhere*"cman_tool: Not joining, configuration is not valid" ]]
	edit 1 's|label="nowhere"|label="rig" watchdog="/dev/none"|'
	tool 1 join -P
	[ "$code" = 1 ]
	[[ $err == *"/dev/none"*"cman_tool: cannot start qdiskd: see the messages above, or its log" ]]
	refute runs 1 corosync
	[ "$(node_exec 1 cat /etc/corosync/corosync.conf)" = "# mine" ]
	edit 1 's| watchdog="/dev/none"||'
	tool 1 join -P
	[ "$code" = 0 ]
	runs 1 qdiskd
	tool 1 leave -w
	result_is 0 "" ""
}

# With a quorum disk, the node ID is also the slot number and therefore limited. Without one, it is
# not.
ids_beyond_64_join_without_a_quorum_disk() {
	local n since
	conf_write
	for n in 1 2; do
		node_exec $n rm -f /etc/corosync/corosync.conf
		edit $n 's/nodeid="1"/nodeid="100"/; s/nodeid="2"/nodeid="4096"/'
	done
	tool 1 join -P
	[ "$code" = 1 ]
	[[ $err == *'nodeid="100" is invalid: the ID selects the node'"'"'s slot'* ]]
	for n in 1 2; do
		edit $n '/<quorumd/,/<\/quorumd>/d; s/expected_votes="3"/expected_votes="2"/'
		tool $n join -P
		[ "$code" = 0 ]
	done
	for n in 1 2; do
		tool $n -t 30 -q wait
		result_is 0 "" ""
	done
	tool 1 nodes -F id,type,name,addr
	result_is 0 "100 M n1 $RIG_NET.1 
4096 M n2 $RIG_NET.2 " ""
	tool 1 votes -v 2 -n n2
	result_is 0 "" ""
	await 15 tool_shows 2 "4096 2 " nodes -n n2 -F id,votes
	since=$(rig_now)
	node_exec 1 "$RIG_BUILD/fence_node" n2
	fenced_once 2 "$since"
}

scenario_reset() { :; }
cluster_start 2 votes=1 'heuristics=<heuristic program="true" interval="1" tko="4"/>'
nodes_bare
for name in join_without_a_valid_configuration_changes_nothing join_of_a_node_that_is_not_configured_is_refused \
	join_without_key_explains_how_to_create_it join_as_the_service_script_does join_of_an_active_node_is_refused \
	join_keeps_the_administrators_file join_options_override_cluster_conf \
	version_reload_takes_cluster_conf_into_corosync_and_qdiskd \
	reload_that_needs_the_other_node_is_reported_as_pending \
	reload_that_would_cost_quorum_is_refused leave_of_all_leaves_nothing \
	join_does_not_keep_output_pipe_of_caller_open join_runs_no_program_from_current_directory \
	join_prefers_the_address_to_the_name \
	join_and_leave_use_systemd_if_it_is_running failed_join_changes_nothing_and_can_be_repeated \
	ids_beyond_64_join_without_a_quorum_disk; do
	scenario $name
done
libcman_done
