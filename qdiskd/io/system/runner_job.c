/* SPDX-License-Identifier: BSD-3-Clause */
/* Run commands with a runner and wait for them. See runner_job.h. */
#include "runner_job.h"

#include <limits.h>
#include <poll.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "clock.h"

static void job_output(void *arg, const char *bytes, size_t size)
{
	struct runner_job *job = arg;

	size = MIN(size, job->output_max - job->output_size);
	memcpy(job->output + job->output_size, bytes, size);
	job->output_size += size;
}

static void job_done(void *arg, const struct runner_result *result)
{
	struct runner_job *job = arg;

	memcpy(job->tail, result->output, result->output_size + 1);
	job->result = *result;
	job->result.output = job->tail;
	job->ended = true;
}

void runner_job_start(struct runner *r, struct runner_job *job, struct runner_command what)
{
	int slot;

	what.keep_output = true;
	what.discard_stderr = job->output != NULL;
	what.output = job->output ? job_output : NULL;
	what.deadline_ms = UINT32_MAX; /* runner_job_finish() sets the limit */
	what.done = job_done;
	what.arg = job;
	job->ended = false;
	job->start_ms = clock_now_ms();
	slot = runner_start(r, RUNNER_ANY, &what, job->start_ms);
	if (slot < 0)
		job_done(job, &(struct runner_result){ .end = RUNNER_LOST, .output = "" });
	else
		job->slot = (uint32_t)slot;
}

bool runner_job_wait(struct runner *r, struct runner_job *job, uint64_t limit_ms)
{
	struct pollfd p[] = { { .fd = runner_fd(r), .events = POLLIN },
			      { .fd = job->needs_reader ? STDOUT_FILENO : -1 } };
	const uint64_t end_ms = job->start_ms + limit_ms;

	for (uint64_t now_ms = clock_now_ms(); !job->ended && now_ms < end_ms && !p[1].revents;) {
		(void)poll(p, 2, (int)MIN(end_ms - now_ms, INT_MAX));
		now_ms = clock_now_ms();
		runner_dispatch(r, now_ms);
	}
	return job->ended;
}

int runner_job_finish(struct runner *r, struct runner_job *job, uint64_t limit_ms)
{
	if (!runner_job_wait(r, job, limit_ms)) {
		runner_expire(r, job->slot, clock_now_ms());
		return -1;
	}
	return job->result.end == RUNNER_EXITED ? job->result.code : -1;
}
