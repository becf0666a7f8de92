/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Loading of the configuration file, as seen from the daemon and the tools.
 *
 * The daemon does not parse the file itself. It runs the reader, qdisk-readconf (readconf.c), and
 * receives a struct qd_config through a memory file. The daemon validates that reply, because a
 * malicious file may have compromised the reader and must not compromise the daemon as well.
 *
 * At startup, use config_load(), which blocks. A reload must not block the cycle: call
 * config_start(), then config_receive() whenever config_fd() is readable. Always finish with
 * config_stop(), even if the caller's deadline has passed.
 */
#ifndef QD_CONFIG_CONFIG_H
#define QD_CONFIG_CONFIG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include "qd_config.h"
#include "io/system/child.h"

/** Buffer size for an error message, in bytes. */
#define CONFIG_ERROR_LEN 1024u
/** Time that the reader is allowed. */
#define CONFIG_DEADLINE_MS 5000
/** Program name of the reader. */
#define CONFIG_READER "qdisk-readconf"
/** First field of the reader's reply. */
#define CONFIG_WIRE_MAGIC 0x51444346u /* "QDCF" */

/** Default path of cluster.conf. */
#define CONFIG_FILE "/etc/cluster/cluster.conf"

/** Return the path of cluster.conf, honoring the environment variable of CMAN's programs. */
static inline const char *config_file(void)
{
	const char *file = getenv("COROSYNC_CLUSTER_CONFIG_FILE");

	return file ? file : CONFIG_FILE;
}

/** The file that holds all qdisk settings if there is no cluster.conf. */
#define CONFIG_COROSYNC "/etc/corosync/corosync.conf"

/** Header of the reader's reply. The reader and the daemon must come from the same build. */
struct config_wire {
	uint32_t magic;
	uint32_t config_size; /* sizeof(struct qd_config), to detect a different build */
	int32_t status;	      /* 0: a configuration follows; negative errno: a message follows */
	uint32_t padding;     /* 0; aligns the configuration that follows */
};

/** A running reader. */
struct config_reader {
	struct child child;
	int reply_fd;		/* memory file to which the reader writes its reply */
	char file[QD_PATH_LEN]; /* absolute path of the configuration file */
};

/**
 * Keep the installed reader open, so that this process goes on using it after a package upgrade.
 *
 * The reader's reply is a struct qd_config, whose layout differs between versions. A daemon must
 * still be able to read its configuration, because an upgrade does not always restart it. If the
 * file cannot be opened, the reader that is installed at the time is used.
 */
void config_keep_reader(void);

/**
 * Start the reader, without waiting for any disk. If the program cannot be executed,
 * config_receive() reports that.
 *
 * @param path  the configuration file; its absolute path must be shorter than QD_PATH_LEN
 * @return 0, or a negative errno with a one-line message in `error`. After an error, there is no
 *         reader to stop.
 */
int config_start(struct config_reader *ret_reader, const char *path, char *error,
		 size_t error_size);

/** Return the descriptor that becomes readable when config_receive() has a result. */
int config_fd(const struct config_reader *reader);

/**
 * Fetch and validate the reader's reply, without blocking.
 *
 * Call config_stop() after any result other than -EAGAIN. On failure, `error` holds a one-line
 * message and *ret is unchanged.
 *
 * @return 0 if *ret holds a valid configuration; -EAGAIN if the reader is still running; -EPROTO if
 *         it died or sent an invalid reply; or the reader's own error, such as -ENOENT or -EACCES
 *         if it could not open the file, or -EINVAL or -EBADMSG if it rejected the content
 */
int config_receive(struct config_reader *reader, struct qd_config *ret, char *error,
		   size_t error_size);

/** Kill and reap the reader. Waits at most 100 ms for it to exit. */
void config_stop(struct config_reader *reader);

/**
 * Run the reader and wait up to `deadline_ms` for the configuration. Meant for startup and for
 * "qdiskd -t".
 *
 * @return -ETIMEDOUT, or as config_start() and config_receive()
 */
int config_load_within(const char *path, int deadline_ms, struct qd_config *ret, char *error,
		       size_t error_size);

/** Call config_load_within() with CONFIG_DEADLINE_MS. */
int config_load(const char *path, struct qd_config *ret, char *error, size_t error_size);

/**
 * Copy a valid configuration, except for the unused part of its text pool. The daemon's memory is
 * locked, and touching that part would pin about 250 KB for nothing.
 */
void config_copy(struct qd_config *ret, const struct qd_config *config);

/** Return true if two valid configurations are identical. */
bool config_equal(const struct qd_config *a, const struct qd_config *b);

/**
 * Check that the configuration specifies a quorum disk. At startup, either error is fatal. On a
 * reload, the daemon rejects the file and keeps its current configuration.
 *
 * @return 0, -ENOENT if there is no <quorumd>, or -ENODEV if neither device= nor label= is set. On
 *         failure, `error` holds a one-line message.
 */
int config_names_device(const struct qd_config *config, char *error, size_t error_size);

/* ---- ask_agents.c ---- */

/** Name of the helper program that checks the fence agents' parameters. */
#define CONFIG_AGENTS "qdisk-check-agents"

/** Receives one line of that program's output, without the newline; see check_finding_parse(). */
typedef void (*config_agents_fn)(void *arg, const char *line);

/**
 * Run CONFIG_AGENTS, which compares the parameters that the file passes to each fence agent with
 * the agent's metadata. Blocks until it exits, which can take several seconds.
 *
 * @param node  the node whose devices to check, or NULL for all nodes
 * @return 0, or a negative errno if the program could not be run
 */
int config_agents(const char *path, const char *node, config_agents_fn report, void *arg);

/**
 * Validate a configuration that was received from the reader, so that it is safe to use.
 *
 * Checks that strings are terminated, counts and indexes are within their arrays, numbers are
 * within the limits of qd_config.h, and node IDs are unique. Has no side effects.
 *
 * @return NULL if it is valid, or the name of the first invalid field
 */
const char *config_invalid(const struct qd_config *config);

#endif
