/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Test harness for the vote guard. It uses only include/qd_guard.h.
 *
 * The guard belongs to node 1 of three. Each node has one vote and the quorum disk has two, so the
 * quorum is 3. The first membership consists of nodes 1 and 2, and node 3 is outside it. A test
 * changes the variables below, and then shows them to the guard with one of the functions.
 */
#ifndef TEST_GUARD_GUARD_FIXTURE_H
#define TEST_GUARD_GUARD_FIXTURE_H

#include <string.h>

#include "../test.h"

#include "qd_guard.h"

/** The timings, and the periods that follow from them, in milliseconds. */
enum {
	START = 1000000, /* the time at which each test begins */
	INTERVAL = 100,
	SYNC_TIMEOUT = 900,
	VOTE_LIFETIME = 4000,
	LEASE = 2000,
	LEASE_WITH_DRIFT = 2101,
	GRANT_DURATION = 1100, /* heartbeat_timeout and one interval */
	MARK_DURATION = 4150,  /* vote_lifetime and one and a half intervals */
	EXPIRY_WAIT = 4401,    /* vote_lifetime, its allowance for drift, and two intervals */
};

/** Sets of one node. Node 4 is not configured. */
enum { N1 = 1, N2 = 2, N3 = 4, N4 = 8 };

#define INCARNATION	     0x1111u	      /* of the daemon under test */
#define SLOT_INCARNATION(id) (0xA000u + (id)) /* of the block that a slot holds at first */

static struct qd_guard guard;
static struct qd_params params;
static struct qd_corosync cs;
static struct qd_slot slots[QD_NODE_MAX]; /* the quorum disk, indexed by node ID - 1 */
static struct qd_block stamped;		  /* the last block that the guard has completed */
static struct qd_guard_request request;
static uint64_t now;

/* ---- The disk ---- */

/** Return the block in a node's slot, for modification. */
static inline struct qd_block *block_of(uint32_t id)
{
	return &slots[id - 1].block;
}

/** Put a newer block into a node's slot, and return its extension for modification. */
static inline struct qd_status_ext *renew(uint32_t id)
{
	block_of(id)->ext.heartbeat_seq++;
	return &block_of(id)->ext;
}

/** Put a newer block with a voting mark into a node's slot. */
static inline void mark(uint32_t id, qd_mask view)
{
	renew(id)->flags |= QD_EXT_VOTING;
	block_of(id)->ext.view = view;
}

/** Make a node's slot unreadable. */
static inline void corrupt(uint32_t id)
{
	slots[id - 1].result = QD_SLOT_CORRUPT;
}

/** Remove the extension from a node's block, as if the block were torn or written by CMAN. */
static inline void strip(uint32_t id)
{
	block_of(id)->has_ext = false;
	memset(&block_of(id)->ext, 0, sizeof(block_of(id)->ext));
}

/** Make a node's slot look as if no daemon had ever written to it. */
static inline void erase(uint32_t id)
{
	strip(id);
	block_of(id)->incarnation = 0;
}

/** Show the guard a read of all slots that takes no time. */
static inline void read_slots(void)
{
	qd_guard_observe_read(&guard, &params, slots, params.nodes, now, now);
}

/** Submit this node's next block with these QD_EXT_* flags. It does not reach the disk yet. */
static inline void stamp(uint32_t flags)
{
	stamped = (struct qd_block){
		.state = QD_STATE_RUN,
		.incarnation = INCARNATION,
		.has_ext = true,
		.ext = { .heartbeat_seq = stamped.ext.heartbeat_seq + 1, .flags = flags },
	};
	qd_guard_stamp(&guard, &params, &stamped, now);
}

/** Return true if the last block that was submitted has this QD_EXT_* flag. */
static inline bool stamped_with(uint32_t flag)
{
	return (stamped.ext.flags & flag) != 0;
}

/** Let the submitted block reach the disk, without completing its write. */
static inline void land(void)
{
	*block_of(1) = stamped;
}

/** Write this node's next block with these QD_EXT_* flags, and complete the write. */
static inline void write_block(uint32_t flags)
{
	stamp(flags);
	land();
	qd_guard_observe_write(&guard);
}

/** Write a block that asks for a grant. */
static inline void announce(void)
{
	write_block(QD_EXT_VOTING);
}

/** Write a block that asks for a grant, and then read all slots. */
static inline void announce_and_check(void)
{
	announce();
	read_slots();
}

/** Report that the first incarnation of a peer has been fenced. */
static inline void fence(uint32_t id)
{
	qd_guard_observe_fencing(&guard, &params, id, /* fenced */ true, SLOT_INCARNATION(id));
}

/** Allow outage mode, and announce it in a block that is then read back. */
static inline void announce_outage_mode(void)
{
	qd_guard_allow_outage_mode(&guard, true);
	write_block(QD_EXT_OUTAGE_MODE);
	read_slots();
}

/* ---- Corosync ---- */

/** Show `cs` to the guard. */
static inline void observe(void)
{
	qd_guard_observe_corosync(&guard, &params, &cs, now);
}

/** Begin the sync phase of a new membership. Corosync's clients still see the old view. */
static inline void begin_sync(qd_mask members)
{
	cs.ring.seq++;
	cs.members = members;
	cs.syncing = true;
	observe();
}

/** End the sync phase. */
static inline void end_sync(void)
{
	cs.syncing = false;
	cs.view = cs.members;
	observe();
}

/** Form a new membership, and complete its sync phase. */
static inline void change_membership(qd_mask members)
{
	begin_sync(members);
	end_sync();
}

/** Lose the connection to corosync. */
static inline void disconnect(void)
{
	cs = (struct qd_corosync){ .disconnect_count = cs.disconnect_count + 1 };
	observe();
}

/** Record in `cs` that corosync has accepted the last vote. The guard does not see it yet. */
static inline void accept_vote(void)
{
	cs.polled_seq = guard.vote.seq;
	cs.polled_ring = guard.vote.ring;
	cs.polled_accepted = true;
	cs.polled_cast = cs.polled_quorate = cs.quorate = guard.vote.cast;
}

/* ---- Decisions ---- */

/** Submit `request` with this wish, and return the verdict. */
static inline enum qd_guard_verdict decide(enum qd_guard_wish wish)
{
	request.wish = wish;
	return qd_guard_decide(&guard, &params, &request, now);
}

#define cast()	   decide(QD_GUARD_CAST)
#define withdraw() decide(QD_GUARD_WITHDRAW)
#define leave()	   decide(QD_GUARD_LEAVE_UNCHANGED)

/** Assert that a request to cast is passed on, or that it becomes a withdrawal. */
#define cast_passes()	  (is(cast(), QD_GUARD_VOTE), is(guard.vote.cast, true))
#define cast_is_refused() (is(cast(), QD_GUARD_VOTE), is(guard.vote.cast, false))

#define has_grant()   qd_guard_granted(&guard, now)
#define is_voting()   qd_guard_voting(&guard)
#define conflicts(id) qd_guard_mark_conflicts(&guard, &params, id)

/* ---- Initial states ---- */

/**
 * The guard is initialized and has observed nothing. Every slot holds a block without a mark that
 * records corosync's current ring ID, so corosync has not restarted.
 */
static inline void initialized(void)
{
	now = START;
	params = (struct qd_params){
		.node_id = 1,
		.nodes = N1 | N2 | N3,
		.node_count = 3,
		.node_votes = { 1, 1, 1 },
		.votes = 2,
		.expected = 5,
		.timings = { .interval_ms = INTERVAL, .tko = 10 },
		.device_timeout_ms = 900,
		.token_ms = 1000,
		.consensus_ms = 1200,
		.sync_timeout_ms = SYNC_TIMEOUT,
		.lease_ms = LEASE,
	};
	cs = (struct qd_corosync){
		.connected = true,
		.ring = { 1, 4 },
		.members = N1 | N2,
		.view = N1 | N2,
		.quorum = 3,
	};
	memset(slots, 0, sizeof(slots));
	for_each_node (id, params.nodes) {
		*block_of(id) = (struct qd_block){
			.state = QD_STATE_RUN,
			.incarnation = SLOT_INCARNATION(id),
			.has_ext = true,
			.ext = { .heartbeat_seq = 1,
				 .interval_ms = INTERVAL,
				 .vote_lifetime_ms = VOTE_LIFETIME,
				 .quorum = 3,
				 .nodes = params.nodes,
				 .ring = cs.ring },
		};
	}
	stamped = (struct qd_block){ 0 };
	request = (struct qd_guard_request){ .good_until_ms = UINT64_MAX };
	qd_guard_init(&guard, &params, now);
}

/** The guard has seen corosync, but has not read the disk. */
static inline void connected(void)
{
	initialized();
	observe();
}

/** The guard has seen corosync and has read the disk. */
static inline void started(void)
{
	connected();
	read_slots();
}

/** As started(), but corosync has restarted since the previous daemon wrote its last block. */
static inline void restarted(void)
{
	connected();
	block_of(1)->ext.ring.seq--;
	read_slots();
}

/** The first membership has a grant, but this node has not voted. */
static inline void granted(void)
{
	started();
	announce_and_check();
	assert_true(has_grant());
}

/** This node has cast the vote, and corosync is quorate because of it. */
static inline void voting(void)
{
	granted();
	cast_passes();
	accept_vote();
	observe();
}

#endif
