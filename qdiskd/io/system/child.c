/* SPDX-License-Identifier: BSD-3-Clause */
/* Child processes that are tracked through a pidfd; see child.h. */
#include "child.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "pidfd.h"

pid_t child_fork(struct child *ret)
{
	pid_t pid = fork();
	int fd, error;

	if (pid <= 0)
		return pid < 0 ? -errno : 0;
	fd = pidfd_of(pid);
	error = -errno;
	if (fd < 0) {
		(void)kill(pid, SIGKILL);
		(void)waitpid(pid, NULL, WNOHANG);
		return error;
	}
	*ret = (struct child){ .pid = pid, .fd = fd };
	return pid;
}

int child_wait(const struct child *c, int wait_ms)
{
	struct pollfd end = { .fd = c->fd, .events = POLLIN };
	siginfo_t info = { 0 };
	int n;

	do
		n = poll(&end, 1, wait_ms);
	while (n < 0 && errno == EINTR);
	if (n == 0)
		return -ETIMEDOUT;
	if (n < 0 || pidfd_wait(c->fd, &info, WEXITED | WNOHANG | WNOWAIT) < 0)
		return -errno;
	return info.si_code == CLD_EXITED ? info.si_status : -EIO;
}

void child_kill(struct child *c, int wait_ms)
{
	siginfo_t info;

	if (c->pid == 0)
		return;
	(void)pidfd_kill(c->fd, SIGKILL); /* may fail if it has already exited */
	(void)child_wait(c, wait_ms);
	(void)pidfd_wait(c->fd, &info, WEXITED | WNOHANG);
	(void)close(c->fd);
	*c = (struct child){ .pid = 0, .fd = -1 };
}

int child_reader(int type, void (*run)(int input, const char *path), const char *path,
		 pid_t *ret_pid)
{
	sigset_t all, old;
	int ends[2], error;
	pid_t pid;

	if (socketpair(AF_UNIX, type | SOCK_CLOEXEC, 0, ends) < 0)
		return -errno;
	(void)sigfillset(&all);
	(void)sigprocmask(SIG_SETMASK, &all, &old);
	pid = fork();
	error = -errno;
	if (pid == 0) {
		run(ends[1], path);
		_exit(0);
	}
	(void)sigprocmask(SIG_SETMASK, &old, NULL);
	(void)close(ends[1]);
	if (pid < 0) {
		(void)close(ends[0]);
		return error;
	}
	*ret_pid = pid;
	return ends[0];
}
