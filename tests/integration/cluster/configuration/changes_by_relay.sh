#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# changes_by_relay.sh: change a cluster that "qdisk-tool setup" has made, and that runs a service, with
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
TRANSPORT=knet
conf=/etc/corosync/corosync.conf
members=(1 2)

# tool NODE STATUS ARGUMENT...: run qdisk-tool, which must exit with this status.
tool() {
	local status=0
	node_exec "$1" timeout 300 qdisk-tool "${@:3}" < /dev/null > "$RIG_ST/output" 2>&1 || status=$?
	[ $status = "$2" ] || { sed 's/^/# /' "$RIG_ST/output"; diag "exit status $status"; return 1; }
}
output_has() { grep -qE -- "$1" "${2:-$RIG_ST/output}" || { sed 's/^/# /' "${2:-$RIG_ST/output}"; return 1; }; }
files() { for n in "${members[@]}"; do node_exec "$n" qdisk-setup-helper list $conf; done; }
everywhere() { for n in "${members[@]}"; do await 90 status_is "$n" "$1" "$2"; done; }
fence_option() { echo "n$1 fence_rig sock=$RIG_ST/power.sock port=n$1"; }
requests() { cat "$RIG_ST"/n?/relay.out | grep -c '^request' || :; }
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
	for n in 1 2 3; do
		programs_install $n
		node_exec $n sh -c "rm -f /usr/sbin/crm /usr/bin/crm /var/lib/pcsd/known-hosts $conf /usr/bin/systemctl /var/lib/pacemaker/cib/*"
		node_exec $n install -m 755 "$RIG_DIR/systemctl_stand_in" /usr/bin/systemctl
	done
	(
		all_nodes() { echo 1 2; }
		others() { echo 2; }
		cluster_set_up 1 --node "n1 $RIG_NET.1" --node "n2 $RIG_NET.2" --fence "$(fence_option 1)" --fence "$(fence_option 2)"
	)
	resources_add "$(primitive service ocf:pacemaker:Dummy | tr -d '\n')" "$(prefers service 1)"
	await 180 service_start_time > /dev/null 2>&1
	everywhere .vote.state cast
	policy_is freeze
	# shellcheck disable=SC2016	# expanded inside the node
	program_wrap 1 corosync-cfgtool '[ ! -e /run/stall ] || { : > /run/stalled; while [ -e /run/stall ]; do sleep 0.1; done; exit 1; }
		[ ! -e /run/instead ] || { line=$(cat /run/instead); rm /run/instead; eval "$line"; exit 1; }'
}

# instead_of_reload LINE: the next command on n1 runs this line of shell when it wants to reload corosync.
instead_of_reload() { echo "$1" | node_exec 1 tee /run/instead > /dev/null; }

show_executes_nothing() {
	local before
	before=$(files; requests)
	tool 1 0 set 'exec_a=touch /run/executed' --show
	output_has '^\+.*exec_a: touch'
	output_has "change $conf on n2 n1"
	tool 1 0 add-node n3 "$RIG_NET.3" --fence "$(fence_option 3)" --show
	output_has '^\+.*name: n3'
	tool 1 0 replace-disk /dev/qdata --show
	tool 1 0 remove-disk --show
	node_exec 1 test ! -e /run/executed
	node_exec 2 test ! -e /run/executed
	node_exec 1 cmp -n 4096 /dev/qdata /dev/zero
	[ "$(files; requests)" = "$before" ]
}

set_tries_a_heuristic_on_every_node() {
	local before
	before=$(files)
	tool 1 1 set 'exec_a=hostname | grep n1' --yes
	output_has 'n2: the new heuristic'
	[ "$(files)" = "$before" ]
	tool 1 0 set exec_a=true timeout_a=2s tko_up=3 --yes
	everywhere '"\(.heuristics[0].program) \(.timings.tko_up)"' 'true 3'
	tool 2 0 set exec_a= tko_up= --yes
	[ "$(files)" = "$before" ]
}

# change_stalls ARGUMENT...: start a command on n1, which stops after it has changed both files.
change_stalls() {
	rm -f "$RIG_ST/n1/tool.exit"
	node_exec 1 touch /run/stall
	tool_spawn 1 "" "$@" --yes --timeout 5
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
	change_fails
	output_has 'the previous configuration is active again' "$RIG_ST/n1/tool.out"
	[ "$(files)" = "$before" ]
}

revert_is_not_claimed_for_a_file_that_was_edited_meanwhile() {
	change_stalls set reboot=0
	node_exec 2 sed -i 's/reboot: 0/&\npath_timeout: 200s/' $conf
	change_fails
	output_has 'n2: .* has been modified by another program' "$RIG_ST/n1/tool.out"
	output_has 'could NOT be confirmed' "$RIG_ST/n1/tool.out"
	node_exec 2 grep -q path_timeout $conf
	tool 1 0 set reboot= path_timeout= --yes
	refute grep -E 'reboot|path_timeout' <(files)
}

revert_is_not_claimed_for_the_edits_of_a_killed_command() {
	instead_of_reload 'kill -KILL 0'
	tool 1 137 set reboot=0 --yes
	tool 1 0 set reboot=0 --show
	output_has '^Planned steps'
	instead_of_reload false
	tool 1 1 set reboot=0 --yes
	output_has 'has not finished, and cannot be reverted'
	refute node_exec 1 grep reboot /var/lib/qdisk/corosync.conf.before
	tool 1 0 set reboot= --yes
}

steps_are_printed_unless_every_node_has_a_relay() {
	service_signal relay 2 TERM
	await 30 service_ended relay 2
	tool 1 3 set reboot=0 --yes
	output_has 'after you have run this on n2:'
	service_start relay 2 qdisk-setup-helper relay-serve
	await 90 node_exec 1 qdisk-setup-helper relay-call 2 check > /dev/null 2>&1
}

# The key is replaced as qdisk-admin(7) describes, and a command is run while the keys differ.
key_is_replaced() {
	node_exec 1 corosync-keygen > /dev/null
	tool 1 1 set reboot=0 --yes
	output_has 'n2: .*same corosync key'
	node_exec 1 cat /etc/corosync/authkey | node_exec 2 tee /etc/corosync/authkey > /dev/null
	node_exec 1 corosync-cfgtool -R > /dev/null
	await 90 node_exec 1 qdisk-setup-helper relay-call 2 check > /dev/null 2>&1
}

replacement_is_reverted_if_a_node_lacks_the_new_disk() {
	local before
	before=$(files)
	data_path 2 err
	tool 1 1 replace-disk /dev/qdata --yes --timeout 10
	lun_release
	output_has 'n2: '
	output_has 'the previous configuration is active again'
	[ "$(files)" = "$before" ]
	everywhere '"\(.label) \(.vote.state)"' 'rig cast'
}

disk_is_replaced() {
	tool 1 0 replace-disk /dev/qdata --yes
	status_is 2 '"\(.label) \(.vote.state)"' 'rig-2 cast'	# at once: the command has waited for it
	tool 2 0 replace-disk /dev/qdata --yes
	output_has '^Nothing to do'
}

node_add_begins() {
	rm -f "$RIG_ST"/n?/tool.*
	tool_spawn 1 "" add-node n3 "$RIG_NET.3" --yes "$@"
	await 180 grep -qs 'this code' "$RIG_ST/n1/tool.out" || output_has 'this code' "$RIG_ST/n1/tool.out"
}
node_that_never_joins_can_be_removed() {
	node_add_begins --fence 'n3 none'
	output_has 'outage mode will be switched off' "$RIG_ST/n1/tool.out"
	policy_is stop
	# shellcheck disable=SC2016	# expanded inside the node; the command is the parent of the lock's holder
	node_exec 1 sh -c 'kill "$(corosync-cpgtool -e | sed -n "/^qdisk-lock/{n;p}" | xargs | cut -d " " -f 1 | xargs ps -o ppid= -p | xargs)"'
	await 90 test -s "$RIG_ST/n1/tool.exit"
	output_has 'give up with: qdisk-tool remove-node n3' "$RIG_ST/n1/tool.out"
	tool 2 0 remove-node n3 --yes
	tool 2 0 set outage_mode=1 --yes
	tool 2 0 add-disk --yes
	policy_is freeze
	everywhere .corosync.expected_votes 3
}

node_is_added() {
	node_add_begins --fence "$(fence_option 3)"
	tool_spawn 3 "$(sed -n 's/.*this code.*: *//p' "$RIG_ST/n1/tool.out")" join /dev/qdata
	tool_succeeds 3 || output_has . "$RIG_ST/n3/tool.out"
	tool_succeeds 1 || { sed 's/^/# /' "$RIG_ST/n1/tool.out"; return 1; }
	members=(1 2 3)
	everywhere .corosync.total_votes 5
	node_exec 2 cibadmin --query --xpath "//primitive[@id='fence-n3']" > /dev/null
	node_exec 3 grep -q 'outage_mode: 1' $conf
	tool 1 0 add-node n3 "$RIG_NET.3" --yes
	output_has '^Nothing to do'
}

stopped_node_is_removed() {
	node_exec 3 crm_node --name > /dev/null
	pacemaker_stop 3
	qdiskd_stop 3
	corosync_stop 3
	members=(1 2)
	everywhere '.visible | length' 2
	tool 1 1 set reboot=0 --yes
	output_has 'n3 is not online'
	tool 1 0 remove-node n3 --yes
	everywhere .corosync.expected_votes 3
	refute grep -w n3 <(files; node_exec 2 cibadmin --query --scope configuration)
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

interrupted_addition_of_a_disk_is_reverted() {
	local before
	before=$(files)
	instead_of_reload 'kill -TERM 0'
	tool 1 1 add-disk /dev/qlun --overwrite --yes --timeout 20
	output_has 'the previous configuration is active again'
	[ "$(files)" = "$before" ]
}

# This test checks order and outcome, not timing.
lateness_begin() { :; }
lateness_end() { LATE_MS=0; }
scenario_reset() { tap_done; exit 1; }

rig_start 3 token=3000 model=none expected=none data=8388608 lun=faulty
qdiskd_without_cluster_conf
scenario cluster_is_set_up
harmless show_executes_nothing
harmless set_tries_a_heuristic_on_every_node
harmless commands_do_not_overlap
harmless revert_is_not_claimed_for_a_file_that_was_edited_meanwhile
harmless revert_is_not_claimed_for_the_edits_of_a_killed_command
harmless steps_are_printed_unless_every_node_has_a_relay
harmless key_is_replaced
harmless replacement_is_reverted_if_a_node_lacks_the_new_disk
harmless disk_is_replaced
harmless node_that_never_joins_can_be_removed
harmless node_is_added
harmless stopped_node_is_removed
harmless disk_is_removed
harmless disk_is_not_labeled_for_a_cluster_with_cluster_conf
harmless interrupted_addition_of_a_disk_is_reverted
tap_done
