/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests that startup or fencing failures that persist for days are logged less and less often. */
#include <string.h>
#include "../test.h"

#include "daemon/daemon.h"

#define DAY_S 86400u

/* Retry every 5 s, as if the quorum disk were missing. Return the number of attempts logged. */
static unsigned count_logged(struct log_backoff *a, uint64_t from_s, uint64_t to_s)
{
	unsigned lines = 0;

	for (uint64_t s = from_s; s < to_s; s += 5)
		lines += log_backoff_due(a, s);
	return lines;
}

TEST(startup_failure_is_logged_at_once_and_then_less_and_less_often)
{
	struct log_backoff a = { 0 };

	assert_int_equal(count_logged(&a, 1000, 1060), 1);
	assert_int_equal(count_logged(&a, 1060, 1065), 1); /* after a minute */
	assert_int_equal(count_logged(&a, 1065, 1360), 0);
	assert_int_equal(count_logged(&a, 1360, 1365), 1); /* 5 minutes later */
	assert_int_equal(count_logged(&a, 1365, 2860), 0);
	assert_int_equal(count_logged(&a, 2860, 2865), 1); /* 25 minutes later */
}

TEST(startup_failure_is_logged_27_times_on_the_first_day)
{
	struct log_backoff a = { 0 };

	assert_int_equal(count_logged(&a, 0, DAY_S), 27);
	assert_int_equal(count_logged(&a, DAY_S, 2 * DAY_S), 24);
}

/* ---- Repeated fencing failures ---- */

static struct fence_log_limit w;

static bool suppressed(enum qd_logmsg_id id, uint32_t node, uint64_t a, uint64_t at_s)
{
	const struct qd_logmsg msg = { .id = id, .node = node, .a = a };

	return fence_log_limit_hides(&w, &msg, at_s);
}

/* A fence device is down for a day, with one attempt per minute. The first seven are all logged. */
TEST(repeated_fencing_failure_is_logged_less_and_less_often)
{
	unsigned tries = 0;

	memset(&w, 0, sizeof(w));
	for (uint64_t n = 1; n <= 1440; n++) {
		bool start = !suppressed(QD_LOGMSG_FENCE_START, 2, n, 60 * n),
		     agent = !fence_log_limit_hides_agents(&w);

		assert_true(start || n > 7);
		assert_int_equal(agent, start);
		assert_int_equal(!suppressed(QD_LOGMSG_FENCE_FAILED, 2, 60000, 60 * n + 1), start);
		tries += start;
	}
	is_between(tries, 7 + 24, 7 + 27);
	(void)suppressed(QD_LOGMSG_FENCE_START, 2, 1441, 60 * 1441);
	assert_false(suppressed(QD_LOGMSG_FENCE_OK, 2, 0, 60 * 1441));
	assert_false(fence_log_limit_hides_agents(&w));
	assert_false(suppressed(QD_LOGMSG_FENCE_START, 2, 1, 60 * 1442)); /* the node fails again */
}

/* The first attempt for a node is logged even while the attempts for another are suppressed. */
TEST(fencing_log_limit_applies_to_each_node_separately)
{
	memset(&w, 0, sizeof(w));
	(void)suppressed(QD_LOGMSG_FENCE_START, 2, 8, 600);
	(void)suppressed(QD_LOGMSG_FENCE_FAILED, 2, 0, 601);
	assert_false(suppressed(QD_LOGMSG_FENCE_START, 3, 1, 602));
	assert_true(suppressed(QD_LOGMSG_FENCE_START, 2, 9, 603));
	assert_false(fence_log_limit_hides_agents(&w));
	assert_false(suppressed(QD_LOGMSG_FENCE_FAILED, 3, 0, 604));
	assert_true(fence_log_limit_hides_agents(&w));
	assert_false(suppressed(QD_LOGMSG_VOTE, 0, 0, 605));
}
