#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# drill.sh: "qdisk-tool drill" with fence_ipmilan, and the proofs that "status" shows. The service runs on
# n1, and the victim is n2. healthy.inc describes the clusters; KINDS may name "add" and "conf".
# shellcheck source=tests/integration/cluster/fencing/overlap.inc
. "$(dirname "$0")/overlap.inc"
[ -z "${RIG_LONG:-}" ] || export RIG_LIMIT=${RIG_LIMIT:-3000}
cluster_enter "$@"
kinds_choose conf

said() { tr -s '\n ' ' ' < "$RIG_ST/output" | grep -q -- "$1"; }

# proof_is VICTIM drill|fencing|null NODE...: succeed if the status of each node shows this proof.
proof_is() {
	local n
	for n in "${@:3}"; do
		status_is "$n" ".fence_proofs[] | select(.node == $1) | .by" "$2" || return 1
	done
}
# shellcheck disable=SC2046	# a list of nodes
all_show() { await 60 proof_is "$1" "$2" $(all_nodes); }
proof_time() { qdisk_status "$1" '.fence_proofs[] | select(.node == 2) | .time_s'; }
false_successes_are() { status_is "$1" '[.problems[] | select(.name == "false-success")] | length' "$2"; }

all_vote() { status_is 1 'all(.nodes[]; .voting and .up)' true; }

# drill_start NODE ARGUMENT...: return when the drill has given its verdict, or has ended.
drill_start() {
	await 90 all_vote
	: > "$RIG_ST/output"
	node_exec "$1" timeout 400 "$RIG_BUILD/qdisk-tool" drill "${@:2}" --yes > "$RIG_ST/output" 2>&1 &
	drill_pid=$!
	await 200 drill_has_judged
}
drill_has_judged() { output_has 'Ctrl-C' || pid_gone "$drill_pid"; }

# drill_ends STATUS
drill_ends() {
	local status=0
	wait "$drill_pid" || status=$?
	sed 's/^/# /' "$RIG_ST/output"
	[ $status = "$1" ]
}

uses_pacemaker() { [ -z "${without_pacemaker:-}" ]; }
has_died() { [ -n "$(node_deaths "$1" "$since")" ]; }

node_returns() {
	await 60 has_died "$1" || { sed 's/^/# /' "$RIG_ST/output"; return 1; }
	await 30 refute node_dying "$1"
	cable_up "$1"
	node_on "$1" || node_boot "$1"
	if has_cluster_conf; then node_join "$1"; else corosync_start "$1" && qdiskd_start "$1"; fi
	! uses_pacemaker || pacemaker_start "$1"
}

# Pacemaker's controller requests a reboot of its own if it notices the loss of the node before its fencer's
# report arrives. The node must not return until that has ended. A merged request is not counted here.
controller_requests() { cat "$RIG_ST"/n?/pacemaker.log | grep -c "Requesting that .* for client pacemaker-controld" || :; }
drilled_node_returns() {
	! uses_pacemaker || pacemaker_is_idle
	node_returns "$1"
}

# only_n2_was_switched REQUESTS: REQUESTS is what controller_requests printed before the drill. With
# cluster.conf, fence_qdisk must answer the second request without using the device.
only_n2_was_switched() {
	[ "$(node_deaths 2 "$since" | sort -u)" = power ]
	if has_cluster_conf || [[ $(controller_requests) -le $1 || $(power_requests) != "n2 n2" ]]; then
		power_requests_are n2
	fi
}

service_is_unharmed() {
	[ -z "$(node_deaths 1 "$since")" ]
	[ "$(event_count "n1 web start")" = 0 ]
	await 30 served_by 1
}

# spare_bmc_switches NODE: after bmc_miswire, as if a cable had been moved.
spare_bmc_switches() { printf '#!/bin/sh\nexec %s chassis %s "$@"\n' "$RIG_DIR/bmc.sh" "$1" > "$RIG_ST/bmc-spare/chassis"; }

# is_refused REASON ARGUMENT...: run the drill on n1.
is_refused() { ! tool 1 drill "${@:2}" < /dev/null && said "$1"; }

# ---- Scenarios ----

unproven_device_is_no_problem() {
	all_show 2 null
	tool 1 status
	said "FENCE DEVICES LAST PROVEN n1 not proven"
	node_exec 1 "$RIG_BUILD/check_qdisk"
}

drill_changes_nothing_without_reason_and_consent() {
	is_refused "it is this node" n1 --yes
	is_refused "no such node" n9 --yes
	tool 1 drill n2 --show --yes
	said "ask Pacemaker to fence n2 (reboot).*resets ANOTHER MACHINE"
	is_refused "cannot ask for confirmation" 2
	refute tool 2 drill n1 --yes
	said "n1 is running address, server"
	power_requests_are ""
	no_node_died "$since"
}

answer_no_changes_nothing() {
	refute node_exec 1 script -qec "$RIG_BUILD/qdisk-tool drill n2" /dev/null <<< no > "$RIG_ST/output"
	said "Fence n2 now.*nothing was changed"
	power_requests_are ""
}

drill_is_refused_in_maintenance() {
	tool 1 maintenance 5m
	is_refused "a maintenance window is open" n2 --yes
	tool 1 maintenance end
	power_requests_are ""
}

# Without qdiskd, n3 would not get the quorum disk's votes.
drill_is_refused_if_a_node_would_lose_quorum() {
	qdiskd_stop 3
	await 60 status_is 1 '.visible | length' $((RIG_N - 1))
	is_refused "would lose quorum" n2 --yes
	is_refused "writes heartbeats" n3 --yes
	power_requests_are ""
	qdiskd_start 3
	await 90 all_vote
}

right_device_is_proven_on_all_nodes() {
	local requests
	requests=$(controller_requests)
	drill_start 1 n2
	drilled_node_returns 2
	drill_ends 0
	said "PROVEN: the fence device stopped n2, [1-9][0-9.]* s after the request"
	said "success was reported after the last heartbeat"
	said "fence_delay .*\(covers that time\|does not apply\)"
	said "n2 is a member again"
	! uses_pacemaker || said "n2 is online in Pacemaker"
	only_n2_was_switched "$requests"
	! uses_pacemaker || service_is_unharmed
	all_show 2 drill
	all_show 1 null
	tool 2 status || :
	said "n2 20[0-9-]* [0-9:]*, by a drill"
}

# No daemon runs in between, so the proof can only come from a file.
proof_outlasts_a_restart_of_all_daemons() {
	local before
	before=$(proof_time 1)
	await 30 node_exec 2 test -s /var/lib/qdisk/proven/node.2
	qdiskd_stop 2
	qdiskd_stop 1
	qdiskd_start 2
	await 60 proof_is 2 drill 2
	[ "$(proof_time 2)" = "$before" ]
	qdiskd_start 1
	await 90 all_vote
}

# device_parameter_set NAME VALUE: change the device of n2 on all nodes.
device_parameter_set() {
	local n
	if ! has_cluster_conf; then
		node_exec 1 crm_resource --resource fence-n2 --set-parameter "$1" --parameter-value "$2" > /dev/null
		return
	fi
	for n in $(all_nodes); do
		node_exec "$n" sed -i "/<fencedevice name='bmc2'/ { s/ $1='[^']*'//; s|/>| $1='$2'&|; }" /etc/cluster/cluster.conf
		tool "$n" reload
	done
}

changed_device_is_no_longer_proven() {
	device_parameter_set login_timeout 6
	all_show 2 null
}

# is_unprotected NODE: succeed if all tools on that node warn of the device of n2.
is_unprotected() {
	await 60 status_is "$1" '"\(.safe) \(.verdict)"' "false is NOT PROTECTED: a fence device has reported a false success."
	false_successes_are "$1" 1
	await 30 node_exec "$1" test -e /var/lib/qdisk/untrusted/false-success.2
	refute tool "$1" test-fence
	said "n2 CANNOT BE FENCED RELIABLY"
	refute said "n2 can be fenced"
	refute node_exec "$1" "$RIG_BUILD/check_qdisk" > "$RIG_ST/output"
	said "QDISK CRITICAL"
}

wrong_plug_is_found_and_voids_the_proof() {
	local n
	bmc_miswire 2 1
	drill_start 1 n2
	node_returns 2
	drill_ends 1
	said "NOT PROVEN: the fence device did not stop n2, which had to reset itself"
	said "reported success [0-9.]* s BEFORE.*ANOTHER MACHINE"
	[ "$(node_deaths 2 "$since")" = reboot ]
	[ "$(event_count "spare power 0")" = 1 ]
	! uses_pacemaker || service_is_unharmed
	all_show 2 null
	for n in $(all_nodes); do is_unprotected "$n"; done
}

# No other daemon runs, so the distrust can only come from the node's own files.
distrust_outlasts_a_restart_of_all_daemons() {
	qdiskd_stop 2
	qdiskd_stop 1
	qdiskd_start 2
	is_unprotected 2
	qdiskd_start 1
	await 90 all_vote
	is_unprotected 1
}

drill_after_recabling_ends_the_distrust() {
	local n
	spare_bmc_switches 2
	right_device_is_proven_on_all_nodes
	for n in $(all_nodes); do await 30 false_successes_are "$n" 0; done
	for n in $(all_nodes); do await 60 tool "$n" test-fence; done
}

# With method=cycle, fence_ipmilan reports success as soon as the BMC has accepted the command.
device_that_reports_too_early_is_not_proven() {
	device_parameter_set power_wait 0
	device_parameter_set method cycle
	drill_start 1 n2 --timeout 2
	drill_ends 1
	said "NOT PROVEN.*reported success [0-9.]* s BEFORE the last.*method="
	said "n2 has not rejoined"
	await 30 has_died 2
	proof_is 2 null 1
	service_is_unharmed
}

short_fence_delay_is_reported() {
	setting_add fence_delay 5s
	drill_start 1 n2
	drilled_node_returns 2
	drill_ends 3
	said "PROVEN: the fence device stopped n2.*fence_delay is 5.0 s, and DOES NOT COVER"
}

failing_device_is_not_proven() {
	touch "$RIG_ST/power-broken"
	drill_start 1 n2
	rm "$RIG_ST/power-broken"
	drill_ends 1
	said "NOT PROVEN: the fencing of n2 has failed"
	no_node_died "$since"
}

# The witness needs two silent intervals before the success. The agent's default pause provides them.
real_fencing_proves_the_device() {
	device_parameter_set power_wait 2
	steadily 12 nodes_quorate "$(all_members)"
	cable_down 2
	await 120 proof_is 2 fencing 1
	node_returns 2
	all_show 2 fencing
	cluster_is_complete
}

plug_of_another_member_is_named() {
	bmc_miswire 2 1
	spare_bmc_switches 3
	drill_start 1 n2 --timeout 2
	drill_ends 1
	# If Pacemaker lets n3 run the agent, the fencing fails instead of reporting a false success.
	said "NOT PROVEN"
	said "n3 has left the cluster during the drill"
	node_died 3 "$since" power
	service_is_unharmed
}

plug_of_the_drilling_node_proves_nothing_and_the_service_moves() {
	bmc_miswire 2 1
	spare_bmc_switches 1
	drill_start 1 n2
	await 60 has_died 1
	await 180 is_served_without 1
	start_follows_death 1
	proof_is 2 null 2
}

# ---- Clusters ----

scenario_reset() { :; }

cluster_prepare() {
	cluster_replace "$kind" "$1" 1
	pacemaker_is_idle
}

pacemaker_remove() {
	local n
	# shellcheck disable=SC2046	# a list of nodes
	pacemaker_stop $(all_nodes)
	for n in $(all_nodes); do
		node_exec "$n" sh -c 'rm -f /var/lib/pacemaker/cib/*'
		qdiskd_stop "$n"
		qdiskd_start "$n"
		await 90 status_is "$n" '"\(.pacemaker) \(.safe)"' "null true"
	done
}

for kind in $KINDS; do
	cluster_prepare 2
	scenario unproven_device_is_no_problem
	scenario drill_changes_nothing_without_reason_and_consent
	scenario right_device_is_proven_on_all_nodes
	scenario_long proof_outlasts_a_restart_of_all_daemons
	scenario changed_device_is_no_longer_proven
	long_or_skip scenarios_with_faulty_devices_and_more_nodes || continue
	scenario answer_no_changes_nothing
	scenario drill_is_refused_in_maintenance
	scenario real_fencing_proves_the_device
	scenario wrong_plug_is_found_and_voids_the_proof
	scenario distrust_outlasts_a_restart_of_all_daemons
	scenario drill_after_recabling_ends_the_distrust
	has_cluster_conf || scenario short_fence_delay_is_reported
	scenario device_that_reports_too_early_is_not_proven
	cluster_prepare 2
	scenario plug_of_the_drilling_node_proves_nothing_and_the_service_moves
	cluster_prepare 3
	scenario drill_is_refused_if_a_node_would_lose_quorum
	scenario right_device_is_proven_on_all_nodes
	scenario failing_device_is_not_proven
	if has_cluster_conf; then
		scenario pacemaker_remove
		without_pacemaker=1 scenario wrong_plug_is_found_and_voids_the_proof
		without_pacemaker=1 scenario drill_after_recabling_ends_the_distrust
	fi
	cluster_prepare 4
	scenario right_device_is_proven_on_all_nodes
	scenario plug_of_another_member_is_named
done
tap_done
