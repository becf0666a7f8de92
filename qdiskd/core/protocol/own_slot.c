/* SPDX-License-Identifier: BSD-3-Clause */
/* This node's own slot. Checks the slot before every write, to detect evictions, stale reads and
 * duplicate node IDs, and builds the status block that is written to it. See doc/protocol.txt,
 * "Local slot". */
#include "internal.h"

static const char version[QD_VERSION_LEN] = QD_VERSION;

/* Return true if this node has been evicted.
 *
 * A notice applies if it names the current incarnation. Until that incarnation has completed
 * a write, one that names the previous incarnation of this process applies too, so that a
 * stalled daemon cannot escape by starting over. Older notices are ignored; otherwise the node
 * would be evicted after every boot. A CMAN master overwrites this node's block instead. That names
 * no incarnation, and applies once this process has completed a write. */
static bool eviction_applies(const struct qd_state *s, const struct qd_slot *slot)
{
	const uint64_t victim = slot->eviction.incarnation;

	if (evicted_by_cman(s, &slot->block))
		return s->self.has_heartbeat || s->self.past_incarnation;
	if (!slot->eviction.victim)
		return false;
	if (victim == s->self.incarnation)
		return true;
	return !s->self.has_heartbeat && s->self.past_incarnation &&
	       victim == s->self.past_incarnation;
}

/* Obey an eviction. No rule relies on the victim's reset, so a node that has not been configured to
 * reset itself only starts over. So does the winner of a pair, which has fenced its evictor and may be
 * running the services. The evictor gets no vote apart from it until it writes again; see
 * doc/proof.txt, "The evicted winner of a pair".
 *
 * The exception is a node that has been reported as fenced, because its services may be running
 * elsewhere too. After storage fencing, rejoining would get it unfenced with those services. After a
 * false success of power fencing, the master evicts each of its incarnations until it has booted. */
static enum own eviction_obey(struct qd_state *s, const struct qd_slot *slot,
			      struct qd_actions *out)
{
	const bool rejoins = s->params.rejoins || qd_has(s->own.defeated, slot->eviction.evictor);

	if (!rejoins || slot->eviction.reported_fenced) {
		self_fence(s, out, QD_SELF_FENCE_EVICTED);
		return OWN_TERMINATE;
	}
	logmsg_add(out, QD_LOGMSG_REJOINING, s->params.node_id,
		   slot->eviction.victim ? slot->eviction.evictor : slot->block.writer_id, 0);
	return OWN_EVICTED;
}

/* Exit because another node uses this node's ID. */
static enum own exit_duplicate_id(struct qd_state *s, const struct qd_block *b,
				  struct qd_actions *out)
{
	logmsg_add(out, QD_LOGMSG_DUPLICATE_ID, s->params.node_id, b->incarnation, 0);
	exit_with(s, out, QD_EXIT_DUPLICATE_ID);
	return OWN_TERMINATE;
}

/* Handle a foreign block, which is one that this incarnation did not write and that is no
 * eviction. It matters only after this incarnation has completed a write. Return false if the
 * daemon must exit.
 *
 * A single such block may be a delayed write of an earlier incarnation, so it only withdraws the
 * vote. A new heartbeat of the same foreign incarnation, after this node has overwritten the
 * first, proves a duplicate node ID. */
static bool own_foreign(struct qd_state *s, const struct qd_block *b, struct qd_actions *out)
{
	bool again = s->own.foreign_incarnation == b->incarnation;

	if (again && s->own.foreign_overwritten &&
	    s->own.foreign_heartbeat_seq != qd_block_heartbeat_seq(b)) {
		(void)exit_duplicate_id(s, b, out);
		return false;
	}
	if (!again || !s->own.foreign)
		logmsg_add(out, QD_LOGMSG_FOREIGN, s->params.node_id, b->writer_id,
			   (uint64_t)b->state);
	if (!again || s->own.foreign_heartbeat_seq != qd_block_heartbeat_seq(b))
		s->own.foreign_overwritten = false;
	s->own.foreign = true;
	s->own.foreign_incarnation = b->incarnation;
	s->own.foreign_heartbeat_seq = qd_block_heartbeat_seq(b);
	return true;
}

/* Handle a block of this incarnation that is older than its last completed write.
 *
 * Either the storage path returns stale data, or a write that was reported as failed has
 * overwritten a newer one. Stale data could hide an eviction, so the whole read is discarded.
 * Writing again repairs the second case, but does not count as a heartbeat. */
static enum own own_stale(struct qd_state *s, const struct qd_block *b, struct qd_actions *out)
{
	if (!s->vote.stale_read_logged)
		logmsg_add(out, QD_LOGMSG_OWN_STALE, s->params.node_id, qd_block_heartbeat_seq(b),
			   s->self.completed_heartbeat_seq);
	s->vote.stale_read_logged = true;
	s->own.unreadable = true;
	return OWN_STALE_READ;
}

/* This daemon always writes an extension, so a block of this incarnation without one is torn. */
static bool own_torn(const struct qd_state *s, const struct qd_block *b)
{
	return b->incarnation == s->self.incarnation && !b->has_ext && b->state != QD_STATE_EVICTED;
}

void own_slot_reset(struct qd_state *s)
{
	s->own.completed = false;
	s->own.foreign = false;
	s->own.foreign_incarnation = 0;
}

enum own own_check(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	const struct qd_slot *slot = &in->slots[s->params.node_id - 1];
	const struct qd_block *b = &slot->block;

	s->cycle.read_ok = false;
	if (slot->result == QD_SLOT_OK)
		enforced_timeouts_read_back(s, b);
	s->own.was_read = true;
	if (slot->result != QD_SLOT_OK || own_torn(s, b)) {
		if (!s->own.unreadable)
			logmsg_add(out, QD_LOGMSG_OWN_SLOT_BAD, s->params.node_id, 0, 0);
		s->own.unreadable = true;
		return OWN_OK;
	}
	if (s->own.unreadable && !s->vote.stale_read_logged)
		logmsg_add(out, QD_LOGMSG_SLOT_GOOD, s->params.node_id, 0, 0);
	s->own.unreadable = false;
	if (slot->eviction.victim && !slot->eviction.reported_fenced)
		s->own.eviction_read_ms = in->now_ms;
	if (eviction_applies(s, slot))
		return eviction_obey(s, slot, out);
	if (b->state == QD_STATE_EVICTED) {
		/* The eviction was meant for an earlier daemon, and is simply overwritten. */
	} else if (b->incarnation == s->self.incarnation && b->writer_id == s->params.node_id) {
		/* This daemon never wrote such a high sequence number. The machine was restored
		 * from a memory snapshot, so leave the slot to the instance that kept running. */
		if (b->has_ext && b->ext.heartbeat_seq > s->self.heartbeat_seq)
			return exit_duplicate_id(s, b, out);
		if (s->self.has_heartbeat &&
		    qd_block_heartbeat_seq(b) < s->self.completed_heartbeat_seq)
			return own_stale(s, b, out);
		s->vote.stale_read_logged = false;
		s->own.foreign = false;
	} else if (s->self.has_heartbeat && !own_foreign(s, b, out)) {
		return OWN_TERMINATE;
	}
	s->cycle.read_ok = true;
	return OWN_OK;
}

void own_poll(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	const struct qd_slot *slot = &in->slots[s->params.node_id - 1];

	if (in->read == QD_IO_OK && slot->result == QD_SLOT_OK && slot->eviction.reported_fenced &&
	    eviction_applies(s, slot))
		self_fence(s, out, QD_SELF_FENCE_EVICTED);
}

/* Fill in the block's election message: a bid, an ack or none. */
static void own_message(const struct qd_state *s, struct qd_block *b)
{
	if (s->elect.bidding) {
		b->message = QD_MSG_BID;
		b->sequence = s->elect.bid_sequence;
		b->argument = s->params.node_id;
	} else if (s->elect.ack_to) {
		b->message = QD_MSG_ACK;
		b->sequence = s->elect.ack_sequence;
		b->argument = s->elect.ack_to;
	} else {
		b->sequence = s->elect.bid_sequence;
	}
}

/* Fill in the block's extension, and advance the heartbeat sequence number. The guard adds the
 * values on which safety depends; see qd_guard_stamp(). */
static void own_ext(struct qd_state *s, const struct qd_input *in, struct qd_status_ext *ext)
{
	const bool has_registered = s->cs.registered || s->stop.unregister_sent;

	*ext = (struct qd_status_ext){
		.heartbeat_seq = ++s->self.heartbeat_seq,
		.tko = s->params.timings.tko,
		.eviction_timeout_ms = s->params.eviction_timeout_ms,
		.flags = (vote_wanted(s, in->now_ms) ? QD_EXT_VOTING : 0u) |
			 (s->stop.leaving ? QD_EXT_LEAVING : 0u) |
			 (s->elect.bidding && s->elect.bid_held ? QD_EXT_HELD_BACK : 0u) |
			 (has_registered ? 0u : QD_EXT_UNREGISTERED) |
			 (s->ranking.score_sufficient ? 0u : QD_EXT_SCORE_LOW) |
			 QD_EXT_HONORS_LEASE | (is_sole_survivor(s) ? QD_EXT_SURVIVOR_LEASE : 0u) |
			 (s->booted ? QD_EXT_BOOTED : 0u) | outage_flags(s, in) |
			 (s->starting.was_quorate ? QD_EXT_WAS_QUORATE : 0u) | s->partition.results,
		.corosync_gone_ms = proof_corosync_gone_ms(s, in->now_ms),
		.successor = s->stop.leaving ? s->stop.successor : s->partition.successor,
		.notices = notices_to_publish(s),
		.last_quorate = s->starting.to_write,
		.fence_victim = s->fenced.victim,
		/* The disk format has no value for fabric fencing. */
		.fence_result =
			s->fenced.result == QD_FENCE_FABRIC ? QD_FENCE_SUCCESS : s->fenced.result,
		.fence_wall_s = s->fenced.wall_s,
		.maintenance_order = s->maintenance.order,
		.maintenance_s = qd_maintenance_s(s, in->now_ms),
	};
	memcpy(ext->node_name, s->params.node_name, sizeof(ext->node_name));
	memcpy(ext->version, version, sizeof(ext->version));
	ext->flags |= fencing_input_flags(in) | turn_flags(s, in) | methods_flags(s);
	ext->flags |= s->fence_first.nodes | s->fence_first.unfenceable ? QD_EXT_FENCES_FIRST : 0u;
	ext->flags |= s->params.rejoins ? QD_EXT_REJOINS : 0u;
}

/* A test message normally returns within milliseconds. Reporting those would make the peers keep each
 * other testing. */
static bool test_is_overdue(const struct qd_state *s, uint64_t now_ms)
{
	return s->cs.test_sent_ms &&
	       now_ms >= s->cs.test_sent_ms + s->params.timings.interval_ms / 2;
}

static uint16_t block_flags(const struct qd_state *s, uint64_t now_ms)
{
	const uint64_t uptime_s = s->first_start_ms ? (now_ms - s->first_start_ms) / 1000 + 1 : 0;

	return (uint16_t)((test_is_overdue(s, now_ms) ? QD_BLOCK_TEST_PENDING : 0) |
			  (s->means.has_cib ? QD_BLOCK_POLLS : 0) |
			  s->partition.promoted * QD_BLOCK_PROMOTED_UNIT |
			  (uptime_s < QD_BLOCK_UPTIME ? uptime_s : QD_BLOCK_UPTIME));
}

void own_write(struct qd_state *s, const struct qd_input *in, struct qd_actions *out)
{
	bool scored = s->params.heuristic_count > 0;
	struct qd_action *a;
	struct qd_block *b;

	/* The shutdown record is the last block, unless the quorum has dropped since it was
	 * written. */
	if (qd_shutdown_recorded(s) && !qd_guard_quorum_reduced(&s->guard, &s->params))
		return;
	a = action_add(out, QD_ACT_WRITE);
	b = &a->block;
	*b = (struct qd_block){
		.node_id = s->params.node_id,
		.writer_id = s->params.node_id,
		.wall_s = in->wall_s,
		.state = s->stop.leaving ? QD_STATE_NONE : s->role,
		.flags = block_flags(s, in->now_ms),
		/* Like CMAN, record a score of 0/0 if there are no heuristics. */
		.score = (uint16_t)(scored ? s->ranking.score : 0),
		.score_max = (uint16_t)(scored ? s->ranking.score_max : 0),
		.incarnation = s->self.incarnation,
		.online = s->stop.leaving ? 0 : s->up | qd_bit(s->params.node_id),
		.quorate_set =
			s->role == QD_STATE_MASTER && !s->stop.leaving ? s->elect.quorate_set : 0,
		.has_ext = true,
	};
	if (!s->stop.leaving)
		own_message(s, b);
	own_ext(s, in, &b->ext);
	a->node = s->params.node_id;
	s->own.block = *b;
	notices_submitted(s);
	survivor_write_started(s, in->now_ms);
	s->own.completed = false;
	s->own.defeated = 0;
	s->cycle.write_in_flight = true;
}
