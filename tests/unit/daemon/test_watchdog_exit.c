/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tests of qdiskd/daemon/watchdog.c: after which exits the watchdog is disarmed. Peers may
 * report this node as fenced once its watchdog must have expired, so the watchdog has to stay armed
 * whenever they could rely on it.
 */
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "../test.h"
#include "daemon/daemon.h"
#include "daemon/clock.h"
#include "daemon/reboot_policy.h"

static struct daemon d;
static int driver_fd; /* receives what the daemon writes to the watchdog */
static bool machine_shuts_down;

/* ---- Replacements for the rest of the daemon ---- */

int access(const char *path, int mode)
{
	(void)mode;
	assert_string_equal(path, SHUTDOWN_FILE);
	return machine_shuts_down ? 0 : -1;
}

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
	machine_shuts_down = false;
	test_after(watchdog_remove);
}

/* A clean stop that has not been able to write its shutdown record. */
static void stopping(void)
{
	armed();
	d.engine.state.stop.wanted = true;
	d.engine.state.stop.leaving = true;
}

static void ready_for_outage_mode(void)
{
	struct qd_state *s = &d.engine.state;

	s->params = (struct qd_params){ .node_id = 1, .nodes = 3, .outage_mode = true };
	qd_guard_init(&s->guard, &s->params, 0);
	assert_true(qd_outage_mode_possible(s));
}

static bool exit_disarms(void)
{
	char magic = 0;

	daemon_watchdog_release(&d);
	return read(driver_fd, &magic, 1) == 1 && magic == 'V';
}

/* ---- It stays armed ---- */

CASE(watchdog_stays_armed_after_an_error_exit, armed, is(exit_disarms(), false))

CASE(watchdog_stays_armed_after_an_error_exit_during_a_shutdown, armed, machine_shuts_down = true,
     is(exit_disarms(), false))

CASE(watchdog_stays_armed_after_an_error_exit_in_outage_mode, armed, ready_for_outage_mode(),
     is(exit_disarms(), false))

CASE(watchdog_stays_armed_if_the_shutdown_record_was_not_written, stopping,
     is(exit_disarms(), false))

CASE(watchdog_stays_armed_during_a_shutdown_with_poison_pill_fencing, stopping,
     machine_shuts_down = true, d.params.poison_pill = true, is(exit_disarms(), false))

/* ---- It is disarmed ---- */

CASE(watchdog_is_disarmed_after_the_shutdown_record, stopping, d.engine.state.stop.left_ms = 1,
     is(exit_disarms(), true))

CASE(watchdog_is_disarmed_by_a_clean_stop_in_outage_mode, stopping, ready_for_outage_mode(),
     is(exit_disarms(), true))

CASE(watchdog_is_disarmed_during_a_shutdown_with_other_fencing, stopping, machine_shuts_down = true,
     is(exit_disarms(), true))
