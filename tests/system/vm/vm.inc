# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# Runs emulated virtual machines with the kernel and initramfs built by image.sh and an i6300esb
# watchdog. Source it after tap.sh, from the top of the source tree. $vm is the working directory.
plan_skip() { echo "1..0 # SKIP $*"; exit 0; }

# image tiny|debian: build this image with image.sh. Skips the test if a tool is missing.
image() {
	local program
	for program in qemu-system-x86_64 cpio mmdebstrap; do
		command -v $program > /dev/null || plan_skip "$program is not installed: tests/lib/tools/packages.sh --all"
	done
	tests/system/vm/image.sh "$1" > "$vm.log" 2>&1 || { tail -n 20 "$vm.log" | sed 's/^/# /'; exit 1; }
}

# drive FILE SCSI-ID OPTIONS: print the QEMU options for a SCSI disk that is named after the file.
drive() {
	local name=${1##*/}
	name=${name%.img}
	echo "-drive if=none,id=$name-file,format=raw,file=$1,$3 -device scsi-hd,id=$name,drive=$name-file,scsi-id=$2"
}

# vm_on DIR KERNEL-ARGS QEMU-ARGS...: start a virtual machine, with the command prefixes $under and
# ${prefix[@]} if they are set. Sets the PIDs $qemu and $socat. socat keeps one connection to QEMU's
# monitor: commands go into the FIFO DIR/monitor, and replies and events are written to
# DIR/events.
vm_on() {
	local dir=$1 append=$2
	shift 2
	rm -f "$dir"/{qmp,monitor,events}
	mkfifo "$dir/monitor"
	exec 8<> "$dir/monitor" # keep the FIFO open so that its contents are not discarded
	# shellcheck disable=SC2086	# a list of words
	${under:-} "${prefix[@]}" timeout -k 5 7000 qemu-system-x86_64 -accel tcg -display none -nodefaults -smp 1 \
		-kernel "$vm/vmlinuz" -initrd "$vm/initramfs.gz" -append "console=ttyS0 mitigations=off quiet $append" \
		-qmp "unix:$dir/qmp,server=on,wait=off" -device virtio-scsi-pci -device i6300esb -action watchdog=reset "$@" > "$dir/qemu.out" 2>&1 &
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

# debian_on DIR N [QEMU-ARG...]: boot the Debian image as machine nN, with one interface on each
# bridge. Their ports are named tapN-0 to tapN-2. The console, with the journal, goes to DIR/console.
debian_on() {
	local dir=$1 n=$2 i words=() prefix=("${with_priority[@]}")
	shift 2
	for i in 0 1 2; do
		in_switch ip tuntap add "tap$n-$i" mode tap && in_switch ip link set "tap$n-$i" master "br$i" up || return 1
		words+=(-netdev "tap,id=net$i,ifname=tap$n-$i,script=no,downscript=no")
		words+=(-device "virtio-net-pci,netdev=net$i,mac=52:54:00:77:0$n:0$i,romfile=")
	done
	# shellcheck disable=SC2046	# a list of words
	vm_on "$dir" "net.ifnames=0 init_on_alloc=0 cryptomgr.notests audit=0 apparmor=0 no_timer_check tsc=reliable norandmaps nokaslr \
systemd.hostname=n$n systemd.show_status=0 systemd.journald.forward_to_console=1" \
		-cpu qemu64 -M pc -m 768 -device virtio-rng-pci "${words[@]}" -serial "file:$dir/console" \
		$(drive "$vm/debian.img" 1 snapshot=on) "$@"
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
