/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of runner.c with real processes. A command must start in a clean state (environment,
 * descriptors, signals, scheduling), and none of its descendants may outlive it.
 */
#include "runner_fixture.h"

#include <fcntl.h>
#include <sched.h>

/*
 * Wait until the runner is idle. Then assert that the file `name` lists `count` PIDs, one per line,
 * and that none of these processes exists.
 */
static void assert_gone(const char *name, unsigned count)
{
	char path[128];
	unsigned found = 0;
	FILE *f;
	int pid;

	turn_until_idle();
	(void)snprintf(path, sizeof(path), "%s/%s", work_dir, name);
	f = fopen(path, "re");
	assert_non_null(f);
	while (fscanf(f, "%d", &pid) == 1) {
		found++;
		assert_int_equal(kill(pid, 0), -1);
		assert_int_equal(errno, ESRCH);
	}
	(void)fclose(f);
	assert_int_equal(found, count);
	assert_int_equal(unlink(path), 0);
}

TEST(legacy_29_timed_out_command_is_killed_with_its_group, setup)
{
	char shell[512];
	uint64_t start_ms = now_ms();

	(void)snprintf(
		shell, sizeof(shell),
		"trap '' TERM INT HUP; cd %s; echo $$ >group; "
		"for i in 1 2 3; do (trap '' TERM; sh -c 'echo $$ >>group; sleep 60'; :) & done; "
		"wait",
		work_dir);
	shell_run(shell, NULL, 2000); /* a busy machine needs a second to start them all */
	assert_int_equal(seen.last.end, RUNNER_TIMED_OUT);
	is_between(seen.last.took_ms, 2000, 20000);
	assert_true(now_ms() - start_ms < 30000); /* well below the 60 s that they sleep */
	assert_gone("group", 4);
}

TEST(runner_setsid_child_of_a_timed_out_command_is_killed, setup)
{
	char shell[512];

	(void)snprintf(shell, sizeof(shell),
		       "cd %s; setsid sh -c 'echo $$ >>away; (setsid sh -c \"echo \\$\\$ >>away; "
		       "sleep 60\") & sleep 60' & sleep 60",
		       work_dir);
	shell_run(shell, NULL, 2000); /* a busy machine needs time to start them all */
	assert_int_equal(seen.last.end, RUNNER_TIMED_OUT);
	assert_gone("away", 2);
}

TEST(runner_kills_processes_left_behind_by_a_command, setup)
{
	char shell[512];

	(void)snprintf(shell, sizeof(shell),
		       "cd %s; sh -c 'echo $$ >>left; exec sleep 60' & "
		       "setsid -f sh -c 'echo $$ >>left; exec sleep 60'; "
		       "until [ \"$(wc -l <left)\" = 2 ]; do :; done",
		       work_dir);
	shell_run(shell, NULL, 5000);
	assert_int_equal(seen.last.end, RUNNER_EXITED);
	assert_int_equal(seen.last.code, 0);
	assert_gone("left", 2);
}

TEST(runner_does_not_kill_other_children_of_the_daemon, setup)
{
	int status;
	pid_t pid = fork();

	if (pid == 0) {
		(void)sleep(30);
		_exit(0);
	}
	shell_run("exit 0", NULL, 5000);
	turn_until_idle();
	assert_int_equal(waitpid(pid, &status, WNOHANG), 0);
	assert_int_equal(kill(pid, SIGKILL), 0);
	assert_int_equal(waitpid(pid, &status, 0), pid);
}

TEST(runner_environment_is_clean, setup)
{
	static const char *const env[] = { "QDISK_NODE=3", NULL };

	command.shell = "env | grep -v -e ^PWD= -e ^_= | sort; pwd";
	command.env = env;
	(void)setenv("LD_LIBRARY_PATH", "/nowhere", 1);
	assert_int_equal(command_run(1), 1);
	(void)unsetenv("LD_LIBRARY_PATH");
	assert_string_equal(seen.output, "PATH=/usr/sbin:/usr/bin:/sbin:/bin:/opt/heuristics\n"
					 "QDISK_NODE=3\n/\n");
}

TEST(runner_descriptors_of_the_daemon_are_not_inherited, setup)
{
	int fd = open("/dev/null", O_RDONLY); /* NOLINT: without O_CLOEXEC on purpose */

	shell_run("ls /proc/$$/fd; :", NULL, 5000);
	assert_string_equal(seen.output, "0\n1\n2\n");
	(void)close(fd);
}

TEST(runner_signals_are_default_and_unblocked, setup)
{
	unsigned long blocked, ignored;
	sigset_t all, old;

	(void)sigfillset(&all);
	(void)sigprocmask(SIG_SETMASK, &all, &old);
	(void)signal(SIGPIPE, SIG_IGN);
	shell_run("grep -E 'SigBlk|SigIgn' /proc/self/status", NULL, 5000);
	(void)signal(SIGPIPE, SIG_DFL);
	(void)sigprocmask(SIG_SETMASK, &old, NULL);
	assert_int_equal(sscanf(seen.output, "SigBlk: %lx SigIgn: %lx", &blocked, &ignored), 2);
	assert_int_equal(blocked, 0);
	assert_int_equal(ignored & ~0x180000000ul, 0); /* the C library reserves signals 32, 33 */
}

TEST(runner_oom_score_is_normal, setup)
{
	FILE *f = fopen("/proc/self/oom_score_adj", "r+e");

	assert_non_null(f);
	(void)fputs("500", f);
	assert_int_equal(fflush(f), 0);
	shell_run("cat /proc/self/oom_score_adj", NULL, 5000);
	rewind(f);
	(void)fputs("0", f);
	(void)fclose(f);
	assert_string_equal(seen.output, "0\n");
}

TEST(runner_scheduling_is_normal_without_reset_on_fork, setup)
{
	struct sched_param rr = { .sched_priority = 1 }, other = { .sched_priority = 0 };

	if (sched_setscheduler(0, SCHED_RR, &rr) < 0)
		SKIP(NEEDS_PRIVILEGES);
	shell_run("cut -d' ' -f18,19,41 /proc/self/stat", NULL, 5000);
	assert_int_equal(sched_setscheduler(0, SCHED_OTHER, &other), 0);
	assert_string_equal(seen.output, "20 0 0\n"); /* priority, nice, policy */
}

TEST(runner_kills_canceled_command_without_callback, setup)
{
	char shell[128], path[128];

	command.shell = shell;
	command.deadline_ms = 60000;
	(void)snprintf(shell, sizeof(shell), "cd %s; echo $$ >new; mv new cancelled; sleep 60",
		       work_dir);
	(void)snprintf(path, sizeof(path), "%s/cancelled", work_dir);
	assert_int_equal(runner_start(&runner, 2, &command, now_ms()), 2);
	for (int i = 0; i < 500 && access(path, F_OK) < 0; i++)
		turn(1, 10);
	runner_cancel(&runner, 2);
	assert_gone("cancelled", 1);
	assert_int_equal(seen.count, 0);
}
