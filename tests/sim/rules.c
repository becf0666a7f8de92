/* Rules of qdisk-rules(7) that can be looked at while they are followed, named after
 * what they are about: VOTE, L1, TWIN, STOP; and two promises, P3 and P5. */
#include "sim.h"

#define STOP_LIMIT_MS 4000u	/* then it ends by hand */
#define L1_SLACK_US 1500u	/* the alarm counts in ms, and the call takes its time */

static bool evicted(const struct sim_world *w, const struct sim_node *n)
{
	for (uint32_t i = 0; i < w->check.evicted[n->id].count && i < SIM_EVICTED; i++) {
		if (w->check.evicted[n->id].incarnation[i] == n->d.engine.state.life.incarnation)
			return true;
	}
	return false;
}

/* A master by its own word that nobody has evicted, as the last read of `n` shows it. One beat
 * after a silence may be a late write. */
static bool shows_master(const struct sim_world *w, const struct sim_node *n, const struct sim_node *other)
{
	const struct qd_slot *slot = &n->d.engine.slots[other->id - 1];

	return other != n && !other->old && !other->spare && sim_awake(other) && !other->d.engine.ended && slot->result == QD_SLOT_OK &&
	       other->d.engine.state.role == QD_STATE_MASTER && slot->block.state == QD_STATE_MASTER &&
	       slot->block.incarnation == other->d.engine.state.life.incarnation && !evicted(w, other) &&
	       n->d.engine.state.member[other->id - 1].missed == 0 &&
	       n->d.engine.state.member[other->id - 1].beating && !n->d.engine.state.member[other->id - 1].doubt;
}

/* VOTE: a 1 needs one live master, a seat in its mask, and its block in this ring. */
void sim_check_vote(struct sim_world *w, struct sim_node *n, struct qd_ring ring, bool cast)
{
	const struct qd_state *s = &n->d.engine.state;
	const struct qd_block *block = &s->member[(s->master ? s->master : n->id) - 1].block;	/* last good */
	uint32_t masters = s->role == QD_STATE_MASTER;

	if (cast && s->vote.why == QD_WHY_OUTAGE) {
		w->stats.without_disk += !n->by_promise;
		n->promised_until = w->now + 2000u * (uint64_t)s->p.t.interval_ms;
		return;
	}
	if (!cast || n->old || n->id == w->check.exempt || w->setup.without & SIM_WITHOUT_RULES)
		return;
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		masters += shows_master(w, n, &w->node[i]);
	if (s->master == 0 || masters > 1)
		sim_fail(w, "VOTE", n->id, "casts 1 without exactly one live master");
	else if (s->role != QD_STATE_MASTER && !qd_has(block->master_mask, n->id))
		sim_fail(w, "VOTE", n->id, "casts 1 without a seat in the master's mask");
	else if (s->role != QD_STATE_MASTER && block->has_ext && !qd_ring_equal(block->ext.ring, ring))
		sim_fail(w, "VOTE", n->id, "casts 1 for a master that shows another ring");
}

/* L1: from (K-1)*I of silence on a daemon withdraws its vote by itself. Without it V
 * takes the vote a little later: it counts from the last poll, not from the last beat. */
void sim_check_forgotten(struct sim_world *w, struct sim_node *n)
{
	uint64_t withdraw_ms = qd_law_withdraw_ms(&n->d.params.t);
	bool withdrawn = !n->hand.vote.cast;	/* what it asked for last, refused or not */

	if (w->setup.without & SIM_WITHOUT_RULES || n->old || w->now <= n->leased_until || n->by_promise)
		return;	/* 2011: it never withdraws */
	if (n->co.cast && sim_awake(n) && !n->hand.hung && !withdrawn && w->now - n->stirred_at >= sim_cycles(w, 1) &&
	    sim_local(n, w->now) >
		    1000 * (n->d.engine.state.life.completed_start_ms + withdraw_ms) + L1_SLACK_US)
		sim_fail(w, "L1", n->id, "corosync has to forget a vote that was not withdrawn");
}

/* P5, at each tick: who has everybody's promise is quorate in a ring that works, if that has more than half of
 * the nodes, or he leads a pair. Not while corosync has just started, or the nodes' files differ. */
void sim_check_goes_on(struct sim_world *w, struct sim_node *n)
{
	const struct qd_state *s = &n->d.engine.state;
	bool should = sim_goes_on(n) && n->co.up && !n->co.shown_quorate && !s->stop.wanted && !w->conf.changed &&
		      (s->outage.leads || 2 * (uint32_t)__builtin_popcountll(n->co.members) > sim_regular(w)) &&
		      !n->co.in_sync && sim_totem_flows(w, n) && sim_local(n, w->now) / 1000 > s->ring.first_ms + qd_forget_ms(s);

	n->inquorate_ticks = should ? n->inquorate_ticks + 1 : 0;
	if (n->inquorate_ticks > s->p.t.tko / 2)
		sim_fail(w, "P5", n->id, "has everybody's promise, and is not quorate");
}

/* P3: on a healthy disk, the winner of a partition answers within a few cycles of I/O, unless it
 * must elect a master first. */
void sim_check_answer(struct sim_world *w, struct sim_node *n)
{
	if (w->setup.kind == SIM_SPLIT && !w->goal.master_moves && w->goal.quorate >> n->index & 1 &&
	    w->now - n->co.ring_at > w->interval_us / 2)
		sim_fail(w, "P3", n->id, "the winner of a split answers late");
}

/* TWIN: only where another machine has this node's id does a daemon end for that.
 * STOP: after a clean stop the program can restart at once, which no process with an I/O out can. */
void sim_check_exit(struct sim_world *w, struct sim_node *n, int status)
{
	const struct qd_engine *e = &n->d.engine;
	bool io_out = e->phase == QD_PHASE_READING || e->writes_out > 0;
	const struct sim_node *last = &w->node[w->setup.nodes - 1];
	bool has_twin = last->spare && last->id == n->id;

	if (status == QD_EXIT_TWIN && !has_twin && n->id != w->check.exempt && !qd_has(w->check.forged, n->id))
		sim_fail(w, "TWIN", n->id, "ends for a second node with its id, and there is none");
	if (io_out && !status && qd_has_left(&e->state) &&
	    sim_local(n, w->now) / 1000 < e->state.stop.since_ms + STOP_LIMIT_MS)
		sim_fail(w, "STOP", n->id, "has left, and ends while an I/O is out");
}
