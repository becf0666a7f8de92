#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# add_remove_disk.sh: qdisk-tool add-disk and remove-disk on a running pair, with real
# corosync and qdiskd. changes.sh has the other commands.
# shellcheck source=tests/integration/cluster/configuration/pair.inc
. "$(dirname "$0")/pair.inc"
cluster_enter "$@"

add_refuses_option_that_needs_a_restart() {
	local option
	manager_is crm
	for option in last_man_standing wait_for_all; do
		pair_starts "$option: 1"
		fails add-disk /dev/qlun --yes
		output_has "corosync is running with $option"
		nothing_was_changed
	done
}

# With unequal node votes corosync cannot compute the votes of the device, and does not start.
add_refuses_file_that_corosync_would_not_start_with() {
	pair_starts
	sed -i 's/nodeid: 2/&\n\t\tquorum_votes: 2/; /quorum_votes: 1/d' "$RIG_ST"/n[12]/corosync.conf
	files_remember
	fails add-disk /dev/qlun --yes
	output_has 'quorum.device.votes must be specified'
	output_has 'set quorum_votes to 1'
	nothing_was_changed
}

add_asks_for_the_ids_that_the_node_list_lacks() {
	pair_starts
	sed -i /nodeid:/d "$RIG_ST"/n[12]/corosync.conf
	files_remember
	fails add-disk /dev/qlun --yes
	output_has 'give each node a nodeid'
	nothing_was_changed
}

add_prints_the_steps_for_an_unmanaged_cluster() {
	pair_starts
	manager_is none
	leaves_steps add-disk /dev/qlun --yes
	output_has 'on every node: systemctl enable --now qdiskd'
	files_are_unchanged
	steps_are_taken
	qdiskd_start 1 2
	succeeds add-disk /dev/qlun --yes
	output_has '^Nothing to do'
	vote_is_counted
	leaves_steps set tko_up=3
	steps_are_taken
	await 30 status_is 2 .timings.tko_up 3
	succeeds set tko_up=3
	output_has '^Nothing to do'
}
# Do what the command has printed: apply the difference on both nodes, and reload.
steps_are_taken() {
	local n
	output_has 'on one node: corosync-cfgtool -R'
	for n in 1 2; do sed -n '/^@@/,/^This command/p' "$RIG_ST/output" | patch -s --no-backup-if-mismatch "$RIG_ST/n$n/corosync.conf"; done
	node_exec 1 corosync-cfgtool -R > /dev/null
}

add_rolls_back_when_a_command_fails() {
	manager_is crm
	pair_starts
	echo 'cluster run' > "$RIG_ST/manager.fails"
	fails add-disk /dev/qlun --yes
	[ ! -e "$RIG_ST/manager.fails" ]
	files_are_unchanged
	await 15 pair_has_no_device
}

# The label of the previous scenario is still there, and is used again.
add_rolls_back_when_interrupted() {
	tool_start add-disk /dev/qlun --yes
	await 90 test -e "$RIG_ST/service"
	node_exec 1 sh -c 'xargs kill < /run/tool.pid'
	serving='' tool_ends 1
	output_has 'add-disk was interrupted, and the previous configuration is active again'
	refute grep 'look for the cause' "$RIG_ST/output"
	files_are_unchanged
	await 15 pair_has_no_device
}

# A terminal sends the signal of Ctrl-C to the whole process group, which includes pcs.
ctrl_c_shows_no_traceback_of_pcs() {
	manager_is pcs
	echo 'quorum device interrupted' > "$RIG_ST/manager.fails"
	launcher='setsid -w env --default-signal=INT' fails add-disk /dev/qlun --yes
	output_has 'add-disk was interrupted, and the previous configuration is active again'
	refute grep Traceback "$RIG_ST/output"
	files_are_unchanged
}

push_count_is() { [ "$(grep -c '^crm corosync push' "$RIG_ST/manager.log")" = "$1" ]; }
ctrl_c() { node_exec 1 sh -c 'sed s/^/-/ /run/tool.pid | xargs kill -INT --'; }
ctrl_c_ends_a_rollback_that_hangs() {
	manager_is crm
	rm "$RIG_ST/manager.log"
	echo 'corosync push hangs' > "$RIG_ST/manager.fails"
	launcher='setsid -w env --default-signal=INT' tool_start add-disk /dev/qlun --yes
	await 90 push_count_is 1 2> /dev/null
	ctrl_c
	await 30 push_count_is 2
	ctrl_c
	await 30 pid_gone "$tool_pid"
	tool_ends 1
	output_has 'could NOT be confirmed'
	output_has "copy this node's /var/lib/qdisk/corosync.conf.before to /etc/corosync/corosync.conf on n2 n1"
	rm "$RIG_ST/manager.fails"
}

add_restores_the_files_when_corosync_hangs() {
	local output
	echo 'corosync push freezes' > "$RIG_ST/manager.fails"
	fails add-disk /dev/qlun --yes --timeout 5
	output_has 'corosync-cfgtool did not finish within'
	output_has 'on this node: restart corosync'
	output_has 'on one node: corosync-cfgtool -R'
	refute grep "copy this node's" "$RIG_ST/output"
	files_are_unchanged
	output=$(node_exec 1 "$RIG_BUILD/cman_tool" status 2>&1) || :
	[[ $output == *'corosync is running, but does not respond' ]]
	backlog_fill
	output=$(node_exec 1 "$RIG_BUILD/qdiskd" -n 2>&1) || output+=" $?"
	[[ $output == *'corosync is running, but accepts no connection 69' ]]
}
# The backlog of a hung corosync keeps the connections that their clients have closed.
backlog_fill() {
	node_exec 1 perl -MSocket -e 'do { socket S, AF_UNIX, SOCK_STREAM | Socket::SOCK_NONBLOCK, 0 }
		while connect S, pack("S a108", AF_UNIX, "\0cmap")'
}

add_with_crmsh_removes_expected_votes_and_corosync_restarts() {
	manager_is crm
	pair_starts
	chmod 640 "$RIG_ST/n1/corosync.conf"
	add_succeeds
	[ "$(node_exec 1 stat -Lc %a /etc/corosync/corosync.conf /var/lib/qdisk/corosync.conf.before | xargs)" = "640 640" ]
	qdiskd_stop 2
	corosync_stop 2
	cluster_join 2
	await 90 two_agree
}

# reload_with SED_SCRIPT: edit corosync.conf on both nodes, and reload it.
reload_with() {
	sed -i "$1" "$RIG_ST"/n[12]/corosync.conf
	node_exec 1 corosync-cfgtool -R > /dev/null
}
reports_disabled_device() { status_is "$1" '"\(any(.problems[]; .name == "device-disabled")) \(.safe)"' "$2"; }
status_reports_device_that_corosync_has_disabled() {
	local n master
	master=$(a_master)
	total_votes_are "$master" 3
	reload_with 's/^quorum {/&\n\texpected_votes: 2/'
	await 30 total_votes_are "$master" 2
	for n in 1 2; do await 15 reports_disabled_device $n 'true false'; done
	reload_with '/expected_votes/d'
	for n in 1 2; do await 45 reports_disabled_device $n 'false true'; done
	await 45 two_agree
}

reports_two_node() { status_is "$1" '"\(any(.problems[]; .name == "two-node")) \(.safe)"' "$2"; }
status_reports_two_node_beside_the_device() {
	local n
	reload_with '/two_node:/d; s/^quorum {/&\n\ttwo_node: 1/'
	for n in 1 2; do await 45 reports_two_node $n 'true false'; done
	reload_with '/two_node:/d'
	for n in 1 2; do await 45 reports_two_node $n 'false true'; done
	await 45 two_agree
}

# These two numbers are valid with the disk. Without it, expected_votes would be too high.
remove_is_rolled_back_and_then_succeeds() {	# FAILING_COMMAND FLAGS
	reload_with 's/^quorum {/&\n\texpected_votes: 3/; s/model: qdisk/&\n\t\tvotes: 1/'
	files_remember
	echo "$1" > "$RIG_ST/manager.fails"
	fails remove-disk --yes
	output_has 'the previous configuration is active again'
	files_are_unchanged
	vote_is_counted
	succeeds remove-disk --yes
	await 15 pair_has_no_device "$2"
	refute grep -E 'expected_votes|device' "$RIG_ST"/n[12]/corosync.conf
}
remove_with_crmsh_rolls_back_or_removes_expected_votes() { remove_is_rolled_back_and_then_succeeds 'cluster run' Quorate; }
remove_with_pcs_rolls_back_or_removes_expected_votes() { remove_is_rolled_back_and_then_succeeds 'quorum device late' '2Node Quorate'; }

# ---- Pacemaker's fencing ----

cib_create() {	# [PROPERTY=VALUE]...
	{
		primitive power stonith:fence_ipmilan ip=192.0.2.11 password=s3cret pcmk_host_list=n1 pcmk_delay_max=30s delay=5
		primitive keys stonith:fence_scsi pcmk_host_list=n2 pcmk_delay_base=4s
		primitive unlisted stonith:fence_ipmilan ip=192.0.2.12 pcmk_delay_max=0
	} | cib_write priority-fencing-delay=60 "$@"
}
cib_is_as_before() { cib_summary | diff "$RIG_ST/cib.before" -; }
cib_is_adapted() {
	[ "$(cib_find //primitive/@type | xargs)" = "fence_ipmilan fence_scsi fence_ipmilan" ]
	[ "$(cib_summary | grep delay | xargs)" = "pcmk_delay_max=0 qdisk-saved-delay=5 qdisk-saved-pcmk_delay_base=4s \
qdisk-saved-pcmk_delay_max=30s qdisk-saved-priority-fencing-delay=60" ]
}

add_removes_delays_and_changes_no_agent() {
	cib_is_adapted
	refute grep s3cret "$RIG_ST/output"
	succeeds add-disk --yes
	output_has '^Nothing to do'
	fails add-disk --label other --yes
	output_has 'already has a quorum disk; nothing was changed'
}

add_adapts_pacemaker_in_a_cluster_that_has_the_disk() {
	cib_create no-quorum-policy=freeze
	succeeds add-disk --show
	output_has 'remove the fence delay pcmk_delay_max=30s from power'
	cib_is_as_before
	succeeds add-disk --yes
	cib_is_adapted
}

repeated_add_raises_fence_delay() {
	primitive power stonith:fence_ipmilan pcmk_delay_max=77 | cib_write
	succeeds add-disk --yes
	grep -q 'fence_delay: 77s' "$RIG_ST/n2/corosync.conf"
	primitive power stonith:fence_ipmilan pcmk_delay_max=20 | cib_write
	succeeds add-disk --show
	refute grep fence_delay: "$RIG_ST/output"
	rm "$RIG_ST/cib.xml"
}

cluster_conf_has() {	# ATTRIBUTE
	echo "<cluster><quorumd $1/></cluster>" | node_exec 1 sh -c 'cat > /etc/cluster/cluster.conf'
}
add_removes_no_delay_that_the_fence_delay_of_cluster_conf_does_not_cover() {
	primitive power stonith:fence_ipmilan pcmk_delay_max=40 | cib_write
	cluster_conf_has ''
	fails add-disk --yes
	output_has 'set fence_delay="40"'
	[ "$(cib_find "//nvpair[@name='pcmk_delay_max']/@value")" = 40 ]
	cluster_conf_has 'fence_delay="40"'
	succeeds add-disk --yes
	[ -z "$(cib_find "//nvpair[@name='pcmk_delay_max']/@value")" ]
	rm "$RIG_ST/cib.xml" "$RIG_ST/n1/cluster.conf"
}

delays_are_kept() {	# REASON
	cib_summary > "$RIG_ST/cib.before"
	succeeds add-disk --yes
	cib_is_as_before
	output_has "delays are kept, because $1"
}
# In each of these clusters both sides of a partition fence, and only a delay lets one survive.
add_keeps_delays_unless_quorum_decides_the_race() {
	cib_create no-quorum-policy=Ignore
	delays_are_kept no-quorum-policy
	cib_create no-quorum-policy=stop
	CIB_file=$RIG_ST/cib.xml cibadmin --create --scope crm_config --xml-text '<cluster_property_set id="weekend" score="1">
		<rule id="rule" score="0"><date_expression id="date" operation="date_spec"><date_spec id="days" weekdays="6-7"/></date_expression></rule>
		<nvpair id="policy" name="no-quorum-policy" value="ignore"/></cluster_property_set>'
	delays_are_kept no-quorum-policy
	cib_create
	reload_with '/two_node:/d; s/^quorum {/&\n\ttwo_node: 1/'
	await 45 reports_two_node 1 'true false'
	delays_are_kept 'corosync has two_node'
	reload_with '/two_node:/d'
	await 45 reports_two_node 1 'false true'
}

failed_remove_does_not_restore_the_delays() {
	echo 'quorum device' > "$RIG_ST/manager.fails"
	fails remove-disk --yes
	output_has '^# set the fence delay pcmk_delay_max=30s for power'
	cib_is_adapted
}

# A running sbd would miss the deletion of two_node.
failed_remove_sets_two_node_to_0() {
	reload_with '/two_node:/d'
	echo 'quorum device late' > "$RIG_ST/manager.fails"
	fails remove-disk --yes
	output_has '^\+.*two_node: 1'
	output_has 'the previous configuration is active again'
	[ "$(node_exec 2 corosync-cmapctl -g quorum.two_node)" = 'quorum.two_node (u8) = 0' ]
}

remove_restores_the_delays() { cib_is_as_before; }

stored_cib_stops_removal() {	# CONTENTS REASON
	local stored=/var/lib/pacemaker/cib/cib.xml
	node_exec 1 sh -c "mkdir -p ${stored%/*}; cat > $stored" <<< "$1"
	fails remove-disk --show
	node_exec 1 rm $stored
	output_has "$2; nothing was changed"
}
remove_refuses_while_a_stopped_pacemaker_may_depend_on_the_disk() {
	stored_cib_stops_removal '<cib><configuration>' 'cannot be read'
	stored_cib_stops_removal "<cib><configuration><resources>
		$(primitive disk stonith:fence_qdisk)
		</resources></configuration></cib>" 'depends on the quorum disk'
}

two_node_is_refused() {	# REASON
	succeeds remove-disk --show
	refute grep '^+.*two_node' "$RIG_ST/output"
	output_has "does not get two_node, because $1"
}
remove_refuses_two_node_unless_fencing_decides_the_race() {
	two_node_is_refused 'Pacemaker is not running'
	primitive dog stonith:fence_watchdog | cib_write stonith-watchdog-timeout=10
	two_node_is_refused 'Pacemaker has no fence device'
	primitive power stonith:fence_ipmilan | cib_write
	sed -i "/stonith-enabled/s/true/Off/" "$RIG_ST/cib.xml"
	two_node_is_refused "Pacemaker's fencing is disabled"
	primitive power stonith:fence_ipmilan | cib_write
	CIB_file=$RIG_ST/cib.xml crm_resource --resource power --meta --set-parameter target-role --parameter-value Stopped > /dev/null
	two_node_is_refused 'Pacemaker has no fence device'
}

# remove_adds_delays COUNT PARAMETER PARAMETER [PROPERTY=VALUE]: each node has a fence device with one
# of the parameters.
remove_adds_delays() {
	{ primitive one stonith:fence_ipmilan "$2"; primitive two stonith:fence_ipmilan "$3"; } | cib_write "${@:4}"
	leaves_steps remove-disk --yes
	output_has '^\+.*two_node: 1'
	[ "$(cib_summary | grep -c pcmk_delay_max=15s)" = "$1" ]
}
remove_ignores_the_delay_of_a_backup_device() {
	{ primitive one stonith:fence_ipmilan; primitive two stonith:fence_apc pcmk_delay_max=5; } | cib_write
	sed -i "s|</configuration>|<fencing-topology><fencing-level id='a' target='n1' index='1' devices='one'/>\
<fencing-level id='b' target='n1' index='2' devices='two'/></fencing-topology>&|" "$RIG_ST/cib.xml"
	leaves_steps remove-disk --yes
	[ "$(cib_summary | grep pcmk_delay_max | xargs)" = "pcmk_delay_max=15s pcmk_delay_max=5" ]
}
remove_accepts_the_delay_of_the_level_after_kdump() {
	{
		primitive dump stonith:fence_kdump
		primitive power stonith:fence_ipmilan pcmk_delay_base=n1:5s
		echo "<fencing-level id='a' target='n1' index='1' devices='dump'/>"
		echo "<fencing-level id='b' target='n1' index='2' devices='power'/>"
	} | cib_write
	leaves_steps remove-disk --yes
	cib_is_as_before
}
# In an unmanaged cluster, the delay must be in place when the administrator reads the advice.
remove_advises_two_node_only_with_a_fence_delay() {
	manager_is none
	remove_adds_delays 2 ip=192.0.2.11 ip=192.0.2.12
	remove_adds_delays 2 delay=5 pcmk_delay_base=5s
	remove_adds_delays 2 'pcmk_delay_base=n1:5s;n2:5s' pcmk_delay_base=5
	remove_adds_delays 0 'pcmk_delay_base=n1:5s;n2:0s' pcmk_delay_base=5
	remove_adds_delays 0 delay=5 ip=192.0.2.12
	remove_adds_delays 0 ip=192.0.2.11 delay=5
	remove_ignores_the_delay_of_a_backup_device
	remove_accepts_the_delay_of_the_level_after_kdump
	remove_adds_delays 0 ip=192.0.2.11 pcmk_delay_max=30s
	remove_adds_delays 2 ip=192.0.2.11 meta_priority=0 priority-fencing-delay=15
	remove_adds_delays 0 ip=192.0.2.11 meta_priority=1 priority-fencing-delay=15
	manager_is crm
	rm "$RIG_ST/cib.xml"
}

remove_with_pcs_takes_back_two_node_without_fencing() {
	manager_is pcs
	succeeds remove-disk --yes
	await 15 pair_has_no_device Quorate
	refute grep two_node "$RIG_ST"/n[12]/corosync.conf
}

pair_without_two_node_does_not_get_it_from_remove() {
	manager_is crm
	pair_starts
	reload_with '/two_node/d'
	primitive power stonith:fence_ipmilan | cib_write
	succeeds add-disk /dev/qlun --yes
	succeeds remove-disk --yes
	await 15 pair_has_no_device Quorate
	cib_is_as_before
	rm "$RIG_ST/cib.xml"
}

add_with_pcs_removes_expected_votes() {
	manager_is pcs
	pair_starts
	cib_create
	add_succeeds
	grep -qE '^pcs quorum device add timeout=6200 sync_timeout=3000 model qdisk label=rig uuid=[-0-9a-f]{36} --force$' "$RIG_ST/manager.log"
	refute grep 'valid model' "$RIG_ST/output"
	refute grep outage_mode: "$RIG_ST/n2/corosync.conf"	# the CIB has storage fencing
}

# outage_mode_is on|off DEVICE_PARAMETERS...: each argument describes one fence device.
outage_mode_is() {
	local i=0 device
	for device in "${@:2}"; do
		# shellcheck disable=SC2086	# a list of words
		primitive "fence$((++i))" stonith:$device
	done | cib_write ${property:+"$property"}
	[ -z "${levels:-}" ] || sed -i "s|</configuration>|<fencing-topology>$levels</fencing-topology>&|" "$RIG_ST/cib.xml"
	succeeds add-disk /dev/qlun --show
	if [ "$1" = on ]; then output_has '^\+.*outage_mode: 1'; else refute grep outage_mode "$RIG_ST/output"; fi
}
add_enables_outage_mode_only_if_every_node_has_power_fencing() {
	outage_mode_is on 'fence_ipmilan pcmk_host_list=n1' 'fence_ipmilan pcmk_host_map=n2:2'
	outage_mode_is off 'fence_ipmilan pcmk_host_list=n1'
	outage_mode_is off 'fence_ipmilan pcmk_host_list=n1' 'fence_scsi pcmk_host_list=n2'
	outage_mode_is off 'fence_ipmilan meta_target-role=Stopped'
	levels="<fencing-level id='a' target='n2' index='1' devices='fence2'/>" outage_mode_is off fence_ipmilan fence_scsi
	levels="<fencing-level id='a' target='n2' index='1' devices='fence2,fence1'/>" outage_mode_is off fence_ipmilan fence_scsi
	outage_mode_is off fence_ipmilan fence_sbd
	property=have-watchdog=true outage_mode_is off fence_ipmilan
	rm "$RIG_ST/cib.xml"
}

add_keeps_the_longest_delay_as_fence_delay() {
	outage_mode_is on 'fence_ipmilan pcmk_delay_base=n1:42s;n2:0' 'fence_ipmilan delay=8'
	output_has '^\+.*fence_delay: 42s$'
	outage_mode_is on 'fence_ipmilan pcmk_delay_base=1min'
	output_has '^\+.*fence_delay: 60s$'
	outage_mode_is on 'fence_ipmilan pcmk_delay_max=30500ms delay=8'
	output_has '^\+.*fence_delay: 31s$'
	property=priority-fencing-delay=PT1M30S outage_mode_is on 'fence_ipmilan delay=8'
	output_has '^\+.*fence_delay: 90s$'
	outage_mode_is on 'fence_ipmilan delay=16' # the default has a margin above 15 s
	refute grep fence_delay: "$RIG_ST/output"
	outage_mode_is on 'fence_ipmilan pcmk_delay_max=10'
	refute grep fence_delay: "$RIG_ST/output"
	outage_mode_is on fence_ipmilan
	refute grep fence_delay: "$RIG_ST/output"
	primitive power stonith:fence_ipmilan delay=P1D | cib_write
	fails add-disk /dev/qlun --show
	output_has "'P1D' cannot be kept"
	rm "$RIG_ST/cib.xml"
}

add_keeps_the_startup_wait() {
	succeeds add-disk /dev/qlun --show
	refute grep startup_fence_delay "$RIG_ST/output"
}
add_translates_wait_for_all_0_only_with_two_node_and_startup_fencing() {
	manager_is crm
	pair_starts
	primitive power stonith:fence_ipmilan | cib_write
	add_keeps_the_startup_wait
	pair_starts 'wait_for_all: 0'
	primitive power stonith:fence_ipmilan | cib_write startup-fencing=false
	add_keeps_the_startup_wait
	primitive power stonith:fence_ipmilan | cib_write
	succeeds add-disk /dev/qlun --show
	output_has '^\+.*startup_fence_delay: 0$'
	output_has 'first node to start then resets its peer.*outdated data still waits'
	reload_with 's/two_node: 1/two_node: 0/'
	add_keeps_the_startup_wait
	rm "$RIG_ST/cib.xml"
	node_exec 2 rm /var/lib/pacemaker/cib/cib.xml
}

# policy_becomes POLICY OLD_POLICY [AGENT [PROPERTY=VALUE]]: a second fence device has this agent. An
# empty policy is one that is not set.
policy_becomes() {
	{ primitive power stonith:fence_ipmilan pcmk_delay_max=5; [ -z "${3:-}" ] || primitive other "stonith:$3"; } |
		cib_write ${2:+"no-quorum-policy=$2"} "${@:4}"
	[ -n "$2" ] || CIB_file=$RIG_ST/cib.xml crm_attribute --name no-quorum-policy --delete > /dev/null
	cib_summary > "$RIG_ST/cib.before"
	succeeds add-disk --yes
	[ "$(cib_find "//nvpair[@name='no-quorum-policy']/@value")" = "$1" ]
}
policy_is_restored() {
	output_has 'no-quorum-policy from .* to freeze.*safe only while fencing'
	leaves_steps remove-disk --yes
	cib_is_as_before
}
add_freezes_only_with_pure_power_fencing_and_remove_undoes_it() {
	manager_is none
	policy_becomes freeze ''
	policy_is_restored
	policy_becomes freeze ignore fence_kdump
	output_has 'remove the fence delay'
	policy_is_restored
	policy_becomes demote demote
	output_has 'no-quorum-policy is left as you have set it'
	policy_becomes stop stop fence_scsi
	policy_becomes stop stop fence_sbd
	policy_becomes stop stop '' have-watchdog=true
	policy_becomes freeze stop
	CIB_file=$RIG_ST/cib.xml crm_attribute --name no-quorum-policy --update stop
	succeeds add-disk --yes
	output_has 'no-quorum-policy is left as you have set it'
	rm "$RIG_ST/cib.xml"
}

# freeze_is_rated POLICY SEVERITY AGENT [PARAMETER]: with only this fence device, add-disk leaves
# this policy, and check gives freeze this severity.
freeze_is_rated() {
	local directory=/var/lib/pacemaker/cib
	primitive only "stonith:$3" "${@:4}" | cib_write no-quorum-policy=stop
	succeeds add-disk --yes
	[ "$(cib_find "//nvpair[@name='no-quorum-policy']/@value")" = "$1" ]
	CIB_file=$RIG_ST/cib.xml crm_attribute --name no-quorum-policy --update freeze
	node_exec 1 mv "$RIG_ST/cib.xml" $directory
	node_exec 1 "$RIG_BUILD/qdisk-tool" check --json > "$RIG_ST/output" || : # other findings
	node_exec 1 rm $directory/cib.xml
	[ "$(jq -r '.findings[] | select(.name == "quorum-policy").severity' "$RIG_ST/output")" = "$2" ]
}
add_and_check_agree_about_freeze() {
	freeze_is_rated freeze info fence_ipmilan
	freeze_is_rated stop warning fence_ipmilan pcmk_host_list=n1
	freeze_is_rated stop warning fence_kdump
}

add_follows_a_remove() { succeeds add-disk /dev/qlun --yes --overwrite && vote_is_counted; }

set_is_distributed_by() {	# MANAGER TOKEN TIMEOUT [TOKEN_WITH_UNIT]
	local n
	manager_is "$1"
	succeeds set token="${4:-$2}" --yes
	output_has 'sees no other node with different timings'
	for n in 1 2; do
		node_exec $n corosync-cmapctl runtime.config.totem. quorum.device. > "$RIG_ST/keys"
		grep -q "totem.token (u32) = $2$" "$RIG_ST/keys"
		grep -q "device.timeout (u32) = $3$" "$RIG_ST/keys"
	done
}
set_is_distributed_by_crmsh_and_pcs() {
	set_is_distributed_by crm 6000 12400 6s
	set_is_distributed_by pcs 3000 6200
}

qdiskd_refuses_to_start_with_wait_for_all() {
	pair_starts
	corosync_stop 1 2
	conf_set model=qdisk expected=3 quorum_extra='wait_for_all: 1'
	corosync_conf_only 'label: rig'
	mkqdisk_in 1 -y -c /dev/qlun -l rig > /dev/null
	corosync_start 1 2
	qdiskd_start 1
	await 15 service_ended qdiskd 1
	log_contains 1 'quorum.wait_for_all'
}

# Turn the pair into nodes of Proxmox VE. They have one corosync.conf, and so one log file.
proxmox_starts() {
	local n
	mkdir "$RIG_ST/pve"
	sed '/^libcman {/,/^}/d; s/^totem {/&\n\tconfig_version: 1/' "$RIG_ST/n1/corosync.conf" > "$RIG_ST/pve/corosync.conf"
	printf '  "n%s": { "id": %s, "online": 1, "ip": "%s" }\n' 1 1 "$RIG_NET.1" 2 2 "$RIG_NET.2" > "$RIG_ST/pve/.members"
	for n in 1 2; do
		node_exec $n ln -sf /bin/true /usr/sbin/qdisk-pcs
		node_exec $n install -m 755 "$RIG_DIR/systemctl_stand_in" /usr/bin/systemctl
		node_exec $n install -m 755 "$RIG_DIR/ssh_stand_in" /usr/bin/ssh
		node_exec $n env PATH="$RIG_BUILD:$PATH" setsid -f socat -t 100 TCP-LISTEN:22,fork 'EXEC:ssh --serve' > /dev/null 2>&1
		node_exec $n setsid -f "$RIG_DIR/pmxcfs_stand_in" "$RIG_ST/pve" > "$RIG_ST/n$n/pmxcfs.log" 2>&1
		await 60 node_exec $n cmp -s /etc/pve/corosync.conf /etc/corosync/corosync.conf
	done
}
both_have() { [ "$(grep -c -- "$1" "$RIG_ST"/n[12]/corosync.conf | grep -c ':1$')" = 2 ]; }
lock_release_is_requested() { [ "$(stat -c %Y "$1")" = 0 ]; }

# pmxcfs ignores a file whose config_version is too low, so the nodes do not run with its settings.
proxmox_refuses_file_that_was_not_copied() {
	sed -i 's/config_version: 1/config_version: 0/' "$RIG_ST/pve/corosync.conf"
	fails add-disk /dev/qlun --yes
	output_has 'differs from /etc/pve/corosync.conf'
	sed -i 's/config_version: 0/config_version: 1/' "$RIG_ST/pve/corosync.conf"
}

# pvecm changes the file while the command waits for the lock.
proxmox_keeps_the_change_of_another_program() {	# LOCK
	mkdir "$1"
	tool_start set tko_up=3 --yes
	await 180 lock_release_is_requested "$1"
	sed -i 's/config_version: .*/config_version: 20/' "$RIG_ST/pve/corosync.conf"
	rmdir "$1"
	tool_ends 1
	output_has 'modified by another program'
	await 60 both_have 'config_version: 20'
}

# The procedure of qdisk-setup(7) for a node whose peer and NAS are down. "pvecm expected" runs
# corosync-quorumtool -e.
proxmox_survivor_is_made_quorate_and_returns() {
	qdiskd_stop 1 2
	corosync_stop 2
	await 60 refute node_exec 1 touch /etc/pve/written 2> /dev/null
	node_exec 1 corosync-quorumtool -e 1
	refute nodes_quorate 1
	node_exec 1 corosync-cmapctl -s quorum.device.votes u32 0
	node_exec 1 corosync-quorumtool -e 1
	await 60 node_exec 1 touch /etc/pve/written 2> /dev/null
	cluster_join 2
	await 60 nodes_quorate 1,2
	node_exec 1 corosync-cfgtool -R > /dev/null
	qdiskd_start 1
	await 180 two_agree
	await 60 vote_is_counted
	[ "$(quorumtool_value 1 'Expected votes')" = 3 ]
}

# tests/system/machines/proxmox.sh has the other commands, with the real ssh and systemd.
proxmox_gets_the_disk_rolls_back_and_removes_it() {
	local lock=$RIG_ST/pve/priv/lock/file-corosync_conf
	pair_starts
	rm -f "$RIG_ST/cib.xml"
	proxmox_starts
	proxmox_refuses_file_that_was_not_copied
	node_exec 2 touch /run/qdiskd.masked
	fails add-disk /dev/qlun --yes
	output_has 'previous configuration is active again'
	both_have 'config_version: 3'
	await 15 pair_has_no_device
	node_exec 2 rm /run/qdiskd.masked
	mkdir "$lock"
	tool_start add-disk /dev/qlun --yes
	await 180 lock_release_is_requested "$lock"
	both_have 'config_version: 3'
	rmdir "$lock"
	tool_ends 0
	vote_is_counted
	both_have 'fence: none'
	[ "$(node_exec 2 cat /run/status-socket)" = restart ]
	refute grep -iE 'watchdog|enable fencing' "$RIG_ST/output" "$RIG_ST"/n[12]/qdiskd.out
	fails set 'exec_router=ping -c1 router' --yes
	output_has 'reads only one word'
	node_exec 1 ln -s /bin/true /usr/sbin/only-on-n1
	fails set exec_a=/usr/sbin/only-on-n1 --yes
	output_has 'n2: .*the new heuristic'
	proxmox_keeps_the_change_of_another_program "$lock"
	proxmox_survivor_is_made_quorate_and_returns
	primitive power stonith:fence_ipmilan | cib_write	# elsewhere, this would allow two_node
	succeeds remove-disk --yes
	output_has 'does not get two_node, because Proxmox VE'
	pair_has_no_device Quorate
}

pair_rig_start
scenario add_translates_wait_for_all_0_only_with_two_node_and_startup_fencing
scenario add_refuses_option_that_needs_a_restart
scenario add_refuses_file_that_corosync_would_not_start_with
scenario add_asks_for_the_ids_that_the_node_list_lacks
scenario add_prints_the_steps_for_an_unmanaged_cluster
scenario add_rolls_back_when_a_command_fails
scenario add_rolls_back_when_interrupted
scenario ctrl_c_shows_no_traceback_of_pcs
scenario ctrl_c_ends_a_rollback_that_hangs
scenario add_restores_the_files_when_corosync_hangs
scenario add_with_crmsh_removes_expected_votes_and_corosync_restarts
scenario status_reports_device_that_corosync_has_disabled
scenario status_reports_two_node_beside_the_device
scenario remove_refuses_while_a_stopped_pacemaker_may_depend_on_the_disk
scenario remove_refuses_two_node_unless_fencing_decides_the_race
scenario remove_advises_two_node_only_with_a_fence_delay
scenario remove_with_crmsh_rolls_back_or_removes_expected_votes
scenario add_with_pcs_removes_expected_votes
scenario add_removes_delays_and_changes_no_agent
scenario add_keeps_delays_unless_quorum_decides_the_race
scenario add_adapts_pacemaker_in_a_cluster_that_has_the_disk
scenario failed_remove_does_not_restore_the_delays
scenario failed_remove_sets_two_node_to_0
scenario remove_with_pcs_rolls_back_or_removes_expected_votes
scenario remove_restores_the_delays
scenario add_enables_outage_mode_only_if_every_node_has_power_fencing
scenario add_keeps_the_longest_delay_as_fence_delay
scenario add_follows_a_remove
scenario repeated_add_raises_fence_delay
scenario add_removes_no_delay_that_the_fence_delay_of_cluster_conf_does_not_cover
scenario add_freezes_only_with_pure_power_fencing_and_remove_undoes_it
scenario add_and_check_agree_about_freeze
scenario set_is_distributed_by_crmsh_and_pcs
scenario remove_with_pcs_takes_back_two_node_without_fencing
scenario pair_without_two_node_does_not_get_it_from_remove
scenario qdiskd_refuses_to_start_with_wait_for_all
scenario proxmox_gets_the_disk_rolls_back_and_removes_it
tap_done
