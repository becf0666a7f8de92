#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2016,SC2119
# fence_coordination.sh: check that qdiskd and Pacemaker coordinate their fencing, so that a dead
# node is fenced exactly once. Needs Pacemaker.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"

cluster_enter "$@"
for tool in pacemakerd stonith_admin; do
	command -v $tool > /dev/null || skip_all "$tool is not installed"
done

# boot DEVICE: boot both nodes with the current settings, configure Pacemaker with this fence
# device, and start corosync. qdiskd must not start until the first membership has formed. After a
# power cut, it could not know whether corosync counts a vote of its previous incarnation, and would
# therefore kill corosync.
boot() {
	local n
	for n in 1 2; do
		node_off "$n" || node_power_cut "$n"
		node_boot "$n"
		[ "$1" != fence_qdisk ] || node_exec "$n" install -m 755 "$RIG_BUILD"/{fence_qdisk,qdisk-{fence-helper,run-agent,run-client,readconf}} /usr/sbin
	done
	{
		if [ "$1" = fence_qdisk ]; then primitive fence stonith:fence_qdisk; else fence_device monitor=5; fi
		primitive dummy ocf:pacemaker:Dummy monitor=5
		prefers dummy 1
	} | pacemaker_configure
	corosync_start 1 2
	await $((3 * RIG_MEMBERSHIP_S)) membership_formed
}
membership_formed() { node_blocked 1 1,2 && node_blocked 2 1,2; }

both_nodes_restore() {
	local n
	cluster_restore
	for n in 1 2; do service_pid pacemakerd "$n" > /dev/null || pacemaker_start "$n"; done
	await 120 pacemaker_online 1 2
	await 120 resource_runs dummy 1
	await 60 agree 1 2 # starting Pacemaker briefly overloads the machine
}

# succeeded NODE VICTIM: print the number of successful fencing operations against VICTIM in
# Pacemaker's history on NODE.
succeeded() {
	node_exec "$1" timeout 30 stonith_admin --output-as=xml --history "n$2" --verbose |
		grep -c '<fence_event.*status="success"' || :
}

# moved SINCE: n2 must have fenced n1 once and taken over its resource.
moved() {
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + 40))) resource_runs dummy 2
	diag "the resource runs on n2 $(ms_between "$1" "$(rig_now)") ms after the power cut"
	[ "$(fence_count 1 "$1")" = 1 ]
	[ "$(fence_count 2 "$1")" = 0 ]
	diag "$(stonith_history 2 1)"
	[ "$(succeeded 2 1)" -ge 1 ]
}

death_is_fenced_at_once_and_joined_by_pacemaker() {
	local since
	both_nodes_restore
	since=$(rig_now)
	node_power_cut 1
	moved "$since"
	log_contains 2 "fence n1 dev 0.0 agent fence_rig result: success"
}

# The fence device is dead too, and the node boots again by itself. Pacemaker's request to fence the
# previous incarnation is still pending. Carrying it out now would reboot the node a second time for
# the same failure.
node_that_boots_by_itself_is_not_rebooted_again() {
	local since
	both_nodes_restore
	since=$(log_count 2 "received a request to fence n1")
	: > "$RIG_ST/power-broken"
	node_power_cut 1
	await 120 log_grown 2 "received a request to fence n1" "$since"
	echo "qdiskd pacemakerd" > "$RIG_ST/n1/services"
	autostart 1
	node_boot 1
	since=$(rig_now)
	await 180 pacemaker_online 1 2
	[ -z "$(died_at 1 "$since")" ]
	rm "$RIG_ST/power-broken"
}

living_node_is_fenced_on_demand() {
	local since master victim
	both_nodes_restore
	master=$(master_of 1) victim=$(others "$(master_of 1)")
	since=$(rig_now)
	node_exec "$master" timeout 40 stonith_admin --reboot "n$victim" --timeout 30
	log_contains "$master" "received a request to fence n$victim"
	node_off "$victim"
	[ "$(fence_count "$victim" "$since")" = 1 ]
}

master_is_fenced_on_demand_and_once() {
	local since master other
	both_nodes_restore
	master=$(master_of 1) other=$(others "$(master_of 1)")
	since=$(rig_now)
	node_exec "$other" timeout 90 stonith_admin --reboot "n$master" --timeout 60
	node_off "$master"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$other"
	fenced_once "$master" "$since"
}

# The node votes alone are not enough for quorum, so request the fencing directly from Pacemaker, as
# an administrator would.
node_is_fenced_on_demand_while_no_daemon_runs() {
	local since
	both_nodes_restore
	qdiskd_stop 1 2
	since=$(rig_now)
	node_exec 1 timeout 10 fence_qdisk -o list | grep -qx n2,2
	node_exec 1 timeout 90 stonith_admin --reboot n2 --timeout 60
	node_off 2
	fenced_once 2 "$since"
}

# n1 is fenced and returns without qdiskd, so its slot keeps the incarnation that was fenced. A stall
# of the disk then makes n2 read the old eviction notice as if it were new.
node_that_has_returned_without_qdiskd_is_fenced_again() {
	local since lapses
	both_nodes_restore
	since=$(rig_now)
	node_power_cut 1
	moved "$since"
	autostart off 1
	node_boot 1
	corosync_start 1
	pacemaker_start 1
	await 180 resource_runs dummy 1
	lapses=$(log_count 2 "this node will rejoin when")
	lun_path 2 hang rw
	await 180 log_grown 2 "this node will rejoin when" "$lapses"
	lun_path 2 ok
	await 180 casts 2 2
	since=$(rig_now)
	node_freeze 1
	moved "$since"
	node_thaw 1
}

# pacemaker-fenced hangs on the surviving node, so qdiskd must use the methods in cluster.conf.
hung_pacemaker_fencer_is_bypassed() {
	local since
	both_nodes_restore
	node_exec 2 sh -c 'kill -STOP $(pidof pacemaker-fenced)'
	since=$(rig_now)
	node_power_cut 1
	await $((3 * (RIG_MASTER_S + 10))) fenced_once 1 "$since"
	node_exec 2 sh -c 'kill -CONT $(pidof pacemaker-fenced)'
	await 180 resource_runs dummy 2
}

death_without_methods_is_fenced_by_pacemaker() {
	local since
	both_nodes_restore
	since=$(rig_now)
	node_power_cut 1
	moved "$since"
	await 30 log_contains 2 "agent Pacemaker result: success"
}

# Pacemaker has started to fence the node with a slow device when the node's heartbeats stop.
fencing_that_pacemaker_has_begun_is_joined() {
	local since master victim asked joined ended
	both_nodes_restore
	master=$(master_of 1) victim=$(others "$(master_of 1)")
	since=$(rig_now)
	joined=$(log_count "$master" "$JOINED") ended=$(log_count "$master" "fence n$victim success")
	echo 5 > "$RIG_ST/power-slow"
	node_exec "$master" timeout 40 stonith_admin --reboot "n$victim" --timeout 30 &
	asked=$!
	await 15 begun "$master" "$victim"
	node_freeze "$victim"
	await 30 log_grown "$master" "$JOINED" "$joined"
	wait "$asked"
	await 30 log_grown "$master" "fence n$victim success" "$ended"
	rm "$RIG_ST/power-slow"
	fenced_once "$victim" "$since"
}
JOINED="Pacemaker is already fencing the node"
begun() {
	node_exec "$1" timeout 30 stonith_admin --output-as=xml --history "n$2" --verbose |
		grep -q 'status="pending"'
}

# The configured method is slow and fails. Meanwhile Pacemaker has fenced the node.
fencing_that_pacemaker_has_done_is_not_repeated() {
	local since master victim known
	both_nodes_restore
	master=$(master_of 1) victim=$(others "$(master_of 1)")
	since=$(rig_now)
	known=$(log_count "$master" "$KNOWN")
	: > "$RIG_ST/hold"
	node_power_cut "$victim"
	await $((3 * (RIG_MEMBERSHIP_S + 40))) fenced_by_pacemaker "$master" "$victim" 1
	refute log_grown "$master" "$KNOWN" "$known"
	rm "$RIG_ST/hold"
	await 60 log_grown "$master" "$KNOWN" "$known"
	fenced_once "$victim" "$since"
}
KNOWN="Pacemaker has fenced the node since its last heartbeat"
fenced_by_pacemaker() { [ "$(succeeded "$1" "$2")" -ge "$3" ]; }

# method_held: configure a method that fails, but only after the file "hold" is gone.
method_held() {
	local n
	for n in 1 2; do
		printf '#!/bin/sh\nwhile [ -e %s/hold ]; do sleep 0.1; done\nexit 1\n' "$RIG_ST" |
			node_exec "$n" sh -c 'cat > /usr/sbin/fence_held && chmod 755 /usr/sbin/fence_held'
		sed -i 's/agent="fence_rig"/agent="fence_held"/' "$RIG_ST/n$n/cluster.conf"
	done
}

# The node has just been fenced and has rejoined when its heartbeats stop again. Only qdiskd is
# stalled while corosync keeps running, so the node is fenced only if the master requests it.
fencing_of_previous_incarnation_does_not_count() {
	local since master victim
	both_nodes_restore
	master=$(master_of 1) victim=$(others "$(master_of 1)")
	node_exec "$master" timeout 40 stonith_admin --reboot "n$victim" --timeout 30
	both_nodes_restore
	master=$(master_of 1) victim=$(others "$(master_of 1)")
	fenced_by_pacemaker "$master" "$victim" 1 || { diag "it was never fenced"; return 1; }
	since=$(rig_now)
	qdiskd_freeze "$victim"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + 20))) fenced_once "$victim" "$since"
	await 30 log_contains "$master" "fence n$victim success"
}

# Pacemaker's device is fence_qdisk, but no node has a fence method. qdiskd's request to Pacemaker must
# then fail at once, instead of waiting for qdiskd.
request_without_any_fence_method_fails_immediately() {
	local master victim
	both_nodes_restore
	master=$(master_of 1) victim=$(others "$(master_of 1)")
	node_power_cut "$victim"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + 10))) log_contains "$master" "fence node n$victim failed"
	refute node_exec "$master" timeout 10 fence_qdisk -n "n$victim"
	check_reports "$master" "fence-circle"
}
check_reports() { node_exec "$1" timeout 20 "$RIG_BUILD/qdisk-tool" check 2>&1 | grep -q "^ERROR *$2: "; }

# In outage mode, a node that stalls on the disk would keep its vote, and not report a new start.
cluster_start 2 lag=2 transport=udpu token=3000 lun=faulty quorumd='outage_mode="0"'
boot fence_qdisk
scenario death_is_fenced_at_once_and_joined_by_pacemaker
scenario_long living_node_is_fenced_on_demand
scenario node_that_boots_by_itself_is_not_rebooted_again
scenario node_that_has_returned_without_qdiskd_is_fenced_again
scenario hung_pacemaker_fencer_is_bypassed
scenario master_is_fenced_on_demand_and_once
scenario node_is_fenced_on_demand_while_no_daemon_runs
conf_set fence=none
conf_write
if long_or_skip request_without_any_fence_method_fails_immediately; then
	boot fence_qdisk
	scenario request_without_any_fence_method_fails_immediately
fi
# Use fully qualified names, as in a cluster.conf from CMAN. corosync and Pacemaker use short names.
sed -i 's|clusternode name="n[12]|&.example.com|' "$RIG_ST"/n[12]/cluster.conf
boot fence_rig
scenario death_without_methods_is_fenced_by_pacemaker
scenario fencing_that_pacemaker_has_begun_is_joined
conf_set fence=agent
conf_write
boot fence_rig
method_held
scenario fencing_that_pacemaker_has_done_is_not_repeated
# Repeat without cluster.conf. Only Pacemaker can fence then, and it identifies nodes by name.
qdiskd_without_cluster_conf
corosync_conf_only "label: rig;fence: pacemaker;allow_kill: 0"
boot fence_rig
scenario fencing_of_previous_incarnation_does_not_count
tap_done
