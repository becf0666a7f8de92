/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of qdiskd/daemon/status/file.c: readers always see a complete status file, and writing it
 * never blocks the daemon.
 */
#include "status_fixture.h"
#include "io/system/log.h"

static struct status_file f;

static void end(void)
{
	status_file_close(&f);
	teardown();
}

static void begin(void)
{
	setup();
	test_after(end);
	memset(&f, 0, sizeof(f));
}

static void opened(void)
{
	begin();
	assert_int_equal(status_file_open(file_path, &f), 0);
}

/* Publish a snapshot with this node ID, and wait until it appears in the file. */
static void assert_written(uint32_t node_id)
{
	char line[32];

	snapshot.node_id = node_id;
	assert_int_equal(status_file_publish(&f, &snapshot), 0);
	(void)snprintf(line, sizeof(line), "Node ID: %u\n", node_id);
	(void)file_text_with(file_path, line);
}

CASE(status_file_is_written, opened, assert_written(1), assert_written(7), status_file_close(&f),
     status_file_close(&f), is(access(file_path, F_OK), 0))

TEST(legacy_16_readers_never_see_half_a_file, opened)
{
	uint64_t end_ms = now_ms() + 20000; /* the writer process may wait long for a CPU */
	unsigned seen = 0;
	int fd;

	assert_written(1);
	for (int i = 0; i < 3000 || (seen != 3 && now_ms() < end_ms); i++) {
		char text[STATUS_TEXT_MAX];
		ssize_t n;

		snapshot.cycles++;
		snapshot.visible = i % 2 ? 1 : UINT64_MAX;
		(void)status_file_publish(&f, &snapshot);
		fd = open(file_path, O_RDONLY | O_CLOEXEC);
		assert_true(fd >= 0);
		n = read(fd, text, sizeof(text) - 1);
		assert_true(n > 0);
		text[n] = '\0';
		(void)close(fd);
		assert_memory_equal(text, "Time Stamp: ", 12);
		assert_string_equal(text + n - 2, "\n\n");
		seen |= strstr(text, " 64 }") ? 2 : 1;
	}
	assert_int_equal(seen, 3);
}

TEST(legacy_16_fifo_without_reader_never_blocks, begin)
{
	int64_t start_ms = asleep_ms();
	struct stat st;

	assert_int_equal(mkfifo(file_path, 0600), 0);
	assert_int_equal(status_file_open(file_path, &f), 0);
	for (int i = 0; i < 2000; i++)
		(void)status_file_publish(&f, &snapshot);
	assert_true(asleep_ms() - start_ms < 1000);
	status_file_close(&f);
	assert_int_equal(lstat(file_path, &st), 0);
	assert_true(S_ISFIFO(st.st_mode));
}

TEST(legacy_16_fifo_with_slow_reader_never_blocks, begin)
{
	int64_t start_ms = asleep_ms();
	char text[12] = "";
	int fd;

	assert_int_equal(mkfifo(file_path, 0600), 0);
	fd = open(file_path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	assert_int_equal(status_file_open(file_path, &f), 0);
	for (int i = 0; i < 5000; i++)
		(void)status_file_publish(&f, &snapshot);
	assert_true(asleep_ms() - start_ms < 1000);
	for (int i = 0; i < 500 && read(fd, text, sizeof(text)) <= 0; i++)
		(void)usleep(10000);
	assert_memory_equal(text, "Time Stamp: ", 12);
	(void)close(fd);
}

/* SIGSTOP simulates a hanging file system, which would block the writer process in the same way. */
TEST(legacy_16_hanging_file_system_never_blocks, opened)
{
	int64_t start_ms = asleep_ms();
	int r = 0;

	assert_int_equal(kill(f.pid, SIGSTOP), 0);
	for (int i = 0; i < 20000; i++) {
		snapshot.node_id = (uint32_t)i;
		r = status_file_publish(&f, &snapshot);
		assert_true(r == 0 || r == -EAGAIN);
	}
	assert_int_equal(r, -EAGAIN);
	assert_true(asleep_ms() - start_ms < 2000);
	assert_int_equal(kill(f.pid, SIGCONT), 0);
	for (int i = 0; i < 500 && r == -EAGAIN; i++) {
		(void)usleep(10000);
		snapshot.node_id = 99999;
		r = status_file_publish(&f, &snapshot);
	}
	(void)file_text_with(file_path, "Node ID: 99999\n");
}

TEST(status_file_child_that_hangs_is_killed_at_the_next_close, opened)
{
	pid_t hung = f.pid;

	assert_int_equal(kill(hung, SIGSTOP), 0);
	status_file_close(&f);
	assert_int_equal(status_file_open(file_path, &f), 0);
	status_file_close(&f);
	(void)waitpid(hung, NULL, 0);
	assert_int_equal(kill(hung, 0), -1);
}

CASE(status_file_publish_returns_epipe_if_the_writer_was_killed, opened,
     is(kill(f.pid, SIGKILL), 0), is(waitpid(f.pid, NULL, 0), f.pid),
     is(status_file_publish(&f, &snapshot), -EPIPE))
CASE(status_file_writer_survives_sigterm, opened, is(kill(f.pid, SIGTERM), 0), assert_written(1))

/* The writer process logs the error, because even checking the path could block the daemon. */
TEST(status_file_that_cannot_be_written_is_logged, begin)
{
	const struct log_options options = { .foreground = true,
					     .syslog_path = "/none",
					     .blackbox_path = "/none/x" };
	static const struct {
		const char *path, *why;
	} bad[] = {
		{ "", "Invalid argument" },
		{ "/none/status", "No such file or directory" },
		{ "/link", "Invalid argument" },
		{ "/fifo/status", "Not a directory" },
	};
	char path[128], expected[256], line[1024];
	int ends[2], saved = dup(STDERR_FILENO);
	FILE *log;

	(void)snprintf(path, sizeof(path), "%s/link", work_dir);
	assert_int_equal(symlink("/etc/passwd", path), 0);
	(void)snprintf(path, sizeof(path), "%s/fifo", work_dir);
	assert_int_equal(mkfifo(path, 0600), 0);
	assert_int_equal(pipe2(ends, O_CLOEXEC), 0);
	log = fdopen(ends[0], "r");
	assert_non_null(log);
	assert_true(dup2(ends[1], STDERR_FILENO) >= 0);
	assert_int_equal(log_init(&options), 0);
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		(void)snprintf(path, sizeof(path), "%s%s", work_dir, bad[i].path);
		(void)snprintf(expected, sizeof(expected),
			       "qdiskd cannot write status_file %s: %s; quorum is not affected\n",
			       path, bad[i].why);
		assert_int_equal(status_file_open(path, &f), 0);
		assert_int_equal(status_file_publish(&f, &snapshot), 0);
		do
			assert_non_null(fgets(line, sizeof(line), log));
		while (!strstr(line, "status_file")); /* skip libqb's messages about its blackbox */
		has(line, expected);
		status_file_close(&f);
	}
	log_done();
	assert_true(dup2(saved, STDERR_FILENO) >= 0);
	(void)close(saved);
	(void)close(ends[1]);
	(void)fclose(log);
}

TEST(status_file_writer_does_not_follow_symlinks, opened)
{
	char victim[128], beside[128];
	struct stat st;

	(void)snprintf(victim, sizeof(victim), "%s/victim", work_dir);
	(void)snprintf(beside, sizeof(beside), "%s.new", file_path);
	assert_int_equal(symlink(victim, beside), 0);
	assert_written(1);
	assert_int_equal(lstat(file_path, &st), 0);
	assert_true(S_ISREG(st.st_mode));
	assert_int_equal(unlink(file_path), 0);
	assert_int_equal(symlink(victim, file_path), 0);
	assert_int_equal(status_file_publish(&f, &snapshot), 0);
	status_file_close(&f);
	while (waitpid(-1, NULL, 0) > 0)
		;
	assert_int_equal(access(victim, F_OK), -1);
}

TEST(status_file_dash_is_standard_output, begin)
{
	int ends[2], saved;
	char text[12];

	(void)fflush(stdout);
	saved = dup(STDOUT_FILENO);
	assert_int_equal(pipe2(ends, O_CLOEXEC), 0);
	assert_true(dup2(ends[1], STDOUT_FILENO) >= 0);
	assert_int_equal(status_file_open("-", &f), 0);
	assert_true(dup2(saved, STDOUT_FILENO) >= 0);
	(void)close(saved);
	(void)close(ends[1]);
	assert_int_equal(status_file_publish(&f, &snapshot), 0);
	assert_int_equal(read(ends[0], text, sizeof(text)), sizeof(text));
	assert_memory_equal(text, "Time Stamp: ", 12);
	(void)close(ends[0]);
}
