/* SPDX-License-Identifier: BSD-3-Clause */
/* Requests to corosync's cfg service. The connection is opened only when it is needed, because it
 * would otherwise use memory all the time. */
#include <corosync/cfg.h>
#include <corosync/corotypes.h>
#include <errno.h>
#include <string.h>

#include "internal.h"
#include "ipc_auth.h"
#include "io/system/network.h"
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

/* Take the addresses of one end from the status of knet's links to a peer. Return their number. */
static int link_ends_read(corosync_cfg_handle_t handle, uint32_t peer, bool own_end,
			  struct sockaddr_storage ret_address[CS_LINKS_MAX])
{
	struct corosync_cfg_node_status_v1 node = { .reachable = 0 };
	int count = 0;

	if (corosync_cfg_node_status_get(handle, peer, CFG_NODE_STATUS_V1, &node) != CS_OK)
		return 0;
	for (unsigned i = 0; i < CS_LINKS_MAX; i++) {
		const struct corosync_knet_link_status_v1 *link = &node.link_status[i];

		if (network_address_parse(own_end ? link->src_ipaddr : link->dst_ipaddr,
					  &ret_address[count]))
			count++;
	}
	return count;
}

/* This node's own addresses show only in its links to another node. Return 0 if there is none. */
static int knet_addresses_read(corosync_cfg_handle_t handle, uint32_t node_id,
			       struct sockaddr_storage ret_address[CS_LINKS_MAX])
{
	unsigned self = 0;

	if (corosync_cfg_local_get(handle, &self) != CS_OK)
		return 0;
	for_each_node (peer, node_id == self ? ~qd_bit(self) : qd_bit(node_id)) {
		const int count = link_ends_read(handle, peer, node_id == self, ret_address);

		if (count > 0)
			return count;
	}
	return 0;
}

/* Corosync gives all addresses the family of the first, so only that one can be trusted. Return the
 * number of links, or -ENOTCONN. */
static int first_address_read(corosync_cfg_handle_t handle, uint32_t node_id,
			      struct sockaddr_storage *ret_address)
{
	corosync_cfg_node_address_t found = { .address_length = 0 };
	int count = 0;

	if (corosync_cfg_get_node_addrs(handle, node_id, 1, &count, &found) != CS_OK)
		return -ENOTCONN;
	memset(ret_address, 0, sizeof(*ret_address));
	memcpy(ret_address, found.address, sizeof(found.address));
	return count;
}

int cs_link_addresses(uint32_t node_id, struct sockaddr_storage ret_address[CS_LINKS_MAX])
{
	corosync_cfg_handle_t handle = 0;
	int count;

	if (cfg_connect(&handle) != CS_OK)
		return -ENOTCONN;
	count = first_address_read(handle, node_id, &ret_address[0]);

	/* Only knet has several links. */
	if (count > 1) {
		const int known = knet_addresses_read(handle, node_id, ret_address);

		count = known ? known : 1;
	}
	(void)corosync_cfg_finalize(handle);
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
