/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tell from corosync's statistics whether runtime.force_gather would drop a live member.
 *
 * While corosync gathers a membership, a write drops every node that has not answered since the gathering
 * last restarted, which any member can cause. The answer takes up to one join timeout, or much longer if
 * a switch has failed together with the dead node.
 */
#include <corosync/cmap.h>
#include <corosync/corotypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "internal.h"
#include "io/system/clock.h"

/* A longer totem.join would let corosync's own timeouts come too close. */
#define JOIN_MAX_MS 500u

struct counters {
	uint64_t received[QD_NODE_MAX]; /* packets from each live member, at [node ID - 1] */
	uint64_t calls;			/* join messages that this node has sent */
	uint64_t beginnings;		/* how often it has begun to gather */
};

/* Only knet has these counters. `kind` is "data" for totem's packets, or "total" to include knet's pings. */
static bool received_read(cmap_handle_t stats, uint32_t node_id, const char *kind,
			  uint64_t *ret_packets)
{
	bool found = false;

	*ret_packets = 0;
	for (unsigned link = 0; link < CS_LINKS_MAX; link++) {
		char key[CMAP_KEYNAME_MAXLEN];
		uint64_t packets;

		(void)snprintf(key, sizeof(key), "stats.knet.node%u.link%u.rx_%s_packets", node_id,
			       link, kind); /* it fits */
		if (cmap_get_uint64(stats, key, &packets) != CS_OK)
			continue;
		*ret_packets += packets;
		found = true;
	}
	return found;
}

static bool members_read(cmap_handle_t stats, qd_mask live, struct counters *ret)
{
	for_each_node (id, live) {
		if (!received_read(stats, id, "data", &ret->received[id - 1]))
			return false;
	}
	return true;
}

bool cs_gather_packets(const struct cs_cmap *stats, qd_mask live, uint64_t ret_packets[QD_NODE_MAX])
{
	for_each_node (id, live) {
		if (!stats->handle ||
		    !received_read(stats->handle, id, "total", &ret_packets[id - 1]))
			return false;
	}
	return true;
}

static bool totem_read(cmap_handle_t stats, struct counters *ret)
{
	return cmap_get_uint64(stats, "stats.srp.memb_join_tx", &ret->calls) == CS_OK &&
	       cmap_get_uint64(stats, "stats.srp.gather_entered", &ret->beginnings) == CS_OK;
}

/* Totem's counters are read first and last, so that they cover all that the others show. */
static enum cs_gather counters_compare(cmap_handle_t stats, qd_mask live, uint32_t watch_ms)
{
	struct counters before = { .calls = 0 }, after = { .calls = 0 };

	if (!totem_read(stats, &before) || !members_read(stats, live, &before))
		return CS_GATHER_UNKNOWN;
	clock_pause((int)watch_ms);
	if (!members_read(stats, live, &after) || !totem_read(stats, &after))
		return CS_GATHER_UNKNOWN;
	if (after.beginnings != before.beginnings)
		return CS_GATHER_UNSETTLED;
	if (after.calls == before.calls)
		return CS_GATHER_NONE;
	for_each_node (id, live) {
		if (after.received[id - 1] == before.received[id - 1])
			return CS_GATHER_UNSETTLED;
	}
	return CS_GATHER_ANSWERED;
}

enum cs_gather cs_gather_watch(const struct cs_cmap *cmap, const struct cs_cmap *stats,
			       qd_mask live)
{
	uint32_t join_ms;

	if (cmap_get_uint32(cmap->handle, "runtime.config.totem.join", &join_ms) != CS_OK ||
	    join_ms > JOIN_MAX_MS || !stats->handle)
		return CS_GATHER_UNKNOWN;
	return counters_compare(stats->handle, live, MAX(CS_ANSWER_MS, 2 * join_ms));
}
