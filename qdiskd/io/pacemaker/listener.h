/* SPDX-License-Identifier: BSD-3-Clause */
/* The reports of qdisk-fencer-listener, which tells qdiskd what the local fencer does.
 *
 * Each report is a line "R KIND NODES BEGAN ENDED". KIND is the character of an enum listener_report,
 * and the rest are decimal numbers. NODES is a mask of corosync node IDs. An operation has begun after
 * BEGAN and has ended after ENDED, in ms of CLOCK_BOOTTIME. A time is 0 if it is unknown. */
#ifndef QD_PACEMAKER_LISTENER_H
#define QD_PACEMAKER_LISTENER_H

/** The name of the program. */
#define LISTENER_PROGRAM "qdisk-fencer-listener"

/** The first character of each report. */
#define LISTENER_PREFIX 'R'

/** The first character of the one other line, "O TEXT", which warns of an untrusted socket owner. */
#define LISTENER_WARNING 'O'

/** The kinds of reports. */
enum listener_report {
	LISTENER_PENDING = 'p',	  /* exactly these nodes have a pending operation now */
	LISTENER_FENCED = 's',	  /* a device has fenced the node */
	LISTENER_CONFIRMED = 'c', /* an administrator has confirmed that the node is down */
	LISTENER_FAILED = 'f',	  /* an attempt to fence the node has failed */
};

#endif
