/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A daemon with a simulated clock, for the tests of the modules that start fence helpers. Each test
 * program defines fence_helper_start() itself. The stubs are in a header, because a fixture's
 * source file is linked into every program of its directory, and the others have different stubs.
 */
#ifndef TEST_DAEMON_DAEMON_FIXTURE_H
#define TEST_DAEMON_DAEMON_FIXTURE_H

#include "../test.h"

#include "daemon/daemon.h"
#include "daemon/clock.h"
#include "daemon/context.h"

static struct daemon d;
static uint64_t clock_ms;  /* the test advances it */
static unsigned cancelled; /* the number of calls of fence_helper_cancel() */

uint64_t daemon_now_ms(void)
{
	return clock_ms;
}

const char *daemon_node_name(const struct daemon *daemon, uint32_t id)
{
	(void)daemon;
	return id == 1 ? "n1" : "n2";
}

struct fence_task fence_task_of(const struct qd_config *config, uint32_t node_id, uint32_t self_id,
				const char *name)
{
	return (struct fence_task){
		.config = config, .node_id = node_id, .self_id = self_id, .name = name
	};
}

void fence_helper_cancel(struct fence_helper *helper, struct runner *runner)
{
	(void)runner;
	helper->running = false;
	cancelled++;
}

#endif
