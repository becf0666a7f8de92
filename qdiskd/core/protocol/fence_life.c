/* SPDX-License-Identifier: BSD-3-Clause */
/* Whether a peer has returned. A fencing, a confirmation and a report of either say something about the
 * present only if the peer has not been back since. This file is the only place that notices a return. */
#include "internal.h"

/* Return the nodes that may have been part of the cluster since the previous membership. */
static qd_mask possibly_present(const struct qd_state *s)
{
	/* Any node may have been in a membership that this daemon has missed. */
	if (s->cs.membership_count != s->examined.count + 1)
		return s->params.nodes;

	/* The same holds for as long as it has no connection to corosync. */
	if (!s->cs.members)
		return s->params.nodes;

	/* A node that joins may have formed a partition with any other node in the meantime. */
	if (s->cs.members & ~s->examined.members)
		return s->params.nodes;
	return s->cs.members;
}

static void return_record(struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	struct qd_peer *m = peer_mut(s, id);

	m->life.returned_ms = now_ms;
	if (m->life.absent_until_ms > now_ms)
		m->life.absent_until_ms = now_ms;
	if (!m->op.attempt.returned_ms)
		m->op.attempt.returned_ms = now_ms;
	if (!m->op.rejoined_ms)
		m->op.rejoined_ms = now_ms;
	m->op.attempt.voided |= qd_runs_without_disk(s);
}

static void membership_examine(struct qd_state *s, uint64_t now_ms)
{
	if (s->cs.membership_count == s->examined.count)
		return;
	for_each_node (id, possibly_present(s) & peers(s))
		return_record(s, id, now_ms);
	s->examined.count = s->cs.membership_count;
	s->examined.members = s->cs.members;
}

static void slot_examine(struct qd_peer *m, uint64_t now_ms)
{
	struct qd_peer_life *life = &m->life;

	if (life->incarnation != m->block.incarnation) {
		life->returned_ms = now_ms;
		m->news.known_down = false;
	}
	life->incarnation = m->block.incarnation;

	/* A heartbeat may be read long after it was written, as when the disk has stalled. It only
	 * proves that the peer has run since the previous one was read. */
	if (m->heartbeat_seen && m->last_heartbeat_ms > life->heartbeat_ms) {
		life->alive_ms = max_u64(life->alive_ms, life->heartbeat_ms);
		life->heartbeat_ms = m->last_heartbeat_ms;
		m->news.known_down = false;
	}
	if (m->survived_fencing)
		life->alive_ms = max_u64(life->alive_ms, life->heartbeat_ms);
	life->alive_ms = max_u64(life->alive_ms, m->last_traffic_ms);
}

void life_update(struct qd_state *s, uint64_t now_ms)
{
	membership_examine(s, now_ms);
	for_each_node (id, peers(s)) {
		struct qd_peer *m = peer_mut(s, id);

		slot_examine(m, now_ms);
		if (!qd_has(s->cs.members, id))
			continue;
		m->news.known_down = false;

		/* A boot always causes a new membership. If the incarnation in the slot has written the
		 * ID of this one, the peer has not booted since, and a fencing of that incarnation is newer. */
		if (qd_ring_id_equal(m->block.ext.ring, s->cs.ring))
			m->life.absent_until_ms = UINT64_MAX;
	}
}

void life_record_fencing(struct qd_peer *m, uint64_t returned_ms)
{
	m->life.absent_until_ms =
		max_u64(m->life.absent_until_ms, returned_ms ? returned_ms : UINT64_MAX);
}

bool qd_fencing_is_current(const struct qd_state *s, uint32_t id, uint64_t at_ms)
{
	return s->cs.connected && at_ms < peer_of(s, id)->life.absent_until_ms;
}

/* ---- News ---- */

bool news_counts(const struct qd_peer *m, const struct qd_fence_report *report)
{
	return report->ended_after_ms > m->life.returned_ms && report->heard_ms > m->life.alive_ms;
}

bool is_first_hand(const struct qd_peer *m, uint64_t began_after_ms)
{
	return began_after_ms > m->life.returned_ms;
}

bool boot_explains(const struct qd_peer *m, const struct qd_fence_report *report)
{
	if (!m->boot_ms)
		return false;
	if (!report->began_after_ms)
		return m->boot_ms + OPERATION_MAX_MS > (int64_t)report->heard_ms;
	return m->boot_ms + JUST_BOOTED_MS + m->block.ext.interval_ms >
	       (int64_t)report->began_after_ms;
}

bool confirmation_stands(const struct qd_peer *m)
{
	const uint64_t at_ms = m->news.accepted_ms;

	return news_counts(m,
			   &(struct qd_fence_report){ .ended_after_ms = at_ms, .heard_ms = at_ms });
}

bool confirmation_waits(const struct qd_peer *m)
{
	return m->news.confirmed.heard_ms > m->news.accepted_ms &&
	       news_counts(m, &m->news.confirmed);
}
