/*
 * Track echoes, which prove that corosync is delivering messages, and votes in flight. See echo.h.
 */
#include "echo.h"

/*
 * Corosync starts its device_timeout timer during the poll. Assume that it expires a bit earlier.
 */
#define V_MARGIN_MS 10u

/* A poll normally takes about 1 ms. If it takes longer than this, corosync was stalled. */
#define POLL_LATE_MS 100u

/*
 * Return true if the last vote may have expired. If device_timeout has changed since that poll, use
 * the shorter value, because a timer that is running keeps its old timeout.
 */
static bool forgotten(const struct cs_echo *p, uint32_t v_ms, uint64_t now_ms)
{
	return now_ms - p->polled_ms + V_MARGIN_MS >= (p->v_ms < v_ms ? p->v_ms : v_ms);
}

/* Return true if a cast would change corosync's state, which makes corosync send a message. */
static bool changes(const struct cs_echo *p, struct qd_ring ring, uint32_t v_ms, uint64_t now_ms)
{
	return !p->one || !qd_ring_equal(p->ring, ring) || forgotten(p, v_ms, now_ms);
}

/* Return true if a message from an older membership may have undone a cast in the current one. */
static bool undone(const struct cs_echo *p)
{
	return p->one && (p->stale || p->again);
}

void cs_echo_begin(struct cs_echo *p, bool past, bool in_sync)
{
	*p = (struct cs_echo){ .unheard = 1, .unheard_past = past, .want = true };
	if (past && in_sync)
		cs_echo_ring(p);
}

void cs_echo_inherit(struct cs_echo *p, struct qd_ring ring)
{
	p->one = true;
	p->ring = ring;
}

bool cs_echo_unheard(const struct cs_echo *p)
{
	return p->unheard || p->stale;
}

bool cs_echo_unheard_one(const struct cs_echo *p)
{
	return p->unheard_one || p->stale_one;
}

bool cs_echo_vote(struct cs_echo *p, const struct cs_vote *vote, bool heard, uint32_t v_ms,
		  uint64_t now_ms)
{
	bool waited = p->waits;

	p->waits = vote->cast && !heard && (undone(p) || changes(p, vote->ring, v_ms, now_ms));
	if (!p->waits)
		return true;
	p->vote = *vote;
	p->want = p->want || (!waited && p->sent == p->back);
	return false;
}

bool cs_echo_keeps(struct cs_echo *p, uint32_t v_ms, uint64_t now_ms)
{
	bool same = qd_ring_equal(p->ring, p->vote.ring) && (!p->v_ms || !forgotten(p, v_ms, now_ms));

	if (!p->waits || (p->one && same))
		return false;
	if (!p->kept || !same) {
		p->unheard = p->sent + 1;
		p->want = true;
	}
	p->kept = true;
	p->one = p->again = false;
	p->ring = p->vote.ring;
	p->polled_ms = now_ms;
	p->v_ms = v_ms;
	return true;
}

void cs_echo_polled(struct cs_echo *p, const struct cs_vote *vote, bool cast, bool accepted,
		    uint32_t v_ms, uint64_t before_ms, uint64_t after_ms)
{
	bool news = cast ? undone(p) || changes(p, vote->ring, v_ms, after_ms) : p->one;

	p->again = false;
	if (!accepted)
		return;
	p->kept = false;
	if (news) {
		p->unheard = p->sent + 1;
		p->unheard_one = p->unheard_one || cast;
		p->unheard_late = p->unheard_late || (cast && after_ms - before_ms > POLL_LATE_MS);
		p->want = true;
	}
	p->one = cast;
	p->ring = vote->ring;
	p->last = *vote;
	p->polled_ms = before_ms;
	p->v_ms = v_ms;
}

uint64_t cs_echo_next(const struct cs_echo *p)
{
	return p->sent + 1;
}

void cs_echo_sent(struct cs_echo *p)
{
	p->sent++;
	p->want = false;
}

bool cs_echo_back(struct cs_echo *p, uint64_t number)
{
	bool waited = p->waits;

	if (number <= p->back || number > p->sent)
		return false;
	p->back = number;
	if (p->unheard && number >= p->unheard) {
		p->unheard = 0;
		p->unheard_one = p->unheard_late = p->unheard_past = false;
	}
	if (p->stale && number >= p->stale) {
		p->stale = 0;
		p->stale_one = p->stale_late = p->stale_past = false;
		p->again = p->one;
	}
	p->waits = false;
	return waited;
}

/*
 * An echo in flight will return in the new membership, after everything that was sent before it.
 * That is not enough, because corosync itself may have sent a later message when the vote expired.
 * Only an echo that is sent from now on is certain to follow that message.
 */
void cs_echo_ring(struct cs_echo *p)
{
	p->waits = p->again = false;
	p->stale = p->sent + 1;
	p->stale_one = p->stale_one || p->unheard_one;
	p->stale_late = p->stale_late || p->unheard_late;
	p->stale_past = p->stale_past || p->unheard_past;
	p->unheard = 0;
	p->unheard_one = p->unheard_late = p->unheard_past = false;
	p->want = true;
}

void cs_echo_synced(struct cs_echo *p)
{
	p->want = p->want || (p->stale && p->sent < p->stale);
}
