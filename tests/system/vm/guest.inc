# shellcheck shell=sh
# SPDX-License-Identifier: BSD-3-Clause
# Functions for the scripts that lab.inc runs inside its virtual machines, with "sh -e".

# ---- Corosync ----

# corosync_configure TOKEN_MS: write the configuration of a pair without a quorum disk.
corosync_configure() {
	(umask 077 && seq 200 > /etc/corosync/authkey)
	cat > /etc/corosync/corosync.conf <<-END
		totem {
		    version: 2
		    cluster_name: alpha
		    crypto_cipher: aes256
		    crypto_hash: sha256
		    token: $1
		}
		logging {
		    to_syslog: yes
		}
		nodelist {
		$(printf '    node {\n        name: n%s\n        nodeid: %s\n        ring0_addr: 192.0.2.%s\n    }\n' 1 1 1 2 2 2)
		}
		quorum {
		    provider: corosync_votequorum
		    two_node: 1
		}
	END
}

# ---- Pacemaker ----

# attributes_xml ID instance|meta NAME=VALUE...: print a set of attributes for this resource.
attributes_xml() {
	set_id=$1-$2 element=$2_attributes
	shift 2
	echo "<$element id='$set_id'>"
	for pair; do echo "<nvpair id='$set_id-${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"; done
	echo "</$element>"
}

# fence_device_create NODE AGENT NAME=VALUE...: follow qdisk-setup(7), "Power fencing" for
# fence_ipmilan, and "Storage fencing" for the other agents.
fence_device_create() {
	node=$1 id=fence-$1 agent=$2 unfencing=provides=unfencing
	shift 2
	[ "$agent" != fence_ipmilan ] || unfencing=
	cibadmin --create --scope resources --xml-text "<primitive id='$id' class='stonith' type='$agent'>
		$(attributes_xml "$id" instance "$@" "pcmk_host_list=$node")
		$(attributes_xml "$id" meta failure-timeout=5min $unfencing)
		<operations><op id='$id-monitor' name='monitor' interval='60s'/></operations></primitive>"
	[ -n "$unfencing" ] || cibadmin --create --scope constraints \
		--xml-text "<rsc_location id='$id-location' rsc='$id' node='$node' score='-INFINITY'/>"
}

# resource_create ID CLASS:PROVIDER:TYPE [NAME=VALUE...]: create a resource. Its timeouts are long,
# because these machines are slow.
resource_create() { resource_xml "$@" | cibadmin --create --scope resources --xml-pipe; }
resource_xml() {
	id=$1 provider=${2#*:}
	echo "<primitive id='$id' class='${2%%:*}' provider='${provider%:*}' type='${2##*:}'>"
	shift 2
	attributes_xml "$id" instance "$@"
	echo "<operations>"
	for op in start:0 stop:0 monitor:120; do
		echo "<op id='$id-${op%:*}' name='${op%:*}' interval='${op#*:}s' timeout='600s'/>"
	done
	echo "</operations></primitive>"
}
resource_is_here() { crm_resource --quiet --resource "$1" --locate 2> /dev/null | grep -qx "$(uname -n)"; }

# Allow fence agents and resource agents the time that they need on a slow machine, and keep
# Pacemaker from delaying its actions because of the load.
pacemaker_timeouts_lengthen() {
	until crm_attribute --type op_defaults --name timeout --update 300s; do sleep 5; done
	crm_attribute --name stonith-timeout --update 300s
	crm_attribute --name load-threshold --update 1000%
}

pacemaker_has_both_nodes() { crm_mon -1 | grep -q 'Online: \[ n1 n2 \]'; }
pacemaker_is_idle_with_both_nodes() {
	pacemaker_has_both_nodes &&
		crmadmin --status "$(crmadmin --quiet --dc_lookup)" 2>&1 | grep -q S_IDLE
}

# ---- iSCSI ----

IQN=iqn.2026-12.test
LIO=/sys/kernel/config/target

# iscsi_export NAME DEVICE: on the storage server, offer the device to both nodes as LUN 0 of a LIO
# target. This must be repeated after each boot.
iscsi_export() {
	store=$LIO/core/iblock_0/$1 group=$LIO/iscsi/$IQN:$1/tpgt_1
	serial=$(echo "$1" | md5sum | cut -c 1-32)
	mkdir -p /etc/target/pr
	modprobe -a target_core_iblock iscsi_target_mod
	mkdir -p "$store" "$group/lun/lun_0"
	echo "udev_path=$2" > "$store/control"
	echo 1 > "$store/enable"
	echo "$serial" > "$store/wwn/vpd_unit_serial"
	reservations_restore "/etc/target/pr/aptpl_$serial" "$store"
	ln -s "$store" "$group/lun/lun_0/store"
	for node in n1 n2; do
		mkdir -p "$group/acls/$IQN:$node/lun_0"
		ln -s "$group/lun/lun_0" "$group/acls/$IQN:$node/lun_0/lun"
	done
	echo 0 > "$group/attrib/authentication"
	mkdir "$group/np/0.0.0.0:3260"
	echo 1 > "$group/enable"
}

# reservations_restore FILE STORE: LIO saves the keys that were registered with APTPL in a file, and
# leaves it to its management software to load them after a boot.
reservations_restore() {
	[ -e "$1" ] || return 0
	awk '/^PR_REG_END/ { print record; record = "" } /=/ { record = record $0 "," }' "$1" |
		while read -r record; do printf %s "$record" > "$2/pr/res_aptpl_metadata"; done
}

initiator_name_set() { echo "InitiatorName=$IQN:$(uname -n)" > /etc/iscsi/initiatorname.iscsi; }

# iscsi_login NAME NETWORK: on a node, log in to the target over storage network 1 or 2, now and at
# each boot. The disk appears as /dev/disk/by-path/ip-10.77.NETWORK.9:3260-iscsi-$IQN:NAME-lun-0.
iscsi_login() {
	initiator_name_set
	iscsiadm -m node -T "$IQN:$1" -p "10.77.$2.9:3260,1" -o new
	# If iscsid is slow to start, the new record does not get the defaults of iscsid.conf.
	iscsiadm -m node -T "$IQN:$1" -p "10.77.$2.9" -o update -n node.startup -v automatic
	iscsiadm -m node -T "$IQN:$1" -p "10.77.$2.9" --login
	until [ -b "/dev/disk/by-path/ip-10.77.$2.9:3260-iscsi-$IQN:$1-lun-0" ]; do sleep 1; done
}
