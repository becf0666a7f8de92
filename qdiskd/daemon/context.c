/* SPDX-License-Identifier: BSD-3-Clause */
/* Derive values from the configuration that all modules share. Nothing here performs I/O. */
#include "context.h"

#include "daemon.h"

const char *daemon_node_name(const struct daemon *d, uint32_t id)
{
	for (uint32_t i = 0; i < d->cs_config.node_count; i++) {
		if (d->cs_config.node[i].node_id == id)
			return d->cs_config.node[i].name;
	}
	return "";
}

const char *quorum_device_name(const struct daemon *d)
{
	/* The name must be the same on all nodes, so it cannot be the device path. */
	return d->config.cman_label[0] ? d->config.cman_label : d->disk.label.name;
}

/*
 * A peer that does not advertise its timings runs CMAN's qdiskd, which applies its own timeouts to
 * all nodes. While such a peer is running, this node therefore keeps the timings that are in effect.
 */
unsigned daemon_params(struct daemon *d, const struct qd_config *config, struct qd_params *ret)
{
	d->cs_config.frozen_timings =
		d->peer_without_timings ? d->params.timings : (struct qd_timings){ 0 };
	return qd_params_resolve(config, &d->cs_config, ret, &d->findings);
}
