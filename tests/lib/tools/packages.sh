#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Install the Debian packages that a make target needs and that are missing, and print their names
# and size. Except with --build, their services are neither started nor enabled.
#
#	tests/lib/tools/packages.sh [--demo | --lint | --coverage | --all | --bench | --build | --deb | --machines | --html]
#
#	--demo      for `make demo`: a compiler, libraries and corosync
#	(none)      for `make check`
#	--all       for `make check` and `make check-all`
#	--lint      for `make check` and `make lint`
#	--coverage  for `make check` and `make coverage`
#	--bench     for `make check`, and the solutions that `make bench` compares
#	--deb       for `make deb`
#	--html      for `make html`
#	--machines  for the host side of `make check-debian13`
#	--build     for building on a real cluster node. Services are not started, but corosync
#		    stays enabled at boot, as its package sets it up.
#
# The script uses sudo if necessary. If nothing is missing, it needs neither root nor a network.
set -eu

build="gcc libc6-dev make pkg-config libaio-dev libxml2-dev libqb-dev libblkid-dev
zlib1g-dev libcorosync-common-dev libvotequorum-dev libcmap-dev libcfg-dev
libcpg-dev libquorum-dev libjson-c-dev libssl-dev pacemaker-dev corosync"
demo="$build iproute2 procps util-linux mount tini socat jq"
test="$demo libcmocka-dev libfuse3-dev libxml2-utils iputils-ping psmisc kmod strace valgrind
e2fsprogs bsdextrautils mandoc patch pacemaker pacemaker-cli-utils resource-agents fence-agents
ipmitool openipmi sbd busybox nftables logrotate clang libclang-rt-dev qemu-system-x86 cpio"

# Since Debian 13, fence-agents pulls in every agent, the SDKs of all clouds, and multipathd, which
# it enables. Install only the packages of the individual agents there.
grep -q '^VERSION_ID="1[0-2]"' /etc/os-release ||
	test=$(echo "$test" | sed 's/fence-agents/fence-agents-ipmilan fence-agents-dummy/')

# `make dist` needs git only in a clone.
git=
[ ! -e "$(dirname "$0")/../../../.git" ] || git=git

case ${1:-} in
--build) want=$build ;;
--deb) want="$build build-essential debhelper libcmocka-dev $git" ;;
--machines) want="$git mmdebstrap iproute2 util-linux mount" ;;
--html) want=mandoc ;;
--demo) want=$demo ;;
--bench) want="$test corosync-qdevice corosync-qnetd" ;;
--lint) want="$test clang-format clang-tidy cppcheck shellcheck prometheus" ;;
--coverage) want="$test llvm acl" ;;
--all) want="$test git systemd spin mmdebstrap tgt rpm rpm2cpio gcc-s390x-linux-gnu libc6-dev-s390x-cross qemu-user" ;;
*) want=$test ;;
esac

missing=
for p in $want; do
	dpkg-query -W -f '${db:Status-Abbrev}\n' "$p" 2> /dev/null | grep -q '^ii' ||
		missing="$missing $p"
done
[ -n "$missing" ] || exit 0

[ "$(id -u)" = 0 ] || exec "$(dirname "$0")/root" "$0" "$@"

# Print the enabled units, one per line; nothing on a system without systemd.
enabled() {
	! command -v systemctl > /dev/null ||
		systemctl list-unit-files --no-legend --state=enabled | sed 's/ .*//' | sort
}

dir=$(mktemp -d)
policy=/usr/sbin/policy-rc.d # each package consults this before starting a service
if [ -e $policy ]; then policy=$dir/unused; fi
trap 'rm -rf "$policy" "$dir"' EXIT
trap 'exit 1' INT TERM HUP
printf '#!/bin/sh\nexit 101\n' > "$policy"
chmod 755 "$policy"

export DEBIAN_FRONTEND=noninteractive LC_ALL=C
echo "missing:$missing"
apt-get -qq update
enabled > "$dir/before"
# shellcheck disable=SC2086	# a list of words
apt-get --no-install-recommends --assume-no install $missing 2> /dev/null |
	sed -n 's/^[0-9]* upgraded, \([0-9]* newly installed\),.*/installing: \1/p; /^Need to get/p; /^After this/p'
# shellcheck disable=SC2086
apt-get -qq -y --no-install-recommends -o Dpkg::Use-Pty=0 install $missing > "$dir/output" 2>&1 ||
	{ tail -n 20 "$dir/output" >&2; exit 1; }
[ "${1:-}" != --build ] || exit 0
enabled | comm -13 "$dir/before" - | xargs -r systemctl --quiet disable
