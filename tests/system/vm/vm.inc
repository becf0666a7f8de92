# shellcheck shell=bash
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

# vm_on DIR KERNEL-ARGS QEMU-ARGS...: start a virtual machine, with the command prefix $under if it
# is set. Sets the PIDs $qemu and $socat. socat keeps one connection to QEMU's monitor: commands go
# into the FIFO DIR/monitor, and replies and events are written to DIR/events.
vm_on() {
	local dir=$1 append=$2
	shift 2
	rm -f "$dir"/{qmp,monitor,events}
	mkfifo "$dir/monitor"
	exec 8<> "$dir/monitor" # keep the FIFO open so that its contents are not discarded
	# shellcheck disable=SC2086	# a list of words
	${under:-} timeout -k 5 7000 qemu-system-x86_64 -accel tcg -display none -nodefaults -smp 1 \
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
