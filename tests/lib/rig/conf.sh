# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# conf.sh: generate corosync.conf and cluster.conf for the nodes of a rig. Sourced by rig.sh.

# conf_defaults [key=value...]: reset all settings, then apply the arguments. Each setting is stored
# in the variable CONF_<key>.
#
# token          corosync's token timeout in ms. If empty, corosync's default applies: 3000, plus
#                650 for each node beyond two.
# consensus      corosync's consensus timeout in ms, at most its default of 1.2 times the token
# interval       qdiskd's interval in ms
# tko, tko_up, upgrade_wait, master_wait
#                in cycles
# default_times  1: omit the five settings above from cluster.conf. qdiskd then uses its defaults,
#                which conf_derive reproduces.
# votes          votes of the quorum device
# votes_unset    1: omit the votes from cluster.conf
# sector         sector size of the quorum disk, 512 or 4096
# transport      knet or udpu
# name           prefix of the node names in both files; with the default, node 1 is n1
# lun            plain, or faulty: each node has its own path, which tests can break (see lun.sh)
# data           size in bytes of a second LUN for a file system (see lun.sh); empty for none
# own_data       1: each node has a second LUN of that size to itself
# expected       expected_votes in corosync.conf; "none" omits the line
# model          quorum.device.model; "none" omits the device section
# v, y           quorum.device.timeout and quorum.device.sync_timeout in ms
# quorum_extra   an additional line for the quorum section
# fence          agent: every node has a fence method; none: no node has one
# lag            seconds that the power controller needs to cut the power; only for rig_start
# quorumd        additional attributes of <quorumd>
# heuristics     elements inside <quorumd>
# shellcheck disable=SC2034	# used by the files that source this one
conf_defaults() {
	local pair
	CONF_token=1500 CONF_consensus='' CONF_interval='' CONF_default_times="" CONF_votes=2 CONF_votes_unset="" CONF_sector=512 CONF_transport=knet
	CONF_tko=8 CONF_tko_up=2 CONF_upgrade_wait=2 CONF_master_wait=3 CONF_lag=0
	CONF_expected='' CONF_model=qdisk CONF_v='' CONF_y='' CONF_quorum_extra='' CONF_provider=corosync_votequorum
	CONF_fence=agent CONF_quorumd='' CONF_heuristics='' CONF_label=rig CONF_lun=plain CONF_name=n CONF_data='' CONF_own_data=''
	conf_set "$@"
}

# conf_set key=value...: change settings. They reach the files with the next conf_write.
conf_set() {
	local pair
	for pair; do
		case ${pair%%=*} in
		token | consensus | interval | default_times | votes | votes_unset | sector | transport | tko | tko_up | upgrade_wait | master_wait) ;;
		expected | model | v | y | quorum_extra | provider | fence | lag | quorumd | heuristics | label | lun | name | data | own_data) ;;
		*) echo "Bail out! unknown setting $pair"; exit 99 ;;
		esac
		printf -v "CONF_${pair%%=*}" '%s' "${pair#*=}"
	done
}

# Compute the effective timeouts, in ms, and the expected votes from the settings.
# CONF_VOTE_EXPIRY_MS is vote_expiry_wait without the allowance for clock drift.
# shellcheck disable=SC2034	# used by the files that source this one
conf_derive() {
	CONF_TOKEN_MS=${CONF_token:-$((3000 + 650 * (RIG_N > 2 ? RIG_N - 2 : 0)))}
	CONF_INTERVAL_MS=${CONF_interval:-$((CONF_TOKEN_MS / 15 / 10 * 10))}
	CONF_CONSENSUS_MS=${CONF_consensus:-$((CONF_TOKEN_MS * 12 / 10))}
	if [ -n "$CONF_default_times" ]; then
		CONF_tko=$(((CONF_TOKEN_MS + CONF_CONSENSUS_MS) / CONF_INTERVAL_MS - 1))
		[ $CONF_tko -ge $((CONF_TOKEN_MS / CONF_INTERVAL_MS + 2)) ] || CONF_tko=$((CONF_TOKEN_MS / CONF_INTERVAL_MS + 2))
		[ $CONF_tko -ge 8 ] || CONF_tko=8
	fi
	CONF_DEVICE_TIMEOUT_MS=${CONF_v:-$(((CONF_tko - 1) * CONF_INTERVAL_MS))}
	CONF_SYNC_TIMEOUT_MS=${CONF_y:-$((((CONF_tko < 8 ? CONF_tko : 8) + CONF_master_wait + CONF_upgrade_wait + 2) * CONF_INTERVAL_MS))}
	CONF_VOTE_EXPIRY_MS=$((CONF_DEVICE_TIMEOUT_MS + CONF_TOKEN_MS + CONF_CONSENSUS_MS + CONF_SYNC_TIMEOUT_MS + 2 * CONF_INTERVAL_MS))
	CONF_EXPECTED_VOTES=${CONF_expected:-$((RIG_N + CONF_votes))}
	# Deadlines in seconds for a membership change, for the election of a master with all its
	# consequences, and for the expiry of a vote. Each is at least twice the time needed, so use
	# them only as upper limits.
	RIG_MEMBERSHIP_S=$((2 * (CONF_TOKEN_MS + CONF_CONSENSUS_MS) / 1000 + 3))
	RIG_MASTER_S=$((2 * (CONF_tko + CONF_master_wait + CONF_upgrade_wait + 6) * CONF_INTERVAL_MS / 1000 + 3))
	RIG_VOTE_EXPIRY_S=$((2 * CONF_VOTE_EXPIRY_MS / 1000 + 3))
}

# file_replace FILE: replace the file with standard input, atomically. Use this for the
# configuration of a running node, where a reload or a fence device test may be reading it. corosync
# even accepts an empty file: it then drops its node list and can be quorate alone.
file_replace() { cat > "$1.next" && mv "$1.next" "$1"; }

# conf_write: write both files for every node. They take effect when the daemons next start.
conf_write() {
	local n
	conf_write_corosync cat
	for n in $(seq "$RIG_N"); do conf_cluster | file_replace "$RIG_ST/n$n/cluster.conf"; done
}

# conf_write_corosync FILTER...: write corosync.conf for every node, filtered by this command.
conf_write_corosync() {
	local n
	conf_derive
	conf_generate | "$@" > "$RIG_ST/corosync.conf"
	for n in $(seq "$RIG_N"); do
		sed "s|LOGFILE|$RIG_ST/n$n/corosync.log|" "$RIG_ST/corosync.conf" | file_replace "$RIG_ST/n$n/corosync.conf"
	done
}

# Print the corosync.conf that "qdiskd -t" generates, with the rig's own settings and with any
# deliberate errors that the test has asked for.
conf_generate() {
	conf_plain > "$RIG_ST/generate.conf"
	"$RIG_BUILD/qdiskd" -t -c "$RIG_ST/generate.conf" 2> "$RIG_ST/generate.output" > "$RIG_ST/generated" || :
	[ -s "$RIG_ST/generated" ] ||
		{ sed 's/^/# /' "$RIG_ST/generate.output" >&2; echo "Bail out! qdiskd -t writes no corosync.conf" >&2; }
	conf_faults < "$RIG_ST/generated"
	# All nodes share the CPUs of one machine, and corosync busy-waits while the sync phase
	# waits for the quorum device. With real-time priority it would starve the other nodes and
	# faultlun.
	printf 'system {\n\tsched_rr: no\n}\n'
	printf 'logging {\n\tto_syslog: no\n\tto_logfile: yes\n\tlogfile: LOGFILE\n\ttimestamp: hires\n}\n'
}

# Print a cluster.conf with an explicit token and explicit votes, as the input for "qdiskd -t".
conf_plain() {
	local CONF_token=$CONF_TOKEN_MS CONF_votes_unset='' CONF_quorumd='' CONF_heuristics=''
	conf_cluster
}

# conf_faults: filter a generated corosync.conf, applying the settings that differ from what qdiskd
# wrote. It also replaces node names in ring0_addr with addresses, as the rig has no name service.
conf_faults() {
	sed -E "s/ring0_addr: $CONF_name([0-9]+)\$/ring0_addr: $RIG_NET.\1/; /^logging \{/,/^\}/d" |
		if [ "$CONF_model" = none ]; then sed '/^\tdevice {/,/^\t}/d'; else sed "s/model: .*/model: $CONF_model/"; fi |
		if [ "$CONF_EXPECTED_VOTES" = none ]; then sed '/expected_votes/d'; else sed "s/expected_votes: .*/expected_votes: $CONF_EXPECTED_VOTES/"; fi |
		if [ -z "$CONF_token" ]; then sed '/^\ttoken/d'; else cat; fi |
		if [ -n "$CONF_v" ]; then sed "s/^\t\ttimeout: .*/\t\ttimeout: $CONF_v/"; else cat; fi |
		if [ -n "$CONF_y" ]; then sed "s/^\t\tsync_timeout: .*/\t\tsync_timeout: $CONF_y/"; else cat; fi |
		if [ -n "$CONF_quorum_extra" ]; then sed "s/^quorum {/&\n\t$CONF_quorum_extra/"; else cat; fi |
		if [ -z "$CONF_provider" ]; then sed '/provider:/d'; else sed "s/provider: .*/provider: $CONF_provider/"; fi
}

conf_cluster() {
	local n method="" timings="" votes=""
	echo '<?xml version="1.0"?>'
	echo '<cluster name="rig" config_version="1">'
	echo "  <cman transport=\"$CONF_transport\" $([ "$CONF_EXPECTED_VOTES" = none ] || echo "expected_votes=\"$CONF_EXPECTED_VOTES\"")/>"
	[ -z "$CONF_token" ] || echo "  <totem token=\"$CONF_token\" consensus=\"$CONF_CONSENSUS_MS\"/>"
	echo "  <clusternodes>"
	for n in $(seq "$RIG_N"); do
		[ "$CONF_fence" = none ] ||
			method="<fence><method name=\"power\"><device name=\"power\" port=\"n$n\"/></method></fence>"
		echo "    <clusternode name=\"$CONF_name$n\" nodeid=\"$n\" votes=\"1\">$method</clusternode>"
	done
	echo "  </clusternodes>"
	[ "$CONF_fence" = none ] ||
		echo "  <fencedevices><fencedevice name=\"power\" agent=\"fence_rig\" sock=\"$RIG_ST/power.sock\"/></fencedevices>"
	[ -n "$CONF_default_times" ] || timings="interval=\"$(conf_seconds "$CONF_INTERVAL_MS")\" tko=\"$CONF_tko\" tko_up=\"$CONF_tko_up\"
           upgrade_wait=\"$CONF_upgrade_wait\" master_wait=\"$CONF_master_wait\""
	[ -n "$CONF_votes_unset" ] || votes="votes=\"$CONF_votes\""
	# The default would only prolong the races of a pair.
	[[ " $CONF_quorumd" = *" fence_delay="* ]] || timings+=' fence_delay="15"'
	echo "  <quorumd label=\"$CONF_label\" $votes $timings $CONF_quorumd>"
	[ -z "$CONF_heuristics" ] || echo "    $CONF_heuristics"
	echo "  </quorumd>"
	echo "</cluster>"
}

# Print milliseconds as decimal seconds: 100 becomes 0.100.
conf_seconds() { printf '%d.%03d' $(($1 / 1000)) $(($1 % 1000)); }
