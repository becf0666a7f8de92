/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decide whether a client may connect to a socket of corosync or Pacemaker. While such a server is
 * stopped, any local user can take the names of its sockets. The owner must therefore be checked
 * before each connection; see qdiskd(8), "Local users".
 *
 * Our own connections to corosync do that with CS_CONNECT() in io/corosync/ipc_auth.h, and the
 * servers' tools are run through qdisk-run-client. tests/lint/clients.sh finds a call that does not.
 */
#ifndef QD_SYSTEM_IPC_OWNER_H
#define QD_SYSTEM_IPC_OWNER_H

/** The servers. Corosync must run as root, and Pacemaker as root or hacluster. */
enum ipc_server { IPC_COROSYNC, IPC_PACEMAKER };

/** The socket of Pacemaker's fencer. */
#define IPC_FENCER "stonith-ng"

/** The size of a buffer for the warning about an untrusted owner, including the NUL. */
#define IPC_WARNING_LEN 160u

/**
 * Check that a trusted user holds the socket `name` at this moment. The function sends nothing and
 * does not wait for the server, but it may block while it looks up a user's name.
 *
 * @param[out] ret_warning  NULL, or a buffer for a phrase that names an untrusted owner; "" if there
 *                          is no such owner
 * @return 0 if the caller may connect;
 *         -ECONNREFUSED if the server counts as stopped, because nobody or an untrusted user holds
 *         the socket;
 *         -EAGAIN if the server is so busy that it accepts no more connections;
 *         another negative errno if the check has failed
 */
int ipc_owner_check(enum ipc_server server, const char *name, char ret_warning[IPC_WARNING_LEN]);

#endif
