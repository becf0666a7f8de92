/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decide which writes must reach the medium before they complete.
 *
 * A storage target may acknowledge an ordinary write from a volatile cache and lose it later. The
 * slot then reverts to an earlier block. That is harmless only if the earlier block differs from
 * the lost one in nothing but the heartbeat, and if every peer has seen a recent heartbeat. Every
 * other write is made durable. See the assumption atomic-sector-io in doc/proof.txt,
 * "Assumptions".
 */
#include <string.h>

#include "internal.h"

/* The comparisons below must name every member except the heartbeat counter, the wall clock, the uptime
 * and corosync_gone_ms. That time grows in every block, and an older value only delays a proof of death. */
#ifdef __LP64__
static_assert(sizeof(struct qd_status_ext) == 216, "compare the new member in ext_unchanged()");
static_assert(offsetof(struct qd_block, ext) == 80, "compare the new member in block_unchanged()");
#endif

/* The remaining time counts down in every block. An older, larger value only makes peers wait
 * longer, but the start and the end of the maintenance must not be lost. */
static bool maintenance_unchanged(const struct qd_status_ext *before,
				  const struct qd_status_ext *after)
{
	return before->maintenance_order == after->maintenance_order &&
	       before->maintenance_s >= after->maintenance_s &&
	       (before->maintenance_s == 0) == (after->maintenance_s == 0);
}

static bool timings_unchanged(const struct qd_status_ext *before, const struct qd_status_ext *after)
{
	return before->interval_ms == after->interval_ms && before->tko == after->tko &&
	       before->eviction_timeout_ms == after->eviction_timeout_ms &&
	       before->vote_lifetime_ms == after->vote_lifetime_ms;
}

static bool fencing_unchanged(const struct qd_status_ext *before, const struct qd_status_ext *after)
{
	return before->notices == after->notices && before->fence_victim == after->fence_victim &&
	       before->fence_result == after->fence_result &&
	       before->fence_wall_s == after->fence_wall_s;
}

static bool last_quorate_unchanged(const struct qd_status_ext *before,
				   const struct qd_status_ext *after)
{
	return before->last_quorate.generation == after->last_quorate.generation &&
	       before->last_quorate.members == after->last_quorate.members;
}

static bool ext_unchanged(const struct qd_status_ext *before, const struct qd_status_ext *after)
{
	return before->flags == after->flags && qd_ring_id_equal(before->ring, after->ring) &&
	       before->members == after->members && before->view == after->view &&
	       before->successor == after->successor && before->quorum == after->quorum &&
	       before->nodes == after->nodes && before->releases == after->releases &&
	       timings_unchanged(before, after) && fencing_unchanged(before, after) &&
	       maintenance_unchanged(before, after) && last_quorate_unchanged(before, after) &&
	       strncmp(before->node_name, after->node_name, sizeof(before->node_name)) == 0 &&
	       strncmp(before->version, after->version, sizeof(before->version)) == 0;
}

static bool block_unchanged(const struct qd_block *before, const struct qd_block *after)
{
	return before->node_id == after->node_id && before->writer_id == after->writer_id &&
	       before->state == after->state &&
	       !((before->flags ^ after->flags) & ~QD_BLOCK_UPTIME) &&
	       before->score == after->score && before->score_max == after->score_max &&
	       before->incarnation == after->incarnation && before->message == after->message &&
	       before->sequence == after->sequence && before->argument == after->argument &&
	       before->online == after->online && before->quorate_set == after->quorate_set &&
	       before->has_ext == after->has_ext && ext_unchanged(&before->ext, &after->ext);
}

/* Return true if the medium is known to hold `block` and the current restart request already, apart
 * from the heartbeat. */
static bool medium_is_current(const struct qd_engine *e, const struct qd_block *block)
{
	const struct qd_slot *read = &e->slots[e->state.params.node_id - 1];

	/* This is the first write, or the previous one failed, so its effect is unknown. */
	if (!e->last_write.succeeded)
		return false;

	/* The block lists the victims of its eviction notices, but not what the notices contain. */
	if (e->notices_changed)
		return false;

	/* A CMAN master or a late write has replaced our block, possibly on the medium too. */
	if (read->result != QD_SLOT_OK || !block_unchanged(&read->block, block))
		return false;

	return block_unchanged(&e->last_write.block, block) &&
	       memcmp(&e->last_write.restart_request, &e->restart_request,
		      sizeof(e->restart_request)) == 0;
}

/* A peer measures its waits, such as for a lease to expire, from the last heartbeat that it saw. If
 * it is not reading the disk now, a lost cache could hide all later heartbeats from it and end
 * those waits early. A peer that writes heartbeats is reading, because it reads before each
 * write. */
static bool all_peers_are_reading(const struct qd_state *s)
{
	for_each_node (id, s->params.nodes & ~qd_bit(s->params.node_id)) {
		if (!s->peer[id - 1].up || s->peer[id - 1].missed > 0)
			return false;
	}
	return true;
}

bool engine_write_begin(struct qd_engine *e, uint32_t slot, const struct qd_block *block)
{
	bool durable;

	if (slot != e->state.params.node_id)
		return true; /* the eviction of a CMAN peer */
	durable = !medium_is_current(e, block) || !all_peers_are_reading(&e->state);
	e->last_write.block = *block;
	e->last_write.restart_request = e->restart_request;
	e->last_write.succeeded = false;
	return durable;
}
