/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for administrative changes and mishaps: duplicate node IDs, configuration changes,
 * adding and removing nodes, disk migration and power failures. */
#include "../sim.h"

/* ---- Duplicate node ID ---- */

static bool one_of_the_pair_ended(struct sim_world *w)
{
	const struct sim_node *duplicate = &w->node[w->setup.nodes - 1];

	return duplicate->exited || sim_by_id(w, duplicate->id)->exited;
}

/* Measure the time from the duplicate's first write until one of the two daemons exits, in
 * thousandths of an interval. */
static void duplicate_detection_time(struct sim_world *w, const struct sim_setup *s, uint64_t *ret)
{
	struct sim_node *duplicate = &w->node[s->nodes - 1];
	uint64_t begin;

	sim_stage(w, *s);
	sim_stage_pass(w, sim_random(w, 0, 1000));
	sim_boot(w, duplicate);
	while (!duplicate->completed_start)
		sim_run(w, w->now + 100);
	begin = w->now;
	EXPECT(sim_stage_until(w, 10, one_of_the_pair_ended), "two daemons with one id go on");
	*ret = (w->now - begin) * 1000 / w->interval_us;
}

/* Detection takes two cycles. It takes three if the original node overwrites the duplicate's first
 * write before that has been read. This happened in 0.4% of 3,000 starts, which is roughly the
 * ratio of latency to interval. */
SCENARIO(duplicate_id_is_detected_two_cycles_after_the_first_write)
{
	struct sim_setup s = sim_stage_setup(4);
	struct sim_node *duplicate = &w->node[3];
	uint64_t takes;
	uint32_t longer = 0;

	s.spares = 1;
	for (s.seed = 1; s.seed <= 100; s.seed++) {
		duplicate_detection_time(w, &s, &takes);
		longer += takes > 2050;
		EXPECT(takes <= 3050, "it takes longer than three cycles");
		EXPECT((duplicate->exited ? duplicate : sim_by_id(w, duplicate->id))->exit_status ==
			       QD_EXIT_DUPLICATE_ID,
		       "it does not end as a twin");
	}
	EXPECT(longer <= 5, "it often takes longer than two cycles");
}

/* The nodes whose IDs are not duplicated keep a master and keep their votes. */
SCENARIO(duplicate_id_does_not_affect_votes_of_other_nodes)
{
	struct sim_setup s = sim_stage_setup(5);
	uint64_t takes;

	s.spares = 1;
	for (s.seed = 2; s.seed <= 80; s.seed += 4) { /* these seeds duplicate node 3 */
		duplicate_detection_time(w, &s, &takes);
		for (uint32_t i = 0; i < 20; i++) {
			sim_stage_pass(w, 1000);
			EXPECT(w->node[0].co.cast && w->node[1].co.cast && w->node[3].co.cast,
			       "a twin costs others their vote");
		}
	}
}

/* ---- Configuration ---- */

/* A slow node among fast ones is timed out according to its own timings. The checker verifies
 * no-early-eviction. */
SCENARIO(slow_node_is_timed_out_by_its_own_advertised_timings)
{
	struct sim_setup s = sim_stage_setup(3);
	struct sim_node *slow = &w->node[2];

	sim_stage_empty(w, s);
	slow->want.timings.interval_ms = 350;
	slow->want.timings.tko = 23;
	sim_derive_timeouts(&s, &slow->want);
	for (uint32_t i = 0; i < 3; i++) {
		w->node[i].want.sync_timeout_ms = w->node[i].count.sync_timeout_ms =
			(uint32_t)qd_min_sync_timeout_ms(&slow->want.timings);
		sim_boot(w, &w->node[i]);
	}
	EXPECT(sim_stage_until(w, 200, sim_stage_settled), "they do not come together");
	sim_stage_pass(w, 20000);
	slow->hang_until = w->now + 7000000; /* less than its own heartbeat_timeout of 8.05 s */
	sim_stage_pass(w, 40000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 3, 0) == 0,
	       "the slow node is judged by fast timings");
	EXPECT(sim_stage_until(w, 200, sim_stage_settled), "it does not come back");
}

/* The timings of running nodes change one node at a time, and no node ever loses quorum. */
SCENARIO(quorum_is_kept_while_timings_change_node_by_node)
{
	static const struct qd_timings times[] = {
		{ 1000, 20, 2, 2, 3 },
		{ 100, 40, 2, 2, 3 },
		{ 500, 9, 3, 2, 4 },
		{ 200, 8, 2, 2, 3 },
	};
	struct sim_setup s = sim_stage_setup(3);

	sim_stage(w, s);
	for (uint32_t i = 0; i < 12; i++) {
		struct sim_node *n = &w->node[i * 2 % 3];

		n->want.timings = times[i % 4];
		sim_derive_timeouts(&s, &n->want);
		sim_reload(n);
		for (uint32_t j = 0; j < 20; j++) {
			sim_stage_pass(w, 1000);
			EXPECT(sim_all_quorate(w, 7), "a change of the times costs the quorum");
		}
	}
}

/* Only the master casts the vote, and its peer is quorate alone after taking over. */
SCENARIO(master_wins_lets_the_master_alone_cast)
{
	struct sim_setup s = sim_stage_setup(2);

	s.master_wins = true;
	sim_stage(w, s);
	EXPECT(w->node[0].co.cast && !w->node[1].co.cast, "not the master alone casts");
	sim_power_off(w, &w->node[0], "dies");
	/* Wait for token + consensus; no vote is delivered before. */
	sim_stage_pass(w, 35000);
	EXPECT(w->node[1].co.cast, "the sole survivor does not cast");
	for (uint32_t i = 0; i < 40; i++) {
		sim_stage_pass(w, 1000);
		EXPECT(w->node[1].co.reported_quorate, "the sole survivor is not quorate");
	}
}

/* ---- Adding and removing nodes ---- */

/* Give the first `count` daemons a new node list. */
static void nodes_become(struct sim_world *w, uint32_t count, qd_mask nodes)
{
	for (uint32_t i = 0; i < count; i++) {
		w->node[i].want.nodes = nodes;
		w->node[i].want.node_count = (uint32_t)__builtin_popcountll(nodes);
		sim_notify_cs_config(&w->node[i]);
	}
	sim_run(w, w->now + 5000);
}

static bool two_cast(struct sim_world *w)
{
	return w->node[0].co.cast && w->node[1].co.cast;
}

static bool third_may_be_removed(struct sim_world *w)
{
	return qd_may_remove(&w->node[0].d.engine.state, 3) &&
	       qd_may_remove(&w->node[1].d.engine.state, 3);
}

/* The third node is removed and added again while the other two cast the vote. Its slot still holds
 * the block of an earlier incarnation. */
SCENARIO(votes_stay_cast_while_a_node_is_removed_and_added)
{
	struct sim_setup s = sim_stage_setup(3);

	for (s.seed = 1; s.seed <= 20; s.seed++) {
		sim_stage(w, s);
		sim_power_off(w, &w->node[2], "is switched off");
		sim_stage_pass(w, 60000); /* it is fenced too */
		EXPECT(third_may_be_removed(w), "a node that was fenced may not be removed");
		nodes_become(w, 2, 3);
		sim_stage_pass(w, sim_random(w, 500, 20000));
		EXPECT(two_cast(w), "a removal costs a vote");
		nodes_become(w, 2, 7);
		sim_stage_pass(w, sim_random(w, 0, 2000));
		EXPECT(two_cast(w), "an addition costs a vote");
		sim_boot(w, &w->node[2]);
		EXPECT(sim_stage_until(w, 120, sim_stage_settled),
		       "the node that was added is not counted in");
		sim_stage_pass(w, 3000);
		EXPECT(!third_may_be_removed(w), "a node that runs may be removed");
	}
}

/* A read and a write together take longer than the interval, so one of them is in flight at every tick. */
SCENARIO(node_list_changes_although_the_disk_is_never_idle)
{
	struct sim_node *slow = &w->node[1];

	sim_stage(w, sim_stage_default_times(3));
	sim_power_off(w, &w->node[2], "is switched off");
	slow->latency = (uint32_t)(w->interval_us * 3 / 4);
	sim_stage_wait(w, 60000);
	nodes_become(w, 2, 3);
	sim_stage_wait(w, 2000);
	EXPECT(slow->d.engine.state.params.nodes == 3, "the removed node still counts");
	nodes_become(w, 2, 7);
	sim_stage_wait(w, 2000);
	EXPECT(slow->d.engine.state.params.nodes == 7, "the added node does not count");
	EXPECT(two_cast(w), "a change costs a vote");
}

/* Write a node list, and the votes that go with it, to the node's configuration files. */
static void configure_node_list(struct sim_world *w, struct sim_node *n, qd_mask nodes)
{
	uint32_t count = (uint32_t)__builtin_popcountll(nodes);

	n->listed = (sim_set)nodes;
	n->want.nodes = nodes;
	n->want.node_count = count;
	n->want.votes = count - 1;
	n->want.expected = 2 * count - 1;
	sim_vote_counts(w, n, 2 * count - 1, count - 1);
	sim_totem_change(w, /* clean */ false);
	sim_reload(n);
}

/* Nodes 1 and 2 need the disk's single vote, and have not met the corosync of node 3 since they
 * booted. The slot of node 3 still holds a voting mark, and its daemon starts before corosync joins. */
SCENARIO(starting_node_does_not_cost_quorum_when_the_disk_has_one_vote)
{
	struct sim_setup s = sim_stage_default_times(3);

	s.few_votes = true;
	for (s.seed = 1; s.seed <= 60; s.seed++) {
		sim_stage(w, s);
		for (uint32_t i = 0; i < 3; i++)
			sim_power_off(w, &w->node[i], "loses its power");
		sim_boot(w, &w->node[0]);
		sim_boot(w, &w->node[1]);
		sim_stage_wait(w, 60000 + sim_random(w, 0, 200));
		EXPECT(sim_all_quorate(w, 3), "two nodes are not quorate");
		w->goal = (struct sim_goal){ .quorate = 3,
					     .quorate_from = w->now,
					     .quorate_name = "quorum-across-failover" };
		sim_stage_networks(w, "aab");
		sim_boot(w, &w->node[2]);
		sim_stage_wait(w, 2000);
		sim_stage_networks(w, "aaa");
		AWAIT(sim_goal_settled(w), 1000);
	}
}

/* Node 2 was down while node 3 was added, and still has the old configuration. The checker verifies
 * no-split-brain. */
SCENARIO(node_with_outdated_node_list_does_not_take_quorum_from_unlisted_node)
{
	struct sim_node *absent = &w->node[1];

	sim_stage(w, sim_stage_setup(3));
	sim_power_off(w, absent, "is switched off");
	configure_node_list(w, absent, 3);
	sim_stage_pass(w, 60000);
	sim_power_off(w, &w->node[0], "dies");
	sim_stage_pass(w, 60000);
	sim_boot(w, absent);
	sim_stage_pass(w, 60000);
	EXPECT(w->node[2].co.reported_quorate && !absent->co.reported_quorate,
	       "it takes the quorum");
	configure_node_list(w, absent, 7);
	sim_stage_pass(w, 100000);
	EXPECT(absent->co.cast, "it is not counted in with the new files");
}

/* Node 1 was added, but the configuration of node 2 does not list it. When the master stops, each
 * of the two could take over. The checker verifies no-split-brain. */
SCENARIO(node_that_is_added_does_not_vote_before_all_know_it)
{
	sim_stage_empty(w, sim_stage_setup(3));
	configure_node_list(w, &w->node[1], 6);
	sim_boot(w, &w->node[2]);
	sim_stage_pass(w, 300000);
	sim_boot(w, &w->node[1]);
	sim_stage_pass(w, 60000);
	sim_stage_networks(w, "aba");
	sim_boot(w, &w->node[0]);
	sim_stage_pass(w, 60000);
	sim_daemon_stop(w, &w->node[2]);
	w->node[1].hang_until = w->now + 7 * w->interval_us;
	sim_stage_pass(w, 60000);
	EXPECT(w->node[1].co.reported_quorate && !w->node[0].co.reported_quorate,
	       "the new node has taken the quorum");
	configure_node_list(w, &w->node[1], 7);
	sim_stage_networks(w, "aaa");
	sim_stage_pass(w, 60000);
	EXPECT(w->node[0].co.cast && w->node[1].co.cast,
	       "the new node is not counted in when all know it");
}

/* The new configuration gives node 1 the ID of node 3. */
SCENARIO(reload_with_another_node_id_is_rejected_and_not_applied)
{
	struct sim_node *n = &w->node[0];

	sim_stage(w, sim_stage_setup(3));
	n->want.node_id = 3;
	sim_reload(n);
	sim_stage_pass(w, 10000);
	EXPECT(n->d.reload.reject_reason[0], "it is not refused");
	EXPECT(n->d.params.node_id == 1 && n->co.cast, "it is in force");
}

/* ---- Migration to another disk ---- */

static struct sim_node *still_waiting(struct sim_world *w)
{
	for (uint32_t i = 0; i < 3; i++) {
		if (w->node[i].d.pending.phase == PENDING_WAITING)
			return &w->node[i];
	}
	return NULL;
}

static bool one_has_left(struct sim_world *w)
{
	return w->node[0].exited || w->node[1].exited || w->node[2].exited;
}

static void move(struct sim_world *w, uint32_t count, uint32_t disk)
{
	for (uint32_t i = 0; i < count; i++) {
		(void)snprintf(w->node[i].file.label, QD_LABEL_LEN, "%s", sim_disk_labels[disk]);
		sim_reload(&w->node[i]);
	}
}

static bool three_have_moved(struct sim_world *w)
{
	return w->node[0].disk && w->node[1].disk && w->node[2].disk && sim_master(w);
}

static bool all_have_moved(struct sim_world *w)
{
	return three_have_moved(w) && sim_stage_settled(w);
}

/* The node comes back with the old configuration. */
SCENARIO(node_that_missed_a_disk_migration_does_not_start_on_the_old_disk)
{
	struct sim_setup s = sim_stage_setup(4);
	struct sim_node *absent = &w->node[3];

	s.few_votes = true; /* three nodes are quorate by themselves */
	sim_stage(w, s);
	sim_power_off(w, absent, "is switched off");
	sim_stage_pass(w, 60000);
	move(w, 3, 1);
	EXPECT(sim_stage_until(w, 1000, three_have_moved), "the others do not move");
	sim_boot(w, absent);
	sim_stage_pass(w, 100000);
	EXPECT(!absent->running, "it begins there");
	move(w, 4, 1);
	EXPECT(sim_stage_until(w, 1000, all_have_moved), "it does not come back on the next disk");
}

/* One node stalls and is cut off just after the first node has left the old disk. It stays on the
 * old disk alone, so the others must not vote through the new one. The checker verifies
 * no-split-brain. */
SCENARIO(no_node_votes_on_the_new_disk_before_all_have_left_the_old_one)
{
	struct sim_setup s = sim_stage_setup(3);

	for (s.seed = 1; s.seed <= 20; s.seed++) {
		struct sim_node *n;

		sim_stage(w, s);
		move(w, 3, 1);
		EXPECT(sim_stage_until(w, 60, one_has_left), "nobody leaves");
		n = still_waiting(w);
		if (!n) /* all have left at once */
			continue;
		sim_daemon_pause(w, n);
		n->group = 1;
		sim_totem_change(w, /* clean */ false);
		/* It has a new membership by then. */
		sim_stage_pass(w, sim_random(w, 36000, 45000));
		sim_daemon_resume(w, n);
		sim_stage_pass(w, 100000);
		n->group = 0;
		sim_totem_change(w, /* clean */ false);
		EXPECT(sim_stage_until(w, 1000, all_have_moved),
		       "they do not come together on the next disk");
	}
}

/* Start a migration, and stall node 3 as soon as the first node has left. Returns true if the other
 * two have left and node 3 has not. */
static bool only_the_third_stays(struct sim_world *w)
{
	static const struct qd_cs_config three = {
		.model = "qdisk",
		.node_count = 3,
		.node = { { 1, 1, "" }, { 2, 1, "" }, { 3, 1, "" } }
	};

	/* Migration counts the votes in corosync's nodelist. */
	for (uint32_t i = 0; i < 3; i++)
		w->node[i].cs_config = w->node[i].d.cs_config = three;
	move(w, 3, 1);
	EXPECT(sim_stage_until(w, 60, one_has_left), "nobody leaves");
	sim_daemon_pause(w, &w->node[2]);
	sim_stage_pass(w, 3000);
	return w->node[0].exited && w->node[1].exited && still_waiting(w) == &w->node[2];
}

/* Node 3 is cut off, and the others remove the new quorum disk, after which their two votes are a
 * quorum. Returns false if node 3 had already decided to migrate when it stalled. */
static bool third_resumes_on_the_old_disk(struct sim_world *w)
{
	sim_stage_networks(w, "112");
	sim_stage_pass(w, 40000);
	for (uint32_t i = 0; i < 2; i++) {
		sim_vote_counts(w, &w->node[i], 3, 0);
		sim_daemon_stop(w, &w->node[i]);
	}
	sim_daemon_resume(w, &w->node[2]);
	sim_stage_pass(w, 200000);
	return w->node[2].disk == 0;
}

/* The checker verifies no-split-brain. */
SCENARIO(node_left_on_the_old_disk_is_not_quorate_after_its_peers_migrate)
{
	struct sim_setup s = sim_stage_setup(3);
	const struct sim_node *late = &w->node[2];

	do {
		EXPECT(++s.seed < 100, "node 3 is never the only one that stays");
		sim_stage(w, s);
	} while (!only_the_third_stays(w) || !third_resumes_on_the_old_disk(w));
	EXPECT(w->node[0].co.reported_quorate && late->running && !late->co.reported_quorate,
	       "it is quorate by the old disk");
}

static bool all_are_back(struct sim_world *w)
{
	return !w->node[0].disk && !w->node[1].disk && !w->node[2].disk && sim_master(w) &&
	       sim_stage_settled(w);
}

/* All configurations are reverted after the first node has left the old disk. */
SCENARIO(all_nodes_return_to_the_old_disk_when_a_migration_is_reverted)
{
	struct sim_setup s = sim_stage_setup(3);

	for (s.seed = 1; s.seed <= 20; s.seed++) {
		sim_stage(w, s);
		move(w, 3, 1);
		EXPECT(sim_stage_until(w, 60, one_has_left), "nobody leaves");
		if (!still_waiting(w)) /* all have left at once */
			continue;
		move(w, 3, 0);
		sim_stage_pass(w, 1000);
		EXPECT(sim_stage_until(w, 100, all_are_back), "who has left does not come back");
	}
}

/* ---- Votes ---- */

/* The quorum disk is removed from the configuration in one partition, which makes two of three
 * nodes a quorum. The third node must not become quorate through the disk. */
SCENARIO(isolated_node_stays_inquorate_when_peers_remove_the_quorum_disk)
{
	struct sim_setup s = sim_stage_setup(3);

	for (s.seed = 1; s.seed <= 20; s.seed++) {
		sim_stage(w, s);
		sim_stage_networks(w, "112");
		sim_stage_pass(w, 60000);
		EXPECT(w->node[0].co.reported_quorate && !w->node[2].co.reported_quorate,
		       "the master's side has not won");
		for (uint32_t i = 0; i < 2; i++) {
			sim_vote_counts(w, &w->node[i], 3, 0);
			sim_stage_pass(w, sim_random(w, 0, 3000));
			sim_daemon_stop(w, &w->node[i]);
		}
		sim_stage_pass(w, 100000);
		EXPECT(w->node[0].co.reported_quorate && !w->node[2].co.reported_quorate,
		       "the side without nodes has the disk");
	}
}

/* Nodes 1 and 3 are a pair. While node 3 is cut off, node 2 is added and the quorum disk is removed,
 * so node 2 never runs qdiskd. Node 3 learns of node 2 only from the last block of node 1. */
SCENARIO(isolated_node_stays_inquorate_when_a_new_node_replaces_the_quorum_disk)
{
	struct sim_node *peer = &w->node[0], *added = &w->node[1], *isolated = &w->node[2];

	sim_stage_empty(w, sim_stage_setup(3));
	for (uint32_t i = 0; i < 3; i += 2) {
		w->node[i].want.votes = 1;
		w->node[i].want.expected = 3;
		sim_vote_counts(w, &w->node[i], /* expected */ 3, /* device */ 1);
	}
	isolated->want.nodes &= ~qd_bit(added->id);
	sim_boot(w, peer);
	sim_boot(w, isolated);
	sim_stage_pass(w, 150000);
	EXPECT(isolated->co.cast, "the pair does not use the quorum disk");

	sim_stage_networks(w, "112");
	sim_stage_pass(w, 60000);
	sim_vote_counts(w, peer, /* expected */ 3, /* device */ 0);
	sim_daemon_stop(w, peer);
	sim_stage_pass(w, 20000);
	sim_vote_counts(w, added, /* expected */ 3, /* device */ 0);
	w->setup.daemon_min_ms = w->setup.daemon_max_ms = 1000000;
	sim_boot(w, added);
	sim_stage_pass(w, 200000);
	EXPECT(peer->co.reported_quorate && !isolated->co.reported_quorate,
	       "the isolated node has the disk");
}

/* The master is alone in its partition and its path hangs. Its corosync is then given a quorum of
 * 1, which the daemon cannot advertise. The other node waits only for the master's vote to expire.
 * The checker verifies no-split-brain. */
SCENARIO(peer_takes_over_safely_when_master_cannot_advertise_a_smaller_quorum)
{
	struct sim_setup s = sim_stage_setup(2);

	s.fencing = false;
	sim_stage(w, s);
	sim_stage_networks(w, "12");
	sim_stage_pass(w, 60000);
	EXPECT(w->node[0].co.reported_quorate, "the master is not quorate");
	w->node[0].hang_until = SIM_NEVER;
	sim_stage_pass(w, 2000);
	sim_vote_counts(w, &w->node[0], 1, 0);
	sim_stage_pass(w, 100000);
	EXPECT(w->node[1].co.reported_quorate, "the other node does not take over");
}

/* The reload reaches the nodes at different times, and no node loses quorum or its vote. */
SCENARIO(quorum_is_kept_while_votes_change_on_all_nodes)
{
	struct sim_setup s = sim_stage_setup(4);

	for (s.seed = 1; s.seed <= 20; s.seed++) {
		sim_stage(w, s);
		for (uint32_t i = 0; i < 4; i++) {
			sim_vote_counts(w, &w->node[i], 5, 1);
			sim_stage_pass(w, sim_random(w, 0, 3000));
			EXPECT(sim_all_quorate(w, 15) && w->node[i].co.cast,
			       "another number of votes costs one");
		}
		sim_power_off(w, &w->node[3], "dies");
		sim_stage_pass(w, 60000);
		EXPECT(sim_all_quorate(w, 7), "they lose quorum");
	}
}

/* ---- Power ---- */

/* All nodes lose power while they cast the vote. The voting marks that they leave must not delay
 * the next start for longer than vote_expiry_wait. */
SCENARIO(cluster_starts_again_after_power_failure_of_all_nodes)
{
	struct sim_setup s = sim_stage_setup(4);

	for (s.seed = 1; s.seed <= 20; s.seed++) {
		sim_stage(w, s);
		for (uint32_t i = 0; i < 4; i++)
			sim_power_off(w, &w->node[i], "loses its power");
		sim_stage_pass(w, sim_random(w, 500, 20000));
		for (uint32_t i = 0; i < 4; i++)
			sim_boot(w, &w->node[i]);
		EXPECT(sim_stage_until(w, 60, sim_stage_settled),
		       "the cluster does not start again");
	}
}

/* A node that boots alone becomes quorate when the voting marks of the others have expired. */
SCENARIO(lone_node_is_quorate_after_vote_expiry_wait_following_power_failure)
{
	sim_stage(w, sim_stage_setup(3));
	for (uint32_t i = 0; i < 3; i++)
		sim_power_off(w, &w->node[i], "loses its power");
	sim_boot(w, &w->node[2]);
	sim_stage_pass(w, 2000 + (qd_vote_expiry_wait_ms(&w->node[2].d.params) + 1000) * 1000 /
					  w->setup.timings.interval_ms);
	EXPECT(sim_master(w) == &w->node[2], "it does not rule after vote_expiry_wait");
	EXPECT(w->node[2].co.reported_quorate, "the sole survivor is not quorate");
}
