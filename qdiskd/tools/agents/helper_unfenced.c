/* SPDX-License-Identifier: BSD-3-Clause */
/* qdisk-fence-helper --wait-unfenced: hold Pacemaker back until this node is unfenced. */
#include "fence_helper.h"

#include <stdio.h>
#include <unistd.h>

#include "io/config/config.h"
#include "io/corosync/cs.h"
#include "io/system/clock.h"
#include "tools/client/exit_status.h"

#define UNFENCED_POLL_MS 200

static bool any_node_unfences(const struct qd_config *config)
{
	for (uint32_t i = 0; i < config->node_count; i++) {
		if (config->node[i].unfence_count)
			return true;
	}
	return false;
}

/* Return true unless it is certain that qdiskd has nothing to unfence on this node. */
static bool unfencing_expected(const struct qd_config *config)
{
	static struct qd_cs_config corosync; /* large */
	char error[CS_ERROR_LEN];
	struct fence_task task;
	struct fence_session *s;
	bool needed;

	if (config->quorumd_line == 0 || !any_node_unfences(config))
		return false;
	if (cs_config_read(FENCE_HELPER_COROSYNC_MS, &corosync, error, sizeof(error)) != 0)
		return true;
	task = fence_task_of(config, corosync.node_id, corosync.node_id, "");
	s = fence_helper_session_new(&task, NULL, fence_helper_note_print, NULL);
	needed = !s || fence_unfence_needed(s);
	fence_session_free(s);
	return needed;
}

/* Return true if Pacemaker must still wait. A configuration that cannot be read does not hold it
 * back, because most clusters have nothing to unfence, and a typing error must not stop them. */
static bool must_wait(struct qd_config *config)
{
	char error[CONFIG_ERROR_LEN];

	if (access(FENCE_UNFENCED_FILE, F_OK) == 0 || access(config_file(), F_OK) != 0)
		return false;
	if (config_load(config_file(), config, error, sizeof(error)) == 0)
		return unfencing_expected(config);
	(void)printf(
		"Pacemaker starts, although it is not known whether this node must be unfenced "
		"first: %s\n",
		error);
	return false;
}

int fence_helper_wait_unfenced(struct qd_config *config)
{
	/* The configuration is read again now and then, because an administrator may change it. */
	enum { POLLS_PER_READ = 25 };

	for (bool first = true; must_wait(config); first = false) {
		if (first)
			(void)puts("Pacemaker waits until qdiskd has unfenced this node, which it "
				   "does once the node is quorate; see 'qdisk-tool status'");
		(void)fflush(stdout);
		for (int i = 0; i < POLLS_PER_READ && access(FENCE_UNFENCED_FILE, F_OK) != 0; i++)
			clock_pause(UNFENCED_POLL_MS);
	}
	return TOOL_OK;
}
