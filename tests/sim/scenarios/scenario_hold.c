/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which a node restarts corosync quickly and changes sides. Most run twice, to show that
 * qdisk-hold-corosync is what prevents a split brain. See doc/proof.txt, "Views that do not need the
 * vote". */
#include "../sim.h"

typedef void story_fn(struct sim_world *w, struct sim_setup s);

static struct sim_setup setup_of(uint32_t nodes)
{
	struct sim_setup s = sim_stage_default_times(nodes);

	s.no_hold = false;
	s.outage_mode = true;
	s.fence_ok_per_mille = 0;
	return s;
}

/* The story must end with these machines quorate, and cause a split brain only without the hold. */
static void needs_the_hold(struct sim_world *w, story_fn *story, struct sim_setup s,
			   sim_set winners)
{
	s.no_hold = true;
	story(w, s);
	sim_expect_violation(w, "no-split-brain");
	s.no_hold = false;
	story(w, s);
	EXPECT(sim_all_quorate(w, winners), "the new partition has no quorum");
}

static void reboots_into(struct sim_world *w, struct sim_node *n, const char *networks)
{
	sim_power_off(w, n, "reboots");
	sim_stage_networks(w, networks);
	sim_boot(w, n);
	sim_stage_wait(w, 50000);
}

/* Start the cluster, let these machines lose the disk, and split the network. */
static void splits(struct sim_world *w, struct sim_setup s, sim_set no_disk, const char *networks)
{
	sim_stage(w, s);
	sim_stage_wait(w, 20000);
	for (uint32_t i = 0; i < s.nodes; i++)
		w->node[i].error_per_mille = no_disk >> i & 1 ? 1000 : 0;
	sim_stage_wait(w, 2000);
	sim_stage_networks(w, networks);
	sim_stage_wait(w, 30000);
}

static void half_loses_a_node_to_the_other_half(struct sim_world *w, struct sim_setup s)
{
	splits(w, s, s.few_votes ? 0 : 12, "aabb");
	reboots_into(w, &w->node[1], "abbb");
}

SCENARIO(rebooted_node_completes_a_majority_in_outage_mode_only_after_its_old_view_has_ended)
{
	needs_the_hold(w, half_loses_a_node_to_the_other_half, setup_of(4), 14);
}

/* The quorum device has one vote of five. */
SCENARIO(rebooted_node_makes_a_partition_quorate_by_nodes_only_after_its_old_view_has_ended)
{
	struct sim_setup s = setup_of(4);

	s.few_votes = true;
	s.outage_mode = false;
	needs_the_hold(w, half_loses_a_node_to_the_other_half, s, 14);
}

static void majority_loses_a_node_to_a_single_one(struct sim_world *w, struct sim_setup s)
{
	splits(w, s, 6, "abbb");
	reboots_into(w, &w->node[3], "abba");
}

SCENARIO(rebooted_member_of_a_majority_completes_a_half_only_after_its_old_view_has_ended)
{
	needs_the_hold(w, majority_loses_a_node_to_a_single_one, setup_of(4), 1);
}

/* Node 2 does not hear node 3 leave. */
static void corosync_stops_cleanly_and_changes_sides(struct sim_world *w, struct sim_setup s)
{
	splits(w, s, 7, "abb");
	sim_stage_networks(w, "abc");
	sim_corosync_stop(w, &w->node[2], /* clean */ true);
	sim_stage_wait(w, 500);
	sim_stage_networks(w, "aba");
	sim_corosync_start(w, &w->node[2]);
	sim_stage_wait(w, 50000);
}

SCENARIO(corosync_is_held_after_a_clean_stop_in_an_incomplete_membership)
{
	needs_the_hold(w, corosync_stops_cleanly_and_changes_sides, setup_of(3), 5);
}

/* Node 1 is cut off and hears no leave, so it reports all nodes as quorate for some seconds. */
SCENARIO(corosync_is_not_held_after_a_clean_stop_in_a_complete_membership)
{
	for (uint32_t nodes = 3; nodes <= 4; nodes++) {
		for (uint32_t first = 1; first < nodes; first++) {
			sim_stage(w, setup_of(nodes));
			sim_stage_wait(w, 20000);
			sim_stage_networks(w, "abbb");
			for (uint32_t i = first; i < nodes; i++)
				sim_corosync_stop(w, &w->node[i], /* clean */ true);
			for (uint32_t i = first; i < nodes; i++) {
				sim_corosync_start(w, &w->node[i]);
				EXPECT(w->node[i].co.up, "corosync is held");
			}
			sim_stage_wait(w, 50000);
			EXPECT(sim_all_quorate(w, 1) != sim_all_quorate(w, 2),
			       "not one side is quorate");
		}
	}
}

SCENARIO(corosync_of_a_pair_is_not_held)
{
	sim_stage(w, setup_of(2));
	sim_power_off(w, &w->node[1], "reboots");
	sim_stage_networks(w, "ab");
	sim_boot(w, &w->node[1]);
	EXPECT(w->node[1].co.up, "corosync is held");
	sim_stage_wait(w, 50000);
	EXPECT(sim_all_quorate(w, 1) && !sim_all_quorate(w, 2), "node 1 does not go on alone");
}
