/* SPDX-License-Identifier: BSD-3-Clause */
/* The adversary: a protocol that misbehaves, so that only the vote guard prevents split brain.
 *
 * The real rules run first. The adversary then falsifies their actions before the guard sees them.
 * It casts and withdraws the vote at random, asks for grants and claims survivor leases whatever the
 * election says, skips heartbeats, and ignores the rules' requests to self-fence or to kill
 * corosync. It also announces and renounces outage mode, releases its peer and fences at any time.
 * It leaves alone what doc/proof.txt lists as trusted: the results of
 * fencing, and the watchdog. The checker reports only no-split-brain in such a run. */
#include "sim.h"

static bool chance(struct sim_node *n, uint32_t per_mille)
{
	return sim_rng_chance(&n->world->rng, per_mille);
}

/* Choose how the node behaves for a while. Split brain needs casts, so they are the most likely. */
static void behavior_draw(struct sim_node *n)
{
	static const enum sim_voting choices[] = {
		SIM_ALWAYS_CASTS,    SIM_ALWAYS_CASTS,	   SIM_ALWAYS_CASTS,   SIM_ALWAYS_CASTS,
		SIM_ALWAYS_CASTS,    SIM_VOTES_HONESTLY,   SIM_VOTES_HONESTLY, SIM_NEVER_VOTES,
		SIM_VOTES_AT_RANDOM, SIM_ALWAYS_WITHDRAWS,
	};
	struct sim_world *w = n->world;
	const uint64_t longest = sim_cycles(w, chance(n, 500) ? 6 : 100);

	n->adversary.until = w->now + sim_random(w, w->interval_us / 4, longest);
	n->adversary.voting = choices[sim_random(w, 0, sizeof(choices) / sizeof(choices[0]) - 1)];
	n->adversary.claims_lease = chance(n, 100);
	n->adversary.ignores_sanctions = chance(n, 800);
	n->adversary.skips_writes = chance(n, 30);
	n->adversary.fences = w->setup.outage_mode && chance(n, 150);
	n->adversary.falsifies_outage_mode = w->setup.outage_mode && chance(n, 200);
}

static void outage_mode_falsify(struct sim_node *n, struct qd_block *b)
{
	if (chance(n, 300))
		b->ext.flags ^= QD_EXT_OUTAGE_MODE;
	if (chance(n, 300))
		b->online ^= n->d.params.nodes & ~qd_bit(n->id);
}

static void block_falsify(struct sim_node *n, struct qd_block *b)
{
	if (n->adversary.falsifies_outage_mode)
		outage_mode_falsify(n, b);
	if (n->adversary.claims_lease)
		b->ext.flags |= QD_EXT_SURVIVOR_LEASE;
	if (n->adversary.voting == SIM_VOTES_HONESTLY)
		return;
	b->ext.flags &= ~(uint32_t)QD_EXT_VOTING;
	if (n->adversary.voting == SIM_ALWAYS_CASTS || chance(n, 500))
		b->ext.flags |= QD_EXT_VOTING;
}

/* Falsify one action, and return false if it is to be dropped. In that case, undo what the rules
 * have recorded about the action. */
static bool action_falsify(struct sim_node *n, struct qd_state *s, struct qd_action *a)
{
	if (a->type == QD_ACT_VOTE)
		return n->adversary.voting == SIM_VOTES_HONESTLY;
	if (a->type == QD_ACT_WRITE && a->node == n->id) {
		block_falsify(n, &a->block);
		s->cycle.write_in_flight = !n->adversary.skips_writes;
		return !n->adversary.skips_writes;
	}
	if (!n->adversary.ignores_sanctions)
		return true;
	if (a->type == QD_ACT_SELF_FENCE) {
		s->finished = false;
		return false;
	}
	if (a->type == QD_ACT_KILL_LOCAL_COROSYNC) {
		s->vote.killed_ring = (struct qd_ring_id){ 0 };
		return false;
	}
	return true;
}

/* Request a vote after each I/O and in each new membership, without any deadline. */
static void vote_invent(struct sim_node *n, const struct qd_state *s, const struct qd_input *in,
			struct qd_actions *out)
{
	const enum sim_voting voting = n->adversary.voting;
	const bool io = in->event == QD_INPUT_CYCLE || in->event == QD_INPUT_WRITTEN;
	struct qd_action *a = &out->action[out->count];

	if (voting == SIM_VOTES_HONESTLY || voting == SIM_NEVER_VOTES)
		return;
	if (!io && qd_ring_id_equal(s->guard.vote.ring, in->cs.ring))
		return;

	/* A cast needs a read after the write of the mark, so hurry, and often wait for it. */
	if (voting == SIM_ALWAYS_CASTS && in->cs.syncing &&
	    !qd_guard_granted(&s->guard, in->now_ms) && chance(n, 900)) {
		out->want_immediate_cycle = true;
		return;
	}
	*a = (struct qd_action){ .type = QD_ACT_VOTE };
	a->vote.cast =
		voting == SIM_ALWAYS_CASTS || (voting == SIM_VOTES_AT_RANDOM && chance(n, 500));
	a->vote.good_until_ms = UINT64_MAX;
	out->count++;
}

/* Fence any peer, whether or not it is a member, and with or without the disk. */
static void fencing_invent(struct sim_node *n, const struct qd_state *s)
{
	const uint32_t id = (uint32_t)sim_random(n->world, 1, sim_regular_count(n->world));

	if (id == n->id || !qd_has(s->params.nodes, id) || n->other_fencing[id].in_progress ||
	    !chance(n, 50))
		return;

	/* That would put a fresh disk into use, although the victim will boot with the old one. */
	if (sim_by_id(n->world, id)->disk != n->disk)
		return;
	sim_fence_node_runs(n->world, n, id);
}

void sim_adversary_step(void *ctx, struct qd_state *s, const struct qd_input *in,
			struct qd_actions *out)
{
	struct sim_node *n = ctx;
	uint32_t kept = 0;

	if (n->world->now >= n->adversary.until)
		behavior_draw(n);
	qd_step_observe(s, in, out);
	if (s->finished)
		return;
	qd_step_decide(s, in, out);
	for (uint32_t i = 0; i < out->count; i++) {
		if (action_falsify(n, s, &out->action[i]))
			out->action[kept++] = out->action[i];
	}
	out->count = kept;
	if (!s->finished)
		vote_invent(n, s, in, out);
	if (!s->finished && in->tick && n->adversary.fences)
		fencing_invent(n, s);
	qd_step_enforce(s, in, out);
}
