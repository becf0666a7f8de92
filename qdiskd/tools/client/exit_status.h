/* SPDX-License-Identifier: BSD-3-Clause */
/* The exit codes that qdisk-tool and the helper programs share. */
#ifndef QD_CLIENT_EXIT_STATUS_H
#define QD_CLIENT_EXIT_STATUS_H

/** Exit codes. See qdisk-tool(8), "EXIT STATUS". */
enum {
	TOOL_OK = 0,
	TOOL_NO = 1, /* negative result: not quorate, no history, rejected, or a failed check */
	TOOL_USAGE = 2,
	TOOL_CONFIG = 3,   /* no usable configuration */
	TOOL_DEVICE = 4,   /* the quorum disk cannot be accessed */
	TOOL_COROSYNC = 5, /* qdiskd does not reply, or is not connected to corosync */
};

#endif
