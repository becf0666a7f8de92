/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of how qdiskd/daemon/events.c names, counts and records events. */
#include <string.h>
#include <syslog.h>
#include <time.h>

#include "../test.h"

#include "daemon/daemon.h"
#include "daemon/clock.h"
#include "daemon/context.h"

static struct qd_eventlog_event logged, previous;
static uint64_t now_ms = 1;

uint64_t daemon_now_ms(void)
{
	return now_ms;
}

const char *daemon_node_name(const struct daemon *d, uint32_t id)
{
	(void)d;
	(void)id;
	return "n1";
}

void eventlog_put(struct eventlog_writer *writer, struct qd_eventlog_event *event)
{
	(void)writer;
	previous = logged;
	logged = *event;
}

static struct qd_event_detail detail_of(enum qd_logmsg_id id, uint64_t a, uint64_t b)
{
	return events_detail(&(struct qd_logmsg){ .id = id, .node = 2, .a = a, .b = b });
}

TEST(vote_event_records_its_reason)
{
	for (unsigned why = 0; why < QD_REASON_COUNT; why++)
		is(detail_of(QD_LOGMSG_VOTE, QD_VOTE_WITHDRAWN, why).reason, why + 1);
}

TEST(outage_mode_is_distinguished_from_overdue_heartbeat)
{
	is(detail_of(QD_LOGMSG_OUTAGE, 0, 0).reason, QD_EVENT_REASON(QD_REASON_OUTAGE));
	is(detail_of(QD_LOGMSG_HEARTBEAT_OVERDUE, 6200, 0).reason,
	   QD_EVENT_REASON(QD_REASON_HEARTBEAT_OVERDUE));
}

TEST(heartbeat_age_is_recorded_only_for_a_dead_node)
{
	is(detail_of(QD_LOGMSG_NODE_DEAD, 3900, 0).age_ms, 3900);
	is(detail_of(QD_LOGMSG_PATH_TIMEOUT, 150000, 0).age_ms, 150000);
	is(detail_of(QD_LOGMSG_STORAGE_TIMEOUT, 20000, 0).age_ms, 20000);
	is(detail_of(QD_LOGMSG_STORAGE_TIMEOUT, 20000, 0).reason, QD_DEAD_STORAGE_LOST);
	is(detail_of(QD_LOGMSG_NODE_DEAD, UINT64_MAX, 0).age_ms, UINT32_MAX);
	is(detail_of(QD_LOGMSG_NODE_TIMED_OUT, 9, 8).age_ms, 0);
}

TEST(self_fence_event_records_its_reason)
{
	static struct daemon d;

	events_self_fence(&d, QD_SELF_FENCE_EVICTED);
	assert_string_equal(logged.name, "self-fenced");
	is(logged.detail.reason, QD_EVENT_REASON(QD_SELF_FENCE_EVICTED));
}

TEST(event_names_fit_in_the_event_log)
{
	for (unsigned id = 0; id < QD_LOGMSG_COUNT; id++) {
		const char *name =
			qd_logmsg_event(&(struct qd_logmsg){ .id = (enum qd_logmsg_id)id });

		assert_true(!name || strlen(name) < QD_EVENT_NAME_LEN);
	}
}

static struct daemon node;

static void running(void)
{
	node.events = (struct events){ .hooks = HOOKS_NONE };
	node.params.node_id = node.engine.state.params.node_id = 1;
	node.params.timings.interval_ms = 200;
	logged.number = 0;
	events_tick(&node);
}

static void ticks(unsigned count)
{
	while (count-- > 0) {
		now_ms += 200;
		events_tick(&node);
	}
}

TEST(stall_is_recorded_once_and_before_its_consequences, running)
{
	now_ms += 15200;
	events_self_fence(&node, QD_SELF_FENCE_EVICTED);
	ticks(3);
	assert_string_equal(previous.name, "stalled");
	is(previous.detail.age_ms, 15000);
	is(logged.number, 2);
}

TEST(disk_errors_are_recorded_only_if_they_last, running)
{
	node.snapshot.failing.error = 5;
	ticks(4);
	is(logged.number, 0);
	ticks(20);
	node.snapshot.failing.error = 0;
	ticks(2);
	assert_string_equal(previous.name, "disk-errors");
	assert_string_equal(logged.name, "disk-errors-over");
	is(logged.number, 2);
}

TEST(repeated_fence_request_is_recorded_once, running)
{
	events_fence_requested(&node, 0);
	events_fence_requested(&node, 2);
	events_fence_requested(&node, 2);
	is(logged.number, 1);
	ticks(100);
	events_fence_requested(&node, 2);
	is(logged.number, 2);
}

TEST(journal_record_is_decoded_unless_damaged_or_truncated, running)
{
	struct qd_eventlog_event e;
	char hex[QD_EVENT_HEX_LEN];

	events_fence_requested(&node, 2);
	qd_event_to_hex(&logged, hex);
	assert_true(qd_event_from_hex(hex, &e));
	assert_string_equal(e.name, "fence-requested");
	hex[500] = '1';
	assert_false(qd_event_from_hex(hex, &e));
	hex[100] = '\0';
	assert_false(qd_event_from_hex(hex, &e));
}

/* ---- Names and counts ---- */

static void fresh(void)
{
	memset(&node, 0, sizeof(node));
	running();
}

/* Assert the name of a message's event; "" if the message is no event. */
static void named(enum qd_logmsg_id id, uint64_t a, const char *wanted)
{
	const char *name =
		events_classify(&node, &(struct qd_logmsg){ .id = id, .node = 2, .a = a });

	assert_string_equal(name ? name : "", wanted);
}

TEST(only_a_change_of_the_vote_is_an_event, fresh)
{
	named(QD_LOGMSG_VOTE, QD_VOTE_WITHDRAWN, "");
	named(QD_LOGMSG_VOTE, QD_VOTE_CAST, "vote-back");
	named(QD_LOGMSG_VOTE, QD_VOTE_NONE, "");
	named(QD_LOGMSG_VOTE, QD_VOTE_CAST, "");
	named(QD_LOGMSG_VOTE, QD_VOTE_WITHDRAWN, "vote-lost");
	named(QD_LOGMSG_VOTE, QD_VOTE_WITHDRAWN, "");
	is(node.snapshot.counts.votes_lost, 1);
}

TEST(late_io_is_counted_by_whether_it_cost_the_vote, fresh)
{
	named(QD_LOGMSG_VOTE, QD_VOTE_CAST, "vote-back");
	named(QD_LOGMSG_IO_IN_FLIGHT, 0, "disk-hangs");
	named(QD_LOGMSG_VOTE, QD_VOTE_WITHDRAWN, "vote-lost");
	named(QD_LOGMSG_IO_RECOVERED, 0, "disk-answers");
	is(node.snapshot.counts.io_late_vote_kept, 0);
	named(QD_LOGMSG_IO_IN_FLIGHT, 0, "disk-hangs");
	named(QD_LOGMSG_IO_RECOVERED, 0, "disk-answers");
	is(node.snapshot.counts.io_late, 2), is(node.snapshot.counts.io_late_vote_kept, 1);
}

TEST(disk_is_lost_for_all_only_if_every_other_member_says_so, fresh)
{
	node.cs_state.members = 1;
	named(QD_LOGMSG_HEARTBEAT_OVERDUE, 0, "disk-lost");
	node.cs_state.members = 7;
	node.cs_state.disk_failed = 2;
	named(QD_LOGMSG_HEARTBEAT_OVERDUE, 0, "disk-lost");
	node.cs_state.disk_failed = 6;
	named(QD_LOGMSG_HEARTBEAT_OVERDUE, 0, "disk-lost-for-all");
}

TEST(corosync_is_back_only_after_it_was_lost, fresh)
{
	named(QD_LOGMSG_COROSYNC_BACK, 0, "");
	named(QD_LOGMSG_COROSYNC_STALLED, 0, "corosync-lost");
	named(QD_LOGMSG_COROSYNC_GONE, 0, "");
	named(QD_LOGMSG_COROSYNC_BACK, 0, "corosync-back");
	named(QD_LOGMSG_STALE_VOTE, 0, "corosync-killed");
}

TEST(masters_and_fencing_results_are_counted, fresh)
{
	static const enum qd_logmsg_id id[] = { QD_LOGMSG_MASTER,	  QD_LOGMSG_TAKEOVER,
						QD_LOGMSG_MASTER_IS,	  QD_LOGMSG_FENCE_OK,
						QD_LOGMSG_FENCE_FABRIC,	  QD_LOGMSG_FENCE_FAILED,
						QD_LOGMSG_FENCE_UNDEFINED };
	const struct status_counts *c = &node.snapshot.counts;

	for (size_t i = 0; i < sizeof(id) / sizeof(id[0]); i++)
		(void)events_classify(&node, &(struct qd_logmsg){ .id = id[i] });
	is(c->masters, 3), is(c->fenced, 2), is(c->fencing_failed, 1), is(c->fencing_impossible, 1);
}

/* ---- The state that an event records ---- */

static void corosync_is(struct qd_corosync cs, unsigned events, const char *last)
{
	const uint32_t before = node.events.journal_number;

	node.engine.state.cs = cs;
	events_check_corosync(&node, &node.engine.state);
	is(node.events.journal_number - before, events);
	assert_string_equal(logged.name, last);
}

TEST(membership_and_quorum_are_reported_once_corosync_has_settled, fresh)
{
	const struct qd_corosync both = { .connected = true, .members = 3, .quorate = true };

	corosync_is(both, 2, "quorum-back");
	is(logged.flags, QD_EVENT_CONNECTED | QD_EVENT_QUORATE), is(logged.members, 3);
	corosync_is(both, 0, "quorum-back");
	corosync_is((struct qd_corosync){ .connected = true, .syncing = true }, 0, "quorum-back");
	corosync_is((struct qd_corosync){ .connected = false }, 0, "quorum-back");
	corosync_is((struct qd_corosync){ .connected = true, .members = 3 }, 1, "quorum-lost");
	is(logged.flags, QD_EVENT_CONNECTED);
}

static void peer_clock_is_behind(uint32_t id, int seconds)
{
	struct qd_peer *m = &node.engine.state.peer[id - 1];

	node.engine.state.up |= qd_bit(id);
	m->block_valid = true;
	m->last_heartbeat_ms = now_ms;
	m->block.wall_s = (uint64_t)(time(NULL) - seconds);
	event_emit(&node, LOG_INFO, "test", 1, "text");
}

TEST(clock_is_compared_with_the_master_or_else_with_the_first_peer, fresh)
{
	peer_clock_is_behind(2, 3600);
	is(logged.clock_node, 2);
	is_between(logged.ahead_s, 3600, 3660);
	node.engine.state.master = 3;
	peer_clock_is_behind(3, -3600);
	is(logged.clock_node, 3);
	is_between(-logged.ahead_s, 3540, 3600);
}
