#!/bin/bash
# SPDX-License-Identifier: BSD-3-Clause
# stale_vote.sh: test the handling of stale votes in qdiskd/io/corosync, using cs_probe.c.
#
# If a vote is cast while the token is lost, corosync counts it in the next membership, even if the
# vote is withdrawn there. qdiskd must therefore not cast a vote in that state. If corosync counts a
# vote from an earlier membership nevertheless, qdiskd must withdraw it immediately.
# shellcheck source=tests/lib/rig/rig.sh
. "$(dirname "$0")/../../../lib/rig/rig.sh"
export CS_PROBE=$RIG_BUILD/tests/cluster/cs_probe BARE_CLIENT=$RIG_BUILD/tests/cluster/model_probe
for probe in "$CS_PROBE" "$BARE_CLIENT"; do
	[ -x "$probe" ] || { echo "Bail out! no $probe"; exit 99; }
done
rig_enter "$@"
set -u

# ask COMMAND...: send one command to n1's probe (cs_probe.c). $reply has the reply.
ask() {
	echo "$*" >&"$ASK"
	read -r -t 20 -u "$ANSWER" reply || reply="no reply"
}
says() {
	local pattern=$1
	shift
	ask "$@"
	# shellcheck disable=SC2053	# a pattern is wanted
	[[ $reply == $pattern ]] || { diag "$*: $reply"; return 1; }
}

# Each of the two nodes and the quorum device has one vote, so the quorum is 2. n1 is therefore
# quorate alone exactly if corosync counts its quorum device vote.
#
# cut_off: withdraw the vote on n1, print the time, and unplug n2.
cut_off() {
	says 'ok *' wait 5000 conn=1 reg=1 members=3
	ask vote 0
	says 'ok *' wait 5000 acc=1 cast=0 sync=0 view=3
	rig_now
	cable_down 2
	nap 0.5
}
# alone_and_lost: wait until n1 is alone, and withdraw the vote in the new membership.
alone_and_lost() {
	says 'ok *' wait "$((2 * (CONF_TOKEN_MS + CONF_CONSENSUS_MS)))" members=1 sync=1
	ask vote 0
	says 'ok *' wait 1000 members=1 sync=0 acc=1 cast=0
}

vote_asked_for_while_the_token_is_lost_is_never_counted() {
	local since
	since=$(cut_off)
	ask vote 1
	alone_and_lost
	steadily 2 node_blocked 1 1
	[ -z "$(sample_first 1 "$since" 1 1)" ]
	cable_up 2
	says 'ok *' wait "$((2 * (CONF_TOKEN_MS + CONF_CONSENSUS_MS)))" members=3
	ask vote 0
	await $((3 * RIG_MEMBERSHIP_S)) nodes_quorate 1,2
}

# A second client of the same quorum device casts the stale vote, because qdiskd's code never would.
stale_vote_is_withdrawn_immediately() {
	local since
	since=$(cut_off)
	printf 'register\nonce 1\n' >&"$BARE"
	nap 0.5
	alone_and_lost
	await 6 sample_first 1 "$since" 1 1 > "$RIG_ST/stale"
	await 3 node_blocked 1 1
	steadily 1 node_blocked 1 1
	diag "quorate by the stale vote for $(ms_between "$(cat "$RIG_ST/stale")" "$(sample_first 1 "$(cat "$RIG_ST/stale")" 0 1)") ms"
	says '* quorate=0 * cast=0 * pq=0 *' look
}

# begins TOKEN...: connect a second probe to n1's corosync, as a newly started daemon would. Succeed
# if its snapshot contains the tokens. The probe is killed after a second.
begins() {
	local reply
	reply=$({ echo "wait 800 $*" && nap 1; } | node_exec 1 timeout -s KILL 1 "$CS_PROBE" model 200) || :
	[[ $reply == "ok "* ]] || { diag "$*: $reply"; return 1; }
}

# n2 does not answer the membership change, so the sync phase continues after n1 has answered. In
# that phase corosync serves only votequorum clients, but n1's probe must not block when the
# membership changes again. A daemon that starts in the sync phase must assume that its predecessor
# cast a vote.
vote_in_sync_phase_does_not_block_the_adapter() {
	cable_up 2
	says 'ok *' wait "$((2 * (CONF_TOKEN_MS + CONF_CONSENSUS_MS)))" members=3
	ask vote 0
	printf 'register\nonce 1\n' >&"$BARE2"
	says 'ok *' wait 5000 sync=0 view=3
	cable_down 2
	alone_and_lost
	cable_up 2
	says 'ok *' wait "$((2 * (CONF_TOKEN_MS + CONF_CONSENSUS_MS)))" members=3 sync=1
	ask vote 0
	says 'ok *' wait 1000 members=3 sync=1 acc=1 cast=0
	begins conn=1 sync=1 past=1
	cable_down 2
	alone_and_lost
	begins conn=1 sync=0 past=0
}

rig_start 2 transport=udpu token=1000 votes=1 v=20000 y=20000
corosync_start 1 2
set_up await 45 nodes_quorate 1,2
mkfifo "$RIG_ST/in" "$RIG_ST/out" "$RIG_ST/bare" "$RIG_ST/bare2"
node_exec 1 "$CS_PROBE" model 200 < "$RIG_ST/in" > "$RIG_ST/out" 2> "$RIG_ST/probe.err" &
node_exec 1 "$BARE_CLIENT" 1 "$RIG_ST/n1/bare" < "$RIG_ST/bare" 2> "$RIG_ST/bare.err" &
node_exec 2 "$BARE_CLIENT" 2 "$RIG_ST/n2/bare" < "$RIG_ST/bare2" 2> "$RIG_ST/bare2.err" &
exec {ASK}> "$RIG_ST/in" {ANSWER}< "$RIG_ST/out" {BARE}> "$RIG_ST/bare" {BARE2}> "$RIG_ST/bare2"
scenario vote_asked_for_while_the_token_is_lost_is_never_counted
scenario stale_vote_is_withdrawn_immediately
scenario vote_in_sync_phase_does_not_block_the_adapter
tap_done
