#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# image.sh tiny|debian: build the kernel, initramfs and root disk for the virtual machines, in
# build/vm. The kernel for QEMU is Debian's, from a layer on the root file system of
# tests/system/machines. Nothing is installed on the host.
#
#   tiny    root.img has only what vm.sh needs, copied from the host and from build/.
#   debian  debian.img is the Debian root file system with qdisk installed, for all other tests. The
#           directory uml has the kernel of User-mode Linux, which boots the same image.
set -eu
umask 022 # User-mode Linux reads the files as an unprivileged user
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
	root_add "$debian_root" kernel linux-image-amd64 open-iscsi multipath-tools ifupdown udev sg3-utils kmod \
		nfs-kernel-server nvme-cli gfs2-utils dlm-controld fence-agents ipmitool pacemaker-cli-utils resource-agents socat psmisc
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
	install -D -t "$root/usr/libexec/qdisk" "$build"/qdisk-{log-writer,run-hooks,run-agent}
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
	"$build/qdiskd" -t -c tests/system/vm/cluster.conf > "$vm/corosync.conf" 2> "$vm/corosync.output" || :
	sed -e 's/transport: .*/transport: udpu/' -e 's/ring0_addr: n\([0-9]\)/ring0_addr: 127.0.0.\1/' \
		-e '/^logging {/,/^}/d' "$vm/corosync.conf" > "$root/etc/corosync/corosync.conf"
	printf 'logging {\n\tto_syslog: no\n\tto_logfile: yes\n\tlogfile: /var/log/corosync.log\n}\n' \
		>> "$root/etc/corosync/corosync.conf"
	echo 'root:x:0:0::/:/bin/sh' > "$root/etc/passwd"
	echo 'root:x:0:' > "$root/etc/group"
	printf '127.0.0.1 n1\n127.0.0.2 n2\n' > "$root/etc/hosts"
}

# Offer a root shell on TCP port 99, through which the tests run commands. It starts early, so that
# a test can reach a machine whose boot is waiting for its storage.
shell_install() {
	local units=$debian/etc/systemd/system
	printf '[Unit]\nAfter=networking.service\n[Service]\nUser=root\nExecStart=%s\n' \
		'/usr/bin/socat TCP-LISTEN:99,fork,reuseaddr EXEC:/bin/sh,nofork' > "$units/shell.service"
	ln -sf ../shell.service "$units/multi-user.target.wants/"
}

# All machines boot the same image. Each derives its addresses from the number in its host name.
network_configure() {
	# shellcheck disable=SC2016	# the machine expands it
	printf 'auto %s\niface %s inet manual\n\tup ip addr add %s.$(uname -n | tr -d n)/24 dev $IFACE\n' \
		eth0 eth0 192.0.2 eth1 eth1 10.77.1 eth2 eth2 10.77.2 > "$debian/etc/network/interfaces"
	printf '127.0.0.1 localhost\n192.0.2.1 n1\n192.0.2.2 n2\n192.0.2.9 n9\n' > "$debian/etc/hosts"
	rm -f "$debian"/etc/{hostname,resolv.conf}
}

# Remove what only slows down the boot of an emulated machine. A test that needs the cluster,
# NFS, DLM or multipath enables that service itself.
debian_trim() {
	local units=$debian/etc/systemd/system unit
	rm -f "$units"/timers.target.wants/* "$units"/*.wants/multipathd.socket \
		"$units"/*.wants/{corosync,pacemaker}.service \
		"$units"/*.wants/{dlm,logd,multipathd,nfs-server,nfs-blkmap,rpcbind}.service
	for unit in systemd-{logind,binfmt,sysusers,pstore,update-utmp,update-utmp-runlevel} modprobe@{drm,efi_pstore,fuse,loop}; do
		ln -sf /dev/null "$units/$unit.service"
	done
	rm -f "$debian"/lib/udev/rules.d/*-{alsa,autosuspend,btrfs,camera,cdrom_id,drm,evdev,fido-id,input,input-id,joystick,mouse,sensor,serial,sound-card,touchpad,v4l}.rules
	rm -rf "$debian"/etc/{init.d/*,rc?.d/*,network/if-*.d/*}
	find "$debian/lib/systemd/system-generators" -type f ! -name systemd-fstab-generator -delete
	rm -rf "$debian"/lib/modules/*/kernel/{sound,arch/x86/kvm,drivers/{acpi,ata,block/floppy.ko,cdrom,gpu,i2c,input,media,net/{ethernet,wireless}}}
}

# The image also boots under User-mode Linux, whose kernel is a program for the host. That kernel and
# its libraries come from Debian 13. Under the version of Debian 12, qdiskd crashes with zeroed I/O
# buffers, probably because that kernel lets a child overwrite memory marked with MADV_DONTFORK.
uml_install() {
	if [ ! -e "$vm/uml" ]; then
		rm -rf "$vm/uml.new"
		mmdebstrap --variant=extract --include=user-mode-linux trixie "$vm/uml.new"
		mv "$vm/uml.new" "$vm/uml"
	fi
	cp -a "$vm"/uml/usr/lib/uml/modules/* "$debian/lib/modules/"
}

# Prepare the Debian image. Unlike a container, a virtual machine needs udev and kernel modules.
debian_make() {
	make -s install DESTDIR="$debian"
	# User-mode Linux 6.12 panics if a process is killed while it forks. On a busy host, that would
	# happen whenever this script reaches its time limit.
	sed -i 's/ timeout 5 / timeout 60 /' "$debian/usr/libexec/qdisk/qdisk-check-paths"
	install "$build/tests/vm/writer" "$debian/usr/sbin/"
	install -D tests/system/vm/ocf_writer "$debian/usr/lib/ocf/resource.d/test/writer"
	rm -f "$debian"/etc/systemd/system/systemd-{udevd,sysctl,modules-load}.service
	uml_install
	debian_trim
	mkdir -p "$debian"/{etc/cluster,var/log/cluster}
	sed -i 's/^node.startup = .*/node.startup = automatic/' "$debian/etc/iscsi/iscsid.conf"
	shell_install
	network_configure
}

# Several tests use the Debian image, and building it takes half a minute.
debian_is_current() {
	local newer
	[ -e "$vm/debian.img" ] &&
		newer=$(find Makefile qdiskd mkqdisk cman-shim include heuristics tests/system/vm/{image.sh,guest-boot,ocf_writer,writer.c} \
			"$build/qdiskd" "$debian_root.kernel/ready" -newer "$vm/debian.img" -print -quit) && [ -z "$newer" ]
}

mkdir -p "$vm"
exec 8> "$vm/lock"
flock 8 # two tests may start at the same time
[ "$1" != debian ] || ! debian_is_current || exit 0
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
debian)
	debian_make
	rm -f "$vm/debian.new"
	mke2fs -q -t ext4 -d "$debian" "$vm/debian.new" 2G
	mv "$vm/debian.new" "$vm/debian.img"
	;;
esac
