/* SPDX-License-Identifier: BSD-3-Clause */
/* libcman: the queue of messages that are waiting for cman_dispatch(). */
#include "queue.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

int queue_init(struct cman_queue *q)
{
	memset(q, 0, sizeof(*q));
	q->tail = &q->head;
	q->fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	return q->fd < 0 ? -errno : 0;
}

void queue_done(struct cman_queue *q)
{
	if (!q->tail)
		return;
	queue_drop(q, ~0u);
	if (q->fd >= 0)
		(void)close(q->fd); /* an error cannot lose data */
	memset(q, 0, sizeof(*q));
}

struct cman_message *queue_push(struct cman_queue *q, enum cman_message_kind kind, size_t length)
{
	struct cman_message *m = calloc(1, sizeof(*m) + length);

	if (!m) {
		q->lost = true;
		return NULL;
	}
	m->kind = kind;
	m->length = length;
	*q->tail = m;
	q->tail = &m->next;
	if (q->count++ == 0)
		(void)eventfd_write(q->fd, 1); /* cannot overflow: the counter is 0 */
	return m;
}

struct cman_message *queue_take(struct cman_queue *q, unsigned ignored)
{
	struct cman_message *m, **at = &q->head;
	eventfd_t value;

	while (*at && ((unsigned)(*at)->kind & ignored))
		at = &(*at)->next;
	m = *at;
	if (!m)
		return NULL;
	*at = m->next;
	if (!m->next)
		q->tail = at;
	if (--q->count == 0)
		(void)eventfd_read(q->fd, &value); /* cannot fail: the counter is 1 */
	return m;
}

void queue_drop(struct cman_queue *q, unsigned kinds)
{
	struct cman_message *m;

	while ((m = queue_take(q, ~kinds)))
		free(m);
}

bool queue_full(const struct cman_queue *q)
{
	return q->count >= QUEUE_MAX;
}
