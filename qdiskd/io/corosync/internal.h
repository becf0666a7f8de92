/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Declarations that are private to this directory. Functions that call corosync may block, and run
 * only in the two threads or in a child process. All times are CLOCK_BOOTTIME.
 */
#ifndef QD_COROSYNC_INTERNAL_H
#define QD_COROSYNC_INTERNAL_H

#include <pthread.h>
#include <stdatomic.h>

#include "echo.h"
#include "state.h"
#include "liveness_msg.h"
#include "settled.h"

/** Tracks a call into corosync, to detect a stall. Only the calling thread writes it. */
struct cs_call {
	_Atomic uint64_t since_ms; /* when the current call began; 0 if there is none */
};

/** Main function of the helper thread. `cs` is a struct cs. */
void *cs_thread_main(void *cs);

/** Main function of the side thread. `cs` is a struct cs. */
void *cs_side_main(void *cs);

/** What the side thread is to do. */
struct cs_side_requests {
	uint64_t connection;	/* the number of the helper thread's connection; 0 if it has none */
	struct qd_ring_id ring; /* of the latest cs_end_wait() */
	qd_mask live;		/* likewise */
	bool end_wait;		/* the side thread has not begun that request */
	bool stop;
};

/** Make an eventfd readable. Any thread may call this. */
void cs_wake(int fd);

/** The source of an event in the helper thread's epoll set. */
enum { CS_EV_WAKEUP, CS_EV_VOTEQUORUM, CS_EV_QUORUM, CS_EV_CPG, CS_EV_ENDED, CS_EV_COUNT };

/** Record the start of a call. Use CS_CALL() instead of calling this directly. */
void cs_call_begin(struct cs_call *call);

/** Record the end of a call, and return `rc`. */
int cs_call_end(struct cs_call *call, int rc);

/** Call corosync and track the call in `call`. The result is the cs_error_t, as an int. */
#define CS_CALL(call, expression) (cs_call_begin(call), cs_call_end((call), (int)(expression)))

/** A connection to cmap. */
struct cs_cmap {
	uint64_t handle; /* 0 if not open */
	int fd;
	bool changed; /* a tracked key has changed since the last read */
	struct cs_call *call;
};

/**
 * Connect to cmap and track the keys of the runtime configuration.
 *
 * @return 0; or -EAGAIN, -EACCES or -ENOTCONN with a message in `error`, a buffer of `size` bytes
 */
int cs_cmap_open(struct cs_cmap *cmap, struct cs_call *call, char *error, size_t size);

/** Connect to corosync's statistics, which have a map of their own. Return 0 or -ENOTCONN. */
int cs_cmap_open_stats(struct cs_cmap *cmap, struct cs_call *call);

/** Close the connection if it is open. */
void cs_cmap_close(struct cs_cmap *cmap);

/** Process notifications, which set cmap->changed. Return 0, or -ENOTCONN if corosync is gone. */
int cs_cmap_dispatch(struct cs_cmap *cmap);

/**
 * Read the runtime configuration. If a key changes meanwhile, read it again, up to five times in
 * all, to get consistent values.
 *
 * @param[in,out] ret_config  must be all zero or the result of the previous read
 * @return 0, or an error as for cs_config_read()
 */
int cs_cmap_read(struct cs_cmap *cmap, struct qd_cs_config *ret_config, char *error, size_t size);

/** The state of cs_proofs(). */
struct cs_proof_exchange {
	struct cs_proof_table local, heard;
	bool due; /* `local` must be sent */
};

/** The connection to corosync. The members are grouped by the threads that may use them. */
struct cs {
	/* Constant after cs_start(), except for the atomic interval. */
	char name[CS_NAME_MAX + 1]; /* of the quorum device */
	_Atomic uint32_t interval_ms;
	int event_fd;  /* wakes the caller */
	int caller_fd; /* an epoll set with event_fd and pid_fd; see cs_fd() */
	int wakeup_fd; /* wakes the helper thread; edge-triggered and never read */
	int exit_fd;   /* readable when the helper thread has ended */
	int epoll_fd;
	int side_wakeup_fd; /* wakes the side thread */
	int side_exit_fd;   /* readable when the side thread has ended */
	pthread_t thread, side_thread;

	/* Shared without the lock. */
	struct cs_call call;	  /* of the helper thread */
	_Atomic bool test_wanted; /* see cs_traffic_test() */
	/* The side thread has seen the token move, so no test message is needed before this time. */
	_Atomic uint64_t token_moves_until_ms;

	/* Shared under the lock, which is never held during a call that can block. */
	pthread_mutex_t lock;
	struct cs_mailbox mailbox;
	struct cs_side_requests side;
	struct qd_corosync published;	     /* the last published copy of `now` */
	struct cs_updates published_updates; /* the last published copy of `updates` */
	struct qd_cs_config config;	     /* the last configuration that was read successfully */
	struct cs_values reported[QD_NODE_MAX]; /* each daemon's settings, at [node ID - 1] */
	struct cs_proof_exchange proofs;
	int pid_fd; /* pidfd of corosync, or -1 */

	/* Used only by the helper thread. */
	struct cs_disk disk;
	struct qd_corosync now; /* corosync's current state */
	struct cs_updates updates;
	uint64_t votequorum, quorum; /* handles; 0 if not open */
	int votequorum_fd, quorum_fd;
	uint64_t cpg; /* handle; 0 if not open */
	int cpg_fd;
	bool cpg_joined;
	uint64_t sender; /* random; identifies this process in its echoes */
	struct cs_echo echo;
	struct cs_settled settled; /* what the next connection inherits from `echo` */
	bool vote_proven;	   /* the echo that echo.vote was waiting for has returned */
	struct liveness_msg liveness_msg;
	struct cs_send_liveness liveness; /* the liveness message that is being repeated */
	uint64_t liveness_due_ms;	  /* when to send it again */
	uint64_t test_delivered_ms;	  /* when the last test message of any node arrived */
	qd_mask kill; /* nodes to kill once echo number `kill_after` has returned */
	uint64_t kill_after;
	char kill_reason[CS_REASON_LEN];
	/* The last membership in whose sync phase end_token_hold() has sent its message. */
	struct qd_ring_id hold_ended_ring;
	uint64_t connection; /* counts the connections that have been opened */
	bool config_awaited; /* the side thread has not reported on this connection yet */
	struct qd_cs_config local_config; /* the helper thread's own copy of the configuration */
	bool lost;			  /* the connection has failed and must be closed */
	bool info_wanted;		  /* the results of votequorum_getinfo() are out of date */
	bool unregistered; /* the caller has unregistered the device; never register it again */
	uint64_t retry_ms; /* do not connect or register before this time */
};

/* ---- votequorum.c. The functions set cs->lost if they find that corosync is gone. ---- */

/** Connect to libquorum and votequorum. Return 0 or -ENOTCONN; see cs->updates.error. */
int cs_quorum_open(struct cs *cs);

/** Close both connections if they are open. */
void cs_quorum_close(struct cs *cs);

/** Run all waiting callbacks, which update cs->now. */
void cs_quorum_dispatch(struct cs *cs);

/** Return true if corosync has a registered quorum device, such as that of an earlier daemon. */
bool cs_device_known(struct cs *cs);

/** Try to register the quorum device, and set cs->retry_ms for the next attempt. */
void cs_register(struct cs *cs);

/** Cast or withdraw the vote, and record the result in cs->now and cs->echo. */
void cs_poll(struct cs *cs, const struct cs_vote *vote);

/**
 * Poll a withdrawal while a cast is waiting for an echo. The caller of cs_vote() sees no result.
 */
void cs_keep_alive(struct cs *cs, struct qd_ring_id ring);

/** Update the vote counts in cs->now, and withdraw the vote again if a stale cast is counted. */
void cs_info(struct cs *cs);

/** Unregister the quorum device permanently. */
void cs_drop_device(struct cs *cs);

/* ---- cpg.c ---- */

/** Connect to CPG and reset the echo and liveness state. Return 0, or -ENOTCONN with a message. */
int cs_cpg_open(struct cs *cs);

/** Leave the group cleanly, but only if the quorum device has been unregistered. */
void cs_cpg_leave(struct cs *cs);

/** Close the connection if it is open, and clear the echo state. */
void cs_cpg_close(struct cs *cs);

/** Process all delivered messages and changes of the group. */
void cs_cpg_dispatch(struct cs *cs);

/** Send the next echo. If that fails, cs->echo.want stays set. */
void cs_cpg_echo(struct cs *cs);

/** Send the liveness message, and schedule its repetition. */
void cs_cpg_liveness(struct cs *cs);

/** Send a message that tests whether traffic flows, if one is due. */
void cs_cpg_test(struct cs *cs);

/** Send this node's settings to all daemons. A failure is not retried. */
void cs_cpg_values(struct cs *cs, const struct cs_values *values);

/** Send this node's findings about fence devices, if that is due. */
void cs_cpg_proofs(struct cs *cs);

/* ---- proofs.c; these functions take the lock ---- */

/** Return true, once, if this node's findings must be sent. `ret_table` is filled in only then. */
bool cs_proofs_take(struct cs *cs, struct cs_proof_table *ret_table);

/** Merge the valid findings of a message into those that have been heard. */
void cs_proofs_received(struct cs *cs, const struct cs_proof_table *table);

/* ---- gather.c ---- */

/** What corosync does about its membership, and so what a write of runtime.force_gather would do. */
enum cs_gather {
	CS_GATHER_UNKNOWN,   /* the statistics cannot be read */
	CS_GATHER_NONE,	     /* it waits for the token; a write would make it call all members */
	CS_GATHER_UNSETTLED, /* it calls them; a write might drop a live one */
	CS_GATHER_ANSWERED,  /* all live members have answered; a write would drop the others */
};

/** Read how many packets of any kind have arrived from each of these members, into [node ID - 1]. Return
 * false if the statistics cannot be read. Only the side thread may call this. */
bool cs_gather_packets(const struct cs_cmap *stats, qd_mask live,
		       uint64_t ret_packets[QD_NODE_MAX]);

/** Watch corosync for CS_ANSWER_MS, or two join timeouts if that is longer. `live` does not include this
 * node. Only the side thread may call this. */
enum cs_gather cs_gather_watch(const struct cs_cmap *cmap, const struct cs_cmap *stats,
			       qd_mask live);

/* ---- cfg.c ---- */

/** Ask corosync to kill the corosync on each of `nodes`. Errors are stored in cs->updates. */
void cs_kill_nodes(struct cs *cs, qd_mask nodes, const char *reason);

/** Return true if this cs_error_t means that the connection to corosync is lost. */
bool cs_gone(int rc);

#endif
