/* SPDX-License-Identifier: BSD-3-Clause */
/* A model of the daemon's corosync thread (qdiskd/io/corosync/thread.c). The thread takes requests
 * from a mailbox that holds one vote, keeps a snapshot of corosync's state, and wakes the engine
 * when something relevant has changed. */
#include "io/corosync/state.h"
#include <sys/param.h>

#include "sim.h"

static void wake_up(struct sim_world *w, struct sim_node *n)
{
	if (n->cs_thread.notify_scheduled)
		return;
	n->cs_thread.notify_scheduled = true;
	sim_push(w, w->now + sim_random(w, 20, 250), SIM_EV_NOTIFY, n->index, 0, n->daemon_gen);
}

/* Return true if corosync is quorate, internally or in what it has reported. */
static bool still_quorate(const struct sim_node *n)
{
	return n->co.quorate || n->co.reported_quorate;
}

/* Schedule an attempt to register the quorum device, if it should be registered and is not. */
static void register_later(struct sim_world *w, struct sim_node *n, uint64_t after)
{
	if (n->cs_thread.connect_scheduled ||
	    (n->cs_thread.unregister && !n->cs_thread.registering) ||
	    (n->cs_thread.cs.connected && n->cs_thread.cs.registered))
		return;
	n->cs_thread.connect_scheduled = true;
	sim_push(w, w->now + after, SIM_EV_CONNECT, n->index, 0, n->daemon_gen);
}

static void echo_state_copy(struct sim_node *n)
{
	n->cs_thread.cs.stale_cast = n->cs_thread.echo.stale_cast;
	n->cs_thread.cs.stale_cast_inherited = n->cs_thread.echo.stale_past;
	n->cs_thread.cs.vote_in_flight = cs_echo_vote_in_flight(&n->cs_thread.echo);
	n->cs_thread.cs.cast_in_flight = cs_echo_cast_in_flight(&n->cs_thread.echo);
	n->cs_thread.cs.late_cast_in_flight = n->cs_thread.echo.late_in_flight;
}

static void snapshot(struct sim_node *n)
{
	struct qd_corosync *cs = &n->cs_thread.cs;
	const struct sim_corosync *co = &n->co;

	if (cs->ring.seq && !qd_ring_id_equal(cs->ring, co->announced_ring)) {
		cs_echo_new_membership(&n->cs_thread.echo);
		n->cs_thread.kill = 0;
	}
	if (!qd_ring_id_equal(cs->ring, co->announced_ring)) {
		liveness_msg_new_membership(&n->cs_thread.liveness_state, co->announced_ring);
		cs->membership_count += MAX(co->announced_count - n->cs_thread.announced_count, 1);
	}
	n->cs_thread.announced_count = co->announced_count;
	if (co->announced_ring.seq == co->reported_seq)
		cs_echo_synced(&n->cs_thread.echo);
	cs->ring = co->announced_ring;
	cs->members = co->announced_members;
	cs->syncing = co->announced_ring.seq != co->reported_seq;
	cs->quorate = co->reported_quorate;
	cs->view = co->reported_view;
	cs->quorum = n->co.quorum;
	cs->registered = cs->registered && co->registered;
	echo_state_copy(n);
	if (cs->polled_accepted && !cs->polled_cast)
		cs->polled_quorate = still_quorate(n);
}

void sim_cs_thread_start(struct sim_world *w, struct sim_node *n)
{
	memset(&n->cs_thread, 0, sizeof(n->cs_thread));
	register_later(w, n, sim_random(w, 500, 20000));
}

/* Corosync has exited, and the votes that it counted are gone. */
void sim_cs_thread_lost(struct sim_world *w, struct sim_node *n)
{
	cs_state_reset(&n->cs_thread.cs);
	n->cs_thread.cs.process_exited = true;
	n->cs_thread.vote_waits = n->cs_thread.hung = n->cs_thread.registering = false;
	memset(&n->cs_thread.echo, 0, sizeof(n->cs_thread.echo));
	n->cs_thread.echo_back = 0;
	n->cs_thread.kill = 0;
	wake_up(w, n);
	register_later(w, n, 1000000);
}

/* Registration needs a circulating token. While the token is lost, the call blocks, and so does
 * every request behind it. */
static void register_call(struct sim_world *w, struct sim_node *n)
{
	struct sim_cs_thread *thread = &n->cs_thread;

	thread->cs.registered = sim_vote_register(w, n);
	if (thread->registering && thread->cs.registered) {
		thread->registering = thread->hung = false;
		if (thread->vote_waits || thread->unregister)
			sim_cs_thread_wake(w, n);
	} else if (!thread->registering && !thread->cs.registered) {
		thread->registering = thread->hung = true;
		thread->hung_since_ms = sim_local(n, w->now) / 1000;
	}
	if (thread->registering)
		register_later(w, n, 2000);
}

void sim_cs_thread_connect(struct sim_world *w, struct sim_node *n)
{
	n->cs_thread.connect_scheduled = false;
	if (!n->co.up || n->co.frozen) {
		register_later(w, n, n->cs_thread.registering ? 2000 : 1000000);
		return;
	}
	if (!n->cs_thread.cs.connected) {
		cs_echo_begin(&n->cs_thread.echo, n->co.registered,
			      n->co.announced_ring.seq != n->co.reported_seq);
		if (n->votes_settled)
			cs_echo_inherit_settled(&n->cs_thread.echo);
		sim_cpg_begin(n);
	}
	n->cs_thread.cs.connected = true;
	n->cs_thread.cs.instance = n->co_gen;
	n->cs_thread.cs.process_exited = false;
	if (n->cs_thread.registering || !n->cs_thread.unregister)
		register_call(w, n);
	wake_up(w, n);
}

/* Called for each change that corosync reports to its clients. */
void sim_cs_thread_changed(struct sim_world *w, struct sim_node *n)
{
	if (n->running && n->cs_thread.cs.connected)
		wake_up(w, n);
}

void sim_cs_thread_notify(struct sim_world *w, struct sim_node *n)
{
	n->cs_thread.notify_scheduled = false;
	if (n->cs_thread.cs.connected && !n->cs_thread.hung) {
		snapshot(n);
		register_later(w, n, 100000);
		if (n->cs_thread.echo.want)
			sim_cs_thread_wake(w, n);
	}
	qd_engine_corosync_changed(&n->d.engine);
}

/* ---- The mailbox ---- */

void sim_cs_thread_wake(struct sim_world *w, struct sim_node *n)
{
	if (n->cs_thread.run_scheduled)
		return;
	n->cs_thread.run_scheduled = true;
	sim_push(w, w->now + sim_random(w, 30, 300), SIM_EV_CALL, n->index, 0, n->daemon_gen);
}

static void vote_answer(struct sim_world *w, struct sim_node *n, bool cast, bool accepted)
{
	struct qd_corosync *cs = &n->cs_thread.cs;
	bool same = cs->polled_accepted == accepted && cs->polled_cast == cast &&
		    qd_ring_id_equal(cs->polled_ring, n->cs_thread.current.ring);

	cs->polled_seq = n->cs_thread.current.seq;
	cs->polled_accepted = accepted;
	cs->polled_cast = cast;
	cs->polled_ring = n->cs_thread.current.ring;
	cs->registered = cs->registered && n->co.registered;
	register_later(w, n, 100000);
	if (same && cast)
		return;
	cs->polled_quorate = still_quorate(n);
	wake_up(w, n);
}

static void polled(struct sim_node *n, bool accepted, uint64_t now_ms)
{
	const struct cs_vote vote = { .seq = n->cs_thread.current.seq,
				      .ring = n->cs_thread.current.ring,
				      .cast = n->cs_thread.current.cast,
				      .good_until_ms = n->cs_thread.current.good_until_ms };

	cs_echo_polled(&n->cs_thread.echo, &vote, vote.cast, accepted, n->count.device_timeout_ms,
		       now_ms, sim_local(n, n->world->now) / 1000);
	if (accepted && n->cs_thread.cs.syncing)
		sim_vote_rename(n->world, n);
}

/* Select a vote that has waited for an echo or that must be repeated. */
static void current_set(struct sim_cs_thread *thread, const struct cs_vote *vote)
{
	thread->current.seq = vote->seq;
	thread->current.ring = vote->ring;
	thread->current.cast = vote->cast;
	thread->current.good_until_ms = vote->good_until_ms;
}

static void vote_poll(struct sim_world *w, struct sim_node *n)
{
	uint64_t now_ms = sim_local(n, w->now) / 1000;
	bool accepted;

	if (now_ms > n->cs_thread.current.good_until_ms && !(w->setup.defects & SIM_DEFECT_VOTE))
		n->cs_thread.current.cast = false;
	n->votes_settled = false;
	if (n->co.frozen) { /* the call blocks, and is executed when corosync resumes */
		n->cs_thread.hung = true;
		n->cs_thread.hung_since_ms = now_ms;
		return;
	}
	sim_check_poll(w, n, n->cs_thread.current.incarnation, n->cs_thread.current.cast);
	accepted = sim_vote_poll(w, n, n->cs_thread.current.ring, n->cs_thread.current.cast);
	polled(n, accepted, now_ms);
	vote_answer(w, n, n->cs_thread.current.cast, accepted);
}

/* Poll the newly requested vote, or one that has waited for an echo or must be repeated, as
 * qdiskd/io/corosync/thread.c does. */
static void vote_take(struct sim_world *w, struct sim_node *n)
{
	struct sim_cs_thread *thread = &n->cs_thread;
	bool proven = thread->echo_back > thread->echo.returned &&
		      cs_echo_returned(&thread->echo, thread->echo_back);
	const struct cs_vote vote = { .seq = thread->vote.seq,
				      .ring = thread->vote.ring,
				      .cast = thread->vote.cast,
				      .good_until_ms = thread->vote.good_until_ms };

	if (!thread->vote_waits) {
		if (proven) {
			current_set(thread, &thread->echo.vote);
			thread->current.incarnation = thread->waiting_incarnation;
		} else if (thread->echo.repoll &&
			   sim_local(n, w->now) / 1000 <= thread->echo.last.good_until_ms) {
			current_set(thread, &thread->echo.last); /* same incarnation as `current` */
		} else {
			return;
		}
		vote_poll(w, n);
		return;
	}
	thread->vote_waits = false;
	thread->waiting_incarnation = thread->vote.incarnation;
	if (!cs_echo_vote(&thread->echo, &vote, proven || thread->cs.syncing,
			  n->count.device_timeout_ms, sim_local(n, w->now) / 1000)) {
		if (cs_echo_keep_alive(&thread->echo, n->count.device_timeout_ms,
				       sim_local(n, w->now) / 1000) &&
		    !n->co.frozen)
			(void)sim_vote_poll(w, n, thread->vote.ring, /* cast */ false);
		return;
	}
	thread->current = thread->vote;
	vote_poll(w, n);
}

static void kill_take(struct sim_world *w, struct sim_node *n)
{
	if (!n->cs_thread.kill || n->cs_thread.echo.returned < n->cs_thread.kill_after)
		return;
	for (uint32_t id = 1; id <= QD_NODE_MAX; id++) {
		if (qd_has(n->cs_thread.kill, id))
			sim_push(w, w->now + 1000, SIM_EV_KILL, n->index, id, n->co.next_gen);
	}
	n->cs_thread.kill = 0;
}

static void echo_send(struct sim_world *w, struct sim_node *n)
{
	if (!n->cs_thread.echo.want || n->cs_thread.cs.syncing)
		return;
	if (sim_vote_echo(w, n, cs_echo_next(&n->cs_thread.echo))) {
		cs_echo_sent(&n->cs_thread.echo);
		return;
	}
	n->cs_thread.run_scheduled = true;
	sim_push(w, w->now + 5000, SIM_EV_CALL, n->index, 0, n->daemon_gen);
}

/* A daemon joins the CPG group directly before it sends the first echo of a connection. The model
 * delivers the two together. */
static bool in_group(const struct sim_node *n)
{
	return n->running && n->cs_thread.echo_back != 0;
}

/* This mirrors peer_echo_received() and the joins in on_members() of qdiskd/io/corosync/cpg.c. */
static void peer_echo_received(struct sim_world *w, struct sim_node *n, const struct sim_node *from,
			       bool joins)
{
	struct qd_corosync *cs = &n->cs_thread.cs;

	cs->daemons |= qd_bit(from->id);
	cs->daemons_since_join |= qd_bit(from->id);
	cs->left &= ~qd_bit(from->id);
	cs->other_disk &= ~qd_bit(from->id);
	cs->other_disk |= n->disk != from->disk ? qd_bit(from->id) : 0;
	if (joins) {
		n->cs_thread.echo.want = true;
		sim_cs_thread_wake(w, n);
	}
}

void sim_cs_thread_echo(struct sim_world *w, struct sim_node *n, uint32_t daemon_gen,
			uint64_t number)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		struct sim_node *peer = &w->node[i];

		if (peer != n && n->co.machines >> i & 1 && in_group(peer))
			peer_echo_received(w, peer, n, /* joins */ number == 1);
	}
	if (n->daemon_gen != daemon_gen || !n->running)
		return;
	n->cs_thread.echo_back = number;
	sim_cs_thread_wake(w, n);
}

void sim_cs_thread_kill_peer(struct sim_world *w, struct sim_node *n, uint32_t victim)
{
	n->cs_thread.kill |= qd_bit(victim);
	n->cs_thread.kill_after = cs_echo_next(&n->cs_thread.echo);
	n->cs_thread.echo.want = true;
	sim_cs_thread_wake(w, n);
}

void sim_cs_thread_run(struct sim_world *w, struct sim_node *n)
{
	struct sim_cs_thread *thread = &n->cs_thread;
	const struct qd_corosync before = thread->cs;

	thread->run_scheduled = false;
	if (thread->hung)
		return;
	if (thread->cs.connected) {
		snapshot(n);
		vote_take(w, n);
		kill_take(w, n);
	} else {
		thread->vote_waits = false; /* dropped */
	}
	if (!thread->hung && thread->unregister && !thread->unregistered && !n->co.frozen) {
		thread->unregistered = true;
		thread->cs.registered = false;
		if (n->co.up)
			sim_vote_unregister(w, n);
		wake_up(w, n);
	}
	if (thread->cs.connected && !thread->hung) {
		n->votes_settled = cs_echo_settled(&thread->echo);
		echo_send(w, n);
		sim_cpg_work(w, n);
	}
	echo_state_copy(n);
	if (thread->cs.stale_cast != before.stale_cast ||
	    thread->cs.stale_cast_inherited != before.stale_cast_inherited ||
	    thread->cs.late_cast_in_flight != before.late_cast_in_flight ||
	    thread->cs.vote_in_flight != before.vote_in_flight ||
	    thread->cs.cast_in_flight != before.cast_in_flight)
		wake_up(w, n);
}

/* Corosync resumes and executes the blocked call, however late that is. */
void sim_cs_thread_resume(struct sim_world *w, struct sim_node *n)
{
	struct sim_cs_thread *thread = &n->cs_thread;
	bool accepted;

	if (!thread->hung || thread->registering || n->frozen || n->co.frozen)
		return;
	thread->hung = false;
	thread->resumed_at = w->now;
	accepted = sim_vote_poll(w, n, thread->current.ring, thread->current.cast);
	if (!n->running)
		return;
	polled(n, accepted, n->cs_thread.hung_since_ms);
	vote_answer(w, n, thread->current.cast, accepted);
	sim_cs_thread_wake(w, n); /* the thread resumes too */
}
