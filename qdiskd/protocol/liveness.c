/* Local liveness. Reports this node's disk state to its peers, acknowledges the liveness of
 * peers that have lost the disk, tracks how long this node is safe from eviction, and decides
 * when to pet the watchdog and when to self-fence. See qdisk-rules(7), "Death" and "Self-fence". */
#include "internal.h"

/* ---- Safety from eviction ---- */

/* Record that the peers had evidence at this time that this node was alive. */
static void known(struct qd_state *s, uint64_t at_ms)
{
	if (at_ms > s->alive.known_ms)
		s->alive.known_ms = at_ms;
}

void alive_seen(struct qd_state *s, uint64_t at_ms)
{
	s->alive.seen_ms = at_ms;
	known(s, at_ms);
}

void alive_shown(struct qd_state *s)
{
	s->alive.shown_ms = s->alive.seen_ms;
}

void alive_unseen(struct qd_state *s)
{
	if (s->alive.known_ms == s->alive.seen_ms)
		s->alive.known_ms = s->alive.shown_ms;
	known(s, s->cs.vouched_ms);
	s->alive.seen_ms = s->alive.shown_ms;
}

/* Return true if a peer outside the membership may be running. Liveness messages do not reach
 * such a peer. The state "none" without a shutdown record only means that the peer is inactive
 * for now, for example because it lost its corosync; it may have resumed since. */
static bool runs_outside(const struct qd_state *s)
{
	for_each_node(id, peers(s) & ~s->cs.members) {
		const struct qd_member *m = member_see(s, id);
		bool left = m->block.state == QD_STATE_NONE && (!m->block.has_ext || (m->block.ext.flags & QD_EXT_LEAVING));

		if (m->beating && !m->silent && !member_evicted(m) && !left)
			return true;
	}
	return false;
}

/* Peers declare a node dead after eviction_timeout without a sign of life. They check once per
 * interval, so one interval is subtracted. A heartbeat and a liveness ack are signs of life. So
 * is working corosync traffic, which would deliver this node's liveness message, provided that
 * every running peer is a member. */
uint64_t alive_until_ms(const struct qd_state *s)
{
	uint64_t i_ms = s->bound.interval_ms, sign_ms = s->alive.known_ms;

	if (cs_usable(&s->cs) && s->alive.carried_ms > sign_ms + i_ms && !runs_outside(s))
		sign_ms = s->alive.carried_ms - i_ms;
	return sign_ms + s->bound.death_ms - i_ms;
}

/* ---- Liveness messages ---- */

/* The failure is reported early, so that peers receive the report before they declare this node
 * dead. The minimum of 3.5 intervals tolerates three lost heartbeats. */
uint64_t lun_dead_after_ms(uint32_t death_ms, uint32_t interval_ms)
{
	uint64_t limit_ms = death_ms / 4, least_ms = 7 * (uint64_t)interval_ms / 2;

	return limit_ms > least_ms ? limit_ms : least_ms;
}

static bool lun_is_dead(const struct qd_state *s, uint64_t now_ms)
{
	return now_ms - (s->alive.seen_ms ? s->alive.seen_ms : s->life.start_ms) >=
	       lun_dead_after_ms((uint32_t)s->bound.death_ms, (uint32_t)s->bound.interval_ms);
}

/* Return true if a member's heartbeats have stopped or do not appear on this disk. This node
 * then probes corosync to find out whether its traffic has stopped too. */
static bool beat_missing(const struct qd_state *s)
{
	for_each_node(id, peers(s) & s->cs.members) {
		const struct qd_member *m = member_see(s, id);

		if (m->unseen_ms || (m->missed >= 2 && m->beating && state_lives(m->block.state)))
			return true;
	}
	return false;
}

uint32_t configured_quorum(const struct qd_params *p)
{
	return (node_votes(p, p->nodes) + p->votes) / 2 + 1;
}

bool ring_suffices(const struct qd_state *s)
{
	const struct qd_corosync *cs = &s->cs;
	uint32_t votes = node_votes(&s->p, cs->members);

	return cs->connected && !cs->in_sync && cs->quorate && cs->view == cs->members &&
	       qd_has(cs->members, s->p.node_id) && votes >= cs->quorum &&
	       votes >= configured_quorum(&s->p);
}

/* Return true if a node outside the membership could have one of its members fenced: a master, a
 * possible master, a bidder, or a node whose slot is unreadable and could be any of these. */
static bool rules_outside(const struct qd_state *s)
{
	for_each_node(id, peers(s) & ~s->cs.members) {
		const struct qd_member *m = member_see(s, id);

		if (!m->readable || member_live_master(m) || member_may_rule(m) || member_bids(m))
			return true;
	}
	return false;
}

/* Return the members that have lost the disk and whose liveness this node acknowledges.
 *
 * The receiver of a liveness ack keeps running and petting its watchdog, so the ack must
 * guarantee that no node is fencing it. */
static qd_mask vouch(const struct qd_state *s, bool lun_dead, uint64_t now_ms)
{
	qd_mask others = s->cs.members & peers(s), dead = s->cs.lun_dead & others, who = 0;

	if (!cs_usable(&s->cs) || !dead)
		return 0;

	/* Without the disk this node cannot see evictions. It may acknowledge only if no member
	 * has the disk and the membership is quorate by itself, so that no other partition can
	 * be. */
	if (lun_dead)
		return dead == others && ring_suffices(s) ? dead : 0;

	/* This node needs an up-to-date picture of the disk. A master in another partition does
	 * not hear the ack, which matters unless this partition is quorate by its nodes alone. */
	if (s->life.was_silent || !s->life.completed || s->role == QD_STATE_INIT ||
	    (!ring_suffices(s) && rules_outside(s)))
		return 0;
	for_each_node(id, dead) {
		const struct qd_member *m = member_see(s, id);

		if (!member_evicted(m) && path_away_ms(s, m, now_ms) < s->p.path_ms)
			who |= qd_bit(id);
	}
	return who;
}

/* Return true during a disk outage: all configured nodes were in one membership and none could
 * reach the disk. The state lasts until this node's own access returns.
 *
 * No node can then replace another by means of the disk, and the first one to regain it fences
 * the others before it takes over their services. Self-fencing is therefore unnecessary,
 * provided that fence agents are configured. */
static bool is_away(const struct qd_state *s, bool lun_dead)
{
	bool all = cs_usable(&s->cs) && !s->cs.in_sync && !(peers(s) & ~(s->cs.members & s->cs.lun_dead));

	return lun_dead && fences_by_agents(s) && (s->alive.away || (all && !s->life.was_silent));
}

/* While this node's report of a disk failure may still be in effect, which is for vote_lifetime,
 * any peer may conclude that there is an outage and pet its watchdog indefinitely. Poison-pill
 * fencing must not rely on that watchdog until the peer's second heartbeat after this period;
 * the first one may have been started too early. */
static void others_may_be_away(struct qd_state *s, bool lun_dead, uint64_t now_ms)
{
	if (lun_dead)
		s->alive.said_dead_ms = now_ms;
	if (!fences_by_agents(s) || !s->alive.said_dead_ms || now_ms - s->alive.said_dead_ms >= qd_law_counted_ms(&s->p))
		return;
	for_each_node(id, peers(s))
		member_of(s, id)->may_be_away = 2;
}

void alive_say(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	struct qd_words words = { .lun_dead = lun_is_dead(s, now_ms), .ask = beat_missing(s) };

	s->alive.away = is_away(s, words.lun_dead) || (words.lun_dead && s->outage.goes_on);
	others_may_be_away(s, words.lun_dead, now_ms);
	words.promise = s->outage.promises;
	words.vouch = words.promise ? s->outage.bound & s->cs.lun_dead : vouch(s, words.lun_dead, now_ms);
	if (words.lun_dead == s->alive.words.lun_dead && words.ask == s->alive.words.ask &&
	    words.promise == s->alive.words.promise && words.vouch == s->alive.words.vouch)
		return;
	if (s->alive.words.lun_dead && !words.lun_dead) {
		/* Until now, peers may have petted their watchdogs without this node seeing it. */
		for_each_node(id, peers(s))
			member_of(s, id)->may_pet_ms = now_ms;
	}
	s->alive.words = words;
	action_add(out, QD_ACT_SAY)->say = words;
}

/* ---- Self-fencing and the watchdog ---- */

/* Return the time at which peers stop waiting for this node's vote to expire. */
static uint64_t uncounted_ms(const struct qd_state *s)
{
	uint64_t voted_ms = s->alive.seen_ms > s->lease.voted_ms ? s->alive.seen_ms : s->lease.voted_ms;

	return voted_ms + s->bound.counted_ms;
}

/* Corosync reports the new quorum and the quorate flag separately, so they may be inconsistent
 * for a moment: allow at least one interval. Peers also keep waiting for the vote_lifetime that
 * they last read, so the old deadline remains valid. */
void alive_recount(struct qd_state *s, uint64_t now_ms)
{
	uint64_t soon_ms = now_ms + s->p.t.interval_ms;

	s->alive.recount_ms = uncounted_ms(s) > soon_ms ? uncounted_ms(s) : soon_ms;
}

/* Return the time at which a node that has had neither a heartbeat nor a liveness ack
 * self-fences, if so configured.
 *
 * The delay is vote_lifetime: peers wait that long for its vote anyway, and corosync forms a new
 * membership sooner. A shorter path_timeout reduces the delay, but not below heartbeat_timeout. */
static uint64_t forgotten_ms(const struct qd_state *s)
{
	uint64_t limit_ms = qd_law_counted_ms(&s->p), least_ms = s->bound.dead_ms;

	if (s->p.path_ms < limit_ms)
		limit_ms = s->p.path_ms;
	return s->alive.known_ms + (limit_ms > least_ms ? limit_ms : least_ms);
}

/* Return true if the view is quorate without the quorum disk by corosync's current quorum. That
 * quorum may have dropped since the last heartbeat, in which case the peers do not know of it. */
static bool quorate_by_itself(const struct qd_state *s)
{
	return s->cs.quorum && count_votes(&s->p, s->cs.view) >= s->cs.quorum;
}

/* The first condition below prevents split brain and cannot be disabled. The second one depends
 * on the configuration. */
void alive_judge(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	uint64_t now_ms = in->now_ms;

	known(s, s->cs.vouched_ms);
	if (in->event == QD_EV_WRITTEN && in->wrote == QD_IO_OK && !s->own.unreadable)
		known(s, in->write_start_ms); /* peers can read this heartbeat now */

	/* No peer depends on a node that has never written a heartbeat, and peers wait for a
	 * lease. */
	if (s->finished || !s->alive.seen_ms || lastman_rules(s, now_ms))
		return;

	/* Self-fence if the view still depends on the quorum disk vote when peers stop waiting
	 * for that vote. If only an unpublished, smaller quorum makes the view quorate, the node
	 * may keep running for as long as it is safe from eviction.
	 *
	 * Otherwise self-fence if no peer has had evidence of this node for too long, except
	 * during a disk outage. */
	if (due(s, uncounted_ms(s), now_ms) && quorate_by_device(s) &&
	    due(s, s->alive.recount_ms, now_ms) &&
	    (!quorate_by_itself(s) || due(s, alive_until_ms(s), now_ms)))
		self_fence(s, out, QD_FENCED_QUORATE);
	else if (s->p.ends_itself && !s->alive.away && due(s, forgotten_ms(s), now_ms))
		self_fence(s, out, QD_FENCED_SILENCE);
}

/* Return true if the watchdog may be petted: during a disk outage, under the survivor lease, or
 * while this node is safe from eviction. Corosync traffic alone extends that to withdraw_timeout
 * at most, because a peer may have left the membership unnoticed. */
static bool may_pet(const struct qd_state *s, uint64_t now_ms)
{
	return s->alive.away || lastman_rules(s, now_ms) ||
	       (now_ms < alive_until_ms(s) && now_ms - s->alive.known_ms < s->bound.withdraw_ms);
}

/* The watchdog's timeout counts from the last pet. If the interval has been increased, the
 * timeout still suits the old one until the new timings have been read back. Until then, the
 * watchdog is also petted between ticks, at the old interval. */
void alive_pet(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	const uint64_t now_ms = in->now_ms;
	const bool slow = s->p.t.interval_ms > s->bound.interval_ms;

	/* The first pet arms the watchdog, which must not happen before peers can see this node. */
	if (!s->p.watchdog || !s->alive.known_ms)
		return;
	if (in->event == QD_EV_CYCLE || in->event == QD_EV_WRITTEN || qd_without_disk(s) ||
	    (slow && now_ms >= s->alive.pet_ms + s->bound.interval_ms)) {
		s->alive.pet_ms = now_ms;
		if (may_pet(s, now_ms))
			action_add(out, QD_ACT_PET);
	}
	if (slow)
		(void)due(s, s->alive.pet_ms + s->bound.interval_ms, now_ms);
}
