/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for the transient faults of an ordinary data center, with default settings. None of
 * them may get a live node fenced. See doc/proof.txt, "Transient faults". */
#include "../sim.h"

#define SECOND 5000u /* in thousandths of an interval of 200 ms */

static uint64_t in_seconds(const struct sim_world *w, uint64_t seconds)
{
	return w->now + seconds * 1000000;
}

static sim_set machines_off(const struct sim_world *w)
{
	sim_set set = 0;

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (!w->node[i].on || w->node[i].self_fenced)
			set |= 1u << i;
	}
	return set;
}

/* Run for this long, and expect that no node is fenced or reset and that these machines stay
 * quorate. */
static void expect_no_disruption(struct sim_world *w, uint32_t seconds, sim_set machines)
{
	sim_set off = machines_off(w);
	uint64_t fences = w->stats.fences;

	for (uint32_t i = 0; i < seconds * 20; i++) {
		sim_stage_pass(w, SECOND / 20);
		EXPECT(machines_off(w) == off, "it costs a life");
		EXPECT(sim_all_quorate(w, machines), "it costs quorum");
	}
	EXPECT(w->stats.fences == fences, "somebody is fenced");
}

/* ---- A hung path ---- */

SCENARIO(path_hang_of_6_s_keeps_quorum_and_master)
{
	for (uint32_t i = 0; i < 2; i++) {
		sim_stage(w, sim_stage_default_times(2));
		w->node[i].hang_until = in_seconds(w, 6);
		expect_no_disruption(w, 20, 3);
		EXPECT(sim_master(w) == &w->node[0], "node 1 is no longer master");
	}
}

SCENARIO(path_hang_of_6_s_keeps_quorum_with_one_of_three_nodes_down)
{
	for (uint32_t i = 0; i < 2; i++) {
		sim_stage(w, sim_stage_default_times(3));
		sim_power_off(w, &w->node[2], "is shut down");
		sim_stage_pass(w, 30 * SECOND);
		w->node[i].hang_until = in_seconds(w, 6);
		expect_no_disruption(w, 20, 3);
	}
}

SCENARIO(path_hang_of_30_s_causes_no_fencing)
{
	for (uint32_t i = 0; i < 2; i++) {
		sim_stage(w, sim_stage_default_times(2));
		w->node[i].hang_until = in_seconds(w, 30);
		expect_no_disruption(w, 60, 3);
		EXPECT(sim_goal_settled(w), "it does not find back");
	}
}

/* Configure tko and path_timeout on one node, with the values that are in effect. That node no
 * longer leaves a silent member to corosync. */
static void make_timings_explicit(struct sim_world *w, struct sim_node *n)
{
	n->want.waits_for_corosync = false;
	sim_derive_timeouts(&w->setup, &n->want);
	sim_reload(n);
	sim_stage_pass(w, SECOND);
	EXPECT(!n->d.engine.state.params.waits_for_corosync, "the reload has had no effect");
}

/* The node's services still run, and it may be in the middle of fencing another node. */
SCENARIO(node_with_killed_daemon_is_fenced_only_after_the_vote_lifetime)
{
	for (uint32_t run = 0; run < 4; run++) {
		const uint32_t i = run % 2;
		struct sim_setup s = sim_stage_default_times(2);

		s.stall_reset = false; /* nothing but fencing resets the node */
		sim_stage(w, s);
		if (run / 2)
			make_timings_explicit(w, &w->node[1 - i]);
		sim_daemon_kill(w, &w->node[i]);
		expect_no_disruption(w, 15, 3);
		sim_stage_pass(w, 5 * SECOND);
		EXPECT(machines_off(w) == 1u << i, "the node is not fenced");
	}
}

/* Corosync traffic stops for longer than the token timeout. One dead node explains that, so it is
 * no evidence against the second node. */
SCENARIO(node_with_hung_path_is_not_fenced_when_another_node_dies)
{
	struct sim_setup s = sim_stage_default_times(3);

	for (s.seed = 1; s.seed <= 20; s.seed++) {
		/* In these runs, both nodes are still members after their eviction_timeout. */
		const bool late = s.seed <= 10;

		s.consensus_ms = late ? 6000 : 3600;
		sim_stage(w, s);
		if (late)
			make_timings_explicit(w, &w->node[0]);
		w->node[1].hang_until = in_seconds(w, late ? 8 : 6);
		sim_power_off(w, &w->node[2], "dies");
		sim_stage_pass(w, 60 * SECOND);
		EXPECT(machines_off(w) == 4, "the living one is fenced");
		EXPECT(sim_all_quorate(w, 3), "the living are not quorate");
		EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_OK, 0, 3, 0) > 0,
		       "the dead one is not fenced");
	}
}

/* In an established split, liveness messages do not reach the other partition. */
SCENARIO(path_hang_in_one_partition_causes_no_fencing)
{
	struct sim_setup s = sim_stage_default_times(3);

	for (s.seed = 1; s.seed <= 10; s.seed++) {
		s.fencing = true;
		sim_stage(w, s);
		sim_stage_networks(w, "aab");
		sim_stage_pass(w, 30 * SECOND);
		w->node[0].hang_until = w->node[1].hang_until = in_seconds(w, 5);
		sim_stage_pass(w, 20 * SECOND);
		EXPECT(machines_off(w) == 0, "somebody is killed");
	}
}

/* After its own heartbeat has timed out, the survivor still remembers that it saw the peer
 * alive. */
SCENARIO(node_that_dies_while_the_other_path_hangs_is_fenced_afterwards)
{
	sim_stage(w, sim_stage_default_times(2));
	sim_power_off(w, &w->node[0], "dies");
	sim_stage_pass(w, 1500); /* let the survivor read the last heartbeat */
	w->node[1].hang_until = in_seconds(w, 12);
	sim_stage_pass(w, 40 * SECOND);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_OK, 2, 1, 0) == 1,
	       "the dead one is not fenced");
	EXPECT(sim_all_quorate(w, 2), "the survivor is not quorate");
}

/* ---- A paused node ---- */

SCENARIO(node_pause_shorter_than_the_token_causes_no_fencing)
{
	for (uint32_t i = 0; i < 2; i++) {
		sim_stage(w, sim_stage_default_times(2));
		sim_freeze(w, &w->node[i]);
		sim_stage_pass(w, 5 * SECOND / 2);
		sim_thaw(w, &w->node[i]);
		expect_no_disruption(w, 10, 3);
	}
}

static void expect_quorum_from_now(struct sim_world *w, sim_set machines)
{
	w->goal.quorate = machines;
	w->goal.quorate_from = w->now;
	w->goal.quorate_name = "quorum-across-failover";
}

/* Pause the node, or pull the cable that carries both its corosync traffic and its disk I/O. Expect
 * that the machines in `running` are unharmed, and quorate throughout. */
static void expect_silence_is_tolerated(struct sim_world *w, uint32_t index, bool cable,
					uint64_t ms, sim_set running)
{
	const uint64_t begin = w->now;
	char networks[] = "aaa";

	expect_quorum_from_now(w, running);
	networks[index] = 'b';
	if (cable) {
		w->node[index].hang_until = begin + 1000 * ms;
		sim_stage_networks(w, networks);
	} else {
		sim_freeze(w, &w->node[index]);
	}
	sim_stage_wait(w, ms);
	if (cable)
		sim_stage_networks(w, "aaa");
	else
		sim_thaw(w, &w->node[index]);
	expect_no_disruption(w, 20, running);
	EXPECT(!(machines_off(w) & running), "the node is reset");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_NODE_MISSED, 0, index + 1, begin),
	       "nobody missed the node");
	EXPECT(!sim_stage_log_count(w, QD_LOGMSG_NODE_DEAD, 0, 0, begin),
	       "a node is declared dead");
	EXPECT(sim_master(w), "there is no master");
}

/* The bits of `i` select the node, the fault, the size of the cluster, and the other settings. */
SCENARIO(silence_that_corosync_tolerates_does_no_harm)
{
	for (uint32_t i = 0; i < 32; i++) {
		struct sim_setup s = sim_stage_default_times(2 + (i >> 2 & 1));

		s.watchdog = s.master_wins = i >> 3 & 1;
		s.outage_mode = i >> 4 & 1;
		for (uint64_t ms = 2900; ms <= 6100; ms += 800) {
			s.seed++;
			sim_stage(w, s);
			expect_silence_is_tolerated(w, i & 1, i >> 1 & 1, ms, (1u << s.nodes) - 1);
		}
	}
}

/* The two remaining nodes need the vote, so the silent one must not withdraw it. It does so 6 s
 * after the start of its last heartbeat, which may precede the silence by just over an interval. */
SCENARIO(silence_of_5_s_keeps_quorum_with_one_of_three_nodes_down)
{
	struct sim_setup s = sim_stage_default_times(3);

	for (uint32_t i = 0; i < 4; i++) {
		for (uint64_t ms = 2750; ms <= 5750; ms += 500) {
			s.seed++;
			sim_stage(w, s);
			sim_power_off(w, &w->node[2], "dies");
			sim_stage_wait(w, 30000);
			expect_silence_is_tolerated(w, i & 1, i >> 1, ms, 3);
		}
	}
}

/* The pause outlasts heartbeat_timeout, so only the membership protects the node. */
SCENARIO(longer_consensus_timeout_lets_a_longer_pause_pass)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.consensus_ms = 9000;
	for (uint32_t i = 0; i < 4; i++) {
		sim_stage(w, s);
		expect_silence_is_tolerated(w, i & 1, i >> 1, 11000, 3);
	}
}

SCENARIO(node_that_dies_is_fenced_as_soon_as_corosync_drops_it)
{
	struct sim_setup s = sim_stage_default_times(2);

	for (s.seed = 1; s.seed <= 20; s.seed++) {
		const struct sim_node *survivor = &w->node[1 - s.seed % 2];
		uint64_t begin, at;

		sim_stage(w, s);
		begin = w->now;
		sim_power_off(w, &w->node[s.seed % 2], "dies");
		expect_quorum_from_now(w, 1u << survivor->index);
		sim_stage_wait(w, 20000);
		at = sim_stage_log_time(w, QD_LOGMSG_FENCE_START, 0, begin);
		EXPECT(survivor->co.ring_at >= begin + 6000000, "corosync's timeouts have changed");
		EXPECT(at >= survivor->co.ring_at, "fencing begins before the new membership");
		EXPECT(at <= survivor->co.ring_at + 100000, "fencing begins late");
	}
}

/* The pause is longer than the token timeout. A successor is elected but has to wait. */
SCENARIO(paused_master_is_replaced_only_when_it_wakes)
{
	struct sim_setup s = sim_stage_default_times(3);

	for (s.seed = 1; s.seed <= 10; s.seed++) {
		sim_stage(w, s);
		sim_freeze(w, &w->node[0]);
		sim_stage_pass(w, 4 * SECOND);
		EXPECT(w->node[1].d.engine.state.elect.bid_held,
		       "node 2 does not wait as the successor");
		sim_thaw(w, &w->node[0]);
		sim_stage_pass(w, SECOND);
		expect_no_disruption(w, 5, 7);
		EXPECT(sim_master(w) == &w->node[1], "the waiting bid has not won");
	}
}

static void node_1_pauses(struct sim_world *w, uint32_t tenths_of_a_second)
{
	sim_freeze(w, &w->node[0]);
	sim_stage_pass(w, tenths_of_a_second * SECOND / 10);
	sim_thaw(w, &w->node[0]);
}

SCENARIO(pauses_of_any_length_move_the_master_role_at_most_once)
{
	for (uint32_t tenths = 15; tenths <= 50; tenths++) {
		struct sim_setup s = sim_stage_default_times(2);
		uint64_t before;

		s.seed = tenths;
		sim_stage(w, s);
		before = sim_stage_log_count(w, QD_LOGMSG_MASTER, 0, 0, 0);
		for (unsigned i = 0; i < 3; i++) {
			node_1_pauses(w, tenths);
			expect_no_disruption(w, 5, 3);
			EXPECT(tenths < 35 || sim_master(w) == &w->node[1], "node 1 stays master");
		}
		EXPECT(sim_stage_log_count(w, QD_LOGMSG_MASTER, 0, 0, 0) <= before + 1,
		       "the role goes back and forth");
	}
}

SCENARIO(paused_master_keeps_its_role_while_the_members_need_the_vote)
{
	sim_stage(w, sim_stage_default_times(3));
	sim_power_off(w, &w->node[2], "dies");
	sim_stage_pass(w, 30 * SECOND);
	node_1_pauses(w, 40);
	expect_no_disruption(w, 5, 3);
	EXPECT(sim_master(w) == &w->node[0], "node 1 is replaced");
}

/* ---- A failed gateway, detected by a heuristic ---- */

SCENARIO(gateway_failure_on_all_nodes_causes_no_reboot)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.heuristics = s.reboot = true;
	sim_stage(w, s);
	w->node[0].score = w->node[1].score = 0;
	expect_no_disruption(w, 60, 3);
	w->node[1].score = w->node[1].score_max; /* it recovers for one node first */
	sim_stage_pass(w, SECOND);
	w->node[0].score = w->node[0].score_max;
	expect_no_disruption(w, 20, 3);
}

/* Node 1 steps down for the node whose score is sufficient again, and nothing else happens. */
SCENARIO(gateway_recovery_on_one_node_first_causes_no_reboot)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.heuristics = s.reboot = true;
	sim_stage(w, s);
	w->node[0].score = w->node[1].score = 0;
	expect_no_disruption(w, 20, 3);
	w->node[1].score = w->node[1].score_max;
	expect_no_disruption(w, 30, 3);
	EXPECT(sim_master(w) == &w->node[1], "the fit node is not master");
	w->node[0].score = w->node[0].score_max;
	expect_no_disruption(w, 10, 3);
}

/* The larger partition has lost its gateway. The smaller one has sufficient scores, but would not
 * be quorate even with the disk's vote. */
SCENARIO(master_does_not_step_down_for_partition_that_cannot_be_quorate)
{
	struct sim_setup s = sim_stage_default_times(5);

	s.heuristics = s.few_votes = true;
	sim_stage(w, s);
	sim_stage_networks(w, "aaabb");
	for (uint32_t i = 0; i < 3; i++)
		w->node[i].score = 0;
	sim_stage_pass(w, 60 * SECOND);
	EXPECT(sim_all_quorate(w, 7), "nobody is quorate");
}

SCENARIO(gateway_failure_on_the_master_moves_the_master_role)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.heuristics = true;
	sim_stage(w, s);
	w->node[0].score = 0;
	expect_no_disruption(w, 10, 3);
	EXPECT(sim_master(w) == &w->node[1], "the fit node is not master");
}

/* The master loses both the network and the disk. Its disk recovers at various times between the
 * new membership and its replacement. */
SCENARIO(master_that_recovers_during_its_replacement_causes_no_split_brain)
{
	struct sim_setup s = sim_stage_default_times(3);

	s.fence_min_ms = s.fence_max_ms = 12000;
	s.consensus_ms = 1000;
	for (s.seed = 1; s.seed <= 8; s.seed++) {
		for (uint32_t back_ms = 3900; back_ms < 6700; back_ms += 20) {
			sim_stage(w, s);
			w->node[0].hang_until = w->now + back_ms * 1000;
			sim_stage_networks(w, "abb");
			sim_stage_pass(w, 9 * SECOND);
			EXPECT(!w->check.failed, w->check.text);
			EXPECT(sim_all_quorate(w, 1) + sim_all_quorate(w, 6) == 1,
			       "not one side is quorate");
		}
	}
}
