/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What a status snapshot says about the present. The predictions, the problems and the verdict build
 * on these facts. All functions are pure, and `now_ms` is CLOCK_BOOTTIME.
 */
#ifndef QD_STATUS_FACTS_H
#define QD_STATUS_FACTS_H

#include "server.h"

/** Size of one sentence of the status in bytes, including the NUL. */
#define STATUS_LINE_LEN 256u

/** Return the sum of the own votes of these nodes. */
uint32_t status_votes_of(const struct status_snapshot *s, qd_mask nodes);

/** Return true if `side` is a majority for outage mode, by the vote guard's own test. */
bool status_is_majority(const struct status_snapshot *s, qd_mask side);

/**
 * Return true if the node is up and has the quorum disk. A node reports a disk failure over
 * corosync well before it times out and `up` becomes false.
 */
bool status_on_disk(const struct status_snapshot *s, const struct status_node *n);

/** Return the members whose qdiskd is running on the quorum disk or in outage mode. */
qd_mask status_running(const struct status_snapshot *s);

/**
 * Return the members that write heartbeats with an insufficient score. A daemon that is
 * initializing may not have run its heuristics yet.
 */
qd_mask status_unfit(const struct status_snapshot *s);

/** Return the nodes that are known to run services. */
qd_mask status_serving(const struct status_snapshot *s);

/** Return true if Pacemaker stops the services of a node as soon as that node loses quorum. */
bool status_stops_without_quorum(const struct status_snapshot *s);

/** Return true if the members need the vote, and outage mode would provide it. */
bool status_has_vote_without_disk(const struct status_snapshot *s);

/** Return true if the members would lose quorum if they all lost the quorum disk. */
bool status_members_need_disk(const struct status_snapshot *s);

/** Return true if `side` would need the quorum disk's vote to be quorate. */
bool status_needs_vote(const struct status_snapshot *s, qd_mask side);

/** Who fences a lost node that may still run services. */
struct status_fencing_order {
	bool qdiskd_first;  /* qdiskd, before the vote; otherwise Pacemaker's scheduler, after it */
	const char *reason; /* a static clause; NULL if Pacemaker is not known to fence at all */
};

/** Return which way this cluster takes after the failure of one member, and why. */
struct status_fencing_order status_fencing_order(const struct status_snapshot *s);

/** Return true if corosync responds and reports quorum. */
bool status_quorate(const struct status_snapshot *s);

/** Return the 99th percentile of the recent reads or of the writes, whichever is higher. */
uint32_t status_latency_p99_us(const struct status_snapshot *s);

/**
 * Return true if a request to the quorum disk hangs. On a disk that is known to be slow, a request
 * of the usual length does not count.
 */
bool status_io_hangs(const struct status_snapshot *s, uint64_t now_ms);

/** Return true if this node cannot access the quorum disk, so its data about peers is outdated. */
bool status_disk_unavailable(const struct status_snapshot *s, uint64_t now_ms);

/** Return true if a node without quorum would keep its services, and no fencing would stop them. */
bool status_freeze_is_unsafe(const struct status_snapshot *s);

/**
 * Return true if only the survivor lease keeps this node quorate, and outage mode will not follow.
 */
bool status_lives_on_lease(const struct status_snapshot *s, uint64_t now_ms);

/** Return how long the current I/O has been in flight, in milliseconds; 0 if there is none. */
uint64_t status_io_in_flight_ms(const struct status_snapshot *s, uint64_t now_ms);

/**
 * Return a static string that describes a node's access to the quorum disk. For this node, it is
 * "ok", "FAILS" or "HANGS". For a peer, it is "ok", "FAILS" if the peer reports a disk failure,
 * "DOWN", or "?" if this node cannot read the disk itself or the peer has missed more than
 * STATUS_MISSED_MAX heartbeats.
 */
const char *status_disk_text(const struct status_snapshot *s, const struct status_node *n,
			     uint64_t now_ms);

/** Return true if the vote was not withdrawn, but its last cast is older than device_timeout. */
bool status_vote_expired(const struct status_snapshot *s, uint64_t now_ms);

/* ---- These append to `text`, a string in a buffer of `size` bytes, and truncate it. ---- */

/** Append a list of names. `last`, which is " and " or " or ", comes before the last item. */
void status_add_list(char *text, size_t size, const struct status_snapshot *s, qd_mask nodes,
		     const char *last);

/** Append a list of names, such as "n1, n2 and n3". */
void status_add_nodes(char *text, size_t size, const struct status_snapshot *s, qd_mask nodes);

/**
 * Append what happens to the guests of `nodes`. These nodes fail, unless `runs_on` is true.
 * `has_heir` tells whether another node is quorate.
 */
void status_add_guests(char *text, size_t size, const struct status_snapshot *s, qd_mask nodes,
		       bool runs_on, bool has_heir);

#endif
