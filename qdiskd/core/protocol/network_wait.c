/* SPDX-License-Identifier: BSD-3-Clause */
/* Withhold the vote while the only switch restarts.
 *
 * A request to fence would keep retrying, and reset a healthy node when the network returns. All nodes
 * run this, because any may become master. See doc/protocol.txt, "If all nodes lose the network". */
#include "internal.h"

/* The longest wait for the network once a node has carrier again. It covers the start of a switch,
 * and ends because a device may be able to fence although it fails every probe. */
#define NETWORK_WAIT_MS 300000u

/* The time within which a gateway or a fence device answers a ping. */
#define PING_MS 1000u

/* Nodes that have merged into a majority have a network too, even if nothing answers their probes. */
static bool network_answers(const struct qd_state *s)
{
	for_each_node (id, s->partition.separated) {
		const qd_mask members = peer_of(s, id)->block.ext.members;

		if (!qd_has(members, s->params.node_id) && qd_is_majority(members, s->params.nodes))
			return true;
	}
	return partition_nodes_with(s, QD_EXT_CAN_FENCE | QD_EXT_GATEWAY_ANSWERS) != 0;
}

/* Record from when until when no node had a network. Silence alone does not begin that time,
 * because many gateways and fence devices ignore pings. Carrier alone does not end it, because a
 * switch raises its links before it forwards. */
static void silence_track(struct qd_state *s, uint64_t now_ms)
{
	struct qd_network_wait *wait = &s->network_wait;

	if (network_answers(s))
		return;
	if (partition_nodes_with(s, QD_EXT_NO_CARRIER) == s->params.nodes)
		wait->no_carrier_ms = now_ms;
	if (!wait->silent_from_ms)
		wait->silent_from_ms = wait->no_carrier_ms;
	if (wait->silent_from_ms && now_ms <= wait->no_carrier_ms + NETWORK_WAIT_MS)
		wait->silent_to_ms = now_ms;
}

/* Return true if this separated node should wait for the network, or for corosync to notice its return. */
static bool network_wait_applies(const struct qd_state *s)
{
	const struct qd_network_wait *wait = &s->network_wait;
	const uint64_t prompt_ms = PING_MS + 2 * (uint64_t)s->longest_interval_ms;

	if (!s->partition.may_wait || !wait->silent_from_ms)
		return false;

	/* A prompt answer shows that only a direct cable has failed. After a late one, the switch may
	 * have returned just too late to prevent the partition. */
	return !network_answers(s) || wait->silent_to_ms - wait->silent_from_ms >= prompt_ms;
}

void network_wait_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	struct qd_network_wait *wait = &s->network_wait;

	if (!s->partition.nodes || (wait->settled && !s->partition.separated))
		*wait = (struct qd_network_wait){ 0 };
	if (s->partition.nodes)
		silence_track(s, in->now_ms);
	if (!s->partition.separated)
		return;

	/* With the vote, Pacemaker may have sent a request, so the turn has to end in the usual way.
	 * A vote that is withheld for a fencing has sent nothing until that fencing begins. */
	wait->settled |= is_cast_here(s) || (s->fence_first.nodes && daemon_is_fencing(s));
	if (!wait->settled && network_wait_applies(s))
		wait->settled = wait->active = true;
	if (qd_is_majority(s->cs.members, s->params.nodes))
		wait->active = false;
	if (!wait->active)
		return;
	if (in->now_ms >= wait->silent_to_ms + s->params.token_ms + s->params.consensus_ms) {
		wait->active = false;
		partition_rank_again(s, out);
	} else if (in->now_ms >= wait->next_probe_ms) {
		wait->next_probe_ms = in->now_ms + QD_PROBE_PERIOD_MS;
		s->outage.probe_id++;
	}
}
