/* SPDX-License-Identifier: BSD-3-Clause */
/* Tests that the daemon applies the settings for its tick timer and the quorum device's name. */
#include <string.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "../test.h"
#include "daemon/context.h"
#include "daemon/daemon.h"
#include "daemon/runtime.h"

static struct daemon d;

static void setup(void)
{
	memset(&d, 0, sizeof(d));
}

TEST(ticks_follow_the_configured_interval, setup)
{
	struct itimerspec timer;

	d.params.timings.interval_ms = 1250;
	d.tick_fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
	is(daemon_ticks_begin(&d, 0), 0);
	is(timerfd_gettime(d.tick_fd, &timer), 0);
	is(close(d.tick_fd), 0);
	is(timer.it_interval.tv_sec, 1);
	is(timer.it_interval.tv_nsec, 250000000);
}

TEST(cman_label_replaces_the_label_as_the_name_of_the_quorum_device, setup)
{
	strcpy(d.disk.label.name, "lun");
	assert_string_equal(quorum_device_name(&d), "lun");
	strcpy(d.config.cman_label, "other");
	assert_string_equal(quorum_device_name(&d), "other");
}
