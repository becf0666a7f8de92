/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Track echoes, which prove that corosync is delivering messages, and votes in flight. See echo.h.
 */
#include "echo.h"

/*
 * Corosync starts its device_timeout timer during the poll. Assume that it expires a bit earlier.
 */
#define EXPIRY_MARGIN_MS 10u

/* A poll normally takes about 1 ms. If it takes longer than this, corosync was stalled. */
#define POLL_LATE_MS 100u

/*
 * Return true if the last vote may have expired. If device_timeout has changed since that poll, use
 * the shorter value, because a timer that is running keeps its old timeout.
 */
static bool vote_expired(const struct cs_echo *p, uint32_t device_timeout_ms, uint64_t now_ms)
{
	return now_ms - p->polled_ms + EXPIRY_MARGIN_MS >= (p->device_timeout_ms < device_timeout_ms
								    ? p->device_timeout_ms
								    : device_timeout_ms);
}

/* Return true if a cast would change corosync's state, which makes corosync send a message. */
static bool changes(const struct cs_echo *p, struct qd_ring_id ring, uint32_t device_timeout_ms,
		    uint64_t now_ms)
{
	return !p->cast || !qd_ring_id_equal(p->ring, ring) ||
	       vote_expired(p, device_timeout_ms, now_ms);
}

/* Return true if a message from an older membership may have undone a cast in the current one. */
static bool undone(const struct cs_echo *p)
{
	return p->cast && (p->stale || p->repoll);
}

void cs_echo_begin(struct cs_echo *p, bool predecessor, bool syncing)
{
	*p = (struct cs_echo){ .in_flight = 1, .predecessor_in_flight = predecessor, .want = true };
	if (predecessor && syncing)
		cs_echo_new_membership(p);
}

void cs_echo_inherit_settled(struct cs_echo *p)
{
	p->predecessor_settled = true;
	p->stale_past = false;
}

/* Return true if the previous daemon may have sent a cast that has not been delivered yet. */
static bool predecessor_cast_in_flight(const struct cs_echo *p)
{
	return p->predecessor_in_flight && !p->predecessor_settled;
}

bool cs_echo_settled(const struct cs_echo *p)
{
	return !p->cast_in_flight && !predecessor_cast_in_flight(p) && !p->stale;
}

bool cs_echo_vote_in_flight(const struct cs_echo *p)
{
	return p->in_flight || p->stale;
}

bool cs_echo_cast_in_flight(const struct cs_echo *p)
{
	return p->cast_in_flight || p->stale_cast;
}

bool cs_echo_vote(struct cs_echo *p, const struct cs_vote *vote, bool delivery_proven,
		  uint32_t device_timeout_ms, uint64_t now_ms)
{
	bool waited = p->waits;

	p->waits =
		vote->cast && !delivery_proven && changes(p, vote->ring, device_timeout_ms, now_ms);
	if (!p->waits)
		return true;
	p->vote = *vote;
	p->want = p->want || (!waited && p->sent == p->returned);
	return false;
}

bool cs_echo_keep_alive(struct cs_echo *p, uint32_t device_timeout_ms, uint64_t now_ms)
{
	bool same = qd_ring_id_equal(p->ring, p->vote.ring) &&
		    !vote_expired(p, device_timeout_ms, now_ms);

	if (!p->waits)
		return false;
	if (!p->keep_alive || !same) {
		p->in_flight = p->sent + 1;
		p->want = true;
	}
	p->keep_alive = true;
	p->cast = p->repoll = false;
	p->ring = p->vote.ring;
	p->polled_ms = now_ms;
	p->device_timeout_ms = device_timeout_ms;
	return true;
}

void cs_echo_polled(struct cs_echo *p, const struct cs_vote *vote, bool cast, bool accepted,
		    uint32_t device_timeout_ms, uint64_t before_ms, uint64_t after_ms)
{
	const bool is_change = cast ? changes(p, vote->ring, device_timeout_ms, after_ms) : p->cast;
	const bool may_restore = cast && undone(p);

	p->repoll = false;
	if (!accepted)
		return;
	p->keep_alive = false;
	if (is_change || may_restore) {
		p->in_flight = p->sent + 1;
		p->cast_in_flight = p->cast_in_flight || cast;

		/* Renewals continue while the token is lost, and must not queue an echo each. */
		p->want = p->want || is_change || p->sent == p->returned;
	}

	/* Only a change relies on a recent echo, which a delay would outdate. */
	if (cast && is_change && after_ms - before_ms > POLL_LATE_MS)
		p->late_in_flight = true;
	p->cast = cast;
	p->ring = vote->ring;
	p->last = *vote;
	p->polled_ms = before_ms;
	p->device_timeout_ms = device_timeout_ms;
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

bool cs_echo_returned(struct cs_echo *p, uint64_t number)
{
	bool waited = p->waits;

	if (number <= p->returned || number > p->sent)
		return false;
	p->returned = number;
	if (p->in_flight && number >= p->in_flight) {
		p->in_flight = 0;
		p->cast_in_flight = p->late_in_flight = p->predecessor_in_flight = false;
	}
	if (p->stale && number >= p->stale) {
		p->stale = 0;
		p->stale_cast = p->stale_past = false;
		p->repoll = p->cast;
	}

	/* A withdrawal that was polled after this echo was sent has not been delivered yet, and
	 * would undo the cast. The cast therefore waits for the echo that follows the withdrawal. */
	if (p->in_flight) {
		p->want = p->want || p->sent < p->in_flight;
		return false;
	}
	p->waits = false;
	return waited;
}

/*
 * An echo in flight will return in the new membership, after everything that was sent before it.
 * That is not enough, because corosync itself may have sent a later message when the vote expired.
 * Only an echo that is sent from now on is certain to follow that message.
 */
void cs_echo_new_membership(struct cs_echo *p)
{
	p->waits = p->repoll = false;
	p->stale = p->sent + 1;
	p->stale_cast = p->stale_cast || p->cast_in_flight;
	p->stale_past = p->stale_past || predecessor_cast_in_flight(p);
	p->in_flight = 0;
	p->cast_in_flight = p->late_in_flight = p->predecessor_in_flight = false;
	p->want = true;
}

void cs_echo_synced(struct cs_echo *p)
{
	p->want = p->want || (p->stale && p->sent < p->stale);
}
