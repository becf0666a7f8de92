/* SPDX-License-Identifier: BSD-3-Clause */
/* libcman: creates, validates and closes handles, and runs calls on them with a timeout. */
#include <errno.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "private.h"

/*
 * The list of open handles. A handle is used only if it is in this list, so that a closed handle is
 * detected without accessing freed memory.
 */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct cman_handle *open_handles;

int handle_fail(int error)
{
	errno = -error;
	return -1;
}

struct cman_handle *handle_find(cman_handle_t handle)
{
	struct cman_handle *h;

	(void)pthread_mutex_lock(&lock); /* cannot fail: a plain mutex */
	for (h = open_handles; h && h != handle; h = h->next)
		;
	(void)pthread_mutex_unlock(&lock);
	if (!h)
		errno = EINVAL;
	return h;
}

static int poll_also(const struct cman_handle *h, int fd)
{
	struct epoll_event event = { .events = EPOLLIN };

	return epoll_ctl(h->epoll_fd, EPOLL_CTL_ADD, fd, &event) == 0 ? 0 : -errno;
}

/* Run a call and wait for it. If it times out, the handle loses its connections for good. */
static int run_call(struct cman_handle *h, call_function *function, const struct cman_request *r)
{
	struct cman_stack *s = h->stack;
	const uint64_t limit_ms = s->limit_ms + (unsigned)r->extra_ms;
	int error = call_begin(&s->call, s, function, r);

	if (error)
		return error;
	if (call_wait(&s->call, call_now_ms() + limit_ms) == 0 || !call_abandon(&s->call))
		return s->call.result;
	h->stack = NULL; /* the abandoned thread now owns it */
	h->lost_fd = eventfd(1, EFD_CLOEXEC);
	(void)poll_also(h, h->lost_fd); /* if this fails, the next call reports the loss */
	return r->ends ? 0 : -ETIMEDOUT;
}

int handle_call(cman_handle_t handle, enum handle_kind kind, call_function *function,
		struct cman_request r)
{
	struct cman_handle *h = handle_find(handle);
	int result;

	if (!h)
		return -1;
	if (kind == HANDLE_ADMIN && !h->admin)
		return handle_fail(-EPERM);
	if (kind == HANDLE_CLIENT && h->admin)
		return handle_fail(-EINVAL);
	if (!h->stack || (kind != HANDLE_QUEUE && conn_is_dead(&h->stack->votes)))
		return handle_fail(-EHOSTDOWN);
	result = run_call(h, function, &r);
	return result < 0 ? handle_fail(result == -ETIMEDOUT ? -EHOSTDOWN : result) : result;
}

/* ---- Opening and closing ---- */

static void handle_free(struct cman_handle *h)
{
	if (h->stack)
		call_end_stack(h->stack);
	if (h->epoll_fd >= 0)
		(void)close(h->epoll_fd); /* an error cannot lose data */
	if (h->lost_fd >= 0)
		(void)close(h->lost_fd);
	free(h);
}

static int handle_open(struct cman_handle *h)
{
	const struct cman_request r = { 0 };
	int error;

	h->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
	h->stack = stack_new();
	if (h->epoll_fd < 0 || !h->stack)
		return -errno;
	error = poll_also(h, h->stack->queue.fd);
	if (!error)
		error = poll_also(h, h->stack->sources_fd);
	return error ? error : run_call(h, stack_open, &r);
}

static cman_handle_t handle_new(void *privdata, bool admin)
{
	struct cman_handle *h = calloc(1, sizeof(*h));
	int error;

	if (!h)
		return NULL;
	h->privdata = privdata;
	h->admin = admin;
	h->lost_fd = -1;
	error = handle_open(h);
	if (error) {
		handle_free(h);
		errno = -error;
		return NULL;
	}
	(void)pthread_mutex_lock(&lock);
	h->next = open_handles;
	open_handles = h;
	(void)pthread_mutex_unlock(&lock);
	return h;
}

CMAN_PUBLIC cman_handle_t cman_init(void *privdata)
{
	return handle_new(privdata, /* admin */ false);
}

CMAN_PUBLIC cman_handle_t cman_admin_init(void *privdata)
{
	if (geteuid() != 0) {
		errno = EACCES;
		return NULL;
	}
	return handle_new(privdata, /* admin */ true);
}

CMAN_PUBLIC int cman_finish(cman_handle_t handle)
{
	struct cman_handle **at;
	struct cman_handle *h;

	(void)pthread_mutex_lock(&lock);
	for (at = &open_handles; *at && *at != handle; at = &(*at)->next)
		;
	h = *at;
	if (h)
		*at = h->next;
	(void)pthread_mutex_unlock(&lock);
	if (!h)
		return handle_fail(-EINVAL);
	handle_free(h);
	return 0;
}

CMAN_PUBLIC int cman_setprivdata(cman_handle_t handle, void *privdata)
{
	struct cman_handle *h = handle_find(handle);

	if (!h)
		return -1;
	h->privdata = privdata;
	return 0;
}

CMAN_PUBLIC int cman_getprivdata(cman_handle_t handle, void **privdata)
{
	struct cman_handle *h = handle_find(handle);

	if (!h)
		return -1;
	if (!privdata)
		return handle_fail(-EINVAL);
	*privdata = h->privdata;
	return 0;
}

CMAN_PUBLIC int cman_get_fd(cman_handle_t handle)
{
	struct cman_handle *h = handle_find(handle);

	return h ? h->epoll_fd : -1;
}
