/* SPDX-License-Identifier: BSD-3-Clause */
/* Find the block devices of the resources that Pacemaker runs on this node. */
#ifndef QD_PACEMAKER_SERVICE_DISKS_H
#define QD_PACEMAKER_SERVICE_DISKS_H

#include "cib.h"
#include "io/disk/data_disks.h"

/**
 * Add the devices of the managed resources that are active on this node, including clones and
 * resources that have failed, start or stop. qdisk(5), path_timeout, lists the agents that are known.
 *
 * @param xml, size  the output of "crm_mon --output-as=xml", which need not be NUL-terminated
 * @param node_id    this node's ID
 * @return 0, -EBADMSG if the output cannot be parsed, or -ENOMEM
 */
int service_disks_find(const char *xml, size_t size, const struct cib *cib, uint32_t node_id,
		       struct data_disks *set);

#endif
