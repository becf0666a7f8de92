/* SPDX-License-Identifier: BSD-3-Clause */
/* See ping.h. */
#include "ping.h"

#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>
#include <sys/time.h>

#include "file.h"

/* A connected socket receives only the packets of its peer. */
static bool socket_prepare(int fd, const struct sockaddr_storage *address, int timeout_ms)
{
	const struct timeval limit = { .tv_usec = (suseconds_t)timeout_ms * 1000 };
	char byte;

	if (setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit)) != 0 ||
	    connect(fd, (const struct sockaddr *)address, sizeof(*address)) != 0)
		return false;

	/* Until then, it has received those of all hosts. */
	while (recv(fd, &byte, sizeof(byte), MSG_DONTWAIT) >= 0)
		continue;
	return true;
}

bool ping_is_answered(const struct sockaddr_storage *address, int timeout_ms)
{
	const bool ipv6 = address->ss_family == AF_INET6;
	/* The type, the code and the checksum of IPv4. The kernel computes that of IPv6. */
	unsigned char packet[ICMP_MINLEN] = { ipv6 ? ICMP6_ECHO_REQUEST : ICMP_ECHO, 0, 0xF7,
					      0xFF };
	int fd = socket(address->ss_family, SOCK_RAW | SOCK_CLOEXEC,
			ipv6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP);
	const bool answered = fd >= 0 && socket_prepare(fd, address, timeout_ms) &&
			      send(fd, packet, sizeof(packet), MSG_DONTWAIT) > 0 &&
			      recv(fd, packet, sizeof(packet), 0) >= 0;

	fd_close(&fd);
	return answered;
}
