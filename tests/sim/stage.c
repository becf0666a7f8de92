/* SPDX-License-Identifier: BSD-3-Clause */
/* Helper functions for scenarios. */
#include "sim.h"

struct sim_setup sim_stage_setup(uint32_t nodes)
{
	return (struct sim_setup){
		.seed = 1,
		.nodes = nodes,
		.kind = SIM_KINDS,
		.timings = { 200, 8, 2, 2, 3 },
		.token_ms = 3000,
		.consensus_ms = 3600,
		.explicit_timings = true,
		/* Most scenarios with a restart test the daemon's own rules, which the hold would hide. */
		.no_hold = true,
		.fencing = true,
		.fence_ok_per_mille = 1000,
		.fence_min_ms = 400,
		.fence_max_ms = 2000,
		/* The daemons start almost together, so node 1 becomes master. */
		.daemon_min_ms = 1000,
		.daemon_max_ms = 1040,
	};
}

struct sim_setup sim_stage_default_times(uint32_t nodes)
{
	struct sim_setup s = sim_stage_setup(nodes);

	s.timings.tko = 32;
	s.explicit_timings = false;
	s.path_timeout_ms = 150000;
	s.lease_ms = QD_LEASE_MS;
	return s;
}

struct sim_setup sim_stage_early_verdict(uint32_t nodes)
{
	struct sim_setup s = sim_stage_default_times(nodes);

	s.consensus_ms = 400;
	return s;
}

void sim_stage_empty(struct sim_world *w, struct sim_setup setup)
{
	EXPECT(true, ""); /* the scenario's previous cluster may have ended with a violation */
	sim_world_init(w, &setup);
}

void sim_stage(struct sim_world *w, struct sim_setup setup)
{
	sim_stage_empty(w, setup);
	for (uint32_t i = 0; i < sim_regular_count(w); i++)
		sim_push(w, sim_random(w, 0, w->interval_us / 10), SIM_EV_BOOT, i, 0, 0);
	EXPECT(sim_stage_until(w, 60, sim_stage_settled), "the cluster does not start");
	sim_stage_pass(w, 5000 + sim_random(w, 0, 1000));
	EXPECT(true, "");
}

void sim_stage_duplicate_id(struct sim_world *w)
{
	w->node[2].id = 2;
	w->setup.nodes = 2;
	sim_params_init(w);
	w->setup.nodes = 3;
	w->node[2].want = w->node[1].want;
	w->node[2].group = 1;
	w->check.exempt = 2;
}

void sim_stage_pass(struct sim_world *w, uint64_t per_mille)
{
	sim_run(w, w->now + w->interval_us * per_mille / 1000);
}

void sim_stage_wait(struct sim_world *w, uint64_t ms)
{
	sim_run(w, w->now + 1000 * ms);
}

void sim_stage_drop_score(struct sim_node *n)
{
	n->score = 0;
	n->d.engine.state.params.score_stable_ms = 0;
}

bool sim_stage_settled(struct sim_world *w)
{
	return sim_goal_settled(w);
}

bool sim_stage_has_master(struct sim_world *w)
{
	return sim_master(w) != NULL;
}

bool sim_stage_until(struct sim_world *w, uint64_t cycles, bool (*holds)(struct sim_world *w))
{
	uint64_t end = w->now + sim_cycles(w, cycles);

	while (w->now < end && !w->check.failed && !holds(w))
		sim_run(w, w->now + w->interval_us / 200);
	return !w->check.failed && holds(w);
}

void sim_stage_networks(struct sim_world *w, const char *groups)
{
	sim_set side[3] = { 0 }; /* the trace lists only the networks 'a' to 'c' */

	for (uint32_t i = 0; i < w->setup.nodes && groups[i]; i++) {
		w->node[i].group = (uint32_t)groups[i];
		if (groups[i] >= 'a' && groups[i] <= 'c')
			side[groups[i] - 'a'] |= 1u << i;
	}
	sim_trace_add(w, 0,
		      !side[1]	 ? "the network is whole: %llx"
		      : !side[2] ? "the network splits: %llx | %llx"
				 : "the network splits: %llx | %llx | %llx",
		      side[0], side[1], side[2]);
	sim_totem_change(w, /* clean */ false);
}

static bool line_is(const struct sim_line *line, enum qd_logmsg_id id, uint32_t by, uint32_t about,
		    uint64_t since)
{
	return line->is_logmsg && line->at >= since && line->logmsg.id == id &&
	       (by == 0 || line->node == by) && (about == 0 || line->logmsg.node == about);
}

static uint64_t first_line(const struct sim_world *w)
{
	return w->trace.count > SIM_LINES ? w->trace.count - SIM_LINES : 0;
}

uint32_t sim_stage_log_count(const struct sim_world *w, enum qd_logmsg_id id, uint32_t by,
			     uint32_t about, uint64_t since)
{
	uint32_t count = 0;

	for (uint64_t i = first_line(w); i < w->trace.count; i++)
		count += line_is(&w->trace.line[i % SIM_LINES], id, by, about, since);
	return count;
}

uint64_t sim_stage_log_time(const struct sim_world *w, enum qd_logmsg_id id, uint32_t by,
			    uint64_t since)
{
	for (uint64_t i = first_line(w); i < w->trace.count; i++) {
		if (line_is(&w->trace.line[i % SIM_LINES], id, by, 0, since))
			return w->trace.line[i % SIM_LINES].at;
	}
	return 0;
}

bool sim_stage_kept_quorum(const struct sim_world *w, sim_set machines)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (machines >> i & 1 && w->node[i].inquorate_at > w->trace.origin)
			return false;
	}
	return sim_all_quorate(w, machines);
}

bool sim_stage_up(const struct sim_world *w, uint32_t id)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const struct sim_node *n = &w->node[i];

		if (sim_awake(n) && n->id != id && qd_has(n->d.engine.state.up, id))
			return true;
	}
	return false;
}

uint64_t sim_stage_evict_unseen(struct sim_world *w, uint32_t master, uint32_t victim)
{
	struct qd_peer *peer = &w->node[master - 1].d.engine.state.peer[victim - 1];

	w->check.exempt = victim;
	w->setup.defects = SIM_DEFECT_OWN;
	w->setup.defect_node = victim;
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		w->node[i].d.engine.state.params.allow_kill = false;
	peer->eviction = QD_EVICTION_UNPUBLISHED;
	peer->evicted_incarnation = peer->block.incarnation;
	peer->evictor = master;
	return peer->evicted_incarnation;
}
