#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Tests "qdisk-tool check" and "qdisk-tool test-fence" with a real block device: the inputs that
# they gather from the machine, their exit status and their output. The evaluation of those inputs
# is covered by tests/unit/check/test_config_check.c. Needs root, loop devices, namespaces and jq.
umask 077	# the configuration files contain passwords
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
start
command -v jq > /dev/null || skip_all "jq is not installed"

# metadata NAME:REQUIRED...: print the metadata of a fence agent with these parameters. The fake
# agents below are overlaid on /usr/sbin when the tool runs.
metadata() {
	local p
	echo '<resource-agent name="x"><parameters><parameter name="action"/>'
	for p; do echo "<parameter name=\"${p%:*}\" required=\"${p#*:}\"><getopt mixed=\"--${p%:*}\"/></parameter>"; done
	echo '</parameters></resource-agent>'
}
agent_make() {
	local name=$1
	shift
	printf '#!/bin/sh\n# qdisk: standard fence agent\n%s\n' "$*" > "$tmp/sbin/fence_$name"
	chmod 755 "$tmp/sbin/fence_$name"
}
agents_make() {
	mkdir "$tmp/sbin"
	metadata passwd:0 > "$tmp/good.xml"
	metadata passwd:0 ip:1 > "$tmp/needy.xml"
	# Output on stderr must not be mistaken for metadata.
	agent_make good "echo noise >&2; [ \"\$*\" = '-o metadata' ] && cat '$tmp/good.xml'"
	sed 's|</res|<actions><action name="reboot"/><action name="status"/></actions>&|' "$tmp/good.xml" > "$tmp/power.xml"
	agent_make power "cat '$tmp/power.xml'"
	agent_make needy "cat '$tmp/needy.xml'"
	metadata passwd:0 devices:0 | sed 's|</res|<actions><action name="on" on_target="1" automatic="1"/></actions>&|' > "$tmp/storage.xml"
	agent_make storage "cat '$tmp/storage.xml'"
	agent_make ignorant "echo '<resource-agent><parameters><parameter name=\"action\"/></parameters></resource-agent>'"
	agent_make silent 'exit 0'
	agent_make loud 'yes "<parameter/>" | head -c 50000000'
	agent_make torn "head -c 60 '$tmp/good.xml'"
	agent_make hanging 'echo $$ > /run/hanging; sleep 600'
	agent_make plain 'exit 0'
	# This agent supports the status action, and records its input and environment.
	# shellcheck disable=SC2016 # expanded in the agent
	agent_make bmc '[ "$*" != "-o metadata" ] || { echo "<resource-agent><parameters><parameter name=\"action\"/></parameters><actions><action name=\"status\"/></actions></resource-agent>"; exit; }
		cat > "'"$tmp"'/given"; env > "'"$tmp"'/env"; grep -qx "passwd=s3cret" "'"$tmp"'/given" || exit 3
		cat "'"$tmp"'/says"; exit "$(cat "'"$tmp"'/status")"'
	sed 's|status\\"|monitor\\"|' "$tmp/sbin/fence_bmc" > "$tmp/sbin/fence_dump"
	chmod 755 "$tmp/sbin/fence_dump"
	# shellcheck disable=SC2016
	agent_make shooter 'echo "$*" >> "'"$tmp"'/shots"; echo "<action name=\"reboot\"/>"'
	agent_make crashing 'kill -KILL $$'
	chmod 644 "$tmp/sbin/fence_plain"
}

# conf DEVICE [ATTRIBUTES]: write a cluster.conf to $tmp/conf, by default without outage mode.
conf() {
	[[ ${2:-} = *outage_mode* ]] || set -- "$1" "${2:-} outage_mode=\"0\""
	cat > "$tmp/conf" <<-END
		<cluster name="c" config_version="1">
		  <totem token="21000"/>
		  <clusternodes>
		    <clusternode name="n1" nodeid="1"><fence><method name="1"><device name="d"/></method></fence></clusternode>
		    <clusternode name="n2" nodeid="2"><fence><method name="1"><device name="d"/></method></fence></clusternode>
		  </clusternodes>
		  <fencedevices><fencedevice name="d" agent="${agent:-fence_good}" passwd="s3cret"/></fencedevices>
		  <quorumd device="$1" interval="1" tko="10" votes="1" ${2:-}><heuristic program="true"/></quorumd>
		</cluster>
	END
}

# checked STATUS ARG...: run "qdisk-tool check" in namespaces without corosync, and check its exit
# status. Its standard output goes to $tmp/out.
checked() { tool "$1" check "${@:2}"; }
tool() {
	local want=$1 rc=0
	shift
	# A private /var/lib hides this machine's CIB, and keeps the test from leaving one behind.
	# shellcheck disable=SC2016 # expanded inside
	timeout 30 unshare --net --mount bash -ec 'mount -t tmpfs none /var/lib
		mount -t overlay agents -o "lowerdir=$0/sbin:/usr/sbin" /usr/sbin
		[ ! -e "$0/sbin/systemctl" ] || { mount -t tmpfs none /run; mkdir -p /run/systemd/system; }
		[ ! -e "$0/logind.conf" ] || { mount -t tmpfs none /etc/systemd; cp "$0/logind.conf" /etc/systemd; }
		[ ! -e "$0/dumps" ] || { mount -t tmpfs none /sys/kernel; echo 1 > /sys/kernel/kexec_crash_loaded
			mount --bind "$0/dumps" /proc/cmdline; }
		[ ! -e "$0/sys" ] || { mount --bind "$0/sys" /sys/dev/block; mount --bind "$0/run" /run; }
		[ ! -e "$0/nodes" ] || { mkdir /var/lib/iscsi; cp -r "$0/nodes" /var/lib/iscsi; }
		[ ! -e "$0/cib" ] || { mkdir -p /var/lib/pacemaker/cib; cp "$0/cib" /var/lib/pacemaker/cib/cib.xml; }
		[ ! -e "$0/qdiskd" ] || { mount -t tmpfs none /run; ln -s "$0/qdiskd" /run/qdiskd; }
		exec "$@"' "$tmp" "$BUILD/qdisk-tool" "$@" > "$tmp/out" 2> "$tmp/err" || rc=$?
	cat "$tmp/out" "$tmp/err"
	[ $rc = "$want" ] || because "exit status $rc, wanted $want"
}
names() { jq -r '.findings[].name' "$tmp/out" | sort -u | tr '\n' ' '; }
finds() { # STATUS NAMES...: the check must report exactly these findings
	local want=$1
	shift
	checked "$want" --json -c "$tmp/conf" || return 1
	cat "$tmp/out" >> "$tmp/findings"
	[ "$(names)" = "${*:+$* }" ] || because "finds $(names), wanted $*"
}
# keep REGEX: of the last findings, keep those with a matching name for "wording".
keep() { jq --arg names "$1" '.findings |= map(select(.name | test($names)))' "$tmp/out" >> "$tmp/findings"; }
# Compare the wording of what "finds" and "keep" have collected. Omit what depends on the machine:
# the other devices that a search for a label mentions, and the XML parser's message.
wording() {
	jq -r '.findings[] | "\(.name) (\(.severity)): \(.text) | \(.remedy)"' "$tmp/findings" |
		sed "s|$tmp|TMP|g; s|$dev|DEVICE|g; s|$lun_name'[^|]*|LABEL' |; s|\(cannot be read.* storage fencing\): .* [|]|\1 \||" |
		sort -u > "$tmp/wording"
	is_expected "$tmp/wording" qdisk_check.expected
}
# The label is random, because the tool sees every device on this machine, including those of other
# test runs.
lun_name=$(< /proc/sys/kernel/random/uuid)
label_lun() { "$MKQDISK" --overwrite -c "$dev" -l "$lun_name" <<< y > /dev/null; }

good_lun() {
	label_lun && conf "$dev" && finds 0 && [ "$(jq .ok "$tmp/out")" = true ] &&
		checked 0 -c "$tmp/conf" && grep -q '^0 errors' "$tmp/out" && ! grep -q '^withdraw_timeout' "$tmp/out" &&
		checked 0 -v -c "$tmp/conf" && grep -q '^withdraw_timeout' "$tmp/out"
}
by_label() { conf "$dev" && sed -i 's/device="[^"]*" interval/label="'"$lun_name"'" interval/' "$tmp/conf" && finds 0; }
without_label() { dd if=/dev/zero of="$dev" bs=4096 count=1 oflag=direct status=none && finds 1 disk-unavailable; }
# A tool that writes a DOS partition table preserves the rest of the sector, so the label stays
# valid.
partitioned() {
	label_lun && conf "$dev" || return 1
	printf '\0\1\1\0\203\376\377\377\10\0\0\0\100\0\0\0' | dd of="$dev" bs=1 seek=446 conv=notrunc status=none
	printf '\125\252' | dd of="$dev" bs=1 seek=510 conv=notrunc,fsync status=none
	finds 1 disk-shared && jq -r '.findings[].text' "$tmp/out" | grep -q 'also contains dos partition table'
	local rc=$?
	label_lun
	return $rc
}
# The fake systemctl answers in the format of systemd 252 and 257.
stopped_before_us() {
	conf "$dev" && label_lun || return 1
	cat > "$tmp/sbin/systemctl" <<-'END'
		#!/bin/sh
		[ "$1" = show ] || exit 1
		printf 'Id=qdiskd.service\nAfter=%s iscsi.service\nLoadState=%s\nActiveState=inactive\n' "$(printf 'a%.0s ' $(seq 900))" loaded
		for unit in iscsi.service:active multipathd.service:active fcoe.service:inactive; do
			printf '\nId=%s\nAfter=basic.target\nLoadState=loaded\nActiveState=%s\n' "${unit%:*}" "${unit#*:}"
		done
	END
	chmod 755 "$tmp/sbin/systemctl"
	finds 1 disk-order && [ "$(jq .errors "$tmp/out")" = 1 ] && grep -q 'After=multipathd.service' "$tmp/out"
	local rc=$?
	rm "$tmp/sbin/systemctl"
	return $rc
}
# map_finds FEATURES QUEUEING STATE STATUS NAMES...: make dmsetup and multipathd describe the quorum
# disk as a multipath map, and expect exactly these findings. STATE is that of the second path.
map_finds() {
	# shellcheck disable=SC2016 # expanded in the programs
	printf '#!/bin/sh\n[ "$2" = quorum ] && case $1 in\ntable) echo "%s" ;;\nstatus) echo "%s" ;;\nesac' \
		"0 2048 multipath $1 0 2 1 service-time 0 1 2 8:16 1 1 service-time 0 1 2 8:32 1 1" \
		"0 2048 multipath 2 0 0 0 2 1 A 0 1 2 8:16 A 0 0 1 E 0 1 2 8:32 $3 1 0 1" > "$tmp/sbin/dmsetup"
	# shellcheck disable=SC2016
	printf '#!/bin/sh\ncase $1 in\n*maps*) printf "%%s\\n" "data 9 chk" "quorum %s" ;;\n*config) printf "defaults {\\n\\tpolling_interval 7\\n" ;;\nesac' \
		"$2" > "$tmp/sbin/multipathd"
	chmod 755 "$tmp/sbin/dmsetup" "$tmp/sbin/multipathd"
	finds "${@:4}" || because "with $*: finds $(names)"
}
says() { jq -r '.findings[].text' "$tmp/out" | grep -qF -- "$1" || because "it does not say $1"; }
as_a_map() {
	local map=$tmp/sys/7:${dev#/dev/loop} rc
	conf "$dev" && label_lun
	mkdir -p "$map/dm" "$tmp/run/qdiskd"
	echo mpath-3600a0980 > "$map/dm/uuid"
	echo quorum > "$map/dm/name"
	"$@"
	rc=$?
	rm -r "$tmp/sys" "$tmp/run" "$tmp/sbin/dmsetup" "$tmp/sbin/multipathd"
	return $rc
}
queueing() {
	map_finds 0 off A 0 && map_finds "0" "9 chk" A 0 &&
		map_finds "1 queue_if_no_path" on A 0 multipath-queue && says "indefinitely" &&
		map_finds "1 queue_if_no_path" "3 chk" A 0 multipath-queue && says "for 21000 ms" &&
		map_finds "1 queue_if_no_path" "1 chk" A 0 &&
		map_finds "1 queue_if_no_path" "1/0 chk" A 0 paths-unknown && says "multipathd's reply about quorum is invalid"
}
# A path is first marked as failed. If it stays unavailable, it is removed from the map.
lost_path() {
	map_finds 0 off F 0 path-lost && says "$dev has only 1 of 2 paths" || return 1
	sed -i 's/ 0 0 1 E 0 1 2 8:32 . 1 0 1//' "$tmp/sbin/dmsetup"
	finds 0 path-lost && says "$dev has only 1 of 2 paths"
}
# The stand-in for timeout(1) spares the test the wait, and affects no other program.
path_check_runs_out_of_time() {
	local rc
	# shellcheck disable=SC2016	# the script expands it
	printf '#!/bin/sh\ncase $2 in *qdisk-check-paths) exit 124 ;; esac\nexec %s "$@"\n' "$(command -v timeout)" > "$tmp/sbin/timeout"
	chmod 755 "$tmp/sbin/timeout"
	map_finds 0 off F 0 paths-unknown
	rc=$?
	rm "$tmp/sbin/timeout"
	return $rc
}
# as_nvme_partition COMMAND...: run the command while sysfs describes the quorum disk as a partition
# of an NVMe namespace with two live paths. A third controller leads to another namespace only.
as_nvme_partition() {
	local subsystem=$tmp/sys/nvme-subsys0 n rc
	conf "$dev" && label_lun
	mkdir -p "$subsystem"/{nvme0n1/nvme0n1p1,nvme0/nvme0c0n1,nvme1/nvme0c1n1,nvme2/nvme0c2n11} "$tmp/run/qdiskd"
	echo 1 | tee "$subsystem"/nvme0n1/{nsid,wwid,nvme0n1p1/partition} > /dev/null
	ln -s nvme-subsys0/nvme0n1/nvme0n1p1 "$tmp/sys/7:${dev#/dev/loop}"
	for n in 0 1; do
		echo live > "$subsystem/nvme$n/state"
		echo 2 > "$subsystem/nvme$n/kato"
		ln -s .. "$subsystem/nvme$n/nvme0c${n}n1/device"
	done
	finds 0 && "$@"
	rc=$?
	rm -r "$tmp/sys" "$tmp/run"
	return $rc
}
one_path_is_lost() { finds 0 path-lost && says "$dev has only 1 of 2 paths"; }
nvme_reconnecting() { echo connecting > "$subsystem/nvme1/state" && one_path_is_lost; }
nvme_removed() { rm -r "$subsystem/nvme1" && one_path_is_lost; }
nvme_ana_states() {
	echo inaccessible > "$subsystem/nvme1/nvme0c1n1/ana_state" && finds 0 &&
		echo persistent-loss > "$subsystem/nvme1/nvme0c1n1/ana_state" && one_path_is_lost
}
nvme_slow_failover() { echo 5 > "$subsystem/nvme1/kato" && finds 0 nvme-failover; }
lost_portal() {
	local target=iqn.2003-01.org.example:disks portal rc
	conf "$dev" && label_lun
	for portal in 10.0.1.9 10.0.1.90 10.0.2.9; do
		mkdir -p "$tmp/nodes/$target/$portal,3260,1"
		echo 'node.startup = automatic' > "$tmp/nodes/$target/$portal,3260,1/default"
	done
	echo 'node.startup = manual' > "$tmp/nodes/$target/10.0.2.9,3260,1/default"
	printf '#!/bin/sh\necho "tcp: [1] 10.0.1.90:3260,1 %s (non-flash)"' $target > "$tmp/sbin/iscsiadm"
	chmod 755 "$tmp/sbin/iscsiadm"
	finds 0 path-lost && says "no iSCSI session with portal 10.0.1.9 of target $target" &&
		rm -r "$tmp/nodes/$target/10.0.1.9,3260,1" && finds 0
	rc=$?
	rm -r "$tmp/nodes" "$tmp/sbin/iscsiadm"
	return $rc
}
# Only the first error is printed for qdiskd, and not a missing disk, which qdiskd notices itself.
record_for_qdiskd() {
	conf /dev/nonexistent && QDISK_CHECK_RECORD=1 checked 0 -c "$tmp/conf" && [ ! -s "$tmp/out" ] || return 1
	agent=fence_nonexistent conf "$dev" && label_lun && QDISK_CHECK_RECORD=1 checked 1 -c "$tmp/conf" &&
		[ "$(cut -f 1 "$tmp/out")" = error ] && grep -q fence_nonexistent "$tmp/out"
}
# interface_is EXPECTED LINK...: the NVMe paths lead to 127.0.0.9, and corosync has these addresses.
interface_is() {
	printf '#!/bin/sh\nprintf "LINK ID 0 udp\\n\\taddr\\t= %%s\\n" %s\n' "${*:2}" > "$tmp/sbin/corosync-cfgtool"
	chmod 755 "$tmp/sbin/corosync-cfgtool"
	clients_unchecked "$tmp/sbin"
	# shellcheck disable=SC2016	# expanded in the namespaces
	[ "$(PATH=$tmp/sbin:$PATH unshare -mn sh -ec 'mount --bind "$0" /sys/dev/block; mount -t tmpfs none /run
		ip link set lo up; ip link add ring type veth; ip addr add 192.0.2.1/24 dev ring
		exec "$@"' "$tmp/sys" "$BUILD/qdisk-check-paths" "$dev")" = "$1" ]
}
nvme_shares_interface() {
	local n rc
	for n in 0 1; do
		echo tcp > "$subsystem/nvme$n/transport"
		echo traddr=127.0.0.9,trsvcid=4420 > "$subsystem/nvme$n/address"
	done
	interface_is 'interface lo' 127.0.0.1 && interface_is '' 192.0.2.1 && interface_is '' 127.0.0.1 192.0.2.1 &&
		echo fc > "$subsystem/nvme1/transport" && interface_is '' 127.0.0.1
	rc=$?
	rm "$tmp/sbin"/{corosync-cfgtool,qdisk-run-client}
	return $rc
}
no_device() { conf /dev/nonexistent && finds 1 disk-unavailable; }
not_well_formed() { echo '<cluster' > "$tmp/conf"; checked 3 -c "$tmp/conf" && grep -q 'not well-formed' "$tmp/err"; }
nothing() { checked 3 && grep -q corosync "$tmp/err"; }
timing_constraint_is_violated() {
	conf "$dev" && sed -i 's/21000/9000/' "$tmp/conf" && checked 1 --json -c "$tmp/conf" &&
		jq -e '.findings[] | select(.severity == "error" and .name == "parameters")' "$tmp/out" > /dev/null
}
usage() { checked 2 --watch && checked 2 extra; }
disabled_device_is_not_missing() {
	echo '<cib><configuration><resources><primitive id="f" class="stonith" type="fence_ipmilan">
		<meta_attributes id="m"><nvpair id="r" name="target-role" value="Stopped"/>
		</meta_attributes></primitive></resources></configuration></cib>' > "$tmp/cib"
	finds 1 health-agent no-stonith && grep 'fence devices are disabled' "$tmp/out"
}
pacemaker() {
	conf "$dev" && label_lun
	echo '<cib><configuration><crm_config><cluster_property_set id="o"><nvpair id="a" name="stonith-enabled" value="False"/>
		<nvpair name="no-quorum-policy" id="b" value="ignore"/></cluster_property_set></crm_config></configuration></cib>' > "$tmp/cib"
	finds 1 health-agent quorum-ignored stonith-off || { rm "$tmp/cib"; return 1; }
	sed -i 's/stonith-enabled/fencing-enabled/' "$tmp/cib" # the name in Pacemaker 3
	finds 1 health-agent quorum-ignored stonith-off && echo '<cib/>' > "$tmp/cib" && finds 1 health-agent no-stonith &&
		disabled_device_is_not_missing &&
		echo '<cib>' > "$tmp/cib" && finds 0 cib
	local rc=$?
	rm "$tmp/cib"
	return $rc
}
# many_devices COUNT: write a CIB whose devices all have a delay and method=cycle.
many_devices() {
	{
		echo '<cib><configuration><resources>'
		printf '<primitive id="f%s" class="stonith" type="fence_power"><instance_attributes><nvpair name="delay" value="5"/>
			<nvpair name="method" value="cycle"/></instance_attributes></primitive>' $(seq "$1")
		echo '</resources></configuration></cib>'
	} > "$tmp/cib"
}
cib_limit() {
	local rc
	conf "$dev" && label_lun && many_devices 4096 && checked 0 --json -c "$tmp/conf" &&
		says '4064 more fence devices have a delay' && says '4064 more fence devices have method=cycle' &&
		says ocf:qdisk:health && many_devices 4097 && finds 1 cib && says 'limit of 4096 fence devices' &&
		COROSYNC_CLUSTER_CONFIG_FILE=$tmp/conf tool 3 test-fence && grep -q 'limit of 4096 fence devices' "$tmp/err"
	rc=$?
	rm "$tmp/cib"
	return $rc
}
# circle METHOD STATUS NAMES...: Pacemaker fences through fence_qdisk with this method, while qdiskd
# is configured to fence through Pacemaker.
circle() {
	local rc
	conf "$dev" 'fence="pacemaker"'
	cib_with fence_qdisk timeout=60
	finds "$@"
	rc=$?
	rm "$tmp/cib"
	return $rc
}

# agent_finds STATUS NAME TEXT AGENT: expect the finding NAME (or "none") containing TEXT. The
# output must not contain the password.
agent_finds() {
	local agent=$4
	conf "$dev"
	if [ "$2" = none ]; then finds "$1"; else finds "$1" "$2"; fi || return 1
	! grep -q s3cret "$tmp/out" "$tmp/err" || because "a password is shown" || return 1
	[ "$2" = none ] || jq -r '.findings[].text' "$tmp/out" | grep -qF -- "$3" || because "it does not say $3"
}
device_and_method() { agent_finds 0 agent-attribute "$tmp/conf:4: node n1, method 1, device d: fence_ignorant ignores the unknown parameter passwd of <fencedevice>" fence_ignorant && told_once; }
told_once() { [ "$(jq '[.findings[] | select(.name == "agent-attribute")] | length' "$tmp/out")" = 1 ]; }
needy() { agent_finds 1 agent-required "fence_needy requires the parameter ip" fence_needy && [ "$(jq .errors "$tmp/out")" = 2 ]; }
storage() {
	local agent=fence_storage
	label_lun && conf "$dev" && sed -i "s|passwd=|devices=\"/dev/null,$dev\" &|" "$tmp/conf" && finds 1 agent-unfence disk-is-fence-target || return 1
	sed -i 's|</fence>|&<unfence><device name="d" action="on"/></unfence>|; s|,/dev[^"]*||' "$tmp/conf" && finds 0
}
volatile_keys() {
	local agent=fence_scsi
	sed 's|<parameters>|&<parameter name="aptpl"/>|' "$tmp/storage.xml" > "$tmp/scsi.xml"
	agent_make scsi "cat '$tmp/scsi.xml'"
	label_lun && conf "$dev" && sed -i 's|</fence>|&<unfence><device name="d" action="on"/></unfence>|' "$tmp/conf" &&
		finds 0 scsi-aptpl || return 1
	sed -i 's|passwd=|aptpl="1" &|' "$tmp/conf" && finds 0
}
# Both nodes use the device, which is named once.
method_cycle() {
	local agent=fence_bmc2 rc
	sed 's|<parameters>|&<parameter name="method"/><parameter name="action"/>|' "$tmp/power.xml" > "$tmp/bmc2.xml"
	agent_make bmc2 "cat '$tmp/bmc2.xml'"
	label_lun && conf "$dev" && sed -i 's|passwd=|method="onoff" &|' "$tmp/conf" && finds 0 &&
		sed -i 's|onoff|Cycle|' "$tmp/conf" && finds 0 method-cycle && [ "$(jq .warnings "$tmp/out")" = 1 ] &&
		[ "$("$BUILD/qdisk-setup-helper" cycling-devices "$tmp/conf")" = d ] &&
		sed -i 's|<device name="d"|& action="off"|' "$tmp/conf" && checked 0 -c "$tmp/conf" && ! grep cycle "$tmp/out" &&
		cib_with fence_bmc2 method=cycle && checked 0 --json -c "$tmp/conf" && says 'fence device f1 has method=cycle'
	rc=$?
	rm -f "$tmp/cib"
	return $rc
}
# The fence devices are in the CIB and not in a cluster.conf.
bmc_in_cib_is_noticed() {
	cib_with fence_ipmilan ip=192.0.2.11 pcmk_host_list=n1
	checked 0 --json -c "$tmp/conf" || return 1
	keep 'crash-dump|power-key'
	[[ " $(names)" == *" crash-dump"*" power-key "* ]] || because "finds $(names)"
}
host_settings() {
	local agent=fence_ipmilan https_proxy=http://10.0.0.1:3128
	export https_proxy
	cp "$tmp/sbin/fence_good" "$tmp/sbin/fence_ipmilan" && cp "$tmp/sbin/fence_good" "$tmp/sbin/fence_aws" && label_lun && conf "$dev" || return 1
	printf '[Login]\n#HandlePowerKey=ignore\n' > "$tmp/logind.conf"
	echo crashkernel=256M > "$tmp/dumps"
	checked 0 --json -c "$tmp/conf" && [[ " $(names)" == *" crash-dump"*" power-key "* && $(names) != *proxy* ]] || because "finds $(names)" || return 1
	agent=fence_aws conf "$dev" && finds 0 proxy && bmc_in_cib_is_noticed
	local rc=$?
	rm -f "$tmp/logind.conf" "$tmp/dumps" "$tmp/cib"
	return $rc
}
# device_warns ATTRIBUTE PATTERN: expect this warning if the devices of both nodes have the attribute.
device_warns() {
	label_lun && conf "$dev" && sed -i "s|<device name=\"d\"|& $1|" "$tmp/conf" &&
		checked 0 -c "$tmp/conf" && tr -s ' \n' ' ' < "$tmp/out" | grep -qi "warning $2"
}
only_turns_on() {
	label_lun && conf "$dev" && sed -i 's|<device name="d"|& action="on"|' "$tmp/conf" &&
		checked 1 --json -c "$tmp/conf" && [[ " $(names)" == *" fence-action "* ]]
}
lacks_the_action() {
	label_lun && agent=fence_kdump conf "$dev" && sed -i 's|<device name="d"|& action="reboot"|' "$tmp/conf" &&
		checked 1 --json -c "$tmp/conf" && grep -q 'fence_kdump does not have the action reboot' "$tmp/out"
}
missing() { agent_finds 1 agent-missing "agent fence_nobody is not in /usr/sbin" fence_nobody; }
not_executable() { agent_finds 1 agent-missing "agent fence_plain cannot be executed" fence_plain; }
silent() { agent_finds 0 agent-metadata "fence_silent -o metadata' printed nothing" fence_silent; }
loud() { agent_finds 0 agent-metadata "fence_loud -o metadata' printed too much output (262144 bytes or more)" fence_loud; }
torn() { agent_finds 0 agent-metadata "fence_torn -o metadata' did not print valid agent metadata" fence_torn; }
# Run the agent checker directly, in its own PID namespace, to verify that the agent is killed.
hanging() {
	local agent=fence_hanging
	conf "$dev"
	# shellcheck disable=SC2016 # expanded inside
	timeout 20 unshare --mount --pid --fork --mount-proc ../../lib/rig/no-sysrq.sh bash -ec 'mount -t tmpfs none /run
		mount -t overlay agents -o "lowerdir=$0/sbin:/usr/sbin" /usr/sbin
		"$1" "$0/conf"
		[ -s /run/hanging ]
		! kill -0 "$(cat /run/hanging)" 2> /dev/null' "$tmp" "$BUILD/qdisk-check-agents" > "$tmp/out" ||
		because "exit status $?, or it lives on" || return 1
	grep -qF "fence_hanging -o metadata' did not finish within 10 s" "$tmp/out"
}

# ---- test-fence: queries the fence devices without fencing any node ----

# asked STATUS AGENT AGENT_OUTPUT AGENT_STATUS TEXT [NODE]: run "test-fence" with an agent that
# behaves as specified. Expect the exit status STATUS and the line TEXT.
asked() {
	local agent=fence_$2
	echo "$3" > "$tmp/says"
	echo "$4" > "$tmp/status"
	rm -f "$tmp/shots" "$tmp/given"
	conf /dev/null
	tool "$1" test-fence -c "$tmp/conf" "${@:6}" || return 1
	! grep -q s3cret "$tmp/out" || because "a password is shown" || return 1
	grep -qxF -- "$5" "$tmp/out" || because "it does not say $5"
}
bmc_on() {
	asked 0 bmc 'Status: ON' 0 "n2: d (fence_bmc) answers, the node is on" && [ "$(wc -l < "$tmp/out")" = 4 ] &&
		grep -qx "n2 can be fenced" "$tmp/out" && grep -qx action=status "$tmp/given" && grep -qx nodename=n2 "$tmp/given" &&
		asked 0 bmc 'Status: ON' 0 "n1: d (fence_bmc) answers, the node is on" n1 && [ "$(wc -l < "$tmp/out")" = 2 ]
}
bmc_off() { asked 0 bmc 'Status: OFF' 2 "n2: d (fence_bmc) answers, the node is off (qdiskd does not see the node running; test again when it runs)"; }
bmc_wrong() { asked 1 bmc 'x
login s3cret refused' 1 "agent fence_bmc output: x login *** refused" &&
	grep -qx "n2: d (fence_bmc) FAILS, error: exit status 1 after [0-9]* ms" "$tmp/out" &&
	grep -qx "n2 CANNOT BE FENCED from this node" "$tmp/out"; }
shooter() {
	asked 1 shooter '' 0 "n1: d (fence_shooter) NOT TESTED: its agent is not known to have a status action" &&
		[ "$(sort -u "$tmp/shots")" = "-o metadata" ]
}
metadata_crash() { asked 1 crashing '' 0 "n1: d (fence_crashing) FAILS, error: the agent hung or failed when it was asked for its metadata"; }
# This agent has no status action, like fence_kdump, which only waits for a crash dump.
monitor() { asked 0 dump '' 0 "n1: d (fence_dump) answers" && grep -qx action=monitor "$tmp/given"; }
# The real fence_kdump checks whether the running kernel could write a crash dump.
kdump() {
	echo crashkernel=256M > "$tmp/dumps"
	asked 1 kdump '' 0 "n1: d (fence_kdump) answers" && grep -q "^n1: every method needs fence_kdump" "$tmp/out"
	local rc=$?
	rm "$tmp/dumps"
	return $rc
}
# Environment variables for agents come from agents.env, which must be ignored if other users can
# read it.
environment() {
	local output="n1: d (fence_bmc) answers, the node is on"
	asked 0 bmc 'Status: ON' 0 "$output" n1 || return 1
	mkdir -p "$tmp/etc/qdisk"
	printf '# for all agents\nhttps_proxy="http://192.0.2.80:3128"\nno good=x\nAWS_REGION=a b' > "$tmp/etc/qdisk/agents.env"
	# shellcheck disable=SC2016 # expanded inside
	timeout 60 unshare --net --mount bash -ec 'mount -t tmpfs none /var/lib
		mount -t overlay agents -o "lowerdir=$0/sbin:/usr/sbin" /usr/sbin
		mount -t overlay etc -o "lowerdir=$0/etc:/etc" /etc
		"$@"
		grep -qx "https_proxy=http://192.0.2.80:3128" "$0/env"
		grep -qx "AWS_REGION=a b" "$0/env"
		chmod 644 "$0/etc/qdisk/agents.env"
		"$@"
		if grep -q https_proxy "$0/env"; then exit 1; fi
		echo 1 > "$0/status"
		! "$@"' "$tmp" "$BUILD/qdisk-tool" test-fence -c "$tmp/conf" n1 > "$tmp/out" 2>&1 || because "$(cat "$tmp/out")" || return 1
	grep -q "output: .*agents.env is not used" "$tmp/out" ||
		because "$(cat "$tmp/out")"
}
agent_away() { asked 1 nobody '' 0 "n1: d (fence_nobody) FAILS, error: the agent is not installed"; }
no_method() {
	conf /dev/null
	sed -i 's|<fence>.*</fence>||' "$tmp/conf"
	tool 1 test-fence -c "$tmp/conf" && grep -q '^n1: NO FENCE METHOD' "$tmp/out"
}

# ---- Custom scripts ----

# script_make: install fence_home, which fences whenever it runs, and is not declared. It appends its
# arguments and its input to the file "shots".
script_make() {
	agent_make home "echo \"[\$*] \$(cat)\" >> '$tmp/shots'"
	sed -i '/^# qdisk/d' "$tmp/sbin/fence_home"
	rm -f "$tmp/shots"
}
script_is_untested() {
	script_make
	agent_finds 0 agent-metadata "fence_home is not known to obey the action" fence_home &&
		tool 1 test-fence -c "$tmp/conf" && grep -q '^n2: d (fence_home) NOT TESTED' "$tmp/out" &&
		grep -qx 'it is NOT KNOWN whether n2 can be fenced' "$tmp/out" && [ ! -e "$tmp/shots" ]
}
old_option() {
	metadata port:0 | sed 's/"action"/"option"/' > "$tmp/old.xml"
	agent_make old "cat '$tmp/old.xml'"
	agent_finds 0 agent-metadata "fence_old is not known to obey the action" fence_old
}
# default_outage_finds AGENT NAMES...: expect these findings if outage_mode is not set.
default_outage_finds() {
	agent=$1 conf "$dev" && sed -i 's/outage_mode="0"//' "$tmp/conf" && finds 0 "${@:2}"
}
# may_outlive MASK: the check tells qdiskd that the fencing of these nodes may not cut the power.
may_outlive() { QDISK_CHECK_RECORD=1 checked 0 -c "$tmp/conf" && [ "$(cat "$tmp/out")" = "${1:+outlive $1}" ]; }
lone_start() {
	script_make
	agent_make mpath "cat '$tmp/storage.xml'"
	default_outage_finds fence_home agent-metadata outage-fencing && [ ! -e "$tmp/shots" ] && may_outlive 3 &&
		default_outage_finds fence_power && may_outlive '' && default_outage_finds fence_mpath agent-unfence
}
script_in_cib() {
	script_make
	conf "$dev" && cib_with fence_home && checked 0 -c "$tmp/conf"
	local rc=$?
	rm "$tmp/cib"
	[ $rc = 0 ] && [ "$(sort -u "$tmp/shots")" = "[] action=metadata" ]
}
# qdiskd runs the check every five minutes, and a real agent needs a tenth of a second to start.
agent_in_cib_runs_once() {
	agent_make counted "echo \"[\$*]\" >> '$tmp/runs'; cat '$tmp/power.xml'"
	conf "$dev" 'outage_mode="1"' && cib_with fence_counted && checked 0 -c "$tmp/conf"
	local rc=$?
	rm "$tmp/cib"
	[ $rc = 0 ] && [ "$(cat "$tmp/runs")" = "[]" ]
}
# The real fence_ipmilan runs a stand-in for ipmitool, which records its arguments.
wrapper_of_the_manual() {
	sed -n '/^#!\/bin\/sh/,/^\.Ed/ { /^\./d; p; }' ../../../man/qdisk-from-cman.7 |
		sed "s|/etc/cluster|$tmp|" > "$tmp/sbin/fence_wrapper"
	rm -f "$tmp/sbin/fence_ipmilan"	# the stand-in of another test
	echo hidden > "$tmp/bmc-password"
	printf '#!/bin/sh\necho "$*" >> %s/ipmi\necho Chassis Power is on\n' "$tmp" > "$tmp/sbin/ipmi"
	chmod 755 "$tmp/sbin/fence_wrapper" "$tmp/sbin/ipmi"
	agent=fence_wrapper conf "$dev"
	sed -i 's|passwd="s3cret"|ipmitool_path="/usr/sbin/ipmi"|; s/outage_mode="0"//' "$tmp/conf"
	finds 0 && tool 0 test-fence -c "$tmp/conf" n2 && grep -qx 'n2 can be fenced' "$tmp/out" || return 1
	cat "$tmp/ipmi"
	[ "$(grep -c -- '-H 192.0.2.11 .*-P hidden .*power status$' "$tmp/ipmi")" = 1 ] && [ "$(wc -l < "$tmp/ipmi")" = 1 ]
}

# cib_with AGENT NAME=VALUE...: write a CIB whose only fence device has this agent and these parameters.
cib_with() {
	local pair
	{
		echo '<cib><configuration><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/>'"${more_nodes:-}</nodes><resources>"
		echo "<primitive id='f1' class='stonith' type='$1'><instance_attributes id='a'>"
		for pair in "${@:2}"; do echo "<nvpair id=\"a-${pair%%=*}\" name=\"${pair%%=*}\" value=\"${pair#*=}\"/>"; done
		echo '</instance_attributes></primitive></resources></configuration></cib>'
	} > "$tmp/cib"
}
delays() {
	local delay device=(fence_power)
	conf "$dev" && label_lun || return 1
	for delay in pcmk_delay_max=30s 'pcmk_delay_base=n1:0;n2:5' delay=5; do
		cib_with "${device[@]}" "$delay" && finds 0 fence-delay health-agent quorum-policy || return 1
	done
	cib_with "${device[@]}" pcmk_delay_max=0s && finds 0 health-agent quorum-policy || return 1
	sed -i 's|<nodes>|<crm_config><cluster_property_set id="o"><nvpair id="p" name="priority-fencing-delay" value="60"/></cluster_property_set></crm_config>&|' "$tmp/cib"
	finds 0 fence-delay health-agent quorum-policy || return 1
	sed -i 's/priority-fencing-delay/qdisk-saved-&/' "$tmp/cib"
	finds 0 health-agent quorum-policy || return 1
	cib_with "${device[@]}" pcmk_delay_base=5
	sed -i 's|</primitive>|<meta_attributes id="m">\
		<nvpair id="u" name="provides" value="unfencing"/></meta_attributes>&|' "$tmp/cib"
	checked 0 -c "$tmp/conf" && grep -q 'when downtime is acceptable' "$tmp/out" &&
		! grep 'remove and save it' "$tmp/out" || return 1
	cib_with "${device[@]}" pcmk_delay_base=5
	conf "$dev" 'outage_mode="1"' && checked 0 -c "$tmp/conf" && grep -q 'both nodes may be fenced' "$tmp/out" &&
		conf "$dev" && checked 0 -c "$tmp/conf" && ! grep -q 'both nodes may be fenced' "$tmp/out"
}
delay_is_needed() {
	cib_with fence_good pcmk_delay_max=30s
	sed -i 's|<nodes>|<crm_config><cluster_property_set id="o"><nvpair id="p" name="no-quorum-policy" value="ignore"/></cluster_property_set></crm_config>&|' "$tmp/cib"
	finds 1 health-agent quorum-ignored
	local rc=$?
	rm "$tmp/cib"
	return $rc
}
# policy_is_rated SEVERITY POLICY AGENT [PARAMETER...]: the finding about this no-quorum-policy has this
# severity.
policy_is_rated() {
	local found
	cib_with "${@:3}"
	sed -i "s|<nodes>|<crm_config><cluster_property_set id='o'><nvpair id='p' name='no-quorum-policy' value='$2'/></cluster_property_set></crm_config>&|" "$tmp/cib"
	checked 0 --json -c "$tmp/conf" || return 1
	keep quorum-policy
	found=$(jq -r '.findings[] | select(.name == "quorum-policy").severity' "$tmp/out")
	rm "$tmp/cib"
	[ "$found" = "$1" ] || because "$2 with $3 is rated '$found'"
}
policies() {
	policy_is_rated info freeze fence_power && policy_is_rated warning stop fence_power && policy_is_rated warning suicide fence_power &&
		policy_is_rated warning freeze fence_sbd && policy_is_rated '' stop fence_sbd || return 1

	policy_is_rated warning freeze fence_sbd fstype=gfs2 && ! grep -q policy=stop "$tmp/out" || return 1

	# Like add-disk, check wants freeze only if a device is known to power each node off.
	policy_is_rated '' stop fence_good && policy_is_rated '' stop fence_storage && policy_is_rated '' stop fence_kdump &&
		policy_is_rated '' stop fence_power pcmk_host_list=n1 && policy_is_rated warning stop external/ipmi
}
outage_mode_needs_freeze() {
	conf "$dev" 'outage_mode="1"' || return 1
	policy_is_rated warning stop fence_power && grep -q 'outage mode is on' "$tmp/out" &&
		policy_is_rated '' stop fence_scsi &&
		policy_is_rated info freeze fence_power && policy_is_rated '' stop fence_sbd &&
		conf "$dev" && policy_is_rated '' stop fence_scsi
}
three_nodes_freeze_only_for_dlm() {
	local more_nodes='<node id="3" uname="n3"/>'
	sed -i '/name="n2"/ { p; s/2"/3"/g; }; s/votes="1"/votes="2"/' "$tmp/conf"
	policy_is_rated warning freeze fence_power && grep -q policy=stop "$tmp/out" &&
		policy_is_rated warning suicide fence_power && grep -q policy=stop "$tmp/out" &&
		policy_is_rated warning fence fence_power && policy_is_rated '' demote fence_power &&
		policy_is_rated '' stop fence_power && policy_is_rated info freeze fence_power fstype=gfs2 &&
		policy_is_rated warning stop fence_power fstype=gfs2 && conf "$dev"
}
# fence_time_is SEVERITY MS: if qdiskd has measured this time for the fence devices of n2, the finding
# about it has this severity. With -c, the tool would not ask qdiskd.
fence_time_is() {
	local found
	jq -n --argjson ms "$2" '{ version: 1, corosync: {}, problems: [],
		nodes: [{ name: "n1" }, { name: "n2", fence_devices_ms: $ms }] }' > "$tmp/reply"
	COROSYNC_CLUSTER_CONFIG_FILE=$tmp/conf checked 0 --json || return 1
	keep fence-time
	found=$(jq -r '.findings[] | select(.name == "fence-time") | .severity' "$tmp/out")
	[ "$found" = "$1" ] || because "a response in $2 ms is rated '$found', wanted '$1'"
}
fence_times_are_rated() {
	local racing='outage_mode="1" fence_delay="2"'
	conf "$dev" "$racing" && fence_time_is warning 2001 && fence_time_is info 2000 || return 1
	conf "$dev" 'outage_mode="1" fence_delay="3"' && fence_time_is info 2001 || return 1
	conf "$dev" "$racing" && cib_with fence_power && fence_time_is warning 2001 || return 1

	# No pair races with storage fencing, without outage mode, or in a larger cluster.
	cib_with fence_scsi && fence_time_is info 2001 && rm "$tmp/cib" || return 1
	conf "$dev" 'fence_delay="2"' && fence_time_is info 2001 || return 1
	conf "$dev" "$racing"
	sed -i '/name="n2"/ { p; s/2"/3"/g; }; s/votes="1"/votes="2"/; s/<heuristic [^>]*>//' "$tmp/conf"
	fence_time_is info 2001
}
# with_daemon COMMAND...: run the command while a stand-in for qdiskd answers with $tmp/reply.
with_daemon() {
	local daemon rc
	rm -f "$tmp/cib"
	mkdir "$tmp/qdiskd"
	"$BUILD/tests/device/status_daemon" "$tmp/qdiskd/control.sock" file "$tmp/reply" &
	daemon=$!
	wait_for 30 test -S "$tmp/qdiskd/control.sock" && "$@"
	rc=$?
	kill $daemon
	rm -rf "$tmp/qdiskd" "$tmp/cib"
	return $rc
}
fence_without_file() { tool 3 test-fence && grep -q 'there is no fence device to test' "$tmp/err"; }
fence_usage() { tool 2 test-fence --json -c "$tmp/conf" && tool 2 test-fence n1 n2 && tool 2 check --all && tool 1 test-fence -c "$tmp/conf" n9; }

plan 64
agents_make
loop 1M 512
check check_passes_with_valid_disk good_lun
check check_finds_disk_by_label by_label
check check_fails_for_unlabeled_disk without_label
check missing_device_fails no_device
check check_fails_for_partition_table_over_label partitioned
check check_reports_storage_service_that_stops_before_qdiskd stopped_before_us
check check_detects_multipath_queueing_from_kernel_table as_a_map queueing
check check_reports_failed_path as_a_map lost_path
check path_check_that_runs_out_of_time_is_reported as_a_map path_check_runs_out_of_time
check check_reports_reconnecting_nvme_path as_nvme_partition nvme_reconnecting
check check_reports_removed_nvme_path as_nvme_partition nvme_removed
check check_reports_persistent_loss_but_not_standby_nvme_path as_nvme_partition nvme_ana_states
check check_warns_of_slow_nvme_failover as_nvme_partition nvme_slow_failover
check paths_name_the_interface_that_corosync_shares as_nvme_partition nvme_shares_interface
check check_prints_first_error_for_qdiskd record_for_qdiskd
check check_reports_iscsi_portal_without_session lost_portal
check check_fails_for_violated_timing_constraint timing_constraint_is_violated
check check_exits_3_for_malformed_xml not_well_formed
check check_exits_3_without_configuration nothing
check check_exits_2_for_usage_error usage
check check_reports_problems_in_pacemaker_cib pacemaker
check cib_beyond_a_limit_is_an_error cib_limit
check check_reports_circular_fencing_delegation circle 1 fence-circle health-agent
check check_accepts_agent_with_known_attributes agent_finds 0 none "" fence_good
check check_reports_unknown_agent_attribute device_and_method
check check_requires_fabric_agent_to_unfence_and_exclude_quorum_disk storage
check fence_scsi_without_aptpl_is_a_warning volatile_keys
check method_cycle_is_a_warning method_cycle
check check_reports_host_settings_that_break_fencing host_settings
check check_fails_for_fence_method_that_only_powers_on only_turns_on
check agent_that_lacks_the_configured_action_is_an_error lacks_the_action
check check_warns_of_two_nodes_with_the_same_plug device_warns 'port="1"' 'notice: .*the same plug'
check check_warns_of_a_delay_in_cluster_conf device_warns 'delay="15"' 'fence-delay: '
check check_reports_missing_agent missing
check check_reports_non_executable_agent not_executable
check check_reports_missing_required_attribute_per_node needy
check check_reports_empty_agent_metadata silent
check check_reports_oversized_agent_metadata loud
check check_reports_malformed_agent_metadata torn
check check_reports_and_kills_hung_agent hanging
check fence_test_queries_status_of_fence_devices bmc_on
check fence_test_passes_for_powered_off_node bmc_off
check fence_test_reports_failure_with_password_redacted bmc_wrong
check fence_test_skips_agent_without_status_or_monitor shooter
check fence_test_reports_agent_that_crashes_before_its_metadata metadata_crash
check fence_test_uses_monitor_if_agent_has_no_status monitor
check fence_kdump_answers_but_does_not_suffice kdump
check fence_agent_gets_environment_from_a_private_file environment
check fence_test_reports_missing_agent agent_away
check fence_test_reports_node_without_fence_method no_method
check fence_test_rejects_invalid_usage fence_usage
check unknown_script_is_not_run_and_is_reported_as_untested script_is_untested
check agent_with_option_instead_of_action_is_reported old_option
check pair_that_could_not_start_alone_is_warned lone_start
check script_in_the_cib_is_asked_as_pacemaker_asks_it script_in_cib
check agent_in_the_cib_is_asked_for_its_metadata_once agent_in_cib_runs_once
check wrapper_of_the_manual_passes_the_action_on wrapper_of_the_manual
check fence_delays_are_reported_unless_they_are_zero delays
check fence_delay_is_not_reported_while_quorum_is_ignored delay_is_needed
check no_quorum_policy_is_rated_by_the_kind_of_fencing policies
check no_quorum_policy_stop_is_reported_in_outage_mode outage_mode_needs_freeze
check freeze_is_reported_on_three_nodes_without_dlm three_nodes_freeze_only_for_dlm
check fence_device_slower_than_fence_delay_is_a_warning_in_a_racing_pair with_daemon fence_times_are_rated
check fence_test_says_so_if_there_is_nothing_to_test fence_without_file
check findings_have_the_expected_severities_texts_and_remedies wording
