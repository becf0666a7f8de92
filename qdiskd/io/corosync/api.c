/* SPDX-License-Identifier: BSD-3-Clause */
/* The caller's side of the connection to corosync. It never waits for corosync. See cs.h. */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/random.h>
#include <unistd.h>

#include "internal.h"
#include "io/system/clock.h"
#include "io/system/pidfd.h"
#include "io/system/thread.h"
#include "io/system/unix_sockets.h"

/* A single dispatch call in corosync's libraries needs 1 MB of stack. */
#define CS_STACK_BYTES ((size_t)2 << 20)

static void cs_free(struct cs *cs)
{
	const int fds[] = { cs->event_fd, cs->wakeup_fd,      cs->exit_fd,	cs->epoll_fd,
			    cs->pid_fd,	  cs->side_wakeup_fd, cs->side_exit_fd, cs->caller_fd };

	for (size_t i = 0; i < sizeof(fds) / sizeof(fds[0]); i++) {
		if (fds[i] >= 0)
			(void)close(fds[i]); /* errors do not matter: these hold no data */
	}
	(void)pthread_mutex_destroy(&cs->lock);
	cs_settled_close(&cs->settled);
	free(cs);
}

/* Create the eventfds and the epoll instance. Return 0 or negative errno. */
static int cs_fds_open(struct cs *cs)
{
	struct epoll_event wakeup = { .events = EPOLLIN | EPOLLET,
				      .data = { .u32 = CS_EV_WAKEUP } };
	struct epoll_event event = { .events = EPOLLIN };

	cs->event_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	cs->wakeup_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	cs->exit_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	cs->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
	cs->caller_fd = epoll_create1(EPOLL_CLOEXEC);
	cs->side_wakeup_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	cs->side_exit_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (cs->event_fd < 0 || cs->wakeup_fd < 0 || cs->exit_fd < 0 || cs->epoll_fd < 0 ||
	    cs->side_wakeup_fd < 0 || cs->side_exit_fd < 0 || cs->caller_fd < 0)
		return -errno;
	if (epoll_ctl(cs->caller_fd, EPOLL_CTL_ADD, cs->event_fd, &event) < 0)
		return -errno;
	return epoll_ctl(cs->epoll_fd, EPOLL_CTL_ADD, cs->wakeup_fd, &wakeup) < 0 ? -errno : 0;
}

static void side_stop(struct cs *cs)
{
	(void)pthread_mutex_lock(&cs->lock);
	cs->side.stop = true;
	(void)pthread_mutex_unlock(&cs->lock);
	cs_wake(cs->side_wakeup_fd);
}

/* Start both threads or neither. Return 0 or negative errno. */
static int threads_start(struct cs *cs)
{
	int rc = thread_start(CS_STACK_BYTES, cs_side_main, cs, &cs->side_thread);

	if (rc < 0)
		return rc;
	rc = thread_start(CS_STACK_BYTES, cs_thread_main, cs, &cs->thread);
	if (rc < 0) {
		side_stop(cs);
		(void)pthread_join(cs->side_thread, NULL); /* it has no connection to wait for */
	}
	return rc;
}

int cs_start(const char *device_name, uint32_t interval_ms, const struct cs_disk *disk,
	     const char *settled_path, struct cs **ret_cs)
{
	size_t len = strlen(device_name);
	struct cs *cs;
	int rc;

	if (len < 1 || len > CS_NAME_MAX)
		return -EINVAL;
	cs = calloc(1, sizeof(*cs));
	if (!cs)
		return -ENOMEM;
	memcpy(cs->name, device_name, len);
	cs->pid_fd = -1;
	cs->votequorum_fd = -1;
	cs->quorum_fd = -1;
	cs->cpg_fd = -1;
	if (getrandom(&cs->sender, sizeof(cs->sender), 0) != sizeof(cs->sender))
		cs->sender = (uint64_t)getpid() << 32 ^ clock_now_ms();
	cs->interval_ms = interval_ms;
	cs->disk = *disk;
	(void)pthread_mutex_init(&cs->lock, NULL); /* cannot fail without attributes */
	rc = cs_fds_open(cs);
	if (rc == 0)
		rc = cs_settled_open(settled_path, &cs->settled);
	if (rc == 0)
		rc = threads_start(cs);
	if (rc < 0) {
		cs_free(cs);
		return rc;
	}
	*ret_cs = cs;
	return 0;
}

/* Lock the mailbox for a new request. mailbox_send() unlocks it and wakes the helper thread. */
static struct cs_mailbox *mailbox_open(struct cs *cs)
{
	(void)pthread_mutex_lock(&cs->lock);
	return &cs->mailbox;
}

static void mailbox_send(struct cs *cs)
{
	(void)pthread_mutex_unlock(&cs->lock);
	cs_wake(cs->wakeup_fd);
}

/* Join a thread if it signals its end on `exit_fd` by `until_ms`. Otherwise detach it, and return
 * false. */
static bool thread_join_until(pthread_t thread, int exit_fd, uint64_t until_ms)
{
	struct pollfd ended = { .fd = exit_fd, .events = POLLIN };
	int rc;

	do {
		const uint64_t now_ms = clock_now_ms();
		const uint64_t wait_ms = until_ms > now_ms ? until_ms - now_ms : 0;

		rc = poll(&ended, 1, wait_ms > INT32_MAX ? INT32_MAX : (int)wait_ms);
	} while (rc < 0 && errno == EINTR);

	/* Neither call can fail, because the thread has not been joined. */
	(void)(rc == 1 ? pthread_join(thread, NULL) : pthread_detach(thread));
	return rc == 1;
}

int cs_stop(struct cs *cs, uint32_t wait_ms)
{
	const uint64_t until_ms = clock_now_ms() + wait_ms;
	bool helper_ended;

	if (!cs)
		return 0;
	mailbox_open(cs)->stop = true;
	mailbox_send(cs);
	side_stop(cs);
	helper_ended = thread_join_until(cs->thread, cs->exit_fd, until_ms);
	if (thread_join_until(cs->side_thread, cs->side_exit_fd, until_ms) && helper_ended)
		cs_free(cs);
	return helper_ended ? 0 : -ETIMEDOUT;
}

int cs_fd(const struct cs *cs)
{
	return cs->caller_fd;
}

void cs_event_clear(struct cs *cs)
{
	struct epoll_event events[2];
	uint64_t count;

	(void)epoll_wait(cs->caller_fd, events, 2, 0);	  /* an exit is reported only once */
	(void)!read(cs->event_fd, &count, sizeof(count)); /* fails only without an event */
}

void cs_interval(struct cs *cs, uint32_t interval_ms)
{
	atomic_store(&cs->interval_ms, interval_ms);
}

/* A call that has met a dying corosync keeps the helper thread busy for two more seconds, so the
 * caller looks at the process itself. */
void cs_get_state(struct cs *cs, uint64_t now_ms, struct qd_corosync *ret_seen)
{
	uint64_t since_ms = atomic_load(&cs->call.since_ms);
	struct pollfd process = { .events = POLLIN };
	bool exited;

	(void)pthread_mutex_lock(&cs->lock);
	*ret_seen = cs->published;
	process.fd = cs->pid_fd;
	exited = process.fd >= 0 && poll(&process, 1, 0) == 1;
	(void)pthread_mutex_unlock(&cs->lock);
	if (exited) {
		cs_state_reset(ret_seen);
		ret_seen->process_exited = true;
		ret_seen->restarting = unix_name_is_taken("votequorum");
		return;
	}
	ret_seen->stalled = since_ms && now_ms > since_ms && now_ms - since_ms > cs->interval_ms;
}

void cs_updates(struct cs *cs, struct cs_updates *ret_updates)
{
	(void)pthread_mutex_lock(&cs->lock);
	*ret_updates = cs->published_updates;
	(void)pthread_mutex_unlock(&cs->lock);
}

void cs_vote(struct cs *cs, const struct cs_vote *vote)
{
	struct cs_mailbox *mailbox = mailbox_open(cs);

	mailbox->vote = *vote;
	mailbox->vote_pending = true;
	mailbox_send(cs);
}

void cs_unregister(struct cs *cs)
{
	mailbox_open(cs)->unregister = true;
	mailbox_send(cs);
}

void cs_kill_peer(struct cs *cs, uint32_t node_id, const char *reason)
{
	struct cs_mailbox *mailbox = mailbox_open(cs);

	mailbox->kill |= qd_bit(node_id);
	/* Truncating the reason is harmless. */
	(void)snprintf(mailbox->reason, sizeof(mailbox->reason), "%s", reason);
	mailbox_send(cs);
}

void cs_end_wait(struct cs *cs, struct qd_ring_id ring, qd_mask live)
{
	(void)pthread_mutex_lock(&cs->lock);
	cs->side.ring = ring;
	cs->side.live = live;
	cs->side.end_wait = true;
	(void)pthread_mutex_unlock(&cs->lock);
	cs_wake(cs->side_wakeup_fd);
}

void cs_traffic_test(struct cs *cs, bool wanted)
{
	atomic_store(&cs->test_wanted, wanted);
	if (wanted)
		cs_wake(cs->wakeup_fd);
}

void cs_send_liveness(struct cs *cs, uint32_t node_id, const struct qd_liveness_msg *message)
{
	mailbox_open(cs)->liveness = (struct cs_send_liveness){ .pending = true,
								.node_id = node_id,
								.message = *message };
	mailbox_send(cs);
}

void cs_values(struct cs *cs, uint32_t node_id, const struct cs_values *local,
	       struct cs_values ret_reported[QD_NODE_MAX])
{
	struct cs_mailbox *mailbox = mailbox_open(cs);

	memcpy(ret_reported, cs->reported, sizeof(cs->reported));
	if (memcmp(&cs->reported[node_id - 1], local, sizeof(*local)) != 0)
		mailbox->values = *local;
	mailbox_send(cs);
}

int cs_kill_local(struct cs *cs)
{
	int rc = -ENOTCONN;

	(void)pthread_mutex_lock(&cs->lock);
	if (cs->pid_fd >= 0)
		rc = pidfd_kill(cs->pid_fd, SIGKILL) < 0 ? -errno : 0;
	(void)pthread_mutex_unlock(&cs->lock);
	return rc == -ESRCH ? 0 : rc;
}

bool cs_config(struct cs *cs, struct qd_cs_config *ret_config)
{
	bool known;

	(void)pthread_mutex_lock(&cs->lock);
	known = cs->config.known;
	if (known)
		*ret_config = cs->config;
	(void)pthread_mutex_unlock(&cs->lock);
	return known;
}
