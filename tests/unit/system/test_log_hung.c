/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of log.c with destinations that stop accepting messages. Logging must never block on
 * syslog, the log file or a terminal, must report how many lines were lost, and must not allocate.
 */
#include "log_fixture.h"

#include <fcntl.h>
#include <malloc.h>
#include <signal.h>
#include <stdlib.h>

TEST(log_drops_and_counts_lines_if_syslog_is_stalled, log_setup)
{
	int64_t start_ms = asleep_ms();
	unsigned received = 0;

	init(false, false);
	for (int i = 0; i < 20000; i++)
		log_line(LOG_INFO, "line %d", i);
	assert_true(asleep_ms() - start_ms < 2000);
	while (*syslog_text())
		received++;
	is_between(received, 1, 19999);
	log_line(LOG_INFO, "daemon is back");
	assert_like(syslog_text(), "\\([0-9]+ lines lost\\) daemon is back$");
	log_line(LOG_INFO, "all is well");
	assert_like(syslog_text(), "\\]: all is well$");
}

CASE(log_reconnects_after_syslog_restarts, log_setup, init(false, false), (void)close(syslogd),
     (void)unlink(syslog_path), log_line(LOG_INFO, "nobody there"), log_setup(),
     log_line(LOG_INFO, "welcome back"),
     assert_like(syslog_text(), "\\(1 lines lost\\) welcome back$"))

/* Return the PID of the log file's writer, which is the only child of this process. */
static pid_t writer_pid(void)
{
	char path[64];
	int pid = 0;
	FILE *f;

	(void)snprintf(path, sizeof(path), "/proc/self/task/%d/children", (int)getpid());
	f = fopen(path, "re");
	assert_non_null(f);
	assert_int_equal(fscanf(f, "%d", &pid), 1);
	(void)fclose(f);
	return pid;
}

/* SIGSTOP simulates a hung file system, which would block the writer in write(2). */
TEST(log_drops_and_counts_lines_if_file_system_hangs, log_running)
{
	int64_t start_ms;
	pid_t writer;

	writer = writer_pid();
	assert_int_equal(kill(writer, SIGSTOP), 0);
	start_ms = asleep_ms();
	for (int i = 0; i < 20000; i++)
		log_line(LOG_INFO, "line %d", i);
	start_ms = asleep_ms() - start_ms;
	/* Resume the writer first: if the next assertion failed, the teardown would hang. */
	assert_int_equal(kill(writer, SIGCONT), 0);
	assert_true(start_ms < 2000);
	(void)file_text("line 0\n");
	while (*syslog_text())
		;
	for (int i = 0; i < 500; i++) { /* give the writer time to drain its backlog */
		log_line(LOG_INFO, "moving again");
		(void)usleep(1000);
	}
	assert_like(file_text("moving again"), "lines lost\\) moving again\n");
}

TEST(log_survives_killed_writer_and_reload_restarts_it, log_running)
{
	assert_int_equal(kill(writer_pid(), SIGKILL), 0);
	assert_true(waitpid(-1, NULL, 0) > 0);
	log_line(LOG_INFO, "lost in the file"); /* must not raise SIGPIPE */
	has(syslog_text(), "lost in the file");
	apply();
	log_line(LOG_INFO, "writer is back");
	(void)file_text("writer is back");
}

TEST(log_writer_ignores_sigterm_and_exits_with_the_daemon, log_running)
{
	pid_t writer;

	writer = writer_pid();
	assert_int_equal(kill(writer, SIGTERM), 0); /* systemd signals every process of a service */
	log_line(LOG_INFO, "last words");
	log_done();
	(void)waitpid(writer, NULL, 0);
	assert_int_equal(kill(writer, 0), -1);
	(void)file_text("last words");
	init(false, false); /* log_teardown() calls log_done() again */
}

TEST(log_never_blocks_if_stderr_is_a_full_pipe, log_setup)
{
	int ends[2], saved = dup(STDERR_FILENO);
	int64_t start_ms = asleep_ms();
	char text[4096];
	ssize_t n;

	assert_int_equal(pipe2(ends, O_CLOEXEC), 0);
	assert_true(dup2(ends[1], STDERR_FILENO) >= 0);
	init(true, false);
	for (int i = 0; i < 5000; i++)
		log_line(LOG_INFO, "line %d", i);
	assert_true(dup2(saved, STDERR_FILENO) >= 0);
	assert_true(asleep_ms() - start_ms < 2000);
	n = read(ends[0], text, sizeof(text) - 1);
	text[n > 0 ? n : 0] = '\0';
	assert_like(text, "^[A-Z][a-z]{2} [0-9]{2} [0-9:]{8} qdiskd line 0\n");
	(void)close(ends[0]);
	(void)close(ends[1]);
	(void)close(saved);
}

/* The terminal is never read, so eventually its buffer has room for only part of a line. */
TEST(log_never_blocks_if_stderr_is_a_full_terminal, log_setup)
{
	int master = posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC), saved = dup(STDERR_FILENO), slave;

	assert_int_equal(grantpt(master), 0);
	assert_int_equal(unlockpt(master), 0);
	slave = open(ptsname(master), O_WRONLY | O_NOCTTY | O_CLOEXEC);
	assert_true(dup2(slave, STDERR_FILENO) >= 0);
	(void)alarm(60); /* kills the test if logging blocks */
	init(true, false);
	for (int i = 0; i < 5000; i++)
		log_line(LOG_INFO, "line %d", i);
	(void)alarm(0);
	assert_true(dup2(saved, STDERR_FILENO) >= 0);
	(void)close(slave);
	(void)close(master);
	(void)close(saved);
}

TEST(log_lines_allocate_nothing, log_setup)
{
	size_t before;

	init(false, true);
	apply();
	log_line(LOG_INFO, "warm up");
	log_line(LOG_DEBUG, "warm up");
	before = mallinfo2().uordblks;
	for (int i = 0; i < 1000; i++)
		log_line(i % 2 ? LOG_DEBUG : LOG_INFO, "line %d", i);
	assert_int_equal(mallinfo2().uordblks, before);
}

TEST(legacy_33_reloads_keep_memory_flat, log_setup)
{
	struct qd_log_config c = config_default();
	size_t before = 0;

	c.to_logfile = false;
	init(false, false);
	for (int i = 0; i < 10000; i++) {
		if (i == 10)
			before = mallinfo2().uordblks;
		assert_int_equal(log_apply(&c), 0);
		(void)log_debug_toggle();
	}
	assert_true(mallinfo2().uordblks <= before + 1024);
}
