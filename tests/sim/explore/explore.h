/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The explorer: an explicit-state model checker for small clusters. It checks the safety
 * properties in every order of events, whereas the simulator samples orders at random.
 *
 * Two or three production engines, with the real protocol and codec, run in a model world that is
 * a plain structure. From a start state, the explorer tries every enabled event, and repeats that
 * for each resulting state until no new state is left or a limit is reached. States are converted
 * to a canonical form, so that a state that differs from a visited one only in its numbering is not
 * explored again.
 *
 *	explore.c	command line, jobs and their plans
 *	search.c	the search, and the path to a violation
 *	memory.c	compressed states and the set of visited states
 *	event.c		enabled events and the passing of time
 *	fault.c		fault injection, within the fault budget
 *	node.c		machines, daemons and their engine operations
 *	disk.c		the quorum disk
 *	totem.c		corosync: membership
 *	votequorum.c	corosync: votequorum
 *	cs_thread.c	the daemon's connection to corosync
 *	check.c		the safety properties
 *	canon.c		the canonical form of a state
 *	canon_times.c	the canonical form of its timestamps
 *	pack.c		serialization of a state
 *	start.c		start states
 *	trace.c		a readable trace of a path
 *
 * Time advances in steps of XP_INTERVAL / setup.steps. Within a step, events occur in any order.
 * A *due* event must occur before time advances; a *possible* event may occur. Each fault uses up
 * one unit of the path's fault budget. Resuming a stalled daemon or a hung disk path is free.
 *
 * The model makes these assumptions, in addition to those in totem.c and votequorum.c:
 * - I/O on a healthy path completes within its time step. A path may fail or hang. On a hung path,
 *   either the requests do not reach the disk, or their completions are delayed.
 * - After the token is lost, a new membership forms one step later, after the token timeout, or
 *   after token + consensus. Partitions merge immediately. The members install the membership,
 *   announce it to their clients, and end the sync phase. All members take each of these three
 *   steps together, and any other event may occur between the steps.
 * - While the token circulates, votequorum's messages and the daemon's echoes are delivered
 *   immediately. A message that had to wait for the token is delivered in the next membership,
 *   after the sync phase.
 * - A node that kills its own corosync goes down with it.
 * - A daemon learns of a change in corosync immediately, unless it is stalled.
 * - A write that a dead daemon left in flight completes within two intervals, or never.
 * - In the disk outage scenarios, liveness messages are delivered immediately while the token
 *   circulates, and a fence agent succeeds or fails permanently within its time step.
 */
#ifndef TEST_SIM_EXPLORE_EXPLORE_H
#define TEST_SIM_EXPLORE_EXPLORE_H

#include <string.h>

#include "corosync/echo.h"
#include "qd_params.h"
#include "qd_engine.h"

#define XP_NODES    3u
#define XP_INTERVAL 120u /* the heartbeat interval, in ms */
#define XP_SECTOR   512u
#define XP_WRITES   6u	/* limit on orphaned writes in flight */
#define XP_INFOS    8u	/* capacity of each of a node's two message queues */
#define XP_ECHO	    8u	/* flag of an echo message; the higher bits hold its number */
#define XP_EVENTS   64u /* limit on the enabled events of one state */
#define XP_BASE	    ((uint64_t)1 << 24) /* the current time of every canonical state, in ms */

/* ---- The world ---- */

enum xp_kind {
	/* Due events, which must occur before time advances. trace.c describes each event. */
	XP_TICK,
	XP_READ,
	XP_WRITE,
	XP_ALARM,
	XP_NOTIFY,
	XP_PENDING_POLL,
	XP_ANNOUNCE,
	XP_SYNCED,
	XP_EXPIRE,
	XP_STALL_RESET,
	XP_FORM,
	XP_FENCE,
	/* Possible events, which are enabled once nothing is due. */
	XP_TIME,
	XP_RESUME,
	XP_PATH_RECOVERS,
	XP_ORPHAN,
	XP_QUICK_FORM,
	/* Faults. */
	XP_SPLIT,
	XP_MERGE,
	XP_DEATH,
	XP_BOOT,
	XP_KILL,
	XP_RESTART,
	XP_PAUSE,
	XP_PAUSE_BEFORE_POLL,
	XP_FREEZE,
	XP_HANG,
	XP_HANG_LATE,
	XP_READ_ERROR,
	XP_WRITE_ERROR,
	XP_WRITE_LOST,
	XP_STOP,
	XP_KINDS
};

struct xp_event {
	uint8_t kind; /* enum xp_kind */
	uint8_t node; /* node index; for XP_SPLIT, the node that is cut off */
	/*
	 * XP_ORPHAN: index into xp_world.write. XP_FENCE: 1 if the agent succeeds.
	 */
	uint8_t arg;
};

/* votequorum and totem of one node. */
struct xp_corosync {
	struct qd_ring_id ring;
	qd_mask members;
	uint64_t lost_at; /* when the token stopped; 0 while it circulates */
	bool gather;	  /* the token has timed out, so a new membership must form */
	/* Whether the sync phase is running, whether clients have received the new ring ID, and
	 * whether the sync phase is still waiting for this node's poll. */
	bool syncing, announced, wait_poll;
	/* The flags of the quorum device. */
	bool registered, alive, cast;
	bool quorate;		     /* internal flag, not yet reported during the sync phase */
	struct qd_ring_id cast_ring; /* ring ID of the last accepted poll */
	uint64_t deadline;	     /* when the device's ALIVE flag expires; 0 if not set */
	/* Messages sent outside the sync phase, which are also delivered outside it. */
	uint64_t info_count, info[XP_INFOS];
	/* Messages sent during the sync phase, which are also delivered during it. */
	uint64_t sync_count, sync_info[XP_INFOS];
	/* What clients know from the quorum callback (reported_*) and from the node list callback
	 * (announced_*). */
	bool reported_quorate;
	qd_mask reported_view;
	struct qd_ring_id reported_ring, announced_ring;
	qd_mask announced_members;
};

/* A poll that the engine has requested. It stays pending if the daemon stalls before making it. */
struct xp_call {
	bool pending, cast;
	uint64_t seq, good_until_ms, incarnation;
	struct qd_ring_id ring;
};

/* The parts of an eviction notice that affect decisions. Both are 0 if there is no notice. */
struct xp_notice {
	uint64_t incarnation;
	uint64_t fenced_seq; /* 0 if the victim was not fenced */
};

/* The content of a slot. The notices are indexed by victim. */
struct xp_slot {
	struct qd_block block;
	struct xp_notice notice[XP_NODES];
};

struct xp_node {
	bool on;	 /* the machine and its corosync are up */
	bool running;	 /* the daemon process exists */
	bool paused;	 /* the daemon is stalled */
	bool frozen;	 /* the whole machine is paused */
	bool lag;	 /* just resumed, so its due events may occur in any order */
	bool notify;	 /* corosync has a change that the daemon has not processed */
	bool stopped;	 /* the daemon was asked to stop, or has stopped cleanly */
	bool hangs;	 /* the disk path hangs, and requests do not reach the disk */
	bool hangs_late; /* the disk path hangs, and only completions are delayed */
	/* A read is in flight; and its result is already fixed, in `captured`. */
	bool read_in_flight, read_captured;
	/* A write to the node's own slot is in flight; and it has already reached the disk. */
	bool write_in_flight, completed;
	bool unregistered;
	bool outage_cast;   /* the last cast was made in outage mode */
	uint8_t fences;	    /* mask of the nodes that its fence agents are fencing */
	uint8_t group;	    /* network partition; nodes in one group reach each other */
	bool votes_settled; /* the record of qdiskd/corosync/settled.h; false while connected */
	uint64_t tick_due;
	uint64_t stall_reset_at; /* when a stalled or dead daemon's node is reset; 0 never */
	/* Start time of this daemon's last write that reached the disk; 0 if none has. */
	uint64_t completed_start;
	/* The history of its slot, for the no-vote-after-eviction and no-early-eviction checks. */
	uint64_t evicted; /* the incarnation that was evicted last */
	/* Time of the last heartbeat, and of the last one that followed a heartbeat timeout. */
	uint64_t slot_completed, slot_gap_end;
	struct xp_call call;
	struct xp_corosync co;
	struct qd_corosync cs; /* the daemon's knowledge of corosync */
	struct cs_echo echo;
	uint64_t echo_returned; /* last echo delivered, even if not yet processed */
	/* The incarnations that requested echo.vote and echo.last. */
	uint64_t waiting_incarnation, last_incarnation;
	struct xp_notice writing[XP_NODES]; /* the notices in the write that is in flight */
	struct xp_slot captured[XP_NODES];
};

/* An orphaned write: one that a dead daemon has left in flight to its slot. */
struct xp_write {
	uint64_t node;	/* index of the writing node */
	uint64_t until; /* the write completes by this time, or never */
	struct xp_slot slot;
};

struct xp_world {
	uint64_t now;
	uint64_t ring_next; /* sequence number of the next ring ID */
	uint64_t random;    /* the highest incarnation number in use */
	uint8_t faults;	    /* remaining fault budget */
	bool failed;	    /* a safety property is violated */
	uint32_t writes;
	struct xp_write write[XP_WRITES];
	struct xp_slot slot[XP_NODES];
	struct xp_node node[XP_NODES];
};

/* The settings of a search, which are the same in all of its states. */
struct xp_setup {
	uint32_t nodes, steps; /* steps: time steps per interval */
	bool together;	       /* all nodes tick in the same step; otherwise in turn */
	/*
	 * Assume that a node is reset once its daemon has been stalled or dead for vote_lifetime.
	 */
	bool stall_reset;
	bool outage;   /* enable outage_mode, liveness messages and fencing */
	bool watchdog; /* the nodes have a watchdog */
	uint32_t token_ms, consensus_ms;
	uint32_t faults; /* the fault budget of each path */
	uint64_t kinds;	 /* enabled faults: one bit for each enum xp_kind */
};

/* The context pointer of one node's engine operations. */
struct xp_ops_ctx {
	struct xp_run *run;
	uint32_t index;
};

/* The working copy of the world. The search unpacks a state into it, and packs the result. */
struct xp_run {
	struct xp_setup setup;
	uint64_t step_ms;
	struct xp_world w;
	struct qd_engine engine[XP_NODES];
	struct xp_ops_ctx ops_ctx[XP_NODES];
	struct qd_engine_ops ops[XP_NODES];
	struct qd_params params[XP_NODES];
	const char *violation;	  /* description of the violated property */
	bool hold_call;		  /* leave the next requested poll pending */
	const char *trace_prefix; /* prefix of each trace line; NULL disables the trace */
	unsigned line;		  /* number of the last event in the trace */
	bool raw;		  /* do not convert states to canonical form */
	uint8_t image[(XP_NODES + 1) * QD_SLOT_BYTES];
	struct xp_slot image_slot[XP_NODES]; /* the slots that `image` currently encodes */
};

/* event.c */
/* List the enabled events and return their number. The first one is the next in normal order. */
uint32_t xp_events(const struct xp_run *r, struct xp_event event[XP_EVENTS]);
/* Perform an event and its immediate consequences, then check the safety properties. */
void xp_apply(struct xp_run *r, const struct xp_event *event);
/* Perform the immediate consequences of the last event, such as message deliveries. */
void xp_settle(struct xp_run *r);

/* fault.c: xp_faults() appends the enabled faults to `count` events and returns the new count. */
uint32_t xp_faults(const struct xp_run *r, struct xp_event *event, uint32_t count);
void xp_fault(struct xp_run *r, const struct xp_event *event);

/* node.c */
void xp_run_init(struct xp_run *r, const struct xp_setup *setup);
bool xp_awake(const struct xp_node *n);
void xp_boot(struct xp_run *r, uint32_t i, uint64_t first_tick);
void xp_daemon_start(struct xp_run *r, uint32_t i, uint64_t first_tick);
void xp_daemon_gone(struct xp_run *r, uint32_t i);
void xp_power_off(struct xp_run *r, uint32_t i);
void xp_stall(struct xp_run *r, uint32_t i, bool machine);
void xp_resume(struct xp_run *r, uint32_t i);
void xp_fence(struct xp_run *r, uint32_t i, bool works);
void xp_tick(struct xp_run *r, uint32_t i);
void xp_alarm(struct xp_run *r, uint32_t i);

/* disk.c */
void xp_disk_init(struct xp_run *r);
void xp_read_capture(struct xp_run *r, uint32_t i); /* fix the result of the node's read */
void xp_read_end(struct xp_run *r, uint32_t i, enum qd_io io);
void xp_own_write_land(struct xp_run *r, uint32_t i); /* the node's own block reaches the disk */
void xp_write_end(struct xp_run *r, uint32_t i, enum qd_io io);
void xp_write_drop(struct xp_run *r, uint32_t index);
void xp_write_land(struct xp_run *r, uint32_t index);
void xp_orphan(struct xp_run *r, uint32_t i); /* orphan the writes of a daemon that has died */

/* totem.c */
bool xp_token_circulates(const struct xp_run *r, uint32_t i);
qd_mask xp_component(const struct xp_run *r, uint32_t i);
enum xp_form { XP_FORM_NO, XP_FORM_MAY, XP_FORM_MUST };
enum xp_form xp_form_due(const struct xp_run *r, uint32_t i);
void xp_form(struct xp_run *r, uint32_t i);
void xp_corosync_start(struct xp_run *r, uint32_t i);
void xp_totem_settle(struct xp_run *r);

/* votequorum.c */
void xp_sync_start(struct xp_run *r, uint32_t i);
void xp_register(struct xp_run *r, uint32_t i);
bool xp_echo(struct xp_run *r, uint32_t i, uint64_t number); /* false during the sync phase */
bool xp_poll(struct xp_run *r, uint32_t i, struct qd_ring_id ring, bool cast);
/* The two *_due() functions return true only for the lowest member of a membership. */
bool xp_announce_due(const struct xp_run *r, uint32_t i);
void xp_announce(struct xp_run *r, uint32_t i);
bool xp_synced_due(const struct xp_run *r, uint32_t i);
void xp_synced(struct xp_run *r, uint32_t i);
void xp_expire(struct xp_run *r, uint32_t i);
void xp_vote_settle(struct xp_run *r);
void xp_unregister(struct xp_run *r, uint32_t i);

/* cs_thread.c */
void xp_cs_connect(struct xp_run *r, uint32_t i);
void xp_cs_disconnect(struct xp_run *r, uint32_t i);
void xp_cs_vote(struct xp_run *r, uint32_t i);
void xp_cs_receive_liveness(struct xp_run *r, uint32_t i);
void xp_cs_notify(struct xp_run *r, uint32_t i);

/* check.c */
void xp_fail(struct xp_run *r, const char *what);
void xp_check(struct xp_run *r);
void xp_check_write(struct xp_run *r, uint32_t i, uint32_t slot, const uint8_t *bytes);
void xp_check_poll(struct xp_run *r, uint32_t i, uint64_t incarnation, bool cast);
void xp_check_pet(struct xp_run *r, uint32_t i);
void xp_check_completed(struct xp_run *r, uint32_t i); /* a write has landed in slot i */

/* canon.c: convert the current state to its canonical form. */
void xp_canon(struct xp_run *r);
void xp_canon_times(struct xp_run *r); /* in canon_times.c */

/* pack.c: serialize everything that affects future behavior. xp_pack() returns the size. */
#define XP_PACKED_MAX 20480u
size_t xp_pack(struct xp_run *r, uint8_t bytes[XP_PACKED_MAX]);
void xp_unpack(struct xp_run *r, const uint8_t *bytes);

/* start.c */
#define XP_STARTS 12u
/*
 * Bring a freshly initialized run to a start state. Returns false if that variant does not exist.
 */
bool xp_start(struct xp_run *r, const char *name, uint32_t variant);
const char *xp_start_name(uint32_t index); /* NULL after the last one */

/* trace.c */
void xp_trace(const struct xp_run *r, const char *format, ...)
	__attribute__((format(printf, 2, 3)));
void xp_trace_event(struct xp_run *r, const struct xp_event *event);
void xp_trace_logmsg(const struct xp_run *r, uint32_t i, const struct qd_logmsg *msg);

static inline uint32_t xp_id(uint32_t index)
{
	return index + 1;
}

#endif
