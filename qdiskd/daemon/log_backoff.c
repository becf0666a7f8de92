/* SPDX-License-Identifier: BSD-3-Clause */
/* Limit the log messages and retries of a failure that persists. See log_backoff.h. */
#include "log_backoff.h"

#include <sys/param.h>

#define PAUSE_MIN_S  60u
#define PAUSE_MAX_S  3600u
#define TRIES_LOGGED 7u /* attempts that are always logged; later ones come once a minute */

bool log_backoff_due(struct log_backoff *b, uint64_t at_s)
{
	if (b->pause_s && at_s - b->logged_s < b->pause_s)
		return false;
	b->pause_s = b->pause_s ? MIN(5 * b->pause_s, PAUSE_MAX_S) : PAUSE_MIN_S;
	b->logged_s = at_s;
	return true;
}

static void attempt_started(struct fence_log_limit *w, uint32_t id, uint64_t tries, uint64_t at_s)
{
	struct log_backoff *backoff = &w->backoff[id - 1];

	w->running |= qd_bit(id);
	w->quiet &= ~qd_bit(id);
	if (tries <= TRIES_LOGGED)
		*backoff = (struct log_backoff){ .pause_s = 0 };
	else if (!log_backoff_due(backoff, at_s))
		w->quiet |= qd_bit(id);
}

bool fence_log_limit_hides(struct fence_log_limit *w, const struct qd_logmsg *msg, uint64_t at_s)
{
	bool quiet;

	if (!qd_bit(msg->node))
		return false;
	if (msg->id == QD_LOGMSG_FENCE_START)
		attempt_started(w, msg->node, msg->a, at_s);
	quiet = (msg->id == QD_LOGMSG_FENCE_START || msg->id == QD_LOGMSG_FENCE_JOINED ||
		 msg->id == QD_LOGMSG_FENCE_HEARD || msg->id == QD_LOGMSG_FENCE_FAILED) &&
		qd_has(w->quiet, msg->node);
	if (msg->id == QD_LOGMSG_FENCE_FAILED || msg->id == QD_LOGMSG_FENCE_OK ||
	    msg->id == QD_LOGMSG_FENCE_FABRIC || msg->id == QD_LOGMSG_FENCE_DROPPED ||
	    msg->id == QD_LOGMSG_FENCE_UNDEFINED || msg->id == QD_LOGMSG_FENCE_ABANDONED)
		w->running &= ~qd_bit(msg->node);
	return quiet;
}

uint64_t retry_pause_ms(uint32_t failures, uint32_t first_ms, uint32_t max_ms)
{
	const uint32_t doublings = failures > 0 ? MIN(failures - 1, 31) : 0;

	return MIN((uint64_t)first_ms << doublings, max_ms);
}
