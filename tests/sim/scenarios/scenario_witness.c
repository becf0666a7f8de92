/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which a fence device reports a success for a node that keeps running. See
 * doc/protocol.txt, "False successes". */
#include "../sim.h"

/* How often AWAIT() checks its condition. */
#define STEP_US 10000u

/* Separate the node `victim`, whose device switches another machine, from a cluster with the policy stop.
 * Node 1 is master. */
static void victim_resets_itself(struct sim_world *w, uint32_t nodes, const char *groups,
				 uint32_t victim)
{
	struct sim_setup s = sim_stage_default_times(nodes);
	struct sim_node *v = &w->node[victim - 1];
	uint64_t success_at;

	s.without_cluster_conf = UINT32_MAX;
	s.wrong_plugs = qd_bit(victim);
	s.no_randomness = true;
	sim_stage(w, s);
	for (uint32_t i = 0; i < nodes; i++)
		w->node[i].pacemaker = (struct sim_pacemaker){ .runs = true,
							       .device_works = true,
							       .operation_ms = 2000 };
	sim_stage_wait(w, 30000);
	sim_stage_networks(w, groups);
	AWAIT(v->undead, 6000);
	success_at = v->lied_about_at;
	sim_stage_wait(w, 50);
	EXPECT(v->self_fenced, "the node keeps running");
	sim_stage_wait(w, 30000);
	EXPECT(v->lied_about_at == success_at, "the wrong machine is switched again");
	EXPECT(qd_has(w->node[victim % nodes].d.engine.state.distrusted, victim),
	       "the device is still trusted");
	for (uint32_t i = 0; i < nodes; i++)
		EXPECT(&w->node[i] == v || w->node[i].co.reported_quorate,
		       "a survivor has no quorum");
}

SCENARIO(one_of_two_nodes_resets_itself_after_pacemakers_false_success)
{
	victim_resets_itself(w, 2, "ab", 2);
}

SCENARIO(one_of_three_nodes_resets_itself_after_pacemakers_false_success)
{
	victim_resets_itself(w, 3, "aab", 3);
}

SCENARIO(master_of_four_nodes_resets_itself_after_pacemakers_false_success)
{
	victim_resets_itself(w, 4, "baaa", 1);
}

/* Both nodes lose the disk and each other. Only node 1 reaches a device, and has seen it lie before. */
SCENARIO(distrusted_device_gives_no_vote_without_the_disk_until_it_is_confirmed)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.outage_mode = s.devices_in_group_0 = true;
	s.fence_false_success_per_mille = 1000;
	sim_stage(w, s);
	qd_engine_distrust(&w->node[0].d.engine, 2, true);
	w->stats.fences = 0;
	sim_stage_wait(w, 20000);
	w->node[0].error_per_mille = w->node[1].error_per_mille = 1000;
	sim_stage_wait(w, 20000);
	w->node[1].group = 1;
	sim_totem_change(w, /* clean */ false);
	sim_stage_wait(w, 300000);
	EXPECT(w->node[1].undead, "no success has been reported");
	EXPECT(w->stats.fences == 1, "the wrong machine is switched again");
	EXPECT(!w->node[0].co.reported_quorate, "the device's word has given quorum");
	sim_power_off(w, &w->node[1], "is turned off by the administrator");
	EXPECT(sim_confirm(w, &w->node[0], 2), "the confirmation is refused");
	sim_stage_wait(w, 2000);
	EXPECT(w->node[0].co.reported_quorate, "the confirmation has not ended the wait");
}
