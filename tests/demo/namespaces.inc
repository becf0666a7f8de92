# shellcheck shell=bash disable=SC2034	# demo.sh uses the variables
# SPDX-License-Identifier: BSD-3-Clause
# namespaces.inc: the backend of demo.sh that runs the nodes in the test rig, as root.

cluster_enter "$@"

disk=/dev/qlun
disk_attribute='label="demo"'
heuristic="qdisk-ping $ROUTER"
about_heuristic="The heuristic pings the router."
about_nodes=("Three real corosync nodes run in namespaces on this machine. Each has its own"
	"network link, fence device and path to one shared disk. Your disks and"
	"networks are not touched.")
about_next="Next:"

nodes_start() {
	local n
	rig_start "$@" lun=faulty
	router_start
	for n in $(all_nodes); do packages_install "$n"; done
}
