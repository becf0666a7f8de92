/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Allow only one daemon per node, but let a new daemon start while a dead one is stuck in exit.
 *
 * A file lock normally ends with its process. If a process is killed while its I/O hangs, however,
 * the kernel keeps its descriptors, and thus the lock, until the disk responds. The lock file
 * therefore contains the holder's process ID. If that process is already exiting, the new daemon
 * unlinks the file and locks a new one.
 */
#include "instance_lock.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include "exit_status.h"
#include "process.h"
#include "io/system/file.h"
#include "io/system/log.h"

#define PROCESS_EXITING 0x4u /* PF_EXITING in the flags of /proc/PID/stat */

/* Return the process ID in the lock file, or 0 if none has been written yet. */
static int holder_pid(int fd)
{
	char text[16];
	ssize_t n = pread(fd, text, sizeof(text) - 1, 0);
	long pid;

	if (n <= 0)
		return 0;
	text[n] = '\0';
	pid = strtol(text, NULL, 10);
	return pid > 0 && pid <= INT_MAX ? (int)pid : 0;
}

/* Return true if the process is exiting, and false if it is running or cannot be inspected. */
static bool process_exits(int pid)
{
	char text[512];
	const char *end;
	unsigned flags;
	char state;

	(void)file_read(text, sizeof(text), "/proc/%d/stat", pid);
	end = strrchr(text, ')'); /* the command name before it may contain anything */
	return end && sscanf(end + 1, " %c %*d %*d %*d %*d %*d %u", &state, &flags) == 2 &&
	       (state == 'Z' || state == 'X' || (flags & PROCESS_EXITING));
}

static int file_open(const char *path)
{
	return open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
}

/* Lock the file. Return 0, -EWOULDBLOCK if another daemon is running, or another negative errno. */
static int lock_take(int *ret_fd)
{
	int fd = file_open(INSTANCE_LOCK_FILE);

	if (fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) != 0 && process_exits(holder_pid(fd))) {
		(void)close(fd);
		/* The dead process keeps its lock on the unlinked file. */
		(void)unlink(INSTANCE_LOCK_FILE);
		fd = file_open(INSTANCE_LOCK_FILE);
	}
	if (fd < 0)
		return -errno;
	if (flock(fd, LOCK_EX | LOCK_NB) != 0) {
		int error = -errno;

		(void)close(fd);
		return error;
	}
	*ret_fd = fd;
	return 0;
}

/*
 * Make systemd adopt a manually started daemon as the service's main process. Otherwise systemd
 * would treat the exit of this process as a failure and start the service again.
 */
static void instance_hand_over(void)
{
	int fd = file_open(INSTANCE_LOCK_FILE), pid = fd < 0 ? 0 : holder_pid(fd);
	char text[48];

	(void)snprintf(text, sizeof(text), "READY=1\nMAINPID=%d", pid);
	if (pid)
		(void)process_notify(text);
	if (fd >= 0)
		(void)close(fd);
}

/* This relies on /run being empty after a boot. */
uint64_t instance_first_start_ms(const char *file, uint64_t now_ms)
{
	int fd = open(file, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	char text[24];

	if (fd < 0)
		return file_read(text, sizeof(text), "%s", file) ? strtoull(text, NULL, 10) : 0;
	(void)dprintf(fd, "%llu", (unsigned long long)now_ms); /* an empty file means "unknown" */
	fd_close(&fd);
	return now_ms;
}

int instance_lock(struct instance *instance)
{
	int error, start_fd;

	/* The directory may exist. Any other error is reported when a file is opened in it. */
	(void)mkdir(RUN_DIR, 0755);

	/* Serialize concurrent starts, because lock_take() may replace the lock file. Only root
	 * may open this file, because any user who can open a file can also lock it. */
	start_fd = file_open(RUN_DIR "/start.lock");
	if (start_fd >= 0)
		(void)flock(start_fd, LOCK_EX);
	error = lock_take(&instance->lock_fd);
	if (start_fd >= 0)
		(void)close(start_fd);
	if (error != -EWOULDBLOCK)
		return error;
	puts("QDisk services already running");
	(void)fflush(stdout);
	instance_hand_over();
	exit(EXIT_OK);
}

void instance_write_pid(const struct instance *instance)
{
	char text[16];
	int n = snprintf(text, sizeof(text), "%d\n", (int)getpid());

	/* Without the process ID, a later start cannot tell that this daemon has died. */
	if (ftruncate(instance->lock_fd, 0) != 0 ||
	    pwrite(instance->lock_fd, text, (size_t)n, 0) != n)
		log_line(LOG_WARNING,
			 "cannot write the process ID to the lock file in " RUN_DIR ": %m");
}

void instance_unlock(const struct instance *instance)
{
	/* Unlock explicitly, because the kernel keeps the descriptor open while I/O hangs. */
	(void)flock(instance->lock_fd, LOCK_UN);
}
