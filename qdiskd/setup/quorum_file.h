/* Read and edit the quorum section of corosync.conf, and keep every other byte of the file.
 *
 * A key is named as in corosync's cmap, such as "quorum.device.votes". Each function reads `in`
 * to its end and writes to `out`; the caller closes both and checks `out` for write errors. Each
 * returns 0, -EINVAL if the braces do not match, -EIO or -ENOMEM. */
#ifndef QD_SETUP_QUORUM_FILE_H
#define QD_SETUP_QUORUM_FILE_H

#include <stdio.h>

/** Print the value of `key`, one line for each time that the file sets it. */
int quorum_file_get(FILE *in, const char *key, FILE *out);

/**
 * Copy the file with changes.
 *
 * @param remove  NULL-terminated list of keys and whole sections to leave out
 * @param append  lines, each with its newline, to add at the end of the quorum section; may be ""
 * @return as above, or -ENODATA if the file has no quorum section
 */
int quorum_file_edit(FILE *in, char *const *remove, const char *append, FILE *out);

/**
 * Write a configuration on which an isolated corosync can try the quorum section.
 *
 * It has the file's quorum section and nodes with the same votes, but loopback addresses, no key,
 * no log file and no watchdog. Its state directory is /run.
 *
 * @param host  host name of this machine, which becomes the name of the first node
 */
int quorum_file_trial(FILE *in, const char *host, FILE *out);

#endif
