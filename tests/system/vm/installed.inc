# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# Provides a virtual machine with Debian as its installer leaves it: the standard packages, the release's
# own kernel and initramfs, systemd, udev, AppArmor and cgroup v2. The only additions are make and our
# source archive, in the private home of a German user. Source this file after machine.inc.
#
# The caller sets $release, the working directory $guest, and $access, which says how the user becomes
# root: "sudo" or "su".
# shellcheck disable=SC2154	# set by the caller

GUEST_TREE=/home/user/qdisk

# ---- KVM ----

KVM_PROCESSOR=(-accel kvm -cpu host -smp 2)
KVM_BOOT_S=30

# kvm_probe KERNEL: decide whether the machine uses KVM. On some virtual hosts, /dev/kvm opens but a
# guest hangs, so the kernel must first boot as far as looking for its root file system.
kvm_probe() {
	rm -f "$guest/kvm.console"
	timeout --foreground -k 5 $KVM_BOOT_S qemu-system-x86_64 "${KVM_PROCESSOR[@]}" -display none -nodefaults \
		-no-reboot -m 256 -kernel "$1" -append 'console=ttyS0 panic=-1' -serial "file:$guest/kvm.console" < /dev/null
	has_kvm || echo "No kernel has booted with KVM, so the processor is emulated."
}
has_kvm() { grep -aqs 'Unable to mount root fs' "$guest/kvm.console"; }

# ---- The disk ----

# installation_make installed-RELEASE DIR: see root_keep. To save time, the initramfs gets only the
# drivers for the machine's own disk.
installation_make() {
	# shellcheck disable=SC2016	# the hook's shell expands it
	mmdebstrap --variant=standard --dpkgopt=force-unsafe-io \
		--essential-hook='echo MODULES=list | install -D -m 644 /dev/stdin "$1/etc/initramfs-tools/conf.d/driver-policy"' \
		--essential-hook='printf "%s\n" nfit nd_pmem ext4 | install -D -m 644 /dev/stdin "$1/usr/share/initramfs-tools/modules.d/disk"' \
		--include=linux-image-amd64,initramfs-tools,busybox,zstd,apparmor,e2fsprogs,locales,make "${1#*-}" "$2" || return 1
	root_run "$2" '
		echo "de_DE.UTF-8 UTF-8" > /etc/locale.gen
		locale-gen
		update-locale LANG=de_DE.UTF-8
		echo debian > /etc/hostname
		printf "127.0.0.1 localhost\n127.0.1.1 debian\n::1 localhost ip6-localhost ip6-loopback\n" > /etc/hosts
		echo "/dev/pmem0 / ext4 errors=remount-ro 0 1" > /etc/fstab
		systemd-id128 new > /etc/machine-id
		adduser --disabled-password --comment user user'
}

# layer_mount NAME: mount a writable copy of the installation on $guest/NAME.
layer_mount() {
	mkdir -p "$guest/$1"{,.upper,.work} &&
		mount -t overlay "$1" "$guest/$1" \
			-o "lowerdir=$PWD/build/machines/installed-$release,upperdir=$guest/$1.upper,workdir=$guest/$1.work" &&
		cp /etc/resolv.conf "$guest/$1/etc/"
}

# The machine has no network. A second copy of the installation therefore installs what "make check"
# needs, and its downloads become the machine's repository.
repository_make() {
	sources_unpack "$guest/builder" && root_run "$guest/builder" "
		mv /src $GUEST_TREE
		chown -R user: $GUEST_TREE
		$GUEST_TREE/tests/lib/tools/packages.sh
		mkdir /srv/packages
		cd /srv/packages
		mv /var/cache/apt/archives/*.deb .
		apt-ftparchive packages . > Packages"
}

# An emulated processor would compile for an hour, so the second copy does that too.
tree_prepare() {
	local build
	build="make -s -C $GUEST_TREE -j $(nproc) tests"
	! has_kvm || build=true
	case $access in
	sudo) root_run "$guest/builder" "chmod -R o= $GUEST_TREE; runuser -u user -- sh -c 'umask 027; $build'" ;;
	su) root_run "$guest/builder" "$build" ;;
	esac
}

# The installer provides sudo only if root gets no password.
access_grant() {
	case $access in
	sudo) root_run "$guest/root" '
		apt-get -q update
		apt-get -q -y install sudo
		echo "user ALL=(ALL:ALL) NOPASSWD: ALL" > /etc/sudoers.d/user
		echo "umask 027" >> /home/user/.profile' ;;
	su) root_run "$guest/root" 'echo root:secret | chpasswd' ;;
	esac
}

# At each boot, guest-job runs with the second serial port as its terminal.
job_install() {
	install tests/system/vm/guest-job "$guest/root/usr/local/sbin/" || return 1
	cat > "$guest/root/etc/systemd/system/job.service" <<-END
		[Unit]
		After=multi-user.target
		SuccessAction=poweroff
		FailureAction=poweroff
		[Service]
		ExecStart=/usr/local/sbin/guest-job $access $GUEST_TREE
		IgnoreSIGPIPE=no
		StandardInput=tty
		TTYPath=/dev/ttyS1
		[Install]
		WantedBy=graphical.target
	END
	root_run "$guest/root" 'systemctl enable job'
}

disk_make() {
	cp -a "$guest/builder$GUEST_TREE" "$guest/root$GUEST_TREE" &&
		cp -a "$guest/builder/srv/packages" "$guest/root/srv/" &&
		root_run "$guest/root" '
			rm -rf /etc/apt/sources.list.d/* /var/lib/apt/lists/*
			echo "deb [trusted=yes] file:/srv/packages ./" > /etc/apt/sources.list
			: > /etc/resolv.conf' &&
		cp "$guest"/root/boot/vmlinuz-* "$guest/vmlinuz" && cp "$guest"/root/boot/initrd.img-* "$guest/initrd" &&
		mke2fs -q -t ext4 -E lazy_itable_init=0 -d "$guest/root" "$guest/disk.img" 6G
}

# guest_create: create the machine's disk in $guest, which must be empty.
guest_create() (
	trap 'umount -q "$guest"/{builder,root}' EXIT
	root_keep "installed-$release" installation_make && layer_mount builder && layer_mount root &&
		kvm_probe "$guest"/root/boot/vmlinuz-* && repository_make && tree_prepare && access_grant && job_install && disk_make
)

# ---- The machine ----

# guest_run COMMAND OUTPUT: boot the machine, let the user type the command, and shut down. The file
# OUTPUT receives what guest-job prints. The disk keeps all changes.
#
# Without KVM, the machine's clock counts instructions and skips idle time, so a slow or busy host
# makes no timeout expire. The disk is persistent memory, because a wait for the host's I/O would look
# idle, and the clock would leap. The kernel's arguments only save time.
guest_run() {
	local processor=(-accel tcg -icount 'shift=0,sleep=off' -rtc clock=vm)
	! has_kvm || processor=("${KVM_PROCESSOR[@]}")
	printf '%s\n' "$1" > "$guest/command"
	setpriv --pdeathsig TERM timeout --foreground 5h \
		qemu-system-x86_64 "${processor[@]}" -display none -nodefaults -no-reboot \
		-M pc,nvdimm=on -m 3G,slots=1,maxmem=16G -device virtio-rng-pci \
		-object "memory-backend-file,id=disk,share=on,mem-path=$guest/disk.img,size=6G" -device nvdimm,memdev=disk \
		-kernel "$guest/vmlinuz" -initrd "$guest/initrd" \
		-append 'root=/dev/pmem0 ro quiet console=ttyS0 panic=-1 mitigations=off cryptomgr.notests norandmaps init_on_alloc=0' \
		-fw_cfg "name=opt/command,file=$guest/command" -serial "file:$guest/console" -serial "file:$2" < /dev/null &&
		sed -i 's/\r//g' "$2"
}
