/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which a node fails at an awkward moment, as one that swaps does sooner or later. Its
 * healthy peers must keep quorum. See doc/protocol.txt, "Election" and "Undelivered votes". */
#include "../sim.h"

/* A cycle's I/O and the end of a sync phase each take fewer steps than this. */
#define STEPS	12u
#define STEP_US 500u

/* Start the cluster that "qdisk-tool add-disk" configures. The bits of `variant` select its size, from
 * two to four nodes, and no-quorum-policy. */
#define VARIANTS 6u
static void cluster_start(struct sim_world *w, uint32_t variant, uint64_t seed)
{
	struct sim_setup s = sim_stage_default_times(2 + variant / 2);

	s.seed = seed;
	s.outage_mode = true;
	s.without_cluster_conf = UINT32_MAX;
	sim_stage(w, s);
	for (uint32_t i = 0; i < s.nodes; i++)
		w->node[i].pacemaker = (struct sim_pacemaker){ .runs = true,
							       .freezes = variant % 2,
							       .device_works = true,
							       .operation_ms = 2000 };
	sim_stage_wait(w, 10000);
	EXPECT(sim_master(w) == &w->node[0], "node 1 is not master");
}

/* Let time pass. Fail if a node other than `failing` reports anything but quorum, however briefly. */
static void watch_peers(struct sim_world *w, const struct sim_node *failing, uint64_t ms)
{
	const sim_set peers = ((1u << w->setup.nodes) - 1) & ~(1u << failing->index);
	const uint64_t end = w->now + 1000 * ms;

	while (w->queue.heap[0].at < end) {
		sim_run(w, w->queue.heap[0].at);
		EXPECT(sim_all_quorate(w, peers), "a healthy node has lost quorum");
	}
	sim_run(w, end);
}

static void run_until(struct sim_world *w, const bool *flag, bool value)
{
	const uint64_t end = w->now + 10000000;

	while (*flag != value) {
		EXPECT(w->now < end, "the moment for the fault does not come");
		sim_run(w, w->queue.heap[0].at);
	}
}

/* The master runs once more, but too briefly for its links to come up. Corosync therefore drops it
 * while its last heartbeat is recent, which is too late for an election. */
SCENARIO(peers_keep_quorum_wherever_in_its_cycle_the_master_is_paused)
{
	struct sim_node *n = &w->node[0];

	for (uint32_t i = 0; i < VARIANTS * STEPS; i++) {
		cluster_start(w, i % VARIANTS, i + 1);
		run_until(w, &n->read_in_flight, true);
		sim_run(w, w->now + i / VARIANTS * STEP_US);
		n->isolated_until = SIM_NEVER;
		sim_freeze(w, n);
		watch_peers(w, n, 4000);
		sim_thaw(w, n);
		watch_peers(w, n, 1000);
		sim_freeze(w, n);
		watch_peers(w, n, 20000);
		EXPECT(!n->on, "the paused node is not fenced");
	}
}

/* Pause a node until corosync has formed the same membership again, and return as that sync phase ends
 * on `observer`. */
static void membership_renew(struct sim_world *w, struct sim_node *n,
			     const struct sim_node *observer)
{
	sim_freeze(w, n);
	watch_peers(w, n, 4000);
	sim_thaw(w, n);
	run_until(w, &observer->co.syncing, true);
	run_until(w, &observer->co.syncing, false);
}

/* The survivors' votes would expire before corosync has dropped the node. */
SCENARIO(peers_keep_quorum_if_a_node_fails_before_the_first_echo)
{
	for (uint32_t i = 0; i < 2 * VARIANTS * STEPS; i++) {
		const uint32_t step = i / 2 / VARIANTS;
		struct sim_node *n = &w->node[i % 2];
		const struct sim_node *peer = &w->node[1 - i % 2];

		cluster_start(w, i / 2 % VARIANTS, i + 1);
		membership_renew(w, n, peer);
		sim_run(w, w->now + step * STEP_US);
		EXPECT(step > 0 || peer->cs_thread.echo.stale, "the echo has returned");
		sim_power_off(w, n, "dies");
		watch_peers(w, n, 20000);
	}
}
