/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * libcman, version 3: the client library of the cluster manager CMAN, implemented on corosync 3.
 *
 * This library is source and binary compatible with CMAN's libcman.so.3, so the names, values,
 * sizes and offsets in this header must not change.
 *
 * Unless its comment says otherwise, a function returns 0 on success, and -1 with errno set on
 * failure. Any function can fail with these errors:
 *
 *   EINVAL     The handle has been passed to cman_finish(), or a pointer is NULL.
 *   EHOSTDOWN  Corosync has exited or did not respond in time. The handle can then only be passed
 *              to cman_finish().
 *   EAGAIN     Corosync remained busy for 5 seconds.
 *   EPERM      Corosync does not permit this user to perform the operation.
 *   EIO        Corosync rejected the request for a reason that has no equivalent in CMAN.
 *
 * Some functions have one of the following requirements, and fail as shown if it is not met:
 *
 *   an admin handle  EPERM if the handle is not from cman_admin_init()
 *   a client handle  EINVAL if the handle is from cman_admin_init()
 *   membership       ENOENT while this node is not yet a cluster member
 *
 * Calls may block while they wait for corosync. Only one thread at a time may use a handle.
 * libcman(3) describes the time limits, and the rules for fork(2), signals and callbacks.
 */
#ifndef LIBCMAN_H_DEFINED
#define LIBCMAN_H_DEFINED

#include <netinet/in.h>
#include <sys/time.h>

#ifdef __cplusplus
extern "C" {
#endif

#define LIBCMAN_VERSION 3

/** Size limits in bytes. Those of strings exclude the terminating NUL. */
#define CMAN_MAX_ADDR_LEN	      sizeof(struct sockaddr_in6)
#define CMAN_MAX_NODENAME_LEN	      255
#define MAX_CLUSTER_NAME_LEN	      16
#define CMAN_MAX_FENCE_AGENT_NAME_LEN 255

/** Special node IDs. */
#define CMAN_NODEID_ALL	  0  /* as the destination of a message: all nodes */
#define CMAN_NODEID_US	  0  /* in a query: this node */
#define CMAN_NODEID_QDISK -1 /* in a query: the quorum device */

/** The `reason` argument of a notification callback. See cman_callback_t. */
typedef enum {
	CMAN_REASON_PORTCLOSED,
	CMAN_REASON_STATECHANGE,
	CMAN_REASON_PORTOPENED,
	CMAN_REASON_TRY_SHUTDOWN,
	CMAN_REASON_CONFIG_UPDATE
} cman_call_reason_t;

/** Values for the `reason` argument of cman_leave_cluster(). */
#define CMAN_LEAVEFLAG_DOWN    0
#define CMAN_LEAVEFLAG_REMOVED 3
#define CMAN_LEAVEFLAG_FORCE   0x10

/** Flags for cman_shutdown(). */
#define CMAN_SHUTDOWN_ANYWAY  1
#define CMAN_SHUTDOWN_REMOVED 2

/** Flags for cman_dispatch(). As in CMAN, the ignore mask is not the sum of the ignore flags. */
#define CMAN_DISPATCH_ONE	   0
#define CMAN_DISPATCH_ALL	   1
#define CMAN_DISPATCH_BLOCKING	   2
#define CMAN_DISPATCH_TYPE_MASK	   3
#define CMAN_DISPATCH_IGNORE_REPLY 4
#define CMAN_DISPATCH_IGNORE_DATA  8
#define CMAN_DISPATCH_IGNORE_EVENT 16
#define CMAN_DISPATCH_IGNORE_MASK  46

/** Flags in cman_extra_info_t.ei_flags. */
#define CMAN_EXTRA_FLAG_2NODE		   1
#define CMAN_EXTRA_FLAG_ERROR		   2
#define CMAN_EXTRA_FLAG_SHUTDOWN	   4
#define CMAN_EXTRA_FLAG_DISALLOWED	   8
#define CMAN_EXTRA_FLAG_DIRTY		   16
#define CMAN_EXTRA_FLAG_DISALLOWED_ENABLED 32

/** The reasons for which a node left the cluster, in cman_node_extra_t.cnx_leave_reason. */
#define CLUSTER_LEAVEREASON_DOWN	 0
#define CLUSTER_LEAVEREASON_KILLED	 1
#define CLUSTER_LEAVEREASON_PANIC	 2
#define CLUSTER_LEAVEREASON_REMOVED	 3
#define CLUSTER_LEAVEREASON_REJECTED	 4
#define CLUSTER_LEAVEREASON_INCONSISTENT 5
#define CLUSTER_LEAVEREASON_DEAD	 6
#define CLUSTER_LEAVEREASON_NORESPONSE	 7

/** Node states, in cnx_state and ei_node_state. The values differ from corosync's. */
#define CLUSTER_NODESTATE_JOINING    1
#define CLUSTER_NODESTATE_MEMBER     2
#define CLUSTER_NODESTATE_DEAD	     3
#define CLUSTER_NODESTATE_LEAVING    4
#define CLUSTER_NODESTATE_DISALLOWED 5

/** Flags for cman_set_debuglog(). */
#define CMAN_DEBUGLOG_NONE	 0
#define CMAN_DEBUGLOG_BARRIER	 2
#define CMAN_DEBUGLOG_MEMBERSHIP 4
#define CMAN_DEBUGLOG_DAEMON	 8
#define CMAN_DEBUGLOG_AIS	 16

/** An opaque connection to the cluster stack, from cman_init() or cman_admin_init(). */
typedef void *cman_handle_t;

/**
 * One address of a node: a struct sockaddr_in (16 bytes) or a struct sockaddr_in6 (28 bytes), with
 * the port set to 0. If cna_addrlen is 0, the node has no address.
 */
typedef struct cman_node_address {
	int cna_addrlen;
	char cna_address[CMAN_MAX_ADDR_LEN];
} cman_node_address_t;

/** A node or the quorum device. In a list of nodes, the quorum device has the ID 0. */
typedef struct cman_node {
	int cn_nodeid;
	cman_node_address_t cn_address; /* the node's first address */
	char cn_name[CMAN_MAX_NODENAME_LEN + 1];
	int cn_member;		    /* 1 for a cluster member, otherwise 0 */
	int cn_incarnation;	    /* ring sequence number; 0 if not a member */
	struct timeval cn_jointime; /* wall-clock time of joining; 0 if unknown */
} cman_node_t;

/** The state and votes of a node, as reported by votequorum. */
typedef struct cman_node_extra {
	int cnx_nodeid;
	int cnx_state; /* CLUSTER_NODESTATE_* */
	int cnx_votes;
	int cnx_expected_votes;
	int cnx_leave_reason; /* CLUSTER_LEAVEREASON_* */
} cman_node_extra_t;

/** CMAN's protocol version, which is always 6.2.0, and the configuration version (cv_config). */
typedef struct cman_version {
	unsigned int cv_major;
	unsigned int cv_minor;
	unsigned int cv_patch;
	unsigned int cv_config;
} cman_version_t;

/** The cluster's name, its 16-bit ID, and the low 32 bits of the ring sequence number. */
typedef struct cman_cluster {
	char ci_name[MAX_CLUSTER_NAME_LEN + 1];
	uint16_t ci_number;
	uint32_t ci_generation;
} cman_cluster_t;

/**
 * This node's view of the cluster.
 *
 * The structure has a variable length: 2 * ei_num_addresses elements of struct sockaddr_storage
 * begin at ei_addresses. The multicast address of each interface comes first (0.0.0.0 if the
 * transport has none), followed by each interface's own address. The elements are not aligned, so
 * copy them before use.
 */
typedef struct cman_extra_info {
	int ei_node_state;     /* CLUSTER_NODESTATE_* */
	int ei_flags;	       /* CMAN_EXTRA_FLAG_* */
	int ei_node_votes;     /* this node's votes */
	int ei_total_votes;    /* votes of members and an available quorum device */
	int ei_expected_votes; /* the highest value that any member expects */
	int ei_quorum;	       /* votes needed for quorum */
	int ei_members;	       /* number of members, without the quorum device */
	char ei_ports[32];     /* bound ports: port p is bit p%8 of byte p/8 */
	int ei_num_addresses;
	char ei_addresses[1];
} cman_extra_info_t;

/** The quorum device. */
typedef struct cman_qdev_info {
	char qi_name[CMAN_MAX_NODENAME_LEN + 1];
	/* CLUSTER_NODESTATE_MEMBER if the device is available, otherwise CLUSTER_NODESTATE_DEAD. */
	int qi_state;
	int qi_votes;
} cman_qdev_info_t;

/* ---- Handles ---- */

/**
 * Connect to the cluster stack on this node.
 *
 * @param privdata  passed unchanged to all callbacks; may be NULL
 * @return a client handle, which the caller must release with cman_finish(), or NULL with errno:
 *         ECONNREFUSED  corosync is not running
 *         EACCES        corosync denies access to this user
 *         ENOENT        corosync is running without votequorum
 *         ETIMEDOUT     corosync does not respond
 *         EAGAIN or ENOMEM
 */
cman_handle_t cman_init(void *privdata);

/**
 * Connect like cman_init(), but return an admin handle for the functions that change the cluster.
 * This also fails with EACCES if the effective user is not root.
 */
cman_handle_t cman_admin_init(void *privdata);

/**
 * Disconnect and free a handle, and unbind its port. If a shutdown is waiting for this handle's
 * reply, closing the handle counts as consent.
 */
int cman_finish(cman_handle_t handle);

/** Replace the `privdata` pointer that is passed to callbacks. */
int cman_setprivdata(cman_handle_t handle, void *privdata);

/** Store the handle's current `privdata` pointer in *privdata. */
int cman_getprivdata(cman_handle_t handle, void **privdata);

/* ---- Notifications ---- */

/**
 * Callback for cluster events. `reason` is a cman_call_reason_t, which determines what `arg` means:
 *
 *   CMAN_REASON_STATECHANGE    1 if the partition is quorate, otherwise 0. This event is sent each
 *                              time that the votes are counted.
 *   CMAN_REASON_CONFIG_UPDATE  The new configuration version.
 *   CMAN_REASON_TRY_SHUTDOWN   CMAN_SHUTDOWN_ANYWAY or 0. Reply with cman_replyto_shutdown().
 *   CMAN_REASON_PORTOPENED,    The ID of a node on which a program has bound or unbound the port to
 *   CMAN_REASON_PORTCLOSED     which this handle is bound. The first event is for this node.
 */
typedef void (*cman_callback_t)(cman_handle_t handle, void *privdata, int reason, int arg);

/**
 * Callback for data messages.
 *
 * @param buf     the message, `len` bytes
 * @param port    the sender's port; 0 if the sender had not bound one
 * @param nodeid  the sender's node
 */
typedef void (*cman_datacallback_t)(cman_handle_t handle, void *privdata, char *buf, int len,
				    uint8_t port, int nodeid);

/** Callback for membership changes. Each list is an array of node IDs, followed by its length. */
typedef void (*cman_confchgcallback_t)(cman_handle_t handle, void *privdata,
				       unsigned int *member_list, int member_list_entries,
				       unsigned int *left_list, int left_list_entries,
				       unsigned int *joined_list, int joined_list_entries);

/**
 * Register the callback for cluster events, replacing any previous one. If a shutdown is already
 * waiting for replies, the callback is notified of it too. Requires a client handle.
 */
int cman_start_notification(cman_handle_t handle, cman_callback_t callback);

/** Stop the delivery of cluster events. */
int cman_stop_notification(cman_handle_t handle);

/** Register the callback for membership changes. It is never called for an admin handle. */
int cman_start_confchg(cman_handle_t handle, cman_confchgcallback_t callback);

/** Stop the delivery of membership changes. */
int cman_stop_confchg(cman_handle_t handle);

/**
 * Get a file descriptor for poll(2), which becomes readable when cman_dispatch() has work to do or
 * when corosync has exited.
 *
 * @return the descriptor. It belongs to the handle and never changes, so do not close it.
 */
int cman_get_fd(cman_handle_t handle);

/**
 * Deliver pending messages by invoking the callbacks in the calling thread.
 *
 * @param flags  a combination of the following:
 *               CMAN_DISPATCH_ONE           deliver at most one message
 *               CMAN_DISPATCH_ALL           deliver messages until none is left
 *               CMAN_DISPATCH_BLOCKING      wait indefinitely for the first message
 *               CMAN_DISPATCH_IGNORE_DATA   leave data messages queued
 *               CMAN_DISPATCH_IGNORE_EVENT  leave events queued
 * @return 1 if a message was delivered, and 0 if none was pending or CMAN_DISPATCH_ALL was given.
 *         With CMAN_DISPATCH_ONE alone, the result is 1 whenever the descriptor was readable,
 *         because existing programs take 0 to mean that the connection has ended. Fails with
 *         ENOBUFS if a blocking call finds 128 ignored messages queued, or with ENOMEM.
 */
int cman_dispatch(cman_handle_t handle, int flags);

/* ---- Nodes ---- */

/**
 * Count the entries that cman_get_nodes() would return. Requires membership.
 *
 * @return the number of nodes that are configured or have been seen, plus 1 if a quorum device is
 *         registered
 */
int cman_get_node_count(cman_handle_t handle);

/**
 * List the nodes in ascending order of ID, followed by the quorum device with the ID 0. Requires
 * membership. Fails with EINVAL if maxnodes is less than 1, or with ENOMEM.
 *
 * @param[out] retnodes  the number of entries stored
 * @param[out] nodes     array of `maxnodes` elements
 */
int cman_get_nodes(cman_handle_t handle, int maxnodes, int *retnodes, cman_node_t *nodes);

/** List the disallowed nodes, like cman_get_nodes(). Corosync has none, so the list is empty. */
int cman_get_disallowed_nodes(cman_handle_t handle, int maxnodes, int *retnodes,
			      cman_node_t *nodes);

/**
 * Look up a node by name or by ID. Requires membership. Fails with ENOENT if there is no such node.
 *
 * @param nodeid        a node ID or CMAN_NODEID_US, which is used only if node->cn_name is empty;
 *                      or CMAN_NODEID_QDISK, which selects the quorum device regardless of the name
 * @param[in,out] node  on entry, cn_name must hold the exact name to look for, or be empty
 */
int cman_get_node(cman_handle_t handle, int nodeid, cman_node_t *node);

/**
 * Get a node's state and votes. Requires membership.
 *
 * @param nodeid  a node ID or CMAN_NODEID_US. An unknown ID and CMAN_NODEID_QDISK fail with EINVAL.
 */
int cman_get_node_extra(cman_handle_t handle, int nodeid, cman_node_extra_t *node);

/**
 * Get all addresses of a node. A node that is not a member has none. Fails with EINVAL if the node
 * is unknown or max_addrs is negative.
 *
 * @param nodeid          a node ID; in this function, 0 does not stand for this node
 * @param[out] num_addrs  the number of addresses that the node has
 * @param[out] addrs      array of `max_addrs` elements
 */
int cman_get_node_addrs(cman_handle_t handle, int nodeid, int max_addrs, int *num_addrs,
			struct cman_node_address *addrs);

/* ---- The cluster. The first four functions do not require membership. ---- */

/** Return 1 if the cluster stack is running. */
int cman_is_active(cman_handle_t handle);

/** Return 1 if this node's partition is quorate, and 0 if it is not. */
int cman_is_quorate(cman_handle_t handle);

/** Get the protocol version and the version of the active configuration. */
int cman_get_version(cman_handle_t handle, cman_version_t *version);

/**
 * Get the cluster's name, ID and generation. The name is truncated to 16 bytes. If no ID is
 * configured, the ID is a hash of the full name.
 */
int cman_get_cluster(cman_handle_t handle, cman_cluster_t *clinfo);

/**
 * Get this node's view of the cluster. Requires membership.
 *
 * @param[out] info  buffer of `maxlen` bytes. 64 bytes plus 256 per interface are always enough. If
 *                   the buffer is smaller, ei_num_addresses is the number of addresses that fit.
 * @param maxlen     a value below 68 fails with EINVAL
 */
int cman_get_extra_info(cman_handle_t handle, cman_extra_info_t *info, int maxlen);

/**
 * Count the programs that are connected to the cluster manager.
 *
 * @return always 1, for the caller, because corosync does not report this number
 */
int cman_get_subsys_count(cman_handle_t handle);

/* ---- Changing the cluster ---- */

/**
 * Make all nodes reload their configuration, like 'corosync-cfgtool -R', and verify that its
 * version is at least version->cv_config. If cv_config is 0, any version is accepted. If the
 * requested version is already active, nothing is reloaded. Requires an admin handle and
 * membership. Errors:
 *
 *   EINVAL  the protocol version in `version` differs from the library's
 *   EPERM   the requested version is older than the active one
 *   ENOENT  the configuration cannot be read, or is older than requested
 */
int cman_set_version(cman_handle_t handle, const cman_version_t *version);

/**
 * Leave the cluster immediately by stopping the local corosync, without consulting other programs.
 * Requires an admin handle. Fails with ENOTCONN if this node is not in a cluster.
 *
 * @param reason  ignored
 */
int cman_leave_cluster(cman_handle_t handle, int reason);

/**
 * Leave the cluster if all local programs that have called cman_start_notification() agree. The
 * call waits for their replies for up to the shutdown timeout, by default 5 seconds. Requires an
 * admin handle. Fails with EBUSY if a program objects or does not reply, and with EALREADY if
 * another shutdown is already waiting for replies.
 *
 * @param flags  CMAN_SHUTDOWN_ANYWAY leaves regardless of the replies. CMAN_SHUTDOWN_REMOVED has no
 *               effect, because corosync cannot lower the remaining nodes' expected votes.
 */
int cman_shutdown(cman_handle_t handle, int flags);

/** Reply to CMAN_REASON_TRY_SHUTDOWN. A `yesno` of 0 objects, and any other value agrees. */
int cman_replyto_shutdown(cman_handle_t handle, int yesno);

/**
 * Make corosync exit on a node. This happens asynchronously. Requires an admin handle and
 * membership. Fails with EINVAL if the node is not a member.
 */
int cman_kill_node(cman_handle_t handle, int nodeid);

/**
 * Set the votes of a member. Requires an admin handle. Fails with EINVAL if `votes` is below 1 or
 * too large, with ENOENT if there is no such node, and with ENOTCONN if the node is not a member.
 *
 * @param nodeid  a node ID, or 0 for this node
 */
int cman_set_votes(cman_handle_t handle, int votes, int nodeid);

/**
 * Set the expected votes of the whole cluster. Requires an admin handle and membership. Fails with
 * EINVAL if the value is below 1, below the current total of votes, or too large.
 */
int cman_set_expected_votes(cman_handle_t handle, int expected_votes);

/**
 * Switch corosync's debug logging on or off for all of its subsystems. Requires an admin handle.
 *
 * @param subsystems  any positive value switches it on, and 0 switches it off
 */
int cman_set_debuglog(cman_handle_t handle, int subsystems);

/* ---- Data messages ---- */

/**
 * Bind a port and register the callback for its messages. A handle can bind one port, and on each
 * node a port can be bound by only one handle. Requires a client handle. Fails with EADDRINUSE if
 * the port is already bound.
 *
 * @param port  1 to 255; 0 fails with EINVAL
 */
int cman_start_recv_data(cman_handle_t handle, cman_datacallback_t callback, uint8_t port);

/** Stop the delivery of data messages. The port stays bound until cman_finish(). */
int cman_end_recv_data(cman_handle_t handle);

/**
 * Send a data message. All nodes receive the messages for a port in the same order. Requires a
 * client handle.
 *
 * @param len     at most 1492 bytes
 * @param flags   ignored
 * @param port    the destination port; 0 stands for the port that this handle has bound
 * @param nodeid  the destination node, or CMAN_NODEID_ALL, which includes this node
 * @return a positive number, or -1 with errno EMSGSIZE if the message is too long or EINVAL if
 *         another argument is invalid
 */
int cman_send_data(cman_handle_t handle, const void *buf, int len, int flags, uint8_t port,
		   int nodeid);

/**
 * Check whether a program on a node has bound a port. Requires membership.
 *
 * @param nodeid  a node ID, or 0 for this node
 * @return 1 if the port is bound and 0 if it is not. Fails with ENOENT if there is no such node,
 *         with ENOTCONN if it is not a member, and with EBUSY if the caller should try again.
 */
int cman_is_listening(cman_handle_t handle, int nodeid, uint8_t port);

/* ---- Stubs, which exist only so that programs written for CMAN link and start ---- */

/** Declare that this node has state. The call succeeds, but has no effect. */
int cman_set_dirty(cman_handle_t handle);

/** Report that a node has been fenced. The call succeeds, but the report is not stored. */
int cman_node_fenced(cman_handle_t handle, int nodeid, uint64_t fence_time, char *agent);

/**
 * Get a node's fencing history. The result is always that the node has never been fenced, with the
 * time 0 and an empty agent name.
 *
 * @param[out] agent  may be NULL
 */
int cman_get_fenceinfo(cman_handle_t handle, int nodeid, uint64_t *fence_time, int *fenced,
		       char *agent);

/** Barriers are not supported. Each of these four functions always fails with ENOSYS. */
int cman_barrier_register(cman_handle_t handle, const char *name, int flags, int nodes);
int cman_barrier_change(cman_handle_t handle, const char *name, int attribute, int arg);
int cman_barrier_wait(cman_handle_t handle, const char *name);
int cman_barrier_delete(cman_handle_t handle, const char *name);

/* ---- Quorum device ---- */

/**
 * Get the registered quorum device. It counts as available if it is alive and casts its vote on
 * this node. Requires membership. Fails with ENOENT if no device is registered.
 */
int cman_get_quorum_device(cman_handle_t handle, struct cman_qdev_info *info);

/**
 * Register a quorum device, which is initially unavailable. Registering the same name again has no
 * effect. Requires an admin handle and membership. Fails with EINVAL if an argument is invalid,
 * with EBUSY if another device is registered, and with EALREADY if a node has this name.
 *
 * @param name   1 to 254 bytes
 * @param votes  must equal quorum.device.votes in corosync's configuration
 */
int cman_register_quorum_device(cman_handle_t handle, char *name, int votes);

/**
 * Unregister the quorum device. Requires an admin handle. Fails with EINVAL if none is registered,
 * and with EBUSY while it is available: call cman_poll_quorum_device() with 0 first.
 */
int cman_unregister_quorum_device(cman_handle_t handle);

/**
 * Report whether the quorum device is available, which casts or withdraws its vote. The call must
 * be repeated within quorum.device.timeout, and applies to corosync's current membership. Requires
 * an admin handle. Fails with EINVAL if no device is registered, and with EAGAIN if the membership
 * changed twice during the call.
 *
 * @param isavailable  nonzero if the device is available
 */
int cman_poll_quorum_device(cman_handle_t handle, int isavailable);

#ifdef __cplusplus
}
#endif

#endif
