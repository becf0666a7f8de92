/* SPDX-License-Identifier: BSD-3-Clause */
/* libcman: cman_dispatch(), which passes queued messages to the application's callbacks. */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>

#include "private.h"

/* Return the mask of message kinds that the flags leave in the queue. */
static unsigned ignored_kinds(int flags)
{
	unsigned ignored = 0;

	if (flags & CMAN_DISPATCH_IGNORE_DATA)
		ignored |= MESSAGE_DATA;
	if (flags & CMAN_DISPATCH_IGNORE_EVENT)
		ignored |= MESSAGE_EVENT | MESSAGE_CONFCHG;
	return ignored;
}

static void deliver_confchg(struct cman_handle *h, const struct cman_stack *s,
			    struct cman_message *m)
{
	unsigned *members = (unsigned *)(void *)m->body; /* follows a size_t: aligned */
	unsigned *left = members + m->counts[0];
	unsigned *joined = left + m->counts[1];

	s->confchg(h, h->privdata, members, (int)m->counts[0], left, (int)m->counts[1], joined,
		   (int)m->counts[2]);
}

/*
 * Invoke the application's callback, unless it has been removed since the message arrived, and free
 * the message. The callback may close the handle with cman_finish().
 */
static void deliver(struct cman_handle *h, struct cman_message *m)
{
	const struct cman_stack *s = h->stack;

	switch (m->kind) {
	case MESSAGE_EVENT:
		if (s->notify)
			s->notify(h, h->privdata, m->reason, m->argument);
		break;
	case MESSAGE_CONFCHG:
		if (s->confchg)
			deliver_confchg(h, s, m);
		break;
	case MESSAGE_DATA:
		if (s->receive)
			s->receive(h, h->privdata, (char *)m->body, (int)m->length, m->port,
				   m->node_id);
		break;
	}
	free(m);
}

/*
 * Read messages from corosync until none is left or the queue is full. Return the number read, or a
 * negative errno if an error occurs before the first one.
 */
static int pump(struct cman_stack *s, UNUSED const struct cman_request *r)
{
	const struct cman_conn *const sources[] = { &s->quorum, &s->votes, &s->cfg,
						    &s->cmap,	&s->bound, &s->data };
	int count = 0, before = -1;

	while (count != before && !queue_full(&s->queue)) {
		before = count;
		for (unsigned i = 0; i < sizeof(sources) / sizeof(sources[0]); i++) {
			int taken = conn_dispatch(sources[i]);

			if (taken < 0)
				return count ? count : taken;
			count += taken;
		}
	}
	return count;
}

static bool readable(int fd)
{
	struct pollfd p = { .fd = fd, .events = POLLIN };

	return poll(&p, 1, 0) == 1;
}

/*
 * Get the next message for the application; `*ret_message` is NULL if there is none. Return 0, or
 * -1 with errno set.
 */
static int next_message(struct cman_handle *h, unsigned ignored, struct cman_message **ret_message)
{
	struct cman_stack *s = h->stack;
	int taken = 1;

	while (taken > 0 && !(*ret_message = queue_take(&s->queue, ignored))) {
		if (!readable(s->sources_fd) && !readable(s->quorum.fd))
			return 0;
		taken = handle_call(h, HANDLE_QUEUE, pump, (struct cman_request){ 0 });
		if (taken >= 0 && s->queue.lost) {
			s->queue.lost = false;
			return handle_fail(-ENOMEM);
		}
	}
	return taken < 0 ? taken : 0;
}

/* Sleep until corosync sends something. */
static int wait_for_message(const struct cman_stack *s)
{
	struct pollfd p = { .fd = s->sources_fd, .events = POLLIN };
	int ready;

	if (queue_full(&s->queue)) /* full of ignored messages: a new one would not fit */
		return handle_fail(-ENOBUFS);
	do
		ready = poll(&p, 1, -1);
	while (ready < 0 && errno == EINTR);
	return ready < 0 ? -1 : 0;
}

/*
 * Deliver one message. Return 1, 0 if there was none, or -1 with errno set. The callback may have
 * closed the handle.
 */
static int dispatch_one(struct cman_handle *h, int flags)
{
	struct cman_message *m = NULL;
	int error;

	do
		error = next_message(h, ignored_kinds(flags), &m);
	while (!error && !m && (flags & CMAN_DISPATCH_BLOCKING) &&
	       !(error = wait_for_message(h->stack)));
	if (!m)
		return error;
	deliver(h, m);
	return 1;
}

/*
 * Return true if the application may have seen its descriptor become readable. The reply to a
 * membership query makes it readable for a moment, which another thread can observe.
 */
static bool was_readable(struct cman_handle *h)
{
	bool queried = h->stack->membership_queried;

	h->stack->membership_queried = false;
	return queried || readable(h->epoll_fd);
}

CMAN_PUBLIC int cman_dispatch(cman_handle_t handle, int flags)
{
	struct cman_handle *h = handle_find(handle);
	int empty_result = 0, delivered;

	/*
	 * Programs for CMAN take 0 to mean that the connection is closed, so return 1 after a
	 * wakeup.
	 */
	if (h && h->stack && flags == CMAN_DISPATCH_ONE)
		empty_result = was_readable(h);
	do {
		if (!h)
			return -1;
		if (!h->stack)
			return handle_fail(-EHOSTDOWN);
		delivered = dispatch_one(h, flags);
		flags &= ~CMAN_DISPATCH_BLOCKING; /* wait only for the first message */
	} while ((flags & CMAN_DISPATCH_ALL) && delivered > 0 && (h = handle_find(handle)));
	if (delivered == 0)
		return empty_result;
	return (flags & CMAN_DISPATCH_ALL) && delivered > 0 ? 0 : delivered;
}
