/* Fencing decisions: which peers this node may fence, when it retries, and what a result means.
 *
 * The daemon runs the fence agents on QD_ACT_FENCE and reports the result. Poison-pill fencing
 * needs no agent and is implemented here: it consists of waiting until the victim's watchdog
 * must have fired. See qdisk-rules(7), "Fencing" and "Fencing over the LUN". */
#include "internal.h"

#define FENCE_PAUSE_MIN_MS 1000u
#define FENCE_PAUSE_MAX_MS 60000u

/* ---- When to fence ---- */

/* Return true if every peer that holds back this node's bid is dead. If a live peer does so too,
 * its partition may be quorate, and this node must not fence. */
static bool only_the_dead_hold_me(const struct qd_state *s, uint64_t now_ms)
{
	for_each_node(id, peers(s)) {
		if (holds_bid(s, id, now_ms) && !member_see(s, id)->dead && !lastman_gone(s, id, now_ms))
			return false;
	}
	return true;
}

/* Return true if the peer can be fenced, and its fencing is neither done nor in progress. */
static bool fence_is_open(const struct qd_state *s, const struct qd_member *m)
{
	return (s->p.fencing || m->fence_wanted) && m->known && !m->fencing && !m->fence_undefined &&
	       !member_fenced(m) && !member_locked(m);
}

/* Return true if this node must start to fence the peer now.
 *
 * A quorate master fences evicted peers and those that it was asked to fence. A bidder that has
 * won the election fences the dead peers that hold back its bid, because success ends that wait. */
static bool fence_due(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	const struct qd_member *m = member_see(s, id);
	bool rules = s->role == QD_STATE_MASTER;

	if (rules ? !m->fence_wanted && !member_evicted(m) : !elect_won_but_held(s))
		return false;
	if (!fence_is_open(s, m))
		return false;

	/* Unless fencing was requested, the peer must have been seen running or have left a
	 * survivor lease behind, any delay must be over, and fencing must not be suspended. */
	if (!m->fence_wanted && ((!m->beating && !lastman_gone(s, id, now_ms)) ||
				 now_ms < m->fence_next_ms || qd_fencing_suspended(s, now_ms)))
		return false;
	return rules ? s->cs.connected && s->cs.quorate :
		       holds_bid(s, id, now_ms) && only_the_dead_hold_me(s, now_ms);
}

/* Return the delay before the next attempt. It doubles with each attempt, up to the maximum. */
static uint64_t fence_pause_ms(uint32_t attempts)
{
	/* The count is 0 if it was reset while the attempt was in progress. */
	uint32_t doublings = attempts < 1 ? 0 : attempts < 10 ? attempts - 1 : 9;
	uint64_t pause = (uint64_t)FENCE_PAUSE_MIN_MS << doublings;

	return pause < FENCE_PAUSE_MAX_MS ? pause : FENCE_PAUSE_MAX_MS;
}

/* ---- Results ---- */

/* Apply the result of a fencing operation on the peer's current incarnation. */
static void result_take(struct qd_state *s, uint32_t id, enum qd_fence_result result,
			const struct qd_input *in, struct qd_actions *out)
{
	struct qd_member *m = member_of(s, id);

	s->fenced.victim = id;
	s->fenced.result = result;
	s->fenced.wall_s = in->wall_s;
	s->fenced.ms = in->now_ms;

	/* A peer that was fenced on request may not have been evicted yet; see
	 * eviction_requested(). */
	m->evict_next_tick = m->fence_wanted && !member_evicted(m) &&
			     (result == QD_FENCE_SUCCESS || result == QD_FENCE_LOCKED);
	m->fencing = m->fencing_lun = m->fence_wanted = m->fence_wanted_lun = false;
	switch (result) {
	case QD_FENCE_SUCCESS:
		member_is_off(s, id);
		outage_ended(s, id);
		m->fenced = true;
		m->lied = false;
		m->fenced_incarnation = m->block.incarnation;
		note_add(out, QD_NOTE_FENCE_OK, id, 0, 0);
		break;
	case QD_FENCE_LOCKED:
		m->locked_incarnation = m->block.incarnation;
		note_add(out, QD_NOTE_FENCE_LOCKED, id, 0, 0);
		break;
	case QD_FENCE_UNDEFINED:
		m->fence_undefined = true;
		note_add(out, QD_NOTE_FENCE_UNDEFINED, id, 0, 0);
		break;
	case QD_FENCE_NONE:
	case QD_FENCE_FAILED:
		s->partition.fence_failures += qd_has(s->partition.separated, id);
		m->fence_next_ms = in->now_ms + fence_pause_ms(m->fence_attempts);
		note_add(out, QD_NOTE_FENCE_FAILED, id, fence_pause_ms(m->fence_attempts), 0);
		break;
	}
}

void fence_ended(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	const struct qd_member *m;

	if (!qd_has(peers(s), in->fenced_node))
		return;
	m = member_see(s, in->fenced_node);
	if (m->known && m->block.incarnation == in->fenced_incarnation) {
		result_take(s, in->fenced_node, in->fenced, in, out);
		return;
	}

	/* The peer has a new incarnation, to which the result does not apply. Only record it. */
	s->fenced.victim = in->fenced_node;
	s->fenced.result = in->fenced;
	s->fenced.wall_s = in->wall_s;
	s->fenced.ms = in->now_ms;
}

void fence_disproved(struct qd_state *s, uint32_t id, uint64_t now_ms, struct qd_actions *out)
{
	struct qd_member *m = member_of(s, id);

	m->fenced = false;
	m->lied = true;
	m->ended_incarnation = 0;
	note_add(out, QD_NOTE_FENCE_LIED, id, 0, 0);

	/* Retry immediately after the first attempt, and with the usual delay after later ones. */
	if (m->fence_attempts > 1)
		m->fence_next_ms = now_ms + fence_pause_ms(m->fence_attempts - 1);
}

/* ---- Poison-pill fencing ---- */

/* Return true if the peer's watchdog is certain to reset it. Its last heartbeat must record an
 * armed watchdog, and none of the following may apply:
 *   - it may have shut down, and disarmed the watchdog, while its slot was unreadable;
 *   - it may assume a disk outage, during which it keeps petting the watchdog;
 *   - its daemon has ended and may have been in outage mode, which the slot would not record. */
static bool surely_armed(const struct qd_member *m)
{
	return m->armed_ms && !m->may_have_left && !m->may_be_away &&
	       !(outage_has_ended(m) && (m->block.ext.flags & QD_EXT_MAY_GO_ON));
}

/* Return how long, by the local clock, the peer can survive its last sign of life.
 *
 * The watchdog's timeout alone is not enough, because the peer keeps petting for up to
 * eviction_timeout. If its membership excludes this node, its partition may have seen later
 * signs of life, so heartbeat_timeout is used instead. The peer's clock may be slower by 1 part
 * in 2 * tko. A survivor lease adds its duration.
 *
 * Example with interval 200 ms, tko 32, token 3000 ms and a watchdog timeout of 4000 ms, in
 * local time since the last sign of life:
 *   - 2844 ms: the last pet, at 2800 ms by the peer's clock;
 *   - 6907 ms: the watchdog fires, 4000 ms later by the peer's clock;
 *   - 7110 ms: this wait ends, (4000 + 3000) * (1 + 1/64). */
static uint64_t lun_wait_ms(const struct qd_state *s, const struct qd_member *m)
{
	struct promise its = promise_of(m, &s->p);
	uint64_t pets_ms = its.dead_ms;

	if (qd_has(m->block.ext.members, s->p.node_id) && its.death_ms < its.dead_ms)
		pets_ms = its.death_ms;
	return qd_law_drift_ms(&s->p.t, m->armed_ms + pets_ms) + lastman_wait_ms(s, &m->block);
}

/* Return the start of that wait: the latest time at which the peer may have had reason to keep
 * petting its watchdog. */
static uint64_t last_pet_counts_from_ms(const struct qd_member *m)
{
	uint64_t sign_ms = m->sign_ms > m->ring_ms ? m->sign_ms : m->ring_ms;

	return sign_ms > m->may_pet_ms ? sign_ms : m->may_pet_ms;
}

/* Return true if the peer's watchdog must have reset it. `read_ms` is the start of a read that
 * showed no new heartbeat.
 *
 * There is no certainty while this node reports its own disk as failed, because that report may
 * allow the peer to keep petting; see qdiskd/protocol/liveness.c. */
static bool lun_certain(const struct qd_state *s, const struct qd_member *m, uint64_t read_ms)
{
	return !s->alive.words.lun_dead && m->readable && surely_armed(m) &&
	       read_ms >= last_pet_counts_from_ms(m) + lun_wait_ms(s, m);
}

/* Advance poison-pill fencing at a tick. Give up if the watchdog cannot be relied on; that
 * counts as a failure if fence agents can be tried next. Success is never reported for a peer
 * that holds this node's promise, because a peer in outage mode keeps petting its watchdog. */
static void lun_wait(struct qd_state *s, uint32_t id, const struct qd_input *in, struct qd_actions *out)
{
	const struct qd_member *m = member_see(s, id);

	if (!m->armed_ms || m->may_be_away || (m->may_have_left && m->readable)) {
		note_add(out, QD_NOTE_FENCE_UNARMED, id, 0, 0);
		result_take(s, id, fences_by_agents(s) ? QD_FENCE_FAILED : QD_FENCE_UNDEFINED, in, out);
	} else if (lun_certain(s, m, in->cycle_start_ms) && !qd_has(qd_outage_bound(s), id)) {
		result_take(s, id, QD_FENCE_SUCCESS, in, out);
	}
}

/* ---- Starting and advancing an operation ---- */

static void fence_start(struct qd_state *s, uint32_t id, struct qd_actions *out)
{
	struct qd_member *m = member_of(s, id);
	struct qd_action *a;

	m->fencing = true;
	m->fencing_lun = s->p.fence_lun || m->fence_wanted_lun;
	m->fence_attempts++;
	note_add(out, QD_NOTE_FENCE_START, id, m->fence_attempts, 0);
	if (m->fencing_lun)
		return;
	a = action_add(out, QD_ACT_FENCE);
	a->node = id;
	a->incarnation = m->block.incarnation;
}

void fence_by_agent(struct qd_state *s, uint32_t id, struct qd_actions *out)
{
	if (!s->p.fence_lun && fence_is_open(s, member_see(s, id)))
		fence_start(s, id, out);
}

void evict_fence(struct qd_state *s, uint32_t id, const struct qd_input *in, struct qd_actions *out)
{
	struct qd_member *m = member_of(s, id);

	/* Cancel the wait if a reload has switched to another means of fencing. */
	if (m->fencing_lun && !s->p.fence_lun && !m->fence_wanted_lun)
		m->fencing = m->fencing_lun = false;

	/* Cancel it too if another node may be master, because that node may send liveness acks. */
	if (m->fencing_lun && s->role != QD_STATE_MASTER && !s->elect.bidding)
		m->fencing = m->fencing_lun = false;
	if (fence_due(s, id, in->now_ms) && !s->life.was_silent && !s->stop.wanted)
		fence_start(s, id, out);
	if (m->fencing_lun)
		lun_wait(s, id, in, out);
	if (s->role != QD_STATE_MASTER)
		m->fence_wanted = false; /* a request lapses with the master role */
}

/* ---- Fencing on request ---- */

enum qd_fence_answer qd_fence_ask(const struct qd_state *s, uint32_t id, bool lun)
{
	const struct qd_member *m;

	if (!qd_has(s->p.nodes, id))
		return QD_ASK_NO_SUCH_NODE;
	if (id == s->p.node_id)
		return QD_ASK_MYSELF;
	m = member_see(s, id);

	/* The eviction is a safeguard against a false success. Without the disk it cannot be
	 * written, and Pacemaker must not wait for it. */
	if (m->evict_next_tick && !s->alive.words.lun_dead)
		return QD_ASK_RUNS;
	if (member_fenced(m) && m->known)
		return QD_ASK_DONE;
	if (member_locked(m) && !lun)
		return QD_ASK_LOCKED;
	if (!s->p.fencing && !lun)
		return QD_ASK_OFF;
	if (m->fence_wanted || (m->fencing && (m->fencing_lun || !lun)))
		return QD_ASK_RUNS;

	/* Outage mode has no master, so any quorate node may fence. */
	if (qd_without_disk(s) && !lun)
		return !s->cs.quorate || s->stop.wanted ? QD_ASK_NO_QUORUM : m->fence_undefined ? QD_ASK_UNDEFINED : QD_ASK_MAY;
	if (s->role != QD_STATE_MASTER)
		return s->master == 0 ? QD_ASK_NO_MASTER :
		       member_evicted(m) ? QD_ASK_MASTER_DOES : QD_ASK_NOT_MASTER;
	if (s->life.was_silent || s->stop.wanted || !s->cs.connected || !s->cs.quorate)
		return QD_ASK_NO_QUORUM;
	if (!m->known)
		return QD_ASK_UNSEEN;
	if ((lun || s->p.fence_lun) && !surely_armed(m))
		return QD_ASK_UNARMED;
	if (m->fence_undefined && !lun)
		return QD_ASK_UNDEFINED;
	return QD_ASK_MAY;
}

void fence_requested(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	struct qd_member *m;

	if (qd_fence_ask(s, in->fenced_node, in->fence_lun) != QD_ASK_MAY)
		return;
	m = member_of(s, in->fenced_node);
	m->fence_wanted = true;
	m->fence_wanted_lun = in->fence_lun;
	m->fence_undefined = false;

	/* A poison pill must also stop a node that is only fabric-fenced. */
	m->locked_incarnation = 0;

	/* If an agent is already running, wait for the watchdog in parallel. */
	m->fencing_lun = m->fencing && in->fence_lun;
	note_add(out, QD_NOTE_FENCE_WANTED, in->fenced_node, 0, 0);
}

bool qd_fence_still_beats(const struct qd_state *s, uint32_t id)
{
	const struct qd_member *m = member_see(s, id);

	if (qd_without_disk(s))
		return qd_has(s->cs.members, id);
	return m->known && m->block.incarnation && (!m->tick_known || m->missed <= member_limit(m, &s->p));
}
