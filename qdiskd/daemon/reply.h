/* SPDX-License-Identifier: BSD-3-Clause */
/* The format of replies on the control socket. */
#ifndef QD_DAEMON_REPLY_H
#define QD_DAEMON_REPLY_H

#include <stddef.h>

/**
 * Format the reply "WORD REASON\n" into `text`, truncated to `size` bytes including the NUL. Any
 * thread may call this.
 *
 * @return the length of the reply
 */
size_t request_reply(char *text, size_t size, const char *word, const char *reason);

#endif
