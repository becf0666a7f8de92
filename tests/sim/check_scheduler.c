/* SPDX-License-Identifier: BSD-3-Clause */
/* The property scheduler-fences of doc/proof.txt: a daemon does not take a fencing away from Pacemaker's
 * scheduler if that has notifications to send, and never competes with a quorate controller. */
#include "sim.h"

/* Return true if no vote could precede the fencing, because the victim may be quorate itself. */
static bool vote_is_barred(const struct sim_node *n, uint32_t id)
{
	const struct qd_state *s = &n->d.engine.state;

	return qd_runs_without_disk(s) || qd_has(qd_outage_blockers(s), id) ||
	       qd_guard_mark_conflicts(&s->guard, &s->params, id) ||
	       qd_guard_restart_blocker(&s->guard, &s->params, s->cycle.start_ms) == id;
}

/* Return true if a Pacemaker has joined this partition around or after the victim's loss. */
static bool status_is_uncertain(struct sim_world *w, const struct sim_node *n, uint32_t id)
{
	const uint64_t lost_at = n->pacemaker.target[id].member_at;

	return n->co.grown_at > lost_at || sim_by_id(w, id)->forgotten ||
	       n->pacemaker.started_at + SIM_DEADTIME_US > lost_at;
}

void sim_check_request(struct sim_world *w, const struct sim_node *n, uint32_t id)
{
	const bool wanted = qd_has(sim_unclean_nodes(n) | n->co.reported_view, id);

	if (!wanted)
		return;
	if (n->d.engine.state.cs.quorate && !n->d.engine.state.cs.syncing)
		sim_fail(w, "scheduler-fences", n->id, "competes with a quorate controller");
	if (!w->setup.notifies)
		return;
	sim_fail_unless(w,
			EXCEPTION(barred_vote, vote_is_barred(n, id)) |
				EXCEPTION(uncertain_status, status_is_uncertain(w, n, id)),
			"scheduler-fences", n->id, "fences a node before the scheduler does");
}
