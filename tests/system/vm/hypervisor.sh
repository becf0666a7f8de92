#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# hypervisor.sh uml|qemu IMAGES DIR N [DISK...]: runs machine nN of lab.inc until it is terminated.
#
# IMAGES is the directory that image.sh has filled. DIR receives the machine's console output and its
# root disk. Each DISK is a file, which the machine sees as /dev/ubdb, /dev/ubdc and so on under
# User-mode Linux, or as /dev/vda, /dev/vdb and so on under QEMU. The machine's three network
# interfaces are connected to the existing tap devices tapN-0 to tapN-2.
#
# The machine runs whenever the file DIR/power contains "on"; see power.sh. Start this script in a
# mount namespace of its own.
set -u
umask 022 # an unprivileged user reads the files
kind=$1 images=$2 dir=$3 n=$4
shift 4
disks=("$@")
# shellcheck source=tests/system/vm/vm.inc
. "$(dirname "$0")/vm.inc"

# attach FILE NAME: make the file appear as DIR/NAME. With such a bind mount, the machine keeps the
# image that it has booted even if another test builds a new one.
attach() { touch "$dir/$2" && mount --bind "$1" "$dir/$2"; }

# The kernel and the processes of User-mode Linux wake each other at every system call. They share one
# processor, so that no wakeup has to reach another one. The two nodes get different processors.
processor_choose() {
	local range allowed=()
	for range in $(taskset -cp $$ | sed 's/.*: //; s/,/ /g'); do
		mapfile -t -O ${#allowed[@]} allowed < <(seq "${range%-*}" "${range#*-}")
	done
	echo "${allowed[(n + $(cksum <<<"${dir%/*}" | cut -d ' ' -f 1)) % ${#allowed[@]}]}"
}

# Turn DIR into a root directory for the kernel of User-mode Linux. Its memory is a file in /tmp.
uml_root_make() {
	mkdir -p "$dir"/{base,usr,tmp,dev/net} && ln -s usr/lib usr/lib64 "$dir" && chown nobody "$dir" &&
		mount --bind "$images/uml/usr" "$dir/usr" && mount -t tmpfs memory "$dir/tmp" &&
		mknod -m 666 "$dir/tmp/tun" c 10 200 && attach "$dir/tmp/tun" dev/net/tun &&
		attach /dev/null dev/null && attach /dev/urandom dev/random && attach "$images/debian.img" base/debian.img
}

# The processes of User-mode Linux are processes of the host, which would run unsupervised if their
# kernel crashed. They therefore get no privileges.
uml_prepare() {
	local i names=(ubd{b..z})
	uml_root_make || return 1
	command=(taskset -c "$(processor_choose)" env TMPDIR=/tmp chroot --userspec=65534:65534 "$dir" /usr/bin/linux.uml
		mem=768M uml_dir=/tmp con=null "con0=null,fd:1" "ubda=/root.img,/base/debian.img" root=/dev/ubda rw)
	for i in "${!disks[@]}"; do
		chown nobody "${disks[i]}" && attach "${disks[i]}" "${names[i]}" || return 1
		command+=("${names[i]}=/${names[i]}")
	done
	for i in 0 1 2; do command+=("eth$i=tuntap,tap$n-$i,$(mac_address "$n" $i)"); done
	mapfile -t -O ${#command[@]} command < <(debian_kernel_arguments "$n" | xargs -n 1)
}

qemu_prepare() {
	local disk
	cp --sparse=always "$images/debian.img" "$dir/root.img" || return 1
	# shellcheck disable=SC2207	# lists of words
	command=("${qemu_command[@]}" -kernel "$images/vmlinuz" -initrd "$images/initramfs.gz" -serial stdio
		-append "console=ttyS0 mitigations=off $(debian_kernel_arguments "$n")"
		$(debian_qemu_arguments "$n") $(drive "$dir/root.img" 1 cache=unsafe))
	for disk in "${disks[@]}"; do command+=(-drive "if=virtio,format=raw,cache=unsafe,file=$disk"); done
}

# Run the machine until it loses power. Killing the first process of a PID namespace ends all others
# at the same moment. User-mode Linux needs /proc in its root directory. The console is a pipe,
# because User-mode Linux cannot poll a file.
machine_run() {
	mkdir -p "$dir/proc"
	# shellcheck disable=SC2016	# the inner shell expands it
	unshare --pid --fork --kill-child --mount-proc "$(dirname "$0")/../../lib/rig/no-sysrq.sh" \
		sh -c 'mount --rbind /proc "$0" && "$@"; :' "$dir/proc" "${with_priority[@]}" "${command[@]}" \
		< /dev/null > >(cat >> "$dir/console") 2>&1 &
	echo $! > "$dir/running"
	wait $!
}

is_on() { [ "$(< "$dir/power")" = on ]; }

# shellcheck disable=SC2046	# a list of processes
trap 'kill -KILL $(jobs -p) 2> /dev/null' EXIT
trap 'exit 0' TERM
"${kind}_prepare" || exit 1
while sleep 0.1; do
	is_on || continue
	# power.sh sets the state and then looks for this file, so check the state again after creating it.
	: > "$dir/running"
	! is_on || machine_run
	rm "$dir/running"
done
