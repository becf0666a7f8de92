/* SPDX-License-Identifier: BSD-3-Clause */
/* Run commands with a runner and wait for them, in a process that may block. */
#ifndef QD_SYSTEM_RUNNER_JOB_H
#define QD_SYSTEM_RUNNER_JOB_H

#include "runner.h"

/** A command and its result. Initialize it to zero, apart from its first three members. */
struct runner_job {
	char *output;	    /* the caller's buffer for stdout alone; NULL keeps only the tail */
	size_t output_max;  /* its size in bytes; further output is dropped */
	bool needs_reader;  /* the time limit also ends when nobody reads this process's stdout */
	size_t output_size; /* bytes received; the output is not NUL-terminated */
	bool ended;
	uint32_t slot;
	uint64_t start_ms;
	struct runner_result result; /* valid once `ended` is set; its output is `tail` */
	char tail[RUNNER_TAIL + 1];
};

/**
 * Start a program. If that fails, the job has ended with RUNNER_LOST. `job` must stay at its address
 * until runner_job_finish() returns.
 *
 * @param what  only its `agent`, `args`, `input`, `env` and `unthrottled` are used
 */
void runner_job_start(struct runner *r, struct runner_job *job, struct runner_command what);

/** Wait until the job ends, or until `limit_ms` after its start. Return true if it has ended. */
bool runner_job_wait(struct runner *r, struct runner_job *job, uint64_t limit_ms);

/** Wait as runner_job_wait() does, and kill the command if it has not ended. Return its exit status,
 * or -1 if it did not exit by itself. */
int runner_job_finish(struct runner *r, struct runner_job *job, uint64_t limit_ms);

#endif
