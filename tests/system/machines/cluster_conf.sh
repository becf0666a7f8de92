#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Follows "A CLUSTER FROM CLUSTER.CONF" in qdisk-setup(7) on fresh Debian machines. A client of the web
# server then judges the four classic uses of a quorum disk: no fence race and no fence loop, the owner
# of the service wins, only fit nodes get the service, and last man standing. Needs root. Prints TAP.
# Corosync has its own network. The client, the router and the BMCs are on the other one.
#
# Environment: RELEASE  Debian release (default trixie); run build.sh for it first
set -u -o pipefail
cd "$(dirname "$0")/../../.." || exit 99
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
machines_or_skip web pcs pacemaker-cli-utils apache2 wget e2fsprogs kmod
conf=/etc/cluster/cluster.conf

# ---- The guide ----

all_nodes() { echo 1 2; }
node_on() { [ -e "$M/n$1/pid" ]; }
page_run_command() {
	local command=${2/mapper\/quorum/quorum}
	case $command in
	'scp -rp n1:/etc/cluster /etc') etc_copy cluster "$1" ;;
	*) machine "$1" timeout 300 sh -c "${command/mapper\/data/spare}" <<< yes ;;
	esac
}
# guide SECTION [N]: run the commands of this section. N is the node for the prompt "#".
guide() { RIG_ST=$M page_follow "${2:-1}" qdisk-setup.7 "$1"; }

node_install() {
	power_agent "$1" secret
	cp "$debs"/{qdisk,cman-compat,libcman3}_*.deb "$M/n$1/upper/root/" && machine_on "$1" &&
		on "$1" 'dpkg -i /root/*.deb > /dev/null; systemctl disable --now pcsd pcsd-ruby 2> /dev/null
			{ echo 127.0.0.1 localhost; seq 3 | sed "s/.*/198.51.100.& n&/"; } > /etc/hosts'
}

# ---- The client, which is also the router ----

# The page is a link on the shared file system, and shows the name of the node that serves it.
page_get() {
	in_switch timeout 20 bash -c 'exec 3<> /dev/tcp/192.0.2.100/80
		printf "GET /node HTTP/1.0\r\n\r\n" >&3 && tail -n 1 <&3' 2> /dev/null
}
served_by() { [ "$(page_get)" = "n$1" ]; }

# served_until N COMMAND...: node N must answer every request until the command succeeds.
served_until() {
	local end=$((SECONDS + 300))
	while served_by "$1"; do
		if "${@:2}"; then return 0; fi
		[ $SECONDS -lt $end ] || { diag "deadline passed: ${*:2}"; return 1; }
		sleep 0.5
	done
	diag "n$1 has not answered a request"
	return 1
}
time_has_come() { [ $SECONDS -ge "$1" ]; }
served_for() { served_until "$1" time_has_come $((SECONDS + $2)); }

# ---- The state of the nodes ----

is_off() { [ ! -e "$M/n$1/power" ]; }
has_no_carrier() { [ "$(machine "$1" cat "/sys/class/net/$2/carrier")" = 0 ]; }
shows() { machine "$1" cman_tool status 2> /dev/null | grep -- "$2" > /dev/null; }
has_color() { machine "$1" attrd_updater -Q -n qdisk-health 2> /dev/null | grep "value=\"$2\"" > /dev/null; }
is_safe() { [ "$(machine "$1" qdisk-tool status --get safe 2> /dev/null)" = true ]; }
fencings_are() { [ "$(cat "$M"/n?/upper/root/power.log 2> /dev/null | grep -c began)" = "$1" ]; }

# is_whole N...: wait until these nodes, which are all that are configured, could take over.
is_whole() {
	local n
	for n; do
		await shows "$n" "^Total votes: $((2 * $# - 1))$" && await has_color "$n" green &&
			await is_safe "$n" || return 1
	done
}

# prefer N: from now on, Pacemaker returns the service to this node whenever it may.
prefer() {
	machine 1 cibadmin --modify --allow-create --scope constraints \
		--xml-text "<rsc_location id='home' rsc='web' node='n$1' score='1000'/>" && await served_by "$1"
}

# ---- The scenarios, of which each continues the previous one ----

guide_leads_to_three_votes() {
	node_install 1 && node_install 2 && guide "Labeling the disk" || return 1
	sed -n '/^<cluster /,/^<\/cluster>/p' man/qdisk-setup.7 | machine 1 tee $conf > /dev/null &&
		guide "Starting the cluster" && await shows 1 '^Total votes: 3$'
}

guide_leads_to_a_web_server() {
	on 1 'mkdir /root/pages; ln -s /etc/hostname /root/pages/node; mkfs.ext4 -q -d /root/pages /dev/spare' &&
		guide "Giving Pacemaker the service" && is_whole 1 2 && prefer 1 && fencings_are 0
}

guide_leads_to_a_failover() {
	local begun=$SECONDS
	machine_off 1
	await served_by 2 || return 1
	diag "the client has waited for $((SECONDS - begun)) s"
	fencings_are 1 && await shows 2 '^Total votes: 2$' && guide "Trying a failover" 2
}

leave_is_refused_while_pacemaker_runs() {
	! on 2 'cman_tool leave' && output_has 'Pacemaker is running' && shows 2 '^Total votes: 2$' && served_by 2
}

# n2 is the master, and would win if the service did not count. Both nodes can reach the BMCs,
# but only n2 keeps the carrier of its heartbeat link.
owner_wins_a_partition_without_a_fence_race() {
	machine_on 1 && is_whole 1 2 && await served_by 1 && await owner_is_known 1 && await owner_is_known 2 &&
		[ "$(machine 1 qdisk-tool status --get master)" = 2 ] || return 1
	in_switch ip link set heartbeat1 down && await has_no_carrier 1 eth1 &&
		served_until 1 is_off 2 && served_for 1 5 && fencings_are 2
}
owner_is_known() { [ "$(machine "$1" qdisk-tool status --get pacemaker.serving)" = 1 ]; }

# The wait covers an election, vote_expiry_wait, and Pacemaker's startup fencing.
loser_boots_without_a_fence_loop() {
	machine_on 2 && served_for 1 90 && shows 2 'Activity blocked' && fencings_are 2 &&
		machine 2 systemctl -q is-active pacemaker &&
		in_switch ip link set heartbeat1 up && is_whole 1 2 && fencings_are 2
}

# n1 loses its client cable. The service must move without a reboot or a fencing.
only_the_fit_node_gets_the_service() {
	local boots begun=$SECONDS
	boots=$(cat "$M"/n[12]/boot)
	in_switch ip link set port1 down && await has_no_carrier 1 eth0 && await served_by 2 ||
		return 1
	diag "the client has waited for $((SECONDS - begun)) s"
	has_color 1 red && served_for 2 45 && in_switch ip link set port1 up && await served_by 1 &&
		[ "$(cat "$M"/n[12]/boot)" = "$boots" ] && fencings_are 2
}

cluster_leaves_and_joins_with_a_third_node() {
	local n
	for n in 2 1; do on $n 'systemctl stop pacemaker; cman_tool leave' || return 1; done
	machine 1 sed -i '
		s|</clusternodes>|<clusternode name="n3" nodeid="3"><fence><method name="power"><device name="bmc3"/></method></fence></clusternode>&|
		s|</fencedevices>|<fencedevice name="bmc3" agent="fence_ipmilan" ip="192.0.2.13" password="secret"/>&|
		s|votes="1"|votes="2"|' $conf
	node_install 3 && on 3 'pcs cluster destroy; systemctl disable --now apache2' &&
		etc_copy cluster 2 && etc_copy cluster 3 || return 1
	for n in 1 2 3; do on $n 'cman_tool join' || return 1; done
	for n in 1 2 3; do on $n 'systemctl start pacemaker' || return 1; done
	is_whole 1 2 3 && on 1 'pcs property set no-quorum-policy=stop' && await served_by 1
}

last_man_standing_serves_the_page() {
	machine_off 2
	served_until 1 shows 3 '^Total votes: 4$' || return 1
	machine_off 1
	await served_by 3 && shows 3 '^Total votes: 3$'
}

state_show() {
	local n
	for n in 1 2 3; do
		node_on $n || continue
		on $n 'qdisk-tool status || :; crm_mon -1A || :; journalctl -n 60 --no-hostname'
	done
}

machines_begin "$root.web/upper:$root" && spare_disk_add && heartbeat_network_add || exit 99
power_switch &
trap 'kill '$!'; machines_end' EXIT
await_pause=1
for name in guide_leads_to_three_votes guide_leads_to_a_web_server guide_leads_to_a_failover \
	leave_is_refused_while_pacemaker_runs owner_wins_a_partition_without_a_fence_race \
	loser_boots_without_a_fence_loop only_the_fit_node_gets_the_service \
	cluster_leaves_and_joins_with_a_third_node last_man_standing_serves_the_page; do
	check $name $name
	[ "$tap_failed" = 0 ] || { state_show; break; }
done
tap_done
