/* SPDX-License-Identifier: BSD-3-Clause */
/* Run the heuristics when they are due, update the score from their results, and log changes. */
#include "heuristics.h"

#include <errno.h>
#include <string.h>
#include <syslog.h>

#include "clock.h"
#include "daemon.h"
#include "events.h"
#include "io/system/log.h"

/* The text that precedes the heuristic's command in the message of an event. */
#define BEFORE_COMMAND "Heuristic: '"

/* Append why a run has failed. The text for a timeout is CMAN's. */
static void add_reason(char *text, size_t size, const struct qd_heuristic_state *h,
		       const struct runner_result *r)
{
	switch (r->end) {
	case RUNNER_EXITED:
		qd_text_add(text, size, " - Exit status %d", r->code);
		break;
	case RUNNER_SIGNALED:
		qd_text_add(text, size, " - Killed by signal %d", r->code);
		break;
	case RUNNER_TIMED_OUT:
		qd_text_add(text, size, " - Exceeded timeout of %g seconds", h->limit_ms / 1000.0);
		break;
	case RUNNER_LOST:
		qd_text_add(text, size, " - Could not be run: %s",
			    strerror(r->code ? r->code : ECHILD));
		break;
	}
}

static void on_heuristic(void *arg, const struct runner_result *r)
{
	struct daemon *d = arg;
	const struct qd_heuristic_state *h = &d->score.heuristic[r->slot];
	const char *program = d->config.heuristic[r->slot].program;
	bool ok = r->end == RUNNER_EXITED && r->code == 0;
	enum qd_heuristic_end end = ok				 ? QD_RUN_OK
				    : r->end == RUNNER_TIMED_OUT ? QD_RUN_OVERDUE
								 : QD_RUN_FAILED;
	const struct qd_event_detail detail = {
		.reason = end == QD_RUN_OVERDUE ? QD_HEURISTIC_TIMED_OUT : 0,
		.command_offset = sizeof(BEFORE_COMMAND) - 1,
		.command_length = (uint8_t)strnlen(program, UINT8_MAX),
	};
	char text[QD_PROGRAM_LEN + 200] = "";

	qd_text_add(text, sizeof(text), BEFORE_COMMAND "%s'", program);
	switch (qd_score_ended(&d->score, r->slot, end, daemon_now_ms())) {
	case QD_HEUR_SAME:
		break;
	case QD_HEUR_UP:
		qd_text_add(text, sizeof(text), " UP");
		events_report(d, LOG_INFO, "heuristic-up", d->params.node_id, text, detail);
		break;
	case QD_HEUR_DOWN:
		qd_text_add(text, sizeof(text), " DOWN");
		if (end != QD_RUN_OVERDUE)
			qd_text_add(text, sizeof(text), " (%u/%u)", h->misses, h->tko);
		add_reason(text, sizeof(text), h, r);
		events_report(d, LOG_WARNING, "heuristic-down", d->params.node_id, text, detail);
		break;
	case QD_HEUR_UNPROVEN:
		qd_text_add(text, sizeof(text),
			    " has never succeeded and is ignored until it does");
		add_reason(text, sizeof(text), h, r);
		log_line(LOG_ERR, "%s; run the command manually to find out why", text);
		break;
	case QD_HEUR_MISSED:
		log_line(LOG_DEBUG, "%s missed (%u/%u)", text, h->misses, h->tko);
		break;
	}
}

static void heuristic_start(struct daemon *d, uint32_t index, uint64_t now_ms)
{
	struct runner_command c = {
		.shell = d->config.heuristic[index].program,
		.deadline_ms = d->score.heuristic[index].limit_ms,
		.done = on_heuristic,
		.arg = d,
	};
	const int rc = runner_start(&d->runner, index, &c, now_ms);
	/* With EBUSY, the previous run has been killed, but still hangs in the kernel. */
	const struct runner_result failure = { .slot = index,
					       .end = rc == -EBUSY ? RUNNER_TIMED_OUT : RUNNER_LOST,
					       .code = -rc };

	if (rc < 0)
		on_heuristic(d, &failure);
}

void heuristics_replace(struct daemon *d, const struct qd_config *next)
{
	for (uint32_t i = 0; i < d->score.count; i++)
		runner_cancel(&d->runner, i);
	qd_score_change(&d->score, &d->config, next, &d->params,
			d->engine.state.ranking.score_sufficient, daemon_now_ms());
}

void heuristics_tick(struct daemon *d)
{
	uint64_t now_ms = daemon_now_ms();
	int due;

	while ((due = qd_score_due(&d->score, now_ms)) >= 0)
		heuristic_start(d, (uint32_t)due, now_ms);
}

void heuristics_score(void *ctx, uint32_t *ret_score, uint32_t *ret_max)
{
	struct daemon *d = ctx;

	qd_score_sum(&d->score, ret_score, ret_max);
}
