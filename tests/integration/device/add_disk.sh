#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Tests what "qdisk-tool add-disk" rejects before it changes anything. The node is a set of namespaces
# with a real block device. Needs root and loop devices.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
# shellcheck source=tests/integration/device/setup_nodes.inc
. ./setup_nodes.inc

output_has() { grep -qF -- "$1" "$tmp/out" || { echo "it does not say: $1"; cat "$tmp/out"; return 1; }; }
refuses() {	# TEXT COMMAND...
	local text=$1
	shift
	! "$@" > "$tmp/out" 2>&1 || because "it is not refused" || return 1
	output_has "$text"
}
# as_mirror N ARG...: run qdisk-tool on node N, where sysfs shows $dev as an md mirror.
as_mirror() {
	mkdir -p "$tmp/sys/$(rdev_of "$dev")/md"
	echo raid1 > "$tmp/sys/$(rdev_of "$dev")/md/level"
	# shellcheck disable=SC2016 # expanded inside
	node "$1" sh -c 'mount --bind "$0" /sys/dev/block && exec "$@"' "$tmp/sys" "$BUILD/qdisk-tool" "${@:2}"
}

# ---- What add-disk refuses to label ----

no_device() {
	cluster_runs pcs
	dev=/dev/nowhere refuses "/dev/nowhere is not a block device" add &&
		refuses "no device was given" node 1 "$BUILD/qdisk-tool" add-disk && output_has "$dev"
}
add_keeps_quorum_disk() {
	cluster_runs pcs
	label "$dev" theirs && refuses "holds a quorum disk labeled 'theirs'" add --yes && output_has "add --overwrite" &&
		"$MKQDISK" -f theirs > /dev/null
}
has_ext4() { [ "$(blkid -p -o value -s TYPE "$data")" = ext4 ] || because "the file system on $data is gone"; }
data_make() { mkfs.ext4 -qF -L production "$data"; }
add_keeps_data() {
	cluster_runs pcs
	data_make
	refuses "add --overwrite" node 1 "$BUILD/qdisk-tool" add-disk "$data" --yes < /dev/null
	local status=$?
	has_ext4 && nothing_run && return $status
}
mirror_refused() {
	cluster_runs pcs
	refuses "use a single LUN" as_mirror 1 add-disk "$dev" --yes < /dev/null && nothing_run
}

# ---- add: the checks that it makes before it queries votequorum ----
# tests/integration/cluster/configuration/add_remove_disk.sh covers the rest. The fake corosync-cmapctl answers from $tmp/map,
# the fake pcs and crm record their arguments, and Pacemaker is stopped.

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
	printf '#!/bin/sh\nexit 121\n' > "$tmp/bin/cibadmin"
	chmod 755 "$tmp/bin"/*
	clients_unchecked "$tmp/bin"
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
	refuses "another quorum disk already has the label 'old'" add --yes && nothing_run || return 1
	rm "$tmp/bin/qdisk-run-client"
	refuses "corosync is not running on this node" add
}

# ---- Values from outside, which bash must not evaluate ----

# In arithmetic, this text makes bash report a division by 0.
EXPRESSION=1/0

# rejected_by_all TEXT: every change command reports this text, and neither evaluates nor changes anything.
rejected_by_all() {
	local words
	for words in "add-disk $dev" "replace-disk $dev" remove-disk 'set token=4s' 'remove-node n2'; do
		# shellcheck disable=SC2086	# a list of words
		refuses "$1" node 1 "$BUILD/qdisk-tool" $words --yes < /dev/null && output_has 'nothing was changed' &&
			! grep 'division by 0' "$tmp/out" && nothing_run || return 1
	done
}
# cmap_value_rejected KEY VALUE TEXT
cmap_value_rejected() {
	cluster_runs pcs
	sed -i "/^$1 /s|= .*|= $2|" "$tmp/map"
	rejected_by_all "$3"
}
version_rejected() {
	cluster_runs pcs
	printf 'totem {\nconfig_version: %s\n}\n' $EXPRESSION >> "$tmp/n1/etc/corosync/corosync.conf"
	rejected_by_all 'config_version in /etc/corosync/corosync.conf'
}
# cib_value_rejected ID DELAY TEXT: the CIB has no schema, and a fence device with this ID and delay.
cib_value_rejected() {
	cluster_runs pcs
	cat > "$tmp/bin/cibadmin" <<-END
		#!/bin/sh
		cat << CIB
		<cib validate-with="none"><configuration><resources>
		<primitive id="$1" class="stonith" type="fence_x"><instance_attributes id="a">
		<nvpair id="b" name="pcmk_delay_base" value="$2"/></instance_attributes></primitive>
		</resources></configuration></cib>
		CIB
	END
	chmod 755 "$tmp/bin/cibadmin"
	refuses "$3" add --yes && output_has 'nothing was changed' && nothing_run
}

# The command fails later, because it cannot query votequorum.
method_cycle_is_named() {
	cluster_runs pcs
	cat > "$tmp/bin/cibadmin" <<-END
		#!/bin/sh
		echo '<cib><configuration><resources><primitive id="bmc" class="stonith" type="fence_ipmilan">
		<instance_attributes id="a"><nvpair id="b" name="method" value="cycle"/></instance_attributes>
		</primitive></resources></configuration></cib>'
	END
	refuses 'the fence device bmc has method=cycle' add --show && nothing_run
}

# Pacemaker is stopped, so only its file shows the size.
oversized_cib_is_refused() {
	local words rc=0
	cluster_runs pcs
	mkdir -p "$tmp/n1/lib/pacemaker/cib"
	truncate -s 65M "$tmp/n1/lib/pacemaker/cib/cib.xml"
	for words in "add-disk $dev" remove-disk; do
		# shellcheck disable=SC2086	# a list of words
		refuses 'limit of 64 MiB' node 1 "$BUILD/qdisk-tool" $words --yes < /dev/null && nothing_run || rc=1
	done
	rm -r "$tmp/n1/lib/pacemaker"
	return $rc
}
status_section_is_not_copied() {
	cluster_runs pcs
	printf '%s\n' '<cib>' '  <configuration>' '    <nodes/>' '  </configuration>' '  <status>' '    <node_state>' \
		'      <lrm/>' '    </node_state>' '  </status>' '</cib>' > "$tmp/live"
	printf '#!/bin/sh\ncat %s\n' "$tmp/live" > "$tmp/bin/cibadmin"
	in_procedure "cib_open $tmp" && grep -v 'node_state\|lrm' "$tmp/live" | diff - "$tmp/cib.new"
}

busy_pacemaker_is_not_stopped() {
	cluster_runs pcs
	printf '#!/bin/sh\nexit 75\n' > "$tmp/bin/cibadmin"
	refuses 'Pacemaker does not respond' add --yes && nothing_run
}
# Every other call of corosync-cmapctl fails as it does while the backlog is full.
busy_corosync_hides_no_node() {
	cluster_runs pcs
	sed -i "1a rm $tmp/busy 2> /dev/null && exit 75; : > $tmp/busy" "$tmp/bin/corosync-cmapctl"
	[ "$(in_procedure node_names)" = 'n1 n2' ]
}

# corosync_is_silent STATUS: corosync-cmapctl fails in this way when it is asked for the quorum device.
# The command must not conclude that there is none.
corosync_is_silent() {
	cluster_runs pcs
	sed -i "1a [ \"\$2\" != quorum.device.model ] || exit $1" "$tmp/bin/corosync-cmapctl"
	refuses 'corosync is running on this node, but does not respond; nothing was changed' add --yes && nothing_run
}

# tmpdir_is_full PAGES: TMPDIR has only this much room. The copy of the CIB needs more than 8 pages.
tmpdir_is_full() {
	cluster_runs pcs
	printf '#!/bin/sh\nprintf "<cib>%%1000000s</cib>" ""\n' > "$tmp/bin/cibadmin"
	# shellcheck disable=SC2016	# expanded inside
	refuses 'the temporary directory /mnt is full' node 1 sh -c 'mount -t tmpfs -o nr_blocks=$(($0 + 1)) none /mnt
		echo > /mnt/used; TMPDIR=/mnt exec "$@"' "$1" qdisk-tool add-disk "$dev" --yes < /dev/null &&
		! grep -E 'cannot be read|does not respond' "$tmp/out" && nothing_run
}

# in_procedure SCRIPT: run these commands with the functions of qdisk-procedure, for the nodes 1 and 2.
in_procedure() {
	# shellcheck disable=SC2016	# expanded inside
	node 1 bash -o pipefail -c '. qdisk-setup-common; . qdisk-cib; . qdisk-procedure; nodes_read; LOCAL_ID=1; eval "$0"' "$1"
}
leaving_node_is_a_known_one() {
	cluster_runs pcs
	printf '%s\n' "nodelist.node.7.nodeid (str) = $EXPRESSION" "runtime.members.$EXPRESSION.status (str) = joined" >> "$tmp/map"
	printf 'nodelist {\nnode {\nnodeid: 1\n}\n}\n' > "$tmp/without_n2"
	[ -z "$(in_procedure 'leaving_node /etc/corosync/corosync.conf')" ] &&
		[ "$(in_procedure "leaving_node $tmp/without_n2")" = 2 ]
}
checksums_are_validated() {
	cluster_runs pcs
	refuses 'n2: the reply' in_procedure "request() { reply='$EXPRESSION x'; }; node_check 2 x"
}
# The fake journalctl prints a line of another user, unless it is asked only for those of root.
reason_comes_only_from_root() {
	# shellcheck disable=SC2016	# the script expands it
	printf '#!/bin/sh\necho real\necho "$*" | grep -qw _UID=0 || echo forged\n' > "$tmp/bin/journalctl"
	chmod 755 "$tmp/bin/journalctl"
	[ "$(printf 'reason\n0\n' | node 1 unshare -m sh -c 'mount -t tmpfs none /run; exec qdisk-change-node')" = real ]
}

plan 24
loop 4M 512
data=$dev
loop 72K 512
first_dev=$dev
check add_reports_missing_device no_device
check add_with_yes_keeps_another_quorum_disk add_keeps_quorum_disk
check add_with_yes_keeps_a_file_system add_keeps_data
check add_refuses_a_mirror mirror_refused
check add_is_rejected_while_a_node_is_absent add_while_one_is_away
check add_rejects_second_quorum_device_or_duplicate_label add_refused
check node_id_from_corosync_is_not_evaluated cmap_value_rejected nodelist.node.1.nodeid $EXPRESSION nodelist.node.1.nodeid
check own_id_from_corosync_is_not_evaluated cmap_value_rejected runtime.votequorum.this_node_id $EXPRESSION this_node_id
check node_name_from_corosync_is_no_path cmap_value_rejected nodelist.node.1.name ../n2 'name of node 2'
check config_version_is_not_evaluated version_rejected
check id_from_the_cib_is_no_xpath_expression cib_value_rejected "a' or 'b" 5 'a resource in the CIB has an invalid ID'
check delay_from_the_cib_is_one_line cib_value_rejected pdu '5&#10;x' 'a fence delay has a control character'
check add_names_a_device_with_method_cycle method_cycle_is_named
check cib_beyond_a_limit_is_refused oversized_cib_is_refused
check status_section_does_not_count_toward_the_limit status_section_is_not_copied
check busy_pacemaker_does_not_count_as_stopped busy_pacemaker_is_not_stopped
check busy_corosync_hides_no_node busy_corosync_hides_no_node
check hung_corosync_ends_the_command corosync_is_silent 124
check corosync_that_stays_busy_ends_the_command corosync_is_silent 75
check full_tmpdir_is_not_blamed_on_corosync_conf tmpdir_is_full 0
check full_tmpdir_is_not_blamed_on_pacemaker tmpdir_is_full 8
check leaving_node_is_one_that_was_validated leaving_node_is_a_known_one
check reply_of_a_node_must_have_checksums checksums_are_validated
check reason_for_a_failure_is_taken_only_from_roots_journal reason_comes_only_from_root
