/* SPDX-License-Identifier: BSD-3-Clause */
/* A model of a node that runs CMAN's qdiskd, as seen on the disk and by corosync. That daemon:
 *   - writes 80 bytes of payload followed by leftover memory, here part of another block;
 *   - uses a time in seconds as its incarnation, and the wall clock as its heartbeat;
 *   - runs a sequential loop with a sleep, so that a hung disk stops it completely;
 *   - counts missed heartbeats in loop iterations;
 *   - bids if it has the lowest ID among the nodes that it sees;
 *   - needs an ack from every node that it sees, but accepts acks of older bids;
 *   - polls if it is in the master's quorate set, whatever the membership;
 *   - never withdraws its vote, but only stops polling.
 *
 * In a mixed cluster (kind "legacy"), our nodes keep slot-ownership, encoding-round-trip,
 * no-vote-after-eviction, bounded-work, no-early-eviction and deterministic-replay. They obey
 * withdraw_timeout, and stop only when the protocol requires it.
 *
 * no-split-brain and single-voting-master are checked only among our nodes whose last cast was not
 * for a CMAN master. Such a master records no ring ID, so its quorate set alone decides, and that
 * set outlives a split by one cycle: 48 of 6,000 runs had two quorate partitions among our nodes.
 * CMAN's nodes also write no voting mark, so their peers cannot know to wait for them.
 *
 * Of the liveness properties, only initial-election applies: the election ends, and all of our
 * nodes see the same master. The others would depend on how long the CMAN nodes take. */
#include "sim.h"

#define PAYLOAD_END 112u /* see qd_format.h */

static uint64_t wall_of(const struct sim_world *w, const struct sim_node *n)
{
	return (uint64_t)((int64_t)(w->now / 1000000) + n->wall_s);
}

static bool is_up(const struct sim_cman_seen *seen)
{
	return seen->known && seen->up;
}

void sim_cman_start(struct sim_world *w, struct sim_node *n)
{
	struct sim_cman *cman = &n->cman;

	memset(cman, 0, sizeof(*cman));
	cman->incarnation = wall_of(w, n);
	cman->state = QD_STATE_INIT;
	n->d.engine.ended = true;
	sim_push(w, w->now, SIM_EV_TICK, n->index, 0, n->daemon_gen);
}

/* ---- Observing the peers ---- */

static void peer_observe(const struct sim_node *n, struct sim_cman_seen *seen,
			 const struct qd_block *b)
{
	if (seen->known && seen->block.incarnation != b->incarnation) {
		seen->up = false;
		seen->hits = 0;
	}
	if (seen->known && seen->block.wall_s == b->wall_s) {
		seen->misses++;
	} else {
		seen->misses = 0;
		seen->hits++;
	}
	if (b->state == QD_STATE_NONE || b->state == QD_STATE_EVICTED ||
	    seen->misses > n->d.params.timings.tko) {
		seen->dead = seen->up && seen->misses > n->d.params.timings.tko;
		seen->up = false;
		seen->hits = 0;
	} else if (seen->hits > n->d.params.timings.tko_up) {
		seen->up = true;
	}
	seen->known = true;
	seen->block = *b;
}

static void peers_observe(struct sim_world *w, struct sim_node *n)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		struct sim_cman_seen *seen = &n->cman.seen[w->node[i].id];
		struct qd_block b;

		seen->dead = false;
		if (&w->node[i] != n && sim_disk_block(w, w->node[i].id, &b))
			peer_observe(n, seen, &b);
	}
}

static uint32_t master_seen(const struct sim_node *n)
{
	for (uint32_t id = 1; id <= SIM_NODES; id++) {
		if (is_up(&n->cman.seen[id]) && n->cman.seen[id].block.state == QD_STATE_MASTER)
			return id;
	}
	return 0;
}

/* ---- Election ---- */

static bool all_acked(const struct sim_node *n)
{
	for (uint32_t id = 1; id <= SIM_NODES; id++) {
		const struct sim_cman_seen *seen = &n->cman.seen[id];

		if (is_up(seen) &&
		    !(seen->block.message == QD_MSG_ACK && seen->block.argument == n->id))
			return false;
	}
	return true;
}

/* Return the lowest ID among this node and the peers that it sees running. */
static uint32_t lowest(const struct sim_node *n)
{
	for (uint32_t id = 1; id < n->id; id++) {
		if (is_up(&n->cman.seen[id]) && n->cman.seen[id].block.state == QD_STATE_RUN)
			return id;
	}
	return n->id;
}

static void elect(struct sim_world *w, struct sim_node *n)
{
	struct sim_cman *cman = &n->cman;
	uint32_t master = master_seen(n), first = lowest(n);

	cman->ack_to = 0;
	if (cman->state == QD_STATE_MASTER && master && master < n->id) {
		sim_trace_add(w, n->id, "the daemon of 2011 abdicates", 0, 0, 0);
		cman->state = QD_STATE_RUN;
	}
	if (cman->state != QD_STATE_RUN || master || first != n->id)
		cman->bid_cycles = 0;
	if (cman->state != QD_STATE_RUN || master)
		return;
	if (first != n->id) {
		if (cman->seen[first].block.message == QD_MSG_BID)
			cman->ack_to = first;
		return;
	}
	if (cman->bid_cycles++ == 0)
		cman->sequence++;
	if (cman->bid_cycles > n->d.params.timings.master_wait && all_acked(n)) {
		sim_trace_add(w, n->id, "the daemon of 2011 becomes master", 0, 0, 0);
		cman->state = QD_STATE_MASTER;
		cman->bid_cycles = 0;
	}
}

/* ---- Writing ---- */

static void payload_write(struct sim_world *w, struct sim_node *n, const struct qd_block *b)
{
	uint8_t bytes[SIM_SECTOR];
	uint32_t other = w->node[sim_random(w, 0, w->setup.nodes - 1)].id;

	qd_block_encode(b, bytes, sizeof(bytes));
	memcpy(bytes + PAYLOAD_END, sim_disk_slot(w, 0, other) + PAYLOAD_END,
	       SIM_SECTOR - PAYLOAD_END);
	sim_disk_write(w, n, b->node_id, bytes, /* notices */ NULL, /* durable */ false);
}

static void evict_dead_peers(struct sim_world *w, struct sim_node *n)
{
	struct sim_cman *cman = &n->cman;

	for (uint32_t id = 1; id <= SIM_NODES; id++) {
		if (cman->state != QD_STATE_MASTER || !cman->seen[id].dead)
			continue;
		sim_trace_add(w, n->id, "the daemon of 2011 evicts node %llu", id, 0, 0);
		payload_write(w, n,
			      &(struct qd_block){ .node_id = id,
						  .writer_id = n->id,
						  .wall_s = wall_of(w, n),
						  .state = QD_STATE_EVICTED,
						  .incarnation = cman->incarnation });
		sim_push(w, w->now + 1000, SIM_EV_KILL, n->index, id, n->co.next_gen);
	}
}

static qd_mask online(const struct sim_node *n)
{
	qd_mask mask = qd_bit(n->id);

	for (uint32_t id = 1; id <= SIM_NODES; id++)
		mask |= is_up(&n->cman.seen[id]) ? qd_bit(id) : 0;
	return mask;
}

static void own_write(struct sim_world *w, struct sim_node *n)
{
	struct sim_cman *cman = &n->cman;
	struct qd_block b = { .node_id = n->id,
			      .writer_id = n->id,
			      .wall_s = wall_of(w, n),
			      .state = cman->state,
			      .incarnation = cman->incarnation,
			      .sequence = cman->sequence,
			      .online = online(n) };

	if (cman->bid_cycles) {
		b.message = QD_MSG_BID;
		b.argument = n->id;
	} else if (cman->ack_to) {
		b.message = QD_MSG_ACK;
		b.argument = cman->ack_to;
		b.sequence = cman->seen[cman->ack_to].block.sequence;
	}
	cman->mask = cman->state == QD_STATE_MASTER ? online(n) & n->co.members : 0;
	b.quorate_set = cman->mask;
	payload_write(w, n, &b);
}

/* The poll uses the quorate set from before this cycle's write. */
static void poll(struct sim_world *w, struct sim_node *n)
{
	uint32_t master = master_seen(n);
	qd_mask mask = n->cman.state == QD_STATE_MASTER ? n->cman.mask
		       : master				? n->cman.seen[master].block.quorate_set
							: 0;

	if (!n->co.up || n->co.frozen || !sim_vote_register(w, n))
		return;
	if (qd_has(mask, n->id))
		(void)sim_vote_poll(w, n, n->co.ring, /* cast */ true);
}

/* ---- The loop ---- */

static void state_update(struct sim_node *n)
{
	struct sim_cman *cman = &n->cman;

	if (cman->state == QD_STATE_INIT && cman->cycles > n->d.params.timings.tko)
		cman->state = n->co.up ? QD_STATE_RUN : QD_STATE_NONE;
	else if (cman->state == QD_STATE_NONE && n->co.up)
		cman->state = QD_STATE_RUN;
	else if (!n->co.up && cman->state != QD_STATE_INIT)
		cman->state = QD_STATE_NONE;
}

/* One iteration sleeps for an interval and does 18 I/Os in sequence: the label, 16 slots and the
 * write. */
static uint64_t loop_takes(struct sim_world *w, const struct sim_node *n)
{
	uint64_t us = 1000u * (uint64_t)n->d.params.timings.interval_ms;

	for (uint32_t i = 0; i < 18; i++)
		us += sim_latency_draw(w, n);
	return us;
}

void sim_cman_cycle(struct sim_world *w, struct sim_node *n)
{
	struct sim_cman *cman = &n->cman;
	struct qd_block own;

	if (w->now < n->hang_until || n->own_writes) { /* it is blocked in an I/O */
		sim_push(w, w->now + 50000, SIM_EV_TICK, n->index, 0, n->daemon_gen);
		return;
	}
	sim_push(w, w->now + loop_takes(w, n), SIM_EV_TICK, n->index, 0, n->daemon_gen);
	if (cman->cycles++ && sim_disk_block(w, n->id, &own) && own.state == QD_STATE_EVICTED) {
		sim_power_off(w, n, "is reset: the daemon of 2011 reads that it was evicted");
		return;
	}
	peers_observe(w, n);
	state_update(n);
	elect(w, n);
	evict_dead_peers(w, n);
	poll(w, n);
	own_write(w, n);
}

void sim_cman_stop(struct sim_world *w, struct sim_node *n)
{
	n->cman.state = QD_STATE_NONE;
	n->cman.bid_cycles = 0;
	if (n->own_writes == 0 && w->now >= n->hang_until)
		own_write(w, n);
	sim_vote_unregister(w, n);
	n->exited = true;
	sim_daemon_gone(w, n);
}
