# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# Runs virtual machines with the kernels and images that image.sh builds. Source it after tap.sh, from
# the top of the source tree. $vm is the working directory.

# image tiny|debian: build this image with image.sh. Skips the test if a tool is missing.
image() {
	local program
	for program in qemu-system-x86_64 cpio mmdebstrap; do
		command -v $program > /dev/null || skip_all "$program is not installed: tests/lib/tools/packages.sh --all"
	done
	tests/system/vm/image.sh "$1" > "$vm.log" 2>&1 || { tail -n 20 "$vm.log" | sed 's/^/# /'; exit 1; }
}

# drive FILE SCSI-ID OPTIONS: print the QEMU options for a SCSI disk that is named after the file.
drive() {
	local name=${1##*/}
	name=${name%.img}
	echo "-drive if=none,id=$name-file,format=raw,file=$1,$3 -device scsi-hd,id=$name,drive=$name-file,scsi-id=$2"
}

qemu_command=(qemu-system-x86_64 -accel tcg -display none -nodefaults -smp 1 -device virtio-scsi-pci)

# vm_on DIR KERNEL-ARGS QEMU-ARGS...: start QEMU with an i6300esb watchdog, and with the command
# prefixes $under and ${prefix[@]} if they are set. Sets the PIDs $qemu and $socat. socat keeps one
# connection to QEMU's monitor: commands go into the FIFO DIR/monitor, and replies and events are
# written to DIR/events.
vm_on() {
	local dir=$1 append=$2
	shift 2
	rm -f "$dir"/{qmp,monitor,events}
	mkfifo "$dir/monitor"
	exec 8<> "$dir/monitor" # keep the FIFO open so that its contents are not discarded
	# shellcheck disable=SC2086	# a list of words
	${under:-} "${prefix[@]}" timeout -k 5 7000 "${qemu_command[@]}" \
		-kernel "$vm/vmlinuz" -initrd "$vm/initramfs.gz" -append "console=ttyS0 mitigations=off quiet $append" \
		-qmp "unix:$dir/qmp,server=on,wait=off" -device i6300esb -action watchdog=reset "$@" > "$dir/qemu.out" 2>&1 &
	qemu=$!
	until [ -S "$dir/qmp" ]; do
		kill -0 "$qemu" || return 1
		sleep 0.05
	done
	socat -t 3000 - "UNIX-CONNECT:$dir/qmp" <&8 > "$dir/events" 2> /dev/null &
	socat=$!
	monitor "$dir" '{"execute": "qmp_capabilities"}'
}
monitor() { echo "$2" 1<> "$1/monitor"; }	# DIR COMMAND
happened() { grep -q "\"event\": \"$2\"" "$1/events"; }	# DIR EVENT

# ---- Machines that run the Debian image ----
#
# The caller provides in_switch, which runs a command in a network namespace with the bridges br0,
# br1 and br2, and sets $under to enter that namespace.

# This command prefix gives a process about twenty times the normal share of the processors.
#
# The nodes of a cluster must agree on how fast time passes, so their clocks follow the host's. A
# machine that waited for a processor would then miss its heartbeats, and be fenced for good reason.
# Linux may divide the processors between sessions first, so the process gets a session of its own.
# shellcheck disable=SC2016	# the inner shell expands it
with_priority=(setsid setpriv --pdeathsig TERM nice -n -14 sh -c
	'[ ! -e /proc/self/autogroup ] || echo -14 > /proc/self/autogroup; exec "$@"' sh)

# taps_create N: give machine nN one port on each bridge. The ports are named tapN-0 to tapN-2.
taps_create() {
	local i
	for i in 0 1 2; do
		in_switch ip tuntap add "tap$1-$i" mode tap user nobody && in_switch ip link set "tap$1-$i" master "br$i" up || return 1
	done
}
mac_address() { echo "52:54:00:77:0$1:0$2"; }	# N NETWORK

# debian_kernel_arguments N: print the kernel command line of machine nN. The journal goes to the
# console, and the other arguments save time.
debian_kernel_arguments() {
	echo "net.ifnames=0 init_on_alloc=0 cryptomgr.notests audit=0 apparmor=0 selinux=0 no_timer_check tsc=reliable norandmaps nokaslr" \
		"pty.legacy_count=0 printk.time=1 systemd.hostname=n$1 systemd.show_status=0 systemd.journald.forward_to_console=1"
}

# debian_qemu_arguments N: print QEMU's options for the processor, memory and network of machine nN.
# The machine has no PIT, so that its kernel calibrates its clock against the HPET. On a busy host,
# the PIT has yielded a clock that ran twenty times too fast.
debian_qemu_arguments() {
	local i
	echo "-cpu qemu64 -M pc,pit=off -m 768 -device virtio-rng-pci"
	for i in 0 1 2; do
		echo "-netdev tap,id=net$i,ifname=tap$1-$i,script=no,downscript=no"
		echo "-device virtio-net-pci,netdev=net$i,mac=$(mac_address "$1" $i),romfile="
	done
}

# debian_on DIR N: boot the Debian image as machine nN under QEMU, with a monitor and a watchdog. The
# console goes to DIR/console. QEMU only reads the image, but its lock conflicts with that of
# User-mode Linux.
debian_on() {
	local prefix=("${with_priority[@]}")
	# shellcheck disable=SC2046	# lists of words
	taps_create "$2" && vm_on "$1" "$(debian_kernel_arguments "$2")" $(debian_qemu_arguments "$2") \
		-serial "file:$1/console" $(drive "$vm/debian.img" 1 snapshot=on,file.locking=off)
}

# vm_shell ADDRESS SCRIPT: run the script with "sh -e" on the machine with this address. Prints the
# script's output, and succeeds if the script does. Keepalives end the wait if the machine dies.
vm_shell() {
	local output
	output=$(printf '(set -e\n%s\n) < /dev/null 2>&1; echo " exit=$?"; exit\n' "$2" |
		in_switch timeout 600 socat -t 600 - "TCP:$1:99,connect-timeout=5,keepalive,keepidle=5,keepintvl=5" 2> /dev/null) || :
	printf %s "${output% exit=*}"
	[[ $output == *" exit=0" ]]
}
