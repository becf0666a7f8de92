/* SPDX-License-Identifier: BSD-3-Clause */
/* The failure detector: decides when a peer is dead and may be evicted and fenced.
 *
 * A peer whose heartbeats time out only loses its vote and the master role, because it may
 * merely have lost its path to the disk. It is dead if it gives no sign of life at all for too
 * long, or if it stays without the disk for path_timeout. Signs of life are a new heartbeat,
 * being part of a newly formed membership, and a liveness message. By default, a silent member is
 * left to corosync, and is dead as soon as corosync has dropped it. See doc/protocol.txt,
 * "Failure detection". */
#include "internal.h"

/* ---- Signs of life ---- */

/* The reports below are the peers' liveness messages. Any report that has just arrived shows that
 * the peer is alive now. A report that its disk has failed counts as a sign of life for as long as
 * the membership lasts. The reason is that a single dead member stops all corosync traffic, so a
 * live peer could not repeat its report, and would be declared dead as well.
 *
 * A pair has no third member, and in outage mode the verdict must come before the peer fences this node.
 * There, the report counts only for as long as corosync's traffic flows. */
void signs_of_life_update(struct qd_state *s, bool forming, uint64_t now_ms)
{
	const struct qd_corosync *cs = &s->cs;
	const bool races = qd_count(peers(s)) == 1 && qd_outage_mode_possible(s);
	const qd_mask confirmed = forming ? cs->members : cs->heard | (races ? 0 : cs->disk_failed);

	if (!cs_usable(cs))
		return;
	if (cs->round_trip_sent_ms > s->liveness.round_trip_sent_ms)
		s->liveness.round_trip_sent_ms = cs->round_trip_sent_ms;
	if (forming)
		s->liveness.last_traffic_ms = now_ms;
	else if (cs->round_trip_sent_ms > s->liveness.last_traffic_ms)
		s->liveness.last_traffic_ms = cs->round_trip_sent_ms;
	for_each_node (id, cs->members & peers(s)) {
		struct qd_peer *m = peer_mut(s, id);

		m->last_traffic_ms = s->liveness.last_traffic_ms;
		if (qd_has(confirmed, id))
			m->last_alive_ms = now_ms;
		else if (qd_has(cs->disk_failed, id) && m->last_alive_ms < m->last_traffic_ms)
			m->last_alive_ms = m->last_traffic_ms;
	}
}

/* Return the peers that write heartbeats and record a membership without this node. */
static qd_mask active_in_other_partition(const struct qd_state *s)
{
	qd_mask nodes = 0;

	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		if (!m->heartbeat_seen || m->missed > 1)
			continue;
		if (!qd_has(m->block.ext.members, s->params.node_id) && !peer_evicted(m))
			nodes |= qd_bit(id);
	}
	return nodes;
}

/* Return true if one of the peers in `elsewhere` records a membership that contains node `id`
 * and is newer than the last one that the node recorded itself. The node is then alive in that
 * partition. */
static bool seen_in_other_partition(const struct qd_state *s, qd_mask elsewhere, uint32_t id)
{
	const struct qd_status_ext *own = &peer_of(s, id)->block.ext;

	for_each_node (other, elsewhere & ~qd_bit(id)) {
		const struct qd_status_ext *ext = &peer_of(s, other)->block.ext;

		if (qd_has(ext->members, id) && ext->ring.seq > own->ring.seq)
			return true;
	}
	return false;
}

/* ---- The verdict ---- */

/* Return true if node `id` is a member and another member is failing too, without having
 * reported a disk failure. Stopped corosync traffic proves that one member is dead, but only the
 * next membership shows which one. */
static bool other_peer_also_failing(const struct qd_state *s, uint32_t id)
{
	if (!qd_has(s->cs.members, id))
		return false;
	for_each_node (other, peers(s) & s->cs.members & ~s->cs.disk_failed & ~qd_bit(id)) {
		const struct qd_peer *m = peer_of(s, other);

		if (!m->heartbeat_seen)
			continue;
		if (peer_evicted(m))
			return true;
		if (state_is_active(m->block.state) && m->missed >= 3)
			return true;
	}
	return false;
}

static uint32_t slower_interval_ms(const struct qd_state *s, const struct qd_peer *m)
{
	uint32_t peer_ms = advertised_timings(m, &s->params).interval_ms;

	return peer_ms > s->params.timings.interval_ms ? peer_ms : s->params.timings.interval_ms;
}

/* Return until when a sign of life at `heard_ms` must be assumed to have lasted. This node samples
 * the evidence from corosync once per interval, so the peer may have been alive for up to one
 * interval after the last sample. The longer of the two nodes' intervals is used, because this
 * node's own interval may only just have been shortened by a reload. */
static uint64_t evidence_valid_until_ms(const struct qd_state *s, const struct qd_peer *m,
					uint64_t heard_ms)
{
	return heard_ms > m->last_heartbeat_ms ? heard_ms + slower_interval_ms(s, m) : heard_ms;
}

/* Return the latest time at which the peer's qdiskd or its corosync may have shown a sign of life.
 * Corosync's token passes through every member, so any traffic shows that all members run. */
static uint64_t last_alive_ms(const struct qd_state *s, const struct qd_peer *m)
{
	return evidence_valid_until_ms(s, m,
				       m->last_traffic_ms > m->last_alive_ms ? m->last_traffic_ms
									     : m->last_alive_ms);
}

/* Return for how long the peer has shown neither a heartbeat nor corosync traffic. The result is
 * limited to the ticks at which this node could read the disk. Return 0 if the peer is not failing,
 * or if its silence proves nothing. */
static uint64_t silent_ms(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);
	uint64_t observed_ms = ((uint64_t)m->missed + 1) * peer_interval_ms(m, &s->params);
	uint64_t heard_ms = last_alive_ms(s, m);
	uint64_t elapsed_ms = s->cycle.start_ms > heard_ms ? s->cycle.start_ms - heard_ms : 0;

	/* An unreadable slot may hide heartbeats. */
	if (!m->readable)
		return 0;
	if (m->missed == 0)
		return 0;

	/* The peer's membership excludes this node, which would therefore not hear its messages. */
	if (!qd_has(m->block.ext.members, s->params.node_id))
		return 0;

	/* Another member may be the cause of the stopped traffic. */
	if (other_peer_also_failing(s, id))
		return 0;
	return elapsed_ms < observed_ms ? elapsed_ms : observed_ms;
}

/* Return true if the timings allow the early verdict, which declares a silent peer dead at its
 * eviction_timeout although its heartbeat_timeout has not passed. */
static bool timings_allow_early_verdict(const struct qd_state *s, const struct qd_peer *m)
{
	const struct peer_timings timings = advertised_timings(m, &s->params);

	if (timings.eviction_timeout_ms >= timings.heartbeat_timeout_ms)
		return false;

	/* The peer's eviction_timeout must span enough intervals of the slower node to prove
	 * anything. */
	return timings.eviction_timeout_ms >=
	       qd_min_eviction_timeout_ms(&s->params.timings, slower_interval_ms(s, m));
}

/* Return silent_ms(), or 0 if the early verdict must not be used, so that heartbeat_timeout
 * applies. */
static uint64_t unresponsive_ms(const struct qd_state *s, uint32_t id)
{
	/* The early verdict serves to fence a node, or to replace a master that corosync has dropped.
	 * Without fencing, nothing is gained by it while the node is a member. */
	if (!s->params.fencing && qd_has(s->cs.members, id))
		return 0;
	return timings_allow_early_verdict(s, peer_of(s, id)) ? silent_ms(s, id) : 0;
}

/* Return true if another peer that is up lists node `id` as online. */
static bool seen_by_others(const struct qd_state *s, uint32_t id)
{
	for_each_node (other, s->up & peers(s) & ~qd_bit(id)) {
		if (qd_has(peer_of(s, other)->block.online, id))
			return true;
	}
	return false;
}

bool peer_unreadable_and_absent(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (m->readable || qd_has(s->cs.members, id) || seen_by_others(s, id))
		return false;

	/* A node that has never used the disk is not fenced. */
	if (!m->block.incarnation)
		return false;
	return s->cycle.start_ms >=
	       m->read_ms + advertised_timings(m, &s->params).heartbeat_timeout_ms;
}

/* Return true if the peer has been without the disk for path_timeout, although it may be alive.
 * This does not apply to a peer that writes to the other half of a split disk. */
static bool path_timeout_expired(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	return m->timed_out &&
	       time_without_disk_ms(s, m, s->cycle.start_ms) >= s->params.path_timeout_ms &&
	       !qd_has(s->split_disk_peers, id);
}

/* Return true if the peer lacks the disk, and its services have lacked their storage for too long. */
static bool storage_is_lost(const struct qd_state *s, uint32_t id)
{
	return peer_of(s, id)->timed_out && storage_timeout_expired(s, id, s->cycle.start_ms);
}

bool has_left_for_newer_membership(const struct qd_state *s, uint32_t id)
{
	const struct qd_status_ext *ext = &peer_of(s, id)->block.ext;

	return qd_has(s->cs.members, id) && ext->ring.seq > s->cs.ring.seq &&
	       !qd_has(ext->members, s->params.node_id);
}

/* Return the timeout for a peer that may well be alive. It is vote_lifetime, unless the peer's own
 * `timeout_ms` is longer, as it can be if the peer has not advertised a shorter token timeout yet. */
static uint64_t extended_timeout_ms(const struct qd_state *s, uint64_t timeout_ms)
{
	const uint64_t lifetime_ms = qd_vote_lifetime_ms(&s->params);

	return lifetime_ms > timeout_ms ? lifetime_ms : timeout_ms;
}

/* Return true if corosync decides how long the peer may be silent. A pause that the cluster would
 * survive without a quorum disk then gets no node fenced. */
static bool left_to_corosync(const struct qd_state *s, uint32_t id)
{
	return s->params.waits_for_corosync && qd_has(s->cs.members, id);
}

/* Decide whether a peer is dead and may be evicted. Missing heartbeats are not enough, because
 * the peer may only have lost its path to the disk. */
static bool peer_is_dead(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);
	struct peer_timings timings = advertised_timings(m, &s->params);
	uint64_t timeout_ms = timings.heartbeat_timeout_ms > timings.eviction_timeout_ms
				      ? timings.heartbeat_timeout_ms
				      : timings.eviction_timeout_ms;

	if (m->missed == 0)
		return false;

	/* One dead node stops corosync traffic for the whole partition. If another peer is
	 * failing too, either may be the cause: wait long enough for a new membership. */
	if (other_peer_also_failing(s, id))
		timeout_ms = extended_timeout_ms(s, timeout_ms);

	/* If the peer's corosync still runs, only its qdiskd has failed. The node still runs its
	 * services, and its Pacemaker may be in the middle of fencing another node. It therefore
	 * gets vote_lifetime, which is also how long a daemon may go without a heartbeat before it
	 * must self-fence. */
	if (s->cycle.start_ms < last_alive_ms(s, m) + timeout_ms)
		timeout_ms = extended_timeout_ms(s, timeout_ms);

	/* Corosync drops a silent member long before vote_lifetime. If it forms no membership at all,
	 * the peer must still be fenced before its voting mark expires. */
	if (left_to_corosync(s, id))
		timeout_ms = extended_timeout_ms(s, timeout_ms);

	if (peer_evicted(m))
		return true; /* a master has already decided */

	/* Never declare a peer dead that was not seen running, or that has shut down. */
	if (!heartbeats_expected(m))
		return false;
	if (qd_fencing_suspended(s, s->cycle.start_ms))
		return false;

	/* The peer's partition may be quorate by its nodes alone and keep the peer running with
	 * liveness acks. Only this node's next membership shows whether it has lost that split. */
	if (has_left_for_newer_membership(s, id))
		return false;

	/* An unreadable slot proves nothing by itself: the peer must also be out of the membership,
	 * and no other running peer may see it. */
	if (!m->readable && (qd_has(s->cs.members, id) || seen_by_others(s, id)))
		return false;
	if (path_timeout_expired(s, id) || storage_is_lost(s, id))
		return true;
	if (qd_proven_off(s, id) && !qd_has(s->cs.members, id))
		return true;
	if (!left_to_corosync(s, id) && unresponsive_ms(s, id) >= timings.eviction_timeout_ms)
		return true;
	return m->timed_out &&
	       s->cycle.start_ms >= evidence_valid_until_ms(s, m, m->last_alive_ms) + timeout_ms;
}

bool peer_is_dead_and_dropped(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	/* The verdict is from the last tick, and an immediate cycle may have read a heartbeat since. */
	if (s->cycle.start_ms < m->last_heartbeat_ms + slower_interval_ms(s, m))
		return false;
	return m->dead && m->readable && !qd_has(s->cs.members, id);
}

/* Return true if the master will have been unresponsive for the token timeout by the end of an
 * election. The election then starts early, so that the successor can take over as soon as the
 * master is fenced or dropped, even on a slow disk. The master must also have been unresponsive for
 * longer than an election takes. */
static bool master_about_to_be_dead(const struct qd_state *s, uint32_t id)
{
	uint64_t election_ms =
		((uint64_t)s->params.timings.master_wait + 1) * s->params.timings.interval_ms;

	return unresponsive_ms(s, id) + election_ms >= peer_suspect_after_ms(s, id) &&
	       unresponsive_ms(s, id) > election_ms;
}

/* Choose the log message for a death. It names path_timeout only if the node is known to have
 * outlived its heartbeats. */
static enum qd_logmsg_id death_logmsg(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);
	const bool outlived_heartbeats = m->readable && m->last_alive_ms > m->last_heartbeat_ms;

	if (storage_is_lost(s, id))
		return QD_LOGMSG_STORAGE_TIMEOUT;
	return outlived_heartbeats && path_timeout_expired(s, id) ? QD_LOGMSG_PATH_TIMEOUT
								  : QD_LOGMSG_NODE_DEAD;
}

/* Return true if the peer's heartbeats are missing because it has shut down cleanly, although it
 * may have been unable to write its shutdown record. Such a peer is not declared dead. */
static bool has_left_cleanly(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (m->missed == 0)
		return false;

	/* Corosync reports the clean exit of the peer's daemon, or did so at an earlier tick. */
	return m->left_cleanly || qd_has(s->cs.left, id);
}

/* Return true if the peer claims to be master, but has timed out or is about to be declared
 * dead. */
static bool master_is_failing(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (!m->readable || m->block.state != QD_STATE_MASTER)
		return false;
	return m->timed_out || qd_proven_off(s, id) || master_about_to_be_dead(s, id);
}

void detect_failures(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	qd_mask elsewhere = active_in_other_partition(s);

	for_each_node (id, peers(s)) {
		struct qd_peer *m = peer_mut(s, id);
		bool dead;

		m->left_cleanly = has_left_cleanly(s, id);
		if (m->missed == 0 && !m->dead && !elsewhere)
			continue; /* the common case: the peer writes heartbeats */
		if (seen_in_other_partition(s, elsewhere, id))
			m->last_alive_ms = now_ms;

		/* Trust this master again only after two heartbeats: one may be a delayed write. */
		if (master_is_failing(s, id))
			m->heartbeats_until_trusted = 2;
		dead = peer_is_dead(s, id);
		if (dead && !m->dead) {
			/* As in CMAN, fencing is delayed by post_join_delay if a node has come up
			 * since this peer's last heartbeat, because the peer may be starting too.
			 * Otherwise it is delayed by post_fail_delay. */
			m->op.next_ms = now_ms + (s->joined_ms > m->last_heartbeat_ms
							  ? s->params.post_join_ms
							  : s->params.post_fail_ms);
			if (!peer_evicted(m))
				logmsg_add(out, death_logmsg(s, id), id,
					   now_ms - m->last_heartbeat_ms, 0);
		}
		m->dead = dead;
	}
}
