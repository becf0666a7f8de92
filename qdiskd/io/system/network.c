/* SPDX-License-Identifier: BSD-3-Clause */
/* Carrier and the default gateway. See network.h. */
#include "network.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <ifaddrs.h>
#include <limits.h>
#include <netdb.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "file.h"

/* The kernel allows no deeper stack of interfaces. */
#define STACK_DEPTH_MAX 8u

/* In sysfs, an interface has a link with this prefix to each interface directly below it. */
#define LOWER_PREFIX "lower_"

/* The kinds of port at the bottom of a stack of interfaces. A later kind is more likely to be the
 * one that leads to the other nodes. */
enum port_kind { PORT_NONE, PORT_GUEST, PORT_VIRTUAL, PORT_HARDWARE };

/* The most likely kind of port below an interface, and whether one port of that kind works. */
struct uplink {
	enum port_kind kind;
	bool carrier;
};

static bool has_entry(const char *directory, const char *name, const char *entry)
{
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), "%s/%s/%s", directory, name, entry);
	return access(path, F_OK) == 0;
}

/* Return 0 if the attribute cannot be read. */
static unsigned long number_of(const char *directory, const char *name, const char *attribute)
{
	char text[16];

	(void)file_read(text, sizeof(text), "%s/%s/%s", directory, name, attribute);
	return strtoul(text, NULL, 10);
}

/* The two ends of a veth pair name each other in "iflink". */
static bool has_local_peer(const char *directory, const char *name)
{
	const unsigned long own = number_of(directory, name, "ifindex"),
			    peer = number_of(directory, name, "iflink");
	DIR *all = own != peer ? opendir(directory) : NULL;
	bool found = false;

	if (!all)
		return false;
	for (const struct dirent *e; !found && (e = readdir(all));)
		found = number_of(directory, e->d_name, "ifindex") == peer &&
			number_of(directory, e->d_name, "iflink") == own;
	(void)closedir(all);
	return found;
}

/* A driver that does not track its state reports "unknown". */
static bool is_up(const char *directory, const char *name)
{
	char state[16];

	return !file_read(state, sizeof(state), "%s/%s/operstate", directory, name) ||
	       strcmp(state, "up") == 0 || strcmp(state, "unknown") == 0;
}

static struct uplink uplink_of(const char *directory, const char *name, unsigned depth);

/* Combine the uplinks of the interfaces directly below this one. */
static struct uplink uplink_below(const char *directory, const char *name, unsigned depth)
{
	struct uplink best = { .kind = PORT_NONE };
	char path[PATH_MAX];
	DIR *entries;

	(void)snprintf(path, sizeof(path), "%s/%s", directory, name);
	entries = depth < STACK_DEPTH_MAX ? opendir(path) : NULL;
	if (!entries)
		return best;
	for (const struct dirent *e; (e = readdir(entries));) {
		struct uplink lower;

		if (strncmp(e->d_name, LOWER_PREFIX, strlen(LOWER_PREFIX)) != 0)
			continue;
		lower = uplink_of(directory, e->d_name + strlen(LOWER_PREFIX), depth + 1);
		if (lower.kind > best.kind || (lower.kind == best.kind && lower.carrier))
			best = lower;
	}
	(void)closedir(entries);
	return best;
}

static struct uplink uplink_of(const char *directory, const char *name, unsigned depth)
{
	const bool up = is_up(directory, name);
	struct uplink below;

	if (has_entry(directory, name, "device"))
		return (struct uplink){ .kind = PORT_HARDWARE, .carrier = up };
	below = uplink_below(directory, name, depth);
	if (below.kind != PORT_NONE)
		return (struct uplink){ .kind = below.kind, .carrier = up && below.carrier };
	if (has_entry(directory, name, "tun_flags") || has_local_peer(directory, name))
		return (struct uplink){ .kind = PORT_GUEST, .carrier = up };
	return (struct uplink){ .kind = PORT_VIRTUAL, .carrier = up };
}

bool network_interface_has_carrier(const char *directory, const char *name)
{
	return uplink_of(directory, name, 0).carrier;
}

/* An IPv4 address may have a label such as "eth0:1" in place of the name of its interface. */
static const char *interface_of(const struct ifaddrs *i, char ret_name[IF_NAMESIZE])
{
	(void)snprintf(ret_name, IF_NAMESIZE, "%.*s", (int)strcspn(i->ifa_name, ":"), i->ifa_name);
	return ret_name;
}

bool network_address_parse(const char *text, struct sockaddr_storage *ret_address)
{
	const struct addrinfo numeric = { .ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_DGRAM };
	struct addrinfo *found;

	if (getaddrinfo(text, NULL, &numeric, &found) != 0)
		return false;
	memset(ret_address, 0, sizeof(*ret_address));
	memcpy(ret_address, found->ai_addr, found->ai_addrlen);
	freeaddrinfo(found);
	return true;
}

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
	char name[IF_NAMESIZE];
	struct ifaddrs *all;
	bool found = false;

	if (getifaddrs(&all) != 0)
		return -errno;
	for (const struct ifaddrs *i = all; i; i = i->ifa_next) {
		if (i->ifa_addr && address_equal(i->ifa_addr, address) &&
		    (i->ifa_flags & IFF_RUNNING) &&
		    network_interface_has_carrier("/sys/class/net", interface_of(i, name)))
			found = true;
	}
	freeifaddrs(all);
	return found;
}

static bool subnet_contains(const struct ifaddrs *i, const void *address)
{
	const void *own = i->ifa_addr, *mask = i->ifa_netmask;
	const struct sockaddr_in *a4 = address, *own4 = own, *mask4 = mask;
	const struct sockaddr_in6 *a6 = address, *own6 = own, *mask6 = mask;

	if (!own || !mask || own4->sin_family != a4->sin_family)
		return false;
	if (a4->sin_family == AF_INET)
		return !((a4->sin_addr.s_addr ^ own4->sin_addr.s_addr) & mask4->sin_addr.s_addr);
	for (size_t at = 0; a4->sin_family == AF_INET6 && at < sizeof(a6->sin6_addr); at++) {
		if ((a6->sin6_addr.s6_addr[at] ^ own6->sin6_addr.s6_addr[at]) &
		    mask6->sin6_addr.s6_addr[at])
			return false;
	}
	return a4->sin_family == AF_INET6;
}

bool network_is_on_link(const char *interface, const struct sockaddr_storage *address)
{
	char name[IF_NAMESIZE];
	struct ifaddrs *all;
	bool found = false;

	if (getifaddrs(&all) != 0)
		return false;
	for (const struct ifaddrs *i = all; i; i = i->ifa_next)
		found |= strcmp(interface_of(i, name), interface) == 0 &&
			 subnet_contains(i, address);
	freeifaddrs(all);
	return found;
}

struct route {
	struct network_gateway via;
	unsigned long metric;
};

/* Each parser returns true if the line is a default route that has a gateway. */
typedef bool (*route_parser)(const char *line, struct route *ret);

/* The columns are interface, destination, gateway, flags, references, use, metric and mask. */
static bool ipv4_route_parse(const char *line, struct route *ret)
{
	char gateway[9], metric[11], mask[9];
	struct in_addr address;

	if (sscanf(line, "%15s %*s %8s %*s %*s %*s %10s %8s", ret->via.interface, gateway, metric,
		   mask) != 4 ||
	    strcmp(mask, "00000000") != 0)
		return false;
	address.s_addr = (uint32_t)strtoul(gateway, NULL, 16);
	ret->metric = strtoul(metric, NULL, 10);
	return address.s_addr != 0 &&
	       inet_ntop(AF_INET, &address, ret->via.address, NETWORK_GATEWAY_LEN);
}

/* The columns are destination and its length, source and its length, gateway, metric, references,
 * use, flags and interface. */
static bool ipv6_route_parse(const char *line, struct route *ret)
{
	char length[3], gateway[33], metric[9], text[INET6_ADDRSTRLEN];
	struct in6_addr address;

	if (sscanf(line, "%*s %2s %*s %*s %32s %8s %*s %*s %*s %15s", length, gateway, metric,
		   ret->via.interface) != 4 ||
	    strcmp(length, "00") != 0 || strlen(gateway) != 2 * sizeof(address))
		return false;
	for (size_t i = 0; i < sizeof(address); i++) {
		const char digits[] = { gateway[2 * i], gateway[2 * i + 1], '\0' };

		address.s6_addr[i] = (uint8_t)strtoul(digits, NULL, 16);
	}
	if (IN6_IS_ADDR_UNSPECIFIED(&address) || !inet_ntop(AF_INET6, &address, text, sizeof(text)))
		return false;
	ret->metric = strtoul(metric, NULL, 16);
	if (IN6_IS_ADDR_LINKLOCAL(&address))
		(void)snprintf(ret->via.address, NETWORK_GATEWAY_LEN, "%s%%%s", text,
			       ret->via.interface);
	else
		(void)snprintf(ret->via.address, NETWORK_GATEWAY_LEN, "%s", text);
	return true;
}

static bool table_search(FILE *table, route_parser parse, network_filter_fn filter, const void *arg,
			 struct network_gateway *ret_gateway)
{
	char line[256];
	struct route route;
	unsigned long lowest = 0;
	bool found = false;

	while (table && fgets(line, sizeof(line), table)) {
		if (!parse(line, &route) || (found && route.metric >= lowest) ||
		    !filter(route.via.interface, arg))
			continue;
		*ret_gateway = route.via;
		lowest = route.metric;
		found = true;
	}
	return found;
}

bool network_gateway_read(FILE *ipv4, FILE *ipv6, network_filter_fn filter, const void *arg,
			  struct network_gateway *ret_gateway)
{
	return table_search(ipv4, ipv4_route_parse, filter, arg, ret_gateway) ||
	       table_search(ipv6, ipv6_route_parse, filter, arg, ret_gateway);
}

bool network_gateway(network_filter_fn filter, const void *arg, struct network_gateway *ret_gateway)
{
	FILE *ipv4 = fopen("/proc/net/route", "re"), *ipv6 = fopen("/proc/net/ipv6_route", "re");
	const bool found = network_gateway_read(ipv4, ipv6, filter, arg, ret_gateway);

	if (ipv4)
		(void)fclose(ipv4);
	if (ipv6)
		(void)fclose(ipv6);
	return found;
}
