/* SPDX-License-Identifier: BSD-3-Clause */
/* Run the tasks of the fencing machine. See jobs.h. */
#include "jobs.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "io/system/clock.h"

/* Starting a process takes about a millisecond, and the main loop has other work. */
#define STARTS_PER_DISPATCH 4u

int fence_open(struct fence *f, struct runner *runner, fence_event_fn on_event,
	       fence_msg_fn on_message, void *arg)
{
	memset(f, 0, sizeof(*f));
	f->runner = runner;
	f->on_event = on_event;
	f->on_message = on_message;
	f->arg = arg;
	f->defaults = fence_task_of(NULL, /* node_id */ 0, /* self_id */ 0, "");
	f->defaults.daemon_id = clock_now_us();
	f->event_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	return f->event_fd < 0 ? -errno : 0;
}

/* A request gets no SIGTERM, which would end the wait for Pacemaker's result. The loss of its reader keeps
 * it from starting anything more. */
void fence_close(struct fence *f)
{
	for (uint32_t i = 0; i < QD_NODE_MAX; i++) {
		struct fence_job *job = &f->job[i];

		if (job->helper.running && job->order.task == QD_TASK_METHODS)
			runner_detach(f->runner, job->helper.slot);
		else if (job->helper.running && job->order.task == QD_TASK_REQUEST)
			runner_release(f->runner, job->helper.slot);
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

/* A failure is not logged if the task was stopped, or was not meant to fence. */
static void outcome_report(struct fence_job *job, enum qd_fence_event_kind kind,
			   enum fence_outcome outcome)
{
	const enum qd_fence_result result = fence_result_of(outcome);
	const bool succeeded = result == QD_FENCE_SUCCESS || result == QD_FENCE_FABRIC;
	const bool switches =
		job->order.task == QD_TASK_METHODS || job->order.task == QD_TASK_REQUEST;
	struct fence *f = job->fence;
	char text[FENCE_MSG_LEN];

	(void)snprintf(text, sizeof(text), "fence %s %s", job->name, fence_outcome_text(outcome));
	if (!job->answered && job->order.task != QD_TASK_CONFIRM &&
	    (succeeded || (switches && !job->stopped)))
		f->on_message(f->arg, FENCE_MSG_END, text);
	job->answered = true;
	f->on_event(f->arg, (struct qd_fence_event){
				    .kind = kind, .node = job->node_id, .result = result });
}

/* Whatever has become of the second half of a reboot, the first one has fenced the node. */
static void on_outcome(void *arg, enum fence_outcome outcome, uint64_t now_ms)
{
	struct fence_job *job = arg;

	(void)now_ms;
	job->state = FENCE_IDLE;
	outcome_report(job, QD_FENCE_TASK_ENDED, job->early ? job->early : outcome);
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
	static const char *const names[] = {
		[QD_TASK_JUDGE] = FENCE_TASK_ACCEPT,
		[QD_TASK_METHODS] = FENCE_TASK_METHODS,
		[QD_TASK_REQUEST] = FENCE_TASK_PACEMAKER,
		[QD_TASK_CONFIRM] = FENCE_TASK_CONFIRM,
	};
	struct fence *f = job->fence;
	struct fence_task task = f->defaults;
	char text[FENCE_MSG_LEN];
	int rc;

	task.node_id = job->node_id;
	task.name = job->name;
	task.leave_off = job->leave_off;
	task.has_quorum = job->order.has_quorum;
	task.answers_early = job->order.answers_early;
	task.keeps_off = job->order.keeps_off;
	task.unannounced = job->order.unannounced;
	task.situation = job->situation[0] ? job->situation : NULL;
	job->state = FENCE_RUNNING;
	rc = fence_helper_start(&job->helper, f->runner, names[job->order.task], &task, now_ms);
	if (rc == 0)
		return;
	(void)snprintf(text, sizeof(text), "fence %s: " QDISK_FENCE " cannot be started: %s",
		       job->name, strerror(-rc));
	f->on_message(f->arg, FENCE_MSG_REASON, text);
	on_outcome(job, FENCE_FAILED, now_ms);
}

void fence_dispatch(struct fence *f, uint64_t now_ms)
{
	uint32_t started = 0;
	uint64_t count;

	if (read(f->event_fd, &count, sizeof(count)) < 0)
		return; /* nothing was requested */
	for (uint32_t i = 0; i < QD_NODE_MAX; i++) {
		struct fence_job *job = &f->job[i];

		if (job->state == FENCE_RUNNING && job->early && !job->answered)
			outcome_report(job, QD_FENCE_TASK_ANSWERED, job->early);
		if (job->state == FENCE_QUEUED && job->stopped)
			on_outcome(job, FENCE_FAILED, now_ms);
		if (job->state != FENCE_QUEUED)
			continue;
		if (started++ == STARTS_PER_DISPATCH) {
			(void)eventfd_write(f->event_fd, 1); /* cannot fail: the counter is 0 */
			return;
		}
		job_begin(job, now_ms);
	}
}

void fence_start(struct fence *f, uint32_t node_id, const char *name, struct qd_fence_order order,
		 bool leave_off)
{
	struct fence_job *job;

	assert(qd_bit(node_id) && !fence_busy(f, node_id));
	job = &f->job[node_id - 1];
	*job = (struct fence_job){
		.fence = f,
		.state = FENCE_QUEUED,
		.order = order,
		.helper = { .on_message = on_helper_message, .done = on_outcome, .arg = job },
		.node_id = node_id,
		.leave_off = leave_off,
	};
	(void)snprintf(job->name, sizeof(job->name), "%s", name);
	(void)eventfd_write(f->event_fd, 1); /* cannot fail: the counter is small */
}

void fence_set_situation(struct fence *f, uint32_t node_id, const char *situation)
{
	assert(qd_bit(node_id) && f->job[node_id - 1].state == FENCE_QUEUED);
	(void)snprintf(f->job[node_id - 1].situation, FENCE_SITUATION_LEN, "%s", situation);
}

void fence_stop(struct fence *f, uint32_t node_id)
{
	if (!fence_busy(f, node_id))
		return;
	f->job[node_id - 1].stopped = true;
	fence_helper_stop(&f->job[node_id - 1].helper, f->runner);
}

bool fence_busy(const struct fence *f, uint32_t node_id)
{
	return qd_bit(node_id) && f->job[node_id - 1].state != FENCE_IDLE;
}
