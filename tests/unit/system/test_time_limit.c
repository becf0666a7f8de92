/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the time limits of the programs that the tools run. */
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../test.h"

#include "io/system/time_limit.h"

#define LONG_MS 600000u

#define COMMAND(...) ((const char *const[]){ __VA_ARGS__, NULL })

/* A process in time_limit_run(), and the pipe from its command and that one's descendants. */
struct keeper {
	pid_t pid;
	int output;
};

static struct keeper keeper_start(uint32_t limit_ms, const char *const argv[])
{
	int ends[2];
	pid_t pid;

	is(pipe(ends), 0);
	pid = fork();
	if (pid == 0) {
		(void)signal(SIGTERM, SIG_DFL);
		(void)signal(SIGHUP, SIG_IGN);
		(void)dup2(ends[1], STDOUT_FILENO);
		(void)dup2(ends[1], STDERR_FILENO);
		_exit(time_limit_run(limit_ms, argv));
	}
	assert_true(pid > 0);
	(void)close(ends[1]);
	return (struct keeper){ .pid = pid, .output = ends[0] };
}

/* Return the keeper's status, and check that no process holds the pipe any more. */
static int keeper_end(struct keeper k)
{
	struct pollfd closed = { .fd = k.output };
	int status;

	is(waitpid(k.pid, &status, 0), k.pid);
	is(poll(&closed, 1, 60000), 1);
	(void)close(k.output);
	return status;
}

static int exit_status_of(uint32_t limit_ms, const char *const argv[])
{
	const int status = keeper_end(keeper_start(limit_ms, argv));

	assert_true(WIFEXITED(status));
	return WEXITSTATUS(status);
}

TEST(command_that_ends_in_time_keeps_its_status)
{
	is(exit_status_of(LONG_MS, COMMAND("sh", "-c", "exit 7")), 7);
	is(exit_status_of(LONG_MS, COMMAND("sh", "-c", "kill -KILL $$")), 128 + SIGKILL);
	is(exit_status_of(LONG_MS, COMMAND("/nonexistent")), TIME_LIMIT_NOT_FOUND);
}

TEST(command_that_hangs_is_ended_with_its_descendants)
{
	is(exit_status_of(200, COMMAND("sh", "-c", "trap '' TERM; (setsid sleep 600; :) & wait")),
	   TIME_LIMIT_EXCEEDED);
}

TEST(signal_ends_the_command_and_the_caller_unless_it_is_ignored)
{
	const struct keeper k =
		keeper_start(LONG_MS, COMMAND("sh", "-c", "sleep 600 & echo; wait"));
	char started;
	int status;

	is(read(k.output, &started, 1), 1);
	is(kill(k.pid, SIGHUP), 0);
	is(kill(k.pid, SIGTERM), 0);
	status = keeper_end(k);
	assert_true(WIFSIGNALED(status));
	is(WTERMSIG(status), SIGTERM);
}

TEST(timeout_option_only_raises_the_limits_of_steps)
{
	const uint32_t step_ms = time_limit_ms(COMMAND("pcs"));
	const uint32_t question_ms = time_limit_ms(COMMAND("systemctl", "show"));

	is(setenv(TIME_LIMIT_VARIABLE, "1", 1), 0);
	is(time_limit_ms(COMMAND("pcs")), step_ms);
	is(setenv(TIME_LIMIT_VARIABLE, "900x", 1), 0);
	is(time_limit_ms(COMMAND("pcs")), step_ms);
	is(setenv(TIME_LIMIT_VARIABLE, "900", 1), 0);
	is(time_limit_ms(COMMAND("/usr/sbin/pcs")), 900000);
	is(time_limit_ms(COMMAND("systemctl", "start")), 900000);
	is(time_limit_ms(COMMAND("systemctl", "show")), question_ms);
	is(unsetenv(TIME_LIMIT_VARIABLE), 0);
}

TEST(unlisted_program_has_a_limit)
{
	assert_true(time_limit_ms(COMMAND("unheard-of")) > 0);
}
