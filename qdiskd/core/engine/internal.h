/* SPDX-License-Identifier: BSD-3-Clause */
/* Functions that the engine's source files share. This header is private to their directory. */
#ifndef QD_ENGINE_INTERNAL_H
#define QD_ENGINE_INTERNAL_H

#include "qd_history.h"
#include "qd_engine.h"

/* ---- extent.c ---- */

/** Set e->extent for the read that is about to start, and return its number of slots. */
uint32_t engine_extent_choose(struct qd_engine *e);

/** Record the result of that read, before its label is checked. */
void engine_extent_learn(struct qd_engine *e, enum qd_io io);

/* ---- The cycle history ----
 * The history is kept in the buffer of this node's slot, so it is written with each status
 * block. */

/**
 * Start an empty history.
 *
 * @param wall_s  the daemon's start time, in seconds since 1970
 */
void engine_history_begin(struct qd_engine *e, uint64_t wall_s);

/**
 * Preserve the last records and the eviction notices of the previous daemon. Call this after each
 * successful read; only the first call has an effect.
 *
 * @param slot  this node's slot as it was read, at least QD_SLOT_BYTES bytes. It must already have
 *              been decoded into e->slots.
 */
void engine_history_inherit(struct qd_engine *e, const uint8_t *slot);

/**
 * Append a record of the current state, at the end of a cycle or at a tick at which it is late.
 *
 * @param self_fence  1 + enum qd_self_fence if the node is about to self-fence; otherwise 0
 */
void engine_history_record(struct qd_engine *e, uint64_t now_ms, uint64_t wall_s,
			   uint8_t self_fence);

/* ---- Decoding and encoding of slots ---- */

/**
 * Verify the label, and decode the slots that the read has covered into e->slots and
 * e->restart_digests.
 *
 * @param bytes  the label and those slots, slot_size bytes each
 * @return QD_IO_OK, or QD_IO_LABEL_MISMATCH if the label is not the one with which the daemon started. In
 *         that case no slot is decoded.
 */
enum qd_io engine_decode(struct qd_engine *e, const uint8_t *bytes);

/**
 * Encode this node's status block, or the block that evicts a peer that runs CMAN's qdiskd.
 *
 * This node's slot also carries its latencies, its restart request, its cycle history and its
 * eviction notices. The eviction of a CMAN peer preserves the latencies that were just read.
 *
 * @return the bytes to write. They belong to the engine, and the next call may overwrite them.
 */
const uint8_t *engine_encode(struct qd_engine *e, uint32_t slot, const struct qd_block *block);

/* ---- Durability ---- */

/**
 * Record that a block is about to be written, and decide whether the write must be durable. Call
 * this only after a successful read.
 *
 * @return true if the write must reach the medium before it completes
 */
bool engine_write_begin(struct qd_engine *e, uint32_t slot, const struct qd_block *block);

/* ---- The latency monitor ----
 * It warns of a slow quorum disk before a timeout is reached, once per episode and not in every
 * cycle. It only logs, and has no effect on the protocol. `w` is either &e->reads or &e->writes. */

/**
 * Record that a cycle's read, or the last of its writes, has completed. If an I/O had been logged
 * as overdue and this one succeeded, log the recovery.
 */
void engine_watch_end(struct qd_engine *e, struct qd_io_watch *w, bool good, uint64_t now_ms);

/**
 * Add the latency of a successful read, or of a successful write to this node's slot. Log a warning
 * if p99 of the last 64 I/Os exceeds half the interval, and a notice once it has recovered.
 *
 * @param us  the latency in microseconds
 */
void engine_watch_latency(struct qd_engine *e, struct qd_io_watch *w, uint32_t us);

/** At a tick during a cycle, log a warning if an I/O has been in flight for two intervals. */
void engine_watch_tick(struct qd_engine *e, uint64_t now_ms);

/**
 * Log a warning if the vote has expired while it was waiting for I/O. Corosync drops a vote that is
 * not renewed within device_timeout, and nothing else would report that.
 */
void engine_watch_vote(struct qd_engine *e, uint64_t now_ms);

#endif
