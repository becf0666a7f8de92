/* SPDX-License-Identifier: BSD-3-Clause */
/* Read and edit corosync.conf, and keep every byte of the file that is not to be changed.
 *
 * A key is named as in corosync's cmap, such as "quorum.device.votes". Each function reads `in`
 * to its end and writes to `out`; the caller closes both and checks `out` for write errors. Each
 * returns 0, -EINVAL if the braces do not match, -EIO or -ENOMEM. */
#ifndef QD_SETUP_QUORUM_FILE_H
#define QD_SETUP_QUORUM_FILE_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "generate.h"

/** Print the value of `key`, one line for each time that the file sets it. */
int quorum_file_get(FILE *in, const char *key, FILE *out);

/**
 * Copy the file with changes.
 *
 * @param remove   NULL-terminated list of keys and whole sections to leave out
 * @param section  the name of a section, such as "quorum"
 * @param append   lines, each with its newline, to add at the end of that section; may be ""
 * @return as above, or -ENODATA if the file does not have that section
 */
int quorum_file_edit(FILE *in, char *const *remove, const char *section, const char *append,
		     FILE *out);

/**
 * Print a line "NAME ADDRESS ID" for each node that has an address. ADDRESS is the first one in the
 * node's section, and also serves as the NAME of a node without a name. ID is empty if not set.
 */
int quorum_file_nodes(FILE *in, FILE *out);

/** Print the text of each comment line, without the '#' and the surrounding blanks. */
int quorum_file_comments(FILE *in, FILE *out);

/**
 * Copy the file with a node added to the nodelist. The keys votes and expected_votes are left out
 * of the quorum section, so that corosync derives them from the nodelist.
 *
 * @return as above, or -ENODATA if the file has no nodelist
 */
int quorum_file_add_node(FILE *in, const struct setup_node *node, FILE *out);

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

/**
 * Copy the file with `key` set to `value`, or without the key if the value is "".
 *
 * An existing key keeps its place. A new one is added at the end of its section, which is created if
 * necessary.
 *
 * @return as above, or -ENODATA if even the key's outermost section is missing
 */
int quorum_file_set(FILE *in, const char *key, const char *value, FILE *out);

/** Return true if the nodelist has a node with this ID. */
bool quorum_file_has_node(FILE *in, uint32_t node_id);

/** Copy the file without the section of the node with this ID, if there is one. */
int quorum_file_remove_node(FILE *in, uint32_t node_id, FILE *out);

#endif
