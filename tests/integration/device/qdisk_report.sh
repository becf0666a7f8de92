#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Tests that "qdisk-tool report" removes planted secrets, on a node without daemons. Needs root.
[[ $EUID != 0 || ${1-} = inside ]] || exec unshare --mount --net "$0" inside
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
[ $EUID = 0 ] || skip_all "needs root"
tmp=$(mktemp -d) || exit 1
trap clean_up EXIT
mkdir -p "$tmp"/{bin,etc/{corosync,cluster},lib/pacemaker/cib}
cp -a /etc/{alternatives,ld.so.cache,passwd,group} "$tmp/etc"
mount --bind "$tmp/etc" /etc && mount --bind "$tmp/lib" /var/lib && mount -t tmpfs none /run || exit 1
PATH=$tmp/bin:$BUILD:$PATH
out=$tmp/qdisk-report

echo ZZ_authkey > /etc/corosync/authkey
printf '%s\n' '# ZZ_comment' 'totem {' 'key: ZZ_totem' 'token: 3000' 'unusual: ZZ_setting' '}' 'quorum {' 'device {' 'heuristics {' \
	'exec_a: /bin/true -p ZZ_argument' '}' '}' '}' > /etc/corosync/corosync.conf
cat > /etc/cluster/cluster.conf <<'EOF'
<cluster name="alpha" alias="alpha"><!-- <old a="ZZ_comment"/> -->
<site login="ZZ_login" pin="ZZ_pin"/><quorumd tko="17"><heuristic program="A=ZZ_variable true"/></quorumd>
<fencedevices><fencedevice ipaddr="192.0.2.9" passwd="ZZ%" unusual =
'ZZ"&amp;>\.*[$(x)'/></fencedevices>
<rm><script name="app" token="ZZ_resource"/></rm></cluster>
EOF
cat > /var/lib/pacemaker/cib/cib.xml <<'EOF'
<cib><instance_attributes><nvpair value="ZZ&#xE4;&lt; b" name="unusual"/>
<nvpair name="plug" value="outlet7"/><![CDATA[<ZZ_text>]]>
<nvpair name="username" value="fence"/><nvpair name="ip" value="https://bmc/?key=ZZ_url"/>
<nvpair name="ipaddr" value="admin:ZZ_inline@bmc"/></instance_attributes>
<meta_attributes><nvpair name="auth_token" value="ZZ_option"/><nvpair name="pin" value="ZZ_meta"/>
<nvpair name="target-role" value="Stopped"/><nvpair name="container-attribute-target" value="host"/>
<nvpair name="qdisk-saved-pcmk_delay_max" value="30s"/></meta_attributes>
<bundle id="db"><podman image="mariadb" options="--env PW=ZZ_bundle" run-command="/start ZZ_command" network="host"/>
<network host-interface="eth0"/><storage-mapping source-dir="/etc/corosync" target-dir="/etc/corosync"/></bundle>
<recipient value="ZZ_webhook"/><lrm_rsc_op exit-reason="ZZ_reason"/></cib>
EOF
cat > "$tmp/bin/journalctl" <<'EOF'
#!/bin/sh
at='2026-01-05T10:00:00.000000+00:00 n1'
printf "$at qdiskd[7]: logged %s\n" ZZ_totem ZZ_argument ZZ_variable ZZ% 'ZZ"&>\.*[$(x)' 'ZZ\"&>\\.*[$(x)' 'ZZä< b' \
	password=ZZ_old "Heuristic: 'probe ZZ_old' DOWN (3/3)" 'The heuristic "probe ZZ_old" failed' \
	harmless 'fence node n2 success' 'cluster alpha, host n1, link eth0, file /etc/corosync/corosync.conf'
printf "$at %s\n" "qdiskd[7]: agent fence_apc_snmp output: snmpwalk -A 'ZZ_quoted'" \
	'qdiskd[7]: event hooks: curl: ZZ_hook' 'fence_apc_snmp[8]: Executing: snmpwalk -A ZZ_syslog' \
	'pacemaker-fenced[9]: warning: fence_apc_snmp[8] stderr: [ -A ZZ_pacemaker ]' \
	'corosync[4]:   [QUORUM] Members[2]: 1 2'
echo '                    ZZ_second_line of qdiskd[7]: an entry'
EOF
chmod +x "$tmp/bin/journalctl"

# report_is_clean NAME: create and unpack an archive, which must hold no planted secret.
report_is_clean() { rm -rf "$out" && qdisk-tool report "$tmp/$1" && tar -C "$tmp" -xf "$tmp/$1" && ! grep -r ZZ "$out"; }
facts_remain() {
	grep token=3000 "$out/corosync.conf" && grep 192.0.2.9 "$out/cluster.conf" && grep outlet7 "$out/cib.xml" &&
		grep 'logged harmless' "$out/journal" && grep "probe .* DOWN (3/3)" "$out/journal" &&
		grep 'fence node n2 success' "$out/journal" && ! grep '"fence"' "$out/cib.xml" &&
		grep 'tko="17"' "$out/cluster.conf" && grep Stopped "$out/cib.xml" && grep mariadb "$out/cib.xml" &&
		grep 'agent fence_apc_snmp output' "$out/journal" &&
		grep -F 'Members[2]: 1 2' "$out/journal"
}
# A removed value also cuts off every message that contains it, so common words must remain.
common_words_remain() {
	grep 'cluster alpha, host n1, link eth0, file /etc/corosync/corosync.conf' "$out/journal"
}
existing_file_is_refused() { ! qdisk-tool report "$tmp/first"; }

plan 8
check secrets_are_removed report_is_clean first
check other_facts_remain facts_remain
check common_words_do_not_cut_messages common_words_remain
check saved_fence_delay_remains grep '"30s"' "$out/cib.xml"
check archive_is_private test "$(stat -c %a "$tmp/first")" = 600
check dead_daemon_is_listed grep '^status:' "$out/MISSING"
check existing_file_is_refused existing_file_is_refused
echo '<broken' >> /etc/cluster/cluster.conf
check malformed_file_leaks_nothing report_is_clean second
