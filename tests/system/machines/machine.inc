# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# Provides containers ("machines") that run systemd as PID 1, for testing packages, units, reboots
# and power cuts. Source it after tap.sh. Needs root and cgroup2, and mmdebstrap on the first run.
#
# Each machine is a set of namespaces whose root file system is a private overlay on a shared base.
# reboot(2) affects only that machine. The quorum disk is a loop device of the host.

# root_make RELEASE DIR: create a root file system with systemd, corosync and the dependencies of
# the qdisk packages. Like a user's new machine, it runs Debian's sample cluster.
root_make() {
	local unit libaio=libaio1t64
	[ "$1" != bookworm ] || libaio=libaio1
	mmdebstrap --variant=apt --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/doc/*' \
		--include=systemd,systemd-sysv,dbus,iproute2,iputils-ping,procps,corosync,pacemaker,"$libaio",libjson-c5,libxml2 \
		"$1" "$2" || return 1
	# Mask the units that would affect the host or only slow down the boot.
	for unit in systemd-udevd systemd-sysctl systemd-modules-load systemd-timesyncd console-getty \
		e2scrub_reap systemd-networkd-wait-online; do
		ln -sf /dev/null "$2/etc/systemd/system/$unit.service"
	done
	ln -sf /dev/null "$2/etc/systemd/system/getty.target"
}

# root_keep NAME [FUNCTION]: cache a root file system as build/machines/NAME. The function creates it
# from NAME and a directory, and is root_make by default. It runs again if its text changes.
root_keep() {
	local dir=$PWD/build/machines make=${2:-root_make}
	mkdir -p "$dir"
	declare -f "$make" | cmp -s - "$dir/$1.made" || {
		rm -rf "${dir:?}/$1" "$dir/$1".{new,tools,managers,ansible,kernel,web,sbd}
		"$make" "$1" "$dir/$1.new" > "$dir/$1.log" 2>&1 || { tail "$dir/$1.log" >&2; return 1; }
		mv "$dir/$1.new" "$dir/$1"
		declare -f "$make" > "$dir/$1.made"
	}
}

# root_run ROOT SCRIPT: run the script in this root file system, with the host's network.
root_run() {
	# shellcheck disable=SC2016	# the inner shell expands it
	unshare --mount sh -c 'mount -t proc proc "$0/proc" && mount -t devpts devpts "$0/dev/pts" && exec chroot "$0" "$@"' "$1" \
		env -i PATH=/usr/sbin:/usr/bin LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive sh -ec "$2"
}

# root_add ROOT NAME PACKAGE...: install more packages in a cached overlay layer on ROOT. Afterward,
# "ROOT.NAME/upper:ROOT" can be used as a root. The layer is rebuilt if the list changes.
root_add() (
	local root=$1 layer=$1.$2 at=$1.$2/at
	shift 2
	exec 9> "$layer.lock"
	flock 9 # two tests may start at the same time
	[ "$(cat "$layer/ready" 2> /dev/null)" != "$*" ] || return 0
	rm -rf "$layer"
	mkdir -p "$layer/upper" "$layer/work" "$at"
	mount -t overlay layer -o "lowerdir=$root,upperdir=$layer/upper,workdir=$layer/work" "$at" || return 1
	mount -t proc proc "$at/proc"
	cp /etc/resolv.conf "$at/etc/resolv.conf"
	printf '#!/bin/sh\nexit 101\n' > "$at/usr/sbin/policy-rc.d" # keep apt from starting services in the chroot
	chmod 755 "$at/usr/sbin/policy-rc.d"
	# shellcheck disable=SC2016	# the inner shell expands it
	chroot "$at" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive INITRD=No sh -c '
		apt-get -q update && apt-get -q -y --no-install-recommends -o DPkg::Options::=--force-unsafe-io install "$@" &&
		apt-get clean && rm -rf /var/lib/apt/lists' sh "$@" > "$layer/log" 2>&1 && echo "$*" > "$layer/ready"
	rm -f "$at/usr/sbin/policy-rc.d"
	umount -R -l "$at"
	[ -e "$layer/ready" ]
)

# sources_unpack ROOT: create the source archive, and unpack it in ROOT/src for the user "nobody".
sources_unpack() {
	local archive
	archive=$(qdiskd/packages/dist.sh) && mkdir "$1/src" &&
		tar -xf "$archive" -C "$1/src" --strip-components=1 && chown -R nobody: "$1/src"
}

# machines_begin ROOT: create the network switch and the quorum disk. $M is the working directory.
# Everything is removed when the script exits.
machines_begin() {
	M=$(mktemp -d) || return 1
	M_ROOT=$1
	M_CGROUP=$(findmnt -nt cgroup2 -o TARGET | head -n 1)/${M##*/}
	trap machines_end EXIT
	mount -t tmpfs machines "$M" && mkdir "$M_CGROUP" || return 1
	setsid unshare --net sleep infinity < /dev/null > /dev/null 2>&1 &
	M_SWITCH=$!
	until [ "$(readlink "/proc/$M_SWITCH/ns/net")" != "$(readlink /proc/self/ns/net)" ]; do sleep 0.05; done
	# A bridge otherwise takes the MAC address of a port, and changes it when that machine loses
	# power. A BMC with an address on the bridge would then be unreachable until ARP had recovered.
	in_switch ip link add br0 address 52:54:00:77:ff:00 type bridge
	in_switch ip link set br0 up
	truncate -s 4M "$M/lun.img"
	M_LUN=$(losetup --find --show "$M/lun.img")
}
# spare_disk_add: give all machines a second disk, /dev/spare. Call this before they boot.
spare_disk_add() {
	mkdir "$M/dev" && truncate -s 8M "$M/spare.img" && M_SPARE=$(losetup --find --show "$M/spare.img") &&
		cp -a "$M_SPARE" "$M/dev" && ln -s "${M_SPARE##*/}" "$M/dev/spare"
}
# heartbeat_network_add: give each machine N a second adapter, with the address 198.51.100.N and the
# switch port heartbeatN. The first network gets a default router. Call this before they boot.
heartbeat_network_add() {
	in_switch ip link add heartbeat up type bridge &&
		in_switch ip addr add 192.0.2.254/24 dev br0 && : > "$M/heartbeat"
}
in_switch() { nsenter -t "$M_SWITCH" -n -- "$@"; }

machines_end() {
	local n
	for n in "$M"/n*; do
		[ ! -e "$n" ] || machine_off "${n##*/n}"
	done
	kill "$M_SWITCH"
	[ -z "${M_LUN:-}" ] || losetup -d "$M_LUN"
	[ -z "${M_SPARE:-}" ] || losetup -d "$M_SPARE"
	umount -l "$M"
	rmdir "$M"
	find "$M_CGROUP" -depth -type d -exec rmdir {} + 2> /dev/null
} 2> /dev/null

# machine_on N: power on, and wait until it has booted. Files persist across power cycles.
machine_on() {
	local d=$M/n$1
	if [ ! -e "$d/root" ]; then
		mkdir -p "$d/upper/etc" "$d/work" "$d/root"
		echo "n$1" > "$d/upper/etc/hostname"
		printf '127.0.0.1\tlocalhost\n127.0.1.1\tn%s\n' "$1" > "$d/upper/etc/hosts"	# as the installer leaves it
		printf 'a%031x\n' "$1" > "$d/upper/etc/machine-id"
	fi
	rm -f "$d/off"
	{ machine_run "$1"; rm "$d/power"; } < /dev/null >> "$d/console" 2>&1 &
	echo $! > "$d/power"
	machine_up "$1"
}

# has_booted N: succeed if systemd has finished starting the machine, even if a unit has failed.
has_booted() { [[ $(machine "$1" systemctl is-system-running 2> /dev/null) =~ running|degraded ]]; }

# machine_up N [BOOT]: wait until the machine has booted, with a boot ID other than BOOT if that is given.
machine_up() {
	local i
	for ((i = 0; i < 600; i++)); do
		[ "$(cat "$M/n$1/boot" 2> /dev/null)" != "${2:-}" ] && has_booted "$1" && return
		sleep 0.1
	done
	tail -n 20 "$M/n$1/console" | sed 's/^/# /'
	return 1
}

# Boot the machine, and boot it again whenever it requests a reboot, until it is powered off.
machine_run() {
	local n=$1 d=$M/n$1 group=$M_CGROUP/n$1 outer init status
	trap - EXIT
	while :; do
		mkdir -p "$group"
		rm -f "$d/plugged" "$d/waits"
		(
			echo "$BASHPID" > "$group/cgroup.procs"
			exec setsid unshare --fork --pid --mount --uts --ipc --net --cgroup bash -c "$(declare -f machine_boots); machine_boots $n $M $M_ROOT $M_LUN"
		) &
		outer=$!
		until [ -e "$d/waits" ]; do
			[ -e "/proc/$outer" ] || return
			sleep 0.05
		done
		init=$(cat "/proc/$outer/task/$outer/children")
		init=${init%% *}
		in_switch ip link add "port$n" type veth peer name eth0 netns "$init"
		in_switch ip link set "port$n" master br0 up
		if [ -e "$M/heartbeat" ]; then
			in_switch ip link add "heartbeat$n" type veth peer name eth1 netns "$init"
			in_switch ip link set "heartbeat$n" master heartbeat up
		fi
		echo "$init" > "$d/pid"
		cat "$d/boot_id" > "$d/boot"
		: > "$d/plugged"
		status=0
		wait "$outer" || status=$?
		rm -f "$d/pid"
		in_switch ip link del "port$n" 2> /dev/null
		in_switch ip link del "heartbeat$n" 2> /dev/null
		[[ $status = 129 && ! -e $d/off ]] || return # reboot(2) in a PID namespace reports a restart as SIGHUP
	done
}

# Runs in the new namespaces: set up the root, the devices and the network, and start systemd.
machine_boots() {
	local d=$2/n$1 root=$2/n$1/root f
	mount --make-rprivate /
	mount -t overlay machine -o "lowerdir=$3,upperdir=$d/upper,workdir=$d/work" "$root" || exit 1
	mount -t proc proc "$root/proc"
	mount -t sysfs -o ro sysfs "$root/sys"
	mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
	cat /proc/sys/kernel/random/uuid > "$d/boot_id"
	mount --bind "$d/boot_id" "$root/proc/sys/kernel/random/boot_id" # the journal distinguishes boots by this ID
	for f in "$root"/proc/{sysrq-trigger,sys/kernel/sysrq}; do # these would act on the host
		[ ! -e "$f" ] || mount --bind /dev/null "$f" || exit 1
	done
	mount -t tmpfs -o mode=755 dev "$root/dev"
	for f in null zero full random urandom tty; do cp -a "/dev/$f" "$root/dev/"; done
	[ -e "$d/no-lun" ] || cp -a "$4" "$root/dev/"
	ln -s "${4##*/}" "$root/dev/quorum"
	[ ! -d "$2/dev" ] || cp -a "$2/dev/." "$root/dev/"	# further disks
	[ ! -d "$2/shared" ] || mount --mkdir --rbind "$2/shared" "$root/shared"	# files that all machines share
	mkdir "$root/dev/shm" "$root/dev/pts"
	mount -t tmpfs -o mode=1777 shm "$root/dev/shm"
	mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts "$root/dev/pts"
	ln -s pts/ptmx "$root/dev/ptmx"
	ln -s /proc/self/fd "$root/dev/fd"
	mount -t tmpfs -o mode=755 run "$root/run"
	: > "$d/waits"
	until [ -e "$d/plugged" ]; do sleep 0.05; done
	ip link set lo up
	ip addr add "192.0.2.$1/24" dev eth0
	ip link set eth0 up
	if [ -e "$2/heartbeat" ]; then
		ip addr add "198.51.100.$1/24" dev eth1
		ip link set eth1 up
		ip route add default via 192.0.2.254
	fi
	hostname "n$1"
	cd "$root" && mkdir -p .host && pivot_root . .host || exit 1
	# systemd makes all mounts shared only on a real host. Otherwise a service with its own mount
	# namespace would keep a file system mounted that the node has unmounted.
	# In a container, systemd takes the kernel command line from its own arguments.
	# shellcheck disable=SC2046	# a list of words
	exec chroot . /bin/sh -c 'umount -l /.host; mount --make-rshared /
		exec env -i container=other PATH=/usr/sbin:/usr/bin /sbin/init "$@"' \
		init $(cat ".host$d/words" 2> /dev/null)
}

# machine N COMMAND...: run the command on machine N, in an environment like root's console login.
machine() {
	local n=$1
	shift
	nsenter -t "$(cat "$M/n$n/pid")" -m -u -i -n -p -C -r -w env -i HOME=/root TERM=dumb LANG=C.UTF-8 SYSTEMD_PAGER=cat \
		PATH=/usr/sbin:/usr/bin:/sbin:/bin "$@"
}

# machine_off N: cut the power, even in the middle of a reboot. Does nothing if the machine is off.
machine_off() {
	local d=$M/n$1
	[ -e "$d/power" ] || return 0
	: > "$d/off"
	while kill -KILL "$(cat "$d/pid")" || kill -0 "$(cat "$d/power")"; do sleep 0.05; done 2> /dev/null
}

# machine_reboot N...: cleanly reboot all these machines at the same time.
machine_reboot() {
	local n before=()
	for n; do
		before[n]=$(cat "$M/n$n/boot")
		machine "$n" systemctl --no-block reboot
	done
	for n; do machine_up "$n" "${before[n]}" || return 1; done
}

# await COMMAND...: retry until it succeeds. The default limit is five minutes, for a busy host.
await() {
	local end=$((SECONDS + ${await_limit:-300}))
	until "$@"; do
		[ $SECONDS -lt $end ] || return 1
		sleep "${await_pause:-0.2}"
	done
}

# machines_or_skip [LAYER PACKAGE...]: set $root to the root file system and $debs to the directory
# of the qdisk packages for $RELEASE. Any given Debian packages are installed in the named layer.
# Skips the test if something is unavailable.
machines_or_skip() {
	local release=${RELEASE:-trixie} why=
	root=$PWD/build/machines/$release debs=$root.deb
	[ "$(id -u)" = 0 ] || why="needs root"
	[ -d "$debs" ] || why="no packages for $release, see tests/system/machines/build.sh"
	[ $# = 0 ] || [ -n "$why" ] || root_add "$root" "$@" || why="packages cannot be installed: $root.$1/log"
	[ -z "$why" ] || skip_all "$why"
}

# sample_remove N: remove Debian's sample cluster from a machine that has no pcs.
sample_remove() {
	machine "$1" sh -ec 'systemctl disable --quiet --now pacemaker corosync
		rm -f /var/lib/pacemaker/cib/*'
}

quorate() { machine "$1" corosync-quorumtool -s 2> /dev/null | grep -q '^Quorate: *Yes'; }

# nodes COUNT: succeed if corosync on node 1 reports this many members.
nodes() { [ "$(machine 1 corosync-quorumtool -s 2> /dev/null | sed -n 's/^Nodes: *//p')" = "$1" ]; }

# Succeed if both nodes are quorate and at least one casts the quorum disk vote. With two nodes,
# only the master does.
by_the_disk() {
	nodes 2 && quorate 1 && quorate 2 && machine 1 qdisk-tool status -v > "$M/status" 2> /dev/null &&
		machine 2 qdisk-tool status -v >> "$M/status" 2> /dev/null && grep -q '^vote: *cast' "$M/status"
}
