/* SPDX-License-Identifier: BSD-3-Clause */
/* The properties no-outdated-start and last-node-starts of doc/proof.txt.
 *
 * The checker does not look at the records on the disk. It takes the last quorate membership from what
 * corosync has reported, as soon as one of its daemons has had a whole cycle in which to record it. */
#include "sim.h"

/* Members that write at the same time may need this many cycles each to agree on a record. */
#define ROUNDS_TO_AGREE 3u

void sim_last_quorate_forget(struct sim_world *w)
{
	if (w->check.last.members)
		w->check.last.lost = w->check.last.members;
	w->check.last.members = 0;
}

void sim_last_quorate_reported(struct sim_world *w, struct sim_node *n)
{
	n->quorate_view_at = n->co.reported_quorate ? w->now : 0;
	n->knows_quorate_view = false;
	if (!n->co.reported_quorate)
		return;
	n->was_quorate = true;
	n->ended_abruptly = false;
	w->check.last.rounds = w->check.last.cycled = 0;
	for_each_node (id, n->co.reported_view)
		w->check.last.quorate_at[id] = w->now;
}

/* A write that is torn, or that lands out of order, breaks the assumption atomic-sector-io. A node
 * that cannot read its own slot overwrites a record that it does not know. */
void sim_last_quorate_write_landed(struct sim_world *w, const struct sim_write *write)
{
	const struct sim_node *n = &w->node[write->node];
	const bool overtaken = write->start < w->check.last.reported_at;

	if (write->torn || write->late || write->error || overtaken ||
	    n->d.engine.state.own.unreadable)
		sim_last_quorate_forget(w);
}

/* Return true if all machines use one disk and one list of nodes, and run daemons that keep records. */
static bool disk_can_know(const struct sim_world *w)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const struct sim_node *n = &w->node[i];

		if (n->is_cman || n->excused || (n->spare && n->on) || n->disk != w->node[0].disk ||
		    n->d.params.nodes != w->node[0].d.params.nodes)
			return false;
	}
	return !w->storage.is_split;
}

/* The daemon of `n` has had a whole cycle in the quorate view that its corosync reports. */
static void view_is_recorded(struct sim_world *w, const struct sim_node *n)
{
	struct sim_last_quorate *last = &w->check.last;

	if (last->members != n->co.reported_view && n->quorate_view_at < last->reported_at)
		return; /* the view is stale */
	if (last->members != n->co.reported_view || n->quorate_view_at > last->reported_at) {
		last->members = n->co.reported_view;
		last->reported_at = n->quorate_view_at;
		last->recorded_at = w->now;
		last->rounds = last->cycled = 0;
	}
	last->cycled |= qd_bit(n->id);
	if (last->cycled == last->members) {
		last->cycled = 0;
		last->rounds++;
	}
}

/* last-node-starts: a partition with a member of the last quorate membership waits for no node's data. */
static void check_wait(struct sim_world *w, const struct sim_node *n)
{
	const struct qd_state *s = &n->d.engine.state;
	const struct sim_last_quorate *last = &w->check.last;

	if (s->vote.reason != QD_REASON_STARTUP_WAIT)
		return;
	w->stats.outdated_cycles++;
	if (!s->starting.newer)
		return;
	if (!s->params.wait_for_last)
		sim_fail(w, "last-node-starts", n->id, "waits although wait_for_last is off");
	for_each_node (id, last->rounds >= ROUNDS_TO_AGREE ? last->members & s->cs.members : 0) {
		if (qd_ring_id_equal(sim_by_id(w, id)->co.ring, s->cs.ring))
			sim_fail(w, "last-node-starts", n->id,
				 "waits although its partition has a node that ran last");
	}
}

void sim_check_last_quorate(struct sim_world *w, struct sim_node *n)
{
	const struct qd_engine *e = &n->d.engine;
	const struct qd_corosync *cs = &e->state.cs;
	const bool knew = n->knows_quorate_view;

	n->knows_quorate_view = n->co.up && n->co.reported_quorate && cs->connected &&
				!cs->stalled && !cs->syncing && cs->quorate &&
				cs->ring.seq == n->co.reported_seq && cs->view == cs->members;
	if (!disk_can_know(w)) {
		sim_last_quorate_forget(w);
		return;
	}
	if (!qd_engine_idle(e) || e->read_io != QD_IO_OK || e->write_io != QD_IO_OK ||
	    !e->state.cycle.read_ok || !e->state.cycle.all_readable || n->wrong_disk) {
		n->knows_quorate_view = false;
		return;
	}
	n->good_cycle_at = n->read_start;
	if (knew && n->knows_quorate_view)
		view_is_recorded(w, n);
	check_wait(w, n);
}

/* Return true if the machine has the newest data, or the rule does not apply to it. */
static bool may_start(const struct sim_world *w, const struct sim_node *n)
{
	const struct sim_last_quorate *last = &w->check.last;

	return n->data_accepted || qd_has(last->members ? last->members : last->lost, n->id) ||
	       last->quorate_at[n->id] >= last->reported_at;
}

void sim_check_not_outdated(struct sim_world *w, const struct sim_node *n, const char *what)
{
	const struct qd_state *s = &n->d.engine.state;
	const struct sim_last_quorate *last = &w->check.last;

	if (!s->params.wait_for_last || !(last->members | last->lost) ||
	    sim_partition_was_quorate(w, n))
		return;
	for_each_node (id, s->cs.members | qd_bit(n->id)) {
		if (may_start(w, sim_by_id(w, id)))
			return;
	}
	sim_fail_unless(w,
			EXCEPTION(lost_record, !last->members || !disk_can_know(w)) |
				EXCEPTION(unread_record,
					  n->good_cycle_at && n->good_cycle_at < last->recorded_at),
			"no-outdated-start", n->id, what);
}
