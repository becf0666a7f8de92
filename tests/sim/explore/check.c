/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The safety properties, which are checked after every event and at every write, poll and watchdog
 * pet. They correspond to those in the simulator's check.c.
 */
#include "explore.h"

void xp_fail(struct xp_run *r, const char *what)
{
	if (r->w.failed)
		return;
	r->w.failed = true;
	r->violation = what;
}

/* no-split-brain: two disjoint memberships are never both reported as quorate. */
static void check_quorate(struct xp_run *r)
{
	for (uint32_t i = 0; i < r->setup.nodes; i++) {
		const struct xp_node *a = &r->w.node[i];

		for (uint32_t j = i + 1; j < r->setup.nodes && a->on && a->co.reported_quorate;
		     j++) {
			const struct xp_node *b = &r->w.node[j];

			if (b->on && b->co.reported_quorate &&
			    !(a->co.reported_view & b->co.reported_view))
				xp_fail(r, "no-split-brain: two disjoint memberships are quorate");
		}
	}
}

/*
 * Return the members of a partition that contains this master and in which a node casts the vote,
 * or 0 if there is none. Votes cast in outage mode are not counted.
 */
static qd_mask voting_partition(const struct xp_run *r, uint32_t master)
{
	for (uint32_t i = 0; i < r->setup.nodes; i++) {
		const struct xp_node *n = &r->w.node[i];

		if (n->on && n->co.cast && !n->outage_cast &&
		    qd_has(n->co.members, xp_id(master)) &&
		    qd_ring_id_equal(n->co.cast_ring, n->co.ring))
			return n->co.members;
	}
	return 0;
}

/* single-voting-master: two masters are never in disjoint partitions that both cast the vote. */
static void check_masters(struct xp_run *r)
{
	qd_mask seen[XP_NODES];
	uint32_t count = 0;

	for (uint32_t i = 0; i < r->setup.nodes; i++) {
		qd_mask members;

		if (!r->w.node[i].running || r->engine[i].state.role != QD_STATE_MASTER)
			continue;
		members = voting_partition(r, i);
		for (uint32_t k = 0; k < count && members; k++) {
			if (!(seen[k] & members))
				xp_fail(r,
					"single-voting-master: two masters, and both partitions vote");
		}
		if (members)
			seen[count++] = members;
	}
}

void xp_check(struct xp_run *r)
{
	check_quorate(r);
	check_masters(r);
}

/* ---- Writes: slot-ownership, encoding-round-trip, bounded-work, no-early-eviction ---- */

static const struct qd_block *block_requested(const struct qd_engine *e, uint32_t slot)
{
	for (uint32_t k = 0; k < e->out.count; k++) {
		if (e->out.action[k].type == QD_ACT_WRITE && e->out.action[k].node == slot)
			return &e->out.action[k].block;
	}
	return NULL;
}

/*
 * no-early-eviction: the victim's slot has had no heartbeat for heartbeat_timeout, or such a gap
 * ended at most two intervals ago.
 */
static void check_eviction(struct xp_run *r, uint32_t slot)
{
	const struct xp_node *victim = &r->w.node[slot - 1];

	if (r->w.now - victim->slot_completed >= qd_heartbeat_timeout_ms(&r->params[0].timings))
		return;
	if (victim->slot_gap_end && r->w.now - victim->slot_gap_end <= 2 * XP_INTERVAL)
		return;
	xp_fail(r,
		"no-early-eviction: a node is evicted that was not silent for heartbeat_timeout");
}

/* Any node may repeat a notice that has reached the disk, but only a master may write a new one. */
static void check_notice(struct xp_run *r, uint32_t i, uint32_t victim)
{
	const uint64_t incarnation = r->w.node[i].writing[victim - 1].incarnation;

	if (incarnation != r->engine[i].state.peer[victim - 1].evicted_incarnation)
		xp_fail(r,
			"encoding-round-trip: an eviction notice does not decode to what was meant");
	if (incarnation == r->w.node[victim - 1].evicted ||
	    r->engine[i].state.peer[victim - 1].eviction_published)
		return;
	if (r->engine[i].state.role != QD_STATE_MASTER)
		xp_fail(r, "slot-ownership: a node evicts another without being master");
	check_eviction(r, victim);
}

/*
 * Check a write as it is submitted. The bytes must decode to the block that the protocol requested,
 * and encoding that block again must produce the same bytes.
 */
void xp_check_write(struct xp_run *r, uint32_t i, uint32_t slot, const uint8_t *bytes)
{
	const struct qd_block *requested = block_requested(&r->engine[i], slot);
	struct qd_block read;
	uint8_t again[XP_SECTOR];

	if (r->engine[i].out.count > r->setup.nodes * 7 + 32)
		xp_fail(r, "bounded-work: more actions in one step than a node may take");
	if (!requested || slot != xp_id(i)) {
		xp_fail(r, "slot-ownership: a node writes into a slot that is not its own");
		return;
	}
	if (qd_block_decode(bytes, XP_SECTOR, slot, &read) != QD_CORRUPT_NONE ||
	    read.incarnation != requested->incarnation || read.state != requested->state ||
	    read.ext.heartbeat_seq != requested->ext.heartbeat_seq ||
	    read.quorate_set != requested->quorate_set) {
		xp_fail(r,
			"encoding-round-trip: what is written does not decode to what was meant");
		return;
	}
	qd_block_encode(&read, again, sizeof(again));
	if (memcmp(bytes, again, sizeof(again)) != 0)
		xp_fail(r, "encoding-round-trip: what is decoded does not encode to what was read");
	for_each_node (victim, read.ext.notices)
		check_notice(r, i, victim);
}

void xp_check_completed(struct xp_run *r, uint32_t i)
{
	const struct xp_slot *slot = &r->w.slot[i];
	struct xp_node *n = &r->w.node[i];

	for_each_node (victim, slot->block.ext.notices)
		r->w.node[victim - 1].evicted = slot->notice[victim - 1].incarnation;
	if (r->w.now - n->slot_completed >= qd_heartbeat_timeout_ms(&r->params[0].timings))
		n->slot_gap_end = r->w.now;
	n->slot_completed = r->w.now;
}

/* ---- Votes and watchdog pets: no-vote-after-eviction, withdraw_timeout ---- */

static bool heartbeat_too_old(const struct xp_run *r, uint32_t i)
{
	uint64_t since = r->w.node[i].completed_start;

	return since == 0 || r->w.now - since > qd_withdraw_timeout_ms(&r->params[i].timings);
}

void xp_check_poll(struct xp_run *r, uint32_t i, uint64_t incarnation, bool cast)
{
	if (!cast || r->w.node[i].outage_cast)
		return;
	if (r->w.node[i].evicted == incarnation)
		xp_fail(r, "no-vote-after-eviction: the node cast the vote after its eviction");
	if (heartbeat_too_old(r, i))
		xp_fail(r,
			"withdraw_timeout: a node casts 1 after withdraw_timeout without a completion");
}

void xp_check_pet(struct xp_run *r, uint32_t i)
{
	if (heartbeat_too_old(r, i))
		xp_fail(r,
			"withdraw_timeout: a node pets its watchdog after withdraw_timeout without a completion");
}
