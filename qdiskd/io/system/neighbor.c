/* SPDX-License-Identifier: BSD-3-Clause */
/* See neighbor.h. The requests equal those that the kernel sends, so they teach other hosts nothing new. */
#include "neighbor.h"

#include <errno.h>
#include <netinet/icmp6.h>
#include <netinet/if_ether.h>
#include <netpacket/packet.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>

#include "clock.h"
#include "file.h"
#include "network.h"

/* A host ignores a solicitation with any other hop limit, because that may have crossed a router. */
#define SOLICITATION_HOPS 255

/* A solicitation goes to the group ff02::1:ff00:0, with this many bytes from the end of the host's address. */
#define GROUP_HOST_BYTES 3u

/* ---- ARP ---- */

static struct sockaddr_ll arp_broadcast(const struct neighbor *n)
{
	struct sockaddr_ll all = { .sll_family = AF_PACKET,
				   .sll_protocol = htons(ETH_P_ARP),
				   .sll_ifindex = n->interface,
				   .sll_halen = ETH_ALEN };

	memset(all.sll_addr, 0xFF, ETH_ALEN);
	return all;
}

/* Replace the IP socket in n->fd with one for ARP. Before that, connect() makes the kernel choose the
 * source address, without sending anything. */
static int arp_prepare(struct neighbor *n)
{
	const struct sockaddr_ll all = arp_broadcast(n);
	struct sockaddr_in own = { .sin_family = AF_INET };
	socklen_t size = sizeof(own);

	if (connect(n->fd, (const struct sockaddr *)&n->host.ipv4, sizeof(n->host.ipv4)) != 0 ||
	    getsockname(n->fd, (struct sockaddr *)&own, &size) != 0)
		return -errno;
	n->own_ipv4 = own.sin_addr;
	fd_close(&n->fd);

	/* Without a protocol, the socket receives nothing until it is bound to the interface. */
	n->fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (n->fd < 0 || bind(n->fd, (const struct sockaddr *)&all, sizeof(all)) != 0)
		return -errno;
	return 0;
}

static void arp_send(const struct neighbor *n)
{
	const struct sockaddr_ll all = arp_broadcast(n);
	struct ether_arp request = { .ea_hdr = { .ar_hrd = htons(ARPHRD_ETHER),
						 .ar_pro = htons(ETH_P_IP),
						 .ar_hln = ETH_ALEN,
						 .ar_pln = sizeof(struct in_addr),
						 .ar_op = htons(ARPOP_REQUEST) } };

	memcpy(request.arp_sha, n->own_hardware, sizeof(request.arp_sha));
	memcpy(request.arp_spa, &n->own_ipv4, sizeof(request.arp_spa));
	memcpy(request.arp_tpa, &n->host.ipv4.sin_addr, sizeof(request.arp_tpa));
	(void)sendto(n->fd, &request, sizeof(request), 0, (const struct sockaddr *)&all,
		     sizeof(all));
}

/* The host's own requests and announcements also arrive over a link that works in one direction only. */
static bool arp_reply_read(const struct neighbor *n)
{
	struct ether_arp reply;

	return recv(n->fd, &reply, sizeof(reply), 0) == sizeof(reply) &&
	       reply.arp_op == htons(ARPOP_REPLY) &&
	       memcmp(reply.arp_spa, &n->host.ipv4.sin_addr, sizeof(reply.arp_spa)) == 0 &&
	       memcmp(reply.arp_tpa, &n->own_ipv4, sizeof(reply.arp_tpa)) == 0;
}

/* ---- Neighbor solicitation ---- */

static int solicitation_prepare(const struct neighbor *n)
{
	const int hops = SOLICITATION_HOPS;

	return setsockopt(n->fd, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, &hops, sizeof(hops)) == 0
		       ? 0
		       : -errno;
}

/* The kernel adds the source address and the checksum. */
static void solicitation_send(const struct neighbor *n)
{
	const struct in6_addr *host = &n->host.ipv6.sin6_addr;
	const size_t prefix = sizeof(*host) - GROUP_HOST_BYTES;
	struct sockaddr_in6 group = { .sin6_family = AF_INET6,
				      .sin6_addr.s6_addr = { 0xFF, 0x02, [11] = 0x01, 0xFF },
				      .sin6_scope_id = (uint32_t)n->interface };
	struct {
		struct nd_neighbor_solicit message;
		struct nd_opt_hdr option; /* its length is in units of 8 bytes */
		uint8_t hardware[ETH_ALEN];
	} request = { .message = { .nd_ns_type = ND_NEIGHBOR_SOLICIT, .nd_ns_target = *host },
		      .option = { .nd_opt_type = ND_OPT_SOURCE_LINKADDR, .nd_opt_len = 1 } };

	memcpy(group.sin6_addr.s6_addr + prefix, host->s6_addr + prefix, GROUP_HOST_BYTES);
	memcpy(request.hardware, n->own_hardware, sizeof(request.hardware));
	(void)sendto(n->fd, &request, sizeof(request), 0, (const struct sockaddr *)&group,
		     sizeof(group));
}

/* As with ARP, an announcement does not count. */
static bool advertisement_read(const struct neighbor *n)
{
	struct nd_neighbor_advert reply;

	return recv(n->fd, &reply, sizeof(reply), 0) == sizeof(reply) &&
	       reply.nd_na_type == ND_NEIGHBOR_ADVERT &&
	       (reply.nd_na_flags_reserved & ND_NA_FLAG_SOLICITED) &&
	       IN6_ARE_ADDR_EQUAL(&reply.nd_na_target, &n->host.ipv6.sin6_addr);
}

/* ---- Both ---- */

static bool is_ipv6(const struct neighbor *n)
{
	return n->host.any.ss_family == AF_INET6;
}

/* Bind the IP socket in n->fd to the interface, and record its index and its hardware address. */
static int interface_bind(struct neighbor *n, const char *name)
{
	struct ifreq request = { .ifr_name = "" };

	(void)snprintf(request.ifr_name, sizeof(request.ifr_name), "%s", name);
	if (ioctl(n->fd, SIOCGIFINDEX, &request) != 0)
		return -errno;
	n->interface = request.ifr_ifindex;
	if (setsockopt(n->fd, SOL_SOCKET, SO_BINDTODEVICE, request.ifr_name, IF_NAMESIZE) != 0 ||
	    ioctl(n->fd, SIOCGIFHWADDR, &request) != 0)
		return -errno;
	memcpy(n->own_hardware, request.ifr_hwaddr.sa_data, sizeof(n->own_hardware));
	return request.ifr_hwaddr.sa_family == ARPHRD_ETHER ? 0 : -EOPNOTSUPP;
}

int neighbor_open(struct neighbor *n, const char *address, const char *interface)
{
	int rc;

	*n = (struct neighbor){ .fd = -1 };
	if (!network_address_parse(address, &n->host.any))
		return -EINVAL;
	n->fd = socket(n->host.any.ss_family, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK,
		       is_ipv6(n) ? IPPROTO_ICMPV6 : IPPROTO_ICMP);
	rc = n->fd < 0 ? -errno : interface_bind(n, interface);
	if (rc == 0)
		rc = is_ipv6(n) ? solicitation_prepare(n) : arp_prepare(n);
	if (rc != 0)
		neighbor_close(n);
	return rc;
}

bool neighbor_answers(struct neighbor *n, uint32_t wait_ms)
{
	struct pollfd p = { .fd = n->fd, .events = POLLIN };
	uint64_t now_ms = clock_now_ms();
	const uint64_t end_ms = now_ms + wait_ms;

	if (now_ms >= n->due_ms) {
		(is_ipv6(n) ? solicitation_send : arp_send)(n);
		n->due_ms = now_ms + NEIGHBOR_REPEAT_MS;
	}

	/* Packets that have arrived are read even after the wait, but a flood cannot prolong it for long. */
	while (now_ms < end_ms + NEIGHBOR_REPEAT_MS &&
	       poll(&p, 1, now_ms < end_ms ? (int)(end_ms - now_ms) : 0) > 0) {
		if (is_ipv6(n) ? advertisement_read(n) : arp_reply_read(n))
			return true;
		now_ms = clock_now_ms();
	}
	return false;
}

void neighbor_close(struct neighbor *n)
{
	fd_close(&n->fd);
}
