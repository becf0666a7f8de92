/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The daemon must pass a change of corosync's state to the engine at once, because corosync blocks
 * its clients until the engine has answered a new membership. A cluster test cannot tell that from
 * an answer at the next tick. This file includes engine_ops.c, because the handler is private.
 */
#include "daemon/engine_ops.c"

#include "../engine/engine_fixture.h"

#include "io/corosync/internal.h"

TEST(new_membership_starts_a_cycle_without_a_tick, following)
{
	static struct cs cs = { .event_fd = -1, .lock = PTHREAD_MUTEX_INITIALIZER };
	static struct daemon d;

	d.cs = &cs;
	d.engine = engine;
	on_corosync(cs_fd(&cs), &d);
	is(w.reads, 0);
	ring(2, 7);
	on_corosync(cs_fd(&cs), &d);
	is(w.reads, 1);
}
