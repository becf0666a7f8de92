/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The event log on the quorum disk: each node's own account of significant events, from which
 * 'qdisk-tool why' reconstructs an incident. No protocol decision depends on it.
 *
 * The event log follows the slots. It exists only if the disk is large enough and was labeled by
 * this project's mkqdisk. Each node writes only to its own 64 KiB area, a circular buffer of 256
 * events. Each 256-byte event has its own CRC, so a torn write damages no other event. It also
 * contains the label's UUID, so that data from an earlier use of the disk is not taken for an
 * event. qdisk-format(5) gives the byte layout.
 *
 * The functions in this header work on the caller's buffers and perform no I/O.
 */
#ifndef QD_EVENTLOG_H
#define QD_EVENTLOG_H

#include "qd_format.h"

#define QD_EVENTLOG_OFFSET (1u << 20) /* byte offset of the event log on the disk */
#define QD_EVENTLOG_BYTES  65536u     /* size of one node's area */
#define QD_EVENTLOG_END	   (QD_EVENTLOG_OFFSET + QD_NODE_MAX * QD_EVENTLOG_BYTES)
#define QD_EVENT_BYTES	   256u
#define QD_EVENTLOG_EVENTS (QD_EVENTLOG_BYTES / QD_EVENT_BYTES)
#define QD_EVENT_NAME_LEN  20
#define QD_EVENT_TEXT_LEN  148 /* including the NUL; longer messages are truncated */

/** Flags of an event. The values are stored on the disk. */
enum {
	QD_EVENT_CONNECTED = 1 << 0, /* the writer was connected to corosync */
	QD_EVENT_QUORATE = 1 << 1,   /* its corosync reported quorum */
	QD_EVENT_VOTES = 1 << 2,     /* the writer was casting the quorum disk's vote */
};

/**
 * Encode an enum qd_vote_reason or enum qd_self_fence as a reason code; 0 is reserved for "none".
 */
#define QD_EVENT_REASON(value) ((uint8_t)((value) + 1))

/** The reason codes of "started". The values are stored on the disk. */
enum {
	QD_STARTED_BOOT = 1, /* the first start since the node booted */
	QD_STARTED_AGAIN,    /* the event log has an earlier start from the same boot */
};

/** The reason codes of three other events, whose normal case has the code 0. Stored on the disk. */
enum {
	QD_DEAD_PATH_TIMEOUT = 1, /* "node-dead": the node was alive, but wrote no heartbeats */
	QD_DEAD_STORAGE_LOST =
		2,	/* "node-dead": likewise, and its services had lost their storage */
	QD_DEAD_DC = 3, /* "node-dead": likewise, and as DC it left Pacemaker without quorum */
	QD_FENCED_FABRIC = 1,	    /* "node-fenced", "pacemaker-fenced": it may still have power */
	QD_HEURISTIC_TIMED_OUT = 1, /* "heuristic-down": the last run exceeded its timeout */
	QD_COROSYNC_STALLED = 1, /* "corosync-lost": corosync is connected, but does not respond */
};

/** The facts of an event that programs evaluate, so that none of them has to parse its text. */
struct qd_event_detail {
	/* QD_EVENT_REASON() of an enum qd_self_fence for "self-fenced", the event of self-fencing,
	 * and of an enum qd_vote_reason for "vote-lost", "vote-back", "disk-lost",
	 * "disk-lost-for-all" and, after a partition, "corosync-killed".
	 * An enum qd_fence_reason for "fencing-decided". Otherwise one of the codes above, or 0. */
	uint8_t reason;
	/* For "heuristic-up" and "heuristic-down": the position of the heuristic's command in
	 * the text, in bytes; for "false-success", that of the fence devices' names. The range may
	 * extend past the end of a truncated text. */
	uint8_t command_offset, command_length;
	/* How long the condition had lasted, for "node-dead" (since the node's last heartbeat),
	 * "stalled", "disk-hangs", "disk-errors" and overdue heartbeats. For "pacemaker-fenced",
	 * about how long the operation took. Otherwise, or if that is unknown, 0. */
	uint32_t age_ms;
};

/** One event, together with the writer's view of the cluster at that moment. */
struct qd_eventlog_event {
	uint32_t number;      /* position in the writer's sequence of events, from 1 */
	uint64_t wall_ms;     /* milliseconds since 1970, by the writer's clock */
	uint8_t writer, node; /* node IDs of the writer and of the event's subject */
	uint8_t level;	      /* priority of the log message, as in syslog(3) */
	/* The node with whose wall clock the writer compared its own; 0 if it made no
	 * comparison. */
	uint8_t clock_node;
	/* How many seconds the writer's clock is ahead of that node's. The value is 0 if the
	 * difference is within the error of the comparison. */
	int32_t ahead_s;
	uint16_t lost; /* number of events that were dropped before this one */
	uint16_t score, score_max;
	/* The writer's enum qd_node_state, the master's node ID (0 if none) and QD_EVENT_*
	 * flags. */
	uint8_t state, master, flags;
	uint32_t read_us, write_us; /* latency of the most recent read and write */
	/* The nodes that are up according to the quorum disk, and corosync's membership. */
	qd_mask up, members;
	struct qd_event_detail detail;
	char name[QD_EVENT_NAME_LEN]; /* such as "node-timed-out"; see qdisk-status(5), "EVENTS" */
	char text[QD_EVENT_TEXT_LEN]; /* the log message */
};

/**
 * Check whether a quorum disk has an event log.
 *
 * @param disk_bytes  size of the block device
 * @return true if the label has an extension and the disk holds at least QD_EVENTLOG_END bytes
 */
bool qd_eventlog_fits(uint64_t disk_bytes, const struct qd_label *label);

/**
 * Locate a node's area of the event log.
 *
 * @param node_id  1 to QD_NODE_MAX (asserted)
 * @return the byte offset of the area on the disk
 */
uint64_t qd_eventlog_offset(uint32_t node_id);

/**
 * Encode an event. Strings that are too long are truncated.
 *
 * @param event       the event; `number` and `writer` must not be 0 (asserted)
 * @param uuid        the UUID in the disk's label
 * @param[out] bytes  buffer of QD_EVENT_BYTES bytes
 */
void qd_event_encode(const struct qd_eventlog_event *event, const uint8_t uuid[QD_UUID_LEN],
		     uint8_t *bytes);

/** The result of decoding one entry of a node's event log. */
enum qd_event_result {
	QD_EVENT_OK,
	QD_EVENT_NONE,	  /* the entry was never written or holds unrelated data */
	QD_EVENT_TORN,	  /* the CRC is wrong or a value is out of range */
	QD_EVENT_FOREIGN, /* the event belongs to another label or another node */
	QD_EVENT_NEWER,	  /* this program does not support the event's format version */
};

/**
 * Decode and validate one entry of a node's event log. Its strings are sanitized with
 * qd_text_clean().
 *
 * @param bytes     the entry, QD_EVENT_BYTES bytes
 * @param uuid      the UUID in the disk's label
 * @param node_id   the node from whose area the entry was read
 * @param[out] ret  the event; unchanged unless QD_EVENT_OK is returned
 */
enum qd_event_result qd_event_decode(const uint8_t *bytes, const uint8_t uuid[QD_UUID_LEN],
				     uint32_t node_id, struct qd_eventlog_event *ret);

/** Size of an event in hexadecimal, including the NUL. The journal stores this form. */
#define QD_EVENT_HEX_LEN (2 * QD_EVENT_BYTES + 1)

/** Encode an event as qd_event_encode() does, with a UUID of zeros, in hexadecimal. */
void qd_event_to_hex(const struct qd_eventlog_event *event, char hex[QD_EVENT_HEX_LEN]);

/** Decode the result of qd_event_to_hex(). Return false, leaving `ret` unchanged, if it is invalid. */
bool qd_event_from_hex(const char *hex, struct qd_eventlog_event *ret);

#endif
