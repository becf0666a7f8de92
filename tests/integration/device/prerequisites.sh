#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Checks what the make targets do on a system that lacks privileges or packages. A target that cannot
# run must name the remedy before it installs or builds anything. Each system is a private view of
# this one. Only apt is a stand-in.
# shellcheck disable=SC2016	# the inner shells expand their variables
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
plan 16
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

in_container() { on debian : setpriv --bounding-set -sys_admin --inh-caps -sys_admin "$@"; }
without_loop() { on debian 'mount -t tmpfs dev /dev && mknod -m 666 /dev/null c 1 3' "$@"; }
# The user may be unable to reach the source tree, so the tools are copied.
as_user() { # TOOL ARGUMENT...
	local copy=/usr/src/qdisk/tests # that user may be unable to enter the source tree
	on debian "install -D -t $copy/lib/tools '$top'/tests/lib/tools/*
		install -D -t $copy/lint '$top/tests/lint/versions'; rm -f /usr/bin/sudo" \
		setpriv --reuid 65534 "$copy/lib/tools/${1##*/}" "${@:2}"
}

is_refused() { # WHERE REASON MAKE_ARGUMENT...
	"$1" "${make[@]}" "${@:3}"
	want_rc 2 && want_stderr_has "$2" && want_stderr_has --privileged &&
		want_stderr_has "modprobe loop" && nothing_was_done
}
check playground_names_the_remedy_in_a_container \
	is_refused in_container "namespaces cannot" playground
check cluster_suite_names_the_remedy_in_a_container \
	is_refused in_container "namespaces cannot" check TESTS=cluster
check check_all_names_the_remedy_without_loop_devices \
	is_refused without_loop "loop devices cannot" check-all

reason_is() { # REASON WHERE...
	"${@:2}" "$top/tests/lib/tools/root" --if-possible sh -c 'printf %s "$TESTS_UNPRIVILEGED"'
	want_rc 0 && want_stdout "$1"
}
check tests_keep_the_privileges_that_exist reason_is "" on debian :
check tests_run_in_a_container reason_is "namespaces cannot be created here" in_container
check tests_run_without_loop_devices reason_is "loop devices cannot be set up here" without_loop
check tests_run_without_sudo reason_is "this user is not root, and sudo is not installed" as_user

user_has_everything() { as_user packages.sh --demo && want_rc 0 && want_stderr_empty; }
check user_without_sudo_proceeds_if_nothing_is_missing user_has_everything
user_lacks_agents() {
	as_user packages.sh
	want_rc 1 && want_stderr_has fence-agents && want_stderr_has "as root" && nothing_was_done
}
check user_without_sudo_is_told_how_to_get_missing_packages user_lacks_agents
deb_without_root() { as_user packages.sh --deb && want_rc 0; }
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
single="resource-agents $(echo fence-agents-{ipmilan,scsi,sbd,dummy,kdump,apc})"
check ubuntu_gets_its_split_packages installs ubuntu "fence-agents $split" "$split"
check debian_13_gets_single_agents installs debian "fence-agents $single" "$single"
check debian_12_gets_all_agents installs debian "fence-agents resource-agents" "resource-agents fence-agents"

unknown_package() { AVAILABLE='' on ubuntu : "$packages" && want_rc 1 && want_stderr_has universe; }
check failed_installation_names_the_supported_releases unknown_package
