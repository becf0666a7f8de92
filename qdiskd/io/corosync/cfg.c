/* SPDX-License-Identifier: BSD-3-Clause */
/* Requests to corosync's cfg service. The connection is opened only when it is needed, because it
 * would otherwise use memory all the time. */
#include <corosync/cfg.h>
#include <corosync/corotypes.h>
#include <errno.h>
#include <string.h>

#include "internal.h"
#include "ipc_auth.h"
#include "qd_logmsg.h"

static cs_error_t cfg_connect(corosync_cfg_handle_t *ret_handle)
{
	return CS_CONNECT("cfg", NULL, corosync_cfg_initialize(ret_handle, NULL));
}

void cs_kill_nodes(struct cs *cs, qd_mask nodes, const char *reason)
{
	corosync_cfg_handle_t handle = 0;
	int rc = CS_CALL(&cs->call, cfg_connect(&handle));

	if (rc != CS_OK) {
		cs_state_error(&cs->updates,
			       "cannot kill corosync on an evicted node: connecting to the cfg "
			       "service failed: %s",
			       cs_strerror((cs_error_t)rc));
		return;
	}
	for (; nodes; nodes &= nodes - 1) {
		rc = CS_CALL(&cs->call, corosync_cfg_kill_node(handle, qd_lowest(nodes), reason));
		if (rc != CS_OK)
			cs_state_error(&cs->updates, "cannot kill corosync on node %s: %s",
				       QD_NODE_TEXT(&cs->local_config, qd_lowest(nodes)),
				       rc == CS_ERR_NOT_EXIST ? "not a member"
							      : cs_strerror((cs_error_t)rc));
	}
	/* The handle is released even if this fails. */
	(void)CS_CALL(&cs->call, corosync_cfg_finalize(handle));
}

int cs_link_addresses(uint32_t node_id, struct sockaddr_storage ret_address[CS_LINKS_MAX])
{
	corosync_cfg_node_address_t found[CS_LINKS_MAX];
	corosync_cfg_handle_t handle = 0;
	int count = 0;
	cs_error_t rc = cfg_connect(&handle);

	if (rc != CS_OK)
		return -ENOTCONN;
	rc = corosync_cfg_get_node_addrs(handle, node_id, CS_LINKS_MAX, &count, found);
	(void)corosync_cfg_finalize(handle);
	if (rc != CS_OK || count > CS_LINKS_MAX)
		return -ENOTCONN;
	for (int i = 0; i < count; i++) {
		memset(&ret_address[i], 0, sizeof(ret_address[i]));
		memcpy(&ret_address[i], found[i].address, sizeof(found[i].address));
	}
	return count;
}

int cs_links_down(qd_mask ret_down[CS_LINKS_MAX])
{
	corosync_cfg_handle_t handle = 0;
	unsigned self = 0;
	cs_error_t rc;

	if (cfg_connect(&handle) != CS_OK)
		return -ENOTCONN;
	memset(ret_down, 0, CS_LINKS_MAX * sizeof(*ret_down));
	rc = corosync_cfg_local_get(handle, &self);
	for_each_node (id, rc == CS_OK ? ~qd_bit(self) : 0) {
		struct corosync_cfg_node_status_v1 node = { .reachable = 0 };

		/* The call fails for an ID that is not configured. */
		if (corosync_cfg_node_status_get(handle, id, CFG_NODE_STATUS_V1, &node) != CS_OK)
			continue;
		for (unsigned link = 0; node.reachable && link < CS_LINKS_MAX; link++) {
			if (node.link_status[link].enabled && !node.link_status[link].connected)
				ret_down[link] |= qd_bit(id);
		}
	}
	(void)corosync_cfg_finalize(handle);
	return rc == CS_OK ? 0 : -ENOTCONN;
}
