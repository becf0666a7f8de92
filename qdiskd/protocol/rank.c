/* Node ranking and startup: decides whether this node runs or steps down.
 *
 * An insufficient score is relative. A node steps down only in favor of a higher-ranked running
 * node, so a heuristic that fails on all nodes does not stop the cluster. See qdisk-rules(7),
 * "Score" and "Start". */
#include "internal.h"
#include "qd_score.h"

#define NOTE_EVERY_MS 60000u

void score_take(struct qd_state *s, const struct qd_input *in)
{
	s->fitness.score = in->score;
	s->fitness.score_max = in->score_max;
	s->fitness.score_required = qd_score_required(s->p.min_score, in->score_max);
	s->fitness.enough = s->fitness.score >= s->fitness.score_required;
}

/* Caches the result for the most recent membership, since most nodes record the same one. */
struct counted {
	qd_mask members;
	bool could; /* these members can be quorate with the quorum disk's votes */
};

/* Return a node's rank, from 1 to 4; higher is better. Being in a partition that can be quorate
 * with the quorum disk outweighs a sufficient score. */
static uint32_t rank_of(const struct qd_state *s, struct counted *last, qd_mask members, bool fit)
{
	if (last->members != members) {
		last->members = members;
		last->could = node_votes(&s->p, members) + s->p.votes >= configured_quorum(&s->p);
	}
	return 1u + (last->could ? 2u : 0u) + (fit ? 1u : 0u);
}

/* Return true if the peer has missed heartbeats for more than half of the time for which ranks
 * must be stable. It may be dead although it has not timed out, so no node steps down for it. */
static bool may_be_dead(const struct qd_state *s, const struct qd_member *m)
{
	return 2 * m->missed * look_ms(m, &s->p) > s->p.score_stable_ms;
}

/* Return the rank that a peer's block shows, or 0 if the peer is not running or may be dead. */
static uint32_t rank_shown(const struct qd_state *s, struct counted *last, const struct qd_member *m)
{
	if ((!member_runs(m) && !member_live_master(m)) || may_be_dead(s, m))
		return 0;

	/* CMAN records no membership, and runs only with a sufficient score: assume the best. */
	if (!m->block.has_ext)
		return rank_of(s, last, s->p.nodes, /* fit */ true);
	return rank_of(s, last, m->block.ext.members, !(m->block.ext.flags & QD_EXT_UNFIT));
}

static void rank_set(uint32_t *rank, uint64_t *since_ms, uint32_t now, uint64_t now_ms)
{
	if (*rank != now)
		*since_ms = now_ms;
	*rank = now;
}

/* Return true if a state that began at `since_ms` has lasted long enough to act on. Two nodes
 * may notice the same failure at different times, and more so if one has a longer interval. */
static bool lasts(const struct qd_state *s, uint64_t since_ms, uint64_t now_ms)
{
	return now_ms - since_ms >=
	       s->p.score_stable_ms + 10 * (uint64_t)(s->slowest_ms - s->p.t.interval_ms);
}

/* Update the ranks of this node and of its peers. */
static void ranks_take(struct qd_state *s, uint64_t now_ms)
{
	struct counted last = { 0 }; /* an empty membership cannot be quorate */

	rank_set(&s->fitness.rank, &s->fitness.rank_ms, rank_of(s, &last, s->cs.members, s->fitness.enough), now_ms);
	s->fitness.highest = 0;
	for_each_node(id, peers(s)) {
		struct qd_member *m = member_of(s, id);

		rank_set(&m->rank, &m->rank_ms, rank_shown(s, &last, m), now_ms);
		if (m->rank > s->fitness.highest)
			s->fitness.highest = m->rank;
	}
}

/* Return true if a higher-ranked peer is running. If `lasting` is true, both ranks must also
 * have been stable for long enough. */
static bool is_outranked(const struct qd_state *s, uint64_t now_ms, bool lasting)
{
	for_each_node(id, s->fitness.highest > s->fitness.rank ? peers(s) : 0) {
		const struct qd_member *m = member_see(s, id);

		if (m->rank > s->fitness.rank &&
		    (!lasting || (lasts(s, s->fitness.rank_ms, now_ms) && lasts(s, m->rank_ms, now_ms))))
			return true;
	}
	return false;
}

static void score_note(const struct qd_state *s, enum qd_note_id id, struct qd_actions *out)
{
	note_add(out, id, s->p.node_id, s->fitness.score, (uint64_t)s->fitness.score_max << 32 | s->fitness.score_required);
}

/* Stop running, as master or otherwise, in favor of a higher-ranked node. */
static void give_way(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	score_note(s, s->fitness.enough ? QD_NOTE_OUTRANKED : QD_NOTE_SCORE_SHORT, out);
	s->fitness.outranked = true;
	s->fitness.fell_ms = s->fitness.enough ? 0 : now_ms;
	elect_withdraw(s);
	role_set(s, QD_STATE_NONE);
	s->elect.mask = 0;
}

/* Two nodes that do not know of each other could both become master. This happens if a peer
 * neither lists this node as online nor has it as a member, or if the peer sees a node that is
 * not configured here. */
bool rank_unknown(const struct qd_state *s, uint64_t now_ms)
{
	if (s->role != QD_STATE_INIT || s->role_ticks <= slow_ticks(s, qd_law_look_cycles(&s->p.t)))
		return false;
	for_each_node(id, peers(s)) {
		const struct qd_member *m = member_see(s, id);
		const struct qd_block *b = &m->block;
		/* A peer in the state "none" counts too. After losing corosync or stepping down,
		 * it resumes without repeating the startup cycles. */
		bool stays = b->state != QD_STATE_EVICTED && !(b->ext.flags & QD_EXT_LEAVING);

		if (b->has_ext && m->beating && stays && now_ms - m->beat_ms < forget_ms(s, m) &&
		    (!qd_has(b->online | b->ext.members, s->p.node_id) || b->online & ~s->p.nodes))
			return true;
	}
	return false;
}

/* Advance this node from "initializing", in which it only observes its peers, through "none" to
 * "running". A node with an insufficient score waits longer, so that a node with a sufficient
 * one has time to appear. */
static void start_step(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	if (s->role == QD_STATE_INIT && s->role_ticks > slow_ticks(s, qd_law_look_cycles(&s->p.t)) &&
	    !rank_unknown(s, now_ms)) {
		note_add(out, QD_NOTE_INITIAL_SCORE, s->p.node_id, s->fitness.score, s->fitness.score_max);
		note_add(out, QD_NOTE_INITIALIZED, s->p.node_id, 0, 0);
		role_set(s, QD_STATE_NONE);
	}
	if (s->role != QD_STATE_NONE || !cs_usable(&s->cs) || !qd_has(s->cs.members, s->p.node_id) ||
	    s->stop.wanted || s->life.was_silent)
		return;
	s->fitness.outranked = is_outranked(s, now_ms, /* lasting */ false);
	if (s->fitness.outranked ||
	    (!s->fitness.enough &&
	     (uint64_t)s->role_ticks * s->p.t.interval_ms < s->p.score_stable_ms))
		return;
	if (s->fitness.enough)
		score_note(s, QD_NOTE_SCORE_OK, out);
	s->fitness.fell_ms = 0;
	role_set(s, QD_STATE_RUN);
}

void rank_step(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	bool runs = s->role == QD_STATE_RUN || s->role == QD_STATE_MASTER;

	ranks_take(s, now_ms);
	if (s->fitness.enough)
		s->fitness.fell_ms = s->fitness.noted_ms = 0;
	if (!runs)
		start_step(s, now_ms, out);
	else if (is_outranked(s, now_ms, /* lasting */ true))
		give_way(s, now_ms, out);
	runs = s->role == QD_STATE_RUN || s->role == QD_STATE_MASTER;
	if (runs && !s->fitness.enough && !is_outranked(s, now_ms, /* lasting */ false) &&
	    (!s->fitness.noted_ms || now_ms - s->fitness.noted_ms >= NOTE_EVERY_MS)) {
		s->fitness.noted_ms = now_ms;
		score_note(s, QD_NOTE_UNFIT, out);
	}
}

/* Return true if the master provably wrote a heartbeat within the last two intervals. After slow
 * local I/O, a newly seen heartbeat may be old. For a CMAN master, only the age of the read is
 * known. */
static bool beats_now(const struct qd_state *s, const struct qd_member *m, uint64_t now_ms)
{
	const uint64_t after_ms = m->beat_after_ms ? m->beat_after_ms : s->cycle.start_ms;

	return !m->missed && now_ms - after_ms <= 2 * (uint64_t)s->p.t.interval_ms;
}

/* A reboot is justified only if a healthy master can take over. The master must have a recent
 * heartbeat and a sufficient score, and must have had its rank before this node's rank dropped.
 * Otherwise both were hit by the same failure, and the master merely recovered first. */
bool reboot_judge(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	const struct qd_member *m;

	if (!s->p.reboot || !s->fitness.fell_ms || s->master == 0 || s->master == s->p.node_id ||
	    qd_fencing_suspended(s, now_ms))
		return false;
	m = member_see(s, s->master);
	if (!beats_now(s, m, now_ms) || (m->block.has_ext && (m->block.ext.flags & QD_EXT_UNFIT)) ||
	    m->rank_ms > s->fitness.rank_ms || !lasts(s, s->fitness.fell_ms, now_ms))
		return false;
	self_fence(s, out, QD_FENCED_SCORE);
	return true;
}
