/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of io/system/network.c, which detects link carrier and finds the default gateway. */
#include "io/system/network.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "../test.h"

#define IPV6_ANY "00000000000000000000000000000000"
#define IPV6_DEFAULT(gateway, metric) \
	IPV6_ANY " 00 " IPV6_ANY " 00 " gateway " " metric " 1 0 3 eth1\n"

static bool is_not_management(const char *interface, const void *arg)
{
	return strcmp(interface, arg) != 0;
}

/* Return the default gateway in these routing tables, or "" if there is none. */
static const char *gateway_in(char *ipv4_text, char *ipv6_text)
{
	static struct network_gateway gateway;
	FILE *ipv4 = fmemopen(ipv4_text, strlen(ipv4_text), "r"),
	     *ipv6 = fmemopen(ipv6_text, strlen(ipv6_text), "r");
	const bool found = network_gateway_read(ipv4, ipv6, is_not_management, "mgmt", &gateway);

	is(fclose(ipv4), 0);
	is(fclose(ipv6), 0);
	return found ? gateway.address : "";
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

TEST(gateway_on_an_interface_that_is_filtered_out_does_not_count)
{
	char ipv4[] = "mgmt\t00000000\t01010101\t0003\t0\t0\t100\t00000000\n"
		      "eth0\t00000000\t02020202\t0003\t0\t0\t200\t00000000\n";
	char ipv6[] = "\n";

	assert_string_equal(gateway_in(ipv4, ipv6), "2.2.2.2");
	*strchr(ipv4, '\n') = '\0';
	assert_string_equal(gateway_in(ipv4, ipv6), "");
}

TEST(ipv6_gateway_is_used_without_an_ipv4_one)
{
	char header[] = "Iface\tDestination\n";
	char link_local[] = IPV6_DEFAULT("fe800000000000000000000000000001", "00000400");
	char unreachable[] = IPV6_DEFAULT(IPV6_ANY, "ffffffff");

	assert_string_equal(gateway_in(header, link_local), "fe80::1%eth1");
	assert_string_equal(gateway_in(header, unreachable), "");
}

static const struct sockaddr_storage *address_of(const char *text)
{
	const struct sockaddr_in ipv4 = { .sin_family = AF_INET,
					  .sin_addr.s_addr = inet_addr(text) };
	static struct sockaddr_storage address = { .ss_family = AF_UNSPEC };

	memcpy(&address, &ipv4, sizeof(ipv4));
	return &address;
}

TEST(address_is_on_link_only_in_a_subnet_of_that_interface)
{
	assert_true(network_is_on_link("lo", address_of("127.1.2.3")));
	assert_false(network_is_on_link("lo", address_of("203.0.113.77")));
	assert_false(network_is_on_link("absent", address_of("127.0.0.1")));
}

TEST(address_that_no_interface_has_lacks_carrier)
{
	is(network_has_carrier(address_of("127.0.0.1")), 1);
	is(network_has_carrier(address_of("203.0.113.77")), 0);
}

/* Shell functions that describe interfaces as sysfs does. Each takes a name and a state. "stack"
 * also takes the interfaces below, and "veth" its own index and that of its other end. */
#define SYSFS_FUNCTIONS                                                      \
	"link() { mkdir $1; echo 1 > $1/carrier; echo $2 > $1/operstate; };" \
	"nic() { link $1 $2; mkdir $1/device; };"                            \
	"tap() { link $1 $2; : > $1/tun_flags; };"                           \
	"veth() { link $1 $2; echo $3 > $1/ifindex; echo $4 > $1/iflink; };" \
	"stack() { link $1 $2; n=$1; shift 2; for i; do ln -s ../$i $n/lower_$i; done; };"

/* Return whether the interface "top" has carrier on a host that these commands describe. qdisk-link must
 * agree. */
static bool top_has_carrier(const char *commands)
{
	char directory[] = "/tmp/qdisk-sysfs-XXXXXX", net[64], script[1024];
	bool carrier;

	assert_non_null(mkdtemp(directory));
	(void)snprintf(net, sizeof(net), "%s/class/net", directory);
	(void)snprintf(script, sizeof(script), "set -e; mkdir -p %s; cd %s; " SYSFS_FUNCTIONS "%s",
		       net, net, commands);
	is(system(script), 0);
	carrier = network_interface_has_carrier(net, "top");
	(void)snprintf(script, sizeof(script),
		       "'%s/../heuristics/qdisk-link' -S %s top 2> /dev/null", TESTS, directory);
	is(system(script) == 0, carrier);
	(void)snprintf(script, sizeof(script), "rm -r %s", directory);
	is(system(script), 0);
	return carrier;
}

#define GUESTS "tap vm unknown; veth ct up 7 2; veth fw up 8 9; veth fwpeer up 9 8;"

TEST(guests_do_not_give_carrier_to_a_bridge)
{
	assert_true(top_has_carrier(GUESTS "nic a up; stack top up vm ct fw a"));
	assert_false(top_has_carrier(GUESTS "nic a down; stack top up vm ct fw a"));
}

TEST(bonds_and_vlans_are_followed_below_and_above_a_bridge)
{
	assert_true(top_has_carrier(GUESTS "nic a down; nic b up; stack bond up a b;"
					   "stack br up bond vm ct; stack top up br"));
	assert_false(top_has_carrier(GUESTS "nic a down; nic b down; stack bond down a b;"
					    "stack br up bond vm ct; stack top up br"));
	assert_false(top_has_carrier(GUESTS
				     "nic a up; stack bond down a;"
				     "stack vlan lowerlayerdown bond; stack top up vlan ct"));
}

TEST(veth_to_the_outside_is_the_physical_port_of_a_container)
{
	assert_true(top_has_carrier(GUESTS "veth a up 2 20; stack top up vm fw a"));
	assert_false(top_has_carrier(GUESTS "veth a down 2 20; stack top up vm fw a"));
}

TEST(interface_without_physical_ports_keeps_its_own_carrier)
{
	assert_true(top_has_carrier("tap vpn unknown; stack top up vpn"));
	assert_true(network_interface_has_carrier("/nonexistent", "top"));
}
