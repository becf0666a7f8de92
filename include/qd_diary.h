/* The diary: what has happened to each node, in its own words, for the story of a bad night.
 *
 * It lies behind the slots, on a LUN that is large enough and was labelled by our mkqdisk. Each
 * node has 64 KiB, a ring of 256 events, and writes only there. An event is 256 bytes with a crc
 * of its own and the label's UUID, so a torn one damages no other, and a stranger's bytes are
 * no event. No decision depends on the diary. The table is in qdisk-format(5).
 */
#ifndef QD_DIARY_H
#define QD_DIARY_H

#include "qd_format.h"

#define QD_DIARY_OFFSET (1u << 20)	/* on the LUN */
#define QD_DIARY_BYTES 65536u		/* of one node */
#define QD_DIARY_END (QD_DIARY_OFFSET + QD_NODE_MAX * QD_DIARY_BYTES)
#define QD_EVENT_BYTES 256u
#define QD_DIARY_EVENTS (QD_DIARY_BYTES / QD_EVENT_BYTES)
#define QD_EVENT_NAME_LEN 20
#define QD_EVENT_TEXT_LEN 148	/* longer texts are cut */

enum {
	QD_EVENT_CONNECTED = 1 << 0,	/* corosync answers */
	QD_EVENT_QUORATE = 1 << 1,
	QD_EVENT_VOTES = 1 << 2,	/* this node gives the quorum disk's votes */
};

/** Encode an enum qd_why or enum qd_self_fence as a reason code; 0 is reserved for "none". */
#define QD_EVENT_REASON(value) ((uint8_t)((value) + 1))

/** The facts of an event that programs evaluate, so that none of them has to parse its text. */
struct qd_event_detail {
	/* QD_EVENT_REASON() of an enum qd_self_fence for "ended-itself", and of an enum qd_why
	 * for "vote-lost", "vote-back", "disk-lost" and "disk-lost-for-all". Otherwise 0. */
	uint8_t reason;
	/* For "heuristic-up" and "heuristic-down": the position of the heuristic's command in
	 * the text, in bytes. The range may extend past the end of a truncated text. */
	uint8_t command_offset, command_length;
	/* For "node-dead": the time since the node's last heartbeat. Otherwise 0. */
	uint32_t age_ms;
};

/* One event, and how its writer saw the cluster at that moment. */
struct qd_diary_event {
	uint32_t number;		/* from 1; the writer's events in their order */
	uint64_t wall_ms;		/* by the writer's clock, since 1970 */
	uint8_t writer, node;		/* who tells, and about whom */
	uint8_t level;			/* of the line in the log, as in syslog(3) */
	/* How far the writer's clock is ahead of another node's. Node 0: it was not compared.
	 * 0 s: no more than the comparison can be wrong. */
	uint8_t clock_node;
	int32_t ahead_s;
	uint16_t lost;			/* events that were left out before this one */
	uint16_t score, score_max;
	uint8_t state, master, flags;	/* enum qd_node_state; node id, 0 none; QD_EVENT_* */
	uint32_t read_us, write_us;	/* last latencies */
	qd_mask up, members;		/* on the LUN, and in the corosync ring */
	struct qd_event_detail detail;
	char name[QD_EVENT_NAME_LEN];	/* "node-silent": qdiskd(8), "Events" */
	char text[QD_EVENT_TEXT_LEN];	/* the line in the log */
};

/* Has a LUN of this size, with this label, a diary? */
bool qd_diary_fits(uint64_t lun_bytes, const struct qd_label *label);

/* Where on the LUN this node's diary begins. */
uint64_t qd_diary_offset(uint32_t node_id);

/* Write an event into `bytes` (QD_EVENT_BYTES). Texts are cut. */
void qd_event_encode(const struct qd_diary_event *event, const uint8_t uuid[QD_UUID_LEN],
		     uint8_t *bytes);

/* What lies at a place of a node's diary. */
enum qd_event_result {
	QD_EVENT_OK,
	QD_EVENT_NONE,		/* no event: never written, or other bytes */
	QD_EVENT_TORN,		/* its crc or a value is wrong */
	QD_EVENT_FOREIGN,	/* of another label, or of another node */
	QD_EVENT_NEWER,		/* of a version that this program does not read */
};

enum qd_event_result qd_event_decode(const uint8_t *bytes, const uint8_t uuid[QD_UUID_LEN],
				     uint32_t node_id, struct qd_diary_event *ret);

#endif
