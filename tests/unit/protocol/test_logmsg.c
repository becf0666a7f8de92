/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests the texts, levels and formatting of the protocol's log messages
 * (qdiskd/core/protocol/logmsg.c).
 */
#include <syslog.h>

#include "protocol_fixture.h"
#include "qd_eventlog.h"

static char text[512];

static const char *line(enum qd_logmsg_id id, uint32_t node, uint64_t a, uint64_t b)
{
	struct qd_logmsg msg = { .id = id, .node = node, .a = a, .b = b };

	memset(text, 'x', sizeof(text));
	(void)qd_logmsg_format(&msg, NULL, text, sizeof(text));
	return text;
}

TEST(every_log_message_has_text_and_level)
{
	for (unsigned id = 0; id < QD_LOGMSG_COUNT; id++) {
		struct qd_logmsg msg = { .id = (enum qd_logmsg_id)id, .node = 3, .a = 1, .b = 2 };
		size_t size = qd_logmsg_format(&msg, NULL, text, sizeof(text));

		is_between(size, 5, sizeof(text) - 1);
		assert_int_equal(strlen(text), size);
		is_between(qd_logmsg_level(&msg), LOG_EMERG, LOG_DEBUG);
	}
}

TEST(log_messages_contain_no_placeholder_or_newline)
{
	for (unsigned id = 0; id < QD_LOGMSG_COUNT; id++) {
		assert_null(strchr(line((enum qd_logmsg_id)id, 3, 1, 2), '%'));
		assert_null(strchr(text, '\n'));
	}
}

TEST(log_messages_about_node_contain_its_id)
{
	static const enum qd_logmsg_id ids[] = {
		QD_LOGMSG_NODE_UP,	 QD_LOGMSG_NODE_DOWN,	   QD_LOGMSG_NODE_SHUTDOWN,
		QD_LOGMSG_NODE_MISSED,	 QD_LOGMSG_NODE_TIMED_OUT, QD_LOGMSG_NODE_DEAD,
		QD_LOGMSG_NODE_EVICTED,	 QD_LOGMSG_EVICTION,	   QD_LOGMSG_EVICTION_AGAIN,
		QD_LOGMSG_NODE_UNDEAD,	 QD_LOGMSG_KILL,	   QD_LOGMSG_SLOT_BAD,
		QD_LOGMSG_SLOT_GOOD,	 QD_LOGMSG_BID_HELD,	   QD_LOGMSG_ACK,
		QD_LOGMSG_TAKEOVER,	 QD_LOGMSG_MASTER_IS,	   QD_LOGMSG_MASTER_LOST,
		QD_LOGMSG_ABDICATE,	 QD_LOGMSG_TWO_MASTERS,	   QD_LOGMSG_OWN_SLOT_BAD,
		QD_LOGMSG_FOREIGN,	 QD_LOGMSG_DUPLICATE_ID,   QD_LOGMSG_FENCE_START,
		QD_LOGMSG_FENCE_OK,	 QD_LOGMSG_FENCE_FAILED,   QD_LOGMSG_FENCE_UNDEFINED,
		QD_LOGMSG_FENCE_DROPPED, QD_LOGMSG_FENCE_JOINED,   QD_LOGMSG_FENCE_FALSE_SUCCESS,
		QD_LOGMSG_FENCE_FABRIC,	 QD_LOGMSG_FENCE_UNPROVEN, QD_LOGMSG_FENCE_WITNESSED,
		QD_LOGMSG_FENCE_TRUSTED,
	};

	for (unsigned i = 0; i < sizeof(ids) / sizeof(ids[0]); i++)
		has(line(ids[i], 57, 1, 2), "57");
}

/* Node 4 is listed without a name, and node 5 is not listed. */
static const struct qd_cs_config names = {
	.node_count = 2,
	.node = { { .node_id = 4 }, { .node_id = 3, .name = "db" } },
};

static const char *named_line(enum qd_logmsg_id id, uint32_t node, uint64_t a)
{
	const struct qd_logmsg msg = { .id = id, .node = node, .a = a };

	(void)qd_logmsg_format(&msg, &names, text, sizeof(text));
	return text;
}

TEST(log_messages_identify_nodes_by_name)
{
	has(named_line(QD_LOGMSG_FENCE_FAILED, 3, 1000), "fence node db failed");
	has(text, "'qdisk-tool fence-ack db'");
	has(named_line(QD_LOGMSG_FOREIGN, 4, 3), "(node ID 4) was overwritten by node db ");
}

TEST(cman_log_messages_keep_the_id_and_append_a_known_name)
{
	assert_string_equal(named_line(QD_LOGMSG_MASTER_IS, 3, 0), "Node 3 is the master (db)");
	assert_string_equal(named_line(QD_LOGMSG_MASTER_IS, 4, 0), "Node 4 is the master");
}

TEST(nodes_without_a_name_are_identified_by_id)
{
	text[0] = '\0';
	qd_node_list_add(text, sizeof(text), &names, qd_bit(3) | qd_bit(4) | qd_bit(5));
	assert_string_equal(text, "db, 4, 5");
}

/* Administrators who come from CMAN search the log for these texts. */
TEST(log_messages_keep_cman_wording)
{
	static const struct {
		enum qd_logmsg_id id;
		uint32_t node;
		uint64_t a, b;
		const char *words;
	} rows[] = {
		{ QD_LOGMSG_INITIAL_SCORE, 0, 1, 2, "Initial score 1/2" },
		{ QD_LOGMSG_INITIALIZED, 0, 0, 0, "Initialization complete" },
		{ QD_LOGMSG_SCORE_OK, 0, 3, (uint64_t)4 << 32 | 2,
		  "Score sufficient for master operation (3/4; required=2); upgrading" },
		{ QD_LOGMSG_SCORE_INSUFFICIENT, 0, 1, (uint64_t)4 << 32 | 3,
		  "Score insufficient for master operation (1/4; required=3); downgrading" },
		{ QD_LOGMSG_MASTER, 0, 0, 0, "Assuming master role" },
		{ QD_LOGMSG_MASTER_IS, 3, 0, 0, "Node 3 is the master" },
		{ QD_LOGMSG_NODE_SHUTDOWN, 3, 0, 0, "Node 3 shutdown" },
		{ QD_LOGMSG_NODE_EVICTED, 3, 0, 0, "Node 3 evicted" },
		{ QD_LOGMSG_EVICTION, 3, 0, 0, "Writing eviction notice for node 3" },
		{ QD_LOGMSG_EVICTION_AGAIN, 3, 0, 0, "Writing eviction notice (again) for node 3" },
		{ QD_LOGMSG_BID, 0, 1, 0, "Making bid for master" },
		{ QD_LOGMSG_NODE_UP, 3, 0, 0, "Node 3 is UP" },
		{ QD_LOGMSG_NODE_DOWN, 3, 0, 0, "Node 3 DOWN" },
		{ QD_LOGMSG_NODE_MISSED, 3, 4, 10, "Node 3 missed an update (4/10)" },
		{ QD_LOGMSG_KILL, 3, 0, 0, "Telling CMAN to kill the node" },
		{ QD_LOGMSG_NODE_UNDEAD, 3, 0, 0, "Node 3 is undead." },
		{ QD_LOGMSG_ABDICATE, 3, 0, 0, "Master conflict: abdicating" },
		{ QD_LOGMSG_TWO_MASTERS, 3, 0, 0, "A master exists, but it's not me?!" },
		{ QD_LOGMSG_SLOT_BAD, 3, 0, 0, "Error reading node ID block 3" },
		{ QD_LOGMSG_FENCE_OK, 3, 0, 0, "fence node 3 success" },
		{ QD_LOGMSG_FENCE_FABRIC, 3, 0, 0, "fence node 3 success" },
		{ QD_LOGMSG_FENCE_FAILED, 3, 1000, 0, "fence node 3 failed" },
		{ QD_LOGMSG_FENCE_UNDEFINED, 3, 0, 0, "fence node 3 undefined" },
	};

	for (unsigned i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		assert_int_equal(strncmp(line(rows[i].id, rows[i].node, rows[i].a, rows[i].b),
					 rows[i].words, strlen(rows[i].words)),
				 0);
}

/* These messages must appear in `journalctl -p warning`. */
TEST(death_and_fencing_are_logged_at_least_as_warning)
{
	static const enum qd_logmsg_id ids[] = {
		QD_LOGMSG_NODE_DEAD,	   QD_LOGMSG_PATH_TIMEOUT, QD_LOGMSG_NODE_EVICTED,
		QD_LOGMSG_FENCE_START,	   QD_LOGMSG_FENCE_OK,	   QD_LOGMSG_FENCE_FAILED,
		QD_LOGMSG_FENCE_UNDEFINED,
	};

	for (unsigned i = 0; i < sizeof(ids) / sizeof(ids[0]); i++)
		is_between(qd_logmsg_level(&(struct qd_logmsg){ .id = ids[i] }), LOG_EMERG,
			   LOG_WARNING);
}

TEST(log_messages_about_waiting_name_the_remedy)
{
	has(line(QD_LOGMSG_FENCE_FAILED, 3, 1000, 0), "qdisk-tool fence-ack 3");
	has(line(QD_LOGMSG_BID_HELD, 3, 12000, 0), "waiting up to 12000 ms");
	has(text, "qdisk-tool fence-ack 3");
	has(line(QD_LOGMSG_BID_HELD, 3, 0, 1), "until node 3 gives up its vote or is fenced");
	has(line(QD_LOGMSG_BID_HELD, 3, 0, 0), "until the slot of node 3 is readable");
}

CASE(vote_log_message_contains_state_and_reason, NULL,
     assert_string_equal(line(QD_LOGMSG_VOTE, 2, QD_VOTE_WITHDRAWN, QD_REASON_OUTRANKED),
			 "vote withdrawn: another node has a better score, or only its "
			 "partition can be quorate"))

/* If writes succeed, "no heartbeat written" would point the administrator to the wrong fault. */
TEST(timeout_log_message_distinguishes_unreadable_slot_from_failed_write)
{
	assert_string_equal(line(QD_LOGMSG_HEARTBEAT_OVERDUE, 2, 1400, 0),
			    "no heartbeat written for 1400 ms, vote withdrawn. "
			    "Check the path to the quorum disk");
	assert_string_equal(line(QD_LOGMSG_HEARTBEAT_OVERDUE, 2, 1400, 1),
			    "this node's own slot has been unreadable for 1400 ms, vote withdrawn. "
			    "Check the storage for corruption or stale reads");
	assert_string_equal(
		line(QD_LOGMSG_NEW_INCARNATION, 2, 1600, 1),
		"this node's own slot has been unreadable for 1600 ms, so other nodes may have "
		"taken over; this node will rejoin when the slot is readable");
}

TEST(log_messages_after_a_pause_do_not_blame_the_storage)
{
	static const enum qd_logmsg_id ids[] = { QD_LOGMSG_HEARTBEAT_OVERDUE,
						 QD_LOGMSG_NEW_INCARNATION,
						 QD_LOGMSG_EXPIRED_VOTE };

	for (unsigned i = 0; i < sizeof(ids) / sizeof(ids[0]); i++) {
		has(line(ids[i], 2, 9000, QD_LAPSE_PAUSE), "qdiskd did not run");
		lacks(line(ids[i], 2, 9000, QD_LAPSE_PAUSE), "path");
	}
}

CASE(former_master_does_not_speak_of_following_itself, NULL,
     assert_string_equal(line(QD_LOGMSG_MASTER_LOST, 2, 2, 0), "this node is no longer the master"))

TEST(io_log_message_distinguishes_read_from_write)
{
	struct qd_logmsg msg = { .id = QD_LOGMSG_IO_SLOW, .a = 61000, .b = 50000 };

	(void)qd_logmsg_format(&msg, NULL, text, sizeof(text));
	assert_string_equal(text,
			    "quorum disk is slow: read latency is 61000 us (99th percentile of the "
			    "last 64), above half the interval (50000 us). Check the storage load");
	msg = (struct qd_logmsg){ .id = QD_LOGMSG_IO_RECOVERED, .a = 300, .c = 1 };
	(void)qd_logmsg_format(&msg, NULL, text, sizeof(text));
	assert_string_equal(text,
			    "quorum disk is responding again: the write returned after 300 ms");
}

TEST(every_vote_state_and_reason_has_text)
{
	for (unsigned vote_reason = 0; vote_reason < QD_REASON_COUNT; vote_reason++) {
		assert_non_null(qd_vote_reason_text((enum qd_vote_reason)vote_reason));
		assert_string_not_equal(qd_vote_reason_text((enum qd_vote_reason)vote_reason),
					"unknown");
		/* The event log must not cut off the remedy. */
		is_between(strlen(line(QD_LOGMSG_VOTE, 2, QD_VOTE_WITHDRAWN, vote_reason)), 1,
			   QD_EVENT_TEXT_LEN - 1);
		for (unsigned other = 0; other < vote_reason; other++)
			assert_string_not_equal(
				qd_vote_reason_text((enum qd_vote_reason)vote_reason),
				qd_vote_reason_text((enum qd_vote_reason)other));
	}
	for (unsigned vote = 0; vote <= QD_VOTE_WITHDRAWN; vote++)
		assert_string_not_equal(qd_vote_text((enum qd_vote)vote), "unknown");
}

/* The JSON status would truncate a code of more than 27 characters. */
TEST(every_vote_reason_has_a_short_unique_code)
{
	for (unsigned vote_reason = 0; vote_reason < QD_REASON_COUNT; vote_reason++) {
		const char *code = qd_vote_reason_code((enum qd_vote_reason)vote_reason);

		assert_non_null(code);
		is_between(strlen(code), 1, 27);
		assert_int_equal(strspn(code, "abcdefghijklmnopqrstuvwxyz-"), strlen(code));
		for (unsigned other = 0; other < vote_reason; other++)
			assert_string_not_equal(code,
						qd_vote_reason_code((enum qd_vote_reason)other));
	}
	assert_string_equal(qd_vote_reason_code(QD_REASON_COUNT), "unknown");
}

TEST(vote_reason_codes_for_scripts_are_fixed)
{
	assert_string_equal(qd_vote_reason_code(QD_REASON_FRESH_DISK), "fresh-disk");
	assert_string_equal(qd_vote_reason_code(QD_REASON_NODE_LIST_MISMATCH), "nodelist-mismatch");
}

TEST(every_self_fence_reason_has_text)
{
	for (unsigned reason = 0; reason <= QD_SELF_FENCE_QUORATE; reason++)
		assert_string_not_equal(qd_self_fence_text((enum qd_self_fence)reason), "unknown");
}

TEST(unknown_log_message_id_yields_empty_text)
{
	struct qd_logmsg msg = { .id = (enum qd_logmsg_id)9999 };

	assert_int_equal(qd_logmsg_format(&msg, NULL, text, sizeof(text)), 0);
	assert_string_equal(text, "");
	is_between(qd_logmsg_level(&msg), LOG_EMERG, LOG_DEBUG);
	assert_string_equal(qd_vote_reason_text((enum qd_vote_reason)9999), "unknown");
}

/* For every buffer size, the text is terminated and nothing is written beyond the buffer. */
TEST(log_message_is_truncated_to_buffer_size)
{
	struct qd_logmsg msg = {
		.id = QD_LOGMSG_SCORE_INSUFFICIENT, .node = 64, .a = UINT64_MAX, .b = UINT64_MAX
	};

	for (size_t size = 1; size < 120; size++) {
		for (unsigned id = 0; id < QD_LOGMSG_COUNT; id++) {
			msg.id = (enum qd_logmsg_id)id;
			if (id == QD_LOGMSG_VOTE)
				msg.a = msg.b = 0;
			else
				msg.a = msg.b = UINT64_MAX;
			memset(text, 'x', sizeof(text));
			(void)qd_logmsg_format(&msg, NULL, text, size);
			assert_non_null(memchr(text, '\0', size));
			assert_int_equal(text[size], 'x');
		}
	}
}

TEST(log_messages_have_expected_levels)
{
	static const struct {
		enum qd_logmsg_id id;
		int level;
	} rows[] = {
		{ QD_LOGMSG_SCORE_OK, LOG_NOTICE },	 { QD_LOGMSG_MASTER, LOG_INFO },
		{ QD_LOGMSG_NODE_MISSED, LOG_DEBUG },	 { QD_LOGMSG_NODE_UNDEAD, LOG_CRIT },
		{ QD_LOGMSG_EVICTION_AGAIN, LOG_ALERT }, { QD_LOGMSG_EVICTION, LOG_NOTICE },
		{ QD_LOGMSG_ABDICATE, LOG_WARNING },	 { QD_LOGMSG_TWO_MASTERS, LOG_CRIT },
	};

	for (unsigned i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		struct qd_logmsg msg = { .id = rows[i].id };

		assert_int_equal(qd_logmsg_level(&msg), rows[i].level);
	}
}
