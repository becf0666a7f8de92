#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# false_success.sh: no program reports a fencing that did not happen, and a node that cannot use
# shared storage says so. Pacemaker's part is in pacemaker_devices.sh.
# shellcheck source=tests/integration/cluster/cluster.sh
. "$(dirname "$0")/../cluster.sh"
cluster_enter "$@"
for tool in fence_dummy fence_scsi fence_heuristics_ping; do
	command -v $tool > /dev/null || skip_all "$tool is not installed"
done

export QDISK_FENCE_TEST_S=240 # instead of an hour; storage access is then checked every 2 s

# Install two agents on both nodes.
#
# fence_keys stands in for fence_scsi, and has its metadata. A node's reservation key is the file
# key-NODE. Like the real agent, it succeeds without doing anything if the victim has no key. It
# fails while the file no-data-disk exists.
#
# fence_102 fails with the exit status that Pacemaker's tools have for "not connected".
agents_install() {
	local n
	fence_scsi -o metadata > "$RIG_ST/scsi.xml" 2> /dev/null
	for n in 1 2; do
		cat > "$RIG_ST/n$n/usr.up/sbin/fence_keys" <<-END
			#!/bin/sh
			# qdisk: standard fence agent
			cd $RIG_ST
			[ "\$1" != -o ] || exec cat scsi.xml
			action=off
			while IFS='=' read -r key value; do eval "\$key=\\\$value"; done
			[ \$action != on ] || echo >> unfenced-\$nodename
			[ ! -e no-data-disk ] || { echo "the data disk does not exist"; exit 1; }
			case \$action in
			on) : > key-\$nodename ;;
			status) [ -e key-\$nodename ] || exit 2 ;;
			*) rm -f key-\$nodename ;;
			esac
		END
		# shellcheck disable=SC2016	# expanded by the agent
		printf '#!/bin/sh\n# qdisk: standard fence agent\n[ "$1" != -o ] || exec fence_rig "$@"\nexit 102\n' > "$RIG_ST/n$n/usr.up/sbin/fence_102"
		chmod 755 "$RIG_ST/n$n/usr.up/sbin/"fence_{keys,102}
	done
}

# configure DEVICE...: give each node one method with these devices, and one <unfence> device.
configure() {
	local n name method=
	for name; do method="$method<device name=\"$name\"/>"; done
	for n in 1 2; do
		conf_cluster | sed "s|<device name=\"power\" port=\"n.\"/>|$method|
			s|</fence>|&<unfence><device name=\"keys\" action=\"on\"/></unfence>|
			s|<fencedevices>|&<fencedevice name=\"keys\" agent=\"fence_keys\"/><fencedevice name=\"broken\" agent=\"fence_102\"/>\
			<fencedevice name=\"outlet\" agent=\"fence_dummy\" type=\"file\" status_file=\"$RIG_ST/outlet\"/>\
			<fencedevice name=\"ping\" agent=\"fence_heuristics_ping\" ping_targets=\"127.0.0.1\" ping_count=\"1\" ping_good_count=\"1\"/>|" |
			file_replace "$RIG_ST/n$n/cluster.conf"
		! qdiskd_running "$n" || run "$n" qdisk-tool reload
	done
}

# run NODE PROGRAM ARGUMENT...: run one of our programs and save its output in the file "output".
run() {
	local code=0
	node_exec "$1" timeout 120 "$RIG_BUILD/$2" "${@:3}" > "$RIG_ST/output" 2>&1 || code=$?
	sed 's/^/# /; 8q' "$RIG_ST/output"
	return $code
}
output_has() { grep -q -- "$1" "$RIG_ST/output"; }
has_problem() { qdisk_status "$1" '.problems[] | "\(.level) \(.name)"' | grep -qx "$2"; }
no_problems() {
	local n
	for n in 1 2; do
		status_is $n '[.problems[].name | select(test("fenc|storage"))] | length' 0 || return 1
	done
}
unfencings_at_least() { [ -e "$RIG_ST/unfenced-n$1" ] && [ "$(wc -l < "$RIG_ST/unfenced-n$1")" -ge "$2" ]; }

# The waiter is the command of qdisk-unfence.service, which systemd runs before Pacemaker.
unfencing_is_retried_and_shown_and_pacemaker_waits_for_it() {
	local waiter
	: > "$RIG_ST/no-data-disk"
	cluster_restore
	await 60 unfencings_at_least 2 2
	await 15 has_problem 2 "critical unfencing"
	status_is 2 .safe false
	node_exec 2 timeout 120 "$RIG_BUILD/qdisk-fence-helper" --wait-unfenced > "$RIG_ST/waiter" &
	waiter=$!
	await 30 grep -q "Pacemaker waits" "$RIG_ST/waiter"
	kill -0 "$waiter"
	rm "$RIG_ST/no-data-disk"
	wait "$waiter"
	[ -e "$RIG_ST/key-n2" ]
	await 120 no_problems
}

lost_keys_are_reported_and_storage_fencing_fails() {
	rm "$RIG_ST"/key-n?
	refute run 1 fence_node -v n2
	output_has "own reservation key is missing"
	await 60 has_problem 1 "critical storage-access"
	await 60 has_problem 2 "critical storage-access"
	run 1 fence_node -U
	run 2 fence_node -U
	await 60 keys_pass_the_test
}
keys_pass_the_test() { { run 1 qdisk-tool test-fence && run 2 qdisk-tool test-fence; } > /dev/null && no_problems; }

# A restarted daemon must not unfence: its node may still have old writes in its buffers.
node_that_fence_node_has_cut_off_is_reported_and_stays_cut_off() {
	configure ping keys
	run 1 fence_node n2
	output_has "fence n2 success, cut off from shared storage"
	await 60 has_problem 1 "critical fence-device"
	qdiskd_stop 2
	qdiskd_start 2
	await 60 has_problem 2 "critical storage-access"
	[ ! -e "$RIG_ST/key-n2" ]
	run 2 fence_node -U
	await 60 keys_pass_the_test
}

device_that_reports_a_running_node_as_off_is_an_error_and_is_not_trusted() {
	printf off > "$RIG_ST/outlet"
	configure outlet
	refute run 1 qdisk-tool test-fence n2
	output_has "reports the node as off, but the node is running"
	await 15 has_problem 1 "critical fence-device"
	status_is 1 .safe false
	refute run 1 check_qdisk
	output_has CRITICAL
	run 1 qdisk-tool metrics > /dev/null
	output_has 'problem="fence-device"} 1'
	refute run 1 fence_node -v n2
	output_has "fence_dummy is not used"
	printf on > "$RIG_ST/outlet"
	run 1 qdisk-tool test-fence n2
	await 15 status_is 1 '.fence_devices | length' 0
}

agent_that_exits_with_102_has_failed() {
	configure broken
	refute run 1 fence_node -v n2
	output_has "exit status 102"
}

# Start fence_qdisk on the master against the other node, whose daemon is stopped so that it does not
# obey its eviction. Sets master, victim and requester.
request_begin() {
	master=$(a_master) victim=$(others "$master")
	qdiskd_freeze "$victim"
	node_exec "$master" timeout 120 "$RIG_BUILD/fence_qdisk" -o reboot -n "n$victim" > "$RIG_ST/requester" 2>&1 &
	requester=$!
	await 30 test -e "$RIG_ST/hanging"
}

# The agent ends only when the file "hang" is gone, and then fails.
agent_hangs() {
	local n
	for n in 1 2; do
		# shellcheck disable=SC2016	# expanded by the agent
		printf '#!/bin/sh\n# qdisk: standard fence agent\n[ "$1" != -o ] || exec fence_rig "$@"\n: > %s/hanging\nwhile [ -e %s/hang ]; do sleep 0.1; done\nexit 1\n' \
			"$RIG_ST" "$RIG_ST" | node_exec "$n" sh -c 'cat > /usr/sbin/fence_102'
	done
	rm -f "$RIG_ST/hanging"
	: > "$RIG_ST/hang"
}

daemon_restart_does_not_count_as_a_reboot() {
	agent_hangs
	request_begin
	qdiskd_kill "$victim"
	qdiskd_start "$victim"
	steadily 3 kill -0 "$requester"
	rm "$RIG_ST/hang"
	refute wait "$requester"
	grep -q "all fence methods have failed" "$RIG_ST/requester"
	cluster_restore
}

# The new incarnation is only seconds old, and an earlier request was about the previous one.
node_that_was_fenced_before_is_fenced_again_on_request() {
	local master victim
	conf_write
	run 1 qdisk-tool reload
	run 2 qdisk-tool reload
	master=$(a_master) victim=$(others "$master")
	run "$master" fence_qdisk -o reboot -n "n$victim"
	await $((3 * RIG_MEMBERSHIP_S)) agree "$master"
	cluster_restore
	run "$master" fence_qdisk -o reboot -n "n$victim"
	node_off "$victim"
	[ "$(fence_count "$victim" "$since")" = 2 ]
}

# The daemon would otherwise wait for the agent's report, for as long as an operation may take.
# shellcheck disable=SC2016	# expanded inside the node
interrupted_request_does_not_hold_up_the_daemon() {
	local master victim
	cluster_restore
	configure broken
	agent_hangs
	master=$(a_master) victim=$(others "$master")
	node_exec "$master" sh -c 'echo $$ > /run/requester; exec "$0" -n "$1"' "$RIG_BUILD/fence_qdisk" "n$victim" 2> /dev/null &
	await 30 test -e "$RIG_ST/hanging"
	node_exec "$master" sh -c 'kill "$(cat /run/requester)"'
	refute wait $!
	rm "$RIG_ST/hang"
	conf_write
	run "$master" qdisk-tool reload
	node_power_cut "$victim"
	await $((3 * RIG_MEMBERSHIP_S + 15)) is_fenced_since_the_start "$victim"
}
is_fenced_since_the_start() { [ "$(fence_count "$1" "$since")" != 0 ]; }

reboot_answers_the_request_when_its_agent_has_ended() {
	cluster_restore
	configure broken
	agent_hangs
	request_begin
	node_power_cut "$victim"
	cluster_restore
	steadily 3 kill -0 "$requester"
	rm "$RIG_ST/hang"
	wait "$requester"
}

scenario_reset() {
	rm -f "$RIG_ST"/{no-data-disk,hang}
	touch "$RIG_ST"/key-n{1,2}
	cluster_restore
}

cluster_start 2 lag=2 transport=udpu quorumd='allow_kill="0" master_wins="0"'
agents_install
configure keys
scenario unfencing_is_retried_and_shown_and_pacemaker_waits_for_it
scenario lost_keys_are_reported_and_storage_fencing_fails
scenario node_that_fence_node_has_cut_off_is_reported_and_stays_cut_off
scenario device_that_reports_a_running_node_as_off_is_an_error_and_is_not_trusted
scenario agent_that_exits_with_102_has_failed
scenario daemon_restart_does_not_count_as_a_reboot
scenario node_that_was_fenced_before_is_fenced_again_on_request
scenario interrupted_request_does_not_hold_up_the_daemon
scenario reboot_answers_the_request_when_its_agent_has_ended
tap_done
