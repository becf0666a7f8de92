/* SPDX-License-Identifier: BSD-3-Clause */
/* A model of corosync's votequorum, based on version 3.1.7 (exec/votequorum.c and sync.c).
 *
 * - A poll sets the CAST flag at once, but quorum is recalculated only when the node's own
 *   message is delivered. That message carries the flags from the time of sending, and sets
 *   them on arrival.
 * - During the sync phase, clients still see the old view and its quorate flag.
 * - A poll is tied to a ring ID, but its message is not. A message sent while the token is
 *   lost is delivered in the next membership, after the sync phase, and sets the flags there.
 *   A message sent during the sync phase is delivered in it.
 * - The sync phase waits for a poll from each member whose quorum device was alive when it
 *   began, for at most sync_timeout.
 * - A poll with the wrong ring ID is rejected.
 * - A node counts the device's votes only if it has cast them itself.
 */
#include "sim.h"

enum { INFO_REGISTERED = 1, INFO_ALIVE = 2, INFO_CAST = 4, INFO_WINS = 8 };

static bool is_stalled(const struct sim_node *n)
{
	return !n->on || !n->co.up || n->frozen || n->co.frozen;
}

static void report_view(struct sim_world *w, struct sim_node *n, bool quorate)
{
	struct sim_corosync *co = &n->co;

	if (co->reported_quorate != quorate || co->reported_view != co->members)
		sim_trace_add(w, n->id,
			      quorate ? "corosync: quorate, with %llx"
				      : "corosync: NOT quorate, with %llx",
			      co->members, 0, 0);
	if (!quorate)
		n->inquorate_at = w->now;
	co->reported_quorate = quorate;
	co->reported_view = co->members;
	co->reported_by_nodes = (uint32_t)__builtin_popcountll(co->members) >= co->quorum;
	for (uint32_t i = 0; i < w->setup.nodes; i++)
		co->reported_gen[i] = w->node[i].co_gen;
	co->reported_seq = co->ring.seq;
	co->reported_count++;
	sim_last_quorate_reported(w, n);
	w->check.dirty = true;
	sim_cs_thread_changed(w, n);
}

/* A node with master_wins is quorate if any member has master_wins and casts. Its own flags count
 * at once, and those of a peer when the peer's message has been delivered. */
static bool master_wins(const struct sim_world *w, const struct sim_node *n)
{
	if (!n->co.wins)
		return false;
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const struct sim_corosync *co = &w->node[i].co;

		if (n->co.machines >> i & 1 &&
		    (i == n->index ? co->wins && co->cast : co->heard_wins))
			return true;
	}
	return false;
}

/* A membership uses the largest quorum that any of its members is configured with. */
static uint32_t quorum_of(const struct sim_world *w, const struct sim_node *n)
{
	uint32_t quorum = n->count.quorum;

	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (n->co.machines >> i & 1 && w->node[i].count.quorum > quorum)
			quorum = w->node[i].count.quorum;
	}
	return quorum;
}

static void count_votes(struct sim_world *w, struct sim_node *n)
{
	struct sim_corosync *co = &n->co;
	uint32_t total =
		(uint32_t)__builtin_popcountll(co->members) + (co->cast ? n->count.device : 0);
	const uint32_t quorum = quorum_of(w, n);
	bool quorate = total >= quorum || master_wins(w, n);
	bool changed = quorate != co->quorate;

	n->count.since = co->quorum == quorum ? n->count.since : w->now;
	co->quorum = quorum;
	co->quorate = quorate;
	if (changed && !co->syncing)
		report_view(w, n, quorate);
}

/* Reload corosync.conf with different votes. */
void sim_vote_counts(struct sim_world *w, struct sim_node *n, uint32_t expected, uint32_t device)
{
	if (expected / 2 + 1 < n->count.quorum)
		n->count.lowered_at = w->now;
	n->count.quorum = expected / 2 + 1;
	n->count.device = device;
	if (!n->co.up)
		return;
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		struct sim_node *member = &w->node[i];

		if (!(n->co.machines >> i & 1) || !member->co.up)
			continue;
		count_votes(w, member);
		if (member->running)
			sim_cs_thread_changed(w, member);
	}
}

/* ---- Messages ---- */

/* During the sync phase, only messages that were sent in it are delivered. */
static uint32_t *queue_of(struct sim_corosync *co, struct sim_info **ret_queue)
{
	*ret_queue = co->syncing ? co->sync_info : co->info;
	return co->syncing ? &co->sync_count : &co->info_count;
}

static void info_start(struct sim_world *w, struct sim_node *n)
{
	struct sim_info *queue;

	if (n->co.delivery_scheduled || *queue_of(&n->co, &queue) == 0 || !sim_totem_flows(w, n))
		return;
	n->co.delivery_scheduled = true;
	sim_push(w, w->now + sim_random(w, 100, 1500), SIM_EV_INFO, n->index, 0, 0);
}

void sim_vote_message(struct sim_world *w, struct sim_node *n, struct sim_info message)
{
	struct sim_info *queue;
	uint32_t *count = queue_of(&n->co, &queue);

	if (*count == SIM_INFOS) /* drop the oldest, which newer messages supersede */
		memmove(queue, queue + 1, --*count * sizeof(*queue));
	queue[(*count)++] = message;
	info_start(w, n);
}

static void info_send(struct sim_world *w, struct sim_node *n)
{
	const struct sim_corosync *co = &n->co;

	sim_vote_message(
		w, n,
		(struct sim_info){ .flags = (uint8_t)((co->registered ? INFO_REGISTERED : 0) |
						      (co->alive ? INFO_ALIVE : 0) |
						      (co->cast ? INFO_CAST : 0) |
						      (co->wins ? INFO_WINS : 0)) });
}

/* An echo is a CPG message of the daemon, so corosync rejects it during the sync phase. */
bool sim_vote_echo(struct sim_world *w, struct sim_node *n, uint64_t number)
{
	if (!n->co.up || n->co.frozen || n->co.syncing)
		return false;
	sim_vote_message(w, n,
			 (struct sim_info){ .kind = SIM_INFO_ECHO,
					    .daemon_gen = n->daemon_gen,
					    .number = number });
	return true;
}

static void sync_advance(struct sim_world *w, struct sim_node *n);

void sim_vote_resume(struct sim_world *w, struct sim_node *n)
{
	info_start(w, n);
	sync_advance(w, n);
}

/* Return true if this message is a cast from an older membership, and the daemon that would have
 * killed corosync because of it was killed or paused first. This breaks the assumption
 * stalled-node-is-fenced of doc/proof.txt. A daemon that has exited by itself is no excuse. */
static bool is_abandoned_cast(const struct sim_node *n, uint8_t flags)
{
	if (!(flags & INFO_CAST) || n->co.syncing || qd_ring_id_equal(n->co.cast_ring, n->co.ring))
		return false;
	return n->running ? n->paused : n->killed;
}

static void info_received(struct sim_world *w, struct sim_node *n, uint8_t flags)
{
	struct sim_corosync *co = &n->co;

	co->orphan = co->orphan || is_abandoned_cast(n, flags);
	co->registered = flags & INFO_REGISTERED;
	co->alive = flags & INFO_ALIVE;
	co->cast = flags & INFO_CAST;
	co->wins = flags & INFO_WINS;
	co->heard_wins = co->wins && co->cast;
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (!(co->machines >> i & 1))
			continue;
		w->node[i].co.busy_at = w->now;
		w->node[i].co.visit_at = 0;
		count_votes(w, &w->node[i]);
	}
	w->check.dirty = true;
}

/* Deliver the node's oldest message to all members. */
void sim_vote_info(struct sim_world *w, struct sim_node *n)
{
	struct sim_info *queue, message;
	uint32_t *count = queue_of(&n->co, &queue);

	n->co.delivery_scheduled = false;
	if (*count == 0 || !sim_totem_flows(w, n))
		return;
	message = queue[0];
	memmove(queue, queue + 1, --*count * sizeof(*queue));
	switch (message.kind) {
	case SIM_INFO_VOTES:
		info_received(w, n, message.flags);
		break;
	case SIM_INFO_ECHO:
		sim_cs_thread_echo(w, n, message.daemon_gen, message.number);
		break;
	case SIM_INFO_LIVENESS:
		sim_cpg_deliver(w, n, &message);
		break;
	}
	info_start(w, n);
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (n->co.machines >> i & 1)
			sync_advance(w, &w->node[i]);
	}
}

/* ---- The sync phase ---- */

/* Return the time `ms` from now, measured on the machine's clock, which the daemon shares. */
static uint64_t later(const struct sim_world *w, const struct sim_node *n, uint32_t ms)
{
	return sim_local_to_sim(n, sim_local(n, w->now) + 1000u * (uint64_t)ms);
}

static void deadline_set(struct sim_world *w, struct sim_node *n, uint64_t at)
{
	struct sim_corosync *co = &n->co;

	co->deadline = at;
	if (co->deadline_event && co->deadline_event <= at)
		return;
	co->deadline_event = at;
	sim_push(w, at, SIM_EV_VOTE_TIMER, n->index, 0, 0);
}

void sim_vote_sync(struct sim_world *w, struct sim_node *n)
{
	struct sim_corosync *co = &n->co;

	co->syncing = true;
	co->announced = co->wait_poll = false;
	co->busy_at = w->now;
	co->visit_at = 0;
	if (co->registered && co->alive) {
		deadline_set(w, n, later(w, n, n->count.sync_timeout_ms));
		co->wait_poll = true;
	}
}

/* All members have installed the membership. Start the sync phase, in which each sends its current
 * flags. */
static void sync_begin(struct sim_world *w, struct sim_node *n)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const struct sim_corosync *co = &w->node[i].co;

		if (n->co.machines >> i & 1 && co->announced)
			return;
	}
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		struct sim_corosync *co = &w->node[i].co;

		if (!(n->co.machines >> i & 1))
			continue;
		co->announced = true;
		co->announced_ring = co->ring;
		co->announced_members = co->members;
		co->announced_count++;
		info_send(w, &w->node[i]);
		sim_cs_thread_changed(w, &w->node[i]);
	}
}

/* If all members have answered, end the sync phase, at a slightly different time for each. */
static void barrier(struct sim_world *w, struct sim_node *n)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const struct sim_corosync *co = &w->node[i].co;

		if (n->co.machines >> i & 1 && (co->wait_poll || co->visit_at || co->sync_count))
			return;
	}
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		struct sim_corosync *co = &w->node[i].co;

		if (!(n->co.machines >> i & 1) || co->activating || !co->syncing)
			continue;
		co->activating = true;
		sim_push(w, w->now + sim_random(w, 200, 2500), SIM_EV_ACTIVATE, i, 0,
			 (uint32_t)co->ring.seq);
	}
}

/* Return how long a member holds the token in an idle membership: 0.8 of the retransmit timeout
 * (token / 4.2), minus 10 ms. That is 180 ms for a token of 1000 ms. */
static uint64_t token_rest(const struct sim_world *w)
{
	uint64_t retransmit = w->setup.token_ms * 10000u / 42;

	return retransmit * 8 / 10 - 10000;
}

#define TOKEN_IDLE_US 5000 /* the token is held after 30 rotations without a message */

/* A poll that changes nothing sends no message, so the sync phase continues only when the token
 * arrives. */
static void token_await(struct sim_world *w, struct sim_node *n)
{
	struct sim_corosync *co = &n->co;
	uint64_t idle = w->now - co->busy_at, rest = token_rest(w);

	if (idle < TOKEN_IDLE_US)
		co->visit_at = w->now + sim_random(w, 100, 1500);
	else
		co->visit_at = co->busy_at + (idle / rest + 1) * rest;
	sim_push(w, co->visit_at, SIM_EV_TOKEN, n->index, 0, (uint32_t)co->ring.seq);
}

void sim_vote_token(struct sim_world *w, struct sim_node *n, uint32_t gen)
{
	struct sim_corosync *co = &n->co;

	if ((uint32_t)co->ring.seq != gen || !co->visit_at || w->now < co->visit_at)
		return;
	co->visit_at = 0;
	sync_advance(w, n);
}

static void sync_advance(struct sim_world *w, struct sim_node *n)
{
	if (!n->co.syncing || !sim_totem_flows(w, n))
		return;
	if (n->co.announced)
		barrier(w, n);
	else
		sync_begin(w, n);
}

void sim_vote_activate(struct sim_world *w, struct sim_node *n, uint32_t gen)
{
	struct sim_corosync *co = &n->co;

	if (!co->syncing || !co->activating || (uint32_t)co->ring.seq != gen)
		return;
	co->activating = false;
	/* The barrier's last message never arrived. */
	if (is_stalled(n) || !sim_totem_flows(w, n))
		return;
	count_votes(w, n);
	co->syncing = false;
	co->sync_count = 0; /* the barrier has waited for these messages */
	report_view(w, n, co->quorate);
	info_start(w, n);
}

/* When device_timeout or sync_timeout has passed, the device's vote expires. */
void sim_vote_timer(struct sim_world *w, struct sim_node *n)
{
	struct sim_corosync *co = &n->co;

	if (is_stalled(n)) /* this is called again when corosync resumes */
		return;
	if (w->now >= co->deadline_event)
		co->deadline_event = 0;
	if (!co->deadline)
		return;
	if (w->now < co->deadline) {
		deadline_set(w, n, co->deadline);
		return;
	}
	co->deadline = 0;
	if (!co->alive)
		return;
	sim_check_vote_expiry(w, n);
	sim_trace_add(w, n->id, "corosync: lost contact with the quorum device", 0, 0, 0);
	co->alive = co->cast = co->wait_poll = false;
	info_send(w, n);
	sync_advance(w, n);
	w->check.dirty = true;
}

/* ---- Calls from clients ---- */

bool sim_vote_poll(struct sim_world *w, struct sim_node *n, struct qd_ring_id ring, bool cast)
{
	struct sim_corosync *co = &n->co;
	bool changed;

	w->stats.polls++;
	if (!co->up || !co->registered || !qd_ring_id_equal(ring, co->ring)) {
		sim_trace_add(w, n->id, "corosync refuses the poll %llu of ring %llu.%llu", cast,
			      ring.node_id, ring.seq);
		return false;
	}
	changed = !co->alive || co->cast != cast;
	if (changed || co->wait_poll)
		sim_trace_add(w, n->id,
			      cast ? "casts the vote in membership %llu.%llu"
				   : "withdraws the vote in membership %llu.%llu",
			      ring.node_id, ring.seq, 0);
	sim_hash(w, cast, ring.seq);
	co->alive = true;
	co->cast = cast;
	co->cast_ring = ring;
	co->last_poll_cast = cast;
	co->orphan = co->orphan || (cast && !sim_awake(n));
	deadline_set(w, n, later(w, n, n->count.device_timeout_ms));
	if (changed) {
		info_send(w, n);
		w->check.dirty = true;
	}
	if (co->wait_poll) {
		sim_check_answer(w, n);
		co->wait_poll = false;
		if (changed)
			sync_advance(w, n);
		else
			token_await(w, n);
	}
	return true;
}

/* Renaming the device to its current name sends a message that changes nothing but releases a held
 * token. */
void sim_vote_rename(struct sim_world *w, struct sim_node *n)
{
	if (!n->co.up || !n->co.registered)
		return;
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		if (!(n->co.machines >> i & 1))
			continue;
		w->node[i].co.busy_at = w->now;
		if (w->node[i].co.visit_at)
			token_await(w, &w->node[i]);
	}
}

/* Registration needs a circulating token and waits for the messages in flight. Returns false if it
 * cannot complete yet. */
bool sim_vote_register(struct sim_world *w, struct sim_node *n)
{
	struct sim_corosync *co = &n->co;

	if (co->registered)
		return true;
	if (co->info_count || co->sync_count || !sim_totem_flows(w, n))
		return false;
	sim_trace_add(w, n->id, "registers the quorum device", 0, 0, 0);
	co->registered = true;
	info_send(w, n);
	return true;
}

void sim_vote_unregister(struct sim_world *w, struct sim_node *n)
{
	struct sim_corosync *co = &n->co;

	if (!co->up || !co->registered)
		return;
	co->registered = co->alive = co->cast = co->wins = co->wait_poll = false;
	co->deadline = 0;
	info_send(w, n);
	sync_advance(w, n);
	w->check.dirty = true;
}

bool sim_vote_wins(struct sim_world *w, struct sim_node *n, bool wins)
{
	if (!n->co.up || !n->co.registered)
		return false;
	n->co.wins = wins;
	info_send(w, n);
	return true;
}
