/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The concrete forms of the model's inputs. This file is a part of lockstep.c.
 *
 * One input of the model stands for several inputs of the code. An unreadable slot, for example, may
 * be corrupt, torn, or overwritten by CMAN. Each function below takes the ordinary form of an input
 * and may replace it with another one that, by the guard's rules, means the same. The model does not
 * know which form was drawn, so the code must treat all of them alike.
 */

/* ---- Slots ---- */

static void slot_make_plain(struct qd_slot *slot, enum qd_node_state state, uint64_t incarnation)
{
	*slot = (struct qd_slot){ .result = QD_SLOT_OK,
				  .block = { .state = state, .incarnation = incarnation } };
}

/* A slot that hides how the previous daemon has voted. */
static void form_of_unknown_predecessor(struct qd_slot *slot)
{
	struct qd_status_ext *ext = &slot->block.ext;

	switch (FORM(5)) {
	case 0:
		slot->result = QD_SLOT_CORRUPT;
		break;
	case 1: /* torn, or written by CMAN */
		slot_make_plain(slot, QD_STATE_RUN, slot->block.incarnation);
		break;
	case 2: /* never used */
		slot_make_plain(slot, QD_STATE_NONE, 0);
		break;
	case 3: /* the same, with the extension of an earlier use */
		slot->block.incarnation = 0;
		break;
	default: /* that daemon was ready for outage mode, so the mark means nothing */
		ext->flags = QD_EXT_OUTAGE_MODE | QD_EXT_COROSYNC_RESTARTED |
			     (FORM(2) ? QD_EXT_VOTING : 0);
		ext->view = PARAMS->nodes;
		ext->quorum = 0;
	}
}

/* The node's own slot does not confirm its last write. */
static void form_of_unreadable_own_slot(struct qd_slot *slot)
{
	switch (FORM(5)) {
	case 0:
		slot->result = QD_SLOT_CORRUPT;
		break;
	case 1: /* torn */
		slot_make_plain(slot, QD_STATE_RUN, slot->block.incarnation);
		break;
	case 2:
		slot->block.state = QD_STATE_EVICTED;
		break;
	case 3: /* written by a second daemon with this node ID */
		slot->block.incarnation += OTHER_INCARNATION;
		break;
	default: /* a stale read */
		slot->block.ext.heartbeat_seq--;
	}
}

/* A block without an extension may be torn. It is believed only if it is CMAN's eviction notice and
 * the previous read has found no extension either. */
static void form_of_unreadable_peer(int index, struct qd_slot *slot)
{
	const struct seen *seen = &NODE.seen[index];
	const unsigned form = seen->block ? FORM(3) : 0;

	if (form == 1)
		slot_make_plain(slot, QD_STATE_RUN, slot->block.incarnation);
	else if (form == 2 && !seen->plain)
		slot_make_plain(slot, QD_STATE_EVICTED, OTHER_INCARNATION);
	else
		slot->result = QD_SLOT_CORRUPT;
}

/* Neither CMAN's eviction notice nor an older block replaces the block that has been read. */
static void form_of_unchanged_peer(int index, struct qd_slot *slot)
{
	if (FORM(2))
		return;
	if (NODE.seen[index].plain) {
		slot_make_plain(slot, QD_STATE_EVICTED, OTHER_INCARNATION);
		return;
	}
	slot->block.ext.heartbeat_seq--;
	slot->block.ext.flags ^= QD_EXT_VOTING;
}

static void form_of_new_block(int index, struct qd_block *block)
{
	struct qd_status_ext *ext = &block->ext;

	/* A notice in another slot evicts the peer, which does not end its mark. */
	if (FORM(4) == 0)
		block->state = QD_STATE_EVICTED;

	/* The peer has one more member, which is not configured here, and needs one more vote. */
	if (FORM(2)) {
		ext->members |= qd_bit(NODES + 1);
		ext->quorum++;
	}

	/* The local timings apply if the advertised ones are absurd. */
	NODE.seen[index].absurd = FORM(4) == 0;
	if (NODE.seen[index].absurd)
		ext->interval_ms = ext->vote_lifetime_ms = UINT32_MAX;
}

/* The longer timings apply, so the local ones may be shorter if all peers advertise the model's. */
static void form_of_timings(struct qd_params *local)
{
	for (int index = 0; index < NODES; index++) {
		const struct seen *seen = &NODE.seen[index];

		if (index != now.i && features[index] && (!seen->block || seen->absurd))
			return;
	}
	if (FORM(2)) {
		local->timings.interval_ms--;
		local->token_ms--;
	}
}

/* A read that takes no time needs to cover all slots only if the guard asks for that. */
static qd_mask form_of_read_extent(void)
{
	if (HAS(slow_reads) || qd_guard_needs_all_slots(GUARD, PARAMS, NODE.now_ms))
		return PARAMS->nodes;
	return FORM(2) ? PARAMS->nodes : 0;
}

/* ---- The evidence that the cluster uses the disk ---- */

/* Choose the evidence for a daemon's first read. C's slot can take another form only if C never
 * becomes a member. */
static enum evidence evidence_draw(unsigned unreadable)
{
	/* The first three do not depend on the other two slots. */
	static const enum evidence choices[] = { PEER_FLAGS, C_RUNS_CMAN,      C_IS_EVICTED,
						 OWN_FLAG,   ALL_HAVE_WRITTEN, C_IS_FENCED };

	if (HAS(fresh_disk))
		return NO_EVIDENCE;
	if (!c_stays_outside)
		return PEER_FLAGS;
	return choices[FORM(unreadable ? 3 : 6)];
}

/* Remove all evidence from the slots except for the chosen one. */
static void form_of_evidence(struct qd_slot *slots)
{
	for (int index = 0; index < NODES; index++) {
		if (NODE.evidence != (index == now.i ? OWN_FLAG : PEER_FLAGS))
			slots[index].block.ext.flags &= ~(uint32_t)QD_EXT_IN_USE;
	}
	if (NODE.evidence == C_RUNS_CMAN)
		slot_make_plain(&slots[C], QD_STATE_RUN, 1);
	else if (NODE.evidence == C_IS_EVICTED)
		slot_make_plain(&slots[C], QD_STATE_EVICTED, 1);
	else if (NODE.evidence != PEER_FLAGS && NODE.evidence != ALL_HAVE_WRITTEN)
		slot_make_plain(&slots[C], QD_STATE_NONE, 0);
}

/* ---- The start of a daemon ---- */

/* The proof that corosync has kept running may come from the caller instead of the slot. */
static void form_of_same_corosync(void)
{
	if (!SPEC.same_corosync || now.disk[now.i].restarted || HAS(bad_slots) || FORM(2))
		return;
	qd_guard_set_past_ring(GUARD, NODE.cs.ring);
	NODE.past_ring_is_set = true;
}

/* A fencing result that is retracted before the first read leaves no trace. */
static void form_of_no_fencing_at_start(void)
{
	const qd_mask peers = FORM(2) ? PARAMS->nodes & ~qd_bit(PARAMS->node_id) : 0;

	for_each_node (id, peers)
		qd_guard_observe_fencing(GUARD, PARAMS, id, true, 0);
	for_each_node (id, peers)
		qd_guard_observe_fencing(GUARD, PARAMS, id, false, 0);
}

/* ---- Corosync and the request ---- */

/* Report that a peer is not fenced, or that another of its incarnations is. */
static void form_of_no_fencing(void)
{
	const bool other = FORM(2);

	for (uint32_t index = 0; index < NODES; index++) {
		if (index == now.i || !features[index] || SPEC.peer[index].fenced)
			continue;
		qd_guard_observe_fencing(GUARD, PARAMS, index + 1, other,
					 GUARD->peer[index].incarnation +
						 other * OTHER_INCARNATION);
	}
}

/* Corosync has answered the last withdrawal, but has not accepted it for this membership. */
static void form_of_pending_withdrawal(struct qd_corosync *cs)
{
	const bool pending = cs->polled_seq != GUARD->vote.seq;
	const unsigned form = pending && !GUARD->vote.cast ? FORM(6) : 0;

	if (form < 3)
		return;
	cs->polled_seq = GUARD->vote.seq;
	cs->polled_accepted = form != 3;
	cs->polled_cast = form == 4;
	cs->polled_ring = form == 5 ? other_ring : cs->ring;
	cs->polled_quorate = true;
}

static void form_of_stale_cast(struct qd_corosync *cs)
{
	/* The previous daemon cannot have left a cast behind if no vote may count. */
	if (SPEC.counted == NO_MARK && FORM(2))
		cs->stale_cast_inherited = true;
}

/* The model has one veto, and the code has two. */
static void form_of_veto(struct qd_guard_request *request)
{
	request->forbidden = now.veto && FORM(2);
	NODE.cs.other_disk = now.veto && !request->forbidden;
}

static void form_of_wish(struct qd_guard_request *request)
{
	/* Unregistering the device ends the sync phase just as a withdrawal does. */
	if (now.wish == WITHDRAW && verdict == KILL && FORM(2)) {
		request->wish = QD_GUARD_LEAVE_UNCHANGED;
		request->unregisters = true;
	}

	/* The protocol's own deadline for a cast may fall earlier into the grant's last tick. */
	if (verdict == CAST && FORM(4) == 0)
		request->good_until_ms = NODE.now_ms + (SPEC.grant_left - 1u) * TICK_MS;
}

/* If neither this node nor its member C has restarted, the disk needs to add only one node's votes. */
static void form_of_disk_votes(struct qd_params *local)
{
	if (!SPEC.young && !features[C] && SPEC_CS.members >> C & 1 && FORM(2))
		local->votes = VOTES(1);
}
