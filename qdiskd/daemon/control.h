/* SPDX-License-Identifier: BSD-3-Clause */
/* Answer the requests that root's tools send to the control socket. */
#ifndef QD_DAEMON_CONTROL_H
#define QD_DAEMON_CONTROL_H

#include <stdbool.h>
#include <stddef.h>

/**
 * Carry out a request from the control socket.
 *
 * @param arg   the struct daemon
 * @param text  the NUL-terminated request
 * @param root  false if the client is not privileged, in which case the request is rejected
 * @param[out] ret_text  buffer of `size` bytes for the reply
 * @return the length of the reply, or 0 if the request is unknown
 */
size_t control_handle_request(void *arg, const char *text, bool root, char *ret_text, size_t size);

#endif
