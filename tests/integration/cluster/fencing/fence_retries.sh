#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# fence_retries.sh: check that the periodic test of a failing fence device backs off, whatever
# the agent prints. The output cannot identify a login failure: Debian's fence_apc mentions a login
# if it cannot connect, whereas fence_ipmilan does not mention one if the password is wrong.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
# shellcheck source=tests/lib/rig/bmc.sh
. "$RIG_DIR/bmc.sh"
cluster_enter "$@"
for tool in fence_apc fence_ipmilan ipmitool ipmi_sim; do
	command -v $tool > /dev/null || skip_all "$tool is not installed"
done

# Test every 36 s instead of every hour. The pauses between retries are then 3, 6 and 12 seconds.
export QDISK_FENCE_TEST_S=36

# device_configure TESTER AGENT PARAMETERS: configure AGENT on node TESTER as the fence device for
# the other node. The start and end time of each run are appended to the file runs-AGENT.
device_configure() {
	local agent=$RIG_ST/n$1/usr.up/sbin/fence_timed
	cat > "$agent" <<-END
		#!/bin/sh
		# qdisk: standard fence agent
		[ "\$1" != -o ] || exec $2 "\$@"
		start=\$($RIG_BIN/mono)
		$2
		status=\$?
		echo "\$start \$($RIG_BIN/mono)" >> $RIG_ST/runs-$2
		exit \$status
	END
	chmod 755 "$agent"
	: > "$RIG_ST/runs-$2"
	sed -i "s|<device name=\"power\" port=\"n$(others "$1")\"/>|<device name=\"timed\"/>|
		s|<fencedevices>|&<fencedevice name=\"timed\" agent=\"fence_timed\" $3/>|" "$RIG_ST/n$1/cluster.conf"
}

has_run() { [ "$(wc -l < "$RIG_ST/runs-$1")" -ge "$2" ]; }

# A busy machine can only lengthen the pauses, so their lower limits are checked.
is_retried_with_growing_pauses() {
	await 360 has_run "$2" 4
	diag "$(qdisk_status "$1" '.fence_devices[].fails')"
	status_is "$1" '.fence_devices | length' 1
	awk 'NR > 1 && NR <= 4 && ($1 - end) / 1e9 < 2.9 * 2 ^ (NR - 2) { exit 1 } { end = $2 }' "$RIG_ST/runs-$2"
}
wrong_password_is_retried_with_growing_pauses() { is_retried_with_growing_pauses 1 fence_ipmilan; }
unreachable_device_is_retried_with_growing_pauses() { is_retried_with_growing_pauses 2 fence_apc; }

scenario_reset() { :; }

cluster_start 2 lag=2 transport=udpu token=3000 quorumd='master_wins="0"'
bmc_start 2 || { echo "Bail out! no BMC"; exit 99; }
device_configure 1 fence_ipmilan "ip=\"$(bmc_address 2)\" username=\"fence\" password=\"wrong\" lanplus=\"1\" cipher=\"3\""
device_configure 2 fence_apc 'ip="127.0.0.1" ssh="1" username="apc" password="Zq7apc" plug="1"'
scenario cluster_starts
scenario wrong_password_is_retried_with_growing_pauses
scenario unreachable_device_is_retried_with_growing_pauses
tap_done
