/* SPDX-License-Identifier: BSD-3-Clause */
/* The commands of qdisk-setup-helper that ask the running corosync about its votes; see helper.h. */
#include <corosync/corotypes.h>
#include <corosync/votequorum.h>
#include <stdio.h>
#include <stdlib.h>

#include "io/corosync/cs.h"
#include "io/corosync/ipc_auth.h"
#include "helper.h"

/* Return corosync's runtime configuration, in static memory. */
static const struct qd_cs_config *config_query(void)
{
	static struct qd_cs_config config; /* large */
	char error[CS_ERROR_LEN] = "";

	if (cs_config_read(HELPER_COROSYNC_TIMEOUT_MS, &config, error, sizeof(error)) != 0)
		helper_fail("%s", error);
	return &config;
}

/* Ask corosync about one node. The result is all zero for a node that is not a member. */
static struct votequorum_info node_query(uint32_t node_id)
{
	struct votequorum_info info = { 0 };
	votequorum_handle_t handle = 0;
	cs_error_t rc = CS_CONNECT("votequorum", NULL, votequorum_initialize(&handle, NULL));

	if (rc == CS_OK) {
		rc = votequorum_getinfo(handle, node_id, &info);
		(void)votequorum_finalize(handle); /* the result has already been received */
	}
	if (rc != CS_OK && rc != CS_ERR_NOT_EXIST)
		helper_fail("corosync does not report the votes of node %u: %s", node_id,
			    cs_strerror(rc));
	return info.node_state == VOTEQUORUM_NODESTATE_MEMBER ? info
							      : (struct votequorum_info){ 0 };
}

int helper_startup_options(char **args)
{
	const struct qd_cs_config *config = config_query();
	const struct votequorum_info info = node_query(config->node_id);

	(void)args;
	if (info.flags & VOTEQUORUM_INFO_LAST_MAN_STANDING)
		puts("last_man_standing");
	if (info.flags & VOTEQUORUM_INFO_AUTO_TIE_BREAKER)
		puts("auto_tie_breaker");
	if (info.flags & VOTEQUORUM_INFO_ALLOW_DOWNSCALE)
		puts("allow_downscale");

	/*
	 * If wait_for_all is only implied by two_node, a reload that clears two_node clears it too.
	 */
	if ((info.flags & VOTEQUORUM_INFO_WAIT_FOR_ALL) &&
	    (config->wait_for_all || !(info.flags & VOTEQUORUM_INFO_TWONODE)))
		puts("wait_for_all");
	return 0;
}

static const char *node_name(const struct qd_cs_config *config, uint32_t id)
{
	for (uint32_t i = 0; i < config->node_count; i++) {
		if (config->node[i].node_id == id)
			return config->node[i].name;
	}
	helper_fail("corosync does not list node %u", id);
}

/* Return the votes of the configured nodes that are not members, such as one that is being removed. */
static uint32_t absent_votes(const struct qd_cs_config *config)
{
	uint32_t votes = 0;

	for (uint32_t i = 0; i < config->node_count; i++) {
		if (node_query(config->node[i].node_id).node_state == 0)
			votes += config->node[i].votes;
	}
	return votes;
}

int helper_device_counted(char **args)
{
	const struct qd_cs_config *config = config_query();
	const uint32_t absent = absent_votes(config);

	for (; *args; args++) {
		const uint32_t id = (uint32_t)strtoul(*args, NULL, 10);
		const struct votequorum_info info = node_query(id);

		if (!(info.flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED) ||
		    !(info.flags & VOTEQUORUM_INFO_QDEVICE_ALIVE))
			helper_fail("the quorum device is not active on node %s",
				    node_name(config, id));
		if (info.flags & VOTEQUORUM_INFO_WAIT_FOR_ALL)
			helper_fail("wait_for_all stays active until corosync is restarted");
		if (!(info.flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE))
			helper_fail("node %s does not cast the quorum disk's vote",
				    node_name(config, id));
		if (info.qdevice_votes == 0 || info.total_votes + absent != info.highest_expected)
			helper_fail("node %s counts %u votes, but corosync expects %u",
				    node_name(config, id), info.total_votes + absent,
				    info.highest_expected);
	}
	return 0;
}

int helper_device_absent(char **args)
{
	const struct qd_cs_config *config = config_query();

	(void)args;
	for (uint32_t i = 0; i < config->node_count; i++) {
		const struct votequorum_info info = node_query(config->node[i].node_id);

		if (info.node_state == 0)
			helper_fail("node %s is not a member", config->node[i].name);
		if (info.flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED)
			helper_fail("the quorum device is still registered on node %s",
				    config->node[i].name);
		if (!(info.flags & VOTEQUORUM_INFO_QUORATE))
			helper_fail("the cluster is not quorate");
	}
	return 0;
}

int helper_membership_complete(char **args)
{
	const struct qd_cs_config *config = config_query();
	uint32_t votes = 0, fewest = UINT32_MAX;

	(void)args;
	for (uint32_t i = 0; i < config->node_count; i++) {
		const struct votequorum_info info = node_query(config->node[i].node_id);

		if (info.node_state == 0)
			helper_fail("node %s is not a member", config->node[i].name);
		votes += info.node_votes;
		if (info.node_votes < fewest)
			fewest = info.node_votes;
	}
	if (votes == 0 || votes - fewest >= node_query(config->node_id).quorum)
		helper_fail("some of the nodes can be quorate without the quorum disk");
	return 0;
}
