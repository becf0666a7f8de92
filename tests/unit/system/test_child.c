/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of how qdiskd/io/system starts threads, child processes and programs, and drops privileges.
 */
#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../test.h"

#include "qd_logmsg.h"
#include "io/system/child.h"
#include "io/system/command_output.h"
#include "io/system/file.h"
#include "io/system/privileges.h"
#include "io/system/thread.h"

#define STACK_BYTES ((size_t)3 << 20)
#define WAIT_MS	    60000

static bool is_blocked(int number)
{
	sigset_t set;

	(void)pthread_sigmask(SIG_BLOCK, NULL, &set);
	return sigismember(&set, number);
}

/* ---- Threads ---- */

static struct {
	int policy;
	struct sched_param param;
	size_t stack_bytes;
	bool blocked;
} seen;

static void *observe(void *arg)
{
	pthread_attr_t attr;

	seen.policy = sched_getscheduler(0);
	(void)sched_getparam(0, &seen.param);
	seen.blocked = is_blocked(SIGTERM) && is_blocked(SIGHUP);
	if (pthread_getattr_np(pthread_self(), &attr) == 0) {
		(void)pthread_attr_getstacksize(&attr, &seen.stack_bytes);
		(void)pthread_attr_destroy(&attr);
	}
	return arg;
}

static void thread_runs(void)
{
	pthread_t thread;
	void *result = NULL;

	memset(&seen, 0, sizeof(seen));
	is(thread_start(STACK_BYTES, observe, &seen, &thread), 0);
	is(pthread_join(thread, &result), 0);
	assert_ptr_equal(result, &seen);
}

static void realtime_ends(void)
{
	(void)sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){ 0 });
}

TEST(thread_has_the_requested_stack_and_only_its_signals_are_blocked)
{
	thread_runs();
	is_between(seen.stack_bytes, STACK_BYTES, 2 * STACK_BYTES);
	assert_true(seen.blocked);
	assert_false(is_blocked(SIGTERM));
}

TEST(thread_inherits_the_realtime_priority_despite_reset_on_fork)
{
	static const int policy[] = { SCHED_RR, SCHED_FIFO };

	test_after(realtime_ends);
	for (unsigned i = 0; i < 2; i++) {
		if (sched_setscheduler(0, policy[i] | SCHED_RESET_ON_FORK,
				       &(struct sched_param){ .sched_priority = 7 }) != 0)
			SKIP(NEEDS_PRIVILEGES);
		thread_runs();
		is(seen.policy, policy[i]);
		is(seen.param.sched_priority, 7);
	}
}

TEST(thread_with_too_small_a_stack_is_not_started)
{
	pthread_t thread;

	is(thread_start(1, observe, NULL, &thread), -EINVAL);
	assert_false(is_blocked(SIGTERM));
}

/* ---- Child processes ---- */

static struct child child;

static void child_ends(void)
{
	child_kill(&child, WAIT_MS);
}

/* Fork a child that exits with the result of the function. */
static void child_runs(int (*function)(void))
{
	const pid_t pid = child_fork(&child);

	if (pid == 0)
		_exit(function());
	test_after(child_ends);
	assert_true(pid > 0);
	is(child.pid, pid);
}

static int returns_seven(void)
{
	return 7;
}

static int never_returns(void)
{
	return pause();
}

TEST(waiting_for_a_child_returns_its_status_and_does_not_reap_it)
{
	child_runs(returns_seven);
	is(child_wait(&child, WAIT_MS), 7);
	is(child_wait(&child, 0), 7);
}

TEST(death_by_a_signal_is_not_an_exit_status)
{
	child_runs(never_returns);
	is(kill(child.pid, SIGKILL), 0);
	is(child_wait(&child, WAIT_MS), -EIO);
}

TEST(killed_child_leaves_neither_a_process_nor_a_descriptor)
{
	struct child before;

	child_runs(never_returns);
	before = child;
	is(child_wait(&child, 1), -ETIMEDOUT);
	child_kill(&child, WAIT_MS);
	is(child.pid, 0);
	is(waitpid(before.pid, NULL, WNOHANG), -1);
	is(fcntl(before.fd, F_GETFD), -1);
}

static void answer(int input, const char *path)
{
	(void)dprintf(input, "%s %s", path, is_blocked(SIGTERM) ? "blocked" : "open");
}

TEST(reader_runs_with_blocked_signals_and_holds_the_only_other_end)
{
	char text[32] = "";
	pid_t pid = 0;
	int status, fd = child_reader(SOCK_SEQPACKET, answer, "path", &pid);

	assert_true(fd >= 0);
	assert_false(is_blocked(SIGTERM));
	is(waitpid(pid, &status, 0), pid);
	is(status, 0);
	assert_true(recv(fd, text, sizeof(text) - 1, MSG_DONTWAIT) > 0);
	assert_string_equal(text, "path blocked");
	is(recv(fd, text, sizeof(text), MSG_DONTWAIT), 0);
	fd_close(&fd);
	is(fd, -1);
}

/* ---- Programs ---- */

static char lines[256];

static void on_line(void *arg, const char *line)
{
	qd_text_add(arg, sizeof(lines), "[%s]", line);
}

TEST(output_is_delivered_by_line_and_the_program_is_reaped)
{
	const char *const argv[] = { "sh", "-c", "echo a; echo; printf b; exit 3", NULL };

	is(command_output_read("sh", argv, on_line, lines), 0);
	assert_string_equal(lines, "[a][][b]");
	is(waitpid(-1, NULL, WNOHANG), -1);
}

TEST(missing_program_is_an_error)
{
	const char *const argv[] = { "/nonexistent", NULL };
	struct command_pipe command;

	is(command_output_read(argv[0], argv, on_line, lines), -ENOENT);
	is(command_pipe_open(argv[0], argv, COMMAND_WRITE, &command), -ENOENT);
	assert_null(command.stream);
	is(command_pipe_close(&command), -1);
}

/* Run a script, send it the input unless that is NULL, and return its exit status. */
static int script_status(enum command_mode mode, const char *script, const char *input)
{
	const char *const argv[] = { "sh", "-c", script, NULL };
	struct command_pipe command;
	int status;

	is(command_pipe_open("sh", argv, mode, &command), 0);
	if (input)
		assert_true(fputs(input, command.stream) >= 0);
	status = command_pipe_close(&command);
	assert_null(command.stream);
	assert_true(WIFEXITED(status));
	return WEXITSTATUS(status);
}

CASE(program_reads_what_the_caller_writes, NULL,
     is(script_status(COMMAND_WRITE, "exit $(cat)", "5"), 5))
CASE(quiet_program_has_neither_input_nor_error_output, NULL,
     is(script_status(COMMAND_READ_QUIET,
		      "[ /dev/stdin -ef /dev/null ] && [ /dev/stderr -ef /dev/null ]", NULL),
	0))

/* ---- Privileges ---- */

#define BIT(capability) (1u << (capability))

static struct __user_cap_data_struct half[2];

static void capabilities_read(void)
{
	struct __user_cap_header_struct head = { .version = _LINUX_CAPABILITY_VERSION_3 };

	(void)syscall(SYS_capget, &head, half);
}

/* Return true if the function leaves this process exactly those of its capabilities in `kept`. */
static bool keeps_only(int (*drop)(void), uint32_t kept)
{
	capabilities_read();
	kept &= half[0].permitted;
	if (drop() != 0)
		return false;
	capabilities_read();
	return half[0].permitted == kept && half[0].effective == kept && !half[1].permitted;
}

static int daemon_drops(void)
{
	return !keeps_only(privileges_drop, BIT(CAP_SYS_BOOT) | BIT(CAP_SYS_NICE) |
						    BIT(CAP_IPC_LOCK) | BIT(CAP_KILL) |
						    BIT(CAP_NET_RAW) | BIT(CAP_DAC_OVERRIDE));
}

static int parser_drops(void)
{
	return !keeps_only(privileges_drop_to_reading, BIT(CAP_DAC_READ_SEARCH)) ||
	       prctl(PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0) != 1;
}

CASE(daemon_keeps_the_documented_capabilities, NULL, child_runs(daemon_drops),
     is(child_wait(&child, WAIT_MS), 0))
CASE(parser_can_only_read_and_regains_nothing, NULL, child_runs(parser_drops),
     is(child_wait(&child, WAIT_MS), 0))
