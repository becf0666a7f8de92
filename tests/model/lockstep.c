/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Run the guard's C code in lock step with its specification, guard.pml.
 *
 * This file includes the verifier that Spin generates, whose variable `now` is the model's state.
 * Whenever the model's guard takes a step, the model calls one of the functions below. That
 * function gives the same input to the C code and compares the results: the block, the verdict, the
 * grant, the counted views and the deadlines. Any difference fails the run, so the code may be
 * neither more nor less permissive than the model.
 *
 * The model is more abstract than the code. forms.h therefore presents each of its inputs in several
 * concrete forms, and lemmas.h checks the events that it lacks.
 *
 * verifier.h describes how the configuration is selected. These variables are used in addition:
 *   MODEL_SOAK     if this is set, every lemma is checked in every state
 *   MODEL_FORMS    if this is set, the replay of a counterexample shows the forms that are drawn
 */
#include <stddef.h>

#include "qd_guard.h"

#define NODES 3

/* What shows a daemon that the cluster uses the disk. C's slot is unused unless it is the evidence. */
enum evidence {
	NO_EVIDENCE,
	OWN_FLAG,
	PEER_FLAGS,
	ALL_HAVE_WRITTEN,
	C_RUNS_CMAN,
	C_IS_EVICTED,
	C_IS_FENCED
};

/* Everything about one node that the model does not have. */
struct node {
	uint64_t now_ms;
	struct qd_corosync cs;		 /* only the fields that the model lacks are kept here */
	uint64_t incarnation, write_seq; /* of the block submitted last */
	struct version {
		uint64_t incarnation, seq;
	} slot, read[NODES]; /* what the node's slot holds, and what its last read has found */
	struct version late; /* its last write that has failed without landing */
	struct seen {
		bool block;  /* this daemon has read a block of the peer */
		bool absurd; /* the newest one advertises absurd timings */
		bool plain;  /* the last read found a block without an extension */
	} seen[NODES];
	bool has_read, past_ring_is_set;
	enum evidence evidence;
	uint64_t read_start_ms;
	bool ticked;	       /* only time has passed since the last decision */
	struct qd_guard guard; /* must be last, because the unused peers are not saved */
};

#define NODE_BYTES offsetof(struct node, guard.peer[NODES])

static void lockstep_configure(void), lockstep_daemon_starts(void), lockstep_daemon_hangs(void),
	lockstep_corosync_exits(void), lockstep_new_ring(int index), lockstep_poll(void),
	lockstep_stamp(bool wanted), lockstep_write_ends(void), lockstep_late_write_lands(void),
	lockstep_read_begins(void), lockstep_read_ends(void), lockstep_fenced(void),
	lockstep_tick(void), lockstep_resumes(unsigned ticks), lockstep_observe(void),
	lockstep_decide(void);

#include "features.inc"
#include "verifier.h"

/* The model's constants. */
enum { NO_MARK = 15, LEAVE = 0, CAST = 1, WITHDRAW = 2, KILL = 3, OWN = 1, INHERITED = 2 };
enum { C = 2 }; /* the index of the third node */

/* The current node: its part of the model's state, and of the state in this file. */
#define SPEC	     (now.guards[now.i])
#define SPEC_CS	     (now.corosyncs[now.i])
#define PARAMS	     (&params[now.i])
#define HAS(feature) (features[now.i] >> FEATURE_##feature & 1)

#define TICK_MS 1000u

/* One vote of the model is two in the code, so that a count of nodes cannot pass for their votes. */
#define VOTES(count) (2u * (count))

/* An incarnation, or a distance between two, and a ring ID that no node reaches. */
#define OTHER_INCARNATION (UINT64_C(1) << 40)
static const struct qd_ring_id other_ring = { 9, 9 };

/* With these timings, each deadline of the code falls into the tick that the model gives it. The
 * waits are only just long enough: vote_expiry_wait is 2001 ms, and 4060 ms with the lease. */
static const struct qd_params common_params = {
	.nodes = 7,
	.node_count = NODES,
	.node_votes = { VOTES(1), VOTES(1), VOTES(1) },
	.votes = VOTES(2),
	.expected = VOTES(5),
	.timings = { .interval_ms = 100, .tko = 9 },
	.device_timeout_ms = 256,
	.token_ms = 200,
	.consensus_ms = 200,
	.sync_timeout_ms = 1050,
	.lease_ms = 1950,
};

static struct qd_params params[NODES];
static bool soaks;
static bool c_stays_outside; /* C has no features, and is in no membership */

/* ---- Comparing ---- */

static uint64_t ticks_until(uint64_t at_ms)
{
	return at_ms > NODE.now_ms ? (at_ms - NODE.now_ms + TICK_MS - 1) / TICK_MS : 0;
}

static qd_mask ids_of(unsigned view)
{
	return (view | view >> NODES) & 7;
}

static unsigned counted_of(const struct qd_guard *guard)
{
	return guard->counted.any ? guard->counted.common : NO_MARK;
}

static unsigned verdict_of(const struct qd_guard *guard, enum qd_guard_verdict code_verdict)
{
	if (code_verdict == QD_GUARD_VOTE)
		return guard->vote.cast ? CAST : WITHDRAW;
	return code_verdict == QD_GUARD_NOTHING ? LEAVE : KILL;
}

static void state_compare(void)
{
	const struct qd_guard *guard = GUARD;

	EXPECT(counted_of(guard), SPEC.counted);
	EXPECT(qd_guard_voting(guard), SPEC.inherited && SPEC.counted != NO_MARK);
	EXPECT(qd_guard_granted(guard, NODE.now_ms), SPEC.given && SPEC.grant_left);
	EXPECT(guard->slot.recorded_quorum, VOTES(SPEC.recorded_quorum));
	EXPECT(guard->disk_in_use, SPEC.inherited && !HAS(fresh_disk));
	EXPECT(guard->grant.alone, SPEC.alone);
	EXPECT(ticks_until(guard->grant.until_ms), SPEC.grant_left);
	EXPECT(ticks_until(guard->slot.mark_until_ms), SPEC.mark_left);
}

/* Return true if the quorate view needs the disk, by corosync's quorum or by the one in the slot. */
static bool view_needs_disk(void)
{
	const int shown = __builtin_popcountll(ids_of(SPEC_CS.shown));

	return shown && (shown < SPEC_CS.quorum || shown < SPEC.recorded_quorum);
}

static void quorum_compare(void)
{
	EXPECT(qd_guard_quorum_reduced(GUARD, PARAMS), SPEC_CS.quorum < SPEC.recorded_quorum);
	EXPECT(qd_guard_quorate_by_device(GUARD, PARAMS), view_needs_disk());
}

/* ---- Inputs ---- */

/* Return a pseudorandom number below `count`. */
static unsigned draw(unsigned count)
{
	saved.random = saved.random * 1664525u + 1013904223u;
	return (saved.random >> 16) % count;
}

/* Choose one of `count` forms. */
static unsigned form_draw(const char *input, unsigned count)
{
	const unsigned form = draw(count);

	if (readtrail && getenv("MODEL_FORMS"))
		TRACE("draws %u in %s()", form, input);
	return form;
}

#define FORM(count) form_draw(__func__, count)

/* Convert a block of the model. lockstep_stamp() has checked that the code wrote it. */
static void slot_build(const struct Block *model, struct version version, struct qd_slot *slot)
{
	struct qd_status_ext *ext = &slot->block.ext;

	*slot = (struct qd_slot){ .result = QD_SLOT_OK };
	slot->block.state = QD_STATE_RUN;
	slot->block.has_ext = true;
	slot->block.incarnation = version.incarnation;
	ext->heartbeat_seq = version.seq;
	ext->flags = QD_EXT_IN_USE | (model->mark != NO_MARK ? QD_EXT_VOTING : 0) |
		     (model->restarted ? QD_EXT_COROSYNC_RESTARTED : 0) |
		     (model->lease ? QD_EXT_SURVIVOR_LEASE : 0);
	ext->view = model->mark != NO_MARK ? model->mark : 0;
	ext->quorum = VOTES(model->quorum);
	ext->ring = model->ring >> now.i & 1 ? NODE.cs.ring : other_ring;
	ext->interval_ms = PARAMS->timings.interval_ms;
	ext->vote_lifetime_ms = (uint32_t)qd_vote_lifetime_ms(PARAMS);
}

#include "forms.h"
#include "lemmas.h"

/* ---- Events ---- */

static void lockstep_configure(void)
{
	configuration_load();
	soaks = getenv("MODEL_SOAK");
	c_stays_outside = !features[C] && (memberships[0] | memberships[1]) < 1 << (1 << C);
	blank.mark = NO_MARK;
	for (uint32_t index = 0; index < NODES; index++) {
		params[index] = common_params;
		params[index].node_id = index + 1;
		saved.copied[index] = true;
		copies[index] = (struct node){ .now_ms = 100 * TICK_MS,
					       .cs.ring = { index + 1, 1 },
					       .incarnation = 1,
					       .slot = { 1, 1 } };
	}
}

static void lockstep_daemon_starts(void)
{
	TRACE("starts its daemon");
	qd_guard_init(GUARD, PARAMS, NODE.now_ms);
	NODE.cs = (struct qd_corosync){ .ring = NODE.cs.ring };
	NODE.incarnation++;
	NODE.write_seq = 0;
	NODE.has_read = NODE.past_ring_is_set = false;
	memset(NODE.seen, 0, sizeof(NODE.seen));
	form_of_same_corosync();
	form_of_no_fencing_at_start();
}

static void lockstep_daemon_hangs(void)
{
	TRACE("hangs, and meets no further deadline");
}

static void lockstep_corosync_exits(void)
{
	TRACE("loses its corosync");
	NODE.cs = (struct qd_corosync){ .ring = NODE.cs.ring,
					.disconnect_count = NODE.cs.disconnect_count + 1 };
}

/* Each node has its own series of ring IDs. slot_build() translates between them. */
static void lockstep_new_ring(int index)
{
	TRACE("causes membership %d on %c", now.corosyncs[index].members, 'A' + index);
	node_of(index)->cs.ring.seq++;
}

static void lockstep_poll(void)
{
	TRACE("polls corosync");
	NODE.cs.polled_seq = GUARD->vote.seq;
	NODE.cs.polled_ring = GUARD->vote.ring;
	NODE.cs.polled_accepted = qd_ring_id_equal(GUARD->vote.ring, NODE.cs.ring);
	NODE.cs.polled_cast = GUARD->vote.cast && NODE.now_ms <= GUARD->vote.good_until_ms;
	EXPECT(NODE.cs.polled_accepted, SPEC.answered);
	if (SPEC.answered)
		EXPECT(NODE.cs.polled_cast, SPEC_CS.polled == CAST);
}

static void lockstep_stamp(bool wanted)
{
	const struct Block *model = &SPEC.write;
	struct qd_block block = { .incarnation = NODE.incarnation, .has_ext = true };
	const struct qd_status_ext *ext = &block.ext;

	TRACE("submits a block: mark %d, quorum %d, restarted %d, lease %d", model->mark,
	      model->quorum, model->restarted, model->lease);
	block.ext.heartbeat_seq = ++NODE.write_seq;

	/* The guard must overwrite what the policy has put into its fields. */
	block.ext.view = 7;
	block.ext.flags = QD_EXT_COROSYNC_RESTARTED | (wanted ? QD_EXT_VOTING : 0) |
			  (model->lease ? QD_EXT_SURVIVOR_LEASE : 0);
	qd_guard_stamp(GUARD, PARAMS, &block, NODE.now_ms);
	EXPECT(ext->flags & QD_EXT_VOTING ? ext->view : NO_MARK, model->mark);
	EXPECT(ext->view, model->mark != NO_MARK ? model->mark : 0);
	EXPECT((ext->flags & QD_EXT_COROSYNC_RESTARTED) != 0, model->restarted);
	EXPECT(ext->quorum, VOTES(model->quorum));
	EXPECT(ext->members, ids_of(SPEC_CS.members));
	EXPECT(ext->nodes, PARAMS->nodes);

	/* slot_build() relies on these values. */
	EXPECT(ext->ring.seq, SPEC_CS.up ? NODE.cs.ring.seq : 0);
	EXPECT(ext->interval_ms, PARAMS->timings.interval_ms);
	EXPECT(ext->vote_lifetime_ms, qd_vote_lifetime_ms(PARAMS));
	EXPECT((ext->flags & QD_EXT_IN_USE) != 0, !HAS(fresh_disk));
}

static void lockstep_write_ends(void)
{
	TRACE("ends its write: the slot has mark %d, success %d", now.disk[now.i].mark,
	      SPEC.completed);

	/* Without slow writes, every write lands and succeeds. Otherwise bit 0 says if it has landed. */
	if (SPEC.completed || now.choice & 1)
		NODE.slot = (struct version){ NODE.incarnation, NODE.write_seq };
	else
		NODE.late = (struct version){ NODE.incarnation, NODE.write_seq };
	if (SPEC.completed)
		qd_guard_observe_write(GUARD);
}

static void lockstep_late_write_lands(void)
{
	TRACE("has its slot overwritten by a failed write with mark %d", now.disk[now.i].mark);
	NODE.slot = NODE.late;
}

static void lockstep_read_begins(void)
{
	TRACE("begins a read; unreadable slots: %d", now.choice);
	NODE.read_start_ms = NODE.now_ms;
	for (int index = 0; index < NODES; index++) {
		const uint64_t last_seq = NODE.read[index].seq;

		NODE.read[index] = node_of(index)->slot;

		/* A peer without the feature "ages" has always written a new heartbeat. */
		if (index != now.i && !(ageing >> index & 1))
			NODE.read[index].seq = last_seq + 1;
	}
}

static void own_slot_build(struct qd_slot *slot)
{
	const struct Io *io = &now.ios[now.i];
	const bool unreadable = io->unreadable >> now.i & 1;

	slot_build(&io->slot[now.i], NODE.read[now.i], slot);

	/* The first read compares the block with the ring ID at the daemon's start. */
	if (NODE.past_ring_is_set)
		slot->block.ext.flags |= QD_EXT_COROSYNC_RESTARTED;
	else if (SPEC.same_corosync)
		slot->block.ext.ring = GUARD->process.first;
	if (unreadable && !NODE.has_read)
		form_of_unknown_predecessor(slot);
	else if (unreadable)
		form_of_unreadable_own_slot(slot);
}

static void peer_slot_build(int index, struct qd_slot *slot)
{
	const struct Io *io = &now.ios[now.i];
	struct seen *seen = &NODE.seen[index];

	slot_build(&io->slot[index], NODE.read[index], slot);
	if (io->unreadable >> index & 1) {
		form_of_unreadable_peer(index, slot);
	} else if (io->changed >> index & 1) {
		form_of_new_block(index, &slot->block);
		seen->block = true;
	} else {
		form_of_unchanged_peer(index, slot);
	}
	seen->plain = slot->result == QD_SLOT_OK && !slot->block.has_ext;
	slot->digest = (uint32_t)(NODE.read[index].incarnation << 16 ^ NODE.read[index].seq);

	/* No digest has a special meaning, not even the one with which the guard starts. */
	if (!NODE.has_read && !(ageing >> index & 1))
		slot->digest = 0;
}

/* Complete the evidence that the cluster uses the disk, after a daemon's first read. */
static void evidence_complete(const struct qd_slot *slots)
{
	if (NODE.evidence == C_IS_FENCED)
		qd_guard_observe_fencing(GUARD, PARAMS, C + 1, true, 0);

	/* A block of CMAN counts from the second read. */
	if (NODE.evidence == C_RUNS_CMAN || NODE.evidence == C_IS_EVICTED) {
		EXPECT(qd_guard_mark_conflicts(GUARD, PARAMS, C + 1), true);
		qd_guard_observe_read(GUARD, PARAMS, slots, PARAMS->nodes, NODE.read_start_ms,
				      NODE.now_ms);
	}
}

static void lockstep_read_ends(void)
{
	static struct qd_slot slots[QD_NODE_MAX];
	struct qd_params local = *PARAMS;

	TRACE("ends its read: grant %d", SPEC.given);
	own_slot_build(&slots[now.i]);
	for (int index = 0; index < NODES; index++) {
		if (index != now.i)
			peer_slot_build(index, &slots[index]);
	}
	if (!NODE.has_read)
		NODE.evidence = evidence_draw(now.ios[now.i].unreadable);
	form_of_evidence(slots);
	form_of_timings(&local);
	qd_guard_keep_marks(GUARD, SPEC.keeps ? PARAMS->nodes & ~qd_bit(PARAMS->node_id) : 0);
	lemma_partial_read(slots);
	qd_guard_observe_read(GUARD, &local, slots, form_of_read_extent(), NODE.read_start_ms,
			      NODE.now_ms);
	if (!NODE.has_read)
		evidence_complete(slots);
	NODE.has_read = true;
	for_each_node (id, PARAMS->nodes & ~qd_bit(PARAMS->node_id))
		EXPECT(qd_guard_mark_conflicts(GUARD, &local, id), qd_has(blockers, id));
}

/* The current node has fenced node j. */
static void lockstep_fenced(void)
{
	TRACE("has fenced %c: grant %d", 'A' + j, SPEC.given);
	qd_guard_observe_power_off(GUARD, j + 1u);
	qd_guard_observe_fencing(GUARD, PARAMS, j + 1u, true, GUARD->peer[j].incarnation);
}

static void lockstep_tick(void)
{
	TRACE("is one tick older");
	NODE.now_ms += TICK_MS;
	NODE.ticked = true;
}

static void lockstep_resumes(unsigned ticks)
{
	TRACE("has been paused for those %u ticks", ticks);
	qd_guard_observe_pause(GUARD, PARAMS, NODE.now_ms - ticks * TICK_MS, NODE.now_ms);
}

/* Report the model's corosync to the code, as qdiskd/io/corosync/ would. */
static void lockstep_observe(void)
{
	const struct Corosync *model = &SPEC_CS;
	struct qd_corosync cs = NODE.cs;

	cs.connected = true;
	cs.stalled = model->stalled;
	cs.syncing = model->syncing;
	cs.members = ids_of(model->members);
	cs.quorate = model->shown != 0;
	cs.view = model->shown ? ids_of(model->shown) : cs.members;
	cs.quorum = VOTES(model->quorum);
	cs.polled_quorate = cs.quorate || cs.syncing || cs.polled_cast || !cs.polled_accepted;
	cs.vote_in_flight = model->in_flight;
	cs.cast_in_flight = (model->casts | model->stale) & OWN;
	cs.stale_cast = model->stale & OWN;
	cs.stale_cast_inherited = model->stale & INHERITED;
	form_of_pending_withdrawal(&cs);
	form_of_stale_cast(&cs);
	if (!model->up)
		cs = (struct qd_corosync){ .process_exited = true,
					   .disconnect_count = cs.disconnect_count };
	qd_guard_observe_corosync(GUARD, PARAMS, &cs, NODE.now_ms);
}

static void lockstep_decide(void)
{
	static const enum qd_guard_wish wishes[] = { [LEAVE] = QD_GUARD_LEAVE_UNCHANGED,
						     [CAST] = QD_GUARD_CAST,
						     [WITHDRAW] = QD_GUARD_WITHDRAW };
	struct qd_guard_request request = { .wish = wishes[now.wish], .good_until_ms = UINT64_MAX };
	struct qd_params local = *PARAMS;
	const bool woken = GUARD->wake_ms <= NODE.now_ms;
	unsigned code_verdict;

	TRACE("wish %d, verdict %d; members %d, syncing %d, quorate view %d, counted %d", now.wish,
	      verdict, SPEC_CS.members, SPEC_CS.syncing, SPEC_CS.shown, SPEC.counted);
	form_of_veto(&request);
	form_of_wish(&request);
	form_of_disk_votes(&local);
	lockstep_observe();
	form_of_no_fencing();
	code_verdict = verdict_of(GUARD, qd_guard_decide(GUARD, &local, &request, NODE.now_ms));
	EXPECT(code_verdict, verdict);
	if (verdict == CAST)
		EXPECT(GUARD->vote.good_until_ms <= request.good_until_ms, true);

	/* If time alone calls for a kill, the code must have asked to be woken for it. */
	if (NODE.ticked && verdict == KILL)
		EXPECT(woken, true);
	NODE.ticked = false;
	state_compare();
	if (compares && verdict == LEAVE && SPEC_CS.up) {
		EXPECT(GUARD->wake_ms > NODE.now_ms, true);
		quorum_compare();
		lemmas_check();
	}
}
