/* SPDX-License-Identifier: BSD-3-Clause */
/* The exit codes of qdiskd. The steps of startup return them, too. */
#ifndef QD_DAEMON_EXIT_STATUS_H
#define QD_DAEMON_EXIT_STATUS_H

#include <assert.h>

#include "qd_protocol.h"

/**
 * Exit codes of qdiskd; see qdiskd(8), "EXIT STATUS". The higher ones come from <sysexits.h>,
 * because systemd displays a name for each code, and its names for 3 to 7, such as NOPERMISSION,
 * would mislead. The protocol's QD_EXIT_* codes have the same values.
 */
enum {
	EXIT_OK = 0,
	EXIT_NO = 1,
	EXIT_USAGE = 2,
	EXIT_COROSYNC = 69,  /* UNAVAILABLE */
	EXIT_DEVICE = 74,    /* IOERR */
	EXIT_DUPLICATE = 76, /* PROTOCOL */
	EXIT_CONFIG = 78,    /* CONFIG */
};
static_assert((int)EXIT_DUPLICATE == (int)QD_EXIT_DUPLICATE_ID,
	      "must match the protocol's exit code");

#endif
