/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which Pacemaker's settings suspend fencing. */
#include "../sim.h"

/* Set what Pacemaker reports on the nodes in this mask. */
static void pacemaker_reports(struct sim_world *w, qd_mask nodes, enum qd_pacemaker_fencing what)
{
	for_each_node (id, nodes)
		w->node[id - 1].d.engine.fencing.pacemaker = what;
}

static void stage_three_nodes(struct sim_world *w)
{
	struct sim_setup s = sim_stage_default_times(3);

	s.fencing = true;
	s.path_timeout_ms = 60000;
	sim_stage(w, s);
}

/* Return true if the master, node 1, has evicted or begun to fence this node. */
static bool master_acted_on(struct sim_world *w, uint32_t id)
{
	return sim_stage_log_count(w, QD_LOGMSG_EVICTION, 1, id, 0) ||
	       sim_stage_log_count(w, QD_LOGMSG_FENCE_START, 1, id, 0);
}

static void node_3_dies(struct sim_world *w)
{
	sim_stage_pass(w, 3000);
	sim_power_off(w, &w->node[2], "dies");
	sim_stage_pass(w, 100000);
}

SCENARIO(dead_node_is_fenced_only_when_pacemaker_resumes_fencing)
{
	stage_three_nodes(w);
	pacemaker_reports(w, 7, QD_PACEMAKER_SUSPENDS);
	node_3_dies(w);
	EXPECT(!master_acted_on(w, 3), "a node is evicted or fenced while fencing is suspended");

	/* The last block of node 3 still reports the suspension, which must not prolong it. */
	pacemaker_reports(w, 3, QD_PACEMAKER_FENCES);
	sim_stage_pass(w, 5000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_START, 1, 3, 0) == 1,
	       "the dead node is not fenced");
}

SCENARIO(master_without_pacemaker_follows_a_peer_and_still_fences_on_request)
{
	stage_three_nodes(w);
	pacemaker_reports(w, 4, QD_PACEMAKER_SUSPENDS);
	node_3_dies(w);
	EXPECT(!master_acted_on(w, 3),
	       "the master ignores the suspension that node 3 has reported");
	sim_request_fence(w, &w->node[2]);
	sim_stage_pass(w, 100000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_OK, 1, 3, 0) == 1,
	       "the request is not carried out");
	EXPECT(!w->node[0].d.engine.state.suspension.active, "a fenced node suspends fencing");
}

SCENARIO(path_timeout_starts_when_pacemaker_resumes_fencing)
{
	stage_three_nodes(w);
	pacemaker_reports(w, 7, QD_PACEMAKER_SUSPENDS);
	w->node[2].hang_until = SIM_NEVER;
	sim_run(w, w->now + 2000u * w->setup.path_timeout_ms);
	pacemaker_reports(w, 7, QD_PACEMAKER_FENCES);
	sim_run(w, w->now + 1000u * (w->setup.path_timeout_ms - 2000));
	EXPECT(!master_acted_on(w, 3), "the suspension has counted toward path_timeout");
	sim_run(w, w->now + sim_cycles(w, 100));
	EXPECT(master_acted_on(w, 3), "path_timeout does not expire after the suspension");
}

SCENARIO(low_score_causes_no_reboot_while_pacemaker_suspends_fencing)
{
	struct sim_setup s = sim_stage_setup(3);

	s.heuristics = s.reboot = true;
	sim_stage(w, s);
	pacemaker_reports(w, 7, QD_PACEMAKER_SUSPENDS);
	w->node[1].score = 0;
	sim_stage_pass(w, 60000);
	EXPECT(!w->node[1].self_fenced, "a node reboots although fencing is suspended");
}
