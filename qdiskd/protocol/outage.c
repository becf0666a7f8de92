/* Outage mode (without_disk): keeps the cluster quorate while no node can reach the quorum disk.
 *
 * The cluster then behaves as it would without a quorum disk. A partition with more than half of
 * the nodes' votes stays quorate; of two nodes with equal votes (a pair), the master does.
 *
 * The danger is a node that regains the disk, sees no heartbeats and concludes that the others
 * are dead. Before outage mode begins, each node therefore promises its peers not to draw that
 * conclusion. The promise is outstanding until the peer has shut down, was fenced, or writes
 * heartbeats that show that it has left outage mode. Promises are not stored: a daemon that
 * starts assumes that it has made one to every peer. See qdisk-rules(7), "An outage of the
 * quorum disk". */
#include "internal.h"

/* The number of heartbeats that release a promise. Two are not enough, because they may be
 * writes from before the outage that were reported as failed and reach the disk late. */
#define FREE_AFTER 3u

static qd_mask outside(const struct qd_state *s)
{
	return peers(s) & ~s->cs.members;
}

static bool has_disk(const struct qd_state *s)
{
	return s->life.completed && !s->alive.words.lun_dead;
}

/* ---- Which partition stays quorate ---- */

static bool is_majority(const struct qd_state *s)
{
	return 2 * node_votes(&s->p, outside(s)) < node_votes(&s->p, s->p.nodes);
}

/* Return true if the cluster consists of two nodes with equal votes. */
static bool is_pair(const struct qd_state *s)
{
	const uint32_t other = qd_lowest(peers(s));

	return other && peers(s) == qd_bit(other) && s->p.node_votes[other - 1] == s->p.node_votes[s->p.node_id - 1];
}

/* Return true if this partition takes precedence in an outage: it has the majority, or this node
 * is the winner of a pair. */
static bool wins(const struct qd_state *s)
{
	return is_majority(s) || (s->outage.goes_on && s->outage.leads);
}

/* ---- Outstanding promises and their release ---- */

qd_mask qd_outage_bound(const struct qd_state *s)
{
	qd_mask bound = 0;

	for_each_node(id, s->outage.bound) {
		const struct qd_member *m = member_see(s, id);

		/* A promise matters only if the peer can enter outage mode. If its block has
		 * never been read, assume that it is configured like this node. */
		if (m->known ? (m->block.ext.flags & QD_EXT_MAY_GO_ON) != 0 : s->p.without_disk)
			bound |= qd_bit(id);
	}
	return bound;
}

/* A winning partition need not wait for the others, except for a peer that advertises a smaller
 * quorum. That peer counts fewer nodes, and may consider its own partition the majority. */
qd_mask qd_outage_awaited(const struct qd_state *s)
{
	qd_mask awaited = 0;

	for_each_node(id, s->cs.connected ? qd_outage_bound(s) & outside(s) : 0) {
		if (!wins(s) || member_see(s, id)->block.ext.quorum < count_show(s))
			awaited |= qd_bit(id);
	}
	return awaited;
}

bool outage_has_ended(const struct qd_member *m)
{
	return m->readable && m->ended_incarnation && m->ended_incarnation == m->block.incarnation;
}

/* Before it ended, the peer may have released a third node whose start this node has not seen.
 * Except in a pair, this node must therefore read the disk again before it makes a promise. */
void outage_ended(struct qd_state *s, uint32_t id)
{
	s->outage.ready &= is_pair(s);
	member_of(s, id)->ended_incarnation = member_see(s, id)->block.incarnation;
	s->outage.bound &= ~qd_bit(id);
	s->outage.leads |= s->outage.goes_on && is_pair(s);
}

/* Update a count of consecutive heartbeats that have none of `flags` set. The count stops at the
 * number that releases a promise. */
static uint8_t beats_without(const struct qd_member *m, uint32_t flags, uint8_t so_far)
{
	return m->block.ext.flags & flags ? 0 : (uint8_t)(so_far + (m->new_beat && so_far < FREE_AFTER));
}

/* Release promises according to a peer's block. */
static void peer_look(struct qd_state *s, uint32_t id)
{
	struct qd_member *m = member_of(s, id);
	const uint32_t flags = m->block.ext.flags;

	if (member_fenced(m) || (flags & QD_EXT_LEAVING))
		outage_ended(s, id);
	m->plain_beats = beats_without(m, QD_EXT_GOES_ON, m->plain_beats);
	m->free_beats = beats_without(m, QD_EXT_GOES_ON | QD_EXT_BOUND, m->free_beats);
	if (!(flags & QD_EXT_MAY_GO_ON) || m->plain_beats == FREE_AFTER)
		s->outage.bound &= ~qd_bit(id);

	/* Outage mode needs the promises of all nodes. If this peer has no outstanding promise,
	 * no node can be in outage mode, and all of this node's promises are released. */
	if (m->free_beats == FREE_AFTER && (flags & QD_EXT_MAY_GO_ON))
		s->outage.bound = 0;
}

/* The slots count only after this node has written its own. Of two daemons that start at the
 * same time, at least one then sees the other. */
void outage_look(struct qd_state *s, const struct qd_input *in)
{
	const struct qd_status_ext *own = &in->slots[s->p.node_id - 1].block.ext;
	bool ready = s->p.without_disk && (own->flags & QD_EXT_MAY_GO_ON) && own->quorum == count_show(s);

	if (!has_disk(s) || !s->cycle.read_ok || s->own.foreign || !(s->p.without_disk || s->outage.bound))
		return;
	for_each_node(id, peers(s)) {
		const struct qd_member *m = member_see(s, id);

		ready &= (m->block.ext.flags & QD_EXT_MAY_GO_ON) != 0;
		if (m->readable)
			peer_look(s, id);
	}
	s->outage.ready = ready;
}

/* ---- Making the promise ---- */

/* Return the peers whose daemon may be running. The others need not promise, because their next
 * daemon starts with a promise to every node. */
static qd_mask running(const struct qd_state *s)
{
	qd_mask nodes = s->cs.lun_dead & peers(s);

	for_each_node(id, peers(s)) {
		if (!outage_has_ended(member_see(s, id)))
			nodes |= qd_bit(id);
	}
	return nodes;
}

bool qd_outage_would_go_on(const struct qd_state *s)
{
	return s->outage.ready && !(running(s) & outside(s)) && (is_majority(s) || is_pair(s));
}

/* Return true if this node makes its promise now. Every peer that may be running must be a
 * member and report a failed disk. */
static bool promises(const struct qd_state *s, uint64_t now_ms)
{
	/* Wait for half of withdraw_timeout. That excludes a disk that is merely slow, and
	 * leaves time for the exchange before the master must withdraw its vote. */
	if (!s->outage.ready || !s->alive.words.lun_dead || now_ms - s->alive.seen_ms < s->bound.withdraw_ms / 2 ||
	    !cs_usable(&s->cs) || s->cs.in_sync || (running(s) & ~(s->cs.members & s->cs.lun_dead)))
		return false;

	/* Do not promise to a peer that is being fenced: its next incarnation would receive the
	 * promise, and the success of the fencing would then release it. Do not promise to an
	 * evicted peer until its next incarnation has been seen: the eviction may still be in
	 * its slot, where it could release a node that starts. */
	for_each_node(id, running(s)) {
		if (member_see(s, id)->fencing || member_evicted(member_see(s, id)))
			return false;
	}
	return true;
}

/* Make this node's promise, and enter outage mode once all running peers have made theirs. */
static void promises_exchange(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	struct qd_outage *o = &s->outage;
	qd_mask others;

	/* The winner of a pair is the node that is master, with its vote cast, from before its
	 * own promise until it has the peer's. At most one node can meet that condition. */
	if (!o->goes_on)
		o->leads = s->master == s->p.node_id && s->vote.cast && !s->life.was_silent && (o->leads || !o->bound);
	o->promises = promises(s, now_ms);
	if (!o->promises)
		return;
	others = running(s);
	o->bound |= others;
	for_each_node(id, peers(s))
		member_of(s, id)->plain_beats = member_of(s, id)->free_beats = 0;
	for_each_node(id, others)
		member_of(s, id)->ended_incarnation = 0;
	if (!o->shown_ms)
		o->shown_ms = now_ms;

	/* Each promise must answer a message that was sent after this node's own promise began.
	 * An older one may have been released by this node's heartbeats. */
	if (o->goes_on || (others && ((others & ~s->cs.promised) || s->cs.promised_ms < o->shown_ms)))
		return;
	o->leads = is_pair(s) && (o->leads || !others);
	o->goes_on = o->leads || is_majority(s);
	if (o->goes_on)
		note_add(out, QD_NOTE_OUTAGE, s->p.node_id, 0, 0);
}

void outage_forget(struct qd_state *s)
{
	s->outage.ready = s->outage.goes_on = s->outage.leads = false;
}

uint32_t outage_flags(const struct qd_state *s)
{
	return (s->p.without_disk ? QD_EXT_MAY_GO_ON : 0u) | (qd_outage_bound(s) ? QD_EXT_BOUND : 0u) |
	       (s->outage.shown_ms ? QD_EXT_MAY_GO_ON | QD_EXT_GOES_ON : 0u);
}

/* ---- The vote ---- */

bool outage_votes(const struct qd_state *s, uint64_t now_ms)
{
	return s->outage.goes_on && wins(s) && !s->stop.wanted && !s->p.withheld && s->lun_in_use &&
	       !s->cs.other_lun && !s->other_half && !quorate_elsewhere(s) && !count_before(s, now_ms);
}

/* Outage mode ends when no peer reports a failed disk, and leaving does not cost the vote: the
 * disk provides it again, this node has none to lose, or it should not vote anyway because of
 * its score or master_wins. The winner of a pair leaves last, after its own promise has been
 * released. */
void outage_end(struct qd_state *s, enum qd_why why, struct qd_actions *out)
{
	struct qd_outage *o = &s->outage;
	bool settled = why == QD_WHY_MASTER || !s->vote.mark;

	if (!o->shown_ms || !has_disk(s))
		return;
	if (o->goes_on && !(o->leads && o->bound) && !(s->cs.lun_dead & peers(s)) &&
	    (settled || why == QD_WHY_SCORE || (why == QD_WHY_MASTER_WINS && qd_has(s->cs.members, s->master)))) {
		o->goes_on = o->leads = false;
		note_add(out, QD_NOTE_OUTAGE_OVER, s->p.node_id, 0, 0);
	}

	/* From now on this node's heartbeats release the peers from their promises. */
	if (!o->goes_on && settled)
		o->shown_ms = 0;
}

/* ---- Fencing ---- */

bool qd_without_disk(const struct qd_state *s)
{
	return s->outage.goes_on && s->alive.words.lun_dead;
}

/* Return how long to wait before fencing a missing peer. The winning partition fences first,
 * after eviction_timeout; any other waits for vote_expiry_wait. If neither node of a pair was
 * master, the higher ID waits twice as long, so that they do not fence each other
 * simultaneously. */
static uint64_t fence_wait_ms(const struct qd_state *s, uint32_t id)
{
	const struct qd_member *m = member_see(s, id);

	if (wins(s) && !has_disk(s))
		return promise_of(m, &s->p).death_ms;
	return forget_ms(s, m) * (!has_disk(s) && id < s->p.node_id && m->block.state != QD_STATE_MASTER ? 2 : 1);
}

/* Return the peers to fence now.
 *
 * Without the disk, these are all missing peers, unless they may be the majority. With the disk
 * and no master, they are the peers that block this node's vote. No peer is fenced until the
 * wait has passed for all of them, or while the disk suggests that one of them may be alive. */
static qd_mask to_fence(const struct qd_state *s, uint64_t now_ms)
{
	qd_mask nodes = 0;

	if (qd_without_disk(s) && (wins(s) || is_pair(s)))
		nodes = qd_outage_bound(s) & outside(s);
	else if (has_disk(s) && s->cycle.read_ok && s->role == QD_STATE_RUN && !s->master_count)
		nodes = qd_outage_awaited(s);
	for_each_node(id, nodes) {
		const struct qd_member *m = member_see(s, id);
		uint64_t since_ms = m->sign_ms > s->ring.since_ms ? m->sign_ms : s->ring.since_ms;

		if (now_ms - since_ms < fence_wait_ms(s, id) + s->p.post_fail_ms ||
		    (has_disk(s) && (!m->readable || m->missed <= member_limit(m, &s->p))))
			return 0;
	}
	return nodes;
}

/* Fence missing peers at a tick. There is no master, so the member with the lowest ID does it. */
static void fence_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	const uint64_t now_ms = in->now_ms;

	/* If the disk has only just returned, wait until its contents have been evaluated. */
	bool reads_again = in->read == QD_IO_OK && !s->cycle.read_ok;
	qd_mask with_me = s->cs.members & (has_disk(s) ? s->up : s->cs.lun_dead);
	bool first = qd_lowest(with_me | qd_bit(s->p.node_id)) == s->p.node_id;
	qd_mask nodes =
		first && !reads_again && !qd_fencing_suspended(s, now_ms) ? to_fence(s, now_ms) : 0;

	for_each_node(id, peers(s)) {
		const struct qd_member *m = member_see(s, id);

		if ((m->fence_wanted && qd_without_disk(s)) || (qd_has(nodes, id) && now_ms >= m->fence_next_ms))
			fence_by_agent(s, id, out);
	}
}

/* ---- At each step ---- */

/* Without the disk, only corosync shows that a peer's daemon has shut down or that a fenced node
 * has rejoined. */
void outage_hear(struct qd_state *s, const struct qd_corosync *cs)
{
	for_each_node(id, cs->left & ~s->cs.left & peers(s)) {
		if (s->alive.words.lun_dead || member_see(s, id)->missed > 1)
			outage_ended(s, id);
	}
	for_each_node(id, qd_without_disk(s) && !qd_ring_equal(cs->ring, s->cs.ring) ? cs->members & peers(s) : 0) {
		struct qd_member *m = member_of(s, id);

		m->fenced = false;
		m->locked_incarnation = m->fence_next_ms = m->fence_attempts = 0;
	}
}

void outage_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	qd_mask awaited = s->role == QD_STATE_INIT && !qd_without_disk(s) ? 0 : qd_outage_awaited(s);

	/* A disk with another label ends outage mode. Outstanding promises remain. */
	if (s->cycle.stranger_noted)
		outage_forget(s);
	s->outage.ready &= !s->own.unreadable && !s->own.foreign;
	promises_exchange(s, in->now_ms, out);
	for_each_node(id, awaited & ~s->outage.noted)
		note_add(out, QD_NOTE_OUTAGE_WAITS, id, 0, 0);
	s->outage.noted = awaited;
	if (in->tick && (awaited || s->outage.goes_on) && cs_usable(&s->cs) && !s->stop.wanted)
		fence_step(s, in, out);
}
