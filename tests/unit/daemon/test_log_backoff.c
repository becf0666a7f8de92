/* Tests that startup or fencing failures that persist for days are logged less and less often. */
#include <string.h>
#include "../test.h"

#include "daemon/daemon.h"

#define DAY_S 86400u

/* Retry every 5 s, as if the quorum disk were missing. Return the number of attempts logged. */
static unsigned told(struct log_backoff *a, uint64_t from_s, uint64_t to_s)
{
	unsigned lines = 0;

	for (uint64_t s = from_s; s < to_s; s += 5)
		lines += log_backoff_due(a, s);
	return lines;
}

TEST(start_is_told_at_once_and_then_ever_more_rarely)
{
	struct log_backoff a = { 0 };

	assert_int_equal(told(&a, 1000, 1060), 1);
	assert_int_equal(told(&a, 1060, 1065), 1); /* after a minute */
	assert_int_equal(told(&a, 1065, 1360), 0);
	assert_int_equal(told(&a, 1360, 1365), 1); /* 5 minutes later */
	assert_int_equal(told(&a, 1365, 2860), 0);
	assert_int_equal(told(&a, 2860, 2865), 1); /* 25 minutes later */
}

TEST(start_is_told_a_day_in_27_lines)
{
	struct log_backoff a = { 0 };

	assert_int_equal(told(&a, 0, DAY_S), 27);
	assert_int_equal(told(&a, DAY_S, 2 * DAY_S), 24);
}

/* ---- Repeated fencing failures ---- */

static struct fence_words w;

static bool hidden(enum qd_note_id id, uint32_t node, uint64_t a, uint64_t at_s)
{
	const struct qd_note note = { .id = id, .node = node, .a = a };

	return fence_words_hide(&w, &note, at_s);
}

/* A fence device is down for a day, with one attempt per minute. The first seven are all logged. */
TEST(fencing_that_fails_is_told_ever_more_rarely)
{
	unsigned tries = 0;

	memset(&w, 0, sizeof(w));
	for (uint64_t n = 1; n <= 1440; n++) {
		bool start = !hidden(QD_NOTE_FENCE_START, 2, n, 60 * n), agent = !fence_words_quiet(&w);

		assert_true(start || n > 7);
		assert_int_equal(agent, start);
		assert_int_equal(!hidden(QD_NOTE_FENCE_FAILED, 2, 60000, 60 * n + 1), start);
		tries += start;
	}
	assert_in_range(tries, 7 + 24, 7 + 27);
	(void)hidden(QD_NOTE_FENCE_START, 2, 1441, 60 * 1441);
	assert_false(hidden(QD_NOTE_FENCE_OK, 2, 0, 60 * 1441));
	assert_false(fence_words_quiet(&w));
	assert_false(hidden(QD_NOTE_FENCE_START, 2, 1, 60 * 1442)); /* the node fails again */
}

/* The first attempt for a node is logged even while the attempts for another are suppressed. */
TEST(fencing_of_another_node_is_told)
{
	memset(&w, 0, sizeof(w));
	(void)hidden(QD_NOTE_FENCE_START, 2, 8, 600);
	(void)hidden(QD_NOTE_FENCE_FAILED, 2, 0, 601);
	assert_false(hidden(QD_NOTE_FENCE_START, 3, 1, 602));
	assert_true(hidden(QD_NOTE_FENCE_START, 2, 9, 603));
	assert_false(fence_words_quiet(&w));
	assert_false(hidden(QD_NOTE_FENCE_FAILED, 3, 0, 604));
	assert_true(fence_words_quiet(&w));
	assert_false(hidden(QD_NOTE_VOTE, 0, 0, 605));
}
