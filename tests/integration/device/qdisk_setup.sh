#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Tests "qdisk-tool setup", "join" and "add-disk": what they write, what they reject, and what they leave
# behind. The nodes are namespaces that share a real block device and have a fake systemctl.
# tests/system/machines covers the same commands with a real systemd. Needs root and loop devices.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
# shellcheck source=tests/integration/device/setup_nodes.inc
. ./setup_nodes.inc

setup() { node "$1" "$BUILD/qdisk-tool" setup "${@:2}" < /dev/null; }
join() { node "$1" "$BUILD/qdisk-tool" join "$dev"; }
nodes=(--name alpha --node "n1 10.99.0.1" --node "n2 10.99.0.2" --yes)
answers=("${nodes[@]}" --fence "n1 none" --fence 'n2 fence_x ip=192.0.2.2 passwd=a "<b> &c x=1')

output_has() { grep -qF -- "$1" "$tmp/out" || { echo "it does not say: $1"; cat "$tmp/out"; return 1; }; }
untouched() {	# N [lun]: no file or service of node N changed; with "lun", the disk is blank too
	[ -z "$(find "$tmp/n$1/etc" -type f)" ] && ! grep -q "^n$1:" "$tmp/services" 2> /dev/null || because "n$1 was changed" || return 1
	[ -z "${2:-}" ] || cmp -n 73728 "$dev" /dev/zero
}
modes_are() { [ "$(stat -c %a "${@:2}" | sort -u)" = "$1" ] || because "$(stat -c '%a %n' "${@:2}")"; }	# MODE FILE...
refuses() {	# TEXT COMMAND...
	local text=$1
	shift
	! "$@" > "$tmp/out" 2>&1 || because "it is not refused" || return 1
	output_has "$text"
}
cib=$tmp/n1/lib/pacemaker/cib/cib.xml
cib_value_is() {	# XPATH VALUE
	local found
	found=$(xmllint --xpath "string($1)" "$cib")
	[ "$found" = "$2" ] || because "$1 is '$found', not '$2'"
}
device_has() { cib_value_is "//primitive[@id='fence-$1']//nvpair[@name='$2']/@value" "$3"; }	# NODE NAME VALUE
device_type_is() { cib_value_is "//primitive[@id='fence-$1']/@type" "$2"; }
setting_is() { [ "$("$BUILD/qdisk-setup-helper" get "$tmp/n2/etc/corosync/corosync.conf" "$1")" = "$2" ] || because "$1 is not '$2'"; }
banned_from() { cib_value_is "//rsc_location[@rsc='fence-$1'][@score='-INFINITY']/@node" "$2"; }

# Start a setup on n1 that waits for n2, and store its join code in $code.
setup_begin() {
	fixture_reset
	echo fresh-disk > "$tmp/reason"
	setup 1 "$dev" "${answers[@]}" > "$tmp/first" 2>&1 &
	first=$!
	wait_for 20 grep -qs 'this code' "$tmp/first" || { cat "$tmp/first"; return 1; }
	code=$(sed -n 's/.*this code.*: *//p' "$tmp/first")
}

# The services fail to start, which leaves the generated files to be inspected.
token() {
	local file=$tmp/n1/etc/corosync/corosync.conf
	fixture_reset
	: > "$tmp/broken"
	refuses "from 1000 to 99999" setup 1 "$dev" "${answers[@]}" --token 10 || return 1
	setup 1 "$dev" "${answers[@]}" --token 10s > /dev/null 2>&1
	grep -q 'token: 10000$' "$file" && grep -q '[^_]timeout: 20460$' "$file" || because "$(cat "$file")" || return 1
	refuses "Resuming the interrupted setup" setup 1 "$dev" "${answers[@]}" --token 10000 &&
		refuses "another token timeout" setup 1 "$dev" "${answers[@]}" --token 5000
}

# While that setup waits, several invalid joins are attempted. The second node joins last.
no_code() { refuses "no valid join code was given" join 2 < /dev/null; }
wrong_code() {
	printf '%s\n' 0000-0000-0000 short "$code-1" | refuses "incorrect three times; nothing was changed" join 2 && untouched 2
}
old_code() {
	mkdir -p "$tmp/n2/etc"
	echo +0000000901 > "$tmp/n2/etc/wallclock"
	LD_PRELOAD=$BUILD/tests/rig/wallclock.so refuses "older than 15 minutes" join 2 <<< "$code"
	local rc=$?
	rm "$tmp/n2/etc/wallclock"
	[ $rc = 0 ] && untouched 2
}
twin() {	# another machine with the address of the first node
	mv "$tmp/n1" "$tmp/real"
	refuses "this machine has the address of n1, the node that is running setup" join 1 <<< "$code"
	local rc=$?
	rm -r "$tmp/n1"
	mv "$tmp/real" "$tmp/n1"
	return $rc
}
stranger() {
	refuses "this machine has none of the cluster's node addresses" join 3 <<< "$code" && untouched 3 &&
		name=n1 refuses "this machine is named n1, but has the address of node n2" join 2 <<< "$code" && untouched 2
}
# as_mirror N ARG...: run qdisk-tool on node N, where sysfs shows $dev as an md mirror.
as_mirror() {
	mkdir -p "$tmp/sys/$(rdev_of "$dev")/md"
	echo raid1 > "$tmp/sys/$(rdev_of "$dev")/md/level"
	# shellcheck disable=SC2016 # expanded inside
	node "$1" sh -c 'mount --bind "$0" /sys/dev/block && exec "$@"' "$tmp/sys" "$BUILD/qdisk-tool" "${@:2}"
}
join_on_mirror() { refuses "use a single LUN" as_mirror 2 join "$dev" <<< "$code" && untouched 2; }
second_node() {
	# Enter the code as a person might from paper: capitals, O for 0, I for 1, and spaces.
	tr 'a-z01-' 'A-ZOI ' <<< "$code" | join 2 > "$tmp/out" 2>&1 || { cat "$tmp/out"; return 1; }
	echo 1,2 > "$tmp/up"
	wait "$first" || { cat "$tmp/first"; return 1; }
	output_has "Joining cluster alpha as node n2" && modes_are 644 "$tmp"/n[12]/etc/corosync/corosync.conf || return 1
	for f in corosync/corosync.conf corosync/authkey; do
		cmp "$tmp/n1/etc/$f" "$tmp/n2/etc/$f" || return 1
	done
	grep -q 'ring0_addr: 10.99.0.2' "$tmp/n2/etc/corosync/corosync.conf" && setting_is quorum.device.qdisk.uuid "$(uuid)" &&
		setting_is quorum.device.qdisk.outage_mode "" && modes_are 600 "$tmp/n2/etc/corosync/authkey" &&
		device_has n2 passwd 'a "<b> &c' && device_has n2 x 1 && device_has n2 provides unfencing && banned_from n2 "" || return 1
	grep -qx 'n2: enable --quiet qdisk-relay' "$tmp/services" || because "join did not enable the relay" || return 1
	grep -qx 'n2: start qdiskd' "$tmp/services" && spare_is_empty && join 2 > "$tmp/out" && output_has "has already joined"
}
uuid() { "$BUILD/qdisk-setup-helper" uuid "$dev"; }
spare_is_empty() { cmp -i 69632:0 -n 4096 "$dev" /dev/zero; }
# An overlay must not be mounted again while an exiting process still has it mounted.
node_is_gone() { ! grep -qs "$tmp/n1/etc" /proc/[0-9]*/mountinfo; }
killed() { # the join code becomes invalid, and the same command can be run again
	setup_begin || return 1
	kill "$(pgrep -P "$first")" # this is timeout(1), which forwards the signal
	! wait "$first" && wait_for 20 node_is_gone && spare_is_empty && refuses "no cluster configuration was found on $dev" join 2 <<< "$code" || return 1
	echo 1,2 > "$tmp/up"
	setup 1 "$dev" > "$tmp/out" && output_has "All nodes have joined"
}
progress_is_shown() {
	local answers=("${answers[@]}" --node "n3 10.99.0.3" --fence "n3 none") status=0
	setup_begin || return 1
	echo 1,3 > "$tmp/up"
	wait_for 20 grep -qx 'Still waiting for n2 to join ...' "$tmp/first" || status=1
	echo 1,2,3 > "$tmp/up"
	wait "$first" && [ "$(grep -c 'Still waiting' "$tmp/first")" = 1 ] && return $status
}
killed_hard() { # the join bundle stays on the disk; the next run erases it even if all nodes are up
	setup_begin || return 1
	kill -KILL -- "-$(pgrep -P "$first")" # the process group of timeout(1)
	! wait "$first" 2> /dev/null && wait_for 20 node_is_gone && ! spare_is_empty > /dev/null || because "it was not killed in time" || return 1
	echo 1,2 > "$tmp/up"
	setup 1 "$dev" > "$tmp/out" && output_has "All nodes have joined" && spare_is_empty
}
code_file_write() { (umask 077 && echo "$1" > "$tmp/code"); }
unattended() { # join starts first, and both commands are repeated
	local joining secret=Zx8/Qm3+Lr7wT1vB9nKd4 join=(node 2 "$BUILD/qdisk-tool" join "$dev" --code-file "$tmp/code")
	fixture_reset
	code_file_write $secret
	"${join[@]}" > "$tmp/joining" 2>&1 < /dev/null &
	joining=$!
	wait_for 60 grep -qs Waiting "$tmp/joining" || return 1
	setup 1 "$dev" "${answers[@]}" --code-file "$tmp/code" > "$tmp/first" 2>&1 &
	wait $joining && echo 1,2 > "$tmp/up" && wait $! && ! grep -F $secret "$tmp/first" "$tmp/joining" &&
		cmp "$tmp"/n[12]/etc/corosync/authkey || because "$(cat "$tmp/first" "$tmp/joining")" || return 1
	rm "$tmp/services"
	setup 1 "$dev" "${answers[@]}" --code-file "$tmp/code" > "$tmp/out" && output_has "Nothing to do" &&
		"${join[@]}" > "$tmp/out" && output_has "Nothing to do" && [ ! -e "$tmp/services" ] &&
		refuses "is not named beta" setup 1 "$dev" --name beta &&
		refuses "run: qdisk-tool add-node n3 10.99.0.3" setup 1 "$dev" --node "n3 10.99.0.3" &&
		refuses "n2 has other addresses" setup 1 "$dev" --node "n2 10.99.0.7"
}
bad_code_file() {
	local join=(node 2 "$BUILD/qdisk-tool" join "$dev" --code-file "$tmp/code")
	code_file_write Zx8/Qm3+Lr7wT1vB9nKd4
	refuses "does not have the code that setup is using" "${join[@]}" && code_file_write password &&
		refuses "20 to 256 random" "${join[@]}" && chmod 644 "$tmp/code" &&
		refuses "other users have access" "${join[@]}" && rm "$tmp/code" && untouched 2
}
dry_run_with_two_links() {
	local options=(--show --name alpha --fence "n1 none" --fence "n2 fence_x passwd=s3cret" --node "n1 10.99.0.1 10.98.0.1")
	fixture_reset
	refuses "give one to all nodes or to none" setup 1 "$dev" "${options[@]}" --node "n2 10.99.0.2" &&
		setup 1 "$dev" "${options[@]}" --node "n2 10.99.0.2 10.98.0.2" > "$tmp/out" && output_has "ring1_addr: 10.98.0.2" &&
		! grep s3cret "$tmp/out" && untouched 1 lun && [ -z "$(find "$tmp"/n1/{etc,lib} -mindepth 1)" ]
}
services_fail() { # running the command again resumes the setup
	fixture_reset
	: > "$tmp/broken"
	refuses "run the same command again to resume" setup 1 "$dev" "${answers[@]}" || return 1
	rm "$tmp/broken"
	echo 1,2 > "$tmp/up"
	setup 1 "$dev" > "$tmp/out" && output_has "Resuming the interrupted setup" && output_has "All nodes have joined"
}
undone() {
	fixture_reset
	mkdir -p "$tmp/n1/etc/corosync"
	printf 'totem {\n}\n' > "$tmp/n1/etc/corosync/corosync.conf"
	echo 1,2 > "$tmp/up"
	setup 1 "$dev" "${answers[@]}" > "$tmp/out" && grep -q alpha "$tmp/n1/etc/corosync/corosync.conf" || return 1
	refuses "cannot prompt without a terminal" setup 1 --undo || return 1
	setup 1 --undo --yes > "$tmp/out" && [ "$(cat "$tmp/n1/etc/corosync/corosync.conf")" = $'totem {\n}' ] &&
		[ ! -f "$tmp/n1/etc/corosync/authkey" ] && grep -q 'disable --now qdiskd' "$tmp/services" &&
		refuses "nothing to undo" setup 1 --undo --yes
}
not_asked() { refuses "cannot prompt without a terminal" setup 1 "$dev" "${nodes[@]}" && untouched 1 lun; }
# A multipath map has two links in /dev/disk/by-id: its own name and the WWN of its disk.
data_disk() {
	mkdir -p "$tmp/dev/disk/by-id"
	mknod "$tmp/dev/dm-99" b 7 999
	ln -s ../../dm-99 "$tmp/dev/disk/by-id/dm-uuid-mpath-a"
	ln -s ../../dm-99 "$tmp/dev/disk/by-id/wwn-0xa"
	printf '#!/bin/sh\necho "Write Exclusive, registrants only: 1"\n' > "$tmp/bin/sg_persist"
	chmod 755 "$tmp/bin/sg_persist"
	# shellcheck disable=SC2016 # expanded inside
	refuses "cannot prompt without a terminal" node 1 bash -ec 'mount -t overlay dev -o "lowerdir=$0:/dev" /dev; exec "$@"' "$tmp/dev" \
		"$BUILD/qdisk-tool" setup "$dev" "${nodes[@]}" < /dev/null && grep -q 'fence_mpath: /dev/disk/by-id/dm-uuid-mpath-a$' "$tmp/out"
}
twice() {
	refuses "two nodes are named n1" setup 1 "$dev" --node "n1 10.99.0.1" --node "n1 10.99.0.2" &&
		refuses "n1 and n2 have the same address, 10.99.0.1" setup 1 "$dev" --node "n1 10.99.0.1" --node "n2 10.99.0.1" &&
		refuses "is a loopback address" setup 1 "$dev" --node "n1 127.0.1.1" &&
		refuses "fence n3: there is no such node" setup 1 "$dev" "${answers[@]}" --fence "n3 none" &&
		refuses "fence n1: $dev is the quorum disk" setup 1 "$dev" "${answers[@]}" --fence "n1 fence_x devices=/dev/null,$dev" && untouched 1 lun
}
content() {
	label "$dev" theirs || return 1
	refuses "holds a quorum disk labeled 'theirs'" setup 1 "$dev" "${answers[@]}" && output_has "add --overwrite" && untouched 1 &&
		"$MKQDISK" -f theirs > /dev/null
	local rc=$?
	fixture_reset
	return $rc
}
member() {
	mkdir -p "$tmp/n1/etc/corosync"
	printf 'nodelist {\n node {\n ring0_addr: old1\n }\n node {\n ring0_addr: old2\n }\n}\n' > "$tmp/n1/etc/corosync/corosync.conf"
	refuses "this node already belongs to a cluster: /etc/corosync/corosync.conf lists the nodes old1 old2" setup 1 "$dev" "${answers[@]}"
	local rc=$?
	fixture_reset
	return $rc
}
member_with_syntax_error() {
	mkdir -p "$tmp/n1/etc/corosync"
	printf 'totem {\n}\n}\nnodelist {\n node {\n ring0_addr: old1\n }\n}\n' > "$tmp/n1/etc/corosync/corosync.conf"
	refuses "corosync.conf cannot be read, so this node may be in a cluster" setup 1 "$dev" "${answers[@]}"
	local rc=$?
	fixture_reset
	return $rc
}
read_only() { read_only=1 refuses "cannot be written; nothing was changed" setup 1 "$dev" "${answers[@]}" && untouched 1 lun; }
no_device() {
	refuses "/dev/nowhere is not a block device" setup 1 /dev/nowhere && refuses "no device was given" setup 1 && output_has "$dev" &&
		refuses "no cluster configuration was found on $dev" join 2 <<< x
}

# ---- What setup and add refuse to label ----

has_ext4() { [ "$(blkid -p -o value -s TYPE "$data")" = ext4 ] || because "the file system on $data is gone"; }
data_make() { mkfs.ext4 -qF -L production "$data"; }
setup_keeps_data() {
	fixture_reset
	data_make
	refuses "add --overwrite" setup 1 "$data" "${answers[@]}" && has_ext4 && untouched 1 || return 1
	echo 1,2 > "$tmp/up"
	setup 1 "$data" "${answers[@]}" --overwrite > "$tmp/out" && "$BUILD/qdisk-setup-helper" uuid "$data"
}
setup_after_failed_join() {
	local status=0
	data_make
	setup_begin || return 1
	: > "$tmp/broken"
	refuses "corosync or qdiskd failed to start" join 2 <<< "$code" && refuses "$data is not a quorum disk" setup 2 "$data" || status=1
	has_ext4 || status=1
	echo 1,2 > "$tmp/up"
	wait "$first" && return $status
}
setup_on_disk_of_another_cluster() {
	label "$data" alpha && refuses "$data is not the quorum disk of cluster alpha" setup 1 "$data"
}
add_keeps_data() {
	cluster_runs pcs
	data_make
	refuses "add --overwrite" node 1 "$BUILD/qdisk-tool" add-disk "$data" --yes < /dev/null
	local status=$?
	has_ext4 && nothing_run && return $status
}
mirror_refused() {
	fixture_reset
	echo 1,2 > "$tmp/up"
	refuses "use a single LUN" as_mirror 1 setup "$dev" "${answers[@]}" --overwrite < /dev/null && untouched 1 lun || return 1
	cluster_runs pcs
	refuses "use a single LUN" as_mirror 1 add-disk "$dev" --yes < /dev/null && nothing_run
}

# ---- Parameters of fence devices ----

password_with_equals_sign() {
	fixture_reset
	echo 1,2 > "$tmp/up"
	setup 1 "$dev" "${nodes[@]}" --fence "n1 fence_x passwd=c2VjcmV0cHc=" --fence "n2 fence_x passwd==a== ip=b" > "$tmp/out" &&
		device_has n1 passwd c2VjcmV0cHc= && device_has n2 passwd =a==
}
# shellcheck disable=SC2016 # the dollar sign is part of the password
awkward=' a\b "<&> c=d $x master_wins= '
password_in_answers_file() {
	fixture_reset
	echo 1,2 > "$tmp/up"
	printf 'fence n1 none\nfence n2 fence_x\nfence-option n2 passwd=%s' "$awkward" > "$tmp/answers"	# no final newline
	setup 1 "$dev" "${nodes[@]}" --answers "$tmp/answers" > "$tmp/out" && device_has n2 passwd "$awkward"
}
password_on_a_terminal() {
	fixture_reset
	echo 1,2 > "$tmp/up"
	printf '%s\n' fence_ipmilan 192.0.2.12 admin "$awkward" |
		node 1 script -qec "$(printf '%q ' "$BUILD/qdisk-tool" setup "$dev" "${nodes[@]}" --fence "n1 none")" /dev/null > "$tmp/out"
	device_has n2 password "$awkward"
}
persistent_keys() {
	fixture_reset
	echo 1,2 > "$tmp/up"
	setup 1 "$dev" "${nodes[@]}" --fence "n1 fence_scsi devices=$data" --fence "n2 fence_mpath devices=$data key=2" > "$tmp/out" &&
		device_has n1 aptpl 1 && device_has n2 aptpl "" && output_has "fence_mpath cannot request persistent keys"
}

# ---- Testing a fence device when it is entered ----

wrong_password_in_an_option() {
	fixture_reset
	echo 1,2 > "$tmp/up"
	refuses "the fence device of n2 does not work" setup 1 "$dev" "${nodes[@]}" --fence "n1 none" --fence "n2 fence_ipmilan password=wrong" &&
		output_has "password=***" && untouched 1 lun || return 1
	# A node often cannot reach its own BMC.
	setup 1 "$dev" "${nodes[@]}" --fence "n1 fence_ipmilan password=wrong" --fence "n2 none" > "$tmp/out" && output_has "the test FAILED"
}
slow_device() {
	fixture_reset
	echo 1,2 > "$tmp/up"
	setup 1 "$dev" "${nodes[@]}" --fence "n1 none" --fence "n2 fence_ipmilan password=slow" > "$tmp/out" &&
		output_has "it responds, but it needed more than 4 s"
}
wrong_password_on_a_terminal() {
	fixture_reset
	echo 1,2 > "$tmp/up"
	printf '%s\n' fence_ipmilan 192.0.2.12 admin wrong yes fence_ipmilan 192.0.2.12 admin right |
		node 1 script -qec "$(printf '%q ' "$BUILD/qdisk-tool" setup "$dev" "${nodes[@]}" --fence "n1 none")" /dev/null > "$tmp/out"
	output_has "the test FAILED" && output_has "it responds" && device_has n2 password right
}

# ---- Power fencing. Each of these tests continues with the cluster of the one before. ----

power_answers=("${nodes[@]}" --fence "n1 fence_ipmilan port=7" --fence "n2 fence_ipmilan" --fence-option "n2 password=$awkward")

# The first attempt fails, so the fence devices must survive until the second, which has no answers.
pacemaker_setup_resumes() {
	fixture_reset
	mkdir -p "${cib%/*}"
	echo '<cib epoch="99"/>' > "$cib"
	: > "$tmp/broken"
	refuses "run the same command again" setup 1 "$dev" "${power_answers[@]}" || return 1
	rm "$tmp/broken"
	setup 1 "$dev" > "$tmp/first" 2>&1 &
	first=$!
	wait_for 20 grep -qs 'this code' "$tmp/first" || because "$(cat "$tmp/first")" || return 1
	code=$(sed -n 's/.*this code.*: *//p' "$tmp/first")
	cib_value_is 'count(//primitive)' 0	# Pacemaker would fence n2
}
pacemaker_is_missing() {
	no_pacemaker=1 refuses "Pacemaker or its command-line tools are not installed" join 2 <<< "$code" &&
		no_pacemaker=1 refuses "Pacemaker or its command-line tools are not installed" setup 2 "$dev" "${answers[@]}" &&
		untouched 2 && rm -r "$tmp/n2"
}
# shellcheck disable=SC2016 # $x is part of the password
pacemaker_cluster() {
	join 2 <<< "$code" > "$tmp/out" || return 1
	echo 1,2 > "$tmp/up"
	wait "$first" && [ "$(grep '^tested' "$tmp/first")" = 'tested n2' ] || because "$(cat "$tmp/first")" || return 1
	[ -z "$(find "$tmp"/n[12] -name cluster.conf)" ] && diff -r "$tmp"/n[12]/etc &&
		setting_is quorum.device.qdisk.uuid "$(uuid)" && setting_is quorum.device.qdisk.outage_mode 1 &&
		setting_is quorum.expected_votes "" && device_type_is n1 fence_ipmilan && device_type_is n2 fence_ipmilan &&
		device_has n2 pcmk_host_list n2 && device_has n2 password "$awkward" && device_has n2 failure-timeout 5min &&
		device_has n1 pcmk_host_argument port && banned_from n1 n1 && banned_from n2 n2 &&
		! grep -rF '$x' "$tmp/n1/lib/qdisk" "$tmp/n2" "$tmp/first"
}
# shellcheck disable=SC2016 # $x is part of the password
pacemaker_undo() {
	setup 1 --undo --yes > "$tmp/out" && [ "$(cat "$cib")" = '<cib epoch="99"/>' ] && ! grep -rF '$x' "$tmp/n1"
}
# "pcs cluster destroy" deletes these files.
setup_after_destroy() {
	node 2 sh -c 'rm /etc/corosync/corosync.conf /etc/corosync/authkey /var/lib/pacemaker/cib/*'
	echo 1,2 > "$tmp/up"
	setup 2 "$dev" --name beta --node "n3 10.99.0.3" --node "n2 10.99.0.2" --fence "n2 none" --fence "n3 none" --yes --overwrite > "$tmp/out" &&
		grep -q 'cluster_name: beta' "$tmp/n2/etc/corosync/corosync.conf"
}

# ---- A file as the quorum disk; tests/system/vm/nfs.sh has a real NFS server ----

file_cluster() (
	on_share() { node "$1" "$PWD/../../lib/rig/fake_mount.sh" "$tmp" 'nfs nas:/q rw,hard' "$BUILD/qdisk-tool" "${@:2}"; }
	setup() { on_share "$1" setup "${@:2}" < /dev/null; }
	join() { on_share "$1" join "$dev"; }
	setup_begin && cp "$dev" "$tmp/copy" || return 1
	refuses "the same path on all nodes" on_share 2 join "$tmp/copy" <<< "$code" && untouched 2 && join 2 <<< "$code" || return 1
	echo 1,2 > "$tmp/up"
	wait "$first" && setting_is quorum.device.qdisk.device "$dev" && setting_is quorum.device.qdisk.label ""
)

# ---- add: the checks that it makes before it queries votequorum ----
# tests/integration/cluster/configuration/add_remove_disk.sh covers the rest. The fake corosync-cmapctl answers from $tmp/map,
# and the fake pcs and crm record their arguments.

add() { node 1 "$BUILD/qdisk-tool" add-disk "$dev" "$@" < /dev/null; }
# shellcheck disable=SC2016	# expanded in the programs
cluster_runs() {	# MANAGER
	fixture_reset
	mkdir -p "$tmp/n1/etc/corosync" "$tmp/n1/lib/pcsd"
	printf 'nodelist {\nnode {\nnodeid: 1\n}\nnode {\nnodeid: 2\n}\n}\nquorum {\n}\n' > "$tmp/n1/etc/corosync/corosync.conf"
	printf '%s\n' 'nodelist.node.0.nodeid (u32) = 1' 'nodelist.node.1.nodeid (u32) = 2' 'totem.cluster_name (str) = old' \
		'runtime.members.1.status (str) = joined' 'runtime.members.2.status (str) = joined' \
		'nodelist.node.0.name (str) = n1' 'nodelist.node.1.name (str) = n2' 'runtime.votequorum.this_node_id (u32) = 1' > "$tmp/map"
	printf '#!/bin/sh\n[ "$1" != -g ] || shift\ngrep -F "$1" %s\n' "$tmp/map" > "$tmp/bin/corosync-cmapctl"
	printf '#!/bin/sh\necho "${0##*/} $*" >> %s\n' "$tmp/services" | tee "$tmp/bin/pcs" "$tmp/bin/qdisk-pcs" > "$tmp/bin/crm"
	chmod 755 "$tmp/bin"/*
	case $1 in
	pcs) echo x > "$tmp/n1/lib/pcsd/known-hosts" ;;
	nobody) rm "$tmp/bin/pcs" "$tmp/bin/crm" ;;
	esac
}
nothing_run() { [ ! -e "$tmp/services" ] && cmp -n 73728 "$dev" /dev/zero; }
add_while_one_is_away() {
	cluster_runs pcs
	sed -i 's/2.status (str) = joined/2.status (str) = left/' "$tmp/map"
	refuses "n2 is not online" add --yes && nothing_run
}
add_refused() {
	cluster_runs crmsh
	echo 'quorum.device.model (str) = net' >> "$tmp/map"
	refuses "already has a quorum device of model net" add --yes || return 1
	cluster_runs nobody
	partitions_none
	loop 1M 512
	label "$dev" old || return 1
	dev=$first_dev
	refuses "another quorum disk already has the label 'old'" add --yes && nothing_run && : > "$tmp/map" && refuses "corosync is not running on this node" add
}

plan 45
loop 4M 512
data=$dev
loop 72K 512
first_dev=$dev
fixture_reset
check setup_without_terminal_fails_if_answers_are_missing not_asked
check data_disk_behind_multipath_is_offered_once data_disk
check setup_rejects_duplicate_node_name_or_address twice
check setup_keeps_existing_quorum_disk_without_overwrite content
check setup_rejects_node_of_existing_cluster member
check setup_rejects_node_whose_corosync_conf_has_a_syntax_error member_with_syntax_error
check setup_changes_nothing_if_etc_is_read_only read_only
check setup_reports_missing_device no_device
check setup_token_writes_that_token_and_matching_timeouts token
check setup_prints_join_code_and_waits setup_begin
check join_fails_without_code no_code
check join_fails_after_three_wrong_codes wrong_code
check join_rejects_a_wrong_weak_or_public_code_file bad_code_file
check join_code_expires_after_15_minutes old_code
check join_rejects_machine_with_address_of_first_node twin
check join_rejects_machine_not_in_node_list stranger
check join_refuses_a_mirror join_on_mirror
check second_node_joins_with_only_the_join_code second_node
check killed_setup_leaves_nothing_on_the_disk killed
check setup_killed_hard_is_cleaned_up_by_the_next_one killed_hard
check setup_names_the_nodes_that_it_still_waits_for progress_is_shown
check unattended_setup_and_join_can_be_repeated unattended
check dry_run_shows_two_links_and_changes_nothing dry_run_with_two_links
check setup_resumes_after_services_failed_to_start services_fail
check setup_undo_restores_previous_files undone
check password_keeps_its_equals_signs password_with_equals_sign
check password_in_a_fence_option_is_verbatim password_in_answers_file
check password_typed_on_a_terminal_is_verbatim password_on_a_terminal
check fence_scsi_gets_persistent_keys persistent_keys
check setup_refuses_a_failing_fence_device_of_another_node wrong_password_in_an_option
check setup_remarks_on_a_slow_fence_device slow_device
check setup_asks_again_for_a_failing_fence_device wrong_password_on_a_terminal
check setup_resumes_and_creates_no_device_before_the_join pacemaker_setup_resumes
check setup_and_join_refuse_a_node_that_lacks_pacemaker pacemaker_is_missing
check setup_writes_corosync_conf_and_one_device_per_node pacemaker_cluster
check undo_restores_the_previous_cib pacemaker_undo
check setup_starts_over_after_pcs_cluster_destroy setup_after_destroy
check setup_destroys_a_file_system_only_with_overwrite setup_keeps_data
check setup_after_a_failed_join_labels_nothing setup_after_failed_join
check setup_refuses_the_quorum_disk_of_another_cluster setup_on_disk_of_another_cluster
if quietly dd if=/dev/zero of="$tmp/direct" count=1 oflag=direct && ! grep -q __asan_init "$MKQDISK"; then
	dev=$tmp/alpha.qdisk check cluster_on_a_file_is_set_up file_cluster
else
	skip cluster_on_a_file_is_set_up "needs direct I/O in $tmp, and a build without sanitizers"
fi
check add_with_yes_keeps_a_file_system add_keeps_data
check setup_and_add_refuse_a_mirror mirror_refused
check add_is_rejected_while_a_node_is_absent add_while_one_is_away
check add_rejects_second_quorum_device_or_duplicate_label add_refused
