/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Predict the effect of the next failure, as this node sees it. All functions are pure, and `now_ms`
 * is CLOCK_BOOTTIME. See "if_lost" in qdisk-status(5), "JSON".
 */
#ifndef QD_STATUS_PREDICTION_H
#define QD_STATUS_PREDICTION_H

#include "service.h"
#include "writer.h"

/** The single failures that are evaluated. */
enum loss {
	LOSS_MASTER, /* without a master, the member with the lowest ID, so that a pair has both rows */
	LOSS_NODE,    /* the node, other than the master, whose failure is worst */
	LOSS_DISK,    /* all nodes lose the quorum disk */
	LOSS_NETWORK, /* every node is isolated from all others; but see majority_outcome() */
	LOSS_PATH, /* one node loses the quorum disk; it does no more harm than that node's failure */
	LOSSES
};

/** The predicted result of one failure. */
struct outcome {
	bool possible;	     /* false if there is nothing of this kind to lose */
	bool waits;	     /* the survivors have no quorum until they have fenced the node */
	bool fences_first;   /* likewise, but only under freeze, and any kind of fencing will do */
	uint32_t node;	     /* the node that fails; 0 if the failure is not that of a node */
	qd_mask quorate;     /* the nodes that are quorate afterward; 0 if the cluster stops */
	qd_mask stop;	     /* the surviving nodes that lose quorum */
	uint32_t votes;	     /* votes of the partition that was evaluated */
	bool one_wins;	     /* only one node of `quorate` wins, and it is not known which */
	bool needs_majority; /* no node would have quorum if all were isolated */
	bool too_early;	     /* `quorate` is uncertain, because corosync has just started there */
	qd_mask outliving;   /* the lost nodes whose fencing would not restore quorum */
	const char *preferred;	  /* why the guests' rule picks the node in `quorate`; or NULL */
	struct obstacle obstacle; /* what would stop the services despite quorum */
};

/** What a failure does to the services, from the best case to the worst. */
enum harm { HARM_NONE, HARM_PAUSE, HARM_UNKNOWN, HARM_NO_RECOVERY, HARM_NO_QUORUM };

/** Return what the outcome means for the services. */
enum harm outcome_harm(const struct outcome *o);

/** Return the worst outcome of the failure of any one of `nodes`. */
struct outcome predict_node_failure(const struct status_snapshot *s, qd_mask nodes);

/** Return true if the failure of one switch would leave a pair without any arbiter. */
bool status_switch_stops_pair(const struct status_snapshot *s);

/** Predict the outcome of one failure. It is valid only if status_can_predict() is true. */
struct outcome predict_loss(const struct status_snapshot *s, enum loss loss);

/** Return true if this node can predict the effect of the next failure. */
bool status_can_predict(const struct status_snapshot *s, uint64_t now_ms);

/** Append a clause that describes the obstacle to `text`, a string in a buffer of `size` bytes. */
void status_add_obstacle(char *text, size_t size, const struct status_snapshot *s,
			 struct obstacle obstacle);

/** Add the member "if_lost", and return the worst harm that any single failure would do. */
enum harm put_predictions(struct out *o, const struct status_snapshot *s, uint64_t now_ms);

#endif
