/* SPDX-License-Identifier: BSD-3-Clause */
/* Identification of the process that has a watchdog open, for error messages; see watchdog.h. */
#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "file.h"
#include "qd_format.h"
#include "watchdog.h"

/* The first watchdog has two names. */
static bool same_device(const char *a, const char *b)
{
	static const char first[] = "/dev/watchdog", new_name[] = "/dev/watchdog0";

	return strcmp(strcmp(a, new_name) == 0 ? first : a, strcmp(b, new_name) == 0 ? first : b) ==
	       0;
}

/* Describe the process that owns `fd`, a path of the form "/proc/PID/fd/N". */
static void holder_text(const char *fd, char ret_text[WATCHDOG_HOLDER_LEN])
{
	int pid_length = (int)strcspn(fd + 6, "/");
	char name[32];

	(void)file_read(name, sizeof(name), "/proc/%.*s/comm", pid_length, fd + 6);
	qd_text_clean(name); /* untrusted: a process can choose its own name */
	(void)snprintf(ret_text, WATCHDOG_HOLDER_LEN, "; in use by %s (process %.*s)", name,
		       pid_length, fd + 6);
}

/* Only read the links in /proc, because accessing the files that they point to could hang. */
void watchdog_holder(const char *path, char ret_text[WATCHDOG_HOLDER_LEN])
{
	char target[256];
	glob_t fds = { .gl_pathc = 0 };

	ret_text[0] = '\0';
	(void)glob("/proc/[0-9]*/fd/*", GLOB_NOSORT, NULL, &fds); /* an error leaves it empty */
	for (size_t i = 0; i < fds.gl_pathc && !ret_text[0]; i++) {
		ssize_t n = readlink(fds.gl_pathv[i], target, sizeof(target) - 1);

		target[n > 0 ? n : 0] = '\0';
		if (same_device(target, path))
			holder_text(fds.gl_pathv[i], ret_text);
	}
	globfree(&fds);
}
