/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The helper thread's main loop. It connects and reconnects to corosync, executes the requests in
 * the mailbox, and publishes the snapshot. See cs.h.
 */
#include <errno.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "internal.h"
#include "io/system/clock.h"
#include "io/system/pidfd.h"

#define CS_CONNECT_MS 1000 /* delay between attempts to connect */
#define CS_INFO_MAX   4	   /* consecutive getinfo calls; callbacks may ask for another each time */
#define CS_ECHO_MS    5	   /* delay between attempts to send a message */

void cs_call_begin(struct cs_call *call)
{
	atomic_store(&call->since_ms, clock_now_ms());
}

int cs_call_end(struct cs_call *call, int rc)
{
	atomic_store(&call->since_ms, 0);
	return rc;
}

void cs_wake(int fd)
{
	const uint64_t one = 1;

	/* This fails only if the counter is full, and then the descriptor is already readable. */
	(void)!write(fd, &one, sizeof(one));
}

/* ---- The helper thread ---- */

static void cs_publish(struct cs *cs)
{
	/* Reading the published state needs no lock here, because only this thread writes it. */
	bool wake = cs_state_differs(&cs->now, &cs->published) ||
		    cs->updates.config_changes != cs->published_updates.config_changes ||
		    cs->updates.error_changes != cs->published_updates.error_changes;

	if (!wake && cs->now.polled_seq == cs->published.polled_seq &&
	    cs->now.round_trip_sent_ms == cs->published.round_trip_sent_ms &&
	    cs->now.liveness_acked_ms == cs->published.liveness_acked_ms)
		return;
	(void)pthread_mutex_lock(&cs->lock);
	cs->published = cs->now;
	if (wake)
		cs->published_updates = cs->updates;
	(void)pthread_mutex_unlock(&cs->lock);
	if (wake)
		cs_wake(cs->event_fd);
}

/* Replace the pidfd that cs_get_state() and cs_kill_local() use. `pid_fd` may be -1. */
static void cs_pid_fd_set(struct cs *cs, int pid_fd)
{
	struct epoll_event ended = { .events = EPOLLIN | EPOLLONESHOT };
	int old;

	/* Without this, the caller notices an exit at its next tick. */
	(void)epoll_ctl(cs->caller_fd, EPOLL_CTL_ADD, pid_fd, &ended);
	(void)pthread_mutex_lock(&cs->lock);
	old = cs->pid_fd;
	cs->pid_fd = pid_fd;
	(void)pthread_mutex_unlock(&cs->lock);
	if (old >= 0)
		(void)close(old); /* an error does not matter: a pidfd has no data */
}

/* Return the ID of the corosync process at the other end of a connection, or 0 on failure. */
static uint32_t cs_pid_of(int fd)
{
	struct ucred peer = { .pid = 0 };
	socklen_t len = sizeof(peer);

	if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &len) < 0 || peer.pid <= 0)
		return 0;
	return (uint32_t)peer.pid;
}

/*
 * Remove the connections from the epoll set. Closing them does not do that while a child that has
 * just been forked holds copies, and their hangup would then be reported over and over.
 */
static void cs_unwatch(struct cs *cs)
{
	const int fds[] = { cs->cpg_fd, cs->votequorum_fd, cs->quorum_fd };

	/* The call fails for a connection that was not opened or not watched, which is harmless. */
	for (size_t i = 0; i < sizeof(fds) / sizeof(fds[0]); i++)
		(void)epoll_ctl(cs->epoll_fd, EPOLL_CTL_DEL, fds[i], NULL);
}

/* Make the side thread open a connection with this number, or close its own if that is 0. */
static void side_connection_set(struct cs *cs, uint64_t connection)
{
	(void)pthread_mutex_lock(&cs->lock);
	cs->side.connection = connection;
	(void)pthread_mutex_unlock(&cs->lock);
	cs_wake(cs->side_wakeup_fd);
}

static void cs_disconnect(struct cs *cs)
{
	if (cs->now.connected)
		cs_state_error(&cs->updates, "connection to corosync lost");
	cs_state_reset(&cs->now);
	cs_publish(cs); /* publish before closing, which may take a moment */
	cs_unwatch(cs);
	side_connection_set(cs, 0);
	cs_cpg_close(cs);
	cs_quorum_close(cs);
	cs->lost = false;
	cs->info_wanted = false;
	cs->kill = 0;
	cs->retry_ms = clock_now_ms() + CS_CONNECT_MS;
}

static int cs_watch(struct cs *cs, int fd, uint32_t what, uint32_t events)
{
	struct epoll_event event = { .events = events, .data = { .u32 = what } };

	return epoll_ctl(cs->epoll_fd, EPOLL_CTL_ADD, fd, &event) < 0 ? -errno : 0;
}

/* Apply the side thread's report, unless it concerns an earlier connection. */
static void side_report_apply(struct cs *cs, const struct cs_side_report *report)
{
	if (!cs->now.connected || report->connection != cs->connection)
		return;
	cs->config_awaited = false;
	cs->lost = cs->lost || report->lost;
	if (report->error[0])
		cs_state_error(&cs->updates, "%s", report->error);
	if (!report->config_read)
		return;
	(void)pthread_mutex_lock(&cs->lock);
	cs->local_config = cs->config;
	(void)pthread_mutex_unlock(&cs->lock);
	cs->updates.config_changes++;
	cs->info_wanted = true;
}

static void cs_connect(struct cs *cs)
{
	cs->retry_ms = clock_now_ms() + CS_CONNECT_MS;
	if (cs_quorum_open(cs) < 0) {
		cs_quorum_close(cs);
		cs->lost = false;
		cs_state_reset(&cs->now);
		return;
	}
	cs->lost = cs_cpg_open(cs) < 0 || cs_watch(cs, cs->cpg_fd, CS_EV_CPG, EPOLLIN) < 0 ||
		   cs_watch(cs, cs->votequorum_fd, CS_EV_VOTEQUORUM, EPOLLIN) < 0 ||
		   cs_watch(cs, cs->quorum_fd, CS_EV_QUORUM, EPOLLIN) < 0;
	if (cs->lost)
		return;
	cs->now.instance = cs_pid_of(cs->votequorum_fd);

	/* The connection works without a pidfd, but corosync's exit cannot be confirmed then. */
	cs_pid_fd_set(cs, cs->now.instance ? pidfd_of((pid_t)cs->now.instance) : -1);
	if (cs->pid_fd >= 0)
		(void)cs_watch(cs, cs->pid_fd, CS_EV_ENDED, EPOLLIN | EPOLLONESHOT);
	cs->now.process_exited = false;
	cs->now.connected = true;
	cs->updates.error[0] = '\0'; /* report the same error again if it recurs */
	cs->retry_ms = 0;	     /* register at once */
	cs->info_wanted = true;
	cs_publish(cs); /* publish first, because registering may wait for totem */
	cs->config_awaited = true;
	side_connection_set(cs, ++cs->connection);
}

static void cs_vote_apply(struct cs *cs, const struct cs_mailbox *mailbox)
{
	bool proven = cs->vote_proven;

	cs->vote_proven = false;
	if (!mailbox->vote_pending && proven)
		cs_poll(cs, &cs->echo.vote);
	else if (!mailbox->vote_pending && cs->echo.repoll &&
		 cs_vote_due(&cs->echo.last, clock_now_ms()))
		cs_poll(cs, &cs->echo.last);
	if (!mailbox->vote_pending)
		return;
	if (cs_echo_vote(&cs->echo, &mailbox->vote, proven || cs->now.syncing,
			 cs->local_config.device_timeout_ms, clock_now_ms()))
		cs_poll(cs, &mailbox->vote);
	else if (cs_echo_keep_alive(&cs->echo, cs->local_config.device_timeout_ms, clock_now_ms()))
		cs_keep_alive(cs, mailbox->vote.ring);
}

/*
 * Kill peers only after an echo has returned. The kill message has no ring ID, so if it were
 * delayed, it would be delivered in a later membership.
 */
static void cs_kill_apply(struct cs *cs, const struct cs_mailbox *mailbox)
{
	if (mailbox->kill) {
		cs->kill |= mailbox->kill;
		cs->kill_after = cs_echo_next(&cs->echo);
		memcpy(cs->kill_reason, mailbox->reason, sizeof(cs->kill_reason));
		cs->echo.want = true;
	}
	if (!cs->kill || cs->echo.returned < cs->kill_after)
		return;
	cs_kill_nodes(cs, cs->kill, cs->kill_reason);
	cs->kill = 0;
}

static bool liveness_msg_due(const struct cs *cs)
{
	/* Only one liveness message is in flight at a time. */
	if (cs->liveness_msg.in_flight)
		return false;
	if (cs->liveness.pending)
		return true;

	/* A message that has something to report is repeated periodically. */
	return qd_liveness_msg_repeats(&cs->liveness.message) &&
	       clock_now_ms() >= cs->liveness_due_ms;
}

/*
 * Return true if the quorum device may be registered. The message that the previous daemon has
 * unregistered its device may still be in flight. If it arrived after a new registration, it would
 * erase the device's name, and the vote would be lost until corosync restarts. Registration
 * therefore waits for the first echo, unless the previous device is still registered. It also waits
 * for the configuration, because a vote depends on this corosync's timeouts.
 */
static bool may_register(const struct cs *cs)
{
	return !cs->config_awaited && (cs->echo.returned != 0 || cs->echo.predecessor_in_flight);
}

/* Return true if the connection to corosync is open and has not failed. Any call to corosync may
 * change that. */
static bool is_connected(const struct cs *cs)
{
	return cs->votequorum && !cs->lost;
}

/* Return true if CPG may be used. Handling its messages takes this node's ID from the configuration. */
static bool may_send(const struct cs *cs)
{
	return is_connected(cs) && !cs->config_awaited && !cs->now.syncing;
}

/* Return true if an attempt to register the quorum device must be made now. */
static bool registration_due(const struct cs *cs)
{
	/* The device is registered already, or the daemon has asked for it to be unregistered. */
	if (cs->now.registered || cs->unregistered)
		return false;
	return may_register(cs) && clock_now_ms() >= cs->retry_ms;
}

/* Do all work that is due. This runs after every wakeup, regardless of its cause. */
static void cs_work(struct cs *cs, struct cs_mailbox *mailbox)
{
	side_report_apply(cs, &mailbox->side);
	if (!cs->votequorum && clock_now_ms() >= cs->retry_ms)
		cs_connect(cs);
	if (mailbox->unregister)
		cs->unregistered = true;
	if (mailbox->liveness.pending)
		cs->liveness = mailbox->liveness;
	if (is_connected(cs) && registration_due(cs))
		cs_register(cs);
	if (is_connected(cs))
		cs_vote_apply(cs, mailbox);
	if (is_connected(cs))
		cs_settled_set(&cs->settled, cs_echo_settled(&cs->echo));
	if (is_connected(cs) && mailbox->unregister)
		cs_drop_device(cs);
	for (unsigned i = 0; i < CS_INFO_MAX && is_connected(cs) && cs->info_wanted; i++)
		cs_info(cs);
	cs->now.stale_cast = cs->echo.stale_cast;
	cs->now.stale_cast_inherited = cs->echo.stale_past;
	cs->now.vote_in_flight = cs_echo_vote_in_flight(&cs->echo);
	cs->now.cast_in_flight = cs_echo_cast_in_flight(&cs->echo);
	cs->now.late_cast_in_flight = cs->echo.late_in_flight;
	liveness_msg_export(&cs->liveness_msg, clock_now_ms() - cs->interval_ms, &cs->now);
	cs_publish(cs);
	if (is_connected(cs))
		cs_kill_apply(cs, mailbox);
	if (may_send(cs) && cs->echo.want)
		cs_cpg_echo(cs);
	if (may_send(cs) && liveness_msg_due(cs))
		cs_cpg_liveness(cs);
	if (may_send(cs) && mailbox->values.value[0])
		cs_cpg_values(cs, &mailbox->values);
	if (may_send(cs))
		cs_cpg_proofs(cs);
	if (may_send(cs))
		cs_cpg_test(cs);
	if (cs->lost)
		cs_disconnect(cs);
	cs_publish(cs);
}

static void cs_mailbox_fetch(struct cs *cs, struct cs_mailbox *ret_mailbox)
{
	(void)pthread_mutex_lock(&cs->lock);
	*ret_mailbox = cs->mailbox;
	memset(&cs->mailbox, 0, sizeof(cs->mailbox));
	(void)pthread_mutex_unlock(&cs->lock);
}

static int cs_until(uint64_t at_ms)
{
	uint64_t now_ms = clock_now_ms();

	return at_ms > now_ms ? (int)(at_ms - now_ms) : 0;
}

/*
 * Return the timeout for epoll_wait(): milliseconds until the next attempt, or -1 if none is due.
 */
static int cs_timeout(const struct cs *cs)
{
	/* An echo or a new liveness message is waiting to be sent. */
	if (may_send(cs) && cs->echo.want)
		return CS_ECHO_MS;
	if (may_send(cs) && cs->liveness.pending && !cs->liveness_msg.in_flight)
		return CS_ECHO_MS;

	/* The current liveness message must be repeated. */
	if (may_send(cs) && qd_liveness_msg_repeats(&cs->liveness.message) &&
	    !cs->liveness_msg.in_flight)
		return cs_until(cs->liveness_due_ms);

	/* Neither a connection nor a registration is left to retry. */
	if (cs->votequorum && (cs->now.registered || cs->unregistered || !may_register(cs)))
		return -1;
	return cs_until(cs->retry_ms);
}

static void cs_dispatch(struct cs *cs, const struct epoll_event *events, int count)
{
	bool quorum = false, cpg = false, hangup = false;

	for (int i = 0; i < count; i++) {
		if (events[i].data.u32 == CS_EV_ENDED)
			cs->now.process_exited = hangup = true;
		quorum = quorum || events[i].data.u32 == CS_EV_VOTEQUORUM ||
			 events[i].data.u32 == CS_EV_QUORUM;
		cpg = cpg || events[i].data.u32 == CS_EV_CPG;
		hangup = hangup || (events[i].events & (EPOLLHUP | EPOLLERR));
	}
	if (!cs->votequorum)
		return;
	if (quorum)
		cs_quorum_dispatch(cs);
	if (cpg)
		cs_cpg_dispatch(cs);
	cs->lost = cs->lost || hangup;
}

void *cs_thread_main(void *arg)
{
	struct cs *cs = arg;
	struct epoll_event events[CS_EV_COUNT];
	struct cs_mailbox mailbox;

	for (;;) {
		int count = epoll_wait(cs->epoll_fd, events, CS_EV_COUNT, cs_timeout(cs));

		/* In this order, no request that arrives after the retraction of a consent gets one. */
		cs_dispatch(cs, events, count);
		cs_mailbox_fetch(cs, &mailbox);
		if (mailbox.stop)
			break;
		cs_work(cs, &mailbox);
	}
	cs_cpg_leave(cs);
	cs_cpg_close(cs);
	cs_quorum_close(cs);
	cs_wake(cs->exit_fd);
	return NULL;
}
