/* SPDX-License-Identifier: BSD-3-Clause */
/* Read the state of the local network from the kernel. These functions send nothing. */
#ifndef QD_SYSTEM_NETWORK_H
#define QD_SYSTEM_NETWORK_H

#include <net/if.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stdio.h>
#include <sys/socket.h>

/** Buffer size for a gateway address as text, including "%INTERFACE" and the NUL, in bytes. */
#define NETWORK_GATEWAY_LEN (INET6_ADDRSTRLEN + 1 + IF_NAMESIZE)

/** The gateway of a default route. */
struct network_gateway {
	char address[NETWORK_GATEWAY_LEN]; /* numeric; a link-local one ends with "%INTERFACE" */
	char interface[IF_NAMESIZE];
};

/**
 * Convert a numeric IPv4 or IPv6 address, which may end with "%INTERFACE". No name is looked up.
 *
 * @return false if the text is no such address
 */
bool network_address_parse(const char *text, struct sockaddr_storage *ret_address);

/**
 * Check whether an interface leads to a physical port that has carrier.
 *
 * The kernel reports carrier for a bridge as long as any port has it, even that of a guest. This
 * function therefore follows bridges, bonds and VLANs down to their ports. If some of those are
 * hardware, only they count. Otherwise, as in a container, all count except tap devices and veth
 * pairs with both ends on this host. If only those are left, they count.
 *
 * @param directory  the list of interfaces in sysfs, normally /sys/class/net
 * @return true if such a port and all interfaces above it are up, or if their state cannot be read
 */
bool network_interface_has_carrier(const char *directory, const char *name);

/**
 * Check whether an interface with this IPv4 or IPv6 address has carrier, as defined above.
 *
 * @return 1 if so; 0 if not, or if no interface has the address, as when a network manager has
 *         removed it after the loss of carrier; a negative errno if the interfaces cannot be listed
 */
int network_has_carrier(const struct sockaddr_storage *address);

/** Return true if the routes of the interface are of interest. `arg` is that of the search. */
typedef bool (*network_filter_fn)(const char *interface, const void *arg);

/**
 * Check whether an IPv4 or IPv6 address is in one of the subnets of an interface.
 *
 * @return false if it is not, or if the interfaces cannot be listed
 */
bool network_is_on_link(const char *interface, const struct sockaddr_storage *address);

/**
 * Find the gateway of the default route with the lowest metric, among the routes whose interface
 * passes `filter`. IPv4 is preferred to IPv6.
 *
 * @param ipv4, ipv6  streams in the formats of /proc/net/route and /proc/net/ipv6_route. Either may
 *                    be NULL. The caller closes them.
 * @return true if there is such a gateway
 */
bool network_gateway_read(FILE *ipv4, FILE *ipv6, network_filter_fn filter, const void *arg,
			  struct network_gateway *ret_gateway);

/** Call network_gateway_read() on the kernel's routing tables. */
bool network_gateway(network_filter_fn filter, const void *arg,
		     struct network_gateway *ret_gateway);

#endif
