/* SPDX-License-Identifier: BSD-3-Clause */
/* The table of time limits, and running a program under one; see time_limit.h. */
#include "time_limit.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "clock.h"
#include "file.h"

/* ---- The limits ---- */

#define DEFAULT_S     20u
#define TIMEOUT_MAX_S 99999u

/* The first row that matches applies. */
static const struct limit {
	const char *program;
	const char *argument; /* the first one; NULL matches any */
	uint32_t seconds;
	bool follows_timeout; /* TIME_LIMIT_VARIABLE can raise it */
} limits[] = {
	/* Questions that a working server or file system answers at once. */
	{ "corosync-cmapctl", NULL, 10, false },
	{ "corosync-quorumtool", NULL, 10, false },
	{ "qdisk-setup-helper", "membership-complete", 5, false },
	{ "systemctl", "show", 5, false },
	{ "stat", NULL, 3, false },
	{ "test", NULL, 10, false },

	/* Steps that involve the other nodes, or wait for a service. */
	{ "corosync-cfgtool", NULL, 20, true },
	{ "crm", NULL, 60, true },
	{ "pcs", NULL, 60, true },
	{ "qdisk-setup-helper", "lock", 30, false },
	{ "ssh", NULL, 120, true },
	{ "systemctl", NULL, 90, true },

	/* Work that grows with the CIB. */
	{ "cibadmin", NULL, 60, true },
	{ "crm_attribute", NULL, 60, true },
	{ "crm_diff", NULL, 60, true },
	{ "crm_mon", NULL, 60, true },
	{ "crm_node", NULL, 60, true },
	{ "crm_resource", NULL, 60, true },

	/* The tests of a corosync.conf. The first must end long before systemd gives up on the start
	 * of corosync, and the second is a trial start in namespaces. */
	{ "corosync", NULL, 30, false },
	{ "unshare", NULL, 60, false },

	/* It may have to watch a disk for heartbeats. */
	{ "mkqdisk", NULL, 300, true },

	/* Fencing takes as long as the devices' timeouts allow. */
	{ "stonith_admin", NULL, 0, false },
};

static const char *name_of(const char *program)
{
	const char *slash = strrchr(program, '/');

	return slash ? slash + 1 : program;
}

/* Return the value of TIME_LIMIT_VARIABLE, or 0 if it is unset or invalid. */
static uint32_t timeout_s(void)
{
	const char *text = getenv(TIME_LIMIT_VARIABLE);
	char *end = NULL;
	const unsigned long seconds = text ? strtoul(text, &end, 10) : 0;

	return end && !*end && seconds <= TIMEOUT_MAX_S ? (uint32_t)seconds : 0;
}

uint32_t time_limit_ms(const char *const argv[])
{
	for (size_t i = 0; i < sizeof(limits) / sizeof(limits[0]); i++) {
		const struct limit *l = &limits[i];

		if (strcmp(l->program, name_of(argv[0])) != 0 ||
		    (l->argument && (!argv[1] || strcmp(l->argument, argv[1]) != 0)))
			continue;
		return 1000 *
		       (l->follows_timeout && timeout_s() > l->seconds ? timeout_s() : l->seconds);
	}
	return 1000 * DEFAULT_S;
}

/* ---- Running a program ---- */

#define GRACE_MS      1000u /* for the effect of a signal */
#define KILL_PAUSE_MS 10

/* Return SIGCHLD, and the signals that would end this process. */
static sigset_t watched_signals(void)
{
	static const int ending[] = { SIGINT, SIGTERM, SIGHUP };
	struct sigaction action;
	sigset_t set;

	(void)sigemptyset(&set);
	(void)sigaddset(&set, SIGCHLD);
	for (size_t i = 0; i < sizeof(ending) / sizeof(ending[0]); i++) {
		if (sigaction(ending[i], NULL, &action) == 0 && action.sa_handler != SIG_IGN)
			(void)sigaddset(&set, ending[i]);
	}
	return set;
}

static _Noreturn void command_exec(const char *const argv[], const sigset_t *mask)
{
	int error;

	(void)prctl(PR_SET_PDEATHSIG, SIGKILL); /* it must not outlive the keeper of its limit */
	(void)sigprocmask(SIG_SETMASK, mask, NULL);
	(void)execvp(argv[0], (char *const *)(uintptr_t)argv); /* it does not modify them */
	error = errno;
	perror(argv[0]);
	_exit(error == ENOENT ? TIME_LIMIT_NOT_FOUND : TIME_LIMIT_CANNOT_RUN);
}

/* Wait for the command. Return 0 once it has been reaped, -ETIMEDOUT, or a signal for this process. */
static int command_await(pid_t pid, const sigset_t *signals, uint32_t limit_ms, int *ret_status)
{
	const uint64_t end_ms = clock_now_ms() + limit_ms;

	while (waitpid(pid, ret_status, WNOHANG) != pid) {
		const uint64_t now_ms = clock_now_ms();
		const struct timespec rest = { .tv_sec = (time_t)((end_ms - now_ms) / 1000),
					       .tv_nsec =
						       (long)((end_ms - now_ms) % 1000) * 1000000 };
		int received;

		if (now_ms >= end_ms)
			return -ETIMEDOUT;
		received = sigtimedwait(signals, NULL, &rest);
		if (received > 0 && received != SIGCHLD)
			return received;
	}
	return 0;
}

/* Kill the children of this process. /proc may be that of another namespace, so each ID is verified. */
static void children_kill(void)
{
	char list[4096], *rest = list;
	long pid;

	(void)file_read(list, sizeof(list), "/proc/thread-self/children"); /* or else it is empty */
	while ((pid = strtol(rest, &rest, 10)) > 0) {
		if (waitpid((pid_t)pid, NULL, WNOHANG) == 0)
			(void)kill((pid_t)pid, SIGKILL);
	}
}

/* End the command. Its descendants would keep the caller's pipes open, or continue a step that is
 * being reverted. This process inherits them as their parents die, and kills them in turn. */
static void command_end(pid_t pid, const sigset_t *signals, int first_signal)
{
	uint64_t end_ms;
	int status;

	(void)kill(pid, first_signal);
	if (command_await(pid, signals, GRACE_MS, &status) != 0)
		(void)kill(pid, SIGKILL);
	end_ms = clock_now_ms() + GRACE_MS;
	while (waitpid(-1, NULL, WNOHANG) >= 0 && clock_now_ms() < end_ms) {
		children_kill();
		clock_pause(KILL_PAUSE_MS);
	}
}

int time_limit_run(uint32_t limit_ms, const char *const argv[])
{
	const sigset_t signals = watched_signals();
	int status = 0, rc = 0;
	sigset_t mask;
	pid_t pid;

	(void)signal(SIGCHLD, SIG_DFL);		/* if it were ignored, the status would be lost */
	(void)prctl(PR_SET_CHILD_SUBREAPER, 1); /* without it, only the command itself is ended */
	(void)sigprocmask(SIG_BLOCK, &signals, &mask);
	pid = fork();
	if (pid == 0)
		command_exec(argv, &mask);
	if (pid < 0)
		perror(argv[0]);
	else if ((rc = command_await(pid, &signals, limit_ms, &status)) != 0)
		command_end(pid, &signals, rc > 0 ? rc : SIGTERM);
	(void)sigprocmask(SIG_SETMASK, &mask, NULL);
	if (pid < 0)
		return TIME_LIMIT_CANNOT_RUN;
	if (rc == -ETIMEDOUT) {
		(void)fprintf(stderr, "%s did not finish within %u seconds\n", name_of(argv[0]),
			      limit_ms / 1000);
		return TIME_LIMIT_EXCEEDED;
	}
	if (rc > 0) {
		(void)raise(
			rc); /* a shell stops its script only if the signal has ended its child */
		return 128 + rc;
	}
	return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
}
