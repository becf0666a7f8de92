#!/bin/bash
# 135_fence_agents.sh: qdiskd fences by an agent of Debian's fence-agents and a BMC. An agent
# that reports a success without fencing is found out.
# shellcheck source=tests/cluster/cluster.sh
. "$(dirname "$0")/cluster.sh"
# shellcheck source=tests/rig/bmc.sh
. "$RIG_DIR/bmc.sh"
cluster_enter "$@"
for tool in fence_ipmilan ipmitool ipmi_sim; do
	command -v $tool > /dev/null || rig_skip "$tool is not installed"
done

export QDISK_FENCE_TEST_S=60	# the hour, in which each fence device is asked by itself

# conf_agents: node 2 has a BMC, as in the README, but with the only cipher that ipmi_sim has
# and without the pauses that a real chassis needs. Only a name server that has died knows its name.
# Node 3 has an agent that once reports success without fencing the node, and then fails once.
# The data disk is a file for each node that may write to it; fence_storage takes it away, as fence_scsi
# does. Node 1 also has an agent that refuses the login of node 3.
conf_agents() {
	local n
	for n in 1 2 3; do
		sed -i "s|<device name=\"power\" port=\"n2\"/>|<device name=\"bmc2\"/>|
			s|<device name=\"power\" port=\"n3\"/>|<device name=\"liar\" port=\"n3\"/>|
			s|</fence>|&<unfence><device name=\"storage\" action=\"on\"/></unfence>|
			s|<fencedevices>|&<fencedevice name=\"liar\" agent=\"fence_liar\" sock=\"$RIG_ST/power.sock\"/><fencedevice name=\"bmc2\" \
			agent=\"fence_ipmilan\" ip=\"n2-bmc.example.com\" username=\"fence\" password=\"secret\" lanplus=\"1\" \
			cipher=\"3\" power_wait=\"0\"/><fencedevice name=\"storage\" agent=\"fence_storage\"/>|" "$RIG_ST/n$n/cluster.conf"
		cat > "$RIG_ST/n$n/usr.up/sbin/fence_liar" <<-END
			#!/bin/sh
			[ "\$1" != -o ] || exec fence_rig "\$@"
			args=\$(cat)
			case \$args in *action=status*) ;; *)
				echo >> $RIG_ST/lied
				case \$(wc -l < $RIG_ST/lied) in 1) exit 0 ;; 2) echo outlet is busy; exit 1 ;; esac
			esac
			echo "\$args" | fence_rig || exit
			case \$args in *action=status*) ;; *) sleep 1 ;; esac	# as real ones: else its last beat is read after the success
		END
		cat > "$RIG_ST/n$n/usr.up/sbin/fence_locked" <<-END
			#!/bin/sh
			[ "\$1" != -o ] || exec fence_rig "\$@"
			[ -e $RIG_ST/unlocked ] || { echo login refused; exit 1; }
			exec fence_rig
		END
		cat > "$RIG_ST/n$n/usr.up/sbin/fence_storage" <<-END
			#!/bin/sh
			[ "\$1" != -o ] || exec fence_scsi -o metadata
			while IFS='=' read -r key value; do eval "\$key=\\\$value"; done
			case \$action in
			on) : > $RIG_ST/writes-\$nodename ;;
			status) [ -e $RIG_ST/writes-\$nodename ] || exit 2 ;;
			*) rm -f $RIG_ST/writes-\$nodename ;;
			esac
		END
		chmod 755 "$RIG_ST/n$n/usr.up/sbin/"fence_{liar,locked,storage}
		bmc_address 2 | node_exec "$n" sh -c 'mkdir -p /var/lib/qdisk/addresses; cat > /var/lib/qdisk/addresses/n2-bmc.example.com'
	done
	sed -i "s|<device name=\"power\" port=\"n1\"/>|<device name=\"locked\" port=\"n1\"/>|
		s|<fencedevices>|&<fencedevice name=\"locked\" agent=\"fence_locked\" sock=\"$RIG_ST/power.sock\"/>|" "$RIG_ST/n3/cluster.conf"
}

master_is() { [ "$(master_of "$1")" = "$2" ]; }

# Before a node dies. 137_fence_retries.sh checks how often the device is asked again.
device_that_would_fail_is_told_in_time() {
	local fails="locked (fence_locked) FAILS, error: login refused"
	await 60 status_is 3 '.fence_devices[] | "\(.node) \(.fails)"' "1 $fails"
	log_says 3 "a fence device of n1 fails: $fails"
	node_exec 3 "$RIG_BUILD/check_qdisk" | grep "WARNING - .* would NOT survive the next failure; a fence device of n1 fails: $fails"
	await 5 diary_has "a fence device of n1 fails: $fails.*fence-device-down"
	node_exec 3 "$RIG_BUILD/qdisk-tool" metrics | grep -q 'problem="fence-device"} 1'
	: > "$RIG_ST/unlocked"
	node_exec 3 timeout 60 "$RIG_BUILD/qdisk-tool" fence --test n1
	await 5 status_is 3 '.fence_devices | length' 0
	log_says 3 "the fence devices of n1 answer again"
}
diary_has() { node_exec 1 "$RIG_BUILD/qdisk-tool" why --since 1h | grep -q "$1"; }

device_that_stops_answering_is_told_on_every_node_within_the_hour() {
	local n
	: > "$RIG_ST/power-broken"
	refute node_exec 2 timeout 60 "$RIG_BUILD/qdisk-tool" fence --test n1
	await 2 status_is 2 '[.fence_devices[] | select(.node == 1)] | length' 1	# at once, since somebody has asked
	for n in 2 3; do await 90 status_is "$n" '[.fence_devices[] | select(.node == 1)] | length' 1; done
	await 90 status_is 1 '.fence_devices[].node' 3
	rm "$RIG_ST/power-broken"
	for n in 1 2 3; do await 90 status_is "$n" '.fence_devices | length' 0; done
	node_exec 1 timeout 30 "$RIG_BUILD/qdisk-tool" check > "$RIG_ST/checked" 2>&1 || :
	grep "fence-time: n2: its fence devices answer in" "$RIG_ST/checked"
}

# The machine runs on, and only its daemon stands still: only the agent can end it.
agent_of_debian_cuts_the_power_over_ipmi() {
	echo 1 > "$RIG_ST/power-slow"	# there is time to look
	qdiskd_freeze 2
	await $((RIG_MASTER_S + 10)) status_is 1 '.fencing[] | "\(.node) \(.by) \(.method) \(.device) \(.tries)"' "2 fence_ipmilan 0 0 1"
	await 20 node_died 2 "$since" power
	rm "$RIG_ST/power-slow"
	diag "power cut $(ms_between "$since" "$(died_at 2 "$since")") ms after its daemon stood still"
	# the agent switches off, checks that, switches on, and checks that too
	await 20 log_says 1 "fence n2 dev 0.0 agent fence_ipmilan result: success"
	await 10 node_on 2
	refute log_says 1 "fencing node 2 (try 2)"	# ipmitool itself sends a command again when the answer is late
	await 2 status_is 1 '.fencing | length' 0	# as of the next cycle
	never_lost_quorum 1 "$since"
	refute log_says 1 secret
}

# Node 3 lives but must be fenced. It cannot read its eviction, because its path shows an old
# state of its own slot. So it beats on, although its agent has reported success; and while the agent
# fails, its daemon begins a new life, on the machine that was not ended.
lie_of_an_agent_is_found_out_and_the_node_fenced_again() {
	local since
	since=$(rig_now)
	lun_path 3 stale r slot=3
	await 30 asked_and_lied_to
	await 30 node_died 3 "$since" power
	diag "dead $(ms_between "$since" "$(died_at 3 "$since")") ms after the request that was lied about"
	log_says 1 "said: outlet is busy"
	await 5 log_says 1 "fence n3 dev 0.0 agent fence_liar result: success"
	await 20 status_is 1 '.fencing | length' 0
}

# As Pacemaker does, which asks again when a fencing has failed: the new life may begin before the agent does.
# Done or failed: it may hear before or after the false report is found out. Where the new life has begun
# just when the agent lied, nobody can find that out, and the agent lies once more.
asked_and_lied_to() {
	: > "$RIG_ST/lied"
	node_exec 1 timeout 20 "$RIG_BUILD/fence_qdisk" -o off -n n3 || :
	log_says 1 "node 3 beats although its fencing reported success: it was not fenced, fencing it again"
}

# Only its daemon stands still. It is locked out of its data, and lives. It may write again when it has
# booted: not when it goes on, nor when another daemon starts.
node_locked_out_by_the_storage_is_let_in_after_its_boot() {
	local n before locked="fence node 3 success: it is locked out of its data"
	for n in 1 2 3; do sed -i 's|<device name="liar" port="n3"/>|<device name="storage"/>|' "$RIG_ST/n$n/cluster.conf"; done
	node_exec 1 timeout 60 "$RIG_BUILD/qdisk-tool" reload
	cluster_whole
	await 5 test -e "$RIG_ST/writes-n3"
	since=$(rig_now) before=$(log_count 1 "$locked")
	qdiskd_freeze 3
	await $((RIG_MASTER_S + 10)) log_grown 1 "$locked" "$before"
	[ ! -e "$RIG_ST/writes-n3" ]
	node_exec 1 timeout 20 "$RIG_BUILD/fence_qdisk" -o off -n n3
	status_is 1 .last_fence.result "locked out"
	node_on 3
	qdiskd_kill 3
	await $((RIG_RING_S + RIG_MASTER_S + RIG_Z_S)) agree 1 2	# the master has ended its corosync
	cluster_join 3
	await $((RIG_RING_S + RIG_MASTER_S + RIG_Z_S)) agree 1 2 3
	[ ! -e "$RIG_ST/writes-n3" ]
	node_power_cut 3
	await $((RIG_RING_S + RIG_MASTER_S + RIG_Z_S)) agree 1 2	# no machine boots sooner
	cluster_whole
	await 5 test -e "$RIG_ST/writes-n3"
	[ "$(fence_count 3 "$since")" = 0 ]
}

cluster_start 3 transport=udpu lun=faulty
bmc_start 2 || { echo "Bail out! no BMC"; exit 99; }
conf_agents
corosync_start 1 2 3
qdiskd_start 1
await $((RIG_MASTER_S + RIG_Z_S)) master_is 1 1
qdiskd_start 2 3
await $((RIG_RING_S + RIG_MASTER_S + RIG_Z_S)) agree 1 2 3
scenario device_that_would_fail_is_told_in_time
scenario device_that_stops_answering_is_told_on_every_node_within_the_hour
scenario agent_of_debian_cuts_the_power_over_ipmi
scenario lie_of_an_agent_is_found_out_and_the_node_fenced_again
scenario node_locked_out_by_the_storage_is_let_in_after_its_boot
tap_done
