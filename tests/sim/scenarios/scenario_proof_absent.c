/* SPDX-License-Identifier: BSD-3-Clause */
/* Scenarios in which a proof of death shows that absent nodes cannot be quorate; see doc/protocol.txt,
 * "Proofs of death". The clusters are those that add-disk leaves. */
#include "../sim.h"

#define STEP_US 10000u /* how often AWAIT() checks its condition */

/* Corosync's wait, a query, a fencing and the start of the services. A round would add over 20 seconds. */
#define TAKEOVER_MS 12000u

static struct sim_setup setup_of(uint32_t nodes, bool freezes, bool notifies)
{
	struct sim_setup s = sim_real_setup(nodes, /* has_cluster_conf */ false);

	s.death_proofs = true;
	s.freezes = freezes;
	s.notifies = notifies;
	s.fence_min_ms = s.fence_max_ms = 1000;
	return s;
}

static struct sim_node *cluster_start(struct sim_world *w, struct sim_setup s, uint32_t host)
{
	sim_real_stage(w, s);
	for_each_node (id, w->node[0].d.params.nodes)
		sim_by_id(w, id)->pacemaker.serves = id == host;
	return sim_by_id(w, host);
}

static void disk_fails(struct sim_world *w)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		w->node[i].error_per_mille = 1000;
}

static uint32_t fencings_of(const struct sim_world *w, uint32_t id)
{
	return sim_stage_log_count(w, QD_LOGMSG_FENCE_START, 0, id, 0);
}

/* ---- A pair without the disk ---- */

SCENARIO(survivor_without_the_disk_needs_no_round_against_a_node_that_is_off)
{
	for (uint32_t i = 0; i < 16; i++) {
		struct sim_node *lost = cluster_start(w, setup_of(2, i & 2, i & 4), 1 + i % 2);
		const struct sim_node *survivor = &w->node[lost->index == 0];

		disk_fails(w);
		sim_stage_wait(w, i & 8 ? 60000 : 0);
		sim_power_off(w, lost, "loses power");
		sim_stage_wait(w, TAKEOVER_MS + (i & 4 ? 2000 : 0));
		EXPECT(survivor->pacemaker.serves, "the services have not moved");
		EXPECT(fencings_of(w, lost->id) == 1, "the node was not fenced once");
	}
}

SCENARIO(survivor_without_the_disk_awaits_its_round_if_the_device_says_on_or_has_lied)
{
	for (uint32_t lied = 0; lied < 2; lied++) {
		struct sim_node *lost = cluster_start(w, setup_of(2, true, false), 2);

		qd_distrust(&w->node[0].d.engine.state, 2, lied);
		w->setup.devices_say_off = lied ? qd_bit(2) : 0;
		disk_fails(w);
		sim_freeze(w, lost);
		sim_stage_wait(w, 25000);
		EXPECT(!fencings_of(w, 2), "the round was not awaited");
	}
}

/* The survivor has not read the last heartbeats, which therefore show no lie when the disk returns. */
SCENARIO(answer_off_without_the_disk_is_not_refuted_by_older_heartbeats)
{
	struct sim_node *lost = cluster_start(w, setup_of(2, true, false), 2);

	w->node[0].error_per_mille = 1000;
	sim_stage_wait(w, 10000);
	sim_power_off(w, lost, "loses power");
	AWAIT(fencings_of(w, 2), STEP_US);
	w->node[0].error_per_mille = 0;
	sim_stage_wait(w, TAKEOVER_MS);
	EXPECT(qd_devices_give_proof(&w->node[0].d.engine.state, 2), "the device counts as a liar");
}

/* ---- Larger clusters ---- */

SCENARIO(last_node_carries_on_when_corosync_crashes_on_all_others)
{
	for (uint32_t i = 0; i < 16; i++) {
		const uint32_t nodes = 3 + i / 8;
		const struct sim_node *last =
			cluster_start(w, setup_of(nodes, i & 2, i & 4), i % 2 ? 1 : nodes);

		for_each_node (id, last->d.params.nodes & ~qd_bit(last->id))
			sim_corosync_stop(w, sim_by_id(w, id), /* clean */ false);
		for (uint32_t ms = 0; ms < 2 * TAKEOVER_MS; ms += 100) {
			sim_stage_wait(w, 100);
			EXPECT(last->pacemaker.serves, "the services have stopped");
		}
		EXPECT(sim_may_serve(w, last), "the last node has not fenced the others");
	}
}

/* The first node has lost its power cords, or its only cable, and either takes its BMC with it. */
SCENARIO(last_node_switches_on_a_node_that_is_off_although_another_cannot_be_fenced)
{
	for (uint32_t i = 0; i < 8; i++) {
		struct sim_setup s = setup_of(3, i & 2, false);
		const uint32_t first = i & 4 ? 1 : 3, second = 4 - first;

		s.devices_in_group_0 = true;
		s.second_room.nodes = s.second_room.devices = qd_bit(first);
		cluster_start(w, s, 2);
		sim_by_id(w, first)->group = SIM_ROOM_GROUP;
		if (i % 2)
			sim_power_off(w, sim_by_id(w, first), "is unplugged");
		sim_totem_change(w, /* clean */ false);
		sim_stage_wait(w, 60000);
		sim_power_off(w, sim_by_id(w, second), "loses power");
		sim_stage_wait(w, TAKEOVER_MS);
		EXPECT(fencings_of(w, second) == 1, "the second node was not fenced");
		sim_boot(w, sim_by_id(w, second));
		sim_stage_wait(w, 90000);
		EXPECT(qd_has(w->node[1].co.members, second), "the majority is not back");
		EXPECT(s.freezes || w->node[1].co.reported_quorate, "the majority has no quorum");
	}
}

/* The majority runs on without the disk, and its Pacemaker fences node 4. */
SCENARIO(false_proof_for_one_node_leaves_the_lead_to_the_others)
{
	struct sim_setup s = setup_of(4, false, false);

	s.fence_min_ms = s.fence_max_ms = 5000;
	cluster_start(w, s, 1);
	w->setup.devices_say_off = w->setup.wrong_plugs = qd_bit(2);
	w->node[3].pacemaker.operation_ms = 1000;
	for (uint32_t i = 0; i < 3; i++)
		w->node[i].hang_until = SIM_NEVER;
	sim_stage_networks(w, "aaab");
	sim_stage_wait(w, 60000);
	EXPECT(fencings_of(w, 2), "the device has not been believed");
	EXPECT(!w->node[3].on && w->node[0].on && w->node[2].on, "the majority has not won");
}

SCENARIO(device_of_a_node_with_an_unreadable_slot_is_not_asked_again_and_again)
{
	cluster_start(w, setup_of(3, false, false), 1);
	w->node[0].blind = 1ull << 2 | 1ull << 3;
	sim_power_off(w, &w->node[1], "loses power");
	sim_power_off(w, &w->node[2], "loses power");
	sim_stage_wait(w, 20000);
	EXPECT(sim_stage_log_count(w, QD_LOGMSG_POWER_ASKED, 0, 0, 0) <= 2, "too many logins");
}
