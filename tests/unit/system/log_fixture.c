/* SPDX-License-Identifier: BSD-3-Clause */
/* See log_fixture.h. */
#include "log_fixture.h"

#include <poll.h>
#include <regex.h>
#include <sys/socket.h>
#include <sys/un.h>

char syslog_path[64], journal_path[64], file_path[64], dump_path[64], blackbox_path[64];
int syslogd;

struct qd_log_config config_default(void)
{
	struct qd_log_config c = { .to_syslog = true,
				   .to_logfile = true,
				   .facility = "local4",
				   .priority = "info",
				   .logfile_priority = "info" };

	(void)snprintf(c.logfile, sizeof(c.logfile), "%s", file_path);
	return c;
}

void init(bool foreground, bool debug)
{
	const struct log_options options = { .foreground = foreground,
					     .debug = debug,
					     .syslog_path = syslog_path,
					     .journal_path = journal_path,
					     .blackbox_path = blackbox_path };

	assert_int_equal(log_init(&options), 0);
}

void apply(void)
{
	const struct qd_log_config c = config_default();

	assert_int_equal(log_apply(&c), 0);
}

void log_setup(void)
{
	struct sockaddr_un a = { .sun_family = AF_UNIX };

	test_after(log_teardown);
	(void)snprintf(syslog_path, sizeof(syslog_path), "%s/devlog", work_dir);
	(void)snprintf(journal_path, sizeof(journal_path), "%s/journal", work_dir);
	(void)snprintf(file_path, sizeof(file_path), "%s/log/qdiskd.log", work_dir);
	(void)snprintf(dump_path, sizeof(dump_path), "%s/dump", work_dir);
	(void)snprintf(blackbox_path, sizeof(blackbox_path), "%s/recorder", work_dir);
	(void)snprintf(a.sun_path, sizeof(a.sun_path), "%s", syslog_path);
	syslogd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	assert_true(syslogd >= 0);
	assert_int_equal(bind(syslogd, (const struct sockaddr *)&a, sizeof(a)), 0);
}

void log_running(void)
{
	log_setup();
	init(false, false);
	apply();
}

void log_teardown(void)
{
	char dir[64];

	log_done();
	(void)close(syslogd);
	/* A writer that is still starting would create the log file again. */
	while (waitpid(-1, NULL, 0) > 0)
		;
	(void)unlink(syslog_path);
	(void)unlink(file_path);
	(void)unlink(dump_path);
	(void)snprintf(dir, sizeof(dir), "%s/log", work_dir);
	(void)rmdir(dir);
}

const char *file_text(const char *needle)
{
	return file_text_with(file_path, needle);
}

const char *syslog_text(void)
{
	static char text[2048];
	ssize_t n = recv(syslogd, text, sizeof(text) - 1, 0);

	text[n > 0 ? n : 0] = '\0';
	return text;
}

const char *syslog_await(void)
{
	struct pollfd p = { .fd = syslogd, .events = POLLIN };

	assert_int_equal(poll(&p, 1, 30000), 1);
	return syslog_text();
}

void assert_like(const char *text, const char *pattern)
{
	regex_t r;

	assert_int_equal(regcomp(&r, pattern, REG_EXTENDED | REG_NOSUB), 0);
	if (regexec(&r, text, 0, NULL, 0) != 0)
		fail_msg("\"%s\" is not like %s", text, pattern);
	regfree(&r);
}
