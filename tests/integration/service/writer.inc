# shellcheck shell=bash
# SPDX-License-Identifier: BSD-3-Clause
# writer.inc: clients that write to a workload's database, and record what it has acknowledged.
#
# $RIG_ST/acks has a line "BEGAN ENDED NODE KEY" for each acknowledged write, with the rig's timestamps. The
# keys of the client outside the cluster begin with "k". It also writes page.log, as fetch.c would.
# shellcheck disable=SC2154	# variables of observe.sh

# client COMMAND...: run a client program of the workload, in the network of the process $client_pid.
client() { nsenter -t "${client_pid:-$RIG_SWITCH}" -n -- timeout -s KILL "${client_limit_s:-20}" "$@"; }

# clock_read: set now to the rig's time, without starting a process after the first call.
clock_read() {
	: "${clock_offset:=$(($(rig_now) - ${EPOCHREALTIME/./}000))}"
	now=$((${EPOCHREALTIME/./}000 + clock_offset))
}

# address_holder_read: set node to the one to which the client sends packets for the service's address. Its
# number is the last digit of its MAC address.
address_holder_read() {
	local address mac
	while read -r address _ _ mac _; do
		[ "$address" != "$WEB_ADDRESS" ] || node=${mac: -1}
	done < "/proc/$RIG_SWITCH/net/arp"
}

# timed_write ADDRESS KEY: write the key, and set began and now to the times before and after that.
timed_write() {
	local status=0 client_limit_s=2
	clock_read
	began=$now
	workload_write "$1" "$2" > /dev/null 2>&1 || status=$?
	clock_read
	return $status
}

# writer_runs: write through the service's address, up to five times a second.
writer_runs() {
	local i began now node
	for ((i = 1; ; i++)); do
		if timed_write "$WEB_ADDRESS" "k$i"; then
			address_holder_read
			echo "$began $now $node k$i" >> "$RIG_ST/acks"
			echo "$now page served by n$node"
		else
			echo "$now none"
		fi >> "$RIG_ST/page.log"
		nap 0.2
	done
}

# local_writer_runs NODE: try to write on the node itself, like a job that runs there. It also reaches a
# primary that has lost its network or its address.
local_writer_runs() {
	local i began now client_pid
	read -r client_pid < "$RIG_ST/n$1/pid"
	for ((i = 1; ; i++)); do
		! timed_write "$RIG_NET.$1" "local$1-$i" || echo "$began $now $1 local$1-$i" >> "$RIG_ST/acks"
		nap 1
	done
}

# two_nodes_took_writes: succeed if a node has accepted a write that began after its successor had
# acknowledged one.
two_nodes_took_writes() {
	sort -n "$RIG_ST/acks" | awk '
		($3 in replaced) && $1 > replaced[$3] { print "# n" $3 " has accepted " $4 " after its successor"; found = 1 }
		{ for (n in seen) if (n != $3 && !(n in replaced) && !($3 in replaced)) replaced[n] = $2; seen[$3] }
		END { exit !found }'
}

# acknowledged_keys: print the keys that the client outside the cluster has written so far.
acknowledged_keys() { awk '$4 ~ /^k/ { print $4 }' "$RIG_ST/acks"; }

# missing_keys ADDRESS FILE: print the keys in the file that the database lacks. Fails if it cannot be read.
missing_keys() {
	workload_keys "$1" > "$RIG_ST/stored" 2> /dev/null &&
		awk -v stored="$RIG_ST/stored" 'BEGIN { while ((getline key < stored) > 0) has[key] } !($0 in has)' "$2"
}
