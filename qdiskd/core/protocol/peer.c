/* SPDX-License-Identifier: BSD-3-Clause */
/* Peer tracking. Derives each peer's state from its slot: new heartbeats, missed updates, new
 * incarnations and evictions, and whether the peer is up or has timed out.
 *
 * A timeout alone does not get a peer evicted; qdiskd/core/protocol/failure_detector.c decides
 * that. See doc/protocol.txt, "Peer states". */
#include "internal.h"

/* A peer has stopped writing when it has missed this many heartbeats, for at least this long. A
 * single miss is normal, and a node that resets itself needs 200 ms after its last read. */
#define SILENT_MISSES 2u
#define SILENT_MS     1000u

uint64_t peer_writes_until_ms(const struct qd_peer *m)
{
	return m->last_heartbeat_ms + SILENT_MS;
}

bool peer_still_writes(const struct qd_state *s, const struct qd_peer *m)
{
	if (!m->heartbeat_seen)
		return false;
	return m->missed < SILENT_MISSES || s->cycle.start_ms < peer_writes_until_ms(m);
}

bool peer_is_live_master(const struct qd_peer *m)
{
	if (m->block.state != QD_STATE_MASTER || !m->block_valid)
		return false;

	/* A block without an observed heartbeat may be left over from long ago. */
	if (!m->heartbeat_seen)
		return false;

	/* After a timeout, a single new heartbeat may be a delayed write. */
	if (m->timed_out || m->heartbeats_until_trusted)
		return false;
	return !peer_evicted(m);
}

bool peer_may_be_master(const struct qd_peer *m)
{
	if (!m->heartbeats_until_trusted || m->block.state != QD_STATE_MASTER)
		return false;

	/* A block without an observed heartbeat may be left over from long ago. */
	if (!m->heartbeat_seen)
		return false;

	/* A master that has timed out, or has been evicted or fenced, may be replaced. */
	return !m->timed_out && !peer_evicted(m) && !peer_fenced(m);
}

bool peer_may_vote(const struct qd_state *s, const struct qd_peer *m)
{
	const struct qd_block *b = &m->block;

	if (m->up)
		return b->state == QD_STATE_RUN || b->state == QD_STATE_MASTER;

	/* A peer that has stepped down is not up, and after it has resumed, not before the next tick. */
	if (qd_count(s->params.nodes) <= 2 || !(b->ext.flags & (QD_EXT_SCORE_LOW | QD_EXT_VOTING)))
		return false;
	if (b->state != QD_STATE_NONE && b->state != QD_STATE_RUN)
		return false;
	if (!m->heartbeat_seen || peer_evicted(m) || (b->ext.flags & QD_EXT_LEAVING))
		return false;
	return m->missed <= peer_miss_limit(m, &s->params);
}

/* Return the least time for which the block's writer has run qdiskd since it booted, or UINT64_MAX if the
 * block does not say. */
static uint64_t uptime_ms(const struct qd_block *b)
{
	if (b->has_ext && (b->flags & QD_BLOCK_UPTIME))
		return ((b->flags & QD_BLOCK_UPTIME) - 1) * 1000ull;
	return b->ext.flags & QD_EXT_BOOTED ? b->ext.heartbeat_seq * b->ext.interval_ms
					    : UINT64_MAX;
}

/* The peer has a new incarnation. Drop the verdicts and fencing attempts that concerned the old
 * one. */
static void peer_new_incarnation(struct qd_peer *m, uint32_t id, const struct qd_block *b,
				 uint64_t now_ms, struct qd_actions *out)
{
	const uint64_t fencing_ms = now_ms - m->op.attempt.began_ms;
	const bool same_boot =
		uptime_ms(b) != UINT64_MAX && uptime_ms(b) > fencing_ms + JUST_BOOTED_MS;
	const bool unsuccessful = m->op.attempts && !peer_fenced(m) && !peer_fabric_fenced(m);

	if (m->up)
		logmsg_add(out, QD_LOGMSG_NODE_DOWN, id, 0, 0);
	if (qd_peer_being_fenced(m) || unsuccessful)
		logmsg_add(out, QD_LOGMSG_FENCE_DROPPED, id, 0, 0);
	peer_down(m);
	m->dead = false;
	m->heartbeats_until_trusted = 0;
	m->bid_ticks = 0;
	fence_state_restart(m, b, same_boot);
}

/* Record a heartbeat that this node has not seen before. The caller has not yet stored the block
 * or the time of this read. */
static void peer_record_heartbeat(struct qd_peer *m, const struct qd_block *b, uint64_t now_ms)
{
	m->heartbeat_seen = m->new_heartbeat = true;

	/* Do not wait for the next tick: an election can be won between two ticks. */
	m->timed_out = false;

	/* A single heartbeat may be a delayed write, so trust is restored only gradually. */
	if (m->heartbeats_until_trusted)
		m->heartbeats_until_trusted--;
	m->last_heartbeat_ms = m->last_alive_ms = now_ms;

	/* A request to fence outlives its sender, whose successor does not know of it. */
	if (b->ext.flags & QD_EXT_REQUESTS) {
		m->requests_ms = now_ms;
		m->requests_incarnation = b->incarnation;
	} else if (b->incarnation == m->requests_incarnation) {
		m->requests_ms = 0;
	}

	/* The previous read did not show this heartbeat, so it was written after that read
	 * began. */
	m->heartbeat_after_ms = b->has_ext ? m->read_ms : 0;
}

bool evicted_by_cman(const struct qd_state *s, const struct qd_block *b)
{
	if (b->state != QD_STATE_EVICTED || !qd_has(peers(s), b->writer_id))
		return false;
	return !peer_of(s, b->writer_id)->block.has_ext;
}

/* Process a block with which a master has overwritten the peer's own, as is done if either of them
 * runs CMAN's qdiskd. */
static void peer_apply_overwrite(struct qd_state *s, uint32_t id, const struct qd_block *b,
				 const struct qd_input *in)
{
	struct qd_peer *m = peer_mut(s, id);
	uint64_t victim = b->incarnation;

	/* A CMAN master writes its own incarnation, and means the one last seen in the slot. */
	if (m->block_valid && evicted_by_cman(s, b))
		victim = m->block.incarnation;
	if (!m->block_valid)
		m->last_heartbeat_ms = in->now_ms;

	eviction_record(m, victim, b->writer_id, b->wall_s);
	m->block_valid = true;
	m->block = *b;
	m->block.incarnation = victim;
	m->read_ms = in->cycle_start_ms;
}

/* A notice now records that the peer was fenced. Return true if the previous read, which began at
 * `previous_read_ms`, shows that the fencing is newer than the local corosync. After an older one,
 * the peer may have booted and joined a membership without writing to the disk. */
static bool fenced_since_corosync_start(const struct qd_state *s, const struct qd_peer *m,
					uint64_t previous_read_ms)
{
	/* An unreadable slot may have hidden the notice from the previous read. */
	if (!previous_read_ms || !s->cycle.all_readable)
		return false;

	/* The fencing was already known then. */
	if (peer_fenced(m) || m->eviction == QD_EVICTION_NOTICE_FENCED)
		return false;
	return previous_read_ms >= s->guard.process.first_ms;
}

/* Process the notice that names the incarnation in the peer's slot, if there is one. The slot's
 * block has just been stored, unless the read was stale. If the slot is unreadable, the notice is
 * compared with the last valid block, which may precede the victim's last heartbeat. */
static void peer_apply_notice(struct qd_state *s, uint32_t id,
			      const struct qd_eviction_notice *notice, uint64_t previous_read_ms)
{
	struct qd_peer *m = peer_mut(s, id);
	const bool fenced =
		notice->fenced && notice->fenced_seq >= qd_block_heartbeat_seq(&m->block);

	if (!notice->victim || notice->incarnation != m->block.incarnation)
		return;

	/* This incarnation has had a successor, so its block is a delayed write. Its notice may
	 * remain in the slot of a node that has stopped, and must not get the successor fenced. */
	if (m->eviction == QD_EVICTION_NONE && m->evicted_incarnation == notice->incarnation)
		return;
	if (!peer_evicted(m))
		eviction_record(m, notice->incarnation, notice->evictor, notice->wall_s);
	if (fenced && fenced_since_corosync_start(s, m, previous_read_ms))
		peer_record_off(s, id);
	eviction_record_notice(m, fenced);
	m->notice_reports_fencing |= notice->reported_fenced;
	m->notice_reports_cut_off |= notice->cut_off;
}

/* Record when the incarnation in this block was first read, and when its machine booted. */
static void incarnation_date(struct qd_peer *m, const struct qd_block *b, uint64_t now_ms)
{
	m->incarnation_ms = now_ms;
	if (uptime_ms(b) != UINT64_MAX)
		m->boot_ms = (int64_t)now_ms - (int64_t)uptime_ms(b);
}

/* Process a valid block that the peer wrote itself. */
static void peer_apply_block(struct qd_state *s, uint32_t id, const struct qd_block *b,
			     const struct qd_input *in, struct qd_actions *out)
{
	struct qd_peer *m = peer_mut(s, id);
	bool same_incarnation = m->block_valid && m->block.incarnation == b->incarnation;

	/* A sequence number that goes backward within an incarnation is a stale read. Ignore it. */
	if (same_incarnation && b->has_ext && m->block.has_ext &&
	    b->ext.heartbeat_seq < m->block.ext.heartbeat_seq)
		return;
	if (!m->block_valid) {
		/* The first block that is seen may be left over from long ago. It is not a
		 * heartbeat. */
		m->last_heartbeat_ms = m->last_alive_ms = in->now_ms;
		m->heartbeats_until_trusted = 2;

		/* The result of an operation that began without the disk names no incarnation. */
		fence_op_cancel(m);
		witness_forget(m);
	} else if (!same_incarnation) {
		/* While this node could not read the slot, the peer may have booted unseen. */
		m->survived_fencing &= m->read_ms >= s->self.start_ms;
		peer_new_incarnation(m, id, b, in->now_ms, out);
		peer_record_heartbeat(m, b, in->now_ms);
	} else if (qd_block_heartbeat_seq(b) != qd_block_heartbeat_seq(&m->block)) {
		/* A new heartbeat proves that a successful fencing did not stop the peer, unless
		 * the heartbeat may have been written before the fencing. That is possible in two
		 * cases: this is the first good read of the slot after this node's own timeout, or
		 * the peer was fenced while running, and its agent succeeded only a
		 * moment ago. */
		if (peer_fenced(m) && m->tick_known && m->read_ms >= s->self.start_ms &&
		    !m->op.evict_next_tick)
			fence_disproved(s, id, in->now_ms);
		/* An administrator can unfence a running node that is not evicted at any time. */
		if (peer_fabric_fenced(m) && !peer_evicted(m) && !m->op.evict_next_tick)
			m->fabric_fenced_incarnation = 0;
		peer_record_heartbeat(m, b, in->now_ms);
	}
	if (m->up && b->state == QD_STATE_NONE) {
		logmsg_add(out, QD_LOGMSG_NODE_SHUTDOWN, id, 0, 0);
		peer_down(m);
	}

	/* If this daemon has started just as its predecessor was evicted, the notice never matches the
	 * incarnation in its slot. The fencing is under way all the same. */
	if (m->block_valid && qd_has(b->ext.notices & ~m->block.ext.notices, s->params.node_id))
		s->own.eviction_read_ms = in->now_ms;
	if (!same_incarnation)
		incarnation_date(m, b, in->now_ms);
	m->block_valid = true;
	m->block = *b;
	m->read_ms = in->cycle_start_ms;

	/* A peer that keeps writing after its eviction ("undead") stays down until it has a new
	 * incarnation. */
	if (peer_evicted(m))
		peer_down(m);
}

/* Process a readable slot, and the eviction notice that applies to it. */
static void peer_apply_slot(struct qd_state *s, uint32_t id, const struct qd_slot *slot,
			    const struct qd_input *in, struct qd_actions *out)
{
	const struct qd_peer *m = peer_of(s, id);
	const bool was_valid = m->block_valid;
	const uint64_t previous_read_ms = was_valid ? m->read_ms : 0;
	const uint64_t known_victim = m->eviction != QD_EVICTION_NONE ? m->evicted_incarnation : 0;

	if (slot->block.state == QD_STATE_EVICTED)
		peer_apply_overwrite(s, id, &slot->block, in);
	else
		peer_apply_block(s, id, &slot->block, in, out);
	peer_apply_notice(s, id, &slot->eviction, previous_read_ms);

	/* Log an eviction that another node has carried out since the previous read. */
	if (!was_valid || !peer_evicted(m) || m->evicted_incarnation == known_victim)
		return;
	if (eviction_is_published(m) || m->block.state == QD_STATE_EVICTED)
		logmsg_add(out, QD_LOGMSG_NODE_EVICTED, id, m->evictor, 0);
}

/* Return true if the peer's slot shows a block of its own that has changed since the previous
 * tick. */
static bool updated_since_tick(const struct qd_peer *m)
{
	/* An eviction is written by the master, and so is no update of the peer's. */
	if (!m->readable || m->block.state == QD_STATE_EVICTED)
		return false;
	return m->tick_heartbeat_seq != qd_block_heartbeat_seq(&m->block) ||
	       m->tick_incarnation != m->block.incarnation;
}

/* Count the updates that the peer has missed in another `ticks` ticks. A peer with a longer
 * interval misses one update per interval of its own.
 *
 * On a slow disk, one read stands for several ticks, and a live peer's writes are as far apart as
 * this node's reads. Each of the first two misses therefore takes a read of its own. The count
 * catches up with the time afterwards, so that the timeouts do not grow with the latency. */
static void peer_count_misses(struct qd_peer *m, const struct qd_params *p, uint32_t ticks)
{
	const uint32_t ticks_per_miss = peer_interval_ticks(m, p);
	uint32_t misses;

	m->idle += ticks;
	misses = m->idle / ticks_per_miss;
	if (m->missed < 2 && misses > 1)
		misses = 1;
	m->idle -= misses * ticks_per_miss;
	m->missed = misses < UINT32_MAX - m->missed ? m->missed + misses : UINT32_MAX;

	/* A single miss is normal, because the nodes' ticks are not synchronized. */
	if (m->missed >= 2)
		m->seen = 0;
}

uint32_t qd_peer_silent_intervals(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	return m->missed + m->idle / peer_interval_ticks(m, &s->params);
}

/* Count a seen update, or the missed ones, by comparing the slot with the previous tick. Call this
 * only for a read that stands for `ticks` ticks, at least one. */
static void peer_count_updates(struct qd_peer *m, const struct qd_params *p, uint32_t ticks)
{
	if (!m->block_valid)
		return;
	if (m->tick_known && updated_since_tick(m)) {
		m->missed = m->idle = 0;
		m->seen += m->seen < UINT32_MAX;
	} else if (m->tick_known) {
		peer_count_misses(m, p, ticks);
	}
	m->tick_known = true;
	m->tick_heartbeat_seq = qd_block_heartbeat_seq(&m->block);
	m->tick_incarnation = m->block.incarnation;
}

/* Return true if the peer has missed more than `limit` updates and its heartbeat_timeout has
 * passed. The count alone is not enough, because slow reads can be less than an interval apart.
 *
 * The time is measured to the start of the read, since only heartbeats before then are certain
 * to be visible. An unreadable slot may hide heartbeats, so in that case it is measured from the
 * last read that succeeded. */
static bool peer_heartbeat_expired(const struct qd_state *s, const struct qd_peer *m,
				   uint32_t limit, const struct qd_input *in)
{
	uint64_t since_ms = m->readable || m->read_ms < m->last_heartbeat_ms ? m->last_heartbeat_ms
									     : m->read_ms;

	return m->missed > limit &&
	       in->cycle_start_ms >=
		       since_ms + advertised_timings(m, &s->params).heartbeat_timeout_ms;
}

/* Return true if an active peer has written enough heartbeats to be up. */
static bool peer_may_come_up(const struct qd_state *s, const struct qd_peer *m)
{
	return m->readable && m->seen > s->params.timings.tko_up;
}

/* Decide at a tick whether the peer has timed out or has come up. */
static void peer_check_timeout(struct qd_state *s, uint32_t id, const struct qd_input *in,
			       struct qd_actions *out)
{
	struct qd_peer *m = peer_mut(s, id);
	uint32_t limit = m->missed ? peer_miss_limit(m, &s->params) : 0;
	bool active = peer_is_active(m);

	/* A daemon that starts after the peer has lost its storage never sees it write. The peer's
	 * report shows just as well that its block is no leftover. */
	if (qd_has(s->storage.lost, id) && m->missed && peer_heartbeat_expired(s, m, limit, in))
		m->heartbeat_seen = true;
	if (m->missed == 0) {
		m->timed_out = false;
	} else if (active && m->heartbeat_seen && !m->timed_out &&
		   peer_heartbeat_expired(s, m, limit, in)) {
		m->timed_out = true;
		logmsg_add(out, QD_LOGMSG_NODE_TIMED_OUT, id, m->missed, limit);
		peer_down(m);
	} else if (active && m->up && m->missed > 1) {
		logmsg_add(out, QD_LOGMSG_NODE_MISSED, id, m->missed, limit);
	}
	if (!m->up && active && peer_may_come_up(s, m)) {
		m->up = true;
		s->joined_ms = in->now_ms;
		logmsg_add(out, QD_LOGMSG_NODE_UP, id, 0, 0);
	}
}

/* Return true if the block lacks the extension although the peer has written one before, in any
 * incarnation. The block is then torn or partly overwritten. Treating it as CMAN's would lose
 * the peer's voting mark and ring ID. */
static bool block_torn(const struct qd_state *s, const struct qd_peer *m, const struct qd_block *b)
{
	if (b->has_ext || !m->block_valid || !m->block.has_ext)
		return false;

	/* A CMAN master overwrites the block of any node that it evicts. */
	return !evicted_by_cman(s, b);
}

void peer_update(struct qd_state *s, uint32_t id, const struct qd_slot *slot,
		 const struct qd_input *in, struct qd_actions *out)
{
	struct qd_peer *m = peer_mut(s, id);
	bool readable = slot->result == QD_SLOT_OK && !block_torn(s, m, &slot->block);

	/* Log each change. A slot that is good at the first read is not worth a message. */
	if (m->slot_read ? readable != m->readable : !readable)
		logmsg_add(out, readable ? QD_LOGMSG_SLOT_GOOD : QD_LOGMSG_SLOT_BAD, id, 0, 0);

	/* A slot that has just become unreadable may hide any heartbeat since the previous read,
	 * which was long ago if this node has been paused. Count it as a sign of life. */
	if (m->readable && !readable && !m->timed_out && m->last_alive_ms < in->cycle_start_ms)
		m->last_alive_ms = in->cycle_start_ms;
	m->slot_read = true;
	m->new_heartbeat = false;
	m->readable = readable;
	m->reset_recorded = readable && slot->self_fenced;
	if (readable)
		peer_apply_slot(s, id, slot, in, out);
	else if (m->block_valid)
		peer_apply_notice(s, id, &slot->eviction, /* previous_read_ms */ 0);
	if (!in->tick)
		return;
	peer_count_updates(m, &s->params, 1 + in->extra_ticks);
	peer_check_timeout(s, id, in, out);
}
