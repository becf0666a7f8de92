/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Translate a parsed cluster.conf into the text of corosync.conf. This module performs no I/O.
 *
 * A configuration that corosync 3 would not accept is rejected with an explanation. A caller that
 * installs the text must also create the directories of the log files and provide the key file,
 * because corosync does not start without them. cluster.conf(5), "GENERATING
 * COROSYNC.CONF", describes the translation.
 */
#ifndef QD_PARAMS_COROSYNC_CONF_H
#define QD_PARAMS_COROSYNC_CONF_H

#include <stdbool.h>
#include <stddef.h>

#include "qd_config.h"

#define COROSYNC_CONF_BYTES   262144u /* enough for 64 nodes with 8 links and the longest names */
#define COROSYNC_CONF_KEYFILE "/etc/corosync/authkey" /* corosync's default */

/** The result of the translation. The caller allocates it; it is too large for the stack. */
struct corosync_conf {
	size_t length; /* length of `text`, excluding the NUL */
	char text[COROSYNC_CONF_BYTES];
	char keyfile[QD_PATH_LEN]; /* the key file that corosync needs; empty without encryption */
	/* Remarks for the administrator, about settings that have no equivalent in corosync 3 and
	 * about choices that the translation has made. */
	uint32_t remark_count;
	char remark[QD_NOTICES_MAX * 2][QD_NOTICE_LEN];
};

/**
 * Generate corosync.conf. The same input always produces the same text.
 *
 * @param params      the result of qd_params_resolve(), which supplies the token timeout and the
 *                    quorum device's votes and timeouts; NULL if the configuration has no <quorumd>
 * @param[out] ret    the text and the remarks; valid only on success
 * @param[out] error  buffer of `error_size` bytes. On failure it receives one line that says what
 *                    is wrong and what would be accepted.
 * @return false if the configuration cannot be translated
 */
bool corosync_conf_write(const struct qd_config *config, const struct qd_params *params,
			 struct corosync_conf *ret, char *error, size_t error_size);

#endif
