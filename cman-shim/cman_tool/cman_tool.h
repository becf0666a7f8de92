/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Declarations shared by the source files of cman_tool. Output, spacing and exit codes are those of
 * CMAN's cman_tool, because scripts parse them. They are specified in cman_tool(8).
 */
#ifndef QD_CMAN_TOOL_CMAN_TOOL_H
#define QD_CMAN_TOOL_CMAN_TOOL_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "libcman.h"

#define CMAN_TOOL_NAMES_MAX	10 /* maximum number of -n options */
#define CMAN_TOOL_NAME_LEN	65 /* longest node name, in bytes */
#define CMAN_TOOL_ADDRESSES_MAX 8  /* addresses per node; corosync's limit */
#define CMAN_TOOL_TIMED_OUT	2  /* exit code if a change or state was awaited in vain */

/* ---- options.c: the command line ---- */

/** The operation named on the command line. */
enum cman_tool_operation {
	OPERATION_NONE,
	OPERATION_STATUS,
	OPERATION_NODES,
	OPERATION_JOIN,
	OPERATION_LEAVE,
	OPERATION_KILL,
	OPERATION_EXPECTED,
	OPERATION_VOTES,
	OPERATION_VERSION,
	OPERATION_WAIT,
	OPERATION_DEBUG,
	OPERATION_SERVICES,
};

/** How an invalid cluster.conf is treated; selected with -D. */
enum cman_tool_check {
	CHECK_FAIL, /* stop; the default without -D */
	CHECK_WARN, /* print the errors, and continue if possible */
	CHECK_NONE, /* do not check; -D without a value */
};

/**
 * A parsed command line. Strings point into argv, and are NULL if not given. The numbers votes,
 * expected, port, node_id and timeout_s are -1 if not given.
 */
struct cman_tool_options {
	enum cman_tool_operation operation;
	unsigned name_count;
	const char *names[CMAN_TOOL_NAMES_MAX]; /* -n */
	bool addresses;				/* -a */
	const char *columns;			/* -F: comma-separated column names */
	int debug;				/* -d: mask for cman_set_debuglog(); 0 if off */
	int votes;				/* -v */
	int expected;				/* -e */
	bool two_node;				/* -2 */
	const char *multicast;			/* -m */
	int port;				/* -p */
	int node_id;				/* -N */
	const char *cluster;			/* -c */
	const char *keyfile;			/* -k */
	const char *loader;			/* -C */
	bool no_config;				/* -X */
	bool no_realtime;			/* -P */
	enum cman_tool_check check;		/* -D */
	bool reload;				/* -r */
	bool local_only;			/* -S */
	bool wait, wait_quorate;		/* -w, -q */
	int timeout_s;				/* -t */
	bool leave_removed, leave_forced;	/* "remove" and "force" after `leave` */
};

/** What the caller of cman_tool_parse() must do next. */
enum cman_tool_parse {
	PARSE_RUN,     /* perform the operation */
	PARSE_HELP,    /* -h */
	PARSE_VERSION, /* -V */
	PARSE_ERROR,   /* an error was printed */
};

/**
 * Parse a command line that consists of one operation, with options before or after it. Prints
 * errors on stderr and resets the state of getopt().
 */
enum cman_tool_parse cman_tool_parse(int argc, char **argv, struct cman_tool_options *ret_options);

/* ---- format.c: output formatting; these functions do not contact corosync ---- */

/** The values that `cman_tool status` displays. */
struct cman_tool_status {
	cman_version_t version;
	cman_cluster_t cluster;
	const cman_extra_info_t *info; /* followed in memory by its addresses */
	bool has_device;	       /* a quorum device is registered */
	cman_qdev_info_t device;       /* valid only if has_device is true */
	bool quorate;
	int subsystems;	  /* result of cman_get_subsys_count() */
	cman_node_t node; /* the local node */
};

/**
 * The values that `cman_tool nodes` displays for one node. `extra` and the addresses are filled in
 * only for -F or -a.
 */
struct cman_tool_row {
	cman_node_t node;
	cman_node_extra_t extra;
	int address_count;
	struct cman_node_address addresses[CMAN_TOOL_ADDRESSES_MAX];
};

/** Print the output of `cman_tool status`. */
void cman_tool_print_status(FILE *out, const struct cman_tool_status *status);

/**
 * Print one row of the default node list, with the join time in the local time zone. If `addresses`
 * is true and the node has any, print them on a second line.
 */
void cman_tool_print_row(FILE *out, const struct cman_tool_row *row, bool addresses);

/** Print one row with the columns of -F. As in CMAN, an unknown column name prints nothing. */
void cman_tool_print_columns(FILE *out, const struct cman_tool_row *row, const char *columns);

/** Return true if the node is named "Node<id>", which means that it is not in the configuration. */
bool cman_tool_is_placeholder(const cman_node_t *node);

/** Return CMAN's message for a positive errno value. The caller must not free it. */
const char *cman_tool_error_text(int error);

/* ---- messages.c: messages on stderr ---- */

/** Print "<program>: <text>" and a newline on stderr. */
__attribute__((format(printf, 1, 2))) void cman_tool_note(const char *format, ...);

/** Print an error, as cman_tool_note() does. Return 1, the exit code for errors. */
__attribute__((format(printf, 1, 2))) int cman_tool_fail(const char *format, ...);

/** Print "<program>: <what>: " and CMAN's message for the current errno. Return 1. */
int cman_tool_fail_errno(const char *what);

/** Like cman_tool_fail(), for a caller that reports success as a bool. Return false. */
__attribute__((format(printf, 1, 2))) bool cman_tool_refuse(const char *format, ...);

/** Like cman_tool_fail_errno(), for such a caller. Return false. */
bool cman_tool_refuse_errno(const char *what);

/**
 * Explain why the connection to corosync failed, in CMAN's wording, which scripts match.
 *
 * @param error  positive errno from cman_init()
 * @return 1
 */
int cman_tool_fail_open(int error);

/** The message for a corosync that holds its socket, but gives no answer in time. */
#define CMAN_TOOL_HUNG "corosync is running, but does not respond"

/* ---- wait.c: waiting, with a deadline ---- */

/**
 * Return the deadline for -t, counted from now on the clock of clock_now_ms(); 0 if there is none.
 */
uint64_t cman_tool_deadline(const struct cman_tool_options *o);

/**
 * Wait until this node is a cluster member or, if `quorate` is true, until it is quorate.
 *
 * @param deadline_ms  as returned by cman_tool_deadline()
 * @return 0; or, after printing a message, CMAN_TOOL_TIMED_OUT at the deadline or 1 if a call to
 *         corosync fails
 */
int cman_tool_await(cman_handle_t handle, bool quorate, uint64_t deadline_ms);

/** Return true if the change that `arg` describes is in effect. */
typedef bool (*cman_tool_effect_fn)(cman_handle_t handle, const void *arg);

/** Poll for up to `limit_ms` until a change is in effect. Return false, without a message, if it is not. */
bool cman_tool_confirm(cman_handle_t handle, cman_tool_effect_fn in_effect, const void *arg,
		       unsigned limit_ms);

/** How long a daemon may take to show a change that it has accepted. */
#define CMAN_TOOL_CONFIRM_MS 20000u

/** Get the cluster's votes and size, without the addresses. Return false with errno set on failure. */
bool cman_tool_info(cman_handle_t handle, cman_extra_info_t *ret_info);

/* ---- service.c: corosync and qdiskd as services ---- */

/**
 * Find the process of a service through its PID file.
 *
 * @param program  "corosync" or "qdiskd"
 * @return a pidfd, which the caller must close, or -ESRCH if the service is not running
 */
int cman_tool_service_find(const char *program);

/** Return true if the service, "corosync" or "qdiskd", is running. */
bool cman_tool_service_runs(const char *program);

/** Return true if Pacemaker, which has no PID file, is running on this node. */
bool cman_tool_pacemaker_runs(void);

/**
 * Wait until a process has exited.
 *
 * @param limit_ms  timeout in milliseconds; -1 waits forever
 * @return 0 or -ETIMEDOUT
 */
int cman_tool_service_await_end(int pidfd, int limit_ms);

/**
 * Start a service with systemctl or, on a host without systemd, by running the program directly.
 * Blocks for up to 150 seconds.
 *
 * @return 0, or a negative errno after printing a message
 */
int cman_tool_service_start(const struct cman_tool_options *o, const char *program);

/**
 * Stop a service with systemctl if systemd is running. If the process still exists after that, send
 * it SIGTERM and wait up to 10 seconds for it to exit.
 *
 * @return 0, or a negative errno after printing a message
 */
int cman_tool_service_stop(const struct cman_tool_options *o, const char *program);

/** Return true if qdiskd would accept the quorum disk that cluster.conf names. Otherwise print why not. */
bool cman_tool_disk_is_usable(const struct cman_tool_options *o);

/** Start qdiskd, and wait until it has registered the quorum device. Return false after printing why not. */
bool cman_tool_start_qdiskd(cman_handle_t handle, const struct cman_tool_options *o);

/**
 * Make qdiskd reload its configuration, and wait up to 70 seconds for the result.
 *
 * @return 0, also if qdiskd is not running; or a negative errno after printing a message
 */
int cman_tool_reload_qdiskd(const struct cman_tool_options *o);

/* ---- Operations. Each returns the exit code. The first three take a cman_init() handle. ---- */

/** Print the state of the cluster as this node sees it. */
int cman_tool_status(cman_handle_t handle, const struct cman_tool_options *o);

/** List the nodes and the quorum device. */
int cman_tool_nodes(cman_handle_t handle, const struct cman_tool_options *o);

/** Wait until this node is a member or, with -q, until it is quorate. */
int cman_tool_wait(cman_handle_t handle, const struct cman_tool_options *o);

/**
 * Generate corosync.conf, and start corosync and, if a quorum disk is configured, qdiskd. Takes no
 * handle, because corosync is not running yet.
 */
int cman_tool_join(const struct cman_tool_options *o);

/* The remaining operations take a handle from cman_admin_init(). */

/** Print the protocol and configuration versions or, with -r, reload the configuration. */
int cman_tool_version(cman_handle_t handle, const struct cman_tool_options *o);

/** Kill corosync on the nodes named with -n, and wait until they have left. */
int cman_tool_kill(cman_handle_t handle, const struct cman_tool_options *o);

/** Set the votes of the node named with -n, or of this node. */
int cman_tool_votes(cman_handle_t handle, const struct cman_tool_options *o);

/** Set the cluster's expected votes. */
int cman_tool_expected(cman_handle_t handle, const struct cman_tool_options *o);

/** Turn corosync's debug logging on or off. */
int cman_tool_debuglog(cman_handle_t handle, const struct cman_tool_options *o);

/** Stop qdiskd and corosync on this node, unless Pacemaker or another program needs them. */
int cman_tool_leave(cman_handle_t handle, const struct cman_tool_options *o);

#endif
