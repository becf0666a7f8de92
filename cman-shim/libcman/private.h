/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Internal declarations of libcman: handles, their connections to corosync, the cache of corosync's
 * state, and the node table.
 *
 * Unless stated otherwise, these functions return 0 or a count on success and a negative errno on
 * failure, and do not set errno. Functions that talk to corosync can block indefinitely, so they
 * must run in a thread that call_begin() has started.
 */
#ifndef QD_LIBCMAN_PRIVATE_H
#define QD_LIBCMAN_PRIVATE_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <corosync/cfg.h>
#include <corosync/cmap.h>
#include <corosync/cpg.h>
#include <corosync/quorum.h>
#include <corosync/votequorum.h>

#include "libcman.h"
#include "queue.h"
#include "text.h"

/** Marks exported functions. The library is built with hidden visibility. */
#define CMAN_PUBLIC __attribute__((visibility("default")))
#define UNUSED	    __attribute__((unused))

/** The protocol version of the last CMAN release. Scripts print it. */
#define CMAN_PROTOCOL_MAJOR 6
#define CMAN_PROTOCOL_MINOR 2
#define CMAN_PROTOCOL_PATCH 0

#define CMAN_TABLE_MAX	 1024 /* nodes in the node table */
#define CMAN_LINKS_MAX	 8    /* addresses per node; corosync's limit */
#define CMAN_MEMBERS_MAX 384  /* nodes in a membership; corosync's limit */
#define DATA_MAX	 1492 /* bytes in a data message; CMAN's limit */

struct cman_stack;

/*
 * ---- call.c: calls to corosync, each in its own thread ----
 *
 * corosync's client libraries have no timeouts: if corosync is stopped or hung, they wait forever.
 * They also put messages of 1 MiB on the stack, for which the threads of programs written for CMAN
 * have no room. Each call therefore runs in a thread of the library, and the application's thread
 * waits for it with a timeout. If the call returns after the timeout, its thread closes the
 * connections, which are no longer in use.
 *
 * These threads block all signals. None of them exists between two calls, except during a
 * membership change (see cache_refresh()), so a child process can use the handle after fork(2).
 */

/** The arguments of a call. Each call function uses only some of them. */
struct cman_request {
	int number; /* its meaning depends on the function */
	uint32_t node_id;
	const void *data; /* copied before the call begins; at most DATA_MAX bytes */
	size_t length;	  /* of data, in bytes */
	int extra_ms;	  /* added to the timeout of this call */
	bool ends;	  /* the call only ends something, so a timeout counts as success */
};

/** A function that runs in a call thread. Returns a nonnegative result or a negative errno. */
typedef int call_function(struct cman_stack *s, const struct cman_request *r);

/** A call and the thread that executes it. */
struct cman_call {
	struct cman_stack *stack;
	call_function *function;
	struct cman_request request;
	unsigned char data[DATA_MAX]; /* the copy to which request.data points */
	uint64_t started_ms;	      /* on the clock of call_now_ms() */
	int result;		      /* the function's return value */
	pthread_t thread;
	pid_t pid; /* the process that owns the thread; differs from getpid() after a fork */
	/* Set when the function returns or the waiter gives up, whichever is first. */
	atomic_flag over;
};

#define CALL_LIMIT_MS 7500 /* minimum timeout of a call; libcman(3) documents 10 s */
#define CALL_SPARE_MS 2000 /* added to the token timeout; see call_limit_ms() */
#define CALL_AGAIN_MS 5000 /* how long CS_RETRY() keeps retrying */

/**
 * Compute the timeout of a call. The cluster tolerates a corosync that is unresponsive for less
 * than the token timeout, so its clients must too. See libcman(3), "Timeouts".
 *
 * @return token_ms + CALL_SPARE_MS or CALL_LIMIT_MS, whichever is larger
 */
uint64_t call_limit_ms(uint64_t token_ms);

/** Return the time on CLOCK_MONOTONIC, in milliseconds. */
uint64_t call_now_ms(void);

/**
 * Start a thread that runs `function`. The request and its data are copied into `c`, which must
 * stay valid until the thread has finished.
 *
 * @return 0, or a negative errno such as -EAGAIN if the thread cannot be created
 */
int call_begin(struct cman_call *c, struct cman_stack *s, call_function *function,
	       const struct cman_request *r);

/**
 * Wait for a call to finish, and join its thread.
 *
 * @param until_ms  deadline, on the clock of call_now_ms()
 * @return 0 if c->result is valid; -ETIMEDOUT if the call is still running
 */
int call_wait(struct cman_call *c, uint64_t until_ms);

/**
 * Stop waiting for a call.
 *
 * @return true if the call is still running. Its thread then owns c->stack and calls stack_end() on
 *         it, so the caller must not use either again. False if the call has just finished.
 */
bool call_abandon(struct cman_call *c);

/** Run stack_end() in a thread, and wait for it no longer than the timeout of a call. */
void call_end_stack(struct cman_stack *s);

/** Return the stack for which the current thread runs. Valid only in a call thread. */
struct cman_stack *call_stack(void);

/**
 * Evaluate a corosync library call, and repeat it every 10 ms while it returns CS_ERR_TRY_AGAIN, up
 * to CALL_AGAIN_MS after the current libcman call began. Yields the last cs_error_t.
 */
#define CS_RETRY(call)                   \
	({                               \
		cs_error_t rc_;          \
		do                       \
			rc_ = (call);    \
		while (call_again(rc_)); \
		rc_;                     \
	})

/**
 * Return true, after a short pause, if `rc` is CS_ERR_TRY_AGAIN and there is time left to retry.
 */
bool call_again(cs_error_t rc);

/**
 * Like CS_RETRY(), for a call that creates or destroys a handle of a corosync library. The
 * libraries keep their handles in tables that two threads must not modify concurrently.
 */
#define CS_RETRY_LOCKED(call)                                                                      \
	({                                                                                         \
		cs_error_t alone_;                                                                 \
		CS_RETRY(                                                                          \
			(call_table_lock(true), alone_ = (call), call_table_lock(false), alone_)); \
	})

/**
 * Acquire (true) or release (false) the process-wide lock for those tables. After waiting for about
 * a second, the caller proceeds without the lock.
 */
void call_table_lock(bool acquire);

/* ---- conn.c: one connection to one service of corosync ---- */

/** The corosync services that libcman uses. */
enum cman_service {
	SERVICE_CMAP,
	SERVICE_VOTES,
	SERVICE_QUORUM,
	SERVICE_CFG,
	SERVICE_CPG,
};

/** A connection to one service. */
struct cman_conn {
	enum cman_service service;
	uint64_t handle; /* handle of the corosync library; 0 if closed */
	int fd;		 /* readable when there is something to dispatch */
};

/**
 * Connect to a service.
 *
 * @return 0; -ECONNREFUSED if corosync is not running, or if the peer is not root; -ENOENT if no
 *         quorum provider is configured; -EACCES, -EAGAIN, -ENOMEM or -EIO
 */
int conn_open(struct cman_conn *c, enum cman_service service);

/**
 * Like conn_open(), for an additional connection of a handle that is already open. Returns
 * -EHOSTDOWN instead of -ECONNREFUSED.
 */
int conn_add(struct cman_conn *c, enum cman_service service);

/** Disconnect. Does nothing if the connection is closed. */
void conn_close(struct cman_conn *c);

/**
 * Return true if corosync has closed the connection. Does not block. Check this before a call,
 * because during a call libqb checks only every 2 seconds.
 */
bool conn_is_dead(const struct cman_conn *c);

/**
 * Read one message, if there is one, and pass it to its callback.
 *
 * @return 1 if a message was read; 0 if there was none or the connection is closed; -EHOSTDOWN if
 *         corosync has exited
 */
int conn_dispatch(const struct cman_conn *c);

/** Dispatch all pending messages. Return 0, or an error as conn_dispatch() does. */
int conn_dispatch_all(const struct cman_conn *c);

/** The context value that distinguishes votequorum's replies to our queries from its events. */
#define CONN_QUERY_CONTEXT 1

/* ---- Handlers for corosync's messages: notify.c and data.c ---- */

/**
 * Queue an event for the application's notification callback, if it has one. If the queue is full,
 * the oldest event is dropped.
 *
 * @param reason  one of the CMAN_REASON_ constants
 */
void notify_event(struct cman_stack *s, int reason, int argument);

/** Callback of the quorum service: queue a membership change if the application has subscribed. */
void notify_nodes(quorum_handle_t handle, struct quorum_ring_id ring, uint32_t peer_count,
		  const uint32_t *members, uint32_t joined_count, const uint32_t *joined,
		  uint32_t left_count, const uint32_t *left);

/**
 * Queue a data message from CPG. Messages that are malformed or addressed to another node are
 * ignored.
 *
 * @param node_id  the sender
 * @param length   size of `data` in bytes, including libcman's header
 */
void data_arrives(struct cman_stack *s, uint32_t node_id, const void *data, size_t length);

/**
 * CPG callback for the group of the bound port. The first change decides whether this process owns
 * the port. Later ones queue CMAN_REASON_PORTOPENED and CMAN_REASON_PORTCLOSED events.
 */
void data_port_changes(cpg_handle_t handle, const struct cpg_name *group,
		       const struct cpg_address *members, size_t peer_count,
		       const struct cpg_address *left, size_t left_count,
		       const struct cpg_address *joined, size_t joined_count);

/* ---- node_table.c: all nodes that are configured or have been members ---- */

/** One entry of the node table. */
struct table_node {
	uint32_t id;
	uint32_t position; /* index in corosync's nodelist; used only while that is being read */
	bool named;	   /* the name is from nodelist.node.N.name, not from ring0_addr */
	bool member;
	uint32_t votes; /* configured votes */
	char name[CMAN_MAX_NODENAME_LEN + 1];
	unsigned address_count; /* 0 unless it is a member */
	struct cman_node_address addresses[CMAN_LINKS_MAX];
};

/** The node table. */
struct cman_table {
	struct table_node *nodes; /* allocated; sorted by ascending ID */
	unsigned count;
};

/** Read all nodes from cmap, overwriting `t`. The caller frees t->nodes, even after a failure. */
int table_load(struct cman_table *t, struct cman_stack *s);

/** Find a node by ID. Return a pointer into the table, or NULL. */
const struct table_node *table_by_id(const struct cman_table *t, uint32_t id);

/** Find a node by its exact name. Return a pointer into the table, or NULL. */
const struct table_node *table_by_name(const struct cman_table *t, const char *name);

/* ---- state_cache.c: the most recent state received from corosync ---- */

/** A port that a process on some node has bound. */
struct cman_port {
	uint32_t node_id;
	uint8_t port;
};

/** The bound ports of all nodes. */
struct cman_ports {
	struct cman_port *list; /* allocated; `count` entries */
	unsigned count;
};

/** Cluster-wide settings from cmap. */
struct cman_cluster_settings {
	char name[256];
	uint16_t id;
	unsigned config_version;
	struct cman_node_address multicast[CMAN_LINKS_MAX]; /* per link; 0.0.0.0 if there is none */
};

/** The cached state. */
struct cman_cache {
	unsigned loaded_parts;	 /* mask of the enum cache_part values that have been loaded */
	bool member;		 /* this node is a cluster member */
	struct cman_table table; /* CACHE_NODES */
	struct cman_cluster_settings cluster; /* CACHE_CLUSTER */
	struct cman_ports ports;	      /* CACHE_PORTS */
};

/** Parts of the cache, as bits of a mask. */
enum cache_part {
	CACHE_NODES = 1,
	CACHE_CLUSTER = 2,
	CACHE_PORTS = 4,
	CACHE_MEMBER = 8, /* fail with -ENOENT if this node is not yet a cluster member */
};

/**
 * Refresh the given parts of s->cache, as well as s->membership, s->view and s->own.
 *
 * During the sync phase of a membership change, corosync serves only votequorum until the quorum
 * device has voted. If the program that casts that vote waited for any other service, the two would
 * deadlock. The query therefore runs in an additional thread. If the sync phase blocks it, the
 * caller gets the cached state, updated with the new membership. The function waits only for parts
 * that have never been loaded. See libcman(3), "Membership changes".
 *
 * @param parts  mask of enum cache_part values
 */
int cache_refresh(struct cman_stack *s, unsigned parts);

/**
 * Run cache_refresh() as a call on a handle. To be called from the application's thread.
 *
 * @return the handle's stack, whose contents are valid until the next call on the handle; or NULL
 *         with errno set
 */
const struct cman_stack *cache_get(cman_handle_t handle, unsigned parts);

/** Free the memory that the cache holds, and mark it as empty. */
void cache_free(struct cman_cache *f);

/**
 * Wait until no query is pending. Call this before using the cmap or cfg connection, because the
 * query thread uses them too.
 *
 * @return 0; -EAGAIN if the membership change is still in progress after CALL_AGAIN_MS; -EHOSTDOWN
 *         if the query was started by the parent process before a fork
 */
int cache_wait_for_query(struct cman_stack *s);

/** Read the cluster-wide settings from cmap. */
int cluster_load(struct cman_cluster_settings *f, struct cman_stack *s);

/** Append the bound ports of all nodes to `p`. The caller frees p->list, even after a failure. */
int ports_load(struct cman_ports *p);

/* ---- stack.c: a handle's connections to corosync, and their state ---- */

/** The progress of binding a port: undecided, owned by this process, or owned by another one. */
enum port_state { PORT_JOINING, PORT_OURS, PORT_TAKEN };

/**
 * A handle's connections to the cluster stack, and everything that a call thread may access. This
 * is separate from the handle because a call that has timed out may outlive the handle.
 */
struct cman_stack {
	struct cman_call call; /* the application's current call */
	uint64_t limit_ms;     /* timeout of a call */
	int sources_fd;	       /* epoll descriptor for corosync's connections */
	struct cman_queue queue;

	/* cmap, cfg and quorum do not respond during the sync phase; see cache_refresh(). */
	struct cman_conn cmap;
	struct cman_conn cfg;
	struct cman_conn quorum;
	struct cman_conn votes;
	uint32_t node_id; /* of the local node */
	struct {
		struct quorum_ring_id id;
		unsigned count;
		uint32_t members[CMAN_MEMBERS_MAX];
	} membership;		 /* as last reported by votequorum */
	bool membership_queried; /* the membership has been queried since the last cman_dispatch() */
	struct {
		struct quorum_ring_id ring_id;
		bool quorate;
	} view; /* as last reported by the quorum service, after the sync phase */
	struct votequorum_info own;   /* votes of this node */
	struct votequorum_info other; /* result of the last cman_get_node_extra() */

	/* Used by state_cache.c. */
	struct cman_cache cache;
	struct cman_call query; /* the background query */
	bool query_pending; /* a query has been started, and its result has not been collected */
	struct cman_cache query_result; /* written by the query thread, then moved to `cache` */

	/* Used by notify.c. The callbacks are NULL unless the application has subscribed. */
	cman_callback_t notify;
	cman_confchgcallback_t confchg;
	cmap_track_handle_t version_track[2]; /* one for each of the two version keys */

	/* Used by data.c. */
	uint8_t port; /* the bound port; 0 if none */
	cman_datacallback_t receive;
	struct cman_conn bound;	       /* member of the group "cman.port.N" */
	struct cman_conn data;	       /* member of the group "cman.data.N" */
	enum port_state port_state;    /* the outcome of binding the port */
	struct cman_stack *next_bound; /* next stack in this process that has a bound port */
};

/**
 * Allocate an unconnected stack, to be freed with stack_end(). Return NULL with errno on failure.
 */
struct cman_stack *stack_new(void);

/**
 * Call function that connects to cmap, quorum, votequorum and cfg. Errors are as for conn_open().
 */
int stack_open(struct cman_stack *s, const struct cman_request *r);

/**
 * Disconnect and free the stack. If a query is still running, its thread does so when it returns.
 */
void stack_end(struct cman_stack *s);

/** Make s->sources_fd readable whenever the connection has messages, until it is closed. */
int stack_listen(struct cman_stack *s, const struct cman_conn *c);

/**
 * Read a string from cmap into `text`, truncated to size - 1 bytes.
 *
 * @return 0; -ENOENT if the key is missing; -EINVAL if it has another type; or another -errno
 */
int stack_get_text(struct cman_stack *s, const char *key, char *text, size_t size);

/**
 * Read a number from cmap. The key may have an integer type or be a decimal string, as custom keys
 * from corosync.conf are.
 *
 * @return 0; -ENOENT if the key is missing; -EINVAL if it is not a number from 0 to `max`; or
 *         another -errno
 */
int stack_get_number(struct cman_stack *s, const char *key, uint64_t max, uint64_t *ret_value);

/** Decode a cmap value of `length` bytes as stack_get_number() does. Return 0 or -EINVAL. */
int stack_decode_number(cmap_value_types_t type, const void *raw, size_t length, uint64_t max,
			uint64_t *ret_value);

/** Read the version of the active configuration. It is 0 if corosync.conf specifies none. */
int stack_get_version(struct cman_stack *s, uint64_t *ret_version);

/** Keys that `cman_tool join` writes to corosync.conf from the attributes of <cman>. */
#define CMAN_KEY_CLUSTER_ID	  "libcman.cluster_id"
#define CMAN_KEY_HASH		  "libcman.hash_cluster_id"
#define CMAN_KEY_SHUTDOWN_TIMEOUT "libcman.shutdown_timeout"

/**
 * The two keys for the configuration version. cman_tool writes the first, which corosync ignores.
 * The second is corosync's own, and occurs in files from other tools. The higher value applies,
 * because corosync keeps the first key in cmap after it has left the file.
 */
#define CMAN_KEY_VERSION	  "libcman.config_version"
#define CMAN_KEY_VERSION_COROSYNC "totem.config_version"

/**
 * Query votequorum for the membership (s->membership) and this node's votes (s->own). votequorum
 * reports a new membership as soon as the sync phase begins. Also dispatches all other pending
 * messages of the votequorum and quorum services.
 */
int stack_query_votes(struct cman_stack *s);

/** Return true if corosync is in the sync phase for s->membership, and serves only votequorum. */
bool stack_is_syncing(const struct cman_stack *s);

/** Get a node's votes and state from votequorum. Return -ENOENT if it has never seen the node. */
int stack_votes(struct cman_stack *s, uint32_t node_id, struct votequorum_info *ret_info);

/** Get the addresses of a node, which need not be a member. Return their number, or -errno. */
int stack_addresses(struct cman_stack *s, uint32_t node_id,
		    struct cman_node_address addresses[CMAN_LINKS_MAX]);

/** Describe the quorum device as recorded in s->own. Return false if none is registered. */
bool stack_device(const struct cman_stack *s, struct cman_qdev_info *ret_info);

/* ---- handle.c: the application's handles ---- */

/** The object to which a cman_handle_t points. */
struct cman_handle {
	struct cman_handle *next; /* in the list of open handles */
	void *privdata;		  /* the application's pointer, passed to its callbacks */
	bool admin;		  /* created by cman_admin_init() */
	int epoll_fd; /* for cman_get_fd(); readable on a message or a lost connection */
	int lost_fd;  /* -1 until a call times out; then an eventfd that is always readable */
	struct cman_stack *stack; /* NULL once a call has timed out */
};

/**
 * The kind of handle that a call requires. HANDLE_QUEUE accepts any handle, even after corosync has
 * exited, because messages may still be pending.
 */
enum handle_kind { HANDLE_ANY, HANDLE_ADMIN, HANDLE_CLIENT, HANDLE_QUEUE };

/**
 * Run `function` in a call thread and wait for it. To be called from the application's thread.
 *
 * @return the function's result if it is not negative; otherwise -1 with errno set to the
 *         function's error or to one of these: EINVAL     the handle is invalid, or is an admin
 *         handle and `kind` is HANDLE_CLIENT EPERM      `kind` is HANDLE_ADMIN, but the handle is
 *         not an admin handle EHOSTDOWN  corosync has exited, or this or an earlier call has timed
 *         out
 */
int handle_call(cman_handle_t handle, enum handle_kind kind, call_function *function,
		struct cman_request r);

/** Validate the application's handle. Return NULL, with errno set to EINVAL, if it is not open. */
struct cman_handle *handle_find(cman_handle_t handle);

/** Set errno to -error, where `error` is a negative errno, and return -1. */
int handle_fail(int error);

/** Unbind the port, if one is bound, and close its two CPG connections. */
void data_close(struct cman_stack *s);

/** Return the name of the CPG group "cman.KIND.PORT". `kind` is "port" or "data". */
struct cpg_name port_group_name(const char *kind, unsigned port);

#endif
