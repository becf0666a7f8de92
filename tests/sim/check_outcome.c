/* SPDX-License-Identifier: BSD-3-Clause */
/* The properties one-side-survives, switch-restart-resets-no-node and eventual-takeover of
 * doc/proof.txt. They concern what qdiskd and Pacemaker do together, in the kind "real". */
#include "sim.h"

/* A takeover that has been due for this long will not happen. The time covers a failed turn of every
 * other partition, and the fencing of four nodes one after the other. */
#define TAKEOVER_US 400000000u

/* Return true if a fence device has reported a false success in this run. */
static bool device_has_lied(const struct sim_world *w)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (w->node[i].lied_about_at)
			return true;
	}
	return false;
}

bool sim_has_one_fault(const struct sim_world *w)
{
	return w->goal.single_fault && !w->goal.link_flaps && !device_has_lied(w);
}

void sim_check_power_loss(struct sim_world *w, const struct sim_node *n)
{
	struct sim_goal *goal = &w->goal;

	goal->reset |= qd_bit(n->id);
	if ((goal->reset & goal->side) && (goal->reset & ~goal->side))
		sim_fail_unless(w, EXCEPTION(false_success, device_has_lied(w)) | goal->crossed,
				"one-side-survives", n->id,
				"both sides of one split have lost a node");
	if (goal->all_survive)
		sim_fail(w, "switch-restart-resets-no-node", n->id,
			 "is reset by a restart of the switch");
}

/* ---- eventual-takeover ---- */

static bool has_membership(const struct sim_world *w, const struct sim_node *n)
{
	return sim_totem_flows(w, n) && !n->co.syncing;
}

static bool has_disk(const struct sim_world *w, const struct sim_node *n)
{
	return sim_awake(n) && w->now - n->heartbeat_start <= sim_cycles(w, 5);
}

/* A partition that fences before it votes has its turn without quorum. */
bool sim_has_turn(const struct sim_node *n)
{
	return n->co.reported_quorate ||
	       (n->running && n->d.engine.state.vote.reason == QD_REASON_FENCE_FIRST);
}

void sim_standing_update(const struct sim_world *w, struct sim_node *n)
{
	struct sim_standing *s = &n->standing;

	if (!has_disk(w, n))
		s->diskless_at = w->now;
	if (!sim_totem_flows(w, n))
		s->stalled_at = w->now;
	if (!has_membership(w, n) || !sim_awake(n) || n->score < n->score_max)
		s->troubled_at = w->now;
	if (!has_membership(w, n))
		return;
	if (!qd_ring_id_equal(s->ring, n->co.ring)) {
		if (n->co.members & ~s->members)
			s->merged_at = n->co.ring_at;
		s->ring = n->co.ring;
		s->members = n->co.members;
		s->troubled_at = n->co.ring_at;
	}
}

bool sim_may_serve(const struct sim_world *w, const struct sim_node *n)
{
	return sim_pacemaker_has_quorum(n) && !sim_unclean_nodes(n) && has_membership(w, n);
}

/* Outage mode gives a minority no vote while it sees another node running. */
static bool is_barred(const struct sim_world *w, const struct sim_node *n)
{
	if (!n->d.params.outage_mode || 2 * qd_count(n->co.members) >= w->setup.nodes)
		return false;
	for_each_node (id, n->d.params.nodes & ~n->co.members) {
		if (has_disk(w, &w->node[id - 1]))
			return true;
	}
	return false;
}

/* Return true if the node's partition can fence, and may be quorate. Other properties cover the startup
 * wait. */
static bool could_take_over(const struct sim_world *w, const struct sim_node *n)
{
	if (is_barred(w, n))
		return false;
	return has_membership(w, n) && sim_reaches_devices(w, n) && sim_awake(n) &&
	       w->now >= n->hang_until && !n->d.engine.state.starting.awaited;
}

/* The clients are behind the gateway. */
static bool serves_clients(const struct sim_world *w, const struct sim_node *n)
{
	if (!n->pacemaker.serves || n->frozen)
		return false;
	return !w->setup.gateway_in_group_0 || sim_reaches_room(w, n, w->setup.second_room.gateway);
}

/* A DC without quorum does not stop services that are frozen. */
static bool has_taken_over(const struct sim_world *w, const struct sim_node *n)
{
	return sim_may_serve(w, n) || (n->pacemaker.serves && n->co.reported_quorate &&
				       !sim_unclean_nodes(n) && has_membership(w, n));
}

/* Return a node whose partition could take over while the services are out of reach, or NULL. */
static const struct sim_node *waiting_node(const struct sim_world *w)
{
	const struct sim_node *found = NULL;

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (has_taken_over(w, &w->node[i]) || serves_clients(w, &w->node[i]))
			return NULL;
		if (!found && could_take_over(w, &w->node[i]))
			found = &w->node[i];
	}
	return found;
}

void sim_check_takeover(struct sim_world *w)
{
	const struct sim_node *n = waiting_node(w);

	if (!n || w->now < w->goal.last_stage_at || w->goal.settled_by)
		w->goal.waits_since = w->now;
	if (n && w->now - w->goal.waits_since > TAKEOVER_US)
		sim_fail(w, "eventual-takeover", n->id,
			 "could fence and take over, but keeps waiting");
}

bool sim_outcome_is_open(const struct sim_world *w)
{
	if (w->now < w->goal.last_stage_at + sim_cycles(w, 5))
		return true;
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (w->node[i].co.up && !has_membership(w, &w->node[i]) &&
		    w->now < w->heal_at + TAKEOVER_US)
			return true;
	}
	return waiting_node(w) && w->now - w->goal.waits_since <= TAKEOVER_US + w->interval_us;
}
