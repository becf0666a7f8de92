/* SPDX-License-Identifier: BSD-3-Clause */
/* Functions that the guard's source files share. include/qd_guard.h gives the conventions. */
#ifndef QD_GUARD_INTERNAL_H
#define QD_GUARD_INTERNAL_H

#include "qd_guard.h"

static inline uint64_t min_of(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}

static inline uint64_t max_of(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

/** Return all configured nodes except this one. */
[[nodiscard]] static inline qd_mask guard_peers(const struct qd_params *p)
{
	return p->nodes & ~qd_bit(p->node_id);
}

/** End the grant. Only a new read of all slots can bring another one. */
static inline void grant_revoke(struct qd_guard *g)
{
	g->grant.checked = g->grant.given = g->grant.alone = false;
}

/* ---- qdiskd/core/guard/grant.c ---- */

/** Return the mark's deadline that follows from the block on which the present grant rests. */
[[nodiscard]] uint64_t guard_granted_mark_ms(const struct qd_guard *g, const struct qd_params *p);

/* ---- qdiskd/core/guard/peers.c ---- */

/**
 * Update a peer from its slot, after a successful read that began at `start_ms`.
 *
 * @return true if the slot has a newer block of the incarnation that was read last
 */
[[nodiscard]] bool guard_peer_read(struct qd_guard_peer *peer, const struct qd_slot *slot,
				   uint64_t start_ms, uint64_t now_ms);

/**
 * Return false if the slot shows that the peer runs CMAN, or has never written to a disk that provides no
 * vote yet. Otherwise it may have been started without the disk.
 */
[[nodiscard]] bool guard_peer_may_run_qdiskd(const struct qd_guard *g, uint32_t id);

/** Return true if, as of the last read, the peer's corosync may be counting the vote. */
[[nodiscard]] bool guard_peer_marked(const struct qd_guard *g, const struct qd_params *p,
				     uint32_t id);

/** Determine which marks do not expire in a read. Call this before the peers are updated from it. */
void guard_marks_keep(struct qd_guard *g, const struct qd_params *p);

/** After a pause, let no mark that has yet to expire do so within the respite of its node. */
void guard_marks_prolong(struct qd_guard *g, const struct qd_params *p, uint64_t now_ms);

/** Determine whether the cluster uses this disk, from the peers as they were last read. */
void guard_disk_use_update(struct qd_guard *g, const struct qd_params *p);

/* ---- qdiskd/core/guard/outage.c ---- */

/** Initialize the state of outage mode in a guard that is all zero. */
void guard_outage_init(struct qd_guard *g, const struct qd_params *p);

/** Process the leaves and the membership in `cs`. Call this before copying `cs` to g->cs. */
void guard_outage_observe_corosync(struct qd_guard *g, const struct qd_params *p,
				   const struct qd_corosync *cs);

/**
 * Process a successful read, after the peers have been updated from it.
 *
 * @param own            this node's slot
 * @param is_last_write  it holds the block that was submitted last, and that write had completed
 */
void guard_outage_observe_read(struct qd_guard *g, const struct qd_params *p,
			       const struct qd_slot *own, bool is_last_write);

/** Complete the flag QD_EXT_OUTAGE_MODE and the release in a block that is about to be written. */
void guard_outage_stamp(struct qd_guard *g, const struct qd_params *p, struct qd_block *b);

/* ---- qdiskd/core/guard/consent.c ---- */

/** Initialize the doubts in a guard that is all zero. */
void guard_consent_init(struct qd_guard *g, const struct qd_params *p);

/** Become ready by the consent in g->cs, or end a readiness whose consent no longer holds. */
void guard_consent_observe_corosync(struct qd_guard *g, const struct qd_params *p);

/** Set QD_EXT_DOUBTS in a block that is about to be written, if that is due. */
void guard_consent_stamp(struct qd_guard *g, const struct qd_params *p, struct qd_status_ext *ext);

/** Return true if the previous daemon may have been ready by consent, although `own` lacks the flag. */
[[nodiscard]] bool guard_may_have_voted_by_consent(const struct qd_guard *g,
						   const struct qd_params *p,
						   const struct qd_slot *own);

/** Count a read of the peer's slot toward the end of its doubt, with the result of guard_peer_read(). */
void guard_doubt_observe_slot(struct qd_guard *g, uint32_t id, bool is_heartbeat);

/**
 * End the doubts if a current block shows that its writer doubted no slot. Such a read justifies no
 * grant.
 */
void guard_doubt_observe_read(struct qd_guard *g, const struct qd_params *p,
			      const struct qd_slot *slots);

/** Stop doubting a peer's slot. */
void guard_doubt_end(struct qd_guard *g, uint32_t id);

/** Return the doubted peers that may be voting in a majority that contains no member. */
[[nodiscard]] qd_mask guard_doubt_blockers(const struct qd_guard *g, const struct qd_params *p);

/* ---- qdiskd/core/guard/count.c ---- */

/**
 * Return true if `nodes` need the quorum disk vote to reach quorum.
 *
 * If corosync's quorum has just dropped, they may be quorate without that vote, but the peers still
 * read the larger quorum and cannot know that. If this node cleared its mark, they could take the
 * vote and be quorate too. The smaller quorum therefore counts only once it has been written.
 */
[[nodiscard]] bool guard_needs_device(const struct qd_guard *g, const struct qd_params *p,
				      qd_mask nodes);

/** Return the sum of the votes of `nodes`, with `unknown_votes` for each unconfigured node. */
[[nodiscard]] uint32_t guard_votes(const struct qd_params *p, qd_mask nodes,
				   uint32_t unknown_votes);

/** Return true if this node's blocks must have the flag QD_EXT_COROSYNC_RESTARTED. */
[[nodiscard]] bool guard_announces_restart(const struct qd_guard *g, const struct qd_params *p,
					   uint64_t now_ms);

/**
 * Return the members that are certain to be the same corosync processes in this membership and in
 * any view of peer `id` that lists their node IDs.
 */
[[nodiscard]] qd_mask guard_members_known_to(const struct qd_guard *g, const struct qd_params *p,
					     uint32_t id);

#endif
