#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2046,SC2016	# lists of nodes, and text that is expanded inside a node
# home_made_scripts.sh: check that a fence script from CMAN's time is run only to fence, and that the
# service then moves. See qdisk-from-cman(7), "Custom fence scripts". healthy.inc describes the
# cluster. "make check" covers the same rules in unit/fence/test_scripts.c and device/qdisk_check.sh.
#
# Environment: NODES   the size of the cluster (default 2)
#              POLICY  its no-quorum-policy (default: the guide's)
#              ONLY    a pattern that selects scenarios
# shellcheck source=tests/integration/cluster/fencing/healthy.inc
. "$(dirname "$0")/healthy.inc"
cluster_enter "$@"
export QDISK_FENCE_TEST_S=60
last=${NODES:-2}

scenario_reset() { :; } # each scenario has its own cluster

# ---- The scripts ----
#
# The scripts use the rig's power controller, or a BMC. There is one file for each victim, so that a
# script need not read which node to fence.

# scripts_install TEXT: install fence_nN for each node N, and use it in cluster.conf. In TEXT, @N@ is
# that number. Each call leaves a line in the file "calls".
scripts_install() {
	local n victim
	: > "$RIG_ST/calls"
	for n in $(all_nodes); do
		for victim in $(all_nodes); do
			node_exec "$n" install /dev/fd/0 "/usr/sbin/fence_n$victim" <<-END
				#!/bin/sh
				echo n$victim >> $RIG_ST/calls
				power() { printf 'action=%s\nport=%s\nsock=$RIG_ST/power.sock\n' "\$1" "\$2" | fence_rig; }
				${1//@N@/$victim}
			END
		done
		node_exec "$n" sed -i -E "s/'bmc(.)' agent='fence_ipmilan' ip=\S* (\S*) password=\S*/'bmc\1' agent='fence_n\1' \2/
			s|<clusternodes>|<logging debug='on'/>&|
			s/config_version=\"1\"/config_version=\"2\"/" /etc/cluster/cluster.conf
	done
	for n in $(all_nodes); do succeeds "$n" cman_tool version -r; done
}

# ---- Checks ----

# succeeds NODE COMMAND...: run the command, and keep its output in the file "output".
succeeds() {
	node_exec "$1" timeout 120 "${@:2}" > "$RIG_ST/output" 2>&1 || { sed 's/^/# /' "$RIG_ST/output"; return 1; }
}
prints() { tr -s ' \n' ' ' < "$RIG_ST/output" | grep -q -- "$1"; }

# Run every command that reads cluster.conf and fences no node.
commands_run() {
	local command
	for command in 'qdisk-tool reload' 'qdisk-tool status' 'qdisk-tool check -c /etc/cluster/cluster.conf' \
		'qdisk-tool report report.tar.gz' 'qdisk-tool why || [ $? = 1 ]' 'qdisk-tool metrics' \
		'qdiskd -t' 'qdiskd -n' ccs_config_validate 'cman_tool status' 'cman_tool nodes' \
		'fence_qdisk -o list' 'fence_qdisk -o monitor' "fence_qdisk -o status -n n$last" \
		'qdisk-fence-helper --wait-unfenced' 'qdisk-tool check'; do
		succeeds 1 sh -c "cd /run; $command"
	done
}

scripts_are_not_run() {
	commands_run
	prints "fence_n$last is not known to obey the action"
	[ "$last" != 2 ] || prints 'outage_mode="0"'
	refute succeeds 1 qdisk-tool test-fence > /dev/null
	prints "NOT KNOWN whether n$last can be fenced"
	await 180 log_contains 1 'NOT TESTED'
	status_is 1 .safe true
	[ ! -s "$RIG_ST/calls" ]
}

dead_node_is_fenced() {
	local n
	power_requests_are ''
	served_by "$last"
	node_power_cut "$last"
	await 180 has_taken_over
	await 60 device_has_acted
	refute log_contains 1 "cut off from shared storage"
	for n in $(others "$last"); do node_on "$n"; done
}
has_taken_over() { is_served && ! served_by "$last"; }
# A BMC merely switches a dead node on.
device_has_acted() { node_on "$last" || [ "$(fence_count "$last" "$since")" != 0 ]; }

script_is_run_only_to_fence() {
	scripts_install "$1"
	scripts_are_not_run
	dead_node_is_fenced
}

# ---- Scenarios ----

script_with_a_fixed_outlet_is_run_only_to_fence() { script_is_run_only_to_fence 'power reboot n@N@'; }

script_for_the_other_node_is_run_only_to_fence() {
	script_is_run_only_to_fence "if [ \$(hostname) = n$last ]; then power reboot n1; else power reboot n$last; fi"
}

script_that_reads_option_is_run_only_to_fence() {
	script_is_run_only_to_fence '[ "$*" != "-o metadata" ] || exec fence_rig -o metadata
		option=$(sed -n "s/^option=//p")
		power "${option:-reboot}" n@N@'
}

wrapper_with_options_is_run_only_to_fence() {
	script_is_run_only_to_fence "exec fence_ipmilan -a $(bmc_address @N@) -l fence -p secret -P -C 3 \"\$@\""
}

wrapper_of_the_manual_is_tested_and_cuts_the_power() {
	local n
	for n in $(all_nodes); do node_exec "$n" sh -c 'echo secret > /etc/cluster/bmc-password'; done
	scripts_install "$(sed -n "/^#!\/bin\/sh/,/^\.Ed/ { /^\./d; s/192.0.2.11/$(bmc_address @N@)/; p; }" \
		"$RIG_DIR/../../../man/qdisk-from-cman.7")"
	commands_run
	refute prints 'fence_n\|outage_mode'
	succeeds 1 qdisk-tool test-fence
	dead_node_is_fenced
	status_is 1 .last_fence.result success
}

# The follower, which runs fence_qdisk, learns from the master's notice that the script has succeeded.
service_moves_if_pacemaker_asks_a_follower() {
	local master
	master=$(master_of 1)
	[ "$master" != "$last" ]
	node_exec 1 crm_resource --resource fence --ban --node "n$master" > /dev/null 2>&1
	pacemaker_is_idle
	scripts_install 'sleep 3; power reboot n@N@'
	dead_node_is_fenced
	[ "$(cat "$RIG_ST/calls")" = "n$last" ]
}

# The script follows the API, ignores its arguments, and has no declaration.
script_of_pacemaker_is_tested_and_cuts_the_power() {
	local n
	for n in $(all_nodes); do
		node_exec "$n" install /dev/fd/0 /usr/sbin/fence_home <<-END
			#!/bin/sh
			echo "n$last \$*" >> $RIG_ST/calls
			exec fence_ipmilan
		END
	done
	node_exec 1 cibadmin --modify --xml-text "<primitive id='fence-n$last' type='fence_home'/>"
	pacemaker_is_idle
	await 90 succeeds 1 qdisk-tool test-fence "n$last"
	prints '(fence_home) answers, the node is on'
	succeeds 1 qdisk-tool check
	dead_node_is_fenced
	refute grep -q -e -o "$RIG_ST/calls"
	await 60 status_is 1 .last_fence.result success
}

# scenario_on KIND NAME
scenario_on() {
	[[ $2 =~ ${ONLY:-.} ]] || return 0
	cluster_replace "$1" "$last" "$last"
	[ -z "${POLICY:-}" ] || property_set no-quorum-policy "$POLICY"
	scenario "$2"
}
long_scenario_on() { ! long_or_skip "$2" || scenario_on "$@"; }

long_scenario_on conf script_with_a_fixed_outlet_is_run_only_to_fence
long_scenario_on conf script_for_the_other_node_is_run_only_to_fence
long_scenario_on conf script_that_reads_option_is_run_only_to_fence
scenario_on conf wrapper_with_options_is_run_only_to_fence
long_scenario_on conf wrapper_of_the_manual_is_tested_and_cuts_the_power
long_scenario_on add script_of_pacemaker_is_tested_and_cuts_the_power
last=${NODES:-3}
[ "$last" = 2 ] || long_scenario_on conf service_moves_if_pacemaker_asks_a_follower
tap_done
