/* SPDX-License-Identifier: BSD-3-Clause */
/* Adds a node to an existing cluster.conf, and keeps every other byte of the file. */
#ifndef QD_SETUP_CLUSTER_FILE_H
#define QD_SETUP_CLUSTER_FILE_H

#include <stddef.h>
#include <stdio.h>

#include "generate.h"

/**
 * Copy a cluster.conf with the node and its fence device added, and with master_wins set to 0. The
 * latter is needed because both nodes of a two-node cluster, not only the master, must have the
 * quorum disk vote before corosync counts three nodes.
 *
 * @param text  the NUL-terminated contents of the file
 * @param out   receives the new file; the caller checks it for write errors
 * @return NULL on success. Otherwise nothing is written, and the result is a static text that
 *         continues the sentence "cluster.conf ...".
 */
const char *cluster_file_add_node(const char *text, const struct setup_node *node, FILE *out);

#endif
