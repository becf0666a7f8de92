/* SPDX-License-Identifier: BSD-3-Clause */
/* Send one request to this node's daemon and receive one reply. The tools use these functions. */
#ifndef QD_STATUS_CLIENT_H
#define QD_STATUS_CLIENT_H

#include <stddef.h>

/**
 * Send a request and wait for the reply.
 *
 * @param path        the socket. If it is STATUS_SOCKET and the caller is root, CONTROL_SOCKET is
 *                    used instead.
 * @param timeout_ms  limit for each of connecting, sending and receiving
 * @param[out] ret_reply  buffer of `size` bytes for the NUL-terminated reply
 * @return the length of the reply; -ENOENT or -ECONNREFUSED if no daemon is running; -EPIPE if the
 *         daemon closed the connection; -EMSGSIZE if its status does not fit into a reply;
 *         -EACCES, -ETIMEDOUT, -ENAMETOOLONG or another -errno
 */
int tool_ask(const char *path, const char *request, unsigned timeout_ms, char *ret_reply,
	     size_t size);

/** Return a message for a negative errno from tool_ask(). The caller must not free it. */
const char *tool_ask_error(int error);

/**
 * Store the message of tool_ask_error() in `ret_text`, a buffer of `size` bytes. If the daemon has
 * recently failed to start, store the reason for that instead.
 */
void tool_ask_explain(int error, char *ret_text, size_t size);

#endif
