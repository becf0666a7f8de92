/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Verify that an IPC connection leads to corosync. While corosync is not running, any local user
 * can bind its socket names. That would be dangerous, because corosync's answers determine what
 * runs as root on this node.
 */
#ifndef QD_COROSYNC_IPC_AUTH_H
#define QD_COROSYNC_IPC_AUTH_H

#include <stdbool.h>
#include <sys/socket.h>

/**
 * Return true if the other end of the connection belongs to root. If not, it cannot be corosync.
 *
 * @param fd  a descriptor from one of corosync's *_fd_get() functions
 */
static inline bool cs_peer_is_root(int fd)
{
	struct ucred peer = { .uid = (uid_t)-1 };
	socklen_t size = sizeof(peer);

	return getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && peer.uid == 0;
}

#endif
