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
#include "system/clock.h"
#include "system/pidfd.h"

#define CS_CONNECT_MS 1000 /* delay between attempts to connect */
#define CS_INFO_MAX   4	   /* consecutive getinfo calls; callbacks may ask for another each time */
#define CS_ECHO_MS    5	   /* delay between attempts to send a message */

void cs_call_out(struct cs_call *call)
{
	atomic_store(&call->since_ms, clock_now_ms());
}

int cs_call_back(struct cs_call *call, int rc)
{
	atomic_store(&call->since_ms, 0);
	return rc;
}

void cs_bell_ring(int fd)
{
	const uint64_t one = 1;

	/* This fails only if the counter is full, and then the descriptor is already readable. */
	(void)!write(fd, &one, sizeof(one));
}

/* ---- The helper thread ---- */

static void cs_publish(struct cs *cs)
{
	/* Reading the published state needs no lock here, because only this thread writes it. */
	bool wake = cs_state_differs(&cs->now, &cs->shown) ||
		    cs->news.facts_changes != cs->news_shown.facts_changes ||
		    cs->news.error_changes != cs->news_shown.error_changes;

	if (!wake && cs->now.polled_seq == cs->shown.polled_seq && cs->now.carried_ms == cs->shown.carried_ms &&
	    cs->now.vouched_ms == cs->shown.vouched_ms)
		return;
	(void)pthread_mutex_lock(&cs->lock);
	cs->shown = cs->now;
	if (wake)
		cs->news_shown = cs->news;
	(void)pthread_mutex_unlock(&cs->lock);
	if (wake)
		cs_bell_ring(cs->event_fd);
}

/* Replace the pidfd that cs_kill_local() uses. `pid_fd` may be -1. */
static void cs_pid_fd_set(struct cs *cs, int pid_fd)
{
	int old;

	(void)pthread_mutex_lock(&cs->lock);
	old = cs->pid_fd;
	cs->pid_fd = pid_fd;
	(void)pthread_mutex_unlock(&cs->lock);
	if (old >= 0)
		(void)close(old); /* an error does not matter: a pidfd has no data */
}

/* Open a pidfd for the corosync process at the other end of a connection. Return -1 on failure. */
static int cs_pid_fd_open(int fd)
{
	struct ucred peer = { .pid = 0 };
	socklen_t len = sizeof(peer);

	if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &len) < 0 || peer.pid <= 0)
		return -1;
	return pidfd_of(peer.pid);
}

static void cs_disconnect(struct cs *cs)
{
	if (cs->now.connected)
		cs_state_error(&cs->news, "connection to corosync lost");
	cs_state_reset(&cs->now);
	cs_publish(cs); /* publish before closing, which may take a moment */
	cs_cmap_close(&cs->cmap);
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

static void cs_facts_update(struct cs *cs)
{
	char error[CS_ERROR_LEN];
	int rc = cs_cmap_read(&cs->cmap, &cs->facts_new, error, sizeof(error));

	if (rc < 0) {
		cs->lost = cs->lost || rc == -ENOTCONN;
		cs_state_error(&cs->news, "%s", error);
		return;
	}
	(void)pthread_mutex_lock(&cs->lock);
	cs->facts = cs->facts_new;
	(void)pthread_mutex_unlock(&cs->lock);
	cs->news.facts_changes++;
	cs->info_wanted = true;
}

static void cs_connect(struct cs *cs)
{
	char error[CS_ERROR_LEN];

	cs->retry_ms = clock_now_ms() + CS_CONNECT_MS;
	if (cs_quorum_open(cs) < 0) {
		cs_quorum_close(cs);
		cs->lost = false;
		cs_state_reset(&cs->now);
		return;
	}
	cs->lost = cs_cmap_open(&cs->cmap, &cs->call, error, sizeof(error)) < 0;
	if (cs->lost)
		cs_state_error(&cs->news, "%s", error);
	cs->lost = cs->lost || cs_cpg_open(cs) < 0 || cs_watch(cs, cs->cpg_fd, CS_EV_CPG, EPOLLIN) < 0 ||
		   cs_watch(cs, cs->votequorum_fd, CS_EV_VOTEQUORUM, EPOLLIN) < 0 ||
		   cs_watch(cs, cs->quorum_fd, CS_EV_QUORUM, EPOLLIN) < 0 ||
		   cs_watch(cs, cs->cmap.fd, CS_EV_CMAP, EPOLLIN) < 0;
	if (cs->lost)
		return;
	/* The connection works without a pidfd, but corosync's exit cannot be confirmed then. */
	cs_pid_fd_set(cs, cs_pid_fd_open(cs->votequorum_fd));
	if (cs->pid_fd >= 0)
		(void)cs_watch(cs, cs->pid_fd, CS_EV_ENDED, EPOLLIN | EPOLLONESHOT);
	cs->now.ended = false;
	cs->now.connected = true;
	cs->news.error[0] = '\0'; /* report the same error again if it recurs */
	cs->retry_ms = 0;	 /* register at once */
	cs->info_wanted = true;
	cs_publish(cs); /* publish first, because registering may wait for totem */
	cs_facts_update(cs);
}

static void cs_vote_take(struct cs *cs, const struct cs_mail *mail)
{
	bool proven = cs->vote_proven;

	cs->vote_proven = false;
	if (!mail->vote_waits && proven)
		cs_poll(cs, &cs->echo.vote);
	else if (!mail->vote_waits && cs->echo.again && cs_vote_due(&cs->echo.last, clock_now_ms()))
		cs_poll(cs, &cs->echo.last);
	if (!mail->vote_waits)
		return;
	if (cs_echo_vote(&cs->echo, &mail->vote, proven || cs->now.in_sync,
			 cs->facts_new.device_timeout_ms, clock_now_ms()))
		cs_poll(cs, &mail->vote);
	else if (cs_echo_keeps(&cs->echo, cs->facts_new.device_timeout_ms, clock_now_ms()))
		cs_keep_alive(cs, mail->vote.ring);
}

/*
 * Kill peers only after an echo has returned. The kill message has no ring ID, so if it were
 * delayed, it would be delivered in a later membership.
 */
static void cs_kill_take(struct cs *cs, const struct cs_mail *mail)
{
	if (mail->kill) {
		cs->kill |= mail->kill;
		cs->kill_after = cs_echo_next(&cs->echo);
		memcpy(cs->kill_reason, mail->reason, sizeof(cs->kill_reason));
		cs->echo.want = true;
	}
	if (!cs->kill || cs->echo.back < cs->kill_after)
		return;
	cs_kill_nodes(cs, cs->kill, cs->kill_reason);
	cs->kill = 0;
}

/* Return true if the liveness message has any content, and must therefore be repeated. */
static bool cs_speaks(const struct cs *cs)
{
	return cs->say.words.lun_dead || cs->say.words.ask || cs->say.words.vouch;
}

static bool ring_words_due(const struct cs *cs)
{
	return !cs->ring_words.out && (cs->say.waits || (cs_speaks(cs) && clock_now_ms() >= cs->word_ms));
}

/*
 * Return true if the quorum device may be registered. The message that the previous daemon has
 * unregistered its device may still be in flight. If it arrived after a new registration, it would
 * erase the device's name, and the vote would be lost until corosync restarts. Registration
 * therefore waits for the first echo, unless the previous device is still registered.
 */
static bool past_unregistered(const struct cs *cs)
{
	return cs->echo.back != 0 || cs->echo.unheard_past;
}

/* Do all work that is due. This runs after every wakeup, regardless of its cause. */
static void cs_work(struct cs *cs, struct cs_mail *mail)
{
	if (!cs->votequorum && clock_now_ms() >= cs->retry_ms)
		cs_connect(cs);
	if (mail->unregister)
		cs->unregistered = true;
	if (mail->say.waits)
		cs->say = mail->say;
	if (cs->votequorum && !cs->lost && !cs->now.registered && !cs->unregistered &&
	    past_unregistered(cs) && clock_now_ms() >= cs->retry_ms)
		cs_register(cs);
	if (cs->votequorum && !cs->lost)
		cs_vote_take(cs, mail);
	if (cs->votequorum && !cs->lost && mail->unregister)
		cs_drop_device(cs);
	for (unsigned i = 0; i < CS_INFO_MAX && cs->votequorum && !cs->lost && cs->info_wanted; i++)
		cs_info(cs);
	cs->now.stale_one = cs->echo.stale_one;
	cs->now.stale_late = cs->echo.stale_late;
	cs->now.stale_past = cs->echo.stale_past;
	cs->now.unheard = cs_echo_unheard(&cs->echo);
	cs->now.unheard_one = cs_echo_unheard_one(&cs->echo);
	cs->now.unheard_late = cs->echo.unheard_late;
	ring_words_show(&cs->ring_words, clock_now_ms() - cs->interval_ms, &cs->now);
	cs_publish(cs);
	if (cs->votequorum && !cs->lost)
		cs_kill_take(cs, mail);
	if (cs->votequorum && !cs->lost && cs->echo.want && !cs->now.in_sync)
		cs_cpg_echo(cs);
	if (cs->votequorum && !cs->lost && ring_words_due(cs) && !cs->now.in_sync)
		cs_cpg_word(cs);
	if (cs->votequorum && !cs->lost && mail->values.value[0] && !cs->now.in_sync)
		cs_cpg_values(cs, &mail->values);
	if (cs->votequorum && !cs->lost && !cs->now.in_sync)
		cs_cpg_test(cs);
	if (cs->lost)
		cs_disconnect(cs);
	cs_publish(cs);
}

static void cs_mail_take(struct cs *cs, struct cs_mail *ret_mail)
{
	(void)pthread_mutex_lock(&cs->lock);
	*ret_mail = cs->mail;
	memset(&cs->mail, 0, sizeof(cs->mail));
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
	bool may_speak = cs->votequorum && !cs->now.in_sync;

	if (may_speak && (cs->echo.want || (cs->say.waits && !cs->ring_words.out)))
		return CS_ECHO_MS;
	if (may_speak && cs_speaks(cs) && !cs->ring_words.out)
		return cs_until(cs->word_ms);
	if (cs->votequorum && (cs->now.registered || cs->unregistered || !past_unregistered(cs)))
		return -1;
	return cs_until(cs->retry_ms);
}

static void cs_dispatch(struct cs *cs, const struct epoll_event *events, int count)
{
	bool quorum = false, cmap = false, cpg = false, hangup = false;

	for (int i = 0; i < count; i++) {
		if (events[i].data.u32 == CS_EV_ENDED)
			cs->now.ended = hangup = true;
		quorum = quorum || events[i].data.u32 == CS_EV_VOTEQUORUM ||
			 events[i].data.u32 == CS_EV_QUORUM;
		cmap = cmap || events[i].data.u32 == CS_EV_CMAP;
		cpg = cpg || events[i].data.u32 == CS_EV_CPG;
		hangup = hangup || (events[i].events & (EPOLLHUP | EPOLLERR));
	}
	if (!cs->votequorum)
		return;
	if (quorum)
		cs_quorum_dispatch(cs);
	if (cmap && cs_cmap_dispatch(&cs->cmap) < 0)
		cs->lost = true;
	if (cpg)
		cs_cpg_dispatch(cs);
	cs->lost = cs->lost || hangup;
	if (!cs->lost && cs->cmap.changed)
		cs_facts_update(cs);
}

void *cs_thread_main(void *arg)
{
	struct cs *cs = arg;
	struct epoll_event events[CS_EV_COUNT];
	struct cs_mail mail;

	for (;;) {
		int count = epoll_wait(cs->epoll_fd, events, CS_EV_COUNT, cs_timeout(cs));

		cs_dispatch(cs, events, count);
		cs_mail_take(cs, &mail);
		if (mail.stop)
			break;
		cs_work(cs, &mail);
	}
	cs_cmap_close(&cs->cmap);
	cs_cpg_leave(cs);
	cs_cpg_close(cs);
	cs_quorum_close(cs);
	cs_bell_ring(cs->exit_fd);
	return NULL;
}
