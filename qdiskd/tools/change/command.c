/* SPDX-License-Identifier: BSD-3-Clause */
/* Run one command and wait for its result; see command.h. */
#include "command.h"

#include <string.h>

#include "qd_format.h"
#include "io/system/clock.h"

struct outcome {
	bool ended, succeeded;
	char *output;
	size_t output_size;
};

static void on_output(void *arg, const char *bytes, size_t size)
{
	struct outcome *o = arg;

	qd_text_add(o->output, o->output_size, "%.*s", (int)size, bytes);
}

static void on_done(void *arg, const struct runner_result *result)
{
	struct outcome *o = arg;

	o->ended = true;
	o->succeeded = result->end == RUNNER_EXITED && result->code == 0;
	if (result->end == RUNNER_TIMED_OUT)
		qd_text_add(o->output, o->output_size, "the command timed out after %llu ms\n",
			    (unsigned long long)result->took_ms);
	else if (result->end != RUNNER_EXITED)
		qd_text_add(o->output, o->output_size, "the command failed: %s\n",
			    result->end == RUNNER_LOST ? strerror(result->code)
						       : strsignal(result->code));
}

bool command_run_and_wait(struct runner_command command, char *ret_output, size_t output_size)
{
	struct outcome o = { .output = ret_output, .output_size = output_size };
	struct runner runner;
	int rc = runner_open(&runner, QD_SBINDIR ":" QD_HEURISTICSDIR);

	ret_output[0] = '\0';
	command.keep_output = true;
	command.output = on_output;
	command.done = on_done;
	command.arg = &o;
	if (rc == 0) {
		struct pollfd ready = { .fd = runner_fd(&runner), .events = POLLIN };

		rc = runner_start(&runner, RUNNER_ANY, &command, clock_now_ms());
		while (rc >= 0 && !o.ended) {
			(void)poll(&ready, 1, -1); /* the runner has a timer for the deadline */
			runner_dispatch(&runner, clock_now_ms());
		}
		runner_close(&runner);
	}
	if (rc < 0)
		qd_text_add(ret_output, output_size, "the command failed: %s\n", strerror(-rc));
	return o.succeeded;
}
