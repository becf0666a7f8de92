/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The vote guard keeps two disjoint partitions from both being quorate, whatever the rest of the
 * protocol asks for. The election decides which nodes try to cast the quorum disk vote; the guard
 * decides which nodes may. Every vote, and every block for this node's slot, passes through it.
 *
 * The method is to write first and read second:
 *
 *   1. Announce. The node writes a voting mark to its slot. The mark is a set of nodes that is part
 *      of every view in which this node's corosync may count the vote.
 *   2. Check. After that write has completed, the node reads all slots. It receives a grant for its
 *      membership if no other mark conflicts, that is, if each mark of a node outside the
 *      membership contains a member. Of two nodes that do this at the same time, at least one
 *      finds the other's mark.
 *   3. Vote. A cast passes only with a grant.
 *   4. Release. The mark is cleared when corosync provably no longer counts the vote.
 *   5. Expire. Peers ignore a mark whose block has not changed for vote_expiry_wait. If corosync
 *      may still need the vote shortly before that, the guard has it killed. Rules 6 and 7 have
 *      exceptions. A stalled node cannot meet that deadline, so a peer that can fence it keeps
 *      its mark instead; see qd_guard_keep_marks() and qd_guard_observe_pause().
 *
 * The check covers every slot on the disk, and not only those of the configured nodes, because this
 * node may have missed the addition of another one.
 *
 * Outage mode is a second source of grants, which needs no disk. A node announces it with a flag in
 * its slot, and is "ready" once it has read the flag back. The rules depend on the size of the cluster:
 *
 *   6. Pair. A ready node may vote while its peer is "stopped": the node knows first-hand that the
 *      peer's daemon has ended since its own began. A new daemon may itself be the successor of the one
 *      that was stopped. It therefore gets no grant apart from its peer until it is "released", either
 *      by such news of its own, or by a block of the peer that names its incarnation. The peer gives
 *      up its news before it writes that block. No timeout ends that wait, so the vote of the last
 *      node has no deadline while a cast would pass; see qd_guard_unrivaled().
 *   7. Majority. A node becomes ready only if no mark may belong to a minority. It may then vote in
 *      any majority. A minority gets no grant while a node outside it has the flag and is not fenced.
 *      No timeout ends that wait either, so the vote of a majority has no deadline.
 *   8. Consent. Such a node also becomes ready without the disk, if all other nodes consent. They then
 *      "doubt" its slot, as does a new daemon that cannot rule out a consent of its predecessor. A
 *      minority gets no grant while it doubts the slot of a node outside it.
 *
 * The guard is pure: it performs no I/O, reads no clock and allocates no memory. It never sees the
 * protocol's state. doc/proof.txt gives the proof, and tests/model/ has the models.
 *
 * Conventions for all functions: `params` are the parameters in effect, `id` is a node ID from 1 to
 * QD_NODE_MAX, and times are milliseconds of CLOCK_BOOTTIME. No function can fail, and none keeps a
 * pointer. Only the guard's own functions may modify struct qd_guard.
 */
#ifndef QD_GUARD_H
#define QD_GUARD_H

#include "qd_corosync.h"
#include "qd_params.h"

/** What the guard has read in a peer's slot. */
struct qd_guard_peer {
	bool readable; /* the last read found a valid block */
	/* Consecutive reads, up to 2, that found a block without an extension. */
	uint8_t plain_reads;
	bool fenced;	     /* the incarnation below has been fenced */
	uint64_t read_ms;    /* start of the last read of the slot; 0 if there has been none */
	uint64_t changed_ms; /* when the newest block was first seen */
	/* Its mark does not expire before this time, because this node has been paused. */
	uint64_t respite_until_ms;

	/* While the slot is unreadable: the digest of its bytes, and when those were first seen. */
	uint32_t digest;
	uint64_t digest_since_ms;

	/* From the newest block; 0 if there is none, or if it lacks the value. */
	uint64_t incarnation, heartbeat_seq;
	uint32_t flags; /* QD_EXT_* flags */
	uint32_t quorum, interval_ms, vote_lifetime_ms;
	uint32_t releases; /* see struct qd_status_ext */
	qd_mask view, members;
	qd_mask nodes; /* the nodes in its configuration */
	struct qd_ring_id ring;

	/* While its slot is doubted: the list of nodes in whose majority it may vote, and how far the
	 * reads that end the doubt have come. */
	qd_mask doubt_nodes;
	uint8_t doubt_evidence;
};

/** A vote that the guard has passed on to corosync. */
struct qd_guard_vote {
	uint64_t seq; /* incremented with each vote; 0 if this daemon has not voted yet */
	struct qd_ring_id ring;
	bool cast;
	uint64_t sent_ms; /* when the guard passed it on */
	/* A cast that cannot be passed to corosync by this time must become a withdrawal. */
	uint64_t good_until_ms;
};

/** The complete state of the guard. */
struct qd_guard {
	struct qd_corosync cs; /* corosync's state at the latest step */

	/* The newest membership. */
	struct {
		uint64_t since_ms; /* when the guard learned of it */
		/* It formed before the previous one had completed its sync phase. */
		bool interrupted_sync;
	} membership;

	/* The running corosync process. A restarted corosync is a new member with an old node ID,
	 * and the old views of other nodes may still list its predecessor. */
	struct {
		struct qd_ring_id first; /* the first ring ID that this daemon has seen from it */
		uint64_t first_ms;	 /* when it saw that ring ID */
		/* A ring ID that the previous daemon knew, at a time when its corosync was no longer
		 * new; zero if there is none. If it equals `first`, corosync has not restarted. */
		struct qd_ring_id past;
		/* The peers that have completed a sync phase with this process, or have been fenced
		 * since it started. Their views cannot list its predecessor. */
		qd_mask met;
	} process;

	/* The views in which corosync may count this node's vote. */
	struct {
		bool any;	/* there may be such a view */
		qd_mask common; /* the nodes that all of them contain; 0 if they are unknown */
	} counted;

	/* This node's slot. */
	struct {
		bool inherited; /* it has been read, and the previous daemon's mark is adopted */
		/* The quorum in the last block written successfully or, before that, in the block
		 * found at startup; 0 if there is none. */
		uint32_t recorded_quorum;
		uint64_t renewed_seq; /* heartbeat_seq of the last block that was read back */
		/* Peers may ignore the mark soon after this time, so corosync must not count the
		 * vote any longer. */
		uint64_t mark_until_ms;
	} slot;

	/* The block that was submitted last. */
	struct {
		uint64_t incarnation, heartbeat_seq;
		bool marked;  /* it has a voting mark */
		qd_mask view; /* the nodes in that mark */
		uint32_t quorum;
		bool completed; /* the write has succeeded */
		uint64_t submitted_ms;
		/* The values of grant.until_ms and slot.mark_until_ms that the block justifies. */
		uint64_t grant_until_ms, mark_until_ms;
	} write;

	/* The permission to cast the vote. */
	struct {
		/* The last read covered all slots, began after a mark for the current membership had
		 * been written, and found that mark. It can therefore justify a grant. */
		bool checked;
		bool given; /* the current membership has a grant */
		/* A grant was given for this node alone, and the mark has not changed since. That
		 * grant holds for every membership, because each one contains this node. */
		bool alone;
		uint64_t
			until_ms; /* a grant ends at this time, unless a later block is read back */
	} grant;

	/* Outage mode. See qdiskd/core/guard/outage.c. */
	struct {
		bool allowed;	/* see qd_guard_allow_outage_mode() */
		bool announced; /* the block that was submitted last has QD_EXT_OUTAGE_MODE */
		qd_mask nodes;	/* the list of nodes in that block */
		bool ready;	/* the flag has been read back, and every block since has had it */
		/* The peers that cannot be voting on the strength of news that this node has stopped. */
		qd_mask released;
		/* The peer of a pair if it has stopped, and this node has not released a later
		 * daemon of it; otherwise 0. */
		qd_mask stopped;
		/* This daemon has submitted a shutdown record that its peer may take for such news.
		 * No cast passes from then on. */
		bool left_peer;
		uint64_t
			inherited; /* the previous daemon's qd_guard_memory(), until it is applied */
	} outage;

	/* Readiness without the disk. See qdiskd/core/guard/consent.c. */
	struct {
		qd_mask doubted; /* the peers that may be ready although their slots lack the flag */
		qd_mask given;	 /* those of them to which this daemon has consented */
		bool received;	 /* this node is ready by consent, and has not read its flag back */
		bool diskless_start; /* see qd_guard_set_diskless_start() */
		bool has_read;	     /* a read of this daemon has succeeded */
		bool has_written;    /* a write of this daemon has succeeded */
		bool retired;	     /* it has submitted a shutdown record */
	} consent;

	qd_mask keeps;	    /* see qd_guard_keep_marks() */
	qd_mask kept;	    /* the peers whose marks were not allowed to expire at the last read */
	qd_mask disk_slots; /* the slots on the disk; 0 until a read has covered all of them */
	struct qd_guard_vote vote; /* the last vote that was passed on */
	/* Since when a cast that corosync executed late has been in flight; 0 if none is. */
	uint64_t late_cast_since_ms;
	/* Every configured node has written to this disk or has been fenced, or a block shows that
	 * this was once so. Until then the disk is "fresh" and provides no votes. */
	bool disk_in_use;
	/* qd_guard_decide() must be called again by this time; UINT64_MAX if there is no deadline. */
	uint64_t wake_ms;
	struct qd_guard_peer peer[QD_NODE_MAX]; /* indexed by node ID - 1 */
};

/* ---- Startup ---- */

/**
 * Initialize the guard. Until it has read this node's slot, it assumes that the previous daemon has
 * left a vote behind.
 *
 * @param[out] guard  overwritten completely
 */
void qd_guard_init(struct qd_guard *guard, const struct qd_params *params, uint64_t now_ms);

/**
 * Tell the guard that the local corosync had already been running for vote_expiry_wait, or had met
 * all peers, when it had this ring ID. Call this directly after qd_guard_init().
 */
void qd_guard_set_past_ring(struct qd_guard *guard, struct qd_ring_id ring);

/**
 * Tell the guard that a daemon, perhaps this one, has been started without the disk since this node last
 * wrote a shutdown record. The caller must keep that fact on a local disk, where it survives a loss of
 * power. Call this directly after qd_guard_init().
 */
void qd_guard_set_diskless_start(struct qd_guard *guard);

/**
 * Get what the next daemon on this node may take over from this one, so that restarting qdiskd on the
 * last node of a pair neither costs the vote nor gets the absent peer fenced.
 *
 * The caller must store the value after every step, before it carries out the actions, in a place that
 * outlives the daemon but not a reboot.
 */
[[nodiscard]] uint64_t qd_guard_memory(const struct qd_guard *guard,
				       const struct qd_params *params);

/**
 * Pass on the last qd_guard_memory() of the previous daemon since the boot, or 0 if there was none.
 * Call this directly after qd_guard_init().
 */
void qd_guard_recall(struct qd_guard *guard, const struct qd_params *params, uint64_t memory);

/* ---- Observations ---- */

/** Adopt corosync's current state. Call this first in every step. */
void qd_guard_observe_corosync(struct qd_guard *guard, const struct qd_params *params,
			       const struct qd_corosync *cs, uint64_t now_ms);

/**
 * Report that the daemon has not run since `since_ms`. Call this before the other observations of the
 * first step after the pause.
 *
 * If the pause has outlasted vote_lifetime, this node has already missed its deadline, and a kill would
 * help only if another node has run meanwhile. The mark therefore gets qd_guard_respite_ms() to be
 * renewed. The peers may have been paused too, so none of their marks expires within a longer time.
 */
void qd_guard_observe_pause(struct qd_guard *guard, const struct qd_params *params,
			    uint64_t since_ms, uint64_t now_ms);

/** Return how long a node has to renew its mark after a pause that has outlasted vote_lifetime. */
[[nodiscard]] static inline uint64_t qd_guard_respite_ms(const struct qd_params *params)
{
	return params->device_timeout_ms / 2;
}

/**
 * Return true if the next read must cover all slots on the disk. Otherwise the slots of the
 * configured nodes are enough, which is the case for as long as the membership has a grant.
 */
[[nodiscard]] bool qd_guard_needs_all_slots(const struct qd_guard *guard,
					    const struct qd_params *params, uint64_t now_ms);

/**
 * Name the peers whose marks the following reads must not find expired. Such a mark ends only with a new
 * block or with fencing. A mark that has already expired stays so. Any set is safe; initially it is empty.
 */
void qd_guard_keep_marks(struct qd_guard *guard, qd_mask nodes);

/**
 * Process a successful read. The read must not have begun while a write to this node's slot was in
 * flight.
 *
 * @param slots       QD_NODE_MAX decoded slots, indexed by node ID - 1. Only those of the configured
 *                    nodes and those in `disk_slots` are used.
 * @param disk_slots  the set of all slots on the disk if the read has covered them, and otherwise 0
 * @param start_ms    when the read was submitted
 */
void qd_guard_observe_read(struct qd_guard *guard, const struct qd_params *params,
			   const struct qd_slot *slots, qd_mask disk_slots, uint64_t start_ms,
			   uint64_t now_ms);

/** Record that the block from the last qd_guard_stamp() has been written successfully. */
void qd_guard_observe_write(struct qd_guard *guard);

/**
 * Report whether a peer counts as fenced, which voids its mark. The guard trusts this report.
 *
 * @param incarnation  the fenced incarnation, or 0 if no block of the peer has been read. The report
 *                     has no effect if the guard has read another incarnation.
 */
void qd_guard_observe_fencing(struct qd_guard *guard, const struct qd_params *params, uint32_t id,
			      bool fenced, uint64_t incarnation);

/** Record that a peer has been powered off at some time since the local corosync started. */
void qd_guard_observe_power_off(struct qd_guard *guard, uint32_t id);

/**
 * Report first-hand news that a peer has stopped: power fencing that began after this daemon started
 * has succeeded, or an administrator has just confirmed that the peer is off. The guard trusts this
 * report. It notices clean shutdowns by itself. The fencing must also have begun after this node last
 * consented to that peer.
 *
 * @param incarnation  the one that had last been read when the fencing began, or 0 if none had. The
 *                     report has no effect if the guard has read another incarnation since.
 */
void qd_guard_observe_stop(struct qd_guard *guard, const struct qd_params *params, uint32_t id,
			   uint64_t incarnation);

/** Give up the news that a peer has stopped, because it is running again. This is always safe. */
void qd_guard_forget_stop(struct qd_guard *guard, uint32_t id);

/**
 * State whether this node may use outage mode. The initial value is params->outage_mode, which must be
 * false unless all nodes have the same number of votes.
 */
void qd_guard_allow_outage_mode(struct qd_guard *guard, bool allowed);

/* ---- Decisions ---- */

/**
 * Decide whether this node consents that members become ready without the disk, and doubt their slots if
 * so. Call this in every step, and retract in that step any consent that it no longer returns.
 *
 * @param asking  the members that ask for it
 * @return the nodes to which the consent may be sent, in the current membership only
 */
[[nodiscard]] qd_mask qd_guard_consent(struct qd_guard *guard, const struct qd_params *params,
				       qd_mask asking);

/**
 * Complete a block that is about to be written to this node's slot.
 *
 * @param[in,out] block  a block with an extension. The caller sets QD_EXT_VOTING to ask for a grant
 *                       for the current membership. The guard overwrites that flag, the view,
 *                       QD_EXT_COROSYNC_RESTARTED, QD_EXT_IN_USE, QD_EXT_DOUBTS, the ring ID, the
 *                       members, the configured nodes, the quorum, the interval and vote_lifetime. The
 *                       caller sets QD_EXT_OUTAGE_MODE to announce outage mode, and lists the peer of a
 *                       pair as online to release it. The guard overwrites ext.releases.
 */
void qd_guard_stamp(struct qd_guard *guard, const struct qd_params *params, struct qd_block *block,
		    uint64_t now_ms);

/** What the protocol wants to do with the vote in one step. */
enum qd_guard_wish { QD_GUARD_LEAVE_UNCHANGED, QD_GUARD_CAST, QD_GUARD_WITHDRAW };

/** The protocol's request in one step. */
struct qd_guard_request {
	enum qd_guard_wish wish;
	uint64_t good_until_ms; /* for a cast: the protocol's own deadline for it */
	bool unregisters;	/* the quorum device is being unregistered */

	/* The marks cannot arbitrate, because the disk is split. This also ends the grant. The guard
	 * trusts this member; see doc/proof.txt, "Trusted code". */
	bool forbidden;
};

/** What the caller must do. Each value that begins with QD_GUARD_KILL requires that the local
 * corosync be killed, and gives the reason. */
enum qd_guard_verdict {
	QD_GUARD_NOTHING,
	QD_GUARD_VOTE,	       /* pass guard->vote to corosync */
	QD_GUARD_KILL_EXPIRED, /* it may count the vote after the peers stop waiting for the mark */
	QD_GUARD_KILL_STALE,   /* it may count an older cast in a membership without a grant */
	QD_GUARD_KILL_STALLED, /* it is stalled with the vote, and other nodes may be quorate */
};

/**
 * Decide on a request, and enforce the guard's deadlines. Call this last in every step, and again
 * no later than guard->wake_ms.
 *
 * A cast that is not allowed becomes a withdrawal. A withdrawal may be dropped, in which case the
 * caller must repeat it in a later step. The guard may also withdraw the vote unasked.
 */
[[nodiscard]] enum qd_guard_verdict qd_guard_decide(struct qd_guard *guard,
						    const struct qd_params *params,
						    const struct qd_guard_request *request,
						    uint64_t now_ms);

/**
 * Check whether corosync could keep counting the vote if the daemon exited now. Nothing would be
 * left to withdraw that vote, so in this case the caller must kill corosync before it exits.
 */
[[nodiscard]] bool qd_guard_vote_outlives_daemon(const struct qd_guard *guard,
						 const struct qd_params *params);

/* ---- Queries ---- */

/** Return true if corosync is known or must be assumed to count a vote that this node has cast. */
[[nodiscard]] static inline bool qd_guard_voting(const struct qd_guard *guard)
{
	return guard->slot.inherited && guard->counted.any;
}

/** Return true if the current membership has a grant. */
[[nodiscard]] static inline bool qd_guard_granted(const struct qd_guard *guard, uint64_t now_ms)
{
	return guard->grant.given && now_ms < guard->grant.until_ms;
}

/** Return true if this node is ready for outage mode, so that its peers expect it to use that. */
[[nodiscard]] bool qd_guard_outage_ready(const struct qd_guard *guard,
					 const struct qd_params *params);

/** Return true if this node is not ready, and may ask the current membership for its consent. */
[[nodiscard]] bool qd_guard_needs_consent(const struct qd_guard *guard,
					  const struct qd_params *params);

/** Return the peers whose slots are doubted, and which would therefore bar a minority from the vote. */
[[nodiscard]] qd_mask qd_guard_doubted(const struct qd_guard *guard,
				       const struct qd_params *params);

/** Return true if outage mode allows a cast in the current membership, with or without the disk. */
[[nodiscard]] bool qd_guard_outage_grant(const struct qd_guard *guard,
					 const struct qd_params *params);

/**
 * Return true if no other node could take the vote over, so that a stall or a pause is no reason to
 * end it by force. That holds for a node of a pair that is alone and considers its peer stopped, and
 * for a ready node of a larger cluster whose vote counts only in majorities. It never holds with a
 * watchdog, or if params->keeps_vote_deadline is set.
 */
[[nodiscard]] bool qd_guard_unrivaled(const struct qd_guard *guard, const struct qd_params *params);

/**
 * Get the nodes outside the membership that may be voting in outage mode. No cast passes while there
 * is one. The set is empty while the daemon is not connected to corosync.
 */
[[nodiscard]] qd_mask qd_guard_outage_blockers(const struct qd_guard *guard,
					       const struct qd_params *params);

/**
 * Return true if the last read found a mark of this peer that prevents a grant for the current
 * membership. The result is false for a member.
 */
[[nodiscard]] bool qd_guard_mark_conflicts(const struct qd_guard *guard,
					   const struct qd_params *params, uint32_t id);

/** Return the nodes, whether configured or not, for which qd_guard_mark_conflicts() is true. */
[[nodiscard]] qd_mask qd_guard_conflicting_nodes(const struct qd_guard *guard,
						 const struct qd_params *params);

/**
 * Return the time at which the peer's mark expires, unless its slot changes or the mark is kept. For an
 * unreadable slot, this is the time by which any mark that it may hide has expired.
 */
[[nodiscard]] uint64_t qd_guard_mark_expiry_ms(const struct qd_guard *guard,
					       const struct qd_params *params, uint32_t id);

/**
 * Get vote_expiry_wait: how long after a node's last heartbeat its corosync may still count the
 * vote. It uses the longer of the local and the peer's timings, and allows for clock drift.
 *
 * @param id  the peer, or 0 for the longest wait of all configured nodes
 * @return the time in milliseconds, without any survivor lease
 */
[[nodiscard]] uint64_t qd_guard_expiry_wait_ms(const struct qd_guard *guard,
					       const struct qd_params *params, uint32_t id);

/**
 * Check for a quorum mismatch: the nodes outside this partition use a quorum so small that they
 * could reach it without the quorum disk. No cast passes while there is one.
 *
 * @return a peer that advertises such a quorum, or 0 if there is none
 */
[[nodiscard]] uint32_t qd_guard_quorum_mismatch(const struct qd_guard *guard,
						const struct qd_params *params);

/**
 * Check whether this partition needs the votes of members whose corosync has recently restarted,
 * while another partition may still count their previous corosync. No cast passes in that case.
 *
 * @return a peer outside the partition that may be counting them, or 0 if there is none
 */
[[nodiscard]] uint32_t qd_guard_restart_blocker(const struct qd_guard *guard,
						const struct qd_params *params, uint64_t now_ms);

/** Return the quorum that this node's next block advertises: the smallest that corosync may use. */
[[nodiscard]] uint32_t qd_guard_advertised_quorum(const struct qd_guard *guard,
						  const struct qd_params *params);

/** Return true if the quorum to advertise is smaller than the one in this node's slot. */
[[nodiscard]] bool qd_guard_quorum_reduced(const struct qd_guard *guard,
					   const struct qd_params *params);

/**
 * Return true if corosync reports a quorate view that, as far as the peers can tell from this
 * node's slot, depends on the quorum disk vote.
 */
[[nodiscard]] bool qd_guard_quorate_by_device(const struct qd_guard *guard,
					      const struct qd_params *params);

/**
 * Return true if a cast from an older membership may make the current one quorate, and this node has
 * not answered that membership yet. An answer without a grant has corosync killed.
 */
[[nodiscard]] bool qd_guard_stale_cast_pending(const struct qd_guard *guard,
					       const struct qd_params *params);

/**
 * Return true if the message about a vote is in flight, and corosync would count the vote
 * indefinitely if that message were never delivered or were delivered in another membership.
 */
[[nodiscard]] bool qd_guard_awaits_delivery(const struct qd_guard *guard,
					    const struct qd_params *params);

#endif
