/* SPDX-License-Identifier: BSD-3-Clause */
/* Detection of node names that /etc/hosts maps to a loopback address. */
#ifndef QD_CONFIG_HOSTS_H
#define QD_CONFIG_HOSTS_H

#include <stdio.h>

#include "qd_config.h"

/** A node name and the loopback address that it is mapped to. */
struct hosts_loopback {
	char name[QD_NODE_NAME_LEN]; /* "" if no node is affected */
	char address[46];
};

/**
 * Find the first node whose name is mapped to a loopback address, as Debian's installer does with
 * the host's own name. Nodes with an explicit address, and single-node clusters, are ignored.
 *
 * @param file  a stream in the format of /etc/hosts, or NULL. The caller closes it.
 */
struct hosts_loopback hosts_loopback(FILE *file, const struct qd_config *config);

/** Call hosts_loopback() on this host's /etc/hosts. */
struct hosts_loopback hosts_loopback_local(const struct qd_config *config);

#endif
