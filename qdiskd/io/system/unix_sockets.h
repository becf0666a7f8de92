/* SPDX-License-Identifier: BSD-3-Clause */
/* The kernel's list of the Unix sockets in this network namespace; see sock_diag(7). */
#ifndef QD_SYSTEM_UNIX_SOCKETS_H
#define QD_SYSTEM_UNIX_SOCKETS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/un.h>

/** The `uid` of every socket before Linux 5.3, which does not report owners. */
#define UNIX_SOCKET_NO_UID UINT32_MAX

/** One entry of the list. */
struct unix_socket {
	/* The address, followed by at least one NUL. An abstract address begins with a NUL. */
	char name[sizeof(struct sockaddr_un)];
	size_t name_size;    /* its length in bytes; 0 if the socket has no address */
	bool is_server;	     /* it is a stream socket that listens */
	uint32_t uid;	     /* the user who has created it */
	uint32_t peer_inode; /* the other end of its connection; 0 if there is none */
};

/**
 * Call `visit` with `arg` for each socket. The entry is valid only during that call.
 *
 * @return false if the kernel has not listed all sockets
 */
bool unix_sockets_visit(void (*visit)(void *arg, const struct unix_socket *socket), void *arg);

/**
 * Return true if a process of any user listens on the abstract socket of the libqb server `name`.
 * The function sends nothing, and never blocks. It does not see the socket files that libqb can be told
 * to use instead.
 */
bool unix_name_is_taken(const char *name);

#endif
