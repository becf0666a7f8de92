/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decide how many slots a read covers.
 *
 * A short read ends with the slot of the highest configured node. A long read covers the whole disk,
 * which is twenty times as much with two nodes. The vote guard needs one before it gives a grant, to
 * find the marks of nodes whose addition this node has missed.
 *
 * A bad sector in the unused part of the disk must not stop the cluster. If long reads keep failing
 * while short ones succeed, a short read is therefore passed off as a complete one. See
 * doc/proof.txt, atomic-sector-io.
 */
#include "internal.h"

/* The unused slots count as failing after this many errors. */
#define LONG_READ_ERRORS_MAX 3u

bool qd_engine_unused_slots_fail(const struct qd_engine *e)
{
	return e->extent.long_read_errors == LONG_READ_ERRORS_MAX;
}

/* A starting node reads all slots too, so that it takes no part in an election beside a node that
 * was added while it was away. */
static bool all_slots_wanted(const struct qd_engine *e)
{
	const struct qd_state *s = &e->state;

	return s->role == QD_STATE_INIT || e->extent.long_read_errors > 0 ||
	       qd_guard_needs_all_slots(&s->guard, &s->params, e->cycle_start_ms);
}

uint32_t engine_extent_choose(struct qd_engine *e)
{
	bool is_long = e->cycles % QD_CYCLES_PER_LONG_READ == 0;

	if (!qd_engine_unused_slots_fail(e))
		is_long = is_long || all_slots_wanted(e);

	/* After a failure, find out whether a short read works, and write a heartbeat if it does. */
	if (e->extent.long_read_failed)
		is_long = false;
	e->extent.slot_count = is_long ? e->slot_count : qd_highest(e->state.params.nodes);
	e->extent.complete = is_long || qd_engine_unused_slots_fail(e);
	return e->extent.slot_count;
}

void engine_extent_learn(struct qd_engine *e, enum qd_io io)
{
	struct qd_read_extent *x = &e->extent;
	const bool was_long = x->slot_count > qd_highest(e->state.params.nodes);

	x->long_read_failed = was_long && io != QD_IO_OK;
	if (was_long && io == QD_IO_ERROR && !qd_engine_unused_slots_fail(e))
		x->long_read_errors++;

	/* Either all slots can be read, or the failure is not limited to the unused ones. */
	if (was_long ? io == QD_IO_OK : io != QD_IO_OK)
		x->long_read_errors = 0;
}
