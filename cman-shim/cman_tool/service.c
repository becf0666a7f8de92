/* SPDX-License-Identifier: BSD-3-Clause */
/* cman_tool: start and stop corosync and qdiskd on this node. */
#include "cman_tool.h"

#include <dirent.h>
#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "io/system/file.h"
#include "io/system/pidfd.h"

#define SEARCH_ALSO ":/usr/local/sbin:/usr/sbin:/sbin:/usr/local/bin:/usr/bin:/bin"

/*
 * At startup, qdiskd may watch the quorum disk for two intervals of up to 60 s each, to detect
 * nodes that write heartbeats with other timings. corosync needs only about a second.
 */
#define START_LIMIT_MS 150000
/*
 * A clean shutdown of qdiskd takes at most 5 s. After 10 s, qdiskd is blocked in the kernel on an
 * unresponsive quorum disk, and has long since withdrawn its vote.
 */
#define STOP_LIMIT_MS	10000
#define RELOAD_LIMIT_MS 70000

/* ---- The process ---- */

/*
 * Return true if the process is the given service. Any process can take that name, so its real user
 * must also be root.
 */
static bool is_service(int pid, const char *program)
{
	char text[1024], name[32];
	int length = snprintf(name, sizeof(name), "Name:\t%s\n", program);

	return file_read(text, sizeof(text), "/proc/%d/status", pid) &&
	       strncmp(text, name, (size_t)length) == 0 && strstr(text, "\nUid:\t0\t");
}

/*
 * The PID may have been reused. The process is therefore verified after the pidfd has been opened,
 * because a pidfd always refers to the same process.
 */
int cman_tool_service_find(const char *program)
{
	char text[32];
	int fd, pid;

	if (!file_read(text, sizeof(text), "/run/%s.pid", program))
		return -ESRCH;
	pid = (int)strtol(text, NULL, 10);
	fd = pid > 0 ? pidfd_of(pid) : -1;
	if (fd < 0)
		return -ESRCH;
	if (is_service(pid, program))
		return fd;
	(void)close(fd);
	return -ESRCH;
}

bool cman_tool_service_runs(const char *program)
{
	int fd = cman_tool_service_find(program);

	if (fd >= 0)
		(void)close(fd);
	return fd >= 0;
}

bool cman_tool_pacemaker_runs(void)
{
	DIR *processes = opendir("/proc");
	bool found = false;

	if (!processes)
		return false;
	for (const struct dirent *e; !found && (e = readdir(processes));)
		found = is_service((int)strtol(e->d_name, NULL, 10), "pacemakerd");
	(void)closedir(processes);
	return found;
}

int cman_tool_service_await_end(int pidfd, int limit_ms)
{
	struct pollfd p = { .fd = pidfd, .events = POLLIN };

	return poll(&p, 1, limit_ms) > 0 ? 0 : -ETIMEDOUT;
}

/* ---- Programs ---- */

/*
 * Set PATH so that programs are searched for first in this program's directory, which holds them in
 * both a build tree and an installation; then in the inherited PATH; then in the system
 * directories.
 */
static int search_here_first(void)
{
	const char *path = getenv("PATH");
	char self[PATH_MAX], all[2 * PATH_MAX];
	ssize_t n = readlink("/proc/self/exe", self, sizeof(self) - 1);

	if (n < 0)
		return -errno;
	self[n] = '\0';
	/* an empty part of PATH would mean the current directory */
	n = snprintf(all, sizeof(all), "%s%s%s" SEARCH_ALSO, dirname(self),
		     path && path[0] ? ":" : "", path ? path : "");
	if (n < 0 || (size_t)n >= sizeof(all))
		return -ENAMETOOLONG;
	return setenv("PATH", all, 1) == 0 ? 0 : -errno;
}

/*
 * Run a program with up to two arguments, and wait for it to exit. It inherits stdout and stderr.
 * Return 0; -ECANCELED if it failed, in which case it has printed its own error; -ETIMEDOUT if it
 * is still running; or another negative errno.
 */
static int run_program(const struct cman_tool_options *o, int limit_ms, const char *program,
		       const char *first, const char *second)
{
	const char *const argv[] = { program, first, second, NULL };
	int fd, status, error = search_here_first();
	pid_t pid;

	if (o->debug)
		cman_tool_note("running %s %s", program, first ? first : "");
	(void)fflush(stdout); /* print our own output before the program's */
	if (!error)
		error = -posix_spawnp(&pid, program, NULL, NULL, (char *const *)argv, environ);
	if (error)
		return error;
	fd = pidfd_of(pid);
	error = fd < 0 ? -errno : cman_tool_service_await_end(fd, limit_ms);
	if (fd >= 0)
		(void)close(fd);
	if (!error && waitpid(pid, &status, 0) != pid)
		error = -errno;
	return error || status == 0 ? error : -ECANCELED;
}

static bool systemd_runs(void)
{
	return access("/run/systemd/system", F_OK) == 0;
}

static int report(const char *what, const char *program, int error)
{
	if (error)
		cman_tool_note("cannot %s %s: %s", what, program,
			       error == -ECANCELED ? "see the messages above, or its log"
						   : strerror(-error));
	return error;
}

int cman_tool_service_start(const struct cman_tool_options *o, const char *program)
{
	return report("start", program,
		      systemd_runs() ? run_program(o, START_LIMIT_MS, "systemctl", "start", program)
				     : run_program(o, START_LIMIT_MS, program, NULL, NULL));
}

int cman_tool_service_stop(const struct cman_tool_options *o, const char *program)
{
	int fd, error = 0;

	if (systemd_runs())
		error = run_program(o, START_LIMIT_MS, "systemctl", "stop", program);
	fd = error ? -1 : cman_tool_service_find(program); /* it may run without a systemd unit */
	if (fd < 0)
		return report("stop", program, error);
	if (o->debug)
		cman_tool_note("sending signal %d to %s", SIGTERM, program);
	if (pidfd_kill(fd, SIGTERM) != 0 && errno != ESRCH)
		error = -errno;
	if (!error)
		error = cman_tool_service_await_end(fd, STOP_LIMIT_MS);
	(void)close(fd);
	return report("stop", program, error);
}

bool cman_tool_disk_is_usable(const struct cman_tool_options *o)
{
	const int error = run_program(o, START_LIMIT_MS, "qdiskd", "-t", "-n");

	return error != -ECANCELED && report("run", "qdiskd", error) == 0;
}

static bool device_is_registered(cman_handle_t handle, const void *unused)
{
	cman_qdev_info_t device;

	(void)unused;
	return cman_get_quorum_device(handle, &device) == 0;
}

bool cman_tool_start_qdiskd(cman_handle_t handle, const struct cman_tool_options *o)
{
	if (cman_tool_service_start(o, "qdiskd") == 0) {
		if (cman_tool_confirm(handle, device_is_registered, NULL, START_LIMIT_MS))
			return true;
		cman_tool_note("qdiskd has not registered the quorum device; see its log");
	}

	/* Otherwise systemd would keep restarting it. */
	(void)cman_tool_service_stop(o, "qdiskd");
	return false;
}

/* Use qdisk-tool rather than a signal, because it reports the result of the reload. */
int cman_tool_reload_qdiskd(const struct cman_tool_options *o)
{
	if (!cman_tool_service_runs("qdiskd"))
		return 0;
	return report("reload", "qdiskd",
		      run_program(o, RELOAD_LIMIT_MS, "qdisk-tool", "reload", NULL));
}
