/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Sends fencing-related requests to qdiskd. The replies are produced in qdiskd/daemon/request_fence.c.
 */
#include "fence_client.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/status/client.h"

#define TIMEOUT_MS  3000u
#define MESSAGE_LEN 512u

/* Send a request. If there is no reply, `ret_reply` is empty. */
__attribute__((format(printf, 3, 4))) static void
ask(const char *socket, char ret_reply[MESSAGE_LEN], const char *format, ...)
{
	char request[MESSAGE_LEN];
	va_list ap;

	va_start(ap, format);
	(void)vsnprintf(request, sizeof(request), format, ap);
	va_end(ap);
	if (tool_ask(socket, request, TIMEOUT_MS, ret_reply, MESSAGE_LEN) < 0)
		ret_reply[0] = '\0';
}

static bool is_ok(const char *reply)
{
	return strncmp(reply, "ok ", 3) == 0;
}

uint64_t fence_client_incarnation(const char *socket, const char *node)
{
	char reply[MESSAGE_LEN];

	ask(socket, reply, "fence-incarnation %s", node);
	return is_ok(reply) ? strtoull(reply + 3, NULL, 10) : 0;
}

bool fence_client_report(const char *socket, const char *node, uint64_t incarnation,
			 uint64_t began_ms, enum fence_outcome outcome)
{
	char reply[MESSAGE_LEN];

	ask(socket, reply, "fence-result %s %" PRIu64 " %" PRIu64 " %d", node, incarnation,
	    began_ms, (int)fence_result_of(outcome));
	return strncmp(reply, "runs ", 5) == 0;
}

bool fence_client_heartbeat(const char *socket, const char *node, uint64_t *ret_incarnation,
			    uint64_t *ret_sequence)
{
	char reply[MESSAGE_LEN], *rest;

	ask(socket, reply, "fence-heartbeat %s", node);
	if (!is_ok(reply))
		return false;
	*ret_incarnation = strtoull(reply + 3, &rest, 10);
	*ret_sequence = strtoull(rest, NULL, 10);
	return true;
}

void fence_client_tested(const char *socket, const char *node, enum fence_outcome outcome,
			 const char *problem)
{
	char reply[MESSAGE_LEN];

	ask(socket, reply, "fence-tested %s %d %s", node, (int)outcome, problem);
}

void fence_client_left_off(const char *socket, uint32_t node_id)
{
	char reply[MESSAGE_LEN];

	ask(socket, reply, "fence-left-off %" PRIu32, node_id);
}
