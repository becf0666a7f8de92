/* SPDX-License-Identifier: BSD-3-Clause */
/* cman_tool: waiting for the cluster. */
#include "cman_tool.h"

#include <errno.h>
#include <stdlib.h>
#include <time.h>

#include "io/system/clock.h"

#define POLL_INTERVAL_MS 250

uint64_t cman_tool_deadline(const struct cman_tool_options *o)
{
	return o->timeout_s < 0 ? 0 : clock_now_ms() + (uint64_t)o->timeout_s * 1000u;
}

/* Return 1 if the awaited condition is met, 0 if it is not yet, or -1 with errno set. */
static int is_ready(cman_handle_t handle, bool quorate)
{
	int answer = quorate ? cman_is_quorate(handle) : cman_get_node_count(handle);

	if (answer < 0 && errno == ENOENT)
		return 0; /* not a member yet */
	return quorate || answer < 0 ? answer : 1;
}

int cman_tool_await(cman_handle_t handle, bool quorate, uint64_t deadline_ms)
{
	int ready;

	while ((ready = is_ready(handle, quorate)) == 0) {
		if (deadline_ms && clock_now_ms() >= deadline_ms) {
			(void)fputs("Timed-out waiting for cluster\n", stderr);
			return CMAN_TOOL_TIMED_OUT;
		}
		clock_pause(POLL_INTERVAL_MS);
	}
	return ready > 0 ? EXIT_SUCCESS : cman_tool_fail_errno("cman_get_node_count failed");
}

int cman_tool_wait(cman_handle_t handle, const struct cman_tool_options *o)
{
	return cman_tool_await(handle, o->wait_quorate, cman_tool_deadline(o));
}

bool cman_tool_confirm(cman_handle_t handle, cman_tool_effect_fn in_effect, const void *arg,
		       unsigned limit_ms)
{
	const uint64_t end_ms = clock_now_ms() + limit_ms;

	while (!in_effect(handle, arg)) {
		if (clock_now_ms() >= end_ms)
			return false;
		clock_pause(POLL_INTERVAL_MS);
	}
	return true;
}

bool cman_tool_info(cman_handle_t handle, cman_extra_info_t *ret_info)
{
	union {
		cman_extra_info_t info;
		char with_addresses[4096];
	} buffer;

	if (cman_get_extra_info(handle, &buffer.info, sizeof(buffer)) < 0)
		return false;
	*ret_info = buffer.info;
	return true;
}
