/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Runs the engine as node 2 of a small cluster. Its operations act on a simulated environment: a
 * quorum disk in memory, a corosync that accepts every vote for the current membership, and a clock
 * that the test advances.
 */
#ifndef TEST_ENGINE_ENGINE_FIXTURE_H
#define TEST_ENGINE_ENGINE_FIXTURE_H

#include "../protocol/protocol_fixture.h"
#include "qd_engine.h"

enum { SLOT = 4096, ME = 2 };

struct engine_world {
	uint64_t now;
	uint8_t disk[(QD_NODE_MAX + 1) * SLOT];
	struct qd_corosync cs;
	uint32_t score;
	/* I/O */
	bool read_in_flight;
	uint32_t write_in_flight[QD_NODE_MAX + 1]; /* by slot */
	uint32_t writes_in_flight;
	unsigned reads, writes, evictions;
	unsigned durable_writes[QD_NODE_MAX + 1]; /* by slot */
	size_t write_size[QD_NODE_MAX + 1];	  /* of the latest write, by slot */
	uint32_t slots_in_read;			  /* of the latest read */
	uint64_t read_ms[4096];			  /* the start time of each read */
	struct {
		uint32_t slot;
		size_t size;
		uint8_t bytes[SLOT];
	} write; /* the latest write */
	/* Other operations. votes[0] counts withdrawals, and votes[1] counts casts. */
	unsigned votes[2], pets, publishes, kills, fences, unregisters, alarms, liveness_msgs;
	bool reports_disk_failed; /* from the latest liveness message */
	unsigned logged[QD_LOGMSG_COUNT];
	uint64_t random, alarm_ms;
	/* The self-fence reason and the exit status; -1 until the engine requests them. */
	int self_fence, exit;
	struct {
		const uint8_t *bytes;
		uint32_t offset, size;
	} final_record; /* set on self-fence */
	/* The operations called so far: R read, W write, V vote, P pet, p publish. */
	char order[64];
	bool votes_unanswered; /* corosync does not answer vote requests */
};

extern struct engine_world w;
extern struct qd_engine engine;
extern struct qd_label label;	    /* as passed to the engine; the disk holds a copy */
extern uint64_t peer_heartbeat_seq; /* the latest heartbeat written for the peers */

/* Put nodes 1 to `nodes` in one membership, format the disk and initialize the engine. */
void world(uint32_t nodes, uint32_t sector_size);

/*
 * Setup functions. three() creates a three-node cluster before its first tick. following() also
 * runs cycles until this node follows master 1 and casts the vote, and then resets the counters.
 */
void three(void);
void following(void);

/* Build a peer's status block in the current membership; store a block in a slot of the disk. */
struct qd_block peer_block(uint32_t id, enum qd_node_state state, uint64_t heartbeat_seq);
void slot_put(uint32_t id, const struct qd_block *block);

/** Add a notice to the slot of `writer` that evicts the incarnation in the slot of `victim`. */
void notice_put(uint32_t writer, uint32_t victim);

/* Change corosync's membership without notifying the engine. */
void ring(uint64_t seq, qd_mask members);

/* Complete the read in flight, or all writes in flight, with the given result. */
void read_ends(enum qd_io io);
void writes_end(enum qd_io io);

/* Advance the clock to the next tick and deliver that tick to the engine. */
void tick(void);

/* Run one cycle to completion, and any cycle that starts directly after it. */
void cycle(void);

/* Run cycles in which master 1 and node 3 write heartbeats that record the current membership. */
void follow(unsigned cycles);

/* Advance in steps of 1 ms to just before the next tick, completing I/O and delivering alarms. */
void until_the_next_tick(void);

/* Deliver a burst of events of many kinds, but complete no I/O. One interval passes. */
void storm(void);

#endif
