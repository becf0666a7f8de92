/* SPDX-License-Identifier: BSD-3-Clause */
/* Remove a DC that leaves Pacemaker without quorum in a partition that has it.
 *
 * Pacemaker takes the quorum of a whole partition from its DC. If the members need the disk's votes, and the
 * DC has lost the disk, nothing is fenced or started. That node must not vote without a mark on the disk, and
 * Pacemaker elects another DC only when it has left. The master therefore kills its corosync, and it is then
 * fenced like any lost node. See doc/protocol.txt, "Fencing through Pacemaker". */
#include "internal.h"

/* A path_timeout that is set tells how long a node may lack the disk, and so applies in place of this rule. */
bool qd_dc_withholds_quorum(const struct qd_state *s, uint32_t id)
{
	if (id != s->means.dc || !s->means.lacks_quorum || !s->means.needs_quorum)
		return false;
	return s->params.storage_timeout_ms && !s->means.manages_nothing;
}

/* Return true if services are down, and another DC would start them. Under freeze, they run on until a node
 * is lost. A DC that still runs some is not reset for a lost node that ran none. */
static bool services_wait(const struct qd_state *s, uint32_t id, const struct qd_input *in)
{
	const bool freezes = in->probe.progress.freezes;

	if (!(s->elect.quorate_set & ~in->fencing.no_hosts))
		return false;
	if (qd_has(in->fencing.serving, id))
		return freezes && (s->unclean & in->fencing.serving);
	if (!freezes || s->unclean || !in->fencing.serving)
		return true;

	/* A fencing before the vote leaves no node unclean. */
	return s->fenced.ms > peer_of(s, id)->last_heartbeat_ms;
}

/* Return true if the other members may fence the node, and would be quorate without it. */
static bool may_remove(const struct qd_state *s, uint32_t id, const struct qd_input *in)
{
	const qd_mask others = s->cs.members & ~qd_bit(id);

	if (!s->params.fencing || qd_fencing_suspended(s, in->now_ms) ||
	    qd_has(in->fencing.unfenceable | in->fencing.failing_devices | s->distrusted, id))
		return false;
	return node_votes(&s->params, others) + s->params.votes >= configured_quorum(&s->params);
}

/* Return the DC if it is in the way of this quorate master, or else 0. */
static uint32_t blocking_dc(const struct qd_state *s, const struct qd_input *in)
{
	const uint32_t id = s->means.dc;
	const qd_mask diskless = peers(s) & s->cs.members & s->cs.daemons & s->cs.disk_failed;

	if (s->role != QD_STATE_MASTER || s->self.heartbeat_lapsed || s->stop.wanted)
		return 0;
	if (!cs_usable(&s->cs) || !s->cs.quorate || s->cs.syncing)
		return 0;
	if (!qd_has(diskless & ~s->elect.quorate_set, id) ||
	    node_votes(&s->params, s->cs.members) >= s->cs.quorum)
		return 0;
	return qd_dc_withholds_quorum(s, id) && services_wait(s, id, in) && may_remove(s, id, in)
		       ? id
		       : 0;
}

/* Probe the DC's fence device, and return true once it has answered. If the fencing failed, the node would
 * stay unclean, and the return of its disk would no longer end the outage. */
static bool device_has_answered(struct qd_state *s, const struct qd_input *in)
{
	struct qd_inquorate_dc *dc = &s->inquorate_dc;

	if (!dc->first_probe_id)
		dc->first_probe_id = s->outage.probe_id + 1;
	if (in->probe.device_answered_id >= dc->first_probe_id)
		return true;
	if (in->now_ms >= dc->next_probe_ms) {
		dc->next_probe_ms = in->now_ms + QD_PROBE_PERIOD_MS;
		s->outage.probe_id++;
	}
	return false;
}

/* While corosync's traffic stands still, the kill could reach the node after its boot. */
void inquorate_dc_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	struct qd_inquorate_dc *dc = &s->inquorate_dc;
	const uint32_t id = blocking_dc(s, in);

	if (id != dc->node)
		*dc = (struct qd_inquorate_dc){ .node = id, .since_ms = id ? in->now_ms : 0 };
	if (!id || in->now_ms < dc->since_ms + QD_DC_WAIT_MS)
		return;
	if (!device_has_answered(s, in) || qd_traffic_stalled(s, in->now_ms))
		return;
	logmsg_add(out, QD_LOGMSG_DC_LACKS_QUORUM, id,
		   time_without_disk_ms(s, peer_of(s, id), in->now_ms), 0);
	action_add(out, QD_ACT_KILL_PEER_COROSYNC)->node = id;
	*dc = (struct qd_inquorate_dc){ 0 };
}
