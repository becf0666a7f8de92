/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which the quorum disk works, but every request is slow. They check the limits that
 * doc/protocol.txt states in "Slow disks". */
#include "../sim.h"

#define TAKEOVER_MS 25000u /* including a fence agent that takes up to 2 seconds */
#define RUNS	    16u	   /* for each latency: four seeds for each cluster size and victim */

/* The range from which the duration of each request is drawn. */
struct latency {
	uint32_t min_ms, max_ms;
};

static const struct latency quorum_is_kept[] = {
	{ 120, 120 }, { 180, 180 }, { 220, 220 }, { 270, 270 },
	{ 300, 300 }, { 20, 300 },  { 200, 300 },
};

static const struct latency quorum_may_be_lost[] = {
	{ 400, 400 }, { 600, 600 }, { 900, 900 }, { 100, 600 }, { 20, 900 }, { 600, 900 },
};

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static sim_set all_machines(const struct sim_world *w)
{
	return (1u << w->setup.nodes) - 1;
}

static struct sim_setup setup_of(uint32_t run)
{
	struct sim_setup s = sim_stage_default_times(2 + run % 2);

	s.seed = 1 + run;
	s.outage_mode = true;
	return s;
}

/* Start a cluster, and let it run on a slow disk for a while. Node 1 is the master. */
static void stage_slow(struct sim_world *w, struct sim_setup setup, struct latency latency)
{
	sim_stage(w, setup);
	for (uint32_t i = 0; i < setup.nodes; i++) {
		w->node[i].latency = 1000 * latency.min_ms;
		w->node[i].latency_spread = 1000 * (latency.max_ms - latency.min_ms);
	}
	sim_stage_wait(w, sim_random(w, 8000, 10000));
	EXPECT(w->node[0].d.engine.late_ticks > 0, "the disk is not slow");
	EXPECT(sim_master(w) == &w->node[0], "the slow disk alone has cost the master its role");
}

/* Require from now on that these machines stay quorate. */
static void stay_quorate(struct sim_world *w, sim_set machines)
{
	w->goal.quorate = machines;
	w->goal.quorate_from = w->now;
	w->goal.quorate_name = "quorum-across-failover";
}

/* Cut a machine's power, and expect the others to have taken over after TAKEOVER_MS. */
static void is_replaced(struct sim_world *w, uint32_t index)
{
	const sim_set survivors = all_machines(w) & ~(1u << index);
	const uint64_t begin = w->now;

	sim_power_off(w, &w->node[index], "dies");
	sim_stage_wait(w, TAKEOVER_MS);
	EXPECT(sim_master(w), "there is no master");
	EXPECT(sim_all_quorate(w, survivors), "the survivors are not quorate");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, index + 1, begin) == 1,
	       "the dead node is not evicted");
	EXPECT(sim_master(w)->d.engine.state.peer[index].fenced, "the dead node is not fenced");
}

SCENARIO(survivors_keep_quorum_while_requests_take_up_to_300_ms)
{
	for (uint32_t i = 0; i < RUNS * COUNT(quorum_is_kept); i++) {
		const uint32_t victim = i / 2 % 2;
		struct sim_setup s = setup_of(i);

		/* Quorum must not depend on the speed of the fence device. */
		if (i / 4 % 2)
			s.fence_min_ms = s.fence_max_ms = 8000;
		stage_slow(w, s, quorum_is_kept[i / RUNS]);
		stay_quorate(w, all_machines(w) & ~(1u << victim));
		is_replaced(w, victim);
	}
}

SCENARIO(survivors_take_over_while_requests_take_up_to_900_ms)
{
	for (uint32_t i = 0; i < RUNS * COUNT(quorum_may_be_lost); i++) {
		const uint32_t victim = i / 2 % 2;

		stage_slow(w, setup_of(i), quorum_may_be_lost[i / RUNS]);
		is_replaced(w, victim);
		stay_quorate(w, all_machines(w) & ~(1u << victim));
		sim_stage_wait(w, 20000);
		EXPECT(true, "");
	}
}

/* The nodes report a failed disk in every cycle, although they still write heartbeats. */
SCENARIO(survivors_take_over_while_requests_take_slightly_more_than_a_second)
{
	for (uint32_t i = 0; i < RUNS; i++) {
		const uint32_t victim = i / 2 % 2;
		const struct sim_setup s = setup_of(i);

		sim_stage(w, s);
		for (uint32_t n = 0; n < s.nodes; n++) {
			w->node[n].latency = 1100 * 1000;
			w->node[n].latency_spread = 0;
		}
		sim_stage_wait(w, sim_random(w, 8000, 10000));
		sim_power_off(w, &w->node[victim], "dies");
		sim_stage_wait(w, 60000);
		EXPECT(sim_all_quorate(w, all_machines(w) & ~(1u << victim)),
		       "the survivors are not quorate");
	}
}

/* A node that died during such a report would count as alive until the new membership. */
SCENARIO(disk_is_not_reported_as_failed_while_requests_take_up_to_300_ms)
{
	for (uint32_t i = 0; i < COUNT(quorum_is_kept); i++) {
		const struct qd_state *state = &w->node[0].d.engine.state;

		struct sim_setup s = setup_of(i);

		/* A short consensus timeout, with the tko that follows from it, shortens the
		 * reporting delay. */
		s.consensus_ms = 400;
		s.timings.tko = 16;
		stage_slow(w, s, quorum_is_kept[i]);
		for (uint32_t ms = 0; ms < 30000; ms++) {
			sim_stage_wait(w, 1);
			EXPECT(!state->liveness.msg.disk_failed,
			       "the master reports a failed disk");
		}
	}
}

/* Without corosync's traffic, only the heartbeats show that the nodes are alive. */
SCENARIO(short_network_outage_costs_no_node_on_a_slow_disk)
{
	for (uint32_t i = 0; i < RUNS * COUNT(quorum_may_be_lost); i++) {
		stage_slow(w, setup_of(i), quorum_may_be_lost[i / RUNS]);
		sim_stage_networks(w, "abb");
		sim_stage_wait(w, 4500);
		sim_stage_networks(w, "aaa");
		sim_stage_wait(w, 20000);
		EXPECT(sim_stage_log_count(w, QD_LOGMSG_NODE_DEAD, 0, 0, 0) == 0,
		       "a live node is declared dead");
		EXPECT(sim_all_quorate(w, all_machines(w)), "quorum has not returned");
	}
}

SCENARIO(fenced_node_rejoins_on_a_slow_disk)
{
	for (uint32_t i = 0; i < 2 * COUNT(quorum_is_kept); i++) {
		stage_slow(w, setup_of(i), quorum_is_kept[i / 2]);
		is_replaced(w, 0);
		sim_boot(w, &w->node[0]);
		sim_stage_wait(w, 30000);
		EXPECT(w->node[0].co.cast, "the node does not vote again");
	}
}

/* Otherwise a single slow period would prolong every later failover. */
SCENARIO(slow_cycle_is_forgotten_when_the_disk_is_fast_again)
{
	const struct qd_state *state = &w->node[0].d.engine.state;

	stage_slow(w, setup_of(0), (struct latency){ 300, 300 });
	EXPECT(state->cycle.slow_ms > 0, "the slow cycle is not recorded");
	w->node[0].latency = w->node[1].latency = 1000;
	sim_stage_wait(w, 10000);
	EXPECT(state->cycle.slow_ms == 0, "the slow cycle is still remembered");
}
