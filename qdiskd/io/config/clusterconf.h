/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Parser that converts cluster.conf to struct qd_config.
 *
 * This module uses libxml2. qdiskd is not linked with that library: the daemon runs
 * qdisk-readconf (readconf.c) and receives the result (config.c). For the elements, attributes,
 * limits and defaults, see qdisk(5). The parser uses static buffers and is not thread-safe.
 */
#ifndef QD_CONFIG_CLUSTERCONF_H
#define QD_CONFIG_CLUSTERCONF_H

#include <stddef.h>
#include <stdio.h>

#include "qd_config.h"

/** Buffer size that holds any single error message, in bytes. */
#define CLUSTERCONF_ERROR_LEN 1024u
/** Maximum size of a configuration file, in bytes. */
#define CLUSTERCONF_BYTES_MAX 1048576u

/**
 * Open a file for clusterconf_read(). Does not block on a FIFO or acquire a controlling terminal.
 *
 * @param[out] error  a one-line message on failure
 * @return a descriptor, which the caller must close; -EINVAL if the file is not a regular file or
 *         is too large; or another negative errno
 */
int clusterconf_open(const char *path, char *error, size_t error_size);

/**
 * Parse a configuration file: a cluster.conf or corosync.conf.
 *
 * Numbers that the file does not set are QD_UNSET, except for the following, which get their
 * defaults: two_node (0, also if <quorumd> overrides it), a node's votes (1), a heuristic's score
 * (1), post_fail_delay_s (0), post_join_delay_s (6), fence (auto) and all members of `log`.
 * quorumd_line is 0 if there is no <quorumd>; the caller decides whether that is an error. Notices
 * are grouped by the part of the file that they concern.
 *
 * The function disables core dumps for the process, because the file may contain passwords.
 *
 * @param fd          descriptor from clusterconf_open()
 * @param path        file name for messages. CONFIG_COROSYNC selects the corosync.conf syntax.
 * @param[out] ret    the configuration; unchanged on failure
 * @param[out] error  on failure, one line without control characters that gives the file, line,
 *                    element, attribute, value and allowed values. Only the first error is
 *                    reported.
 * @return 0, -EBADMSG if the file is empty or not well-formed XML, -EINVAL if it is rejected for
 *         another reason, or the negative errno of a failed read
 */
int clusterconf_read(int fd, const char *path, struct qd_config *ret, char *error,
		     size_t error_size);

/** Open, parse and close a file. Returns as clusterconf_open() and clusterconf_read(). */
int clusterconf_parse(const char *path, struct qd_config *ret, char *error, size_t error_size);

/** Maximum number of errors that clusterconf_validate() reports. */
#define CLUSTERCONF_ERRORS_MAX 1024u

/** One reason for which a file was rejected. */
struct clusterconf_error {
	uint32_t line;			  /* 0 if the error does not concern one line */
	char text[CLUSTERCONF_ERROR_LEN]; /* without the file name and the line number */
};

/** All reasons for which a file was rejected. Too large for the stack. */
struct clusterconf_errors {
	unsigned count;
	struct clusterconf_error error[CLUSTERCONF_ERRORS_MAX];
};

/**
 * Like clusterconf_parse(), but report all errors, each with its line number as a separate field.
 *
 * @param[out] ret_errors  the errors in the order of detection; previous contents are discarded
 */
int clusterconf_validate(const char *path, struct qd_config *ret,
			 struct clusterconf_errors *ret_errors);

/** The name under which messages refer to corosync's configuration file. */
#define CLUSTERCONF_COROSYNC_FILE "corosync.conf"

/**
 * Parse corosync.conf, for a cluster without a cluster.conf.
 * See qdisk(5), "Settings in corosync.conf".
 *
 * @param text      the NUL-terminated contents of the file; modified during parsing
 * @param[out] ret  as for clusterconf_read(), but without nodes and with `corosync_conf_only` set;
 *                  undefined on failure
 * @return 0, or -EINVAL with a message in `error`
 */
int clusterconf_corosync_file(char *text, struct qd_config *ret, char *error, size_t error_size);

/** Print the RELAX NG schema of cluster.conf. */
void clusterconf_schema_print(FILE *f);

#endif
