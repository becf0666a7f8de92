/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Run the guard's C code in lock step with outage.pml, as lockstep.c does for guard.pml.
 *
 * Each event of the model is passed to the public functions of the guard. After every event, the code
 * must agree with the model on readiness, both grants, the blockers, the verdicts on a cast and on
 * a stall, and the counted views. It must also write the same blocks. The blocks that it reads, and
 * the memory that it recalls, are the ones that the code itself has produced.
 */
#include <stddef.h>

#include "qd_guard.h"

#define NODES	  2 /* that act */
#define ALL_NODES 4

/* The fields of a block that vary. */
struct version {
	uint64_t incarnation, seq, ring_seq;
	uint32_t flags, releases;
	uint8_t view, members, nodes;
};

/* Everything about one node that the model does not have. */
struct node {
	uint64_t now_ms, round_trip_ms, ring_seq;
	struct qd_consent consent;
	uint64_t incarnation, write_seq, read_seq, read_count;
	uint64_t memory;	     /* what the daemon has stored for the next one */
	uint64_t fenced_incarnation; /* the one that it had read when its last fencing began */
	bool has_fenced;
	struct version write, slot, read; /* being written; on the disk; the peer's, being read */
	struct qd_guard guard;		  /* must be last, because the unused peers are not saved */
};

#define NODE_BYTES offsetof(struct node, guard.peer[ALL_NODES])

static void lockstep_configure(void), lockstep_daemon_starts(void), lockstep_boots(void),
	lockstep_new_ring(void), lockstep_round_trip(void), lockstep_leave_arrives(void),
	lockstep_stamp(void), lockstep_write_ends(void), lockstep_read_begins(void),
	lockstep_read_ends(void), lockstep_mark_expires(void), lockstep_fencing_begins(void),
	lockstep_fenced(void), lockstep_withdraw(void), lockstep_decide(void),
	lockstep_is_asked(void);

#include "verifier.h"

/* The model's constants. */
enum { NO_MARK = 31, WANTS_GRANT = 1, LISTS_PEER = 2, OMITS_FLAG = 4, SHUTS_DOWN = 8 };

/* The current node's part of the model's state. */
#define SPEC	  (now.guards[now.i])
#define SPEC_CS	  (now.corosyncs[now.i])
#define SPEC_NODE (now.nodes[now.i])
#define PARAMS	  (&params[now.i][SPEC_NODE.size])
#define PEER_ID	  (2u - now.i)

/* One node and the disk reach this quorum, and the other nodes alone do not. */
#define QUORUM ALL_NODES

/* Each event takes a millisecond, so no timeout ends unless the model says so. */
#define INTERVAL_MS 1000000u
#define EXPIRY_MS   (UINT64_C(1000) * INTERVAL_MS)

static struct qd_params params[NODES][ALL_NODES + 1]; /* by node, and by the size of its list */

/* ---- Inputs ---- */

static struct qd_ring_id current_ring(void)
{
	return (struct qd_ring_id){ .seq = NODE.ring_seq, .node_id = 1 };
}

/* Return the model's corosync. `withdrawn` confirms the guard's last vote. */
static struct qd_corosync corosync_state(bool withdrawn)
{
	return (struct qd_corosync){ .connected = true,
				     .consent = NODE.consent,
				     .ring = current_ring(),
				     .members = SPEC_CS.members,
				     .quorum = QUORUM,
				     .registered = SPEC.registered,
				     .left = SPEC.left ? qd_bit(PEER_ID) : 0,
				     .round_trip_sent_ms = NODE.round_trip_ms,
				     .polled_seq = GUARD->vote.seq,
				     .polled_accepted = withdrawn,
				     .polled_ring = current_ring() };
}

static void corosync_observe(bool withdrawn)
{
	const struct qd_corosync cs = corosync_state(withdrawn);

	qd_guard_allow_outage_mode(GUARD, SPEC.allowed);
	qd_guard_observe_corosync(GUARD, PARAMS, &cs, ++NODE.now_ms);
}

static bool decides_to_cast(enum qd_guard_wish wish)
{
	const struct qd_guard_request request = { .wish = wish, .good_until_ms = UINT64_MAX };

	return qd_guard_decide(GUARD, PARAMS, &request, NODE.now_ms) == QD_GUARD_VOTE &&
	       GUARD->vote.cast;
}

/* Build a slot whose writer shares the reader's ring ID, so that the rules on restarts do not apply. Reading
 * it does not end the doubts about other slots. */
static void slot_build(const struct version *version, struct qd_slot *slot)
{
	struct qd_status_ext *ext = &slot->block.ext;

	slot->result = QD_SLOT_OK;
	slot->block.state = QD_STATE_RUN;
	slot->block.has_ext = true;
	slot->block.incarnation = version->incarnation;
	ext->heartbeat_seq = version->seq;
	ext->flags = version->flags | QD_EXT_IN_USE | QD_EXT_DOUBTS;
	ext->releases = version->releases;
	ext->view = version->view;
	ext->members = version->members;
	ext->nodes = version->nodes;
	ext->ring = current_ring();
	ext->interval_ms = INTERVAL_MS;
}

/* ---- Events ---- */

static void lockstep_configure(void)
{
	configuration_load();
	blank.mark = NO_MARK;
	for (uint32_t index = 0; index < NODES; index++) {
		for (uint32_t size = 2; size <= ALL_NODES; size++)
			params[index][size] = (struct qd_params){
				.node_id = index + 1,
				.nodes = qd_nodes_up_to(size),
				.node_count = size,
				.outage_mode = true,
				.node_votes = { 1, 1, 1, 1 },
				.votes = QUORUM - 1,
				.expected = 2 * QUORUM - 1,
				.timings = { .interval_ms = INTERVAL_MS, .tko = 10 },
			};
		saved.copied[index] = true;
		copies[index] = (struct node){ .now_ms = 1, .ring_seq = 1, .incarnation = 1 };
	}
}

static void lockstep_boots(void)
{
	TRACE("is reset, and boots");
	NODE.ring_seq++;
	NODE.memory = 0;
}

static void lockstep_daemon_starts(void)
{
	struct qd_params at_start = *PARAMS;

	TRACE("starts a daemon: ready %d, undelivered leave %d", SPEC.ready, SPEC_CS.leave_sent);
	if (!NODE.slot.incarnation)
		NODE.slot =
			(struct version){ .incarnation = 1,
					  .flags = now.disk[now.i].block.leaving ? QD_EXT_LEAVING
										 : 0,
					  .nodes = PARAMS->nodes };
	NODE.consent = (struct qd_consent){ 0 };
	NODE.incarnation++;
	NODE.write_seq = NODE.round_trip_ms = 0;
	NODE.has_fenced = false;
	at_start.outage_mode = SPEC_NODE.size == 2 ? SPEC.ready : SPEC.allowed;
	qd_guard_init(GUARD, &at_start, NODE.now_ms);
	qd_guard_set_past_ring(GUARD, current_ring());
	qd_guard_recall(GUARD, &at_start, NODE.memory);
	if (SPEC_NODE.diskless)
		qd_guard_set_diskless_start(GUARD);

	/* The model doubts only the slot of a node that may ask for consent. */
	GUARD->consent.doubted &= peer_may_ask ? qd_bit(PEER_ID) : 0;
}

static void lockstep_is_asked(void)
{
	struct node *peer = node_of(1 - now.i);
	struct qd_corosync cs = corosync_state(/* withdrawn */ false);

	TRACE("is asked for its consent: %d", consents);
	EXPECT(qd_guard_needs_consent(&peer->guard, &params[1 - now.i][now.nodes[1 - now.i].size]),
	       true);
	cs.syncing = SPEC_CS.vote && SPEC_CS.vote != SPEC_CS.members;
	qd_guard_observe_corosync(GUARD, PARAMS, &cs, ++NODE.now_ms);
	EXPECT(qd_guard_consent(GUARD, PARAMS, qd_bit(PEER_ID)) != 0, consents);
	if (consents)
		peer->consent =
			(struct qd_consent){ .nodes = SPEC_CS.members, .asked_ms = ++peer->now_ms };
}

static void lockstep_new_ring(void)
{
	TRACE("gets membership %d", SPEC_CS.members);
	NODE.ring_seq++;
	NODE.round_trip_ms = 0;
}

static void lockstep_round_trip(void)
{
	TRACE("gets its own message back");
	NODE.round_trip_ms = ++NODE.now_ms;
}

/* The code must have seen the state before the leave. */
static void lockstep_leave_arrives(void)
{
	TRACE("observes a leave");
	corosync_observe(/* withdrawn */ false);
}

static void lockstep_stamp(void)
{
	const struct Block *model = &SPEC.write;
	struct qd_block block = { .incarnation = NODE.incarnation, .has_ext = true };
	struct qd_status_ext *ext = &block.ext;

	TRACE("submits a block: mark %d, flag %d, nodes %d, release %d, shutdown %d", model->mark,
	      model->flag, model->size, model->releases, model->leaving);
	block.online = qd_bit(PARAMS->node_id) | (now.choice & LISTS_PEER ? qd_bit(PEER_ID) : 0);
	ext->heartbeat_seq = ++NODE.write_seq;
	ext->flags = (now.choice & WANTS_GRANT ? QD_EXT_VOTING : 0) |
		     (now.choice & OMITS_FLAG ? 0 : QD_EXT_OUTAGE_MODE) |
		     (now.choice & SHUTS_DOWN ? QD_EXT_LEAVING : 0) |
		     (SPEC.registered ? 0 : QD_EXT_UNREGISTERED);

	/* The guard must overwrite this. */
	ext->releases = (uint32_t)node_of(1 - now.i)->incarnation;
	qd_guard_stamp(GUARD, PARAMS, &block, NODE.now_ms);
	EXPECT(ext->flags & QD_EXT_VOTING ? ext->view : NO_MARK, model->mark);
	EXPECT((ext->flags & QD_EXT_OUTAGE_MODE) != 0, model->flag);
	EXPECT(ext->releases == node_of(1 - now.i)->incarnation, model->releases);
	EXPECT((ext->flags & QD_EXT_DOUBTS) != 0, model->doubts);
	NODE.write = (struct version){ .incarnation = block.incarnation,
				       .ring_seq = NODE.ring_seq,
				       .seq = ext->heartbeat_seq,
				       .flags = ext->flags,
				       .releases = ext->releases,
				       .view = ext->view,
				       .members = ext->members,
				       .nodes = ext->nodes };
}

/* Without slow writes, every write lands and succeeds. Otherwise bit 0 says if it has landed. */
static void lockstep_write_ends(void)
{
	const bool landed = SPEC.completed || now.choice & 1;

	TRACE("ends its write: landed %d, success %d", landed, SPEC.completed);
	if (landed)
		NODE.slot = NODE.write;
	if (SPEC.completed)
		qd_guard_observe_write(GUARD);
}

static void lockstep_read_begins(void)
{
	TRACE("begins a read; the peer's slot is unreadable: %d", SPEC_NODE.unreadable);
	NODE.read = node_of(1 - now.i)->slot;

	/* The model decides whether the peer has repeated its last block as a heartbeat. */
	NODE.read_seq += SPEC_NODE.read.changed;
	NODE.read.seq = NODE.read_seq;
}

static void fencing_report(void)
{
	qd_guard_observe_stop(GUARD, PARAMS, PEER_ID, NODE.fenced_incarnation);
	qd_guard_observe_fencing(GUARD, PARAMS, PEER_ID, true, NODE.fenced_incarnation);
}

static void lockstep_read_ends(void)
{
	static struct qd_slot slots[QD_NODE_MAX];
	const struct version passive = { .incarnation = 1,
					 .seq = ++NODE.read_count,
					 .nodes = PARAMS->nodes };

	/* The start of the read tells the guard whether the peer's mark has expired. */
	const uint64_t start_ms = SPEC.expired ? NODE.now_ms + EXPIRY_MS : 1;

	TRACE("ends its read");
	for (int index = NODES; index < ALL_NODES; index++)
		slot_build(&passive, &slots[index]);
	slot_build(&NODE.read, &slots[PEER_ID - 1]);
	if (SPEC_NODE.unreadable)
		slots[PEER_ID - 1].result = QD_SLOT_CORRUPT;

	/* This flag keeps the block from replacing the ring ID of qd_guard_set_past_ring(). */
	slot_build(&NODE.slot, &slots[now.i]);
	slots[now.i].block.ext.flags = NODE.slot.flags | QD_EXT_IN_USE | QD_EXT_COROSYNC_RESTARTED;
	slots[now.i].block.ext.ring.seq = NODE.slot.ring_seq;
	qd_guard_observe_read(GUARD, PARAMS, slots, qd_nodes_up_to(ALL_NODES), start_ms,
			      ++NODE.now_ms);

	/* The model drops a result when a later daemon is read. The code must ignore it. */
	if (NODE.has_fenced && !SPEC_NODE.result) {
		fencing_report();
		NODE.has_fenced = false;
	}
}

static void lockstep_mark_expires(void)
{
	TRACE("lets its mark expire");
	NODE.now_ms += EXPIRY_MS;
}

/* The peer is about to reset the current node. */
static void lockstep_fencing_begins(void)
{
	struct node *peer = node_of(1 - now.i);

	TRACE("is fenced");
	peer->has_fenced = true;
	peer->fenced_incarnation = peer->guard.peer[now.i].incarnation;
}

static void lockstep_fenced(void)
{
	TRACE("learns that its fencing has succeeded");
	NODE.has_fenced = false;
	fencing_report();
}

static void lockstep_withdraw(void)
{
	TRACE("withdraws the vote");
	corosync_observe(/* withdrawn */ false);
	decides_to_cast(QD_GUARD_WITHDRAW);
	corosync_observe(/* withdrawn */ true);
}

/* Return true if the guard would kill a corosync that stalled from now until after the deadline. */
static bool stall_is_fatal(void)
{
	static struct qd_guard stalled;
	const struct qd_guard_request request = { .wish = QD_GUARD_LEAVE_UNCHANGED };

	memcpy(&stalled, GUARD, offsetof(struct qd_guard, peer[ALL_NODES]));
	stalled.cs.stalled = true;
	return qd_guard_decide(&stalled, PARAMS, &request, NODE.now_ms + EXPIRY_MS) ==
	       QD_GUARD_KILL_EXPIRED;
}

static void lockstep_decide(void)
{
	const struct qd_guard *guard = GUARD;

	TRACE("    has allowed %d, nodes %d, registered %d, left %d; ready %d, released %d, "
	      "stopped %d, grant %d, vote %d",
	      SPEC.allowed, SPEC_NODE.size, SPEC.registered, SPEC.left, shows_ready, SPEC.released,
	      SPEC.stopped, SPEC.given, SPEC_CS.vote);
	corosync_observe(/* withdrawn */ false);
	EXPECT(decides_to_cast(now.wants_cast ? QD_GUARD_CAST : QD_GUARD_LEAVE_UNCHANGED), casts);
	if (casts)
		corosync_observe(/* withdrawn */ false);
	EXPECT(qd_guard_outage_ready(guard, PARAMS), shows_ready);
	EXPECT(qd_guard_outage_grant(guard, PARAMS), by_outage);
	EXPECT(qd_has(qd_guard_outage_blockers(guard, PARAMS), PEER_ID), blocked);
	EXPECT(qd_guard_granted(guard, NODE.now_ms), SPEC.given);
	EXPECT(guard->counted.any ? guard->counted.common : NO_MARK, SPEC.counted);
	PARAMS->watchdog = has_watchdog;
	EXPECT(stall_is_fatal(), SPEC.counted != NO_MARK && !spared);
	NODE.memory = qd_guard_memory(guard, PARAMS);
}
