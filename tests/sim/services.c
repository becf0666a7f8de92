/* SPDX-License-Identifier: BSD-3-Clause */
/* Where Pacemaker runs the services, and the property service-runs-once of doc/proof.txt.
 *
 * Each partition goes by its own knowledge, which a fence device or Pacemaker's memory can falsify. Under
 * "stop", services end as soon as Pacemaker learns that it has lost quorum. A crash of corosync ends
 * none. */
#include "sim.h"

#define START_US 100000u /* from the success of a fencing to the start of a service */

static bool stops_services(const struct sim_node *n)
{
	return !n->pacemaker.freezes && n->co.up && !n->frozen && !sim_pacemaker_has_quorum(n);
}

/* Return true if the disk could not show `n` that `host` has outlived the last success of its device. */
static bool lacks_witness(const struct sim_world *w, const struct sim_node *n,
			  const struct sim_node *host)
{
	if (!host->undead)
		return false;

	/* Two missed heartbeats are all that the vote waits for. */
	if (w->now - host->heartbeat_end > sim_cycles(w, 2))
		return true;
	return host->standing.diskless_at >= host->lied_about_at ||
	       n->standing.diskless_at >= host->lied_about_at;
}

/* Return true if the node's current request to the disk has taken its half of the time for a notice. */
static bool disk_is_slow(const struct sim_world *w, const struct sim_node *n)
{
	const struct qd_engine *e = &n->d.engine;

	return e->phase != QD_PHASE_IDLE &&
	       sim_local(n, w->now) >= 1000 * e->cycle_start_ms + START_US / 2;
}

/* With plain services, the vote waits for the victim, however slow the disk is. */
static bool notice_is_slow(const struct sim_world *w, const struct sim_node *n,
			   const struct sim_node *host)
{
	return w->setup.notifies && host->undead && (disk_is_slow(w, n) || disk_is_slow(w, host));
}

static bool is_diskless_majority(const struct sim_world *w, const struct sim_node *n)
{
	return w->setup.nodes > 2 && n->cast_in_outage_mode;
}

static void start_check(struct sim_world *w, const struct sim_node *n, const struct sim_node *host)
{
	const sim_exceptions exceptions = EXCEPTION(no_witness, lacks_witness(w, n, host)) |
					  EXCEPTION(slow_notice, notice_is_slow(w, n, host)) |
					  EXCEPTION(stop_policy, !n->pacemaker.freezes) |
					  EXCEPTION(diskless_majority, is_diskless_majority(w, n));

	/* Only a device that has lied, or a Pacemaker that has forgotten, can excuse anything. */
	sim_fail_unless(w, host->undead || host->forgotten ? exceptions : 0, "service-runs-once",
			n->id, "starts the services while another node still runs them");
}

/* A controller that hears of its own fencing exits, and leaves the services as they are. */
static bool may_start(struct sim_world *w, const struct sim_node *n)
{
	if (n->undead && n->pacemaker.target[n->id].ended_gen == n->co_gen)
		return false;
	return sim_may_serve(w, n) && w->now >= n->pacemaker.starts_at &&
	       !sim_transition_awaits_fencing(w, n);
}

void sim_services_start(struct sim_world *w, struct sim_node *n)
{
	qd_mask hosts = 0;

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		struct sim_pacemaker *p = &w->node[i].pacemaker;

		p->serves = p->serves && !stops_services(&w->node[i]);
		hosts |= p->serves ? qd_bit(w->node[i].id) : 0;
	}
	if ((hosts & n->co.reported_view) || !may_start(w, n))
		return;
	sim_trace_add(w, n->id, "Pacemaker starts the services", 0, 0, 0);
	for_each_node (id, hosts)
		start_check(w, n, sim_by_id(w, id));
	n->pacemaker.serves = true;
}

void sim_services_step(struct sim_world *w)
{
	sim_services_start(w, &w->node[sim_random(w, 0, w->setup.nodes - 1)]);
}

void sim_services_recover(struct sim_world *w, struct sim_node *n)
{
	n->pacemaker.starts_at = w->now + START_US;
	if (w->setup.kind == SIM_REAL)
		sim_push(w, n->pacemaker.starts_at, SIM_EV_SERVICES, n->index, 0, 0);
}
