#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# changes.sh: change a cluster that has three nodes, a service and a stand-in for crmsh, with
# the commands of qdisk-admin(7). Each scenario continues with the cluster of the one before. The nodes
# have no systemd, so tests/system/machines/changes.sh covers what needs it. Needs Pacemaker and FUSE.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
# shellcheck source=tests/integration/service/clusters.inc
. "$RIG_DIR/../../integration/service/clusters.inc"
pacemaker_needed crm_resource crm_diff
cluster_enter "$@"
conf=/etc/corosync/corosync.conf
members=(1 2 3)

# tool NODE STATUS ARGUMENT...: run qdisk-tool, which must exit with this status.
tool() {
	local status=0
	node_exec "$1" timeout 300 qdisk-tool "${@:3}" < /dev/null > "$RIG_ST/output" 2>&1 || status=$?
	[ $status = "$2" ] || { sed 's/^/# /' "$RIG_ST/output"; diag "exit status $status"; return 1; }
}
output_has() { grep -qE -- "$1" "${2:-$RIG_ST/output}" || { sed 's/^/# /' "${2:-$RIG_ST/output}"; return 1; }; }
files() { for n in "${members[@]}"; do node_exec "$n" qdisk-setup-helper list $conf; done; }
everywhere() { for n in "${members[@]}"; do await 90 status_is "$n" "$1" "$2"; done; }
policy_is() { [ "$(node_exec 2 crm_attribute --name no-quorum-policy --query --quiet --default stop)" = "$1" ]; }
service_start_time() { node_exec 1 stat -c %y /run/Dummy-service.state; }

# harmless SCENARIO: the nodes that stay keep quorum, and the service keeps running.
harmless() {
	eval "$(declare -f "$1" | sed "1s/^/do_/")
	$1() {
		local since before
		since=\$(rig_now) before=\$(service_start_time)
		do_$1
		never_lost_quorum 1 \$since && never_lost_quorum 2 \$since && [ \"\$(service_start_time)\" = \"\$before\" ]
	}"
	scenario "$1"
}

cluster_is_set_up() {
	local n
	for n in 1 2 3; do programs_install $n; done
	{
		for n in 1 2 3; do primitive fence-n$n stonith:fence_rig sock="$RIG_ST/power.sock" port=n$n pcmk_host_list=n$n; done
		primitive service ocf:pacemaker:Dummy
		prefers service 1
	} | pacemaker_configure
	corosync_start 1 2 3
	await 60 nodes_quorate 1,2,3
	pacemaker_start 1 2 3
	disk_add
	node_exec 2 ln -sf /bin/false /usr/sbin/crm	# no command on n2 may get as far as calling it
	# qdiskd exits by itself when its quorum device has been removed.
	program_wrap 1 crm 'case $* in *"disable --now qdiskd n1 n2") exit 0 ;; esac; [ ! -e /run/no-push ] || exit 0'
	await 180 service_start_time > /dev/null 2>&1
	everywhere .vote.state cast
	policy_is stop
	# shellcheck disable=SC2016	# expanded inside the node
	program_wrap 1 corosync-cfgtool '[ ! -e /run/stall ] || { : > /run/stalled; while [ -e /run/stall ]; do sleep 0.1; done; exit 1; }
		[ ! -e /run/instead ] || { line=$(cat /run/instead); rm /run/instead; eval "$line"; exit 1; }'
}

# instead_of_reload LINE: the next command on n1 runs this line of shell when it wants to reload corosync.
instead_of_reload() { echo "$1" | node_exec 1 tee /run/instead > /dev/null; }

show_executes_nothing() {
	local before
	before=$(files; cat "$RIG_ST/manager.log")
	tool 1 0 set 'exec_a=touch /run/executed' --show
	output_has '^\+.*exec_a: touch'
	output_has 'crm corosync push n2 n3'
	tool 1 0 remove-node n3 --show
	output_has '^-.*name: n3'
	output_has 'no-quorum-policy from stop to freeze'
	policy_is stop
	tool 1 0 replace-disk /dev/qdata --show
	tool 1 0 remove-disk --show
	node_exec 1 test ! -e /run/executed
	node_exec 2 test ! -e /run/executed
	node_exec 1 cmp -n 4096 /dev/qdata /dev/zero
	[ "$(files; cat "$RIG_ST/manager.log")" = "$before" ]
}

set_tries_a_heuristic_first() {
	local before
	before=$(files)
	tool 1 1 set exec_a=false --yes
	output_has 'n1: the new heuristic'
	[ "$(files)" = "$before" ]
	tool 1 0 set exec_a=true timeout_a=2s tko_up=3 --yes
	everywhere '"\(.heuristics[0].program) \(.timings.tko_up)"' 'true 3'
	tool 1 0 set exec_a= tko_up= --yes
	[ "$(files)" = "$before" ]
}

# change_stalls ARGUMENT...: start a command on n1, which stops after it has changed all files.
change_stalls() {
	rm -f "$RIG_ST/n1/tool.exit"
	node_exec 1 touch /run/stall
	# shellcheck disable=SC2016	# expanded inside the node
	node_spawn 1 sh -c 'qdisk-tool "$@"; echo $? > "$0"' "$RIG_ST/n1/tool.exit" "$@" --yes > "$RIG_ST/n1/tool.out" 2>&1
	await 180 node_exec 1 test -e /run/stalled
}
# The command then fails in its first attempt to reload corosync.
change_fails() {
	node_exec 1 rm /run/stall /run/stalled
	await 180 test -s "$RIG_ST/n1/tool.exit"
	[ "$(cat "$RIG_ST/n1/tool.exit")" = 1 ]
}

commands_do_not_overlap() {
	local before
	before=$(files)
	change_stalls set reboot=0
	tool 2 1 set path_timeout=200s --yes
	output_has 'another command on n1 is changing the cluster'
	tool 1 1 set path_timeout=200s --yes
	output_has 'another command on n1 is changing the cluster'
	change_fails
	output_has 'the previous configuration is active again' "$RIG_ST/n1/tool.out"
	[ "$(files)" = "$before" ]
}

# crmsh reports a success here, but the other nodes keep their files.
set_fails_if_a_node_does_not_get_the_file() {
	local before
	before=$(files)
	node_exec 1 touch /run/no-push
	tool 1 1 set reboot=1 --yes --timeout 5
	node_exec 1 rm /run/no-push
	output_has 'the nodes are using different settings'
	output_has 'the previous configuration is active again'
	[ "$(files)" = "$before" ]
}

revert_is_not_claimed_for_the_edits_of_a_killed_command() {
	instead_of_reload 'kill -KILL 0'
	tool 1 137 set reboot=0 --yes
	tool 1 0 set reboot=0 --show
	output_has '^Planned steps'
	instead_of_reload false
	tool 1 1 set reboot=0 --yes
	output_has 'has not finished, and cannot be reverted'
	refute node_exec 1 grep reboot: /var/lib/qdisk/corosync.conf.before
	tool 1 0 set reboot= --yes
}

replacement_is_reverted_if_a_node_lacks_the_new_disk() {
	local before
	before=$(files)
	data_path 2 err
	tool 1 1 replace-disk /dev/qdata --yes --timeout 10
	lun_release
	output_has 'the previous configuration is active again'
	[ "$(files)" = "$before" ]
	everywhere '"\(.label) \(.vote.state)"' 'rig cast'
}

disk_is_replaced() {
	tool 1 0 replace-disk /dev/qdata --yes
	status_is 2 .label rig-2	# at once: the command has waited for it
	node_exec 2 corosync-quorumtool -s | grep -E '^Total votes: +5'
	await 90 agree 1 2 3	# a majority casts the vote before it has elected a master
	tool 2 0 replace-disk /dev/qdata --yes
	output_has '^Nothing to do'
}

stopped_node_is_removed() {
	node_exec 3 crm_node --name > /dev/null
	pacemaker_stop 3
	qdiskd_stop 3
	corosync_stop 3
	everywhere '.visible | length' 2
	tool 1 1 set reboot=0 --yes
	output_has 'n3 is not online'
	# A cluster that began as a pair still has the policy that add-disk has saved.
	node_exec 1 crm_attribute --name qdisk-saved-no-quorum-policy --update default
	# The first request reaches only the CIB, as it can with Pacemaker 2.1.5 on a busy node.
	program_wrap 1 crm_node 'case $* in *--remove*) mkdir /run/request-lost 2> /dev/null &&
		exec cibadmin --delete --xpath "//nodes/node[@id=3]" ;; esac'
	tool 1 0 remove-node n3 --yes
	node_exec 1 test -e /run/request-lost
	policy_is freeze
	everywhere .corosync.expected_votes 3
	refute grep -w n3 <(files; node_exec 2 cibadmin --query --scope configuration; node_exec 1 crm_node --list)
}

disk_is_removed() {
	tool 1 0 remove-disk --yes
	policy_is stop
	refute has_device 1
	refute has_device 2
	[ "$(files | grep -c 'two_node=1')" = 2 ]
}

disk_is_not_labeled_for_a_cluster_with_cluster_conf() {
	node_exec 1 touch /etc/cluster/cluster.conf
	tool 1 1 add-disk /dev/qlun --label other --overwrite --yes
	node_exec 1 rm /etc/cluster/cluster.conf
	output_has 'CLUSTERS WITH CLUSTER.CONF'
	refute mkqdisk_in 1 -f other
}

# This test checks order and outcome, not timing.
lateness_begin() { :; }
lateness_end() { LATE_MS=0; }
scenario_reset() { tap_done; exit 1; }

rig_start 3 token=3000 model=none expected=none data=8388608 lun=faulty
qdiskd_without_cluster_conf
scenario cluster_is_set_up
harmless show_executes_nothing
harmless set_tries_a_heuristic_first
harmless commands_do_not_overlap
harmless set_fails_if_a_node_does_not_get_the_file
harmless revert_is_not_claimed_for_the_edits_of_a_killed_command
harmless replacement_is_reverted_if_a_node_lacks_the_new_disk
harmless disk_is_replaced
members=(1 2)
harmless stopped_node_is_removed
harmless disk_is_removed
harmless disk_is_not_labeled_for_a_cluster_with_cluster_conf
tap_done
