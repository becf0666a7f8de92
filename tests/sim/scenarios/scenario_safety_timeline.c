/* SPDX-License-Identifier: BSD-3-Clause */
/* A scenario that replays doc/proof.txt, "A worked timeline", and verifies its times. */
#include "../sim.h"

static bool master_3(struct sim_world *w)
{
	return sim_master(w) && sim_master(w)->id == 3 && sim_all_quorate(w, 1u << 2);
}

/* Node 3 is cut off. The master dies, which stops the token of {1,2}. The score of node 2 drops and
 * it withdraws its vote, but the withdrawal has no effect before the next membership. The voting
 * mark of node 2 makes node 3 wait for exactly that long. Node 3 then fences node 1, whose voting
 * mark would otherwise block it for vote_expiry_wait, and becomes master. */
SCENARIO(safety_timeline_of_the_manual_page)
{
	struct sim_setup s = sim_stage_setup(3);
	uint64_t last, new_ring, blocked;

	s.heuristics = true;
	sim_stage(w, s);
	for (uint32_t i = 0; i < 3; i++)
		w->node[i].latency = w->node[i].latency_spread = 500;
	sim_stage_networks(w, "aab");
	sim_stage_pass(w, 60000);
	EXPECT(w->node[2].co.reported_view == 4, "node 3 is not alone");
	while (w->storage.completed[1] != w->now)
		sim_run(w, w->now + 1);
	last = w->now;
	sim_power_off(w, &w->node[0], "dies");
	sim_stage_drop_score(&w->node[1]);
	sim_stage_pass(w, 2500);
	EXPECT(!w->node[1].co.cast, "node 2 has not cast 0");
	new_ring = last + 1000u * (w->setup.token_ms + w->setup.consensus_ms) * 95 / 100;
	while (w->now < new_ring) {
		sim_stage_pass(w, 100);
		EXPECT(w->node[1].co.reported_quorate, "node 2 is not shown quorate");
		EXPECT(!w->node[2].co.reported_quorate, "node 3 has not waited");
	}
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_BID_HELD, 3, 0, last) > 0, "node 3 has not bid");
	EXPECT(sim_stage_log_time(w, QD_LOGMSG_BID_HELD, 3, last) - last <= 2000000,
	       "node 3 has bid late");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_START, 3, 0, last) == 0, "a loser fences");
	EXPECT(sim_stage_until(w, 20, master_3), "node 3 is not master");
	blocked = w->now;
	EXPECT(!w->node[1].co.reported_quorate, "both are quorate");
	EXPECT(blocked - last <= 9600000, "node 3 has waited for longer than it must");
}
