/* SPDX-License-Identifier: BSD-3-Clause */
/* The property scheduler-fences of doc/proof.txt: a daemon does not take a fencing away from Pacemaker's
 * scheduler if that has notifications to send, and never competes with a quorate controller. */
#include "sim.h"

/* A partition that has just booted runs no instance that could be notified. */
static bool may_run_clones(struct sim_world *w, const struct sim_node *n)
{
	for_each_node (id, n->co.members) {
		if (sim_by_id(w, id)->d.engine.state.starting.was_quorate)
			return true;
	}
	return false;
}

void sim_check_request(struct sim_world *w, const struct sim_node *n, uint32_t id)
{
	const bool wanted = qd_has(sim_unclean_nodes(n) | n->co.reported_view, id);

	if (!wanted)
		return;
	if (n->d.engine.state.cs.quorate && !n->d.engine.state.cs.syncing)
		sim_fail(w, "scheduler-fences", n->id, "competes with a quorate controller");
	if (w->setup.notifies && may_run_clones(w, n))
		sim_fail(w, "scheduler-fences", n->id, "fences a node before the scheduler does");
}
