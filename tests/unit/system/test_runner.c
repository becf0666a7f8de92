/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of runner.c with real processes: exit statuses, input and output, and resource limits. */
#include "runner_fixture.h"

#include <sys/resource.h>

TEST(runner_reports_exit_status, setup)
{
	shell_run("exit 0", NULL, 5000);
	assert_int_equal(seen.last.end, RUNNER_EXITED);
	assert_int_equal(seen.last.code, 0);
	shell_run("exit 3", NULL, 5000);
	assert_int_equal(seen.last.code, 3);
	shell_run("if then fi", NULL, 5000);
	assert_int_equal(seen.last.end, RUNNER_EXITED);
	assert_int_equal(seen.last.code, 2);
}

CASE(runner_command_killed_by_signal_is_reported, setup, shell_run("kill -USR1 $$", NULL, 5000),
     is(seen.last.end, RUNNER_SIGNALED), is(seen.last.code, SIGUSR1))
CASE(runner_reports_missing_program_as_exit_127, setup, command.agent = "fence_of_nobody",
     is_between(command_run(RUNNER_ANY), RUNNER_HEURISTICS, RUNNER_SLOTS - 1),
     is(seen.last.end, RUNNER_EXITED), is(seen.last.code, 127),
     has(seen.output, "fence_of_nobody: not found"))
CASE(runner_finds_program_in_path_and_reports_its_status, setup, command.agent = "id",
     (void)command_run(RUNNER_ANY), is(seen.last.end, RUNNER_EXITED), is(seen.last.code, 0),
     has(seen.output, "uid="))

static int start(uint32_t slot)
{
	return runner_start(&runner, slot, &command, now_ms());
}

TEST(runner_rejects_invalid_command, setup)
{
	char long_text[RUNNER_SHELL_MAX + 10];

	memset(long_text, 'x', sizeof(long_text) - 1);
	long_text[sizeof(long_text) - 1] = '\0';
	command.shell = long_text;
	assert_int_equal(start(0), -E2BIG);
	command.shell = NULL;
	assert_int_equal(start(0), -EINVAL);
	command.agent = "-x";
	assert_int_equal(start(RUNNER_ANY), -EINVAL);
	command.agent = "";
	assert_int_equal(start(RUNNER_ANY), -EINVAL);
	command.agent = "true";
	command.shell = "true";
	assert_int_equal(start(0), -EINVAL);
	command.agent = NULL;
	assert_int_equal(start(RUNNER_HEURISTICS), -EINVAL);
	command.deadline_ms = 0;
	assert_int_equal(start(0), -EINVAL);
	assert_int_equal(seen.count, 0);
}

static uint64_t own_cpu_ms(void)
{
	struct rusage u;

	(void)getrusage(RUSAGE_SELF, &u);
	return (uint64_t)(u.ru_utime.tv_sec + u.ru_stime.tv_sec) * 1000 +
	       (uint64_t)(u.ru_utime.tv_usec + u.ru_stime.tv_usec) / 1000;
}

TEST(legacy_29_command_that_floods_its_output_uses_little_daemon_cpu, setup)
{
	uint64_t before_ms = own_cpu_ms();
	shell_run("yes 0123456789", NULL, 1000);
	assert_int_equal(seen.last.end, RUNNER_TIMED_OUT);
	assert_int_equal(seen.last.output_size, RUNNER_TAIL);
	has(seen.output, "\n0123456789\n");
	assert_true(own_cpu_ms() - before_ms < 200);
}

TEST(runner_output_tail_is_its_last_512_bytes, setup)
{
	shell_run("seq 1 30000; echo end >&2", NULL, 20000);
	assert_int_equal(seen.last.end, RUNNER_EXITED);
	assert_int_equal(seen.last.output_size, RUNNER_TAIL);
	assert_string_equal(seen.output + RUNNER_TAIL - 10, "30000\nend\n");
	shell_run("printf 'one '; printf two >&2", NULL, 5000);
	assert_string_equal(seen.output, "one two");
}

TEST(runner_sends_unwanted_output_to_dev_null, setup)
{
	command.shell = "exec test /dev/fd/1 -ef /dev/null -a "
			"/dev/fd/2 -ef /dev/null -a /dev/fd/0 -ef /dev/null";
	command.keep_output = false;
	assert_int_equal(command_run(31), 31);
	assert_int_equal(seen.last.code, 0);
	assert_int_equal(seen.last.output_size, 0);
}

TEST(runner_delivers_complete_input_followed_by_eof, setup)
{
	static char text[200001];

	memset(text, 'k', sizeof(text) - 1);
	shell_run("wc -c", text, 5000);
	assert_string_equal(seen.output, "200000\n");
	shell_run("cat", "action=off\nport=1\n", 5000);
	assert_string_equal(seen.output, "action=off\nport=1\n");
	shell_run("exit 0", text, 5000); /* a command that ignores its input must not block us */
	assert_int_equal(seen.last.code, 0);
	shell_run("wc -c", NULL, 5000);
	assert_string_equal(seen.output, "0\n");
}

TEST(legacy_29_runner_runs_32_heuristics_and_64_agents_concurrently, setup)
{
	command.shell = "sleep 0.2; exit 7";
	command.deadline_ms = 20000;
	for (uint32_t i = 0; i < RUNNER_HEURISTICS; i++)
		assert_int_equal(start(i), (int)i);
	assert_int_equal(start(5), -EBUSY);
	command.shell = "sleep 1; exit 7";
	for (uint32_t i = 0; i < RUNNER_AGENTS; i++)
		assert_true(start(RUNNER_ANY) >= 0);
	command.shell = "sleep 60";
	if (runner.slot[RUNNER_HEURISTICS].state != RUNNER_IDLE)
		assert_int_equal(start(RUNNER_ANY), -ENOBUFS);
	turn(RUNNER_SLOTS, 20000);
	assert_int_equal(seen.count, RUNNER_SLOTS);
	assert_int_equal(seen.last.code, 7);
	turn_until_idle();
}

static void chain(void *arg, const struct runner_result *result)
{
	(void)arg;
	assert_int_equal(result->code, 4);
	command.shell = "echo second";
	assert_int_equal(start(result->slot), (int)result->slot);
}

TEST(runner_callback_starts_the_next_in_the_same_slot, setup)
{
	struct runner_command first = { .shell = "exit 4", .deadline_ms = 5000, .done = chain };

	assert_int_equal(runner_start(&runner, 9, &first, now_ms()), 9);
	turn(1, 5000);
	assert_string_equal(seen.output, "second\n");
}

/* The limit leaves room for the input file, but not for the two ends of the output pipe. */
TEST(runner_start_that_runs_out_of_descriptors_leaks_none, setup)
{
	struct rlimit usual, low;
	unsigned before;
	int lowest_free, rc;

	shell_run("exit 0", "text", 5000); /* the first command starts the spawning thread */
	turn_until_idle();
	before = descriptor_count();
	lowest_free = dup(STDERR_FILENO);
	is(close(lowest_free), 0);
	is(getrlimit(RLIMIT_NOFILE, &usual), 0);
	low = (struct rlimit){ .rlim_cur = (rlim_t)lowest_free + 1, .rlim_max = usual.rlim_max };
	is(setrlimit(RLIMIT_NOFILE, &low), 0);
	rc = start(0);
	is(setrlimit(RLIMIT_NOFILE, &usual), 0);
	is(rc, -EMFILE);
	assert_true(descriptor_count() <= before);
}

TEST(runner_many_runs_leak_neither_descriptors_nor_zombies, setup)
{
	unsigned before;

	shell_run("exit 0", NULL, 5000); /* the first command starts the spawning thread */
	before = descriptor_count();
	for (int i = 0; i < 100; i++) {
		shell_run(i % 2 ? "exit 0" : "sleep 9", "text", i % 2 ? 5000 : 5);
		for (int n = 0; (runner.slot[0].state != RUNNER_IDLE) && n < 500; n++)
			turn(seen.count + 1, 10);
	}
	turn_until_idle();
	assert_true(descriptor_count() <= before);
	assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
}

TEST(runner_descriptor_is_not_readable_when_idle, setup)
{
	struct pollfd p = { .fd = runner_fd(&runner), .events = POLLIN };

	shell_run("exit 0", NULL, 5000);
	turn_until_idle();
	assert_int_equal(poll(&p, 1, 300), 0);
}

/*
 * A child that the daemon has just forked holds copies of all its descriptors. If the runner only
 * closed the pidfd of a finished command, that copy would keep the runner's descriptor readable.
 */
TEST(runner_is_quiet_after_a_command_whose_pidfd_has_a_copy, setup)
{
	struct pollfd events = { .fd = runner_fd(&runner), .events = POLLIN };
	int copy;

	command.shell = "exec sleep 60";
	command.deadline_ms = 60000;
	assert_int_equal(start(0), 0);
	while (runner.slot[0].pid == 0) {
		assert_int_equal(poll(&events, 1, 20000), 1);
		runner_dispatch(&runner, now_ms());
	}
	copy = dup(runner.slot[0].pid_fd);
	assert_true(copy >= 0);
	runner_cancel(&runner, 0);
	turn_until_idle();
	runner_dispatch(&runner, now_ms());
	assert_int_equal(poll(&events, 1, 0), 0);
	(void)close(copy);
}
