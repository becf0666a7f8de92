/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which a node loses the storage of its services together with the quorum disk. */
#include "../sim.h"

#define TIMEOUT_MS 150000u

/* The cluster has no path_timeout, as after add-disk. Node 1 is master. */
static void stage(struct sim_world *w, uint32_t nodes)
{
	struct sim_setup s = sim_stage_default_times(nodes);

	s.path_timeout_ms = SIM_NEVER;
	s.storage_timeout_ms = TIMEOUT_MS;
	s.without_cluster_conf = (1u << nodes) - 1;
	s.outage_mode = true;
	sim_stage(w, s);
}

/* The quorum disk hangs for `ms` on this node, and the devices of its services are in this state. */
static void luns_lose(struct sim_world *w, uint32_t id, enum qd_storage data, uint32_t ms)
{
	w->node[id - 1].hang_until = w->now + 1000ull * ms;
	w->node[id - 1].data = data;
}

static void pass(struct sim_world *w, uint32_t ms)
{
	sim_run(w, w->now + 1000ull * ms);
}

static bool any_fencing(struct sim_world *w)
{
	return sim_stage_log_count(w, QD_LOGMSG_EVICTION, 0, 0, 0) ||
	       sim_stage_log_count(w, QD_LOGMSG_FENCE_START, 0, 0, 0);
}

static void master_is_replaced_after(struct sim_world *w, uint32_t ms)
{
	const sim_set others = (1u << w->setup.nodes) - 2;

	pass(w, ms);
	EXPECT(!any_fencing(w), "the node is fenced early");
	pass(w, 15000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_STORAGE_TIMEOUT, 2, 1, 0) &&
		       sim_stage_log_count(w, QD_LOGMSG_FENCE_OK, 2, 1, 0),
	       "the node is not fenced");
	pass(w, 15000);
	EXPECT(sim_all_quorate(w, others), "the others have no quorum");
}

SCENARIO(node_of_a_pair_whose_storage_hangs_is_fenced_after_the_default_path_timeout)
{
	stage(w, 2);
	luns_lose(w, 1, QD_STORAGE_HANGS, 10 * TIMEOUT_MS);
	master_is_replaced_after(w, TIMEOUT_MS);
}

SCENARIO(node_whose_storage_fails_is_fenced_although_the_other_daemons_restart)
{
	for (uint32_t nodes = 2; nodes <= 4; nodes++) {
		stage(w, nodes);
		luns_lose(w, 1, QD_STORAGE_FAILS, 10 * TIMEOUT_MS);
		pass(w, 10000);
		for (uint32_t i = 1; i < nodes; i++) {
			sim_daemon_stop(w, &w->node[i]);
			pass(w, 1000);
			sim_daemon_start(w, &w->node[i]);
		}
		pass(w, 60000);
		EXPECT(!w->node[0].on, "the node is not fenced");
		EXPECT(sim_all_quorate(w, (1u << nodes) - 2), "the others have no quorum");
	}
}

SCENARIO(node_whose_storage_fails_is_fenced_after_the_vote_lifetime)
{
	stage(w, 3);
	luns_lose(w, 1, QD_STORAGE_FAILS, 10 * TIMEOUT_MS);
	master_is_replaced_after(w, 15000);
}

SCENARIO(path_failover_is_harmless_long_after_the_loss_of_the_quorum_disk)
{
	stage(w, 2);
	luns_lose(w, 1, QD_STORAGE_NOT_LOST, 10 * TIMEOUT_MS);
	pass(w, 2 * TIMEOUT_MS);
	w->node[0].data = QD_STORAGE_HANGS;
	pass(w, TIMEOUT_MS - 5000);
	EXPECT(w->node[1].d.engine.state.storage.lost == 1, "the hang is not reported");
	w->node[0].data = QD_STORAGE_NOT_LOST;
	pass(w, 2 * TIMEOUT_MS);
	EXPECT(!any_fencing(w) && sim_all_quorate(w, 3), "it costs a node, or quorum");
}

/* The array fails for node 1 first, and returns for it last. */
SCENARIO(storage_outage_of_all_nodes_is_harmless_although_it_ends_at_different_times)
{
	stage(w, 3);
	luns_lose(w, 1, QD_STORAGE_FAILS, 3 * TIMEOUT_MS);
	pass(w, 10000);
	EXPECT(w->node[1].d.engine.state.storage.fails == 1, "the errors are not reported");
	luns_lose(w, 2, QD_STORAGE_NOT_LOST, 2 * TIMEOUT_MS);
	luns_lose(w, 3, QD_STORAGE_NOT_LOST, 2 * TIMEOUT_MS);
	pass(w, 4 * TIMEOUT_MS);
	EXPECT(!any_fencing(w) && sim_all_quorate(w, 7), "it costs a node, or quorum");
}

SCENARIO(node_that_stays_without_storage_after_an_outage_of_all_nodes_is_fenced)
{
	stage(w, 2);
	luns_lose(w, 1, QD_STORAGE_FAILS, 10 * TIMEOUT_MS);
	luns_lose(w, 2, QD_STORAGE_NOT_LOST, 60000);
	master_is_replaced_after(w, 60000 + TIMEOUT_MS - 2000);
}

/* Node 2 sees no new heartbeat when the disk returns, because node 1 has lost it first. */
SCENARIO(long_storage_outage_of_all_nodes_does_not_count_toward_path_timeout)
{
	struct sim_setup s = sim_stage_default_times(2);

	s.storage_timeout_ms = TIMEOUT_MS;
	s.outage_mode = true;
	sim_stage(w, s);
	luns_lose(w, 1, QD_STORAGE_FAILS, 2 * TIMEOUT_MS + 60000);
	pass(w, 2000);
	luns_lose(w, 2, QD_STORAGE_NOT_LOST, 2 * TIMEOUT_MS);
	pass(w, 4 * TIMEOUT_MS);
	EXPECT(!any_fencing(w) && sim_all_quorate(w, 3), "it costs a node, or quorum");
}
