#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# command.sh: the commands of the playground. start.sh links each of their names to this script.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$RIG_DIR/../../integration/cluster/cluster.sh"
# shellcheck source=tests/lib/rig/faults.sh
. "$RIG_DIR/faults.sh"
# shellcheck source=tests/integration/service/clusters.inc
. "$RIG_DIR/../../integration/service/clusters.inc"

help_print() {
	cat <<-END

		The nodes n1 and n2 share a quorum disk. Pacemaker runs a web server at
		http://$WEB_ADDRESS/ on one of them. A fenced node boots and rejoins.

		  n1 COMMAND, n2 COMMAND   run a command on that node, for example:
		                             n1 cman_tool status      n1 crm_mon -1
		                             n2 qdisk-tool status     n2 qdisk-tool why
		                             n1 cat /etc/cluster/cluster.conf
		  fail NODE PART           cut the node's power, cable, disk or router
		  restore NODE PART        repair it
		  show                     print the votes and the service
		  live                     watch them until you press Ctrl-C
		  help                     print this text
		  exit                     remove the cluster

		Any other command runs as root on your own machine. To begin, try:

		  fail n1 cable; live

	END
}

die() {
	echo "$*" >&2
	exit 1
}

# on_node NODE COMMAND...
on_node() {
	[ $# -gt 1 ] || die "usage: n$1 COMMAND, such as: n$1 cman_tool status"
	[ ! -e "$RIG_ST/n$1/failed.power" ] || die "n$1 has no power; try: restore n$1 power"
	node_on "$1" || die "n$1 is off; if it does not boot by itself, try: restore n$1 power"
	node_exec "$@"
}

# part_change fail|restore NODE PART
part_change() {
	[[ ${*:2} =~ ^n[12]\ (power|cable|disk|router)$ ]] || die "usage: $1 n1|n2 power|cable|disk|router"
	local n=${2#n} marker=$RIG_ST/$2/failed.$3
	if [ "$1" = fail ]; then : > "$marker"; else rm -f "$marker"; fi
	case $1:$3 in
	fail:power) node_reset "$n" ;;
	restore:power) node_boot "$n" ;;
	fail:cable) cable_down "$n" ;;
	restore:cable) cable_up "$n" ;;
	fail:disk) lun_path "$n" err rw ;;
	restore:disk) lun_path "$n" ok ;;
	fail:router) path_cut "$n" "${ROUTER##*.}" ;;
	restore:router) path_restore "$n" "${ROUTER##*.}" ;;
	esac 2> /dev/null || : # a node that is off gets the change when it boots
}

state_print() {
	local server failed
	votes
	server=$(serving_node)
	if [ -n "$server" ]; then server="answers from n$server"; else server="DOES NOT ANSWER"; fi
	failed=$(find "$RIG_ST"/n? -maxdepth 1 -name 'failed.*' | sed 's|.*/\(n.\)/failed.|\1 |' | paste -sd ,)
	failed=${failed:-nothing}
	printf '\n    %-12s %s' "Web server:" "$server" "Failed:" "${failed//,/, }" \
		"Went down:" "n1 $(node_deaths 1 0 | wc -l) times, n2 $(node_deaths 2 0 | wc -l) times"
	echo
}

case ${0##*/} in
n1 | n2) on_node "${0: -1}" "$@" ;;
fail | restore) part_change "${0##*/}" "$@" ;;
show) state_print ;;
live) exec watch -t -n 1 'echo "Press Ctrl-C to return to the shell."; echo; show' ;;
help) help_print ;;
esac
