/* The quorum disk is away for all nodes. Then the cluster goes on as it would without one: with more than
 * half of its nodes, or of a pair with the master. A node that gets the disk back must not take the
 * silence of the others there for their death. So each promises that first, and is then *bound* to them.
 * Nothing of that is stored: a daemon that starts is bound to all. Rules: qdisk-rules(7), "An outage of
 * the quorum disk". */
#include "rules.h"

#define FREE_AFTER 3u /* beats; two may be writes that had failed, and complete late */

static qd_mask outside(const struct qd_state *s)
{
	return peers(s) & ~s->cs.members;
}

static bool has_disk(const struct qd_state *s)
{
	return s->life.completed && !s->alive.words.lun_dead;
}

/* ---- Which ring goes on ---- */

static bool is_majority(const struct qd_state *s)
{
	return 2 * node_votes(&s->p, outside(s)) < node_votes(&s->p, s->p.nodes);
}

static bool is_pair(const struct qd_state *s)
{
	const uint32_t other = qd_lowest(peers(s));

	return other && peers(s) == qd_bit(other) && s->p.node_votes[other - 1] == s->p.node_votes[s->p.node_id - 1];
}

static bool wins(const struct qd_state *s)
{
	return is_majority(s) || (s->outage.goes_on && s->outage.leads);
}

/* ---- Bound, and free again ---- */

qd_mask qd_outage_bound(const struct qd_state *s)
{
	qd_mask bound = 0;

	for_each_node(id, s->outage.bound) {
		const struct qd_member *m = member_see(s, id);

		if (m->known ? (m->block.ext.flags & QD_EXT_MAY_GO_ON) != 0 : s->p.without_disk)
			bound |= qd_bit(id);
	}
	return bound;
}

/* One that counts fewer nodes than I do may win beside my majority. */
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

/* This node has left or was fenced. It may have freed a third one whose start I have not seen, so I read the
 * disk again before I promise. */
void outage_ended(struct qd_state *s, uint32_t id)
{
	s->outage.ready &= is_pair(s);
	member_of(s, id)->ended_incarnation = member_see(s, id)->block.incarnation;
	s->outage.bound &= ~qd_bit(id);
	s->outage.leads |= s->outage.goes_on && is_pair(s);
}

static uint8_t beats_without(const struct qd_member *m, uint32_t flags, uint8_t so_far)
{
	return m->block.ext.flags & flags ? 0 : (uint8_t)(so_far + (m->new_beat && so_far < FREE_AFTER));
}

/* To go on, a node needs all others bound to it. So one that is bound to nobody frees me of all. */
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
	if (m->free_beats == FREE_AFTER && (flags & QD_EXT_MAY_GO_ON))
		s->outage.bound = 0;
}

/* Only after a write of mine: of two that start together, one at least sees the other. */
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

/* ---- The promise ---- */

/* Whose daemon may run. The next one of the others starts bound. */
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

/* Not for a disk that is only slow, but early enough for the master, whose time ends at L1. Not while I fence
 * a node: its next life would have the promise, and the success would end that. Nor before I have seen the
 * next life of one that was evicted: the eviction may still stand in its slot, and free whoever starts. */
static bool promises(const struct qd_state *s, uint64_t now_ms)
{
	if (!s->outage.ready || !s->alive.words.lun_dead || now_ms - s->alive.seen_ms < s->bound.withdraw_ms / 2 ||
	    !cs_usable(&s->cs) || s->cs.in_sync || (running(s) & ~(s->cs.members & s->cs.lun_dead)))
		return false;
	for_each_node(id, running(s)) {
		if (member_see(s, id)->fencing || member_evicted(member_see(s, id)))
			return false;
	}
	return true;
}

/* Of a pair only one is master from before its promise until it has that of the other. */
static void promises_exchange(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	struct qd_outage *o = &s->outage;
	qd_mask others;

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

/* The disk decides again when it gives my ring its votes, or I have none to lose. Who leads a pair is the last
 * one to rely on that. */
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
	if (!o->goes_on && settled)
		o->shown_ms = 0;
}

/* ---- Fencing ---- */

bool qd_without_disk(const struct qd_state *s)
{
	return s->outage.goes_on && s->alive.words.lun_dead;
}

/* The side that wins is first. Where nobody of a pair leads they do not fence each other at once. */
static uint64_t fence_wait_ms(const struct qd_state *s, uint32_t id)
{
	const struct qd_member *m = member_see(s, id);

	if (wins(s) && !has_disk(s))
		return promise_of(m, &s->p).death_ms;
	return forget_ms(s, m) * (!has_disk(s) && id < s->p.node_id && m->block.state != QD_STATE_MASTER ? 2 : 1);
}

/* Without the disk: all that are missing, unless they may be the majority. With it: those that I wait for,
 * unless one of them is seen to live. */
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

static void fence_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	const uint64_t now_ms = in->now_ms;
	bool reads_again = in->read == QD_IO_OK && !s->cycle.read_ok; /* the disk is just back: look first */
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

/* The disk shows neither that a daemon has left, nor that a node that was fenced is back. */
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
