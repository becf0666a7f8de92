/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which the last node of a pair stalls or is paused. See doc/protocol.txt, "Stalls".
 * Nothing resets a paused node here, and the checker verifies no-split-brain. */
#include "../sim.h"

#define SECOND 5000u /* in thousandths of an interval of 200 ms */

/* Let node 1 fence its dead peer, and return node 1. */
static struct sim_node *last_node(struct sim_world *w, bool has_disk)
{
	struct sim_setup s = sim_stage_default_times(2);
	struct sim_node *n = &w->node[0];

	s.outage_mode = true;
	s.stall_reset = false;
	sim_stage(w, s);
	sim_stage_pass(w, 20 * SECOND);
	sim_power_off(w, &w->node[1], "dies");
	AWAIT(sim_has_outage_grant(n), 10000);
	n->error_per_mille = has_disk ? 0 : 1000;
	sim_stage_pass(w, 20 * SECOND);
	return n;
}

static void carries_on(struct sim_world *w)
{
	const uint64_t ended = w->stats.killed_corosyncs + w->stats.self_fences;

	sim_stage_pass(w, 20 * SECOND);
	EXPECT(w->stats.killed_corosyncs + w->stats.self_fences == ended,
	       "the vote is ended by force");
	EXPECT(sim_all_quorate(w, 1), "the last node has no quorum");
}

SCENARIO(last_node_survives_a_stall_of_corosync)
{
	for (uint32_t has_disk = 0; has_disk < 2; has_disk++) {
		struct sim_node *n = last_node(w, has_disk);

		sim_corosync_freeze(w, n);
		sim_stage_pass(w, 90 * SECOND);
		EXPECT(n->co.up && n->d.engine.state.cs.stalled, "corosync is not left stalled");
		sim_corosync_resume(w, n);
		carries_on(w);
	}
}

SCENARIO(last_node_survives_a_pause)
{
	for (uint32_t has_disk = 0; has_disk < 2; has_disk++) {
		struct sim_node *n = last_node(w, has_disk);

		sim_freeze(w, n);
		sim_stage_pass(w, 90 * SECOND);
		sim_thaw(w, n);
		carries_on(w);
	}
}

SCENARIO(last_node_kills_its_stalled_corosync_when_its_peer_returns)
{
	struct sim_node *n = last_node(w, /* has_disk */ true);

	sim_corosync_freeze(w, n);
	sim_stage_pass(w, 90 * SECOND);
	EXPECT(n->co.up, "corosync is killed although no node waits");
	sim_boot(w, &w->node[1]);
	AWAIT(!n->co.up, 200);
	AWAIT(sim_all_quorate(w, 2), 10000);
}

SCENARIO(peer_of_a_paused_last_node_gets_no_vote_when_the_mark_expires)
{
	struct sim_node *n = last_node(w, /* has_disk */ true);

	w->setup.fence_ok_per_mille = 0;
	sim_freeze(w, n);
	sim_stage_networks(w, "ab");
	sim_boot(w, &w->node[1]);
	sim_stage_pass(w, 400 * SECOND);
	EXPECT(n->co.reported_quorate && !sim_all_quorate(w, 2), "the vote has moved");
	sim_thaw(w, n);
	sim_stage_pass(w, 90 * SECOND);
}
