/* SPDX-License-Identifier: BSD-3-Clause */
/* Network faults for the kind "real": two-way splits, a switch that fails and returns in stages, and a link
 * between two rooms.
 *
 * Group 0 is the working switch. The gateway, the fence devices and the quorum disk are either behind it
 * or on networks of their own. A machine whose port does not forward is alone in a group. */
#include <sys/param.h>

#include "sim.h"

#define SECOND	      UINT64_C(1000000)
#define PORT_GROUP(n) (100 + 2 * (n)->index)

/* ---- The effects on a machine ---- */

static bool has_carrier(const struct sim_world *w, const struct sim_node *n)
{
	return n->group != PORT_GROUP(n) || w->now < n->link_drops_at ||
	       w->now >= n->link_returns_at;
}

static void heuristic_follows_gateway(const struct sim_world *w, struct sim_node *n, bool answers)
{
	/* This is interval * tko of the heuristic in real.c. */
	const uint64_t down_after = (w->setup.explicit_timings ? 8 : 6) * SECOND;

	if (answers && n->gateway_lost_at) {
		n->gateway_lost_at = 0;
		n->score = n->score_max;
	} else if (!answers && !n->gateway_lost_at) {
		n->gateway_lost_at = w->now;
	} else if (!answers && w->now >= n->gateway_lost_at + down_after) {
		n->score = 0;
	}
}

static void devices_follow_network(struct sim_world *w, struct sim_node *n)
{
	qd_mask lost = 0;

	for (uint32_t id = 1; id <= w->setup.nodes; id++)
		lost |= sim_reaches_device(w, n, id) ? 0 : qd_bit(id);
	if (lost != n->pacemaker.broken)
		sim_trace_add(w, n->id,
			      lost ? "loses the fence devices of %llx"
				   : "reaches the fence devices",
			      lost, 0, 0);
	n->pacemaker.broken = lost;
	n->pacemaker.device_works = true;
}

void sim_network_apply(struct sim_world *w, struct sim_node *n)
{
	const bool answers =
		w->setup.gateway_answers && (!w->setup.gateway_in_group_0 ||
					     sim_reaches_room(w, n, w->setup.second_room.gateway));
	const uint32_t carrier = has_carrier(w, n) ? 0u : QD_EXT_NO_CARRIER;
	struct sim_pacemaker *p = &n->pacemaker;

	if (carrier != (p->network & QD_EXT_NO_CARRIER))
		sim_trace_add(w, n->id, carrier ? "its link drops" : "its link is up", 0, 0, 0);
	p->network = carrier | (answers ? QD_EXT_GATEWAY_ANSWERS : QD_EXT_GATEWAY_SILENT);
	devices_follow_network(w, n);
	if (w->setup.heuristics)
		heuristic_follows_gateway(w, n, answers);
	if (w->setup.disk_in_group_0 && n->group)
		n->hang_until = MAX(n->hang_until, w->now + sim_cycles(w, 2));
	sim_agents_retry(w, n);
}

/* ---- Stages ---- */

static void plug(struct sim_world *w, struct sim_node *n, uint32_t group)
{
	n->group = group;
	sim_trace_add(w, n->id, "is plugged into network %llu", group, 0, 0);
	sim_network_apply(w, n);
}

static void port_changes(struct sim_world *w, struct sim_node *n, const struct sim_event *event)
{
	plug(w, n, event->gen);
	sim_totem_change(w, /* clean */ false);
}

static void port_changes_at(struct sim_world *w, const struct sim_node *n, uint64_t at,
			    uint32_t group)
{
	w->goal.last_stage_at = MAX(w->goal.last_stage_at, at);
	sim_push(w, at, SIM_EV_UNDO, n->index, SIM_F_SWITCH_FAILS, group);
}

/* ---- The faults ---- */

/* Cut off `n` and perhaps further machines. A single one may have lost its cable. */
static void two_way_split(struct sim_world *w, struct sim_node *n)
{
	const qd_mask all = n->d.params.nodes;
	qd_mask side = all;

	while (side == all)
		side = qd_bit(n->id) | sim_plan_random(w, 0, all);
	n->link_drops_at =
		side == qd_bit(n->id) && sim_rng_chance(&w->plan, 500) ? w->now : SIM_NEVER;
	n->link_returns_at = SIM_NEVER;
	for_each_node (id, side)
		plug(w, sim_by_id(w, id), PORT_GROUP(n));
	sim_totem_change(w, /* clean */ false);
	w->goal.side = w->goal.single_fault ? side : 0;
}

/* Stop all traffic, and return when the switch could forward again. Unless it hangs, each link drops
 * before corosync splits, and is back when the switch has booted. A firmware upgrade takes minutes. */
static uint64_t switch_stops(struct sim_world *w, bool hangs)
{
	const uint64_t split = 1000 * ((uint64_t)w->setup.token_ms + w->setup.consensus_ms);
	const uint64_t longest = sim_rng_chance(&w->plan, 60) ? 600 * SECOND : 4 * split;
	const uint64_t booted_at = w->now + split + sim_plan_random(w, 0, longest);
	const uint64_t latest = sim_rng_chance(&w->plan, 500) ? split * 2 / 3 : 0;

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		struct sim_node *n = &w->node[i];

		n->link_drops_at = hangs ? SIM_NEVER : w->now + sim_plan_random(w, 0, latest);
		n->link_returns_at = booted_at + sim_plan_random(w, 0, 2 * SECOND);
		plug(w, n, PORT_GROUP(n));
	}
	sim_totem_change(w, /* clean */ false);
	return booted_at + sim_plan_random(w, 2 * SECOND, 30 * SECOND);
}

/* All ports forward again at the same time. */
static void switch_restart(struct sim_world *w, struct sim_node *n)
{
	const uint64_t forwards_at = switch_stops(w, /* hangs */ false);

	(void)n;
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		port_changes_at(w, &w->node[i], forwards_at, 0);
	w->goal.all_survive = w->goal.single_fault && w->setup.devices_in_group_0 &&
			      w->setup.gateway_in_group_0 && !w->setup.disk_in_group_0;
}

/* Let all ports forward for a moment, at some time before they return for good. */
static void switch_blinks(struct sim_world *w, uint64_t forwards_at)
{
	const uint64_t from = sim_plan_random(w, w->now, forwards_at - 2 * SECOND);
	const uint64_t until = from + sim_plan_random(w, SECOND / 2, 2 * SECOND);

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		port_changes_at(w, &w->node[i], from, 0);
		port_changes_at(w, &w->node[i], until, PORT_GROUP(&w->node[i]));
	}
}

/* The switch may hang with its links up, or blink. Its ports return one by one, that of the fence
 * devices may be late, and that of `n` may stay dead, with or without carrier. */
static void switch_fails(struct sim_world *w, struct sim_node *n)
{
	const uint64_t forwards_at = switch_stops(w, /* hangs */ sim_rng_chance(&w->plan, 300));
	const uint64_t apart = sim_plan_random(w, 0, 20 * SECOND);
	const bool port_dies = sim_rng_chance(&w->plan, 500);

	if (sim_rng_chance(&w->plan, 200))
		switch_blinks(w, forwards_at);
	if (sim_rng_chance(&w->plan, 300))
		w->devices_return_at = forwards_at + sim_plan_random(w, 0, 90 * SECOND);
	w->goal.last_stage_at = MAX(w->goal.last_stage_at, w->devices_return_at);
	if (port_dies && sim_rng_chance(&w->plan, 700))
		n->link_returns_at = SIM_NEVER;
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (i != n->index || !port_dies)
			port_changes_at(w, &w->node[i], forwards_at + sim_plan_random(w, 0, apart),
					0);
	}
}

static void room_link_set(struct sim_world *w, bool up)
{
	for_each_node (id, w->setup.second_room.nodes)
		plug(w, &w->node[id - 1], up ? 0 : SIM_ROOM_GROUP);
	sim_totem_change(w, /* clean */ false);
}

static void room_link_changes(struct sim_world *w, struct sim_node *n,
			      const struct sim_event *event)
{
	(void)n;
	room_link_set(w, /* up */ event->gen != 0);
}

/* The link between the rooms fails, may flap, and returns. Each flap is a further split, which the other
 * side may win. */
static void room_link_fails(struct sim_world *w, struct sim_node *n)
{
	const uint64_t flaps = sim_rng_chance(&w->plan, 400) ? sim_plan_random(w, 1, 3) : 0;
	uint64_t at = w->now + sim_plan_random(w, 5 * SECOND, (flaps ? 60 : 180) * SECOND);

	room_link_set(w, /* up */ false);
	for (uint64_t i = 0; i <= 2 * flaps; i++) {
		const bool up = i % 2 == 0;

		w->goal.last_stage_at = MAX(w->goal.last_stage_at, at);
		sim_push(w, at, SIM_EV_UNDO, n->index, SIM_F_ROOM_LINK, up);
		at += sim_plan_random(w, SECOND / 2, (up ? 10 : 40) * SECOND);
	}
	w->goal.link_flaps = flaps > 0;
	w->goal.side = w->goal.single_fault && !flaps ? w->setup.second_room.nodes : 0;
}

const struct sim_fault_row sim_switch_faults[SIM_F_COUNT] = {
	[SIM_F_TWO_WAY_SPLIT] = { "two-way split", two_way_split, NULL },
	[SIM_F_SWITCH_RESTART] = { "switch restarts", switch_restart, NULL },
	[SIM_F_SWITCH_FAILS] = { "switch fails", switch_fails, port_changes },
	[SIM_F_ROOM_LINK] = { "room link fails", room_link_fails, room_link_changes },
};
