/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Generates the configuration of a new cluster from the administrator's answers: cluster.conf,
 * corosync.conf, and the fence devices for Pacemaker's CIB.
 *
 * The generate_*() functions write to `out`, which the caller checks for write errors. They escape
 * the agents and parameters in XML. Names and addresses must have been validated by the caller.
 */
#ifndef QD_SETUP_GENERATE_H
#define QD_SETUP_GENERATE_H

#include <stdbool.h>
#include <stdio.h>

#include "qd_config.h"

/** The answers for one node. */
struct setup_node {
	const char *id, *name;
	const char *address;	    /* NULL if the name is to be used as the address */
	const char *second_address; /* for corosync's link 1; NULL if there is only one link */
	const char *agent;	    /* the fence agent; NULL if the node has no fence device */
	bool unfencing;	  /* the agent cuts the node off from storage, so it needs unfencing */
	char **parameter; /* the parameters of the fence device, each as KEY=VALUE */
	unsigned parameter_count;
};

/** The answers for all nodes. The strings belong to this structure. */
struct setup_nodes {
	unsigned count;
	struct setup_node node[QD_NODE_MAX];
	char *text;	   /* the input, which the strings point into */
	char **parameters; /* the storage for the nodes' lists of parameters */
};

/**
 * Read the answers. They are not passed as arguments, because they contain passwords.
 *
 * Each line is a keyword, a space and a value that extends to the end of the line. "node ID" begins
 * a node. It is followed by "name NAME", and optionally by "address ADDRESS", "agent AGENT",
 * "second-address ADDRESS", "unfencing yes" and any number of "parameter KEY=VALUE".
 *
 * @param[out] ret  the nodes; release it with setup_nodes_free(), also after a failure
 * @return false if the input is malformed or has no nodes or too many, or if memory runs out
 */
bool setup_nodes_read(FILE *in, struct setup_nodes *ret);

/** Release the memory of the answers. */
void setup_nodes_free(struct setup_nodes *nodes);

/** The settings of the whole cluster. */
struct setup_cluster {
	const char *comment; /* the text of the comment in the first line of each file */
	const char *name; /* the name of the cluster, which is also the label of the quorum disk */
	const char *token_ms; /* corosync's token timeout; may be "" to omit it from cluster.conf */
	/* For cluster.conf: the quorum disk file; NULL or "" for a block device. */
	const char *file;
	const struct setup_nodes *nodes;
};

/**
 * Write a whole cluster.conf.
 *
 * @param uuid  the UUID of the quorum disk; "" if the disk has not been labeled yet
 */
void generate_cluster_conf(const struct setup_cluster *cluster, const char *uuid, FILE *out);

/** Write the lines of the node's <clusternode> element for cluster.conf. */
void generate_clusternode(const struct setup_node *node, FILE *out);

/** Write the node's <fencedevice> element for cluster.conf, if the node has an agent. */
void generate_fencedevice(const struct setup_node *node, FILE *out);

/** Write the node's fence device for the CIB, as pcs does. The node must have an agent. */
void generate_primitive(const struct setup_node *node, FILE *out);

/**
 * Write the corosync.conf of a cluster without cluster.conf.
 *
 * @param timeouts, settings  as for generate_device_section()
 */
void generate_corosync_conf(const struct setup_cluster *cluster, const char *timeouts,
			    const char *settings, FILE *out);

/** Write the node's section for the nodelist of corosync.conf. */
void generate_node_section(const struct setup_node *node, FILE *out);

/**
 * Write the section quorum.device of corosync.conf.
 *
 * @param timeouts  lines of the form "KEY: VALUE" for the section itself, which corosync reads
 * @param settings  such lines for its subsection qdisk, which qdiskd reads
 */
void generate_device_section(const char *timeouts, const char *settings, FILE *out);

#endif
