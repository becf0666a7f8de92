/* SPDX-License-Identifier: BSD-3-Clause */
/* Finds the helper programs, which are installed in /usr/libexec/qdisk. */
#ifndef QD_SYSTEM_LIBEXEC_H
#define QD_SYSTEM_LIBEXEC_H

#include "qd_config.h"

/**
 * Build the path of a helper program.
 *
 * The directory is $QDISK_LIBEXECDIR if that is an absolute path; otherwise the directory of this
 * executable if it contains qdisk-readconf, as in a build tree; otherwise the compiled-in one.
 * Only the first call accesses the file system, and the daemon makes that call at startup.
 *
 * @return false if the path is too long
 */
bool libexec_path(const char *name, char ret_path[QD_PATH_LEN]);

#endif
