/* SPDX-License-Identifier: BSD-3-Clause */
/* Carrier and the default gateway. See network.h. */
#include "network.h"

#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

static bool address_equal(const void *a, const void *b)
{
	const struct sockaddr_in *a4 = a, *b4 = b;
	const struct sockaddr_in6 *a6 = a, *b6 = b;

	if (a4->sin_family != b4->sin_family)
		return false;
	if (a4->sin_family == AF_INET)
		return a4->sin_addr.s_addr == b4->sin_addr.s_addr;
	return a4->sin_family == AF_INET6 && IN6_ARE_ADDR_EQUAL(&a6->sin6_addr, &b6->sin6_addr);
}

int network_has_carrier(const struct sockaddr_storage *address)
{
	struct ifaddrs *all;
	bool found = false;

	if (getifaddrs(&all) != 0)
		return -errno;
	for (const struct ifaddrs *i = all; i; i = i->ifa_next) {
		if (i->ifa_addr && address_equal(i->ifa_addr, address) &&
		    (i->ifa_flags & IFF_RUNNING))
			found = true;
	}
	freeifaddrs(all);
	return found;
}

/* Each parser returns true if the line is a default route that has a gateway. */
typedef bool (*route_parser)(const char *line, char ret_gateway[NETWORK_GATEWAY_LEN],
			     unsigned long *ret_metric);

/* The columns are interface, destination, gateway, flags, references, use, metric and mask. */
static bool ipv4_route_parse(const char *line, char ret_gateway[NETWORK_GATEWAY_LEN],
			     unsigned long *ret_metric)
{
	char gateway[9], metric[11], mask[9];
	struct in_addr address;

	if (sscanf(line, "%*s %*s %8s %*s %*s %*s %10s %8s", gateway, metric, mask) != 3 ||
	    strcmp(mask, "00000000") != 0)
		return false;
	address.s_addr = (uint32_t)strtoul(gateway, NULL, 16);
	*ret_metric = strtoul(metric, NULL, 10);
	return address.s_addr != 0 &&
	       inet_ntop(AF_INET, &address, ret_gateway, NETWORK_GATEWAY_LEN);
}

/* The columns are destination and its length, source and its length, gateway, metric, references,
 * use, flags and interface. */
static bool ipv6_route_parse(const char *line, char ret_gateway[NETWORK_GATEWAY_LEN],
			     unsigned long *ret_metric)
{
	char length[3], gateway[33], metric[9], interface[IF_NAMESIZE], text[INET6_ADDRSTRLEN];
	struct in6_addr address;

	if (sscanf(line, "%*s %2s %*s %*s %32s %8s %*s %*s %*s %15s", length, gateway, metric,
		   interface) != 4 ||
	    strcmp(length, "00") != 0 || strlen(gateway) != 2 * sizeof(address))
		return false;
	for (size_t i = 0; i < sizeof(address); i++) {
		const char digits[] = { gateway[2 * i], gateway[2 * i + 1], '\0' };

		address.s6_addr[i] = (uint8_t)strtoul(digits, NULL, 16);
	}
	if (IN6_IS_ADDR_UNSPECIFIED(&address) || !inet_ntop(AF_INET6, &address, text, sizeof(text)))
		return false;
	*ret_metric = strtoul(metric, NULL, 16);
	if (IN6_IS_ADDR_LINKLOCAL(&address))
		(void)snprintf(ret_gateway, NETWORK_GATEWAY_LEN, "%s%%%s", text, interface);
	else
		(void)snprintf(ret_gateway, NETWORK_GATEWAY_LEN, "%s", text);
	return true;
}

static bool table_search(FILE *table, route_parser parse, char ret_gateway[NETWORK_GATEWAY_LEN])
{
	char line[256], gateway[NETWORK_GATEWAY_LEN];
	unsigned long metric, lowest = 0;
	bool found = false;

	while (table && fgets(line, sizeof(line), table)) {
		if (!parse(line, gateway, &metric) || (found && metric >= lowest))
			continue;
		(void)snprintf(ret_gateway, NETWORK_GATEWAY_LEN, "%s", gateway);
		lowest = metric;
		found = true;
	}
	return found;
}

bool network_gateway_read(FILE *ipv4, FILE *ipv6, char ret_gateway[NETWORK_GATEWAY_LEN])
{
	return table_search(ipv4, ipv4_route_parse, ret_gateway) ||
	       table_search(ipv6, ipv6_route_parse, ret_gateway);
}

bool network_gateway(char ret_gateway[NETWORK_GATEWAY_LEN])
{
	FILE *ipv4 = fopen("/proc/net/route", "re"), *ipv6 = fopen("/proc/net/ipv6_route", "re");
	const bool found = network_gateway_read(ipv4, ipv6, ret_gateway);

	if (ipv4)
		(void)fclose(ipv4);
	if (ipv6)
		(void)fclose(ipv6);
	return found;
}
