#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2119,SC2317	# arguments are optional; called by name
# unfencing.sh: add-disk and remove-disk edit no fence device if that would restart services.
# Some scenarios use CIB files. In the others, Pacemaker runs a web server for a client.
# shellcheck source=tests/integration/cluster/configuration/pair.inc
. "$(dirname "$0")/pair.inc"
pacemaker_needed busybox
cluster_enter "$@"

# ---- With a running Pacemaker ----

# The client has no short timeout, so that it does not mistake a busy machine for a gap.
client_start() {
	in_switch ip addr add "$RIG_NET.253/24" dev br0
	rig_spawn nsenter -t "$RIG_SWITCH" -n -- sh -c "while sleep 0.05; do
		busybox wget -Y off -qO- http://$RIG_NET.1/; done >> $RIG_ST/page.log 2>&1"
}
pages() { grep -c '^served by n1' "$RIG_ST/page.log"; }
pages_exceed() { [ "$(pages)" -gt "$1" ]; }
service_settles() {
	node_exec 1 crm_resource --wait --timeout 120s
	await 60 pages_exceed "$(pages)"
}

service_starts() {
	local n
	manager_is crm
	pair_starts
	for n in 1 2; do
		node_exec $n install -D -m 755 "$RIG_DIR/ocf_web" /usr/lib/ocf/resource.d/rig/web
	done
	mkdir "$RIG_ST/www"
	{
		fence_device meta_provides=unfencing pcmk_delay_max=5s
		primitive web ocf:rig:web root="$RIG_ST/www"
		prefers web 1 INFINITY
	} | pacemaker_configure
	pacemaker_start 1 2
	await 120 pacemaker_online 1 2
	await 120 resource_runs web 1
	node_exec 1 cibadmin --query --xpath "//nvpair[@name='#node-unfenced']" > /dev/null
}

# The ID of the last start also reveals a restart between two requests of the client.
last_start() {
	node_exec 1 cibadmin --query > "$RIG_ST/live.xml"
	xml_values "$RIG_ST/live.xml" "//*[@operation_key='web_start_0']/@call-id" | grep .
}

# client_sees_no_gap ARGUMENT...: run qdisk-tool.
client_sees_no_gap() {
	local lines start
	service_settles
	lines=$(wc -l < "$RIG_ST/page.log")
	start=$(last_start)
	live_cib=1 succeeds "$@" --yes
	service_settles
	sed "1,${lines}d" "$RIG_ST/page.log" > "$RIG_ST/requests"
	refute grep -v '^served by n1' "$RIG_ST/requests"
	[ "$(last_start)" = "$start" ]
}

add_does_not_interrupt_the_service() {
	service_starts
	client_sees_no_gap add-disk /dev/qlun
	vote_is_counted
	output_has 'fence device fence keeps its delay'
}

remove_does_not_interrupt_the_service() {
	manager_is crm
	node_exec 1 crm_resource --resource fence --delete-parameter pcmk_delay_max > /dev/null
	client_sees_no_gap remove-disk
	await 15 pair_has_no_device
	output_has 'You can set pcmk_delay_max=15s later'
}

# ---- With CIB files ----

# Each of these prints a CIB's resources. The device "fence" gets the arguments as its parameters.
with_template() {
	primitive keys stonith:fence_scsi meta_provides=unfencing | sed 's/primitive/template/'
	primitive fence stonith:fence_scsi "$@" | sed "s/class=.*'>/template='keys'>/"
}
beside_unfencing() {
	primitive keys stonith:fence_scsi meta_provides=unfencing
	primitive fence stonith:fence_ipmilan "$@"
}
with_service() {
	primitive fence stonith:fence_ipmilan "$@"
	primitive service ocf:pacemaker:Dummy
}
in_group() { with_service "$@" | group both; }
with_order() { with_service "$@"; echo "<rsc_order id='order' first='fence' then='service'/>"; }
with_order_after_its_group() {
	{ primitive fence stonith:fence_ipmilan "$@"; primitive next stonith:fence_ipmilan; } |
		group devices
	primitive service ocf:pacemaker:Dummy
	echo "<rsc_order id='order' first='next' then='service'/>"
}
with_shared_parameters() { with_service "$@" | sed "s/id='service-params'/id-ref='fence-params'/"; }

device_is_kept() {	# RESOURCES
	manager_is none
	"$1" | cib_write
	leaves_steps remove-disk --yes
	output_has 'no delay is added to the fence device fence'
	"$1" pcmk_delay_max=5 | cib_write
	succeeds add-disk --yes
	output_has 'fence device fence keeps its delay'

	# The scheduler check must object to the edit that add-disk has avoided.
	sed -i /pcmk_delay_max/s/5/0/ "$RIG_ST/cib.xml"
	refute cib_edit_is_harmless > "$RIG_ST/output"
	output_has 'causes .*_stop_0'
}
device_with_unfencing_template_is_kept() { device_is_kept with_template; }
power_device_beside_unfencing_is_kept() { device_is_kept beside_unfencing; }
device_in_the_group_of_a_service_is_kept() { device_is_kept in_group; }
device_ordered_before_a_service_is_kept() { device_is_kept with_order; }
device_ordered_through_its_group_is_kept() { device_is_kept with_order_after_its_group; }
device_with_shared_parameters_is_kept() { device_is_kept with_shared_parameters; }

saved_delay_is_not_restored_once_unfencing_is_used() {
	beside_unfencing meta_qdisk-saved-delay=5 | cib_write
	leaves_steps remove-disk --yes
	output_has 'You can set delay=5 '
}

pair_gets_the_disk() {
	manager_is crm
	pair_starts
	add_succeeds
}

pair_rig_start
scenario pair_gets_the_disk
scenario device_with_unfencing_template_is_kept
scenario power_device_beside_unfencing_is_kept
scenario device_in_the_group_of_a_service_is_kept
scenario device_ordered_before_a_service_is_kept
scenario device_ordered_through_its_group_is_kept
scenario device_with_shared_parameters_is_kept
scenario saved_delay_is_not_restored_once_unfencing_is_used
client_start
scenario add_does_not_interrupt_the_service
scenario remove_does_not_interrupt_the_service
tap_done
