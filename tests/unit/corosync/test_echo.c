/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of qdiskd/io/corosync/echo.c: which votes must wait for an echo, and which of corosync's
 * messages about earlier votes may still be in flight. echo.h explains the problem.
 */
#include <stdlib.h>
#include <string.h>

#include "../test.h"

#include "io/corosync/echo.h"

enum { DEVICE_TIMEOUT_MS = 1400, NOW = 100000 };

static struct cs_echo p;
static const struct qd_ring_id ring_8 = { 1, 8 }, ring_12 = { 1, 12 };

static struct cs_vote vote(struct qd_ring_id ring, bool cast)
{
	return (struct cs_vote){ .seq = 1, .ring = ring, .cast = cast, .good_until_ms = NOW + 200 };
}

static bool request_vote(struct qd_ring_id ring, bool cast, bool heard, uint64_t now_ms)
{
	const struct cs_vote v = vote(ring, cast);

	return cs_echo_vote(&p, &v, heard, DEVICE_TIMEOUT_MS, now_ms);
}

static void polled(struct qd_ring_id ring, bool cast, uint64_t now_ms)
{
	const struct cs_vote v = vote(ring, cast);

	cs_echo_polled(&p, &v, cast, /* accepted */ true, DEVICE_TIMEOUT_MS, now_ms, now_ms + 1);
}

/* Send the pending echo and receive it. Return true if that releases a waiting vote. */
static bool echo(void)
{
	assert_true(p.want);
	cs_echo_sent(&p);
	assert_false(p.want);
	return cs_echo_returned(&p, p.sent);
}

/* corosync is connected, the vote has been cast with ring ID 8, and no message is in flight. */
static void casting(void)
{
	cs_echo_begin(&p, /* predecessor */ false, /* syncing */ false);
	(void)echo();
	assert_false(request_vote(ring_8, true, false, NOW));
	assert_true(echo());
	polled(ring_8, true, NOW);
	(void)echo();
	assert_false(cs_echo_vote_in_flight(&p));
}

static void connected(void)
{
	cs_echo_begin(&p, /* predecessor */ false, /* syncing */ false);
	(void)echo();
}

CASE(first_cast_waits_for_an_echo, connected, assert_false(request_vote(ring_8, true, false, NOW)),
     assert_true(p.waits), assert_true(echo()), is(p.vote.seq, 1), assert_false(p.waits))
CASE(withdrawal_never_waits_and_cancels_a_waiting_cast, connected,
     assert_false(request_vote(ring_8, true, false, NOW)),
     assert_true(request_vote(ring_8, false, false, NOW)), assert_false(p.waits),
     assert_false(echo()))
CASE(cast_repeated_in_the_same_membership_does_not_wait, casting,
     assert_true(request_vote(ring_8, true, false, NOW + DEVICE_TIMEOUT_MS - 20)),
     polled(ring_8, true, NOW + DEVICE_TIMEOUT_MS - 20), assert_false(cs_echo_vote_in_flight(&p)))
CASE(cast_waits_if_the_previous_cast_may_have_expired, casting,
     assert_false(request_vote(ring_8, true, false, NOW + DEVICE_TIMEOUT_MS - 10)))

TEST(cast_in_a_new_membership_waits_except_in_the_sync_phase, casting)
{
	assert_false(request_vote(ring_12, true, false, NOW + 10));
	assert_true(request_vote(ring_12, true, /* heard */ true, NOW + 10));
}

CASE(cast_after_a_withdrawal_waits, casting, polled(ring_8, false, NOW + 10),
     assert_false(request_vote(ring_8, true, false, NOW + 20)))
CASE(waiting_cast_requests_no_second_echo_while_one_is_in_flight, connected,
     assert_false(request_vote(ring_8, true, false, NOW)), cs_echo_sent(&p),
     assert_false(request_vote(ring_8, true, false, NOW + 200)), assert_false(p.want),
     assert_true(cs_echo_returned(&p, p.sent)))

TEST(changed_vote_is_in_flight_until_a_later_echo_returns, connected)
{
	cs_echo_sent(&p); /* this echo precedes the poll, so it proves nothing */
	polled(ring_8, true, NOW);
	assert_true(cs_echo_vote_in_flight(&p));
	(void)cs_echo_returned(&p, p.sent);
	assert_true(cs_echo_vote_in_flight(&p));
	(void)echo();
	assert_false(cs_echo_vote_in_flight(&p));
}

TEST(rejected_poll_leaves_nothing_in_flight, connected)
{
	const struct cs_vote v = vote(ring_8, true);

	cs_echo_polled(&p, &v, true, /* accepted */ false, DEVICE_TIMEOUT_MS, NOW, NOW + 1);
	assert_false(cs_echo_vote_in_flight(&p));
	assert_false(p.cast);
}

TEST(cast_in_flight_is_stale_in_the_next_membership, connected)
{
	polled(ring_8, true, NOW);
	cs_echo_new_membership(&p);
	assert_true(p.stale_cast);
	cs_echo_new_membership(&p); /* it is still stale after another membership change */
	assert_true(p.stale_cast);
	cs_echo_synced(&p);
	(void)echo();
	assert_false(p.stale_cast);
	assert_false(cs_echo_vote_in_flight(&p));
}

CASE(delivered_cast_is_not_stale_in_the_next_membership, casting, cs_echo_new_membership(&p),
     assert_false(p.stale_cast))

/* corosync sends a message of its own when the vote expires, and that may be in flight too. */
TEST(every_new_membership_needs_its_own_echo, casting)
{
	p.want = true;
	cs_echo_sent(&p); /* sent in the old membership */
	cs_echo_new_membership(&p);
	polled(ring_12, true, NOW + 20);
	cs_echo_synced(&p);
	(void)cs_echo_returned(&p, p.sent);
	assert_false(p.repoll);
	assert_true(p.stale);
	(void)echo();
	assert_true(p.repoll);
}

/* The vote has been cast in the sync phase of ring ID 12, and the first echo is on its way. */
static void awaiting_first_echo(void)
{
	casting();
	cs_echo_new_membership(&p);
	polled(ring_12, true, NOW + 20);
	cs_echo_synced(&p);
	cs_echo_sent(&p);
}

CASE(renewal_does_not_wait_for_the_first_echo_of_a_membership, awaiting_first_echo,
     assert_true(request_vote(ring_12, true, false, NOW + 30)))
CASE(expired_cast_waits_for_the_first_echo_of_a_membership, awaiting_first_echo,
     assert_false(request_vote(ring_12, true, false, NOW + 20 + DEVICE_TIMEOUT_MS)))
CASE(renewal_requests_no_second_echo_while_one_is_in_flight, awaiting_first_echo,
     polled(ring_12, true, NOW + 30), assert_false(p.want))

/* A message from the old membership may have undone the cast, so the renewal may send a new one. */
TEST(renewal_before_the_first_echo_is_in_flight_until_a_later_echo, awaiting_first_echo)
{
	polled(ring_12, true, NOW + 30);
	(void)cs_echo_returned(&p, p.sent);
	assert_true(cs_echo_cast_in_flight(&p));
	assert_false(cs_echo_settled(&p));
	(void)echo();
	assert_false(cs_echo_cast_in_flight(&p));
}

TEST(slow_renewal_before_the_first_echo_is_not_late, awaiting_first_echo)
{
	const struct cs_vote v = vote(ring_12, true);

	cs_echo_polled(&p, &v, true, /* accepted */ true, DEVICE_TIMEOUT_MS, NOW + 30, NOW + 530);
	assert_false(p.late_in_flight);
	cs_echo_new_membership(&p);
	assert_true(p.stale_cast);
}

/*
 * While a cast waits, a withdrawal keeps the quorum device alive. Its message could be delivered
 * after a cast in the next membership, so it must be tracked too.
 */
TEST(keepalive_withdrawal_is_in_flight_and_requests_only_one_echo, casting)
{
	assert_false(request_vote(ring_8, true, false, NOW + DEVICE_TIMEOUT_MS));
	assert_true(cs_echo_keep_alive(&p, DEVICE_TIMEOUT_MS, NOW + DEVICE_TIMEOUT_MS));
	assert_true(cs_echo_vote_in_flight(&p));
	assert_true(p.want);
	cs_echo_sent(&p);
	assert_false(request_vote(ring_8, true, false, NOW + DEVICE_TIMEOUT_MS + 200));
	assert_true(cs_echo_keep_alive(&p, DEVICE_TIMEOUT_MS, NOW + DEVICE_TIMEOUT_MS + 200));
	assert_false(p.want);
}

CASE(withdrawal_in_flight_is_not_reported_as_a_stale_cast, casting, polled(ring_8, false, NOW + 10),
     cs_echo_new_membership(&p), assert_false(p.stale_cast),
     assert_true(cs_echo_vote_in_flight(&p)))

/* The withdrawal may be delivered after the cast that answered the new membership, and undo it. */
TEST(cast_is_repeated_after_a_stale_withdrawal, casting)
{
	polled(ring_8, false, NOW + 10);
	cs_echo_new_membership(&p);
	polled(ring_12, true, NOW + 20);
	cs_echo_synced(&p);
	(void)echo();
	assert_true(p.repoll);
	polled(ring_12, true, NOW + 25);
	assert_false(p.repoll);
	assert_true(cs_echo_vote_in_flight(&p)); /* the repeated cast may send a message */
}

TEST(cast_that_corosync_processed_late_is_late_and_then_stale, casting)
{
	const struct cs_vote v = vote(ring_8, true);

	cs_echo_polled(&p, &v, true, true, DEVICE_TIMEOUT_MS, NOW + 10,
		       NOW + 10 + DEVICE_TIMEOUT_MS);
	assert_true(p.late_in_flight);
	cs_echo_new_membership(&p);
	assert_true(p.stale_cast);
	assert_false(p.late_in_flight);
}

/* device_timeout has been increased since the vote was cast. */
TEST(vote_expires_by_the_timeout_in_effect_when_it_was_cast, casting)
{
	const struct cs_vote v = vote(ring_8, true);

	assert_false(cs_echo_vote(&p, &v, /* delivery_proven */ false, 4 * DEVICE_TIMEOUT_MS,
				  NOW + DEVICE_TIMEOUT_MS));
}

TEST(vote_of_the_previous_daemon_is_stale_until_the_first_echo)
{
	cs_echo_begin(&p, /* predecessor */ true, /* syncing */ false);
	assert_true(cs_echo_vote_in_flight(&p));
	cs_echo_new_membership(&p);
	assert_true(p.stale_past);
	assert_false(p.stale_cast);
	(void)echo();
	assert_false(p.stale_past);
}

/* The previous daemon voted in the previous membership and exited before the current one formed. */
TEST(vote_of_the_previous_daemon_is_stale_at_once_in_the_sync_phase)
{
	cs_echo_begin(&p, /* predecessor */ true, /* syncing */ true);
	assert_true(p.stale_past);
	assert_true(cs_echo_vote_in_flight(&p));
	(void)echo();
	assert_false(p.stale_past);
	assert_false(cs_echo_vote_in_flight(&p));
}

TEST(settled_votes_of_the_previous_daemon_do_not_become_stale)
{
	cs_echo_begin(&p, /* predecessor */ true, /* syncing */ false);
	assert_false(cs_echo_settled(&p));
	cs_echo_inherit_settled(&p);
	assert_true(cs_echo_settled(&p));
	cs_echo_new_membership(&p);
	assert_false(p.stale_past);
	assert_true(cs_echo_vote_in_flight(&p)); /* a withdrawal may still be in flight */
}

CASE(votes_are_not_settled_until_a_cast_is_delivered, connected, polled(ring_8, true, NOW),
     assert_false(cs_echo_settled(&p)), (void)echo(), assert_true(cs_echo_settled(&p)))
CASE(votes_are_not_settled_until_an_echo_returns_in_a_new_membership, casting,
     cs_echo_new_membership(&p), assert_false(cs_echo_settled(&p)), (void)echo(),
     assert_true(cs_echo_settled(&p)))
CASE(votes_stay_settled_while_a_withdrawal_is_in_flight, casting, polled(ring_8, false, NOW + 10),
     assert_true(cs_echo_settled(&p)))

/* The node has just booted, so no earlier daemon has voted in this corosync. */
TEST(no_vote_is_stale_if_corosync_had_no_quorum_device)
{
	cs_echo_begin(&p, /* predecessor */ false, /* syncing */ false);
	cs_echo_new_membership(&p);
	assert_false(p.stale_past);
}

CASE(membership_change_cancels_a_waiting_cast, connected,
     assert_false(request_vote(ring_8, true, false, NOW)), cs_echo_sent(&p),
     cs_echo_new_membership(&p), assert_false(cs_echo_returned(&p, p.sent)))
CASE(echo_with_an_unexpected_number_is_ignored, connected,
     assert_false(request_vote(ring_8, true, false, NOW)),
     assert_false(cs_echo_returned(&p, p.sent + 1)), assert_false(cs_echo_returned(&p, p.returned)),
     assert_true(p.waits))

/* The vote is cast, withdrawn and requested again within one rotation of the token. */
TEST(cast_is_not_released_by_an_echo_that_precedes_a_withdrawal, connected)
{
	polled(ring_8, true, NOW);
	cs_echo_sent(&p);
	polled(ring_8, false, NOW + 2);
	cs_echo_sent(&p);
	assert_false(request_vote(ring_8, true, false, NOW + 4));
	assert_false(cs_echo_returned(&p, p.sent - 1));
	assert_true(cs_echo_returned(&p, p.sent));
}
