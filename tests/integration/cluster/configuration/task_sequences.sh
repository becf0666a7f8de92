#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# task_sequences.sh: run eleven administrative tasks on a running cluster, each directly after every
# other. No task may cause a loss of quorum, the death of a node or an interruption of the service.
# The commands come from qdisk-admin(7). The cluster has three nodes, runs
# Pacemaker, has no cluster.conf, and is never restarted. Needs Pacemaker and FUSE.
#
# The 110 ordered pairs of tasks are divided into ten parts. Part N starts at task 0 and steps
# through the list by N, wrapping around, until it returns to task 0. That covers eleven pairs that
# no other part contains. A "day" is a random sequence of ten tasks and failures.
#
#	CHANGES="4 5" tests/integration/cluster/configuration/task_sequences.sh	# run these parts
#	DAYS="1 2" tests/integration/cluster/configuration/task_sequences.sh		# run the days with these seeds
#	STEPS="token:1 power_fails:2" tests/integration/cluster/configuration/task_sequences.sh	# run these TASK:NODE steps
#
# By default, part 1 and the day with seed 1 are run. tests/lib/tools/days runs many days, and
# minimizes one that fails.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
# shellcheck source=tests/lib/rig/watchdog.sh
. "$RIG_DIR/watchdog.sh"
# shellcheck source=tests/integration/cluster/page.inc
. "$(dirname "$0")/../page.inc"
watchdog_needed
cluster_enter "$@"
pacemaker_needed crm_node
heuristics=$(cd "$(dirname "$0")/../../../../heuristics" && pwd)

# ---- The tasks. Each toggles a setting between two values. ----

file=/etc/corosync/corosync.conf
has() { [[ $(< "$RIG_ST/n1/etc.up/${file#/etc/}") =~ $1 ]]; }
page() { page_follow 1 qdisk-admin.7 "$1"; }
# write SED: edit corosync.conf on every node, including one that was removed from the cluster.
# edit SED: do the same, and then trigger a reload from node 1.
write() {
	local n
	for n in 1 2 3; do node_exec $n sed -i "$1" $file; done
}
edit() {
	write "$1"
	node_exec 1 timeout 30 corosync-cfgtool -R > "$RIG_ST/reload.out" 2>&1
}
# edit_restarts SED: like edit, for a setting that requires a restart. Then restart each daemon.
edit_restarts() {
	local n
	edit "$1"
	for n in $(nodes); do await 90 status_is "$n" .restart.required true; done
	for n in $(nodes); do
		page_run_command "$n" 'systemctl restart qdiskd'
		await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) status_is "$n" .vote.state cast
	done
}
nodes() { if has 'name: n3'; then echo 1 2 3; else echo 1 2; fi; }

# counts NODES: adjust expected_votes to this number of nodes, if the file sets it.
counts() { write "s/expected_votes: .*/expected_votes: $(($1 + 1))/"; }
node_less() { counts 2 && page "Removing a node manually" && await 30 pacemaker_forgot; }
node_more() { counts 3 && page "Adding a node manually" && await 180 pacemaker_online 1 2 3; }
pacemaker_forgot() { ! node_exec 1 timeout 30 cibadmin --query --scope nodes | grep -q n3; }
token() {
	local next=4000
	if has 'token: 4000'; then next=3000 && edit 's/token: 4000/token: 3000/'; else page "Editing corosync.conf manually"; fi
	await 15 token_is $next
}
token_is() { [ "$(node_exec 1 corosync-cmapctl -g runtime.config.totem.token | sed 's/.*= //')" = "$1" ]; }
timings() { if has upgrade_wait:; then edit '/upgrade_wait:/d'; else edit 's/^qdisk {/&\nupgrade_wait: 1/'; fi; }
heuristic() { if has exec_link; then edit /exec_link/d; else edit 's/^heuristics {/&\nexec_link: qdisk-link eth0/'; fi; }
votes() { if has $'\n\t*votes: 1'; then page "Letting corosync calculate the votes"; else edit 's/^\t\tmodel: .*/&\n\t\tvotes: 1/; s/^quorum {/&\n\texpected_votes: '$(($(nodes | wc -w) + 1))/; fi; }
label() { mkqdisk_in 1 -y --overwrite -c "$1" -l "$2" > "$RIG_ST/mkqdisk.out" 2>&1; }
# Relabel the disk that is not in use, and switch to it.
disk() {
	if has 'label: alpha'; then
		label /dev/qdata beta && edit 's/label: alpha/label: beta/'
	elif has qlun; then
		label /dev/qdata beta && edit s/qlun/qdata/
	else
		label /dev/qlun alpha && edit 's/beta/alpha/; s/qdata/qlun/'
	fi
}
path() {
	if has device:; then
		edit_restarts 's|device: /dev/qlun|label: alpha|; s|device: /dev/qdata|label: beta|'
	else
		edit_restarts 's|label: alpha|device: /dev/qlun|; s|label: beta|device: /dev/qdata|'
	fi
}
program() {
	local n
	for n in $(nodes); do
		page_run_command "$n" 'systemctl restart qdiskd'
		await $((3 * (RIG_MASTER_S + RIG_VOTE_EXPIRY_S))) all_is_well
	done
}
watchdog() { if has watchdog:; then edit_restarts /watchdog:/d; else edit_restarts 's|^qdisk {|&\nwatchdog: /run/fakedog/watchdog|'; fi; }
disk_removed_and_readded() {
	local n
	for n in 1 2 3; do node_exec $n cp $file /etc/before; done
	edit '/expected_votes:/d; /^\tdevice {/,/^\t}/d'
	for n in $(nodes); do await $((3 * RIG_MASTER_S)) service_ended qdiskd "$n"; done
	for n in 1 2 3; do node_exec $n cp /etc/before $file; done
	edit ''
	for n in $(nodes); do qdiskd_start "$n"; done
}
tasks=(node_less node_more token timings heuristic votes disk path program watchdog disk_removed_and_readded)

# ---- The state that each task must leave behind ----

# Succeed if the configuration is in effect on every node, all nodes see the same master and cast
# the vote, and the status reports no unexpected problem. Three problems are expected: a disk with
# one vote cannot keep the last of three nodes quorate, the disk is slow on a busy machine, and
# fencing is disabled in Pacemaker.
all_is_well() {
	local n count disk=alpha heuristics=1 wait=2 want master=
	count=$(nodes | wc -w)
	CONF_votes=$((count - 1))
	if has $'\n\t*votes: 1'; then CONF_votes=1; fi
	if has 'beta|qdata'; then disk=beta; fi
	if has exec_link; then heuristics=2; fi
	if has upgrade_wait:; then wait=1; fi
	for n in $(nodes); do
		want="$count nodes, $((count + CONF_votes)) votes, $disk, $heuristics heuristics, upgrade_wait $wait, master ${master:=$(master_of "$n")}: "
		qdisk_status "$n" '"\(.nodes | length) nodes, \(.corosync.total_votes) votes, \(.label), \(.heuristics | length) heuristics, " +
			"upgrade_wait \(.timings.upgrade_wait), master \(.master): " + (if .vote.state == "cast" then "" else "no vote; " end) +
			([.problems[] | select(.name != "next-failure" and .name != "disk-slow" and .name != "fencing-suspended").text] | join("; "))' > "$RIG_ST/seen"
		[[ "$(cat "$RIG_ST/seen")" = "$want" && $master != 0 ]] || { echo "n$n has not: $want" >> "$RIG_ST/seen"; return 1; }
	done
}

check_passes() { node_exec "$1" timeout 60 "$RIG_BUILD/qdisk-tool" check > "$RIG_ST/seen" 2>&1; }
# Print the node that runs the service and its start time. Fail unless exactly one node runs it.
service_runs() {
	local n
	for n in $(nodes); do
		node_exec "$n" sh -c "stat -c '$n %y' /run/Dummy-dummy.state 2> /dev/null || :"
	done | awk '{ print } END { exit NR != 1 }'
}
# shellcheck disable=SC2046	# a list of words
settles() {
	{ await $((3 * (3 * RIG_MEMBERSHIP_S + RIG_VOTE_EXPIRY_S + 2 * RIG_MASTER_S))) all_is_well && await 60 check_passes 1; } ||
		{ sed 's/^/# /' "$RIG_ST/seen"; return 1; }
	await 180 pacemaker_online $(nodes) && await 180 service_runs > "$RIG_ST/service"
}

# play TASK [NODE]: run a task, and check that it disturbs neither the cluster nor the service.
play() {
	local before service
	before=$(nodes) service=$(service_runs)
	"$@"
	settles
	[ "$1" != node_less ] || before="1 2"
	unharmed "$before" "$since"
	no_node_died "$since"
	[[ $before != *"${service%% *}"* || $(service_runs) = "$service" ]]
}

# Wait until corosync no longer counts as recently restarted. Until then, adding a node would cause
# a loss of quorum if qdiskd has restarted. See doc/protocol.txt, "Restarted corosync".
wait_out_corosync_restart() { await $((6 * RIG_VOTE_EXPIRY_S)) corosync_restart_has_aged; }
corosync_restart_has_aged() { [ "$(ms_between "$since" "$(rig_now)")" -gt $((2 * CONF_VOTE_EXPIRY_MS)) ]; }
cluster_runs() {
	cluster_starts
	pacemaker_start 1 2 3
	await 180 pacemaker_online 1 2 3
	node_exec 1 crm_attribute --type rsc_defaults --name resource-stickiness --update 1
	settles
	play node_less
	wait_out_corosync_restart
}

# A change to an unrelated cmap key makes qdiskd reread cmap, but must not cause a reload.
unrelated_cmap_key_causes_no_reload() {
	local i before
	before=$(log_count 1 "configuration reloaded")
	for i in 1 2 3; do
		node_exec 1 corosync-cmapctl -s quorum.foreign str "$i" > "$RIG_ST/cmap.out"
		nap 1.2
	done
	[ "$(log_count 1 "configuration reloaded")" = "$before" ]
}

node_reinstalled() {
	local hosts
	hosts=$(node_exec 1 cat /etc/hosts)
	goes_down 2 node_power_cut
	rm -rf "$RIG_ST"/n2/{etc,var}.up/*
	node_boot 2
	watchdog_start 2
	echo "$hosts" | node_exec 2 tee /etc/hosts > /dev/null
	page "Reinstalling a node"
	settles
}
reinstalling_a_node_keeps_quorum() {
	node_reinstalled
	never_lost_quorum 1 "$since"
}
host_renamed() { node_exec 2 sh -c 'echo db2 > /etc/hostname && hostname db2' && program; }
renaming_a_host_causes_no_disruption() { play host_renamed; }
# A node that was removed from the cluster is still on, but runs no qdiskd.
# shellcheck disable=SC2317	# called by page_follow
upgrade() (
	all_nodes() { nodes; }
	page "Upgrading qdisk"
)
upgrading_causes_no_disruption() { play upgrade; }
maintenance_causes_no_disruption() { play page "Working on the storage"; }
# These two sections use "qdisk-tool set", which needs a cluster manager. The stand-in for crmsh writes
# the rig's copies of the file, so the nodes need their links to those again.
manager_install() {
	local n
	for n in $(nodes); do
		node_exec "$n" cat $file | file_replace "$RIG_ST/n$n/corosync.conf"
		node_exec "$n" ln -sf "$RIG_ST/n$n/corosync.conf" $file
	done
	node_exec 1 install -m 755 "$RIG_DIR/manager_stand_in" /usr/sbin/crm
	node_exec 1 rm -f /var/lib/pcsd/known-hosts
}
longer_timeouts_cause_no_disruption() {
	manager_install
	play page "Changing the path timeout"
	play page "Allowing for a slow disk"
	await 30 status_is 1 .timings.interval_ms 400
}
second_link_is_connected() {
	node_exec 1 corosync-cfgtool -s | sed -n '/^LINK ID 1/,$p' | grep -qE 'nodeid: +2:\s+connected'
}
address() {
	node_exec 2 sh -c "echo 1 > /proc/sys/net/ipv4/conf/eth0/promote_secondaries; ip addr add $RIG_NET.22/24 dev eth0"
	edit "s/ring0_addr: $RIG_NET.1$/&\nring1_addr: $RIG_NET.1/; s/ring0_addr: $RIG_NET.2$/&\nring1_addr: $RIG_NET.22/"
	await 30 second_link_is_connected
	edit /ring0_addr:/d
	node_exec 2 ip addr del "$RIG_NET.2/24" dev eth0
	nap 7	# longer than any token
}
# This must run last, because the tasks use only the first link. It is written for two
# nodes, but a random day may have ended with three.
changing_a_node_address_causes_no_disruption() {
	if has 'name: n3'; then play node_less; fi
	play address
}

# part N: run part N, with one scenario for each pair of tasks.
part() {
	local i task last=node_less
	for i in 1 2 3 4 5 6 7 8 9 10 11; do
		task=${tasks[i * $1 % 11]}
		eval "${task}_after_$last() { play $task; }"
		scenario "${task}_after_$last"
		last=$task
	done
}

# ---- Failures that a node must survive. Each takes the node as its argument. ----

path_hangs() {
	local before
	before=$(log_count "$1" "quorum disk is not responding")
	lun_path "$1" hang rw
	data_path "$1" hang rw
	await 30 log_grown "$1" "quorum disk is not responding" "$before"
	nap 3
	lun_release
}
daemon_dies() {
	if has watchdog:; then path_hangs "$1"; return; fi	# the watchdog would reset the node
	qdiskd_kill "$1"
	qdiskd_start "$1"
}
local_disk_is_full() {
	node_exec "$1" sh -c 'mount -t tmpfs -o size=4k full /var/lib/qdisk && ! cat /dev/zero > /var/lib/qdisk/full 2> /dev/null'
	program
	node_exec "$1" umount -l /var/lib/qdisk
}

# ---- Losses of a node. The status must predict that the others survive, and they must. ----

survives() { await 180 status_is 1 ".if_lost[] | select(.loss == \"$1\").survives" true; }
# goes_down NODE HOW
goes_down() {
	local rest
	rest=$(nodes | tr -d "$1" | xargs)
	if [ "$(master_of 1)" = "$1" ]; then survives master; else survives node; fi
	"$2" "$1"
	await $((3 * (RIG_MEMBERSHIP_S + RIG_MASTER_S))) nodes_quorate "${rest// /,}"
}
boots() { node_boot "$1" && watchdog_start "$1" && cluster_join "$1" && pacemaker_start "$1" && settles; }
shuts_down() { page_run_command "$1" 'systemctl disable --now pacemaker qdiskd corosync' && node_power_cut "$1"; }
power_fails() {
	goes_down "$1" node_power_cut
	boots "$1"
}
# Node 2 is down during a change, and receives the new file before its daemons start.
node_down_during_change() {
	goes_down 2 shuts_down
	node_boot 2
	timings
	node_power_cut 2
	boots 2
}
reboots() {
	goes_down "$1" shuts_down
	boots "$1"
}

# ---- Days ----

accidents=(path_hangs daemon_dies local_disk_is_full host_renamed power_fails reboots node_down_during_change node_reinstalled)
steps_of() {	# SEED
	local all=("${tasks[@]}" "${tasks[@]}" "${accidents[@]}")
	RANDOM=$1
	for _ in {1..10}; do echo "${all[RANDOM % ${#all[@]}]}:$((RANDOM % 3 + 1))"; done
}
# steps TASK:NODE...: run the steps, which may be in any order.
steps() {
	local step task node
	for step; do
		diag "step $step"
		task=${step%:*} node=$(((${step#*:} - 1) % $(nodes | wc -w) + 1)) since=$(rig_now)
		case $task in
		node_less | node_more) if has 'name: n3'; then play node_less; else wait_out_corosync_restart && play node_more; fi ;;
		power_fails | reboots | node_*) "$task" $node ;;
		*) play "$task" $node ;;
		esac
	done
}

scenario_reset() { tap_done; exit 1; } # each scenario continues the previous one
[ -n "${CHANGES+given}${DAYS:-}${STEPS:-}" ] || CHANGES=1 DAYS=1
diag "CHANGES='${CHANGES:=}' DAYS='${DAYS:=}' STEPS='${STEPS:=}'"
cluster_start 3 fence=none token=3000 default_times=1 data=8388608 label=alpha lun=faulty
qdiskd_without_cluster_conf
corosync_conf_only "label: alpha" 'exec_a: true'
sed -i '/^\t*expected_votes:/d; /^\t*votes:/d' "$RIG_ST"/n?/corosync.conf
for n in 1 2 3; do
	node_exec $n sh -c "echo $RIG_NET.3 n3 >> /etc/hosts; mkdir -p /usr/share/qdisk; cp -r $heuristics /usr/share/qdisk"
	watchdog_start $n
done
{ primitive dummy ocf:pacemaker:Dummy monitor=5; } | pacemaker_configure stonith-enabled=false
scenario cluster_runs
scenario unrelated_cmap_key_causes_no_reload
scenario upgrading_causes_no_disruption
scenario maintenance_causes_no_disruption
for part in $CHANGES; do part "$part"; done
[ -z "$CHANGES" ] || scenario reinstalling_a_node_keeps_quorum
for seed in $DAYS; do
	eval "day_$seed() { steps $(steps_of "$seed" | xargs); }"
	scenario "day_$seed"
done
eval "given_steps() { steps $STEPS; }"
[ -z "$STEPS" ] || scenario given_steps
[ -n "$CHANGES" ] || { tap_done; exit; }
scenario renaming_a_host_causes_no_disruption
scenario longer_timeouts_cause_no_disruption
scenario changing_a_node_address_causes_no_disruption
tap_done
