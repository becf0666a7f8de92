/* SPDX-License-Identifier: BSD-3-Clause */
/* Find the lost nodes that must be fenced before this partition casts the vote.
 *
 * With no-quorum-policy=freeze, a lost node keeps its services until it loses power. Pacemaker starts
 * them again as soon as it has quorum and believes that node to be down, and it can be wrong: it
 * forgets a node that it has not met, and accepts any success of a fence device. Nothing that follows
 * the vote is early enough to prevent that, so the vote comes last. It waits until the node has been
 * reported as fenced and has stopped writing to the disk. Under that policy the wait stops no service.
 *
 * The master decides for its partition, because it does the fencing. A member that went by its own
 * evidence could wait for a fencing that nobody starts. See doc/protocol.txt, "Fencing before the
 * vote". */
#include "internal.h"

/* A node needs about this long to rejoin once its link is up. Pacemaker's own request would come no
 * earlier. */
#define REJOIN_MS 1000u

/* Pacemaker's controller sleeps for a second after a fencing that it has not requested. If quorum arrives
 * meanwhile, it sleeps for another one before it starts the services. */
#define CONTROLLER_SLEEP_MS 1080u

/* ---- What the disk shows ---- */

bool block_allows_services(const struct qd_peer *m)
{
	const uint32_t flags = QD_EXT_PACEMAKER | QD_EXT_WAS_QUORATE;

	return (m->block.ext.flags & (flags | QD_EXT_LEAVING)) == flags;
}

/* Return true if the peer's qdiskd has shut down while its Pacemaker was running. The block will not show
 * when that stops. */
static bool has_left_pacemaker_behind(const struct qd_peer *m)
{
	const uint32_t flags = QD_EXT_LEAVING | QD_EXT_PACEMAKER;

	return (m->block.ext.flags & flags) == flags;
}

/* Return true if a peer that has allowed services, but whose block no longer does, has none left.
 *
 * A crash of corosync or of Pacemaker clears the flags too, but stops no service. The block is
 * therefore enough only after a boot, or if it is the shutdown record of a member without Pacemaker.
 * Otherwise Pacemaker must have seen the peer leave cleanly, and not merely have heard of a fencing. A
 * member without a working corosync is inactive, and has yet to be dropped. */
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
	if (m->op.attempts || peer_reported_as_fenced(m))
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

static bool may_host_services(const struct qd_state *s, uint32_t id, qd_mask accounted)
{
	const struct qd_peer *m = peer_of(s, id);

	if ((peer_reported_as_fenced(m) && !peer_still_writes(s, m)) ||
	    has_left_without_record(s, id))
		return false;
	if (block_allows_services(m))
		return true;
	return m->host_incarnation && !has_given_up_services(s, id, accounted);
}

/* Return when a vote that has waited for the peer's fencing gets the services started soonest, or 0.
 * The fencing of a node that is off ends while the controller still sleeps after its election, and that
 * takes in the success and the quorum together. */
static uint64_t vote_due_ms(const struct qd_state *s, uint32_t id)
{
	const uint64_t heard_ms = peer_of(s, id)->news.fenced.heard_ms;

	if (!heard_ms || !qd_has(s->fence_first.nodes, id) || qd_proven_off(s, id))
		return 0;
	return heard_ms + CONTROLLER_SLEEP_MS;
}

/* Update qd_peer.host_incarnation, and return the peers for which it is set. */
static qd_mask hosts_update(struct qd_state *s, qd_mask accounted)
{
	qd_mask hosts = 0;

	for_each_node (id, peers(s)) {
		struct qd_peer *m = peer_mut(s, id);

		if (!may_host_services(s, id, accounted) && s->cycle.start_ms >= vote_due_ms(s, id))
			m->host_incarnation = 0;
		else if (block_allows_services(m))
			m->host_incarnation = m->block.incarnation;
		hosts |= m->host_incarnation ? qd_bit(id) : 0;
	}
	return hosts;
}

/* ---- What Pacemaker knows ---- */

/* Record the absent nodes that Pacemaker may take for cleanly stopped although they have failed. That
 * happens to a node that is lost while the local Pacemaker joins, and to every absent node when the
 * status of a new member replaces the local one. */
static void forgettable_update(struct qd_state *s, const struct qd_input *in, qd_mask absent)
{
	struct qd_fence_first *f = &s->fence_first;
	const bool joins = in->fencing.pacemaker_may_run &&
			   !qd_has(in->probe.progress.accounted, s->params.node_id);

	if (s->cs.members & ~f->members)
		f->forgettable = absent;
	f->forgettable = (f->forgettable | (joins ? f->members : 0)) & absent;
	f->members = s->cs.members;
}

/* ---- The wait ---- */

/* Record that these members have had quorum without the disk. Their Pacemaker has acted on it, so the
 * return of the disk must not take it back. Call this before the membership is recorded. */
static void too_late_update(struct qd_state *s)
{
	struct qd_fence_first *f = &s->fence_first;

	f->too_late &= s->cs.members == f->members;
	f->too_late |= disk_is_lost(s) && is_cast_here(s) && s->cs.quorate && !s->cs.syncing;
}

/* Return true if a withheld vote would keep Pacemaker from acting, and this node can end the wait. */
static bool wait_applies(const struct qd_state *s, const struct qd_input *in)
{
	if (!in->fencing.fences_first || !s->params.fencing || qd_fencing_suspended(s, in->now_ms))
		return false;
	if (node_votes(&s->params, s->cs.members) >= configured_quorum(&s->params))
		return false;
	return !disk_is_lost(s) && !s->fence_first.too_late;
}

/* Return true if the peer is running, as far as the disk shows. */
static bool seems_to_run(const struct qd_state *s, const struct qd_peer *m)
{
	return peer_still_writes(s, m) && !has_left_pacemaker_behind(m);
}

/* Return the lost hosts for which this node's own evidence calls for the wait.
 *
 * A silent node is left to Pacemaker while that knows of it, so that a loss of power costs no time. A
 * doubt lasts, because a target falls silent before its fencing has ended.
 *
 * A node that is proven off is fenced within a moment. With quorum, Pacemaker's controller could make a
 * request of its own meanwhile, and would then wait for a whole reboot. */
static qd_mask awaited_hosts(const struct qd_state *s, qd_mask hosts)
{
	qd_mask awaited = 0;

	for_each_node (id, hosts) {
		const struct qd_peer *m = peer_of(s, id);

		if (m->op.stage != QD_STAGE_UNDEFINED &&
		    (qd_has(s->fence_first.doubted, id) || seems_to_run(s, m) ||
		     qd_proven_off(s, id)))
			awaited |= qd_bit(id);
	}
	return awaited;
}

/* Return the block of a master that is another member and knows this membership, or NULL. */
static const struct qd_block *deciding_block(const struct qd_state *s)
{
	const struct qd_block *b;

	if (!qd_has(peers(s) & s->cs.members, s->master))
		return NULL;
	b = &peer_of(s, s->master)->block;
	return !b->has_ext || qd_ring_id_equal(b->ext.ring, s->cs.ring) ? b : NULL;
}

void fence_first_update(struct qd_state *s, const struct qd_input *in)
{
	struct qd_fence_first *f = &s->fence_first;
	const qd_mask accounted = in->probe.progress.accounted;
	const qd_mask absent = s->cs.members ? peers(s) & ~s->cs.members : 0;
	const struct qd_block *master = deciding_block(s);
	qd_mask hosts;

	too_late_update(s);
	forgettable_update(s, in, absent);
	hosts = hosts_update(s, accounted) & absent & ~in->fencing.no_device;
	f->doubted = (f->doubted | f->forgettable | ~accounted) & absent;
	f->nodes = wait_applies(s, in) ? awaited_hosts(s, hosts) : 0;
	f->doubted |= f->nodes;
	f->waits = master ? (master->ext.flags & QD_EXT_FENCES_FIRST) != 0 : f->nodes != 0;
	if (!f->waits)
		f->nodes = 0;
}

/* The disk shows the end of a pause at once, but knet needs half a token to bring the link up again. */
static uint64_t rejoin_due_ms(const struct qd_state *s, uint32_t id)
{
	const uint64_t linked_ms = peer_of(s, id)->life.returned_ms + s->params.token_ms / 2;

	return max_u64(s->guard.membership.since_ms, linked_ms) + REJOIN_MS;
}

/* A node that Pacemaker has seen leave, and does not want fenced, has probably stopped cleanly. Its
 * block gets the time to say so. */
uint64_t fence_first_due_ms(const struct qd_state *s, uint32_t id)
{
	const uint64_t due_ms = rejoin_due_ms(s, id);

	if (proof_rules_out_return(s, id))
		return s->guard.membership.since_ms;
	if (qd_has(s->unclean | s->fence_first.forgettable, id))
		return due_ms;
	return due_ms + s->params.token_ms + s->params.consensus_ms;
}

static void read_at(struct qd_state *s, uint64_t due_ms, uint64_t now_ms, struct qd_actions *out)
{
	if (check_deadline(s, due_ms, now_ms) && s->cycle.start_ms < due_ms)
		out->want_immediate_cycle = true;
}

void fence_first_step(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	const bool waited = s->fence_first.waits;

	fence_first_update(s, in);

	/* Both the fencing and the vote follow a read, and neither should wait for a tick. */
	if (waited && !s->fence_first.waits)
		out->want_immediate_cycle = true;
	for_each_node (id, s->fence_first.nodes) {
		if (s->role == QD_STATE_MASTER)
			read_at(s, fence_first_due_ms(s, id), in->now_ms, out);
		read_at(s, vote_due_ms(s, id), in->now_ms, out);
	}
}
