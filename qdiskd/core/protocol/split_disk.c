/* SPDX-License-Identifier: BSD-3-Clause */
/* Detects a split quorum disk: an array whose halves have separated, or a path that leads to a
 * copy. Each side would declare the other dead, and after a network failure both would be
 * quorate.
 *
 * The symptom is a member that reports a working disk while its heartbeats do not appear here.
 * This node then withholds its vote until the heartbeats appear, the member is fenced, or its
 * daemon has ended. See doc/protocol.txt, "Split disk". */
#include "internal.h"

/* For this many consecutive ticks the peer must report a working disk. A node that was stalled
 * briefly repeats what was true before the stall. */
#define DISK_OK_TICKS 3u

static bool heartbeats_visible(const struct qd_peer *m)
{
	return m->heartbeat_seen && m->missed < 2;
}

/* Return true if the peer keeps reporting a working disk, although its heartbeats have been
 * missing for half of its heartbeat_timeout and for twice the time after which it would report a
 * failure. The time is summed over ticks with a successful read, because this node sees no
 * heartbeats while its own disk hangs. */
static bool writes_elsewhere(const struct qd_state *s, const struct qd_peer *m)
{
	struct peer_timings timings = advertised_timings(m, &s->params);
	uint64_t report_delay_ms =
		disk_failure_report_delay_ms(timings.eviction_timeout_ms, timings.interval_ms);

	return m->ticks_disk_ok >= DISK_OK_TICKS &&
	       m->unseen_ms >= timings.heartbeat_timeout_ms / 2 &&
	       m->unseen_ms >= 2 * report_delay_ms;
}

/* Return true if the peer's daemon runs in this membership and its heartbeats are missing, while
 * this node's own access to the disk is healthy. */
static bool is_unseen(const struct qd_state *s, const struct qd_peer *m, uint32_t id)
{
	if (!qd_has(s->cs.members & s->cs.daemons, id))
		return false;

	/* An unreadable slot may hide heartbeats, and an evicted peer must write none. */
	if (!m->readable || peer_evicted(m))
		return false;
	if (heartbeats_visible(m))
		return false;

	/* The missing heartbeats prove nothing if this node's own access to the disk is failing. */
	return s->self.has_heartbeat && !s->self.heartbeat_lapsed && !s->liveness.msg.disk_failed;
}

void split_disk_update(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	/* The peers' reports are current only while corosync delivers messages. */
	bool traffic_works =
		cs_usable(&s->cs) && !s->cs.syncing &&
		now_ms < s->liveness.round_trip_sent_ms + s->params.timings.interval_ms;

	for_each_node (id, peers(s)) {
		struct qd_peer *m = peer_mut(s, id);
		const bool daemon_ended = cs_usable(&s->cs) && !qd_has(s->cs.daemons, id);

		m->unseen_ms =
			is_unseen(s, m, id) ? m->unseen_ms + s->params.timings.interval_ms : 0;
		m->ticks_disk_ok = traffic_works && qd_has(s->cs.heard & ~s->cs.disk_failed, id)
					   ? m->ticks_disk_ok + 1
					   : 0;
		if (heartbeats_visible(m) || peer_fenced(m) || daemon_ended) {
			s->split_disk_peers &= ~qd_bit(id);
		} else if (!qd_has(s->split_disk_peers, id) && writes_elsewhere(s, m)) {
			s->split_disk_peers |= qd_bit(id);
			logmsg_add(out, QD_LOGMSG_SPLIT_DISK, id, 0, 0);
		}
	}
}
