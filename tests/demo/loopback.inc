# shellcheck shell=bash disable=SC2034	# demo.sh and the rig use the variables
# SPDX-License-Identifier: BSD-3-Clause
# loopback.inc: the backend of demo.sh that needs no privileges. A node is a directory, a loopback
# address, and the processes that have loaded loopback.so from that directory (see loopback.c).
#
# This file replaces those functions of the rig that need root. It maintains the same state files,
# so the rig's checks, fence agent and power controller work unchanged.

# --- starting and stopping

# supervisor_start "$@": run the script again as the supervisor, below tini, which adopts and reaps
# the daemons. The supervisor has its own session, so that Ctrl-C cannot interrupt its cleanup, and
# gets SIGTERM however this process ends.
supervisor_start() {
	trap 'trap "" INT TERM HUP; kill $! 2> /dev/null' INT TERM HUP
	DEMO_ROLE=supervisor setsid setpriv --pdeathsig TERM tini -s -- bash "$0" "$@" &
	wait $!
	local status=$?
	until pid_gone $!; do nap 0.1; done # after a signal, the cleanup is still running
	exit $status
}

# supervise "$@": run the script once more, to tell the story. When that ends, or on SIGTERM, remove
# all of its processes and files.
supervise() {
	trap 'trap "" TERM; exit 1' TERM
	RIG_ST=$(mktemp -d /tmp/qdisk-demo.XXXXXX) || exit
	export RIG_ST
	trap 'trap "" TERM; await 60 children_gone 2> /dev/null; rm -rf "$RIG_ST"' EXIT
	DEMO_ROLE=story timeout "${RIG_LIMIT:-1200}" bash "$0" "$@" &
	wait $!
	exit
}

# tree_kill PID...: kill the processes and their descendants. They are stopped first, so that they
# can neither fork nor react to each other's death. A fence agent waits for this, so the function
# starts no program.
tree_kill() {
	local pid file children
	kill -STOP "$@" 2> /dev/null || : # some may have exited
	for pid; do
		for file in "/proc/$pid"/task/*/children; do
			children=()
			read -ra children 2> /dev/null < "$file" || : # the list has no newline
			tree_kill "${children[@]}"
		done
	done
	kill -KILL "$@" 2> /dev/null || :
}

# Kill the children of this script and those that tini has adopted. Succeed if there were none.
children_gone() {
	local pid left=()
	for pid in $(pgrep -P "$$,$PPID"); do
		[ "$pid" = $$ ] || pid_gone "$pid" || left+=("$pid")
	done
	tree_kill "${left[@]}"
	[ ${#left[@]} = 0 ]
}

nodes_start() {
	local n
	RIG_N=$1 RIG_PIDS=
	conf_defaults "${@:2}"
	conf_derive
	touch "$RIG_ST"/{events,fence.log}
	head -c 256 /dev/urandom > "$RIG_ST/authkey"
	mkdir "$RIG_ST/bin"
	ln -s "$RIG_DIR/fence_rig" "$RIG_ST/bin"
	ln -s /bin/true "$RIG_ST/bin/journalctl" # "qdisk-tool why" must not read the host's journal
	RIG_SWITCH='' power_start # there is no switch from which to unplug a node
	for n in $(all_nodes); do
		node_create "$n"
		node_boot "$n"
	done
}

# --- nodes

node_create() {
	local D=$RIG_ST/n$1
	mkdir -p "$D"/{etc/{cluster,corosync/uidgid.d},proc/self,var/{lib/corosync,log/cluster}}
	ln -s "$RIG_BUILD/tests/demo/loopback.so" "$D"
	ln -s ../run "$D/var/run"
	# scenario_save looks for the logs under these names.
	ln -s var/log/cluster/corosync.log "$D/corosync.log"
	ln -s var/log/cluster/qdiskd.log "$D/qdiskd.out"
	cp "$RIG_ST/authkey" "$D/etc/corosync"
	printf 'uidgid {\n\tuid: %s\n}\n' "$UID" > "$D/etc/corosync/uidgid.d/demo"
	# qdiskd accepts a file only on NFS, because it must be coherent between hosts. On a single
	# host, any file system is.
	awk '$1 == "mnt_id:" { print $2, "1 0:0 / / rw - nfs4 demo:/ rw,hard" }' \
		/proc/self/fdinfo/0 < "$RIG_ST" > "$D/proc/self/mountinfo"
}

cluster_conf_install() {
	sed -E "s|nodeid=\"([0-9])\"|& address=\"$RIG_NET.\1\"|; s|fence_rig|$RIG_ST/bin/&|
		s|<clusternodes>|<logging to_syslog=\"no\"/>&|" \
		> "$RIG_ST/n$1/etc/cluster/cluster.conf"
}

node_exec() {
	! node_off "$1" || return 125
	env -i PATH="$RIG_ST/bin:$RIG_BUILD:$PATH" QDISK_REBOOT=deny \
		LD_PRELOAD="$RIG_ST/n$1/loopback.so" "${@:2}"
}

# node_run NODE: run the node until the process in nN/pid, which stands for its power supply, is
# killed. Then kill its daemons, and record its death as chassis.sh does.
node_run() {
	local D=$RIG_ST/n$1 supply
	sleep infinity &
	supply=$!
	echo $supply > "$D/pid"
	# shellcheck disable=SC2016	# for the shell in the node
	node_exec "$1" sh -c '"$@" & echo $! > "$0"' "$D/run/sampler.pid" \
		"$RIG_BIN/sampler" "$1" "$D/samples"
	touch "$D/corosync.exit" # makes assert_no_split_brain require samples of this node
	touch "$D/booted"
	wait $supply || :
	# shellcheck disable=SC2046	# a list of words
	tree_kill $(grep -hs . "$D"/run/*.pid) # an evicted corosync may just be removing its file
	echo "$(rig_now) n$1 dead power" >> "$D/samples"
	mark "n$1 death power"
	rm "$D/booted" "$D/pid"
}

node_boot() {
	local D=$RIG_ST/n$1
	rm -rf "${D:?}"/{run,dev/shm}
	mkdir -p "$D"/{run,dev/shm} "$D${RIG_BUILD%/*}"
	ln -sfn "$RIG_BUILD" "$D$RIG_BUILD" # it may be below the host's /var or /run
	touch "$D$router_file"
	node_run "$1" >> "$D/console" 2>&1 &
	disown
	await 60 node_on "$1"
}

# --- faults

node_power_cut() {
	local n
	for n; do kill -KILL "$(< "$RIG_ST/n$n/pid")"; done
	for n; do await 30 node_off "$n"; done
}

# lun_path NODE ok|err: repair or break the node's path to the disk.
lun_path() {
	if [ "$2" = ok ]; then rm "$RIG_ST/n$1/disk-lost"; else touch "$RIG_ST/n$1/disk-lost"; fi
}

# rig_split GROUP GROUP: partition the network. The router stays with the first group.
rig_split() {
	local a b
	for b in $2; do
		for a in $1; do
			touch "$RIG_ST/n$a/drop-$RIG_NET.$b" "$RIG_ST/n$b/drop-$RIG_NET.$a"
		done
		rm "$RIG_ST/n$b$router_file"
	done
}

rig_heal() {
	local n
	for n in $(all_nodes); do touch "$RIG_ST/n$n$router_file"; done
	rm "$RIG_ST"/n?/drop-*
}

# --- the setup

PATH=$PATH:/usr/sbin:/sbin
# The dynamic linker skips a library that it cannot load. The nodes would then use the host's files.
if [ "$(LD_PRELOAD=$RIG_BUILD/tests/demo/loopback.so uname -n)" != demo ]; then
	echo "The demo cannot load loopback.so. Start it with 'make demo'." >&2
	exit 1
fi
case ${DEMO_ROLE:-} in
story) ;;
supervisor) supervise "$@" ;;
*) supervisor_start "$@" ;;
esac
set -u
umask 077
# Under a small limit on locked memory, mlockall(2) could succeed and make later allocations fail.
ulimit -l 0
RIG_NET=127.$((1 + RANDOM % 254)).$((RANDOM % 256)) # keeps concurrent demos apart

router_file=/run/router-is-up
disk=$RIG_ST/lun.img
disk_attribute="device=\"$disk\""
heuristic="test -e $router_file"
about_heuristic="The heuristic tests a file that stands for the router."
about_nodes=("Three real corosync nodes run on this machine's loopback interface. Without"
	"privileges, the demo leaves out the block device, the network links and the"
	"router: a preloaded library presents a local file as a disk on NFS, separates"
	"the nodes and injects the faults. Your disks and networks are not touched.")
about_next="With full root privileges, you can also try:"
