/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of the messages that qdiskd/daemon/process.c sends to systemd's watchdog. */
#include "daemon/process.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "../test.h"

enum { TIMEOUT_MS = 8000 };

static struct process process;
static int systemd_fd;

/* The daemon notifies systemd only if that is its parent. */
pid_t getppid(void)
{
	return 1;
}

static void teardown(void)
{
	(void)close(systemd_fd);
}

static void setup(void)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	const int length = snprintf(address.sun_path, sizeof(address.sun_path), "@qdisk-notify-%d",
				    (int)getpid());
	const socklen_t size = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + (size_t)length);

	is(setenv("NOTIFY_SOCKET", address.sun_path, 1), 0);
	address.sun_path[0] = '\0'; /* an abstract name */
	systemd_fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0);
	test_after(teardown);
	is(bind(systemd_fd, (const struct sockaddr *)&address, size), 0);
	process = (struct process){ .ready_fd = -1 };
}

/* Return the next message to systemd, or "" if there is none. */
static const char *message(void)
{
	static char text[64];

	memset(text, 0, sizeof(text));
	return recv(systemd_fd, text, sizeof(text) - 1, 0) > 0 ? text : "";
}

TEST(timeout_is_sent_in_microseconds_sixteen_times_per_timeout, setup)
{
	process_alive(&process, TIMEOUT_MS, 1000);
	assert_string_equal(message(), "WATCHDOG_USEC=8000000");
	process_alive(&process, TIMEOUT_MS, 1499);
	assert_string_equal(message(), "");
	process_alive(&process, TIMEOUT_MS, 1500);
	assert_string_equal(message(), "WATCHDOG_USEC=8000000");
}

TEST(watchdog_is_switched_off_when_the_main_loop_ends, setup)
{
	process_alive_end();
	assert_string_equal(message(), "WATCHDOG_USEC=0");
}
