/* SPDX-License-Identifier: BSD-3-Clause */
/* The quorum disk as the second witness of a fencing.
 *
 * After a success, the victim's services may start elsewhere. It is therefore evicted as fenced at once,
 * which is harmless if it is off, and otherwise makes it reset itself.
 *
 * No incarnation outlives a loss of power. If one that predates an operation writes after its success,
 * that success was false. The device is then distrusted, and its victims count as fenced only when the
 * disk shows their end. Another attempt would only switch the wrong machine again.
 *
 * This file judges the evidence. qdiskd/core/protocol/fence.c applies a success, and
 * qdiskd/core/protocol/eviction.c writes the notice. See doc/protocol.txt, "False successes". */
#include "internal.h"

/* A fencer that has just started, or has just met another one, may need this long to learn which
 * operations are under way. It is also longer than a node counts as just booted. */
#define FENCERS_AGREE_MS 10000u

/* ---- Reports ---- */

/* Watch the peer's incarnation after a success. Several reports of one operation share one watch. */
static struct qd_witness *watch_begin(struct qd_peer *m, uint64_t began_ms, uint64_t ended_ms)
{
	struct qd_witness *w = &m->witness;

	if (!w->ended_ms || w->settled)
		*w = (struct qd_witness){ .began_ms = began_ms,
					  .ended_ms = ended_ms,
					  .has_reset = m->reset_recorded };
	return w;
}

/* Return true if the operation cannot have cut the power before the peer's incarnation began. A slow
 * agent may report its success when the node has already booted, and fence_qdisk answers a repeated
 * request with a success if the node has just booted. */
static bool incarnation_predates(const struct qd_state *s, const struct qd_peer *m,
				 const struct qd_fence_news *news)
{
	if (!m->incarnation_ms ||
	    m->incarnation_ms + FENCERS_AGREE_MS > news->report.began_after_ms)
		return false;
	if (m->incarnation_ms + OPERATION_MAX_MS <= news->report.heard_ms)
		return true;
	return news->listening_ms + FENCERS_AGREE_MS <= news->report.began_after_ms &&
	       s->membership.grown_ms + FENCERS_AGREE_MS <= news->report.began_after_ms;
}

void witness_hears(struct qd_state *s, const struct qd_fence_news *news)
{
	const bool confirmed = news->kind == QD_NEWS_CONFIRMED;
	struct qd_peer *m = peer_mut(s, news->node);
	struct qd_witness *w;
	bool predates, hosted;

	predates = incarnation_predates(s, m, news);

	/* Pacemaker now recovers the peer's services. A peer that may run some must therefore not
	 * outlive the report, even if the operation's start is uncertain. */
	hosted = m->host_incarnation && !boot_explains(m, &news->report);
	if (!predates && !hosted)
		return;

	/* An administrator may rightly confirm a running node that cannot have started a service. */
	if (confirmed && !(m->block.ext.flags & QD_EXT_WAS_QUORATE))
		return;
	w = watch_begin(m, news->report.began_after_ms, news->report.heard_ms);
	w->predates |= predates;
	w->hosted |= hosted;
	w->by_device |= predates && !confirmed;
	w->urgent |= hosted || peer_still_writes(s, m);
}

bool witness_accepts(struct qd_state *s, uint32_t id, const struct fence_result *r, uint64_t now_ms)
{
	struct qd_peer *m = peer_mut(s, id);
	struct qd_witness *w;

	if (r->confirmed) {
		witness_forget(m);
		return true;
	}
	w = watch_begin(m, r->began_ms, now_ms);
	w->first_hand |= r->first_hand;

	/* fence_qdisk and fence_node name the incarnation that was running when they began. */
	w->by_device |= r->first_hand || r->reported;
	w->predates |= w->by_device;
	w->urgent |= w->predates && (m->host_incarnation || peer_still_writes(s, m));
	if (qd_has(s->distrusted, id))
		witness_withhold(m, now_ms);
	return !w->withheld;
}

void qd_distrust(struct qd_state *s, uint32_t id, bool distrusted)
{
	if (!qd_has(peers(s), id) || qd_has(s->distrusted, id) == distrusted)
		return;
	s->distrusted ^= qd_bit(id);

	/* The corrected device gets an attempt of its own. */
	if (!distrusted && peer_of(s, id)->witness.withheld)
		witness_forget(peer_mut(s, id));
}

/* ---- The evidence ---- */

/* Return true if the peer was using the disk when the operation began, so that its silence is news. */
static bool wrote_since_operation_began(const struct qd_peer *m)
{
	return m->witness.began_ms && m->heartbeat_after_ms >= m->witness.began_ms;
}

/* Count what the peer has written since the first read that began after the success. That read may
 * show anything from before the loss of power, and one write may still have been on its way. But if it
 * follows the notice, a new record of a reset is the answer to that. */
static void writes_count(struct qd_state *s, uint32_t id, uint64_t now_ms, struct qd_actions *out)
{
	struct qd_peer *m = peer_mut(s, id);
	struct qd_witness *w = &m->witness;
	const bool resets_now = m->reset_recorded && !w->has_reset && (w->was_read || w->notified);
	const bool writes = m->new_heartbeat && w->was_read;

	w->has_reset = m->reset_recorded;
	w->was_read = true;
	if (writes) {
		w->heartbeats += w->heartbeats < UINT32_MAX;
		if (w->heartbeats == 1 || peer_fenced(m))
			fence_disproved(s, id, now_ms);
	}

	/* The peer has obeyed the notice, and that counts in place of the success. */
	if (resets_now && !peer_fenced(m))
		witness_withhold(m, now_ms);
	if (w->reported || !w->by_device || (w->heartbeats < 2 && !resets_now))
		return;
	w->reported = true;
	s->distrusted |= qd_bit(id);
	logmsg_add(out, QD_LOGMSG_FENCE_FALSE_SUCCESS, id, 0, 0);
}

/* Return true if the peer fell silent during the operation. After the success, or with a record of a
 * reset, it may have stopped by itself. */
static bool device_has_stopped_it(const struct qd_state *s, const struct qd_peer *m)
{
	const struct qd_witness *w = &m->witness;

	if (!w->by_device || w->has_reset || (m->block.ext.flags & QD_EXT_LEAVING))
		return false;
	return wrote_since_operation_began(m) &&
	       m->last_heartbeat_ms + 2 * peer_interval_ms(m, &s->params) <= w->ended_ms;
}

/* Return true if only the word of a distrusted device says that the peer has stopped. Silence does not
 * bear that out, because a node that is paused or has lost the disk is silent too. */
static bool lacks_witness(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (!qd_has(s->distrusted, id))
		return false;
	if (disk_is_lost(s) || !m->readable)
		return true;
	return !peer_still_writes(s, m) && !m->witness.has_reset && !device_has_stopped_it(s, m);
}

/* Return true if a silence of the peer would not show that it has lost power or obeyed its eviction. */
static bool ignores_fencing(const struct qd_state *s, const struct qd_peer *m)
{
	const struct qd_witness *w = &m->witness;

	if (w->has_reset)
		return false;
	if (m->block.ext.flags & QD_EXT_LEAVING)
		return true;
	return m->heartbeat_after_ms >
	       w->withheld_ms + advertised_timings(m, &s->params).heartbeat_timeout_ms;
}

/* ---- The verdict ---- */

/* Discard a withheld success, so that the ordinary rules fence the peer again. */
static void success_drop(struct qd_witness *w)
{
	w->withheld = false;
	w->settled = true;
}

/* The peer has stopped writing. Return true if a withheld success counts now. */
static bool silence_judge(struct qd_state *s, uint32_t id, struct qd_actions *out)
{
	struct qd_peer *m = peer_mut(s, id);
	const bool counts = m->witness.withheld && !ignores_fencing(s, m);

	m->witness.stopped_by_device = device_has_stopped_it(s, m);
	if (qd_has(s->distrusted, id) && m->witness.stopped_by_device) {
		s->distrusted &= ~qd_bit(id);
		logmsg_add(out, QD_LOGMSG_FENCE_TRUSTED, id, 0, 0);
	}
	success_drop(&m->witness);
	m->witness.first_hand |= m->witness.predates && wrote_since_operation_began(m);
	return counts;
}

bool witness_update(struct qd_state *s, uint32_t id, const struct qd_input *in,
		    struct qd_actions *out)
{
	struct qd_peer *m = peer_mut(s, id);
	struct qd_witness *w = &m->witness;

	if (!w->ended_ms || in->cycle_start_ms < w->ended_ms)
		return false;
	if (m->readable)
		writes_count(s, id, in->now_ms, out);
	if (w->settled || lacks_witness(s, id))
		return false;
	if (m->readable && !peer_still_writes(s, m))
		return silence_judge(s, id, out);

	/* The disk will not decide, and no device is known to be at fault. */
	if (w->withheld && !qd_has(s->distrusted, id) &&
	    (m->readable ? ignores_fencing(s, m) : m->dead))
		success_drop(w);
	return false;
}

bool qd_success_is_unproven(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (m->witness.withheld)
		return lacks_witness(s, id);
	return m->survived_fencing && qd_has(s->distrusted, id) && !peer_fenced(m);
}
