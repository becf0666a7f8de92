/* SPDX-License-Identifier: BSD-3-Clause */
/* The cluster-wide lock for changes, which is a process group of corosync; see helper.h. */
#include <corosync/cpg.h>
#include <poll.h>
#include <signal.h>
#include <unistd.h>

#include "io/corosync/ipc_auth.h"
#include "helper.h"
#include "io/system/clock.h"
#include "io/system/time_limit.h"

#define GROUP	  "qdisk-lock"
#define RETRY_MS  100
#define TRIES_MAX 200u

/* The connection to corosync. */
struct lock {
	cpg_handle_t cpg;
	int fd;
	uint32_t local_id;
	bool joined;	   /* the group has reported its members */
	uint32_t other_id; /* the node of another member at that time; 0 if there was none */
};

static void require(bool succeeded, const char *action)
{
	if (!succeeded)
		helper_fail("could not %s", action);
}

static struct lock *lock_of(cpg_handle_t cpg)
{
	void *context = NULL;

	require(cpg_context_get(cpg, &context) == CS_OK, "receive from corosync");
	return context;
}

static void on_members(cpg_handle_t cpg, const struct cpg_name *group,
		       const struct cpg_address *members, size_t member_count,
		       const struct cpg_address *left, size_t left_count,
		       const struct cpg_address *joined, size_t joined_count)
{
	struct lock *lock = lock_of(cpg);

	(void)group, (void)left, (void)left_count, (void)joined, (void)joined_count;
	for (const struct cpg_address *m = members; m < members + member_count; m++) {
		if (m->nodeid != lock->local_id || m->pid != (uint32_t)getpid())
			lock->other_id = m->nodeid;
	}
	lock->joined = true;
}

/* Pause and return true if corosync is busy, as it is during a membership change. */
static bool should_retry(cs_error_t rc, unsigned *tries)
{
	if (rc != CS_ERR_TRY_AGAIN || ++*tries > TRIES_MAX)
		return false;
	clock_pause(RETRY_MS);
	return true;
}

static void group_join(struct lock *lock)
{
	cpg_callbacks_t callbacks = { .cpg_confchg_fn = on_members };
	const struct cpg_name group = { .length = sizeof(GROUP) - 1, .value = GROUP };
	unsigned tries = 0;
	cs_error_t rc;

	do
		rc = CS_CONNECT("cpg", NULL, cpg_initialize(&lock->cpg, &callbacks));
	while (should_retry(rc, &tries));
	require(rc == CS_OK && cpg_context_set(lock->cpg, lock) == CS_OK &&
			cpg_fd_get(lock->cpg, &lock->fd) == CS_OK && cs_peer_is_root(lock->fd),
		"connect to corosync");
	do {
		rc = cpg_local_get(lock->cpg, &lock->local_id);
		if (rc == CS_OK)
			rc = cpg_join(lock->cpg, &group);
	} while (should_retry(rc, &tries));
	require(rc == CS_OK, "join its process group in corosync");
}

/* Wait for the first report of the group's members. Exit if none arrives. */
static void members_await(struct lock *lock)
{
	for (unsigned tries = 0; !lock->joined; tries++) {
		struct pollfd ready = { .fd = lock->fd, .events = POLLIN };
		cs_error_t rc;

		require(tries < TRIES_MAX, "join its process group in corosync");
		if (poll(&ready, 1, RETRY_MS) <= 0)
			continue;
		rc = cpg_dispatch(lock->cpg, CS_DISPATCH_ONE_NONBLOCKING);
		require(rc == CS_OK || (rc == CS_ERR_TRY_AGAIN && ready.revents == POLLIN),
			"receive from corosync");
	}
}

/* The calls of corosync's library have no timeout. */
static void on_alarm(int signal_number)
{
	static const char text[] = "corosync does not respond\n";

	(void)signal_number;
	(void)!write(STDERR_FILENO, text, sizeof(text) - 1); /* the exit status says it too */
	_exit(1);
}

/*
 * A process has the lock if it joins the group while that is empty. All nodes see the joins in the
 * same order, and corosync removes a process from the group when it or its node dies.
 */
int helper_lock(char **args)
{
	static const char *const command[] = { "qdisk-setup-helper", "lock", NULL };
	static struct lock lock;
	struct pollfd closed = { .fd = STDOUT_FILENO };

	(void)args;

	/* The caller needs the lock while it reverts a change because of such a signal. */
	(void)signal(SIGINT, SIG_IGN);
	(void)signal(SIGTERM, SIG_IGN);
	(void)signal(SIGHUP, SIG_IGN);
	(void)signal(SIGALRM, on_alarm);
	(void)alarm(time_limit_ms(command) / 1000);
	group_join(&lock);
	members_await(&lock);
	(void)alarm(0);
	if (lock.other_id) {
		printf("%u\n", lock.other_id);
		return 1;
	}
	require(puts("locked") >= 0 && fflush(stdout) == 0, "report the lock");
	(void)poll(&closed, 1, -1);
	return 0;
}
