/* SPDX-License-Identifier: BSD-3-Clause */
/* Test harness for the protocol. One node runs qd_step() directly, without the engine or any
 * I/O. The test scripts the peers' blocks, corosync's state and the clock.
 *
 * Sets of nodes are bit masks in which node 1 is bit 0: for example, 7 is nodes 1 to 3, and 6 is
 * nodes 2 and 3. `after_ms` is always the time since the last tick. */
#ifndef TEST_PROTOCOL_PROTOCOL_SCENE_H
#define TEST_PROTOCOL_PROTOCOL_SCENE_H

#include "protocol_fixture.h"

/** The node under test, its simulated environment, and a record of its actions. */
struct rules {
	struct qd_state s;
	struct qd_input in;    /* input of the next step; `cs` is corosync's current state */
	struct qd_actions out; /* actions of the last step */
	struct qd_slot slot[QD_NODE_MAX]; /* the quorum disk, indexed by node ID - 1 */
	/* The bytes of the slots, of which only the eviction notices are used. */
	uint8_t slot_bytes[QD_NODE_MAX][QD_SLOT_BYTES];
	uint64_t tick_ms; /* time of the last tick */
	/* Behavior of the environment. */
	qd_mask heartbeating;  /* peers that write a heartbeat at every tick */
	qd_mask following;     /* peers that record this node's membership */
	qd_mask acking;	       /* peers that acknowledge this node's bid in the next cycle */
	bool votes_unanswered; /* corosync does not answer vote requests */
	bool stays_quorate;  /* the quorate flag is frozen, as if a withdrawal were not delivered */
	bool evictions_lost; /* writes to the slots of CMAN peers do not reach the disk */
	bool unregister_stuck;	    /* corosync ignores the request to unregister */
	bool first_hand, confirmed; /* what fencing_ends() reports, if it is a success */
	/* Actions since the last reset. The kills of the local corosync are never reset. */
	unsigned logged[QD_LOGMSG_COUNT];	  /* number of log messages of each type */
	struct qd_logmsg logmsg[QD_LOGMSG_COUNT]; /* the latest message of each type */
	unsigned votes[2];			  /* number of withdrawals [0] and casts [1] */
	unsigned liveness_msgs
		[2];	       /* liveness messages that report a working [0] or failed [1] disk */
	int cast;	       /* the latest vote: 1 cast, 0 withdrawn, -1 none */
	struct qd_action vote; /* the latest vote request; survives a reset */
	struct qd_liveness_msg liveness_msg;  /* the latest liveness message; survives a reset */
	unsigned orders[QD_TASK_CONFIRM + 1]; /* number of QD_ACT_FENCE for each task */
	struct qd_fence_order order;	      /* the latest of them; survives a reset */
	qd_mask evicted, killed, fenced;
	unsigned evictions;	 /* notices that were new or changed when this node wrote them */
	unsigned cman_evictions; /* writes to the slots of CMAN peers */
	unsigned kills, fences, pets, own_writes, unregisters, local_corosync_kills;
	unsigned power_queries, wait_ends;  /* these two are never reset */
	struct qd_action wait_end;	    /* the latest QD_ACT_END_WAIT */
	struct qd_eviction_notice eviction; /* the latest of those notices; survives a reset */
	uint64_t fenced_incarnation; /* target of the latest fencing request; survives a reset */
	int self_fence, exit;	     /* the reason and the exit status; -1 if not requested */
	bool immediate_requested;    /* an immediate cycle was requested */
};
extern struct rules m;

/**
 * Start node `self_id` in a cluster of nodes 1 to `nodes`, all in one membership. Each node has one
 * vote, and the quorum disk has `nodes` - 1. Every node's slot holds a valid block in the state
 * "none".
 */
void cluster_of(uint32_t self_id, uint32_t nodes);

/** Reset the record of actions. */
void reset_record(void);

/**
 * Pretend that the timings in the node's parameters have been in effect on all nodes for a long
 * time. Call this after changing them directly.
 */
void timings_settle(void);

/** Return a node's block on the disk, for modification. */
struct qd_block *peer(uint32_t id);

/** From now on, these peers are in `state`, write heartbeats and record this node's membership. */
void peers_are(qd_mask peers, enum qd_node_state state);

/** Make a peer an active master whose quorate set is `mask`. */
void peer_is_master(uint32_t id, qd_mask mask);

/** The incarnation of a peer that runs CMAN's qdiskd. */
#define CMAN_INCARNATION(id) (0xB000u + (id))

/** Restart a peer as CMAN's qdiskd, which writes no extension. */
void peer_is_cman(uint32_t id);

/** Let a peer write a block that has the voting mark, with this view. */
void peer_votes(uint32_t id, qd_mask view);

/** Make a peer record this membership instead of following the local one. */
void peer_ring(uint32_t id, uint64_t seq, qd_mask members);

/** Make a peer bid, or withdraw its bid if `sequence` is 0. Returns the peer's block. */
struct qd_block *peer_bids(uint32_t id, uint16_t sequence);

/** Install a new membership whose sync phase is complete. The next step sees it. */
void set_membership(uint64_t seq, qd_mask members);

/** Step: a read starts and succeeds at this time. */
void read_done(bool tick, uint64_t after_ms);

/** Advance to the next tick, and step with a read that has failed with `io`. */
void read_fails(enum qd_io io);

/** Step: a read that began at the last tick succeeds too late to count as that tick. */
void read_late(uint64_t after_ms);

/** Step: a read that began at the last tick succeeds slowly, but counts as that tick. */
void read_slow(uint64_t after_ms);

/** Step: the write of this node's latest block succeeds. */
void write_done(uint64_t after_ms);

/** Step: that write fails. */
void write_fails(uint64_t after_ms);

/** Step with an input of this type. */
void event(enum qd_input_type event, uint64_t after_ms);

/** Step with a timer input. */
#define alarm_at(after_ms) event(QD_INPUT_TIMER, after_ms)

/** The same, but the daemon does not take the time since its earlier steps for a pause. */
#define runs_until(after_ms) (memset(&m.s.pause, 0, sizeof(m.s.pause)), alarm_at(after_ms))

/** Step: 50 ms after the last tick, the node's task ends. If it has none, another program reports this. */
void fencing_ends(uint32_t node, uint64_t incarnation, enum qd_fence_result result);

/** Return the answer to a request that fence_qdisk makes now. */
#define request(id) qd_fence_request(&m.s, id, m.in.now_ms, m.in.now_ms)

/** Advance the clock to the next tick and let the peers write, without a step. */
void tick(void);

/** Run the first half of a cycle: the tick and its read. The write does not complete. */
void tick_and_read(void);

/**
 * Run a whole cycle: the tick, the read, and a write that completes 10 ms later. If the node then
 * asks for an immediate cycle to obtain the guard's grant, that cycle follows and takes no time.
 */
void cycle(void);

/** Run `count` whole cycles. */
void cycles(unsigned count);

/** Run an immediate cycle that starts at this time. It continues as cycle() does. */
void immediate_cycle(uint64_t after_ms);

/** Run cycles until the node is in the state "running". */
void until_it_runs(void);

/* ---- Initial states ---- */

/** Node 2 of three has just started. */
void fresh(void);

/** Node 2 of three casts the vote, and node 1 is master. */
void follower(void);

/** Node 1 is the master of three nodes and casts the vote. */
void master(void);

/** Node `self_id` runs without a master. The peers run, but neither bid nor acknowledge. */
void no_master(uint32_t self_id, uint32_t nodes);

/** Node 1 of three is running without a master. Nodes 2 and 3 run and acknowledge its bid. */
void first_of_3(void);

/** Node 2 of three is running without a master. Nodes 1 and 3 run. */
void second_of_3(void);

/** Node 1 is master. Node 3 has died and was evicted, and its fencing is in progress. */
void master_fencing_node_3(void);

/** Node 1 is master. Node 3 has died and was fenced, and its eviction records that. */
void fenced(void);

/* ---- Observations ---- */

#define written()	  ((const struct qd_block *)&m.s.own.block) /* this node's latest block */
#define own()		  peer(m.s.params.node_id) /* this node's slot on the disk */
#define peer_state(id)	  (&m.s.peer[(id) - 1])	   /* this node's state for a peer */
#define has_voting_mark() ((written()->ext.flags & QD_EXT_VOTING) != 0)
#define bidding()	  (written()->message == QD_MSG_BID)
#define requests()	  (m.votes[0] + m.votes[1]) /* withdrawals and casts */

/* ---- Events ---- */

/** Install a new membership, and step with the notification 50 ms after the last tick. */
void membership_changes(uint64_t seq, qd_mask members);

/**
 * Leave this node alone in a membership that is quorate only because of the quorum disk. Corosync
 * keeps reporting quorum even after a withdrawal.
 */
void alone_and_quorate(void);

/** Stop one peer's heartbeats, and run `ticks` cycles. The peer does not resume by itself. */
void stop_heartbeats(uint32_t id, unsigned ticks);

/** Put a notice for incarnation `victim` of a node into the slot of `writer`, and stop the node. */
void evict(uint32_t id, uint32_t writer, uint64_t victim);

/** Like evict(), for the node's current incarnation, with a notice that records its fencing. */
void evict_as_fenced(uint32_t id, uint32_t writer);

/** Let `writer` overwrite a node's block with an eviction, as CMAN does, and stop the node. */
void evict_by_overwriting(uint32_t id, uint32_t writer);

/** Let node 3 write one more block, as a running node with this incarnation. */
void writes_again(uint64_t incarnation);

/** Run cycles until this node bids after upgrade_wait, and reset the record of actions. */
void run_until_bid(void);

#endif
