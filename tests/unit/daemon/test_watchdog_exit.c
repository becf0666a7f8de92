/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests of qdiskd/daemon/watchdog.c: after which exits the watchdog is disarmed. */
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "../test.h"
#include "daemon/daemon.h"
#include "daemon/clock.h"
#include "daemon/reboot_policy.h"

static struct daemon d;
static int driver_fd; /* receives what the daemon writes to the watchdog */

/* ---- Replacements for the rest of the daemon ---- */

uint64_t daemon_now_ms(void)
{
	return 0;
}

bool self_fence_is_test(void)
{
	return true;
}

void startup_log(struct daemon *daemon, const char *format, ...)
{
	(void)daemon, (void)format;
	fail();
}

/* ---- A pipe as the watchdog ---- */

static void watchdog_remove(void)
{
	(void)close(driver_fd);
	if (d.watchdog.device.fd >= 0)
		(void)close(d.watchdog.device.fd);
}

static void armed(void)
{
	int fds[2];

	assert_int_equal(pipe2(fds, O_CLOEXEC | O_NONBLOCK), 0);
	memset(&d, 0, sizeof(d));
	driver_fd = fds[0];
	d.watchdog.device.fd = fds[1];
	test_after(watchdog_remove);
}

/* A clean stop that has not been able to write its shutdown record. */
static void stopping(void)
{
	armed();
	d.engine.state.stop.wanted = true;
	d.engine.state.stop.leaving = true;
}

static bool exit_disarms(void)
{
	char magic = 0;

	daemon_watchdog_release(&d);
	return read(driver_fd, &magic, 1) == 1 && magic == 'V';
}

/* ---- The tests ---- */

CASE(watchdog_stays_armed_after_an_error_exit, armed, is(exit_disarms(), false))

CASE(watchdog_stays_armed_if_the_stop_has_not_ended_the_vote, armed,
     d.engine.state.stop.wanted = true, is(exit_disarms(), false))

CASE(watchdog_is_disarmed_by_a_clean_stop_even_without_a_shutdown_record, stopping,
     is(exit_disarms(), true))
