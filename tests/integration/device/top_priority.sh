#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# top_priority.sh: test qdisk-top-priority with Pacemaker's real tools, on a CIB in a file.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
command -v crm_simulate > /dev/null || skip_all "Pacemaker is not installed"
start_anywhere

meta() { echo "<meta_attributes id='$1-m'><nvpair id='$1-n' name='$2' value='$3'/></meta_attributes>"; }

# service ID NODE PRIORITY: print a resource, and add the constraint that places it to $tmp/places.
service() {
	echo "<primitive id='$1' class='ocf' provider='pacemaker' type='Dummy'>$(meta "$1" priority "$3")</primitive>"
	echo "<rsc_location id='$1-at' rsc='$1' node='n$2' score='100'/>" >> "$tmp/places"
}

# promoted NODE PRIORITY: the same for a clone that runs on all nodes and is promoted on one.
promoted() {
	echo "<clone id='c'>$(meta c promotable true)<primitive id='db' class='ocf' provider='pacemaker'"
	echo "type='Stateful'>$(meta db priority "$2")</primitive></clone>"
	echo "<rsc_location id='c-at' rsc='c' role='Promoted' node='n$1' score='100'/>" >> "$tmp/places"
}

# favored_are EXPECTED PROPERTY RESOURCES: start the resources on three nodes, with this property set
# to 15s, and compare the exit statuses for the nodes with EXPECTED.
favored_are() {
	local n nodes='' states='' found=''
	for n in 1 2 3; do
		nodes+="<node id='$n' uname='n$n'/>"
		states+="<node_state id='$n' uname='n$n' in_ccm='true' crmd='online' join='member' expected='member'>
			<transient_attributes id='$n'><instance_attributes id='status-$n'>
			<nvpair id='score-$n' name='master-db' value='5'/></instance_attributes></transient_attributes></node_state>"
	done
	cat > "$tmp/stopped" <<-END
		<cib validate-with='pacemaker-3.7' epoch='1' num_updates='0' admin_epoch='0' have-quorum='1' dc-uuid='1'>
		<configuration><crm_config><cluster_property_set id='cib-bootstrap-options'>
		<nvpair id='delay' name='$2' value='15s'/></cluster_property_set></crm_config><nodes>$nodes</nodes>
		<resources><primitive id='bmc' class='stonith' type='fence_ipmilan'/>$3</resources>
		<constraints>$(cat "$tmp/places")</constraints></configuration><status>$states</status></cib>
	END
	rm "$tmp/places"
	CIB_shadow_dir=$tmp crm_simulate --xml-file "$tmp/stopped" --simulate --save-output "$tmp/cib" || return 1
	for n in 1 2 3; do
		PATH=$PWD/../../lib/rig/cib_file:$PATH CIB_file=$tmp/cib "$BUILD/qdisk-top-priority" $n
		found+=$?
	done
	[ "$found" = "$1" ] || because "the exit statuses are $found, not $1"
}

delay=priority-fencing-delay
plan 5
check highest_sum_is_favored favored_are 303 $delay "$(service a 1 10; service b 2 6; service d 2 6)"
check saved_delay_has_the_same_effect favored_are 033 qdisk-saved-$delay "$(service a 1 10; service b 2 6)"
check promoted_instance_counts_one_more favored_are 330 $delay "$(promoted 3 5)"
check equal_priorities_favor_no_node favored_are 333 $delay "$(service a 1 4; service b 2 4; service d 3 4)"
check priorities_do_not_count_without_the_delay favored_are 333 cluster-delay "$(service a 1 10)"
