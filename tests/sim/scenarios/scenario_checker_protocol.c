/* Tests of the checks for protocol rules and for no-false-fencing. Each scenario makes a daemon
 * break one rule, or calls an engine operation directly, and expects the checker to report it. */
#include "../sim.h"

/* Fail unless this property was reported with a message that contains `text`. */
static void reported(const struct sim_world *w, const char *name, const char *words)
{
	if (!w->check.failed)
		sim_story_ends("nothing is reported");
	if (strcmp(w->check.name, name) != 0 || !strstr(w->check.text, words))
		sim_story_ends(w->check.text);
}

/* Make node 2 cast the vote with this ring ID, bypassing the protocol. */
static void cast_1(struct sim_world *w, struct qd_ring ring)
{
	struct sim_node *n = &w->node[1];

	n->ports.vote(n->ports.ctx, n->d.engine.state.vote.seq + 1, ring, /* cast */ true,
		      sim_local(n, w->now) / 1000 + 1000);
}

/* ---- withdraw_timeout and vote_lifetime ---- */

static bool withdrawn_2(struct sim_world *w)
{
	return !w->node[1].co.cast;
}

STORY(checker_vote_polled_after_L1_reports_L1)
{
	sim_stage(w, sim_stage_setup(3));
	w->node[1].hang_until = w->now + sim_cycles(w, 20);
	EXPECT(sim_stage_until(w, 8, withdrawn_2), "its daemon does not withdraw its vote");
	sim_stage_pass(w, 50);
	cast_1(w, w->node[1].co.ring);
	sim_stage_pass(w, 100);
	reported(w, "L1", "casts 1");
}

/* The daemon exists but does nothing, so its vote expires after device_timeout. */
STORY(checker_vote_left_to_be_forgotten_reports_L1)
{
	sim_stage(w, sim_stage_setup(3));
	w->node[1].d.engine.ended = true;
	sim_stage_pass(w, 30000);
	reported(w, "L1", "forget");
}

/* The daemon of node 1 is made to believe that its writes still succeed, and its totem forms no
 * membership. Its corosync keeps reporting a view that is quorate only through the disk's vote. */
STORY(checker_vote_counted_beyond_B_reports_L2)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *n = &w->node[0];

	s.fencing = false;
	sim_stage(w, s);
	sim_power_off(w, &w->node[2], "dies");
	sim_stage_pass(w, 50000);
	n->mute_until = n->stuck_until = n->hang_until = w->now + sim_cycles(w, 300);
	sim_totem_change(w, /* clean */ false);
	for (uint32_t i = 0; i < 700 && !w->check.failed; i++) {
		n->d.engine.state.alive.seen_ms = sim_local(n, w->now) / 1000;
		sim_stage_pass(w, 100);
	}
	reported(w, "L2", "wait for its vote no longer");
}

/* ---- no-false-fencing ---- */

/* Node 2 loses its disk and reports that to master 1, which evicts it anyway. */
STORY(checker_eviction_of_the_living_reports_K1)
{
	sim_stage(w, sim_stage_default_times(3));
	w->node[1].hang_until = w->now + 100000000;
	sim_stage_pass(w, 20000);
	w->node[0].d.engine.state.p.path_ms = 0;	/* the master ignores path_timeout */
	sim_stage_pass(w, 20000);
	reported(w, "K1", "is evicted though it lives");
}

STORY(checker_watchdog_of_the_living_reports_K1)
{
	struct sim_setup s = sim_stage_default_times(3);

	s.watchdog = true;
	sim_stage(w, s);
	w->node[1].watchdog_at = w->now;
	sim_watchdog(w, &w->node[1]);
	reported(w, "K1", "is reset by its watchdog though it lives");
}

STORY(checker_reset_of_the_living_reports_K1)
{
	sim_stage(w, sim_stage_default_times(3));
	w->node[1].ports.self_fence(w->node[1].ports.ctx, QD_FENCED_SILENCE);
	reported(w, "K1", "resets itself though others know that it lives");
}

STORY(checker_reset_for_nobody_fitter_reports_K1)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.heuristics = true;
	sim_stage(w, s);
	w->node[0].score = w->node[1].score = 0;
	sim_stage_pass(w, 3000);
	w->node[1].ports.self_fence(w->node[1].ports.ctx, QD_FENCED_SCORE);
	reported(w, "K1", "nobody is fitter");
}

/* ---- Conditions for a cast; duplicate node ID ---- */

STORY(checker_vote_without_a_master_reports_VOTE)
{
	sim_stage(w, sim_stage_setup(3));
	cast_1(w, w->node[1].co.ring);
	EXPECT(true, "");
	w->node[1].d.engine.state.master = 0;
	cast_1(w, w->node[1].co.ring);
	reported(w, "VOTE", "exactly one live master");
}

STORY(checker_vote_beside_two_masters_reports_VOTE)
{
	/* Node 3's slot, as read by node 2. */
	struct qd_slot *slot = &w->node[1].d.engine.slots[2];

	sim_stage(w, sim_stage_setup(3));
	w->node[2].d.engine.state.role = slot->block.state = QD_STATE_MASTER;
	cast_1(w, w->node[1].co.ring);
	reported(w, "VOTE", "exactly one live master");
}

STORY(checker_vote_without_a_seat_reports_VOTE)
{
	sim_stage(w, sim_stage_setup(3));
	w->node[1].d.engine.state.member[0].block.master_mask &= ~qd_bit(2);
	cast_1(w, w->node[1].co.ring);
	reported(w, "VOTE", "without a seat");
}

STORY(checker_vote_for_a_master_of_another_ring_reports_VOTE)
{
	struct qd_ring other;

	sim_stage(w, sim_stage_setup(3));
	other = w->node[1].co.ring;
	other.seq += 4;
	cast_1(w, other);
	reported(w, "VOTE", "another ring");
}

/* Blocks of another incarnation appear in the slot of node 3, but no machine has written them. */
STORY(checker_end_for_a_twin_that_is_none_reports_TWIN)
{
	struct qd_block block;

	sim_stage(w, sim_stage_setup(3));
	EXPECT(sim_lun_block(w, 3, &block), "no block of node 3");
	block.incarnation++;
	for (uint32_t i = 0; i < 200 && !w->check.failed; i++) {
		block.ext.beat++;
		qd_block_encode(&block, w->lun.image + 3 * QD_SLOT_BYTES, SIM_SECTOR);
		sim_stage_pass(w, 50);
	}
	reported(w, "TWIN", "there is none");
}
