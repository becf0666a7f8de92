/* SPDX-License-Identifier: BSD-3-Clause */
/* Parse the XML that Pacemaker's command-line tools print. */
#ifndef QD_PACEMAKER_OUTPUT_H
#define QD_PACEMAKER_OUTPUT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "cib.h"

/**
 * Read the output of "stonith_admin --output-as=xml --history NODE --verbose". The results in it are
 * ignored, because their age cannot be known; see fencer_client.c.
 *
 * @param xml, size  the output, which need not be NUL-terminated
 * @return true if it shows an operation in progress. That may be "on", which also ends a reboot
 *         through several devices.
 */
bool pacemaker_history_pending(const char *xml, size_t size);

/** The state of the cluster nodes. Each mask holds corosync node IDs; remote nodes are ignored. */
struct pacemaker_nodes {
	qd_mask online;	  /* the node has joined Pacemaker's cluster, or is `pending` */
	qd_mask standby;  /* the node accepts no service */
	qd_mask pending;  /* those of `standby` that are corosync members, but have not joined */
	qd_mask stopping; /* those of `standby` that are shutting down */
	qd_mask unclean;  /* Pacemaker is waiting for the node to be fenced, or has no DC yet */
	/* The node runs a service that would have to move if the node failed. Fence devices are not
	 * services. An instance of a clone counts only if it is promoted, because the other nodes
	 * normally run instances of their own. */
	qd_mask serving;
	/* At [ID - 1]: how many promoted instances the node runs, including those in its bundles. */
	uint32_t promoted[QD_NODE_MAX];
};

/** What a running Pacemaker would do about a failure. Each mask holds corosync node IDs. */
struct pacemaker_cluster {
	bool maintenance_mode;
	bool fencing_disabled;
	bool freezes, ignores_quorum; /* no-quorum-policy is "freeze", or "ignore" */
	bool busy; /* an operation of a resource, such as its start or stop, is in progress */
	struct pacemaker_nodes nodes;
	qd_mask unmanaged; /* the node itself is in maintenance */
	qd_mask no_device; /* no enabled fence device is configured for the node */
	/* Changes with the configuration of the fence devices, and whenever Pacemaker's own monitor
	 * of a device fails or recovers. */
	uint32_t devices_digest;
	bool manages_nothing; /* there are resources, but none of them is managed */
	bool quorate;	      /* the DC has quorum */
	uint32_t dc;	      /* the node ID of the DC; 0 if there is none */
};

/**
 * Read the cluster options, the nodes and the fence devices from the output of
 * "crm_mon --output-as=xml". The options have their effective values, with all rules evaluated.
 *
 * @param xml, size  the output, which need not be NUL-terminated
 * @param cib        Pacemaker's configuration, which tells the targets of each device. If it is
 *                   NULL, `no_device` and `devices_digest` are 0.
 * @return 0, or -EBADMSG if the output cannot be parsed
 */
int pacemaker_cluster_read(const char *xml, size_t size, const struct cib *cib,
			   struct pacemaker_cluster *ret);

#endif
