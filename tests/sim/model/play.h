/* SPDX-License-Identifier: BSD-3-Clause */
/* The state of a script that is running in the simulator. */
#ifndef TEST_SIM_MODEL_PLAY_H
#define TEST_SIM_MODEL_PLAY_H

#include "model.h"

struct client {
	bool running, repeats;
	bool registering, polling; /* that call is blocked */
	bool cast, stale;	   /* the vote to poll; use the previous ring ID */
	bool requested;		   /* the script requested this poll: always record it */
	struct qd_ring_id ring, ring_before;
	struct qd_ring_id recorded_ring; /* the last poll, so that repeats are recorded once */
	bool recorded, recorded_cast;
	uint64_t next; /* time of the next repeated poll */
};

/* The last observed state of a node's corosync, with its counts of the two kinds of callback. */
struct client_watch {
	bool up;
	uint32_t nodelist_count, view_count;
};

struct play {
	struct sim_world *w;
	struct model_record *record;
	struct client client[MODEL_NODES];
	struct client_watch watch[MODEL_NODES];
};

/* client.c. In all of these functions, `i` is the node's index. */

/* Start the client. It knows the ring ID that corosync announced last. */
void client_start(struct play *p, uint32_t i);
/* These calls block if the real ones would. client_resume() completes them later. */
void client_poll(struct play *p, uint32_t i);
void client_register(struct play *p, uint32_t i);
/* Retry a blocked call, or make the next repeated poll if it is due. */
void client_resume(struct play *p, uint32_t i);
/* Handle a node list callback. */
void client_on_nodelist(struct play *p, uint32_t i);

#endif
