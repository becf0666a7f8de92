/* cluster.conf to struct qd_config.
 *
 * The only way into libxml2. qdiskd is not linked with it: it runs qdisk-readconf (readconf.c) and
 * gets the result from it (config.c). Elements, attributes, limits and defaults: qdisk(5). */
#ifndef CLUSTERCONF_H
#define CLUSTERCONF_H

#include <stddef.h>
#include <stdio.h>

#include "qd_config.h"

#define CLUSTERCONF_ERROR_LEN 1024u /* long enough for every refusal */
#define CLUSTERCONF_BYTES_MAX 1048576u

/* Open a file for clusterconf_read(). Never blocks on a fifo, and never makes a
 * terminal the controlling one. Returns a descriptor, which the caller closes, or
 * negative errno and one line in `error`; -EINVAL: not a regular file. */
int clusterconf_open(const char *path, char *error, size_t error_size);

/* Read a cluster.conf from a descriptor of clusterconf_open(). `path` is only its name
 * for messages.
 *
 * On success *ret holds what the file says. Numbers that are not in the file are QD_UNSET, except
 * these, which hold their default: two_node (0; also if <quorumd> overrides it), a node's votes
 * (1), a heuristic's score (1), post_fail_delay_s (0), post_join_delay_s (6), nice (0), fence
 * (auto) and all of log. quorumd_line 0: there is no <quorumd>; the caller judges that. Notices are
 * in the order of the file's parts.
 *
 * Returns 0, -EBADMSG if the file is empty or not well-formed XML, -EINVAL if it is rejected
 * for another reason, -ENOMEM, or the errno of reading. `error` then holds one
 * line with file, line, element, attribute, value and what is allowed, without a
 * newline or control character; *ret is untouched. If it has room for more than
 * CLUSTERCONF_ERROR_LEN bytes, it gets a line for each refusal. */
int clusterconf_read(int fd, const char *path, struct qd_config *ret, char *error,
		     size_t error_size);

/* clusterconf_open(), clusterconf_read(), close. */
int clusterconf_parse(const char *path, struct qd_config *ret, char *error, size_t error_size);

#define CLUSTERCONF_COROSYNC_FILE "corosync.conf" /* the file's name in messages */

/* Read the text of corosync.conf, which is changed, where there is no cluster.conf: qdisk(5),
 * "Without cluster.conf". *ret is as clusterconf_read() makes it, with `corosync_conf_only` set and
 * without nodes; undefined if it is refused. Returns as that. */
int clusterconf_corosync_file(char *text, struct qd_config *ret, char *error, size_t error_size);

/* Write the schema of cluster.conf, in RELAX NG. */
void clusterconf_schema_print(FILE *f);

#endif
