#!/bin/bash
# image.sh tiny|debian: build the kernel, initramfs and root disk for the virtual machines, in
# build/vm. The kernel is Debian's, from a layer on the root file system of tests/system/machines; nothing
# is installed on the host.
#
#   tiny    root.img has only what vm.sh needs, copied from the host and from build/.
#   debian  debian.img is the Debian root file system with qdisk installed, for node n1 of san.sh.
set -eu
cd "$(dirname "$0")/../../.."
build=${BUILD:-$PWD/build}
vm=$build/vm
debian_root=$PWD/build/machines/$(. /etc/os-release && echo "$VERSION_CODENAME")
root=$vm/root boot=$vm/boot debian=$vm/at
modules="virtio_pci virtio_scsi sd_mod ext4 crc32c_generic i6300esb"
programs="/usr/sbin/corosync /usr/sbin/corosync-cfgtool /usr/sbin/corosync-quorumtool"
# shellcheck source=tests/system/machines/machine.inc
. tests/system/machines/machine.inc

debian_mount() {
	root_keep "${debian_root##*/}"
	root_add "$debian_root" kernel linux-image-amd64 open-iscsi multipath-tools ifupdown udev sg3-utils kmod
	rm -rf "$vm/upper" "$vm/work"
	mkdir -p "$vm/upper" "$vm/work" "$debian"
	mount -t overlay vm -o "lowerdir=$debian_root.kernel/upper:$debian_root,upperdir=$vm/upper,workdir=$vm/work" "$debian"
	trap 'umount "$debian"' EXIT
}

# Copy the kernel modules and their dependencies, and record the order in which to load them.
modules_copy() {
	local m file version
	version=$(ls "$debian/lib/modules")
	mkdir -p "$boot/lib/modules"
	for m in $modules; do
		modprobe -S "$version" -d "$debian" --show-depends "$m" | sed -n 's/^insmod \([^ ]*\).*/\1/p'
	done | awk '!seen[$0]++' | while read -r file; do
		cp "$file" "$boot/lib/modules/"
		echo "${file##*/}"
	done > "$boot/lib/modules/order"
}

# program_copy TREE FROM TO: copy a program and the shared libraries that it needs.
program_copy() {
	local lib
	install -D "$2" "$1$3"
	ldd "$2" | grep -o '/[^ ]*' | while read -r lib; do
		[ -e "$1$lib" ] || install -D "$(readlink -f "$lib")" "$1$lib"
	done
}

busybox_copy() {	# TREE
	local p
	program_copy "$1" /bin/busybox /bin/busybox
	for p in $(/bin/busybox --list); do
		[ -e "$1/bin/$p" ] || ln -s busybox "$1/bin/$p"
	done
}

programs_copy() {
	local p
	for p in $programs; do program_copy "$root" "$p" "$p"; done
	for p in qdiskd qdisk-tool mkqdisk; do program_copy "$root" "$build/$p" "/usr/sbin/$p"; done
	program_copy "$root" "$build/tests/vm/witness" /usr/sbin/witness
	for p in qdisk-readconf qdisk-check-agents; do program_copy "$root" "$build/$p" "/usr/libexec/qdisk/$p"; done
	install -D -t "$root/usr/libexec/qdisk" "$build"/qdisk-{log-writer,run-hooks}
	busybox_copy "$root"
}

tiny_make() {
	rm -rf "$root"
	mkdir -p "$root"/{sbin,etc/cluster,etc/corosync,proc,sys,dev,run,tmp,var/log,var/lib/corosync,usr/share}
	programs_copy
	ln -s ../run "$root/var/run"
	ln -s ../run/lock "$root/var/lock"
	install -m 755 tests/system/vm/guest-init "$root/sbin/init"
	install -m 755 tests/lib/rig/no-sysrq.sh "$root/bin"
	cp tests/system/vm/cluster.conf "$root/etc/cluster/"
	"$build/qdiskd" -t -c tests/system/vm/cluster.conf > "$vm/corosync.conf" 2> "$vm/corosync.said" || :
	sed -e 's/transport: .*/transport: udpu/' -e 's/ring0_addr: n\([0-9]\)/ring0_addr: 127.0.0.\1/' \
		-e '/^logging {/,/^}/d' "$vm/corosync.conf" > "$root/etc/corosync/corosync.conf"
	printf 'logging {\n\tto_syslog: no\n\tto_logfile: yes\n\tlogfile: /var/log/corosync.log\n}\n' \
		>> "$root/etc/corosync/corosync.conf"
	echo 'root:x:0:0::/:/bin/sh' > "$root/etc/passwd"
	echo 'root:x:0:' > "$root/etc/group"
	printf '127.0.0.1 n1\n127.0.0.2 n2\n' > "$root/etc/hosts"
}

# Prepare the Debian image. It offers a root shell on TCP port 99, through which san.sh runs
# commands.
debian_make() {
	local at=$debian/etc
	make -s install DESTDIR="$debian"
	rm -f "$at"/systemd/system/systemd-{udevd,sysctl,modules-load}.service "$at"/systemd/system/timers.target.wants/*
	printf '[Socket]\nListenStream=99\nAccept=yes\n' > "$at/systemd/system/shell.socket"
	printf '[Service]\nExecStart=-/bin/sh\nStandardInput=socket\n' > "$at/systemd/system/shell@.service"
	mkdir -p "$at/systemd/system/sockets.target.wants" "$at/cluster" "$debian/var/log/cluster"
	ln -sf ../shell.socket "$at/systemd/system/sockets.target.wants/"
	printf 'auto %s\niface %s inet static\n\taddress %s/24\n' eth0 eth0 192.0.2.1 eth1 eth1 10.77.1.1 eth2 eth2 10.77.2.1 \
		> "$at/network/interfaces"
	printf '127.0.0.1 localhost\n192.0.2.1 n1\n192.0.2.2 n2\n' > "$at/hosts"
	sed -i 's/^node.startup = .*/node.startup = automatic/' "$at/iscsi/iscsid.conf"
	{ # use the example in qdisk-storage(7)
		printf 'defaults {\n\tfind_multipaths yes\n}\n'
		sed -n '/^multipaths {/,/^}/s/wwid .*/wwid 360000000000000000e00000000010001/; /^multipaths {/,/^}/p' man/qdisk-storage.7
	} > "$at/multipath.conf"
	sed 's/21000/30000/; /heuristic\|<logging/d; s/ interval=.*fence="none"//' tests/system/vm/cluster.conf > "$at/cluster/cluster.conf"
	chroot "$debian" env -i PATH=/usr/sbin:/usr/bin qdiskd -t -o /etc/corosync/corosync.conf > "$vm/corosync.said" 2>&1 || :
	grep -q 'name: n2' "$at/corosync/corosync.conf"
	mkdir -p "$vm/etc"
	cp -r "$at"/{cluster,corosync} "$vm/etc/"	# for n2
}

mkdir -p "$vm"
exec 8> "$vm/lock"
flock 8 # two tests may start at the same time
debian_mount
rm -rf "$boot"
mkdir -p "$boot"/{dev,sys,root}
modules_copy
busybox_copy "$boot"
install -m 755 tests/system/vm/guest-boot "$boot/init"
(cd "$boot" && find . | cpio --quiet -o -H newc | gzip -1) > "$vm/initramfs.new"
mv "$vm/initramfs.new" "$vm/initramfs.gz"
cp "$debian"/boot/vmlinuz-* "$vm/vmlinuz.new" # the other test's QEMU may be reading the kernel
mv "$vm/vmlinuz.new" "$vm/vmlinuz"
case $1 in
tiny) tiny_make && rm -f "$vm/root.img" && mke2fs -q -t ext4 -d "$root" "$vm/root.img" 128M ;;
debian) debian_make && rm -f "$vm/debian.img" && mke2fs -q -t ext4 -d "$debian" "$vm/debian.img" 2G ;;
esac
