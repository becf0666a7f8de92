#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# start.sh: start a pair with a quorum disk, Pacemaker, a web server and simulated BMCs, and open a shell
# in which the user can examine and break it. `make playground` runs this script. Without a terminal, the
# shell reads its commands from standard input. The cluster ends with the shell, as does any rig.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../../integration/cluster/cluster.sh"
# shellcheck source=tests/lib/rig/pacemaker.sh
. "$RIG_DIR/pacemaker.sh"
# shellcheck source=tests/lib/rig/bmc.sh
. "$RIG_DIR/bmc.sh"
# shellcheck source=tests/integration/service/clusters.inc
. "$(dirname "$0")/../../integration/service/clusters.inc"
# shellcheck source=tests/demo/demo.inc
. "$(dirname "$0")/../demo.inc"
[ -c /dev/fuse ] || { echo "The playground needs /dev/fuse. Run 'modprobe fuse' as root." >&2; exit 1; }
RIG_LIMIT=0 # no limit
cluster_enter "$@"
demo_begin

here=$(cd "$(dirname "$0")" && pwd)
TRANSPORT=knet LUN=faulty POWER_WAIT=0
stanza="<quorumd label=\"rig\" path_timeout=\"15\" reboot=\"0\">
<heuristic program=\"qdisk-ping $ROUTER\" interval=\"1\" tko=\"3\"/></quorumd>"

pair_start() {
	local n
	nodes_boot 2
	router_start
	mkqdisk_in 1 -y -c /dev/qlun -l rig > /dev/null
	guide_resources 1 | pacemaker_configure stonith-timeout=60s no-quorum-policy=freeze
	for n in 1 2; do
		packages_install $n
		cluster_conf_print "$stanza" | xmllint --format - | cluster_conf_install $n
		node_exec $n install "$here/systemctl.sh" /usr/bin/systemctl
		ln -s "$here/boot.sh" "$RIG_ST/n$n/boot.local"
		node_respawn $n 1
		node_spawn $n "$here/boot.sh" 0 >> "$RIG_ST/n$n/console" 2>&1
	done
	: > "$RIG_ST/page.log"
	rig_spawn nsenter -t "$RIG_SWITCH" -n -- "$RIG_BIN/fetch" "$WEB_ADDRESS" 80 "$RIG_ST/page.log"
	await 180 pacemaker_online 1 2
	await 180 served_by 1
	node_exec 1 crm_attribute --type rsc_defaults --name resource-stickiness --update 100
	for n in 1 2; do await 90 status_is $n .safe true; done
}

commands_install() {
	local name
	mkdir "$RIG_ST/bin"
	for name in n1 n2 fail restore show live help; do ln -s "$here/command.sh" "$RIG_ST/bin/$name"; done
	PATH=$RIG_ST/bin:$PATH
	printf '%s\n' 'enable -n help' "PS1='playground# '" 'unset HISTFILE BASH_ENV' \
		'complete -W "n1 n2 power cable disk router" fail restore' > "$RIG_ST/bashrc"
}

manual_install() {
	local page
	export MANPATH=$RIG_ST/man:
	for page in "$here"/../../../man/*.[1-8]; do
		install -D -m 644 -t "$RIG_ST/man/man${page##*.}" "$page"
	done
	# Without man-db, use the viewer of the package mandoc.
	# shellcheck disable=SC2016	# for the shell of the playground
	echo 'command -v man > /dev/null || man() { mman "$@"; }' >> "$RIG_ST/bashrc"
}

echo "Starting two nodes, which takes about half a minute."
pair_start < /dev/null
commands_install
manual_install
"$RIG_ST/bin/help"

# With an empty /run, a "systemctl" or "reboot" that was meant for a node cannot reach this machine's systemd.
mount -t tmpfs playground /run
status=0
BASH_ENV=$RIG_ST/bashrc in_switch bash --rcfile "$RIG_ST/bashrc" || status=$?
echo "The playground now removes its nodes and its disk."
[ -t 0 ] || exit $status
