/* A model of the daemon's corosync thread (qdiskd/corosync/thread.c). The thread takes requests
 * from a mailbox that holds one vote, keeps a snapshot of corosync's state, and wakes the engine
 * when something relevant has changed. */
#include "corosync/state.h"
#include "sim.h"

static void wake_up(struct sim_world *w, struct sim_node *n)
{
	if (n->hand.notify_out)
		return;
	n->hand.notify_out = true;
	sim_push(w, w->now + sim_dice(w, 20, 250), SIM_EV_NOTIFY, n->index, 0, n->life);
}

/* Return true if corosync is quorate, internally or in what it has reported. */
static bool still_quorate(const struct sim_node *n)
{
	return n->co.quorate || n->co.shown_quorate;
}

/* Schedule an attempt to register the quorum device, if it should be registered and is not. */
static void register_later(struct sim_world *w, struct sim_node *n, uint64_t after)
{
	if (n->hand.connect_out || (n->hand.unregister && !n->hand.registering) ||
	    (n->hand.cs.connected && n->hand.cs.registered))
		return;
	n->hand.connect_out = true;
	sim_push(w, w->now + after, SIM_EV_CONNECT, n->index, 0, n->life);
}

static void proof_show(struct sim_node *n)
{
	n->hand.cs.stale_one = n->hand.echo.stale_one;
	n->hand.cs.stale_late = n->hand.echo.stale_late;
	n->hand.cs.stale_past = n->hand.echo.stale_past;
	n->hand.cs.unheard = cs_echo_unheard(&n->hand.echo);
	n->hand.cs.unheard_one = cs_echo_unheard_one(&n->hand.echo);
	n->hand.cs.unheard_late = n->hand.echo.unheard_late;
}

static void snapshot(struct sim_node *n)
{
	struct qd_corosync *cs = &n->hand.cs;
	const struct sim_corosync *co = &n->co;

	if (cs->ring.seq && !qd_ring_equal(cs->ring, co->told_ring)) {
		cs_echo_ring(&n->hand.echo);
		n->hand.kill = 0;
	}
	if (!qd_ring_equal(cs->ring, co->told_ring))
		ring_words_ring(&n->hand.ring_words, co->told_ring);
	if (co->told_ring.seq == co->shown_seq)
		cs_echo_synced(&n->hand.echo);
	cs->ring = co->told_ring;
	cs->members = co->told_members;
	cs->in_sync = co->told_ring.seq != co->shown_seq;
	cs->quorate = co->shown_quorate;
	cs->view = co->shown_view;
	cs->quorum = n->co.quorum;
	cs->registered = cs->registered && co->registered;
	proof_show(n);
	if (cs->polled_accepted && !cs->polled_cast)
		cs->polled_quorate = still_quorate(n);
}

void sim_hand_start(struct sim_world *w, struct sim_node *n)
{
	memset(&n->hand, 0, sizeof(n->hand));
	register_later(w, n, sim_dice(w, 500, 20000));
}

/* Corosync has exited, and the votes that it counted are gone. */
void sim_hand_lost(struct sim_world *w, struct sim_node *n)
{
	cs_state_reset(&n->hand.cs);
	n->hand.cs.ended = true;
	n->hand.vote_waits = n->hand.hung = n->hand.registering = false;
	memset(&n->hand.echo, 0, sizeof(n->hand.echo));
	n->hand.echo_back = 0;
	n->hand.kill = 0;
	wake_up(w, n);
	register_later(w, n, 1000000);
}

/* Registration needs a circulating token. While the token is lost, the call blocks, and so does
 * every request behind it. */
static void register_call(struct sim_world *w, struct sim_node *n)
{
	struct sim_hand *hand = &n->hand;

	hand->cs.registered = sim_vote_register(w, n);
	if (hand->registering && hand->cs.registered) {
		hand->registering = hand->hung = false;
		if (hand->vote_waits || hand->unregister)
			sim_hand_ring(w, n);
	} else if (!hand->registering && !hand->cs.registered) {
		hand->registering = hand->hung = true;
		hand->hung_since_ms = sim_local(n, w->now) / 1000;
	}
	if (hand->registering)
		register_later(w, n, 2000);
}

void sim_hand_connect(struct sim_world *w, struct sim_node *n)
{
	n->hand.connect_out = false;
	if (!n->co.up || n->co.frozen) {
		register_later(w, n, n->hand.registering ? 2000 : 1000000);
		return;
	}
	if (!n->hand.cs.connected) {
		cs_echo_begin(&n->hand.echo, n->co.registered, n->co.told_ring.seq != n->co.shown_seq);
		if (n->co.registered && n->hand.past.cast_ms)
			cs_echo_inherit(&n->hand.echo, n->hand.past.ring);
		n->hand.past.cast_ms = 0;
		sim_cpg_begin(n);
	}
	n->hand.cs.connected = true;
	n->hand.cs.ended = false;
	if (n->hand.registering || !n->hand.unregister)
		register_call(w, n);
	wake_up(w, n);
}

/* Called for each change that corosync reports to its clients. */
void sim_hand_changed(struct sim_world *w, struct sim_node *n)
{
	if (n->running && n->hand.cs.connected)
		wake_up(w, n);
}

void sim_hand_notify(struct sim_world *w, struct sim_node *n)
{
	n->hand.notify_out = false;
	if (n->hand.cs.connected && !n->hand.hung) {
		snapshot(n);
		register_later(w, n, 100000);
		if (n->hand.echo.want)
			sim_hand_ring(w, n);
	}
	qd_engine_ring(&n->d.engine);
}

/* ---- The mailbox ---- */

void sim_hand_ring(struct sim_world *w, struct sim_node *n)
{
	if (n->hand.call_out)
		return;
	n->hand.call_out = true;
	sim_push(w, w->now + sim_dice(w, 30, 300), SIM_EV_CALL, n->index, 0, n->life);
}

static void vote_answer(struct sim_world *w, struct sim_node *n, bool cast, bool accepted)
{
	struct qd_corosync *cs = &n->hand.cs;
	bool same = cs->polled_accepted == accepted && cs->polled_cast == cast &&
		    qd_ring_equal(cs->polled_ring, n->hand.inside.ring);

	cs->polled_seq = n->hand.inside.seq;
	cs->polled_accepted = accepted;
	cs->polled_cast = cast;
	cs->polled_ring = n->hand.inside.ring;
	cs->registered = cs->registered && n->co.registered;
	register_later(w, n, 100000);
	if (same && cast)
		return;
	cs->polled_quorate = still_quorate(n);
	wake_up(w, n);
}

static void polled(struct sim_node *n, bool accepted, uint64_t now_ms)
{
	const struct cs_vote vote = { .seq = n->hand.inside.seq, .ring = n->hand.inside.ring,
				      .cast = n->hand.inside.cast,
				      .good_until_ms = n->hand.inside.good_until_ms };

	cs_echo_polled(&n->hand.echo, &vote, vote.cast, accepted, n->count.v_ms, now_ms,
		       sim_local(n, n->world->now) / 1000);
	if (accepted && n->hand.cs.in_sync)
		sim_vote_rename(n->world, n);
}

/* Select a vote that has waited for an echo or that must be repeated. */
static void inside_set(struct sim_hand *hand, const struct cs_vote *vote)
{
	hand->inside.seq = vote->seq;
	hand->inside.ring = vote->ring;
	hand->inside.cast = vote->cast;
	hand->inside.good_until_ms = vote->good_until_ms;
}

static void vote_poll(struct sim_world *w, struct sim_node *n)
{
	uint64_t now_ms = sim_local(n, w->now) / 1000;
	bool accepted;

	if (now_ms > n->hand.inside.good_until_ms && !(w->setup.lies & SIM_LIE_VOTE))
		n->hand.inside.cast = false;
	if (n->co.frozen) {	/* the call blocks, and is executed when corosync resumes */
		n->hand.hung = true;
		n->hand.hung_since_ms = now_ms;
		return;
	}
	sim_check_poll(w, n, n->hand.inside.incarnation, n->hand.inside.cast);
	accepted = sim_vote_poll(w, n, n->hand.inside.ring, n->hand.inside.cast);
	polled(n, accepted, now_ms);
	vote_answer(w, n, n->hand.inside.cast, accepted);
}

/* Poll the newly requested vote, or one that has waited for an echo or must be repeated, as
 * qdiskd/corosync/thread.c does. */
static void vote_take(struct sim_world *w, struct sim_node *n)
{
	struct sim_hand *hand = &n->hand;
	bool proven = hand->echo_back > hand->echo.back && cs_echo_back(&hand->echo, hand->echo_back);
	const struct cs_vote vote = { .seq = hand->vote.seq, .ring = hand->vote.ring, .cast = hand->vote.cast,
				      .good_until_ms = hand->vote.good_until_ms };

	if (!hand->vote_waits) {
		if (proven) {
			inside_set(hand, &hand->echo.vote);
			hand->inside.incarnation = hand->waiting_incarnation;
		} else if (hand->echo.again && sim_local(n, w->now) / 1000 <= hand->echo.last.good_until_ms) {
			inside_set(hand, &hand->echo.last);	/* same incarnation as `current` */
		} else {
			return;
		}
		vote_poll(w, n);
		return;
	}
	hand->vote_waits = false;
	hand->waiting_incarnation = hand->vote.incarnation;
	if (!cs_echo_vote(&hand->echo, &vote, proven || hand->cs.in_sync, n->count.v_ms,
			  sim_local(n, w->now) / 1000)) {
		if (cs_echo_keeps(&hand->echo, n->count.v_ms, sim_local(n, w->now) / 1000) && !n->co.frozen)
			(void)sim_vote_poll(w, n, hand->vote.ring, /* cast */ false);
		return;
	}
	hand->inside = hand->vote;
	vote_poll(w, n);
}

static void kill_take(struct sim_world *w, struct sim_node *n)
{
	if (!n->hand.kill || n->hand.echo.back < n->hand.kill_after)
		return;
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		if (qd_has(n->hand.kill, id))
			sim_push(w, w->now + 1000, SIM_EV_KILL, n->index, id, n->co.next_gen);
	}
	n->hand.kill = 0;
}

static void echo_send(struct sim_world *w, struct sim_node *n)
{
	if (!n->hand.echo.want || n->hand.cs.in_sync)
		return;
	if (sim_vote_echo(w, n, cs_echo_next(&n->hand.echo))) {
		cs_echo_sent(&n->hand.echo);
		return;
	}
	n->hand.call_out = true;
	sim_push(w, w->now + 5000, SIM_EV_CALL, n->index, 0, n->life);
}

void sim_hand_echo(struct sim_world *w, struct sim_node *n, uint32_t life, uint64_t number)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		struct qd_corosync *cs = &w->node[i].hand.cs;

		if (!(n->co.machines >> i & 1) || !cs->connected)
			continue;
		cs->daemons |= qd_bit(n->id);
		cs->heard |= qd_bit(n->id);
		cs->left &= ~qd_bit(n->id);
		cs->other_lun &= ~qd_bit(n->id);
		cs->other_lun |= w->node[i].disk != n->disk ? qd_bit(n->id) : 0;
	}
	if (n->life != life || !n->running)
		return;
	n->hand.echo_back = number;
	sim_hand_ring(w, n);
}

void sim_hand_kill(struct sim_world *w, struct sim_node *n, uint32_t victim)
{
	n->hand.kill |= qd_bit(victim);
	n->hand.kill_after = cs_echo_next(&n->hand.echo);
	n->hand.echo.want = true;
	sim_hand_ring(w, n);
}

void sim_hand_call(struct sim_world *w, struct sim_node *n)
{
	struct sim_hand *hand = &n->hand;
	const struct qd_corosync before = hand->cs;

	hand->call_out = false;
	if (hand->hung)
		return;
	if (hand->cs.connected) {
		snapshot(n);
		vote_take(w, n);
		kill_take(w, n);
	} else {
		hand->vote_waits = false;	/* dropped */
	}
	if (!hand->hung && hand->unregister && !hand->unregistered && !n->co.frozen) {
		hand->unregistered = true;
		hand->cs.registered = false;
		if (n->co.up)
			sim_vote_unregister(w, n);
		wake_up(w, n);
	}
	if (hand->cs.connected && !hand->hung) {
		echo_send(w, n);
		sim_cpg_work(w, n);
	}
	proof_show(n);
	if (hand->cs.stale_one != before.stale_one || hand->cs.stale_past != before.stale_past ||
	    hand->cs.stale_late != before.stale_late ||
	    hand->cs.unheard_late != before.unheard_late || hand->cs.unheard != before.unheard || hand->cs.unheard_one != before.unheard_one)
		wake_up(w, n);
}

/* Corosync resumes and executes the blocked call, however late that is. */
void sim_hand_go(struct sim_world *w, struct sim_node *n)
{
	struct sim_hand *hand = &n->hand;
	bool accepted;

	if (!hand->hung || hand->registering || n->frozen || n->co.frozen)
		return;
	hand->hung = false;
	hand->gone_on = w->now;
	accepted = sim_vote_poll(w, n, hand->inside.ring, hand->inside.cast);
	if (!n->running)
		return;
	polled(n, accepted, n->hand.hung_since_ms);
	vote_answer(w, n, hand->inside.cast, accepted);
	sim_hand_ring(w, n);	/* the thread resumes too */
}
