/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of how the daemon loads its configuration through the helper qdisk-readconf (the reader).
 * They check that the real reader's reply arrives intact, and that a reader that hangs, crashes or
 * sends garbage cannot harm the daemon.
 *
 * The tests need the real reader. They look for it in $QDISK_LIBEXECDIR or, if that is not set, in
 * the parent directories of this test program.
 */

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "../rss.h"
#include "config_fixture.h"

#define LIMIT_MS 2000

static char real_dir[200];

/* Return true if `dir` contains an executable qdisk-readconf. */
static bool is_reader_dir(const char *dir)
{
	char path[300];

	(void)snprintf(path, sizeof(path), "%s/" CONFIG_READER, dir);
	return access(path, X_OK) == 0;
}

static void find_real_dir(void)
{
	const char *given = getenv("QDISK_LIBEXECDIR");
	ssize_t n = readlink("/proc/self/exe", real_dir, sizeof(real_dir) - 1);
	char *slash;

	if (given) {
		(void)snprintf(real_dir, sizeof(real_dir), "%s", given);
		return;
	}
	real_dir[n > 0 ? n : 0] = '\0';
	while ((slash = strrchr(real_dir, '/')) && slash > real_dir) {
		*slash = '\0';
		if (is_reader_dir(real_dir))
			return;
	}
}

/* Replace the reader with this shell script. */
static void fake_reader(const char *script)
{
	char path[128];
	FILE *f;

	(void)snprintf(path, sizeof(path), "%s/" CONFIG_READER, work_dir);
	f = fopen(path, "w");
	assert_non_null(f);
	assert_true(fprintf(f, "#!/bin/sh\n%s\n", script) > 0);
	assert_int_equal(fclose(f), 0);
	assert_int_equal(chmod(path, 0700), 0);
	assert_int_equal(setenv("QDISK_LIBEXECDIR", work_dir, 1), 0);
}

static int load(int deadline_ms)
{
	memset(error, 0, sizeof(error));
	memset(&config, 0xA5, sizeof(config));
	return config_load_within(conf_path, deadline_ms, &config, error, sizeof(error));
}

/*
 * Assert that loading fails with `status` and an error that contains `text`, that `config` is
 * unchanged, and that no child process remains.
 */
static void assert_load_fails(int deadline_ms, int status, const char *text)
{
	const unsigned char *bytes = (const unsigned char *)&config;

	assert_int_equal(load(deadline_ms), status);
	if (!strstr(error, text))
		fail_msg("\"%s\" does not say \"%s\"", error, text);
	assert_int_equal(bytes[0], 0xA5);
	assert_int_equal(memcmp(bytes, bytes + 1, sizeof(config) - 1), 0);
	assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
	assert_int_equal(errno, ECHILD);
}

/* Replace the reader with a script that prints this reply header and then runs `rest`. */
static void fake_answer(const struct config_wire *head, const char *rest)
{
	char script[600] = "printf '";
	const unsigned char *bytes = (const unsigned char *)head;
	size_t used = strlen(script);

	for (size_t i = 0; i < sizeof(*head); i++)
		used += (size_t)snprintf(script + used, sizeof(script) - used, "\\%03o", bytes[i]);
	(void)snprintf(script + used, sizeof(script) - used, "'; %s", rest);
	fake_reader(script);
}

static const struct config_wire good_head = {
	.magic = CONFIG_WIRE_MAGIC,
	.config_size = (uint32_t)sizeof(struct qd_config),
	.status = 0,
};

/* ---- The real reader ---- */

static void real_reader(void)
{
	assert_int_equal(setenv("QDISK_LIBEXECDIR", real_dir, 1), 0);
}

TEST(reader_sends_the_same_config_as_the_parser, real_reader)
{
	assert_int_equal(config_load(conf_path, &config, error, sizeof(error)), 0);
	assert_int_equal(clusterconf_parse(conf_path, &parsed, error, sizeof(error)), 0);
	assert_memory_equal(&config, &parsed, sizeof(config));
	assert_int_equal(config.config_version, 7);
}

/* A process that has read passwords must not dump core, because other users may read the dump. */
TEST(reading_the_config_disables_core_dumps, real_reader)
{
	assert_int_equal(prctl(PR_SET_DUMPABLE, 1, 0, 0, 0), 0);
	assert_int_equal(config_load(conf_path, &config, error, sizeof(error)), 0);
	assert_int_equal(prctl(PR_GET_DUMPABLE, 0, 0, 0, 0), 0);
	assert_int_equal(prctl(PR_SET_DUMPABLE, 1, 0, 0, 0), 0);
	assert_int_equal(clusterconf_parse(conf_path, &parsed, error, sizeof(error)), 0);
	assert_int_equal(prctl(PR_GET_DUMPABLE, 0, 0, 0, 0), 0);
}

CASE(reader_reports_missing_file, real_reader,
     is(config_load("/nonexistent.conf", &config, error, sizeof(error)), -ENOENT),
     assert_string_equal(error, "/nonexistent.conf: cannot read: No such file or directory"))

TEST(reader_passes_on_the_parser_error, real_reader)
{
	char expected[CLUSTERCONF_ERROR_LEN];

	write_bytes("<cluster/>", 10);
	assert_int_equal(clusterconf_parse(conf_path, &parsed, expected, sizeof(expected)),
			 -EINVAL);
	assert_load_fails(LIMIT_MS, -EINVAL, expected);
	write_bytes(good, sizeof(good) - 1);
}

TEST(reader_relative_path_is_made_absolute, real_reader)
{
	char here[256];

	assert_non_null(getcwd(here, sizeof(here)));
	assert_int_equal(chdir(work_dir), 0);
	assert_int_equal(config_load(strrchr(conf_path, '/') + 1, &config, error, sizeof(error)),
			 0);
	assert_string_equal(config.file, conf_path);
	assert_int_equal(chdir(here), 0);
}

TEST(overlong_config_path_is_rejected)
{
	char path[400];

	memset(path, '/', sizeof(path) - 1);
	path[sizeof(path) - 1] = '\0';
	assert_int_equal(config_load(path, &config, error, sizeof(error)), -ENAMETOOLONG);
	has(error, "maximum length is 255 bytes");
}

/* The daemon reloads like this on SIGHUP: it starts the reader and then polls its descriptor. */
TEST(reader_can_be_used_asynchronously, real_reader)
{
	static struct config_reader reader;
	int status;

	assert_int_equal(config_start(&reader, conf_path, error, sizeof(error)), 0);
	while ((status = config_receive(&reader, &config, error, sizeof(error))) == -EAGAIN) {
		struct pollfd p = { .fd = config_fd(&reader), .events = POLLIN };

		assert_int_equal(poll(&p, 1, LIMIT_MS), 1);
	}
	assert_int_equal(status, 0);
	config_stop(&reader);
	config_stop(&reader);
	assert_int_equal(reader.child.pid, 0);
	/*
	 * The reader has been killed. Under a sanitizer it may take longer to exit than
	 * config_stop() waits, so one child may still have to be reaped here.
	 */
	assert_true(waitpid(-1, NULL, 0) == -1 || waitpid(-1, NULL, 0) == -1);
}

/* ---- Missing and misbehaving readers ---- */

CASE(missing_reader_is_reported_with_its_path, NULL,
     is(setenv("QDISK_LIBEXECDIR", "/nonexistent", 1), 0),
     assert_load_fails(LIMIT_MS, -ENOENT, "cannot run /nonexistent/qdisk-readconf"))
CASE(reader_that_hangs_is_killed_at_the_deadline, NULL, fake_reader("exec sleep 1000"),
     assert_load_fails(100, -ETIMEDOUT, "did not reply within 100 ms"))
CASE(reader_that_hangs_in_the_middle_is_killed_at_the_deadline, NULL,
     fake_answer(&good_head, "exec sleep 1000"),
     assert_load_fails(100, -ETIMEDOUT, "did not reply"))

TEST(reader_that_exits_without_full_reply_is_reported)
{
	fake_reader("kill -SEGV $$");
	assert_load_fails(LIMIT_MS, -EPROTO, "exited without a reply");
	fake_reader("exit 0");
	assert_load_fails(LIMIT_MS, -EPROTO, "exited without a reply");
	fake_answer(&good_head, "head -c 1000 /dev/zero");
	assert_load_fails(LIMIT_MS, -EPROTO, "exited without a reply");
}

TEST(reader_of_another_build_is_rejected)
{
	struct config_wire head = good_head;

	fake_reader("exec head -c 1000000 /dev/urandom");
	assert_load_fails(LIMIT_MS, -EPROTO, "different build");
	head.config_size++;
	fake_answer(&head, "exec cat /dev/zero");
	assert_load_fails(LIMIT_MS, -EPROTO, "different build");
}

TEST(reader_with_invalid_status_is_rejected)
{
	static const int32_t wrong[] = { 1, -EAGAIN, -5000, INT32_MIN };

	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
		struct config_wire head = good_head;

		head.status = wrong[i];
		fake_answer(&head, "exec cat /dev/zero");
		assert_load_fails(LIMIT_MS, -EPROTO, "different build");
	}
}

CASE(reader_that_sends_zeros_is_rejected, NULL, fake_answer(&good_head, "exec cat /dev/zero"),
     assert_load_fails(LIMIT_MS, -EPROTO, "sent an invalid"))
CASE(reader_that_sends_random_bytes_is_rejected, NULL,
     fake_answer(&good_head, "exec cat /dev/urandom"),
     assert_load_fails(LIMIT_MS, -EPROTO, "sent an invalid"))

TEST(reader_error_text_arrives_without_control_characters)
{
	struct config_wire head = good_head;

	head.status = -EACCES;
	fake_answer(&head, "printf 'a\\nb\\033[2Jc'");
	assert_load_fails(LIMIT_MS, -EACCES, "a?b?[2Jc");
	assert_string_equal(error, "a?b?[2Jc");
}

static unsigned open_descriptors(void)
{
	unsigned count = 0;

	for (int fd = 0; fd < 256; fd++)
		count += fcntl(fd, F_GETFD) >= 0;
	return count;
}

TEST(reader_leaves_no_descriptor_open)
{
	unsigned before = open_descriptors();

	fake_reader("exec sleep 1000");
	assert_load_fails(10, -ETIMEDOUT, "did not reply");
	assert_int_equal(setenv("QDISK_LIBEXECDIR", "/nonexistent", 1), 0);
	assert_load_fails(LIMIT_MS, -ENOENT, "cannot run");
	assert_int_equal(setenv("QDISK_LIBEXECDIR", real_dir, 1), 0);
	assert_int_equal(config_load(conf_path, &config, error, sizeof(error)), 0);
	assert_int_equal(open_descriptors(), before);
}

static void set_up(void)
{
	find_real_dir();
	if (!is_reader_dir(real_dir))
		fail_msg("no " CONFIG_READER " in $QDISK_LIBEXECDIR or above this test");
	(void)snprintf(conf_path, sizeof(conf_path), "%s/cluster.conf", work_dir);
	good_parse();
}

static void tear_down(void)
{
	char path[128];

	(void)snprintf(path, sizeof(path), "%s/" CONFIG_READER, work_dir);
	(void)unlink(path);
	(void)unlink(conf_path);
}

/*
 * Load the configuration as a reload does. Depending on `i`, the file is valid (odd numbers), the
 * reader is stopped before its reply is read (multiples of 8), or the file is invalid.
 */
static void reload(unsigned i)
{
	static const char invalid[] = "<cluster name=\"c\"><quorumd tko=\"x\"/></cluster>";
	static struct config_reader reader; /* too large for the stack */
	struct pollfd p = { .events = POLLIN };
	int rc = -EAGAIN;

	write_bytes(i % 2 ? good : invalid, strlen(i % 2 ? good : invalid));
	assert_int_equal(config_start(&reader, conf_path, error, sizeof(error)), 0);
	p.fd = config_fd(&reader);
	while (i % 8 && rc == -EAGAIN) {
		assert_int_equal(poll(&p, 1, 20 * LIMIT_MS), 1);
		rc = config_receive(&reader, &config, error, sizeof(error));
	}
	assert_int_equal(rc, i % 8 == 0 ? -EAGAIN : i % 2 ? 0 : -EINVAL);
	config_stop(&reader);
}

/*
 * Run up to three rounds of $QDISK_TEST_RELOADS reloads, and pass if one round adds no resident
 * memory. A leak adds memory in every round. A page that is first touched late, for example by a
 * code path that only a busy machine takes, adds memory only once.
 */
TEST(legacy_33_reloads_do_not_grow_resident_memory)
{
	const unsigned rounds = 3, count = times("QDISK_TEST_RELOADS", 500);
	long before = 0, after = 1;
	unsigned i = 0;

	if (rss_is_unreliable())
		SKIP("memory use cannot be measured in this build");
	assert_int_equal(setenv("QDISK_LIBEXECDIR", real_dir, 1), 0);
	(void)rss_bytes(); /* fault in the memory that the measurement itself needs */
	while (i < 16)
		reload(i++);
	for (unsigned round = 0; round < rounds && after != before; round++) {
		before = rss_bytes();
		for (unsigned end = i + count; i < end; i++)
			reload(i);
		after = rss_bytes();
		print_message("# %u reloads: %ld bytes resident before, %ld after\n", count, before,
			      after);
	}
	assert_true(before > 0);
	assert_int_equal(after, before);
}

int main(void)
{
	return tests_run(set_up, tear_down);
}
