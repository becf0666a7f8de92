/* The failure detector: decides when a peer is dead and may be evicted and fenced.
 *
 * A peer whose heartbeats time out only loses its vote and the master role, because it may
 * merely have lost its path to the disk. It is dead if it gives no sign of life at all for too
 * long, or if it stays without the disk for path_timeout. Signs of life are a new heartbeat,
 * being part of a newly formed membership, and a liveness message. See qdisk-rules(7), "Death". */
#include "internal.h"

/* ---- Signs of life ---- */

/* A report that a peer's disk works shows that the peer is alive now. A report that its disk has
 * failed counts for as long as the membership lasts: a single dead member stops all corosync
 * traffic, and the peer could then not repeat its report. */
void signs_take(struct qd_state *s, bool forming, uint64_t now_ms)
{
	const struct qd_corosync *cs = &s->cs;
	qd_mask say_so = forming ? cs->members : cs->lun_dead | cs->lun_well;

	if (!cs_usable(cs))
		return;
	if (cs->carried_ms > s->alive.carried_ms)
		s->alive.carried_ms = cs->carried_ms;
	if (forming)
		s->alive.ring_ms = now_ms;
	else if (cs->carried_ms > s->alive.ring_ms)
		s->alive.ring_ms = cs->carried_ms;
	for_each_node(id, cs->members & peers(s)) {
		struct qd_member *m = member_of(s, id);

		m->ring_ms = s->alive.ring_ms;
		if (qd_has(say_so, id))
			m->sign_ms = now_ms;
	}
}

/* Return the peers that write heartbeats and record a membership without this node. */
static qd_mask beating_elsewhere(const struct qd_state *s)
{
	qd_mask who = 0;

	for_each_node(id, peers(s)) {
		const struct qd_member *m = member_see(s, id);

		if (m->beating && m->missed <= 1 && !qd_has(m->block.ext.members, s->p.node_id) && !member_evicted(m))
			who |= qd_bit(id);
	}
	return who;
}

/* Return true if one of the peers in `elsewhere` records a membership that contains node `id`
 * and is newer than the last one that the node recorded itself. The node is then alive in that
 * partition. */
static bool lives_elsewhere(const struct qd_state *s, qd_mask elsewhere, uint32_t id)
{
	const struct qd_status_ext *own = &member_see(s, id)->block.ext;

	for_each_node(other, elsewhere & ~qd_bit(id)) {
		const struct qd_status_ext *ext = &member_see(s, other)->block.ext;

		if (qd_has(ext->members, id) && ext->ring.seq > own->ring.seq)
			return true;
	}
	return false;
}

/* ---- The verdict ---- */

/* Return true if node `id` is a member and another member is failing too, without having
 * reported a disk failure. Stopped corosync traffic proves that one member is dead, but only the
 * next membership shows which one. */
static bool another_misses(const struct qd_state *s, uint32_t id)
{
	if (!qd_has(s->cs.members, id))
		return false;
	for_each_node(other, peers(s) & s->cs.members & ~s->cs.lun_dead & ~qd_bit(id)) {
		const struct qd_member *m = member_see(s, other);

		if (m->beating && (member_evicted(m) || (state_lives(m->block.state) && m->missed >= 3)))
			return true;
	}
	return false;
}

static uint32_t slower_interval_ms(const struct qd_state *s, const struct qd_member *m)
{
	uint32_t its_ms = promise_of(m, &s->p).interval_ms;

	return its_ms > s->p.t.interval_ms ? its_ms : s->p.t.interval_ms;
}

/* Return until when a sign of life at `heard_ms` must be assumed to have lasted. Evidence from
 * corosync is sampled once per interval, so it counts for one more interval. The longer of the
 * two nodes' intervals is used, because the local one may have been as long as the peer's until
 * now. */
static uint64_t heard_until_ms(const struct qd_state *s, const struct qd_member *m, uint64_t heard_ms)
{
	return heard_ms > m->beat_ms ? heard_ms + slower_interval_ms(s, m) : heard_ms;
}

/* Return the latest time at which the peer's qdiskd or its corosync may have shown a sign of life.
 * Corosync's token passes through every member, so any traffic shows that all members run. */
static uint64_t last_alive_ms(const struct qd_state *s, const struct qd_member *m)
{
	return heard_until_ms(s, m, m->ring_ms > m->sign_ms ? m->ring_ms : m->sign_ms);
}

/* Return for how long the peer has shown neither a heartbeat nor corosync traffic. The result is
 * limited to the ticks at which this node could read the disk.
 *
 * Return 0 if the peer is not failing, or if the early verdict after eviction_timeout must not
 * be used, so that heartbeat_timeout applies:
 *   - fencing is disabled, or eviction_timeout is not the shorter timeout;
 *   - the slot is unreadable and may hide heartbeats;
 *   - eviction_timeout spans too few intervals of the slower node;
 *   - the peer's membership excludes this node, which would not hear its messages;
 *   - another member may be the cause of the stopped traffic. */
static uint64_t mute_ms(const struct qd_state *s, uint32_t id)
{
	const struct qd_member *m = member_see(s, id);
	struct promise its = promise_of(m, &s->p);
	uint64_t looked_ms = ((uint64_t)m->missed + 1) * look_ms(m, &s->p);
	uint64_t heard_ms = last_alive_ms(s, m);
	uint64_t mute = s->cycle.start_ms > heard_ms ? s->cycle.start_ms - heard_ms : 0;

	if (!s->p.fencing || its.death_ms >= its.dead_ms || !m->readable || m->missed == 0 ||
	    its.death_ms < qd_law_least_death_ms(&s->p.t, slower_interval_ms(s, m)) ||
	    !qd_has(m->block.ext.members, s->p.node_id) || another_misses(s, id))
		return 0;
	return mute < looked_ms ? mute : looked_ms;
}

/* Return true if another peer that is up lists this node as online. */
static bool seen_by_others(const struct qd_state *s, uint32_t id)
{
	for_each_node(other, s->up & peers(s) & ~qd_bit(id)) {
		if (qd_has(member_see(s, other)->block.online, id))
			return true;
	}
	return false;
}

/* Return true if the peer has been without the disk for path_timeout, although it may be alive.
 * This does not apply to a peer that writes to the other half of a split disk. */
static bool path_is_over(const struct qd_state *s, uint32_t id)
{
	const struct qd_member *m = member_see(s, id);

	return m->silent && path_away_ms(s, m, s->cycle.start_ms) >= s->p.path_ms && !qd_has(s->other_half, id);
}

/* Decide whether a peer is dead and may be evicted. Missing heartbeats are not enough, because
 * the peer may only have lost its path to the disk. */
static bool is_dead(const struct qd_state *s, uint32_t id)
{
	const struct qd_member *m = member_see(s, id);
	struct promise its = promise_of(m, &s->p);
	uint64_t patience_ms = its.dead_ms > its.death_ms ? its.dead_ms : its.death_ms;

	if (m->missed == 0)
		return false;

	/* One dead node stops corosync traffic for the whole partition. If another peer is
	 * failing too, either may be the cause: wait long enough for a new membership. */
	if (another_misses(s, id))
		patience_ms = qd_law_counted_ms(&s->p);

	/* If the peer's corosync still runs, only its qdiskd has failed. The node runs its services and
	 * may be fencing this node, so it gets as long as a daemon has before it must self-fence. */
	if (s->cycle.start_ms < last_alive_ms(s, m) + patience_ms)
		patience_ms = qd_law_counted_ms(&s->p);

	if (member_evicted(m))
		return true; /* a master has already decided */

	/* Never declare a peer dead that was not seen running or has shut down, or while fencing
	 * is suspended. An unreadable slot proves nothing by itself: the peer must also be out
	 * of the membership, and no other running peer may see it. */
	if (!m->beating || m->gone || !state_lives(m->block.state) ||
	    qd_fencing_suspended(s, s->cycle.start_ms) ||
	    (!m->readable && (qd_has(s->cs.members, id) || seen_by_others(s, id))))
		return false;
	if (path_is_over(s, id) || mute_ms(s, id) >= its.death_ms)
		return true;
	return m->silent && s->cycle.start_ms >= heard_until_ms(s, m, m->sign_ms) + patience_ms;
}

/* Return true if the master will be declared dead within the duration of an election. The
 * election then starts early, so that the successor can take over as soon as the master is
 * fenced. The master must also have been unresponsive for longer than an election takes. */
static bool master_fades(const struct qd_state *s, uint32_t id)
{
	uint64_t election_ms = ((uint64_t)s->p.t.master_wait + 1) * s->p.t.interval_ms;

	return mute_ms(s, id) + election_ms >= promise_of(member_see(s, id), &s->p).death_ms && mute_ms(s, id) > election_ms;
}

/* Choose the log message for a death. It names path_timeout only if the node is known to have
 * outlived its heartbeats. */
static enum qd_note_id death_note(const struct qd_state *s, uint32_t id)
{
	const struct qd_member *m = member_see(s, id);
	const bool outlived_heartbeats = m->readable && m->sign_ms > m->beat_ms;

	return outlived_heartbeats && path_is_over(s, id) ? QD_NOTE_PATH_DEAD : QD_NOTE_NODE_DEAD;
}

void deaths_judge(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	qd_mask elsewhere = beating_elsewhere(s);

	for_each_node(id, peers(s)) {
		struct qd_member *m = member_of(s, id);
		bool dead;

		/* A peer may have shut down cleanly without being able to write its shutdown
		 * record. That does not count with poison-pill fencing, because its watchdog
		 * stays armed. */
		m->gone = m->missed > 0 && !s->p.fence_lun &&
			  (m->gone || qd_has(s->cs.left, id) || (s->p.without_disk && outage_has_ended(m) && !member_fenced(m)));
		if (m->missed == 0 && !m->dead && !elsewhere)
			continue; /* the common case: the peer writes heartbeats */
		if (lives_elsewhere(s, elsewhere, id))
			m->sign_ms = now_ms;

		/* Trust this master again only after two heartbeats: one may be a delayed write. */
		if (m->readable && m->block.state == QD_STATE_MASTER && (m->silent || master_fades(s, id)))
			m->doubt = 2;
		dead = is_dead(s, id);
		if (dead && !m->dead) {
			/* If a node has come up since this peer's last heartbeat, the peer may
			 * be starting too, so the delay for joining nodes applies. */
			m->fence_next_ms = now_ms + (s->joined_ms > m->beat_ms ? s->p.post_join_ms :
										 s->p.post_fail_ms);
			if (!member_evicted(m))
				note_add(out, death_note(s, id), id, now_ms - m->beat_ms, 0);
		}
		m->dead = dead;
	}
}
