/* SPDX-License-Identifier: BSD-3-Clause */
/* Child processes that access block devices; see discover_child.h. */
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/wait.h>

#include "discover_child.h"
#include "io/system/clock.h"
#include "io/system/file.h"
#include "io/system/privileges.h"

#define LOCKS	      "/run/qdiskd"
#define REAP_ROUNDS   20
#define REAP_PAUSE_MS 5

int child_set_open(struct child_set *set)
{
	int fds[2];

	*set = (struct child_set){ .read_fd = -1, .write_fd = -1 };
	if (pipe2(fds, O_CLOEXEC) < 0)
		return -errno;
	set->read_fd = fds[0];
	set->write_fd = fds[1];
	return 0;
}

/*
 * The child must not keep a daemon's sockets, locks or watchdog open, nor a tool's pipes. It keeps
 * only the privilege to read, because libblkid parses whatever data is on the device.
 */
void child_isolate(int fd, pid_t parent)
{
	sigset_t none;
	int null;

	if (privileges_drop_to_reading() < 0 || prctl(PR_SET_PDEATHSIG, SIGKILL) < 0 ||
	    getppid() != parent)
		_exit(1);
	(void)sigemptyset(&none);	/* cannot fail */
	(void)signal(SIGPIPE, SIG_DFL); /* if the parent has closed the pipe, the child dies */
	(void)signal(SIGTERM, SIG_DFL);
	(void)signal(SIGALRM, SIG_DFL);
	if (sigprocmask(SIG_SETMASK, &none, NULL) < 0 ||
	    (fd != CHILD_FD && dup2(fd, CHILD_FD) < 0) || close_range(CHILD_FD + 1, ~0U, 0) < 0)
		_exit(1);
	null = open("/dev/null", O_RDWR);
	for (int i = 0; i < 3; i++) {
		if (null < 0 ? close(i) < 0 && errno != EBADF : dup2(null, i) < 0)
			_exit(1);
	}
	if (null > CHILD_FD)
		(void)close(null); /* the descriptors that were copied from it stay open */
}

void child_lock(const char *name)
{
	char path[64];
	int fd;

	(void)mkdir(LOCKS, 0755); /* it may exist */
	(void)snprintf(path, sizeof(path), LOCKS "/%s", name);
	fd = open(path, O_RDONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd >= 0)
		(void)flock(fd, LOCK_EX); /* only root can have opened it */
}

void child_lock_device(const char *path)
{
	char name[32];
	struct stat st;

	if (stat(path, &st) < 0 || !S_ISBLK(st.st_mode))
		return;
	(void)snprintf(name, sizeof(name), "%u:%u.read", major(st.st_rdev), minor(st.st_rdev));
	child_lock(name);
}

int child_set_spawn(struct child_set *set, child_fn *fn, const void *arg)
{
	pid_t parent = getpid(), pid;

	if (set->count == DISCOVER_ROUND_MAX)
		return -EAGAIN;
	pid = fork();
	if (pid < 0)
		return -errno;
	if (pid == 0) {
		child_isolate(set->write_fd, parent);
		fn(CHILD_FD, arg);
		_exit(0);
	}
	set->pid[set->count++] = pid;
	return 0;
}

int child_set_wait(struct child_set *set, int deadline_ms)
{
	struct pollfd end = { .fd = set->read_fd, .events = POLLIN };
	int n;

	fd_close(&set->write_fd); /* so that the pipe reports EOF when the last child exits */
	do
		n = poll(&end, 1, deadline_ms);
	while (n < 0 && errno == EINTR);
	return n < 0 ? -errno : n == 0 ? -ETIMEDOUT : 0;
}

/* Reap the children that have exited. Returns how many are left. */
static unsigned reap(struct child_set *set)
{
	unsigned left = 0;

	for (unsigned i = 0; i < set->count; i++) {
		if (set->pid[i] == 0)
			continue;
		if (waitpid(set->pid[i], NULL, WNOHANG) == 0)
			left++;
		else
			set->pid[i] = 0;
	}
	return left;
}

void child_set_close(struct child_set *set)
{
	(void)reap(set);
	for (unsigned i = 0; i < set->count; i++) {
		if (set->pid[i] != 0)
			(void)kill(set->pid[i], SIGKILL); /* may fail if it has just exited */
	}
	fd_close(&set->read_fd);
	fd_close(&set->write_fd);
	for (unsigned i = 0; i < REAP_ROUNDS && reap(set) > 0; i++)
		clock_pause(REAP_PAUSE_MS);
}
