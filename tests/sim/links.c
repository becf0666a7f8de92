/* SPDX-License-Identifier: BSD-3-Clause */
/* Network connectivity between the corosync instances. As with knet, a link works in both
 * directions or not at all. Connectivity is not transitive. */
#include "sim.h"

bool sim_totem_alive(const struct sim_node *n)
{
	return n->on && n->co.up && !n->frozen && !n->co.frozen;
}

/* Return true if the two machines can communicate directly. */
bool sim_linked(const struct sim_world *w, const struct sim_node *a, const struct sim_node *b)
{
	return a == b ||
	       (a->group == b->group && a->listed >> b->index & b->listed >> a->index & 1 &&
		!(a->cut >> b->index & 1) && w->now >= a->isolated_until &&
		w->now >= b->isolated_until);
}

void sim_totem_link(struct sim_world *w, struct sim_node *a, struct sim_node *b, bool whole)
{
	a->cut = whole ? a->cut & ~(1u << b->index) : a->cut | 1u << b->index;
	b->cut = whole ? b->cut & ~(1u << a->index) : b->cut | 1u << a->index;
	sim_totem_change(w, /* clean */ false);
}

void sim_totem_restore_links(struct sim_world *w, struct sim_node *n)
{
	n->cut = 0;
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		w->node[i].cut &= ~(1u << n->index);
}

/* Return the member to which `n` passes the token, which circulates in the order of node IDs. */
const struct sim_node *sim_successor(const struct sim_world *w, const struct sim_node *n,
				     sim_set ring)
{
	sim_set behind = ring & ~((2u << n->index) - 1);

	return &w->node[__builtin_ctz(behind ? behind : ring)];
}

/* Return true if the token of this node's membership circulates, which requires every hop to work.
 * A cut link between members that are not neighbors has no effect, because other members retransmit
 * the messages. This was observed on four real nodes with the link between 1 and 3 cut. */
bool sim_totem_flows(const struct sim_world *w, const struct sim_node *n)
{
	const struct sim_corosync *co = &n->co;

	if (!sim_totem_alive(n) || co->ring.seq == 0)
		return false;
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const struct sim_node *m = &w->node[i];

		if (!(co->machines >> i & 1))
			continue;
		if (!sim_totem_alive(m) || !qd_ring_id_equal(m->co.ring, co->ring) ||
		    !sim_linked(w, m, sim_successor(w, m, co->machines)))
			return false;
		if (m->co.gather_at && w->now >= m->co.gather_at)
			return false;
	}
	return true;
}

sim_set sim_heard_by(const struct sim_world *w, const struct sim_node *n)
{
	sim_set set = 0;

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (sim_totem_alive(&w->node[i]) && sim_linked(w, n, &w->node[i]))
			set |= 1u << i;
	}
	return set;
}

/* Return the machines that are connected to `n`, directly or through others. */
sim_set sim_component(const struct sim_world *w, const struct sim_node *n)
{
	sim_set set = sim_heard_by(w, n), done = 1u << n->index;

	while (set & ~done) {
		uint32_t i = (uint32_t)__builtin_ctz(set & ~done);

		done |= 1u << i;
		set |= sim_heard_by(w, &w->node[i]);
	}
	return set;
}

/* Return true if every pair of machines in the set can communicate directly. */
bool sim_all_linked(const struct sim_world *w, sim_set set)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (set >> i & 1 && set & ~sim_heard_by(w, &w->node[i]))
			return false;
	}
	return true;
}
