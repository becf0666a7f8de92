/* SPDX-License-Identifier: BSD-3-Clause */
/* Remove a DC that leaves Pacemaker without quorum in a partition that has it.
 *
 * Pacemaker takes the quorum of a whole partition from its DC. If the members need the disk's votes, and the
 * DC cannot cast them, nothing is fenced or started. That node must not vote without a mark on the disk, and
 * Pacemaker elects another DC only when it has left. The master therefore kills its corosync, and it is then
 * fenced like any lost node. See doc/protocol.txt, "Fencing through Pacemaker". */
#include "internal.h"

/* A storage path that fails over, or a daemon that restarts, gets this long. It saves the node a reset. */
#define DC_WAIT_MS 30000u

/* Return true if the lack of quorum does harm. Under freeze, the services run on until a node is lost. */
static bool services_suffer(const struct qd_state *s, const struct qd_input *in)
{
	if (!s->means.lacks_quorum || !s->means.needs_quorum || s->means.manages_nothing)
		return false;
	return !in->probe.progress.freezes || s->unclean;
}

/* Return true if the other members can fence the node, and be quorate without it. A node whose qdiskd was
 * stopped on purpose is spared, as after any clean stop. */
static bool may_remove(const struct qd_state *s, uint32_t id, const struct qd_input *in)
{
	const struct qd_peer *m = peer_of(s, id);
	const qd_mask others = s->cs.members & ~qd_bit(id);

	if (!s->params.fencing || qd_fencing_suspended(s, in->now_ms) ||
	    qd_has(in->fencing.unfenceable | s->distrusted, id))
		return false;
	if ((peer_has_shut_down(m) || m->left_cleanly) && !qd_has(s->cs.daemons, id))
		return false;
	return node_votes(&s->params, others) + s->params.votes >= configured_quorum(&s->params);
}

/* Return the DC if it is in the way of this quorate master, or else 0. */
static uint32_t blocking_dc(const struct qd_state *s, const struct qd_input *in)
{
	const uint32_t id = s->means.dc;

	if (s->role != QD_STATE_MASTER || s->self.heartbeat_lapsed || s->stop.wanted)
		return 0;
	if (!cs_usable(&s->cs) || !s->cs.quorate || s->cs.syncing)
		return 0;
	if (!qd_has(peers(s) & s->cs.members & ~s->elect.quorate_set, id) ||
	    node_votes(&s->params, s->cs.members) >= s->cs.quorum)
		return 0;
	return services_suffer(s, in) && may_remove(s, id, in) ? id : 0;
}

/* While corosync's traffic stands still, the kill could reach the node after its boot. */
void inquorate_dc_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	struct qd_inquorate_dc *dc = &s->inquorate_dc;
	const uint32_t id = blocking_dc(s, in);

	if (id != dc->node)
		*dc = (struct qd_inquorate_dc){ .node = id, .since_ms = id ? in->now_ms : 0 };
	if (!id || in->now_ms < dc->since_ms + DC_WAIT_MS || qd_traffic_stalled(s, in->now_ms))
		return;
	logmsg_add(out, QD_LOGMSG_DC_LACKS_QUORUM, id, in->now_ms - dc->since_ms, 0);
	action_add(out, QD_ACT_KILL_PEER_COROSYNC)->node = id;
	dc->since_ms = in->now_ms;
}
