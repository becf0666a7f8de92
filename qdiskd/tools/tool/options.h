/* SPDX-License-Identifier: BSD-3-Clause */
/* The command line of qdisk-tool, and the commands that send control requests to qdiskd. */
#ifndef QD_TOOL_OPTIONS_H
#define QD_TOOL_OPTIONS_H

#include <stdbool.h>

/** Error message for commands that require a node as their operand. */
#define NODE_MISSING "a node is missing; specify its name or ID"

/** Maximum number of --get options. */
#define OPTIONS_KEYS_MAX 32u

/** A parsed command line. The strings point into argv, and are NULL if they were not given. */
struct options {
	const struct command *command;
	const char *socket;   /* --socket; STATUS_SOCKET by default */
	const char *node;     /* first operand: a node, a device or a duration */
	const char *second;   /* second operand: a reason for maintenance, a node for test-disk */
	unsigned seconds;     /* --seconds: duration of the disk test */
	const char *where;    /* -c: a file for check and test-fence, a disk for why */
	const char *textfile; /* --textfile, for metrics */
	const char *since;    /* --since, for why */
	const char *key[OPTIONS_KEYS_MAX]; /* the arguments of --get, for status */
	unsigned key_count;
	bool json, watch, verbose, all, html;
	unsigned yes; /* number of -y options, for fence-ack */
};

/** One command of qdisk-tool. */
struct command {
	const char *name;
	const char *options; /* letters of the options that it accepts besides --socket */
	unsigned operands_min, operands_max; /* minimum and maximum number of operands */
	int (*run)(const struct options *o); /* returns the exit status */
	const char *missing;		     /* error message for a missing operand */
	/* If not NULL, a program that implements the command and parses its options. */
	const char *script;
};

/** All commands. The array ends with an entry whose name is NULL. */
extern const struct command commands[];

/** Return the command with this name, or NULL if there is none. */
const struct command *command_find(const char *name);

/*
 * ---- Control commands ----
 *
 * These commands require root. They return TOOL_OK; TOOL_NO if the request was rejected or did not
 * complete, after printing the reason; TOOL_COROSYNC if qdiskd does not reply; or TOOL_USAGE.
 */

/** Make qdiskd reload its configuration, and wait up to about a minute for the result. */
int cmd_reload(const struct options *o);

/**
 * Start or end a maintenance window, and wait up to about ten seconds for the other nodes to read
 * it. The first operand is a duration such as "30m", or "end". The optional second one is the
 * reason.
 */
int cmd_maintenance(const struct options *o);

/**
 * Confirm to qdiskd and Pacemaker that a node is down, like CMAN's fence_ack_manual(8). Asks
 * two questions on standard input; each -y skips one.
 */
int cmd_fence_ack(const struct options *o);

/**
 * Confirm that all nodes that this node is waiting for are powered off. The administrator must type
 * their names on standard input.
 */
int cmd_fence_ack_all(const struct options *o);

/**
 * Parse the options, the command and its operands. Exits the process for --help and --version.
 *
 * @return 0, or -EINVAL after printing an error
 */
int options_read(int argc, char **argv, struct options *ret);

#endif
