# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# steps.inc: the steps of planned work. The step NAME:ARGUMENT calls step_NAME. A list of nodes is a
# string of digits, such as 21. A step fails unless it has really happened. It adds a node to
# $vacated if it asks for the service to stop there.
# shellcheck disable=SC2034,SC2046,SC2154	# shared with work.sh; lists of nodes

digits() { fold -w 1 <<< "$1"; }
has_disk() { [ "$kind" != none ]; }
runs() { service_pid "$1" "$2" > /dev/null; }	# DAEMON NODE

# nodes_with DAEMON: print the nodes on which it runs.
nodes_with() {
	local n
	for n in $(all_nodes); do ! runs "$1" "$n" || echo "$n"; done
}

# administer COMMAND...: run the command on the first node that runs Pacemaker.
administer() { node_exec "$(nodes_with pacemakerd | sed -n 1p)" timeout 180 "$@"; }

# ---- Stopping and starting ----

# In maintenance mode, the service must outlive Pacemaker.
pacemaker_leaves() { [ "$maintenance" = on ] || vacated+=$1; }

# The daemons stop and start in systemd's order. The cluster may have fenced the node before.
software_stop() {
	! runs pacemakerd "$1" || pacemaker_stop "$1"
	! runs qdiskd "$1" || step_stop_qdiskd "$1"
	! runs corosync "$1" || corosync_stop "$1"
}
software_start() {
	node_boot "$1"
	runs corosync "$1" || corosync_start "$1"
	step_start_qdiskd "$1"
	runs pacemakerd "$1" || pacemaker_start "$1"
}
machine_stop() { software_stop "$1"; node_off "$1" || node_power_cut "$1"; }

# staggered SECONDS FUNCTION NODES: call the function for each node, that far apart, whether or not
# the previous call has returned.
staggered() {
	local n job jobs=()
	for n in $(digits "$3"); do
		"$2" "$n" &
		jobs+=($!)
		nap "$1"
	done
	for job in "${jobs[@]}"; do wait "$job"; done
}

# stop:NODES stops the cluster software on one node after the other. The machines stay on.
step_stop() {
	local n
	pacemaker_leaves "$1"
	for n in $(digits "$1"); do software_stop "$n"; done
}

# start:NODES switches the machines on if necessary, and starts them three seconds apart.
step_start() { staggered 3 software_start "$1"; }

# shutdown:NODES shuts the machines down at the same time, as a UPS does.
step_shutdown() { vacated+=$1; staggered 0.1 machine_stop "$1"; }

step_reboot() { step_shutdown "$1"; step_start "$1"; }
step_restart() { step_stop "$1"; step_start "$1"; }
step_restart_pacemaker() { pacemaker_leaves "$1"; pacemaker_stop "$1"; pacemaker_start "$1"; }

# These do nothing without a quorum disk.
step_stop_qdiskd() { ! has_disk || truth_inject 'stop|cluster-stop' "$1" qdiskd_stop "$1"; }
step_start_qdiskd() {
	if has_disk && ! runs qdiskd "$1"; then
		qdiskd_start "$1"
		await 150 node_exec "$1" test -S /run/qdiskd/control.sock
	fi
}
step_restart_qdiskd() { step_stop_qdiskd "$1"; step_start_qdiskd "$1"; }

# gap:SECONDS leaves the cluster alone.
step_gap() { nap "$1"; }

# ---- Pacemaker's settings ----

step_standby() {
	vacated+=$1 in_standby+=$1
	administer crm_attribute --node "n$1" --name standby --update on
}
step_unstandby() {
	in_standby=${in_standby//$1/}
	administer crm_attribute --node "n$1" --name standby --update off
}

# These take "on" or "off". A standby that began in maintenance mode takes effect when that ends.
step_maintenance() {
	maintenance=$1 vacated+=$in_standby
	administer crm_attribute --name maintenance-mode --update "$1"
}
step_fencing() { administer crm_attribute --name stonith-enabled --update "$1"; }

# device_role_set NODE ROLE: with cluster.conf, Pacemaker has one device for all nodes.
device_role_set() {
	local device=fence-n$1
	! has_cluster_conf || device=fence
	administer crm_resource --resource "$device" --meta -p target-role -v "$2"
}
step_disable_device() { device_role_set "$1" Stopped; }
step_enable_device() { device_role_set "$1" Started; }

# fence:NODE asks another node to reset it. The machine boots, but does not start the cluster.
# With cluster.conf, it may read its eviction and reset itself before the BMC acts.
step_fence() {
	local causes='unknown|fence-request'
	vacated+=$1 condemned=n$1
	runs qdiskd "$1" || causes+='?'
	truth_inject "$causes" "$1" \
		node_exec "$(nodes_with pacemakerd | grep -vx "$1" | sed -n 1p)" \
		timeout 180 stonith_admin --reboot "n$1"
	[ -n "$(node_deaths "$1" "$since")" ]
}
