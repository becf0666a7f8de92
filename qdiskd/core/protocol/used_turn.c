/* SPDX-License-Identifier: BSD-3-Clause */
/* Give a partition its turn at fencing back when the network that it lacked has returned. turn.c
 * describes the turns. */
#include "internal.h"

/* A device that has answered before the turn counts as lacking if it misses this many probes afterward. One
 * that only refuses to switch answers again at once, and so earns no further turn. */
#define SILENT_PROBES 2u

/* Return true if this partition has had its turn, or has seen that of another one pass. */
static bool awaits_turn(const struct qd_state *s, uint64_t now_ms)
{
	if (!s->partition.separated || qd_has(s->cs.members, s->master))
		return false;
	return (partition_nodes_with(s, QD_EXT_FENCING_FAILS) & s->cs.members) ||
	       now_ms >= s->guard.membership.since_ms + QD_TURN_MS;
}

/* Every member of a partition that waits for a turn keeps probing, because only some probe the device
 * of a node outside it. */
static void probes_repeat(struct qd_state *s, uint64_t now_ms)
{
	struct qd_partition *p = &s->partition;

	p->probes_again = awaits_turn(s, now_ms) && !qd_has(s->cs.members, p->probe_target) &&
			  !daemon_is_fencing(s) && !(p->results & QD_EXT_CAN_FENCE);
	if (!p->probes_again)
		p->unanswered_probes = 0;
	if (!p->probes_again || now_ms < p->next_probe_ms)
		return;
	if (p->unanswered_probes++ >= SILENT_PROBES)
		p->lacked |= QD_EXT_CAN_FENCE;
	p->next_probe_ms = now_ms + QD_PROBE_PERIOD_MS;
	s->outage.probe_id++;
}

/* Return true if this partition can fence now, and its fence device or its gateway was silent during its
 * turn. Services that still reach their gateway are left alone. */
static bool deserves_new_turn(const struct qd_state *s)
{
	const struct qd_partition *p = &s->partition;
	const uint32_t reach = partition_reach(s);

	if (!p->had_turn || s->role == QD_STATE_MASTER)
		return false;
	if (!(reach & QD_EXT_CAN_FENCE) || !(reach & p->lacked))
		return false;
	return !(p->separated & partition_nodes_with(s, QD_EXT_SERVING) &
		 partition_nodes_with(s, QD_EXT_GATEWAY_ANSWERS));
}

/* The network may be back for all nodes, so corosync first gets the time to merge the partitions. */
static void turn_regain(struct qd_state *s, uint64_t now_ms)
{
	struct qd_partition *p = &s->partition;

	if (!deserves_new_turn(s))
		p->regain_ms = 0;
	else if (!p->regain_ms)
		p->regain_ms = now_ms + s->params.token_ms + s->params.consensus_ms;
	else if (now_ms >= p->regain_ms)
		p->had_turn = false;
}

void used_turn_step(struct qd_state *s, uint64_t now_ms)
{
	probes_repeat(s, now_ms);
	turn_regain(s, now_ms);
}
