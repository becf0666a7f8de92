# shellcheck shell=sh
# SPDX-License-Identifier: BSD-3-Clause
# throttle.sh: make reads of a block device hang for the processes in one control group. The kernel's
# I/O throttle does that, with cgroup v1 or v2.

# shellcheck disable=SC2034	# the reason for a skip
NO_THROTTLE="the kernel offers no control group with an I/O throttle"

# throttle_create: create the control group $throttled. Fails if the kernel has no I/O throttle.
#
# systemd enables the controller of cgroup v2 only on demand. It stays enabled until the next boot,
# because another test may be using it; by itself, it limits nothing.
throttle_create() {
	if [ -e /sys/fs/cgroup/blkio/blkio.throttle.read_bps_device ]; then
		throttled=$(mktemp -d /sys/fs/cgroup/blkio/qdisk-throttle.XXXXXX)
		return
	fi
	grep -qsw io /sys/fs/cgroup/cgroup.controllers && echo +io > /sys/fs/cgroup/cgroup.subtree_control &&
		throttled=$(mktemp -d /sys/fs/cgroup/qdisk-throttle.XXXXXX) || return 1
	[ -e "$throttled/io.max" ] || { throttle_remove; return 1; }
}

# throttle_on DEVICE, throttle_off DEVICE: cgroup v2 accepts no less than two bytes per second.
throttle_on() { throttle_set "$1" 2 2; }
throttle_off() { throttle_set "$1" 0 max; }

throttle_set() { # DEVICE LIMIT_V1 LIMIT_V2
	read -r throttled_device < "/sys/class/block/${1#/dev/}/dev"
	if [ -e "$throttled/io.max" ]; then
		echo "$throttled_device rbps=$3" > "$throttled/io.max"
	else
		echo "$throttled_device $2" > "$throttled/blkio.throttle.read_bps_device"
	fi
}

# throttle_remove: wait until the group's processes have ended, and remove it.
throttle_remove() {
	for _ in $(seq 50); do
		! rmdir "$throttled" 2> /dev/null || break
		sleep 0.2
	done
	throttled=
}
