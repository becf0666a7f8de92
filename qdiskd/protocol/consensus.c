/* SPDX-License-Identifier: BSD-3-Clause */
/* Shorten corosync's consensus timeout while the only peer is silent, so that a dead node is not
 * waited for. This is part of the setting fast_failover.
 *
 * When corosync has lost its token, it waits for the consensus timeout before it forms a membership
 * without the missing node. That wait lets the cluster survive a short network outage, but is more
 * than half of the failover time if the node is dead. Corosync cannot tell the two cases apart.
 * This daemon can, because a node that has only lost the network still writes heartbeats.
 *
 * Corosync reads the value when it loses the token, so the decision must be made before the peer
 * can be declared dead. The short value therefore ends at about the time of that verdict. A peer
 * that returns before corosync has lost the token gets the configured timeout back.
 *
 * This is done only with two nodes. With more, a short timeout could make a node give up on live
 * peers that have not lost their token yet; see corosync.conf(5).
 *
 * Safety does not depend on this file. All waits are computed from the configured value, and a
 * membership that forms early needs a new grant from the guard like any other. See qdisk-protocol(7),
 * "The consensus timeout". */
#include "internal.h"

/* Return true if the other node of a pair is silent both on the network and on the disk. */
static bool only_peer_is_silent(const struct qd_state *s, uint64_t now_ms)
{
	if (s->cs.members != s->params.nodes || !qd_traffic_stalled(s, now_ms))
		return false;

	/* Missing heartbeats mean nothing unless this node's own I/O works. */
	if (!s->self.has_heartbeat || s->liveness.msg.disk_failed)
		return false;
	return peer_is_dying(s, qd_lowest(peers(s)), now_ms);
}

/* Return the timeout that corosync should use now, or 0 for the configured one. */
static uint32_t wanted_timeout_ms(const struct qd_state *s, uint64_t now_ms)
{
	const uint32_t short_ms = qd_short_consensus_ms(&s->params);

	if (!short_ms || !cs_usable(&s->cs) || s->stop.wanted)
		return 0;

	/* Nothing changes during the sync phase, in which the vote must not be delayed. */
	if (s->cs.syncing)
		return s->short_consensus_ms;

	/* On a slow disk, the election needs the consensus timeout in addition to the sync phase. */
	if (s->cycle.slow_ms > 2 * (uint64_t)s->params.timings.interval_ms)
		return 0;
	return only_peer_is_silent(s, now_ms) ? short_ms : 0;
}

void consensus_step(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	const uint32_t wanted_ms = wanted_timeout_ms(s, now_ms);

	/* Corosync's link to a peer that was paused needs a while to come up again, so the token may
	 * still be lost after the peer has resumed. The configured timeout must be back by then, and the
	 * next tick may be too late to notice the peer's heartbeat. */
	if (wanted_ms && !s->cs.syncing && !peer_of(s, qd_lowest(peers(s)))->dead)
		out->want_immediate_cycle = true;
	if (wanted_ms == s->short_consensus_ms)
		return;
	s->short_consensus_ms = wanted_ms;
	action_add(out, QD_ACT_SET_CONSENSUS)->consensus_ms = wanted_ms;
	if (wanted_ms)
		logmsg_add(out, QD_LOGMSG_CONSENSUS_SHORTENED, qd_lowest(peers(s)),
			   s->params.consensus_ms, wanted_ms);
	else
		logmsg_add(out, QD_LOGMSG_CONSENSUS_RESTORED, 0, s->params.consensus_ms, 0);
}
