/* SPDX-License-Identifier: BSD-3-Clause */
/* What the proofs of death rest on: the devices' answers about a node's power, and corosync's
 * runtime.force_gather. The property no-early-drop is checked here. */
#include "sim.h"

/* ---- The devices ---- */

/* A device that switches another machine reports that one, which is normally on. */
static enum qd_power device_answer(struct sim_world *w, const struct sim_node *n, uint32_t id)
{
	const struct sim_node *machine = sim_by_id(w, id);

	if (!machine || !sim_reaches_device(w, n, id) || w->setup.fabric_fencing)
		return QD_POWER_UNKNOWN;
	if (qd_has(w->setup.devices_say_off, id))
		return QD_POWER_OFF;
	return machine->on || qd_has(w->setup.wrong_plugs, id) ? QD_POWER_ON : QD_POWER_OFF;
}

/* A device that says "off" wrongly has passed its test before it began to. */
void sim_power_test_tick(struct sim_world *w, struct sim_node *n)
{
	const struct qd_state *s = &n->d.engine.state;

	if (!s->params.death_proofs || w->setup.devices_unlisted || w->setup.fabric_fencing)
		return;
	for_each_node (id, s->up & ~s->proofs.reported_on) {
		const struct qd_power_report report = { id, QD_POWER_ON, .by_test = true };

		if (sim_reaches_device(w, n, id))
			qd_engine_power_reported(&n->d.engine, report);
	}
}

/* This draws no random number, so a query that gives no proof leaves the rest of the run as it was. */
void sim_power_ask(void *node, uint32_t id)
{
	struct sim_node *n = node;
	struct sim_world *w = n->world;

	n->power_query[id].ends = w->now + 1000 * (100 + (w->setup.seed + w->now) % 1400);
	sim_push(w, n->power_query[id].ends, SIM_EV_POWER, n->index, id, n->daemon_gen);
}

void sim_power_answer(struct sim_world *w, struct sim_node *n, uint32_t id)
{
	struct sim_power_query *q = &n->power_query[id];
	const struct qd_power_report report = { .node = id, .power = device_answer(w, n, id) };

	if (!q->ends || w->now < q->ends)
		return;
	q->ends = 0;
	if (report.power == QD_POWER_OFF) {
		q->off_at = w->now;
		q->was_on = sim_by_id(w, id)->on;
	}
	qd_engine_power_reported(&n->d.engine, report);
}

bool sim_was_reported_off(const struct sim_world *w, const struct sim_node *n, uint32_t id)
{
	const uint64_t found = n->found[id].completed, written = w->storage.completed[id];

	return n->power_query[id].off_at > (found < written ? found : written) &&
	       !qd_has(n->cs_thread.cs.members, id);
}

/* ---- Corosync's wait ---- */

/* Return true if the corosync process that joined the membership of `n` is still there. */
static bool is_still_member(const struct sim_node *m, const struct sim_node *n)
{
	return m->co.up && m->co_started <= n->co.ring_at;
}

/* no-early-drop: the wait is ended only for members that are dead, and by one node at a time. */
static void end_check(struct sim_world *w, const struct sim_node *n, qd_mask live)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const struct sim_node *m = &w->node[i];
		const sim_exceptions exceptions =
			EXCEPTION(duplicate_id, w->setup.spares) |
			EXCEPTION(false_success, (w->setup.devices_say_off & n->co.members) != 0);

		if (m == n || !(n->co.machines >> i & 1) || !is_still_member(m, n))
			continue;
		if (!qd_has(live, m->id))
			sim_fail_unless(w, exceptions, "no-early-drop", m->id,
					"is about to be dropped though its corosync lives");
		else if (m->ends_wait.at > w->now &&
			 qd_ring_id_equal(m->ends_wait.ring, n->co.ring))
			sim_fail_unless(w, exceptions, "no-early-drop", m->id,
					"ends the wait at the same time as another node");
	}
}

void sim_wait_end(void *node, struct qd_ring_id ring, qd_mask live)
{
	struct sim_node *n = node;
	struct sim_world *w = n->world;

	n->ends_wait = (struct sim_ends_wait){ .ring = ring, .live = live };
	if (!ring.seq || !qd_ring_id_equal(ring, n->co.ring))
		return;
	end_check(w, n, live);
	n->ends_wait.at = w->now + 1000 * sim_random(w, 120, live ? 400 : 140);
	sim_push(w, n->ends_wait.at, SIM_EV_WAIT_ENDS, n->index, 0, n->daemon_gen);
}

/* The daemon leaves out the second write unless all live members have answered the first. */
void sim_wait_ends(struct sim_world *w, struct sim_node *n)
{
	if (!n->ends_wait.at || !qd_ring_id_equal(n->ends_wait.ring, n->co.ring))
		return;
	n->ends_wait.at = 0;
	for_each_node (id, n->ends_wait.live) {
		if (!(n->co.plan >> sim_by_id(w, id)->index & 1))
			return;
	}
	sim_totem_form_now(w, n);
}
