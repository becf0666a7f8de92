/* SPDX-License-Identifier: BSD-3-Clause */
/* See runner_fixture.h. */
#include "runner_fixture.h"

struct runner runner;
struct runner_command command;
struct seen seen;

static void remember(void *arg, const struct runner_result *result)
{
	(void)arg;
	seen.count++;
	seen.last = *result;
	memcpy(seen.output, result->output, result->output_size + 1);
}

void setup(void)
{
	test_after(teardown);
	memset(&seen, 0, sizeof(seen));
	command = (struct runner_command){ .keep_output = true,
					   .deadline_ms = 5000,
					   .done = remember };
	assert_int_equal(runner_open(&runner, "/opt/heuristics"), 0);
}

void turn(unsigned count, unsigned limit_ms)
{
	uint64_t end_ms = now_ms() + limit_ms;
	struct pollfd p = { .fd = runner_fd(&runner), .events = POLLIN };

	while (seen.count < count && now_ms() < end_ms) {
		(void)poll(&p, 1, 20);
		runner_dispatch(&runner, now_ms());
	}
}

static bool all_idle(void)
{
	for (uint32_t i = 0; i < RUNNER_SLOTS; i++)
		if (runner.slot[i].state != RUNNER_IDLE)
			return false;
	return runner.stray_scans == 0;
}

void turn_until_idle(void)
{
	uint64_t end_ms = now_ms() + 5000;
	struct pollfd p = { .fd = runner_fd(&runner), .events = POLLIN };

	while (!all_idle() && now_ms() < end_ms) {
		(void)poll(&p, 1, 20);
		runner_dispatch(&runner, now_ms());
	}
	assert_true(all_idle());
}

void teardown(void)
{
	for (uint32_t i = 0; i < RUNNER_SLOTS; i++)
		runner_cancel(&runner, i);
	turn_until_idle();
	runner_close(&runner);
	assert_true(waitpid(-1, NULL, WNOHANG) == -1 && errno == ECHILD);
}

int command_run(uint32_t slot)
{
	unsigned count = seen.count + 1;
	int got = runner_start(&runner, slot, &command, now_ms());

	assert_true(got >= 0);
	turn(count, command.deadline_ms + 2000);
	assert_int_equal(seen.count, count);
	return got;
}

void shell_run(const char *shell, const char *input, uint32_t deadline_ms)
{
	command.shell = shell;
	command.input = input;
	command.deadline_ms = deadline_ms;
	assert_int_equal(command_run(0), 0);
}
