#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Checks that corosync itself accepts every generated corosync.conf in tests/unit/data/corosync_conf, when it
# runs as node n1. Needs root, namespaces and corosync.
# shellcheck disable=SC2015
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
tmp=$(mktemp -d "${TMPDIR:-/tmp}/qdisk-conf.XXXXXX") || exit 1
trap clean_up EXIT
: > "$tmp/why"
privileges_needed
command -v corosync > /dev/null || skip_all "corosync is not installed"

# accepted FILE NODE: run "corosync -t" on the file as that node. In private namespaces, the host
# names in the file resolve, the node has its addresses, and the key and the directories exist.
accepted() {
	# shellcheck disable=SC2016 # expanded inside
	timeout 20 unshare --net --mount bash -euc '
		file=$1 node=$2
		mount -t tmpfs none /var/log
		mount -t tmpfs none /var/lib
		mkdir /var/log/cluster /var/lib/corosync
		i=1
		echo "127.0.0.1 localhost" > "$3/hosts"
		for name in $(sed -n "s/.*ring[0-9]*_addr: //p" "$file"); do
			echo "192.0.2.$i $name" >> "$3/hosts"
			i=$((i + 1))
		done
		mount --bind "$3/hosts" /etc/hosts
		head -c 256 /dev/urandom > "$3/key"
		sed "s|keyfile: .*|keyfile: $3/key|" "$file" > "$3/conf"
		ip link set lo up
		# its addresses, on every link
		for address in $(awk -v node="$node" "/^\t\tname:/ { mine = \$2 == node }
				mine && /_addr:/ { print \$2 }" "$file"); do
			ip address add "$(sed -n "s/ $address\$//p" "$3/hosts")/24" dev lo
		done
		corosync -t -c "$3/conf"
	' - "$1" "$2" "$tmp"
}

# Control test: an invalid file must fail, or the other tests prove nothing.
refuses_what_is_wrong() {
	sed 's/token: .*/token: 1/' ../../unit/data/corosync_conf/guide.conf > "$tmp/wrong.conf"
	! accepted "$tmp/wrong.conf" n1 || because "token 1 was accepted"
}

plan 8
for file in ../../unit/data/corosync_conf/*.conf; do
	name=${file##*/}
	check "corosync_accepts_what_is_written_for_${name%.conf}" accepted "$(realpath "$file")" n1
done
check corosync_rejects_token_of_1_ms refuses_what_is_wrong
