/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of io/system/ping.c. Each runs in a network namespace of its own. */
#include "io/system/ping.h"

#include <arpa/inet.h>
#include <net/if.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "../test.h"

static void only_loopback(void)
{
	const struct ifreq loopback = { .ifr_name = "lo", .ifr_flags = IFF_UP };
	int fd;

	if (!test_is_privileged())
		SKIP(NEEDS_PRIVILEGES);
	is(unshare(CLONE_NEWNET), 0);
	fd = socket(AF_INET, SOCK_DGRAM, 0);
	is(ioctl(fd, SIOCSIFFLAGS, &loopback), 0);
	is(close(fd), 0);
}

static bool answers(const char *text)
{
	union {
		struct sockaddr_storage any;
		struct sockaddr_in v4;
		struct sockaddr_in6 v6;
	} address = { .any = { .ss_family = strchr(text, ':') ? AF_INET6 : AF_INET } };

	assert_true(inet_pton(AF_INET, text, &address.v4.sin_addr) == 1 ||
		    inet_pton(AF_INET6, text, &address.v6.sin6_addr) == 1);
	return ping_is_answered(&address.any, 200);
}

/* A host that pings itself also receives its own request, so only this counter shows a valid one. */
static unsigned replies_sent(void)
{
	FILE *snmp = fopen("/proc/thread-self/net/snmp", "r");
	char line[1024];
	unsigned replies = 0;

	assert_non_null(snmp);
	while (fgets(line, sizeof(line), snmp))
		replies += strncmp(line, "IcmpMsg:", 8) == 0 && strstr(line, "OutType0");
	is(fclose(snmp), 0);
	return replies;
}

TEST(ipv4_host_answers)
{
	only_loopback();
	is(replies_sent(), 0);
	assert_true(answers("127.0.0.1"));
	is(replies_sent(), 1);
}

TEST(ipv6_host_answers)
{
	only_loopback();
	assert_true(answers("::1"));
}

TEST(host_without_a_route_does_not_answer)
{
	only_loopback();
	assert_false(answers("192.0.2.1"));
	assert_false(answers("2001:db8::1"));
}
