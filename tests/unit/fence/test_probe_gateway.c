/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of how io/fence/probe.c and io/system/neighbor.c ask a gateway that ignores pings. The node and the
 * gateway are network namespaces, joined by the bridge "switch" in a third one. Only corosync is a stub.
 */
#include "agent_fixture.h"

#include <fcntl.h>
#include <sched.h>

#include "io/corosync/cs.h"
#include "io/system/clock.h"
#include "io/system/file.h"
#include "io/system/neighbor.h"
#include "io/system/network.h"

enum place { NODE, SWITCH, GATEWAY, PLACES };

static int namespace_fd[PLACES];

int cs_link_addresses(uint32_t node_id, struct sockaddr_storage ret_address[CS_LINKS_MAX])
{
	(void)node_id;
	assert_true(network_address_parse("192.0.2.1", &ret_address[0]));
	return 1;
}

/* Run a shell script in a place, and return to the node. */
__attribute__((format(printf, 2, 3))) static void run(enum place place, const char *format, ...)
{
	char script[1024] = "set -e; PATH=$PATH:/usr/sbin; ";
	const size_t used = strlen(script);
	va_list ap;

	va_start(ap, format);
	(void)vsnprintf(script + used, sizeof(script) - used, format, ap);
	va_end(ap);
	is(setns(namespace_fd[place], CLONE_NEWNET), 0);
	is(system(script), 0);
	is(setns(namespace_fd[NODE], CLONE_NEWNET), 0);
}

/* Give a place the interface "cable", which leads to this port of the switch. */
static void cable_plug(enum place place, const char *port)
{
	run(place, "ip link add cable up type veth peer name %s netns /proc/%d/fd/%d", port,
	    getpid(), namespace_fd[SWITCH]);
	run(SWITCH, "ip link set %s master switch up", port);
}

static void places_create(void)
{
	static bool exist;

	for (enum place place = NODE; place < PLACES; place++) {
		if (exist)
			fd_close(&namespace_fd[place]);
		is(unshare(CLONE_NEWNET), 0);
		namespace_fd[place] = open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
		is(system("echo 0 > /proc/sys/net/ipv6/conf/default/accept_dad"), 0);
	}
	exist = true;
}

/* Each test calls this itself, because cmocka takes a skip in a fixture for a failure. */
static void setup(void)
{
	if (!test_is_privileged())
		SKIP(NEEDS_PRIVILEGES);
	places_create();
	run(SWITCH, "ip link add switch up type bridge");
	cable_plug(NODE, "to-node");
	cable_plug(GATEWAY, "to-gateway");
	run(GATEWAY, "for a in 192.0.2.254/24 '2001:db8::fe/64 nodad' 'fe80::12:3456/64 nodad'; do "
		     "ip address add $a dev cable; done; cd /proc/sys/net; "
		     "echo 1 | tee ipv4/icmp_echo_ignore_all > ipv6/icmp/echo_ignore_all");
	agents_setup();
	plan(&config, 1, "-");
}

/* Give the node its addresses and its default route, and wait until the kernel has resolved the gateway. */
static void route(const char *interface, const char *gateway)
{
	run(NODE,
	    "i=%s g=%s; ip address add 192.0.2.1/24 dev $i; ip address add 2001:db8::1/64 nodad dev $i; "
	    "ip route add default via $g dev $i; for _ in $(seq 200); do "
	    "! ip neighbor show $g | grep -q REACHABLE || exit 0; "
	    "ping -qc1 -W0.05 -I $i $g > /dev/null 2>&1 || :; done; false",
	    interface, gateway);
}

/* Put an interface called "upper" above the node's cable. */
static void stack(const char *script)
{
	run(NODE, "%s; ip link set upper up", script);
}

static void finds(const char *finding)
{
	notes[0] = '\0';
	is(fence_probe_network(session_for(1)), FENCE_SUCCEEDED);
	has(notes, finding);
}

#define ANSWERS "the default gateway answers"
#define SILENT	"the default gateway does not answer"

/* The node keeps its carrier and its entry for the gateway. */
static void answers_until_the_port_dies(const char *interface, const char *gateway)
{
	route(interface, gateway);
	finds(ANSWERS);
	run(SWITCH, "ip link set to-node nomaster");
	finds(SILENT);
	run(NODE, "ip neighbor show %s | grep -q lladdr", gateway);
}

CASE(ipv4_gateway_answers_until_the_port_dies, NULL, setup(),
     answers_until_the_port_dies("cable", "192.0.2.254"))
CASE(ipv6_gateway_answers_until_the_port_dies, NULL, setup(),
     answers_until_the_port_dies("cable", "2001:db8::fe"))
CASE(link_local_gateway_answers_until_the_port_dies, NULL, setup(),
     answers_until_the_port_dies("cable", "fe80::12:3456"))

#define BRIDGE	"ip link add upper type bridge; ip link set cable master upper"
#define MACVLAN "ip link add upper link cable type macvlan"

CASE(ipv4_gateway_answers_through_a_bridge, NULL, setup(), stack(BRIDGE),
     route("upper", "192.0.2.254"), finds(ANSWERS))
CASE(ipv6_gateway_answers_through_a_bridge, NULL, setup(), stack(BRIDGE),
     route("upper", "fe80::12:3456"), finds(ANSWERS))
CASE(gateway_answers_an_interface_with_a_hardware_address_of_its_own, NULL, setup(), stack(MACVLAN),
     route("upper", "192.0.2.254"), finds(ANSWERS))
CASE(gateway_answers_although_the_ping_ends_at_once, NULL, setup(), route("cable", "192.0.2.254"),
     file("ping", 0755, "#!/bin/sh\nexit 1\n"), finds(ANSWERS))

/* Ask for an absent host, while the kernel resolves a present one. */
static void other_host_does_not_count(const char *absent, const char *present)
{
	struct neighbor n;

	route("cable", present);
	is(neighbor_open(&n, absent, "cable"), 0);
	run(NODE, "ip neighbor flush dev cable; ping -qc1 -W0.05 %s > /dev/null || :", present);
	assert_false(neighbor_answers(&n, 100));
	neighbor_close(&n);
}

CASE(reply_of_another_ipv4_host_does_not_count, NULL, setup(),
     other_host_does_not_count("192.0.2.253", "192.0.2.254"))
CASE(reply_of_another_ipv6_host_does_not_count, NULL, setup(),
     other_host_does_not_count("2001:db8::fd", "2001:db8::fe"))

/* The node still receives, but the gateway does not hear its requests. */
TEST(request_from_the_gateway_does_not_count)
{
	struct neighbor n;

	setup();
	route("cable", "192.0.2.254");
	run(SWITCH, "ip link set to-gateway type bridge_slave bcast_flood off");
	is(neighbor_open(&n, "192.0.2.254", "cable"), 0);
	run(GATEWAY, "ip neighbor flush dev cable; ping -qc1 -W5 192.0.2.1 > /dev/null");
	assert_false(neighbor_answers(&n, 100));
	neighbor_close(&n);
}

/* Each request makes the gateway reply once. */
TEST(requests_are_rationed)
{
	const uint64_t began_ms = clock_now_ms();
	struct neighbor n;
	unsigned replies = 0;

	setup();
	route("cable", "192.0.2.254");
	is(neighbor_open(&n, "192.0.2.254", "cable"), 0);
	while (replies < 4 && clock_now_ms() < began_ms + WAIT_LIMIT_MS)
		replies += neighbor_answers(&n, 10);
	neighbor_close(&n);
	is_between(clock_now_ms() - began_ms, 3 * NEIGHBOR_REPEAT_MS, WAIT_LIMIT_MS - 1);
}
