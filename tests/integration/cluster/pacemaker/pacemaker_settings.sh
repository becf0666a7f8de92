#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# pacemaker_settings.sh: check that qdiskd follows the settings of a real Pacemaker, and that
# its prediction of which failures the cluster would survive reflects Pacemaker's state. The fence
# methods are in cluster.conf, and n1 is the master.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
pacemaker_needed crm_attribute
cluster_enter "$@"

scenario_reset() { tap_done; exit 1; }	# each scenario continues the previous one
property_set() { node_exec 2 crm_attribute --name "$1" --update "$2"; }
suspended_because() { status_is "$1" "(.fencing_suspended // \"\") | contains(\"$2\")" true; }
survived_losses_are() { status_is 1 '[.if_lost[] | select(.survives and .loss != "path").loss] | join(" ")' "$1"; }

file_of_a_stopped_pacemaker_neither_suspends_fencing_nor_promises_survival() {
	cluster_join 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) status_is 1 .master 1
	await 60 status_is 1 '"\(.pacemaker.state) \(.fencing_suspended) \(.safe)"' "stopped null false"
}

freeze_is_reported() { status_is 1 'any(.problems[]; .name == "unsafe-freeze")' "$1"; }

settings_suspend_fencing_and_resume_it() {
	pacemaker_start 1 2
	await 180 suspended_because 1 stonith-enabled
	freeze_is_reported false
	await 90 property_set no-quorum-policy freeze # Pacemaker on node 2 may still be starting
	await 180 freeze_is_reported true
	await 15 log_contains 1 "could run a service on two nodes; remedy: enable fencing"
	property_set stonith-enabled true
	await 180 status_is 1 .safe true
	await 15 log_contains 1 "problem no longer reported: fencing is suspended"
}

table_shows() { node_exec 1 "$RIG_BUILD/qdisk-tool" status > "$RIG_ST/status" && grep -qE "$1" "$RIG_ST/status"; }

# shown_or_idle PATTERN: succeed if the table matches, or if the last survey is so old that qdiskd
# must be waiting for the periodic one.
shown_or_idle() { table_shows "$1" || status_is 1 '.pacemaker.age_ms > 15000' true; }
shown_promptly() { await 180 shown_or_idle "$1" && table_shows "$1"; }

# The service is slow to stop, so the survey at the change of the CIB still finds it on n2.
moved_service_is_shown_before_the_periodic_survey() {
	await 180 resource_runs service 2
	shown_promptly '^n2 +running +active '
	node_exec 2 crm_resource --resource service --move --node n1 > /dev/null 2>&1
	await 180 resource_runs service 1
	shown_promptly '^n1 +master +active '
	node_exec 2 crm_resource --resource service --clear > /dev/null
}

standby_node_does_not_count_as_a_survivor() {
	node_exec 2 crm_attribute --node n1 --name standby --update on
	await 60 survived_losses_are "master disk network"
	await 180 table_shows '^n2 +running +active '
	table_shows '^n1 +master +standby '
}

# The service on n2 takes long to stop, so that n2 stays online while its Pacemaker shuts down.
node_that_shuts_down_is_not_in_standby() {
	local stopper
	node_exec 2 crm_resource --resource service --set-parameter op_sleep --parameter-value 8 > /dev/null
	await 180 node_exec 2 grep -q 'op_sleep.*value="8"' /var/lib/pacemaker/cib/cib.xml
	pacemaker_stop 2 &
	stopper=$!
	await 180 surveyed_as_stopping
	status_is 1 '.pacemaker.standby | tostring' '[1]'
	wait "$stopper"
	await 180 table_shows '^n2 +running +(pending|offline) '
	status_is 1 '.pacemaker.standby | tostring' '[1]'
	pacemaker_start 2
	await 270 status_is 1 '.pacemaker.online | length' 2
}
surveyed_as_stopping() { node_exec 1 touch /var/lib/pacemaker/cib/cib.xml && table_shows '^n2 +running +stopping '; }

check_reports_error() { status_is 1 'any(.problems[]; .name == "check")' "$1"; }

new_error_in_the_cib_is_reported_before_the_periodic_check() {
	check_reports_error false
	await 90 property_set no-quorum-policy ignore
	await 60 check_reports_error true
	property_set no-quorum-policy stop
	await 60 check_reports_error false
}

survey_is_older_than() { status_is 1 ".pacemaker.age_ms > $1" true; }
in_maintenance() { suspended_because 1 "Pacemaker is in maintenance mode"; }
in_maintenance_or_survey_due() { in_maintenance || survey_is_older_than 25000; }

# The change comes after the frequent surveys have ended. The periodic one is due when the last survey
# is 30 seconds old. If a busy Pacemaker writes its file too late to tell them apart, either may count.
change_of_the_cib_is_noticed_before_the_periodic_survey() {
	await 300 survey_is_older_than 3000
	property_set maintenance-mode true
	await 180 node_exec 1 grep -q 'maintenance-mode" value="true"' /var/lib/pacemaker/cib/cib.xml
	survey_is_older_than 10000 || { await 180 in_maintenance_or_survey_due && in_maintenance; }
	await 180 in_maintenance
}

# The master's own Pacemaker is stopped, so it learns of the maintenance from the status block of n2.
paused_node_is_not_evicted_in_maintenance_mode() {
	pacemaker_stop 1
	node_exec 1 touch /var/lib/pacemaker/cib/cib.xml # avoids waiting for the periodic check
	await 180 suspended_because 1 "another node"
	node_freeze 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) status_is 1 '"\(.corosync.members) \(.visible)"' "[1] [1]"
	steadily 2 status_is 1 '.nodes[1].evicted' false
	no_node_fenced "$since"
}

node_is_turned_off_when_the_maintenance_ends() {
	pacemaker_start 1
	await 180 status_is 1 .pacemaker.state running
	await 90 node_exec 1 crm_attribute --name maintenance-mode --update false
	await 180 log_contains 1 "fence n2 success"
	[ "$(awk '$2 == "off" || $2 == "reboot" { print $2 }' "$RIG_ST/fence.log" | sort -u)" = off ]
}

cluster_start 2 votes=1
for n in 1 2; do node_exec $n install -m 755 "$RIG_BUILD"/{fence_qdisk,qdisk-*} /usr/sbin; done
{
	primitive fence stonith:fence_qdisk
	primitive service ocf:pacemaker:Dummy op_sleep=2
	prefers service 2
} | pacemaker_configure stonith-enabled=false stonith-action=off
scenario file_of_a_stopped_pacemaker_neither_suspends_fencing_nor_promises_survival
scenario settings_suspend_fencing_and_resume_it
scenario moved_service_is_shown_before_the_periodic_survey
scenario standby_node_does_not_count_as_a_survivor
scenario node_that_shuts_down_is_not_in_standby
scenario new_error_in_the_cib_is_reported_before_the_periodic_check
scenario change_of_the_cib_is_noticed_before_the_periodic_survey
scenario paused_node_is_not_evicted_in_maintenance_mode
scenario node_is_turned_off_when_the_maintenance_ends
tap_done
