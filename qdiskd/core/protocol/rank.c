/* SPDX-License-Identifier: BSD-3-Clause */
/* Node ranking and startup: decides whether this node runs or steps down.
 *
 * An insufficient score is relative. A node steps down only in favor of a higher-ranked running
 * node, so a heuristic that fails on all nodes does not stop the cluster. Here "running" means
 * QD_STATE_RUN or QD_STATE_MASTER; a node that steps down keeps writing heartbeats in
 * QD_STATE_NONE, and may keep the vote; see keeps_vote(). These ranks are separate from the ranking
 * of partitions in qdiskd/core/protocol/partition.c. See doc/protocol.txt, "Score" and "Startup".
 */
#include "internal.h"
#include "qd_score.h"

#define LOW_SCORE_LOG_INTERVAL_MS 60000u

void score_apply(struct qd_state *s, const struct qd_input *in)
{
	s->ranking.score = in->score;
	s->ranking.score_max = in->score_max;
	s->ranking.score_required = qd_score_required(s->params.min_score, in->score_max);
	s->ranking.score_sufficient = s->ranking.score >= s->ranking.score_required;
}

/* Caches the result for the most recent membership, since most nodes record the same one. */
struct counted {
	qd_mask members;
	bool can_be_quorate; /* these members can be quorate with the quorum disk's votes */
};

/* Return a node's rank, from 1 to 4; higher is better. Being in a partition that can be quorate
 * with the quorum disk outweighs a sufficient score. */
static uint32_t rank_of(const struct qd_state *s, struct counted *last, qd_mask members,
			bool score_sufficient)
{
	if (last->members != members) {
		last->members = members;
		last->can_be_quorate = node_votes(&s->params, members) + s->params.votes >=
				       configured_quorum(&s->params);
	}
	return 1u + (last->can_be_quorate ? 2u : 0u) + (score_sufficient ? 1u : 0u);
}

/* Return true if the peer has missed heartbeats for more than half of the time for which ranks
 * must be stable. It may be dead although it has not timed out, so no node steps down for it. */
static bool may_be_dead(const struct qd_state *s, const struct qd_peer *m)
{
	return 2 * m->missed * peer_interval_ms(m, &s->params) > s->params.score_stable_ms;
}

/* Return the rank that a peer's block shows, or 0 if the peer is not running or may be dead. */
static uint32_t rank_of_peer(const struct qd_state *s, struct counted *last,
			     const struct qd_peer *m)
{
	if ((!peer_is_running(m) && !peer_is_live_master(m)) || may_be_dead(s, m))
		return 0;

	/* CMAN records no membership, and runs only with a sufficient score: assume the best. */
	if (!m->block.has_ext)
		return rank_of(s, last, s->params.nodes, /* score_sufficient */ true);
	return rank_of(s, last, m->block.ext.members, !(m->block.ext.flags & QD_EXT_SCORE_LOW));
}

static void rank_set(uint32_t *rank, uint64_t *since_ms, uint32_t now, uint64_t now_ms)
{
	if (*rank != now)
		*since_ms = now_ms;
	*rank = now;
}

/* Return true if a state that began at `since_ms` has lasted long enough to act on. Two nodes
 * may notice the same failure at different times, and more so if one has a longer interval. */
static bool is_stable(const struct qd_state *s, uint64_t since_ms, uint64_t now_ms)
{
	return now_ms - since_ms >=
	       s->params.score_stable_ms +
		       10 * (uint64_t)(s->longest_interval_ms - s->params.timings.interval_ms);
}

/* Update the ranks of this node and of its peers. */
static void ranks_update(struct qd_state *s, uint64_t now_ms)
{
	struct counted last = { 0 }; /* an empty membership cannot be quorate */

	rank_set(&s->ranking.rank, &s->ranking.rank_ms,
		 rank_of(s, &last, s->cs.members, s->ranking.score_sufficient), now_ms);
	s->ranking.highest = 0;
	for_each_node (id, peers(s)) {
		struct qd_peer *m = peer_mut(s, id);

		rank_set(&m->rank, &m->rank_ms, rank_of_peer(s, &last, m), now_ms);
		if (m->rank > s->ranking.highest)
			s->ranking.highest = m->rank;
	}
}

/* Return true if a higher-ranked peer among `nodes` is running. If `lasting` is true, both ranks must also
 * have been stable for long enough. */
static bool is_outranked(const struct qd_state *s, qd_mask nodes, uint64_t now_ms, bool lasting)
{
	for_each_node (id, s->ranking.highest > s->ranking.rank ? nodes & peers(s) : 0) {
		const struct qd_peer *m = peer_of(s, id);

		if (m->rank <= s->ranking.rank)
			continue;
		if (!lasting)
			return true;
		if (is_stable(s, s->ranking.rank_ms, now_ms) && is_stable(s, m->rank_ms, now_ms))
			return true;
	}
	return false;
}

static void score_log(const struct qd_state *s, enum qd_logmsg_id id, struct qd_actions *out)
{
	logmsg_add(out, id, s->params.node_id, s->ranking.score,
		   (uint64_t)s->ranking.score_max << 32 | s->ranking.score_required);
}

/* Stop running, as master or otherwise. */
static void running_end(struct qd_state *s)
{
	drop_bid_and_ack(s);
	role_set(s, QD_STATE_NONE);
	s->elect.quorate_set = 0;
}

/* Stop running in favor of a higher-ranked node. */
static void step_down(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	score_log(s,
		  s->ranking.score_sufficient ? QD_LOGMSG_OUTRANKED : QD_LOGMSG_SCORE_INSUFFICIENT,
		  out);
	s->ranking.outranked = true;
	s->ranking.stepped_down_ms = s->ranking.score_sufficient ? 0 : now_ms;
	running_end(s);
}

/* Two nodes that do not know of each other could both become master, because neither evaluates the
 * other's slot. Their node lists may differ in this way if a peer neither lists this node as online
 * nor has it as a member, if the peer sees a node that is not configured here, or if such a node has
 * a voting mark. */
bool node_lists_disagree(const struct qd_state *s, uint64_t now_ms)
{
	if (s->role != QD_STATE_INIT ||
	    s->role_ticks <= slowest_cycles_to_ticks(s, qd_startup_cycles(&s->params.timings)))
		return false;
	if (!qd_guard_granted(&s->guard, now_ms) &&
	    (qd_guard_conflicting_nodes(&s->guard, &s->params) & ~s->params.nodes))
		return true;
	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);
		const struct qd_block *b = &m->block;
		/* A peer in the state "none" counts too. After losing corosync or stepping down,
		 * it resumes without repeating the startup cycles. */
		bool stays = !peer_evicted(m) && !(b->ext.flags & QD_EXT_LEAVING);

		/* A block without an extension, as CMAN writes it, records no membership to
		 * compare. */
		if (!b->has_ext)
			continue;

		/* Only a peer whose daemon may still be running can become master. */
		if (!m->heartbeat_seen || !stays)
			continue;
		if (now_ms - m->last_heartbeat_ms >=
		    qd_guard_expiry_wait_ms(&s->guard, &s->params, id))
			continue;

		/* The peer may not know of this node. One that has it in its configuration may have
		 * fallen silent before it could list it. */
		if (!qd_has(b->online | b->ext.members, s->params.node_id) &&
		    (peer_still_writes(s, m) || !qd_has(b->ext.nodes, s->params.node_id)))
			return true;

		/* The peer sees a node that this node does not know of. */
		if (b->online & ~s->params.nodes)
			return true;
	}
	return false;
}

/* Advance this node from "initializing", in which it only observes its peers, through "none" to
 * "running". A node with an insufficient score waits longer, so that a node with a sufficient
 * one has time to appear. A node that has kept its vote does not wait, or its quorum would lapse. */
static void start_step(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	if (s->role == QD_STATE_INIT &&
	    s->role_ticks > slowest_cycles_to_ticks(s, qd_startup_cycles(&s->params.timings)) &&
	    !node_lists_disagree(s, now_ms)) {
		logmsg_add(out, QD_LOGMSG_INITIAL_SCORE, s->params.node_id, s->ranking.score,
			   s->ranking.score_max);
		logmsg_add(out, QD_LOGMSG_INITIALIZED, s->params.node_id, 0, 0);
		role_set(s, QD_STATE_NONE);
	}
	if (s->role != QD_STATE_NONE)
		return;

	/* A running node must be able to vote, which requires a working corosync. */
	if (!cs_usable(&s->cs) || !qd_has(s->cs.members, s->params.node_id))
		return;
	if (s->stop.wanted || s->self.heartbeat_lapsed || s->starting.awaited)
		return;
	s->ranking.outranked = is_outranked(s, peers(s), now_ms, /* lasting */ false);
	if (s->ranking.outranked)
		return;
	if (!s->ranking.score_sufficient && !s->ranking.keeps_vote &&
	    (uint64_t)s->role_ticks * s->params.timings.interval_ms < s->params.score_stable_ms)
		return;
	if (s->ranking.score_sufficient)
		score_log(s, QD_LOGMSG_SCORE_OK, out);
	s->ranking.stepped_down_ms = 0;
	role_set(s, QD_STATE_RUN);

	/* A node that has kept its vote has been following the master, and may bid at once. */
	if (s->ranking.keeps_vote)
		s->role_ticks = slowest_cycles_to_ticks(s, s->params.timings.upgrade_wait);
}

/* Return true if this node may cast the vote although it is outranked.
 *
 * Only a node that casts the vote counts it, and Pacemaker takes the quorum of a whole partition from
 * its DC. A node that yields to a fellow member therefore keeps voting, so that it does not block that
 * member. The members of a pair are quorate without the vote. */
static bool keeps_vote(const struct qd_state *s, uint64_t now_ms)
{
	if (qd_count(s->params.nodes) <= 2 || s->role != QD_STATE_NONE || !s->ranking.outranked)
		return false;
	return !s->ranking.score_sufficient &&
	       is_outranked(s, s->cs.members, now_ms, /* lasting */ false);
}

void rank_step(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	bool runs = s->role == QD_STATE_RUN || s->role == QD_STATE_MASTER;

	ranks_update(s, now_ms);
	if (s->ranking.score_sufficient)
		s->ranking.stepped_down_ms = s->ranking.logged_ms = 0;
	if (!runs)
		start_step(s, now_ms, out);
	else if (s->starting.awaited)
		running_end(s);
	else if (is_outranked(s, peers(s), now_ms, /* lasting */ true))
		step_down(s, now_ms, out);
	s->ranking.keeps_vote = keeps_vote(s, now_ms);
	runs = s->role == QD_STATE_RUN || s->role == QD_STATE_MASTER;
	if (!runs || s->ranking.score_sufficient ||
	    is_outranked(s, peers(s), now_ms, /* lasting */ false))
		return;

	/* This node keeps running despite its insufficient score, because no peer ranks higher. */
	if (!s->ranking.logged_ms || now_ms - s->ranking.logged_ms >= LOW_SCORE_LOG_INTERVAL_MS) {
		s->ranking.logged_ms = now_ms;
		score_log(s, QD_LOGMSG_SCORE_LOW_BUT_BEST, out);
	}
}

/* Return true if the master provably wrote a heartbeat within the last two intervals. After slow
 * local I/O, a newly seen heartbeat may be old. For a CMAN master, only the age of the read is
 * known. */
static bool has_recent_heartbeat(const struct qd_state *s, const struct qd_peer *m, uint64_t now_ms)
{
	const uint64_t after_ms = m->heartbeat_after_ms ? m->heartbeat_after_ms : s->cycle.start_ms;

	return !m->missed && now_ms - after_ms <= 2 * (uint64_t)s->params.timings.interval_ms;
}

/* A reboot is justified only if a healthy master can take over. */
bool score_reboot_check(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	const struct qd_peer *m;

	/* The node reboots only if it has stepped down because of its score. */
	if (!s->params.reboot || !s->ranking.stepped_down_ms)
		return false;
	if (s->master == 0 || s->master == s->params.node_id)
		return false;
	if (qd_fencing_suspended(s, now_ms))
		return false;

	/* The master must be alive and have a sufficient score. CMAN runs only with a sufficient
	 * one. */
	m = peer_of(s, s->master);
	if (!has_recent_heartbeat(s, m, now_ms))
		return false;
	if (m->block.has_ext && (m->block.ext.flags & QD_EXT_SCORE_LOW))
		return false;

	/* The master must have had its rank before this node's rank dropped. Otherwise both were
	 * hit by the same failure, and the master merely recovered first. */
	if (m->rank_ms > s->ranking.rank_ms)
		return false;

	/* Leave time for the score to recover, or for the master to notice the same failure. */
	if (!is_stable(s, s->ranking.stepped_down_ms, now_ms))
		return false;
	self_fence(s, out, QD_SELF_FENCE_SCORE);
	return true;
}
