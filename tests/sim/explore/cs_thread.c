/*
 * A model of the daemon's connection to corosync, like the simulator's cs_thread.c. The production
 * code in qdiskd/corosync/echo.c decides which votes must wait for an echo.
 */
#include "explore.h"

static bool still_quorate(const struct xp_corosync *co)
{
	return co->quorate || co->shown_quorate;
}

void xp_hand_start(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];

	xp_hand_end(r, i);
	n->cs.connected = true;
	n->cs.registered = true;
	cs_echo_begin(&n->echo, n->co.registered, n->co.in_sync);
	xp_register(r, i);
	n->notify = true;
}

/* Reset the connection's state, and drop the echoes that the old daemon still has in flight. */
void xp_hand_end(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];
	uint64_t *info = n->co.info, kept = 0;

	memset(&n->cs, 0, sizeof(n->cs));
	memset(&n->echo, 0, sizeof(n->echo));
	n->echo_back = n->waiting_incarnation = n->last_incarnation = 0;
	for (uint64_t k = 0; k < n->co.info_count; k++) {
		if (!(info[k] & XP_ECHO))
			info[kept++] = info[k];
	}
	n->co.info_count = kept;
	memset(&info[kept], 0, (XP_INFOS - kept) * sizeof(info[0]));
}

/*
 * Copy the state of in-flight votes to the engine's view, and request a notification on a change.
 */
static void proof_show(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];
	const struct cs_echo *p = &n->echo;
	struct qd_corosync *cs = &n->cs;
	bool unheard = cs_echo_unheard(p), unheard_one = cs_echo_unheard_one(p);

	n->notify = n->notify || cs->stale_one != p->stale_one || cs->stale_late != p->stale_late ||
		    cs->stale_past != p->stale_past || cs->unheard != unheard || cs->unheard_one != unheard_one;
	cs->stale_one = p->stale_one;
	cs->stale_late = p->stale_late;
	cs->stale_past = p->stale_past;
	cs->unheard = unheard;
	cs->unheard_one = unheard_one;
}

static void echo_send(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];

	if (n->echo.want && !n->cs.in_sync && xp_echo(r, i, cs_echo_next(&n->echo)))
		cs_echo_sent(&n->echo);
	proof_show(r, i);
}

/* Poll the quorum device. A cast whose validity has expired is turned into a withdrawal. */
static void vote_poll(struct xp_run *r, uint32_t i, const struct cs_vote *vote, uint64_t incarnation)
{
	struct xp_node *n = &r->w.node[i];
	bool cast = vote->cast && r->w.now <= vote->good_until_ms;
	bool accepted, same;

	xp_check_poll(r, i, incarnation, cast);
	accepted = xp_poll(r, i, vote->ring, cast);
	cs_echo_polled(&n->echo, vote, cast, accepted, r->params[i].v_ms, r->w.now, r->w.now);
	n->last_incarnation = incarnation;
	same = n->cs.polled_accepted == accepted && n->cs.polled_cast == cast &&
	       qd_ring_equal(n->cs.polled_ring, vote->ring);
	n->cs.polled_seq = vote->seq;
	n->cs.polled_accepted = accepted;
	n->cs.polled_cast = cast;
	n->cs.polled_ring = vote->ring;
	n->cs.registered = n->cs.registered && n->co.registered;
	if (same && cast)
		return;
	n->cs.polled_quorate = still_quorate(&n->co);
	n->notify = true;
}

/* Handle the engine's vote request: poll now, or leave it waiting for an echo. */
void xp_hand_call(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];
	const struct cs_vote vote = { .seq = n->call.seq, .ring = n->call.ring, .cast = n->call.cast,
				      .good_until_ms = n->call.good_until_ms };
	uint64_t incarnation = n->call.incarnation;

	memset(&n->call, 0, sizeof(n->call));
	if (cs_echo_vote(&n->echo, &vote, n->cs.in_sync, r->params[i].v_ms, r->w.now)) {
		vote_poll(r, i, &vote, incarnation);
	} else {
		n->waiting_incarnation = incarnation;
		if (cs_echo_keeps(&n->echo, r->params[i].v_ms, r->w.now))
			(void)xp_poll(r, i, vote.ring, /* cast */ false);
	}
	echo_send(r, i);
}

/* Poll the vote that was waiting for an echo, or repeat the last poll if that is needed. */
static void echo_take(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];
	struct cs_echo *p = &n->echo;
	const struct cs_vote waited = p->vote, last = p->last;

	if (n->echo_back > p->back && cs_echo_back(p, n->echo_back))
		vote_poll(r, i, &waited, n->waiting_incarnation);
	else if (p->again && r->w.now <= last.good_until_ms)
		vote_poll(r, i, &last, n->last_incarnation);
}

static void snapshot(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];
	const struct xp_corosync *co = &n->co;
	struct qd_corosync *cs = &n->cs;

	if (cs->ring.seq && !qd_ring_equal(cs->ring, co->told_ring)) {
		cs_echo_ring(&n->echo);
		cs->lun_dead = cs->promised = 0;
	}
	cs->ring = co->told_ring;
	cs->members = co->told_members;
	cs->in_sync = !qd_ring_equal(co->told_ring, co->shown_ring);
	if (!cs->in_sync)
		cs_echo_synced(&n->echo);
	cs->quorate = co->shown_quorate;
	cs->view = co->shown_view;
	cs->quorum = (r->setup.nodes + r->params[i].votes) / 2 + 1;
	cs->registered = cs->registered && co->registered;
	if (cs->polled_accepted && !cs->polled_cast)
		cs->polled_quorate = still_quorate(co);
}

void xp_hand_notify(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];

	snapshot(r, i);
	echo_take(r, i);
	echo_send(r, i);
	n->notify = false;
	qd_engine_ring(&r->engine[i]);
}

/* In the outage scenarios, deliver the members' liveness messages and record which have left. */
void xp_hand_hear(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];
	qd_mask dead = 0, promised = 0, left = n->cs.left;

	if (!r->setup.outage || !xp_awake(n) || !xp_flows(r, i) || n->co.in_sync || !qd_ring_equal(n->cs.ring, n->co.ring))
		return;
	for_each_node(id, n->co.members & ~qd_bit(xp_id(i))) {
		const struct xp_node *other = &r->w.node[id - 1];
		const struct qd_words *words = &r->engine[id - 1].state.alive.words;

		dead |= other->running && words->lun_dead ? qd_bit(id) : 0;
		promised |= other->running && words->promise && qd_has(words->vouch, xp_id(i)) ? qd_bit(id) : 0;
		left = !other->running && other->stopped ? left | qd_bit(id) : left & ~qd_bit(id);
	}
	n->notify |= dead != n->cs.lun_dead || promised != n->cs.promised || left != n->cs.left;
	n->cs.lun_dead = dead;
	n->cs.promised = promised;
	n->cs.promised_ms = UINT64_MAX;
	n->cs.left = left;
}
