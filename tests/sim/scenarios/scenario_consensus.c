/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios for corosync's consensus timeout: when a daemon shortens it, and that the survivor keeps
 * quorum whatever its value is. See qdisk-protocol(7), "The consensus timeout". */
#include "../sim.h"

#define TOKEN_MS 3000u

/* How a dead node is fenced. */
enum fence_device { FAST_DEVICE, SLOW_DEVICE, FABRIC, FAILING_DEVICE, NO_FENCING, FENCING_KINDS };

static struct sim_setup setup_with(uint32_t nodes, enum fence_device fencing)
{
	struct sim_setup s = sim_stage_default_times(nodes);

	s.fence_min_ms = s.fence_max_ms = fencing == SLOW_DEVICE ? 8000 : 200;
	s.fabric_fencing = fencing == FABRIC;
	s.fence_ok_per_mille = fencing == FAILING_DEVICE ? 0 : 1000;
	s.fencing = fencing != NO_FENCING;
	s.fast_failover = true;
	return s;
}

/* Cut a machine's power, and require from now on that all others stay quorate. */
static void dies(struct sim_world *w, uint32_t index)
{
	w->goal.quorate = ((1u << w->setup.nodes) - 1) & ~(1u << index);
	w->goal.quorate_from = w->now;
	w->goal.quorate_name = "quorum-across-failover";
	sim_power_off(w, &w->node[index], "dies");
}

static bool is_quorate_alone(const struct sim_node *n)
{
	return n->co.reported_quorate && n->co.reported_view == qd_bit(n->id);
}

static uint32_t shortenings(const struct sim_world *w)
{
	return sim_stage_log_count(w, QD_LOGMSG_CONSENSUS_SHORTENED, 0, 0, 0);
}

static bool is_unharmed(struct sim_world *w)
{
	return sim_stage_log_count(w, QD_LOGMSG_NODE_DEAD, 0, 0, 0) == 0 && sim_stage_settled(w);
}

SCENARIO(survivor_of_a_pair_is_quorate_half_a_second_after_the_token_timeout)
{
	for (uint32_t i = 0; i < 2 * NO_FENCING; i++) {
		const enum fence_device fencing = (enum fence_device)(i / 2);
		const struct sim_node *survivor = &w->node[1 - i % 2];

		sim_stage(w, setup_with(2, fencing));
		dies(w, i % 2);
		sim_stage_wait(w, TOKEN_MS + 500);
		EXPECT(is_quorate_alone(survivor), "the survivor is not quorate in time");
		sim_stage_wait(w, 20000);
		EXPECT(!survivor->co.short_consensus_ms, "the timeout is not restored");
	}
}

SCENARIO(survivors_keep_quorum_with_any_consensus_timeout)
{
	static const uint32_t consensus_ms[] = { 100, 600, 2000, 3600, 9000 };

	for (uint32_t i = 0; i < 2 * 5 * 2 * FENCING_KINDS; i++) {
		struct sim_setup s = setup_with(2 + i % 2, (enum fence_device)(i / 20));

		s.fast_failover = i / 10 % 2;
		s.consensus_ms = consensus_ms[i / 2 % 5];
		sim_stage(w, s);
		dies(w, 0);
		sim_stage_wait(w, 30000);
		EXPECT(sim_master(w) == &w->node[1], "node 2 has not replaced the master");
	}
}

SCENARIO(network_outage_alone_does_not_shorten_the_consensus_timeout)
{
	sim_stage(w, setup_with(2, FAST_DEVICE));
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 4500);
	sim_stage_networks(w, "aa");
	sim_stage_wait(w, 20000);
	EXPECT(shortenings(w) == 0, "the timeout was shortened");
	EXPECT(is_unharmed(w), "the outage has cost a node");
}

/* One node's disk path hangs first, so each node misses the other's heartbeats. */
SCENARIO(hung_path_and_network_outage_do_not_shorten_the_consensus_timeout)
{
	sim_stage(w, setup_with(2, FAST_DEVICE));
	w->node[1].hang_until = w->now + 8000000;
	sim_stage_wait(w, 2000);
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 4500);
	EXPECT(shortenings(w) == 0, "the timeout was shortened");
}

SCENARIO(consensus_timeout_is_restored_when_the_own_disk_path_fails)
{
	sim_stage(w, setup_with(2, FAST_DEVICE));
	sim_freeze(w, &w->node[1]);
	sim_stage_wait(w, 1800);
	EXPECT(w->node[0].co.short_consensus_ms, "the timeout is not shortened");
	w->node[0].hang_until = SIM_NEVER;
	sim_stage_wait(w, 1000);
	EXPECT(!w->node[0].co.short_consensus_ms, "the timeout is not restored");
}

SCENARIO(stopped_daemon_and_network_outage_do_not_shorten_the_consensus_timeout)
{
	sim_stage(w, setup_with(2, FAST_DEVICE));
	sim_daemon_stop(w, &w->node[1]);
	sim_stage_wait(w, 2000);
	sim_stage_networks(w, "ab");
	sim_stage_wait(w, 4500);
	EXPECT(shortenings(w) == 0, "the timeout was shortened");
}

/* A node is safe from eviction for 2800 ms after its last heartbeat, and so for 2600 ms after any
 * moment. The short timeout must not reduce that. */
SCENARIO(peer_that_returns_at_the_last_moment_stays_a_member)
{
	for (uint32_t i = 0; i < 20; i++) {
		struct sim_node *paused = &w->node[i % 2], *other = &w->node[1 - i % 2];
		uint64_t memberships;

		sim_stage(w, setup_with(2, FAST_DEVICE));
		sim_stage_wait(w, 20 * (uint64_t)(i / 2));
		memberships = w->stats.memberships;
		sim_freeze(w, paused);
		sim_stage_wait(w, 2590);
		EXPECT(other->co.short_consensus_ms, "the timeout is not shortened");
		sim_thaw(w, paused);
		sim_stage_wait(w, 70);
		EXPECT(!other->co.short_consensus_ms, "the timeout is not restored");
		sim_stage_wait(w, 20000);
		EXPECT(w->stats.memberships == memberships, "the membership has changed");
		EXPECT(is_unharmed(w), "the pause has cost a node");
	}
}

/* A daemon that does not fence has no early verdict, so its peer survives a longer pause. */
SCENARIO(pause_without_fencing_does_not_shorten_the_consensus_timeout)
{
	sim_stage(w, setup_with(2, NO_FENCING));
	sim_freeze(w, &w->node[1]);
	sim_stage_wait(w, 4000);
	sim_thaw(w, &w->node[1]);
	sim_stage_wait(w, 20000);
	EXPECT(shortenings(w) == 0, "the timeout was shortened");
	EXPECT(is_unharmed(w), "the pause has cost a node");
}

/* The fencing fails, so only the eviction stops the old master when it resumes. */
SCENARIO(master_that_returns_after_its_early_replacement_resets_itself)
{
	for (uint64_t pause_ms = 3500; pause_ms <= 6500; pause_ms += 250) {
		sim_stage(w, setup_with(2, FAILING_DEVICE));
		sim_freeze(w, &w->node[0]);
		sim_stage_wait(w, pause_ms);
		EXPECT(is_quorate_alone(&w->node[1]), "node 2 has not taken over");
		sim_thaw(w, &w->node[0]);
		sim_stage_wait(w, 20000);
		EXPECT(w->node[0].self_fenced, "the old master keeps running");
		EXPECT(is_quorate_alone(&w->node[1]), "node 2 has lost quorum");
	}
}

SCENARIO(consensus_timeout_is_not_shortened_with_three_nodes)
{
	sim_stage(w, setup_with(3, FAST_DEVICE));
	dies(w, 2);
	sim_stage_wait(w, 20000);
	dies(w, 1);
	w->goal.quorate = 1;
	sim_stage_wait(w, 20000);
	EXPECT(shortenings(w) == 0, "the timeout was shortened");
}
