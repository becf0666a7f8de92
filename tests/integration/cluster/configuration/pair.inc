# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# pair.inc: a pair on which qdisk-tool can add and remove the quorum disk.
# The pair has two_node and expected_votes, as crmsh writes them. Pacemaker does not run; its tools
# work on the file $RIG_ST/cib.xml, if a scenario has created it. Pacemaker's scheduler judges
# each edit of that file. A script that does run Pacemaker sets $live_cib.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/../cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
# shellcheck source=tests/lib/rig/scheduler.sh
. "$RIG_DIR/scheduler.sh"
pacemaker_needed crm_simulate crm_resource crm_diff fence_ipmilan fence_scsi

# manager_is crm|pcs|none
manager_is() {
	node_exec 1 rm -f /usr/sbin/{crm,pcs} /usr/bin/{crm,pcs} /var/lib/pcsd/known-hosts
	[ "$1" = none ] || node_exec 1 install -m 755 "$RIG_DIR/manager_stand_in" "/usr/sbin/$1"
	[ "$1" != pcs ] || node_exec 1 sh -c 'mkdir -p /var/lib/pcsd; echo x > /var/lib/pcsd/known-hosts
		ln -sf /bin/true /usr/sbin/qdisk-pcs'
}

# pair_starts [LINE]: boot a pair without a quorum disk, with this extra line in its quorum section.
pair_starts() {
	local n
	for n in 1 2; do node_off $n || node_power_cut $n; done
	rm -f "$RIG_ST"/{service,manager.log,manager.fails}
	dd if=/dev/zero of="$RIG_LOOP" bs=1M count=8 oflag=direct status=none
	conf_set quorum_extra="two_node: 1${1:+\\n\\t$1}"
	conf_write
	rm "$RIG_ST"/n?/cluster.conf
	node_boot 1 2
	for n in 1 2; do
		node_exec $n rm -f /usr/bin/systemctl # it would report the units of the host, such as sbd
		node_exec $n rm -rf /var/lib/qdisk
		node_exec $n ln -sf "$RIG_ST/n$n/corosync.conf" /etc/corosync/corosync.conf
	done
	corosync_start 1 2
	await 60 nodes_quorate 1,2
	files_remember
}
files_remember() { cat "$RIG_ST"/n[12]/corosync.conf > "$RIG_ST/before"; }
files_are_unchanged() { cat "$RIG_ST"/n[12]/corosync.conf | cmp - "$RIG_ST/before"; }
nothing_was_changed() { files_are_unchanged && [ ! -e "$RIG_ST/manager.log" ] && cmp -n 73728 "$RIG_LUN" /dev/zero; }
pair_has_no_device() {	# [FLAGS]
	local n
	for n in 1 2; do
		quorumtool $n | grep -q "^Flags: *${1:-2Node Quorate}" && ! has_device $n || return 1
		[ "$(quorumtool_value $n 'Expected votes')" = 2 ] || return 1
	done
}

# Do what the stand-in has asked systemd for, on the nodes in $serving.
services_follow() {
	local n action
	action=$(cat "$RIG_ST/service" 2> /dev/null) || return 0
	for n in ${serving-1 2}; do
		if [ "$action" = enable ]; then
			qdiskd_running "$n" || qdiskd_start "$n"
		elif qdiskd_running "$n"; then
			service_signal qdiskd "$n" TERM || :	# it may have exited by itself meanwhile
			await 30 service_ended qdiskd "$n"
		fi
	done
	rm "$RIG_ST/service"
}

cib_remember() { cib_unedited=$(cat "$RIG_ST/cib.xml" 2> /dev/null) || :; }
cib_edit_is_harmless() {
	[[ -n ${cib_unedited:-} && $cib_unedited != "$(cat "$RIG_ST/cib.xml")" ]] || return 0
	edit_disturbs_no_service "$RIG_ST/scheduler" <(echo "$cib_unedited") "$RIG_ST/cib.xml"
}

# tool_start ARG...: run qdisk-tool on node 1 in the background. Its output goes to $RIG_ST/output.
tool_start() {
	local cib=(CIB_file="$RIG_ST/cib.xml")
	[ -z "${live_cib:-}" ] || cib=()
	cib_remember
	# shellcheck disable=SC2016,SC2086 # expanded inside; $launcher is a list of words
	node_exec 1 ${launcher:-} env PATH="$RIG_DIR/cib_file:$RIG_BUILD:$PATH" "${cib[@]}" \
		sh -c 'echo $$ > /run/tool.pid; exec "$@"' sh \
		"$RIG_BUILD/qdisk-tool" "$@" < /dev/null > "$RIG_ST/output" 2>&1 &
	tool_pid=$!
}
tool_has_ended() { services_follow; pid_gone "$tool_pid"; }
# tool_ends STATUS
tool_ends() {
	local status=0
	await 300 tool_has_ended
	wait "$tool_pid" || status=$?
	[ $status = "$1" ] || { sed 's/^/# /' "$RIG_ST/output"; diag "exit status $status"; return 1; }
	cib_edit_is_harmless
}
succeeds() { tool_start "$@"; tool_ends 0; }
fails() { tool_start "$@"; tool_ends 1; }
leaves_steps() { tool_start "$@"; tool_ends 3; }
output_has() { grep -qE -- "$1" "$RIG_ST/output" || { sed 's/^/# /' "$RIG_ST/output"; return 1; }; }

# cib_write [PROPERTY=VALUE]...: create the CIB with the resources on standard input.
cib_write() {
	pacemaker_configure "$@"
	node_exec 1 rm /var/lib/pacemaker/cib/cib.xml
	# A running Pacemaker raises this version itself. The tools cannot patch a CIB with the old one.
	sed -i "s/crm_feature_set='3.0.0'/crm_feature_set='3.0.14'/" "$RIG_ST/cib.xml"
	cib_summary > "$RIG_ST/cib.before"
}
cib_find() { "$RIG_BUILD/qdisk-setup-helper" xpath "$RIG_ST/cib.xml" "$1"; }
# Print the types and all settings, without the IDs and the order of the XML elements.
cib_summary() {
	cib_find //primitive/@type
	paste -d = <(cib_find //nvpair/@name) <(cib_find //nvpair/@value) | sort
}

vote_is_counted() { total_votes_are 1 3 || total_votes_are 2 3; }
add_succeeds() {
	succeeds add-disk /dev/qlun --yes
	vote_is_counted	# at once: add has waited for it
	output_has '^-.*expected_votes: 2'
	refute grep -E 'expected_votes|two_node: 1' "$RIG_ST"/n[12]/corosync.conf
	[ "$(node_exec 2 corosync-cmapctl -g quorum.two_node)" = 'quorum.two_node (u8) = 0' ]	# for sbd
	grep -q "uuid: $(node_exec 1 "$RIG_BUILD/qdisk-setup-helper" uuid /dev/qlun)" "$RIG_ST/n2/corosync.conf"
}

# These tests check order and outcome, not timing. They also disable the split-brain check, because
# two_node allows both nodes to be quorate on their own.
lateness_begin() { :; }
lateness_end() { LATE_MS=0; }
assert_no_split_brain() { :; }
scenario_reset() { :; }

pair_rig_start() {
	rig_start 2 token=3000 default_times=1 votes=1 model=none expected=2 fence=none
	qdiskd_without_cluster_conf
}
