/* SPDX-License-Identifier: BSD-3-Clause */
/* Turn a node off with Pacemaker's devices, without Pacemaker's controller learning of it.
 *
 * Where no vote is safe before the fencing, qdiskd must fence first. After an ordinary request, the scheduler
 * would find the node fenced and notify no clone, so that a replica could be promoted before it has applied
 * its log. This way the node stays unclean, and the scheduler fences it as soon as there is quorum. Its
 * reboot of a machine that is off only turns that on, so the node is reset once. */
#include "session.h"

#include <string.h>

#include "io/config/known_agents.h"
#include "io/pacemaker/tools.h"
#include "io/system/clock.h"

#define SCHEDULER_POLL_MS 1000

/* For the IDs of one node's devices. A list that fills it may end with part of an ID, and is not used. */
#define DEVICE_LIST_BYTES 8192u

/* With quorum, the scheduler is awaited for this multiple of task.base_timeout_ms, or an hour. */
#define QUORATE_WAIT_FACTOR 60u

/* ---- Which devices ---- */

/* Return true if the device cuts the power with "off", and its reboot also works on a node that is off. */
static bool device_suits(struct fence_session *s, const struct cib_device *d)
{
	if (!d || d->isolates || d->cycles || d->has_own_actions ||
	    agent_has_trait(d->agent, AGENT_INDIRECT))
		return false;
	return fence_agent_reboots_by_off(s, FENCE_IN_CIB, d->agent);
}

static bool level_suits(struct fence_session *s, const struct cib *cib, const char *ids)
{
	char id[QD_NODE_NAME_LEN];

	while (cib_list_next(&ids, id)) {
		if (!device_suits(s, cib_device_find(cib, id)))
			return false;
	}
	return true;
}

/* Find the ways in which the fencer would try to fence the node, in its order. Each is a list of devices
 * that must all succeed; without levels, each device is one. Return their number, or 0 if it is not known
 * which levels apply. */
static uint32_t levels_find(const struct cib *cib, const struct cib_node *node,
			    const char *ret_ids[static CIB_DEVICES_MAX])
{
	const struct cib_level *first = NULL;
	uint32_t count = 0;

	for (uint32_t index = 0; index <= CIB_LEVEL_INDEX_MAX; index++) {
		for (const struct cib_level *l = cib->level; l < cib->level + cib->level_count;
		     l++) {
			if (l->index != index || !(l->targets & node->bit))
				continue;
			first = first ? first : l;
			if (l->selector != first->selector || count == CIB_DEVICES_MAX)
				return 0;
			ret_ids[count++] = l->devices;
		}
	}
	for (uint32_t i = 0; !(cib->nodes_with_levels & node->bit) && i < cib->device_count; i++) {
		if (cib_device_targets(&cib->device[i], node))
			ret_ids[count++] = cib->device[i].id;
	}
	return count;
}

/* ---- Turning off ---- */

/* Return 0, or the exit status for the first device that fails. */
static int level_turn_off(struct fence_session *s, const char *ids, uint64_t timeout_ms)
{
	char id[QD_NODE_NAME_LEN];
	int code = 0;

	while (code == 0 && cib_list_next(&ids, id)) {
		struct runner_job job;

		fence_log(s, FENCE_MSG_DEVICE, "0 0 %s",
			  cib_device_find(fence_session_cib(s), id)->agent);
		code = pacemaker_device_off(&s->runner, id, fence_session_cib_name(s), timeout_ms,
					    fence_operation_limit_ms(s), &job);
		if (code != 0)
			fence_log(s, FENCE_MSG_REASON, "fence %s: %s %s", s->task.name,
				  code == PACEMAKER_REFUSED ? "Pacemaker's fencer does not run"
							    : "the node was not turned off by",
				  id);
	}
	return code;
}

/* Remove the levels that the fencer would skip, because a device in them cannot fence this node. It does not
 * check that when it merely runs a device, which would then switch another machine. Return how many remain. */
static uint32_t levels_narrow(struct fence_session *s, uint64_t timeout_ms, const char **levels,
			      uint32_t count)
{
	char capable[DEVICE_LIST_BYTES], id[QD_NODE_NAME_LEN];
	uint32_t kept = 0;

	if (pacemaker_devices_list(&s->runner, fence_session_cib_name(s), timeout_ms, capable,
				   sizeof(capable)) != 0 ||
	    strlen(capable) == sizeof(capable) - 1)
		return 0;
	for (uint32_t i = 0; i < count; i++) {
		bool usable = true;

		for (const char *ids = levels[i]; cib_list_next(&ids, id);)
			usable &= cib_list_has(capable, id);
		if (usable)
			levels[kept++] = levels[i];
	}
	return kept;
}

enum fence_outcome fence_unannounced_off(struct fence_session *s, uint64_t timeout_ms)
{
	const struct cib *cib = fence_session_cib(s);
	const struct cib_node *node = fence_session_cib_node(s);
	const char *levels[CIB_DEVICES_MAX];
	uint32_t count = node ? levels_find(cib, node, levels) : 0;
	bool refused = false;

	count = count ? levels_narrow(s, timeout_ms, levels, count) : 0;
	for (uint32_t i = 0; i < count; i++) {
		if (!level_suits(s, cib, levels[i]))
			return FENCE_UNDEFINED;
	}
	if (!count)
		return FENCE_UNDEFINED;

	/* From here on, the daemon must let this process run to its end. */
	fence_signals_defer();
	for (uint32_t i = 0; i < count && !fence_is_unwanted(); i++) {
		const int code = level_turn_off(s, levels[i], timeout_ms);

		if (code == 0)
			return FENCE_SUCCEEDED;
		refused |= code == PACEMAKER_REFUSED;
	}

	/* The fencer can also have another member use a device. */
	return (refused || cib->node_count > 2) && !fence_is_unwanted() ? FENCE_UNDEFINED
									: FENCE_FAILED;
}

/* ---- Afterward ---- */

/* The scheduler of a quorate partition fences the node when its pending actions have ended. Without quorum,
 * the node is better on again, because the partition may need its vote. */
bool fence_unannounced_stays_off(struct fence_session *s)
{
	const uint64_t began_ms = clock_now_ms();
	struct pacemaker_cluster c;
	bool noticed = false;

	while (pacemaker_cluster_fetch(&s->runner, NULL, s->task.base_timeout_ms, &c) == 0) {
		const bool unclean = qd_has(c.nodes.unclean, s->task.node_id);
		const uint64_t factor = unclean && c.quorate ? QUORATE_WAIT_FACTOR : 1;

		/* A Pacemaker that has yet to notice the loss shows the node as online. */
		if (!unclean && (noticed || !qd_has(c.nodes.online, s->task.node_id)))
			break;
		if (clock_now_ms() >= began_ms + factor * s->task.base_timeout_ms)
			return true;
		noticed |= unclean;
		clock_pause(SCHEDULER_POLL_MS);
	}
	return fence_pacemaker_reports_off(s);
}
