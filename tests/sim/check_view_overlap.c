/* SPDX-License-Identifier: BSD-3-Clause */
/* The property bounded-view-overlap: a node does not keep reporting a quorate view while a member
 * of that view is quorate without it. doc/proof.txt defines the property. */
#include "sim.h"

/* The allowance beyond vote_lifetime, in intervals. A block must be written and read both at the
 * beginning of the wait and at its end. */
#define MARGIN_INTERVALS 6u

/* Return the longer of the two nodes' intervals, in microseconds. */
static uint64_t longer_interval(const struct sim_node *a, const struct sim_node *b)
{
	const uint32_t a_ms = a->d.params.timings.interval_ms,
		       b_ms = b->d.params.timings.interval_ms;

	return 1000u * (uint64_t)(a_ms > b_ms ? a_ms : b_ms);
}

/* Return true if the node's daemon runs, is connected to corosync, and has no delayed I/O. */
static bool daemon_works(const struct sim_world *w, const struct sim_node *n)
{
	if (!sim_awake(n) || n->is_cman || n->d.engine.ended || !n->cs_thread.cs.connected)
		return false;

	/* The daemon learns nothing from corosync until the registration of the device returns. */
	if (n->cs_thread.registering)
		return false;
	return w->now - n->heartbeat_start <= 2000u * (uint64_t)n->d.params.timings.interval_ms;
}

/* Return true if `n` reports a quorate view with `peer`, which reports one without `n`. */
static bool views_overlap(const struct sim_node *n, const struct sim_node *peer)
{
	if (!n->co.reported_quorate || !qd_has(n->co.reported_view, peer->id))
		return false;
	return peer->co.reported_quorate && !qd_has(peer->co.reported_view, n->id);
}

/* Return true if `peer` is in a membership without `n` that is entitled to take over: one with a
 * majority of the nodes, or one that has a master and in which it casts the vote. Otherwise the
 * peer's view is about to end, because `n` has rejoined it or because it is losing the vote. */
static bool peer_prevails(const struct sim_world *w, const struct sim_node *n,
			  const struct sim_node *peer)
{
	const qd_mask members = peer->co.announced_members;

	if (qd_has(members, n->id))
		return false;
	if (2 * (uint32_t)__builtin_popcountll(members) > sim_regular_count(w))
		return true;
	return peer->co.cast && qd_has(members, peer->d.engine.state.master);
}

/* Return true if `n` can read on the quorum disk what `peer` is doing. */
static bool can_observe(const struct sim_world *w, const struct sim_node *n,
			const struct sim_node *peer)
{
	const struct qd_state *s = &n->d.engine.state;

	if (!daemon_works(w, n) || !daemon_works(w, peer))
		return false;
	return qd_has(s->up, peer->id) && s->peer[peer->id - 1].missed < 2;
}

/* The views of `n` and `peer` overlap. An exception covers that until the bound has passed without one. */
static void overlap_check(struct sim_world *w, struct sim_node *n, const struct sim_node *peer)
{
	struct sim_overlap *o = &n->overlap[peer->index];
	const uint64_t now = sim_local(n, w->now);
	const uint64_t limit = 1000 * qd_vote_lifetime_ms(&n->d.params) +
			       MARGIN_INTERVALS * longer_interval(n, peer);
	const sim_exceptions exceptions =
		EXCEPTION(fencing_suspended, qd_fencing_suspended(&n->d.engine.state, now / 1000)) |
		EXCEPTION(unseen_view, !can_observe(w, n, peer)) |
		EXCEPTION(ending_view, !peer_prevails(w, n, peer));

	if (!o->since)
		*o = (struct sim_overlap){ .since = now };
	if (limit > o->limit)
		o->limit = limit;
	if (exceptions) {
		o->exceptions = exceptions;
		o->bound_since = 0;
	} else if (!o->bound_since) {
		o->bound_since = now;
	} else if (now - o->bound_since > o->limit) {
		o->exceptions = 0;
	}
	if (now - o->since > o->limit)
		sim_fail_unless(
			w, o->exceptions, "bounded-view-overlap", n->id,
			"still reports a quorate view whose members are quorate without it");
}

void sim_check_view_overlap(struct sim_world *w, struct sim_node *n)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (n->co.reported_seq == n->overlap_seq && views_overlap(n, &w->node[i]))
			overlap_check(w, n, &w->node[i]);
		else
			n->overlap[i].since = 0;
	}
	n->overlap_seq = n->co.reported_seq;
}
