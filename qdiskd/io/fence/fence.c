/* SPDX-License-Identifier: BSD-3-Clause */
/* Take each fencing operation of the daemon through its stages. See fence.h. */
#include "fence.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

/* Starting a process takes about a millisecond, and the main loop has other work. */
#define STARTS_PER_DISPATCH 4u

int fence_open(struct fence *f, struct runner *runner, fence_done_fn done, fence_msg_fn on_message,
	       void *arg)
{
	memset(f, 0, sizeof(*f));
	f->runner = runner;
	f->done = done;
	f->on_message = on_message;
	f->arg = arg;
	f->defaults = fence_task_of(NULL, /* node_id */ 0, /* self_id */ 0, "");
	f->event_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	return f->event_fd < 0 ? -errno : 0;
}

/* Return true if the helper may have turned a device off that it has yet to turn on. Before it asks
 * Pacemaker for that, it names the agent. */
static bool job_switches(const struct fence_job *job)
{
	return job->stage == FENCE_STAGE_METHODS || job->agent[0];
}

void fence_close(struct fence *f)
{
	for (uint32_t i = 0; i < QD_NODE_MAX; i++) {
		struct fence_job *job = &f->job[i];

		if (job->helper.running && job_switches(job))
			runner_detach(f->runner, job->helper.slot);
		else
			fence_helper_cancel(&job->helper, f->runner);
		job->helper.running = false;
		job->state = FENCE_IDLE;
	}
	if (f->event_fd >= 0)
		(void)close(f->event_fd);
	f->event_fd = -1;
}

void fence_configure(struct fence *f, const struct qd_config *config, uint32_t self_id)
{
	f->defaults.config = config;
	f->defaults.self_id = self_id;
}

int fence_fd(const struct fence *f)
{
	return f->event_fd;
}

/* ---- The stages ---- */

__attribute__((format(printf, 3, 4))) static void
job_log(const struct fence_job *job, enum fence_msg kind, const char *format, ...)
{
	char text[FENCE_MSG_LEN];
	va_list ap;

	va_start(ap, format);
	(void)vsnprintf(text, sizeof(text), format, ap); /* truncation is harmless */
	va_end(ap);
	job->fence->on_message(job->fence->arg, kind, text);
}

static void job_log_end(const struct fence_job *job, enum fence_outcome outcome)
{
	if (job->dropped && outcome == FENCE_FAILED)
		job_log(job, FENCE_MSG_END,
			"fence %s abandoned: the node has returned, has already been fenced, or is left to the master; "
			"a request that has already been sent may still take effect",
			job->name);
	else if (!job->news_only || outcome == FENCE_POWERED_OFF)
		job_log(job, FENCE_MSG_END, "fence %s %s", job->name, fence_outcome_text(outcome));
}

static void job_finish(struct fence_job *job, enum fence_outcome outcome)
{
	if (!job->answered)
		job_log_end(job, outcome);
	job->state = FENCE_IDLE;
	job->fence->done(job->fence->arg, job->node_id, fence_result_of(outcome));
}

/* The result of a dropped operation waits for its end, because another one may have to follow it. */
static void job_answer_early(struct fence_job *job)
{
	if (job->state != FENCE_RUNNING || !job->early || job->answered || job->dropped)
		return;
	job->answered = true;
	job_log_end(job, job->early);
	job->fence->done(job->fence->arg, job->node_id, fence_result_of(job->early));
}

/* If Pacemaker waits or would wait for this operation, asking it would make each wait for the other. */
static enum fence_stage last_stage(const struct fence_job *job)
{
	return job->awaited || job->same_methods ? FENCE_STAGE_END : FENCE_STAGE_PACEMAKER;
}

static enum fence_stage first_stage(const struct fence_job *job)
{
	const struct qd_config *config = job->fence->defaults.config;

	if (config->fence == QD_FENCE_AUTO)
		return qd_config_fences_with_methods(config, job->node_id) ? FENCE_STAGE_HISTORY
									   : last_stage(job);
	/* With fence="none", only an explicit request gets here. */
	return config->fence == QD_FENCE_PACEMAKER ? FENCE_STAGE_PACEMAKER : FENCE_STAGE_METHODS;
}

/* Return the stage that follows one that has not fenced the node. */
static enum fence_stage next_stage(const struct fence_job *job)
{
	switch (job->stage) {
	case FENCE_STAGE_HISTORY:
	case FENCE_STAGE_JOIN:
		return FENCE_STAGE_METHODS;
	case FENCE_STAGE_METHODS:
		return job->fence->defaults.config->fence == QD_FENCE_AUTO ? last_stage(job)
									   : FENCE_STAGE_END;
	case FENCE_STAGE_ACCEPT: /* a request would only use the same untrusted device */
		return first_stage(job) == FENCE_STAGE_HISTORY && !job->methods_tried
			       ? FENCE_STAGE_METHODS
			       : FENCE_STAGE_END;
	case FENCE_STAGE_PACEMAKER:
	case FENCE_STAGE_END:
		break;
	}
	return FENCE_STAGE_END;
}

/* Start the helper for the current stage. Return false if it could not be started. */
static bool stage_start(struct fence_job *job, uint64_t now_ms)
{
	static const char *const tasks[] = {
		[FENCE_STAGE_HISTORY] = FENCE_TASK_HISTORY,
		[FENCE_STAGE_JOIN] = FENCE_TASK_WAIT,
		[FENCE_STAGE_METHODS] = FENCE_TASK_METHODS,
		[FENCE_STAGE_PACEMAKER] = FENCE_TASK_PACEMAKER,
		[FENCE_STAGE_ACCEPT] = FENCE_TASK_ACCEPT,
	};
	struct fence_task task = job->fence->defaults;
	int rc;

	task.node_id = job->node_id;
	task.name = job->name;
	task.was_pending = job->was_pending;
	task.leave_off = job->leave_off;
	task.has_quorum = job->has_quorum;
	task.dropped_by_quorum = job->dropped_by_quorum;
	task.answers_early = job->answers_early;
	job->agent[0] = '\0';
	job->methods_tried |= job->stage == FENCE_STAGE_METHODS;
	rc = fence_helper_start(&job->helper, job->fence->runner, tasks[job->stage], &task, now_ms);
	if (rc != 0)
		job_log(job, FENCE_MSG_REASON, "fence %s: " QDISK_FENCE " cannot be started: %s",
			job->name, strerror(-rc));
	return rc == 0;
}

static bool has_unused_news(const struct fence_job *job)
{
	if (job->dropped)
		return false;
	if (job->news == FENCE_NEWS_FENCED)
		return !job->news_judged && first_stage(job) != FENCE_STAGE_METHODS;
	return job->news == FENCE_NEWS_CONFIRMED;
}

/* Continue with this stage unless there is news, or finish the operation if no stage is left. */
static void job_continue(struct fence_job *job, enum fence_stage stage, uint64_t now_ms)
{
	if (has_unused_news(job) && job->news == FENCE_NEWS_CONFIRMED) {
		job_log(job, FENCE_MSG_STEP,
			"fence %s: an administrator has confirmed that the node is down",
			job->name);
		job_finish(job, FENCE_POWERED_OFF);
		return;
	}
	if (has_unused_news(job)) {
		job_log(job, FENCE_MSG_STEP,
			"fence %s: Pacemaker has fenced the node since its last heartbeat",
			job->name);
		job->news_judged = true;
		stage = FENCE_STAGE_ACCEPT;
	}
	for (job->stage = stage; job->stage != FENCE_STAGE_END && !job->dropped;
	     job->stage = next_stage(job)) {
		if (job->news_only && job->stage != FENCE_STAGE_ACCEPT)
			break;
		if (stage_start(job, now_ms))
			return;
		job->failed = true;
	}
	job_finish(job, job->failed || job->dropped ? FENCE_FAILED : FENCE_UNDEFINED);
}

/* The history is only a shortcut, so its failure does not count. The absence of Pacemaker is a
 * failure if the configuration relies on Pacemaker alone. */
static bool stage_failed(const struct fence_job *job, enum fence_outcome outcome)
{
	if (outcome == FENCE_UNDEFINED)
		return job->fence->defaults.config->fence == QD_FENCE_PACEMAKER;
	return job->stage != FENCE_STAGE_HISTORY;
}

static void on_outcome(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	struct fence_job *job = arg;
	enum qd_fence_result result;

	/* Whatever has become of the second half of a reboot, the first one has fenced the node. */
	if (job->early)
		outcome = job->early;
	result = fence_result_of(outcome);
	if (result == QD_FENCE_SUCCESS || result == QD_FENCE_FABRIC) {
		job_finish(job, outcome);
		return;
	}
	if (job->stage == FENCE_STAGE_HISTORY && outcome == FENCE_PENDING && !job->awaited) {
		job_continue(job, FENCE_STAGE_JOIN, now_ms);
		return;
	}
	if (job->stage == FENCE_STAGE_JOIN && !job->dropped && !has_unused_news(job))
		job_log(job, FENCE_MSG_REASON,
			"fence %s: Pacemaker has not fenced the node; qdiskd now runs the configured fence methods itself",
			job->name);
	job->failed |= stage_failed(job, outcome);
	job_continue(job, next_stage(job), now_ms);
}

static void on_helper_message(void *arg, enum fence_msg kind, const char *text)
{
	struct fence_job *job = arg;
	char *rest;

	if (kind == FENCE_MSG_OUTCOME) {
		job->early = (enum fence_outcome)strtoul(text, NULL, 10);
		(void)eventfd_write(job->fence->event_fd,
				    1); /* cannot fail: the counter is small */
		return;
	}
	if (kind != FENCE_MSG_DEVICE) {
		job->fence->on_message(job->fence->arg, kind, text);
		return;
	}
	job->method = (uint32_t)strtoul(text, &rest, 10);
	job->device = (uint32_t)strtoul(rest, &rest, 10);
	(void)snprintf(job->agent, sizeof(job->agent), "%s", rest + strspn(rest, " "));
}

static void job_begin(struct fence_job *job, uint64_t now_ms)
{
	if (!job->news_only)
		job_log(job, FENCE_MSG_BEGIN, "fencing node %s", job->name);
	job->state = FENCE_RUNNING;
	job->started_ms = now_ms;
	job_continue(job, first_stage(job), now_ms);
}

/* End a stage that only waits for Pacemaker, if its answer has arrived as news. */
static void job_interrupt(struct fence_job *job, uint64_t now_ms)
{
	if (job->state != FENCE_RUNNING || job_switches(job) || !has_unused_news(job))
		return;
	fence_helper_cancel(&job->helper, job->fence->runner);
	job_continue(job, FENCE_STAGE_END, now_ms);
}

void fence_dispatch(struct fence *f, uint64_t now_ms)
{
	uint32_t started = 0;
	uint64_t count;

	if (read(f->event_fd, &count, sizeof(count)) < 0)
		return; /* nothing was requested */
	for (uint32_t i = 0; i < QD_NODE_MAX; i++) {
		job_answer_early(&f->job[i]);
		job_interrupt(&f->job[i], now_ms);
		if (f->job[i].state != FENCE_QUEUED)
			continue;
		if (started++ == STARTS_PER_DISPATCH) {
			(void)eventfd_write(f->event_fd, 1); /* cannot fail: the counter is 0 */
			return;
		}
		job_begin(&f->job[i], now_ms);
	}
}

/* ---- Requests of the daemon ---- */

int fence_start(struct fence *f, uint32_t node_id, const struct fence_seen *seen)
{
	const char *name = seen ? seen->name : NULL;
	const struct qd_config_node *victim;
	struct fence_job *job;

	if (!qd_bit(node_id) || !f->defaults.config)
		return -EINVAL;
	job = &f->job[node_id - 1];
	if (job->state != FENCE_IDLE && !job->news_only)
		return -EBUSY;
	fence_helper_cancel(&job->helper, f->runner);
	*job = (struct fence_job){
		.fence = f,
		.state = FENCE_QUEUED,
		.helper = { .on_message = on_helper_message, .done = on_outcome, .arg = job },
		.node_id = node_id,
		.leave_off = seen && seen->leave_off,
		.has_quorum = seen && seen->has_quorum,
		.dropped_by_quorum = seen && seen->dropped_by_quorum,
		.same_methods = seen && seen->same_methods,
		.answers_early = seen && seen->answers_early,
		.awaited = seen && seen->same_methods && seen->is_retry,
		.news_only = seen && seen->news_only,
		.was_pending = seen && seen->was_pending
	};
	victim = qd_config_node_of(f->defaults.config, node_id);
	if (victim && !(name && name[0]))
		name = victim->name;
	if (name && name[0])
		(void)snprintf(job->name, sizeof(job->name), "%s", name);
	else
		(void)snprintf(job->name, sizeof(job->name), "%u", node_id);
	return eventfd_write(f->event_fd, 1) < 0 ? -errno : 0;
}

void fence_heard(struct fence *f, uint32_t node_id, enum fence_news_kind news)
{
	if (!fence_busy(f, node_id) || f->job[node_id - 1].news == news)
		return;
	f->job[node_id - 1].news = news;
	(void)eventfd_write(f->event_fd, 1); /* cannot fail: the counter is small */
}

void fence_drop(struct fence *f, uint32_t node_id)
{
	struct fence_job *job;

	if (!fence_busy(f, node_id))
		return;
	job = &f->job[node_id - 1];
	fence_helper_stop(&job->helper, f->runner);
	job->dropped = true;
}

bool fence_awaited(struct fence *f, uint32_t node_id, uint64_t now_ms)
{
	struct fence_job *job;

	if (!qd_bit(node_id))
		return true;
	job = &f->job[node_id - 1];
	job->awaited = true;
	if (job->state == FENCE_RUNNING && job->stage == FENCE_STAGE_JOIN) {
		fence_helper_cancel(&job->helper, f->runner);
		job_log(job, FENCE_MSG_REASON,
			"fence %s: Pacemaker has passed its operation on to qdiskd, which now fences the node",
			job->name);
		job_continue(job, next_stage(job), now_ms);
	}
	return job->state != FENCE_RUNNING || job->stage != FENCE_STAGE_PACEMAKER;
}

const struct fence_job *fence_running_job(const struct fence *f, uint32_t node_id)
{
	if (!qd_bit(node_id) || f->job[node_id - 1].state != FENCE_RUNNING ||
	    f->job[node_id - 1].answered)
		return NULL;
	return &f->job[node_id - 1];
}

bool fence_busy(const struct fence *f, uint32_t node_id)
{
	return qd_bit(node_id) && f->job[node_id - 1].state != FENCE_IDLE;
}
