/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The cycle history: a record of what a node observed in each of its most recent cycles. It follows
 * the status block in the node's slot, so that 'qdisk-tool why -v' can show afterwards why the node
 * was fenced. The protocol uses only the record of a self-fencing, as evidence of a false success.
 *
 * The history occupies 3584 bytes at offset 512 of the slot: a header and 55 records, 64 bytes
 * each. The first 47 records are a circular buffer of the latest cycles. The other 8 preserve the
 * last cycles of the previous daemon. Each record has its own CRC, so adding a record is cheap and
 * a torn write damages only one record. An eviction notice takes the place of a record, which then
 * counts as damaged; see qd_notice_offset(). qdisk-format(5) gives the byte layout.
 *
 * The functions in this header work on the caller's buffers and perform no I/O.
 */
#ifndef QD_HISTORY_H
#define QD_HISTORY_H

#include "qd_format.h"

#define QD_HISTORY_OFFSET  512u /* byte offset of the history within the slot */
#define QD_HISTORY_BYTES   (QD_SLOT_BYTES - QD_HISTORY_OFFSET)
#define QD_HISTORY_RECENT  47u /* number of records for the current daemon */
#define QD_HISTORY_EARLIER 8u  /* number of records kept from the previous daemon */

/** Flags of a history record. The values are stored on the disk. */
enum {
	QD_HISTORY_TICK = 1 << 0,      /* the cycle began at a tick and was not late */
	QD_HISTORY_READ = 1 << 1,      /* the cycle's read succeeded */
	QD_HISTORY_WROTE = 1 << 2,     /* the cycle's write succeeded */
	QD_HISTORY_CONNECTED = 1 << 3, /* the daemon was connected to corosync */
	QD_HISTORY_SYNC = 1 << 4,      /* corosync was in the sync phase */
	QD_HISTORY_QUORATE = 1 << 5,   /* corosync reported quorum */
	QD_HISTORY_VOTING = 1 << 6,    /* the voting mark was set */
	QD_HISTORY_BIDS = 1 << 7,      /* the node was bidding for the master role */
};

/** A node's state at the end of one cycle, or at a tick at which the cycle was late. */
struct qd_history_record {
	/* Record number, counted from 1; 0 marks an unused record. */
	uint32_t cycle;
	uint64_t now_ms;	    /* the writer's CLOCK_BOOTTIME */
	uint32_t wall_s;	    /* the same moment, in seconds since 1970 */
	uint32_t read_us, write_us; /* latency of the most recently completed read and write */
	/* The heartbeat age; see qd_heartbeat_age_ms(). The disk stores at most 2^24 - 1. */
	uint32_t heartbeat_age_ms;
	uint16_t score, score_max;
	uint8_t state, vote, reason; /* enum qd_node_state, enum qd_vote, enum qd_vote_reason */
	uint8_t flags;		     /* QD_HISTORY_* flags */
	uint8_t master;		     /* node ID of the master; 0 if none */
	uint8_t ack_to;		     /* node ID of the acknowledged bidder; 0 if none */
	/* 1 + enum qd_self_fence if the node self-fenced at this point; otherwise 0. */
	uint8_t self_fence;
	uint8_t ticks_late; /* ticks missed since the previous record, at most 255 */
	qd_mask up;	    /* nodes that are up according to the quorum disk */
	qd_mask members;    /* corosync's membership */
	uint8_t ring_node;  /* node ID part of the ring ID */
	uint32_t ring_seq;  /* low 32 bits of the ring ID's sequence number */
};

/** The header of a history, which identifies the daemon that wrote it. */
struct qd_history_head {
	uint32_t node_id;
	uint64_t incarnation; /* the daemon's first incarnation */
	uint64_t start_s;     /* when the daemon started, in seconds since 1970 */
};

/**
 * Initialize an empty history.
 *
 * @param[out] history  buffer of QD_HISTORY_BYTES bytes
 */
void qd_history_begin(uint8_t *history, const struct qd_history_head *head);

/**
 * Preserve the previous daemon's last QD_HISTORY_EARLIER records in a new history.
 *
 * Call this once, after qd_history_begin(). It does nothing if `found` is not a valid history of the
 * same node.
 *
 * @param[in,out] history  the new history, QD_HISTORY_BYTES bytes
 * @param found            the QD_HISTORY_BYTES bytes read from offset QD_HISTORY_OFFSET of the
 *                         node's slot
 */
void qd_history_inherit(uint8_t *history, const uint8_t *found);

/**
 * Store a record at position record->cycle modulo QD_HISTORY_RECENT, replacing the oldest record.
 *
 * @param[in,out] history  buffer of QD_HISTORY_BYTES bytes, initialized by qd_history_begin()
 */
void qd_history_put(uint8_t *history, const struct qd_history_record *record);

/**
 * Return the nodes whose eviction notices would be overwritten by storing the record with this
 * number.
 */
qd_mask qd_history_overlaps(uint32_t cycle);

/**
 * Return true if one of the current daemon's records is that of a self-fencing. This is cheap enough
 * for every read.
 *
 * @param bytes  the QD_HISTORY_BYTES bytes read from offset QD_HISTORY_OFFSET of a node's slot
 */
bool qd_history_has_self_fence(const uint8_t *bytes);

/** A decoded history. Both arrays hold only records with a valid CRC, oldest first. */
struct qd_history {
	struct qd_history_head head;
	uint32_t recent_count, earlier_count;
	struct qd_history_record recent[QD_HISTORY_RECENT], earlier[QD_HISTORY_EARLIER];
};

/**
 * Decode a node's history. Unused and damaged records are skipped.
 *
 * @param bytes     the QD_HISTORY_BYTES bytes read from offset QD_HISTORY_OFFSET of the node's slot
 * @param[out] ret  the history; both counts are 0 on failure
 * @return false if the header is invalid, has another version or belongs to another node
 */
bool qd_history_read(const uint8_t *bytes, uint32_t node_id, struct qd_history *ret);

/** The version of the history format that this program reads and writes. */
#define QD_HISTORY_VERSION 1u

/**
 * Get the format version of a history, to explain why qd_history_read() rejected it.
 *
 * @param bytes  the history; only the 64-byte header is read, and its CRC is not checked
 * @return the version, or 0 if the bytes lack the history's magic number
 */
uint32_t qd_history_version(const uint8_t *bytes);

/** Size of the host name in a test marker, including the NUL. */
#define QD_TEST_MARKER_HOST_LEN 12

/**
 * The marker that 'qdisk-tool test-disk' writes repeatedly to its node's slot. Tests that run on other
 * nodes see it change, which proves that the nodes share the disk. The marker occupies otherwise
 * unused bytes of the history header, so it does not change the meaning of the slot.
 */
struct qd_test_marker {
	uint32_t run;			    /* random ID of this test run; never 0 */
	uint32_t count;			    /* incremented with each write */
	qd_mask sees;			    /* nodes whose markers this test has seen change */
	char host[QD_TEST_MARKER_HOST_LEN]; /* the writer's host name, truncated to 11 bytes */
};

/**
 * Store a test marker in a history header. If the header was valid, its CRC is updated so that it
 * stays valid. The slot need not contain a history.
 *
 * @param[in,out] history  the bytes at offset QD_HISTORY_OFFSET of the slot; the first 64 are
 *                         accessed
 */
void qd_test_marker_put(uint8_t *history, const struct qd_test_marker *marker);

/**
 * Read the test marker from a history header.
 *
 * @param history   the bytes at offset QD_HISTORY_OFFSET of the slot; the first 64 are read
 * @param[out] ret  the marker; unchanged on failure
 * @return false if there is no valid marker
 */
bool qd_test_marker_get(const uint8_t *history, struct qd_test_marker *ret);

#endif
