/* SPDX-License-Identifier: BSD-3-Clause */
/* Ask a host on the same link for its hardware address, by ARP or by neighbor solicitation.
 *
 * A router that ignores pings must still answer that. The kernel's neighbor table is neither read nor
 * flushed, so an answer is always new, and other traffic never waits for it. */
#ifndef QD_SYSTEM_NEIGHBOR_H
#define QD_SYSTEM_NEIGHBOR_H

#include <net/ethernet.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>

/** The least time between two requests. A switch that inspects ARP may shut down a port that sends more
 * than 15 in a second. */
#define NEIGHBOR_REPEAT_MS 300u

/** A query of one host. Its members are private to neighbor.c. */
struct neighbor {
	int fd;
	int interface; /* its index */
	uint8_t own_hardware[ETH_ALEN];
	struct in_addr own_ipv4;
	union {
		struct sockaddr_storage any;
		struct sockaddr_in ipv4;
		struct sockaddr_in6 ipv6;
	} host;
	uint64_t due_ms; /* when the next request may be sent */
};

/**
 * Prepare a query, without sending anything. This needs CAP_NET_RAW.
 *
 * @param address    a numeric IPv4 or IPv6 address; see network_address_parse()
 * @param interface  the one that leads to the host; it may be a bond, a bridge or a VLAN
 * @return 0, after which the caller must call neighbor_close(); -EOPNOTSUPP if the interface is not
 *         Ethernet; another negative errno
 */
int neighbor_open(struct neighbor *n, const char *address, const char *interface);

/**
 * Send a request, unless the last one is more recent than NEIGHBOR_REPEAT_MS, and wait for an answer to
 * any request of this query.
 *
 * @param wait_ms  the longest wait; with 0, only an answer that has already arrived counts
 * @return true if the host has answered; false after the wait, also if the request could not be sent
 */
bool neighbor_answers(struct neighbor *n, uint32_t wait_ms);

/** Release the query's socket. */
void neighbor_close(struct neighbor *n);

#endif
