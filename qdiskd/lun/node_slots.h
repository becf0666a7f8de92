/* The slots of all nodes, for who does not beat: a daemon that starts, and mkqdisk. */
#ifndef QD_NODE_SLOTS_H
#define QD_NODE_SLOTS_H

#include "qd_format.h"

struct node_slots {
	struct qd_slot slot[QD_NODE_MAX];     /* at [node id - 1] */
	struct qd_wish left_for[QD_NODE_MAX]; /* the last wish of a node that has left */
};

/* Read those of nodes 1 to `capacity`, as discover_read() does, and with its results. What cannot be read
 * is all 0. */
int node_slots_read(const char *path, uint32_t capacity, struct node_slots *ret);

/* How long to watch for beats of those of these nodes that have written here. 0: there is none. */
uint32_t node_slots_watch_ms(const struct node_slots *slots, qd_mask nodes);

#endif
