/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A model of corosync's membership protocol: the simulator's totem.c, in discrete time steps. When
 * a member dies or is cut off, the token stops immediately. Once the token timeout has passed, the
 * token does not resume until a new membership has formed.
 */
#include "explore.h"

static bool totem_alive(const struct xp_node *n)
{
	return n->on && !n->frozen;
}

/* Return true if the token circulates in this node's membership. */
bool xp_token_circulates(const struct xp_run *r, uint32_t i)
{
	const struct xp_node *n = &r->w.node[i];

	if (!totem_alive(n))
		return false;
	for (uint32_t j = 0; j < r->setup.nodes; j++) {
		const struct xp_node *m = &r->w.node[j];

		if (!qd_has(n->co.members, xp_id(j)))
			continue;
		if (!totem_alive(m) || m->group != n->group || m->co.gather ||
		    !qd_ring_id_equal(m->co.ring, n->co.ring))
			return false;
	}
	return true;
}

/* Return the nodes that can now form a membership with this node, including itself. */
qd_mask xp_component(const struct xp_run *r, uint32_t i)
{
	qd_mask set = 0;

	for (uint32_t j = 0; j < r->setup.nodes; j++) {
		if (totem_alive(&r->w.node[j]) && r->w.node[j].group == r->w.node[i].group)
			set |= qd_bit(xp_id(j));
	}
	return set;
}

/*
 * Decide whether the nodes that this node can reach must, may or cannot form a new membership now.
 * The result is XP_FORM_NO for all but the lowest of these nodes, so the event is listed once.
 */
enum xp_form xp_form_due(const struct xp_run *r, uint32_t i)
{
	qd_mask set;
	uint64_t lost_at = UINT64_MAX, age;
	bool missing = false;

	if (!totem_alive(&r->w.node[i]))
		return XP_FORM_NO;
	set = xp_component(r, i);
	if (qd_lowest(set) != xp_id(i) ||
	    (r->w.node[i].co.members == set && xp_token_circulates(r, i)))
		return XP_FORM_NO;
	for (uint32_t j = 0; j < r->setup.nodes; j++) {
		const struct xp_corosync *co = &r->w.node[j].co;

		if (!qd_has(set, xp_id(j)))
			continue;
		if (!(co->members & ~set))
			continue;
		missing = true;
		if (co->lost_at < lost_at)
			lost_at = co->lost_at;
	}
	if (!missing)
		return XP_FORM_MUST;
	age = r->w.now - lost_at;
	if (age >= r->setup.token_ms + r->setup.consensus_ms)
		return XP_FORM_MUST;
	return age == r->step_ms || age == r->setup.token_ms ? XP_FORM_MAY : XP_FORM_NO;
}

static void install(struct xp_run *r, uint32_t i, struct qd_ring_id ring, qd_mask members)
{
	struct xp_corosync *co = &r->w.node[i].co;

	co->ring = ring;
	co->members = members;
	co->lost_at = 0;
	co->gather = false;
	xp_sync_start(r, i);
}

void xp_form(struct xp_run *r, uint32_t i)
{
	qd_mask set = xp_component(r, i);
	struct qd_ring_id ring = { .node_id = 1, .seq = r->w.ring_next++ };

	for (uint32_t j = 0; j < r->setup.nodes; j++) {
		if (qd_has(set, xp_id(j)))
			install(r, j, ring, set);
	}
}

void xp_corosync_start(struct xp_run *r, uint32_t i)
{
	struct qd_ring_id ring = { .node_id = 1, .seq = r->w.ring_next++ };

	memset(&r->w.node[i].co, 0, sizeof(r->w.node[i].co));
	install(r, i, ring, qd_bit(xp_id(i)));
}

/* Record for each node when the token stopped, and whether the token timeout has passed. */
void xp_totem_settle(struct xp_run *r)
{
	for (uint32_t i = 0; i < r->setup.nodes; i++) {
		struct xp_corosync *co = &r->w.node[i].co;

		if (!r->w.node[i].on)
			continue;
		if (xp_token_circulates(r, i))
			co->lost_at = 0;
		else if (co->lost_at == 0)
			co->lost_at = r->w.now;
	}
	for (uint32_t i = 0; i < r->setup.nodes; i++) {
		struct xp_corosync *co = &r->w.node[i].co;

		if (totem_alive(&r->w.node[i]) && co->lost_at &&
		    r->w.now - co->lost_at >= r->setup.token_ms)
			co->gather = true;
	}
}
