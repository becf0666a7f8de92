/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which the quorum disk, or a path to it, fails or changes. */
#include "../sim.h"

static bool casts(const struct sim_world *w, uint32_t id)
{
	return w->node[id - 1].co.cast;
}

/* No I/O of node 3 completes any more. Its vote ends at withdraw_timeout and its incarnation at
 * heartbeat_timeout, while the other nodes keep their votes. A reboot fixes the path. */
SCENARIO(permanent_disk_hang_ends_the_incarnation)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *n = &w->node[2];
	uint64_t incarnation;

	s.fencing = false;
	sim_stage(w, s);
	for (uint32_t i = 0; i < 3; i++)
		w->node[i].want.allow_kill = false;
	incarnation = n->d.engine.state.self.incarnation;
	n->hang_until = SIM_NEVER;
	sim_stage_pass(w, 7000 + 1050);
	EXPECT(!casts(w, 3), "it casts after withdraw_timeout");
	sim_stage_pass(w, 1000);
	EXPECT(n->self_fenced || n->d.engine.state.self.incarnation != incarnation,
	       "the node kept its incarnation although heartbeat_timeout had expired");
	for (uint32_t i = 0; i < 50; i++) {
		sim_stage_pass(w, 1000);
		EXPECT(!casts(w, 3), "it casts again");
		EXPECT(casts(w, 1) && casts(w, 2), "it costs others their vote");
	}
	sim_power_off(w, n, "is switched off");
	sim_boot(w, n);
	EXPECT(sim_stage_until(w, 80, sim_stage_settled), "a reboot does not mend it");
}

/* The node's path leads to a disk with another label, so none of its I/O counts. */
SCENARIO(node_withdraws_its_vote_when_its_path_leads_to_the_wrong_disk)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *n = &w->node[2];
	uint64_t begin;

	s.boot_min_ms = s.boot_max_ms = 2000;
	sim_stage(w, s);
	begin = w->now;
	n->wrong_disk = true;
	sim_stage_pass(w, 7000 + 1050);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_LABEL_MISMATCH, 3, 0, begin) == 1,
	       "it is not said once");
	EXPECT(!casts(w, 3), "it casts on a LUN of its own");
	EXPECT(casts(w, 1) && casts(w, 2), "it costs others their vote");
	sim_stage_pass(w, 10000);
	n->wrong_disk = false;
	EXPECT(sim_stage_until(w, 200, sim_stage_settled), "the way back does not mend it");
}

/* mkqdisk --force is run while the daemons are running. All votes end, but no node is evicted. */
SCENARIO(relabeled_disk_withdraws_all_votes_and_evicts_no_node)
{
	sim_stage(w, sim_stage_setup(3));
	sim_disk_format(w, 0, 1, /* wipe */ true);
	sim_stage_pass(w, 7000 + 1050);
	EXPECT(!casts(w, 1) && !casts(w, 2) && !casts(w, 3), "somebody casts without its LUN");
	sim_stage_pass(w, 20000);
	EXPECT(w->check.evicted[1].count + w->check.evicted[2].count + w->check.evicted[3].count ==
		       0,
	       "somebody is evicted on the new LUN");
}

/* A node that was moved to a fresh disk alone could be quorate while the others are quorate
 * elsewhere. The disk therefore gives no vote until node 3 has used it or has been confirmed to be
 * off. */
SCENARIO(fresh_disk_gives_no_vote_before_all_nodes_have_used_it)
{
	struct sim_setup s = sim_stage_setup(3);

	for (s.seed = 1; s.seed <= 10; s.seed++) {
		sim_stage_empty(w, s);
		sim_boot(w, &w->node[0]);
		sim_stage_pass(w, 100000);
		EXPECT(!casts(w, 1) && !w->node[0].co.reported_quorate,
		       "the first node has a vote of a new LUN");
		sim_boot(w, &w->node[1]);
		sim_stage_pass(w, 60000);
		EXPECT(!casts(w, 1) && !casts(w, 2),
		       "there are votes before the third node has used it");
		if (s.seed & 1)
			sim_boot(w, &w->node[2]);
		else
			EXPECT(sim_confirm(w, sim_master(w), 3), "the confirmation is refused");
		sim_stage_pass(w, 60000);
		EXPECT(casts(w, 1) && casts(w, 2),
		       "there are no votes when all have used it, or are off");
		sim_power_off(w, &w->node[1], "dies");
		sim_power_off(w, &w->node[2], "dies");
		sim_power_off(w, &w->node[0], "dies");
		sim_boot(w, &w->node[0]);
		sim_stage_pass(w, 400000);
		EXPECT(casts(w, 1) && w->node[0].co.reported_quorate,
		       "it is not known any more that the LUN is in use");
	}
}

/* Node 3 waits for the voting mark of node 2, whose withdrawal has not been delivered yet. Then the
 * block of node 2 is torn after the CMAN payload. It must not be mistaken for a CMAN block, which
 * has no voting mark. The checker verifies no-split-brain. */
SCENARIO(voting_mark_still_blocks_takeover_when_its_block_is_torn)
{
	struct sim_setup s = sim_stage_setup(3);
	uint8_t *slot = w->storage.image + 2 * QD_SLOT_BYTES;
	uint64_t begin;

	s.heuristics = true;
	sim_stage(w, s);
	sim_stage_networks(w, "aab");
	sim_stage_pass(w, 60000);
	begin = w->now;
	sim_power_off(w, &w->node[0], "dies");
	w->node[1].score = 0;
	sim_stage_pass(w, 16000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_BID_HELD, 3, 0, begin) > 0, "node 3 does not wait");
	EXPECT(w->node[1].co.reported_quorate, "node 2 is no longer counted");
	while (w->node[1].co.reported_quorate) {
		memset(slot + QD_STATUS_EXT_OFFSET, 0xA5, SIM_SECTOR - QD_STATUS_EXT_OFFSET);
		sim_stage_pass(w, 5);
		EXPECT(sim_master(w) != &w->node[2], "node 3 rules while node 2 is counted");
	}
}

/* ---- A node that has lost its disk does not self-fence while its peers know it is alive ---- */

/* Return a setup in which nodes self-fence if no peer knows that they are alive. */
static struct sim_setup fencing_setup(uint32_t nodes)
{
	struct sim_setup s = sim_stage_default_times(nodes);

	s.io_timeout = true;
	s.fencing = false;
	return s;
}

/* Make the disk hang for these machines until the given time. */
static void hang_all(struct sim_world *w, sim_set machines, uint64_t until)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (machines >> i & 1)
			w->node[i].hang_until = until;
	}
}

static sim_set self_fenced(const struct sim_world *w)
{
	sim_set set = 0;

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (w->node[i].self_fenced)
			set |= 1u << i;
	}
	return set;
}

/* For more than a minute, no node self-fences and all stay quorate. */
SCENARIO(disk_hang_on_all_nodes_causes_no_fencing_and_keeps_quorum)
{
	struct sim_setup s = fencing_setup(3);

	s.watchdog = true;
	sim_stage(w, s);
	hang_all(w, 7, w->now + sim_cycles(w, 400));
	for (uint32_t i = 0; i < 400; i++) {
		sim_stage_pass(w, 1000);
		EXPECT(!self_fenced(w) && sim_all_quorate(w, 7), "it costs a node, or quorum");
		EXPECT(w->node[0].on && w->node[1].on && w->node[2].on, "a watchdog fires");
	}
	EXPECT(sim_stage_until(w, 60, sim_stage_settled),
	       "the LUN is back, and the cluster does not come together");
}

/* Only node 2 regains the disk. It acknowledges the liveness of the others until path_timeout
 * expires. */
SCENARIO(peers_self_fence_after_path_timeout_when_disk_returns_for_one_node)
{
	struct sim_setup s = fencing_setup(3);
	uint64_t back;

	s.path_timeout_ms = 60000;
	sim_stage(w, s);
	hang_all(w, 5, SIM_NEVER);
	back = w->now + sim_cycles(w, 30);
	hang_all(w, 2, back);
	sim_run(w, back + sim_cycles(w, 250));
	EXPECT(!self_fenced(w) && sim_all_quorate(w, 7), "it costs a node, or quorum");
	sim_run(w, back + sim_cycles(w, 450));
	EXPECT(self_fenced(w) == 5, "nodes 1 and 3 live on, or node 2 has ended itself");
}

/* A NAS is updated, which takes longer than path_timeout, and it answers one node earlier than the
 * others. */
SCENARIO(disk_outage_longer_than_path_timeout_causes_no_fencing)
{
	struct sim_setup s = fencing_setup(3);

	s.path_timeout_ms = 60000;
	sim_stage(w, s);
	hang_all(w, 5, w->now + 2000u * s.path_timeout_ms);
	hang_all(w, 2, w->now + 1500u * s.path_timeout_ms);
	sim_run(w, w->now + 2500u * s.path_timeout_ms);
	EXPECT(!self_fenced(w) && sim_all_quorate(w, 7), "it costs a node, or quorum");
}

/* Two nodes lose the disk during maintenance. They survive until maintenance is ended, on a
 * different node than it was started on, and path_timeout starts only then. */
SCENARIO(no_node_is_declared_dead_until_maintenance_ends)
{
	struct sim_setup s = fencing_setup(3);

	s.path_timeout_ms = 60000;
	s.fencing = true;
	sim_stage(w, s);
	qd_engine_maintenance(&w->node[2].d.engine, 600);
	sim_stage_pass(w, 3000);
	hang_all(w, 5, SIM_NEVER);
	sim_stage_pass(w, 900000);
	EXPECT(!self_fenced(w) && sim_all_quorate(w, 7), "maintenance costs a node, or quorum");
	qd_engine_maintenance(&w->node[1].d.engine, 0);
	sim_run(w, w->now + 1000u * (s.path_timeout_ms - 2000));
	EXPECT(!self_fenced(w) && sim_all_quorate(w, 7),
	       "maintenance was taken for a time without a path");
	sim_run(w, w->now + sim_cycles(w, 100));
	EXPECT(self_fenced(w) == 5 || !(w->node[0].on && w->node[2].on),
	       "maintenance does not end");
}

/* An array splits into two halves that both keep working. No node votes and none is declared dead,
 * so an additional network split cannot make two partitions quorate. */
SCENARIO(disk_split_into_two_halves_gives_no_votes)
{
	struct sim_setup s = fencing_setup(3);

	s.path_timeout_ms = 60000;
	sim_stage(w, s);
	sim_disk_split(w, 6);
	sim_stage_pass(w, 40000);
	EXPECT(!casts(w, 1) && !casts(w, 2) && !casts(w, 3), "a node votes by its half");
	sim_run(w, w->now + 1000u * (2 * s.path_timeout_ms));
	EXPECT(!self_fenced(w) && sim_all_quorate(w, 7), "it costs a node, or quorum");
	sim_stage_networks(w, "abb");
	sim_run(w, w->now + 1000u * s.path_timeout_ms);
	EXPECT(!casts(w, 1) && !casts(w, 2) && !casts(w, 3), "a node votes by its half, alone");
}

/* A dead node is spared only until the maintenance that it announced is ended. */
SCENARIO(dead_node_is_fenced_as_soon_as_maintenance_ends)
{
	struct sim_setup s = fencing_setup(3);

	s.fencing = true;
	sim_stage(w, s);
	qd_engine_maintenance(&w->node[0].d.engine, 600);
	sim_stage_pass(w, 3000);
	sim_power_off(w, &w->node[0], "dies");
	sim_stage_pass(w, 100000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 2, 1, 0) == 0,
	       "a node is evicted in maintenance");
	qd_engine_maintenance(&w->node[1].d.engine, 0);
	sim_stage_pass(w, 5000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_START, 2, 1, 0) == 1,
	       "the dead node is not fenced");
}

/* Two of three nodes need the disk's vote. When both lose the disk, they cannot know whether the
 * third node has it. */
SCENARIO(partition_that_needs_the_disk_vote_self_fences_when_the_disk_hangs)
{
	struct sim_setup s = fencing_setup(3);

	sim_stage(w, s);
	sim_power_off(w, &w->node[2], "dies");
	sim_stage_pass(w, 120000);
	EXPECT(sim_all_quorate(w, 3), "two nodes and the device are not quorate");
	hang_all(w, 3, SIM_NEVER);
	sim_stage_pass(w, 70000);
	EXPECT(!self_fenced(w), "somebody ends itself while others wait for its vote");
	sim_stage_pass(w, 20000);
	EXPECT(self_fenced(w) == 3, "somebody lives on");
}

/* If the disk has one vote, four of five nodes are quorate without it. The fifth node is cut off,
 * so its liveness messages reach no peer and it self-fences. */
SCENARIO(partition_quorate_by_node_votes_survives_a_disk_hang)
{
	struct sim_setup s = fencing_setup(5);

	s.few_votes = true;
	sim_stage(w, s);
	sim_stage_networks(w, "aaaab");
	sim_stage_pass(w, 60000);
	EXPECT(sim_all_quorate(w, 15), "four of five are not quorate");
	hang_all(w, 31, SIM_NEVER);
	sim_stage_pass(w, 150000);
	EXPECT(self_fenced(w) == 16, "one of the four has ended itself, or the fifth has not");
	EXPECT(sim_all_quorate(w, 15), "four of five are no longer quorate");
}

/* All five nodes lose the disk, and one dies. No liveness message is delivered until the new
 * membership has formed. */
SCENARIO(no_survivor_self_fences_when_a_node_dies_during_a_disk_hang)
{
	struct sim_setup s = fencing_setup(5);

	s.few_votes = true;
	sim_stage(w, s);
	hang_all(w, 31, SIM_NEVER);
	sim_stage_pass(w, 30000);
	sim_power_off(w, &w->node[4], "dies");
	sim_stage_pass(w, 150000);
	EXPECT(!self_fenced(w) && sim_all_quorate(w, 15),
	       "the death of one costs others their life, or quorum");
}

/* The cluster has power fencing, so the survivor's watchdog has no reason to reset it. */
SCENARIO(watchdog_spares_survivor_of_a_pair_during_a_disk_hang)
{
	struct sim_setup s = fencing_setup(2);

	s.watchdog = s.fencing = true;
	sim_stage(w, s);
	hang_all(w, 3, SIM_NEVER);
	sim_stage_pass(w, 30000);
	sim_power_off(w, &w->node[0], "dies");
	sim_stage_pass(w, 150000);
	EXPECT(!self_fenced(w) && w->node[1].on, "one death has become two");
}
