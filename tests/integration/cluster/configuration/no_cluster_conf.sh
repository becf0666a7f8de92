#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# no_cluster_conf.sh: check that corosync.conf alone can configure the quorum disk, and that
# "corosync-cfgtool -R" applies changes to a running cluster. Also check wait_for_last, which is
# the default only without cluster.conf.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"

timings='interval: 100ms;tko: 8;tko_up: 2;upgrade_wait: 2;master_wait: 3'

reload() { node_exec 1 timeout 30 corosync-cfgtool -R > "$RIG_ST/reload.out" 2>&1; }

# refused STATUS TEXT: qdiskd on n1 exits with this status and prints this text.
refused() {
	local rc=0
	node_exec 1 timeout 30 "$RIG_BUILD/qdiskd" -f > "$RIG_ST/refusal" 2>&1 || rc=$?
	sed 's/^/# /' "$RIG_ST/refusal"
	[ $rc = "$1" ] || { diag "status $rc, wanted $1"; return 1; }
	grep -qF -- "$2" "$RIG_ST/refusal" || { diag "does not say: $2"; return 1; }
}

no_corosync_is_refused_with_69() { refused 69 corosync; }

no_section_is_refused_with_78() {
	corosync_conf_only '' ''
	corosync_start 1 2
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate 1,2 # a reload reaches only the current members
	refused 78 'quorum.device.qdisk has neither label nor device'
}

wrong_value_is_refused_with_78_and_its_key() {
	corosync_conf_only 'label: rig;tko: 2' ''
	reload
	refused 78 'corosync.conf: quorum.device.qdisk.tko: "2" is invalid; expected: a whole number from 3 to 1000'
}

# shellcheck disable=SC2016	# expanded inside
good_values_are_checked_and_shown() {
	corosync_conf_only "label: rig;$timings" 'exec_a: true'
	reload
	node_exec 1 "$RIG_BUILD/qdiskd" -t > "$RIG_ST/shown" 2>&1
	grep -qx '# corosync.conf: valid' "$RIG_ST/shown"
	grep -q '^# interval 100 ms, tko 8,' "$RIG_ST/shown"
	grep -q '^# votes 1, heuristics 1,' "$RIG_ST/shown"
	grep -q 'no Pacemaker configuration was found' "$RIG_ST/shown"
	node_exec 1 sh -c 'f=/var/lib/pacemaker/cib/cib.xml; install -D /dev/null $f; "$0" -t; rm $f' "$RIG_BUILD/qdiskd" > "$RIG_ST/shown" 2>&1
	refute grep Pacemaker "$RIG_ST/shown"
}

# If cluster.conf exists, it takes precedence. qdiskd reports that it ignores the qdisk section.
cluster_conf_takes_precedence_over_qdisk_section() {
	conf_cluster > "$RIG_ST/n1/cluster.conf"
	node_exec 1 "$RIG_BUILD/qdiskd" -t > "$RIG_ST/shown" 2>&1
	node_exec 1 "$RIG_BUILD/qdiskd" -n >> "$RIG_ST/shown" 2>&1
	rm "$RIG_ST/n1/cluster.conf"
	grep -qx '# /etc/cluster/cluster.conf: valid' "$RIG_ST/shown"
	grep -qx 'qdiskd: corosync.conf: quorum.device.qdisk is ignored because /etc/cluster/cluster.conf takes precedence' "$RIG_ST/shown"
}

cluster_starts_from_corosync_conf_alone() {
	qdiskd_start 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree 1 2
	status_is 1 '"\(.score)/\(.score_max)"' 1/1
}

# The check must use corosync's runtime configuration.
check_of_the_running_cluster_finds_no_error() {
	node_exec 1 timeout 20 "$RIG_BUILD/qdisk-tool" check --json > "$RIG_ST/check.json"
	[ "$(jq -r '"\(.ok) \(.corosync) \(.file) \(.timings.interval_ms) \(.votes)"' "$RIG_ST/check.json")" = \
		"true true corosync.conf 100 1" ]
	[ "$(jq -r '[.findings[] | select(.name == "no-fencing")] | length' "$RIG_ST/check.json")" = 1 ]
}

# Members of the group haclient can write to cmap without being root, so qdiskd must not run
# commands from there. If it accepted this heuristic, the scores below would include it.
command_set_only_in_cmap_is_not_run() {
	node_exec 1 corosync-cmapctl -s quorum.device.heuristics.exec_z str 'touch /run/taken'
	corosync_conf_only "label: rig;$timings" 'exec_a: true;score_a: 3'
	reload
	await 15 status_is 1 '"\(.score)/\(.score_max)"' 3/3
	refute node_exec 1 test -e /run/taken
}

reload_changes_heuristics_without_disruption() {
	corosync_conf_only "label: rig;$timings" 'exec_a: true;score_a: 2;exec_b: test ! -e /run/unfit && true > /run/fit;interval_b: 100ms;tko_b: 10'
	causes_no_disruption reloaded 3/3
}
# The score is the same before the reload, so wait for the new heuristic too. It can go down only
# after its first success.
reloaded() {
	local n
	reload
	for n in 1 2; do
		await 15 node_exec $n test -e /run/fit
		await 15 status_is $n '"\(.score)/\(.score_max)"' "$1"
	done
}

reloaded_heuristic_affects_the_score() {
	node_exec 2 touch /run/unfit
	await 15 status_is 2 '"\(.score)/\(.score_max)"' 2/3
	node_exec 2 rm /run/unfit
	await 15 status_is 2 '"\(.score)/\(.score_max)"' 3/3
}

wrong_value_in_a_reload_changes_nothing() {
	corosync_conf_only "label: rig;$timings" 'exec_a: true;score_a: none'
	reload
	await 15 log_contains 1 'corosync.conf: quorum.device.heuristics.score_a: "none" is invalid; expected: a whole number from 1 to 65535; keeping the previous configuration'
	await $((3 * RIG_MASTER_S)) agree 1 2 # on a busy machine, a node may just have timed out
	status_is 1 '"\(.score)/\(.score_max)"' 3/3
}

time_without_unit_in_a_reload_changes_nothing() {
	corosync_conf_only "label: rig;$timings;path_timeout: 200" 'exec_a: true'
	reload
	await 15 log_contains 1 'quorum.device.qdisk.path_timeout: "200" needs a unit: write 200s or 200ms;'
	await $((3 * RIG_MASTER_S)) agree 1 2
	status_is 1 '"\(.score)/\(.score_max)"' 3/3
}

# The timings of corosync and qdiskd change together on all nodes, because device_timeout and
# sync_timeout are derived from qdiskd's timings.
timings_change_without_downtime() {
	conf_set tko=9 y=3000
	corosync_conf_only "label: rig;${timings/tko: 8/tko: 9}" 'exec_a: true'
	reload
	await 30 status_is 1 .timings.tko 9
	await 30 status_is 2 .timings.tko 9
	await $((3 * RIG_MASTER_S)) agree 1 2
	never_lost_quorum 1 2 "$since"
}

# The reload may happen while an editor has written only part of the file.
section_without_a_disk_changes_nothing() {
	corosync_conf_only '' ''
	reload
	await 15 log_contains 1 "quorum.device.qdisk has neither label nor device"
	steadily 1 agree 1 2
}

# stand_in NODE NAME ADDRESS: start a process that has the socket of a guest or a daemon of Proxmox VE,
# and record its ID in /run/NAME.pid. The address is one of socat.
stand_in() {
	# shellcheck disable=SC2016	# expanded inside the node
	node_spawn "$1" sh -c 'echo $$ > "/run/$1.pid"; exec socat -u "$2" /dev/null' sh "$2" "$3"
}

predicts() { qdisk_status "$1" '.if_lost[] | select(.loss == "network") | .then' | grep -qF -- "$2"; }

# follower_wins NODE REASON: both nodes predict that this node wins a partition, and it does.
follower_wins() {
	local n loser since
	loser=$(others "$1")
	for n in 1 2; do await 90 predicts "$n" "n$1 wins because $2"; done
	[ "$(a_master)" = "$loser" ]
	since=$(rig_now)
	rig_split 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) agree "$1"
	await $((3 * RIG_MEMBERSHIP_S)) node_blocked "$loser" "$loser"
	unharmed "$1" "$since"
	rig_heal
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
}

# Each winner becomes the master, so the other node is the follower of the next partition.
proxmox_node_with_the_guests_wins_a_partition() {
	local a b n
	qdiskd_stop 1 2
	for n in 1 2; do node_exec $n mkdir /var/lib/pve-cluster /run/qemu-server; done
	corosync_conf_only "label: rig;${timings/tko: 8/tko: 9};fence: none" ''
	reload
	qdiskd_start 1 2
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) agree 1 2
	a=$(a_follower 1) b=$(a_master)
	stand_in "$a" vm UNIX-LISTEN:/var/run/qemu-server/100.qmp
	follower_wins "$a" 'it runs guests'

	# The virtual machine crashes and leaves its files behind.
	# shellcheck disable=SC2016	# expanded inside the node
	node_exec "$a" sh -c 'kill -KILL "$(cat /run/vm.pid)" && test -S /run/qemu-server/100.qmp'
	stand_in "$b" container ABSTRACT-LISTEN:/var/lib/lxc/101/command
	follower_wins "$b" 'it runs guests'

	# Both nodes have guests and a watchdog, but only pve-ha-lrm would reset its node.
	stand_in "$a" vm UNIX-LISTEN:/run/qemu-server/102.qmp
	for n in 1 2; do stand_in $n watchdog-mux UNIX-LISTEN:/run/watchdog-mux.sock; done
	stand_in "$a" pve-ha-lrm UNIX-CONNECT:/run/watchdog-mux.sock,retry=30
	stand_in "$b" pve-ha-lrm UNIX-LISTEN:/run/idle.sock
	stand_in "$b" pve-ha-crm UNIX-CONNECT:/run/watchdog-mux.sock,retry=30
	follower_wins "$a" 'it runs HA guests'
	await 90 guests_shown "$b" "$a" HA
	await 90 guests_shown "$a" "$b" non-HA
}

# guests_shown READER NODE TEXT: succeed if the status of READER has this text in the node's GUESTS column.
guests_shown() {
	node_exec "$1" "$RIG_BUILD/qdisk-tool" status > "$RIG_ST/status" &&
		grep -qE "^n$2 +[a-z]+ +$3 " "$RIG_ST/status"
}

shuts_down() { qdiskd_stop "$1" && corosync_stop "$1" && node_power_cut "$1"; }
node_is_last() { status_is "$1" '"\(.corosync.quorate) \(.corosync.members | tojson)"' "true [$1]"; }
waits_for() { # NODE NAME
	status_is "$1" '"\(.corosync.quorate) \(.vote.reason)"' "false startup-wait" &&
		node_exec "$1" "$RIG_BUILD/qdisk-tool" status | grep -q "may be outdated, so it waits for $2; $2 last ran"
}
# confirms ANSWER: confirm on node 2 that node 1 is off, and answer the question about its data.
confirms() { printf 'n1\n%s\n' "$1" | node_exec 2 timeout 30 "$RIG_BUILD/qdisk-tool" fence-ack --all > "$RIG_ST/fence-ack.out" 2>&1; }
asks_before_it_discards() { ! confirms yes && grep -q 'newer data on n1' "$RIG_ST/fence-ack.out"; }

outdated_node_waits_and_the_last_node_starts_alone() {
	local start_s=$((RIG_MEMBERSHIP_S + RIG_MASTER_S + RIG_VOTE_EXPIRY_S))
	corosync_conf_only "label: rig;${timings/tko: 8/tko: 9}" 'exec_a: true'
	shuts_down 2
	await $((3 * start_s)) node_is_last 1
	shuts_down 1
	cluster_join 1
	await $((3 * start_s)) node_is_last 1
	shuts_down 1

	cluster_join 2
	await $((3 * start_s)) waits_for 2 n1
	await 90 log_contains 2 "lose its newer data, verify that it is off or runs neither cluster software nor services, and run 'qdisk-tool fence-ack --all'"
	node_exec 2 "$RIG_BUILD/qdisk-tool" why > "$RIG_ST/why" || :
	tr -s '\n ' ' ' < "$RIG_ST/why" | grep -q 'so it waits for n1'
	await $((3 * start_s)) asks_before_it_discards
	steadily 1 waits_for 2 n1
	confirms discard
	await $((3 * start_s)) node_is_last 2
}

# Each scenario leaves a state that the next one can begin with.
scenario_reset() { rig_heal; }

cluster_start 2 votes=1 fence=none
qdiskd_without_cluster_conf
rm -f "$RIG_ST"/n?/cluster.conf
scenario no_corosync_is_refused_with_69
scenario no_section_is_refused_with_78
scenario wrong_value_is_refused_with_78_and_its_key
scenario good_values_are_checked_and_shown
scenario cluster_conf_takes_precedence_over_qdisk_section
scenario cluster_starts_from_corosync_conf_alone
scenario check_of_the_running_cluster_finds_no_error
scenario command_set_only_in_cmap_is_not_run
scenario reload_changes_heuristics_without_disruption
scenario reloaded_heuristic_affects_the_score
scenario wrong_value_in_a_reload_changes_nothing
scenario time_without_unit_in_a_reload_changes_nothing
scenario timings_change_without_downtime
scenario section_without_a_disk_changes_nothing
scenario proxmox_node_with_the_guests_wins_a_partition
scenario outdated_node_waits_and_the_last_node_starts_alone
tap_done
