/* SPDX-License-Identifier: BSD-3-Clause */
/* Election of the master: bids, acks, conflicts between masters, and handover at shutdown.
 *
 * If no live master is seen, the running node with the lowest ID in a partition writes a bid to
 * its block, and the other running nodes acknowledge the best bidder in theirs. The bidder
 * becomes master when it has the acks, master_wait cycles have passed, and no peer can still be
 * master or quorate in another partition. The master publishes the quorate set, which lists the
 * nodes that may cast the vote. There is no election if no other node can bid; see is_unopposed().
 *
 * A bid is "held back" while a peer keeps the bidder from becoming master; see
 * peer_blocks_takeover(). That is unrelated to holding the vote. Waits that are given in cycles,
 * such as master_wait, are measured in intervals of the slowest node, and immediate cycles do not
 * count. See doc/protocol.txt, "Election".
 */
#include "internal.h"

/* The properties by which bidders are ordered. */
struct bidder {
	uint32_t id;
	bool held;		/* its bid is held back, for example by a voting mark */
	struct qd_ring_id ring; /* the ring ID that it records */
	uint32_t ticks;		/* the age of its bid, in local ticks */
};

static struct bidder bidder_of(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (id == s->params.node_id)
		return (struct bidder){ id, s->elect.bid_held, s->cs.ring, s->elect.bid_ticks };
	return (struct bidder){ id, (m->block.ext.flags & QD_EXT_HELD_BACK) != 0, m->block.ext.ring,
				m->bid_ticks };
}

/* Return true if bidder `a` takes precedence over `b`. The criteria are, in this order:
 *   - a bid that is not held back, because its bidder can take over without waiting for a peer;
 *   - being in the last master's partition;
 *   - the lower node ID.
 *
 * Two bidders may disagree about the last master's partition. To break that deadlock, the second
 * criterion is dropped once either bid is older than 2 * master_wait cycles. */
static bool bidder_before(const struct qd_state *s, const struct bidder *a, const struct bidder *b)
{
	uint32_t limit_ticks = slowest_cycles_to_ticks(s, 2 * s->params.timings.master_wait);
	bool use_ring = s->elect.last_master && a->ticks <= limit_ticks && b->ticks <= limit_ticks;
	bool a_in = qd_ring_id_equal(a->ring, s->elect.last_master_ring);
	bool b_in = qd_ring_id_equal(b->ring, s->elect.last_master_ring);

	if (a->held != b->held)
		return b->held;
	if (use_ring && a_in != b_in)
		return a_in;
	return a->id < b->id;
}

/* ---- Masters ---- */

/* Return true if nodes outside this partition may be quorate without the quorum disk, because their
 * configuration gives them a smaller quorum. This node must then neither bid nor be master. */
static bool master_role_forbidden(const struct qd_state *s)
{
	return qd_guard_quorum_mismatch(&s->guard, &s->params) != 0;
}

/* The last master's partition has the first turn in an election, unless the master has passed that
 * turn to a successor. */
static void successor_prefer(struct qd_state *s)
{
	const uint32_t id = partition_successor(s);

	if (id)
		s->elect.last_master_ring =
			id == s->params.node_id ? s->cs.ring : peer_of(s, id)->block.ext.ring;
}

void masters_find(struct qd_state *s, struct qd_actions *out)
{
	s->master = 0;
	s->master_count = 0;
	if (s->role == QD_STATE_MASTER) {
		s->master = s->params.node_id;
		s->master_count = 1;
		s->elect.last_master_ring = s->cs.ring;
	}
	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		if (!peer_is_live_master(m))
			continue;
		s->master_count++;
		if (s->master == 0) {
			s->master = id;
			s->elect.last_master_ring = m->block.ext.ring;
		}
	}
	if (s->master)
		s->elect.last_master = s->master;
	else
		successor_prefer(s);
	if (s->master_count > 1)
		s->master = 0;
	else if (s->master == s->elect.master_logged)
		return;
	else if (s->master == 0)
		logmsg_add(out, QD_LOGMSG_MASTER_LOST, s->elect.master_logged, s->params.node_id,
			   0);
	else if (s->master != s->params.node_id)
		logmsg_add(out, QD_LOGMSG_MASTER_IS, s->master, 0, 0);
	if (s->master_count <= 1)
		s->elect.master_logged = s->master;
}

/* Recompute the master's quorate set: this node, and the members that may vote and record the
 * same ring ID. CMAN records no ring ID, so its membership is enough. When the partition's turn at
 * fencing is over, no other node is admitted, so that all members withdraw the vote. */
static void quorate_set_update(struct qd_state *s)
{
	s->elect.quorate_set = s->cs.members & qd_bit(s->params.node_id);
	if (s->turn.over || kept_mark_bars_followers(s))
		return;
	for_each_node (id, peers(s) & s->cs.members) {
		const struct qd_block *b = &peer_of(s, id)->block;

		if (peer_may_vote(s, peer_of(s, id)) &&
		    (!b->has_ext || qd_ring_id_equal(b->ext.ring, s->cs.ring)))
			s->elect.quorate_set |= qd_bit(id);
	}
}

/* Assume the master role. The caller has checked that this is safe. `predecessor` is the master that
 * handed the role over, or 0; it is only for the log message. */
static void master_become(struct qd_state *s, struct qd_actions *out, uint32_t predecessor)
{
	logmsg_add(out, predecessor ? QD_LOGMSG_TAKEOVER : QD_LOGMSG_MASTER, predecessor, 0, 0);
	drop_bid_and_ack(s);
	role_set(s, QD_STATE_MASTER);
	s->partition.successor = 0;
	masters_find(s, out);
}

/* Give up the master role, but stay in QD_STATE_RUN. The function of the same name in rank.c goes further, to QD_STATE_NONE. */
static void step_down(struct qd_state *s, struct qd_actions *out)
{
	role_set(s, QD_STATE_RUN);
	s->elect.quorate_set = 0;
	masters_find(s, out);
}

static void abdicate(struct qd_state *s, enum qd_logmsg_id reason, uint32_t other,
		     struct qd_actions *out)
{
	logmsg_add(out, reason, other, 0, 0);
	step_down(s, out);
}

/* Return a peer whose bid to replace this node should win, or 0.
 *
 * A master that has paused once may pause again, and each of its heartbeats in between would
 * restart the peer's wait. A change of master costs nothing while all nodes are members and need no
 * vote from the disk. */
static uint32_t waiting_bidder(const struct qd_state *s)
{
	if (s->elect.last_master != s->params.node_id)
		return 0;
	if (s->cs.members != s->params.nodes || !quorate_without_disk(s))
		return 0;
	for_each_node (id, s->up & peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		if (peer_is_bidding(m) && qd_ring_id_equal(m->block.ext.ring, s->cs.ring))
			return id;
	}
	return 0;
}

/* Return true if this node has been silent for long enough to cause a bid. Any other bidder has
 * just started or cannot read this node's slot, and would be no better a master.
 *
 * A recent slow cycle counts too. A read that spans the pause may predate the bid, so that only the next
 * cycle finds it. The bid is still there, because its node trusts this master again only after two
 * heartbeats. */
static bool has_paused(const struct qd_state *s, uint64_t now_ms)
{
	const uint64_t limit_ms =
		(uint64_t)s->params.timings.master_wait * s->params.timings.interval_ms;

	return qd_heartbeat_age_ms(s, now_ms) > limit_ms || s->cycle.slow_ms > limit_ms;
}

/* Run one cycle as master. Step down if a better partition was chosen, if a peer has begun to bid
 * during a pause, if another partition may be quorate without the disk, or if a second master has a
 * lower node ID. Otherwise update the quorate set. */
static void master_step(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	uint32_t elsewhere = qd_guard_quorum_mismatch(&s->guard, &s->params);

	if (s->partition.successor) {
		step_down(s, out);
		return;
	}
	if (has_paused(s, now_ms) && waiting_bidder(s)) {
		abdicate(s, QD_LOGMSG_YIELD_TO_BID, waiting_bidder(s), out);
		return;
	}
	if (elsewhere) {
		abdicate(s, QD_LOGMSG_QUORUM_MISMATCH, elsewhere, out);
		return;
	}
	if (qd_outage_blockers(s)) {
		s->outage.logged = qd_bit(qd_lowest(qd_outage_blockers(s)));
		abdicate(s, QD_LOGMSG_OUTAGE_WAITS, qd_lowest(s->outage.logged), out);
		return;
	}
	for_each_node (id, s->master_count > 1 ? peers(s) : 0) {
		if (!peer_is_live_master(peer_of(s, id)))
			continue;
		if (id > s->params.node_id) {
			logmsg_add(out, QD_LOGMSG_TWO_MASTERS, id, 0, 0);
			continue;
		}
		abdicate(s, QD_LOGMSG_ABDICATE, id, out);
		return;
	}
	quorate_set_update(s);
}

/* ---- Bids ---- */

void drop_bid_and_ack(struct qd_state *s)
{
	s->elect.bidding = false;
	s->elect.bid_held = false;
	s->elect.bid_ticks = 0;
	s->elect.ack_to = 0;
}

void elect_reset(struct qd_state *s)
{
	drop_bid_and_ack(s);
	s->master = 0;
	s->master_count = 0;
	s->elect.last_master = 0;
	s->elect.master_at_last_tick = 0;
	s->elect.quorate_set = 0;
	s->elect.quiet_ticks = 0;
}

/* Advance the age of each peer's bid, and count the ticks without a master in which no node of
 * the last master's partition has bid. A bid does not count if outage mode bars that partition from
 * the vote, because it would keep the others from bidding forever. */
static void bids_count(struct qd_state *s)
{
	bool quiet = true;

	for_each_node (id, peers(s)) {
		struct qd_peer *m = peer_mut(s, id);

		if (!peer_is_bidding(m)) {
			m->bid_ticks = 0;
			continue;
		}
		if (m->bid_sequence != m->block.sequence)
			m->bid_ticks = 0;
		m->bid_sequence = m->block.sequence;
		m->bid_ticks++;
		if (qd_ring_id_equal(m->block.ext.ring, s->elect.last_master_ring) &&
		    !outage_bars_partition(s, m->block.ext.members))
			quiet = false;
	}
	s->elect.quiet_ticks = quiet && s->master_count == 0 ? s->elect.quiet_ticks + 1 : 0;
}

/* Return the best bidder among the peers, or 0 if no peer bids. */
static uint32_t bidder_first(const struct qd_state *s)
{
	struct bidder best = { 0 };

	for_each_node (id, peers(s)) {
		struct bidder b = bidder_of(s, id);

		if (!peer_is_bidding(peer_of(s, id)))
			continue;
		if (best.id == 0 || bidder_before(s, &b, &best))
			best = b;
	}
	return best.id;
}

/* Return for how many ticks the other partitions wait for a bid from the preferred one, which is
 * that of the last master or of the successor that it named. A successor gets token + consensus in
 * addition, because it cannot bid before its corosync has formed the new membership. */
static uint32_t first_turn_ticks(const struct qd_state *s)
{
	const uint32_t ticks = slowest_cycles_to_ticks(s, 2 * s->params.timings.master_wait);

	if (!partition_successor(s))
		return ticks;
	return ticks +
	       (s->params.token_ms + s->params.consensus_ms) / s->params.timings.interval_ms;
}

/* Return true if this node could be master, leaving aside whose turn it is. */
static bool is_eligible(const struct qd_state *s)
{
	/* A node whose heartbeat is overdue may have missed an election or its own eviction. */
	if (s->self.heartbeat_lapsed)
		return false;
	if (s->stop.wanted)
		return false;

	/* Another daemon has written to this node's slot, and may be using the same node ID. */
	if (s->own.foreign)
		return false;

	/* A node that has just begun to run gives an existing master upgrade_wait cycles to
	 * appear. */
	if (s->role_ticks < slowest_cycles_to_ticks(s, s->params.timings.upgrade_wait))
		return false;
	return !master_role_forbidden(s) && !waiting_bidder(s);
}

/* Return true if this node may start a bid. */
static bool may_bid(const struct qd_state *s)
{
	bool ring_up = false;

	if (!is_eligible(s))
		return false;
	if (partition_bids_early(s))
		return true;
	for_each_node (id, s->up & peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		if (id < s->params.node_id && qd_has(s->cs.members, id) && peer_is_running(m))
			return false; /* only the lowest running ID of a partition bids */
		if (!m->dead && qd_ring_id_equal(m->block.ext.ring, s->elect.last_master_ring))
			ring_up = true;
	}

	/* Without a known last master, no partition is preferred. */
	if (s->elect.last_master == 0)
		return true;

	/* The preferred partition has the first turn. */
	if (qd_ring_id_equal(s->cs.ring, s->elect.last_master_ring))
		return true;

	/* Other partitions bid if no live peer records its ring ID, or if its turn has passed
	 * without a bid. */
	return !ring_up || s->elect.quiet_ticks >= first_turn_ticks(s);
}

/* Return true if the peer acknowledges the current bid. An ack of an earlier bid does not count. */
static bool acked(const struct qd_state *s, const struct qd_peer *m)
{
	return m->block.message == QD_MSG_ACK && m->block.argument == s->params.node_id &&
	       m->block.sequence == s->elect.bid_sequence;
}

/* Return true if this node has won the election, leaving aside peers that hold the bid back.
 *
 * The bid must be master_wait intervals of the slowest node old, so that competing bids have had
 * time to appear, and every running peer must have acknowledged it. A peer that does not answer is
 * ignored after twice that time. A peer that bids is never ignored, or both bidders could win.
 */
static bool bid_acked(const struct qd_state *s)
{
	if (!s->elect.bidding ||
	    s->elect.bid_ticks < slowest_cycles_to_ticks(s, s->params.timings.master_wait))
		return false;
	for_each_node (id, s->up & peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		if (peer_is_running(m) && !acked(s, m) &&
		    s->elect.bid_ticks <
			    slowest_cycles_to_ticks(s, 2 * s->params.timings.master_wait))
			return false;
	}
	for_each_node (id, peers(s)) {
		if (peer_is_bidding(peer_of(s, id)))
			return false;
	}
	return true;
}

/* Return the time by which the peer, if it is alive, has certainly reached its heartbeat_timeout
 * and given up the master role and its bid, allowing for clock drift. Any later read that shows
 * no new heartbeat proves this; it need not be the read of a tick. */
static uint64_t incarnation_end_ms(const struct qd_state *s, const struct qd_peer *m)
{
	return m->last_heartbeat_ms +
	       qd_with_drift_ms(&s->params.timings,
				advertised_timings(m, &s->params).heartbeat_timeout_ms);
}

/* Return true if the peer's block records a master, but this daemon has not seen it write yet. Its
 * I/O may merely be slow, and a second master would make all nodes withdraw the vote. */
static bool master_not_seen_yet(const struct qd_peer *m)
{
	if (m->heartbeat_seen || !m->block.has_ext || m->block.state != QD_STATE_MASTER)
		return false;
	return !peer_evicted(m) && !peer_fenced(m);
}

/* Return true if a peer that is not trusted as master may nevertheless be acting as one. */
static bool may_still_be_master(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	/* A master whose slot only this node cannot read stays master for all other nodes. */
	if (!m->readable && m->block.state == QD_STATE_MASTER && qd_has(s->cs.members, id))
		return !peer_evicted(m) && !peer_fenced(m);
	if (!peer_may_be_master(m) && !master_not_seen_yet(m))
		return false;

	/* An unreadable slot may hide the peer's heartbeats, so the wait cannot end. */
	if (!m->readable)
		return true;

	/* A dead master that corosync has dropped is not waited for, because the new membership has
	 * no quorum without a master. If it is only stalled, it withdraws its vote when it resumes,
	 * and then reads its eviction. Its voting mark is a separate matter for the guard. */
	if (peer_is_dead_and_dropped(s, id))
		return false;
	return s->cycle.start_ms < incarnation_end_ms(s, m);
}

bool guard_waits_for(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	if (qd_guard_restart_blocker(&s->guard, &s->params, now_ms) == id)
		return true;
	if (qd_has(qd_outage_blockers(s), id))
		return true;
	return qd_guard_mark_conflicts(&s->guard, &s->params, id);
}

/* A request cannot be canceled, whatever has cost its sender the master role. If this partition fenced
 * the sender meanwhile, both sides would lose power. A sender that has fallen silent or has restarted
 * cannot report the end of its request, which is then assumed to take fence_delay. */
bool peer_may_be_fencing_us(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (!m->requests_ms || qd_has(s->cs.members, id) || peer_fenced(m))
		return false;
	return s->cycle.start_ms < m->requests_ms + s->outage.timings.fence_delay_ms;
}

bool peer_blocks_takeover(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	return guard_waits_for(s, id, now_ms) || may_still_be_master(s, id) ||
	       peer_may_be_fencing_us(s, id);
}

bool elect_read_due(struct qd_state *s, uint64_t now_ms)
{
	if (!s->elect.bidding || !s->elect.bid_held)
		return false;
	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		if (m->readable && may_still_be_master(s, id) &&
		    check_deadline(s, incarnation_end_ms(s, m), now_ms))
			return true;
	}
	return false;
}

/* Return the first peer that holds back this node's bid, or 0 if there is none. */
static uint32_t bid_held_by(const struct qd_state *s, uint64_t now_ms)
{
	for_each_node (id, peers(s)) {
		if (peer_blocks_takeover(s, id, now_ms))
			return id;
	}
	return 0;
}

/* Log which peer holds back the bid, and for how many more milliseconds at most. The time 0 means
 * "unknown" and is used while the peer's slot is unreadable. If the time has already passed and
 * only the next read is outstanding, 1 is logged so that it is not mistaken for "unknown". */
static void bid_held_log(const struct qd_state *s, uint32_t id, uint64_t now_ms,
			 struct qd_actions *out)
{
	const struct qd_peer *m = peer_of(s, id);
	uint64_t until_ms = incarnation_end_ms(s, m);
	uint64_t left_ms = 0;

	/* That wait has no time limit, and its own message. */
	if (qd_has(qd_outage_blockers(s), id))
		return;
	if (peer_may_be_fencing_us(s, id)) {
		logmsg_add(out, QD_LOGMSG_BID_AWAITS_REQUEST, id, 0, 0);
		return;
	}
	if (qd_has(s->guard.kept, id) && qd_guard_mark_conflicts(&s->guard, &s->params, id)) {
		logmsg_add(out, QD_LOGMSG_BID_HELD, id, 0, /* kept */ 1);
		return;
	}
	if (qd_guard_mark_conflicts(&s->guard, &s->params, id))
		until_ms = qd_guard_mark_expiry_ms(&s->guard, &s->params, id);
	else if (qd_guard_restart_blocker(&s->guard, &s->params, now_ms) == id)
		until_ms = s->guard.process.first_ms +
			   qd_guard_expiry_wait_ms(&s->guard, &s->params, 0);
	if (m->readable)
		left_ms = until_ms > now_ms ? until_ms - now_ms : 1;
	logmsg_add(out, QD_LOGMSG_BID_HELD, id, left_ms, 0);
}

bool elect_won_but_held(const struct qd_state *s)
{
	return s->elect.bid_held && bid_acked(s);
}

static void bid_start(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	uint32_t holder = bid_held_by(s, now_ms);

	s->elect.bidding = true;
	s->elect.bid_ticks = 0;
	s->elect.ack_to = 0;

	/* Each bid has its own nonzero sequence number, so that old acks do not count for it. */
	s->elect.bid_sequence++;
	if (s->elect.bid_sequence == 0)
		s->elect.bid_sequence = 1;
	s->elect.bid_held = holder != 0;
	logmsg_add(out, QD_LOGMSG_BID, s->params.node_id, s->elect.bid_sequence, 0);
	if (holder)
		bid_held_log(s, holder, now_ms, out);
}

/* Withdraw the bid. `better` is the bidder that takes precedence, or 0 for any other reason. */
static void bid_rescind(struct qd_state *s, uint32_t better, struct qd_actions *out)
{
	drop_bid_and_ack(s);
	logmsg_add(out, QD_LOGMSG_BID_RESCINDED, s->params.node_id, better, 0);
}

/* Advance the current bid, and become master if it has won. */
static void bid_advance(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	uint32_t holder = bid_held_by(s, in->now_ms);
	bool on_disk = s->own.completed && s->own.block.message == QD_MSG_BID &&
		       s->own.block.sequence == s->elect.bid_sequence;

	if (holder && !s->elect.bid_held)
		bid_held_log(s, holder, in->now_ms, out);
	s->elect.bid_held = holder != 0;

	/* The bid ages only while it is on the disk, where peers can see it. */
	if (in->tick && on_disk)
		s->elect.bid_ticks++;

	/* Pacemaker fences as soon as this node regains quorum. */
	if (!s->cs.quorate && race_holds_back(s, in->now_ms))
		return;
	if (!s->elect.bid_held && bid_acked(s))
		master_become(s, out, /* predecessor */ 0);
}

static void ack(struct qd_state *s, uint32_t id, struct qd_actions *out)
{
	uint16_t sequence = peer_of(s, id)->block.sequence;

	if (s->elect.ack_to != id || s->elect.ack_sequence != sequence)
		logmsg_add(out, QD_LOGMSG_ACK, id, sequence, 0);
	s->elect.ack_to = id;
	s->elect.ack_sequence = sequence;
}

/* ---- Handover ---- */

/* Return the ID of a master that has shut down and named this node as its successor, if this
 * node may take over without an election. Otherwise return 0. */
static uint32_t handed_over(const struct qd_state *s, const struct qd_input *in)
{
	const struct qd_peer *m;

	/* The offer is valid only at the first tick after the master was last seen live. A
	 * successor that was stalled could otherwise take over long after the others have
	 * elected a master. */
	if (!in->tick || s->elect.master_at_last_tick == 0)
		return 0;

	/* A node whose heartbeat is overdue may have missed an election too. */
	if (s->self.heartbeat_lapsed)
		return 0;
	if (s->stop.wanted)
		return 0;

	/* The master must have written a shutdown record that names this node. */
	m = peer_of(s, s->elect.master_at_last_tick);
	if (m->block.state != QD_STATE_NONE || !(m->block.ext.flags & QD_EXT_LEAVING))
		return 0;
	if (m->block.ext.successor != s->params.node_id)
		return 0;

	/* The master chose its successor for the membership that it recorded, and for no other. */
	if (!qd_ring_id_equal(m->block.ext.ring, s->cs.ring))
		return 0;

	/* An election that has begun takes precedence. */
	if (s->elect.bidding || bidder_first(s))
		return 0;

	/* A successor must observe the same safety rules as the winner of an election. */
	if (bid_held_by(s, in->now_ms) || master_role_forbidden(s))
		return 0;
	return s->elect.master_at_last_tick;
}

/* Return true if the peer will not bid against this node: it is a member with a higher ID, or it is
 * dead, has no corosync, or has named this node as its successor. */
static bool will_not_bid(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (!m->readable || !m->block.has_ext || peer_is_bidding(m))
		return false;
	if (qd_has(s->cs.members, id))
		return id > s->params.node_id && id != s->elect.last_master;
	if (peer_is_dead_and_dropped(s, id))
		return true;

	/* An older block may no longer tell what the peer does. */
	return m->missed <= 1 &&
	       (!m->block.ext.members || partition_successor(s) == s->params.node_id);
}

/* Return true if this node needs no election, because it has just lost the other node of a pair or has
 * proven that the master is off, and no peer will bid. The wait for competing bids would only delay the
 * vote that corosync's sync phase is waiting for, or the fencing. */
static bool is_unopposed(const struct qd_state *s, uint64_t now_ms)
{
	const bool left_alone =
		qd_count(s->params.nodes) == 2 && s->cs.syncing && !(peers(s) & s->cs.members);

	if (!left_alone && !qd_proven_off(s, s->elect.last_master))
		return false;
	for_each_node (id, peers(s)) {
		if (!will_not_bid(s, id))
			return false;
	}

	/* The safety rules are those for the winner of an election. */
	return is_eligible(s) && !bid_held_by(s, now_ms) && !race_holds_back(s, now_ms);
}

/* Return true if this node is no longer eligible to become master, and so must withdraw its bid. */
static bool bid_must_end(const struct qd_state *s)
{
	return s->self.heartbeat_lapsed || s->stop.wanted || master_role_forbidden(s);
}

/* Run one cycle as a running node that sees no master: take over, bid, or acknowledge a bidder. */
static void candidate_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	uint32_t first = bidder_first(s);
	uint32_t predecessor = handed_over(s, in);
	struct bidder self = bidder_of(s, s->params.node_id);
	struct bidder other = { 0 };

	if (!s->elect.bidding)
		self.held = bid_held_by(s, in->now_ms) != 0; /* as if it were bidding */
	if (predecessor || is_unopposed(s, in->now_ms)) {
		master_become(s, out, predecessor);
		return;
	}
	if (first)
		other = bidder_of(s, first);
	if (s->elect.bidding && bid_must_end(s))
		bid_rescind(s, 0, out);
	else if (s->elect.bidding && first && bidder_before(s, &other, &self))
		bid_rescind(s, first, out);
	else if (s->elect.bidding)
		bid_advance(s, in, out);
	else if (in->tick && may_bid(s) && (!first || bidder_before(s, &self, &other)))
		bid_start(s, in->now_ms, out);
	if (s->elect.bidding || s->role != QD_STATE_RUN)
		return;
	if (first && !s->self.heartbeat_lapsed)
		ack(s, first, out);
	else
		drop_bid_and_ack(s);
}

void elect_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	if (s->stop.leaving)
		return; /* this node is only waiting for its successor */
	masters_find(s, out);
	if (in->tick)
		bids_count(s);
	if (s->role == QD_STATE_RUN && s->master_count == 0)
		candidate_step(s, in, out);
	else
		drop_bid_and_ack(s);
	if (s->role == QD_STATE_MASTER)
		master_step(s, in->now_ms, out);
	else
		s->elect.quorate_set = 0;
	if (in->tick)
		s->elect.master_at_last_tick = s->master != s->params.node_id ? s->master : 0;
}
