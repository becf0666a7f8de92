/* SPDX-License-Identifier: BSD-3-Clause */
/* The property no-early-start of doc/proof.txt.
 *
 * The checker does not ask a daemon whether it waits. It follows the corosync processes, their
 * memberships, the blocks that the disk has delivered to each machine, and the confirmations. */
#include "sim.h"

/* Keep the incarnation, so that the next read does not mistake it for a new one. */
static void absence_restart(struct sim_absence *a, uint64_t since)
{
	*a = (struct sim_absence){ .since = since,
				   .acknowledged = a->acknowledged,
				   .incarnation = a->incarnation,
				   .ran_cman = a->ran_cman };
}

void sim_startup_begins(const struct sim_world *w, struct sim_node *n)
{
	if (n->was_quorate)
		n->was_quorate_until = w->now;
	n->was_quorate = n->data_accepted = false;
	n->joined = 0;
	for (uint32_t id = 0; id < SIM_SLOTS; id++)
		absence_restart(&n->absence[id], w->now);
}

/* A fencing that ends while corosync is stopped counts for the wait that begins with its next start. */
void sim_absence_fenced(const struct sim_world *w, struct sim_node *n, uint32_t id)
{
	n->absence[id].confirmed_at = w->now;
	n->absence[id].acknowledged |= !n->co.up;
}

/* The membership of `n` may still contain an earlier corosync process of a member. */
bool sim_partition_was_quorate(struct sim_world *w, const struct sim_node *n)
{
	for_each_node (id, n->cs_thread.cs.members & ~qd_bit(n->id)) {
		const struct sim_node *member = sim_by_id(w, id);

		if (member->was_quorate || member->was_quorate_until > n->co.ring_at)
			return true;
	}
	return n->was_quorate;
}

static void slot_was_read(const struct sim_node *n, const struct qd_slot *slot,
			  struct sim_absence *a)
{
	const struct qd_block *b = &slot->block;

	/* A slot that mkqdisk has emptied does not show that its node has run. */
	if (b->incarnation && a->incarnation != b->incarnation) {
		a->since = n->read_start;
		a->acknowledged = false;
	}
	a->incarnation = b->incarnation;
	a->ran_cman = b->incarnation && !b->has_ext;
	a->on_purpose = (b->ext.flags & QD_EXT_LEAVING) != 0;
}

void sim_absences_track(struct sim_node *n)
{
	const struct qd_engine *e = &n->d.engine;
	const struct qd_slot *own = &e->slots[n->id - 1];

	if (e->read_io == QD_IO_OK && own->result == QD_SLOT_OK &&
	    e->state.self.heartbeat_seq <= 1 && own->block.incarnation != e->state.self.incarnation)
		n->ended_abruptly = !(own->block.ext.flags & QD_EXT_LEAVING);
	for_each_node (id, n->d.params.nodes) {
		const struct qd_slot *slot = &n->d.engine.slots[id - 1];

		if (n->d.engine.read_io == QD_IO_OK && slot->result == QD_SLOT_OK)
			slot_was_read(n, slot, &n->absence[id]);
		if (!qd_has(n->co.members & n->cs_thread.cs.members, id))
			continue;
		absence_restart(&n->absence[id], n->read_start);
		n->absence[id].acknowledged = false;
	}
}

/* Return true if a starting partition must still wait for this absent node. */
static bool is_spared(const struct sim_world *w, const struct sim_node *n,
		      const struct sim_absence *a)
{
	const uint32_t delay_ms = w->setup.startup_fence_delay_ms;

	if (a->confirmed_at >= a->since || a->acknowledged)
		return false;
	if ((a->on_purpose && !n->ended_abruptly) || delay_ms == QD_NEVER ||
	    w->setup.startup == QD_STARTUP_FORBIDS_FENCING)
		return true;
	return w->now - a->since < sim_drifted(w, 1000 * (uint64_t)delay_ms);
}

void sim_check_startup_wait(struct sim_world *w, const struct sim_node *n, const char *what)
{
	const qd_mask nodes = n->d.engine.state.params.nodes;
	const qd_mask members = n->cs_thread.cs.members | qd_bit(n->id);

	if (!w->setup.startup_fence_delay_ms || w->setup.startup == QD_STARTUP_NOTHING_FENCES)
		return;
	if (qd_is_majority(members, nodes) || sim_partition_was_quorate(w, n))
		return;
	for_each_node (id, nodes & ~members) {
		if (is_spared(w, n, &n->absence[id]))
			sim_fail_unless(w, EXCEPTION(cman_peer, n->absence[id].ran_cman),
					"no-early-start", n->id, what);
	}
}
