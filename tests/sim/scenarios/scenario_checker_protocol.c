/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the checks for protocol rules and for no-false-fencing. Each scenario makes a daemon
 * break one rule, or calls an engine operation directly, and expects the checker to report it. */
#include "../sim.h"

/* Fail unless this property was reported with a message that contains `text`. */
static void reported(struct sim_world *w, const char *name, const char *text)
{
	sim_expect_violation(w, name);
	EXPECT(strstr(w->check.text, text), w->check.text);
}

/* Make node 2 cast the vote with this ring ID, bypassing the protocol. */
static void node_2_casts(struct sim_world *w, struct qd_ring_id ring)
{
	struct sim_node *n = &w->node[1];

	n->ops.vote(n->ops.ctx, n->d.engine.state.guard.vote.seq + 1, ring, /* cast */ true,
		    sim_local(n, w->now) / 1000 + 1000);
}

/* ---- withdraw_timeout and vote_lifetime ---- */

static bool withdrawn_2(struct sim_world *w)
{
	return !w->node[1].co.cast;
}

SCENARIO(checker_reports_cast_after_withdraw_timeout)
{
	sim_stage(w, sim_stage_setup(3));
	w->node[1].hang_until = w->now + sim_cycles(w, 20);
	EXPECT(sim_stage_until(w, 8, withdrawn_2), "its daemon does not withdraw its vote");
	sim_stage_pass(w, 50);
	node_2_casts(w, w->node[1].co.ring);
	sim_stage_pass(w, 100);
	reported(w, "withdraw_timeout", "casts the vote");
}

/* The daemon exists but does nothing, so its vote expires after device_timeout. */
SCENARIO(checker_reports_vote_that_expires_without_withdrawal)
{
	sim_stage(w, sim_stage_setup(3));
	w->node[1].count.device_timeout_ms += 100; /* well beyond the checker's tolerance */
	sim_stage_pass(w, 2000);
	w->node[1].d.engine.ended = true;
	sim_stage_pass(w, 30000);
	reported(w, "withdraw_timeout", "forget");
}

/* The daemon of node 1 is made to believe that its writes still succeed, and its totem forms no
 * membership. Its corosync keeps reporting a view that is quorate only through the disk's vote. */
SCENARIO(checker_reports_vote_counted_beyond_vote_lifetime)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *n = &w->node[0];

	s.fencing = false;
	sim_stage(w, s);
	sim_power_off(w, &w->node[2], "dies");
	sim_stage_pass(w, 50000);
	n->isolated_until = n->stuck_until = n->hang_until = w->now + sim_cycles(w, 300);
	sim_totem_change(w, /* clean */ false);
	for (uint32_t i = 0; i < 700 && !w->check.failed; i++) {
		n->d.engine.state.liveness.last_write_ms = sim_local(n, w->now) / 1000;
		n->d.engine.state.guard.slot.mark_until_ms = UINT64_MAX;
		sim_stage_pass(w, 100);
	}
	reported(w, "vote_lifetime", "wait for its vote no longer");
}

/* ---- no-false-fencing ---- */

/* Node 2 loses its disk and reports that to master 1, which evicts it anyway. */
SCENARIO(checker_reports_eviction_of_live_node)
{
	sim_stage(w, sim_stage_default_times(3));
	w->node[1].hang_until = w->now + 100000000;
	sim_stage_pass(w, 20000);
	w->node[0].d.engine.state.params.path_timeout_ms = 0; /* the master ignores path_timeout */
	w->node[0].d.engine.state.params.fencing = false;     /* or the fencing is reported first */
	sim_stage_pass(w, 20000);
	reported(w, "no-false-fencing", "is evicted though it lives");
}

SCENARIO(checker_reports_watchdog_reset_of_live_node)
{
	struct sim_setup s = sim_stage_default_times(3);

	s.watchdog = true;
	sim_stage(w, s);
	w->node[1].watchdog_at = w->now;
	sim_watchdog(w, &w->node[1]);
	reported(w, "no-false-fencing", "is reset by its watchdog though it lives");
}

SCENARIO(checker_reports_self_fence_of_live_node)
{
	struct sim_setup s = sim_stage_default_times(3);

	s.io_timeout = true;
	sim_stage(w, s);
	w->node[1].ops.self_fence(w->node[1].ops.ctx, QD_SELF_FENCE_HEARTBEAT);
	reported(w, "no-false-fencing", "resets itself though others know that it lives");
}

SCENARIO(checker_reports_reset_that_no_setting_asks_for)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.without_cluster_conf = UINT32_MAX;
	sim_stage(w, s);
	w->node[1].ops.self_fence(w->node[1].ops.ctx, QD_SELF_FENCE_EVICTED);
	reported(w, "no-unrequested-reset", "no setting asks for that");
}

SCENARIO(checker_reports_score_reboot_when_no_peer_has_sufficient_score)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.heuristics = s.reboot = true;
	sim_stage(w, s);
	w->node[0].score = w->node[1].score = 0;
	sim_stage_pass(w, 3000);
	w->node[1].ops.self_fence(w->node[1].ops.ctx, QD_SELF_FENCE_SCORE);
	reported(w, "no-false-fencing", "nobody is fitter");
}

/* ---- Conditions for a cast; duplicate node ID ---- */

SCENARIO(checker_reports_vote_without_a_master)
{
	sim_stage(w, sim_stage_setup(3));
	node_2_casts(w, w->node[1].co.ring);
	EXPECT(true, "");
	w->node[1].d.engine.state.master = 0;
	node_2_casts(w, w->node[1].co.ring);
	reported(w, "vote-conditions", "no master, or several");
}

SCENARIO(checker_reports_vote_with_two_masters)
{
	/* Node 3's slot, as read by node 2. */
	struct qd_slot *slot = &w->node[1].d.engine.slots[2];

	sim_stage(w, sim_stage_setup(3));
	w->node[2].d.engine.state.role = slot->block.state = QD_STATE_MASTER;
	node_2_casts(w, w->node[1].co.ring);
	reported(w, "vote-conditions", "no master, or several");
}

SCENARIO(checker_accepts_vote_if_the_block_of_a_second_master_was_read_torn)
{
	struct qd_slot *slot = &w->node[1].d.engine.slots[2];

	sim_stage(w, sim_stage_setup(3));
	w->node[2].d.engine.state.role = slot->block.state = QD_STATE_MASTER;
	slot->block.has_ext = false;
	node_2_casts(w, w->node[1].co.ring);
	EXPECT(true, "");
}

SCENARIO(checker_reports_vote_from_outside_the_quorate_set)
{
	sim_stage(w, sim_stage_setup(3));
	w->node[1].d.engine.state.peer[0].block.quorate_set &= ~qd_bit(2);
	node_2_casts(w, w->node[1].co.ring);
	reported(w, "vote-conditions", "not in the master's quorate set");
}

SCENARIO(checker_reports_vote_for_master_with_another_ring_id)
{
	struct qd_ring_id other;

	sim_stage(w, sim_stage_setup(3));
	other = w->node[1].co.ring;
	other.seq += 4;
	node_2_casts(w, other);
	reported(w, "vote-conditions", "another ring");
}

/* Blocks of another incarnation appear in the slot of node 3, but no machine has written them. */
SCENARIO(checker_reports_false_duplicate_id_exit)
{
	struct qd_block block;

	sim_stage(w, sim_stage_setup(3));
	EXPECT(sim_disk_block(w, 3, &block), "no block of node 3");
	block.incarnation++;
	for (uint32_t i = 0; i < 200 && !w->check.failed; i++) {
		block.ext.heartbeat_seq++;
		qd_block_encode(&block, w->storage.image + 3 * QD_SLOT_BYTES, SIM_SECTOR);
		sim_stage_pass(w, 50);
	}
	reported(w, "no-false-duplicate-id", "there is none");
}
