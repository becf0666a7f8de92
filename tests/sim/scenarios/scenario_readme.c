/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for the faults that the README's cluster.conf must ride out. The production code derives the
 * parameters and schedules the heuristic, and each fault begins at many points of that schedule. */
#include "../sim.h"
#include "qd_score.h"

#define STEP_MS 10u

/* qdisk-ping sends a request every 200 ms, and gives up after a second. */
#define PING_GAP_MS   200u
#define PING_LIMIT_MS 1000u

/* The number of starting times of each fault. They span a run of the heuristic and a tick. */
#define PHASES	 27u
#define PHASE_MS 100u

/* The interval of the monitor in ocf_qdisk_health(7). */
#define MONITOR_MS 2000u

/* The heuristic of one machine. */
struct pinger {
	struct qd_score score;
	uint64_t tick_local; /* the daemon's next tick, as of the last step */
	bool has_router;
	uint64_t low_ms; /* for how long the score has been insufficient, in total */
};

static struct pinger pinger[SIM_MACHINES];

static void ping_advance(struct pinger *p, uint64_t now_ms)
{
	const struct qd_heuristic_state *h = &p->score.heuristic[0];
	const uint64_t took_ms = now_ms - h->started_ms;

	if (h->phase != QD_HEUR_RUNNING)
		return;
	if (took_ms >= h->limit_ms)
		(void)qd_score_ended(&p->score, 0, QD_RUN_OVERDUE, now_ms);
	else if (took_ms >= PING_LIMIT_MS)
		(void)qd_score_ended(&p->score, 0, QD_RUN_FAILED, now_ms);
	else if (p->has_router && took_ms % PING_GAP_MS < 2 * STEP_MS)
		(void)qd_score_ended(&p->score, 0, QD_RUN_OK, now_ms);
}

/* As in the daemon, a run begins only at a tick. */
static void heuristic_step(const struct sim_world *w, struct sim_node *n)
{
	struct pinger *p = &pinger[n->index];
	const uint64_t now_ms = sim_local(n, w->now) / 1000;

	if (!sim_awake(n))
		return;
	ping_advance(p, now_ms);
	if (p->tick_local != n->tick_local)
		(void)qd_score_due(&p->score, now_ms);
	p->tick_local = n->tick_local;
	qd_score_sum(&p->score, &n->score, &n->score_max);
	p->low_ms += n->score ? 0 : STEP_MS;
}

static void step(struct sim_world *w)
{
	sim_stage_wait(w, STEP_MS);
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		heuristic_step(w, &w->node[i]);
}

/* Let time pass, and fail if a node is reset or loses quorum. */
static void ride_out(struct sim_world *w, uint64_t ms)
{
	for (uint64_t end = w->now + 1000 * ms; w->now < end;) {
		step(w);
		EXPECT(sim_all_quorate(w, (1u << w->setup.nodes) - 1),
		       "a node is reset or inquorate");
	}
}

static void cluster_start(struct sim_world *w, uint32_t nodes, uint64_t seed)
{
	struct sim_setup s = sim_readme_setup(nodes);

	s.seed = seed;
	sim_stage_empty(w, s);
	for (uint32_t i = 0; i < nodes; i++) {
		pinger[i] = (struct pinger){ .has_router = true };
		sim_readme_configure(w, &w->node[i], &pinger[i].score);
		sim_boot(w, &w->node[i]);
		w->node[i].pacemaker = (struct sim_pacemaker){ .runs = true,
							       .freezes = nodes == 2,
							       .device_works = true,
							       .operation_ms = 2000 };
	}
	while (w->now < 30000000)
		step(w);
	EXPECT(sim_stage_settled(w), "the cluster does not start");
	for (uint32_t i = 0; i < nodes; i++)
		pinger[i].low_ms = 0;
}

static void expect_recovery(struct sim_world *w)
{
	ride_out(w, 30000);
	EXPECT(sim_stage_settled(w), "the cluster does not recover");
	EXPECT(!sim_stage_log_count(w, QD_LOGMSG_NODE_DEAD, 0, 0, 0), "a node is declared dead");
}

/* Start a cluster of two to four nodes, and return the node for the fault, at the time for it. */
#define RUNS (3 * PHASES)
static struct sim_node *run_begin(struct sim_world *w, uint32_t run)
{
	const uint32_t nodes = 2 + run / PHASES;

	cluster_start(w, nodes, run + 1);
	ride_out(w, (uint64_t)(run % PHASES) * PHASE_MS);
	return &w->node[run % nodes];
}

/* The node steps down, but is fit again before it would reboot or ocf:qdisk:health would turn it red. */
SCENARIO(readme_cluster_rides_out_15_s_without_the_router)
{
	uint64_t longest_ms = 0;

	for (uint32_t run = 0; run < RUNS; run++) {
		struct pinger *p = &pinger[run_begin(w, run)->index];

		p->has_router = false;
		ride_out(w, 15000);
		p->has_router = true;
		expect_recovery(w);
		EXPECT(p->low_ms > 0, "the heuristic has not gone down");
		longest_ms = p->low_ms > longest_ms ? p->low_ms : longest_ms;
	}
	EXPECT(longest_ms < w->node[0].want.score_stable_ms + 3 * MONITOR_MS, "the node turns red");
}

SCENARIO(readme_cluster_reboots_a_node_that_stays_without_the_router)
{
	for (uint32_t run = 0; run < RUNS; run += 8) {
		const struct sim_node *n = run_begin(w, run);

		pinger[n->index].has_router = false;
		for (uint32_t ms = 0; ms < 25000; ms += STEP_MS)
			step(w);
		EXPECT(n->self_fenced, "the node keeps running");
	}
}

/* After a pause, each of the node's links needs up to four pings to come up. */
SCENARIO(readme_cluster_rides_out_a_pause_of_12_s)
{
	for (uint32_t run = 0; run < RUNS; run++) {
		struct sim_node *n = run_begin(w, run);

		sim_freeze(w, n);
		for (uint32_t i = 0; i < w->setup.nodes; i++)
			sim_totem_link(w, n, &w->node[i], /* whole */ i == n->index);
		ride_out(w, 12000);
		sim_thaw(w, n);
		for (uint32_t i = 0; i < w->setup.nodes; i++) {
			ride_out(w, sim_random(w, 0, 3000 / w->setup.nodes));
			sim_totem_link(w, n, &w->node[i], /* whole */ true);
		}
		expect_recovery(w);
		EXPECT(pinger[n->index].low_ms == 0, "the heuristic has gone down");
	}
}
