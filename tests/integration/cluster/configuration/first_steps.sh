#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2119,SC2317	# arguments are optional; called by name
# first_steps.sh: one complete "qdisk-tool add-disk", and what the scripts that change a cluster must
# refuse. Each scenario continues the previous one. add_remove_disk.sh and upgrade.sh have the rarer cases.
# shellcheck source=tests/integration/cluster/configuration/pair.inc
. "$(dirname "$0")/pair.inc"
cluster_enter "$@"

# refuses TEXT ARGUMENT...: the command fails with this text, and changes no file.
refuses() {
	files_remember
	fails "${@:2}" --yes
	output_has "$1"
	files_are_unchanged
}

# add_on_a_terminal ANSWER...
add_on_a_terminal() {
	cib_remember
	printf '%s\n' "$@" | node_exec 1 env PATH="$RIG_DIR/cib_file:$RIG_BUILD:$PATH" CIB_file="$RIG_ST/cib.xml" \
		script -qec 'qdisk-tool add-disk /dev/qlun' /dev/null > "$RIG_ST/output" &
	tool_pid=$!
}

add_changes_nothing_without_consent() {
	manager_is crm
	pair_starts
	fails add-disk /dev/qlun
	output_has 'without a terminal'
	primitive storage stonith:fence_scsi | cib_write
	succeeds add-disk /dev/qlun --show
	refute grep -E 'to freeze|outage_mode' "$RIG_ST/output" # these need power fencing
	refute grep 'no delay favors a node' "$RIG_ST/output"
	primitive power stonith:fence_ipmilan pcmk_delay_base=5 | cib_write
	succeeds add-disk /dev/qlun --show
	output_has '^ *3\. which side runs more promoted instances'
	output_has '^ *to choose the winner, .* set priority-fencing-delay'
	rm "$RIG_ST/cib.xml"
	output_has '^-.*two_node: 1'
	add_on_a_terminal no
	tool_ends 1
	refuses 'has no quorum disk' set reboot=0
	nothing_was_changed
}

add_rolls_back_when_qdiskd_does_not_start_on_a_node() {
	serving=1 refuses 'the quorum device is not active on node' add-disk /dev/qlun --timeout 8
	output_has '^qdisk-tool: n1: .*n2' # the daemon's reason
	await 15 pair_has_no_device
}

# The first answer agrees to the steps. Whatever follows must not leave a device without a disk.
add_asks_once_and_confirms_the_vote() {
	primitive power stonith:fence_ipmilan pcmk_delay_max=40 | cib_write
	add_on_a_terminal y n
	tool_ends 0
	vote_is_counted
	[ "$(grep -cE 'two_node: 0|outage_mode: 1|fence_delay: 40s' "$RIG_ST/n2/corosync.conf")" = 3 ]
	[ "$(cib_find "//nvpair[@name='no-quorum-policy' or @name='pcmk_delay_max']/@value")" = freeze ]
}

# The fence delays and the policy change before corosync.conf does, so they must change back too.
failed_remove_restores_the_cib_and_the_files() {
	cib_summary > "$RIG_ST/cib.before"
	chown 1:2 "$RIG_ST/n1/corosync.conf"
	chmod 640 "$RIG_ST/n1/corosync.conf"
	echo 'corosync push' > "$RIG_ST/manager.fails"
	refuses 'the previous configuration is active again' remove-disk
	[ ! -e "$RIG_ST/manager.fails" ]
	output_has '^# set the fence delay pcmk_delay_max=40 '
	output_has 'from freeze back to stop'
	cib_summary | diff "$RIG_ST/cib.before" -
	vote_is_counted
}

# The file can hold a secret. The previous scenario has saved it, and has replaced it twice.
corosync_conf_and_its_backup_keep_owner_and_mode() {
	local file
	for file in /etc/corosync/corosync.conf /var/lib/qdisk/corosync.conf.before; do
		[ "$(node_exec 1 stat -Lc '%u:%g %a' $file)" = '1:2 640' ]
	done
}

harmful_changes_are_refused() {
	refuses 'already has a quorum disk' add-disk --label other
	refuses 'there is no setting' set rebot=0
	refuses 'identifies the quorum disk' set label=other
	refuses 'cannot change votes' set votes=2
	refuses 'cannot hold braces' set 'exec_a=echo }'
	refuses 'qdiskd would reject' set reboot=maybe
	refuses 'the new heuristic' set exec_a=/bin/false
	refuses 'watchdog /dev/none does not exist' set watchdog=/dev/none
	refuses 'is the disk that the cluster uses' replace-disk /dev/qlun --label other
	refuses 'is this node' remove-node n1
	refuses 'at least two nodes' remove-node n2
}

remove_plans_a_fence_delay_if_none_was_saved() {
	primitive power stonith:fence_ipmilan | cib_write
	succeeds remove-disk --show
	output_has 'set the fence delay pcmk_delay_max=15s '
}

pair_without_fencing_does_not_get_two_node() {
	cib_write < /dev/null
	succeeds remove-disk --show
	output_has 'does not get two_node'
	refute grep '^+.*two_node' "$RIG_ST/output"
}

# hook ACTION: run the package hook on n1, with a systemctl that only prints its arguments.
hook() {
	node_exec 1 sh -c 'rm -f /usr/sbin/policy-rc.d /usr/bin/systemctl
		printf "#!/bin/sh\necho \$*\n" > /usr/bin/systemctl; chmod 755 /usr/bin/systemctl'
	node_exec 1 env PATH="$RIG_BUILD:$PATH" "$RIG_DIR/../../../qdiskd/packages/qdisk-package-hook" "$1" \
		> "$RIG_ST/output" 2>&1
}

upgrade_keeps_a_daemon_that_would_not_start_again() {
	sed -i 's/outage_mode: 1/outage_mode: maybe/' "$RIG_ST/n1/corosync.conf"
	hook restart
	sed -i 's/outage_mode: maybe/outage_mode: 1/' "$RIG_ST/n1/corosync.conf"
	output_has 'would not start'
	refute grep try-restart "$RIG_ST/output"
}

upgrade_restarts_qdiskd_while_both_nodes_run() {
	hook restart
	output_has try-restart
}

last_node_is_neither_changed_nor_restarted_nor_stopped() {
	qdiskd_stop 2
	corosync_stop 2
	await 90 agree 1
	refuses 'n2 is not online' remove-disk
	hook restart
	output_has 'was not restarted'
	refute grep try-restart "$RIG_ST/output"
	refute hook stop
	output_has 'not removed'
	agree 1
}

pair_rig_start
scenario add_changes_nothing_without_consent
scenario add_rolls_back_when_qdiskd_does_not_start_on_a_node
scenario add_asks_once_and_confirms_the_vote
scenario failed_remove_restores_the_cib_and_the_files
scenario corosync_conf_and_its_backup_keep_owner_and_mode
scenario harmful_changes_are_refused
scenario remove_plans_a_fence_delay_if_none_was_saved
scenario pair_without_fencing_does_not_get_two_node
scenario upgrade_keeps_a_daemon_that_would_not_start_again
scenario upgrade_restarts_qdiskd_while_both_nodes_run
scenario last_node_is_neither_changed_nor_restarted_nor_stopped
tap_done
