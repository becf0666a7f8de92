/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The engine, which drives the protocol and connects it to the outside world.
 *
 * A periodic timer, the tick, starts one cycle in each interval:
 *
 *   1. Read the label and the slots of the configured nodes in a single I/O, and decode them. The
 *      read covers all other slots too if the vote guard needs them, and otherwise occasionally.
 *   2. Call qd_step() with QD_INPUT_CYCLE.
 *   3. Write this node's slot, and those of evicted peers that run CMAN's qdiskd.
 *   4. Call qd_step() with QD_INPUT_WRITTEN, which normally casts the vote and pets the watchdog.
 *   5. Publish the state.
 *
 * A membership change, or a request from the protocol, starts an immediate cycle between two ticks.
 * The notice of a fencing cannot wait for a cycle, so it is written without a read, and a node that may
 * be the victim polls for it: it reads without a write.
 *
 * The engine never blocks. It starts each I/O through struct qd_engine_ops, and its caller reports the
 * completion by calling a function in this header. qdiskd implements the operations with corosync,
 * the quorum disk and so on (qdiskd/daemon/engine_ops.c). The simulator (tests/sim) runs the same
 * engine in a simulated cluster.
 *
 * The engine has no locks, so all calls must come from one thread. Times are milliseconds of
 * CLOCK_BOOTTIME, except for wall_s, which is in seconds since 1970.
 */
#ifndef QD_ENGINE_H
#define QD_ENGINE_H

#include "qd_protocol.h"
#include "qd_latency.h"

/** One read in this many covers all slots, which is about once a minute with the default timings. A
 * bad sector is thus found before a failover depends on it, and so is its repair. */
#define QD_CYCLES_PER_LONG_READ 256u

/**
 * The maximum number of immediate cycles between two ticks. The first few run back to back; later
 * ones are spaced by the interval divided by this number.
 */
#define QD_IMMEDIATE_CYCLES_PER_TICK 20u

/**
 * The operations that the engine needs from its environment. All of them are required. An operation
 * must not block and, except for self_fence() and publish(), must not call the engine. The result of
 * asynchronous work is reported later.
 */
struct qd_engine_ops {
	void *ctx; /* passed to each operation */
	/** Read the monotonic clock and the wall clock. */
	void (*clock)(void *ctx, uint64_t *ret_now_ms, uint64_t *ret_wall_s);
	/** Return a random number other than 0. */
	uint64_t (*random)(void *ctx);
	/**
	 * Start one read of the label and of slots 1 to `slot_count`. Report its completion with
	 * qd_engine_read_done().
	 */
	void (*read)(void *ctx, uint32_t slot_count);
	/**
	 * Start a write at the beginning of a slot, copying the bytes before returning. Report its
	 * completion with qd_engine_write_done(). If `durable` is true, success may be reported
	 * only after the bytes have reached the medium.
	 */
	void (*write)(void *ctx, uint32_t slot, const void *bytes, size_t size, bool durable);
	/** Return the latest snapshot of corosync's state. */
	void (*corosync)(void *ctx, uint64_t now_ms, struct qd_corosync *ret_cs);
	/**
	 * Cast or withdraw the vote for the given ring ID. A cast that cannot be passed to corosync
	 * by good_until_ms must be sent as a withdrawal. The outcome appears, together with `seq`,
	 * in the polled_* members of struct qd_corosync.
	 */
	void (*vote)(void *ctx, uint64_t seq, struct qd_ring_id ring, bool cast,
		     uint64_t good_until_ms);
	/** Unregister the quorum device. */
	void (*unregister)(void *ctx);
	/** Kill the local corosync immediately. */
	void (*kill_local_corosync)(void *ctx);
	/** Ask a peer's corosync to exit. This is best effort, and no result is reported. */
	void (*kill_peer_corosync)(void *ctx, uint32_t node_id);
	/**
	 * Start to ask a peer's fence devices for its power, and cancel an earlier such query. Report
	 * the answer, if there is one, with qd_engine_power_reported().
	 */
	void (*ask_power)(void *ctx, uint32_t node_id);
	/**
	 * Have corosync drop the members of `ring` that do not answer, once those in `live` have. The
	 * all-zero ring cancels the request. This is best effort, and no result is reported.
	 */
	void (*end_wait)(void *ctx, struct qd_ring_id ring, qd_mask live);
	/** Start or stop the task for a node's fencing. Report its results with qd_engine_fence_event(). */
	void (*fence)(void *ctx, uint32_t node_id, struct qd_fence_order order);
	/** Return the current score and its maximum, as qd_score_sum() does. */
	void (*score)(void *ctx, uint32_t *ret_score, uint32_t *ret_max);
	/** Pet the watchdog, arming it if necessary. */
	void (*pet)(void *ctx);
	/**
	 * Send a liveness message to the other members, and repeat it until the next call. A
	 * message whose fields are all 0 ends the repetition.
	 */
	void (*send_liveness)(void *ctx, struct qd_liveness_msg msg);
	/** Self-fence. As an exception, this operation may call qd_engine_final_record(). */
	void (*self_fence)(void *ctx, enum qd_self_fence reason);
	/** Make the daemon exit with this status. */
	void (*exit)(void *ctx, int status);
	/** Log a message. The pointer is valid only during the call. */
	void (*log_message)(void *ctx, const struct qd_logmsg *msg);
	/** Arrange for qd_engine_alarm() to be called at this time, replacing any earlier alarm. */
	void (*alarm)(void *ctx, uint64_t at_ms);
	/**
	 * Publish the state for status queries. The engine calls this after each cycle, and at a
	 * tick at which a cycle is late. The times are those that clock() has just returned. The function
	 * may call qd_engine_reconfig().
	 */
	void (*publish)(void *ctx, const struct qd_state *state, uint64_t now_ms, uint64_t wall_s);

	/** If this is not NULL, it is called instead of qd_step(). Only the simulator sets it. */
	void (*step)(void *ctx, struct qd_state *state, const struct qd_input *in,
		     struct qd_actions *out);
};

/** The progress of the current cycle. QD_PHASE_IDLE means that no I/O is in flight. */
enum qd_engine_phase { QD_PHASE_IDLE, QD_PHASE_READING, QD_PHASE_WRITING };

/** The latency monitor's state for one direction of I/O: either reads or writes. */
struct qd_io_watch {
	struct qd_latency latency; /* statistics of the successful I/Os */
	uint64_t since_ms;	   /* when the I/O in flight began; 0 if there is none */
	/* The start time of an I/O that has been logged as overdue; 0 if there is none, or if an
	 * I/O has succeeded since. */
	uint64_t late_since_ms;
	bool slow;		/* high latency has been logged, but not yet its end */
	uint32_t fast_in_a_row; /* consecutive I/Os after which p99 was within its limit */
};

/** How many slots the reads cover. See qdiskd/core/engine/extent.c. */
struct qd_read_extent {
	uint32_t slot_count; /* the latest read covers the slots from 1 to this one */
	/* Its result is passed to the vote guard as that of all slots on the disk. */
	bool complete;
	bool long_read_failed; /* the previous read included the unused slots, and has failed */
	/* How often in a row such a read has ended with an I/O error, while the others succeeded. */
	uint8_t long_read_errors;
};

/**
 * The state of the engine. The caller allocates it and initializes it with qd_engine_init(). The
 * caller may read the members, but changes them only through the functions in this header.
 */
struct qd_engine {
	const struct qd_engine_ops *ops;
	struct qd_state state; /* the protocol's state */
	struct qd_actions out; /* the actions from the latest step */

	/* The quorum disk. The sizes are in bytes; slot_count is the highest node ID that has
	 * a slot. */
	uint32_t sector_size, slot_size, slot_count;
	struct qd_read_extent extent;
	struct qd_label label; /* the label with which the daemon started */
	/* The label as last read. It is decoded again only if these bytes change. */
	uint8_t label_bytes[512];
	/* QD_IO_OK if it matches `label`, else QD_IO_LABEL_MISMATCH; QD_IO_LATE if not read yet. */
	enum qd_io label_io;
	struct qd_slot slots[QD_NODE_MAX]; /* as last read, indexed by node ID - 1 */
	struct qd_restart_request
		restart_request; /* the restart request to be published in the next write */
	/* The digest of each node's restart request as last read, indexed by node ID - 1; 0 if
	 * none. */
	uint32_t restart_digests[QD_NODE_MAX];
	/* Passed to every step; see qd_engine_set_fencing(). */
	struct qd_fencing_input fencing;
	/* See qd_engine_set_memory(). Both are NULL if there is no such memory. */
	_Atomic uint64_t *guard_memory, *startup_memory;

	/* The current cycle. */
	enum qd_engine_phase phase;
	bool tick;  /* the cycle began at a tick and is not late */
	bool polls; /* it is only a poll */
	/* A tick arrived when this cycle was less than one interval old. The cycle for that tick
	 * starts as soon as this one ends. */
	bool tick_pending;
	uint32_t ticks_uncounted; /* ticks for which no completed read has stood yet */
	/* When the last read that stood for a tick completed, and for how many more it stood. */
	uint64_t tick_read_ms;
	uint32_t extra_ticks;
	/* When the read, and the write of this node's slot, were submitted. */
	uint64_t cycle_start_ms, write_start_ms;
	uint32_t writes_in_flight; /* including evictions of CMAN peers */

	/* Immediate cycles. */
	bool immediate_wanted;	  /* one is scheduled */
	uint32_t immediate_count; /* how many have run since the last tick */
	uint64_t immediate_at_ms; /* the earliest time at which the scheduled one may start */

	uint64_t alarm_ms;	   /* when the alarm is due; UINT64_MAX if none is set */
	uint64_t next_incarnation; /* a random number, kept ready for a new incarnation */
	struct qd_probe probe;	   /* as last reported by qd_engine_probed() */

	/* Measurements. The write statistics cover this node's slot only, and include failures. */
	uint32_t read_us, write_us; /* latency of the most recently completed read and write */
	uint64_t write_us_sum;	    /* total latency of the write_count writes */
	uint64_t write_count;
	/* Totals since the start. `cycles` includes the immediate ones. `late_ticks` counts the
	 * ticks that were skipped or that found the previous cycle late. */
	uint64_t cycles, immediate_cycles, late_ticks;
	bool stepping; /* a step is in progress; detects reentrant calls */
	/* The engine ignores all further input, because the node self-fences or exits. */
	bool ended;

	/* For the cycle history and the latency monitor. */
	enum qd_io read_io, write_io; /* this cycle's results; QD_IO_LATE until completion */
	struct qd_io_watch reads, writes;
	uint64_t cast_ms;	/* when the vote was last cast; 0 if it is withdrawn */
	bool vote_expired;	/* that vote has expired, and this has been logged */
	uint32_t ticks_missed;	/* ticks skipped since the last history record */
	uint32_t history_cycle; /* number of the last history record */
	bool history_inherited; /* the previous daemon's history and notices have been copied */
	/* The caller's read buffer while qd_engine_read_done() runs; otherwise NULL. */
	const uint8_t *read_bytes;
	uint8_t eviction_bytes[QD_STATUS_BYTES]; /* buffer for the eviction of a CMAN peer */
	/* This node's slot: status block, cycle history and eviction notices. */
	uint8_t own_slot_bytes[QD_STATUS_BYTES];
	qd_mask own_notices;  /* the nodes whose notices are in own_slot_bytes */
	bool notices_changed; /* the last encoding of the slot has changed one of those notices */

	/* The latest write to this node's slot. See qdiskd/core/engine/durability.c. */
	struct {
		struct qd_block block;
		struct qd_restart_request restart_request;
		bool succeeded; /* false while it is in flight, and before the first one */
	} last_write;
};

/**
 * Initialize the engine and the protocol's state. No I/O starts until the first tick.
 *
 * @param[out] engine  overwritten completely
 * @param ops          must stay valid for as long as the engine is used
 * @param params       validated parameters, which are copied
 * @param label        the label that was read at startup, which is copied. Each cycle verifies that
 *                     the disk still has this label.
 * @param sector_size  the disk's logical sector size in bytes
 * @param slot_count   the highest node ID that has a slot on the disk: at least that of each
 *                     configured node, and at most QD_NODE_MAX
 */
void qd_engine_init(struct qd_engine *engine, const struct qd_engine_ops *ops,
		    const struct qd_params *params, const struct qd_label *label,
		    uint32_t sector_size, uint32_t slot_count);

/**
 * State whether this is the first daemon since the node has booted. If so, the status blocks of the
 * first incarnation have the flag QD_EXT_BOOTED. The default is false. Call this before the first
 * tick.
 *
 * @param first_start_ms  when that first daemon started, by the engine's clock; 0 if unknown
 */
void qd_engine_set_booted(struct qd_engine *engine, bool booted, uint64_t first_start_ms);

/** Pass on qd_guard_set_diskless_start(). Call this before the first tick. */
void qd_engine_set_diskless_start(struct qd_engine *engine);

/**
 * Take over what the previous daemon has left in two words, and keep qd_memory() there from now
 * on. Call this before the first tick.
 *
 * @param guard, startup  one word each, which must outlive the daemon and be 0 after each boot; the
 *                        caller keeps ownership
 */
void qd_engine_set_memory(struct qd_engine *engine, _Atomic uint64_t *guard,
			  _Atomic uint64_t *startup);

/**
 * Pass on the ring ID that the previous daemon has last recorded, after a restart for a new
 * configuration. The protocol uses it to recognize that corosync has not restarted, which a slot on
 * another quorum disk cannot show. Call this before the first tick.
 *
 * @param ring  the ring ID; all zero if it is unknown
 */
void qd_engine_set_past_ring(struct qd_engine *engine, struct qd_ring_id ring);

/**
 * Report a tick of the periodic timer.
 *
 * If the engine is idle, this starts a cycle. If a cycle is running that is less than one interval
 * old, the new cycle starts when that one ends. Otherwise the running cycle is reported to the
 * protocol as late, and an immediate cycle follows it. The tick is not lost: a read that completes
 * later stands for it, so that the protocol's counters advance on a slow disk too.
 *
 * @param missed  number of ticks that the timer skipped before this one
 */
void qd_engine_tick(struct qd_engine *engine, uint32_t missed);

/**
 * Check that the `bytes` of a successful read begin with the label with which the daemon started.
 *
 * @return QD_IO_OK or QD_IO_LABEL_MISMATCH
 */
enum qd_io qd_engine_check_label(struct qd_engine *engine, const uint8_t *bytes);

/**
 * Report the completion of the read that the `read` operation started.
 *
 * @param io     QD_IO_OK or QD_IO_ERROR
 * @param bytes  the label and the requested slots, slot_size bytes each; NULL if the read failed.
 *               The buffer is used only during this call.
 */
void qd_engine_read_done(struct qd_engine *engine, enum qd_io io, const uint8_t *bytes,
			 uint32_t latency_us);

/**
 * Report the completion of a write that the `write` operation started. The cycle ends when all of
 * its writes have completed.
 *
 * @param slot  the slot that was passed to the operation
 * @param io    QD_IO_OK or QD_IO_ERROR
 */
void qd_engine_write_done(struct qd_engine *engine, uint32_t slot, enum qd_io io,
			  uint32_t latency_us);

/**
 * Report the results of the probes so far. The next cycle records them in this node's status block.
 * Results of probes that the protocol no longer wants are ignored.
 */
void qd_engine_probed(struct qd_engine *engine, struct qd_probe probe);

/**
 * Report what the daemon knows about Pacemaker's fencing and the peers' fence devices. The value
 * applies from the next step until the next call. This function does not itself run a step.
 */
void qd_engine_set_fencing(struct qd_engine *engine, struct qd_fencing_input fencing);

/**
 * Add a final record to the cycle history that states why this node self-fences. The caller writes
 * the result to this node's slot.
 *
 * The status block that precedes the history must be preserved: a CMAN master may have replaced it
 * with an eviction, and this daemon may not have written one yet. With 512-byte sectors, the result
 * therefore excludes the block. With larger sectors, it includes
 * the block as just read or, if no read is being processed, as this node last encoded it.
 *
 * @param[out] ret_offset  byte offset within the slot at which to write
 * @param[out] ret_size    number of bytes to write, a multiple of the sector size
 * @return a pointer to these bytes, which belong to the engine
 */
const uint8_t *qd_engine_final_record(struct qd_engine *engine, enum qd_self_fence reason,
				      uint32_t *ret_offset, uint32_t *ret_size);

/** Return this node's current read and write latencies, as published in its status block. */
struct qd_latencies qd_engine_latencies(const struct qd_engine *engine);

/**
 * Set the restart request that this node publishes, beginning with its next write.
 *
 * @param request  the request, which is copied; NULL cancels the current request
 */
void qd_engine_set_restart_request(struct qd_engine *engine,
				   const struct qd_restart_request *request);

/** Report that the time set with the `alarm` operation has come. An early call is harmless. */
void qd_engine_alarm(struct qd_engine *engine);

/**
 * Report that corosync's state has changed. The engine fetches the new state with the `corosync`
 * operation, and starts an immediate cycle if the ring ID has changed.
 */
void qd_engine_corosync_changed(struct qd_engine *engine);

/** Report the result of a task, of another program's fencing, or an administrator's confirmation. */
void qd_engine_fence_event(struct qd_engine *engine, struct qd_fence_event event);

/** Pass a report of Pacemaker to qd_hear_of_fencing(). This calls no operation but `clock` and `alarm`,
 * with which it brings the next step forward. */
void qd_engine_heard(struct qd_engine *engine, const struct qd_fence_news *news);

/** Change the trust in a peer's fence device with qd_distrust(). This calls no operation. */
void qd_engine_distrust(struct qd_engine *engine, uint32_t node_id, bool distrusted);

/** Pass on what a peer's fence devices say of its power. */
void qd_engine_power_reported(struct qd_engine *engine, struct qd_power_report report);

/** Answer fence_qdisk with qd_fence_request(). The caller must have checked that the user is authorized. */
enum qd_fence_status qd_engine_fence_request(struct qd_engine *engine, uint32_t node_id,
					     uint64_t requested_ms);

/**
 * Begin or end a maintenance window. The peers learn of it from this node's status block.
 *
 * @param seconds  length of the window from now, at most QD_MAINTENANCE_MAX_S; 0 ends it
 */
void qd_engine_maintenance(struct qd_engine *engine, uint32_t seconds);

/**
 * Let this partition start although its data may be outdated. That holds until qdiskd or corosync
 * restarts. The caller must have obtained the administrator's confirmation.
 */
void qd_engine_accept_outdated(struct qd_engine *engine);

/**
 * Apply new parameters after a reload.
 *
 * @param params  validated parameters, which are copied. The node ID must be unchanged. Each
 *                removed node must satisfy qd_may_remove(), and each added node must have a
 *                slot on the disk. The set of nodes must not change while a read is in flight.
 */
void qd_engine_reconfig(struct qd_engine *engine, const struct qd_params *params);

/**
 * Return true if the slots above that of the highest configured node cannot be read, so that the
 * vote guard has to do without them.
 */
bool qd_engine_unused_slots_fail(const struct qd_engine *engine);

/** Return true if the engine is between two cycles, so that none of its I/O is in flight. */
bool qd_engine_idle(const struct qd_engine *engine);

/**
 * Begin a clean shutdown: withdraw the vote, unregister the quorum device and write the shutdown
 * record. The caller must keep driving the engine until it calls the `exit` operation.
 */
void qd_engine_stop(struct qd_engine *engine);

#endif
