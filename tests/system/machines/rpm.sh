#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Builds the RPM packages for RHEL and its derivatives, without running them on such a system.
# Together they must contain the files that "make install" installs, and removal must be rejected
# while the node depends on the quorum disk vote. Needs rpmbuild.
# shellcheck source=tests/lib/rig/tap.sh
. "$(dirname "$0")/../../lib/rig/tap.sh"

cd "$(dirname "$0")/../../.." || exit 1
command -v rpmbuild rpm2cpio > /dev/null || skip_all "rpmbuild is not installed: tests/lib/tools/packages.sh --all"
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT

# files DIRECTORY: list its files, ignoring the expected differences between RPM and "make install".
files() {
	(cd "$1" && find . ! -type d) | sed 's/\.gz$//; s|/usr/lib64/|/usr/lib/|; s|/usr/bin/|/usr/sbin/|' |
		grep -vE '/\.build-id/|/usr/share/(doc|licenses)/' | sort
}

has_what_is_installed() {
	# Optimization does not affect the file lists, and starts_once.sh runs the unit tests.
	# Fedora keeps all programs in /usr/bin.
	make rpm RPMBUILD_FLAGS="--nocheck --define 'optflags -O0' --define '_sbindir /usr/bin'" > "$dir/log" 2>&1 ||
		{ sed 's/^/# /' "$dir/log"; return 1; }
	for package in build/rpm/RPMS/*/*.rpm; do
		rpm2cpio "$package" | (mkdir -p "$dir/rpm" && cd "$dir/rpm" && cpio -idm --quiet) || return
	done
	make -s install install-pcs DESTDIR="$dir/make" > "$dir/log" 2>&1 &&
		diff <(files "$dir/rpm") <(files "$dir/make") | sed 's/^/# /' && [ "${PIPESTATUS[0]}" = 0 ]
}

units_use_usr_bin() {
	grep -q '^ExecStart=/usr/bin/qdiskd ' "$dir/rpm/usr/lib/systemd/system/qdiskd.service" &&
		! grep -rl /usr/sbin/qdisk "$dir/rpm"
}

# removal LEFT: run the package's %preun script. LEFT is the number of versions that would remain
# installed: 1 for an upgrade, 0 for a removal.
removal() {
	rpm -qp --queryformat '%{PREUN}' build/rpm/RPMS/*/qdisk-[0-9]*.rpm |
		sed "s|/usr/libexec/qdisk/|$dir/rpm&|" | PATH=$dir:$PATH sh -s -- "$1" > "$dir/log" 2>&1
}
removal_asks_first() {
	printf '#!/bin/sh\nprintf "Total votes: 2\\nQuorum: 2\\n 0 1 Qdevice\\n"\n' > "$dir/corosync-quorumtool"
	printf '#!/bin/sh\nexec "$@"\n' > "$dir/qdisk-run-client"
	chmod 755 "$dir/corosync-quorumtool" "$dir/qdisk-run-client"
	removal 1 && ! removal 0 && grep -q "needs the quorum disk vote for quorum" "$dir/log"
}

check packages_have_what_make_install_installs has_what_is_installed
check units_start_the_programs_in_sbindir units_use_usr_bin
check rpm_removal_is_rejected_while_node_needs_the_vote removal_asks_first
tap_done
