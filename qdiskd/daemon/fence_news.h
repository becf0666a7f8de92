/* SPDX-License-Identifier: BSD-3-Clause */
/* Record the results of Pacemaker's fencer as qdisk-fencer-listener reports them. This is the daemon's
 * only source for a result that it has not requested. fencing.c decides whether one still counts. */
#ifndef QD_DAEMON_FENCE_NEWS_H
#define QD_DAEMON_FENCE_NEWS_H

#include "io/fence/fence.h"

struct daemon;

/** The latest news of one kind about a node. Times are CLOCK_BOOTTIME, and 0 means unknown or never. */
struct news_item {
	uint64_t began_after_ms, ended_after_ms; /* the operation */
	uint64_t heard_ms;			 /* when the daemon received the report */
};

/** Called when a node has been reported as fenced or confirmed. It must not call the runner. */
typedef void (*fence_news_fn)(struct daemon *d, uint32_t node_id);

/** What the daemon has heard. Arrays are at [node ID - 1]. All zero is the initial state. */
struct fence_news {
	struct fence_helper listener;
	fence_news_fn on_news;
	bool listening;			   /* the listener is connected to the fencer */
	uint64_t listening_ms;		   /* since when */
	qd_mask new_fenced, new_confirmed; /* the news that the next tick passes on */
	uint64_t next_start_ms;		   /* no listener is started before this time */
	qd_mask pending;		   /* the nodes that Pacemaker is fencing */
	struct news_item fenced[QD_NODE_MAX], confirmed[QD_NODE_MAX], failed[QD_NODE_MAX];
};

/** Pass the latest successes on to the engine and the event log, and keep a listener running if the
 * cluster uses Pacemaker. Call this at each tick. */
void fence_news_tick(struct daemon *d, fence_news_fn on_news);

#endif
