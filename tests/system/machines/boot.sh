#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# shellcheck disable=SC2317	# called by name
# Creates the README's cluster from its cluster.conf on fresh Debian machines, and tests which
# configuration corosync gets when systemd starts it. Needs root. Prints TAP.
#
# Environment: RELEASE  Debian release (default trixie); run build.sh for it first
set -u -o pipefail
cd "$(dirname "$0")/../../.." || exit 99
# shellcheck source=tests/lib/rig/tap.sh
. tests/lib/rig/tap.sh
# shellcheck source=tests/system/machines/machine.inc
. tests/system/machines/machine.inc
# shellcheck source=tests/system/machines/cluster.inc
. tests/system/machines/cluster.inc
# shellcheck source=tests/integration/cluster/page.inc
. tests/integration/cluster/page.inc
machines_or_skip web pcs pacemaker-cli-utils apache2 wget e2fsprogs kmod
conf=/etc/cluster/cluster.conf

generated=/etc/corosync/corosync.conf

cmap_is() { [[ $(machine "$1" corosync-cmapctl -g "$2" 2> /dev/null) == *" = $3" ]]; }
has_votes() { machine "$1" cman_tool status 2> /dev/null | grep -x "Total votes: $2" > /dev/null; }
has_logged() { machine 1 journalctl -b -u corosync | grep -- "$1" | sed 's/^/# /'; }
edit() { machine 1 sed -i "$1" $conf; }

node_install() {
	install -D -t "$M/n$1/upper/root" "$debs"/{qdisk,cman-compat,libcman3}_*.deb &&
		machine_on "$1" && on "$1" 'dpkg -i /root/*.deb > /dev/null' && pcsd_prepare "$1" &&
		on "$1" 'systemctl disable --now apache2 pcsd pcsd-ruby 2> /dev/null' &&
		cmap_is "$1" totem.cluster_name debian
}

# Reboot n1. Its corosync must start with the same file as before.
boot_keeps_the_file() {
	local before
	before=$(machine 1 cksum $generated) && machine_reboot 1 &&
		machine 1 systemctl -q is-active corosync &&
		[ "$(machine 1 cksum $generated)" = "$before" ]
}

# mistake_keeps_the_file SED MESSAGE
mistake_keeps_the_file() {
	machine 1 cp $conf /root/good && edit "$1" && boot_keeps_the_file && has_logged "$2" &&
		has_logged 'was not applied' && machine 1 cp /root/good $conf
}

# ---- The scenarios, of which each continues the previous one ----

readme_leads_to_an_encrypted_cluster() {
	node_install 1 && node_install 2 &&
		grep '^    *<' README | machine 1 tee $conf > /dev/null &&
		grep -E '^    (all|n[12])# ' README | prompts_follow && await has_votes 1 3 &&
		cmap_is 2 totem.crypto_cipher aes256 && on 1 'systemctl enable -q corosync qdiskd'
}

leave_does_not_fail_the_unit() {
	on 2 'cman_tool leave; systemctl stop corosync; ! systemctl is-failed corosync'
}

reinstalled_node_leaves_the_sample_cluster() {
	machine_off 2
	rm -r "$M/n2" && node_install 2 && etc_copy cluster 2 &&
		page_commands qdisk-admin.7 'Reinstalling a node' | prompts_follow &&
		cmap_is 2 totem.cluster_name alpha && await has_votes 2 3 &&
		await on 2 'cibadmin --query --scope nodes' && ! output_has node1 &&
		on 2 'systemctl disable -q --now pacemaker'
}

options_of_join_survive_a_boot() {
	on 1 "cman_tool leave; cman_tool join -P; touch $conf" && boot_keeps_the_file &&
		cmap_is 1 system.sched_rr no && await has_votes 1 3
}

# The administrator does not even increase config_version.
boot_applies_new_timings() {
	edit 's/10000/9000/' && etc_copy cluster 2 &&
		machine_reboot 1 2 && cmap_is 1 runtime.config.totem.token 9000 &&
		await has_votes 1 3 && await has_votes 2 3
}

node_that_was_stopped_boots_with_the_new_node_list() {
	on 2 'cman_tool leave' && await nodes 1 && await has_votes 1 2 &&
		edit 's|</clusternodes>|<clusternode name="n3" nodeid="3"/>&|; /version=/s/1/2/' &&
		! on 1 'cman_tool version -r' && output_has 'only 2 of the 3 votes' || return 1
	edit 's/votes="1"/votes="2"/' && etc_copy cluster 2 && ! on 1 'cman_tool version -r' &&
		output_has 'start the stopped nodes first' && quorate 1 || return 1
	machine_reboot 2 && cmap_is 2 nodelist.node.2.name n3 && await nodes 2 &&
		on 1 'cman_tool version -r' && await has_votes 1 4 && await has_votes 2 4
}

invalid_file_does_not_stop_corosync() {
	mistake_keeps_the_file 's/<quorumd /&tko="ten" /' 'cluster.conf:.*tko="ten"' &&
		mistake_keeps_the_file 's/authkey/nokey/' 'nokey: No such file' &&
		mistake_keeps_the_file 's/name="n1"/name="localhost"/' 'maps localhost to' &&
		mistake_keeps_the_file 's/name="n1"/name="typo"/' 'has not accepted'
}

regeneration_needs_neither_the_disk_nor_the_network() {
	touch "$M/n1/no-lun" && machine_reboot 1 && edit 's/9000/9100/' &&
		on 1 'test ! -e /dev/quorum; systemctl stop corosync
			ip address flush eth0; ip link set eth0 down
			/usr/libexec/qdisk/qdisk-regenerate' &&
		machine 1 grep -q 'token: 9100' $generated
}

manually_maintained_file_is_not_touched() {
	machine 1 sed -i 1d $generated && edit 's/9100/9200/' && boot_keeps_the_file
}

machines_begin "$root.web/upper:$root" && in_switch ip addr add 192.0.2.254/24 dev br0 || exit 99
await_pause=1
for name in readme_leads_to_an_encrypted_cluster leave_does_not_fail_the_unit \
	reinstalled_node_leaves_the_sample_cluster options_of_join_survive_a_boot \
	boot_applies_new_timings node_that_was_stopped_boots_with_the_new_node_list \
	invalid_file_does_not_stop_corosync regeneration_needs_neither_the_disk_nor_the_network \
	manually_maintained_file_is_not_touched; do
	check $name $name
	[ "$tap_failed" = 0 ] || break
done
[ "$tap_failed" = 0 ] || for n in 1 2; do on $n 'journalctl -n 60 -u corosync -u qdiskd'; done
tap_done
