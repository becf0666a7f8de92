/* SPDX-License-Identifier: BSD-3-Clause */
/* Reads and writes of the simulated quorum disk.
 *
 * Each sector is linearizable. A read sees each slot as it was at some instant between the start
 * and the end of the read, but not necessarily the same instant for all slots. A write lands at one
 * instant between its start and its end. If the writer dies, the write lands later or never. */
#include "sim.h"

#define OFFSET_TIME	     40u /* see qd_format.h */
#define OFFSET_STATE	     56u
#define OFFSET_INCARNATION   80u
#define OFFSET_HEARTBEAT_SEQ 128u
#define OFFSET_SPOILT	     40u

uint8_t *sim_disk_slot(struct sim_world *w, uint32_t disk, uint32_t slot)
{
	return (disk ? w->storage.second_image : w->storage.image) + (size_t)slot * QD_SLOT_BYTES;
}

void sim_disk_init(struct sim_world *w)
{
	memset(&w->storage, 0, offsetof(struct sim_storage, second_image));
	/* Fill the unused part of each slot with garbage, as CMAN's mkqdisk or a torn write can
	 * leave it. The daemon must ignore those bytes. */
	memset(w->storage.image, 0xA5, (size_t)SIM_SLOTS * QD_SLOT_BYTES);
	sim_disk_format(w, 0, 0, /* wipe */ true);
	sim_disk_format(w, 1, 0, /* wipe */ true);
}

/* ---- Reads ---- */

static void slots_copy(struct sim_world *w, struct sim_node *n, uint64_t slots)
{
	for (uint32_t slot = 0; slot <= n->d.engine.slot_count; slot++) {
		const uint8_t *from = sim_disk_slot(w, n->disk, slot);
		uint8_t *to = n->buffer + (size_t)slot * QD_SLOT_BYTES;

		if (!(slots >> slot & 1))
			continue;
		memcpy(to, from, SIM_SECTOR);
		memcpy(to + SIM_NOTICE_OFFSET, from + SIM_NOTICE_OFFSET, SIM_NOTICE_BYTES);
	}
}

static bool io_fails(struct sim_world *w, const struct sim_node *n)
{
	return (n->d.disk.absent && !n->is_cman) ||
	       (n->error_per_mille && sim_rng_chance(&w->rng, n->error_per_mille));
}

void sim_disk_read(struct sim_world *w, struct sim_node *n)
{
	if (n->read_in_flight)
		sim_fail(w, "bounded-work", n->id, "a second read is submitted while one is out");
	n->read_in_flight = true;
	n->read_start = w->now;
	n->copied = false;
	n->early = 0;
	for (uint32_t slot = 1; slot <= n->d.engine.slot_count; slot++) {
		n->finds[slot].completed = w->storage.completed[slot];
		n->finds[slot].eviction_timeout_ms = w->storage.eviction_timeout_ms[slot];
		n->finds[slot].evictions = w->check.evicted[slot].count;
	}
	if (n->stale_per_mille && sim_rng_chance(&w->rng, n->stale_per_mille)) {
		n->early = sim_rng_next(&w->rng);
		slots_copy(w, n, n->early);
	}
	sim_push(w, w->now + sim_latency_draw(w, n), SIM_EV_READ, n->index, 0, n->daemon_gen);
}

/* Return true if a read lacks a valid block of a running node whose addition the reader has
 * missed. */
static bool new_node_is_unreadable(const struct sim_world *w, const struct sim_node *n,
				   const uint8_t *bytes)
{
	for (uint32_t i = 0; i < w->setup.nodes; i++) {
		const uint32_t id = w->node[i].id;
		struct qd_block block;

		if (!w->node[i].running || qd_has(n->d.params.nodes, id))
			continue;
		if (id > n->d.engine.extent.slot_count)
			return true;
		if (qd_block_decode(bytes + (size_t)id * QD_SLOT_BYTES, SIM_SECTOR, id, &block) !=
			    QD_CORRUPT_NONE ||
		    !block.has_ext)
			return true;
	}
	return false;
}

void sim_disk_read_end(struct sim_world *w, struct sim_node *n, const struct sim_event *event)
{
	const uint8_t *bytes = sim_disk_slot(w, n->disk, 0);
	bool altered = sim_disk_read_is_altered(w, n);

	if (n->hang_until == SIM_NEVER && !n->d.disk.absent)
		return;
	if (w->now < n->hang_until && !n->d.disk.absent) {
		sim_push(w, n->hang_until + sim_random(w, 100, 5000), SIM_EV_READ, n->index, 0,
			 n->daemon_gen);
		return;
	}
	if (!n->copied && (altered || !sim_awake(n))) {
		slots_copy(w, n, ~n->early);
		n->copied = true;
		sim_disk_alter_read(w, n);
	}
	if (!sim_awake(n)) {
		sim_park(n, event);
		return;
	}
	n->read_in_flight = false;
	if (io_fails(w, n)) {
		sim_trace_add(w, n->id, "its read fails", 0, 0, 0);
		qd_engine_read_done(&n->d.engine, QD_IO_ERROR, NULL,
				    (uint32_t)(w->now - n->read_start));
		return;
	}
	if (n->copied)
		bytes = n->buffer;
	for (uint32_t slot = 1; slot <= n->d.engine.slot_count; slot++) {
		if (!(n->blind >> slot & 1) && !w->storage.unreadable_since[slot])
			n->found[slot] = n->finds[slot];
	}
	n->last_read_blind = n->blind;
	if (n->d.engine.extent.complete && !n->d.engine.state.guard.grant.given)
		n->overlooks_new_node = new_node_is_unreadable(w, n, bytes);
	qd_engine_read_done(&n->d.engine, QD_IO_OK, bytes, (uint32_t)(w->now - n->read_start));
}

/* ---- Writes ---- */

static uint64_t get_be64(const uint8_t *b)
{
	uint64_t v = 0;

	for (unsigned i = 0; i < 8; i++)
		v = v << 8 | b[i];
	return v;
}

static struct sim_write *write_new(struct sim_world *w, uint32_t *ret_index)
{
	for (uint32_t tries = 0; tries < SIM_WRITES; tries++) {
		uint32_t i = w->storage.write_next++ % SIM_WRITES;

		if (!w->storage.write[i].used) {
			*ret_index = i;
			return &w->storage.write[i];
		}
	}
	assert(false); /* too many writes in flight */
	return NULL;
}

/* With extreme timings, some writes to another node's slot are delayed for long, because they go to
 * a different part of the disk than the writer's heartbeats. */
static uint64_t eviction_delay(struct sim_world *w, const struct sim_node *n, uint32_t slot)
{
	if (!w->wild || slot == n->id || !sim_rng_chance(&w->rng, 100))
		return 0;
	return sim_random(w, 0, 2 * sim_cycles(w, w->setup.timings.tko));
}

void sim_disk_write(struct sim_world *w, struct sim_node *n, uint32_t slot, const uint8_t *bytes,
		    const uint8_t *notices, bool durable)
{
	uint64_t end = w->now + sim_latency_draw(w, n) + eviction_delay(w, n, slot);
	uint32_t i;
	struct sim_write *write = write_new(w, &i);

	write->used = true;
	write->node = (uint8_t)n->index;
	write->daemon_gen = n->daemon_gen;
	write->slot = slot;
	write->durable = durable;
	write->disk = n->disk;
	write->start = w->now;
	write->previous_incarnation = w->storage.incarnation[slot];
	write->events = 1;
	write->completed = write->cancelled = write->late = write->torn = false;
	write->stuck = 0;
	write->error = n->write_protected || io_fails(w, n);
	memcpy(write->bytes, bytes, SIM_SECTOR);
	write->has_notices = notices != NULL;
	if (notices)
		memcpy(write->notices, notices, SIM_NOTICE_BYTES);
	memcpy(&write->incarnation, bytes + OFFSET_INCARNATION,
	       sizeof(write->incarnation)); /* opaque */
	write->heartbeat_seq = get_be64(bytes + (n->is_cman ? OFFSET_TIME : OFFSET_HEARTBEAT_SEQ));
	sim_hash(w, write->heartbeat_seq ^ (uint64_t)slot << 40,
		 (uint64_t)bytes[OFFSET_STATE] ^ write->incarnation);
	if (slot == n->id) {
		if (n->own_writes++)
			sim_fail(w, "bounded-work", n->id,
				 "two writes to its own slot are in flight");
	}
	if (write->error && (n->d.disk.absent || sim_rng_chance(&w->rng, 800)))
		write->cancelled = true;
	if (w->setup.defects & SIM_DEFECT_TWICE)
		end = w->now + 1000;
	if (w->wild && !write->cancelled && sim_rng_chance(&w->rng, 300)) {
		write->events++;
		sim_push(w, sim_random(w, w->now, write->error ? end + w->interval_us : end),
			 SIM_EV_LAND, n->index, i, n->daemon_gen);
	}
	sim_push(w, end, SIM_EV_WROTE, n->index, i, n->daemon_gen);
}

/* Record what a heartbeat tells the peers from now on: the score, the advertised timings,
 * maintenance and the survivor lease. */
static void record_advertised(const struct sim_world *w, struct sim_node *n,
			      const struct sim_write *write, const struct qd_status_ext *ext)
{
	if (!(ext->flags & QD_EXT_SCORE_LOW))
		n->sufficient_score_at = w->now;
	n->withdraw_timeout_ms = (uint64_t)(ext->tko - 1) * ext->interval_ms;
	n->vote_lifetime_ms = ext->vote_lifetime_ms;
	if (n->maintenance_order != ext->maintenance_order) {
		n->maintenance_order = ext->maintenance_order;
		n->maintenance_until =
			w->now + sim_drifted(w, 1000000 * (uint64_t)ext->maintenance_s);
	}
	if (n->d.params.lease_ms)
		n->leased_until =
			ext->flags & QD_EXT_SURVIVOR_LEASE
				? write->start + 1000 * qd_with_drift_ms(&n->d.params.timings,
									 n->d.params.lease_ms)
				: w->now;
}

static void completed_own(struct sim_world *w, struct sim_node *n, const struct sim_write *write)
{
	struct sim_storage *storage = &w->storage;
	uint64_t gap = w->now - storage->completed[write->slot],
		 least = 1000 * qd_withdraw_timeout_ms(&n->d.params.timings);
	struct qd_block block;
	const bool valid =
		qd_block_decode(write->bytes, SIM_SECTOR, write->slot, &block) == QD_CORRUPT_NONE;

	if (least > 1000u * (uint64_t)n->d.params.eviction_timeout_ms)
		least = 1000u * (uint64_t)n->d.params.eviction_timeout_ms;
	if (storage->eviction_timeout_ms[write->slot] &&
	    least > 1000u * (uint64_t)storage->eviction_timeout_ms[write->slot])
		/* As advertised by the previous block. */
		least = 1000u * (uint64_t)storage->eviction_timeout_ms[write->slot];
	if (write->daemon_gen == n->daemon_gen && n->running) {
		if (write->start >
		    n->completed_start) /* a failed write may land after a newer one */
			n->completed_start = write->start;
		if (valid)
			record_advertised(w, n, write, &block.ext);
	}
	if (storage->unreadable_since[write->slot])
		return; /* no node can read it */
	if (valid)
		storage->eviction_timeout_ms[write->slot] = block.ext.eviction_timeout_ms;
	if (n->is_cman && storage->incarnation[write->slot] == write->incarnation &&
	    storage->heartbeat_seq[write->slot] == write->heartbeat_seq)
		return; /* CMAN's heartbeat is a time in seconds, which has not changed */
	if (storage->incarnation[write->slot] == write->incarnation &&
	    storage->heartbeat_seq[write->slot] >= write->heartbeat_seq) {
		/* An older write lands late and overwrites a newer one that most peers have not
		 * read. */
		storage->heartbeat_seq[write->slot] = write->heartbeat_seq;
		storage->completed[write->slot] = storage->completed_before[write->slot];
		return;
	}
	storage->heartbeat_seq[write->slot] = write->heartbeat_seq;
	storage->incarnation[write->slot] = write->incarnation;
	if (gap > least) {
		storage->gap[write->slot] = gap;
		storage->gap_end[write->slot] = w->now;
	}
	storage->completed_before[write->slot] = storage->completed[write->slot];
	storage->completed[write->slot] = w->now;
}

/* The machine died during the write, so only the first part of the block is new. */
static void write_land_torn(struct sim_world *w, const struct sim_write *write)
{
	uint64_t cut = 4 * sim_random(w, 1, SIM_SECTOR / 4 - 1);

	sim_trace_add(w, w->node[write->node].id,
		      "its last write of slot %llu is torn at byte %llu", write->slot, cut, 0);
	memcpy(sim_disk_slot(w, write->disk, write->slot), write->bytes, cut);
}

/* The notices are in another sector than the block, so a torn write may leave the old ones. Like
 * the rest of the slot, they are overwritten even if the block lists none. */
static void notices_land(struct sim_world *w, const struct sim_write *write)
{
	uint8_t *to = sim_disk_on_other_half(w, &w->node[write->node], write->slot)
			      ? w->storage.other_half_notices[write->slot]
			      : sim_disk_slot(w, write->disk, write->slot) + SIM_NOTICE_OFFSET;

	if (write->has_notices && !(write->torn && write->start % 2))
		memcpy(to, write->notices, SIM_NOTICE_BYTES);
}

static void write_land(struct sim_world *w, struct sim_write *write)
{
	struct sim_node *n = &w->node[write->node];
	uint8_t *bytes = sim_disk_on_other_half(w, n, write->slot)
				 ? w->storage.other_half[write->slot]
				 : sim_disk_slot(w, write->disk, write->slot);

	write->completed = true;
	/* The write goes to the wrong disk. The daemon notices that at its next read, not from this
	 * write. */
	if (n->wrong_disk) {
		if (write->slot == n->id && write->daemon_gen == n->daemon_gen && n->running &&
		    write->start > n->completed_start &&
		    (write->start <= n->wrong_disk_since ||
		     w->now - n->wrong_disk_since <= w->interval_us))
			n->completed_start = write->start;
		return;
	}
	if (write->late || (write->daemon_gen != n->daemon_gen && write->slot == n->id))
		sim_check_late(w, write);
	sim_last_quorate_write_landed(w, write);
	sim_cache_write(w, write);
	notices_land(w, write);
	if (write->disk != n->disk) { /* the node has since moved to the other disk */
		memcpy(bytes, write->bytes, SIM_SECTOR);
		bytes[OFFSET_SPOILT] ^= w->storage.unreadable_since[write->slot] ? 0x5A : 0;
		return;
	}
	if (w->wild) {
		memcpy(w->storage.previous[write->slot], bytes, SIM_SECTOR);
		w->storage.changed[write->slot] = w->now;
		w->storage.changed_disk[write->slot] = write->disk;
	}
	if (write->torn) {
		write_land_torn(w, write);
		return;
	}
	memcpy(bytes, write->bytes, SIM_SECTOR);
	if (w->storage.unreadable_since[write->slot])
		bytes[OFFSET_SPOILT] ^= 0x5A;
	if (write->slot == n->id)
		completed_own(w, n, write);
	sim_check_evicted(w, write);
}

static void write_drop(struct sim_write *write)
{
	assert(write->events > 0);
	if (--write->events == 0)
		write->used = false;
}

/* Return true if the node's path hangs, and postpone the event until the hang ends. If the hang is
 * permanent, the write can land only after its process has exited. */
static bool write_hangs(struct sim_world *w, struct sim_node *n, const struct sim_event *event)
{
	struct sim_write *write = &w->storage.write[event->arg];

	if (w->now >= n->hang_until || write->late)
		return false;
	if (n->hang_until == SIM_NEVER) {
		write->stuck++;
		return true;
	}
	sim_push(w, n->hang_until + sim_random(w, 100, 5000), (enum sim_event_kind)event->kind,
		 n->index, event->arg, event->gen);
	return true;
}

void sim_disk_land(struct sim_world *w, const struct sim_event *event)
{
	struct sim_write *write = &w->storage.write[event->arg];

	if (write_hangs(w, &w->node[event->node], event))
		return;
	if (!write->completed && !write->cancelled)
		write_land(w, write);
	write_drop(write);
}

void sim_disk_write_end(struct sim_world *w, const struct sim_event *event)
{
	struct sim_write *write = &w->storage.write[event->arg];
	struct sim_node *n = &w->node[event->node];
	uint32_t slot = write->slot;
	bool error = write->error;
	uint64_t took = w->now - write->start;

	if (write_hangs(w, n, event))
		return;
	if (!write->completed && !write->cancelled && !error && !write->late)
		write_land(w, write);
	if (n->daemon_gen == event->gen && !sim_awake(n)) {
		sim_park(n, event);
		return;
	}
	write_drop(write);
	if (n->daemon_gen != event->gen)
		return;
	if (slot == n->id && !(w->setup.defects & SIM_DEFECT_TWICE))
		n->own_writes--;
	if (error)
		sim_trace_add(w, n->id, "its write into slot %llu fails", slot, 0, 0);
	if (n->is_cman)
		return;
	if (slot == n->id && !error && !w->storage.unreadable_since[slot] &&
	    !n->d.engine.state.own.unreadable) {
		n->previous_heartbeat_start = n->heartbeat_start;
		n->heartbeat_start = w->now - took;
		n->heartbeat_end = w->now;
	}
	qd_engine_write_done(&n->d.engine, slot, error ? QD_IO_ERROR : QD_IO_OK, (uint32_t)took);
}

/* Decide the fate of a write whose process has exited: it lands soon, late or never, and possibly
 * torn. */
static void write_orphan(struct sim_world *w, uint32_t index)
{
	struct sim_write *write = &w->storage.write[index];
	uint64_t late = sim_random(w, 0, 3 * sim_cycles(w, w->setup.timings.tko));

	write->cancelled = sim_rng_chance(&w->rng, 500);
	write->torn = w->wild && sim_rng_chance(&w->rng, 200);
	write->late = write->stuck || (w->wild && sim_rng_chance(&w->rng, 300));
	if (!write->late)
		return;
	write->events++;
	sim_push(w, w->now + late, SIM_EV_LAND, write->node, index, write->daemon_gen);
	write->events = (uint8_t)(write->events - write->stuck);
	write->stuck = 0;
}

void sim_disk_orphan(struct sim_world *w, struct sim_node *n)
{
	for (uint32_t i = 0; i < SIM_WRITES; i++) {
		const struct sim_write *write = &w->storage.write[i];

		if (write->used && write->node == n->index && write->daemon_gen == n->daemon_gen &&
		    !write->completed)
			write_orphan(w, i);
	}
	n->own_writes = 0;
	n->read_in_flight = false;
}

void sim_disk_set_unreadable(struct sim_world *w, uint32_t slot, uint64_t since)
{
	if (!w->storage.unreadable_since[slot] == !since)
		return;
	w->storage.unreadable_since[slot] = since;
	for (uint32_t disk = 0; disk < 2; disk++)
		sim_disk_slot(w, disk, slot)[OFFSET_SPOILT] ^= 0x5A;
	if (!since)
		sim_times_advertised(w, slot, sim_disk_slot(w, sim_by_id(w, slot)->disk, slot));
	sim_trace_add(w, 0, since ? "slot %llu cannot be read" : "slot %llu can be read again",
		      slot, 0, 0);
}

bool sim_disk_block(struct sim_world *w, uint32_t slot, struct qd_block *ret_block)
{
	return qd_block_decode(sim_disk_slot(w, 0, slot), SIM_SECTOR, slot, ret_block) ==
	       QD_CORRUPT_NONE;
}
