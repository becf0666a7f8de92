#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Checks that "make demo" and "make check" name the remedy on a system that cannot run them, before
# they install or build anything. Each system is a private view of this one. Only apt is a stand-in.
# shellcheck disable=SC2016	# the inner shells expand their variables
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
plan 11
top=$(cd ../../.. && pwd)
packages=$top/tests/lib/tools/packages.sh

# The stand-ins know the packages in $AVAILABLE. No agents are installed, but everything else is.
mkdir "$tmp/bin" "$tmp/layer"
printf '#!/bin/sh\n%s\n' 'case $* in *-agents*) exit 1 ;; esac; echo ii' > "$tmp/bin/dpkg-query"
printf '#!/bin/sh\n%s\n' 'case " $AVAILABLE " in *" $2 "*) echo "  Candidate: 1.0" ;; *) echo "  Candidate: (none)" ;; esac' \
	> "$tmp/bin/apt-cache"
printf '#!/bin/sh\n%s\n' "echo \"\$*\" >> $tmp/apt" '[ -n "$AVAILABLE" ] || [ "$2" = update ]' > "$tmp/bin/apt-get"
printf '#!/bin/sh\n' > "$tmp/bin/systemctl"
chmod 755 "$tmp"/bin/*

# on ID CHANGE COMMAND...: run the command on the distribution ID, after the shell command CHANGE.
on() {
	echo "ID=$1" > "$tmp/os-release"
	: > "$tmp/apt"
	run env -u MAKEFLAGS PATH="$tmp/bin:$PATH" unshare --mount sh -ec '
		mount -t tmpfs layer "$1/layer"
		mkdir "$1/layer/upper" "$1/layer/work"
		mount -t overlay -o "lowerdir=/usr,upperdir=$1/layer/upper,workdir=$1/layer/work" layer /usr
		mount --bind "$1/os-release" /etc/os-release
		eval "$2"
		shift 2
		exec "$@"' sh "$tmp" "${@:2}"
}

nothing_was_done() { [[ ! -s $tmp/apt && ! -e $tmp/build ]] || because "something was installed or built"; }
make=(make -C "$top" "B=$tmp/build" CC=false)

unprivileged_container() { # MAKE_ARGUMENT...
	on debian : setpriv --bounding-set -sys_admin --inh-caps -sys_admin "${make[@]}" "$@"
	want_rc 2 && want_stderr_has "need namespaces" && want_stderr_has --privileged &&
		want_stderr_has TESTS=unit && nothing_was_done
}
check demo_names_the_remedy_in_an_unprivileged_container unprivileged_container demo
check cluster_suite_names_the_remedy_in_an_unprivileged_container unprivileged_container check TESTS=cluster

no_loop_devices() {
	on debian 'mount -t tmpfs dev /dev && mknod -m 666 /dev/null c 1 3' "${make[@]}" check
	want_rc 2 && want_stderr_has "modprobe loop" && nothing_was_done
}
check check_names_the_remedy_without_loop_devices no_loop_devices

# The user may be unable to reach the source tree.
as_user() { on debian "install '$packages' /usr/bin; rm -f /usr/bin/sudo" setpriv --reuid 65534 /usr/bin/packages.sh "$@"; }
no_root() { as_user --demo && want_rc 1 && want_stderr_has "Run the command as root" && nothing_was_done; }
check user_without_sudo_is_told_to_become_root no_root
deb_without_root() { as_user --deb && want_rc 0; }
check package_build_needs_no_root deb_without_root

fedora_lacks_something() {
	on fedora 'rm /usr/sbin/corosync /usr/lib/*/pkgconfig/libqb.pc' "${make[@]}" demo
	want_rc 2 && want_stderr_has "    libqb.pc " && want_stderr_has " corosync" &&
		want_stderr_has "dnf provides" && nothing_was_done
}
check other_distribution_is_told_what_to_install fedora_lacks_something
fedora_has_everything() { on fedora : "$packages" && want_rc 0 && want_stderr_empty && nothing_was_done; }
check other_distribution_proceeds_if_nothing_is_missing fedora_has_everything

installs() { # ID AVAILABLE EXPECTED
	AVAILABLE=$2 on "$1" : "$packages"
	want_rc 0 && { grep -qx -- ".* -y .* install $3" "$tmp/apt" || because "$(cat "$tmp/apt")"; }
}
split="resource-agents-base resource-agents-extra fence-agents-base fence-agents-extra"
single="resource-agents fence-agents-ipmilan fence-agents-dummy"
check ubuntu_gets_its_split_packages installs ubuntu "fence-agents $split" "$split"
check debian_13_gets_single_agents installs debian "fence-agents $single" "$single"
check debian_12_gets_all_agents installs debian "fence-agents resource-agents" "resource-agents fence-agents"

unknown_package() { AVAILABLE='' on ubuntu : "$packages" && want_rc 1 && want_stderr_has universe; }
check failed_installation_names_the_supported_releases unknown_package
