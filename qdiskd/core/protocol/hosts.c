/* SPDX-License-Identifier: BSD-3-Clause */
/* Decide from a peer's blocks whether Pacemaker may be running services there. Such a peer is a host, and
 * qdiskd/core/protocol/fence_first.c makes the vote wait for some of the lost ones. */
#include "internal.h"

bool block_allows_services(const struct qd_peer *m)
{
	const uint32_t flags = QD_EXT_PACEMAKER | QD_EXT_WAS_QUORATE;

	return (m->block.ext.flags & (flags | QD_EXT_LEAVING)) == flags;
}

bool has_left_pacemaker_behind(const struct qd_peer *m)
{
	const uint32_t flags = QD_EXT_LEAVING | QD_EXT_PACEMAKER;

	return (m->block.ext.flags & flags) == flags;
}

/* A crash of corosync clears the flags, possibly before this daemon has read them, and a Pacemaker that is
 * joining cannot tell what ran there either. Unlike a clean stop, it leaves the peer in the membership. */
static bool has_crashed_unobserved(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (s->fence_first.began && !s->fence_first.joins)
		return false;
	return qd_has(s->cs.members, id) && block_reports_dead_corosync(m) &&
	       peer_still_writes(s, m);
}

bool becomes_host(const struct qd_state *s, uint32_t id)
{
	return block_allows_services(peer_of(s, id)) || has_crashed_unobserved(s, id);
}

/* Return true if a peer that has allowed services, but whose block no longer does, has none left.
 *
 * A crash of corosync or of Pacemaker clears the flags too, but stops no service. The block is
 * therefore enough only after a boot, or if it is the shutdown record of a member without Pacemaker.
 * Otherwise Pacemaker must have seen the peer leave cleanly, and not merely have heard of a fencing. That
 * is unknown before the first survey. A member without a working corosync is inactive, and has yet to be
 * dropped. */
static bool has_given_up_services(const struct qd_state *s, uint32_t id, qd_mask accounted)
{
	const struct qd_peer *m = peer_of(s, id);
	const struct qd_status_ext *ext = &m->block.ext;

	if (has_left_pacemaker_behind(m) && qd_has(s->cs.members, id))
		return accounted && !qd_has(accounted, id);
	if ((ext->flags & (QD_EXT_LEAVING | QD_EXT_PACEMAKER)) == QD_EXT_LEAVING &&
	    qd_has(ext->members, s->params.node_id))
		return true;
	if ((ext->flags & QD_EXT_BOOTED) && m->block.incarnation != m->host_incarnation)
		return true;
	if (qd_has(s->cs.members, id))
		return state_is_active(m->block.state) && !qd_has(accounted, id);
	if (m->op.attempts || peer_reported_as_fenced(m) || !s->fence_first.began)
		return false;
	return !qd_has(accounted | s->fence_first.forgettable, id);
}

/* Return true if the peer has stopped while the disk could not record that: its daemon has exited
 * cleanly, or it was fenced in outage mode. Corosync's news of an exit may be about an earlier daemon,
 * so this does not count against a node that is already awaited. */
static bool has_left_without_record(const struct qd_state *s, uint32_t id)
{
	const struct qd_peer *m = peer_of(s, id);

	if (peer_still_writes(s, m) || qd_has(s->fence_first.nodes, id) ||
	    has_left_pacemaker_behind(m))
		return false;
	return m->left_cleanly || qd_has(s->guard.outage.stopped, id);
}

/* Return true if the peer's fencing counts, and the disk does not contradict it. A mere report is not
 * enough, because it may be that of a distrusted device. */
static bool has_been_stopped(const struct qd_state *s, const struct qd_peer *m)
{
	if (!peer_fenced(m) && !peer_fabric_fenced(m) && !m->notice_reports_cut_off)
		return false;
	return !peer_still_writes(s, m) || disk_is_lost(s);
}

bool may_host_services(const struct qd_state *s, uint32_t id, qd_mask accounted)
{
	const struct qd_peer *m = peer_of(s, id);

	if (has_been_stopped(s, m) || has_left_without_record(s, id))
		return false;
	if (becomes_host(s, id))
		return true;
	return m->host_incarnation && !has_given_up_services(s, id, accounted);
}
