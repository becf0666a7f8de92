/* SPDX-License-Identifier: BSD-3-Clause */
/* Fence requests from a resource manager, confirmations, and the property fenced-is-dead. */
#include "sim.h"

/* fenced-is-dead: an incarnation that a node considers fenced is no longer running, and has not
 * been followed by another one without a reboot. */
void sim_check_fenced(struct sim_world *w, const struct sim_node *n, uint32_t victim)
{
	uint64_t incarnation = n->d.engine.state.peer[victim - 1].fenced_incarnation;

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const struct sim_node *v = &w->node[i];
		const sim_exceptions exceptions =
			v->excused | EXCEPTION(duplicate_id, w->setup.spares);

		/* CMAN's qdiskd has no engine whose incarnation could be compared. */
		if (v->id != victim || v->is_cman)
			continue;

		/* An administrator may confirm a machine that is on, but runs no cluster software. */
		if (n->absence[victim].confirmed_at == w->now && !v->running && !v->co.up)
			continue;

		/* Without the disk, neither node knows an incarnation, so 0 would match any boot. */
		if (!incarnation && v->power_gen != n->fencing[victim].victim_power_gen)
			continue;
		if (v->on && v->daemon_power_gen == v->power_gen &&
		    (v->d.engine.state.self.incarnation == incarnation ||
		     (!v->d.engine.state.self.has_heartbeat &&
		      v->d.engine.state.self.past_incarnation == incarnation)))
			sim_fail_unless(w, exceptions, "fenced-is-dead", n->id,
					"a node counts as fenced and lives");
	}
}

bool sim_device_lies(const struct sim_world *w, uint32_t id)
{
	return w->setup.devices_answer_early || qd_has(w->setup.wrong_plugs, id);
}

void sim_false_success(struct sim_world *w, struct sim_node *victim)
{
	if (!victim->on)
		return;
	sim_trace_add(w, victim->id, "is not dead, whatever its fencing says", 0, 0, 0);
	victim->excused |= EXCEPTION(false_success, true);
	victim->undead = true;
	victim->false_success_at = w->now;
}

/* Model a resource manager that failed to stop a resource on `n`. It asks the master, or a peer in
 * outage mode, to fence the live node, provided that the protocol allows it. */
void sim_request_fence(struct sim_world *w, struct sim_node *n)
{
	struct sim_node *master = sim_master(w);

	for (uint32_t i = 0; !master && i < w->setup.nodes; i++)
		master = &w->node[i] != n && sim_in_outage_mode(&w->node[i]) ? &w->node[i] : NULL;
	if (!master || master->is_cman || !sim_awake(master) ||
	    qd_fence_check(&master->d.engine.state, n->id) != QD_FENCE_STATUS_ALLOWED)
		return;

	/* Pacemaker decides on one node, so two members are never asked to fence each other. */
	if (n->running && n->d.engine.state.peer[master->id - 1].fence_requested)
		return;
	sim_trace_add(w, master->id, "is asked to fence node %llu", n->id, 0, 0);
	sim_check_fence_requested(w, master, n->id);
	qd_engine_fence(&master->d.engine, n->id);
}

bool sim_confirm(struct sim_world *w, struct sim_node *n, uint32_t id)
{
	const struct qd_state *s = &n->d.engine.state;

	if (qd_peer_may_be_running(s, id))
		return false;
	sim_trace_add(w, n->id, "the administrator confirms that node %llu is off", id, 0, 0);
	n->absence[id].confirmed_at = w->now;
	sim_check_known_off(w, id);
	qd_engine_confirmed(&n->d.engine, id, s->peer[id - 1].block.incarnation);
	return true;
}

void sim_pacemaker_announces(struct sim_world *w, const struct sim_node *n, uint32_t id)
{
	for_each_node (member, n->co.members & ~qd_bit(id)) {
		struct sim_node *m = sim_by_id(w, member);
		const struct qd_state *s = &m->d.engine.state;

		m->news[id] = (struct sim_news){ .unused = m->running && m->group == n->group,
						 .daemon_gen = m->daemon_gen,
						 .incarnation = s->peer[id - 1].block.incarnation,
						 .membership_count = s->cs.membership_count,
						 .heard_at = w->now };
	}
}

void sim_pacemaker_fences(struct sim_world *w, const struct sim_node *n, uint32_t id)
{
	sim_fence_hit(w, id);
	sim_pacemaker_announces(w, n, id);
}

/* As in the daemon, news ends with a possible return of the node or a later heartbeat, but not with an unseen boot. */
void sim_news_tick(struct sim_world *w, struct sim_node *n)
{
	const struct qd_state *s = &n->d.engine.state;

	for_each_node (id, s->params.nodes) {
		struct sim_news *news = &n->news[id];

		if (news->daemon_gen != n->daemon_gen ||
		    news->membership_count != s->cs.membership_count ||
		    news->incarnation != s->peer[id - 1].block.incarnation ||
		    (s->peer[id - 1].new_heartbeat && w->now > news->heard_at + sim_cycles(w, 3)))
			news->unused = false;
		if (!news->unused || qd_peer_being_fenced(&s->peer[id - 1]) ||
		    !qd_awaits_power_loss(s, id))
			continue;
		news->unused = false;
		sim_trace_add(w, n->id, "hears that Pacemaker has fenced node %llu", id, 0, 0);
		n->absence[id].confirmed_at = w->now;
		qd_engine_fenced(&n->d.engine, id, news->incarnation, QD_FENCE_SUCCESS,
				 /* first_hand */ true);
	}
}

void sim_confirmations_tick(struct sim_world *w, struct sim_node *n)
{
	const struct qd_state *s = &n->d.engine.state;

	for_each_node (id, w->setup.confirmations ? s->params.nodes & ~qd_bit(n->id) : 0) {
		const bool starts = qd_has(s->starting.awaited, id);

		if (!starts && !qd_awaits_power_loss(s, id))
			continue;
		if (sim_by_id(w, id)->on || !sim_rng_chance(&w->rng, 200))
			continue;
		if (starts && sim_rng_chance(&w->rng, 500))
			(void)sim_confirm(w, n, id); /* the administrator tries again later */
		else
			sim_pacemaker_fences(w, n, id);
	}
}
