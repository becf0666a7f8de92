/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A model of each node's votequorum. It follows the rules listed in the simulator's votequorum.c.
 */
#include "explore.h"

enum { INFO_REGISTERED = 1, INFO_ALIVE = 2, INFO_CAST = 4 };

static void view_report(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];
	struct xp_corosync *co = &n->co;

	if (r->trace_prefix &&
	    (co->reported_quorate != co->quorate || co->reported_view != co->members))
		xp_trace(r, "        node %u is shown %s, members %llx", xp_id(i),
			 co->quorate ? "quorate" : "NOT quorate", (unsigned long long)co->members);
	co->reported_quorate = co->quorate;
	co->reported_view = co->members;
	co->reported_ring = co->ring;
	n->notify = true;
}

static void count_votes(struct xp_run *r, uint32_t i)
{
	struct xp_corosync *co = &r->w.node[i].co;
	uint32_t votes = r->params[i].votes;
	uint32_t quorum = (r->setup.nodes + votes) / 2 + 1;
	uint32_t total = (uint32_t)__builtin_popcountll(co->members) + (co->cast ? votes : 0);
	bool before = co->quorate;

	co->quorate = total >= quorum;
	if (co->quorate != before && !co->syncing)
		view_report(r, i);
}

static void count_ring(struct xp_run *r, uint32_t i)
{
	for (uint32_t j = 0; j < r->setup.nodes; j++) {
		if (qd_has(r->w.node[i].co.members, xp_id(j)))
			count_votes(r, j);
	}
}

/* ---- Messages ---- */

static void message_send(struct xp_corosync *co, uint64_t message)
{
	uint64_t *queue = co->syncing ? co->sync_info : co->info;
	uint64_t *count = co->syncing ? &co->sync_count : &co->info_count;

	if (*count == XP_INFOS) /* drop the oldest message, which newer ones supersede */
		memmove(queue, queue + 1, --*count * sizeof(*queue));
	queue[(*count)++] = message;
}

static void info_send(struct xp_corosync *co)
{
	message_send(co, (co->registered ? INFO_REGISTERED : 0u) | (co->alive ? INFO_ALIVE : 0u) |
				 (co->cast ? INFO_CAST : 0u));
}

/* Deliver this node's oldest queued message. */
static void deliver(struct xp_run *r, uint32_t i)
{
	struct xp_node *n = &r->w.node[i];
	struct xp_corosync *co = &n->co;
	uint64_t *queue = co->syncing ? co->sync_info : co->info;
	uint64_t *count = co->syncing ? &co->sync_count : &co->info_count, message = queue[0];

	memmove(queue, queue + 1, --*count * sizeof(*queue));
	queue[*count] = 0;
	if (message & XP_ECHO) {
		n->echo_returned = message / (2 * XP_ECHO);
		n->notify = true;
		return;
	}
	co->registered = message & INFO_REGISTERED;
	co->alive = message & INFO_ALIVE;
	co->cast = message & INFO_CAST;
	count_ring(r, i);
}

/* ---- The sync phase ---- */

void xp_sync_start(struct xp_run *r, uint32_t i)
{
	struct xp_corosync *co = &r->w.node[i].co;

	co->syncing = true;
	co->announced = co->wait_poll = false;
	if (co->registered && co->alive) {
		co->deadline = r->w.now + r->params[i].sync_timeout_ms;
		co->wait_poll = true;
	}
}

/*
 * Return true if this node is the lowest member of a membership that is in the given stage of the
 * sync phase, and whose token circulates.
 */
static bool ring_syncs(const struct xp_run *r, uint32_t i, bool announced)
{
	const struct xp_corosync *co = &r->w.node[i].co;

	return co->syncing && co->announced == announced && qd_lowest(co->members) == xp_id(i) &&
	       xp_token_circulates(r, i);
}

bool xp_announce_due(const struct xp_run *r, uint32_t i)
{
	return ring_syncs(r, i, /* announced */ false);
}

/* Announce the new ring ID and members to the clients on all members. */
void xp_announce(struct xp_run *r, uint32_t i)
{
	qd_mask members = r->w.node[i].co.members;

	for (uint32_t j = 0; j < r->setup.nodes; j++) {
		struct xp_corosync *co = &r->w.node[j].co;

		if (!qd_has(members, xp_id(j)))
			continue;
		co->announced = true;
		co->announced_ring = co->ring;
		co->announced_members = co->members;
		r->w.node[j].notify = true;
		count_votes(r, j);
	}
}

/* The sync phase can end once it is not waiting for any member's poll. */
bool xp_synced_due(const struct xp_run *r, uint32_t i)
{
	if (!ring_syncs(r, i, /* announced */ true))
		return false;
	for (uint32_t j = 0; j < r->setup.nodes; j++) {
		if (qd_has(r->w.node[i].co.members, xp_id(j)) && r->w.node[j].co.wait_poll)
			return false;
	}
	return true;
}

void xp_synced(struct xp_run *r, uint32_t i)
{
	qd_mask members = r->w.node[i].co.members;

	for (uint32_t j = 0; j < r->setup.nodes; j++) {
		struct xp_corosync *co = &r->w.node[j].co;

		if (!qd_has(members, xp_id(j)))
			continue;
		count_votes(r, j);
		co->syncing = false;
		co->sync_count = 0; /* these count as delivered during the sync phase */
		memset(co->sync_info, 0, sizeof(co->sync_info));
		view_report(r, j);
	}
}

/* Deliver queued messages. Those from before the sync phase are delivered only after it. */
void xp_vote_settle(struct xp_run *r)
{
	for (uint32_t i = 0; i < r->setup.nodes; i++) {
		const struct xp_corosync *co = &r->w.node[i].co;

		while ((co->syncing ? co->sync_count : co->info_count) && xp_token_circulates(r, i))
			deliver(r, i);
	}
}

/* device_timeout or sync_timeout has passed without a poll, so the vote expires. */
void xp_expire(struct xp_run *r, uint32_t i)
{
	struct xp_corosync *co = &r->w.node[i].co;

	co->deadline = 0;
	if (!co->alive)
		return;
	co->alive = co->cast = co->wait_poll = false;
	info_send(co);
}

/* ---- Calls from the daemon ---- */

bool xp_poll(struct xp_run *r, uint32_t i, struct qd_ring_id ring, bool cast)
{
	struct xp_corosync *co = &r->w.node[i].co;
	bool changed;

	if (!co->registered || !qd_ring_id_equal(ring, co->ring)) {
		xp_trace(r, "        node %u casts %d in an older ring: refused", xp_id(i), cast);
		return false;
	}
	changed = !co->alive || co->cast != cast;
	if (changed || co->wait_poll)
		xp_trace(r, "        node %u casts %d in ring %llu", xp_id(i), cast,
			 (unsigned long long)ring.seq);
	co->alive = true;
	co->cast = cast;
	co->cast_ring = ring;
	co->deadline = r->w.now + r->params[i].device_timeout_ms;
	co->wait_poll = false;
	if (changed)
		info_send(co);
	return true;
}

void xp_unregister(struct xp_run *r, uint32_t i)
{
	struct xp_corosync *co = &r->w.node[i].co;

	if (!co->registered)
		return;
	co->registered = co->alive = co->cast = co->wait_poll = false;
	co->deadline = 0;
	info_send(co);
}

void xp_register(struct xp_run *r, uint32_t i)
{
	struct xp_corosync *co = &r->w.node[i].co;

	if (co->registered)
		return;
	co->registered = true;
	info_send(co);
}

/* Send an echo. CPG rejects messages during the sync phase. */
bool xp_echo(struct xp_run *r, uint32_t i, uint64_t number)
{
	struct xp_corosync *co = &r->w.node[i].co;

	if (co->syncing)
		return false;
	message_send(co, number * 2 * XP_ECHO | XP_ECHO);
	return true;
}
