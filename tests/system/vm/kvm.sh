#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# kvm.sh: check when installed.inc uses KVM. A script simulates QEMU. Prints TAP.
set -u
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
release=none access=su guest=$(mktemp -d) || exit 99
trap 'rm -rf "$guest"' EXIT
# shellcheck source=tests/system/vm/installed.inc
. tests/system/vm/installed.inc
PATH=$guest:$PATH

# accelerator_is NAME SCRIPT: expect this accelerator if QEMU runs SCRIPT for the probe.
accelerator_is() {
	install /dev/stdin "$guest/qemu-system-x86_64" <<-END
		#!/bin/sh
		cd $guest
		case \$* in *-initrd*) echo "\$2" > output; exit ;; esac
		$2
	END
	kvm_probe vmlinuz > /dev/null && guest_run true "$guest/output" && [ "$(cat "$guest/output")" = "$1" ]
}

check kvm_is_used_if_a_kernel_boots accelerator_is kvm 'echo "VFS: Unable to mount root fs" > kvm.console'
check kvm_is_not_used_if_qemu_fails accelerator_is tcg 'exit 1'
check kvm_is_not_used_if_the_guest_resets_early accelerator_is tcg 'echo "Linux version" > kvm.console'
KVM_BOOT_S=0.2
check kvm_is_not_used_if_the_guest_hangs accelerator_is tcg 'exec sleep 600'
tap_done
