# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2154	# common.inc sets $tmp and $dev
# Nodes on which qdisk-tool can run: namespaces with their own files and a fake systemctl.
# Source this file after calling start.
#
# Pacemaker's real tools operate on a CIB file.

# The fake systemctl only records its arguments.
mkdir "$tmp/bin" "$tmp/sbin"
printf '#!/bin/sh\necho "systemctl $*" >> %s\n' "$tmp/services" > "$tmp/bin/systemctl"
chmod 755 "$tmp/bin/systemctl"
cp "$BUILD/fence_qdisk" "$tmp/sbin"

# node N COMMAND...: run the command on node N, which has its own host name, address and files.
node() {
	local d=$tmp/n$1
	mkdir -p "$d"/{etc,sbin}{,-work} "$d"/lib/{corosync,pacemaker/cib}
	# shellcheck disable=SC2016 # expanded inside
	timeout -k 5 600 unshare --net --mount --uts bash -ec 'd=$0 n=$1; shift
		hostname "n$n"
		ip link set lo up
		ip addr add "10.99.0.$n/24" dev lo
		mount -t overlay etc -o "lowerdir=/etc,upperdir=$d/etc,workdir=$d/etc-work" /etc
		mount --bind "$d/lib" /var/lib
		mount -t overlay sbin -o "lowerdir=$d/../sbin:/usr/sbin,upperdir=$d/sbin,workdir=$d/sbin-work" /usr/sbin
		export CIB_file=/var/lib/pacemaker/cib/running.xml
		mount -t tmpfs log /var/log
		mkdir /var/log/cluster /var/log/corosync
		PATH='"$tmp/bin:$BUILD"':$PATH exec "$@"' "$d" "$1" "${@:2}"
}

fixture_reset() { # start over with fresh nodes and a blank disk
	rm -rf "$tmp"/n? "$tmp/services"
	dd if=/dev/zero of="$dev" bs=72K count=1 oflag=direct status=none
}
