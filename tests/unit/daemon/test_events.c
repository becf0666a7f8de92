/* The event log gets its reason codes and heartbeat ages from a protocol message's values. */
#include <string.h>

#include "../test.h"

#include "daemon/daemon.h"
#include "daemon/clock.h"
#include "daemon/context.h"

static struct qd_eventlog_event logged;

uint64_t daemon_now_ms(void)
{
	return 1;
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
