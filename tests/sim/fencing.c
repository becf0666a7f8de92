/* SPDX-License-Identifier: BSD-3-Clause */
/* Fence requests from a resource manager, confirmations, and the properties of a fencing's result. */
#include <sys/param.h>

#include "sim.h"

/* Without the disk, the news must be about the machine, which may have booted and rejoined. */
static bool counts_a_member_as_stopped(const struct sim_node *n, const struct sim_node *v)
{
	const struct qd_state *s = &n->d.engine.state;

	return qd_has(s->guard.outage.stopped, v->id) && qd_runs_without_disk(s) && v->running &&
	       v->co.up && qd_ring_id_equal(v->co.ring, s->cs.ring);
}

/* fenced-is-dead: an incarnation that a node considers fenced is no longer running, and has not
 * been followed by another one without a reboot. */
void sim_check_fenced(struct sim_world *w, const struct sim_node *n, uint32_t victim)
{
	uint64_t incarnation = n->d.engine.state.peer[victim - 1].fenced_incarnation;

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const struct sim_node *v = &w->node[i];
		const sim_exceptions exceptions = v->excused | EXCEPTION(false_success, v->undead) |
						  EXCEPTION(duplicate_id, w->setup.spares);

		/* CMAN's qdiskd has no engine whose incarnation could be compared. */
		if (v->id != victim || v->is_cman)
			continue;

		/* An administrator may confirm a machine that is on, but runs no cluster software. */
		if (n->absence[victim].confirmed_at == w->now && !v->running && !v->co.up)
			continue;

		if (counts_a_member_as_stopped(n, v))
			sim_fail_unless(w, exceptions, "fenced-is-dead", n->id,
					"a member counts as stopped");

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
	victim->false_success_at = victim->lied_about_at = w->now;
}

/* Return true if the daemon has worked, in a partition that no node has joined, since that time. One
 * that is leaving will report no result, just like one that has exited. */
static bool is_undisturbed_since(const struct sim_node *n, uint64_t since)
{
	if (n->d.engine.state.stop.leaving)
		return false;
	return sim_totem_flows(n->world, n) && n->run_state_changed_at < since &&
	       n->co.grown_at < since && n->standing.diskless_at < since;
}

/* Return the exceptions if a node repeats the command that `by` has sent against `v`. */
static sim_exceptions repetition_exceptions(const struct sim_world *w, const struct sim_node *by,
					    const struct sim_node *v)
{
	const struct sim_command *c = &by->command[v->index];
	const bool is_new = v->daemon_started + sim_cycles(w, 2) > c->decided_at;
	const bool has_rejoined = v->rejoined_at + sim_cycles(w, 2) > c->acts_at;
	const bool is_eligible = !v->on && !sim_has_one_fault(w);

	return EXCEPTION(new_daemon, is_new) | EXCEPTION(late_rejoin, is_eligible && has_rejoined) |
	       EXCEPTION(foreign_write, qd_has(w->check.forged, v->id));
}

/* fenced-once: no node switches a device while another member does so, or after that has succeeded and
 * the victim has stayed off. The news gets a few cycles to arrive. Nothing is demanded if the victim may
 * have joined and booted unnoticed since its last heartbeat. */
void sim_check_fenced_once(struct sim_world *w, const struct sim_node *n, uint32_t id)
{
	const struct sim_node *v = sim_by_id(w, id);

	if (w->setup.kind != SIM_REAL || v->lied_about_at ||
	    v->heartbeat_start < n->co.met_at[id] + sim_cycles(w, 2))
		return;
	for_each_node (member, n->co.members) {
		const struct sim_node *by = sim_by_id(w, member);
		const struct sim_command *c = &by->command[v->index];
		const uint64_t since = MIN(c->decided_at, n->co.met_at[id] + 1);

		if (!c->acts_at || w->now < c->decided_at + sim_cycles(w, 3) ||
		    !is_undisturbed_since(n, since) || !is_undisturbed_since(by, since))
			continue;

		/* The scheduler's reboot is what turns that victim on again. The same fencer queues it
		 * behind the "off". */
		if (c->only_off && (w->now >= c->acts_at || n == by) &&
		    qd_has(n->pacemaker.pending, id))
			continue;

		/* The fencers' news travels through corosync. */
		if (n != by && n->standing.stalled_at >= c->acts_at)
			continue;
		if (w->now < c->acts_at || (!v->on && v->power_gen <= c->victim_power_gen + 1))
			sim_fail_unless(w, repetition_exceptions(w, by, v), "fenced-once", n->id,
					"fences a node once more");
	}
}

/* fenced-is-dead, for fence_qdisk: the corosync that Pacemaker had last met before its request is no
 * longer running. */
void sim_check_request_answer(struct sim_world *w, const struct sim_node *n, uint32_t id,
			      enum qd_fence_status status)
{
	const struct sim_node *v = sim_by_id(w, id);

	if (qd_fence_is_done(status) && status != QD_FENCE_STATUS_FABRIC_FENCED && v->co.up &&
	    v->co_gen == n->pacemaker.target[id].requested_gen)
		sim_fail_unless(w, v->excused | EXCEPTION(false_success, v->undead),
				"fenced-is-dead", n->id,
				"fence_qdisk reports a running node as fenced");
}

/* Model a resource manager that failed to stop a resource on `n`. It runs fence_qdisk on the master, or
 * on a peer in outage mode. */
void sim_request_fence(struct sim_world *w, struct sim_node *n)
{
	struct sim_node *by = sim_master(w);

	for (uint32_t i = 0; !by && i < w->setup.nodes; i++)
		by = &w->node[i] != n && sim_in_outage_mode(&w->node[i]) ? &w->node[i] : NULL;

	/* Pacemaker decides on one node, so two members are never asked to fence each other. */
	if (!by || by->is_cman || !sim_awake(by) || by->other_fencing[n->id].in_progress ||
	    n->other_fencing[by->id].in_progress)
		return;
	if (qd_engine_fence_request(&by->d.engine, n->id, sim_local(by, w->now) / 1000) !=
	    QD_FENCE_STATUS_ALLOWED)
		return;
	sim_trace_add(w, by->id, "is asked to fence node %llu", n->id, 0, 0);
	sim_check_fence_requested(w, by, n->id);
	sim_fence_node_runs(w, by, n->id);
}

bool sim_confirm(struct sim_world *w, struct sim_node *n, uint32_t id)
{
	const enum qd_confirm_status status = qd_confirm_check(&n->d.engine.state, id);

	if (status != QD_CONFIRM_ACCEPTED && status != QD_CONFIRM_PACEMAKER_FIRST)
		return false;
	sim_trace_add(w, n->id, "the administrator confirms that node %llu is off", id, 0, 0);
	n->absence[id].confirmed_at = w->now;
	n->absence[id].acknowledged = true;
	sim_check_known_off(w, id);
	if (status == QD_CONFIRM_ACCEPTED)
		qd_engine_fence_event(
			&n->d.engine,
			(struct qd_fence_event){ .kind = QD_FENCE_CONFIRMED, .node = id });
	if (n->pacemaker.runs)
		sim_pacemaker_confirms(w, n, id);
	return true;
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
