#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# node-init.sh NODE_ID: the first process of a rig node. chassis.sh starts it through unshare(1), in
# new pid, mount, net, uts and ipc namespaces. It sets up the node's private file systems, waits for
# the network interface, and starts the sampler. It then executes tini, so that the node has an init
# that reaps processes. RIG_ST, RIG_BIN and RIG_NET come from the environment.
set -eu

n=$1
D=$RIG_ST/n$n
unset QDISK_REBOOT # programs may reboot the node, because that does not affect the host
[ -z "$RIG_CGROUP" ] || echo 0 > "$RIG_CGROUP/n$n/cgroup.procs"

# Private copies of /etc /var /usr. They survive a reboot of the node, but not the rig.
for d in etc var usr; do
	mkdir -p "$D/$d.up" "$D/$d.wk"
	mount -t overlay "rig-$d" -o "lowerdir=/$d,upperdir=$D/$d.up,workdir=$D/$d.wk" "/$d"
done

# Replace the directories that node_create has hidden, and that the daemons expect to exist.
mkdir -p /var/lib/corosync
! id hacluster > /dev/null 2>&1 || install -d -o hacluster -g haclient -m 750 /var/lib/pacemaker/cib

# Volatile directories, empty after each boot.
mount -t tmpfs -o mode=755 run /run
mkdir -p /run/lock /run/corosync /run/cluster
# This file lets code that is about to reboot verify that it runs in a rig node and not on the host.
stat -Lc %i /proc/self/ns/pid > /run/qdisk-node

# Build a private /dev with harmless devices, private shared memory and the node's LUN paths.
dev=$D/dev
mkdir -p "$dev"
mount -t tmpfs -o mode=755 dev "$dev"
for f in null zero full random urandom tty; do
	cp -a "/dev/$f" "$dev/"
done
mkdir "$dev/shm" "$dev/pts"
mount -t tmpfs -o mode=1777 shm "$dev/shm"
mount -t devpts -o newinstance,ptmxmode=666 devpts "$dev/pts"
ln -s pts/ptmx "$dev/ptmx"
ln -s /proc/self/fd "$dev/fd"
while read -r name major minor; do
	mknod -m 660 "$dev/$name" b "$major" "$minor"
done < "$D/luns"
mount --rbind "$dev" /dev
mount -t sysfs -o ro sysfs /sys # shows the node's own network namespace

hostname "n$n"
echo "n$n" > /run/rig-node	# a test may rename the host
# A resource agent adds to the rig's events with this command.
# shellcheck disable=SC2016	# expanded by that script
printf '#!/bin/sh\necho "$(%s) n%s $*" >> %s\n' "$RIG_BIN/mono" "$n" "$RIG_ST/events" > /run/rig-mark
chmod 755 /run/rig-mark
ip link set lo up
: > "$D/fs-ready"

# The kernel shows a new interface in sysfs before it can be found by its name.
i=0
until [ -e /sys/class/net/eth0 ] && ip link show eth0 > /dev/null 2>&1; do
	sleep 0.02
	i=$((i + 1))
	[ $i -lt 500 ] || exit 1
done
ip addr add "$RIG_NET.$n/24" dev eth0
ip link set eth0 up

"$RIG_BIN/sampler" "$n" "$D/samples" < /dev/null &
echo $! > /run/sampler.pid
if [ -s "$D/watched" ]; then
	mkdir -p "$(cat "$D/watched")"
	"$RIG_BIN/mountwatch" "$n" "$(cat "$D/watched")" "$D/mounts" < /dev/null &
	echo $! > /run/mountwatch.pid
fi
[ ! -x "$D/boot.local" ] || "$D/boot.local" < /dev/null &
: > "$D/booted"
exec tini -- sleep infinity
