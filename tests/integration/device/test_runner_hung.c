/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Checks that the command runner does not block if the shell cannot be read from its disk. Needs
 * root, to create a mount namespace.
 */
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <time.h>
#include <unistd.h>

#include "../../unit/test.h"
#include "io/system/runner.h"

static char shell[] = "/tmp/qdisk-shell.XXXXXX";
static enum runner_end end;
static unsigned ends;

static uint64_t now_ms(void)
{
	struct timespec t;

	(void)clock_gettime(CLOCK_BOOTTIME, &t);
	return (uint64_t)t.tv_sec * 1000 + (uint64_t)t.tv_nsec / 1000000;
}

static void remember(void *arg, const struct runner_result *result)
{
	(void)arg;
	end = result->end;
	ends++;
}

/*
 * Replace /bin/sh with a copy on which this process holds a write lease. Any process that opens
 * the copy blocks until the lease is released. Returns the descriptor that holds the lease, or -1.
 */
static int shell_hangs(void)
{
	char command[128];
	int fd = mkstemp(shell);

	(void)snprintf(command, sizeof(command), "cp /bin/sh %s && chmod 755 %s", shell, shell);
	if (fd < 0 || close(fd) < 0 || system(command) != 0)
		return -1;
	if (unshare(CLONE_NEWNS) < 0 || mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0 ||
	    mount(shell, "/bin/sh", NULL, MS_BIND, NULL) < 0)
		return -1;
	fd = open(shell, O_RDWR | O_CLOEXEC);
	return fd < 0 || fcntl(fd, F_SETLEASE, F_WRLCK) < 0 ? -1 : fd;
}

static void clean_up(void)
{
	(void)unlink(shell);
}

TEST(runner_does_not_block_when_loading_the_shell_hangs)
{
	struct runner runner;
	const struct runner_command c = { .shell = "true", .deadline_ms = 300, .done = remember };
	struct pollfd p = { .events = POLLIN };
	int fd;

	if (!test_is_privileged())
		SKIP(NEEDS_PRIVILEGES);
	test_after(clean_up);
	(void)signal(SIGIO, SIG_IGN); /* sent when another process breaks the lease */
	fd = shell_hangs();
	if (fd < 0)
		SKIP("the start of a program cannot be made to hang here");
	assert_int_equal(runner_open(&runner, NULL), 0);
	assert_int_equal(runner_start(&runner, 0, &c, now_ms()), 0);
	p.fd = runner_fd(&runner);
	while (!ends) {
		(void)poll(&p, 1, 1000);
		runner_dispatch(&runner, now_ms());
	}
	assert_int_equal(end, RUNNER_TIMED_OUT);
	assert_true(runner.slot[0].state != RUNNER_IDLE);
	(void)close(fd); /* the shell can start now, and the timed-out command must be killed */
	while (runner.slot[0].state != RUNNER_IDLE) {
		(void)poll(&p, 1, 1000);
		runner_dispatch(&runner, now_ms());
	}
	assert_int_equal(ends, 1);
	runner_close(&runner);
}
