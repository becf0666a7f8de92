/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for eviction notices: each slot has one writer, and a notice outlives the master that
 * published it. The checker verifies no-split-brain, slot-ownership and no-vote-after-eviction. */
#include "../sim.h"

/* Return true if the disk shows the node as evicted and, if `fenced` is true, as fenced. */
static bool shown_evicted(struct sim_world *w, uint32_t id, bool fenced)
{
	static struct qd_slot slots[QD_NODE_MAX]; /* large */

	qd_slots_decode_for_display(sim_disk_slot(w, 0, 1), w->setup.nodes, slots);
	return slots[id - 1].block.state == QD_STATE_EVICTED &&
	       (slots[id - 1].eviction.fenced || !fenced);
}

/* Run until master `by` has submitted its eviction of `victim`, which has not landed yet. */
static void until_eviction_is_submitted(struct sim_world *w, uint32_t by, uint32_t victim)
{
	const uint64_t end = w->now + 60000000;

	while (w->now < end && !sim_stage_log_count(w, QD_LOGMSG_EVICTION, by, victim, 0))
		sim_run(w, w->now + 100);
	EXPECT(w->now < end, "the node is not evicted");
}

/* ---- An eviction that lands late ---- */

/* Node 2 dies, and the disk path of master 1 hangs with the eviction in flight. Node 2 boots behind
 * a network failure and becomes quorate alone, with a survivor lease. Its path then hangs too, and
 * the eviction lands. If that erased the voting mark of node 2, node 1 would take over. */
static void eviction_lands_late(struct sim_world *w, bool fencing)
{
	struct sim_setup s = sim_stage_default_times(2);
	uint64_t path_returns;

	s.fencing = fencing;
	s.fence_ok_per_mille = 0; /* the fence devices are on the network that fails */
	sim_stage(w, s);
	sim_power_off(w, &w->node[1], "dies");
	until_eviction_is_submitted(w, 1, 2);
	path_returns = w->node[0].hang_until = w->now + 90000000;
	sim_stage_networks(w, "ab");
	sim_boot(w, &w->node[1]);
	sim_run(w, path_returns - 1000000);
	EXPECT(w->node[1].co.reported_quorate, "node 2 has not taken over");
	w->node[1].hang_until = w->now + 30000000;
	sim_run(w, w->now + 40000000);
	EXPECT(w->check.evicted[2].count > 0, "the eviction has not landed");
}

SCENARIO(late_eviction_does_not_erase_a_voting_mark)
{
	eviction_lands_late(w, /* fencing */ false);
}

SCENARIO(late_eviction_does_not_erase_a_voting_mark_if_fencing_fails)
{
	eviction_lands_late(w, /* fencing */ true);
}

/* ---- The life of a notice ---- */

/* Node 3 is paused, so it can read its notice only after the master that wrote it has rebooted,
 * together with the only other node. */
SCENARIO(eviction_notice_survives_a_restart_of_all_other_nodes)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *victim = &w->node[2];

	s.fencing = false;
	sim_stage(w, s);
	w->node[0].d.engine.state.params.allow_kill = false;
	sim_daemon_pause(w, victim);
	until_eviction_is_submitted(w, 1, 3);
	sim_stage_pass(w, 3000);
	for (uint32_t i = 0; i < 2; i++)
		sim_power_off(w, &w->node[i], "dies");
	for (uint32_t i = 0; i < 2; i++)
		sim_boot(w, &w->node[i]);
	for (uint32_t i = 0; i < 150; i++) {
		sim_stage_pass(w, 1000);
		EXPECT(shown_evicted(w, 3, /* fenced */ false), "the notice is lost");
	}
	sim_daemon_resume(w, victim);
	sim_stage_pass(w, 3000);
	EXPECT(victim->self_fenced, "the victim keeps running");
}

SCENARIO(fencing_stays_on_record_when_the_slot_of_the_master_is_wiped)
{
	sim_stage(w, sim_stage_setup(3));
	sim_power_off(w, &w->node[2], "dies");
	sim_stage_pass(w, 60000);
	EXPECT(shown_evicted(w, 3, /* fenced */ true), "node 3 is not shown as fenced");
	sim_power_off(w, &w->node[0], "dies");
	memset(sim_disk_slot(w, 0, 1), 0, QD_SLOT_BYTES);
	EXPECT(shown_evicted(w, 3, /* fenced */ true), "node 2 has not repeated the notice");
}

SCENARIO(eviction_notice_is_dropped_when_the_victim_returns)
{
	struct sim_setup s = sim_stage_setup(3);

	s.fencing = false;
	sim_stage(w, s);
	sim_power_off(w, &w->node[2], "dies");
	until_eviction_is_submitted(w, 1, 3);
	sim_stage_pass(w, 3000);
	sim_boot(w, &w->node[2]);
	EXPECT(sim_stage_until(w, 400, sim_stage_settled), "node 3 does not return");
	for (uint32_t i = 0; i < 3; i++)
		EXPECT(!w->node[i].d.engine.state.own.block.ext.notices, "a notice remains");
}

/* ---- CMAN ---- */

static bool node_1_is_master_of_all(struct sim_world *w)
{
	const struct qd_state *s = &w->node[0].d.engine.state;

	return sim_master(w) == &w->node[0] && s->elect.quorate_set == 7;
}

static bool node_2_has_taken_over(struct sim_world *w)
{
	const struct qd_state *s = &w->node[1].d.engine.state;

	return s->role == QD_STATE_MASTER && s->elect.quorate_set == 6 &&
	       shown_evicted(w, 1, false);
}

/* Node 3 runs CMAN's qdiskd and cannot read notices. The slot of the evicted node 1 still holds a
 * master's block, so node 3 must conclude from its own timeout that node 1 is gone. */
SCENARIO(cman_node_follows_the_new_master_without_reading_the_eviction_of_the_old_one)
{
	struct sim_setup s = sim_stage_setup(3);
	struct qd_block block;

	s.timings.interval_ms = 1000;
	s.token_ms = 15000;
	s.consensus_ms = 18000;
	sim_stage_empty(w, s);
	w->node[2].is_cman = true;
	for (uint32_t i = 0; i < 3; i++)
		sim_boot(w, &w->node[i]);
	EXPECT(sim_stage_until(w, 100, node_1_is_master_of_all), "the cluster does not start");
	sim_stage_pass(w, 10000);
	sim_power_off(w, &w->node[0], "dies");
	EXPECT(sim_stage_until(w, 100, node_2_has_taken_over), "node 2 does not take over");
	sim_stage_pass(w, 5000);
	EXPECT(sim_disk_block(w, 1, &block) && block.state == QD_STATE_MASTER,
	       "the slot of node 1 was overwritten");
	EXPECT(w->node[2].on && w->node[2].co.cast, "the CMAN node does not vote");
}
