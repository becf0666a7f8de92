/* SPDX-License-Identifier: BSD-3-Clause */
/* A scenario in which corosync's quorum changes while it still reports an older view. */
#include "../sim.h"

/* Nodes 1 to 3 are quorate by themselves, and node 2 has been without the disk for longer than
 * vote_lifetime. Node 4 joins with a configuration that has a larger quorum, and the sync phase takes
 * a few intervals. The old view then seems to need the quorum disk, although node 2 has no vote. */
SCENARIO(node_without_a_vote_does_not_self_fence_when_quorum_rises_in_a_sync_phase)
{
	struct sim_setup s = sim_stage_default_times(4);
	struct sim_node *joiner = &w->node[3];

	s.few_votes = true;
	sim_stage(w, s);
	sim_power_off(w, joiner, "is switched off");
	sim_stage_wait(w, 20000);
	w->node[1].hang_until = SIM_NEVER;
	sim_stage_wait(w, 20000);
	sim_votes_reload(w, joiner, 15, /* device */ 3);
	sim_boot(w, joiner);
	AWAIT(w->node[0].co.syncing, 20);
	sim_daemon_pause(w, &w->node[0]);
	sim_stage_wait(w, 600);
	sim_daemon_resume(w, &w->node[0]);
	sim_stage_wait(w, 5000);
	EXPECT(w->node[1].on, "node 2 self-fences");
}
