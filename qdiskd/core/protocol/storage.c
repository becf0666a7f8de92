/* SPDX-License-Identifier: BSD-3-Clause */
/* Decides when a node that lacks the quorum disk must release its services, because their storage is
 * gone too.
 *
 * Such a node reads the block devices of its services, and reports the result to the other members.
 * The nodes that have the disk time the report, and then treat the node as if its path_timeout had
 * expired. No vote depends on the report. See doc/protocol.txt, "Lost storage". */
#include "internal.h"

/* Return the members whose daemons run and have not reported a failure of the quorum disk. */
static qd_mask members_with_disk(const struct qd_state *s)
{
	const qd_mask self = s->liveness.msg.disk_failed ? 0 : qd_bit(s->params.node_id);

	return self | (s->cs.members & s->cs.daemons & ~s->cs.disk_failed & peers(s));
}

/* A loss that has been reported is followed up even if the peers lose the disk too. Otherwise each
 * short hang of their disk would restart the timeout. */
bool qd_storage_check_wanted(const struct qd_state *s)
{
	if (!s->liveness.msg.disk_failed)
		return false;
	return members_with_disk(s) || qd_has(s->storage.lost, s->params.node_id);
}

/* The announcements are repeated whenever a daemon joins or leaves, so a missing one ends nothing. */
void storage_update(struct qd_state *s, const struct qd_input *in)
{
	const struct qd_announced *announced = &s->cs.announced;
	const qd_mask running = s->cs.members & (s->cs.daemons | qd_bit(s->params.node_id));
	const qd_mask kept = ~announced->nodes;
	const qd_mask lost =
		((s->storage.lost & kept) | announced->storage_lost) & running & s->params.nodes;

	for_each_node (id, lost & ~s->storage.lost)
		s->storage.since_ms[id - 1] = in->now_ms;
	s->storage.lost = lost;
	s->storage.fails = ((s->storage.fails & kept) | announced->storage_fails) & lost;
	s->storage.no_hosts = in->fencing.no_hosts;
	if (s->self.heartbeat_lapsed)
		s->storage.own_outage_ms = in->now_ms;
}

bool qd_storage_timeout_applies(const struct qd_state *s, uint32_t id)
{
	if (!qd_has(s->storage.lost, id) || !s->params.storage_timeout_ms || !s->params.fencing)
		return false;

	/* Without a node to take them over, the services are better off waiting for their storage. */
	return (members_with_disk(s) & ~s->storage.no_hosts & ~qd_bit(id)) != 0;
}

bool storage_timeout_expired(const struct qd_state *s, uint32_t id, uint64_t now_ms)
{
	const uint64_t timeout_ms = s->params.storage_timeout_ms;
	uint64_t limit_ms = timeout_ms;

	if (!qd_storage_timeout_applies(s, id))
		return false;

	/* After an outage that has hit all nodes, their paths return at different times. */
	if (s->storage.own_outage_ms && now_ms < s->storage.own_outage_ms + timeout_ms)
		return false;

	/* Errors show that no path failover is under way. They must still outlast a few checks, and
	 * the node gets as long as any other that may well be alive. */
	if (qd_has(s->storage.fails, id) && qd_vote_lifetime_ms(&s->params) < limit_ms)
		limit_ms = qd_vote_lifetime_ms(&s->params);

	/* The quorum disk may have been missing for much longer than the storage of the services. */
	return now_ms >= s->storage.since_ms[id - 1] + limit_ms &&
	       time_without_disk_ms(s, peer_of(s, id), now_ms) >= limit_ms;
}
