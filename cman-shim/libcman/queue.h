/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The queue of messages that are waiting for cman_dispatch(). Its eventfd is readable while the
 * queue is not empty. The queue has no locking of its own.
 */
#ifndef QD_LIBCMAN_QUEUE_H
#define QD_LIBCMAN_QUEUE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/** Number of queued messages at which cman_dispatch() leaves further ones with corosync. */
#define QUEUE_MAX 128

/** The kinds of message, as bits of a mask. */
enum cman_message_kind {
	MESSAGE_EVENT = 1,   /* for the notification callback */
	MESSAGE_CONFCHG = 2, /* for the membership callback */
	MESSAGE_DATA = 4,    /* for the data callback */
};

/** A queued message. */
struct cman_message {
	struct cman_message *next;
	enum cman_message_kind kind;
	int reason; /* for MESSAGE_EVENT: a CMAN_REASON_ constant and its argument */
	int argument;
	int node_id; /* for MESSAGE_DATA: the sender and its port */
	uint8_t port;
	/*
	 * For MESSAGE_CONFCHG: lengths of the lists of member, left and joined node IDs in `body`.
	 */
	unsigned counts[3];
	size_t length; /* of body, in bytes */
	unsigned char body[];
};

/** A first-in, first-out list of messages. */
struct cman_queue {
	struct cman_message *head;
	/* Where to link the next message; NULL if the queue is not initialized. */
	struct cman_message **tail;
	unsigned count;
	int fd;	   /* the eventfd */
	bool lost; /* a message was lost because there was no memory */
};

/** Initialize an empty queue. Return 0, -EMFILE, -ENFILE or -ENOMEM. */
int queue_init(struct cman_queue *q);

/** Free all messages and close the eventfd. Does nothing for a zeroed queue. */
void queue_done(struct cman_queue *q);

/**
 * Append a zeroed message with a body of `length` bytes. QUEUE_MAX is not enforced here.
 *
 * @return the message, for the caller to fill in; NULL, with q->lost set, if memory is exhausted
 */
struct cman_message *queue_push(struct cman_queue *q, enum cman_message_kind kind, size_t length);

/**
 * Remove the oldest message whose kind is not in the mask `ignored`.
 *
 * @return the message, which the caller must free(); NULL if there is none
 */
struct cman_message *queue_take(struct cman_queue *q, unsigned ignored);

/** Free all messages whose kind is in the mask `kinds`. */
void queue_drop(struct cman_queue *q, unsigned kinds);

/** Return true if the queue holds at least QUEUE_MAX messages. */
bool queue_full(const struct cman_queue *q);

#endif
