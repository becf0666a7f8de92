# SPDX-License-Identifier: BSD-3-Clause
# truth.jq: compare the output of 'qdisk-tool why --json' with what a test did and observed, and
# print one line for each false or missing statement. truth.inc describes the input.

# The daemon sees a change at its next cycle, and the cycle history has whole seconds.
(1500 + 2 * .late_ms) as $slack
| . as $t
| [.why.incidents[].causes[]] as $causes
| [.why.incidents[].quorum[]] as $claims

# The periods for which a node's sampler saw one state.
| def observed($node):
	[$t.samples[] | select(.node == $node)] | sort_by(.at_ms) | . as $s
	| range(length) | $s[.] + { from_ms: $s[.].at_ms, to_ms: ($s[. + 1].at_ms // infinite) };
def overlap($other): ([.to_ms, $other.to_ms] | min) - ([.from_ms, $other.from_ms] | max);
def among($list): . as $x | any($list[]; . == $x);
def fits($fault): (.cause | among($fault.causes)) and (.nodes as $n | $fault.node | among($n));

# corosync reports a lost member only after its timeouts, and Pacemaker needs time to decide.
def delay_ms:
	if .cause == "fence-request" then 60000
	elif .cause == "partition" or (.cause == "unknown" and any($causes[]; .cause == "disk-outage")) then 20000
	else 0 end;

# An unrecorded request to fence a node takes effect only when the node dies. The rig records a death
# only after the kernel has ended all of the node's processes, which may take another half second.
def is_time_of_death:
	. as $c | .cause == "unknown" and any(observed(.nodes[]);
		.state == "down" and $c.at_ms >= .from_ms - 500 - $slack and $c.at_ms <= .from_ms + $slack);

def wrong_causes:
	($t.faults[] | select(.required) | . as $f | select(any($causes[]; fits($f)) | not)
		| "the cause \(.causes | join(" or ")) is missing for node \(.node)"),
	($causes[] | . as $c | [$t.faults[] | . as $f | select($c | fits($f))] as $fitting
		| if $fitting == [] then
			# A busy machine really does delay I/O and corosync for a moment, and one that is
			# stalled for seconds adds real faults that the test has not injected.
			select($t.late_ms < 1500 and .cause != "disk-slow" and (.end_ms // infinite) - .at_ms > $slack)
			| "the cause \(.cause) of nodes \(.nodes) did not happen"
		else
			select(any($fitting[]; $c.at_ms >= .from_ms - $slack and $c.at_ms <= .to_ms + $slack + ($c | delay_ms)) | not)
			| select(is_time_of_death | not)
			| "the time of the cause \(.cause) is off by \(.at_ms - $fitting[0].from_ms) ms"
		end);

# No heartbeat can cover the last moments yet, so they may be unknown.
def wrong_quorum:
	$claims[] | if .state == "unknown" then .to_ms = ([.to_ms, $t.why.now.at_ms - $slack] | min) else . end
	| . as $c | observed(.node) | select(.state != $c.state and overlap($c) > $slack)
	| select($c.state != "unknown" or (.state != "down" and (.node | among($t.witnesses))))
	| "node \(.node) was \(.state), not \($c.state), for \(overlap($c)) ms";

def missing_quorum:
	$t.witnesses[] | observed(.) | . as $o
	| select(.state == "inquorate" and .from_ms > $t.since_ms and ([.to_ms, $t.why.now.at_ms] | min) - .from_ms > $slack)
	| select(any($claims[]; .node == $o.node and .state == "inquorate" and overlap($o) > 0) | not)
	| "the loss of quorum on node \(.node) is missing";

def wrong_fencing:
	$t.why.incidents[].events[] | select(.event == "node-fenced") | . as $e
	| select(any(observed(.node); .state == "down" and .from_ms <= $e.at_ms + $slack) | not)
	| "node \(.node) was running when it was reported as fenced";

def wrong_now:
	$t.why.now | . as $now
	| { from_ms: (.at_ms - $slack), to_ms: (.at_ms + $slack) } as $moment
	| [observed($t.asked) | select(overlap($moment) >= 0)] as $states
	| select(if .state == "unknown" then $t.daemon_runs and all($states[]; .state != "down")
		else ($t.daemon_runs and any($states[]; .state == $now.state and .members == $now.members)) | not end)
	| "now is not \(.state) with the members \(.members)";

wrong_causes, wrong_quorum, missing_quorum, wrong_fencing, wrong_now
