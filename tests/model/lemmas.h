/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Lemmas about the events that guard.pml leaves out. This file is a part of lockstep.c.
 *
 * Such an event is applied to a copy of the guard, in the states that Spin visits, and the copy is
 * then discarded. A lemma states what the rules demand of the result, in terms of the model's state.
 * Most of them have two halves: what safety requires, and what the guard must not refuse or kill.
 */

#define CALLS_WITH_ALL_LEMMAS 5000

#define NEXT ((now.i + 1) % NODES) /* the index of a peer */

/* Return a copy of the current node's guard. It is valid until the next call. */
static struct qd_guard *guard_copy(void)
{
	static struct qd_guard copy;

	return memcpy(&copy, GUARD, offsetof(struct qd_guard, peer[NODES]));
}

static unsigned decide_on(struct qd_guard *guard, enum qd_guard_wish wish, uint64_t now_ms)
{
	const struct qd_guard_request request = { .wish = wish, .good_until_ms = UINT64_MAX };

	return verdict_of(guard, qd_guard_decide(guard, PARAMS, &request, now_ms));
}

static void observe(struct qd_guard *guard, const struct qd_corosync *cs, uint64_t now_ms)
{
	qd_guard_observe_corosync(guard, PARAMS, cs, now_ms);
}

/* Return a disk on which only one slot is readable. It is valid until the next call. */
static const struct qd_slot *slots_with(int index, const struct qd_slot *slot)
{
	static struct qd_slot slots[QD_NODE_MAX];

	for (int other = 0; other < NODES; other++)
		slots[other].result = QD_SLOT_CORRUPT;
	slots[index] = *slot;
	return slots;
}

static void read_one(struct qd_guard *guard, int index, const struct qd_slot *slot, uint64_t now_ms)
{
	qd_guard_observe_read(guard, PARAMS, slots_with(index, slot), PARAMS->nodes, now_ms,
			      now_ms);
}

/* Let the guard read the block that was submitted last. */
static void last_write_read(struct qd_guard *guard, uint64_t now_ms)
{
	struct qd_slot slot;

	slot_build(&SPEC.write, (struct version){ NODE.incarnation, NODE.write_seq }, &slot);
	read_one(guard, now.i, &slot, now_ms);
}

/* Build the first block of a new incarnation, with the usual quorum. */
static void new_block_build(unsigned mark, struct qd_slot *slot)
{
	const struct Block block = { .mark = mark, .quorum = 3 };

	slot_build(&block, (struct version){ OTHER_INCARNATION, 1 }, slot);
}

/* ---- The connection to corosync ---- */

/* A lost connection ends the grant but releases nothing, because corosync may still be running.
 * Without a membership, the guard neither votes nor accuses a peer. */
static void expect_disconnected(struct qd_corosync cs)
{
	struct qd_guard *guard = guard_copy();
	struct qd_params few_votes = *PARAMS;

	cs.connected = false;
	cs.disconnect_count = NODE.cs.disconnect_count + 1;
	few_votes.votes = VOTES(1);
	observe(guard, &cs, NODE.now_ms);
	EXPECT(counted_of(guard), SPEC.counted);
	EXPECT(qd_guard_granted(guard, NODE.now_ms), false);
	EXPECT(qd_guard_quorum_mismatch(guard, PARAMS), 0);
	EXPECT(qd_guard_restart_blocker(guard, &few_votes, NODE.now_ms), 0);
	EXPECT(qd_guard_vote_outlives_daemon(guard, PARAMS), false);
	EXPECT(decide_on(guard, QD_GUARD_WITHDRAW, NODE.now_ms), LEAVE);
}

/* Whatever else a snapshot without a connection contains, it proves nothing. */
static void lemma_lost_connection(void)
{
	struct qd_corosync leftovers = GUARD->cs;

	leftovers.vote_in_flight = leftovers.polled_quorate = false;
	expect_disconnected((struct qd_corosync){ 0 });
	expect_disconnected(leftovers);
}

/* No vote passes before a new connection has reported a membership. This node is not outside its own
 * partition meanwhile, even if a peer lists it as a member. */
static void lemma_no_membership(void)
{
	const struct qd_corosync cs = { .connected = true,
					.disconnect_count = NODE.cs.disconnect_count + 1 };
	struct qd_guard *guard = guard_copy();
	struct qd_slot slot;

	observe(guard, &cs, NODE.now_ms);
	EXPECT(decide_on(guard, QD_GUARD_WITHDRAW, NODE.now_ms), LEAVE);
	new_block_build(NO_MARK, &slot);
	slot.block.ext.members = PARAMS->nodes;
	read_one(guard, NEXT, &slot, NODE.now_ms);
	EXPECT(qd_guard_quorum_mismatch(guard, PARAMS) == NEXT + 1u, false);
}

/* A reconnection between two steps ends the grant too, even if the ring ID is the same. */
static void lemma_quick_reconnection(void)
{
	struct qd_guard *guard = guard_copy();
	struct qd_corosync cs = guard->cs;

	cs.disconnect_count++;
	observe(guard, &cs, NODE.now_ms);
	EXPECT(qd_guard_granted(guard, NODE.now_ms), false);
}

/* While corosync's quorum is unknown, a quorate view may depend on the vote. A smaller configured
 * quorum is then no reason for a kill, because nothing shows that corosync uses it. */
static void lemma_unknown_quorum(void)
{
	struct qd_guard *guard = guard_copy();
	struct qd_corosync cs = guard->cs;
	struct qd_params without_disk = *PARAMS;

	cs.quorum = 0;
	cs.polled_quorate = true;
	cs.vote_in_flight = cs.cast_in_flight = false;
	without_disk.expected = VOTES(NODES);
	observe(guard, &cs, NODE.now_ms);
	EXPECT(counted_of(guard), SPEC.counted);
	if (!cs.stalled)
		EXPECT(qd_guard_vote_outlives_daemon(guard, &without_disk), false);
}

/* Members that are not configured here add votes neither to this partition nor to another one. */
static void lemma_unconfigured_members(void)
{
	const qd_mask added = qd_bit(5) | qd_bit(6) | qd_bit(7) | qd_bit(8);
	struct qd_guard *guard = guard_copy();
	struct qd_corosync cs = guard->cs;
	struct qd_slot slot;

	cs.members |= added;
	cs.view |= added;
	observe(guard, &cs, NODE.now_ms);
	EXPECT(qd_guard_quorate_by_device(guard, PARAMS), view_needs_disk());
	new_block_build(NO_MARK, &slot);
	slot.block.ext.members = added;
	read_one(guard, NEXT, &slot, NODE.now_ms);
	EXPECT(qd_guard_quorum_mismatch(guard, PARAMS) == NEXT + 1u, false);
}

/* A peer outside the membership may reach its quorum together with nodes that only it has in its
 * configuration, even if they have never been its members. */
static void lemma_peer_with_more_nodes(void)
{
	struct qd_guard *guard = guard_copy();
	struct qd_slot slot;

	if (qd_has(ids_of(SPEC_CS.members), NEXT + 1u))
		return;
	new_block_build(NO_MARK, &slot);
	slot.block.ext.nodes = qd_nodes_up_to(NODES + VOTES(2));
	read_one(guard, NEXT, &slot, NODE.now_ms);
	EXPECT(qd_guard_quorum_mismatch(guard, PARAMS) != 0, true);
}

/* ---- Casts that corosync has executed late ---- */

/* Report whether the cast in flight is late, and return the verdict, some intervals from now. */
static unsigned late_step(struct qd_guard *guard, bool late, enum qd_guard_wish wish,
			  unsigned intervals)
{
	const uint64_t now_ms = NODE.now_ms + intervals * PARAMS->timings.interval_ms;
	struct qd_corosync cs = guard->cs;

	cs.late_cast_in_flight = late;
	observe(guard, &cs, now_ms);
	return decide_on(guard, wish, now_ms);
}

/* Return a copy of the guard that has just learned that its cast in flight is late. */
static struct qd_guard *guard_with_late_cast(void)
{
	struct qd_guard *guard = guard_copy();

	EXPECT(late_step(guard, true, QD_GUARD_LEAVE_UNCHANGED, 0), LEAVE);
	return guard;
}

/* A late cast that stays in flight for two intervals in which it could have been delivered is followed
 * by a withdrawal, whatever the wish, and by another one in each interval. A delivery ends that. */
static void lemma_late_cast(void)
{
	const bool flows = !SPEC_CS.syncing && !SPEC_CS.stalled;
	struct qd_guard *guard;

	if (SPEC_CS.casts != OWN || SPEC_CS.stale || now.veto)
		return;
	guard = guard_with_late_cast();
	EXPECT(late_step(guard, true, QD_GUARD_LEAVE_UNCHANGED, 2), flows ? WITHDRAW : LEAVE);
	if (!flows)
		return;
	EXPECT(late_step(guard, true, QD_GUARD_CAST, 2), LEAVE);
	EXPECT(guard->wake_ms, NODE.now_ms + 3 * PARAMS->timings.interval_ms);
	EXPECT(late_step(guard, true, QD_GUARD_CAST, 3), WITHDRAW);

	guard = guard_with_late_cast();
	EXPECT(guard->wake_ms, NODE.now_ms + 2 * PARAMS->timings.interval_ms);
	EXPECT(late_step(guard, false, QD_GUARD_LEAVE_UNCHANGED, 2), LEAVE);
	EXPECT(late_step(guard, true, QD_GUARD_LEAVE_UNCHANGED, 3), LEAVE);
}

/* A cast with a grant passes within those two intervals, but does not prolong them. */
static void lemma_late_cast_renewed(void)
{
	struct qd_guard *guard;

	if (SPEC_CS.casts != OWN || SPEC_CS.syncing || SPEC_CS.stalled)
		return;
	if (barred || !SPEC.given || !SPEC.grant_left)
		return;
	guard = guard_with_late_cast();
	EXPECT(late_step(guard, true, QD_GUARD_CAST, 1), CAST);
	guard->vote.sent_ms++;
	EXPECT(late_step(guard, true, QD_GUARD_CAST, 2), WITHDRAW);
}

/* ---- The end of the daemon ---- */

/* A daemon must not exit while corosync could keep its vote: if corosync cannot take a withdrawal, if
 * a cast is in flight, or if the view needs the disk and either a message or a smaller quorum is yet
 * to arrive. Without one of these causes, and without a mark, it may exit. */
static void lemma_exit(void)
{
	const struct Corosync *cs = &SPEC_CS;
	const bool outlives = qd_guard_vote_outlives_daemon(GUARD, PARAMS);
	const bool unsettled = cs->in_flight || cs->quorum < SPEC.recorded_quorum;

	if (!SPEC.inherited || SPEC.counted == NO_MARK)
		EXPECT(outlives, false);
	else if (cs->stalled || (cs->casts | cs->stale) & OWN)
		EXPECT(outlives, true);
	else
		EXPECT(outlives, view_needs_disk() && unsettled);
}

/* ---- Outage mode ---- */

/* A grant from outage mode replaces the one from the disk, and overrides nothing else. The cast is
 * good for one interval, or for as long as the other grant. Corosync may then count it for
 * vote_lifetime, whatever is read later. outage.pml covers how a node becomes ready. */
static void lemma_outage_grant(void)
{
	const uint64_t until_ms = NODE.now_ms + PARAMS->timings.interval_ms;
	struct qd_guard *guard = guard_copy();
	bool casts;

	if (SPEC_CS.stalled || now.veto || qd_count(ids_of(SPEC_CS.members)) < 2)
		return;
	if (!SPEC.inherited || HAS(fresh_disk))
		return;
	guard->outage.allowed = guard->outage.ready = true;
	casts = decide_on(guard, QD_GUARD_CAST, NODE.now_ms) == CAST;
	EXPECT(casts, !barred);
	if (!casts)
		return;
	EXPECT(guard->vote.good_until_ms >= until_ms, true);
	if (SPEC.given && SPEC.grant_left)
		EXPECT(ticks_until(guard->vote.good_until_ms + 1) >= SPEC.grant_left, true);
	else
		EXPECT(guard->vote.good_until_ms, until_ms);
	EXPECT(ticks_until(guard->slot.mark_until_ms) >= SPEC.mark_left, true);
	if (SPEC.completed)
		last_write_read(guard, NODE.now_ms);
	EXPECT(guard->slot.mark_until_ms >= until_ms + qd_vote_lifetime_ms(PARAMS), true);
}

/* ---- Blocks and peers ---- */

/* Peers do not restart their wait for a block that repeats a sequence number, so such a block must
 * not extend the deadlines. */
static void lemma_repeated_block(void)
{
	struct qd_block block = { .incarnation = NODE.incarnation,
				  .has_ext = true,
				  .ext.heartbeat_seq = NODE.write_seq };
	const uint64_t later_ms = NODE.now_ms + TICK_MS;
	struct qd_guard *guard = guard_copy();

	if (!SPEC.completed)
		return;
	last_write_read(guard, NODE.now_ms);
	qd_guard_stamp(guard, PARAMS, &block, later_ms);
	qd_guard_observe_write(guard);
	last_write_read(guard, later_ms);
	EXPECT(ticks_until(guard->grant.until_ms) <= SPEC.write_grant, true);
	EXPECT(ticks_until(guard->slot.mark_until_ms) <= SPEC.write_mark ||
		       ticks_until(guard->slot.mark_until_ms) <= SPEC.mark_left,
	       true);
}

/* A smaller quorum is advertised as soon as it is configured, because corosync may reload at any
 * time. */
static void lemma_configured_quorum(void)
{
	struct qd_params without_disk = *PARAMS;

	without_disk.expected = VOTES(NODES);
	EXPECT(qd_guard_advertised_quorum(GUARD, &without_disk), VOTES(2));
}

/* The guard asks for all slots in its first read, and whenever a read could bring a grant. */
static void lemma_read_extent(void)
{
	const bool announced =
		SPEC.write.mark != NO_MARK && !(SPEC.write.mark & ~ids_of(SPEC_CS.members));
	const bool all = qd_guard_needs_all_slots(GUARD, PARAMS, NODE.now_ms);

	if (!SPEC.inherited)
		EXPECT(all, true);
	else if (SPEC.given && SPEC.grant_left)
		EXPECT(all, false);
	else if (SPEC.completed)
		EXPECT(all, announced);
}

/* Before the first read, every peer outside the membership may have a mark. */
static void lemma_unread_peers(void)
{
	if (!SPEC.inherited && !SPEC.peer[NEXT].fenced)
		EXPECT(qd_has(qd_guard_conflicting_nodes(GUARD, PARAMS), NEXT + 1u),
		       !qd_has(ids_of(SPEC_CS.members), NEXT + 1u));
}

/* A read that does not cover all slots brings no grant. Call this before the real read of `slots`. */
static void lemma_partial_read(const struct qd_slot *slots)
{
	struct qd_guard *guard = guard_copy();

	if (guard->grant.given)
		return;
	qd_guard_observe_read(guard, PARAMS, slots, 0, NODE.read_start_ms, NODE.now_ms);
	EXPECT(guard->grant.given, false);
}

/* Let the guard read the slot of a peer that is missing from `local`. Return true if it conflicts. */
static bool unconfigured_read(struct qd_guard *guard, const struct qd_params *local,
			      const struct qd_slot *slot, qd_mask disk_slots)
{
	qd_guard_observe_read(guard, local, slots_with(NEXT, slot), disk_slots, NODE.now_ms,
			      NODE.now_ms);
	return qd_has(qd_guard_conflicting_nodes(guard, local), NEXT + 1u);
}

/* The mark of a node that is not configured here conflicts until a read of its slot shows that the
 * mark is gone, and the guard asks for such reads. Damage to that slot neither hides a mark nor
 * creates one. */
static void lemma_unconfigured_peer(void)
{
	const struct qd_slot corrupt = { .result = QD_SLOT_CORRUPT };
	struct qd_guard *guard = guard_copy();
	struct qd_params local = *PARAMS;
	struct qd_slot marked, unmarked;

	if (!SPEC.inherited || qd_has(ids_of(SPEC_CS.members), NEXT + 1u))
		return;
	local.nodes &= ~qd_bit(NEXT + 1u);
	new_block_build(1u << NEXT, &marked);
	new_block_build(NO_MARK, &unmarked);
	unmarked.block.ext.heartbeat_seq++;
	EXPECT(unconfigured_read(guard, &local, &marked, PARAMS->nodes), true);
	EXPECT(qd_guard_needs_all_slots(guard, &local, NODE.now_ms),
	       !(SPEC.given && SPEC.grant_left));
	EXPECT(unconfigured_read(guard, &local, &unmarked, 0), true);
	EXPECT(unconfigured_read(guard, &local, &corrupt, PARAMS->nodes), true);
	EXPECT(unconfigured_read(guard, &local, &unmarked, PARAMS->nodes), false);
	EXPECT(unconfigured_read(guard, &local, &corrupt, PARAMS->nodes), false);
}

/* The last mark of a removed node does not conflict if it lists a member, even a restarted one.
 * Neither does a mark in a slot that reads of the whole disk have stopped covering. */
static void lemma_removed_peer(void)
{
	struct qd_guard *guard = guard_copy();
	struct qd_params local = *PARAMS;
	struct qd_slot slot;

	if (!SPEC.inherited || qd_has(ids_of(SPEC_CS.members), NEXT + 1u))
		return;
	local.nodes &= ~qd_bit(NEXT + 1u);
	new_block_build(1u << NEXT, &slot);
	for_each_node (member, ids_of(SPEC_CS.members)) {
		slot.block.ext.view = qd_bit(NEXT + 1u) | qd_bit(member);
		slot.block.ext.heartbeat_seq++;
		EXPECT(unconfigured_read(guard, &local, &slot, PARAMS->nodes), false);
	}
	slot.block.ext.view = qd_bit(NEXT + 1u);
	slot.block.ext.heartbeat_seq++;
	EXPECT(unconfigured_read(guard, &local, &slot, PARAMS->nodes), true);
	EXPECT(unconfigured_read(guard, &local, &slot, local.nodes), false);
}

/* A peer's longer timings extend the wait for that peer, the longest wait, and the wait for a slot
 * that has become unreadable, but no other. */
static void lemma_slow_peer(void)
{
	const uint32_t other_id = (NEXT + 1u) % NODES + 1, lifetime_ms = 10 * TICK_MS;
	struct qd_guard *guard = guard_copy();
	struct qd_slot slot;

	new_block_build(NO_MARK, &slot);
	slot.block.ext.vote_lifetime_ms = lifetime_ms;
	read_one(guard, NEXT, &slot, NODE.now_ms);
	EXPECT(qd_guard_expiry_wait_ms(guard, PARAMS, NEXT + 1u) > lifetime_ms, true);
	EXPECT(qd_guard_expiry_wait_ms(guard, PARAMS, 0) > lifetime_ms, true);
	EXPECT(qd_guard_expiry_wait_ms(guard, PARAMS, other_id), qd_vote_expiry_wait_ms(PARAMS));
	if (SPEC.peer[other_id - 1].readable)
		EXPECT(qd_guard_mark_expiry_ms(guard, PARAMS, other_id) > NODE.now_ms + lifetime_ms,
		       true);
}

/* The fencing of a node that runs CMAN ends when that node has booted. */
static void lemma_cman_boots(void)
{
	const struct qd_slot corrupt = { .result = QD_SLOT_CORRUPT };
	struct qd_guard *guard = guard_copy();
	struct qd_slot slot;

	if (!NODE.has_read || NODE.evidence != C_RUNS_CMAN)
		return;
	qd_guard_observe_fencing(guard, PARAMS, C + 1, true, guard->peer[C].incarnation);
	slot_make_plain(&slot, QD_STATE_RUN, OTHER_INCARNATION);
	read_one(guard, C, &slot, NODE.now_ms);
	read_one(guard, C, &corrupt, NODE.now_ms);
	EXPECT(qd_guard_mark_conflicts(guard, PARAMS, C + 1), true);
}

/* Report that the peers without features, which have no marks, are fenced. */
static void passive_peers_fence(struct qd_guard *guard)
{
	for (uint32_t index = 0; index < NODES; index++) {
		if (index != now.i)
			qd_guard_observe_fencing(guard, PARAMS, index + 1,
						 !features[index] || SPEC.peer[index].fenced,
						 guard->peer[index].incarnation);
	}
}

/* Only a read or a new fencing result brings a grant. A power-off or a repeated result does not. */
static void lemma_repeated_fencing(void)
{
	struct qd_guard *guard = guard_copy();
	bool granted;

	passive_peers_fence(guard);
	granted = qd_guard_granted(guard, NODE.now_ms);
	for_each_node (id, PARAMS->nodes & ~qd_bit(PARAMS->node_id))
		qd_guard_observe_power_off(guard, id);
	passive_peers_fence(guard);
	EXPECT(qd_guard_granted(guard, NODE.now_ms), granted);
}

/* Check the lemmas. Corosync must be running, and the guard must have nothing left to do. Except in
 * a soak run, a long search checks only one lemma per call, which keeps it fast. */
static void lemmas_check(void)
{
	static void (*const lemmas[])(void) = {
		lemma_lost_connection,
		lemma_no_membership,
		lemma_quick_reconnection,
		lemma_unknown_quorum,
		lemma_unconfigured_members,
		lemma_peer_with_more_nodes,
		lemma_late_cast,
		lemma_late_cast_renewed,
		lemma_exit,
		lemma_outage_grant,
		lemma_repeated_block,
		lemma_configured_quorum,
		lemma_read_extent,
		lemma_unread_peers,
		lemma_unconfigured_peer,
		lemma_removed_peer,
		lemma_slow_peer,
		lemma_cman_boots,
		lemma_repeated_fencing,
	};
	const size_t count = sizeof(lemmas) / sizeof(lemmas[0]);
	static size_t calls;

	if (++calls > CALLS_WITH_ALL_LEMMAS && !readtrail && !soaks) {
		lemmas[calls % count]();
		return;
	}
	for (size_t index = 0; index < count; index++)
		lemmas[index]();
}
