/* Peer tracking. Derives each peer's state from its slot: new heartbeats, missed updates, new
 * incarnations and evictions, and whether the peer is up or has timed out.
 *
 * A timeout alone does not get a peer evicted; qdiskd/protocol/failure_detector.c decides that. See
 * qdisk-rules(7), "Members". */
#include "internal.h"

bool member_live_master(const struct qd_member *m)
{
	return m->block.state == QD_STATE_MASTER && m->known && m->beating && !m->silent && !m->doubt &&
	       !member_evicted(m);
}

bool member_may_rule(const struct qd_member *m)
{
	return m->doubt && m->block.state == QD_STATE_MASTER && m->beating && !m->silent &&
	       !member_evicted(m) && !member_fenced(m);
}

/* Mark the peer as down. It needs more than tko_up new heartbeats to be up again. */
static void member_down(struct qd_member *m)
{
	m->up = false;
	m->seen = 0;
}

/* The peer has a new incarnation. Drop the verdicts and fencing attempts that concerned the old
 * one. */
static void member_new_life(struct qd_member *m, uint32_t id, struct qd_actions *out)
{
	if (m->up)
		note_add(out, QD_NOTE_NODE_DOWN, id, 0, 0);
	if (m->fencing || (m->fence_attempts && !member_fenced(m) && !member_locked(m)))
		note_add(out, QD_NOTE_FENCE_DROPPED, id, 0, 0);
	member_down(m);
	m->dead = false;
	m->doubt = 0;
	m->fencing = false;
	m->fence_attempts = 0;
	m->fence_undefined = false;
	m->evict_next_tick = false;
	m->fencing_lun = m->fence_wanted = m->fence_wanted_lun = false;
	m->fence_next_ms = 0;
	m->bid_ticks = 0;
}

/* Record a heartbeat that this node has not seen before. The caller has not yet stored the block
 * or the time of this read. */
static void member_beats(struct qd_member *m, const struct qd_block *b, uint64_t now_ms)
{
	m->beating = m->new_beat = true;

	/* Do not wait for the next tick: an election can be won between two ticks. */
	m->silent = false;

	/* A single heartbeat may be a delayed write, so trust is restored only gradually. */
	if (m->doubt)
		m->doubt--;
	if (m->may_be_away)
		m->may_be_away--;
	m->beat_ms = m->sign_ms = now_ms;

	/* The previous read did not show this heartbeat, so it was written after that read
	 * began. */
	m->beat_after_ms = b->has_ext ? m->read_ms : 0;
	/* A peer that shuts down disarms its watchdog once its shutdown record is written. */
	m->armed_ms = b->has_ext && (b->ext.flags & (QD_EXT_ARMED | QD_EXT_LEAVING)) == QD_EXT_ARMED ?
			      b->ext.watchdog_ms : 0;
}

/* Return the incarnation that an eviction applies to. An eviction by CMAN names no victim and
 * carries the master's own incarnation, so it applies to the one last seen in the slot. */
static uint64_t eviction_victim(const struct qd_member *m, const struct qd_block *b)
{
	if (b->has_ext)
		return b->ext.victim_incarnation;
	return m->known ? m->block.incarnation : b->incarnation;
}

/* The peer's slot now records successful fencing. Return true if an earlier read, made after the
 * local corosync started, did not. Only then is the fencing known to be newer than that
 * corosync. After an older one, the peer may have booted and joined a membership without writing
 * to the disk. */
static bool fenced_since_my_corosync(const struct qd_state *s, const struct qd_member *m)
{
	return m->known && !member_fenced(m) && !(m->block.ext.flags & QD_EXT_FENCED) && m->read_ms >= s->ring.first_ms;
}

/* Process an eviction that was found in a peer's slot. */
static void member_take_eviction(struct qd_state *s, uint32_t id, const struct qd_block *b,
				 const struct qd_input *in, struct qd_actions *out)
{
	struct qd_member *m = member_of(s, id);
	uint64_t victim = eviction_victim(m, b);

	if (!m->known)
		m->beat_ms = in->now_ms;
	else if (!m->evicted || m->evicted_incarnation != victim)
		note_add(out, QD_NOTE_NODE_EVICTED, id, b->writer_id, 0);
	/* The eviction may have overwritten heartbeats that this node never saw, and the peer
	 * may have petted its watchdog after them. That is ruled out only if it was already
	 * declared dead. */
	if (m->block.state != QD_STATE_EVICTED && !m->dead)
		m->may_pet_ms = in->now_ms;
	m->evicted = true;
	m->evicted_incarnation = victim;
	if (b->has_ext && (b->ext.flags & QD_EXT_FENCED)) {
		if (fenced_since_my_corosync(s, m))
			member_is_off(s, id);
		m->fenced = true;
		m->fenced_incarnation = victim;
	}
	m->known = true;
	m->block = *b;
	m->block.incarnation = victim;
	m->read_ms = in->cycle_start_ms;
	member_down(m);
}

/* Process a valid block that the peer wrote itself. */
static void member_take(struct qd_state *s, uint32_t id, const struct qd_block *b,
			const struct qd_input *in, struct qd_actions *out)
{
	struct qd_member *m = member_of(s, id);
	bool same_life = m->known && m->block.incarnation == b->incarnation;

	/* A sequence number that goes backward within an incarnation is a stale read. Ignore it. */
	if (same_life && b->has_ext && m->block.has_ext && b->ext.beat < m->block.ext.beat)
		return;
	if (!m->known) {
		/* The first block that is seen may be left over from long ago. It is not a
		 * heartbeat. */
		m->beat_ms = m->sign_ms = in->now_ms;
		m->doubt = 2;
	} else if (!same_life) {
		member_new_life(m, id, out);
		member_beats(m, b, in->now_ms);
		m->lied &= !(b->ext.flags & QD_EXT_BOOTED);

		/* If the peer survived fencing and has not booted since, its services may now
		 * run twice, so the eviction carries over to the new incarnation. Otherwise
		 * forget the eviction, so that a delayed write of the old incarnation cannot get
		 * the new one fenced. */
		if (m->lied)
			m->evicted_incarnation = b->incarnation;
		else
			m->evicted = false;
	} else if (qd_block_beat(b) != qd_block_beat(&m->block)) {
		/* A heartbeat proves that the fencing failed, unless it may predate the fencing.
		 * It may on the first read after this node's own timeout, and if the peer was
		 * running until its agent succeeded a moment ago. */
		if (member_fenced(m) && m->tick_known && !m->evict_next_tick)
			fence_disproved(s, id, in->now_ms, out);
		/* An administrator can unfence a running node that is not evicted at any time. */
		if (member_locked(m) && !member_evicted(m) && !m->evict_next_tick)
			m->locked_incarnation = 0;
		member_beats(m, b, in->now_ms);
	}
	if (m->up && b->state == QD_STATE_NONE) {
		note_add(out, QD_NOTE_NODE_SHUTDOWN, id, 0, 0);
		member_down(m);
	}
	m->known = true;
	m->may_have_left = false;
	m->block = *b;
	m->read_ms = in->cycle_start_ms;

	/* An undead peer stays down until it has a new incarnation. */
	if (member_evicted(m))
		member_down(m);
}

/* Count a seen or a missed update by comparing the slot with the previous tick. Call this only
 * at ticks. A peer with a longer interval misses one update per interval of its own. */
static void member_count(struct qd_member *m, const struct qd_params *p)
{
	bool hit;

	if (!m->known)
		return;
	hit = m->readable && m->block.state != QD_STATE_EVICTED &&
	      (m->tick_beat != qd_block_beat(&m->block) ||
	       m->tick_incarnation != m->block.incarnation);
	if (m->tick_known && hit) {
		m->missed = m->idle = 0;
		m->seen += m->seen < UINT32_MAX;
	} else if (m->tick_known && ++m->idle >= look_ticks(m, p)) {
		m->idle = 0;
		m->missed += m->missed < UINT32_MAX;

		/* A single miss is normal, because the nodes' ticks are not synchronized. */
		if (m->missed >= 2)
			m->seen = 0;
	}
	m->tick_known = true;
	m->tick_beat = qd_block_beat(&m->block);
	m->tick_incarnation = m->block.incarnation;
}

/* Return true if the peer has missed more than `limit` updates and its heartbeat_timeout has
 * passed. The count alone is not enough, because slow reads can be less than an interval apart.
 *
 * The time is measured to the start of the read, since only heartbeats before then are certain
 * to be visible. An unreadable slot may hide heartbeats, so in that case it is measured from the
 * last read that succeeded. */
static bool member_out_of_time(const struct qd_state *s, const struct qd_member *m, uint32_t limit,
			       const struct qd_input *in)
{
	uint64_t since_ms = m->readable || m->read_ms < m->beat_ms ? m->beat_ms : m->read_ms;

	return m->missed > limit &&
	       in->cycle_start_ms >= since_ms + promise_of(m, &s->p).dead_ms;
}

/* Decide at a tick whether the peer has timed out or has come up. */
static void member_judge(struct qd_state *s, uint32_t id, const struct qd_input *in,
			 struct qd_actions *out)
{
	struct qd_member *m = member_of(s, id);
	uint32_t limit = m->missed ? member_limit(m, &s->p) : 0;
	bool lives = m->known && state_lives(m->block.state);

	if (m->missed == 0) {
		m->silent = false;
	} else if (lives && m->beating && !m->silent && member_out_of_time(s, m, limit, in)) {
		m->silent = true;
		note_add(out, QD_NOTE_NODE_SILENT, id, m->missed, limit);
		member_down(m);
	} else if (lives && m->up && m->missed > 1) {
		note_add(out, QD_NOTE_NODE_MISSED, id, m->missed, limit);
	}
	if (!m->up && lives && m->readable && m->seen > s->p.t.tko_up && !member_evicted(m)) {
		m->up = true;
		s->joined_ms = in->now_ms;
		note_add(out, QD_NOTE_NODE_UP, id, 0, 0);
		if (m->block.has_ext && !(m->block.ext.flags & QD_EXT_WAITS))
			note_add(out, QD_NOTE_NODE_OLDER, id, (uint64_t)m->block.ext.interval_ms * m->block.ext.tko, 0);
	}
}

/* Return true if an eviction lacks the extension although its writer normally writes one. The
 * block is then torn, and the victim's incarnation is lost. If the writer is no longer
 * configured, assume that it ran the same kind of daemon as the victim. */
static bool eviction_torn(const struct qd_state *s, const struct qd_member *m, const struct qd_block *b)
{
	const struct qd_member *writer;

	if (b->state != QD_STATE_EVICTED || b->has_ext)
		return false;
	writer = qd_has(s->p.nodes, b->writer_id) ? member_see(s, b->writer_id) : m;
	return b->writer_id == s->p.node_id || (writer->known && writer->block.has_ext);
}

/* Return true if the block lacks the extension although the peer has written one before, in any
 * incarnation. The block is then torn or partly overwritten. Treating it as CMAN's would lose
 * the peer's voting mark and ring ID.
 *
 * An extension without an interval is not the peer's own: a master adds it when it evicts a CMAN
 * node. */
static bool block_torn(const struct qd_member *m, const struct qd_block *b)
{
	return !b->has_ext && b->state != QD_STATE_EVICTED &&
	       m->known && m->block.has_ext && m->block.ext.interval_ms != 0;
}

void member_look(struct qd_state *s, uint32_t id, const struct qd_slot *slot,
		 const struct qd_input *in, struct qd_actions *out)
{
	struct qd_member *m = member_of(s, id);
	bool readable = slot->result == QD_SLOT_OK && !block_torn(m, &slot->block) &&
			!eviction_torn(s, m, &slot->block);

	if (m->looked ? readable != m->readable : !readable)
		note_add(out, readable ? QD_NOTE_SLOT_GOOD : QD_NOTE_SLOT_BAD, id, 0, 0);

	/* The damage hides any heartbeat since the previous read, which was long ago if this node has
	 * been paused. */
	if (m->readable && !readable && !m->silent && m->sign_ms < in->cycle_start_ms)
		m->sign_ms = in->cycle_start_ms;
	m->looked = true;
	m->new_beat = false;
	m->readable = readable;
	if (!readable) {
		/* The damage may hide heartbeats, or a shutdown unless the peer has already
		 * timed out. */
		m->may_pet_ms = in->now_ms;
		m->may_have_left = m->may_have_left || !m->silent;
	}
	if (readable && slot->block.state == QD_STATE_EVICTED)
		member_take_eviction(s, id, &slot->block, in, out);
	else if (readable)
		member_take(s, id, &slot->block, in, out);
	if (!in->tick)
		return;
	member_count(m, &s->p);
	member_judge(s, id, in, out);
}
