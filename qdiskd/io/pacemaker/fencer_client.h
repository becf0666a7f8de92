/* SPDX-License-Identifier: BSD-3-Clause */
/* The reports of the listener, "qdisk-fencer-client listen", which tells qdiskd what the local fencer
 * does. Each is one line, whose first character is its kind. Numbers are decimal, and the fields are
 * those of the structures in qd_fencer.h. */
#ifndef QD_PACEMAKER_FENCER_CLIENT_H
#define QD_PACEMAKER_FENCER_CLIENT_H

#include <signal.h>

/** The name of the program. */
#define FENCER_CLIENT "qdisk-fencer-client"

/** The kinds of reports. */
enum listener_report {
	/* "R RESULT TARGET ACTION BEGAN ENDED ORIGIN EXECUTOR CLIENT DEVICE" */
	LISTENER_EVENT = 'R',
	/* "V PENDING READ ORIGINS", after the listener has connected, and when the history has changed */
	LISTENER_VIEW = 'V',
	/* "O TEXT", which warns of an untrusted owner of the fencer's socket */
	LISTENER_WARNING = 'O',
};

/** After its first LISTENER_VIEW, this signal makes the listener ask the fencer for another one. */
#define LISTENER_ASK_SIGNAL SIGUSR1

/**
 * Carry out "qdisk-fencer-client off": have the local fencer turn a node off with one device. Blocks.
 *
 * @param device, node  the ID of the resource, and Pacemaker's name of the node
 * @param timeout_s     how long the fencer lets the agent run
 * @return the program's exit status; see pacemaker_device_off()
 */
int fencer_off(const char *device, const char *node, int timeout_s);

#endif
