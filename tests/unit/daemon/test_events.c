/* SPDX-License-Identifier: BSD-3-Clause */
/* The event log gets its reason codes and heartbeat ages from a protocol message's values. */
#include <string.h>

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
