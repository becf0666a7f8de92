#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# build.sh RELEASE: build the qdisk packages for this Debian release in a clean chroot.
#
# The packages go to build/machines/RELEASE.deb. The root file system, build/machines/RELEASE, is
# also the base for the test machines; see machine.inc.
set -eu
cd "$(dirname "$0")/../../.."
# shellcheck source=tests/system/machines/machine.inc
. tests/system/machines/machine.inc
release=$1 dir=$PWD/build/machines
root_keep "$release"

# The compiler and the build dependencies go into a separate overlay layer, which is cached too.
tools=$dir/$release.tools at=$dir/$release.at
mkdir -p "$tools/upper" "$tools/work" "$at"
trap 'umount -R -l "$at"; rmdir "$at"' EXIT
mount -t overlay build -o "lowerdir=$dir/$release,upperdir=$tools/upper,workdir=$tools/work" "$at"
mount -t proc proc "$at/proc"
mount --rbind /dev "$at/dev"
mount --make-rslave "$at/dev"
inside() { chroot "$at" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive "$@"; }

rm -rf "$at/src"
sources_unpack "$at"
# Install the build dependencies again only if debian/control has changed.
cmp -s qdiskd/packages/debian/control "$tools/ready" || {
	cp /etc/resolv.conf "$at/etc/resolv.conf"
	printf '#!/bin/sh\nexit 101\n' > "$at/usr/sbin/policy-rc.d" # keep apt from starting services in the chroot
	chmod 755 "$at/usr/sbin/policy-rc.d"
	cp -r qdiskd/packages/debian "$at/src/debian"
	# shellcheck disable=SC2016	# the inner shell expands it
	inside sh -c '
		set -e
		cd /src
		get="apt-get -q -y --no-install-recommends -o DPkg::Options::=--force-unsafe-io"
		rm -f /etc/apt/apt.conf.d/50appstream	# comes with lintian, and takes minutes
		apt-get -q update
		(cd /var/cache && rm -f ./*.deb && apt-get -q download corosync-qdevice libnss3-tools)
		$get install build-essential fakeroot lintian
		$get build-dep ./
		tests/lib/tools/packages.sh --deb
		rm -r debian'
	cp qdiskd/packages/debian/control "$tools/ready"
} > "$dir/$release.tools.log" 2>&1 || { tail -n 30 "$dir/$release.tools.log" >&2; exit 1; }
inside runuser -u nobody -- sh -c 'cd /src && make deb && lintian --fail-on error,warning build/deb/*.changes' \
	> "$dir/$release.build.log" 2>&1 || { tail -n 30 "$dir/$release.build.log" >&2; exit 1; }
rm -rf "$dir/$release.deb"
mkdir "$dir/$release.deb"
# qdisk-pcs depends on these packages, and the test machines have no network.
cp "$at"/var/cache/{corosync-qdevice,libnss3-tools}_*.deb "$dir/$release.deb"
find "$at/src/build/deb" -name '*.deb' ! -name '*-dbgsym_*' -exec cp {} "$dir/$release.deb" \;
rm -rf "$at/src"
