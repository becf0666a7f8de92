/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A status server with a sample snapshot, and client functions for it. The socket is in the test's
 * temporary directory. The server has no thread of its own: the test runs it by calling serve().
 */
#ifndef TEST_STATUS_STATUS_FIXTURE_H
#define TEST_STATUS_STATUS_FIXTURE_H

#include "daemon/status/server.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../real.h"

#define NOW_MS 100000u

extern char socket_path[64], file_path[64]; /* in work_dir; the file does not exist yet */
extern struct status *status;
extern struct status_snapshot snapshot;	 /* see snapshot_fill() */
extern char reply[STATUS_REPLY_MAX + 1]; /* the last reply to client_ask() or ask() */

/*
 * setup() opens the server, fills the snapshot, sets the time zone to UTC and registers teardown().
 * teardown() closes the server, waits for all child processes and empties work_dir.
 */
void setup(void);
void teardown(void);

/* Return a connected socket that the server has not accepted yet. The caller closes it. */
int client_connect(void);

/* Run the server until it has nothing left to do. */
void serve(void);

/* Send a request and run the server. Return the reply's length, or 0 if the server has hung up. */
ssize_t client_ask(int fd, const char *request);

/* Send a request on a new connection. Assert that the server replies and then closes it. */
void ask(const char *request);

/* Describe a three-node cluster as seen by node 1, the master. Node 2 has been fenced. */
void snapshot_fill(struct status_snapshot *s);

/* Add fencing: node 2 is being fenced with its second device, and node 3 is waiting for a retry. */
void snapshot_fences(void);

#endif
