/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decide whether the services would run after a failure that leaves some nodes quorate.
 *
 * Quorum alone is not enough. The nodes that were lost must be fenced, and Pacemaker must be
 * willing to start services on a survivor. All functions are pure. See qdisk-tool(8), "OUTPUT".
 */
#ifndef QD_STATUS_SERVICE_H
#define QD_STATUS_SERVICE_H

#include "server.h"

/** What would keep the services from running. */
struct obstacle {
	enum obstacle_kind {
		OBSTACLE_NONE,
		OBSTACLE_UNKNOWN,      /* Pacemaker's state is not known, so there may be one */
		OBSTACLE_CIB_LIMIT,    /* the CIB is too large, so its fencing cannot be used */
		OBSTACLE_MAINTENANCE,  /* Pacemaker is in maintenance mode */
		OBSTACLE_WINDOW,       /* a maintenance window delays fencing; without Pacemaker */
		OBSTACLE_UNCLEAN,      /* Pacemaker reports `nodes` as unclean */
		OBSTACLE_UNMANAGED,    /* `nodes` are in maintenance */
		OBSTACLE_STANDBY,      /* the survivors, `nodes`, are in standby */
		OBSTACLE_STOPPING,     /* the survivors, `nodes`, are shutting down */
		OBSTACLE_OFFLINE,      /* Pacemaker is not online on the survivors, `nodes` */
		OBSTACLE_NO_DEVICE,    /* `nodes` have no fence device */
		OBSTACLE_DEVICE_FAILS, /* a fence device of `nodes` fails */
		OBSTACLE_DISTRUSTED,   /* nothing could check a distrusted device of `nodes` */
		OBSTACLE_NO_WITNESS, /* the vote waits, because the silence of `nodes` proves nothing */
		OBSTACLE_UNFENCEABLE,	/* it waits, because `nodes` run on and cannot be fenced */
		OBSTACLE_DAEMON_NEEDED, /* fencing needs a qdiskd on `nodes`, and there is none */
		OBSTACLE_FENCE_DELAY, /* a device's delay may cancel the lead in a race to fence */
		OBSTACLE_NO_STORAGE,  /* the survivors `nodes` have no access to shared storage */
		OBSTACLE_STORAGE_UNKNOWN, /* this node's access cannot be checked */
	} kind;
	qd_mask nodes; /* the nodes concerned; 0 if the obstacle concerns the whole cluster */
};

/** A failure, after quorum has been decided. */
struct aftermath {
	qd_mask survivors; /* the nodes that stay quorate; not 0 */
	qd_mask lost;	   /* the nodes that must be fenced; 0 if only the quorum disk has failed */
	qd_mask daemons;   /* the nodes on which qdiskd was running before the failure */
	bool unwitnessed;  /* the quorum disk could not show that the lost nodes have stopped */
	bool run_on;	   /* the lost nodes are only cut off, and still write heartbeats */
	bool needs_vote;   /* the survivors' own votes are too few */
};

/** Return the most important obstacle after this failure, or one of the kind OBSTACLE_NONE. */
struct obstacle service_obstacle(const struct status_snapshot *s, struct aftermath after);

/** Return the nodes whose fence devices have reported a false success. */
qd_mask service_distrusted(const struct status_snapshot *s);

/** Return true if this node is known to be cut off from shared storage, or is not unfenced yet. */
bool service_lacks_storage(const struct status_snapshot *s);

/** Return those of `nodes` on which Pacemaker may start services. If the cluster does not use
 * Pacemaker, or its state is not known, that is all of them. */
qd_mask service_hosts(const struct status_snapshot *s, qd_mask nodes);

/** Return those of `nodes` whose guests of Proxmox VE are of this kind. Without Proxmox VE, the guests
 * of all nodes are QD_GUESTS_UNKNOWN. */
qd_mask service_nodes_with_guests(const struct status_snapshot *s, qd_mask nodes,
				  enum qd_guests guests);

/** The nodes that a partition would favor for their guests, if all else were equal. */
struct guests_preference {
	qd_mask nodes;
	const char
		*reason; /* a static clause that can follow "because"; NULL unless it is one node */
};

/** Return which of `nodes` would win if each were alone, by the last two criteria of
 * core/protocol/partition.c: the guests, and then the master. */
struct guests_preference service_guests_preference(const struct status_snapshot *s, qd_mask nodes);

/** Return a static clause that says what happens to the guests of a node if it fails. If `runs_on`
 * is true, the node only loses quorum. `has_heir` is true if another node is quorate afterward. */
const char *service_guests_fate(enum qd_guests guests, bool runs_on, bool has_heir);

/** Return a static clause that says why Pacemaker's state is not known. Return NULL if the state is
 * known, or if the cluster does not use Pacemaker. */
const char *service_unknown_reason(const struct status_snapshot *s);

/**
 * Append a clause that describes the obstacle, such as "a fence device of n2 fails".
 *
 * @param names       the names of obstacle.nodes
 * @param text, size  a NUL-terminated text in a buffer of `size` bytes; it is truncated to fit
 */
void service_obstacle_add(const struct status_snapshot *s, struct obstacle obstacle,
			  const char *names, char *text, size_t size);

#endif
