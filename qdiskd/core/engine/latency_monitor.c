/* SPDX-License-Identifier: BSD-3-Clause */
/* The latency monitor: measure the quorum disk's latency, and warn early if I/O is slow or
 * hangs. */
#include "internal.h"

/* The disk is reported as healthy again only after p99 has been within its limit for this many
 * consecutive I/Os. This hysteresis keeps an intermittently slow disk from flooding the log. */
#define RECOVERED_AFTER_IOS (4u * QD_LATENCY_RECENT)

static void watch_log(struct qd_engine *e, const struct qd_io_watch *w, enum qd_logmsg_id id,
		      uint64_t a, uint64_t b)
{
	const struct qd_logmsg msg = { .id = id, .a = a, .b = b, .c = w == &e->writes };

	e->ops->log_message(e->ops->ctx, &msg);
}

void engine_watch_end(struct qd_engine *e, struct qd_io_watch *w, bool good, uint64_t now_ms)
{
	w->since_ms = 0;
	if (!w->late_since_ms || !good)
		return;
	watch_log(e, w, QD_LOGMSG_IO_RECOVERED, now_ms - w->late_since_ms, 0);
	w->late_since_ms = 0;
}

/* Log an I/O that has been in flight for two intervals. The protocol already treats it as late at
 * the first tick after it began, but the warning waits for the second. */
static void watch_in_flight(struct qd_engine *e, struct qd_io_watch *w, uint64_t now_ms)
{
	uint64_t in_flight_ms = now_ms - w->since_ms;

	if (w->since_ms == 0 || w->late_since_ms ||
	    in_flight_ms < 2 * (uint64_t)e->state.params.timings.interval_ms)
		return;
	w->late_since_ms = w->since_ms;
	watch_log(e, w, QD_LOGMSG_IO_IN_FLIGHT, in_flight_ms, e->state.params.timings.interval_ms);
}

void engine_watch_tick(struct qd_engine *e, uint64_t now_ms)
{
	watch_in_flight(e, &e->reads, now_ms);
	watch_in_flight(e, &e->writes, now_ms);
}

void engine_watch_latency(struct qd_engine *e, struct qd_io_watch *w, uint32_t us)
{
	uint64_t half_us = (uint64_t)e->state.params.timings.interval_ms * 500;
	bool slow;

	qd_latency_add(&w->latency, us);
	slow = w->latency.last.p99_us > half_us;
	w->fast_in_a_row = slow ? 0 : w->fast_in_a_row + 1;
	if (slow && !w->slow) {
		w->slow = true;
		watch_log(e, w, QD_LOGMSG_IO_SLOW, w->latency.last.p99_us, half_us);
	} else if (w->slow && w->fast_in_a_row >= RECOVERED_AFTER_IOS) {
		w->slow = false;
		watch_log(e, w, QD_LOGMSG_IO_LATENCY_OK, w->latency.last.p99_us, half_us);
	}
}

void engine_watch_vote(struct qd_engine *e, uint64_t now_ms)
{
	bool expired = e->state.vote.state == QD_VOTE_UNCHANGED && e->cast_ms &&
		       now_ms - e->cast_ms > e->state.params.device_timeout_ms;
	const struct qd_logmsg msg = { .id = QD_LOGMSG_VOTE_EXPIRED,
				       .a = now_ms - e->cast_ms,
				       .b = e->state.params.device_timeout_ms };

	if (expired && !e->vote_expired)
		e->ops->log_message(e->ops->ctx, &msg);
	e->vote_expired = expired;
}

struct qd_latencies qd_engine_latencies(const struct qd_engine *e)
{
	return (struct qd_latencies){
		.average_us = e->write_count ? e->write_us_sum / e->write_count : 0,
		.last_us = e->write_us,
		.read_us = e->read_us,
		.read = e->reads.latency.last,
		.read_ever = e->reads.latency.ever,
		.write = e->writes.latency.last,
		.write_ever = e->writes.latency.ever,
	};
}
