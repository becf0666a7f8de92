/* SPDX-License-Identifier: BSD-3-Clause */
/* Values that are derived from the configuration that all modules share. */
#ifndef QD_DAEMON_CONTEXT_H
#define QD_DAEMON_CONTEXT_H

#include "qd_params.h"

struct daemon;

/** Return the node's name in corosync's nodelist, or "" if it is not listed. It points into `d`. */
const char *daemon_node_name(const struct daemon *d, uint32_t id);

/**
 * Derive the effective parameters from `config` and corosync's runtime configuration.
 *
 * @param[out] ret  the parameters; they may be put into effect only if 0 is returned
 * @return the number of errors. All findings are stored in d->findings.
 */
unsigned daemon_params(struct daemon *d, const struct qd_config *config, struct qd_params *ret);

/** Return the name under which the quorum device is registered: cman_label, or the disk's label. */
const char *quorum_device_name(const struct daemon *d);

#endif
