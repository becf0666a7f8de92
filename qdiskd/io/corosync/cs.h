/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The connection to the local corosync: votes, membership and runtime configuration.
 *
 * Calls into corosync's libraries have no timeout, so a stalled corosync blocks its caller until it
 * resumes. Two threads therefore own all handles. The helper thread votes, and has votequorum,
 * quorum, CPG, and cfg while it is needed. The side thread has cmap, whose calls block throughout a
 * sync phase. The caller leaves requests in a mailbox and reads a snapshot of corosync's state, and
 * never waits for corosync. This code makes no protocol decisions, does not log, and never accesses
 * the quorum disk.
 *
 * It uses libquorum's model v0. It relies on the following behavior,
 * which was observed in corosync 3.1.7 and is tested by tests/integration/cluster/corosync/cs_adapter.sh:
 *
 *  - Votequorum's nodelist callback arrives at the start of the sync phase, with the new ring ID.
 *    Libquorum's callback arrives at its end, with the same sequence number. Corosync is thus in
 *    the sync phase while the two numbers differ. The sequence number alone identifies a membership
 *    here, because on any one node it only increases.
 *  - During the sync phase, votequorum may already have counted the new votes while clients still
 *    see the old view. Its QUORATE flag alone therefore proves nothing.
 *
 * A stalled corosync executes a waiting request when it resumes, however late that is. Checking the
 * clock cannot prevent a stale vote in that case, but the ring ID in the request does.
 */
#ifndef QD_COROSYNC_CS_H
#define QD_COROSYNC_CS_H

#include <sys/socket.h>

#include "qd_config.h"
#include "qd_corosync.h"
#include "qd_liveness.h"

#define CS_NAME_MAX   254 /* bytes of a quorum device's name; corosync's limit */
#define CS_ERROR_LEN  384 /* size of an error message in bytes, including the NUL */
#define CS_REASON_LEN 64  /* size of the reason for cs_kill_peer(), including the NUL */
#define CS_LINKS_MAX  8	  /* links of a node; corosync's limit */

/** The time that cs_end_wait() gives a live member to answer. Corosync calls it every 50 ms. */
#define CS_ANSWER_MS 120u

/** The connection and its threads. */
struct cs;

/** Errors to log and changes of configuration. The caller compares the counters with its own. */
struct cs_updates {
	uint64_t config_changes;  /* incremented whenever cs_config() has been read again */
	uint64_t error_changes;	  /* incremented whenever `error` changes */
	char error[CS_ERROR_LEN]; /* the most recent error message */
};

/** The quorum disk that a node uses. If the UUID is all zero, it is not compared with others. */
struct cs_disk {
	uint8_t uuid[QD_UUID_LEN];
	char label[QD_LABEL_LEN];
};

/**
 * Settings that the daemons exchange. The caller defines their meaning, but value[0] must not be 0.
 * All zero means that nothing has been received.
 */
struct cs_values {
	uint32_t value[31];
	uint32_t storage; /* an enum qd_storage; qdisk 1.0.0 sends 0, and ignores it */
	/* The rest serves only the status; see daemon/window_reason.h. */
	uint32_t window_order;	/* the maintenance order to which the reason belongs */
	char window_reason[80]; /* a receiver must not rely on its NUL */
};

/** What was seen of a node's fence devices. The values are stored in files, and sent to the peers. */
enum cs_proof_kind {
	CS_PROOF_NONE,
	CS_PROOF_FENCING, /* they stopped the node in a real fencing */
	CS_PROOF_DRILL,	  /* they stopped it in a drill */
	CS_PROOF_REFUTED, /* they reported a false success */
};

/** The latest time of a finding: the end of the year 9999, in seconds since 1970. */
#define CS_PROOF_WALL_MAX_S UINT64_C(253402300799)

/** One finding about a node's fence devices; all zero if there is none. See daemon/fence_proof.h. */
struct cs_proof {
	uint64_t wall_s; /* when it was made, in seconds since 1970 */
	uint32_t kind;	 /* an enum cs_proof_kind */
	uint32_t digest; /* of the devices' agents and parameters */
};

/** The findings about all nodes, at [node ID - 1]. */
struct cs_proof_table {
	struct cs_proof node[QD_NODE_MAX];
};

/**
 * Start both threads. They register the quorum device as soon as corosync is running, and again
 * after each restart of corosync.
 *
 * Call this after daemonizing and setting the scheduling policy. The threads get the caller's
 * policy and priority despite SCHED_RESET_ON_FORK, and block all signals. This is the only
 * function of the connection that allocates memory.
 *
 * @param device_name  name of the quorum device: 1 to CS_NAME_MAX bytes, the same on all nodes
 * @param interval_ms  a call into corosync that lasts longer than this counts as stalled
 * @param disk         this node's quorum disk, which is reported to the peers; it is copied
 * @param settled_path  the file for the record that settled.h describes. It must be on a memory
 *                     file system, and be the same for all daemons of this node.
 * @param[out] ret_cs  the connection; free it with cs_stop()
 * @return 0, -EINVAL for a bad name, -EPERM if the scheduling policy is not permitted, -ENOMEM,
 *         -EMFILE, -EAGAIN, or the error from opening `settled_path`
 */
int cs_start(const char *device_name, uint32_t interval_ms, const struct cs_disk *disk,
	     const char *settled_path, struct cs **ret_cs);

/** Change the interval that was passed to cs_start(). */
void cs_interval(struct cs *cs, uint32_t interval_ms);

/**
 * Stop both threads and free `cs`, which may be NULL. This neither changes the vote nor
 * unregisters the quorum device. It blocks for at most `wait_ms`. If a thread is still stuck in a
 * call then, that thread and `cs` remain until the process ends.
 *
 * @return 0, or -ETIMEDOUT if the helper thread is stuck, so that a vote may still be under way
 */
int cs_stop(struct cs *cs, uint32_t wait_ms);

/**
 * Return an eventfd, owned by `cs`, that becomes readable when something important has changed. A
 * repeated vote with the same result, or a repeated liveness message, does not count as a change.
 */
int cs_fd(const struct cs *cs);

/** Reset the eventfd with one read(2). Call this before cs_get_state(), so no change is missed. */
void cs_event_clear(struct cs *cs);

/**
 * Copy the latest snapshot of corosync's state.
 *
 * @param now_ms  CLOCK_BOOTTIME, used to determine whether corosync is stalled
 */
void cs_get_state(struct cs *cs, uint64_t now_ms, struct qd_corosync *ret_seen);

/** Copy the latest error message and the change counters. */
void cs_updates(struct cs *cs, struct cs_updates *ret_updates);

/** A request to cast or withdraw the vote. */
struct cs_vote {
	uint64_t seq;		/* incremented with every request; returned as polled_seq */
	struct qd_ring_id ring; /* corosync rejects the request under any other ring ID */
	bool cast;		/* true to cast the vote, false to withdraw it */
	uint64_t good_until_ms; /* CLOCK_BOOTTIME after which a cast turns into a withdrawal */
};

/**
 * Request one poll of the quorum device, which casts or withdraws the vote. The result appears in
 * the polled_* members of the snapshot.
 *
 * The mailbox holds one request. A new request of either kind replaces one that the helper thread
 * has not begun. Outside the sync phase, a cast that would change corosync's state first waits for
 * an echo (echo.h), and has no result until then. The thread checks good_until_ms directly before
 * the poll. If corosync rejects a request, because its ring ID is old or the device is not
 * registered, the request is not repeated.
 */
void cs_vote(struct cs *cs, const struct cs_vote *vote);

/**
 * Request that the quorum device be unregistered permanently, after any vote in the mailbox. When
 * that is done, `registered` is false in the snapshot.
 */
void cs_unregister(struct cs *cs);

/**
 * Request that the corosync of another member be killed. This is best effort, and fencing does not
 * rely on it. Corosync rejects the request during the sync phase. The request also waits for an
 * echo and is dropped if the membership changes, because a delayed message would kill that node's
 * next corosync.
 *
 * @param node_id  an ID outside 1 to 64 is ignored
 * @param reason   copied; the latest reason is used for all nodes that are still waiting
 */
void cs_kill_peer(struct cs *cs, uint32_t node_id, const char *reason);

/**
 * Request that corosync replace the membership `ring` without waiting for its token and consensus
 * timeouts. The side thread writes runtime.force_gather twice, CS_ANSWER_MS apart. The first write
 * makes corosync call all members, and the second one drops those that have not answered.
 *
 * The second write waits until the other members in `live` have answered, and is left out if that cannot
 * be seen. Any further member is dropped even if it is only paused, and so may be a live one if two nodes
 * do this at the same time. The caller must rule out both.
 *
 * This is best effort, and is not repeated. Each write is left out if `ring` is no longer the
 * membership or is in its sync phase, or if a later request has named another ring. A request for
 * the all-zero ring thus cancels what has not been written yet. A failed write appears in
 * cs_updates(), and corosync's own timeouts apply then.
 */
void cs_end_wait(struct cs *cs, struct qd_ring_id ring, qd_mask live);

/**
 * Set whether test messages are sent although tokens arrive. Their state is in `test_sent_ms` of the
 * snapshot. Each one makes an idle corosync pass the token around thirty times, so they are costly.
 */
void cs_traffic_test(struct cs *cs, bool wanted);

/**
 * Set this node's liveness message. The helper thread sends it to all members four times per
 * interval until it is replaced. A message that reports nothing is sent only once.
 *
 * @param node_id  this node's ID
 */
void cs_send_liveness(struct cs *cs, uint32_t node_id, const struct qd_liveness_msg *message);

/**
 * Exchange settings with the other daemons. `local` is sent unless it has already been delivered
 * back to this node. All received settings are discarded whenever a daemon joins or leaves, so call
 * this function periodically.
 *
 * @param node_id            this node's ID
 * @param[out] ret_reported  the settings that each node has sent, at [node ID - 1]
 */
void cs_values(struct cs *cs, uint32_t node_id, const struct cs_values *local,
	       struct cs_values ret_reported[QD_NODE_MAX]);

/**
 * Exchange findings about fence devices with the other daemons. Call this periodically. qdisk 1.0.0
 * ignores the message.
 *
 * @param[out] ret_heard  the newest valid findings that were sent since a daemon last joined or left
 */
void cs_proofs(struct cs *cs, const struct cs_proof_table *local, struct cs_proof_table *ret_heard);

/** Return true if `a` replaces `b`. The order is total, and a false success wins within one second. */
bool cs_proof_is_newer(const struct cs_proof *a, const struct cs_proof *b);

/** Return true if this is a finding of a known kind, with a time in range. */
bool cs_proof_is_valid(const struct cs_proof *proof);

/**
 * Kill the local corosync immediately, even if it is stalled. The calling thread sends SIGKILL
 * through a pidfd.
 *
 * @return 0, even if corosync was already dead; -ENOTCONN if there is no pidfd, for example because
 *         corosync was never connected; -ENOSYS if the kernel lacks support; or -EPERM
 */
int cs_kill_local(struct cs *cs);

/**
 * Copy corosync's runtime configuration, which the side thread reads after each connection and
 * each change in cmap. Return false, and copy nothing, if it has not been read yet.
 */
bool cs_config(struct cs *cs, struct qd_cs_config *ret_config);

/** The watchdog timeout of a running sbd if it is not known, or too long to matter. */
#define CS_SBD_NO_LIMIT UINT32_MAX

/**
 * Find sbd's watchdog timeout. This reads files, not corosync. An sbd with disks ignores the timeout
 * in its environment file, and uses the one that is stored on them.
 *
 * @param read_disks  use cs_sbd_disks_read() for such an sbd, which the side thread must not do
 * @return milliseconds; 0 if sbd is not running; or CS_SBD_NO_LIMIT
 */
uint32_t cs_sbd_read(bool read_disks);

/**
 * Read the watchdog timeout from the first of sbd's disks that answers. A child process reads each
 * disk, and is given a second.
 *
 * @param disks  their paths, separated by semicolons; the text is modified
 * @return milliseconds, or CS_SBD_NO_LIMIT
 */
uint32_t cs_sbd_disks_read(char *disks);

/**
 * Read corosync's runtime configuration once, for startup and qdiskd -t. A child process does the
 * reading, and the caller blocks for about `deadline_ms` at most, plus the time for
 * cs_sbd_disks_read(). No later change is lost, because
 * the side thread reads the configuration again.
 *
 * @param[out] error  buffer of `size` bytes; receives a message on failure
 * @return 0, or one of these errors:
 *         -ENOTCONN   corosync is not running
 *         -ETIMEDOUT  corosync did not answer before the deadline
 *         -EAGAIN     corosync is still starting, or its backlog is full
 *         -EACCES     access was denied
 *         -ENODATA    a required key is missing
 *         -E2BIG      the nodelist has more than QD_NODE_MAX nodes
 *         -EIO        a value has the wrong type
 *         -ENOMEM     out of memory
 */
int cs_config_read(uint32_t deadline_ms, struct qd_cs_config *ret_config, char *error, size_t size);

/**
 * Ask corosync for a node's address on each link. The links may differ in their address family. This
 * call blocks while corosync is stopped, so only helper programs and the side thread may use it.
 *
 * @return the number of addresses, or -ENOTCONN if corosync does not provide them
 */
int cs_link_addresses(uint32_t node_id, struct sockaddr_storage ret_address[CS_LINKS_MAX]);

/**
 * Ask corosync which links are down. This call blocks as cs_link_addresses() does.
 *
 * @param[out] ret_down  for each link, the nodes that only other links reach
 * @return 0, or -ENOTCONN if corosync does not answer
 */
int cs_links_down(qd_mask ret_down[CS_LINKS_MAX]);

#endif
