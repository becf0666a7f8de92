#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# Tests that "qdisk-tool report" removes planted secrets, on a node without daemons. Needs root.
# shellcheck source=tests/integration/device/common.inc
. "$(dirname "$0")/common.inc"
privileges_needed
[ "${1-}" = inside ] || exec unshare --mount --net "./${0##*/}" inside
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
<nvpair name="qdisk-saved-no-quorum-policy" value="stop"/>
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
	'corosync[4]:   [QUORUM] Members[2]: 1 2' 'qdiskd[7]: stopping'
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
# While the report is collected, a user could replace the unfinished archive in a directory of theirs.
link_is_not_followed() {
	mkdir "$tmp/theirs" && echo kept > "$tmp/victim" || return 1
	printf '#!/bin/sh\nln -sfv %s %s.* > %s\n' "$tmp"/{victim,theirs/archive,linked} > "$tmp/theirs/journalctl"
	chmod +x "$tmp/theirs/journalctl"
	PATH=$tmp/theirs:$PATH qdisk-tool report "$tmp/theirs/archive" && grep -E 'archive[.][[:alnum:]]{6}' "$tmp/linked" &&
		grep -x kept "$tmp/victim" && tar -tf "$tmp/theirs/archive"
}
full_tmpdir_is_named() {
	mkdir /run/small && mount -t tmpfs -o nr_blocks=1 none /run/small && echo > /run/small/used || return 1
	! TMPDIR=/run/small qdisk-tool report "$tmp/full" 2> "$tmp/errors" && [ ! -e "$tmp/full" ] &&
		head -n 1 "$tmp/errors" | grep 'the temporary directory /run/small is full'
}

plan 44
check secrets_are_removed report_is_clean first
check other_facts_remain facts_remain
check common_words_do_not_cut_messages common_words_remain
check saved_fence_delay_remains grep '"30s"' "$out/cib.xml"
check saved_policy_does_not_cut_messages grep stopping "$out/journal"
check link_in_place_of_the_archive_is_not_followed link_is_not_followed
check archive_is_private test "$(stat -c %a "$tmp/first")" = 600
check dead_daemon_is_listed grep '^status:' "$out/MISSING"
check existing_file_is_refused existing_file_is_refused
check full_tmpdir_is_named full_tmpdir_is_named
echo '<broken' >> /etc/cluster/cluster.conf
check malformed_file_leaks_nothing report_is_clean second
check malformed_file_withholds_the_journal grep '^journal: omitted' "$out/MISSING"

# filter XML [ENCODING]: filter a document, which may contain the escapes of printf.
filter() {
	: > "$tmp/secrets"
	printf %b "$1" | iconv -f latin1 -t "${2-latin1}" > "$tmp/input"
	timeout 20 qdisk-redact xml "$tmp/secrets" < "$tmp/input" > "$tmp/xml" 2> "$tmp/errors"
}
# is_refused XML: the only output must be one fixed message.
is_refused() {
	filter "$1"
	[[ $? = 1 && ! -s $tmp/xml && $(< "$tmp/errors") =~ ^qdisk-redact:[a-zXML,\ -]+$ ]]
}
# is_hidden SECRET XML [ENCODING]: the secret must vanish from the document and from a message.
is_hidden() {
	filter "${@:2}" && grep '^<a' "$tmp/xml" && ! grep ZZ "$tmp/xml" "$tmp/errors" &&
		[ "$(qdisk-redact text "$tmp/secrets" <<< "logged $1")" = 'logged [removed]' ]
}
is_unchanged() { filter "$1" && [ "$(< "$tmp/xml")" = "$1" ]; }
fails() { ! qdisk-redact "$@" <<< '<a passwd="ZZ"/>'; }
declared() { echo "<?xml version='1.0' encoding='$1'?>"; }

mkfifo "$tmp/fifo" # a parser that opens it hangs
check truncated_xml_is_refused is_refused '<a name="ZZ"><b passwd="ZZ'
check undefined_entity_is_refused is_refused '<a passwd="x&ZZ;"/>'
check internal_entity_is_refused is_refused '<!DOCTYPE a [<!ENTITY e "ZZ">]><a name="&e;"/>'
check external_entity_is_not_loaded is_refused \
	"<!DOCTYPE a [<!ENTITY % e SYSTEM '$tmp/fifo'> %e;]><a/>"
check external_dtd_is_not_loaded is_refused "<!DOCTYPE a SYSTEM '$tmp/fifo'><a/>"
check invalid_utf8_is_refused is_refused '<a passwd="\xffZZ"/>'
check unknown_encoding_is_refused is_refused "$(declared ZZ)<a/>"
check encoding_error_quotes_nothing is_refused "$(declared EUC-JP)<a passwd='\xffZZ'/>"
check deep_nesting_is_refused is_refused "$(printf '<a>%.0s' {1..999}; printf '</a>%.0s' {1..999})"
check latin1_secret_is_hidden is_hidden ZZä "$(declared ISO-8859-1)<a passwd='ZZ\xe4'/>"
check utf16_secret_is_hidden is_hidden ZZä '<a passwd="ZZ\xe4"/>' UTF-16
check escaped_secret_is_hidden is_hidden 'ZZ&amp;b' '<a passwd="ZZ&amp;b"/>'
check escaped_url_is_hidden is_hidden u:ZZ@h '<a name="u&#58;ZZ&#64;h"/>'
check cdata_is_hidden is_hidden ZZ_data '<a><?note ZZ?><![CDATA[ZZ_data]]></a>'
check text_is_hidden is_hidden ZZ_text '<a>\n\tZZ_text\n\tg\n\t\t\t</a>'
check disabled_element_is_hidden is_hidden ZZ '<a><!-- logged <b id="ZZ" passwd="ZZ"/> --></a>'
check foreign_attribute_is_hidden is_hidden ZZ_name '<a xmlns:x="urn:ZZ" x:name="ZZ_name"/>'
check earliest_secret_cuts_a_message is_hidden 'ZZ_2 ZZ_1' '<a x="ZZ_1" y="ZZ_2"/>'
check allowed_value_stays_escaped is_unchanged '<a id="" name="&lt;&quot;&amp;&#10;"/>'
check unwritable_secrets_are_an_error fails xml /dev/full
check missing_secrets_are_an_error fails text "$tmp/none"

node=dbnode1.example.com
# entry_becomes NAME VALUE MESSAGE [RESULT]: filter a journal entry, given one resource parameter.
entry_becomes() {
	local header='2026-01-05T10:00:00+00:00 dbhost qdiskd[7]:'
	filter "<a><nvpair name='$1' value='$2'/><node uname='$node'/></a>" &&
		grep -F 'value="[removed]"' "$tmp/xml" &&
		qdisk-redact journal "$tmp/secrets" <<< "$header $3" | grep -Fx "$header ${4-$3}"
}
is_cut() { entry_becomes "$1" "$2" "$node got $2 today" "$node got [removed]"; }
names_remain() {
	filter '<a x="first" y="second"><clusternode name="first"/></a>' &&
		qdisk-redact keys "$tmp/secrets" <<< nodelist.node.0.name=second &&
		qdisk-redact text "$tmp/secrets" <<< 'first second' | grep -x 'first second'
}
check node_name_remains entry_becomes hostname $node "fence $node success"
check listed_node_remains entry_becomes node_list "$node dbnode2" "fence $node success"
check short_node_name_remains entry_becomes hostname dbnode1 "dbnode1 is $node"
check host_of_an_entry_remains entry_becomes hostname dbhost started
check node_names_from_other_files_remain names_remain
check secret_that_begins_with_a_node_name_is_cut is_cut connect "$node,ZZ"
check secret_that_adds_only_punctuation_is_cut is_cut auth "$node!"
check secret_that_is_part_of_a_node_name_is_cut is_cut auth example
check password_that_is_part_of_a_node_name_is_cut is_cut passwd node
check password_that_is_a_node_name_is_cut entry_becomes passwd $node "got $node" 'got [removed]'
check truncated_secret_is_cut entry_becomes auth "$node,ZZ_long" "got $node,ZZ" 'got [removed]'
