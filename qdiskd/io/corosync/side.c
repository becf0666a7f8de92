/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The side thread, which makes all of the running daemon's calls to cmap.
 *
 * Corosync serves only votequorum in its sync phase, so a call to cmap blocks until that phase has
 * ended. The helper thread must not make one: the sync phase waits for its vote, and would end
 * without quorum. The side thread connects whenever the helper thread has, and reports to it through
 * the mailbox. A blocked call here does not count as a stall of corosync.
 */
#include <corosync/cmap.h>
#include <corosync/corotypes.h>
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "internal.h"
#include "io/system/clock.h"
#include "io/system/ping.h"

#define WATCHES_MAX  16u /* calls of cs_gather_watch() for one request */
#define LINK_LOOK_MS 25	 /* the pause between two calls of cs_gather_packets() */
#define PING_MS	     25	 /* the wait for the answer to a ping */

/* What only this thread uses. */
struct side {
	struct cs *cs;
	uint64_t connection; /* the helper thread's connection that `cmap` belongs to; 0 if none */
	struct cs_call call;
	struct cs_cmap cmap;
	struct qd_cs_config config;
	struct cs_cmap stats;
	uint64_t token_count; /* the tokens that corosync had received at the last look */
	uint64_t still_ms;    /* for how long the looks have found no new token */
	uint64_t look_due_ms; /* when to look again */
};

/* ---- Reports to the helper thread ---- */

/* Lock the mailbox and return its report. report_send() unlocks it and wakes the helper thread. */
static struct cs_side_report *report_open(const struct side *s)
{
	struct cs_side_report *report = &s->cs->mailbox.side;

	(void)pthread_mutex_lock(&s->cs->lock);
	if (report->connection != s->connection)
		*report = (struct cs_side_report){ .connection = s->connection };
	return report;
}

static void report_send(const struct side *s)
{
	(void)pthread_mutex_unlock(&s->cs->lock);
	cs_wake(s->cs->wakeup_fd);
}

/* Report an error. After -ENOTCONN, the helper thread reconnects, and so does this one. */
static void report_error(struct side *s, int rc, const char *error)
{
	struct cs_side_report *report = report_open(s);

	report->lost = report->lost || rc == -ENOTCONN;
	(void)snprintf(report->error, sizeof(report->error), "%s",
		       error); /* truncation is harmless */
	report_send(s);
	if (rc == -ENOTCONN)
		cs_cmap_close(&s->cmap);
}

/* ---- The configuration ---- */

static void config_update(struct side *s)
{
	char error[CS_ERROR_LEN];
	const int rc = cs_cmap_read(&s->cmap, &s->config, error, sizeof(error));

	if (rc < 0) {
		report_error(s, rc, error);
		return;
	}
	report_open(s)->config_read = true;
	s->cs->config = s->config;
	report_send(s);
}

static void connection_follow(struct side *s, uint64_t connection)
{
	char error[CS_ERROR_LEN];

	cs_cmap_close(&s->cmap);
	cs_cmap_close(&s->stats);
	s->connection = connection;
	if (!connection)
		return;
	if (cs_cmap_open(&s->cmap, &s->call, error, sizeof(error)) < 0)
		report_error(s, -ENOTCONN, error);
	else
		config_update(s);
}

/* ---- The token ---- */

static bool watches_token(const struct side *s)
{
	return s->cmap.handle && s->config.known;
}

/* Return true if corosync has received a token since the last call. Unlike a test message, this causes
 * no traffic. An error needs no report, because test messages then take over. */
static bool token_has_arrived(struct side *s)
{
	const uint64_t before = s->token_count;

	if (!s->stats.handle && cs_cmap_open_stats(&s->stats, &s->call) < 0)
		return false;
	if (cs_gone((int)cmap_get_uint64(s->stats.handle, "stats.srp.orf_token_rx",
					 &s->token_count)))
		cs_cmap_close(&s->stats);
	return s->token_count != before;
}

/* Tell the helper thread whether the token moves. The good news expires, in case the next look blocks. */
static void token_look(struct side *s)
{
	const uint32_t still_ms = qd_token_still_ms(s->config.token_ms);
	const uint32_t look_ms = qd_token_look_ms(s->config.token_ms, s->config.consensus_ms);

	s->still_ms = token_has_arrived(s) ? 0 : s->still_ms + look_ms;
	s->look_due_ms = clock_now_ms() + look_ms;
	if (s->still_ms < still_ms) {
		s->cs->token_moves_until_ms = s->look_due_ms + look_ms / 2;
	} else if (s->cs->token_moves_until_ms) {
		s->cs->token_moves_until_ms = 0;
		cs_wake(s->cs->wakeup_fd);
	}
}

/* ---- Ending corosync's wait ---- */

/* Return true if `ring` is both the current membership and the one that the caller wants to end. */
static bool end_is_wanted(struct cs *cs, struct qd_ring_id ring)
{
	bool wanted;

	(void)pthread_mutex_lock(&cs->lock);
	wanted = !cs->side.stop && qd_ring_id_equal(cs->side.ring, ring) &&
		 cs->published.connected && !cs->published.syncing &&
		 qd_ring_id_equal(cs->published.ring, ring);
	(void)pthread_mutex_unlock(&cs->lock);
	return wanted;
}

/* Make corosync's current timeout expire. Corosync resets the key itself. */
static bool timeout_expire(struct side *s)
{
	const cs_error_t rc = cmap_set_string(s->cmap.handle, "runtime.force_gather", "yes");
	char error[CS_ERROR_LEN];

	if (rc == CS_OK)
		return true;
	(void)snprintf(error, sizeof(error), "cannot end the wait for a dead node (cmap: %s)",
		       cs_strerror(rc));
	report_error(s, cs_gone((int)rc) ? -ENOTCONN : -EIO, error);
	return false;
}

/* The first expiry makes corosync call all members, and the second one drops those that have not
 * answered. If this machine has stood still in between, their answers may still be unread. */
static void wait_end_alone(struct side *s, struct qd_ring_id ring)
{
	uint64_t called_ms;

	if (!end_is_wanted(s->cs, ring) || !timeout_expire(s))
		return;
	called_ms = clock_now_ms();
	clock_pause(CS_ANSWER_MS);
	if (clock_now_ms() - called_ms > 2 * (uint64_t)CS_ANSWER_MS)
		clock_pause(CS_ANSWER_MS);
	if (end_is_wanted(s->cs, ring))
		(void)timeout_expire(s);
}

static bool member_answers_ping(uint32_t id)
{
	struct sockaddr_storage address[CS_LINKS_MAX];
	const int count = cs_link_addresses(id, address);

	for (int link = 0; link < count; link++) {
		if (ping_is_answered(&address[link], PING_MS))
			return true;
	}
	return false;
}

/* Wait for a new packet from each live member, and return false if one is missing after a token timeout.
 * The first write shortens the wait for all members, and a switch may have failed with the dead node.
 * Knet's next packet can be a quarter of that timeout away, so a ping asks for one. */
static bool links_await(struct side *s, struct qd_ring_id ring, qd_mask live)
{
	const uint64_t end_ms = clock_now_ms() + s->config.token_ms;
	uint64_t before[QD_NODE_MAX], after[QD_NODE_MAX];
	qd_mask silent = live;

	if (!cs_gather_packets(&s->stats, live, before))
		return false;
	for_each_node (id, live) {
		if (member_answers_ping(id))
			silent &= ~qd_bit(id);
	}
	while (silent && clock_now_ms() < end_ms && end_is_wanted(s->cs, ring)) {
		clock_pause(LINK_LOOK_MS);
		if (!cs_gather_packets(&s->stats, live, after))
			return false;
		for_each_node (id, live) {
			if (after[id - 1] != before[id - 1])
				silent &= ~qd_bit(id);
		}
	}
	return !silent;
}

/* With other live members, each write depends on what corosync is doing. It may have begun to call them
 * by itself. Its own timeouts take over if they do not answer. */
static void wait_end(struct side *s, struct qd_ring_id ring, qd_mask live)
{
	bool called = false;

	if (!live) {
		wait_end_alone(s, ring);
		return;
	}
	if (!links_await(s, ring, live))
		return;
	for (unsigned i = 0; i < WATCHES_MAX && end_is_wanted(s->cs, ring); i++) {
		const enum cs_gather gather = cs_gather_watch(&s->cmap, &s->stats, live);

		if (gather == CS_GATHER_UNSETTLED)
			continue;
		if (gather == CS_GATHER_UNKNOWN || (gather == CS_GATHER_NONE && called))
			return;
		if (!end_is_wanted(s->cs, ring) || !timeout_expire(s) ||
		    gather == CS_GATHER_ANSWERED)
			return;
		called = true;
	}
}

/* ---- The loop ---- */

static void requests_fetch(struct cs *cs, struct cs_side_requests *ret_requests)
{
	(void)pthread_mutex_lock(&cs->lock);
	*ret_requests = cs->side;
	cs->side.end_wait = false;
	(void)pthread_mutex_unlock(&cs->lock);
}

/* Return the timeout for poll(): milliseconds until work is due, or -1 if none is. */
static int side_timeout(const struct side *s)
{
	const uint64_t now_ms = clock_now_ms();

	if (s->cmap.handle && s->cmap.changed)
		return 0;
	if (!watches_token(s))
		return -1;
	return s->look_due_ms > now_ms ? (int)(s->look_due_ms - now_ms) : 0;
}

/* Sleep until work is due or a request or a notification arrives, and process the notifications. */
static void events_wait(struct side *s)
{
	struct pollfd fds[] = { { .fd = s->cs->side_wakeup_fd, .events = POLLIN },
				{ .fd = s->cmap.fd, .events = POLLIN } };
	uint64_t count;

	if (poll(fds, 2, side_timeout(s)) < 1)
		return;
	if (fds[0].revents)
		(void)!read(fds[0].fd, &count, sizeof(count)); /* cannot fail: it is readable */
	if (fds[1].revents && (fds[1].revents != POLLIN || cs_cmap_dispatch(&s->cmap) < 0))
		report_error(s, -ENOTCONN, "");
}

void *cs_side_main(void *arg)
{
	struct side s = { .cs = arg, .cmap = { .fd = -1 } };
	struct cs_side_requests requests;

	for (;;) {
		requests_fetch(s.cs, &requests);
		if (requests.stop)
			break;
		if (requests.connection != s.connection)
			connection_follow(&s, requests.connection);
		if (s.cmap.handle && requests.end_wait)
			wait_end(&s, requests.ring, requests.live);
		if (s.cmap.handle && s.cmap.changed)
			config_update(&s);
		if (watches_token(&s) && clock_now_ms() >= s.look_due_ms)
			token_look(&s);
		events_wait(&s);
	}
	cs_cmap_close(&s.stats);
	cs_cmap_close(&s.cmap);
	cs_wake(s.cs->side_exit_fd);
	return NULL;
}
