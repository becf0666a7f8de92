/* SPDX-License-Identifier: BSD-3-Clause */
/* Suspension of fencing, by an administrator's maintenance window or by Pacemaker's settings.
 *
 * While fencing is suspended, this node neither evicts nor fences a node on its own initiative, and
 * does not reboot because of its score. Votes, elections and all safety waits are unchanged, so the
 * nodes need not agree on the suspension.
 *
 * An "order" is an administrator's command to begin or end a maintenance window. Each order gets a
 * number, and the nodes pass the one with the highest number on in their blocks. See
 * doc/protocol.txt, "Maintenance".
 */
#include "internal.h"

/* Log the end of the maintenance window, if its start was logged. `by` is the node that ended
 * it. */
static void window_end_log(struct qd_state *s, uint32_t by, struct qd_actions *out)
{
	if (s->maintenance.announced)
		logmsg_add(out, QD_LOGMSG_MAINTENANCE_OVER, by, 0, 0);
	s->maintenance.announced = false;
}

/* Adopt a maintenance order, which replaces any earlier one. A duration of 0 ends the window. */
static void order_apply(struct qd_state *s, uint32_t order, uint32_t seconds, uint32_t by,
			uint64_t now_ms, struct qd_actions *out)
{
	s->maintenance.order = order;
	s->maintenance.until_ms = now_ms + 1000u * (uint64_t)seconds;
	if (!seconds) {
		window_end_log(s, by, out);
		return;
	}
	s->maintenance.announced = true;
	logmsg_add(out, QD_LOGMSG_MAINTENANCE, by, seconds, 0);
}

void maintenance_order(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	uint32_t order = (uint32_t)in->wall_s;

	/* Orders are numbered by the wall clock. Stay ahead of a peer whose clock is fast. */
	if (order <= s->maintenance.order)
		order = s->maintenance.order + 1;
	order_apply(s, order, in->maintenance_s, s->params.node_id, in->now_ms, out);
}

/* Return true if the peer reports that its Pacemaker suspends fencing. The report of a peer that
 * has timed out still counts, because that peer may only be paused. */
static bool peer_suspends(const struct qd_peer *m)
{
	const uint32_t flags = m->block.ext.flags;

	if (!(flags & QD_EXT_SUSPENDS) || (flags & QD_EXT_LEAVING))
		return false;

	/* A block without an observed heartbeat may be left over from long ago. */
	if (!m->heartbeat_seen)
		return false;

	/* The report ends when the peer shuts down, is evicted or is fenced. */
	return !m->left_cleanly && !peer_evicted(m) && !peer_fenced(m) && !peer_fabric_fenced(m);
}

/* Pacemaker's properties apply to the whole cluster, so the local Pacemaker is authoritative. A
 * node on which Pacemaker is stopped, as it often is during maintenance, follows its peers. */
void suspension_apply(struct qd_state *s, const struct qd_input *in)
{
	if (s->suspension.active)
		s->suspension.end_ms = in->now_ms;
	if (in->fencing.pacemaker == QD_PACEMAKER_ABSENT)
		s->suspension.active = s->suspension.peers != 0;
	else
		s->suspension.active = in->fencing.pacemaker == QD_PACEMAKER_SUSPENDS;
}

uint32_t fencing_input_flags(const struct qd_input *in)
{
	return (in->fencing.pacemaker == QD_PACEMAKER_SUSPENDS ? QD_EXT_SUSPENDS : 0u) |
	       (in->fencing.fencer == QD_FENCER_STOPPED ? QD_EXT_NO_FENCER : 0u) |
	       (in->fencing.pacemaker_may_run ? QD_EXT_PACEMAKER : 0u) |
	       (in->fencing.failing_devices ? QD_EXT_DEVICE_FAILS : 0u) |
	       qd_guests_flags(in->fencing.guests);
}

void maintenance_update(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	s->suspension.peers = 0;
	for_each_node (id, peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		if (peer_suspends(m))
			s->suspension.peers |= qd_bit(id);
		if (m->heartbeat_seen && m->block.ext.maintenance_order > s->maintenance.order)
			order_apply(s, m->block.ext.maintenance_order, m->block.ext.maintenance_s,
				    id, now_ms, out);
	}
	if (!qd_maintenance_s(s, now_ms))
		window_end_log(s, s->params.node_id, out);
}

uint32_t qd_maintenance_s(const struct qd_state *s, uint64_t now_ms)
{
	return s->maintenance.until_ms > now_ms
		       ? (uint32_t)((s->maintenance.until_ms - now_ms + 999) / 1000)
		       : 0;
}

/* Return the nodes that may be running. Without corosync, only the blocks of the active peers tell
 * who the members are. If there is no such peer either, any node may be running. */
static qd_mask possibly_running(const struct qd_state *s)
{
	const qd_mask active = s->up & peers(s);
	qd_mask nodes = active;

	if (cs_usable(&s->cs))
		return nodes | s->cs.members;
	for_each_node (id, active)
		nodes |= peer_of(s, id)->block.ext.members;
	return active ? nodes : peers(s);
}

qd_mask qd_maintenance_unconfirmed(const struct qd_state *s)
{
	qd_mask nodes = possibly_running(s) & ~qd_bit(s->params.node_id);

	for_each_node (id, nodes & peers(s)) {
		if (peer_of(s, id)->block.ext.maintenance_order == s->maintenance.order)
			nodes &= ~qd_bit(id);
	}
	return nodes;
}

bool qd_fencing_suspended(const struct qd_state *s, uint64_t now_ms)
{
	return s->suspension.active || qd_maintenance_s(s, now_ms) > 0;
}

/* Return the time from which path_timeout counts. It lies in the future during a window. */
static uint64_t without_disk_since_ms(const struct qd_state *s, const struct qd_peer *m)
{
	uint64_t since_ms = m->last_heartbeat_ms > s->maintenance.until_ms
				    ? m->last_heartbeat_ms
				    : s->maintenance.until_ms;

	/* While this node lacked the disk too, the peer was no worse off. */
	if (s->storage.own_outage_ms > since_ms)
		since_ms = s->storage.own_outage_ms;
	return s->suspension.end_ms > since_ms ? s->suspension.end_ms : since_ms;
}

uint64_t time_without_disk_ms(const struct qd_state *s, const struct qd_peer *m, uint64_t now_ms)
{
	const uint64_t since_ms = without_disk_since_ms(s, m);

	if (s->suspension.active)
		return 0;
	return now_ms > since_ms ? now_ms - since_ms : 0;
}
