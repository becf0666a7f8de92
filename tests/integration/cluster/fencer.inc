# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# fencer.inc: helpers for clusters whose fence devices are all in Pacemaker's CIB. There is no
# cluster.conf, and the timings are the defaults. See lib/rig/fence_switch for the devices' faults.
# A device cuts the power two seconds after it has accepted the command.

# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"

SWITCH_ADDRESS=$RIG_NET.110

# --- the cluster

# fencer_rig_start NODES SETTINGS [key=value...]: boot the nodes with these lines in the section qdisk of
# corosync.conf, and install fence_switch. No daemon is started.
fencer_rig_start() {
	local n
	cluster_start "$1" token=3000 lag=2 default_times=1 votes=$(($1 - 1)) fence=none transport=udpu "${@:3}"
	qdiskd_without_cluster_conf
	corosync_conf_only "label: rig;$2"
	in_switch ip link set br0 address 02:51:44:00:02:00 # otherwise it follows the ports
	in_switch ip addr add "$SWITCH_ADDRESS/24" dev br0
	for n in $(all_nodes); do node_exec "$n" install -m 755 "$RIG_DIR/fence_switch" /usr/sbin; done
	: > "$RIG_ST/switch.log"
}

# pdu_device ID NODE [name=value...]: print a fence device that switches the node's power.
pdu_device() {
	primitive "$1" stonith:fence_switch label="$1" ip="$SWITCH_ADDRESS" sock="$RIG_ST/power.sock" \
		port="n$2" pcmk_host_list="n$2" "${@:3}"
}

# fencer_restore: start whatever is not running, and wait until Pacemaker is idle. qdiskd starts only
# after corosync has formed the membership. Otherwise it could not know whether corosync counts a
# vote of its previous incarnation.
fencer_restore() {
	local n
	rig_heal
	for n in $(all_nodes); do
		node_on "$n" || node_boot "$n"
		node_exec "$n" ip route flush type blackhole
		service_pid corosync "$n" > /dev/null || corosync_start "$n"
	done
	await $((3 * (RIG_MEMBERSHIP_S + RIG_VOTE_EXPIRY_S))) all_are_members
	cluster_restore
	for n in $(all_nodes); do service_pid pacemakerd "$n" > /dev/null || pacemaker_start "$n"; done
	# shellcheck disable=SC2046	# a list of nodes
	await 180 pacemaker_online $(all_nodes)
	pacemaker_settles 1
}
all_are_members() {
	local n
	for n in $(all_nodes); do [[ $(node_view "$n") == *" $(all_members)" ]] || return 1; done
}
pacemaker_settles() { node_exec "$1" timeout 180 crm_resource --wait > /dev/null; }

# startup_fence_delay_set VALUE: add the setting to each corosync.conf, for the next start of corosync.
startup_fence_delay_set() { sed -i "s/^\s*qdisk {/&\nstartup_fence_delay: $1/" "$RIG_ST"/n?/corosync.conf; }

switch_faults_clear() { rm -f "$RIG_ST"/{refuses,hangs,holds,slow}.* "$RIG_ST"/power-{broken,slow}; }

# --- observations

# tool NODE ARGUMENT...: run qdisk-tool, and save its output for "output_has".
tool() {
	local code=0
	node_exec "$1" timeout 180 "$RIG_BUILD/qdisk-tool" "${@:2}" > "$RIG_ST/output" 2>&1 || code=$?
	sed 's/^/# /; 12q' "$RIG_ST/output"
	return $code
}
output_has() { grep -q -- "$1" "$RIG_ST/output"; }

cib_file_has() { node_exec "$1" grep -q -- "$2" /var/lib/pacemaker/cib/cib.xml; }

# switch_log_clear: forget the calls of fence_switch so far.
# switch_called PATTERN: succeed if a line "NODE LABEL ACTION" of a later call matches.
# switchings: print the later calls that switch the power, as "LABEL ACTION, LABEL ACTION".
switch_log_clear() { : > "$RIG_ST/switch.log"; }
switch_called() { grep -qE -- "$1" "$RIG_ST/switch.log"; }
switchings() { awk '$3 ~ /^(on|off|reboot)$/ { printf "%s%s %s", n++ ? ", " : "", $2, $3 }' "$RIG_ST/switch.log"; }
switchings_are() { [ "$(switchings)" = "$1" ] || { diag "the devices were called for: $(switchings)"; return 1; }; }

# requests_of NODE: print how many requests to fence a node Pacemaker's fencer on NODE has ever
# received from stonith_admin. Pacemaker's own requests come from its controller.
requests_of() { grep -c 'Client stonith_admin.* wants to fence' "$RIG_ST/n$1/pacemaker.log" || :; }

# fencing_is_over NODE: succeed if neither qdiskd nor Pacemaker on the node has a fencing in
# progress. A test waits for this before it counts the operations.
fencing_is_over() {
	local history
	status_is "$1" '.fencing | length' 0 &&
		history=$(node_exec "$1" timeout 30 stonith_admin --output-as=xml --history '*' --verbose) &&
		[[ $history != *'status="pending"'* ]]
}
