/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of qdiskd/io/corosync/state.c, the part of the corosync adapter that performs no I/O: how
 * callbacks and poll results update the state, and how cmap keys and sbd's timeout are parsed.
 */
#include "../test.h"
#include <errno.h>
#include <string.h>

#include "io/corosync/state.h"

static const struct qd_ring_id ring4 = { .node_id = 1, .seq = 4 };
static const struct qd_ring_id ring8 = { .node_id = 1, .seq = 8 };
static const uint32_t both[] = { 1, 2 };
static const uint32_t alone[] = { 1 };
static struct qd_corosync s;
static struct cs_vote v;
static struct cs_updates news;

static void connected(void)
{
	s = (struct qd_corosync){ .connected = true };
	v = (struct cs_vote){ .seq = 1, .ring = ring4, .cast = true };
	news = (struct cs_updates){ .error = "" };
}

TEST(mask_of_ids_has_their_bits)
{
	const uint32_t ids[] = { 1, 64, 3 };
	uint32_t dropped = 9;

	assert_int_equal(cs_mask(ids, 3, &dropped), 0x8000000000000005u);
	assert_int_equal(dropped, 0);
}

TEST(mask_drops_and_counts_ids_outside_1_to_64)
{
	const uint32_t ids[] = { 0, 2, 65, UINT32_MAX };
	uint32_t dropped = 0;

	assert_int_equal(cs_mask(ids, 4, &dropped), 2);
	assert_int_equal(dropped, 3);
}

TEST(new_membership_starts_the_sync_phase_and_keeps_the_view, connected)
{
	cs_state_membership(&s, ring4, alone, 1);
	cs_state_view(&s, true, 4, alone, 1);
	assert_false(s.syncing);
	cs_state_membership(&s, ring8, both, 2);
	assert_true(s.syncing);
	assert_true(s.quorate);
	assert_int_equal(s.view, 1);
	assert_int_equal(s.members, 3);
}

CASE(view_of_the_current_membership_ends_the_sync_phase, connected,
     cs_state_membership(&s, ring8, both, 2), cs_state_view(&s, false, 8, both, 2),
     assert_false(s.syncing), assert_false(s.quorate), is(s.view, 3))
CASE(view_of_an_older_membership_does_not_end_the_sync_phase, connected,
     cs_state_membership(&s, ring8, both, 2), cs_state_view(&s, true, 4, alone, 1),
     assert_true(s.syncing))

TEST(repeated_poll_result_is_not_a_change, connected)
{
	struct qd_corosync before;

	assert_true(cs_state_polled(&s, &v, true, true));
	before = s;
	v.seq = 2;
	assert_false(cs_state_polled(&s, &v, true, true));
	assert_int_equal(s.polled_seq, 2);
	assert_false(cs_state_differs(&before, &s));
}

TEST(different_poll_result_is_a_change)
{
	const struct {
		struct qd_ring_id ring;
		bool cast, accepted;
	} rows[] = { { ring8, true, true }, { ring4, false, true }, { ring4, true, false } };

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		struct qd_corosync before;

		connected();
		assert_true(cs_state_polled(&s, &v, true, true));
		before = s;
		v.ring = rows[i].ring;
		assert_true(cs_state_polled(&s, &v, rows[i].cast, rows[i].accepted));
		assert_true(cs_state_differs(&before, &s));
	}
}

CASE(first_poll_result_is_a_change_even_if_rejected, connected, v = (struct cs_vote){ .seq = 1 },
     assert_true(cs_state_polled(&s, &v, false, false)))
CASE(node_is_assumed_quorate_after_a_poll_until_corosync_is_queried, connected, v.cast = false,
     (void)cs_state_polled(&s, &v, false, true), assert_true(s.polled_quorate))

TEST(change_of_any_state_field_is_detected)
{
	const struct qd_corosync a = { .connected = true };
	struct qd_corosync b;

#define ASSERT_DETECTED(field, value) \
	(b = a, b.field = (value), assert_true(cs_state_differs(&a, &b)))
	ASSERT_DETECTED(connected, false);
	ASSERT_DETECTED(process_exited, true);
	ASSERT_DETECTED(ring, ring4);
	ASSERT_DETECTED(members, 1);
	ASSERT_DETECTED(syncing, true);
	ASSERT_DETECTED(quorate, true);
	ASSERT_DETECTED(view, 1);
	ASSERT_DETECTED(quorum, 2);
	ASSERT_DETECTED(total_votes, 2);
	ASSERT_DETECTED(expected_votes, 2);
	ASSERT_DETECTED(device_votes, 2);
	ASSERT_DETECTED(registered, true);
	ASSERT_DETECTED(device_disabled, true);
	ASSERT_DETECTED(polled_quorate, true);
#undef ASSERT_DETECTED
}

TEST(state_reset_remembers_that_corosync_has_exited, connected)
{
	s.process_exited = s.registered = s.quorate = s.polled_accepted = true;
	s.members = 3;
	s.polled_seq = 7;
	cs_state_reset(&s);
	assert_false(s.connected || s.registered || s.quorate || s.polled_accepted);
	assert_int_equal(s.members, 0);
	assert_int_equal(s.polled_seq, 0);
	assert_true(s.process_exited);
}

CASE(error_repeated_is_counted_once, connected, cs_state_error(&news, "node %d", 1),
     cs_state_error(&news, "node %d", 1), is(news.error_changes, 1),
     cs_state_error(&news, "node %d", 2), is(news.error_changes, 2),
     assert_string_equal(news.error, "node 2"))
CASE(error_text_is_truncated_if_too_long, connected,
     cs_state_error(&news, "%*s", 2 * CS_ERROR_LEN, "x"), is(strlen(news.error), CS_ERROR_LEN - 1))
CASE(vote_in_time_is_cast, connected, v.good_until_ms = 1200, assert_true(cs_vote_due(&v, 1000)),
     assert_true(cs_vote_due(&v, 1200)))
CASE(overdue_cast_becomes_a_withdrawal, connected, v.good_until_ms = 1200,
     assert_false(cs_vote_due(&v, 1201)), assert_false(cs_vote_due(&v, UINT64_MAX)))
CASE(withdrawal_never_becomes_a_cast, connected, v.good_until_ms = 1200, v.cast = false,
     assert_false(cs_vote_due(&v, 1000)))

TEST(node_key_names_its_position)
{
	uint32_t position = 9;

	assert_int_equal(cs_node_position("nodelist.node.0.nodeid", &position), 0);
	assert_int_equal(position, 0);
	assert_int_equal(cs_node_position("nodelist.node.4294967295.name", &position), 0);
	assert_int_equal(position, UINT32_MAX);
}

TEST(malformed_node_key_is_rejected)
{
	static const char *const keys[] = { "nodelist.local_node_pos",
					    "nodelist.node.",
					    "",
					    "nodelist.node.x.name",
					    "nodelist.node.-1.name",
					    "nodelist.node.1",
					    "nodelist.node.1name",
					    "nodelist.node.4294967296.name",
					    "nodelist.node.99999999999999999999.name" };
	uint32_t position = 9;

	for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
		assert_int_equal(cs_node_position(keys[i], &position), -EINVAL);
	assert_int_equal(position, 9);
}

TEST(sbd_timeout_is_read_in_every_form)
{
	static const struct {
		const char *text;
		uint32_t ms;
	} rows[] = {
		{ "", 5000 },
		{ "# SBD_WATCHDOG_TIMEOUT=9\n", 5000 },
		{ "SBD_WATCHDOG_TIMEOUT=9", 9000 },
		{ "SBD_DEVICE=/dev/x\nSBD_WATCHDOG_TIMEOUT=\"15\"\n", 15000 },
		{ "SBD_WATCHDOG_TIMEOUT='15'\nSBD_OPTS=\n", 15000 },
		{ "  export SBD_WATCHDOG_TIMEOUT=8s\r\n", 8000 },
		{ "SBD_WATCHDOG_TIMEOUT=2500ms # short", 2500 },
		{ "SBD_WATCHDOG_TIMEOUT=1min", 60000 },
		{ "SBD_WATCHDOG_TIMEOUT=5\nSBD_WATCHDOG_TIMEOUT=7\n", 7000 },
		{ "SBD_WATCHDOG_TIMEOUT=999999999", UINT32_MAX },
		{ "SBD_WATCHDOG_TIMEOUT=never", 0 },
		{ "SBD_WATCHDOG_TIMEOUT=", 0 },
		{ "SBD_WATCHDOG_TIMEOUT=5 parsecs", 5000 },
		{ "SBD_WATCHDOG_TIMEOUT=5parsecs", 0 },
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		assert_int_equal(cs_sbd_timeout(rows[i].text), rows[i].ms);
}

TEST(memberships_are_counted_across_a_lost_connection)
{
	static const uint32_t ids[] = { 1, 2 };
	struct qd_corosync state = { .connected = true };

	cs_state_membership(&state, (struct qd_ring_id){ 1, 8 }, ids, 2);
	cs_state_membership(&state, (struct qd_ring_id){ 1, 8 }, ids, 2);
	is(state.membership_count, 1);
	cs_state_reset(&state);
	cs_state_membership(&state, (struct qd_ring_id){ 1, 8 }, ids, 2);
	is(state.membership_count, 3);
}
