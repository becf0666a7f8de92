/* SPDX-License-Identifier: BSD-3-Clause */
/* Read and edit corosync.conf, and keep every byte of the file that is not to be changed.
 *
 * A key is named as in corosync's cmap, such as "quorum.device.votes". Each function reads `in`
 * to its end and writes to `out`; the caller closes both and checks `out` for write errors. Each
 * returns 0, -EIO, -ENOMEM, or -EINVAL for a syntax error. Those that identify nodes also return
 * -EINVAL if the nodes are in several nodelist sections. */
#ifndef QD_SETUP_QUORUM_FILE_H
#define QD_SETUP_QUORUM_FILE_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "qd_config.h"

/** Print the value of `key`, one line for each time that the file sets it. */
int quorum_file_get(FILE *in, const char *key, FILE *out);

/**
 * Print a line "NAME ADDRESS ID" for each node that has an address. ADDRESS is that of the node's
 * lowest link, and also serves as the NAME of a node without a name. ID is empty if not set.
 */
int quorum_file_nodes(FILE *in, FILE *out);

/**
 * Write a configuration on which an isolated corosync can try the quorum section.
 *
 * It has the file's quorum section and nodes with the same votes, but loopback addresses, no key,
 * no log file and no watchdog. Its state directory is /run.
 *
 * @param host  host name of this machine, which becomes the name of the first node
 */
int quorum_file_trial(FILE *in, const char *host, FILE *out);

/** Print "KEY=VALUE" for each value, in the order of the file. */
int quorum_file_list(FILE *in, FILE *out);

/* The following functions seek to the beginning of `in`, so it must not be a pipe. */

/** Copy the last value of `key` to `ret_value`, which is unchanged if the file lacks the key. */
int quorum_file_value(FILE *in, const char *key, char *ret_value, size_t size);

/** Replace the nodelist of `cs` with that of the file. Nodes beyond QD_NODE_MAX are left out. */
int quorum_file_nodelist(FILE *in, struct qd_cs_config *cs);

/** Describe the error -EINVAL of any function here as "line N: REASON", in at most `size` bytes. */
void quorum_file_explain(FILE *in, char *ret_text, size_t size);

/**
 * Copy the file with one edit. An edit that has already been made changes nothing.
 *
 *	KEY=VALUE			Set a key. An existing one keeps its place. A new one follows
 *					the keys of its section, which is created if necessary.
 *	KEY=				Remove a key, or a whole section.
 *	remove-node=ID			Remove a node.
 *
 * @param edit  the text of the edit, which is modified
 * @return as above; -ENODATA if the edit has no '=', or its outermost section is missing; or -EILSEQ
 *         if VALUE has a line break or a '{', or a part of KEY is empty or has other characters than
 *         letters, digits, '_' and '-'
 */
int quorum_file_edit(FILE *in, char *edit, FILE *out);

#endif
