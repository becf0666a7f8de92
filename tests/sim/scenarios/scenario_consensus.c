/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which corosync's consensus timeout is not the default. The survivors keep quorum
 * whatever its value is. */
#include "../sim.h"

#define TOKEN_MS 3000u

/* How a dead node is fenced. */
enum fence_device { FAST_DEVICE, SLOW_DEVICE, FABRIC, FAILING_DEVICE, NO_FENCING, FENCING_KINDS };

static struct sim_setup setup_with(uint32_t nodes, enum fence_device fencing)
{
	struct sim_setup s = sim_stage_early_verdict(nodes);

	s.fence_min_ms = s.fence_max_ms = fencing == SLOW_DEVICE ? 8000 : 200;
	s.fabric_fencing = fencing == FABRIC;
	s.fence_ok_per_mille = fencing == FAILING_DEVICE ? 0 : 1000;
	s.fencing = fencing != NO_FENCING;
	return s;
}

/* Cut a machine's power, and require from now on that all others stay quorate. */
static void dies(struct sim_world *w, uint32_t index)
{
	w->goal.quorate = ((1u << w->setup.nodes) - 1) & ~(1u << index);
	w->goal.quorate_from = w->now;
	w->goal.quorate_name = "quorum-across-failover";
	sim_power_off(w, &w->node[index], "dies");
}

static bool is_quorate_alone(const struct sim_node *n)
{
	return n->co.reported_quorate && n->co.reported_view == qd_bit(n->id);
}

SCENARIO(survivor_of_a_pair_is_quorate_half_a_second_after_the_token_timeout)
{
	for (uint32_t i = 0; i < 2 * NO_FENCING; i++) {
		const enum fence_device fencing = (enum fence_device)(i / 2);
		const struct sim_node *survivor = &w->node[1 - i % 2];

		sim_stage(w, setup_with(2, fencing));
		dies(w, i % 2);
		sim_stage_wait(w, TOKEN_MS + 500);
		EXPECT(is_quorate_alone(survivor), "the survivor is not quorate in time");
		sim_stage_wait(w, 20000);
		EXPECT(is_quorate_alone(survivor), "the survivor has lost quorum");
	}
}

SCENARIO(survivors_keep_quorum_with_any_consensus_timeout)
{
	static const uint32_t consensus_ms[] = { 100, 600, 2000, 3600, 9000 };

	for (uint32_t i = 0; i < 2 * 5 * FENCING_KINDS; i++) {
		struct sim_setup s = setup_with(2 + i % 2, (enum fence_device)(i / 10));

		s.consensus_ms = consensus_ms[i / 2 % 5];
		sim_stage(w, s);
		dies(w, 0);
		sim_stage_wait(w, 30000);
		EXPECT(sim_master(w) == &w->node[1], "node 2 has not replaced the master");
	}
}

/* The fencing fails, so only the eviction stops the old master when it resumes. */
SCENARIO(master_that_returns_after_its_early_replacement_resets_itself)
{
	for (uint64_t late_ms = 0; late_ms <= 3250; late_ms += 250) {
		sim_stage(w, setup_with(2, FAILING_DEVICE));
		sim_freeze(w, &w->node[0]);
		sim_stage_wait(w, TOKEN_MS);
		for (uint32_t ms = 0; ms < 500 && !is_quorate_alone(&w->node[1]); ms++)
			sim_stage_wait(w, 1);
		sim_stage_wait(w, late_ms);
		EXPECT(is_quorate_alone(&w->node[1]), "node 2 has not taken over");
		sim_thaw(w, &w->node[0]);
		sim_stage_wait(w, 20000);
		EXPECT(w->node[0].self_fenced, "the old master keeps running");
		EXPECT(is_quorate_alone(&w->node[1]), "node 2 has lost quorum");
	}
}
