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

#include "log.h"

/*
 * Append each input line to the file $0, and reopen the file if logrotate has renamed it. Rotation
 * thus needs no signal and loses no lines. If the new file cannot be opened, keep using the old
 * one.
 */
static char script[] =
	"umask 027; while IFS= read -r line || [ -n \"$line\" ]; do [ \"$0\" -ef /proc/self/fd/1 ] "
	"|| ! { :; } >>\"$0\" || exec >>\"$0\"; printf '%s\\n' \"$line\"; done 2>/dev/null";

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
	char file[QD_PATH_LEN];
	char *argv[] = { (char[]){ "sh" }, (char[]){ "-c" }, script, file, NULL },
	     *env[] = { NULL };
	sigset_t stops;
	int fd;

	(void)setpgid(0, 0);
	if (dup2(input, STDIN_FILENO) < 0)
		return;
	(void)close_range(STDERR_FILENO + 1, ~0u, 0); /* before anything that may hang */
	fd = file_open(path);
	if (fd < 0) {
		log_line_of_child(LOG_WARNING, "log file %s: %s", path, strerror(-fd));
		fd = open("/dev/null", O_WRONLY | O_CLOEXEC);
	}
	/* Disable reopening if another user could replace the file with a symbolic link. */
	(void)snprintf(file, sizeof(file), "%s",
		       dir_writable_by_others(path) ? "/proc/self/fd/1" : path);
	/* Release the daemon's stderr too: it may be a pipe whose reader waits for EOF. */
	if (dup2(fd, STDOUT_FILENO) < 0 || dup2(fd, STDERR_FILENO) < 0)
		return;
	(void)sigemptyset(&stops);
	(void)sigaddset(&stops, SIGTERM);
	(void)sigaddset(&stops, SIGINT);
	(void)sigaddset(&stops, SIGHUP);
	(void)sigprocmask(SIG_SETMASK, &stops, NULL);
	(void)execve("/bin/sh", argv, env);
}
