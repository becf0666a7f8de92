/* SPDX-License-Identifier: BSD-3-Clause */
/* A ping for the daemon's threads, which cannot run the program ping. */
#ifndef QD_SYSTEM_PING_H
#define QD_SYSTEM_PING_H

#include <stdbool.h>
#include <sys/socket.h>

/**
 * Send one ICMP echo request to an IPv4 or IPv6 address, and block until an ICMP packet of any kind
 * arrives from there. This needs CAP_NET_RAW.
 *
 * @param timeout_ms  the longest wait, from 1 to 999
 * @return true if a packet has arrived; false after the timeout, or after any error
 */
bool ping_is_answered(const struct sockaddr_storage *address, int timeout_ms);

#endif
