/*
 * Tests of qdiskd/corosync/echo.c: which votes must wait for an echo, and which of corosync's
 * messages about earlier votes may still be in flight. echo.h explains the problem.
 */
#include <stdlib.h>
#include <string.h>

#include "../test.h"

#include "corosync/echo.h"

enum { V = 1400, NOW = 100000 };

static struct cs_echo p;
static const struct qd_ring ring_8 = { 1, 8 }, ring_12 = { 1, 12 };

static struct cs_vote vote(struct qd_ring ring, bool cast)
{
	return (struct cs_vote){ .seq = 1, .ring = ring, .cast = cast, .good_until_ms = NOW + 200 };
}

static bool asked(struct qd_ring ring, bool cast, bool heard, uint64_t now_ms)
{
	const struct cs_vote v = vote(ring, cast);

	return cs_echo_vote(&p, &v, heard, V, now_ms);
}

static void polled(struct qd_ring ring, bool cast, uint64_t now_ms)
{
	const struct cs_vote v = vote(ring, cast);

	cs_echo_polled(&p, &v, cast, /* accepted */ true, V, now_ms, now_ms + 1);
}

/* Send the pending echo and receive it. Return true if that releases a waiting vote. */
static bool echo(void)
{
	assert_true(p.want);
	cs_echo_sent(&p);
	assert_false(p.want);
	return cs_echo_back(&p, p.sent);
}

/* corosync is connected, the vote has been cast with ring ID 8, and no message is in flight. */
static void casting(void)
{
	cs_echo_begin(&p, /* past */ false, /* in_sync */ false);
	(void)echo();
	assert_false(asked(ring_8, true, false, NOW));
	assert_true(echo());
	polled(ring_8, true, NOW);
	(void)echo();
	assert_false(cs_echo_unheard(&p));
}

static void connected(void)
{
	cs_echo_begin(&p, /* past */ false, /* in_sync */ false);
	(void)echo();
}

CASE(first_one_waits_for_an_echo, connected, assert_false(asked(ring_8, true, false, NOW)),
     assert_true(p.waits), assert_true(echo()), is(p.vote.seq, 1), assert_false(p.waits))
CASE(zero_never_waits_and_ends_a_wait, connected, assert_false(asked(ring_8, true, false, NOW)),
     assert_true(asked(ring_8, false, false, NOW)), assert_false(p.waits), assert_false(echo()))
CASE(one_repeated_in_its_ring_does_not_wait, casting,
     assert_true(asked(ring_8, true, false, NOW + V - 20)), polled(ring_8, true, NOW + V - 20),
     assert_false(cs_echo_unheard(&p)))
CASE(one_that_corosync_may_have_forgotten_waits, casting, assert_false(asked(ring_8, true, false, NOW + V - 10)))

TEST(one_in_another_ring_waits_but_in_its_sync, casting)
{
	assert_false(asked(ring_12, true, false, NOW + 10));
	assert_true(asked(ring_12, true, /* heard */ true, NOW + 10));
}

CASE(one_after_a_zero_waits, casting, polled(ring_8, false, NOW + 10),
     assert_false(asked(ring_8, true, false, NOW + 20)))
CASE(one_waits_while_an_echo_is_out_and_sends_no_second, connected,
     assert_false(asked(ring_8, true, false, NOW)), cs_echo_sent(&p),
     assert_false(asked(ring_8, true, false, NOW + 200)), assert_false(p.want),
     assert_true(cs_echo_back(&p, p.sent)))

TEST(changed_vote_is_unheard_until_a_later_echo, connected)
{
	cs_echo_sent(&p); /* this echo precedes the poll, so it proves nothing */
	polled(ring_8, true, NOW);
	assert_true(cs_echo_unheard(&p));
	(void)cs_echo_back(&p, p.sent);
	assert_true(cs_echo_unheard(&p));
	(void)echo();
	assert_false(cs_echo_unheard(&p));
}

TEST(refused_poll_sends_nothing, connected)
{
	const struct cs_vote v = vote(ring_8, true);

	cs_echo_polled(&p, &v, true, /* accepted */ false, V, NOW, NOW + 1);
	assert_false(cs_echo_unheard(&p));
	assert_false(p.one);
}

TEST(unheard_one_is_stale_in_the_next_ring, connected)
{
	polled(ring_8, true, NOW);
	cs_echo_ring(&p);
	assert_true(p.stale_one);
	assert_false(p.stale_late);
	cs_echo_ring(&p); /* it is still stale after another membership change */
	assert_true(p.stale_one);
	cs_echo_synced(&p);
	(void)echo();
	assert_false(p.stale_one);
	assert_false(cs_echo_unheard(&p));
}

CASE(heard_one_is_not_stale, casting, cs_echo_ring(&p), assert_false(p.stale_one))

/* corosync sends a message of its own when the vote expires, and that may be in flight too. */
TEST(every_new_ring_wants_an_echo_of_its_own, casting)
{
	p.want = true;
	cs_echo_sent(&p); /* sent in the old membership */
	cs_echo_ring(&p);
	polled(ring_12, true, NOW + 20);
	cs_echo_synced(&p);
	(void)cs_echo_back(&p, p.sent);
	assert_false(asked(ring_12, true, false, NOW + 30));
	assert_true(echo());
	assert_true(p.again);
}

/*
 * A message from the old membership may have undone the cast. Repeating the cast may therefore send
 * a new message, and it is not yet known that the membership delivers messages.
 */
TEST(one_repeated_before_the_first_echo_of_its_ring_waits, casting)
{
	cs_echo_ring(&p);
	assert_true(asked(ring_12, true, /* heard */ true, NOW + 20));
	polled(ring_12, true, NOW + 20);
	cs_echo_synced(&p);
	assert_false(asked(ring_12, true, false, NOW + 30));
	assert_false(cs_echo_keeps(&p, V, NOW + 30)); /* a cast that may count is not withdrawn */
	assert_true(echo());
}

CASE(one_undone_and_not_polled_again_in_time_waits, casting, cs_echo_ring(&p),
     polled(ring_12, true, NOW + 20), cs_echo_synced(&p), (void)echo(), assert_true(p.again),
     assert_false(asked(ring_12, true, false, NOW + 400)))

/*
 * While a cast waits, a withdrawal keeps the quorum device alive. Its message could be delivered
 * after a cast in the next membership, so it must be tracked too.
 */
TEST(zero_of_a_wait_is_unheard_and_wants_one_echo, casting)
{
	assert_false(asked(ring_8, true, false, NOW + V));
	assert_true(cs_echo_keeps(&p, V, NOW + V));
	assert_true(cs_echo_unheard(&p));
	assert_true(p.want);
	cs_echo_sent(&p);
	assert_false(asked(ring_8, true, false, NOW + V + 200));
	assert_true(cs_echo_keeps(&p, V, NOW + V + 200));
	assert_false(p.want);
}

CASE(unheard_zero_is_not_stale_as_a_one, casting, polled(ring_8, false, NOW + 10), cs_echo_ring(&p),
     assert_false(p.stale_one), assert_true(cs_echo_unheard(&p)))

/* The withdrawal may be delivered after the cast that answered the new membership, and undo it. */
TEST(stale_zero_has_the_one_polled_again, casting)
{
	polled(ring_8, false, NOW + 10);
	cs_echo_ring(&p);
	polled(ring_12, true, NOW + 20);
	cs_echo_synced(&p);
	(void)echo();
	assert_true(p.again);
	polled(ring_12, true, NOW + 25);
	assert_false(p.again);
	assert_true(cs_echo_unheard(&p)); /* the repeated cast may send a message */
}

TEST(one_carried_out_late_is_stale_and_late, casting)
{
	const struct cs_vote v = vote(ring_8, true);

	cs_echo_polled(&p, &v, true, true, V, NOW + 10, NOW + 10 + V);
	cs_echo_ring(&p);
	assert_true(p.stale_one);
	assert_true(p.stale_late);
}

/* device_timeout has been increased since the vote was cast. */
TEST(vote_is_forgotten_by_the_timeout_of_its_poll, casting)
{
	const struct cs_vote v = vote(ring_8, true);

	assert_false(cs_echo_vote(&p, &v, /* heard */ false, 4 * V, NOW + V));
}

TEST(vote_of_the_daemon_before_is_stale_until_the_first_echo)
{
	cs_echo_begin(&p, /* past */ true, /* in_sync */ false);
	assert_true(cs_echo_unheard(&p));
	cs_echo_ring(&p);
	assert_true(p.stale_past);
	assert_false(p.stale_one);
	(void)echo();
	assert_false(p.stale_past);
}

/* The previous daemon voted in the previous membership and exited before the current one formed. */
TEST(vote_of_the_daemon_before_is_stale_at_once_within_sync)
{
	cs_echo_begin(&p, /* past */ true, /* in_sync */ true);
	assert_true(p.stale_past);
	assert_true(cs_echo_unheard(&p));
	(void)echo();
	assert_false(p.stale_past);
	assert_false(cs_echo_unheard(&p));
}

/*
 * After a re-exec, corosync may still count the cast, or it may have expired under a shorter
 * timeout. Withdrawing the vote while waiting for the echo would make a sole survivor lose quorum.
 */
TEST(vote_that_is_inherited_stays_and_waits_for_an_echo)
{
	cs_echo_begin(&p, /* past */ true, /* in_sync */ false);
	cs_echo_inherit(&p, ring_8);
	assert_false(asked(ring_8, true, false, NOW));
	assert_false(cs_echo_keeps(&p, V, NOW));
}

/* The node has just booted, so no earlier daemon has voted in this corosync. */
TEST(corosync_without_a_device_has_no_vote_of_the_past)
{
	cs_echo_begin(&p, /* past */ false, /* in_sync */ false);
	cs_echo_ring(&p);
	assert_false(p.stale_past);
}

CASE(new_ring_ends_a_wait, connected, assert_false(asked(ring_8, true, false, NOW)),
     cs_echo_sent(&p), cs_echo_ring(&p), assert_false(cs_echo_back(&p, p.sent)))
CASE(echo_of_another_number_is_nobodys, connected, assert_false(asked(ring_8, true, false, NOW)),
     assert_false(cs_echo_back(&p, p.sent + 1)), assert_false(cs_echo_back(&p, p.back)),
     assert_true(p.waits))
