/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of system/network.c, which detects link carrier and finds the default gateway. */
#include "system/network.h"

#include <arpa/inet.h>
#include <string.h>

#include "../test.h"

#define IPV6_ANY "00000000000000000000000000000000"
#define IPV6_DEFAULT(gateway, metric) \
	IPV6_ANY " 00 " IPV6_ANY " 00 " gateway " " metric " 1 0 3 eth1\n"

/* Return the default gateway in these routing tables, or "" if there is none. */
static const char *gateway_in(char *ipv4_text, char *ipv6_text)
{
	static char gateway[NETWORK_GATEWAY_LEN];
	FILE *ipv4 = fmemopen(ipv4_text, strlen(ipv4_text), "r"),
	     *ipv6 = fmemopen(ipv6_text, strlen(ipv6_text), "r");
	const bool found = network_gateway_read(ipv4, ipv6, gateway);

	is(fclose(ipv4), 0);
	is(fclose(ipv6), 0);
	return found ? gateway : "";
}

TEST(default_route_with_the_lowest_metric_is_chosen)
{
	char ipv4[512], ipv6[] = IPV6_DEFAULT("fe800000000000000000000000000001", "00000001");

	(void)snprintf(ipv4, sizeof(ipv4),
		       "Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\tMetric\tMask\n"
		       "eth0\t00000000\t%08X\t0003\t0\t0\t200\t00000000\n"
		       "eth1\t00000000\t%08X\t0003\t0\t0\t100\t00000000\n"
		       "eth2\t0000000A\t%08X\t0003\t0\t0\t0\t000000FF\n"
		       "tun0\t00000000\t00000000\t0001\t0\t0\t0\t00000000\n",
		       inet_addr("192.0.2.1"), inet_addr("192.0.2.2"), inet_addr("192.0.2.3"));
	assert_string_equal(gateway_in(ipv4, ipv6), "192.0.2.2");
}

TEST(ipv6_gateway_is_used_without_an_ipv4_one)
{
	char header[] = "Iface\tDestination\n";
	char link_local[] = IPV6_DEFAULT("fe800000000000000000000000000001", "00000400");
	char unreachable[] = IPV6_DEFAULT(IPV6_ANY, "ffffffff");

	assert_string_equal(gateway_in(header, link_local), "fe80::1%eth1");
	assert_string_equal(gateway_in(header, unreachable), "");
}

static int carrier_of(const char *text)
{
	const struct sockaddr_in ipv4 = { .sin_family = AF_INET,
					  .sin_addr.s_addr = inet_addr(text) };
	struct sockaddr_storage address = { .ss_family = AF_UNSPEC };

	memcpy(&address, &ipv4, sizeof(ipv4));
	return network_has_carrier(&address);
}

TEST(address_that_no_interface_has_lacks_carrier)
{
	is(carrier_of("127.0.0.1"), 1);
	is(carrier_of("203.0.113.77"), 0);
}
