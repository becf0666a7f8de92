/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of what io/fence/probe.c reports about this node's network. The kernel's interfaces and
 * routes and corosync's addresses are stubs, and ping is a script. test_probe_gateway.c has a real network.
 */
#include "agent_fixture.h"

#include <errno.h>

#include "io/corosync/cs.h"
#include "io/system/neighbor.h"
#include "io/system/network.h"

#define LINK_INTERFACE "eth0" /* carries all of corosync's links */

static int link_count;
static unsigned links_with_carrier;   /* bit N stands for link N */
static unsigned checks_until_drop;    /* of all links; 0 if they do not drop */
static const char *gateway_interface; /* that of the default route; NULL if there is none */

/* The address family serves as the number of the link. */
int cs_link_addresses(uint32_t node_id, struct sockaddr_storage ret_address[CS_LINKS_MAX])
{
	(void)node_id;
	for (int i = 0; i < link_count; i++)
		ret_address[i].ss_family = (sa_family_t)i;
	return link_count;
}

int network_has_carrier(const struct sockaddr_storage *address)
{
	if (checks_until_drop && --checks_until_drop == 0) {
		links_with_carrier = 0;
		file("ping.ends", 0644, "");
	}
	return (links_with_carrier >> address->ss_family & 1) != 0;
}

bool network_is_on_link(const char *interface, const struct sockaddr_storage *address)
{
	(void)address;
	return strcmp(interface, LINK_INTERFACE) == 0;
}

bool network_gateway(network_filter_fn filter, const void *arg, struct network_gateway *ret_gateway)
{
	*ret_gateway = (struct network_gateway){ .address = "192.0.2.1" };
	return gateway_interface && filter(gateway_interface, arg);
}

/* The interface is not Ethernet, so only ping can ask the gateway. */
int neighbor_open(struct neighbor *n, const char *address, const char *interface)
{
	(void)n, (void)address, (void)interface;
	return -EOPNOTSUPP;
}

bool neighbor_answers(struct neighbor *n, uint32_t wait_ms)
{
	(void)n, (void)wait_ms;
	fail();
	return false;
}

void neighbor_close(struct neighbor *n)
{
	(void)n;
	fail();
}

/* Both links have carrier, and their network has the default gateway. */
static void setup(void)
{
	agents_setup();
	plan(&config, 1, "-");
	link_count = 2;
	links_with_carrier = 3;
	gateway_interface = LINK_INTERFACE;
}

/* Probe the network while a ping of the gateway ends with this exit status. */
static void probe(int ping_status)
{
	char script[128];

	(void)snprintf(script, sizeof(script),
		       "#!/bin/sh\ntest \"$4\" = 192.0.2.1 || exit 2\nexit %d\n", ping_status);
	file("ping", 0755, script);
	notes[0] = '\0';
	is(fence_probe_network(session_for(1)), FENCE_SUCCEEDED);
}

static const char *result(unsigned flags, const char *finding)
{
	static char text[128];

	(void)snprintf(text, sizeof(text), "%u %s\n", flags, finding);
	return text;
}

#define REPORTS_ONLY(flags, finding) assert_string_equal(notes, result(flags, finding))
#define NO_GATEWAY "there is no default gateway on a network of corosync or of the services"

CASE(gateway_that_answers_is_reported, setup, probe(0),
     REPORTS_ONLY(QD_EXT_GATEWAY_ANSWERS, "the default gateway answers"))
CASE(silent_gateway_is_reported, setup, probe(1),
     REPORTS_ONLY(QD_EXT_GATEWAY_SILENT, "the default gateway does not answer"))
CASE(failure_of_ping_does_not_count_as_a_silent_gateway, setup, probe(2),
     REPORTS_ONLY(0, "ping has failed, so the default gateway was not tested"))
CASE(missing_gateway_sets_no_flag, setup, gateway_interface = NULL, probe(0),
     REPORTS_ONLY(0, NO_GATEWAY))
CASE(gateway_on_another_network_is_ignored, setup, gateway_interface = "eth1", probe(0),
     REPORTS_ONLY(0, NO_GATEWAY))
CASE(loss_of_carrier_is_reported_only_if_it_affects_all_links, setup, links_with_carrier = 2,
     probe(1), lacks(notes, "carrier"), links_with_carrier = 0, probe(1),
     has(notes, result(QD_EXT_NO_CARRIER, "no corosync link has carrier")))
CASE(unknown_links_yield_no_result, setup, link_count = -ENOTCONN,
     is(fence_probe_network(session_for(1)), FENCE_UNDEFINED), assert_string_equal(notes, ""))

TEST(link_that_drops_during_the_ping_is_reported, setup)
{
	file("ping", 0755, "#!/bin/sh\nuntil test -e \"$0.ends\"; do sleep 0.05; done\nexit 1\n");
	checks_until_drop = 3;
	is(fence_probe_network(session_for(1)), FENCE_SUCCEEDED);
	has(notes, result(QD_EXT_NO_CARRIER, "no corosync link has carrier"));
}
