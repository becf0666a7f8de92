/* SPDX-License-Identifier: BSD-3-Clause */
/* The simulated quorum disk and the writes that are in flight to it. A write "lands" when it
 * changes the disk, which can be before or after its completion is reported to the daemon. */
#ifndef TEST_SIM_DISK_H
#define TEST_SIM_DISK_H

#include "node.h"

#define SIM_WRITES 256u /* maximum number of writes in flight */
#define SIM_SECTOR 512u /* significant bytes of a block, whatever the sector size */
/* The end of a slot, which has room for the eviction notices of all simulated nodes. The bytes
 * between the block and the notices belong to the cycle history, and are not simulated. */
#define SIM_NOTICE_BYTES  (SIM_NODES * sizeof(struct qd_disk_notice))
#define SIM_NOTICE_OFFSET (QD_SLOT_BYTES - SIM_NOTICE_BYTES)

struct sim_write {
	bool used;
	uint8_t node, events; /* machine index; number of events that refer to this write */
	uint8_t stuck;	      /* how many of those are held back by a permanently hung path */
	bool error, completed, cancelled;
	bool durable; /* submitted with RWF_DSYNC */
	bool torn;    /* only the first part of the block lands */
	bool late;    /* its process has exited, and it lands some time later */
	uint32_t slot, daemon_gen, disk;
	uint64_t start;
	uint64_t heartbeat_seq, incarnation;
	uint64_t previous_incarnation; /* in the slot when the write was submitted */
	uint8_t bytes[SIM_SECTOR];
	bool has_notices; /* the write covers the whole slot, and not only the block */
	uint8_t notices[SIM_NOTICE_BYTES];
};

/* One slot in the target's write cache. Reads see the image, which includes cached writes. */
struct sim_cached {
	bool dirty; /* the image is newer than the medium */
	uint8_t medium[SIM_SECTOR], medium_notices[SIM_NOTICE_BYTES]; /* valid if dirty */
};

/* The shared storage: the original quorum disk (0), a second disk to migrate to (1), and the
 * checker's records of what was written. Arrays are indexed by slot, which is the node ID. */
struct sim_storage {
	struct sim_cached cache[2][SIM_SLOTS]; /* by disk and slot */
	uint64_t unreadable_since[SIM_SLOTS];  /* 0 if the slot is readable */
	uint64_t completed[SIM_SLOTS];	       /* when a new, readable heartbeat last landed */
	uint64_t completed_before[SIM_SLOTS];  /* when the previous one landed */
	/* The same for the disk that the node is not using. */
	uint64_t completed_on_other_disk[SIM_SLOTS];
	uint64_t heartbeat_seq[SIM_SLOTS], incarnation[SIM_SLOTS]; /* of the block in the slot */
	uint64_t gap[SIM_SLOTS]; /* length of the most recent long gap between heartbeats */
	uint64_t gap_end[SIM_SLOTS];
	uint64_t eviction_timeout_ms[SIM_SLOTS]; /* as advertised in the slot */
	uint64_t changed[SIM_SLOTS];		 /* when a write last landed, for torn reads */
	uint32_t changed_disk[SIM_SLOTS];	 /* on which disk */
	uint8_t previous[SIM_SLOTS][SIM_SECTOR]; /* the content before that write */
	uint32_t write_next;
	struct sim_write write[SIM_WRITES];
	bool is_split; /* the array has split; see sim_node.other_half */
	/* Content of each slot on the half that its node does not use. */
	uint8_t other_half[SIM_SLOTS][SIM_SECTOR];
	uint8_t other_half_notices[SIM_SLOTS][SIM_NOTICE_BYTES];
	bool stale_set;
	/* The block that reads return with SIM_DEFECT_STALE. */
	uint8_t stale_of_defect_node[SIM_SECTOR];
	/* Content of disk 1. */
	uint8_t second_image[SIM_SLOTS * QD_SLOT_BYTES] __attribute__((aligned(64)));
	/* Content of disk 0. */
	uint8_t image[(QD_NODE_MAX + 1) * QD_SLOT_BYTES] __attribute__((aligned(64)));
};

#endif
