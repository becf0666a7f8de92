/* SPDX-License-Identifier: BSD-3-Clause */
/* The daemon's epoll-based main loop; see loop.h. */
#include "loop.h"

#include <assert.h>
#include <errno.h>
#include <string.h>
#include <sys/epoll.h>

int loop_open(struct loop *l)
{
	*l = (struct loop){ .epoll_fd = epoll_create1(EPOLL_CLOEXEC) };
	return l->epoll_fd < 0 ? -errno : 0;
}

int loop_add(struct loop *l, int fd, unsigned how, loop_fn fn, void *data)
{
	struct epoll_event event = { .events = EPOLLIN | (how & LOOP_EVENT ? EPOLLET : 0u) };

	while (event.data.u32 < LOOP_FDS && l->call[event.data.u32].fn)
		event.data.u32++;
	if (event.data.u32 == LOOP_FDS)
		return -ENOSPC;
	if (epoll_ctl(l->epoll_fd, EPOLL_CTL_ADD, fd, &event) < 0)
		return -errno;
	l->call[event.data.u32] =
		(struct loop_call){ .fn = fn, .fd = fd, .how = how, .data = data };
	return 0;
}

void loop_remove(struct loop *l, int fd)
{
	for (unsigned i = 0; i < LOOP_FDS; i++) {
		if (l->call[i].fn && l->call[i].fd == fd)
			l->call[i].fn = NULL;
	}
	(void)epoll_ctl(l->epoll_fd, EPOLL_CTL_DEL, fd, NULL); /* cannot fail: it was added */
}

void loop_later(struct loop *l, loop_fn fn, void *data)
{
	assert(l->later_count < LOOP_LATER);
	l->later[l->later_count++] = (struct loop_call){ .fn = fn, .fd = -1, .data = data };
}

static void ready_call(struct loop *l, const struct epoll_event *ready, int count, unsigned how)
{
	for (int i = 0; i < count && !l->stop; i++) {
		const struct loop_call *c = &l->call[ready[i].data.u32];

		if (c->fn && (c->how & LOOP_FIRST) == how)
			c->fn(c->fd, c->data);
	}
}

static void later_call(struct loop *l)
{
	const struct loop_call next = l->later[0];

	memmove(l->later, l->later + 1, --l->later_count * sizeof(next));
	next.fn(next.fd, next.data);
}

void loop_run(struct loop *l)
{
	struct epoll_event ready[LOOP_FDS];

	while (!l->stop) {
		int count = epoll_wait(l->epoll_fd, ready, LOOP_FDS, l->later_count ? 0 : -1);

		ready_call(l, ready, count, LOOP_FIRST);
		ready_call(l, ready, count, LOOP_LAST);
		if (l->later_count && !l->stop)
			later_call(l);
	}
}

void loop_stop(struct loop *l)
{
	l->stop = true;
}
