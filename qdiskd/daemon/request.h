/* SPDX-License-Identifier: BSD-3-Clause */
/* A request on the control socket, as control.c passes it to its handler. */
#ifndef QD_DAEMON_REQUEST_H
#define QD_DAEMON_REQUEST_H

#include <stdint.h>

#include "reply.h"

struct daemon;

/** A parsed request, and the buffer for its reply. It owns none of the memory that it points to. */
struct request {
	struct daemon *d;
	const char *arguments; /* everything after the command word */
	uint32_t id;	       /* the node that the first argument names; 0 if none */
	const char *rest;      /* what follows that argument */
	char *text;
	size_t size; /* of `text`, in bytes */
};

/** Write the reply "WORD TEXT", and return its length, as each handler does. */
static inline size_t reply(const struct request *q, const char *word, const char *text)
{
	return request_reply(q->text, q->size, word, text);
}

#endif
