/* Detects a split quorum disk: an array whose halves have separated, or a path that leads to a
 * copy. Each side would declare the other dead, and after a network failure both would be
 * quorate.
 *
 * The symptom is a member that reports a working disk while its heartbeats do not appear here.
 * This node then withholds its vote until the heartbeats appear, the member is fenced, or its
 * daemon has ended. See qdisk-rules(7), "Nodes that count otherwise". */
#include "internal.h"

/* For this many consecutive ticks the peer must report a working disk. A node that was stalled
 * briefly repeats what was true before the stall. */
#define WELL_TICKS 3u

static bool beats_here(const struct qd_member *m)
{
	return m->beating && m->missed < 2;
}

/* Return true if the peer keeps reporting a working disk, although its heartbeats have been
 * missing for half of its heartbeat_timeout and for twice the time after which it would report a
 * failure. The time is summed over ticks with a successful read, because this node sees no
 * heartbeats while its own disk hangs. */
static bool writes_elsewhere(const struct qd_state *s, const struct qd_member *m)
{
	struct promise its = promise_of(m, &s->p);
	uint64_t its_ms = lun_dead_after_ms(its.death_ms, its.interval_ms);

	return m->ticks_disk_ok >= WELL_TICKS &&
	       m->unseen_ms >= its.dead_ms / 2 && m->unseen_ms >= 2 * its_ms;
}

/* Return true if the peer's daemon runs in this membership and its heartbeats are missing, while
 * this node's own access to the disk is healthy. */
static bool is_unseen(const struct qd_state *s, const struct qd_member *m, uint32_t id)
{
	return qd_has(s->cs.members & s->cs.daemons, id) && m->readable && !member_evicted(m) &&
	       !beats_here(m) && s->life.completed && !s->life.was_silent &&
	       !s->alive.words.lun_dead;
}

void split_disk_look(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	/* The peers' reports are current only while corosync delivers messages. */
	bool ring_works = cs_usable(&s->cs) && !s->cs.in_sync &&
			  now_ms < s->alive.carried_ms + s->p.t.interval_ms;

	for_each_node(id, peers(s)) {
		struct qd_member *m = member_of(s, id);

		m->unseen_ms = is_unseen(s, m, id) ? m->unseen_ms + s->p.t.interval_ms : 0;
		m->ticks_disk_ok =
			ring_works && qd_has(s->cs.lun_well, id) ? m->ticks_disk_ok + 1 : 0;
		if (beats_here(m) || member_fenced(m) ||
		    (cs_usable(&s->cs) && !qd_has(s->cs.daemons, id))) {
			s->other_half &= ~qd_bit(id);
		} else if (!qd_has(s->other_half, id) && writes_elsewhere(s, m)) {
			s->other_half |= qd_bit(id);
			note_add(out, QD_NOTE_OTHER_HALF, id, 0, 0);
		}
	}
}
