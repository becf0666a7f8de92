/* SPDX-License-Identifier: BSD-3-Clause */
/* What the status keeps from the query of corosync's links. The clock and the helper are stubs. */
#include <errno.h>
#include <string.h>

#include "daemon_fixture.h"

static int start_error;

int fence_helper_start(struct fence_helper *helper, struct runner *runner, const char *name,
		       const struct fence_task *task, uint64_t now_ms)
{
	(void)runner, (void)name, (void)task, (void)now_ms;
	helper->running = start_error == 0;
	return start_error;
}

/* Let the next query become due. It ends with this result, or fails if `result` is NULL. */
static void query(const char *result)
{
	struct fence_helper *helper = &d.link_monitor.helper;

	clock_ms += 10000;
	link_monitor_tick(&d);
	if (!helper->running)
		return;
	if (result)
		helper->on_message(helper->arg, FENCE_MSG_RESULT, result);
	helper->running = false;
	helper->done(helper->arg, result ? FENCE_SUCCEEDED : FENCE_FAILED, daemon_now_ms());
}

/* Link 1 to node 2 is down. */
static void setup(void)
{
	memset(&d, 0, sizeof(d));
	start_error = 0;
	d.cs_config.several_links = true;
	d.cs_state.members = d.link_monitor.members = 3;
	query("0 2");
	is(d.snapshot.link_down[1], 2);
}

CASE(failed_query_drops_the_last_result, setup, query(NULL), is(d.snapshot.link_down[1], 0),
     query("0 2"), is(d.snapshot.link_down[1], 2))

CASE(query_that_cannot_be_started_drops_the_last_result, setup, start_error = -EAGAIN, query("0 2"),
     is(d.snapshot.link_down[1], 0))

CASE(links_are_unknown_until_a_query_succeeds, setup, query(NULL),
     is(d.snapshot.links_unknown, true), query("0 0"), is(d.snapshot.links_unknown, false))

CASE(single_link_is_never_unknown, setup, query(NULL), d.cs_config.several_links = false,
     query(NULL), is(d.snapshot.links_unknown, false))
