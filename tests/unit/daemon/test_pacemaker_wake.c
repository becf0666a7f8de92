/* SPDX-License-Identifier: BSD-3-Clause */
/* When the daemon wakes Pacemaker. The helper is a stub. */
#include <string.h>

#include "daemon_fixture.h"

static unsigned wakes;

int fence_helper_start(struct fence_helper *helper, struct runner *runner, const char *name,
		       const struct fence_task *task, uint64_t now_ms)
{
	(void)helper, (void)runner, (void)task, (void)now_ms;
	assert_string_equal(name, FENCE_TASK_WAKE);
	wakes++;
	return 0;
}

static void cycle_ends(bool waits, bool quorate)
{
	d.engine.state.fence_first.waits = waits;
	d.engine.state.cs.quorate = quorate;
	pacemaker_wake_update(&d);
}

/* This node is a follower, which fences nobody itself. */
static void setup(void)
{
	memset(&d, 0, sizeof(d));
	d.params.node_id = 2;
	wakes = 0;
}

TEST(pacemaker_is_woken_once_when_quorum_follows_a_fencing, setup)
{
	cycle_ends(/* waits */ true, /* quorate */ false);
	cycle_ends(/* waits */ false, /* quorate */ false);
	is(wakes, 0);
	cycle_ends(/* waits */ false, /* quorate */ true);
	cycle_ends(/* waits */ false, /* quorate */ true);
	is(wakes, 1);
}

TEST(pacemaker_keeps_its_delay_after_any_other_loss_of_quorum, setup)
{
	cycle_ends(/* waits */ false, /* quorate */ false);
	cycle_ends(/* waits */ false, /* quorate */ true);
	is(wakes, 0);
}

static void quorum_lapses_with(qd_mask members)
{
	d.engine.state.means.controller_fences = true;
	d.engine.state.cs.members = d.engine.state.cs.view = 3;
	cycle_ends(/* waits */ false, /* quorate */ true);
	d.engine.state.cs.members = d.engine.state.cs.view = members;
	cycle_ends(/* waits */ false, /* quorate */ false);
	cycle_ends(/* waits */ false, /* quorate */ true);
}

CASE(pacemaker_is_woken_if_quorum_has_lapsed_at_a_loss, setup, quorum_lapses_with(2), is(wakes, 1))

TEST(pacemaker_keeps_its_delay_if_a_node_has_joined, setup)
{
	d.engine.state.means.controller_fences = true;
	d.engine.state.cs.members = d.engine.state.cs.view = 7;
	cycle_ends(/* waits */ false, /* quorate */ true);
	d.engine.state.cs.members = d.engine.state.cs.view = 2;
	cycle_ends(/* waits */ false, /* quorate */ false);
	d.engine.state.cs.members = d.engine.state.cs.view = 3;
	cycle_ends(/* waits */ false, /* quorate */ true);
	is(wakes, 0);
}
