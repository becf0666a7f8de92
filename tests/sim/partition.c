/* SPDX-License-Identifier: BSD-3-Clause */
/* The network outside corosync: fence devices that a partition can cut off, the probes that find
 * that out, and the partition that ought to win.
 *
 * Everything here is derived from the seed without drawing from a generator, so it does not disturb
 * the other random choices of a run. */
#include "sim.h"

static uint64_t hash(const struct sim_world *w, uint64_t a, uint64_t b)
{
	struct sim_rng rng;

	sim_rng_seed(&rng, w->setup.seed ^ a << 48 ^ b << 24);
	return sim_rng_next(&rng) >> 16;
}

bool sim_reaches_room(const struct sim_world *w, const struct sim_node *n, bool second)
{
	for_each_node (id, second ? w->setup.second_room.nodes : 0) {
		if (w->node[id - 1].group == SIM_ROOM_GROUP)
			return n->group == SIM_ROOM_GROUP;
	}
	return n->group == 0;
}

bool sim_reaches_device(const struct sim_world *w, const struct sim_node *n, uint32_t id)
{
	if (!w->setup.devices_in_group_0)
		return true;
	return sim_reaches_room(w, n, qd_has(w->setup.second_room.devices, id)) &&
	       w->now >= w->devices_return_at;
}

bool sim_reaches_devices(const struct sim_world *w, const struct sim_node *n)
{
	if (!w->setup.second_room.nodes)
		return sim_reaches_device(w, n, n->id); /* all devices are in one place */
	for_each_node (id, n->d.params.nodes & ~n->co.members) {
		if (!sim_reaches_device(w, n, id))
			return false;
	}
	return true;
}

/* Return true if the probes' results are certain to reach the master before the new membership. A
 * node needs five intervals to notice the stall, and three more to probe and to publish the results.
 * If the timings are mixed, its interval may be too long for that. */
static bool probes_are_in_time(const struct sim_world *w)
{
	return !w->setup.mixed &&
	       w->setup.token_ms + w->setup.consensus_ms >= 8 * w->setup.timings.interval_ms;
}

/* Return what the node's probes find. An isolated node has lost its carrier in half of the runs.
 * In a quarter of the runs, the gateway ignores the pings of all nodes. Some of the nodes whose
 * gateway answers have lost the carrier of a separate heartbeat network. */
static uint32_t findings(const struct sim_world *w, const struct sim_node *n)
{
	const uint64_t bits = hash(w, n->id, 0);
	const bool reaches = sim_reaches_devices(w, n), active = bits % 4 != 0;
	uint32_t flags = 0;

	/* With results that may be late, the winner would not be certain. */
	if (w->setup.kind == SIM_SPLIT && !probes_are_in_time(w))
		return 0;
	if (reaches || !w->setup.fencing)
		flags |= QD_EXT_CAN_FENCE;
	if (!reaches && hash(w, 0, 1) % 2)
		flags |= QD_EXT_NO_CARRIER;
	if (hash(w, 0, 2) % 2)
		flags |= reaches ? QD_EXT_GATEWAY_ANSWERS : QD_EXT_GATEWAY_SILENT;
	else if (hash(w, 0, 4) % 2)
		flags |= QD_EXT_GATEWAY_SILENT;
	if ((flags & QD_EXT_GATEWAY_ANSWERS) && bits / 32 % 2)
		flags |= QD_EXT_NO_CARRIER;
	if (active)
		flags |= QD_EXT_ACTIVE;
	if (active && bits / 4 % 2)
		flags |= QD_EXT_SERVING;
	if (flags & QD_EXT_SERVING)
		flags |= (uint32_t)(bits / 64 % 3); /* promoted instances */
	if (active && bits / 8 % 4 == 0)
		flags |= QD_EXT_TOP_PRIORITY;
	return flags;
}

/* Return what a probe finds. Each answers at once. */
static uint32_t answer(const struct sim_world *w, const struct sim_node *n, enum qd_probe_kind kind)
{
	const struct sim_pacemaker *p = &n->pacemaker;
	const uint32_t of_pacemaker =
		QD_EXT_ACTIVE | QD_EXT_SERVING | QD_EXT_TOP_PRIORITY | QD_PROBE_PROMOTED;
	const uint32_t all =
		p->runs ? QD_EXT_ACTIVE | (p->serves ? QD_EXT_SERVING : 0u) | p->network
			: findings(w, n);

	if (kind == QD_PROBE_PACEMAKER)
		return all & of_pacemaker;
	if (kind == QD_PROBE_NETWORK)
		return all & ~(of_pacemaker | QD_EXT_CAN_FENCE);
	return sim_reaches_device(w, n, n->d.probes.prober.task[kind].node) ? QD_EXT_CAN_FENCE : 0u;
}

static void prober_run(const struct sim_world *w, struct sim_node *n)
{
	struct qd_prober *prober = &n->d.probes.prober;
	struct qd_prober_input in = { .now_ms = sim_local(n, w->now) / 1000 };

	if (n->pacemaker.runs)
		in.pacemaker = sim_pacemaker_facts(w, n);
	qd_prober_tick(prober, &n->d.engine.state, &in);
	for (enum qd_probe_kind kind = 0; kind < QD_PROBE_KINDS; kind++) {
		const uint32_t flags = prober->task[kind].starts ? answer(w, n, kind) : 0;
		struct qd_probe_finding finding = { .kind = kind,
						    .flags = QD_EXT_NO_CARRIER,
						    .now_ms = in.now_ms };

		/* A missing carrier is a finding of its own, which comes first. */
		if (flags & QD_EXT_NO_CARRIER)
			(void)qd_prober_found(prober, &n->d.engine.state, finding);
		finding.flags = flags & ~(uint32_t)QD_EXT_NO_CARRIER;
		if (prober->task[kind].starts)
			(void)qd_prober_found(prober, &n->d.engine.state, finding);
		prober->task[kind].running = false;
	}
	if (prober->asks_fencer)
		n->pacemaker.read_ms = in.now_ms;
}

/* Make up results, and a Pacemaker that never fences, so that masters pass on their turn. */
static void results_invent(const struct sim_world *w, const struct sim_node *n,
			   struct qd_probe *probe)
{
	const struct qd_state *s = &n->d.engine.state;
	const uint64_t bits = hash(w, n->id, 4), dice = hash(w, n->id, s->self.heartbeat_seq);

	probe->progress = (struct qd_fence_progress){ .unfenced = n->d.params.nodes,
						      .freezes = bits & 1,
						      .has_failed = bits & 2,
						      .limit_ms = (uint32_t)(bits / 4 % 3000) };
	probe->results = n->d.engine.probe.results;
	if (probe->id != n->d.engine.probe.id)
		probe->results = 0;
	else if (!probe->results && hash(w, 0, 5) % 2) /* so that pairs wait for the network */
		probe->results = QD_EXT_NO_CARRIER;
	else if (dice % 8 == 0)
		probe->results |= QD_EXT_PROBE_RESULTS & 1u << (dice / 8 % 11 + 14);
}

/* Safety must not depend on the probes, so half of the runs with random faults get arbitrary results
 * at arbitrary times. */
void sim_probes_tick(struct sim_world *w, struct sim_node *n)
{
	const bool split = w->setup.kind == SIM_SPLIT;
	const bool arbitrary = !split && w->setup.kind != SIM_KINDS && hash(w, 0, 3) % 2 == 0;
	struct qd_probe probe;

	prober_run(w, n);
	probe = n->d.probes.prober.found;
	if (!n->pacemaker.runs && (!w->setup.probes || (split && !probes_are_in_time(w))))
		probe.results = n->d.engine.probe.results; /* none, unless a scenario sets them */
	else if (!n->pacemaker.runs && arbitrary && n->d.engine.state.partition.nodes)
		results_invent(w, n, &probe);
	qd_engine_probed(&n->d.engine, probe);

	/* In a plain split, Pacemaker runs on every node, if only in standby, and wants no fencing. */
	if (split && w->setup.probes && !n->pacemaker.runs)
		qd_engine_set_fencing(&n->d.engine,
				      (struct qd_fencing_input){ .pacemaker = QD_PACEMAKER_FENCES,
								 .startup = w->setup.startup,
								 .means = sim_means(n) });
}

/* Express the documented ranking as one number, independently of the code under test. */
static uint32_t merit(const struct sim_world *w, uint32_t group)
{
	uint32_t nodes = 0, promoted = 0, any = 0, all = UINT32_MAX;
	uint32_t rank;
	bool serves, favored;

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (w->node[i].group != group)
			continue;
		nodes++;
		promoted += findings(w, &w->node[i]) & QD_PROBE_PROMOTED;
		any |= findings(w, &w->node[i]);
		all &= findings(w, &w->node[i]);
	}
	if (2 * nodes > w->setup.nodes && w->node[0].d.engine.state.guard.outage.announced)
		return UINT32_MAX;
	if (2 * nodes > w->setup.nodes)
		any |= QD_EXT_CAN_FENCE;
	if (any & QD_EXT_GATEWAY_ANSWERS)
		all &= ~(uint32_t)QD_EXT_NO_CARRIER;
	favored = (any & QD_EXT_TOP_PRIORITY) && (any & (QD_EXT_CAN_FENCE | QD_EXT_SERVING));
	serves = (any & QD_EXT_SERVING) &&
		 ((any & QD_EXT_GATEWAY_ANSWERS) || !(any & QD_EXT_CAN_FENCE));
	rank = (any & QD_EXT_CAN_FENCE ? 40000u : 0) + (all & QD_EXT_NO_CARRIER ? 0 : 20000u) +
	       (all & QD_EXT_GATEWAY_SILENT ? 0 : 10000u) + 100 * nodes +
	       (any & QD_EXT_ACTIVE ? 10u : 0) + (favored ? 2u : 0) + serves;
	return 256 * rank + promoted;
}

uint32_t sim_winning_group(const struct sim_world *w, const struct sim_node *master)
{
	return merit(w, !master->group) > merit(w, master->group) ? !master->group : master->group;
}
