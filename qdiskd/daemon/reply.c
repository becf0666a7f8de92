/* SPDX-License-Identifier: BSD-3-Clause */
/* Format the replies to requests on the control socket. */
#include "reply.h"

#include <stdio.h>

size_t request_reply(char *text, size_t size, const char *word, const char *reason)
{
	int n = snprintf(text, size, "%s %s\n", word, reason);

	return n < 0 ? 0 : (size_t)n < size ? (size_t)n : size - 1;
}
