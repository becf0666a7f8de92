#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317,SC2016	# called by name; expanded by the shell there
# Simulates an administrator who performs the documented tasks in random order, makes mistakes, and
# applies the suggested remedies. The tasks come from qdisk-admin(7) and
# qdisk-troubleshooting(7). Needs root. Prints TAP.
#
# The machines run systemd and the qdisk packages. The cluster is that of cluster.inc, and has power
# fencing, Pacemaker and a service. It is never rebuilt, so each task starts from the state that the
# previous one left.
#
# Environment:
#   DAYS="1 2"                     run a "day" of ten random steps per seed (default: random seed)
#   PAIRS="token votes"            run each of these tasks before and after every later task in the
#                                  list of tasks; PAIRS=all selects all tasks
#   STEPS="token:1 power_fails:2"  run exactly these steps, each on the given node
#   RELEASE                        Debian release (default trixie); run build.sh for it first
#
# tests/lib/tools/days runs many days, and minimizes one that fails.
set -u -o pipefail
cd "$(dirname "$0")/../../.." || exit 99
rig=${BUILD:-$PWD/build}/tests/rig
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/system/machines/machine.inc
. tests/system/machines/machine.inc
# shellcheck source=tests/system/machines/power.inc
. tests/system/machines/power.inc
# shellcheck source=tests/system/machines/cluster.inc
. tests/system/machines/cluster.inc
# shellcheck source=tests/integration/cluster/page.inc
. tests/integration/cluster/page.inc
machines_or_skip managers pcs crmsh openssh-server sudo
await_pause=0.5 conf=/etc/corosync/corosync.conf
members=(1 2) disk=/dev/quorum spare=/dev/spare label=alpha

# ---- The machines. Each runs a sampler that records its quorum state. ----

eval "$(declare -f machine_off | sed '1s/machine_off/power_off/')"
machine_off() { power_off "$1" && echo "$("$rig/mono") n$1 dead power" >> "$M/samples"; }
installed() {	# N
	local at=$M/n$1/upper unit
	mkdir -p "$at/etc/systemd/system/corosync.service.wants"
	install -D -t "$at/root" "$rig/sampler"
	# The quorum of Debian's sample cluster must not count as a split brain.
	cat > "$at/etc/systemd/system/sampler.service" <<-END
		[Unit]
		Before=corosync.service
		[Service]
		ExecCondition=grep -q "cluster_name: alpha" $conf
		ExecStart=/root/sampler $1 /root/samples
	END
	ln -s ../sampler.service "$at/etc/systemd/system/corosync.service.wants/"
	# corosync spins while it waits for a vote, and the machines share the host's CPUs.
	printf '[Service]\nRestrictRealtime=yes\n' | install -D -m 644 /dev/stdin "$at/etc/systemd/system/corosync.service.d/test.conf"
	for unit in logd ssh; do ln -s /dev/null "$at/etc/systemd/system/$unit.service"; done # not needed, and slow to start
	nodes_install "$1"
}
typed() {	# N COMMAND
	diag "n$1# $2"
	page_run_command "$@" > "$M/typed" 2>&1 || { tail -n 9 "$M/typed" | sed 's/^/#     /'; return 1; }
}
on_all() { for n in "${members[@]}"; do typed "$n" "$1" || return 1; done; }

# Hooks for page.inc. The disk paths and labels in the manuals' examples are replaced by those of
# the current quorum disk and the spare one.
all_nodes() { echo "${members[@]}"; }
node_on() { [ -e "$M/n$1/power" ]; }
page_exec() { machine "$@"; }
page_adapt() {
	local text=${1//alpha/$label}
	text=${text//beta/$label.} text=${text//\/dev\/mapper\/quorum/$disk}
	printf '%s\n' "${text//\/dev\/mapper\/@(new|old)/$spare}"
}
page_run_command() {
	local command
	command=$(page_adapt "$2")
	case $command in
	'scp -rp n1:'*) machine 1 tar -c "${command:11:-5}" | machine "$1" tar -x -C / ;;
	# Without a terminal, mkqdisk needs these options for a disk that is not blank.
	'mkqdisk -c '*) machine "$1" timeout 600 sh -ec "$command -y --overwrite" ;;
	'qdisk-tool replace-disk '*) machine "$1" timeout 600 sh -ec "$command --label $label. --overwrite --yes" ;;
	*) echo yes | machine "$1" timeout 600 sh -ec "$command" ;;
	esac
}
shopt -s extglob
page() { page_follow 1 "qdisk-$1.7" "$2"; }
has() { machine 1 grep -q "$1" $conf; }

# ---- Conditions that must hold after each step ----

# All nodes report the same master, use the current quorum disk, and would survive the next failure.
all_agree() {
	local n
	for n in "${members[@]}"; do
		machine "$n" qdisk-tool status --json | jq -c '[.safe, .label, .corosync.expected_votes, [.problems[] | select(.name != "disk-slow").text], .master]'
	done 2>&1 | sort -u > "$M/seen"
	[[ $(< "$M/seen") = "[true,\"$label\",$((2 * ${#members[@]} - 1)),[],"[1-9]"]" ]]
}
finding() { machine "$1" qdisk-tool check --json 2> /dev/null | jq -r ".findings[] | select($2)$3"; }
check_passes() {
	local n
	for n in "${members[@]}"; do
		finding "$n" '.severity == "error" or (.name == "parameters" and .severity == "warning")' .text
	done > "$M/seen"
	[ ! -s "$M/seen" ]
}
pacemaker_has_all() { [ "$(machine 1 crm_mon -1 --output-as=xml 2> /dev/null | grep -c '<node name.* online="true"')" = ${#members[@]} ]; }
# Print the node on which the service runs and its start time. Fails unless there is exactly one.
service_runs() {
	local n
	for n in "${members[@]}"; do
		! node_on "$n" || machine "$n" stat -c "$n %y" /run/Dummy-service.state 2> /dev/null
	done | awk '{ print } END { exit NR != 1 }'
	return "${PIPESTATUS[1]}"
}
never_two_quorate_sides() { "$rig/split_brain_check" "$M"/samples* "$M"/n?/upper/root/samples > "$M/seen"; }
settles() {
	await all_agree && await pacemaker_has_all && await service_runs > "$M/seen" && await check_passes && never_two_quorate_sides
}
# Print the boot ID and the number of quorum losses of each of these nodes, and the start time of
# the service if it runs there.
harm() {
	local n
	for n; do
		echo "n$n $(cat "$M/n$n/boot") $(grep -c ' quorum 0 ' "$M/n$n/upper/root/samples")"
		machine "$n" stat -c %y /run/Dummy-service.state 2> /dev/null
	done
}
others() { printf '%s\n' "${members[@]}" | grep -vx "$1"; }
# spares NODES COMMAND...: the command must not make these nodes reboot, lose quorum or stop the
# service. The service may move to them.
spares() {
	# shellcheck disable=SC2086	# a list of words
	harm $1 > "$M/before" || :
	"${@:2}" && settles || return 1
	# shellcheck disable=SC2086
	harm $1 | grep -vxFf - "$M/before" | sed 's/^/was: /' > "$M/seen"
	[ ! -s "$M/seen" ]
}

# ---- Tasks that must not disrupt any node ----

token() {
	if has 'token: 4000'; then
		on_all "sed -i 's/token: 4000/token: 3000/' /etc/corosync/corosync.conf" && typed 1 'corosync-cfgtool -R'
	else
		page admin "Changing the token timeout manually"
	fi
}
edit() { on_all "sed -i '$1' $conf" && typed 1 'corosync-cfgtool -R'; }
heuristic() {
	if has heuristics; then
		edit '/heuristics {/,/}/d'
	else
		page admin "Adding a heuristic manually"
	fi
}
# add-disk writes no vote counts, so first set them to the values in effect.
votes() {
	local count=${#members[@]}
	edit "s/model: qdisk/&\nvotes: $((count - 1))/; s/^quorum {/&\nexpected_votes: $((2 * count - 1))/" &&
		page admin "Letting corosync calculate the votes"
}
disks_change() { read -r disk spare <<< "$spare $disk"; }
another_disk() { page admin "Replacing the quorum disk" && disks_change && label+=.; }
disk_is_lost_for_good() {
	typed "$1" "dd if=/dev/zero of=$disk bs=4096 count=1 oflag=direct" &&
		page troubleshooting "The disk is lost and all nodes are running" && disks_change
}
node_more() { corosync_restart_has_aged && node_add 3 && members=(1 2 3); }
corosync_restart_has_aged() { sleep 60; } # qdisk-admin(7) requires a minute of uptime
node_less() { page admin "Removing a node manually" && typed 1 'pcs stonith delete fence-n3' && nodes_clear 3 && members=(1 2); }
host_is_renamed() { page admin "Changing a host name"; }
package_is_upgraded_on_all() { on_all 'dpkg -i /root/*.deb' && on_all '! qdisk-tool status --get problems.name | grep -q old-program || systemctl restart qdiskd'; }
package_is_purged_and_installed() { typed "$1" 'dpkg --purge qdisk qdisk-pcs; dpkg -i /root/*.deb; systemctl enable --now qdiskd'; }
daemon_is_started_by_hand() {
	typed "$1" 'pkill -x qdiskd; while pgrep -x qdiskd; do sleep 0.2; done; qdiskd; systemctl start qdiskd; systemctl is-active qdiskd'
}
daemon_is_killed() { typed "$1" 'systemctl kill -s KILL qdiskd'; }
maintenance() { typed "$1" 'qdisk-tool maintenance 10m' && typed 1 'qdisk-tool maintenance end'; }

# ---- Mistakes: "qdisk-tool check" must report each one, and its remedy must work as printed ----

complains() { remedy=$(finding "$1" ".name == \"$2\"" .remedy); [ -n "$remedy" ]; }	# NODE NAME
is_mended() { ! complains "$@"; }
# mistake NODE NAME COMMAND...: wait for the finding NAME, run the command that applies $remedy, and
# wait for the finding to disappear.
mistake() { await complains "$1" "$2" && diag "remedy: $remedy" && "${@:3}" && await is_mended "$1" "$2"; }
attribute_set() { [[ $remedy =~ ^set\ ([a-z_]+)\ to\ ([0-9]+) ]] && edit "s/\<${BASH_REMATCH[1]}: .*/${BASH_REMATCH[1]}: ${BASH_REMATCH[2]}/"; }
property_set() { typed 1 "pcs property set ${remedy##* }"; }
delay_removed() { typed 1 "${remedy##*: } --yes"; }
quoted_command() { cut -d "'" -f 2 <<< "$remedy"; }
daemon_started() { page_run_command "$1" "$(quoted_command)" > "$M/seen"; grep -q ^Cluster "$M/seen" && ! grep -qE 'corosync (does|is) not' "$M/seen"; }
file_copied() { machine 1 cat $conf | machine "$1" tee $conf > /dev/null && typed "$1" "$(quoted_command)"; }
package_installed() { typed "$1" "dpkg -i /root/${remedy##* }_*.deb"; }
line_added() { typed "$1" "echo $(cut -d ' ' -f 2 <<< "$remedy") >> ${remedy##* }"; }

reboot_is_off() { edit '/reboot: /d; s/qdisk {/&\nreboot: 0/' && mistake "$1" reboot attribute_set; }
fencing_is_off() { typed 1 'pcs property set stonith-enabled=false --force' && mistake "$1" stonith-off property_set; }
quorum_is_ignored() { typed 1 'pcs property set no-quorum-policy=ignore' && mistake "$1" quorum-ignored property_set; }
fence_devices_are_deleted() {
	typed 1 'cibadmin --query --scope configuration > /root/configuration.xml' &&
		typed 1 "cibadmin --delete-all --force --xpath '//rsc_location[starts-with(@rsc, \"fence-\")]'" &&
		typed 1 "cibadmin --delete-all --force --xpath '//primitive[@class=\"stonith\"]'" &&
		mistake "$1" no-stonith typed 1 'cibadmin --replace --scope configuration --xml-file /root/configuration.xml'
}
fence_delay_is_set() { typed 1 'pcs stonith update fence-n1 pcmk_delay_max=30s' && mistake "$1" fence-delay delay_removed; }
one_file_is_changed() { typed 2 "sed -i 's/qdisk {/&\npath_timeout: 99s/' $conf; qdisk-tool reload" && mistake "$1" differs file_copied 2; }
package_for_pcs_is_missing() { typed "$1" 'dpkg --remove qdisk-pcs' && mistake "$1" pcs-package package_installed "$1"; }
daemon_is_left_off() { typed 2 'systemctl stop qdiskd' && mistake 1 node-absent daemon_started 2; }

# ---- Events that take a node down. The others must keep running, as "status" has predicted. ----

is_fenced() { # NODE OBSERVER
	! node_on "$1" && machine "$2" crm_mon -1 --output-as=xml | grep "<node name=\"n$1\".* online=\"false\".* unclean=\"false\"" > "$M/seen"
}
dies() { machine_off "$1" && await is_fenced "$1" "$(others "$1" | head -n 1)" && await service_runs > "$M/seen"; }
power_fails() { dies "$1" && machine_on "$1"; }
reboots() { machine_reboot "$1"; }
corosync_is_upgraded() { typed "$1" '/var/lib/dpkg/info/corosync.postinst configure 3.0'; }
is_stopped_by_pcs() { typed "$1" 'pcs cluster stop --force' && await service_runs > "$M/seen" && typed "$1" 'pcs cluster start'; }
is_stopped_by_crmsh() { typed "$1" 'crm cluster stop' && await service_runs > "$M/seen" && typed "$1" 'crm cluster start'; }
is_reinstalled() {
	dies 2 && mv "$M/n2/upper/root/samples" "$M/samples.$SECONDS" && rm -r "$M/n2" && installed 2 &&
		page admin "Reinstalling a node" && nodes_authenticate 2
}
# The disconnected node loses even if it is the master, because its link has no carrier.
cable_is_pulled() {
	in_switch ip link set "port$1" down
	await is_fenced "$1" "$(others "$1" | head -n 1)" && await service_runs > "$M/seen" && machine_on "$1"
}
power_of_all_fails() {
	local n
	for n in "${members[@]}"; do machine_off "$n"; done
	for n in "${members[@]}"; do machine_on "$n" || return 1; done
}

# ---- Days ----

free=(token heuristic votes another_disk disk_is_lost_for_good nodes_change host_is_renamed package_is_upgraded_on_all
	package_is_purged_and_installed daemon_is_started_by_hand daemon_is_killed maintenance
	reboot_is_off fencing_is_off quorum_is_ignored fence_devices_are_deleted fence_delay_is_set one_file_is_changed
	package_for_pcs_is_missing daemon_is_left_off)
all=("${free[@]}" nodes_change another_disk power_fails reboots corosync_is_upgraded is_stopped_by_pcs is_reinstalled
	is_stopped_by_crmsh cable_is_pulled power_of_all_fails)
steps_of() {	# SEED
	RANDOM=$1
	for _ in {1..10}; do echo "${all[RANDOM % ${#all[@]}]}:$((RANDOM % 3 + 1))"; done
}
mapfile -t tasks < <(printf '%s\n' "${all[@]}" | awk '!seen[$0]++')
pairs_of() {	# TASK
	local other
	echo "$1:1"
	for other in $(printf '%s\n' "${tasks[@]}" | sed -n "/^$1\$/,\$p"); do
		[ "$other" = "$1" ] || echo "$other:$((RANDOM % 3 + 1))"
		echo "$1:$((RANDOM % 3 + 1))"
	done
}
step() {	# TASK NODE
	case $1 in
	nodes_change) if [ ${#members[@]} = 2 ]; then spares "1 2" node_more; else spares "1 2" node_less; fi ;;
	is_reinstalled) spares "$(others 2)" "$1" ;;
	power_of_all_fails) spares "" "$1" ;;
	*) if [[ " ${free[*]} " = *" $1 "* ]]; then spares "${members[*]}" "$@"; else spares "$(others "$2")" "$@"; fi ;;
	esac
}
steps() {	# TASK:NODE...
	local one
	for one; do
		diag "step $one"
		step "${one%:*}" $(((${one#*:} - 1) % ${#members[@]} + 1)) || return 1
	done
}
# Create the cluster. A clone runs on every node, because Pacemaker may skip fencing a node that it
# has not seen join if no resource runs there. The token timeout is made explicit and independent of
# the number of nodes, because the tasks edit it and the nodelist manually.
first_day() {
	local n
	installed 1 && installed 2 && installed 3 &&
		cluster_create 1 2 && typed 1 'qdisk-tool set token=3000 token_coefficient=0 --yes' &&
		typed 1 'pcs resource create service ocf:pacemaker:Dummy' && typed 1 'pcs resource create each ocf:pacemaker:Dummy clone' &&
		mistake 1 power-key line_added 1 && settles
}
# day NAME COMMAND...: run one test. Each depends on the previous one, so a failure ends the script.
day() {
	local n
	check "$@"
	[ "$tap_failed" != 0 ] || return 0
	sed 's/^/# /' "$M/seen"
	for n in 1 2 3; do
		{ machine $n qdisk-tool status; machine $n ps -e -o pid,stat,cmd; machine $n journalctl -n 90 --no-hostname -u qdiskd -u corosync; } 2>&1 | sed "s/^/# n$n: /"
	done
	tap_done
	exit 1
}

machines_begin "$root.managers/upper:$root" || exit 99
RIG_ST=$M
spare_disk_add || exit 99
touch "$M/samples" "$M/seen"
power_switch &
trap 'kill '$!'; machines_end' EXIT
[ -n "${DAYS:-}${PAIRS:-}${STEPS:-}" ] || DAYS=$RANDOM
[ "${PAIRS:-}" != all ] || PAIRS=${tasks[*]}
diag "DAYS='${DAYS:=}' PAIRS='${PAIRS:=}' STEPS='${STEPS:=}'"
day cluster_runs first_day
# shellcheck disable=SC2046,SC2086	# lists of words
{
	for seed in $DAYS; do day "day_$seed" steps $(steps_of "$seed"); done
	for task in $PAIRS; do day "pairs_of_$task" steps $(pairs_of "$task"); done
	[ -z "$STEPS" ] || day given_steps steps $STEPS
}
tap_done
