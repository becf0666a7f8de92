/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The texts of the protocol's log messages and vote reasons. This file has no include guard: define
 * one of the following macros, and include the file to expand the corresponding list.
 *
 * LOGMSG(id, level, event, text) defines a log message. `level` is a syslog priority without the
 * prefix LOG_. `event` is from qdisk-status(5), "EVENTS", or NULL if the message is not an event.
 * Messages that CMAN's qdiskd also logged keep their wording, because administrators search for
 * them. The text may contain these placeholders for the members of struct qd_logmsg:
 *
 *   %N      the name of `node`, or its ID if the name is unknown
 *   %M      the same for the node whose ID is in a
 *   %I      the ID of `node`
 *   %S      " (NAME)" if the name of `node` is known; for the end of CMAN's messages
 *   %A, %B  a and b
 *   %C      the description of the enum qd_criterion in a
 *   %D      "write" if c is nonzero, otherwise "read"
 *   %F      the description of the enum qd_fence_reason in b
 *   %L      the score (a), its maximum (high half of b) and the required score (low half of b)
 *
 * REASON(id, text) defines a reason for the state of the vote. The position of a reason in the list
 * is stored on the disk, so add new reasons only at the end.
 *
 * Two commands appear as advice. 'qdisk-tool fence-ack' confirms that one node is powered off, so
 * that it counts as fenced. 'qdisk-tool fence-ack --all' does the same for all nodes that this node is waiting
 * for, so that it can continue without them.
 */

#ifdef LOGMSG
LOGMSG(INITIAL_SCORE, INFO, NULL, "Initial score %A/%B")
LOGMSG(INITIALIZED, INFO, NULL, "Initialization complete")
LOGMSG(SCORE_OK, NOTICE, NULL, "Score sufficient for master operation (%L); upgrading")
/* This node steps down because its score is insufficient and a higher-ranked node is running. */
LOGMSG(SCORE_INSUFFICIENT, NOTICE, NULL,
       "Score insufficient for master operation (%L); downgrading")
LOGMSG(SCORE_LOW_BUT_BEST, WARNING, NULL,
       "Score insufficient (%L), but no other node ranks higher, so this node stays active. "
       "Check the failing heuristics")
LOGMSG(OUTRANKED, NOTICE, NULL,
       "yielding to another partition, because it can be quorate and this one cannot. Check the "
       "cluster network")
LOGMSG(PROBING, NOTICE, NULL,
       "the network may be partitioned: probing the network and the fence device of node %N")
/* a is the enum qd_criterion that decided. */
LOGMSG(BETTER_PARTITION, WARNING, NULL,
       "stepping down as master in favor of node %N, whose partition %C")
LOGMSG(TURN_OVER, WARNING, NULL,
       "node %N has not been fenced within %A ms: withdrawing the vote, so that its partition can "
       "fence instead. Check the fence devices")
LOGMSG(TURN_PASSED, WARNING, NULL,
       "stepping down as master in favor of node %N, because this partition has failed to fence it")
LOGMSG(TURN_RENEWED, NOTICE, NULL,
       "a fence device answers again: this partition runs the services, so it tries once more "
       "to fence node %N")
LOGMSG(YIELD_TO_BID, WARNING, NULL,
       "stepping down as master in favor of node %N, which began an election while this node was "
       "silent")
LOGMSG(MEMBERSHIP_LATE, WARNING, NULL,
       "stepping down as master in favor of node %N: it formed a membership %A ms ago, and the "
       "local corosync has formed none. Check for one-way packet loss")
LOGMSG(NODE_UP, INFO, "node-back", "Node %I is UP%S")
LOGMSG(NODE_DOWN, INFO, NULL, "Node %I DOWN%S")
LOGMSG(NODE_SHUTDOWN, INFO, NULL, "Node %I shutdown%S")
LOGMSG(NODE_MISSED, DEBUG, NULL, "Node %I missed an update (%A/%B)%S")
LOGMSG(NODE_TIMED_OUT, NOTICE, "node-timed-out",
       "node %N has timed out on the quorum disk: %A heartbeats missed, limit %B")
LOGMSG(NODE_DEAD, WARNING, "node-dead",
       "node %N is declared dead: no heartbeat for %A ms, and no evidence from corosync that it "
       "is alive")
/* The node is evicted even though it may be alive. */
LOGMSG(PATH_TIMEOUT, ERR, "node-dead",
       "node %N is declared dead: no heartbeat for %A ms, so path_timeout has expired. Check its "
       "path to the quorum disk")
LOGMSG(STORAGE_TIMEOUT, ERR, "node-dead",
       "node %N is declared dead: no heartbeat for %A ms, and its services have lost their "
       "storage too. Check its storage paths")
LOGMSG(NODE_EVICTED, WARNING, NULL, "Node %I evicted%S")
LOGMSG(EVICTION, NOTICE, "node-evicted", "Writing eviction notice for node %I%S")
LOGMSG(EVICTION_AGAIN, ALERT, NULL, "Writing eviction notice (again) for node %I%S")
/* `node` is this node, and a is the master that has evicted it. */
LOGMSG(REJOINING, WARNING, "rejoining",
       "this node has been evicted by node %M; it is not reset, and rejoins as a new incarnation")
LOGMSG(NODE_UNDEAD, CRIT, NULL, "Node %I is undead.%S")
LOGMSG(KILL, DEBUG, NULL, "Telling CMAN to kill the node %I%S")
LOGMSG(SLOT_BAD, WARNING, NULL, "Error reading node ID block %I%S")
LOGMSG(SLOT_GOOD, NOTICE, NULL, "the slot of node %N is readable again")
LOGMSG(BID, DEBUG, NULL, "Making bid for master (%A)")
/* a is 0 if the bid was rescinded for another reason, such as this node's heartbeats failing. */
LOGMSG(BID_RESCINDED, DEBUG, NULL, "withdrawing the bid for master in favor of node %M")
/* The node may still be master, or its vote may still count in another partition. a is 0 if its
 * slot is unreadable; qd_logmsg_format() then uses a different text. */
LOGMSG(BID_AWAITS_REQUEST, NOTICE, NULL,
       "waiting to become master: node %N has requested a fencing that may still take effect")
LOGMSG(BID_HELD, NOTICE, NULL,
       "waiting up to %A ms to become master: node %N may still be master, or its vote may still "
       "count in another partition. If you have verified that the node is powered off, run "
       "'qdisk-tool fence-ack %N'")
LOGMSG(ACK, DEBUG, NULL, "acknowledging the bid of node %N for master (%A)")
LOGMSG(MASTER, INFO, "master", "Assuming master role")
/* `node` is the previous master, which named this node as its successor when it shut down. */
LOGMSG(TAKEOVER, INFO, "master", "Assuming master role, handed over by node %N")
LOGMSG(MASTER_IS, INFO, "master", "Node %I is the master%S")
/* a is this node's ID. If `node` is the same, qd_logmsg_format() uses a different text. */
LOGMSG(MASTER_LOST, NOTICE, NULL, "no longer following node %N as master")
LOGMSG(ABDICATE, WARNING, NULL, "Master conflict: abdicating (node %N is master too)")
/* This node gives up the master role and the vote, because the nodes outside its partition use a
 * smaller quorum and could reach it without the disk. */
LOGMSG(QUORUM_MISMATCH, CRIT, NULL,
       "withholding the quorum disk vote: node %N requires fewer votes for quorum, so its "
       "partition may be quorate without the disk. Copy the same corosync.conf to all nodes and "
       "run 'corosync-cfgtool -R'")
LOGMSG(TWO_MASTERS, CRIT, NULL, "A master exists, but it's not me?! (node %N)")
/* a is an enum qd_vote and b an enum qd_vote_reason. The text is composed of their descriptions. */
LOGMSG(VOTE, NOTICE, NULL, NULL)
LOGMSG(MARK_CLEARED, DEBUG, NULL,
       "voting mark cleared: corosync's quorum no longer depends on the quorum disk vote")
LOGMSG(STALE_VOTE, CRIT, NULL,
       "killing corosync: an outdated quorum disk vote could make this partition quorate "
       "although it has lost. Check the cluster network, then restart the cluster services here")
/* b is an enum qd_lapse_cause. */
LOGMSG(EXPIRED_VOTE, CRIT, NULL,
       "killing corosync: it may still count the quorum disk vote, which this node can no longer "
       "renew on the disk. Check the storage path, then restart the cluster services here")
LOGMSG(STALLED_VOTE, CRIT, NULL,
       "killing corosync: it is not responding, and could still count the quorum disk vote after "
       "another node has taken over. Restart the cluster services here")
/* The heartbeat age has reached withdraw_timeout. b is an enum qd_lapse_cause, and
 * qd_logmsg_format() has a text for each. */
LOGMSG(HEARTBEAT_OVERDUE, WARNING, NULL,
       "no heartbeat written for %A ms, vote withdrawn. Check the path to the quorum disk")
/* The heartbeat age has reached heartbeat_timeout, so this node begins a new incarnation. b has the
 * same meaning as above. */
LOGMSG(NEW_INCARNATION, ERR, NULL,
       "no heartbeat written for %A ms, so other nodes may have taken over; this node will "
       "rejoin when the quorum disk is available")
LOGMSG(OWN_SLOT_BAD, ERR, NULL,
       "this node's own slot (node ID %I) is unreadable, so its writes do not count as "
       "heartbeats. If this persists, check the storage for corruption")
/* The read was stale: it returned heartbeat number a, although number b has been written. */
LOGMSG(OWN_STALE, ERR, NULL,
       "ignoring a stale read from the quorum disk: it returned this node's heartbeat %A after "
       "%B was written. If this repeats, check for a read cache or a split mirror")
LOGMSG(LABEL_MISMATCH, ERR, NULL,
       "the label of the quorum disk has changed, so qdiskd has stopped writing to it. Check "
       "whether the disk was overwritten, relabeled or replaced")
LOGMSG(FOREIGN, ERR, NULL,
       "this node's own slot (node ID %I) was overwritten by node %M with state %B, vote "
       "withdrawn. Check for a duplicate node ID or a cloned machine")
LOGMSG(DUPLICATE_ID, CRIT, NULL,
       "another machine is using node ID %I on this quorum disk; exiting. Give each node a "
       "unique nodeid in corosync.conf, and check for a cloned machine")
LOGMSG(STALE_VIEW, CRIT, NULL,
       "killing corosync: it still reports quorum, but node %N has been in a membership without "
       "this node for %A ms. Check for one-way packet loss, then restart the cluster services here")
LOGMSG(COROSYNC_GONE, ERR, NULL,
       "not connected to corosync; this node keeps writing heartbeats but cannot vote or be "
       "master. Run 'systemctl status corosync'")
LOGMSG(COROSYNC_BACK, NOTICE, NULL, "corosync is available")
LOGMSG(COROSYNC_STALLED, ERR, NULL,
       "corosync is not responding; this node keeps writing heartbeats but cannot vote or be "
       "master until corosync recovers")
LOGMSG(POWER_ASKED, INFO, NULL, "node %N is silent; asking its fence devices whether it is off")
LOGMSG(POWER_NOT_ASKED, WARNING, NULL,
       "node %N is silent, but its fence devices have been asked too often, so corosync waits "
       "its full time. Check why the node pauses")
LOGMSG(POWER_REFUTED, ERR, NULL,
       "node %N kept running after its fence devices had reported it as off; they give no proof "
       "of death until qdiskd restarts. Check the plug or address")
LOGMSG(PROVEN_OFF, WARNING, "node-off",
       "node %N is silent, and its fence devices report it as off, so corosync need not wait for it")
LOGMSG(PROVEN_DIED, WARNING, "corosync-died",
       "node %N reports that its corosync has died, so corosync need not wait for it")
LOGMSG(FENCE_START, WARNING, "fencing-decided", "fencing node %N (attempt %A), because %F")
LOGMSG(FENCE_JOINED, NOTICE, NULL,
       "fence %N: Pacemaker is already fencing the node; waiting for the result")
LOGMSG(FENCE_TERMINATE, NOTICE, NULL,
       "fence %N: asking Pacemaker's scheduler, with the node attribute terminate")
LOGMSG(FENCE_DC, NOTICE, NULL,
       "fence %N: it is Pacemaker's DC, so its corosync is stopped, and the next DC fences it")
LOGMSG(FENCE_BLOCKED, NOTICE, NULL,
       "fence %N: Pacemaker has not begun, perhaps because an action waits for the node's lost "
       "storage, so its corosync is stopped")
LOGMSG(DC_LACKS_QUORUM, ERR, "node-dead",
       "node %N is Pacemaker's DC and has lacked the quorum disk for %A ms, so Pacemaker has no "
       "quorum: stopping its corosync, so that another DC takes over and fences it")
LOGMSG(FENCE_BY_NOTICE, WARNING, NULL,
       "fence %N: its fence device has reported a false success before, so the node is told to "
       "reset itself")
LOGMSG(FENCE_HEARD, NOTICE, NULL,
       "fence %N: Pacemaker has fenced the node since its last heartbeat")
LOGMSG(FENCE_REPORTED, NOTICE, "fence-reported",
       "fence %N success, reported by fence_qdisk or fence_node")
LOGMSG(FENCE_CONFIRMED, NOTICE, "fence-confirmed",
       "fence %N overridden by administrator intervention")
LOGMSG(FENCE_OK, WARNING, "node-fenced", "fence node %N success")
/* The agent fences only storage, or its effect is unknown. The node may still be running, so a
 * takeover still waits for its voting mark. */
LOGMSG(FENCE_FABRIC, WARNING, "node-fenced",
       "fence node %N success: it is not known to be powered off, so a takeover still "
       "waits for its vote to expire")
LOGMSG(FENCE_FAILED, ERR, "fencing-failed",
       "fence node %N failed, retrying in %A ms. If you have verified that the node is powered "
       "off, run 'qdisk-tool fence-ack %N'")
LOGMSG(FENCE_UNDEFINED, WARNING, "fencing-failed",
       "fence node %N undefined: qdiskd has no fence method for this node and cannot protect "
       "shared data from it. Configure a fence device")
LOGMSG(FENCE_LEFT, WARNING, NULL,
       "node %N is not fenced by this node, because Pacemaker is not running here; that is left to "
       "a node on which it runs")
/* The node has written a heartbeat after its fencing succeeded. */
LOGMSG(FENCE_FALSE_SUCCESS, ALERT, "false-success",
       "false success: node %N kept running after it was reported as fenced")
LOGMSG(FENCE_UNPROVEN, ERR, "fencing-failed",
       "fence node %N unproven: its fence device has reported a false success before. If you have "
       "verified that the node is powered off, run 'qdisk-tool fence-ack %N'")
LOGMSG(FENCE_WITNESSED, WARNING, "node-fenced",
       "node %N has stopped writing heartbeats, and now counts as fenced")
LOGMSG(FENCE_TRUSTED, NOTICE, NULL,
       "node %N stopped writing heartbeats while it was being fenced, so its fence device is "
       "trusted again")
LOGMSG(FENCE_DROPPED, NOTICE, NULL,
       "node %N has returned, so qdiskd stops trying to fence it; a request that has already "
       "been sent may still take effect")
LOGMSG(FENCE_ABANDONED, NOTICE, NULL,
       "fence %N abandoned: it is left to the master; a request that has already been sent may "
       "still take effect")
LOGMSG(STOPPING, INFO, "stopping", "stopping: withdrawing the vote")
LOGMSG(HANDED_OVER, INFO, NULL, "handed over the master role to node %N")
LOGMSG(STOPPED, INFO, NULL, "stopped")
/* The daemon exits without having written its shutdown record. */
LOGMSG(STOP_UNWRITTEN, WARNING, NULL,
       "stopped without recording the shutdown, because the quorum disk is unavailable; the "
       "other nodes may treat this node as failed")
/* The next five messages come from the engine's latency monitor, not from the protocol. */
LOGMSG(IO_SLOW, WARNING, "disk-slow",
       "quorum disk is slow: %D latency is %A us (99th percentile of the last 64), above half "
       "the interval (%B us). Check the storage load")
LOGMSG(IO_LATENCY_OK, NOTICE, "disk-latency-ok",
       "quorum disk latency is back to normal: %D latency is %A us (99th percentile of the last "
       "64), within half the interval (%B us)")
LOGMSG(IO_IN_FLIGHT, WARNING, NULL,
       "quorum disk is not responding: a %D has been in flight for %A ms (the interval is %B ms)")
LOGMSG(IO_RECOVERED, NOTICE, NULL, "quorum disk is responding again: the %D returned after %A ms")
LOGMSG(VOTE_EXPIRED, WARNING, NULL,
       "quorum disk vote expired: last renewed %A ms ago, quorum.device.timeout is %B ms. Check "
       "the disk's latency")
/* During the maintenance window, no node is declared dead or evicted automatically. */
LOGMSG(MAINTENANCE, NOTICE, "maintenance",
       "maintenance window of %A s announced by node %N; qdiskd does not declare nodes dead "
       "until it ends")
LOGMSG(MAINTENANCE_OVER, NOTICE, "maintenance-over", "the maintenance window has ended")
/* This node enters outage mode. */
LOGMSG(OUTAGE, WARNING, "disk-lost-for-all",
       "entering outage mode: no node of this partition can reach the quorum disk, so the cluster "
       "runs without it; restore the disk")
/* This node leaves outage mode, because it or another member has the quorum disk again. */
LOGMSG(OUTAGE_OVER, NOTICE, "outage-ended", "leaving outage mode: the quorum disk decides again")
/* One of a pair has lost both the disk and its peer, and has set the time for fencing that peer. */
LOGMSG(OUTAGE_RACE, WARNING, NULL,
       "node %N and the quorum disk are both unreachable; fencing that node in %A ms unless it "
       "returns")
/* A node of a larger cluster has become ready for outage mode without the disk. */
LOGMSG(OUTAGE_CONSENT, NOTICE, NULL,
       "all nodes have consented, so this node can vote in a majority without the quorum disk")
/* A missing node may be quorate in outage mode. */
LOGMSG(OUTAGE_WAITS, WARNING, NULL,
       "withholding the quorum disk vote: node %N is unreachable and may still be quorate in "
       "outage mode; waiting for it to rejoin or be fenced. If you have verified that it is "
       "powered off, run 'qdisk-tool fence-ack --all'")
LOGMSG(SPLIT_DISK, CRIT, "disk-split",
       "the quorum disk appears to be split: node %N reports successful writes that are not "
       "visible here. Withholding the vote until both nodes see the same disk; check for a split "
       "mirror or a path to a copy. If you have verified that the node is powered off, run "
       "'qdisk-tool fence-ack %N'")
#endif

#ifdef REASON
/* This node casts the vote because it is in the master's quorate set. It need not be the master. */
REASON(IN_QUORATE_SET, "this node is in the master's quorate set")
REASON(IO_IN_FLIGHT, "waiting for I/O to the quorum disk to complete")
REASON(ELECTION, "a new master is being elected")
/* This node is delaying its answer to a membership change, because it is waiting for an election,
 * for the master's new quorate set, or for its own cycle. */
REASON(ANSWER_DELAYED, "the vote for the new membership has not been decided yet")
REASON(NOT_CONNECTED, "corosync is not running or not responding")
REASON(STOPPING, "qdiskd is stopping")
REASON(STARTING, "qdiskd is initializing")
REASON(OUTRANKED, "another node has a better score, or only its partition can be quorate")
REASON(HEARTBEAT_OVERDUE, "this node's heartbeat on the quorum disk is overdue")
REASON(NO_MASTER, "no master has been elected")
REASON(TWO_MASTERS, "more than one node claims to be master")
/* Also reported for a node in the quorate set until its first cast; see choose(). */
REASON(NOT_IN_QUORATE_SET, "waiting to be admitted to the master's quorate set")
REASON(OTHER_PARTITION, "the master is in another partition")
REASON(MASTER_WINS, "only the master votes (master_wins)")
REASON(BETTER_PARTITION, "another partition is better placed to run the services")
REASON(FOREIGN, "another machine has written to this node's slot")
REASON(QUORUM_MISMATCH,
       "nodes with a different corosync.conf may be quorate without the quorum disk")
REASON(VOTE_DISABLED, "quorum.device.timeout in corosync.conf is too long to vote safely")
/* A current or former member uses a different quorum disk. */
REASON(OTHER_DISK, "another node uses a different quorum disk")
REASON(SPLIT_DISK,
       "another node's writes to the quorum disk are not visible here; check for a split mirror "
       "or a path to a copy")
REASON(FRESH_DISK,
       "the quorum disk is new and some nodes have not used it yet; start them, or verify they "
       "are off and run 'qdisk-tool fence-ack --all'")
REASON(MAY_BE_QUORATE,
       "another partition may still be quorate; wait, or verify that its nodes are off and run "
       "'qdisk-tool fence-ack NODE'")
/* A running peer's list of nodes differs from this node's; see node_lists_disagree(). */
REASON(NODE_LIST_MISMATCH,
       "a running node has a different node list; load the same corosync.conf on all nodes")
REASON(OUTAGE, "the cluster is running without the quorum disk (outage mode)")
REASON(OUTAGE_BLOCKED,
       "missing nodes may be quorate in outage mode; bring them back, or verify they are off "
       "and run 'qdisk-tool fence-ack --all'")
REASON(TURN_OVER, "this partition has not fenced the other one in time")
/* The guard's grant from outage mode applies, while this node has the disk. */
REASON(UNCONTESTED, "this partition is a majority of the nodes, or the only other node has stopped")
/* See qdiskd/core/protocol/startup_wait.c. */
REASON(STARTUP_WAIT, "waiting for a missing node; start it, or see 'qdisk-tool status'")
/* See qdiskd/core/protocol/network_wait.c. */
REASON(NETWORK_WAIT,
       "all nodes have lost their links; waiting for the network to return before one fences another")
/* See qdiskd/core/protocol/fence_first.c. */
REASON(FENCE_FIRST, "a lost node may still run services, so it is fenced first")
REASON(UNFENCEABLE,
       "a lost node may still run services, and cannot be fenced; stop it, or repair the network")
#endif
