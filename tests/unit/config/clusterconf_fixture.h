/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Helpers for the tests of the configuration parser. They write a text to a file, parse that file
 * into a struct qd_config, and check the resulting error message or notices.
 */
#ifndef TEST_CONFIG_CLUSTERCONF_FIXTURE_H
#define TEST_CONFIG_CLUSTERCONF_FIXTURE_H

#include "../test.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "io/config/clusterconf.h"

static struct qd_config config;
static char error[CLUSTERCONF_ERROR_LEN];
static char conf_path[64];

/*
 * Write these bytes to the file conf_path. If conf_path is empty, create an in-memory file first,
 * so that the tests do not wait for a disk.
 */
static inline void write_bytes(const char *bytes, size_t size)
{
	FILE *f;

	if (!*conf_path)
		(void)snprintf(conf_path, sizeof(conf_path), "/proc/self/fd/%d",
			       memfd_create("cluster.conf", MFD_CLOEXEC));
	f = fopen(conf_path, "w");
	assert_non_null(f);
	assert_int_equal(fwrite(bytes, 1, size, f), size);
	assert_int_equal(fclose(f), 0);
}

/*
 * Parse these bytes into `config` and return the parser's status. If parsing fails, assert that
 * `config` is unchanged and that the error is one printable line that begins with the file name.
 */
static inline int parse_bytes(const char *bytes, size_t size)
{
	const unsigned char *bytes_of = (const unsigned char *)&config;
	int status;

	write_bytes(bytes, size);
	memset(&config, 0xA5, sizeof(config));
	memset(error, 0, sizeof(error));
	status = clusterconf_parse(conf_path, &config, error, sizeof(error));
	if (status < 0) {
		assert_int_equal(bytes_of[0], 0xA5);
		assert_int_equal(memcmp(bytes_of, bytes_of + 1, sizeof(config) - 1), 0);
		assert_int_equal(strncmp(error, conf_path, strlen(conf_path)), 0);
		for (const char *c = error; *c; c++)
			assert_true((unsigned char)*c >= ' ' && *c != 0x7f);
	}
	return status;
}

/* Parse `text` as a complete file. */
static inline int parse(const char *text)
{
	return parse_bytes(text, strlen(text));
}

/* Parse `inside` as the content of <cluster>. Its first line is line 2 of the file. */
static inline int parse_inside(const char *inside)
{
	static char text[300000];
	int n = snprintf(text, sizeof(text),
			 "<cluster name=\"c\" config_version=\"1\">\n%s\n</cluster>\n", inside);

	is_between(n, 1, (int)sizeof(text) - 1);
	return parse(text);
}

/*
 * Assert that the parser rejected the file, and that the error names this line and contains all of
 * the given strings. If `line` is 0, the error must not name a line.
 */
#define assert_rejected(status, line, ...) \
	check_rejected(status, line, (const char *const[]){ __VA_ARGS__, NULL })

static inline void check_rejected(int status, unsigned line, const char *const *texts)
{
	char place[96];

	assert_true(status == -EINVAL || status == -EBADMSG);
	(void)snprintf(place, sizeof(place), line ? "%s:%u: " : "%s: ", conf_path, line);
	if (strncmp(error, place, strlen(place)) != 0)
		fail_msg("\"%s\" does not begin with \"%s\"", error, place);
	for (; *texts; texts++) {
		if (!strstr(error, *texts))
			fail_msg("\"%s\" does not say \"%s\"", error, *texts);
	}
}

/* Assert that at least one notice begins with the file name and contains `text`. */
static inline void assert_noticed(const char *text)
{
	for (uint32_t i = 0; i < config.notice_count; i++) {
		if (strstr(config.notice[i].text, text) &&
		    strncmp(config.notice[i].text, conf_path, strlen(conf_path)) == 0)
			return;
	}
	fail_msg("no notice says \"%s\"", text);
}

#endif
