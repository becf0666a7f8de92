/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The two threads that serve the public status socket and root's control socket. The functions here
 * are called from the main thread.
 */
#ifndef QD_DAEMON_STATUS_THREAD_H
#define QD_DAEMON_STATUS_THREAD_H

#include <pthread.h>
#include <semaphore.h>

#include "daemon/status/server.h"
#include "io/system/loop.h"

/** The snapshot that the main loop has last published to one server thread. */
struct published {
	pthread_mutex_t lock;
	struct status_snapshot snapshot; /* protected by the lock */
	uint64_t expires_ms; /* when the snapshot becomes too old to serve; likewise protected */
};

/**
 * State that the main loop shares with the two server threads. Each thread has its own snapshot, so
 * that users who flood the public socket cannot make root's status stale.
 */
struct status_threads {
	struct published public, control;
	/* Socket pair for root's requests and their replies. The control thread uses fds[0], and
	 * the main loop uses fds[1]. */
	int fds[2];
	status_request_fn handler; /* carries out a request from the control socket */
	void *handler_arg;
	struct status *control_socket; /* the control thread owns it once it has started */
	sem_t public_opened;	       /* posted when public_result is valid */
	int public_result;	       /* of opening the public socket: 0 or negative errno */
};

/**
 * Start the threads that serve the status and control sockets, and wait until the status socket is
 * open. threads->control_socket must already be open. The threads run until the process ends.
 *
 * @param snapshot  the first snapshot to serve; it is copied
 * @param handler   carries out a request from the control socket, and receives `arg`. Root's
 *                  requests reach it in `loop`. Other users' requests reach it in the control
 *                  thread, so it must reject those without changing any state.
 * @return 0 or negative errno
 */
int status_threads_start(struct status_threads *threads, struct loop *loop,
			 const struct status_snapshot *snapshot, status_request_fn handler,
			 void *arg);

/**
 * Copy `snapshot` to both server threads without blocking. Call this after each cycle, and at each
 * tick while a cycle is late. The threads serve a snapshot only for heartbeat_timeout, after which
 * the peers may have replaced this node.
 */
void status_publish(struct status_threads *threads, const struct status_snapshot *snapshot);

#endif
