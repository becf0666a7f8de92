/* SPDX-License-Identifier: BSD-3-Clause */
/* The child that writes the log file; see log_writer.h. */
#include "log_writer.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "libexec.h"
#include "log.h"

#define SCRIPT "qdisk-log-writer"

static const char *dir_of(const char *path, char dir[QD_PATH_LEN])
{
	(void)snprintf(dir, QD_PATH_LEN, "%s", path);
	return dirname(dir);
}

/* Return true if other users may write to the file's directory and could plant a symbolic link. */
static bool dir_writable_by_others(const char *path)
{
	char dir[QD_PATH_LEN];
	struct stat st;

	return stat(dir_of(path, dir), &st) < 0 || st.st_uid != geteuid() ||
	       (st.st_mode & (S_IWGRP | S_IWOTH));
}

/* Open the log file. Returns its descriptor or a negative errno. */
static int file_open(const char *path)
{
	const int flags = O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOCTTY | O_NONBLOCK;
	char dir[QD_PATH_LEN];
	int fd;

	if (mkdir(dir_of(path, dir), 0755) < 0 && errno != EEXIST)
		return -errno;
	fd = open(path, flags | (dir_writable_by_others(path) ? O_NOFOLLOW : 0), 0640);
	return fd < 0 ? -errno : fd;
}

void log_writer_run(int input, const char *path)
{
	char script[QD_PATH_LEN], file[QD_PATH_LEN];
	char *argv[] = { (char[]){ "sh" }, script, file, NULL }, *env[] = { NULL };
	sigset_t stops;
	int fd;

	(void)setpgid(0, 0);
	if (dup2(input, STDIN_FILENO) < 0)
		return;
	(void)close_range(STDERR_FILENO + 1, ~0u, 0); /* before anything that may hang */
	if (!libexec_path(SCRIPT, script) || access(script, R_OK) != 0) {
		log_line_of_child(LOG_WARNING,
				  "log file %s is not written: " SCRIPT " is not installed", path);
		return;
	}
	fd = file_open(path);
	if (fd < 0) {
		log_line_of_child(LOG_WARNING, "cannot write the log file %s: %s", path,
				  strerror(-fd));
		fd = open("/dev/null", O_WRONLY | O_CLOEXEC);
	}
	/* Disable reopening if another user could replace the file with a symbolic link. */
	(void)snprintf(file, sizeof(file), "%s",
		       dir_writable_by_others(path) ? "/proc/self/fd/1" : path);
	/* Release the daemon's stderr too: it may be a pipe whose reader waits for EOF. */
	if (fd < 0 || dup2(fd, STDOUT_FILENO) < 0 || dup2(fd, STDERR_FILENO) < 0)
		return;
	(void)sigemptyset(&stops);
	(void)sigaddset(&stops, SIGTERM);
	(void)sigaddset(&stops, SIGINT);
	(void)sigaddset(&stops, SIGHUP);
	(void)sigprocmask(SIG_SETMASK, &stops, NULL);
	(void)execve("/bin/sh", argv, env);
}
