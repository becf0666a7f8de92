/* SPDX-License-Identifier: BSD-3-Clause */
/* A model of how Pacemaker fences after a network failure, for scenarios.
 *
 * While its node is quorate, Pacemaker starts one operation after the other against the nodes outside
 * the membership. A loss of quorum does not cancel an operation. The model advances at the daemon's
 * ticks, and fails the run if two partitions have a pending operation at the same time. */
#include "sim.h"

/* The time after which the daemon regards an operation as timed out. */
#define OPERATION_LIMIT_MS 120000u

static qd_mask unclean_nodes(const struct sim_node *n)
{
	return n->d.params.nodes & ~n->co.reported_view & ~n->pacemaker.fenced;
}

static void operation_start(struct sim_world *w, struct sim_node *n)
{
	struct sim_pacemaker *p = &n->pacemaker;
	const bool cuts_power = p->device_works && !w->setup.fabric_fencing;

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const struct sim_node *other = &w->node[i];

		EXPECT(!other->on || other->group == n->group || !other->pacemaker.ends,
		       "two partitions fence each other at the same time");
	}
	p->targets = p->serial ? qd_bit(qd_lowest(unclean_nodes(n))) : unclean_nodes(n);
	p->ends = w->now + 1000 * (uint64_t)p->operation_ms;
	sim_trace_add(w, n->id, "Pacemaker fences the nodes %llx", p->targets, 0, 0);
	for_each_node (id, p->targets & ~p->broken)
		sim_check_fence_command(w, n, sim_by_id(w, id), cuts_power ? p->ends : 0);
}

static void operation_end(struct sim_world *w, struct sim_node *n)
{
	struct sim_pacemaker *p = &n->pacemaker;
	const qd_mask hit = p->device_works ? p->targets & ~p->broken : 0;

	p->ends = 0;
	p->failures += hit != p->targets;
	for_each_node (id, w->setup.fabric_fencing ? 0 : hit)
		sim_pacemaker_fences(w, n, id);
	p->fenced |= hit;
}

/* As in qdiskd/daemon/probe.c, a result changes only when the protocol has asked for its probe, and a
 * loss of carrier has the device probed again. */
static uint32_t probe_results(const struct sim_world *w, struct sim_node *n)
{
	const uint32_t of_network =
		QD_EXT_NO_CARRIER | QD_EXT_GATEWAY_ANSWERS | QD_EXT_GATEWAY_SILENT;
	const uint32_t device = sim_reaches_devices(w, n) ? QD_EXT_CAN_FENCE : 0u;
	const struct qd_state *s = &n->d.engine.state;
	struct sim_pacemaker *p = &n->pacemaker;
	uint32_t results = n->d.engine.probe.results;

	if (n->d.engine.probe.id != s->partition.probe_id)
		results = QD_EXT_ACTIVE | (p->serves ? QD_EXT_SERVING : 0u) | p->network | device;
	if (p->repeat_id != s->partition.repeat_id) {
		if ((p->network & ~results & QD_EXT_NO_CARRIER) && !device && s->partition.may_wait)
			results &= ~(uint32_t)QD_EXT_CAN_FENCE;
		results = (results & ~of_network) | p->network;
	}
	if (p->device_probe_id != s->outage.probe_id && s->network_wait.active)
		results |= device;
	p->repeat_id = s->partition.repeat_id;
	p->device_probe_id = s->outage.probe_id;
	return results;
}

void sim_pacemaker_tick(struct sim_world *w, struct sim_node *n)
{
	struct sim_pacemaker *p = &n->pacemaker;
	struct qd_probe probe = { .id = n->d.engine.state.partition.probe_id,
				  .device_answered_id = n->d.engine.probe.device_answered_id };

	if (p->ends && w->now >= p->ends)
		operation_end(w, n);
	if (!p->ends && n->co.reported_quorate && unclean_nodes(n))
		operation_start(w, n);
	if (!p->ends)
		p->idle_ms = n->d.engine.state.cycle.start_ms;
	probe.results = probe_results(w, n);
	probe.progress = (struct qd_fence_progress){
		.unfenced = unclean_nodes(n),
		.freezes = p->freezes,
		.has_failed = p->failures != 0,
		.has_fenced = (p->fenced & n->d.engine.state.partition.nodes) != 0,
		.idle_ms = p->idle_ms,
		.limit_ms = OPERATION_LIMIT_MS
	};
	qd_engine_probed(&n->d.engine, probe);
	qd_engine_set_fencing(&n->d.engine,
			      (struct qd_fencing_input){ .pacemaker = QD_PACEMAKER_FENCES,
							 .startup = w->setup.startup });
}
