/* SPDX-License-Identifier: BSD-3-Clause */
/* Choose the partition that keeps quorum when the network fails.
 *
 * When corosync's traffic stalls while all nodes keep writing heartbeats, each node probes its
 * surroundings (qdiskd/core/protocol/prober.c) and records the results in its block. The probes check
 * a peer's fence device, the network and Pacemaker. Corosync needs several seconds to form the new
 * membership. At that moment, and before it casts the vote there, the master ranks the partitions.
 * If another partition ranks higher, the master steps down and names a successor, whose partition
 * gets the first turn in the election. Corosync waits for the votes meanwhile, so the winning
 * partition does not lose quorum. This ranking is separate from the ranks of individual nodes in
 * qdiskd/core/protocol/rank.c.
 *
 * With one-way packet loss, the master's corosync may form its membership late or never. The master
 * then ranks the partitions that the blocks show, without waiting for its own.
 *
 * The ranking only decides which partition has the first turn at fencing.
 * qdiskd/core/protocol/turn.c limits that turn, and this file chooses the partition that has the
 * next one.
 *
 * Only the master decides, so the nodes need not agree on the ranking. This file affects who is
 * elected and nothing else: the voting marks alone keep two partitions from being quorate.
 * See doc/protocol.txt, "Partitions". */
#include "internal.h"

/* Traffic counts as stalled when a test message has been under way for this fraction of the token
 * timeout. A message normally returns within milliseconds. */
#define STALL_TOKEN_FRACTION 4u

/* A master's membership is late when the other side has had one for this fraction of the token
 * timeout. In an ordinary partition the two sides differ by the time for which an idle node holds
 * the token, at most a fifth of the timeout. The rest of sync_timeout is needed for the election. */
#define LATE_TOKEN_FRACTION 3u

/* A peer that has missed more heartbeats than this may be dead, and is not offered the master
 * role. */
#define MISSED_MAX 2u

static bool is_running(const struct qd_state *s)
{
	return s->role == QD_STATE_RUN || s->role == QD_STATE_MASTER;
}

/* Return the peers that could become master. CMAN's daemons report no membership and no results. */
static qd_mask eligible_peers(const struct qd_state *s)
{
	qd_mask eligible = 0;

	for_each_node (id, s->up & peers(s)) {
		const struct qd_peer *m = peer_of(s, id);

		if (!m->block.has_ext || m->missed > MISSED_MAX)
			continue;
		if (qd_peer_being_fenced(m) || peer_fenced(m) || peer_fabric_fenced(m))
			continue;
		if (peer_is_running(m) || peer_is_live_master(m))
			eligible |= qd_bit(id);
	}
	return eligible;
}

/* Return the node whose fence device node `id` probes: the one with the next higher ID among
 * `nodes`, or the lowest if there is none. Each node's device then sees one login, and every
 * partition has a node that probes a device of another partition. */
static uint32_t probe_target(qd_mask nodes, uint32_t id)
{
	return qd_next(nodes, id);
}

/* ---- The probes ---- */

static void probes_begin(struct qd_state *s, qd_mask members, struct qd_actions *out)
{
	struct qd_partition *p = &s->partition;

	p->nodes = members & (s->up | qd_bit(s->params.node_id));
	p->ring = s->cs.ring;
	p->probe_id++;
	p->probe_target = probe_target(p->nodes, s->params.node_id);
	p->had_turn = p->lost_services = false;
	logmsg_add(out, QD_LOGMSG_PROBING, p->probe_target, 0, 0);
}

/* Return for how long a test message must be under way before the traffic counts as stalled. The
 * time must also be long enough for a dead peer to miss more than MISSED_MAX heartbeats, so that a
 * death is not mistaken for a network failure. */
static uint32_t stall_ms(const struct qd_state *s)
{
	const uint32_t token_ms = s->params.token_ms / STALL_TOKEN_FRACTION,
		       heartbeats_ms = (MISSED_MAX + 2) * s->longest_interval_ms;

	return token_ms > heartbeats_ms ? token_ms : heartbeats_ms;
}

bool qd_traffic_stalled(const struct qd_state *s, uint64_t now_ms)
{
	return s->cs.test_sent_ms && !s->cs.syncing && now_ms >= s->cs.test_sent_ms + stall_ms(s);
}

bool qd_traffic_test_wanted(const struct qd_state *s)
{
	for_each_node (id, s->cs.members & s->up & peers(s)) {
		const struct qd_block *b = &peer_of(s, id)->block;

		if (qd_has(s->cs.announced.old, id) ||
		    (b->has_ext && (b->flags & QD_BLOCK_TEST_PENDING)))
			return true;
	}
	return false;
}

/* A dead node stalls the traffic too. Probing would then only get in the way of its fencing. */
static bool all_members_write_heartbeats(const struct qd_state *s)
{
	const qd_mask eligible = s->cs.members & eligible_peers(s);

	for_each_node (id, s->cs.members & peers(s) & ~eligible) {
		const struct qd_peer *m = peer_of(s, id);

		if (m->heartbeat_seen && m->block.state != QD_STATE_NONE)
			return false;
	}
	return eligible != 0;
}

/* Return true if Pacemaker's policy leaves the services running without quorum: freeze or ignore. */
static bool services_outlast_quorum(const struct qd_state *s, const struct qd_input *in)
{
	return in->probe.progress.freezes || (s->means.joined && !s->means.needs_quorum);
}

static void probes_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	struct qd_partition *p = &s->partition;
	const bool stalled = qd_traffic_stalled(s, in->now_ms);
	const bool begun = p->nodes && qd_ring_id_equal(p->ring, s->cs.ring);

	if (stalled)
		p->stalled_ms = in->now_ms;
	if (stalled && !begun && all_members_write_heartbeats(s))
		probes_begin(s, s->cs.members, out);

	/* Corosync may deliver the test message just before it announces the new membership, so the
	 * results outlast the stall for a moment. */
	if (!p->separated && in->now_ms - p->stalled_ms >= stall_ms(s))
		p->nodes = 0;
	p->results = p->nodes && in->probe.id == p->probe_id
			     ? in->probe.results & QD_EXT_PROBE_RESULTS
			     : 0;
	if (p->nodes && p->had_turn)
		p->results |= QD_EXT_FENCING_FAILS;

	/* Pacemaker starts no service again while a node is unfenced. */
	p->lost_services |= p->separated && !s->cs.quorate && !services_outlast_quorum(s, in);
	if (p->lost_services)
		p->results &= ~(uint32_t)QD_EXT_SERVING;
	p->promoted = p->results & QD_EXT_SERVING ? in->probe.results & QD_PROBE_PROMOTED : 0;
}

/* Return true if the wait in qdiskd/core/protocol/network_wait.c is available.
 *
 * It costs quorum, which must not stop a service or reset a node of a pair. A larger cluster would
 * lose quorum without a quorum disk too, and in outage mode its single nodes get no vote anyway. */
static bool may_wait(const struct qd_state *s, const struct qd_input *in)
{
	if (qd_count(s->params.nodes) == 2)
		return in->probe.progress.freezes;
	if (qd_outage_mode_possible(s))
		return false;
	return (s->cs.members | s->partition.separated) == s->params.nodes;
}

/* Decide when the probe of the network is repeated.
 *
 * A switch may drop a link seconds after the traffic has stalled, so a node that could wait for the
 * network watches its carrier until the separation. The results then stay for one period, because the
 * peer may form its membership later, and must find them too. From then on, they follow the network. */
static void network_probe_repeat(struct qd_state *s, const struct qd_input *in)
{
	struct qd_partition *p = &s->partition;
	const bool watches = p->nodes && p->may_wait && !(p->results & QD_EXT_NO_CARRIER);

	if (p->separated && in->now_ms < p->repeat_ms)
		return;
	p->repeat_ms = in->now_ms + QD_PROBE_PERIOD_MS;
	if (p->separated || watches)
		p->repeat_id++;
}

/* ---- The ranking ---- */

static uint32_t flags_of(const struct qd_state *s, uint32_t id)
{
	if (id != s->params.node_id)
		return peer_of(s, id)->block.ext.flags;
	return s->partition.results | (s->ranking.score_sufficient ? 0u : QD_EXT_SCORE_LOW) |
	       (s->own.block.ext.flags & QD_EXT_GUESTS);
}

/* Return the nodes among `nodes` whose blocks have this flag. */
static qd_mask nodes_with(const struct qd_state *s, qd_mask nodes, uint32_t flag)
{
	qd_mask found = 0;

	for_each_node (id, nodes)
		found |= flags_of(s, id) & flag ? qd_bit(id) : 0;
	return found;
}

static bool is_majority(const struct qd_state *s, uint32_t votes)
{
	return 2 * votes > node_votes(&s->params, s->params.nodes);
}

static bool reaches_outside_device(const struct qd_state *s, qd_mask members, qd_mask running)
{
	for_each_node (id, nodes_with(s, running, QD_EXT_CAN_FENCE)) {
		if (!qd_has(members, probe_target(s->partition.nodes, id)))
			return true;
	}
	return false;
}

/* A majority of the nodes would keep quorum without the quorum disk. It must not lose because a
 * single probe is slow, so it counts as able to fence until its fencing has failed. */
static bool can_fence_others(const struct qd_state *s, qd_mask members, qd_mask running)
{
	if (nodes_with(s, running, QD_EXT_FENCING_FAILS))
		return false;
	if (is_majority(s, node_votes(&s->params, members)))
		return true;
	return reaches_outside_device(s, members, running);
}

/* Return true if the partition runs services that should stay there.
 *
 * A node that runs the services and can fence may still be cut off from its clients, if it reaches
 * the fence devices over another network. Its services therefore count only if its gateway answers.
 * If the partition cannot fence, they always count: this criterion is reached only if the other partition
 * cannot fence either, and so could not take them over. */
static bool keeps_services(const struct qd_state *s, qd_mask running, bool can_fence)
{
	const qd_mask serving = nodes_with(s, running, QD_EXT_SERVING);

	return can_fence ? nodes_with(s, serving, QD_EXT_GATEWAY_ANSWERS) != 0 : serving != 0;
}

/* Return the value of the services that the partition runs; 0 if none count.
 *
 * The guests of Proxmox VE count without an answer from the gateway, because corosync often has a
 * network of its own there, on which no gateway is tested. HA guests count most: their node resets
 * itself if it loses, whereas any other node keeps its guests running. */
static uint32_t services_value(const struct qd_state *s, qd_mask running, bool can_fence)
{
	uint32_t value = keeps_services(s, running, can_fence);

	for_each_node (id, running) {
		const enum qd_guests guests = qd_ext_guests(flags_of(s, id));

		if (guests > QD_GUESTS_NONE && guests > value)
			value = guests;
	}
	return value;
}

/* Return the number of promoted instances in the partition.
 *
 * A reset costs a primary more than a replica. They count even if no gateway answers: a side that is known
 * to have lost its clients has been ranked lower by then, and otherwise either may have. */
static uint32_t promoted_count(const struct qd_state *s, qd_mask running)
{
	uint32_t count = qd_has(running, s->params.node_id) ? s->partition.promoted : 0;

	for_each_node (id, running & peers(s))
		count += (peer_of(s, id)->block.flags & QD_BLOCK_PROMOTED) / QD_BLOCK_PROMOTED_UNIT;
	return count;
}

/* Return true if priority-fencing-delay favors a node of the partition. Fence devices and unpromoted
 * clones have priorities too, so the node may run no service. Its partition must then be able to
 * fence, or its victory would stop services that it cannot take over. */
static bool has_top_priority(const struct qd_state *s, qd_mask running, bool can_fence)
{
	return nodes_with(s, running, QD_EXT_TOP_PRIORITY) &&
	       (can_fence || nodes_with(s, running, QD_EXT_SERVING));
}

/* A node whose gateway answers has carrier where its clients are, even if corosync has none. */
static bool has_carrier(const struct qd_state *s, qd_mask running)
{
	return nodes_with(s, running, QD_EXT_NO_CARRIER) != running ||
	       nodes_with(s, running, QD_EXT_GATEWAY_ANSWERS);
}

/* The value of a partition by each criterion, at [enum qd_criterion]. More is better. */
struct ranking {
	uint32_t value[QD_CRITERIA];
};

static struct ranking ranking_of(const struct qd_state *s, qd_mask members)
{
	const qd_mask running = members & (eligible_peers(s) | qd_bit(s->params.node_id));
	const uint32_t votes = node_votes(&s->params, members);
	const bool can_fence = can_fence_others(s, members, running);

	return (struct ranking){ {
		[QD_BY_QUORUM] = votes + s->params.votes >= configured_quorum(&s->params) &&
				 !outage_bars_partition(s, members),
		[QD_BY_HEURISTICS] = nodes_with(s, running, QD_EXT_SCORE_LOW) != running,
		[QD_BY_FENCING] = can_fence,
		[QD_BY_CARRIER] = has_carrier(s, running),
		[QD_BY_GATEWAY] = nodes_with(s, running, QD_EXT_GATEWAY_SILENT) != running,
		[QD_BY_VOTES] = votes,
		[QD_BY_PACEMAKER] = nodes_with(s, running, QD_EXT_ACTIVE) != 0,
		[QD_BY_PRIORITY] = has_top_priority(s, running, can_fence),
		[QD_BY_SERVICES] = services_value(s, running, can_fence),
		[QD_BY_PROMOTED] = promoted_count(s, running),
	} };
}

/* Return the criterion by which `a` outranks `b`, or QD_CRITERIA if it does not. */
static enum qd_criterion outranks(const struct ranking *a, const struct ranking *b)
{
	for (enum qd_criterion c = 0; c < QD_CRITERIA; c++) {
		if (a->value[c] != b->value[c])
			return a->value[c] > b->value[c] ? c : QD_CRITERIA;
	}
	return QD_CRITERIA;
}

/* Return the members of this node's membership that have not formed another one. */
static qd_mask remaining_members(const struct qd_state *s)
{
	return s->cs.members & ~departed_members(s);
}

/* Return the partition of a separated or departed node. The other side may form its membership a little later
 * than this one. Until then, all separated nodes that have not formed one are assumed to be
 * together. */
static qd_mask partition_of(const struct qd_state *s, uint32_t id)
{
	const qd_mask own = qd_has(s->cs.members, id) ? remaining_members(s) : s->cs.members;
	qd_mask undecided = 0;

	if (!qd_has(peer_of(s, id)->block.ext.members, s->params.node_id))
		return (peer_of(s, id)->block.ext.members & peers(s) & ~own) | qd_bit(id);
	for_each_node (other, s->partition.separated) {
		if (qd_has(peer_of(s, other)->block.ext.members, s->params.node_id))
			undecided |= qd_bit(other);
	}
	return undecided;
}

/* Return the criterion to name in the log. A majority counts as able to fence without having
 * reached any fence device, so its votes are named instead. */
static enum qd_criterion reason_of(const struct qd_state *s, const struct ranking *winner,
				   const struct ranking *loser)
{
	const enum qd_criterion c = outranks(winner, loser);

	return c == QD_BY_FENCING && is_majority(s, winner->value[QD_BY_VOTES]) ? QD_BY_VOTES : c;
}

/* Return the first candidate in the best partition that outranks `*best`, and store that
 * partition's ranking there. Return 0 if there is none. If `must_fence` is true, only a partition
 * that can fence is considered. */
static uint32_t best_candidate(const struct qd_state *s, qd_mask candidates, bool must_fence,
			       struct ranking *best)
{
	uint32_t found = 0;

	for_each_node (id, candidates & eligible_peers(s)) {
		const struct ranking other = ranking_of(s, partition_of(s, id));

		if (!other.value[QD_BY_QUORUM] || (must_fence && !other.value[QD_BY_FENCING]))
			continue;
		if (outranks(&other, best) != QD_CRITERIA) {
			*best = other;
			found = id;
		}
	}
	return found;
}

/* Name a successor if one of these nodes is in a better partition than this node. */
static void successor_choose(struct qd_state *s, qd_mask candidates, struct qd_actions *out)
{
	const struct ranking own = ranking_of(s, s->cs.members);
	struct ranking best = own;

	s->partition.successor = best_candidate(s, candidates, /* must_fence */ false, &best);
	if (s->partition.successor)
		logmsg_add(out, QD_LOGMSG_BETTER_PARTITION, s->partition.successor,
			   reason_of(s, &best, &own), 0);
}

/* ---- The next turn ---- */

/* Return the separated nodes in whose partition some node has this flag. */
static qd_mask partitions_with(const struct qd_state *s, uint32_t flag)
{
	qd_mask found = 0;

	for_each_node (id, s->partition.separated) {
		if (nodes_with(s, partition_of(s, id) & s->up, flag))
			found |= qd_bit(id);
	}
	return found;
}

/* Return the separated nodes whose partition has passed the probe of a fence device outside it. */
static qd_mask partitions_with_device(const struct qd_state *s)
{
	qd_mask found = 0;

	for_each_node (id, s->partition.separated) {
		const qd_mask members = partition_of(s, id);

		found |= reaches_outside_device(s, members, members & s->up) ? qd_bit(id) : 0;
	}
	return found;
}

/* Return true if the partition can neither fence nor serve, because it has no network at all. Several
 * nodes that have formed a membership do have one, whatever their probes have found before. */
static bool is_unplugged(const struct qd_state *s, qd_mask members)
{
	return qd_count(members) == 1 && !has_carrier(s, members) &&
	       !nodes_with(s, members, QD_EXT_CAN_FENCE);
}

uint32_t partition_reach(const struct qd_state *s)
{
	const qd_mask own = s->cs.members & (s->up | qd_bit(s->params.node_id));

	return (reaches_outside_device(s, s->cs.members, own) ? QD_EXT_CAN_FENCE : 0u) |
	       (nodes_with(s, own, QD_EXT_GATEWAY_ANSWERS) ? QD_EXT_GATEWAY_ANSWERS : 0u);
}

bool partition_serves_clients(const struct qd_state *s)
{
	return keeps_services(s, s->cs.members & (s->up | qd_bit(s->params.node_id)),
			      /* can_fence */ true);
}

qd_mask partition_rivals(const struct qd_state *s)
{
	return partitions_with(s, QD_EXT_ACTIVE | QD_EXT_FENCING_FAILS);
}

uint32_t partition_next_turn(const struct qd_state *s, qd_mask candidates, bool to_any)
{
	const qd_mask own = s->cs.members & (s->up | qd_bit(s->params.node_id));
	const qd_mask serving = partitions_with(s, QD_EXT_SERVING),
		      waiting = ~partitions_with(s, QD_EXT_FENCING_FAILS);
	const bool serves = nodes_with(s, own, QD_EXT_SERVING) != 0;
	struct ranking best = { 0 };
	uint32_t id;

	/* A partition that has used its turn passes only to one that has not, so the handovers end. */
	if (nodes_with(s, own, QD_EXT_FENCING_FAILS))
		candidates &= waiting;

	for_each_node (other, is_unplugged(s, own) ? 0 : candidates) {
		if (is_unplugged(s, partition_of(s, other)))
			candidates &= ~qd_bit(other);
	}

	/* A majority would keep quorum without a quorum disk. It gives way only for the sake of
	 * services that it cannot recover. */
	if (is_majority(s, node_votes(&s->params, own)))
		candidates &= serves ? 0 : serving | partitions_with_device(s);

	/* The other side has already lost a node, so only services that are out of reach justify more
	 * resets. */
	if (s->partition.has_fenced && partition_serves_clients(s))
		return 0;
	if (s->partition.has_fenced)
		candidates &= partitions_with_device(s) & ~serving;

	/* Pacemaker starts no service while a node is unfenced. Services that the loss of quorum
	 * stops would thus be lost if the other partition could not fence either. */
	id = best_candidate(s, candidates & waiting, /* must_fence */ serves && !to_any, &best);
	if (id || serves)
		return id;

	/* All partitions have had their turn, so quorum returns to the services. */
	return best_candidate(s, candidates & serving, /* must_fence */ false, &best);
}

/* ---- A late membership ---- */

/* Return the successor of a master whose membership is late, or 0 if the master keeps its role.
 *
 * The usual ranking applies, but a tie goes to the partition whose corosync works. The exception is
 * a master whose side alone runs services: the other side loses nothing by waiting, and its victory
 * would move those services. */
static uint32_t late_master_successor(const struct qd_state *s, qd_mask candidates)
{
	const qd_mask remaining = remaining_members(s) & s->params.nodes;
	const struct ranking own = ranking_of(s, remaining);
	struct ranking best = { 0 };
	const uint32_t id = best_candidate(s, candidates, /* must_fence */ false, &best);

	if (!id || outranks(&own, &best) != QD_CRITERIA)
		return 0;
	if (outranks(&best, &own) != QD_CRITERIA)
		return id;
	if (nodes_with(s, partition_of(s, id), QD_EXT_SERVING))
		return id;
	return nodes_with(s, remaining, QD_EXT_SERVING) ? 0 : id;
}

/* Return the nodes among `nodes` that may have departed by restarting corosync. A new corosync is
 * alone at once, so its membership does not show that the local one is late. The flag is also set
 * after a daemon's first start, but then the voting mark from the old membership is still there. */
static qd_mask restarted_nodes(const struct qd_state *s, qd_mask nodes)
{
	return nodes_with(s, nodes, QD_EXT_COROSYNC_RESTARTED) &
	       ~nodes_with(s, nodes, QD_EXT_VOTING);
}

/* Let a master whose corosync has formed no membership name a successor among the departed members,
 * while their sync phase still waits for the vote. */
static void late_membership_step(struct qd_state *s, uint64_t now_ms, struct qd_actions *out)
{
	struct qd_partition *p = &s->partition;
	const qd_mask departed = departed_members(s) & eligible_peers(s);
	const qd_mask candidates = departed & ~restarted_nodes(s, departed);

	/* If the traffic flows, the peers have rejoined and their blocks are outdated. */
	if (s->role != QD_STATE_MASTER || !candidates || !qd_traffic_stalled(s, now_ms)) {
		p->departed_ms = 0;
		return;
	}
	if (!p->departed_ms)
		p->departed_ms = now_ms;
	if (now_ms - p->departed_ms < s->params.token_ms / LATE_TOKEN_FRACTION)
		return;
	p->successor = late_master_successor(s, candidates);
	if (p->successor)
		logmsg_add(out, QD_LOGMSG_MEMBERSHIP_LATE, p->successor, now_ms - p->departed_ms,
			   0);
}

bool partition_bids_early(const struct qd_state *s)
{
	return partition_successor(s) == s->params.node_id &&
	       is_majority(s, node_votes(&s->params, remaining_members(s)));
}

/* ---- The interface ---- */

/* Return the peers that stay separated during the wait for the network even if they are not up. A node
 * whose daemon restarts or steps down may still be healthy, and must not be fenced on the way. */
static qd_mask awaited_peers(const struct qd_state *s)
{
	qd_mask awaited = 0;

	for_each_node (id, s->network_wait.active ? peers(s) : 0) {
		const struct qd_peer *m = peer_of(s, id);

		awaited |= m->timed_out || m->dead || peer_evicted(m) ? 0 : qd_bit(id);
	}
	return awaited;
}

/* Update the set of separated nodes, and return those that have left since the previous cycle. A
 * node that has stopped, restarted or been fenced is no longer a rival. A daemon that has started
 * after the network failure learns of it from the nodes that Pacemaker has to fence, `unfenced`. */
static qd_mask separated_update(struct qd_state *s, qd_mask unfenced)
{
	struct qd_partition *p = &s->partition;
	const qd_mask left = p->members & ~s->cs.members & s->up;

	p->separated |= unfenced & eligible_peers(s);
	p->separated = (p->separated | left) & (s->up | awaited_peers(s)) & ~s->cs.members;
	for_each_node (id, p->separated) {
		if (peer_fenced(peer_of(s, id)) || peer_fabric_fenced(peer_of(s, id)))
			p->separated &= ~qd_bit(id);
	}
	return left;
}

/* Remember a successful fencing until the network failure is over, or another one separates the members
 * that have `left`. A mere stall among the winners restarts the probes, but is no such failure. */
static void success_track(struct qd_state *s, const struct qd_input *in, qd_mask left)
{
	struct qd_partition *p = &s->partition;

	if (!p->separated || (left & eligible_peers(s)))
		p->has_fenced = false;
	else if (in->probe.id == p->probe_id && in->probe.progress.has_fenced)
		p->has_fenced = true;
}

void partition_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	struct qd_partition *p = &s->partition;
	qd_mask left;

	/* The wait for the network must outlast a moment in which corosync does not respond. */
	if (!(is_running(s) || s->network_wait.active) || s->stop.wanted) {
		*p = (struct qd_partition){ .probe_id = p->probe_id };
		return;
	}
	left = separated_update(s, in->probe.progress.unfenced);

	/* No stall was noticed, or this incarnation has begun since. */
	if (!p->nodes && (p->separated & eligible_peers(s)))
		probes_begin(s, s->cs.members | p->members | p->separated, out);

	/* A new member shows that the network has changed, so fencing may succeed now. */
	if (s->cs.members & ~p->members) {
		p->had_turn = false;
		s->turn = (struct qd_turn){ .failed = s->turn.failed };
	}
	p->members = s->cs.members;
	p->may_wait = may_wait(s, in);
	probes_step(s, in, out);
	network_probe_repeat(s, in);
	success_track(s, in, left);
	if (!qd_has(p->separated | departed_members(s), p->successor) ||
	    (s->role != QD_STATE_MASTER && s->master_count))
		p->successor = 0;
	late_membership_step(s, in->now_ms, out);

	/* A request from before this split may still take effect. The other side would have to wait for
	 * it, so this one has the first turn. */
	if (s->role == QD_STATE_MASTER && !p->successor && left &&
	    !(in->probe.progress.pending & left))
		successor_choose(s, left, out);
}

qd_mask partition_nodes_with(const struct qd_state *s, uint32_t flags)
{
	return nodes_with(s, s->params.nodes, flags);
}

void partition_rank_again(struct qd_state *s, struct qd_actions *out)
{
	if (s->role == QD_STATE_MASTER && !s->partition.successor)
		successor_choose(s, s->partition.separated, out);
}

uint32_t partition_successor(const struct qd_state *s)
{
	uint32_t named = s->partition.successor;

	for_each_node (id, named ? 0 : s->up & peers(s)) {
		if (!named && peer_is_running(peer_of(s, id)))
			named = peer_of(s, id)->block.ext.successor;
	}
	return named && qd_has(eligible_peers(s) | qd_bit(s->params.node_id), named) ? named : 0;
}
