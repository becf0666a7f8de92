/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for basic behavior: startup, failover, clean stops, splits and duplicate node IDs. */
#include "../sim.h"

/* Return true if a node other than node 1 is master. */
static bool master_moved(struct sim_world *w)
{
	return sim_master(w) && sim_master(w)->id != 1;
}

static uint32_t quorate_count(const struct sim_world *w)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < w->setup.nodes; i++)
		count += sim_all_quorate(w, 1u << i);
	return count;
}

/* From now on, the checker reports a violation if one of these machines loses quorum. */
static void keep_quorate(struct sim_world *w, sim_set set)
{
	w->goal.quorate = set;
	w->goal.quorate_from = w->now;
	w->goal.quorate_name = "quorum-across-failover";
}

SCENARIO(start_of_three_nodes_makes_one_master)
{
	sim_stage(w, sim_stage_setup(3));
	EXPECT(sim_master(w) && sim_master(w)->id == 1, "the lowest id is not master");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_MASTER, 0, 0, 0) == 1, "more than one election");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, 0) == 0, "somebody is evicted");
}

SCENARIO(two_nodes_started_together_make_one_master)
{
	struct sim_setup s = sim_stage_setup(2);

	for (s.seed = 1; s.seed <= 20; s.seed++) {
		sim_stage_empty(w, s);
		for (uint32_t i = 0; i < 2; i++) {
			sim_boot(w, &w->node[i]);
			sim_daemon_start(w, &w->node[i]);
		}
		EXPECT(sim_stage_until(w, 8 + 2 + 2 + 3 + 2, sim_stage_has_master),
		       "no master in time");
		EXPECT(sim_stage_until(w, 3, sim_stage_settled), "not both are quorate");
	}
}

SCENARIO(master_dies_is_replaced_in_time_and_quorum_stays)
{
	uint64_t last;

	sim_stage(w, sim_stage_setup(3));
	keep_quorate(w, 6);
	last = w->storage.completed[1];
	sim_power_off(w, &w->node[0], "dies");
	EXPECT(sim_stage_until(w, 20, sim_stage_has_master), "no new master");
	EXPECT(w->now - last <= sim_cycles(w, 8 + 3 + 4),
	       "the new master comes after tko + master_wait + 4 intervals");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 2, 1, 0) == 1,
	       "the dead node is not evicted");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_FENCE_START, 2, 1, 0) == 1,
	       "the dead node is not fenced");
	sim_stage_pass(w, 80000);
	EXPECT(w->node[1].co.reported_view == 6, "no new membership");
}

SCENARIO(clean_stop_hands_over_within_two_intervals)
{
	struct sim_setup s = sim_stage_setup(3);

	for (s.seed = 1; s.seed <= 20; s.seed++) {
		uint64_t asked;

		sim_stage(w, s);
		keep_quorate(w, 7);
		asked = w->now;
		sim_daemon_stop(w, &w->node[0]);
		EXPECT(sim_stage_until(w, 20, master_moved), "nobody takes over");
		EXPECT(w->now - asked <= sim_cycles(w, 2),
		       "the hand-over takes more than 2 intervals");
		sim_stage_pass(w, 30000);
		EXPECT(w->node[0].exited && w->node[0].exit_status == 0,
		       "the leaver has not ended well");
		EXPECT(sim_stage_log_count(w, QD_LOGMSG_BID, 0, 0, asked) == 0,
		       "there was an election");
		EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, 0) == 0,
		       "the leaver is evicted");
	}
}

/* The node's disk hangs, so it cannot write a shutdown record. Its peers learn of the clean stop
 * through corosync. */
SCENARIO(clean_stop_causes_no_fencing_when_the_disk_hangs)
{
	struct sim_setup s = sim_stage_default_times(3);

	for (s.seed = 1; s.seed <= 20; s.seed++) {
		sim_stage(w, s);
		w->node[2].hang_until = SIM_NEVER;
		sim_stage_pass(w, sim_random(w, 0, 3000));
		sim_daemon_stop(w, &w->node[2]);
		sim_stage_pass(w, 150000); /* 30 s, beyond the vote lifetime */
		EXPECT(w->node[2].exited && w->node[2].exit_status == 0, "it does not stop");
		EXPECT(w->node[2].on && sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, 0) == 0,
		       "it is fenced");
	}
}

/* `systemctl stop corosync` stops the daemon and then corosync immediately afterward. With two
 * nodes and master_wins, only the master casts the vote. */
SCENARIO(peer_stays_quorate_when_master_stops_with_its_corosync)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.master_wins = true;
	for (s.seed = 1; s.seed <= 20; s.seed++) {
		sim_stage(w, s);
		keep_quorate(w, 2);
		sim_daemon_stop(w, &w->node[0]);
		while (!w->node[0].exited)
			sim_stage_pass(w, 5);
		sim_corosync_stop(w, &w->node[0], /* clean */ true);
		sim_stage_pass(w, 30000);
		EXPECT(sim_all_quorate(w, 2), "the other node is not quorate");
	}
}

/* Partition the network. Machine 0 is the master, and group `winner` must stay quorate throughout. */
static void split(struct sim_world *w, uint32_t nodes, const char *groups, char winner)
{
	struct sim_setup s = sim_stage_setup(nodes);

	for (s.seed = 1; s.seed <= 10; s.seed++) {
		sim_set side = 0;

		sim_stage(w, s);
		for (uint32_t i = 0; i < nodes; i++)
			side |= groups[i] == winner ? 1u << i : 0;
		keep_quorate(w, side);
		sim_stage_networks(w, groups);
		sim_stage_pass(w, 40000);
		EXPECT(sim_all_quorate(w, side), "the winner is not quorate");
		EXPECT(quorate_count(w) == (uint32_t)__builtin_popcount(side),
		       "a loser is quorate");
		sim_stage_networks(w, "aaaaaaaa");
		EXPECT(sim_stage_until(w, 30, sim_stage_settled),
		       "the merged cluster does not come together");
		EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, 0) == 0,
		       "somebody is evicted");
	}
}

SCENARIO(split_with_master_in_minority_majority_wins)
{
	split(w, 3, "abb", 'b');
}
SCENARIO(split_with_master_in_majority_masters_side_wins)
{
	split(w, 3, "aab", 'a');
}
SCENARIO(split_into_equal_sides_exactly_one_wins)
{
	split(w, 4, "abab", 'a');
}

SCENARIO(survivors_stay_quorate_down_to_the_last_node)
{
	sim_stage(w, sim_stage_setup(4));
	for (uint32_t i = 0; i < 3; i++) {
		keep_quorate(w, 15u & ~((2u << i) - 1));
		sim_power_off(w, &w->node[i], "dies");
		sim_stage_pass(w, 60000);
	}
	EXPECT(sim_master(w) == &w->node[3], "the sole survivor is not master");
	EXPECT(w->node[3].co.reported_view == 8, "the sole survivor's view contains other nodes");
}

SCENARIO(master_is_replaced_when_its_disk_hangs)
{
	uint64_t begin;

	sim_stage(w, sim_stage_setup(3));
	keep_quorate(w, 6);
	begin = w->now;
	w->node[0].hang_until = w->now + sim_cycles(w, 40);
	sim_stage_pass(w, 7500);
	EXPECT(!w->node[0].co.cast, "the hung master still votes after withdraw_timeout");
	EXPECT(sim_stage_until(w, 8, master_moved), "no new master in time");
	sim_stage_pass(w, 20000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 1, begin) > 0,
	       "the hung master is not evicted");
}

/* There is no watchdog and no fencing, so this tests only the daemon's own reaction. */
SCENARIO(incarnation_ends_when_daemon_is_paused_past_its_eviction)
{
	struct sim_setup s = sim_stage_setup(3);

	s.fencing = false;
	for (s.seed = 1; s.seed <= 20; s.seed++) {
		sim_stage(w, s);
		w->node[0].want.allow_kill = w->node[1].want.allow_kill = false;
		sim_daemon_pause(w, &w->node[2]);
		sim_stage_pass(w, 14000);
		EXPECT(w->check.evicted[3].count == 1, "the paused node is not evicted");
		sim_daemon_resume(w, &w->node[2]);
		sim_stage_pass(w, 2000);
		EXPECT(w->node[2].self_fenced || w->node[2].d.engine.state.self.incarnation !=
							 w->check.evicted[3].incarnation[0],
		       "the evicted life goes on");
	}
}

SCENARIO(restart_within_an_interval_evicts_no_node)
{
	struct sim_setup s = sim_stage_setup(3);

	for (s.seed = 1; s.seed <= 10; s.seed++) {
		sim_stage(w, s);
		keep_quorate(w, 7);
		sim_daemon_kill(w, &w->node[2]);
		sim_stage_pass(w, 300);
		sim_daemon_start(w, &w->node[2]);
		EXPECT(sim_stage_until(w, 20, sim_stage_settled),
		       "the restarted node does not come back");
		EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, 0) == 0,
		       "somebody is evicted");
		EXPECT(sim_stage_log_count(w, QD_LOGMSG_NODE_DOWN, 1, 3, 0) == 1,
		       "the new life went unseen");
	}
}

/* The token timeout is short, so the membership changes while the dead master is replaced. */
SCENARIO(membership_change_during_election_keeps_quorum)
{
	struct sim_setup s = sim_stage_setup(4);

	s.token_ms = 900;
	s.consensus_ms = 1080;
	for (s.seed = 1; s.seed <= 20; s.seed++) {
		sim_stage(w, s);
		keep_quorate(w, 14);
		sim_power_off(w, &w->node[0], "dies");
		EXPECT(sim_stage_until(w, 16, sim_stage_has_master), "no new master in time");
		EXPECT(w->stats.memberships > 0, "no ring");
		sim_stage_pass(w, 30000);
		EXPECT(sim_master(w) && sim_all_quorate(w, 14), "the survivors are not quorate");
	}
}

SCENARIO(node_that_cannot_send_loses_quorum_in_one_way_cut)
{
	sim_stage(w, sim_stage_setup(3));
	keep_quorate(w, 3);
	w->node[2].isolated_until = w->now + sim_cycles(w, 100);
	sim_totem_change(w, /* clean */ false);
	sim_stage_pass(w, 60000);
	EXPECT(!w->node[2].co.reported_quorate, "the mute node is quorate");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, 0) == 0, "somebody is evicted");
}

/* The node's disk hangs and its totem forms no membership, so only self-fencing can end its quorate
 * view. */
SCENARIO(voter_self_fences_when_disk_hangs_and_no_membership_forms)
{
	struct sim_setup s = sim_stage_setup(3);

	s.fencing = false;
	sim_stage(w, s);
	sim_power_off(w, &w->node[2], "dies");
	sim_stage_pass(w, 50000);
	EXPECT(w->node[0].co.reported_view == 3, "no ring of two");
	w->node[0].isolated_until = w->node[0].stuck_until = w->now + sim_cycles(w, 300);
	w->node[0].hang_until = w->now + sim_cycles(w, 300);
	sim_totem_change(w, /* clean */ false);
	sim_stage_pass(w, 54000); /* vote_lifetime is 55 intervals */
	EXPECT(!w->node[0].self_fenced, "it ends itself while others wait for its vote");
	sim_stage_pass(w, 3000);
	EXPECT(w->node[0].self_fenced && w->node[0].self_fence_reason == QD_SELF_FENCE_QUORATE,
	       "the stuck voter does not end itself");
	sim_stage_pass(w, 100000);
	EXPECT(sim_all_quorate(w, 2), "the other is not quorate");
}

SCENARIO(score_too_low_with_reboot_reboots)
{
	struct sim_setup s = sim_stage_setup(3);

	s.heuristics = s.reboot = true;
	sim_stage(w, s);
	w->node[1].score = 0;
	/* It steps down, and then waits until its peers are stable. */
	sim_stage_pass(w, 18000);
	EXPECT(!w->node[1].self_fenced, "it reboots before anybody has taken over");
	sim_stage_pass(w, 6000);
	EXPECT(w->node[1].self_fenced && w->node[1].self_fence_reason == QD_SELF_FENCE_SCORE,
	       "a node with too low a score does not reboot");
}

/* The disk holds an old voting mark of node 2, for a view without node 1. Node 1 must wait for the
 * full vote_expiry_wait. */
SCENARIO(voting_mark_found_at_start_is_waited_for)
{
	struct qd_block voter = { .node_id = 2,
				  .writer_id = 2,
				  .state = QD_STATE_MASTER,
				  .has_ext = true,
				  .incarnation = 77,
				  .ext = { .heartbeat_seq = 5,
					   .interval_ms = 200,
					   .tko = 8,
					   .flags = QD_EXT_VOTING,
					   .view = 2 } };
	uint64_t vote_expiry_wait;

	sim_stage_empty(w, sim_stage_setup(2));
	vote_expiry_wait = 1000 * qd_vote_expiry_wait_ms(&w->node[0].d.params);
	qd_block_encode(&voter, w->storage.image + 2 * QD_SLOT_BYTES, SIM_SECTOR);
	sim_boot(w, &w->node[0]);
	EXPECT(!sim_stage_until(w, vote_expiry_wait / w->interval_us, sim_stage_has_master),
	       "it does not wait for the mark");
	EXPECT(sim_stage_until(w, 30, sim_stage_has_master),
	       "it waits for longer than vote_expiry_wait");
}

static bool duplicate_wrote(struct sim_world *w)
{
	return w->node[2].completed_start != 0;
}

static bool sees_foreign(const struct sim_node *n)
{
	return n->running && n->d.engine.state.own.foreign;
}

/* Run for `steps` twentieths of an interval. Returns false if a node still casts the vote one step
 * after it has found another daemon's block in its slot. */
static bool foreign_block_withdraws_vote(struct sim_world *w, uint32_t steps)
{
	for (uint32_t i = 0; i < steps; i++) {
		bool seen[2] = { sees_foreign(&w->node[1]), sees_foreign(&w->node[2]) };

		sim_stage_pass(w, 50);
		for (uint32_t k = 0; k < 2; k++) {
			if (seen[k] && sees_foreign(&w->node[1 + k]) && w->node[1 + k].co.cast)
				return false;
		}
	}
	return true;
}

static void boot_duplicate(struct sim_world *w, const struct sim_setup *s)
{
	uint64_t begin, wrote;

	sim_stage_empty(w, *s);
	sim_stage_duplicate_id(w);
	sim_boot(w, &w->node[0]);
	sim_boot(w, &w->node[1]);
	sim_stage_pass(w, 30000 + sim_random(w, 0, 1000));
	EXPECT(sim_all_quorate(w, 3), "the two real nodes are not quorate");
	begin = w->now;
	sim_boot(w, &w->node[2]);
	sim_daemon_start(w, &w->node[2]);
	EXPECT(sim_stage_until(w, 3, duplicate_wrote), "the stranger writes nothing");
	wrote = w->now;
	EXPECT(foreign_block_withdraws_vote(w, 60), "who notices the second node 2 votes on");
	EXPECT(sim_stage_log_time(w, QD_LOGMSG_FOREIGN, 2, begin) != 0,
	       "nobody notices the second node 2");
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_DUPLICATE_ID, 2, 2, begin) > 0, "it is not told");
	EXPECT(sim_stage_log_time(w, QD_LOGMSG_DUPLICATE_ID, 2, begin) - wrote <=
		       sim_cycles(w, 2) + w->interval_us / 20,
	       "it is told later than two cycles after the stranger's first write");
	EXPECT(w->node[1].exited || w->node[2].exited, "both nodes 2 go on");
	EXPECT(!w->node[2].co.reported_quorate, "the stranger is quorate");
}

SCENARIO(legacy_19_duplicate_id_is_detected_and_a_daemon_exits)
{
	struct sim_setup s = sim_stage_setup(3);

	for (s.seed = 1; s.seed <= 20; s.seed++)
		boot_duplicate(w, &s);
}
