/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Connect only to the real corosync. While it is not running, any local user can take the names of
 * its sockets; see io/system/ipc_owner.h.
 */
#ifndef QD_COROSYNC_IPC_AUTH_H
#define QD_COROSYNC_IPC_AUTH_H

#include <corosync/corotypes.h>
#include <stdbool.h>
#include <sys/socket.h>

#include "io/system/ipc_owner.h"

/**
 * Evaluate `initialize`, a call that connects to corosync's socket `name`, only if root holds that
 * socket. The result is a cs_error_t, which is CS_ERR_LIBRARY if corosync counts as stopped.
 *
 * @param[out] ret_warning  as for ipc_owner_check()
 */
#define CS_CONNECT(name, ret_warning, initialize)                                      \
	({                                                                             \
		const int refusal_ = ipc_owner_check(IPC_COROSYNC, name, ret_warning); \
		refusal_ ? qb_to_cs_error(refusal_) : (initialize);                    \
	})

/**
 * Return true if the other end of the connection belongs to root. This matters if corosync has exited
 * during CS_CONNECT(), because its answers determine what runs as root on this node.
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
